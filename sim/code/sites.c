/*
 * See code.h. A race window lies in the caller of a lock function, but that function is often
 * reached through shared wrappers. So a call inherits the effects of the function that it calls,
 * and a small function passes them on to its own callers.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/code/binary.h"
#include "sim/code/x86.h"

enum { LOCK = 1 << SITE_LOCK, UNLOCK = 1 << SITE_UNLOCK, ATOMIC = 1 << SITE_ATOMIC };
enum { WRAPPER_BYTES_MAX = 160, WRAPPER_DEPTH_MAX = 6 };

const char *const site_kind_names[SITE_KINDS] = {"@lock", "@unlock", "@atomic", "@store"};

/* An instruction that may get a site before or after it. */
struct operation {
	struct span code; /* From the instruction to the end of its function. */
	struct code_function *function, *callee;
	struct code_function *pointee; /* The instruction takes the address of this function. */
	uint8_t length, effects;
	bool jumps;
};

struct scan {
	struct binary binary;
	struct code *code;
	struct operation *operations;
	size_t count;
};

/* ---- Decoding ---- */

/* Returns the address of the pointer through which a stub of the PLT jumps, or 0. */
static uint64_t slot_of_stub(struct span stub)
{
	const uint32_t endbr64 = 0xfa1e0ff3, bnd = 0xf2, jump = 0x25ff;

	stub = span_from(stub, (uint32_t)span_number(stub, 0, 4) == endbr64 ? 4 : 0);
	stub = span_from(stub, (uint8_t)span_number(stub, 0, 1) == bnd);
	return span_number(stub, 0, 2) == jump ? stub.address + 6 + span_number(stub, 2, 4) : 0;
}

static struct code_function *function_at(const struct code *code, uint64_t address)
{
	return bsearch(&address, code->functions, code->function_count, sizeof(*code->functions),
		       binary_compare_addresses);
}

static void resolve_call(const struct scan *scan, struct operation *call, uint64_t target,
			 bool indirect)
{
	uint64_t pointer = indirect ? target
				    : slot_of_stub(binary_code_from(&scan->binary, target));
	const struct binary_slot *slot = pointer ? binary_slot(&scan->binary, pointer) : NULL;

	if (slot && !slot->target)
		call->effects = functions_known_effects(slot->symbol);
	else if (target != call->function->address) /* Go jumps there after growing its stack. */
		call->callee = function_at(scan->code, slot ? slot->target : target);
	if (call->callee)
		call->callee->is_called = true;
}

/* `opcode` is followed by a ModRM byte. With a frame pointer, rbp also addresses the stack. */
static bool accesses_shared_memory(const uint8_t *opcode, bool extends_base, bool has_frame)
{
	enum { RSP = 4, RBP = 5, MODE_REGISTER = 3 };
	unsigned mode = opcode[1] >> 6, base = opcode[(opcode[1] & 7) == RSP ? 2 : 1] & 7;

	return mode != MODE_REGISTER &&
	       (extends_base || !(base == RSP || (base == RBP && mode && has_frame)));
}

/* Go and Rust inline their mutexes. Both lock with cmpxchg, and unlock with xadd or xchg. */
static void classify(const struct scan *scan, struct operation *operation, size_t prefixes,
		     bool has_frame)
{
	static const char stores[] = "\x88\x89\xc6\xc7\x01\x29"; /* mov, add, sub */
	uint8_t bytes[X86_LENGTH_MAX + 3] = {0};

	memcpy(bytes, operation->code.bytes, operation->length);
	const uint8_t *op = bytes + prefixes;
	unsigned extension = op[1] >> 3 & 7;
	bool shared = accesses_shared_memory(op, prefixes && (op[-1] & 0xf1) == 0x41, has_frame);
	bool locked = memchr(bytes, 0xf0, prefixes);
	size_t modrm = *op == 0x0f ? 2 : *op == 0xc5 ? 3 : *op == 0xc4 ? 4 : 1;
	uint64_t target = operation->code.address + operation->length +
			  span_number(operation->code, operation->length - 4U, 4);
	uint64_t offset = target - operation->function->address;

	if (operation->length == prefixes + modrm + 5 && (op[modrm] & 0xc7) == 5) { /* Uses rip. */
		operation->function->is_runtime |= offset && offset < operation->function->size;
		operation->pointee = *op == 0x8d ? function_at(scan->code, target) : NULL; /* lea */
	}
	operation->jumps = *op == 0xe9 || (*op == 0xff && op[1] == 0x25);
	if (locked && *op == 0x0f && (op[1] | 1) == 0xb1)
		operation->effects = LOCK | ATOMIC;
	else if ((locked && operation->function->is_go) || ((*op | 1) == 0x87 && shared))
		operation->effects = UNLOCK | ATOMIC;
	else if (locked)
		operation->effects = ATOMIC;
	else if (operation->jumps || *op == 0xe8 || (*op == 0xff && op[1] == 0x15))
		resolve_call(scan, operation, target, *op == 0xff);
	else if (shared && (memchr(stores, *op, sizeof(stores) - 1) ||
			    (*op == 0x83 && extension != 7) || (*op == 0xff && extension < 2)))
		operation->effects = 1 << SITE_STORE; /* Also arithmetic with a constant. */
}

/* A function may hold data if it has an invalid instruction or an operand inside itself, and the
 * supervisor patches the code around `syscall`. Neither gets a site. */
static void decode(struct scan *scan, struct code_function *function)
{
	struct span rest = binary_code_from(&scan->binary, function->address);
	size_t first = scan->count, prefixes;
	bool has_frame = false;

	for (rest.size = function->size; rest.size;) {
		struct operation operation = {
			rest, function,
			.length = (uint8_t)x86_length(rest.bytes, rest.size, &prefixes)};

		function->is_runtime |= !operation.length || span_number(rest, 0, 2) == 0x050f;
		if (!operation.length)
			break;
		has_frame |= (uint32_t)span_number(rest, 0, 4) == 0xe5894855; /* push rbp; mov */
		classify(scan, &operation, prefixes, has_frame);
		function->effects |= operation.effects & (LOCK | UNLOCK);
		scan->operations = array_reserve(scan->operations, scan->count, 1,
						 sizeof(operation));
		if (operation.effects || operation.callee || operation.pointee)
			scan->operations[scan->count++] = operation;
		rest = span_from(rest, operation.length);
	}
	if (function->is_runtime)
		scan->count = first;
}

/* ---- Sites ---- */

static bool is_wrapper(const struct code_function *function)
{
	return function->is_runtime || (!function->is_go && function->size <= WRAPPER_BYTES_MAX &&
					function->effects != (LOCK | UNLOCK));
}

static void propagate_effects(const struct scan *scan)
{
	for (unsigned depth = 0; depth < WRAPPER_DEPTH_MAX; depth++)
		for (size_t i = 0; i < scan->count; i++) {
			const struct operation *call = &scan->operations[i];

			if (call->callee && (call->jumps || is_wrapper(call->callee)))
				call->function->effects |= call->callee->effects;
		}
}

/* An allocator's inner functions have ordinary names, or none. It calls them directly or
 * through pointers, and never calls its users. */
static void mark_allocators(const struct scan *scan)
{
	for (bool has_grown = true; has_grown;) {
		has_grown = false;
		for (size_t i = 0; i < scan->count; i++) {
			const struct operation *at = &scan->operations[i];
			struct code_function *used = at->callee ? at->callee : at->pointee;

			if (used && !used->is_allocator && at->function->is_allocator)
				has_grown = used->is_allocator = true;
		}
	}
}

/* An instruction with several `kinds` gets the first. One step would not complete a `rep`. */
static void add_site(struct code *code, const struct operation *operation, struct span at,
		     unsigned kinds)
{
	enum { BREAKPOINT = 0xcc, REPEAT = 0xf3 };
	struct code_function *function = operation->function;
	bool in_allocator = function->is_allocator ||
			    (operation->callee && operation->callee->is_allocator);

	if (!kinds || !at.size || *at.bytes == BREAKPOINT ||
	    ((*at.bytes | 1) == REPEAT && span_number(at, 1, 1) != 0x0f))
		return;
	if (function->site_count && code->sites[code->site_count - 1].address == at.address) {
		kinds |= 1U << code->sites[--code->site_count].kind;
		in_allocator &= code->sites[code->site_count].in_allocator;
	} else if (!function->site_count++) {
		function->first_site = (uint32_t)code->site_count;
	}
	code->sites = array_reserve(code->sites, code->site_count, 1, sizeof(*code->sites));
	code->sites[code->site_count++] = (struct code_site){
		at.address, (uint32_t)(function - code->functions),
		0,          (uint8_t)lowest_bit(kinds),
		*at.bytes,  in_allocator};
}

static void add_sites(struct code *code, const struct operation *operation)
{
	struct code_function *function = operation->function, *callee = operation->callee;
	unsigned effects = operation->effects;

	if (callee && callee->effects) /* Go's deferred unlocks are indirect calls. */
		effects = is_wrapper(callee) ? callee->effects : LOCK | UNLOCK;
	if (function->is_called && is_wrapper(function))
		effects &= ~(unsigned)function->effects;
	add_site(code, operation, operation->code, effects & ~(unsigned)UNLOCK);
	if (!operation->jumps)
		add_site(code, operation, span_from(operation->code, operation->length),
			 effects & (UNLOCK | ATOMIC));
}

static int compare_names(const void *a, const void *b)
{
	const struct code_function *const *first = a, *const *second = b;
	int order = strcmp((*first)->name, (*second)->name);

	return order ? order : binary_compare_addresses(*first, *second);
}

static void number_sites(struct code *code)
{
	uint32_t counts[SITE_KINDS] = {0};

	code->by_name = array_new(code->function_count, sizeof(*code->by_name));
	for (size_t i = 0; i < code->function_count; i++)
		code->by_name[i] = &code->functions[i];
	qsort(code->by_name, code->function_count, sizeof(*code->by_name), compare_names);
	for (size_t i = 0; i < code->function_count; i++) {
		const struct code_function *function = code->by_name[i];

		if (i && strcmp(function->name, code->by_name[i - 1]->name) != 0)
			memset(counts, 0, sizeof(counts));
		for (uint32_t at = function->first_site, n = function->site_count; n--; at++)
			code->sites[at].ordinal = ++counts[code->sites[at].kind];
	}
}

bool code_checks_itself(const void *file, size_t size)
{
	static const char text[] = "FIPS integrity test"; /* As in BoringSSL and AWS-LC. */

	return memmem(file, size, text, sizeof(text) - 1);
}

struct code *code_read(const char *path)
{
	struct code *code = array_new(1, sizeof(*code));
	struct scan scan = {.code = code};
	Elf64_Phdr segment = {0};

	code->path = copy_text(path);
	if (binary_open(&scan.binary, path) &&
	    !code_checks_itself(scan.binary.file.bytes, scan.binary.file.size)) {
		const struct span segments = span_from(scan.binary.file,
						       scan.binary.header.e_phoff);

		code->header = scan.binary.header;
		for (size_t i = 0; i < code->header.e_phnum && segment.p_type != PT_LOAD &&
				   span_entry(segments, i, &segment, sizeof(segment));
		     i++)
			code->header_address = segment.p_vaddr - segment.p_offset;
		functions_read(&scan.binary, code);
	}
	for (size_t i = 0; i < code->function_count; i++)
		if (!code->functions[i].is_runtime)
			decode(&scan, &code->functions[i]);
	propagate_effects(&scan);
	mark_allocators(&scan);
	for (size_t i = 0; i < scan.count; i++)
		add_sites(code, &scan.operations[i]);
	number_sites(code);
	free(scan.operations);
	binary_close(&scan.binary);
	return code;
}

void code_free(struct code *code)
{
	for (size_t i = 0; i < code->function_count; i++)
		free(code->functions[i].name);
	free(code->functions);
	free(code->by_name);
	free(code->sites);
	free(code->path);
	free(code);
}

/* ---- Look-up ---- */

const struct code_site *code_site_at(const struct code *code, uint64_t address)
{
	return code->site_count ? bsearch(&address, code->sites, code->site_count,
					  sizeof(*code->sites), binary_compare_addresses)
				: NULL;
}

void code_site_name(const struct code *code, const struct code_site *site,
		    char name[SITE_NAME_BYTES])
{
	snprintf(name, SITE_NAME_BYTES, "%s%s%u", code->functions[site->function].name,
		 site_kind_names[site->kind], site->ordinal);
}

static bool has_suffix(const struct code_site *site, const char *suffix)
{
	size_t size = strlen(site_kind_names[site->kind]);

	return strncmp(suffix, site_kind_names[site->kind], size) == 0 &&
	       strtoul(suffix + size, NULL, 10) == site->ordinal;
}

void code_find_sites(const struct code *code, const char *name,
		     void (*visit)(const struct code_site *site, void *context), void *context)
{
	size_t size = strcspn(name, "@"), first = 0;

	for (size_t end = code->function_count; first < end;)
		if (strncmp(code->by_name[(first + end) / 2]->name, name, size) < 0)
			first = (first + end) / 2 + 1;
		else
			end = (first + end) / 2;
	for (unsigned any = 0; any < 2; any++)
		for (size_t i = first; i < code->function_count; i++) {
			const struct code_function *function = code->by_name[i];

			if (strncmp(function->name, name, size) != 0 || function->name[size])
				break;
			for (uint32_t at = function->first_site, n = function->site_count; n--;
			     at++) {
				if (!any && !has_suffix(&code->sites[at], name + size))
					continue;
				visit(&code->sites[at], context);
				if (!any)
					return;
			}
		}
}

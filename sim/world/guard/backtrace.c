/* See backtrace.h. */
#include "sim/world/guard/backtrace.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <inttypes.h>
#include <search.h>
#include <stdlib.h>
#include <ucontext.h>

#include "sim/base/cut.h"
#include "sim/base/line_table.h"
#include "sim/base/memory.h"
#include "sim/base/tool.h"
#include "sim/world/guard/internal.h"

enum { FRAMES_READ = 24, FRAMES_EMITTED = 8, SOURCE_MAX = 256 };

struct call_stack {
	void *returns[FRAMES_READ];
	int count;
};

struct block_stacks {
	const void *memory;
	struct call_stack allocated, freed;
};

/* Kept outside the arena, so that tracing changes no address that a plug-in sees. */
static struct {
	void *blocks; /* A tsearch() tree of struct block_stacks. */
	struct call_stack signal;
	int unwinding;      /* The signal whose handler is reading the stack, or 0. */
	bool overflowed;    /* The signal was for an address near the stack pointer. */
	const char *plugin; /* The path of the plug-in that `corrections` describes, or NULL. */
	struct line_table corrections;
} remembered;

static void read_stack(struct world *world, void *context)
{
	struct call_stack *stack = context;

	(void)world;
	stack->count = backtrace(stack->returns, FRAMES_READ);
}

/* ---- From addresses to frames ---------------------------------------------------------------- */

/* Sets the function, file and address of `entry`. Returns false if `code` is in no plug-in. */
static bool resolve_frame(const struct setup *setup, const char *code, struct trace_entry *entry)
{
	Dl_info of_code, of_data;

	if (!dladdr(code, &of_code))
		return false;
	for (unsigned i = 0; i < setup->static_count; i++) {
		const struct static_data *data = &setup->statics[i];

		if (!dladdr(data->at, &of_data) || of_data.dli_fbase != of_code.dli_fbase)
			continue;
		entry->name = data->name(data, (uintptr_t)code - (uintptr_t)data->at);
		entry->file = data->owner;
		entry->number = (uintptr_t)code - (uintptr_t)of_code.dli_fbase;
		return true;
	}
	return false;
}

/* Returns the frame's source file without the directory, or NULL if addr2line is right about it. */
static const char *corrected_file(const struct trace_entry *entry)
{
	if (remembered.plugin != entry->file) {
		line_table_free(&remembered.corrections);
		line_table_read(&remembered.corrections, entry->file);
		remembered.plugin = entry->file;
	}
	const char *file = line_table_file(&remembered.corrections, entry->number);
	const char *slash = file ? strrchr(file, '/') : NULL;

	return slash ? slash + 1 : file;
}

/* Returns "FILE:LINE" in `source`, without the directory. Returns NULL if the plug-in has no debug
 * information or addr2line is not installed. */
static const char *find_source(const struct trace_entry *entry, char source[SOURCE_MAX])
{
	char address[24];

	snprintf(address, sizeof(address), "%#" PRIx64, entry->number);
	char *output = tool_output(
		(const char *const[]){"addr2line", "-s", "-e", entry->file, address, NULL});
	char *colon = output ? strrchr(output, ':') : NULL;
	bool found = colon && colon[1] >= '1' && colon[1] <= '9';

	if (found) {
		const char *file = corrected_file(entry), *line = colon + 1;

		*colon = '\0';
		snprintf(source, SOURCE_MAX, "%s:%.*s", file ? file : output,
			 (int)strcspn(line, " \n"), line);
	}
	free(output);
	return found ? source : NULL;
}

/* Returns true for the allocator that protocols/foreign links into a library. */
static bool is_allocator(const char *function)
{
	static const char *const names[] = {"malloc", "calloc", "realloc", "free"};

	for (size_t i = 0; function && i < sizeof(names) / sizeof(names[0]); i++)
		if (!strcmp(function, names[i]))
			return true;
	return function && (!strncmp(function, "_Zn", 3) || !strncmp(function, "_Zd", 3));
}

static void emit_stack(struct world *world, const struct process *process,
		       const struct call_stack *stack, enum trace_stack role)
{
	struct trace_entry entry = {.head.kind = TRACE_FRAME, .stack = role};
	char source[SOURCE_MAX];

	entry.head.from = !process || process->id == NO_PROCESS ? ENDPOINTS : process->id;
	for (int i = 0; i < stack->count && entry.head.subtype < FRAMES_EMITTED; i++) {
		/* The byte before a return address belongs to the call instruction. */
		if (!resolve_frame(world->setup, (const char *)((uintptr_t)stack->returns[i] - 1),
				   &entry) ||
		    is_allocator(entry.name))
			continue;
		entry.source = find_source(&entry, source);
		trace_emit(world, entry);
		entry.head.subtype++;
	}
	if (!entry.head.subtype && role == TRACE_STACK_CALL) /* Tail calls leave no frames. */
		trace_emit(world, (struct trace_entry){.head = entry.head});
}

never_inline void backtrace_emit_current(struct world *world, const struct process *process)
{
	struct call_stack stack = {.count = 0};

	if (!world_tracing(world) || world->outside->probing)
		return;
	guard_probe(world, read_stack, &stack); /* Unwinding a corrupted stack may crash. */
	emit_stack(world, process, &stack, TRACE_STACK_CALL);
}

/* ---- Blocks ---------------------------------------------------------------------------------- */

static int by_address(const void *a, const void *b)
{
	uintptr_t x = (uintptr_t)((const struct block_stacks *)a)->memory;
	uintptr_t y = (uintptr_t)((const struct block_stacks *)b)->memory;

	return (x > y) - (x < y);
}

static struct block_stacks *find_block(const void *memory)
{
	struct block_stacks key = {.memory = memory};
	struct block_stacks **found = tfind(&key, &remembered.blocks, by_address);

	return found ? *found : NULL;
}

never_inline void backtrace_note_allocation(struct world *world, const void *memory)
{
	if (!world_tracing(world) || !world->setup->static_count)
		return;
	struct block_stacks *block = find_block(memory);

	if (!block) {
		block = memory_checked(malloc(sizeof(*block)));
		block->memory = memory;
		memory_checked(tsearch(block, &remembered.blocks, by_address));
	}
	read_stack(world, &block->allocated);
	block->freed.count = 0;
}

never_inline void backtrace_note_free(struct world *world, const void *memory)
{
	struct block_stacks *block = find_block(memory);

	if (block)
		read_stack(world, &block->freed);
}

never_inline void backtrace_emit_block(struct world *world, const struct process *process,
				       const void *memory)
{
	const struct block_stacks *block = find_block(memory);

	if (!block || !world_tracing(world))
		return;
	emit_stack(world, process, &block->freed, TRACE_STACK_FREE);
	emit_stack(world, process, &block->allocated, TRACE_STACK_ALLOCATION);
}

void backtrace_forget(void)
{
	tdestroy(remembered.blocks, free);
	remembered.blocks = NULL;
	line_table_free(&remembered.corrections);
	remembered.plugin = NULL;
}

/* ---- Signals --------------------------------------------------------------------------------- */

#ifdef __x86_64__
#define INSTRUCTION_POINTER gregs[REG_RIP]
#define STACK_POINTER       gregs[REG_RSP]
#else
#define INSTRUCTION_POINTER pc
#define STACK_POINTER       sp
#endif

void backtrace_prepare(void)
{
	void *first;

	backtrace(&first, 1);
}

int backtrace_note_signal(struct world *world, const siginfo_t *info, const void *context)
{
	const uintptr_t frame_max = 1 << 20;
	const mcontext_t *registers = &((const ucontext_t *)context)->uc_mcontext;
	struct call_stack *stack = &remembered.signal, unwound = {.count = 0};
	uintptr_t instruction = (uintptr_t)registers->INSTRUCTION_POINTER;
	uintptr_t distance = (uintptr_t)info->si_addr - (uintptr_t)registers->STACK_POINTER;

	if (remembered.unwinding) /* Unwinding has crashed, so the first frame is all there is. */
		return remembered.unwinding;
	if (info->si_signo == SIGPROF && (world->outside->probing || !world_tracing(world)))
		return info->si_signo;
	remembered.overflowed = info->si_signo == SIGSEGV && distance + frame_max < 2 * frame_max;
	*stack = (struct call_stack){{(void *)(instruction + 1)}, 1}; /* As a return address. */
	remembered.unwinding = info->si_signo;
	read_stack(world, &unwound);
	remembered.unwinding = 0;
	for (int i = 0; i < unwound.count && stack->count < FRAMES_READ; i++)
		if ((uintptr_t)unwound.returns[i] != instruction)
			stack->returns[stack->count++] = unwound.returns[i];
	return info->si_signo;
}

struct signal_stack backtrace_signal_stack(void)
{
	return (struct signal_stack){remembered.signal.returns, remembered.signal.count,
				     remembered.overflowed};
}

bool backtrace_is_in_plugin(const struct world *world, const void *code)
{
	struct trace_entry frame;

	return resolve_frame(world->setup, code, &frame);
}

/* Debug information also names an inlined function, so the result does not depend on optimization.
 * The inline functions of system headers and of ordeal.h count as their callers. */
static void describe_site(const struct trace_entry *frame, struct crash_site *site)
{
	const char *name = frame->name ? frame->name : "";
	char address[24], source[SOURCE_MAX];

	snprintf(address, sizeof(address), "%#" PRIx64, frame->number);
	char *output = tool_output(
		(const char *const[]){"addr2line", "-fi", "-e", frame->file, address, NULL});

	for (char *rest = output, *function, *file;
	     (function = strsep(&rest, "\n")) && (file = strsep(&rest, "\n"));)
		if (*file != '?' && !strstr(file, "/usr/include/") && !strstr(file, "/ordeal.h:")) {
			name = function;
			break;
		}
	/* Compilers add suffixes such as ".cold" and ".isra.0". */
	cut_format(site->function, sizeof(site->function), "%.*s", (int)strcspn(name, ".?"), name);
	site->source[0] = '\0';
	if (find_source(frame, source))
		cut_format(site->source, sizeof(site->source), " (%s)", source);
	free(output);
}

const struct crash_site *backtrace_crash_site(const struct world *world)
{
	enum { CACHED = 31 };
	static struct cached_site { /* A search meets the same crash in many runs. */
		const void *code;
		struct crash_site site;
	} cache[CACHED];
	struct trace_entry frame;

	for (int i = 0; i < remembered.signal.count && !remembered.overflowed; i++) {
		const char *code = (const char *)((uintptr_t)remembered.signal.returns[i] - 1);
		struct cached_site *entry = &cache[(uintptr_t)code % CACHED];

		if (!resolve_frame(world->setup, code, &frame) || is_allocator(frame.name))
			continue;
		if (entry->code != code)
			describe_site(&frame, &entry->site);
		entry->code = code;
		return entry->site.function[0] ? &entry->site : NULL;
	}
	return NULL;
}

void backtrace_emit_signal(struct world *world, const struct process *process,
			   enum trace_stack role)
{
	if (world_tracing(world))
		emit_stack(world, process, &remembered.signal, role);
	remembered.signal.count = 0;
	remembered.unwinding = 0;
}

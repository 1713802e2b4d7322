/* Finds and names the functions of a file, from Go's table, the symbols and the unwind table. */
#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/code/binary.h"

/* Whether the text starts with one of the words, followed by one of `ends` unless that is NULL. */
static bool starts_with_any(const char *text, const char *words, const char *ends)
{
	for (size_t size; (size = strcspn(words, " ")); words += size + (words[size] == ' '))
		if (strncmp(text, words, size) == 0 && (!ends || strchr(ends, text[size])))
			return true;
	return false;
}

uint8_t functions_known_effects(const char *symbol)
{
	static const char acquire[] =
		"pthread_mutex_lock pthread_mutex_t pthread_mutex_clock pthread_spin_lock "
		"pthread_rwlock_rd pthread_rwlock_wr pthread_rwlock_t mtx_lock mtx_t "
		"sync.(*Mutex).Lock sync.(*RWMutex).Lock sync.(*RWMutex).RLock";
	static const char release[] =
		"pthread_mutex_unlock pthread_spin_unlock pthread_rwlock_unlock mtx_unlock "
		"pthread_create thrd_create _ZNSt6thread15_M_start runtime.newproc "
		"sync.(*Mutex).Unlock sync.(*RWMutex).Unlock sync.(*RWMutex).RUnlock";
	static const char both[] =
		"pthread_cond_w pthread_cond_t pthread_cond_c pthread_cond_s pthread_cond_b "
		"pthread_barrier_wait sem_w sem_t sem_clock sem_post cnd_w cnd_t cnd_s cnd_b "
		"_ZNSt18condition_variable4 _ZNSt18condition_variable10 sync.(*Cond). sync.(*Map). "
		"sync.(*WaitGroup). sync.runtime_notifyList sync/atomic. runtime.chansend "
		"runtime.chanrecv runtime.select runtime.closechan";

	if (strncmp(symbol, "__", 2) == 0) /* An alias in a static C library. */
		symbol += strspn(symbol, "_");
	if (strstr(symbol, "5mutex14Mutex$LT$T$GT$4lock17h") &&
	    starts_with_any(symbol, "_ZN3std", NULL))
		return 1 << SITE_LOCK; /* Rust without optimization. */
	if (starts_with_any(symbol, both, NULL))
		return 1 << SITE_LOCK | 1 << SITE_UNLOCK;
	return (uint8_t)(starts_with_any(symbol, acquire, NULL) << SITE_LOCK |
			 starts_with_any(symbol, release, NULL) << SITE_UNLOCK);
}

bool code_is_runtime_library(const char *path)
{
	return !fnmatch("@(ld|lib@(c|m|pthread|stdc++|c++|gcc_s|?san|ubsan|crypto|ssl))[-.]*",
			basename(path), FNM_EXTMATCH);
}

static bool is_allocator_library(const char *path)
{
	return !fnmatch("lib@(je|tc|mi|tbb|sn|rp)malloc[-_.]*", basename(path), FNM_EXTMATCH);
}

/* Recognizes the entry points of allocators, also with the prefixes of jemalloc, mimalloc and
 * TCMalloc. sites.c adds the functions that they call. */
static bool is_allocator_symbol(const char *symbol)
{
	static const char entries[] = "malloc calloc realloc free posix_memalign aligned_alloc "
				      "memalign mallocx rallocx dallocx sdallocx mallctl "
				      "malloc_aligned zalloc";

	if (starts_with_any(symbol, "je_ _rjem_ _ZN8tcmalloc", NULL))
		return true;
	symbol += starts_with_any(symbol, "mi_ tc_", NULL) ? strlen("mi_") : 0;
	return starts_with_any(symbol, entries, "@");
}

static bool is_go_runtime(const char *symbol)
{
	return !strchr(symbol, '.') || starts_with_any(symbol, "go: go.( go.build", NULL) ||
	       starts_with_any(
		       symbol,
		       "runtime internal sync syscall reflect time os io net fmt log bufio "
		       "bytes strings strconv unicode encoding math crypto hash sort slices "
		       "maps errors context regexp compress text html mime path vendor type "
		       "iter cmp unique weak container flag",
		       "./:");
}

/* Appends the qualified name in a symbol of C++ or Rust. Rust's hash changes with any edit, so it
 * is left out. Returns false if the name has further parts, such as template arguments. */
static bool demangle(const char *symbol, struct text *name)
{
	enum { RUST_HASH_BYTES = 17 };
	const char *at = symbol + strspn(symbol, "_ZNKL");
	bool nested = memchr(symbol, 'N', (size_t)(at - symbol));

	if (strncmp(at, "St", 2) == 0) {
		text_add(name, "std");
		at += 2;
	}
	for (char *word; isdigit((unsigned char)*at); at += *at == 'L') {
		size_t size = strtoul(at, &word, 10);

		at = word + strnlen(word, size);
		if (starts_with_any(word, "_$u7b$$u7b$closure", NULL))
			text_add(name, "::closure");
		else if (size != RUST_HASH_BYTES || *word != 'h' ||
			 strspn(word + 1, "0123456789abcdef") != size - 1)
			text_add(name, "%s%.*s", name->size ? "::" : "", (int)(at - word), word);
		if (!nested)
			return *at != 'I';
	}
	return *at == 'E' && symbol[2] != 'Z';
}

/* A name that omits part of its symbol ends with a checksum of the symbol. */
static char *name_of(const char *symbol, bool is_go)
{
	enum { KEPT_BYTES = CODE_NAME_BYTES - sizeof("~1234") };
	size_t size = strcspn(symbol,
			      is_go ? "" : ".@"); /* Compilers add suffixes such as .isra.0. */
	const char *slash = is_go ? memrchr(symbol, '/', strcspn(symbol, "[")) : NULL;
	struct text name = {0};
	bool whole = strncmp(symbol, "_Z", 2) != 0 || demangle(symbol, &name);

	if (!name.size)
		text_add(&name, "%.*s", (int)size, slash ? slash + 1 : symbol);
	if (strstr(symbol + size, ".cold")) /* It must not renumber the sites of the main part. */
		text_add(&name, ".cold");
	if (!whole || name.size > KEPT_BYTES) {
		name.size = name.size < KEPT_BYTES ? name.size : KEPT_BYTES;
		text_add(&name, "~%04lx", crc32(0, (const Bytef *)symbol, (uInt)size) & 0xffff);
	}
	return name.bytes;
}

void functions_name_at(const struct binary *binary, const struct go_table *go, uint64_t address,
		       char name[CODE_NAME_BYTES])
{
	const uint64_t index = go_table_index(go, address);
	const char *found = index < go->count
				    ? go_table_function(go, index, &(struct code_function){0})
				    : NULL;
	Elf64_Sym symbol;

	for (size_t table = 0; !found && table < binary->section_count; table++)
		for (size_t i = 0; (found = binary_symbol(binary, table, i, &symbol)); i++)
			if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC &&
			    address - symbol.st_value < symbol.st_size)
				break;
	char *text = name_of(found ? found : "", index < go->count);
	const char *cold = index < go->count ? NULL : strstr(text, ".cold");

	snprintf(name, CODE_NAME_BYTES, "%.*s", cold ? (int)(cold - text) : CODE_NAME_BYTES - 1,
		 text);
	free(text);
}

static void add(const struct binary *binary, struct code *code, struct code_function function,
		const char *symbol)
{
	char unnamed[CODE_NAME_BYTES];

	if (function.size - 1 >= binary_code_from(binary, function.address).size)
		return;
	snprintf(unnamed, sizeof(unnamed), "%.40s+%#" PRIx64, basename(code->path),
		 function.address);
	function.name = *symbol ? name_of(symbol, function.is_go) : copy_text(unnamed);
	for (char *at = function.name; *at; at++)
		if (*at <= ' ' || *at > '~' || *at == '@')
			*at = '_';
	function.effects = functions_known_effects(symbol);
	function.is_runtime = function.effects || (function.is_go && is_go_runtime(symbol));
	function.is_allocator = !function.is_go && is_allocator_symbol(symbol);
	function.first_site = (uint32_t)code->function_count; /* For compare_functions(). */
	code->functions = array_reserve(code->functions, code->function_count, 1, sizeof(function));
	code->functions[code->function_count++] = function;
}

/* Compilers store the start of a function as a 32-bit distance, followed by its size. The
 * entries outside .text are the stubs of the PLT, which all callers share. */
static void add_unwound(const struct binary *binary, struct code *code)
{
	enum { PARENT = 4, START = 8, SIZE = 12 };
	struct span entry = binary_section(binary, ".eh_frame");
	const struct span text = binary_section(binary, ".text");

	for (uint64_t size; (size = (uint32_t)span_number(entry, 0, 4));
	     entry = span_from(entry, 4 + size)) {
		struct code_function function = {.address = entry.address + START +
							    span_number(entry, START, 4),
						 .size = span_number(entry, SIZE, 4)};

		if (span_number(entry, PARENT, 4) && function.address - text.address < text.size)
			add(binary, code, function, "");
	}
}

static int compare_functions(const void *a, const void *b)
{
	const struct code_function *first = a, *second = b;
	int order = binary_compare_addresses(a, b);

	return order ? order : first->first_site < second->first_site ? -1 : 1;
}

/* Of overlapping functions, the first stays, and of equal ones that from the best source. */
static void remove_overlaps(struct code *code)
{
	size_t kept = 0;
	uint64_t end = 0;

	qsort(code->functions, code->function_count, sizeof(*code->functions), compare_functions);
	for (size_t i = 0; i < code->function_count; i++) {
		if (code->functions[i].address < end) {
			/* An allocator's entry points have several names. */
			code->functions[kept - 1].is_allocator |= code->functions[i].is_allocator;
			free(code->functions[i].name);
			continue;
		}
		end = code->functions[i].address + code->functions[i].size;
		code->functions[kept++] = code->functions[i];
	}
	code->function_count = kept;
}

void functions_read(const struct binary *binary, struct code *code)
{
	const struct go_table go = go_table_find(binary);
	const char *name;
	Elf64_Sym symbol;

	if (!go.count && binary_section(binary, ".gopclntab").size)
		return;
	for (uint64_t i = 0; i < go.count; i++) {
		/* The folder of a downloaded module has its version, also with -trimpath. */
		const char *file = go_table_file(&go, i);
		struct code_function function = {.is_go = true,
						 .is_dependency = strstr(file, "@v") ||
								  strstr(file, "/vendor/")};

		name = go_table_function(&go, i, &function);
		add(binary, code, function, name);
	}
	for (size_t table = 0; table < binary->section_count; table++)
		for (size_t i = 0; (name = binary_symbol(binary, table, i, &symbol)); i++)
			if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC)
				add(binary, code,
				    (struct code_function){symbol.st_value, .size = symbol.st_size},
				    name);
	add_unwound(binary, code);
	if (code->function_count)
		remove_overlaps(code);
	for (size_t i = is_allocator_library(code->path) ? code->function_count : 0; i--;)
		code->functions[i].is_allocator = true;
}

void code_function_name(const char *path, uint64_t offset, char name[CODE_NAME_BYTES])
{
	struct code *code = array_new(1, sizeof(*code));
	struct binary binary = {0};
	const char *found = "an unknown function";

	code->path = copy_text(path);
	if (binary_open(&binary, path))
		functions_read(&binary, code);
	for (size_t i = 0; i < code->function_count; i++) {
		const uint8_t *start = binary_code_from(&binary, code->functions[i].address).bytes;

		if (start &&
		    offset - (uint64_t)(start - binary.file.bytes) < code->functions[i].size)
			found = code->functions[i].name;
	}
	snprintf(name, CODE_NAME_BYTES, "%s", found);
	binary_close(&binary);
	code_free(code);
}

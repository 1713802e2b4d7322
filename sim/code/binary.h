/*
 * An open ELF file. No offset or size in it is trusted. The in-process supervisor is a static
 * executable, and the static libelf of Debian 13 cannot be linked, so this module reads the tables.
 */
#ifndef SIM_CODE_BINARY_H
#define SIM_CODE_BINARY_H

#include <elf.h>

#include "sim/code/code.h"

struct span {
	const uint8_t *bytes;
	uint64_t size, address;
};

struct binary {
	struct span file;
	Elf64_Ehdr header;
	struct binary_section {
		struct span span;
		const char *name;
		Elf64_Shdr header;
	} * sections;
	/* The pointers that the dynamic linker writes, by address. */
	struct binary_slot {
		uint64_t address, target; /* `target` is 0 if another file defines the symbol. */
		const char *symbol;       /* May be empty. */
	} * slots;
	size_t section_count, slot_count;
};

/* Returns false unless it is an ELF file for x86-64. Call binary_close() in either case. */
bool binary_open(struct binary *binary, const char *path);
void binary_close(struct binary *binary);
/* These return an empty span, or NULL, if there is no such thing. */
struct span binary_section(const struct binary *binary, const char *name);
struct span binary_code_from(const struct binary *binary, uint64_t address);
const struct binary_slot *binary_slot(const struct binary *binary, uint64_t address);
/* Returns the name of entry `index` of a symbol table, or NULL after the last one. */
const char *binary_symbol(const struct binary *binary, size_t table, size_t index,
			  Elf64_Sym *symbol);
/* Compares structures that start with an address, for qsort() and bsearch(). */
int binary_compare_addresses(const void *a, const void *b);

/* Beyond the end, these return an empty span, 0 and "". A number is sign-extended. */
struct span span_from(struct span span, uint64_t offset);
uint64_t span_number(struct span span, uint64_t offset, unsigned size);
const char *span_text(struct span span, uint64_t offset);
/* Copies an entry of a table whose entries have `size` bytes. Returns false beyond the end. */
bool span_entry(struct span span, size_t index, void *entry, size_t size);

/* functions.c */
void functions_read(const struct binary *binary, struct code *code);
/* Returns the `effects` of a known function that synchronizes threads, or 0. */
uint8_t functions_known_effects(const char *symbol);

/* go_table.c: the table of functions that Go 1.18 and later keep even in a stripped program. */
struct go_table {
	uint64_t count, text;
	struct span names, units, files, values, functions;
};
/* Its `count` is 0 if the file has none. */
struct go_table go_table_find(const struct binary *binary);
/* Sets the address and the size of a function, and returns its symbol. */
const char *go_table_function(const struct go_table *table, uint64_t index,
			      struct code_function *function);
/* Returns the source file of a function. */
const char *go_table_file(const struct go_table *table, uint64_t index);
/* Returns the source file of an address, or NULL. */
const char *go_table_line(const struct go_table *table, uint64_t address, int *line);
/* Returns the index of the function at an address, or `count`. */
uint64_t go_table_index(const struct go_table *table, uint64_t address);
/* Finds out if the function at an address has saved the frame pointer. Returns false if none is. */
bool go_table_frame(const struct go_table *table, uint64_t address, bool *has_frame);
/* functions.c: writes the name of the function at an address, if it has one. */
void functions_name_at(const struct binary *binary, const struct go_table *go, uint64_t address,
		       char name[CODE_NAME_BYTES]);

/* lines.c, with HAVE_LIBDW: a function of libdw, or NULL if the library is missing or too old. */
void *libdw_function(const char *name);
#define LIBDW(function) (__extension__(typeof(&(function))) libdw_function(#function))

enum { CODE_CALLS_MAX = 64 };
struct code_call {
	char function[CODE_NAME_BYTES], line[CODE_LINE_BYTES]; /* Empty if they are unknown. */
	bool is_standard; /* The line is in the standard library of C++ or Rust. */
};
/* Stores the function at an address, and then those that are inlined there. Returns their number,
 * which is at least 1. The first gets its name only if `named` is set. */
size_t code_calls_at(const char *path, uint64_t address, bool named,
		     struct code_call calls[CODE_CALLS_MAX]);

#endif

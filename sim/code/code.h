/* The functions of an x86-64 ELF file, and its sites: the instructions at which threads interact.
 * All addresses are those in the file, before relocation. */
#ifndef SIM_CODE_CODE_H
#define SIM_CODE_CODE_H

#include <elf.h>
#include <stddef.h>
#include <sys/stat.h>

enum site_kind { SITE_LOCK, SITE_UNLOCK, SITE_ATOMIC, SITE_STORE, SITE_KINDS };
extern const char *const site_kind_names[SITE_KINDS]; /* Such as "@lock". */
enum { CODE_NAME_BYTES = 96, SITE_NAME_BYTES = CODE_NAME_BYTES + 16, CODE_LINE_BYTES = 96 };

struct code_function {
	uint64_t address, size;
	char *name;         /* Without parameters, so overloads share it. */
	uint8_t effects;    /* The set of enum site_kind that a call of it has. */
	bool is_go;         /* Register r14 identifies its goroutine. */
	bool is_runtime;    /* It has no sites, and its name alone determines `effects`. */
	bool is_called;     /* The file has a direct call of it. */
	bool is_allocator;  /* It is part of a memory allocator. */
	bool is_dependency; /* It belongs to a Go module that the program's own one requires. */
	uint32_t first_site, site_count;
};

struct code_site {
	uint64_t address;
	uint32_t function;
	uint32_t ordinal;  /* From 1, among the sites with that kind and function name. */
	uint8_t kind;      /* enum site_kind */
	uint8_t original;  /* The first byte of the instruction. */
	bool in_allocator; /* It is in an allocator or at a call of one, so it is not sampled. */
};

struct code {
	char *path;
	Elf64_Ehdr header;
	uint64_t header_address;
	struct code_function *functions; /* By address. */
	struct code_function **by_name;
	struct code_site *sites; /* By address. */
	size_t function_count, site_count;
};

/* Scans a file. One that cannot be read has no sites. Release the result with code_free(). */
struct code *code_read(const char *path);
void code_free(struct code *code);
/* Whether the result of an earlier scan still applies. */
bool code_is_same_file(const struct stat *a, const struct stat *b);
/* Whether the file has the name of the C library, or of a similar one. */
bool code_is_runtime_library(const char *path);
/* Whether these bytes of a file belong to a library that verifies a hash of its code in memory. */
bool code_checks_itself(const void *file, size_t size);

/* Returns NULL if there is no site at the address. */
const struct code_site *code_site_at(const struct code *code, uint64_t address);
/* Writes a name such as "raft::append@unlock2". */
void code_site_name(const struct code *code, const struct code_site *site,
		    char name[SITE_NAME_BYTES]);
/* Visits the site with that name. If there is none, it visits all sites of the name's function. */
void code_find_sites(const struct code *code, const char *name,
		     void (*visit)(const struct code_site *site, void *context), void *context);

/* Writes the name of the function at an offset in a file, or "an unknown function". */
void code_function_name(const char *path, uint64_t offset, char name[CODE_NAME_BYTES]);
/* Writes "FILE:LINE" for an address, without the directory. For inlined code of a standard library,
 * that is the caller's line. Returns false if the file has no such information. */
bool code_line(const char *path, uint64_t address, char line[CODE_LINE_BYTES]);

#endif

/*
 * Maps the coverage probes of a binary to source lines and functions. A probe is a call that
 * -fsanitize-coverage=trace-pc puts at the start of a basic block.
 */
#ifndef SIM_PLUGIN_CODE_MAP_H
#define SIM_PLUGIN_CODE_MAP_H

#include <stddef.h>
#include <stdint.h>

#include "sim/base/line_table.h"

#define COVERAGE_PROBE_NAME "__sanitizer_cov_trace_pc"

/* A source line that has code in one basic block. */
struct code_line {
	const char *file, *function;
	uint64_t function_address; /* Distinguishes copies of a static inline function. */
	uint64_t probe;            /* The return address of the block's probe, as in the file. */
	unsigned line;
	bool starts_function; /* The first line of the function's entry block. */
};

struct code_map {
	struct code_line *lines;
	size_t count;
	size_t probes;                 /* Includes those without a source line. */
	char *text;                    /* Holds the strings. */
	struct line_table corrections; /* Holds the corrected file names. */
};

/* Fills `map` from the output of `objdump -d -l --no-show-raw-insn`, which it takes over. */
void code_map_parse(struct code_map *map, char *disassembly);

/* Runs objdump on the file and parses its output. Returns false if objdump fails or is missing. */
bool code_map_read(struct code_map *map, const char *path);

void code_map_free(struct code_map *map);

#endif

/* The observations that would let the checkers detect more bugs of a fuzzed protocol. */
#ifndef SIM_CLI_PRINT_MISSING_EVIDENCE_H
#define SIM_CLI_PRINT_MISSING_EVIDENCE_H

#include <jansson.h>
#include <stdio.h>

#include "sim/search/database/totals.h"

/* Returns a new array of all suggestions, the most useful first. Those that apply only after others
 * have been followed come last. Each has `protocol`, `behaviour`, `observations` and `checker`. It
 * depends only on the totals of the search, and is empty unless exactly one fuzzed protocol is a
 * plug-in or an external node. */
json_t *missing_evidence_json(const struct fuzz_options *options, const struct fuzz *fuzz);

/* Returns a new array of the declarations and behaviours that escape their checker. Each has the ID
 * `warning`, `checker` and `message`. It is empty under the same rule. */
json_t *missing_evidence_warnings(const struct fuzz_options *options, const struct fuzz *fuzz);

/* For the search's summary: prints the warnings, the number of these observations, and the command
 * that prints the calls of the most useful ones, or with `verbose` of all. */
void missing_evidence_print(FILE *out, const struct fuzz_options *options, const struct fuzz *fuzz,
			    bool verbose);

#endif

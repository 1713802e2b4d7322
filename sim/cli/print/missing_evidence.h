/* Prints the observations that a fuzzed protocol lacks. */
#ifndef SIM_CLI_PRINT_MISSING_EVIDENCE_H
#define SIM_CLI_PRINT_MISSING_EVIDENCE_H

#include <jansson.h>
#include <stdio.h>

#include "sim/base/text_buffer.h"
#include "sim/search/fuzz/evidence_gaps.h"

/* Returns a new array of the gaps. Each has `protocol`, `behaviour`, `observations` and `checker`.
 */
json_t *missing_evidence_json(const struct evidence_gaps *gaps);

/* Returns a new array of the declarations and behaviours that escape their checker. Each has the ID
 * `warning`, `checker` and `message`. */
json_t *missing_evidence_warnings(const struct evidence_gaps *gaps);

/* For the verdict line: appends the most useful gap, if there is one. */
void missing_evidence_add_best(struct text *text, const struct evidence_gaps *gaps);

/* For the search's summary: prints the warnings, the number of missing observations, and the
 * command that prints the calls of the most useful ones, or with `verbose` of all. */
void missing_evidence_print(FILE *out, const struct evidence_gaps *gaps, bool verbose);

#endif

/* The labelled rows of the text summaries. */
#ifndef SIM_CLI_PRINT_ROWS_H
#define SIM_CLI_PRINT_ROWS_H

#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/check/obligations.h"

/* The rest of a long trace line is indented by TRACE_INDENT. */
enum { DETAIL_INDENT = 4, TRACE_INDENT = 12 };

/* A draft is an open stream, which collects text before it is wrapped. */
void draft_print(struct text_stream *draft, FILE *out, unsigned indent);
void draft_print_translated(struct text_stream *draft, FILE *out, bool from_zero);
void print_row(FILE *out, const char *label, const char *format, ...) printf_like(3, 4);
void draft_print_row(struct text_stream *draft, FILE *out, const char *label);
/* Prints a row that is never wrapped, so that its path or command can be copied. */
void print_unwrapped_row(FILE *out, const char *label, const char *format, ...) printf_like(3, 4);
/* Prints a finding that does not fail the command: a known one, or the base's own. */
void print_tolerated_row(FILE *out, const char *id, uint64_t runs);
/* Prints a row for each condition that needs an action. `verbose` adds advice and all the others.
 */
void print_condition_rows(FILE *out, const struct obligations *obligations, bool verbose);

#endif

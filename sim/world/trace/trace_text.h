/* Formats trace entries for people. No code parses this text, so its wording is free to change. */
#ifndef SIM_WORLD_TRACE_TEXT_H
#define SIM_WORLD_TRACE_TEXT_H

#include "sim/world/trace/trace.h"

/* Prints one line of trace.txt: the prefix, the description and a newline. It has the
 * program's names for the nodes. */
void trace_print_line(struct world *world, const struct trace_entry *entry, FILE *out);

/* Prints the time, event and endpoints, and the type of a request or answer. */
void trace_print_prefix(const struct trace_head *head, FILE *out);

/* Prints the rest of an excerpt's line, without a newline. It omits the digests and encoded bytes
 * of a message's payload. */
void trace_print_excerpt(struct world *world, const struct trace_entry *entry, FILE *out);

/* Prints the last event of a run, traced or not, as one line without a newline or message fields.
 */
void trace_print_last_event(struct world *world, FILE *out);

/* The blocking SDKs store file N in the cells from 2^48 + N * 2^32 on. Returns N + 1 if this
 * TRACE_WRITE changes such a cell, and otherwise 0. */
uint64_t trace_written_file(const struct world *world, const struct trace_entry *entry);

/* Removes column alignment in place: trims `text` and leaves one space between words. */
void trace_collapse_spaces(char *text);

/* Prints the type and contents of a message, without a newline. */
void trace_print_body(struct world *world, const struct env_message *message, FILE *out);

/* Prints a command as "operation 4: put k3 = 17", or its size if it belongs to no request. */
void trace_print_command(struct world *world, group_id group, const void *bytes, size_t size,
			 FILE *out);

/* Prints text in single quotes, with tabs, line ends and backslashes escaped as in C. */
void trace_print_quoted(FILE *out, const void *text, size_t size);

/* Prints `before` and a value. A value above 32 bits is a digest, and is printed in hexadecimal. */
void trace_print_value(FILE *out, const char *before, uint64_t value);

#endif

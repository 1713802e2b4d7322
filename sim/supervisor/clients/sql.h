/* The executable of sim/sql, which the Makefile embeds, and the statements that it sends. */
#ifndef SIM_SUPERVISOR_CLIENTS_SQL_H
#define SIM_SUPERVISOR_CLIENTS_SQL_H

#include <jansson.h>
#include <stddef.h>

struct process;
struct text;

extern const unsigned char sql_program[];
extern const size_t sql_program_size;

/* If the process is that program and `sent` is an unencrypted query, returns a new object with its
 * `text`, the ID of its `request`, and any `pauses_us` of that request. Otherwise NULL. */
json_t *sql_statement_of(const struct process *process, const struct text *sent);

#endif

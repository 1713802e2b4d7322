/*
 * The process's messages about the tables that it has read. A command reads a file many times: for
 * each point of a sweep, for example, and while it parses --set. Each message is printed once.
 */
#ifndef SIM_TABLES_LOG_H
#define SIM_TABLES_LOG_H

#include <stdio.h>

/* Adds a copy of a message, unless the log has it. Prints a warning to standard error at once. */
void table_log_add(bool is_warning, const char *message);
/* Makes later warnings wait for table_log_print(). */
void table_log_defer(void);
/* Prints the warnings that have not been printed, and if `verbose` the other messages too. */
void table_log_print(FILE *out, bool verbose);

#endif

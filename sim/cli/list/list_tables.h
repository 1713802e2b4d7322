/* The filter of `ordeal list`, and its tables that have a file of their own. */
#ifndef SIM_CLI_LIST_TABLES_H
#define SIM_CLI_LIST_TABLES_H

#include "sim/base/text.h"

/* Calls `list`, which then prints only the rows whose name or section has all the words. If there
 * is no such row, descriptions count too. Returns whether it printed a row. */
bool list_filtered(void (*list)(enum text_format), char *const *words, size_t count);

/* Prints the limits of a run, of a scenario and of input files to stdout. */
void list_limits(enum text_format format);

/* Prints the fault model in each protocol's table to stdout, before any option adjusts it. */
void list_fault_models(enum text_format format);

#endif

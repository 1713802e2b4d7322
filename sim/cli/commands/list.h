/* The parts of `ordeal list` that other files use. */
#ifndef SIM_CLI_LIST_H
#define SIM_CLI_LIST_H

#include "sim/base/text_filter.h"

struct protocol;

/* Returns the name of the kind of list at `index`, or NULL after the last one. */
const char *list_kind_name(size_t index);

/* Prints the rows of a kind of list that the filter selects, with all their cells, to stdout. */
void list_details(const char *name, struct text_filter *filter);

/* Prints the table of a protocol's options to stdout, if it has any. */
void list_options(const struct protocol *protocol, enum text_format format);

/* Prints a checker's reference to stdout. Only Markdown has a heading and the rules. */
void list_checker(size_t number, enum text_format format);

/* Returns "required" or "remark". */
const char *list_obligation_class(unsigned kind);

/* Returns the names that `ordeal explain` knows, each before a newline. The caller frees them. */
char *explain_list_names(void);

#endif

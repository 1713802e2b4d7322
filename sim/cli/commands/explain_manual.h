/* The definitions that `ordeal explain` reads from the installed manual: terms, verdicts,
 * declarations, observations and the members of a Python node. A definition is a table row with its
 * names in the first column, or a list item that starts with its name or signature in code font. */
#ifndef SIM_CLI_EXPLAIN_MANUAL_H
#define SIM_CLI_EXPLAIN_MANUAL_H

struct manual_entry {
	const char *kind; /* Such as "term". */
	const char *name; /* Without the type of a C member. */
	const char *text; /* Plain text, with a line for each column. */
	const char *page; /* Below sim/docs, with the anchor of its section. */
};

/* The entry is valid until the call returns. */
typedef void manual_visitor(void *context, const struct manual_entry *entry);

/* Calls `visit` for each name of each definition. Skips pages that are not installed. */
void manual_visit_entries(manual_visitor *visit, void *context);
/* Likewise for the labels of the summaries, which are not among those entries. */
void manual_visit_labels(manual_visitor *visit, void *context);

#endif

/* Selects the rows that the reference tables of text.h print, for the whole process. */
#ifndef SIM_BASE_TEXT_FILTER_H
#define SIM_BASE_TEXT_FILTER_H

#include "sim/base/text.h"
#include "sim/gnu.h"

struct text_filter {
	/* `section` is that of the latest heading, or "". `description` may be NULL. */
	bool (*selects)(const void *context, const char *section, const char *name,
			const char *description);
	const void *context;
	unsigned rows; /* The number of rows that were printed. */
};

/* Borrows the filter until the next call. NULL selects all rows. */
void text_filter_set(struct text_filter *filter);
/* Prints the wrapped heading of the next table. A filter delays it until it selects a row. */
void text_filter_heading(FILE *out, const char *section, const char *format, ...) printf_like(3, 4);
/* Returns whether a filter is set. The caller then omits the text between and after its tables. */
bool text_filter_is_set(void);
/* Returns whether to print this row. If so, it first prints a delayed heading. */
bool text_filter_admits(FILE *out, const char *name, const char *description);

#endif

/* Splits CSV text (RFC 4180) into rows and fields. */
#ifndef SIM_BASE_CSV_READER_H
#define SIM_BASE_CSV_READER_H

#include <stddef.h>

enum { CSV_FIELDS_MAX = 1024 };

/* Initialize `next` with writable, zero-terminated text, and the rest with zeros. */
struct csv_reader {
	char *next;
	size_t row;     /* Number of the current row, from 1. Empty rows count. */
	unsigned count; /* Fields in the current row. Those past CSV_FIELDS_MAX are dropped. */
	char *field[CSV_FIELDS_MAX]; /* Point into the text, which is unquoted in place. */
};

/* Advances to the next row that is not empty. Returns false at the end of the text. */
bool csv_next_row(struct csv_reader *reader);
/* Returns the index of the current row's field that equals `name`, or -1. */
int csv_find_field(const struct csv_reader *reader, const char *name);

#endif

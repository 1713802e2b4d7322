/* Strings on the heap, for code outside a run. Allocation failures call out_of_memory(). */
#ifndef SIM_BASE_TEXT_BUFFER_H
#define SIM_BASE_TEXT_BUFFER_H

#include <stddef.h>
#include <stdio.h>

#include "sim/gnu.h"

/* A growing string, which may contain any bytes. It starts zeroed, and the owner frees `bytes`.
 * text_add() and text_append() put a zero byte after the end. */
struct text {
	char *bytes;
	size_t size, capacity;
};

/* Appends formatted text. No argument may point into the text. */
void text_add(struct text *text, const char *format, ...) printf_like(2, 3);
/* Appends `size` bytes, which must not point into the text. */
void text_append(struct text *text, const void *bytes, size_t size);
/* Returns the end of the text, with room for `more` bytes and a zero byte. The size is unchanged,
 * but the bytes may move. */
char *text_reserve(struct text *text, size_t more);

/* Returns a copy of a string. The caller frees it. */
char *copy_text(const char *text);
/* Returns a formatted string. The caller frees it. */
char *text_printf(const char *format, ...) printf_like(1, 2);

/* Collects the output of functions that write to a FILE. It must not move while it is open. */
struct text_stream {
	FILE *out;
	char *text;
	size_t size; /* In bytes, without the final zero. Valid after text_stream_close(). */
};

/* Initializes the stream, and returns its `out`. */
FILE *text_stream_open(struct text_stream *stream);
/* Closes `out`, and returns the output as a string. The caller frees it. */
char *text_stream_close(struct text_stream *stream);

#endif

/*
 * The only place that decodes users' text files. It decompresses gzip, converts UTF-16 to UTF-8 and
 * drops byte order marks. Other bytes and line ends stay as they are: a parser refuses bytes that
 * are not UTF-8, except in comments and in values that it does not interpret.
 */
#ifndef SIM_BASE_INPUT_H
#define SIM_BASE_INPUT_H

#include <stddef.h>

enum { INPUT_ERROR_MAX = 160 };

struct input {
	char *text;       /* Followed by a zero byte. The caller frees it. NULL after an error. */
	size_t size;      /* In bytes, without that zero. The text may contain other zero bytes. */
	int error_number; /* errno; EFBIG: over the limit; EILSEQ: damaged gzip or UTF-16. */
	char error[INPUT_ERROR_MAX]; /* The cause, for people, without the file's name. */
};

/* Reads the whole file at `path`, or standard input if `path` is NULL. `size_max` limits the bytes
 * after decompression. Returns false and sets the error fields on failure. Calls out_of_memory() if
 * an allocation fails. */
bool input_read(const char *path, size_t size_max, struct input *input);

/* Returns the size of the byte order mark before a line, or 0, for a table that is too large to be
 * read whole. */
size_t input_mark_size(const char *line);

#endif

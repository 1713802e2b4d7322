/*
 * Writes JSON Lines without building a tree. A trace has millions of lines and is written from
 * inside a run, where the allocations of a JSON library would cost more than the run itself.
 *
 * In every function, `key` is NULL for an array element or the top-level value. Write errors show
 * in the error indicator of the file.
 */
#ifndef SIM_RESULTS_JSON_STREAM_H
#define SIM_RESULTS_JSON_STREAM_H

#include <stdint.h>
#include <stdio.h>

struct json_stream {
	FILE *out;
	unsigned depth; /* Open objects and arrays. */
	bool needs_comma;
};

/* Opens an object or array; `bracket` is '{' or '['. */
void stream_open(struct json_stream *json, const char *key, char bracket);

/* Closes an object or array; `bracket` is '}' or ']'. The outermost one ends the line. */
void stream_close(struct json_stream *json, char bracket);

/* Writes a string, or null if `text` is NULL. Invalid UTF-8 becomes U+FFFD. '<' is escaped, so that
 * the output can be embedded in an HTML script element. */
void stream_text(struct json_stream *json, const char *key, const char *text);

/* Writes a number. */
void stream_u32(struct json_stream *json, const char *key, uint32_t value);

/* Writes a decimal string, because JavaScript rounds numbers above 2^53. */
void stream_u64(struct json_stream *json, const char *key, uint64_t value);

/* Writes true or false. */
void stream_bool(struct json_stream *json, const char *key, bool value);

#endif

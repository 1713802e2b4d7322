/* Appends JSON to a growing string, without building a tree. */
#ifndef SIM_BASE_JSON_TEXT_H
#define SIM_BASE_JSON_TEXT_H

#include <stdint.h>
#include <string.h>

#include "sim/base/text_buffer.h"

/* Appends text that is JSON already, such as punctuation. */
static inline void json_add_raw(struct text *out, const char *text)
{
	if (*text)
		text_append(out, text, strlen(text));
}

/* Each of these appends `prefix` and then a JSON value. */

/* Writes a number, or a decimal string if a double cannot represent the value. */
void json_add_integer(struct text *out, const char *prefix, uint64_t value);
void json_add_signed(struct text *out, const char *prefix, int64_t value);
void json_add_bool(struct text *out, const char *prefix, bool value);
/* Always writes a decimal string. */
void json_add_id(struct text *out, const char *prefix, uint64_t value);
/* `name` must not need escapes. */
void json_add_name(struct text *out, const char *prefix, const char *name);
/* Writes any `size` bytes as a string. Each byte that text_character() rejects becomes '?'. */
void json_add_string(struct text *out, const char *prefix, const char *text, size_t size);
/* Writes a string that is safe inside an HTML script element. Control characters are kept as
 * escapes, and each other byte that text_character() rejects becomes U+FFFD. */
void json_add_html_string(struct text *out, const char *prefix, const char *text);
void json_add_base64(struct text *out, const char *prefix, const void *bytes, size_t size);
/* Writes an array of `count` 8-byte integers, which need not be aligned. */
void json_add_integers(struct text *out, const char *prefix, const void *values, size_t count);
/* Writes the positions of the set bits as an array. */
void json_add_set(struct text *out, const char *prefix, uint64_t set);

#endif

/* UTF-8 validation, escaping for output formats, and base64. */
#ifndef SIM_BASE_ENCODING_H
#define SIM_BASE_ENCODING_H

#include <stdio.h>

#include "sim/base/text_buffer.h"

#define TEXT_REPLACEMENT "\uFFFD" /* Stands for a byte that is not text. */

/* Returns the length in bytes of the UTF-8 character at `text`, which has `left` > 0 bytes. Returns
 * 0 for invalid UTF-8 and for characters that YAML, XML or a terminal would not show as text:
 * control characters other than tab and line ends, noncharacters, U+2028, U+2029 and U+FEFF. */
size_t text_character(const char *text, size_t left);
/* Like text_character(), for a letter or digit. Outside ASCII, that is any character apart from the
 * blocks of common spaces, punctuation and symbols. */
size_t text_letter(const char *text);
/* Stores the code point `c` in UTF-8, and returns its length of 1 to 4 bytes. */
size_t text_put_character(char *to, unsigned c);
/* Returns the offset of the UTF-8 character to which the byte at `offset` belongs. */
size_t text_character_start(const char *text, size_t offset);
/* Returns the precision for "%.*s" that prints whole characters in at most `size_max` bytes. */
int text_prefix(const char *text, size_t size_max);
/* Replaces each byte that text_character() rejects, and each line end, with "?". */
void text_make_printable(char *text);
/* Returns a copy with `replacement` for each byte above 127 that text_character() rejects. */
struct text text_replace_invalid(const char *text, size_t size, const char *replacement);

/* A character that has a meaning in an output format, and its escaped form. */
struct escape {
	char character;
	const char *written;
};

/* Writes `text` with the `escapes`, which end with {0, NULL}. Bytes that text_character() rejects
 * become U+FFFD. */
void escape_write(FILE *out, const char *text, const struct escape *escapes);
/* Writes any bytes as XML or HTML text, which is also safe inside a quoted attribute. */
void escape_write_xml(FILE *out, const char *text);

/* Appends `size` bytes in standard base64 (RFC 4648), with padding and without line breaks. */
void base64_append(struct text *out, const void *bytes, size_t size);
/* Decodes standard base64 in place and updates `*size`. Padding is optional. Returns false if the
 * text is not base64. */
bool base64_decode(char *text, size_t *size);

#endif

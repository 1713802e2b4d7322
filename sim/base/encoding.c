/* See encoding.h. */
#include "sim/base/encoding.h"

#include <ctype.h>
#include <stdint.h>
#include <string.h>

size_t text_character(const char *text, size_t left)
{
	const unsigned char *at = (const unsigned char *)text;
	size_t size = *at < 0x80       ? 1
		      : *at >> 5 == 6  ? 2
		      : *at >> 4 == 14 ? 3
		      : *at >> 3 == 30 ? 4
				       : 0;
	static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};

	if (!size || size > left)
		return 0;
	uint32_t code = size == 1 ? *at : *at & (0x7Fu >> size);
	for (size_t i = 1; i < size; i++) {
		if (at[i] >> 6 != 2)
			return 0;
		code = code << 6 | (at[i] & 0x3Fu);
	}
	if (code < ' ' ? code != '\t' && code != '\n' && code != '\r' : code >= 127 && code < 0xA0)
		return 0;
	if (code < least[size] || code > 0x10FFFF || (code >= 0xD800 && code < 0xE000) ||
	    code == 0xFFFE || code == 0xFFFF)
		return 0;
	/* Line breaks to YAML alone, and a byte order mark that marks nothing. */
	if (code == 0x2028 || code == 0x2029 || code == 0xFEFF)
		return 0;
	return size;
}

size_t text_letter(const char *text)
{
	/* UTF-8 sorts like code points. Persian needs the joiners U+200C and U+200D. */
	static const char *const others[][2] = {{"\u00A0", "\u00BF"},
						{"\u2000", "\u200B"},
						{"\u200E", "\u2BFF"},
						{"\u3000", "\u3004"}};
	const size_t size = *text ? text_character(text, strlen(text)) : 0;

	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (strncmp(text, others[i][0], size) >= 0 &&
		    strncmp(text, others[i][1], size) <= 0)
			return 0;
	return size > 1 || isalnum((unsigned char)*text) ? size : 0;
}

size_t text_put_character(char *to, unsigned c)
{
	if (c < 0x80) {
		to[0] = (char)c;
		return 1;
	}
	size_t length = c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;

	for (size_t i = length; i-- > 1; c >>= 6)
		to[i] = (char)(0x80 | (c & 0x3F));
	to[0] = (char)((length == 2 ? 0xC0 : length == 3 ? 0xE0 : 0xF0) | c);
	return length;
}

size_t text_character_start(const char *text, size_t offset)
{
	for (unsigned i = 0; i < 3 && offset && (unsigned char)text[offset] >> 6 == 2; i++)
		offset--;
	return offset;
}

int text_prefix(const char *text, size_t size_max)
{
	return (int)text_character_start(text, strnlen(text, size_max));
}

void text_make_printable(char *text)
{
	for (size_t left = strlen(text), size; left; text += size, left -= size) {
		size = text_character(text, left);
		if (!size || *text == '\n' || *text == '\r') {
			*text = '?';
			size = 1;
		}
	}
}

struct text text_replace_invalid(const char *text, size_t size, const char *replacement)
{
	struct text copy = {0};
	size_t copied = 0;

	for (size_t at = 0, step; at < size; at += step ? step : 1) {
		step = (unsigned char)text[at] < 0x80 ? 1 : text_character(text + at, size - at);
		if (step)
			continue;
		text_append(&copy, text + copied, at - copied);
		text_add(&copy, "%s", replacement);
		copied = at + 1;
	}
	text_append(&copy, text + copied, size - copied);
	return copy;
}

void escape_write(FILE *out, const char *text, const struct escape *escapes)
{
	const char *end = text + strlen(text);

	while (text < end) {
		size_t size = text_character(text, (size_t)(end - text));
		const struct escape *escape = escapes;

		while (escape->written && escape->character != *text)
			escape++;
		if (escape->written)
			fputs(escape->written, out);
		else if (size)
			fwrite(text, 1, size, out);
		else
			fputs(TEXT_REPLACEMENT, out);
		text += size ? size : 1;
	}
}

static const struct escape xml[] = {{'\t', "&#9;"}, {'\r', "&#13;"}, {'&', "&amp;"},  {'<', "&lt;"},
				    {'>', "&gt;"},  {'"', "&quot;"}, {'\'', "&#39;"}, {0, NULL}};

void escape_write_xml(FILE *out, const char *text)
{
	escape_write(out, text, xml);
}

static const char base64_digits[] =
	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

void base64_append(struct text *out, const void *bytes, size_t size)
{
	const uint8_t *from = bytes;
	size_t length = (size + 2) / 3 * 4;
	char *to = text_reserve(out, length);

	for (size_t i = 0; i < size; i += 3) {
		bool second = i + 1 < size, third = i + 2 < size;
		uint32_t group = (uint32_t)from[i] << 16 |
				 (second ? (uint32_t)from[i + 1] << 8 : 0) |
				 (third ? from[i + 2] : 0);

		*to++ = base64_digits[group >> 18];
		*to++ = base64_digits[group >> 12 & 63];
		*to++ = second ? base64_digits[group >> 6 & 63] : '=';
		*to++ = third ? base64_digits[group & 63] : '=';
	}
	*to = '\0';
	out->size += length;
}

bool base64_decode(char *text, size_t *size)
{
	static uint8_t successor[256]; /* One more than a digit's value; 0 for other bytes. */
	size_t length = *size, decoded = 0;
	uint32_t group = 0, bits = 0;

	for (uint8_t i = successor['/'] ? 64 : 0; i < 64; i++)
		successor[(uint8_t)base64_digits[i]] = (uint8_t)(i + 1);
	while (length && *size - length < 2 && text[length - 1] == '=')
		length--;
	if (length % 4 == 1 || (length < *size && *size % 4))
		return false;
	for (size_t i = 0; i < length; i++) {
		uint32_t digit = successor[(uint8_t)text[i]];

		if (!digit)
			return false;
		group = group << 6 | (digit - 1);
		bits += 6;
		if (bits >= 8) {
			bits -= 8;
			text[decoded++] = (char)(group >> bits);
		}
	}
	*size = decoded;
	return true;
}

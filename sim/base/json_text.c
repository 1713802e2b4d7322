/* See json_text.h. Every event of an external node passes through here, so there is no printf. */
#include "sim/base/json_text.h"

#include "sim/base/encoding.h"

#define EXACT_IN_DOUBLE (UINT64_C(1) << 53)
enum { ESCAPE_BYTES_MAX = 6 };

static void add_decimal(struct text *out, uint64_t value, bool quoted)
{
	char text[24], *end = text + sizeof(text), *at = end;

	if (quoted)
		*--at = '"';
	do
		*--at = (char)('0' + value % 10);
	while (value /= 10);
	if (quoted)
		*--at = '"';
	text_append(out, at, (size_t)(end - at));
}

void json_add_integer(struct text *out, const char *prefix, uint64_t value)
{
	json_add_raw(out, prefix);
	add_decimal(out, value, value >= EXACT_IN_DOUBLE);
}

void json_add_signed(struct text *out, const char *prefix, int64_t value)
{
	json_add_raw(out, prefix);
	if (value < 0)
		json_add_raw(out, "-");
	add_decimal(out, value < 0 ? -(uint64_t)value : (uint64_t)value, false);
}

void json_add_bool(struct text *out, const char *prefix, bool value)
{
	json_add_raw(out, prefix);
	json_add_raw(out, value ? "true" : "false");
}

void json_add_id(struct text *out, const char *prefix, uint64_t value)
{
	json_add_raw(out, prefix);
	add_decimal(out, value, true);
}

void json_add_name(struct text *out, const char *prefix, const char *name)
{
	json_add_raw(out, prefix);
	json_add_raw(out, "\"");
	json_add_raw(out, name);
	json_add_raw(out, "\"");
}

/* Appends the replacement for a byte that cannot stand for itself in a string. */
static char *put_escape(char *to, unsigned char byte, bool for_html)
{
	static const char special[] = "\"\\\n\r\t", letters[] = "\"\\nrt",
			  hex[] = "0123456789abcdef";
	const char *found = memchr(special, byte, sizeof(special) - 1);

	if (found && (!for_html || byte >= ' '))
		return mempcpy(to, (char[]){'\\', letters[found - special]}, 2);
	if (!for_html)
		return mempcpy(to, "?", 1);
	if (byte >= 0x80)
		return mempcpy(to, "\\ufffd", ESCAPE_BYTES_MAX);
	return mempcpy(to, (char[]){'\\', 'u', '0', '0', hex[byte >> 4], hex[byte & 15]},
		       ESCAPE_BYTES_MAX);
}

static void add_string(struct text *out, const char *text, size_t size, bool for_html)
{
	char *start = text_reserve(out, (for_html ? ESCAPE_BYTES_MAX : 2) * size + 2), *to = start;

	*to++ = '"';
	for (size_t at = 0, length; at < size; at += length ? length : 1) {
		unsigned char byte = (unsigned char)text[at];

		if (byte >= ' ' && byte <= '~' && byte != '"' && byte != '\\' &&
		    (byte != '<' || !for_html)) {
			*to++ = text[at];
			length = 1;
			continue;
		}
		length = byte < 0x80 ? 0 : text_character(text + at, size - at);
		to = length ? mempcpy(to, text + at, length) : put_escape(to, byte, for_html);
	}
	*to++ = '"';
	*to = '\0';
	out->size += (size_t)(to - start);
}

void json_add_string(struct text *out, const char *prefix, const char *text, size_t size)
{
	json_add_raw(out, prefix);
	add_string(out, text, size, false);
}

void json_add_html_string(struct text *out, const char *prefix, const char *text)
{
	json_add_raw(out, prefix);
	add_string(out, text, strlen(text), true);
}

void json_add_base64(struct text *out, const char *prefix, const void *bytes, size_t size)
{
	json_add_raw(out, prefix);
	json_add_raw(out, "\"");
	base64_append(out, bytes, size);
	json_add_raw(out, "\"");
}

void json_add_integers(struct text *out, const char *prefix, const void *values, size_t count)
{
	json_add_raw(out, prefix);
	json_add_raw(out, "[");
	for (size_t i = 0; i < count; i++) {
		uint64_t value;

		memcpy(&value, (const char *)values + i * sizeof(value), sizeof(value));
		json_add_integer(out, i ? "," : "", value);
	}
	json_add_raw(out, "]");
}

void json_add_set(struct text *out, const char *prefix, uint64_t set)
{
	uint64_t members[64];
	size_t count = 0;

	for (unsigned i = 0; i < 64; i++)
		if (set >> i & 1)
			members[count++] = i;
	json_add_integers(out, prefix, members, count);
}

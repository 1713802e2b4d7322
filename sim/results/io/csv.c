/* See csv.h. */
#include "sim/results/io/csv.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/encoding.h"

/* A signed quantity such as -5ms is not a formula. */
static bool is_formula(const char *text)
{
	if (*text != '+' && *text != '-')
		return *text == '=' || *text == '@';
	while (*++text)
		if (!isalnum((unsigned char)*text) && *text != '.' && *text != '%')
			return true;
	return false;
}

/* Returns the number of leading ASCII characters that need no escape. */
static size_t plain_length(const char *text)
{
	size_t length = 0;

	while (text[length] >= ' ' && text[length] <= '~' && text[length] != '"')
		length++;
	return length;
}

void csv_write_text(FILE *out, const char *text, bool quote)
{
	const char *delimiter = (quote && *text) || strpbrk(text, ",\"") ? "\"" : "";

	fprintf(out, "%s%s", delimiter, is_formula(text) ? "'" : "");
	for (const char *end = text + strlen(text); text < end;) {
		const size_t plain = plain_length(text);
		const size_t length = plain ? plain : text_character(text, (size_t)(end - text));

		if (*text == '"')
			fputc('"', out);
		if ((unsigned char)*text < ' ' || *text == '\x7f')
			fputc(' ', out);
		else if (length)
			fwrite(text, 1, length, out);
		else
			fprintf(out, "\\x%02x", (unsigned char)*text);
		text += length ? length : 1;
	}
	fputs(delimiter, out);
}

/* See node_names.h. */
#include "sim/base/node_names.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text_buffer.h"

static bool is_word_byte(char byte)
{
	return isalnum((unsigned char)byte) || byte == '_';
}

/* Returns the length of the quotation that starts at `text`. It ends with its line at the latest.
 */
static size_t quotation_length(const char *text)
{
	size_t length = 1;

	for (; text[length] && text[length] != '\n'; length++) {
		if (text[length] == text[0])
			return length + 1;
		length += text[0] == '"' && text[length] == '\\' && text[length + 1];
	}
	return length;
}

/* Returns the length of the quotation, path, word or other byte that starts at `text`. */
static size_t token_length(const char *text)
{
	size_t length = 0;

	if (*text == '"' || *text == '`')
		return quotation_length(text);
	if (*text == '/')
		return strcspn(text, " \n\"`");
	while (is_word_byte(text[length]))
		length++;
	return length ? length : 1;
}

static bool is_node_name(const char *token, size_t length)
{
	return (length == 2 || length == 3) && token[0] == 'n' && token[1] != '0' &&
	       strspn(token + 1, "0123456789") == length - 1;
}

char *node_names_translate(const char *text, bool from_zero)
{
	struct text result = {0};

	if (!from_zero || !*text)
		return copy_text(text);
	for (size_t length; *text; text += length) {
		length = token_length(text);
		if (is_node_name(text, length))
			text_add(&result, "n%lu", strtoul(text + 1, NULL, 10) - 1);
		else
			text_append(&result, text, length);
	}
	return result.bytes;
}

/* The line is safe if translation changes nothing in it, but changes a name that follows it. */
static bool is_safe(const char *line)
{
	struct text probe = {0};

	text_add(&probe, "%s n1", line);
	char *translated = node_names_translate(probe.bytes, true);

	probe.bytes[probe.size - 1] = '0';
	bool safe = strcmp(translated, probe.bytes) == 0;

	free(translated);
	free(probe.bytes);
	return safe;
}

char *node_names_protect(const char *line)
{
	struct text result = {0};

	if (is_safe(line))
		return copy_text(line);
	text_add(&result, "`%s`", line);
	for (size_t i = 1; i + 1 < result.size; i++)
		if (result.bytes[i] == '`')
			result.bytes[i] = '\'';
	return result.bytes;
}

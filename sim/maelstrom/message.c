/* See message.h. */
#include "sim/maelstrom/message.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

/* The start of the string that stands for a large integer. */
static const char large_prefix[] = "\"\\u0001integer";
static const char digits[] = "0123456789";

/* Returns the length of the string, the number or the single character at the start of `text`. */
static size_t token_length(const char *text)
{
	size_t length = strspn(text, "0123456789+-.eE");

	if (text[0] != '"')
		return length ? length : 1;
	for (length = 1; text[length] && text[length] != '"'; length++)
		length += text[length] == '\\' && text[length + 1];
	return length + (text[length] == '"');
}

static bool is_large_integer(const char *token, size_t length)
{
	size_t sign = token[0] == '-';

	if (sign + strspn(token + sign, digits) != length)
		return false;
	errno = 0;
	(void)strtoll(token, NULL, 10);
	return errno == ERANGE;
}

/* Jansson rejects the unsigned 64-bit hashes and IDs that programs commonly send. */
static json_t *parse_with_large_integers(const char *line, size_t size)
{
	char *copy = memory_checked(strndup(line, size));
	struct text quoted = {0};

	for (const char *at = copy; *at;) {
		size_t length = token_length(at);

		if (is_large_integer(at, length))
			text_add(&quoted, "%s%.*s\"", large_prefix, (int)length, at);
		else
			text_append(&quoted, at, length);
		at += length;
	}
	json_t *value = json_loadb(quoted.bytes, quoted.size, JSON_ALLOW_NUL, NULL);

	free(quoted.bytes);
	free(copy);
	return value;
}

static const char *missing_part(const json_t *message)
{
	if (!json_is_object(message))
		return "one JSON object per line (logs belong on stderr)";
	if (!json_is_string(json_object_get(message, "src")))
		return "a string \"src\"";
	if (!json_is_string(json_object_get(message, "dest")))
		return "a string \"dest\"";
	return json_is_object(json_object_get(message, "body")) ? NULL : "an object \"body\"";
}

json_t *maelstrom_json_parse(const char *text, size_t size)
{
	json_error_t error;
	json_t *value = json_loadb(text, size, JSON_ALLOW_NUL, &error);

	if (!value && json_error_code(&error) == json_error_numeric_overflow)
		return parse_with_large_integers(text, size);
	return value;
}

json_t *maelstrom_message_parse(const char *line, size_t size, const char **expectation)
{
	json_t *message = maelstrom_json_parse(line, size);
	const json_t *body = json_object_get(message, "body");

	if (json_is_object(message) && (!body || json_is_null(body)))
		json_object_set_new(message, "body", json_object());
	*expectation = missing_part(message);
	if (!*expectation)
		return message;
	json_decref(message);
	return NULL;
}

bool maelstrom_is_large_integer(const json_t *value)
{
	static const char prefix[] = "\001integer";

	return json_is_string(value) && !strncmp(json_string_value(value), prefix, strlen(prefix));
}

void maelstrom_json_write(struct text *out, const json_t *value, bool sorted)
{
	char *text = memory_checked(
		json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY | (sorted ? JSON_SORT_KEYS : 0U)));
	const char *at = text;

	for (const char *large; (large = strstr(at, large_prefix));) {
		const char *number = large + strlen(large_prefix);
		size_t length = strspn(number, "-0123456789");
		bool is_integer = length && number[length] == '"';

		text_append(out, at, (size_t)((is_integer ? large : number) - at));
		text_append(out, number, length);
		at = number + length + is_integer;
	}
	text_append(out, at, strlen(at));
	free(text);
}

bool maelstrom_name_scan(const char *name, char letter, unsigned *number)
{
	enum { DIGITS_MAX = 9 };
	size_t length = name[0] == letter ? strspn(name + 1, digits) : 0;

	if (!length || length > DIGITS_MAX || name[1 + length] || (length > 1 && name[1] == '0'))
		return false;
	*number = (unsigned)strtoul(name + 1, NULL, 10);
	return true;
}

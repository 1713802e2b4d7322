/* See json.h. */
#include "sim/results/io/json.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"

enum { DOCUMENT_SIZE_MAX = 256 << 20 };

json_t *result_json_text(const char *text)
{
	json_t *string = json_string(text);

	if (string)
		return string;
	char *copy = memory_checked(strdup(text));

	for (size_t at = 0, size = strlen(copy); at < size;) {
		size_t length = text_character(copy + at, size - at);

		if (length)
			at += length;
		else
			copy[at++] = '?';
	}
	string = memory_checked(json_string(copy));
	free(copy);
	return string;
}

json_t *result_json_format(const char *format, ...)
{
	va_list arguments;
	char *text;

	va_start(arguments, format);
	const int length = vasprintf(&text, format, arguments);

	va_end(arguments);
	json_t *string = result_json_text(memory_checked(length < 0 ? NULL : text));

	free(text);
	return string;
}

json_t *result_json_read(const char *path, int version_max, char *error, size_t error_size)
{
	struct input input;
	json_error_t syntax;

	if (!input_read(path, DOCUMENT_SIZE_MAX, &input)) {
		snprintf(error, error_size, "cannot read %s: %s", path, input.error);
		return NULL;
	}
	json_t *root = json_loadb(input.text, input.size, JSON_REJECT_DUPLICATES, &syntax);
	const json_t *version = json_object_get(root, "version");

	free(input.text);
	if (!root)
		snprintf(error, error_size, "%s:%d: invalid JSON: %s", path, syntax.line,
			 syntax.text);
	else if (version && json_number_value(version) < 1)
		snprintf(error, error_size, "%s: \"version\" must be a number from 1", path);
	else if (json_number_value(version) > version_max)
		snprintf(error, error_size,
			 "%s has format version %g, and this build reads up to version %d; use a "
			 "newer Ordeal",
			 path, json_number_value(version), version_max);
	else
		return root;
	json_decref(root);
	return NULL;
}

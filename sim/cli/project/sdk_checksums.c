/* See sdk_checksums.h. */
#include "sim/cli/project/sdk_checksums.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "sim/base/version.h"

/* Returns the line of a file, with a newline before it and none after it. The caller frees it. */
static char *line_of(const char *path, const char *bytes, size_t size)
{
	const char *end = bytes + size;
	uLong checksum = 0;

	for (const char *crlf; (crlf = memmem(bytes, (size_t)(end - bytes), "\r\n", 2));
	     bytes = crlf + 1)
		checksum = crc32_z(checksum, (const Bytef *)bytes, (size_t)(crlf - bytes));
	checksum = crc32_z(checksum, (const Bytef *)bytes, (size_t)(end - bytes));
	return text_printf("\n%s %08lx", path, checksum);
}

void sdk_checksums_add(struct text *list, const char *path, const char *bytes, size_t size)
{
	char *line = line_of(path, bytes, size);

	assert(!strpbrk(path, " \r\n"));
	if (list->size == 0)
		text_add(list, "# The SDK of Ordeal " ORDEAL_RELEASE
			       ", for `ordeal init --update`. Commit this file unedited.\n");
	text_add(list, "%s\n", line + 1);
	free(line);
}

void sdk_checksums_finish(struct text *list)
{
	assert(list->size > 0);
	sdk_checksums_add(list, SDK_CHECKSUMS_FILE, list->bytes, list->size);
	assert(sdk_checksums_are_intact(list->bytes, list->size));
}

bool sdk_checksums_are_intact(const char *list, size_t size)
{
	const char *last = strstr(list, "\n" SDK_CHECKSUMS_FILE " ");

	if (!last)
		return false;
	char *expected = line_of(SDK_CHECKSUMS_FILE, list, (size_t)(last + 1 - list));
	const size_t length = strlen(expected);
	const bool intact = strncmp(last, expected, length) == 0 &&
			    last + length + strspn(last + length, "\r\n") == list + size;

	free(expected);
	return intact;
}

bool sdk_checksums_match(const char *list, const char *path, const char *bytes, size_t size)
{
	char *line = line_of(path, bytes, size);
	const bool matches = strstr(list, line) != NULL;

	free(line);
	return matches;
}

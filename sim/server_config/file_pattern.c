/* See file_pattern.h. */
#include "sim/server_config/file_pattern.h"

#include <assert.h>
#include <fnmatch.h>
#include <string.h>

bool file_pattern_matches(const char *pattern, const char *path)
{
	assert(*path == '/');
	if (!strchr(pattern, '/'))
		return !*pattern || fnmatch(pattern, strrchr(path, '/') + 1, 0) == 0;
	while (fnmatch(pattern, path, 0) != 0) {
		path = strchr(path, '/');
		if (!path)
			return false;
		path++;
	}
	return true;
}

bool file_pattern_can_match(const char *pattern)
{
	if (!*pattern || strcmp(pattern, "/") == 0)
		return true;
	for (const char *part = pattern + (*pattern == '/');; part++) {
		size_t size = strcspn(part, "/");

		if (size <= strlen("..") && strspn(part, ".") == size)
			return false;
		part += size;
		if (!*part)
			return true;
	}
}

/* See pattern.h. */
#include "sim/supervisor/files/pattern.h"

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

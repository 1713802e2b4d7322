/* The file patterns of scenarios, in triggers and in faults. */
#ifndef SIM_SERVER_CONFIG_FILE_PATTERN_H
#define SIM_SERVER_CONFIG_FILE_PATTERN_H

/* Returns whether a shell pattern matches an absolute path. A pattern without a slash applies to
 * the last component. Any other applies to the whole path, or to its end from some component on,
 * and its `*` also matches slashes. An empty pattern matches every path. */
bool file_pattern_matches(const char *pattern, const char *path);

/* Paths are canonical, so a pattern with `.`, `..`, `//` or a final slash matches none. */
bool file_pattern_can_match(const char *pattern);

/* The message for such a pattern. Its arguments are the key and the pattern. */
#define FILE_PATTERN_ERROR                                                                         \
	"%s: the pattern \"%s\" matches no path; accepted: a pattern without ./, ../, // or a "    \
	"final slash, such as wal (the directory) or wal/* (its files)"

#endif

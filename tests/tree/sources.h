/* Visits the C files of the source tree. The tests run in the top folder of the project. */
#ifndef TESTS_TREE_SOURCES_H
#define TESTS_TREE_SOURCES_H

/* Calls `visit` with the path of each .c and .h file in `folder` and its subfolders, in order of
 * name. Skips the project template, the examples and the frozen samples of releases, which
 * are no part of Ordeal's executable. Returns their number. */
unsigned sources_visit(const char *folder, void (*visit)(const char *path));

bool path_starts_with(const char *path, const char *prefix);

#endif

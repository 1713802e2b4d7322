/*
 * The list of checksums with which `ordeal init --update` recognizes a project's unedited SDK
 * files.
 *
 * The first line is a comment. Each further line is "PATH CRC-32", and the last one has the
 * checksum of the lines before it. Checksums treat CRLF as LF, because Git may convert line ends.
 */
#ifndef SIM_CLI_PROJECT_SDK_CHECKSUMS_H
#define SIM_CLI_PROJECT_SDK_CHECKSUMS_H

#include <stddef.h>

#include "sim/base/text_buffer.h"

#define SDK_CHECKSUMS_FILE "sdk-checksums.txt"

/* Adds the line of a file to `list`, which starts zeroed. `path` is relative to the project. */
void sdk_checksums_add(struct text *list, const char *path, const char *bytes, size_t size);
/* Adds the last line. */
void sdk_checksums_finish(struct text *list);

/* Returns whether the text is a finished list that has not been changed since. */
bool sdk_checksums_are_intact(const char *list, size_t size);
/* Returns whether `list` has the file with exactly these contents. */
bool sdk_checksums_match(const char *list, const char *path, const char *bytes, size_t size);

#endif

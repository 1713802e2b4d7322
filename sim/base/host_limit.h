/* The resource limits that Ordeal inherits and passes on to programs. A program that fails because
 * of one is not to blame. */
#ifndef SIM_BASE_HOST_LIMIT_H
#define SIM_BASE_HOST_LIMIT_H

#include <stddef.h>

enum { HOST_LIMIT_TEXT_MAX = 160 };

/* Returns whether the RLIMIT_ `resource` is limited. If so, and unless `text` is NULL, describes
 * it as in "this computer's limit on open files (ulimit -n 64)". */
bool host_limit_describe(int resource, char text[HOST_LIMIT_TEXT_MAX]);

/* Returns whether a limit explains the end of a program, and describes it. The evidence is the
 * `signal` that ended the program, or 0, and the last `size` bytes of its `output`. */
bool host_limit_explains(int signal, const char *output, size_t size,
			 char text[HOST_LIMIT_TEXT_MAX]);

#endif

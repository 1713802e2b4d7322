/* A node in sh, for tests that use tests/cli/shell.h. */
#ifndef TESTS_MAELSTROM_SCRIPT_H
#define TESTS_MAELSTROM_SCRIPT_H

/* Tests ./node on two nodes for 2 s at 10 requests per second, and returns the exit status.
 * `options` may override these. The node runs `handler` for each $line, with its $src, $type and
 * $id, and its own name in $me. If that succeeds, it responds with the further $members, which end
 * with a comma. */
int script_test(const char *handler, const char *options);

#endif

/*
 * Runs shell commands in tests. $T is the test's own folder, $ORDEAL the command and $HERE the source
 * tree. $BUILT has the programs of FIXTURES in tests/tests.mk.
 */
#ifndef TESTS_CLI_SHELL_H
#define TESTS_CLI_SHELL_H

#include <sys/types.h>

/* Placed before $ORDEAL, this detects a plug-in's endless loop in a tenth of the CPU time. The
 * suite `guard` tests the real limits. */
#define SHORT_CPU_LIMITS "ORDEAL_TEST_SHORT_LIMITS=1 "

/* A fresh folder, entered as $T; remains of an earlier test are removed. */
void shell_begin(void);
void shell_end(void);
/* Writes a file of the folder. */
void shell_file(const char *name, const char *text);
/* Runs a line of sh; returns its exit status, -1 where it died. What it printed is said below. */
int shell(const char *line);
/* The same, and frees the line. */
int shell_taking(char *line);
const char *shell_out(void);
const char *shell_err(void);
/* The text of a file of the folder; "" where there is none. */
const char *shell_text(const char *name);
/* Starts $ORDEAL with these arguments in the folder, and does not wait. */
pid_t shell_start(char *const arguments[]);
/* Runs a line again and again until its exit status is 0; false: not within ten minutes, which is
 * nothing that a loaded machine comes to. */
int shell_until(const char *line);

#endif

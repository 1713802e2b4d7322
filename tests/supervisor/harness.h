/*
 * Runs programs under the supervisor without the simulator: one machine, with its network and file
 * system. A conformance test compares a small C program's output with its output on the real
 * kernel.
 *
 * A program fills the disk by printing the line "fault: full_disk", until it prints "fault: none".
 */
#ifndef TESTS_SUPERVISOR_HARNESS_H
#define TESTS_SUPERVISOR_HARNESS_H

#include <stdint.h>

struct machine;
struct text;

struct supervised {
	const char *const *arguments; /* Ends with NULL. */
	uint64_t seed;
	int64_t duration_ns;    /* Of simulated time. 0: 10 minutes. */
	int64_t sync_ns;        /* The time that a sync takes. 0: 1 ms. */
	unsigned spin_limit_ms; /* 0: the default. */
	const char *call_log;   /* The path of a file for the log of calls, or NULL. */
	/* If not NULL, it is called once at `event_ns` after the start, and may append to `out`. */
	void (*event)(struct machine *machine, struct text *out);
	int64_t event_ns;
};

/*
 * Runs a program in a child process, and returns a transcript, which the caller frees. It has the
 * program's output, then one of the lines "exit N", "signal N", "still running" and "failure: WHY",
 * then "unsupported: CALL" for each such call. `digest` may be NULL.
 */
char *supervised_run(const struct supervised *run, uint64_t *digest);

/* Compiles tests/supervisor/programs/NAME.c, after shell_begin(). Returns the program's path, which
 * is valid until the next call. */
const char *conformance_compile(const char *name);

/*
 * Compiles the program, and runs it in an empty folder on the real kernel and under the supervisor
 * with several seeds. Asserts that it prints something and exits with 0, that all transcripts are
 * equal, and that a repeated seed gives the same digest.
 */
void conformance_check(const char *name);

#endif

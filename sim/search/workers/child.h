/*
 * Child processes that do runs and tell about them through a pipe, and the signals that end it all.
 */
#ifndef SIM_SEARCH_CHILD_H
#define SIM_SEARCH_CHILD_H

#include <stddef.h>
#include <sys/types.h>

#include "sim/base/memory.h"

struct child {
	pid_t pid; /* 0: none */
	int from;  /* the end of its pipe that we read */
};

/* From now on SIGINT, SIGTERM and SIGHUP wait until child_read or was_interrupted looks. False: the
 * machine refuses. */
bool interrupts_watch(void);
bool was_interrupted(void);

/* Sets the wall_ms() time after which this process and its later children stop waiting for
 * children: child_read() returns HEARD_INTERRUPT unless data is ready. 0 removes the deadline. */
void child_set_deadline(int64_t deadline_ms);
bool child_has_deadline(void);
bool child_deadline_passed(void);
/* True once child_end() has returned CHILD_OUT_OF_MEMORY in this process. */
bool child_ran_out_of_memory(void);
/* True after an interrupt, after the deadline, after a child ran out of memory, or after a fatal
 * error of an external program. */
bool child_work_cancelled(void);

/* Zeroed memory that this process and those that it starts have in common. NULL: the machine
 * refuses. */
void *shared_memory(size_t size);
void shared_memory_free(void *, size_t size);

/* Starts `work`, which writes to `to` and returns. False: the machine refuses. */
bool child_start(struct child *, void (*work)(int to, void *context), void *context);
/* Like child_start(), but on failure prints the cause and exits with STATUS_INCONCLUSIVE. */
void child_start_or_exit(struct child *, void (*work)(int to, void *context), void *context);
/* For the child: all bytes, or false. */
bool child_tell(int to, const void *bytes, size_t size);

/* Waits until child_read has something to hear. False: not before that time on the wall clock. */
bool child_speaks(const struct child *, int64_t ends);
enum heard { HEARD, HEARD_NOTHING_MORE, HEARD_INTERRUPT };
enum heard child_read(struct child *, void *bytes, size_t size);
/* Runs `work` in a child, and returns whether it sent a result of `size` bytes, at most PIPE_BUF,
 * in one child_tell(). No deadline or interrupt ends the wait, so neither can change a verdict.
 * Exits like child_start_or_exit() if the child cannot start. */
bool child_call(void (*work)(int to, void *context), void *context, void *result, size_t size);

/* The result of child_end() for a child that called out_of_memory(), which prints the message. */
enum { CHILD_OUT_OF_MEMORY = -MEMORY_EXIT_STATUS };
/* Waits for its end: 0, the signal that it died of, or -(its exit status). */
int child_end(struct child *);
/* Kills the child but keeps its pipe, so that child_read() can drain it. child_end() must follow.
 */
void child_stop(const struct child *);
/* Ends it, and whatever it started, at once. */
void child_kill(struct child *);

#endif

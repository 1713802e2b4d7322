/* The progress of a long search on stderr: one changing line on a terminal, or a log elsewhere. */
#ifndef SIM_SEARCH_PROGRESS_H
#define SIM_SEARCH_PROGRESS_H

#include <stdint.h>

/* While a run takes long, its caller shows the progress at this interval. */
enum { PROGRESS_UPDATE_MS = 250 };
enum { PROGRESS_DETAIL_MAX = 192 };

struct progress {
	const char *unit; /* A singular noun; "run" by default. */
	uint64_t before;  /* done when it began: 0, likewise */
	unsigned findings; /* Shown unless it is 0. The caller updates it. */
	bool logs; /* Set by the caller: without a terminal, print a line from time to time. */
	bool terminal, shown;
	char detail[PROGRESS_DETAIL_MAX]; /* The caller's text for the end of the line, or "". */
	int64_t began, last; /* wall clock, in milliseconds */
};

void progress_begin(struct progress *);
/* `of` is the total, or 0 if it is unknown. `ends` is a wall_ms() deadline; 0 and INT64_MAX mean
 * that there is none. */
void progress_show(struct progress *, const char *name, uint64_t done, uint64_t of, int64_t ends);
/* Shows the simulated time and the phase of one run. */
void progress_show_run(struct progress *, const char *name, uint64_t seed, double seconds,
		       const char *phase);
void progress_end(struct progress *); /* wipes the line */

/*
 * A task is work that spans several loops and child processes, such as a replay. During a task,
 * those loops only update its status. The process that began the task prints `label` and that
 * status, with or without a terminal. `label` is copied. A nested task only sets the status.
 */
void progress_task_begin(const char *label);
void progress_task_end(void);
/* Prints the line of this process's task if it is due. Returns false if it has no task. */
bool progress_task_poll(void);

#endif

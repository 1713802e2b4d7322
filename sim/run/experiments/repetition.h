/*
 * Repeats the current run in a child process, with one thing changed. Every experiment uses this.
 * The run itself is not disturbed, and a repetition starts no experiment of its own.
 */
#ifndef SIM_RUN_EXPERIMENTS_REPETITION_H
#define SIM_RUN_EXPERIMENTS_REPETITION_H

#include "sim/run/run.h"

/* The phase of the repetitions that distinguish a slow system from a stuck one. */
#define REPETITION_DRAIN "drain"

struct repetition {
	const char *phase; /* A string literal that names it in progress lines, or NULL. */
	/* Its difference from the run, such as "without load". If it is not NULL, a violation of
	 * safety in the repetition fails the run: see safety.h. */
	const char *change;
	const struct scenario *control; /* If not NULL, it runs in place of the run's scenario. */
	/* The time at which `resume` takes over. No scheduled fault begins or ends from then until
	 * the heal. With 0, the run continues to its end. */
	nanoseconds stop;
	request_id patient_from; /* If not 0, a server's clients never hang up from this ID on. */
	bool heals_all;          /* The heal restores all nodes, whatever the scenario says. */
	bool survives_crashes;   /* No crash of a node ends the repetition. */
	bool checks_safety;      /* The checkers of safety run even without a `change`. */
	bool closely;            /* See struct run_options. */
	bool awaits_response;    /* If the child dies, `request-unanswered` is unmet. */
	bool is_continuation;    /* Faults keep their schedule after `stop`. Paths are recorded. */
	nanoseconds awaited[2];  /* The child copies it from the original's struct run_result. */
	/* Each function may be NULL. They run in the child, and receive its copy of `state`. */
	void (*prepare)(void *state);                           /* Before the run. */
	void (*resume)(struct theatre *theatre, void *state);   /* Inside world_enter(). */
	void (*conclude)(struct theatre *theatre, void *state); /* After the run. */
	void *state; /* The experiment's inputs and results. It has fewer than PIPE_BUF bytes. */
	size_t size; /* Of `state`. */
};

/* Performs the repetition, and copies `state` back. A limit may end `resume` at any event. Returns
 * false, and leaves `state` unchanged, if the child has died. Ends the process with
 * STATUS_INCONCLUSIVE if no child can be started. */
bool repetition_perform(const struct theatre *theatre, const struct repetition *repetition);

/* Like repetition_perform(), if `stop` is the present and `resume` is the only function. Unless the
 * nodes are other processes, the child copies the run instead of repeating it. `state` is not
 * copied back. Call it outside world_enter(). */
bool repetition_branch(struct theatre *theatre, const struct repetition *repetition);

/* Calls `resume`. It is a body for world_enter(), with the theatre as its context. */
void repetition_resume(struct world *world, void *context);

/* In a repetition: allows 4 million further events, or 200,000 of a program. */
void repetition_extend_limit(struct theatre *theatre);

/* In a repetition: ignores the checkers that allow no write during the final reads. */
void repetition_ignore_final_reads(struct theatre *theatre);

/* Returns a copy of the run's scenario without faults, which is valid until the next call. */
struct scenario *repetition_control(const struct theatre *theatre);

#endif

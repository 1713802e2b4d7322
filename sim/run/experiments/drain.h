/*
 * The drain: the experiment that distinguishes a slow system from a stuck one. A child process
 * repeats the run up to some time, stops the clients, and continues while the system works. The run
 * itself is not disturbed.
 */
#ifndef SIM_RUN_EXPERIMENTS_DRAIN_H
#define SIM_RUN_EXPERIMENTS_DRAIN_H

#include "sim/run/run.h"

struct drain {
	enum drain_goal {
		DRAIN_RESPONSE = 1, /* The request gets any response, or is disturbed. */
		DRAIN_RESULT,       /* The operation succeeds. */
		DRAIN_RECOVERY,     /* The same, or the cluster works off a backlog and recovers. */
	} goal;
	request_id id;     /* 0 if the cluster only has to settle. */
	nanoseconds sent;  /* The time of its request. */
	nanoseconds stop;  /* The end of the load, the retries and new faults. */
	nanoseconds least; /* The wait lasts at least until this time. */
	bool before_heal;  /* The repetition heals all faults at `stop`. */
	/* The results: */
	nanoseconds completed; /* The time at which the goal was reached, or 0. */
	uint64_t syncing;      /* The nodes whose fsync outlasted `stop` by a protocol timeout. */
	bool busy;             /* The cluster still worked when the wait ended. */
	bool failed;           /* The child process died, so `request-answered` is unmet. */
};

/* Performs the experiment on the current run, and sets the results. Returns whether it reached the
 * goal. Ends the process with STATUS_INCONCLUSIVE if no child can be started. */
bool drain_completes(const struct theatre *theatre, struct drain *drain);
/* In a repetition: gives the cluster the usual time to settle, and to serve an operation like the
 * overdue one. Returns whether it did. */
bool drain_recovers(struct theatre *theatre, const struct drain *drain);

#endif

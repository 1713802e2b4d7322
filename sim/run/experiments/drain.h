/*
 * The drain: the experiment that distinguishes a slow system from a stuck one. It repeats the run
 * up to some time, stops the clients, and continues while the system works.
 */
#ifndef SIM_RUN_EXPERIMENTS_DRAIN_H
#define SIM_RUN_EXPERIMENTS_DRAIN_H

#include "sim/run/experiments/proof.h"

struct drain {
	enum drain_goal {
		DRAIN_RESPONSE = 1, /* The request gets any response, or is disturbed. */
		DRAIN_RESULT,       /* The operation succeeds. */
		DRAIN_RECOVERY,     /* The same, or the cluster works off a backlog and recovers. */
		DRAIN_FAST_DISKS, /* The load continues, and fast syncs make the cluster recover. */
	} goal;
	request_id id;     /* 0 if the cluster only has to settle. */
	nanoseconds sent;  /* The time of its request. */
	nanoseconds stop;  /* The end of the load, the retries and new faults. */
	nanoseconds least; /* The wait lasts at least until this time. */
	uint64_t quorum;   /* The nodes that must serve the operation before the heal, or 0. */
	bool before_heal;  /* The repetition heals all faults at `stop`. */
	bool needs_proof;  /* After the goal, the system must pass the checks of proof.h. */
	/* The results: */
	nanoseconds completed; /* The time at which the goal was reached, or 0. */
	struct proof proof;
	uint64_t syncing; /* The nodes whose fsync outlasted `stop` by a protocol timeout. */
	bool busy;        /* The cluster still worked when the wait ended. */
	bool failed;      /* The child process died, so `request-unanswered` is unmet. */
};

/* Performs the experiment on the current run, and sets the results. Returns whether it reached the
 * goal, and no proof was refuted. */
bool drain_completes(const struct theatre *theatre, struct drain *drain);

#endif

/*
 * Decides whether a system that has violated a rule of liveness was slow or stuck. The manual
 * (sim/docs/reference/verdicts.md) states the rules.
 */
#ifndef SIM_RUN_EXPERIMENTS_SLOWNESS_H
#define SIM_RUN_EXPERIMENTS_SLOWNESS_H

#include "sim/check/rules.h"
#include "sim/run/run.h"

/* A checker's knowledge about its violation. Each member may be zero. */
struct missed_bound {
	request_id request;   /* The operation that failed, unless check_request() has named it. */
	nanoseconds stop;     /* The time at which a drain must end the load. */
	nanoseconds observed; /* The time at which the cluster was seen to be unsettled. */
	uint64_t quorum;      /* The healthy, connected nodes that have made no progress. */
	bool is_stuck;        /* An experiment or a declaration has ruled out slowness. */
	bool unsettled;       /* The wait after the heal has missed its bound. */
	bool slow_leader; /* A leader that a fault has slowed may explain the lack of progress. */
};

/* Like check_report() for NO_PROCESS, but also passes `miss` to the experiments. */
seldom_called void slowness_report(struct world *world, struct missed_bound miss, enum rule_id rule,
				   const char *format, ...) printf_like(4, 5);

/* For `is_slow` of struct check_setup. */
bool slowness_excuses(struct world *world, struct violation *violation);
/* Returns whether the run excuses slowness, and this operation without a result was only slow. If
 * the excuse `skips_checks` of the run, the system must pass them in the repetition. */
bool slowness_excuses_operation(struct world *world, request_id id, bool skips_checks);

#endif

/* The policy of a run: the ways in which its verdict depends on the origin of its scenario. */
#ifndef SIM_RUN_VERDICT_POLICY_H
#define SIM_RUN_VERDICT_POLICY_H

#include "sim/check/obligations.h"
#include "sim/scenario/scenario.h"

struct run_policy {
	/* The run is one sample of a search. The search as a whole owes the evidence, and no run is
	 * compared with `expect` or `cluster.leader`. */
	bool in_search;
	/* A missed bound is no violation if an experiment shows that the system was only slow. */
	bool excuses_slowness;
	/* The user did not choose the load, so a node may shed requests or need retries. */
	bool excuses_overload;
	bool owes_liveness; /* The user asks for liveness checks, even if this run has none. */
	uint128_t waived;   /* The obligations that the user does not ask for. */
	uint128_t lenient;  /* Those that are only remarks. */
	enum strictness strictness;
};

/* Returns the policy of all runs of `stated`, the scenario before any sampling. */
struct run_policy policy_of(const struct scenario *stated);
/* Makes the scenario excuse slowness as a search does. The waiver survives in a saved file. */
void policy_excuse_slowness(struct scenario *scenario);

#endif

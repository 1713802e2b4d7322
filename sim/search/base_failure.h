/*
 * Decides whether the failure of a run with two versions is the base's own: whether the same
 * finding also occurs if every node runs the base.
 */
#ifndef SIM_SEARCH_BASE_FAILURE_H
#define SIM_SEARCH_BASE_FAILURE_H

#include "sim/run/verdict/finding.h"

/* Returns whether the runs of a scenario or frame mix the two versions. */
bool base_failure_is_possible(const struct scenario *scenario);

enum { BASE_EVIDENCE_MAX = 16 };

/* The results of a command's earlier queries. It starts zeroed. */
struct base_evidence {
	unsigned minimizations;
	/* For one finding ID, the seeds that fail only with the upgrade, and only without it.
	 * Further IDs share the last entry. */
	struct paired_seeds {
		uint32_t hash;
		unsigned added, repaired;
	} findings[BASE_EVIDENCE_MAX];
};

struct base_failure_query {
	const struct scenario *scenario; /* It mixes the versions. It may be an aimed frame. */
	uint64_t seed;                   /* Of the failed run. */
	const struct finding_key *finding;
	struct search_limits limits;
	bool is_brief;    /* The command fails anyway, so the answer deserves little work. */
	bool is_repeated; /* An earlier run with this finding was the base's own. */
	struct base_evidence *evidence;
};

/* Returns true if the base alone fails this run, or the runs near its minimized form while
 * the upgrade does not make the finding more frequent. If the scenario states its own upgrades, the
 * new version alone must also lack the finding. The runs are in child processes, and their work is
 * limited. Returns false if they were cancelled. */
bool base_failure_occurs(const struct base_failure_query *query);

/* Returns whether the base alone has a saved finding of the new version, in its run or a nearby
 * one. */
bool base_failure_is_shared(const struct scenario *saved, const struct finding_key *finding,
			    const struct search_limits *limits);

#endif

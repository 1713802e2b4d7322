/*
 * The checkers of Maelstrom's workloads whose property is not linearizability or isolation. Both
 * `ordeal check` and simulated runs use them, through file_check.h.
 *
 * Their time is linear in the size of the history, apart from sorting and hidden_writes.c.
 * sim/docs/reference/maelstrom-workloads.md states each property.
 */
#ifndef SIM_HISTORIES_WORKLOADS_CHECKER_H
#define SIM_HISTORIES_WORKLOADS_CHECKER_H

#include "sim/histories/recording.h"

enum workload_anomaly {
#define ANOMALY(id, name, rule) WORKLOAD_##id,
#include "sim/workload/catalog/table.h"
	WORKLOAD_ANOMALIES
};
/* Stable identifiers. */
extern const char *const workload_anomaly_names[WORKLOAD_ANOMALIES];

enum { WORKLOAD_STATISTICS_MAX = 6, WORKLOAD_QUANTILES = 5 };
/* The quantiles of the stable latencies, in percent. */
extern const unsigned workload_quantiles[WORKLOAD_QUANTILES];

/* The first instance of an anomaly, and the number of instances. */
struct workload_violation {
	uint64_t count;
	const struct recorded_call *call;  /* The operation whose result shows it. */
	const struct recorded_call *other; /* The operation that it contradicts, or NULL. */
	char text[TROUBLE_MAX];
};

/* It points into the recording, and owns nothing. */
struct workload_finding {
	enum legality legality;
	uint64_t comparisons;        /* Results that would have shown a lost or wrong update. */
	char reason[TROUBLE_MAX];    /* One sentence, for any legality. */
	bool lacks_evidence;         /* Too few operations succeeded for a pass. */
	bool lacks_final_polls;      /* Only the liveness of a watch is undecided. */
	enum workload_anomaly first; /* If ILLEGAL: the anomaly to report. */
	struct workload_violation violations[WORKLOAD_ANOMALIES];
	struct trouble missing_result; /* A response whose missing result limits the check. */
	struct {
		const char *name; /* Static, such as "lost". */
		uint64_t value;
	} statistics[WORKLOAD_STATISTICS_MAX];
	unsigned statistic_count;
	bool has_latencies;
	uint64_t stable_latencies_ms[WORKLOAD_QUANTILES];
};

struct workload_check;
struct workload_checker {
	const char *name;
	/* Ended by NULL. Unless each of the first `essential` ones succeeds at least once, a
	 * history without a violation is undecided. */
	const char *const *operations;
	unsigned essential;
	bool needs_name;  /* Other histories have its operations too, so it is never guessed. */
	bool limits_wait; /* It decides how long final reads may show the member "unseen". */
	const char *passed, *violated; /* The verdicts. */
	const char *no_evidence; /* Why a history has no comparisons, or NULL for a general text. */
	bool (*check)(struct workload_check *check);
};

/* Ended by NULL. */
extern const struct workload_checker *const workload_checkers[];
#define RECORDED_WORKLOAD(id, name) extern const struct workload_checker checker_of_##id;
#include "sim/workload/catalog/table.h"

/* Returns NULL if there is none. */
const struct workload_checker *workload_checker_named(const char *name);

/* Returns true if the checker has every operation that the history names. */
bool workload_checker_fits(const struct workload_checker *checker,
			   const struct recording *recording);

/* Returns the checker of the workload that the history or its operations name, or NULL. "add" and
 * "read" name none, because a linearizable set or counter has them too. */
const struct workload_checker *workload_checker_guess(const struct recording *recording);

/*
 * Checks a history. A counter starts as `recording->start`. If `from_maelstrom`, the history has
 * Maelstrom's phases, and an essential operation that never succeeds leaves it undecided.
 * Returns false and fills `trouble` if an operation is malformed.
 */
bool workload_check(const struct workload_checker *checker, const struct recording *recording,
		    bool from_maelstrom, struct workload_finding *finding, struct trouble *trouble);
/* The same with another than the default budget. If it runs out, the history cannot pass. */
bool workload_check_within(const struct workload_checker *checker,
			   const struct recording *recording, bool from_maelstrom,
			   struct check_budget *budget, struct workload_finding *finding,
			   struct trouble *trouble);

#endif

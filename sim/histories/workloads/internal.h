/* The state of one check, and the functions that the checkers share. */
#ifndef SIM_HISTORIES_WORKLOADS_INTERNAL_H
#define SIM_HISTORIES_WORKLOADS_INTERNAL_H

#include "sim/histories/workloads/checker.h"

struct workload_check {
	const struct workload_checker *checker;
	const struct recording *recording;
	bool from_maelstrom;
	bool marks_final_reads; /* Its writer marks them, so without marks there are none. */
	struct workload_finding *finding;
	struct trouble *trouble;
	struct check_budget *budget;
	const uint8_t *operations; /* By a call's `name`: an index into the checker's operations. */
};

static inline unsigned workload_operation(const struct workload_check *check,
					  const struct recorded_call *call)
{
	return check->operations[call->name];
}

/* Counts an instance of an anomaly. Returns the record of its first instance, whose text the caller
 * writes with workload_describe(); and NULL for later instances, and for a liveness anomaly in a
 * history with "safety_only". `other` may be NULL. */
struct workload_violation *workload_report(struct workload_check *check,
					   enum workload_anomaly anomaly,
					   const struct recorded_call *call,
					   const struct recorded_call *other);
void workload_describe(struct workload_violation *violation, const char *format, ...)
	printf_like(2, 3);

bool workload_has_anomaly(const struct workload_finding *finding);

/* Records why the check cannot pass. The first reason is kept, and a violation overrides it. */
void workload_undecided(struct workload_check *check, const char *format, ...) printf_like(2, 3);

/* Records the property that was verified, unless the check is undecided. */
void workload_verified(struct workload_check *check, const char *property);

void workload_statistic(struct workload_check *check, const char *name, uint64_t value);

/* Chooses the anomaly to report, if there is any. */
void workload_conclude(struct workload_finding *finding);

/* final_state.c: finds the decisive reads that failed, and if `reports_lag` those with "unseen". */
void final_state_check_outcomes(struct workload_check *check, bool reports_lag);

/* Fills the check's trouble at the invocation or the response, and returns false. */
bool workload_malformed(struct workload_check *check, const struct recorded_call *call,
			bool in_response, const char *expectation);

/* A value in EDN, shortened for a message. */
struct workload_text {
	char text[64];
};
struct workload_text workload_text_of(const struct datum *value);

/* ---- Sets and counters (replicated.c) -------------------------------------------------------- */

enum { REPLICATED_ADD, REPLICATED_READ };

/* The operations on one key that did not fail, in the order of their invocations. */
struct replicated_object {
	const struct recorded_call **adds, **reads; /* The reads all have results. */
	uint32_t add_count, read_count;
	bool *final; /* For each read. */
};

/* Calls `check_object` for each key until it returns false, and returns the last result. The check
 * is undecided if a key has no final read that starts after its acknowledged adds. */
bool replicated_check_objects(struct workload_check *check,
			      bool (*check_object)(void *context,
						   const struct replicated_object *object),
			      void *context);

#endif

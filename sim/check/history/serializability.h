/*
 * Strict serializability of a run's transactions (Papadimitriou, JACM 26(4) 1979, with real time):
 * its history in the words of the judge of transactions, sim/transactions, with the order that the
 * ledgers know as a witness. One that holds is the proof; one that does not proves nothing.
 */
#ifndef SIM_CHECK_SERIALIZABILITY_H
#define SIM_CHECK_SERIALIZABILITY_H

#include "sim/check/check.h"
#include "sim/transactions/transactions.h"
#include "sim/workload/history.h"

enum { INVOLVED_MAX = 3 };
struct serializability {
	enum verdict verdict;
	bool out_of_space; /* UNKNOWN because of the memory limit, not the work budget. */
	bool undecidable;  /* UNKNOWN whatever the limits are; see check_limit_inference. */
	bool by_witness;
	const char *engine; /* that decided, where it was not the witness */
	uint64_t transactions;
	uint64_t unchecked; /* Those of them rejected for a condition that only the app knows. */
	/* The simplest anomaly of a violation. `involved` has the invocation records of its first
	 * transactions, and then those of the reads that order its writes. */
	enum anomaly
		anomaly; /* ANOMALIES: no order explains the reads, and no anomaly has a name */
	bool realtime;   /* it is one in real time alone */
	const char *refutes; /* See struct anomaly_found. NULL: as the anomaly table says. */
	bool is_stale_read; /* One explains it. The finding's ID still comes from `anomaly`. */
	bool in_session;     /* With `realtime`: the anomaly needs only session order. */
	uint32_t levels;     /* The levels that were checked. 0 means strict serializability. */
	const char *weaker;  /* The name of the strongest level that is known to hold, or NULL. */
	uint32_t involved[INVOLVED_MAX];
	unsigned involved_count;
};

/* Returns the model for transactions of those operations that have a weight, or a bit in
 * `scripted`. Returns TRANSACTION_MODELS if no checker supports their combination. */
enum transaction_model transactions_of(const struct app *, const uint32_t *weight,
				       uint32_t scripted);

struct serializability_effort {
	uint64_t budget;   /* In units of --check-budget. */
	bool skips_weaker; /* The weaker levels affect only the message of a violation. */
};

/* Checks part of a history against a set of isolation levels. Call it inside world_enter(). */
void serializable(struct world *, const struct app *, enum transaction_model, uint32_t levels,
		  struct history_scope, struct serializability_effort, struct serializability *);

#endif

/*
 * The checks of single isolation levels, which isolation.c combines. Each takes a study after
 * versions_study() or balances_study(), and adds the anomalies that it finds to its finding.
 */
#ifndef SIM_TRANSACTIONS_ISOLATION_H
#define SIM_TRANSACTIONS_ISOLATION_H

#include "sim/transactions/dependencies.h"

/* Decides read atomic or a weaker level. The reads must have no anomaly that the level forbids. */
enum legality commit_order_check(struct study *study, enum isolation_level level);

/* For the variants of snapshot isolation, and for strong session serializability: reports the
 * forbidden cycles among the certain dependencies. The history must be read committed. */
void snapshots_find_cycles(struct study *study, enum isolation_level level);
/* Decides one of those levels, if no anomaly of it or of read atomic was found. It reports none. */
enum legality snapshots_search(struct study *study, enum isolation_level level);

/* The ages of reads that are tried, in entries of the history. */
enum { STALENESS_SHORT = 24, STALENESS_LONG = 200 };
/* Returns whether `history` is strictly serializable if each entry with `may_lag` is invoked `lag`
 * entries earlier. If so, it fills `order`, which may be NULL. */
bool staleness_explains(const struct study *study, const struct transactions *history,
			const bool *may_lag, uint32_t lag, struct serial_order *order);
/* Tries that with both ages and then with any age. Leaves more than 40% of the budget. */
bool staleness_search(const struct study *study, const struct transactions *history,
		      const bool *may_lag, struct serial_order *order);
/* Tries that for the read-only transactions of `study`, and stores the order in its finding. */
bool staleness_find_order(struct study *study);
/* Sets `stale_read` of the finding if one read of its anomalies explains them all. */
void staleness_find_single_read(struct study *study);

/* Decides the requested levels that `study->finding` lacks, and after a violation the weaker ones.
 * `reads` has the anomalies that need no cycle. */
void isolation_study(struct study *study, const struct transactions_finding *reads,
		     uint32_t levels);
/* Decides one level of a subset of the transactions. Returns only the verdict. */
enum legality isolation_judge_subset(const struct study *whole, const struct transactions *subset,
				     enum isolation_level level);

#endif

/*
 * What the files of the judge of transactions share: who wrote each version, and in which order the
 * versions of a key came about, as far as the reads tell.
 */
#ifndef SIM_TRANSACTIONS_VERSIONS_H
#define SIM_TRANSACTIONS_VERSIONS_H

#include "sim/transactions/transactions.h"

#define NOBODY_WROTE UINT32_MAX

/* One version of a key: who wrote it. */
struct write {
	uint64_t value;
	uint32_t key, transaction;
	uint32_t place; /* in the key's chain, from 1; 0: not in it */
	bool last;      /* of its transaction's on this key */
	bool once;      /* nobody else wrote that value to that key: who reads it, read this */
};

/* A read of what stood there before its transaction, and whether that overwrote it. Of aborted
 * writers, and of its own later write, nothing follows: such reads are no part of this. */
struct seen {
	uint32_t transaction, key;
	uint32_t write; /* into `writes`; NOBODY_WROTE: nothing was there */
	uint64_t value; /* of that version; 0: nothing */
	bool updates;
};

/*
 * The chain: versions of which each directly follows the one before. Of a list it is the longest
 * read; of a register, the writes that read what they overwrote, from the initial value on. All
 * other versions come after the whole chain, for nothing comes between its links.
 */
struct lineage {
	uint32_t first_write, writes; /* of this key, in `writes` */
	uint32_t *chain;              /* into `writes` */
	uint32_t length;
	const uint64_t *longest; /* of a list, the longest read ... */
	uint32_t seen_length; /* ... its length, which is more than the chain's where values ... */
	uint32_t reader;      /* ... were written twice, and who read it */
	bool shows_aborted;   /* The longest read has an element of an aborted transaction. */
};

struct study {
	const struct transactions *transactions;
	struct transactions_finding *finding;
	struct check_budget *budget;
	size_t memory;        /* Limit in bytes for the search; 0: the default. */
	struct write *writes; /* by key and value */
	uint32_t write_count;
	struct seen *seen; /* external reads of those that committed, one a transaction and key */
	uint32_t seen_count;
	struct lineage *lineages; /* by key */
	uint32_t *chains;         /* the memory of all chains */
	bool *happened;           /* committed, or of unknown fate and seen; never aborted */
	bool strict_only;         /* See struct judge_limits. */
	bool skips_weaker;        /* Likewise. */
	bool unique;              /* every write is `once`: the graph and the sessions need it */
};

/* Its reads tell something, and it did happen. */
static inline bool committed(const struct transaction *transaction)
{
	return !transaction->aborted && transaction->returned != NEVER_RETURNED;
}

/* Returns whether every serial order needs a position for the transaction. */
static inline bool must_be_ordered(const struct transaction *transaction)
{
	return committed(transaction) || transaction->condition_failed;
}

/* Returns whether `micro` is a condition that is false if its key holds `value`. */
static inline bool condition_is_false(const struct micro *micro, uint64_t value)
{
	return micro->condition && (micro->kind == MICRO_ADD ? (int64_t)(value + micro->value) < 0
							     : value != micro->value);
}

static inline bool of_lists(const struct transactions *transactions)
{
	return transactions->model == TRANSACTION_LIST_APPEND;
}

static inline const struct micro *micro_at(const struct study *study, uint32_t transaction,
					   uint32_t i)
{
	const struct transactions *t = study->transactions;

	return &t->micros[t->list[transaction].first + i];
}

static inline const struct write *chained(const struct study *study, uint32_t key, uint32_t place)
{
	return &study->writes[study->lineages[key].chain[place - 1]];
}

/* Does this write stand outside the chain? It happened, so it came after. */
static inline bool unchained(const struct study *study, const struct write *write)
{
	return !write->place && write->last && study->happened[write->transaction];
}

/* A step for a transaction that takes part in an anomaly without a cycle. */
static inline struct step step_about(uint32_t transaction, uint32_t key, uint64_t value)
{
	return (struct step){.transaction = transaction,
			     .dependency = DEPENDS_NOT,
			     .key = key,
			     .value = value,
			     .next = value};
}

/* Zeroed, one more than asked for; exits if memory runs out. free() gives it back. */
void *study_room(size_t count, size_t size);
/* Notes an anomaly, the first of its kind. */
void study_found(struct study *, enum anomaly, bool realtime, const struct step *, uint32_t count);
/* Likewise for an anomaly of another finding. */
void study_copy_anomaly(struct study *, const struct transactions_finding *from,
			const struct anomaly_found *);

/* ---- versions.c ------------------------------------------------------------------------------ */

/* Works out writes, reads and chains, and notes what needs no cycle to be wrong. */
void versions_study(struct study *);
void versions_free(struct study *);
/* The version's place among the others; NOBODY_WROTE: nobody wrote that value. */
uint32_t write_find(const struct study *, uint32_t key, uint64_t value);
/* The version that a transaction leaves behind under a key; NOBODY_WROTE: none. */
uint32_t write_left(const struct study *, uint32_t transaction, uint32_t key);
/* Returns the version that a read returned. For a list, that is the last element before the
 * transaction's own appends, or 0. */
uint64_t read_version(const struct study *, uint32_t transaction, uint32_t position);
/* The first in `seen` that read that version: those that overwrote it come first. */
uint32_t seen_first(const struct study *, uint32_t key, uint32_t write);

/* ---- balances.c ------------------------------------------------------------------------------ */

/* Notes what is wrong with a bank whatever the order is. */
void balances_study(struct study *);
/* Reports a balance that no subset of its account's transfers can reach. With `dirty`, aborted
 * transfers count too. */
void balances_check_reach(struct study *, bool dirty);

/* ---- sessions.c ------------------------------------------------------------------------------ */

/* Holds each session to what it was promised of its own earlier transactions. */
void sessions_study(struct study *);
/* Returns, by transaction, the latest committed transaction of its process that had returned by its
 * invocation, or NOBODY. The caller frees the array. */
uint32_t *sessions_predecessors(const struct transactions *);

/* ---- core.c ---------------------------------------------------------------------------------- */

/* Reports a minimal set of transactions that violate the level even if all other outcomes are
 * unknown. Reports nothing if that is too much work, or if the set is too large. */
void core_study(struct study *, enum isolation_level level);

/* ---- transactions.c -------------------------------------------------------------------------- */

/* Analyzes the reads, and reports the anomalies that need no cycle. Returns false if the budget
 * does not cover that. */
bool study_reads(struct study *);
/* Checks a subset of the transactions of `whole` for serializability (with `strict`, in real time),
 * within the limits of `whole`. Returns only the verdict. */
enum legality judge_level(const struct study *whole, const struct transactions *, bool strict);

struct serial_order {
	uint32_t *entries; /* The caller provides room for all transactions. */
	uint32_t count;
};
/* Likewise. If the verdict is LEGAL, it fills `order`, which may be NULL. */
enum legality judge_level_with_order(const struct study *whole, const struct transactions *,
				     bool strict, struct serial_order *order);

#endif

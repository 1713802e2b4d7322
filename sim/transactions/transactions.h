/*
 * The judge of transactions: is there a serial order of them that explains every read, and does one
 * agree with real time?
 *
 * Dependencies are those of Adya (Weak Consistency, PhD thesis, MIT 1999, chapter 3), found in what
 * clients saw as Elle does (Kingsbury and Alvaro, Elle: Inferring Isolation Anomalies from
 * Experimental Observations, VLDB 14(3) 2020): values are written once, so a read names its writer,
 * and a read of a list names all writers before it, in their order. A cycle among them is an
 * anomaly with a name. Where the order of versions does not follow from the reads (registers), a
 * search for the serial order decides, and not the absence of a cycle.
 *
 * A history of transactions is in real time, as in consistency.h. Keys and values are numbers; 0 is
 * nothing there, the state of every key at first.
 */
#ifndef SIM_TRANSACTIONS_TRANSACTIONS_H
#define SIM_TRANSACTIONS_TRANSACTIONS_H

#include "sim/consistency/consistency.h"
#include "sim/transactions/levels.h"

/* ---- What is judged -------------------------------------------------------------------------- */

/*
 *   multi-register  reads and writes; a key is 0 at first
 *   list-append     appends, and reads of whole lists
 *   rw-register     reads and writes
 *   bank            transfers between accounts, and reads of all of them: every read tells what
 *                   the transfers before it made of the start, whatever that was; nothing below
 * zero long-fork       writes, one a key, and reads of many keys
 */
enum transaction_model {
	TRANSACTION_MULTI_REGISTER,
	TRANSACTION_LIST_APPEND,
	TRANSACTION_RW_REGISTER,
	TRANSACTION_BANK,
	TRANSACTION_LONG_FORK,
	TRANSACTION_MODELS
};
extern const char *const transaction_models[TRANSACTION_MODELS]; /* their names */

enum micro_kind {
	MICRO_READ,
	MICRO_WRITE,
	MICRO_APPEND,
	MICRO_ADD /* to a balance; a transfer is two of them */
};
struct micro {
	enum micro_kind kind;
	uint32_t key;
	/* Where the transaction has committed, a read tells what it saw: `value`, or of list-append
	 * its `count` elements in values[first]. Else it tells nothing. */
	uint32_t first, count;
	uint64_t value; /* of a bank: an int64_t */
	/* A condition for committing. MICRO_READ of a register: the key holds `value`. MICRO_ADD:
	 * the balance does not become negative. Used only with `condition_failed`. */
	bool condition;
};

struct transaction {
	uint32_t first, count; /* its micro-operations, in order */
	uint32_t invoked;      /* positions, as of operations */
	uint32_t returned;     /* or NEVER_RETURNED: it may have committed, at any time, or never */
	uint32_t process;
	uint32_t source;
	bool aborted; /* it certainly did not commit: nobody may see it */
	/* With `aborted`: the client was told that at least one condition was false. That is a
	 * read, which must fit the serial order. */
	bool condition_failed;
};

struct transactions {
	enum transaction_model model;
	const struct transaction *list; /* by invocation */
	uint32_t count;
	const struct micro *micros;
	size_t micro_count;
	const uint64_t *values; /* elements of lists */
	size_t value_count;
	uint32_t keys; /* keys are 1 .. keys */
	/* Bank: the balance with which each account starts. If unknown, the reads determine it. */
	bool has_initial_balance;
	int64_t initial_balance;
	bool may_overdraw; /* Bank: a negative balance is no anomaly. */
};

/* ---- Anomalies ------------------------------------------------------------------------------- */

/* In the order in which they are told: the plainest first. */
enum anomaly {
	ANOMALY_INTERNAL,
	ANOMALY_FUTURE_READ,
	ANOMALY_UNWRITTEN,
	ANOMALY_DUPLICATE,
	ANOMALY_INCOMPATIBLE,
	ANOMALY_OVERDRAWN,
	ANOMALY_WRONG_TOTAL,
	ANOMALY_UNEXPLAINED,
	ANOMALY_G1A,
	ANOMALY_G1B,
	ANOMALY_G0,
	ANOMALY_G1C,
	ANOMALY_LOST_UPDATE,
	ANOMALY_FRACTURED_READ,
	ANOMALY_G_SINGLE,
	ANOMALY_LONG_FORK,
	ANOMALY_G_NONADJACENT,
	ANOMALY_G2,
	ANOMALY_READ_YOUR_WRITES,
	ANOMALY_MONOTONIC_READS,
	ANOMALY_MONOTONIC_WRITES,
	ANOMALY_WRITES_FOLLOW_READS,
	ANOMALY_NO_ORDER, /* where none of these is found; its steps: the latest first */
	ANOMALIES
};
struct anomaly_kind {
	const char *name;    /* "G-single" */
	const char *what;    /* in a sentence */
	const char *refutes; /* the weakest levels that forbid it */
	const char *source;
	enum isolation_level level; /* The weakest level that forbids it. */
};
extern const struct anomaly_kind anomalies[ANOMALIES];

enum dependency {
	DEPENDS_WW,       /* overwrites it, or appends behind it */
	DEPENDS_WR,       /* reads it */
	DEPENDS_RW,       /* overwrites what it read */
	DEPENDS_REALTIME, /* begins after it returned */
	DEPENDS_NOT       /* a transaction that the anomaly is about, in no cycle */
};

/* One transaction of an anomaly, and how the next one (of a cycle: after the last, the first)
 * depends on it: through these versions of a key. */
struct step {
	uint32_t transaction; /* of a long fork, beyond the last: one that the history lacks */
	enum dependency dependency;
	bool by_time; /* it is certain only by real time */
	/* Whether `reader` proves this order of writes: it follows this step, and reads `next`. */
	bool by_read;
	uint32_t reader;
	uint32_t key;
	uint64_t value; /* the version that this one wrote or read; 0: nothing */
	uint64_t next;  /* the one that the next wrote or read */
};

struct anomaly_found {
	enum anomaly kind;
	bool realtime;   /* Its cycle needs real-time order or session order. */
	bool in_session; /* With `realtime`: it was found with session order alone. */
	/* Static texts: a sentence, and the weakest levels that this instance is known to violate.
	 */
	const char *what, *refutes;
	uint32_t first_step, step_count;
};

/* Returns the words that follow an anomaly's name. */
static inline const char *anomaly_qualifier(bool realtime, bool in_session)
{
	return in_session ? " in session order" : realtime ? " in real time" : "";
}

/* ---- The judge ------------------------------------------------------------------------------- */

struct transactions_finding {
	enum legality requested; /* Whether all requested levels hold. */
	/* UNDECIDED also if the request did not need the level. */
	enum legality levels[ISOLATION_LEVELS];
	enum legality strict, serializable;
	const char *engine; /* that decided */
	const char *limit;  /* If UNDECIDED: check_limit_work, _memory or _inference. */
	struct anomaly_found found[ANOMALIES * 2];
	unsigned found_count;
	/* It has steps if a single stale read explains all that were found. */
	struct anomaly_found stale_read;
	struct step *steps; /* of all that were found */
	uint32_t step_count;
	/* Of a legal history: the serial order, of all that committed and of those of unknown fate
	 * that were seen. Where only `serializable` is legal it does not agree with real time. Of a
	 * long fork, those beyond the last have their places too. */
	uint32_t *order;
	uint32_t order_count;
	uint32_t assumed_writes; /* Long fork only: values that were read, and that no entry wrote.
				  */
	uint64_t dependencies, configurations;
};

#define STALE_READ_TEXT "stale read: a read missed a write that had completed before it began"

/* Returns the anomalies that a report shows, and stores their number. */
static inline const struct anomaly_found *
transactions_shown(const struct transactions_finding *finding, unsigned *count)
{
	*count = finding->stale_read.step_count ? 1 : finding->found_count;
	return finding->stale_read.step_count ? &finding->stale_read : finding->found;
}

/* The history does not identify the writers of its reads, so no budget would decide the level. */
extern const char check_limit_inference[];

/* The levels that the search for a serial order decides. Only they set `order`. */
#define LEVELS_SERIAL                                                                              \
	(ISOLATION_BIT(ISOLATION_STRICT_SERIALIZABLE) | ISOLATION_BIT(ISOLATION_SERIALIZABLE) |    \
	 ISOLATION_BIT(ISOLATION_REPEATABLE_READ))

/* Checks a set of levels. After a violation it also tries to decide the weaker levels. The caller
 * frees the finding. */
void judge_isolation(const struct transactions *, uint32_t levels, const struct judge_limits *,
		     struct transactions_finding *);
/* Returns the set of levels that are known to hold, without variants. */
uint32_t isolation_holding(const struct transactions_finding *);
/* Returns the name of the strongest of those, or NULL if there is none. */
const char *isolation_strongest(const struct transactions_finding *);
/* judge_isolation() for strict serializability. */
void judge_transactions(const struct transactions *, const struct judge_limits *,
			struct transactions_finding *);
void transactions_finding_free(struct transactions_finding *);

/* Returns whether `order` explains every read and, with `strict`, agrees with real time. The order
 * lists no aborted transaction; each failed condition must fit somewhere between its entries. */
bool serial_order_holds(const struct transactions *, const uint32_t *order, uint32_t count,
			bool strict);
/* Likewise with real time, for an order without the read-only transactions. Each of those must fit
 * somewhere between its entries. */
bool serial_order_of_writers_holds(const struct transactions *, const uint32_t *order,
				   uint32_t count);
/* Replaces the client in each `process`, a number below 2^16, with a session. A session is one
 * client's transactions up to its next unknown outcome, as in Jepsen. */
void sessions_of_clients(struct transaction *list, uint32_t count);
bool transaction_only_reads(const struct transactions *, const struct transaction *);

#endif

/*
 * A small replicated register store with one optional flaw, and any declarations.
 *
 * The first node orders all operations, and sends the writes to the others, directly or through the
 * group below. Without a flaw it is linearizable in a run without faults.
 */
#ifndef TESTS_SELFTEST_BROKEN_STORE_H
#define TESTS_SELFTEST_BROKEN_STORE_H

#include "sim/ordeal.h"

enum store_flaw {
	FLAW_NONE,
	FLAW_NEVER_REPLICATES, /* The nodes serve requests in turn, and exchange nothing. */
	FLAW_FORGETS_WRITES,   /* Every node drops a key right after it has written it. */
	FLAW_READS_INITIAL,    /* Every read returns "no value". */
	FLAW_NEVER_STORES,     /* A write is acknowledged, and replicated as a no-op. */
	FLAW_ANSWERS_LATE,     /* A response leaves only when the next request arrives. */
	FLAW_BACKUP_FORGETS,   /* The last node drops a key right after it has written it. */
	FLAW_BACKUP_REORDERS,  /* The last node applies the workload's writes in reverse. */
	/* The next flaws begin after many operations have succeeded. */
	FLAW_REFUSES_WRITES,
	FLAW_POSTPONES_WRITES, /* Every write is to be retried later. */
	FLAW_CYCLES_WRITES,    /* The nodes redirect writes to each other. */
	FLAW_FAILS_WRITES,     /* Every write gets an error whose outcome is unknown. */
	FLAW_DROPS_WRITES,
	FLAW_BACKUP_IGNORES,     /* The last node responds to no client. */
	FLAW_MISREADS_AND_STOPS, /* FLAW_READS_INITIAL, and later no node responds. */
	FLAW_REJECTS_WRITES,     /* The result of every write says that it was not done. */
	FLAW_BACKUPS_DROP,       /* One backup drops reads, which it may, and the other writes. */
	STORE_FLAWS
};

/* The index that a node passes to env_apply(). */
enum store_log { LOG_NONE, LOG_SHARED, LOG_OWN, STORE_LOGS };

struct store_design {
	enum store_flaw flaw;
	enum store_log log;
	uint8_t consistency, write_copies;
	bool names_replicas, orders_by_wall_clock, regular_reads, layered;
};

/* Returns the table of the protocol "broken". It is valid until the next call. */
const struct protocol *broken_store(const struct store_design *chosen);

#endif

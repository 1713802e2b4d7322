/* The shadow state of transactions, shared by commitment.c and locks.c. It lives in the arena. */
#ifndef SIM_CHECK_COMMITMENT_H
#define SIM_CHECK_COMMITMENT_H

#include "sim/check/ledger.h"

/* A lock or unlock. Event numbers cannot order two of these within one handler. */
struct lock_step {
	struct fact fact;
	uint32_t order;       /* within the transaction, from 1; 0 if there was no such step */
	uint32_t incarnation; /* of the node in `fact` */
};

/* One participant (a node or a whole shard) in one transaction. */
struct part_in {
	ref_t next;
	uint8_t vote; /* 1 + enum txn_vote; 0 before the vote */
	bool decided, commit;
	bool by_itself; /* the decision is heuristic */
	process_id process;
	uint8_t doubt;                                    /* enum txn_doubt */
	uint32_t vote_incarnation, last_vote_incarnation; /* of its first and its last report */
	uint32_t decided_in;       /* the event of the handler that first reported a decision */
	nanoseconds doubted_from;  /* in the participant's uptime */
	nanoseconds doubted_until; /* in simulated time */
	struct fact voted, when_decided;
	struct lock_step first_unlock, last_lock;
};

struct commitment {
	uint64_t txn;
	ref_t next_asked;     /* the previous transaction for the same request */
	ref_t parts;          /* list of struct part_in, newest first */
	uint64_t who;         /* the participants; 0 until SAW_TXN_BEGUN */
	request_id request;   /* 0 if no client requested it */
	uint64_t place;       /* position in the order of lock points */
	uint64_t alarms;      /* count of timeouts and failures when it was first seen */
	uint64_t voted;       /* the participants that voted yes or read-only */
	uint32_t told;        /* the event in which `begun_by` decided, or 0 */
	ref_t first_decision; /* struct part_in; heuristic decisions do not count */
	uint32_t prepared;    /* the event of the last new vote, or else of the first decision */
	uint32_t lock_steps;
	process_id begun_by;
	bool changes; /* at least one participant voted yes, so the outcome matters */
};

struct commitments {
	struct ref_map locks_by_key;       /* See locks.c. */
	struct ref_map by_txn, by_request; /* struct commitment */
	uint64_t begun;
	uint64_t yes_voters; /* The nodes that have voted yes in any transaction. */
	struct {
		ref_t locks;         /* see locks.c */
		uint32_t doubts;     /* number of transactions in doubt */
		nanoseconds since;   /* sum of their `doubted_from` */
		nanoseconds stopped; /* time of the crash, if `down` */
		nanoseconds missed;  /* total downtime before that */
		/* Number of crashes and failed writes. A crash shares its event number with the
		 * handler that it interrupts, so event numbers cannot tell which came first. */
		uint32_t incarnation;
		bool down;
	} of[PROCESSES_MAX];
	struct blocked blocked;
	bool damage_reported;
	bool learned[2]; /* a participant in doubt has reported another node's abort, or commit */
	struct part_in guess; /* the first wrong heuristic decision */
	uint64_t guessed_on;  /* its transaction */
};

/* These create the record on first use. */
struct commitments *commitments_of(struct world *world);
struct commitment *commitment_of(struct world *world, uint64_t txn);
struct part_in *commitment_part(struct world *world, struct commitment *commitment, process_id id);

/* Iterates over a request's transactions, the latest first. NULL starts and ends the iteration. */
const struct commitment *commitment_next(const struct world *world, request_id request,
					 const struct commitment *previous);
bool commitment_is_committed(const struct world *world, const struct commitment *commitment);
/* Returns false if the transaction's request is unknown. */
bool commitment_only_reads(struct world *world, const struct commitment *commitment);
/* Without SAW_TXN_BEGUN, the first node to decide counts as the coordinator. */
bool commitment_is_coordinator(const struct world *world, const struct commitment *commitment,
			       process_id id);

/* Returns whether the node's protocol makes this observation, so that its absence has a meaning. */
bool commitment_reports(const struct world *world, process_id id, enum observation observation);

/* Returns false for the commit protocols in which a participant can replace the coordinator. */
bool commitment_has_one_coordinator(const struct protocol *protocol);
/* Returns whether, in addition, the protocol names that coordinator with SAW_TXN_BEGUN. */
bool commitment_is_two_phase(const struct protocol *protocol);

/* Checks that the transaction, which node `id` commits, acquired no lock after releasing one. */
void locks_check_phases(struct world *world, process_id id, const struct commitment *commitment);
/* Drops a crashed node's locks, except those that it must recover. */
void locks_crashed(struct world *world, process_id id);
/* The node may roll back to its state before the write `failed`. Forgets the locks that it has
 * acquired since, and lets it reacquire others as after a restart. */
void locks_write_failed(struct world *world, process_id id, ticket_t failed);

struct held_lock {
	uint64_t key, txn;
	struct fact acquired; /* Its event is 0 if there is no such lock. */
};

/* Returns the oldest lock that one of the set `nodes` holds now: on `key` if there is one, and
 * otherwise on any key. */
struct held_lock locks_oldest(const struct world *world, uint64_t nodes, uint64_t key);

#endif

/*
 * shards - two-phase commit over replicated shards, as Spanner and CockroachDB have it.
 *
 * Sources: Corbett and others, Spanner: Google's Globally-Distributed Database, OSDI 2012, 2.1 and
 * 4.2.1 ("Spanner"); Gray and Lamport, Consensus on Transaction Commit, ACM TODS 31(1), 2006, for
 * what two-phase commit lacks alone ("GL").
 *
 * Each shard is a group of this protocol, and keeps some of the keys; it stands on a log of its own
 * (raft, multipaxos), whose members apply the same to the same locks and the same data. Whoever is
 * asked by a client is the transaction's gateway:
 *
 *   gateway.c   has all shards prepare their parts, has the decision written into the log of its
 *               own shard, and answers
 *   shard.c     what each record of the log does, on all members alike; and who tells a decision,
 *               or asks for one, if the gateway is gone
 *   retries.c   lets a client's retried write take effect once
 *   txn_list.c  finds the decision or the proposal of a transaction
 *   snapshot.c  saves and restores that state, so that the log can be compacted
 *
 * The main invariant: of a transaction that all have voted for, the first decision in the log of
 * its gateway's shard counts, whoever wrote it there. So whoever is in doubt need not wait for the
 * gateway: he has an abort proposed to that log, and is told what stands there then.
 *
 * Nothing is kept but in the logs below. A proposal may be lost, so it is repeated, and then stands
 * there twice: each record does nothing the second time.
 */
#ifndef PROTOCOLS_SHARDS_SHARDS_H
#define PROTOCOLS_SHARDS_SHARDS_H

#include "protocols/common/completions.h"
#include "protocols/common/manager.h"
#include "protocols/shards/txn_list.h"

/* ---- State ----------------------------------------------------------------------------------- */

/* A client's request, at its gateway. */
struct job {
	uint64_t txn; /* a new one each time that it is begun anew */
	request_id request;
	uint64_t who, heard; /* shards that take part; that have voted for it */
	uint64_t repeated;   /* The shards of `heard` that have sent an earlier attempt's result. */
	bool is_recorded;    /* The shards keep a completion record of this request. */
	bool decides;        /* all have: the log has the word */
	unsigned tries, restarts;
	nanoseconds asked; /* when its request came */
	void *command, *answer;
	size_t command_size, answer_size;
};

/* Stands in this shard's log, and other shards take part. Gone when all of them have heard. */
struct decision {
	struct txn_entry entry; /* Its type is DECIDED. */
	uint64_t left;          /* shards that have not heard of it, as far as this member knows */
	unsigned tries;         /* to tell them */
	bool commit;
	bool needs_timer; /* It comes from a snapshot, and its TELL timer is not armed yet. */
};

/* What this member has proposed, and its log has not said yet: it may be lost, or only waits its
 * turn there. Who then says it again and again fills the log with that alone, so it is proposed
 * once more only when twice the time has passed. */
struct proposal {
	struct txn_entry entry;
	nanoseconds last; /* when it was proposed */
	unsigned tries;
};

/* Jobs at a time: with more, all would be in each other's way, and the logs busy with that alone.
 */
enum { JOBS = 8, SHARDS_MAX = 16 };
struct shards {
	/* As the log has it, on each member alike. */
	struct manager manager; /* but for its `boots`: the index of the record of its own boot */
	struct txn_list decisions;      /* struct decision, the latest first. */
	struct completions completions; /* The results of this shard's parts. */
	struct txn_list proposals;      /* struct proposal */
	nanoseconds lag; /* The longest recent time from a proposal to its execution. */

	uint64_t boot; /* what that record says, for it to be known */
	uint64_t begun;
	struct job *jobs[JOBS]; /* NULL: the place is free */
	uint64_t coordinates;

	unsigned count, own; /* shards, and which is its own */
	group_id group[SHARDS_MAX];
	process_id contact[SHARDS_MAX]; /* who is asked there: whoever answered last */
};

/* Of a time-out that is in vain; and so often all shards are asked to prepare. */
enum { DOUBLINGS = 3, TRIES = DOUBLINGS + 1, DOUBLINGS_AT_MOST = 5 };
struct shards_options {
	int64_t restarts;
	nanoseconds timeout[2]; /* least, most */
	int64_t outcomes, completions;
};

/* ---- The log --------------------------------------------------------------------------------- */

enum record_type {
	BOOTED,   /* `who` has, and calls it `txn` */
	PREPARED, /* if it can be; and its part */
	DECIDED,  /* if nobody has before */
	HEARD,    /* this shard has, of a decision */
	ENDED     /* all have */
};
struct shards_record {
	uint64_t type, txn;
	uint32_t who, is_recorded; /* See struct job. */
	uint64_t commit;
	uint64_t by; /* wants to know when it is applied */
};

/* ---- Messages -------------------------------------------------------------------------------- */

enum { PREPARE, VOTE, OUTCOME, ACK, INQUIRY };
struct prepare { /* and the command's part */
	uint64_t txn;
	uint32_t who, is_recorded; /* See struct job. */
};
enum { YES, IN_THE_WAY, NOT_ALLOWED, COMPLETED, TOO_OLD };
struct vote { /* and what was read */
	uint64_t txn, how;
};
struct txn_outcome {
	uint64_t txn, commit;
};
struct about {
	uint64_t txn;
};
struct inquiry {
	uint64_t txn, who;
};

enum { BOOTING, COORDINATE, IN_DOUBT, TELL }; /* the key is the transaction */

enum {
	ANSWERS_TOO_SOON,
	PRESUMES_ABORT,
	LETS_GO_EARLY,
	LAST_DECISION_COUNTS,
	ABORTS_AMBIGUOUS_COMMIT,
	TELLS_ONCE,
	EVICTS_RESULTS,
};
enum { SHORT_BATCH };
enum {
	BEGAN_ANEW,
	WAS_IN_DOUBT,
	DECIDED_FOR_IT,
	TOLD_FOR_IT,
	APPLIED_TWICE,
	SNAPSHOT_RESTORED,
	REPEATED_RESULT,
	REQUEST_TOO_OLD
};

/* ---- gateway.c ------------------------------------------------------------------------------- */

void shards_request(struct env *, void *state, const struct request *);
void shards_on_vote(struct env *, void *state, process_id from, const void *body, size_t count);
void shards_coordinate(struct env *, void *state, uint64_t txn);
/* The log has it. */
void gateway_decided(struct env *, struct shards *, uint64_t txn, bool commit);
/* Ends the jobs whose decision is part of the snapshot that was just restored. */
void gateway_restored(struct env *, struct shards *);

/* ---- retries.c ------------------------------------------------------------------------------- */

/* Returns the vote that earlier attempts impose on this part of a recorded request: COMPLETED,
 * NOT_ALLOWED or TOO_OLD. Returns YES if they impose none. */
unsigned shards_recall(struct env *, const struct shards *, const void *part);
/* Records the result of a branch, if its request is recorded. A rejection has the size 0. */
void shards_record_result(struct env *, struct shards *, const struct branch *, const void *result,
			  size_t size);

/* ---- snapshot.c ------------------------------------------------------------------------------ */

size_t shards_image(const struct env *, const void *state, void *bytes);
void shards_restore(struct env *, void *state, uint64_t index, const void *bytes, size_t size);

/* ---- shard.c --------------------------------------------------------------------------------- */

void shards_boot(struct env *, void *state, enum boot);
void shards_applied(struct env *, void *state, group_id, uint64_t index, const void *command,
		    size_t size);
void shards_on_prepare(struct env *, void *state, process_id from, const void *body, size_t count);
void shards_on_outcome(struct env *, void *state, process_id from, const void *body, size_t count);
void shards_on_ack(struct env *, void *state, process_id from, const void *body, size_t count);
void shards_on_inquiry(struct env *, void *state, process_id from, const void *body, size_t count);
void shards_booting(struct env *, void *state, uint64_t key);
void shards_in_doubt(struct env *, void *state, uint64_t txn);
void shards_tell(struct env *, void *state, uint64_t txn);

/* To the log of its own shard, unless it may be on its way there; `part` may be NULL. */
void shards_propose(struct env *, struct shards *, const struct shards_record *, const void *part,
		    size_t size);
/* Votes for a branch that holds its locks, and waits for the decision. */
void shards_hold_prepared(struct env *, struct manager *, struct branch *);
/* NEVER_VOTED if this shard's log has no decision yet; NOT_KNOWN if it may have forgotten one. */
enum fate shards_decision(struct shards *, uint64_t txn);
void shards_send_outcome(struct env *, process_id to, uint64_t txn, bool commit);
/* For an answer to what was asked for `tries` times before: the more often, the longer. */
void shards_wait(struct env *, unsigned timer, uint64_t txn, unsigned tries);
unsigned shard_of(const struct env *, const struct shards *, process_id);
/* Who was asked there has not answered: another is next. */
void shards_ask_another(const struct env *, struct shards *, unsigned shard);

#endif

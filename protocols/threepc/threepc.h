/*
 * threepc, e3pc - three-phase commit: before anybody commits, all know that all have voted for it.
 *
 * Sources: Skeen, Nonblocking Commit Protocols, SIGMOD 1981; Bernstein, Hadzilacos and Goodman,
 * Concurrency Control and Recovery in Database Systems, 1987 ("BHG"), 7.5, for its termination
 * protocol; Keidar and Dolev, Increasing the Resilience of Distributed and Replicated Database
 * Systems, JCSS 57(3), 1998 ("KD"), for the variant with quorums, E3PC.
 *
 * When all parts are executed and hold their locks (protocols/common/work.h), the coordinator has
 * all vote, has those who write make ready to commit, and only then tells them to. If it is silent
 * another one is elected, asks in which state everybody is, and brings the transaction to its end:
 *
 *   coordinator.c   the first one and those elected: votes, attempts, the decision
 *   participant.c   votes, tells its state, makes ready, does what it is told
 *   skeen.c         threepc: who is silent is dead, and whoever is left decides
 *   quorum.c        e3pc: elections have numbers, and only a majority decides
 *   threepc.c       the two tables
 *
 * The main invariant: while anybody is uncertain (he has voted yes, and knows nothing more), nobody
 * has committed; of threepc among those alive, of e3pc in any majority of those who write.
 */
#ifndef PROTOCOLS_THREEPC_THREEPC_H
#define PROTOCOLS_THREEPC_THREEPC_H

#include "protocols/common/ballot.h"
#include "protocols/common/commit.h"
#include "protocols/common/invariants.h"
#include "protocols/common/table.h"

enum phase {
	VOTING = WORK_EXECUTING + 1,
	ASKING,     /* once elected: in which state is everybody? */
	ATTEMPTING, /* to commit: all make ready; of e3pc, to abort too */
	TELLING,    /* e3pc: until all have heard */
};

/* How a member stands to a transaction that it has voted for. */
struct stance {
	uint64_t txn;
	ballot_t elected; /* the last election that it knows of (KD: Last_Elected) */
	ballot_t attempt; /* the last attempt that it made ready for (Last_Attempt); 0: uncertain */
	bool commits;     /* that attempt: it is committable */
	process_id coordinator; /* threepc: whom it waits for */
};

/* What a coordinator knows besides its job. */
struct bid {
	uint64_t txn;
	ballot_t number, highest; /* of its election; that it has heard of */
	ballot_t attempt;         /* the last that it was told of, or makes itself ... */
	bool commits;             /* ... is to commit */
};
enum { FIRST = 1 }; /* the number of who coordinates without an election */

struct threepc {
	union {
		struct commit_node shared;
		struct work work; /* Its first member. */
	};
	const struct variant *variant;
	struct table old_outcomes; /* outcomes evicted from the manager's ring; see threepc.c */
};

/* Where the two differ. */
struct variant {
	struct work_calls calls; /* what is done when a wait was in vain */
	struct detector_types detector_types;
	/* Its processes come back after a crash, and messages are lost: promises stand on the disk,
	 * and decisions are told until they are heard. */
	bool recovers;
	/* Have so many answered in this phase that it is over? */
	bool (*enough)(const struct env *, const struct threepc *, const struct job *);
	/* The state of so many is known. */
	void (*resolve)(struct env *, struct threepc *, struct job *);
};
extern const struct variant skeen, quorum;

/* ---- Messages -------------------------------------------------------------------------------- */

enum { PREPARE = WORK_MESSAGES, VOTE, PRECOMMIT, ACK, DECISION, STATE_REQ, STATE, BOTH_MESSAGES };
enum { UR_ELECTED = BOTH_MESSAGES, SKEEN_PING, SKEEN_PONG };        /* threepc */
enum { PREABORT = BOTH_MESSAGES, HEARD, QUORUM_PING, QUORUM_PONG }; /* e3pc */
enum { PING_TIMER = WORK_TIMERS };

struct prepare {
	uint64_t txn, boots;
};
struct vote {
	uint64_t txn, vote;
};
struct numbered { /* PRECOMMIT, PREABORT, ACK, STATE_REQ */
	uint64_t txn, number;
};
struct decision {
	uint64_t txn, commit;
};
struct state {
	uint64_t txn, number, attempt, commits;
};

/* What e3pc's members write down: the last election and attempt; and its coordinators: who writes,
 * before a first attempt, and with a decision; that all have heard. */
enum {
	RECORD_ELECTED = RECORD_OTHER,
	RECORD_PRECOMMIT,
	RECORD_PREABORT,
	RECORD_ATTEMPTS,
	RECORD_DECIDED,
	RECORD_REJECTED,
	RECORD_END
};

enum { SKIPS_PRECOMMIT = WORK_BUGS, BOTH_BUGS };
enum { DECIDES_ALONE = BOTH_BUGS, IDLES_WHEN_FULL }; /* threepc */
enum { ASKS_ONLY_ONE = BOTH_BUGS, DECIDES_BY_MINORITY, FORGETS_ATTEMPT, OBEYS_EARLIER }; /* e3pc */
enum { WAS_ELECTED = COMMIT_SITUATIONS, MADE_READY, ABORTED_UNCERTAIN, BOTH_SITUATIONS };
enum { DID_WITHOUT = BOTH_SITUATIONS };                      /* threepc */
enum { OUTBID = BOTH_SITUATIONS, TOLD_AGAIN, WAS_RECALLED }; /* e3pc */

/* ---- What belongs to a branch, and to a job -------------------------------------------------- */

static inline struct stance *stance_of(const struct branch *branch)
{
	struct stance *stance = branch_data(branch);

	if (stance->txn != branch->txn)
		*stance = (struct stance){.txn = branch->txn,
					  .coordinator = txn_coordinator(branch->txn)};
	return stance;
}

static inline struct bid *bid_of(const struct job *job)
{
	struct bid *bid = job_data(job);

	if (bid->txn != job->txn)
		*bid = (struct bid){.txn = job->txn, .number = FIRST, .highest = FIRST};
	return bid;
}

static inline uint64_t only(process_id id)
{
	return (uint64_t)1 << id;
}

/* ---- coordinator.c --------------------------------------------------------------------------- */

void threepc_begun(struct env *, struct work *, struct job *);
/* To whom it turns in this phase. */
uint64_t threepc_audience(const struct env *, const struct job *);
/* Asks, or tells, all of them who have not answered. */
void threepc_ask(struct env *, struct threepc *, const struct job *);
void threepc_ask_states(struct env *, struct threepc *, struct job *);
void threepc_attempt(struct env *, struct threepc *, struct job *, bool commit);
void threepc_decide(struct env *, struct threepc *, struct job *, bool commit);
void threepc_tell_decision(struct env *, process_id to, uint64_t txn, bool commit);
void threepc_on_vote(struct env *, void *state, process_id from, const void *body, size_t count);
void threepc_on_ack(struct env *, void *state, process_id from, const void *body, size_t count);
void threepc_on_state(struct env *, void *state, process_id from, const void *body, size_t count);

/* ---- participant.c --------------------------------------------------------------------------- */

/* So many time-outs does a member wait for a coordinator, who waits for others one at a time. */
enum { PATIENCE = 3 };
/* How it stands to that transaction, or what became of it. */
void threepc_tell_state(struct env *, struct threepc *, process_id to, uint64_t txn);
void threepc_on_prepare(struct env *, void *state, process_id from, const void *body, size_t count);
void threepc_on_state_req(struct env *, void *state, process_id from, const void *body,
			  size_t count);
void threepc_on_precommit(struct env *, void *state, process_id from, const void *body,
			  size_t count);
void threepc_on_preabort(struct env *, void *state, process_id from, const void *body,
			 size_t count);
void threepc_on_decision(struct env *, void *state, process_id from, const void *body,
			 size_t count);

/* ---- skeen.c --------------------------------------------------------------------------------- */

extern const struct invariant_event_type skeen_events[];
extern const struct invariant skeen_invariants[];

void skeen_asked(struct env *, struct threepc *, const struct branch *,
		 process_id coordinator);
void threepc_on_ur_elected(struct env *, void *state, process_id from, const void *body,
			   size_t count);

/* ---- quorum.c -------------------------------------------------------------------------------- */

/* Writes down what must outlive a crash: of e3pc. */
void threepc_keep(struct env *, const struct threepc *, uint64_t kind, uint64_t txn, uint64_t what);
void threepc_on_heard(struct env *, void *state, process_id from, const void *body, size_t count);
void quorum_recall(struct env *, void *state, const struct manager_record *);
void quorum_resume(struct env *, struct threepc *);
void quorum_rest(struct env *, void *state);

#endif

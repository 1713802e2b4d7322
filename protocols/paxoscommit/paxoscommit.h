/*
 * paxoscommit - Paxos Commit: transactions over several members, which no lone crash holds up.
 *
 * Source: Gray and Lamport, Consensus on Transaction Commit, ACM TODS 31(1), 2006 ("GL"), whose
 * sections stand beside what they say. Members are resource managers, and execute their parts as
 * under two-phase commit (protocols/common/work.h). But what each of them votes is chosen by an
 * instance of Paxos of its own, and the transaction commits where all have chosen `prepared`:
 *
 *   participant.c   a resource manager: proposes its vote in ballot 0; takes over when in doubt
 *   acceptor.c      phases 1b and 2b of all instances of a transaction, in one message each
 *   leader.c        whoever gets them decided: the coordinator in ballot 0, anybody in a higher one
 *   sweep.c         when acceptors may forget
 *
 * The main invariant: a decision follows from what F + 1 of 2F + 1 acceptors have accepted, and so
 * whoever asks F + 1 of them comes to the same one, or to the first.
 */
#ifndef PROTOCOLS_PAXOSCOMMIT_PAXOSCOMMIT_H
#define PROTOCOLS_PAXOSCOMMIT_PAXOSCOMMIT_H

#include "protocols/common/commit.h"
#include "protocols/common/invariants.h"

typedef uint64_t ballot_t; /* 0: the resource manager's own, for its own instance (GL 4.2) */

/* An instance's name: what a resource manager votes on a transaction. */
static inline uint64_t instance_of(uint64_t txn, process_id manager)
{
	return txn * 100 + manager + 1; /* easy to read in a trace */
}
/* The result is below PROCESSES_MAX even if a corrupted message has supplied the instance. */
static inline process_id manager_of(uint64_t instance)
{
	return (process_id)((instance % 100 - 1) % PROCESSES_MAX);
}
/* Its place among those who take part. */
static inline unsigned rank_in(uint64_t who, process_id manager)
{
	uint64_t lower = manager < PROCESSES_MAX ? who & (((uint64_t)1 << manager) - 1) : who;

	return (unsigned)__builtin_popcountll(lower);
}

/* Returns the lowest member of a set that is not empty. */
static inline process_id first_in(uint64_t set)
{
	return (process_id)__builtin_ctzll(set);
}

/* ---- State: what a crash takes --------------------------------------------------------------- */

enum phase { VOTING = WORK_EXECUTING + 1 /* ballot 0 */, ASKING /* 1a */, PROPOSING /* 2a */ };

/* What the leader of a transaction has heard, beside its job. */
struct found {
	ballot_t ballot;    /* while it asks: the highest in which any of them has accepted */
	uint64_t vote;      /* enum txn_vote: the value */
	uint64_t acceptors; /* that have told of it; once it proposes: in its own ballot */
};
struct leading {
	ballot_t ballot;
	struct found of[PARTS_MAX]; /* by rank: of each instance */
};

struct paxoscommit {
	union {
		struct commit_node shared;
		struct work work; /* Its first member. */
	};
	unsigned faults;              /* F */
	uint64_t round;               /* the highest of any ballot that it has heard of */
	uint64_t said_yes[OUTCOMES];  /* here to what is decided by now: the last ones, a ring */
	unsigned next_said_yes;
	bool sweeping;
	uint64_t swept[PROCESSES_MAX];   /* nobody there is in doubt below: see sweep.c */
	uint64_t deleted[PROCESSES_MAX]; /* By acceptor: it has deleted the lower transactions. */
	uint64_t bounds; /* The coordinators for which this acceptor stores such a bound. */
};

struct paxoscommit_options {
	struct commit_options shared;
	int64_t faults;
	uint8_t thrifty;
};

/* ---- Messages -------------------------------------------------------------------------------- */

enum {
	PREPARE = WORK_MESSAGES,
	PHASE_1A,
	PHASE_1B,
	PHASE_2A,
	PHASE_2B,
	REFUSAL,
	DECISION,
	SWEEP,
	SWEPT,
	PING,
	PONG
};

struct prepare {
	uint64_t txn, boots, who;
};
struct phase_a { /* 1a; and 2a, with struct value */
	uint64_t txn, who;
	ballot_t ballot;
};
struct phase_b { /* 1b and 2b, with struct accepted; and a refusal, with the higher ballot */
	uint64_t txn;
	ballot_t ballot;
};
struct value {
	uint64_t instance, vote;
};
struct accepted {
	uint64_t instance;
	ballot_t ballot;
	uint64_t vote;
};
struct decision {
	uint64_t txn, commit;
};
struct sweep {          /* of its sender's transactions, those with lower names */
	uint64_t below; /* are over for him */
	uint64_t over;  /* are over for all */
};
struct swept {
	uint64_t below; /* are over here, and the log up to there says so */
	uint64_t log;
	uint64_t deleted; /* The sender has durably deleted the lower transactions. */
};

enum { LOOK_BACK = WORK_TIMERS, PING_TIMER };
enum {
	MINORITY_QUORUM = WORK_BUGS,
	ACCEPTS_BEFORE_DURABLE,
	PREPARES_BEFORE_DURABLE,
	ACCEPTS_WITHOUT_PROMISE,
	IGNORES_ACCEPTED,
	COMMITS_WITHOUT_ONE,
	VOTES_ANEW,
	FORGETS_TOO_SOON,
	NEEDS_ALL_ACCEPTORS,
	ENDS_SWEEP_EARLY,
};
enum { TOOK_OVER = COMMIT_SITUATIONS, FINISHED_COMMIT, VOTED_FOR_SILENT, BALLOT_REFUSED, FORGOT };

/* ---- participant.c --------------------------------------------------------------------------- */

void paxoscommit_in_doubt(struct env *, struct work *, struct branch *);
void paxoscommit_on_prepare(struct env *env, void *state, process_id from, const void *body,
			    size_t count);
void paxoscommit_on_decision(struct env *env, void *state, process_id from, const void *body,
			     size_t count);

/* ---- acceptor.c ------------------------------------------------------------------------------ */

/* The n-th acceptor of a transaction, of 2F + 1: the coordinator is the first, so that with F = 0
 * it is alone, as in two-phase commit (GL 5). */
process_id acceptor_of(const struct paxoscommit *, uint64_t txn, unsigned nth);
void paxoscommit_on_phase_1a(struct env *env, void *state, process_id from, const void *body,
			     size_t count);
void paxoscommit_on_phase_2a(struct env *env, void *state, process_id from, const void *body,
			     size_t count);
/* Of that coordinator's transactions, those below need nobody's memory any more. Durable when what
 * is sent in this handler leaves. */
void acceptor_forgets(struct env *, struct paxoscommit *, process_id coordinator, uint64_t below);
void acceptor_boot(const struct env *, struct paxoscommit *);
/* An inspector: the number of transactions that the acceptor stores. */
uint64_t acceptor_see_stored(const struct env *, const void *state);

/* ---- leader.c -------------------------------------------------------------------------------- */

void paxoscommit_begun(struct env *, struct work *, struct job *);
void paxoscommit_again(struct env *, struct work *, struct job *);
void leader_takes_over(struct env *, struct paxoscommit *, uint64_t txn, uint64_t who);
/* It is told what was decided. */
void leader_told(struct env *, struct work *, uint64_t txn, bool commit);
void paxoscommit_on_phase_1b(struct env *env, void *state, process_id from, const void *body,
			     size_t count);
/* One of its own, it may be, of which it has heard nothing: so a refusal must not look like 1b. */
void paxoscommit_on_refusal(struct env *env, void *state, process_id from, const void *body,
			    size_t count);
void paxoscommit_on_phase_2b(struct env *env, void *state, process_id from, const void *body,
			     size_t count);

/* ---- sweep.c --------------------------------------------------------------------------------- */

void sweep_later(struct env *, struct paxoscommit *);
void paxoscommit_on_look_back(struct env *env, void *state, uint64_t key);
void paxoscommit_on_sweep(struct env *env, void *state, process_id from, const void *body,
			  size_t count);
void paxoscommit_on_swept(struct env *env, void *state, process_id from, const void *body,
			  size_t count);

extern const struct invariant paxoscommit_invariants[];

#endif

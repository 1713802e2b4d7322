/*
 * multipaxos - Paxos for a sequence of commands: one leader, one phase 1 for all that is to come.
 *
 * Each slot of the log is an instance of the synod (see protocols/synod), and what is chosen in
 * them is executed in order. A new leader runs phase 1 once, for its first open slot and all behind
 * it: what it finds it proposes again, holes it fills with no-ops, and from then on a command takes
 * phase 2 alone. Slots are chosen in any order, many at a time.
 *
 * Sources: Lamport, Paxos Made Simple, ACM SIGACT News 32(4), 2001, section 3 ("PMS"); Chandra,
 * Griesemer, Redstone, Paxos Made Live, PODC 2007 ("PML").
 *
 * The main invariant is the synod's, slot by slot; and a replica has executed the chosen commands
 * of all slots up to `executed`, each once and in order. Of the first of them it may have forgotten
 * the commands, and keeps a snapshot of what they made.
 */
#ifndef PROTOCOLS_MULTIPAXOS_MULTIPAXOS_H
#define PROTOCOLS_MULTIPAXOS_MULTIPAXOS_H

#include "protocols/common/ballot.h"
#include "protocols/common/check_quorum.h"
#include "protocols/common/snapshot.h"

/* ---- State: what a crash takes --------------------------------------------------------------- */

enum role { FOLLOWER, CANDIDATE, LEADER };

struct value { /* a command; of size 0: a no-op */
	const void *command;
	size_t size;
};

/* Who decides, from a slot on. */
struct acceptors {
	uint64_t from, set;
};

/* The command that changes them. */
struct change {
	request_id request; /* 0: a client's begins with another */
	uint64_t acceptors; /* a set */
};

/* What somebody accepted, as a candidate hears of it. */
struct found {
	ballot_t ballot; /* 0: nobody has told anything */
	void *command;
	size_t size;
};

/* A slot that a leader tries to get chosen. */
struct attempt {
	uint64_t slot;      /* 0: free */
	request_id request; /* the client's who waits for it; 0: of nobody */
	uint64_t acceptors; /* a set */
	ticket_t vote;      /* the leader is an acceptor, too, once this is durable */
};

/* A heartbeat that follows the Accepts to one acceptor, and so reveals whether they were lost. */
struct resend_marker {
	nanoseconds sent;  /* The heartbeat's time. */
	uint64_t end;      /* The first slot that had not been sent by then. */
	uint64_t hole_end; /* The first unproposed slot at the last fast resend since then, or 0. */
	bool in_flight;    /* The acceptor has responded neither to it nor to a later message. */
};

struct multipaxos {
	enum role role;
	process_id self, leader; /* NO_PROCESS: not known */
	unsigned member_count;
	const process_id *members;
	struct acceptors acceptors; /* of the next slot; the other members only learn */
	struct acceptors coming;    /* of all slots behind a change; without any the same */

	/* The acceptor's; its votes are cells of its disk. */
	ballot_t promised; /* for all slots */
	bool only_learns;  /* it has lost its disk, some time */
	struct keep_alive_state keep_alive;

	/* The proposer's. */
	ballot_t ballot;         /* the one that it asks for, or leads in */
	ballot_t heard_of;       /* the highest that anybody has told */
	ticket_t promise_ticket; /* its own promise counts when this is durable */
	uint64_t supporters;     /* who has promised */
	uint64_t writing;        /* The acceptors that have lately shown a working disk. */
	uint64_t first, next;    /* slots: phase 1 is about this and all behind; the next to use */
	struct found *found;     /* from `first` on */
	uint64_t found_count, found_capacity;
	struct attempt *window;              /* a ring, by slot ... */
	uint64_t window_mask;                /* ... and this: its length is a power of two */
	uint64_t window_size;                /* how many may be open */
	nanoseconds answered[PROCESSES_MAX]; /* when it sent the last heartbeat that each did */
	uint64_t asked;                      /* a set: who is asked to accept, at first */
	nanoseconds elected;                 /* when */
	struct pipeline *pipelines;          /* One for each member. NULL if batching is off. */
	struct resend_marker *markers;       /* One for each member. */
	struct quorum_contact contact;
	uint64_t ballot_voters; /* Only for a planted bug: the acceptors of any slot so far. */

	/* The learner's. */
	uint64_t executed;        /* all slots up to this one are chosen, and executed */
	struct sessions sessions; /* what clients were answered */
	/* The arguments of an unfinished paxos_learn(). The ballot is 0 if there is none. */
	ballot_t backlog_ballot;
	uint64_t backlog_end;
	nanoseconds *served; /* For each member: the time of the last response to its CatchUp. */

	/* Snapshots. */
	uint64_t snapshot;        /* its own stands for all slots up to this one ... */
	ticket_t snapshot_ticket; /* ... once this is durable; then their votes are dropped: */
	uint64_t dropped;         /* up to this one */
	nanoseconds lent;         /* until then its own stays: somebody is being sent it */
	struct snapshot_receiver incoming;

	/* Leases. */
	process_id holder;   /* of the lease that it granted; NO_PROCESS: it does not know */
	nanoseconds granted; /* until then, on its own clock, it promises nobody else anything */
};

enum { MILLION = 1000000, DRIFT_PPM = 100000 }; /* a clock may be wrong by so much: a tenth */

struct multipaxos_options {
	nanoseconds election_timeout[2]; /* least, most */
	nanoseconds heartbeat, lease;
	int64_t window, snapshot, sessions;
	uint8_t thrifty, snapshot_layers, fast_resend;
	int64_t batch, pipeline, check_quorum_period;
};
enum { PAXOS_PIPELINE_MAX = 64 };
/* A candidate that lacks more chosen slots must catch up before it gets a promise. The promise
 * would carry all of them, and could occupy the link for longer than an election timeout. */
enum { PAXOS_LAG_MAX = 128 };

/* ---- Messages and timers --------------------------------------------------------------------- */

enum {
	PREPARE,
	PROMISE,
	ACCEPT,
	ACCEPTED,
	NACK,
	HEARTBEAT,
	CATCH_UP,
	CHOSEN,
	SNAPSHOT,
	KEEP_ALIVE
};

struct prepare { /* phase 1 (a), for this slot and all behind it */
	ballot_t ballot;
	uint64_t first;
};
struct promise { /* phase 1 (b), and what it has accepted from `first` on */
	ballot_t ballot;
};
struct accept { /* phase 2 (a), for the slots of the records that come with it */
	ballot_t ballot;
	uint64_t executed; /* by the leader: so far all is chosen */
};
struct accepted { /* phase 2 (b), and the slots; without any, the answer to a heartbeat */
	ballot_t ballot;
	nanoseconds sent; /* the heartbeat's */
};
struct accepted_slot {
	uint64_t slot;
};
struct nack {
	ballot_t promised; /* a higher one ... */
	uint64_t led;      /* ... in which somebody leads, for all it knows */
};
struct heartbeat {
	ballot_t ballot;
	uint64_t executed;
	nanoseconds sent; /* on the leader's clock */
};
struct catch_up { /* what is chosen in this slot, and behind it? */
	uint64_t first;
	uint64_t snapshot, offset; /* of this snapshot of yours I have so many bytes */
	nanoseconds heartbeat;     /* The time of the heartbeat that caused this request, or 0. */
};
struct chosen { /* the commands, in order */
	uint64_t executed;
};
struct snapshot { /* what all slots up to this one have made; a piece comes with it */
	uint64_t slot, size;
};
struct keep_alive { /* The acceptor hears the leader of this ballot. It promises nothing. */
	ballot_t ballot;
};

enum { ELECTION, BEAT };
enum {
	SKIPS_HOLES,
	FORGETS_FOUND,
	EXECUTES_PAST_HOLE,
	TRUSTS_OLD_VOTE,
	VOTES_BEFORE_DURABLE,
	PROMISES_DROPPED,
	DROPS_BEFORE_DURABLE,
	PROPOSES_AGAIN,
	READS_TOO_SOON,
	COUNTS_FROM_ANSWER,
	FORGETS_LEASE,
	VOTES_WITHOUT_ITS_DISK,
	CHANGES_AT_ONCE,
	SKIPS_NEW_ACCEPTORS,
	LEARNS_AS_LEADER,
	FORGETS_LEARNED,
	CAMPAIGNS_WHEN_BOUND,
	FORGETS_SESSIONS,
	LEASE_BY_WALL_CLOCK,
	ANNOUNCES_CHANGE_ONCE,
	MISALIGNS_PROMISES,
	SENDS_COMPACTED_SLOTS,
	ACCUMULATES_VOTES,
	GRANTS_BY_WALL_CLOCK,
};
enum {
	LEADER_DEPOSED,
	HOLE_FILLED,
	VALUE_FOUND,
	CHOSEN_OUT_OF_ORDER,
	WINDOW_FULL,
	CAUGHT_UP,
	RESTORED,
	PIECE_MISSED,
	CANDIDATE_BEHIND,
	READ_BY_LEASE,
	LEASE_KEPT,
	OTHERS_ASKED,
	ACCEPTORS_CHANGED,
	LEADER_DISMISSED,
	ASKED_AGAIN,
	SESSION_ENDED,
};

enum paxos_buggify {
	SNAPSHOT_NOW,
	TINY_CHUNK,
	TINY_BATCH,
	TINY_CATCH_UP,
	EARLY_ELECTION,
	NEW_BALLOT,
	STEP_DOWN,
	LEADER_BUSY,
	EXPIRE_LEASE,
	SHORT_EXECUTION,
};

/* ---- acceptor.c ------------------------------------------------------------------------------ */

void paxos_acceptor_boots(struct env *, struct multipaxos *, enum boot);
/* It takes no part in lower ballots any more, in any slot. */
ticket_t paxos_promise(struct env *, struct multipaxos *, ballot_t);
/* A leader has spoken in that ballot. False: it is told that a higher one was promised. */
bool paxos_join(struct env *, struct multipaxos *, process_id leader, ballot_t);
/* What it has accepted in a slot; the ballot is 0 where that is nothing. */
ballot_t paxos_vote_in(const struct env *, uint64_t slot, struct value *);
ticket_t paxos_vote(struct env *, uint64_t slot, ballot_t, struct value);
void paxos_on_prepare(struct env *, void *, process_id, const void *, size_t);
void paxos_on_accept(struct env *, void *, process_id, const void *, size_t);

/* ---- batching.c: all but the first require `pipelines` --------------------------------------- */

void paxos_batching_boots(struct env *, struct multipaxos *);
/* Empties all pipelines for a new leader. */
void paxos_batching_reset(const struct multipaxos *);
/* Sends unsent proposals to each acceptor whose pipeline has room. */
void paxos_batching_send(struct env *, const struct multipaxos *);
/* Removes the Accepts that end at or before `slot` from the acceptor's pipeline. */
void paxos_batching_release(const struct multipaxos *, process_id acceptor, uint64_t slot);
/* Returns the first slot that waits for room in the acceptor's pipeline. */
uint64_t paxos_batching_unsent(const struct multipaxos *, process_id acceptor);

/* ---- leader.c -------------------------------------------------------------------------------- */

void paxos_await_leader(struct env *);
/* Begins an Accept, to which the caller attaches proposals. */
struct accept *paxos_begin_accept(struct env *, const struct multipaxos *, process_id to);
/* Another leads, or tries to, in that ballot. */
void paxos_follow(struct env *, struct multipaxos *, process_id leader);
void paxos_step_down(struct env *, struct multipaxos *);
/* Phase 1 is done with those who decide in that slot. */
bool paxos_has_promises(struct env *, const struct multipaxos *, uint64_t slot);
/* Its disk has come so far: its own promise and votes count. */
void paxos_leader_durable(struct env *, struct multipaxos *, ticket_t);
/* The client who waits for this value, chosen in that slot; 0: nobody does. */
request_id paxos_leader_answers(struct multipaxos *, uint64_t slot, struct value);
void paxos_on_request(struct env *, void *, const struct request *);
void paxos_on_promise(struct env *, void *, process_id, const void *, size_t);
void paxos_on_accepted(struct env *, void *, process_id, const void *, size_t);
void paxos_on_keep_alive(struct env *, void *, process_id, const void *, size_t);
void paxos_on_nack(struct env *, void *, process_id, const void *, size_t);
void paxos_on_election(struct env *, void *, uint64_t);
void paxos_on_beat(struct env *, void *, uint64_t);

/* ---- lease.c --------------------------------------------------------------------------------- */

/* The time by which the leader measures its lease. */
nanoseconds paxos_lease_clock(const struct env *);
/* It has granted one, perhaps before it crashed: until that has run out it promises nobody. */
void paxos_lease_boots(struct env *, struct multipaxos *, enum boot);
/* False: another's still runs. */
bool paxos_grant(struct env *, struct multipaxos *, process_id leader);
/* May it promise him nothing yet? */
bool paxos_is_bound(struct env *, const struct multipaxos *, process_id candidate);
/* Reports that the leader relies on its lease, and for how long that remains valid. */
void paxos_report_lease(struct env *, const struct multipaxos *);
/* Nobody else can lead now, and nothing is chosen that this leader has not executed. */
bool paxos_may_read(struct env *, const struct multipaxos *);

/* ---- learner.c ------------------------------------------------------------------------------- */

/* The next slot is chosen, with the value that this process holds in it. */
void paxos_execute_next(struct env *, struct multipaxos *);
void paxos_on_heartbeat(struct env *, void *, process_id, const void *, size_t);
void paxos_on_catch_up(struct env *, void *, process_id, const void *, size_t);
void paxos_on_chosen(struct env *, void *, process_id, const void *, size_t);
/* All up to that slot is chosen, where it was accepted in this ballot with the value that it has.
 */
void paxos_learn(struct env *, struct multipaxos *, ballot_t, uint64_t up_to);
/* Sends a CatchUp, and returns its body. */
struct catch_up *paxos_ask_for_more(struct env *, const struct multipaxos *, process_id whom);

/* ---- snapshot.c ------------------------------------------------------------------------------ */

void paxos_snapshot_boots(struct env *, struct multipaxos *);
/* A slot was executed: takes a snapshot where one is due. */
void paxos_snapshot_due(struct env *, struct multipaxos *);
/* Its disk has come so far: what a snapshot stands for is dropped. */
void paxos_snapshot_durable(struct env *, struct multipaxos *, ticket_t);
/* Postpones the next snapshot, which would restart the transfer of the current one. */
void paxos_hold_snapshot(const struct env *, struct multipaxos *);
/* The next piece for who asks about slots that are dropped. */
void paxos_send_snapshot(struct env *, struct multipaxos *, process_id to, const struct catch_up *);
void paxos_on_snapshot(struct env *, void *, process_id, const void *, size_t);

/* ---- voters.c -------------------------------------------------------------------------------- */

void paxos_voters_boot(struct env *, struct multipaxos *);
/* Those who decide in a slot, of the next `window` ones. */
uint64_t paxos_acceptors_of(const struct multipaxos *, uint64_t slot);
/* In the next slot. */
bool paxos_is_acceptor(const struct multipaxos *, process_id);
/* A change is executed, and not yet in effect. */
bool paxos_is_changing(const struct multipaxos *);
/* What a client or an operator asks for, as a command; a change is made in the room given. */
struct value paxos_command_of(const struct request *, struct change *);
/* The next slot is executed: what of its value is for the app. */
struct value paxos_change_executed(struct env *, struct multipaxos *, struct value);

/* ---- invariants.c ---------------------------------------------------------------------------- */

extern const struct invariant_event_type paxos_events[];
extern const struct invariant paxos_invariants[];

/* Checks that a proposal of `ballot` may replace the slot's vote of ballot `voted`, which is 0 if
 * the slot has none. */
void paxos_assert_replaceable(struct env *, uint64_t slot, ballot_t voted, ballot_t ballot);
/* Checks that the node may execute the slot's vote of ballot `voted`. */
void paxos_assert_executable(struct env *, const struct multipaxos *, uint64_t slot,
			     ballot_t voted);
/* Checks, after a slot with `value` was executed, that a membership change in it is scheduled, and
 * that a change that is due is in effect. `scheduled` is `coming` from before that slot. */
void paxos_assert_reconfigured(struct env *, const struct multipaxos *, struct value value,
			       struct acceptors scheduled);
/* Checks, after a slot was executed, that no snapshot is overdue, and that no periodic one has
 * replaced a snapshot that is being sent. */
void paxos_assert_compacted(struct env *, const struct multipaxos *,
			    const struct multipaxos_options *);

#endif

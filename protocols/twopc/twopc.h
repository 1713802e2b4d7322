/*
 * twopc - two-phase commit: transactions over the keys of several members, all or nothing.
 *
 * Sources: Gray, Notes on Data Base Operating Systems, 1978; Mohan, Lindsay and Obermarck,
 * Transaction Management in the R* Distributed Database Management System, ACM TODS 11(4), 1986
 * ("MLO"), whose sections stand beside what they say; Bernstein, Hadzilacos and Goodman,
 * Concurrency Control and Recovery in Database Systems, 1987 ("BHG"), chapter 7, for who asks whom
 * when the coordinator is gone.
 *
 * Any member coordinates what a client asks of it. When all parts are executed and hold their locks
 * (protocols/common/work.h), it has all who take part vote, decides, writes that down, and tells
 * them until all have heard who must:
 *
 *   coordinator.c   the votes, the decision, and what it must not forget
 *   participant.c   votes, does what it is told, and asks when it is in doubt
 *
 * The main invariant: who has voted yes does neither commit nor abort until he knows what the
 * coordinator has decided, and the coordinator commits only what all have voted for.
 */
#ifndef PROTOCOLS_TWOPC_TWOPC_H
#define PROTOCOLS_TWOPC_TWOPC_H

#include "protocols/common/commit.h"

enum phase { VOTING = WORK_EXECUTING + 1, TELLING /* until all who must have heard */ };

enum presumption { PRESUMES_NOTHING, PRESUMES_ABORT, PRESUMES_COMMIT };
enum termination { ASKS_COORDINATOR, ASKS_EVERYBODY };
enum heuristic { NEVER_GUESSES, GUESSES_ABORT, GUESSES_COMMIT };
struct twopc_options {
	struct commit_options shared;
	int64_t presumes, termination, heuristic; /* as above */
	int64_t guesses_after;                    /* inquiries in vain */
};

/* ---- Messages -------------------------------------------------------------------------------- */

enum { PREPARE = WORK_MESSAGES, VOTE, DECISION, ACK, INQUIRY, PING, PONG };
enum { PING_TIMER = WORK_TIMERS };

struct prepare {
	uint64_t txn, boots;
};
struct vote {
	uint64_t txn, vote;
};
struct decision {
	uint64_t txn, commit;
};

/* Who takes part; what was decided; that all have heard. */
enum { RECORD_COLLECTING = RECORD_OTHER, RECORD_DECIDED, RECORD_REJECTED, RECORD_END };

enum {
	ABORTS_PREPARED = WORK_BUGS,
	FORGETS_PREPARED,
	FORGETS_DECISION,
	ENDS_TOO_SOON,
	PRESUMES_OTHERWISE,
	VOTES_AFTER_ABORT,
	LETS_GO_EARLY,
	ASKS_ONLY_PREPARED,
	COMMITS_WITHOUT_ALL,
	OVERWRITES_DECISION,
	REVERSES_DECISION,
	ABORTS_AT_WILL,
	ASKS_READERS,
	CHECKPOINT_OMITS_COMMIT,
	ABORTS_WHILE_VOTING,
	RECOVERS_WRONG_ID,
	ABORTS_SUSPECTED = COMMIT_BUGS,
};
enum { WAS_IN_DOUBT = COMMIT_SITUATIONS, HEARD_FROM_ANOTHER, GUESSED, TOLD_AGAIN, RECOVERED };

/* ---- coordinator.c --------------------------------------------------------------------------- */

void twopc_begun(struct env *, struct work *, struct job *);
void twopc_again(struct env *, struct work *, struct job *);
void on_vote(struct env *, void *state, process_id from, const void *body, size_t count);
void on_ack(struct env *, void *state, process_id from, const void *body, size_t count);
/* Must who needs a decision say that he has heard it? Else the coordinator may forget it at once.
 */
bool wants_acks(const struct env *, bool commit);
/* Somebody is in doubt. */
void coordinator_asked(struct env *, struct work *, process_id from, uint64_t txn);
/* Its own log: what it had begun, or decided, when it crashed; and that again, in a new log. */
void coordinator_recall(struct env *, void *state, const struct manager_record *);
void coordinator_resume(struct env *, struct work *);
void coordinator_rest(struct env *, void *state);

/* ---- participant.c --------------------------------------------------------------------------- */

void twopc_in_doubt(struct env *, struct work *, struct branch *);
void on_prepare(struct env *, void *state, process_id from, const void *body, size_t count);
void on_decision(struct env *, void *state, process_id from, const void *body, size_t count);
void on_inquiry(struct env *, void *state, process_id from, const void *body, size_t count);

#endif

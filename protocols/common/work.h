/*
 * The work before a commit protocol: every part of a transaction is executed under locks.
 *
 * Each member keeps some of the keys, and whoever is asked by a client coordinates: he has the
 * members who keep its keys execute their parts, which tell what they have read. When all hold
 * their locks the transaction has its place in the serial order, and the commit protocol begins
 * (`begun`). Whose app does not allow his part votes no, and the client is told that it was
 * refused. Until a member has voted it may give up whenever it likes: for a lock that it waits for
 * too long, an older transaction, or a coordinator that says nothing. The coordinator then restarts
 * the transaction.
 *
 * Two-phase commit, three-phase commit and Paxos Commit differ in what comes then. Their state
 * begins with a struct work, their options with a struct work_options, and their tables of
 * messages, timers and situations with what is defined here.
 */
#ifndef PROTOCOLS_COMMON_WORK_H
#define PROTOCOLS_COMMON_WORK_H

#include "protocols/common/manager.h"

/* A transaction, as its coordinator knows it. */
struct job {
	uint64_t txn;
	request_id request;        /* 0: nobody waits for an answer any more */
	nanoseconds asked;         /* when that came */
	uint64_t who, heard;       /* takes part; has answered in this phase */
	unsigned phase;            /* WORK_EXECUTING, and then the commit protocol's */
	unsigned tries;            /* to hear from all in this phase */
	unsigned restarts;         /* because somebody was in the way */
	bool refused;              /* an app does not allow its part, and so there will be a no */
	uint64_t boots[PARTS_MAX]; /* of who takes part, in order, when it executed its part */
	void *command, *answer;
	size_t command_size, answer_size;
	bool commit;     /* The outcome, once it is decided. */
	uint64_t out;    /* The participants that need no decision: they only read, or voted no. */
	uint64_t record; /* Only for a planted bug: the last log index after twopc's decision. */
	/* The write that job_send() and job_answer() wait for, or 0. It starts as ALL_WRITES. A
	 * protocol that lowers it must raise it with each forced write for the transaction. */
	ticket_t depends_on;
	uint64_t age; /* Its place in lock queues, lowest first. 0 while a restart backs off. */
	unsigned place;    /* Its index in work.jobs. */
	unsigned timeouts; /* The length of each job_wait(). It starts as 1: see backoff.h. */
};
#define ALL_WRITES UINT64_MAX /* In place of a ticket: wait as env_send() does. */
enum { WORK_EXECUTING };

/* Returns the protocol's own data, which starts zeroed: see `job_data_size`. */
static inline void *job_data(const struct job *job)
{
	return (void *)(uintptr_t)(job + 1);
}

struct work;

/* The optional mechanisms of commit.h set these before work_boot(). Each may be NULL. */
struct work_hooks {
	/* A branch is about to request its locks. Returns false if that has ended it. */
	bool (*admit)(struct env *, struct work *, struct branch *);
	/* The app does not allow a branch that holds its locks. */
	void (*rejected)(struct env *, struct work *, struct branch *);
	/* A job's execution has timed out. Returns true if it should wait without resending. */
	bool (*skips_resend)(struct env *, struct work *, const struct job *);
	/* A wait for this set of nodes has timed out. */
	void (*missed)(struct env *, struct work *, uint64_t nodes);
	/* A node of `watched` has responded. */
	void (*responded)(struct env *, struct work *, process_id node);
	/* A table had no place for a job or a branch. */
	void (*overflowed)(struct env *, struct work *);
};

/* Client requests may use only the first half of the jobs' places. The other half is reserved for
 * termination protocols, so that a member can take over every branch that it holds in doubt. These
 * are the numbers with the default capacity. */
enum { CLIENT_JOBS = BRANCHES, JOBS = CLIENT_JOBS + BRANCHES };
struct work {
	const struct work_calls *calls;
	struct manager manager;
	unsigned member_count;
	const process_id *members;
	uint64_t begun;    /* since it booted */
	struct job **jobs; /* It has twice the manager's capacity. NULL is a free place. */
	uint64_t coordinates;
	uint64_t dead;       /* The nodes that `silent_is_dead` presumes to have crashed. */
	uint64_t youngest;   /* The highest age of any transaction that this node has seen. */
	uint8_t *job_hashes; /* For each place, a nonzero hash of the transaction; 0 if free. */
	unsigned job_limit;  /* No job has had this place or a higher one since the boot. */
	struct work_hooks hooks;
	uint64_t watched, suspected; /* Sets of nodes: see detector.h. */
};

/* What the commit protocol does. */
struct work_calls {
	bool silent_is_dead; /* who has not answered at all after TRIES is, and stays so */
	void (*begun)(struct env *, struct work *,
		      struct job *); /* all have executed their parts */
	/* Its timer has fired in a later phase than that. */
	void (*again)(struct env *, struct work *, struct job *);
	/* The same of a branch that is prepared. */
	void (*in_doubt)(struct env *, struct work *, struct branch *);
	/* Asserts that a wait for a lock times out only if it has a cause. That detects a handler
	 * that omits work_wake(). */
	bool checks_waits;
	size_t job_data_size; /* In bytes: see job_data(). */
};

enum deadlocks { BY_TIME_OUT, WOUND_WAIT };
struct work_options {
	int64_t deadlocks, restarts;
	nanoseconds timeout[2]; /* least, most */
	int64_t outcomes;       /* 0 if the protocol does not list MANAGER_OUTCOMES_OPTION. */
};
enum { TRIES = 4 }; /* in vain, and who still may gives up */

/* ---- For the tables -------------------------------------------------------------------------- */

enum { EXECUTE, EXECUTED, RELEASE /* what is executed in vain */, WORK_MESSAGES };
struct execute { /* and the command's part */
	uint64_t txn, age, who, writers;
};
enum {
	DONE,
	NOT_ALLOWED, /* The participant will vote no. */
	GAVE_UP,
	WORK_COMPLETED, /* Another attempt of the request has committed. Its result is attached. */
	WORK_RUNNING,   /* Another attempt is executing on the participant. */
	WORK_TOO_OLD,   /* The participant no longer knows whether another attempt has. */
};
struct executed { /* and what was read */
	uint64_t txn, boots, how;
};
struct about { /* RELEASE, and whatever else is only about a transaction */
	uint64_t txn;
};
void on_execute(struct env *, void *state, process_id from, const void *body, size_t count);
void on_executed(struct env *, void *state, process_id from, const void *body, size_t count);
void on_release(struct env *, void *state, process_id from, const void *body, size_t count);
extern const struct field execute_fields[], executed_fields[], about_fields[];
#define WORK_MESSAGES_TABLE                                                                        \
	[EXECUTE] = {.name = "Execute",                                                            \
		     .size = sizeof(struct execute),                                               \
		     .fields = execute_fields,                                                     \
		     .handle = on_execute},                                                        \
	[EXECUTED] = {.name = "Executed",                                                          \
		      .size = sizeof(struct executed),                                             \
		      .fields = executed_fields,                                                   \
		      .handle = on_executed},                                                      \
	[RELEASE] = {.name = "Release",                                                            \
		     .size = sizeof(struct about),                                                 \
		     .fields = about_fields,                                                       \
		     .handle = on_release}

enum { COORDINATE, TAKE_PART, WORK_TIMERS }; /* the key is the job's place, or the branch's */
void on_coordinate(struct env *, void *state, uint64_t place);
void on_take_part(struct env *, void *state, uint64_t place);
#define WORK_TIMERS_TABLE                                                                          \
	[COORDINATE] = {"coordinate", on_coordinate}, [TAKE_PART] = {"take part", on_take_part}

uint64_t see_coordinates(const struct env *, const void *state);
uint64_t see_waiting(const struct env *, const void *state);
uint64_t see_in_doubt(const struct env *, const void *state);
#define WORK_INSPECTORS_TABLE                                                                      \
	{"coordinates", see_coordinates, NULL}, {"waiting", see_waiting, NULL},                    \
	{                                                                                          \
		"in_doubt", see_in_doubt, NULL                                                     \
	}

extern const char *const deadlock_names[];
#define WORK_OPTIONS_TABLE                                                                         \
	{.name = "deadlocks",                                                                      \
	 .help = "deadlock resolution. time-out: a transaction aborts after waiting `timeout` "    \
		 "for a lock. wound-wait: a waiting transaction also aborts younger lock holders " \
		 "that have not voted",                                                            \
	 .fallback = "time-out",                                                                   \
	 .kind = OPT_CHOICE,                                                                       \
	 .offset = offsetof(struct work_options, deadlocks),                                       \
	 .choices = deadlock_names},                                                               \
		{.name = "restarts",                                                               \
		 .help = "maximum restarts of a transaction after a conflict, before the client "  \
			 "gets an abort; restarts also end 64 times `timeout` after the request, " \
			 "or sooner if the coordinator is restarting more than 8 transactions",    \
		 .fallback = "100",                                                                \
		 .kind = OPT_COUNT,                                                                \
		 .offset = offsetof(struct work_options, restarts),                                \
		 .max = 1000000},                                                                  \
	{                                                                                          \
		.name = "timeout",                                                                 \
		.help = "time that a node waits for a lock or a response before it retries or "    \
			"aborts",                                                                  \
		.fallback = "100ms..150ms", .kind = OPT_RANGE,                                     \
		.offset = offsetof(struct work_options, timeout), .min = 1000000,                  \
		.max = 3600 * INT64_C(1000000000)                                                  \
	}
nanoseconds work_patience(const void *options);

enum { LOCKS_AT_PREPARE = MANAGER_BUGS, WORK_BUGS };
#define WORK_BUGS_TABLE                                                                            \
	[FORGETS_LOCKS] =                                                                          \
		{"forgets-locks",                                                                  \
		 "a restarted participant reacquires the locks of prepared transactions",          \
		 "Bernstein et al., 7.3"},                                                         \
	[LOCKS_AT_PREPARE] = {"locks-at-prepare",                                                  \
			      "all participants hold their locks before any of them votes",        \
			      "Bernstein et al., 3.2"}

enum { WAITED_FOR_LOCKS, WAS_WOUNDED, BEGAN_ANEW, TIDIED, WORK_SITUATIONS };
#define WORK_SITUATIONS_TABLE                                                                      \
	[WAITED_FOR_LOCKS] = {"a transaction waited for a lock"},                                  \
	[WAS_WOUNDED] = {"wound-wait aborted a younger transaction"},                              \
	[BEGAN_ANEW] = {"an aborted transaction was restarted"},                                   \
	[TIDIED] = {"a participant compacted its log"}

enum { COORDINATOR_FULL = MANAGER_BUGGIFY_POINTS, PARTICIPANT_FULL, VOTE_NO, EARLY_TIMEOUT };
extern const struct buggify_point work_buggify_points[];

/* ---- For the commit protocol ----------------------------------------------------------------- */

/* At boot, before its own state is looked at; `other` as of manager_boot. */
void work_boot(struct env *, struct work *, const struct work_calls *,
	       void (*other)(struct env *, void *state, const struct manager_record *));
void work_request(struct env *, void *state, const struct request *);

struct job *job_of(const struct work *, uint64_t txn); /* NULL: it coordinates none of that name */
/* Creates a job for a transaction found in the log, during recovery. Fills the client slots first,
 * so that restarts cannot accumulate more jobs than fit. Returns NULL if all slots are in use. */
struct job *job_recall(struct env *, struct work *, uint64_t txn, uint64_t who);
/* Creates a job that terminates an in-doubt transaction. Fills the reserved slots first, so that
 * the member can still serve clients. Returns NULL if all slots are in use. */
struct job *job_take_over(struct env *, struct work *, uint64_t txn, uint64_t who);
/* Returns true if no client slot is free, or if the buggify point `coordinator-full` says so. */
bool work_is_full(struct env *, struct work *);
void job_end(struct env *, struct work *, struct job *);
/* Like env_send() without elements, but waits only for `job->depends_on`. */
void *job_send(struct env *, const struct job *, process_id to, unsigned type);
/* Sets `depends_on` to ALL_WRITES if this node coordinates `txn`. Call it if the node logs an
 * outcome as a participant, which its job may then announce. */
void job_depend_on_all(const struct work *, uint64_t txn);
/* Of those who take part, which one it is. */
unsigned job_rank(const struct job *, process_id);
/* A phase begins: nobody has answered yet; `again` is called when the wait is in vain. */
void job_enter(struct env *, struct work *, struct job *, unsigned phase);
void job_wait(struct env *, struct work *, const struct job *);
/* Reports the decision to the client. If the transaction aborted although all state machines allow
 * it, restarts it after a backoff instead, within the limits of the option `restarts`. */
void job_answer(struct env *, struct work *, struct job *);

/* Gives up each transaction that needs one of these nodes, unless a vote may have been cast. Its
 * client gets a refusal. */
void work_abandon(struct env *, struct work *, uint64_t nodes);
/* Checks that a branch's coordinator still needs it: one that has given it up then releases it. */
void branch_remind(struct env *, struct work *, struct branch *);
/* Ends a branch that has not voted, and sends its coordinator `how` with a copy of `result`. */
void branch_end_early(struct env *, struct work *, struct branch *, unsigned how,
		      const void *result, size_t size);

/* How a member votes when it is asked to, with what it had executed in that many boots: yes is
 * written down, and leaves when it is. False: it is decided already, and there is nothing to say.
 */
bool work_vote(struct env *, struct work *, uint64_t txn, uint64_t boots, enum txn_vote *);
/* Like env_send(), for the message that carries a vote. Only a yes has a record to wait for. */
void *work_send_vote(struct env *, const struct work *, enum txn_vote, process_id to, unsigned type,
		     size_t count);
/* So many time-outs from now `in_doubt` is called, or it gives up. */
void branch_wait(struct env *, const struct work *, const struct branch *, unsigned times);
/* Whoever waits for locks that are free now goes on: at the end of each handler that ends a branch.
 */
void work_wake(struct env *, struct work *);

#endif

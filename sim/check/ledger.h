/*
 * The ledgers: what the judges know of a run, and what their files share with each other.
 *
 * All of it stands in the arena, behind world->check. A ledger belongs to one group; a struct
 * judged to one process. What a process says or does reaches them through check_observer (judges.c)
 * in the order in which it happened.
 */
#ifndef SIM_CHECK_LEDGER_H
#define SIM_CHECK_LEDGER_H

#include "sim/check/entries.h"
#include "sim/check/monitor.h"
#include "sim/check/rules.h"
#include "sim/world/core/ref_map.h"
#include "sim/world/world.h"

/* Something that happened once in a term: an election, one process's vote. */
struct term_fact {
	uint64_t term;
	struct fact fact;
	ref_t older;         /* the next lower term */
	ref_t entry;         /* of an election: the last of the leader's log */
	process_id whom;     /* elected, or voted for first */
	bool appointed;      /* of an election: it was accepted without any vote */
	bool alone;          /* of an election: the leader was the sole voter */
	uint64_t candidates; /* of a vote: all nodes voted for in this term */
};

/* An advance of what the ledger knows as committed. */
struct commit {
	uint64_t last, term; /* up to this index, in this term */
	struct fact fact;
};

/* What is known of one index of the replicated log. */
struct position {
	uint64_t digest;     /* of the command first applied here (0: a no-op) ... */
	struct fact applied; /* ... and by whom */
	ref_t committed;     /* the entry first committed, or else applied, here; or 0 */
	uint32_t unverified_snapshot : 1; /* one was restored here, but none was taken here */
	uint32_t crashed_state : 1;       /* See crashed_states.h. */
	uint32_t reads : 29;              /* queries answered from the state right after it */
	uint32_t is_applied : 1;
};

/* The first election, or the first commit, in the highest term that has one. */
struct takeover {
	uint64_t term;
	struct fact fact;
};

/* A node's latest SAW_LEASE_HELD. */
struct lease {
	uint64_t term;
	nanoseconds until; /* On the holder's clock; 0 if the lease has ended. */
	struct fact fact;
	bool successors_wait;
};

struct ledger {
	struct entries entries;
	struct pages positions; /* struct position, by index; 0 is before the first command */
	struct pages requests;  /* request_id, by index: the one executed there, or 0 */
	struct pages commits;   /* struct commit, in order of index */
	uint32_t commit_count;
	uint64_t committed;        /* the highest index known as committed */
	uint64_t first_voted_term; /* the lowest term with a vote, or UINT64_MAX */
	ref_t elections;           /* struct term_fact, the highest term first */
	ref_t changes;             /* of voters, the latest first: see voters.c; 0: none yet */
	ref_t states;              /* of apps, the latest first: see applied.c; 0: none yet */
	struct ref_map slots;      /* by slot number: see ballots.c */
	struct pages executed;     /* uint64_t, by request: its first execution (applied.c), or 0 */
	ref_t configurations;      /* See configurations.c; 0 until a node reports a change. */
	struct ref_map snapshots;  /* By index: see snapshots.c. */
	struct executions *executions; /* See executions.c; NULL until a command has no index. */
	struct ref_map crashed_states; /* By index: see crashed_states.c. */
	struct ref_map logged_digests; /* By a hash of the index: see logged_digests.c. */
	struct takeover last_elected, last_decided;
	struct checker_set inapplicable; /* Their violations by this group are ignored. */
	/* What its protocol says that it tells: a judge can only go by what it hears. */
	bool tells_commits, tells_step_downs, tells_ballots, tells_votes, tells_accepts,
		tells_terms;
	bool tells_own_votes;       /* a candidate has said that it voted for itself */
	bool own_logs;              /* it is of one member alone, who has a log of its own */
	bool executes_transactions; /* See txn_executions.h. */
	bool has_a_share;           /* it knows of some keys only, and others of others */
	/* Bytes that its protocol puts before and behind a command, in its log. */
	uint16_t before, behind;
	group_id group;
	uint8_t members;
};

/* Offences that the rest of the handler may still explain: see doubt. */
enum doubt {
	DOUBT_TRUNCATED = 1,
	DOUBT_AHEAD = 2,
	DOUBT_REMOVED = 4,
	DOUBT_LOST = 8,
	DOUBT_CONFIGURATION = 16,
	DOUBT_SUFFIX = 32,
	DOUBT_STEP = 64,   /* A monitor needs ON_HANDLED. */
	DOUBT_QUORUM = 128 /* See `unproven`. */
};

struct judged {
	struct ledger *ledger;
	struct pages log;              /* ref_t of entries, by index: the log in its own view */
	uint64_t first, last, durable; /* indexes; empty where first > last */
	ref_t tip;                     /* the entry at last, or the root */
	ref_t was_tip;                 /* The tip before the last truncation, or 0. */
	process_id id;
	uint8_t doubts;            /* set of enum doubt */
	bool tells_log;            /* its protocol keeps it itself */
	uint64_t truncated, ahead; /* the indexes that they are about */
	uint64_t lost, lost_to;    /* the first and the last that it should not have removed */
	uint64_t was_durable;      /* before it truncated last */
	uint64_t truncated_in;     /* the event */
	uint64_t forgot;           /* the last durable entry that a crash or a wipe took */
	/* What it promised binds it for ever, over crashes and lost disks too. */
	uint64_t term; /* the highest that it has entered */
	struct fact entered;
	uint64_t entered_from; /* Its term before the handler of the event `entered_by`. */
	uint32_t entered_by;
	ref_t votes;             /* struct term_fact, the highest term first */
	uint64_t highest_ballot; /* promised or accepted for any single slot */
	ref_t promises;          /* of ballots, for many slots at once: see ballots.c */
	/* The set of promises whose write was pending at a crash: see failed_writes.c. */
	struct ref_map interrupted;
	/* Of this incarnation. */
	struct ref_map withdrawn; /* The set of promises whose write failed: see failed_writes.c. */
	bool repeats_withdrawn;   /* The current observation repeats one of them without a write. */
	bool is_leader;
	uint64_t leads;    /* its term, if is_leader */
	uint64_t adopted;  /* If is_leader: the index that it had applied at its election. */
	uint64_t restored; /* index of the last snapshot restored into its state machine */
	uint64_t commit, applied;
	struct fact advanced;    /* its commit index, last */
	bool commit_awaits_sync; /* As a sole voter, it has reported a commit before its sync. */
	/* The entry of a commit that lacks a quorum unless its handler reports new voters, and the
	 * nodes that held it at the commit. */
	ref_t unproven;
	uint64_t unproven_holders;
	uint64_t unproven_voters; /* The first index of the latest voters at that commit. */
	uint64_t kept; /* of what it has committed, what its log must keep: not what a failed write
			* took back, for what stands there then was never committed */
	struct voters configuration; /* The latest SAW_CONFIG_ACTIVATED, or the initial voters. */
	ticket_t configuration_due;  /* If not 0, `configuration` may lag until this is durable. */
	uint64_t image_index[2];     /* Of the latest image that it took, and that it restored. */
	struct shadow *shadow;       /* See snapshots.c; NULL until it is needed. */
	ref_t orphan; /* The entry after one that conflicted with an installed snapshot, or 0. */
	struct lease lease;
};

/* The large parts of struct check, which only a violation or an unknown verdict needs. */
struct check_texts {
	struct violation first, next; /* `next` collects the facts of the coming report. */
	char reason[JUDGES][REASON_MAX];
};

struct check {
	struct check_setup setup;
	struct ledger *ledgers; /* by group; then, by process, of members with logs of their own */
	struct judged *judged;  /* by process */
	struct pages witnesses; /* uint64_t, the place of each operation, by its number; 0: none */
	struct pages handed_on; /* request_id: as which a request was asked of another group */
	struct ref_map forwarded; /* struct forwarded, by request and by operation: see applied.c */
	struct ref_map accesses;  /* The same, by the digest of the request's ID. */
	ref_t heard;              /* the last answer to such a request: see applied.c */
	struct commitments *commitments;       /* see commitment.c; NULL: no transaction yet */
	struct txn_executions *txn_executions; /* NULL before the first one. */
	struct crashed_state *crashed_states;  /* The latest first. */
	struct ref_map unindexed;              /* By operation: see executions.c. */
	const struct surviving *surviving_promises, *surviving_votes; /* The latest first. */
	struct subscription *subscriptions[MONITOR_EVENT_KINDS];      /* By kind: see monitor.c. */
	struct custom_monitors *custom; /* See invariants/monitors.c; NULL if the run has none. */
	/* Its entry points. `reported` takes ownership of the report. */
	void (*custom_reported)(struct world *, struct report *);
	void (*custom_between_events)(struct world *);
	const struct assumed_quorum *assumed_quorums; /* The latest first. */
	struct broken_guard *broken_guards;           /* See broken_guards.c. */
	struct ref_map message_meanings;              /* See revealed_promises.c. */
	uint64_t reads_without_quorum;                /* See read_confirmation.c. */
	uint64_t checks[JUDGES];
	struct checker_set violated, unknown;
	struct checker_set voided; /* Their evidence failed outside the fault model. */
	uint32_t violations, excused;
	bool first_stops;            /* The first violation stops the run. */
	struct check_texts *texts;   /* NULL until check_texts() is called. */
	const char *skipped[JUDGES]; /* see check_skipped() */
};

/* Returns the texts, and allocates them in the arena on the first call. That call must be inside
 * world_enter(), because the arena may be full. */
struct check_texts *check_texts(struct world *world);

static inline struct check *check_of(const struct world *world)
{
	return world->check;
}
static inline struct judged *judged_of(const struct world *world, process_id id)
{
	return &check_of(world)->judged[id];
}

/* Elections, ballots and voters belong to the group, even if each member has its own log. */
static inline struct ledger *group_ledger(const struct world *world, const struct ledger *ledger)
{
	return &check_of(world)->ledgers[ledger->group];
}

/* ---- judges.c -------------------------------------------------------------------------------- */

/* Returns why a checker that counted no check was not exercised. */
const char *check_unexercised_reason(const struct world *, enum judge);
/* Counts and traces a violation that nothing excuses. With `is_first`, it becomes the finding. */
void check_record(struct world *world, const struct violation *violation, bool is_first);

/* ---- logs.c: each process's log, and whose disks hold what ----------------------------------- */

void judged_appended(struct world *, process_id, struct log_record *);
void judged_truncated(struct world *, process_id, uint64_t first_removed);
void judged_replaced(struct world *, process_id, uint64_t same);
/* The same of a log that its protocol keeps and tells of. */
void judged_told(struct world *, struct judged *, struct log_record *);
void judged_kept(struct world *, process_id, const struct log_record *);
void judged_durable(struct world *, process_id, uint64_t last);
void judged_recovered(struct world *, process_id, uint64_t first_changed);
/* The command of that digest in a record of its log, wrapped or not; NULL: it holds another. */
const void *command_in(const struct ledger *, const struct log_record *, uint64_t digest,
		       size_t *size);
void judged_booted(struct world *, process_id, enum boot);
/* A snapshot of all that was committed up to `last` has taken the place of its log so far. */
void log_installed(struct world *, struct judged *, uint64_t last);
/* The last index covered by a snapshot that the node stores like its log; 0 if it has none. */
uint64_t log_stored_snapshot(const struct world *, const struct judged *);
/* The same, but a snapshot that was only restored in memory counts too. */
uint64_t log_snapshot(const struct world *, const struct judged *);
/* The last entry that the node holds, in its log or in a snapshot. */
ref_t log_last_held(struct world *, const struct judged *);
/* It says that it is in that term: no entry of its log may be of a higher one. */
void log_within(struct world *, struct judged *, uint64_t term);

/* The entry at `index` of its log; 0 where it holds none. */
static inline ref_t judged_entry(const struct world *world, const struct judged *judged,
				 uint64_t index)
{
	if (index < judged->first || index > judged->last)
		return 0;
	return *(ref_t *)pages_at(&world->arena, &judged->log, index);
}

/*
 * What a handler does to its log and its app is seen at once, what it observes only after it has
 * returned. So a truncation by a leader, or a command applied ahead of the commit index, is in
 * doubt until its effects are out: the same handler may yet tell that it stepped down, or that it
 * committed. The world asks then, in judged_handled. So it is with what it should not have removed:
 * it may put that back in the same write, and then no disk was ever without it.
 */
static inline void doubt(struct world *world, struct judged *judged, enum doubt what)
{
	judged->doubts |= (uint8_t)what;
	world->ask_when_handled = true;
}
static inline void explained(struct world *world, struct judged *judged, enum doubt what)
{
	judged->doubts &= (uint8_t)~what;
	if (!judged->doubts)
		world->ask_when_handled = false;
}
void judged_handled(struct world *, process_id);

/* ---- elections.c: terms, votes, leaders ------------------------------------------------------ */

void judged_entered(struct world *, struct judged *, uint64_t term);
void judged_voted(struct world *, struct judged *, uint64_t term, process_id whom);
void judged_term_ahead(struct world *, process_id, const struct env_message *, uint64_t term);
void judged_elected(struct world *, struct judged *, uint64_t term, struct voters by);
void judged_stepped_down(struct world *, struct judged *);
/* Returns whether a member of the group has the votes to lead `term`, although no node has reported
 * that election. A library may act as the leader before its adapter reports it. */
bool election_is_unreported(struct world *world, const struct ledger *ledger, uint64_t term);
/* A sole voter may lead before its term is durable. If a crash has taken that term, and no log has
 * its entries, forgets the election and the entries, because the term can be used again.
 * `old_tip` is the node's last entry before the crash. */
void election_forget_unsynced(struct world *world, const struct judged *crashed, ref_t old_tip);
/* Returns true if the node has a durable vote for `candidate` in `term`. */
bool election_has_voted(struct world *world, const struct judged *node, uint64_t term,
			process_id candidate);
/* Returns true if the node's vote in `term` is durable, or if that term has a leader. */
bool election_vote_is_settled(struct world *world, const struct judged *node, uint64_t term);
/* A process that acts in a term must not have entered a higher one before. */
void judged_acts_in(struct world *, struct judged *, uint64_t term, const char *what);
static inline struct term_fact *term_fact_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

/* ---- ballots.c: who promised, proposed and accepted what, and what is chosen ------------------
 */

void judged_promised(struct world *, struct judged *, uint64_t first, uint64_t last,
		     uint64_t ballot);
/* `base` is the third argument of SAW_PROPOSED. */
void judged_proposed(struct world *, struct judged *, uint64_t number, uint64_t ballot,
		     uint64_t base, uint64_t digest);
void judged_fast_accepted(struct world *world, struct judged *judged, uint64_t number,
			  uint64_t ballot, uint64_t digest);
void judged_accepted(struct world *, struct judged *, uint64_t number, uint64_t ballot,
		     uint64_t digest);
void judged_chose(struct world *, struct judged *, uint64_t number, uint64_t ballot,
		  uint64_t digest);

/* ---- commitment.c: who voted and decided what on transactions, and what they have locked -------
 */

void judged_begun(struct world *, process_id, uint64_t txn, uint64_t who, request_id);
void judged_txn_voted(struct world *, process_id, uint64_t txn, enum txn_vote);
void judged_decided(struct world *, process_id, uint64_t txn, bool commit, bool by_itself);
/* Tells of the first decision that somebody took by himself, and wrongly; of none, nothing. */
void check_guess(struct world *);
void judged_locked(struct world *, process_id, uint64_t key, uint64_t txn, bool writes);
void judged_unlocked(struct world *, process_id, uint64_t key, uint64_t txn);
void commitment_crashed(struct world *, process_id); /* and its locks are gone */
void commitment_booted(struct world *, process_id);
/* Returns the place of the transaction on which the node's response in `event` is based: its commit
 * of that request that is nearest to the event. Returns 0 if there is none. */
uint64_t commitment_place(const struct world *, process_id, request_id, uint32_t event);
/* Returns the place of the request's latest transaction that has all votes and no known decision,
 * or 0. */
uint64_t commitment_undecided_place(const struct world *, request_id);

/* ---- failed_writes.c ------------------------------------------------------------------------- */

/* `a` and `b` are the first two arguments of the observation. */
void judged_withdrawn(struct world *, process_id, enum observation, uint64_t a, uint64_t b);
void judged_unwritten(struct world *, process_id, enum observation, uint64_t a, uint64_t b);
/* Reports a promise that is new to the checkers while `repeats_withdrawn` is set. The caller
 * describes the promise first, with a fact that ends in FAILED_WRITE. */
void failed_writes_report(struct world *, process_id);
/* Returns true if a crash or a failed write has cancelled this promise while it was pending. */
bool failed_writes_cancelled(const struct judged *, enum observation, uint64_t a, uint64_t b);
#define FAILED_WRITE " although the write of that state had failed"

/* ---- assumed_quorums.c ----------------------------------------------------------------------- */

/* Returns the nodes that an unreported, uncommitted configuration may add or remove. */
uint64_t quorum_hidden_changes(struct world *, struct ledger *);
/* Could `nodes` be a quorum of a configuration that the node uses without a report? */
bool quorum_is_plausible(struct world *, const struct judged *, enum quorum_phase, uint64_t nodes);
/* The same. If it returns true and the run refutes that, the node has violated `rule`. */
bool quorum_assume(struct world *, const struct judged *, enum quorum_phase, uint64_t nodes,
		   enum rule_id rule);

/* ---- voters.c -------------------------------------------------------------------------------- */

void judged_voters(struct world *, const struct judged *, struct voters);
/* Returns the voters of an index or slot according to SAW_VOTERS_CHANGED. */
struct voters ledger_voters(const struct world *, const struct ledger *, uint64_t index);
/* Returns the voters of the last committed change in the log that ends at `tip`. */
struct voters voters_of_log(const struct world *, const struct ledger *, ref_t tip);
/* Returns the voters that a node may use in place of those of `index`, if it has applied its log up
 * to `adopted`: the previous ones if it has not applied the change, and otherwise those of `index`.
 */
struct voters voters_lagging(const struct world *, const struct ledger *, uint64_t index,
			     uint64_t adopted);
/* Returns the voters by which the node decides now: its active configuration if the protocol
 * reports those, or else the voters of the index after the last one that it has applied. */
struct voters voters_of_node(const struct world *, const struct judged *);
/* Is `set` a quorum of voters_of_node(), or of the voters of any index up to `index`? */
bool voters_ever_held(const struct world *, const struct judged *, uint64_t index,
		      enum quorum_phase, uint64_t set);
/* Do they hold a quorum of those who decide at that index, or in that slot? */
bool ledger_is_quorum(const struct world *, const struct ledger *, uint64_t index,
		      enum quorum_phase, uint64_t set);
/* Adds to the newest fact why `set` is not a quorum: the quorum system, and nodes that would
 * complete it. Adds nothing if any majority of the members is a quorum. */
void voters_explain_shortfall(struct world *, const struct ledger *, struct voters,
			      enum quorum_phase, uint64_t set);

/* ---- commits.c ------------------------------------------------------------------------------- */

void judged_advanced(struct world *, struct judged *, uint64_t up_to, uint64_t term, bool leads);
/* Checks the commit that awaits a sync. Call it before the node's state machine uses `index`. */
void commits_check_awaited(struct world *, struct judged *, uint64_t index);
/* Returns the nodes that a leader may count as having stored the entry. */
uint64_t commits_countable_holders(const struct world *, const struct ledger *, ref_t entry);
/* Resolves DOUBT_QUORUM. */
void commits_check_unproven(struct world *, const struct judged *);
/* From `first` on, does a quorum need what it holds? If so, from `lost` to `lost_to`. */
bool committed_needs(struct world *, struct judged *, uint64_t first);
void committed_lost(struct world *, const struct judged *, uint64_t index);
/* Holds a new leader's log to what was committed in the terms before its own. */
void completeness_of(struct world *, struct judged *, uint64_t term);

static inline struct position *position_at(struct world *world, struct ledger *ledger,
					   uint64_t index)
{
	return pages_make(&world->arena, &ledger->positions, index);
}

/* ---- settled.c ------------------------------------------------------------------------------- */

/* Voters of the core, without those that rightly keep silent while the others are a quorum. */
uint64_t members_that_count(struct world *, group_id, uint64_t core);

/* The members whose states must be equal after the heal, given members_that_count(). */
uint64_t settled_replicas(struct world *, group_id, uint64_t members, uint64_t core);
/* Returns whether all `members` run and can vote; if not, fills in `unsettled`. */
bool settled_all_up(struct world *, uint64_t members, struct unsettled *);
/* Fills in `unsettled` if the replicas differ in applied index or state. */
void settled_compare(struct world *, group_id, uint64_t members, struct unsettled *);

/* ---- convergence.c --------------------------------------------------------------------------- */

enum replay { REPLAYED, NOT_KNOWN, WRAPPED };
/* Applies the command that is committed at `index` to a state machine outside any node. */
enum replay replay_command(struct world *, struct ledger *, struct audit *, uint64_t index);

/* ---- leases.c -------------------------------------------------------------------------------- */

/* Handles SAW_LEASE_HELD. */
void lease_held(struct world *, struct judged *, uint64_t term, uint64_t remaining,
		bool successors_wait);
/* Records the node's election or commit in `latest`, and checks all leases against it. */
void lease_taken_over(struct world *, struct judged *, struct takeover *latest, uint64_t term);
/* The node has committed or chosen a command in `term`. */
static inline void lease_note_decision(struct world *world, struct judged *judged, uint64_t term)
{
	struct takeover *latest = &group_ledger(world, judged->ledger)->last_decided;

	if (unlikely(term > latest->term))
		lease_taken_over(world, judged, latest, term);
}

/* ---- reads.c --------------------------------------------------------------------------------- */

/* Handles SAW_READ_SERVED: the response reflects the commands up to `index`. */
void judged_read(struct world *, struct judged *, request_id, uint64_t index);

/* ---- snapshots.c ----------------------------------------------------------------------------- */

/* Records that the node saved or restored its app at `index`. */
void snapshots_note_image(struct world *, struct judged *, uint64_t index, bool restored);
/* Handles SAW_SNAPSHOT_TAKEN and _RESTORED. `voters.from` is the index; `sessions` may be 0. */
void snapshots_check(struct world *, struct judged *, bool restored, struct voters voters,
		     uint64_t sessions);

/* ---- applied.c ------------------------------------------------------------------------------- */

/* A place in the witness is (position << READS_BITS | order among the reads after it). */
enum { READS_BITS = 20 };

/* Must this group execute the operation at most once? */
bool applied_must_execute_once(struct world *world, const struct group *group,
			       request_id operation);
void judged_applied(struct world *, process_id, uint64_t index, uint64_t digest,
		    request_id operation);
void judged_imaged(struct world *, process_id, uint64_t index);
void judged_restored(struct world *, process_id, uint64_t index);
/* Returns false if no node has saved or restored an app at `index`. */
bool applied_image_digest(const struct world *, const struct ledger *, uint64_t index,
			  uint64_t *digest);
/* Compares the snapshot first restored at `index` with the digest of a replay up to `index`. */
void judged_replayed(struct world *, const struct ledger *, uint64_t index, uint64_t digest);
void judged_queried(struct world *, process_id, request_id operation);
void judged_answered(struct world *, process_id, request_id operation, uint32_t applied,
		     uint32_t sent);
/* Places an access that a resource accepted. `request_digest` is the digest of its request ID. */
void applied_note_access(struct world *world, uint64_t request_digest, uint64_t token, bool writes);
void judged_handed_on(struct world *, request_id operation, request_id as);
void judged_heard(struct world *, process_id, request_id, uint32_t applied, uint32_t sent);
/* Has a member applied commands at index 0, outside any log? Index 0 then has many states. */
bool applied_without_index(const struct world *, const struct ledger *);
/* The current handler responds to a read with the result of entry `index` of that group's log. */
void applied_note_forwarded_read(struct world *, group_id, request_id, uint64_t index);
/* An operation's place in the order that the ledgers know; of several, the answer will tell. */
void check_place(struct world *, request_id, uint64_t place);

#endif

/* The callbacks through which the simulator notifies the workload, the faults and the checkers. */
#ifndef SIM_WORLD_OBSERVER_H
#define SIM_WORLD_OBSERVER_H

#include "sim/world/guard/crash.h"
#include "sim/world/message.h"

struct held;
struct report; /* See reports.h. */

enum floor { FLOOR_WORKLOAD, FLOOR_FAULTS, FLOOR_CHECK, FLOOR_RUN, FLOORS };

/*
 * Called in the order in which things happen. What is `observed` binds at that moment: promises
 * come when they are durable. `operation` is a request id, 0 where the command is no client's.
 */
struct observer {
	void (*observed)(struct world *, process_id, enum observation, uint64_t a, uint64_t b,
			 uint64_t c, uint64_t digest); /* c of APPENDED: ref_t of a log_record */
	/* What was APPENDED is durable now, where it still stands in the log. */
	void (*kept)(struct world *, process_id, const struct log_record *);
	/* `record` stands in this process's log now: in its own view, not yet durable. */
	void (*appended)(struct world *, process_id, struct log_record *);
	void (*truncated)(struct world *, process_id, uint64_t first_removed);
	/* What its handler truncated, and what it has appended since, are one write. Up to `same`
	 * that put back what stood there before, and no crash can take it. */
	void (*replaced)(struct world *, process_id, uint64_t same);
	/* Log indexes up to `last` are durable now. */
	void (*durable)(struct world *, process_id, uint64_t last);
	/* It crashed, or its disk failed: from `first_changed` on, its log is now what world_log
	 * says, and, after a crash, all of that is durable. */
	void (*recovered)(struct world *, process_id, uint64_t first_changed);
	void (*booted)(struct world *, process_id, enum boot);
	void (*applied)(struct world *, process_id, uint64_t index, uint64_t digest,
			request_id operation);
	/* An image was taken of its app, in its state right after `index`. */
	void (*imaged)(struct world *, process_id, uint64_t index);
	/* Its app was restored from an image of the state right after `index`. */
	void (*restored)(struct world *, process_id, uint64_t index);
	void (*queried)(struct world *, process_id, request_id operation);
	/* A client was given that answer, the first to its operation. When it was sent, in the
	 * event `sent`, its sender had applied all up to `applied`. May be NULL. */
	void (*answered)(struct world *, process_id, request_id operation, uint32_t applied,
			 uint32_t sent);
	/* A command whose head named `operation` is asked of another group `as` that request. May
	 * be NULL. */
	void (*handed_on)(struct world *, request_id operation, request_id as);
	/* Who asked another group hears an answer, the first or not: as `answered`. May be NULL. */
	void (*heard)(struct world *, process_id, request_id, uint32_t applied, uint32_t sent);
	/* Its handler has returned, and its effects are out (or died with it): called at least
	 * where world->ask_when_handled was set meanwhile. */
	void (*handled)(struct world *, process_id);
	/* A message left before `needed` was durable, on which what it promises rests; UINT64_MAX:
	 * nothing that its sender wrote ever makes it true. */
	void (*left_early)(struct world *, process_id, const struct env_message *, ticket_t needed);
	/* Returns the pending write of an earlier handler's promise that the message reveals, or 0.
	 * It sees each message of a user's protocol whose type has `promises`. May be NULL. */
	ticket_t (*revealed_write)(struct world *, process_id, const struct env_message *);
	/* A promise was never `observed`: its write has failed, or the process has just stopped. */
	void (*withdrawn)(struct world *, process_id, enum observation, uint64_t a, uint64_t b);
	/* The write `failed` and all later ones have failed, and the node stays up. May be NULL. */
	void (*write_failed)(struct world *, process_id, ticket_t failed);
	/* A crash has cancelled a promise that counts towards quorums, but has kept a write of its
	 * handler. May be NULL. */
	void (*survived)(struct world *, process_id, const struct held *promise);
	/* A promise is said, before it is `observed`, and its process has no write under way: what
	 * it rests on must be on the disk already. */
	void (*unwritten)(struct world *, process_id, enum observation, uint64_t a, uint64_t b);
	/* A message of its handler has a FIELD_TERM above any term that it has entered. */
	void (*term_ahead)(struct world *, process_id, const struct env_message *, uint64_t term);
	/* Its handler changed static data: the variable's name, or NULL. It is as before again. */
	void (*hid)(struct world *, process_id, const char *variable);
	/* A callback crashed, hung or broke the contract. `what` describes this for people. The
	 * process is NO_PROCESS if an app was called on behalf of none. */
	void (*failed)(struct world *, process_id, const char *what, const struct protocol_crash *);
	/* Its messages or timers beget more of themselves without end: `what` there is too much of,
	 * in words. */
	void (*stormed)(struct world *, process_id, const char *what);
	/* The node has changed the metadata or a fragment of a closed block. May be NULL. */
	void (*block_changed)(struct world *, process_id, const struct stored_block *);
	/* A response leaves a node whose protocol declares `ack_copies`. May be NULL. */
	void (*replied)(struct world *, process_id, request_id);
	/* An event of env_report() takes effect. The callee owns the report. May be NULL. */
	void (*reported)(struct world *, struct report *);
	/* No handler is running. Called after each event if world->checks_between_events is set. */
	void (*between_events)(struct world *);
	/* The app has executed a command without a log index, in env_apply() or env_query().
	 * `command` excludes the head. Rejected transactions are omitted. May be NULL. */
	void (*executed)(struct world *, process_id, request_id operation, const void *command,
			 size_t size, bool is_query);
	/* The node is about to lose its memory, between two handlers. May be NULL. */
	void (*stopping)(struct world *, process_id);
	/* Returns true if this promise needs none of the node's pending writes. May be NULL. It is
	 * not called in an exploration, whose steps must not depend on the observer. */
	bool (*is_settled)(struct world *, process_id, enum observation, uint64_t a, uint64_t b,
			   uint64_t c);
	/* The write of env_log_discard() goes to the disk. The handler's writes up to its next sync
	 * are still pending, and their atomic groups are final. May be NULL. */
	void (*discarded)(struct world *, process_id, ticket_t write);
};

/* The events on a node that can trigger a fault. The comments give the meaning of `type`. */
enum activity {
	ACTIVITY_SENT,     /* message_sort() */
	ACTIVITY_RECEIVED, /* message_sort() */
	ACTIVITY_TIMER,    /* The index into `timers`. */
	ACTIVITY_OBSERVED, /* enum observation */
	ACTIVITY_REACHED,  /* The index into `sometimes`. */
	ACTIVITY_BUGGIFY,  /* The index into `buggify`. */
	ACTIVITY_WROTE,    /* enum trace_write_kind */
	ACTIVITY_RESTART,  /* 0 */
	ACTIVITIES
};

struct above {
	const struct observer *observer; /* NULL: nobody judges */
	/* What was scheduled is due. Whether it changed the world: such pops count as events. */
	bool (*due[FLOORS])(struct world *, uint32_t argument);
	/* An answer, redirect or refusal has reached its client. */
	void (*answered)(struct world *, unsigned client, const struct env_message *);
	/* A process has ended itself: somebody is to start it again. May be NULL. */
	void (*exited)(struct world *, process_id);
	/* A handler has crashed without harm to the simulator. Returns true if the node restarts
	 * instead of failing the run. The arguments are those of `failed` in struct observer. */
	bool (*survives)(struct world *, process_id, const char *what,
			 const struct protocol_crash *);
	/* A process has crashed, booted, paused or resumed, or a link was cut or mended. */
	void (*changed)(struct world *, process_id);
	/* A node has become leader: see groups/leaders.c. May be NULL. */
	void (*elected)(struct world *, process_id);
	/* Called only if world->reports_activity is set, possibly within a handler. */
	void (*activity)(struct world *, process_id, enum activity, unsigned type);
	/* Under the same condition: a message is on its way to the node, and is due at `arrival`.
	 */
	void (*approaching)(struct world *, process_id, unsigned sort, nanoseconds arrival);
	/* Under the same condition: SAW_TXN_BEGUN, SAW_TXN_VOTED or SAW_TXN_DECIDED, with its first
	 * two arguments. May be NULL. */
	void (*transaction)(struct world *, process_id, enum observation, uint64_t, uint64_t);
};

#endif

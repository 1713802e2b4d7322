/*
 * Replicated timers, for a protocol that is layered on a log.
 *
 * Replicas must not act on their own clocks, or their states would diverge. So applied commands
 * set and cancel the timers, and every replica counts down on its own clock. At the deadline, the
 * base group's leader proposes an expiry command that names the log index of the latest set. The
 * expiry counts only if log_timer_is_current() holds when it is applied, so all replicas agree, and
 * a late expiry cannot undo a newer set.
 *
 * A new leader proposes a takeover command, which outdates all expiries that were proposed before
 * it. An old leader's expiry still counts if it precedes the takeover in the log. So a leader that
 * has applied nothing for half of a timer's duration first tests the log with a takeover. If that
 * takes another half of the duration, the log was unavailable, and the timer restarts once.
 *
 * A timer never fires earlier than its duration after the set was first applied, as measured by
 * some replica's clock. It can fire much later, because a new leader restarts all timers.
 */
#ifndef PROTOCOLS_COMMON_LOG_TIMERS_H
#define PROTOCOLS_COMMON_LOG_TIMERS_H

#include "protocols/common/pace.h"

/* Planted bugs. */
enum log_timers_bug {
	LOG_TIMERS_CORRECT,
	LOG_TIMERS_NO_DEMOTION, /* A deposed leader keeps its deadlines, and acts on them. */
	LOG_TIMERS_NO_TAKEOVER, /* A new leader ignores the timers that it inherits. */
};

struct log_timers {
	/* The protocol sets these at boot. */
	unsigned timer;           /* Its timer type, whose handler calls log_timers_fire(). */
	const nanoseconds *retry; /* The range of the wait before an expiry is proposed again. */
	/* Proposes a command that carries `id` and `index`. */
	void (*propose_expiry)(struct env *env, uint64_t id, uint64_t index);
	/* Proposes a command whose application calls log_timers_take_over(). */
	void (*propose_takeover)(struct env *env);
	enum log_timers_bug bug;

	struct log_timer *list;
	uint32_t count, capacity;
	bool leads;
	struct pace pace;
	struct asking takeover; /* Zeroed unless a takeover is in progress. */
	nanoseconds last_applied;
};

/* Call it for each command in the `applied` handler. */
void log_timers_note_applied(struct env *env, struct log_timers *timers);
/* Call it in the `applied` handler, before the functions below. Calls from other handlers detect a
 * leader change sooner. Returns true if this node has just become the leader and has restarted some
 * timers. */
bool log_timers_note_leader(struct env *env, struct log_timers *timers);
/* Asserts that a new leader, and no other node, has restarted its timers and proposed a takeover.
 * `led` is `leads` before log_timers_note_leader(), and `restarted` is its result. */
void log_timers_assert_takeover(struct env *env, const struct log_timers *timers, bool led,
				bool restarted);
/* Outdates the expiries proposed so far. Call it while applying the takeover at `index`. */
void log_timers_take_over(struct env *env, struct log_timers *timers, uint64_t index);
/* Starts or restarts timer `id`, which must be below UINT64_MAX. Call it while applying the command
 * at `index`. */
void log_timer_set(struct env *env, struct log_timers *timers, uint64_t id, uint64_t index,
		   nanoseconds duration);
/* Removes the timer, if it exists. Call it while applying a command, such as the expiry. */
void log_timer_cancel(struct env *env, struct log_timers *timers, uint64_t id);
/* Returns true if timer `id` exists and was last set or taken over at `index`. */
bool log_timer_is_current(const struct log_timers *timers, uint64_t id, uint64_t index);
/* The handler of the protocol's timer. */
void log_timers_fire(struct env *env, struct log_timers *timers, uint64_t id);

/* Writes the replicated state, and returns its size. `bytes` may be NULL. */
size_t log_timers_image(const struct log_timers *timers, void *bytes);
/* Replaces all timers by those of an image, and restarts them. Returns the image's size. */
size_t log_timers_restore(struct env *env, struct log_timers *timers, const void *bytes);

#endif

/*
 * CheckQuorum for Raft and Multi-Paxos: a leader steps down if it cannot commit (Ongaro's thesis,
 * 6.2). Its heartbeats would otherwise keep the followers from electing another.
 *
 * The leader makes two checks, because a slow disk must not look like a lost connection:
 *
 * - It must hear from a quorum within `check_quorum_period`. Acknowledgements wait for an fsync, so
 *   a follower with a busy disk also sends KeepAlive messages. They acknowledge nothing.
 * - The disks of a quorum must complete writes within a longer period. KeepAlive does not count.
 */
#ifndef PROTOCOLS_COMMON_CHECK_QUORUM_H
#define PROTOCOLS_COMMON_CHECK_QUORUM_H

#include "sim/ordeal.h"

/* The values of the option `check_quorum_period`. Value n means 2^n maximum election timeouts. */
enum check_quorum_period { CHECK_QUORUM_1X, CHECK_QUORUM_2X, CHECK_QUORUM_4X, CHECK_QUORUM_8X };

/* The option's row, for an options struct with the member `int64_t check_quorum_period`. */
#define CHECK_QUORUM_PERIOD_OPTION(type)                                                           \
	{                                                                                          \
		.name = "check_quorum_period", .kind = OPT_CHOICE, .fallback = "1x",               \
		.offset = offsetof(type, check_quorum_period),                                     \
		.choices = (const char *const[]){"1x", "2x", "4x", "8x", NULL},                    \
		.help = "time without a response from a quorum after which CheckQuorum makes the " \
			"leader step down, as a multiple of the maximum election_timeout"          \
	}

/* Returns the period of the check of the disks: four election timeouts, or `period` if longer. */
static inline nanoseconds check_quorum_disk_period(nanoseconds election_timeout, int64_t period)
{
	return election_timeout << (period > CHECK_QUORUM_4X ? period : CHECK_QUORUM_4X);
}

/* Returns the timeout to declare as `patience`. The liveness checkers allow enough of them for
 * checks that take four each. */
static inline nanoseconds check_quorum_patience(nanoseconds election_timeout, int64_t period)
{
	return check_quorum_disk_period(election_timeout, period) >> CHECK_QUORUM_4X;
}

/* ---- The leader ------------------------------------------------------------------------------ */

/* A new leader zeroes it. */
struct quorum_contact {
	uint64_t heard;      /* The set of followers that have responded since the last quorum. */
	nanoseconds silence; /* The sum of the heartbeat intervals since then. */
};

/* Call it at each heartbeat. `is_quorum` says whether `heard` and the leader form a quorum. Returns
 * true if the leader must step down. It counts heartbeats and reads no clock, so that a leader does
 * not blame the followers for its own pause. */
static inline bool quorum_contact_lost(struct quorum_contact *contact, bool is_quorum,
				       nanoseconds heartbeat, nanoseconds election_timeout,
				       int64_t period)
{
	if (is_quorum)
		*contact = (struct quorum_contact){0};
	else
		contact->silence += heartbeat;
	return contact->silence >= election_timeout << period;
}

/* ---- A follower ------------------------------------------------------------------------------ */

struct keep_alive_state {
	ticket_t durable; /* No write up to this one is in progress. The protocol updates it. */
	ticket_t awaited; /* The response to the previous heartbeat waits for this write. */
};

/* Call it at each heartbeat, after the handler's writes. Returns true if the response to the
 * previous one still waits for the disk. A disk that is faster than that causes no KeepAlive. */
static inline bool keep_alive_is_due(const struct env *env, struct keep_alive_state *state)
{
	const bool is_due = state->awaited > state->durable;

	state->awaited = env_log_ticket(env);
	return is_due;
}

#endif

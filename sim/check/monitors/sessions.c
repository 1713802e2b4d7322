/*
 * The lease-expiry and ephemeral-keys checkers. settled.c reports sessions that never end.
 *
 * Every replica reports each event, and reports it again after a restart. The first report for a
 * log index defines the true time of the event. A renewal at index 0 bypasses the log, so it is
 * reported once.
 */
#include "sim/check/monitor.h"

#include <inttypes.h>

struct session_history {
	uint64_t renewed_index, ended_index; /* 0 if there is none. */
	uint64_t ttl;
	bool has_renewal;
	struct fact renewed, ended;
};

struct sessions {
	struct ref_map of_group[GROUPS_MAX]; /* struct session_history, by session. */
	uint64_t expired; /* Sessions that expired in groups that can show their open sessions. */
};

static struct session_history *session_of(struct world *world, struct sessions *sessions,
					  process_id server, uint64_t id)
{
	struct ref_map *map = &sessions->of_group[world_process(world, server)->group];

	return monitor_record(world, map, id, sizeof(struct session_history));
}

static void session_renewed(struct world *world, void *state, const struct monitor_event *event)
{
	struct sessions *sessions = state;
	process_id server = event->node;
	uint64_t id = event->a, index = event->b, ttl = event->c;
	struct session_history *session = session_of(world, sessions, server, id);

	if (session->ended_index && index > session->ended_index) {
		check_fact(world, &session->ended, "ended session %" PRIu64 " at index %" PRIu64,
			   id, session->ended_index);
		check_fact_now(world, server, "renewed it at index %" PRIu64, index);
		check_report(world, RULE_SESSION_RESURRECTED, server,
			     "a session must not be renewed after it has ended");
	}
	if (session->ended_index || (index && index <= session->renewed_index))
		return;
	if (index)
		session->renewed_index = index;
	session->ttl = ttl;
	session->has_renewal = true;
	session->renewed = fact_now(world, server);
}

/* settled.c can find a remaining session only through the inspector. */
static void note_expiry(struct world *world, struct sessions *sessions, process_id server)
{
	if (find_inspector(world_protocol(world, server), "open_sessions"))
		sessions->expired++;
	else
		check_skipped(world, JUDGE_SESSION_CLEANUP,
			      "the protocol has no inspector named open_sessions");
}

static void session_ended(struct world *world, void *state, const struct monitor_event *event)
{
	struct sessions *sessions = state;
	process_id server = event->node;
	uint64_t id = event->a, index = event->b;
	bool expired = event->c != 0;
	struct session_history *session = session_of(world, sessions, server, id);
	uint64_t elapsed = (uint64_t)(world->now - session->renewed.time);

	if (session->ended_index || index < session->renewed_index)
		return;
	session->ended_index = index;
	session->ended = fact_now(world, server);
	if (!expired || !session->has_renewal)
		return;
	check_count(world, JUDGE_LEASE_EXPIRY, 1);
	note_expiry(world, sessions, server);
	if (elapsed >= session->ttl)
		return;
	check_fact(world, &session->renewed, "renewed session %" PRIu64 " for %" PRIu64 " ms", id,
		   session->ttl / 1000000);
	check_fact_now(world, server, "expired it at index %" PRIu64 ", %" PRIu64 " us early",
		       index, (session->ttl - elapsed - 1) / 1000 + 1);
	check_report(world, RULE_SESSION_EXPIRED_EARLY, server,
		     "a session must not expire within its TTL after a renewal");
}

static void session_key_read(struct world *world, void *state, const struct monitor_event *event)
{
	struct sessions *sessions = state;
	process_id server = event->node;
	uint64_t id = event->a, index = event->b, key = event->c;
	const struct session_history *session = session_of(world, sessions, server, id);

	check_count(world, JUDGE_EPHEMERAL_KEYS, 1);
	if (!session->ended_index || index < session->ended_index)
		return;
	check_fact(world, &session->ended, "ended session %" PRIu64 " at index %" PRIu64, id,
		   session->ended_index);
	check_fact_now(world, server, "returned key %" PRIu64 " of that session at index %" PRIu64,
		       key, index);
	check_report(world, RULE_KEY_OUTLIVES_SESSION, server,
		     "an ephemeral key must not exist after its session has ended");
}

/* A settled cluster has no open session. */
static void count_cleanups(struct world *world, void *state, const struct monitor_event *event)
{
	const struct sessions *sessions = state;

	(void)event;
	check_count(world, JUDGE_SESSION_CLEANUP, sessions->expired);
}

static const struct monitor_handler handlers[] = {
	{ON_SETTLED, count_cleanups},
	{SAW_SESSION_RENEWED, session_renewed},
	{SAW_SESSION_ENDED, session_ended},
	{SAW_SESSION_KEY_READ, session_key_read},
	{0},
};

const struct monitor sessions_monitor = {.state_size = sizeof(struct sessions),
					 .handlers = handlers};

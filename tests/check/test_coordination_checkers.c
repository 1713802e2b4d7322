/* The checkers of locks, sessions and watches. n1 and n2 are clients, and n3 is the resource. */
#include "protocols/registry.h"
#include "sim/check/ledger.h"
#include "sim/world/guard/contract.h"
#include "tests/check/court.h"
#include "tests/tests.h"

enum { LOCK = 7, SESSION = 9, FIRST = 10, LAST = 19, OTHER_KEY = 20 };

static struct world *open_world(void)
{
	static const unsigned observes[] = {SAW_TOKEN_REQUESTED, SAW_KEY_CHANGED,
					    OBSERVATION_COUNT};
	static struct protocol protocol;
	struct world *world = court_open(3);

	protocol = *world->groups[0].protocol;
	protocol.observes = observes;
	world->groups[0].protocol = &protocol;
	for (process_id id = N1; id <= N3; id++)
		world_process(world, id)->protocol = &protocol;
	return world;
}

static void pass(struct world *world, nanoseconds time)
{
	const char *limit;

	world_run(world, world->now + time, &limit);
}

static void acquire(struct world *world, process_id client, uint64_t token, uint64_t remaining)
{
	court_says(world, client, SAW_TOKEN_REQUESTED, LOCK, 0, 0);
	court_says(world, client, SAW_TOKEN_HELD, LOCK, token, remaining);
}

static struct world *with_holder(void)
{
	struct world *world = open_world();

	acquire(world, N1, 5, SECOND);
	return world;
}

static void valid_leases_must_not_overlap(void)
{
	struct world *world = with_holder();

	pass(world, SECOND - 1);
	acquire(world, N2, 6, SECOND);
	court_expect(world, RULE_LOCK_LEASES_OVERLAP, N2);
	world = with_holder();
	world_clock_drift(world, N1, -100000);
	pass(world, SECOND);
	acquire(world, N2, 6, SECOND);
	court_expect(world, RULE_LOCK_LEASES_OVERLAP, N2);
	world = with_holder();
	pass(world, SECOND / 2);
	court_says(world, N1, SAW_TOKEN_HELD, LOCK, 5, SECOND);
	pass(world, SECOND / 2);
	acquire(world, N2, 6, SECOND);
	court_expect(world, RULE_LOCK_LEASES_OVERLAP, N2);
}

static void expiry_release_and_crash_end_a_lease(void)
{
	struct world *world = with_holder();

	pass(world, SECOND);
	acquire(world, N2, 6, SECOND);
	court_says(world, N2, SAW_TOKEN_RELEASED, LOCK, 6, 0);
	acquire(world, N1, 7, 100 * (uint64_t)SECOND);
	court_restarts(world, N1);
	acquire(world, N2, 8, SECOND);
	court_says(world, N1, SAW_TOKEN_HELD, LOCK + 1, 8, SECOND);
	court_acquits(world, JUDGE_MUTUAL_EXCLUSION);
}

static void tokens_increase_unless_acquisitions_are_concurrent(void)
{
	struct world *world = with_holder();

	acquire(world, N2, 4, 0);
	court_expect(world, RULE_TOKEN_DECREASED, N2);
	world = with_holder();
	acquire(world, N1, 5, 0);
	court_expect(world, RULE_TOKEN_REUSED, N1);
	/* n2 learns late of a lock that it has already lost. */
	world = open_world();
	court_says(world, N2, SAW_TOKEN_REQUESTED, LOCK, 0, 0);
	acquire(world, N1, 5, SECOND);
	court_says(world, N2, SAW_TOKEN_HELD, LOCK, 4, 0);
	court_acquits(world, JUDGE_TOKEN_ORDER);
}

static void token_held_alone_is_refused(void)
{
	struct protocol alone = *protocol_named("lock");
	char why[CONTRACT_WHY_MAX] = "";

	CU_ASSERT(contract_kept(&alone, why));
	alone.observes = (const unsigned[]){SAW_TOKEN_HELD, OBSERVATION_COUNT};
	CU_ASSERT_FALSE(contract_kept(&alone, why));
	CONTAINS(why, "SAW_TOKEN_REQUESTED");
}

static void expect_uses(const char *tokens, enum rule_id rule)
{
	struct world *world = open_world();

	for (; *tokens; tokens++)
		court_says(world, N3, SAW_TOKEN_USED, LOCK, (uint64_t)(*tokens - '0'), 1);
	court_expect(world, rule, N3);
}

static void the_resource_serves_one_token_after_another(void)
{
	expect_uses("11344", RULE_NONE);
	expect_uses("121", RULE_ACCESSES_INTERLEAVE);
	expect_uses("1322", RULE_STALE_TOKEN_ACCEPTED);
}

static struct world *with_session(void)
{
	struct world *world = open_world();

	court_says(world, N1, SAW_SESSION_RENEWED, SESSION, 1, SECOND);
	pass(world, SECOND / 2);
	court_says(world, N1, SAW_SESSION_RENEWED, SESSION, 2, SECOND);
	return world;
}

static void a_session_lasts_its_ttl_from_the_first_report(void)
{
	struct world *world = with_session();

	pass(world, SECOND - 1);
	court_says(world, N2, SAW_SESSION_ENDED, SESSION, 3, 1);
	court_expect(world, RULE_SESSION_EXPIRED_EARLY, N2);
	/* A replica that catches up reports everything at once. */
	world = with_session();
	pass(world, SECOND);
	court_says(world, N2, SAW_SESSION_RENEWED, SESSION, 1, SECOND);
	court_says(world, N2, SAW_SESSION_RENEWED, SESSION, 2, SECOND);
	court_says(world, N2, SAW_SESSION_ENDED, SESSION, 3, 1);
	court_acquits(world, JUDGE_LEASE_EXPIRY);
	world = with_session();
	court_says(world, N1, SAW_SESSION_ENDED, SESSION, 3, 0);
	court_expect_skipped(world, JUDGE_LEASE_EXPIRY);
}

static void a_renewal_outside_the_log_counts(void)
{
	for (nanoseconds early = 0; early <= 1; early++) {
		struct world *world = with_session();

		pass(world, SECOND / 2);
		court_says(world, N1, SAW_SESSION_RENEWED, SESSION, 0, SECOND);
		pass(world, SECOND - early);
		court_says(world, N2, SAW_SESSION_RENEWED, SESSION, 2, SECOND);
		court_says(world, N1, SAW_SESSION_ENDED, SESSION, 3, 1);
		court_expect(world, early ? RULE_SESSION_EXPIRED_EARLY : RULE_NONE, N1);
	}
}

static void an_ended_session_is_not_renewed(void)
{
	for (uint64_t index = 2; index <= 4; index += 2) {
		struct world *world = with_session();

		court_says(world, N1, SAW_SESSION_ENDED, SESSION, 3, 0);
		court_says(world, N2, SAW_SESSION_RENEWED, SESSION, index, SECOND);
		court_expect(world, index == 4 ? RULE_SESSION_RESURRECTED : RULE_NONE, N2);
	}
}

static void cleanup_needs_the_inspector(void)
{
	struct world *world = with_session();

	pass(world, SECOND);
	court_says(world, N1, SAW_SESSION_ENDED, SESSION, 3, 1);
	CONTAINS(check_unexercised_reason(world, JUDGE_SESSION_CLEANUP), "open_sessions");
	court_expect_skipped(world, JUDGE_SESSION_CLEANUP);
}

static void only_a_stale_read_may_return_a_key_of_an_ended_session(void)
{
	for (uint64_t index = 2; index <= 3; index++) {
		struct world *world = with_session();

		court_says(world, N1, SAW_SESSION_ENDED, SESSION, 3, 0);
		court_says(world, N2, SAW_SESSION_KEY_READ, SESSION, index, FIRST);
		court_expect(world, index == 3 ? RULE_KEY_OUTLIVES_SESSION : RULE_NONE, N2);
	}
}

/* Revisions 1, 2 and 4 change watched keys, and revision 4 changes two. The watch starts after 1.
 */
static struct world *with_watch(void)
{
	struct world *world = open_world();

	for (process_id server = N2; server <= N3; server++) {
		court_says(world, server, SAW_KEY_CHANGED, FIRST, 1, 0);
		court_says(world, server, SAW_KEY_CHANGED, LAST, 2, 0);
		court_says(world, server, SAW_KEY_CHANGED, OTHER_KEY, 3, 0);
		struct env *env = court_begins(world, server);

		env_observe(env, SAW_KEY_CHANGED, FIRST, 4, 0, NULL, 0);
		env_observe(env, SAW_KEY_CHANGED, LAST, 4, 0, NULL, 0);
		court_ends(world, server);
		pass(world, SECOND);
		court_restarts(world, server);
	}
	court_says(world, N1, SAW_WATCH_STARTED, FIRST, LAST, 1);
	return world;
}

static void a_watch_skips_only_other_keys(void)
{
	struct world *world = with_watch();

	court_says(world, N1, SAW_WATCH_DELIVERED, FIRST, 2, LAST);
	court_says(world, N1, SAW_WATCH_PROGRESS, FIRST, 3, 0);
	court_says(world, N1, SAW_WATCH_DELIVERED, FIRST, 4, FIRST);
	court_says(world, N1, SAW_WATCH_DELIVERED, FIRST, 4, LAST);
	court_says(world, N1, SAW_WATCH_PROGRESS, FIRST, 4, 0);
	court_acquits(world, JUDGE_WATCH_ORDER);
	world = with_watch();
	court_says(world, N1, SAW_WATCH_DELIVERED, FIRST, 4, FIRST);
	court_expect(world, RULE_WATCH_GAP, N1);
	world = with_watch();
	court_says(world, N1, SAW_WATCH_PROGRESS, FIRST, 2, 0);
	court_expect(world, RULE_WATCH_GAP, N1);
}

static void a_watch_may_start_at_a_future_revision(void)
{
	for (uint64_t revision = 11; revision <= 12; revision++) {
		struct world *world = with_watch();

		court_says(world, N1, SAW_WATCH_STARTED, FIRST, LAST, 10);
		for (uint64_t changed = 5; changed <= 12; changed++)
			court_says(world, N2, SAW_KEY_CHANGED, FIRST, changed, 0);
		court_says(world, N1, SAW_WATCH_DELIVERED, FIRST, revision, FIRST);
		court_expect(world, revision == 11 ? RULE_NONE : RULE_WATCH_GAP, N1);
	}
}

static void a_watch_neither_repeats_nor_invents(void)
{
	struct world *world = with_watch();

	court_says(world, N1, SAW_WATCH_DELIVERED, FIRST, 2, LAST);
	court_says(world, N1, SAW_WATCH_DELIVERED, FIRST, 2, LAST);
	court_expect(world, RULE_WATCH_OUT_OF_ORDER, N1);
	world = with_watch();
	court_says(world, N1, SAW_WATCH_DELIVERED, FIRST, 2, FIRST);
	court_expect(world, RULE_WATCH_WRONG_EVENT, N1);
	world = with_watch();
	env_observe(court_begins(world, N1), SAW_WATCH_DELIVERED, FIRST, 2, LAST, "x", 1);
	court_ends(world, N1);
	court_expect(world, RULE_WATCH_WRONG_EVENT, N1);
}

CU_TestInfo coordination_checkers_tests[] = {
	{"valid leases of a lock must not overlap", valid_leases_must_not_overlap},
	{"an expiry, a release and a crash each end a lease", expiry_release_and_crash_end_a_lease},
	{"tokens increase, unless the acquisitions are concurrent",
	 tokens_increase_unless_acquisitions_are_concurrent},
	{"SAW_TOKEN_HELD alone is refused", token_held_alone_is_refused},
	{"the resource serves one token after another",
	 the_resource_serves_one_token_after_another},
	{"a session lasts its TTL from the first report of its renewal",
	 a_session_lasts_its_ttl_from_the_first_report},
	{"a renewal outside the log restarts the TTL", a_renewal_outside_the_log_counts},
	{"an ended session is not renewed", an_ended_session_is_not_renewed},
	{"session-cleanup is not exercised without its inspector", cleanup_needs_the_inspector},
	{"only a stale read may return a key of an ended session",
	 only_a_stale_read_may_return_a_key_of_an_ended_session},
	{"a watch skips only the changes of other keys", a_watch_skips_only_other_keys},
	{"a watch may start at a future revision", a_watch_may_start_at_a_future_revision},
	{"a watch neither repeats nor invents a change", a_watch_neither_repeats_nor_invents},
	CU_TEST_INFO_NULL,
};

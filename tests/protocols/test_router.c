/* router: a group that asks others as a client does, driven by hand. */
#include "tests/protocols/cluster.h"

#include "protocols/raft/raft.h"

static const nanoseconds retry[2] = {50 * MS, 50 * MS};

static void add_group(struct setup *setup, const char *protocol, const void *options,
		      unsigned members)
{
	struct group_setup *group = &setup->groups[setup->group_count++];

	*group = setup->groups[0];
	group->protocol = protocol_named(protocol);
	group->options = options;
	group->members = members;
	group->asks = 0;
}

/* What is there already is the first group; and a router asks all of them. */
static void add_router(struct setup *setup)
{
	add_group(setup, "router", retry, 1);
	setup->groups[setup->group_count - 1].asks = ((uint64_t)1 << (setup->group_count - 1)) - 1;
}

static void of_two(struct setup *setup)
{
	add_group(setup, "single", NULL, 1);
	add_router(setup);
}

static bool answered(const struct cluster *at, request_id id)
{
	const struct answer *told = cluster_told(at, id);

	return told && told->kind == MESSAGE_ANSWER;
}

/* Nobody can tell what became of it. */
static bool left_unknown(const struct cluster *at, request_id id)
{
	const struct answer *told = cluster_told(at, id);

	return told && told->kind == MESSAGE_REFUSAL && told->whom == SESSION_OVER;
}

static uint64_t log_of(const struct cluster *at, process_id who)
{
	return world_process(at->world, who)->disk.log_last;
}

/* ---- Whom it asks ---------------------------------------------------------------------------- */

static void each_key_is_with_one_group(void)
{
	struct cluster *at = cluster_open_with("single", 1, of_two);
	request_id even, odd, read;

	cluster_run(at, 10 * MS);
	even = cluster_ask(at, 2, WRITE, 4, 7);
	odd = cluster_ask(at, 2, WRITE, 5, 8);
	cluster_run(at, 10 * MS);
	CU_ASSERT(answered(at, even) && answered(at, odd));
	EQUAL(log_of(at, 0), 1);
	EQUAL(log_of(at, 1), 1);
	read = cluster_ask(at, 2, READ, 5, 0);
	cluster_run(at, 10 * MS);
	CU_ASSERT_FATAL(answered(at, read));
	EQUAL(cluster_told(at, read)->told.result, 8);
	EQUAL(cluster_see(at, 2, "waiting"), 0);
}

/* Three members of Raft, n1 to n3; the router is n4. */
static struct cluster *open_on_raft(process_id *leader)
{
	struct cluster *at = cluster_open_with("raft", 3, add_router);

	for (int i = 0; i < 500 && world_leader(at->world, 0) == NO_PROCESS; i++)
		cluster_run(at, 10 * MS);
	cluster_run(at, 100 * MS);
	*leader = world_leader(at->world, 0);
	return at;
}

static void it_finds_the_leader_and_comes_back_to_it(void)
{
	process_id leader;
	struct cluster *at = open_on_raft(&leader);
	request_id first = cluster_ask(at, 3, WRITE, 1, 5);

	cluster_run(at, 60 * MS);
	CU_ASSERT(answered(at, first));
	uint64_t sent = at->world->counters.sent;
	request_id second = cluster_ask(at, 3, WRITE, 1, 6);

	cluster_run(at, 10 * MS);
	CU_ASSERT(answered(at, second));
	/* Two requests and two answers; an entry for each follower, a heartbeat perhaps, and what
	 * they say to these. */
	CU_ASSERT(at->world->counters.sent - sent <= 4 + 4 + 4);
}

/* ---- Silence --------------------------------------------------------------------------------- */

static void what_it_asks_again_happens_once(void)
{
	for (unsigned buggy = 0; buggy < 2; buggy++) {
		process_id leader;
		struct cluster *at = open_on_raft(&leader);

		if (buggy)
			cluster_bug(at, "asks-outside-sessions");
		world_crash_now(at->world, 3); /* for the bug to be there as it boots */
		world_restart(at->world, 3);
		request_id opens = cluster_ask(at, 3, WRITE, 1, 5);

		cluster_run(at, 100 * MS);
		CU_ASSERT(answered(at, opens));
		world_cut(at->world, leader, 3); /* it hears no answer */
		request_id lost = cluster_ask(at, 3, WRITE, 1, 6);

		cluster_run(at, 20 * MS);
		request_id later = cluster_ask(at, leader, WRITE, 1, 9);

		cluster_run(at, 20 * MS);
		CU_ASSERT(answered(at, later));
		world_mend(at->world, leader, 3);
		cluster_run(at, 500 * MS);
		CU_ASSERT(answered(at, lost));
		CU_ASSERT(at->world->sometimes[1] & 1); /* it has asked again */
		request_id read = cluster_ask(at, leader, READ, 1, 0);

		cluster_run(at, 20 * MS);
		CU_ASSERT_FATAL(answered(at, read));
		EQUAL(cluster_told(at, read)->told.result, buggy ? 6 : 9);
	}
}

static void what_could_happen_twice_it_asks_once(void)
{
	struct cluster *at = cluster_open_with("single", 1, add_router);

	cluster_run(at, 10 * MS);
	world_cut(at->world, 0, 1);
	request_id lost = cluster_ask(at, 1, WRITE, 1, 5);
	request_id read = cluster_ask(at, 1, READ, 1, 0);

	cluster_run(at, 1000 * MS);
	world_mend(at->world, 0, 1);
	cluster_run(at, 1000 * MS);
	CU_ASSERT(answered(at, read));
	CU_ASSERT(cluster_told(at, lost) == NULL);
	EQUAL(log_of(at, 0), 1);
	EQUAL(cluster_see(at, 1, "waiting"), 1);
	cluster_run(at, 3000 * MS);
	EQUAL(cluster_see(at, 1, "waiting"), 0);
	CU_ASSERT(left_unknown(at, lost));
}

static void connected(struct setup *setup)
{
	of_two(setup);
	setup->connections = true;
}

static void a_broken_connection_is_noticed_at_once(void)
{
	struct cluster *at = cluster_open_with("single", 1, connected);

	cluster_run(at, 10 * MS);
	world_disk_slower(at->world, 0, 100 * 1000);
	cluster_ask(at, 2, WRITE, 4, 7);
	cluster_run(at, 5 * MS);
	EQUAL(cluster_see(at, 2, "waiting"), 1);
	world_crash_now(at->world, 0);
	cluster_run(at, 5 * MS);
	EQUAL(cluster_see(at, 2, "waiting"), 0);
}

/* ---- Whoever is asked, and his manners ----------------------------------------------------------
 */

enum manners { ANSWERS, IS_SILENT, SAYS_NOT_NOW, SENDS_ASTRAY, REFUSES };
static enum manners manners[PROCESSES_MAX];
static unsigned asked[PROCESSES_MAX]; /* how often */

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)env, (void)state, (void)boot;
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	process_id self = env_self(env);
	const void *answer;
	size_t size;

	(void)state;
	asked[self]++;
	switch (manners[self]) {
	case ANSWERS:
		answer = env_apply(env, 0, request->command, request->size, &size);
		env_reply(env, request->id, answer, size);
		break;
	case IS_SILENT: break;
	case SAYS_NOT_NOW: env_redirect(env, request->id, self); break;
	case SENDS_ASTRAY: env_redirect(env, request->id, NO_PROCESS); break;
	case REFUSES: env_refuse(env, request->id); break;
	}
}

static struct protocol host = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "host",
	.boot = on_boot,
	.request = on_request,
	.messages = (const struct message_type[]){{0}},
	.timers = (const struct timer_type[]){{0}},
	.inspectors = (const struct inspector[]){{0}},
};

static void of_hosts(struct setup *setup)
{
	setup->groups[0].protocol = &host;
	add_router(setup);
}

static void of_two_hosts(struct setup *setup)
{
	setup->groups[0].protocol = &host;
	setup->groups[setup->group_count++] = setup->groups[0];
	add_router(setup);
}

static void of_connected_hosts(struct setup *setup)
{
	of_hosts(setup);
	setup->connections = true;
}

static struct cluster *open_on_hosts(unsigned members, enum asked_again again,
				     void (*change)(struct setup *))
{
	host.asked_again = (uint8_t)again;
	memset(asked, 0, sizeof(asked));
	memset(manners, 0, sizeof(manners));
	return cluster_open_with("single", members, change);
}

static void behave(enum manners all)
{
	for (unsigned i = 0; i < PROCESSES_MAX; i++)
		manners[i] = all;
}

/* Its write is lost, but not those that come later. */
static void who_was_silent_is_not_asked_next(void)
{
	struct cluster *at = open_on_hosts(3, HAPPENS_TWICE, of_hosts);
	request_id first = cluster_ask(at, 3, WRITE, 1, 5);

	cluster_run(at, 10 * MS);
	CU_ASSERT(answered(at, first));
	for (unsigned i = 0; i < 3; i++)
		manners[i] = asked[i] ? IS_SILENT : ANSWERS;
	request_id lost = cluster_ask(at, 3, WRITE, 1, 6);

	cluster_run(at, 4000 * MS);
	CU_ASSERT(left_unknown(at, lost));
	for (unsigned i = 0; i < 8; i++) {
		request_id next = cluster_ask(at, 3, WRITE, 1, 7);

		cluster_run(at, 4000 * MS);
		if (answered(at, next))
			return;
	}
	CU_FAIL("it goes on asking who is silent");
}

/* Nobody has it: a connection that breaks then takes nothing along. */
static void what_was_turned_away_is_not_lost(void)
{
	struct cluster *at = open_on_hosts(1, HAPPENS_TWICE, of_connected_hosts);

	behave(SAYS_NOT_NOW);
	request_id id = cluster_ask(at, 1, WRITE, 1, 5);

	cluster_run(at, 3 * MS);
	EQUAL(asked[0], 1);
	behave(ANSWERS);
	world_crash_now(at->world, 0);
	world_restart(at->world, 0);
	cluster_run(at, 100 * MS);
	CU_ASSERT(answered(at, id));
}

static void who_is_sent_to_nobody_asks_again(void)
{
	struct cluster *at = open_on_hosts(2, HAPPENS_ONCE, of_hosts);

	behave(SENDS_ASTRAY);
	request_id id = cluster_ask(at, 2, WRITE, 1, 5);

	cluster_run(at, 10 * MS);
	behave(ANSWERS);
	cluster_run(at, 100 * MS);
	CU_ASSERT(answered(at, id));
}

/* Who refuses does not know what the silent one has done. */
static void a_refusal_after_a_silence_proves_nothing(void)
{
	struct cluster *at = open_on_hosts(2, HAPPENS_ONCE, of_hosts);

	behave(REFUSES);
	request_id refused = cluster_ask(at, 2, WRITE, 1, 5);

	cluster_run(at, 10 * MS);
	CU_ASSERT_FATAL(cluster_told(at, refused) != NULL);
	CU_ASSERT(!left_unknown(at, refused));
	behave(IS_SILENT);
	request_id id = cluster_ask(at, 2, WRITE, 1, 6);

	cluster_run(at, 10 * MS);
	behave(REFUSES);
	cluster_run(at, 200 * MS);
	CU_ASSERT(left_unknown(at, id));
}

/* Whether the history would record a refusal of that operation as an unknown outcome. */
static bool counts_as_copied(const struct cluster *at, request_id id)
{
	return ref_map_get(&at->world->copied_requests, id) != 0;
}

/* A node cannot know of a copy, so it receives the store's refusal unchanged. */
static void only_a_refused_copy_excuses_the_operation(void)
{
	struct cluster *at = open_on_hosts(1, HAPPENS_ONCE, of_hosts);

	world_link(at->world, 1, 0)->duplicate = PROBABILITY_ONE;
	request_id executed = cluster_ask(at, 1, WRITE, 1, 4);

	cluster_run(at, 10 * MS);
	behave(REFUSES);
	request_id copied = cluster_ask(at, 1, WRITE, 1, 5);

	cluster_run(at, 10 * MS);
	world_link(at->world, 1, 0)->duplicate = 0;
	request_id single = cluster_ask(at, 1, WRITE, 1, 6);

	cluster_run(at, 10 * MS);
	EQUAL(asked[0], 2 + 2 + 1);
	CU_ASSERT(answered(at, executed) && !counts_as_copied(at, executed));
	CU_ASSERT(cluster_told(at, copied) && !left_unknown(at, copied));
	CU_ASSERT(counts_as_copied(at, copied));
	CU_ASSERT(cluster_told(at, single) && !counts_as_copied(at, single));
}

static void who_is_asked_again_asks_nothing_more(void)
{
	struct cluster *at = open_on_hosts(1, HAPPENS_ONCE, of_hosts);

	behave(IS_SILENT);
	request_id id = cluster_ask(at, 1, WRITE, 1, 5);

	cluster_run(at, 5 * MS);
	cluster_ask_again(at, 1, id);
	cluster_run(at, 5 * MS);
	EQUAL(asked[0], 1);
	EQUAL(cluster_see(at, 1, "waiting"), 1);
}

/* As long as one is silent, the other's answers say nothing about it. */
static void a_silent_group_is_asked_ever_less(void)
{
	struct cluster *at = open_on_hosts(1, HAPPENS_ONCE, of_two_hosts);

	manners[0] = IS_SILENT;
	cluster_ask(at, 2, READ, 0, 0);
	for (unsigned i = 0; i < 100; i++) {
		request_id other = cluster_ask(at, 2, READ, 1, 0);

		cluster_run(at, 20 * MS);
		CU_ASSERT(answered(at, other));
	}
	CU_ASSERT(1 < asked[0] && asked[0] <= 6); /* after 50 ms, 100 ms, 200 ms, ... */
}

static void a_silent_group_blocks_no_other(void)
{
	enum { MANY = 100 };
	struct cluster *at = open_on_hosts(1, HAPPENS_ONCE, of_two_hosts);

	manners[0] = IS_SILENT;
	for (unsigned i = 0; i < MANY; i++)
		cluster_ask(at, 2, WRITE, 0, 1 + i);
	cluster_run(at, 10 * MS);
	request_id other = cluster_ask(at, 2, WRITE, 1, 5);

	cluster_run(at, 10 * MS);
	CU_ASSERT(answered(at, other));
}

/* ---- Too much -------------------------------------------------------------------------------- */

static void who_asks_enough_says_not_now(void)
{
	enum { CALLS = 64 };
	struct cluster *at = cluster_open_with("single", 1, add_router);
	request_id id[CALLS + 1];

	cluster_run(at, 10 * MS);
	world_disk_slower(at->world, 0, 100 * 1000);
	for (unsigned i = 0; i <= CALLS; i++)
		id[i] = cluster_ask(at, 1, WRITE, 1, 1 + i);
	cluster_run(at, 5 * MS);
	EQUAL(cluster_see(at, 1, "waiting"), CALLS);
	CU_ASSERT_FATAL(cluster_told(at, id[CALLS]) != NULL);
	EQUAL(cluster_told(at, id[CALLS])->kind, MESSAGE_REDIRECT);
	cluster_run(at, 500 * MS);
	for (unsigned i = 0; i < CALLS; i++)
		CU_ASSERT(answered(at, id[i]));
}

/* Of a group that keeps one session, another router takes it. */
static void of_one_session(struct setup *setup)
{
	static struct raft_options options;

	options = *(const struct raft_options *)setup->groups[0].options;
	options.sessions = 1;
	setup->groups[0].options = &options;
	add_router(setup);
	setup->groups[1].members = 2;
}

static void a_session_that_is_over_leaves_its_writes_unknown(void)
{
	struct cluster *at = cluster_open_with("raft", 1, of_one_session);

	cluster_run(at, 1000 * MS);
	request_id first = cluster_ask(at, 1, WRITE, 1, 5);

	cluster_run(at, 100 * MS);
	CU_ASSERT(answered(at, first));
	request_id other = cluster_ask(at, 2, WRITE, 1, 6); /* n3 takes the session */

	cluster_run(at, 100 * MS);
	CU_ASSERT(answered(at, other));
	request_id lost = cluster_ask(at, 1, WRITE, 1, 7);

	cluster_run(at, 100 * MS);
	CU_ASSERT(left_unknown(at, lost));
	EQUAL(cluster_see(at, 1, "waiting"), 0);
	request_id next = cluster_ask(at, 1, WRITE, 1, 8); /* in a new one */

	cluster_run(at, 100 * MS);
	CU_ASSERT(answered(at, next));
	cluster_close();
}

CU_TestInfo router_tests[] = {
	{"each key is with one group", each_key_is_with_one_group},
	{"it finds the leader, and comes back to it", it_finds_the_leader_and_comes_back_to_it},
	{"what it asks again happens once", what_it_asks_again_happens_once},
	{"what could happen twice it asks once", what_could_happen_twice_it_asks_once},
	{"a broken connection is noticed at once", a_broken_connection_is_noticed_at_once},
	{"who was silent is not asked next", who_was_silent_is_not_asked_next},
	{"what was turned away is not lost", what_was_turned_away_is_not_lost},
	{"who is sent to nobody asks again", who_is_sent_to_nobody_asks_again},
	{"a refusal after a silence proves nothing", a_refusal_after_a_silence_proves_nothing},
	{"only a refused copy excuses the operation", only_a_refused_copy_excuses_the_operation},
	{"who is asked again asks nothing more", who_is_asked_again_asks_nothing_more},
	{"a silent group is asked ever less", a_silent_group_is_asked_ever_less},
	{"a silent group blocks no other", a_silent_group_blocks_no_other},
	{"who asks enough says \"not now\"", who_asks_enough_says_not_now},
	{"a session that is over leaves its writes unknown",
	 a_session_that_is_over_leaves_its_writes_unknown},
	CU_TEST_INFO_NULL,
};

/* Clients who hear nothing: whom they ask, when, and in which session. */
#include "tests/tests.h"

#include "tests/workload/stage.h"

/* One client in a closed loop, whom nobody answers; it writes once, at 10 ms. */
static void prepare(struct stage *stage, enum asked_again asked_again)
{
	stage_prepare(stage, &app_register);
	stage->protocol.asked_again = (uint8_t)asked_again;
	stage->workload.patience = (struct distribution){CONSTANT, 100 * MILLISECOND, 0, 0};
	stage->workload.operations = 1;
	stage->manners.how[0] = stage->manners.how[1] = stage->manners.how[2] = IS_SILENT;
}

static unsigned asked(struct stage *stage)
{
	return stage_asked(stage, 0) + stage_asked(stage, 1) + stage_asked(stage, 2);
}

static unsigned asked_until(struct stage *stage, nanoseconds until)
{
	stage_run(stage, until);
	return asked(stage);
}

/* ---- When they ask again --------------------------------------------------------------------- */

static void waits_longer_each_time(void)
{
	struct stage stage;

	prepare(&stage, HAPPENS_ONCE);
	stage.workload.timeout = 2 * SECOND;
	stage_begin(&stage);
	/* Asked at 10 ms, and a millisecond on the way. */
	EQUAL(asked_until(&stage, 110 * MILLISECOND), 1);
	EQUAL(asked_until(&stage, 112 * MILLISECOND), 2);
	EQUAL(asked_until(&stage, 310 * MILLISECOND), 2);
	EQUAL(asked_until(&stage, 312 * MILLISECOND), 3);
	EQUAL(asked_until(&stage, 710 * MILLISECOND), 3);
	EQUAL(asked_until(&stage, 712 * MILLISECOND), 4);
	EQUAL(asked_until(&stage, 1112 * MILLISECOND), 5); /* four times as long at most */
	EQUAL(asked_until(&stage, 10 * SECOND), 7);
	EQUAL(workload_counts(stage.world)->silences, 6);
	/* It is one operation, however often it was asked. */
	EQUAL(history_count(stage.world), 2);
	EQUAL(workload_counts(stage.world)->unknown, 1);
	stage_end(&stage);
}

static void asks_somebody_else(void)
{
	struct stage stage;

	for (process_id alive = 0; alive < SERVERS; alive++) {
		prepare(&stage, HAPPENS_ONCE);
		stage.workload.operations = 100;
		stage.workload.timeout = 10 * SECOND;
		stage.manners.how[alive] = ANSWERS;
		stage_begin(&stage);
		stage_run(&stage, 10 * SECOND);
		EQUAL(workload_counts(stage.world)->ok, 100);
		/* Who has answered is asked first from then on. */
		CU_ASSERT(workload_counts(stage.world)->silences < 20);
		EQUAL(stage_asked(&stage, alive), 100);
		stage_end(&stage);
	}
}

static void a_write_that_could_happen_twice_waits(void)
{
	struct stage stage;

	prepare(&stage, HAPPENS_TWICE);
	stage_begin(&stage);
	EQUAL(asked_until(&stage, 2 * SECOND), 1);
	stage_end(&stage);
	prepare(&stage, HAPPENS_TWICE);
	stage.workload.weight[WRITE] = 0;
	stage.workload.weight[READ] = 1;
	stage_begin(&stage);
	EQUAL(asked_until(&stage, 2 * SECOND), 4); /* 0, 100, 300 and 700 ms after it began */
	stage_end(&stage);
}

static void without_patience_it_waits(void)
{
	struct stage stage;

	prepare(&stage, HAPPENS_ONCE);
	stage.workload.patience.a = 0;
	stage_begin(&stage);
	EQUAL(asked_until(&stage, 2 * SECOND), 1);
	stage_end(&stage);
}

/* Whoever heard it first may have done it, or do it yet. */
static void a_refusal_speaks_for_no_earlier_request(void)
{
	for (unsigned writes = 0; writes < 2; writes++) {
		struct stage stage;

		prepare(&stage, HAPPENS_ONCE);
		stage.workload.weight[WRITE] = writes;
		stage.workload.weight[READ] = !writes;
		stage_begin(&stage);
		stage_run(&stage, 50 * MILLISECOND);
		for (process_id id = 0; id < SERVERS; id++)
			stage.manners.how[id] = REFUSES;
		stage_run(&stage, 200 * MILLISECOND);
		EQUAL(workload_counts(stage.world)->unknown, writes);
		EQUAL(workload_counts(stage.world)->failed, !writes);
		stage_end(&stage);
	}
}

static void a_refusal_speaks_for_no_copy_by_the_network(void)
{
	for (unsigned i = 0; i < 4; i++) {
		const bool copies = i & 1, deduplicates = i & 2;
		struct stage stage;

		prepare(&stage, deduplicates ? HAPPENS_ONCE : HAPPENS_TWICE);
		stage.setup.link.duplicate = copies ? PROBABILITY_ONE : 0;
		for (process_id id = 0; id < SERVERS; id++)
			stage.manners.how[id] = REFUSES;
		stage_begin(&stage);
		stage_run(&stage, 50 * MILLISECOND);
		EQUAL(asked(&stage), copies && deduplicates ? 2 : 1);
		EQUAL(workload_counts(stage.world)->unknown, copies && deduplicates);
		EQUAL(workload_counts(stage.world)->failed, !(copies && deduplicates));
		stage_end(&stage);
	}
}

/* ---- Broken connections ---------------------------------------------------------------------- */

static void a_broken_connection_is_noticed_at_once(void)
{
	for (enum asked_again again = HAPPENS_TWICE; again <= HAPPENS_ONCE; again++) {
		struct stage stage;

		prepare(&stage, again);
		stage.setup.connections = true;
		stage_begin(&stage);
		EQUAL(asked_until(&stage, 20 * MILLISECOND), 1);
		for (process_id id = 0; id < SERVERS; id++)
			if (stage_asked(&stage, id))
				world_crash_now(stage.world, id);
		stage_run(&stage, 27 * MILLISECOND);
		/* After 5 ms of backoff it asks somebody else; or nobody can tell any more. */
		EQUAL(workload_counts(stage.world)->unknown, again == HAPPENS_TWICE);
		EQUAL(workload_open(stage.world), again == HAPPENS_ONCE);
		EQUAL(asked(&stage), again == HAPPENS_ONCE ? 2 : 1);
		stage_end(&stage);
	}
}

/* What nobody has had may be asked of another one, whatever the protocol says. */
static void who_is_not_there_is_known_at_once(void)
{
	for (enum asked_again again = HAPPENS_TWICE; again <= HAPPENS_ONCE; again++) {
		struct stage stage;

		prepare(&stage, again);
		stage.setup.connections = true;
		stage.manners.how[2] = ANSWERS;
		stage_begin(&stage);
		world_crash_now(stage.world, 0);
		world_cut(stage.world, CLIENT_FIRST, 1);
		stage_run(&stage, 90 * MILLISECOND);
		EQUAL(workload_counts(stage.world)->ok, 1);
		EQUAL(workload_counts(stage.world)->silences, 0);
		stage_end(&stage);
	}
}

/* ---- Sessions -------------------------------------------------------------------------------- */

static void all_writes_of_a_client_share_a_session(void)
{
	struct stage stage;

	prepare(&stage, ONCE_IN_SESSION);
	stage.workload.operations = 20;
	stage.workload.arrival = ARRIVAL_CONSTANT;
	stage.workload.interval = MILLISECOND;
	stage.manners.how[0] = stage.manners.how[1] = stage.manners.how[2] = ANSWERS;
	stage_begin(&stage);
	stage_run(&stage, SECOND);
	EQUAL(workload_counts(stage.world)->ok, 20);
	EQUAL(asked(&stage),
	      21); /* one asks for the session, and those that begin meanwhile wait */
	for (process_id id = 0; id < SERVERS; id++)
		if (stage_asked(&stage, id)) {
			EQUAL(stage_heard(&stage, id)->session, 1);
			EQUAL(request_number(stage_heard(&stage, id)->id), 20);
			/* An answer takes 2 ms, an operation begins every one. */
			EQUAL(request_number(stage_heard(&stage, id)->settled), 19);
		}
	stage_end(&stage);
}

static void a_read_needs_none(void)
{
	struct stage stage;

	prepare(&stage, ONCE_IN_SESSION);
	stage.workload.weight[WRITE] = 0;
	stage.workload.weight[READ] = 1;
	stage.manners.how[0] = stage.manners.how[1] = stage.manners.how[2] = ANSWERS;
	stage_begin(&stage);
	EQUAL(asked_until(&stage, SECOND), 1);
	EQUAL(workload_counts(stage.world)->ok, 1);
	stage_end(&stage);
}

/* What was asked in it may have happened: it is never asked for in another one. */
static void a_session_that_is_over_leaves_the_outcome_unknown(void)
{
	struct stage stage;

	prepare(&stage, ONCE_IN_SESSION);
	stage.workload.operations = 2;
	stage.manners.how[0] = stage.manners.how[1] = stage.manners.how[2] = ANSWERS;
	stage.manners.forgetful = true;
	stage_begin(&stage);
	stage_run(&stage,
		  15 * MILLISECOND); /* the session, the write, and the word that it is over */
	EQUAL(workload_counts(stage.world)->unknown, 1);
	EQUAL(workload_counts(stage.world)->sessions_over, 1);
	EQUAL(workload_counts(stage.world)->failed, 0);
	EQUAL(asked(&stage), 2);
	stage.manners.forgetful = false;
	stage_run(&stage, SECOND);
	EQUAL(workload_counts(stage.world)->ok, 1);
	EQUAL(asked(&stage), 4);
	stage_end(&stage);
}

/* Outside of a session that is told of one operation alone. */
static void who_asked_once_may_hear_that_nobody_knows(void)
{
	struct stage stage;

	prepare(&stage, HAPPENS_TWICE);
	stage.workload.operations = 1;
	stage.manners.forgetful = true;
	stage_begin(&stage);
	stage_run(&stage, 15 * MILLISECOND);
	EQUAL(workload_counts(stage.world)->unknown, 1);
	EQUAL(workload_counts(stage.world)->sessions_over, 1);
	stage_end(&stage);
}

/* Who asks for the session gives up: the next one goes on. */
static void somebody_opens_the_session(void)
{
	struct stage stage;

	prepare(&stage, ONCE_IN_SESSION);
	stage.workload.operations = 2;
	stage.workload.arrival = ARRIVAL_CONSTANT;
	stage.workload.interval = 500 * MILLISECOND;
	stage_begin(&stage);
	stage_run(&stage, 1500 * MILLISECOND); /* the first has just given up */
	stage.manners.how[0] = stage.manners.how[1] = stage.manners.how[2] = ANSWERS;
	stage_run(&stage, 3 * SECOND);
	EQUAL(workload_counts(stage.world)->unknown, 1);
	EQUAL(workload_counts(stage.world)->ok, 1);
	stage_end(&stage);
}

CU_TestInfo patience_tests[] = {
	{"who hears nothing waits longer each time", waits_longer_each_time},
	{"who hears nothing asks somebody else", asks_somebody_else},
	{"a write that could happen twice waits, and a read doesn't",
	 a_write_that_could_happen_twice_waits},
	{"without patience it waits", without_patience_it_waits},
	{"a refusal speaks for no earlier request", a_refusal_speaks_for_no_earlier_request},
	{"a refusal speaks for no copy by the network", a_refusal_speaks_for_no_copy_by_the_network},
	{"a broken connection is noticed at once", a_broken_connection_is_noticed_at_once},
	{"who is not there is known at once", who_is_not_there_is_known_at_once},
	{"all writes of a client share a session", all_writes_of_a_client_share_a_session},
	{"a read needs no session", a_read_needs_none},
	{"a session that is over leaves the outcome unknown",
	 a_session_that_is_over_leaves_the_outcome_unknown},
	{"who asked once may hear that nobody knows", who_asked_once_may_hear_that_nobody_knows},
	{"somebody opens the session", somebody_opens_the_session},
	CU_TEST_INFO_NULL,
};

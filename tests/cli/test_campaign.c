/* Campaigns that no command line can ask for: of a built-in protocol that is ill. */
#include "sim/cli/args/cli.h"
#include "sim/search/campaign.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

[[noreturn]] static void tell_and_die(const void *command, size_t size, const void *answer,
				      size_t answer_size, struct told *told)
{
	(void)command, (void)size, (void)answer, (void)answer_size, (void)told;
	__builtin_trap();
}

static uint64_t look_and_die(const struct env *env, const void *state)
{
	(void)state;
	if (env_now(env) > 500 * 1000 * 1000)
		__builtin_trap();
	return 0;
}

/* Nobody guards what is asked of the protocols that come with ordeal; but a run that dies is done
 * again, and then it is. */
static void convicted(const char *says)
{
	struct campaign_options options = {.first = 1,
					   .last = 1,
					   .limits.jobs = 1,
					   .out = getenv("T"),
					   .place = "ill",
					   .replay = "ordeal run ill.yaml",
					   .program = "ordeal"};
	struct campaign *campaign = calloc(1, sizeof(*campaign));

	CU_ASSERT_PTR_NOT_NULL_FATAL(campaign);
	campaign_run(scenario, &options, campaign);
	EQUAL(campaign->status, STATUS_VIOLATED);
	EQUAL(campaign->died, 0);
	EQUAL(campaign->noted_count, 1);
	EQUAL(campaign->noted[0].record.result.check.first.judge, JUDGE_PROTOCOL_CRASHED);
	CONTAINS(campaign->noted[0].record.result.check.first.sentence, says);
	free(campaign);
}

static void a_built_in_protocol_that_dies_when_it_is_asked_is_convicted(void)
{
	static const struct inspector inspectors[] = {{"role", look_and_die, NULL}, {0}};

	shell_begin();
	parse(raft3, "run: {duration: 2s}\nplots: []\n");
	replace();
	changed.inspectors = inspectors;
	convicted(" crashed with SIGILL (illegal instruction or trap), in inspector role (event ");
	scenario_free(scenario);
	scenario = NULL;
	shell_end();
}

static void a_built_in_app_that_dies_when_it_is_asked_is_convicted(void)
{
	shell_begin();
	parse(raft3, "run: {duration: 2s}\nplots: []\n");
	struct app ill = *scenario->groups[0].app;

	ill.tell = tell_and_die;
	scenario->groups[0].app = &ill;
	convicted("the app register crashed with SIGILL (illegal instruction or trap), in tell "
		  "(event ");
	scenario_free(scenario);
	scenario = NULL;
	shell_end();
}

CU_TestInfo campaign_tests[] = {
	{"a built-in protocol that dies when it is asked is convicted",
	 a_built_in_protocol_that_dies_when_it_is_asked_is_convicted},
	{"a built-in app that dies when it is asked is convicted",
	 a_built_in_app_that_dies_when_it_is_asked_is_convicted},
	CU_TEST_INFO_NULL,
};

/* The checkers of declared promises: unusual executions that they accept, and near misses. */
#include "tests/check/court.h"

#include "sim/check/monitors/builtin.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"
#include "tests/samples.h"
#include "tests/tests.h"

/* Opens a court whose protocol has been changed by the caller's `edit`, so that `monitor` applies.
 */
static struct world *open_with(const struct monitor *monitor, void (*edit)(struct protocol *))
{
	static struct protocol protocol;
	struct world *world = court_open(3);

	protocol = *world->groups[0].protocol;
	edit(&protocol);
	world->groups[0].protocol = world->groups[0].declared = &protocol;
	monitor_add(world, monitor);
	return world;
}

/* ---- ack-durable ----------------------------------------------------------------------------- */

static const struct command_head write_command = {.id = 1};

static void declare_two_copies(struct protocol *protocol)
{
	protocol->ack_copies = 2;
}

/* The `holders` have a write on their disks, and N1 has it at least in its log. */
static struct world *open_with_write(uint64_t in_sync, uint64_t holders)
{
	struct world *world = open_with(&acknowledgements_monitor, declare_two_copies);

	court_says(world, N1, SAW_IN_SYNC_CHANGED, in_sync, 1, 0);
	for (unsigned id = N1; id <= N3; id++) {
		if (!(holders >> id & 1))
			continue;
		env_log_append(court_begins(world, (process_id)id), 1, &write_command,
			       sizeof(write_command));
		court_ends(world, (process_id)id);
	}
	court_rests(world);
	if (!(holders & 1)) {
		env_log_append(court_begins(world, N1), 1, &write_command, sizeof(write_command));
		court_ends(world, N1);
	}
	return world;
}

static void acknowledge(struct world *world, enum rule_id expected)
{
	struct monitor_event event = {
		.kind = ON_APPLIED, .node = N1, .index = 1, .operation = write_command.id};

	monitor_publish(world, &event);
	event.kind = ON_REPLIED;
	monitor_publish(world, &event);
	EQUAL(court_result(world).checks[JUDGE_ACK_DURABLE], 1);
	court_expect(world, expected, N1);
}

static void an_acknowledgement_needs_its_copies(void)
{
	acknowledge(open_with_write(7, 1 | 4), RULE_NONE);
	acknowledge(open_with_write(7, 1), RULE_ACK_WITHOUT_COPIES);
	acknowledge(open_with_write(7, 2 | 4), RULE_ACK_WITHOUT_COPIES); /* Not on the primary. */
	acknowledge(open_with_write(3, 1 | 4), RULE_ACK_WITHOUT_COPIES); /* N3 is not in sync. */
}

static void a_sole_replica_and_a_truncated_copy_are_accepted(void)
{
	acknowledge(open_with_write(1, 1), RULE_NONE);
	struct world *world = open_with_write(7, 1 | 2);

	court_truncates(world, N2, 1); /* A new primary overtakes N2's acknowledgement. */
	court_rests(world);
	acknowledge(world, RULE_NONE);
}

/* ---- lookup-contents ------------------------------------------------------------------------- */

enum { SERVICE = 5, KEY = 40, SESSION = 9, LOOKUP = 1, PASSING = 1, FAILING = 2 };

static void declare_registry(struct protocol *protocol)
{
	static const unsigned observes[] = {SAW_KEY_CHANGED, SAW_LOOKUP_SERVED, OBSERVATION_COUNT};

	protocol->observes = observes;
}

static void report_value(struct world *world, enum observation what, uint64_t a, uint64_t b,
			 uint64_t value)
{
	env_observe(court_begins(world, N1), what, a, b, SESSION, &value, sizeof(value));
	court_ends(world, N1);
}

/* The instance fails in revision 1, and passes from revision 2 on. */
static struct world *open_with_instance(void)
{
	struct world *world = open_with(&lookups_monitor, declare_registry);

	report_value(world, SAW_INSTANCE_REGISTERED, SERVICE, KEY, PASSING);
	report_value(world, SAW_KEY_CHANGED, KEY, 1, FAILING);
	report_value(world, SAW_KEY_CHANGED, KEY, 2, PASSING);
	return world;
}

static void look_up(struct world *world, uint64_t service, uint64_t revision, unsigned times,
		    enum rule_id expected)
{
	struct env *env = court_begins(world, N2);

	env_observe(env, SAW_LOOKUP_STARTED, LOOKUP, service, 0, NULL, 0);
	for (unsigned i = 0; i < times; i++)
		env_observe(env, SAW_INSTANCE_LISTED, LOOKUP, revision, KEY, NULL, 0);
	env_observe(env, SAW_LOOKUP_SERVED, LOOKUP, revision, 0, NULL, 0);
	court_ends(world, N2);
	court_expect(world, expected, N2);
}

static void a_lookup_lists_exactly_the_passing_instances(void)
{
	look_up(open_with_instance(), SERVICE, 2, 1, RULE_NONE);
	look_up(open_with_instance(), SERVICE, 1, 0, RULE_NONE);
	look_up(open_with_instance(), SERVICE, 2, 0, RULE_INSTANCE_OMITTED);
	look_up(open_with_instance(), SERVICE, 1, 1, RULE_WRONG_INSTANCE_LISTED);
	look_up(open_with_instance(), SERVICE, 2, 2, RULE_WRONG_INSTANCE_LISTED);
	look_up(open_with_instance(), SERVICE + 1, 2, 1, RULE_WRONG_INSTANCE_LISTED);
}

static void only_a_lookup_that_began_earlier_may_list_an_ended_session(void)
{
	for (unsigned early = 0; early < 2; early++) {
		struct world *world = open_with_instance();

		if (early)
			court_says(world, N2, SAW_LOOKUP_STARTED, LOOKUP, SERVICE, 0);
		court_says(world, N1, SAW_SESSION_ENDED, SESSION, 3, 0);
		report_value(world, SAW_KEY_CHANGED, KEY, 1, FAILING); /* A replica that lags. */
		look_up(world, SERVICE, 2, 1, early ? RULE_NONE : RULE_DEAD_INSTANCE_LISTED);
	}
}

/* ---- Whole runs ------------------------------------------------------------------------------ */

/* Runs a zoo scenario with these flags, and compares one checker's verdict, or its reason for none.
 */
static void expect_verdict(const char *name, const char *flags, const char *checker,
			   const char *verdict)
{
	char command[1024];

	shell_begin();
	CU_ASSERT(
		snprintf(command, sizeof(command),
			 "sed '/^expect:/d; /violation:/d' \"$HERE\"/scenarios/zoo/%s.yaml >s.yaml;"
			 "\"$ORDEAL\" run s.yaml --seed 1 --no-plots --verbose %s |"
			 "grep ' %s[ :]'",
			 name, flags, checker) > 0);
	EQUAL(shell(command), 0);
	CONTAINS(shell_out(), verdict);
	shell_end();
}

static void regular_reads_allow_for_clock_skew_and_weak_quorums(void)
{
	const char *name = "dynamo-read-ignores-quorum";

	expect_verdict(name, "--no-bugs --set 'clocks.offset=uniform(0ms, 200ms)'", "regular-reads",
		       "holds");
	expect_verdict(name, "--set cluster.options.w=1", "regular-reads", "does not declare");
	expect_verdict(name, "--no-bugs --set 'workload.mix={read: 100%}'", "regular-reads",
		       "no read followed");
}

static void slow_repairs_are_awaited(void)
{
	const char *name = "namenode-never-repairs";

	expect_verdict(name,
		       "--no-bugs --set cluster.data.options.heartbeat=20s "
		       "--set cluster.data.options.dead_after=60s "
		       "--set cluster.data.options.repair_streams=1 --set workload.starts=0s "
		       "--set 'faults=[{at: 1s, wipe: n3, for: 100ms}]'",
		       "block-repair", "holds");
	expect_verdict(name, "--set 'faults=[]'", "block-repair", "no remaining block");
}

static void blocking_is_accepted_beyond_the_declared_crashes(void)
{
	const char *name = "paxoscommit-needs-all-acceptors";

	expect_verdict(name, "--no-bugs", "non-blocking", "holds");
	expect_verdict(name, "--set 'faults=[{at: 200ms, crash: [n1, n2], for: 10s}]'",
		       "non-blocking", "no participant was in doubt");
	expect_verdict(name, "--no-bugs --set disk.sync=600ms --set run.delay_after_heal=1ms",
		       "non-blocking", "run.delay_after_heal is set");
}

/* Returns the failed runs of 2PC, whose coordinator crashes while it writes its decisions. */
static unsigned count_failures_after_crashed_decisions(const char *bugs)
{
	char text[500];
	unsigned failures = 0;

	snprintf(text, sizeof(text),
		 "disk: {sync: 30ms, crash: keep}\nrun: {duration: 30s}\nbugs: [%s]\n"
		 "workload: {clients: 2, rate: 5/s, keys: 16, parts: 2, mix: {write: 100%%}}\n"
		 "nemesis: [{every: 500ms, after: received Vote, wait: 'uniform(0s, 20ms)',\n"
		 "  for: 1ms, choose: {crash: 1}}]\n",
		 bugs);
	parse("protocol: twopc, nodes: 2, app: register, options: {presumes: commit}", text);
	for (unsigned i = 0; i < 10; i++) {
		run_scenario(here, scenario,
			     &(struct run_options){.seed = samples_seed(i), .closely = true},
			     &result);
		failures += result.verdict == VIOLATED;
	}
	return failures;
}

/* The node later repeats the decision as a participant, with a lazy write. */
static void a_commit_that_survived_a_crash_needs_no_new_write(void)
{
	open_theatres();
	EQUAL(count_failures_after_crashed_decisions(""), 0);
	CU_ASSERT(count_failures_after_crashed_decisions("twopc.forgets-decision") > 0);
	close_theatres();
}

CU_TestInfo promised_tests[] = {
	{"an acknowledgement needs its copies", an_acknowledgement_needs_its_copies},
	{"a sole replica and a truncated copy are accepted",
	 a_sole_replica_and_a_truncated_copy_are_accepted},
	{"a lookup lists exactly the passing instances",
	 a_lookup_lists_exactly_the_passing_instances},
	{"only a lookup that began earlier may list an ended session",
	 only_a_lookup_that_began_earlier_may_list_an_ended_session},
	{"regular reads allow for clock skew and weak quorums",
	 regular_reads_allow_for_clock_skew_and_weak_quorums},
	{"slow repairs are awaited", slow_repairs_are_awaited},
	{"blocking is accepted beyond the declared crashes",
	 blocking_is_accepted_beyond_the_declared_crashes},
	{"a commit that survived a crash needs no new write",
	 a_commit_that_survived_a_crash_needs_no_new_write},
	CU_TEST_INFO_NULL,
};

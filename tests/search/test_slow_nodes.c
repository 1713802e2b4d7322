/* Searches that follow a protocol's declared limits and costs. Raft simulates slow code. */
#include <unistd.h>

#include "protocols/registry.h"
#include "sim/base/clock.h"
#include "sim/sampler/sampler.h"
#include "sim/scenario/cost.h"
#include "sim/search/frames.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"
#include "sim/world/guard/contract.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define MICROSECOND INT64_C(1000)
#define MILLISECOND INT64_C(1000000)
#define SECOND      INT64_C(1000000000)

static struct scenario *frames[FRAMES_MAX];
static int frame_count;
static unsigned row;

/* Registers `changed`, a copy of Raft, in its place. */
static void begin(void)
{
	for (row = 0; strcmp(protocols[row]->name, "raft") != 0;)
		row++;
	original = protocols[row];
	changed = *original;
	protocols[row] = &changed;
	open_theatres();
}

static void open_frames(void)
{
	frame_count = frames_add("raft", frames, 0);
	CU_ASSERT_FATAL(frame_count > 0);
}

static void end(void)
{
	while (frame_count > 0)
		scenario_free(frames[--frame_count]);
	close_theatres();
	protocols[row] = original;
}

/* An idle cluster of three costs 0.1 CPU seconds for each election timeout, like a real server. */
static void declare_server_costs(void)
{
	changed.event_cost = 100 * MICROSECOND;
	changed.boot_cost = 100 * MILLISECOND;
	changed.idle_cost = 200 * MILLISECOND;
}

static void samples_respect_the_declarations(void)
{
	begin();
	changed.members_min = 3;
	changed.succumbs_to_duplicates = true;
	changed.shortest_timeout = MILLISECOND;
	open_frames();
	for (uint64_t seed = 0; seed < 1000; seed++) {
		struct sample *sample = sample_new(frames[0], frames[0], seed);
		const struct scenario *sampled = sample_scenario(sample);
		const struct cluster_group *group = &sampled->groups[0];

		CU_ASSERT(group->nodes >= 3 && (!group->voters || group->voters >= 3));
		CU_ASSERT_FALSE(scenario_duplicates(sampled));
		CU_ASSERT(distribution_p99(&sampled->link.latency) <= 3 * MILLISECOND);
		for (unsigned i = 0; i < sampled->nemesis_count; i++)
			CU_ASSERT(!sampled->nemeses[i].weight[FAULT_DUPLICATE] &&
				  !sampled->nemeses[i].weight[FAULT_REPLAY]);
		sample_free(sample);
	}
	end();
}

static void an_ordered_transport_gets_connections(void)
{
	begin();
	changed.succumbs_to_reordering = true;
	changed.members_min = 3;
	open_frames();
	for (uint64_t seed = 0; seed < 30; seed++) {
		run_scenario(here, frames[0], &(struct run_options){.seed = seed}, &result);
		CU_ASSERT(theatre_scenario(here)->connections);
		EQUAL(result.counters.duplicated + result.counters.reordered, 0);
		CU_ASSERT(count_bits(theatre_world(here)->groups[0].voters.set) >= 3);
	}
	end();
}

static void server_runs_are_short_but_have_faults_and_elections(void)
{
	enum { RUNS = 60 };
	unsigned faulty = 0, failovers = 0;
	nanoseconds total = 0;

	begin();
	declare_server_costs();
	open_frames();
	for (uint64_t seed = 0; seed < RUNS; seed++) {
		run_scenario(here, frames[0], &(struct run_options){.seed = seed}, &result);
		const struct scenario *sampled = theatre_scenario(here);
		struct cluster_cost cost = cluster_cost_of(sampled);

		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(sampled->groups[0].nodes <= 5 && sampled->workload.clients <= 12);
		CU_ASSERT(sampled->max_events < 20000000);
		total += cluster_cost_run(&cost, result.events, result.counters.boots,
					  result.ended);
		faulty += result.faults_fired > 0;
		failovers += result.leader_changes > 1;
	}
	CU_ASSERT(total / RUNS < 8 * SECOND);
	CU_ASSERT(faulty > RUNS * 9 / 10);
	CU_ASSERT(failovers > RUNS / 2);
	end();
}

/* `as_servers` enables the shortcuts of has_few_runs(). Returns the number of candidates. */
static unsigned shrink_stale_read(bool as_servers)
{
	const struct shrink_options options = {
		.limits.jobs = 1, .ends = INT64_MAX, .budget = SHRINK_BUDGET_AUTOMATIC};
	struct shrunk shrunk;

	begin();
	declare_server_costs();
	parse("protocol: raft, nodes: 3, app: register, options: {check_quorum_period: 4x}",
	      "bugs: [raft.serves-stale-reads]\n"
	      "workload: {clients: 6, rate: 80/s, arrival: poisson, keys: 4, timeout: 300ms, "
	      "random_server: true}\n"
	      "faults:\n"
	      "  - {at: 500ms, crash: follower, for: 200ms}\n"
	      "  - {at: 900ms, pause: follower, for: 100ms}\n"
	      "  - {at: 1200ms, partition: [leader, rest], for: 1500ms}\n"
	      "  - {at: 3s, crash: leader, for: 300ms}\n"
	      "  - {at: 4s, isolate: follower, for: 500ms}\n"
	      "run: {duration: 5s}\n");
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], VIOLATED);
	struct scenario *kept = scenario;

	kept->traits.costly_runs = as_servers;
	scenario = NULL;
	close_theatres(); /* Minimization opens its own. */
	CU_ASSERT_FATAL(shrink(kept, 1, &options, &shrunk));
	CU_ASSERT(result.operations.invoked > 300 && shrunk.steps <= 10);
	CU_ASSERT(shrunk.trials <= 150);
	CU_ASSERT(shrunk.is.events < result.events / 5);
	shrunk_free(&shrunk);
	open_theatres();
	scenario = kept;
	end();
	return shrunk.trials;
}

static void a_finding_of_a_server_shrinks_in_few_runs(void)
{
	CU_ASSERT(shrink_stale_read(true) < shrink_stale_read(false));
}

static void restart_timer(struct env *env, void *state, uint64_t key)
{
	(void)state;
	env_arm(env, 0, key, 0, 0);
}

static void a_slow_node_that_stops_the_clock_is_detected_early(void)
{
	struct timer_type timers[TIMERS_MAX + 1] = {{0}};

	begin();
	for (unsigned i = 0; original->timers[i].name; i++)
		timers[i] = (struct timer_type){original->timers[i].name, restart_timer};
	changed.timers = timers;
	changed.event_cost = 100 * MICROSECOND;
	parse(raft3, "run: {duration: 2s}\n");
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_NO_STORM], VIOLATED);
	CONTAINS(result.check.first.sentence, "the clock stopped at ");
	CONTAINS(result.check.first.sentence, "these events repeat: timer ");
	CU_ASSERT(result.events <= 40000);
	end();
}

static void fail_fast_stops_at_the_first_finding_that_is_not_known(void)
{
#define FUZZ                                                                                       \
	"$ORDEAL fuzz --protocol synod --bug synod.promises-before-durable --jobs 1 "              \
	"--shrink-budget 1 "
	shell_begin();
	EQUAL(shell(FUZZ "--runs 100000 --fail-fast"), 1);
	CONTAINS(shell_out(), "seen in 1 of ");
	CONTAINS(shell_out(), "\nFAIL: 1 finding in ");
	shell_file("known", "persist-before-send\n");
	EQUAL(shell(FUZZ "--runs 8 --fail-fast --known known"), 0);
	CONTAINS(shell_out(), "8 runs, ");
	CONTAINS(shell_out(), "1 known");
	shell_end();
}

static void a_search_with_few_runs_warns(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol single --jobs 1 --for 1ms --allow-unknown"), 0);
	/* On a loaded machine, even the first run may be abandoned. */
	CU_ASSERT(strstr(shell_err(), "finished in the time given, which says little") ||
		  strstr(shell_err(), "--for expired"));
	EQUAL(shell("$ORDEAL fuzz --protocol single --jobs 1 --runs 3 --for 1h"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	shell_end();
}

static void progress_is_logged_without_a_terminal(void)
{
	FILE *log = tmpfile();
	int saved = dup(STDERR_FILENO);
	struct progress progress;
	char text[200] = "";

	CU_ASSERT_FATAL(log && saved >= 0);
	dup2(fileno(log), STDERR_FILENO);
	progress_begin(&progress);
	progress.began = progress.last = wall_ms() - 60000;
	progress_show(&progress, "quiet", 1, 10, 0);
	progress.logs = true;
	progress.findings = 1;
	progress_show(&progress, "fuzz", 10, 10, 0);
	progress_show(&progress, "again", 10, 10, 0);
	progress.last = progress.began;
	progress_show(&progress, "one", 1, 0, 0);
	progress_end(&progress);
	dup2(saved, STDERR_FILENO);
	close(saved);
	rewind(log);
	CU_ASSERT(fread(text, 1, sizeof(text) - 1, log) > 0);
	CU_ASSERT_STRING_EQUAL(text, "fuzz: 10 of 10 runs, 1 finding, about 0 s left\n"
				     "one: 1 run, 1 finding\n");
	fclose(log);
}

static void report_and_hang(int to, void *context)
{
	struct progress progress;

	(void)to, (void)context;
	progress_begin(&progress);
	progress_show(&progress, "", 3, 0, 0);
	pause();
}

/* Neither task lasts long enough for a line of its own. */
static void perform_two_tasks(int to, void *context)
{
	struct child child;

	dup2(to, STDERR_FILENO);
	for (unsigned i = 0; i < 2; i++) {
		progress_task_begin("replaying");
		child_start_or_exit(&child, report_and_hang, context);
		child_speaks(&child, wall_ms() + 7000);
		child_kill(&child);
		progress_task_end();
	}
}

static void a_task_shows_the_progress_of_a_busy_child(void)
{
	static const char expected[] = "replaying: 3 runs\n";
	char text[sizeof(expected)] = "";
	struct child child;

	child_start_or_exit(&child, perform_two_tasks, NULL);
	EQUAL(child_read(&child, text, strlen(expected)), HEARD);
	CU_ASSERT_STRING_EQUAL(text, expected);
	child_kill(&child);
}

CU_TestInfo slow_nodes_tests[] = {
	{"a task shows the progress of a busy child", a_task_shows_the_progress_of_a_busy_child},
	{"samples respect the declared size, transport and timeout",
	 samples_respect_the_declarations},
	{"an ordered transport gets connections", an_ordered_transport_gets_connections},
	{"a server's runs are short, but have faults and elections",
	 server_runs_are_short_but_have_faults_and_elections},
	{"a server's finding shrinks in few runs", a_finding_of_a_server_shrinks_in_few_runs},
	{"a slow node that stops the clock is detected early",
	 a_slow_node_that_stops_the_clock_is_detected_early},
	{"--fail-fast stops at the first finding that is not known",
	 fail_fast_stops_at_the_first_finding_that_is_not_known},
	{"a search that the clock ends after few runs warns", a_search_with_few_runs_warns},
	{"progress is logged without a terminal", progress_is_logged_without_a_terminal},
	CU_TEST_INFO_NULL,
};

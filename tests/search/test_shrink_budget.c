/* The budget of a finding, and the experiments on its faults. */
#include <glob.h>

#include "sim/base/text_buffer.h"
#include "sim/results/trace/causes.h"
#include "sim/search/shrink/fault_removal.h"
#include "sim/search/shrink/shrink.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

static struct scenario *scenario_of(const char *text)
{
	struct scenario *parsed = contended_parse("s", text, strlen(text), &(struct complaints){0});

	CU_ASSERT_FATAL(parsed != NULL);
	return parsed;
}

/* Returns how many faults of this kind the run passes without. It deletes their lines in turn. */
static unsigned necessary_faults(const char *text, unsigned kind)
{
	struct scenario *whole = scenario_of(text);
	const char *line = strstr(text, "\nfaults:");
	unsigned count = 0;

	for (unsigned i = 0; i < whole->fault_count; i++) {
		line = strchr(line + 1, '\n');
		if (whole->faults[i].kind != kind)
			continue;
		char *rest = text_printf("%.*s%s%s", (int)(line - text), text,
					 whole->fault_count == 1 ? " []" : "",
					 strchr(line + 1, '\n'));

		open_theatres();
		scenario = scenario_of(rest);
		run_seed(scenario->first_seed);
		count += result.verdict == HOLDS;
		close_theatres();
		free(rest);
	}
	scenario_free(whole);
	return count;
}

static unsigned stated_faults(const char *story, unsigned kind)
{
	char *words = text_printf(" %s fault", fault_name(kind));
	const char *at = strncmp(story, CAUSES_LABEL, strlen(CAUSES_LABEL)) == 0
				 ? memmem(story, strcspn(story, "\n"), words, strlen(words))
				 : NULL;

	free(words);
	while (at && at[-1] != ' ')
		at--;
	return at ? (unsigned)strtoul(at, NULL, 10) : 0;
}

/* Overrides and a partial heal are faults too, and each counts as one need. */
static void check_fault_keys(const char *path, const struct shrunk *shrunk)
{
	static const char *const keys[] = {"overrides ", "run.heal_mode "};

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
		open_theatres();
		scenario = scenario_of(shrunk->text);
		if (i == 0)
			scenario->override_count = 0;
		else
			scenario->heal_mode = HEAL_ALL;
		run_seed(scenario->first_seed);
		if ((result.verdict == HOLDS) != (strstr(shrunk->needs, keys[i]) != NULL)) {
			printf("%s: \"%s\" is wrong about %s\n", path, shrunk->needs, keys[i]);
			CU_FAIL("the needs are wrong");
		}
		close_theatres();
	}
}

/* Returns the number of stated faults. A small budget may omit a need, but not invent one. */
static unsigned check_needs(const char *path, uint64_t budget)
{
	enum { SEEDS = 20 };
	const struct shrink_options options = {
		.limits.jobs = 1, .ends = INT64_MAX, .budget = budget, .robust = true};
	struct scenario *bug = scenario_read(path, &(struct complaints){0});
	struct shrunk shrunk;
	unsigned total = 0;
	uint64_t seed = 1;

	while (seed <= SEEDS && !shrink(bug, seed, &options, &shrunk))
		seed++;
	for (unsigned kind = 0; seed <= SEEDS && kind < FAULT_KINDS; kind++) {
		const unsigned stated = stated_faults(shrunk.story, kind);
		const unsigned necessary = necessary_faults(shrunk.text, kind);

		if (budget == SHRINK_BUDGET_AUTOMATIC ? stated != necessary : stated > necessary) {
			printf("%s needs %u of %s, not %u\n", path, necessary, fault_name(kind),
			       stated);
			CU_FAIL("the needs are wrong");
		}
		total += stated;
	}
	if (seed <= SEEDS && budget == SHRINK_BUDGET_AUTOMATIC)
		check_fault_keys(path, &shrunk);
	if (seed <= SEEDS)
		shrunk_free(&shrunk);
	scenario_free(bug);
	return total;
}

static void stated_faults_are_the_necessary_ones(void)
{
	enum { STRIDE = 7919 };
	glob_t zoo;

	CU_ASSERT(check_needs("scenarios/zoo/01-vote-not-persisted.yaml", 300) > 0);
	CU_ASSERT_FATAL(glob("scenarios/zoo/*.yaml", 0, NULL, &zoo) == 0);
	for (unsigned i = 0; i < by_level(0, 1, 20); i++) {
		const char *path = zoo.gl_pathv[(uint64_t)samples_seed(i) * STRIDE % zoo.gl_pathc];

		check_needs(path, 50);
		check_needs(path, SHRINK_BUDGET_AUTOMATIC);
	}
	globfree(&zoo);
}

/* The stale read needs the partition. */
static struct shrunk shrink_bystanders(struct shrink_options options)
{
	struct scenario *run = scenario_of(
		"scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: register,\n"
		"  options: {check_quorum_period: 4x}}\n"
		"bugs: [raft.serves-stale-reads]\nrun: {duration: 3s}\n"
		"network: {default: {duplicate: 1%}}\n"
		"workload: {clients: 8, keys: 1, rate: 100/s, arrival: poisson, random_server: "
		"true}\n"
		"faults: [{at: 400ms, crash: follower, for: 20ms}, {at: 600ms, pause: n1, for: "
		"1ms},\n"
		"  {at: 1s, partition: [leader, rest], for: 1500ms}]\n");
	struct shrunk shrunk;

	options.ends = INT64_MAX;
	CU_ASSERT_FATAL(shrink(run, 1, &options, &shrunk));
	scenario_free(run);
	return shrunk;
}

static void a_small_budget_goes_to_the_faults(void)
{
	struct shrunk one = shrink_bystanders(
		(struct shrink_options){.limits.jobs = 1, .budget = 60});
	struct shrunk three = shrink_bystanders(
		(struct shrink_options){.limits.jobs = 3, .budget = 60});
	struct shrunk none = shrink_bystanders(
		(struct shrink_options){.limits.jobs = 1, .budget = 1});
	struct scenario *rest = scenario_of(one.text);

	EQUAL(fault_removal_kinds(rest), FAULT_KIND_BIT(FAULT_PARTITION));
	CONTAINS(one.story, "needs: 1 partition fault\n");
	CU_ASSERT(!one.whole && !strstr(none.story, CAUSES_LABEL));
	CU_ASSERT_STRING_EQUAL(one.text, three.text);
	EQUAL(one.work_left, three.work_left);
	scenario_free(rest);
	shrunk_free(&one);
	shrunk_free(&three);
	shrunk_free(&none);
}

static void an_example_explains_only_a_run_that_needs_its_faults(void)
{
	static const enum fault_number kinds[] = {FAULT_PARTITION, FAULT_CRASH, FAULT_DUPLICATE};
	const uint64_t work = (uint64_t)40 * TRIAL_UNIT_WORK;

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		struct shrunk shrunk = shrink_bystanders(
			(struct shrink_options){.limits.jobs = 1,
						.work_left = work,
						.examples = &(uint64_t){FAULT_KIND_BIT(kinds[i])},
						.example_count = 1});

		EQUAL(shrunk.is_explained, kinds[i] == FAULT_PARTITION);
		CU_ASSERT(shrunk.work_left < work);
		shrunk_free(&shrunk);
	}
}

static uint64_t work_with_values_of(const char *size)
{
	char *text = text_printf("scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3}\n"
				 "workload: {clients: 1, value_size: %s}\nrun: {duration: 500ms}\n",
				 size);

	open_theatres();
	scenario = scenario_of(text);
	run_seed(1);
	const uint64_t work = trial_work(scenario, &(struct run_options){0}, &result);

	close_theatres();
	free(text);
	return work;
}

static void nominal_bytes_cost_no_work(void)
{
	CU_ASSERT(work_with_values_of("1MB") < 2 * work_with_values_of("100B"));
}

/* A failed snapshot makes Redis refuse all writes. The ID depends on the first probe's type. */
static void one_outage_is_presented_once(void)
{
	REQUIRE("x86-64 redis");
	shell_begin();
	shell_file(
		"s.yaml",
		"scenario: 1\nname: s\nserver:\n"
		"  command: redis-server --save '2 1'\n"
		"  commands: {snapshot: redis-cli -e BGSAVE SCHEDULE}\n"
		"  ports: {client: 6379}\n  ready: Ready to accept connections\n"
		"  client: {type: redis}\n  timeout: 500ms\ncluster: {nodes: 1}\n"
		"workload: {clients: 1, script: [{at: 50ms, client: c1, asks: n1, to: write k0}]}\n"
		"run: {duration: 4s}\nnemesis: []\n"
		"faults: [{at: 3500ms, full_disk: n1, for: 100ms},\n"
		"  {at: 3550ms, run: n1, command: snapshot}]\n");
	EQUAL(shell("$ORDEAL fuzz s.yaml --runs 8 --jobs 1"), 1);
	CONTAINS(shell_out(), "another symptom of [server/");
	EQUAL(shell("for f in found/*.yaml; do $ORDEAL run $f --no-plots | "
		    "grep \"finding  *$(sed -n 's/^# Finding: //p' $f)\" || exit; done"),
	      0);
	shell_end();
}

CU_TestInfo shrink_budget_tests[] = {
	{"stated faults are the necessary ones", stated_faults_are_the_necessary_ones},
	{"a small budget goes to the faults", a_small_budget_goes_to_the_faults},
	{"an example explains only a run that needs its faults",
	 an_example_explains_only_a_run_that_needs_its_faults},
	{"nominal bytes cost no work", nominal_bytes_cost_no_work},
	{"one outage is presented once", one_outage_is_presented_once},
	CU_TEST_INFO_NULL,
};

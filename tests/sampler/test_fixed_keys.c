/*
 * Any key can be fixed. A case fixes one or two keys of a correct system, with --set or in a file.
 *
 * The settings may be refused only if they also make each of many sampled configurations invalid.
 * If they are accepted, the reader must accept every sample, each sample must have the fixed
 * values unless a warning says otherwise, and no run may give a finding, except a stall if the keys
 * leave no room.
 * test_stated_environment.c checks those stalls. Each case has its own process, so that a crash
 * names its case.
 *
 * ONLY_CASE=N runs one case, and ONLY_SETTING=TEXT the keys whose path contains the text.
 */
#include <inttypes.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "protocols/raft/raft.h"
#include "protocols/registry.h"
#include "sim/external/external.h"
#include "sim/plugin/named_code.h"
#include "sim/run/run.h"
#include "sim/run/verdict/finding.h"
#include "sim/sampler/sampler.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/frames.h"
#include "sim/world/guard/guard.h"
#include "tests/cli/shell.h"
#include "tests/sampler/fixed_values.h"
#include "tests/samples.h"
#include "tests/tests.h"

enum {
	WITNESSES = 24, /* Configurations of each frame in which refused settings are tried. */
	SAMPLES = 8,    /* Samples of a case that are read back. */
	RUNS = 3,
	RUN_EVENTS = 30000, /* A longer run is abandoned. */
	PROGRAM_EVENTS = 3000,
	CASE_SECONDS = 1, /* At the level `all`, so is a case after this much CPU time. */
};

/* The exit status of a case's process. */
enum outcome_of_case { CASE_PASSED = 10, CASE_REFUSED, CASE_FAILED, CASE_ABANDONED };

struct fixed_case {
	unsigned number;
	struct pcg32 pcg;
	const char *template; /* The folder of a project from `ordeal init`, or NULL. */
	const char *protocol;
	bool in_file;
	struct setting_list settings;
	struct scenario *frames[FRAMES_MAX];
	unsigned frame_count;
	struct complaints complaints; /* From fixing the settings in the latest frame. */
};

static unsigned pick(struct fixed_case *test, unsigned count)
{
	return pcg32_below(&test->pcg, count);
}

/* Prints a problem of the case. Returns false. */
static bool report(const struct fixed_case *test, const char *frame, uint64_t seed,
		   const char *problem, const char *detail)
{
	printf("\n  case %u: %s: %s%s, seed %" PRIu64 ":", test->number, problem, frame,
	       test->in_file ? " in a file" : "", seed);
	for (unsigned i = 0; i < test->settings.count; i++) {
		char *text = setting_text(test->settings.settings[i]);

		printf(" --set '%s'", text);
		free(text);
	}
	printf(": %.160s", detail);
	fflush(stdout);
	return false;
}

/* ---- Generating a case ----------------------------------------------------------------------- */

static struct node *tree_of(char *text)
{
	struct node *root = tree_read(text, strlen(text), &(struct complaints){0});

	free(text);
	return root;
}

/* A server has only its file. The other templates are also fuzzed by their protocol. */
static void choose_system(struct fixed_case *test)
{
	const unsigned roll = pick(test, 200);
	unsigned count = 0;

	while (protocols[count])
		count++;
	test->protocol = protocols[pick(test, count)]->name;
	test->template = roll < 16 ? "c" : roll < 18 ? "python" : roll < 19 ? "server" : NULL;
	test->in_file = pick(test, 3) == 0;
	if (test->template) {
		if (chdir(getenv("T")) != 0 || chdir(test->template) != 0)
			abort();
		test->frames[0] = frame_read("scenario.yaml", &test->settings,
					     &(struct complaints){0});
		assert(test->frames[0]);
		test->protocol = test->frames[0]->groups[0].protocol->name;
		test->in_file |= test->frames[0]->server != NULL;
	}
	if (test->template && test->in_file) {
		test->frame_count = 1;
		return;
	}
	test->frame_count = (unsigned)frames_add(test->protocol, test->frames, 0);
	struct scenario *chosen = test->frames[pick(test, test->frame_count)];

	for (unsigned i = 0; i < test->frame_count; i++)
		if (test->frames[i] == chosen)
			test->frames[i] = test->frames[0];
	test->frames[0] = chosen;
	if (test->in_file)
		test->frame_count = 1;
}

static void choose_settings(struct fixed_case *test)
{
	static struct fixed_key keys[FIXED_KEYS_MAX];
	const unsigned count = fixed_keys_list(test->frames[0], keys);
	const char *only = getenv("ONLY_SETTING");
	char error[SETTING_ERROR_MAX], text[3 * FIXED_TEXT_MAX];

	for (unsigned left = 1 + pick(test, 2); left; left--, only = NULL) {
		const struct fixed_key *key = &keys[pick(test, count)];

		for (unsigned i = 0; only && !strstr(key->path, only) && i < 10 * count; i++)
			key = &keys[pick(test, count)];
		snprintf(text, sizeof(text), "%s=%s", key->path,
			 key->values[pick(test, key->value_count)]);
		if (key->context) /* A key that is set twice keeps its first value. */
			setting_list_add(&test->settings, key->context, error);
		setting_list_add(&test->settings, text, error);
	}
}

/* Returns the frame with the settings, or NULL. */
static struct scenario *fix(const struct fixed_case *test, const struct scenario *frame,
			    const struct setting_list *settings, struct complaints *complaints)
{
	if (!test->in_file)
		return frame_with_settings(frame, settings, complaints);
	if (test->template)
		return frame_read("scenario.yaml", settings, complaints);
	struct node *root = tree_of(scenario_emit(frame));

	tree_put(root, "run", NULL);
	settings_apply(root, settings->settings, settings->count, complaints);
	struct scenario *fixed = complaints->count ? NULL
						   : frame_from_tree("f.yaml", root, complaints);

	tree_free(root);
	return fixed;
}

/* ---- Checking it ----------------------------------------------------------------------------- */

static struct complaints reapplied;

/* Returns the scenario of a seed with the settings applied again, or NULL if that is invalid. */
static struct scenario *reapply(const struct fixed_case *test, const struct scenario *frame,
				uint64_t seed)
{
	struct node *root = tree_of(world_text(frame, seed));

	reapplied.count = reapplied.odd_count = 0;
	settings_apply(root, test->settings.settings, test->settings.count, &reapplied);
	struct scenario *read = reapplied.count ? NULL
						: scenario_from_tree("f.yaml", root, &reapplied);

	tree_free(root);
	return read;
}

static bool selects_app(const struct fixed_case *test)
{
	for (unsigned i = 0; i < test->settings.count; i++)
		if (strstr(test->settings.settings[i]->text, ".app"))
			return true;
	return false;
}

static bool refusal_is_right(const struct fixed_case *test, const char *error)
{
	for (unsigned i = 0; i < test->frame_count && !selects_app(test); i++) {
		const struct scenario *frame = fix(test, test->frames[i], &(struct setting_list){0},
						   &(struct complaints){0});

		for (uint64_t seed = 1; seed <= 1 + WITNESSES / test->frame_count; seed++)
			if (reapply(test, frame, seed))
				return report(test, frame->name, seed, "refused", error);
	}
	return true;
}

static bool search_warns_of(const struct fixed_case *test, const char *path)
{
	for (unsigned i = 0; i < test->complaints.odd_count; i++)
		if (strcmp(test->complaints.odd[i].ignored_key, path) == 0)
			return true;
	return false;
}

/* Compares the canonical texts of each fixed key. The defaults within a list may be derived. */
static bool keeps_settings(const struct fixed_case *test, const struct scenario *sample,
			   const struct scenario *again)
{
	for (unsigned i = 0; i < reapplied.odd_count; i++)
		if (reapplied.odd[i].ignored_key[0]) /* A sample omits a key without an effect. */
			return true;
	struct node *sampled = tree_of(scenario_emit(sample));
	struct node *wanted = tree_of(scenario_emit(again));
	bool keeps = true;

	for (unsigned i = 0; i < test->settings.count; i++) {
		const struct node *setting = test->settings.settings[i];
		const struct node *a = tree_path_find(sampled, setting->text);
		const struct node *b = tree_path_find(wanted, setting->text);

		if (setting->value->kind == NODE_TEXT && !search_warns_of(test, setting->text))
			keeps &= a && b ? tree_equal(a, b) : a == b;
	}
	tree_free(sampled);
	tree_free(wanted);
	return keeps;
}

static bool sample_is_valid(const struct fixed_case *test, const struct scenario *frame,
			    uint64_t seed)
{
	static struct complaints complaints;
	char *text = world_text(frame, seed);
	struct scenario *sample = scenario_parse("f.yaml", text, strlen(text), &complaints);

	free(text);
	if (!sample)
		return report(test, frame->name, seed, "invalid sample", complaints.list[0].text);
	struct scenario *again = reapply(test, frame, seed);

	if (!again || !keeps_settings(test, sample, again))
		return report(test, frame->name, seed, "not fixed",
			      again ? "the sample has another value" : "the sample contradicts it");
	scenario_free(again);
	scenario_free(sample);
	return true;
}

/* Returns whether the protocol itself warns of its options or its quorums. */
static bool is_unsafe(const struct scenario *scenario)
{
	struct text names = {0};
	bool unsafe = false;

	for (unsigned i = 0; i < scenario->group_count; i++)
		unsafe |= scenario->groups[i].unsound[0] ||
			  quorums_apart(scenario, &scenario->groups[i], &names);
	free(names.bytes);
	return unsafe;
}

static bool exceeds_fault_model(const struct scenario *frame)
{
	const struct fault failure = failure_fault(&frame->failures);

	for (unsigned i = 0; failures_enabled(&frame->failures) && i < frame->group_count; i++)
		if (group_excludes(frame, &frame->groups[i], &failure))
			return true;
	for (unsigned i = 0; frame->link.alter && i < frame->group_count; i++)
		if (!frame->groups[i].protocol->survives.survives_corruption)
			return true;
	return false;
}

static bool run_has_no_finding(const struct fixed_case *test, struct theatre *theatre,
			       const struct scenario *frame, uint64_t seed)
{
	static struct run_result result;
	const struct run_options options = {
		.seed = seed,
		.on_suspicion = true,
		.reduced_budget = CHECK_BUDGET_REDUCED,
		.events_max = frame->traits.out_of_process ? PROGRAM_EVENTS : RUN_EVENTS};
	struct finding_key key;

	run_scenario(theatre, frame, &options, &result);
	if (result.verdict == HOLDS || result.events >= options.events_max ||
	    strstr(result.reason_id, "outside-fault-model") || result.out_of_check_budget)
		return true;
	if (result.verdict == UNKNOWN && exceeds_fault_model(frame))
		return true;
	/* The fixed faults may be too many for a run. */
	if ((frame->nemesis_count || failures_enabled(&frame->failures)) &&
	    strcmp(result.reason_id, "limit-faults") == 0)
		return true;
	if (result.verdict == VIOLATED && is_unsafe(theatre_scenario(theatre)) &&
	    judges[result.check.first.judge].part_of != PART_OF_LIVE)
		return true;
	if (sample_lacks_room(theatre_sample(theatre)) &&
	    (result.verdict == UNKNOWN || judges[result.check.first.judge].part_of == PART_OF_LIVE))
		return true;
	finding_of_run(theatre_scenario(theatre), &result, &key);
	return report(test, frame->name, seed, key.id,
		      result.verdict == VIOLATED ? result.check.first.sentence : result.reason);
}

static pid_t case_process;

static void abandon_case(int signal)
{
	(void)signal;
	kill(case_process, SIGKILL);
	raise(SIGKILL);
}

/* A repetition in a child process inherits the limit. Its death alone would be a finding. */
static void limit_cpu_time(void)
{
	case_process = getpid();
	signal(SIGXCPU, abandon_case);
	setrlimit(RLIMIT_CPU, &(struct rlimit){CASE_SECONDS, RLIM_INFINITY});
}

static enum outcome_of_case try_case(struct fixed_case *test)
{
	struct complaints *complaints = &test->complaints;
	struct scenario *fixed[FRAMES_MAX];
	unsigned count = 0;

	choose_system(test);
	choose_settings(test);
	if (getenv("ONLY_CASE"))
		report(test, test->frames[0]->name, 0, "trying", "");
	else if (test_level() == LEVEL_ALL && !test->frames[0]->traits.out_of_process)
		limit_cpu_time();
	for (unsigned i = 0; i < test->frame_count && count < RUNS; i++) {
		complaints->count = complaints->odd_count = 0;
		fixed[count] = fix(test, test->frames[i], &test->settings, complaints);
		count += fixed[count] != NULL;
	}
	if (!count) /* A template's file or a `draw` in a file fixes other keys too. */
		return (test->in_file && (test->template || test->frames[0]->draw)) ||
				       refusal_is_right(test, complaints->list[0].text)
			       ? CASE_REFUSED
			       : CASE_FAILED;
	struct theatre *theatre = theatre_open(ARENA_BASE);
	const uint64_t first = 1 + pick(test, 1000000);
	const unsigned runs = fixed[0]->traits.out_of_process ? 1 : RUNS;
	bool passes = true;

	for (unsigned i = 0; i < SAMPLES && passes; i++)
		passes = sample_is_valid(test, fixed[i % count], first + i) &&
			 (i >= runs ||
			  run_has_no_finding(test, theatre, fixed[i % count], first + i));
	theatre_close(theatre);
	return passes ? CASE_PASSED : CASE_FAILED;
}

/* Returns the exit status of the case's process, or -1 after a signal. */
static int run_case(unsigned number)
{
	static struct fixed_case test;
	int status = 0;

	fflush(NULL);
	const pid_t child = fork();

	if (child == 0) {
		test.number = number;
		test.pcg = choice_pcg(&(struct choices){.seed = samples_seed(number)}, 0);
		named_code_allow(NAMED_CODE_ALL);
		guard_open();
		_exit((int)try_case(&test));
	}
	CU_ASSERT_FATAL(child > 0 && waitpid(child, &status, 0) == child);
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL)
		return CASE_ABANDONED;
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void a_correct_system_has_no_finding_with_any_fixed_keys(void)
{
	const char *only = getenv("ONLY_CASE");
	const unsigned first = only ? (unsigned)strtoul(only, NULL, 10) : 1;
	const unsigned count = only ? 1 : samples_count(10, 40, 12000);
	unsigned passed = 0, refused = 0, abandoned = 0;

	shell_begin();
	EQUAL(shell("$ORDEAL init c && $ORDEAL init --language python python && "
		    "$ORDEAL init --server server && "
		    "cc -shared -fPIC -I$HERE -o c/protocol.so c/protocol.c"),
	      0);
	for (unsigned number = first; number < first + count; number++) {
		const int outcome = run_case(number);

		if (outcome < CASE_PASSED || outcome > CASE_FAILED)
			printf("\n  case %u: %s", number,
			       outcome == CASE_ABANDONED ? "abandoned" : "crashed");
		abandoned += outcome == CASE_ABANDONED;
		passed += outcome == CASE_PASSED;
		refused += outcome == CASE_REFUSED;
	}
	printf("\n  %u cases: %u passed, %u were rightly refused\n", count, passed, refused);
	EQUAL(passed + refused + abandoned, count);
	CU_ASSERT(only || passed > count / 2);
	shell_end();
}

static void every_key_has_values(void)
{
	static struct scenario *frames[FRAMES_MAX];
	static struct fixed_key keys[FIXED_KEYS_MAX];

	for (int count = frames_add(NULL, frames, 0); count-- > 0; scenario_free(frames[count]))
		for (unsigned i = fixed_keys_list(frames[count], keys); i-- > 0;)
			assert_equal(keys[i].value_count > 0, true, keys[i].path, __FILE__,
				     __LINE__);
}

static void a_search_warns_that_it_ignores_the_fit(void)
{
	static struct fixed_case test;
	char error[SETTING_ERROR_MAX];
	int count = frames_add("raft", test.frames, 0);

	setting_list_add(&test.settings, "network.default.latency=200ms", error);
	setting_list_add(&test.settings, "run.fit=full", error);
	for (unsigned in_file = 0; in_file < 2; in_file++) {
		test.in_file = in_file;
		test.complaints.count = test.complaints.odd_count = 0;
		struct scenario *frame = fix(&test, test.frames[0], &test.settings,
					     &test.complaints);

		CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
		EQUAL(frame->fit, FIT_NONE);
		EQUAL(frame->groups[0].patience, test.frames[0]->groups[0].patience);
		CU_ASSERT(search_warns_of(&test, "run.fit"));
		scenario_free(frame);
	}
	while (count > 0)
		scenario_free(test.frames[--count]);
	setting_list_free(&test.settings);
}

/* ---- The command ----------------------------------------------------------------------------- */

#define FUZZ "$ORDEAL fuzz --jobs 1 "

static void searches_with_one_fixed_key_pass(void)
{
	static const char *const arguments[] = {
		"raft --set workload.keys=1",
		"raft --set cluster.app=register --set workload.rate=20/s",
		"raft --set workload.rate=20/s",
		"raft --set workload.arrival=poisson",
		"raft --set 'workload.mix={read: 90%, write: 10%}'",
		"raft --set workload.keys=1000",
		"raft --set failures.target=n6",
		"raft --set 'workload.mix={read: 100%}'",
		"threepc --set network.default.latency=300ms",
		"registry --set cluster.instances.servers=3",
		"threepc --set disk.sync=200ms",
		"threepc --set 'process.service=exponential(mean=60ms)'",
		"epaxos --set network.default.bandwidth=10KB/s",
		"shards --set network.default.bandwidth=10KB/s",
		"multipaxos --set workload.timeout=20ms",
	};
	char line[200];

	shell_begin();
	for (size_t i = 0; i < sizeof(arguments) / sizeof(arguments[0]); i++) {
		snprintf(line, sizeof(line), FUZZ "--runs 12 --protocol %s", arguments[i]);
		assert_equal(shell(line), 0, line, __FILE__, __LINE__);
	}
	shell_end();
}

static void only_fixed_keys_contradict_each_other(void)
{
	shell_begin();
	EQUAL(shell(FUZZ "--runs 2 --protocol single --set workload.keys=1"), 0);
	CONTAINS(shell_err(), "omits 1 of 4 clusters, such as single-bank");
	EQUAL(shell(FUZZ "--protocol single --set workload.keys=1 --set cluster.app=bank"), 2);
	CONTAINS(shell_err(), "too few keys for \"transfer\"");
	EQUAL(shell(FUZZ "--protocol single --set workload.rate=9/s --set workload.arrival=closed"),
	      2);
	EQUAL(shell(FUZZ "--protocol raft --protocol abd --set cluster.options.batch=1"), 2);
	EQUAL(shell(FUZZ "--protocol single --set workload.rate=9/s --set run.heal=2s "
			 "--set run.duration=1s"),
	      2);
	CONTAINS(shell_err(), "heal: the time is after the end");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "closed-loop"));
	shell_end();
}

static void a_search_without_room_says_so(void)
{
	shell_begin();
	EQUAL(shell(FUZZ "--runs 20 --protocol raft --set cluster.app=register "
			 "--set cluster.nodes=3 --set cluster.options.heartbeat=2s "
			 "--set cluster.options.election_timeout=20ms..20ms --fail-fast "
			 "--shrink-budget 1"),
	      1);
	CONTAINS(shell_out(), "may leave no room");
	/* The estimate is the same here, but the runs pass all checks. */
	EQUAL(shell(FUZZ "--runs 20 --protocol single --set workload.timeout=1s "
			 "--set workload.backoff=200ms --verbose"),
	      0);
	CONTAINS(shell_out(), "heal checked in ");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "heal checked in 0 of"));
	shell_end();
}

/* The sampler rates this backoff as too long for the timeout. */
#define HASTY                                                                                      \
	FUZZ "--runs 12 --protocol primary-backup --set cluster.nodes=3 "                          \
	     "--set workload.timeout=1s --set workload.backoff=500ms "

/* The broken primary never serves after its third boot, so some runs pass all checks. */
static void a_lack_of_room_hides_no_bug(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init c && cc -shared -fPIC -I$HERE -o correct.so c/protocol.c && "
		    "sed -i 's/if (!is_serving(node) /&\\&\\& node->term < 3 /' c/protocol.c && "
		    "cc -shared -fPIC -I$HERE -o stuck.so c/protocol.c"),
	      0);
	EQUAL(shell(HASTY "--plugin ./correct.so"), 0);
	EQUAL(shell(HASTY "--plugin ./stuck.so --fail-fast --shrink-budget 1"), 1);
	shell_end();
}

/* Returns how many of 100 samples of Raft may stall with these settings, which end with NULL. */
static unsigned count_stalling_samples(const char *const *texts)
{
	static struct scenario *frames[FRAMES_MAX];
	struct setting_list settings = {0};
	char error[SETTING_ERROR_MAX];
	int count = frames_add("raft", frames, 0);
	unsigned stalling = 0;

	for (; *texts; texts++)
		setting_list_add(&settings, *texts, error);
	struct scenario *frame = frame_with_settings(frames[0], &settings, &(struct complaints){0});

	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	for (uint64_t seed = 1; seed <= 100; seed++) {
		struct sample *sample = sample_new(frame, frame, seed);

		stalling += sample_may_stall(sample);
		sample_free(sample);
	}
	scenario_free(frame);
	while (count > 0)
		scenario_free(frames[--count]);
	setting_list_free(&settings);
	return stalling;
}

static void sampled_keys_add_no_needless_stall(void)
{
	static const char *const short_heartbeat[] = {"cluster.options.heartbeat=5ms",
						      "network.default.latency=20ms", NULL};
	static const char *const unrelaxed[] = {"workload.timeout=1s", "workload.backoff=600ms",
						"run.safety_only=false", NULL};

	CU_ASSERT(count_stalling_samples(short_heartbeat) < 70);
	EQUAL(count_stalling_samples(unrelaxed), 0);
}

static void extreme_durations_leave_valid_samples(void)
{
	struct fixed_case test = {.protocol = "raft"};
	char error[SETTING_ERROR_MAX];
	int count = frames_add(test.protocol, test.frames, 0);

	setting_list_add(&test.settings, "cluster.options.heartbeat=25m", error);
	setting_list_add(&test.settings, "workload.voters_change=50us", error);
	struct scenario *frame = fix(&test, test.frames[0], &test.settings,
				     &(struct complaints){0});

	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	for (uint64_t seed = 1; seed <= 40; seed++) {
		char *text = world_text(frame, seed);

		CU_ASSERT(sample_is_valid(&test, frame, seed));
		CU_ASSERT_PTR_NULL(strstr(text, "election_timeout: 1h"));
		free(text);
	}
	scenario_free(frame);
	while (count > 0)
		scenario_free(test.frames[--count]);
	setting_list_free(&test.settings);
}

/* With a narrow range, a deaf candidate with a fast clock would block every election. */
static void a_lasting_cut_meets_random_timeouts(void)
{
	struct fixed_case test = {.protocol = "raft"};
	char error[SETTING_ERROR_MAX];
	int count = frames_add(test.protocol, test.frames, 0);
	unsigned cuts = 0;

	setting_list_add(&test.settings, "clocks.drift=100000ppm", error);
	struct scenario *frame = fix(&test, test.frames[0], &test.settings,
				     &(struct complaints){0});

	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	for (uint64_t seed = 1; seed <= 2000; seed++) {
		struct sample *sample = sample_new(frame, frame, seed);
		const struct scenario *sampled = sample_scenario(sample);
		const struct raft_options *options = sampled->groups[0].options;
		const nanoseconds *range = options->election_timeout;
		const struct nemesis *nemesis = &sampled->nemeses[0];

		if (sampled->nemesis_count && nemesis->direction == DIRECTION_INBOUND &&
		    !sampled->safety_only && !sampled->delay_after_heal) {
			CU_ASSERT(range[1] - range[0] > range[0] / 4);
			cuts++;
		}
		sample_free(sample);
	}
	CU_ASSERT(cuts >= 20);
	scenario_free(frame);
	while (count > 0)
		scenario_free(test.frames[--count]);
	setting_list_free(&test.settings);
}

/* These protocols derive indexes and sizes from fields. A sanitizer's report gives status 70. */
static void corrupted_fields_are_only_inconclusive(void)
{
	static const char *const names[] = {"twopc", "paxoscommit", "synod"};
	char line[200];

	shell_begin();
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		snprintf(line, sizeof(line),
			 FUZZ "--runs 20 --shrink-budget 1 --found f%zu --protocol %s "
			      "--set network.default.corrupt_undetected=3%%",
			 i, names[i]);
		assert_equal(shell(line), 3, line, __FILE__, __LINE__);
	}
	shell_end();
}

static void planted_bugs_are_detected_with_a_fixed_key(void)
{
	static const char *const settings[] = {
		"workload.rate=50/s", "workload.timeout=100ms", "network.default.latency=300ms",
		"cluster.options.heartbeat=500ms", "network.default.bandwidth=100KB/s"};
	char line[200];

	shell_begin();
	for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
		snprintf(line, sizeof(line),
			 FUZZ
			 "--runs 500 --fail-fast --shrink-budget 1 --found f%zu --protocol raft "
			 "--bug raft.ignores-log --set %s",
			 i, settings[i]);
		assert_equal(shell(line), 1, line, __FILE__, __LINE__);
	}
	shell_end();
}

CU_TestInfo fixed_keys_tests[] = {
	{"every key has values", every_key_has_values},
	{"a correct system has no finding with any fixed keys",
	 a_correct_system_has_no_finding_with_any_fixed_keys},
	{"a search warns that it ignores the fit", a_search_warns_that_it_ignores_the_fit},
	{"searches with one fixed key pass", searches_with_one_fixed_key_pass},
	{"only fixed keys contradict each other", only_fixed_keys_contradict_each_other},
	{"a search without room says so", a_search_without_room_says_so},
	{"a lack of room hides no bug", a_lack_of_room_hides_no_bug},
	{"sampled keys add no needless stall", sampled_keys_add_no_needless_stall},
	{"planted bugs are detected with a fixed key", planted_bugs_are_detected_with_a_fixed_key},
	{"extreme durations leave valid samples, with random election timeouts",
	 extreme_durations_leave_valid_samples},
	{"a lasting cut meets timeouts that are random despite the drift",
	 a_lasting_cut_meets_random_timeouts},
	{"corrupted fields are only inconclusive", corrupted_fields_are_only_inconclusive},
	CU_TEST_INFO_NULL,
};

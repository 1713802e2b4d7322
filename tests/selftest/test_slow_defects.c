/*
 * Self-test: slowness excuses no defect, and a correct system passes however slow it is. The store
 * of awkward/ gets the defects of defects/defect.h and livelocks, under each cause of slowness.
 *
 * A case is named KIND/CAPACITY/QUEUEING/FAILOVER_MS/LOAD/DELAYS/VARIANT, such as
 * `server/5/fair/0/burst/slow-disks/key-hangs`. The name and TEST_SEED determine its seed.
 * ONLY_CASE=PATTERN selects cases, and prints their scenarios and violations if they fail.
 */
#include <fnmatch.h>
#include <unistd.h>
#include <zlib.h>

#include "sim/base/compare.h"
#include "sim/run/run.h"
#include "sim/search/workers/child.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/samples.h"
#include "tests/selftest/awkward_scenario.h"
#include "tests/tests.h"

#define COUNT(array)              (sizeof(array) / sizeof((array)[0]))
#define TOO_SLOW                  "too slow for this check"
#define DEFECT(type, scope, mode) (DEFECTIVE + 100 * (type) + 10 * (scope) + (mode))

enum known_verdict {
	PASSES,     /* The run holds. */
	FAILS,      /* It is violated or inconclusive. */
	IS_NOTICED, /* The same, or a condition. No repetition can tell such a defect from slowness.
		     */
	LIVELOCK,   /* It is violated, and the message names the livelock. */
};

/* All nodes restart before the first three loads. A burst leaves a backlog that outlasts the bound
 * for settling, and an overload lasts longer than the bound for progress. A cut isolates n3 for
 * that long. The next two loads have no fault, and end before and after that bound. The last is
 * brief, and sets `run.delay_after_heal`, as fuzzing does if it expects overload. */
enum load { LIGHT, BURST, OVERLOAD, CUT, BRIEF, STEADY, RELAXED };
static const char *const loads[] = {"light", "burst",  "overload", "cut",
				    "brief", "steady", "relaxed"};
static const long load_timeouts[] = {8, 2, 40, 100, 8, 40, 8}; /* Their durations. */
#define RESTARTS "@(light|burst|overload)"

static const struct variant {
	const char *name;
	int64_t dropping;
	enum known_verdict expectation;
	const char *applies; /* A pattern for KIND/CAPACITY/QUEUEING/FAILOVER_MS/LOAD/DELAYS. */
} variants[] = {
	{"correct", DROPS_NOTHING, PASSES, "*"},
	{"key-refuses", DEFECT(0, ONE_KEY, REFUSES), FAILS, "!(maelstrom*)/" RESTARTS "/*"},
	{"key-hangs", DEFECT(0, ONE_KEY, HANGS), FAILS, "!(maelstrom*)/" RESTARTS "/*"},
	{"key-loses", DEFECT(0, ONE_KEY, LOSES), FAILS, "*/" RESTARTS "/*"},
	{"key-lies", DEFECT(0, ONE_KEY, LIES), FAILS, "*/" RESTARTS "/*"},
	{"node-hangs", DEFECT(0, ONE_NODE, HANGS), FAILS, "*/" RESTARTS "/*"},
	{"node-refuses", DEFECT(0, ONE_NODE, REFUSES), IS_NOTICED, "*/" RESTARTS "/*"},
	{"read-refuses", DEFECT(JOB_READ, ONE_OPERATION, REFUSES), FAILS, "*/" RESTARTS "/*"},
	{"read-hangs", DEFECT(JOB_READ, ONE_OPERATION, HANGS), FAILS, "*/" RESTARTS "/*"},
	{"read-lies", DEFECT(JOB_READ, ONE_OPERATION, LIES), FAILS, "*/" RESTARTS "/*"},
	{"write-refuses", DEFECT(JOB_WRITE, ONE_OPERATION, REFUSES), FAILS, "*/" RESTARTS "/*"},
	{"write-hangs", DEFECT(JOB_WRITE, ONE_OPERATION, HANGS), FAILS, "*/" RESTARTS "/*"},
	{"write-loses", DEFECT(JOB_WRITE, ONE_OPERATION, LOSES), FAILS, "*/" RESTARTS "/*"},
	{"request-hangs", DEFECT(0, ONE_REQUEST, HANGS), IS_NOTICED, "*/light/*"},
	{"child-hangs", DEFECT(0, ONE_CHILD, HANGS), IS_NOTICED, "*/" RESTARTS "/*"},
	{"awaits-every-node", AWAITS_EVERY_NODE, FAILS, "!(maelstrom*)/cut/*"},
	{"debounces", DEBOUNCES, LIVELOCK, "*/@(brief|steady|relaxed)/*"},
	/* Its batch takes up to three service times, which must not exceed the declared timeout. */
	{"debounces-briefly", DEBOUNCES_BRIEFLY, PASSES,
	 "*/@(50/@(fair|unfair)/*|50/batched/1000|5/@(fair|unfair)/1000)/@(brief|steady|relaxed)/"
	 "*"},
	{"syncs-when-idle", SYNCS_WHEN_IDLE, FAILS, "*/@(fair|unfair)/0/@(brief|steady|relaxed)/*"},
	{"syncs-with-heartbeats", SYNCS_WHEN_IDLE, PASSES,
	 "*/@(200|1000)/@(brief|steady|relaxed)/*"},
	{"sheds", SHEDS, PASSES, "*/50/@(fair|unfair)/*/@(brief|relaxed)/*"},
};

/* A single node has no cut. A long, dense livelock fills the queue, and may then refuse requests.
 * The clients of a server or a Maelstrom program have one request in progress each, so a node that
 * holds requests also ends its load. A program's events are too costly for frequent heartbeats. */
static const char *const omitted[] = {"*/0/cut/*/*", "*/50/@(fair|unfair)/1000/*/debounces",
				      "@(maelstrom|server)/*/@(debounces|syncs-when-idle)",
				      "@(external|maelstrom|server)/@(50/*|*/200/*)"};

struct test_case {
	enum awkward_kind kind;
	struct design design;
	enum load load;
	bool slow_disks, slow_links;
	const struct variant *variant;
	char name[100];
	unsigned seed;
};

static struct totals {
	unsigned cases, excused, false_alarms, false_passes;
} totals;

/* Returns the protocol timeout that Ordeal uses. */
static long patience_ms(const struct test_case *test)
{
	const long declared = design_timeout(&test->design) / NS_PER_MS;

	return test->kind == MAELSTROM ? MAELSTROM_TIMEOUT_MS
				       : declared + (test->kind == SERVER ? 1000 : 0);
}

/* Writes the rates after the first phase, and returns the time of the heal. */
static long write_load(FILE *file, const struct test_case *test, long start)
{
	const long patience = patience_ms(test), capacity = test->design.capacity;
	const long twice_per_service = INT64_C(2000000000) / design_service_time(&test->design) + 1;

	if (test->load == BURST)
		fprintf(file, "{at: %ldms, rate: %ld/s}", start, 25 * capacity);
	else if (test->load == OVERLOAD)
		fprintf(file, "{at: %ldms, rate: %ld/s}", start, 2 * capacity);
	else if (test->load >= BRIEF)
		fprintf(file, "{at: %ldms, rate: %ld/s}", start, twice_per_service);
	else
		fprintf(file, "{at: %ldms, rate: %ld/s}", start, capacity < 50 ? 2L : 10L);
	return start + patience * load_timeouts[test->load];
}

/* The first phase has a light load, which writes each key. As in fuzzing, `request-slow` is
 * waived. A gap between two arrivals would end a livelock, so it gets no jitter, no retries, and
 * only short detours through a follower. */
static void write_scenario(FILE *file, const struct test_case *test)
{
	const long patience = patience_ms(test),
		   timeout = design_timeout(&test->design) / NS_PER_MS;
	const long restart = 20000 + 4 * patience, start = restart + 4 * patience;
	const long sync_us = test->slow_disks ? 30 * timeout : 100;
	const bool is_regular = test->load >= BRIEF && test->variant->expectation != PASSES;
	const long service_us = design_service_time(&test->design) / 1000;
	const long slow_latency_us = is_regular ? lesser(30 * timeout, service_us / 8)
						: 30 * timeout;
	const long latency_us = test->slow_links ? slow_latency_us : 100;

	fprintf(file,
		"scenario: 1\nname: s\nnetwork: {default: {latency: 'uniform(%ldus, %ldus)'}}\n"
		"disk: {sync: 'uniform(%ldus, %ldus)'}\n",
		latency_us, is_regular ? latency_us + 1 : 2 * latency_us, sync_us, 2 * sync_us);
	/* With this skew, `lin-kv` does not replace its keys by new ones. */
	fprintf(file,
		"workload: {keys: %d, clients: 12, timeout: %ldms%s%s,\n"
		"  mix: {read: 25%%, write: 75%%}, arrival: constant, rate: [{at: 0s, rate: 2/s}, ",
		STORE_KEYS, 2 * patience, is_regular ? ", patience: 0s" : "",
		test->kind == MAELSTROM ? ", skew: scrambled_zipf" : "");
	const long heal = write_load(file, test, start);

	fprintf(file, "]}\nrun: {duration: %ldms, heal: %ldms, waive: [request-slow]%s}\n", heal,
		heal, test->load == RELAXED ? ", delay_after_heal: 100us" : "");
	fputs("expect: [safe, linearizable]\n", file);
	if (test->load == CUT)
		fprintf(file, "faults: [{at: %ldms, isolate: n3}]\n", start);
	else if (test->load < CUT)
		fprintf(file, "faults: [{at: %ldms, crash: all, for: 1ms}]\n", restart);
	awkward_write_system(file, test->kind, &test->design);
}

struct case_outcome {
	enum verdict verdict;
	bool has_condition, is_too_slow;
	char text[SENTENCE_MAX]; /* The violation, or the reason for an unknown verdict. */
};

/* The two plug-ins have the same name, so each run needs its own process. */
static void run_plugin(int parent, void *context)
{
	const struct test_case *test = context;
	static struct run_result result;
	struct complaints complaints = {0};
	const char *text = shell_text("s.yaml");
	const struct scenario *scenario = chdir(getenv("T")) == 0
						  ? contended_parse("s", text, strlen(text),
								    &complaints)
						  : NULL;

	if (!scenario)
		return;
	run_scenario(
		theatre_open(ARENA_BASE), scenario,
		&(struct run_options){.seed = test->seed, .reduced_budget = CHECK_BUDGET_REDUCED},
		&result);
	struct case_outcome outcome = {.verdict = result.verdict};

	for (unsigned i = 0; i < JUDGES_BUILTIN; i++)
		outcome.is_too_slow |= i != JUDGE_RESPONSIVENESS &&
				       strstr(result.check.unknown[i], TOO_SLOW) != NULL;
	for (unsigned i = 0; i < result.obligations.count; i++)
		outcome.has_condition |= obligation_is_condition(&result.obligations.list[i]);
	snprintf(outcome.text, sizeof(outcome.text), "%s",
		 result.check.violated ? result.check.first.sentence : result.reason);
	child_tell(parent, &outcome, sizeof(outcome));
}

static struct case_outcome run_program(const struct test_case *test)
{
	char command[100];

	snprintf(command, sizeof(command),
		 "rm -rf out; PATH=. $ORDEAL run s.yaml --jobs 1 --no-plots --seed %u", test->seed);
	const int status = shell(command);
	const char *json = shell_text("out/latest/verdict.json"),
		   *message = strstr(json, "\"sentence\"");
	struct case_outcome outcome = {.verdict = status == 0   ? HOLDS
						  : status == 1 ? VIOLATED
								: UNKNOWN,
				       .is_too_slow = strstr(json, TOO_SLOW) != NULL,
				       .has_condition = !strstr(json, "\"conditions\": []")};

	CU_ASSERT(status == 0 || status == 1 || status == 3);
	snprintf(outcome.text, sizeof(outcome.text), "%s", message ? message : shell_out());
	return outcome;
}

static bool is_expected(enum known_verdict expectation, const struct case_outcome *outcome)
{
	switch (expectation) {
	case PASSES: return outcome->verdict == HOLDS;
	case FAILS: return outcome->verdict != HOLDS;
	case IS_NOTICED:
		return outcome->verdict != HOLDS || outcome->has_condition || outcome->is_too_slow;
	default: return outcome->verdict == VIOLATED && strstr(outcome->text, "livelock");
	}
}

static void run_case(struct test_case *test)
{
	const enum known_verdict expectation = test->variant->expectation;
	struct case_outcome outcome = {.verdict = UNKNOWN};
	char text[2000];
	FILE *file = fmemopen(text, sizeof(text), "w");

	write_scenario(file, test);
	fclose(file);
	shell_file("s.yaml", text);
	if (test->kind == PLUGIN) {
		EQUAL(shell(test->slow_disks ? "ln -sf blocking.so plugin.so"
					     : "ln -sf nonblocking.so plugin.so"),
		      0);
		CU_ASSERT(child_call(run_plugin, test, &outcome, sizeof(outcome)));
	} else {
		outcome = run_program(test);
	}
	totals.cases++;
	totals.excused += outcome.is_too_slow;
	if (is_expected(expectation, &outcome))
		return;
	++*(expectation == PASSES ? &totals.false_alarms : &totals.false_passes);
	printf("\n  %s: %s%s", test->name, verdict_names[outcome.verdict],
	       outcome.is_too_slow ? ", too slow" : "");
	if (getenv("ONLY_CASE"))
		printf("\n%s\n# Seed %u\n%s", outcome.text, test->seed, text);
	fflush(stdout);
}

/* Removes the lowest digit from `*number`, and returns it. */
static size_t take_digit(size_t *number, size_t base)
{
	const size_t digit = *number % base;

	*number /= base;
	return digit;
}

/* Fills in case `number` of its kind, and names it without its variant. Returns false after the
 * last one. */
static bool generate(struct test_case *test, size_t number)
{
	static const char *const kinds[] = {"plugin", "external", "maelstrom", "server"};
	static const char *const queueings[QUEUEINGS] = {"fair", "unfair", "batched"};
	static const char *const delays[] = {"fast", "slow-disks", "slow-links", "slow"};
	static const int64_t capacities[] = {5, 50}, failovers[] = {0, 200, 1000};
	const size_t delay = take_digit(&number, COUNT(delays));
	struct design *design = &test->design;

	test->slow_disks = delay & 1;
	test->slow_links = delay & 2;
	test->load = (enum load)take_digit(&number, COUNT(loads));
	test->variant = &variants[take_digit(&number, COUNT(variants))];
	design->capacity = capacities[take_digit(&number, COUNT(capacities))];
	design->queueing = (int64_t)take_digit(&number, QUEUEINGS);
	design->failover_ms = failovers[take_digit(&number, COUNT(failovers))];
	design->boot_ms = 100;
	design->dropping = test->variant->dropping;
	snprintf(test->name, sizeof(test->name), "%s/%ld/%s/%ld/%s/%s", kinds[test->kind],
		 design->capacity, queueings[design->queueing], design->failover_ms,
		 loads[test->load], delays[delay]);
	return number == 0;
}

static bool matches(const char *pattern, const char *name)
{
	return fnmatch(pattern, name, FNM_EXTMATCH) == 0;
}

/* Appends the variant to the case's name. Returns false if the case does not exist. */
static bool complete_name(struct test_case *test)
{
	const size_t length = strlen(test->name);
	bool exists = matches(test->variant->applies, test->name);

	snprintf(test->name + length, sizeof(test->name) - length, "/%s", test->variant->name);
	for (size_t i = 0; i < COUNT(omitted); i++)
		exists &= !matches(omitted[i], test->name);
	return exists;
}

/* Runs one case in `one_in`, or each case that ONLY_CASE selects. */
static void cross(enum awkward_kind kind, unsigned one_in)
{
	const char *only = getenv("ONLY_CASE");
	struct test_case test = {.kind = kind};

	totals = (struct totals){0};
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/awkward/* . && mv plugin.so nonblocking.so"), 0);
	for (size_t i = 0; generate(&test, i); i++) {
		if (!complete_name(&test))
			continue;
		test.seed = (unsigned)crc32(samples_seed(0), (const Bytef *)test.name,
					    (uInt)strlen(test.name));
		if (only ? matches(only, test.name) : test.seed % one_in == 0)
			run_case(&test);
	}
	printf("\n  %u cases: %u too slow, %u false alarms, %u false passes\n", totals.cases,
	       totals.excused, totals.false_alarms, totals.false_passes);
	EQUAL(totals.false_alarms + totals.false_passes, 0);
	shell_end();
}

static void plugins(void)
{
	cross(PLUGIN, samples_one_in(199, 41));
}

/* A program's run costs about ten times as much as a plug-in's. */
static void programs(void)
{
	for (enum awkward_kind kind = EXTERNAL; kind <= SERVER; kind++)
		cross(kind, 5 * samples_one_in(499, 127));
}

CU_TestInfo slow_defects_tests[] = {
	{"slowness excuses no defect of a plug-in", plugins},
	{"slowness excuses no defect of a program", programs},
	CU_TEST_INFO_NULL,
};

/*
 * Self-test: fuzzing tells a slow system from one that drops requests or livelocks. The
 * system is in awkward/.
 *
 * A case is named KIND/CAPACITY/QUEUEING/BOOT_MS/FAILOVER_MS, such as `server/5/unfair/100/1000`.
 * The name and TEST_SEED determine its seeds and its defect. ONLY_CASE=PATTERN runs the cases whose
 * names match, and prints their scenarios and reports if they fail.
 */
#include <fnmatch.h>
#include <zlib.h>

#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/selftest/awkward_scenario.h"
#include "tests/tests.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const struct {
	const char *name;
	unsigned runs; /* Of each search. */
	const char
		*samples[2]; /* Of the quick and full level. An overloaded program is expensive. */
} kinds[] = {
	[PLUGIN] = {"plugin",
		    40,
		    {"*/@(50/fair/100/0|5/unfair/100/1000|5000/batched/30000/30000)",
		     "*/@(5/unfair|50/fair|5000/batched)/*"}},
	[EXTERNAL] = {"external", 12, {"*/50/batched/100/0", "*/50/batched/100/@(0|1000)"}},
	[MAELSTROM] = {"maelstrom", 12, {"*/5/unfair/100/0", "*/5/unfair/100/0"}},
	[SERVER] = {"server", 12, {"*/5/unfair/100/0", "*/5/unfair/100/0"}},
};

struct test_case {
	enum awkward_kind kind;
	struct design design;
	char name[60];
	uLong hash;
};

static struct totals {
	unsigned systems, strict_passes, false_alarms, inconclusive, false_passes;
} totals;

/* Returns the exit status of a search. The sampler chooses the load, the delays and the faults.
 * PATH hides gnuplot, whose diagram of a finding costs more than the search. */
static int fuzz(const struct test_case *test, bool strict)
{
	/* With this pattern, `lin-kv` does not replace its keys by new ones. */
	const char *skew = test->kind == MAELSTROM ? ", skew: scrambled_zipf" : "";
	char command[200], text[1000];
	FILE *file = fmemopen(text, sizeof(text), "w");

	snprintf(command, sizeof(command),
		 "rm -rf found; PATH=. $ORDEAL fuzz s.yaml --jobs 1 --fail-fast --shrink-budget 1 "
		 "--runs %u --seed %lu",
		 kinds[test->kind].runs, test->hash);
	fprintf(file, "# %s\nscenario: 1\nname: s\nworkload: {keys: %d%s}\nrun: {strict: %s}\n",
		command, STORE_KEYS, skew, strict ? "true" : "false");
	awkward_write_system(file, test->kind, &test->design);
	fclose(file);
	shell_file("s.yaml", text);
	const int status = shell(command);

	if (status != 0 && status != 1 && status != 3) {
		CU_FAIL("the search has no verdict");
		printf("\n%s%s", text, shell_err());
	}
	return status;
}

static void report(const struct test_case *test, const char *problem, unsigned *total)
{
	++*total;
	printf("\n  %s: %s", test->name, problem);
	if (getenv("ONLY_CASE"))
		printf("\n%s%s", shell_text("s.yaml"), shell_out());
}

/* A short search may lack the evidence for a strict pass. Its defect then proves little. */
static void run_case(struct test_case test)
{
	int status = fuzz(&test, true);

	totals.systems++;
	totals.strict_passes += status == 0;
	if (status == 3) {
		report(&test, "no strict pass", &(unsigned){0});
		status = fuzz(&test, false);
	}
	if (status == 1)
		report(&test, "false alarm", &totals.false_alarms);
	else if (status == 3)
		report(&test, "inconclusive", &totals.inconclusive);
	test.design.dropping = 1 + (int64_t)(test.hash >> 16) % (DROPPINGS - 1);
	if (fuzz(&test, true) == 0)
		report(&test, "false pass", &totals.false_passes);
}

/* Fills in case `number` of its kind. Returns false after the last one. */
static bool generate(struct test_case *test, size_t number)
{
	static const int64_t capacities[] = {5, 50, 500, 5000};
	/* Boot and failover. A longer boot for the same failover would mostly add heartbeats. */
	static const int64_t times[][2] = {{100, 0},     {30000, 0},    {100, 100},
					   {1000, 200},  {100, 1000},   {30000, 3000},
					   {100, 30000}, {30000, 30000}};
	static const char *const queueings[QUEUEINGS] = {"fair", "unfair", "batched"};
	struct design *design = &test->design;

	design->capacity = capacities[number % COUNT(capacities)];
	number /= COUNT(capacities);
	design->queueing = (int64_t)(number % QUEUEINGS);
	number /= QUEUEINGS;
	design->boot_ms = times[number % COUNT(times)][0];
	design->failover_ms = times[number % COUNT(times)][1];
	snprintf(test->name, sizeof(test->name), "%s/%ld/%s/%ld/%ld", kinds[test->kind].name,
		 design->capacity, queueings[design->queueing], design->boot_ms,
		 design->failover_ms);
	test->hash = crc32(samples_seed(0), (const Bytef *)test->name, (uInt)strlen(test->name));
	return number < COUNT(times);
}

static bool has_truthful_timeouts(const struct test_case *test)
{
	return test->kind != MAELSTROM ||
	       (design_timeout(&test->design) / NS_PER_MS <= MAELSTROM_TIMEOUT_MS &&
		(!test->design.failover_ms || test->design.failover_ms == MAELSTROM_TIMEOUT_MS));
}

static bool is_selected(const struct test_case *test, const char *only)
{
	const char *pattern = only ? only : kinds[test->kind].samples[by_level(0, 1, 1)];

	return fnmatch(pattern, test->name, FNM_EXTMATCH) == 0 ||
	       (!only && test->hash % 100 < samples_count(0, 0, 100));
}

static void cross(enum awkward_kind kind)
{
	const char *only = getenv("ONLY_CASE");
	struct test_case test = {.kind = kind};

	totals = (struct totals){0};
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/awkward/* ."), 0);
	for (size_t i = 0; generate(&test, i); i++)
		if (has_truthful_timeouts(&test) && is_selected(&test, only))
			run_case(test);
	printf("\n  %u systems: %u strict passes, %u inconclusive, %u false alarms, %u false "
	       "passes\n",
	       totals.systems, totals.strict_passes, totals.inconclusive, totals.false_alarms,
	       totals.false_passes);
	EQUAL(totals.inconclusive + totals.false_alarms + totals.false_passes, 0);
	CU_ASSERT(only || 10 * totals.strict_passes > 9 * totals.systems);
	shell_end();
}

static void plugins(void)
{
	cross(PLUGIN);
}

static void external_nodes(void)
{
	cross(EXTERNAL);
}

static void maelstrom_programs(void)
{
	cross(MAELSTROM);
}

static void servers(void)
{
	cross(SERVER);
}

static int rotate(enum awkward_kind kind, int64_t dropping, const char *options)
{
	char text[1000];
	FILE *file = fmemopen(text, sizeof(text), "w");

	fprintf(file,
		"scenario: 1\nname: s\nrun: {duration: 2s, seeds: 1, leader_rotations: 6}\n"
		"workload: {keys: %d, skew: scrambled_zipf, rate: 20/s, arrival: constant}\n",
		STORE_KEYS);
	awkward_write_system(file, kind,
			     &(struct design){500, FAIR, 100, MAELSTROM_TIMEOUT_MS, dropping});
	fclose(file);
	shell_file("s.yaml", text);
	snprintf(text, sizeof(text), "PATH=. $ORDEAL run s.yaml --no-plots %s", options);
	return shell(text);
}

/* The first leader has received no value as a follower, so two of the three nodes can diverge. */
static void diverged_followers(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/awkward/* ."), 0);
	for (unsigned i = PLUGIN; i <= SERVER + 1; i++) {
		const enum awkward_kind kind = i > SERVER ? SERVER : i;
		const char *options = i > SERVER ? "--set server.roles=null" : "";
		unsigned detected = 0, last = 0;

		for (unsigned node = 0; node < 3; node++)
			if (rotate(kind, DIVERGES + node, options) == 1 &&
			    strstr(shell_out(), "linearizab")) {
				detected++;
				last = node;
			}
		EQUAL(detected, 2);
		EQUAL(rotate(kind, DIVERGES + last, "--set run.leader_rotations=0"), 0);
		EQUAL(rotate(kind, DROPS_NOTHING, options), 0);
	}
	shell_end();
}

/* Repeated reads queue for minutes, and their clients hang up, so no response shows the progress.
 */
static void a_silent_backlog_outlasts_many_heartbeats(void)
{
	char text[1000];
	FILE *file = fmemopen(text, sizeof(text), "w");

	fputs("scenario: 1\nname: s\nrun: {duration: 10s}\n"
	      "workload: {clients: 3, keys: 4, rate: 27/s, arrival: poisson, patience: 300ms,\n"
	      "  mix: {read: 67%, write: 33%}, timeout: 13s}\n",
	      file);
	awkward_write_system(file, SERVER,
			     &(struct design){.capacity = 5, .boot_ms = 100, .failover_ms = 100});
	fclose(file);
	shell_begin();
	shell_file("s.yaml", text);
	EQUAL(shell("cp $BUILT/selftest/awkward/program . && $ORDEAL run s.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "slow, not stuck");
	shell_end();
}

static int run_with_backlog(int64_t dropping)
{
	char text[1000];
	FILE *file = fmemopen(text, sizeof(text), "w");

	fputs("scenario: 1\nname: s\n"
	      "run: {duration: 136ms, heal_mode: random, delay_after_heal: 250us}\n"
	      "workload:\n  clients: 2\n  patience: 5ms\n  keys: 1\n  script:\n"
	      "    - {at: 0s, client: c1, asks: n1, to: read k0}\n"
	      "    - {at: 5ms, client: c1, asks: n2, to: read k0}\n"
	      "    - {at: 5ms, client: c2, asks: n1, to: cas k0}\n",
	      file);
	awkward_write_system(file, PLUGIN, &(struct design){5, FAIR, 100, 100, dropping});
	fclose(file);
	shell_file("s.yaml", text);
	return shell("PATH=. $ORDEAL run s.yaml --seed 783938658 --no-plots >output; status=$?; "
		     "tr -s '\\n ' ' ' <output; exit $status");
}

/* Retries fill the queue. With this seed, it empties between the last read of the service check
 * and the operations that follow, which succeed. */
static void a_backlog_ends_in_the_last_round(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/awkward/plugin.so ."), 0);
	EQUAL(run_with_backlog(DROPS_NOTHING), 1);
	CONTAINS(shell_out(), "read never succeeded");
	CONTAINS(shell_out(), "slow, not stuck");
	EQUAL(run_with_backlog(DROPS_READS), 1);
	CU_ASSERT(!strstr(shell_out(), "not stuck"));
	shell_end();
}

/* Fuzzes a scenario with these settings and this system. Returns the exit status. */
static int fuzz_with(const char *settings, enum awkward_kind kind, const struct design *design,
		     const char *options)
{
	char text[1500];
	FILE *file = fmemopen(text, sizeof(text), "w");

	fprintf(file, "scenario: 1\nname: s\n%s", settings);
	awkward_write_system(file, kind, design);
	fclose(file);
	shell_file("s.yaml", text);
	snprintf(text, sizeof(text),
		 "rm -rf found out; PATH=. $ORDEAL fuzz s.yaml --jobs 1 --fail-fast %s", options);
	return shell(text);
}

/* The load is light, because a livelock must last for 30 protocol timeouts. */
static void livelock(enum awkward_kind kind, unsigned shrink_budget)
{
	static const char *const retries[] = {[PLUGIN] = ", backoff: 100ms",
					      [EXTERNAL] = ", backoff: 100ms",
					      [MAELSTROM] = "",
					      [SERVER] = ", backoff: 400ms, timeout: 2s"};
	struct design design = {500, FAIR, 100, MAELSTROM_TIMEOUT_MS, DROPS_NOTHING};
	char settings[400], options[40];

	snprintf(settings, sizeof(settings),
		 "workload: {keys: 4, skew: scrambled_zipf, rate: %d/s, arrival: constant,\n"
		 "  clients: 6%s}\n"
		 "network: {default: {latency: 1ms}}\ndisk: {sync: 1ms}\nrun: {duration: 9s}\n"
		 "faults: [{at: 3s, power_cut: all, for: 10ms}]\n",
		 kind == SERVER ? 40 : 15, retries[kind]);
	snprintf(options, sizeof(options), "--runs 4 --shrink-budget %u", shrink_budget);
	EQUAL(shell("cp $BUILT/selftest/awkward/* ."), 0);
	EQUAL(fuzz_with(settings, kind, &design, options), 0);
	design.dropping = LIVELOCKS;
	EQUAL(fuzz_with(settings, kind, &design, options), 1);
	CONTAINS(shell_out(), "livelock");
}

static void a_plugin_livelocks(void)
{
	shell_begin();
	livelock(PLUGIN, 1);
	CONTAINS(shell_out(), "awkward/liveness/no-response-after-heal");
	shell_end();
}

static void programs_livelock(void)
{
	shell_begin();
	livelock(EXTERNAL, 1);
	livelock(SERVER, 1);
	/* No bound applies to this program, and its livelock ends with the heal. */
	livelock(MAELSTROM, 1);
	CONTAINS(shell_out(), "maelstrom/progress/livelock");
	shell_end();
}

/* Smaller scenarios have the same symptom from overload alone: the default capacity is 1/s. */
static void a_minimized_livelock_is_still_one(void)
{
	shell_begin();
	livelock(PLUGIN, 1500);
	EQUAL(shell("grep -E 'minimized from [0-9]+ to ' found/*.yaml"), 0);
	EQUAL(shell("PATH=. $ORDEAL run found/*.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "livelock");
	EQUAL(shell("grep -q 'waive:.*request-slow' found/*.yaml"), 0);
	shell_end();
}

/* The requests that follow the heal block the leader for longer than its lease. */
static void blocking_syncs_are_slow_unless_they_trigger_a_bug(void)
{
	static const char settings[] =
		"workload: {clients: 30, keys: 4, rate: 2/s, arrival: poisson}\n"
		"network: {default: {latency: 1ms}}\ndisk: {sync: 'uniform(150ms, 450ms)'}\n"
		"run: {duration: 4s}\nfaults: [{at: 2s, slow_disk: follower, for: 100ms}]\n";
	static const char options[] = "--runs 15 --shrink-budget 1";
	struct design design = {5000, FAIR, 100, 1000, DROPS_NOTHING};

	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/awkward/blocking.so plugin.so"), 0);
	EQUAL(fuzz_with(settings, PLUGIN, &design, options), 0);
	CONTAINS(shell_out(), "slow run      out/too-slow/s-");
	EQUAL(shell("test $(ls out/too-slow | wc -l) = 1 && ! ls found/*.yaml"), 0);
	EQUAL(shell("$ORDEAL run out/too-slow/*.yaml --no-plots | tr -s '\\n ' ' '"), 0);
	CONTAINS(shell_out(), "violated liveness");
	CONTAINS(shell_out(), "slow, not stuck");
	design.dropping = WEDGES;
	EQUAL(fuzz_with(settings, PLUGIN, &design, options), 1);
	shell_end();
}

/* The sampler chooses the disks, the load and the faults. */
static void a_plugin_with_blocking_syncs_passes(void)
{
	char options[60];

	snprintf(options, sizeof(options), "--runs %u --seed %u --shrink-budget 1",
		 (unsigned)samples_count(40, 1000, 10000), (unsigned)samples_seed(1));
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/awkward/blocking.so plugin.so"), 0);
	EQUAL(fuzz_with("workload: {keys: 4}\nrun: {strict: true}\n", PLUGIN,
			&(struct design){5000, FAIR, 100, 1000, DROPS_NOTHING}, options),
	      0);
	shell_end();
}

CU_TestInfo awkward_systems_tests[] = {
	{"a slow plug-in fails only if it drops requests", plugins},
	{"a slow external node fails only if it drops requests", external_nodes},
	{"a slow Maelstrom program fails only if it drops requests", maelstrom_programs},
	{"a slow server fails only if it drops requests", servers},
	{"the leader rotation exposes each diverged follower", diverged_followers},
	{"a silent backlog outlasts many heartbeats", a_silent_backlog_outlasts_many_heartbeats},
	{"a backlog that ends in the last round is only slow", a_backlog_ends_in_the_last_round},
	{"a plug-in's livelock under load is a finding", a_plugin_livelocks},
	{"each kind of program's livelock under load is a finding", programs_livelock},
	{"a minimized livelock is still one", a_minimized_livelock_is_still_one},
	{"blocking syncs are slow unless they trigger a bug",
	 blocking_syncs_are_slow_unless_they_trigger_a_bug},
	{"a plug-in with blocking syncs passes", a_plugin_with_blocking_syncs_passes},
	CU_TEST_INFO_NULL,
};

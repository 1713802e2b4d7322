/*
 * A strict search agrees with `ordeal run` about a stated environment. A case is a system whose
 * timeouts may be too short, one way to state a delay, and one ordinary key.
 *
 * If every plain run fails, the search must not pass silently. If they pass even with four times
 * the delay, the search must pass. ONLY_CASE=N runs one case.
 */
#include "sim/world/core/pcg.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define COUNT(array) (unsigned)(sizeof(array) / sizeof((array)[0]))
#define PING         "--set workload.clients=0 --set clocks.drift=0ppm --set disk.crash=keep"

static const struct system {
	const char *cluster, *flags;
} systems[] = {
	{"protocol: twopc, app: bank, options: {timeout: 30ms..45ms}", "--set workload.keys=9"},
	{"protocol: raft, app: kv, options: {election_timeout: 50ms..100ms, heartbeat: 15ms}", ""},
	{"protocol: multipaxos, app: kv, options: {election_timeout: 50ms..100ms, heartbeat: 15ms}",
	 ""},
	{"protocol: ./ASSERTS.so, app: register", PING},
	{"protocol: ./WRITES.so, app: register", PING},
	{"protocol: twopc, app: kv", ""},
	{"protocol: raft, app: register", ""},
	{"protocol: multipaxos, app: register", ""},
};

/* The shell sets D to the delay. */
static const char *const delays[] = {
	"network: {default: {latency: $D}}",
	"network: {default: {latency: 'uniform(1ms, $D)'}}",
	"network: {links: [{from: n2, to: n1, latency: $D}, {from: n3, to: n1, latency: $D}, "
	"{from: n3, to: n2, latency: $D}]}",
	"network: {regions: {a: [n1], b: [n2], c: [n3]}, rtt: {a: {a: 1ms, b: $D, c: $D}, b: {b: "
	"1ms, c: $D}, c: {c: 1ms}}}",
	"disk: {sync: $D}",
	"per_node: {n1: {disk: {sync: $D}}, n2: {disk: {sync: $D}}}",
	"process: {service: $D}",
};

static const char *const keys[] = {"run.seeds=1..1",  "run.duration=12s",
				   "run.duration=3s", "run.warmup=500ms",
				   "nemesis=[]",      "network.mode=connections"};

struct environment_case {
	const struct system *system;
	const char *delay, *key;
};

static char line[1200];

/* Returns the status of the command. Its output is in the file `log`. */
static int perform(const struct environment_case *test, unsigned delay_ms, const char *command)
{
	snprintf(line, sizeof(line),
		 "D=%ums; rm -rf found out; echo \"{scenario: 1, name: s, cluster: {%s, nodes: 3}, "
		 "%s, expect: [safe, live]}\" >s.yaml && "
		 "$ORDEAL %s s.yaml --jobs 1 %s --set '%s' >log",
		 delay_ms, test->system->cluster, test->delay, command, test->system->flags,
		 test->key);
	const int status = shell(line);

	assert_equal(status == 0 || status == 1 || status == 3, true, line, __FILE__, __LINE__);
	return status;
}

/* The load is so light, and the clients so patient, that only the environment can cause a failure.
 */
static bool every_run(const struct environment_case *test, unsigned delay_ms, bool fails)
{
	const char *load = strstr(test->system->flags, PING)
				   ? ""
				   : "--set workload.clients=1 --set workload.think=200ms --set "
				     "workload.timeout=10s";
	char command[200];

	for (unsigned seed = 1; seed <= 3; seed++) {
		snprintf(command, sizeof(command),
			 "run --no-plots --quiet --set run.waive=never-asserted --seed %u %s", seed,
			 load);
		if ((perform(test, delay_ms, command) != 0) != fails)
			return false;
	}
	return true;
}

enum expectation_of_case { MUST_PASS, MUST_NOT_PASS, UNDECIDED };

static enum expectation_of_case check_case(unsigned number)
{
	struct pcg32 pcg = pcg32_seeded(samples_seed(number), 0);
	struct environment_case test = {.system = &systems[number % COUNT(systems)]};
	unsigned delay_ms = 1U << pcg32_below(&pcg, 9);
	char command[200];

	delay_ms += pcg32_below(&pcg, delay_ms);
	test.delay = delays[pcg32_below(&pcg, COUNT(delays))];
	test.key = keys[pcg32_below(&pcg, COUNT(keys))];
	const bool is_broken = every_run(&test, delay_ms, true);
	/* The assertion also fails during a long fault. A slow ping passes only with a lucky delay.
	 */
	const bool may_fail = strstr(test.system->cluster, "ASSERTS") ||
			      (strstr(test.system->flags, PING) && delay_ms >= 50);

	if (!is_broken && (may_fail || !every_run(&test, 4 * delay_ms, false)))
		return UNDECIDED;
	/* So few runs need not have a failover, or complete a request of an operator. */
	snprintf(command, sizeof(command),
		 "fuzz --runs 25 --seed %u000 --fail-fast --shrink-budget 1 --set run.strict=true "
		 "--set 'run.waive=[never-asserted, no-failover, membership-unchanged]'",
		 samples_seed(number));
	const int status = perform(&test, delay_ms, command);
	const bool warns = strstr(shell_text("log"), "default timeouts") ||
			   strstr(shell_text("log"), "slow run");
	const bool is_right = is_broken ? status != 0 || warns : status == 0;

	if (!is_right)
		printf("\n  case %u: status %d: %s\n%.500s", number, status, line,
		       shell_text("log"));
	CU_ASSERT(is_right);
	return is_broken ? MUST_NOT_PASS : MUST_PASS;
}

static void a_strict_search_agrees_with_plain_runs(void)
{
	const char *only = getenv("ONLY_CASE");
	const unsigned first = only ? (unsigned)strtoul(only, NULL, 10) : 0;
	const unsigned count = only ? 1 : samples_count(2, 16, 1000);
	unsigned counts[UNDECIDED + 1] = {0};

	shell_begin();
	EQUAL(shell("for kind in ASSERTS WRITES; do cc -shared -fPIC -I\"$HERE\" -DLATEST -D$kind "
		    "\"$HERE\"/tests/data/conditions/ping.c -o $kind.so || exit; done"),
	      0);
	for (unsigned number = first; number < first + count; number++)
		counts[check_case(number)]++;
	printf("\n  %u cases: %u correct and %u broken systems\n", count, counts[MUST_PASS],
	       counts[MUST_NOT_PASS]);
	CU_ASSERT(count < 16 || (counts[MUST_PASS] && counts[MUST_NOT_PASS]));
	shell_end();
}

CU_TestInfo stated_environment_tests[] = {
	{"a strict search agrees with plain runs", a_strict_search_agrees_with_plain_runs},
	CU_TEST_INFO_NULL,
};

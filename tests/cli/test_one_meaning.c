/* A metric has one value in summaries, tables, JSON, CSV files, plots and limits. one_meaning.py
 * reads these outputs. */
#include "tests/tests.h"

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"

#define CHECK "python3 $HERE/tests/cli/one_meaning.py "

/* A table needs several hundred operations during the fault for their p99. The timeout of the
 * closed loop is shorter than the fault, so that its clients omit operations. */
#define OPEN_LOOP   " --rate 500/s --duration 3500ms"
#define CLOSED_LOOP " --clients 48 --set workload.think=50ms --timeout 100ms --duration 3500ms"
#define CRASH       " --crash leader@1500ms..3s"

static void check(const char *arguments)
{
	const int status = shell_taking(text_printf(CHECK "%s", arguments));

	if (status)
		printf("\n%s", shell_err());
	EQUAL(status, 0);
}

static void check_alone(const char *arguments)
{
	shell_begin();
	check(arguments);
	shell_end();
}

static void one_seed_in_an_open_loop(void)
{
	check_alone("one_seed raft" OPEN_LOOP CRASH);
	check_alone("one_seed 2pc" OPEN_LOOP CRASH);
}

static void one_seed_in_a_closed_loop(void)
{
	check_alone("one_seed raft" CLOSED_LOOP CRASH);
	check_alone("one_seed 2pc" CLOSED_LOOP CRASH);
}

static void several_seeds_in_an_open_loop(void)
{
	check_alone("several_seeds raft" OPEN_LOOP CRASH);
	check_alone("several_seeds 2pc" OPEN_LOOP CRASH);
}

static void several_seeds_in_a_closed_loop(void)
{
	check_alone("several_seeds raft" CLOSED_LOOP CRASH);
	check_alone("several_seeds 2pc" CLOSED_LOOP CRASH);
}

static void refusals_need_a_limit_on_availability(void)
{
	check_alone("limit_with_refusals");
}

static void a_partial_outage_is_plotted_as_printed(void)
{
	check_alone("partial_outage_in_default_plots");
}

static void an_unmeasurable_outage_is_too_few(void)
{
	check_alone("too_few_operations");
}

static void a_slow_leader_is_no_outage(void)
{
	check_alone("slow_leader");
}

static void an_open_wait_is_a_lower_bound(void)
{
	check_alone("open_wait");
	check_alone("open_outage");
}

static void a_crashed_version_is_not_compared(void)
{
	shell_begin();
	shell_file("crash.yaml", "{scenario: 1, name: crash,\n"
				 " cluster: {protocol: ./new.so, nodes: 3, app: register},\n"
				 " workload: {clients: 4, rate: 100/s, timeout: 200ms},\n"
				 " run: {duration: 2s, warmup: 100ms},\n"
				 " faults: [{at: 1200ms, crash: n1, for: 500ms}]}\n");
	EQUAL(shell("cp $HERE/sim/cli/template/protocol.c old.c && "
		    "sed 's/^\\tif (is_serving(node)) { .. Reads/"
		    "ORDEAL_ASSERT(env, env_log_last(env) < 40); &/' old.c >new.c && "
		    "! cmp -s old.c new.c && cc -w -I$HERE -shared -fPIC -o old.so old.c && "
		    "cc -w -I$HERE -shared -fPIC -o new.so new.c"),
	      0);
	check("crashed_version");
	shell_end();
}

static int run_with_limit(const char *keys)
{
	return shell_taking(text_printf("$ORDEAL run raft --seed 1 --duration 2s --no-plots "
					"--set 'expect=[limit: {%s}]'",
					keys));
}

static void a_limit_has_two_sides(void)
{
	shell_begin();
	EQUAL(run_with_limit("metric: throughput, min: 50/s, max: 150/s"), 0);
	EQUAL(run_with_limit("metric: throughput, min: 150/s"), 1);
	EQUAL(run_with_limit("metric: throughput, max: 50/s"), 1);
	EQUAL(run_with_limit("metric: elections, min: 1"), 0);
	EQUAL(run_with_limit("metric: refusals, min: 0%, max: 100%"), 0);
	EQUAL(run_with_limit("metric: total_outage, max: 0s"), 0); /* A former name of `outage`. */
	EQUAL(run_with_limit("metric: in_doubt_longest, max: 1h"), 3); /* Raft has no such wait. */
	shell_end();
}

static void an_invalid_limit_is_refused(void)
{
	/* The keys, and a word that the error must have. */
	static const char *const cases[][2] = {
		{"max: 1s", "metric"},
		{"metric: \"\", max: 1s", "metric"},
		{"metric: outag, max: 1s", "\"outage\""},
		{"metric: latency_p99, max: 1s", "latency:"},
		{"metric: availability, min: 1%", "availability:"},
		{"metric: outage", "max"},
		{"metric: outage, max: 5", "500ms"},
		{"metric: outage, max: -1s", "500ms"},
		{"metric: outage, max: [1s]", "max"},
		{"metric: outage, min: 2s, max: 1s", "min"},
		{"metric: outage, max: 1s, period: during", "period"},
		{"metric: refusals, max: 1s", "1%"},
		{"metric: refusals, max: 0.1", "1%"},
		{"metric: refusals, max: 150%", "1%"},
		{"metric: throughput, min: 90", "90/s"},
		{"metric: elections, max: nan", "2.5"},
		{"metric: elections, max: -1", "2.5"},
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(run_with_limit(cases[i][0]), 2);
		/* The error starts with a copy of the option, up to a bracket or an ellipsis. */
		const char *reason = strpbrk(shell_err(), "].");

		CONTAINS(reason ? reason : "", cases[i][1]);
	}
	shell_end();
}

CU_TestInfo one_meaning_tests[] = {
	{"the outputs of one seed agree in an open loop", one_seed_in_an_open_loop},
	{"the outputs of one seed agree in a closed loop", one_seed_in_a_closed_loop},
	{"run and compare agree in an open loop", several_seeds_in_an_open_loop},
	{"run and compare agree in a closed loop", several_seeds_in_a_closed_loop},
	{"refusals need a limit on availability", refusals_need_a_limit_on_availability},
	{"a partial outage is plotted as printed", a_partial_outage_is_plotted_as_printed},
	{"an unmeasurable outage is too few", an_unmeasurable_outage_is_too_few},
	{"a slow leader is no outage", a_slow_leader_is_no_outage},
	{"an open wait is a lower bound", an_open_wait_is_a_lower_bound},
	{"a crashed version is not compared", a_crashed_version_is_not_compared},
	{"a limit has two sides", a_limit_has_two_sides},
	{"an invalid limit is refused", an_invalid_limit_is_refused},
	CU_TEST_INFO_NULL,
};

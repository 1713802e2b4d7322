/* Rates that vary over time: arrival counts against the integral, and their CSV files. */
#include "tests/run/stage.h"

#include <math.h>

#include "sim/world/world.h"
#include "tests/cli/shell.h"

/* Each second has 0, 1,000, 1,500, 2,500, 500, 0 and 200 arrivals. */
#define CURVE                                                                                      \
	"[{at: 1s, rate: 1000/s}, {at: 2s, rate: 1000/s}, {at: 4s, rate: 3000/s, ramp: true}, "    \
	"{at: 4s, rate: 1000/s}, {at: 5s, rate: 0/s, ramp: true}, {at: 6s, rate: 200/s}]"

#define SCENARIO                                                                                   \
	"scenario: 1\nname: t\ncluster: {protocol: single, nodes: 1, app: kv}\n"                   \
	"workload: {arrival: poisson, rate: r.csv}\nrun: {duration: 3s, seeds: 1}\nplots: []\n"

enum { SECONDS = 7 };

static void count_arrivals(const char *keys, unsigned count[SECONDS])
{
	char text[500];

	snprintf(text, sizeof(text), "workload: {keys: 99, rate: %s, %s}\nrun: {duration: 7s}\n",
		 CURVE, keys);
	parse(single, text);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	memset(count, 0, SECONDS * sizeof(*count));
	for (size_t i = 0; i < history_count(theatre_world(here)); i++) {
		const struct history_record *record = history_at(theatre_world(here), i);

		/* An interval includes its end, where its last constant arrival is. */
		if (record->type == HISTORY_INVOKE && record->time <= scenario->heal)
			count[(record->time - 1) / 1000000000]++;
	}
}

static void arrivals_follow_the_integral(void)
{
	static const double expected[SECONDS] = {0, 1000, 1500, 2500, 500, 0, 200};
	unsigned constant[SECONDS], poisson[SECONDS], late[SECONDS];

	open_theatres();
	count_arrivals("arrival: constant", constant);
	count_arrivals("arrival: poisson", poisson);
	count_arrivals("arrival: constant, starts: 3500ms", late);
	for (unsigned i = 0; i < SECONDS; i++) {
		CU_ASSERT(fabs(constant[i] - expected[i]) <= (expected[i] > 0));
		CU_ASSERT(fabs(poisson[i] - expected[i]) <= 4 * sqrt(expected[i]));
	}
	CU_ASSERT(memcmp(constant, poisson, sizeof(constant)) != 0);
	EQUAL(late[1] + late[2], 0);
	CU_ASSERT(abs((int)late[3] - 1375) <= 1);
	close_theatres();
}

static void saved_scenarios_need_no_file(void)
{
	shell_begin();
	EQUAL(shell("mkdir in"), 0);
	shell_file("in/t.yaml", SCENARIO);
	shell_file("in/r.csv", "time_ms,rate,ramp\n0,12.5,\n1000,200,true\n2500,0,\n");
	shell_file("other.csv", "0,30\n");
	EQUAL(shell("$ORDEAL run in/t.yaml && $ORDEAL sweep in/t.yaml --dir a --no-plots "
		    "--vary disk.sync=1ms && $ORDEAL sweep in/t.yaml --dir b --no-plots "
		    "--vary workload.rate=other.csv,in/r.csv && rm -r in other.csv"),
	      0);
	CONTAINS(shell_text("out/t/seed-1/scenario.yaml"),
		 "    - {at: 0s, rate: 750/m}\n    - {at: 1s, rate: 200/s, ramp: true}\n"
		 "    - {at: 2500ms, rate: 0/s}\n");
	EQUAL(shell("$ORDEAL run out/t/seed-1/scenario.yaml && "
		    "cmp out/t/seed-1/history.jsonl out/t-1/seed-1/history.jsonl"),
	      0);
	EQUAL(shell("for s in a b; do $ORDEAL sweep $s/scenario.yaml --dir $s.2 --no-plots && "
		    "cmp $s/sweep.csv $s.2/sweep.csv || exit 1; done"),
	      0);
	CONTAINS(shell_text("b/sweep.csv"), "\nother.csv,1,holds,");
	shell_end();
}

static void spellings_of_a_file_are_equivalent(void)
{
	static const char *const files[] = {
		"0,10\n1.5,2.5\n",
		"\xEF\xBB\xBF# Measured, roughly\r\n\"Time (ms)\";\"Rate\"\r\n0;10\r\n1500;2,5\r\n",
		"time\trate\n0s\t10/s\n\n 1500ms \t 150/m",
		"host,rate,time_min,\na,10,0,\n# gap\nb,2.5,0.025,\n",
		"t,requests_per_s,ramp\n0,1e1,true\n1.5000000000001,2.50,false\n",
		"minutes,requestsPerMinute\n0,600\n0.025,150\n",
		"error_rate,requests/h,timeouts,time [ms]\n1,36000,0,0\n2,9000,0,1500\n",
		"RPM,Time (\xC2\xB5s)\n600,0\n150,1500000\n",
	};

	shell_begin();
	shell_file("t.yaml", SCENARIO);
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		shell_file("r.csv", files[i]);
		EQUAL(shell("$ORDEAL run t.yaml"), 0);
		CONTAINS(
			shell_text("out/latest/scenario.yaml"),
			"rate:\n    - {at: 0s, rate: 10/s}\n    - {at: 1500ms, rate: 150/m}\nrun:");
	}
	shell_end();
}

static void invalid_rates_name_their_place(void)
{
	static const char *const files[][2] = {
		{"time,rate\n", "r.csv:1: the file has no rates"},
		{"0,10\n1,fast\n", "r.csv:2: \"fast\" in column 2 is not a rate"},
		{"0,10\n1,-5\n", "r.csv:2: \"-5\" in column 2"},
		{"0,2000000\n", "r.csv:1: \"2000000\" in column 2 is out of range"},
		{"1766740000,10\n", "r.csv:1: \"1766740000\" in column 1 is out of range"},
		{"2,10\n1,10\n", "r.csv:2: this row is earlier"},
		{"0,10\n1,1,000\n", "r.csv:2: wrong number of fields"},
		{"t,reads,writes\n0,1,2\n", "r.csv:1: unexpected header"},
		{"time,requests,error_rate\n0,1,2\n", "r.csv:1: unexpected header"},
		{"time (weeks),rate\n0,1\n", "r.csv:1: the time's heading has an unknown unit"},
		{"time,requests_per_week\n0,1\n", "r.csv:1: the rate's heading has an unknown"},
		{"time,rate_min\n0,1\n", "r.csv:1: the rate's heading has an unknown"},
		{"0;1.400\n", "r.csv:1: \"1.400\" in column 2 is ambiguous"},
		{"time,rate\n#N/A,5\n", "r.csv:2: \"#N/A\" in column 1"},
		{"0,0\n", "no operation would start"},
	};

	shell_begin();
	shell_file("t.yaml", SCENARIO);
	EQUAL(shell("$ORDEAL run t.yaml"), 2);
	CONTAINS(shell_err(), "t.yaml:4:36: error: rate: cannot read r.csv");
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		shell_file("r.csv", files[i][0]);
		EQUAL(shell("$ORDEAL run t.yaml"), 2);
		CONTAINS(shell_err(), files[i][1]);
	}
	EQUAL(shell("seq 10001 | sed 's/$/,1/' > r.csv; $ORDEAL run t.yaml"), 2);
	CONTAINS(shell_err(), "r.csv:10001: too many rows");
	EQUAL(shell("$ORDEAL run t.yaml --set 'workload.rate=[{at: 1s, rate: 1/s, ramp: true}]'"),
	      2);
	CONTAINS(shell_err(), "a ramp needs an earlier point");
	shell_end();
}

static void a_curve_without_arrivals_gets_a_warning(void)
{
	static const char *const files[] = {"3,10\n", "0,10\n1,0\n5,10\n", "0,0,\n9,1,true\n"};

	shell_begin();
	shell_file("t.yaml", SCENARIO);
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		shell_file("r.csv", files[i]);
		shell("$ORDEAL lint t.yaml --set workload.starts=1s 2>&1");
		EQUAL(strstr(shell_out(), "the workload invokes no") != NULL, i < 2);
	}
	shell_end();
}

static void idle_time_is_no_outage(void)
{
	static const char scenario_text[] =
		"scenario: 1\nname: t\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		"network: {default: {latency: 1ms}}\nrun: {duration: 21s, seeds: 1}\nplots: []\n"
		"faults: [{at: 1500ms, pause: n1, for: 200ms}]\n"
		"workload: {arrival: constant, rate: r.csv, mix: {get: 100%}}\n";
	static const struct {
		const char *rates;
		long outage_ms;
	} cases[] = {{"0,100\n1.05,0\n20,100\n", 0},   /* No operation meets the pause. */
		     {"0,100\n1.65,0\n20,100\n", 201}, /* The pause and one message delay. */
		     {"0,100\n1.65,0\n", 201}};

	shell_begin();
	shell_file("t.yaml", scenario_text);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		shell_file("r.csv", cases[i].rates);
		EQUAL(shell("$ORDEAL run t.yaml --quiet > log && tr -d ' \\n' < "
			    "out/latest/verdict.json > v && grep -oP '\"outage\":\\K[0-9]+' v"),
		      0);
		CU_ASSERT(labs(atol(shell_out()) / 1000000 - cases[i].outage_ms) <= 1);
		EQUAL(shell("grep -o '\"recovered_after\":[0-9]*' v | cut -d: -f2"), 0);
		CU_ASSERT(atol(shell_out()) < 1000000000);
	}
	shell_end();
}

CU_TestInfo rate_curve_tests[] = {
	{"arrivals follow the integral of steps and ramps", arrivals_follow_the_integral},
	{"saved runs and sweeps do not need the rate file", saved_scenarios_need_no_file},
	{"different spellings of a rate file are equivalent", spellings_of_a_file_are_equivalent},
	{"an error in a rate names its file and row", invalid_rates_name_their_place},
	{"a curve without arrivals gets a warning", a_curve_without_arrivals_gets_a_warning},
	{"time at a rate of 0 is no outage", idle_time_is_no_outage},
	CU_TEST_INFO_NULL,
};

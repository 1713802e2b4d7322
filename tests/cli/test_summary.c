/* The text that `ordeal run` prints: short for a pass, and with the cause first for a failure. */
#include "tests/tests.h"

#include <glob.h>
#include <limits.h>

#include "sim/cli/summary/applicable.h"
#include "sim/cli/summary/summary_parts.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"

static const char scenario[] =
	"scenario: 1\n"
	"name: cut\n"
	"shows: A partition isolates the leader.\n"
	"cluster: {protocol: raft, nodes: 3, app: kv}\n"
	"workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 5, patience: 0s}\n"
	"run: {duration: 3s, seeds: 1..3}\n"
	"faults: [{at: 1s, partition: [[leader], [rest]], for: 1s}]\n"
	"plots: []\n"
	"expect: [safe, linearizable, live]\n";

static void begin(void)
{
	shell_begin();
	shell_file("cut.yaml", scenario);
}

/* A command cannot be wrapped, so those lines may be longer. */
static void expect_narrow(const char *file)
{
	char line[200];

	snprintf(line, sizeof(line),
		 "awk 'length > 100 && !/^ *(reproduce|explain|conflict|viewer) /' %s", file);
	EQUAL(shell(line), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
}

static void pass_is_short(void)
{
	begin();
	/* A build may omit the viewer. */
	EQUAL(shell("$ORDEAL run cut.yaml >text && awk '$1 != \"viewer\" { print $1 }' text | "
		    "xargs"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(),
			       "cut: faults settings availability latency results PASS:\n");
	CONTAINS(shell_text("text"), "\nPASS: safe, linearizable and live in 3 runs");
	EQUAL(shell("$ORDEAL run cut.yaml --verbose >text"), 0);
	CONTAINS(shell_text("text"), "A partition isolates the leader.");
	CONTAINS(shell_text("text"), " election-safety        holds ");
	CONTAINS(shell_text("text"), "  inapplicable ballot-promise: ");
	CONTAINS(shell_text("text"), "\n  operations ");
	CONTAINS(shell_text("text"), "  injected 3 fired\n");
	expect_narrow("text");
	shell_end();
}

#define CHANGED_RUN        "$ORDEAL run cut.yaml --seed 1 --nodes 5 --loss 1% --crash n2@2s..end"
#define UP_TO_INAPPLICABLE " >text && sed '/^  inapplicable /,$d' text"

static void pass_describes_the_experiment(void)
{
	begin();
	EQUAL(shell(CHANGED_RUN), 0);
	CONTAINS(shell_out(),
		 "cut: raft, 5 nodes, operations at 100/s, delay uniform(1ms, 5ms), loss 1%\n");
	CONTAINS(shell_out(),
		 "partition leader | rest from 1s to 2s; crash n2 from 2s until the heal at 3s\n");
	EQUAL(shell(CHANGED_RUN " --verbose" UP_TO_INAPPLICABLE), 0);
	CONTAINS(shell_out(), "raft, 5 nodes, app kv\n");
	CONTAINS(shell_out(), "4 clients, 100/s (poisson), 5 keys, timeout 1s; get, put\n");
	CONTAINS(shell_out(), "latency uniform(1ms, 5ms), loss 1%\n");
	CONTAINS(shell_out(),
		 "partition leader | rest from 1s to 2s; crash n2 from 2s until the heal at 3s\n");
	CONTAINS(shell_out(), "in seed 1: partition n");
	CONTAINS(shell_out(), " linearizability holds ");
	CONTAINS(strstr(shell_out(), "\n  not exercised "), "snapshot-contents");
	CU_ASSERT(!strstr(shell_out(), "ballot") && !strstr(shell_out(), "watch-order"));
	EQUAL(shell("$ORDEAL run 2pc --seed 1 --duration 2s --no-plots "
		    "--verbose" UP_TO_INAPPLICABLE),
	      0);
	CONTAINS(shell_out(), "run.duration=2s");
	CONTAINS(shell_out(), "transactions of 2 operations");
	CONTAINS(shell_out(), "  faults none\n");
	CU_ASSERT(!strstr(shell_out(), "linearizability") && !strstr(shell_out(), "election"));
	shell_end();
}

static void heading_states_the_settings(void)
{
	begin();
	EQUAL(shell("$ORDEAL run raft --seed 1 --no-plots | head -2 >plain && $ORDEAL show raft "
		    ">raft.yaml && $ORDEAL run raft.yaml --seed 1 --no-plots --set disk.sync=1ms | "
		    "head -2 | cmp - plain"),
	      0);
	CONTAINS(shell_text("plain"), "; no faults\n");
	static const char *const commands[] = {"run raft", "sweep raft --nodes 3,5",
					       "compare raft paxos"};

	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		EQUAL(shell_taking(text_printf(
			      "$ORDEAL %s --seeds 1..1 --no-plots --set clocks.drift=50ppm --set "
			      "cluster.options.pre_vote=true | head -3",
			      commands[i])),
		      0);
		CONTAINS(shell_out(), "clocks.drift=50ppm");
		CONTAINS(shell_out(), "pre_vote=true");
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "no faults"));
	}
	EQUAL(shell("$ORDEAL compare raft zab --seeds 1..1 --no-plots"), 0);
	CONTAINS(shell_out(), "; no faults\n");
	EQUAL(shell("$ORDEAL compare raft zab --seeds 1..1 --no-plots --vary "
		    "network.default.duplicate=0%,5%"),
	      0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "no faults"));
	shell_end();
}

static void heading_hides_the_environment(void)
{
	static const char text[] =
		"scenario: 1\ncluster: {nodes: 3}\nserver:\n"
		"  command: env A=secret1 /bin/true\n  env: {B: secret2}\n"
		"  processes: [{name: p, command: /bin/true, env: {C: secret3}}]\n"
		"  client: {type: redis, port: 6379, password: secret4}\n";
	struct scenario *server = scenario_parse("s.yaml", text, strlen(text),
						 &(struct complaints){0});
	struct text_stream heading;

	CU_ASSERT_PTR_NOT_NULL_FATAL(server);
	FILE *out = text_stream_open(&heading);

	summary_print_heading(out, out, server, false);
	CONTAINS(text_stream_close(&heading), "server.env");
	CU_ASSERT_PTR_NULL(strstr(heading.text, "secret"));
	free(heading.text);
	scenario_free(server);
}

/* A run is the oracle: a checker that has made a check must count as applicable. */
static void exercised_checkers_are_applicable(void)
{
	glob_t files = {0};
	char line[PATH_MAX];

	shell_begin();
	EQUAL(glob("scenarios/"
		   "{abd,commit,coordination,counter,epaxos,isolation,paxos,raft,router,single,"
		   "storage,zab}/*.yaml",
		   GLOB_BRACE, NULL, &files),
	      0);
	for (size_t i = 0; i < files.gl_pathc;
	     i += 1 + files.gl_pathc / samples_count(6, 40, 1000)) {
		struct scenario *read = scenario_read(files.gl_pathv[i], &(struct complaints){0});

		snprintf(line, sizeof(line),
			 "$ORDEAL run \"$HERE/%s\" --seed 1 --no-plots --verbose --set draw=null | "
			 "awk '$2 == \"holds\" { print \"<\" $1 \">\" }'",
			 files.gl_pathv[i]);
		EQUAL(shell(line), 0);
		CONTAINS(shell_out(), "<no-storm>");
		for (unsigned checker = 0; read && checker < JUDGES_BUILTIN; checker++) {
			snprintf(line, sizeof(line), "<%s>", judges[checker].name);
			if (checker == JUDGE_NOT_DETERMINISTIC || !strstr(shell_out(), line) ||
			    applicable_checker(read, checker))
				continue;
			fprintf(stderr, "%s exercises %s\n", files.gl_pathv[i], line);
			CU_FAIL("an exercised checker counts as inapplicable");
		}
		scenario_free(read);
	}
	globfree(&files);
	shell_end();
}

/* Reads the three values of a column of runs.csv in ascending order. */
static void read_sorted_column(const char *name, double values[3])
{
	char line[200];

	snprintf(line, sizeof(line),
		 "awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; next } "
		 "{ print $at[\"%s\"] }' out/cut/runs.csv | sort -g",
		 name);
	EQUAL(shell(line), 0);
	const char *text = shell_out();

	for (unsigned i = 0; i < 3; i++) {
		char *end;

		values[i] = strtod(text, &end);
		CU_ASSERT(end != text);
		text = end;
	}
}

static void metrics_pool_the_runs(void)
{
	double availability[3], p50[3];
	char expected[100];

	begin();
	EQUAL(shell("$ORDEAL run cut.yaml >text"), 0);
	read_sorted_column("availability", availability);
	read_sorted_column("latency_p50_ns", p50);
	CU_ASSERT(availability[0] < availability[1]);
	snprintf(expected, sizeof(expected), "(worst run %g%%)",
		 (double)(int)(availability[0] * 10000) / 100);
	CONTAINS(shell_text("text"), expected);
	const char *pooled = strstr(shell_text("text"), "availability ");

	CU_ASSERT_PTR_NOT_NULL_FATAL(pooled);
	/* The runs have about equally many operations. */
	CU_ASSERT_DOUBLE_EQUAL(strtod(pooled + strlen("availability "), NULL),
			       100 * (availability[0] + availability[1] + availability[2]) / 3,
			       0.5);
	const double median = 1e6 * strtod(strstr(pooled, "p50 ") + strlen("p50 "), NULL);

	CU_ASSERT(median > 0.999 * p50[0] && median < 1.001 * p50[2]);
	shell_end();
}

static void failure_comes_first(void)
{
	begin();
	EQUAL(shell("$ORDEAL run cut.yaml --bug raft.commits-unverified --inspect all "
		    "--set cluster.options.check_quorum_period=4x >text"),
	      1);
	EQUAL(shell("sed -n 2p text"), 0);
	CONTAINS(shell_out(), " applied a different command at index ");
	/* A build without the viewer names the trace instead. */
	EQUAL(shell("grep -oE '^  (rule|finding|reproduce|viewer|trace|seed 1:|explain)|^FAIL' "
		    "text | "
		    "sed s/trace/viewer/ | xargs"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "rule finding reproduce viewer seed 1: explain FAIL\n");
	EQUAL(shell("test -s \"$(sed -nE 's/^  (viewer|trace) +//p' text)\""), 0);
	EQUAL(shell("eval \"$(sed -n 's/^ *reproduce  *//p' text)\""), 1);
	CONTAINS(shell_out(), "\nFAIL: seed 1 violated state-machine-safety\n");
	expect_narrow("text");
	shell_end();
}

static void unknown_checker_is_always_named(void)
{
	static const char *const lines[] = {
		"$ORDEAL run beyond/lying-sync --seed 1 --no-plots >text",
		"$ORDEAL run beyond/lying-sync --seed 1 --no-plots --quiet >text",
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		EQUAL(shell(lines[i]), 3);
		CONTAINS(shell_text("text"), "\nINCONCLUSIVE: seed 1 ");
		CONTAINS(shell_text("text"), "\n  unknown state-machine-safety");
		CONTAINS(shell_text("text"), "\n  inconclusive safe: ");
		expect_narrow("text");
	}
	shell_end();
}

CU_TestInfo summary_tests[] = {
	{"the heading states the settings", heading_states_the_settings},
	{"the heading hides the environment", heading_hides_the_environment},
	{"a pass takes a few lines, and --verbose adds the tables", pass_is_short},
	{"a pass states the experiment and the applicable checkers", pass_describes_the_experiment},
	{"each exercised checker counts as applicable", exercised_checkers_are_applicable},
	{"latency and availability pool the runs", metrics_pool_the_runs},
	{"a failure comes first, with the command that reproduces it", failure_comes_first},
	{"a checker with an unknown verdict is always named", unknown_checker_is_always_named},
	CU_TEST_INFO_NULL,
};

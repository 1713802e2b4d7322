/* Plots of sweeps, from a small table whose statistics can be checked by hand. */
#include "tests/tests.h"

#include "sim/base/version.h"
#include "sim/results/metrics/metrics.h"
#include "sim/results/metrics/statistic.h"
#include "sim/results/sweep/sweep_metric.h"
#include "tests/cli/shell.h"

/* Seven seeds per point. Failover takes (nodes + seed) x 10 ms, and twice as long with the wide
 * range. With 5 nodes and the wide range, it is censored at 160 ms from seed 4 on. */
static const char make_table[] =
	"mkdir s && awk 'BEGIN { print \"cluster.nodes,cluster.options.timeout,seed,verdict,\" "
	"\"deadline_ns,availability,latency_p99_ns,throughput,failover_ns,failover_censored\"; "
	"for (n = 3; n <= 5; n += 2) for (w = 1; w <= 2; w++) for (s = 1; s <= 7; s++) { "
	"c = n == 5 && w == 2 && s >= 4; "
	"printf \"%d,%s,%d,holds,1000000000,0.9%d,%d000000,%d,%d0000000,%d\\n\", n, "
	"w == 1 ? \"150ms..155ms\" : \"150ms..300ms\", s, s, n == 5 ? 1000 : s, 100 * n + s, "
	"c ? 16 : w * (n + s), c } }' > s/sweep.csv";

static void begin(void)
{
	shell_begin();
	EQUAL(shell(make_table), 0);
}

/* Writes the files of the plot `p` without rendering it. */
static int plot(const char *spec)
{
	char line[400];

	snprintf(line, sizeof(line), "PATH=/nowhere $ORDEAL report s --plot '%s name=p'", spec);
	return shell(line);
}

static const char *block(const char *name)
{
	char line[200];

	snprintf(line, sizeof(line), "sed -n '/^# %s$/,/^NaN NaN NaN/p' s/p.dat | sed '1,2d; $d'",
		 name);
	EQUAL(shell(line), 0);
	return shell_out();
}

static void intervals_are_binomial(void)
{
	size_t low, high;

	CU_ASSERT(!statistic_interval(5, 500, &low, &high));
	CU_ASSERT(statistic_interval(100, 500, &low, &high) && low == 39 && high == 60);
	CU_ASSERT(!statistic_interval(71, 950, &low, &high));
	CU_ASSERT(statistic_interval(72, 950, &low, &high) && high == 71);
	CU_ASSERT(!statistic_interval(367, 990, &low, &high));
	CU_ASSERT(statistic_interval(368, 990, &low, &high));
}

static void censoring_bounds_a_statistic(void)
{
	struct bounded values[] = {{1, 1}, {2, 2}, {3, 3}, {4, 4}, {5, 5}, {9, 9}};
	struct statistic mean = statistic_of(values, 6, STATISTIC_MEAN);

	CU_ASSERT_DOUBLE_EQUAL(mean.low, 4 - 2.5706 * sqrt(8.0 / 6), 0.002);
	values[5].most = INFINITY;
	struct statistic median = statistic_of(values, 6, STATISTIC_MEDIAN);

	CU_ASSERT(median.value == 3.5 && !median.censoring && median.low == 1 &&
		  isinf(median.high));
	EQUAL(statistic_of(values, 6, STATISTIC_MEAN).censoring, CENSORED_AT_LEAST);
	values[0].most = INFINITY; /* An early censored value may belong above the median. */
	EQUAL(statistic_of(values, 6, STATISTIC_MEDIAN).censoring, CENSORED_AT_LEAST);
	values[1].least = -INFINITY;
	CU_ASSERT(isnan(statistic_of(values, 6, STATISTIC_MEAN).value));
}

static void values_are_quantities(void)
{
	static const struct {
		const char *text;
		enum quantity_kind kind;
		double value;
	} cases[] = {{"20K", QUANTITY_NUMBER, 2e4},          {"1.5ms", QUANTITY_DURATION, 1.5e6},
		     {"1/50ms", QUANTITY_RATE, 20},          {"200/s", QUANTITY_RATE, 200},
		     {"50%", QUANTITY_FRACTION, 0.5},        {"4KiB", QUANTITY_SIZE, 4096},
		     {"1MB/s", QUANTITY_BANDWIDTH, 1e6},     {"1s..2s", QUANTITY_RANGE, 1e9},
		     {"-5ms", QUANTITY_DURATION, -5e6},      {"2PC", QUANTITY_TEXT, 0},
		     {"uniform(1ms, 2ms)", QUANTITY_TEXT, 0}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(quantity_parse(cases[i].text).kind, cases[i].kind);
		CU_ASSERT(quantity_parse(cases[i].text).value == cases[i].value);
	}
}

static void every_metric_can_be_plotted(void)
{
	char column[FIGURE_COLUMN_MAX];

	for (unsigned i = 0; i < RUN_FIGURES; i++)
		CU_ASSERT_PTR_NOT_NULL(sweep_metric_find(figure_column(&run_figures[i], column)));
}

static void lines_show_medians_and_bounds(void)
{
	begin();
	EQUAL(plot("failover vs nodes"), 0);
	CU_ASSERT_STRING_EQUAL(block("points-01"),
			       "3 70 40 100 NaN NaN 7 0\n5 90 60 120 NaN NaN 7 0\n");
	CU_ASSERT_STRING_EQUAL(block("bounds-02"), "5 160 120 inf NaN NaN 7 4\n");
	CU_ASSERT_STRING_EQUAL(block("dotted-02"), "3 140\n5 160\n");
	CONTAINS(block("text-left"), "\"150–300 ms\"");
	CONTAINS(shell_text("s/p.txt"),
		 "median over n = 7 seeds. Bars are 95% confidence intervals");
	CONTAINS(shell_text("s/p.txt"), "4 of 28 runs are censored");
	EQUAL(plot("latency_p99 vs throughput where timeout=150-155"), 0);
	CU_ASSERT_STRING_EQUAL(block("points-01"), "304 4 1 7 301 307 7 0\n");
	CU_ASSERT_STRING_EQUAL(block("bounds-01"), "504 1000 1000 inf 501 507 7 7\n");
	CONTAINS(shell_text("s/p.txt"), "Fixed: timeout = 150–155 ms.");
	shell_end();
}

static void differences_are_paired(void)
{
	begin();
	EQUAL(shell("sed -i '/^3,150ms..155ms,2,/d' s/sweep.csv"), 0);
	EQUAL(plot("diff failover by nodes where timeout=150ms..155ms"), 0);
	CU_ASSERT_STRING_EQUAL(block("points-01"), "5 20 20 20 NaN NaN 6 0\n");
	CONTAINS(shell_text("s/p.txt"), "1 of 7 pairs of runs has no value");
	EQUAL(plot("diff failover vs nodes by timeout base=150ms..300ms"), 0);
	CU_ASSERT_STRING_EQUAL(block("bounds-01"), "5 -60 -inf -40 NaN NaN 7 4\n");
	shell_end();
}

static void cdf_keeps_censored_runs(void)
{
	begin();
	shell_file("paper.csv",
		   "# A comment\nseries,time_s,cdf\n150-300,0.1,0\n150-300,0.2,1\n1-2,1,1\n");
	EQUAL(plot("cdf failover where nodes=5 reference=paper.csv credit=\"A. Author\""), 0);
	CONTAINS(block("line-02"), "140 28.5714286\n160 28.5714286\n160 42.8571429\n");
	CONTAINS(block("bounds-02"), "160 42.8571429 ");
	CU_ASSERT_STRING_EQUAL(block("reference-02"), "100 0\n200 100\n");
	CONTAINS(shell_text("s/p.txt"), "n = 7 (4 censored), median at least 160.0 ms");
	CONTAINS(shell_text("s/p.txt"),
		 "Source: A. Author. Series of this source that are not shown: \"1-2\".");
	EQUAL(shell("mv s/p.dat first && rm paper.csv && PATH=/nowhere $ORDEAL report s && "
		    "cmp first s/p.dat"),
	      0);
	shell_end();
}

static void heat_map_marks_bounds(void)
{
	begin();
	EQUAL(plot("heatmap failover vs nodes by timeout"), 0);
	CONTAINS(block("cells"), "0 1 140 80 200 7 0 0 ");
	CONTAINS(shell_out(), "1 1 160 120 inf 7 4 1 ");
	CONTAINS(block("text-center"), "\"≥160\"");
	shell_end();
}

static void reference_median_is_on_its_line(void)
{
	static const char *const files[] = {
		"series,time_ms,cdf\na,130,0\na,330,1\n",
		" Series , Time_MS , CDF_Percent \n a , 130 , 0\na,330,100\n",
		"# One, two, three\nseries;time_s;cdf\n\"a\";0,13;0\na;0,33;1\n",
		"series,time,cdf\na,130 ms,0 %\na,0.33 seconds,100 %\n",
		"series,Time (ms),CDF [%]\na,130,0\na,330,100\n",
		"series\ttime_ms\tcdf\r\na\t130\t0\r\na\t330\t1\r\n"};

	begin();
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		shell_file("r.csv", files[i]);
		EQUAL(plot("cdf failover where nodes=3 where timeout=150-155 reference=r.csv"), 0);
		CU_ASSERT_STRING_EQUAL(block("reference-01"), "130 0\n330 100\n");
		CONTAINS(shell_text("s/p.txt"), "reference median 230.0 ms (interpolated)\n");
	}
	EQUAL(plot("cdf failover where nodes=3 where timeout=150-155 reference=r.csv log=x"), 0);
	CONTAINS(shell_text("s/p.txt"), "reference median 207.1 ms");
	shell_file("r.csv", "series,time_ms,cdf\na,130,0.9\na,330,1\n");
	EQUAL(plot("cdf failover where nodes=3 where timeout=150-155 reference=r.csv"), 0);
	CU_ASSERT(!strstr(shell_text("s/p.txt"), "reference median"));
	shell_end();
}

static void few_seeds_have_no_intervals(void)
{
	static const char *const specs[] = {"failover vs nodes", "cdf failover",
					    "diff failover by nodes",
					    "heatmap failover vs nodes by timeout"};

	begin();
	EQUAL(shell("sed -i '/,[67],holds/d' s/sweep.csv"), 0);
	for (size_t i = 0; i < sizeof(specs) / sizeof(specs[0]); i++) {
		EQUAL(plot(specs[i]), 0);
		CONTAINS(shell_text("s/p.txt"),
			 "no confidence intervals, because they need at least 6");
		EQUAL(shell("grep -E 'Bars|A bar|an interval|95% confidence intervals' s/p.txt"),
		      1);
	}
	shell_end();
}

static void labels_stay_distinct(void)
{
	begin();
	EQUAL(shell("sed -i 's/^3,/500ms,/; s/^5,/8s,/; "
		    "s/150ms..\\(...ms\\)/exponential(mean=\\1)/' s/sweep.csv"),
	      0);
	EQUAL(plot("heatmap failover vs nodes by timeout"), 0);
	CONTAINS(block("text-right"), "\"155ms\"");
	CONTAINS(block("text-center"), "\"nodes (s)\"");
	CONTAINS(shell_out(), "\"0.5\"");
	CONTAINS(shell_text("s/p.txt"),
		 "Shortened labels of timeout: \"155ms\" is exponential(mean=155ms); \"300ms\" is");
	EQUAL(shell("PATH= $ORDEAL report s --width column --plot 'heatmap failover vs timeout by "
		    "nodes name=p'"),
	      0);
	CONTAINS(block("text-center"), "\"300ms\"");
	EQUAL(shell("sed -i 's/exponential(mean=/averyveryverylongword/' s/sweep.csv"), 0);
	EQUAL(plot("heatmap failover vs nodes by timeout"), 0);
	CONTAINS(block("text-right"), "\"2: avery");
	shell_end();
}

static void fractions_use_the_mean(void)
{
	begin();
	EQUAL(shell("sed -i 's/,0.91,/,0.21,/' s/sweep.csv"), 0);
	EQUAL(plot("availability vs nodes"), 0);
	CONTAINS(block("points-01"), "3 84 ");
	CONTAINS(shell_text("s/p.txt"), "Each point is the mean");
	EQUAL(plot("availability vs nodes stat=median"), 0);
	CONTAINS(block("points-01"), "3 94 ");
	shell_end();
}

static void censored_differences_are_marked(void)
{
	begin();
	EQUAL(plot("diff latency_p99 vs nodes by timeout"), 0);
	CU_ASSERT_STRING_EQUAL(block("unbounded-01"), "5 0\n");
	CONTAINS(shell_text("s/p.txt"), "the size of the difference: 150–300 ms at 5.");
	EQUAL(plot("diff failover by nodes"), 0);
	CONTAINS(shell_text("s/p.txt"), "towards the true value: 150–300 ms at 5.");
	CONTAINS(block("text-center"), "\"failover time: 5 − 3 nodes (ms)\"");
	shell_end();
}

static void text_stays_text(void)
{
	begin();
	EQUAL(shell("sed -i 's/150ms..155ms/\"`touch ran` \"\"@x\"\" <b> %s\"/' s/sweep.csv"), 0);
	EQUAL(shell("$ORDEAL report s --html page.html --width column "
		    "--plot 'failover vs timeout name=p ylabel=\"`touch ran` @y\"' "
		    "--plot 'heatmap failover vs nodes by timeout name=q'"),
	      0);
	EQUAL(shell("find . -name ran | grep . || grep -l touch s/*.gp"), 1);
	EQUAL(shell("! command -v gnuplot || grep -qF '`touch ran` @y (ms)' s/p.svg"), 0);
	EQUAL(shell("$ORDEAL report s --plot 'cdf failover name=p xlabel=a\"1\\n\"'"), 0);
	CONTAINS(block("text-center"), "\"a\\4421\\134n\\442 (ms)\"");
	EQUAL(shell("! command -v gnuplot || grep -qF 'a\"1\\n\" (ms)' s/p.svg"), 0);
	CONTAINS(shell_text("page.html"), "Sweep of s");
	CONTAINS(shell_text("page.html"), "href=\"s/q.dat\"");
	shell_end();
}

static void defaults_and_users_files(void)
{
	begin();
	EQUAL(shell("PATH=/nowhere $ORDEAL report . && ls s/*.dat"), 0);
	CONTAINS(shell_out(),
		 "s/availability.dat\ns/failover.dat\ns/latency_p99.dat\ns/throughput.dat\n");
	shell_file("s/p.txt", "A caption of an early release; ordeal 1.\n");
	EQUAL(plot("cdf failover"), 0);
	CONTAINS(shell_text("s/p.txt"), "; ordeal " ORDEAL_RELEASE ".\n");
	shell_file("s/p.txt", "my notes\n");
	EQUAL(plot("cdf failover"), 0);
	EQUAL(shell("grep -x 'my notes' s/p-before*.txt && rm s/.ordeal-manifest"), 0);
	shell_file("s/p.txt", "my notes\n"); /* Ordeal has not written a file of this name. */
	EQUAL(plot("cdf failover"), 2);
	CU_ASSERT_STRING_EQUAL(shell_text("s/p.txt"), "my notes\n");
	shell_file("s/plots.json", "{}\n");
	EQUAL(plot("cdf failover"), 2);
	CONTAINS(shell_err(), "plots.json is not a list of plots");
	shell_end();
}

static void invalid_input_is_explained(void)
{
	static const char *const cases[][2] = {
		{"failovr vs nodes", "did you mean failover?"},
		{"failover", "expected METRIC vs PARAMETER"},
		{"failover vs nodes by nodes", "is used twice"},
		{"cdf failover by colour", "unknown parameter"},
		{"cdf failover where nodes=9", "accepted: 3, 5"},
		{"heatmap failover vs nodes", "expected METRIC"},
		{"failover vs timeout log=x", "numeric x axis"},
		{"failover vs nodes yrange=1..5", "100ms..2s"},
		{"failover vs nodes stat=p100", "invalid stat"},
		{"failover vs nodes xlabel=\"open", "not closed"},
		{"failover vs nodes name=x", "given twice"},
		{"elections vs nodes", "sweep.csv:1: the table has no column elections"},
		{"cdf failover reference=none.csv", "cannot read the reference file"},
		{"cdf failover reference=bad.csv", "bad.csv:2: \"5\" has no unit"},
	};

	begin();
	shell_file("bad.csv", "series,time,cdf\na,5,1\n");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(plot(cases[i][0]), 2);
		shell_file("error", shell_err());
		EQUAL(shell("tr -s '\\n ' ' ' < error"), 0);
		CONTAINS(shell_out(), cases[i][1]);
	}
	EQUAL(shell("$ORDEAL report s --plot 'cdf failover name=../up'"), 2);
	EQUAL(shell("$ORDEAL report s --plots 'failover vs nodes'"), 2);
	CONTAINS(shell_err(), "use --plot\n");
	EQUAL(shell("echo 3,x >> s/sweep.csv; $ORDEAL report s"), 2);
	CONTAINS(shell_err(), "s/sweep.csv:30: the row has 2 fields");
	EQUAL(shell("ls s"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "sweep.csv\n");
	shell_end();
}

CU_TestInfo sweep_plots_tests[] = {
	{"intervals of quantiles follow the binomial distribution", intervals_are_binomial},
	{"censored values make a statistic a bound only if they can change it",
	 censoring_bounds_a_statistic},
	{"parameter values are read as quantities", values_are_quantities},
	{"every metric of runs.csv can be plotted", every_metric_can_be_plotted},
	{"lines and trade-offs show medians, intervals and bounds", lines_show_medians_and_bounds},
	{"differences are paired by seed", differences_are_paired},
	{"a CDF keeps censored runs, and overlays a credited reference", cdf_keeps_censored_runs},
	{"a heat map marks the cells that are lower bounds", heat_map_marks_bounds},
	{"a reference median lies on its line, in any CSV dialect",
	 reference_median_is_on_its_line},
	{"a caption describes only intervals that exist", few_seeds_have_no_intervals},
	{"long labels are reduced to the part that differs", labels_stay_distinct},
	{"the default statistic of a fraction is the mean", fractions_use_the_mean},
	{"a difference names its operands and its censored points",
	 censored_differences_are_marked},
	{"labels and titles never reach a gnuplot script", text_stays_text},
	{"a sweep has default plots, which replace no file of the user", defaults_and_users_files},
	{"invalid specifications and tables are explained", invalid_input_is_explained},
	CU_TEST_INFO_NULL,
};

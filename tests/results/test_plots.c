/*
 * Pictures, as the command draws them: what is written beside each, that they are the same bytes
 * from run to run, and that no renderer changes a verdict.
 */
#include "sim/results/plots/picture.h"
#include "tests/tests.h"

#include "tests/cli/shell.h"

/* Three faults that overlap, and one that lasts only a moment. */
static const char scenario[] =
	"scenario: 1\n"
	"name: pictured\n"
	"shows: Pictures of three servers of which one after the other is in trouble.\n"
	"cluster: {protocol: raft, nodes: 3, app: kv}\n"
	"workload: {clients: 3, rate: 50/s, arrival: constant, keys: 3,  mix: {get: 50%, put: "
	"50%}}\n"
	"run: {duration: 6s, heal: 5s, seeds: 1..1}\n"
	"faults:\n"
	"  - {at: 2s, crash: leader, for: 1s}\n"
	"  - {at: 2500ms, pause: n1, for: 1s}\n"
	"  - {at: 2600ms, cut: n2 -> n3, for: 1s}\n"
	"  - {at: 4s, clock_jump: n2, by: 1s}\n"
	"plots: [latency, availability, leaders]\n";

static const char run_it[] = "$ORDEAL run pictured.yaml --seeds 1..1 --out out";
#define PLACE "out/pictured/seed-1/"

static void begin(void)
{
	shell_begin();
	shell_file("pictured.yaml", scenario);
}

static bool gnuplot_is_here(void)
{
	bool here = shell("command -v gnuplot >/dev/null") == 0;

	if (!here)
		printf("\n  SKIPPED: needs gnuplot (apt-get install gnuplot-nox)\n");
	return here;
}

static void each_is_complete(void)
{
	begin();
	if (gnuplot_is_here()) {
		EQUAL(shell(run_it), 0);
		EQUAL(shell("for plot in latency availability leaders; do "
			    "for kind in dat gp txt svg png pdf; do "
			    "test -s " PLACE "$plot.$kind || exit 1; done; done"),
		      0);
		EQUAL(shell("grep -q '</svg>' " PLACE "leaders.svg"), 0);
		EQUAL(shell("od -An -c -N4 " PLACE "leaders.png | grep -q 'P *N *G'"), 0);
	}
	shell_end();
}

static void formats_can_be_selected(void)
{
	begin();
	EQUAL(shell("for list in '' svg, sv svgz png,,pdf; do "
		    "$ORDEAL run pictured.yaml --plot-formats \"$list\" 2>error; "
		    "test $? = 2 && grep -q 'accepted: svg' error || exit 1; done"), 0);
	if (gnuplot_is_here()) {
		EQUAL(shell("$ORDEAL run pictured.yaml --set 'plots=[leaders]' --plot-formats "
			    "pdf,png --verbose >log && "
			    "test ! -e out/latest/leaders.svg && test -s out/latest/leaders.pdf"),
		      0);
		CONTAINS(shell_text("log"), " leaders.png (also as .pdf)\n");
		EQUAL(shell("$ORDEAL report out/latest --plots cdf --plot-formats png --html page.html >log"), 0);
		CONTAINS(shell_text("log"), "/cdf.png\n");
		CONTAINS(shell_text("page.html"), "/cdf.png\"></div>");
		EQUAL(shell("$ORDEAL report out/latest --plots latency --plot-formats svg && "
			    "cd out/latest && test \"$(echo latency.[ps]*)\" = latency.svg"), 0);
		/* An image stays only while it shows the plot's data and script. */
		EQUAL(shell("$ORDEAL report out/latest --plots cdf --plot-formats svg && "
			    "test -s out/latest/cdf.png && "
			    "$ORDEAL report out/latest --plots cdf --plot-formats svg --width column && "
			    "test ! -e out/latest/cdf.png"), 0);
		/* gnuplot keeps its pen between scripts, which changes only empty groups. */
		EQUAL(shell("$ORDEAL run pictured.yaml --out all && "
			    "$ORDEAL run pictured.yaml --out svg --plot-formats svg && "
			    "sed -zi 's,<g [^>]*>\\n</g>\\n,,g' all/latest/*.svg svg/latest/*.svg && "
			    "for plot in latency availability leaders; do "
			    "cmp all/latest/$plot.svg svg/latest/$plot.svg || exit 1; done"), 0);
	}
	/* A script with its own list would spend time on the other formats too. */
	EQUAL(shell("grep 'kind in' \"$HERE\"/reports/*.gp | grep -v 'kind in formats'"), 1);
	shell_end();
}

/* 17.5 cm are 661 dots of SVG, 1323 of PNG and 496 points; 8.5 cm 321, 643 and 241. */
static void as_wide_as_paper(void)
{
	static const char widths[] =
		"sed -n 's/^ width=\"\\([0-9]*\\)\".*/\\1/p' out/latest/leaders.svg; "
		"od -An -tu2 --endian=big -j18 -N2 out/latest/leaders.png; "
		"sed -n 's/.*MediaBox \\[ 0 0 \\([0-9]*\\).*/\\1/p' out/latest/leaders.pdf";

	begin();
	if (gnuplot_is_here()) {
		EQUAL(shell("sed -i 's/latency, availability, //' pictured.yaml"), 0);
		EQUAL(shell(run_it), 0);
		shell(widths);
		CU_ASSERT_STRING_EQUAL(shell_out(), "661\n  1323\n496\n");
		EQUAL(shell("$ORDEAL run pictured.yaml --width column"), 0);
		shell(widths);
		CU_ASSERT_STRING_EQUAL(shell_out(), "321\n   643\n241\n");
	}
	EQUAL(shell("$ORDEAL run pictured.yaml --width 9cm"), 2);
	CONTAINS(shell_err(), "--width 9cm: accepted: column (8.5 cm), page (17.5 cm)");
	shell_end();
}

/* A PDF would tell the second in which it was drawn. */
static void twice_the_same(void)
{
	begin();
	if (gnuplot_is_here()) {
		EQUAL(shell(run_it), 0);
		EQUAL(shell("grep -aq 'CreationDate (D:20000101000000Z)' " PLACE "leaders.pdf"), 0);
		EQUAL(shell("mv out first && $ORDEAL run pictured.yaml --seeds 1..1 --out out"), 0);
		EQUAL(shell("diff -r first out"), 0);
	}
	shell_end();
}

static void scripts_stand_alone(void)
{
	static const char *const locales[] = {"C", "C.UTF-8"};
	char line[512];

	begin();
	if (gnuplot_is_here()) {
		EQUAL(shell(run_it), 0);
		for (unsigned i = 0; i < 2; i++) {
			snprintf(line, sizeof(line),
				 "mkdir -p alone && cp " PLACE "leaders.gp " PLACE "leaders.dat "
				 "alone && cd alone && LC_ALL=%s gnuplot -d leaders.gp && "
				 "cmp leaders.svg ../" PLACE "leaders.svg && "
				 "cmp leaders.png ../" PLACE "leaders.png",
				 locales[i]);
			EQUAL(shell(line), 0);
			CU_ASSERT_STRING_EQUAL(shell_err(), "");
		}
	}
	shell_end();
}

static void faults_have_lanes(void)
{
	begin();
	EQUAL(shell(run_it), 0);
	EQUAL(shell("sed -n '/^# faults/,/^NaN/p' " PLACE "latency.dat | grep -v '#' | "
		    "cut -d ' ' -f 1,3 > lanes"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_text("lanes"), "2.000000 0\n2.500000 1\n2.600000 2\n"
						    "4.000000 0\nNaN NaN\n");
	CONTAINS(shell_text(PLACE "latency.dat"), "\"pause n1\"");
	shell_end();
}

/* When the latest run was convicted, in seconds, as a picture's data has it. */
static const char *moment(char text[32])
{
	const char *violation;
	double time = 0;

	shell("cat out/latest/verdict.json");
	violation = strstr(shell_out(), "\"violation\": {");
	CU_ASSERT_FATAL(violation && (violation = strstr(violation, "\"time\": ")) &&
			sscanf(violation, "\"time\": %lf", &time) == 1);
	snprintf(text, 32, "%.6f", time / 1e9);
	return text;
}

static void a_violation_has_its_moment(void)
{
	static const char *const pictures[] = {"leaders", "latency", "availability"};
	char line[128], at[32], said[2][80];

	begin();
	EQUAL(shell("$ORDEAL run \"$HERE/scenarios/zoo/16-commits-unverified.yaml\" --seed 2"), 0);
	/* The lane of n1, and one below that of the fault; the name before the end of the run. */
	snprintf(said[0], sizeof(said[0]), "\n%s 0 1\n", moment(at));
	snprintf(said[1], sizeof(said[1]), "\n%s 1 \"violated: state-machine-safety, n1\"\n", at);
	shell("cat out/zoo-16-commits-unverified/seed-2/leaders.dat");
	CONTAINS(shell_out(), said[0]);
	CONTAINS(strstr(shell_out(), "# left-of"), said[1]);
	EQUAL(shell("$ORDEAL run \"$HERE/scenarios/raft/majority-partition.yaml\" --seed 1 "
		    "--bug raft.serves-stale-reads"),
	      1);
	snprintf(said[0], sizeof(said[0]), "\n%s NaN 1\n", moment(at));
	snprintf(said[1], sizeof(said[1]), "\n%s 1 \"violated: linearizability\"\n", at);
	for (unsigned i = 0; i < 3; i++) {
		snprintf(line, sizeof(line), "cat out/latest/%s.dat", pictures[i]);
		shell(line);
		CONTAINS(shell_out(), said[0]);
		CONTAINS(shell_out(), said[1]);
	}
	snprintf(line, sizeof(line), "marks the violation of linearizability at %.3f s", atof(at));
	CONTAINS(shell_text("out/latest/latency.txt"), line);
	shell("cat out/latest/messages.dat"); /* a picture that nobody asked for */
	CONTAINS(shell_out(), "fault begins: partition n2 n4 c1 c2 | n1");
	CONTAINS(strstr(shell_out(), "fault begins"), "\"was elected, term 2\"");
	CONTAINS(shell_out(), "\"violated: linearizability\"");
	EQUAL(shell(run_it), 0); /* where there is none */
	shell("cat " PLACE "latency.dat");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "violated"));
	CONTAINS(shell_out(),
		 "# violation\n# time (s), lane of the violating node, lane of the label\nNaN");
	shell_end();
}

static void captions(void)
{
	begin();
	EQUAL(shell(run_it), 0);
	CONTAINS(shell_text(PLACE "availability.txt"), "Scenario pictured (");
	CONTAINS(shell_text(PLACE "availability.txt"), ", seed 1, n = ");
	CONTAINS(shell_text(PLACE "availability.txt"), "in buckets of 50 ms");
	shell_end();
}

static void a_failing_renderer(void)
{
	begin();
	shell_file("gnuplot", "#!/bin/sh\nexit 1\n");
	EQUAL(shell("chmod +x gnuplot && PATH=$T:$PATH $ORDEAL run pictured.yaml --seeds 1..1 "
		    "--out out"),
	      0);
	CONTAINS(shell_out(), "plots failed: gnuplot could not render latency");
	shell_end();
}

/* The coordinator decides and tells nobody, and then it is down. A participant's wait begins with
 * its vote, so the drop starts a little after 1 s. */
static const char waits[] =
	"scenario: 1\n"
	"name: waits\n"
	"cluster: {protocol: twopc, nodes: 3, app: bank, options: {termination: coordinator}}\n"
	"workload: {clients: 12, keys: 16, think: 50ms, timeout: 1s, mix: {transfer: 100%}}\n"
	"run: {duration: 6s, heal: 5s, seeds: 1..1}\n"
	"faults:\n"
	"  - {at: 1050ms, drop: n1 -> all, type: Decision, for: 950ms}\n"
	"  - {at: 2s, crash: n1, for: 2s}\n"
	"plots: [transactions]\n";

/* Somebody waits as long as it is down, and nobody for long before and after. */
static void who_waits_is_seen(void)
{
	static const char *const widths[] = {"page", "column"};
	char line[300];

	shell_begin();
	shell_file("waits.yaml", waits);
	for (unsigned i = 0; i < 2 && gnuplot_is_here(); i++) {
		snprintf(line, sizeof(line), "$ORDEAL run waits.yaml --width %s", widths[i]);
		EQUAL(shell(line), 0);
		EQUAL(shell("cd out/latest && for kind in dat gp txt svg png pdf; do "
			    "test -s transactions.$kind || exit 1; done"),
		      0);
		EQUAL(shell("sed -n '/^# committed/,$p' out/latest/transactions.dat | "
			    "awk '$1 != \"NaN\" && $3 - $2 > 1 { n++; "
			    "wrong += $2 < 1 || $2 > 2.1 || $3 < 4 } END { exit !n || wrong }'"),
		      0);
		CONTAINS(shell_text("out/latest/transactions.gp"), "has_down = 1\n");
		snprintf(line, sizeof(line),
			 "rm -rf first; cp -r out first; $ORDEAL report out --plots transactions "
			 "--width %s && diff -r first out",
			 widths[i]);
		EQUAL(shell(line), 0);
	}
	shell_end();
}

static void where_nobody_votes_it_is_said(void)
{
	begin();
	EQUAL(shell("sed -i 's/^plots.*/plots: [transactions]/' pictured.yaml"), 0);
	EQUAL(shell(run_it), 0);
	CONTAINS(shell_text(PLACE "transactions.gp"), "sentence = 'no node voted for a trans");
	shell_end();
}

/* The row from which the last message of a story went. */
static double left_from(const struct recorded_step *steps, unsigned count)
{
	struct recorded run = {.steps = (struct recorded_step *)(uintptr_t)steps,
			       .step_count = count};
	struct show show = {.run = &run};
	char *text = NULL;
	size_t size;
	double row = NAN;
	FILE *out = open_memstream(&text, &size);

	messages_data(&show, out);
	fclose(out);
	CU_ASSERT(sscanf(strstr(text, "# led"), "# led\n# %*[^\n]\n%*f %lf", &row) == 1);
	free(text);
	return row;
}

/* A crash and a restart belong to the event before them, whoever's it was. */
static void what_was_sent_before_a_crash_leaves_before_it(void)
{
	enum { N1, N2, N3 };
	struct recorded_step story[] = {
		{.event = 7, .sent = -1, .from = N2, .to = -1, .what = "appended 1"},
		{.event = 8, .sent = 7, .from = N2, .to = N3, .what = "Prepare"},
		{.event = 8, .sent = -1, .from = N3, .to = -1, .effect = STEP_NODE_DOWN},
		{.event = 8, .sent = -1, .from = -1, .to = -1, .effect = STEP_FAULT_END},
		{.event = 8, .sent = -1, .from = N3, .to = -1, .effect = STEP_NODE_UP},
		{.event = 9, .sent = 8, .from = N3, .to = N2, .led = true, .what = "PrepareOk"},
	};

	EQUAL(left_from(story, 6), 1);
	story[1].to = N1; /* then n3 can have sent it only when it was back */
	EQUAL(left_from(story, 6), 4);
	story[1].event = 7; /* it did something that is not told */
	CU_ASSERT(left_from(story, 6) == 1.5);
}

/* gnuplot 5 skips a vector whose length is NaN, but gnuplot 6 draws it to the edge of the plot. Both
 * skip a vector whose start is NaN. */
static void no_vector_has_an_undefined_length(void)
{
	shell_begin();
	EQUAL(shell("cat \"$HERE\"/reports/*.gp | tr -d '\\\\\\n' | "
		    "grep -oE 'NaN[^,]*with vectors' > hidden && "
		    "! grep -vE '^NaN\\):[^:]+:' hidden"),
	      0);
	shell_end();
}

CU_TestInfo plots_tests[] = {
	{"no vector has an undefined length", no_vector_has_an_undefined_length},
	{"each picture has its data, its script and its caption", each_is_complete},
	{"pictures are as wide as a paper's page, or one column of it", as_wide_as_paper},
	{"--plot-formats selects the images, and the output names them", formats_can_be_selected},
	{"pictures of one seed are the same bytes", twice_the_same},
	{"a script draws its picture from its data alone, in any locale", scripts_stand_alone},
	{"faults that overlap are named in lanes of their own", faults_have_lanes},
	{"the first violation is a moment in each picture over time, named by its judge",
	 a_violation_has_its_moment},
	{"who waits for a coordinator that is down is seen, at both widths", who_waits_is_seen},
	{"where nobody votes for a transaction the picture says so", where_nobody_votes_it_is_said},
	{"a caption says what is shown, of which run", captions},
	{"what was sent before a crash leaves before it",
	 what_was_sent_before_a_crash_leaves_before_it},
	{"a renderer that fails changes no verdict", a_failing_renderer},
	CU_TEST_INFO_NULL,
};

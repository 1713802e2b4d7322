/* Compares lists and numbers that are written by hand with the code that they describe. */
#include "sim/faults/faults.h"
#include "tests/bench/speed_limits.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"
#include "tests/tests.h"
#include "tests/tree/markdown.h"

/* Returns the text of a page from `start` to the next `end`. The caller frees it. */
static char *read_passage(const char *path, const char *start, const char *end)
{
	char *page = markdown_read(path);
	const char *from = strstr(page, start), *to = from ? strstr(from, end) : NULL;
	char *passage = to ? strndup(from, (size_t)(to - from)) : copy_text("");

	if (!to) {
		printf("\n  %s has no passage \"%s\"", path, start);
		CU_FAIL("a passage is missing");
	}
	free(page);
	return passage;
}

static void expect_listed(const char *passage, const char *name, bool expected)
{
	struct text quoted = {0};

	text_add(&quoted, "`%s`", name);
	const bool is_listed = strstr(passage, quoted.bytes) != NULL;

	if (is_listed != expected)
		printf("\n  %s %s: %s", name, expected ? "is missing from" : "does not belong in",
		       passage);
	EQUAL(is_listed, expected);
	free(quoted.bytes);
}

static void opt_in_faults_are_listed(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL list faults --markdown | grep 'Not in a nemesis' | cut -d '|' -f 2"),
	      0);
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		expect_listed(shell_out(), fault_name(kind), fault_kinds[kind].opt_in);
	shell_end();
}

static void liveness_checkers_are_listed(void)
{
	char *row = read_passage("sim/docs/reference/checkers.md", "| `live` |", "\n");

	for (unsigned i = 0; i < JUDGES_BUILTIN; i++)
		expect_listed(row, judges[i].name, judges[i].part_of == PART_OF_LIVE);
	free(row);
}

static void conditions_are_listed(void)
{
	char *required = read_passage("sim/docs/reference/verdicts.md", "### Required", "\n#");
	char *remarks = read_passage("sim/docs/reference/verdicts.md", "### Remarks", "\n#");

	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		expect_listed(obligation_rows[kind].is_remark ? remarks : required,
			      obligation_names[kind], true);
	free(required);
	free(remarks);
}

/* `list` must name each checker that a run with the settings `more` skips because of `key`. */
static void expect_skipped_listed(const char *list, const char *key, const char *more)
{
	unsigned skipped = 0;

	open_theatres();
	parse("protocol: paxoscommit, nodes: 3, app: bank", more);
	run_seed(1);
	for (unsigned i = 0; i < JUDGES_BUILTIN; i++)
		if (result.check.verdict[i] == NOT_EXERCISED &&
		    strstr(result.check.unknown[i], key)) {
			expect_listed(list, judges[i].name, true);
			skipped++;
		}
	CU_ASSERT(skipped >= 2);
	close_theatres();
}

static void skipped_checks_are_listed(void)
{
	char *delay = read_passage("sim/docs/reference/verdicts.md", "| `run.delay_after_heal`",
				   "\n");
	char *row = read_passage("sim/docs/reference/verdicts.md", "| [`run.safety_only`]", "\n");
	char *help = read_passage("sim/docs/reference/scenario-keys.md", "`progress`, `liveness`",
				  ". ");

	expect_skipped_listed(delay, "delay_after_heal",
			      "run: {duration: 1s, delay_after_heal: 1ms}\n");
	expect_skipped_listed(help, "safety_only", "run: {duration: 1s, safety_only: true}\n");
	expect_listed(help, "watch-stalled", true);
	CONTAINS(row, help);
	free(delay);
	free(row);
	free(help);
}

/* Returns the number that follows `label` in `text`, without its thousands separators. */
static double number_after(const char *text, const char *label)
{
	const char *at = strstr(text, label);
	char digits[20] = "";
	size_t count = 0;

	for (at = at ? at + strlen(label) : "";
	     strspn(at, "0123456789.,") && count + 1 < sizeof(digits); at++)
		if (*at != ',')
			digits[count++] = *at;
	CU_ASSERT(count > 0);
	return strtod(digits, NULL);
}

/* The table of limits is generated. */
static void the_spin_limit_is_half_of_the_timeout(void)
{
	char *limits = markdown_read("sim/docs/reference/limits.md");
	char *guide = markdown_read("sim/docs/reference/server-scenarios.md");
	char *section = read_passage("sim/docs/reference/server-linux.md", "## Spin loops", "\n#");
	const double seconds = number_after(limits, "| `external program` | ") / 2;

	EQUAL(number_after(guide, "A thread computes for "), seconds);
	EQUAL(number_after(section, "After "), seconds);
	EQUAL(number_after(section, " used "), 1000 * seconds);
	free(limits);
	free(guide);
	free(section);
}

/* Compares each published value with its limit, as `make bench` scales it for that machine. */
static void benchmark_limits_have_a_margin(void)
{
	static const struct {
		const char *row, *label;
		double least, most; /* One of them is 0. */
	} limits[] = {
		{"`servers.etcd`", "s/s | ", .least = BENCH_ETCD_SPEED_MIN},
		{"`maelstrom.lin-kv`", "s/s | ", .least = BENCH_MAELSTROM_SPEED_MIN},
		{"`servers.fuzz.etcd`", "minute | ", .least = BENCH_ETCD_RUNS_MIN},
		{"`servers.fuzz.zookeeper`", "minute | ", .least = BENCH_ZOOKEEPER_RUNS_MIN},
		{"`explore_raft_rate`", "states/s | ", .least = BENCH_EXPLORE_RATE_MIN},
		{"`isolation.snapshot-isolation.rw-register`", "seconds | ",
		 .most = BENCH_ISOLATION_SECONDS_MAX},
	};
	char *page = markdown_read("sim/docs/benchmarks.md");
	const double slowness = number_after(page, "has the factor ");
	const double margin_min = 1.5;

	free(page);
	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
		char *row = read_passage("sim/docs/benchmarks.md", limits[i].row, "\n");
		const double value = number_after(row, limits[i].label);
		const double margin = slowness * (limits[i].least > 0 ? value / limits[i].least
								      : limits[i].most / value);

		if (margin < margin_min)
			printf("\n  %s has a margin of %.2f", limits[i].row, margin);
		CU_ASSERT(margin >= margin_min);
		free(row);
	}
}

CU_TestInfo manual_facts_tests[] = {
	{"`list faults` marks the faults that a nemesis must name", opt_in_faults_are_listed},
	{"the manual lists the checkers of `live`", liveness_checkers_are_listed},
	{"the manual lists every condition of a pass", conditions_are_listed},
	{"the manual and the help list the checks that an overload skips",
	 skipped_checks_are_listed},
	{"the manual's limit for spin loops is half of the timeout",
	 the_spin_limit_is_half_of_the_timeout},
	{"benchmark limits have a margin of 1.5", benchmark_limits_have_a_margin},
	CU_TEST_INFO_NULL,
};

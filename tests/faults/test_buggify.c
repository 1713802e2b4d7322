/* Buggify points: in built-in protocols, in a plug-in, in saved scenarios and in minimization. */
#include "sim/world/guard/contract.h"
#include "tests/plugin/outsiders.h"
#include "tests/run/stage.h"

#include <string.h>

static void a_point_is_off_unless_the_scenario_enables_it(void)
{
	open_theatres();
	parse(raft3, "run: {duration: 3s}");
	run_seed(1);
	EQUAL(result.leader_changes, 1);
	/* It ends with its fault. */
	parse(raft3, "run: {duration: 3s}\n"
		     "faults: [{at: 1s, buggify: all, point: step-down, for: 100ms}]");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.leader_changes, 2);
	/* It affects only its targets. */
	parse(raft3,
	      "run: {duration: 3s}\nfaults: [{at: 1s, buggify: follower, point: step-down}]");
	run_seed(1);
	EQUAL(result.leader_changes, 1);
	close_theatres();
}

static void each_run_enables_a_random_subset(void)
{
	enum { RUNS = 40 };
	uint64_t enabled = 0, subsets[RUNS] = {0};
	unsigned total = 0, repeats = 0;

	open_theatres();
	parse(raft3, "run: {duration: 10ms}\nbuggify: 50%");
	const struct protocol *protocol = scenario->groups[0].protocol;
	unsigned points = buggify_point_count(protocol);

	for (unsigned run = 0; run < RUNS; run++) {
		run_seed(run);
		for (unsigned i = 0; i < faults_count(theatre_world(here)); i++) {
			const struct fault *fault = faults_fault(theatre_world(here), i);
			unsigned point = buggify_point_named(protocol, fault->type);

			subsets[run] |= (uint64_t)1 << point;
			if (protocol->buggify[point].hinders_progress)
				CU_ASSERT(fault->amount <= (int64_t)PROBABILITY_ONE / 4);
		}
		enabled |= subsets[run];
		total += count_bits(subsets[run]);
		repeats += run && subsets[run] == subsets[run - 1];
	}
	EQUAL(enabled, first_bits(points));
	CU_ASSERT(total > RUNS * points * 2 / 5 && total < RUNS * points * 3 / 5);
	CU_ASSERT(repeats <= 1);
	close_theatres();
}

static unsigned progress_verdict(const char *point)
{
	char text[300];

	snprintf(text, sizeof(text),
		 "run: {duration: 13s}\nbugs: [raft.leads-unheard]\n"
		 "faults: [{at: 1s, cut: rest -> leader}, {at: 1s, buggify: all, point: %s, "
		 "share: 0.0001%%}]",
		 point);
	parse(raft3, text);
	run_seed(1);
	return result.verdict;
}

static void only_a_hindering_point_suspends_the_progress_checker(void)
{
	open_theatres();
	EQUAL(progress_verdict("snapshot-now"), VIOLATED);
	EQUAL(progress_verdict("leader-busy"), HOLDS);
	close_theatres();
}

static void built_in_protocols_are_correct_with_all_points(void)
{
	static const char *const clusters[] = {
		"protocol: raft, nodes: 3, app: kv, options: {snapshot: 500, reads: lease}",
		"protocol: multipaxos, nodes: 3, app: kv, options: {lease: 200ms}",
		"protocol: twopc, nodes: 3, app: kv",
		"protocol: threepc, nodes: 3, app: kv",
		"protocol: paxoscommit, nodes: 3, app: kv",
		"protocol: abd, nodes: 3, app: register",
		"protocol: synod, nodes: 3, app: decree",
	};

	open_theatres();
	for (size_t i = 0; i < sizeof(clusters) / sizeof(clusters[0]); i++) {
		parse(clusters[i], "run: {duration: 3s}\nbuggify: 100%\n"
				   "nemesis: [{every: 300ms, for: 200ms, choose: {crash: 1}}]");
		for (uint64_t seed = 1; seed <= 3; seed++) {
			run_seed(seed);
			EQUAL(result.verdict, HOLDS);
			CU_ASSERT(result.faults_fired > result.faults_drawn);
		}
	}
	close_theatres();
}

static void build_plug_in(const char *body, const char *points)
{
	char table[300];

	snprintf(table, sizeof(table), ".buggify = (const struct buggify_point[]){%s, {0}},",
		 points);
	plug_in_write("", body, table);
	EQUAL(shell("cc -shared -fPIC -I\"$HERE\" mine.c -o mine.so"), 0);
}

static void a_plug_in_finding_is_traced_and_minimized_to_its_point(void)
{
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	build_plug_in("env_buggify(env, 0); ORDEAL_ASSERT(env, !env_buggify(env, 1));",
		      "{\"harmless\", \"Does nothing.\"}, {\"fatal\", \"Fails.\", true}");
	EQUAL(shell("$ORDEAL explain fatal --plugin ./mine.so"), 0);
	CONTAINS(shell_out(), "Fails. Hinders progress.");
	shell("$ORDEAL run mine.yaml --plugin ./mine.so --no-plots");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "protocol-crashed"));
	EQUAL(shell("echo 'buggify: 100%' >> mine.yaml && "
		    "$ORDEAL run mine.yaml --plugin ./mine.so --seed 1 --no-plots --out out"),
	      1);
	CONTAINS(shell_text("out/latest/trace.txt"), "buggify: fatal");
	CONTAINS(shell_text("out/latest/scenario.yaml"), "buggify: all, point: harmless");
	EQUAL(shell("$ORDEAL shrink out/latest/scenario.yaml --plugin ./mine.so --jobs 1 "
		    "> small.yaml"),
	      0);
	CONTAINS(shell_text("small.yaml"), "point: fatal");
	CU_ASSERT_PTR_NULL(strstr(shell_text("small.yaml"), "point: harmless"));
	shell_end();
}

static void invalid_points_are_refused(void)
{
	static const char *const tables[][2] = {
		{"{\"a: b\", \"Help.\"}", "lower-case letters, digits and hyphens"},
		{"{\"a\"}", "buggify point a needs `help`"},
		{"{\"a\", \"Help.\"}, {\"a\", \"Help.\"}", "two points named a"},
	};

	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
		build_plug_in("", tables[i][0]);
		EQUAL(shell("$ORDEAL lint mine.yaml --plugin ./mine.so"), 2);
		CONTAINS(shell_err(), tables[i][1]);
	}
	build_plug_in("env_buggify(env, 1);", "{\"only\", \"Help.\"}");
	EQUAL(shell("$ORDEAL run mine.yaml --plugin ./mine.so --no-plots"), 1);
	CONTAINS(shell_out(), "buggify point 1");
	EQUAL(shell("echo 'faults: [{at: 0s, buggify: n1, point: onyl}]' >> mine.yaml && "
		    "$ORDEAL lint mine.yaml --plugin ./mine.so"),
	      2);
	CONTAINS(shell_err(), "is not a known buggify point");
	shell_end();
}

CU_TestInfo buggify_tests[] = {
	{"a point is off unless the scenario enables it",
	 a_point_is_off_unless_the_scenario_enables_it},
	{"each run enables a random subset of the points", each_run_enables_a_random_subset},
	{"only a hindering point suspends the progress checker",
	 only_a_hindering_point_suspends_the_progress_checker},
	{"the built-in protocols are correct with all points enabled",
	 built_in_protocols_are_correct_with_all_points},
	{"a plug-in's finding is traced, and minimized to its point",
	 a_plug_in_finding_is_traced_and_minimized_to_its_point},
	{"invalid points are refused", invalid_points_are_refused},
	CU_TEST_INFO_NULL,
};

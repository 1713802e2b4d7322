/* `ordeal worst`, and the minimization of a missed limit. Brute force and published weaknesses are
 * the oracles. */
#include "tests/tests.h"

#include <jansson.h>

#include "sim/search/worst/fault_set.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"

/* ---- Symmetry classes ------------------------------------------------------------------------ */

enum { WORST_NODES = 5, WORST_ARCS = WORST_NODES * WORST_NODES };

/* A set of faults as a matrix: bit 5A + B is a blocked direction, and the diagonal has crashes. */
static uint32_t matrix_of(const struct fault_set *set)
{
	uint32_t matrix = 0;

	for (const struct set_fault *at = set->list; at < set->list + set->count; at++) {
		matrix |= 1u << (WORST_NODES * at->node + at->peer);
		if (at->item == BUDGET_LINK)
			matrix |= 1u << (WORST_NODES * at->peer + at->node);
	}
	return matrix;
}

/* Adds the least matrix under all orders of the last four nodes to `classes`. */
static void add_canonical(json_t *classes, uint32_t matrix)
{
	uint32_t least = matrix;
	char key[16];

	for (unsigned code = 0; code < 256; code++) {
		const unsigned to[WORST_NODES] = {0, 1 + code % 4, 1 + code / 4 % 4,
						  1 + code / 16 % 4, 1 + code / 64};
		uint32_t renamed = 0;

		if ((1u << to[1] | 1u << to[2] | 1u << to[3] | 1u << to[4]) != 30)
			continue;
		for (unsigned arc = 0; arc < WORST_ARCS; arc++)
			renamed |= (matrix >> arc & 1)
				   << (WORST_NODES * to[arc / WORST_NODES] + to[arc % WORST_NODES]);
		least = renamed < least ? renamed : least;
	}
	snprintf(key, sizeof(key), "%u", least);
	json_object_set_new(classes, key, json_true());
}

static bool some_node_reaches_three(uint32_t matrix)
{
	for (unsigned a = 0; a < WORST_NODES; a++) {
		unsigned reached = 0;

		for (unsigned b = 0; b < WORST_NODES; b++)
			reached += !(matrix &
				     (1u << (WORST_NODES * a + b) | 1u << (WORST_NODES * b + a) |
				      1u << (WORST_NODES + 1) * a | 1u << (WORST_NODES + 1) * b));
		if (reached >= 3)
			return true;
	}
	return false;
}

static void add_all_sets(json_t *classes, struct fault_budget left, uint32_t matrix, unsigned first)
{
	if (matrix && (left.may_lose_majority || some_node_reaches_three(matrix)))
		add_canonical(classes, matrix);
	for (unsigned arc = first; arc < WORST_ARCS; arc++) {
		const unsigned a = arc / WORST_NODES, b = arc % WORST_NODES;
		const unsigned item = a == b                      ? BUDGET_CRASH
				      : left.most[BUDGET_ONE_WAY] ? BUDGET_ONE_WAY
								  : BUDGET_LINK;
		struct fault_budget rest = left;

		if (!left.most[item] || (item == BUDGET_LINK && a > b))
			continue;
		rest.most[item]--;
		add_all_sets(classes, rest,
			     matrix | 1u << arc |
				     (item == BUDGET_LINK ? 1u << (WORST_NODES * b + a) : 0),
			     arc + 1);
	}
}

static void the_classes_are_those_of_brute_force(void)
{
	static const char *const budgets[] = {"crash=any", "links=any", "crash=1,links=2",
					      "one-way=3", "crash=3,links=1,majority=no"};
	const struct fault_space space = {.nodes = WORST_NODES, .symmetry = {1}};

	for (size_t i = 0; i < sizeof(budgets) / sizeof(budgets[0]); i++) {
		json_t *expected = json_object(), *listed = json_object();
		struct fault_budget budget;
		size_t count;

		CU_ASSERT_FATAL(fault_budget_parse(budgets[i], &budget));
		struct fault_set *sets = fault_classes_list(&space, &budget, 1000, &(size_t){0},
							    &count);

		for (size_t n = 0; n < count; n++)
			add_canonical(listed, matrix_of(&sets[n]));
		add_all_sets(expected, budget, 0, 0);
		CU_ASSERT(json_object_size(expected) > 2 && json_equal(expected, listed));
		free(sets);
		json_decref(listed);
		json_decref(expected);
	}
}

/* ---- The command ----------------------------------------------------------------------------- */

static double number_at(const json_t *document, const char *list, size_t index, const char *key,
			const char *inner)
{
	const json_t *value = json_object_get(
		json_array_get(json_object_get(document, list), index), key);

	value = json_object_get(inner ? json_object_get(value, inner) : value, "value");
	CU_ASSERT(json_is_number(value));
	return json_number_value(value) / 1e9;
}

/* Returns the first cell's median in seconds. Its scenario is left as cell.yaml. */
static double worst_seconds(const char *arguments)
{
	EQUAL(shell_taking(text_printf(
		      "rm -rf w && $ORDEAL worst %s --seed %u --no-plots --json --dir w >doc && "
		      "cp w/worst/*.yaml cell.yaml",
		      arguments, samples_seed(1))),
	      0);
	json_t *document = json_loads(shell_text("doc"), 0, NULL);
	const double seconds = number_at(document, "cells", 0, "median", NULL);

	json_decref(document);
	return seconds;
}

/* The faults last 6s. Each weakness has a cure, for which the same search must find far less. */
static void it_finds_the_published_weaknesses(void)
{
	static const char *const cases[][2] = {
		{"raft --no-check-quorum --budget one-way=3", "raft --budget one-way=3"},
		{"raft --pre-vote --no-check-quorum --budget crash=1,links=2",
		 "raft --pre-vote --budget crash=1,links=2"},
		{"raft --pre-vote --budget links=any", "epaxos --budget links=2"},
		{"raft --budget slow=1", "raft --budget crash=1"},
		{"2pc --budget crash=1 --metric in_doubt_longest",
		 "paxoscommit --budget crash=1 --metric in_doubt_longest"}};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		CU_ASSERT(worst_seconds(cases[i][0]) > 4.8);
		if (by_level(false, false, true) || !i)
			CU_ASSERT(worst_seconds(cases[i][1]) < 2);
	}
	CU_ASSERT(worst_seconds("raft --no-check-quorum --nodes 7 --budget one-way=4,crash=1") >
		  4.8);
	shell_end();
}

/* Returns the longest median outage of a grid of faults, on the command's seeds. */
static double grid_seconds(const char *arguments)
{
	EQUAL(shell_taking(text_printf(
		      "$ORDEAL compare %s --nodes 5 --seeds 1..20 --no-plots --json >doc",
		      arguments)),
	      0);
	json_t *document = json_loads(shell_text("doc"), 0, NULL);
	double longest = 0;

	for (size_t i = 0; i < json_array_size(json_object_get(document, "points")); i++) {
		const double seconds = number_at(document, "points", i, "measurements", "outage");

		longest = seconds > longest ? seconds : longest;
	}
	json_decref(document);
	return longest;
}

static void it_is_near_a_grid_and_its_scenario_repeats_it(void)
{
	shell_begin();
	const double crash = grid_seconds(
		"raft --crash leader@2s..8s,leader@3s..4s,leader@5s..5500ms,follower@2s..8s");

	CU_ASSERT(crash > 0.1 && worst_seconds("raft --budget crash=1") > 0.8 * crash);
	const double cut = grid_seconds(
		"raft --cut 'leader<->follower@2s..8s,follower<->follower@2s..8s'");
	const double cell = worst_seconds("raft --budget links=1");

	CU_ASSERT(cut > 0.1 && cell > 0.8 * cut);
	EQUAL(shell_taking(text_printf("$ORDEAL run cell.yaml --no-plots --set 'expect=[limit: "
				       "{metric: outage, max: %.0fus}]'",
				       cell * 0.99e6)),
	      1);
	EQUAL(shell("$ORDEAL compare paxos epaxos cell.yaml --seeds 1 --no-plots && "
		    "$ORDEAL sweep w/scenario.yaml --dir again --no-plots && cmp w/sweep.csv "
		    "again/sweep.csv"),
	      0);
	shell_end();
}

#define SMALL_WORST                                                                                \
	"$ORDEAL worst raft --nodes 3 --duration 4s --budget crash=1 --seeds "                     \
	"1..3 --no-plots "

static void jobs_change_nothing_and_a_limit_decides(void)
{
	shell_begin();
	EQUAL(shell(SMALL_WORST
		    "--jobs 1 --limit 2s --dir w >one && cp w/sweep.csv one.csv && " SMALL_WORST
		    "--jobs 3 --limit 2s --dir w | cmp - one && cmp one.csv w/sweep.csv"),
	      0);
	EQUAL(shell(SMALL_WORST "--limit 50ms --junit junit.xml"), 1);
	CONTAINS(shell_text("junit.xml"), "<failure");
	EQUAL(shell("$ORDEAL shrink out/*/worst/*.yaml"), 0);
	EQUAL(shell(SMALL_WORST "--budget links=any --candidates 2 --limit 9s"), 3);
	EQUAL(shell("$ORDEAL worst single --budget crash=1 --limit 1s --no-plots"), 3);
	EQUAL(shell(SMALL_WORST "--metric in_doubt_longest --limit 1s"), 3);
	EQUAL(shell(SMALL_WORST "--metric availability --timeout 100ms --limit 100%"), 1);
	shell_end();
}

/* For 3s after it has lost a leader, only the node HEIR of this Raft may campaign. */
static const char heir_patch[] =
	"sed -i 's/^struct raft {/& process_id former; nanoseconds followed;/' p/src/raft.h\n"
	"sed -i 's/^\traft->leader = leader;/& raft->former = leader; raft->followed = "
	"env_now(env);/\n"
	"s/if (!raft_may_campaign(raft)/& || (raft->followed \\&\\& raft->self != (HEIR) "
	"\\&\\& env_now(env) - raft->followed < 3000000000)/' p/src/election.c\n";

static int limit_status_with_heir(const char *heir, const char *budget)
{
	EQUAL(shell_taking(text_printf("make -sB -C p protocol.so CPPFLAGS='\"-DHEIR=%s\"'", heir)),
	      0);
	return shell_taking(text_printf("$ORDEAL worst --plugin p/protocol.so --budget %s --limit "
					"2500ms --seed %u --no-plots",
					budget, samples_seed(1)));
}

/* The symmetry classes treat all followers as alike. */
static void a_limit_fails_for_a_weakness_of_one_node(void)
{
	static const char *const heirs[] = {"(raft->former + 1) % 5", "4 - (raft->former == 4)"};

	shell_begin();
	shell_file("patch", heir_patch);
	EQUAL(shell("$ORDEAL init p --from raft && sh -e patch"), 0);
	EQUAL(limit_status_with_heir("raft->self", "crash=2"), 0);
	for (size_t i = 0; i < sizeof(heirs) / sizeof(heirs[0]); i++) {
		EQUAL(limit_status_with_heir(heirs[i], "crash=2"), 1);
		CONTAINS(shell_out(), "2500ms");
		if (by_level(false, false, true))
			EQUAL(limit_status_with_heir(heirs[i], "crash=1,links=2"), 1);
	}
	shell_end();
}

#define ENDLESS_WORST                                                                              \
	"$ORDEAL worst raft --nodes 7 --budget one-way=any --candidates 10000 --limit 9s "         \
	"--no-plots "

static void an_unfinished_search_does_not_pass(void)
{
	shell_begin();
	EQUAL(shell(ENDLESS_WORST "--for 1s"), 3);
	EQUAL(shell(ENDLESS_WORST ">log & until grep -qs \"^PPid:.$!\\$\" /proc/[0-9]*/status; do "
				  "sleep 0.01; done; kill $!; wait $!"),
	      130);
	CU_ASSERT_PTR_NULL(strstr(shell_text("log"), "PASS"));
	shell_end();
}

static void a_violation_is_a_finding(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL worst raft --nodes 3 --budget crash=1,links=2 --keys 2 --duration 4s "
		    "--seeds 1 --no-plots "
		    "--set 'bugs=[raft.serves-stale-reads]' --dir w"),
	      1);
	EQUAL(shell("$ORDEAL run w/worst/finding_1.yaml --no-plots --set 'expect=[safe, "
		    "linearizable]'"),
	      1);
	shell_end();
}

static void it_takes_groups_axes_and_plugins(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL worst primarybackup --budget crash=1 --candidates 3 --seeds 1 "
		    "--no-plots"),
	      0);
	EQUAL(shell("$ORDEAL worst raft --nodes 3,5 --latency 1ms,50ms --budget crash=1 "
		    "--candidates 2 --seeds 1 --no-plots"),
	      0);
	CONTAINS(shell_out(), "raft nodes=5");
	EQUAL(shell("$ORDEAL init p && make -s -C p protocol.so && $ORDEAL worst p/scenario.yaml "
		    "--budget slow=1 "
		    "--candidates 3 --seeds 1 --no-plots --dir w && $ORDEAL run w/worst/*.yaml "
		    "--no-plots"),
	      0);
	shell_end();
}

static void invalid_input_is_refused_before_the_search(void)
{
	static const char *const cases[] = {"",
					    "raft --budget fire=1",
					    "raft --budget crash=0",
					    "raft --budget links=65",
					    "raft --budget crash=1 --budget crash",
					    "raft --metric joy",
					    "raft --limit 5%",
					    "raft --candidates 0",
					    "raft --vary 'budget=a={}'"};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		EQUAL(shell_taking(text_printf("$ORDEAL worst %s", cases[i])), 2);
	EQUAL(shell("test ! -e out"), 0);
	shell_end();
}

/* ---- Parts ----------------------------------------------------------------------------------- */

/* After its crash, `leader` would be another node. */
static void ranked_targets_keep_their_nodes(void)
{
	shell_begin();
	EQUAL(shell_taking(text_printf(
		      "$ORDEAL run raft --crash incumbent@2s..3s --pause incumbent@4s..5s "
		      "--isolate follower1@6s..7s "
		      "--isolate follower2@8s..9s --seed %u --no-plots >log && "
		      "grep '\"what\"' out/latest/verdict.json | grep -o 'n[1-3]' >hit && "
		      "test $(head -2 hit | uniq | wc -l) = 1 && test $(sort -u hit | wc -l) = 3",
		      samples_seed(1))),
	      0);
	EQUAL(shell("$ORDEAL run raft --crash follower3"), 2);
	EQUAL(shell("$ORDEAL run raft --cut 'follower1->follower1'"), 2);
	shell_end();
}

static void a_case_changes_only_its_points(void)
{
	shell_begin();
	shell_file(
		"s.yaml",
		"scenario: 1\ncluster: {protocol: raft}\nrun: {duration: 2s, seeds: 1}\nsweep:\n"
		"  vary: {cluster.nodes: [3, 5]}\n"
		"  cases: [{where: {cluster.nodes: 5}, set: {expect: [latency: {p50: 1us}]}}]\n");
	EQUAL(shell("$ORDEAL sweep s.yaml --no-plots --dir d"), 1);
	EQUAL(shell("grep -q '^3,.*holds' d/sweep.csv && grep -q '^5,.*unmet' d/sweep.csv"), 0);
	EQUAL(shell("$ORDEAL sweep s.yaml --no-plots --set 'expect=[safe]'"), 0);
	EQUAL(shell("$ORDEAL sweep s.yaml --vary cluster.nodes=3,7"), 2);
	shell_end();
}

static void a_missed_limit_is_minimized(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\ncluster: {protocol: raft}\nnetwork: {default: {duplicate: 1%}}\n"
		   "run: {duration: 8s}\nexpect: [safe, availability: {min: 80%}]\nfaults:\n"
		   "  - {at: 1500ms, slow_disk: n3, for: 1s}\n  - {at: 2s, crash: n1, for: 5s}\n"
		   "  - {at: 2s, pause: n2, for: 5s}\nnemesis: [{every: 1s, choose: {clock_drift: "
		   "1}}]\n");
	EQUAL(shell("$ORDEAL shrink s.yaml >small.yaml && test $(grep -c 'at:' small.yaml) = 2 && "
		    "! grep -E 'duplicate|nemesis|slow_disk' small.yaml"),
	      0);
	EQUAL(shell("$ORDEAL run small.yaml --no-plots"), 1);
	shell_end();
}

CU_TestInfo worst_tests[] = {
	{"the classes are those of brute force", the_classes_are_those_of_brute_force},
	{"it finds the published weaknesses", it_finds_the_published_weaknesses},
	{"it is near a grid, and its scenario repeats it",
	 it_is_near_a_grid_and_its_scenario_repeats_it},
	{"jobs change nothing, and a limit decides", jobs_change_nothing_and_a_limit_decides},
	{"a limit fails for a weakness of one node", a_limit_fails_for_a_weakness_of_one_node},
	{"an unfinished search does not pass", an_unfinished_search_does_not_pass},
	{"it takes groups, axes and plug-ins", it_takes_groups_axes_and_plugins},
	{"a violation is a finding", a_violation_is_a_finding},
	{"invalid input is refused before the search", invalid_input_is_refused_before_the_search},
	{"ranked targets keep their nodes", ranked_targets_keep_their_nodes},
	{"a case changes only its points", a_case_changes_only_its_points},
	{"a missed limit is minimized", a_missed_limit_is_minimized},
	CU_TEST_INFO_NULL};

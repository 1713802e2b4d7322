/* Worlds that are drawn for each run: every value has its turn, and each draw stands alone. */
#include "tests/run/stage.h"

#define DRAW                                                                                       \
	"run: {duration: 2s}\n"                                                                    \
	"draw:\n"                                                                                  \
	"  cluster.nodes: [1, 2, 3]\n"                                                             \
	"  cluster.options.batch: [1, 2, 3, 4]\n"

static struct scenario *drawn(uint64_t seed)
{
	return scenario_drawn(scenario, &(struct choices){.seed = seed});
}

static void forget(void)
{
	scenario_free(scenario);
	scenario = NULL;
}

static void every_value_has_its_turn(void)
{
	unsigned nodes[4] = {0};

	parse(raft3, DRAW);
	for (uint64_t seed = 1; seed <= 300; seed++) {
		struct scenario *world = drawn(seed);

		CU_ASSERT_PTR_NULL(world->draw);
		nodes[world->groups[0].nodes]++;
		scenario_free(world);
	}
	for (unsigned i = 1; i <= 3; i++)
		CU_ASSERT(nodes[i] > 70 && nodes[i] < 130);
	parse(raft3, "run: {duration: 2s}\n");
	CU_ASSERT_PTR_NULL(drawn(1));
	forget();
}

static void a_draw_taken_away_moves_no_other(void)
{
	unsigned with[50], others = 0;

	parse(raft3, DRAW);
	for (uint64_t seed = 0; seed < 50; seed++) {
		struct scenario *world = drawn(seed);

		with[seed] = world->groups[0].nodes;
		scenario_free(world);
	}
	/* In another cluster, under another load, with other draws. */
	parse("protocol: abd, nodes: 3, app: register",
	      "run: {duration: 2s}\ndraw: {workload.keys: [1, 9], cluster.nodes: [1, 2, 3]}\n");
	for (uint64_t seed = 0; seed < 50; seed++) {
		struct scenario *world = drawn(seed);

		EQUAL(world->groups[0].nodes, with[seed]);
		others += world->workload.keys == 9;
		scenario_free(world);
	}
	CU_ASSERT(others > 10 && others < 40);
	forget();
}

/* What stands beside a run is the whole truth about it. */
static void the_scenario_of_a_run_gives_it_again(void)
{
	open_theatres();
	parse(raft3, DRAW);
	for (uint64_t seed = 1; seed <= 5; seed++) {
		run_seed(seed);
		struct run_result first = result;
		struct complaints complaints;
		char *text = scenario_emit(theatre_scenario(here));
		struct scenario *again = scenario_parse("again", text, strlen(text), &complaints);

		CU_ASSERT_PTR_NOT_NULL_FATAL(again);
		CU_ASSERT(!strstr(text, "draw"));
		run_scenario(elsewhere, again, &(struct run_options){.seed = seed}, &result);
		CU_ASSERT(theatre_scenario(elsewhere) == again);
		EQUAL(result.fingerprint, first.fingerprint);
		free(text);
		scenario_free(again);
	}
	close_theatres();
}

/* n3 is cut off where there is one; each value goes with what stands there, but not with the other.
 */
static void what_does_not_go_together_stays_away(void)
{
	unsigned both = 0, crashes = 0, small = 0;

	parse("protocol: raft, nodes: 3, app: kv", "run: {duration: 2s}\n"
						   "draw:\n"
						   "  cluster.nodes: [2, 3]\n"
						   "  faults: [[], [{at: 1s, crash: n3}]]\n");
	for (uint64_t seed = 1; seed <= 100; seed++) {
		struct scenario *world = drawn(seed);

		crashes += world->fault_count;
		small += world->groups[0].nodes == 2;
		both += world->fault_count && world->groups[0].nodes == 2;
		scenario_free(world);
	}
	EQUAL(both, 0);
	CU_ASSERT(small > 30);
	CU_ASSERT(crashes > 10);
	forget();
}

/* Three and two meet among four, and not among five. */
static void quorums_that_need_not_meet_are_not_drawn(void)
{
	unsigned of_four = 0;

	parse("protocol: multipaxos, nodes: 5, app: kv",
	      "run: {duration: 2s}\n"
	      "draw: {cluster.nodes: [4, 5], cluster.quorums: [\"sizes(3, 2)\"]}\n");
	for (uint64_t seed = 1; seed <= 20; seed++) {
		struct scenario *world = drawn(seed);
		const struct cluster_group *group = &world->groups[0];

		EQUAL(group->quorums.kind, group->nodes == 4 ? SIZES : MAJORITIES);
		of_four += group->nodes == 4;
		scenario_free(world);
	}
	CU_ASSERT(of_four > 0 && of_four < 20);
	forget();
}

static void a_link_keeps_its_stated_value(void)
{
	parse(raft3,
	      "network: {links: [{from: n1, to: n2, loss: 0%}, {from: n2, to: n1, latency: 9ms}]}\n"
	      "draw: {network.default.loss: [3%, 5%]}\n");
	struct scenario *world = drawn(1);

	CU_ASSERT(world->link.loss > 0);
	EQUAL(world->links[0].link.loss, 0);
	EQUAL(world->links[1].link.loss, world->link.loss);
	scenario_free(world);
	forget();
}

CU_TestInfo draw_tests[] = {
	{"a link keeps its stated value", a_link_keeps_its_stated_value},
	{"every value has its turn", every_value_has_its_turn},
	{"a draw that is taken away moves no other", a_draw_taken_away_moves_no_other},
	{"the scenario of a run gives it again", the_scenario_of_a_run_gives_it_again},
	{"what does not go together stays away", what_does_not_go_together_stays_away},
	{"quorums that need not meet are not drawn", quorums_that_need_not_meet_are_not_drawn},
	CU_TEST_INFO_NULL,
};

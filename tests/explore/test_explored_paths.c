/* Random walks along memoized moves. An ordinary run of a walk's steps must reach the same node
 * states. */
#include "sim/base/array.h"
#include "sim/explore/memo.h"
#include "sim/explore/replay.h"
#include "sim/world/core/pcg.h"
#include "tests/contended.h"
#include "tests/tests.h"

enum { WALKS = 30, WALK_MOVES = 25, WALK_MESSAGES = 1024, WALK_REQUESTS = 3 };

struct walk {
	struct explorer *explorer;
	struct pcg32 random;
	uint32_t nodes[EXPLORE_NODES_MAX];
	uint16_t messages[WALK_MESSAGES];
	unsigned message_count, invoked;
};

static void take(struct walk *walk, uint32_t id)
{
	struct explorer *explorer = walk->explorer;
	struct path *path = &explorer->path;

	while (!explorer->moves[id].last && pcg32_below(&walk->random, 2))
		id++;
	const struct move *move = &explorer->moves[id];

	path->moves = array_reserve(path->moves, path->length, 1, sizeof(id));
	path->moves[path->length++] = id;
	walk->nodes[move->node] = move->to;
	for (unsigned i = 0; i < move->sent_count && walk->message_count < WALK_MESSAGES; i++)
		walk->messages[walk->message_count++] = explorer->sent[move->sent + i];
}

/* One input in eight may be interrupted by a fault. */
static void take_input(struct walk *walk, process_id node, uint32_t input)
{
	uint32_t from = walk->nodes[node];
	uint32_t id = memo_find(walk->explorer, node, memo_key(from, input, 0, 0))->value;

	if (from && !pcg32_below(&walk->random, 8)) {
		const struct table_entry *faults = memo_find(walk->explorer, node,
							     memo_key(from, input, 1, 1));

		id = faults->flags & MEMO_NO_MOVES ? id : faults->value;
	}
	take(walk, id);
}

/* Recent messages are preferred, so that walks get far. */
static void take_random_input(struct walk *walk)
{
	struct explorer *explorer = walk->explorer;
	process_id node = (process_id)pcg32_below(&walk->random, explorer->model->nodes);
	const struct node_state *state = &explorer->node_states[walk->nodes[node]];
	uint32_t kind = pcg32_below(&walk->random, 16);

	if (kind == 0 || (state->down && kind < 8)) {
		take_input(walk, node, state->syncing || state->down ? INPUT_RESUME : INPUT_CRASH);
	} else if (kind <= 2 && walk->invoked < WALK_REQUESTS) {
		unsigned operation = pcg32_below(&walk->random, explorer->model->operation_count);

		take_input(walk, node, replay_request(explorer, ++walk->invoked, operation, node));
	} else if ((kind == 3 || !walk->message_count) && state->timer_count) {
		take_input(walk, node,
			   INPUT_TIMER + pcg32_below(&walk->random, state->timer_count));
	} else if (walk->message_count) {
		unsigned recent = walk->message_count < 4 || kind == 4 ? walk->message_count : 4;
		uint16_t id = walk->messages[walk->message_count - 1 -
					     pcg32_below(&walk->random, recent)];

		take_input(walk, explorer->messages[id].to, id);
	}
}

static void take_walk(struct walk *walk)
{
	struct explorer *explorer = walk->explorer;
	process_id nodes = (process_id)explorer->model->nodes;

	explorer->path.length = 0;
	for (process_id node = 0; node < nodes; node++)
		take_input(walk, node, boot_input(node, 1));
	for (process_id node = 0; node < nodes; node++)
		if (explorer->node_states[walk->nodes[node]].booting)
			take_input(walk, node, INPUT_RESUME);
	for (unsigned i = 0; i < WALK_MOVES; i++)
		take_random_input(walk);
}

/* The ordinary runs need the arena at the same address, so they follow after the explorer is
 * closed. */
struct walked {
	char *scenario;
	uint64_t nodes[EXPLORE_NODES_MAX];
};

static void record_walk(const struct walk *walk, struct walked *walked)
{
	struct scenario scenario = *walk->explorer->model->scenario;

	scenario.steps = replay_steps(walk->explorer, &scenario.step_count);
	walked->scenario = scenario_emit(&scenario);
	free(scenario.steps);
	for (unsigned node = 0; node < walk->explorer->model->nodes; node++)
		walked->nodes[node] = walk->explorer->node_states[walk->nodes[node]].digest;
}

static struct scenario *parse(const char *text)
{
	struct complaints complaints = {0};
	struct scenario *scenario = contended_parse("walk", text, strlen(text), &complaints);

	if (!scenario)
		complaints_print(stderr, "walk", text, &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	return scenario;
}

struct comparison {
	struct theatre *theatre;
	struct digester *digester;
};

/* The first event is the first boot, before which the digester must be opened. Memory must not be
 * reused, or a stale pointer could look like a live one. */
static void open_digester(void *context, uint64_t event, uint64_t digest)
{
	struct comparison *comparison = context;
	struct world *world = theatre_world(comparison->theatre);

	(void)event, (void)digest;
	if (comparison->digester)
		return;
	comparison->digester = digester_open(world);
	((struct stepper *)world->choices.source)->fresh_memory = true;
}

static void compare_with_run(struct theatre *theatre, const struct walked *walked)
{
	static struct run_result result;
	struct scenario *scenario = parse(walked->scenario);
	struct comparison comparison = {theatre, NULL};
	struct world *world = theatre_world(theatre);

	run_scenario(theatre, scenario,
		     &(struct run_options){
			     .seed = 1, .digests = open_digester, .digests_context = &comparison},
		     &result);
	EQUAL(result.verdict, HOLDS);
	for (process_id node = 0; node < world->process_count; node++) {
		const struct stepper *stepper = (const struct stepper *)world->choices.source;

		EQUAL(DIGEST_OF(digester_node(comparison.digester, stepper, node, true), false,
				false, 1),
		      walked->nodes[node]);
	}
	digester_close(comparison.digester);
	scenario_free(scenario);
}

static void check_walks(const char *cluster)
{
	static struct walked walked[WALKS];
	char text[200], reason[EXPLORE_TEXT_MAX];
	const struct explore_options options = {.reductions = REDUCE_MEMOIZE};
	static struct explore_model model;

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: walk\ncluster: {nodes: 3, %s}\nrun: {duration: 1s}\n",
		 cluster);
	struct scenario *scenario = parse(text);

	CU_ASSERT_FATAL(model_open(&model, scenario, reason));
	model.reads_clock = model.counts_writes = true; /* An ordinary run has plain tickets. */
	model.follows_redirects = true;
	struct explorer *explorer = explorer_open(&model, &options);

	CU_ASSERT_FATAL(replay_open(explorer));
	if (setjmp(explorer->abort))
		CU_FAIL_FATAL("the explorer failed");
	for (unsigned i = 0; i < WALKS; i++) {
		struct walk walk = {.explorer = explorer, .random = {i * 7919U + 1, 1}};

		take_walk(&walk);
		record_walk(&walk, &walked[i]);
	}
	CU_ASSERT(explorer->node_state_count > 2 * WALKS);
	explorer_close(explorer);
	struct theatre *theatre = theatre_open(ARENA_BASE);

	for (unsigned i = 0; i < WALKS; i++) {
		compare_with_run(theatre, &walked[i]);
		free(walked[i].scenario);
	}
	theatre_close(theatre);
	model_close(&model);
	scenario_free(scenario);
}

static void ordinary_runs_reach_the_explored_node_states(void)
{
	check_walks("protocol: synod, app: decree");
	check_walks("protocol: twopc, app: register");
	check_walks("protocol: raft, app: register");
	check_walks("protocol: multipaxos, app: kv");
}

CU_TestInfo explored_paths_tests[] = {{"ordinary runs reach the explored node states",
				       ordinary_runs_reach_the_explored_node_states},
				      CU_TEST_INFO_NULL};

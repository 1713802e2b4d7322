/*
 * Ordinary runs are the oracle of the explorer. For random protocols, a search must reach every
 * fact that runs reach within its bounds and assumptions, with and without each reduction.
 *
 * ONLY_SEED=N selects one protocol, and TRACE_RUN=N prints the trace of one of its runs.
 */
#include "protocols/registry.h"
#include "sim/explore/explore.h"
#include "sim/workload/workload.h"
#include "sim/world/core/pcg.h"
#include "sim/world/world.h"
#include "tests/explore/random_protocol.h"
#include "tests/protocols/storage_runs.h"
#include "tests/samples.h"

enum { PROTOCOLS = 40, PROTOCOLS_ALL = 600, SCENARIOS = 6, RUNS = 40, RUN_EVENTS = 120 };
/* Larger models are skipped, and only the smallest are searched without `memoize`. */
enum { STATES_MAX = 30000, STATES_UNMEMOIZED = 200 };
enum { FACT_SLOTS = 1 << 13 };
enum { MS = 1000000 };

struct test_case {
	struct random_design design;
	struct explore_bounds bounds;
	unsigned nodes;
	const char *crash_mode, *operation;
	struct pcg32 random;
};

/* ---- Facts ----------------------------------------------------------------------------------- */

struct facts {
	struct {
		uint64_t fact, count;
		uint64_t seed, event; /* Of the first ordinary run that noted it. */
	} slots[FACT_SLOTS];
	unsigned count;
};

static struct facts of_runs, of_search, of_other_search;
static struct facts *noted; /* The set that receives facts now. */
static uint64_t forbidden;
/* While ordinary runs are noted: their bounds, and their inputs during fsyncs. */
static const struct explore_bounds *run_bounds;
static unsigned overtaking;
/* The event of each node's latest handler, and whether the run has left the assumptions. */
static uint64_t handled_in[PROCESSES_MAX];
static bool outside_assumptions;

static size_t slot_of(const struct facts *facts, uint64_t fact)
{
	size_t at = fact / 2 % FACT_SLOTS;

	while (facts->slots[at].fact && facts->slots[at].fact != fact)
		at = (at + 1) % FACT_SLOTS;
	return at;
}

static void begin_handler(process_id node)
{
	if (!run_bounds)
		return;
	overtaking += world_process(theatre_world(here), node)->disk.syncing != 0;
	handled_in[node] = theatre_world(here)->events;
}

/* Exploration assumes that no other node acts between env_sync() and the call of `durable`. */
static bool is_within_assumptions(struct world *world)
{
	for (process_id node = 0; node < world->process_count; node++)
		outside_assumptions |= world_process(world, node)->durable_waits &&
				       handled_in[node] != world->events;
	return !outside_assumptions;
}

/* Without delays, the runs have fsyncs that are too short for any other event. */
static bool is_within_bounds(struct world *world)
{
	const struct workload_counts *clients = workload_counts(world);
	const uint8_t *bounds = run_bounds->of;
	unsigned delays = overtaking;

	for (process_id node = 0; bounds[BOUND_DELAYS] && node < world->process_count; node++)
		delays += world_process(world, node)->disk.syncs;
	return is_within_assumptions(world) && world->counters.timers <= bounds[BOUND_TIMEOUTS] &&
	       world->counters.crashes <= bounds[BOUND_CRASHES] && delays <= bounds[BOUND_DELAYS] &&
	       clients->invoked + clients->redirects + clients->not_now + clients->silences <=
		       bounds[BOUND_REQUESTS];
}

static bool note(uint64_t fact)
{
	if (!noted || (run_bounds && !is_within_bounds(theatre_world(here))))
		return fact != forbidden;
	size_t at = slot_of(noted, fact);

	if (run_bounds && !noted->slots[at].fact) {
		noted->slots[at].seed = result.seed;
		noted->slots[at].event = theatre_world(here)->events;
	}
	noted->slots[at].fact = fact;
	noted->count += !noted->slots[at].count++;
	assert(noted->count < FACT_SLOTS);
	return true;
}

static bool includes(const struct facts *found, const struct facts *wanted)
{
	for (size_t i = 0; i < FACT_SLOTS; i++) {
		uint64_t fact = wanted->slots[i].fact;

		if (!fact || found->slots[slot_of(found, fact)].fact)
			continue;
		if (wanted->slots[i].seed)
			printf("the fact of run %u, event %u is missing\n",
			       (unsigned)wanted->slots[i].seed, (unsigned)wanted->slots[i].event);
		return false;
	}
	return true;
}

/* Removes and returns the fact that was noted least often, or returns 0. */
static uint64_t take_rarest(struct facts *facts)
{
	size_t best = FACT_SLOTS;

	for (size_t i = 0; i < FACT_SLOTS; i++)
		if (facts->slots[i].count &&
		    (best == FACT_SLOTS || facts->slots[i].count < facts->slots[best].count))
			best = i;
	if (best == FACT_SLOTS)
		return 0;
	facts->slots[best].count = 0;
	return facts->slots[best].fact;
}

/* ---- Ordinary runs --------------------------------------------------------------------------- */

static uint32_t pick(struct test_case *each, uint32_t bound)
{
	return pcg32_below(&each->random, bound);
}

/* Returns the value of an environment variable, or 0. */
static unsigned number_in(const char *variable)
{
	const char *text = getenv(variable);

	return text ? (unsigned)strtoul(text, NULL, 10) : 0;
}

/* Clients have fast and reliable links, as exploration assumes. */
static void write_network(const struct test_case *each, struct text *text)
{
	text_add(
		text,
		"network:\n  default: {latency: 'uniform(100us, 6ms)', loss: 10%%, duplicate: %s}\n"
		"  links:\n",
		each->design.duplicates ? "30%" : "0%");
	for (unsigned node = 1; node <= each->nodes; node++)
		text_add(text,
			 "  - {from: c1, to: n%u, latency: 2us, loss: 0%%, duplicate: 0%%}\n"
			 "  - {from: n%u, to: c1, latency: 2us, loss: 0%%, duplicate: 0%%}\n",
			 node, node);
}

static void parse_random_scenario(struct test_case *each)
{
	const uint8_t *bounds = each->bounds.of;
	struct text text = {0};

	write_network(each, &text);
	text_add(&text, "faults: [");
	for (unsigned i = 0, at = 0; i < bounds[BOUND_CRASHES]; i++) {
		at += 1 + pick(each, 7000);
		text_add(&text, "%s{at: %uus, crash: random", i ? ", " : "", at);
		if (each->design.restarts)
			text_add(&text, ", for: %uus", 1000 + pick(each, 9000));
		text_add(&text, "}");
	}
	storage_parse("cluster: {protocol: random, nodes: %u, app: register}\n%s]\n"
		      "disk: {crash: %s, sync: '%s'}\nrun: {duration: 1s}\n"
		      "workload: {clients: 1, arrival: poisson, rate: %s, operations: 2, "
		      "random_server: true, mix: {%s: 100%%}, patience: 'uniform(1ms, 8ms)', "
		      "backoff: 'uniform(1ms, 8ms)'}\n",
		      each->nodes, text.bytes, each->crash_mode,
		      bounds[BOUND_DELAYS] ? "uniform(100us, 4ms)" : "uniform(1ns, 100ns)",
		      bounds[BOUND_REQUESTS] ? "300/s" : "1/h", each->operation);
	free(text.bytes);
}

/* Pointers are the keys of timers, and must not affect the run at another address. */
static void repeat_elsewhere(struct run_options options)
{
	uint64_t fingerprint = result.fingerprint;

	options.closely = true;
	noted = NULL;
	run_scenario(elsewhere, scenario, &options, &result);
	noted = &of_runs;
	EQUAL(result.fingerprint, fingerprint);
}

static void note_runs(struct test_case *each)
{
	struct run_options options = {.duration_max = 40 * (nanoseconds)MS,
				      .events_max = RUN_EVENTS};

	noted = memset(&of_runs, 0, sizeof(of_runs));
	run_bounds = &each->bounds;
	open_theatres();
	for (unsigned i = 0; i < SCENARIOS * RUNS; i++) {
		if (i % RUNS == 0)
			parse_random_scenario(each);
		options.seed = i + 1;
		options.trace = options.seed == number_in("TRACE_RUN") ? stdout : NULL;
		overtaking = 0;
		outside_assumptions = false;
		run_scenario(here, scenario, &options, &result);
		if (result.check.violated)
			printf("%s\n", result.check.first.sentence);
		CU_ASSERT(!result.check.violated);
		if (i % RUNS < 2)
			repeat_elsewhere(options);
	}
	theatre_close(here);
	theatre_close(elsewhere);
	run_bounds = NULL;
}

/* ---- Searches -------------------------------------------------------------------------------- */

static struct exploration explored;

/* Notes the search's facts in `facts`, unless that is NULL. */
static enum explore_verdict search(const struct test_case *each, unsigned reductions,
				   struct facts *facts)
{
	noted = facts ? memset(facts, 0, sizeof(*facts)) : NULL;
	explore(scenario,
		&(struct explore_options){.has_bounds = true,
					  .bounds = each->bounds,
					  .reductions = reductions,
					  .states_max = facts == &of_search ? STATES_MAX : 0},
		&explored);
	exploration_free(&explored);
	return explored.verdict;
}

static bool fails(const struct test_case *each, const char *what, unsigned reductions)
{
	printf("protocol %u, reductions %u: %s; %s\n", (unsigned)each->design.seed, reductions,
	       what, explored.reason);
	return false;
}

/* A search also runs handlers whose moves it never takes, so their facts may be unreachable. */
static bool reduction_keeps_facts(const struct test_case *each, unsigned reductions)
{
	if (search(each, reductions, &of_other_search) != EXPLORE_NO_VIOLATION)
		return fails(each, "the search does not pass", reductions);
	if (!includes(&of_other_search, &of_runs))
		return fails(each, "it misses a fact of an ordinary run", reductions);
	if (each->design.source != FACTS_OF_HANDLERS &&
	    (!includes(&of_other_search, &of_search) || !includes(&of_search, &of_other_search)))
		return fails(each, "the reductions change the facts", reductions);
	return true;
}

/* Checks the verdicts of the mutants that forbid the rarest fact of the runs, and of the search. */
static bool mutants_are_found(const struct test_case *each)
{
	forbidden = take_rarest(&of_runs);
	if (forbidden && search(each, REDUCE_ALL, NULL) != EXPLORE_VIOLATED)
		return fails(each, "it misses a violation of an ordinary run", REDUCE_ALL);
	forbidden = take_rarest(&of_search);
	enum explore_verdict verdict = search(each, REDUCE_MEMOIZE, NULL);

	if (verdict == EXPLORE_INCONCLUSIVE || search(each, REDUCE_ALL, NULL) != verdict)
		return fails(each, "the reductions change a verdict", REDUCE_ALL);
	return true;
}

/* ---- The cases ------------------------------------------------------------------------------- */

static struct test_case generate(unsigned seed)
{
	static const char *const crash_modes[] = {"keep", "keep", "lose_unsynced", "reorder"};
	struct test_case each = {.random = pcg32_seeded(seed, 0)};
	struct random_design *design = &each.design;
	uint8_t *bounds = memset(each.bounds.of, BOUND_UNLIMITED, BOUND_COUNT);
	unsigned mode = pick(&each, 4), emphasis = pick(&each, 6);

	*design = (struct random_design){.seed = seed,
					 .source = (enum fact_source)(seed / 3 % FACT_SOURCES),
					 .loses_writes = mode >= 2,
					 .note = note,
					 .begin_handler = begin_handler};
	design->symmetric = pick(&each, 2);
	design->library = !pick(&each, 4);
	design->restarts = pick(&each, 5);
	design->duplicates = pick(&each, 4);
	each.crash_mode = crash_modes[mode];
	each.operation = pick(&each, 2) ? "read" : "write";
	each.nodes = emphasis == 0 ? 3 : 2;
	bounds[BOUND_REQUESTS] = emphasis == 1 ? 3 : emphasis == 2;
	bounds[BOUND_TIMEOUTS] = emphasis <= 2 ? 1 : emphasis == 3 ? 3 : 2;
	bounds[BOUND_CRASHES] = emphasis == 4 ? 2 : emphasis != 1;
	bounds[BOUND_DELAYS] = emphasis == 5 ? 3 : 0;
	return each;
}

/* Returns false if the model is too large, or so trivial that its runs have only one fact. */
static bool check_protocol(unsigned seed)
{
	struct test_case each = generate(seed);

	protocols[0] = random_protocol(&each.design);
	forbidden = 0;
	note_runs(&each);
	if (search(&each, REDUCE_MEMOIZE, &of_search) != EXPLORE_NO_VIOLATION) {
		CONTAINS(explored.reason, "the state limit was reached");
		return false;
	}
	CU_ASSERT(includes(&of_search, &of_runs) ||
		  fails(&each, "it misses a fact of an ordinary run", REDUCE_MEMOIZE));
	if (explored.states <= STATES_UNMEMOIZED)
		CU_ASSERT(reduction_keeps_facts(&each, 0));
	CU_ASSERT(reduction_keeps_facts(&each,
					REDUCE_MEMOIZE | (unsigned)REDUCE_SUBSUME << seed % 3));
	CU_ASSERT(reduction_keeps_facts(&each, REDUCE_ALL));
	CU_ASSERT(mutants_are_found(&each));
	return of_runs.count > 1;
}

static void searches_reach_the_facts_of_ordinary_runs(void)
{
	const struct protocol *replaced = protocols[0];
	unsigned only = number_in("ONLY_SEED"), first = only ? only : samples_seed(1), checked = 0;
	unsigned count = only ? 1 : samples_count(10, PROTOCOLS, PROTOCOLS_ALL);

	for (unsigned seed = first; seed < first + count; seed++)
		checked += check_protocol(seed);
	CU_ASSERT(checked >= count - count / 10);
	scenario_free(scenario);
	scenario = NULL;
	protocols[0] = replaced;
}

CU_TestInfo explored_runs_tests[] = {
	{"searches reach the facts of ordinary runs of random protocols",
	 searches_reach_the_facts_of_ordinary_runs},
	CU_TEST_INFO_NULL};

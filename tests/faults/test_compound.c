/* Triggers, bursts, repetitions, power cuts and late messages, in whole runs. */
#include "sim/faults/internal.h"
#include "sim/faults/points.h"
#include "sim/run/written.h"
#include "tests/contended.h"
#include "tests/run/stage.h"

#include <stdlib.h>
#include <string.h>

#define MS          INT64_C(1000000)
#define TWO_SECONDS "run: {duration: 2s}\n"
#define NEMESIS     TWO_SECONDS "nemesis: [{weather: steady, swarm: false, "

static struct world *world(void)
{
	return theatre_world(here);
}

static const struct fault_state *state(unsigned number)
{
	return faults_state(world(), number);
}

static void run_raft(const char *text, uint64_t seed)
{
	parse(raft3, text);
	run_seed(seed);
	EQUAL(result.verdict, HOLDS);
}

/* The scenario that the last run saves must give the same run without a nemesis. */
static void check_reproduction(uint64_t seed)
{
	struct complaints complaints;
	char *text = scenario_written(world(), scenario, seed);
	struct scenario *saved = scenario_parse("saved", text, strlen(text), &complaints);
	struct run_result again;

	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(saved);
	EQUAL(saved->nemesis_count, 0);
	run_scenario(elsewhere, saved, &(struct run_options){.seed = seed}, &again);
	EQUAL(again.fingerprint, result.fingerprint);
	EQUAL(again.events, result.events);
	scenario_free(saved);
}

#define GUIDED                                                                                     \
	"run: {duration: 2s, guided: true}\nworkload: {voters_change: 200ms, think: 1s}\n"         \
	"nemesis: [{every: 100ms, for: 50ms, choose: {crash: 1}}"
#define APPENDED                                                                                   \
	", {weather: steady, limit: 1, for: 1ms, choose: {delay: 1}, after: sent AppendEntries, "

static void run_guided(const char *text, uint64_t seed)
{
	parse("protocol: raft, nodes: 5, voters: 3, app: kv, options: {membership: joint}", text);
	run_seed(seed);
	EQUAL(result.verdict, HOLDS);
}

/* Returns the number of the first fault of a nemesis, or the number of faults if it has none. */
static unsigned first_fault_of(unsigned nemesis)
{
	unsigned number = 0;

	while (number < faults_count(world()) && faults_drawn_by(world(), number) != nemesis)
		number++;
	return number;
}

static void an_aimed_nemesis_changes_no_earlier_fault(void)
{
	unsigned guided_faults = 0, requests = 0;

	open_theatres();
	for (uint64_t seed = 1; seed <= 20; seed++) {
		nanoseconds times[FAULTS_MAX];

		run_guided(GUIDED APPENDED "every: 1h}]\n", seed);
		guided_faults += first_fault_of(2) < faults_count(world());
		run_guided(GUIDED APPENDED "every: 1s, aimed: true}]\n", seed);
		unsigned earlier = first_fault_of(2);

		CU_ASSERT_FATAL(earlier <= FAULTS_MAX);
		if (earlier < faults_count(world()))
			CU_ASSERT(faults_fault(world(), earlier)->kind == FAULT_DELAY &&
				  state(earlier)->began >= 1000 * MS);
		requests += first_fault_of(3) < earlier;
		for (unsigned i = 0; i < earlier; i++)
			times[i] = state(i)->began;
		run_guided(GUIDED "]\n", seed);
		CU_ASSERT_FATAL(faults_count(world()) >= earlier);
		for (unsigned i = 0; i < earlier; i++)
			EQUAL(state(i)->began, times[i]);
	}
	CU_ASSERT(guided_faults > 0 && requests > 0);
	close_theatres();
}

static void a_fault_follows_a_named_event_on_its_node(void)
{
	open_theatres();
	run_raft(NEMESIS "every: 1ms, after: observed LEADER_ELECTED, for: 10ms, limit: 3, "
			 "choose: {power_cut: 1}, target: leader}]",
		 1);
	EQUAL(faults_count(world()), 3);
	EQUAL(world()->observed[SAW_LEADER_ELECTED], 4);
	check_reproduction(1);

	/* A node that is isolated right after it has asked for votes never gets one. */
	parse(raft3, NEMESIS "every: 1ms, after: sent RequestVote, for: 20ms, "
			     "choose: {isolate: 1}}]");
	run_seed(1);
	CU_ASSERT(faults_count(world()) >= 5);
	for (unsigned i = 0; i < faults_count(world()); i++)
		EQUAL(count_bits(state(i)->hit.processes), 1);
	EQUAL(world()->observed[SAW_LEADER_ELECTED], 1); /* After the heal. */
	close_theatres();
}

static void every_kind_of_event_can_trigger_a_fault(void)
{
	static const char *const events[] = {"rare",           "any",
					     "sent",           "received request",
					     "timer election", "observed",
					     "reached",        "reached a leader was deposed",
					     "wrote cell_put", "buggify leader-busy",
					     "restart"};
	char text[600];

	open_theatres();
	for (size_t i = 0; i < sizeof(events) / sizeof(events[0]); i++) {
		snprintf(text, sizeof(text),
			 NEMESIS "every: 50ms, after: %s, choose: {clock_jump: 1}}]\n"
				 "faults: [{at: 500ms, pause: leader, for: 500ms}, "
				 "{at: 1500ms, crash: n1, for: 1ms}, "
				 "{at: 0s, buggify: all, point: leader-busy, share: 10%%}]",
			 events[i]);
		run_raft(text, 1);
		CU_ASSERT(result.faults_drawn > 0);
		check_reproduction(1);
	}
	EQUAL(result.faults_drawn, 1);
	EQUAL(state(3)->began, state(1)->ended + 1);
	EQUAL(state(3)->hit.processes, 1);
	close_theatres();
}

static void a_fault_can_precede_the_nth_message(void)
{
	open_theatres();
	run_raft(NEMESIS "every: 1ms, after: received request, nth: 3, limit: 1, for: 50ms, "
			 "choose: {clock_jump: 1}}]",
		 1);
	struct fault_state after = *state(0);

	run_raft(NEMESIS "every: 1ms, before: received request, nth: 3, limit: 1, for: 50ms, "
			 "choose: {pause: 1}}]",
		 1);
	EQUAL(state(0)->began, after.began - 2);
	EQUAL(state(0)->hit.processes, after.hit.processes);
	check_reproduction(1);
	close_theatres();
}

static void counting_points_changes_no_run(void)
{
	static struct point_count points[POINTS_MAX];
	struct run_result counted;
	struct trigger trigger;
	unsigned found = 0;

	open_theatres();
	run_raft("run: {duration: 3s, heal: 2s}\nfaults: [{at: 1s, power_cut: all, for: 5ms}]", 1);
	EQUAL(points_of_run(world(), points), 0);
	run_scenario(elsewhere, scenario, &(struct run_options){.seed = 1, .counts_points = true},
		     &counted);
	EQUAL(counted.fingerprint, result.fingerprint);
	EQUAL(counted.events, result.events);
	unsigned count = points_of_run(theatre_world(elsewhere), points);

	for (const struct point_count *point = points; point < points + count; point++) {
		CU_ASSERT(trigger_parse(scenario, point->text, &trigger));
		CU_ASSERT(point->count && point->first <= point->last && point->last <= 2000 * MS);
		found += !strcmp(point->text, "sent RequestVote");
		found += !strcmp(point->text, "restart") && point->count == 3 &&
			 point->first == 1005 * MS;
	}
	EQUAL(found, 2);
	close_theatres();
}

static void a_rare_trigger_ignores_the_steady_state(void)
{
	open_theatres();
	run_raft("run: {duration: 10s}\nworkload: {rate: 200/s, arrival: poisson}\n"
		 "faults: [{at: 9s, crash: leader}]\n"
		 "nemesis: [{every: 2ms, between: 8s..10s, weather: steady, after: rare, "
		 "choose: {clock_jump: 1}}]",
		 2);
	unsigned before = 0, after = 0;

	for (unsigned i = 1; i < faults_count(world()); i++)
		*(state(i)->began < 9000 * MS ? &before : &after) += 1;
	CU_ASSERT(before <= 1);
	CU_ASSERT(after >= 1);
	close_theatres();
}

static void an_event_ends_a_fault_early(void)
{
	open_theatres();
	run_raft(NEMESIS "every: 500ms, for: 1h, limit: 1, target: leader, choose: {pause: 1}, "
			 "until: observed LEADER_ELECTED}]",
		 1);
	nanoseconds first = state(0)->ended;

	CU_ASSERT(first > 600 * MS && first < 1500 * MS);
	check_reproduction(1);
	run_raft(NEMESIS "every: 500ms, for: 1h, limit: 1, target: leader, choose: {pause: 1}, "
			 "until: observed LEADER_ELECTED, until_count: 2}]",
		 1);
	EQUAL(state(0)->ended, 2000 * MS);
	close_theatres();
}

static void a_burst_puts_different_faults_on_one_node(void)
{
	uint64_t kinds = 0;
	bool others = false, own = false;

	open_theatres();
	run_raft(NEMESIS "every: 1500ms, burst: 3, target: random, "
			 "choose: {isolate: 1, clock_jump: 1, slow_disk: 1}}]",
		 1);
	EQUAL(faults_count(world()), 3);
	for (unsigned i = 0; i < faults_count(world()); i++) {
		kinds |= (uint64_t)1 << faults_fault(world(), i)->kind;
		EQUAL(state(i)->hit.processes, state(0)->hit.processes);
		EQUAL(state(i)->began, 1500 * MS + i);
	}
	EQUAL(count_bits(kinds), 3);
	run_raft(NEMESIS "every: 1500ms, burst: 16, same_target: 0%, wait: 1ms, target: random, "
			 "choose: {clock_jump: 1}}]",
		 1);
	EQUAL(faults_count(world()), 16);
	for (unsigned i = 1; i < faults_count(world()); i++) {
		others |= state(i)->hit.processes == (07 & ~state(0)->hit.processes);
		own |= count_bits(state(i)->hit.processes) == 1;
	}
	CU_ASSERT(others && own);
	close_theatres();
}

static void a_crash_repeats_during_recovery(void)
{
	open_theatres();
	run_raft(NEMESIS "every: 1500ms, for: 20ms, repeat: 3, wait: 100us, target: leader, "
			 "choose: {crash: 1}}]",
		 1);
	EQUAL(faults_count(world()), 4);
	for (unsigned i = 1; i < faults_count(world()); i++) {
		EQUAL(state(i)->hit.processes, state(0)->hit.processes);
		EQUAL(state(i)->began, state(i - 1)->ended + MS / 10);
	}
	EQUAL(world()->counters.crashes, 4);
	check_reproduction(1);
	close_theatres();
}

static void a_power_cut_respects_the_fault_model(void)
{
	static const char text[] = NEMESIS "every: 1500ms, for: 10ms, choose: {power_cut: 1}}]";

	open_theatres();
	run_raft(text, 1);
	EQUAL(state(0)->hit.processes, 07);
	EQUAL(world()->counters.crashes, 3);
	replace();
	changed.declare = NULL;
	changed.survives.forgets_on_restart = true;
	run_seed(1);
	EQUAL(count_bits(state(0)->hit.processes), 1);
	changed.survives.survives_restart = false;
	run_seed(1);
	EQUAL(faults_count(world()), 0);
	close_theatres();
}

static unsigned late_deliveries;

static void count_late(void *context, const struct env_message *message)
{
	(void)context;
	late_deliveries += world()->events - message->sent > 500;
}

static void watch_deliveries(void *context, uint64_t event, uint64_t digest)
{
	(void)context, (void)event, (void)digest;
	world_deliveries_to(world(), count_late, NULL);
}

static unsigned late_with(const char *text)
{
	late_deliveries = 0;
	parse(raft3, text);
	run_scenario(here, scenario, &(struct run_options){.seed = 1, .digests = watch_deliveries},
		     &result);
	world_deliveries_to(world(), NULL, NULL);
	EQUAL(result.verdict, HOLDS);
	return late_deliveries;
}

static void old_messages_arrive_when_the_fault_ends(void)
{
	open_theatres();
	EQUAL(late_with(TWO_SECONDS "faults: [{at: 500ms, cut: leader -> rest, for: 1400ms}]"), 0);
	CU_ASSERT(late_with(TWO_SECONDS
			    "faults: [{at: 500ms, hold: leader -> rest, for: 1400ms}]") > 0);
	CU_ASSERT(world()->observed[SAW_LEADER_ELECTED] >= 2);
	EQUAL(result.counters.duplicated, 0);
	/* The heal ends this one. The originals arrive in time, so the leader stays. */
	CU_ASSERT(late_with(TWO_SECONDS "faults: [{at: 500ms, replay: leader -> rest}]") > 0);
	EQUAL(world()->observed[SAW_LEADER_ELECTED], 1);
	CU_ASSERT(result.counters.duplicated > 0);
	close_theatres();
}

static void clients_are_split_and_single_links_are_hit(void)
{
	open_theatres();
	run_raft(NEMESIS "every: 1500ms, choose: {partition: 1}, target: leader, "
			 "split_clients: 100%}]\nworkload: {clients: 100, think: 1s}",
		 1);
	const struct endpoint_set *hit = fault_entry(world(), 0)->hit;

	CU_ASSERT(set_has(&hit[0], CLIENT_FIRST) && set_has(&hit[1], CLIENT_FIRST + 1));
	EQUAL(hit[0].clients[0] & hit[1].clients[0], 0);
	check_reproduction(1);
	run_raft(NEMESIS "every: 100ms, for: 10ms, choose: {cut: 1}, single_link: 100%}]", 1);
	CU_ASSERT(faults_count(world()) > 10);
	for (unsigned i = 0; i < faults_count(world()); i++) {
		EQUAL(count_bits(state(i)->hit.processes), 2);
		EQUAL(state(i)->hit.clients[0], 0);
	}
	close_theatres();
}

static void link_faults_have_a_direction(void)
{
	static const char *const directions[] = {"outbound", "inbound", "both"};
	char text[256];

	open_theatres();
	for (unsigned way = 0; way < 3; way++) {
		snprintf(text, sizeof(text), "%s%s}]",
			 NEMESIS
			 "every: 100ms, for: 10ms, choose: {cut: 1}, target: n2, direction: ",
			 directions[way]);
		run_raft(text, 1);
		CU_ASSERT(faults_count(world()) > 10);
		for (unsigned i = 0; i < faults_count(world()); i++) {
			EQUAL(fault_entry(world(), i)->hit[way == 1].processes, 2);
			EQUAL(faults_fault(world(), i)->both_ways, way == 2);
		}
	}
	close_theatres();
}

enum { SHAPE_NODES_MAX = 9 };

/* Applies the faults that start together with fault `*number`, and advances that number. `hears`
 * gets the set of nodes whose messages reach each node. */
static void apply_shape(unsigned *number, unsigned nodes, uint64_t hears[SHAPE_NODES_MAX])
{
	const struct fault_state *first = state(*number);

	for (unsigned i = 0; i < nodes; i++)
		hears[i] = first_bits(nodes);
	for (; *number < faults_count(world()) && state(*number)->began < first->began + MS;
	     ++*number) {
		const struct fault_entry *entry = fault_entry(world(), *number);
		unsigned parts = entry->fault->part_count;

		EQUAL(entry->state.ended - entry->state.began, first->ended - first->began);
		for (unsigned part = entry->fault->kind == FAULT_CUT; part < parts; part++) {
			uint64_t heard = entry->hit[part].processes;

			if (entry->fault->kind == FAULT_CUT)
				heard = ~entry->hit[0].processes;
			if (entry->fault->kind == FAULT_RING)
				heard |= entry->hit[(part + 1) % parts].processes |
					 entry->hit[(part + parts - 1) % parts].processes;
			for (uint64_t left = entry->hit[part].processes; left; left &= left - 1)
				hears[lowest_bit(left)] &= heard;
		}
	}
}

/* Returns the size of the smaller side of a split, or 0 for a ring of majorities. */
static unsigned classify_shape(unsigned nodes, const uint64_t hears[SHAPE_NODES_MAX])
{
	unsigned least = nodes, one_way = 0;
	bool split = true;

	for (unsigned i = 0; i < nodes; i++) {
		least = count_bits(hears[i]) < least ? count_bits(hears[i]) : least;
		split &= hears[i] == hears[0] || hears[i] == (first_bits(nodes) & ~hears[0]);
		for (unsigned j = 0; j < nodes; j++)
			one_way += hears[i] >> j & 1 && !(hears[j] >> i & 1);
	}
	EQUAL(one_way, !split && nodes == 3 ? 3 : 0);
	if (!split)
		EQUAL(least, nodes / 2 + 1);
	return split ? least : 0;
}

/* The expected sizes are those of `grudge` in jepsen.nemesis.combined. */
static void jepsen_shapes_are_splits_and_rings_of_majorities(void)
{
	char cluster[80];

	open_theatres();
	for (unsigned nodes = 2; nodes <= SHAPE_NODES_MAX; nodes++) {
		unsigned expected = 1U << 1 | 1U << nodes / 2, seen = 0;
		uint64_t hears[SHAPE_NODES_MAX];

		expected |= nodes > 2 ? 1U | 1U << (nodes - 1) / 3 : 0;
		snprintf(cluster, sizeof(cluster), "nodes: %u, app: kv, protocol: raft", nodes);
		parse(cluster,
		      NEMESIS "every: 17003us, for: 5ms, choose: {partition: 1}, limit: 80, "
			      "shapes: jepsen}]\nworkload: {clients: 1, think: 100ms}");
		run_seed(nodes);
		EQUAL(result.verdict, HOLDS);
		unsigned shapes = 0;

		for (unsigned number = 0; number < faults_count(world()); shapes++) {
			apply_shape(&number, nodes, hears);
			seen |= 1U << classify_shape(nodes, hears);
		}
		EQUAL(shapes, 80);
		EQUAL(seen, expected);
		check_reproduction(nodes);
	}
	close_theatres();
}

static void wide_amounts_reach_the_extremes_within_the_model(void)
{
	int64_t least[FAULT_KINDS] = {0}, most[FAULT_KINDS] = {0};
	unsigned small_jumps = 0;

	open_theatres();
	parse("nodes: 3, app: register, protocol: raft, options: {reads: lease}",
	      NEMESIS "every: 5ms, for: 1ms, amounts: wide, "
		      "choose: {loss: 1, slow_disk: 1, clock_jump: 1, clock_drift: 1}}]");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	for (unsigned i = 0; i < faults_count(world()); i++) {
		const struct fault *fault = faults_fault(world(), i);

		least[fault->kind] = fault->amount < least[fault->kind] ? fault->amount
									: least[fault->kind];
		most[fault->kind] = fault->amount > most[fault->kind] ? fault->amount
								      : most[fault->kind];
		small_jumps += fault->kind == FAULT_CLOCK_JUMP && llabs(fault->amount) < 1000 * MS;
	}
	EQUAL(most[FAULT_LOSS], PROBABILITY_ONE);
	EQUAL(most[FAULT_SLOW_DISK], fault_kinds[FAULT_SLOW_DISK].amount_max);
	EQUAL(least[FAULT_CLOCK_JUMP], fault_kinds[FAULT_CLOCK_JUMP].amount_min);
	EQUAL(most[FAULT_CLOCK_DRIFT], world_declared(world(), 0)->survives.clock_drift_ppm);
	CU_ASSERT(small_jumps > 10);
	close_theatres();
}

static void progress_is_not_required_of_voters_that_were_removed(void)
{
	open_theatres();
	parse("protocol: multipaxos, nodes: 3, app: register, options: {window: 8}",
	      "run: {duration: 14s}\nfaults: [{at: 0s, pause: n2}, {at: 1s, reconfigure: n2}]");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(world()->groups[0].voters.set, 02);
	close_theatres();
}

/* With constant latencies, many events share a nanosecond. */
static void compound_faults_reproduce_exactly(void)
{
	open_theatres();
	for (uint64_t seed = 1; seed <= 20; seed++) {
		run_raft("run: {duration: 1s}\nnetwork: {default: {latency: 1ms}}\nbuggify: 30%\n"
			 "nemesis: [{every: 100ms, for: 50ms, after: any, until: any, burst: 2, "
			 "repeat: 1, limit: 100, amounts: wide, single_link: 50%, "
			 "choose: {crash: 1, power_cut: 1, hold: 1, replay: 1, pause: 1, "
			 "buggify: 1, delay: 1, partition: 1}}]",
			 seed);
		check_reproduction(seed);
	}
	close_theatres();
}

static void an_invalid_event_is_refused(void)
{
	static const char *const cases[][2] = {
		{"after: send Vote", "\"send\" is not a known event; accepted: none, rare, any"},
		{"until: sent Vote", "\"Vote\" is not a known event name; accepted: RequestVote"},
		{"after: restart n1", "this cluster has no named \"restart\" events"},
		{"after: [rare]", "an event such as rare"},
		{"before: sent Vote, after: none", "\"Vote\" is not a known event name"},
		{"before: restart", "a fault cannot precede \"restart\""},
		{"before: received, after: rare", "\"before\" cannot be combined with \"after\""},
		{"after: call rename", "only unmodified servers have \"call\" events"},
		{"burst: 0", "from 1 to 16"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct complaints complaints;
		char text[300];

		snprintf(text, sizeof(text),
			 "scenario: 1\nname: bad\ncluster: {%s}\n" NEMESIS "every: 1s, %s}]\n",
			 raft3, cases[i][0]);
		CU_ASSERT_PTR_NULL(contended_parse("bad", text, strlen(text), &complaints));
		EQUAL(complaints.count, 1);
		CONTAINS(complaints.list[0].text, cases[i][1]);
	}
}

CU_TestInfo compound_tests[] = {
	{"an aimed nemesis changes no earlier fault", an_aimed_nemesis_changes_no_earlier_fault},
	{"a fault follows a named event, on its node", a_fault_follows_a_named_event_on_its_node},
	{"every kind of event can trigger a fault", every_kind_of_event_can_trigger_a_fault},
	{"a fault can precede the Nth message", a_fault_can_precede_the_nth_message},
	{"counting points changes no run", counting_points_changes_no_run},
	{"a rare trigger ignores the steady state", a_rare_trigger_ignores_the_steady_state},
	{"an event ends a fault early", an_event_ends_a_fault_early},
	{"a burst puts different faults on one node", a_burst_puts_different_faults_on_one_node},
	{"a crash repeats during recovery", a_crash_repeats_during_recovery},
	{"a power cut respects the fault model", a_power_cut_respects_the_fault_model},
	{"old messages arrive when the fault ends", old_messages_arrive_when_the_fault_ends},
	{"link faults have a direction", link_faults_have_a_direction},
	{"clients are split, and single links are hit", clients_are_split_and_single_links_are_hit},
	{"wide amounts reach the extremes within the fault model",
	 wide_amounts_reach_the_extremes_within_the_model},
	{"progress is not required of voters that were removed",
	 progress_is_not_required_of_voters_that_were_removed},
	{"compound faults reproduce exactly", compound_faults_reproduce_exactly},
	{"an invalid event is refused", an_invalid_event_is_refused},
	{"`shapes: jepsen` gives Jepsen's splits and rings of majorities",
	 jepsen_shapes_are_splits_and_rings_of_majorities},
	CU_TEST_INFO_NULL,
};

/* Tests sampled fault times, and failures by MTBF and MTTR. */
#include "sim/run/written.h"
#include "sim/search/shrink/shrink.h"
#include "sim/world/world.h"
#include "tests/contended.h"
#include "tests/run/stage.h"

#define MS   INT64_C(1000000)
#define IDLE "workload: {clients: 0}\n"

static const char abd3[] = "protocol: abd, nodes: 3, app: register";

static const struct fault *fault_of_run(unsigned number)
{
	return faults_fault(theatre_world(here), number);
}

static void times_follow_their_distributions(void)
{
	enum { RUNS = 200 };
	nanoseconds starts = 0, durations = 0;

	parse(abd3, IDLE "run: {duration: 60s}\n"
			 "faults: [{at: uniform(1s, 2s), pause: n1, for: exponential(mean=1s)}]\n");
	open_theatres();
	for (uint64_t seed = 1; seed <= RUNS; seed++) {
		run_seed(seed);
		const struct fault_state *state = faults_state(theatre_world(here), 0);

		CU_ASSERT(state->began >= 1000 * MS && state->began <= 2000 * MS);
		starts += state->began;
		durations += state->ended - state->began;
	}
	CU_ASSERT(llabs(starts / RUNS - 1500 * MS) < 70 * MS);
	CU_ASSERT(llabs(durations / RUNS - 1000 * MS) < 220 * MS);
	close_theatres();
}

static void another_fault_does_not_change_a_sample(void)
{
	open_theatres();
	parse(abd3, IDLE "run: {duration: 3s}\nfaults: [{at: uniform(1s, 2s), pause: n1}]\n");
	run_seed(5);
	nanoseconds alone = fault_of_run(0)->at;

	parse(abd3, IDLE "run: {duration: 3s}\n"
			 "faults: [{at: uniform(1s, 2s), pause: n2}, {at: uniform(1s, 2s), pause: "
			 "n1}, {at: uniform(1s, 2s), pause: n1}]\n");
	run_seed(5);
	EQUAL(fault_of_run(1)->at, alone);
	CU_ASSERT(fault_of_run(0)->at != alone && fault_of_run(2)->at != alone);
	close_theatres();
}

static void a_fault_after_the_heal_is_omitted(void)
{
	unsigned omitted = 0;

	open_theatres();
	parse(abd3, "run: {duration: 200ms}\nfaults: [{at: uniform(0s, 400ms), pause: n1}]\n");
	for (uint64_t seed = 1; seed <= 20; seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		omitted += faults_count(theatre_world(here)) == 0;
	}
	CU_ASSERT(omitted > 3 && omitted < 17);
	close_theatres();
}

static uint64_t fingerprint_of_text(char *text, uint64_t seed)
{
	struct complaints complaints = {0};
	struct scenario *saved = scenario_parse("saved", text, strlen(text), &complaints);
	static struct run_result again;

	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(saved);
	run_scenario(elsewhere, saved, &(struct run_options){.seed = seed}, &again);
	scenario_free(saved);
	return again.fingerprint;
}

static void saved_scenarios_replay(void)
{
	open_theatres();
	parse(raft3, "run: {duration: 2s}\n"
		     "faults: [{at: uniform(1s, 3s), pause: n1, for: uniform(1ms, 1s)},\n"
		     "  {at: 500ms, isolate: random, for: 100ms}]\n"
		     "failures: {mtbf: exponential(mean=1s), mttr: 200ms, target: [n2, n3]}\n");
	for (uint64_t seed = 1; seed <= 6; seed++) {
		run_seed(seed);
		char *text = scenario_written(theatre_world(here), scenario, seed);
		const char *faults = strstr(text, "\nfaults:");

		CU_ASSERT(faults && !strstr(faults, "uniform") && !strstr(text, "failures"));
		EQUAL(fingerprint_of_text(text, seed), result.fingerprint);
		EQUAL(fingerprint_of_text(scenario_emit(scenario), seed), result.fingerprint);
	}
	close_theatres();
}

static void a_failure_is_minimized_to_fixed_times(void)
{
	struct shrunk shrunk;

	parse(single,
	      "workload: {clients: 2, keys: 1, think: 20ms, mix: {read: 90%, write: 10%}}\nrun: "
	      "{duration: 1s}\n"
	      "faults: [{at: uniform(0s, 100ms), lying_sync: n1}]\n"
	      "failures: {mtbf: uniform(300ms, 400ms), mttr: 20ms}\n"
	      "expect: [{violation: {of: leader-completeness, within: 1, beyond_model: true}}]\n");
	uint64_t seed = 0;

	open_theatres();
	do
		run_seed(++seed);
	while (!result.check.violated && seed < 50);
	struct scenario *failing = scenario;

	scenario = NULL;
	close_theatres();
	CU_ASSERT_FATAL(shrink(failing, seed,
			       &(struct shrink_options){.limits.jobs = 1, .ends = INT64_MAX},
			       &shrunk));
	CONTAINS(shrunk.text, "crash: n1");
	CU_ASSERT(!strstr(shrunk.text, "uniform(0s") && !strstr(shrunk.text, "failures"));
	CU_ASSERT(shrunk.steps <= 8);
	shrunk_free(&shrunk);
	scenario_free(failing);
}

struct census {
	unsigned samples, with_majority;
};

static void count_live_nodes(void *context, struct world *world, const struct stall *stall)
{
	struct census *census = context;
	unsigned live = 0;

	(void)stall;
	for (unsigned i = 0; i < world->process_count; i++)
		live += world->processes[i].status == UP;
	census->samples++;
	census->with_majority += 2 * live > world->process_count;
}

/* The time during which a majority is up, from the recorded starts and ends of the failures. */
static nanoseconds time_with_majority(const struct world *world)
{
	nanoseconds total = 0;

	for (nanoseconds now = 0, next = 0; now < scenario->heal; now = next) {
		unsigned down = 0;

		next = scenario->heal;
		for (unsigned i = 0; i < faults_count(world); i++) {
			const struct fault_state *state = faults_state(world, i);
			nanoseconds change = state->began > now ? state->began : state->ended;

			down += state->began <= now && now < state->ended;
			if (change > now && change < next)
				next = change;
		}
		if (2 * down < world->process_count)
			total += next - now;
	}
	return total;
}

static double binomial_majority(unsigned nodes, double up)
{
	double sum = 0;

	for (uint64_t set = 0; set < (uint64_t)1 << nodes; set++) {
		double probability = 1;

		for (unsigned i = 0; i < nodes; i++)
			probability *= set >> i & 1 ? up : 1 - up;
		sum += 2 * count_bits(set) > nodes ? probability : 0;
	}
	return sum;
}

static void check_majority(const char *cluster, const char *more, unsigned runs, double up)
{
	double measured = 0;

	parse(cluster, more);
	for (uint64_t seed = 1; seed <= runs; seed++) {
		run_seed(seed);
		measured += (double)time_with_majority(theatre_world(here)) /
			    (double)scenario->heal / runs;
	}
	double expected = binomial_majority(scenario->groups[0].nodes, up);

	printf(" %.4f for %.4f;", measured, expected);
	CU_ASSERT(measured > expected - 0.015 && measured < expected + 0.015);
}

static void majority_availability_is_binomial(void)
{
	open_theatres();
	check_majority(abd3,
		       IDLE "run: {duration: 100s}\n"
			    "failures: {mtbf: exponential(mean=4s), mttr: exponential(mean=1s)}\n",
		       50, 0.8);
	check_majority("protocol: abd, nodes: 5, app: register",
		       IDLE "run: {duration: 60s}\n"
			    "failures: {mtbf: uniform(1s, 3s), mttr: 1s, fault: pause}\n",
		       60, 2.0 / 3);
	close_theatres();
}

static void constant_periods_start_in_the_steady_state(void)
{
	struct census census = {0};

	open_theatres();
	/* The drift fault is the event at which the nodes are counted. */
	parse(abd3, IDLE "run: {duration: 200ms}\nfailures: {mtbf: 30s, mttr: 10s}\n"
			 "faults: [{at: 100ms, clock_drift: n1, ppm: 1ppm}]\n");
	for (uint64_t seed = 1; seed <= 400; seed++)
		run_scenario(here, scenario,
			     &(struct run_options){.seed = seed,
						   .look_at = 100 * MS,
						   .look = count_live_nodes,
						   .look_context = &census,
						   .series = true},
			     &result);
	EQUAL(census.samples, 400);
	/* 400 * binomial_majority(3, 0.75) is 337.5, with a standard deviation of 7.3. */
	CU_ASSERT(census.with_majority > 315 && census.with_majority < 360);
	close_theatres();
}

static void too_many_failures_are_inconclusive(void)
{
	open_theatres();
	parse(abd3, IDLE "run: {duration: 10s}\nfailures: {mtbf: 1us, mttr: 1us}\n");
	run_seed(1);
	EQUAL(result.verdict, UNKNOWN);
	CONTAINS(result.reason, "faults");
	close_theatres();
}

static void expect_message(const char *line, bool error, const char *message)
{
	struct complaints complaints = {0};
	char text[400];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: t\ncluster: {%s}\nrun: {duration: 2s}\n%s\n", abd3, line);
	scenario_free(contended_parse("t", text, strlen(text), &complaints));
	EQUAL(complaints.count, error);
	CONTAINS(error ? complaints.list[0].text : complaints.odd[0].text, message);
}

static void bad_settings_are_reported(void)
{
	expect_message("failures: {mtbf: 1s}", true, "mttr: failures need a repair time");
	expect_message("failures: {mttr: 1s}", true, "mtbf: failures need an up time");
	expect_message("failures: {mtbf: 1s, mttr: 1s, target: random}", true, "follow a role");
	expect_message("failures: {mtbf: 1s, mttr: 1s, starts: 2s}", true, "no node would fail");
	expect_message("failures: {mtbf: 1us, mttr: 1us}", false, "limit of 16384 faults");
	expect_message("faults: [{at: uniform(3s, 4s), crash: n1}]", true, "would never start");
	expect_message("faults: [{at: uniform(1s, 4s), crash: n1}]", false, "omits the fault");
	expect_message("faults: [{at: 1s, crash: n1, for: uniform(0s, 0s)}]", true, "out of range");
}

CU_TestInfo fault_timing_tests[] = {
	{"at and for follow their distributions", times_follow_their_distributions},
	{"another fault does not change a sampled time", another_fault_does_not_change_a_sample},
	{"a fault sampled after the heal is omitted", a_fault_after_the_heal_is_omitted},
	{"saved scenarios replay sampled faults and failures", saved_scenarios_replay},
	{"a violation is minimized to fixed times", a_failure_is_minimized_to_fixed_times},
	{"the time with a live majority matches the binomial formula",
	 majority_availability_is_binomial},
	{"constant periods start in the steady state", constant_periods_start_in_the_steady_state},
	{"a run with too many failures is inconclusive", too_many_failures_are_inconclusive},
	{"bad settings are reported", bad_settings_are_reported},
	CU_TEST_INFO_NULL,
};

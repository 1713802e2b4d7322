/* See cpu.h. */
#include "sim/calibrate/cpu.h"

#include "sim/calibrate/internal.h"
#include "sim/external/external.h"
#include "sim/external/transport/hosting.h"
#include "sim/external/transport/keeper.h"
#include "sim/search/workers/child.h"
#include "sim/world/world.h"

enum { EVENTS_PER_READING = 4096, SEARCH_SECONDS_MAX = 60 };
enum mark { AT_START, AT_IDLE, AT_LOAD, AT_END, MARKS };

struct meter {
	const struct scenario *scenario;
	struct world *world;
	nanoseconds times[MARKS], cpu[MARKS];
	uint64_t events[MARKS];
	unsigned marks; /* The number that have been taken. */
};

static struct run_result last_result;

/* A short run starts the program, and fills the caches that all runs of a search share. */
static struct theatre *warm_up(const struct scenario *scenario)
{
	struct theatre *theatre = theatre_open(ARENA_BASE);

	external_isolate_errors();
	run_scenario(theatre, scenario,
		     &(struct run_options){.duration_max = MILLISECOND, .unjudged = true},
		     &last_result);
	return theatre;
}

static bool call_child(void (*work)(int, void *), void *context, void *result, size_t size)
{
	struct child child;

	child_start_or_exit(&child, work, context);
	const bool heard = child_read(&child, result, size) == HEARD;

	if (heard)
		child_end(&child);
	else
		child_kill(&child);
	return heard;
}

/* ---- The costs of a boot, an idle second and an event ---------------------------------------- */

static void take_marks(void *context, uint64_t event, uint64_t digest)
{
	struct meter *meter = context;

	(void)digest;
	while (meter->marks < MARKS && meter->world->now >= meter->times[meter->marks]) {
		meter->cpu[meter->marks] = keeper_total_cpu();
		meter->events[meter->marks++] = event;
	}
}

static void run_phases(int parent, void *context)
{
	struct meter *meter = context;
	struct theatre *theatre = warm_up(meter->scenario);

	meter->world = theatre_world(theatre);
	meter->cpu[meter->marks++] = keeper_total_cpu();
	run_scenario(theatre, meter->scenario,
		     &(struct run_options){.seed = meter->scenario->first_seed,
					   .duration_max = meter->scenario->heal,
					   .unjudged = true,
					   .digests = take_marks,
					   .digests_context = meter},
		     &last_result);
	take_marks(meter, last_result.events, 0);
	child_tell(parent, meter, sizeof(*meter));
	theatre_close(theatre);
}

bool cpu_measure_costs(const struct scenario *scenario, nanoseconds booted, struct cpu_costs *costs)
{
	struct meter meter = {scenario,
			      .times = {0, booted, scenario->workload.starts, scenario->heal}};
	const int64_t nodes = scenario_nodes(scenario);
	const int64_t idle_ms = (scenario->workload.starts - booted) / MILLISECOND;

	assert(idle_ms > 0);
	if (!call_child(run_phases, &meter, &meter, sizeof(meter)) || meter.marks < MARKS)
		return false;
	const nanoseconds per_ms = greater(meter.cpu[AT_LOAD] - meter.cpu[AT_IDLE], 0) / idle_ms;
	const nanoseconds boots = meter.cpu[AT_IDLE] - meter.cpu[AT_START] -
				  per_ms * (booted / MILLISECOND);
	const int64_t events = (int64_t)(meter.events[AT_END] - meter.events[AT_IDLE]);
	/* With fewer events, the clock's resolution would dominate. */
	enum { EVENTS_LEAST = 200 };

	*costs = (struct cpu_costs){.event = greater(meter.cpu[AT_END] - meter.cpu[AT_IDLE], 0) /
					     greater(events, EVENTS_LEAST),
				    .load = meter.cpu[AT_END] - meter.cpu[AT_LOAD],
				    .boot = greater(boots, 0) / nodes,
				    .idle = per_ms * (SECOND / MILLISECOND) / nodes};
	return true;
}

/* ---- A short search -------------------------------------------------------------------------- */

struct pilot {
	struct world *world;
	nanoseconds began; /* A reading of keeper_total_cpu(). */
	struct cpu_search sums;
};

static void stop_at_limit(void *context, uint64_t event, uint64_t digest)
{
	struct pilot *pilot = context;

	(void)digest;
	if (event && event % EVENTS_PER_READING == 0 &&
	    keeper_total_cpu() - pilot->began > SEARCH_SECONDS_MAX * SECOND)
		pilot->world->stop = pilot->sums.unfinished = true;
}

/* The first seven runs include two with the full wait, which is their usual fraction. */
static bool is_enough(const struct cpu_search *sums)
{
	enum { RUNS_LEAST = 7, RUNS_USUAL = 12, RUNS_MOST = 200, SECONDS_USUAL = 15 };

	if (sums->runs >= RUNS_USUAL)
		return sums->cpu > SECOND / 2 || sums->runs >= RUNS_MOST;
	return sums->cpu > (sums->runs < RUNS_LEAST ? SEARCH_SECONDS_MAX : SECONDS_USUAL) * SECOND;
}

/* The runs have no aims. Those that aim at the first boot are brief, but a search soon has no more
 * of them, so they would overstate its speed. */
static void run_search(int parent, void *context)
{
	struct scenario *frame = context;
	struct theatre *theatre = warm_up(frame);
	struct pilot pilot = {theatre_world(theatre), keeper_total_cpu(), {.idle_most = INT64_MAX}};
	struct cpu_search *sums = &pilot.sums;

	hosting_allow();
	for (uint64_t run = 0; !is_enough(sums); run++) {
		const struct run_options options = {.seed = frame->first_seed + run,
						    .unjudged = true,
						    .digests = stop_at_limit,
						    .digests_context = &pilot,
						    .digests_every = EVENTS_PER_READING};

		hosting_request();
		run_scenario(theatre, frame, &options, &last_result);
		const nanoseconds cpu = greater(keeper_total_cpu() - pilot.began - sums->cpu, 1);
		const nanoseconds node_time = last_result.ended * pilot.world->process_count;

		sums->runs++;
		sums->boots += (int64_t)pilot.world->counters.boots;
		sums->simulated += last_result.ended;
		sums->after_heal += last_result.healed ? last_result.ended - last_result.healed : 0;
		sums->node_time += node_time;
		sums->cpu += cpu;
		sums->idle_most = lesser(sums->idle_most,
					 cpu * 1000 / (node_time / MILLISECOND + 1));
	}
	if (!external_error_status())
		child_tell(parent, sums, sizeof(*sums));
	theatre_close(theatre);
}

bool cpu_measure_search(struct scenario *frame, struct cpu_search *search)
{
	return call_child(run_search, frame, search, sizeof(*search));
}

/* Schedules: see schedules.h. */
#include "sim/world/kernel.h" /* first: it has its own use for names of xxhash.h */
#include "sim/world/network/internal.h"

#include "sim/world/schedules.h"

const char *const schedule_names[SCHEDULES + 1] = {
	[SCHEDULE_RANDOM] = "random", [SCHEDULE_SWARM] = "swarm",     [SCHEDULE_PCT] = "pct",
	[SCHEDULE_DELAYS] = "delays", [SCHEDULE_STARVES] = "starves",
};
const struct schedule_told schedules[SCHEDULES] = {
	[SCHEDULE_RANDOM] = {"each random choice is sampled independently from its distribution",
			     NULL},
	[SCHEDULE_SWARM] = {"each kind of random fault is enabled on about half of the links and "
			    "disks, and disabled on the rest",
			    "Groce and others, Swarm Testing, ISSTA 2012"},
	[SCHEDULE_PCT] = {"each link has a random priority that sets its latency; at three random "
			  "points, one link drops to the lowest priority",
			  "Burckhardt and others, A Randomized Scheduler with Probabilistic "
			  "Guarantees of Finding Bugs, ASPLOS 2010"},
	[SCHEDULE_DELAYS] = {"all messages are fast, except three random ones",
			     "Emmi, Qadeer and Rakamaric, Delay-Bounded Scheduling, POPL 2011"},
	[SCHEDULE_STARVES] = {"messages to one node are slow, and all others are fast", NULL},
};

enum { RANKS = DISTRIBUTION_RANKS };
enum { RUN_MESSAGES_LOG2 = 16 }; /* of long runs: a turning point may be anywhere in them */

static unsigned from_of(address_t address)
{
	return address_endpoint(address, address >> 48 & 1023);
}

static unsigned to_of(address_t address)
{
	return address_endpoint(address, address >> 38 & 1023);
}

/* Its link, as one number that is not 0. */
static uint32_t link_of(address_t address)
{
	return from_of(address) << 15 | to_of(address) | 1u << 30;
}

/* ---- How long it takes ----------------------------------------------------------------------- */

static uint64_t latency_of_rank(const struct scheduler *scheduler, address_t address, unsigned rank)
{
	struct world *world = scheduler->world;
	const struct link *link = world_link(world, (endpoint_t)from_of(address),
					     (endpoint_t)to_of(address));
	struct pcg32 pcg = choice_pcg(&world->choices, address);

	return (uint64_t)distribution_draw_ranked(&link_setup(world, link)->latency, &pcg, rank);
}

static bool is_turning_point(const struct scheduler *scheduler, unsigned *which)
{
	for (*which = 0; *which < TURNING_POINTS; ++*which)
		if (scheduler->turning_point[*which] == scheduler->counts.sent)
			return true;
	return false;
}

static unsigned rank_by_priority(struct scheduler *scheduler, address_t address)
{
	address_t of_link = link_address(CHOICE_LATENCY, from_of(address), to_of(address), 0, 0);
	struct pcg32 pcg = choice_pcg(&scheduler->world->choices, of_link);
	unsigned turns;

	if (is_turning_point(scheduler, &turns))
		scheduler->counts.fallen[turns] = link_of(address);
	for (unsigned i = 0; i < TURNING_POINTS; i++)
		if (scheduler->counts.fallen[i] == link_of(address))
			return RANKS - 1;
	return pcg32_below(&pcg, RANKS - 1);
}

/* A second copy of a message, and what holds it back, have latencies of their own. */
static bool is_of_a_message(address_t address)
{
	return choice_kind_at(address) == CHOICE_LATENCY && !(address & SECOND_DURATION);
}

static uint64_t ask_pct(struct choice_source *source, address_t address, uint64_t bound)
{
	struct scheduler *scheduler = (struct scheduler *)source;

	(void)bound;
	if (!is_of_a_message(address))
		return CHOICE_LEFT_TO_SEED;
	scheduler->counts.sent++;
	return latency_of_rank(scheduler, address, rank_by_priority(scheduler, address));
}

static uint64_t ask_delays(struct choice_source *source, address_t address, uint64_t bound)
{
	struct scheduler *scheduler = (struct scheduler *)source;
	unsigned which;

	(void)bound;
	if (!is_of_a_message(address))
		return CHOICE_LEFT_TO_SEED;
	scheduler->counts.sent++;
	return latency_of_rank(scheduler, address,
			       is_turning_point(scheduler, &which) ? RANKS - 1 : 0);
}

static uint64_t ask_starves(struct choice_source *source, address_t address, uint64_t bound)
{
	struct scheduler *scheduler = (struct scheduler *)source;

	(void)bound;
	if (!is_of_a_message(address))
		return CHOICE_LEFT_TO_SEED;
	return latency_of_rank(scheduler, address,
			       to_of(address) == scheduler->starved ? RANKS - 1 : 0);
}

/* ---- Which random faults there are ----------------------------------------------------------- */

static const uint64_t fault_choices = (uint64_t)1 << CHOICE_LOSS | (uint64_t)1 << CHOICE_DUPLICATE |
				      (uint64_t)1 << CHOICE_REORDER |
				      (uint64_t)1 << CHOICE_CORRUPT | (uint64_t)1 << CHOICE_DISK |
				      (uint64_t)1 << CHOICE_TORN;

static uint64_t ask_swarm(struct choice_source *source, address_t address, uint64_t bound)
{
	const struct scheduler *scheduler = (const struct scheduler *)source;
	unsigned kind = choice_kind_at(address);

	if (bound != 2 || !(fault_choices >> kind & 1))
		return CHOICE_LEFT_TO_SEED;
	struct pcg32 pcg = choice_pcg(
		&scheduler->world->choices,
		link_address((enum choice_kind)kind, from_of(address), to_of(address), 0, 0));

	return pcg32_below(&pcg, 2) ? CHOICE_LEFT_TO_SEED : 0;
}

/* ---- A run begins ---------------------------------------------------------------------------- */

struct choice_source *schedule_begin(struct scheduler *scheduler, enum schedule schedule,
				     struct world *world, struct choice_source *then)
{
	static uint64_t (*const ask[SCHEDULES])(struct choice_source *, address_t, uint64_t) = {
		[SCHEDULE_SWARM] = ask_swarm,
		[SCHEDULE_PCT] = ask_pct,
		[SCHEDULE_DELAYS] = ask_delays,
		[SCHEDULE_STARVES] = ask_starves,
	};
	struct pcg32 pcg = choice_pcg(&world->choices, choice_address(CHOICE_NEXT, 0, 0, 0, 0));
	uint64_t decided = schedule == SCHEDULE_SWARM ? fault_choices
						      : (uint64_t)1 << CHOICE_LATENCY;

	if (schedule == SCHEDULE_RANDOM)
		return then;
	*scheduler = (struct scheduler){
		.source = {.ask = ask[schedule],
			   .then = then,
			   .counts = &scheduler->counts,
			   .counts_size = sizeof(scheduler->counts),
			   .ignored_kinds = then ? 0 : ~decided},
		.world = world,
		.starved = (process_id)pcg32_below(&pcg, world->process_count),
	};
	/* As likely among the first hundred messages as among the thousands behind. */
	for (unsigned i = 0; i < TURNING_POINTS; i++)
		scheduler->turning_point[i] =
			1 + pcg32_below(&pcg, 2u << pcg32_below(&pcg, RUN_MESSAGES_LOG2));
	return &scheduler->source;
}

/*
 * Follow-up faults of a nemesis: the fault after a trigger, the rest of a `burst` or of a ring of
 * cuts, and the repetitions of a fault that has ended. Each one waits in a slot until it is due.
 */
#include "sim/faults/internal.h"

nanoseconds compound_free_time(const struct world *world, nanoseconds time)
{
	for (;; time += 64) {
		uint64_t taken = 0; /* Bit i stands for time + i. */

		for (uint32_t i = 0; i < queue_positions(&world->queue); i++) {
			struct queue_item item = queue_at(&world->queue, i);

			if (item.ref != QUEUE_NO_ITEM && item.time >= time && item.time - time < 64)
				taken |= (uint64_t)1 << (item.time - time);
		}
		if (~taken)
			return time + lowest_bit(~taken);
	}
}

void compound_schedule(struct world *world, struct follow_up follow_up, nanoseconds time)
{
	struct faults *faults = world->faults;

	if (faults->follow_ups_used == UINT64_MAX)
		return;
	if (!faults->follow_ups)
		faults->follow_ups = world_take(world, FOLLOW_UPS_MAX * sizeof(follow_up));
	unsigned slot = lowest_bit(~faults->follow_ups_used);

	faults->follow_ups[slot] = follow_up;
	faults->follow_ups_used |= (uint64_t)1 << slot;
	faults_schedule_follow_up(world, time, slot);
}

static void enqueue_from(struct world *world, struct follow_up follow_up, nanoseconds earliest)
{
	struct faults *faults = world->faults;
	const struct nemesis *nemesis = &faults->setup.nemeses[follow_up.nemesis];

	if (faults->follow_ups_used == UINT64_MAX)
		return;
	follow_up.draw = faults->nemeses[follow_up.nemesis].draws++;
	nanoseconds wait = choose_duration(
		&world->choices, draw_address(follow_up.nemesis, DRAW_WAIT, 0, follow_up.draw),
		&nemesis->wait);
	bool waits = wait && follow_up.cause != FOLLOWS_CUT;
	nanoseconds time = compound_free_time(world, earliest + (waits ? wait - 1 : 0));

	if (time <= nemesis->between[1])
		compound_schedule(world, follow_up, time);
}

static void enqueue(struct world *world, struct follow_up follow_up)
{
	enqueue_from(world, follow_up, world->now + 1);
}

/* The nodes that a fault is about. Of a link fault, these are the smaller side. */
static uint64_t focus_of(const struct fault_entry *entry)
{
	uint64_t first = entry->hit[0].processes;
	uint64_t second = fault_kinds[entry->fault->kind].shape == FAULT_ON_LINKS
				  ? entry->hit[1].processes
				  : 0;

	return !first || (second && count_bits(second) < count_bits(first)) ? second : first;
}

static const struct fault_entry *latest_fault(const struct world *world)
{
	return fault_entry(world, faults_count(world) - 1);
}

bool compound_start(struct world *world, unsigned nemesis, uint32_t draw, uint64_t nodes)
{
	const struct faults *faults = world->faults;
	const struct nemesis *setup = &faults->setup.nemeses[nemesis];

	if (setup->pattern) {
		pattern_start(world, nemesis, draw, nodes);
		return false;
	}
	if (!trigger_is_server_point(&setup->after) && !faults->next_point.nth &&
	    nemesis_draws_stall(world, nemesis, draw)) {
		watches_arm(world, nemesis, draw);
		return false;
	}
	if (!nodes && coordinators_named_by(world, &setup->target) && !coordinators_find(world)) {
		faults->nemeses[nemesis].postponed = draw + 1;
		return false;
	}
	if (!nemesis_inject(world, nemesis, draw, faults->nemeses[nemesis].kinds, nodes))
		return false;
	if (setup->burst > 1)
		enqueue(world,
			(struct follow_up){.cause = FOLLOWS_IN_BURST,
					   .nemesis = nemesis,
					   .nodes = focus_of(latest_fault(world)),
					   .kinds = (uint64_t)1 << latest_fault(world)->fault->kind,
					   .remaining = setup->burst - 1});
	return true;
}

void compound_triggered(struct world *world, unsigned nemesis, process_id node,
			nanoseconds earliest)
{
	const struct faults *faults = world->faults;
	uint64_t nodes = faults->setup.nemeses[nemesis].target.count ? 0 : (uint64_t)1 << node;

	assert(earliest > world->now);
	enqueue_from(
		world,
		(struct follow_up){.cause = FOLLOWS_TRIGGER, .nemesis = nemesis, .nodes = nodes},
		earliest);
}

void compound_add_cut(struct world *world, uint64_t senders, process_id receiver)
{
	const struct fault_entry *first = latest_fault(world);

	assert(first->fault->kind == FAULT_CUT && drawn_by(world, first));
	enqueue(world, (struct follow_up){.cause = FOLLOWS_CUT,
					  .nemesis = first->place - FAULTS_MAX,
					  .fault = faults_count(world) - 1,
					  .nodes = senders,
					  .receiver = receiver});
}

void compound_ended(struct world *world, unsigned number)
{
	const struct faults *faults = world->faults;
	const struct fault_entry *entry = fault_entry(world, number);
	const struct nemesis *nemesis = drawn_by(world, entry);

	if (nemesis && entry->repetition < nemesis->repeat && !faults->healed)
		enqueue(world, (struct follow_up){.cause = FOLLOWS_END,
						  .nemesis = entry->place - FAULTS_MAX,
						  .fault = number});
}

void compound_end_early(struct world *world, unsigned number)
{
	struct fault_entry *entry = fault_entry(world, number);

	/* A fault without a duration is a permanent crash. */
	if (entry->state.state != FAULT_ACTIVE || !entry->fault->lasts || entry->ends_early)
		return;
	nanoseconds time = compound_free_time(world, world->now + 1);

	if (time >= entry->state.began + entry->fault->lasts)
		return;
	entry->ends_early = time;
	faults_schedule_end(world, time, number);
}

void compound_end_all(struct world *world, unsigned nemesis)
{
	const struct fault_entry *entry;

	for (unsigned at = 0; (entry = faults_next_active(world, &at));)
		if (entry->place == FAULTS_MAX + nemesis)
			compound_end_early(world, at - 1);
}

/* The first fault's nodes, or else either all other nodes or 0 for the nemesis's own target. */
static uint64_t burst_target(struct world *world, const struct follow_up *next)
{
	const struct faults *faults = world->faults;

	if (choose_chance(&world->choices,
			  draw_address(next->nemesis, DRAW_SAME_TARGET, 0, next->draw),
			  faults->setup.nemeses[next->nemesis].same_target))
		return next->nodes;
	if (choose_below(&world->choices,
			 draw_address(next->nemesis, DRAW_SAME_TARGET, 1, next->draw), 2))
		return set_everyone(world) & ~set_machines(world, next->nodes);
	return 0;
}

/* Prefers a kind that the burst has not used yet. */
static bool continue_burst(struct world *world, struct follow_up next)
{
	const struct faults *faults = world->faults;
	uint64_t kinds = faults->nemeses[next.nemesis].kinds;
	bool fired = nemesis_inject(world, next.nemesis, next.draw,
				    kinds & ~next.kinds ? kinds & ~next.kinds : kinds,
				    burst_target(world, &next));

	if (fired)
		next.kinds |= (uint64_t)1 << latest_fault(world)->fault->kind;
	if (--next.remaining)
		enqueue(world, next);
	return fired;
}

static bool repeat(struct world *world, const struct follow_up *next)
{
	struct fault fault;

	faults_as_scheduled(world, next->fault, &fault);
	fault.at = world->now;
	fault.lasts = 0;
	fault.cue = (struct cue){0};
	return nemesis_fire(world, next->nemesis, next->draw, &fault,
			    fault_entry(world, next->fault)->repetition + 1);
}

/* It does not count towards the nemesis's `limit`. */
static bool add_cut(struct world *world, const struct follow_up *next)
{
	struct fault fault = shapes_cut(world, next->nodes, next->receiver);

	fault.lasts = faults_fault(world, next->fault)->lasts;
	return faults_fire_now(world, FAULTS_MAX + next->nemesis, next->draw * PROCESSES_MAX, 0,
			       &fault);
}

bool compound_due(struct world *world, unsigned slot)
{
	struct faults *faults = world->faults;
	const struct follow_up next = faults->follow_ups[slot];

	faults->follow_ups_used &= ~((uint64_t)1 << slot);
	switch (next.cause) {
	case FOLLOWS_TRIGGER: return compound_start(world, next.nemesis, next.draw, next.nodes);
	case FOLLOWS_IN_BURST: return continue_burst(world, next);
	case FOLLOWS_CUT: return add_cut(world, &next);
	case FOLLOWS_POINT: return watches_inject(world, &next);
	case FOLLOWS_END: break;
	}
	return repeat(world, &next);
}

/* See health.h. */
#include "sim/run/requests/health.h"

#include "sim/base/compare.h"
#include "sim/faults/servers.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/world/groups/declarations.h"

enum { HARMLESS_DELAYS_PER_PATIENCE = 100, HARMLESS_DRIFT_PPM = 100000, EXIT_PATIENCES = 10 };

nanoseconds health_shortest_timeout(const struct scenario *scenario)
{
	nanoseconds shortest = scenario_patience(scenario);

	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct cluster_group *group = &scenario->groups[i];
		const nanoseconds declared =
			declarations_resolve(group->protocol, group->options).shortest_timeout;

		if (group->patience)
			shortest = lesser(shortest, declared ? declared : group->patience / 2);
	}
	return shortest;
}

static struct health_period *period_at(const struct theatre *theatre, uint32_t index)
{
	assert(index < theatre->health.period_count);
	return pages_at(&theatre->world->arena, &theatre->health.periods, index);
}

static void add_period(struct theatre *theatre, struct health_period period)
{
	struct health *health = &theatre->health;
	struct health_period *last = health->period_count
					     ? period_at(theatre, health->period_count - 1)
					     : NULL;

	if (theatre->stepped) /* The explorer restores the arena, but not the theatre. */
		return;
	if (!last)
		pages_init(&health->periods, sizeof(period));
	if (!last || last->until < period.from)
		*(struct health_period *)pages_make(&theatre->world->arena, &health->periods,
						    health->period_count++) = period;
	else if (last->until < period.until)
		last->until = period.until;
}

static bool is_incomplete(const struct theatre *theatre)
{
	for (unsigned id = 0; id < theatre->world->process_count; id++)
		if (world_process(theatre->world, (process_id)id)->status != UP)
			return true;
	return theatre->result->healed && !liveness_all_available(theatre->world);
}

void health_poll(struct world *world)
{
	struct theatre *theatre = theatre_of(world);
	struct health *health = &theatre->health;
	const bool has_lost = tracking_losses(world) != health->polled_losses;
	/* An empty period would miss a request that was lost at the time of both polls. */
	const nanoseconds until = greater(world->now, health->polled + has_lost);

	if (health->incomplete || has_lost)
		add_period(theatre, (struct health_period){health->polled, until});
	if (world->long_delays.until > health->polled)
		add_period(theatre,
			   (struct health_period){health->polled, world->long_delays.until});
	health->polled = world->now;
	health->polled_losses = tracking_losses(world);
	health->incomplete = is_incomplete(theatre);
}

void health_note_change(struct theatre *theatre)
{
	health_poll(theatre->world);
	theatre->health.changed = theatre->world->now;
	theatre->health.losses = theatre->health.polled_losses;
}

void health_note_election(struct theatre *theatre, process_id leader)
{
	nanoseconds now = theatre->world->now;

	health_note_change(theatre);
	if (theatre->elected_groups >> world_process(theatre->world, leader)->group & 1)
		add_period(theatre, (struct health_period){now, now});
	else
		theatre->health.first_elections = now;
}

/* A delayed message, a slow fsync or the wait for a clock may outlast its fault. */
static nanoseconds aftermath(const struct scenario *scenario, const struct fault *fault)
{
	if (fault_kinds[fault->kind].amount == AMOUNT_DURATION)
		return fault->amount < 0 ? -fault->amount : fault->amount;
	if (fault->kind != FAULT_SLOW_DISK)
		return 0;
	int128_t sync = divide_wide(
		(int128_t)distribution_p99(&scenario->disk.sync) * fault->amount, 1000);

	return sync < DURATION_MAX ? (nanoseconds)sync : DURATION_MAX;
}

/* Returns whether the fault is too mild to delay a response by several protocol timeouts. */
static bool is_harmless(const struct scenario *scenario, const struct fault *fault)
{
	switch (fault->kind) {
	case FAULT_CLOCK_DRIFT:
		return fault->amount >= -HARMLESS_DRIFT_PPM && fault->amount <= HARMLESS_DRIFT_PPM;
	case FAULT_DELAY:
		return fault->amount <= scenario_patience(scenario) / HARMLESS_DELAYS_PER_PATIENCE;
	default: return fault_has(fault->kind, FAULT_IS_HARMLESS);
	}
}

/* Returns the time at which the disks of these nodes finish their work so far. */
static nanoseconds disks_idle_at(struct world *world, uint64_t nodes)
{
	nanoseconds idle = 0;

	for (; nodes; nodes &= nodes - 1) {
		const struct process *node = world_process(world, (process_id)lowest_bit(nodes));

		idle = node->disk.busy_until > idle ? node->disk.busy_until : idle;
		idle = node->disk.sync_due > idle ? node->disk.sync_due : idle;
		idle = node->blocked_until > idle ? node->blocked_until : idle;
	}
	return idle;
}

/* Returns the time until which a fault may have delayed a response, or INT64_MAX if it still may.
 */
static nanoseconds hinders_until(const struct theatre *theatre, unsigned number)
{
	struct world *world = theatre->world;
	const struct fault_state *state = faults_state(world, number);

	if (!fault_has_fired(state))
		return 0;
	const struct fault *fault = faults_fault(world, number);

	if (is_harmless(theatre->scenario, fault))
		return 0;
	if (faults_detection_deadline(world, number))
		return faults_detection_deadline(world, number);
	nanoseconds until = state->state == FAULT_ACTIVE
				    ? INT64_MAX
				    : state->ended + aftermath(theatre->scenario, fault);

	if (fault->kind != FAULT_SLOW_DISK)
		return faults_had_effect(world, number) ? until : 0;
	nanoseconds idle = disks_idle_at(world, state->hit.processes);

	return idle < until ? idle : until;
}

nanoseconds health_calm_since(const struct theatre *theatre, bool outages)
{
	struct world *world = theatre->world;
	nanoseconds since = world->long_delays.until;

	if (tracking_losses(world) != theatre->health.losses ||
	    (!outages && is_incomplete(theatre)))
		return INT64_MAX;
	for (unsigned i = 0; i < faults_count(world); i++) {
		nanoseconds until = hinders_until(theatre, i);

		if (until == INT64_MAX && outages &&
		    fault_has(faults_fault(world, i)->kind, FAULT_IS_OUTAGE))
			until = faults_state(world, i)->began;
		since = until > since ? until : since;
	}
	return since > theatre->health.changed ? since : theatre->health.changed;
}

/* Returns whether the fault changes no data, member or clock, so that the cluster gets over it. */
static bool is_transient(const struct fault *fault)
{
	const enum fault_needs needs = fault_kinds[fault->kind].needs;

	return fault->kind == FAULT_DUPLICATE || fault->kind == FAULT_CLOCK_DRIFT ||
	       (needs >= NEEDS_CUT && needs <= NEEDS_RESTART && fault->kind != FAULT_UPGRADE);
}

bool health_explains_exit(const struct theatre *theatre)
{
	struct world *world = theatre->world;
	const nanoseconds since = greater(
		0, world->now - EXIT_PATIENCES * scenario_patience(theatre->scenario));

	for (unsigned i = 0; i < faults_count(world); i++)
		if (is_transient(faults_fault(world, i)) ? hinders_until(theatre, i) > since
							 : fault_has_fired(faults_state(world, i)))
			return true;
	return theatre->stepped || world->long_delays.until > since;
}

/* Returns whether the fault is a stall that is too short to make any timeout expire. */
static bool is_short_stall(const struct scenario *scenario, const struct fault *fault)
{
	return fault_has(fault->kind, FAULT_ON_THREAD) && fault->lasts &&
	       fault->lasts <= asked_group(scenario)->protocol->shortest_timeout / 2;
}

struct health_period health_last_disturbance(const struct theatre *theatre, nanoseconds time,
					     bool ignores_short_stalls)
{
	struct health_period last = {0};

	for (uint32_t i = 0;
	     i < theatre->health.period_count && period_at(theatre, i)->from <= time; i++)
		last = *period_at(theatre, i);
	for (unsigned i = 0; i < faults_count(theatre->world); i++) {
		nanoseconds began = faults_state(theatre->world, i)->began;
		nanoseconds until = began <= time ? hinders_until(theatre, i) : 0;

		if (until > last.until &&
		    !(ignores_short_stalls &&
		      is_short_stall(theatre->scenario, faults_fault(theatre->world, i))))
			last = (struct health_period){began, until};
	}
	return last;
}

/*
 * Independent failures and repairs: each machine alternates between an up period (`mtbf`) and a
 * down period (`mttr`). This is an alternating renewal process, so a machine is up with probability
 * MTBF / (MTBF + MTTR) for any two distributions. The nemesis's budget does not apply.
 *
 * All failures are queued before the run starts, as scheduled faults are. A scenario that lists
 * them as scheduled faults therefore orders simultaneous events in the same way.
 */
#include "sim/faults/internal.h"

/* The number of periods from which a machine's initial state is sampled. It is even. */
enum { INITIAL_PERIODS = 128 };
/* Longer than any run, and INITIAL_PERIODS of them do not overflow. */
#define PERIOD_MAX (INT64_C(10000) * 3600 * 1000000000)

/* In place of a failure's number: ends the run as soon as it has begun. */
enum { TOO_MANY = UINT16_MAX };

struct planned_failure {
	nanoseconds lasts; /* 0 if the heal ends it. */
	process_id node;
};

const char *const failure_kind_names[] = {[FAILURE_CRASH] = "crash",
					  [FAILURE_PAUSE] = "pause",
					  [FAILURE_ISOLATE] = "isolate",
					  [FAILURE_WIPE] = "wipe",
					  NULL};

struct fault failure_fault(const struct failures *failures)
{
	static const enum fault_number kinds[] = {[FAILURE_CRASH] = FAULT_CRASH,
						  [FAILURE_PAUSE] = FAULT_PAUSE,
						  [FAILURE_ISOLATE] = FAULT_ISOLATE,
						  [FAILURE_WIPE] = FAULT_WIPE};
	struct fault fault = {.kind = kinds[failures->kind], .lasts = 1, .part_count = 1};

	fault.amount = fault_kinds[fault.kind].amount_fallback;
	fault.part[0] = failures->target;
	if (!fault.part[0].count)
		fault.part[0] = (struct target){1, {{TARGET_ALL, 0, 0}}};
	return fault;
}

static bool is_down_period(uint32_t period)
{
	return period % 2;
}

static nanoseconds sample_period(struct world *world, const struct failures *failures,
				 process_id node, uint32_t period)
{
	nanoseconds length = choose_duration(
		&world->choices, draw_address(node, DRAW_PERIOD, 0, period),
		is_down_period(period) ? &failures->down : &failures->up);

	return length < 1 ? 1 : length > PERIOD_MAX ? PERIOD_MAX : length;
}

/*
 * Picks a uniformly random instant in a sequence of periods, which approximates the steady state.
 * Without this, machines with constant periods would all fail together. Returns the rest of the
 * period that contains the instant, and stores whether the machine is down.
 */
static nanoseconds sample_initial_state(struct world *world, const struct failures *failures,
					process_id node, bool *down)
{
	nanoseconds lengths[INITIAL_PERIODS], total = 0;
	uint32_t period = 0;

	for (uint32_t i = 0; i < INITIAL_PERIODS; i++) {
		lengths[i] = sample_period(world, failures, node, i);
		total += lengths[i];
	}
	const struct distribution any = {.kind = UNIFORM, .b = total - 1};
	nanoseconds instant = choose_duration(&world->choices, draw_address(node, DRAW_PHASE, 0, 0),
					      &any);

	while (period + 1 < INITIAL_PERIODS && instant >= lengths[period])
		instant -= lengths[period++];
	*down = is_down_period(period);
	return instant < lengths[period] ? lengths[period] - instant : 1;
}

static void plan_failure(struct world *world, process_id node, nanoseconds at, nanoseconds lasts)
{
	struct faults *faults = world->faults;

	struct planned_failure *planned = pages_make(&world->arena, &faults->failures,
						     faults->failure_count);

	planned->node = node;
	planned->lasts = at + lasts > faults->setup.horizon ? 0 : lasts;
	faults_schedule_failure(world, at, faults->failure_count++);
}

static void plan_machine(struct world *world, const struct failures *failures, process_id node)
{
	const struct faults *faults = world->faults;
	bool down = false;
	nanoseconds length = sample_initial_state(world, failures, node, &down);
	uint32_t period = INITIAL_PERIODS + (down ? 1 : 0);

	for (nanoseconds at = failures->starts; at < faults->setup.horizon;) {
		if (faults->failure_count > FAULTS_OF_A_RUN_MAX)
			return;
		if (is_down_period(period))
			plan_failure(world, node, at, length);
		at += length;
		length = sample_period(world, failures, node, ++period);
	}
}

void failures_begin(struct world *world)
{
	struct faults *faults = world->faults;
	const struct failures *failures = faults->setup.failures;
	uint64_t nodes = 0;

	if (!failures || !failures_enabled(failures))
		return;
	const struct fault fault = failure_fault(failures);

	for (unsigned i = 0; i < fault.part[0].count; i++) {
		const struct target_item *item = &fault.part[0].item[i];

		nodes |= item->kind == TARGET_ALL ? set_everyone(world)
						  : (uint64_t)1 << item->endpoint;
	}
	pages_init(&faults->failures, sizeof(struct planned_failure));
	for (nodes = set_machines(world, nodes); nodes;) {
		process_id node = (process_id)lowest_bit(nodes);

		plan_machine(world, failures, node);
		nodes &= ~world_process(world, node)->machine;
	}
	if (faults->failure_count > FAULTS_OF_A_RUN_MAX)
		faults_schedule_failure(world, 0, TOO_MANY);
}

bool failure_due(struct world *world, unsigned number)
{
	struct faults *faults = world->faults;

	if (number == TOO_MANY)
		world_limit(world, "faults");
	const struct planned_failure *planned = pages_at(&world->arena, &faults->failures, number);
	struct fault fault = failure_fault(faults->setup.failures);

	fault.at = world->now;
	fault.lasts = planned->lasts;
	fault.part[0] = (struct target){1, {{TARGET_ENDPOINT, planned->node, 0}}};
	return faults_fire_now(world, 0, 0, 0, &fault);
}

/*
 * The `buggify` fault, and the scenario key of the same name, which schedules that fault for a
 * random subset of the points. A buggify point is thus recorded, replayed and minimized like any
 * other fault.
 */
#include "sim/faults/internal.h"
#include "sim/world/guard/contract.h"

enum { POINT_NAMES_MAX = GROUPS_MAX * BUGGIFY_POINTS_MAX };
/* A point that hinders progress is sampled at most this high, so that the run still does work. */
enum { HINDERING_PERCENT_MAX = 25 };

/* Sets the point's probability on the node from all active faults. */
static bool update_point(struct world *world, process_id id, const char *name)
{
	unsigned point = buggify_point_named(world_protocol(world, id), name);
	const struct fault_entry *entry;
	probability_t chance = 0;

	if (point == BUGGIFY_POINTS_MAX)
		return false;
	for (unsigned at = 0; (entry = next_active(world, FAULT_BUGGIFY, &at));)
		if (set_has(&entry->hit[0], id) && strcmp(entry->fault->type, name) == 0)
			chance = either(chance, (probability_t)entry->fault->amount);
	world_buggify(world, id, point, chance);
	return true;
}

bool begin_buggify(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	bool any = false;

	for (uint64_t left = hit->processes; left; left &= left - 1)
		any |= update_point(world, (process_id)lowest_bit(left), fault->type);
	return any;
}

void end_buggify(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	begin_buggify(world, fault, hit);
}

bool fault_is_benign_buggify(const struct world *world, const struct fault *fault)
{
	if (fault->kind != FAULT_BUGGIFY)
		return false;
	for (unsigned i = 0; i < world->group_count; i++) {
		const struct protocol *protocol = world->groups[i].protocol;
		unsigned point = buggify_point_named(protocol, fault->type);

		if (point < BUGGIFY_POINTS_MAX && protocol->buggify[point].hinders_progress)
			return false;
	}
	return true;
}

static unsigned point_names(const struct world *world, const char *names[POINT_NAMES_MAX])
{
	unsigned count = 0;

	for (unsigned i = 0; i < world->group_count; i++)
		count = buggify_names_add(world->groups[i].protocol, names, count);
	return count;
}

const char *buggify_random_point(struct world *world, address_t address)
{
	const char *names[POINT_NAMES_MAX];
	unsigned count = point_names(world, names);

	return count ? names[choose_below(&world->choices, address, count)] : NULL;
}

static int64_t sample_share(struct world *world, const struct fault *fault, unsigned point)
{
	static const int64_t percents[] = {1, 5, 10, 25, 25, 50, 100, 100};
	int64_t percent =
		percents[choose_below(&world->choices, draw_address(0, DRAW_POINT_SHARE, 0, point),
				      sizeof(percents) / sizeof(percents[0]))];

	if (percent > HINDERING_PERCENT_MAX && !fault_is_benign_buggify(world, fault))
		percent = HINDERING_PERCENT_MAX;
	return ((int64_t)PROBABILITY_ONE * percent + 50) / 100;
}

void buggify_begin(struct world *world)
{
	const struct faults *faults = world->faults;
	const char *names[POINT_NAMES_MAX];
	unsigned count = faults->setup.buggify ? point_names(world, names) : 0;

	for (unsigned i = 0; i < count && faults->count < FAULTS_MAX; i++) {
		if (!choose_chance(&world->choices, draw_address(0, DRAW_POINT, 0, i),
				   faults->setup.buggify))
			continue;
		struct fault *fault = world_take(world, sizeof(*fault));

		fault->kind = FAULT_BUGGIFY;
		fault->type = names[i];
		fault->amount = sample_share(world, fault, i);
		fault->part_count = 1;
		fault->part[0] = (struct target){1, {{TARGET_ALL, 0, 0}}};
		faults_add_scheduled(world, fault);
	}
}

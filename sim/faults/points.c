/* Counts the points of a run: see points.h. */
#include "sim/faults/points.h"
#include "sim/faults/internal.h"

struct tally {
	uint32_t count;
	nanoseconds first, last;
};

struct census {
	struct point_count *of_servers; /* POINTS_MAX slots, or NULL without a supervisor. */
	unsigned server_point_count;
	struct tally events[][ACTIVITIES][TRIGGER_TYPES]; /* By group. */
};

void points_begin(struct world *world)
{
	struct faults *faults = world->faults;

	if (!faults->setup.counts_points)
		return;
	faults->census = world_take(world,
				    sizeof(*faults->census) +
					    world->group_count * sizeof(*faults->census->events));
	if (world_traits(world, 0)->own_files)
		faults->census->of_servers = world_take(world,
							POINTS_MAX * sizeof(struct point_count));
}

bool points_are_counted(const struct world *world)
{
	const struct faults *faults = world->faults;

	return faults && faults->census && !faults->healed;
}

void points_add_of_server(struct world *world, const struct point_count *point)
{
	const struct faults *faults = world->faults;
	struct census *census = faults->census;

	if (census && census->of_servers && census->server_point_count < POINTS_MAX)
		census->of_servers[census->server_point_count++] = *point;
}

void points_count(struct world *world, group_id group, enum activity activity, unsigned type)
{
	const struct faults *faults = world->faults;

	assert(type < TRIGGER_TYPES);
	/* The packets, timers and writes of a server's node are those of the supervisor. */
	if (activity != ACTIVITY_RESTART && faults_hit_servers(world))
		return;
	struct tally *tally = &faults->census->events[group][activity][type];

	if (!tally->count++)
		tally->first = world->now;
	tally->last = world->now;
}

/* Adds the tally to the point with that text, or appends the point. Returns the new count. */
static unsigned add_point(struct point_count *points, unsigned count, const char *text,
			  const struct tally *tally)
{
	struct point_count *point = points;

	while (point < points + count && strcmp(point->text, text) != 0)
		point++;
	if (point == points + POINTS_MAX)
		return count;
	if (point == points + count) {
		*point = (struct point_count){.first = tally->first};
		memcpy(point->text, text, strlen(text));
		count++;
	}
	point->count += tally->count;
	point->first = tally->first < point->first ? tally->first : point->first;
	point->last = tally->last > point->last ? tally->last : point->last;
	return count;
}

/* Returns false if the event is no point, or if its text is too long. */
static bool write_event(const struct protocol *protocol, enum activity activity, unsigned type,
			char text[POINT_TEXT_MAX])
{
	enum trigger_kind kind = (enum trigger_kind)(TRIGGER_SENT + (unsigned)activity);
	const char *name = trigger_type_name(protocol, kind, type);

	if (!name && activity != ACTIVITY_RESTART)
		return false;
	return snprintf(text, POINT_TEXT_MAX, "%s%s%s", trigger_names[kind], name ? " " : "",
			name ? name : "") < POINT_TEXT_MAX;
}

unsigned points_of_run(const struct world *world, struct point_count points[POINTS_MAX])
{
	const struct faults *faults = world->faults;
	char text[POINT_TEXT_MAX];
	unsigned count = 0;

	if (!faults || !faults->census)
		return 0;
	for (unsigned group = 0; group < world->group_count; group++)
		for (enum activity activity = 0; activity < ACTIVITIES; activity++)
			for (unsigned type = 0; type < TRIGGER_TYPES; type++) {
				const struct tally *tally =
					&faults->census->events[group][activity][type];

				if (tally->count && write_event(world->groups[group].protocol,
								activity, type, text))
					count = add_point(points, count, text, tally);
			}
	for (unsigned i = 0; i < faults->census->server_point_count && count < POINTS_MAX; i++)
		points[count++] = faults->census->of_servers[i];
	return count;
}

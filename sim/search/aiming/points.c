/* The points of a search, and the results of runs that add to them. See aiming.h. */
#define XXH_INLINE_ALL
#include <xxhash.h> /* Must come first: it uses names that sim/gnu.h defines as macros. */

#include "sim/search/aiming/internal.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/scenario/reader.h"

size_t aiming_position(const void *array, size_t count, size_t size, uint64_t id)
{
	size_t low = 0;

	while (low < count) {
		size_t middle = low + (count - low) / 2;
		uint64_t key;

		memcpy(&key, (const char *)array + middle * size, sizeof(key));
		if (key < id)
			low = middle + 1;
		else
			count = middle;
	}
	return low;
}

uint64_t aiming_point_id(const struct aiming *aiming, uint64_t run, const char *text)
{
	const struct scenario *frame = aiming->frames[run % aiming->frame_count];
	const char *protocol = frame->groups[frame->workload.group].protocol->name;

	return XXH64(text, strlen(text), XXH64(protocol, strlen(protocol), 0));
}

struct aiming_point *aiming_points(const struct aiming *aiming, size_t *count)
{
	*count = aiming->point_count;
	return aiming->points;
}

struct aiming_point *aiming_find_point(const struct aiming *aiming, uint64_t id)
{
	size_t at = aiming_position(aiming->points, aiming->point_count, sizeof(*aiming->points),
				    id);

	return at < aiming->point_count && aiming->points[at].id == id ? &aiming->points[at] : NULL;
}

struct aiming_point *aiming_add_point(struct aiming *aiming, uint64_t id, const char *text)
{
	struct aiming_point *point = aiming_find_point(aiming, id);

	if (point && strcmp(point->text, text) != 0) { /* A database had a damaged text. */
		free(point->text);
		point->text = memory_checked(strdup(text));
		point->changed = true;
	}
	if (point)
		return point;
	size_t at = aiming_position(aiming->points, aiming->point_count, sizeof(*point), id);

	aiming->points = array_reserve(aiming->points, aiming->point_count, 1, sizeof(*point));
	point = &aiming->points[at];
	memmove(point + 1, point, (aiming->point_count++ - at) * sizeof(*point));
	*point = (struct aiming_point){id, memory_checked(strdup(text)), .changed = true};
	return point;
}

/* A run that has failed contributes nothing. Its descendants would mostly repeat the failure, and a
 * plug-in may have damaged its counters. */
struct aiming_result aiming_result_of(struct theatre *theatre, const struct run_options *options,
				      const struct run_result *run,
				      struct point_count points[POINTS_MAX])
{
	if (run->verdict != HOLDS)
		return (struct aiming_result){0};
	return (struct aiming_result){
		.events = run->events,
		.heal = theatre_scenario(theatre)->heal,
		.timeout = scenario_patience(theatre_scenario(theatre)),
		.hit = theatre_targets_hit(theatre),
		.point_count = options->counts_points
				       ? points_of_run(theatre_world(theatre), points)
				       : 0};
}

static uint16_t fraction(nanoseconds time, nanoseconds whole)
{
	nanoseconds units = time / (whole / UINT16_MAX + 1);

	return units < UINT16_MAX ? (uint16_t)units : UINT16_MAX;
}

static void add_hits(struct aiming *aiming, uint64_t run, unsigned hit)
{
	struct aim aim;

	corpus_choose_aim(aiming, run, &aim);
	for (unsigned i = 0; i < aim.target_count; i++) {
		struct aiming_point *point = aiming_find_point(
			aiming, aiming_point_id(aiming, run, aim.targets[i].point));

		if (point && !point->hit && hit >> i & 1)
			point->hit = point->changed = true;
	}
}

void aiming_add_result(struct aiming *aiming, uint64_t run, const struct aiming_result *result,
		       const struct point_count *points)
{
	struct aiming_visit visits[POINTS_MAX];
	unsigned count = 0;

	assert(result->point_count <= POINTS_MAX);
	if (result->hit)
		add_hits(aiming, run, result->hit);
	if (!aiming_learns_from(aiming, run))
		return;
	for (unsigned i = 0; i < result->point_count; i++) {
		const struct point_count *point = &points[i];

		if (!point->count || point->first < 0 || point->first > point->last)
			continue; /* A plug-in has overwritten the counter. */
		visits[count] = (struct aiming_visit){
			.point = aiming_point_id(aiming, run, point->text),
			.count = point->count < UINT16_MAX ? (uint16_t)point->count : UINT16_MAX,
			.first = fraction(point->first, result->heal),
			.last = fraction(point->last, result->heal),
			.boot = fraction(point->first, result->timeout)};
		aiming_add_point(aiming, visits[count++].point, point->text);
	}
	aiming_add_profile(aiming, run, &(struct aiming_profile){result->events, count, visits});
}

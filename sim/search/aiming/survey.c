/*
 * The survey: the first runs of a server aim at one known point after another. Some aim at
 * its recovery instead, or are tours of its rare file changes. For those, corpus.c chooses the
 * points.
 *
 * A search of a server may have only a few dozen runs, too few to learn which points are rare. A
 * run of the survey has its own configuration, so the search varies as much as one without aims.
 *
 * Invariant: the survey aims at a point at most once during the first boot, and once after it.
 */
#include "sim/search/aiming/internal.h"

#include <string.h>

#include "sim/base/array.h"
#include "sim/sampler/sampler.h"
#include "sim/world/groups/declarations.h"

/* The survey takes the points in this order. */
enum survey_rank {
	RANK_COMMIT, /* The call completes a change of several steps, so the state is intermediate.
		      */
	RANK_DATA,   /* A file is incomplete, or not durable. */
	RANK_OTHER,
};

static enum survey_rank rank_of(const char *point)
{
	static const struct {
		const char *prefix;
		enum survey_rank rank;
	} calls[] = {{"call rename ", RANK_COMMIT}, {"call link ", RANK_COMMIT},
		     {"call unlink ", RANK_COMMIT}, {"call write ", RANK_DATA},
		     {"call fsync ", RANK_DATA},    {"call fdatasync ", RANK_DATA},
		     {"call ftruncate ", RANK_DATA}};

	for (size_t i = 0; i < sizeof(calls) / sizeof(*calls); i++)
		if (!strncmp(point, calls[i].prefix, strlen(calls[i].prefix)))
			return calls[i].rank;
	return RANK_OTHER;
}

bool survey_applies(const struct scenario *frame)
{
	if (!frame->traits.costly_runs || frame->traits.fixed_environment)
		return false;
	return aim_applies(frame) && aim_adds_faults(frame);
}

void survey_add_visit(struct survey_point **array, size_t *count, const struct aiming_visit *visit)
{
	struct survey_point *points = *array;
	const size_t at = aiming_position(points, *count, sizeof(*points), visit->point);

	if (at < *count && points[at].visit.point == visit->point)
		return;
	*array = points = array_reserve(points, *count, 1, sizeof(*points));
	memmove(&points[at + 1], &points[at], ((*count)++ - at) * sizeof(*points));
	points[at] = (struct survey_point){.visit = *visit};
}

bool survey_is_rare_change(const struct aiming *aiming, const struct aiming_profile *profile,
			   const struct aiming_visit *visit)
{
	enum { RARE_VISITS = 24 };
	const char *text = aiming_find_point(aiming, visit->point)->text;

	if (rank_of(text) == RANK_OTHER || visit->last <= UINT16_MAX / 4)
		return false;
	/* The calls of a recovery are also counted as a point of recovery. */
	for (unsigned i = 0; i < profile->count; i++) {
		const struct aiming_visit *twin = &profile->visits[i];
		const char *other = aiming_find_point(aiming, twin->point)->text;

		if (aim_is_recovery(other) && !strcmp(strchr(other, ' '), strchr(text, ' ')))
			return twin->last < visit->last &&
			       visit->count <= twin->count + RARE_VISITS;
	}
	return visit->count <= RARE_VISITS;
}

bool survey_is_commit(const struct aiming *aiming, const struct aiming_visit *visit)
{
	return rank_of(aiming_find_point(aiming, visit->point)->text) == RANK_COMMIT &&
	       visit->last > UINT16_MAX / 4;
}

static bool survives_restart(const struct scenario *frame)
{
	const struct cluster_group *group = &frame->groups[frame->workload.group];

	return declarations_resolve(group->protocol, group->options).survives.survives_restart;
}

static bool occurs_in(enum survey_phase phase, const struct survey_point *entry, const char *point)
{
	if (phase == SURVEY_BOOT)
		return entry->visit.boot < UINT16_MAX && rank_of(point) != RANK_OTHER;
	return entry->visit.last > UINT16_MAX / 4;
}

/* Returns a random point of the best rank that is left, or NULL. */
static struct survey_point *next_point(const struct aiming *aiming, struct corpus *corpus,
				       enum survey_phase phase, struct pcg32 *pcg)
{
	struct survey_point *chosen = NULL;
	uint64_t best = UINT64_MAX;

	for (size_t i = 0; i < corpus->survey_count; i++) {
		struct survey_point *entry = &corpus->survey_points[i];
		const char *point = aiming_find_point(aiming, entry->visit.point)->text;

		if (entry->planned[phase] || !occurs_in(phase, entry, point))
			continue;
		const uint64_t order = (uint64_t)rank_of(point) << 32 | pcg32_next(pcg);

		if (order < best) {
			best = order;
			chosen = entry;
		}
	}
	return chosen;
}

/* Returns false if no point is left. */
static bool plan_run(struct aiming *aiming, uint64_t run, enum survey_phase phase)
{
	struct pcg32 pcg = corpus_random(aiming, run, 0);
	struct survey_point *entry = next_point(aiming, &aiming->corpora[run % aiming->frame_count],
						phase, &pcg);

	if (!entry)
		return false;
	struct aiming_visit visit = entry->visit;

	if (phase == SURVEY_BOOT)
		visit.first = visit.last = visit.boot;
	else if (visit.first < visit.last / 2) /* The nemesis must not wait during the boot. */
		visit.first = visit.last / 2;
	aiming->survey[run] = (struct survey_run){.target = visit, .at_boot = phase == SURVEY_BOOT};
	entry->planned[phase] = true;
	return true;
}

/* Most runs aim at the boot if that makes them brief. The period is a prime, so that all workers
 * and shards get the same mix. */
static void take_turn(struct aiming *aiming, uint64_t run)
{
	enum turn { USUAL, BOOT, LATER, CHEAPER, RECOVERY };
	/* Up to six in seven runs are aimed. */
	static const enum turn turns[] = {USUAL, CHEAPER, BOOT, LATER, BOOT, CHEAPER, RECOVERY};
	const struct scenario *frame = aiming->frames[run % aiming->frame_count];
	const uint64_t nth = run / aiming->frame_count, period = sizeof(turns) / sizeof(*turns);
	const enum turn turn = turns[nth % period];
	struct corpus *corpus = &aiming->corpora[run % aiming->frame_count];

	if (turn == USUAL || !survey_applies(frame))
		return;
	if (turn == RECOVERY && corpus->recovery_count) {
		aiming->survey[run].at_recovery = true;
		return;
	}
	const bool fixes_length = sampler_keeps(frame, &frame->duration) ||
				  sampler_keeps(frame, &frame->heal);
	const bool tries_boot = turn != LATER && (turn != CHEAPER || !fixes_length);

	/* A tour has several stops, so it also replaces a stop at the boot that would not be brief.
	 * The tours of the survey visit each rare change twice, or else each commit once. */
	const size_t stops = corpus->change_count >= TOURED_CHANGES_MIN ? 2 * corpus->change_count
									: corpus->commit_count;

	if ((turn == CHEAPER || (turn == BOOT && fixes_length)) &&
	    corpus->tours * TOUR_STOPS < stops) {
		aiming->survey[run].tour = ++corpus->tours;
		return;
	}
	if (tries_boot && survives_restart(frame) && plan_run(aiming, run, SURVEY_BOOT)) {
		aiming->survey[run].is_brief = !fixes_length;
		return;
	}
	if (turn == LATER || turn == CHEAPER)
		plan_run(aiming, run, SURVEY_LATER);
	/* The seeds with the full wait can all fall on brief runs. While those last, every fourth
	 * of the other runs gets it too. */
	if (turn == LATER && nth / period % 2 && !fixes_length)
		aiming->survey[run].full_wait = aiming->survey[run - aiming->frame_count].at_boot;
}

void survey_plan_round(struct aiming *aiming)
{
	for (uint64_t run = aiming->round.first; run < aiming->round.end && run < SURVEY_RUNS;
	     run++) {
		aiming->survey[run] = (struct survey_run){0};
		take_turn(aiming, run);
	}
}

uint64_t aiming_brief_runs(const struct aiming *aiming, uint64_t end)
{
	uint64_t count = 0;

	for (uint64_t run = 0; run < end && run < SURVEY_RUNS; run++)
		count += aiming->survey[run].is_brief;
	return count;
}

bool aiming_surveys_boot(const struct aiming *aiming)
{
	for (uint64_t run = aiming->round.first; run < aiming->round.end && run < SURVEY_RUNS;
	     run++)
		if (aiming->survey[run].at_boot)
			return true;
	return false;
}

/* Divides a search into rounds, and keeps the profiles of their learning runs. See aiming.h. */
#include "sim/search/aiming/internal.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/scenario/cost.h"

/* The first round has `shortest` runs. About `learning` * sqrt(N) of N runs are learning runs. */
static const struct pace {
	uint64_t shortest, learning;
} fast_pace = {128, 16}, slow_pace = {SLOW_ROUND_RUNS, 6};

static uint64_t square_root(uint64_t value)
{
	return value ? fixed_exp2(fixed_log2(value) / 2) : 0;
}

/* A survey divides the first round. It starts after one run of each frame. If that run fails, a
 * few more provide the points. Further rounds would keep parallel workers waiting. */
static uint64_t early_round_end(const struct aiming *aiming, uint64_t first)
{
	enum { SECOND_ROUND_END = 8 };

	if (first == 0 && aiming->frame_count < SLOW_ROUND_RUNS)
		return aiming->frame_count;
	return first < SECOND_ROUND_END ? SECOND_ROUND_END : SLOW_ROUND_RUNS;
}

static struct aiming_round round_from(const struct aiming *aiming, uint64_t first)
{
	const struct pace *pace = aiming->slow ? &slow_pace : &fast_pace;

	if (!aiming->enabled || first >= UINT64_MAX / 2)
		return (struct aiming_round){first, first, UINT64_MAX};
	if (aiming->surveys && first < SLOW_ROUND_RUNS) {
		const uint64_t end = early_round_end(aiming, first);

		return (struct aiming_round){first, end, end};
	}
	uint64_t length = first / 2 > pace->shortest ? first / 2 : pace->shortest;
	uint64_t learning = pace->learning * (square_root(first + length) - square_root(first));

	if (learning < aiming->frame_count)
		learning = aiming->frame_count;
	return (struct aiming_round){first, first + (learning < length ? learning : length),
				     first + length};
}

struct aiming_round aiming_round_of(const struct aiming *aiming, uint64_t run)
{
	struct aiming_round round = run < aiming->round.first ? round_from(aiming, 0)
							      : aiming->round;

	while (run >= round.end && round.end != UINT64_MAX)
		round = round_from(aiming, round.end);
	return round;
}

static void enter_round(struct aiming *aiming, uint64_t first, size_t offset)
{
	aiming->round = round_from(aiming, first);
	aiming->round_offset = offset;
	while (aiming->learning_count < offset + (aiming->round.learning_end - first)) {
		aiming->learning = array_reserve(aiming->learning, aiming->learning_count, 1,
						 sizeof(*aiming->learning));
		aiming->learning[aiming->learning_count++] = (struct learning_run){0};
	}
	survey_plan_round(aiming);
}

static void empty_corpora(struct aiming *aiming)
{
	for (unsigned i = 0; i < aiming->frame_count; i++) {
		free(aiming->corpora[i].entries);
		free(aiming->corpora[i].survey_points);
		free(aiming->corpora[i].recoveries);
		free(aiming->corpora[i].changes);
		free(aiming->corpora[i].commits);
		aiming->corpora[i] = (struct corpus){0};
	}
}

struct aiming *aiming_new(struct scenario *const *frames, unsigned frame_count, uint64_t seed)
{
	struct aiming *aiming = array_new(1, sizeof(*aiming));

	assert(frame_count > 0);
	aiming->frames = frames;
	aiming->frame_count = frame_count;
	aiming->seed = seed;
	aiming->corpora = array_new(frame_count, sizeof(*aiming->corpora));
	for (unsigned i = 0; i < frame_count; i++) {
		aiming->enabled |= aim_applies(frames[i]);
		aiming->slow |= cluster_cost_of(frames[i]).slow;
		aiming->surveys |= survey_applies(frames[i]);
	}
	enter_round(aiming, 0, 0);
	return aiming;
}

void aiming_free(struct aiming *aiming)
{
	if (!aiming)
		return;
	for (size_t i = 0; i < aiming->point_count; i++)
		free(aiming->points[i].text);
	for (size_t i = 0; i < aiming->learning_count; i++)
		free(aiming->learning[i].profile.visits);
	empty_corpora(aiming);
	free(aiming->corpora);
	free(aiming->learning);
	free(aiming->points);
	free(aiming);
}

static size_t index_of(const struct aiming *aiming, uint64_t run)
{
	assert(run >= aiming->round.first && run < aiming->round.learning_end);
	return aiming->round_offset + (size_t)(run - aiming->round.first);
}

/* The aims come from the corpus of the earlier rounds, so all are chosen before it changes. */
static void finish_round(struct aiming *aiming)
{
	const struct aiming_round round = aiming->round;

	for (uint64_t run = round.first; run < round.learning_end; run++)
		corpus_choose_aim(aiming, run, &aiming->learning[index_of(aiming, run)].aim);
	for (uint64_t run = round.first; run < round.learning_end; run++)
		corpus_add(aiming, run, index_of(aiming, run));
	enter_round(aiming, round.end, aiming->round_offset + (round.learning_end - round.first));
}

uint64_t aiming_prepare(struct aiming *aiming, uint64_t run)
{
	if (run < aiming->round.first) {
		empty_corpora(aiming);
		enter_round(aiming, 0, 0);
	}
	for (; run >= aiming->round.end; finish_round(aiming))
		for (uint64_t i = aiming->round.first; i < aiming->round.learning_end; i++)
			if (!aiming_profile_of(aiming, i))
				return i;
	return run;
}

const struct scenario *aiming_frame(struct aiming *aiming, uint64_t run)
{
	const struct scenario *frame = aiming->frames[run % aiming->frame_count];

	if (!corpus_choose_aim(aiming, run, &aiming->aim))
		return frame;
	aiming->frame = *frame;
	aiming->frame.aim = &aiming->aim;
	return &aiming->frame;
}

bool aiming_learns_from(const struct aiming *aiming, uint64_t run)
{
	assert(run >= aiming->round.first && run < aiming->round.end);
	return run < aiming->round.learning_end;
}

const struct aiming_profile *aiming_profile_of(const struct aiming *aiming, uint64_t run)
{
	const struct learning_run *learning = &aiming->learning[index_of(aiming, run)];

	return learning->recorded ? &learning->profile : NULL;
}

void aiming_add_profile(struct aiming *aiming, uint64_t run, const struct aiming_profile *profile)
{
	struct learning_run *learning = &aiming->learning[index_of(aiming, run)];
	struct aiming_profile *copy = &learning->profile;

	if (learning->recorded)
		return;
	for (unsigned i = 0; i < profile->count; i++) {
		const struct aiming_visit *visit = &profile->visits[i];
		const struct aiming_point *point = aiming_find_point(aiming, visit->point);

		if (!point || point->id != aiming_point_id(aiming, run, point->text) ||
		    !visit->count || visit->first > visit->last)
			return;
	}
	learning->recorded = true;
	*copy = (struct aiming_profile){profile->events, profile->count,
					array_new(profile->count, sizeof(*copy->visits))};
	for (unsigned i = 0; i < profile->count; i++)
		copy->visits[i] = profile->visits[i];
}

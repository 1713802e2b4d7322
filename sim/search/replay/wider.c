/* See wider.h. */
#include "sim/search/replay/wider.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/regression/nearby.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/regression/source.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/frames.h"
#include "sim/search/shrink/shrink.h"

/* The distance between the seeds of two stages. No range of nearby runs is this long. */
#define STAGE_SEEDS UINT64_C(1000000000000)

uint64_t wider_seed(const struct scenario *finding, enum wider_stage stage, uint32_t nth)
{
	return nearby_seed(finding, stage * STAGE_SEEDS + nth);
}

static struct node *tree_of(const char *text)
{
	return text ? tree_read(text, strlen(text), &(struct complaints){0}) : NULL;
}

/* Reads `root` with the finding's system, and frees it. `root` may be NULL. */
static struct scenario *with_system(const struct scenario *finding, struct node *root,
				    const struct setting_list *set, enum wider_stage stage)
{
	if (!root)
		return NULL;
	char *text = scenario_emit(finding);
	struct node *system = tree_of(text);
	struct complaints complaints = {0};

	/* A setting may refer to a part that only the minimized scenario has. */
	settings_apply(root, set->settings, set->count, &(struct complaints){0});
	source_copy_system(root, system, SOURCE_REPLACE);
	/* The search may have chosen the app. */
	if (finding->group_count == 1 && !finding->traits.native_clients &&
	    !finding->traits.implies_app)
		tree_path_default(root, "cluster.app", asked_group(finding)->app->name);
	tree_put(root, "bugs", NULL);
	tree_put(root, "regression", NULL);
	tree_path_default(root, "regression.finding", finding->regression.finding);
	struct scenario *result = (stage == WIDER_FRESH ? frame_from_tree : scenario_from_tree)(
		finding->path, root, &complaints);

	tree_free(system);
	tree_free(root);
	free(text);
	return result;
}

static bool has_same_groups(const struct scenario *a, const struct scenario *b)
{
	bool same = a->group_count == b->group_count && asked_group(a)->app == asked_group(b)->app;

	for (unsigned i = 0; same && i < a->group_count; i++)
		same = a->groups[i].protocol == b->groups[i].protocol;
	return same;
}

static void replace_text(char **text, const char *with)
{
	free(*text);
	*text = with ? copy_text(with) : NULL;
}

/* For a search without a file: the protocol's frame with the finding's groups, or else its first.
 */
static struct scenario *protocol_frame(const struct scenario *finding, const struct node *recorded,
				       const struct setting_list *set)
{
	const struct setting_list list = source_settings(recorded);
	struct scenario *frames[FRAMES_MAX], *searched = NULL, *result = NULL;
	int count = frames_add(asked_group(finding)->protocol->name, frames, 0);

	while (count-- > 0) {
		if (!searched && (count == 0 || has_same_groups(frames[count], finding))) {
			replace_text(&frames[count]->directory, finding->directory);
			replace_text(&frames[count]->regression.finding,
				     finding->regression.finding);
			searched = frame_with_settings(frames[count], &list,
						       &(struct complaints){0});
		}
		scenario_free(frames[count]);
	}
	if (searched)
		result = frame_with_settings(searched, set, &(struct complaints){0});
	scenario_free(searched);
	return result;
}

struct scenario *wider_origin(const struct scenario *finding, enum wider_stage stage,
			      const struct setting_list *set)
{
	const struct regression_origin *origin = &finding->regression.origin;
	struct scenario *frame;

	assert(stage == WIDER_ORIGINAL || stage == WIDER_FRESH);
	if (stage == WIDER_FRESH && !origin->from_protocol && !origin->source[0])
		return NULL;
	struct node *recorded = tree_of(origin->set);
	char *path = path_join(finding->directory, origin->source);

	if (stage == WIDER_ORIGINAL)
		frame = with_system(finding, tree_of(origin->original), set, stage);
	else if (origin->from_protocol)
		frame = protocol_frame(finding, recorded, set);
	else
		frame = with_system(finding, source_read(path, recorded, &(struct complaints){0}),
				    set, stage);
	free(path);
	tree_free(recorded);
	if (frame) {
		frame->stop_on = finding->stop_on;
		replace_text(&frame->known_crashes, finding->known_crashes);
	}
	return frame;
}

struct scenario *wider_frame(const struct scenario *finding, enum wider_stage stage,
			     const struct setting_list *set)
{
	if (!finding->regression.origin.wider_budget || !finding->regression.nearby_runs ||
	    scenario_buggy(finding) || scenario_hunts(finding))
		return NULL;
	return wider_origin(finding, stage, set);
}

struct scenario *wider_scenario(const struct scenario *finding, uint64_t seed,
				const struct setting_list *set)
{
	const uint64_t stage = ((seed - finding->first_seed) & INT64_MAX) / STAGE_SEEDS;
	struct scenario *frame = stage && stage < WIDER_STAGES
					 ? wider_frame(finding, (enum wider_stage)stage, set)
					 : NULL;

	if (!frame)
		return NULL;
	char *text = world_text(frame, seed);
	struct scenario *run = scenario_parse(finding->path, text, strlen(text),
					      &(struct complaints){0});

	if (run) {
		replace_text(&run->name, finding->name);
		run->plots = finding->plots;
		expect_finding(run, (enum judge)regression_checker(&finding->regression));
		scenario_rehash(run);
	}
	scenario_free(frame);
	free(text);
	return run;
}

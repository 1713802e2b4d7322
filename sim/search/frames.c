/* Frames from scenario files and --set options. stacks.c makes the frames of a protocol. */
#include "sim/search/frames.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/results/io/file_kind.h"
#include "sim/run/written.h"
#include "sim/sampler/aim.h"
#include "sim/sampler/sampler.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/fit/fit.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/regression/source.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/completion.h"

/* The last group that has a bug enabled. It may be layered on others. */
static const struct cluster_group *buggy_group(const struct scenario *scenario)
{
	const struct cluster_group *found = NULL;

	for (unsigned i = 0; i < scenario->group_count * BUG_WORDS; i++)
		if (scenario->groups[i / BUG_WORDS].bugs[i % BUG_WORDS])
			found = &scenario->groups[i / BUG_WORDS];
	return found;
}

unsigned frames_for_bugs(const struct scenario *scenario, struct scenario *frames[FRAMES_MAX])
{
	const struct cluster_group *buggy = buggy_group(scenario);
	int count = buggy ? frames_add(buggy->protocol->name, frames, 0) : 0;

	for (int f = 0; f < count; f++) {
		for (unsigned i = 0; i < frames[f]->group_count; i++)
			if (frames[f]->groups[i].protocol == buggy->protocol)
				memcpy(frames[f]->groups[i].bugs, buggy->bugs, sizeof(buggy->bugs));
		free(frames[f]->path);
		frames[f]->path = copy_text(scenario->path);
	}
	return count > 0 ? (unsigned)count : 0;
}

static bool is_fit_level(const struct node *value)
{
	for (unsigned level = 0; value && value->kind == NODE_TEXT && fit_level_names[level];
	     level++)
		if (strcmp(value->text, fit_level_names[level]) == 0)
			return true;
	return false;
}

/* Calls completion_read() without `run.fit`, because a search samples the values that the key would
 * choose. An invalid level stays, so that the reader refuses it. */
static struct scenario *read_without_fit(const char *path, struct node *root, struct node *fixed,
					 const struct scenario *inherited,
					 struct complaints *complaints)
{
	const struct node *stated = tree_path_find(root, "run.fit");
	struct node *fit = is_fit_level(stated) ? tree_copy(stated, NULL) : NULL;

	if (fit) {
		tree_put(tree_find(root, "run"), "fit", NULL);
		tree_put(tree_find(fixed, "run"), "fit", NULL);
	}
	struct scenario *frame = completion_read(path, root, fixed, inherited, complaints);

	if (fit && strcmp(fit->text, fit_level_names[FIT_NONE]) != 0)
		ignored_warn_of(&(struct reading){.scenario = frame, .complaints = complaints}, fit,
				"run.fit", "a search chooses its own timeouts");
	tree_free(fit);
	return frame;
}

struct scenario *frame_from_tree(const char *path, const struct node *tree,
				 struct complaints *complaints)
{
	struct node *root = tree_copy(tree, NULL), *fixed = tree_copy(tree, NULL);

	/* The sampler replaces this value. */
	if (root->kind == NODE_MAP && tree_find(root, "maelstrom"))
		tree_path_default(root, "cluster.nodes", "5");
	struct scenario *frame = read_without_fit(path, root, fixed, NULL, complaints);

	if (frame)
		sampler_attach(frame, fixed, NULL, false);
	tree_free(fixed);
	tree_free(root);
	return frame;
}

struct scenario *frame_read(const char *path, const struct setting_list *list,
			    struct complaints *complaints)
{
	struct node *root = scenario_read_tree(path, complaints);
	unsigned syntax_errors = complaints->count;
	struct scenario *frame = NULL;

	source_follow(root, path, list, complaints);
	if (root)
		settings_apply(root, list->settings, list->count, complaints);
	if (root && complaints->count == syntax_errors)
		frame = frame_from_tree(path, root, complaints);
	setting_name_origins(list, complaints);
	tree_free(root);
	return frame;
}

/* Returns the tree of the frame's file if that leaves the app open, and otherwise NULL. */
static struct node *tree_without_app(const struct scenario *frame, const struct setting_list *list)
{
	struct complaints ignored = {0};

	if (frame->group_count > 1 || frame->traits.native_clients || frame->traits.implies_app ||
	    file_is_stream(frame->path))
		return NULL;
	struct node *root = scenario_read_tree(frame->path, &ignored);

	if (root)
		settings_apply(root, list->settings, list->count, &ignored);
	if (root && !tree_path_find(root, "cluster.app") &&
	    !tree_path_find(root, "draw.cluster.app"))
		return root;
	tree_free(root);
	return NULL;
}

unsigned frames_add_other_apps(const struct scenario *frame, const struct setting_list *list,
			       struct scenario *frames[FRAMES_MAX], unsigned count)
{
	const struct cluster_group *group = asked_group(frame);
	struct node *root = tree_without_app(frame, list);
	const struct app *app;

	for (unsigned i = 0; root && count < FRAMES_MAX && (app = defaults_preferred_app(i)); i++) {
		if (app == group->app || !defaults_app_fits(group->protocol, app))
			continue;
		struct node *copy = tree_copy(root, NULL);
		char *name = text_printf("%.*s-%.20s", text_prefix(frame->name, 40), frame->name,
					 app->name);

		tree_put(copy, "name", &(struct node){NODE_TEXT, .text = name});
		tree_path_default(copy, "cluster.app", app->name);
		frames[count] = frame_from_tree(frame->path, copy, &(struct complaints){0});
		count += frames[count] != NULL;
		tree_free(copy);
		free(name);
	}
	tree_free(root);
	return count;
}

/* Returns true if the settings give the only group another protocol or app. */
static bool selects_other(const struct setting_list *list, const struct cluster_group *group)
{
	const struct node *protocol = setting_list_find(list, "cluster.protocol");
	const struct node *app = setting_list_find(list, "cluster.app");

	if (protocol && protocol->text &&
	    spelling_find_protocol(protocol->text) != group->protocol &&
	    strcmp(protocol->text, group->protocol->name) != 0)
		return true;
	return app && app->text && spelling_find_name(app->text, &group->app->name, 1) != 0;
}

/* Returns a tree with the keys that the settings name. Its groups have only their names. */
static struct node *keys_of_settings(const struct scenario *frame, const struct setting_list *list)
{
	struct complaints ignored = {0};
	struct text text = {0};

	text_add(&text, "cluster: [");
	for (unsigned i = 0; i < frame->group_count; i++)
		text_add(&text, "%s{group: %s}", i ? ", " : "", frame->groups[i].name);
	text_add(&text, "]");
	struct node *keys = tree_read(text.bytes, text.size, &ignored);

	for (unsigned i = 0; i < list->count; i++) {
		struct node *value = tree_path_make(keys, list->settings[i], &ignored);

		if (value)
			tree_assign(value, list->settings[i]->value);
	}
	free(text.bytes);
	return keys;
}

struct scenario *frame_with_settings(const struct scenario *frame, const struct setting_list *list,
				     struct complaints *complaints)
{
	const struct cluster_group *group = &frame->groups[frame->workload.group];
	struct scenario *result = NULL;

	if (selects_other(list, group))
		return NULL;
	char *text = scenario_emit(frame);
	struct node *root = tree_read(text, strlen(text), complaints);
	struct node *fixed = keys_of_settings(frame, list);

	settings_apply(root, list->settings, list->count, complaints);
	if (!complaints->count)
		result = read_without_fit(frame->path, root, fixed, frame, complaints);
	if (result)
		sampler_attach(result, fixed, frame->sampling, true);
	setting_name_origins(list, complaints);
	tree_free(fixed);
	tree_free(root);
	free(text);
	return result;
}

char *world_text(const struct scenario *frame, uint64_t seed)
{
	struct scenario *drawn = scenario_drawn(
		frame, &(struct choices){.seed = aim_stage_seed(frame, seed, STAGE_OUTLINE)});
	const struct scenario *base = drawn ? drawn : frame;
	struct sample *sample = sample_new(frame, base, seed);
	struct scenario scenario = sample ? *sample_scenario(sample) : *base;

	scenario_keep_seed(&scenario, aim_run_seed(frame, seed));
	char *text = scenario_emit(&scenario);

	sample_free(sample);
	scenario_free(drawn);
	return text;
}

/* See explore_target.h. The frames of `ordeal fuzz` tell which apps a protocol can run. */
#include "sim/cli/commands/explore_target.h"

#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/shipped.h"
#include "sim/external/external.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/frames.h"
#include "sim/search/plain.h"

/* Prefers one group, and then the app `register`. */
static unsigned rank_of(const struct scenario *frame)
{
	return 2U * (frame->group_count == 1) + !strcmp(asked_group(frame)->app->name, "register");
}

/* Returns NULL after printing an error. */
static const struct scenario *best_frame(struct scenario *const *frames, int count,
					 const char *name)
{
	const struct scenario *best = count > 0 ? frames[0] : NULL;
	const char *names[REGISTRY_MAX];
	size_t known = 0;

	for (int i = 0; i < count; i++) {
		if (!name && asked_group(frames[i])->protocol != asked_group(best)->protocol) {
			complain_of(
				"the plug-ins have several protocols; select one with --protocol");
			return NULL;
		}
		if (rank_of(frames[i]) > rank_of(best))
			best = frames[i];
	}
	for (; protocols[known]; known++)
		names[known] = protocols[known]->name;
	if (!count)
		complain_unknown("protocol", name ? name : "", names, known);
	return best;
}

static bool changes(const struct setting_list *settings, const char *section)
{
	for (unsigned i = 0; i < settings->count; i++)
		if (setting_is_within(settings->settings[i]->text, section))
			return true;
	return false;
}

/* Each kind of operation multiplies the states, so the default is one read and one blind write. */
static void write_cluster(const struct cluster_group *group, const struct setting_list *settings,
			  struct text *text)
{
	const struct protocol *protocol = group->protocol;
	char *mix = plain_mix(group->app, PLAIN_MIX_EQUAL);

	text_add(text, "scenario: 1\nname: explore\ncluster: {protocol: ");
	tree_write_text(protocol->name, text);
	text_add(text, ", app: ");
	tree_write_text(group->app->name, text);
	text_add(text, "}\n");
	if (mix && !changes(settings, "cluster.app") && !changes(settings, "workload.mix"))
		text_add(text, "workload: {mix: %s}\n", mix);
	free(mix);
}

/* Reads a scenario from a tree and the settings. Exploration ignores `run.duration`. */
static struct scenario *read_target_tree(const char *path, struct node *root,
					 const struct setting_list *settings,
					 struct complaints *complaints, struct text *ignored)
{
	unsigned syntax_errors = complaints->count;
	struct scenario *scenario = NULL;
	bool has_fit = false;

	if (root)
		settings_apply(root, settings->settings, settings->count, complaints);
	if (root && root->kind == NODE_MAP && complaints->count == syntax_errors) {
		if (tree_key(root, "sweep"))
			text_add(ignored, "sweep");
		if (tree_path_find(root, "run.duration"))
			text_add(ignored, "%srun.duration", ignored->size ? ", " : "");
		has_fit = tree_path_find(root, "run.fit") != NULL;
	}
	if (complaints->count == syntax_errors)
		scenario = scenario_for_search(path, root, complaints);
	setting_name_origins(settings, complaints);
	/* Of the values that `run.fit` chooses, exploration uses only the scaled options. */
	if (scenario && has_fit && !scenario->groups[0].has_scaled_timeouts)
		text_add(ignored, "%srun.fit", ignored->size ? ", " : "");
	if (scenario)
		ignored_by_exploration(scenario, complaints, ignored);
	return scenario;
}

struct scenario *explore_file(const char *argument, const struct setting_list *settings,
			      struct text *ignored)
{
	char *path = shipped_resolve_scenario(argument);
	struct complaints complaints = {0};

	if (!path)
		return NULL;
	struct node *root = scenario_read_tree(path, &complaints);
	struct scenario *scenario = read_target_tree(path, root, settings, &complaints, ignored);

	if (!scenario)
		scenario_print_errors(path, &complaints, settings);
	tree_free(root);
	free(path);
	return scenario;
}

static struct scenario *target_of(const struct scenario *frame, const struct setting_list *settings,
				  struct text *ignored)
{
	const char *name = asked_group(frame)->protocol->name;
	struct complaints complaints = {0};
	struct text text = {0};

	if (frame->group_count > 1) {
		complain_of(
			"cannot explore %s: it needs several groups, and exploration supports one",
			name);
		return NULL;
	}
	write_cluster(asked_group(frame), settings, &text);
	struct node *root = tree_read(text.bytes, text.size, &complaints);
	struct scenario *scenario = read_target_tree(name, root, settings, &complaints, ignored);

	for (unsigned i = 0; i < complaints.count; i++)
		complaints.list[i].line = 0; /* The user cannot see the generated text. */
	complaints.odd_count = 0;
	if (!scenario)
		scenario_print_errors(name, &complaints, NULL);
	tree_free(root);
	free(text.bytes);
	return scenario;
}

struct scenario *explore_target(const char *protocol, const struct setting_list *settings,
				struct text *ignored)
{
	struct scenario *frames[FRAMES_MAX];

	if (!protocol && !external_user_code_loaded()) {
		complain_of("explore takes a scenario, --protocol or --plugin; see: ordeal help "
			    "explore");
		return NULL;
	}
	int count = frames_add(protocol, frames, 0);
	const struct scenario *frame = best_frame(frames, count, protocol);
	struct scenario *scenario = frame ? target_of(frame, settings, ignored) : NULL;

	while (count > 0)
		scenario_free(frames[--count]);
	return scenario;
}

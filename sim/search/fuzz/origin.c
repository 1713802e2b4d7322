/* See origin.h. */
#include "sim/search/fuzz/origin.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/results/io/file_kind.h"
#include "sim/scenario/regression/source.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/shrink/trial.h"

enum { MAPPING_BYTES_MAX = 1 << 15 };

/* Slow systems need more than the usual budget to get a useful number of runs. */
static uint32_t wider_budget(uint64_t run_work)
{
	enum { RUNS = 20, USUAL = 1200, MOST = 30000 };
	const uint64_t budget = run_work / TRIAL_UNIT_WORK * RUNS;

	return budget < USUAL ? USUAL : budget < MOST ? (uint32_t)budget : MOST;
}

/* Returns the path of `file` from `directory` (NULL: the working directory). Returns NULL for a
 * pipe or for the scenario of a result folder, which the user does not maintain. */
static char *relative_source(const char *file, const char *directory)
{
	char *real = file_is_stream(file) ? NULL : realpath(file, NULL);
	char *base = realpath(directory ? directory : ".", NULL);
	char *folder = path_folder_of(file), *verdict = path_join(folder, "verdict.json");
	char *result = NULL;

	if (real && base && access(verdict, F_OK) != 0)
		result = file[0] != '/' || directory || path_below(base, real)
				 ? path_relative(base, real)
				 : copy_text(real);
	free(verdict);
	free(folder);
	free(base);
	free(real);
	return result;
}

/* Returns the value of `regression.set`, or NULL. It adds the command's settings to `inherited`. */
static char *settings_text(const struct origin *origin, const char *inherited)
{
	const char *start = inherited ? inherited : "{}";
	struct node *map = tree_read(start, strlen(start), &(struct complaints){0});
	struct text text = {0};

	for (unsigned i = 0; origin->set && i < origin->set->count; i++)
		tree_put(map, origin->set->settings[i]->text, origin->set->settings[i]->value);
	/* --exec and --plugin have replaced the programs of the source. */
	const struct node none = {NODE_TEXT, .text = (char[]){"null"}};
	char *exec = text_printf("cluster.%u.exec", origin->scenario->group_count);

	if (origin->is_file && external_selected())
		tree_put(map, exec, &none);
	if (origin->is_file && plugin_path(0) && !plugin_is_named(0))
		tree_put(map, "plugins", &none);
	if (map->count)
		tree_write(map, &text);
	free(exec);
	tree_free(map);
	return text.bytes;
}

/* Returns the value of `regression.original`, without the keys that the finding `text` supplies. */
static char *original_text(const char *original, const char *text)
{
	struct complaints ignored = {0};
	struct node *root = tree_read(original, strlen(original), &ignored);
	struct node *finding = tree_read(text, strlen(text), &ignored);
	struct text flow = {0};

	if (root) {
		source_copy_system(root, finding, SOURCE_REMOVE);
		tree_put(root, "shows", NULL);
		tree_put(root, "expect", NULL);
		tree_put(root, "plots", NULL);
		tree_write(root, &flow);
	}
	tree_free(finding);
	tree_free(root);
	if (flow.size <= MAPPING_BYTES_MAX)
		return flow.bytes;
	free(flow.bytes);
	return NULL;
}

char *origin_record(const char *text, const char *finding_id, const struct origin *origin)
{
	const struct scenario *from = origin->scenario;
	const bool inherits = regression_is_finding(&from->regression);
	struct complaints complaints;
	struct scenario *parsed = scenario_parse("finding", text, strlen(text), &complaints);

	if (!parsed)
		return copy_text(text);
	struct scenario saved = *parsed;
	struct regression *regression = &saved.regression;
	char *source = origin->is_file ? relative_source(from->path, from->directory) : NULL;
	char *set = settings_text(origin, from->regression.origin.set), *id = copy_text(finding_id);
	char *original = origin->original ? original_text(origin->original, text) : NULL;

	regression->finding = id;
	regression->states_options = true;
	regression->origin = from->regression.origin;
	regression->origin.strict |= from->states_strict;
	/* A finding of a planted bug only demonstrates that bug. */
	if (!inherits && from->sampling && regression->nearby_runs && !scenario_buggy(parsed)) {
		regression->origin.from_protocol = !origin->is_file;
		regression->origin.original = original;
		regression->origin.wider_budget = wider_budget(origin->run_work);
	}
	if (regression->origin.wider_budget || external_user_code_loaded()) {
		regression->origin.source = inherits ? regression->origin.source : source;
		regression->origin.set = set;
	}
	char *result = scenario_emit(&saved);

	scenario_free(parsed);
	free(original);
	free(source);
	free(set);
	free(id);
	/* A path may have bytes that YAML cannot hold, and a setting may be nested too deeply. */
	parsed = scenario_parse("finding", result, strlen(result), &complaints);
	if (!parsed) {
		free(result);
		return copy_text(text);
	}
	scenario_free(parsed);
	return result;
}

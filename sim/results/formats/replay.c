/* scenario.yaml: the scenario that repeats a run. */
#include <stdlib.h>

#include "protocols/registry.h"
#include "sim/base/path.h"
#include "sim/plugin/plugin.h"
#include "sim/results/formats/writers.h"
#include "sim/run/written.h"
#include "sim/scenario/directory.h"

/* Returns the path of the only plug-in from the scenario's directory, or NULL. The caller frees it.
 */
static char *only_plugin(const struct scenario *scenario)
{
	char *real = plugin_path(0) && !plugin_path(1) ? realpath(plugin_path(0), NULL) : NULL;
	char *directory = realpath(scenario->directory ? scenario->directory : ".", NULL);
	const char *below = real && directory ? path_below(directory, real) : NULL;
	char *path = real ? path_join(".", below ? below : real) : NULL;

	free(directory);
	free(real);
	return path;
}

/* A plug-in with a built-in name is written as its path. After a rename, that name would select the
 * built-in protocol. A finding follows a rename by itself. */
void replay_write(FILE *file, const struct finished *run)
{
	struct scenario scenario = *run->scenario;
	char *path = regression_is_finding(&scenario.regression) ? NULL : only_plugin(&scenario);

	for (struct cluster_group *group = scenario.groups;
	     path && group < scenario.groups + scenario.group_count; group++)
		if (!group->plugin && registry_has_replaced(group->protocol) &&
		    plugin_defines(0, group->protocol, NULL))
			group->plugin = path;
	char *text = scenario_written(run->world, &scenario, run->record->result.seed);

	scenario_text_save(file, text, NULL);
	free(text);
	free(path);
}

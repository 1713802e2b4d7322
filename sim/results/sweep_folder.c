/* See sweep_folder.h. */
#include "sim/results/sweep_folder.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "sim/base/path.h"
#include "sim/base/text_buffer.h"
#include "sim/results/html/html_report.h"
#include "sim/results/io/manifest.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/sweep/sweep_plots.h"

/* Users also have files with the names scenario.yaml, index.html and runs. */
char *sweep_folder_members(const char *folder, const char *more)
{
	char *scenario = path_join(folder, SWEEP_SCENARIO_FILE);
	char *index = path_join(folder, HTML_INDEX_FILE),
	     *latest = path_join(folder, "runs/latest");
	char *plots = sweep_plots_members(folder);
	struct text pattern = {};
	struct stat link;

	text_add(&pattern, "@(sweep.csv|" SWEEP_AS_RUN_FILE "|%s", plots);
	if (result_folder_has(folder, SWEEP_AS_RUN_FILE) ||
	    file_kind_matches(scenario, FILE_KIND_SWEEP_SCENARIO))
		text_add(&pattern, "|" SWEEP_SCENARIO_FILE);
	if (file_kind_matches(index, FILE_KIND_HTML_REPORT))
		text_add(&pattern, "|" HTML_INDEX_FILE);
	if (lstat(latest, &link) == 0 && S_ISLNK(link.st_mode))
		text_add(&pattern, "|runs");
	if (result_folder_has(folder, SWEEP_WORST_FOLDER "/" MANIFEST_FILE))
		text_add(&pattern, "|" SWEEP_WORST_FOLDER);
	text_add(&pattern, "%s%s)", more ? "|" : "", more ? more : "");
	free(plots);
	free(latest);
	free(index);
	free(scenario);
	return pattern.bytes;
}

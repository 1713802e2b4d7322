/* Reads all seeds of one saved result, for a comparison or a plot of the tail. See compare.h. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/results/plots/compare.h"

static_assert((int)RECORDED_WHY_MAX <= (int)FOLDER_ERROR_MAX, "a reader's error fits in `why`");

/* Reads the totals of a scenario's folder if they belong to the runs in its table. */
static bool read_pooled(const char *path, struct compared *compared, struct pooled_source *source,
			char why[RECORDED_WHY_MAX])
{
	bool present = result_folder_has(path, "pooled.json");

	if (present && !pooled_read(path, source, &compared->pooled, why))
		return false;
	if (!present || !compared_matches(compared, source, &compared->pooled)) {
		compared->pooled = (struct pooled){.runs = 0};
		source->seed_count = 0;
	}
	return true;
}

static uint64_t seed_of_folder(const char *path)
{
	const char *dash = strrchr(path, '-');

	return dash ? strtoull(dash + 1, NULL, 10) : 0;
}

/* Adds a run's folder. Its operations count unless pooled.json covers them already. */
static bool add_run(const char *path, bool tabled, bool pools, struct compared *compared,
		    char why[FOLDER_ERROR_MAX])
{
	struct recorded run;
	struct pooled pooled;
	bool first = !compared->run.ended;

	if (!recorded_read(path, NULL, &run, why))
		return false;
	bool same = first || !strcmp(run.scenario, compared->run.scenario);

	if (!same)
		snprintf(why, FOLDER_ERROR_MAX,
			 "%s contains results of several scenarios; accepted: one scenario per "
			 "path",
			 compared->path);
	if (!tabled)
		compared_add(compared, &run);
	if (pools) {
		pooled_of_recorded(&run, &pooled);
		pooled_add(&compared->pooled, &pooled);
	}
	if (first)
		compared->run = run;
	else
		recorded_free(&run);
	return same;
}

bool compared_read(struct compared *compared, const char *path, const struct result_folders *found,
		   char why[FOLDER_ERROR_MAX])
{
	char table[FOLDER_PATH_MAX];
	struct pooled_source source = {.seed_count = 0};
	bool read = true;

	assert(found->count > 0);
	compared->path = path;
	snprintf(table, sizeof(table), "%s/runs.csv", path);
	if (result_folder_has(path, "runs.csv") &&
	    !(compared_table(compared, table, why) && read_pooled(path, compared, &source, why)))
		return false;
	bool tabled = compared->seeds > 0;

	for (size_t i = 0; read && i < found->count; i++) {
		uint64_t seed = seed_of_folder(found->path[i]);
		bool pools = seed - source.first_seed >= source.seed_count;

		if ((!tabled || compared_seed(compared, seed)) && (pools || !compared->run.ended))
			read = add_run(found->path[i], tabled, pools, compared, why);
	}
	if (read && !compared->run.ended)
		read = add_run(found->path[0], tabled, !compared->pooled.runs, compared, why);
	return read;
}

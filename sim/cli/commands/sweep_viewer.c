/* See sweep_viewer.h. */
#include "sim/cli/commands/sweep_viewer.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/commands/report_viewer.h"
#include "sim/results/io/replacement.h"
#include "sim/search/campaign.h"
#include "sim/search/workers/child.h"

enum { RUNS_PATH_MAX = FOLDER_PATH_MAX + 320 };

struct repeats {
	const struct sweep_job *job;
	char runs[FOLDER_PATH_MAX];
	uint64_t failures[FOLDERS_KEPT_MAX]; /* Run numbers, from 1. */
	unsigned failure_count;
	int status; /* STATUS_UNUSABLE after a file could not be written. */
};

static void note_failure(void *context, const struct sweep_failure *first, uint64_t runs,
			 uint64_t points)
{
	struct repeats *repeats = context;

	(void)runs, (void)points;
	if (repeats->failure_count < FOLDERS_KEPT_MAX && first->outcome != SWEEP_CRASHED &&
	    first->outcome != SWEEP_KILLED)
		repeats->failures[repeats->failure_count++] = first->run;
}

/* Retires the folders that an interrupted sweep has left. Users' files stay. */
static void clear_runs(const char *runs)
{
	DIR *directory = opendir(runs);
	char path[RUNS_PATH_MAX];

	if (!directory)
		return;
	for (const struct dirent *entry; (entry = readdir(directory));) {
		snprintf(path, sizeof(path), "%s/%s", runs, entry->d_name);
		if (!strncmp(entry->d_name, "point-", strlen("point-")))
			replacement_retire_all(path, SCENARIO_MEMBERS);
		else if (entry->d_type == DT_LNK && !strcmp(entry->d_name, "latest"))
			unlink(path);
	}
	closedir(directory);
	rmdir(runs);
}

/* Returns the command that reproduces a run, without its seed. The caller frees it. */
static char *command_of(const struct sweep_job *job, uint64_t point)
{
	struct text_stream stream;

	job->print_command(job->context, text_stream_open(&stream), point, 0);
	char *text = text_stream_close(&stream);

	text[stream.size - strlen(" --seed 0")] = '\0';
	return text;
}

/* A run that passed has a trace, but no page yet. */
static void write_missing_page(struct repeats *repeats, const char *place, uint64_t seed)
{
	char path[RUNS_PATH_MAX], page[RUNS_PATH_MAX + 16];
	struct folder folder;

	snprintf(path, sizeof(path), "%s/%s/seed-%" PRIu64, repeats->runs, place, seed);
	snprintf(page, sizeof(page), "%s/" VIEWER_FILE, path);
	if (access(page, F_OK) != 0 &&
	    !(folder_open(&folder, path) &&
	      viewer_write(&folder, &(struct viewer_options){.trace = NULL})))
		repeats->status = complain_of("%s", folder.error);
}

static void repeat_run(struct repeats *repeats, uint64_t point, uint64_t seed)
{
	const struct fuzz_options *options = repeats->job->options;
	struct complaints complaints;
	char place[32];

	if (repeats->status != STATUS_HELD || was_interrupted() ||
	    (options->ends && wall_ms() >= options->ends))
		return;
	struct scenario *scenario = sweep_scenario(repeats->job->sweep, point, &complaints);

	if (!scenario)
		return;
	struct campaign *campaign = memory_checked(calloc(1, sizeof(*campaign)));
	char *command = command_of(repeats->job, point);

	snprintf(place, sizeof(place), "point-%" PRIu64, point + 1);
	scenario->plots = 0;
	campaign_run(scenario,
		     &(struct campaign_options){.first = seed,
						.last = seed,
						.trace_end = 1, /* Within the size limits. */
						.limits = options->limits,
						.out = repeats->runs,
						.place = place,
						.replay = command,
						.program = "ordeal"},
		     campaign);
	if (campaign->status == STATUS_UNUSABLE)
		repeats->status = STATUS_UNUSABLE;
	else if (campaign->kept)
		write_missing_page(repeats, place, seed);
	free(command);
	free(campaign);
	scenario_free(scenario);
}

int sweep_viewer_write(const struct sweep_job *job, const char *directory, bool all_points)
{
	const struct sweep *sweep = job->sweep;
	uint64_t seeds = sweep->seeds[1] - sweep->seeds[0] + 1;
	struct repeats repeats = {.job = job};

	snprintf(repeats.runs, sizeof(repeats.runs), "%s/runs", directory);
	clear_runs(repeats.runs);
	if (viewer_is_included() &&
	    !database_sweep_failures(job->options->database, note_failure, &repeats))
		return STATUS_UNUSABLE;
	for (unsigned i = 0; i < repeats.failure_count; i++)
		repeat_run(&repeats, (repeats.failures[i] - 1) / seeds,
			   sweep->seeds[0] + (repeats.failures[i] - 1) % seeds);
	for (uint64_t point = 0; all_points && point < sweep->point_count; point++)
		repeat_run(&repeats, point, sweep->seeds[0]);
	return repeats.status;
}

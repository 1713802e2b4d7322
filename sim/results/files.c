/* The files of a run's folder, in one table. */
#include "sim/results/files.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/encoding.h"
#include "sim/external/external.h"
#include "sim/results/formats/writers.h"
#include "sim/results/html/viewer.h"
#include "sim/results/plots/plots.h"
#include "sim/results/report/report.h"
#include "sim/run/maelstrom.h"
#include "sim/world/world.h"

static void write_history(FILE *file, const struct finished *run)
{
	run_history_write(run->world, run->scenario, file);
}

/* The state of processes as the run left them: at its end, or where it was convicted. */
static void write_inspection(FILE *file, const struct finished *run)
{
	const struct workload_setup *workload = &run->scenario->workload;
	const struct text *described = &external_run_diagnostics()->inspection;

	for (unsigned id = 0; id < run->world->process_count; id++) {
		if (!(run->inspect >> id & 1))
			continue;
		bool asked = world_process(run->world, (process_id)id)->group == workload->group;

		world_print_process(run->world, (process_id)id, asked ? workload->keys : 0, file);
		fputc('\n', file);
	}
	if (described->size)
		escape_write(file, described->bytes, (const struct escape[]){{0, NULL}});
}

static const struct {
	const char *name;
	void (*write)(FILE *, const struct finished *);
} files[] = {
	{"verdict.json", verdict_write},          {"history.jsonl", write_history},
	{"metrics.csv", metrics_write},           {"series.csv", series_write},
	{"scenario.yaml", replay_write},          {INSPECT_FILE, write_inspection},
	{"transactions.csv", transactions_write}, {"messages.jsonl", messages_write},
	{"load.csv", load_write},                 {"utilization.csv", utilization_write},
};

/* From what was written, as `ordeal report` draws them; who is convicted has a picture of how it
 * came to that, too. Pictures never change a verdict; only a folder that takes no more bytes
 * counts. */
static bool draw(struct folder *folder, const struct finished *run, char note[PLOTS_NOTE_MAX])
{
	FILE *say = fmemopen(note, PLOTS_NOTE_MAX - 1, "w");
	enum plots_outcome outcome = PLOTS_FAILED;
	bool convicted = run->record->result.check.violated;
	uint32_t plots = (uint32_t)run->scenario->plots | (uint32_t)convicted << PLOT_MESSAGES;
	struct world *world = run->scenario->traits.recorded ? NULL : run->world;
	char why[RECORDED_WHY_MAX];
	struct recorded recorded;

	if (!run->record->result.ended && say) {
		fputs("no plots: the run ended at time 0\n", say);
	} else if (recorded_read(folder->now, world, &recorded, why)) {
		outcome = plots_draw(folder, &recorded, plots, run->column, 0, say);
		recorded_free(&recorded);
	} else if (say) {
		fprintf(say, "plots failed: %s\n", why);
	}
	if (say)
		fclose(say);
	note[strcspn(note, "\n")] = '\0';
	return outcome != PLOTS_UNWRITTEN;
}

/* Some are of few runs. */
static bool is_due(unsigned file, const struct finished *run)
{
	if (files[file].write == write_inspection)
		return run->inspect || external_run_diagnostics()->inspection.size;
	if (files[file].write == load_write || files[file].write == utilization_write)
		return run->world->setup && run->world->setup->load;
	if (files[file].write == messages_write)
		return access(run->trace, F_OK) == 0;
	return files[file].write != transactions_write || run->metrics->blocked >= 0;
}

/* A run that passed gets its page from `ordeal report`. */
static bool write_viewer(struct folder *folder, const struct finished *run)
{
	if (!viewer_is_included() || access(run->trace, F_OK) != 0 ||
	    !strcmp(record_verdict(run->scenario, run->record), "holds"))
		return true;
	return viewer_write(folder, &(struct viewer_options){.trace = NULL});
}

static bool write_all(struct folder *folder, const struct finished *run, char note[PLOTS_NOTE_MAX])
{
	for (unsigned i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		if (!is_due(i, run))
			continue;
		FILE *file = folder_file(folder, files[i].name);

		if (!file)
			return false;
		files[i].write(file, run);
		if (!folder_close(folder, file, files[i].name))
			return false;
	}
	return report_write(folder, run) && write_viewer(folder, run) && (!run->scenario->plots || draw(folder, run, note));
}

bool files_write(struct folder *folder, const struct finished *run, char note[PLOTS_NOTE_MAX])
{
	struct finished labelled = *run;

	labelled.recorded = report_verdict_members(run);
	const bool written = write_all(folder, &labelled, note);

	json_decref(labelled.recorded);
	return written;
}

/* See report_compare.h. */
#include "sim/results/report_compare.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/results/html/html_report.h"
#include "sim/results/io/replacement.h"
#include "sim/results/plots/tail.h"
#include "sim/results/sweep/sweep_metric.h"
#include "sim/results/sweep/sweep_summary.h"
#include "sim/results/sweep_folder.h"

/* The metrics of the default plot, which are those of `ordeal compare`. */
static const char *const plotted_metrics[] = {"availability", "outage", "latency_p50",
					      "latency_p99"};
enum { PLOTTED_METRICS = sizeof(plotted_metrics) / sizeof(plotted_metrics[0]) };

static const char *const own_plots[] = {"compare", "tail", "blocked"};
#define OWN_PLOT_FILES "@(compare|tail|blocked).@(svg|png|pdf|txt|gp|dat)"

/* ---- The folder ------------------------------------------------------------------------------ */

/* A sweep.csv would hide the runs in or below its folder from `ordeal report`. */
static bool contains_runs(const char *directory)
{
	struct result_folders found;
	bool contains = result_folder_has(directory, "runs.csv");

	result_folders_find(directory, NULL, &found);
	for (size_t i = 0; i < found.count; i++)
		contains |= strcmp(found.path[i], directory) != 0 ||
			    result_folder_has(directory, "verdict.json");
	result_folders_free(&found);
	return contains;
}

static bool may_replace_file(struct folder *folder, const char *name, enum file_kind kind)
{
	char *path = text_printf("%s/%s", folder->path, name);
	const bool may = folder_may_replace(folder, path, kind);

	free(path);
	return may;
}

/* Returns false if a file of the user's is in the way. */
static bool may_write_comparison(struct folder *folder)
{
	json_t *saved = sweep_plots_saved(folder->path, folder->error);
	bool may = saved && may_replace_file(folder, "sweep.csv", FILE_KIND_COMPARED_TABLE) &&
		   may_replace_file(folder, "scenario.yaml", FILE_KIND_SWEEP_SCENARIO);

	json_decref(saved);
	for (size_t i = 0; may && i < sizeof(own_plots) / sizeof(own_plots[0]); i++)
		may = plot_may_write(folder, own_plots[i]);
	return may;
}

/* ---- The sweep's files ----------------------------------------------------------------------- */

/* The table, the page and the captions take their notes from the comments of scenario.yaml. */
static void write_comparison_notes(const struct compared *list, unsigned count, FILE *out)
{
	const char *build = list[0].run.build;
	struct text unpooled = {};

	fputs(FILE_SWEEP_SCENARIO_MARKER "\n", out);
	if (compared_share_build(list, count))
		fprintf(out, SWEEP_BUILD_COMMENT "%.*s\n", (int)strspn(build, "0123456789abcdef"),
			build);
	for (const struct compared *of = list; of < list + count; of++) {
		if (!compared_seeds_without_totals(of))
			continue;

		text_add(&unpooled, "%s%s", unpooled.size ? ", " : "", of->name);
	}
	if (unpooled.size)
		fprintf(out,
			SWEEP_NOTE_COMMENT
			"Latencies are medians and availabilities are means over the seeds, so "
			"they can differ from those of `ordeal run`. To pool the operations "
			"instead, run these again: %s.\n",
			unpooled.bytes);
	free(unpooled.bytes);
}

static bool write_comparison_file(struct folder *folder, const char *name,
				  void (*write)(const struct compared *, unsigned, FILE *),
				  const struct compared *list, unsigned count)
{
	FILE *out = folder_file(folder, name);

	if (!out)
		return false;
	write(list, count, out);
	return folder_close(folder, out, name);
}

/* ---- The plots ------------------------------------------------------------------------------- */

static enum plots_outcome draw_default_plot(struct folder *folder, bool column)
{
	struct text spec = {};

	for (unsigned i = 0; i < PLOTTED_METRICS; i++)
		text_add(&spec, "%sbars %s vs result%s", i ? " and " : "", plotted_metrics[i],
			 i ? "" : " name=compare");
	const enum plots_outcome outcome = sweep_plots_draw(
		folder, &(struct sweep_plot_request){.spec = spec.bytes}, 1, column, stdout, false);

	free(spec.bytes);
	return outcome;
}

static enum plots_outcome draw_default_plots(struct folder *folder, const struct compared *list,
					     unsigned count, bool column)
{
	const enum plots_outcome first = draw_default_plot(folder, column);

	if (first >= PLOTS_FAILED)
		return first;
	FILE *log = first == PLOTS_DRAWN ? stdout : NULL; /* A missing gnuplot is reported once. */
	const enum plots_outcome tail = tail_draw_each(folder, list, count, column, log);

	if (tail >= PLOTS_FAILED)
		return tail;
	const enum plots_outcome blocked = blocked_draw(folder, list, count, column, stdout);

	if (first == PLOTS_DRAWN && blocked < PLOTS_FAILED)
		printf("plots: %s/{compare,tail%s}.%s\n", folder->path,
		       blocked == PLOTS_DRAWN ? ",blocked" : "", plot_extension(0));
	return blocked;
}

static int write_comparison(struct folder *folder, const struct compared *list, unsigned count,
			    const struct sweep_plot_request *requests, size_t request_count,
			    bool column)
{
	struct folder index;

	if (!write_comparison_file(folder, "sweep.csv", compared_write_table, list, count) ||
	    !write_comparison_file(folder, "scenario.yaml", write_comparison_notes, list, count))
		return complain_of("%s", folder->error);
	sweep_summary_print(stdout, folder->path, false);
	const enum plots_outcome outcome =
		request_count
			? sweep_plots_draw(folder, requests, request_count, column, stdout, true)
			: draw_default_plots(folder, list, count, column);

	fflush(stdout);
	if (outcome == PLOTS_UNWRITTEN)
		return complain_of("%s", folder->error);
	if (!html_report_write_index(&index, folder->path, NULL, 0))
		return complain_of("%s", index.error);
	return outcome == PLOTS_FAILED ? STATUS_UNUSABLE : STATUS_HELD;
}

int report_compare(struct compared *list, unsigned count, const char *directory,
		   const struct sweep_plot_request *requests, size_t request_count, bool column)
{
	struct folder folder;
	struct text paths = {};

	if (contains_runs(directory))
		return complain_of("%s contains results, so it cannot also hold their comparison; "
				   "choose another folder with --out",
				   directory);
	compared_name_all(list, count);
	if (!folder_open(&folder, directory) || !may_write_comparison(&folder))
		return complain_of("%s", folder.error);
	for (unsigned i = 0; i < count; i++)
		text_add(&paths, "%s\n", list[i].path);
	char *members = sweep_folder_members(directory, OWN_PLOT_FILES);
	struct replacement replacement = {directory, members, "sweep.csv", .command = paths.bytes};
	int status = replacement_begin(&replacement);

	if (status == STATUS_GO_ON) {
		status = write_comparison(&folder, list, count, requests, request_count, column);
		replacement_end(&replacement, (struct seed_range){}, status == STATUS_HELD);
	}
	free(members);
	free(paths.bytes);
	return status;
}

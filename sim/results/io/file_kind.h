/* Recognizes Ordeal's own output, so that no command replaces or deletes a user's file. */
#ifndef SIM_RESULTS_FILE_KIND_H
#define SIM_RESULTS_FILE_KIND_H

enum file_kind {
	FILE_KIND_BASELINE,
	FILE_KIND_RUNS_TABLE,
	FILE_KIND_JUNIT,
	FILE_KIND_TAP,
	FILE_KIND_PLOT_DATA,
	FILE_KIND_PLOT_SCRIPT,
	FILE_KIND_PLOT_CAPTION,
	FILE_KIND_PLOT_SVG,
	FILE_KIND_HTML_REPORT,
	FILE_KIND_SWEEP_TABLE,
	FILE_KIND_SWEEP_SCENARIO,
	FILE_KIND_POOLED,
	FILE_KIND_TOTALS,
	FILE_KIND_COMPARED_TABLE,
	FILE_KIND_VIEWER,
	FILE_KIND_ZOO_CSV,
	FILE_KIND_ZOO_MARKDOWN,
	FILE_KIND_CHECK_REPORT,
	FILE_KIND_CHECK_DIAGRAM,
	FILE_KIND_PLOT_PNG,
	FILE_KIND_PLOT_PDF,
	FILE_KIND_LCOV,
	FILE_KIND_MAELSTROM_SCENARIO,
	FILE_KINDS
};

/* The first line of totals.csv. */
#define FILE_TOTALS_HEADER "seed,fingerprint,series"

/* The first line of the scenario.yaml in a sweep's directory. */
#define FILE_SWEEP_SCENARIO_MARKER "# Written by ordeal sweep, which may replace this file."

/* The first line of a scenario that `ordeal maelstrom` has written. */
#define FILE_MAELSTROM_SCENARIO_MARKER "# Written by ordeal maelstrom, which may replace this file."

/* The creation date in the PDF file of every plot. */
#define FILE_PLOT_PDF_DATE "20000101000000"

/* Returns true if output of this kind may be written to `path`: the file is absent, empty, a
 * stream, or of the same kind. */
bool file_kind_matches(const char *path, enum file_kind kind);
/* Returns a static noun phrase for messages: "a baseline". */
const char *file_kind_name(enum file_kind kind);
/* Returns true for a device, a pipe or an open descriptor such as /dev/stderr. */
bool file_is_stream(const char *path);

#endif

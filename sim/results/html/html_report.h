/* A static HTML page that shows existing plots with their captions. It links to the images by
 * relative paths, and uses no script and no external resource. */
#ifndef SIM_RESULTS_HTML_REPORT_H
#define SIM_RESULTS_HTML_REPORT_H

#include "sim/results/io/folder.h"

/* One section of the page. */
struct html_section {
	char *folder;   /* Owned by the caller. */
	bool is_run;    /* A run's folder; otherwise a sweep's, or see html_report_has_summary(). */
	uint32_t plots; /* Of a run: the set of enum plot to show. */
};

/* A line in the list of findings. `path` is its scenario, which need not exist. */
struct html_finding {
	const char *state, *id, *path, *message;
};

/* Returns true if `folder` has a plot of several results: compare, blocked, survival or tail. */
bool html_report_has_summary(const char *folder);

/* Writes the page to `path` atomically, creating its directory if necessary. Returns false with a
 * message in `file->error` if the write fails or `path` is a file of another kind. */
bool html_report_write(struct folder *file, const char *path, const struct html_section *sections,
		       size_t count, const struct html_finding *findings, size_t finding_count);

/* The name of the page that html_report_write_index() writes. */
#define HTML_INDEX_FILE "index.html"

/* Writes the index of a sweep's folder or of a folder of fuzz findings: the `count` findings with
 * their runs, the sweep's plots, and the runs below the folder. It does nothing if there are none,
 * or if a user's file has that name. Returns false with a message in `file->error` on failure. */
bool html_report_write_index(struct folder *file, const char *directory,
			     const struct html_finding *findings, size_t count);

#endif

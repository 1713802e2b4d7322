/*
 * Writes the HTML file of the trace viewer: the viewer itself, a description of the run, and its
 * records. reports/viewer/README.md specifies the embedded data.
 */
#ifndef SIM_RESULTS_VIEWER_PAGE_H
#define SIM_RESULTS_VIEWER_PAGE_H

#include <jansson.h>
#include <stdio.h>

/* The name of the page in a run's folder. */
#define VIEWER_FILE "run.html"

/* The viewer's markup, styles and scripts as pieces of text, ended by NULL. The build generates it
 * with reports/viewer/embed.sh. */
extern const char *const viewer_assets[];

/* Returns false if Ordeal was built without d3, and therefore without the viewer. */
static inline bool viewer_is_included(void)
{
	return viewer_assets[0] != NULL;
}

/* Writes a page. `description` has at least the strings "title", "message" and "command".
 * `records` is JSON Lines. All is masked here except "scenario", which is from mask_scenario().
 * Write errors show in the error indicator of `out`. */
void viewer_page_write(FILE *out, json_t *description, const char *records);

#endif

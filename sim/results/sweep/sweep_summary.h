/* The table of a sweep's main results, for people. Its values are those of the plots. */
#ifndef SIM_RESULTS_SWEEP_SUMMARY_H
#define SIM_RESULTS_SWEEP_SUMMARY_H

#include <jansson.h>
#include <stdio.h>

/* The text of the table. The strings are JSON strings, and sweep_summary_free() releases them. */
struct sweep_summary {
	json_t *rows;      /* An array of arrays of cells. The first has the headings. */
	size_t parameters; /* The number of leading columns that identify a point. */
	json_t *legend;    /* An array of the sentences that a reader needs. */
	json_t *details;   /* An array of further definitions. */
};

/* Lets the next reading of sweep.csv also serve the functions below. */
void sweep_summary_announce(const char *folder);

/* Summarizes the sweep in `folder`. There are no rows if sweep.csv cannot be read, lacks its
 * columns, or has too many runs. */
struct sweep_summary sweep_summary_read(const char *folder);
void sweep_summary_free(struct sweep_summary *summary);

/* Prints that table and the sweep's notes. `verbose` adds the details. */
void sweep_summary_print(FILE *out, const char *folder, bool verbose);

/* Returns a new array with the parameters, verdicts and measurements of every point, whatever the
 * number of runs. It is empty if sweep.csv cannot be read. */
json_t *sweep_summary_points(const char *folder);

/* Returns the leading comments of the folder's scenario.yaml that start with `prefix`, such as
 * SWEEP_NOTE_COMMENT, one on each line and without it. The caller frees them. */
char *sweep_summary_comments(const char *folder, const char *prefix);

#endif

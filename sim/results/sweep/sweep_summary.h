/* The table of a sweep's main results, for people. Its values are those of the plots. */
#ifndef SIM_RESULTS_SWEEP_SUMMARY_H
#define SIM_RESULTS_SWEEP_SUMMARY_H

#include <stdio.h>

/* Prints a row for each point of the sweep in `folder`, and then the sweep's notes. The table is
 * left out if sweep.csv cannot be read, lacks its columns, or has too many runs. */
void sweep_summary_print(FILE *out, const char *folder);

/* Returns the notes that the folder's scenario.yaml has, one on each line. The caller frees them.
 */
char *sweep_summary_notes(const char *folder);

#endif

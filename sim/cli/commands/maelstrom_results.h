/* Maelstrom's results.edn, from the files of a run. */
#ifndef SIM_CLI_MAELSTROM_RESULTS_H
#define SIM_CLI_MAELSTROM_RESULTS_H

#include <stdio.h>

/* `run` is the run's folder, or NULL if the test has ended without one. The exit status of the test
 * determines the last key, :valid?. */
void maelstrom_results_write(FILE *out, const char *run, const char *workload, int status);

#endif

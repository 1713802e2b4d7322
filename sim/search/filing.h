/*
 * What fuzzing finds is shrunk and filed, as a scenario that fails again:
 *
 *     found/raft-linearizability-1f3a5c79.yaml   the same name for the same thing, every night
 *     found/raft-linearizability-1f3a5c79/       its trace, its history and a picture
 */
#ifndef SIM_SEARCH_FILING_H
#define SIM_SEARCH_FILING_H

#include "sim/search/fuzz.h"

enum { FILED_MOST = 3 }; /* times, for smaller runs of the same */

/* Minimizes the finding's run, whose frame from aiming_frame() is `aimed`, and saves the result. If
 * the run does not fail again, or time is up, saves its sampled scenario instead. An earlier search's file
 * is never replaced: see "Saved findings" in sim/docs/reference/searches.md. Returns false, after
 * printing an error, if the file cannot be written. */
bool file_finding(const struct fuzz_options *, struct fuzz *, const struct scenario *aimed,
		  struct found *);

/* Minimizes another run of a finding, and saves it unless a file with its ID is alike. */
void filing_add_example(const struct fuzz_options *options, struct fuzz *fuzz,
			const struct scenario *aimed, struct found example);

/* Writes the result folder of a saved finding that has none, because it was not minimized or time
 * ran out. Skips a run that kills the simulator, which leaves no trace, and a very long one.
 * Returns false, after printing an error, if the folder cannot be written. */
bool filing_add_results(const struct fuzz_options *, const struct found *);

#endif

/*
 * Saves each finding at once as a scenario that fails again, and later replaces that file atomically
 * with a minimized one. An earlier search's file is never replaced: see "Saved findings" in
 * sim/docs/reference/findings.md.
 *
 *     found/raft-linearizability-1f3a5c79.yaml   the scenario; its name depends on the finding ID
 *     found/raft-linearizability-1f3a5c79/       its trace, history and diagram
 */
#ifndef SIM_SEARCH_FUZZ_FILING_H
#define SIM_SEARCH_FUZZ_FILING_H

#include "sim/run/run.h"
#include "sim/search/fuzz/examples.h"
#include "sim/search/fuzz/fuzz.h"

enum { FILED_MOST = 3 }; /* times, for smaller runs of the same */

/* In these functions, `aimed` is the frame of the finding's run, from aiming_frame(). If a file
 * cannot be written, they print an error and set fuzz->status. */

/* Saves and announces the sampled scenario of a finding that has no file. */
void filing_save(const struct fuzz_options *options, struct fuzz *fuzz,
		 const struct scenario *aimed, struct found *finding);

/* Returns true if the first minimization of a saved finding has yet to finish. */
bool filing_is_pending(const struct found *finding);

/* Minimizes the run of a saved finding until `ends` at the latest, on the wall clock. Saves the
 * result if it is smaller. */
void filing_minimize(const struct fuzz_options *options, struct fuzz *fuzz,
		     const struct scenario *aimed, struct found *finding, int64_t ends);

/* Tests whether another run of a finding fails without the faults of `rivals`. If so, minimizes it
 * likewise, and saves it unless an example with its ID has the same needs. */
void filing_add_example(const struct fuzz_options *options, struct fuzz *fuzz,
			const struct scenario *aimed, struct found *finding, struct found run,
			const struct example_faults *rivals, int64_t ends);

/* Saves the run finding->seed of `scenario` under a new name. `scenario` is
 * the earlier finding `from`, or one of its wider runs. Leaves the path empty after an error. */
void filing_save_replayed(const struct fuzz_options *options, const struct scenario *from,
			  const struct scenario *scenario, struct found *finding);
/* Replaces that file with a minimized one, and writes its results. */
void filing_minimize_replayed(const struct fuzz_options *options, const struct scenario *from,
			      const struct scenario *scenario, struct found *finding);

/* Replaces the results of an earlier search's `file` with those of its replay: the run `seed` of
 * `scenario`, which has failed with `result`. The tested needs stay only if that is the same run.
 */
void filing_renew_results(const struct fuzz_options *options, const char *file,
			  struct scenario *scenario, uint64_t seed,
			  const struct run_result *result);

/* Deletes a saved finding and its results. Returns false, after printing an error, if it cannot. */
bool filing_delete(const char *path);

/* Writes the result folder of a saved finding that has none, because it was not minimized or time
 * ran out. Skips a run that kills the simulator, which leaves no trace, and a very long one.
 * Returns false, after printing an error, if the folder cannot be written. */
bool filing_add_results(const struct fuzz_options *, const struct found *);

#endif

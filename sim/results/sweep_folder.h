/* The files that make up the result of a sweep or a comparison, in a folder that may have others.
 */
#ifndef SIM_RESULTS_SWEEP_FOLDER_H
#define SIM_RESULTS_SWEEP_FOLDER_H

/* The scenarios that `ordeal worst` has found. */
#define SWEEP_WORST_FOLDER "worst"

/* Returns the pattern for `members` of struct replacement. `more` has further alternatives, or is
 * NULL. The caller frees the pattern. */
char *sweep_folder_members(const char *folder, const char *more);

#endif

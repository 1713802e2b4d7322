/* Detects a base that runs code of the new version, as it does with an installed library. */
#ifndef SIM_SCENARIO_BASE_BORROWED_H
#define SIM_SCENARIO_BASE_BORROWED_H

/* Starts both commands in `directory`. Returns true if the base loads a file of the new version's
 * tree, or a copy of one, in place of a different file of its own tree. `why` (EXTERNAL_WHY_MAX
 * bytes) then names both. */
bool borrowed_find(const char *new_command, const char *base_command, const char *directory,
		   char *why);

#endif

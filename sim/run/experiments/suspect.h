/* Tests whether the simulator has crashed by itself during a call from a plug-in. */
#ifndef SIM_RUN_EXPERIMENTS_SUSPECT_H
#define SIM_RUN_EXPERIMENTS_SUSPECT_H

struct theatre;

/*
 * Call it after a run. If that had a suspect signal (sim/world/guard/blame.h), it is repeated in
 * two memory layouts, with its calls recorded. If both crash at the same instruction, with valid
 * arguments and without a failed memory check, this process ends with that signal.
 */
void suspect_test(struct theatre *theatre);

#endif

/*
 * The experiment that shows whether a crashed server can start again. A child process repeats the
 * run until the crash, ends the load and all faults, and restarts the node like a service manager.
 */
#ifndef SIM_RUN_EXPERIMENTS_RESTART_H
#define SIM_RUN_EXPERIMENTS_RESTART_H

#include "sim/run/run.h"

/* If `violation` is a server's crash in the current event, this performs the experiment and writes
 * its result as a clause and into `violation->restart`. Returns
 * false, and changes nothing, for other violations or without a result. */
bool restart_test(const struct theatre *theatre, struct violation *violation,
		  char clause[SENTENCE_MAX / 2]);
/* By enum restart_outcome, except RESTART_UNKNOWN: the text that follows a node's name. */
extern const char *const restart_texts[];

#endif

/*
 * Keeps the results of experiments, so that the repetitions of a failing run need not perform them
 * again. A key identifies a run by its events so far, which two scenarios can have in common.
 * Results are therefore reused only in a run that is known to repeat an earlier one.
 */
#ifndef SIM_RUN_EXPERIMENTS_REUSE_H
#define SIM_RUN_EXPERIMENTS_REUSE_H

#include <limits.h>

#include "sim/run/experiments/safety.h"

struct experiment_reply {
	uint64_t events;
	char state[PIPE_BUF - sizeof(uint64_t)]; /* See struct repetition. */
};

struct experiment_result {
	struct experiment_reply reply;
	struct safety_record record;
};

/* Shares the results between this process and its later children. Further calls do nothing. */
void reuse_share(void);
/* States whether the next runs of this process and its new children repeat earlier runs. A checked
 * execution always does. */
void reuse_allow(bool is_repeated);

/* Copies the result of this experiment on this run. Returns false if none may be reused. */
bool reuse_find(const struct theatre *theatre, const struct repetition *repetition,
		struct experiment_result *result);
/* Keeps a result, possibly in place of an older one. `state` must still have the inputs. */
void reuse_keep(const struct theatre *theatre, const struct repetition *repetition,
		const struct experiment_result *result);

#endif

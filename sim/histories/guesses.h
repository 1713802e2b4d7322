/*
 * Keeps a guessed model from deciding a verdict in the system's favour. Some models have the same
 * operations, and only the user knows which one the system promises.
 */
#ifndef SIM_HISTORIES_GUESSES_H
#define SIM_HISTORIES_GUESSES_H

#include "sim/histories/file_check.h"

/*
 * Takes a history that was checked under a guessed model. If it has no violation, but violates an
 * equally plausible model, that model and its result replace the guess. If the history then does
 * not pass, `checked->other_models` lists the models under which it does.
 */
void guesses_review(struct room *room, struct file_check *checked,
		    const struct file_check_options *options);
/* Sets `start_declined` if a history with a violation passes with another initial value. */
void guesses_try_start(struct room *, struct file_check *, const struct file_check_options *);

#endif

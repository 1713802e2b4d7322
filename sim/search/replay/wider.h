/*
 * The wider runs of a saved finding, for edits after which its minimized scenario cannot fail. They
 * use its configuration before minimization, or sample a fresh one as its search did.
 */
#ifndef SIM_SEARCH_REPLAY_WIDER_H
#define SIM_SEARCH_REPLAY_WIDER_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/setting.h"

enum wider_stage { WIDER_NONE, WIDER_ORIGINAL, WIDER_FRESH, WIDER_STAGES };

/* Returns the seed of the `nth` run of a stage, from 1. WIDER_NONE gives the nearby runs. */
uint64_t wider_seed(const struct scenario *finding, enum wider_stage stage, uint32_t nth);

/* Returns the scenario or frame of a stage, with the command's settings `set`. Returns NULL if the
 * finding lacks that stage, or if it is no longer valid. scenario_free() releases the result. */
struct scenario *wider_origin(const struct scenario *finding, enum wider_stage stage,
			      const struct setting_list *set);
/* Likewise, but also NULL if the finding has no wider runs. */
struct scenario *wider_frame(const struct scenario *finding, enum wider_stage stage,
			     const struct setting_list *set);
/* Likewise for the ordinary scenario of one run. Returns NULL if `seed` is no wider run. */
struct scenario *wider_scenario(const struct scenario *finding, uint64_t seed,
				const struct setting_list *set);

#endif

/* Records in a finding where it comes from, so that it can follow its system and be found again. */
#ifndef SIM_SEARCH_FUZZ_ORIGIN_H
#define SIM_SEARCH_FUZZ_ORIGIN_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/setting.h"

struct origin {
	const struct scenario *scenario; /* The frame or scenario whose run has failed. */
	bool is_file;                    /* It was read from its `path`. */
	const struct setting_list *set;  /* The command's --set options, or NULL. */
	const char *original;            /* The sampled scenario before minimization, or NULL. */
	uint64_t run_work;               /* That of its failing run, or 0; see trial_work(). */
};

/* Returns the scenario `text` of a finding with its origin, and with the value of every option. The
 * caller frees it. */
char *origin_record(const char *text, const char *finding_id, const struct origin *origin);

#endif

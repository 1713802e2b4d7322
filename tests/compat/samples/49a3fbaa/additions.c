/* Uses the functions, constants and macros that the installed headers gained after 90c6f51d. */
#include "protocols/common/sessions.h"
#include "protocols/common/work.h"

void *const functions[] = {
	(void *)env_charge_cpu,
	(void *)job_depend_on_all,
	(void *)job_send,
	(void *)sessions_lookup,
	(void *)string_after,
	(void *)string_shift,
	(void *)work_send_vote,
};

const long long constants[] = {
	INVARIANT_DELIVERED,
	SAW_COMPACTED,
	SAW_LAST_VOTE_SENT,
	SAW_MAJORITY_COUNTED,
	SAW_VOTE_STORED,
};

#ifndef ALL_WRITES
#error ALL_WRITES
#endif

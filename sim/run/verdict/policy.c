/* See policy.h. */
#include "sim/run/verdict/policy.h"

#include "sim/check/obligations.h"
#include "sim/scenario/reader.h"

/* One saved inconclusive run need not supply the evidence that its strict search needed. */
static uint64_t obligations_of_whole_search(void)
{
	uint64_t kinds = 0;

	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		if (obligation_rows[kind].scope == SCOPE_SOME_RUN &&
		    !obligation_rows[kind].required)
			kinds |= UINT64_C(1) << kind;
	return kinds;
}

static uint64_t waived_obligations(const struct scenario *stated)
{
	uint64_t waived = stated->waived;

	if (stated->delay_after_heal)
		waived |= UINT64_C(1) << OBLIGATION_DELAYS_KEPT;
	if (regression_checker(&stated->regression) < JUDGES)
		waived |= REGRESSION_WAIVED;
	else if (regression_is_finding(&stated->regression))
		waived |= obligations_of_whole_search();
	return waived;
}

struct run_policy policy_of(const struct scenario *stated)
{
	const bool is_sampled = stated->sampling != NULL;

	return (struct run_policy){
		.in_search = is_sampled,
		.excuses_slowness = is_sampled || stated->waived >> OBLIGATION_REQUEST_PROMPT & 1,
		.excuses_overload = is_sampled,
		.owes_liveness = expects(stated, EXPECT_LIVE) && !stated->safety_only &&
				 !stated->end_on_recovery,
		.waived = waived_obligations(stated)};
}

void policy_excuse_slowness(struct scenario *scenario)
{
	scenario->waived |= UINT64_C(1) << OBLIGATION_REQUEST_PROMPT;
}

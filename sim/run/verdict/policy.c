/* See policy.h. */
#include "sim/run/verdict/policy.h"

#include <string.h>

#include "sim/scenario/reader.h"

/* One saved inconclusive run need not supply the evidence that its search needed. */
static uint128_t obligations_of_whole_search(const struct scenario *stated)
{
	uint128_t kinds = 0;

	if (regression_checker(&stated->regression) < JUDGES ||
	    !regression_is_finding(&stated->regression))
		return 0;
	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		if (obligation_rows[kind].scope == SCOPE_SOME_RUN && !obligation_rows[kind].always)
			kinds |= OBLIGATION_BIT(kind);
	return kinds;
}

/* Returns the obligations whose waiver would also waive the scenario's own finding. */
static uint128_t waivers_of_finding(const struct scenario *stated)
{
	uint128_t kinds = 0;

	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		if (regression_is_finding(&stated->regression) &&
		    strstr(stated->regression.finding, obligation_names[kind]))
			kinds |= obligation_rows[kind].waived_with;
	return kinds;
}

static uint128_t waived_obligations(const struct scenario *stated)
{
	uint128_t waived = stated->waived;

	if (stated->delay_after_heal)
		waived |= OBLIGATION_BIT(OBLIGATION_DELAYS_KEPT);
	if (regression_checker(&stated->regression) < JUDGES)
		waived |= REGRESSION_WAIVED;
	return waived | (obligations_of_whole_search(stated) & ~waivers_of_finding(stated));
}

/* These obligations point to defects of their own. A scenario about one violation ignores them. A
 * saved finding must pass after its fix, so it requires one only if that is its finding. */
static uint128_t unrelated_defects(const struct scenario *stated)
{
	static const enum obligation_kind kinds[] = {
		OBLIGATION_GUARDS_HOLD, OBLIGATION_READS_CONFIRMED, OBLIGATION_PARTICIPANTS_APPLY,
		OBLIGATION_NO_IDLE_EXIT};
	uint128_t unrelated = 0;

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (regression_is_finding(&stated->regression)
			    ? !strstr(stated->regression.finding, obligation_names[kinds[i]])
			    : expects(stated, EXPECT_VIOLATION))
			unrelated |= OBLIGATION_BIT(kinds[i]);
	return unrelated;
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
		.waived = waived_obligations(stated),
		.lenient = unrelated_defects(stated) | obligations_of_whole_search(stated),
		.strictness = !stated->strict         ? STRICTNESS_LENIENT
			      : stated->states_strict ? STRICTNESS_STATED
						      : STRICTNESS_DEFAULT};
}

void policy_excuse_slowness(struct scenario *scenario)
{
	scenario->waived |= OBLIGATION_BIT(OBLIGATION_REQUEST_PROMPT);
}

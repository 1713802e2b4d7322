/* See phase.h. */
#include "sim/run/phase.h"

#include "sim/base/compare.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"

void phase_enter(const struct theatre *theatre, const char *name, bool is_overdue)
{
	struct whereabouts *published = theatre->options->whereabouts;

	if (!published)
		return;
	published->seed = theatre->options->seed;
	published->phase = name;
	published->is_checked = theatre->options->closely;
	published->is_overdue |= is_overdue;
}

/* Returns the time since which the healed cluster has kept the run waiting. */
static nanoseconds waiting_since(const struct theatre *theatre)
{
	const struct run_result *result = theatre->result;

	if (!result->settled && !theatre->measured)
		return result->healed;
	return greater(greater(result->settled, theatre->scenario->duration),
		       workload_last_served(theatre->world));
}

void phase_update(const struct theatre *theatre)
{
	if (!theatre->options->whereabouts)
		return;
	if (!theatre->result->healed) {
		phase_enter(theatre, "faults", false);
		return;
	}
	const nanoseconds waited = theatre->world->now - waiting_since(theatre);

	phase_enter(theatre, theatre->measured ? "final reads" : "recovery",
		    waited > liveness_response_time(theatre->scenario));
}

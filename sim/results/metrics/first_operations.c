/* Detects latency percentiles that include the cost of connecting a client. */
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/workload/warmup.h"

enum { FIRST_OPERATIONS_LEAST = 10 };

/* Returns whether the p50, p95 or p99 of `all` is over a fifth higher than that of `later`. */
static bool raises_percentile(nanoseconds *all, size_t count, nanoseconds *later,
			      size_t later_count)
{
	static const size_t percents[] = {50, 95, 99};

	latencies_sort(all, count);
	latencies_sort(later, later_count);
	for (size_t i = 0; i < sizeof(percents) / sizeof(percents[0]); i++)
		if (5 * percentile(all, count, count, 0, percents[i]) >
		    6 * percentile(later, later_count, later_count, 0, percents[i]))
			return true;
	return false;
}

double metrics_first_operations(const struct measured *run)
{
	if (run->scenario->workload.clients < FIRST_OPERATIONS_LEAST || !run->world->workload)
		return 0;
	/* Ordeal does not see whether a server's client connects, so only a comparison shows it. */
	const bool is_opaque = run->scenario->traits.native_clients;
	nanoseconds *all = array_new(2 * run->end + 1, sizeof(*all)), *later = all + run->end;
	nanoseconds first_success = INT64_MAX;
	bool has_invoked[CLIENTS_MAX] = {false};
	size_t count = 0, later_count = 0;

	for (const struct timed_call *call = run->calls; call < run->calls + run->end; call++) {
		const bool is_first = !has_invoked[call->client];

		has_invoked[call->client] = true;
		if (!call->success)
			continue;
		first_success = lesser(first_success, call->ended);
		if (call->invoked < greater(run->from, first_success))
			continue;
		all[count++] = call->ended - call->invoked;
		if (is_opaque ? !is_first
			      : !warmup_was_missed(run->world, call->client,
						   (unsigned)call->operation, call->invoked,
						   is_first))
			later[later_count++] = call->ended - call->invoked;
	}
	const bool dominate = count - later_count >= FIRST_OPERATIONS_LEAST &&
			      (later_count ? raises_percentile(all, count, later, later_count)
					   : !is_opaque);

	free(all);
	return dominate ? ratio(count - later_count, count) : 0;
}

void metrics_warn_of_first_operations(const char *subject, double fraction, FILE *out)
{
	if (fraction > 0)
		fprintf(out, "Warning: in %s, " METRICS_FIRST_OPERATIONS_WARNING("\n  ") "\n",
			subject, ceil(100 * fraction));
}

/* See outage_summary.h. */
#include "sim/results/metrics/outage_summary.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"

struct outage_summary outage_summary_of(const struct run_outage *runs, size_t count)
{
	struct bounded *lengths = array_new(count + 1, sizeof(*lengths));
	struct outage_summary summary = {.runs = 0};
	size_t total = 0, partial = 0;

	for (const struct run_outage *run = runs; run < runs + count; run++) {
		summary.runs += isnan(run->total.least) ? 0 : 1;
		partial += run->partial > 0;
		if (run->total.least > 0)
			lengths[total++] = run->total;
	}
	summary.length = statistic_of(lengths, total, STATISTIC_MEDIAN);
	summary.is_partial = partial && 2 * partial >= summary.runs;
	free(lengths);
	return summary;
}

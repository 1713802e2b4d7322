/* See outage_summary.h. */
#include "sim/results/metrics/outage_summary.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/array.h"

static constexpr double TOTAL_SHARE_LEAST = 0.9;

struct outage_summary outage_summary_of(const struct run_outage *runs, size_t count)
{
	struct bounded *lengths = array_new(2 * count + 1, sizeof(*lengths)),
		       *shares = lengths + count;
	struct outage_summary summary = {.runs = 0};
	size_t too_few = 0, with_share = 0;

	for (const struct run_outage *run = runs; run < runs + count; run++) {
		summary.runs += run->too_few || !isnan(run->length.least);
		too_few += run->too_few;
		if (run->length.least > 0)
			lengths[summary.affected++] = run->length;
		if (run->length.least > 0 && !isnan(run->share))
			shares[with_share++] = (struct bounded){run->share, run->share};
	}
	/* The few outages that such runs reveal are the longest ones. */
	summary.too_few = too_few && (2 * too_few >= summary.runs || !summary.affected);
	if (summary.too_few)
		summary.affected = with_share = 0;
	else
		summary.runs -= too_few;
	summary.length = statistic_of(lengths, summary.affected, STATISTIC_MEDIAN);
	if (summary.affected < summary.runs) /* The interval would describe only some runs. */
		summary.length.low = summary.length.high = NAN;
	if (summary.runs && !summary.affected && !summary.too_few)
		summary.length.value = 0;
	summary.length.count = summary.too_few ? 0 : summary.runs;
	summary.share = statistic_of(shares, with_share, STATISTIC_MEDIAN).value;
	summary.is_partial = summary.share < TOTAL_SHARE_LEAST;
	free(lengths);
	return summary;
}

/* The measurements of a campaign, for its text and its JSON. Each function uses `tally`, or only
 * the run `first` if that is NULL. A metric is an index into run_figures. NAN means no value. */
#ifndef SIM_CLI_SUMMARY_MEASURED_H
#define SIM_CLI_SUMMARY_MEASURED_H

#include <jansson.h>

#include "sim/results/metrics/outage_summary.h"
#include "sim/search/campaign.h"

/* Returns the lowest value in any run. `tally` must not be NULL. */
double measured_lowest(const struct tally *tally, unsigned metric);
/* Returns the median over the runs. */
double measured_median(const struct tally *tally, const struct metrics *first, unsigned metric);
/* Returns the value of all runs' operations together. */
double measured_pooled(const struct tally *tally, const struct metrics *first, unsigned metric);
/* Likewise for the p50 or the p99 of the operations that overlap a fault. */
double measured_during(const struct tally *tally, const struct metrics *first, unsigned metric);
/* Returns the median of `in_doubt_longest`. */
struct statistic measured_doubt(const struct tally *tally, const struct metrics *first);
struct outage_summary measured_outages(const struct tally *tally, const struct metrics *first);

/* Returns a new object with all that the summary prints, or JSON null if no run was measured. */
json_t *measured_json(const struct campaign_options *options, const struct campaign *campaign);

#endif

/* Recognizes the names of statistics, in headings and in the labels of summary rows. */
#ifndef SIM_TABLES_STATISTICS_H
#define SIM_TABLES_STATISTICS_H

#include "sim/tables/table.h"

/* Returns the statistic that a text names: "mean", "min", "max", "spread", or a percentile's digits
 * such as "p999" for "99.9th". The result is empty if there is none. */
struct table_text table_statistic(const char *text);

/* Returns true, with a warning, if the current row's first text is a label such as "Total". */
bool table_skips_summary(struct table *table);

#endif

/* The parts of the text summary, which summary_print() puts together. */
#ifndef SIM_CLI_SUMMARY_PARTS_H
#define SIM_CLI_SUMMARY_PARTS_H

#include <jansson.h>

#include "sim/cli/print/rows.h"
#include "sim/cli/print/run_report.h"
#include "sim/cli/summary/summary.h"

enum { INSPECT_LINE_MAX = 512 };

/* summary.c: returns false if the only failures are unmet expectations. The totals then give their
 * reasons, and their commands follow the totals. */
bool summary_starts_with_failures(const struct scenario *scenario, const struct campaign *campaign,
				  bool verbose);

/* summary_failures.c */
/* Appends "seeds 3, 8, 9 and 31 more": those of the noted run `first`, and of the runs like it. */
void summary_describe_seeds(const struct campaign *campaign, unsigned first, struct text *text);
void print_failures(FILE *out, const struct scenario *scenario,
		    const struct campaign_options *options, const struct campaign *campaign,
		    enum summary_detail detail);
void print_inspection(FILE *out, const struct campaign_options *options,
		      const struct campaign *campaign);

/* summary_metrics.c */
void print_metrics(FILE *out, const struct scenario *scenario,
		   const struct campaign_options *options, const struct campaign *campaign,
		   bool verbose);
void print_operations(FILE *out, const struct campaign *campaign);

/* summary_setup.c */
/* Prints the first line to `out`, and the rows that continue it to `rows`. */
void summary_print_heading(FILE *out, FILE *rows, const struct scenario *scenario, bool verbose);
void print_setup(FILE *out, const struct scenario *scenario, const struct campaign_options *options,
		 const struct campaign *campaign, bool verbose);

/* summary_totals.c */
void print_runs(FILE *out, const struct campaign_options *options, const struct campaign *campaign,
		bool verbose);
void print_files(FILE *out, const struct campaign_options *options, const struct campaign *campaign,
		 enum summary_detail detail);
/* Like expectation_text(), but `holds: {of: NAME}` is only NAME. */
void describe_expectation(const struct expectation *expect, char text[EXPECTATION_TEXT_MAX]);
void print_totals(FILE *out, const struct scenario *scenario,
		  const struct campaign_options *options, const struct campaign *campaign,
		  enum summary_detail detail);

#endif

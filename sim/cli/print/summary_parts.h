/* The parts of the text summary, which summary_print() puts together. */
#ifndef SIM_CLI_PRINT_SUMMARY_PARTS_H
#define SIM_CLI_PRINT_SUMMARY_PARTS_H

#include <jansson.h>

#include "sim/cli/print/summary.h"

/* The values of the totals start at VALUE_COLUMN. The rest of a long trace line is indented. */
enum { INSPECT_LINE_MAX = 512, VALUE_COLUMN = 17, DETAIL_INDENT = 4, TRACE_INDENT = 12 };

/* Text that is collected before it is wrapped. */
struct draft {
	FILE *out;
	char *text;
	size_t size;
};

/* summary_layout.c */
FILE *draft_begin(struct draft *draft);
char *draft_end(struct draft *draft);
void draft_print(struct draft *draft, FILE *out, unsigned indent);
void draft_print_translated(struct draft *draft, FILE *out, bool from_zero);
void print_row(FILE *out, const char *label, const char *format, ...) printf_like(3, 4);
void draft_print_row(struct draft *draft, FILE *out, const char *label);

/* summary_failures.c */
void print_failures(FILE *out, const struct scenario *scenario,
		    const struct campaign_options *options, const struct campaign *campaign);
void print_inspection(FILE *out, const struct campaign_options *options,
		      const struct campaign *campaign);

/* summary_totals.c */
void print_runs(FILE *out, const struct campaign_options *options,
		const struct campaign *campaign);
void print_files(FILE *out, const struct campaign_options *options,
		 const struct campaign *campaign);
void print_totals(FILE *out, const struct scenario *scenario,
		  const struct campaign_options *options, const struct campaign *campaign,
		  enum summary_detail detail);

/* summary.c */
json_t *verdict_of(const char *folder);

#endif

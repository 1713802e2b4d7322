/* The parts of the text summary, which summary_print() puts together. */
#ifndef SIM_CLI_PRINT_SUMMARY_PARTS_H
#define SIM_CLI_PRINT_SUMMARY_PARTS_H

#include <jansson.h>

#include "sim/base/text_buffer.h"
#include "sim/cli/print/summary.h"

/* The values of the totals start at VALUE_COLUMN. The rest of a long trace line is indented. */
enum { INSPECT_LINE_MAX = 512, VALUE_COLUMN = 17, DETAIL_INDENT = 4, TRACE_INDENT = 12 };

/* summary_layout.c. A draft is an open stream, which collects text before it is wrapped. */
void draft_print(struct text_stream *draft, FILE *out, unsigned indent);
void draft_print_translated(struct text_stream *draft, FILE *out, bool from_zero);
void print_row(FILE *out, const char *label, const char *format, ...) printf_like(3, 4);
void draft_print_row(struct text_stream *draft, FILE *out, const char *label);

/* run_report.c */
struct run_report {
	const char *folder; /* The results of the run. */
	const char *margin; /* The start of each line. */
	bool from_zero;     /* See sim/base/node_names.h. */
	bool is_program;    /* The nodes run in other processes. */
	bool is_verbose;    /* The report has no word limit. */
	bool omits_tasks;   /* The caller prints the stacks of blocked tasks. */
};

/* Prints the lines that follow the message of the failure, and the paths of the run's files. */
void run_report_print(FILE *out, const struct run_report *report);

/* summary_failures.c */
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
void print_setup(FILE *out, const struct scenario *scenario, const struct campaign_options *options,
		 const struct campaign *campaign);

/* summary_totals.c */
void print_runs(FILE *out, const struct campaign_options *options, const struct campaign *campaign);
void print_files(FILE *out, const struct campaign_options *options,
		 const struct campaign *campaign);
void print_totals(FILE *out, const struct scenario *scenario,
		  const struct campaign_options *options, const struct campaign *campaign,
		  enum summary_detail detail);

/* summary.c */
json_t *verdict_of(const char *folder);

#endif

/* See sweep_output.h. */
#include "sim/cli/print/sweep_output.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/cli.h"

static const struct {
	const char *name;
	enum exit_status status;
	enum case_outcome in_report;
} outcomes[SWEEP_OUTCOMES] = {
	[SWEEP_PASSED] = {"passed", STATUS_HELD, CASE_HELD},
	[SWEEP_VIOLATED] = {"violated", STATUS_VIOLATED, CASE_FAILED},
	[SWEEP_UNMET] = {"missed an expectation", STATUS_VIOLATED, CASE_FAILED},
	[SWEEP_CRASHED] = {"crashed", STATUS_DEFECT, CASE_ERROR},
	[SWEEP_KILLED] = {"killed", STATUS_INCONCLUSIVE, CASE_INCONCLUSIVE},
	[SWEEP_INCONCLUSIVE] = {"inconclusive", STATUS_INCONCLUSIVE, CASE_INCONCLUSIVE},
	[SWEEP_EXPECTED] = {"violated as expected", STATUS_HELD, CASE_HELD},
};

struct report {
	const struct sweep_header *header;
	struct known_findings *known;
	struct reports *reports;
	FILE *out;
	uint64_t runs, runs_with[SWEEP_OUTCOMES];
	int status;
};

/* The indented lines below a failure's heading. The caller frees them. */
static char *failure_text(const struct report *report, const struct sweep_failure *first,
			  uint64_t runs, uint64_t points)
{
	struct text frequency = {0};
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	text_wrap(out, (unsigned)fprintf(out, "  "), 2, first->message);
	fputs("  reproduce: ", out);
	shell_as_called(out, first->reproduce);
	fputc('\n', out);
	text_add(&frequency,
		 "seen in %" PRIu64 " of %" PRIu64 " run%s and at %" PRIu64 " of %" PRIu64
		 " point%s, first at %s",
		 runs, report->runs, plural(report->runs), points, report->header->points,
		 plural(report->header->points), first->point);
	text_wrap(out, (unsigned)fprintf(out, "  "), 4, frequency.bytes);
	free(frequency.bytes);
	return text_stream_close(&stream);
}

static void report_failure(void *context, const struct sweep_failure *first, uint64_t runs,
			   uint64_t points)
{
	struct report *report = context;
	struct finding_key key;
	bool known = finding_key_parse(&key, first->id) && known_match(report->known, &key);
	int status = outcomes[first->outcome].status;
	char *text = failure_text(report, first, runs, points);
	const char *name = outcomes[first->outcome].name;

	report->runs_with[first->outcome] += runs;
	if (!known && !(status == STATUS_INCONCLUSIVE && report->reports->allow_unknown))
		report->status = gravest(report->status, status);
	if (report->out && first->id[0])
		fprintf(report->out, "%s [%s]%s\n%s\n", name, first->id, known ? " (known)" : "",
			text);
	else if (report->out)
		fprintf(report->out, "%s\n%s\n", name, text);
	reports_add(report->reports,
		    &(struct one_case){.group = report->header->name,
				       .name = first->id[0] ? first->id : name,
				       .outcome = known ? CASE_SKIPPED
							: outcomes[first->outcome].in_report,
				       .message = first->message,
				       .text = text});
	free(text);
}

/* Reports the required obligations that no run of a complete sweep met. */
static void report_obligations(struct report *report, const struct obligations *obligations)
{
	const struct obligation *unmet = NULL;
	char reason[OBLIGATION_TEXT_MAX];

	while ((unmet = obligations_failed(obligations, EXTENT_SEEDS, unmet))) {
		obligation_reason(unmet, reason, sizeof(reason));
		if (!report->reports->allow_unknown)
			report->status = gravest(report->status, STATUS_INCONCLUSIVE);
		if (report->out)
			text_wrap(report->out, (unsigned)fprintf(report->out, "inconclusive: "), 2,
				  reason);
		reports_add(report->reports,
			    &(struct one_case){.group = report->header->name,
					       .name = obligation_names[unmet->kind],
					       .outcome = CASE_INCONCLUSIVE,
					       .message = reason,
					       .text = reason});
	}
}

static char *totals_text(struct report *report, uint64_t planned)
{
	const struct sweep_header *header = report->header;
	struct text text = {0};
	const char *separator = ": ";

	report->runs_with[SWEEP_PASSED] = report->runs;
	for (unsigned i = SWEEP_PASSED + 1; i < SWEEP_OUTCOMES; i++)
		report->runs_with[SWEEP_PASSED] -= report->runs_with[i];
	text_add(&text, "%s: %" PRIu64, header->name, report->runs);
	if (report->runs < planned)
		text_add(&text, " of %" PRIu64, planned);
	text_add(&text, " run%s (%s%" PRIu64 " point%s, %" PRIu64 " seed%s)", plural(planned),
		 planned < header->points * header->seeds ? "one shard of " : "", header->points,
		 plural(header->points), header->seeds, plural(header->seeds));
	for (unsigned i = 0; i < SWEEP_OUTCOMES; i++)
		if (report->runs_with[i]) {
			text_add(&text, "%s%" PRIu64 " %s", separator, report->runs_with[i],
				 outcomes[i].name);
			separator = ", ";
		}
	return text.bytes;
}

int sweep_output_report(struct database *database, uint64_t planned, struct known_findings *known,
			struct reports *reports, FILE *out, bool *killed)
{
	struct report report = {.header = database_sweep_header(database),
				.known = known,
				.reports = reports,
				.out = out,
				.runs = database_sweep_run_count(database)};

	if (!database_sweep_failures(database, report_failure, &report))
		return STATUS_UNUSABLE;
	char *totals = totals_text(&report, planned);
	const struct obligations *obligations = database_sweep_obligations(database);
	struct text conditions = {0};

	if (report.runs >= planned && !report.runs_with[SWEEP_VIOLATED])
		report_obligations(&report, obligations);
	if (out)
		text_wrap(out, 0, 2, totals);
	obligations_describe_conditions(obligations, false, &conditions);
	if (out && conditions.size)
		text_wrap(out, (unsigned)fprintf(out, "conditions: "), 2, conditions.bytes);
	free(conditions.bytes);
	reports_add(reports, &(struct one_case){.group = report.header->name,
						.name = RUNS_CASE,
						.outcome = report.runs < planned ? CASE_INCONCLUSIVE
										 : CASE_HELD,
						.text = totals});
	free(totals);
	*killed = report.runs_with[SWEEP_KILLED] > 0;
	return report.status;
}

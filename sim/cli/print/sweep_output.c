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

enum { POINTS_NAMED_MAX = 5 };

struct report {
	const struct sweep_header *header;
	struct known_findings *known;
	struct reports *reports;
	FILE *out;
	struct advice_topic *topic;
	uint64_t runs, runs_with[SWEEP_OUTCOMES];
	int status;
	bool has_new_violation;
	struct obligations unmet; /* The sum of the points' entries that need an action. */
	struct unmet_kind {
		uint64_t points;
		struct text names; /* Of the first points. */
		bool is_required;
	} kinds[OBLIGATION_KINDS];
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
	report->has_new_violation |= first->outcome == SWEEP_VIOLATED && !known;
	if (!known && !(status == STATUS_INCONCLUSIVE && report->reports->allow_unknown))
		report->status = gravest(report->status, status);
	const char *general = first->outcome == SWEEP_UNMET ? "unmet" : FINDING_INCONCLUSIVE;

	if (first->outcome == SWEEP_CRASHED || first->outcome == SWEEP_KILLED)
		general = "died";
	if (!known && status != STATUS_HELD)
		rule_advice_offer(report->topic, status,
				  strchr(first->id, '/') ? first->id : general);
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

/* A sweep may go beyond a system's limits on purpose, so only a strict point is inconclusive. */
static void add_point(void *context, const char *name, const struct obligations *sum)
{
	struct report *report = context;
	struct obligations unmet = {0};

	for (const struct obligation *at = sum->list; at < sum->list + sum->count; at++) {
		struct unmet_kind *kind = &report->kinds[at->kind];
		bool is_first = !unmet.count || unmet.list[unmet.count - 1].kind != at->kind;

		if (!obligation_needs_action(at))
			continue;
		unmet.list[unmet.count++] = *at;
		if (is_first && kind->points++ < POINTS_NAMED_MAX && name[0])
			text_add(&kind->names, "%s%s", kind->names.size ? "; " : "at ", name);
	}
	for (const struct obligation *at = NULL; (at = obligations_failed(sum, EXTENT_SEEDS, at));)
		report->kinds[at->kind].is_required |= at->strict != 0;
	obligations_add(&report->unmet, &unmet);
}

/* Reports the points that lack one kind of evidence, or else the `whole` sweep if that lacks it. */
static void report_kind(struct report *report, enum obligation_kind number,
			const struct obligations *whole)
{
	struct unmet_kind *kind = &report->kinds[number];
	struct text *text = &kind->names;

	if (kind->points > POINTS_NAMED_MAX)
		text_add(text, "; and %" PRIu64 " more (see sweep.csv)",
			 kind->points - POINTS_NAMED_MAX);
	if (kind->is_required)
		text_add(text, "%sthe obligation %s is unmet", text->size ? ", " : "",
			 obligation_names[number]);
	text_add(text, "%s", text->size ? ":" : "");
	obligations_describe_kind(kind->points ? &report->unmet : whole, number, false, text);
	if (text->size)
		rule_advice_offer(report->topic,
				  kind->is_required ? STATUS_INCONCLUSIVE : STATUS_HELD,
				  obligation_rows[number].condition);
	if (report->out && text->size)
		text_wrap(report->out,
			  (unsigned)fprintf(report->out, "%s: ",
					    kind->is_required ? "inconclusive" : "conditions"),
			  2, text->bytes);
	if (kind->is_required && !report->reports->allow_unknown)
		report->status = gravest(report->status, STATUS_INCONCLUSIVE);
	if (kind->is_required)
		reports_add(report->reports, &(struct one_case){.group = report->header->name,
								.name = obligation_names[number],
								.outcome = CASE_INCONCLUSIVE,
								.message = text->bytes,
								.text = text->bytes});
	free(text->bytes);
}

static void report_obligations(struct report *report, struct database *database, bool is_complete)
{
	const struct obligation *unmet = NULL;
	struct obligations whole;

	database_sweep_obligations(database, SWEEP_ALL_POINTS, &whole);
	if (!database_sweep_points(database, !report->has_new_violation, add_point, report))
		report->status = gravest(report->status, STATUS_UNUSABLE);
	while (is_complete && (unmet = obligations_failed(&whole, EXTENT_SEEDS, unmet)))
		report->kinds[unmet->kind].is_required = true;
	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		report_kind(report, kind, &whole);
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
			struct reports *reports, FILE *out, bool *killed,
			struct advice_topic *topic)
{
	struct report report = {.header = database_sweep_header(database),
				.known = known,
				.reports = reports,
				.out = out,
				.topic = topic,
				.runs = database_sweep_run_count(database)};

	if (!database_sweep_failures(database, report_failure, &report))
		return STATUS_UNUSABLE;
	char *totals = totals_text(&report, planned);

	if (out)
		text_wrap(out, 0, 2, totals);
	report_obligations(&report, database, report.runs >= planned && !report.has_new_violation);
	reports_add(reports, &(struct one_case){.group = report.header->name,
						.name = RUNS_CASE,
						.outcome = report.runs < planned ? CASE_INCONCLUSIVE
										 : CASE_HELD,
						.text = totals});
	free(totals);
	*killed = report.runs_with[SWEEP_KILLED] > 0;
	return report.status;
}

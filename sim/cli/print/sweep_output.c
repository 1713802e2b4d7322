/* See sweep_output.h. */
#include "sim/cli/print/sweep_output.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/print/rows.h"
#include "sim/cli/print/verdict_line.h"
#include "sim/results/io/json.h"

static const struct {
	const char *key, *name; /* In JSON, and in text. */
	enum exit_status status;
	enum case_outcome in_report;
} outcomes[SWEEP_OUTCOMES] = {
	[SWEEP_PASSED] = {"passed", "passed", STATUS_HELD, CASE_HELD},
	[SWEEP_VIOLATED] = {"violated", "violated", STATUS_VIOLATED, CASE_FAILED},
	[SWEEP_UNMET] = {"unmet", "missed an expectation", STATUS_VIOLATED, CASE_FAILED},
	[SWEEP_CRASHED] = {"crashed", "crashed", STATUS_DEFECT, CASE_ERROR},
	[SWEEP_KILLED] = {"killed", "killed", STATUS_INCONCLUSIVE, CASE_INCONCLUSIVE},
	[SWEEP_INCONCLUSIVE] = {"inconclusive", "inconclusive", STATUS_INCONCLUSIVE,
				CASE_INCONCLUSIVE},
	[SWEEP_EXPECTED] = {"expected", "violated as expected", STATUS_HELD, CASE_HELD},
};

enum { POINTS_NAMED_MAX = 5 };

struct report {
	const struct sweep_header *header;
	struct known_findings *known;
	struct reports *reports;
	FILE *out;
	bool verbose;
	struct advice_topic *topic;
	json_t *failures, *conditions;
	uint64_t runs, runs_with[SWEEP_OUTCOMES], known_runs, base_runs;
	bool has_doubt; /* A run without a known finding is inconclusive. */
	int status;
	char *first_violation;    /* The ID and the point of the first new one, or NULL. */
	struct obligations unmet; /* The sum of the points' entries that need an action. */
	struct unmet_kind {
		uint64_t points;
		struct text names; /* Of the first points. */
		bool is_required;
	} kinds[OBLIGATION_KINDS];
};

/* The lines below a failure's heading. The caller frees them. */
static char *failure_text(const struct report *report, const struct sweep_failure *first,
			  uint64_t runs, uint64_t points)
{
	struct text frequency = {0};
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	text_wrap(out, 0, 0, first->message);
	text_label(out, "reproduce");
	shell_as_called(out, first->reproduce);
	fputc('\n', out);
	text_add(&frequency,
		 "%" PRIu64 " of %" PRIu64 " run%s and at %" PRIu64 " of %" PRIu64
		 " point%s, first at %s",
		 runs, report->runs, plural(report->runs), points, report->header->points,
		 plural(report->header->points), first->point);
	text_row(out, "seen in", frequency.bytes);
	free(frequency.bytes);
	return text_stream_close(&stream);
}

static void report_failure(void *context, const struct sweep_failure *first, uint64_t runs,
			   uint64_t points)
{
	struct report *report = context;
	struct finding_key key;
	const bool is_of_base = finding_is_of_base(first->id);
	bool known = is_of_base ||
		     (finding_key_parse(&key, first->id) && known_match(report->known, &key));
	int status = outcomes[first->outcome].status;
	char *text = failure_text(report, first, runs, points);
	const char *name = outcomes[first->outcome].name;

	report->runs_with[first->outcome] += runs;
	report->known_runs += known && !is_of_base ? runs : 0;
	report->base_runs += is_of_base ? runs : 0;
	report->has_doubt |= !known && status == STATUS_INCONCLUSIVE;
	if (first->outcome == SWEEP_VIOLATED && !known && !report->first_violation)
		report->first_violation = text_printf("violated [%s]%s%s", first->id,
						      first->point[0] ? " at " : "", first->point);
	if (!known && !(status == STATUS_INCONCLUSIVE && report->reports->allow_unknown))
		report->status = gravest(report->status, status);
	const char *general = first->outcome == SWEEP_UNMET ? "unmet" : FINDING_INCONCLUSIVE;

	if (first->outcome == SWEEP_CRASHED || first->outcome == SWEEP_KILLED)
		general = "died";
	if (!known && status != STATUS_HELD)
		rule_advice_offer(report->topic, status,
				  strchr(first->id, '/') ? first->id : general);
	if (report->out && first->id[0])
		fprintf(report->out, "%s [%s]%s\n%s\n", name, first->id,
			is_of_base ? " (the base's own)"
			: known    ? " (known)"
				   : "",
			text);
	else if (report->out)
		fprintf(report->out, "%s\n%s\n", name, text);
	json_array_append_new(report->failures,
			      json_pack("{s:s, s:o, s:b, s:o, s:o, s:I, s:I}", "outcome",
					outcomes[first->outcome].key, "finding",
					result_json_text(first->id), "known", known, "message",
					result_json_text(first->message), "reproduce",
					result_json_text(first->reproduce), "runs",
					(json_int_t)runs, "points", (json_int_t)points));
	reports_add(report->reports,
		    &(struct one_case){.group = report->header->name,
				       .name = first->id[0] ? first->id : name,
				       .outcome = known ? CASE_SKIPPED
							: outcomes[first->outcome].in_report,
				       .message = first->message,
				       .text = text});
	free(text);
}

/* A sweep may go beyond a system's limits on purpose, so a single point is inconclusive only if
 * its scenario states `run.strict: true`. */
static void add_point(void *context, const char *name, const struct obligations *sum)
{
	struct report *report = context;
	struct obligations unmet = {0};

	for (const struct obligation *at = sum->list; at < sum->list + sum->count; at++) {
		struct unmet_kind *kind = &report->kinds[at->kind];
		bool is_first = !unmet.count || unmet.list[unmet.count - 1].kind != at->kind;

		if (!obligation_needs_action(at) || at->kind == OBLIGATION_VIOLATION_FOUND)
			continue;
		unmet.list[unmet.count++] = *at;
		if (is_first && kind->points++ < POINTS_NAMED_MAX && name[0])
			text_add(&kind->names, "%s%s", kind->names.size ? "; " : "at ", name);
	}
	for (const struct obligation *at = NULL; (at = obligations_failed(sum, EXTENT_SEEDS, at));)
		report->kinds[at->kind].is_required |= at->strict &&
						       at->kind != OBLIGATION_VIOLATION_FOUND;
	obligations_add(&report->unmet, &unmet);
}

/* Reports the points that lack one kind of evidence, or else the `whole` sweep if that lacks it. */
static void report_kind(struct report *report, enum obligation_kind number,
			const struct obligations *whole)
{
	struct unmet_kind *kind = &report->kinds[number];
	struct text *text = &kind->names;
	const bool fails = number == OBLIGATION_VIOLATION_FOUND; /* As in `ordeal run`. */
	const int status = fails ? STATUS_VIOLATED : STATUS_INCONCLUSIVE;

	if (kind->points > POINTS_NAMED_MAX)
		text_add(text, "; and %" PRIu64 " more (see sweep.csv)",
			 kind->points - POINTS_NAMED_MAX);
	if (kind->is_required)
		text_add(text, "%s%s", text->size ? ", " : "", obligation_names[number]);
	text_add(text, "%s", text->size ? ":" : "");
	if (report->verbose || kind->is_required)
		obligations_describe_kind(kind->points ? &report->unmet : whole, number, false,
					  text);
	else
		obligations_state_kind(kind->points ? &report->unmet : whole, number, false, text);
	for (char *end; text->size && (end = strchr(text->bytes, '\n'));)
		*end = ' ';
	if (text->size)
		json_array_append_new(report->conditions,
				      json_pack("{s:s, s:b, s:o}", "condition",
						obligation_names[number], "required",
						kind->is_required, "message",
						result_json_text(text->bytes)));
	if (text->size)
		rule_advice_offer(report->topic, kind->is_required ? status : STATUS_HELD,
				  obligation_names[number]);
	if (report->out && text->size && kind->is_required)
		text_row(report->out, fails ? "failed" : "inconclusive", text->bytes);
	else if (report->out && text->size)
		print_row(report->out, "condition", "%s: %s", obligation_names[number],
			  text->bytes);
	if (kind->is_required && (fails || !report->reports->allow_unknown))
		report->status = gravest(report->status, status);
	if (kind->is_required)
		reports_add(report->reports,
			    &(struct one_case){.group = report->header->name,
					       .name = obligation_names[number],
					       .outcome = fails ? CASE_FAILED : CASE_INCONCLUSIVE,
					       .message = text->bytes,
					       .text = text->bytes});
	free(text->bytes);
}

static void report_obligations(struct report *report, struct database *database, bool is_complete)
{
	const struct obligation *unmet = NULL;
	struct obligations whole;

	database_sweep_obligations(database, SWEEP_ALL_POINTS, &whole);
	if (!database_sweep_points(database, !report->first_violation, add_point, report))
		report->status = gravest(report->status, STATUS_UNUSABLE);
	while (is_complete && (unmet = obligations_failed(&whole, EXTENT_SEEDS, unmet)))
		report->kinds[unmet->kind].is_required |=
			unmet->kind !=
				OBLIGATION_VIOLATION_FOUND || /* Another shard may have it. */
			report->runs == report->header->points * report->header->seeds;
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
	text_add(&text, "%" PRIu64, report->runs);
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

/* Returns the totals, and what else decides the verdict. */
static char *reason_text(const struct report *report, const char *totals, uint64_t planned)
{
	struct text text = {0};
	bool has_doubt = report->has_doubt || report->runs < planned;

	if (report->first_violation)
		text_add(&text, "%s; ", report->first_violation);
	text_add(&text, "%s", totals);
	if (report->known_runs)
		text_add(&text, "; %" PRIu64 " with a known finding", report->known_runs);
	if (report->base_runs)
		text_add(&text, "; %" PRIu64 " of these failures are the base's own",
			 report->base_runs);
	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		if (report->kinds[kind].is_required) {
			text_add(&text, "; but %s", obligation_names[kind]);
			has_doubt = true;
		}
	if (has_doubt && report->reports->allow_unknown && report->status == STATUS_HELD)
		text_add(&text, VERDICT_LINE_ALLOWED);
	return text.bytes;
}

static json_t *document_of(const struct report *report, uint64_t planned)
{
	json_t *runs = json_object();

	put_count(runs, "planned", planned);
	put_count(runs, "finished", report->runs);
	for (unsigned i = 0; i < SWEEP_OUTCOMES; i++)
		put_count(runs, outcomes[i].key, report->runs_with[i]);
	return json_pack("{s:o, s:o, s:O, s:O}", "scenario", result_json_text(report->header->name),
			 "runs", runs, "failures", report->failures, "conditions",
			 report->conditions);
}

struct sweep_result sweep_output_report(struct database *database, uint64_t planned,
					struct known_findings *known, struct reports *reports,
					FILE *out, bool verbose)
{
	struct sweep_result result = {0};
	struct report report = {.header = database_sweep_header(database),
				.known = known,
				.reports = reports,
				.out = out,
				.verbose = verbose,
				.topic = &result.topic,
				.failures = json_array(),
				.conditions = json_array(),
				.runs = database_sweep_run_count(database)};
	const bool is_readable = database_sweep_failures(database, report_failure, &report);

	char *totals = totals_text(&report, planned);

	if (is_readable) {
		report_obligations(&report, database,
				   report.runs >= planned && !report.first_violation);
		reports_add(reports,
			    &(struct one_case){.group = report.header->name,
					       .name = RUNS_CASE,
					       .outcome = report.runs < planned ? CASE_INCONCLUSIVE
										: CASE_HELD,
					       .text = totals});
	}
	result.reason = reason_text(&report, totals, planned);
	free(totals);
	free(report.first_violation);
	result.status = is_readable ? report.status : STATUS_UNUSABLE;
	result.killed = report.runs_with[SWEEP_KILLED] > 0;
	result.document = document_of(&report, planned);
	json_decref(report.failures);
	json_decref(report.conditions);
	return result;
}

void sweep_result_free(struct sweep_result *result)
{
	free(result->reason);
	json_decref(result->document);
}

/* Prints the JSON form of a story: a sentence, the table of its steps, and labelled rows. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_read.h"
#include "sim/base/node_names.h"
#include "sim/results/metrics/judgement.h"
#include "sim/results/story/internal.h"

/* The short report has the last lines that a marked step printed. */
enum { BRIEF_PRINTED_LINES = 3 };

struct story_printer {
	FILE *out;
	const char *margin;
	bool from_zero;
	enum story_length length;
	int time_width, event_width;
	struct text line;
};

/* Prints and clears the line. If it is too long, it continues `indent` columns after the margin. */
static void flush_line(struct story_printer *printer, unsigned indent)
{
	const unsigned margin = (unsigned)strlen(printer->margin);
	char *line = node_names_translate(printer->line.bytes, printer->from_zero);
	struct text_stream stream;

	text_wrap(text_stream_open(&stream), margin, margin + indent, line);
	char *rest = text_stream_close(&stream);

	for (unsigned skipped = 0; *rest; skipped = margin)
		fprintf(printer->out, "%s%s\n", printer->margin, strsep(&rest, "\n") + skipped);
	free(stream.text);
	free(line);
	printer->line.size = 0;
}

static void begin_row(struct story_printer *printer, const char *label)
{
	text_add(&printer->line, "  %-*s ", TEXT_VALUE_COLUMN - 3, label);
}

static void end_row(struct story_printer *printer)
{
	flush_line(printer, TEXT_VALUE_COLUMN + 2);
}

/* Prints nothing if `value` is NULL. */
static void print_row(struct story_printer *printer, const char *label, const char *value)
{
	if (!value)
		return;
	begin_row(printer, label);
	text_add(&printer->line, "%s", value);
	end_row(printer);
}

static void print_list(struct story_printer *printer, const char *label, const json_t *list,
		       size_t first)
{
	for (size_t i = first; i < json_array_size(list); i++)
		print_row(printer, label, json_string_value(json_array_get(list, i)));
}

/* ---- The table ------------------------------------------------------------------------------- */

static json_t *fault_row(const json_t *fault)
{
	struct text text = {0};

	story_describe_fault(fault, &text);
	json_t *row = json_pack("{s:I, s:I, s:s}", "event", json_get_integer(fault, "event"),
				"time", json_get_integer(fault, "time"), "text", text.bytes);

	free(text.bytes);
	return row;
}

/* Returns a new list of all selected steps and listed faults, in the order of their events. */
static json_t *full_rows(const json_t *story)
{
	const json_t *steps = json_object_get(story, "steps"),
		     *faults = json_object_get(story, "faults");
	json_t *rows = json_array();

	if (!json_array_size(steps)) /* The short table has the facts in their place. */
		steps = json_object_get(story, "rows");
	for (size_t s = 0, f = 0; s < json_array_size(steps) || f < json_array_size(faults);) {
		json_t *step = json_array_get(steps, s);
		const json_t *fault = json_array_get(faults, f);

		if (step && !json_get_text(step, "node") && steps == json_object_get(story, "rows"))
			s++;
		else if (!fault ||
			 (step && !story_row_is_later(step, json_get_integer(fault, "event"),
						      json_get_integer(fault, "time"))))
			json_array_append(rows, json_array_get(steps, s++));
		else
			json_array_append_new(rows, fault_row(json_array_get(faults, f++)));
	}
	return rows;
}

/* Starts a line of the table, and returns the column of its text. */
static unsigned begin_step(struct story_printer *printer, char mark, const char *time,
			   const char *event, const char *node)
{
	text_add(&printer->line, "%c %*s  %*s  %-4s  ", mark, printer->time_width, time,
		 printer->event_width, event, node);
	return (unsigned)printer->line.size;
}

static void print_printed(struct story_printer *printer, const json_t *step)
{
	const json_t *lines = json_object_get(step, "printed");
	const size_t count = json_array_size(lines);
	const size_t first = printer->length == STORY_BRIEF && count > BRIEF_PRINTED_LINES
				     ? count - BRIEF_PRINTED_LINES
				     : 0;

	for (size_t i = first; i < count; i++) {
		const char *line = json_string_value(json_array_get(lines, i));
		const unsigned column = begin_step(printer, ' ', "", "", "");

		text_add(&printer->line, "  printed");
		if (i == first && json_get_text(step, "request"))
			text_add(&printer->line, " (request ID %s)",
				 json_get_text(step, "request"));
		text_add(&printer->line, ": %s", line ? line : "");
		flush_line(printer, column + 4);
	}
}

enum { NUMBER_TEXT_MAX = 32 };

static void format_cells(const json_t *row, char time[NUMBER_TEXT_MAX], char event[NUMBER_TEXT_MAX])
{
	const json_int_t ms = json_get_integer(row, "time") / 1000000;

	snprintf(time, NUMBER_TEXT_MAX, "%lld.%03llds", ms / 1000, ms % 1000);
	snprintf(event, NUMBER_TEXT_MAX, "%lld", json_get_integer(row, "event"));
}

/* Returns "" if the row has no mark. */
static const char *legend_of_mark(const json_t *row)
{
	if (json_is_true(json_object_get(row, "cited")))
		return " (> marks the violation)";
	return json_object_get(row, "loops") ? " (> repeats without progress)" : "";
}

static void print_table(struct story_printer *printer, const json_t *rows, json_int_t other_faults)
{
	const size_t count = json_array_size(rows);
	char time[NUMBER_TEXT_MAX], event[NUMBER_TEXT_MAX];
	const char *legend = "";

	if (!count)
		return;
	format_cells(json_array_get(rows, count - 1), time, event);
	printer->time_width = (int)strlen(time);
	printer->event_width = (int)(strlen(event) > strlen("event") ? strlen(event)
								     : strlen("event"));
	fputs(printer->margin[0] ? "" : "\n", printer->out);
	begin_step(printer, ' ', "time", "event", "node");
	text_add(&printer->line, "step");
	for (size_t i = 0; i < count; i++)
		legend = *legend ? legend : legend_of_mark(json_array_get(rows, i));
	text_add(&printer->line, "%s", legend);
	if (other_faults)
		text_add(&printer->line, "; the trace has %lld more fault%s", other_faults,
			 plural((uint64_t)other_faults));
	flush_line(printer, 0);
	for (size_t i = 0; i < count; i++) {
		const json_t *row = json_array_get(rows, i);

		format_cells(row, time, event);
		const unsigned column = begin_step(printer, *legend_of_mark(row) ? '>' : ' ', time,
						   event, json_get_text_or(row, "node", ""));

		text_add(&printer->line, "%s", json_get_text_or(row, "text", ""));
		flush_line(printer, column + 2);
		print_printed(printer, row);
	}
	fputs(printer->margin[0] ? "" : "\n", printer->out);
}

/* ---- The rows below it ----------------------------------------------------------------------- */

static void print_subject(struct story_printer *printer, const json_t *subject)
{
	const json_t *node, *action;
	size_t i, k;

	json_array_foreach(json_object_get(subject, "nodes"), i, node)
	{
		if (!i)
			print_row(printer, "story of", json_get_text_or(subject, "name", ""));
		begin_row(printer, "");
		text_add(&printer->line, "%s", json_get_text_or(node, "node", ""));
		json_array_foreach(json_object_get(node, "actions"), k, action) text_add(
			&printer->line, "%s%s %s #%lld", k ? "," : "",
			json_object_get(action, "after_gap") ? " ...," : "",
			json_get_text_or(action, "verb", ""), json_get_integer(action, "event"));
		end_row(printer);
	}
}

static void print_request(struct story_printer *printer, const json_t *request)
{
	const json_t *outcomes = json_object_get(request, "outcomes"), *outcome;
	char time[TIME_TEXT_MAX];
	size_t i;

	if (!outcomes)
		return;
	begin_row(printer, "request");
	text_add(&printer->line, "operation %lld (%s), invoked at %s",
		 json_get_integer(request, "operation"), json_get_text_or(request, "type", ""),
		 time_text(json_get_integer(request, "time"), time));
	end_row(printer);
	json_array_foreach(outcomes, i, outcome)
	{
		begin_row(printer, "");
		text_add(&printer->line, "%s %s", json_get_text_or(outcome, "nodes", ""),
			 json_get_text_or(outcome, "text", ""));
		if (json_get_integer(outcome, "times") > 1)
			text_add(&printer->line, ", %lld times",
				 json_get_integer(outcome, "times"));
		if (i + 1 == json_array_size(outcomes) && json_get_integer(request, "omitted"))
			text_add(&printer->line, ", and %lld more",
				 json_get_integer(request, "omitted"));
		end_row(printer);
	}
}

static void print_waits(struct story_printer *printer, const json_t *waits)
{
	const json_t *wait;
	size_t i;

	json_array_foreach(waits, i, wait)
	{
		begin_row(printer, i ? "" : "at the end");
		text_add(&printer->line, "%s %s", json_get_text_or(wait, "node", ""),
			 json_get_text_or(wait, printer->length == STORY_BRIEF ? "brief" : "text",
					  ""));
		end_row(printer);
	}
}

bool story_has_brief_form(const json_t *story)
{
	return json_get_text(story, "summary") != NULL;
}

void story_print(FILE *out, const json_t *story, enum story_length length, const char *margin,
		 bool from_zero)
{
	const bool is_brief = length == STORY_BRIEF && story_has_brief_form(story);
	struct story_printer printer = {.out = out,
					.margin = margin,
					.from_zero = from_zero,
					.length = is_brief ? STORY_BRIEF : STORY_FULL};
	json_t *rows = is_brief ? json_incref(json_object_get(story, "rows")) : full_rows(story);
	const json_t *subjects = json_object_get(story, "subjects");
	const char *guard = json_get_text(story, "broken_guard");

	if (is_brief) {
		const char *summary = json_get_text(story, "summary");

		text_add(&printer.line, "%s%s", summary,
			 summary[0] && summary[strlen(summary) - 1] == '.' ? "" : ".");
		flush_line(&printer, 0);
	}
	print_table(&printer, rows,
		    json_get_integer(story, is_brief ? "earlier_faults" : "omitted_faults"));
	json_decref(rows);
	print_row(&printer, "rule", is_brief ? json_get_text(story, "rule") : NULL);
	print_row(&printer, "result", is_brief ? json_get_text(story, "operations") : NULL);
	print_row(&printer, "broken guard",
		  is_brief ? json_get_text_or(story, "guard_rule", guard) : guard);
	print_list(&printer, "result", json_object_get(story, "results"),
		   is_brief && json_is_true(json_object_get(story, "summary_has_result")));
	print_list(&printer, "value", json_object_get(story, "values"), 0);
	for (size_t i = 0; !is_brief && i < json_array_size(subjects); i++)
		print_subject(&printer, json_array_get(subjects, i));
	print_row(&printer, "partial heal", json_get_text(story, "partial_heal"));
	print_request(&printer, json_object_get(story, "request"));
	print_waits(&printer, json_object_get(story, "waits"));
	print_row(&printer, "hint", json_get_text(story, "hint"));
	free(printer.line.bytes);
}

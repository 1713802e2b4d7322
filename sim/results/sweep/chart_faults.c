/* See chart_faults.h. */
#include "sim/results/sweep/chart_faults.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"

enum { ONSET_ROWS = 4 };
#define ONSET_PADDING_CM 0.15

/* Faults are the same if they come from one entry of the scenario, or else start together. */
static bool is_same_fault(const struct chart_fault *a, const struct chart_fault *b)
{
	return a->entry == b->entry && (a->entry || a->from == b->from);
}

/* Collects the counterparts of a fault, at most one from each run, and sets their `has_onset`. */
static struct chart_onset gather_onset(struct chart *chart, size_t index, bool has_onset)
{
	const struct chart_fault *fault = &chart->faults[index];
	struct chart_onset onset = {.first = fault->from,
				    .last = fault->from,
				    .name = fault->name,
				    .kind = fault->kind};

	for (size_t i = index, run = 0; i < chart->fault_count; i++) {
		struct chart_fault *other = &chart->faults[i];

		if (other->has_onset || other->run == run || !is_same_fault(fault, other) ||
		    strcmp(other->kind, fault->kind) != 0)
			continue;
		run = other->run;
		other->has_onset = has_onset;
		onset.runs++;
		onset.first = fmin(onset.first, other->from);
		onset.last = fmax(onset.last, other->from);
		if (strcmp(other->name, fault->name) != 0)
			onset.name = fault->kind;
	}
	return onset;
}

/* Curves share an onset if it has the same name and overlapping times. */
static void add_onset(struct chart *chart, struct chart_onset onset)
{
	for (size_t i = 0; i < chart->onset_count; i++) {
		struct chart_onset *other = &chart->onsets[i];
		bool overlaps = other->first <= onset.last && onset.first <= other->last;

		if (!overlaps || other->curves & onset.curves ||
		    strcmp(other->name, onset.name) != 0)
			continue;
		other->first = fmin(other->first, onset.first);
		other->last = fmax(other->last, onset.last);
		other->runs += onset.runs;
		other->curves |= onset.curves;
		return;
	}
	chart->onsets = array_reserve(chart->onsets, chart->onset_count, 1, sizeof(onset));
	chart->onsets[chart->onset_count++] = onset;
}

void chart_faults_group(struct chart *chart, size_t curve, size_t first, size_t runs)
{
	for (size_t i = first; i < chart->fault_count; i++) {
		const struct chart_fault *fault = &chart->faults[i];
		bool is_common = fault->entry || (fault->run == chart->faults[first].run &&
						  gather_onset(chart, i, false).runs == runs);

		if (fault->has_onset || !is_common)
			continue;
		struct chart_onset onset = gather_onset(chart, i, true);

		onset.curves = 1U << curve;
		add_onset(chart, onset);
	}
}

/* ---- Labels ---------------------------------------------------------------------------------- */

static int by_first_start(const void *a, const void *b)
{
	const struct chart_onset *x = a, *y = b;

	if (x->first != y->first)
		return x->first < y->first ? -1 : 1;
	return x->curves != y->curves ? (int)x->curves - (int)y->curves : strcmp(x->name, y->name);
}

/* Onsets at one position share a label, as in "crash / partition". A label that is longer than
 * `room` cm becomes their kind, if it is the only label or a shared one. Otherwise it becomes their
 * numbers, and their kind if that needs only half of the room. */
static void name_onsets(struct chart *chart, double room)
{
	struct chart_onset *onsets = chart->onsets;

	for (size_t first = 0, end; first < chart->onset_count; first = end) {
		struct text names = {0}, numbers = {0};
		const char *kind = onsets[first].kind;

		end = first + 1;
		if (isnan(onsets[first].x))
			continue;
		text_add(&names, "%s", onsets[first].name);
		for (; end < chart->onset_count && onsets[end].x - onsets[first].x < 0.03; end++) {
			kind = strcmp(onsets[end].kind, kind) != 0 ? "" : kind;
			if (strcmp(onsets[end].name, onsets[end - 1].name) != 0)
				text_add(&names, " / %s", onsets[end].name);
		}
		text_add(&numbers, "%zu", first + 1);
		if (end > first + 1)
			text_add(&numbers, "–%zu", end);
		if (*kind && chart_text_cm(numbers.bytes) + chart_text_cm(kind) <= room / 2)
			text_add(&numbers, ": %s", kind);
		const bool shows_kind = *kind && chart_text_cm(kind) <= room &&
					(end > first + 1 || chart->onset_count == 1);

		snprintf(onsets[first].text, SWEEP_LABEL_MAX, "%s",
			 chart_text_cm(names.bytes) <= room ? names.bytes
			 : shows_kind                       ? kind
							    : numbers.bytes);
		free(numbers.bytes);
		free(names.bytes);
	}
}

static bool labels_collide(const struct chart_onset *a, const struct chart_onset *b)
{
	const struct chart_onset *low = a->row < b->row ? a : b, *high = low == a ? b : a;

	if (a->row == b->row)
		return a->left < b->right && b->left < a->right;
	return low->row && low->left < high->x && high->x < low->right;
}

/* Uses the lowest free row on one side of the line. Returns false if there is none. */
static bool place_onset(const struct chart *chart, struct chart_onset *onset, bool on_left,
			double width)
{
	const double length = chart_text_cm(onset->text) + ONSET_PADDING_CM;

	onset->left = on_left ? onset->x - length : onset->x;
	onset->right = onset->left + length;
	if (onset->left < 0 || onset->right > width)
		return false;
	for (onset->row = 1; onset->row <= ONSET_ROWS; onset->row++) {
		bool is_free = true;

		for (size_t i = 0; is_free && i < chart->onset_count; i++)
			is_free = &chart->onsets[i] == onset ||
				  !labels_collide(onset, &chart->onsets[i]);
		if (is_free)
			return true;
	}
	return false;
}

/* Places all labels or none, starting from the side that they prefer. */
static bool place_onsets(struct chart *chart, bool on_left, double width)
{
	const size_t count = chart->onset_count;
	bool fits = true;

	for (size_t i = 0; fits && i < count; i++) {
		struct chart_onset *onset = &chart->onsets[on_left ? i : count - 1 - i];

		fits = !onset->text[0] || place_onset(chart, onset, on_left, width) ||
		       place_onset(chart, onset, !on_left, width);
	}
	for (size_t i = 0; !fits && i < count; i++)
		chart->onsets[i].row = 0;
	return fits;
}

void chart_faults_place(struct chart *chart, double left, double width)
{
	static const double rooms[] = {INFINITY, 4, 2.5, 1.2, 0};
	const struct chart_axis *x = &chart->x;

	if (!chart->onset_count)
		return;
	qsort(chart->onsets, chart->onset_count, sizeof(*chart->onsets), by_first_start);
	for (size_t i = 0; i < chart->onset_count; i++) {
		struct chart_onset *onset = &chart->onsets[i];
		bool is_visible = onset->first >= x->min && onset->first < x->max;

		onset->x = is_visible ? left + chart_axis_cm(x, onset->first) : NAN;
	}
	for (size_t i = 0; i < sizeof(rooms) / sizeof(rooms[0]); i++) {
		name_onsets(chart, rooms[i]);
		if (place_onsets(chart, false, width) || place_onsets(chart, true, width))
			return;
	}
}

/* ---- The caption ----------------------------------------------------------------------------- */

static void describe_starts(const struct chart *chart, const struct chart_onset *onset, FILE *out)
{
	const char *separator = ": ";

	fprintf(out, "%s, starting at %.6g", onset->name, onset->first / 1e9);
	if (onset->last > onset->first)
		fprintf(out, " to %.6g", onset->last / 1e9);
	fputs(" s", out);
	if (onset->runs < chart->runs)
		fprintf(out, " in %zu of %zu runs", onset->runs, chart->runs);
	for (size_t i = 0; onset->runs < chart->runs && i < chart->curve_count; i++)
		if (onset->curves >> i & 1 && chart->curves[i].label[0]) {
			fprintf(out, "%s%s", separator, chart->curves[i].label);
			separator = "; ";
		}
	fputc('\n', out);
}

static void describe_kind(const struct chart *chart, const char *kind, FILE *out)
{
	struct chart_onset all = {.first = INFINITY, .name = kind};
	size_t count = 0, run = 0;

	for (size_t i = 0; i < chart->fault_count; i++) {
		const struct chart_fault *fault = &chart->faults[i];

		if (fault->has_onset || strcmp(fault->kind, kind) != 0)
			continue;
		count++;
		all.runs += fault->run != run;
		all.first = fmin(all.first, fault->from);
		all.last = fmax(all.last, fault->from);
		run = fault->run;
	}
	if (!count)
		return;
	fprintf(out, "  %zu random fault%s without a line: ", count, plural(count));
	describe_starts(chart, &all, out);
}

void chart_faults_describe(const struct chart *chart, FILE *out)
{
	if (chart->fault_count)
		fputs(chart->onset_count ? "Faults, with a vertical line at the earliest start:\n"
					 : "Faults:\n",
		      out);
	for (size_t i = 0; i < chart->onset_count; i++) {
		fprintf(out, "  %zu: ", i + 1);
		describe_starts(chart, &chart->onsets[i], out);
	}
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		describe_kind(chart, fault_kinds[kind].name, out);
}

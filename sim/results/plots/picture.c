/* What the pictures of a run share: see picture.h. */
#include "sim/results/plots/picture.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"

bool is_probe(const struct recorded *run, const struct timed_call *call)
{
	return run->healed >= 0 && call->invoked > run->healed;
}

/* Roles and waits can change after the heal, but operations are measured only until then. */
nanoseconds axis_end(const struct recorded *run, enum plot plot)
{
	nanoseconds heal = run->healed >= 0 ? run->healed : run->ended;
	nanoseconds last = plot == PLOT_LEADERS ? heal : 0;

	for (size_t i = 0; i < run->count; i++)
		if (!is_probe(run, &run->calls[i]))
			last = greater(last, lesser(run->calls[i].ended, heal));
	for (unsigned i = 0; i < run->fault_count; i++) {
		const struct recorded_fault *fault = &run->faults[i];

		last = greater(last, fault->ended < heal ? greater(fault->began, fault->ended)
							 : fault->began);
	}
	for (size_t i = 0; plot == PLOT_LEADERS && i < run->state_count; i++)
		last = greater(last, run->states[i].time);
	for (size_t i = 0; plot == PLOT_TRANSACTIONS && i < run->vote_count; i++) {
		const struct recorded_vote *vote = &run->votes[i];

		if (vote->decided < 0 || vote->voted <= heal ||
		    vote->decided - vote->voted > heal / 100)
			last = greater(last, vote->decided < 0 ? run->ended : vote->decided);
	}
	if (run->judge[0])
		last = greater(last, run->violated);
	return last > 0 ? lesser(last + last / 25, run->ended) : run->ended;
}

double axis_seconds(const struct show *show, double cm)
{
	return seconds(show->end) * cm / inner_cm(show->column);
}

/* ---- Faults, each in a lane where its bar and its name have room ----------------------------- */

static double label_seconds(const struct show *show, const char *label)
{
	return axis_seconds(show, (double)strlen(label) * LETTER_CM + 0.35);
}

/* Sets "crash n1", "crash" or "3". The user's label replaces the first two. */
static void set_label(const struct show *show, struct band *band)
{
	int length = show->naming == NAMED_WHOLLY ? LABEL_MAX : (int)strcspn(band->what, " ");

	if (band->after_heal)
		snprintf(band->label, LABEL_MAX, "heal: %s", band->what);
	else if (show->naming == NAMED_BY_NUMBER)
		snprintf(band->label, LABEL_MAX, "%td", band - show->bands + 1);
	else if (band->name)
		snprintf(band->label, LABEL_MAX, "%s", band->name);
	else
		snprintf(band->label, LABEL_MAX, "%.*s", length, band->what);
}

/* Puts bar and name into the first lane that has room for both, the name on either side. */
static bool find_lane(const struct show *show, const double lane_end[LANES_MAX], struct band *band)
{
	double from = seconds(band->from), length = label_seconds(show, band->label);

	for (band->lane = 0; band->lane < LANES_MAX; band->lane++) {
		double end = lane_end[band->lane];

		band->to_the_left = end > from || from + length > seconds(show->end);
		if (!band->to_the_left || end <= from - length)
			return true;
	}
	return false;
}

/* False: one at least has no room; it is in the last lane, without a name. */
static bool place_bands(struct show *show)
{
	double lane_end[LANES_MAX + 1];
	bool all = true;

	for (unsigned i = 0; i <= LANES_MAX; i++) /* names may reach into the margin */
		lane_end[i] = -axis_seconds(show, LEFT_CM - 0.1);
	show->lanes = 0;
	for (struct band *band = show->bands; band < show->bands + show->band_count; band++) {
		double end = seconds(band->to);

		set_label(show, band);
		bool fits = find_lane(show, lane_end, band);

		if (!fits && band->after_heal) { /* the caption tells whom it left behind */
			snprintf(band->label, LABEL_MAX, "heal");
			fits = find_lane(show, lane_end, band);
		}
		if (!fits) {
			band->lane = LANES_MAX;
			band->label[0] = '\0';
			all = false;
		} else if (!band->to_the_left) {
			end = fmax(end, seconds(band->from) + label_seconds(show, band->label));
		}
		lane_end[band->lane] = fmax(lane_end[band->lane], end);
		if (band->lane + 1 > show->lanes)
			show->lanes = band->lane + 1;
	}
	return all;
}

/* In a lane below the faults; as many words beside its line, where there is more room, as fit. */
static void place_violation(struct show *show)
{
	const struct recorded *run = show->run;
	struct band *band = &show->violation;
	double room = seconds(show->end - run->violated);
	char accused[8] = "";

	*band = (struct band){.from = run->violated, .to = run->violated};
	if (!run->judge[0])
		return;
	band->lane = show->lanes++;
	band->to_the_left = 2 * run->violated > show->end;
	if (band->to_the_left)
		room = seconds(run->violated) + axis_seconds(show, LEFT_CM - 0.1);
	if (run->accused >= 0)
		snprintf(accused, sizeof(accused), ", n%d", run->accused + 1);
	snprintf(band->label, LABEL_MAX, "violated: %s%s", run->judge, accused);
	if (label_seconds(show, band->label) > room)
		snprintf(band->label, LABEL_MAX, "%s%s", run->judge, accused);
	if (label_seconds(show, band->label) > room)
		snprintf(band->label, LABEL_MAX, "violated");
}

static int by_beginning(const void *a, const void *b)
{
	const struct band *x = a, *y = b;

	if (x->from != y->from)
		return x->from < y->from ? -1 : 1;
	return (x->what > y->what) - (x->what < y->what);
}

/* In order of their beginning; those of one moment as the verdict has them. What the heal did comes
 * last, for no fault begins after it. */
void place_faults(struct show *show)
{
	const struct recorded *run = show->run;

	show->bands = array_new(run->fault_count + 2, sizeof(*show->bands));
	for (unsigned i = 0; i < run->fault_count; i++) {
		const struct recorded_fault *fault = &run->faults[i];

		show->bands[i] = (struct band){.from = fault->began,
					       .to = fault->ended < 0 ? run->ended : fault->ended,
					       .what = fault->what,
					       .name = fault->label[0] ? fault->label : NULL};
	}
	qsort(show->bands, run->fault_count, sizeof(*show->bands), by_beginning);
	show->band_count = run->fault_count;
	if (run->heal[0] && run->healed >= 0 && run->healed < show->end)
		show->bands[show->band_count++] = (struct band){.from = run->healed,
								.to = run->ended,
								.what = run->heal,
								.after_heal = true};
	while (!place_bands(show) && show->naming < NAMED_BY_NUMBER)
		show->naming++;
	place_violation(show);
}

/* ---- Blocks of data -------------------------------------------------------------------------- */

void begin_block(FILE *out, const char *name, const char *columns)
{
	fprintf(out, "# %s\n# %s\n", name, columns);
}

void end_block(FILE *out)
{
	fputs("NaN NaN NaN NaN NaN\n\n\n", out);
}

void plot_write_label(FILE *out, const char *text, size_t size)
{
	for (size_t at = 0, length; at < size; at += length ? length : 1) {
		length = text_character(text + at, size - at);
		if (!length || (unsigned char)text[at] < ' ')
			fputc('?', out);
		else if (text[at] == '"')
			/* gnuplot keeps the low byte, 042. An escape that starts with 0 would
			 * include a following digit, and \" would end the field. */
			fputs("\\442", out);
		else if (text[at] == '\\')
			fputs("\\134", out);
		else
			fwrite(text + at, 1, length, out);
	}
}

/* Names beside the ticks of their bars. */
static void write_labels(const struct show *show, const char *block, bool to_the_left, FILE *out)
{
	begin_block(out, block, "position (s), lane, label");
	for (unsigned i = 0; i <= show->band_count; i++) {
		const struct band *band = i < show->band_count ? &show->bands[i] : &show->violation;

		if (!band->label[0] || band->to_the_left != to_the_left)
			continue;
		fprintf(out, "%.6f %u \"", seconds(band->from), band->lane);
		plot_write_label(out, band->label, strlen(band->label));
		fputs("\"\n", out);
	}
	end_block(out);
}

static void write_violation(const struct show *show, FILE *out)
{
	const struct band *band = &show->violation;

	begin_block(out, "violation", "time (s), lane of the violating node, lane of the label");
	if (band->label[0] && show->run->accused >= 0)
		fprintf(out, "%.6f %d %u\n", seconds(band->from), show->run->accused, band->lane);
	else if (band->label[0])
		fprintf(out, "%.6f NaN %u\n", seconds(band->from), band->lane);
	end_block(out);
}

void write_faults(const struct show *show, FILE *out)
{
	double least = axis_seconds(show, 0.03); /* so that a moment is seen */

	begin_block(out, "faults", "from (s), to (s), lane");
	for (unsigned i = 0; i < show->band_count; i++) {
		const struct band *band = &show->bands[i];
		double from = seconds(band->from);

		fprintf(out, "%.6f %.6f %u\n", from,
			fmax(seconds(lesser(band->to, show->end)), from + least), band->lane);
	}
	end_block(out);
	write_labels(show, "right-of", false, out);
	write_labels(show, "left-of", true, out);
	begin_block(out, "shade", "from (s), to (s): intervals in which any fault is active");
	for (unsigned i = 0, last; i < show->band_count && !show->bands[i].after_heal; i = last) {
		nanoseconds to = show->bands[i].to;

		for (last = i + 1; last < show->band_count && !show->bands[last].after_heal &&
				   show->bands[last].from <= to;
		     last++)
			to = show->bands[last].to > to ? show->bands[last].to : to;
		double from = seconds(show->bands[i].from);

		to = lesser(to, show->end);
		fprintf(out, "%.6f %.6f\n", from,
			seconds(to) < from + least ? from + least : seconds(to));
	}
	end_block(out);
	begin_block(out, "heal", "time (s)");
	if (show->run->healed >= 0 && show->run->healed <= show->end)
		fprintf(out, "%.6f\n", seconds(show->run->healed));
	end_block(out);
	begin_block(out, "warm-up", "end (s)");
	if (show->run->warmup > 0)
		fprintf(out, "%.6f\n", seconds(lesser(show->run->warmup, show->end)));
	end_block(out);
	write_violation(show, out);
}

/* ---- Ticks ----------------------------------------------------------------------------------- */

/* The decade's power of ten, in letters: "0.001", "1000". */
static int letters_of(double value)
{
	return snprintf(NULL, 0, "%g", pow(10, floor(log10(value))));
}

void write_ticks(char axis, double least, double most, double cm, FILE *out)
{
	/* A logarithmic axis needs a positive, finite range; otherwise the loop would not end. */
	if (!(least > 0 && least < most && isfinite(most))) {
		fprintf(out, "%c_ticks = '1'\n", axis);
		return;
	}
	double decade = cm / log10(most / least);
	double apart = axis == 'y' ? 0.36
				   : fmax(letters_of(least), letters_of(most)) * LETTER_CM + 0.2;
	const char *numbered = decade * log10(2) >= apart   ? "125"
			       : decade * log10(3) >= apart ? "13"
							    : "1";
	const char *comma = "";

	fprintf(out, "%c_ticks = '", axis);
	for (int power = (int)floor(log10(least)); pow(10, power) <= most; power++)
		for (int digit = 1; digit <= 9; digit++) {
			double value = digit * pow(10, power);

			if (value < least || value > most)
				continue;
			if (strchr(numbered, '0' + digit) && (decade >= apart || power % 2 == 0))
				fprintf(out, "%s%g", comma, value);
			else
				fprintf(out, "%s\"\" %g 1", comma, value);
			comma = ", ";
		}
	fputs("'\n", out);
}

/* ---- What is not there ----------------------------------------------------------------------- */

const char *nothing_begun(const struct show *show)
{
	return show->run->count ? NULL : "no operation was invoked";
}

const char *nothing_succeeded(const struct show *show)
{
	size_t count;

	if (!show->run->count)
		return nothing_begun(show);
	free(sorted_latencies(show->run, -1, &count));
	return count ? NULL : "no operation succeeded in the measured interval";
}

const char *nothing_voted(const struct show *show)
{
	return show->run->vote_count ? NULL : "no node voted for a transaction";
}

/* ---- Parts of time --------------------------------------------------------------------------- */

nanoseconds bucket_end(const struct recorded *run, unsigned bucket)
{
	nanoseconds until = run->healed >= 0 ? run->healed : run->ended;
	nanoseconds end = (bucket + 1) * run->width;

	return end < until ? end : until;
}

void show_set_series(struct show *show, enum plot plot)
{
	enum { SLICES_MAX = 2000 };
	const struct recorded *run = show->run;
	nanoseconds until = run->healed >= 0 ? run->healed : run->ended;
	nanoseconds width = greater(show->window ? show->window : run->width,
				    greater(until - 1, 0) / SLICES_MAX + 1);

	if (plot == PLOT_LOAD) {
		width = run->load_count ? run->load[0].to : 1;
		until = run->load_count ? run->load[run->load_count - 1].to : 0;
		if (until / width >= run->load_count)
			until = width * run->load_count;
	}
	struct slices slices = slices_new(0, until, width, run->deadline);

	for (size_t i = 0; i < run->count; i++)
		if (plot != PLOT_RIBBON || !call_is_refusal(&run->calls[i], run->deadline))
			slices_add_call(&slices, &run->calls[i]);
	show->series = time_series_new(&slices, 1);
	time_series_add_fault(&show->series, 0, -1, run->warmup);
	for (unsigned i = 0; i < run->fault_count; i++)
		time_series_add_fault(&show->series, 0, run->faults[i].began, run->faults[i].ended);
	time_series_analyze(&show->series, plot == PLOT_RIBBON);
	slices_free(&slices);
}

struct time_window *show_windows(const struct show *show, const char *metric, size_t *count)
{
	return time_series_windows(&show->series, estimator_find(metric), show->window,
				   STATISTIC_MEAN, count);
}

void show_describe_windows(const struct show *show, const char *metric, FILE *out)
{
	size_t count;
	struct time_window *windows = show_windows(show, metric, &count);

	time_series_describe(&show->series, estimator_find(metric), windows, count, out);
	free(windows);
}

/*
 * A lane for each process, and in it how long it waited for decisions: from its vote for a
 * transaction on, with that transaction's locks held.
 *
 * Waits that are long enough to be seen are bars, those that overlap above each other; beside the
 * longest of a lane stands for whom it was. All others are one texture below the bars, so that a
 * run may have any number of them.
 */
#include "sim/results/plots/picture.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"

/* The least length of a bar, and what is closer together than that is one in the texture. */
#define BAR_CM 0.1
#define GAP_CM 0.04
/* Of a row, where there is room, and of all lanes; the rows' part of a lane. */
#define ROW_CM     0.2
#define LANES_CM   12.0
#define ROWS_SHARE 0.74
#define TEXT_CM    0.19 /* as high is what stands beside a bar */

/* The lowest row is the texture's; in the topmost, what has no row of its own lies over each other.
 */
enum { ROWS_MAX = 60 };

enum { COMMITTED, ABORTED, STILL_WAITS, OUTCOMES };
static const char *const outcome_names[OUTCOMES] = {"committed", "aborted", "undecided"};

static unsigned outcome_of(const struct recorded_vote *vote)
{
	return vote->decided < 0 ? STILL_WAITS : vote->commit ? COMMITTED : ABORTED;
}

static nanoseconds end_of(const struct show *show, const struct recorded_vote *vote)
{
	return vote->decided < 0 ? show->run->ended : vote->decided;
}

static double wait_of(const struct show *show, const struct recorded_vote *vote)
{
	return seconds(end_of(show, vote) - vote->voted);
}

/* ---- Rows ------------------------------------------------------------------------------------ */

struct rows {
	unsigned count;
	uint8_t *of; /* each vote, malloced; 0: the texture's */
};

/* Each bar lies in the lowest row that is free. */
static struct rows place_votes(const struct show *show)
{
	const struct recorded *run = show->run;
	nanoseconds taken[PROCESSES_MAX][ROWS_MAX] = {{0}};
	struct rows rows = {.count = 1, .of = array_new(run->vote_count + 1, 1)};

	for (size_t i = 0; i < run->vote_count; i++) {
		const struct recorded_vote *vote = &run->votes[i];
		nanoseconds *until = taken[vote->process];
		unsigned row = 1;

		if (wait_of(show, vote) < axis_seconds(show, BAR_CM))
			continue;
		while (row + 1 < ROWS_MAX && until[row] > vote->voted)
			row++;
		until[row] = end_of(show, vote);
		rows.of[i] = (uint8_t)row;
		rows.count = row >= rows.count ? row + 1 : rows.count;
	}
	return rows;
}

static double lane_of(const struct show *show, const struct rows *rows)
{
	return fmax(lane_cm(show),
		    fmin(rows->count * ROW_CM / ROWS_SHARE, LANES_CM / show->run->process_count));
}

/* In lanes, from the first one's middle down. */
static double height_of(const struct rows *rows, unsigned process, unsigned row)
{
	return process - ROWS_SHARE * ((row + 0.5) / rows->count - 0.5);
}

/* ---- What is drawn --------------------------------------------------------------------------- */

static const char columns[] = "y (lanes), from (s), to (s)";

static void write_bars_of(const struct show *show, const struct rows *rows, unsigned outcome,
			  FILE *out)
{
	begin_block(out, outcome_names[outcome], columns);
	for (size_t i = 0; i < show->run->vote_count; i++) {
		const struct recorded_vote *vote = &show->run->votes[i];

		if (rows->of[i] && outcome_of(vote) == outcome)
			fprintf(out, "%.4f %.6f %.6f\n",
				height_of(rows, vote->process, rows->of[i]), seconds(vote->voted),
				seconds(end_of(show, vote)));
	}
	end_block(out);
}

static void write_texture(const struct show *show, const struct rows *rows, FILE *out)
{
	double gap = axis_seconds(show, GAP_CM);

	begin_block(out, "short", columns);
	for (unsigned process = 0; process < show->run->process_count; process++) {
		double height = height_of(rows, process, 0);
		double from = -1, to = -1; /* of what is not written yet */

		for (size_t i = 0; i < show->run->vote_count; i++) {
			const struct recorded_vote *vote = &show->run->votes[i];

			if (rows->of[i] || vote->process != process || vote->voted > show->end)
				continue;
			if (from >= 0 && seconds(vote->voted) > to + gap) {
				fprintf(out, "%.4f %.6f %.6f\n", height, from, to);
				from = -1;
			}
			from = from < 0 ? seconds(vote->voted) : from;
			to = fmax(to, seconds(end_of(show, vote)));
		}
		if (from >= 0)
			fprintf(out, "%.4f %.6f %.6f\n", height, from, to);
	}
	end_block(out);
}

/* Is there room for text beside that bar: no other in its way, and no line across all lanes? */
static bool is_free(const struct show *show, const struct rows *rows,
		    const struct recorded_vote *bar, double from, double to)
{
	const double lines[] = {seconds(show->run->healed), seconds(show->violation.from)};
	double row_cm = lane_of(show, rows) * ROWS_SHARE / rows->count;
	int row = rows->of[bar - show->run->votes];

	for (unsigned i = 0; i < 2; i++)
		if (lines[i] > from && lines[i] < to)
			return false;
	for (size_t i = 0; i < show->run->vote_count; i++) {
		const struct recorded_vote *vote = &show->run->votes[i];

		if (vote != bar && vote->process == bar->process &&
		    abs(rows->of[i] - row) * row_cm < TEXT_CM && seconds(vote->voted) < to &&
		    seconds(end_of(show, vote)) > from)
			return false;
	}
	return from >= 0 && to <= seconds(show->end);
}

/* The longest wait of a process, or of all of them; NULL: there is none. */
static const struct recorded_vote *longest_of(const struct show *show, int process)
{
	const struct recorded_vote *longest = NULL;

	for (size_t i = 0; i < show->run->vote_count; i++) {
		const struct recorded_vote *vote = &show->run->votes[i];

		if ((process < 0 || vote->process == (unsigned)process) &&
		    (!longest || wait_of(show, vote) > wait_of(show, longest)))
			longest = vote;
	}
	return longest;
}

/* "3.05 s for n1". A coordinator waits for votes or acceptors, not for itself. */
static void say_wait(const struct show *show, const struct recorded_vote *vote, char text[40])
{
	double took = wait_of(show, vote);
	int length = snprintf(text, 40, "%.*f s", took < 10 ? 2 : 0, took);

	if (vote->coordinator == vote->process + 1)
		snprintf(text + length, 40 - (size_t)length, " as coordinator");
	else if (vote->coordinator)
		snprintf(text + length, 40 - (size_t)length, " for n%u", vote->coordinator);
}

/* Behind the longest bar of each lane, or before it, where there is room. */
static void write_waits(const struct show *show, const struct rows *rows, FILE *out)
{
	char text[40];

	begin_block(out, "waits", "position (s), y (lanes), duration and coordinator");
	for (unsigned process = 0; process < show->run->process_count; process++) {
		const struct recorded_vote *vote = longest_of(show, (int)process);
		unsigned row = vote ? rows->of[vote - show->run->votes] : 0;

		if (!row)
			continue;
		say_wait(show, vote, text);
		double length = axis_seconds(show, (double)strlen(text) * LETTER_CM + 0.1);
		double at = seconds(end_of(show, vote));

		if (!is_free(show, rows, vote, at, at + length))
			at = seconds(vote->voted) - length;
		if (is_free(show, rows, vote, at, at + length))
			fprintf(out, "%.6f %.4f \"%s\"\n", at, height_of(rows, process, row), text);
	}
	end_block(out);
}

void transactions_data(const struct show *show, FILE *out)
{
	struct rows rows = place_votes(show);

	write_faults(show, out);
	write_lane_names(show, out);
	for (unsigned kind = BARS_DOWN; kind < BARS; kind++)
		write_bars(show, kind, out);
	write_texture(show, &rows, out);
	for (unsigned i = 0; i < OUTCOMES; i++)
		write_bars_of(show, &rows, i, out);
	write_waits(show, &rows, out);
	free(rows.of);
}

void transactions_sizes(const struct show *show, FILE *out)
{
	const struct recorded *run = show->run;
	struct rows rows = place_votes(show);
	bool seen[OUTCOMES] = {false}, has_short = false;

	for (size_t i = 0; i < run->vote_count; i++)
		*(rows.of[i] ? &seen[outcome_of(&run->votes[i])] : &has_short) = true;
	free(rows.of);
	fprintf(out, "nodes = %u\nlane = %g\nrow_of_lane = %.6f\nhas_short = %d\n",
		run->process_count, lane_of(show, &rows), ROWS_SHARE / rows.count, has_short);
	for (unsigned kind = BARS_DOWN; kind < BARS; kind++)
		write_seen(show, kind, out);
	for (unsigned i = 0; i < OUTCOMES; i++)
		fprintf(out, "has_%s = %d\n", outcome_names[i], seen[i]);
}

void transactions_caption(const struct show *show, FILE *out)
{
	const struct recorded_vote *longest = longest_of(show, -1);
	char text[40];

	fputs("Time that each node spent in doubt. A bar runs from the node's yes vote on a "
	      "transaction until it learns the decision; the node holds the transaction's locks "
	      "for that time. The longest bar in a lane is labelled with its duration and the "
	      "coordinator that the node waited for, if that is another node. Waits that are too "
	      "short for a bar are merged "
	      "into the grey strip. ",
	      out);
	if (longest) {
		say_wait(show, longest, text);
		fprintf(out, "Waits: %zu. Longest: n%u waited %s, starting at %.3f s. ",
			show->run->vote_count, longest->process + 1, text, seconds(longest->voted));
	}
	fputs("A line below a lane shows when the node was down, paused, or cut off (running, but "
	      "unable to reach a quorum).\n",
	      out);
}

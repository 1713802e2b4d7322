/*
 * What the pictures of a run share: its faults in lanes above each, blocks of data, and equal parts
 * of time. Each picture is a row of the table in plots.c and a file of its own.
 */
#ifndef SIM_RESULTS_PICTURE_H
#define SIM_RESULTS_PICTURE_H

#include "sim/results/formats/recorded.h"
#include "sim/results/metrics/time_series.h"

enum { LABEL_MAX = 120, LANES_MAX = 8 };

/* A fault, or whom the heal left behind, in a lane where its bar and its name have room. */
struct band {
	nanoseconds from, to;
	const char *what, *name; /* Its kind and target, and the user's label or NULL. */
	bool to_the_left; /* its name ends at its beginning */
	bool after_heal;
	unsigned lane;
	char label[LABEL_MAX]; /* "": there is no room */
};

/* By all that they did; where that has no room by their kind, or by numbers. */
enum naming { NAMED_WHOLLY, NAMED_BY_KIND, NAMED_BY_NUMBER };

/* One run, as its pictures need it. */
struct show {
	const struct recorded *run;
	bool column;        /* COLUMN_CM wide, not PAGE_CM */
	nanoseconds end;    /* Of the time axis; see axis_end(). */
	nanoseconds window; /* The width of windows of time, or 0 to choose it. */
	struct time_series series; /* Only in a plot that has windows. */
	struct band *bands; /* malloced */
	unsigned band_count, lanes;
	enum naming naming;    /* of the bands */
	struct band violation; /* below the faults; without a label there is none */
};

/* Centimetres: of a picture, its margins, and a letter of 8 pt. */
#define PAGE_CM   17.5
#define COLUMN_CM 8.5
#define LEFT_CM   1.75
#define RIGHT_CM  0.35
#define LETTER_CM 0.155

static inline double milliseconds(nanoseconds time)
{
	return (double)time / 1e6;
}
/* Between the margins. */
static inline double inner_cm(bool column)
{
	return (column ? COLUMN_CM : PAGE_CM) - LEFT_CM - RIGHT_CM;
}
/* Seconds that so many centimetres are on the time axis. */
double axis_seconds(const struct show *, double cm);

/* Returns the time at which a plot's axis ends: soon after the last thing that it shows. */
nanoseconds axis_end(const struct recorded *, enum plot);
/* Returns true for an operation that was invoked after the heal to check liveness. */
bool is_probe(const struct recorded *, const struct timed_call *);

void place_faults(struct show *);
/* A block ends with an undefined point, so that none is empty. */
void begin_block(FILE *, const char *name, const char *columns);
void end_block(FILE *);
/* Writes text inside a quoted data field, with quotes and backslashes escaped for gnuplot. */
void plot_write_label(FILE *, const char *text, size_t size);
/* The blocks that every picture over time has: the warm-up, faults, the heal, the violation. */
void write_faults(const struct show *, FILE *);

/*
 * The ticks of a logarithmic axis, 'x' or 'y', of so many centimetres: as many of them numbered as
 * have room (1, 2 and 5 of each power of ten, or 1 and 3, or 1 alone, or that of each second one).
 */
void write_ticks(char axis, double least, double most, double cm, FILE *);

/* Sets `series` from the run's operations. For PLOT_LOAD, each slice is a row of the run's load. */
void show_set_series(struct show *, enum plot);
/* Returns the `*count` windows for a metric such as "throughput". The caller frees them. */
struct time_window *show_windows(const struct show *, const char *metric, size_t *count);
/* Writes time_series_describe() for these windows. */
void show_describe_windows(const struct show *, const char *metric, FILE *);
/* The last bucket may be cut short by the end of arrivals. */
nanoseconds bucket_end(const struct recorded *, unsigned bucket);
/* Why there is nothing to see; NULL: there is. */
const char *nothing_begun(const struct show *);
const char *nothing_succeeded(const struct show *);
const char *nothing_voted(const struct show *);
const char *nothing_told(const struct show *);

/* ---- A lane for each process ----------------------------------------------------------------- */

/* Leaders of one term and of the next have different colours. */
enum bars {
	BARS_FOLLOWER,
	BARS_CANDIDATE,
	BARS_EVEN,
	BARS_ODD,
	BARS_DOWN,
	BARS_PAUSED,
	BARS_CUT,
	BARS
};
/* The block of when processes were that. */
void write_bars(const struct show *, enum bars, FILE *);
/* Whether it can be seen: only then the legend names it. */
void write_seen(const struct show *, enum bars, FILE *);
/* The block of the lanes' names, as many as have room. */
void write_lane_names(const struct show *, FILE *);
/* The least height of a lane. */
double lane_cm(const struct show *);

/* ---- The pictures: data, what the script must know beforehand, and the words below ----------- */

void latency_data(const struct show *, FILE *);
void latency_sizes(const struct show *, FILE *);
void latency_caption(const struct show *, FILE *);
/* Writes the variables of a logarithmic axis for latencies in ms. It continues without ticks by the
 * factor `headroom`, unless that is 0. */
void latency_write_range(const struct show *, double least, double most, double headroom, FILE *);
const char *ribbon_nothing(const struct show *);
void ribbon_data(const struct show *, FILE *);
void ribbon_sizes(const struct show *, FILE *);
void ribbon_caption(const struct show *, FILE *);
void cdf_data(const struct show *, FILE *);
void cdf_sizes(const struct show *, FILE *);
void cdf_caption(const struct show *, FILE *);
void availability_data(const struct show *, FILE *);
void availability_sizes(const struct show *, FILE *);
void availability_caption(const struct show *, FILE *);
void leaders_data(const struct show *, FILE *);
void leaders_sizes(const struct show *, FILE *);
void leaders_caption(const struct show *, FILE *);
void transactions_data(const struct show *, FILE *);
void transactions_sizes(const struct show *, FILE *);
void transactions_caption(const struct show *, FILE *);
void load_data(const struct show *, FILE *);
void load_sizes(const struct show *, FILE *);
void load_caption(const struct show *, FILE *);
const char *nothing_loaded(const struct show *);
void messages_data(const struct show *, FILE *);
void messages_sizes(const struct show *, FILE *);
void messages_caption(const struct show *, FILE *);

/* ---- Distributions of latency ---------------------------------------------------------------- */

/* Successes invoked from the warm-up to the heal, sorted, malloced. `under_fault`: -1 all, 0 those
 * begun while no fault was active, 1 the others. */
nanoseconds *sorted_latencies(const struct recorded *, int under_fault, size_t *count);

#endif

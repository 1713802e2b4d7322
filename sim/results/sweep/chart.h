/* A panel of curves with error bars, censored values and reference curves: its layout, and its data
 * for reports/curves.gp. */
#ifndef SIM_RESULTS_CHART_H
#define SIM_RESULTS_CHART_H

#include "sim/results/sweep/chart_axis.h"

enum { CHART_HUES = 8 }; /* The colours of reports/curves.gp. */

/* Coordinates are in the base units of the axes. */
struct chart_point {
	struct statistic x, y;
	const char *remark; /* A static word beside the marker, or NULL. */
};

struct chart_points {
	struct chart_point *list;
	size_t count;
};

struct chart_stack {
	double parts[PATH_PARTS];
	double unsuccessful; /* The fraction of the operations that the bar leaves out. */
	double width;        /* On an axis of time; otherwise 0. */
	uint32_t category;   /* The index of its value of the x parameter, if there is one. */
};

struct chart_curve {
	char label[SWEEP_LABEL_MAX];
	struct chart_points markers;
	struct chart_points line;      /* If it is empty, a line may connect the markers. */
	struct chart_points reference; /* Third-party values for the same curve. */
	struct chart_points outages;   /* The x values of each start and end. */
	struct chart_stack *stacks;    /* For each marker, if the chart is stacked. */
	unsigned hue;                  /* From 1 to CHART_HUES, or 0 to follow the curves' order. */
	bool too_few;                  /* Most of the line is missing for lack of samples. */
	const char *absence; /* Static: why nothing of it is drawn, as in "no data"; or NULL. */
};

struct chart_fault {
	double from, to;
	const char *name, *kind; /* Borrowed: "crash n1" and "crash". */
	size_t run;              /* From 1. The faults of a run are adjacent. */
	int64_t entry;           /* Its number in the scenario's `faults`, or 0. */
	bool has_onset;          /* It belongs to one of the chart's onsets. */
};

/* The extent of all axes of a plot that show one quantity. */
struct chart_scale {
	char key[SWEEP_LABEL_MAX]; /* Empty if the entry is unused. */
	double extent[3];          /* The least, the least positive and the greatest value. */
	double reserved_cm;        /* For the arrows of bounds. */
};

struct chart {
	struct chart_scale *scales; /* Two entries for each panel, shared by all; or NULL. */
	struct chart_fault *faults;
	struct chart_onset *onsets; /* See chart_faults.h. */
	size_t fault_count, onset_count, runs;
	const char *reference_label; /* NULL means "reference". */
	bool bands;                  /* The limits of each line's y values are drawn as a band. */
	struct chart_axis x, y;
	bool connect; /* Lines connect the markers. */
	bool boxes;   /* Each marker is a bar from the x axis. */
	bool stacked; /* The bars have parts, and the names of the curves are below them. */
	char title[SWEEP_LABEL_MAX]; /* Below the legend, or empty. */
	char legend_title[SWEEP_LABEL_MAX];
	struct chart_curve curves[2 * PLOT_CURVES_MAX]; /* The second half: unmatched references. */
	size_t curve_count;
	unsigned panel; /* From 1 in a plot with several panels, and otherwise 0. */
};

/* Returns a coordinate that has no uncertainty. */
struct statistic chart_exact(double value);
void chart_points_add(struct chart_points *points, struct statistic x, struct statistic y);

/* Fits the axes. Writes the blocks of NAME.dat to `data`, and the variables of NAME.gp to `script`.
 */
void chart_write(struct chart *chart, bool column, FILE *data, FILE *script);
/* Returns the length in cm that the title of the y axis may have. */
double chart_y_title_cm(bool column);
/* Returns true if a marker is only a bound. */
bool chart_has_bounds(const struct chart *chart);
/* Returns true if a curve has an outage. */
bool chart_has_outages(const struct chart *chart);
/* Writes a line of the caption for each curve that has an `absence`. The legend omits them. */
void chart_describe_absences(const struct chart *chart, FILE *out);
void chart_free(struct chart *chart);

#endif

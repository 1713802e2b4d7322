/* Identifies the faults of a chart against time: by a line with a label, and in the caption. */
#ifndef SIM_RESULTS_CHART_FAULTS_H
#define SIM_RESULTS_CHART_FAULTS_H

#include "sim/results/sweep/chart.h"

/* A fault that runs have in common. */
struct chart_onset {
	double first, last;      /* Its earliest and latest start. */
	const char *name, *kind; /* Borrowed. */
	size_t runs;
	unsigned curves; /* A set. */
	/* Set by chart_faults_place(). Positions are in cm from the left edge of the image. */
	char text[SWEEP_LABEL_MAX]; /* Empty if it has no label of its own. */
	double x, left, right;      /* Of its line, and of its text. */
	unsigned row;               /* From 1 above the panel, or 0 without a label. */
};

/* Adds the onsets of a curve. Its `runs` runs have the chart's faults from index `first` on. */
void chart_faults_group(struct chart *chart, size_t curve, size_t first, size_t runs);
/* Places the labels above the fitted x axis, which starts at `left` in an image of `width` cm. Long
 * names become numbers if that is necessary. No text crosses another text or line. */
void chart_faults_place(struct chart *chart, double left, double width);
/* Lists the onsets by number, and all other faults by kind. */
void chart_faults_describe(const struct chart *chart, FILE *out);

#endif

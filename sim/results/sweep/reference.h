/* Reference curves from a user's CSV file, such as the data of a published figure. */
#ifndef SIM_RESULTS_REFERENCE_H
#define SIM_RESULTS_REFERENCE_H

#include "sim/results/sweep/chart.h"
#include "sim/tables/table.h"

enum { REFERENCE_FILE_MAX = 16 << 20 };

struct reference_series {
	char name[SWEEP_LABEL_MAX];
	struct chart_points points; /* In the order of the file, and in the axes' base units. */
};

struct reference {
	struct reference_series *series;
	size_t count;
};

struct reference_source {
	const char *text;
	const char *file; /* Its name in messages. */
	enum table_origin origin;
	bool ignores_names; /* Positions select the columns. Only stored_plots.c sets this. */
};

/* Parses a header and rows of `series,x,y` or `x,y1,y2,...` for the plot `spec`, which selects
 * among any further columns. A header suffix such as _ms gives the unit of a column's plain
 * numbers. Returns false with a message if the file is invalid or ambiguous. Call reference_free()
 * in either case. */
bool reference_parse(const struct reference_source *source, const struct plot_spec *spec,
		     struct reference *reference, char error[SWEEP_PLOT_ERROR_MAX]);
void reference_free(struct reference *reference);
/* Compares names without regard to case, spaces and punctuation, unless that is inside a number. */
bool reference_names_match(const char *a, const char *b);

#endif

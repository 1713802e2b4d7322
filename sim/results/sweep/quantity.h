/* Reads a scenario value, such as 3, 150ms, 200/s or 150ms..300ms, as a position on an axis. */
#ifndef SIM_RESULTS_QUANTITY_H
#define SIM_RESULTS_QUANTITY_H

enum quantity_kind {
	QUANTITY_TEXT, /* Anything else: a label or a distribution. */
	QUANTITY_NUMBER,
	QUANTITY_DURATION,  /* Nanoseconds. */
	QUANTITY_RATE,      /* Per second. */
	QUANTITY_FRACTION,  /* From 0 to 1, written as a percentage. */
	QUANTITY_SIZE,      /* Bytes. */
	QUANTITY_BANDWIDTH, /* Bytes per second. */
	QUANTITY_RANGE      /* Of durations, in nanoseconds. */
};

struct quantity {
	enum quantity_kind kind;
	double value, upper; /* `upper` equals `value` unless this is a range. */
};

struct quantity quantity_parse(const char *text);

/* Returns true if both texts are equal or denote the same quantity, such as 1s and 1000ms. */
bool quantity_same(const char *a, const char *b);

struct unit {
	const char *name; /* "" if there is none. */
	double size;      /* In the base unit of its kind. */
};

/* Returns the unit in which to display values of this kind that are at most `largest`. */
struct unit quantity_unit(enum quantity_kind kind, double largest);
/* The same for ticks whose least positive value is `least`. It prefers 0.5, 2 and 8 s to 500, 2000
 * and 8000 ms. */
struct unit quantity_unit_of_ticks(enum quantity_kind kind, double least, double largest);

#endif

/*
 * Triggers at the points of unmodified servers, as the host of their supervisor sees them.
 *
 * The supervisor matches the points. With each event, it gets the triggers that wait on that node,
 * and it reports their matches with the reply. To let a fault fall exactly at a point, it halts the
 * node's threads there, and they stay halted for as long as watches_hold() is true.
 */
#ifndef SIM_FAULTS_WATCHES_H
#define SIM_FAULTS_WATCHES_H

#include "sim/faults/faults.h"

enum { WATCHES_MAX = FAULTS_MAX + 2 * (NEMESES_MAX + OPERATORS_MAX) };

struct point_watch {
	const struct trigger *trigger;
	uint32_t remaining; /* It fires at this match of the event. With 0, it only counts. */
	bool halts;         /* The node halts at that match. */
	enum { WATCH_LISTED, WATCH_AFTER, WATCH_UNTIL } owner;
	unsigned number; /* Of the listed fault or of the nemesis. */
};

/* The site at which a trigger has fired. */
struct site_match {
	const char *name, *path; /* Empty if the point is no site. `path` is the host's ELF file. */
	uint64_t address;        /* For code_line(). */
	nanoseconds unreached;   /* If it was sampled: for how long the node had not reached it. */
};

/* Stores the triggers that wait for a point on the node, and returns their number. */
unsigned watches_of_node(struct world *, process_id, struct point_watch watches[WATCHES_MAX]);
/* One of them has had `count` matches in the current event. If it has fired, the node's own clock
 * was `ahead` of the simulator's at that point. */
void watches_report(struct world *, process_id, const struct point_watch *, uint32_t count,
		    nanoseconds ahead, const struct site_match *);
/* Returns a number that changes whenever a further site should be sampled, or 0 if none is. */
uint64_t watches_round(const struct world *);
/* If the fault has fired at a sampled site, makes its copy name that hit. */
void watches_pin_site(const struct world *, unsigned number, struct fault *copy);
/* Returns whether the node has halted for a fault that has not started yet. */
bool watches_hold(const struct world *, process_id);

/* Returns false if a node has halted for a nemesis whose fault then failed to start. A list of the
 * run's faults would omit that halt, and give another run. */
bool watches_can_be_listed(const struct world *);

/* Returns whether the nemesis has one attempt, which begins before the first boot. Any other first
 * attempt comes after at least 1 ms, when a server may have written its files. */
bool watches_start_at_boot(const struct nemesis *);

#endif

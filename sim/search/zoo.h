/*
 * The zoo: how soon is each bug convicted by its judge?
 *
 * A bug is a scenario that expects a violation. It is looked for in several streams of runs that
 * share no seed. Each ends with the first run that the expected judge convicts (or, where a file
 * names several, all of them), or is given up when its budget is spent: see
 * sim/results/plots/survival.h for what that comes to. A scenario that expects no violation is a
 * control: whoever convicts it is wrong.
 */
#ifndef SIM_SEARCH_ZOO_H
#define SIM_SEARCH_ZOO_H

#include "sim/base/status.h"
#include "sim/results/plots/survival.h"
#include "sim/scenario/scenario.h"

enum { STREAMS_MAX = 1000 };

struct zoo_options {
	unsigned first, streams; /* from which stream on, from 0, and how many */
	unsigned jobs;
	uint64_t runs_max, events_max; /* of a stream */
	/* Each bug is given as many runs as its scenario says, and no more. */
	bool promised;
};

/* One stream, up to the conviction or the end of its budget. */
struct stream {
	uint64_t runs, events;
	uint64_t tried;  /* runs, with those that were cut short */
	uint64_t others; /* runs in which somebody objected, and not the expected judge */
	struct checker_set objected; /* Every checker that reported a violation. */
	bool convicted;
};

struct exhibit {
	struct scenario *scenario;
	int expected; /* which of its expectations is the violation; -1: it is a control */
	bool worlds;  /* its scenario is a frame of them, in which whoever objects is right */
	struct stream *streams;
	/* The runs of a stream take turns among these. The first one is `scenario`. */
	struct scenario **frames;
	unsigned frame_count;
};
/* Which expectation that is: the first. */
int expected_violation(const struct scenario *);
/* Returns a checker's name, "(control)" for a control, or "(any)" if any checker may detect it. */
const char *expected_judge(const struct exhibit *);
/* Of the group that has the bug, or else of the one that clients ask. */
const char *exhibit_protocol(const struct exhibit *);

/* Makes the scenario expect, and stop at, only a violation that its client history shows. */
void zoo_restrict_to_clients(struct scenario *);

/* Measures them, with `streams` of room in each, and tells of each as soon as it is whole, in their
 * order. What is measured does not depend on the number of jobs. STATUS_HELD, or what stopped it.
 */
int zoo_measure(const struct exhibit *, unsigned count, const struct zoo_options *,
		void (*tell)(void *context, const struct exhibit *), void *context);

/* What the streams come to. */
enum quarter { LOWER, MEDIAN, UPPER, QUARTERS };
struct measured {
	unsigned convicted; /* streams */
	uint64_t runs, others;
	struct checker_set objected;
	struct reached of_runs[QUARTERS], of_events[QUARTERS]; /* to the conviction */
};
void zoo_sum(const struct exhibit *, unsigned streams, struct measured *);
/* Returns true if at least 90% of the streams detected the bug, or if no run of a control failed.
 */
bool zoo_meets_expectation(const struct exhibit *, unsigned streams, const struct measured *);
/* A curve for all streams of a family of protocols; those with fewest bugs share one. See
 * survival_draw. */
enum plots_outcome zoo_draw(struct folder *, const struct exhibit *, unsigned count,
			    unsigned streams, bool column, FILE *say);

#endif

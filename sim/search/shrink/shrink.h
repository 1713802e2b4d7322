/*
 * Shrinking: from a run that is convicted to a scenario that says only what it takes.
 *
 * First all that was drawn for the run is written out: faults, and what each client asked. Then one
 * thing after the other goes, as long as what is left is convicted of the same: faults, operations,
 * processes, accidents of network and disk, options; and then times come closer and rounder. Each
 * candidate is a scenario like any other, and judged in full. In the end nothing can go any more:
 * no fault, no operation, no process.
 */
#ifndef SIM_SEARCH_SHRINK_H
#define SIM_SEARCH_SHRINK_H

#include "sim/search/shrink/trial.h"

/* Values of --shrink-budget, whose unit is about 1 ms of CPU time. The automatic budget is
 * SHRINK_BUDGET_USUAL, or more for a long run: see budget.c. The thorough budget is three times the
 * automatic one. */
enum { SHRINK_BUDGET_USUAL = 20000 };
#define SHRINK_BUDGET_AUTOMATIC UINT64_MAX
#define SHRINK_BUDGET_THOROUGH  (UINT64_MAX - 1)

struct shrink_options {
	struct search_limits limits;
	int64_t ends;           /* on the wall clock: what there is by then is told */
	const char *finding_id; /* The required failure. NULL accepts any violation. */
	uint64_t budget;        /* The limit on work, which is deterministic. 0 means no limit. */
	bool robust;            /* The result becomes a regression test: see robust.c. */
	bool may_reach_base;    /* The result may fail on the base alone, even if the input does not. */
	/* Later minimizations share the budget, so this one leaves them about a third. */
	bool has_successors;
	/* If not 0, it replaces `budget`, and this minimization leaves about half of it. */
	uint64_t work_left;
	/* The kinds of fault of earlier examples: see fault_removal.h. The run is minimized only if
	 * it still fails without some kind of each example. */
	const uint64_t *examples;
	unsigned example_count;
};

enum { SHRINK_NEEDS_MAX = 512 };

struct shrunk {
	const char *path; /* of the scenario that it was, and of its run the seed */
	uint64_t seed;
	char *text;  /* the scenario, malloced: that one seed, and what is expected of it */
	char *story; /* what happens in it, a line each, malloced */
	/* The keys whose removal made the run pass, as for causes_keep_needed(). */
	char needs[SHRINK_NEEDS_MAX];
	struct finding_key finding;
	struct convicted was, is; /* the run before, and now */
	unsigned trials, steps;   /* faults, operations and single choices that are left */
	bool whole; /* nothing can go any more; false: its time was over, or it was interrupted */
	bool is_explained;  /* The run may need an example's faults, so it was not minimized. */
	uint64_t work_left; /* Of the budget. */
};

/* Faults, operations and single choices that a scenario names; UNTOLD: clients ask on their own, or
 * a nemesis is at work. */
enum { UNTOLD = 1000000 };
unsigned steps_of(const struct scenario *);
/* A planted bug shall bring that about, whenever it is run again; of a bug that nobody has planted
 * all is expected to be safe: the scenario fails until it is mended. */
void expect_finding(struct scenario *, enum judge);
/* False where that seed convicts nobody, or not of that; or where a plug-in ends its process. */
bool shrink(const struct scenario *, uint64_t seed, const struct shrink_options *, struct shrunk *);
/* Returns a scenario's text with the section `regression`. The caller frees it. `run` has the
 * measured rate of nearby runs, or is NULL. */
char *shrink_regression_text(const char *text, const char *finding_id, const struct convicted *run);
/* The scenario, and before it in comments what is violated, and how it comes to that. */
void shrunk_write(FILE *, const struct shrunk *);
void shrunk_free(struct shrunk *);

#endif

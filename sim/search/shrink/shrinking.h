/* The state of one minimization, and the functions that its phases share. */
#ifndef SIM_SEARCH_SHRINK_SHRINKING_H
#define SIM_SEARCH_SHRINK_SHRINKING_H

#include <jansson.h>
#include <string.h>

#include "sim/search/shrink/changes.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/workers/progress.h"
#include "sim/world/world.h"

enum { LUCK_MOST = 256, LONG = 1000 /* events */, READABLE = 12 /* steps */ };
/* The coarse phase ends at COARSE_EVENTS. It comes first for a run above COARSE_FIRST_EVENTS, and
 * otherwise only if no short script of operations is found. */
enum { COARSE_EVENTS = 20000, COARSE_FIRST_EVENTS = 100000 };
enum { MILLISECOND = 1000000 };

/* In their order: removing faults, all other changes, measuring nearby runs, and testing needs. */
enum budget_phase { BUDGET_FAULTS, BUDGET_REST, BUDGET_NEARBY, BUDGET_NEEDED_FAULTS, BUDGET_NEEDED_SETTINGS };

struct shrinking {
	const struct shrink_options *options;
	struct shrunk *shrunk;
	struct progress progress;
	unsigned luck;  /* so many times as many seeds has each candidate */
	bool needs_bug; /* a planted one: without it nobody is convicted */
	bool needs_upgrade; /* The base alone lacks the finding. */
	bool expected;  /* somebody looks for that in a protocol as it is */
	bool over;      /* The time or the budget is used up, or the user interrupted. */
	bool coarse;    /* The coarse phase is in progress. */
	bool must_save; /* A candidate counts only if it has clearly fewer events. */
	struct trial_limits limits;
	char *sampled;   /* The scenario before its faults were listed; NULL if it samples none. */
	bool slow;       /* The cluster is slow. */
	bool servers;    /* Its nodes are servers. */
	bool one_seed;   /* Each candidate gets one run. */
	bool is_tentative; /* See struct candidate. The result is then confirmed at the end. */
	bool is_livelock;  /* See struct candidate. */
	enum budget_phase phase;
	bool bounded;    /* No candidate may have more than `events_max` events. */
	uint64_t budget; /* The work that this minimization may spend. */
	uint64_t saved_work; /* The rest of the finding's budget. */
	int64_t deadline; /* Of the last phase, in wall_ms(). */
	uint64_t measurement_work; /* For the nearby runs of each candidate of that phase. */
	uint64_t events_max; /* Of the input, or of a longer run with fewer stalls. */
	/* The latest scenario within that limit, and its number of stalls. */
	char *fallback;
	unsigned stalls;
	struct convicted fallback_result;
	/* A parsed scenario that a change has left as it was, and its text. Both may be NULL. */
	struct scenario *spare;
	char *spare_text;
};

struct change {
	change_maker *make;
	unsigned which, how;
};

static inline struct scenario *parse(const char *text)
{
	return scenario_parse_draft("shrunk", text);
}

/* budget.c */
/* Opens the account after write_out(), which has done the work `spent`. */
void budget_open(struct shrinking *at, uint64_t spent);
void budget_enter(struct shrinking *at, enum budget_phase phase);
/* Sets the reserve and `over` after a change of the scenario. */
void budget_update(struct shrinking *at);

/* fault_removal.c */
/* Removes a kind of fault of each example. Returns false if the run then passes, or is untested. */
bool fails_without_examples(struct shrinking *at);
/* Removes whole kinds of fault, then parts of the list, and makes the remaining faults milder. */
void take_faults(struct shrinking *at);
void take_single_faults(struct shrinking *at);

/* candidates.c */
void free_spare(struct shrinking *at);
void update_fallback(struct shrinking *at);
unsigned take_text(struct shrinking *at, struct candidate *candidates, unsigned count);
unsigned take(struct shrinking *at, const struct change *list, unsigned count);

/* rounds.c */
bool take_each(struct shrinking *at, change_maker *make, unsigned count, unsigned ways);
unsigned faults_left(const struct scenario *scenario);
unsigned steps_left(const struct scenario *scenario);
unsigned bugs_left(const struct scenario *scenario);
unsigned members_left(const struct scenario *scenario);
unsigned count_of(const struct shrinking *at, unsigned (*left)(const struct scenario *));
bool take_from_list(struct shrinking *at, change_maker *make,
		    unsigned (*left)(const struct scenario *), unsigned parts);
bool take_the_crowd(struct shrinking *at);
bool take_a_round(struct shrinking *at);
void go_back(struct shrinking *at, char *text, struct convicted is);
void take_chance(struct shrinking *at);

/* as_run.c */
/* Runs the first seed with a minimal check of its history. The result lasts until the next call. */
const struct run_result *run_for_events(struct shrinking *at, struct theatre *theatre,
					const struct scenario *scenario, struct run_options how);
void write_script(struct world *world, struct scenario *scenario);
/* Returns true, and sets `is`, if the candidate has the finding. It runs even beyond the budget. */
bool reproduces(struct shrinking *at, struct candidate *candidate, struct convicted *is);
/* Sets `needs_bug`. */
void test_planted_bugs(struct shrinking *at);
/* Sets `needs_upgrade`. */
void test_base_alone(struct shrinking *at);
bool write_out(struct shrinking *at, const struct scenario *scenario, uint64_t seed);

/* long_runs.c */
unsigned heal_ms(const struct scenario *scenario);
unsigned startup_ms(const struct scenario *scenario);
void cut_after_violation(struct shrinking *at);
bool take_saving(struct shrinking *at, const struct change *list, unsigned count);
void shorten_long_run(struct shrinking *at);

/* needs.c */
/* Fills in `needs` of the result. `causes` is causes_of_run() of the minimized scenario. */
void find_needs(struct shrinking *at, const json_t *causes);

/* robust.c */
void make_robust(struct shrinking *at);

/* slow_nodes.c */
/* Returns true if the nodes are servers, and the budget allows only one seed for each candidate. */
bool has_few_runs(const struct shrinking *at);
/* Shortens the gaps before the first `items` faults, operations and the heal. See `closer`. */
bool take_long_gaps(struct shrinking *at, unsigned items);
void take_kinds_of_steps(struct shrinking *at);
void take_big_cuts(struct shrinking *at);
void take_big_steps(struct shrinking *at);

#endif

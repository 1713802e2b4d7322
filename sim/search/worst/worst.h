/* Searches for the worst faults at each point of a sweep. The README describes the phases. */
#ifndef SIM_SEARCH_WORST_WORST_H
#define SIM_SEARCH_WORST_WORST_H

#include "sim/scenario/sweep.h"
#include "sim/search/shrink/shrink.h"
#include "sim/search/worst/objective.h"

enum { WORST_CELLS_MAX = 120, WORST_FINDINGS_MAX = 8 };

struct worst_cell {
	size_t system;     /* Cells that differ only in their budget have the same number. */
	unsigned budget;   /* An index into the search's budgets. */
	char *description; /* The faults in words. */
	bool has_faults;
	const char *gap; /* Why the search is incomplete, or NULL. It is static. */
};

struct worst_finding {
	struct finding_key key;
	char *sentence;
	struct shrunk shrunk; /* If it could not be minimized, only its `text` is set. */
};

struct worst_search {
	/* Each point is a cell. The search adds the faults as the sweep's `cases`. */
	struct sweep *sweep;
	unsigned budget_axis;
	const struct fault_budget *budgets; /* One for each value of that parameter. */
	const struct objective *objective;
	bool has_limit;
	uint64_t seed;
	size_t candidates; /* The most sets of faults to try for a cell. */
	struct search_limits limits;
	int64_t ends; /* A wall_ms() time, or 0. */
	struct known_findings *known;

	/* The results, which worst_search_free() releases. */
	struct worst_cell cells[WORST_CELLS_MAX];
	size_t systems;
	uint64_t runs;
	nanoseconds simulated; /* The sum over these runs. */
	unsigned finding_count;
	struct worst_finding findings[WORST_FINDINGS_MAX];
};

/* Returns STATUS_GO_ON, also after an interrupt, or the status of an error that has ended it. */
int worst_search_run(struct worst_search *search);
void worst_search_free(struct worst_search *search);

#endif

/*
 * The optional table `candidates`: the failing runs that may still become further examples. A
 * resumed search takes them up. `database` may be NULL. An error fails the next call too.
 */
#ifndef SIM_SEARCH_DATABASE_CANDIDATES_H
#define SIM_SEARCH_DATABASE_CANDIDATES_H

#include "sim/search/database/database.h"

struct example_candidate {
	uint64_t run;     /* From 1. */
	uint64_t finding; /* The first run of its finding. */
	struct circumstances circumstances;
};

/* Call it before database_add() of the run, so that one transaction has both. */
void database_add_candidate(struct database *database, const struct example_candidate *candidate);

/* Removes a candidate that was added. */
void database_remove_candidate(struct database *database, uint64_t run);

/* Replaces `candidate` with the first one after its run. Returns false if there is none. */
bool database_next_candidate(struct database *database, struct example_candidate *candidate);

#endif

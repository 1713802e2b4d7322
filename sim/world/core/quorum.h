/*
 * Quorums: which sets of a group's members decide together. Protocols, judges, faults, the heal and
 * the figures all ask here, and nobody counts heads by himself.
 *
 * A group decides in two phases (enum quorum_phase in sim/ordeal.h). What makes it safe is that
 * each quorum of the first meets each of the second, and not that all meet all (Howard, Malkhi and
 * Spiegelman, Flexible Paxos, OPODIS 2016).
 */
#ifndef SIM_WORLD_QUORUM_H
#define SIM_WORLD_QUORUM_H

#include "sim/ordeal.h"

enum quorum_kind {
	MAJORITIES,    /* more than half of the members, in both phases */
	SIZES,         /* any `size` members, each phase its own */
	GRID,          /* members stand in rows: phase 1 takes one row, phase 2 one column */
	WEIGHTS,       /* more than half of all weight, in both phases */
	EVERYONE,      /* all members, in both phases: of a protocol that needs_all_members */
	DECLARED_SIZES /* The protocol's own sizes for each number of voters. */
};

struct quorums {
	uint8_t kind;                  /* enum quorum_kind */
	uint8_t size[PHASES];          /* of SIZES; of GRID the rows and the columns */
	uint8_t weight[PROCESSES_MAX]; /* of WEIGHTS, by member */
	uint8_t declared[PHASES][PROCESSES_MAX + 1]; /* Of DECLARED_SIZES, by number of voters. */
};

/* Returns the quorums of a protocol in a scenario that names none. */
struct quorums quorums_of_protocol(const struct protocol *);
/* Returns the fewest voters that the protocol supports in a group of this size, or 0 for any. */
unsigned quorums_fewest_voters(const struct protocol *, unsigned members);

/* Returns whether the quorums are defined for any voters, so that the membership can change. */
static inline bool quorums_allow_changes(const struct quorums *quorums)
{
	return quorums->kind == MAJORITIES || quorums->kind == DECLARED_SIZES;
}

/* Sets are of members, from 0. Does `set` hold a quorum of those who decide, `of`? */
bool quorums_hold(const struct quorums *, enum quorum_phase, uint64_t of, uint64_t set);
/* So many of them can be missing, whichever they are, and the rest still holds a quorum. */
unsigned quorums_spare(const struct quorums *, enum quorum_phase, uint64_t of);
/* The lesser of that number for the two phases. */
unsigned quorums_tolerance(const struct quorums *, uint64_t of);
/* Two quorums of both phases that share nobody: then two can decide differently. False: they all
 * meet. */
bool quorums_part(const struct quorums *, unsigned members, uint64_t apart[PHASES]);

#endif

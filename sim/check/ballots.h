/* The shadow state of a slot. ballots.c applies the classic rules to it, and fast_ballots.c and
 * rewritable_slots.c apply the other values of enum ballot_rules. */
#ifndef SIM_CHECK_BALLOTS_H
#define SIM_CHECK_BALLOTS_H

#include "sim/check/ledger.h"

struct ballot { /* in which something was proposed or accepted */
	uint64_t number, digest;
	uint64_t acceptors; /* the set of those that accepted in it */
	struct fact first;  /* who proposed or accepted first */
	ref_t lower;        /* the next lower one */
	/* Only under BALLOTS_REWRITABLE. */
	ref_t executions; /* The operations that computed its value: see executions.h. */
	uint64_t base;    /* The ballot of the value that they started from. */
	bool has_base;    /* It was proposed, so `base` is known. */
	bool took_effect; /* It, or a ballot that descends from it, is chosen. */
};

struct promise {
	uint64_t ballot; /* 0: none */
	struct fact fact;
};

/* One acceptor's state in one slot, apart from its promises for ranges. */
struct acceptor {
	struct promise bound; /* the highest ballot promised or accepted */
	uint64_t prepared;    /* the highest ballot promised in phase 1 */
};

struct slot {
	uint64_t number;
	ref_t ballots;    /* struct ballot, the highest first */
	ref_t fast_votes; /* One for each value in a fast ballot, the latest first. */
	ref_t chosen; /* The first chosen ballot, or 0. If the slot is rewritable, the highest. */
	struct fact chosen_at;       /* by whose acceptance */
	struct acceptor acceptors[]; /* by member */
};

static inline struct ballot *ballot_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

static inline struct acceptor *acceptor_of(const struct world *world, struct slot *slot,
					   process_id id)
{
	return &slot->acceptors[id - world->groups[world->processes[id].group].first];
}

static inline enum ballot_rules ballot_rules_of(const struct world *world,
						const struct judged *judged)
{
	return (enum ballot_rules)world->groups[judged->ledger->group].protocol->ballots;
}

/* ---- ballots.c ------------------------------------------------------------------------------- */

/* Returns a slot of the group's ledger, and creates it on first use. */
struct slot *ballots_slot(struct world *world, struct ledger *ledger, uint64_t number);
/* Checks that the node may vote in a ballot, and binds it to that ballot. Returns the slot. */
struct slot *ballots_note_vote(struct world *world, struct judged *judged, uint64_t number,
			       uint64_t ballot);
/* Returns true if the node has durably promised or accepted at least `ballot` in any of the slots.
 */
bool ballots_is_bound(const struct world *world, const struct judged *judged, uint64_t first,
		      uint64_t last, uint64_t ballot);
/* Returns the members that have promised `ballot` or a higher one in phase 1. */
uint64_t ballots_promised_by(const struct world *world, const struct judged *judged,
			     struct slot *slot, uint64_t ballot);
/* Records that `ballot` has reached its quorum, and compares `digest` with the first choice. */
void ballots_note_chosen(struct world *world, const struct judged *judged, struct slot *slot,
			 struct ballot *ballot, uint64_t digest);

/* ---- fast_ballots.c -------------------------------------------------------------------------- */

/* Returns a lower ballot that has chosen another value than `ballot`, or still can. NULL if there
 * is none. `fast` selects the fast ballots instead of the classic ones. */
const struct ballot *ballots_find_rival(const struct world *world, const struct judged *judged,
					struct slot *slot, const struct ballot *ballot, bool fast);
/* Under BALLOTS_FAST: checks that no lower ballot can choose another value. `action` describes the
 * node's use of the value: "proposed". */
void fast_check_safe(struct world *world, const struct judged *judged, struct slot *slot,
		     const struct ballot *ballot, const char *action);
/* Under BALLOTS_PREACCEPT: checks a proposal against the pre-accepts and a fast commit. Returns
 * false after a violation. */
bool fast_check_slow_path(struct world *world, const struct judged *judged, struct slot *slot,
			  const struct ballot *proposed);
/* Handles the first SAW_CHOSEN of a slot that has no chosen value yet. Returns false if the ballot
 * has no fast votes. */
bool fast_check_commit(struct world *world, const struct judged *judged, struct slot *slot,
		       uint64_t ballot, uint64_t digest);

/* ---- rewritable_slots.c ---------------------------------------------------------------------- */

/* Records the base of a proposal, and the operations that the current handler has executed. */
void rewritable_note_proposal(struct world *world, const struct judged *judged, struct slot *slot,
			      struct ballot *proposed, uint64_t base);
/* Checks that `base` is the highest accepted ballot of a quorum within `promised_by`. */
void rewritable_check_base(struct world *world, const struct judged *judged, struct slot *slot,
			   const struct ballot *proposed, uint64_t promised_by);
/* Checks that a ballot that has reached its quorum is on one chain with all chosen ballots. */
void rewritable_note_chosen(struct world *world, const struct judged *judged, struct slot *slot,
			    struct ballot *ballot);

#endif

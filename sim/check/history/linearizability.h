/*
 * Linearizability of a run's history (Herlihy and Wing, TOPLAS 12(3) 1990): its operations in the
 * words of the judge of histories, sim/consistency, with the order that the ledgers know as a
 * witness.
 */
#ifndef SIM_CHECK_LINEARIZABILITY_H
#define SIM_CHECK_LINEARIZABILITY_H

#include "sim/check/check.h"
#include "sim/consistency/consistency.h"
#include "sim/workload/history.h"

enum { STUCK_MAX = 8 };
struct linearizability {
	enum verdict verdict;
	bool out_of_space;  /* UNKNOWN because of the memory limit, not the work budget. */
	bool by_witness;    /* for every object */
	const char *engine; /* that decided: of several objects, of the hardest one */
	uint64_t operations, objects;
	uint64_t configurations; /* that a search looked at */
	uint64_t key;            /* of the object that failed or was too hard */
	/* Of a violation: records of operations that no order explains together. First the one by
	 * whose answer the history became illegal, then the others, the last one first; so many of
	 * the core. None: too little memory to tell. */
	uint32_t stuck[STUCK_MAX];
	unsigned stuck_count;
	size_t core_count; /* 0: too many to tell, and only the first is told */
	/* Then, of a read: something that it could have returned instead. */
	bool has_other_result;
	uint64_t other_result;
	uint32_t refused; /* see refused_and_done */
};
#define NO_RECORD UINT32_MAX

/* Reusable memory of the checker, outside any run. */
struct linearizability_room;
struct linearizability_room *linearizability_room(void);
void linearizability_room_free(struct linearizability_room *);

/*
 * The client operations of a run's history, with the ledger's witness; `source` is the record of
 * the invocation. Those that certainly did not happen are left out. They stand in the room, until
 * it is asked again. Returns their number.
 */
size_t operations_of(struct world *, struct linearizability_room *, struct operation **);
/* The same for part of the history. */
size_t operations_within(struct world *, struct linearizability_room *, struct history_scope,
			 struct operation **);

/* Returns the invocation of a refused operation that explains a violation by having taken effect,
 * or NO_RECORD. A write qualifies only if a client has seen its value: see refusal.h. */
uint32_t refused_and_done(struct world *, struct linearizability_room *, const struct model *,
			  const struct linearizability *);

/* Checks `count` operations. The verdict is UNKNOWN if that takes more than `budget`, in units of
 * --check-budget. */
void linearizable(struct linearizability_room *, const struct model *, const struct operation *,
		  size_t count, uint64_t budget, struct linearizability *);

#endif

/*
 * The guard around a callback of a custom invariant. A callback that crashes, hangs, has an effect,
 * or writes to memory that it may only read ends the run with a protocol crash that names the
 * invariant. The run is `foreign` (struct setup) for that time, so that a built-in protocol with
 * invariants does not pay for guards around its handlers.
 */
#ifndef SIM_WORLD_INVARIANT_GUARD_H
#define SIM_WORLD_INVARIANT_GUARD_H

#include "sim/world/world.h"

enum { INVARIANT_GUARD_BLOCKS = 8 };

/* One callback in progress. */
struct invariant_guard {
	struct world *world;
	group_id group;
	bool was_foreign;
	uint64_t options_digest;
	uint64_t lent; /* The nodes whose state the callback has received. */
	uint64_t digests[PROCESSES_MAX];
	struct {
		const void *memory;
		size_t size;
	} blocks[INVARIANT_GUARD_BLOCKS]; /* A ring of the blocks that it has received last. */
	unsigned block_count;
};

/* These two surround the callback. It may read the options of `group`. */
void invariant_guard_begin(struct invariant_guard *guard, struct world *world, const char *name,
			   group_id group);
void invariant_guard_end(struct invariant_guard *guard);

/* Returns zeroed memory that lasts for the run, with red zones if the run has memory checks. */
void *invariant_guard_allocate(struct world *world, size_t size);
/* Notes that the callback may write to such a block, so that its red zones are checked. */
void invariant_guard_own(struct invariant_guard *guard, const void *memory, size_t size);
/* Returns the state of a live node, which must be unchanged when the callback ends. */
const void *invariant_guard_lend(struct invariant_guard *guard, process_id node);
/* Reads an inspector of a live node from within the callback. */
uint64_t invariant_guard_inspect(struct invariant_guard *guard, process_id node,
				 const struct inspector *inspector);

/* Ends the run. `detail` becomes part of the finding ID. The text completes the sentence "the
 * invariant NAME ...". */
[[noreturn]] void invariant_guard_fail(struct invariant_guard *guard, enum failure_kind kind,
				       const char *detail, const char *format, ...)
	printf_like(4, 5);

#endif

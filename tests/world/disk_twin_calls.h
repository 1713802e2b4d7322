/* Random legal writes. Each goes to a node's disk and to its twin, and compares their tickets. */
#ifndef TESTS_WORLD_DISK_TWIN_CALLS_H
#define TESTS_WORLD_DISK_TWIN_CALLS_H

#include "sim/world/core/pcg.h"
#include "tests/world/disk_twin.h"

/* The arguments of the generators. */
struct twin_calls {
	struct twin *twin;    /* It must have room for TWIN_CELLS more versions. */
	struct env *env;      /* Of a running handler. */
	struct pcg32 *random; /* The source of all arguments. */
	ticket_t issued; /* The last write before this handler, or before its last env_sync(). */
	bool extreme;    /* Sizes and numbers sometimes reach their limits. */
};

/* Returns up to `most` random bytes, or NULL if `*size` is 0. They last until the next call. Unless
 * `extreme` is set, there are only a few. */
const void *twin_random_bytes(struct pcg32 *, bool extreme, size_t most, size_t *size);

/* Each returns false, and makes no call, if no call is legal now or the twin has no room for it. */
bool twin_call_log_append(const struct twin_calls *);
bool twin_call_log_truncate(const struct twin_calls *);
bool twin_call_log_discard(const struct twin_calls *);
bool twin_call_cell_put(const struct twin_calls *);
bool twin_call_cell_drop(const struct twin_calls *);
bool twin_call_snapshot_stage(const struct twin_calls *);
bool twin_call_snapshot_commit(const struct twin_calls *);
bool twin_call_write_as_one(const struct twin_calls *);
bool twin_call_write_lazily(const struct twin_calls *);
/* The same for an entry that the caller has chosen. */
bool twin_call_append(const struct twin_calls *, uint64_t term, const void *command, size_t size);

#endif

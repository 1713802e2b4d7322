/* Copies of sparse files and of shared memory. The functions use no memory of the region but the
 * stack, because they overwrite it. */
#ifndef SIM_SUPERVISOR_CHECKPOINT_STORE_H
#define SIM_SUPERVISOR_CHECKPOINT_STORE_H

#include "sim/supervisor/host/ranges.h"
#include "sim/supervisor/kernel/frozen.h"

/* A copy is a sequence of extents in `bytes`, and is named by its position there. */
struct store {
	char *bytes;
	size_t size, capacity;
};

/* These append a copy at `store->size`. They return false if it does not fit, or after an error. */
bool store_save_file(struct store *store, int fd, struct range range);
/* `addresses` is a shared mapping of `process` that is readable and writable. */
bool store_save_mapping(struct store *store, const struct frozen *process, struct range addresses);

/* These write a copy back in place, with its holes. They return false after an error. */
bool store_restore_file(const struct store *store, size_t position, int fd, struct range range);
bool store_restore_mapping(const struct store *store, size_t position, const struct frozen *process,
			   struct range addresses);

#endif

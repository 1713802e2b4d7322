/* Assertions that several protocols share. They change no state, and have no effect on a run. */
#ifndef PROTOCOLS_COMMON_INVARIANTS_H
#define PROTOCOLS_COMMON_INVARIANTS_H

#include "sim/ordeal.h"

/*
 * Call it at the end of a layered protocol's `restore`. Asserts that `image` now writes `size`
 * bytes, and that the first `ordered` of them equal the restored `bytes`. The remaining bytes may
 * be in another order.
 */
void image_assert_restored(struct env *env, const void *state,
			   size_t (*image)(const struct env *, const void *state, void *bytes),
			   const void *bytes, size_t size, size_t ordered);

#endif

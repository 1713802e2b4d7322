/* See invariants.h. */
#include "protocols/common/invariants.h"

#include <string.h>

void image_assert_restored(struct env *env, const void *state,
			   size_t (*image)(const struct env *, const void *state, void *bytes),
			   const void *bytes, size_t size, size_t ordered)
{
	ORDEAL_ASSERT(env, ordered <= size);
	ORDEAL_ASSERT(env, image(env, state, NULL) == size);
	void *restored = env_alloc(env, size);

	image(env, state, restored);
	ORDEAL_ASSERT(env, memcmp(restored, bytes, ordered) == 0);
	env_free(env, restored);
}

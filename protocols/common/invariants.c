/* See invariants.h. */
#include "protocols/common/invariants.h"

#include "protocols/common/mix.h"

#include <inttypes.h>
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

/* ---- recovery-quorums ------------------------------------------------------------------------ */

enum { INSTANCE, BALLOT, PHASE, VALUE, RANK, NODES = RANK, NEEDED };
enum { RESPONSES_KEPT = 1 << 16 };

const struct invariant_event_type recovery_events[] = {
	[RECOVERY_RESPONDED] = {.name = "responded",
				.fields = {"instance", "ballot", "phase", "value", "rank"}},
	[RECOVERY_COUNTED] = {.name = "counted",
			      .fields = {"instance", "ballot", "phase", "value", "nodes",
					 "needed"}},
	{0},
};

/* A bucket of a hash table with a fixed size. A collision can hide a violation, but not cause one.
 */
struct response {
	uint64_t key, value, rank;
	bool collided;
};

static uint64_t response_key(const uint64_t *fields, unsigned node)
{
	return mix_after(mix_after(mix_after(mix(fields[INSTANCE]), fields[BALLOT]), fields[PHASE]),
			 node);
}

static struct response *bucket_of(struct invariant_context *context, uint64_t key)
{
	return invariant_record(context, key % RESPONSES_KEPT, sizeof(struct response));
}

static void check_counted(struct invariant_context *context, const uint64_t *fields)
{
	struct response latest = {0};
	uint64_t count = 0;

	for (uint64_t left = fields[NODES]; left; left &= left - 1) {
		uint64_t key = response_key(fields, (unsigned)__builtin_ctzll(left));
		const struct response *response = bucket_of(context, key);

		if (response->key != key && response->collided)
			return;
		if (response->key != key)
			continue;
		count++;
		if (response->rank > latest.rank)
			latest = *response;
	}
	if (invariant_assert(context, count >= fields[NEEDED],
			     "only %" PRIu64 " of the counted nodes responded in this phase",
			     count))
		invariant_assert(context, fields[VALUE] == latest.value,
				 "the responses require the value %" PRIu64, latest.value);
}

void recovery_check_quorums(struct invariant_context *context, const struct invariant_event *event)
{
	if (event->type == RECOVERY_COUNTED) {
		check_counted(context, event->fields);
		return;
	}
	uint64_t key = response_key(event->fields, event->node);
	struct response *response = bucket_of(context, key);

	response->collided |= response->key && response->key != key;
	response->key = key;
	response->value = event->fields[VALUE];
	response->rank = event->fields[RANK];
}

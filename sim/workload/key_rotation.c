/*
 * Replaces the keys of a long list-append workload with fresh ones.
 *
 * Every read returns a whole list, so the cost of a run with a fixed set of keys grows with the
 * square of its duration. Rotation bounds the length of the lists. It starts only after
 * ROTATION_START appends, so a shorter run uses exactly the keys that its scenario names.
 * `writes_per_key` replaces both numbers, and also applies to registers and to the
 * blind writes of a workload without transactions.
 *
 * A key whose values repeat is replaced after too many unknown outcomes: see struct value_policy.
 */
#include "sim/workload/internal.h"

enum { ROTATION_START = 20000, APPENDS_PER_KEY = 64 };

static bool writes_only_appends(const struct workload *w)
{
	const struct model_operation *operations = w->app->model ? w->app->model->operations : NULL;

	for (unsigned i = 0; operations && w->app->operations[i].name; i++)
		if (w->setup.weight[i] && operations[i].act != ACT_READ &&
		    operations[i].act != ACT_APPEND)
			return false;
	return operations != NULL;
}

void key_rotation_begin(struct world *world)
{
	struct workload *w = workload(world);

	w->rotation.key_end = w->setup.keys;
	if (w->setup.script_count ||
	    !(w->setup.writes_per_key || (w->setup.parts && writes_only_appends(w)) ||
	      (w->setup.values.unknown_limit && values_repeat(w, 0))))
		return;
	w->rotation.slots = world_take(world, w->setup.keys * sizeof(*w->rotation.slots));
	for (uint32_t key = 0; key < w->setup.keys; key++)
		w->rotation.slots[key] = (struct key_slot){.key = key};
}

/* With local transactions, the new key is in the partition of the old one. */
static void replace_key(struct workload *w, struct key_slot *slot)
{
	const uint32_t stride = w->setup.local_transactions ? w->setup.partitions : 1;
	const uint32_t key = slot->key +
			     (w->rotation.key_end - slot->key + stride - 1) / stride * stride;

	if (key >= KEYS_MAX)
		return;
	*slot = (struct key_slot){.key = key};
	w->rotation.key_end = key + 1;
}

void key_rotation_note_unknown(struct workload *w, uint32_t key)
{
	for (uint32_t i = 0; w->setup.values.unknown_limit && i < w->setup.keys; i++) {
		struct key_slot *slot = &w->rotation.slots[i];

		if (slot->key == key && ++slot->unknown >= w->setup.values.unknown_limit)
			replace_key(w, slot);
	}
}

uint32_t key_rotation_map(struct workload *w, uint32_t key, unsigned operation)
{
	struct key_rotation *rotation = &w->rotation;

	if (!rotation->slots)
		return key;
	struct key_slot *slot = &rotation->slots[key];

	if (w->app->operations[operation].reads ||
	    (!w->setup.parts && !w->app->operations[operation].blind))
		return slot->key;
	bool full = w->setup.writes_per_key
			    ? slot->appends >= w->setup.writes_per_key
			    : w->setup.parts && rotation->appends >= ROTATION_START &&
				      slot->appends >= APPENDS_PER_KEY;

	if (full)
		replace_key(w, slot);
	slot->appends++;
	rotation->appends++;
	return slot->key;
}

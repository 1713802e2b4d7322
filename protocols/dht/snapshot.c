/*
 * The replicated state of a group as an image, so that its log can be compacted. The simulator
 * saves the app. Transfers are part of the image, because their keys are in no app.
 */
#include "protocols/dht/dht.h"

#include "protocols/common/invariants.h"

static size_t put(char *bytes, size_t at, const void *part, size_t size)
{
	if (bytes && size)
		memcpy(bytes + at, part, size);
	return at + size;
}

static size_t put_buffer(char *bytes, size_t at, const struct buffer *buffer)
{
	uint64_t size = buffer->size;

	return put(bytes, put(bytes, at, &size, sizeof(size)), buffer->bytes, size);
}

size_t dht_image(const struct env *env, const void *state, void *bytes)
{
	const struct dht *dht = state;
	const struct dht_store *store = &dht->store;
	size_t at = put(bytes, 0, &dht->controller, sizeof(dht->controller));

	(void)env;
	at = put(bytes, at, &store->config, sizeof(store->config));
	at = put(bytes, at, &store->status, sizeof(store->status));
	for (unsigned group = 0; group < GROUPS_MAX; group++) {
		at = put_buffer(bytes, at, &store->outgoing[group]);
		at = put_buffer(bytes, at, &store->incoming[group]);
	}
	for (uint64_t number = 0; number < store->config.slots; number++) {
		const struct dht_slot *slot = &store->slots[number];

		if (!slot->serving)
			continue;
		at = put(bytes, at, &number, sizeof(number));
		at = put(bytes, at, &slot->acquired, sizeof(slot->acquired));
		at = put_buffer(bytes, at, &slot->keys);
		at = put_buffer(bytes, at, &slot->sessions);
	}
	return at;
}

static const char *take(const char *at, void *part, size_t size)
{
	memcpy(part, at, size);
	return at + size;
}

void dht_restore(struct env *env, void *state, uint64_t index, const void *bytes, size_t size)
{
	struct dht *dht = state;
	struct dht_store *store = &dht->store;
	const char *at = take(bytes, &dht->controller, sizeof(dht->controller));

	(void)index;
	for (uint64_t number = 0; number < store->config.slots; number++) {
		buffer_free(env, &store->slots[number].keys);
		buffer_free(env, &store->slots[number].sessions);
	}
	env_free(env, store->slots);
	at = take(at, &store->config, sizeof(store->config));
	at = take(at, &store->status, sizeof(store->status));
	store->slots = store->config.slots
			       ? env_alloc(env, store->config.slots * sizeof(*store->slots))
			       : NULL;
	for (unsigned group = 0; group < GROUPS_MAX; group++) {
		buffer_take(env, &store->outgoing[group], &at);
		buffer_take(env, &store->incoming[group], &at);
		if (store->outgoing[group].size || store->incoming[group].size)
			env_sometimes(env, DHT_RESTORED_IN_MIGRATION);
	}
	while (store->slots && at < (const char *)bytes + size) {
		struct dht_slot *slot = &store->slots[buffer_take_number(&at)];

		slot->serving = true;
		slot->acquired = buffer_take_number(&at);
		buffer_take(env, &slot->keys, &at);
		buffer_take(env, &slot->sessions, &at);
	}
	dht_learn_routes(env, dht, &store->config);
	image_assert_restored(env, dht, dht_image, bytes, size, size);
}

/*
 * How a data group follows the configuration. Each member polls the controller, and proposes a
 * newer configuration to its own log.
 *
 * When a group applies a configuration, it moves the slots that it loses out of the app and into
 * one transfer for each new owner. All members build the same bytes, so the new owner can fetch
 * each chunk from any of them. The chunks go through the new owner's log. The old owner keeps a
 * transfer until the controller reports the epoch as complete.
 *
 * For each slot, a transfer holds its number, its sessions, the number of its keys, and each key
 * with its exported state.
 */
#include "protocols/dht/dht.h"

/* Reports a change of ownership with the keys that this node's app now has in the slot. */
static void observe_slot(struct env *env, const struct dht_store *store, enum observation what,
			 uint64_t number)
{
	const struct buffer *keys = &store->slots[number].keys;
	const char *next = keys->bytes;
	uint64_t count = keys->size / sizeof(uint64_t), digest = 0;

	for (uint64_t i = 0; i < count; i++) {
		uint64_t key = buffer_take_number(&next);
		size_t size;
		const unsigned char *value = env_key_export(env, key, &size);

		digest = mix_after(mix_after(digest, key), size);
		for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
			uint64_t word = 0;

			memcpy(&word, value + at,
			       size - at < sizeof(word) ? size - at : sizeof(word));
			digest = mix_after(digest, word);
		}
	}
	env_observe(env, what, number, store->config.epoch, count, &digest, sizeof(digest));
}

static void acquire_slot(struct env *env, struct dht_store *store, uint64_t number)
{
	ORDEAL_ASSERT(env, !store->slots[number].serving || BUG(env, DHT_BUG_TAKES_SLOT_EARLY));
	store->status.slots += !store->slots[number].serving;
	store->slots[number].serving = true;
	store->slots[number].acquired = store->config.epoch;
	observe_slot(env, store, SAW_SLOT_ACQUIRED, number);
}

static void release_slot(struct env *env, struct dht_store *store, uint64_t number,
			 struct buffer *transfer)
{
	struct dht_slot *slot = &store->slots[number];
	const char *next = slot->keys.bytes;
	uint64_t count = slot->keys.size / sizeof(uint64_t);

	observe_slot(env, store, SAW_SLOT_RELEASED, number);
	if (BUG(env, DHT_BUG_LEAVES_SESSIONS))
		slot->sessions.size = 0;
	buffer_append_number(env, transfer, number);
	buffer_append_number(env, transfer, slot->sessions.size);
	buffer_append(env, transfer, slot->sessions.bytes, slot->sessions.size);
	buffer_append_number(env, transfer, count);
	for (uint64_t i = 0; i < count; i++) {
		uint64_t key = buffer_take_number(&next);
		size_t size;
		const void *value = env_key_export(env, key, &size);

		buffer_append_number(env, transfer, key);
		buffer_append_number(env, transfer, size);
		buffer_append(env, transfer, value, size);
		env_key_drop(env, key);
	}
	store->status.keys -= count;
	store->status.slots--;
	slot->serving = false;
	buffer_free(env, &slot->keys);
	buffer_free(env, &slot->sessions);
}

static void install_transfer(struct env *env, struct dht_store *store,
			     const struct buffer *transfer)
{
	for (size_t done = 0; done < transfer->size;) {
		const char *at = transfer->bytes + done;
		uint64_t number = buffer_take_number(&at);

		ORDEAL_ASSERT(env, number < store->config.slots);
		buffer_take(env, &store->slots[number].sessions, &at);
		for (uint64_t left = buffer_take_number(&at); left; left--) {
			uint64_t key = buffer_take_number(&at), size = buffer_take_number(&at);

			env_key_import(env, key, at, size);
			at += size;
			if (!BUG(env, DHT_BUG_FORGETS_IMPORTED_KEYS))
				dht_add_key(env, store, &store->slots[number], key);
			store->status.received++;
		}
		acquire_slot(env, store, number);
		done = (size_t)(at - transfer->bytes);
	}
}

/* ---- Requests -------------------------------------------------------------------------------- */

static void send_poll(struct env *env, const struct dht *dht)
{
	process_id to = dht_random_member(env, dht->controller_group);
	struct dht_status *poll = env_send(env, to, DHT_POLL, 0);

	*poll = dht->store.status;
}

static void send_fetches(struct env *env, const struct dht_store *store, uint64_t sources)
{
	for (; sources; sources &= sources - 1) {
		group_id source = (group_id)__builtin_ctzll(sources);
		process_id to = dht_random_member(env, source);
		struct dht_chunk *fetch = env_send(env, to, DHT_FETCH, 0);

		fetch->epoch = store->config.epoch;
		fetch->offset = store->incoming[source].size;
	}
}

void dht_send_change(struct env *env, const struct dht *dht)
{
	if (!dht->change.request)
		return;
	process_id to = dht_random_member(env, dht->controller_group);
	struct dht_change *change = env_send(env, to, DHT_CHANGE, 0);

	*change = dht->change;
}

/* ---- Log records ----------------------------------------------------------------------------- */

/* Releases the slots that the group loses, and notes the groups from which it gains slots. */
static void begin_epoch(struct env *env, struct dht *dht)
{
	struct dht_store *store = &dht->store;
	const struct dht_config *config = &store->config;
	group_id *owners = dht_owners(env, config, config->groups);
	group_id *previous = dht_owners(env, config, config->previous);

	if (!store->slots)
		store->slots = env_alloc(env, config->slots * sizeof(*store->slots));
	store->status.received = store->status.operations = 0;
	for (uint64_t slot = 0; slot < config->slots; slot++) {
		if (store->slots[slot].serving == (owners[slot] == dht->group))
			continue;
		if (store->slots[slot].serving) {
			release_slot(env, store, slot, &store->outgoing[owners[slot]]);
			continue;
		}
		if (config->previous)
			store->status.awaited |= dht_bit(previous[slot]);
		if (!config->previous || BUG(env, DHT_BUG_TAKES_SLOT_EARLY))
			acquire_slot(env, store, slot);
	}
	env_free(env, owners);
	env_free(env, previous);
}

/* A group can skip only epochs in which it is not on the ring, because the controller waits. */
void dht_apply_config(struct env *env, struct dht *dht, const struct dht_record *record,
		      const char *payload)
{
	struct dht_store *store = &dht->store;
	struct dht_config config;

	memcpy(&config, payload, sizeof(config));
	if (dht_version(config.epoch, config.complete) <=
	    dht_version(store->config.epoch, store->config.complete))
		return;
	bool new_epoch = config.epoch > store->config.epoch;

	ORDEAL_ASSERT(env, !store->status.awaited);
	for (unsigned group = 0; group < GROUPS_MAX; group++)
		buffer_free(env, &store->outgoing[group]);
	store->config = config;
	store->status.epoch = config.epoch;
	store->status.complete = config.complete;
	dht->config_proposed = false;
	dht_learn_routes(env, dht, &config);
	if (!new_epoch)
		return;
	begin_epoch(env, dht);
	dht->progressed = store->status.awaited;
	if (!dht_proposed(dht, record))
		return;
	send_fetches(env, store, store->status.awaited);
	if (!store->status.awaited)
		send_poll(env, dht);
}

static bool is_next_chunk(const struct dht_store *store, group_id source,
			  const struct dht_chunk *chunk)
{
	return chunk->epoch == store->config.epoch && store->status.awaited >> source & 1 &&
	       chunk->offset == store->incoming[source].size;
}

void dht_apply_chunk(struct env *env, struct dht *dht, const struct dht_record *record,
		     const char *payload, size_t size)
{
	struct dht_store *store = &dht->store;
	group_id source = dht_group_of(env, record->origin);
	struct buffer *transfer = &store->incoming[source];
	struct dht_chunk chunk;

	memcpy(&chunk, payload, sizeof(chunk));
	if (!is_next_chunk(store, source, &chunk))
		return;
	buffer_append(env, transfer, payload + sizeof(chunk), size - sizeof(chunk));
	dht->progressed |= dht_bit(source);
	if (transfer->size < chunk.total) {
		env_sometimes(env, DHT_SEVERAL_CHUNKS);
		if (dht_proposed(dht, record))
			send_fetches(env, store, dht_bit(source));
		return;
	}
	ORDEAL_ASSERT(env, transfer->size == chunk.total);
	install_transfer(env, store, transfer);
	buffer_free(env, transfer);
	store->status.awaited &= ~dht_bit(source);
	if (dht_proposed(dht, record) && !store->status.awaited)
		send_poll(env, dht);
}

/* ---- Handlers -------------------------------------------------------------------------------- */

void dht_on_config(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct dht *dht = state;
	const struct dht_config *config = body, *own = &dht->store.config;

	(void)count;
	dht_learn_routes(env, dht, config);
	if (dht->config_proposed ||
	    dht_version(config->epoch, config->complete) <= dht_version(own->epoch, own->complete))
		return;
	dht->config_proposed = true;
	dht_propose(env, dht, (struct dht_record){.type = DHT_RECORD_CONFIG, .origin = from},
		    config, sizeof(*config), NULL, 0);
}

/* A member that has not applied the configuration yet does not respond. */
void dht_on_fetch(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct dht_store *store = &((struct dht *)state)->store;
	const struct dht_chunk *fetch = body;
	const struct buffer *transfer = &store->outgoing[dht_group_of(env, from)];

	(void)count;
	if (fetch->epoch != store->config.epoch || fetch->offset >= transfer->size)
		return;
	size_t left = transfer->size - fetch->offset;
	size_t most = env_buggify(env, DHT_BUGGIFY_SMALL_CHUNK) ? DHT_SMALL_CHUNK : DHT_CHUNK_MAX;
	struct dht_chunk *chunk = env_send(env, from, DHT_CHUNK, 0);

	*chunk = (struct dht_chunk){fetch->epoch, fetch->offset, transfer->size};
	env_attach(env, chunk, 0, 0, transfer->bytes + fetch->offset, left < most ? left : most);
}

void dht_on_chunk(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct dht *dht = state;
	struct record_view attached = {0};

	(void)count;
	if (is_next_chunk(&dht->store, dht_group_of(env, from), body) &&
	    env_next_record(body, &attached))
		dht_propose(env, dht, (struct dht_record){.type = DHT_RECORD_CHUNK, .origin = from},
			    body, sizeof(struct dht_chunk), attached.command, attached.size);
}

void dht_on_change_ack(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	struct dht *dht = state;

	(void)env, (void)from, (void)count;
	if (((const struct dht_change *)body)->request == dht->change.request)
		dht->change.request = 0;
}

/* Also repeats every step that has made no progress since the last poll. */
void dht_on_poll_timer(struct env *env, void *state, uint64_t key)
{
	struct dht *dht = state;
	nanoseconds interval = dht->options->poll;

	(void)key;
	send_poll(env, dht);
	dht_send_change(env, dht);
	send_fetches(env, &dht->store, dht->store.status.awaited & ~dht->progressed);
	dht->progressed = 0;
	dht->config_proposed = false;
	env_arm(env, DHT_POLL_TIMER, 0, interval - interval / 4, interval + interval / 4);
}

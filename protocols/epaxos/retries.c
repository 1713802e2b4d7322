/*
 * Retried writes take effect once, and return their first result.
 *
 * Each attempt is an instance of its own. All attempts write the same keys, so every replica
 * executes them in the same order, and skips all but the first. Replicas may order other keys
 * differently, so one table for all keys would evict different records on each. Each key therefore
 * has its own table, and a command uses that of the first key that it writes.
 */
#include "protocols/epaxos/epaxos.h"

#include <string.h>

static uint64_t capacity_of(const struct env *env)
{
	return (uint64_t)((const struct epaxos_options *)env_options(env))->completions;
}

/* The pointer is valid until the next call. */
static struct completions *table_of(struct env *env, struct key_completions *all, uint64_t key)
{
	uint64_t *number = table_at(env, &all->numbers, key);

	if (*number)
		return &all->tables[*number - 1];
	if (all->numbers.used > all->allocated) {
		all->allocated = 2 * all->numbers.used;
		all->tables = env_realloc(env, all->tables, all->allocated * sizeof(*all->tables));
	}
	*number = all->numbers.used;
	all->tables[*number - 1] = (struct completions){0};
	return &all->tables[*number - 1];
}

bool epaxos_apply_once(struct env *env, struct epaxos *epaxos, const struct instance *instance,
		       const void **answer, size_t *size)
{
	const void *command = command_of(epaxos, instance->record);

	ORDEAL_ASSERT(env, instance->keys.writes);
	if (!capacity_of(env)) {
		*answer = env_apply(env, 0, command, instance->record->size, size);
		return true;
	}
	const uint64_t key = instance->keys.keys[__builtin_ctzll(instance->keys.writes)];
	struct completions *table = table_of(env, &epaxos->completions, key);
	const request_id request = completions_request_of(command);
	const struct completion *record = completions_find(table, request);

	if (record) {
		env_sometimes(env, REPEATED_RESULT);
		*answer = record->result;
		*size = record->size;
		return true;
	}
	if (request <= table->evicted && !BUG(env, EVICTS_COMPLETIONS)) {
		env_sometimes(env, REQUEST_TOO_OLD);
		return false;
	}
	*answer = env_apply(env, 0, command, instance->record->size, size);
	completions_add(env, table, capacity_of(env), request, *answer, *size);
	return true;
}

/* An image has the number of keys, and then each key with the image of its table. */
size_t epaxos_completions_image(const struct env *env, const struct epaxos *epaxos, void *bytes)
{
	const struct key_completions *all = &epaxos->completions;
	size_t size = sizeof(all->numbers.used);
	char *image = bytes;

	if (!capacity_of(env))
		return 0;
	if (image)
		memcpy(image, &all->numbers.used, size);
	for (uint64_t i = 0; i < all->numbers.capacity; i++) {
		const struct slot *slot = &all->numbers.slots[i];
		const uint64_t key = slot->name - 1;

		if (!slot->name)
			continue;
		if (image)
			memcpy(image + size, &key, sizeof(key));
		size += sizeof(key);
		size += completions_image(&all->tables[slot->value - 1],
					  image ? image + size : NULL);
	}
	return size;
}

size_t epaxos_restore_completions(struct env *env, struct epaxos *epaxos, const void *bytes)
{
	const char *image = bytes;
	uint64_t count, key;
	size_t size = sizeof(count);

	if (!capacity_of(env))
		return 0;
	for (memcpy(&count, image, size); count; count--) {
		memcpy(&key, image + size, sizeof(key));
		size += sizeof(key);
		size += completions_merge(env, table_of(env, &epaxos->completions, key),
					  capacity_of(env), image + size);
	}
	return size;
}

/*
 * The storage of instances, the conflict index, and the encoding of values.
 *
 * Invariant: the conflict index covers every command that this replica has ever saved, even if the
 * instance has since accepted a no-op or left the memory.
 */
#include "protocols/epaxos/epaxos.h"

#include <string.h>

enum { RING_MIN = 16, ROWS_MIN = 8 };

/* ---- The conflict index ---------------------------------------------------------------------- */

void epaxos_merge(const struct epaxos *epaxos, uint32_t *deps, const uint32_t *other)
{
	for (unsigned column = 0; column < epaxos->size; column++)
		if (other[column] > deps[column])
			deps[column] = other[column];
}

/* Returns the vector of the writers. The vector of all users follows it. */
static uint32_t *row_at(const struct epaxos *epaxos, uint64_t row)
{
	return epaxos->conflicts.vectors + (row - 1) * 2 * epaxos->size;
}

static uint32_t *row_of(struct env *env, struct epaxos *epaxos, uint64_t key)
{
	struct conflict_index *conflicts = &epaxos->conflicts;
	uint64_t *row = table_at(env, &conflicts->rows, key);

	if (*row)
		return row_at(epaxos, *row);
	*row = conflicts->rows.used;
	if (*row > conflicts->capacity) {
		conflicts->capacity = conflicts->capacity ? 2 * conflicts->capacity : ROWS_MIN;
		conflicts->vectors = env_realloc(env, conflicts->vectors,
						 conflicts->capacity * 2 * epaxos->vector_size);
	}
	return memset(row_at(epaxos, *row), 0, 2 * epaxos->vector_size);
}

static void index_command(struct env *env, struct epaxos *epaxos, const struct instance *instance)
{
	unsigned column = column_of(instance->id);
	uint32_t index = index_of(instance->id);

	for (unsigned i = 0; i < instance->keys.count; i++) {
		uint32_t *writers = row_of(env, epaxos, instance->keys.keys[i]);
		uint32_t *users = writers + epaxos->size;

		if (instance->keys.writes >> i & 1 && index > writers[column])
			writers[column] = index;
		if (index > users[column])
			users[column] = index;
	}
}

void epaxos_add_conflicts(const struct epaxos *epaxos, const struct key_set *keys, uint32_t *deps)
{
	epaxos_merge(epaxos, deps, epaxos->conflicts.floor);
	for (unsigned i = 0; i < keys->count; i++) {
		uint64_t row = table_get(&epaxos->conflicts.rows, keys->keys[i]);
		bool writes = keys->writes >> i & 1;

		if (row)
			epaxos_merge(epaxos, deps,
				     row_at(epaxos, row) + (writes ? epaxos->size : 0));
	}
}

/* ---- Instances ------------------------------------------------------------------------------- */

static void grow_ring(struct env *env, struct column *column, uint32_t needed)
{
	uint32_t capacity = column->capacity ? column->capacity : RING_MIN;

	while (capacity < needed)
		capacity *= 2;
	struct instance **ring = env_alloc(env, capacity * sizeof(struct instance *));

	for (uint32_t i = 1; i <= column->capacity; i++)
		ring[(column->executed + i) & (capacity - 1)] = instance_at(column,
									    column->executed + i);
	env_free(env, column->ring);
	column->ring = ring;
	column->capacity = capacity;
}

struct instance *epaxos_instance(struct env *env, struct epaxos *epaxos, instance_id id)
{
	ORDEAL_ASSERT(env, column_of(id) < epaxos->size);
	struct column *column = &epaxos->columns[column_of(id)];
	uint32_t index = index_of(id);

	if (index <= column->executed)
		return NULL;
	if (index - column->executed > column->capacity)
		grow_ring(env, column, index - column->executed);
	struct instance **place = &column->ring[index & (column->capacity - 1)];

	if (*place)
		return *place;
	*place = env_alloc(env, sizeof(**place));
	(*place)->id = id;
	(*place)->record = env_alloc(env, record_size(epaxos, 0));
	epaxos->instances++;
	if (index > column->highest)
		column->highest = index;
	return *place;
}

const struct instance_record *epaxos_record(struct env *env, const struct epaxos *epaxos,
					    instance_id id)
{
	const struct instance *instance = instance_find(epaxos, id);

	if (instance)
		return instance->record;
	if (index_of(id) > epaxos->columns[column_of(id)].executed)
		return NULL;
	return epaxos_archived(env, epaxos, id);
}

static void store_command(struct env *env, const struct epaxos *epaxos, struct instance *instance,
			  const void *command, size_t size)
{
	struct key_set *keys = &instance->keys;

	instance->record = env_realloc(env, instance->record, record_size(epaxos, size));
	instance->record->size = (uint32_t)size;
	memcpy((char *)instance->record + record_size(epaxos, 0), command, size);
	keys->count = env_keys(env, command, size, keys->keys, &keys->writes);
}

void epaxos_set_command(struct env *env, struct epaxos *epaxos, struct instance *instance,
			const void *command, size_t size)
{
	if (instance->record->size || !size)
		return;
	store_command(env, epaxos, instance, command, size);
	index_command(env, epaxos, instance);
	epaxos_wake(env, epaxos, instance); /* They may not conflict with the command. */
}

void epaxos_set_value(struct env *env, struct epaxos *epaxos, struct instance *instance,
		      struct value value)
{
	instance->record->is_noop = !value.size;
	if (!value.size)
		return;
	epaxos_set_command(env, epaxos, instance, value.command, value.size);
	memcpy(instance->record->data + epaxos->size, value.deps, epaxos->vector_size);
}

ticket_t epaxos_save(struct env *env, const struct epaxos *epaxos, const struct instance *instance)
{
	return env_cell_put(env, instance->id, instance->record,
			    record_size(epaxos, instance->record->size));
}

struct instance *epaxos_load(struct env *env, struct epaxos *epaxos, instance_id id)
{
	struct instance *instance = epaxos_instance(env, epaxos, id);
	const void *cell;
	size_t size;
	enum record found = env_cell_get(env, id, &cell, &size);

	ORDEAL_ASSERT(env, instance && found == WHOLE);
	const struct instance_record *record = cell;

	ORDEAL_ASSERT(env, size == record_size(epaxos, record->size));
	memcpy(instance->record, record, record_size(epaxos, 0));
	if (record->size)
		store_command(env, epaxos, instance, command_of(epaxos, record), record->size);
	if (record->status == COMMITTED || !BUG(env, FORGETS_CONFLICTS))
		index_command(env, epaxos, instance);
	return instance;
}

void epaxos_mark_executed(struct epaxos *epaxos, struct instance *instance)
{
	struct column *column = &epaxos->columns[column_of(instance->id)];

	instance->vertex.executed = true;
	if (index_of(instance->id) > column->highest_executed)
		column->highest_executed = index_of(instance->id);
}

void epaxos_prune(struct env *env, struct epaxos *epaxos, struct column *column)
{
	struct instance *instance;

	while ((instance = instance_at(column, column->executed + 1)) &&
	       instance->vertex.executed) {
		ORDEAL_ASSERT(env, !instance->round && !instance->vertex.waiters);
		column->ring[++column->executed & (column->capacity - 1)] = NULL;
		env_free(env, instance->record);
		env_free(env, instance);
		epaxos->instances--;
	}
}

/* ---- Values ---------------------------------------------------------------------------------- */

/* The checkers see a value as its command followed by its dependencies. In that order, a report can
 * name the operation. */
void epaxos_observe(struct env *env, const struct epaxos *epaxos, enum observation observation,
		    instance_id id, ballot_t ballot, struct value value)
{
	uint8_t bytes[PROCESSES_MAX * sizeof(uint32_t) + COMMAND_MAX];

	if (!value.size) {
		env_observe(env, observation, id, ballot, 0, NULL, 0);
		return;
	}
	memcpy(bytes, value.command, value.size);
	memcpy(bytes + value.size, value.deps, epaxos->vector_size);
	env_observe(env, observation, id, ballot, 0, bytes, epaxos->vector_size + value.size);
}

/* A Commit depends only on the record of a fast commit. The Accept of ballot 0 depends only on the
 * record that its PreAccept has waited for. */
static void *begin_message(struct env *env, const struct epaxos *epaxos, process_id to,
			   unsigned type, struct header header, size_t count)
{
	const struct instance *committed = type == COMMIT ? instance_find(epaxos, header.instance)
							  : NULL;

	if (committed)
		return env_send_after(env, committed->commit_ticket, to, type, count);
	if (type == ACCEPT && header.ballot == 0)
		return env_send_after(env, 0, to, type, count);
	return env_send(env, to, type, count);
}

void *epaxos_send(struct env *env, const struct epaxos *epaxos, process_id to, unsigned type,
		  struct header header, struct value value)
{
	size_t fixed_size = type == PREPARE_OK ? sizeof(struct prepare_ok) : sizeof(header);
	char *body = begin_message(env, epaxos, to, type, header, value.deps ? epaxos->size : 0);

	memcpy(body, &header, sizeof(header));
	if (value.deps)
		memcpy(body + fixed_size, value.deps, epaxos->vector_size);
	if (value.size)
		env_attach(env, body, 0, 0, value.command, value.size);
	return body;
}

struct value epaxos_received(const void *body, size_t fixed_size, size_t count)
{
	struct record_view record = {0};

	if (!count)
		return (struct value){0};
	env_next_record(body, &record);
	return (struct value){(const void *)((const char *)body + fixed_size), record.command,
			      record.size};
}

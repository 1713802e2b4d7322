/*
 * Checkpoints, and recovery from the disk.
 *
 * A checkpoint holds the app's state and the set of executed instances: a prefix of each column,
 * and a list of the others. Checkpoints are not sent to peers, because the executed sets of two
 * replicas need not contain each other. archive.c instead keeps an instance until no peer needs it.
 *
 * Invariant: every instance in the durable checkpoint has been durably committed on this replica.
 */
#include "protocols/epaxos/epaxos.h"

#include <string.h>

/* ---- Taking a checkpoint --------------------------------------------------------------------- */

/* Returns the number of executed instances beyond the prefixes. Stores them unless `ids` is NULL.
 */
static size_t list_executed(const struct epaxos *epaxos, instance_id *ids)
{
	size_t count = 0;

	for (unsigned number = 0; number < epaxos->size; number++) {
		const struct column *column = &epaxos->columns[number];

		for (uint32_t index = column->executed + 1; index <= column->highest_executed;
		     index++) {
			const struct instance *instance = instance_at(column, index);

			if (!instance || !instance->vertex.executed)
				continue;
			if (ids)
				ids[count] = instance->id;
			count++;
		}
	}
	return count;
}

/* The snapshot's header has the prefixes. Its image has the length of the list, the list, the
 * completion records and the app's state. */
void epaxos_checkpoint_if_due(struct env *env, struct epaxos *epaxos)
{
	struct checkpoint *checkpoint = &epaxos->checkpoint;
	uint64_t interval = checkpoint->interval;
	size_t app_size;

	if (!interval || checkpoint->step != CHECKPOINT_IDLE || !checkpoint->executions ||
	    (checkpoint->executions < interval && !env_buggify(env, CHECKPOINT_NOW)))
		return;
	const void *app = env_app_image(env, &app_size);

	checkpoint->executions = 0;
	if (!app) {
		checkpoint->interval = 0;
		return;
	}
	size_t list_size = (1 + list_executed(epaxos, NULL)) * sizeof(instance_id);
	size_t own_size = list_size + epaxos_completions_image(env, epaxos, NULL);
	instance_id *list = env_alloc(env, own_size);

	checkpoint->listed = list[0] = list_executed(epaxos, list + 1);
	epaxos_completions_image(env, epaxos, (char *)list + list_size);
	env_snapshot_stage(env, 0, list, own_size);
	checkpoint->ticket = env_snapshot_stage(env, own_size, app, app_size);
	checkpoint->step = CHECKPOINT_STAGING;
	env_free(env, list);
	for (unsigned column = 0; column < epaxos->size; column++)
		checkpoint->staged[column] = epaxos->columns[column].executed;
}

/* A crash may keep a later write and lose an earlier one. The commit of the snapshot therefore
 * waits until the cells of its instances are durable, and deletions wait for that commit. */
void epaxos_checkpoint_durable(struct env *env, struct epaxos *epaxos, ticket_t ticket)
{
	struct checkpoint *checkpoint = &epaxos->checkpoint;

	if (checkpoint->step == CHECKPOINT_IDLE || ticket < checkpoint->ticket)
		return;
	if (checkpoint->step == CHECKPOINT_STAGING) {
		checkpoint->ticket = env_snapshot_commit(env, 0, env_snapshot_staged(env),
							 checkpoint->staged, epaxos->vector_size);
		checkpoint->step = CHECKPOINT_COMMITTING;
		return;
	}
	checkpoint->step = CHECKPOINT_IDLE;
	memcpy(checkpoint->durable, checkpoint->staged, epaxos->vector_size);
	epaxos_compact(env, epaxos, true);
	epaxos_checkpoint_if_due(env, epaxos);
}

/* ---- Recovery from the disk ------------------------------------------------------------------ */

static void load_column(struct env *env, struct epaxos *epaxos, unsigned number)
{
	struct column *column = &epaxos->columns[number];
	instance_id id = instance_name(number, epaxos->checkpoint.durable[number]);

	column->executed = column->chosen = index_of(id);
	column->highest = column->highest_executed = index_of(id);
	while ((id = env_cell_next(env, id + 1)) < instance_name(number + 1, 0)) {
		struct instance *instance = epaxos_load(env, epaxos, id);

		if (instance->record->status == COMMITTED)
			epaxos_mark_chosen(env, epaxos, instance);
	}
}

static void restore_image(struct env *env, struct epaxos *epaxos,
			  const struct snapshot_view *snapshot)
{
	const char *at = snapshot->image, *end = at + snapshot->image_size;
	uint64_t count;

	memcpy(&count, at, sizeof(count));
	epaxos->checkpoint.listed = count;
	for (at += sizeof(count); count > 0; count--, at += sizeof(instance_id)) {
		instance_id id;

		memcpy(&id, at, sizeof(id));
		struct instance *instance = instance_find(epaxos, id);

		ORDEAL_ASSERT(env, instance && instance->chosen);
		epaxos_mark_executed(epaxos, instance);
	}
	at += epaxos_restore_completions(env, epaxos, at);
	env_app_restore(env, 0, at, (size_t)(end - at));
	env_sometimes(env, RESTORED_CHECKPOINT);
}

/* Merges the columns by rank. That is close to the order of execution, so each search is short. */
static void schedule_chosen(struct env *env, struct epaxos *epaxos)
{
	uint32_t next[PROCESSES_MAX];

	for (unsigned number = 0; number < epaxos->size; number++)
		next[number] = epaxos->columns[number].executed + 1;
	for (;;) {
		const struct instance *first = NULL;

		for (unsigned number = 0; number < epaxos->size; number++) {
			const struct column *column = &epaxos->columns[number];
			const struct instance *head;

			while ((!(head = instance_at(column, next[number])) || !head->chosen) &&
			       next[number] <= column->highest)
				next[number]++;
			if (head && (!first || head->vertex.rank < first->vertex.rank))
				first = head;
		}
		if (!first)
			return;
		epaxos_schedule(env, epaxos, first);
		next[column_of(first->id)]++;
	}
}

void epaxos_restore(struct env *env, struct epaxos *epaxos)
{
	struct checkpoint *checkpoint = &epaxos->checkpoint;
	struct snapshot_view snapshot;
	bool has_snapshot = env_snapshot_get(env, &snapshot) == WHOLE;

	checkpoint->interval =
		(uint64_t)((const struct epaxos_options *)env_options(env))->snapshot;
	checkpoint->staged = env_alloc(env, epaxos->vector_size);
	checkpoint->durable = env_alloc(env, epaxos->vector_size);
	if (has_snapshot) {
		ORDEAL_ASSERT(env, snapshot.header_size == epaxos->vector_size);
		memcpy(checkpoint->durable, snapshot.header, epaxos->vector_size);
	}
	epaxos->conflicts.floor = env_alloc(env, epaxos->vector_size);
	memcpy(epaxos->conflicts.floor, checkpoint->durable, epaxos->vector_size);
	for (unsigned column = 0; column < epaxos->size; column++)
		load_column(env, epaxos, column);
	if (has_snapshot)
		restore_image(env, epaxos, &snapshot);
	schedule_chosen(env, epaxos);
	epaxos_execute(env, epaxos);
}

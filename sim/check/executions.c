/*
 * See executions.h.
 *
 * If all replicas execute a key's writes in the same order, the first executions of those writes
 * are in that order too. So a write's place is its rank among all first executions. A read follows
 * the writes that its replica had executed. The history checker verifies this order before it
 * relies on it.
 */
#include "sim/check/executions.h"

#include "sim/check/key_orders.h"
#include "sim/check/participants/txn_executions.h"
#include "sim/check/shadow_digest.h"
#include "sim/workload/history.h"
#include "sim/world/groups/parts.h"

/* A node's latest execution of a write. */
struct write_execution {
	nanoseconds time;
	uint32_t event, epoch; /* The node's `app_epoch`; 0 if it has not executed the write. */
};

/* One execution of a read, or a tentative execution of any operation. */
struct execution {
	request_id operation;
	uint64_t key, place;
	struct fact fact;
	bool writes;
	ref_t next;
};

struct operation_record {
	uint64_t place;
	uint64_t
		digest; /* Of the first command with this ID. Parts of a transaction share an ID. */
	struct fact fact; /* Under BALLOTS_REWRITABLE: the execution that has taken effect. */
	ref_t reads;      /* struct execution, the latest first. */
	group_id group;
	uint8_t members;                    /* The length of `by_member`. */
	struct write_execution by_member[]; /* Only for a write. */
};

/* A node's copy of a key. */
struct key_copy {
	uint64_t place;  /* Of its latest write; 0 if it has none. */
	request_id last; /* That write. */
	uint32_t epoch;  /* The node's `app_epoch` at that time. */
	ref_t order;     /* See key_orders.h. */
};

struct key_record {
	uint64_t place; /* The highest of any write. */
	struct key_copy by_member[];
};

/* The state of one group. */
struct executions {
	uint64_t writes, reads; /* The number of places that were given to each. */
	struct ref_map keys;
	struct key_orders orders;
	ref_t tentative; /* The executions of the latest handler, in order. */
};

/* The command that a node is executing. */
struct access {
	struct process *process;
	struct executions *group;
	request_id operation;
	uint64_t digest, keys[PARTS_MAX], writes;
	unsigned key_count, member;
};

static struct execution *execution_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

static struct operation_record *find_operation(struct world *world, request_id operation)
{
	ref_t ref = ref_map_get(&check_of(world)->unindexed, operation);

	return ref ? arena_at(&world->arena, ref) : NULL;
}

static struct operation_record *operation_of(struct world *world, const struct access *access,
					     unsigned members)
{
	struct operation_record *record = find_operation(world, access->operation);

	if (record)
		return record;
	record = monitor_record(world, &check_of(world)->unindexed, access->operation,
				sizeof(*record) + members * sizeof(record->by_member[0]));
	record->digest = access->digest;
	record->group = access->process->group;
	record->members = (uint8_t)members;
	return record;
}

static struct key_record *key_of(struct world *world, const struct access *access, unsigned part)
{
	unsigned members = world->groups[access->process->group].count;

	return monitor_record(world, &access->group->keys, access->keys[part],
			      sizeof(struct key_record) + members * sizeof(struct key_copy));
}

/* Returns the node's copy of a key, which is empty after a boot or an overwrite. */
static struct key_copy *copy_of(struct key_record *key, const struct access *access)
{
	struct key_copy *copy = &key->by_member[access->member];

	if (copy->epoch != access->process->app_epoch)
		*copy = (struct key_copy){.epoch = access->process->app_epoch};
	return copy;
}

static struct execution *new_execution(struct world *world, const struct access *access)
{
	struct execution *execution = arena_bump(&world->arena, sizeof(*execution));

	*execution = (struct execution){.operation = access->operation,
					.key = access->keys[0],
					.fact = fact_now(world, access->process->id),
					.writes = access->writes != 0};
	return execution;
}

static void add_read(struct world *world, struct operation_record *record, struct execution *read)
{
	read->next = record->reads;
	record->reads = arena_ref(&world->arena, read);
}

/* ---- Writes ---------------------------------------------------------------------------------- */

/* Returns false for an operation that may be repeated. */
static bool must_execute_once(struct world *world, const struct group *group, request_id operation)
{
	return group->app->model != &model_consensus &&
	       applied_must_execute_once(world, group, operation);
}

static void report_repetition(struct world *world, request_id operation, const struct fact *first,
			      const struct fact *second)
{
	char name[OPERATION_TEXT_MAX];

	check_fact(world, first, "executed %s", key_orders_name_operation(world, operation, name));
	check_fact(world, second, "executed it again, on a state that included it");
	check_report(world, RULE_EXECUTED_TWICE, second->process,
		     "a retried write must be executed only once");
}

/* A blind write changes nothing if it follows itself. An eventually consistent store may also
 * repair a key by repeating its latest write. */
static bool may_repeat(struct world *world, const struct access *access)
{
	const struct group *group = &world->groups[access->process->group];
	const struct history_record *invocation = history_invocation(world, access->operation);

	if (!invocation || !history_operation(group->app, invocation->operation)->blind)
		return false;
	return group->declared->consistency == CONSISTENCY_EVENTUAL ||
	       copy_of(key_of(world, access, 0), access)->last == access->operation;
}

/* Returns true if the node has executed this write on its current state before. */
static bool check_once(struct world *world, const struct access *access,
		       struct operation_record *record)
{
	const struct process *process = access->process;
	struct write_execution *own = &record->by_member[access->member];
	struct fact first = {own->time, own->event, process->id, {0}};
	struct fact now = fact_now(world, process->id);
	bool repeated = own->epoch == process->app_epoch;

	*own = (struct write_execution){now.time, now.event, process->app_epoch};
	if (!must_execute_once(world, &world->groups[process->group], access->operation))
		return repeated;
	/* A node that overwrites its state before each write can never show a repetition. */
	check_count(world, JUDGE_EXACTLY_ONCE, !process->app_overwritten);
	if (repeated && !may_repeat(world, access))
		report_repetition(world, access->operation, &first, &now);
	return repeated;
}

static void note_write(struct world *world, const struct access *access)
{
	const struct group *group = &world->groups[access->process->group];
	struct operation_record *record = access->operation
						  ? operation_of(world, access, group->count)
						  : NULL;
	bool is_own = record && record->digest == access->digest &&
		      record->group == access->process->group;
	bool repeated = is_own && check_once(world, access, record);
	uint64_t place = is_own && record->place ? record->place
						 : ++access->group->writes << READS_BITS;
	bool compares = !repeated && !access->process->app_overwritten &&
			group->declared->consistency != CONSISTENCY_EVENTUAL &&
			!checker_set_has(
				judged_of(world, access->process->id)->ledger->inapplicable,
				JUDGE_STATE_MACHINE_SAFETY);

	if (record && !record->place)
		record->place = place;
	for (uint64_t left = access->writes; left; left &= left - 1) {
		struct key_record *key = key_of(world, access, lowest_bit(left));
		struct key_copy *copy = copy_of(key, access);

		key->place = place > key->place ? place : key->place;
		copy->place = place;
		copy->last = access->operation;
		if (compares)
			copy->order = key_orders_extend(
				world, &access->group->orders, copy->order,
				&(struct key_write){.node = access->process->id,
						    .key = access->keys[lowest_bit(left)],
						    .operation = access->operation,
						    .digest = access->digest});
	}
}

/* ---- Reads ----------------------------------------------------------------------------------- */

static void note_read(struct world *world, const struct access *access)
{
	uint64_t seen = 0;
	bool lags = false;

	for (unsigned i = 0; i < access->key_count; i++) {
		struct key_record *key = key_of(world, access, i);
		uint64_t place = copy_of(key, access)->place;

		if (!place && access->process->app_overwritten)
			place = key->place; /* The snapshot's contents are unknown. */
		lags |= place < key->place;
		seen = place > seen ? place : seen;
	}
	struct execution *read = new_execution(world, access);

	read->place = (lags ? seen : access->group->writes << READS_BITS) +
		      access->group->reads++ % ((1 << READS_BITS) - 1) + 1;
	add_read(world, operation_of(world, access, 0), read);
}

void executions_note_response(struct world *world, process_id id, request_id operation,
			      uint32_t sent)
{
	struct operation_record *record = find_operation(world, operation);

	for (ref_t at = record ? record->reads : 0; at; at = execution_at(world, at)->next) {
		const struct execution *read = execution_at(world, at);

		if (read->fact.event > sent)
			continue;
		record->place = read->place;
		if (read->fact.process == id)
			return;
	}
}

uint64_t executions_place(struct world *world, request_id operation)
{
	const struct operation_record *record = find_operation(world, operation);

	return record ? record->place : 0;
}

/* ---- Tentative executions -------------------------------------------------------------------- */

ref_t executions_concatenate(struct world *world, ref_t first, ref_t second)
{
	ref_t *end = &first;

	while (*end)
		end = &execution_at(world, *end)->next;
	*end = second;
	return first;
}

static void forget_earlier_handlers(struct world *world, struct executions *group)
{
	if (group->tentative &&
	    execution_at(world, group->tentative)->fact.event != (uint32_t)world->events)
		group->tentative = 0;
}

static void note_tentative(struct world *world, const struct access *access)
{
	struct executions *group = access->group;

	operation_of(world, access, 0);
	forget_earlier_handlers(world, group);
	group->tentative = executions_concatenate(
		world, group->tentative, arena_ref(&world->arena, new_execution(world, access)));
}

ref_t executions_take_tentative(struct world *world, const struct judged *judged, uint64_t slot)
{
	struct executions *group = judged->ledger->executions;
	bool slots_are_keys = world_protocol(world, judged->id)->moves_keys;
	ref_t taken = 0, *end = &taken;

	if (!group)
		return 0;
	forget_earlier_handlers(world, group);
	for (ref_t *at = &group->tentative; *at;) {
		struct execution *execution = execution_at(world, *at);

		if (slots_are_keys && execution->key != slot) {
			at = &execution->next;
			continue;
		}
		*end = *at;
		*at = execution->next;
		end = &execution->next;
		*end = 0;
	}
	return taken;
}

void executions_commit(struct world *world, ref_t list)
{
	while (list) {
		struct execution *execution = execution_at(world, list);
		struct operation_record *record = find_operation(world, execution->operation);
		const struct ledger *ledger = judged_of(world, execution->fact.process)->ledger;

		list = execution->next;
		execution->place = ++ledger->executions->writes << READS_BITS;
		if (!execution->writes) {
			add_read(world, record, execution);
			continue;
		}
		if (must_execute_once(world, &world->groups[ledger->group], execution->operation)) {
			check_count(world, JUDGE_EXACTLY_ONCE, 1);
			if (record->fact.event)
				report_repetition(world, execution->operation, &record->fact,
						  &execution->fact);
		}
		if (!record->fact.event) {
			record->place = execution->place;
			record->fact = execution->fact;
		}
	}
}

/* ---- All executions -------------------------------------------------------------------------- */

/* Returns false if the group's app is not a replica of all keys that executes its own commands. */
static bool is_tracked(const struct group *group, const struct ledger *ledger)
{
	const struct protocol *protocol = group->protocol;

	if (!group->app->keys || !group->app->tell || ledger->has_a_share)
		return false;
	if (protocol->ballots == BALLOTS_REWRITABLE)
		return true;
	/* Such stores order their writes by tags, and may use the app only to compute responses. */
	return !protocol->blind_writes_only &&
	       !(protocol->moves_keys && group->declared->consistency == CONSISTENCY_EVENTUAL);
}

void executions_note(struct world *world, process_id id, request_id operation, const void *command,
		     size_t size, bool is_query)
{
	struct process *process = world_process(world, id);
	const struct group *group = &world->groups[process->group];
	struct ledger *ledger = judged_of(world, id)->ledger;
	bool tentative = group->protocol->ballots == BALLOTS_REWRITABLE;

	if (ledger->executes_transactions && !is_query)
		txn_executions_note(world, id, operation, false);
	if (ledger->executes_transactions && !is_query && ledger->has_a_share)
		txn_executions_check_once(world, id, operation, command, size);
	/* A query before the first write already has its place, before all writes. */
	if ((is_query && !tentative && !ledger->executions) || !is_tracked(group, ledger))
		return;
	if (!ledger->executions)
		ledger->executions = arena_bump(&world->arena, sizeof(*ledger->executions));
	struct access access = {.process = process,
				.group = ledger->executions,
				.operation = operation,
				.digest = command_digest(command, size),
				.member = id - group->first};

	access.key_count = app_accesses(process, command, size, access.keys, &access.writes);
	if (is_query ? access.writes || !operation : !operation && (tentative || !access.writes))
		return;
	if (tentative)
		note_tentative(world, &access);
	else if (access.writes)
		note_write(world, &access);
	else
		note_read(world, &access);
}

/* Only the state of `exactly-once` counts: the writes that each node's current state includes, and
 * the last one of each key. */
uint64_t executions_shadow_digest(struct world *world, const struct ledger *ledger)
{
	const struct group *group = &world->groups[ledger->group];
	const struct process *members = &world->processes[group->first];
	const struct ref_map *map = &check_of(world)->unindexed;
	uint64_t digest = 0;

	if (!ledger->executions || group->app->model == &model_consensus)
		return 0;
	for (uint32_t i = 0; i < map->capacity; i++) {
		const struct operation_record *record = arena_at(&world->arena,
								 map->entries[i].value);

		if (!map->entries[i].value || !record->members)
			continue;
		uint64_t executed = 0;

		for (unsigned m = 0; m < record->members; m++)
			executed |= (uint64_t)(record->by_member[m].epoch == members[m].app_epoch)
				    << m;
		digest += DIGEST_OF(map->entries[i].key, record->digest, executed);
	}
	map = &ledger->executions->keys;
	for (uint32_t i = 0; i < map->capacity; i++) {
		const struct key_record *key = arena_at(&world->arena, map->entries[i].value);

		for (unsigned m = 0; map->entries[i].value && m < group->count; m++)
			if (key->by_member[m].epoch == members[m].app_epoch &&
			    key->by_member[m].last)
				digest += DIGEST_OF(map->entries[i].key, m, key->by_member[m].last,
						    0);
	}
	return digest;
}

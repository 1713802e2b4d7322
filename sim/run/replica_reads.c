/*
 * Final reads of every key on every node of a server: see `server.final_reads`.
 *
 * The history's checkers accept a stale read if the isolation level does, so they miss a replica
 * that never catches up, and a write that all replicas have lost. Here a key is read again while
 * the nodes disagree or lack an acknowledged write. That is a violation only after
 * `server.replica_lag`.
 */
#include "sim/run/replica_reads.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/check/rules.h"
#include "sim/faults/servers.h"
#include "sim/run/context.h"
#include "sim/run/liveness.h"
#include "sim/scenario/server.h"

enum { FIRST_PAUSES_PER_TIMEOUT = 8, DOUBLINGS_MAX = 6 };

/* The members of the type uint32_t, apart from `key`, are 1 + the index of a record, or 0. */
struct key_reads {
	uint64_t readers; /* The nodes that have returned the key in this round. */
	uint32_t key;
	uint32_t first, differing; /* The first read, and one with another value. */
	uint32_t lost;             /* A transaction whose write the first read lacks. */
};

struct replica_reads {
	struct theatre *theatre;
	struct world *world;
	uint64_t servers;
	struct key_reads *keys; /* Those that are still in question, in ascending order. */
	size_t key_count;
	uint64_t refusing; /* The nodes that have not returned some key. */
};

/* Returns NULL if the key is absent. */
static const char *final_reads_key(const struct scenario *scenario)
{
	return json_string_value(json_object_get(scenario->server->settings, "final_reads"));
}

/* Returns 0 if the key is absent. */
static nanoseconds replica_lag_key(const struct scenario *scenario)
{
	return json_integer_value(json_object_get(scenario->server->settings, "replica_lag"));
}

bool replica_reads_wanted(const struct scenario *scenario)
{
	if (!scenario->server || scenario->server->maelstrom)
		return false;
	const char *choice = final_reads_key(scenario);

	return choice ? strcmp(choice, "every_node") == 0 : maelstrom_is_recorded(scenario);
}

struct replica_wait replica_wait_begin(const struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	nanoseconds lag = replica_lag_key(scenario);

	return (struct replica_wait){
		.deadline = theatre->world->now +
			    (lag ? lag : LIVENESS_SETTLE_PATIENCES * scenario_patience(scenario))};
}

bool replica_wait_pause(struct theatre *theatre, struct replica_wait *wait)
{
	nanoseconds pause = scenario_patience(theatre->scenario) / FIRST_PAUSES_PER_TIMEOUT
			    << (wait->round < DOUBLINGS_MAX ? wait->round : DOUBLINGS_MAX);
	nanoseconds left = wait->deadline - theatre->world->now;

	wait->round++;
	wait->is_last = left <= pause;
	return left <= 0 || liveness_advance(theatre->world, wait->is_last ? left : pause,
					     theatre->options->duration_max, theatre->result);
}

static void note_unread(struct theatre *theatre, uint64_t nodes)
{
	char set[SET_TEXT_MAX];

	if (nodes)
		obligations_note(&theatre->result->obligations, OBLIGATION_NODE_READ,
				 set_text(nodes, set), 0, 1);
}

void replica_reads_note_refusals(struct theatre *theatre, uint64_t nodes)
{
	if (final_reads_key(theatre->scenario))
		note_unread(theatre, nodes);
}

uint64_t replica_reads_damaged_nodes(const struct theatre *theatre)
{
	struct world *world = theatre->world;
	const group_id group = theatre->scenario->workload.group;
	uint64_t nodes = faults_restored_with_damage(world, group) & world->groups[group].servers;

	for (uint64_t left = nodes; left; left &= left - 1)
		if (world_process(world, (process_id)lowest_bit(left))->status != UP)
			nodes &= ~(left & -left);
	return nodes;
}

/* A final read of a log begins with an operation that returns no data. */
static bool is_preparation(const struct scenario *scenario, unsigned operation)
{
	const struct catalog_workload *workload = scenario_workload(scenario);

	return workload && workload->before_final &&
	       strcmp(workload->operations[operation].name, workload->before_final) == 0;
}

void replica_reads_note_unread(struct theatre *theatre, uint64_t nodes, size_t first)
{
	assert(first <= history_count(theatre->world));
	for (size_t i = first; nodes && i < history_count(theatre->world); i++) {
		const struct history_record *record = history_at(theatre->world, i);

		if (record->type == HISTORY_OK &&
		    !is_preparation(theatre->scenario, record->operation))
			nodes &= ~(UINT64_C(1) << record->server);
	}
	note_unread(theatre, nodes);
}

/* ---- One round ------------------------------------------------------------------------------- */

static int compare_keys(const void *key, const void *entry)
{
	uint64_t wanted = *(const uint64_t *)key, found = ((const struct key_reads *)entry)->key;

	return (wanted > found) - (wanted < found);
}

/* Returns NULL if the key is no longer in question. */
static struct key_reads *find_key(const struct replica_reads *reads, uint64_t key)
{
	return bsearch(&key, reads->keys, reads->key_count, sizeof(*reads->keys), compare_keys);
}

/* Returns the operation of a final read. `number` is 1 + the index of its record. */
static struct told read_of(struct world *world, size_t number)
{
	const struct history_record *record = history_at(world, number - 1);

	return world->setup->parts ? *history_part(world, record, 0) : history_told(record);
}

static void collect_reads(struct replica_reads *reads, size_t first)
{
	struct world *world = reads->world;

	for (size_t number = first + 1; number <= history_count(world); number++) {
		const struct history_record *record = history_at(world, number - 1);
		struct key_reads *key = record->type == HISTORY_OK && record->final
						? find_key(reads, read_of(world, number).key)
						: NULL;

		if (!key)
			continue;
		key->readers |= UINT64_C(1) << record->server;
		if (!key->first)
			key->first = (uint32_t)number;
		else if (read_of(world, number).result != read_of(world, key->first).result)
			key->differing = (uint32_t)number;
	}
}

/* Without an order of the writes, a register has certainly lost one only if it has no value. */
static bool reflects(const struct kept_values *values, bool is_list, uint64_t result,
		     uint64_t written)
{
	size_t count = 0;
	const uint64_t *list = is_list ? kept_value(values, result, &count) : NULL;

	for (size_t i = 0; i < count; i++)
		if (list[i] == written)
			return true;
	return is_list ? result == written : result != 0;
}

/* A server without transactions is linearizable, so the history's checker finds its lost writes. */
static void find_lost_writes(struct replica_reads *reads)
{
	struct world *world = reads->world;
	const struct app *app = asked_group(reads->theatre->scenario)->app;
	struct kept_values *values = kept_values_open(world);

	for (size_t i = 0; world->setup->parts && i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		for (uint64_t n = 0; record->type == HISTORY_OK && n < record->value; n++) {
			const struct told *part = history_part(world, record, n);
			struct key_reads *key = find_key(reads, part->key);

			if (key && key->first && !app->operations[part->operation].reads &&
			    !reflects(values, app->model == &model_kv,
				      read_of(world, key->first).result, part->value))
				key->lost = (uint32_t)i + 1;
		}
	}
	kept_values_close(values);
}

/* Returns false if the run has ended or the reads are stuck. */
static bool read_everywhere(struct replica_reads *reads,
			    const struct final_reads_progress *progress)
{
	size_t first = history_count(reads->world);

	for (size_t i = 0; i < reads->key_count; i++)
		reads->keys[i] = (struct key_reads){.key = reads->keys[i].key};
	for (uint64_t left = reads->servers; left; left &= left - 1) {
		for (size_t i = 0; i < reads->key_count; i++)
			final_reads_repeat(reads->world, reads->keys[i].key);
		bool is_over = run_read_round(reads->theatre, progress, left & -left);

		if (progress->timeouts) { /* Each further round would wait as long. */
			reads->refusing |= left & -left;
			reads->servers &= ~(left & -left);
		}
		if (!is_over)
			return false;
	}
	collect_reads(reads, first);
	find_lost_writes(reads);
	return true;
}

/* Removes the keys that need no further round. */
static void settle_keys(struct replica_reads *reads, bool accepts_refusals)
{
	struct world *world = reads->world;
	size_t kept = 0;

	for (size_t i = 0; i < reads->key_count; i++) {
		const struct key_reads key = reads->keys[i];
		uint64_t missing = reads->servers & ~key.readers;

		if (key.differing || key.lost || (missing && !accepts_refusals)) {
			reads->keys[kept++] = key;
		} else if (key.readers) {
			check_count(world, JUDGE_CONVERGENCE, count_bits(key.readers) - 1);
			check_count(world, JUDGE_NO_LOST_WRITE, world->setup->parts != 0);
		}
		reads->refusing |= accepts_refusals ? missing : 0;
	}
	reads->key_count = kept;
}

/* Keeps only the keys whose ordinary final read lacks an acknowledged write. */
static void keep_stale_keys(struct replica_reads *reads)
{
	size_t kept = 0;

	collect_reads(reads, 0);
	find_lost_writes(reads);
	for (size_t i = 0; i < reads->key_count; i++)
		if (reads->keys[i].lost)
			reads->keys[kept++] = reads->keys[i];
	check_count(reads->world, JUDGE_NO_LOST_WRITE, reads->key_count - kept);
	reads->key_count = kept;
}

/* ---- The verdict ----------------------------------------------------------------------------- */

static void state_fact(struct world *world, uint32_t number, const char *action, uint32_t key)
{
	const struct history_record *record = history_at(world, number - 1);

	check_fact(world, &(struct fact){record->time, record->event, record->server, {0}},
		   "%s k%" PRIu32 " on line %" PRIu32 " of the history", action, key, number);
}

static void report(struct world *world, const struct key_reads *key)
{
	if (key->differing) {
		state_fact(world, key->first, "returned", key->key);
		state_fact(world, key->differing, "returned another value of", key->key);
		check_report(world, RULE_FINAL_STATES_DIFFER, NO_PROCESS,
			     "the nodes of a healed, idle cluster must agree within "
			     "server.replica_lag");
		return;
	}
	state_fact(world, key->lost, "acknowledged a write to", key->key);
	state_fact(world, key->first, "lacked that write in the final read of", key->key);
	check_report(world, RULE_WRITE_LOST, NO_PROCESS,
		     "the final reads must reflect every acknowledged write within "
		     "server.replica_lag");
}

void replica_reads_run(struct theatre *theatre, const struct final_reads_progress *progress)
{
	struct world *world = theatre->world;
	struct replica_wait wait = replica_wait_begin(theatre);
	struct replica_reads reads = {
		theatre,
		world,
		liveness_servers(world, theatre->scenario),
		world_take(world, (progress->keys + 1) * sizeof(struct key_reads)),
		0,
		0};

	for (uint32_t key = 0; final_reads_next_written(world, &key); key++)
		reads.keys[reads.key_count++].key = key;
	assert(reads.key_count == progress->keys);
	if (!replica_reads_wanted(theatre->scenario))
		keep_stale_keys(&reads);
	if (!reads.key_count)
		return;
	final_reads_stop_retries(world);
	while (read_everywhere(&reads, progress)) {
		settle_keys(&reads, replica_wait_accepts_refusals(&wait));
		if (reads.key_count && wait.is_last && !theatre->scenario->safety_only)
			report(world, &reads.keys[0]);
		if (!reads.key_count || wait.is_last || !replica_wait_pause(theatre, &wait))
			break;
	}
	replica_reads_note_refusals(theatre, reads.refusing);
}

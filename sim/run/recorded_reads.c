/*
 * The final reads of a recorded workload.
 *
 * Its checker accepts no stale final read. So Maelstrom's clients wait for a fixed time, and a
 * server's clients first poll the nodes with ordinary reads until those are up to date.
 */
#include "sim/run/maelstrom.h"

#include <string.h>

#include "sim/maelstrom/message.h"
#include "sim/run/context.h"
#include "sim/run/liveness.h"
#include "sim/run/replica_reads.h"
#include "sim/workload/tracking.h"

#define MILLISECOND INT64_C(1000000)
/* Maelstrom repeats the final polls of `kafka` for this long, and at about this interval. */
#define FINAL_DEADLINE (10000 * MILLISECOND)
#define FINAL_INTERVAL (180 * MILLISECOND)

enum { FINAL_ROUNDS = 5 };

/* Each of the first `count` clients reads once. */
struct readers {
	struct theatre *theatre;
	struct world *world;
	const struct catalog_workload *workload;
	unsigned count;
	/* If not 0, client i reads on the member number `offset` + i of this set, cyclically. */
	uint64_t servers;
	unsigned offset;
	size_t first; /* The index of the first record of the current operation. */
};

static unsigned operation_named(const struct catalog_workload *workload, const char *name)
{
	unsigned operation = 0;

	while (strcmp(workload->operations[operation].name, name) != 0)
		operation++;
	return operation;
}

/* Returns 1 + the index of a client's latest success since the record `first`, or 0. */
static size_t last_success(struct world *world, size_t first, unsigned client)
{
	for (size_t i = history_count(world); i-- > first;) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_OK && request_client(record->id) == client)
			return i + 1;
	}
	return 0;
}

/* Returns a new object. `number` is a result of last_success(). */
static json_t *result_of(struct world *world, size_t number)
{
	const char *text = history_result(world, history_at(world, number - 1)->id);

	return maelstrom_json_parse(text, strlen(text));
}

/* Returns whether a client has completed the current operation, with nothing left to read. */
static bool has_finished(const struct readers *readers, unsigned client)
{
	size_t number = last_success(readers->world, readers->first, client);

	if (!number)
		return false;
	json_t *result = result_of(readers->world, number);
	bool finished = !json_object_get(result, CATALOG_UNSEEN);

	json_decref(result);
	return finished;
}

/* A client of a server continues on the node that has served it. */
static process_id node_of(const struct readers *readers, unsigned client)
{
	size_t number = last_success(readers->world, readers->first, client);
	uint64_t servers = readers->servers;

	if (number && !maelstrom_workload_of(readers->theatre->scenario))
		return history_at(readers->world, number - 1)->server;
	if (!servers)
		return NO_PROCESS;
	for (unsigned skip = (readers->offset + client) % count_bits(servers); skip > 0; skip--)
		servers &= servers - 1;
	return (process_id)lowest_bit(servers);
}

/* Invokes an operation at each client until it has finished, or until the deadline. Returns false
 * if the run has ended. */
static bool invoke_everywhere(struct readers *readers, const char *name)
{
	struct theatre *theatre = readers->theatre;
	struct world *world = readers->world;
	bool is_server = !maelstrom_workload_of(theatre->scenario);
	nanoseconds deadline = is_server ? replica_wait_begin(theatre).deadline
					 : world->now + FINAL_DEADLINE;

	readers->first = history_count(world);
	for (unsigned round = 0; round < FINAL_ROUNDS || world->now < deadline; round++) {
		for (unsigned client = 0; client < readers->count; client++)
			if (!has_finished(readers, client))
				tracking_invoke(world, client,
						operation_named(readers->workload, name),
						node_of(readers, client));
		if (!workload_open(world))
			break;
		if (!maelstrom_await_operations(theatre) ||
		    (round && !liveness_advance(world, FINAL_INTERVAL,
						theatre->options->duration_max, theatre->result)))
			return false;
	}
	return true;
}

/* Returns false if the run has ended. */
static bool read_once(struct readers *readers)
{
	const struct catalog_workload *workload = readers->workload;

	final_reads_begin_custom(readers->world);
	return (!workload->before_final || invoke_everywhere(readers, workload->before_final)) &&
	       invoke_everywhere(readers, workload->final);
}

/* ---- Maelstrom ------------------------------------------------------------------------------- */

/* A node that answers no final read could hide any loss, so the run must not pass. */
static void require_final_reads(const struct readers *readers)
{
	struct world *world = readers->world;
	char client[8], reason[100];

	if (readers->theatre->scenario->safety_only || !liveness_all_available(world))
		return;
	for (unsigned i = 0; i < readers->count; i++) {
		if (last_success(world, readers->first, i))
			continue;
		snprintf(reason, sizeof(reason),
			 "no final %s of %s succeeded, so the state of its node is unknown",
			 readers->workload->final,
			 endpoint_name((endpoint_t)(CLIENT_FIRST + i), client));
		check_unknown(world, JUDGE_WORKLOAD_PROPERTY, reason);
	}
}

bool recorded_read_bound_nodes(struct theatre *theatre)
{
	struct readers readers = {theatre, theatre->world, scenario_workload(theatre->scenario),
				  .count = theatre->scenario->workload.clients};

	if (!read_once(&readers))
		return false;
	require_final_reads(&readers);
	return true;
}

/* ---- Servers --------------------------------------------------------------------------------- */

/* Replicas may list the same elements in different orders. */
static bool look_alike(struct world *world, size_t a, size_t b)
{
	json_t *results[] = {result_of(world, a), result_of(world, b)};
	const json_t *values[] = {json_object_get(results[0], "value"),
				  json_object_get(results[1], "value")};
	bool alike = json_is_array(values[0]) || json_is_array(values[1])
			     ? json_array_size(values[0]) == json_array_size(values[1])
			     : json_equal(values[0], values[1]);

	json_decref(results[0]);
	json_decref(results[1]);
	return alike;
}

/* Polls the nodes until they agree with each other and with the previous round, or until the
 * deadline. Nodes that lag can have equal sums or sizes, so the checker must also accept the round
 * as final reads. Returns whether the final reads can begin. */
static bool await_agreement(const struct readers *readers, uint64_t servers)
{
	struct theatre *theatre = readers->theatre;
	struct world *world = readers->world;
	struct replica_wait wait = replica_wait_begin(theatre);
	unsigned operation = operation_named(readers->workload, readers->workload->final);
	size_t previous = 0; /* 1 + the index of the latest result. */
	bool agree;

	do {
		const size_t round_start = history_count(world);
		uint64_t served = 0;

		agree = previous != 0;
		for (uint64_t left = servers; left; left &= left - 1) {
			size_t first = history_count(world);

			tracking_invoke(world, 0, operation, (process_id)lowest_bit(left));
			if (!maelstrom_await_operations(theatre))
				return false;
			size_t number = last_success(world, first, 0);

			if (!number)
				continue;
			agree &= !previous || look_alike(world, number, previous);
			served |= UINT64_C(1) << history_at(world, number - 1)->server;
			previous = number;
		}
		agree &= served && (served == servers || replica_wait_accepts_refusals(&wait));
		if (agree && maelstrom_accepts_as_final(theatre, round_start))
			return true;
		if (!replica_wait_pause(theatre, &wait))
			return false;
	} while (!wait.is_last);
	return agree || !theatre->scenario->safety_only;
}

/* Reads each written key, starting at `node`. It gives up if a read keeps failing. Returns false if
 * the run has ended. */
static bool read_keys(const struct readers *readers, unsigned operation, process_id node)
{
	struct world *world = readers->world;
	unsigned failures = 0;

	for (uint32_t key = 0; failures < FINAL_ROUNDS && final_reads_next_written(world, &key);) {
		size_t first = history_count(world);

		final_reads_invoke(
			world, &(struct script_step){
				       .server = node,
				       .count = 1,
				       .part = {{.key = key, .operation = (uint8_t)operation}}});
		if (!maelstrom_await_operations(readers->theatre))
			return false;
		if (last_success(world, first, 0))
			key++;
		else
			failures++;
	}
	return true;
}

/* A store can lose a value although it keeps its revision, and its watches deliver the change. */
static void read_keys_everywhere(const struct readers *readers, uint64_t damaged)
{
	const struct catalog_workload *workload = readers->workload;
	unsigned read = 0;

	while (workload->operations[read].name && !workload->operations[read].reads)
		read++;
	if (!workload->operations[read].name || !(workload->sends_key >> read & 1))
		return;
	if (!readers->servers)
		read_keys(readers, read, NO_PROCESS);
	for (uint64_t left = readers->servers | damaged; left; left &= left - 1)
		if (!read_keys(readers, read, (process_id)lowest_bit(left)))
			return;
}

/* A damaged node may lag. So it gets an ordinary read, which may be stale, or the final
 * polls of a log, whose lag is ignored. Returns false if the run has ended. */
static bool read_damaged_node(struct theatre *theatre, process_id node)
{
	const struct catalog_workload *workload = scenario_workload(theatre->scenario);
	const unsigned final = operation_named(workload, workload->final);
	struct world *world = theatre->world;
	struct readers reader = {theatre, world, workload, .count = 1,
				 .servers = UINT64_C(1) << node};

	if (!workload->operations[final].reads)
		return read_once(&reader);
	for (unsigned round = 0; round < FINAL_ROUNDS; round++) {
		const size_t first = history_count(world);

		tracking_invoke(world, 0, final, node);
		if (!maelstrom_await_operations(theatre))
			return false;
		const size_t number = last_success(world, first, 0);

		if (number && history_at(world, number - 1)->server == node)
			break;
	}
	return true;
}

void recorded_read_server(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;
	const struct catalog_workload *workload = scenario_workload(scenario);
	uint64_t servers = liveness_servers(world, scenario), served = 0;
	const uint64_t damaged = replica_reads_damaged_nodes(theatre);
	/* A client that chooses its own node might choose a damaged one that lags. */
	struct readers readers = {theatre, world, workload, scenario->workload.clients,
				  .servers = replica_reads_wanted(scenario) || damaged ? servers
										       : 0};

	if (!workload->final || !servers || !readers.count)
		return;
	if (readers.servers)
		final_reads_stop_retries(world);
	const unsigned final = operation_named(workload, workload->final);
	const size_t first = history_count(world);

	for (uint64_t left = damaged; left; left &= left - 1)
		if (!read_damaged_node(theatre, (process_id)lowest_bit(left)))
			return;
	/* Maelstrom's reads must not lag. The other workloads mark a lag with CATALOG_UNSEEN. */
	if (workload->operations[final].reads && !workload->servers_only &&
	    !await_agreement(&readers, servers))
		return;
	/* If there are fewer clients than nodes, they read several times. A client's own
	 * connections each have a state, so it then reads on every node. */
	do {
		if (!read_once(&readers))
			return;
		for (unsigned client = 0; client < readers.count; client++) {
			size_t number = last_success(world, readers.first, client);

			if (number)
				served |= UINT64_C(1) << history_at(world, number - 1)->server;
			if (number && !has_finished(&readers, client))
				theatre->lagging_read = number;
		}
		readers.offset += workload->own_connection >> final & 1 ? 1 : readers.count;
	} while (readers.offset < count_bits(readers.servers));
	replica_reads_note_refusals(theatre, readers.servers & ~served & ~damaged);
	if (workload->servers_only)
		read_keys_everywhere(&readers, damaged);
	replica_reads_note_unread(theatre, damaged, first);
}

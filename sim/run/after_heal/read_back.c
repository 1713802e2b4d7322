/*
 * The final reads. This file only records: it marks the reads on which a verdict may rest as
 * decisive, and counts the missing ones.
 *
 * A workload has keys, or a *view* that each client reads as a whole: a set, a counter, the logs,
 * the locks or a watch. repeat() drives every step. It repeats a stale read until the deadline for
 * replicas, and a failed read until several rounds in a row have made no progress.
 */
#include "sim/run/after_heal/read_back.h"

#include <string.h>

#include "sim/faults/servers.h"
#include "sim/run/after_heal/retry.h"
#include "sim/run/context.h"
#include "sim/run/maelstrom.h"
#include "sim/scenario/server.h"
#include "sim/workload/final_reads.h"

/* Maelstrom repeats the final polls of `kafka` for this long. */
#define MAELSTROM_LAG_NS INT64_C(10000000000)

enum {
	READERS = 8,          /* Concurrent reads of keys. */
	FUTILE_TIMEOUTS = 32, /* The time without progress that ends a round, in read timeouts. */
	POLLS_PER_PATIENCE = 16,
};

struct driver {
	struct theatre *theatre;
	struct world *world;
	const struct catalog_workload *recorded; /* NULL for keys and transactions. */
	const struct final_reads_progress *keys;
	struct read_back_evidence *evidence;
	uint64_t servers; /* They must catch up. */
	uint64_t damaged; /* They may fail their reads, but must not return damaged data. */
	const struct system_traits *system; /* Those of the scenario. */
	bool every_node;

	/* The arguments of a step. Client i reads its view on the member `offset` + i of `nodes`.
	 */
	uint64_t nodes; /* If it is empty, each client chooses. */
	unsigned operation, clients, offset;

	/* The state of repeat(). */
	struct retry retry; /* The step's schedule and rounds. */
	size_t first;       /* The index of the step's first record. */
	unsigned previous;  /* The last round's reasons for another one. A stale read is pending. */
};

/* ---- Rounds ---------------------------------------------------------------------------------- */

static bool is_running(const struct driver *driver)
{
	return run_continues(driver->theatre);
}

/* Returns the result of the last round. */
static unsigned repeat(struct driver *driver, unsigned (*round)(struct driver *),
		       enum retry_kind kind)
{
	const struct scenario *scenario = driver->theatre->scenario;
	const json_t *stated = server_setting(scenario, scenario->workload.group, "replica_lag");
	const nanoseconds lag = driver->system->no_deadlines ? MAELSTROM_LAG_NS
							     : json_integer_value(stated);

	driver->retry = retry_begin(driver->theatre, kind);
	if (lag)
		driver->retry.deadline = driver->world->now + lag;
	driver->first = history_count(driver->world);
	driver->previous = 0;
	for (bool again = is_running(driver); again;) {
		driver->previous = round(driver);
		again = retry_again(&driver->retry, driver->previous);
	}
	return driver->previous;
}

static bool is_completion(const struct history_record *record)
{
	return record->type != HISTORY_INVOKE && record->type <= HISTORY_INFO;
}

/* Returns the nodes that have returned a result since the record `first`. */
static uint64_t served_since(struct world *world, size_t first)
{
	uint64_t nodes = 0;

	for (size_t i = first; i < history_count(world); i++)
		if (history_at(world, i)->type == HISTORY_OK)
			nodes |= UINT64_C(1) << history_at(world, i)->server;
	return nodes;
}

/* ---- Keys ------------------------------------------------------------------------------------ */

/* Waits for a round of keys. Returns false if it gave up after `timeouts` without a success. */
static bool await_keys(struct driver *driver, unsigned timeouts)
{
	const struct scenario *scenario = driver->theatre->scenario;
	struct world *world = driver->world;
	nanoseconds last_success = world->now;
	bool is_stuck = false;

	while (driver->keys->readers && is_running(driver)) {
		const uint64_t successes = workload_counts(world)->ok;

		run_advance(driver->theatre, scenario_patience(scenario) / POLLS_PER_PATIENCE + 1);
		driver->theatre->result->final_reads.unread = driver->keys->unread;
		if (workload_counts(world)->ok > successes)
			last_success = world->now;
		is_stuck |= (world->now - last_success) / timeouts >=
			    liveness_response_time(scenario);
		if (is_stuck)
			final_reads_end_round(world);
	}
	return !is_stuck;
}

/* Reads each unread key on some node. Required retries are sequential, to rule out overload. */
static unsigned read_unread_keys(struct driver *driver)
{
	struct world *world = driver->world;
	const uint32_t unread = driver->keys->unread;
	const uint64_t expired = workload_counts(world)->sessions_over;
	const bool was_renewed = driver->previous & RETRY_RENEWED;

	/* A node may refuse a retry because it is serving the first request. */
	if (driver->evidence->keys_required && !driver->keys->timeouts &&
	    !(retry_reasons(&driver->retry) & RETRY_FAILED))
		final_reads_stop_retries(world);
	final_reads_start_round(
		world, driver->servers,
		driver->retry.round && driver->evidence->keys_required ? 1 : READERS, was_renewed);
	if (!await_keys(driver, FUTILE_TIMEOUTS) || !driver->keys->unread)
		return 0;
	unsigned reasons = driver->keys->unread < unread ? RETRY_PROGRESS : RETRY_FAILED;

	/* A server that forwards requests learns only now that its own session expired. */
	if (!was_renewed && driver->retry.round && workload_counts(world)->sessions_over > expired)
		reasons |= RETRY_RENEWED;
	return reasons;
}

/* Marks the results since the record `first` as decisive, unless their keys will be read again. */
static void mark_keys(struct driver *driver, size_t first)
{
	for (size_t i = first; i < history_count(driver->world); i++) {
		struct history_record *read = history_at(driver->world, i);

		read->decisive = read->type == HISTORY_OK && driver->servers >> read->server & 1 &&
				 !final_reads_is_selected(driver->world,
							  final_reads_key(driver->world, read));
	}
}

/* Adds the keys to the selection whose results since the record `first` are stale. */
static unsigned select_stale_keys(struct driver *driver, size_t first, bool will_repeat)
{
	if (driver->recorded || !is_running(driver)) /* Its own checker accepts no stale key. */
		return 0;
	mark_keys(driver, first);
	if (!recorded_select_stale_keys(driver->theatre))
		return 0;
	if (will_repeat)
		mark_keys(driver, first);
	return RETRY_PENDING;
}

/* Reads the selected keys on one node. Returns false if the node seems to hang. */
static bool read_keys_on(struct driver *driver, uint64_t node, unsigned timeouts)
{
	const size_t first = history_count(driver->world);

	final_reads_start_round(driver->world, node, READERS, false);
	return await_keys(driver, timeouts) &&
	       (!driver->keys->timeouts || served_since(driver->world, first) & node);
}

/* Reads the selected keys on each node, and leaves those selected that need another round. */
static unsigned read_keys_everywhere(struct driver *driver)
{
	struct world *world = driver->world;
	const size_t first = history_count(world);
	const unsigned repeats = retry_reasons(&driver->retry);
	unsigned reasons = 0;

	for (uint64_t left = driver->nodes; left && is_running(driver); left &= left - 1)
		if (!read_keys_on(driver, left & -left, FUTILE_TIMEOUTS))
			driver->nodes &= ~(left & -left); /* Each round would wait as long. */
	driver->evidence->unserved |= driver->servers & ~driver->nodes;
	final_reads_select_all(world, SELECT_NONE);
	for (size_t i = first; i < history_count(world); i++) {
		const struct history_record *read = history_at(world, i);

		if (!is_completion(read))
			continue;
		const process_id asked = history_at(world, read->invocation)->server;

		if (read->type == HISTORY_OK && read->server == asked)
			continue;
		if (repeats & RETRY_FAILED && driver->nodes >> asked & 1) {
			final_reads_select(world, final_reads_key(world, read));
			reasons = RETRY_FAILED;
		} else {
			driver->evidence->unserved |= UINT64_C(1) << asked;
		}
	}
	return reasons | select_stale_keys(driver, first, reasons || repeats & RETRY_PENDING);
}

static void read_keys_on_replicas(struct driver *driver)
{
	struct world *world = driver->world;
	/* A key whose reads hang would only cost time. */
	const enum key_selection all = driver->keys->timeouts ? SELECT_READ : SELECT_WRITTEN;

	final_reads_select_all(world, driver->every_node ? all : SELECT_NONE);
	if (driver->every_node ||
	    (world->setup->parts && select_stale_keys(driver, driver->first, true))) {
		final_reads_stop_retries(world);
		driver->nodes = driver->servers;
		driver->evidence->nodes |= driver->servers;
		if (repeat(driver, read_keys_everywhere, RETRY_REPLICAS) & RETRY_PENDING)
			driver->evidence->incomplete = true;
		if (!driver->every_node && driver->evidence->unserved != driver->servers)
			driver->evidence->nodes = driver->evidence->unserved =
				0; /* One is enough. */
	}
	const size_t first = history_count(world);

	final_reads_select_all(world, SELECT_WRITTEN);
	for (uint64_t left = driver->damaged; left && is_running(driver); left &= left - 1) {
		final_reads_stop_retries(world);
		read_keys_on(driver, left & -left, 1);
	}
	driver->evidence->nodes |= driver->damaged;
	driver->evidence->unserved |= driver->damaged & ~served_since(world, first);
}

/* Any request can make a node read a damaged file, so the result can change during the reads. */
static bool must_serve(const struct driver *driver)
{
	const struct scenario *scenario = driver->theatre->scenario;

	return !liveness_exemption(driver->world, scenario) &&
	       (driver->system->bound_clients ? liveness_all_available(driver->world)
					      : liveness_serves_all_keys(driver->world, scenario));
}

static void read_keys(struct driver *driver)
{
	const struct scenario *scenario = driver->theatre->scenario;
	struct read_back_evidence *evidence = driver->evidence;
	struct final_reads *totals = &driver->theatre->result->final_reads;
	struct world *world = driver->world;
	/* Without a deadline for recovery, keys may remain unread. */
	const bool lenient = world->setup->traits.no_deadlines != NULL;
	const size_t first = history_count(world);

	driver->keys = final_reads_begin(world, lenient ? scenario->workload.timeout
							: liveness_response_time(scenario));
	totals->keys = totals->unread = driver->keys->keys;
	if (!driver->keys->possible || !driver->servers)
		return;
	evidence->keys_required = driver->keys->in_mix && !lenient && must_serve(driver);
	const enum retry_kind optional = lenient || scenario->traits.black_box
						 ? RETRY_SERVER_KEYS
						 : RETRY_OPTIONAL_KEYS;

	repeat(driver, read_unread_keys, evidence->keys_required ? RETRY_REQUIRED_KEYS : optional);
	const bool timed_out = driver->keys->timeouts;

	if (driver->system->replica_reads && is_running(driver))
		read_keys_on_replicas(driver);
	evidence->keys_required &= must_serve(driver);
	evidence->incomplete |= totals->unread && !evidence->keys_required;
	for (size_t i = history_count(world);
	     evidence->keys_required && totals->unread && i-- > first;) {
		const struct history_record *read = history_at(world, i);

		if ((read->type == HISTORY_INFO || (read->type == HISTORY_FAIL && !timed_out)) &&
		    final_reads_is_unread(world, final_reads_key(world, read))) {
			evidence->failure = i;
			evidence->timed_out = timed_out;
			break;
		}
	}
}

/* ---- Views ----------------------------------------------------------------------------------- */

static unsigned operation_named(const struct catalog_workload *workload, const char *name)
{
	unsigned operation = 0;

	while (strcmp(workload->operations[operation].name, name) != 0)
		operation++;
	return operation;
}

/* Returns a client's latest completion in this step, or with `ok` its latest success; or NULL. */
static struct history_record *latest(const struct driver *driver, unsigned client, bool ok)
{
	for (size_t i = history_count(driver->world); i-- > driver->first;) {
		struct history_record *record = history_at(driver->world, i);

		if ((ok ? record->type == HISTORY_OK : is_completion(record)) &&
		    request_client(record->id) == client)
			return record;
	}
	return NULL;
}

static bool has_caught_up(const struct driver *driver, unsigned client)
{
	const struct history_record *read = latest(driver, client, true);

	return read && !recorded_has_unseen(driver->world, read);
}

/* A client of a server continues on the node that has served it. */
static process_id node_of(const struct driver *driver, unsigned client)
{
	const struct history_record *read = latest(driver, client, true);
	uint64_t nodes = driver->nodes;

	if (read && !driver->system->bound_clients)
		return read->server;
	if (!nodes)
		return NO_PROCESS;
	for (unsigned skip = (driver->offset + client) % count_bits(nodes); skip > 0; skip--)
		nodes &= nodes - 1;
	return (process_id)lowest_bit(nodes);
}

/* Invokes the operation at each client that has not caught up. A failure counts as a lag. */
static unsigned poll_views(struct driver *driver)
{
	for (unsigned client = 0; client < driver->clients; client++) {
		struct invocation poll = tracking_invocation(driver->world, driver->operation,
							     node_of(driver, client));

		poll.client = client;
		poll.servers = driver->theatre->entry_servers;
		if (!has_caught_up(driver, client))
			workload_invoke(driver->world, poll);
	}
	return workload_open(driver->world) && maelstrom_await_operations(driver->theatre)
		       ? RETRY_FAILED | RETRY_PENDING
		       : 0;
}

/* Makes each client read its view. Returns the nodes that have served one. */
static uint64_t read_views_once(struct driver *driver)
{
	const char *const names[] = {driver->recorded->before_final, driver->recorded->final};

	for (unsigned i = !names[0]; i < 2 && is_running(driver); i++) {
		if (i == !names[0])
			final_reads_begin_custom(driver->world);
		driver->operation = operation_named(driver->recorded, names[i]);
		repeat(driver, poll_views, RETRY_VIEWS);
	}
	return served_since(driver->world, driver->first);
}

/* Makes an ordinary read on each node. Unlike a final read, it may be stale. */
static unsigned sample_nodes(struct driver *driver)
{
	const size_t first = history_count(driver->world);

	for (uint64_t left = driver->nodes; left && is_running(driver); left &= left - 1) {
		tracking_invoke(driver->world, 0, driver->operation, (process_id)lowest_bit(left));
		maelstrom_await_operations(driver->theatre);
	}
	return driver->nodes & ~served_since(driver->world, first) ? RETRY_FAILED : 0;
}

/* Samples a set or counter, which is stale until the nodes agree with each other and with the last
 * round. Lagging nodes can have equal sizes or sums, so the checker must accept them too. */
static unsigned compare_samples(struct driver *driver)
{
	struct world *world = driver->world;
	const size_t first = history_count(world);
	const struct history_record *last = latest(driver, 0, true);
	const size_t before = last ? last->invocation : first;
	const unsigned failed = sample_nodes(driver);
	bool agree = before < first && served_since(world, first);
	json_t *previous = NULL;

	for (size_t i = before; agree && i < history_count(world); i++) {
		if (history_at(world, i)->type != HISTORY_OK)
			continue;
		json_t *value = recorded_result_member(world, history_at(world, i), "value");

		agree = !previous || (json_is_array(value) || json_is_array(previous)
					      ? json_array_size(value) == json_array_size(previous)
					      : json_equal(value, previous));
		json_decref(previous);
		previous = value;
	}
	json_decref(previous);
	return agree && recorded_accepts_as_final(driver->theatre, first) ? failed : RETRY_PENDING;
}

/* A damaged node may lag, so none of its reads is decisive. A log can only be read by final polls.
 */
static void read_damaged_views(struct driver *driver, bool is_log)
{
	driver->clients = 1;
	for (uint64_t left = driver->damaged; left && is_running(driver); left &= left - 1) {
		driver->nodes = left & -left;
		if (is_log)
			read_views_once(driver);
		else
			repeat(driver, sample_nodes, RETRY_DAMAGED);
		driver->evidence->unserved |= driver->nodes &
					      ~served_since(driver->world, driver->first);
	}
}

/* Each client of Maelstrom has its own node. A server needs only one node that serves reads. */
static void mark_views(struct driver *driver, bool none_served)
{
	struct read_back_evidence *evidence = driver->evidence;

	for (unsigned client = 0; client < driver->clients && is_running(driver); client++) {
		struct history_record *read = latest(driver, client, true);
		const struct history_record *last = latest(driver, client, false);

		if (read) {
			read->decisive = !driver->system->bound_clients;
			evidence->views++;
			evidence->incomplete |= read->decisive && !has_caught_up(driver, client);
		} else if (last && (driver->system->bound_clients || none_served) &&
			   must_serve(driver)) {
			evidence->failure = (size_t)(last - history_at(driver->world, 0));
			evidence->missed_views++;
		} else if (last) {
			evidence->unserved |=
				UINT64_C(1) << history_at(driver->world, last->invocation)->server;
		}
	}
}

static void read_views(struct driver *driver)
{
	const struct catalog_workload *workload = driver->recorded;
	const unsigned final = operation_named(workload, workload->final);
	const bool is_log = !workload->operations[final].reads;
	/* A client that chooses its own node might choose a damaged one that lags. */
	bool every_node = driver->every_node || driver->damaged;
	uint64_t served = 0;

	if (every_node)
		final_reads_stop_retries(driver->world);
	driver->operation = final;
	read_damaged_views(driver, is_log);
	driver->nodes = driver->servers;
	/* A set or counter cannot show a lag with CATALOG_UNSEEN. If it stays stale, only the reads
	 * of all nodes distinguish a lag from a loss. */
	if (!is_log && !workload->servers_only && driver->system->replica_reads &&
	    repeat(driver, compare_samples, RETRY_REPLICAS) & RETRY_PENDING)
		every_node = driver->evidence->incomplete = true;
	driver->nodes = every_node ? driver->servers : 0;
	driver->clients = driver->theatre->scenario->workload.clients;
	/* If there are fewer clients than nodes, they read several times. A client's own
	 * connections each have a state, so it then reads on every node. */
	for (bool is_last = false; !is_last;) {
		served |= read_views_once(driver);
		driver->offset += workload->own_connection >> final & 1 ? 1 : driver->clients;
		is_last = driver->offset >= count_bits(driver->nodes);
		mark_views(driver, is_last && !served);
	}
	driver->evidence->nodes |= served | driver->damaged;
	driver->evidence->unserved |= driver->nodes & ~served;
}

/* ---- The phase ------------------------------------------------------------------------------- */

/* Returns whether a recorded workload can read single keys. Its writes list [key, value] pairs, and
 * this adds those keys to the written ones. */
static bool find_recorded_keys(const struct driver *driver)
{
	const struct catalog_workload *workload = driver->recorded;

	if (!workload->servers_only ||
	    !(workload->sends_key >> operation_named(workload, "read") & 1))
		return false;
	for (size_t i = 0; i < history_count(driver->world); i++) {
		const struct history_record *record = history_at(driver->world, i);

		if (record->type != HISTORY_INVOKE || workload->operations[record->operation].reads)
			continue;
		json_t *line = recorded_invocation(workload, record);
		const json_t *pairs = json_object_get(line, "value");

		for (size_t n = 0; n < json_array_size(pairs); n++)
			final_reads_note_write(driver->world,
					       (uint32_t)json_integer_value(json_array_get(
						       json_array_get(pairs, n), 0)));
		json_decref(line);
	}
	return true;
}

uint64_t read_back_damaged_nodes(struct world *world, group_id group)
{
	uint64_t nodes = faults_restored_with_damage(world, group);

	for (uint64_t left = nodes; left; left &= left - 1)
		if (world_process(world, (process_id)lowest_bit(left))->status != UP)
			nodes &= ~(left & -left);
	return nodes;
}

static struct driver begin_driver(struct theatre *theatre, struct read_back_evidence *evidence)
{
	const struct scenario *scenario = theatre->scenario;
	const char *choice = json_string_value(
		server_setting(scenario, scenario->workload.group, "final_reads"));
	struct driver driver = {.theatre = theatre,
				.world = theatre->world,
				.recorded = scenario->traits.recorded ? scenario_workload(scenario)
								      : NULL,
				.evidence = evidence,
				.servers = liveness_servers(theatre->world, scenario),
				.system = &scenario->traits};

	*evidence = (struct read_back_evidence){.incomplete = !driver.servers};
	if (scenario->traits.replica_reads) {
		driver.every_node = choice ? strcmp(choice, "every_node") == 0
					   : driver.recorded != NULL;
		driver.damaged = read_back_damaged_nodes(driver.world, scenario->workload.group) &
				 driver.world->groups[scenario->workload.group].servers;
		evidence->damaged = driver.damaged;
	}
	return driver;
}

void read_back_run(struct theatre *theatre, struct read_back_evidence *evidence)
{
	const struct scenario *scenario = theatre->scenario;
	struct driver driver = begin_driver(theatre, evidence);
	const bool has_keys = !driver.recorded || find_recorded_keys(&driver);

	if (driver.recorded && driver.recorded->final && driver.servers &&
	    scenario->workload.clients)
		read_views(&driver);
	if (has_keys && is_running(&driver))
		read_keys(&driver);
}

void read_back_repeat_views(struct theatre *theatre)
{
	struct read_back_evidence unused;
	struct driver driver = begin_driver(theatre, &unused);

	assert(driver.recorded);
	assert(!faults_any_active(theatre->world));
	if (driver.servers && is_running(&driver))
		read_views(&driver);
}

bool read_back_lags(struct theatre *theatre)
{
	const struct driver driver = {.world = theatre->world};

	if (!theatre->scenario->traits.recorded)
		return false;
	for (unsigned client = 0; client < theatre->scenario->workload.clients; client++)
		if (latest(&driver, client, true) && !has_caught_up(&driver, client))
			return true;
	return false;
}

unsigned read_back_first_operation(const struct scenario *scenario)
{
	const struct catalog_workload *workload = scenario_workload(scenario);
	const char *name = workload->before_final ? workload->before_final : workload->final;

	return name ? operation_named(workload, name) : 0;
}

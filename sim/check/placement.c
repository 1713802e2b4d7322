/*
 * The checkers key-convergence, no-lost-write, written-values and converged-reads.
 *
 * The first two read the replicas' apps. A client's read would not do, because an eventually
 * consistent store may answer it from a node that does not replicate the key.
 */
#include "sim/check/placement.h"

#include "sim/check/ledger.h"
#include "sim/check/stores.h"
#include "sim/check/write_index.h"
#include "sim/workload/final_reads.h"

#include <inttypes.h>

static const char *value_text(uint64_t value, char text[VALUE_TEXT_MAX])
{
	snprintf(text, VALUE_TEXT_MAX, "the value %" PRIu64, value);
	return value ? text : "no value";
}

static const struct app *app_of(const struct world *world, process_id id)
{
	return world->groups[world->processes[id].group].app;
}

/* ---- Settling -------------------------------------------------------------------------------- */

static bool handoffs_finished(struct world *world, const struct store_nodes *store,
			      struct unsettled *unsettled)
{
	char name[8], set[SET_TEXT_MAX];

	for (uint64_t left = store->members; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);
		uint64_t peers = world_inspect(world, id, "handoffs", 0) & store->members;

		if (!peers)
			continue;
		*unsettled = (struct unsettled){.rule_id = RULE_HANDOFF_UNFINISHED};
		snprintf(unsettled->why, SENTENCE_MAX, "%s has not finished a handoff with %s",
			 endpoint_name(id, name), set_text(peers, set));
		return false;
	}
	return true;
}

static bool keys_converged(struct world *world, const struct store_nodes *store,
			   struct unsettled *unsettled)
{
	const struct process *delegate = world_process(world,
						       (process_id)lowest_bit(store->delegates));
	const struct app *app = app_of(world, delegate->id);
	char names[2][8], values[2][VALUE_TEXT_MAX];

	if (delegate->applied && !delegate->protocol->own_logs)
		return true; /* Replicas of a shared log have been compared as a whole. */
	for (uint32_t key = 0; final_reads_next_written(world, &key); key++) {
		struct key_state state = store_read(world, store, key);

		if (state.other == NO_PROCESS)
			continue;
		*unsettled = (struct unsettled){.rule_id = RULE_KEY_REPLICAS_DIFFER};
		snprintf(unsettled->why, SENTENCE_MAX,
			 "the replicas of k%" PRIu64 " differ: %s has %s, and %s has %s",
			 state.value.key, endpoint_name(state.first, names[0]),
			 write_index_describe(world, app, state.value.key, state.value.result,
					      values[0]),
			 endpoint_name(state.other, names[1]),
			 write_index_describe(world, app, state.value.key, state.other_value.result,
					      values[1]));
		return false;
	}
	return true;
}

void placement_settled(struct world *world, group_id group, uint64_t core,
		       struct unsettled *unsettled)
{
	struct stores stores = stores_find(world, group, core, false);

	for (unsigned i = 0; i < stores.count; i++)
		if (!handoffs_finished(world, &stores.store[i], unsettled) ||
		    !keys_converged(world, &stores.store[i], unsettled))
			return;
}

/* ---- Values ---------------------------------------------------------------------------------- */

static struct fact response_fact(const struct history_record *record)
{
	return (struct fact){
		.time = record->time, .event = record->event, .process = record->server};
}

static void add_acknowledgement(struct world *world, const struct app *app,
				const struct history_record *record)
{
	struct fact fact = response_fact(record);

	check_fact(world, &fact, "acknowledged %s %" PRIu64 " of k%" PRIu64,
		   app->operations[record->operation].name, request_number(record->id),
		   record->key);
}

/* Reports a value without a source. The caller has added the fact that shows the value. */
static void report_unwritten(struct world *world, const struct value_origin *origin, process_id id)
{
	if (origin->source == SOURCE_REFUSED)
		check_report(world, RULE_REFUSED_VALUE, id,
			     "operation %" PRIu64
			     " wrote that value, but a refused write must have "
			     "no effect",
			     request_number(origin->written->id));
	else
		check_report(world, RULE_UNWRITTEN_VALUE, id,
			     "no client had written that value to that key");
}

static bool is_unwritten(const struct value_origin *origin)
{
	return origin->source == SOURCE_NONE || origin->source == SOURCE_REFUSED;
}

/* Checks `written-values` on the reads of the history. */
static void check_read_values(struct world *world, group_id group)
{
	const struct app *app = world->groups[group].app;
	struct write_index *index = write_index_open(world, app);
	char text[VALUE_TEXT_MAX];

	for (size_t i = 0; index && i < history_count(world); i++) {
		const struct history_record *read = history_at(world, i);

		if (!write_index_is_read(app, read))
			continue;
		struct value_origin origin = write_index_find(index, read->key, read->result, i, 0);
		struct fact fact = response_fact(read);

		check_count(world, JUDGE_WRITTEN_VALUES,
			    read->result && origin.source != SOURCE_UNKNOWN);
		if (!is_unwritten(&origin))
			continue;
		check_fact(world, &fact, "returned %s for k%" PRIu64 " in operation %" PRIu64,
			   value_text(read->result, text), read->key, request_number(read->id));
		report_unwritten(world, &origin, read->server);
		break;
	}
	check_skipped(world, JUDGE_WRITTEN_VALUES, "no read returned the value of a single write");
	write_index_close(index);
}

/* ---- Lost writes ----------------------------------------------------------------------------- */

/* Returns why the store does not promise to keep its writes in this run, or NULL if it does. */
static const char *promise_voided(const struct world *world, group_id id, uint64_t lost)
{
	const struct group *group = &world->groups[id];
	unsigned copies = group->declared->write_copies;

	if (group->declared->consistency != CONSISTENCY_EVENTUAL)
		return NULL;
	if (!copies)
		return "with these options, the protocol does not promise to keep a write";
	if (count_bits(lost & world_members(world, id)) >=
	    (copies < group->count ? copies : group->count))
		return "as many nodes lost data or stayed unavailable as a write has copies";
	return NULL;
}

/*
 * Returns the time by which a write must follow another to be sure to replace it. After a disk was
 * damaged, a write may have missed its predecessor, so that only their timestamps order them.
 */
static nanoseconds ordering_margin(const struct world *world, group_id group, uint64_t damaged)
{
	const struct protocol *declared = world->groups[group].declared;

	if (declared->consistency != CONSISTENCY_EVENTUAL ||
	    (!declared->orders_by_wall_clock && !damaged))
		return 0;
	return world->wall_errors.most - world->wall_errors.least + 1;
}

/* Returns false after a violation. */
static bool check_final_value(struct world *world, const struct write_index *index,
			      const struct key_state *state, nanoseconds margin)
{
	const struct app *app = app_of(world, state->first);
	struct value_origin origin = write_index_find(index, state->value.key, state->value.result,
						      history_count(world), margin);
	char text[VALUE_TEXT_MAX];

	check_count(world, JUDGE_NO_LOST_WRITE, origin.source == SOURCE_WRITE && origin.written);
	if (!origin.replaced && !is_unwritten(&origin))
		return true;
	check_fact_now(world, state->first, "had %s in k%" PRIu64 " after the replicas converged",
		       value_text(state->value.result, text), state->value.key);
	if (!origin.replaced) {
		report_unwritten(world, &origin, state->first);
		return false;
	}
	if (origin.written)
		add_acknowledgement(world, app, origin.written);
	add_acknowledgement(world, app, origin.latest);
	if (origin.latest->value)
		check_report(world, RULE_WRITE_LOST, state->first,
			     "only a later or concurrent write may replace an acknowledged write");
	else
		check_report(world, RULE_DELETE_UNDONE, state->first,
			     "a value must not return after an acknowledged delete");
	return false;
}

/* Checks `no-lost-write` and counts the checks of `key-convergence`. */
static void check_final_values(struct world *world, const struct stores *stores, uint64_t damaged)
{
	const char *voided = NULL;
	nanoseconds margin = 0;

	for (unsigned i = 0; i < stores->count && !voided; i++) {
		const struct store_nodes *store = &stores->store[i];
		nanoseconds own = ordering_margin(world, store->group, damaged);

		voided = promise_voided(world, store->group, damaged | ~store->members);
		margin = own > margin ? own : margin;
	}
	const struct app *app = world->groups[stores->store[0].group].app;
	struct write_index *index = voided ? NULL : write_index_open(world, app);
	bool checks_values = index != NULL;

	for (uint32_t key = 0; final_reads_next_written(world, &key); key++) {
		struct key_state state = stores_read(world, stores, key);

		if (!state.replicas)
			continue;
		if (world_protocol(world, state.first)->replicas_of)
			check_count(world, JUDGE_KEY_CONVERGENCE, count_bits(state.replicas) > 1);
		if (checks_values)
			checks_values = check_final_value(world, index, &state, margin);
	}
	check_skipped(world, JUDGE_KEY_CONVERGENCE,
		      "`replicas_of` names two healed replicas for no written key");
	check_skipped(world, JUDGE_NO_LOST_WRITE,
		      voided ? voided : "no final value could be traced to a single write");
	write_index_close(index);
}

/* ---- Final reads ----------------------------------------------------------------------------- */

/* This many wrong reads, without a right one, cannot be blamed on a stand-in for a replica. */
enum { WRONG_READS_MIN = 4 };

/* The value on which the replicas of a key had converged. */
struct converged_key {
	uint64_t value;
	uint32_t number;  /* The workload's number of the key. */
	struct fact fact; /* Of one replica. */
};

struct placement_state {
	struct stores stores;
	const struct app *app; /* Of the clients. NULL unless their final reads await the check. */
	const struct history_record *wrong_read; /* It is reported after the history check. */
	struct ref_map converged;                /* struct converged_key, by the app's key. */
	uint64_t stand_in_reads; /* count_stand_in_reads() before the final reads. */
	uint64_t corrupt;        /* The nodes whose disks were still corrupt at that time. */
};

#define NOT_REPORTED UINT64_MAX

/* Returns the sum of the stores' inspectors `stand_in_reads`, or NOT_REPORTED if one is missing. */
static uint64_t count_stand_in_reads(struct world *world, const struct stores *stores)
{
	uint64_t total = 0;

	for (unsigned i = 0; i < stores->count; i++) {
		for (uint64_t left = stores->store[i].members; left; left &= left - 1) {
			uint64_t count = world_inspect(world, (process_id)lowest_bit(left),
						       "stand_in_reads", NOT_REPORTED);

			if (count == NOT_REPORTED)
				return NOT_REPORTED;
			total += count;
		}
	}
	return total;
}

static void record_converged(struct world *world, struct placement_state *placement)
{
	if (placement->stores.left_out) {
		check_skipped(world, JUDGE_CONVERGED_READS,
			      "a running node that may answer reads did not have to converge");
		return;
	}
	placement->stand_in_reads = count_stand_in_reads(world, &placement->stores);
	for (process_id id = 0; id < world->process_count; id++)
		placement->corrupt |= (uint64_t)world_disk_rotten(world, id) << id;
	for (uint32_t key = 0; final_reads_next_written(world, &key); key++) {
		struct key_state state = stores_read(world, &placement->stores, key);

		if (!state.replicas)
			continue;
		struct converged_key *converged = monitor_record(
			world, &placement->converged, state.value.key, sizeof(*converged));

		*converged = (struct converged_key){state.value.result, key,
						    fact_now(world, state.first)};
	}
}

static void report_final_read(struct world *world, const struct placement_state *placement,
			      const struct history_record *read)
{
	const struct converged_key *converged = arena_at(
		&world->arena, ref_map_get(&placement->converged, read->key));
	const struct app *app = app_of(world, converged->fact.process);
	struct fact fact = response_fact(read);
	char text[VALUE_TEXT_MAX];

	check_fact(world, &converged->fact, "had %s in k%" PRIu64 " after the replicas converged",
		   write_index_describe(world, app, read->key, converged->value, text), read->key);
	check_fact(world, &fact, "returned %s for k%" PRIu64 " in operation %" PRIu64,
		   write_index_describe(world, app, read->key, read->result, text), read->key,
		   request_number(read->id));
	check_report(world, RULE_FINAL_READ_DIFFERS, NO_PROCESS,
		     "after convergence, a read must return the value that the replicas hold");
}

static void check_final_reads(struct world *world, struct placement_state *placement,
			      const struct app *app)
{
	const struct history_record *wrong = NULL;
	unsigned right_reads = 0, wrong_reads = 0;
	bool only_replicas = placement->stand_in_reads != NOT_REPORTED &&
			     placement->stand_in_reads ==
				     count_stand_in_reads(world, &placement->stores);

	for (size_t i = 0; i < history_count(world); i++) {
		struct history_record *read = history_at(world, i);
		ref_t ref = read->final && write_index_is_read(app, read)
				    ? ref_map_get(&placement->converged, read->key)
				    : 0;

		if (!ref)
			continue;
		const struct converged_key *converged = arena_at(&world->arena, ref);
		struct key_state now = stores_read(world, &placement->stores, converged->number);

		/* A write with an unknown outcome may have taken effect during the final reads. */
		if (!now.replicas || now.other != NO_PROCESS ||
		    now.value.result != converged->value)
			continue;
		read->bypassed_replicas = read->result != converged->value;
		/* A replica may find out only now that its copy of the value is corrupt. */
		if (read->bypassed_replicas && now.replicas & placement->corrupt)
			continue;
		if (read->result == converged->value) {
			right_reads += read->result != 0;
		} else if (now.on_all_nodes || only_replicas) {
			placement->wrong_read = read;
			return;
		} else if (wrong_reads++ == 0) {
			wrong = read;
		}
	}
	if (!wrong_reads)
		check_count(world, JUDGE_CONVERGED_READS, right_reads);
	else if (!right_reads && wrong_reads >= WRONG_READS_MIN)
		placement->wrong_read = wrong;
	else
		check_skipped(world, JUDGE_CONVERGED_READS,
			      "a final read differed, but a stand-in may have answered it");
}

static void on_settled(struct world *world, void *state, const struct monitor_event *event)
{
	struct placement_state *placement = state;
	const struct monitor_run *run = event->run;
	bool weak = run->consistency != CONSISTENCY_LINEARIZABLE;

	placement->stores = stores_find(world, run->group, run->core, weak);
	if (!placement->stores.count)
		return;
	check_final_values(world, &placement->stores, run->damaged);
	placement->app = world->setup->parts ? NULL : world->groups[run->group].app;
	if (weak && !world->setup->parts)
		record_converged(world, placement);
}

/* This check inspects the replicas, so it must precede the writes of the probes. */
static void on_reads_over(struct world *world, void *state, const struct monitor_event *event)
{
	struct placement_state *placement = state;

	(void)event;
	if (placement->app)
		check_final_reads(world, placement, placement->app);
	placement->app = NULL;
}

static void on_ended(struct world *world, void *state, const struct monitor_event *event)
{
	const struct placement_state *placement = state;
	const struct monitor_run *run = event->run;

	if (run->consistency == CONSISTENCY_EVENTUAL)
		check_read_values(world, run->group);
	on_reads_over(world, state, event);
	if (placement->wrong_read)
		report_final_read(world, placement, placement->wrong_read);
}

static const struct monitor_handler handlers[] = {
	{ON_SETTLED, on_settled},
	{ON_PROBING, on_reads_over},
	{ON_ENDED, on_ended},
	{0},
};

const struct monitor placement_monitor = {.state_size = sizeof(struct placement_state),
					  .handlers = handlers};

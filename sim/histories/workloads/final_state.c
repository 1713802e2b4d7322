/* See final_state.h. */
#include "sim/histories/workloads/final_state.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/histories/workloads/internal.h"

const struct workload_checker final_state_checker = {.violated = "final reads violated"};

enum { PART_NAME, PART_KEY, PART_VALUE, PART_SIZE }; /* As in ["append", "k1", 7]. */

struct key_read {
	const struct recorded_call *call;
	const struct datum *value;
	const struct key_read *earlier; /* Of the same key, or NULL. */
};

struct key_check {
	struct workload_check check;
	struct final_state *state;
	struct names keys;
	const struct key_read **latest; /* By the number in `keys`. */
};

/* Returns NULL if the call's result has no such part of a transaction. */
static const struct datum *part_of(const struct recorded_call *call, uint32_t index)
{
	return call->answer == ANSWER_OK && !call->key && call->told.kind == DATUM_LIST &&
			       index < call->told.size &&
			       datum_is_list(&call->told.items[index], PART_SIZE)
		       ? call->told.items[index].items
		       : NULL;
}

static void report(struct key_check *keys, enum workload_anomaly anomaly, uint32_t key,
		   const struct recorded_call *other)
{
	const struct recorded_call *read = keys->latest[key]->call;
	struct workload_violation *violation = workload_report(&keys->check, anomaly, read, other);

	if (violation)
		workload_describe(violation,
				  "the final reads of %s still %s after server.replica_lag",
				  workload_text_of(&keys->keys.data[key - 1]).text,
				  anomaly == WORKLOAD_WRITE_LOST ? "lack an acknowledged write"
								 : "differ between the nodes");
	if (keys->state->on_stale)
		keys->state->on_stale(keys->state->context, read);
}

/* Without an order of the writes, a register has certainly lost one only if it has no value. */
static bool reflects(const struct datum *value, const struct datum *write)
{
	if (value->kind != DATUM_LIST || !datum_says(&write[PART_NAME], "append"))
		return value->kind != DATUM_NIL;
	for (uint32_t i = 0; i < value->size; i++)
		if (datum_equal(&value->items[i], &write[PART_VALUE]))
			return true;
	return false;
}

/* Single operations need no such check, because they must be linearizable. */
static void find_lost_writes(struct key_check *keys, const struct recorded_call *call)
{
	const struct datum *part;

	for (uint32_t i = 0; (part = part_of(call, i)); i++) {
		const uint32_t key = names_find(&keys->keys, &part[PART_KEY]);
		const struct key_read *read = keys->latest[key];

		if (!key || datum_says(&part[PART_NAME], "r") ||
		    call->returned > read->call->invoked)
			continue;
		while (read && !reflects(read->value, part))
			read = read->earlier;
		if (!read)
			report(keys, WORKLOAD_WRITE_LOST, key, call);
	}
}

static void compare_nodes(struct key_check *keys)
{
	bool differ = false;

	for (uint32_t key = 1; key <= keys->keys.count; key++) {
		const struct key_read *last = keys->latest[key], *read = last->earlier;

		for (; read && datum_equal(read->value, last->value); read = read->earlier)
			keys->state->agreeing++;
		if (read)
			report(keys, WORKLOAD_REPLICA_LAGS, key, read->call);
		differ |= read != NULL;
		keys->state->compared += !last->call->key;
	}
	if (differ)
		keys->state->agreeing = 0;
}

void final_state_check_outcomes(struct workload_check *check, bool reports_lag)
{
	for (uint32_t i = 0; i < check->recording->count; i++) {
		const struct recorded_call *call = &check->recording->calls[i];
		struct workload_violation *violation;

		if (call->overdue &&
		    (violation = workload_report(check, WORKLOAD_READ_OVERDUE, call, NULL)))
			workload_describe(violation,
					  "a final read kept timing out in the healed cluster");
		else if (call->decisive && call->answer != ANSWER_OK)
			workload_undecided(check,
					   "the final read on line %u never succeeded, so a lost "
					   "write would go unnoticed",
					   call->invoked_line);
		else if (call->decisive && call->unseen && reports_lag &&
			 (violation = workload_report(check, WORKLOAD_REPLICA_LAGS, call, NULL)))
			workload_describe(
				violation,
				"a final read still lacks updates after server.replica_lag");
	}
}

void final_state_check(const struct recording *recording, struct final_state *state,
		       struct workload_finding *finding)
{
	struct key_read *reads = array_new(recording->count, sizeof(*reads));
	struct key_check keys = {
		.check = {.recording = recording, .finding = finding},
		.state = state,
		.latest = array_new((size_t)recording->count + 1, sizeof(const struct key_read *))};

	*finding = (struct workload_finding){.legality = LEGAL};
	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const struct datum *part = part_of(call, 0);

		if (!call->decisive || call->answer != ANSWER_OK || (!part && !call->key))
			continue;
		uint32_t key = names_of(&keys.keys, part ? &part[PART_KEY]
							 : &recording->keys.data[call->key - 1]);

		reads[i] = (struct key_read){call, part ? &part[PART_VALUE] : &call->told,
					     keys.latest[key]};
		keys.latest[key] = &reads[i];
	}
	for (uint32_t i = 0; keys.keys.count && i < recording->count; i++)
		find_lost_writes(&keys, &recording->calls[i]);
	compare_nodes(&keys);
	final_state_check_outcomes(&keys.check, false);
	workload_conclude(finding);
	names_free(&keys.keys);
	free(keys.latest);
	free(reads);
}

/*
 * Verifies a serial order by replaying it, independently of the engines that propose orders.
 *
 * A floating transaction changes nothing and is not listed in the order. Refusals (transactions
 * whose condition failed) always float, and read-only transactions on request. Each is placed at
 * the earliest point that explains it, which leaves the most room for the others.
 */
#include "sim/base/array.h"
#include "sim/transactions/versions.h"

#include <stdlib.h>
#include <string.h>

/* The state of one key. */
struct cell {
	uint64_t value; /* A register's value or an account's balance. */
	uint64_t *list;
	uint32_t length;
	bool unknown; /* An account with no initial balance that has not been read yet. */
};

struct replay {
	const struct transactions *history;
	struct cell *cells; /* By key. */
	/* Links the unplaced floating transactions by invocation. Index history->count is the head
	 * and the end. */
	uint32_t *next_floating;
	/* By position in the order: the earliest return at or after that position. */
	uint32_t *earliest_return;
	bool strict, reads_float;
};

bool transaction_only_reads(const struct transactions *history,
			    const struct transaction *transaction)
{
	for (uint32_t i = 0; i < transaction->count; i++)
		if (history->micros[transaction->first + i].kind != MICRO_READ)
			return false;
	return true;
}

static bool floats(const struct replay *replay, const struct transaction *transaction)
{
	return transaction->condition_failed ||
	       (replay->reads_float && committed(transaction) &&
		transaction_only_reads(replay->history, transaction));
}

static void cell_append(struct cell *cell, uint64_t value)
{
	cell->list = array_reserve(cell->list, cell->length, 1, sizeof(*cell->list));
	cell->list[cell->length++] = value;
}

/* Applies a micro-operation. Returns false if it is an answered read of another value. */
static bool apply_micro(struct replay *replay, const struct micro *micro, bool answered)
{
	struct cell *cell = &replay->cells[micro->key];

	switch (micro->kind) {
	case MICRO_WRITE: cell->value = micro->value; return true;
	case MICRO_APPEND: cell_append(cell, micro->value); return true;
	case MICRO_ADD: cell->value += micro->value; return true;
	case MICRO_READ: break;
	}
	if (!answered)
		return true;
	if (cell->unknown) {
		cell->unknown = false;
		cell->value = micro->value;
	}
	if (!of_lists(replay->history))
		return micro->value == cell->value;
	return micro->count == cell->length &&
	       (cell->length == 0 || !memcmp(cell->list, replay->history->values + micro->first,
					     cell->length * sizeof(uint64_t)));
}

static bool refusal_fits(const struct replay *replay, const struct transaction *refusal)
{
	for (uint32_t i = 0; i < refusal->count; i++) {
		const struct micro *micro = &replay->history->micros[refusal->first + i];
		const struct cell *cell = &replay->cells[micro->key];

		if (cell->unknown ? micro->condition : condition_is_false(micro, cell->value))
			return true;
	}
	return false;
}

static bool reads_fit(struct replay *replay, const struct transaction *reader)
{
	for (uint32_t i = 0; i < reader->count; i++) {
		const struct micro *micro = &replay->history->micros[reader->first + i];

		if (replay->cells[micro->key].unknown || !apply_micro(replay, micro, true))
			return false;
	}
	return true;
}

/* Places the floating transactions that fit before `position`. Returns the earliest return of any
 * transaction that is still unplaced, or NEVER_RETURNED if real time is ignored. */
static uint32_t place_floating(struct replay *replay, uint32_t position)
{
	uint32_t end = replay->history->count;
	uint32_t earliest = replay->strict ? replay->earliest_return[position] : NEVER_RETURNED;

	for (uint32_t *link = &replay->next_floating[end]; *link != end;) {
		const struct transaction *floating = &replay->history->list[*link];

		if (floating->invoked > earliest)
			break;
		if (floating->condition_failed ? refusal_fits(replay, floating)
					       : reads_fit(replay, floating)) {
			*link = replay->next_floating[*link];
			continue;
		}
		if (replay->strict && floating->returned < earliest)
			earliest = floating->returned;
		link = &replay->next_floating[*link];
	}
	return earliest;
}

/* Returns whether the order has every committed transaction that does not float, no aborted one,
 * and none twice. */
static bool order_is_complete(const struct replay *replay, const uint32_t *order, uint32_t count)
{
	const struct transactions *history = replay->history;
	bool *listed = study_room(history->count, sizeof(bool));
	bool complete = true;

	for (uint32_t i = 0; i < count && complete; i++) {
		complete = !listed[order[i]] && !history->list[order[i]].aborted;
		listed[order[i]] = true;
	}
	for (uint32_t i = 0; i < history->count && complete; i++)
		complete = listed[i] || !committed(&history->list[i]) ||
			   floats(replay, &history->list[i]);
	free(listed);
	return complete;
}

static void replay_begin(struct replay *replay, const uint32_t *order, uint32_t count)
{
	const struct transactions *history = replay->history;
	uint32_t last = history->count;

	replay->cells = study_room(history->keys, sizeof(struct cell));
	for (uint32_t key = 0; history->model == TRANSACTION_BANK && key <= history->keys; key++)
		replay->cells[key] = (struct cell){.value = (uint64_t)history->initial_balance,
						   .unknown = !history->has_initial_balance};
	replay->next_floating = study_room(history->count, sizeof(uint32_t));
	for (uint32_t i = 0; i < history->count; i++) {
		if (!floats(replay, &history->list[i]))
			continue;
		replay->next_floating[last] = i;
		last = i;
	}
	replay->next_floating[last] = history->count;
	replay->earliest_return = study_room(count, sizeof(uint32_t));
	replay->earliest_return[count] = NEVER_RETURNED;
	for (uint32_t i = count; i-- > 0;) {
		uint32_t own = history->list[order[i]].returned,
			 later = replay->earliest_return[i + 1];

		replay->earliest_return[i] = own < later ? own : later;
	}
}

static bool replay_order(struct replay *replay, const uint32_t *order, uint32_t count)
{
	const struct transactions *history = replay->history;

	for (uint32_t i = 0; i < count; i++) {
		const struct transaction *transaction = &history->list[order[i]];

		if (place_floating(replay, i) < transaction->invoked)
			return false;
		for (uint32_t m = 0; m < transaction->count; m++)
			if (!apply_micro(replay, &history->micros[transaction->first + m],
					 committed(transaction)))
				return false;
	}
	place_floating(replay, count);
	return replay->next_floating[history->count] == history->count;
}

static bool verify(struct replay replay, const uint32_t *order, uint32_t count)
{
	const struct transactions *history = replay.history;

	if (!order_is_complete(&replay, order, count))
		return false;
	replay_begin(&replay, order, count);
	bool holds = replay_order(&replay, order, count);

	for (uint32_t key = 0; key <= history->keys; key++)
		free(replay.cells[key].list);
	free(replay.cells);
	free(replay.next_floating);
	free(replay.earliest_return);
	return holds;
}

bool serial_order_holds(const struct transactions *history, const uint32_t *order, uint32_t count,
			bool strict)
{
	return verify((struct replay){.history = history, .strict = strict}, order, count);
}

bool serial_order_of_writers_holds(const struct transactions *history, const uint32_t *order,
				   uint32_t count)
{
	return verify((struct replay){.history = history, .strict = true, .reads_float = true},
		      order, count);
}

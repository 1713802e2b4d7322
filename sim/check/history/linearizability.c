/*
 * A run's history for the judge of histories, and its finding in a judge's words. Records are in
 * the order in which they happened, so their numbers are positions in real time.
 */
#include "sim/check/history/linearizability.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/check/history/refusal.h"

struct linearizability_room {
	struct room *room;
	struct operation *operations;
	uint32_t *place; /* by record: its operation */
	size_t records;  /* that there is room for */
};

struct linearizability_room *linearizability_room(void)
{
	struct linearizability_room *room = calloc(1, sizeof(*room));

	if (!room)
		return NULL;
	room->room = room_open();
	if (room->room)
		return room;
	free(room);
	return NULL;
}

void linearizability_room_free(struct linearizability_room *room)
{
	if (!room)
		return;
	room_close(room->room);
	free(room->operations);
	free(room->place);
	free(room);
}

/* ---- From the history ------------------------------------------------------------------------ */

static void reserve(struct linearizability_room *room, size_t records)
{
	if (records <= room->records)
		return;
	free(room->operations);
	free(room->place);
	room->records = 2 * records;
	room->operations = malloc(room->records * sizeof(struct operation));
	room->place = malloc(room->records * sizeof(uint32_t));
	if (!room->operations || !room->place)
		out_of_memory(); /* of the machine, not of the run */
}

static struct operation invoked(struct world *world, uint32_t index)
{
	const struct history_record *record = history_at(world, index);

	return (struct operation){.told = history_told(record),
				  .witness = check_order_hint(world, record->id),
				  .invoked = index,
				  .returned = NEVER_RETURNED,
				  .process = record->process,
				  .source = index};
}

/*
 * Collects the operations in `scope`. Operations refused in the first `heard` records are left out,
 * except for `done` (or NO_RECORD), whose outcome is treated as unknown.
 */
static size_t gather(struct world *world, struct linearizability_room *room,
		     struct history_scope scope, uint32_t heard, uint32_t done,
		     struct operation **operations)
{
	enum { FAILED = 1 };
	uint32_t count = 0, records = scope.records;

	reserve(room, records);
	*operations = room->operations;
	if (records)
		memset(room->place, 0, records * sizeof(room->place[0]));
	for (uint32_t i = 0; i < heard; i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_FAIL && record->invocation != done &&
		    record->invocation < records)
			room->place[record->invocation] = FAILED;
	}
	for (uint32_t i = 0; i < records; i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_INVOKE && room->place[i] != FAILED) {
			room->operations[count] = invoked(world, i);
			room->place[i] = count++;
		} else if (record->type == HISTORY_OK &&
			   !history_may_be_stale(world, &scope, record)) {
			struct operation *operation =
				&room->operations[room->place[record->invocation]];

			operation->returned = i;
			operation->told = history_told(record);
		}
	}
	return count;
}

size_t operations_within(struct world *world, struct linearizability_room *room,
			 struct history_scope scope, struct operation **operations)
{
	return gather(world, room, scope, scope.records, NO_RECORD, operations);
}

size_t operations_of(struct world *world, struct linearizability_room *room,
		     struct operation **operations)
{
	return operations_within(world, room, history_whole(world), operations);
}

/* ---- The verdict ----------------------------------------------------------------------------- */

static void take_core(const struct operation *operation, const struct finding *finding,
		      struct linearizability *result)
{
	result->core_count = finding->core_count;
	if (finding->accused != NOBODY)
		result->stuck[result->stuck_count++] = operation[finding->accused].source;
	for (size_t i = finding->core_count; i-- > 0 && result->stuck_count < STUCK_MAX;)
		if (finding->core[i] != finding->accused)
			result->stuck[result->stuck_count++] = operation[finding->core[i]].source;
}

void linearizable(struct linearizability_room *room, const struct model *model,
		  const struct operation *operation, size_t count, uint64_t budget,
		  struct linearizability *result)
{
	static const enum verdict verdicts[] = {
		[LEGAL] = HOLDS, [ILLEGAL] = VIOLATED, [UNDECIDED] = UNKNOWN};
	struct history history = {.operations = operation, .count = count};
	struct check_budget work = check_budget_for(budget, count);
	struct judge_limits limits = {.budget = &work, .core = true};
	struct finding finding;
	bool answered = false;

	for (size_t i = 0; i < count && !answered; i++)
		answered = operation[i].returned != NEVER_RETURNED;
	*result = (struct linearizability){
		.verdict = NOT_EXERCISED, .by_witness = true, .refused = NO_RECORD};
	if (!answered)
		return;
	judge(room->room, model, &history, &limits, &finding);
	result->verdict = verdicts[finding.legality];
	result->out_of_space = finding.limit == check_limit_memory;
	result->engine = finding.engine;
	result->by_witness = finding.by_witness;
	result->operations = count;
	result->objects = finding.objects;
	result->configurations = finding.configurations;
	result->key = finding.key;
	if (finding.legality != ILLEGAL)
		return;
	take_core(operation, &finding, result);
	if (finding.accused != NOBODY && !finding.core_count)
		result->has_other_result = other_result(
			room->room, model, &history, finding.accused, &work, &result->other_result);
}

/* ---- Refused, and done all the same ---------------------------------------------------------- */

enum { REFUSED_TRIED = 64, REFUSED_BUDGET = 2 };

/* With this one among them, do that key's operations have an order, up to the accused's answer? */
static bool explains(struct world *world, struct linearizability_room *room,
		     const struct model *model, uint64_t key, uint32_t records, uint32_t done)
{
	struct operation *operations;
	size_t count = 0, all = gather(world, room, (struct history_scope){.records = records},
				       (uint32_t)history_count(world), done, &operations);
	struct linearizability found;

	for (size_t i = 0; i < all; i++)
		if (operations[i].told.key == key)
			operations[count++] = operations[i];
	linearizable(room, model, operations, count, REFUSED_BUDGET, &found);
	return found.verdict == HOLDS;
}

/* Where the accused was answered: all before it had an order. */
static uint32_t answer_of(struct world *world, uint32_t invocation)
{
	uint32_t at = invocation + 1;

	while (history_at(world, at)->type != HISTORY_OK ||
	       history_at(world, at)->invocation != invocation)
		at++;
	return at;
}

uint32_t refused_and_done(struct world *world, struct linearizability_room *room,
			  const struct model *model, const struct linearizability *found)
{
	unsigned tried = 0;

	if (!found->stuck_count)
		return NO_RECORD;
	uint32_t answer = answer_of(world, found->stuck[0]);

	for (size_t i = history_count(world); i-- > 0 && tried < REFUSED_TRIED;) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_FAIL && record->key == found->key &&
		    record->invocation < answer && ++tried &&
		    refusal_evidence(world, model, (uint32_t)i, answer) != REFUSAL_NOT_SEEN &&
		    explains(world, room, model, found->key, answer + 1, record->invocation))
			return record->invocation;
	}
	return NO_RECORD;
}

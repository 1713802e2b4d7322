/* See driven.h. */
#include "sim/workload/driven.h"

#include "sim/workload/internal.h"
#include "sim/world/state_digest.h"

void driven_begin(struct world *world)
{
	struct workload *w = workload(world);

	assert(w->setup.arrival != ARRIVAL_CLOSED);
	w->driven = true;
	if (w->asked_again == ONCE_IN_SESSION)
		w->asked_again = HAPPENS_TWICE;
}

void driven_invoke(struct world *world, const struct script_step *operation)
{
	workload_invoke(world, (struct invocation){.kind = INVOKE_STEP, .step = operation});
}

/* Returns the slot of an open operation, or NOBODY. */
static uint32_t open_slot(struct world *world, uint64_t number)
{
	uint32_t index = workload(world)->oldest;

	while (index != NOBODY && request_number(slot_at(world, index)->id) != number)
		index = slot_at(world, index)->newer;
	return index;
}

bool driven_can_retry(struct world *world, uint64_t number)
{
	uint32_t index = open_slot(world, number);

	return index != NOBODY && (workload(world)->asked_again != HAPPENS_TWICE ||
				   slot_at(world, index)->reads || slot_at(world, index)->not_now);
}

void driven_retry(struct world *world, uint64_t number, process_id server)
{
	uint32_t index = open_slot(world, number);

	assert(index != NOBODY);
	if (!slot_at(world, index)->not_now)
		slot_at(world, index)->silences = 1;
	ask(world, index, server);
}

static uint64_t told_digest(const struct told *told)
{
	return DIGEST_OF(told->operation, told->answered, told->matched, told->refused, told->key,
			 told->value, told->expected, told->result);
}

static uint64_t record_digest(struct world *world, const struct history_record *record)
{
	struct told told = history_told(record);
	uint64_t digest = DIGEST_OF(record->id, record->type, record->refused);

	if (!workload(world)->setup.parts)
		return digest_mix(digest, told_digest(&told));
	for (uint64_t i = 0; i < record->value; i++)
		digest = digest_mix(digest, told_digest(history_part(world, record, i)));
	return digest;
}

/* Completions between the same two invocations may be in any order, so their digests are added. */
uint64_t driven_digest(struct world *world, bool with_servers)
{
	const struct workload *w = workload(world);
	uint64_t digest = command_digest(w->seen, w->setup.keys * sizeof(*w->seen)), invoked = 0;

	for (size_t i = 0; i < history_count(world); i++) {
		invoked += history_at(world, i)->type == HISTORY_INVOKE;
		digest += digest_mix(record_digest(world, history_at(world, i)), invoked);
	}
	for (uint32_t at = w->oldest; at != NOBODY; at = slot_at(world, at)->newer) {
		const struct slot *slot = slot_at(world, at);

		digest += DIGEST_OF(slot->id, slot->silences && !slot->reads,
				    with_servers && !slot->reads
					    ? (slot->not_now ? NO_PROCESS : slot->server)
					    : 0);
	}
	return digest;
}

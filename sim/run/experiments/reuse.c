/* See reuse.h. */
#include "sim/run/experiments/reuse.h"

#include <string.h>

#include "sim/base/memory.h"
#include "sim/run/context.h"
#include "sim/search/workers/child.h"

enum { REUSE_SLOTS = 509 };

/* Writers take no lock, and may be killed. The seal covers the key and the bytes of the result. */
static struct reuse_slot {
	uint64_t seal;
	struct experiment_result result;
} * reuse_slots;
static bool reuse_is_allowed;

void reuse_share(void)
{
	if (!reuse_slots)
		reuse_slots = memory_checked(shared_memory(REUSE_SLOTS * sizeof(*reuse_slots)));
}

void reuse_allow(bool is_repeated)
{
	reuse_is_allowed = is_repeated;
}

/* Other experiments have results outside their `state`. */
static bool is_reusable(const struct repetition *repetition)
{
	return repetition->phase && strcmp(repetition->phase, REPETITION_DRAIN) == 0;
}

static uint64_t experiment_key(const struct theatre *theatre, const struct repetition *repetition)
{
	const char *change = repetition->change ? repetition->change : "";
	const uint64_t words[] = {theatre->setup.seed,
				  theatre->world->digest,
				  (uint64_t)theatre->world->now,
				  (uint64_t)repetition->stop,
				  command_digest(change, strlen(change)),
				  command_digest(repetition->state, repetition->size),
				  safety_is_checked(theatre, repetition),
				  theatre->scenario->traits.mode_sensitive &&
					  mode_allows_in_process()};

	assert(is_reusable(repetition));
	return command_digest(words, sizeof(words));
}

bool reuse_find(const struct theatre *theatre, const struct repetition *repetition,
		struct experiment_result *result)
{
	const bool is_repeated = reuse_is_allowed || theatre->options->closely;

	if (!reuse_slots || !is_repeated || !is_reusable(repetition))
		return false;
	const uint64_t key = experiment_key(theatre, repetition);
	struct reuse_slot slot;

	memcpy(&slot, &reuse_slots[key % REUSE_SLOTS], sizeof(slot));
	if (slot.seal != (key ^ command_digest(&slot.result, sizeof(slot.result))))
		return false;
	*result = slot.result;
	return true;
}

void reuse_keep(const struct theatre *theatre, const struct repetition *repetition,
		const struct experiment_result *result)
{
	if (!is_reusable(repetition))
		return;
	reuse_share();
	const uint64_t key = experiment_key(theatre, repetition);
	struct reuse_slot *slot = &reuse_slots[key % REUSE_SLOTS];

	memcpy(&slot->result, result, sizeof(*result));
	slot->seal = key ^ command_digest(result, sizeof(*result));
}

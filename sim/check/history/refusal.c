/*
 * See refusal.h. Almost any write would explain a wrong comparison, and any write of the same value
 * a stale read. So a refused write is suspected only if it is the latest source of a value that a
 * client has seen.
 */
#include "sim/check/history/refusal.h"

#include <assert.h>

#include "sim/check/history/linearizability.h"

static enum model_act act_of(const struct model *model, const struct history_record *record)
{
	return model->operations ? model->operations[record->operation].act : ACT_OTHER;
}

static bool sets_value(const struct model *model, const struct history_record *record)
{
	return act_of(model, record) == ACT_WRITE || act_of(model, record) == ACT_CAS;
}

/* Returns the first record after `write` began in which a read returns its value, or NO_RECORD. */
static uint32_t first_read_of(struct world *world, const struct model *model,
			      const struct history_record *write)
{
	for (uint32_t i = write->invocation; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_OK && record->key == write->key &&
		    act_of(model, record) == ACT_READ && record->result == write->value)
			return i;
	}
	return NO_RECORD;
}

/* Counts the operations that may have set the value of `write`, and began in the records from
 * `begin` to `end`, exclusive. */
static uint32_t count_writers(struct world *world, const struct model *model,
			      const struct history_record *write, uint32_t begin, uint32_t end)
{
	uint32_t count = 0;

	for (uint32_t i = begin; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type > HISTORY_FAIL || record->key != write->key ||
		    record->value != write->value || !sets_value(model, record))
			continue;
		if (record->type == HISTORY_INVOKE)
			count += i < end;
		else if (record->type == HISTORY_FAIL ||
			 (act_of(model, record) == ACT_CAS && !record->matched))
			count -= record->invocation >= begin && record->invocation < end;
	}
	return count;
}

enum refusal_evidence refusal_evidence(struct world *world, const struct model *model,
				       uint32_t refusal, uint32_t answer)
{
	const struct history_record *write = history_at(world, refusal);
	const struct history_record *accused = history_at(world, answer);

	assert(write->type == HISTORY_FAIL);
	if (!sets_value(model, write))
		return REFUSAL_CERTAIN;
	bool compares = act_of(model, accused) == ACT_CAS;
	uint32_t read = compares ? first_read_of(world, model, write) : answer;

	if (read != NO_RECORD && !count_writers(world, model, write, 0, read))
		return REFUSAL_CERTAIN;
	if (compares && accused->matched && accused->expected == write->value)
		read = answer;
	return read == NO_RECORD || count_writers(world, model, write, refusal, read)
		       ? REFUSAL_NOT_SEEN
		       : REFUSAL_POSSIBLE;
}

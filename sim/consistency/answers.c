/*
 * What an operation could have been told instead. It is asked in the history as it was when the
 * operation returned, for what came later does not bind it; everything that had returned by then is
 * as it was.
 */
#include "sim/consistency/engines.h"

#include <stdlib.h>

enum { TRIED_MAX = 12 };

size_t past_of(const struct history *history, const struct operation *operation,
	       struct operation *past, size_t *at)
{
	size_t count = 0;

	for (size_t i = 0; i < history->count; i++) {
		const struct operation *other = &history->operations[i];

		if (other->told.key != operation->told.key || other->invoked > operation->returned)
			continue;
		past[count] = *other;
		if (other == operation)
			*at = count;
		if (other->returned > operation->returned) {
			past[count].returned = NEVER_RETURNED;
			past[count].told.answered = past[count].told.matched = false;
		}
		count++;
	}
	return count;
}

/* Is there a value that it left there, or found there? */
static bool shows(const struct model *model, const struct operation *operation, uint64_t *value)
{
	const struct told *told = &operation->told;
	enum model_act act = model->operations[told->operation].act;

	*value = act == ACT_READ ? told->result : told->value;
	return act == ACT_READ ? told->answered : act == ACT_WRITE || act == ACT_CAS;
}

static bool is_among(uint64_t value, const uint64_t *list, unsigned count)
{
	for (unsigned i = 0; i < count; i++)
		if (list[i] == value)
			return true;
	return false;
}

/* What stood there lately, the latest first, and what was there at first. */
static unsigned candidates(const struct model *model, const struct operation *past, size_t count,
			   size_t read, uint64_t list[TRIED_MAX])
{
	unsigned found = 0;
	uint64_t value;

	for (size_t i = count; i-- > 0 && found < TRIED_MAX - 1;)
		if (i != read && shows(model, &past[i], &value) && !is_among(value, list, found))
			list[found++] = value;
	if (!is_among(0, list, found))
		list[found++] = 0;
	return found;
}

bool alternative_is_legal(struct room *room, const struct model *model,
			  const struct history *history, struct check_budget *budget)
{
	struct finding finding;

	if (!check_budget_spend(budget, STEPS_RECHECK * history->count))
		return false;
	uint64_t withheld = check_budget_limit(budget, budget->steps / TRIED_MAX);

	judge(room, model, history, &(struct judge_limits){.budget = budget}, &finding);
	check_budget_restore(budget, withheld);
	return finding.legality == LEGAL;
}

bool other_result(struct room *room, const struct model *model, const struct history *history,
		  uint32_t read, struct check_budget *budget, uint64_t *result)
{
	const struct operation *operation = &history->operations[read];
	bool legal = false;
	uint64_t list[TRIED_MAX];
	size_t at = 0;

	if (!model->operations || model->operations[operation->told.operation].act != ACT_READ)
		return false;
	struct operation *operations = malloc(history->count * sizeof(*operations));

	if (!operations)
		return false;
	struct history past = {operations, past_of(history, operation, operations, &at),
			       history->elements};
	unsigned count = candidates(model, operations, past.count, at, list);

	for (unsigned i = 0; i < count && !legal; i++) {
		operations[at].told.result = *result = list[i];
		legal = alternative_is_legal(room, model, &past, budget);
	}
	free(operations);
	return legal;
}

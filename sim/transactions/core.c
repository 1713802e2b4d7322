/*
 * Where no order explains a history, and no anomaly has a name: the few transactions that are to
 * blame, and none too many.
 *
 * Of whom is forgotten, nobody knows what he read, or whether he committed; he may have, at any
 * time after he began. The fewer are known, the more is legal. So who can be forgotten is, the
 * latest first, half of them at once, then quarters, down to each alone: what was needed among more
 * is needed among fewer, and one pass over single ones makes the core minimal.
 *
 * Many who may have committed late explain nearly anything. Of a bank, which may begin with any
 * balances, those can be left out altogether who had returned before anybody known began.
 */
#include "sim/transactions/isolation.h"

#include <stdlib.h>
#include <string.h>

/* Budget steps. A core that costs more than these limits is nearly always too large to read. */
enum {
	STEPS_SUBSET_MAX = 10 * 1000 * 1000,   /* Check one subset. */
	STEPS_ATTEMPT_MAX = 200 * 1000 * 1000, /* Minimize once. */
	STEPS_MICRO = 200                      /* Analyze one micro-operation again. */
};

struct core {
	const struct study *study;
	const struct transactions *all;
	struct transaction *some; /* room for all */
	bool *known;
	uint32_t *members, count; /* those known, by invocation */
	uint32_t begins;          /* who had returned before that is left out */
	enum isolation_level level;
	bool strict; /* The level preserves real-time order. */
};

static enum legality judge_known(struct core *core)
{
	struct transactions some = *core->all;
	struct check_budget *budget = core->study->budget;
	uint32_t end = 0;
	uint64_t micros = 0;

	for (uint32_t i = 0; i < core->all->count; i++)
		if (core->known[i] && core->all->list[i].returned > end)
			end = core->all->list[i].returned;
	some.list = core->some;
	some.count = 0;
	some.has_initial_balance &= !core->begins; /* Omitted transfers change the start. */
	for (uint32_t i = 0; i < core->all->count; i++) {
		struct transaction transaction = core->all->list[i];

		if (!core->known[i]) {
			/* Of a refusal, only the read is forgotten: it stays aborted. */
			if (transaction.condition_failed ||
			    transaction_only_reads(core->all, &transaction) ||
			    transaction.returned < core->begins ||
			    (core->strict && transaction.invoked > end))
				continue;
			transaction.returned = NEVER_RETURNED;
			transaction.aborted = false;
		}
		core->some[some.count++] = transaction;
		micros += transaction.count;
	}
	if (!check_budget_spend(budget, STEPS_MICRO * (micros + some.keys) + some.micro_count +
						some.value_count))
		return UNDECIDED;
	uint64_t withheld = check_budget_limit(budget, STEPS_SUBSET_MAX);
	enum legality legality = isolation_judge_subset(core->study, &some, core->level);

	check_budget_restore(budget, withheld);
	return legality;
}

static void set_known(struct core *core, uint32_t from, uint32_t to, bool known)
{
	for (uint32_t i = from; i < to; i++)
		core->known[core->members[i]] = known;
}

/* One pass over the members in pieces of this size. False: it takes too long, or too many are
 * needed; of single ones, also where one may be needed or not. */
static bool leave_out(struct core *core, uint32_t piece)
{
	uint32_t needed = 0;

	for (uint32_t to = core->count, from; to > 0; to = from) {
		from = to > piece ? to - piece : 0;
		set_known(core, from, to, false);
		enum legality legality = judge_known(core);

		needed += legality == LEGAL;
		if (!core->study->budget->steps || needed > CORE_MAX ||
		    (piece == 1 && legality == UNDECIDED))
			return false;
		if (legality != ILLEGAL) {
			set_known(core, from, to, true);
			continue;
		}
		memmove(core->members + from, core->members + to,
			(core->count - to) * sizeof(uint32_t));
		core->count -= to - from;
	}
	return true;
}

static bool minimize(struct core *core)
{
	uint64_t withheld = check_budget_limit(core->study->budget, STEPS_ATTEMPT_MAX);
	uint32_t piece = 1;

	while (piece < core->count / 2)
		piece *= 2;
	while (piece > 1 && leave_out(core, piece))
		piece /= 2;
	bool minimal = piece == 1 && leave_out(core, 1);

	check_budget_restore(core->study->budget, withheld);
	return minimal;
}

static void know_all(struct core *core)
{
	const struct transactions *t = core->all;

	core->count = 0;
	for (uint32_t i = 0; i < t->count; i++)
		if (t->list[i].aborted || t->list[i].returned != NEVER_RETURNED)
			core->members[core->count++] = i;
	set_known(core, 0, core->count, true);
}

/* Knows only those that began at some time or later, which is as late as can be. */
static void begin_late(struct core *core)
{
	uint32_t enough = 0, less = core->count;

	while (less - enough > 1) {
		uint32_t middle = enough + (less - enough) / 2;

		core->begins = core->all->list[core->members[middle]].invoked;
		set_known(core, enough, middle, false);
		if (judge_known(core) == ILLEGAL) {
			enough = middle;
		} else {
			set_known(core, enough, middle, true);
			less = middle;
		}
	}
	core->begins = enough ? core->all->list[core->members[enough]].invoked : 0;
	core->count -= enough;
	memmove(core->members, core->members + enough, core->count * sizeof(uint32_t));
}

static bool find_core(struct core *core)
{
	know_all(core);
	if (minimize(core))
		return true;
	if (core->all->model != TRANSACTION_BANK || !core->strict)
		return false;
	know_all(core);
	begin_late(core);
	return minimize(core);
}

void core_study(struct study *study, enum isolation_level level)
{
	bool strict = isolation_levels[level].order == ORDER_REAL_TIME;
	const struct transactions *t = study->transactions;
	struct core core = {.study = study,
			    .all = t,
			    .some = study_room(t->count, sizeof(*core.some)),
			    .known = study_room(t->count, sizeof(*core.known)),
			    .members = study_room(t->count, sizeof(*core.members)),
			    .level = level,
			    .strict = strict};
	struct step steps[CORE_MAX];

	if (find_core(&core)) {
		for (uint32_t i = 0; i < core.count; i++)
			steps[i] = (struct step){.transaction = core.members[core.count - 1 - i],
						 .dependency = DEPENDS_NOT};
		study_found(study, ANOMALY_NO_ORDER, strict, steps, core.count);
	}
	free(core.some);
	free(core.known);
	free(core.members);
}

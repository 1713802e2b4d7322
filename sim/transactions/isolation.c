/*
 * Combines the checks of single isolation levels.
 *
 * Invariant: an anomaly counts against a level only if that level's own check found it. The graph
 * of a stronger level has edges that follow from its guarantees, so its cycles say nothing about
 * weaker levels. Verdicts spread only through isolation_implies().
 */
#include "sim/transactions/isolation.h"

#include <assert.h>

/* Budget steps for each weaker level after a violation: a fixed part, and a part per transaction.
 */
enum { STEPS_WEAKER = 20 * 1000 * 1000, STEPS_WEAKER_EACH = 20 * 1000 };

const char check_limit_inference[] = "inference";

/* Copies the anomalies that `level` forbids. */
static void copy_forbidden(struct study *study, const struct transactions_finding *from,
			   enum isolation_level level)
{
	for (unsigned i = 0; i < from->found_count; i++) {
		const struct anomaly_found *found = &from->found[i];

		if (isolation_implies(level, anomalies[found->kind].level))
			study_copy_anomaly(study, from, found);
	}
}

static enum legality check_weak_level(struct study *study, const struct transactions_finding *reads,
				      enum isolation_level level)
{
	study->finding->engine = "reads";
	copy_forbidden(study, reads, level);
	return study->finding->found_count ? ILLEGAL : commit_order_check(study, level);
}

static bool is_read_committed(const struct transactions_finding *finding)
{
	for (unsigned i = 0; i < finding->found_count; i++)
		if (anomalies[finding->found[i].kind].level >= ISOLATION_READ_COMMITTED)
			return false;
	return true;
}

static enum legality check_strong_level(struct study *study,
					const struct transactions_finding *reads,
					enum isolation_level level)
{
	if (study->transactions->model != TRANSACTION_BANK)
		check_weak_level(study, reads, ISOLATION_READ_ATOMIC);
	else
		study->finding->engine = "balances";
	study->finding->limit = NULL;
	copy_forbidden(study, reads, level);
	if (is_read_committed(study->finding))
		snapshots_find_cycles(study, level);
	return study->finding->found_count ? ILLEGAL : snapshots_search(study, level);
}

/* Fills the empty finding of `study`. */
static enum legality check_level(struct study *study, const struct transactions_finding *reads,
				 enum isolation_level level)
{
	static const enum isolation_level snapshot_levels[] = {
		[ORDER_NONE] = ISOLATION_SNAPSHOT,
		[ORDER_SESSION] = ISOLATION_SESSION_SNAPSHOT,
		[ORDER_REAL_TIME] = ISOLATION_STRONG_SNAPSHOT};

	if (isolation_levels[level].base <= ISOLATION_SNAPSHOT)
		return check_strong_level(study, reads, level);
	enum legality legality = check_weak_level(study, reads, level);

	if (legality != UNDECIDED)
		return legality;
	/* If the writers of the reads are unknown, only a stronger level can prove this one. */
	struct transactions_finding stronger = {0};
	struct study attempt = *study;

	attempt.finding = &stronger;
	if (check_strong_level(&attempt, reads, snapshot_levels[isolation_levels[level].order]) ==
	    LEGAL) {
		study->finding->engine = stronger.engine;
		legality = LEGAL;
	}
	transactions_finding_free(&stronger);
	return legality;
}

enum legality isolation_judge_subset(const struct study *whole, const struct transactions *subset,
				     enum isolation_level level)
{
	struct transactions_finding reads = {0}, finding = {0};
	struct study study = {.transactions = subset,
			      .finding = &reads,
			      .budget = whole->budget,
			      .memory = whole->memory};
	enum legality legality = UNDECIDED;

	if (level == ISOLATION_STRICT_SERIALIZABLE || level == ISOLATION_SERIALIZABLE)
		return judge_level(whole, subset, level == ISOLATION_STRICT_SERIALIZABLE);
	if (study_reads(&study)) {
		study.finding = &finding;
		legality = check_level(&study, &reads, level);
	}
	versions_free(&study);
	transactions_finding_free(&reads);
	transactions_finding_free(&finding);
	return legality;
}

/* ---- Verdicts -------------------------------------------------------------------------------- */

static void record(struct transactions_finding *finding, enum isolation_level level,
		   enum legality legality)
{
	for (enum isolation_level other = 0; other < ISOLATION_LEVELS; other++) {
		if (!(legality == LEGAL && isolation_implies(level, other)) &&
		    !(legality == ILLEGAL && isolation_implies(other, level)))
			continue;
		assert(finding->levels[other] == UNDECIDED || finding->levels[other] == legality);
		finding->levels[other] = legality;
	}
}

/* Names a violation that the search found, and words each anomaly for the level. */
static void explain(struct study *study, enum isolation_level level)
{
	const struct isolation_kind *kind = &isolation_levels[level];
	struct transactions_finding *finding = study->finding;

	if (!finding->found_count && kind->order == ORDER_SESSION && study->unique)
		sessions_study(study);
	if (!finding->found_count)
		core_study(study, level);
	for (unsigned i = 0; i < finding->found_count; i++) {
		struct anomaly_found *found = &finding->found[i];

		if (found->realtime || found->kind == ANOMALY_NO_ORDER ||
		    !isolation_implies(level, anomalies[found->kind].level))
			found->refutes = kind->noun;
		found->in_session = found->realtime && kind->order == ORDER_SESSION;
		if (found->kind == ANOMALY_NO_ORDER && kind->base == ISOLATION_SNAPSHOT)
			found->what = "no order of snapshots and commits explains the reads";
	}
}

static void check_requested(struct study *study, const struct transactions_finding *reads,
			    enum isolation_level level)
{
	struct transactions_finding *finding = study->finding, own = {0};
	struct study part = *study;

	part.finding = &own;
	enum legality legality = check_level(&part, reads, level);

	if (legality == ILLEGAL)
		explain(&part, level);
	for (unsigned i = 0; i < own.found_count; i++)
		study_copy_anomaly(study, &own, &own.found[i]);
	if (legality == UNDECIDED)
		finding->limit = own.limit ? own.limit : check_limit_work;
	if (!finding->engine || legality == ILLEGAL)
		finding->engine = own.engine;
	if (own.dependencies > finding->dependencies)
		finding->dependencies = own.dependencies;
	record(finding, level, legality);
	transactions_finding_free(&own);
}

/* Returns the steps that are withheld from the budget. */
static uint64_t limit_weaker_check(struct study *study)
{
	return check_budget_limit(study->budget,
				  STEPS_WEAKER +
					  STEPS_WEAKER_EACH * (uint64_t)study->transactions->count);
}

static void check_weaker(struct study *study, const struct transactions_finding *reads,
			 enum isolation_level level)
{
	struct transactions_finding own = {0};
	struct study part = *study;
	uint64_t withheld = limit_weaker_check(study);

	part.finding = &own;
	record(study->finding, level, check_level(&part, reads, level));
	check_budget_restore(study->budget, withheld);
	transactions_finding_free(&own);
}

/* A cycle of inferred dependencies refutes only the level that they were inferred from. */
static void correct_refutations(struct transactions_finding *finding)
{
	for (unsigned i = 0; i < finding->found_count; i++) {
		struct anomaly_found *found = &finding->found[i];
		enum isolation_level weakest = anomalies[found->kind].level;

		if (found->refutes != anomalies[found->kind].refutes ||
		    finding->levels[weakest] == ILLEGAL)
			continue;
		while (weakest > 0 && (finding->levels[weakest] != ILLEGAL ||
				       isolation_levels[weakest].order != ORDER_NONE))
			weakest--;
		found->refutes = isolation_levels[isolation_levels[weakest].base].noun;
	}
}

void isolation_study(struct study *study, const struct transactions_finding *reads, uint32_t levels)
{
	/* Read atomic comes first, because it usually holds, and then implies the next two. */
	static const enum isolation_level ladder[] = {
		ISOLATION_READ_ATOMIC, ISOLATION_READ_COMMITTED, ISOLATION_READ_UNCOMMITTED,
		ISOLATION_SNAPSHOT, ISOLATION_SERIALIZABLE};
	bool searched = levels & LEVELS_SERIAL && !study->strict_only;
	struct transactions_finding *finding = study->finding;
	enum isolation_level violated = ISOLATION_LEVELS; /* The strongest such request. */

	record(finding, ISOLATION_STRICT_SERIALIZABLE, finding->strict);
	record(finding, ISOLATION_SERIALIZABLE, finding->serializable);
	finding->requested = LEGAL;
	for (enum isolation_level level = 0; level < ISOLATION_LEVELS; level++) {
		if (!(levels & ISOLATION_BIT(level)))
			continue;
		if (finding->levels[level] == UNDECIDED && !(ISOLATION_BIT(level) & LEVELS_SERIAL))
			check_requested(study, reads, level);
		if (finding->levels[level] != LEGAL && finding->requested != ILLEGAL)
			finding->requested = finding->levels[level];
		if (finding->levels[level] == ILLEGAL && level < violated)
			violated = level;
	}
	if (violated == ISOLATION_LEVELS || study->skips_weaker)
		return;
	for (size_t i = 0; i < sizeof(ladder) / sizeof(ladder[0]); i++)
		if (finding->levels[ladder[i]] == UNDECIDED &&
		    isolation_implies(violated, ladder[i]) &&
		    !(searched && ladder[i] == ISOLATION_SERIALIZABLE))
			check_weaker(study, reads, ladder[i]);
	correct_refutations(finding);
	if (violated == ISOLATION_STRICT_SERIALIZABLE &&
	    finding->levels[ISOLATION_SERIALIZABLE] == LEGAL) {
		const uint64_t withheld = limit_weaker_check(study);

		staleness_find_single_read(study);
		check_budget_restore(study->budget, withheld);
	}
}

uint32_t isolation_holding(const struct transactions_finding *finding)
{
	uint32_t levels = 0;

	for (unsigned i = 0; i < ISOLATION_LEVELS; i++)
		if (finding->levels[i] == LEGAL && isolation_levels[i].order == ORDER_NONE &&
		    i != ISOLATION_MONOTONIC_VIEW)
			levels |= ISOLATION_BIT(i);
	return levels;
}

const char *isolation_strongest(const struct transactions_finding *finding)
{
	uint32_t levels = isolation_holding(finding);

	return levels ? isolation_names[__builtin_ctz(levels)] : NULL;
}

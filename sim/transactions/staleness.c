/*
 * The search for a serial order in which only the reads are stale.
 *
 * Without real time, the search for an order of registers' transactions has no guidance. A store
 * with replicas usually commits in real time and serves reads from a recent state. Moving the
 * invocations of those reads back gives a history that is strictly serializable, which is far
 * cheaper to check. Its order is a serial order of the original. A failure proves nothing.
 */
#include "sim/transactions/isolation.h"

#include <assert.h>
#include <stdlib.h>

static int by_invocation(const void *a, const void *b)
{
	const struct transaction *x = a, *y = b;

	if (x->invoked != y->invoked)
		return x->invoked < y->invoked ? -1 : 1;
	return (x->source > y->source) - (x->source < y->source);
}

bool staleness_explains(const struct study *study, const struct transactions *history,
			const bool *may_lag, uint32_t lag, struct serial_order *order)
{
	struct transactions relaxed = *history;
	struct transaction *list = study_room(history->count, sizeof(*list));

	for (uint32_t i = 0; i < history->count; i++) {
		list[i] = history->list[i];
		list[i].source = i;
		if (may_lag[i])
			list[i].invoked = i < lag ? 0 : history->list[i - lag].invoked;
	}
	qsort(list, history->count, sizeof(*list), by_invocation);
	relaxed.list = list;
	bool holds = judge_level_with_order(study, &relaxed, true, order) == LEGAL;

	for (uint32_t i = 0; holds && order && i < order->count; i++)
		order->entries[i] = list[order->entries[i]].source;
	free(list);
	return holds;
}

bool staleness_search(const struct study *study, const struct transactions *history,
		      const bool *may_lag, struct serial_order *order)
{
	/* The reads of a replica that has stopped can be as old as the history. */
	const uint32_t lags[] = {STALENESS_SHORT, STALENESS_LONG, history->count};
	const size_t tries = history->count > STALENESS_LONG ? 3 : 2;
	bool holds = false;

	for (size_t i = 0; !holds && i < tries; i++) {
		uint64_t withheld = check_budget_limit(study->budget, study->budget->steps / 4);

		holds = staleness_explains(study, history, may_lag, lags[i], order);
		check_budget_restore(study->budget, withheld);
	}
	return holds;
}

bool staleness_find_order(struct study *study)
{
	const struct transactions *all = study->transactions;
	struct serial_order order = {.entries = study->finding->order};
	bool *may_lag = study_room(all->count, sizeof(*may_lag));

	for (uint32_t i = 0; i < all->count; i++)
		may_lag[i] = all->list[i].condition_failed ||
			     transaction_only_reads(all, &all->list[i]);
	bool holds = staleness_search(study, all, may_lag, &order);

	free(may_lag);
	assert(order.count <= all->count);
	if (holds)
		study->finding->order_count = order.count;
	return holds;
}

/* ---- A single stale read --------------------------------------------------------------------- */

/* Returns the version of the read's key after a transaction. `version` is the one before it. */
static uint64_t version_after(const struct transactions *all, const struct transaction *writer,
			      const struct micro *read, uint64_t version)
{
	for (uint32_t i = writer->first; i < writer->first + writer->count; i++) {
		const struct micro *micro = &all->micros[i];

		if (micro->key == read->key && micro->kind != MICRO_READ)
			version = micro->value + (micro->kind == MICRO_ADD ? version : 0);
	}
	return version;
}

/* Returns whether real time allows a write of the value that was read between `writer` and the
 * reader. The read may then be current, and another one is stale. */
static bool may_be_restored(const struct transactions *all, const struct transaction *writer,
			    const struct transaction *reader, const struct micro *read)
{
	for (const struct transaction *at = all->list; at < all->list + all->count; at++) {
		if (at == writer || at->aborted || at->returned < writer->invoked ||
		    at->invoked > reader->returned)
			continue;
		if (version_after(all, at, read, ~read->value) == read->value)
			return true;
	}
	return false;
}

/* Looks for a write that follows the reader in the order, although it had completed before the
 * reader began. Stores the two steps of that cycle. */
static bool find_missed_write(const struct transactions *all, const struct serial_order *order,
			      uint32_t reader, struct step steps[2])
{
	const struct transaction *own = &all->list[reader];
	uint32_t place = 0;

	while (place < order->count && order->entries[place] != reader)
		place++;
	for (const struct micro *read = &all->micros[own->first];
	     read < &all->micros[own->first + own->count]; read++) {
		const uint64_t seen = !of_lists(all) ? read->value
				      : read->count  ? all->values[read->first + read->count - 1]
						     : 0;
		uint64_t version = seen;

		for (uint32_t i = place + 1; i < order->count; i++) {
			const struct transaction *writer = &all->list[order->entries[i]];
			const uint64_t before = version;

			version = version_after(all, writer, read, before);
			if (version == before || version == seen ||
			    writer->returned >= own->invoked ||
			    (!of_lists(all) && may_be_restored(all, writer, own, read)))
				continue;
			steps[0] = (struct step){order->entries[i], DEPENDS_REALTIME,
						 .by_time = true};
			steps[1] = (struct step){reader, DEPENDS_RW, .key = read->key,
						 .value = seen, .next = version};
			return true;
		}
	}
	return false;
}

/* Returns whether the history is strictly serializable if only this transaction may lag. */
static bool is_only_stale_read(const struct study *study, uint32_t reader, struct step steps[2])
{
	const struct transactions *all = study->transactions;
	struct serial_order order = {.entries = study_room(all->count, sizeof(uint32_t))};
	bool *may_lag = study_room(all->count, sizeof(*may_lag));
	struct transactions_finding aside = {};
	struct study attempt = *study;

	attempt.finding = &aside;
	for (uint32_t i = 0; i < all->count; i++)
		may_lag[i] = i == reader;
	const bool is_only = staleness_explains(&attempt, all, may_lag, all->count, &order) &&
			     find_missed_write(all, &order, reader, steps);

	free(may_lag);
	free(order.entries);
	return is_only;
}

void staleness_find_single_read(struct study *study)
{
	enum { READERS_TRIED = 3 };
	const struct transactions *all = study->transactions;
	struct transactions_finding *finding = study->finding;
	uint32_t tried[READERS_TRIED], count = 0;
	struct step steps[2];

	for (uint32_t i = 0; i < finding->step_count && count < READERS_TRIED; i++) {
		const struct step *step = &finding->steps[i];
		const uint32_t reader = step->by_read ? step->reader : step->transaction;
		uint32_t same = 0;

		for (tried[count] = reader; tried[same] != reader;)
			same++;
		if (same < count || reader >= all->count || all->list[reader].aborted ||
		    !transaction_only_reads(all, &all->list[reader]))
			continue;
		count++;
		if (!is_only_stale_read(study, reader, steps))
			continue;
		struct transactions_finding alone = {.steps = finding->steps,
						     .step_count = finding->step_count};

		study_found(&(struct study){.finding = &alone}, ANOMALY_G_SINGLE, true, steps, 2);
		finding->steps = alone.steps;
		finding->step_count = alone.step_count;
		finding->stale_read = alone.found[0];
		finding->stale_read.what = STALE_READ_TEXT;
		return;
	}
}

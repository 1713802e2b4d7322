/* See txn_promise.h. */
#include "sim/world/disk/txn_promise.h"

#include "sim/world/disk/internal.h"
#include "sim/world/trace/trace.h"

const struct held *txn_promise_next(const struct world *world, const struct process *process,
				    uint64_t txn, const struct held *previous)
{
	for (const struct held *held = previous;
	     (held = held_next_about(world, process, txn, held));)
		if (txn_promise_is(held->what) && !held->is_bound)
			return held;
	return NULL;
}

/* Returns the latest write that the handler's messages and responses wait for. Returns AFTER_ALL if
 * there are none, or if the handler has forced a write. Refusals and redirects take no ticket, so
 * they do not count. */
static ticket_t announced_after(struct outside *outside, const struct disk *disk)
{
	const ticket_t own_write = first_write(outside);
	ticket_t latest = 0;
	bool announced = false;

	if (own_write && own_write <= disk->forced)
		return AFTER_ALL;
	for (uint32_t i = 0; i < outside->effect_count; i++) {
		const struct effect *effect = &outside->effects[i];

		if (effect->kind != EFFECT_MESSAGE ||
		    (effect->what != MESSAGE_PROTOCOL && effect->what != MESSAGE_ANSWER))
			continue;
		announced = true;
		if (effect->a > latest)
			latest = effect->a;
	}
	return announced ? latest : AFTER_ALL;
}

ticket_t txn_promise_ticket(const struct world *world, const struct process *process,
			    const struct effect *saw)
{
	assert(txn_promise_is(saw->what));
	const bool read_only = saw->what == SAW_TXN_VOTED && saw->b == ONLY_HAS_READ;
	ticket_t ticket = read_only ? 0 : announced_after(world->outside, &process->disk);

	if (ticket >= process->disk.forced)
		return process->disk.forced;
	for (const struct held *earlier = txn_promise_next(world, process, saw->a, NULL); earlier;
	     earlier = txn_promise_next(world, process, saw->a, earlier))
		if (earlier->after > ticket)
			ticket = earlier->after;
	return ticket;
}

void txn_promise_note_abort(struct world *world, const struct process *process,
			    const struct effect *saw)
{
	static_assert(WROTE_UNSYNCED_ABORT == TRACE_SNAPSHOT_COMMIT + 1, "it follows the writes");
	struct outside *outside = world->outside;

	if (!world->reports_activity || saw->what != SAW_TXN_DECIDED || saw->b)
		return;
	for (uint32_t i = 0; i < outside->effect_count; i++) {
		const struct effect *effect = &outside->effects[i];

		if (effect->kind == EFFECT_MESSAGE && effect->what == MESSAGE_PROTOCOL &&
		    effect->a < first_write(outside)) {
			report_activity(world, process->id, ACTIVITY_WROTE, WROTE_UNSYNCED_ABORT);
			return;
		}
	}
}

/*
 * Promises whose write has no sync yet, as in a group commit that a timer starts.
 *
 * Such a promise waits for its write like any other, whichever handler starts the sync. A crash
 * before that cancels it, because no other node can depend on it yet. A message that reveals it
 * earlier violates persist-before-send. A promise that may be announced without a sync binds then
 * instead, because its write need never become durable.
 */
#include <string.h>

#include "sim/world/disk/disclosure.h"
#include "sim/world/disk/internal.h"
#include "sim/world/disk/txn_promise.h"
#include "sim/world/guard/contract.h"

/* Otherwise the protocol relies on writes without a sync, or on no disk at all. */
static bool syncs_its_promises(const struct world *world, const struct process *process)
{
	const struct protocol *declared = world_declared(world, process->id);

	for (const char *const *name = declared->inapplicable_checkers; name && *name; name++)
		if (strcmp(*name, "persist-before-send") == 0)
			return false;
	return declared->survives.survives_restart && declared->survives.survives_lost_unsynced;
}

static bool declares_promises(const struct protocol *protocol)
{
	const struct message_type *type = protocol->messages;

	while (type && type->name && !type->promises)
		type++;
	return type && type->name;
}

/* A message that waits for a lazy write of this handler, by its ticket, does not count. */
static bool handler_sends(struct outside *outside)
{
	const ticket_t own_write = first_write(outside);

	for (const struct effect *at = outside->effects;
	     at < outside->effects + outside->effect_count; at++)
		if (at->kind == EFFECT_MESSAGE && (at->a == AFTER_ALL || at->a < own_write))
			return true;
	return false;
}

static bool handler_votes_on(const struct outside *outside, uint64_t txn)
{
	for (const struct effect *at = outside->effects;
	     at < outside->effects + outside->effect_count; at++)
		if (at->kind == EFFECT_OBSERVE && at->what == SAW_TXN_VOTED && at->a == txn)
			return true;
	return false;
}

/* A node may report a promise after its sync. The later writes of that handler are unrelated. */
static bool has_lazy_write(const struct world *world, const struct process *process,
			   const struct effect *saw)
{
	struct outside *outside = world->outside;

	return first_write(outside) > process->disk.forced &&
	       (!outside->follows_sync || outside->effects + outside->before_write < saw);
}

static bool is_committed(const struct world *world, uint64_t txn)
{
	const struct reported_txn *reported = disclosure_find_txn(world, txn);

	return reported && reported->is_committed;
}

static bool binds_without_sync(const struct world *world, const struct effect *saw)
{
	struct outside *outside = world->outside;

	switch (saw->what) {
	case SAW_TXN_VOTED:
		return saw->b == ONLY_HAS_READ || (saw->b == VOTES_NO && handler_sends(outside));
	case SAW_TXN_DECIDED:
		/* A node that has only learned the outcome can learn it again. */
		return handler_sends(outside) ||
		       (saw->b ? is_committed(world, saw->a) : !handler_votes_on(outside, saw->a));
	case SAW_TOKEN_USED: return handler_sends(outside);
	default: return false;
	}
}

/* Returns whether `saw` is the first decision of a transaction, as far as the reports show. */
static bool is_own_decision(const struct world *world, const struct process *process,
			    const struct effect *saw)
{
	const struct reported_txn *txn = disclosure_find_txn(world, saw->a);

	if (txn_promise_next(world, process, saw->a, NULL))
		return false;
	if (saw->b)
		return !is_committed(world, saw->a);
	return txn && txn->coordinator == process->id;
}

/* A message without `promises` escapes persist-before-send. If no checker counts the promise in a
 * quorum either, only binding it can expose a missing sync. */
static bool binds_if_disclosed(const struct world *world, const struct process *process,
			       const struct effect *saw)
{
	switch (saw->what) {
	case SAW_TERM_ENTERED: return !declares_promises(process->protocol);
	case SAW_VOTED: return !protocol_observes(process->protocol, SAW_LEADER_ELECTED);
	case SAW_PROMISED: return !protocol_observes(process->protocol, SAW_PROPOSED);
	case SAW_ACCEPTED: return !protocol_observes(process->protocol, SAW_CHOSEN);
	case SAW_TXN_DECIDED: return is_own_decision(world, process, saw);
	default: return false;
	}
}

/* A promise without a write of its own may repeat or extend an earlier one. Votes and decisions
 * keep their order within a transaction, and other promises within the node. */
static ticket_t ticket_of_earlier(const struct world *world, const struct process *process,
				  const struct effect *saw)
{
	ticket_t ticket = 0;

	if (!txn_promise_is(saw->what))
		return world->outside->follows_sync ? 0 : process->lazy_promises_until;
	for (const struct held *held = NULL;
	     (held = txn_promise_next(world, process, saw->a, held));)
		ticket = held->after > ticket ? held->after : ticket;
	return ticket;
}

struct lazy_promise lazy_promise_classify(struct world *world, struct process *process,
					  const struct effect *saw)
{
	assert(process->disk.ticket > process->disk.forced);
	struct lazy_promise lazy = {.after = process->disk.ticket,
				    .binds_if_disclosed = binds_if_disclosed(world, process, saw),
				    .may_be_durable = !has_lazy_write(world, process, saw)};
	/* The callback of a sync may also make a new decision, and report it before its write. */
	const bool may_be_lazy = !lazy.may_be_durable ||
				 (saw->what == SAW_TXN_DECIDED && lazy.binds_if_disclosed &&
				  first_write(world->outside) > process->disk.forced);

	if (!may_be_lazy || !syncs_its_promises(world, process) ||
	    (lazy.binds_if_disclosed ? saw->is_disclosed : binds_without_sync(world, saw)))
		return (struct lazy_promise){.after = ticket_of_earlier(world, process, saw)};
	if (!txn_promise_is(saw->what))
		process->lazy_promises_until = process->disk.ticket;
	/* A commit needs its write, so a later message about its transaction does not announce it.
	 */
	if (saw->what == SAW_TXN_DECIDED && saw->b && !lazy.may_be_durable)
		lazy.binds_if_disclosed = false;
	process->has_undisclosed |= lazy.binds_if_disclosed;
	return lazy;
}

void lazy_promise_note_bound(struct world *world, struct process *process, const struct effect *saw)
{
	if (saw->what == SAW_APPENDED || world->outside->stepped ||
	    !has_lazy_write(world, process, saw) ||
	    held_like(world, process, saw->what, saw->a, saw->b, saw->c) ||
	    promise_needs_no_write(world, process, saw->what, saw->a, saw->b, saw->c))
		return;
	held_add(world, process,
		 &(struct held){.after = process->disk.ticket,
				.first = first_write(world->outside),
				.what = saw->what,
				.a = saw->a,
				.b = saw->b,
				.c = saw->c,
				.is_bound = true});
}

/*
 * Promises whose write has no sync yet, as in a group commit that a timer starts.
 *
 * Such a promise waits for its write like any other, whichever handler starts the sync. A crash
 * before that cancels it, because no other node can depend on it yet. A message that reveals it
 * earlier violates persist-before-send. A promise that may be announced without a sync binds at
 * once instead, because its write need never become durable.
 */
#include <string.h>

#include "sim/world/disk/internal.h"
#include "sim/world/disk/txn_promise.h"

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

static bool binds_without_sync(const struct world *world, const struct process *process,
			       const struct effect *saw)
{
	struct outside *outside = world->outside;

	switch (saw->what) {
	case SAW_TERM_ENTERED:
		return !declares_promises(process->protocol) && handler_sends(outside);
	case SAW_TXN_VOTED:
		return saw->b == ONLY_HAS_READ || (saw->b == VOTES_NO && handler_sends(outside));
	case SAW_TXN_DECIDED:
		/* A node that has only learned the outcome can learn it again. */
		return handler_sends(outside) ||
		       (saw->b ? ref_map_get(&world->commits_reported, saw->a)
			       : !handler_votes_on(outside, saw->a));
	case SAW_TOKEN_USED: return handler_sends(outside);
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

ticket_t lazy_promise_ticket(struct world *world, struct process *process, const struct effect *saw)
{
	assert(process->disk.ticket > process->disk.forced);
	if (!has_lazy_write(world, process, saw) || binds_without_sync(world, process, saw) ||
	    !syncs_its_promises(world, process))
		return ticket_of_earlier(world, process, saw);
	if (!txn_promise_is(saw->what))
		process->lazy_promises_until = process->disk.ticket;
	/* Without types that declare promises, any message may reveal a term. */
	process->has_lazy_term |= saw->what == SAW_TERM_ENTERED &&
				  !declares_promises(process->protocol);
	return process->disk.ticket;
}

void lazy_promise_note_bound(struct world *world, struct process *process, const struct effect *saw)
{
	if (saw->what == SAW_APPENDED || world->outside->stepped ||
	    !has_lazy_write(world, process, saw) ||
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

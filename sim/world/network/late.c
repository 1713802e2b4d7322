/*
 * Late datagrams. While a `hold` fault is active, a link keeps messages instead of delivering them.
 * While a `replay` fault is active, it keeps copies. The link delivers them when the fault ends.
 */
#include "sim/world/network/internal.h"

static_assert(MESSAGE_SORTS <= 64, "a late list has one bit for each sort");

static always_inline bool should_keep(const struct world *world, const struct late_list *list,
				      const struct env_message *message, address_t address,
				      enum choice_kind kind)
{
	const unsigned sort = message_sort(message);

	address ^= choice_address(0, 0, 0, sort ^ message_choice_type(world, message, sort), 0);
	return list->sorts >> sort & 1 && list->count < LATE_MESSAGES_MAX &&
	       accident(world, address, kind, list->chance);
}

static void keep(struct world *world, struct late_list *list, struct env_message *message)
{
	ref_t ref = arena_ref(&world->arena, message);

	message->next = 0;
	if (list->count++)
		message_at(world, list->last)->next = ref;
	else
		list->first = ref;
	list->last = ref;
}

bool late_take(struct world *world, struct link *link, struct env_message *message,
	       address_t address)
{
	struct wire *wire = arena_at(&world->arena, link->wire);

	if (should_keep(world, &wire->replayed, message, address, CHOICE_REPLAY) &&
	    world_link_repeats(world, link) && network_may_duplicate(world, link, message))
		keep(world, &wire->replayed, network_duplicate(world, link, message));
	if (!should_keep(world, &wire->held, message, address, CHOICE_HOLD))
		return false;
	keep(world, &wire->held, message);
	world->counters.reordered++;
	return true;
}

static void release(struct world *world, const struct link *link, struct late_list *list,
		    enum choice_kind kind)
{
	for (; !list->chance && list->count; list->count--) {
		ref_t ref = list->first;
		struct env_message *message = message_at(world, ref);
		address_t address = link_address(kind, message->from, message->to, 0,
						 ++list->released);

		list->first = message->next;
		/* It no longer waits for the link, so a new bandwidth must not move its arrival. */
		if (message->at > world->now)
			message->at = world->now;
		world_push(world,
			   world->now + link->slower +
				   choose_duration(&world->choices, address | SECOND_DURATION,
						   &link_setup(world, link)->latency),
			   ref);
	}
}

void late_release(struct world *world, const struct link *link, struct wire *wire)
{
	release(world, link, &wire->held, CHOICE_HOLD);
	release(world, link, &wire->replayed, CHOICE_REPLAY);
}

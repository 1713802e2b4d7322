/*
 * What faults do to links that still carry messages: loss, delay, corruption, outages, drops of a
 * named message, and so on.
 *
 * A link is never changed by what one fault adds or takes away: whenever one begins or ends, all of
 * the link is set back to the setup, and bent anew by every fault that is active. Chances combine
 * as those of independent accidents, delays add, and of bandwidths and stretches the least counts.
 */
#include "sim/faults/internal.h"

bool on_links_from_to(struct world *world, const struct endpoint_set *from,
		      const struct endpoint_set *to, link_change *change)
{
	endpoint_t first = set_next(to, 0), last = first;
	bool any = false;

	/* Finding the end of a set scans all its words, so that is done only once. */
	for (endpoint_t b = first; b < ENDPOINTS; b = set_next(to, b + 1u))
		last = b;
	for (endpoint_t a = set_next(from, 0); a < ENDPOINTS; a = set_next(from, a + 1u))
		for (endpoint_t b = first; b < ENDPOINTS;
		     b = b == last ? ENDPOINTS : set_next(to, b + 1u))
			if (a != b && world_link(world, a, b)) {
				change(world, a, b);
				world_count_scan(world, 1);
				any = true;
			}
	return any;
}

bool on_links(struct world *world, const struct fault *fault, const struct endpoint_set *hit,
	      link_change *change)
{
	bool any = on_links_from_to(world, &hit[0], &hit[1], change);

	if (fault->both_ways)
		any |= on_links_from_to(world, &hit[1], &hit[0], change);
	return any;
}

static bool hits_link(const struct fault_entry *entry, endpoint_t from, endpoint_t to)
{
	const struct endpoint_set *hit = entry->hit;

	if (set_has(&hit[0], from) && set_has(&hit[1], to))
		return true;
	return entry->fault->both_ways && set_has(&hit[1], from) && set_has(&hit[0], to);
}

/* Each protocol has numbers of its own for what its members send; clients send what all know. */
static unsigned sort_sent_by(struct world *world, struct fault_entry *entry, endpoint_t from)
{
	static_assert(MESSAGE_SORTS < UINT8_MAX, "`typed_sorts` holds every sort");
	group_id group = from < CLIENT_FIRST ? world_process(world, (process_id)from)->group : 0;
	uint8_t *known = &entry->typed_sorts[group];

	if (!*known)
		*known = (uint8_t)(1 + message_sort_named(world->groups[group].protocol,
							  entry->fault->type));
	return *known - 1U;
}

static void drop_type(struct world *world, struct fault_entry *entry, endpoint_t from,
		      struct link *link)
{
	unsigned sort = sort_sent_by(world, entry, from);

	if (sort == MESSAGE_SORTS)
		return;
	probability_t *drops = world_wire_drops(world, world_wire(world, link));

	drops[sort] = either(drops[sort], (probability_t)entry->fault->amount);
}

/* Overlapping faults of one kind share the link's list, with their types and shares combined. */
static void keep_late(struct world *world, struct fault_entry *entry, endpoint_t from,
		      struct link *link)
{
	const struct fault *fault = entry->fault;
	unsigned sort = fault->type ? sort_sent_by(world, entry, from) : 0;

	if (sort == MESSAGE_SORTS)
		return;
	struct wire *wire = world_wire(world, link);
	struct late_list *list = fault->kind == FAULT_HOLD ? &wire->held : &wire->replayed;

	list->chance = either(list->chance, (probability_t)fault->amount);
	list->sorts |= fault->type ? (uint64_t)1 << sort : UINT64_MAX;
}

static void bend_wire(struct wire *wire, const struct fault *fault)
{
	probability_t share = (probability_t)fault->amount;
	uint64_t bandwidth = (uint64_t)fault->amount;

	if (fault->kind == FAULT_CORRUPT)
		wire->corrupt = either(wire->corrupt, share);
	else if (fault->kind == FAULT_CORRUPT_UNDETECTED)
		wire->alter = either(wire->alter, share);
	else if (fault->kind == FAULT_BANDWIDTH &&
		 (!wire->bandwidth || wire->bandwidth > bandwidth))
		wire->bandwidth = bandwidth;
	else if (fault->kind == FAULT_FLAKY && (!wire->stretch || wire->stretch > fault->amount))
		wire->stretch = fault->amount;
}

static void bend_by(struct world *world, struct fault_entry *entry, endpoint_t from,
		    struct link *link)
{
	const struct fault *fault = entry->fault;
	probability_t share = (probability_t)fault->amount;

	switch (fault->kind) {
	case FAULT_LOSS: link->loss = either(link->loss, share); break;
	case FAULT_DELAY: link->slower += fault->amount; break;
	case FAULT_DUPLICATE:
		if (from >= CLIENT_FIRST || world_link_repeats(world, link))
			link->duplicate = either(link->duplicate, share);
		break;
	case FAULT_REORDER: link->reorder = either(link->reorder, share); break;
	case FAULT_DROP: drop_type(world, entry, from, link); break;
	case FAULT_HOLD:
	case FAULT_REPLAY: keep_late(world, entry, from, link); break;
	default: bend_wire(world_wire(world, link), fault); break;
	}
}

static void bend_link(struct world *world, endpoint_t from, endpoint_t to)
{
	const struct faults *faults = world->faults;
	struct link *link = world_link(world, from, to);

	world_link_reset(world, link);
	for (struct fault_entry *entry = faults->on_links; entry; entry = entry->next_on_links) {
		world_count_scan(world, 1);
		if (hits_link(entry, from, to))
			bend_by(world, entry, from, link);
	}
}

/* Recomputes the links that the fault hits from all active faults. Returns whether it hits any. */
static bool update_links(struct world *world, const struct fault *fault,
			 const struct endpoint_set *hit)
{
	struct faults *faults = world->faults;
	struct fault_entry **end = &faults->on_links, *entry;

	for (unsigned at = 0; (entry = faults_next_active(world, &at));) {
		if (fault_kinds[entry->fault->kind].begin == begin_bend) {
			*end = entry;
			end = &entry->next_on_links;
		}
	}
	*end = NULL;
	return on_links(world, fault, hit, bend_link);
}

bool begin_bend(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	bool any = update_links(world, fault, hit);

	world_links_changed(world, false);
	return any;
}

void end_bend(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	update_links(world, fault, hit);
	world_links_changed(world, true);
}

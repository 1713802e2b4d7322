/*
 * Records the periods in which a node is held up: by a freeze, a stall, a pause or a sync. They do
 * not count towards the time that a server takes to exit.
 */
#include <assert.h>

#include "sim/base/array.h"
#include "sim/supervisor/node.h"

/* A shutdown needs few syncs. Without a limit, no time would pass for a node that always syncs. */
enum { SYNCS_TO_SHUT_DOWN = 16 };

struct delay {
	int64_t from, until; /* On the machine's clock. */
	uint64_t sync;       /* The ordinal of the sync that is the only cause, from 1, or 0. */
};

static void add(struct node_delays *delays, struct delay delay)
{
	struct delay *last = delays->count ? &delays->list[delays->count - 1] : NULL;

	if (delay.from >= delay.until)
		return;
	if (last && last->until == delay.from && last->sync == delay.sync) {
		last->until = delay.until;
		return;
	}
	delays->list = array_reserve(delays->list, delays->count, 1, sizeof(delay));
	delays->list[delays->count++] = delay;
}

/* The supervisor has no event for a `pause`, but its timer then expires late. */
void delays_advance(struct supervised_node *node, int64_t now)
{
	struct node_delays *delays = &node->delays;
	int64_t from = node->clock_origin + node->now, until = node->clock_origin + now;
	int64_t stopped_at = node->wake_at < until ? node->wake_at : until;

	if (!node->running)
		return;
	if (node->faults.freezes || node->faults.stalls || stopped_at < from)
		stopped_at = from;
	if (delays->syncs_done < delays->syncs_started)
		add(delays, (struct delay){from, stopped_at, delays->syncs_done + 1});
	add(delays, (struct delay){stopped_at, until, 0});
}

int64_t delays_subtract(const struct supervised_node *node, int64_t from, int64_t until)
{
	const struct node_delays *delays = &node->delays;
	int64_t rest = until - from;
	uint64_t first_sync = 0;

	assert(node->machine);
	for (size_t i = 0; i < delays->count; i++) {
		const struct delay *delay = &delays->list[i];
		int64_t overlap = (delay->until < until ? delay->until : until) -
				  (delay->from > from ? delay->from : from);

		if (overlap <= 0)
			continue;
		if (!first_sync)
			first_sync = delay->sync;
		if (delay->sync < first_sync + SYNCS_TO_SHUT_DOWN)
			rest -= overlap;
	}
	return rest;
}

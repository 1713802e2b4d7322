/*
 * The part of persist-before-send that concerns failed writes.
 *
 * A failed write withdraws the promises that waited for it. The node may make such a promise again
 * only with a new write. If it reports the promise while no write is pending, and the checkers have
 * never seen that promise become durable, then the promise is on no disk.
 *
 * That does not follow for a promise whose write was once pending at a crash. The write may have
 * reached the disk unobserved, so a later failure does not withdraw the promise.
 */
#include "sim/check/ledger.h"
#include "sim/consistency/consistency.h"

static uint64_t promise_key(enum observation what, uint64_t a, uint64_t b)
{
	return mixed(mixed(mixed(what) + a) + b);
}

void judged_withdrawn(struct world *world, process_id id, enum observation what, uint64_t a,
		      uint64_t b)
{
	struct judged *judged = judged_of(world, id);
	enum status status = world->processes[id].status;
	uint64_t key = promise_key(what, a, b);

	if (status == DOWN || status == SILENT)
		ref_map_put(&world->arena, &judged->interrupted, key, 1);
	else if (!ref_map_get(&judged->interrupted, key))
		ref_map_put(&world->arena, &judged->withdrawn, key, 1);
}

void judged_unwritten(struct world *world, process_id id, enum observation what, uint64_t a,
		      uint64_t b)
{
	struct judged *judged = judged_of(world, id);

	judged->repeats_withdrawn = judged->withdrawn.count &&
				    ref_map_get(&judged->withdrawn, promise_key(what, a, b));
}

bool failed_writes_cancelled(const struct judged *judged, enum observation what, uint64_t a,
			     uint64_t b)
{
	uint64_t key = promise_key(what, a, b);

	return ref_map_get(&judged->interrupted, key) || ref_map_get(&judged->withdrawn, key);
}

void failed_writes_report(struct world *world, process_id id)
{
	check_report(world, RULE_SENT_AFTER_FAILED_WRITE, id,
		     "a vote or promise must be durable before it is sent");
}

/* Compares the service that clients got with the service that the nodes' states allowed. */
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/run/series.h"
#include "sim/world/world.h"

/* The number of words of a client set that the run's calls can use. */
static size_t client_words(const struct measured *measured)
{
	unsigned highest = 0;

	for (size_t i = 0; i < measured->count; i++)
		if (measured->calls[i].client > highest)
			highest = measured->calls[i].client;
	return highest / 64 + 1;
}

static bool share_a_client(const uint64_t *a, const uint64_t *b, size_t words)
{
	uint64_t shared = 0;

	for (size_t i = 0; i < words; i++)
		shared |= a[i] & b[i];
	return shared != 0;
}

/* The service before the first fault, or in a whole run without faults. */
struct normal_service {
	nanoseconds from;    /* Its first success, which ends the start-up; 0 if it has none. */
	nanoseconds until;   /* The beginning of the first fault; 0 if it has no success. */
	nanoseconds latency; /* The longest time to a response. */
};

static bool is_normal(const struct normal_service *normal, const struct timed_call *call,
		      nanoseconds deadline)
{
	return call->ended <= normal->until &&
	       (call->success ||
		(call->outcome == HISTORY_FAIL && call->ended - call->invoked < deadline));
}

static struct normal_service normal_service_of(const struct measured *measured,
					       nanoseconds deadline)
{
	struct normal_service normal = {.from = INT64_MAX,
					.until = measured->faulty_count ? measured->faulty[0].from
									: INT64_MAX};
	const struct timed_call *end = measured->calls + measured->count;

	for (const struct timed_call *call = measured->calls; call < end; call++)
		if (call->success && call->ended < normal.from)
			normal.from = call->ended;
	if (normal.from >= normal.until)
		return (struct normal_service){0};
	for (const struct timed_call *call = measured->calls; call < end; call++)
		if (call->invoked >= normal.from && is_normal(&normal, call, deadline) &&
		    call->ended - call->invoked > normal.latency)
			normal.latency = call->ended - call->invoked;
	return normal;
}

/* Returns the length of the steps in which service is examined. Unlike the width of a bucket, it
 * does not depend on the time around the measured interval, unless the warm-up is extremely long. */
static nanoseconds step_length(const struct measured *measured)
{
	enum { WARMUP_RATIO_MAX = 100 };

	return series_bucket_width(
		greater(measured->until - measured->from, measured->from / WARMUP_RATIO_MAX));
}

/* Returns the clients that had an overdue operation in each step. The set is empty if a success
 * arrived in the step, or was invoked in it and took at most one step. */
static uint64_t *unserved_clients(const struct measured *measured, const struct metrics *metrics,
				  size_t words)
{
	const nanoseconds step = step_length(measured);
	unsigned count = (unsigned)(measured->until / step) + 1;
	uint64_t *unserved = memory_checked(calloc(count, words * sizeof(*unserved)));
	bool *lit = memory_checked(calloc(count, sizeof(*lit)));
	struct normal_service normal = normal_service_of(measured, metrics->deadline);

	for (size_t i = 0; i < measured->count; i++) {
		const struct timed_call *call = &measured->calls[i];
		nanoseconds first = call->invoked / step;
		nanoseconds last = call->ended / step;
		nanoseconds due = call->invoked + (call->success ? normal.latency : 0);
		bool overdue = due <= call->ended && !is_normal(&normal, call, metrics->deadline);

		for (nanoseconds b = due / step; overdue && b <= last && b < count; b++)
			unserved[(size_t)b * words + call->client / 64] |= (uint64_t)1
									   << call->client % 64;
		if (call->success && first < count && call->ended - call->invoked <= step)
			lit[first] = true;
		if (call->success && last < count)
			lit[last] = true;
	}
	for (unsigned b = 0; b < count; b++)
		if (lit[b])
			memset(&unserved[b * words], 0, words * sizeof(*unserved));
	free(lit);
	return unserved;
}

struct sweep {
	group_id led;
	const struct group *asked; /* The clients' group, which may depend on `led`. */
	/* Sets of processes: those that run, those that are cut off, and the leaders of `led`. */
	uint64_t up, cut, leads;
	uint64_t unlinked[PROCESSES_MAX]; /* See struct series_record. */
	/* The clients that have links to and from each process. NULL before its first record. */
	const struct client_set *reach[PROCESSES_MAX];
	const uint64_t *unserved; /* A set of `words` words for each step. */
	size_t words;
};

/* The members of a layered group, and those that only ask other groups, work independently. */
static bool needs_quorum(struct world *world, group_id id)
{
	const struct group *group = &world->groups[id];

	return group->protocol->tolerates || leader_role(group->protocol) >= 0 ||
	       (group->base == id && !group->asks);
}

/* Returns true if `able` has all that process `id` depends on: its group's quorum, the process that
 * it is layered on, and a reachable server of each asked group and of each other shard. */
static bool has_dependencies(struct world *world, const struct sweep *sweep, process_id id,
			     uint64_t able)
{
	const struct process *process = world_process(world, id);
	const struct group *group = &world->groups[process->group];
	/* A neighbour can vote even if it reaches no quorum itself, as in a star. */
	uint64_t voters = able | (sweep->up & sweep->cut & ~sweep->unlinked[id]);

	if (needs_quorum(world, process->group) &&
	    (sweep->cut >> id & 1 || !series_suffices(world, process->group, voters)))
		return false;
	if (!(process->machine & world_members(world, group->base) & able))
		return false;
	for (unsigned other = 0; other < world->group_count; other++) {
		bool is_shard = group->protocol->shards &&
				world->groups[other].protocol == group->protocol;

		if ((is_shard || group->asks >> other & 1) &&
		    !(world->groups[other].servers & able & ~sweep->unlinked[id]))
			return false;
	}
	return true;
}

/* Returns the clients that reach a server whose dependencies are all met. */
static struct client_set servable(const struct measured *measured, const struct sweep *sweep)
{
	struct client_set all = {{0}};
	uint64_t able = sweep->up, before;

	do {
		before = able;
		for (uint64_t left = before; left; left &= left - 1)
			if (!has_dependencies(measured->world, sweep, (process_id)lowest_bit(left),
					      able))
				able &= ~(left & -left);
	} while (able != before);
	for (uint64_t left = able & sweep->asked->servers; left; left &= left - 1)
		for (size_t i = 0; i < sweep->words; i++)
			all.set[i] |= sweep->reach[lowest_bit(left)]->set[i];
	return all;
}

static void add_avoidable(struct metrics *metrics, nanoseconds from, nanoseconds to)
{
	const nanoseconds width = metrics->width;

	for (nanoseconds b = from / width; b * width < to; b++) {
		const nanoseconds shared = overlap(from, to, b * width, (b + 1) * width);

		assert(b < metrics->bucket_count);
		metrics->buckets[b].avoidable += shared;
		metrics->avoidable += shared;
	}
}

/* Nothing changed from `from` to `to`; what follows the end of arrivals does not count. */
static void sweep_over(const struct measured *measured, const struct sweep *sweep, nanoseconds from,
		       nanoseconds to, struct metrics *metrics)
{
	const nanoseconds step = step_length(measured);
	struct client_set clients = {{0}};
	bool known = false; /* Most intervals have no unserved client, and need no `clients`. */

	to = to < measured->until ? to : measured->until;
	if (!sweep->leads && metrics->leaderless >= 0)
		metrics->leaderless += overlap(from, to, measured->from, measured->until);
	for (nanoseconds b = from / step;
	     b * step < to; b++) {
		nanoseconds start = b * step;
		const uint64_t *unserved = &sweep->unserved[(size_t)b * sweep->words];

		if (!known && share_a_client(unserved, unserved, sweep->words)) {
			clients = servable(measured, sweep);
			known = true;
		}
		if (share_a_client(clients.set, unserved, sweep->words))
			add_avoidable(metrics, greater(from, start), lesser(to, start + step));
	}
}

static void take_record(struct world *world, struct sweep *sweep,
			const struct series_record *record, int leader)
{
	uint64_t bit = (uint64_t)1 << record->process;
	bool whole = record->status == UP && !record->cut;

	sweep->reach[record->process] = series_clients(world, record);
	sweep->unlinked[record->process] = record->unlinked;
	sweep->up = record->status == UP ? sweep->up | bit : sweep->up & ~bit;
	sweep->cut = record->cut ? sweep->cut | bit : sweep->cut & ~bit;
	if (!(world_members(world, sweep->led) & bit))
		return;
	sweep->leads = whole && record->role == leader ? sweep->leads | bit : sweep->leads & ~bit;
}

/* Processes that each reach a quorum make one together, but for exotic cuts. */
void sweep_series(const struct measured *measured, struct metrics *metrics)
{
	struct world *world = measured->world;
	group_id asked = measured->scenario->workload.group;
	struct sweep sweep = {.led = world_led_group(world, asked), .asked = &world->groups[asked]};
	size_t count = records_size(world, RECORDS_SERIES) / sizeof(struct series_record);
	int leader = leader_role(world->groups[sweep.led].protocol);
	nanoseconds since = 0;

	metrics->avoidable = count ? 0 : -1;
	metrics->leaderless = count && leader >= 0 && measured->from < measured->until ? 0 : -1;
	if (!count)
		return;
	sweep.words = client_words(measured);
	uint64_t *unserved = unserved_clients(measured, metrics, sweep.words);

	sweep.unserved = unserved;
	for (size_t i = 0; i < count; i++) {
		const struct series_record *record = records_at(world, RECORDS_SERIES,
								i * sizeof(*record));

		if (record->time > since)
			sweep_over(measured, &sweep, since, record->time, metrics);
		since = record->time;
		take_record(world, &sweep, record, leader);
	}
	sweep_over(measured, &sweep, since, measured->until, metrics);
	free(unserved);
}

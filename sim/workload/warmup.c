/*
 * See warmup.h. The extra operations must not leave a backlog, and the cluster's capacity is
 * unknown. As in TCP's slow start, only a prompt success therefore raises their concurrency.
 * Near saturation, even a short queue persists, so the warm-up ends with a drain period.
 */
#include "sim/workload/warmup.h"

#include "sim/base/compare.h"
#include "sim/workload/internal.h"

enum {
	TURNS_ENOUGH = 3,     /* With this many expected operations, a client needs no extra one. */
	GROWTH = 3,           /* The most operations that one success starts. */
	DIRECT_REQUESTS = 3,  /* For a redirect, a session and the operation itself. */
	LATENCY_SAMPLES = 16, /* The usual latency is the mean of this many first operations. */
	ARRIVALS_MAX = 1 << 24 /* More arrivals are not counted. */
};

struct warmup {
	unsigned next, end; /* The ranks of the clients that may still need an operation. */
	unsigned open;      /* Extra operations without an outcome. */
	unsigned samples;   /* The number of latencies in `total`. */
	nanoseconds total, usual, lowest; /* Their sum, mean and minimum. */
	nanoseconds latest;               /* The latency of the last successful operation. */
	unsigned surplus; /* Extra operations minus skipped arrivals since the cluster was idle. */
	uint8_t write;    /* If writes need a session: one of them. */
	bool needs_session; /* The mix has such a write. */
	struct warmup_client {
		uint32_t extra_slot; /* 1 + the slot of its open extra operation, or 0. */
		bool done;           /* It is connected, or has had its extra operation. */
	} clients[];
};

/* Returns an estimate of the number of operations that the workload invokes before `time`. */
static int64_t expected_arrivals(struct world *world, nanoseconds time)
{
	const struct workload *w = workload(world);
	const struct workload_setup *setup = &w->setup;
	const nanoseconds span = time - setup->starts;
	int64_t count = 0;

	if (setup->arrival == ARRIVAL_CLOSED) {
		const nanoseconds cycle = distribution_typical(&setup->think) + 1 +
					  2 * world_round_trip(world, CLIENT_FIRST,
							       w->server_first);

		return lesser(span / cycle, ARRIVALS_MAX) * setup->clients;
	}
	if (!setup->rate_point_count)
		return lesser(span / setup->interval, ARRIVALS_MAX);
	for (int64_t step = ARRIVALS_MAX; step; step /= 2) {
		struct rate_cursor cursor;

		rate_cursor_begin(&cursor, setup->rate_points, setup->rate_point_count,
				  setup->starts);
		const nanoseconds at = rate_cursor_advance(&cursor, (uint64_t)(count + step) *
									    RATE_ONE_ARRIVAL);

		count += at >= 0 && at < time ? step : 0;
	}
	return count;
}

/* An open loop takes the clients by rank, so a light one never reaches the last ones. */
static unsigned clients_in_use(struct world *world, nanoseconds heal)
{
	enum {
		SPARE = 16
	}; /* With a further eighth, it covers the variance of Poisson arrivals. */
	const struct workload_setup *setup = &workload(world)->setup;
	int64_t count = expected_arrivals(world, heal) * 9 / 8 + SPARE;

	if (setup->arrival == ARRIVAL_CLOSED || setup->bursts)
		return setup->warmup_clients;
	if (setup->operations)
		count = lesser(count, (int64_t)setup->operations);
	return (unsigned)lesser(count, setup->warmup_clients);
}

void warmup_begin(struct world *world, nanoseconds heal)
{
	struct workload *w = workload(world);
	const struct workload_setup *setup = &w->setup;
	uint32_t writes = 0;
	uint8_t write = 0;

	assert(setup->warmup_clients <= setup->clients);
	if (!setup->warmup_clients || !w->weights)
		return;
	for (uint8_t i = 0; i < OPERATIONS_MAX && w->asked_again == ONCE_IN_SESSION; i++)
		if (setup->weight[i] && !w->app->operations[i].reads) {
			write = writes ? write : i;
			writes += setup->weight[i];
		}
	const int64_t arrivals = expected_arrivals(world, world->setup->warmup);

	if ((writes ? arrivals * writes / w->weights : arrivals) / setup->clients >= TURNS_ENOUGH)
		return;
	w->warmup = world_take(world,
			       sizeof(*w->warmup) + setup->clients * sizeof(struct warmup_client));
	w->warmup->end = clients_in_use(world, heal);
	w->warmup->write = write;
	w->warmup->needs_session = writes != 0;
	schedule(world, setup->starts, DUE_WARMUP, 1);
}

static bool remembers_leader(const struct workload *w)
{
	return !w->setup.random_server && !w->placements && !w->setup.bound_clients;
}

/* Returns whether a client gains a session, a connection or the leader's name. */
static bool is_useful(const struct world *world)
{
	const struct workload *w = workload(world);
	const struct system_traits *traits = &world->setup->traits;

	if (w->warmup->needs_session || traits->native_clients)
		return true;
	return remembers_leader(w) && (traits->reports_elections || w->counts.redirects);
}

/* The drain period is the end of the warm-up. It is long enough for the open operations to end. */
static nanoseconds time_until_drain(const struct world *world)
{
	const struct warmup *warmup = workload(world)->warmup;

	return world->setup->warmup - world->now - greater(warmup->usual, warmup->latest) * 3 / 2;
}

bool warmup_skips_arrival(struct world *world, unsigned client)
{
	struct workload *w = workload(world);

	if (!w->open)
		w->warmup->surplus = 0;
	if (!w->warmup->surplus || world->now >= world->setup->warmup ||
	    time_until_drain(world) > 0)
		return false;
	w->warmup->surplus--;
	w->clients[client].extras--;
	w->setup.operations -= w->setup.operations != 0;
	return true;
}

/* Returns the concurrency that connects the remaining clients in half of the remaining time. It is
 * 0 if another operation might end after the warm-up. */
static int64_t concurrency_limit(const struct world *world)
{
	const struct warmup *warmup = workload(world)->warmup;
	const nanoseconds usual = warmup->usual, left = time_until_drain(world);

	return left > 0 ? 1 + 2 * usual * (warmup->end - warmup->next + warmup->open) / left : 0;
}

bool warmup_due(struct world *world, unsigned most)
{
	struct workload *w = workload(world);
	struct warmup *warmup = w->warmup;
	const int64_t limit = lesser(concurrency_limit(world), warmup->open + most);
	const unsigned before = warmup->open;

	if (!is_useful(world))
		return false;
	for (; warmup->next < warmup->end && warmup->open < limit; warmup->next++) {
		const unsigned id = turns_client(w, warmup->next);

		if (warmup->clients[id].done || w->clients[id].open)
			continue;
		const uint32_t slot = workload_invoke_extra(
			world, id,
			warmup->needs_session
				? warmup->write
				: draw_operation(world, id, w->clients[id].begun + 1));

		if (slot == NOBODY)
			break;
		warmup->clients[id] = (struct warmup_client){.extra_slot = slot + 1, .done = true};
		warmup->open++;
		warmup->surplus++;
	}
	return warmup->open > before;
}

/* Returns whether a successful first operation shows that the cluster has spare capacity. */
static bool note_latency(struct warmup *warmup, const struct slot *slot, nanoseconds latency)
{
	if (slot->silences || slot->asked > DIRECT_REQUESTS)
		return false;
	if (warmup->samples < LATENCY_SAMPLES) {
		warmup->lowest = warmup->samples++ ? lesser(warmup->lowest, latency) : latency;
		warmup->total += latency;
		warmup->usual = warmup->total / warmup->samples;
	}
	return latency <= lesser(warmup->usual * 5 / 4, warmup->lowest * 2);
}

bool warmup_note_outcome(struct world *world, uint32_t index, bool ok)
{
	const struct workload *w = workload(world);
	const struct slot *slot = slot_at(world, index);
	struct warmup *warmup = w->warmup;
	struct warmup_client *client = &warmup->clients[slot->client];
	const bool is_extra = client->extra_slot == index + 1;
	const bool is_connected = ok && (!warmup->needs_session || !slot->reads);
	const bool is_first = is_connected && (is_extra || !client->done);

	if (is_extra) {
		assert(warmup->open > 0);
		client->extra_slot = 0;
		warmup->open--;
	}
	if (world->now >= world->setup->warmup || w->stopped)
		return is_extra;
	client->done |= is_connected;
	if (!client->done) /* It may have been busy at its turn. */
		warmup->next = (unsigned)lesser(warmup->next, turns_rank(w, slot->client));
	if (ok)
		warmup->latest = world->now - history_at(world, slot->record)->time;
	const bool grows = is_first && note_latency(warmup, slot, warmup->latest);
	/* At worst, N times the concurrency has N times the latency. */
	const int64_t growth = greater(1, time_until_drain(world) / (warmup->latest + 1));

	if (warmup->next < warmup->end && (grows || (ok && !warmup->open)))
		schedule(world, world->now, DUE_WARMUP,
			 grows ? (uint32_t)lesser(growth, GROWTH) : 1);
	return is_extra;
}

bool warmup_was_missed(const struct world *world, unsigned client, unsigned operation,
		       nanoseconds invoked, bool is_first)
{
	const struct workload *w = workload(world);

	if (is_first && w->clients[client].first_redirected && remembers_leader(w))
		return true;
	return invoked < w->clients[client].first_session &&
	       !history_operation(w->app, operation)->reads;
}

/*
 * Figures of a finished run, from its history, the states of its faults and the series of what its
 * processes were. What each means is said in metrics.h.
 *
 * The history is in order of time, so the calls of a bucket or a window stand side by side, and
 * every figure is one sweep.
 */
#include "sim/results/metrics/metrics.h"

#include <math.h>
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/results/metrics/storage_metrics.h"
#include "sim/run/series.h"
#include "sim/world/world.h"

enum { THRESHOLD_PERCENT = 95, RECOVERED_BUCKETS = 3 };
static const nanoseconds second = 1000000000;

struct interval {
	nanoseconds from, to;
};

/* What is measured: calls by invocation, from the end of the warm-up to the end of arrivals. */
struct measured {
	struct world *world;
	const struct scenario *scenario;
	const struct run_result *result;
	nanoseconds from, until;
	struct timed_call *calls;
	size_t count;
	size_t first, end;       /* of them: invoked after the warm-up, and up to the heal */
	struct interval *faulty; /* disjoint, in order */
	unsigned faulty_count;
};

static nanoseconds overlap(nanoseconds a, nanoseconds b, nanoseconds from, nanoseconds to)
{
	nanoseconds start = a > from ? a : from, end = b < to ? b : to;

	return end > start ? end - start : 0;
}

/* ---- Operations ------------------------------------------------------------------------------ */

struct timed_call *calls_of(struct world *world, nanoseconds timeout, nanoseconds ended,
			    size_t *count)
{
	size_t records = history_count(world);
	struct timed_call *calls = memory_checked(malloc((records + 1) * sizeof(*calls)));
	uint32_t *call_of = memory_checked(malloc((records + 1) * sizeof(*call_of)));
	const struct history_record *history = history_at(world, 0);

	*count = 0;
	for (size_t i = 0; i < records; i++) {
		const struct history_record *record = &history[i];

		if (record->final)
			continue;
		if (record->type == HISTORY_INVOKE) {
			call_of[i] = (uint32_t)*count;
			calls[(*count)++] = (struct timed_call){
				.invoked = record->time,
				.ended = ended,
				.outcome = HISTORY_INFO,
				.client = request_client(record->id),
				.operation = record->operation};
		} else if (record->type < HISTORY_FAULT_BEGINS &&
			   !history[record->invocation].final) {
			struct timed_call *call = &calls[call_of[record->invocation]];

			call->ended = record->time;
			call->outcome = record->type;
			call->success = record->type == HISTORY_OK &&
					record->time - call->invoked <= timeout;
		}
	}
	free(call_of);
	return calls;
}

static int by_time(const void *a, const void *b)
{
	nanoseconds x = *(const nanoseconds *)a, y = *(const nanoseconds *)b;

	return (x > y) - (x < y);
}

/* Sorts by the byte at `shift`, and keeps the order of values in which it is equal. */
static void sort_by_byte(const nanoseconds *from, nanoseconds *to, size_t count, unsigned shift)
{
	enum { DIGITS = 256 };
	size_t next[DIGITS] = {0}, before = 0;

	for (size_t i = 0; i < count; i++)
		next[(uint8_t)(from[i] >> shift)]++;
	for (unsigned digit = 0; digit < DIGITS; digit++) {
		size_t these = next[digit];

		next[digit] = before;
		before += these;
	}
	for (size_t i = 0; i < count; i++)
		to[next[(uint8_t)(from[i] >> shift)]++] = from[i];
}

/* Each latency is sorted for the run, its bucket, its region and its type, so a long list gets a
 * radix sort, with one pass for each byte up to the highest one in which values differ. */
void latencies_sort(nanoseconds *latency, size_t count)
{
	enum { RADIX_SORTED_MIN = 48 };
	uint64_t differing = 0;

	if (count < RADIX_SORTED_MIN) {
		qsort(latency, count, sizeof(*latency), by_time);
		return;
	}
	nanoseconds *copy = memory_checked(malloc(count * sizeof(*copy))), *sorted = latency;

	for (size_t i = 0; i < count; i++)
		differing |= (uint64_t)(latency[i] ^ latency[0]);
	assert(latency[0] >= 0 && differing <= INT64_MAX);
	for (unsigned shift = 0; differing; shift += 8, differing >>= 8) {
		nanoseconds *other = sorted == latency ? copy : latency;

		sort_by_byte(sorted, other, count, shift);
		sorted = other;
	}
	if (sorted != latency)
		memcpy(latency, sorted, count * sizeof(*latency));
	free(copy);
}

size_t latencies(const struct timed_call *calls, size_t from, size_t to, nanoseconds *latency)
{
	size_t successes = 0;

	for (size_t i = from; i < to; i++)
		if (calls[i].success)
			latency[successes++] = calls[i].ended - calls[i].invoked;
	latencies_sort(latency, successes);
	return successes;
}

nanoseconds percentile(const nanoseconds *sorted, size_t ok, size_t count, nanoseconds deadline,
		       size_t percent)
{
	size_t rank = (count * percent + 99) / 100;

	return !count ? -1 : rank <= ok ? sorted[rank - 1] : deadline;
}

static size_t successes(const struct timed_call *calls, size_t count)
{
	size_t sum = 0;

	for (size_t i = 0; i < count; i++)
		sum += calls[i].success;
	return sum;
}

static double ratio(uint64_t part, uint64_t whole)
{
	return whole ? (double)part / (double)whole : NAN;
}

/* ---- Faults ---------------------------------------------------------------------------------- */

static bool fired(const struct fault_state *state)
{
	return state->state == FAULT_ACTIVE || state->state == FAULT_OVER;
}

static nanoseconds fault_end(const struct measured *measured, const struct fault_state *state)
{
	return state->state == FAULT_OVER ? state->ended : metrics_end(measured->result);
}

static int by_start(const void *a, const void *b)
{
	const struct interval *x = a, *y = b;

	return (x->from > y->from) - (x->from < y->from);
}

/* The time under a fault, as disjoint intervals. */
static void faulty_time(struct measured *measured)
{
	unsigned faults = faults_count(measured->world), count = 0, last = 0;
	struct interval *all = memory_checked(calloc(faults + 1, sizeof(*all)));

	for (unsigned i = 0; i < faults; i++) {
		const struct fault_state *state = faults_state(measured->world, i);

		if (fired(state))
			all[count++] = (struct interval){state->began, fault_end(measured, state)};
	}
	qsort(all, count, sizeof(*all), by_start);
	for (unsigned i = 1; i < count; i++) {
		if (all[i].from > all[last].to)
			all[++last] = all[i];
		else if (all[i].to > all[last].to)
			all[last].to = all[i].to;
	}
	measured->faulty = all;
	measured->faulty_count = count ? last + 1 : 0;
}

static nanoseconds faulty_within(const struct measured *measured, nanoseconds from, nanoseconds to)
{
	nanoseconds sum = 0;

	for (unsigned i = 0; i < measured->faulty_count; i++)
		sum += overlap(measured->faulty[i].from, measured->faulty[i].to, from, to);
	return sum;
}

static int locate_time(const void *key, const void *element)
{
	nanoseconds time = *(const nanoseconds *)key;
	const struct interval *interval = element;

	return (time >= interval->to) - (time < interval->from);
}

static bool under_fault(const struct measured *measured, nanoseconds time)
{
	return bsearch(&time, measured->faulty, measured->faulty_count, sizeof(*measured->faulty),
		       locate_time);
}

/* ---- Buckets --------------------------------------------------------------------------------- */

static void fill_buckets(const struct measured *measured, struct metrics *metrics)
{
	nanoseconds *latency = memory_checked(calloc(measured->end + 1, sizeof(*latency)));
	size_t call = 0;

	for (unsigned i = 0; i < metrics->bucket_count; i++) {
		struct bucket *bucket = &metrics->buckets[i];
		bool last = i + 1 == metrics->bucket_count;
		nanoseconds end = (i + 1) * metrics->width;
		size_t first = call;

		while (call < measured->end && (last || measured->calls[call].invoked < end))
			call++;
		size_t ok = latencies(measured->calls, first, call, latency);
		size_t count = call - first;

		bucket->invoked = (uint32_t)count;
		bucket->ok = (uint32_t)ok;
		bucket->p50 = percentile(latency, ok, count, metrics->deadline, 50);
		bucket->p99 = percentile(latency, ok, count, metrics->deadline, 99);
		bucket->faulty = faulty_within(measured, end - metrics->width, end);
	}
	free(latency);
}

static bool bucket_good(const struct bucket *bucket)
{
	return (uint64_t)bucket->ok * 100 >= (uint64_t)bucket->invoked * THRESHOLD_PERCENT;
}

static double good_slices(const struct measured *measured, const struct metrics *metrics)
{
	unsigned good = 0, all = 0;

	for (unsigned i = 0; i < metrics->bucket_count; i++) {
		const struct bucket *bucket = &metrics->buckets[i];

		if (i * metrics->width < measured->from || !bucket->invoked)
			continue;
		all++;
		good += bucket_good(bucket);
	}
	return ratio(good, all);
}

/* ---- Windows --------------------------------------------------------------------------------- */

/* A window of time, and which calls were invoked in it. It only moves on. */
struct window {
	const struct measured *measured;
	const size_t *ok; /* successes among the first so many calls */
	nanoseconds width;
	size_t first, end;
};

/* How many calls were invoked before `time`. */
static size_t invoked_before(const struct measured *measured, nanoseconds time)
{
	size_t low = 0, high = measured->count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (measured->calls[middle].invoked < time)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* The lower of `worst` and the ratio of the window from `start` on. */
static double slide(struct window *window, nanoseconds start, double worst)
{
	const struct measured *measured = window->measured;
	nanoseconds end = start + window->width;

	if (start < measured->from || end > measured->until)
		return worst;
	while (window->first < measured->count && measured->calls[window->first].invoked < start)
		window->first++;
	while (window->end < measured->count && measured->calls[window->end].invoked < end)
		window->end++;
	return fmin(worst, ratio(window->ok[window->end] - window->ok[window->first],
				 window->end - window->first));
}

/* Skips to the calls from `start` on, without visiting those in between. */
static void jump(struct window *window, nanoseconds start)
{
	size_t first = invoked_before(window->measured, start);

	window->first = first > window->first ? first : window->first;
	window->end = first > window->end ? first : window->end;
}

/*
 * The worst ratio over all windows of a width that lie within the measured time. A shorter measured
 * time is one window. As a window slides, its ratio changes only where a call enters or leaves it,
 * and it is 1 unless that call is within the width of an unsuccessful one.
 */
static double worst_window(const struct measured *measured, const size_t *ok, nanoseconds width)
{
	const struct timed_call *calls = measured->calls;
	size_t first = measured->first, end = measured->end, next = first;
	struct window entered = {measured, ok, width, first, first}, left = entered;

	if (measured->until - measured->from < width)
		return ratio(ok[end] - ok[first], end - first);
	double worst = slide(&entered, measured->from,
			     invoked_before(measured, measured->until) > first ? 1 : NAN);

	for (size_t failed = first; failed < end && ok[end] - ok[failed] < end - failed; failed++) {
		if (calls[failed].success)
			continue;
		nanoseconds at = calls[failed].invoked;

		if (next < end && calls[next].invoked < at - width) {
			next = invoked_before(measured, at - width);
			jump(&entered, at - 2 * width);
			jump(&left, at - width);
		}
		for (; next < end && calls[next].invoked <= at + width; next++) {
			worst = slide(&entered, calls[next].invoked - width + 1, worst);
			worst = slide(&left, calls[next].invoked + 1, worst);
		}
	}
	return worst;
}

static void windowed(const struct measured *measured, struct metrics *metrics)
{
	static const nanoseconds widths[] = {1, 2, 5, 10, 30};
	size_t *ok = memory_checked(calloc(measured->count + 1, sizeof(*ok)));

	for (size_t i = 0; i < measured->count; i++)
		ok[i + 1] = ok[i] + measured->calls[i].success;
	for (unsigned i = 0; i < 5; i++)
		metrics->windowed[i] = worst_window(measured, ok, widths[i] * second);
	free(ok);
}

/* ---- Outages --------------------------------------------------------------------------------- */

/* The periods in which a varying rate is 0 and no operation is open. No client can notice an
 * outage then. */
struct idle_periods {
	struct interval *list;
	unsigned count;
};

static struct idle_periods find_idle_periods(const struct measured *measured)
{
	const struct rate_point *points = measured->scenario->workload.rate_points;
	unsigned count = measured->scenario->workload.rate_point_count;
	struct idle_periods idle = {memory_checked(calloc(count + 1, sizeof(*idle.list))), 0};
	nanoseconds drained = 0;
	size_t call = 0;

	for (unsigned next = 0; count && next <= count; next++) { /* The segment ends at `next`. */
		bool is_last = next == count;
		nanoseconds from = next ? points[next - 1].at : 0;
		nanoseconds to = !is_last && points[next].at < measured->until ? points[next].at
									       : measured->until;

		if ((next && points[next - 1].interval) ||
		    (!is_last && points[next].ramp && points[next].interval))
			continue;
		for (; call < measured->count && measured->calls[call].invoked < to; call++)
			if (measured->calls[call].ended > drained)
				drained = measured->calls[call].ended;
		idle.list[idle.count++] = (struct interval){drained > from ? drained : from, to};
	}
	return idle;
}

/* Returns the time from `from` to `to`, without the idle periods. */
static nanoseconds loaded_time(const struct idle_periods *idle, nanoseconds from, nanoseconds to)
{
	nanoseconds time = to - from;

	for (unsigned i = 0; i < idle->count; i++)
		time -= overlap(idle->list[i].from, idle->list[i].to, from, to);
	return time;
}

/* Returns the time of the last success at or before `time`, or `time` if there is none. */
static nanoseconds last_success(const struct measured *measured, nanoseconds time)
{
	nanoseconds last = -1, deadline = measured->scenario->workload.timeout;

	for (size_t i = invoked_before(measured, time + 1);
	     i && measured->calls[i - 1].invoked + deadline > last; i--) {
		const struct timed_call *call = &measured->calls[i - 1];

		if (call->success && call->ended <= time && call->ended > last)
			last = call->ended;
	}
	return last < 0 ? time : last;
}

/* Returns the end of the outage of a fault that began at `began`: INT64_MAX if it never ends, and
 * -1 if the workload had finished. Idle time before the probes after the heal is not an outage. */
static nanoseconds outage_end(const struct measured *measured, nanoseconds began)
{
	size_t first = invoked_before(measured, began);
	nanoseconds next = INT64_MAX, drained = -1;

	for (size_t i = first; i < measured->count && measured->calls[i].invoked < next; i++)
		if (measured->calls[i].success && measured->calls[i].ended < next)
			next = measured->calls[i].ended;
	if (first < measured->end)
		return next;
	/* The workload invoked nothing more, so only its open operations can observe the fault. */
	for (size_t i = invoked_before(measured, began - measured->scenario->workload.timeout);
	     i < measured->end; i++) {
		const struct timed_call *call = &measured->calls[i];

		if (call->ended <= began)
			continue;
		if (!call->success || call->ended > measured->until)
			return next;
		drained = call->ended > drained ? call->ended : drained;
	}
	return drained;
}

static nanoseconds recovery(const struct measured *measured, const struct metrics *metrics,
			    const struct idle_periods *idle, nanoseconds end)
{
	unsigned in_a_row = 0, start = 0;
	bool any = false;

	for (unsigned i = (unsigned)(end / metrics->width); i < metrics->bucket_count; i++) {
		const struct bucket *bucket = &metrics->buckets[i];

		if (!bucket->invoked)
			continue;
		any = true;
		if (!bucket_good(bucket))
			in_a_row = 0;
		else if (++in_a_row == 1)
			start = i;
		if (in_a_row == RECOVERED_BUCKETS)
			break;
	}
	if (in_a_row) { /* three, or all that there were */
		nanoseconds from = start * metrics->width;

		return from > end ? loaded_time(idle, end, from) : 0;
	}
	if (!any && measured->result->settled >= end)
		return loaded_time(idle, end, measured->result->settled);
	return -1;
}

static void list_outages(const struct measured *measured, struct metrics *metrics)
{
	unsigned count = faults_count(measured->world);
	struct idle_periods idle = find_idle_periods(measured);

	metrics->outages = memory_checked(calloc(count + 1, sizeof(*metrics->outages)));
	metrics->outage = metrics->outage_censored = -1;
	for (unsigned i = 0; i < count; i++) {
		const struct fault_state *state = faults_state(measured->world, i);

		if (!fired(state))
			continue;
		nanoseconds end = outage_end(measured, state->began);
		bool observed = end >= 0, ended = observed && end != INT64_MAX;
		nanoseconds lasted = loaded_time(&idle, last_success(measured, state->began),
						 ended ? end : metrics_end(measured->result));

		if (observed && lasted > metrics->outage)
			metrics->outage = lasted;
		if (observed)
			metrics->outage_censored = metrics->outage_censored > 0 || !ended;
		metrics->outages[metrics->outage_count++] = (struct outage){
			.fault = i,
			.observed = observed,
			.lasted = ended ? lasted : -1,
			.recovered_after = recovery(measured, metrics, &idle,
						    fault_end(measured, state)),
		};
	}
	free(idle.list);
}

/* ---- What the processes were ----------------------------------------------------------------- */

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

/* Returns the clients that had an overdue operation in each bucket. The set is empty if a success
 * arrived in the bucket, or was invoked in it and took at most one bucket width. */
static uint64_t *unserved_clients(const struct measured *measured, const struct metrics *metrics,
				  size_t words)
{
	unsigned count = metrics->bucket_count;
	uint64_t *unserved = memory_checked(calloc(count, words * sizeof(*unserved)));
	bool *lit = memory_checked(calloc(count, sizeof(*lit)));
	struct normal_service normal = normal_service_of(measured, metrics->deadline);

	for (size_t i = 0; i < measured->count; i++) {
		const struct timed_call *call = &measured->calls[i];
		nanoseconds first = call->invoked / metrics->width;
		nanoseconds last = call->ended / metrics->width;
		nanoseconds due = call->invoked + (call->success ? normal.latency : 0);
		bool overdue = due <= call->ended && !is_normal(&normal, call, metrics->deadline);

		for (nanoseconds b = due / metrics->width; overdue && b <= last && b < count; b++)
			unserved[(size_t)b * words + call->client / 64] |= (uint64_t)1
									   << call->client % 64;
		if (call->success && first < count && call->ended - call->invoked <= metrics->width)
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
	const uint64_t *unserved; /* A set of `words` words for each bucket. */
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

	if (needs_quorum(world, process->group) &&
	    (sweep->cut >> id & 1 || !series_suffices(world, process->group, able)))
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

/* Nothing changed from `from` to `to`; what follows the end of arrivals does not count. */
static void sweep_over(const struct measured *measured, const struct sweep *sweep, nanoseconds from,
		       nanoseconds to, struct metrics *metrics)
{
	struct client_set clients = {{0}};
	bool known = false; /* Most intervals have no unserved client, and need no `clients`. */

	to = to < measured->until ? to : measured->until;
	if (!sweep->leads && metrics->leaderless >= 0)
		metrics->leaderless += overlap(from, to, measured->from, measured->until);
	for (nanoseconds b = from / metrics->width;
	     b < metrics->bucket_count && b * metrics->width < to; b++) {
		nanoseconds start = b * metrics->width;
		nanoseconds shared = overlap(from, to, start, start + metrics->width);
		const uint64_t *unserved = &sweep->unserved[(size_t)b * sweep->words];

		if (!known && share_a_client(unserved, unserved, sweep->words)) {
			clients = servable(measured, sweep);
			known = true;
		}
		if (!share_a_client(clients.set, unserved, sweep->words))
			continue;
		metrics->buckets[b].avoidable += shared;
		metrics->avoidable += shared;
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
static void sweep_series(const struct measured *measured, struct metrics *metrics)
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

/* ---- All of them ----------------------------------------------------------------------------- */

const struct run_figure run_figures[RUN_FIGURES] = {
#define METRIC(id, key, member, value_type, quantity, title, censored_by, ...)                     \
	{.name = key,                                                                              \
	 .at = offsetof(struct metrics, member),                                                   \
	 .type = FIGURE_##value_type,                                                              \
	 __VA_ARGS__},
#include "sim/results/metrics/table.h"
};

const char *figure_column(const struct run_figure *figure, char text[FIGURE_COLUMN_MAX])
{
	snprintf(text, FIGURE_COLUMN_MAX, "%s%s", figure->name,
		 figure->type == FIGURE_TIME ? "_ns" : "");
	return text;
}

double figure_value(const struct metrics *metrics, const struct run_figure *figure)
{
	const char *at = (const char *)metrics + figure->at;

	if (figure->type == FIGURE_RATIO)
		return *(const double *)at;
	int64_t value = *(const int64_t *)at;

	return value < 0 ? NAN : (double)value;
}

size_t calls_drop_censored(struct timed_call *calls, size_t count, nanoseconds deadline,
			   nanoseconds ended)
{
	size_t kept = 0;

	for (size_t i = 0; i < count; i++)
		if (calls[i].outcome != HISTORY_INFO || calls[i].ended < ended ||
		    calls[i].invoked + deadline <= ended)
			calls[kept++] = calls[i];
	return kept;
}

static void measure(struct measured *measured, struct world *world, const struct scenario *scenario,
		    const struct run_result *result)
{
	nanoseconds until = result->healed ? result->healed : metrics_end(result);

	*measured = (struct measured){.world = world, .scenario = scenario, .result = result};
	measured->until = until;
	measured->from = scenario->warmup < until ? scenario->warmup : until;
	measured->calls = calls_of(world, scenario->workload.timeout, metrics_end(result),
				   &measured->count);
	measured->count = calls_drop_censored(measured->calls, measured->count,
					      scenario->workload.timeout, metrics_end(result));
	measured->first = invoked_before(measured, measured->from);
	measured->end = invoked_before(measured, until + 1);
	faulty_time(measured);
}

static double availability_outside_faults(const struct measured *measured,
					  struct selection selection)
{
	size_t invoked = 0, ok = 0;

	for (size_t i = measured->first; i < measured->end; i++) {
		const struct timed_call *call = &measured->calls[i];

		if (under_fault(measured, call->invoked) ||
		    !selection_has(measured->scenario, selection, call))
			continue;
		invoked++;
		ok += call->success;
	}
	return ratio(ok, invoked);
}

static void measure_classes(const struct measured *measured, struct metrics *metrics)
{
	const struct scenario *scenario = measured->scenario;
	const struct breakdown_input input = {scenario,      measured->calls, measured->first,
					      measured->end, measured->from,  measured->until};

	breakdown_compute(&input, &metrics->breakdown);
	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		struct selection selection = selection_of(scenario, &scenario->expect[i]);

		if (selection.region >= 0 || selection.operation >= 0)
			metrics->selected[i] = (struct selected_metrics){
				true, selection_values(&input, selection),
				availability_outside_faults(measured, selection)};
	}
}

static void figures_of_calls(const struct measured *measured, struct metrics *metrics)
{
	static const unsigned percents[] = {50, 95, 99, 100};
	const struct timed_call *calls = measured->calls;
	size_t count = measured->end - measured->first;
	nanoseconds *latency = memory_checked(calloc(count + 1, sizeof(*latency)));
	size_t ok = latencies(calls, measured->first, measured->end, latency);
	nanoseconds deadline = metrics->deadline;

	metrics->availability = ratio(ok, count);
	metrics->p50 = percentile(latency, ok, count, deadline, 50);
	metrics->p95 = percentile(latency, ok, count, deadline, 95);
	metrics->p99 = percentile(latency, ok, count, deadline, 99);
	metrics->max = percentile(latency, ok, count, deadline, 100);
	for (unsigned i = 0; i < sizeof(percents) / sizeof(percents[0]); i++)
		metrics->success_latency[i] = percentile(latency, ok, ok, deadline, percents[i]);
	for (size_t i = measured->first; i < measured->end; i++)
		if (!calls[i].success || calls[i].ended - calls[i].invoked == metrics->max)
			metrics->slowest_ended = calls[i].ended;
	metrics->availability_outside = availability_outside_faults(measured,
								    (struct selection){-1, -1});
	metrics->throughput = (double)second *
			      ratio(ok, (uint64_t)(measured->until - measured->from));
	free(latency);
}

/* The history is in order of time, and an `ok` in it came within the deadline. */
static void longest_silence(const struct measured *measured, struct metrics *metrics)
{
	nanoseconds last = measured->from, *silence = metrics->silence;
	size_t records = history_count(measured->world);
	const struct history_record *history = history_at(measured->world, 0);

	for (size_t i = 0; i <= records; i++) {
		const struct history_record *record = i < records ? &history[i] : NULL;
		nanoseconds now = record ? record->time : measured->until;

		if ((record && record->type != HISTORY_OK) || now < last)
			continue;
		now = now < measured->until ? now : measured->until;
		if (now - last > silence[1] - silence[0]) {
			silence[0] = last;
			silence[1] = now;
		}
		last = now;
	}
}

static void measure_blocked(const struct blocked *blocked, struct metrics *metrics)
{
	metrics->wrong_guesses = (int64_t)blocked->damage;
	metrics->blocked = metrics->blocked_longest = -1;
	if (!blocked->decided && !blocked->undecided)
		return;
	metrics->blocked = blocked->total;
	metrics->blocked_longest = blocked->decided ? blocked->longest : -1;
}

static void count_completions(const struct measured *measured, struct metrics *metrics)
{
	uint64_t completed = 0;

	for (size_t i = 0; i < measured->end; i++) {
		const struct timed_call *call = &measured->calls[i];
		nanoseconds bucket = call->ended / metrics->width, last = metrics->bucket_count - 1;

		if (!call->success || call->ended > measured->until)
			continue;
		metrics->buckets[bucket < last ? bucket : last].completed++;
		completed += call->ended >= measured->from;
	}
	metrics->completion_rate = (double)second *
				   ratio(completed, (uint64_t)(measured->until - measured->from));
}

/* A stage that was not reached is censored at the end of the measured interval. */
static void measure_failover(const struct measured *measured, struct metrics *metrics)
{
	const struct failover *failover = &measured->result->failover;
	bool elected = failover->stage >= FAILOVER_ELECTED;
	bool known = failover->stage >= FAILOVER_KNOWN;

	if (failover->stage == FAILOVER_NONE) {
		metrics->failover = metrics->failover_known = metrics->failover_terms = -1;
		metrics->failover_censored = metrics->failover_known_censored = -1;
		return;
	}
	metrics->failover = (elected ? failover->elected : measured->until) - failover->lost;
	metrics->failover_known = (known ? failover->known : measured->until) - failover->lost;
	metrics->failover_terms = failover->terms;
	metrics->failover_censored = !elected;
	metrics->failover_known_censored = !known;
}

static void measure_maelstrom(const struct world *world, const struct run_result *result,
			      struct metrics *metrics)
{
	uint64_t invoked = result->operations.invoked + result->final_reads.operations;

	metrics->messages_per_invocation = metrics->server_messages_per_invocation = NAN;
	metrics->stable_p50 = result->has_stable_latencies ? result->stable_latencies[1] : -1;
	metrics->stable_p95 = result->has_stable_latencies ? result->stable_latencies[2] : -1;
	metrics->stable_p99 = result->has_stable_latencies ? result->stable_latencies[3] : -1;
	metrics->stable_max = result->has_stable_latencies ? result->stable_latencies[4] : -1;
	if (!world->setup->groups[0].machine.maelstrom)
		return;
	metrics->messages_per_invocation = ratio(world->counters.sent, invoked);
	metrics->server_messages_per_invocation = ratio(world_node_messages(world), invoked);
}

void metrics_of_world(struct world *world, const struct scenario *scenario,
		      const struct run_result *result, struct metrics *metrics)
{
	struct measured measured;
	size_t ok;

	measure(&measured, world, scenario, result);
	*metrics = (struct metrics){.deadline = scenario->workload.timeout,
				    .elections = (int64_t)result->leader_changes};
	metrics->width = series_bucket_width(scenario->duration > measured.until ? scenario->duration
									  : measured.until);
	metrics->bucket_count = (unsigned)((measured.until + metrics->width - 1) / metrics->width);
	if (metrics->bucket_count == 0)
		metrics->bucket_count = 1;
	assert(metrics->bucket_count <= BUCKETS_MAX);
	metrics->buckets = memory_checked(calloc(metrics->bucket_count, sizeof(*metrics->buckets)));
	fill_buckets(&measured, metrics);
	figures_of_calls(&measured, metrics);
	measure_classes(&measured, metrics);
	count_completions(&measured, metrics);
	measure_failover(&measured, metrics);
	protocol_metrics_collect(world, &metrics->protocol);
	longest_silence(&measured, metrics);
	windowed(&measured, metrics);
	metrics->slices = good_slices(&measured, metrics);
	list_outages(&measured, metrics);
	sweep_series(&measured, metrics);
	storage_metrics_of_reads(world, scenario, result, metrics);
	storage_metrics_of_partitions(world, scenario, measured.calls + measured.first,
				      measured.end - measured.first, metrics);
	ok = successes(measured.calls, measured.count);
	metrics->messages_per_operation = ratio(result->counters.sent, ok);
	metrics->bytes_per_operation = ratio(result->counters.bytes, ok);
	metrics->link_bytes_per_operation = ratio(
		result->counters.bytes + result->counters.record_bytes, ok);
	metrics->forced_writes_per_operation = ratio(
		result->counters.writes - result->counters.lazy, ok);
	measure_blocked(&result->blocked, metrics);
	measure_maelstrom(world, result, metrics);
	metrics->events_per_operation = ratio(result->events - result->final_reads.events, ok);
	free(measured.calls);
	free(measured.faulty);
}

void metrics_of(struct theatre *theatre, const struct scenario *scenario,
		const struct run_result *result, struct metrics *metrics)
{
	metrics_of_world(theatre_world(theatre), scenario, result, metrics);
}

void metrics_free(struct metrics *metrics)
{
	free(metrics->buckets);
	free(metrics->outages);
	metrics->buckets = NULL;
	metrics->outages = NULL;
}

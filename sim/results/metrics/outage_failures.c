/*
 * Outages as clusters of failures, such as those of the operations that need a lost shard.
 *
 * The failures are divided at each run of successes that is too long for their density, or in which
 * no fault is active. A cluster is an outage if it is far denser than the failures around it, which
 * may be the aborts or timeouts of a healthy system.
 */
#include "sim/results/metrics/outage.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

/* The successes next to a cluster may belong to it, unless their number is this improbable. */
static constexpr double EDGE_CHANCE = 0.01;
/* The calls outside a cluster and the faults show the usual service if there are this many, and a
 * quarter of the cluster's. */
static constexpr double USUAL_CALLS_LEAST = 20;
/* Failures come in bursts. A cluster that is mostly outside faults needs this factor, and this many
 * failures unless a fault starts it. */
static constexpr double UNCAUSED_LEAST = 10;

/* The totals of some calls. A failure's weight includes the operations that it omits. */
struct call_counts {
	double served, failed, weight;
};

struct failure {
	const struct rated_call *rated;
	struct call_counts before,
		calm_before; /* Of all earlier calls, and of those outside faults. */
};

struct cluster {
	const struct failure *first,
		*end; /* `end` may be the final entry, which has only totals. */
};

struct failure_search {
	const struct outage_search *outages;
	struct call_counts calm; /* All calls outside faults. */
};

bool outage_is_dense(double misses, double weight, double served, double usual)
{
	const double density = misses * weight / (misses * weight + served);
	const double of_served = served > 0 ? served / weight * log((1 - density) / (1 - usual))
					    : 0;

	/* Chernoff's bound. */
	return density > usual && misses * log(density / usual) + of_served > -log(OUTAGE_CHANCE);
}

static double served_before(const struct failure *failure)
{
	return failure->before.served - failure[-1].before.served;
}

static bool is_outage(const struct failure_search *search, struct cluster cluster)
{
	const struct measured *run = search->outages->run;
	const struct failure *first = cluster.first, *last = cluster.end - 1;
	const double failed = (double)(cluster.end - first),
		     served = last->before.served - first->before.served;
	const double weight = (cluster.end->before.weight - first->before.weight) / failed;
	const double other_served = search->calm.served -
				    (last->calm_before.served - first->calm_before.served);
	const double other_failed = search->calm.failed -
				    (cluster.end->calm_before.failed - first->calm_before.failed);
	const nanoseconds from = first->rated->call->invoked,
			  to = lesser(last->rated->call->ended, run->until);
	const bool is_in_faults = 2 * faulty_within(run, from, to) > to - from;
	const double usual = upper_fraction(other_failed, weight, other_served);

	if (other_served + other_failed < fmax(USUAL_CALLS_LEAST, (failed + served) / 4))
		return is_in_faults &&
		       outage_is_dense(failed, weight, served,
				       other_failed > 0 ? usual : OUTAGE_USUAL_LEAST);
	if (is_in_faults)
		return outage_is_dense(failed, weight, served, usual);
	return (failed >= UNCAUSED_LEAST ||
		fault_period(run, from, first->rated->call->ended) == PERIOD_DURING) &&
	       outage_is_dense(failed, weight, served, UNCAUSED_LEAST * usual);
}

/* A lost request times out although the service has resumed. A timeout therefore shows an outage
 * only if its client was blocked or a later call was stalled as long, and only while a fault lasts.
 */
static nanoseconds unserved_until(const struct outage_search *search,
				  const struct rated_call *failure)
{
	const struct timed_call *call = failure->call;
	bool lasts = call->omitted ||
		     call_is_refusal(call, search->run->scenario->workload.timeout);

	for (const struct rated_call *at = failure + 1;
	     !lasts && at < search->all.list + search->all.count && at->call->invoked < call->ended;
	     at++)
		lasts = at->is_bad && at->call->ended >= call->ended;
	return call->invoked + (lasts ? faulty_within(search->run, call->invoked, call->ended) : 0);
}

/* `edge` is the number of successes that may lie between the outage's start or end and a failure.
 */
static void record_cluster(const struct outage_search *search, struct cluster cluster, size_t edge)
{
	const struct measured *run = search->run;
	const struct rated_call *first = cluster.first->rated, *last = cluster.end[-1].rated;
	const struct rated_call *end = search->all.list + search->all.count;
	struct found_outage found = {OUTAGE_OF_SOME,
				     {first->call->invoked, unserved_until(search, last)},
				     .served = first->index > edge
						       ? first[-1 - (ptrdiff_t)edge].call->invoked
						       : run->from};
	const struct rated_call *next = last + 1;

	/* A call that was in flight when a fault began had service until then. */
	for (const struct interval *fault = run->faulty; fault < run->faulty + run->faulty_count;
	     fault++)
		if (!under_fault(run, first->call->invoked) && fault->from > first->call->invoked &&
		    fault->from <= first->call->ended) {
			found.time.from = lesser(fault->from, found.time.to);
			break;
		}
	/* If a fault ends within the edge, the outage is taken to end with it. */
	for (size_t served = 0; next < end && served <= edge; next++)
		served += !next->is_bad && next->call->invoked >= found.time.to;
	const nanoseconds latest = next < end ? next[-1].call->invoked : run->until;

	for (const struct interval *fault = run->faulty; fault < run->faulty + run->faulty_count;
	     fault++)
		if (fault->from <= found.time.to && fault->to > found.time.to &&
		    lesser(fault->to, run->until) <= latest)
			found.time.to = fault->to;
	/* If no call in between was served, the next success shows that the service has resumed. */
	if (cluster.first->before.served == cluster.end[-1].before.served && last + 1 < end &&
	    last[1].call->success)
		found.time.to = lesser(found.time.to, last[1].call->ended);
	outage_record(search, found);
}

static void search_cluster(const struct failure_search *search, struct cluster cluster)
{
	while (cluster.end - cluster.first >= OUTAGE_CALLS_LEAST) {
		const double gaps = (double)(cluster.end - cluster.first - 1);
		const double served = cluster.end[-1].before.served - cluster.first->before.served;
		const struct failure *widest = cluster.first + 1;

		for (const struct failure *at = widest; at < cluster.end; at++)
			widest = served_before(at) > served_before(widest) ? at : widest;
		/* The runs of successes are geometric. The widest one does not set their mean. */
		const double others = served - served_before(widest);
		const double log_served = log((others + 1) / (others + gaps));

		if (served_before(widest) * log_served >= log(OUTAGE_CHANCE / gaps)) {
			if (is_outage(search, cluster))
				record_cluster(search->outages, cluster,
					       (size_t)(log(EDGE_CHANCE) / log_served));
			return;
		}
		const struct cluster left = {cluster.first, widest}, right = {widest, cluster.end};
		const bool is_left_smaller = widest - cluster.first < cluster.end - widest;

		/* Only the smaller part recurses, which bounds the depth. */
		search_cluster(search, is_left_smaller ? left : right);
		cluster = is_left_smaller ? right : left;
	}
}

static void count_call(struct call_counts *counts, const struct timed_call *call)
{
	counts->served += call->success;
	counts->failed += !call->success;
	counts->weight += call->success ? 0 : 1 + (double)call->omitted;
}

/* Returns true if the service was seen to work between two faults, before this failure. */
static bool follows_calm_service(const struct measured *run, const struct failure *failure)
{
	const struct timed_call *call = failure->rated->call, *earlier = failure[-1].rated->call;

	return failure->calm_before.served - failure[-1].calm_before.served >= OUTAGE_CALLS_LEAST &&
	       (fault_period(run, call->invoked, call->ended) == PERIOD_DURING ||
		fault_period(run, earlier->invoked, earlier->ended) == PERIOD_DURING);
}

void outage_search_failures(const struct outage_search *outages)
{
	const struct rated_calls all = outages->all;
	struct failure *failures = array_new(all.count + 1, sizeof(*failures)), *end = failures;
	struct failure_search search = {.outages = outages};
	struct call_counts counts = {};

	for (const struct rated_call *at = all.list; at < all.list + all.count; at++) {
		if (!at->call->success)
			*end++ = (struct failure){at, counts, search.calm};
		count_call(&counts, at->call);
		if (fault_period(outages->run, at->call->invoked, at->call->ended) != PERIOD_DURING)
			count_call(&search.calm, at->call);
	}
	*end = (struct failure){NULL, counts, search.calm};
	for (const struct failure *first = failures, *at = first + 1; first < end; at++)
		if (at == end || follows_calm_service(outages->run, at) ||
		    at->rated->call->invoked - at->rated[-1].call->ended > outages->idle_most) {
			search_cluster(&search, (struct cluster){first, at});
			first = at;
		}
	free(failures);
}

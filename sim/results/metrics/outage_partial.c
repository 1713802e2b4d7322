/*
 * Partial outages: periods in which some operations get no service, such as those of one shard.
 *
 * The unserved operations after the first fault are divided into clusters, at each run of served
 * ones that is too long for their density. A cluster is an outage if it is far denser than the
 * unserved operations before the first fault, which may be aborts or timeouts of a healthy system.
 */
#include "sim/results/metrics/outage.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"

static constexpr double USUAL_DENSITY_LEAST = 1e-3;
/* The served calls before a cluster's first miss may belong to it, unless they are this improbable.
 */
static constexpr double LEAD_CHANCE = 0.01;

/* An unserved call that no total outage explains. */
struct miss {
	const struct rated_call *rated;
	size_t served_before; /* The calls that were served since the start of the run. */
};

/* Returns an upper estimate of the fraction that was unserved before the first fault. */
static double usual_density(const struct outage_search *search)
{
	double calls = 0, unserved = 0;

	for (const struct rated_call *at = search->all.list;
	     at < search->all.list + search->all.count; at++)
		if (at->call->ended < search->run->faulty->from && !at->is_covered) {
			calls++;
			unserved += at->is_unserved;
		}
	return fmax((unserved + 2 * sqrt(unserved)) / fmax(calls, 1), USUAL_DENSITY_LEAST);
}

/* Chernoff's bound for the probability of so many misses at the usual density. */
static bool is_dense(double misses, double served, double usual)
{
	const double density = misses / (misses + served);

	return density > usual &&
	       misses * log(density / usual) +
			       (served > 0 ? served * log((1 - density) / (1 - usual)) : 0) >
		       -log(OUTAGE_CHANCE);
}

/* Returns the latest time at which a call shows that it had no service. A lost request times out
 * although the service has resumed, so a failure counts only while a fault lasts. */
static nanoseconds unserved_until(const struct measured *run, const struct timed_call *call)
{
	return call->success ? call->ended
			     : call->invoked + faulty_within(run, call->invoked, call->ended);
}

static void record_cluster(const struct outage_search *search, const struct miss *first,
			   const struct miss *last, double plausible_run)
{
	const size_t head = first->rated->index,
		     before = (size_t)fmin(plausible_run + 1, (double)head);
	struct found_outage found = {
		OUTAGE_OF_SOME,
		{greater(first->rated->call->invoked, search->run->faulty->from), 0},
		.served = search->all.list[head - before].call->invoked};

	for (const struct miss *at = first; at <= last; at++)
		found.time.to = greater(found.time.to,
					unserved_until(search->run, at->rated->call));
	/* If no call in between was served, the next success shows that the service has resumed. */
	if (first->served_before == last->served_before &&
	    last->rated + 1 < search->all.list + search->all.count && last->rated[1].call->success)
		found.time.to = lesser(found.time.to, last->rated[1].call->ended);
	outage_record(search, found);
}

static void search_cluster(const struct outage_search *search, const struct miss *first,
			   const struct miss *last, double usual)
{
	while (last - first + 1 >= OUTAGE_CALLS_LEAST) {
		const double gaps = (double)(last - first),
			     served = (double)(last->served_before - first->served_before);
		const struct miss *widest = first + 1;

		for (const struct miss *at = widest; at <= last; at++)
			if (at->served_before - at[-1].served_before >
			    widest->served_before - widest[-1].served_before)
				widest = at;
		/* The runs of served calls are geometric. The widest one does not set their mean.
		 */
		const double width = (double)(widest->served_before - widest[-1].served_before);
		const double log_served = log((served - width + 1) / (served - width + gaps));

		if (width * log_served >= log(OUTAGE_CHANCE / gaps)) {
			if (is_dense(gaps + 1, served, usual))
				record_cluster(search, first, last, log(LEAD_CHANCE) / log_served);
			return;
		}
		/* Only the smaller part recurses, which bounds the depth. */
		if (widest - first < last - widest) {
			search_cluster(search, first, widest - 1, usual);
			first = widest;
		} else {
			search_cluster(search, widest, last, usual);
			last = widest - 1;
		}
	}
}

void outage_search_clusters(const struct outage_search *search)
{
	struct miss *misses = array_new(search->all.count, sizeof(*misses));
	size_t count = 0, served = 0;

	assert(search->run->faulty_count);
	for (const struct rated_call *at = search->all.list;
	     at < search->all.list + search->all.count; at++) {
		if (at->is_covered || at->call->ended < search->run->faulty->from)
			continue;
		if (at->is_unserved)
			misses[count++] = (struct miss){at, served};
		else
			served++;
	}
	if (count)
		search_cluster(search, misses, misses + count - 1, usual_density(search));
	free(misses);
}

/*
 * Counts the operations that clients omit while they wait for one that times out. Without them, a
 * blocked closed loop would seem almost fully available (coordinated omission).
 */
#include "sim/results/metrics/measured.h"

#include "sim/base/compare.h"

static bool is_timeout(const struct measured *run, const struct timed_call *call)
{
	return !call->success && !call_is_refusal(call, run->scenario->workload.timeout);
}

/* Adds the whole part of `*owed` to a call, and keeps the remainder. */
static void charge(struct timed_call *call, double *owed)
{
	const double whole = fmin(floor(*owed), UINT32_MAX - call->omitted);

	call->omitted += (uint32_t)whole;
	*owed -= whole;
}

struct pace {
	double cycles, time, latency; /* Totals of the operations that did not time out. */
};

/* A client's usual pace is the mean of its other operations, or else that of all clients. Slow
 * successes lower it, so the availability is the fraction of its time that no timeout takes. */
static void count_in_closed_loop(struct measured *run)
{
	const struct timed_call *previous[CLIENTS_MAX] = {NULL};
	struct timed_call *const first = run->calls + run->first, *const end = run->calls +
									       run->end;
	struct pace paces[CLIENTS_MAX + 1] = {}, *const common = &paces[CLIENTS_MAX];
	double owed = 0;

	for (const struct timed_call *call = first; call < end; call++) {
		const struct timed_call *before = previous[call->client];
		struct pace *const sums[] = {&paces[call->client], common};

		for (unsigned i = 0; i < 2 && before && !is_timeout(run, before); i++) {
			sums[i]->cycles++;
			sums[i]->time += (double)(call->invoked - before->invoked);
			sums[i]->latency += (double)(before->ended - before->invoked);
		}
		previous[call->client] = call;
	}
	for (struct timed_call *call = first; common->time > 0 && call < end; call++) {
		const struct pace *pace = paces[call->client].time > 0 ? &paces[call->client]
								       : common;
		const nanoseconds waited = lesser(run->scenario->workload.timeout,
						  run->until - call->invoked);

		if (!is_timeout(run, call))
			continue;
		owed += fdim((double)waited * pace->cycles, pace->latency) / pace->time;
		charge(call, &owed);
	}
}

/* An arrival is lost only while every client waits. Each of them omits an equal part. */
static void count_in_open_loop(struct measured *run)
{
	const struct workload_setup *workload = &run->scenario->workload;
	struct timed_call *latest[CLIENTS_MAX] = {NULL};
	double owed = 0;

	for (struct timed_call *call = run->calls; call < run->calls + run->end; call++) {
		nanoseconds freed = run->until;

		latest[call->client] = call;
		for (unsigned i = 0; i < workload->clients && freed > call->invoked; i++)
			freed = latest[i] ? lesser(freed, latest[i]->ended) : 0;
		const nanoseconds blocked = overlap(call->invoked, freed, run->from, run->until);

		for (unsigned i = 0; blocked && i < workload->clients; i++) {
			if (!is_timeout(run, latest[i]))
				continue;
			owed += (double)blocked / (double)workload->interval / workload->clients;
			charge(latest[i], &owed);
		}
	}
}

void omissions_count(struct measured *run)
{
	const struct workload_setup *workload = &run->scenario->workload;

	if (!clients_may_block(workload) || successes(run->calls, run->end) == run->end)
		return;
	if (workload->arrival == ARRIVAL_CLOSED)
		count_in_closed_loop(run);
	else if (workload->interval)
		count_in_open_loop(run);
}

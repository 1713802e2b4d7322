/* See retry.h. A change of a schedule changes runs, so it needs a long search for false alarms. */
#include "sim/run/after_heal/retry.h"

#include <limits.h>

#include "sim/base/compare.h"
#include "sim/run/context.h"
#include "sim/scenario/reader.h"
#include "sim/workload/conditions.h"

#define MS INT64_C(1000000)

/* The table's unit of time is an eighth of the protocol's timeout. */
enum { TIMEOUT = 8, POLLS_PER_TIMEOUT = 4, FIRST_POLLS_PER_TIMEOUT = 256, SERVICE_ROUNDS = 7 };
static_assert((1 << (SERVICE_ROUNDS - 2)) - 1 >= LIVENESS_SETTLE_PATIENCES,
	      "they outlast settling");

/* Only a futile round has a pause: `pause`, doubled for each earlier one, plus `fixed`. */
struct retry_schedule {
	unsigned rounds;         /* The futile rounds after which RETRY_FAILED ends the retries. */
	unsigned requests;       /* RETRY_PENDING counts at least until this many were sent. */
	unsigned pause;          /* The first pause. */
	unsigned doublings;      /* The most doublings of that pause. */
	nanoseconds fixed;       /* The part of each pause that does not depend on the protocol. */
	nanoseconds deadline;    /* From the first round. 0 is the bound for settling. */
	bool hurries;            /* The second round follows without a pause. */
	bool pauses_to_deadline; /* A pause for RETRY_PENDING ends at the deadline. */
};

/* Ordeal cannot see the elections of every system, so the pauses of the service check, and the
 * longest one before a lone request, outlast the bound for settling. A probe may fail by chance,
 * and may meet the expired sessions of a client and a router. Maelstrom polls `kafka` every 180 ms.
 */
static const struct retry_schedule retry_schedules[RETRY_KINDS] = {
	[RETRY_SERVICE] = {.rounds = SERVICE_ROUNDS,
			   .pause = TIMEOUT,
			   .doublings = 4,
			   .hurries = true},
	[RETRY_FIRST_SUCCESS] = {.rounds = UINT_MAX, .fixed = 250 * MS, .deadline = 30000 * MS},
	[RETRY_REQUIRED_KEYS] = {.rounds = 4, .pause = 2 * TIMEOUT, .doublings = 2},
	[RETRY_SERVER_KEYS] = {.rounds = 2, .pause = 2 * TIMEOUT},
	[RETRY_OPTIONAL_KEYS] = {.rounds = 1},
	[RETRY_REPLICAS] = {.rounds = 4, .pause = 1, .doublings = 6, .pauses_to_deadline = true},
	[RETRY_DAMAGED] = {.rounds = 5, .pause = 1, .doublings = 3},
	[RETRY_VIEWS] = {.rounds = 5,
			 .fixed = 180 * MS,
			 .hurries = true,
			 .pauses_to_deadline = true},
	[RETRY_PROBE] = {.rounds = 3, .requests = 16, .pause = 1, .doublings = 3, .fixed = 1},
	[RETRY_LONE_SHORT] = {.rounds = 1 + 128, .pause = TIMEOUT},
	[RETRY_LONE_MEDIUM] = {.rounds = 1 + 128, .pause = 8 * TIMEOUT},
	[RETRY_LONE_LONG] = {.rounds = 1 + 128, .pause = (LIVENESS_SETTLE_PATIENCES + 2) * TIMEOUT},
};

struct retry retry_begin(struct theatre *theatre, enum retry_kind kind)
{
	const struct retry_schedule *schedule = &retry_schedules[kind];
	const nanoseconds now = theatre->world->now;
	const nanoseconds bound = LIVENESS_SETTLE_PATIENCES * scenario_patience(theatre->scenario);

	assert(schedule->rounds > 0);
	return (struct retry){.theatre = theatre,
			      .schedule = schedule,
			      .deadline = now + (schedule->deadline ? schedule->deadline : bound),
			      .began = now};
}

unsigned retry_reasons(const struct retry *retry)
{
	unsigned reasons = RETRY_PROGRESS | RETRY_RENEWED;

	if (retry->futile + 1 < retry->schedule->rounds)
		reasons |= RETRY_FAILED;
	if (retry->began < retry->deadline || retry->requests < retry->schedule->requests)
		reasons |= RETRY_PENDING;
	return reasons;
}

/* Returns the pause after a futile round. It is negative if it had to end before now. */
static nanoseconds next_pause(const struct retry *retry, unsigned reasons)
{
	const struct retry_schedule *schedule = retry->schedule;
	const nanoseconds left = retry->deadline - retry->theatre->world->now;

	if (schedule->hurries && !retry->futile)
		return 0;
	const unsigned earlier = retry->futile - schedule->hurries;
	const unsigned units = schedule->pause
			       << (earlier < schedule->doublings ? earlier : schedule->doublings);
	const nanoseconds pause = scenario_patience(retry->theatre->scenario) * units / TIMEOUT +
				  schedule->fixed;
	const bool ends_at_deadline = schedule->pauses_to_deadline && reasons & RETRY_PENDING;

	return ends_at_deadline && left < pause ? left : pause;
}

bool retry_again(struct retry *retry, unsigned reasons)
{
	reasons &= retry_reasons(retry);
	if (!reasons || !run_continues(retry->theatre))
		return false;
	const bool is_futile = !(reasons & (RETRY_PROGRESS | RETRY_RENEWED));

	retry->pause = is_futile ? next_pause(retry, reasons) : 0;
	retry->futile = reasons & RETRY_PROGRESS ? 0 : retry->futile + is_futile;
	retry->round++;
	if (retry->pause > 0 && !run_advance(retry->theatre, retry->pause))
		return false;
	retry->began = retry->theatre->world->now;
	return true;
}

bool retry_await_idle(const struct retry *retry)
{
	struct theatre *theatre = retry->theatre;
	const nanoseconds most = LIVENESS_RESPONSE_PATIENCES * scenario_patience(theatre->scenario);
	const nanoseconds left = workload_last_served(theatre->world) + lesser(retry->pause, most) -
				 theatre->world->now;

	return left <= 0 || run_advance(theatre, left);
}

/* ---- One request ----------------------------------------------------------------------------- */

bool retry_poll(struct theatre *theatre, nanoseconds *interval)
{
	const nanoseconds timeout = scenario_patience(theatre->scenario);
	const nanoseconds longest = timeout / POLLS_PER_TIMEOUT + 1;
	const nanoseconds duration = *interval ? *interval : timeout / FIRST_POLLS_PER_TIMEOUT + 1;

	*interval = 2 * duration < longest ? 2 * duration : longest;
	return run_advance(theatre, duration);
}

bool retry_await_operations(struct theatre *theatre)
{
	for (nanoseconds interval = 0; workload_open(theatre->world);)
		if (!retry_poll(theatre, &interval))
			return false;
	return true;
}

const struct tracked_operation *retry_send(struct theatre *theatre, struct invocation invocation,
					   bool quiet)
{
	struct world *world = theatre->world;
	const nanoseconds bound = liveness_response_time(theatre->scenario);

	assert(!workload_open(world));
	tracking_begin(world, liveness_available(world), quiet);
	invocation.timeout = bound;
	workload_invoke(world, invocation);
	const struct tracked_operation *request = tracking_operation(world, 0);

	assert(request);
	if (!retry_await_operations(theatre))
		return NULL;
	for (nanoseconds interval = 0; request->waiting && world->now < request->sent + bound;)
		if (!retry_poll(theatre, &interval))
			return NULL;
	tracking_end_quiet(world);
	return request;
}

bool retry_is_served(struct theatre *theatre, const struct tracked_operation *request,
		     unsigned type)
{
	if (!request->succeeded && request->rejection == REJECTION_REFUSAL)
		return !theatre->scenario->traits.error_responses &&
		       conditions_fail_now(theatre->world, request->id);
	if (!request->succeeded || !asked_group(theatre->scenario)->app->operations[type].blind)
		return request->succeeded;
	return !history_latest(theatre->world, request->id)->refused;
}

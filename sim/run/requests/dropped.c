/*
 * An undisturbed cluster must respond to every request in time, and without a retry.
 *
 * The check runs at the end, because only then is it known that a response never came. A drain
 * decides whether such a request was slow or dropped.
 */
#include "sim/base/compare.h"
#include "sim/check/rules.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/after_heal/responses.h"
#include "sim/run/context.h"
#include "sim/run/experiments/drain.h"
#include "sim/run/experiments/slowness.h"
#include "sim/run/requests/backlog.h"
#include "sim/workload/requests.h"
#include "sim/world/groups/declarations.h"

enum {
	MARGIN_PATIENCES = 4, /* A disturbance this close to a request may explain its wait. */
	VIOLATION_PATIENCES = 10,
	MILLISECOND = 1000000,
};

enum suspect_kind {
	SUSPECT_UNANSWERED,
	SUSPECT_REQUIRED, /* The same, and its drop would be a violation. */
	SUSPECT_RETRIED,  /* Only its retry got a response. */
	SUSPECT_KINDS
};

struct review {
	struct theatre *theatre;
	nanoseconds patience, bound;
	unsigned suspects[OPERATIONS_MAX][SUSPECT_KINDS]; /* Their number, by operation type. */
	bool drops;                                       /* The last drain got no response. */
	bool has_idle_drop; /* One such request is enough, so no further backlog is examined. */
	struct backlog backlog;
	bool hang_up;         /* The trait `clients_hang_up`. */
	bool may_never_elect; /* The delays are too long for that, and liveness is not required. */
	struct health_period disturbance; /* It often excuses the next request too. */
	bool lost;                        /* Its request was lost. */
};

static nanoseconds response_bound(const struct scenario *scenario)
{
	return lesser(scenario->workload.timeout,
		      LIVENESS_RESPONSE_PATIENCES * scenario_patience(scenario));
}

void run_watch_requests(struct theatre *theatre)
{
	if (!theatre->stepped)
		requests_watch(
			theatre->world,
			&(struct request_watch){.bound = response_bound(theatre->scenario),
						.interval = scenario_patience(theatre->scenario),
						.poll = health_poll});
}

/* Returns for how long the request is known to have had no response. */
static nanoseconds wait_of(const struct review *review, const struct slow_request *request)
{
	nanoseconds wait = (request->heard ? request->heard : review->theatre->world->now) -
			   request->sent;

	return review->hang_up ? lesser(wait, review->theatre->scenario->workload.timeout) : wait;
}

static bool is_lost(const struct review *review, const struct slow_request *request)
{
	return !request->heard &&
	       wait_of(review, request) >= VIOLATION_PATIENCES * review->patience;
}

/* Returns whether the server had completed an operation invoked since `since` when this one began.
 */
static bool had_recovered(struct world *world, const struct slow_request *request,
			  nanoseconds since)
{
	const struct history_record *invocation = history_invocation(world, request->id);

	for (size_t i = invocation ? invocation->invocation : 0;
	     i-- > 0 && history_at(world, i)->time > since;) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_OK && record->server == request->server &&
		    history_at(world, record->invocation)->time >= since)
			return true;
	}
	return false;
}

/* Returns the longest typical time that a node takes to receive a message and to send one. */
static nanoseconds processing_time(const struct scenario *scenario)
{
	nanoseconds receive = distribution_typical(&scenario->service);
	nanoseconds send = distribution_typical(&scenario->transport.send);

	for (unsigned i = 0; i < scenario->transport.cost_count; i++) {
		const struct message_cost *cost = &scenario->transport.costs[i];

		if (cost->scope != SCOPE_NODES)
			continue;
		receive = greater(receive, distribution_typical(&cost->receive.service));
		send = greater(send, distribution_typical(&cost->send.service));
	}
	return receive + send;
}

/* Returns whether a round trip with its syncs and CPU time outlasts a timeout. No election may then
 * end. */
static bool is_too_slow_to_elect(const struct theatre *theatre)
{
	struct world *world = theatre->world;
	nanoseconds round = 0;

	for (process_id a = 0; a < world->process_count; a++)
		for (process_id b = 0; b < a; b++)
			round = greater(
				round,
				world_round_trip(world, a, b) +
					2 * distribution_typical(
						    &world_process(world, a)->disk_setup->sync));
	/* A candidate sends its requests one after another, and then a voter replies. */
	return round + world->process_count * processing_time(theatre->scenario) >
	       health_shortest_timeout(theatre->scenario);
}

/* Returns whether a disturbance explains the wait. Otherwise `*recent` says if one preceded it. */
static bool is_explained(struct review *review, const struct slow_request *request, bool *recent)
{
	struct theatre *theatre = review->theatre;
	struct health_period *disturbance = &review->disturbance;
	nanoseconds wait = wait_of(review, request), margin = MARGIN_PATIENCES * review->patience;
	nanoseconds until = request->sent + lesser(wait, margin);

	/* A node may keep a request until the first election. */
	if (request->sent < theatre->health.first_elections && (request->heard || review->hang_up))
		return true;
	/* A short stall explains a late response, but not a missing one. */
	const bool lost = is_lost(review, request);

	if (disturbance->from > until || disturbance->until <= request->sent ||
	    lost != review->lost)
		*disturbance = health_last_disturbance(theatre, until, lost);
	review->lost = lost;
	*recent = disturbance->until && disturbance->until > request->sent - margin;
	return disturbance->until > request->sent ||
	       (*recent && !had_recovered(theatre->world, request, disturbance->until)) ||
	       model_excuse(theatre->world, theatre->scenario, JUDGE_RESPONSIVENESS, NO_PROCESS,
			    request->sent)
		       .why;
}

/* Returns whether the server completed a later operation of the same type by `until`. */
static bool is_overtaken(struct world *world, const struct history_record *invocation,
			 const struct slow_request *request, nanoseconds until)
{
	for (size_t i = invocation->invocation;
	     i < history_count(world) && history_at(world, i)->time <= until; i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_OK && record->server == request->server &&
		    record->operation == invocation->operation &&
		    history_at(world, record->invocation)->time > request->sent)
			return true;
	}
	return false;
}

/* Before this time, the cluster may still be starting. */
static nanoseconds first_success(struct world *world)
{
	for (size_t i = 0; i < history_count(world); i++)
		if (history_at(world, i)->type == HISTORY_OK)
			return history_at(world, i)->time;
	return world->now;
}

/* Returns why the server had to respond, or NULL. A transaction may wait for a lock. */
static const char *why_required(const struct review *review, const struct slow_request *request)
{
	const struct scenario *scenario = review->theatre->scenario;
	const struct cluster_group *group = asked_group(scenario);
	struct world *world = review->theatre->world;
	const struct history_record *invocation = history_invocation(world, request->id);
	const nanoseconds until = request->sent + wait_of(review, request);

	if (!is_lost(review, request) || !invocation || world->setup->parts ||
	    request->sent < first_success(world) ||
	    health_last_disturbance(review->theatre, until, true).until ||
	    !is_overtaken(world, invocation, request, until))
		return NULL;
	if (review->hang_up)
		return "a server must respond or close the connection";
	return declarations_resolve(group->protocol, group->options).leader_responds &&
			       request->server == world_leader(world, scenario->workload.group)
		       ? "the protocol declares that its leader responds to every request"
		       : NULL;
}

static void report_dropped(const struct review *review, const struct slow_request *request,
			   const char *why)
{
	struct world *world = review->theatre->world;
	char text[STALL_TEXT_MAX];

	check_count(world, JUDGE_RESPONSIVENESS, 1);
	stall_blame_invocation(review->theatre, history_invocation(world, request->id),
			       request->server, text);
	slowness_report(
		world, (struct missed_bound){.is_stuck = true}, RULE_REQUEST_DROPPED,
		"%s got no response from n%u for %lld ms, although that healthy node served "
		"later requests: %s",
		text, request->server + 1U, (long long)(wait_of(review, request) / MILLISECOND),
		why);
}

/* A drain repeats the run, so only the 1st, 8th, 64th... suspect of a kind gets one. */
static bool deserves_drain(struct review *review, const struct slow_request *request,
			   enum suspect_kind kind)
{
	const struct history_record *invocation = history_invocation(review->theatre->world,
								     request->id);
	const unsigned type = invocation ? invocation->operation % OPERATIONS_MAX : 0;
	const unsigned nth = ++review->suspects[type][kind];

	return count_bits(nth) == 1 && lowest_bit(nth) % 3 == 0;
}

/* Returns whether no response comes if the load and the retries end at `stop`. */
static bool stays_unanswered(const struct review *review, const struct slow_request *request,
			     nanoseconds stop)
{
	const struct theatre *theatre = review->theatre;
	const struct history_record *invocation = history_invocation(theatre->world, request->id);

	if (invocation) /* A node may discard a request that its client has abandoned. */
		stop = greater(
			request->sent,
			lesser(stop, invocation->time + theatre->scenario->workload.timeout - 1));
	struct drain drain = {.goal = DRAIN_RESPONSE,
			      .id = request->id,
			      .sent = request->sent,
			      .stop = stop,
			      .least = request->sent + theatre->scenario->workload.timeout,
			      .before_heal = stop <= theatre->result->healed};

	/* Endless work is either overload or background work. Only the latter lets others pass. */
	return !drain_completes(theatre, &drain) && !drain.failed &&
	       (!drain.busy ||
		(invocation && is_overtaken(theatre->world, invocation, request, INT64_MAX)));
}

/* Suspects without a drain share the last result, and cause no violation. */
static bool is_dropped(struct review *review, const struct slow_request *request)
{
	const char *why = why_required(review, request);

	if (!deserves_drain(review, request, why ? SUSPECT_REQUIRED : SUSPECT_UNANSWERED) ||
	    (review->drops && !why))
		return review->drops;
	review->drops = stays_unanswered(
		review, request, request->sent + lesser(wait_of(review, request), review->bound));
	if (review->drops && why)
		report_dropped(review, request, why);
	return review->drops;
}

static void note_unanswered(struct review *review, const struct slow_request *request, bool dropped)
{
	struct world *world = review->theatre->world;
	const struct history_record *invocation = history_invocation(world, request->id);
	const struct app *app = asked_group(review->theatre->scenario)->app;
	char sent[TIME_TEXT_MAX];

	review->has_idle_drop |= dropped;
	obligations_miss(&review->theatre->result->obligations, OBLIGATION_REQUEST_ANSWERED, "",
			 "c%u's %s to n%u at %s was %s", request_client(request->id) + 1,
			 invocation ? history_operation(app, invocation->operation)->name
				    : "request",
			 request->server + 1U, time_text(request->sent, sent),
			 dropped ? "dropped without a fault; refuse or redirect such a request, or "
				   "waive request-unanswered"
				 : "slow without a fault; raise workload.timeout, lower "
				   "workload.rate, or waive request-slow to report only drops");
}

/* Returns whether the node dropped a request whose retry got a response. That is plausible only if
 * it had no backlog, and served later requests first. */
static bool is_hidden_drop(struct review *review, const struct slow_request *request)
{
	struct world *world = review->theatre->world;
	const struct history_record *invocation = history_invocation(world, request->id);

	return invocation && !request->answered && !request->earlier && !review->hang_up &&
	       !review->has_idle_drop &&
	       is_overtaken(world, invocation, request,
			    request->sent + lesser(wait_of(review, request), review->bound)) &&
	       !backlog_met(&review->backlog, request) &&
	       deserves_drain(review, request, SUSPECT_RETRIED) &&
	       stays_unanswered(review, request, request->sent + 1);
}

static void check_request_wait(struct review *review, const struct slow_request *request)
{
	struct obligations *obligations = &review->theatre->result->obligations;
	const struct run_policy *policy = &review->theatre->policy;
	const bool lenient = policy->excuses_overload || wait_of(review, request) < review->bound;
	bool recent = false;

	if (is_explained(review, request, &recent))
		return;
	/* A node may send one response for a request and its retry, or ignore a retry that another
	 * node answers. A server has a connection for each. */
	const bool responded = review->hang_up ? request->answered
					       : request->heard || ((lenient || request->earlier) &&
								    request->recoverable);
	const bool dropped = !recent && (responded ? is_hidden_drop(review, request)
						   : is_dropped(review, request));

	if (dropped ? review->may_never_elect : recent || lenient || policy->excuses_slowness)
		obligations_note_as(obligations, DEMAND_WAIVED, OBLIGATION_REQUEST_PROMPT, "", 0,
				    1);
	else if (policy->strictness != STRICTNESS_STATED &&
		 (!dropped ||
		  (!review->has_idle_drop && backlog_explains_drop(&review->backlog, request))))
		obligations_note(obligations, OBLIGATION_REQUEST_PROMPT, "without a fault", 0, 1);
	else
		note_unanswered(review, request, dropped);
}

void run_check_requests(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;

	if (!theatre->result->healed || theatre->result->cut_short || theatre->options->unjudged ||
	    world->stop || check_convicted(world))
		return;
	struct review review = {.theatre = theatre,
				.patience = scenario_patience(scenario),
				.bound = response_bound(scenario),
				.may_never_elect = scenario->safety_only &&
						   is_too_slow_to_elect(theatre),
				.hang_up = scenario->traits.clients_hang_up};
	uint32_t count = requests_finish(world), slow = 0;

	review.backlog = (struct backlog){
		.theatre = theatre, .horizon = review.bound, .slow_count = count};
	health_poll(world);
	for (uint32_t i = 0; i < count && !check_convicted(world); i++) {
		const struct slow_request *request = requests_slow(world, i);

		if (request->answered && request->heard - request->sent <= review.bound)
			continue;
		slow++;
		check_request_wait(&review, request);
	}
	obligations_note(&theatre->result->obligations, OBLIGATION_REQUEST_ANSWERED, "",
			 world->requests - slow, 0);
}

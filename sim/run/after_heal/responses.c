/*
 * Detects a request that waits although the cluster could serve it.
 *
 * Any later request can hide such a stall, so the clients send nothing while a tracked request
 * waits. If it is overdue, further requests tell two cases apart. A request that now succeeds was
 * held, which is always a violation. Otherwise it was dropped, which a protocol may do if it relies
 * on the client's retry: see why_not_droppable().
 *
 * The simulation is the same with and without checkers.
 */
#include "sim/run/after_heal/responses.h"

#include "sim/check/rules.h"
#include "sim/external/clients/rejections.h"
#include "sim/run/after_heal/retry.h"
#include "sim/run/context.h"
#include "sim/run/experiments/slowness.h"
#include "sim/world/groups/declarations.h"

enum { MILLISECOND = 1000000 };

enum wait_result {
	RESPONDED,
	OVERDUE,
	UNSETTLED, /* The cluster did not stay settled, which is for `liveness` to check. */
	RUN_ENDED,
};

const char *responses_exemption(struct world *world, const struct scenario *scenario)
{
	if (liveness_exemption(world, scenario))
		return liveness_exemption(world, scenario);
	if (!scenario->workload.clients)
		return "the scenario has no clients";
	return liveness_serves_all_keys(world, scenario)
		       ? NULL
		       : "the heal did not restore the servers of every key";
}

static bool enabled(const struct responses *responses)
{
	return !responses->reported && !responses_exemption(responses->world, responses->scenario);
}

/* Returns the leader of the clients' group if it is available, or NO_PROCESS. */
static process_id available_leader(const struct responses *responses)
{
	process_id leader = world_leader(responses->world, responses->scenario->workload.group);

	if (leader == NO_PROCESS || !(liveness_available(responses->world) >> leader & 1))
		return NO_PROCESS;
	return leader;
}

/* ---- Waiting --------------------------------------------------------------------------------- */

/* How long a request may wait in the settled cluster after its client has timed out. If nodes are
 * missing, the server may have to time out on one after another. */
static nanoseconds grace_period(const struct responses *responses)
{
	bool prompt = liveness_all_available(responses->world) && !responses->no_deadlines;

	return scenario_patience(responses->scenario) *
	       (prompt ? LIVENESS_RESPONSE_PATIENCES : LIVENESS_SETTLE_PATIENCES);
}

static bool is_settled(const struct responses *responses)
{
	struct world *world = responses->world;
	struct unsettled state;

	if (workload_open(world))
		return false;
	check_settled(world, responses->scenario->workload.group, faults_core(world), 0, &state);
	return state.settled;
}

static enum wait_result wait_for_responses(struct responses *responses)
{
	struct world *world = responses->world;
	nanoseconds grace = grace_period(responses), interval = 0;
	nanoseconds allowance = liveness_response_time(responses->scenario);
	nanoseconds give_up = world->now + allowance, settled_since = world->now;
	const struct tracked_operation *oldest;

	while ((oldest = tracking_oldest_waiting(world))) {
		if (!is_settled(responses)) {
			if (world->now >= give_up)
				return UNSETTLED;
			settled_since = world->now;
		} else if (oldest->sent > settled_since) {
			settled_since = oldest->sent;
		} else if (world->now >= settled_since + grace &&
			   world->now >= oldest->sent + allowance) {
			return OVERDUE;
		}
		if (!retry_poll(theatre_of(world), &interval))
			return RUN_ENDED;
		message_loop_check(theatre_of(world), false);
	}
	return RESPONDED;
}

/* ---- An overdue request ---------------------------------------------------------------------- */

/* Returns why the server had to respond, or NULL if it could leave the request to a retry. `alone`
 * means that it was the only request in the settled cluster. */
static const char *why_not_droppable(const struct responses *responses,
				     const struct tracked_operation *request, bool alone)
{
	struct world *world = responses->world;
	group_id id = responses->scenario->workload.group;
	const struct cluster_group *group = &responses->scenario->groups[id];
	bool leads = request->server == available_leader(responses) && tracking_same_leader(world);

	if (leads && declarations_resolve(group->protocol, group->options).leader_responds)
		return "the protocol declares that its leader responds to every request";
	if (!alone || responses->no_deadlines)
		return NULL;
	if (leads)
		return "the leader of an idle cluster must respond";
	if (!liveness_all_available(world))
		return NULL;
	if (count_bits(world->groups[id].servers) == 1)
		return "the only server of an idle cluster must respond";
	return request->retriable ? NULL
				  : "a server must respond if the client cannot retry the request";
}

unsigned responses_operation_like(const struct responses *responses,
				  const struct tracked_operation *request)
{
	unsigned operation = 0;

	if (request->operation < OPERATIONS_MAX)
		return request->operation;
	while (operation + 1 < OPERATIONS_MAX && !responses->scenario->workload.weight[operation])
		operation++;
	return operation;
}

/* Sends a similar request to the same server, and waits for `overdue` to succeed. A new leader gets
 * several, because each may fill only one gap in its log. Returns whether the run continues. */
static bool send_next_requests(struct responses *responses, const struct tracked_operation *overdue)
{
	const unsigned requests = responses->round_due || responses->no_deadlines ? 1 : 8;
	struct world *world = responses->world;
	nanoseconds end = world->now + liveness_response_time(responses->scenario);
	nanoseconds interval = 0;

	for (unsigned polls = 0; overdue->waiting && world->now < end; polls++) {
		if (polls < requests)
			tracking_invoke(world, request_client(overdue->id),
					responses_operation_like(responses, overdue),
					overdue->server);
		if (!retry_poll(theatre_of(world), &interval))
			return false;
	}
	return true;
}

void responses_report_held(struct world *world, const char *operation, nanoseconds waited,
			   nanoseconds stop)
{
	slowness_report(
		world, (struct missed_bound){.stop = stop}, RULE_REQUEST_HELD,
		"%s waited for %lld ms in a stable, idle cluster, and succeeded only after the "
		"next request: a response must not depend on later requests",
		operation, (long long)(waited / MILLISECOND));
}

static void check_overdue(struct responses *responses, bool alone)
{
	struct world *world = responses->world;
	const struct tracked_operation *overdue = tracking_oldest_waiting(world);
	const char *obligation = why_not_droppable(responses, overdue, alone);
	nanoseconds waited = world->now - overdue->sent;
	char text[STALL_TEXT_MAX];

	tracking_follow_elections(world, 0); /* An election must not replace `overdue`. */
	if (!tracking_lossless(world) || world->long_delays.until > overdue->sent ||
	    !send_next_requests(responses, overdue))
		return;
	const char *exemption = liveness_exemption(world, responses->scenario);

	if (exemption) {
		check_skipped(world, JUDGE_RESPONSIVENESS, exemption);
		return;
	}
	responses->reported = overdue->succeeded || obligation;
	responses->dropped = !responses->reported;
	if (responses->dropped)
		return;
	check_count(world, JUDGE_RESPONSIVENESS, 1);
	stall_capture(world, responses->result->healed, responses->stall);
	stall_blame(world, responses->scenario, overdue, responses->stall, text);
	if (overdue->succeeded)
		responses_report_held(world, text, waited, 0);
	else
		check_report(world, RULE_REQUEST_DROPPED, NO_PROCESS,
			     "%s got no response for %lld ms in a healthy, idle cluster: %s", text,
			     (long long)(waited / MILLISECOND), obligation);
}

/* A response through a router is no evidence, because the router's retries are not held back. */
static void count_response(const struct responses *responses)
{
	struct world *world = responses->world;
	const struct group *front = &world->groups[responses->scenario->workload.group];

	if (front->asks && !front->protocol->asked_app && !front->protocol->sends_own_commands)
		check_skipped(world, JUDGE_RESPONSIVENESS,
			      "the retries of a forwarding group may hide a request that waits");
	else
		check_count(world, JUDGE_RESPONSIVENESS, 1);
}

/* ---- The checks ------------------------------------------------------------------------------ */

static bool await_tracked(struct responses *responses, bool alone)
{
	enum wait_result waited = wait_for_responses(responses);

	if (waited == OVERDUE)
		check_overdue(responses, alone);
	else if (waited == RESPONDED && alone)
		count_response(responses);
	return run_continues(theatre_of(responses->world));
}

void responses_begin(struct responses *responses)
{
	struct world *world = responses->world;
	const char *exemption = responses_exemption(world, responses->scenario);

	if (exemption) {
		check_skipped(world, JUDGE_RESPONSIVENESS, exemption);
		return;
	}
	if (!responses->scenario->probe_leaders)
		return;
	process_id leader = available_leader(responses);

	tracking_follow_elections(world, liveness_available(world));
	if (leader != NO_PROCESS)
		tracking_elected(world, leader);
}

bool responses_track_round(struct responses *responses)
{
	struct world *world = responses->world;
	bool quiet = enabled(responses) && !responses->round_overdue;

	responses->round_due = world->now + liveness_response_time(responses->scenario);
	tracking_follow_elections(world, 0);
	tracking_begin(world, liveness_available(world), quiet);
	return quiet;
}

bool responses_await(struct responses *responses)
{
	if (!enabled(responses) || !tracking_is_quiet(responses->world))
		return true;
	bool continues = await_tracked(responses, false);

	if (responses->round_due && responses->world->now >= responses->round_due)
		responses->round_overdue = true;
	tracking_end_quiet(responses->world);
	return continues;
}

/* ---- Single requests ------------------------------------------------------------------------- */

const struct tracked_operation *responses_check_request(struct responses *responses,
							unsigned operation, process_id server)
{
	struct world *world = responses->world;
	struct theatre *theatre = theatre_of(world);
	/* If nodes are missing, each dropped request costs a long wait, so one is enough. */
	bool checked = enabled(responses) &&
		       (!responses->dropped || liveness_all_available(world) ||
			server == available_leader(responses));

	if (!checked)
		return retry_send(theatre, tracking_invocation(world, operation, server), false);
	assert(!workload_open(world));
	tracking_begin(world, liveness_available(world), true);
	tracking_invoke(world, 0, operation, server);
	if (!retry_await_operations(theatre) || !await_tracked(responses, true))
		return NULL;
	tracking_end_quiet(world);
	return retry_await_operations(theatre) ? tracking_operation(world, 0) : NULL;
}

const char *responses_describe(const struct tracked_operation *request,
			       char text[RESPONSE_TEXT_MAX])
{
	static const char *const rejections[] = {
		[REJECTION_REDIRECT] = "a redirect",
		[REJECTION_NOT_NOW] = "\"retry later\"",
		[REJECTION_REFUSAL] = "a refusal",
		[REJECTION_UNKNOWN] = "an error whose outcome is unknown",
		[REJECTION_BROKEN] = "a broken connection"};
	char name[8];

	if (request->succeeded || !request->rejection) {
		snprintf(text, RESPONSE_TEXT_MAX, "%s",
			 request->succeeded ? "the app rejected the request"
					    : "a request got no response");
		return text;
	}
	const char *words = rejections_find(request->id, request->rejected_by);

	snprintf(text, RESPONSE_TEXT_MAX, "%s responded with %s%s%s%s",
		 endpoint_name(request->rejected_by, name), rejections[request->rejection],
		 words ? " (" : "", words ? words : "", words ? ")" : "");
	return text;
}

/*
 * See service.h. Requests are sent one at a time, so that they cannot conflict.
 *
 * The first round sends every operation type to every server, and responses.c checks each request.
 * Later rounds repeat the requests that have shown nothing yet.
 *
 * A comparison that fails does not show that one can write, so it is repeated with the key's value.
 * `run.first_operation` first gets these rounds alone. Any result is then enough.
 *
 * The simulation is the same with and without checkers.
 */
#include "sim/run/after_heal/service.h"

#include <string.h>

#include "sim/check/rules.h"
#include "sim/external/clients/rejections.h"
#include "sim/run/after_heal/retry.h"
#include "sim/run/context.h"
#include "sim/run/experiments/slowness.h"
#include "sim/scenario/workload/first_operation.h"

enum {
	ROUNDS_FOR_WARNING = 3,
	EXPIRED_SESSIONS = 2, /* A request may meet that of its client and that of a router. */
	PAIRS = OPERATIONS_MAX * PROCESSES_MAX, /* Of an operation type and a server. */
	QUOTED_MAX = 3,                         /* The number of responses in a report. */
};
static_assert(QUOTED_MAX * (RESPONSE_TEXT_MAX + 2) < SENTENCE_MAX, "the responses fit");

struct service {
	struct responses *responses;
	struct world *world;
	const struct app *app;
	struct retry retry;  /* The schedule of the rounds. */
	unsigned round;      /* The round whose requests are being chosen, from 0. */
	uint32_t other_keys; /* The number of requests that have used another key. */
	uint32_t mix;        /* The set of operation types to check. */
	bool is_alone;      /* `mix` has only the first operation, and no other type may be sent. */
	uint32_t unmatched; /* Those that compare, until one had the key's value. */
	uint64_t servers;   /* The available servers. */
	uint64_t members;   /* Those that must respond. */
	uint64_t responded; /* Those that have responded to some request. */
	uint64_t hung_up;   /* Those that have closed a connection instead. */
	uint64_t serving[OPERATIONS_MAX]; /* Those through which an operation type has succeeded. */
	unsigned requests[OPERATIONS_MAX];
	/* The last failed request of each type that was sent to each server first. */
	struct tracked_operation (*failed)[OPERATIONS_MAX];
};

/* A node outside the configuration may ignore clients, and so may a layer over a lost node. */
uint64_t service_members(struct world *world, const struct scenario *scenario)
{
	const group_id id = scenario->workload.group;
	const uint64_t servers = liveness_servers(world, scenario);
	uint64_t available = liveness_available(world), members = servers;

	if (world->groups[id].declared->changes_voters)
		members &= world->groups[id].voters.set;
	for (uint64_t left = servers; left; left &= left - 1)
		if (world_process(world, (process_id)lowest_bit(left))->machine & ~available)
			members &= ~(left & -left);
	return members;
}

/* ---- Requests -------------------------------------------------------------------------------- */

uint64_t service_entry(const struct tracked_operation *request)
{
	return request->responders >> request->server & 1 ? (uint64_t)1 << request->entry
							  : request->responders;
}

/* The app may reject an operation because of its state, so one acceptance in the run is enough. */
static bool is_accepted(const struct service *service, unsigned operation)
{
	return service->serving[operation] &&
	       (service->is_alone || !(workload_undone(service->world) >> operation & 1));
}

static bool works(const struct service *service, unsigned operation)
{
	return is_accepted(service, operation) && !(service->unmatched >> operation & 1);
}

static bool is_needed(const struct service *service, unsigned operation, process_id server)
{
	const struct scenario *scenario = service->responses->scenario;
	bool must_serve = scenario->every_node_serves ||
			  (scenario->strict && !(scenario->waived >> OBLIGATION_NODE_SERVES & 1));

	if (service->round == 0 || !works(service, operation))
		return true;
	if (!(service->members >> server & 1))
		return false;
	if (!(service->responded >> server & 1))
		return true;
	if (service->serving[operation] >> server & 1)
		return false;
	return must_serve || service->round < ROUNDS_FOR_WARNING;
}

/* Returns the app's first read of a single key, or else `otherwise`. */
static unsigned first_read(const struct service *service, unsigned otherwise)
{
	const struct app_operation *operations = service->app->operations;

	for (unsigned i = 0; operations[i].name; i++)
		if (operations[i].reads && !operations[i].parts)
			return i;
	return otherwise;
}

/* Every other repetition lets the client retry, because a protocol may rely on that. An unmodified
 * server may not: its client hangs up, so only this shows that it holds every request. Other keys
 * are a last resort, because a write to them could hide a lost write. */
static const struct tracked_operation *repeat(struct service *service, unsigned operation,
					      process_id server, bool same_key)
{
	struct theatre *theatre = service->retry.theatre;
	struct invocation invocation = tracking_invocation(service->world, operation, server);
	bool other_key = !same_key &&
			 (!works(service, operation) || service->round >= ROUNDS_FOR_WARNING);
	bool quiet = service->round % 2 == 0 || theatre->scenario->traits.black_box;

	if (other_key) {
		invocation.key = service->other_keys++ % theatre->scenario->workload.keys;
		/* A comparison must know the key's value. */
		if (service->app->operations[operation].compares && !service->is_alone)
			invocation.operation = first_read(service, operation);
		if (invocation.operation != operation && !retry_send(theatre, invocation, quiet))
			return NULL;
		invocation.operation = operation;
	}
	return retry_await_idle(&service->retry) ? retry_send(theatre, invocation, quiet) : NULL;
}

static bool has_matched(struct world *world, const struct tracked_operation *request)
{
	const struct history_record *record = history_latest(world, request->id);

	return record->operation < OPERATION_TRANSACTION ? record->matched
							 : history_part(world, record, 0)->matched;
}

/* Returns an operation after which the client knows a key's value, or else `comparison`. A write is
 * best, because a read may be stale, and not every client can expect that a key has no value. */
static unsigned preparation_for(const struct service *service, unsigned comparison)
{
	for (unsigned i = 0; service->app->operations[i].name; i++)
		if (service->app->operations[i].blind && works(service, i))
			return i;
	return first_read(service, comparison);
}

/* Returns NULL if the run has ended. A mismatch with the key's known value is left to the checkers
 * of consistency, and so is one in the last round. */
static const struct tracked_operation *send_request(struct service *service, unsigned operation,
						    process_id server)
{
	bool prepares = service->round && is_accepted(service, operation) &&
			!works(service, operation);
	bool accepts_mismatch = !(retry_reasons(&service->retry) & RETRY_FAILED);
	const struct tracked_operation *request;

	if (prepares) {
		request = repeat(service, preparation_for(service, operation), server, true);
		if (!request)
			return NULL;
		accepts_mismatch |= request->succeeded;
	}
	request = service->round ? repeat(service, operation, server, prepares)
				 : responses_check_request(service->responses, operation, server);
	if (request && request->succeeded &&
	    (accepts_mismatch || has_matched(service->world, request)))
		service->unmatched &= ~(1u << operation);
	return request;
}

/* Returns the responders that only closed the connection. The client of an unmodified server
 * reports that like an error. With nodes missing, it may be the only way for a server to refuse. */
static uint64_t hung_up_on(const struct service *service, const struct tracked_operation *request)
{
	uint64_t servers = 0;

	if (!service->responses->scenario->traits.own_transport ||
	    !liveness_all_available(service->world))
		return 0;
	for (uint64_t left = request->responders; left; left &= left - 1) {
		process_id server = (process_id)lowest_bit(left);

		if (rejections_tag(request->id, server) == TEXT_CONNECTION_CLOSED &&
		    !(request->succeeded && server == request->server))
			servers |= left & -left;
	}
	return servers;
}

/* Returns whether the request may have been refused for a state that another type creates. */
static bool may_need_other_type(const struct service *service,
				const struct tracked_operation *request, unsigned operation)
{
	const struct app_operation *type = &service->app->operations[operation];

	return request->rejection == REJECTION_REFUSAL && !type->blind &&
	       (!type->reads || workload_undone(service->world) >> operation & 1);
}

/* Returns whether the check continues. */
static bool try_server(struct service *service, unsigned operation, process_id server)
{
	for (unsigned expired = 0; expired <= EXPIRED_SESSIONS; expired++) {
		const struct tracked_operation *request = send_request(service, operation, server);

		if (!request)
			return false;
		uint64_t hung_up = hung_up_on(service, request);

		service->requests[operation]++;
		service->hung_up |= hung_up;
		service->responded |= request->responders & ~hung_up;
		if (retry_is_served(service->retry.theatre, request, operation) ||
		    (service->is_alone && may_need_other_type(service, request, operation)))
			service->serving[operation] |= service_entry(request);
		if (!(service->serving[operation] >> server & 1) || !works(service, operation))
			service->failed[server][operation] = *request;
		if (request->rejection != REJECTION_UNKNOWN)
			break;
	}
	return true;
}

/* Returns the first pair from `pair` on that needs a request in this round, or PAIRS. */
static unsigned next_needed(const struct service *service, unsigned pair)
{
	for (; pair < PAIRS && service->mix >> pair / PROCESSES_MAX; pair++) {
		const unsigned operation = pair / PROCESSES_MAX;
		const process_id server = pair % PROCESSES_MAX;
		const bool is_tested = service->mix >> operation & 1 &&
				       service->servers >> server & 1;

		if (is_tested && is_needed(service, operation, server))
			return pair;
	}
	return PAIRS;
}

/* ---- Verdicts -------------------------------------------------------------------------------- */

static void report_silent(const struct service *service, process_id server)
{
	struct responses *responses = service->responses;
	char text[STALL_TEXT_MAX], name[8];

	responses->reported = true;
	stall_capture(service->world, responses->result->healed, responses->stall);
	stall_blame(service->world, responses->scenario,
		    &service->failed[server][lowest_bit(service->mix)], responses->stall, text);
	check_report(
		service->world, RULE_REQUEST_DROPPED, NO_PROCESS,
		"%s %sresponded to no request in %u rounds in a healthy, idle cluster, such as "
		"%s: a server may refuse or redirect, but it must respond",
		endpoint_name(server, name),
		service->hung_up >> server & 1 ? "closed its connections, and " : "",
		service->round, text);
}

/* Returns the last request of this type if it has no response, or else 0. */
static request_id last_unanswered(const struct service *service, unsigned operation)
{
	const struct tracked_operation *last = NULL;

	for (uint64_t left = service->servers; left; left &= left - 1) {
		const struct tracked_operation *request =
			&service->failed[lowest_bit(left)][operation];

		if (!last || request->id > last->id)
			last = request;
	}
	return last && last->waiting ? last->id : 0;
}

/* A backlog may end during the last round, so the drain awaits a request of this type even if a
 * later one of another type has succeeded. */
static void report_operation(const struct service *service, unsigned operation)
{
	const char *name = service->app->operations[operation].name;
	char servers[SET_TEXT_MAX], response[RESPONSE_TEXT_MAX], responses[SENTENCE_MAX] = "";
	size_t length = 0;
	unsigned quoted = 0;

	for (uint64_t left = service->servers; left && quoted < QUOTED_MAX; left &= left - 1) {
		responses_describe(&service->failed[lowest_bit(left)][operation], response);
		if (strstr(responses, response))
			continue;
		length += (size_t)snprintf(responses + length, sizeof(responses) - length, "; %s",
					   response);
		quoted++;
	}
	check_subject(service->world, "%s", name);
	slowness_report(service->world,
			(struct missed_bound){.request = last_unanswered(service, operation)},
			RULE_NEVER_SUCCEEDS,
			"%s never succeeded%s%s: %u requests were sent one at a time to %s%s", name,
			workload_undone(service->world) >> operation & 1 ? "" : " after the heal",
			is_accepted(service, operation) ? ", except to report a mismatch" : "",
			service->requests[operation], set_text(service->servers, servers),
			responses);
}

/* Reports or warns of the first operation type that some member does not serve. Returns whether it
 * reported a violation. */
static bool check_members(const struct service *service)
{
	struct responses *responses = service->responses;
	char set[SET_TEXT_MAX], response[RESPONSE_TEXT_MAX];

	for (uint32_t types = service->mix; types; types &= types - 1) {
		unsigned operation = lowest_bit(types);
		uint64_t refusing = service->members & ~service->serving[operation];
		const char *name = service->app->operations[operation].name;

		if (!refusing)
			continue;
		struct tracked_operation request = service->failed[lowest_bit(refusing)][operation];

		if (request.waiting && !responses->scenario->every_node_serves &&
		    slowness_excuses_operation(service->world, request.id, false))
			continue;
		request.succeeded &= request.entry == lowest_bit(refusing); /* Not elsewhere. */
		responses_describe(&request, response);
		set_text(refusing, set);
		if (!responses->scenario->every_node_serves) {
			/* If most results are late, no client has time to follow a redirect. */
			const struct workload_counts *counts = workload_counts(service->world);
			const bool is_hurried = request.rejection <= REJECTION_REDIRECT &&
						counts->late > counts->ok;

			obligations_note_as(&responses->result->obligations,
					    is_hurried ? DEMAND_IF_STRICT : DEMAND_STATED,
					    OBLIGATION_NODE_SERVES, set, 0, 1);
			return false;
		}
		check_subject(service->world, "%s", name);
		check_report(service->world, RULE_NODE_DOES_NOT_SERVE, NO_PROCESS,
			     "%s did not succeed through %s in %u rounds, although "
			     "run.every_node_serves is set; %s",
			     name, set, service->round, response);
		return true;
	}
	obligations_note(&responses->result->obligations, OBLIGATION_NODE_SERVES, "", 1, 0);
	service->retry.theatre->all_nodes_serve = !service->is_alone;
	return false;
}

/* Returns whether the cluster passed. */
static bool conclude(const struct service *service)
{
	uint64_t silent = service->members & ~service->responded;
	bool useful = true;

	/* If no server responds, those that hang up may lack a quorum. `usefulness` reports that.
	 */
	if (!service->responded)
		silent &= ~service->hung_up;
	if (silent) {
		report_silent(service, (process_id)lowest_bit(silent));
		return false;
	}
	for (uint32_t types = service->mix; types; types &= types - 1) {
		check_count(service->world, JUDGE_USEFULNESS, 1);
		if (works(service, lowest_bit(types)))
			continue;
		report_operation(service, lowest_bit(types));
		useful = false;
	}
	service->responses->unserved = !useful || check_members(service);
	return !service->responses->unserved;
}

/* Checks the type `only`, or all types if that is OPERATIONS_MAX. */
static bool check_types(struct responses *responses, unsigned only)
{
	struct world *world = responses->world;
	const struct workload_setup *workload = &responses->scenario->workload;
	const char *exemption = responses_exemption(world, responses->scenario);
	struct service service = {.responses = responses,
				  .retry = retry_begin(theatre_of(world), RETRY_SERVICE),
				  .world = world,
				  .is_alone = only < OPERATIONS_MAX,
				  .app = world->groups[workload->group].app,
				  .servers = liveness_servers(world, responses->scenario)};

	assert(!workload_open(world));
	if (exemption) {
		check_skipped(world, JUDGE_USEFULNESS, exemption);
		return true;
	}
	for (unsigned i = 0; i < OPERATIONS_MAX; i++)
		service.mix |= (uint32_t)(service.is_alone ? i == only : workload->weight[i] != 0)
			       << i;
	if (!service.mix)
		return true;
	for (unsigned i = 0; !service.is_alone && service.app->operations[i].name; i++)
		service.unmatched |= (uint32_t)service.app->operations[i].compares << i;
	service.members = service_members(world, responses->scenario);
	service.failed = world_take(world, world->process_count * sizeof(*service.failed));
	responses->dropped = false;
	unsigned pair = next_needed(&service, 0);

	do {
		for (; pair < PAIRS; pair = next_needed(&service, pair + 1))
			if (!try_server(&service, pair / PROCESSES_MAX, pair % PROCESSES_MAX))
				return false;
		/* A membership change from before the heal may complete only now. */
		service.members &= service_members(world, responses->scenario);
		if ((exemption = liveness_exemption(world, responses->scenario))) {
			check_skipped(world, JUDGE_USEFULNESS, exemption);
			return true;
		}
		service.round++;
		pair = next_needed(&service, 0);
	} while (retry_again(&service.retry, pair < PAIRS ? RETRY_FAILED : 0));
	return run_continues(theatre_of(world)) && conclude(&service);
}

bool service_check(struct responses *responses)
{
	const unsigned first = scenario_first_operation(responses->scenario);

	if (first < OPERATIONS_MAX && !check_types(responses, first))
		return false;
	workload_restrict(responses->world, OPERATIONS_MAX);
	return check_types(responses, OPERATIONS_MAX);
}

void service_blame_server(struct responses *responses, struct tracked_operation request)
{
	struct world *world = responses->world;
	uint64_t others = liveness_servers(world, responses->scenario) &
			  ~((uint64_t)1 << request.server);
	unsigned operation = responses_operation_like(responses, &request);

	if (!request.waiting || request.retriable || !others || responses->reported ||
	    workload_open(world) || responses_exemption(world, responses->scenario))
		return;
	const struct tracked_operation *control = retry_send(
		theatre_of(world),
		tracking_invocation(world, operation, (process_id)lowest_bit(others)), true);

	if (control && control->responders)
		responses_check_request(responses, operation, request.server);
}

/*
 * Liveness, in three parts. Within thirty patiences of the protocol, and the time that an operation
 * has, the healed cluster settles: an operation begun after the heal was answered, none is open,
 * members agree, and no leader was elected for one and a half patiences. Then every client asks
 * once more, and where all was healed every one is answered. And until the scenario ends it stays
 * so: an election makes it settle anew, unless a probe caused it. Along the way, responses.c checks
 * single requests, and service.c sends each operation type through each server.
 */
#include "sim/run/after_heal/liveness.h"

#include "sim/base/compare.h"
#include "sim/base/text.h"
#include "sim/check/monitor.h"
#include "sim/check/rules.h"
#include "sim/faults/commands.h"
#include "sim/faults/servers.h"
#include "sim/run/after_heal/final_checks.h"
#include "sim/run/after_heal/recovery.h"
#include "sim/run/after_heal/retry.h"
#include "sim/run/after_heal/service.h"
#include "sim/run/after_heal/transactions.h"
#include "sim/run/context.h"
#include "sim/run/experiments/slowness.h"
#include "sim/run/known_crashes.h"
#include "sim/run/phase.h"
#include "sim/run/requests/backlog.h"
#include "sim/scenario/workload/first_operation.h"

enum {
	PROBES_A_PATIENCE = 4,
	CALM = PROBES_A_PATIENCE * 3 / 2, /* probes without an election */
	SEARCH_PATIENCES = 10,            /* After this long, probes go only to restored servers. */
	SETTLING_EVENTS = 5000,           /* The least that `run.safety_only` waits for. */
	STARTUP_SYNCS = 5000,             /* The most for which a starting server gets more time. */
	LEADER_ROUNDS = 3,                /* The most rounds of requests to the leader alone. */
	DEMANDS_MAX = 4,  /* The most requests that only serve to cause an election. */
	ELECTION_PATIENCES = 3, /* An election this soon after a probe may be its consequence. */
	IDLE_PATIENCES = 12, /* The pause in the probes after such an election. */
	FEW_CLIENTS = 16, /* This many clients always probe at once. */
};

struct watch {
	struct world *world;
	const struct scenario *scenario;
	struct run_result *result;
	struct stall *stall;
	nanoseconds patience, deadline;
	uint64_t asked_before_heal; /* operations */
	uint32_t elections;         /* All that the last poll has seen. */
	uint32_t demanded;          /* Those of them that a probe may have caused. */
	uint64_t late;              /* workload_counts.late at the last election. */
	uint64_t not_now;           /* workload_counts.not_now at the last poll. */
	unsigned calm;              /* The number of settled polls since the last election. */
	bool on_demand; /* A probe has caused an election, and the leader has not been tested since.
			 */
	bool elects_by_timeout; /* That test has shown that a single request causes none. */
	bool leader_failed;     /* That test has failed, so it must be repeated. */
	unsigned demands;       /* The number of requests by demand_election(). */
	struct unsettled state;
	bool answered; /* an operation that was begun after the heal */
	/* The last round, in which every client asks once more. */
	bool asking, everyone_answered;
	nanoseconds asking_until;
	unsigned probes;         /* Started in that round. */
	unsigned batch, probed;  /* The most probes of a round, and their sum in earlier batches. */
	uint64_t invoked;        /* workload_counts.invoked at the last poll. */
	nanoseconds last_load;   /* The last poll at which an operation was new or open. */
	nanoseconds idle_until;  /* No round of probes starts earlier. */
	nanoseconds relief;      /* What relieve_from_probes() has added to the deadline. */
	uint64_t resignations;   /* world.resignations at the start of the last round. */
	process_id leader;       /* The leader at that time, or NO_PROCESS. */
	uint64_t leader_term;    /* Its inspector `term`, or 0. */
	bool has_left_role;      /* Since then, its inspectors have shown a resignation. */
	bool is_relieved;        /* It will add no more. */
	uint64_t not_now_before; /* workload_counts.not_now at its start. */
	nanoseconds observed;    /* The time of the last look(). Later requests advance the clock. */
	struct responses responses;
	bool round_is_quiet; /* The clients' retries were held back in the last round. */
	uint32_t syncs_at_heal[PROCESSES_MAX];
	bool commands_checked, service_checked;
	bool violated;
};

/* Returns whether another probe would only hinder the open ones: the leader's processor has a long
 * queue, or transactions are being retried, perhaps because they conflict. */
static bool is_congested(const struct watch *watch)
{
	struct world *world = watch->world;
	const process_id leader = world_leader(world, watch->scenario->workload.group);

	if (!workload_open(world) || workload_counts(world)->invoked == watch->asked_before_heal)
		return false;
	if (leader != NO_PROCESS &&
	    world_process(world, leader)->busy_until > world->now + watch->patience)
		return true;
	return world->setup->parts && theatre_of(world)->entry_servers &&
	       workload_counts(world)->not_now != watch->not_now && liveness_all_available(world);
}

static void settle_again(struct watch *watch)
{
	watch->calm = 0;
	watch->asking = watch->everyone_answered = watch->on_demand = false;
	watch->result->settled = 0;
}

/* Without a reported step-down, a resignation shows as a lost role in an unchanged term. */
static void note_role(struct watch *watch)
{
	struct world *world = watch->world;

	if (watch->asking && watch->leader_term && !watch->has_left_role)
		watch->has_left_role =
			world_leader(world, watch->scenario->workload.group) == NO_PROCESS &&
			world_process(world, watch->leader)->status == UP &&
			world_inspect(world, watch->leader, "term", 0) == watch->leader_term;
}

/* Returns whether the leader has resigned during the round of probes, or has been replaced too soon
 * for a timeout. Otherwise it fell silent under load. */
static bool has_abdicated(const struct watch *watch)
{
	struct world *world = watch->world;
	const nanoseconds elected = theatre_of(world)->health.changed;
	const nanoseconds since = elected - health_shortest_timeout(watch->scenario) / 2;

	if (world->resignations != watch->resignations || watch->has_left_role ||
	    watch->asking_until - liveness_response_time(watch->scenario) > since)
		return true;
	for (size_t i = history_count(world); i-- > 0 && history_at(world, i)->time > since;)
		if (history_at(world, i)->type == HISTORY_OK && history_at(world, i)->time <= elected)
			return true;
	return false;
}

/* The load of a round of probes can make a leader abdicate, for example after a number of entries.
 * That is no instability, so the cluster gets idle time to settle again, and the next rounds are
 * smaller. An election that even single probes keep causing gets no more time. An election in idle
 * time refutes the excuse, and takes the extra time back. */
static void relieve_from_probes(struct watch *watch)
{
	const nanoseconds now = watch->world->now;

	if (now - watch->last_load > ELECTION_PATIENCES * watch->patience) {
		watch->is_relieved |= watch->relief > 0;
		watch->deadline -= watch->relief;
		watch->relief = watch->idle_until = 0;
	} else if (watch->asking && !watch->is_relieved && has_abdicated(watch)) {
		const nanoseconds extra = greater(
			0, now + LIVENESS_SETTLE_PATIENCES * watch->patience - watch->deadline);

		watch->is_relieved = watch->batch == 1;
		watch->batch = (watch->batch + 1) / 2;
		watch->idle_until = now + IDLE_PATIENCES * watch->patience;
		watch->relief += extra;
		watch->deadline += extra;
	}
}

/* An election unsettles the cluster, unless the probes have caused it. Proposers may then compete
 * until they have served all probes. Returns whether there was one since the last call. */
static bool note_elections(struct watch *watch)
{
	struct world *world = watch->world;

	if (world->observed[SAW_LEADER_ELECTED] == watch->elections)
		return false;
	watch->on_demand |= watch->asking && !watch->elects_by_timeout &&
			    tracking_elections_on_demand(world) != watch->demanded;
	watch->elections = world->observed[SAW_LEADER_ELECTED];
	watch->demanded = tracking_elections_on_demand(world);
	watch->calm = 0;
	/* The first probes can leave a backlog, which causes elections while it is served. */
	if (watch->answered && !watch->batch && workload_counts(world)->late != watch->late)
		watch->deadline = greater(watch->deadline,
					  world->now + liveness_response_time(watch->scenario));
	watch->late = workload_counts(world)->late;
	if (!watch->on_demand ||
	    world->now >= watch->asking_until + LIVENESS_SETTLE_PATIENCES * watch->patience) {
		relieve_from_probes(watch);
		settle_again(watch);
	}
	return true;
}

static void look(struct watch *watch)
{
	struct world *world = watch->world;

	watch->observed = world->now;
	watch->answered = watch->scenario->workload.clients == 0 ||
			  workload_freshest(world) > watch->asked_before_heal;
	/* Not at once, so that a saved scenario replays the same events after its heal. */
	if (!watch->answered &&
	    world->now >= watch->result->healed + SEARCH_PATIENCES * watch->patience)
		theatre_of(world)->entry_servers = liveness_servers(world, watch->scenario);
	if (!watch->answered && !is_congested(watch))
		workload_probe(world, theatre_of(world)->entry_servers);
	watch->not_now = workload_counts(world)->not_now;
	if (workload_open(world) || watch->invoked != workload_counts(world)->invoked)
		watch->last_load = world->now;
	watch->invoked = workload_counts(world)->invoked;
	check_settled(world, watch->scenario->workload.group, faults_core(world),
		      workload_open(world), &watch->state);
	if (watch->state.settled && commands_busy(world))
		watch->state = (struct unsettled){.rule_id = RULE_OPERATIONS_PENDING,
						  .why = "an operator's command is still running"};
	note_role(watch);
	if (note_elections(watch))
		return;
	if (watch->answered && watch->state.settled && ++watch->calm > CALM &&
	    !watch->result->settled) {
		watch->result->settled = world->now;
		monitor_publish(world,
				&(struct monitor_event){.kind = ON_IDLE, .node = NO_PROCESS});
	}
}

uint64_t liveness_available(struct world *world)
{
	uint64_t available = faults_core(world) & first_bits(world->process_count);

	for (uint64_t left = available; left; left &= left - 1)
		if (world_process(world, (process_id)lowest_bit(left))->status == SILENT)
			available &= ~(left & -left);
	return available;
}

bool liveness_all_available(struct world *world)
{
	return liveness_available(world) ==
	       (first_bits(world->process_count) & ~membership_outsiders(world));
}

uint64_t liveness_servers(struct world *world, const struct scenario *scenario)
{
	return liveness_available(world) & world->groups[scenario->workload.group].servers;
}

bool liveness_serves_all_keys(struct world *world, const struct scenario *scenario)
{
	if (world->groups[scenario->workload.group].protocol->own_logs)
		return liveness_all_available(world);
	return liveness_servers(world, scenario) != 0;
}

nanoseconds liveness_response_time(const struct scenario *scenario)
{
	return scenario->workload.timeout +
	       LIVENESS_RESPONSE_PATIENCES * scenario_patience(scenario);
}

/* Returns how many clients may probe at once without overloading the cluster: the workload's peak
 * concurrency, or as many as it can serve in sequence before a client retries by default.
 * Without `connect`, as in fuzzing and regression tests, all clients probe at once. */
static unsigned probe_batch(struct world *world, const struct scenario *scenario)
{
	enum { RETRIES_PER_TIMEOUT = 20 };
	const struct workload_setup *workload = &scenario->workload;
	const bool is_burst = workload->clients <= FEW_CLIENTS || !workload->connect;
	int64_t open = 0, peak = 1, served = 0;
	nanoseconds total = 0;

	for (size_t i = 0; !is_burst && i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type <= HISTORY_INFO)
			open += record->type == HISTORY_INVOKE ? 1 : -1;
		peak = greater(peak, open);
		if (record->type == HISTORY_OK) {
			served++;
			total += record->time - history_at(world, record->invocation)->time;
		}
	}
	if (!served)
		return workload->clients;
	const int64_t in_sequence = workload->timeout / RETRIES_PER_TIMEOUT / (total / served + 1);

	return (unsigned)lesser(greater(peak, in_sequence), workload->clients);
}

static void start_probes(struct watch *watch, unsigned most)
{
	struct world *world = watch->world;

	watch->asking = true;
	watch->asking_until = world->now + liveness_response_time(watch->scenario);
	watch->not_now_before = workload_counts(world)->not_now;
	watch->resignations = world->resignations;
	watch->leader = world_leader(world, watch->scenario->workload.group);
	watch->leader_term =
		watch->leader == NO_PROCESS ? 0 : world_inspect(world, watch->leader, "term", 0);
	watch->has_left_role = false;
	watch->round_is_quiet = responses_track_round(&watch->responses);
	workload_probe_round(world, most, theatre_of(world)->entry_servers);
	watch->probes = workload_probes_unanswered(world);
}

/* Returns true if the round of probes itself overloaded the cluster: responses were still arriving
 * in the second half of the clients' timeout. Conflicting transactions can cause this at any
 * network speed, if each deadlock takes a timeout to resolve. */
static bool round_overloaded(const struct watch *watch)
{
	const struct scenario *scenario = watch->scenario;
	nanoseconds started = watch->asking_until - liveness_response_time(scenario);

	for (size_t i = history_count(watch->world); i-- > 0;) {
		const struct history_record *record = history_at(watch->world, i);

		if (record->type == HISTORY_OK || record->type == HISTORY_FAIL)
			return record->time > started + scenario->workload.timeout / 2;
	}
	return false;
}

/* Returns whether a full queue may have dropped the missing probes. A retry would have found room. */
static bool may_have_overflowed(const struct watch *watch, unsigned missing)
{
	struct world *world = watch->world;
	const nanoseconds started = watch->asking_until - liveness_response_time(watch->scenario);
	unsigned sent_once = 0;

	for (size_t i = history_count(world); i-- > 0 && history_at(world, i)->time >= started;) {
		const struct history_record *end = history_at(world, i);

		sent_once += end->type == HISTORY_INFO && !history_at(world, end->invocation)->retried;
	}
	return sent_once >= missing && watch->probes - missing >= BACKLOG_LEAST;
}

/* Returns false if a probe is overdue. A cluster may shed part of the burst, be overloaded by it,
 * change its leader for it, or open a session so late that the client no longer sends its probe.
 * If it served other probes, the missing ones are then repeated in a smaller round. */
static bool heard_everyone(struct watch *watch)
{
	struct world *world = watch->world;
	unsigned missing = workload_probes_unanswered(world);

	if (watch->round_is_quiet && watch->responses.round_overdue) {
		start_probes(watch, watch->batch); /* This time with retries. */
		return true;
	}
	if (missing && world->now < watch->asking_until)
		return true;
	if (!missing &&
	    watch->probed + watch->batch < lesser(watch->scenario->workload.clients, PROBES_MAX)) {
		watch->probed += watch->batch;
		watch->deadline += world->now -
				   (watch->asking_until - liveness_response_time(watch->scenario));
		start_probes(watch, watch->batch);
		return true;
	}
	watch->everyone_answered = !missing || !liveness_all_available(world);
	if (watch->everyone_answered)
		return true;
	bool shed = watch->on_demand || workload_counts(world)->not_now != watch->not_now_before ||
		    workload_probe_missed_session(world) || may_have_overflowed(watch, missing) ||
		    (!watch->scenario->safety_only && round_overloaded(watch));

	if (missing == watch->probes && watch->on_demand) {
		settle_again(watch); /* The elections served no probe. */
		return true;
	}
	if (missing == watch->probes || !shed)
		return false;
	start_probes(watch, missing);
	return true;
}

/* ---- Is it over? ----------------------------------------------------------------------------- */

const char *liveness_exemption(struct world *world, const struct scenario *scenario)
{
	if (scenario->safety_only)
		return "run.safety_only is set";
	if (theatre_of(world)->crashes)
		return KNOWN_CRASH_REASON;
	if (theatre_of(world)->slow)
		return "the system was too slow for this check";
	return faults_damage_explains_outage(world) ? LIVENESS_NEEDS_DAMAGED_NODE : NULL;
}

static void convict(struct watch *watch, enum rule_id rule, const char *why)
{
	const struct run_result *result = watch->result;

	watch->violated = true;
	if (liveness_exemption(watch->world, watch->scenario))
		return;
	stall_capture(watch->world, result->healed, watch->stall);
	slowness_report(watch->world,
			(struct missed_bound){.unsettled = true, .observed = watch->observed}, rule,
			"%s (%lld ms after the heal at %lld ms): a healed cluster must respond and "
			"converge within 30 protocol timeouts of %lld ms plus one client timeout",
			why, (long long)((watch->observed - result->healed) / 1000000),
			(long long)(result->healed / 1000000),
			(long long)(watch->patience / 1000000));
}

void liveness_report_unanswered(struct world *world, const struct tracked_operation *operation,
				bool unsettled)
{
	struct theatre *theatre = theatre_of(world);
	const struct missed_bound miss = {.unsettled = unsettled};
	char text[STALL_TEXT_MAX], response[RESPONSE_TEXT_MAX];

	stall_capture(world, theatre->result->healed, &theatre->stall);
	stall_blame(world, theatre->scenario, operation, &theatre->stall, text);
	if (operation->rejection && !operation->waiting) {
		slowness_report(world, miss, RULE_NO_RESPONSE_WHEN_SETTLED,
				"%s was retried until its timeout, and %s: a settled cluster must "
				"complete a request",
				text, responses_describe(operation, response));
		return;
	}
	slowness_report(world, miss, RULE_NO_RESPONSE_WHEN_SETTLED,
			"%s got no result: a settled cluster must respond within %d protocol "
			"timeouts of %lld ms plus one client timeout",
			text, LIVENESS_RESPONSE_PATIENCES,
			(long long)(scenario_patience(theatre->scenario) / 1000000));
}

static void report_unanswered_probe(struct watch *watch)
{
	const struct tracked_operation *probe;

	watch->violated = true;
	if (liveness_exemption(watch->world, watch->scenario))
		return;
	for (unsigned i = 0; (probe = tracking_operation(watch->world, i)); i++)
		if (workload_probe_unanswered(watch->world, probe->id))
			break;
	assert(probe);
	struct tracked_operation unanswered = *probe;

	service_blame_server(&watch->responses, unanswered);
	if (watch->world->stop || watch->result->cut_short ||
	    liveness_exemption(watch->world, watch->scenario))
		return;
	liveness_report_unanswered(watch->world, &unanswered, true);
}

/* The final checks precede the last requests, whose failure would be only a symptom. Returns
 * whether the run continues. */
static bool check_commands(struct watch *watch)
{
	struct world *world = watch->world;
	const nanoseconds before = world->now;

	watch->commands_checked = true;
	if (!transactions_await(theatre_of(world), NULL))
		return false;
	if (!final_checks_run(world, watch->scenario, watch->responses.until, watch->result)) {
		watch->violated = check_convicted(world);
		return false;
	}
	watch->deadline += world->now - before;
	return true;
}

/* Sends a single request to one server after another, without retries. Returns whether one was
 * served after it had caused an election. */
static bool request_elects(const struct watch *watch, uint64_t servers)
{
	struct world *world = watch->world;
	const struct tracked_operation any = {.operation = OPERATIONS_MAX};
	const unsigned type = responses_operation_like(&watch->responses, &any);

	tracking_follow_elections(world, 0);
	for (; servers; servers &= servers - 1) {
		const uint32_t before = tracking_elections_on_demand(world);
		const struct tracked_operation *request = retry_send(
			theatre_of(world),
			tracking_invocation(world, type, (process_id)lowest_bit(servers)), true);

		if (!request)
			return false;
		if (request->succeeded && tracking_elections_on_demand(world) != before)
			return true;
	}
	return false;
}

/* Confirms that the elections were on demand: a single request can cause one, but not if it goes
 * to the leader. Returns whether the run continues. */
static bool test_leader(struct watch *watch)
{
	struct world *world = watch->world;
	const struct workload_setup *workload = &watch->scenario->workload;
	const bool is_repeated = watch->leader_failed;

	watch->on_demand = watch->leader_failed = false;
	if (!is_repeated && !request_elects(watch, liveness_servers(world, watch->scenario))) {
		watch->elects_by_timeout = true;
		watch->deadline += world->now - watch->result->settled;
		settle_again(watch);
		return run_continues(theatre_of(world));
	}
	const process_id leader = world_leader(world, workload->group);

	if (leader == NO_PROCESS || !(liveness_servers(world, watch->scenario) >> leader & 1))
		return true;
	/* A failed candidate's ballot may cause one more election. */
	for (unsigned round = 0; round < LEADER_ROUNDS; round++) {
		watch->elections = world->observed[SAW_LEADER_ELECTED];
		watch->demanded = tracking_elections_on_demand(world);
		for (unsigned type = 0; type < OPERATIONS_MAX; type++)
			if (workload->weight[type] &&
			    !responses_check_request(&watch->responses, type, leader))
				return false;
		if (world->observed[SAW_LEADER_ELECTED] == watch->elections)
			return true;
	}
	watch->leader_failed = true;
	settle_again(watch);
	return true;
}

/* Without an election timer, an idle cluster may lack a leader, or have an outdated one. Returns
 * whether a request has cured that. */
static bool demand_election(struct watch *watch)
{
	struct world *world = watch->world;
	const uint64_t servers = liveness_servers(world, watch->scenario);
	const uint64_t stragglers = watch->state.stragglers & servers;

	if (!liveness_lacks_leader(&watch->state) || responses_exemption(world, watch->scenario) ||
	    watch->demands++ == DEMANDS_MAX ||
	    !request_elects(watch, stragglers ? stragglers : servers))
		return false;
	watch->asking_until = world->now;
	watch->deadline = world->now + LIVENESS_SETTLE_PATIENCES * watch->patience;
	return true;
}

/* Returns whether there is nothing more to wait for. */
static bool over(struct watch *watch)
{
	const struct run_result *result = watch->result;

	if (result->settled && !watch->commands_checked && !check_commands(watch))
		return true;
	nanoseconds now = watch->world->now;

	if (result->settled && !watch->batch)
		watch->batch = probe_batch(watch->world, watch->scenario);
	if (result->settled && !watch->asking && now >= watch->idle_until)
		start_probes(watch, watch->batch);
	if (watch->asking && !watch->everyone_answered && !heard_everyone(watch)) {
		report_unanswered_probe(watch);
		return true;
	}
	if (watch->violated)
		return true;
	if (watch->everyone_answered && watch->state.settled && !watch->service_checked) {
		watch->service_checked = true;
		if (!service_check(&watch->responses)) {
			watch->violated = watch->responses.unserved;
			return true;
		}
		watch->asking_until += watch->world->now - now;
		watch->deadline += watch->world->now - now;
		return false; /* The cluster must be settled after those requests too. */
	}
	if (watch->everyone_answered && watch->state.settled &&
	    (watch->on_demand || watch->leader_failed))
		return watch->calm > CALM && !test_leader(watch);
	if (watch->everyone_answered && watch->state.settled && now >= watch->scenario->duration)
		return true;
	if (now < (result->settled
			   ? watch->asking_until + LIVENESS_SETTLE_PATIENCES * watch->patience
			   : watch->deadline))
		return false;
	if (result->settled && watch->state.settled)
		return false; /* only the scenario's end is waited for */
	/* The cluster settled in time. Only an election would make its leader unstable. */
	if (watch->calm && watch->state.settled)
		return false;
	if (watch->answered && !workload_open(watch->world) && demand_election(watch))
		return false;
	if (!run_continues(theatre_of(watch->world)))
		return true;
	/* Pending probes are only a symptom of the election that they have just caused. */
	const bool is_electing = (watch->leader_failed || watch->elects_by_timeout) &&
				 watch->state.rule_id == RULE_OPERATIONS_PENDING;

	if (!watch->answered)
		convict(watch, RULE_NO_RESPONSE_AFTER_HEAL,
			scenario_first_operation(watch->scenario) < OPERATIONS_MAX
				? "no operation invoked after the heal succeeded (all had the type "
				  "run.first_operation)"
				: "no operation invoked after the heal succeeded");
	else if (!watch->state.settled && !is_electing)
		convict(watch, (enum rule_id)watch->state.rule_id, watch->state.why);
	else if (watch->elections)
		convict(watch, RULE_LEADER_UNSTABLE, "the leader is still changing");
	else
		convict(watch, RULE_SETTLES_INTERMITTENTLY, "the cluster does not stay settled");
	return true;
}

/* The nodes whose disks were wiped or corrupted at any time. */
static uint64_t damaged_nodes(const struct world *world)
{
	uint64_t nodes = 0;

	for (unsigned i = 0; i < faults_count(world); i++) {
		enum fault_needs needs = fault_kinds[faults_fault(world, i)->kind].needs;

		if (needs == NEEDS_WIPE || needs == NEEDS_DETECTED_ROT)
			nodes |= faults_state(world, i)->hit.processes;
	}
	return nodes;
}

/* After a known violation, the run continues. The last probes may still be replicating. */
static void await_last_probes(struct watch *watch)
{
	struct world *world = watch->world;

	for (unsigned i = 0; i < LIVENESS_SETTLE_PATIENCES && (!i || !watch->state.settled); i++) {
		if (world->stop || !run_advance(theatre_of(world), watch->patience))
			return;
		check_settled(world, watch->scenario->workload.group, faults_core(world),
			      workload_open(world), &watch->state);
	}
}

static void check_final_state(const struct watch *watch)
{
	struct world *world = watch->world;
	const struct workload_setup *workload = &watch->scenario->workload;
	bool stopped = world->stop, settled = watch->state.settled && watch->result->settled;
	bool replicas_differ = !watch->state.settled &&
			       (watch->state.rule_id == RULE_REPLICA_LAGS ||
				watch->state.rule_id == RULE_REPLICA_STATE_DIFFERS);
	struct monitor_run run = {.group = workload->group,
				  .keys = workload->keys,
				  .consistency = watch->result->consistency,
				  .core = faults_core(world),
				  .damaged = damaged_nodes(world),
				  .quiescent = watch->state.settled,
				  .obligations = &watch->result->obligations};

	if (!stopped && run.quiescent && !transactions_await(theatre_of(world), &run))
		return;
	if ((run.quiescent || !watch->scenario->safety_only) && (!stopped || replicas_differ))
		check_convergence(world, run.group, run.core);
	if (!stopped)
		check_memory(world);
	if (!stopped && run.quiescent)
		check_locks(world, run.core);
	if (!stopped && settled)
		monitor_publish_run(world, ON_SETTLED, &run);
	monitor_publish_run(world, ON_FINAL_STATE, &run);
	if (!settled)
		check_did_not_settle(world);
}

bool liveness_advance(struct world *world, nanoseconds duration, nanoseconds until,
		      struct run_result *result)
{
	nanoseconds next = world->now + duration;
	bool cut = until && next > until;
	const char *limit;

	phase_update(theatre_of(world));
	world_run(world, cut ? until : next, &limit);
	result->cut_short = cut && !world->stop;
	return !cut && !world->stop;
}

/* Checks the state of a cluster that recovery_await() has found to be recovered. */
static void conclude_on_recovery(struct world *world, const struct scenario *scenario,
				 struct run_result *result)
{
	static const char reason[] = "run.end_on_recovery ended the run before this check";

	result->ended_on_recovery = true;
	for (unsigned i = 0; i < judge_count; i++)
		if (i == JUDGE_LIVENESS || judges[i].needs_settling)
			check_skipped(world, (enum judge)i, reason);
	check_final_state(&(struct watch){
		.world = world, .scenario = scenario, .result = result, .state.settled = true});
}

/* With `run.safety_only`, the wait serves only the final reads. An overloaded cluster may never
 * settle, and a program that has never served a request has no write to lose. */
static bool is_futile(const struct watch *watch, uint64_t events_most)
{
	struct world *world = watch->world;
	const struct scenario *scenario = watch->scenario;

	if (!scenario->safety_only)
		return false;
	return world->events > events_most ||
	       (world->setup->traits.out_of_process && !watch->answered &&
		!workload_counts(world)->ok &&
		world->now >= scenario->duration + liveness_response_time(scenario));
}

/* A server may sync each of its files before it becomes ready. PostgreSQL has about 1,000 of them,
 * so the time depends on the disk, and not on a timeout. A server that restarts its own workers
 * still counts as ready, so only the lack of responses shows that recovery. */
static bool is_syncing_at_startup(const struct watch *watch)
{
	struct world *world = watch->world;

	for (process_id id = 0; watch->scenario->traits.slow_start && id < world->process_count;
	     id++) {
		const struct process *node = world_process(world, id);

		if (node->status == UP && node->disk.syncing &&
		    node->disk.syncs - watch->syncs_at_heal[id] < STARTUP_SYNCS &&
		    (!watch->answered || world_inspect(world, id, "awaits_readiness", 0)))
			return true;
	}
	return false;
}

/* Ends the wait for a cluster that rightly cannot settle. Returns whether this is one. */
static bool give_up_after_damage(struct watch *watch)
{
	if (!faults_damage_has_stopped_cluster(watch->world))
		return false;
	const char *reason = liveness_exemption(watch->world, watch->scenario);

	if (!reason)
		reason = "more than a minority of the nodes have stopped on damaged files";
	check_skipped(watch->world, JUDGE_LIVENESS, reason);
	check_skipped(watch->world, JUDGE_USEFULNESS, reason);
	watch->state = (struct unsettled){0};
	check_final_state(watch);
	return true;
}

static void note_settling(const struct watch *watch)
{
	const struct unsettled *state = &watch->state;
	const uint64_t unsettled = state->settled      ? 0
				   : state->stragglers ? state->stragglers
						       : state->voters;

	check_count(watch->world, JUDGE_LIVENESS, 1);
	obligations_note(&watch->result->obligations, OBLIGATION_VOTER_SETTLES, "",
			 count_bits(state->voters & ~unsettled), count_bits(unsettled));
}

bool liveness_await_settling(struct world *world, const struct scenario *scenario,
			     nanoseconds until, struct run_result *result, struct stall *stall)
{
	nanoseconds patience = scenario_patience(scenario);
	nanoseconds poll = patience < PROBES_A_PATIENCE ? 1 : patience / PROBES_A_PATIENCE;
	uint64_t events_most = 2 * world->events + SETTLING_EVENTS;
	struct watch watch = {
		.world = world,
		.scenario = scenario,
		.result = result,
		.stall = stall,
		.patience = patience,
		.deadline = world->now + LIVENESS_SETTLE_PATIENCES * patience +
			    scenario->workload.timeout,
		.asked_before_heal = workload_counts(world)->invoked,
		.elections = world->observed[SAW_LEADER_ELECTED],
		.demanded = tracking_elections_on_demand(world),
		.responses = {.world = world,
			      .scenario = scenario,
			      .until = until,
			      .result = result,
			      .stall = stall},
	};

	for (process_id id = 0; id < world->process_count; id++)
		watch.syncs_at_heal[id] = world_process(world, id)->disk.syncs;
	responses_begin(&watch.responses);
	do {
		/* The polls stay on one grid, however long responses.c has waited. */
		if (!liveness_advance(world, poll - (world->now - result->healed) % poll, until,
				      result))
			return false;
		if (give_up_after_damage(&watch))
			return false;
		nanoseconds before = world->now;

		if (!responses_await(&watch.responses))
			return false;
		watch.deadline += world->now - before; /* The clients could not retry meanwhile. */
		watch.deadline += is_syncing_at_startup(&watch) ? poll : 0;
		look(&watch);
		message_loop_check(theatre_of(world), watch.state.settled && watch.answered);
		watch.violated |= is_futile(&watch, events_most);
	} while (!over(&watch));
	if (!watch.violated && (world->stop || result->cut_short))
		return false;
	if (liveness_exemption(world, scenario))
		check_skipped(world, JUDGE_LIVENESS, liveness_exemption(world, scenario));
	else
		note_settling(&watch);
	if (responses_exemption(world, scenario))
		check_skipped(world, JUDGE_USEFULNESS, responses_exemption(world, scenario));
	if (watch.violated && !liveness_exemption(world, scenario))
		await_last_probes(&watch);
	check_final_state(&watch);
	/* A node that keeps crashing must not prevent the final reads. */
	watch.violated &= !theatre_of(world)->crashes ||
			  result->consistency != CONSISTENCY_LINEARIZABLE;
	return run_continues(theatre_of(world)) && !watch.violated && !workload_open(world);
}

bool liveness_phase(struct world *world, const struct scenario *scenario, nanoseconds until,
		    struct run_result *result, struct stall *stall)
{
	/* Under a weaker consistency, only a settled cluster reveals a lost write. */
	if (scenario->end_on_recovery && result->consistency == CONSISTENCY_LINEARIZABLE) {
		if (recovery_await(world, scenario, until, 2 * world->events + SETTLING_EVENTS,
				   result)) {
			if (!final_checks_run(world, scenario, until, result))
				return false;
			conclude_on_recovery(world, scenario, result);
			return !world->stop;
		}
		if (world->stop || result->cut_short)
			return false;
	}
	return liveness_await_settling(world, scenario, until, result, stall);
}

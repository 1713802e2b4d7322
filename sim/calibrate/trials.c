/* The trials, in order. Each one uses the times that the earlier ones have measured. */
#include <stdlib.h>

#include "sim/calibrate/internal.h"
#include "sim/external/catalog.h"
#include "sim/external/external.h"
#include "sim/run/failover.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/workload/clients.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/progress.h"
#include "sim/server_config/defaults.h"
#include "sim/world/groups/declarations.h"

enum { OPERATIONS_BEFORE_FAULT = 20 };

static struct declarations declared(const struct cluster_group *group)
{
	return declarations_resolve(group->protocol, group_options(group));
}

/* Returns whether every group's fault model has the fault. Otherwise the trial is skipped. */
static bool allows(struct calibration *state, enum fault_number kind, nanoseconds lasts)
{
	for (unsigned i = 0; i < state->scenario->group_count; i++) {
		const struct cluster_group *group = &state->scenario->groups[i];

		if (group_excludes(state->scenario, group, &(struct fault){kind, .lasts = lasts}) ||
		    external_traits(group->protocol)->avoided_faults >> kind & 1) {
			calibrate_report(state, SKIPPED, "`%s` is outside the fault model",
					 fault_name(kind));
			return false;
		}
	}
	return true;
}

/* Reports a failure, and offers a member of `survives` that excludes it. It takes over `value`. */
static void fail_and_offer(struct calibration *state, const char *key, json_t *value)
{
	calibrate_fail(state);
	const bool failed = state->seen.outcome != RUN_UNKNOWN && state->seen.outcome != RUN_DIED;

	if (failed && state->scenario->traits.configurable)
		put(state->row, "exclusion", json_pack("{s+:O}", "server.survives.", key, value));
	else if (failed)
		put_text(state->row, "hint",
			 state->scenario->traits.fixed_environment
				 ? "`maelstrom.faults` can exclude this fault"
				 : "the protocol's `survives` can exclude this fault");
	if (state->scenario->traits.configurable && state->seen.outcome == RUN_VIOLATED)
		put_text(state->row, "hint",
			 strstr(state->seen.finding.id, "/liveness/") && state->seen.log_error[0]
				 ? "if the server logs an error and waits for a restart by design, "
				   "match that line with `server.restart_on`"
				 : "to keep testing this fault, list the finding in a file for "
				   "`ordeal fuzz --known`");
	json_decref(value);
}

/* Returns the length of the latest run's recovery, or 0 if it has not recovered. */
static nanoseconds measure_recovery(struct calibration *state)
{
	const struct trial_result *seen = &state->seen;
	const nanoseconds time = greater(seen->served, greater(seen->ready, seen->led));

	if (seen->ready < 0 || seen->led < 0 ||
	    (seen->served < 0 && state->scenario->workload.clients))
		return 0;
	put(state->row, "time", json_integer(greater(time, json_get_integer(state->row, "time"))));
	calibrate_note_outage(state, time);
	return time;
}

/* A client has time to try each node four times. */
static void set_client_timeout(struct calibration *state, nanoseconds timeout)
{
	state->client_timeout = timeout = lesser(timeout, 3600 * SECOND);
	calibrate_set(state->base, "workload.timeout: " NS ", workload.backoff: " NS, timeout,
		      timeout / 4 / asked_group(state->scenario)->nodes);
	if (scenario_retry_timeout(state->scenario).a)
		calibrate_set(state->base, "workload.patience: " NS, timeout / 2);
}

/* One client in a closed loop cannot overload a system of unknown capacity. */
static bool run_boot(struct calibration *state, nanoseconds client_timeout)
{
	const struct scenario *scenario = state->scenario;

	set_client_timeout(state, client_timeout);
	calibrate_set(
		calibrate_prepare(state),
		"workload.arrival: closed, workload.random_server: false, workload.think: " NS,
		state->interval);
	if (scenario->workload.clients && !scenario->workload.bound_clients &&
	    !scenario->regions.count && !scenario->link_count)
		calibrate_set(state->last, "workload.clients: 1");
	return calibrate_run(state);
}

static void try_boot(struct calibration *state)
{
	const struct trial_result *seen = &state->seen;

	state->interval = lesser(scenario_patience(state->scenario) / 20 + 1000, SECOND / 4);
	if (!run_boot(state, SECOND) && seen->outcome == RUN_STUCK && seen->ready >= 0)
		run_boot(state, state->bound / 10);
	if (seen->outcome != RUN_PASSED) {
		calibrate_fail(state);
		if (state->scenario->traits.native_clients && seen->outcome != RUN_VIOLATED &&
		    seen->ready > 0 && seen->served < 0) {
			put_text(state->row, "outcome", "misconfigured");
			put_text(state->row, "hint",
				 "the nodes were ready, but no write succeeded; check the type and "
				 "port of `server.client`");
			state->status = gravest(state->status, STATUS_UNUSABLE);
		}
		return;
	}
	state->serves = true;
	state->boot = measure_recovery(state);
	state->latency = seen->latency_sum / greater(seen->ok, 1);
	state->interval = greater(state->interval, 3 * state->latency);
	calibrate_report(state, PASSED, "ready after %s, in service after %s", SHOWN(seen->ready),
			 SHOWN(state->boot));
	set_client_timeout(state, greater(SECOND, 20 * state->latency));
	if (state->scenario->workload.clients)
		calibrate_set(state->base,
			      "workload.arrival: constant, workload.think: null, "
			      "workload.random_server: true, "
			      "workload.rate: 1/" NS ", workload.starts: " NS,
			      state->interval, state->boot + state->client_timeout);
}

static void try_serving(struct calibration *state)
{
	put(state->row, "declared",
	    json_sprintf("timeout %s", SHOWN(state->scenario->workload.timeout)));
	put(state->row, "time", json_integer(state->latency));
	calibrate_set(calibrate_prepare(state), "workload.operations: %d", LIGHT_OPERATIONS);
	state->serves = calibrate_run(state);
	if (!state->serves) {
		calibrate_fail(state);
		return;
	}
	state->baseline = state->seen;
	calibrate_report(state, state->seen.unanswered ? WARNING : PASSED,
			 "%u of %u operations succeeded; latency %s", state->seen.ok,
			 state->seen.completed, SHOWN(state->latency));
	if (state->seen.unanswered)
		put_text(state->row, "client_error", state->seen.client_error);
}

static nanoseconds fault_start(const struct calibration *state)
{
	return state->boot + state->client_timeout + OPERATIONS_BEFORE_FAULT * state->interval;
}

/* Injects a fault under the light load. If `lasts` is 0, it lasts until the heal. */
static bool run_fault(struct calibration *state, enum fault_number kind, const char *target,
		      nanoseconds lasts)
{
	calibrate_set(calibrate_prepare(state), "faults: [{%s: %s, at: " NS "}]", fault_name(kind),
		      target, fault_start(state));
	if (lasts)
		calibrate_set(state->last, "faults.1.for: " NS, lasts);
	return calibrate_run(state);
}

/* The writes that measure a recovery can overwrite every lost value before a client reads it. This
 * repeats the latest run_fault() with a load that ends before the fault, so that the final reads
 * see the old data. Returns false after a violation; otherwise `seen` is unchanged. */
static bool keeps_data(struct calibration *state)
{
	const struct trial_result measured = state->seen;

	assert(measured.outcome == RUN_PASSED);
	if (!state->scenario->workload.clients)
		return true;
	calibrate_set(state->last, "workload.operations: %d, run.duration: " NS,
		      OPERATIONS_BEFORE_FAULT - 1, measured.healed);
	state->only_checks = true;
	calibrate_run(state);
	state->only_checks = false;
	if (state->seen.outcome == RUN_VIOLATED)
		return false;
	state->seen = measured;
	return true;
}

/* Returns the time in which the latest run has replaced a leader, or 0 if it shows no such change.
 */
static nanoseconds time_to_replace(const struct calibration *state, bool has_leader)
{
	if (has_leader)
		return state->seen.led;
	return state->seen.stalled && !state->baseline.stalled ? state->seen.served : 0;
}

/* Removes the group's leader, or each of its first nodes in turn, because one may lead unnoticed.
 */
static bool fail_over_group(struct calibration *state, const struct cluster_group *group,
			    unsigned first, enum fault_number kind)
{
	enum { NODES_TRIED = 5 };
	const bool has_leader = leader_role(group->protocol) >= 0;
	const bool has_spare = state->seen.spare_nodes >> first & 1;
	const bool must_recover = has_spare && !declared(group).survives.needs_everyone_back;
	/* A Maelstrom program never promises a failover, but may have one. */
	const bool may_recover = state->scenario->traits.may_hide_leader ? must_recover : has_spare;
	const int64_t tries = has_leader ? 1 : may_recover ? lesser(group->nodes, NODES_TRIED) : 0;
	nanoseconds detection = 0;

	for (unsigned i = group->protocol->needs_first_member ? 1 : 0; i < tries; i++) {
		char *target = has_leader ? text_printf("%s.leader", group->name)
					  : text_printf("n%u", first + i + 1);
		const bool passed = run_fault(state, kind, target, 0);

		free(target);
		state->failover = greater(state->failover, measure_recovery(state));
		if (passed && kind == FAULT_ISOLATE)
			detection = greater(detection, time_to_replace(state, has_leader));
		if (passed && keeps_data(state))
			continue;
		if (state->seen.outcome == RUN_STUCK && !must_recover) {
			put_text(state->row, "hint",
				 "service stopped without one node, as the fault model allows");
			return true;
		}
		if (state->seen.outcome == RUN_STUCK)
			fail_and_offer(state, "needs_everyone_back", json_true());
		else
			fail_and_offer(state, kind == FAULT_ISOLATE ? "partitions" : "restart",
				       json_false());
		return false;
	}
	/* An instant change means that a second node has claimed the role all along. */
	if (detection > MILLISECOND && (!state->detection || detection < state->detection))
		state->detection = detection;
	return true;
}

/* Peers notice a crash at once if it closes their connections, so isolation takes longer. */
static void try_failover(struct calibration *state)
{
	const enum fault_number kind = allows(state, FAULT_ISOLATE, 0) ? FAULT_ISOLATE
								       : FAULT_CRASH;
	const struct cluster_group *groups = state->scenario->groups;

	if (!allows(state, kind, 0))
		return;
	for (unsigned i = 0, first = 0; i < state->scenario->group_count;
	     first += groups[i++].nodes)
		if (groups[i].nodes > 1 && !groups[i].on &&
		    !fail_over_group(state, &groups[i], first, kind))
			return;
	if (state->failover)
		calibrate_report(state, PASSED, "in service after %s", SHOWN(state->failover));
	else
		calibrate_report(state, SKIPPED, "the system needs every node");
}

/* Returns the length of a full disk that outlasts its first failed call, or 0 if no call fails. A
 * server's writes may fit into the last page of a file, or into preallocated space. */
static nanoseconds time_to_fill(struct calibration *state)
{
	/* The most operations before a call fails, and the number that follow it. */
	enum { OPERATIONS_MOST = 1000, OPERATIONS_AFTER = 10 };
	const nanoseconds after = OPERATIONS_AFTER * state->interval;

	if (!state->scenario->traits.own_files)
		return after;
	state->awaits_effect = true;
	run_fault(state, FAULT_FULL_DISK, "n1",
		  lesser(OPERATIONS_MOST * state->interval, 1800 * SECOND));
	state->awaits_effect = false;
	if (!state->seen.fault_missed)
		return greater(state->seen.ended - fault_start(state), 0) + after;
	calibrate_report(state, SKIPPED, "the fault had no effect: n1 needed no new space for %s",
			 SHOWN(state->seen.ended - fault_start(state)));
	return 0;
}

/* `key: value` in `survives` excludes the fault. */
static void try_recovery(struct calibration *state, enum fault_number kind, const char *target,
			 const char *key, bool value)
{
	if (!allows(state, kind, state->interval))
		return;
	for (unsigned i = 0; i < state->scenario->group_count; i++)
		if (declared(&state->scenario->groups[i]).survives.forgets_on_restart &&
		    (!strcmp(target, "all") || !(state->seen.spare_nodes & 1))) {
			calibrate_report(state, SKIPPED, "only a minority may restart");
			return;
		}
	const nanoseconds lasts = kind == FAULT_FULL_DISK ? time_to_fill(state) : state->interval;

	if (!lasts)
		return;
	const bool passed = run_fault(state, kind, target, lasts);
	const nanoseconds time = state->seen.fault_missed ? 0 : measure_recovery(state);

	/* A full disk has no effect without writes. */
	if (!passed || (kind != FAULT_FULL_DISK && !keeps_data(state)))
		fail_and_offer(state, key, json_boolean(value));
	else if (state->seen.fault_missed)
		calibrate_report(state, SKIPPED, "the fault had no effect");
	else
		calibrate_report(state, PASSED, "in service after %s", SHOWN(time));
}

static void try_restart_one(struct calibration *state)
{
	try_recovery(state, FAULT_CRASH, "n1", "restart", false);
}

static void try_restart_all(struct calibration *state)
{
	if (scenario_nodes(state->scenario) == 1)
		calibrate_report(state, SKIPPED, "there is only one node");
	else
		try_recovery(state, FAULT_CRASH, "all", "forgets_on_restart", true);
}

static void try_power_cut(struct calibration *state)
{
	try_recovery(state, FAULT_POWER_CUT, "all", "lost_unsynced", false);
}

static void try_full_disk(struct calibration *state)
{
	struct node *usual = tree_copy(state->base, NULL);

	/* Large values soon need a new block. */
	if (state->value_limit)
		calibrate_set(state->base, "workload.value_size: %" PRId64 "B",
			      lesser(state->value_limit, 10000));
	try_recovery(state, FAULT_FULL_DISK, "n1", "disk_errors", false);
	tree_free(state->base);
	state->base = usual;
}

/* Returns the largest amount that passes, or 0. It tries `most`, and then bisects the smaller ones
 * among unit * (1, 2, 5, 10, 20, ...). Afterwards, the latest run is the smallest failure, if any.
 */
static int64_t find_limit(struct calibration *state, int64_t unit, int64_t most,
			  bool (*passes)(struct calibration *, int64_t))
{
	int64_t amounts[64] = {0};
	unsigned good = 0, bad = 1;

	if (passes(state, most))
		return most;
	for (int64_t amount = unit; amount < most; bad++) {
		amounts[bad] = amount;
		amount = bad % 3 == 2 ? amount / 2 * 5 : amount * 2;
	}
	amounts[bad] = most;
	while (bad - good > 1 && !child_work_cancelled()) {
		const unsigned middle = (good + bad) / 2;

		*(passes(state, amounts[middle]) ? &good : &bad) = middle;
	}
	return state->seen.outcome == RUN_PASSED && passes(state, amounts[bad]) ? amounts[bad]
										: amounts[good];
}

/* The clock of n1 is ahead in one run, and behind in another. A lease may last as long
 * as a failover. */
static bool tolerates_skew(struct calibration *state, int64_t skew)
{
	for (int sign = 1; sign >= -1; sign -= 2) {
		calibrate_set(calibrate_prepare(state),
			      "clocks: null, faults: [{at: 0s, clock_jump: n1, by: " NS "}], "
			      "workload.operations: %" PRId64,
			      sign * skew,
			      greater(LIGHT_OPERATIONS, state->failover / state->interval));
		if (!calibrate_run(state))
			return false;
	}
	return true;
}

static void try_skew(struct calibration *state)
{
	const nanoseconds any = 3600 * SECOND;
	nanoseconds most = any;

	for (unsigned i = 0; i < state->scenario->group_count; i++)
		if (declared(&state->scenario->groups[i]).clock_skew)
			most = lesser(most, declared(&state->scenario->groups[i]).clock_skew);
	if (most == any && !allows(state, FAULT_CLOCK_JUMP, 0) &&
	    !allows(state, FAULT_CLOCK_DRIFT, 0))
		return;
	const nanoseconds limit = find_limit(state, 10 * MILLISECOND, most, tolerates_skew);

	put_text(state->row, "declared", most == any ? "any" : SHOWN(most));
	put(state->row, "time", json_integer(limit));
	if (limit == most) {
		calibrate_report(state, PASSED, "tolerates %s", SHOWN(limit));
		return;
	}
	/* Delays and faults use up a part of a lease, so the offer has a margin. */
	fail_and_offer(state, "clock_skew", json_string(SHOWN(greater(limit / 4, MILLISECOND))));
	put(state->row, "observed",
	    json_sprintf("tolerates %s; with more, %s", SHOWN(limit),
			 json_get_text(state->row, "observed")));
}

/* Many clients without think time keep the system busy, but cannot build an unbounded backlog. */
static void try_load(struct calibration *state)
{
	enum { CLIENTS = 32, OPERATIONS_EACH = 8 };
	const struct trial_result *seen = &state->seen;
	const int64_t clients = greater(CLIENTS, state->scenario->workload.clients);
	const nanoseconds timeout = lesser(state->client_timeout * clients, 3600 * SECOND);

	calibrate_set(calibrate_prepare(state),
		      "workload.arrival: closed, workload.rate: null, workload.think: 0s, "
		      "workload.random_server: false, workload.clients: %" PRId64
		      ", workload.operations: %" PRId64 ", workload.backoff: " NS
		      ", workload.timeout: " NS,
		      clients, clients * OPERATIONS_EACH, state->latency + MILLISECOND, timeout);
	if (scenario_retry_timeout(state->scenario).a)
		calibrate_set(state->last, "workload.patience: " NS, timeout / 2);
	if (!calibrate_run(state) && (seen->outcome != RUN_DEGRADED || !seen->ok)) {
		calibrate_fail(state);
		return;
	}
	/* The start of the clients and a last straggler would lower the rate. */
	const nanoseconds period = greater(2 * seen->middle / seen->ok, 1);
	const bool saturated = seen->outcome == RUN_DEGRADED ||
			       seen->latency_sum / seen->ok > 2 * state->latency;

	put(state->row, "rate", json_real((double)SECOND / (double)period));
	calibrate_report(state, PASSED, "%s%.1f operations/s with %" PRId64 " clients",
			 saturated ? "" : "at least ", (double)SECOND / (double)period, clients);
	calibrate_advise_load(state, saturated ? period : 0);
}

static bool stores_size(struct calibration *state, int64_t bytes)
{
	calibrate_set(calibrate_prepare(state),
		      "workload.value_size: %" PRId64 "B, workload.operations: %d", bytes,
		      LIGHT_OPERATIONS / 2);
	if (calibrate_run(state) && state->seen.client_failed && !state->baseline.client_failed)
		state->seen.outcome = RUN_DEGRADED;
	return state->seen.outcome == RUN_PASSED;
}

/* A server may reject a large value. It must not crash, or store another value. */
static void try_values(struct calibration *state)
{
	const int64_t stated = (int64_t)state->scenario->value_size_max,
		      most = stated ? stated : 1000000;
	const bool pads = state->scenario->traits.real_values &&
			  !state->scenario->traits.short_values;
	const int64_t limit = pads ? find_limit(state, 10, most, stores_size) : 0;
	const bool violated = state->seen.outcome == RUN_VIOLATED ||
			      state->seen.outcome == RUN_DIED;

	/* The warning would name a key that only this trial has set. */
	if (pads && state->seen.unpadded && !stated && !state->baseline.unpadded)
		catalog_drop_warning(CLIENT_UNPADDED_WARNING);
	if (!pads || state->seen.unpadded) {
		calibrate_report(state, SKIPPED, "the clients send only short values");
		return;
	}
	json_t *setting = json_pack("{s:o}", "workload.value_size_max",
				    limit >= 1000
					    ? json_sprintf("%" PRId64 "KB", limit / 1000)
					    : json_sprintf("%" PRId64 "B", greater(limit, 8)));

	if (stated)
		put(state->row, "declared", json_sprintf("%" PRId64 " bytes", stated));
	put(state->row, "bytes", json_integer(limit));
	state->value_limit = greater(limit, 8);
	if (violated) {
		calibrate_fail(state);
		json_object_set(state->row, "exclusion", setting);
	} else {
		calibrate_report(state, PASSED, "stores %" PRId64 " bytes%s", limit,
				 limit < most ? "; larger writes fail" : "");
	}
	if (!violated && limit != stated && !tree_path_find(state->file, "workload.value_size"))
		json_object_update(state->settings, setting);
	json_decref(setting);
}

/* The offer keeps the file's other waivers. */
static void offer_standbys(struct calibration *state)
{
	struct text list = {0};

	text_add(&list, "[");
	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		if (state->scenario->waived >> kind & 1)
			text_add(&list, "%s, ", obligation_names[kind]);
	text_add(&list, "%s]", obligation_names[OBLIGATION_NODE_SERVES]);
	put(state->row, "exclusion", json_pack("{s:s}", "run.waive", list.bytes));
	put_text(state->row, "hint",
		 "if standbys refuse by design, waive `not-served`; otherwise a run waits "
		 "for them, and is inconclusive");
	free(list.bytes);
}

/* Only the full wait after the heal sends each operation type to each node. */
static void try_nodes(struct calibration *state)
{
	const struct trial_result *seen = &state->seen;
	const bool is_waived = state->scenario->waived >> OBLIGATION_NODE_SERVES & 1;

	calibrate_set(calibrate_prepare(state), "run.end_on_recovery: false");
	const bool passed = calibrate_run(state);

	if (seen->refusing[0]) {
		put_text(state->row, "not_serving", seen->refusing);
		calibrate_report(state, is_waived ? PASSED : WARNING,
				 "%s did not serve every operation type; the other nodes did",
				 seen->refusing);
		if (!is_waived)
			offer_standbys(state);
	} else if (seen->all_serve) {
		calibrate_report(state, PASSED, "every node serves");
	} else if (!passed && seen->reason[0]) {
		calibrate_report(state, WARNING, "%s", seen->reason);
	} else {
		calibrate_report(state, SKIPPED, "the run does not check single nodes");
	}
}

static const struct {
	const char *name;
	void (*perform)(struct calibration *);
	enum { ALWAYS, IF_SERVING, WITH_CLIENTS } applies;
} trials[] = {
	{"boot", try_boot, ALWAYS},
	{"serve", try_serving, WITH_CLIENTS},
	{"failover", try_failover, IF_SERVING},
	{"restart-one", try_restart_one, IF_SERVING},
	{"restart-all", try_restart_all, IF_SERVING},
	{"power-cut", try_power_cut, IF_SERVING},
	{"clock-skew", try_skew, WITH_CLIENTS},
	{"load", try_load, WITH_CLIENTS},
	{"value-size", try_values, WITH_CLIENTS},
	{"full-disk", try_full_disk, IF_SERVING},
	{"patterns", calibrate_check_patterns, ALWAYS},
	{"timeout", calibrate_check_timeout, IF_SERVING},
	{"duration", calibrate_check_duration, IF_SERVING},
	{"nodes", try_nodes, WITH_CLIENTS},
	{"cost", calibrate_try_cost, IF_SERVING},
};

void calibrate_trials(struct calibration *state)
{
	const size_t count = sizeof(trials) / sizeof(trials[0]);
	struct progress progress;

	progress_begin(&progress);
	progress.unit = "trial";
	progress.logs = true;
	for (size_t i = 0; i < count && !child_work_cancelled(); i++) {
		progress_show(&progress, trials[i].name, i, count, 0);
		state->row = json_pack("{s:s}", "name", trials[i].name);
		if (trials[i].applies != ALWAYS && !state->serves)
			calibrate_report(state, SKIPPED, "the system fails without faults");
		else if (trials[i].applies == WITH_CLIENTS && !state->scenario->workload.clients)
			calibrate_report(state, SKIPPED, "the scenario has no clients");
		else
			trials[i].perform(state);
		if (!child_work_cancelled())
			json_array_append(state->rows, state->row);
		json_decref(state->row);
	}
	progress_end(&progress);
}

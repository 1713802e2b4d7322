/*
 * Derives obligations from what the scenario lists, and notes the evidence that the run has for
 * them. The phases after the heal note their own.
 */
#include "protocols/registry.h"
#include "sim/base/cut.h"
#include "sim/check/invariants/monitors.h"
#include "sim/check/ledger.h"
#include "sim/external/clients/client_errors.h"
#include "sim/external/commands.h"
#include "sim/external/external.h"
#include "sim/faults/commands.h"
#include "sim/faults/probes.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/run/experiments/livelock.h"
#include "sim/run/latent/latent.h"
#include "sim/run/requests/unlogged_reads.h"
#include "sim/run/verdict/discards.h"
#include "sim/run/verdict/finding.h"
#include "sim/sampler/plan.h"
#include "sim/scenario/server.h"
#include "sim/workload/history.h"
#include "sim/world/guard/contract.h"

enum { NAMED_FAULTS_MAX = 64 }; /* Later scheduled faults have one obligation for each kind. */

/* A violation ends a run early, so such a run does not show that evidence is missing. A search
 * still owes that evidence, because it can pass if the violation is known. */
static bool owes_evidence(const struct theatre *theatre)
{
	return theatre->policy.in_search || theatre->options->may_be_known ||
	       !theatre->result->check.violated;
}

/* Notes an obligation that some run must meet. */
static void note(struct theatre *theatre, enum obligation_kind kind, const char *subject,
		 uint64_t met)
{
	assert(obligation_rows[kind].scope == SCOPE_SOME_RUN);
	if (met || owes_evidence(theatre))
		obligations_note(&theatre->result->obligations, kind, subject, met, !met);
}

/* ---- Commands -------------------------------------------------------------------------------- */

/* The clients wait for the preparation. If that outlasts the faults, only probes are checked. */
static void note_late_clients(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const struct app_operation *operations = asked_group(theatre->scenario)->app->operations;
	bool is_early = false;

	for (size_t i = 0; !is_early && i < history_count(world); i++)
		is_early = history_at(world, i)->type == HISTORY_INVOKE &&
			   history_at(world, i)->time < theatre->result->healed;
	for (unsigned i = 0; operations[i].name; i++)
		if (theatre->scenario->workload.weight[i])
			note(theatre, OBLIGATION_EARLY_SUCCESS, operations[i].name, is_early);
}

/* A final check does not start if no node matches its target. */
static void note_required_commands(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	bool prepares = false;

	for (group_id group = 0; group < scenario->group_count; group++) {
		const struct command_table *table = external_commands(
			scenario->groups[group].protocol);

		for (unsigned i = 0; table && i < table->count; i++) {
			const struct named_command *command = &table->list[i];

			prepares |= command->when == COMMAND_READY;
			if (command->when == COMMAND_SETTLED)
				obligations_note(&theatre->result->obligations,
						 OBLIGATION_COMMAND_SUCCEEDS, command->line.label,
						 0, 0);
		}
	}
	if (prepares)
		note(theatre, OBLIGATION_PREPARED_IN_TIME, "", !commands_postponed(theatre->world));
	if (prepares && scenario->workload.clients && !theatre->result->check.violated)
		note_late_clients(theatre);
}

static void note_commands(struct theatre *theatre)
{
	struct world *world = theatre->world;

	if (owes_evidence(theatre) && !theatre->scenario->safety_only)
		note_required_commands(theatre);
	for (const struct command_run *run = commands_latest(world); run; run = run->earlier)
		note(theatre, OBLIGATION_COMMAND_SUCCEEDS, run->line.label,
		     run->state == RUN_SUCCEEDED);
	obligations_note(&theatre->result->obligations, OBLIGATION_MEMBERSHIP_KNOWN, "", 0,
			 membership_abandoned(world));
}

/* ---- Faults ---------------------------------------------------------------------------------- */

/* Counts the faults of a nemesis, which is numbered from 1. FAULT_KINDS stands for any kind. */
static uint64_t count_injected(struct world *world, unsigned number, unsigned kind,
			       bool with_effect)
{
	uint64_t count = 0;

	for (unsigned i = 0; i < faults_count(world); i++)
		count += faults_drawn_by(world, i) == number &&
			 (kind == FAULT_KINDS || faults_fault(world, i)->kind == kind) &&
			 fault_has_fired(faults_state(world, i)) &&
			 (!with_effect || faults_had_effect(world, i));
	return count;
}

static void note_injected(struct theatre *theatre, unsigned number, unsigned kind)
{
	uint64_t effective = count_injected(theatre->world, number, kind, true);
	const char *name = kind == FAULT_KINDS ? "any kind" : fault_name(kind);
	char subject[OBLIGATION_SUBJECT_MAX];

	/* `ordeal maelstrom` turns one --nemesis into two nemeses, so they share their evidence. */
	if (theatre->scenario->traits.fixed_environment)
		snprintf(subject, sizeof(subject), "nemesis: %s", name);
	else
		snprintf(subject, sizeof(subject), "nemesis %u: %s", number, name);
	if (effective || owes_evidence(theatre))
		obligations_note(&theatre->result->obligations, OBLIGATION_FAULT_EFFECT, subject,
				 effective,
				 count_injected(theatre->world, number, kind, false) - effective);
}

/* The pattern `reconfiguration` skips the requests that a protocol does not declare. */
static void note_pattern_requests(struct theatre *theatre, unsigned number)
{
	char subject[OBLIGATION_SUBJECT_MAX];

	snprintf(subject, sizeof(subject), "nemesis %u: any request", number);
	note(theatre, OBLIGATION_MEMBERSHIP_CHANGES, subject,
	     count_injected(theatre->world, number, FAULT_RECONFIGURE, false) +
		     count_injected(theatre->world, number, FAULT_TRANSFER, false));
}

/* A mistake in a trigger or a target would otherwise pass as a run without faults. */
static void note_nemesis(struct theatre *theatre, unsigned number)
{
	const struct nemesis *nemesis = &theatre->scenario->nemeses[number - 1];
	char subject[OBLIGATION_SUBJECT_MAX];
	const uint64_t fired = count_injected(theatre->world, number, FAULT_KINDS, false);
	const bool has_trigger = nemesis->after.kind != TRIGGER_NONE;
	bool lists_kinds = false;

	snprintf(subject, sizeof(subject), "nemesis %u", number);
	/* A nemesis has calm phases by chance, so a fault from any one of them is enough. */
	if (fired || !has_trigger)
		note(theatre, OBLIGATION_NEMESIS_FIRES, "", fired);
	if (has_trigger)
		note(theatre, OBLIGATION_TRIGGER_FIRES, subject, fired);
	if (has_trigger && !fired)
		return;
	if (nemesis->pattern == PATTERN_RECONFIGURATION)
		note_pattern_requests(theatre, number);
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (nemesis->weight[kind]) {
			lists_kinds = true;
			note_injected(theatre, number, kind);
		}
	if (!lists_kinds)
		note_injected(theatre, number, FAULT_KINDS);
}

static void note_unfired_fault(struct theatre *theatre, unsigned index)
{
	const struct fault *fault = faults_fault(theatre->world, index);
	char time[TIME_TEXT_MAX], text[FAULT_TEXT_MAX];

	faults_describe(theatre->world, index, text);
	obligations_miss(
		&theatre->result->obligations, OBLIGATION_FAULT_FIRES, fault_name(fault->kind),
		fault->cue.nth ? "%u scheduled fault(s) never fired: %s, counted from %s%s"
			       : "%u scheduled fault(s) never fired: %s at %s matched no target%s",
		theatre->result->faults_never_fired, text, time_text(fault->at, time),
		fault->kind == FAULT_ROT && theatre->setup.traits.out_of_process
			? ", or no file has the selected byte"
		: faults_need_coordinator(theatre->world, fault)
			? "; a coordinator needs a transaction that writes on another node"
			: "");
}

/* The earliest fault comes first, because it gives the run its reason ID. */
static void note_unfired_faults(struct theatre *theatre)
{
	struct world *world = theatre->world;
	unsigned count = faults_count(world), first = count;

	for (unsigned i = 0; i < count; i++)
		if (faults_state(world, i)->state == FAULT_NEVER_FIRED &&
		    (first == count || faults_fault(world, i)->at < faults_fault(world, first)->at))
			first = i;
	for (unsigned i = 0; first < count && i < count; i++)
		if (faults_state(world, (first + i) % count)->state == FAULT_NEVER_FIRED)
			note_unfired_fault(theatre, (first + i) % count);
}

static void name_listed_fault(const struct world *world, unsigned index,
			      char subject[OBLIGATION_SUBJECT_MAX])
{
	const char *name = fault_name(faults_fault(world, index)->kind);

	if (index < NAMED_FAULTS_MAX)
		snprintf(subject, OBLIGATION_SUBJECT_MAX, "fault %u: %s", index + 1, name);
	else
		snprintf(subject, OBLIGATION_SUBJECT_MAX, "later faults: %s", name);
}

/* A sample may lack the target of a scheduled fault, so the fault must fire only in some run. */
static void note_faults_of_search(struct theatre *theatre)
{
	struct world *world = theatre->world;
	char subject[OBLIGATION_SUBJECT_MAX];

	for (unsigned i = 0; i < theatre->scenario->fault_count && i < faults_count(world); i++) {
		name_listed_fault(world, i, subject);
		if (faults_state(world, i)->state != FAULT_WAITING)
			note(theatre, OBLIGATION_FAULT_FIRES_ONCE, subject,
			     fault_has_fired(faults_state(world, i)));
	}
}

static void count_request(struct theatre *theatre, unsigned index)
{
	const bool is_transfer = faults_fault(theatre->world, index)->kind == FAULT_TRANSFER;
	const bool completed = is_transfer ? latent_transfer_completed(theatre, index)
					   : faults_request_granted(theatre->world, index);

	obligations_note(&theatre->result->obligations,
			 is_transfer ? OBLIGATION_EACH_TRANSFER : OBLIGATION_EACH_CHANGE, "",
			 completed, !completed);
}

static bool lacks_voters_report(const struct theatre *theatre, unsigned index)
{
	const struct world *world = theatre->world;
	bool is_reported = theatre->scenario->traits.black_box;

	for (unsigned i = 0; i < world->group_count; i++)
		is_reported |= protocol_observes(world->groups[i].protocol, SAW_VOTERS_CHANGED);
	return !is_reported && faults_fault(world, index)->kind != FAULT_TRANSFER;
}

static void note_fired_fault(struct theatre *theatre, unsigned index)
{
	struct obligations *obligations = &theatre->result->obligations;
	struct world *world = theatre->world;
	const char *name = fault_name(faults_fault(world, index)->kind);
	bool had_effect = faults_had_effect(world, index);
	char subject[OBLIGATION_SUBJECT_MAX];

	if (!had_effect && !theatre->result->check.violated)
		obligations_note(obligations, OBLIGATION_ANY_FAULT_EFFECT, name, 0, 1);
	const bool is_listed = index < theatre->scenario->fault_count;
	const bool is_request = fault_asks_leader(faults_fault(world, index)->kind);

	if (is_request)
		count_request(theatre, index);
	if (is_listed)
		obligations_note(obligations, OBLIGATION_FAULT_FIRES, name, 1, 0);
	else if (!is_request)
		return;
	/* A protocol may refuse any request, so one of each kind is enough. A search samples the
	 * kinds of membership change, so it needs only one of them. */
	if (!is_listed && theatre->policy.in_search &&
	    faults_fault(world, index)->kind != FAULT_TRANSFER)
		name = "change";
	if (is_listed)
		name_listed_fault(world, index, subject);
	else
		snprintf(subject, sizeof(subject), "random %s", name);
	if (is_request && lacks_voters_report(theatre, index))
		snprintf(subject, sizeof(subject), "it needs the observation voters_changed");
	const bool is_granted = is_request && faults_request_granted(world, index);

	if (!is_request)
		note(theatre, OBLIGATION_FAULT_EFFECT, subject, had_effect);
	else if (is_granted || owes_evidence(theatre)) /* A refusal is a fault without effect. */
		obligations_note_as(
			obligations,
			theatre->policy.in_search && !is_listed ? DEMAND_STATED : DEMAND_IF_STRICT,
			OBLIGATION_MEMBERSHIP_CHANGES, subject, is_granted, !is_granted);
}

/* A saved finding or a repeated run of a search may have the key only because it was sampled. */
static void note_skipped_rotation(struct theatre *theatre)
{
	struct obligations *obligations = &theatre->result->obligations;

	if (theatre->given->leader_rotations && owes_evidence(theatre) &&
	    (theatre->sample || !theatre->policy.in_search) &&
	    regression_checker(&theatre->given->regression) >= JUDGES &&
	    !obligations_entry(obligations, OBLIGATION_FAULT_EFFECT, LATENT_ROTATION_SUBJECT)->met)
		note(theatre, OBLIGATION_FAULT_EFFECT, LATENT_ROTATION_SUBJECT, 0);
}

static void note_faults(struct theatre *theatre)
{
	note_skipped_rotation(theatre);
	if (theatre->sample ? sample_keeps_nemeses(theatre->sample) : !theatre->policy.in_search)
		for (unsigned number = 1; number <= theatre->scenario->nemesis_count; number++)
			note_nemesis(theatre, number);
	if (theatre->policy.in_search)
		note_faults_of_search(theatre);
	else
		note_unfired_faults(theatre);
	for (unsigned i = 0; i < faults_count_measured(theatre->world); i++)
		if (fault_has_fired(faults_state(theatre->world, i)))
			note_fired_fault(theatre, i);
}

/* ---- Overrides, steps and the first leader --------------------------------------------------- */

static void note_script(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct obligations *obligations = &theatre->result->obligations;
	bool is_whole = !theatre->result->cut_short && !theatre->result->check.violated;

	for (unsigned i = 0; i < scenario->override_count; i++)
		if (scenario->overrides[i].spoke)
			obligations_note(obligations, OBLIGATION_OVERRIDE_MATCHES, "", 1, 0);
		else if (is_whole)
			obligations_miss(obligations, OBLIGATION_OVERRIDE_MATCHES, "",
					 "override %u matched no event in the run", i + 1);
	if (theatre->failed_step)
		obligations_miss(obligations, OBLIGATION_STEP_TAKEN, "",
				 "step %u is impossible in this run", theatre->failed_step);
	else if (is_whole)
		obligations_note(obligations, OBLIGATION_STEP_TAKEN, "", scenario->step_count, 0);
}

/* Faults, steps and the fuzzer's sampled timeouts are meant to change the election. A leader that
 * the user has not stated is only a preference. */
void run_note_election(struct theatre *theatre, process_id leader)
{
	struct obligations *obligations = &theatre->result->obligations;
	group_id group = world_process(theatre->world, leader)->group;
	unsigned preferred = theatre->setup.groups[group].leader;
	bool first = !(theatre->elected_groups >> group & 1);

	theatre->elected_groups |= (uint64_t)1 << group;
	if (world_process(theatre->world, leader)->polls_role) /* It may not be an election. */
		return;
	if (!first || !preferred || theatre->policy.in_search || theatre->stepped ||
	    theatre->scenario->groups[group].has_fitted_leader)
		return;
	for (unsigned i = 0; i < faults_count(theatre->world); i++)
		if (fault_has_fired(faults_state(theatre->world, i)))
			return;
	if (preferred == leader + 1u)
		obligations_note(obligations, OBLIGATION_LEADER_ELECTED, "", 1, 0);
	else
		obligations_miss(obligations, OBLIGATION_LEADER_ELECTED, "",
				 "cluster.leader is n%u, but n%u won the first election; widen the "
				 "range of the election timeout, or remove the key",
				 preferred, leader + 1u);
}

/* ---- Failovers ------------------------------------------------------------------------------- */

/* A change of leader without an open operation counts once another one starts before the heal. */
static void count_idle_failovers(struct theatre *theatre)
{
	struct failover_count *count = &theatre->failovers;
	const nanoseconds healed = theatre->result->healed;

	for (; count->idle && count->record < history_count(theatre->world); count->record++) {
		const struct history_record *record = history_at(theatre->world, count->record);

		if (record->type == HISTORY_INVOKE && (!healed || record->time < healed)) {
			count->under_load += count->idle;
			count->idle = 0;
		}
	}
}

void run_count_failover(struct theatre *theatre, process_id leader)
{
	if (!theatre->policy.in_search || theatre->result->healed)
		return;
	struct failover_count *count = &theatre->failovers;
	const struct workload_counts *load = workload_counts(theatre->world);
	const group_id group = world_process(theatre->world, leader)->group;
	const bool is_open = load->invoked > load->ok + load->failed + load->unknown;
	const bool changed = theatre->elected_groups >> group & 1 &&
			     count->leaders[group] != leader;

	count_idle_failovers(theatre);
	if (is_open || !theatre->scenario->workload.clients)
		count->under_load += changed;
	else if (load->invoked)
		count->idle += changed;
	count->leaders[group] = leader;
	count->record = history_count(theatre->world);
}

/* A server without `roles` may have a leader too, but only the length of its runs is known. */
static void note_failovers(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	nanoseconds timeout = 0;
	bool elects = false, is_fixed = !scenario->traits.black_box;

	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct cluster_group *group = &scenario->groups[i];
		const bool reports = protocol_observes(group->protocol, SAW_LEADER_ELECTED);
		const json_t *stated = server_setting(scenario, i, "timeout");
		const nanoseconds own = stated ? json_integer_value(stated) : group->patience;

		if (group->nodes < 2 || !(reports || scenario->traits.may_hide_leader))
			continue;
		elects |= reports;
		is_fixed &= theatre->world->groups[i].declared->survives.needs_everyone_back ||
			    group->protocol->needs_first_member;
		timeout = own > timeout ? own : timeout;
	}
	count_idle_failovers(theatre);
	if (is_fixed) /* A server with a fixed leader would have no `roles`. */
		theatre->result->obligations.waived |= OBLIGATION_BIT(OBLIGATION_LEADER_CHANGES);
	if (elects)
		note(theatre, OBLIGATION_LEADER_CHANGES, "", theatre->failovers.under_load);
	if (timeout)
		note(theatre, OBLIGATION_OUTLASTS_TIMEOUT, "",
		     scenario->heal - scenario->workload.starts > timeout);
}

/* The base's own failure may end a run before its first upgrade. */
static void note_upgrades(struct theatre *theatre)
{
	if (theatre->scenario->base.is_sampled && !theatre->result->check.violated)
		note(theatre, OBLIGATION_NODE_UPGRADED, "",
		     theatre->world->versions.booted[VERSION_NEW] != 0);
}

/* ---- Checkers -------------------------------------------------------------------------------- */

/* A search must exercise each of the user's invariants and assertions. One scenario need not, as
 * with a built-in checker, unless it has no history to check. */
static void note_exercised(struct theatre *theatre, bool is_waived, enum obligation_kind kind,
			   const char *subject, uint64_t checks)
{
	const bool is_owed = theatre->policy.in_search || !theatre->scenario->workload.clients;

	if (checks || owes_evidence(theatre))
		obligations_note_as(&theatre->result->obligations,
				    is_waived ? DEMAND_WAIVED
				    : is_owed ? DEMAND_STATED
					      : DEMAND_IF_STRICT,
				    kind, subject, checks, !checks);
}

/* A scenario asks for the invariants of its user's code, but not for all of a built-in protocol. */
static void note_asserted(struct theatre *theatre, unsigned checker)
{
	const struct protocol *owner = protocol_named(judges[checker].source);

	note_exercised(theatre, owner && !registry_brought(owner), OBLIGATION_INVARIANT_ASSERTED,
		       judges[checker].name, theatre->result->check.checks[checker]);
}

static void note_invariants(struct theatre *theatre)
{
	const struct check_result *check = &theatre->result->check;
	struct checker_set invariants = custom_monitors_checkers(theatre->world);

	for (unsigned i = JUDGES_BUILTIN; i < judge_count; i++) {
		const bool is_turned_off = judges[i].part_of == PART_OF_LIVE &&
					   theatre->scenario->safety_only &&
					   theatre->policy.strictness != STRICTNESS_STATED;

		if (checker_set_has(invariants, i) && !judges[i].sometimes && !is_turned_off)
			note_asserted(theatre, i);
		if (judges[i].part_of == PART_OF_LIVE && check->verdict[i] == HOLDS)
			note(theatre, OBLIGATION_STATED_NETWORK, judges[i].name, 1);
	}
}

/* One sampled run need not exercise the properties that the scenario expects, but the search must.
 * Outside a search, each run is compared with the expectations. */
static void note_properties(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	const uint64_t *checks = theatre->result->check.checks;
	enum judge checker = run_history_checker(theatre);
	bool compared = checks[checker];

	for (unsigned i = 0; checker == JUDGE_CONVERGENCE && i < judge_count; i++)
		compared |= judges[i].eventual && checks[i];
	if (scenario->workload.clients &&
	    (expects(scenario, EXPECT_LINEARIZABLE) || expects(scenario, EXPECT_CONSISTENT)))
		note(theatre, OBLIGATION_CONSISTENCY_CHECKED, "", compared);
	if (theatre->policy.owes_liveness)
		note(theatre, OBLIGATION_LIVENESS_CHECKED, "",
		     checks[theatre->setup.traits.no_deadlines ? JUDGE_USEFULNESS
							       : JUDGE_LIVENESS] != 0);
}

static void note_members(struct run_result *result, enum obligation_kind kind, uint64_t members)
{
	char names[SET_TEXT_MAX];

	if (members)
		obligations_note(&result->obligations, kind, set_text(members, names), 0, 1);
}

/* Notes what the run excused or shortened, or that it did neither. */
static void note_excuses(struct theatre *theatre)
{
	struct run_result *result = theatre->result;
	const struct counters *counters = &theatre->world->counters;
	uint64_t exits = counters->exits;
	bool restarts = false;

	for (unsigned i = 0; i < theatre->scenario->group_count; i++)
		restarts |= server_setting(theatre->scenario, i, "restart_on") != NULL;
	if (theatre->setup.traits.threads)
		exits += json_array_size(json_object_get(external_run_diagnostics()->lists,
							 "excused_child_crashes"));
	/* A server's exit needs a cause, except with `restart_on`. A library may always exit. */
	if ((theatre->setup.traits.black_box && !restarts) || counters->failed_syncs)
		result->obligations.waived |= OBLIGATION_BIT(OBLIGATION_NO_EXIT);
	obligations_note(&result->obligations, OBLIGATION_NO_EXIT, "", !exits, exits);
	obligations_note(&result->obligations, OBLIGATION_NO_IDLE_EXIT, "", 0,
			 theatre->exited_undisturbed && !theatre->setup.traits.black_box);
	note_members(result, OBLIGATION_NO_WITNESS, theatre->world->witnesses);
	note_members(result, OBLIGATION_NO_FAULTY_MEMBER, theatre->world->faulty);
	obligations_note(&result->obligations, OBLIGATION_DELAYS_KEPT, "", !counters->shortened,
			 counters->shortened);
	obligations_note(&result->obligations, OBLIGATION_FULL_WAIT, "",
			 theatre->measured && !result->interrupted && !result->ended_on_recovery,
			 result->ended_on_recovery);
}

/* Slowness also explains why a node did not serve in time. */
static void note_slowness(struct theatre *theatre)
{
	struct obligations *obligations = &theatre->result->obligations;

	obligations_note(obligations, OBLIGATION_BOUNDS_MET, "", !theatre->slow,
			 theatre->slow && !theatre->result->check.violated);
	for (unsigned i = 0; theatre->slow && i < obligations->count; i++)
		if (obligations->list[i].kind == OBLIGATION_NODE_SERVES)
			obligations->list[i].required = obligations->list[i].strict;
}

/* After a fault, a client program may end instead of handling the error. */
static void note_clients(struct theatre *theatre)
{
	const struct client_failures *failures = client_errors_failures();
	struct obligations *obligations = &theatre->result->obligations;

	if (!theatre->scenario->traits.native_clients)
		return;
	obligations_note(obligations, OBLIGATION_CLIENT_WORKS, "", !failures->count,
			 failures->count);
	if (!theatre->scenario->kill_on_timeout)
		obligations_note(obligations, OBLIGATION_CLIENT_FINISHES, "", 0, failures->kills);
	if (failures->crashes && !theatre->result->faults_fired &&
	    faults_count(theatre->world) == faults_count_measured(theatre->world))
		obligations_miss(obligations, OBLIGATION_CLIENT_SURVIVES, "", "%s", failures->last);
	else
		obligations_note(obligations, OBLIGATION_CLIENT_SURVIVES, "", 1, 0);
}

static void note_digests(struct theatre *theatre)
{
	for (unsigned i = 0; i < theatre->scenario->group_count; i++)
		if (server_setting(theatre->scenario, i, "applied"))
			note(theatre, OBLIGATION_DIGESTS_COMPARED, "",
			     theatre->result->check.checks[JUDGE_STATE_MACHINE_SAFETY]);
}

/* Assertions beyond NAMED_MAX share one obligation, which needs all of them in one run. */
static void note_reached(struct theatre *theatre, const json_t *required, const json_t *reached)
{
	enum { NAMED_MAX = 128 };
	bool others = true;

	for (size_t i = 0; i < json_array_size(required); i++) {
		const char *id = json_string_value(json_array_get(required, i));
		char subject[OBLIGATION_SUBJECT_MAX], start[sizeof(subject) - sizeof("123456")];
		bool met = false;

		for (size_t k = 0; !met && k < json_array_size(reached); k++)
			met = json_equal(json_array_get(required, i), json_array_get(reached, k));
		cut_format(subject, sizeof(subject), "%s %06x",
			   cut_format(start, sizeof(start), "%s", id), finding_hash(id) >> 8);
		if (i < NAMED_MAX)
			note_exercised(theatre, false, OBLIGATION_ASSERTION_REACHED,
				       strlen(id) < sizeof(subject) ? id : subject, met);
		else
			others &= met;
	}
	if (json_array_size(required) > NAMED_MAX)
		note_exercised(theatre, false, OBLIGATION_ASSERTION_REACHED, "others", others);
}

/* The lists come from sim/supervisor/findings. */
static void note_races_and_assertions(struct theatre *theatre, const json_t *lists)
{
	struct obligations *obligations = &theatre->result->obligations;
	const json_t *required = json_object_get(lists, "required_assertions");
	const json_t *malformed = json_array_get(json_object_get(lists, "malformed_assertions"), 0);

	if (theatre->result->check.checks[JUDGE_LIVENESS] && liveness_all_available(theatre->world))
		obligations_note(obligations, OBLIGATION_VOTER_SETTLES,
				 "not matched by server.roles.follower", 0,
				 json_array_size(json_object_get(lists, "assumed_learners")));
	obligations_note(obligations, OBLIGATION_NO_RACE, "", 0,
			 json_array_size(json_object_get(lists, "allowed_races")));
	obligations_note(obligations, OBLIGATION_ASSERTIONS_WHOLE, "", 0,
			 json_array_size(json_object_get(lists, "cut_assertions")));
	if (malformed)
		obligations_miss(
			obligations, OBLIGATION_ASSERTIONS_VALID, "",
			"an assertion record is malformed (accepted: JSON with a string `id`, "
			"a boolean `condition` and a known `assert_type`): `%s`",
			json_string_value(malformed));
	for (unsigned i = 0; i < theatre->scenario->group_count; i++)
		if (json_is_true(server_setting(theatre->scenario, i, "assertions")))
			note(theatre, OBLIGATION_ASSERTION_REACHED, "any at all",
			     required || json_object_get(lists, "optional_assertions"));
	note_reached(theatre, required, json_object_get(lists, "reached_assertions"));
}

/* The user can add declarations only to a plug-in or to a program that uses an SDK. */
static bool is_own_code(const struct scenario *scenario, const struct protocol *protocol)
{
	return !scenario->traits.black_box && external_is_user_protocol(protocol);
}

/* A search restarts no node of a protocol that does not declare it, so it tests no recovery. */
static void note_undeclared_restarts(struct theatre *theatre)
{
	struct world *world = theatre->world;

	for (process_id id = 0; id < world->process_count; id++) {
		const struct protocol *protocol = world_protocol(world, id);

		if (world_process(world, id)->disk.ticket &&
		    !world_declared(world, id)->survives.survives_restart &&
		    is_own_code(theatre->scenario, protocol))
			note(theatre, OBLIGATION_RESTARTS_DECLARED, protocol->name, 0);
	}
}

static void note_omissions(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;

	plan_note_omissions(theatre->sample, is_own_code(scenario, root_group(scenario)->protocol),
			    &theatre->result->obligations);
	note_undeclared_restarts(theatre);
}

/* A built-in protocol treats all operations of an app alike. A script lists its own. */
static void note_unsent_operations(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	const struct cluster_group *group = asked_group(scenario);

	if (!scenario->workload.clients || scenario->workload.script_count || theatre->stepped ||
	    scenario->traits.recorded || regression_is_finding(&scenario->regression) ||
	    !is_own_code(scenario, group->protocol))
		return;
	for (unsigned i = 0; group->app->operations[i].name; i++)
		if (theatre->policy.in_search || !scenario->workload.weight[i])
			note(theatre, OBLIGATION_OPERATION_SENT, group->app->operations[i].name,
			     scenario->workload.weight[i] != 0);
}

/* Notes only the first limit, so that the condition counts runs. A search samples small limits on
 * purpose. */
void run_note_limits(struct theatre *theatre)
{
	const char *limit = theatre->policy.in_search ? NULL : world_limit_reached(theatre->world);

	if (limit)
		obligations_note(&theatre->result->obligations, OBLIGATION_WITHIN_LIMITS, limit, 0,
				 1);
}

void run_note_evidence(struct theatre *theatre)
{
	if (theatre->sample)
		note_omissions(theatre);
	if (theatre->policy.in_search) {
		note_properties(theatre);
		note_failovers(theatre);
		note_upgrades(theatre);
		livelock_note_service(theatre);
		unlogged_reads_note(theatre->world, theatre->scenario, theatre->result);
		discards_note_unchecked(theatre->world, &theatre->result->obligations);
		note_slowness(theatre);
	}
	if (!theatre->stepped) /* Explicit steps deliver their messages without the links. */
		unlogged_reads_note_quorums(theatre->world, &theatre->result->obligations);
	note_excuses(theatre);
	note_unsent_operations(theatre);
	run_note_final_reads(theatre);
	note_invariants(theatre);
	note_commands(theatre);
	note_faults(theatre);
	note_script(theatre);
	note_clients(theatre);
	note_digests(theatre);
	if (theatre->scenario->traits.threads)
		note_races_and_assertions(theatre, external_run_diagnostics()->lists);
}

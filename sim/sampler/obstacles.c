/* Finds the keys and declarations that keep a sample from following some plans. See plan.h. */
#include "sim/base/compare.h"
#include "sim/sampler/recovery.h"
#include "sim/scenario/workload/progress_window.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"

/* clang-format off */
const struct obstacle obstacles[OBSTACLE_KINDS] = {
	[OBSTACLE_NO_LEADER] = {"leader_elected", "report `leader_elected`, or a `role` named `leader`", true},
	[OBSTACLE_NO_RESTARTS] = {"survives_restart", "declare `survives_restart` (SDKs: `restart` in `survives`)", true},
	[OBSTACLE_NO_CUTS] = {"survives", "allow cut links in `survives`", true},
	[OBSTACLE_NO_TRANSFERS] = {"transfers_leadership", "implement `transfers_leadership` (SDKs: `transfer`)", true},
	[OBSTACLE_NO_CHANGES] = {"changes_voters", "implement `changes_voters` (SDKs: `voters`)", true},
	[OBSTACLE_FAULTS] = {"faults", "remove `faults`", false},
	[OBSTACLE_FAILURES] = {"failures", "remove `failures`", false},
	[OBSTACLE_SCHEDULE] = {"nemesis, faults", "remove `nemesis` and `faults`", false},
	[OBSTACLE_NEMESIS] = {"nemesis", "remove `nemesis`", false},
	[OBSTACLE_FEW_NODES] = {"cluster.nodes", "raise `cluster.nodes` to 3 voters", false},
	[OBSTACLE_SAFETY_ONLY] = {"run.safety_only", "remove `run.safety_only`", false},
	[OBSTACLE_DELAY_BOUND] = {"run.delay_after_heal", "remove `run.delay_after_heal`", false},
	[OBSTACLE_SHORT_RUN] = {"run.duration", "raise `run.duration` and any `run.heal` to", false},
	[OBSTACLE_LOAD] = {"workload", "remove `rate`, `think` or `operations` from `workload`", false},
	[OBSTACLE_LOSSY] = {"network.default", "remove `loss`, `corrupt` and `reorder`", false},
	[OBSTACLE_EVENT_LIMIT] = {"run", "remove `max_events`, `heal_events` and `heal_cost`", false},
	[OBSTACLE_VOTERS_OFF] = {"workload.voters_change", "remove `voters_change` and `voters_replace`", false},
	[OBSTACLE_VOTERS] = {"workload.voters_change", "remove `voters_change` and `voters_replace`", false},
	[OBSTACLE_NO_READS] = {"workload.mix", "add reads to `workload.mix`", false},
	[OBSTACLE_CONNECTIONS] = {"network.mode", "remove `network.mode`", false},
	[OBSTACLE_TRANSFERS_OFF] = {"cluster.options", "enable them in `cluster.options`", false},
	[OBSTACLE_CHANGES_OFF] = {"cluster.options", "enable them in `cluster.options`", false},
	[OBSTACLE_QUORUMS] = {"cluster.quorums", "remove `cluster.quorums`", false},
	[OBSTACLE_SCALED] = {"cluster.options", "scaled to suit your keys; state them in `cluster.options`", false},
	[OBSTACLE_FIXED_TIMING] = {"workload, run", "leave the load and the duration to the search", false},
	[OBSTACLE_FIXED_TIMEOUT] = {"workload.timeout", "remove `workload.timeout`", false},
	[OBSTACLE_FIXED_PATIENCE] = {"workload.patience", "remove `workload.patience`", false},
	[OBSTACLE_FIXED_VALUES] = {"workload.value_size", "raise `workload.value_size` to 2KB", false},
	[OBSTACLE_SMALL_VALUES] = {"workload.value_size_max", "set `workload.value_size_max`, such as 16KB", false},
};
/* clang-format on */

/* `is_stated` is false if the sampler has chosen the cause, so that other samples lack it. */
static void note_if(struct sample *sample, enum obstacle_kind kind, bool applies, bool is_stated)
{
	sample->obstacles |= (uint64_t)applies << kind;
	sample->stated_obstacles |= (uint64_t)(applies && is_stated) << kind;
}

static void note(struct sample *sample, enum obstacle_kind kind, bool applies)
{
	note_if(sample, kind, applies, true);
}

static bool has_reads(const struct scenario *scenario, bool in_mix)
{
	const struct app *app = asked_group(scenario)->app;

	for (unsigned i = 0; i < operation_count(app); i++)
		if (app->operations[i].reads && (!in_mix || scenario->workload.weight[i]))
			return true;
	return false;
}

/* A switch may turn a feature off. A duration or a count is unlikely to. */
static bool fixes_switch(const struct sample *sample, const struct cluster_group *group)
{
	const struct option *options = group->protocol->options;

	for (unsigned i = 0; options && options[i].name; i++)
		if ((options[i].kind == OPT_FLAG || options[i].kind == OPT_CHOICE) &&
		    sample_user_fixes_option(sample, (unsigned)(group - sample->scenario.groups),
					     i))
			return true;
	return false;
}

static bool excludes_cuts(const struct fault_model *model)
{
	return model->succumbs_to_cuts || model->succumbs_to_loss || model->succumbs_to_delays;
}

static void note_system(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const struct cluster_group *group = root_group(scenario);
	const struct protocol *protocol = group->protocol;
	const struct declarations declared = declarations_resolve(protocol, group_options(group));
	const bool has_leader = sample_has_leader(scenario);

	note(sample, OBSTACLE_COSTLY, scenario->traits.costly_runs);
	note(sample, OBSTACLE_OPAQUE, scenario->traits.black_box || scenario->group_count > 1);
	note(sample, OBSTACLE_COMMITS, !has_leader && protocol_observes(protocol, SAW_TXN_DECIDED));
	note(sample, OBSTACLE_WRITE_ONLY, !has_reads(scenario, false));
	note(sample, OBSTACLE_NO_DUPLICATES, protocol->succumbs_to_duplicates);
	note(sample, OBSTACLE_NO_REQUESTS,
	     !protocol->changes_voters && !protocol->transfers_leadership);
	note(sample, OBSTACLE_NO_RETRIES, declared.asked_again == HAPPENS_TWICE);
	note(sample, OBSTACLE_NO_LEADER, !has_leader);
	note_if(sample, OBSTACLE_NO_RESTARTS, !declared.survives.survives_restart,
		!protocol->survives.survives_restart);
	note_if(sample, OBSTACLE_NO_CUTS, excludes_cuts(&declared.survives),
		excludes_cuts(&protocol->survives));
	note(sample, OBSTACLE_NO_TRANSFERS,
	     !declared.transfers_leadership && !protocol->transfers_leadership);
	note(sample, OBSTACLE_NO_CHANGES, !declared.changes_voters && !protocol->changes_voters);
	note_if(sample, OBSTACLE_TRANSFERS_OFF, !declared.transfers_leadership, false);
	note_if(sample, OBSTACLE_CHANGES_OFF, !declared.changes_voters, false);
	/* A sampled switch may be the cause instead. Then a run that has the feature refutes these.
	 */
	if (fixes_switch(sample, group))
		sample->stated_obstacles |= UINT64_C(1) << OBSTACLE_TRANSFERS_OFF |
					    UINT64_C(1) << OBSTACLE_CHANGES_OFF;
	note_if(sample, OBSTACLE_QUORUMS, group->quorums.kind != MAJORITIES,
		sample_user_fixes(sample, &group->quorums));
	note_if(sample, OBSTACLE_FEW_NODES, group->nodes < 3,
		sample_user_fixes(sample, &group->nodes));
	note_if(sample, OBSTACLE_FEW_NODES, group->voters && group->voters < 3,
		sample_user_fixes(sample, &group->voters));
}

/* Estimates the time for the first election, a fault and the window of the checker `progress`. */
static nanoseconds time_for_progress(const struct sample *sample, nanoseconds patience)
{
	enum { START_PATIENCES = 3 };
	const nanoseconds *timeout = &sample->scenario.workload.timeout;

	return (START_PATIENCES + PROGRESS_PATIENCES) * patience +
	       PROGRESS_TIMEOUTS * (sample_is_free(sample, timeout)
					    ? patience + greater(patience, 4 * sample->fixed.round)
					    : *timeout);
}

/* Estimates the operations of the stated load in this time. Returns `usual` if the load is free. */
static int64_t stated_operations(const struct sample *sample, nanoseconds time, int64_t usual)
{
	const struct workload_setup *workload = &sample->scenario.workload;
	const nanoseconds cycle = distribution_typical(&workload->think) +
				  greater(sample->fixed.round, sample->usual_patience / 8) + 1;

	if (workload->interval && !sample_is_free(sample, &workload->interval))
		return time / workload->interval;
	return sample_is_free(sample, &workload->think) ? usual : time / cycle * workload->clients;
}

/* The stated load may end before that window, or be too low or too expensive for it. */
static void note_load(struct sample *sample, nanoseconds window)
{
	enum { USUAL = 40, LEAST = 20, STRETCH_MOST = 4, EVENTS_PER_OPERATION = 100 };
	const struct scenario *scenario = &sample->scenario;
	const struct workload_setup *workload = &scenario->workload;
	const nanoseconds longest = sample_length_is_free(sample) ? STRETCH_MOST * window
								  : greater(window, scenario->heal);
	const uint64_t operations = (uint64_t)stated_operations(sample, window, USUAL);

	note(sample, OBSTACLE_NO_LOAD, !workload->clients || workload->script_count);
	note(sample, OBSTACLE_LOAD, workload->operations && workload->operations < operations);
	note(sample, OBSTACLE_LOAD,
	     stated_operations(sample, longest, USUAL) < LEAST ||
		     operations > SAMPLED_OPERATIONS_MOST);
	const uint64_t limits[] = {
		scenario->heal_events, scenario->heal_cost,
		sample_is_free(sample, &scenario->max_events) ? 0 : scenario->max_events / 3};

	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++)
		note(sample, OBSTACLE_EVENT_LIMIT,
		     limits[i] && limits[i] / EVENTS_PER_OPERATION < operations);
}

/* The user cannot remove a key of the protocol's `fuzz_scenarios`. */
static bool is_declared(const struct sample *sample, const void *member)
{
	return !sample_is_free(sample, member) && !sample_user_fixes(sample, member);
}

static void note_if_fixed(struct sample *sample, enum obstacle_kind kind, const void *member)
{
	note_if(sample, kind, !sample_is_free(sample, member), sample_user_fixes(sample, member));
}

static void note_timing(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const nanoseconds usual = time_for_progress(sample, sample->usual_patience);
	const nanoseconds sampled = time_for_progress(sample, scenario_patience(scenario));
	const bool has_length = !sample_length_is_free(sample);
	const bool declares_length = is_declared(sample, &scenario->duration);

	note(sample, OBSTACLE_SAFETY_ONLY, scenario->safety_only);
	note_if(sample, OBSTACLE_DELAY_BOUND, scenario->delay_after_heal,
		!is_declared(sample, &scenario->delay_after_heal));
	sample->progress_length = scenario->workload.starts + usual;
	note_if(sample, OBSTACLE_SHORT_RUN, has_length && scenario->heal < sample->progress_length,
		!declares_length);
	note_if(sample, OBSTACLE_SHORT_RUN, has_length && scenario->heal < sampled, false);
	note_if(sample, OBSTACLE_LOSSY,
		scenario->link.loss > PROGRESS_LOSS_MOST ||
			(sample->timeout && sample_has_erratic_links(sample)),
		!is_declared(sample, &scenario->link.loss));
	note_load(sample, usual);
	note(sample, OBSTACLE_SCALED, sample->fixed.replaces_defaults);
	note_if(sample, OBSTACLE_FIXED_TIMING,
		has_length || !sample_is_free(sample, &scenario->workload.arrival),
		!declares_length);
	note_if_fixed(sample, OBSTACLE_FIXED_TIMEOUT, &scenario->workload.timeout);
	note_if_fixed(sample, OBSTACLE_FIXED_PATIENCE, &scenario->workload.patience);
}

static void note_values(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const bool are_small = scenario->traits.real_values && !scenario->traits.short_values &&
			       scenario->workload.clients &&
			       sample->base->value_size < TEARABLE_VALUE_MIN;

	note(sample, OBSTACLE_FIXED_VALUES,
	     are_small && !sample_is_free(sample, &scenario->value_size));
	note(sample, OBSTACLE_SMALL_VALUES,
	     are_small && scenario->value_size_max < TEARABLE_VALUE_MIN);
}

void obstacles_find(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const bool fixes_changes = !sample_is_free(sample, &scenario->voters_change);
	const bool fixes_replacements = !sample_is_free(sample, &scenario->voters_replace);
	const bool has_requests = !distribution_is_zero(&scenario->voters_change) ||
				  !distribution_is_zero(&scenario->voters_replace);

	sample->obstacles = sample->stated_obstacles = 0;
	note_system(sample);
	note_timing(sample);
	note_values(sample);
	note(sample, OBSTACLE_FAULTS, !sample_may_add_to_faults(sample));
	note(sample, OBSTACLE_FAILURES, failures_enabled(&scenario->failures));
	note(sample, scenario->fault_count ? OBSTACLE_SCHEDULE : OBSTACLE_NEMESIS,
	     sample_keeps_nemeses(sample));
	note(sample, OBSTACLE_VOTERS, fixes_changes || fixes_replacements);
	note(sample, OBSTACLE_VOTERS_OFF, fixes_changes && fixes_replacements && !has_requests);
	note(sample, OBSTACLE_NO_READS, !has_reads(scenario, true));
	note(sample, OBSTACLE_CONNECTIONS, scenario->connections);
}

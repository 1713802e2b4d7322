/* Finds the keys and declarations that keep a sample from following some plans. See plan.h. */
#include "sim/base/compare.h"
#include "sim/sampler/internal.h"
#include "sim/scenario/workload/progress_window.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"

/* clang-format off */
const struct obstacle obstacles[OBSTACLE_KINDS] = {
	[OBSTACLE_NO_LEADER] = {"leader_elected", "report `leader_elected`, if it has a leader", true},
	[OBSTACLE_NO_RESTARTS] = {"survives_restart", "declare `survives_restart`", true},
	[OBSTACLE_NO_CUTS] = {"survives", "allow cut links in `survives`", true},
	[OBSTACLE_NO_TRANSFERS] = {"transfers_leadership", "implement `transfers_leadership`", true},
	[OBSTACLE_NO_CHANGES] = {"changes_voters", "implement `changes_voters`", true},
	[OBSTACLE_FAULTS] = {"faults", "remove `faults`", false},
	[OBSTACLE_FAILURES] = {"failures", "remove `failures`", false},
	[OBSTACLE_SCHEDULE] = {"nemesis, faults", "remove `nemesis` and `faults`", false},
	[OBSTACLE_NEMESIS] = {"nemesis", "remove `nemesis`", false},
	[OBSTACLE_FEW_NODES] = {"cluster.nodes", "raise `cluster.nodes` to 3 voters", false},
	[OBSTACLE_SAFETY_ONLY] = {"run.safety_only", "remove `run.safety_only`", false},
	[OBSTACLE_DELAY_BOUND] = {"run.delay_after_heal", "remove `run.delay_after_heal`", false},
	[OBSTACLE_SHORT_RUN] = {"run.duration", "raise or remove `run.duration` and `run.heal`", false},
	[OBSTACLE_LOAD] = {"workload", "leave the load of `workload` to the search", false},
	[OBSTACLE_VOTERS] = {"workload.voters_change", "remove `voters_change` and `voters_replace`", false},
	[OBSTACLE_NO_READS] = {"workload.mix", "add reads to `workload.mix`", false},
	[OBSTACLE_CONNECTIONS] = {"network.mode", "remove `network.mode`", false},
	[OBSTACLE_TRANSFERS_OFF] = {"cluster.options", "enable them in `cluster.options`", false},
	[OBSTACLE_CHANGES_OFF] = {"cluster.options", "enable them in `cluster.options`", false},
	[OBSTACLE_QUORUMS] = {"cluster.quorums", "remove `cluster.quorums`", false},
	[OBSTACLE_LONG_DELAYS] = {"cluster.options", "short for these delays; set them in `cluster.options`", false},
	[OBSTACLE_FIXED_TIMING] = {"workload, run", "leave the load and the duration to the search", false},
};
/* clang-format on */

/* `is_stated` is false if the sampler has chosen the cause, so that other samples lack it. */
static void note_if(struct sample *sample, enum obstacle_kind kind, bool applies, bool is_stated)
{
	sample->obstacles |= (uint32_t)applies << kind;
	sample->stated_obstacles |= (uint32_t)(applies && is_stated) << kind;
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

static void note_system(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const struct cluster_group *group = root_group(scenario);
	const struct protocol *protocol = group->protocol;
	const struct declarations declared = declarations_resolve(protocol, group_options(group));
	const bool has_leader = sample_has_leader(scenario), is_set = fixes_switch(sample, group);

	note(sample, OBSTACLE_COSTLY, scenario->traits.costly_runs);
	note(sample, OBSTACLE_OPAQUE, scenario->traits.black_box || scenario->group_count > 1);
	note(sample, OBSTACLE_COMMITS, !has_leader && protocol_observes(protocol, SAW_TXN_DECIDED));
	note(sample, OBSTACLE_WRITE_ONLY, !has_reads(scenario, false));
	note(sample, OBSTACLE_NO_DUPLICATES, protocol->succumbs_to_duplicates);
	note(sample, OBSTACLE_NO_REQUESTS,
	     !protocol->changes_voters && !protocol->transfers_leadership);
	note(sample, OBSTACLE_NO_LEADER, !has_leader);
	note(sample, OBSTACLE_NO_RESTARTS, !declared.survives.survives_restart);
	note(sample, OBSTACLE_NO_CUTS,
	     declared.survives.succumbs_to_cuts || declared.survives.succumbs_to_loss ||
		     declared.survives.succumbs_to_delays);
	note(sample, OBSTACLE_NO_TRANSFERS,
	     !declared.transfers_leadership && !protocol->transfers_leadership);
	note(sample, OBSTACLE_NO_CHANGES, !declared.changes_voters && !protocol->changes_voters);
	note_if(sample, OBSTACLE_TRANSFERS_OFF, !declared.transfers_leadership, is_set);
	note_if(sample, OBSTACLE_CHANGES_OFF, !declared.changes_voters, is_set);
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
	       PROGRESS_TIMEOUTS * (sample_is_free(sample, timeout) ? patience : *timeout);
}

/* Returns whether the stated load ends too early for that window, is too low, or too expensive. */
static bool load_prevents_progress(const struct sample *sample, nanoseconds time)
{
	enum { OPERATIONS_LEAST = 5, LIMIT_LEAST = 40 };
	const struct workload_setup *workload = &sample->base->workload;
	const bool has_rate = !sample_is_free(sample, &sample->scenario.workload.interval) &&
			      workload->interval;
	const int64_t operations = has_rate ? time / workload->interval : LIMIT_LEAST;

	if (!workload->clients || workload->script_count)
		return true;
	if (workload->operations && workload->operations < (uint64_t)operations)
		return true;
	return operations < OPERATIONS_LEAST || operations > SAMPLED_OPERATIONS_MOST;
}

static void note_timing(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const nanoseconds usual = time_for_progress(sample, scenario_patience(sample->base));
	const nanoseconds sampled = time_for_progress(sample, scenario_patience(scenario));
	const bool has_length = !sample_length_is_free(sample);

	note(sample, OBSTACLE_SAFETY_ONLY, scenario->safety_only);
	note(sample, OBSTACLE_DELAY_BOUND, scenario->delay_after_heal);
	note(sample, OBSTACLE_SHORT_RUN,
	     has_length && scenario->heal - scenario->workload.starts < greater(usual, sampled));
	note(sample, OBSTACLE_LOAD, load_prevents_progress(sample, usual));
	note(sample, OBSTACLE_LONG_DELAYS, sample->fixed.outgrows_defaults);
	note(sample, OBSTACLE_FIXED_TIMING,
	     has_length || !sample_is_free(sample, &scenario->workload.arrival));
}

void obstacles_find(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	sample->obstacles = sample->stated_obstacles = 0;
	note_system(sample);
	note_timing(sample);
	note(sample, OBSTACLE_FAULTS, !sample_may_add_to_faults(sample));
	note(sample, OBSTACLE_FAILURES, failures_enabled(&scenario->failures));
	note(sample, scenario->fault_count ? OBSTACLE_SCHEDULE : OBSTACLE_NEMESIS,
	     sample_keeps_nemeses(sample));
	note(sample, OBSTACLE_VOTERS,
	     !sample_is_free(sample, &scenario->voters_change) ||
		     !sample_is_free(sample, &scenario->voters_replace));
	note(sample, OBSTACLE_NO_READS, !has_reads(scenario, true));
	note(sample, OBSTACLE_CONNECTIONS, scenario->connections);
}

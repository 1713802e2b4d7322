/*
 * Requests one membership change of the settled cluster, with retries.
 *
 * A system may refuse a change by design. A refusal is therefore a violation only if a control run,
 * with as many voters and without faults, removes one of them. An addition proves nothing, because
 * a system need not readmit a former member.
 */

#include "sim/check/rules.h"
#include "sim/faults/probes.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/run/experiments/repetition.h"
#include "sim/run/latent/latent.h"

enum { POLLS_PER_PATIENCE = 16 };

static group_id changing_group(const struct theatre *theatre)
{
	return world_led_group(theatre->world, theatre->scenario->workload.group);
}

/* Returns the voters that the group has chosen last. They may not be in effect yet. */
static uint64_t chosen_voters(const struct theatre *theatre)
{
	const struct group *group = &theatre->world->groups[changing_group(theatre)];

	return group->next_voters.from == UINT64_MAX ? group->voters.set : group->next_voters.set;
}

/* Waits, and repeats the request at growing intervals. Returns whether the time has passed without
 * a change, in a cluster that must be live. */
static bool is_refused(struct theatre *theatre, unsigned patiences)
{
	struct world *world = theatre->world;
	const nanoseconds poll = scenario_patience(theatre->scenario) / POLLS_PER_PATIENCE + 1;
	const uint64_t events_most = world->events + theatre->scenario->max_events / 8;
	const uint64_t voters = chosen_voters(theatre);

	for (unsigned polls = 1, attempt = 1; polls <= patiences * POLLS_PER_PATIENCE; polls++) {
		if (!run_advance(theatre, poll) || chosen_voters(theatre) != voters ||
		    world->events >= events_most)
			return false;
		if (polls == 4 * attempt * attempt)
			faults_probe_membership(world, attempt++);
	}
	return liveness_all_available(world) && !liveness_exemption(world, theatre->scenario);
}

static void count_voters(struct theatre *control, void *voters)
{
	*(unsigned *)voters = count_bits(chosen_voters(control));
}

/* Returns whether the control run removes a voter. */
static bool changes_without_faults(struct theatre *theatre)
{
	struct scenario *control = repetition_control(theatre);
	struct cluster_group *group = &control->groups[changing_group(theatre)];
	unsigned voters = count_bits(chosen_voters(theatre));

	group->voters = voters;
	control->leader_rotations = group->leader = 0;
	repetition_perform(theatre, &(struct repetition){.control = control,
							 .change = "without faults",
							 .heals_all = true,
							 .conclude = count_voters,
							 .state = &voters,
							 .size = sizeof(voters)});
	return voters < group->voters;
}

void latent_probe_membership(struct theatre *theatre)
{
	struct obligations *obligations = &theatre->result->obligations;
	struct world *world = theatre->world;
	const bool had_faults = faults_count(world) != 0;
	char names[SET_TEXT_MAX];

	if (!theatre->scenario->probe_membership || world->stop || theatre->result->cut_short ||
	    !liveness_all_available(world) || liveness_exemption(world, theatre->scenario) ||
	    faults_damaged(world) || world->witnesses || !faults_probe_membership(world, 0))
		return;
	const uint64_t voters = chosen_voters(theatre);

	/* A system whose bounded log is full also fails the probes. */
	if (is_refused(theatre, LIVENESS_RESPONSE_PATIENCES) && had_faults &&
	    !theatre->probe_failed && !theatre->options->repetition &&
	    changes_without_faults(theatre) && is_refused(theatre, LIVENESS_SETTLE_PATIENCES))
		check_report(
			world, RULE_MEMBERSHIP_STUCK, NO_PROCESS,
			"the voters remained %s despite requests for %d protocol timeouts; "
			"without faults, a cluster of this size removes a voter. If that is by "
			"design, set run.probe_membership: false",
			set_text(voters, names),
			LIVENESS_RESPONSE_PATIENCES + LIVENESS_SETTLE_PATIENCES);
	else if (!world->stop && !theatre->result->cut_short)
		obligations_note(obligations, OBLIGATION_FINAL_CHANGE, "",
				 chosen_voters(theatre) != voters,
				 chosen_voters(theatre) == voters);
}

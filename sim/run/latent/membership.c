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
#include "sim/run/latent/latent.h"
#include "sim/run/written.h"
#include "sim/search/workers/child.h"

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

/* Sends one byte if the control run removes a voter. Without faults, it starts no such run itself.
 */
static void run_control(int parent, void *context)
{
	const struct theatre *theatre = context;
	const struct run_options options = {.seed = theatre->setup.seed, .unjudged = true};
	static struct scenario calm;
	static struct run_result result;
	struct cluster_group *group = &calm.groups[changing_group(theatre)];

	calm = *theatre->scenario;
	group->voters = count_bits(chosen_voters(theatre));
	scenario_drop_random_faults(&calm);
	calm.fault_count = calm.override_count = calm.leader_rotations = group->leader = 0;
	calm.regression = (struct regression){0};
	calm.heal_mode = HEAL_ALL;
	struct theatre *control = theatre_open(ARENA_BASE);

	run_scenario(control, &calm, &options, &result);
	if (count_bits(chosen_voters(control)) < group->voters)
		child_tell(parent, "", 1);
}

static bool changes_without_faults(struct theatre *theatre)
{
	return child_call(run_control, theatre, &(char){0}, 1);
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
	    !theatre->probe_failed && changes_without_faults(theatre) &&
	    is_refused(theatre, LIVENESS_SETTLE_PATIENCES))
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

/* See adapt.h. */
#include "sim/search/replay/adapt.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/sampler/sampler.h"
#include "sim/scenario/reader.h"
#include "sim/search/replay/regression_test.h"
#include "sim/search/replay/wider.h"
#include "sim/world/groups/declarations.h"

#define KIND(name) (UINT64_C(1) << FAULT_##name)

/* Returns the set of fault kinds that the search has sampled for the run `original`. */
static uint64_t sampled_kinds(const struct scenario *original)
{
	uint64_t sampled = 0, requested = 0;

	for (unsigned i = 0; i < original->nemesis_count; i++) {
		const struct nemesis *nemesis = &original->nemeses[i];
		uint64_t kinds = 0;

		for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
			kinds |= (uint64_t)(nemesis->weight[kind] != 0) << kind;
		if (!kinds) /* It chooses any kind. A crash may come from minimization instead. */
			kinds = ~KIND(CRASH);
		if (nemesis->beyond_model)
			requested |= kinds;
		else
			sampled |= kinds;
	}
	if (sampled & KIND(WRITE_ERROR)) /* See milder_fault(). */
		sampled |= KIND(FULL_DISK);
	for (unsigned i = 0; i < original->fault_count; i++)
		requested |= UINT64_C(1) << original->faults[i].kind;
	return sampled & ~requested;
}

/* Returns the name of a removed fault, or NULL. */
static const char *remove_faults(struct scenario *finding, uint64_t kinds)
{
	const char *removed = NULL;
	unsigned kept = 0;

	for (unsigned i = 0; i < finding->fault_count; i++)
		if (kinds >> finding->faults[i].kind & 1)
			removed = fault_name(finding->faults[i].kind);
		else
			finding->faults[kept++] = finding->faults[i];
	finding->fault_count = kept;
	return removed;
}

/* Returns the name of something that it has removed, or NULL. `frame` is that of the finding's
 * search, or NULL. Whatever the user has fixed there stays. */
static const char *remove_excluded(struct scenario *finding, const struct scenario *frame,
				   uint64_t sampled)
{
	const struct cluster_group *asked = asked_group(finding);
	uint64_t avoided = external_traits(asked->protocol)->avoided_faults;
	const unsigned checker = regression_checker(&finding->regression);
	const bool is_stall = checker == JUDGE_PROGRESS;
	bool needs_all = false, stalls = false;

	for (unsigned i = 0; frame && i < finding->group_count; i++) {
		const struct cluster_group *group = &finding->groups[i];
		const struct declarations declared = declarations_resolve(group->protocol,
									  group_options(group));
		const bool needs_member = declared.survives.needs_everyone_back ||
					  group->protocol->needs_first_member;

		needs_all |= declared.survives.needs_everyone_back && frame->heal_mode == HEAL_ALL;
		stalls |= declared.stalls_in_partial_partitions && !frame->nemesis_count;
		if (checker == JUDGE_LIVENESS && !frame->nemesis_count && needs_member &&
		    !declared.survives.survives_restart)
			avoided |= KIND(CRASH);
	}
	if (stalls && is_stall)
		avoided |= KIND(CUT) | KIND(BRIDGE) | KIND(RING) | KIND(CHAIN);
	const char *removed = remove_faults(finding, avoided & sampled);

	if (!needs_all || finding->heal_mode == HEAL_ALL)
		return removed;
	finding->heal_mode = HEAL_ALL;
	return "a heal that restores only a quorum";
}

/* Without restarts, a crash that the heal used to end is permanent. A search still samples such
 * crashes of a minority, so they are removed only if they leave the recorded run without a verdict.
 * Returns whether it has removed a fault. */
static bool remove_needed_restarts(struct scenario *finding, const struct search_limits *limits)
{
	uint64_t kinds = 0;

	for (unsigned i = 0; i < finding->fault_count; i++) {
		const struct fault *fault = &finding->faults[i];
		const struct cluster_group *group = group_for_fault(finding, fault);
		const enum fault_needs needs = fault_kinds[fault->kind].needs;
		const bool may_crash = needs == NEEDS_RESTART || needs == NEEDS_WRITE_ERRORS;

		if (may_crash && !declarations_resolve(group->protocol, group_options(group))
					  .survives.survives_restart)
			kinds |= UINT64_C(1) << fault->kind;
	}
	if (!kinds)
		return false;
	const struct campaign_options how = {.limits = *limits, .passes_excused = true};
	const struct campaign *campaign = campaign_examine(finding, finding->first_seed, how);

	return campaign->unknown && remove_faults(finding, kinds);
}

/* Returns whether the recorded run has another failure than the finding, and serves nothing. */
static bool fails_to_start(const struct scenario *finding, const struct search_limits *limits)
{
	const struct campaign_options how = {.limits = *limits};
	const struct campaign *campaign = campaign_examine(finding, finding->first_seed, how);
	const struct run_result *result = &campaign->sample.result;
	struct finding_key other;

	if (!campaign->runs || campaign->died || result->operations.ok)
		return false;
	return result->verdict == UNKNOWN ||
	       regression_test_met_other(finding->regression.finding, finding, result, &other);
}

/* Minimization removes nodes, even if the search's scenario fixes their number. Returns the finding
 * with that number if the system no longer works with fewer, and otherwise NULL. */
static struct scenario *with_fixed_size(const struct scenario *finding,
					const struct scenario *frame,
					const struct search_limits *limits)
{
	struct scenario larger = *finding;

	for (unsigned i = 0; i < finding->group_count && i < frame->group_count; i++)
		if (sampler_keeps(frame, &frame->groups[i].nodes) &&
		    frame->groups[i].nodes > finding->groups[i].nodes)
			larger.groups[i].nodes = frame->groups[i].nodes;
	if (scenario_nodes(&larger) == scenario_nodes(finding) || !fails_to_start(finding, limits))
		return NULL;
	char *text = scenario_emit(&larger);
	struct scenario *result = scenario_parse(finding->path, text, strlen(text),
						 &(struct complaints){0});

	if (result)
		complain_of("note: %s: the minimized cluster no longer starts, so this test uses "
			    "the %u nodes of its search",
			    finding->path, scenario_nodes(result));
	free(text);
	return result;
}

void adapt_finding(struct scenario **finding, const struct setting_list *set,
		   struct campaign_options *options)
{
	if ((*finding)->base.is_missing)
		options->excluded = "the base";
	if (regression_checker(&(*finding)->regression) >= JUDGES)
		return;
	const bool lost_reordering = (*finding)->regression.lost_reordering;
	struct scenario *original = wider_origin(*finding, WIDER_ORIGINAL, set);
	struct scenario *frame = wider_origin(*finding, WIDER_FRESH, set);
	struct scenario *larger = frame ? with_fixed_size(*finding, frame, &options->limits) : NULL;

	if (larger) {
		scenario_free(*finding);
		*finding = larger;
	}
	if (original && !options->excluded)
		options->excluded = remove_excluded(*finding, frame, sampled_kinds(original));
	if (remove_needed_restarts(*finding, &options->limits))
		options->excluded = "a restart";
	if (options->excluded) { /* The original run had the same faults. */
		free((*finding)->regression.origin.original);
		(*finding)->regression.origin.original = NULL;
		scenario_rehash(*finding);
	}
	if (lost_reordering && !options->excluded)
		options->excluded = "reordering";
	scenario_free(original);
	scenario_free(frame);
}

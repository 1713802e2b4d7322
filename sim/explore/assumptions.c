/*
 * The assumptions that a pass prints. Everything that an ordinary run can vary, and that
 * exploration neither varies nor refuses, must be named here. tests/explore/test_explored_models.c
 * checks that.
 */
#include <stdarg.h>

#include "sim/check/rules.h"
#include "sim/explore/model.h"
#include "sim/plugin/plugin.h"
#include "sim/scenario/types.h"
#include "sim/world/groups/declarations.h"

static printf_like(2, 3) void assume(struct exploration *result, const char *format, ...)
{
	va_list arguments;

	assert(result->assumption_count < EXPLORE_ASSUMPTIONS_MAX);
	va_start(arguments, format);
	vsnprintf(result->assumptions[result->assumption_count++], EXPLORE_TEXT_MAX, format,
		  arguments);
	va_end(arguments);
}

static void assume_network(const struct explore_model *model, struct exploration *result)
{
	assume(result, "Messages between nodes may be lost%s, but not corrupted.",
	       model->duplicates ? ", reordered and duplicated" : " and reordered");
	if (model->declared.disconnected)
		assume(result, "There are no connections, so `disconnected` is never called.");
	assume(result, "A node handles its messages to itself before any node gets another input.");
	assume(result,
	       "Fsyncs and responses to clients take no time, unless they count as delays.%s",
	       model->declared.durable ? " No pause postpones a call of `durable`." : "");
	if (model->declared.library && model->declared.durable)
		assume(result, "No other node acts between an env_sync() and the call of `durable` "
			       "that follows it.");
}

static void assume_time(const struct explore_model *model, struct exploration *result)
{
	assume(result, "Any armed timer may fire next.%s",
	       model->reads_clock ? " A node's clock advances only then, by the protocol's longest "
				    "timeout. Its wall clock has no offset, and does not jump."
				  : "");
	if (model->any_drift)
		assume(result, "Safety does not depend on clock drift, as --any-drift states.");
	if (model->reads_heal)
		assume(result, "There is no heal, so env_workload_active() is always true.");
}

static bool passed_without_crashes(const struct exploration *result)
{
	for (unsigned i = 0; i < result->completed_count; i++)
		if (result->completed[i].bounds.of[BOUND_CRASHES])
			return false;
	return result->completed_count != 0;
}

static void assume_crashes(const struct explore_model *model, struct exploration *result)
{
	const struct fault_model *survives = &model->declared.survives;
	const struct disk_setup *disk = &model->scenario->disk;
	const char *torn = disk->torn ? "" : " No record is torn.";

	assume(result, "Disks do not fail or fill up, are not wiped, and do not corrupt data.");
	if (passed_without_crashes(result)) {
		assume(result, "No node stops or crashes, because the bound on crashes is 0.");
		return;
	}
	if (!model->restarts)
		assume(result, "A crashed node never restarts%s.",
		       survives->survives_restart ? ", because it declares `forgets_on_restart`"
						  : "");
	else if (disk->crash == CRASH_KEEP)
		assume(result, "A crash keeps all writes.");
	else if (disk->crash == CRASH_REORDER)
		assume(result, "A crash keeps any prefix of each store's unsynced writes.%s", torn);
	else
		assume(result, "A crash keeps any prefix of the unsynced writes.%s%s", torn,
		       survives->survives_reordered_unsynced
			       ? " They are reordered only with `disk.crash: reorder`."
			       : "");
	assume(result, "No crash interrupts the handler of a node's first boot.");
}

static void assume_clients(const struct explore_model *model, struct exploration *result)
{
	const struct protocol *declared = &model->declared;
	struct text list = {0};

	assume(result, "A client's request arrives at once, and is not duplicated.");
	text_add(&list, "%s", model->operation_count ? "" : "nothing");
	for (unsigned i = 0; i < model->operation_count; i++) {
		text_add(&list, "%s", i ? ", " : "");
		script_write_parts(model->scenario, &model->operations[i], &list);
	}
	assume(result,
	       "Each operation has its own client%s, has fixed values, and is one of: %.280s.",
	       declared->asked_again == ONCE_IN_SESSION ? " without a session" : "", list.bytes);
	free(list.bytes);
	if (declared->changes_voters || declared->transfers_leadership || declared->changes_groups)
		assume(result, "No membership change or leadership transfer is requested.");
}

static void assume_inputs(const struct explore_model *model, struct exploration *result)
{
	assume(result, "The cluster's size, quorums, app and options are fixed.");
	if (model->reads_cluster_id)
		assume(result, "env_cluster_id() returns the ID of a seed from 1 to %d.",
		       MODEL_CLUSTER_IDS);
	if (model->samples_random)
		assume(result, "An env_random() with more than 16 results returns 0, 1, its middle "
			       "or its last result.");
	if (model->declared.buggify)
		assume(result, "Buggify points are off.");
}

static void assume_code(const struct explore_model *model, struct exploration *result)
{
	const struct inspector *inspectors = model->declared.inspectors;

	if (!model->counts_writes)
		assume(result, "A node compares its tickets, but does not count writes with them.");
	if (!plugin_path(0))
		assume(result, "Built-in code does not write to invalid memory.");
	if (inspectors && inspectors->name)
		assume(result, "Inspectors do not crash.");
	if (!checker_set_is_empty(result->custom))
		assume(result, "Custom invariants do not depend on times or event numbers, and see "
			       "each crash and restart before the next one occurs.");
	if (result->reductions & REDUCE_SYMMETRY)
		assume(result, "The nodes are interchangeable, as the protocol declares.");
}

static void assume_members(const struct cluster_group *group, struct exploration *result)
{
	struct member_sets sets = declarations_members(group->protocol, group->options,
						       group->nodes, (struct member_sets){0});
	const unsigned first = result->assumption_count;
	char names[SET_TEXT_MAX];

	if (sets.witnesses)
		assume(result, "The data of witnesses is not checked: %s.",
		       set_text(sets.witnesses, names));
	if (sets.faulty)
		assume(result, "Checkers and clients ignore faulty members: %s.",
		       set_text(sets.faulty, names));
	for (unsigned i = first; i < result->assumption_count; i++)
		result->exempting_assumptions |= UINT32_C(1) << i;
}

void model_list_assumptions(const struct explore_model *model, struct exploration *result)
{
	assume_network(model, result);
	assume_time(model, result);
	assume_crashes(model, result);
	assume_clients(model, result);
	assume_inputs(model, result);
	assume_code(model, result);
	assume_members(&model->scenario->groups[0], result);
}

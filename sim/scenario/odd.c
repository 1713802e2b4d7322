/*
 * What is legal in a scenario and probably not meant: said by `ordeal lint`, and before a run.
 */
#include "protocols/registry.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/setting.h"

#include "sim/scenario/exec.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/scenario/network/placement.h"
#include "sim/world/groups/declarations.h"

#include <stdarg.h>
#include <stdlib.h>

void warn_of(const struct reading *reading, const struct node *node, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	suspect(reading->complaints, node->line, node->column, format, arguments);
	va_end(arguments);
}

/* ---- Clients, times, options ----------------------------------------------------------------- */

static void odd_clients(const struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct workload_setup *workload = &scenario->workload;
	nanoseconds round_trip = 2 * distribution_typical(&scenario->link.latency);
	struct text timeout = {0}, trip = {0};

	if (!workload->clients)
		return;
	if (workload->arrival == ARRIVAL_CLOSED && distribution_is_zero(&workload->think) &&
	    distribution_is_zero(&scenario->link.latency) && !scenario->transport.cost_count &&
	    distribution_is_zero(&scenario->service) && distribution_is_zero(&scenario->transport.send))
		warn_of(reading, place_in(root, "workload", "think"),
			"think time, network latency and service time are all zero, so simulated "
			"time may not advance and the run may stop at run.max_events");
	if (workload->timeout < round_trip) {
		write_duration(workload->timeout, &timeout);
		write_duration(round_trip, &trip);
		warn_of(reading, place_in(root, "workload", "timeout"),
			"workload.timeout is %s, but a typical round trip takes %s, so most "
			"operations will time out",
			timeout.bytes, trip.bytes);
		free(timeout.bytes);
		free(trip.bytes);
	}
}

static bool limits_bandwidth(const struct scenario *scenario)
{
	const struct regions *regions = &scenario->regions;
	bool limits = scenario->link.bandwidth || scenario->disk.bandwidth ||
		      scenario->transport.send_bandwidth || scenario->transport.nic_bandwidth ||
		      scenario->service_bandwidth || scenario->nemesis_count || scenario->draw;

	for (unsigned i = 0; i < scenario->per_node_count; i++)
		limits |= scenario->per_node[i].values.disk.bandwidth ||
			  scenario->per_node[i].values.transport.send_bandwidth ||
			  scenario->per_node[i].values.transport.nic_bandwidth ||
			  scenario->per_node[i].values.cpu.bandwidth;
	for (unsigned i = 0; i < scenario->transport.cost_count; i++)
		limits |= scenario->transport.costs[i].receive.bandwidth ||
			  scenario->transport.costs[i].send.bandwidth;
	for (size_t i = 0; i < scenario->link_count; i++)
		limits |= scenario->links[i].link.bandwidth != 0;
	for (unsigned i = 0; i < regions->count * regions->count; i++)
		limits |= regions->bandwidth[i / regions->count][i % regions->count] > 0;
	for (unsigned i = 0; i < scenario->fault_count; i++)
		limits |= scenario->faults[i].kind == FAULT_BANDWIDTH;
	return limits;
}

/* Returns whether the clients follow a mix that has reads and no writes. */
static bool only_reads(const struct workload_setup *workload, const struct app *app)
{
	bool reads = false;

	for (unsigned i = 0; i < OPERATIONS_MAX; i++) {
		if (workload->weight[i] && !app->operations[i].reads)
			return false;
		reads |= workload->weight[i] != 0;
	}
	return reads && !workload->script_count;
}

static void odd_value_size(const struct reading *reading, const struct node *root)
{
	const struct node *place = place_in(root, "workload", "value_size");
	const struct app *app = asked_group(reading->scenario)->app;

	if (reading->scenario->value_size <= sizeof(uint64_t) ||
	    reading->scenario->traits.real_values)
		return;
	if (app && app->operations[0].parts)
		warn_of(reading, place, "value_size: the operations of %s carry no values",
			app->name);
	else if (app && only_reads(&reading->scenario->workload, app))
		warn_of(reading, place,
			"value_size: the workload never writes, so reads return empty values; add "
			"1%% of writes to workload.mix, and use few keys, so that the warm-up "
			"writes them all");
	else if (!limits_bandwidth(reading->scenario))
		warn_of(reading, place,
			"value_size: no bandwidth is limited, so values take no time; set "
			"network.default.bandwidth, disk.bandwidth or process.bandwidth");
}

static const char made_for_voters[] = "membership changes require majority quorums";

static bool changes_groups(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (scenario->groups[i].protocol && scenario->groups[i].protocol->changes_groups)
			return true;
	return false;
}

/* An operator would ask in vain. */
static void odd_voters(const struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *place = place_in(root, "workload", "voters_change");
	const struct cluster_group *group = root_group(scenario);

	if (!group->protocol)
		return;
	struct declarations declared = declarations_resolve(group->protocol, group_options(group));
	const char *hint = group->protocol->changes_voters ? " with these options" : "";

	if (!distribution_is_zero(&scenario->voters_replace) &&
	    (!declared.changes_voters || group->quorums.kind != MAJORITIES))
		warn_of(reading, place_in(root, "workload", "voters_replace"),
			"voters_replace: %s cannot change its voters%s", group->protocol->name,
			declared.changes_voters ? " with these quorums" : hint);
	if (distribution_is_zero(&scenario->voters_change)) {
		if (scenario->voters_change_on_election)
			warn_of(reading, place_in(root, "workload", "voters_change_on_election"),
				"voters_change_on_election has no effect without voters_change");
	} else if (!declared.changes_voters && !declared.transfers_leadership &&
		   !changes_groups(scenario)) {
		warn_of(reading, place,
			"voters_change: %s supports neither membership changes nor leadership "
			"transfer%s",
			group->protocol->name, hint);
	} else if (group->quorums.kind != MAJORITIES) {
		warn_of(reading, place, "voters_change: %s", made_for_voters);
	}
}

/* 0: not known, for it was refused. */
static nanoseconds healed_at(const struct scenario *scenario)
{
	return scenario->heal ? scenario->heal : scenario->duration;
}

static void odd_times(const struct reading *reading, const struct node *root)
{
	nanoseconds heal = healed_at(reading->scenario);

	if (heal && reading->scenario->warmup >= heal)
		warn_of(reading, place_in(root, "run", "warmup"),
			"run.warmup does not end before the heal, so no operation is measured");
}

/* The options of one group, or the group if it has none. */
static const struct node *options_place(const struct node *root, unsigned group)
{
	const struct node *map = place_in(root, "cluster", NULL);

	if (map->kind != NODE_LIST)
		return place_in(root, "cluster", "options");
	for (map = map->first; group > 0 && map->next; group--)
		map = map->next;
	return place_in(map, "options", NULL);
}

/* The protocol's timeouts do not follow an option such as --latency. odd_transport() covers the
 * protocols that declare their shortest timeout. */
static void odd_latency(const struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *node = tree_find(tree_find(tree_find(root, "network"), "default"), "latency");
	const struct cluster_group *group = root_group(scenario);
	const nanoseconds round_trip = 2 * distribution_typical(&scenario->link.latency);
	struct text text = {0};

	if (reading->complaints->count || !node || node->line < FIRST_ORIGIN_LINE ||
	    group->nodes < 2 || 2 * round_trip <= group->patience ||
	    declarations_resolve(group->protocol, group_options(group)).shortest_timeout > 0)
		return;
	write_duration(group->patience, &text);
	text_add(&text, ", so it may make little or no progress");
	const char *between = "; raise its times in cluster.options: ";

	for (const struct option *option = group->protocol->options; option && option->name; option++)
		if ((option->kind == OPT_DURATION || option->kind == OPT_RANGE) &&
		    strcmp(option->fallback, "0s") != 0) {
			text_add(&text, "%s%s", between, option->name);
			between = ", ";
		}
	warn_of(reading, node, "a round trip is too long for the timeouts of %s, which are at most %s",
		group->protocol->name, text.bytes);
	free(text.bytes);
}

static void odd_options(const struct reading *reading, const struct node *root)
{
	for (unsigned g = 0; g < reading->scenario->group_count; g++) {
		const struct cluster_group *group = &reading->scenario->groups[g];

		if (group->unsound[0])
			warn_of(reading, options_place(root, g), "options of %s: %s",
				group->protocol->name, group->unsound);
		if (group->undersized[0])
			warn_of(reading, options_place(root, g), "options of %s: %s",
				group->protocol->name, group->undersized);
		struct text names = {0};

		if (quorums_apart(reading->scenario, group, &names))
			warn_of(reading, place_in(root, "cluster", "quorums"),
				"quorums: %s do not intersect, so a chosen value can be lost",
				names.bytes);
		free(names.bytes);
	}
}

/* ---- Faults ---------------------------------------------------------------------------------- */

/* A role without a group refers to the group that is led, or to any group of servers. */
static bool may_be_of(const struct scenario *scenario, const struct target *target, unsigned g)
{
	unsigned first = first_node(scenario, g);

	for (unsigned i = 0; i < target->count; i++) {
		const struct target_item *item = &target->item[i];
		bool all = item->kind == TARGET_ALL || item->kind == TARGET_REST;

		if (item->kind == TARGET_ENDPOINT
			    ? item->endpoint >= first &&
				      item->endpoint - first < scenario->groups[g].nodes
		    : item->endpoint ? item->endpoint == g + 1
				     : all || (!is_client(item) &&
					       (scenario->traits.peer_groups ||
						root_group(scenario) == &scenario->groups[g])))
			return true;
	}
	return false;
}

/* May it hit members of that group, or come between them? */
static bool may_hit(const struct scenario *scenario, const struct fault *fault, unsigned g)
{
	bool between = fault_between(fault->kind) && fault->part_count > 1;
	unsigned parts = 0;

	for (unsigned part = 0; part < fault->part_count; part++)
		parts += may_be_of(scenario, &fault->part[part], g);
	return parts > between;
}

static bool expects_harm(const struct scenario *scenario)
{
	for (unsigned judge = 0; judge < judge_count; judge++)
		if (scenario_counts(scenario, judge))
			return true;
	return false;
}

/* Links that lose messages all the time. */
static void odd_losses(const struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct fault loss = {.kind = FAULT_LOSS};

	for (unsigned g = 0; g < scenario->group_count && !expects_harm(scenario); g++) {
		const struct protocol *protocol = scenario->groups[g].protocol;
		const char *beyond = group_excludes(scenario, &scenario->groups[g], &loss);

		if (!beyond || !scenario_loses(scenario, g))
			continue;
		warn_of(reading, place_in(root, "network", "default"),
			"the fault model of %s excludes %s, but links between its nodes lose "
			"messages, so a violation may be reported as inconclusive",
			protocol->name, beyond);
		break;
	}
}

/* Warns of a network that contradicts a protocol's declarations about its transport. */
static void odd_transport(const struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *place = place_in(root, "network", "default");
	nanoseconds round_trip = 2 * distribution_typical(&scenario->link.latency);

	for (unsigned g = 0; g < scenario->group_count && !expects_harm(scenario); g++) {
		const struct cluster_group *group = &scenario->groups[g];
		struct text timeout = {0}, trip = {0};

		if (!group->protocol)
			continue;
		nanoseconds shortest = declarations_resolve(group->protocol, group_options(group))
					       .shortest_timeout;

		if (group->protocol->succumbs_to_duplicates && scenario_duplicates(scenario))
			warn_of(reading, place,
				"the fault model of %s excludes duplicated messages, but a link "
				"duplicates them, so a violation may be reported as inconclusive",
				group->protocol->name);
		if (shortest <= 0 || round_trip <= shortest)
			continue;
		write_duration(shortest, &timeout);
		write_duration(round_trip, &trip);
		warn_of(reading, place,
			"the shortest timeout of %s is %s, but a typical round trip takes %s, so "
			"the cluster may make no progress%s",
			group->protocol->name, timeout.bytes, trip.bytes,
			registry_brought(group->protocol) ? "; raise it, or let run.fit: full scale it" : "");
		free(timeout.bytes);
		free(trip.bytes);
	}
}

static void odd_fault(const struct reading *reading, const struct node *node,
		      const struct fault *fault)
{
	const struct scenario *scenario = reading->scenario;
	nanoseconds heal = healed_at(scenario);
	struct text ends = {0}, healed = {0};

	for (unsigned g = 0; g < scenario->group_count && !expects_harm(scenario); g++) {
		const struct protocol *protocol = scenario->groups[g].protocol;
		const char *beyond = group_excludes(scenario, &scenario->groups[g], fault);

		if (!beyond || !may_hit(scenario, fault, g) ||
		    (!reading->complaints->count && ignored_faults(scenario) >> fault->kind & 1))
			continue;
		warn_of(reading, node,
			"the fault model of %s excludes %s, so a violation after this fault may be "
			"reported as inconclusive",
			protocol->name, beyond);
		break;
	}
	if (fault_changes_groups(fault->kind) && !changes_groups(scenario))
		warn_of(reading, node,
			"%s needs a protocol whose groups can join and leave, so this fault will "
			"not be injected",
			fault_name(fault->kind));
	if (fault_kinds[fault->kind].needs == NEEDS_VOTERS &&
	    root_group(scenario)->quorums.kind != MAJORITIES)
		warn_of(reading, node, "%s, so this fault will not be injected", made_for_voters);
	if (heal && fault->at <= heal && fault->at_distribution.kind != CONSTANT &&
	    distribution_p99(&fault->at_distribution) > heal)
		warn_of(reading, tree_find(node, "at"),
			"at: this time can fall after the heal, and such a run omits the fault");
	if (!tree_find(node, "for") || fault_has_random_timing(fault) ||
	    fault_has(fault->kind, FAULT_ON_THREAD))
		return;
	if (!fault->lasts || !heal || fault->at + fault->lasts <= heal)
		return;
	write_duration(fault->at + fault->lasts, &ends);
	write_duration(heal, &healed);
	warn_of(reading, tree_find(node, "for"),
		"for: this fault would last until %s, but the heal at %s ends it", ends.bytes,
		healed.bytes);
	free(ends.bytes);
	free(healed.bytes);
}

static void odd_faults(const struct reading *reading, const struct node *list)
{
	const struct node *node = list ? list->first : NULL;

	for (unsigned i = 0; node && i < reading->scenario->fault_count; i++, node = node->next)
		odd_fault(reading, node, &reading->scenario->faults[i]);
}

static void odd_failures(const struct reading *reading, const struct node *section)
{
	const struct scenario *scenario = reading->scenario;
	const struct failures *failures = &scenario->failures;

	if (!section || !failures_enabled(failures))
		return;
	const struct fault fault = failure_fault(failures);
	nanoseconds cycle = 1 + distribution_typical(&failures->up) +
			    distribution_typical(&failures->down);
	unsigned nodes = fault.part[0].item[0].kind == TARGET_ALL ? root_group(scenario)->nodes
								  : fault.part[0].count;

	odd_fault(reading, section, &fault);
	if (nodes && (healed_at(scenario) - failures->starts) / cycle > FAULTS_OF_A_RUN_MAX / nodes)
		warn_of(reading, section,
			"failures: a run is likely to exceed the limit of %d faults and be "
			"inconclusive; use a shorter run and more seeds",
			FAULTS_OF_A_RUN_MAX);
}

/* ---- Expectations ---------------------------------------------------------------------------- */

static void odd_expectations(const struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	bool hunts = expects(scenario, EXPECT_VIOLATION), buggy = scenario_buggy(scenario);

	if (reading->complaints->count) /* what is missed here may have been refused */
		return;
	if (scenario->expectation_count == 0)
		warn_of(reading, place_in(root, "expect", NULL),
			"the expect list is empty, so only a violation can fail this scenario");
	if (buggy && !hunts)
		warn_of(reading, place_in(root, "bugs", NULL),
			"a planted bug is enabled, but no violation is expected");
	if (!buggy && hunts && scenario->names_bugs && !exec_is_unchecked(scenario))
		warn_of(reading, place_in(root, "expect", NULL),
			"a violation is expected, but the bugs list is empty, so `safe` is checked "
			"instead");
}

void look_for_odd(struct reading *reading, const struct node *root)
{
	odd_clients(reading, root);
	patterns_warn(reading, root);
	rate_curve_warn(reading, root);
	odd_value_size(reading, root);
	odd_voters(reading, root);
	placement_warn(reading, root);
	odd_times(reading, root);
	odd_latency(reading, root);
	odd_options(reading, root);
	odd_losses(reading, root);
	odd_transport(reading, root);
	odd_faults(reading, tree_find(root, "faults"));
	odd_failures(reading, tree_find(root, "failures"));
	odd_expectations(reading, root);
	if (!reading->complaints->count)
		ignored_warn(reading, root);
}

/*
 * The cluster: one group, or a list of them, each on machines of its own or on those of an earlier
 * one. Clients talk to the last.
 */
#include "sim/base/text.h"
#include "sim/external/external.h"
#include "sim/scenario/types.h"

#include "protocols/registry.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/nodes/members.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/server.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"
#include "sim/world/guard/guard.h"

#include <stdlib.h>
#include <string.h>

struct cluster_group *asked_group(const struct scenario *scenario)
{
	return (struct cluster_group *)&scenario->groups[scenario->workload.group];
}

const struct cluster_group *root_group(const struct scenario *scenario)
{
	const struct cluster_group *group = asked_group(scenario);

	while (group->on)
		group = &scenario->groups[group->on - 1];
	return group;
}

unsigned scenario_nodes(const struct scenario *scenario)
{
	unsigned nodes = 0;

	for (unsigned i = 0; i < scenario->group_count; i++) {
		if (!scenario->groups[i].nodes)
			return 0;
		nodes += scenario->groups[i].nodes;
	}
	return nodes;
}

unsigned first_node(const struct scenario *scenario, unsigned group)
{
	unsigned first = 0;

	while (group-- > 0)
		first += scenario->groups[group].nodes;
	return first;
}

bool protocol_repeated(const struct scenario *scenario, unsigned which)
{
	for (unsigned i = 0; i < which; i++)
		if (scenario->groups[i].protocol == scenario->groups[which].protocol)
			return true;
	return false;
}

/* One that was refused may have no name. */
static bool is_called(const struct cluster_group *group, const char *name)
{
	return group->name && !strcmp(group->name, name);
}

/* ---- What a group stands on ------------------------------------------------------------------ */

/* 1 + the group of that name, before this one; 0: there is none, which is complained about. */
static unsigned read_earlier(struct reading *reading, const struct key *key,
			     const struct node *node, const struct cluster_group *group)
{
	const struct cluster_group *groups = reading->scenario->groups;
	const char *names[SCENARIO_GROUPS_MAX];
	unsigned count = 0;

	if (!expect_kind(reading, key->name, node, NODE_TEXT))
		return 0;
	for (unsigned i = 0; &groups[i] < group; i++) {
		if (is_called(&groups[i], node->text))
			return i + 1;
		if (groups[i].name)
			names[count++] = groups[i].name;
	}
	refuse_name(reading, "earlier group", node, names, count);
	return 0;
}

bool read_on(struct reading *reading, const struct key *key, const struct node *node, void *base)
{
	struct cluster_group *group = base;

	group->on = (uint8_t)read_earlier(reading, key, node, group);
	return group->on != 0;
}

bool read_asks(struct reading *reading, const struct key *key, const struct node *node, void *base)
{
	struct cluster_group *group = base;
	const struct node *item = node->kind == NODE_LIST ? node->first : node;

	for (; item; item = item == node ? NULL : item->next) {
		unsigned asked = read_earlier(reading, key, item, group);

		if (!asked)
			return false;
		group->asks |= (uint64_t)1 << (asked - 1);
	}
	return true;
}

void emit_on(const struct writing *to, struct text *out)
{
	const struct cluster_group *group = to->base;

	if (group->on)
		text_add(out, "%s", to->scenario->groups[group->on - 1].name);
}

void emit_asks(const struct writing *to, struct text *out)
{
	const struct cluster_group *group = to->base;

	if (group->is_server)
		return;
	for (unsigned i = 0; i < to->scenario->group_count; i++)
		if (group->asks >> i & 1)
			text_add(out, "%s%s", out->size ? ", " : "[", to->scenario->groups[i].name);
	if (group->asks)
		text_add(out, "]");
}

/* ---- What does not fit together -------------------------------------------------------------- */

/* Where that key's value stands in a group's map, or else the map. */
static const struct node *place(const struct node *map, const char *key)
{
	const struct node *value = tree_find(map, key);

	return value ? value : map;
}

static void check_name(struct reading *reading, const struct node *map,
		       const struct cluster_group *group)
{
	for (const struct cluster_group *other = reading->scenario->groups; other < group; other++)
		if (is_called(other, group->name)) {
			refuse(reading, place(map, "group"),
			       "group: duplicate name \"%s\"; accepted: a unique name for each "
			       "group",
			       group->name);
			return;
		}
}

static void check_base(struct reading *reading, const struct node *map,
		       const struct cluster_group *group)
{
	const struct cluster_group *base = &reading->scenario->groups[group->on - 1];

	if (!group->protocol->applied && !external_is_placeholder(group->protocol))
		refuse(reading, place(map, "on"),
		       "on: %s cannot be layered on another group; accepted: a protocol with an "
		       "`applied` handler",
		       group->protocol->name);
	if (base->protocol &&
	    (base->protocol->moves_keys || base->protocol->ballots == BALLOTS_PREACCEPT))
		refuse(reading, place(map, "on"),
		       "on: %s has no log that another group could use; accepted: a replicated log",
		       base->protocol->name);
	for (const struct cluster_group *other = base + 1; other < group; other++)
		if (other->on == group->on && other->protocol &&
		    (other->protocol->changes_groups || group->protocol->changes_groups))
			refuse(reading, place(map, "on"),
			       "on: group \"%s\" uses this log too; accepted: a separate log for "
			       "each "
			       "group of a sharded store",
			       other->name);
	if (group->nodes > base->nodes && base->nodes)
		refuse(reading, place(map, "nodes"),
		       "nodes: %u is more than the size of the underlying group; accepted: at most "
		       "%u",
		       group->nodes, base->nodes);
	if (base->app)
		refuse(reading, place(map, "on"),
		       "on: group \"%s\" replicates %s, so it cannot apply this group's commands; "
		       "accepted: a group with app: none",
		       base->name, base->app->name);
}

static void check_asked_protocols(struct reading *reading, const struct node *map,
				  const struct cluster_group *group)
{
	const char *const *names = group->protocol->asked_protocols;
	struct text accepted = {0};
	uint64_t left = group->asks;
	bool matches = true;

	for (; *names; names++, left &= left - 1) {
		const struct protocol *asked =
			left ? reading->scenario->groups[lowest_bit(left)].protocol : NULL;

		matches &= asked && (!strcmp(asked->name, *names) ||
				     (asked->implements && !strcmp(asked->implements, *names)));
		if (matches && asked->apps && !reading->scenario->groups[lowest_bit(left)].app)
			refuse(reading, place(map, "asks"),
			       "asks: the %s group has app: none; accepted: a group with its app",
			       asked->name);
		text_add(&accepted, "%s%s", accepted.size ? ", then " : "", *names);
	}
	if (!matches || left)
		refuse(reading, place(map, "asks"),
		       "asks: %s cannot use these groups; accepted: one group for each of these "
		       "protocols, in the order of the cluster: %s",
		       group->protocol->name, accepted.size ? accepted.bytes : "none");
	free(accepted.bytes);
}

/* It hands on what its own clients ask, and so they must speak of the same. */
static void check_asked(struct reading *reading, const struct node *map,
			const struct cluster_group *group)
{
	const struct cluster_group *groups = reading->scenario->groups;

	if (!group->protocol->replied && !external_is_placeholder(group->protocol))
		refuse(reading, place(map, "asks"),
		       "asks: %s cannot send requests to other groups; accepted: a protocol with a "
		       "`replied` handler",
		       group->protocol->name);
	if (group->protocol->asked_protocols)
		check_asked_protocols(reading, map, group);
	if (group->protocol->asked_app &&
	    (count_bits(group->asks) != 1 ||
	     groups[lowest_bit(group->asks)].app != group->protocol->asked_app))
		refuse(reading, place(map, "asks"),
		       "asks: %s cannot use these groups; accepted: one group with app: %s",
		       group->protocol->name, group->protocol->asked_app->name);
	for (unsigned i = 0; &groups[i] < group; i++)
		if (group->asks >> i & 1 && groups[i].app != group->app &&
		    !group->protocol->sends_own_commands &&
		    !external_is_placeholder(group->protocol))
			refuse(reading, place(map, "asks"),
			       "asks: group \"%s\" has app %s, but this group has app %s; "
			       "accepted: groups with the same app",
			       groups[i].name, groups[i].app ? groups[i].app->name : "none",
			       group->app ? group->app->name : "none");
}

/* Asked for more than it can do, a protocol would be convicted of it. */
static void check_served(struct reading *reading, const struct node *map,
			 const struct cluster_group *group)
{
	const struct protocol *protocol = group->protocol;
	struct text accepted = {0};

	if (protocol->members_max && group->nodes > protocol->members_max)
		refuse(reading, place(map, "nodes"),
		       "nodes: %s does not support %u node%s; accepted: at most %u", protocol->name,
		       group->nodes, plural(group->nodes), protocol->members_max);
	if (group->nodes < protocol->members_min)
		refuse(reading, place(map, "nodes"),
		       "nodes: %s does not support %u node%s; accepted: at least %u",
		       protocol->name, group->nodes, plural(group->nodes), protocol->members_min);
	else if (group->voters && group->voters < protocol->members_min)
		refuse(reading, place(map, "voters"),
		       "voters: %s does not support %u voter%s; accepted: at least %u",
		       protocol->name, group->voters, plural(group->voters), protocol->members_min);
	if (!group->app || serves(protocol, group->app))
		return;
	for (unsigned i = 0; apps[i]; i++)
		if (serves(protocol, apps[i]) ||
		    server_could_serve(reading->scenario, group, apps[i]))
			text_add(&accepted, "%s%s", accepted.size ? ", " : "", apps[i]->name);
	refuse(reading, place(map, "app"), "app: %s does not support \"%s\"%s; accepted: %s",
	       protocol->name, group->app->name,
	       reorders_shared_state(protocol, group->app)
		       ? ", whose operations on different keys do not commute"
		       : "",
	       accepted.size ? accepted.bytes : "a compatible app from a plug-in");
	free(accepted.bytes);
}

/* A client's transaction may concern any of them. */
static void check_shards(struct reading *reading, const struct node *map,
			 const struct cluster_group *group)
{
	const struct cluster_group *first = reading->scenario->groups;

	while (first->protocol != group->protocol)
		first++;
	if (group->protocol->shards && first->app != group->app)
		refuse(reading, place(map, "app"),
		       "app: all %s groups form one store and need the same app; accepted: %s, as "
		       "in the first such group",
		       group->protocol->name, first->app ? first->app->name : "none");
}

/* The block checkers know one set of block IDs, and a block has one layout. */
static void check_block_store(struct reading *reading, const struct node *map,
			      const struct cluster_group *group)
{
	if (!protocol_observes(group->protocol, SAW_BLOCK_WRITTEN))
		return;
	for (const struct cluster_group *other = reading->scenario->groups; other < group;
	     other++) {
		if (!other->protocol || !protocol_observes(other->protocol, SAW_BLOCK_WRITTEN) ||
		    (other->protocol == group->protocol && group->protocol->shards))
			continue;
		refuse(reading, place(map, "protocol"),
		       "protocol: group \"%s\" is a block store already; accepted: one block store "
		       "in a cluster",
		       other->name);
		return;
	}
}

static void check_group(struct reading *reading, const struct node *map,
			const struct cluster_group *group)
{
	check_name(reading, map, group);
	if (group->protocol) {
		check_quorums(reading, map, group);
		check_served(reading, map, group);
		check_shards(reading, map, group);
		check_block_store(reading, map, group);
	}
	if (group->protocol && group->on)
		check_base(reading, map, group);
	else if (group->protocol && group->protocol->applied)
		refuse(reading, place(map, "protocol"),
		       "%s must be layered on another group; add \"on\": GROUP",
		       group->protocol->name);
	if (group->protocol && group->asks && !group->is_server)
		check_asked(reading, map, group);
	else if (group->protocol && group->protocol->replied)
		refuse(reading, place(map, "protocol"),
		       "%s sends requests to other groups; add asks: [GROUP, ...]",
		       group->protocol->name);
}

/* ---- What the protocol says of its options --------------------------------------------------- */

#define PATIENCE_MAX ((nanoseconds)1000 * 3600 * 1000000000)

static void ask_patience(void *context)
{
	struct cluster_group *group = context;

	group->patience = group->protocol->patience(group->options);
	if (group->node_patience > group->patience)
		group->patience = group->node_patience;
}

/* The texts belong to the protocol, so they are copied within the guarded call. */
static void ask_unsound(void *context)
{
	struct cluster_group *group = context;
	const char *unsound = group->protocol->unsound(group->options);

	if (unsound)
		snprintf(group->unsound, sizeof(group->unsound), "%s", unsound);
}

static void ask_undersized(void *context)
{
	struct cluster_group *group = context;
	const char *warning = group->protocol->undersized(group->options, group->nodes);

	snprintf(group->undersized, sizeof(group->undersized), "%s", warning ? warning : "");
}

static void ask_declarations(void *context)
{
	const struct cluster_group *group = context;

	declarations_resolve(group->protocol, group->options);
}

struct promise_check {
	const struct cluster_group *group;
	char why[ODD_TEXT_MAX];
	bool invalid;
};

static void ask_promises(void *context)
{
	struct promise_check *check = context;

	check->invalid = promises_find_error(check->group, check->why, sizeof(check->why));
}

struct tolerance {
	const struct cluster_group *group;
	unsigned missing;
};

static void ask_tolerance(void *context)
{
	struct tolerance *tolerance = context;
	const struct cluster_group *group = tolerance->group;

	tolerance->missing = group->protocol->tolerates(group->options, group->nodes);
}

static void check_tolerance(struct reading *reading, const struct node *map,
			    const struct cluster_group *group)
{
	struct tolerance tolerance = {.group = group};
	char how[GUARD_HOW_MAX];

	if (!guard_call(ask_tolerance, &tolerance, how))
		refuse(reading, place(map, "protocol"), "the `tolerates` function of %s %s",
		       group->protocol->name, how);
	else if (tolerance.missing >= group->nodes)
		refuse(reading, place(map, "protocol"),
		       "the `tolerates` function of %s returned %u for %u node%s; accepted: 0 to "
		       "%u",
		       group->protocol->name, tolerance.missing, group->nodes, plural(group->nodes),
		       group->nodes - 1);
}

static void ask_fewest_serving(void *context)
{
	const struct cluster_group *group = context;

	group->protocol->fewest_serving(group->options, group->nodes);
}

struct fast_quorum {
	const struct cluster_group *group;
	unsigned voters, size;
};

/* Stops at the first invalid size. Membership changes may lead to any number of voters. */
static void ask_fast_quorums(void *context)
{
	struct fast_quorum *quorum = context;
	const struct cluster_group *group = quorum->group;

	for (quorum->voters = group->nodes; quorum->voters; quorum->voters--) {
		quorum->size = group->protocol->fast_quorum(group->options, quorum->voters);
		if (quorum->size < 1 || quorum->size > quorum->voters)
			return;
	}
}

static void check_fast_quorums(struct reading *reading, const struct node *map,
			       const struct cluster_group *group)
{
	struct fast_quorum quorum = {.group = group};
	char how[GUARD_HOW_MAX];

	if (!guard_call(ask_fast_quorums, &quorum, how))
		refuse(reading, place(map, "protocol"), "the `fast_quorum` function of %s %s",
		       group->protocol->name, how);
	else if (quorum.voters)
		refuse(reading, place(map, "protocol"),
		       "the `fast_quorum` function of %s returned %u for %u voter%s; accepted: 1 "
		       "to %u",
		       group->protocol->name, quorum.size, quorum.voters, plural(quorum.voters),
		       quorum.voters);
}

/* A bound of 0 is undeclared. The amount is INT64_MIN if a refused file has omitted it. */
static bool exceeds(const struct fault *fault, int64_t bound)
{
	return bound > 0 && fault->amount != INT64_MIN && llabs(fault->amount) > bound;
}

const char *group_excludes(const struct scenario *scenario, const struct cluster_group *group,
			   const struct fault *fault)
{
	if (!group->protocol)
		return NULL;
	struct protocol declared = declarations_apply(group->protocol, group_options(group));
	int32_t most_drift = declared.survives.clock_drift_ppm;

	if (fault->kind == FAULT_CLOCK_DRIFT && exceeds(fault, most_drift))
		return "clock drift above the declared bound";
	if (fault->kind == FAULT_CLOCK_JUMP && exceeds(fault, declared.clock_skew))
		return "clock skew above the declared bound";
	/* A fault without a trigger stands for those of a nemesis, which shortens its stalls. */
	if (fault->kind == FAULT_STALL && (!fault->cue.nth || fault_is_brief_stall(fault)) &&
	    external_traits(group->protocol)->survives_brief_stalls)
		return NULL;
	const bool has_kernel = external_traits(group->protocol)->stopping != NULL;

	return fault_beyond(fault, &declared,
			    fault_crash_mode(fault->kind, scenario->disk.crash, has_kernel),
			    scenario->connections);
}

const struct cluster_group *group_for_fault(const struct scenario *scenario,
					    const struct fault *fault)
{
	for (unsigned i = 0; scenario->traits.peer_groups && i < scenario->group_count; i++)
		if (!group_excludes(scenario, &scenario->groups[i], fault))
			return &scenario->groups[i];
	return root_group(scenario);
}

/* A protocol may be a stranger's: it may crash, and it may not return. */
static void ask_protocol(struct reading *reading, const struct node *map,
			 struct cluster_group *group)
{
	char how[GUARD_HOW_MAX];

	if (!guard_call(ask_patience, group, how))
		refuse(reading, place(map, "protocol"),
		       "the `patience` function of %s %s; it must return the protocol's longest "
		       "timeout",
		       group->protocol->name, how);
	else if (group->patience <= 0 || group->patience > PATIENCE_MAX)
		refuse(reading, place(map, "protocol"),
		       "the `patience` function of %s returned %lld ns; accepted: 1 ns to 1000 h",
		       group->protocol->name, (long long)group->patience);
	if (group->protocol->unsound && !guard_call(ask_unsound, group, how))
		refuse(reading, place(map, "protocol"),
		       "the `unsound` function of %s %s; it must return a message or NULL",
		       group->protocol->name, how);
	if (group->protocol->undersized && group->nodes && !guard_call(ask_undersized, group, how))
		refuse(reading, place(map, "protocol"),
		       "the `undersized` function of %s %s; it must return a message or NULL",
		       group->protocol->name, how);
	if (group->protocol->tolerates && group->nodes)
		check_tolerance(reading, map, group);
	members_validate(reading, place(map, "protocol"), group);
	if (group->protocol->fewest_serving && group->nodes &&
	    !guard_call(ask_fewest_serving, group, how))
		refuse(reading, place(map, "protocol"), "the `fewest_serving` function of %s %s",
		       group->protocol->name, how);
	if (group->protocol->fast_quorum &&
	    (!group->protocol->members_max || group->nodes <= group->protocol->members_max))
		check_fast_quorums(reading, map, group);
	group->declares = group->protocol->declare && guard_call(ask_declarations, group, how);
	if (group->protocol->declare && !group->declares)
		refuse(reading, place(map, "protocol"), "the `declare` function of %s %s",
		       group->protocol->name, how);
	struct promise_check promises = {.group = group};

	if (!guard_call(ask_promises, &promises, how))
		refuse(reading, place(map, "protocol"),
		       "`inapplicable_checkers` of %s is not a list of names that ends with NULL",
		       group->protocol->name);
	else if (promises.invalid)
		refuse(reading, place(map, "protocol"), "%s declares %s", group->protocol->name,
		       promises.why);
}

/* A retry may reach any shard. The protocol's functions must be known to return. */
static void check_shard_retries(struct reading *reading, const struct node *map,
				const struct cluster_group *group)
{
	const struct scenario *scenario = reading->scenario;

	for (unsigned i = 0; group->protocol->shards && i < scenario->group_count; i++) {
		const struct cluster_group *other = &scenario->groups[i];

		if (other->protocol != group->protocol ||
		    declarations_resolve(other->protocol, other->options).asked_again ==
			    declarations_resolve(group->protocol, group->options).asked_again)
			continue;
		refuse(reading, place(map, "options"),
		       "options: all %s groups form one store, so all or none of them must "
		       "deduplicate retries; %s and %s differ",
		       group->protocol->name, other->name, group->name);
		return;
	}
}

bool group_recheck(struct scenario *scenario, struct cluster_group *group)
{
	struct complaints complaints;
	struct reading reading = {.scenario = scenario, .complaints = &complaints};

	complaints.count = complaints.odd_count = 0; /* Clearing the lists would be slow. */
	group->unsound[0] = '\0';
	check_group(&reading, NULL, group);
	if (!complaints.count)
		ask_protocol(&reading, NULL, group);
	if (!complaints.count)
		check_shard_retries(&reading, NULL, group);
	return !complaints.count;
}

/* ---- Reading --------------------------------------------------------------------------------- */

/* A saved finding may be older than the protocol's `learners_max`. */
static void limit_recorded_learners(struct reading *reading, const struct node *map,
				    struct cluster_group *group)
{
	const unsigned fewest = quorums_fewest_voters(group->protocol, group->nodes);

	if (group->voters >= fewest)
		return;
	group->voters = fewest;
	warn_of(reading, place(map, "voters"), "voters: %s now needs %u, so the finding uses %u",
		group->protocol->name, fewest, fewest);
}

/* Returns whether a later group is layered on the group that `map` describes. */
static bool is_base(const struct node *map, const struct cluster_group *group)
{
	for (map = map->next; map; map = map->next) {
		const struct node *on = tree_find(map, "on");

		if (on && on->text && is_called(group, on->text))
			return true;
	}
	return false;
}

static void read_group(struct reading *reading, const struct node *map, struct cluster_group *group)
{
	unsigned complaints = reading->complaints->count;

	read_section(reading, IN_CLUSTER, map, map, group);
	if (!tree_find(map, "nodes") && !tree_find(map, "on"))
		group->nodes = defaults_nodes(group->protocol);
	if (!tree_find(map, "app") && !group->app && !is_base(map, group))
		group->app = defaults_app(group->protocol);
	if (group->on && !group->nodes)
		group->nodes = reading->scenario->groups[group->on - 1].nodes;
	if (group->protocol && group->nodes && group->nodes < group->protocol->members_min &&
	    regression_has_recorded(reading, place(map, "nodes"))) {
		group->nodes = group->protocol->members_min;
		warn_of(reading, place(map, "nodes"), "nodes: %s now needs %u, so the finding uses %u",
			group->protocol->name, group->nodes, group->nodes);
	}
	if (group->protocol && group->voters &&
	    regression_has_recorded(reading, place(map, "voters")))
		limit_recorded_learners(reading, map, group);
	if (reading->complaints->count == complaints)
		check_group(reading, map, group);
	/* It has none where its text was refused before it was looked at. */
	if (reading->complaints->count == complaints && group->protocol)
		ask_protocol(reading, map, group);
	if (!reading->complaints->count && group->protocol)
		check_shard_retries(reading, map, group);
}

void read_cluster(struct reading *reading, const struct node *node)
{
	struct scenario *scenario = reading->scenario;
	bool list = node->kind == NODE_LIST;

	if (list && (node->count == 0 || node->count > SCENARIO_GROUPS_MAX)) {
		refuse(reading, node, "cluster: the list has %u groups; accepted: 1 to %d",
		       node->count, SCENARIO_GROUPS_MAX);
		return;
	}
	scenario->group_count = list ? node->count : 1;
	scenario->workload.group = (group_id)(scenario->group_count - 1);
	const struct node *map = list ? node->first : node;

	server_read_groups(reading, map);
	if (scenario->server)
		server_adopt(reading, map);
	for (unsigned i = 0; i < scenario->group_count; i++, map = map->next)
		if (expect_section(reading, "cluster", map, IN_CLUSTER))
			read_group(reading, map, &scenario->groups[i]);
	if (scenario->server) /* The clients' group may depend on every other one. */
		asked_group(scenario)->asks = first_bits(scenario->group_count - 1);
	if (scenario_nodes(scenario) > PROCESSES_MAX)
		refuse(reading, node,
		       "cluster: the groups have %u nodes in total; accepted: at most %d",
		       scenario_nodes(scenario), PROCESSES_MAX);
}

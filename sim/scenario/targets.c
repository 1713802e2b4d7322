/*
 * Reads and writes the targets of faults, for files and options alike. Nodes are `n3`, `leader`,
 * `shards.leader` or a region, joined as `n1+n2`, `n1 n2` or `[n1, n2]`. Links are `n1+n2 -> rest`,
 * and parts `n1+n2 | rest`. The reader accepts every form that a summary or a report prints.
 */
#include "sim/scenario/reader.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/scenario/nodes/range.h"
#include "sim/world/guard/contract.h"

static const char arrow[] = "->", both_arrow[] = "<->";

/* ---- One target ------------------------------------------------------------------------------ */

/* Returns K for "followerK", and otherwise 0. */
static unsigned follower_rank(const char *text)
{
	return fnmatch("follower[1-9]?([0-9])", text, FNM_EXTMATCH) == 0
		       ? (unsigned)strtoul(text + strlen("follower"), NULL, 10)
		       : 0;
}

bool names_target(const char *text)
{
	struct endpoint_range range;

	for (unsigned i = TARGET_ENDPOINT + 1; i < TARGET_KINDS; i++)
		if (!strcasecmp(target_names[i], text))
			return true;
	return follower_rank(text) || !range_parse(text, &range);
}

/* In a commit protocol without elections, `leader` means `coordinator`. */
static bool group_has_role(const struct cluster_group *group, unsigned kind)
{
	if (group->protocol && kind == TARGET_FOLLOWERS)
		return protocol_has_leader(group->protocol);
	if (!group->protocol || (kind != TARGET_LEADER && kind != TARGET_COORDINATOR))
		return true;
	const bool commits = protocol_observes(group->protocol, SAW_TXN_BEGUN);

	if (kind == TARGET_COORDINATOR)
		return commits;
	return protocol_has_leader(group->protocol) || (commits && !group->on);
}

static bool any_group_has_role(const struct scenario *scenario, unsigned kind)
{
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (group_has_role(&scenario->groups[i], kind))
			return true;
	return !scenario->group_count; /* A missing cluster has been reported. */
}

/* Returns whether a node can ever have the role. `leader` refers to the group that the clients
 * use, or to a group that it depends on. */
static bool has_role(const struct scenario *scenario, unsigned kind)
{
	const struct cluster_group *group = asked_group(scenario);

	if (kind == TARGET_INCUMBENT)
		return scenario->group_count <= 1 &&
		       (!group->protocol || protocol_has_leader(group->protocol));
	if (kind != TARGET_LEADER || scenario->traits.peer_groups)
		return any_group_has_role(scenario, kind);
	while (!group_has_role(group, kind)) {
		if (group->on)
			group = &scenario->groups[group->on - 1];
		else if (group->asks && group->protocol->asked_protocols)
			group = &scenario->groups[lowest_bit(group->asks)];
		else
			return false;
	}
	return true; /* or not known, which has been complained about */
}

/* Returns the reason why the cluster lacks the role `text`, or "" if that is not a role. */
static const char *missing_role_reason(const struct scenario *scenario, const char *text)
{
	const bool is_black_box = scenario->traits.black_box;
	const bool is_ranked = follower_rank(text) ||
			       !strcasecmp(text, target_names[TARGET_INCUMBENT]);

	if (is_ranked && scenario->group_count > 1)
		return ", because it has several groups";
	if (!strcasecmp(text, target_names[TARGET_LEADER]) ||
	    (is_ranked && !has_role(scenario, TARGET_INCUMBENT)))
		return is_black_box ? ", because server.roles has no pattern for the leader"
				 : ", because its protocol has no leader";
	if (strcasecmp(text, target_names[TARGET_COORDINATOR]) != 0)
		return "";
	if (!is_black_box && !registry_brought(asked_group(scenario)->protocol))
		return ", because its protocol has no distributed transactions";
	return is_black_box ? ", because a server does not report its transactions"
			 : ", because its protocol reports no distributed transactions "
			   "(SAW_TXN_BEGUN)";
}

static void refuse_target(struct reading *reading, const struct node *node, const char *text)
{
	char shown[QUOTE_MAX], mean[MEAN_MAX];
	const struct scenario *scenario = reading->scenario;
	const char *roles[TARGET_KINDS];
	size_t role_count = 0;
	const char *reason = missing_role_reason(scenario, text);
	const char *remedy = has_role(scenario, TARGET_LEADER) ? ", so use leader"
							       : ", so use random";
	struct text accepted = {0};

	text_add(&accepted, "n1 to n%u", scenario_nodes(scenario));
	if (scenario->workload.clients)
		text_add(&accepted, ", c1 to c%u", scenario->workload.clients);
	for (unsigned i = TARGET_ENDPOINT + 1; i < TARGET_KINDS; i++)
		if (has_role(scenario, i))
			text_add(&accepted, ", %s", roles[role_count++] = target_names[i]);
	for (unsigned i = 0; scenario->traits.peer_groups && scenario->group_count > 1 &&
			     i < scenario->group_count && scenario->groups[i].name;
	     i++)
		text_add(&accepted, ", %s.ROLE", scenario->groups[i].name);
	for (unsigned i = 0; i < scenario->regions.count; i++)
		text_add(&accepted, ", %s", scenario->regions.name[i]);
	refuse(reading, node, "\"%s\" is not a valid target in this cluster%s%s; accepted: %s%s",
	       quote(text, shown), reason, *reason ? remedy : "", accepted.bytes,
	       *reason ? "" : meant(text, roles, role_count, mean));
	free(accepted.bytes);
}

static bool exists(const struct scenario *scenario, endpoint_t endpoint)
{
	/* Where the number of nodes is not known, that has been complained about. */
	return is_endpoint(scenario, endpoint) ||
	       (endpoint < CLIENT_FIRST && !scenario_nodes(scenario));
}

static bool has_room(struct reading *reading, const struct node *node, const struct target *target,
		     unsigned items)
{
	if (target->count + items <= TARGET_ITEMS_MAX)
		return true;
	refuse(reading, node, "too many targets; accepted: at most %d, or a role such as all",
	       TARGET_ITEMS_MAX);
	return false;
}

/* Returns the group of a text such as shards.leader, or NULL. */
static const struct cluster_group *group_named_by(const struct scenario *scenario, const char *text)
{
	const char *dot = strrchr(text, '.');

	for (unsigned i = 0; dot && i < scenario->group_count; i++) {
		const char *name = scenario->groups[i].name;

		if (name && strlen(name) == (size_t)(dot - text) &&
		    strncmp(name, text, strlen(name)) == 0)
			return &scenario->groups[i];
	}
	return NULL;
}

/* GROUP.all becomes the list of the group's nodes. */
static bool add_role_of_group(struct reading *reading, const struct node *node, const char *role,
			      const struct cluster_group *group, struct target *target)
{
	const unsigned index = (unsigned)(group - reading->scenario->groups);
	unsigned kind = TARGET_LEADER;
	char shown[QUOTE_MAX];

	while (kind <= TARGET_ALL && strcasecmp(target_names[kind], role) != 0)
		kind++;
	if (kind > TARGET_ALL || !group_has_role(group, kind)) {
		refuse(reading, node,
		       "the group %s has no role \"%s\"; accepted: %s%sfollower, random, "
		       "random_minority, random_majority, all",
		       group->name, quote(role, shown),
		       group_has_role(group, TARGET_LEADER) ? "leader, " : "",
		       group_has_role(group, TARGET_COORDINATOR) ? "coordinator, " : "");
		return false;
	}
	if (!has_room(reading, node, target, kind == TARGET_ALL ? group->nodes : 1))
		return false;
	if (kind != TARGET_ALL)
		target->item[target->count++] = (struct target_item){(uint16_t)kind,
								     (endpoint_t)(index + 1), 0};
	for (unsigned i = 0; kind == TARGET_ALL && i < group->nodes; i++)
		target->item[target->count++] = (struct target_item){
			TARGET_ENDPOINT, (endpoint_t)(first_node(reading->scenario, index) + i), 0};
	return true;
}

/* A range of nodes becomes their list. A range of clients is one item, because it may be long. */
static bool add_range(struct reading *reading, const struct node *node, struct endpoint_range range,
		      struct target *target)
{
	const bool are_nodes = range.first < CLIENT_FIRST;
	const uint16_t further = are_nodes ? 0 : (uint16_t)(range.last - range.first);

	for (endpoint_t at = range.first; at + further <= range.last; at++) {
		if (!has_room(reading, node, target, 1))
			return false;
		target->item[target->count++] = (struct target_item){TARGET_ENDPOINT, at, further};
	}
	return true;
}

/* Returns 1 + the index of the region with this name, or 0. */
static unsigned region_named_by(const struct regions *regions, const char *text)
{
	unsigned number = regions->count;

	while (number && strcasecmp(regions->name[number - 1], text) != 0)
		number--;
	return number;
}

static bool add_region(struct reading *reading, const struct node *node, unsigned region,
		       struct target *target)
{
	const struct scenario *scenario = reading->scenario;
	const unsigned before = target->count;

	for (endpoint_t at = 0; at < scenario_nodes(scenario); at++)
		if (scenario->regions.of[at] == region &&
		    !add_range(reading, node, (struct endpoint_range){at, at}, target))
			return false;
	if (target->count == before)
		refuse(reading, node, "the region %s has no node",
		       scenario->regions.name[region - 1]);
	return target->count > before;
}

/* `minority` and `majority` are short for their random forms. */
static bool is_role(const char *text, unsigned kind)
{
	const char *suffix = strchr(target_names[kind], '_');

	return !strcasecmp(target_names[kind], text) || (suffix && !strcasecmp(suffix + 1, text));
}

/* In a comparison, a protocol without a leader gets n1 in its place. */
static bool add_ranked(const struct scenario *scenario, const char *text, struct target *target)
{
	const uint16_t rank = (uint16_t)follower_rank(text);
	const bool has_leader = has_role(scenario, TARGET_INCUMBENT);

	if ((!rank && strcasecmp(text, target_names[TARGET_INCUMBENT]) != 0) ||
	    !exists(scenario, rank) || (!has_leader && scenario->fit != FIT_FULL))
		return false;
	target->item[target->count++] = has_leader ? (struct target_item){TARGET_INCUMBENT, 0, rank}
						   : (struct target_item){TARGET_ENDPOINT, rank, 0};
	return true;
}

static bool add_item(struct reading *reading, const struct node *node, const char *text,
		     struct target *target)
{
	const struct cluster_group *group = group_named_by(reading->scenario, text);
	struct endpoint_range range;

	if (group)
		return add_role_of_group(reading, node, strrchr(text, '.') + 1, group, target);
	if (!has_room(reading, node, target, 1))
		return false;
	if (!range_parse(text, &range) && exists(reading->scenario, range.last))
		return add_range(reading, node, range, target);
	if (add_ranked(reading->scenario, text, target))
		return true;
	for (unsigned i = TARGET_ENDPOINT + 1; i < TARGET_KINDS; i++)
		if (is_role(text, i) && has_role(reading->scenario, i)) {
			target->item[target->count++] = (struct target_item){.kind = (uint16_t)i};
			return true;
		}
	if (reading->scenario->fit == FIT_FULL && !strcasecmp(text, target_names[TARGET_LEADER])) {
		reading->scenario->has_random_leader = true;
		target->item[target->count++] = (struct target_item){.kind = TARGET_RANDOM};
		return true;
	}
	if (region_named_by(&reading->scenario->regions, text))
		return add_region(reading, node, region_named_by(&reading->scenario->regions, text),
				  target);
	if (!range_refuse_malformed(reading, node, text))
		refuse_target(reading, node, text);
	return false;
}

/* Reads the names in the first `length` bytes of `text`. */
static bool read_names(struct reading *reading, const struct node *node, const char *text,
		       size_t length, struct target *target)
{
	struct text packed = {0};
	bool valid = true;

	text_append(&packed, "", 0);
	for (size_t i = 0; i < length; i++) { /* Only a space between two names remains. */
		const bool follows_name = packed.size &&
					  !strchr(" +,.", packed.bytes[packed.size - 1]);
		const size_t next = i + strspn(text + i, " []");

		if (next == i)
			text_append(&packed, text + i, 1);
		else if (follows_name && next < length && !strchr("+,.", text[next]))
			text_add(&packed, " ");
	}
	for (char *rest = packed.bytes; valid && rest;)
		valid = add_item(reading, node, strsep(&rest, " +,"), target);
	free(packed.bytes);
	return valid;
}

bool read_target(struct reading *reading, const struct node *node, struct target *target)
{
	if (node->kind == NODE_TEXT)
		return read_names(reading, node, node->text, strlen(node->text), target);
	if (!expect_kind(reading, "target", node, NODE_LIST))
		return false;
	if (!node->count) {
		refuse(reading, node,
		       "target: the list is empty; accepted: a list such as [n1, n2]");
		return false;
	}
	for (const struct node *item = node->first; item; item = item->next)
		if (!expect_kind(reading, "target", item, NODE_TEXT) ||
		    !read_target(reading, item, target))
			return false;
	return true;
}

/* ---- Parts and links ------------------------------------------------------------------------- */

static const char between_parts[] = "|/";

unsigned count_parts(const char *text)
{
	unsigned count = 1;

	for (; (text = strpbrk(text, between_parts)); text++)
		count++;
	return count > 1 ? count : 2;
}

static void add_role(struct fault *fault, enum target_kind kind)
{
	fault->part[fault->part_count++] = (struct target){1, {{.kind = (uint16_t)kind}}};
}

bool read_part_expression(struct reading *reading, const struct node *node, struct fault *fault)
{
	for (const char *text = node->text; text;) {
		const size_t length = strcspn(text, between_parts);

		assert(fault->part_count < FAULT_PARTS_MAX);
		if (!read_names(reading, node, text, length, &fault->part[fault->part_count++]))
			return false;
		text = text[length] ? text + length + 1 : NULL;
	}
	if (fault->part_count == 1)
		add_role(fault, TARGET_REST);
	return true;
}

/* Nodes without an arrow stand for their links with all other nodes, and `n1-n2` for both ways. */
bool read_link_expression(struct reading *reading, const struct node *node, struct fault *fault)
{
	const char *text = node->kind == NODE_TEXT ? node->text : "";
	const bool is_pair = fnmatch("[nc]+([0-9])*( )-*( )[nc]+([0-9])", text, FNM_EXTMATCH) == 0;
	const char *left = strstr(text, "<-"),
		   *at = left ? left : strstr(text, is_pair ? "-" : arrow);
	const char *after = at ? at + (left ? strlen("<-") + (left[2] == '>') : strspn(at, "->"))
			       : NULL;
	const bool is_reversed = left && left[2] != '>';

	fault->both_ways = !at || is_pair || (left && !is_reversed);
	fault->part_count = at ? 2 : 1;
	if (at)
		return read_names(reading, node, text, (size_t)(at - text),
				  &fault->part[is_reversed]) &&
		       read_names(reading, node, after, strlen(after), &fault->part[!is_reversed]);
	if (node->count > 1 || (strpbrk(text, " ,") && !strchr(text, '+'))) {
		refuse(reading, node,
		       "these nodes may mean one link or all their links; accepted: n1 <-> n2, or "
		       "n1+n2 <-> rest");
		return false;
	}
	if (!read_target(reading, node, &fault->part[0]))
		return false;
	add_role(fault, fault->part[0].item[0].kind == TARGET_ALL ? TARGET_ALL : TARGET_REST);
	return true;
}

/* ---- What makes no sense together ------------------------------------------------------------ */

/* May a role stand more than once in one fault? Each takes those that are still free. */
static bool repeats(enum target_kind kind)
{
	return kind == TARGET_FOLLOWER || kind == TARGET_RANDOM || kind == TARGET_RANDOM_MINORITY;
}

enum { ITEM_NAME_SIZE = sizeof("c8191..c8192") };

static const char *item_name(const struct target_item *item, char name[ITEM_NAME_SIZE])
{
	char first[8], last[8];

	if (item->kind == TARGET_INCUMBENT && item->further) {
		snprintf(name, ITEM_NAME_SIZE, "follower%u", item->further % 100u);
		return name;
	}
	if (item->kind != TARGET_ENDPOINT)
		return target_names[item->kind];
	if (!item->further)
		return endpoint_name(item->endpoint, name);
	snprintf(name, ITEM_NAME_SIZE, "%.5s..%.5s", endpoint_name(item->endpoint, first),
		 endpoint_name((endpoint_t)(item->endpoint + item->further), last));
	return name;
}

static bool same(const struct target_item *a, const struct target_item *b)
{
	if (a->kind == TARGET_INCUMBENT)
		return b->kind == a->kind && b->further == a->further;
	return a->kind == b->kind && a->endpoint <= b->endpoint + b->further &&
	       b->endpoint <= a->endpoint + a->further && !repeats(a->kind);
}

/* Do the two overlap for certain? Of links only within a side: `n1 -> all` is meant so. */
static bool clash(const struct target_item *a, const struct target_item *b, bool apart)
{
	if (same(a, b))
		return !apart || a->kind == TARGET_LEADER || a->kind == TARGET_COORDINATOR ||
		       a->kind == TARGET_REST || a->kind == TARGET_RANDOM_MAJORITY ||
		       a->kind == TARGET_INCUMBENT;
	return !apart && ((a->kind == TARGET_ALL && !is_client(b)) ||
			  (b->kind == TARGET_ALL && !is_client(a)));
}

static const struct target_item *find_clash(const struct fault *fault, bool links)
{
	for (unsigned p = 0; p < fault->part_count; p++)
		for (unsigned i = 0; i < fault->part[p].count; i++)
			for (unsigned q = p; q < fault->part_count; q++)
				for (unsigned j = q == p ? i + 1 : 0; j < fault->part[q].count; j++)
					if (clash(&fault->part[p].item[i], &fault->part[q].item[j],
						  links && p != q))
						return &fault->part[q].item[j];
	return NULL;
}

static bool only_clients(const struct target *target)
{
	for (unsigned i = 0; i < target->count; i++)
		if (!is_client(&target->item[i]))
			return false;
	return true;
}

static bool sound_processes(struct reading *reading, const struct node *node,
			    const struct target *target)
{
	char name[ITEM_NAME_SIZE];

	for (unsigned i = 0; i < target->count; i++)
		if (is_client(&target->item[i]) || target->item[i].kind == TARGET_REST) {
			refuse(reading, node,
			       "this fault cannot target \"%s\"; accepted: nodes such as n1, and "
			       "any role except rest and clients",
			       item_name(&target->item[i], name));
			return false;
		}
	return true;
}

static bool sound_link(struct reading *reading, const struct node *node, const struct fault *fault)
{
	const struct target *from = &fault->part[0], *to = &fault->part[1];

	if (only_clients(from) && only_clients(to)) {
		refuse(reading, node,
		       "there are no links between clients; accepted: a node on at least one side");
		return false;
	}
	if (from->count == 1 && to->count == 1 && from->item[0].kind == TARGET_ENDPOINT &&
	    same(&from->item[0], &to->item[0])) {
		refuse(reading, node,
		       "a node has no link to itself; accepted: two different nodes");
		return false;
	}
	return true;
}

bool sound_parts(struct reading *reading, const struct node *node, const struct fault *fault,
		 enum fault_shape shape)
{
	const struct target_item *twice = find_clash(fault, shape == FAULT_ON_LINKS);
	char name[ITEM_NAME_SIZE];

	if (twice) {
		refuse(reading, node,
		       "\"%s\" overlaps another target of this fault; accepted: each %s once",
		       item_name(twice, name),
		       shape == FAULT_ON_PARTS ? "node or client" : "target");
		return false;
	}
	switch (shape) {
	case FAULT_ON_PROCESSES: return sound_processes(reading, node, &fault->part[0]);
	case FAULT_ON_LINKS: return sound_link(reading, node, fault);
	default: return true;
	}
}

/* ---- Writing --------------------------------------------------------------------------------- */

static void write_items(const struct scenario *scenario, const struct target *target,
			const char *between, struct text *out)
{
	char name[ITEM_NAME_SIZE];

	for (unsigned i = 0; i < target->count; i++) {
		const struct target_item *item = &target->item[i];

		text_add(out, "%s", i ? between : "");
		if (item->kind != TARGET_ENDPOINT && item->endpoint)
			text_add(out, "%s.", scenario->groups[item->endpoint - 1].name);
		text_add(out, "%s", item_name(item, name));
	}
}

void write_target(const struct scenario *scenario, const struct target *target, struct text *out)
{
	if (target->count == 1) {
		write_items(scenario, target, "", out);
		return;
	}
	text_add(out, "[");
	write_items(scenario, target, ", ", out);
	text_add(out, "]");
}

void write_sides(const struct scenario *scenario, const struct fault *fault, struct text *out)
{
	write_items(scenario, &fault->part[0], " + ", out);
	text_add(out, " %s ", fault->both_ways ? both_arrow : arrow);
	write_items(scenario, &fault->part[1], " + ", out);
}

/* `network.links`: each entry is its region's link, or the default one, but for what it says. */
#include "sim/base/array.h"
#include "sim/scenario/types.h"

#include <string.h>

enum { LINKS_MAX = 8192 };

bool is_endpoint(const struct scenario *scenario, endpoint_t endpoint)
{
	return endpoint < CLIENT_FIRST ? endpoint < scenario_nodes(scenario)
				       : endpoint - CLIENT_FIRST < (int)scenario->workload.clients;
}

bool scenario_loses(const struct scenario *scenario, unsigned group)
{
	unsigned first = first_node(scenario, group), nodes = scenario->groups[group].nodes;
	size_t usual = (size_t)nodes * (nodes - 1);
	bool loses = false;

	for (size_t i = 0; i < scenario->link_count; i++) {
		const struct link_override *link = &scenario->links[i];

		if (link->from < first || link->from >= first + nodes || link->to < first ||
		    link->to >= first + nodes)
			continue;
		loses |= link->link.loss || link->link.corrupt;
		usual--;
	}
	loses |= usual && (scenario->link.loss || scenario->link.corrupt);
	return loses && !scenario->connections;
}

static bool check_end(struct reading *reading, const struct node *place, endpoint_t end)
{
	const struct scenario *scenario = reading->scenario;

	if (is_endpoint(scenario, end))
		return true;
	refuse(reading, place,
	       "this link names a node or client that does not exist; accepted: n1 to n%u, c1 to c%u",
	       scenario_nodes(scenario), scenario->workload.clients);
	return false;
}

/* Runs once all is read: the schema has `workload` after `network`. */
void check_links(struct reading *reading, const struct node *list)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *item = list ? list->first : NULL;

	for (size_t i = 0; item && i < scenario->link_count; i++, item = item->next) {
		const struct link_override *link = &scenario->links[i];
		const bool has_sender = check_end(reading, tree_find(item, "from"), link->from);

		if (!check_end(reading, tree_find(item, "to"), link->to) || !has_sender)
			continue;
		if (link->from == link->to)
			refuse(reading, item,
			       "a node has no link to itself; accepted: two different nodes");
		else if (link->from >= CLIENT_FIRST && link->to >= CLIENT_FIRST)
			refuse(reading, item,
			       "there are no links between clients; accepted: a node on at least "
			       "one side");
		else if (tree_find(item, "corrupt_undetected") && link->link.alter &&
			 (link->from >= CLIENT_FIRST || link->to >= CLIENT_FIRST))
			refuse(reading, tree_key(item, "corrupt_undetected"),
			       "corrupt_undetected does not apply to client links; accepted: links "
			       "between nodes");
		for (size_t j = 0; j < i; j++)
			if (scenario->links[j].from == link->from &&
			    scenario->links[j].to == link->to)
				refuse(reading, item,
				       "duplicate link; accepted: one entry per direction");
	}
}

static void read_link(struct reading *reading, const struct node *item, struct link_override *link)
{
	read_section(reading, IN_LINK, item, item, link);
	struct link_setup usual = region_link(reading->scenario, link->from, link->to);

	if (!tree_find(item, "latency")) {
		link->link.latency = usual.latency;
		link->link.distance = usual.distance;
	}
	if (!tree_find(item, "bandwidth"))
		link->link.bandwidth = usual.bandwidth;
}

bool read_links(struct reading *reading, const struct key *key, const struct node *list, void *base)
{
	struct scenario *scenario = base;

	if (!expect_few(reading, key->name, list, NODE_LIST, LINKS_MAX))
		return false;
	scenario->links = array_new(list->count, sizeof(*scenario->links));
	for (const struct node *item = list->first; item; item = item->next) {
		struct link_override *link = &scenario->links[scenario->link_count++];

		link->link = scenario->link;
		if (expect_section(reading, key->name, item, key->inner))
			read_link(reading, item, link);
	}
	return true;
}

void emit_links(const struct writing *to, struct text *out)
{
	for (size_t i = 0; i < to->scenario->link_count; i++)
		emit_item(to, &to->scenario->links[i], out);
}

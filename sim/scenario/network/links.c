/* `network.links`: each entry is its region's link, or the default one, but for what it says. */
#include "sim/base/array.h"
#include "sim/scenario/nodes/range.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"

#include <assert.h>
#include <stdlib.h>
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

/* Returns the endpoints of an entry's `from` or `to`, or n1 if the key is invalid. */
static struct endpoint_range end_of(const struct node *item, const char *key)
{
	const struct node *name = tree_find(item, key);
	struct endpoint_range range;

	if (!name || name->kind != NODE_TEXT || range_parse(name->text, &range))
		return (struct endpoint_range){0};
	return range;
}

/* Returns the number of pairs of different endpoints. */
static size_t count_links(struct endpoint_range from, struct endpoint_range to)
{
	size_t count = 0;

	for (unsigned at = from.first; at <= from.last; at++)
		count += (size_t)(to.last - to.first) + (at < to.first || at > to.last);
	return count;
}

static bool repeats_earlier_link(const struct link_override *links, size_t first, size_t count)
{
	for (size_t i = first; i < first + count; i++)
		for (size_t j = 0; j < first; j++)
			if (links[j].from == links[i].from && links[j].to == links[i].to)
				return true;
	return false;
}

/* Checks the entry whose links start at the index `first`, and returns their number. */
static size_t check_entry(struct reading *reading, const struct node *item, size_t first)
{
	const struct link_override *links = reading->scenario->links;
	const struct endpoint_range from = end_of(item, "from"), to = end_of(item, "to");
	const size_t count = count_links(from, to);
	const bool has_sender = check_end(reading, tree_find(item, "from"), from.last);

	assert(first + count <= reading->scenario->link_count);
	if (!check_end(reading, tree_find(item, "to"), to.last) || !has_sender)
		return count;
	if (!count)
		refuse(reading, item,
		       "a node has no link to itself; accepted: two different nodes");
	else if (from.first >= CLIENT_FIRST && to.first >= CLIENT_FIRST)
		refuse(reading, item,
		       "there are no links between clients; accepted: a node on at least one side");
	else if (tree_find(item, "corrupt_undetected") && links[first].link.alter &&
		 (from.first >= CLIENT_FIRST || to.first >= CLIENT_FIRST))
		refuse(reading, tree_key(item, "corrupt_undetected"),
		       "corrupt_undetected does not apply to client links; accepted: links between "
		       "nodes");
	if (repeats_earlier_link(links, first, count))
		refuse(reading, item, "duplicate link; accepted: one entry per direction");
	return count;
}

/* Runs after all keys are read without errors, because `workload` follows `network`. */
void check_links(struct reading *reading, const struct node *list)
{
	size_t checked = 0;

	for (const struct node *item = list ? list->first : NULL; item; item = item->next)
		checked += check_entry(reading, item, checked);
}

static bool is_region_name(const struct scenario *scenario, const char *name)
{
	for (unsigned i = 0; i < scenario->regions.count; i++)
		if (scenario->regions.name[i] && !strcmp(scenario->regions.name[i], name))
			return !names_target(name);
	return false;
}

static bool lists_region(const struct scenario *scenario, const struct node *item)
{
	for (const struct node *key = item->first; key; key = key->next) {
		const struct node *first = key->value ? key->value->first : NULL;

		if (first && first->kind == NODE_TEXT && is_region_name(scenario, first->text))
			return true;
	}
	return false;
}

static void refuse_regions(struct reading *reading, const struct node *node)
{
	refuse(reading, node,
	       "a link joins nodes; between regions, write a round-trip time, as "
	       "in network: {rtt: {a: {a: 1ms, b: 80ms}, b: {b: 1ms}}}");
}

/* The section's keys take single names, so a copy of the entry has n1 in place of each range. */
static struct link_setup read_settings(struct reading *reading, const struct node *item)
{
	struct link_override link = {.link = reading->scenario->link};

	if (lists_region(reading->scenario, item)) {
		refuse_regions(reading, item);
		return link.link;
	}
	struct node *copy = tree_copy(item, NULL);

	for (unsigned i = 0; i < 2; i++) {
		struct node *name = tree_find(copy, i ? "to" : "from");

		if (name && name->kind == NODE_TEXT && is_region_name(reading->scenario, name->text)) {
			refuse_regions(reading, name);
			name->kind = NODE_BROKEN;
		} else if (name && name->kind == NODE_TEXT && strstr(name->text, "..")) {
			range_refuse_malformed(reading, name, name->text);
			free(name->text);
			name->text = copy_text("n1");
		}
	}
	read_section(reading, IN_LINK, copy, copy, &link);
	tree_free(copy);
	return link.link;
}

static void read_entry(struct reading *reading, const struct node *item)
{
	struct scenario *scenario = reading->scenario;
	const struct endpoint_range from = end_of(item, "from"), to = end_of(item, "to");
	struct link_setup link = read_settings(reading, item);
	uint32_t stated = 0, bit = 1;

	for (const struct key *key = NULL; (key = key_next(IN_LINK, key)); bit <<= 1)
		stated |= tree_key(item, key->name) ? bit : 0;

	for (endpoint_t a = from.first; a <= from.last; a++)
		for (endpoint_t b = to.first; b <= to.last; b++) {
			const struct link_setup usual = region_link(scenario, a, b);

			if (!tree_find(item, "latency")) {
				link.latency = usual.latency;
				link.distance = usual.distance;
			}
			if (!tree_find(item, "bandwidth"))
				link.bandwidth = usual.bandwidth;
			if (a != b)
				scenario->links[scenario->link_count++] = (struct link_override){
					.from = a, .to = b, .link = link, .stated = stated};
		}
}

bool read_links(struct reading *reading, const struct key *key, const struct node *list, void *base)
{
	struct scenario *scenario = base;
	size_t count = 0;

	if (!expect_few(reading, key->name, list, NODE_LIST, LINKS_MAX))
		return false;
	for (const struct node *item = list->first; item; item = item->next)
		count += count_links(end_of(item, "from"), end_of(item, "to"));
	if (count > LINKS_MAX) {
		refuse(reading, list,
		       "links: the ranges give %zu links; accepted: at most %d, or network.regions",
		       count, LINKS_MAX);
		return false;
	}
	scenario->links = array_new(count, sizeof(*scenario->links));
	for (const struct node *item = list->first; item; item = item->next)
		if (expect_section(reading, key->name, item, key->inner))
			read_entry(reading, item);
	return true;
}

/* Returns the lines of a link's entry after `from` and `to`. The caller frees them. */
static char *settings_text(const struct writing *to, size_t index)
{
	struct text entry = {0};

	emit_item(to, &to->scenario->links[index], &entry);
	char *settings = copy_text(strchrnul(strstr(entry.bytes, " to: "), '\n'));

	free(entry.bytes);
	return settings;
}

/* Returns how many links from `first` on have these settings, and are listed as a range with
 * `width` receivers would list them. */
static size_t count_in_range(const struct writing *to, size_t first, size_t width,
			     const char *settings)
{
	const struct link_override *links = &to->scenario->links[first];
	size_t count = 1;

	for (; first + count < to->scenario->link_count; count++) {
		const struct link_override *link = &links[count];
		char *own = settings_text(to, first + count);
		const bool is_equal = !strcmp(own, settings);

		free(own);
		if (!is_equal || link->from != links->from + count / width ||
		    link->to != links->to + count % width ||
		    (link->from < CLIENT_FIRST) != (links->from < CLIENT_FIRST) ||
		    (link->to < CLIENT_FIRST) != (links->to < CLIENT_FIRST))
			break;
	}
	return count;
}

/* Writes one entry for as many links from `first` on as possible, and returns their number. */
static size_t emit_range(const struct writing *to, size_t first, struct text *out)
{
	const struct link_override *links = &to->scenario->links[first];
	char *settings = settings_text(to, first), names[4][8];
	const size_t width = count_in_range(to, first, LINKS_MAX, settings);
	const size_t count = count_in_range(to, first, width, settings) / width * width;

	text_add(out, "%s- from: %s..%s%s  to: %s..%s%s", to->lead,
		 endpoint_name(links->from, names[0]),
		 endpoint_name(links[count - 1].from, names[1]),
		 to->lead, endpoint_name(links->to, names[2]),
		 endpoint_name(links[count - 1].to, names[3]), settings);
	free(settings);
	return count;
}

/* Ranges change a scenario's hash, so they replace only a list that may not fit in a file. */
void emit_links(const struct writing *to, struct text *out)
{
	enum { LIST_BYTES_MAX = FILE_MAX / 4 * 3 };
	const size_t start = out->size;

	for (size_t i = 0; i < to->scenario->link_count; i++)
		emit_item(to, &to->scenario->links[i], out);
	if (out->size - start <= LIST_BYTES_MAX)
		return;
	out->size = start;
	for (size_t i = 0; i < to->scenario->link_count;)
		i += emit_range(to, i, out);
}

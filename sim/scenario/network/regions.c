/*
 * `network.regions`: who is where, and what the way between two regions is like.
 *
 * A link between two endpoints that both have a region is the default link, but that it takes half
 * of a round trip and the jitter, and has the bandwidth of that pair. Each pair is said once, in
 * either order, and holds both ways.
 */
#include "sim/base/array.h"
#include "sim/scenario/errors/near_key.h"
#include "sim/scenario/network/placement.h"
#include "sim/scenario/network/rtt_tables.h"
#include "sim/scenario/nodes/range.h"
#include "sim/scenario/stored/release.h"
#include "sim/scenario/types.h"
#include "sim/tables/matrix.h"

#include <stdlib.h>
#include <string.h>

enum { NOT_SAID = -1 };

static const struct key region_name = {
	.name = "regions", .type = TYPE_NAME, .width = sizeof(char *), .min = 1, .max = 64};
static const struct key endpoint_key = {
	.name = "regions", .type = TYPE_ENDPOINT, .width = sizeof(endpoint_t)};

static const struct regions *regions_of(const struct scenario *scenario)
{
	return &scenario->regions;
}

struct link_setup region_link(const struct scenario *scenario, endpoint_t from, endpoint_t to)
{
	const struct regions *regions = regions_of(scenario);
	struct link_setup link = scenario->link;
	unsigned a = regions->of[from], b = regions->of[to];

	if (!a || !b)
		return link;
	link.latency = regions->jitter;
	/* Not said of a region of one, which has no link to itself. */
	if (regions->rtt[a - 1][b - 1] != NOT_SAID)
		link.distance = regions->rtt[a - 1][b - 1] / 2;
	if (regions->bandwidth[a - 1][b - 1] != NOT_SAID)
		link.bandwidth = (uint64_t)regions->bandwidth[a - 1][b - 1];
	return link;
}

/* Some endpoint of that region: only where it is counts. */
static endpoint_t member(const struct regions *regions, unsigned region)
{
	endpoint_t at = 0;

	while (regions->of[at] != region + 1)
		at++;
	return at;
}

void derive_regions(struct scenario *scenario)
{
	struct regions *regions = &scenario->regions;
	unsigned n = regions->count;

	free(regions->between); /* The minimizer derives a scenario again after each change. */
	regions->between = array_new((size_t)n * n, sizeof(*regions->between));
	for (unsigned a = 0; a < n; a++)
		for (unsigned b = 0; b < n; b++)
			regions->between[a * n + b] = region_link(scenario, member(regions, a),
								  member(regions, b));
}

void free_regions(struct regions *regions)
{
	for (unsigned i = 0; i < regions->count; i++)
		free(regions->name[i]);
	free(regions->between);
}

/* ---- Reading --------------------------------------------------------------------------------- */

static void read_member(struct reading *reading, const struct node *item)
{
	struct regions *regions = &reading->scenario->regions;
	struct endpoint_range range;
	char name[8];

	if (!expect_kind(reading, "regions", item, NODE_TEXT) ||
	    range_refuse_malformed(reading, item, item->text))
		return;
	const char *wrong = range_parse(item->text, &range);

	if (wrong) {
		refuse_value(reading, &endpoint_key, item, wrong);
		return;
	}
	for (endpoint_t at = range.first; at <= range.last; at++) {
		if (regions->of[at]) {
			refuse(reading, item,
			       "regions: \"%s\" is already in %s; accepted: one region per node or "
			       "client",
			       endpoint_name(at, name), regions->name[regions->of[at] - 1]);
			return;
		}
		regions->of[at] = (uint8_t)(regions->count + 1);
	}
}

/* Places all possible nodes and clients. regions_drop_absent() keeps those that exist. */
static bool read_region_list(struct reading *reading, const struct key *key,
			     const struct node *list, struct regions *regions)
{
	if (!expect_few(reading, key->name, list, NODE_LIST, REGIONS_MAX))
		return false;
	for (const struct node *item = list->first; item; item = item->next) {
		if (!expect_like(reading, key->name, item, NODE_TEXT, "the name of a region"))
			return false;
		const char *wrong = scenario_region_named(reading->scenario, item->text) >= 0
					    ? "is listed twice"
					    : value_read(&region_name, item->text,
							 &regions->name[regions->count]);

		if (wrong) {
			refuse_value(reading, &region_name, item, wrong);
			return false;
		}
		regions->count++;
	}
	for (unsigned at = 0; regions->count && at < ENDPOINTS; at++) {
		const unsigned number = at < CLIENT_FIRST ? at : at - CLIENT_FIRST;

		regions->of[at] = (uint8_t)(number % regions->count + 1);
	}
	return true;
}

void regions_drop_absent(struct reading *reading, const struct node *network)
{
	struct scenario *scenario = reading->scenario;
	const struct node *list = tree_find(network, "regions");

	if (!list || list->kind != NODE_LIST)
		return;
	if (scenario->regions.count > scenario_nodes(scenario) &&
	    scenario->regions.count > scenario->workload.clients) {
		refuse(reading, list,
		       "regions: %s would have no node or client; accepted: at most as many "
		       "regions as nodes or clients",
		       scenario->regions.name[scenario->regions.count - 1]);
		return;
	}
	for (unsigned at = 0; at < ENDPOINTS; at++)
		if (!is_endpoint(scenario, (endpoint_t)at))
			scenario->regions.of[at] = 0;
}

bool read_regions(struct reading *reading, const struct key *key, const struct node *map,
		  void *base)
{
	struct regions *regions = &((struct scenario *)base)->regions;

	regions->is_list = map->kind == NODE_LIST;
	if (regions->is_list)
		return read_region_list(reading, key, map, regions);
	if (!expect_like(reading, key->name, map, NODE_MAP, value_types[key->type].accepts) ||
	    !expect_few(reading, key->name, map, NODE_MAP, REGIONS_MAX))
		return false;
	for (const struct node *entry = map->first; entry; entry = entry->next) {
		const char *wrong = value_read(&region_name, entry->text,
					       &regions->name[regions->count]);

		if (wrong) {
			refuse_value(reading, &region_name, entry, wrong);
			continue;
		}
		if (expect_kind(reading, "regions", entry->value, NODE_LIST)) {
			if (!entry->value->count)
				refuse(reading, entry,
				       "regions: \"%s\" is empty; accepted: a list such as [n1, "
				       "n2, c1]",
				       entry->text);
			for (const struct node *item = entry->value->first; item; item = item->next)
				read_member(reading, item);
		}
		regions->count++;
	}
	return true;
}

/* REGIONS_MAX: there is none of that name, and that was complained about. */
static unsigned region_named(struct reading *reading, const struct key *key,
			     const struct node *entry)
{
	const struct regions *regions = regions_of(reading->scenario);
	const char *const *names = (const char *const *)regions->name;
	char shown[QUOTE_MAX], mean[MEAN_MAX];
	struct text accepted = {0};

	for (unsigned i = 0; i < regions->count; i++)
		if (!strcmp(names[i], entry->text))
			return i;
	for (unsigned i = 0; i < regions->count; i++)
		text_add(&accepted, "%s%s", i ? ", " : "", names[i]);
	refuse(reading, entry, "%s: \"%s\" is not a known region; accepted: %s%s", key->name,
	       quote(entry->text, shown),
	       regions->count ? accepted.bytes : "a name defined in network.regions",
	       meant(entry->text, names, regions->count, mean));
	free(accepted.bytes);
	return REGIONS_MAX;
}

static void read_pair(struct reading *reading, const struct key *key, unsigned row,
		      const struct node *entry, pair_values *matrix)
{
	unsigned column = region_named(reading, key, entry);
	int64_t value = NOT_SAID;
	struct key cell = key_of_part(key, key->name, sizeof(value));

	if (column == REGIONS_MAX || !expect_kind(reading, key->name, entry->value, NODE_TEXT))
		return;
	const char *wrong = value_read(&cell, entry->value->text, &value);

	if (wrong)
		refuse_value(reading, &cell, entry->value, wrong);
	else if (matrix[row][column] != NOT_SAID)
		refuse(reading, entry,
		       "%s: duplicate pair of regions; accepted: each pair once, in either order",
		       key->name);
	matrix[row][column] = matrix[column][row] = value;
}

static void clear_matrix(pair_values *matrix)
{
	for (unsigned a = 0; a < REGIONS_MAX; a++)
		for (unsigned b = 0; b < REGIONS_MAX; b++)
			matrix[a][b] = NOT_SAID;
}

bool read_matrix(struct reading *reading, const struct key *key, const struct node *map, void *base)
{
	pair_values *matrix = (pair_values *)(void *)((char *)base + key->offset);

	clear_matrix(matrix);
	if (!expect_kind(reading, key->name, map, NODE_MAP))
		return false;
	for (const struct node *entry = map->first; entry; entry = entry->next) {
		unsigned row = region_named(reading, key, entry);

		if (row == REGIONS_MAX || !expect_kind(reading, key->name, entry->value, NODE_MAP))
			continue;
		for (const struct node *pair = entry->value->first; pair; pair = pair->next)
			read_pair(reading, key, row, pair, matrix);
	}
	return true;
}

/* Returns the table's index of a region's name, or its count after an error. */
static unsigned table_region(struct reading *reading, const struct node *node,
			     const struct rtt_table *table, const char *name)
{
	struct text accepted = {0};
	char mean[MEAN_MAX];

	for (unsigned i = 0; i < table->count; i++)
		if (!strcmp(table->regions[i], name))
			return i;
	for (unsigned i = 0; i < table->count; i++)
		text_add(&accepted, "%s%s", i ? ", " : "", table->regions[i]);
	refuse(reading, node, "rtt: %s has no region \"%s\"; accepted in network.regions: %s%s",
	       table->name, name, accepted.bytes, meant(name, table->regions, table->count, mean));
	free(accepted.bytes);
	return table->count;
}

static bool copy_table(struct reading *reading, const struct node *node,
		       const struct rtt_table *table)
{
	struct regions *regions = &reading->scenario->regions;
	unsigned rows[REGIONS_MAX];

	clear_matrix(regions->rtt);
	if (!regions->count && !reading->complaints->count)
		refuse(reading, node,
		       "rtt: this table has no effect without network.regions; add regions such as "
		       "%s: [n1, c1]",
		       table->regions[0]);
	for (unsigned a = 0; a < regions->count; a++) {
		rows[a] = table_region(reading, node, table, regions->name[a]);
		if (rows[a] == table->count)
			return false;
		for (unsigned b = 0; b <= a; b++)
			regions->rtt[a][b] = regions->rtt[b][a] = rtt_table_get(table, rows[a],
										rows[b]);
	}
	return true;
}

struct node *rtt_file_name(const struct node *rtt)
{
	for (const struct node *entry = rtt->first; rtt->kind == NODE_MAP && entry;
	     entry = entry->next)
		if (!strcmp(entry->text, "file") && entry->value->kind == NODE_TEXT)
			return entry->value;
	return NULL;
}

const char *rtt_file_contents(const struct node *name)
{
	const char *newline = strchr(name->text, '\n');

	return newline ? newline + 1 : NULL;
}

/* `names` lists the rows of a matrix, or maps regions to their labels in the file. */
static bool read_names(struct reading *reading, const struct node *names, const char **labels,
		       struct table_matrix *matrix)
{
	if (names && names->kind == NODE_LIST)
		matrix->size = names->count;
	for (unsigned i = 0; i < matrix->count; i++) {
		const char *region = reading->scenario->regions.name[i];
		const struct node *label = tree_find(names, region);
		unsigned row = 0, matches = 0;

		if (label && !expect_kind(reading, "names", label, NODE_TEXT))
			return false;
		labels[i] = label ? label->text : region;
		if (!names || !matrix->size)
			continue;
		for (const struct node *item = names->first; item; item = item->next, row++)
			if (item->kind == NODE_TEXT && !strcmp(item->text, region) && !matches++)
				matrix->positions[i] = row;
		if (matches != 1) {
			refuse(reading, names,
			       "names: the list has \"%s\" %u times; accepted: each region once",
			       region, matches);
			return false;
		}
	}
	return true;
}

static bool read_file_option(const struct key *key, const struct node *entry,
			     struct table_matrix *matrix, int64_t *within)
{
	const struct key duration = key_of_part(key, key->name, sizeof(*within));
	static const struct key flag = {.type = TYPE_FLAG, .width = sizeof(bool), .max = 1};

	if (!strcmp(entry->text, "names"))
		return entry->value->count > 0;
	if (entry->value->kind != NODE_TEXT)
		return false;
	if (!strcmp(entry->text, "unit"))
		return (matrix->unit = table_time_unit(entry->value->text)) != 0;
	if (!strcmp(entry->text, "within"))
		return !value_read(&duration, entry->value->text, within);
	if (!strcmp(entry->text, "one_way"))
		return !value_read(&flag, entry->value->text, &matrix->is_one_way);
	if (!strcmp(entry->text, "column"))
		return (matrix->column = entry->value->text) != NULL;
	return !strcmp(entry->text, "file");
}

/* `node` is the file's name, or a mapping with that name and options. */
static bool read_file(struct reading *reading, const struct key *key, const struct node *node)
{
	struct regions *regions = &reading->scenario->regions;
	const char *labels[REGIONS_MAX];
	struct table_matrix matrix = {.names = labels, .count = regions->count};
	const struct node *name = node->kind == NODE_TEXT ? node : rtt_file_name(node);
	int64_t within = NOT_SAID;
	char shown[QUOTE_MAX];

	for (const struct node *entry = node->first; entry; entry = entry->next)
		if (!read_file_option(key, entry, &matrix, &within)) {
			refuse(reading, entry,
			       "rtt: invalid \"%s\"; accepted: options as in {file: rtt.csv, "
			       "unit: ms, within: 1ms, column: avg, one_way: true, names: [a, b]}",
			       quote(entry->text, shown));
			return false;
		}
	if (!read_names(reading, tree_find(node, "names"), labels, &matrix))
		return false;
	matrix.table.text = rtt_file_contents(name);
	if (matrix.table.text && release_was_tolerant(reading->scenario->release))
		matrix.table.origin = TABLE_STORED_MATRIX;
	char *path = matrix.table.text
			     ? text_printf("%.*s", (int)strcspn(name->text, "\n"), name->text)
			     : csv_file_path(name, reading->scenario->path);
	const bool read = table_read_matrix(path, &matrix);

	static_assert(sizeof(regions->rtt) == sizeof(matrix.values), "the matrices are alike");
	memcpy(regions->rtt, matrix.values, sizeof(matrix.values));
	for (unsigned i = 0; within != NOT_SAID && i < regions->count; i++)
		regions->rtt[i][i] = within;
	if (!read)
		refuse(reading, node, "rtt: %s", matrix.table.error);
	free(path);
	return read;
}

/* The canonical text has the table's values in place of its name. */
bool read_round_trips(struct reading *reading, const struct key *key, const struct node *node,
		      void *base)
{
	if (csv_file_is_named(node) || rtt_file_name(node))
		return read_file(reading, key, node);
	if (node->kind != NODE_TEXT)
		return read_matrix(reading, key, node, base);
	for (unsigned i = 0; i < RTT_TABLES; i++)
		if (!strcmp(node->text, rtt_tables[i].name))
			return copy_table(reading, node, &rtt_tables[i]);
	refuse_value(reading, key, node, "is not a known table");
	return false;
}

/* ---- Does it fit together? ------------------------------------------------------------------- */

static void check_members(struct reading *reading, const struct node *map)
{
	const struct scenario *scenario = reading->scenario;
	struct endpoint_range range;
	char name[8];

	for (const struct node *entry = map && map->kind == NODE_MAP ? map->first : NULL; entry;
	     entry = entry->next)
		for (const struct node *item = entry->value->first; item; item = item->next)
			if (!range_parse(item->text, &range) && !is_endpoint(scenario, range.last))
				refuse(reading, item,
				       "regions: \"%s\" does not exist in this cluster; accepted: "
				       "n1 to n%u, c1 to c%u",
				       endpoint_name(range.last, name), scenario_nodes(scenario),
				       scenario->workload.clients);
}

static bool is_alone(const struct regions *regions, unsigned region)
{
	unsigned members = 0;

	for (unsigned at = 0; at < ENDPOINTS; at++)
		members += regions->of[at] == region + 1;
	return members < 2;
}

/* Between each two regions, and within those where two could talk. */
static void check_distances(struct reading *reading, const struct node *network)
{
	const struct regions *regions = regions_of(reading->scenario);
	const struct node *rtt = tree_find(network, "rtt");
	const bool has_file = rtt && (csv_file_is_named(rtt) || rtt_file_name(rtt));

	for (unsigned a = 0; a < regions->count; a++)
		for (unsigned b = a; b < regions->count; b++)
			if (regions->rtt[a][b] == NOT_SAID && !(a == b && is_alone(regions, a)))
				refuse(reading, rtt ? rtt : tree_key(network, "regions"),
				       "rtt: no round-trip time from %s to %s; accepted: a value "
				       "for each pair of regions and within each region%s",
				       regions->name[a], regions->name[b],
				       !rtt ? ", or a table such as rtt: aws-2020"
				       : has_file && a == b ? ", as in {file: FILE, within: 1ms}"
							  : "");
}

void check_regions(struct reading *reading, const struct node *network)
{
	if (!regions_of(reading->scenario)->count && tree_find(network, "jitter"))
		refuse(reading, tree_key(network, "jitter"),
		       "jitter: this key has no effect without network.regions; add regions or "
		       "use network.default.latency: " JITTER_EXAMPLE);
	check_members(reading, tree_find(network, "regions"));
	check_distances(reading, network);
}

/* ---- Writing --------------------------------------------------------------------------------- */

bool regions_are_listed(const struct scenario *scenario)
{
	const struct regions *regions = &scenario->regions;
	bool in_turn = regions->is_list && regions->count;

	for (unsigned at = 0; in_turn && at < ENDPOINTS; at++)
		in_turn = regions->of[at] == (is_endpoint(scenario, (endpoint_t)at) ? (at < CLIENT_FIRST ? at : at - CLIENT_FIRST) % regions->count + 1 : 0);
	/* The reader refuses a list with an empty region. */
	return in_turn && (regions->count <= scenario_nodes(scenario) || regions->count <= scenario->workload.clients);
}

/* A list stays a list, so that it also places the nodes and clients that are added later. */
void emit_regions(const struct writing *to, struct text *out)
{
	const struct regions *regions = regions_of(to->scenario);
	const bool is_list = regions_are_listed(to->scenario);
	char name[8];

	for (unsigned i = 0; is_list && i < regions->count; i++)
		text_add(out, "%s%s%s", i ? ", " : "[", regions->name[i], i + 1 < regions->count ? "" : "]");
	for (unsigned i = 0; !is_list && i < regions->count; i++) {
		const char *between = "";

		text_add(out, "%s%s: [", to->lead, regions->name[i]);
		for (unsigned at = 0; at < ENDPOINTS; at++) {
			if (regions->of[at] != i + 1)
				continue;
			text_add(out, "%s%s", between, endpoint_name((endpoint_t)at, name));
			between = ", ";
		}
		text_add(out, "]");
	}
}

void emit_matrix(const struct writing *to, struct text *out)
{
	const struct regions *regions = regions_of(to->scenario);
	const void *at = (const char *)to->base + to->key->offset;
	struct key cell = key_of_part(to->key, to->key->name, sizeof(int64_t));

	for (unsigned a = 0; a < regions->count; a++) {
		const char *between = "{";

		for (unsigned b = a; b < regions->count; b++) {
			const int64_t *pair = (const int64_t *)at + a * REGIONS_MAX + b;
			if (*pair == NOT_SAID)
				continue;
			if (*between == '{')
				text_add(out, "%s%s: ", to->lead, regions->name[a]);
			text_add(out, "%s%s: ", between, regions->name[b]);
			value_write(&cell, pair, out);
			between = ", ";
		}
		text_add(out, *between == ',' ? "}" : "");
	}
}

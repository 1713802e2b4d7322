/*
 * From a file to a scenario: the walk over the schema.
 *
 * Keys are read in the schema's order, whatever their order in the file, so that a key may rely on
 * those before it (the mix on the app, faults on the number of nodes). A value that is refused
 * leaves its default behind, so that one mistake is one complaint.
 */
#include "sim/base/array.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/errors/near_key.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/fit/fit.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/server.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/sharing/mask.h"
#include "sim/scenario/stored/old_defaults.h"
#include "sim/scenario/types.h"
#include "sim/scenario/workload/default_load.h"
#include "sim/scenario/yaml/suggest.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/world/guard/contract.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* ---- Complaining ----------------------------------------------------------------------------- */

void refuse(struct reading *reading, const struct node *node, const char *format, ...)
{
	char text[sizeof(((struct complaint *)0)->text)];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	complain(reading->complaints, node ? node->line : 0, node ? node->column : 0, "%s", text);
}

void refuse_value(struct reading *reading, const struct key *key, const struct node *node,
		  const char *wrong)
{
	const char *names[64];
	size_t count = value_choices(key, names, 64);
	char shown[QUOTE_MAX], mean[MEAN_MAX];
	struct text accepted = {0};

	value_accepts(key, &accepted);
	shorten(accepted.bytes);
	refuse(reading, node, "%s: \"%s\" %s; accepted: %s%s", key->name, quote(node->text, shown),
	       wrong, accepted.bytes, meant(node->text, names, count, mean));
	free(accepted.bytes);
}

bool expect_like(struct reading *reading, const char *what, const struct node *node,
		 enum node_kind kind, const char *accepted)
{
	static const char *const kinds[] = {"one value", "a list", "a mapping", ""};

	if (node->kind == kind)
		return true;
	if (node->kind == NODE_TEXT && !node->text[0])
		refuse(reading, node, "%s: the value is missing; accepted: %s", what, accepted);
	else if (node->kind != NODE_BROKEN)
		refuse(reading, node, "%s: found %s; accepted: %s", what, kinds[node->kind],
		       accepted);
	return false;
}

bool expect_kind(struct reading *reading, const char *what, const struct node *node,
		 enum node_kind kind)
{
	static const char *const kinds[] = {
		"one value", "a list, written as [a, b] or as one \"- item\" per line",
		"a mapping, written as {key: value} or as one \"key: value\" per line", ""};

	return expect_like(reading, what, node, kind, kinds[kind]);
}

bool expect_few(struct reading *reading, const char *what, const struct node *node,
		enum node_kind kind, unsigned most)
{
	if (!expect_kind(reading, what, node, kind))
		return false;
	if (node->count > most)
		refuse(reading, node, "%s: too many entries (%u); accepted: at most %u", what,
		       node->count, most);
	return node->count <= most;
}

static void list_keys(enum section section, struct text *out)
{
	const char *between = "";

	for (const struct key *key = NULL; (key = key_next(section, key));) {
		if (key->type == TYPE_NOT_YET)
			continue;
		text_add(out, "%s%s", between, key->name);
		between = ", ";
	}
}

/* Returns an example for the end of a message, if a list of the section's keys says too little. */
static const char *section_example(enum section section)
{
	switch (section) {
	case IN_CLUSTER: return "; example: {protocol: raft, nodes: 5}";
	case IN_WORKLOAD: return "; example: {rate: 200/s, mix: {get: 80%, put: 20%}}";
	case IN_FAULT:
		return "; example: {at: 1s, crash: n1, for: 1s} or "
		       "{at: 3s, loss: n2 <-> rest, share: 5%}";
	case IN_NEMESIS: return "; example: {every: 2s, choose: {crash: 1}, for: 500ms}";
	case IN_AVAILABILITY: return "; example: {min: 99%}";
	case IN_LATENCY: return "; example: {p99: 500ms}";
	default: return "";
	}
}

bool expect_section(struct reading *reading, const char *what, const struct node *node,
		    enum section section)
{
	struct text accepted = {0};

	if (node->kind == NODE_MAP)
		return true;
	text_add(&accepted, "a mapping with the keys ");
	list_keys(section, &accepted);
	text_add(&accepted, "%s", section_example(section));
	expect_like(reading, what, node, NODE_MAP, accepted.bytes);
	free(accepted.bytes);
	return false;
}

/* A scalar, where its key tells what it may be. */
static bool expect_value(struct reading *reading, const struct key *key, const struct node *node)
{
	struct text accepted = {0};

	if (node->kind == NODE_TEXT)
		return true;
	value_accepts(key, &accepted);
	shorten(accepted.bytes);
	expect_like(reading, key->name, node, NODE_TEXT, accepted.bytes);
	free(accepted.bytes);
	return false;
}

/* Returns the list `accepted`, or a reference if it is long and an error before `node` has it. */
static const char *list_once(const struct reading *reading, const struct node *node,
			     const char *accepted)
{
	enum { REPEATED_MAX = 100 };

	if (strlen(accepted) <= REPEATED_MAX)
		return accepted;
	for (unsigned i = 0; i < reading->complaints->count; i++) {
		const struct complaint *other = &reading->complaints->list[i];
		const char *list = strstr(other->text, accepted);

		if (!list || other->line > node->line)
			continue;
		/* A part of a longer list does not count. */
		if (!memchr(other->text, ',', (size_t)(list - other->text)) &&
		    list[strlen(accepted)] != ',')
			return ACCEPTED_AS_ABOVE;
	}
	return accepted;
}

/* Reports an unknown key with the key that it probably means, among `names` or in another section.
 * Returns false if there is none. */
static bool refuse_with_key(struct reading *reading, const struct node *node, enum section section,
			    const char *const *names, size_t count)
{
	struct suggestion here = {.written = node->text};
	const struct near_key elsewhere = near_key_find(section, node->text, node->value,
							reading->has_regions);
	char shown[QUOTE_MAX];

	for (size_t i = 0; i < count; i++) {
		const struct key *key = key_named(section, names[i]);

		if (!key || key->type != TYPE_SECTION || !node->value ||
		    near_key_suits(key, node->value))
			suggest_offer(&here, names[i], names[i], NULL, NULL);
	}
	const bool moves = elsewhere.score > here.score;
	const char *name = moves ? elsewhere.path : suggest_result(&here);

	if (name)
		refuse(reading, node, "unknown key \"%s\" in %s; did you mean \"%s\"%s?",
		       quote(node->text, shown), section_names[section], name,
		       moves ? elsewhere.advice : "");
	reading->misplaces_cluster |= moves && setting_is_within(name, "cluster");
	return name != NULL;
}

void refuse_key(struct reading *reading, const struct node *node, enum section section,
		const char *const *more, size_t more_count)
{
	const char *names[128];
	size_t count = 0;
	char shown[QUOTE_MAX];
	struct text accepted = {0};

	for (const struct key *key = NULL; (key = key_next(section, key));)
		if (key->type != TYPE_NOT_YET)
			names[count++] = key->name;
	for (size_t i = 0; i < more_count; i++)
		names[count++] = more[i];
	if (refuse_with_key(reading, node, section, names, count))
		return;
	for (size_t i = 0; i < count; i++)
		text_add(&accepted, "%s%s", i ? ", " : "", names[i]);
	shorten(accepted.bytes);
	const char *list = list_once(reading, node, accepted.bytes);

	refuse(reading, node, "unknown key \"%s\" in %s; accepted: %s%s", quote(node->text, shown),
	       section_names[section], list,
	       list == accepted.bytes ? section_example(section) : "");
	free(accepted.bytes);
}

void refuse_name(struct reading *reading, const char *what, const struct node *node,
		 const char *const *names, size_t count)
{
	char shown[QUOTE_MAX], mean[MEAN_MAX];
	struct text accepted = {0};

	if (reading->lacks_plugin)
		return;
	for (size_t i = 0; i < count; i++)
		text_add(&accepted, "%s%s", i ? ", " : "", names[i]);
	if (count)
		shorten(accepted.bytes);
	refuse(reading, node, "\"%s\" is not a known %s; accepted: %s%s", quote(node->text, shown),
	       what, count ? list_once(reading, node, accepted.bytes) : "none",
	       meant(node->text, names, count, mean));
	free(accepted.bytes);
}

void refuse_missing(struct reading *reading, const struct key *key, const struct node *at)
{
	struct text accepted = {0};

	if (key->type == TYPE_SECTION && key->inner == IN_CLUSTER && reading->misplaces_cluster)
		return;
	value_accepts(key, &accepted);
	refuse(reading, at, "%s is missing the required key \"%s\"; accepted: %s",
	       section_names[key->section], key->name, accepted.bytes);
	free(accepted.bytes);
}

/* ---- Keys and sections ----------------------------------------------------------------------- */

static bool read_scalar(struct reading *reading, const struct key *key, const struct node *node,
			void *base)
{
	const char *wrong;

	if (!expect_value(reading, key, node))
		return false;
	wrong = value_read(key, node->text, base);
	if (wrong)
		refuse_value(reading, key, node, wrong);
	return !wrong;
}

static bool read_node(struct reading *reading, const struct key *key, const struct node *node,
		      void *base)
{
	parts_reader *parse = value_types[key->type].parse;

	return (parse ? parse : read_scalar)(reading, key, node, base);
}

struct parsed_default {
	struct parsed_default *next;
	char *text;
	struct node *tree;
};

/* Returns the tree of a key's default, or NULL if it is invalid. The trees are kept until the
 * process ends, because a scenario with `draw` is read again for each run. */
static const struct node *default_tree(const char *text, struct complaints *complaints)
{
	static struct parsed_default *parsed;

	for (const struct parsed_default *known = parsed; known; known = known->next)
		if (!strcmp(known->text, text))
			return known->tree;
	struct parsed_default *added = array_new(1, sizeof(*added));

	*added = (struct parsed_default){parsed, copy_text(text),
					 tree_read(text, strlen(text), complaints)};
	parsed = added;
	return added->tree;
}

/* The table's own text, read by the same reader: it cannot be wrong. */
static void read_fallback(struct reading *reading, const struct key *key, void *base)
{
	struct complaints complaints; /* large: to clear it for each key was most of a reading */
	struct reading aside = {.scenario = reading->scenario, .complaints = &complaints};
	bool read;

	complaints.count = complaints.odd_count = 0;
	if (!key->fallback || key_derived(key)) {
		if (key->type == TYPE_OPTIONS)
			read_options(&aside, key, NULL, base);
		return;
	}
	if (key->section == IN_NETWORK && key->offset == offsetof(struct scenario, connections) &&
	    scenario_ordered_protocol(reading->scenario)) {
		reading->scenario->connections = true;
		return;
	}
	if (!*key->fallback) {
		value_read(key, "", base);
		return;
	}
	if (value_types[key->type].parse) {
		const struct node *node = default_tree(key->fallback, &complaints);

		read = node && read_node(&aside, key, node, base);
	} else {
		read = !value_read(key, key->fallback, base);
	}
	if (!read) {
		fprintf(stderr, "internal error: the default \"%s\" of key \"%s\" is invalid\n",
			key->fallback, key->name);
		abort();
	}
}

bool read_key(struct reading *reading, const struct key *key, const struct node *node, void *base)
{
	if (key->type == TYPE_JUDGE && node && node->kind == NODE_TEXT)
		exec_assume_checker(reading->scenario, node->text);
	bool read = node && read_node(reading, key, node, base);

	if (!read)
		read_fallback(reading, key, base);
	return read;
}

static void read_inner(struct reading *reading, const struct key *key, const struct node *node,
		       const struct node *at, void *base)
{
	bool list = key->inner == IN_CLUSTER && node && node->kind == NODE_LIST;

	if (node && !list && !expect_section(reading, key->name, node, key->inner))
		return;
	if (!node && key_required(key))
		refuse_missing(reading, key, at);
	else if (key->inner == IN_CLUSTER)
		read_cluster(reading, node);
	else
		read_section(reading, key->inner, node, node ? node : at, base);
}

/* Sets a computed default that later keys depend on. Returns false for any other key. */
static bool read_early_default(const struct reading *reading, const struct key *key)
{
	struct scenario *scenario = reading->scenario;
	const size_t member = key->section == IN_WORKLOAD || key->section == IN_RUN ? key->offset : 0;

	if (member == offsetof(struct scenario, workload.clients))
		scenario->workload.clients = default_load_clients(scenario);
	else if (member == offsetof(struct scenario, workload.keys)) /* For a script. */
		scenario->workload.keys = DEFAULT_FEW_KEYS;
	else if (member == offsetof(struct scenario, duration) && scenario->is_for_search)
		value_read(key, DEFAULT_DURATION, scenario);
	else if (member == offsetof(struct scenario, fit))
		scenario->fit = fit_default(scenario);
	else
		return false;
	return true;
}

void read_section(struct reading *reading, enum section section, const struct node *map,
		  const struct node *at, void *base)
{
	for (const struct node *entry = map ? map->first : NULL; entry; entry = entry->next) {
		const struct key *key = key_named(section, entry->text);

		if (section == IN_SCENARIO && !strncmp(entry->text, "x-", 2))
			continue; /* An extension key, which holds anchors. */
		if (!key)
			refuse_key(reading, entry, section, NULL, 0);
		else if (key->type == TYPE_NOT_YET)
			refuse(reading, entry, "\"%s\" is not implemented; accepted: %s", key->name,
			       key->help);
	}
	for (const struct key *key = NULL; (key = key_next(section, key));) {
		const struct node *node = tree_find(map, key->name);

		if (key->type == TYPE_SECTION && key->inner == IN_REGRESSION)
			continue; /* It is read first, because faults and overrides need its names.
				   */
		if (key->type == TYPE_SECTION)
			read_inner(reading, key, node, at, base);
		else if (!node && key->type == TYPE_PROTOCOL && tree_find(map, "exec"))
			continue;
		else if (!node && key->type == TYPE_PROTOCOL && reading->scenario->server)
			continue;
		else if (!node && read_early_default(reading, key))
			continue;
		else if (!node && !key->fallback)
			refuse_missing(reading, key, at);
		else if (key->type != TYPE_NOT_YET)
			read_key(reading, key, node, base);
		if (key->type == TYPE_SECTION && key->inner == IN_CLUSTER)
			scenario_derive_traits(reading->scenario, &reading->scenario->traits);
	}
}

/* ---- The whole ------------------------------------------------------------------------------- */

void scenario_free(struct scenario *scenario)
{
	if (!scenario)
		return;
	for (unsigned i = 0; i < SCENARIO_GROUPS_MAX; i++) {
		free(scenario->groups[i].name);
		free(scenario->groups[i].plugin);
		free(scenario->groups[i].exec);
		free(scenario->groups[i].options);
	}
	free(scenario->path);
	free(scenario->directory);
	free(scenario->base.name);
	free(scenario->name);
	free(scenario->shows);
	free(scenario->known_crashes);
	free(scenario->first_operation);
	free(scenario->regression.finding);
	free(scenario->regression.origin.source);
	free(scenario->regression.origin.set);
	free(scenario->regression.origin.original);
	for (unsigned i = 0; i < NAMED_CHOICES; i++)
		free(scenario->regression.names[i]);
	for (unsigned i = 0; i < EXPECTATIONS_MAX; i++) {
		free(scenario->expect[i].file);
		free(scenario->expect[i].region);
		free(scenario->expect[i].operation);
		free(scenario->expect[i].period);
		free(scenario->expect[i].metric);
		free(scenario->expect[i].least_text);
		free(scenario->expect[i].most_text);
	}
	free(scenario->workload.placement.of_client);
	free(scenario->links);
	free_regions(&scenario->regions);
	free(scenario->faults);
	free(scenario->workload.script);
	free(scenario->workload.rate_points);
	free(scenario->transport.costs);
	per_node_free(scenario);
	free(scenario->overrides);
	free(scenario->steps);
	free(scenario->draw);
	free(scenario->sampling);
	tree_free(scenario->draw_tree);
	tree_free(scenario->tree);
	server_free(scenario->server);
	json_decref(scenario->host_files);
	free(scenario);
}

/* A commit protocol serves only transactions, so its `workload.parts` defaults to 2. */
static void default_to_transactions(struct scenario *scenario, const struct node *root)
{
	const struct cluster_group *group = asked_group(scenario);
	const bool commits_parts = protocol_observes(group->protocol, SAW_TXN_BEGUN) &&
				   !group->protocol->single_key_only;
	const bool implied = commits_parts || group->protocol->isolation || scenario->isolation;

	/* A server has transactions only if its workload has them. */
	if (!scenario->traits.black_box && group->app && !group->app->operations[0].parts &&
	    implied && !tree_find(tree_find(root, "workload"), "parts"))
		scenario->workload.parts = 2;
}

void drop_unchecked_liveness(struct scenario *scenario)
{
	unsigned kept = 0;

	/* Swapping keeps every `file` in the array exactly once, for scenario_free(). */
	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		struct expectation expect = scenario->expect[i];

		if ((scenario->safety_only || scenario->end_on_recovery) &&
		    expect.kind == EXPECT_LIVE)
			continue;
		scenario->expect[i] = scenario->expect[kept];
		scenario->expect[kept++] = expect;
	}
	scenario->expectation_count = kept;
}

/* Omitted keys get today's defaults. */
static struct scenario *read_as_it_is(const char *path, const struct node *root, bool for_search,
				      struct complaints *complaints)
{
	struct scenario *scenario = array_new(1, sizeof(*scenario));
	struct reading reading = {.scenario = scenario, .complaints = complaints,
				  .has_regions = tree_find(tree_find(root, "network"), "regions")};

	scenario->path = copy_text(path);
	scenario->is_for_search = for_search;
	scenario->stop_on = checker_set_all();
	scenario->first_seed = 1; /* after the last one: none are said */
	scenario->workload.patience.a = -1;
	if (root && expect_kind(&reading, "scenario", root, NODE_MAP)) {
		scenario->group_count = 1;
		read_inner(&reading, key_named(IN_SCENARIO, "regression"),
			   tree_find(root, "regression"), root, scenario);
		directory_resolve(&reading, root);
		read_section(&reading, IN_SCENARIO, root, root, scenario);
		if (!scenario->name)
			scenario->name = defaults_name(path);
		mask_add_name(scenario->name);
		if (!strcmp(scenario->name, "latest"))
			refuse(&reading, tree_find(root, "name"),
			       "name: \"latest\" is reserved for the link to the newest result; "
			       "accepted: any other name");
		if (!complaints->count)
			base_resolve(&reading, root);
		if (!complaints->count)
			regions_drop_absent(&reading, tree_find(root, "network"));
		if (!complaints->count) {
			scenario->records_load = scenario->plots >> PLOT_LOAD & 1;
			patterns_apply_ycsb(scenario, tree_find(root, "workload"));
			default_to_transactions(scenario, root);
			maelstrom_defaults(&reading, root);
			if (!tree_find(root, "expect") && promises_may_be_weak(scenario))
				scenario->expect[1].kind = EXPECT_CONSISTENT;
			derive_regions(scenario);
			default_load_fill(scenario, root);
			faults_repeat(&reading, tree_find(root, "faults"));
			scenario->states_strict = scenario->strict &&
						  tree_find(tree_find(root, "run"), "strict");
			scenario->states_final_heal = scenario->heal == scenario->duration;
			derive(scenario);
			if (!tree_find(root, "expect"))
				drop_unchecked_liveness(scenario);
			check_sound(&reading, root);
			maelstrom_check_generator(&reading, root);
			server_check(&reading, root);
		}
		look_for_odd(&reading, root);
	}
	if (complaints->count) {
		scenario_free(scenario);
		return NULL;
	}
	return scenario;
}

static struct scenario *probe(const char *path, const struct node *root, bool for_search)
{
	return read_as_it_is(path, root, for_search, &(struct complaints){0});
}

struct scenario *scenario_of(const char *path, const struct node *root, bool for_search,
			     struct complaints *complaints)
{
	uint64_t added = 0;
	struct node *upgraded = old_defaults_apply(path, root, for_search, probe, &added);
	struct scenario *scenario =
		read_as_it_is(path, upgraded ? upgraded : root, for_search, complaints);

	if (scenario)
		scenario->old_defaults = added;
	tree_free(upgraded);
	return scenario;
}

/* Stores the tree with the fitted values in `*fitted_root`, or NULL if there are none. */
static struct scenario *fit_scenario(const char *path, const struct node *root, bool for_search,
				     struct complaints *complaints, struct node **fitted_root)
{
	const unsigned warnings = complaints->odd_count;
	struct scenario *scenario = root ? scenario_of(path, root, for_search, complaints) : NULL;
	const bool has_fit = scenario && scenario->fit != FIT_NONE;
	struct node *fitted = has_fit ? fit_tree(scenario, root) : NULL;

	if (fitted) {
		struct scenario *stated = scenario;

		complaints->odd_count = warnings;
		scenario = scenario_of(path, fitted, for_search, complaints);
		if (scenario)
			fit_finish(scenario, stated);
		scenario_free(stated);
	}
	if (scenario && scenario->fit == FIT_FULL)
		scenario->fit = FIT_MINIMAL; /* Its text states the values that it has chosen. */
	*fitted_root = fitted;
	return scenario;
}

struct scenario *scenario_fitted(const char *path, const struct node *root, bool for_search,
				 struct complaints *complaints)
{
	struct node *fitted;
	struct scenario *scenario = fit_scenario(path, root, for_search, complaints, &fitted);

	tree_free(fitted);
	return scenario;
}

static struct scenario *read_and_fit(const char *path, const struct node *root, bool for_search,
				     struct complaints *complaints)
{
	struct node *fitted;
	struct scenario *scenario = fit_scenario(path, root, for_search, complaints, &fitted);

	if (scenario && scenario->draw)
		check_draws(complaints, scenario, fitted ? fitted : root);
	tree_free(fitted);
	complaints_sort(complaints);
	if (scenario && complaints->count) {
		scenario_free(scenario);
		scenario = NULL;
	}
	if (scenario) {
		scenario_rehash(scenario);
		scenario->tree = tree_copy(root, NULL);
	}
	return scenario;
}

struct scenario *scenario_from_tree(const char *path, const struct node *root,
				    struct complaints *complaints)
{
	return read_and_fit(path, root, false, complaints);
}

struct scenario *scenario_for_search(const char *path, const struct node *root,
				     struct complaints *complaints)
{
	return read_and_fit(path, root, true, complaints);
}

static struct scenario *parse_text(const char *path, const char *text, size_t size, bool for_search,
				   struct complaints *complaints)
{
	struct node *root = NULL;

	complaints->count = complaints->odd_count = 0;
	if (size > FILE_MAX)
		complain(complaints, 0, 0, "the file has %zu bytes; accepted: at most %d", size,
			 FILE_MAX);
	else
		root = tree_read(text, size, complaints);
	struct scenario *scenario = read_and_fit(path, root, for_search, complaints);

	tree_free(root);
	return scenario;
}

struct scenario *scenario_parse(const char *path, const char *text, size_t size,
				struct complaints *complaints)
{
	return parse_text(path, text, size, false, complaints);
}

struct scenario *scenario_parse_draft(const char *path, const char *text)
{
	struct complaints complaints;

	complaints.count = complaints.odd_count = 0;
	struct node *root = tree_read(text, strlen(text), &complaints);
	struct scenario *scenario = scenario_fitted(path, root, false, &complaints);

	tree_free(root);
	return scenario;
}

struct scenario *scenario_parse_for_search(const char *path, const char *text, size_t size,
					   struct complaints *complaints)
{
	return parse_text(path, text, size, true, complaints);
}

/*
 * `ordeal schema`: the JSON Schema (draft-07) of the scenario language, for editors.
 *
 * It is made of the tables that the reader walks (keys, options of protocols, kinds of faults,
 * judges, apps), one maker a type of value, so that a new key is in it without a word here.
 * The schema accepts every valid scenario in its canonical spelling, and the commonest alternatives
 * (`100 ms`, `1_000`, `0`). Rules that span keys, such as the sum of a mix, are left to the reader.
 */
#include "sim/scenario/json_schema.h"
#include "sim/scenario/nodes/message_costs.h"

#include "protocols/registry.h"
#include "sim/scenario/network/rtt_tables.h"
#include "sim/scenario/nodes/range.h"
#include "sim/workload/catalog/catalog.h"

#include <stdlib.h>
#include <string.h>

/* ---- Building blocks ------------------------------------------------------------------------- */

static json_t *of_section_keys(enum section section);
static json_t *of_key(const struct key *key);

/* One of several parts of a value, which are told apart by name. */
static json_t *of_part(const struct key *key)
{
	struct key part = key_of_part(key, key->name, 0);

	return json_of_value(&part);
}

static json_t *list_of(json_t *item)
{
	return json_pack("{s:s, s:o}", "type", "array", "items", item);
}

/* Takes both. */
static json_t *closed_object(json_t *properties, json_t *required)
{
	return json_pack("{s:s, s:o, s:o, s:b}", "type", "object", "properties", properties,
			 "required", required, "additionalProperties", 0);
}

/* ---- Cluster and workload -------------------------------------------------------------------- */

json_t *schema_of_protocol(const struct key *key)
{
	struct menu menu = menu_begin();

	(void)key;
	for (unsigned i = 0; protocols[i]; i++)
		menu_add(&menu, protocols[i]->name, protocols[i]->summary);
	menu_add(&menu, "paxos", "Another name for multipaxos."); /* See registry_alias(). */
	return json_pack("{s:[o, {s:s, s:s}]}", "anyOf", menu_end_with_spellings(&menu), "type",
			 "string", "pattern", "/");
}

json_t *schema_of_app(const struct key *key)
{
	struct menu menu = menu_begin();

	(void)key;
	for (unsigned i = 0; apps[i]; i++)
		menu_add(&menu, apps[i]->name, apps[i]->summary);
	menu_add(&menu, "none", "No state machine: for a group that another group is layered on.");
	return menu_end_with_spellings(&menu);
}

/* Which options there are depends on the protocol: see of_cluster. */
json_t *schema_of_options(const struct key *key)
{
	(void)key;
	return json_typed("object");
}

json_t *schema_of_group(const struct key *key)
{
	(void)key;
	return json_typed("string");
}

json_t *schema_of_groups(const struct key *key)
{
	return json_pack("{s:[o, o]}", "anyOf", schema_of_group(key),
			 list_of(schema_of_group(key)));
}

static json_t *options_of(const struct protocol *protocol)
{
	json_t *properties = json_object();

	for (const struct option *option = protocol->options; option && option->name; option++) {
		struct key key = key_of_option(option);

		put(properties, option->name, of_key(&key));
	}
	return closed_object(properties, json_array());
}

/* One group, or a list of them; with this protocol, these options. */
static json_t *of_cluster(const struct key *key)
{
	json_t *group = of_section_keys(key->inner), *cases = json_array();

	for (unsigned i = 0; protocols[i]; i++)
		json_array_append_new(cases,
				      json_pack("{s:{s:[s], s:{s:{s:s}}}, s:{s:{s:o}}}", "if",
						"required", "protocol", "properties", "protocol",
						"const", protocols[i]->name, "then", "properties",
						"options", options_of(protocols[i])));
	/* An external program declares its own name, so only other groups need a known one. */
	json_t *properties = json_object_get(group, "properties");
	json_t *known = json_object_get(properties, "protocol"), *any = json_deep_copy(known);

	json_array_append_new(cases, json_pack("{s:[{s:[s]}, {s:{s:O}}]}", "anyOf", "required",
					       "exec", "properties", "protocol", known));
	json_array_append_new(json_object_get(any, "anyOf"), json_typed("string"));
	put(properties, "protocol", any);
	put(group, "allOf", cases);
	json_t *list = list_of(json_pack("{s:s}", "$ref", "#/definitions/group"));

	put(list, "minItems", json_integer(1));
	return json_pack("{s:[{s:s}, o], s:o}", "anyOf", "$ref", "#/definitions/group", list,
			 "group", group);
}

/* `kind` says what `owner` is. `operations` may be NULL. */
static void put_operations(json_t *properties, const struct key *key,
			   const struct app_operation *operations, const char *owner,
			   const char *kind)
{
	for (; operations && operations->name; operations++) {
		json_t *share = of_part(key);

		put(share, "description",
		    json_sprintf("Percentage of this operation of the %s %s.", owner, kind));
		put(properties, operations->name, share);
	}
}

/* Accepts the operations of all workloads and apps. The scenario reader checks which apply. */
json_t *schema_of_mix(const struct key *key)
{
	json_t *properties = json_object();

	for (unsigned i = 0; catalog_workloads[i]; i++)
		put_operations(properties, key, catalog_workloads[i]->operations,
			       catalog_workloads[i]->name, "workload");
	for (unsigned i = 0; apps[i]; i++)
		put_operations(properties, key, apps[i]->operations, apps[i]->name,
			       "state machine");
	return json_any_of(closed_object(properties, json_array()), json_matching("ycsb-[abcdf]"));
}

/* A bug of a known protocol must exist. Plug-ins and external programs declare their own bugs. */
json_t *schema_of_bugs(const struct key *key)
{
	struct menu menu = menu_begin();
	struct text known = {0};

	(void)key;
	for (unsigned i = 0; protocols[i]; i++) {
		text_add(&known, "%s%s", i ? "|" : "^(", protocols[i]->name);
		for (const struct bug *bug = protocols[i]->bugs; bug && bug->name; bug++) {
			struct text name = {0};

			text_add(&name, "%s.%s", protocols[i]->name, bug->name);
			menu_add(&menu, name.bytes, bug->breaks);
			free(name.bytes);
		}
	}
	text_add(&known, ")[.]");
	json_t *other = json_pack("{s:s, s:s, s:{s:s}}", "type", "string", "pattern", "[.]", "not",
				  "pattern", known.bytes);
	json_t *one = json_any_of(menu_end(&menu), other);

	free(known.bytes);
	return json_any_of(list_of(one), json_incref(one));
}

json_t *schema_of_links(const struct key *key)
{
	return list_of(of_section_keys(key->inner));
}

json_t *schema_of_rate_curve(const struct key *key)
{
	return json_pack("{s:[o, o, o]}", "anyOf", json_matching(value_types[TYPE_RATE].pattern),
			 json_matching(".+[.]csv([.]gz)?"), schema_of_links(key));
}

json_t *schema_of_optional_probability(const struct key *key)
{
	return json_any_of(json_matching(value_types[key->type].pattern),
			   json_pack("{s:i}", "const", 0));
}

json_t *schema_of_per_node(const struct key *key)
{
	return json_pack("{s:s, s:{}, s:{s:o}, s:b}", "type", "object", "properties",
			 "patternProperties", "^" A_NODE_RANGE "$", of_section_keys(key->inner),
			 "additionalProperties", 0);
}

/* Names are the author's own. */
static json_t *by_name(json_t *value)
{
	return json_pack("{s:s, s:{}, s:{s:o}, s:b}", "type", "object", "properties",
			 "patternProperties", "^[A-Za-z0-9][A-Za-z0-9_-]*$", value,
			 "additionalProperties", 0);
}

json_t *schema_of_message_costs(const struct key *key)
{
	return by_name(of_section_keys(key->inner));
}

json_t *schema_of_regions(const struct key *key)
{
	json_t *list = list_of(json_matching(AN_ENDPOINT_RANGE)), *made = by_name(list);

	(void)key;
	put(list, "minItems", json_integer(1));
	put(made, "maxProperties", json_integer(REGIONS_MAX));
	return json_any_of(made, list_of(json_typed("string")));
}

json_t *schema_of_matrix(const struct key *key)
{
	return by_name(by_name(of_part(key)));
}

json_t *schema_of_round_trips(const struct key *key)
{
	struct menu tables = menu_begin();

	for (unsigned i = 0; i < RTT_TABLES; i++)
		menu_add(&tables, rtt_tables[i].name, NULL);
	json_t *file = json_pack("{s:s, s:[s], s:b, s:{s:o, s:o, s:o, s:o}}", "type", "object",
				 "required", "file", "additionalProperties", false, "properties",
				 "file", json_matching(".+"), "unit", json_matching(".+"), "within",
				 json_matching("[0-9].*"), "column", json_matching(".+"));
	json_t *options = json_object_get(file, "properties");

	put(options, "one_way", json_typed("boolean"));
	put(options, "names", json_any_of(json_typed("array"), json_typed("object")));
	return json_pack("{s:[o, o, o, o]}", "anyOf", schema_of_matrix(key), menu_end(&tables),
			 json_matching(".+[.]csv([.]gz)?"), file);
}

/* ---- Faults ---------------------------------------------------------------------------------- */

/* May that role stand where processes are meant? */
static bool is_process(unsigned role)
{
	return role != TARGET_REST && role != TARGET_CLIENTS;
}

/* A region may have any name, so only the reader can check a target. */
#define A_TARGET_TEXT "[^{}]+"

static json_t *of_whom(bool processes)
{
	struct menu roles = menu_begin();

	for (unsigned i = TARGET_ENDPOINT + 1; i < TARGET_KINDS; i++)
		if (!processes || is_process(i))
			menu_add(&roles, target_names[i], NULL);
	json_t *text = json_matching(A_TARGET_TEXT);

	if (processes)
		put(text, "not", json_matching("rest|clients|c[0-9]+"));
	json_t *one = json_any_of(menu_end(&roles), text);
	json_t *many = list_of(one);

	put(many, "minItems", json_integer(1));
	put(many, "maxItems", json_integer(TARGET_ITEMS_MAX));
	return json_any_of(json_incref(one), many);
}

static json_t *of_shape(const struct fault_kind *kind)
{
	json_t *parts;

	switch (kind->shape) {
	case FAULT_ON_PROCESSES: return of_whom(true);
	case FAULT_ON_LINKS: return json_matching(A_TARGET_TEXT);
	case FAULT_ON_PARTS:
		parts = list_of(of_whom(false));
		put(parts, "minItems", json_integer(kind->parts_min));
		put(parts, "maxItems", json_integer(FAULT_PARTS_MAX));
		return json_any_of(json_matching(A_TARGET_TEXT), parts);
	}
	return json_object();
}

/* Messages of every protocol, those of clients, and those between groups. */
static json_t *of_sorts(void)
{
	struct menu menu = menu_begin();

	for (unsigned i = 0; protocols[i]; i++)
		for (unsigned sort = 0; sort < MESSAGE_TYPES_MAX; sort++)
			if (message_sort_name(protocols[i], sort))
				menu_add(&menu, message_sort_name(protocols[i], sort),
					 protocols[i]->name);
	for (unsigned sort = MESSAGE_TYPES_MAX; sort < MESSAGE_SORTS; sort++)
		if (message_sort_name(protocols[0], sort))
			menu_add(&menu, message_sort_name(protocols[0], sort),
				 sort == MESSAGE_TYPES_MAX + MESSAGE_PROPOSAL
					 ? "between layered groups"
					 : "between clients and nodes");
	return menu_end(&menu);
}

/* An entry that says this fault: its own key and amount beside those that all have. */
static json_t *of_fault(const struct fault_kind *kind)
{
	json_t *whom = of_shape(kind), *entry = of_section_keys(IN_FAULT);
	json_t *properties = json_object_get(entry, "properties");
	json_t *required = json_object_get(entry, "required");

	put(entry, "title", json_string(kind->name));
	put(entry, "description", json_string(kind->help));
	put(whom, "description", json_string(kind->help));
	put(properties, kind->name, whom);
	json_array_append_new(required, json_string(kind->name));
	put(entry, "anyOf",
	    json_pack("[{s:[s]}, {s:[s]}, {s:[s]}, {s:[s]}]", "required", "at", "required", "after",
		      "required", "before", "required", "every"));
	if (!kind->lasts)
		json_object_del(properties, "for");
	if (kind->amount != AMOUNT_NONE) {
		struct key key = key_of_amount(kind);

		put(properties, key.name, of_key(&key));
	}
	if (kind == &fault_kinds[FAULT_BUGGIFY]) {
		put(properties, "point",
		    json_pack("{s:s, s:s}", "type", "string", "description",
			      "A buggify point of the protocol (`ordeal list buggify`)."));
		json_array_append_new(required, json_string("point"));
	}
	if (kind == &fault_kinds[FAULT_RUN]) {
		put(properties, "command", of_key(key_named(IN_NEMESIS, "command")));
		put(json_object_get(properties, "command"), "description",
		    json_string("A name from server.commands, or a program and its arguments."));
		json_array_append_new(required, json_string("command"));
	}
	for (unsigned i = 0; i < kind->file_keys; i++)
		put(properties, file_keys[i].name, of_key(&file_keys[i]));
	if (kind->typed || kind->optional_type)
		put(properties, "type", of_sorts());
	if (kind->typed)
		json_array_append_new(required, json_string("type"));
	return entry;
}

json_t *schema_of_faults(const struct key *key)
{
	json_t *kinds = json_array();

	(void)key;
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		json_array_append_new(kinds, of_fault(&fault_kinds[i]));
	json_t *list = list_of(json_pack("{s:o}", "anyOf", kinds));

	put(list, "maxItems", json_integer(FAULTS_MAX));
	return list;
}

json_t *schema_of_nemeses(const struct key *key)
{
	json_t *list = list_of(of_section_keys(key->inner));

	put(list, "maxItems", json_integer(NEMESES_MAX));
	return list;
}

json_t *schema_of_kinds(const struct key *key)
{
	json_t *properties = json_object();
	for (unsigned i = 0; i < FAULT_KINDS; i++) {
		json_t *made = of_part(key);

		put(made, "description", json_string(fault_kinds[i].help));
		put(properties, fault_kinds[i].name, made);
	}
	json_t *kinds = closed_object(properties, json_array());

	put(kinds, "minProperties", json_integer(1));
	return kinds;
}

json_t *schema_of_hit(const struct key *key)
{
	(void)key;
	return of_whom(true);
}

/* ---- Expectations, and sets of names --------------------------------------------------------- */

static bool must_say(enum section section)
{
	for (const struct key *key = NULL; (key = key_next(section, key));)
		if (!key->fallback)
			return true;
	return false;
}

json_t *schema_of_expect(const struct key *key)
{
	struct menu words = menu_begin();
	json_t *forms = json_object();

	(void)key;
	for (unsigned i = 0; i < EXPECTATION_KINDS; i++) {
		const struct expectation_form *form = &expectation_forms[i];

		if (form->inner == SECTIONS || !must_say(form->inner))
			menu_add(&words, form->name, form->help);
		if (form->inner == SECTIONS)
			continue;
		json_t *keys = of_section_keys(form->inner);

		put(keys, "description", json_string(form->help));
		put(forms, form->name, keys);
	}
	json_t *with_keys = closed_object(forms, json_array());

	put(with_keys, "minProperties", json_integer(1));
	put(with_keys, "maxProperties", json_integer(1));
	json_t *one = json_any_of(menu_end(&words), with_keys), *list = list_of(one);

	put(list, "maxItems", json_integer(EXPECTATIONS_MAX));
	return json_any_of(list, json_incref(one));
}

/* Judges or plots: one, or a list. */
json_t *schema_of_set(const struct key *key)
{
	json_t *one = of_part(key);

	return json_any_of(list_of(one), json_incref(one));
}

/* ---- A key, whatever its type ---------------------------------------------------------------- */

json_t *schema_of_section(const struct key *key)
{
	json_t *made = key->inner == IN_CLUSTER ? of_cluster(key) : of_section_keys(key->inner);

	if (key->inner == IN_SERVER) /* The command may be in the shared section or in a group. */
		put(made, "required", json_array());
	return made;
}

/* "Number of nodes. Accepted: a whole number, from 1 to 64. Default: 5." */
static json_t *description(const struct key *key)
{
	struct text words = {0};

	if (key->type == TYPE_SECTION)
		return json_string(key->help);
	text_add(&words, "%s", key->help);
	/* The help of a protocol's option may lack the final period. */
	if (words.size && words.bytes[words.size - 1] != '.')
		text_add(&words, ".");
	text_add(&words, " Accepted: ");
	value_accepts(key, &words);
	if (!key->fallback)
		text_add(&words, ". Required.");
	else if (key_derived(key))
		text_add(&words, ". Default: %.*s.", (int)strlen(key->fallback) - 2,
			 key->fallback + 1);
	else
		text_add(&words, ". Default: %s.", *key->fallback ? key->fallback : "none");
	json_t *string = json_string(words.bytes);

	free(words.bytes);
	return string;
}

static json_t *of_key(const struct key *key)
{
	const bool is_range = key->section == IN_LINK && key->type == TYPE_ENDPOINT;
	json_t *made = is_range ? json_matching(AN_ENDPOINT_RANGE) : json_of_value(key);

	put(made, "description", description(key));
	return made;
}

static json_t *of_section_keys(enum section section)
{
	json_t *properties = json_object(), *required = json_array();
	bool cut = false;

	for (const struct key *key = NULL; (key = key_next(section, key));) {
		if (key->type == TYPE_NOT_YET)
			continue;
		cut |= key->type == TYPE_DISTRIBUTION || key->type == TYPE_OFFSET;
		put(properties, key->name, of_key(key));
		if (key_required(key) && key->type != TYPE_PROTOCOL) /* See require_protocol(). */
			json_array_append_new(required, json_string(key->name));
	}
	json_t *made = closed_object(properties, required);

	if (cut)
		put(made, "patternProperties",
		    json_pack("{s:o}", rest_of_distribution, json_typed("null")));
	return made;
}

/* A scenario without a server needs a protocol or a command in each group. */
static json_t *require_protocol(void)
{
	json_t *group = json_pack("{s:s, s:[{s:[s]}, {s:[s]}, {s:[s]}]}", "type", "object", "anyOf",
				  "required", "protocol", "required", "exec", "required", "server");

	return json_pack("[{s:[s]}, {s:[s]}, {s:{s:o}}]", "required", "server", "required",
			 "maelstrom", "properties", "cluster",
			 json_any_of(list_of(group), json_incref(group)));
}

void scenario_schema(FILE *out)
{
	json_t *made = of_section_keys(IN_SCENARIO);
	json_t *cluster = json_object_get(json_object_get(made, "properties"), "cluster");
	json_t *root = json_pack("{s:s, s:s}", "$schema", "http://json-schema.org/draft-07/schema#",
				 "title", "Ordeal scenario");

	/* A group may stand alone or in a list: it is defined once. */
	put(root, "definitions", json_pack("{s:O}", "group", json_object_get(cluster, "group")));
	json_object_del(cluster, "group");
	put(made, "patternProperties", json_pack("{s:{}}", "^x-"));
	put(made, "anyOf", require_protocol());
	json_object_update_missing(root, made);
	json_dumpf(root, out, JSON_INDENT(2));
	fputc('\n', out);
	json_decref(made);
	json_decref(root);
}

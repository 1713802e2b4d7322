/* See causes.h. The settings come from the schema, so a new key needs no code here. */
#include "sim/results/trace/causes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/json_read.h"
#include "sim/base/node_names.h"
#include "sim/base/shell.h"
#include "sim/base/text.h"
#include "sim/check/invariants/catalog.h"
#include "sim/check/ledger.h"
#include "sim/external/clients/client_errors.h"
#include "sim/faults/probes.h"
#include "sim/results/io/json.h"
#include "sim/scenario/overrides.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/types.h"

struct causes {
	struct world *world;
	const struct scenario *scenario;
	json_t *list;
};

/* Appends an entry, and frees `text`. `exclude` is a value of the key, or NULL. */
static void add(struct causes *causes, const char *key, char *text, const char *exclude)
{
	json_array_append_new(causes->list,
			      json_pack("{s:o, s:o, s:s?, s:b}", "key", result_json_text(key),
					"what", result_json_text(text), "exclude", exclude,
					"tested", false));
	free(text);
}

/* Minimization replaces a default distribution with one of its values. */
static bool is_within_default(const struct key *key, const void *base)
{
	struct distribution usual;

	if (key->type != TYPE_DISTRIBUTION ||
	    read_distribution(key->fallback, key->max, false, &usual))
		return false;
	const struct distribution *value = (const void *)((const char *)base + key->offset);

	return value->kind == CONSTANT &&
	       (value->a == usual.a || (value->a > usual.a && value->a <= usual.b));
}

static void add_setting(struct causes *causes, const char *section, const struct key *key,
			const void *base)
{
	struct text yaml = {0}, text = {0};

	if (key->type == TYPE_SECTION || key->type == TYPE_SCRIPT || is_within_default(key, base) ||
	    !emit_key(causes->scenario, key, base, "\n", &yaml))
		return;
	struct node *map = tree_read(yaml.bytes, yaml.size, &(struct complaints){0});
	char *path = text_printf("%s%s%s", section, *section ? "." : "", key->name);
	char *value = map ? setting_value_text(map->first->value) : text_printf("...");

	text_add(&text, "%s=%s", path, value);
	for (process_id i = 0; key->type == TYPE_OFFSET && i < causes->world->process_count; i++)
		text_add(&text, "%s n%u %+" PRId64 " ms", i ? "," : ":", i + 1U,
			 world_process(causes->world, i)->clock.wall_ahead / 1000000);
	add(causes, path, text.bytes, key_derived(key) ? NULL : key->fallback);
	tree_free(map);
	free(value);
	free(path);
	free(yaml.bytes);
}

static void add_section(struct causes *causes, enum section section)
{
	for (const struct key *key = NULL; (key = key_next(section, key));)
		if (key != key_named(IN_WORKLOAD, "clients") &&
		    key != key_named(IN_WORKLOAD, "keys"))
			add_setting(causes, section_names[section], key, causes->scenario);
}

static void add_group(struct causes *causes, const struct cluster_group *group)
{
	char *path = text_printf(causes->scenario->group_count > 1 ? "cluster.%s" : "cluster",
				 group->name);
	char *options = text_printf("%s.options", path);

	add_setting(causes, path, key_named(IN_CLUSTER, "voters"), group);
	add_setting(causes, path, key_named(IN_CLUSTER, "quorums"), group);
	for (const struct option *each = group->protocol->options; each && each->name; each++) {
		const struct key key = key_of_option(each);

		add_setting(causes, options, &key, group->options);
	}
	free(options);
	free(path);
}

/* Returns NULL if all counts are 0. The caller frees the text. */
static char *describe_fault_counts(const unsigned counts[FAULT_KINDS])
{
	struct text text = {0};

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (counts[kind])
			text_add(&text, "%s%u %s fault%s", text.size ? ", " : "", counts[kind],
				 fault_name(kind), plural(counts[kind]));
	return text.bytes;
}

static void add_faults(struct causes *causes, const struct run_result *result)
{
	struct world *world = causes->world;
	const nanoseconds time = result->check.first.time;
	unsigned counts[FAULT_KINDS] = {0};
	char heal[FAULT_TEXT_MAX];

	for (unsigned i = 0; i < faults_count_measured(world); i++)
		counts[faults_fault(world, i)->kind] += fault_has_fired(faults_state(world, i)) &&
							faults_state(world, i)->began <= time;
	char *text = describe_fault_counts(counts);

	if (text)
		add(causes, "faults", text, NULL);
	if (causes->scenario->override_count)
		add(causes, "overrides", overrides_describe(causes->scenario), NULL);
	if (result->healed && result->healed <= time &&
	    (faults_dead(world) | faults_cut_for_ever(world)))
		add(causes, "run.heal_mode",
		    text_printf("a partial heal: %s", faults_describe_heal(world, heal)), "all");
}

/* The faults of the leader rotation precede those of the membership probe. */
static void add_last_steps(struct causes *causes)
{
	const unsigned first = faults_count_measured(causes->world),
		       end = faults_count(causes->world);

	if (first < end && !fault_asks_leader(faults_fault(causes->world, first)->kind))
		add(causes, "run.leader_rotations",
		    text_printf("a change of leader after the final reads"), "0");
	if (first < end && fault_asks_leader(faults_fault(causes->world, end - 1)->kind))
		add(causes, "run.probe_membership",
		    text_printf("a membership request in the settled cluster"), "false");
}

static void add_clients(struct causes *causes, const struct run_result *result)
{
	const struct workload_setup *workload = &causes->scenario->workload;
	const nanoseconds killed = client_errors_failures()->first_kill;
	char time[TIME_TEXT_MAX];

	if (!workload->script_count && workload->starts < causes->scenario->heal &&
	    result->operations.invoked > workload->clients)
		add(causes, "workload.clients",
		    text_printf("load from %u client%s on %u key%s", workload->clients,
				plural(workload->clients), workload->keys, plural(workload->keys)),
		    NULL);
	if (causes->scenario->traits.native_clients && killed && killed <= result->check.first.time)
		add(causes, "server.survives.client_crashes",
		    text_printf("possibly a killed client program, first at %s",
				time_text(killed, time)),
		    "false");
}

json_t *causes_of_run(struct world *world, const struct scenario *scenario,
		      const struct run_result *result)
{
	static const enum section sections[] = {IN_NETWORK, IN_DEFAULT_LINK, IN_DISK,
						IN_CLOCKS,  IN_PROCESS,      IN_WORKLOAD};
	struct causes causes = {world, scenario, json_array()};

	add_faults(&causes, result);
	add_last_steps(&causes);
	add_clients(&causes, result);
	for (unsigned i = 0; i < scenario->group_count; i++)
		add_group(&causes, &scenario->groups[i]);
	for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++)
		add_section(&causes, sections[i]);
	add_setting(&causes, "", key_named(IN_SCENARIO, "per_node"), scenario);
	add_setting(&causes, "", key_named(IN_SCENARIO, "buggify"), scenario);
	return causes.list;
}

/* Reduces the entry `faults` to the faults in `keys`. Returns false if there is none. */
static bool keep_needed_faults(json_t *cause, const char *keys)
{
	unsigned counts[FAULT_KINDS] = {0};

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
		char *word = text_printf(CAUSES_FAULT_MARK "%s ", fault_name(kind));

		for (const char *rest = keys; (rest = strstr(rest, word)); rest++)
			counts[kind]++;
		free(word);
	}
	char *text = describe_fault_counts(counts);

	if (!text)
		return false;
	put(cause, "what", result_json_text(text));
	free(text);
	return true;
}

void causes_keep_needed(json_t *causes, const char *keys)
{
	for (size_t i = json_array_size(causes); i-- > 0;) {
		json_t *cause = json_array_get(causes, i);
		const char *key = json_get_text_or(cause, "key", "");
		char *marked = text_printf(CAUSES_TIMING_MARK "%s", key);
		const bool is_timing = invariants_list_has(keys, marked);
		const bool is_needed = strcmp(key, "faults") == 0 ? keep_needed_faults(cause, keys)
								  : invariants_list_has(keys, key);

		put(cause, "tested", json_true());
		put(cause, "timing", json_boolean(is_timing));
		if (!is_timing && !is_needed)
			json_array_remove(causes, i);
		free(marked);
	}
}

bool causes_are_tested(const json_t *causes)
{
	return json_is_true(json_object_get(json_array_get(causes, 0), "tested"));
}

/* Every system must survive crashes, loss, duplication and delay. Excluding those hides a bug. */
static bool is_unusual_fault(const char *key)
{
	return setting_is_within(key, "clocks") ||
	       invariants_list_has("network.default.corrupt_undetected "
				   "disk.crash server.survives.client_crashes",
				   key);
}

void causes_print(FILE *out, const char *prefix, const json_t *causes, bool from_zero)
{
	unsigned timing = 0;

	for (size_t i = 0; i < json_array_size(causes); i++) {
		const json_t *cause = json_array_get(causes, i);

		if (json_is_true(json_object_get(cause, "timing"))) {
			timing++;
			continue;
		}
		char *what = node_names_translate(json_get_text_or(cause, "what", ""), from_zero);
		const char *key = json_get_text_or(cause, "key", "");
		char *setting = text_printf("%s=%s", key, json_get_text_or(cause, "exclude", ""));

		text_make_printable(what);
		text_make_printable(setting);
		fprintf(out, "%s%s", prefix, what);
		if (json_get_text(cause, "exclude") && is_unusual_fault(key)) {
			fputs("; exclude with --set", out);
			shell_word(out, setting);
		}
		fputc('\n', out);
		free(setting);
		free(what);
	}
	if (timing)
		fprintf(out, "%s%u setting%s for this run's timing\n", prefix, timing,
			plural(timing));
}

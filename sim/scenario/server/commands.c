/* See commands.h. */
#include "sim/scenario/server/commands.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/cut.h"
#include "sim/base/memory.h"
#include "sim/external/commands.h"
#include "sim/scenario/json_schema.h"
#include "sim/scenario/server.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/server_config/placeholders.h"
#include "sim/server_config/settings.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

enum { LABEL_BYTES = 41 };

/* ---- The section ----------------------------------------------------------------------------- */

/* A command without further keys may be written by itself. */
static json_t *read_entry(struct reading *reading, const struct node *entry)
{
	if (entry->value->kind == NODE_MAP)
		return server_read_section(reading, IN_SERVER_COMMAND, entry->value);
	struct node *map = tree_new(NODE_MAP, NULL, entry->value);

	tree_append(map, tree_new(NODE_TEXT, "command", entry))->value = tree_copy(entry->value,
										   NULL);
	json_t *command = server_read_section(reading, IN_SERVER_COMMAND, map);

	tree_free(map);
	return command;
}

static bool has_value(const json_t *command, const char *key, const char *value)
{
	const char *text = json_get_text(command, key);

	return text && strcmp(text, value) == 0;
}

static void check_entry(struct reading *reading, const struct node *entry, const json_t *command,
			json_t *earlier)
{
	const char *task = json_get_text(command, "performs"), *name;
	const struct node *target = tree_find(entry->value, "target");
	json_t *other;

	if (!task || has_value(command, "performs", "none")) {
		if (has_value(command, "target", "member"))
			refuse(reading, target, "target: `member` needs the key \"performs\"");
		return;
	}
	if (has_value(command, "when", "ready") || has_value(command, "when", "settled"))
		refuse(reading, tree_find(entry->value, "when"),
		       "when: a command with \"performs\" needs a member to act on; accepted: any, "
		       "scheduled");
	if (has_value(command, "target", "all"))
		refuse(reading, target,
		       "target: a command with \"performs\" runs on one node; accepted: another "
		       "target");
	if (target && !strcmp(task, "transfer") && !has_value(command, "target", "leader") &&
	    !has_value(command, "target", "member"))
		refuse(reading, target, "target: accepted for a transfer: leader, member");
	json_object_foreach (earlier, name, other)
		if (has_value(other, "performs", task))
			refuse(reading, tree_find(entry->value, "performs"),
			       "performs: \"%s\" performs %s already; accepted: one such command",
			       name, task);
}

bool read_operator_commands(struct reading *reading, const struct key *key, const struct node *node,
			    void *base)
{
	char shown[QUOTE_MAX];

	if (!expect_like(reading, key->name, node, NODE_MAP, value_types[key->type].accepts) ||
	    !expect_few(reading, key->name, node, NODE_MAP, COMMANDS_MAX))
		return false;
	json_t *commands = json_object();

	for (const struct node *entry = node->first; entry; entry = entry->next) {
		size_t length = strlen(entry->text);
		json_t *command = read_entry(reading, entry);

		if (!length || length >= LABEL_BYTES ||
		    entry->text[strspn(entry->text, NAME_CHARACTERS)])
			refuse(reading, entry,
			       "commands: invalid name \"%s\"; accepted: 1 to %d letters, digits, "
			       "_ "
			       "and -",
			       quote(entry->text, shown), LABEL_BYTES - 1);
		check_entry(reading, entry, command, commands);
		json_object_set_new(commands, entry->text, command);
	}
	return json_object_set_new(base, key->name, commands) == 0;
}

bool read_operator_target(struct reading *reading, const struct key *key, const struct node *node,
			  void *base)
{
	char shown[QUOTE_MAX];
	unsigned number;

	if (node->kind == NODE_LIST && node->count)
		return read_server_nodes(reading, key, node, base);
	if (!expect_like(reading, key->name, node, NODE_TEXT, value_types[key->type].accepts))
		return false;
	const char *rest = placeholders_scan_node(node->text, &number);

	if (rest && !*rest)
		return json_object_set_new(base, key->name, json_pack("[i]", number)) == 0;
	for (const char *const *name = command_place_names; *name; name++)
		if (strcmp(*name, node->text) == 0)
			return json_object_set_new(base, key->name, json_string(*name)) == 0;
	refuse(reading, node, "%s: \"%s\" is invalid; accepted: %s", key->name,
	       quote(node->text, shown), value_types[key->type].accepts);
	return false;
}

static uint64_t nodes_of(const struct scenario *scenario, unsigned group)
{
	return first_bits(scenario->groups[group].nodes) << first_node(scenario, group);
}

/* Reports the first node of the set on which the placeholders of `words` are invalid. */
static void check_words(struct reading *reading, const struct node *place, json_t *settings,
			uint64_t nodes, json_t *words)
{
	struct placeholder_scope scope = {.settings = settings,
					  .node_count = scenario_nodes(reading->scenario)};

	for (; nodes; nodes &= nodes - 1) {
		scope.node = lowest_bit(nodes);
		json_t *expanded = placeholders_expand(&scope, words);

		json_decref(expanded);
		if (!expanded) {
			refuse(reading, place, "command: %s", scope.why);
			return;
		}
	}
}

static void check_target(struct reading *reading, const struct node *entry, const json_t *settings,
			 const json_t *command, uint64_t nodes)
{
	const json_t *named = json_object_get(command, "target");
	const struct node *target = tree_find(entry->value, "target");

	for (size_t i = 0; i < json_array_size(named); i++) {
		json_int_t node = json_integer_value(json_array_get(named, i));

		if (node >= PROCESSES_MAX || !(nodes >> node & 1))
			refuse(reading, target,
			       "target: n%d does not run this server; accepted: n%u to n%u",
			       (int)node + 1, lowest_bit(nodes) + 1,
			       lowest_bit(nodes) + count_bits(nodes));
	}
	if ((has_value(command, "target", "leader") || has_value(command, "target", "follower") ||
	     has_value(command, "performs", "transfer")) &&
	    !json_object_get(json_object_get(settings, "roles"), "leader"))
		refuse(reading, target ? target : entry,
		       "%s: Ordeal must know the leader for this command; add server.roles.leader",
		       entry->text);
}

void commands_check_section(struct reading *reading, unsigned group)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *section = tree_find(scenario->server->groups[group].merged, "commands");
	json_t *settings = settings_of_group(scenario->server->settings, group);
	uint64_t nodes = nodes_of(scenario, group);

	for (const struct node *entry = section ? section->first : NULL; entry;
	     entry = entry->next) {
		json_t *command = json_object_get(json_object_get(settings, "commands"),
						  entry->text);
		const struct node *line = tree_find(entry->value, "command");
		unsigned errors = reading->complaints->count;
		uint64_t members = has_value(command, "performs", "none") ? nodes & -nodes : nodes;

		if (!has_value(command, "performs", "none") && group != scenario->workload.group)
			refuse(reading, tree_find(entry->value, "performs"),
			       "performs: only the last group can change its members or its "
			       "leader; "
			       "move the command there");
		check_target(reading, entry, settings, command, nodes);
		for (; members && reading->complaints->count == errors; members &= members - 1) {
			json_t *scope = placeholders_with_members(
				scenario->server->settings, nodes,
				has_value(command, "performs", "none") ? -1
								       : (int)lowest_bit(members));

			check_words(reading, line ? line : entry->value, scope, nodes,
				    json_object_get(command, "command"));
			json_decref(scope);
		}
	}
}

/* ---- The command of a fault or a nemesis ----------------------------------------------------- */

/* Returns a command line that lasts as long as the process, because copies of a fault borrow it. */
static const struct command_line *keep_line(const json_t *words)
{
	static struct kept {
		struct command_line line;
		char label[LABEL_BYTES];
		struct kept *next;
	} * all;
	char *json = memory_checked(json_dumps(words, JSON_COMPACT));
	struct text joined = {0};

	for (const struct kept *kept = all; kept; kept = kept->next)
		if (strcmp(kept->line.words, json) == 0) {
			free(json);
			return &kept->line;
		}
	struct kept *kept = array_new(1, sizeof(*kept));

	for (size_t i = 0; i < json_array_size(words); i++)
		text_add(&joined, "%s%s", i ? " " : "",
			 json_string_value(json_array_get(words, i)));
	cut_format(kept->label, sizeof(kept->label), "%s", joined.size ? joined.bytes : "");
	free(joined.bytes);
	for (char *at = kept->label; *at; at++)
		if ((unsigned char)*at < ' ' || *at == '\x7f')
			*at = ' ';
	kept->line = (struct command_line){kept->label, json};
	kept->next = all;
	all = kept;
	return &kept->line;
}

/* Looks for a name among the commands of all groups. Reports a misspelled one. */
static const struct named_command *find_named(struct reading *reading, const struct node *node)
{
	const struct scenario *scenario = reading->scenario;
	const char *names[GROUPS_MAX * COMMANDS_MAX];
	char shown[QUOTE_MAX], mean[MEAN_MAX];
	unsigned count = 0;

	for (unsigned group = 0; node->kind == NODE_TEXT && group < scenario->group_count;
	     group++) {
		const struct command_table *table = external_commands(
			scenario->groups[group].protocol);

		for (unsigned i = 0; table && i < table->count; i++) {
			names[count++] = table->list[i].line.label;
			if (strcmp(node->text, table->list[i].line.label) == 0)
				return &table->list[i];
		}
	}
	if (count && !node->text[strspn(node->text, NAME_CHARACTERS)])
		refuse(reading, node,
		       "command: server.commands has no \"%s\"; accepted: one of its names, a "
		       "command line, or [PROGRAM] for a program without arguments%s",
		       quote(node->text, shown), meant(node->text, names, count, mean));
	return NULL;
}

static const struct command_line *read_line(struct reading *reading, const struct node *node)
{
	static const struct key key = {IN_FAULT, "command", TYPE_SERVER_COMMAND, .fallback = NULL};
	unsigned errors = reading->complaints->count;
	const struct named_command *named = find_named(reading, node);

	if (named && named->performs != PERFORMS_NONE)
		refuse(reading, node, "command: \"%s\" needs a member to act on; use the fault %s",
		       named->line.label, command_task_names[named->performs]);
	if (named || reading->complaints->count != errors)
		return named ? &named->line : NULL;
	json_t *read = json_object();
	const struct command_line *line = read_server_command(reading, &key, node, read)
						  ? keep_line(json_object_get(read, "command"))
						  : NULL;

	json_decref(read);
	return line;
}

void commands_read_fault(struct reading *reading, const struct node *map, const struct node *at,
			 struct fault *fault)
{
	const struct node *node = tree_find(map, "command");

	if (node)
		fault->command = read_line(reading, node);
	else
		refuse(reading, at, "\"run\" requires the key \"command\"; accepted: %s",
		       value_types[TYPE_OPERATOR_COMMAND].accepts);
}

bool read_operator_command(struct reading *reading, const struct key *key, const struct node *node,
			   void *base)
{
	struct nemesis *nemesis = base;

	(void)key;
	nemesis->command = read_line(reading, node);
	return nemesis->command != NULL;
}

void commands_write(const struct command_line *line, struct text *out)
{
	json_t *words = line->words ? json_loads(line->words, 0, NULL) : NULL;

	if (!line->words)
		tree_write_text(line->label, out);
	for (size_t i = 0; i < json_array_size(words); i++) {
		text_add(out, i ? ", " : "[");
		tree_write_text(json_string_value(json_array_get(words, i)), out);
	}
	text_add(out, words ? "]" : "");
	json_decref(words);
}

void emit_operator_command(const struct writing *to, struct text *out)
{
	const struct nemesis *nemesis = to->base;

	if (nemesis->command)
		commands_write(nemesis->command, out);
}

/* ---- Checks of faults and nemeses ------------------------------------------------------------ */

static uint64_t possible_nodes(const struct scenario *scenario, const struct target_item *item)
{
	if (item->kind == TARGET_ENDPOINT)
		return item->endpoint < PROCESSES_MAX ? (uint64_t)1 << item->endpoint : 0;
	return item->endpoint ? nodes_of(scenario, item->endpoint - 1U)
			      : first_bits(scenario_nodes(scenario));
}

/* Reports a named command that none of the target's groups has. */
static void check_owner(struct reading *reading, const struct node *map,
			const struct command_line *line, uint64_t nodes)
{
	const struct scenario *scenario = reading->scenario;

	for (unsigned group = 0; group < scenario->group_count; group++) {
		const json_t *settings = settings_of_group(scenario->server->settings, group);

		if (nodes & nodes_of(scenario, group) &&
		    json_object_get(json_object_get(settings, "commands"), line->label))
			return;
	}
	refuse(reading, tree_find(map, "command"),
	       "command: the target's group has no command \"%s\"; accepted: a target in a group "
	       "that has it",
	       line->label);
}

static void check_line(struct reading *reading, const struct node *map,
		       const struct command_line *line, const struct target *target)
{
	const struct scenario *scenario = reading->scenario;
	uint64_t nodes = target->count ? 0 : first_bits(scenario_nodes(scenario));

	if (!scenario->server || scenario->server->maelstrom) {
		refuse(reading, map,
		       "run: only the nodes of an unmodified server run commands; accepted: a "
		       "scenario with the section `server`");
		return;
	}
	if (!line)
		return;
	for (unsigned i = 0; i < target->count; i++)
		nodes |= possible_nodes(scenario, &target->item[i]);
	if (!line->words) {
		check_owner(reading, map, line, nodes);
		return;
	}
	json_t *words = json_loads(line->words, 0, NULL);

	check_words(reading, tree_find(map, "command"), scenario->server->settings, nodes, words);
	json_decref(words);
}

/* A server may have only one of the two commands. Without either, its fault model has no changes.
 */
static void check_change(struct reading *reading, const struct node *map, enum fault_number kind)
{
	const struct command_table *table = external_commands(
		root_group(reading->scenario)->protocol);
	bool admits = commands_performing(table, PERFORMS_ADMIT);

	if (fault_kinds[kind].needs != NEEDS_VOTERS || kind == FAULT_RECONFIGURE ||
	    admits == (commands_performing(table, PERFORMS_DISMISS) != NULL) ||
	    kind == (admits ? FAULT_ADMIT : FAULT_DISMISS))
		return;
	refuse(reading, map, "%s: no entry of server.commands has `performs: %s`", fault_name(kind),
	       admits ? "dismiss" : "admit");
}

bool commands_are_sampled(const struct scenario *scenario)
{
	for (unsigned group = 0; group < scenario->group_count; group++) {
		const struct command_table *table = external_commands(
			scenario->groups[group].protocol);

		for (unsigned i = 0; table && i < table->count; i++)
			if (command_is_sampled(&table->list[i]))
				return true;
	}
	return false;
}

static void check_nemesis(struct reading *reading, const struct node *map,
			  const struct nemesis *nemesis)
{
	unsigned errors = reading->complaints->count;

	if (nemesis->command && !nemesis->weight[FAULT_RUN])
		refuse(reading, tree_key(map, "command"),
		       "command: this nemesis never runs a command; add `choose: {run: 1}`");
	if (!nemesis->weight[FAULT_RUN])
		return;
	check_line(reading, map, nemesis->command, &nemesis->target);
	if (reading->complaints->count == errors && !nemesis->command &&
	    !commands_are_sampled(reading->scenario))
		refuse(reading, tree_find(map, "choose"),
		       "choose: `run` has no command; accepted: the key \"command\", or an entry "
		       "of "
		       "server.commands with `when: any`");
}

void commands_check_faults(struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *list = tree_find(root, "faults");
	unsigned i = 0;

	for (const struct node *map = list ? list->first : NULL; map && i < scenario->fault_count;
	     map = map->next) {
		const struct fault *fault = &scenario->faults[i++];

		if (fault->kind == FAULT_RUN)
			check_line(reading, map, fault->command, &fault->part[0]);
		check_change(reading, map, fault->kind);
	}
	list = tree_find(root, "nemesis");
	i = 0;
	for (const struct node *map = list ? list->first : NULL; map && i < scenario->nemesis_count;
	     map = map->next)
		check_nemesis(reading, map, &scenario->nemeses[i++]);
}

/* ---- JSON Schema ----------------------------------------------------------------------------- */

json_t *schema_of_operator_commands(const struct key *key)
{
	return json_pack("{s:s, s:{}, s:{s:o}, s:b}", "type", "object", "properties",
			 "patternProperties", ".",
			 json_any_of(schema_of_server_command(key), schema_of_section(key)),
			 "additionalProperties", 0);
}

json_t *schema_of_operator_target(const struct key *key)
{
	return json_any_of(json_matching("(random|leader|follower|all|member|n[1-9][0-9]*)"),
			   schema_of_server_nodes(key));
}

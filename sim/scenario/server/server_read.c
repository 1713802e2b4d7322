/*
 * Reads the section `server` into the supervisor's settings. The keys are in server_keys.c, but
 * their values are stored in JSON objects, and not in struct scenario.
 */
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/path.h"
#include "sim/scenario/nodes/range.h"
#include "sim/scenario/server.h"
#include "sim/scenario/sharing/mask.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/server_config/placeholders.h"
#include "sim/server_config/settings.h"

enum { PROCESSES_PER_NODE_MAX = 15, WORDS_MAX = 1024, PORT_MAX = 65535, PATTERN_MAX = 1000 };

/* Takes `value`, which is NULL after an error. */
static bool store(void *object, const char *name, json_t *value)
{
	return json_object_set_new(object, name, value) == 0;
}

/* Like expect_kind(), with the description of the key's type. */
static bool expect_typed(struct reading *reading, const struct key *key, const struct node *node,
			 enum node_kind kind)
{
	return expect_like(reading, key->name, node, kind, value_types[key->type].accepts);
}

static json_t *text_of(struct reading *reading, const char *what, const struct node *node)
{
	if (!expect_like(reading, what, node, NODE_TEXT,
			 "text; put it in quotes if it starts with { or ["))
		return NULL;
	return json_string_nocheck(node->text);
}

/* Like text_of(), but keeps the newlines at the end, which matter in a file and in a separator. */
static json_t *exact_text_of(struct reading *reading, const char *what, const struct node *node)
{
	struct text text = {0};
	json_t *exact;

	if (node->kind != NODE_TEXT)
		return text_of(reading, what, node);
	tree_exact_text(node, &text);
	exact = json_string_nocheck(text.bytes);
	free(text.bytes);
	return exact;
}

/* Converts each item of a list, or each value of a mapping. Returns NULL if one is invalid. */
static json_t *convert_all(struct reading *reading, const char *what, const struct node *node,
			   json_t *(*convert)(struct reading *, const char *, const struct node *))
{
	bool map = node->kind == NODE_MAP, valid = true;
	json_t *all = map ? json_object() : json_array();

	for (const struct node *item = node->first; item; item = item->next)
		valid &= map ? store(all, item->text, convert(reading, item->text, item->value))
			     : json_array_append_new(all, convert(reading, what, item)) == 0;
	if (valid)
		return all;
	json_decref(all);
	return NULL;
}

/* ---- Sections -------------------------------------------------------------------------------- */

static void read_scalar(struct reading *reading, const struct key *key, const struct node *node,
			json_t *object)
{
	union {
		int64_t number;
		char *text;
	} value = {0};

	read_key(reading, key, node, &value);
	if (key->type == TYPE_NAME || key->type == TYPE_TEXT) {
		store(object, key->name,
		      value.text && value.text[0] ? json_string(value.text) : NULL);
		free(value.text);
	} else if (key->type == TYPE_CHOICE) {
		store(object, key->name, json_string(key->choices[value.number]));
	} else {
		store(object, key->name,
		      key->type == TYPE_FLAG ? json_boolean(value.number)
					     : json_integer(value.number));
	}
}

json_t *server_read_section(struct reading *reading, enum section section, const struct node *map)
{
	json_t *object = json_object();

	for (const struct node *entry = map ? map->first : NULL; entry; entry = entry->next)
		if (!key_named(section, entry->text))
			refuse_key(reading, entry, section, NULL, 0);
	for (const struct key *key = NULL; (key = key_next(section, key));) {
		const struct node *node = tree_find(map, key->name);

		if (!node && !key->fallback)
			refuse_missing(reading, key, map);
		else if (!node && key_derived(key) &&
			 (key->type == TYPE_CHOICE || (key->type == TYPE_DURATION && !key->min)))
			continue; /* 0 is one of its values. */
		else if (!value_types[key->type].parse)
			read_scalar(reading, key, node, object);
		else if (node || key->type == TYPE_SERVER_SECTION)
			value_types[key->type].parse(reading, key, node, object);
	}
	return object;
}

bool read_server_section(struct reading *reading, const struct key *key, const struct node *node,
			 void *base)
{
	if (!node && !key_next(key->inner, NULL)->fallback)
		return true; /* A section of required keys has no default. */
	return (!node || expect_section(reading, key->name, node, key->inner)) &&
	       store(base, key->name, server_read_section(reading, key->inner, node));
}

/* The keys are read with the cluster, by server_read_groups(). */
bool read_server(struct reading *reading, const struct key *key, const struct node *node,
		 void *base)
{
	struct scenario *scenario = reading->scenario;

	(void)base;
	if (key->section == IN_CLUSTER)
		return true;
	scenario->server = array_new(1, sizeof(*scenario->server));
	if (expect_section(reading, key->name, node, IN_SERVER))
		scenario->server->tree = tree_copy(node, NULL);
	return scenario->server->tree != NULL;
}

static json_t *process_of(struct reading *reading, const char *what, const struct node *node)
{
	return expect_section(reading, what, node, IN_SERVER_PROCESS)
		       ? server_read_section(reading, IN_SERVER_PROCESS, node)
		       : NULL;
}

bool read_server_processes(struct reading *reading, const struct key *key, const struct node *node,
			   void *base)
{
	return expect_few(reading, key->name, node, NODE_LIST, PROCESSES_PER_NODE_MAX) &&
	       store(base, key->name, convert_all(reading, key->name, node, process_of));
}

/* ---- Commands -------------------------------------------------------------------------------- */

/* Appends the word at `at`, without its quotes. Returns its end, or NULL if a quote is open. */
static const char *scan_word(const char *at, struct text *word)
{
	while (*at && !strchr(" \t\r\n", *at)) {
		const char *closing = *at == '\'' || *at == '"' ? strchr(at + 1, *at) : at;

		if (!closing)
			return NULL;
		if (closing == at)
			text_append(word, at, 1);
		else
			text_append(word, at + 1, (size_t)(closing - at - 1));
		at = closing + 1;
	}
	return at;
}

static bool is_shell_operator(const char *start, const char *end)
{
	static const char *const operators[] = {"|", "&", "&&", "||", ";", ">", ">>", "<", "2>&1"};

	for (size_t i = 0; i < sizeof(operators) / sizeof(operators[0]); i++)
		if (strlen(operators[i]) == (size_t)(end - start) &&
		    memcmp(operators[i], start, strlen(operators[i])) == 0)
			return true;
	return false;
}

static json_t *split_words(struct reading *reading, const char *what, const struct node *node)
{
	json_t *words = json_array();
	struct text word = {0};

	for (const char *at = node->text; words && *(at += strspn(at, " \t\r\n"));) {
		word.size = 0;
		text_append(&word, "", 0);
		const char *end = scan_word(at, &word);

		if (!end)
			refuse(reading, node,
			       "%s: a quote is not closed; accepted: pairs of ' or \", or a list "
			       "of words",
			       what);
		else if (is_shell_operator(at, end))
			refuse(reading, node,
			       "%s: \"%s\" needs a shell, but the command runs without one; "
			       "accepted: [sh, -c, \"COMMAND\"], or the word in quotes",
			       what, word.bytes);
		if (!end || is_shell_operator(at, end)) {
			json_decref(words);
			words = NULL;
		}
		json_array_append_new(words, json_string_nocheck(word.bytes));
		at = end;
	}
	free(word.bytes);
	return words;
}

static json_t *command_of(struct reading *reading, const char *what, const struct node *node)
{
	const char *accepted = value_types[TYPE_SERVER_COMMAND].accepts;

	if (node->kind != NODE_LIST && !expect_like(reading, what, node, NODE_TEXT, accepted))
		return NULL;
	json_t *words = node->kind == NODE_LIST ? convert_all(reading, what, node, text_of)
						: split_words(reading, what, node);

	if (!words || (json_array_size(words) && json_array_size(words) <= WORDS_MAX))
		return words;
	refuse(reading, node, "%s: the command has %zu words; accepted: 1 to %d", what,
	       json_array_size(words), WORDS_MAX);
	json_decref(words);
	return NULL;
}

bool read_server_command(struct reading *reading, const struct key *key, const struct node *node,
			 void *base)
{
	return store(base, key->name, command_of(reading, key->name, node));
}

bool read_server_commands(struct reading *reading, const struct key *key, const struct node *node,
			  void *base)
{
	if (node->kind == NODE_LIST)
		return store(base, key->name, convert_all(reading, key->name, node, command_of));
	return store(base, key->name, json_pack("[o]", command_of(reading, key->name, node)));
}

/* ---- Mappings with the user's own keys ------------------------------------------------------- */

/* Reads a mapping whose keys must satisfy `is_valid`, which `accepted` describes. */
static bool read_mapping(struct reading *reading, const struct key *key, const struct node *node,
			 void *base, bool (*is_valid)(const char *name), const char *accepted,
			 json_t *(*convert)(struct reading *, const char *, const struct node *))
{
	char shown[QUOTE_MAX];

	if (!expect_typed(reading, key, node, NODE_MAP))
		return false;
	for (const struct node *entry = node->first; entry; entry = entry->next)
		if (!is_valid(entry->text))
			refuse(reading, entry, "%s: invalid name \"%s\"; accepted: %s", key->name,
			       quote(entry->text, shown), accepted);
	return store(base, key->name, convert_all(reading, key->name, node, convert));
}

static bool is_variable_name(const char *name)
{
	return name[0] && !strchr(name, '=');
}

static json_t *variable_value_of(struct reading *reading, const char *name, const struct node *node)
{
	char shown[QUOTE_MAX];

	if (node->kind == NODE_TEXT && !strcmp(node->text, MASKED_VALUE)) {
		refuse(reading, node,
		       "env: the value of %s was hidden for sharing; accepted: its real value in "
		       "place of " MASKED_VALUE ", or from --set",
		       quote(name, shown));
		return NULL;
	}
	if (node->kind == NODE_TEXT)
		mask_add_variable(name, node->text);
	return text_of(reading, name, node);
}

bool read_server_env(struct reading *reading, const struct key *key, const struct node *node,
		     void *base)
{
	return read_mapping(reading, key, node, base, is_variable_name,
			    "text without =", variable_value_of);
}

static bool is_file_path(const char *path)
{
	size_t length = strlen(path);

	for (const char *at = path; (at = strstr(at, "..")); at++)
		if ((at == path || at[-1] == '/') && (!at[2] || at[2] == '/'))
			return false;
	return length && path[length - 1] != '/' && strcmp(path, ".") != 0 && !strstr(path, "{{");
}

static json_t *contents_of(struct reading *reading, const char *what, const struct node *node)
{
	const struct node *literal = node->kind == NODE_MAP && node->count == 1
					     ? tree_find(node, "literal")
					     : NULL;
	json_t *text = exact_text_of(reading, what, literal ? literal : node);

	if (!literal || !text)
		return text;
	json_t *contents = placeholders_literal(json_string_value(text));

	json_decref(text);
	return contents;
}

bool read_server_files(struct reading *reading, const struct key *key, const struct node *node,
		       void *base)
{
	return read_mapping(reading, key, node, base, is_file_path,
			    "a file's path without .. or placeholders, such as conf/server.conf",
			    contents_of);
}

static bool is_identifier(const char *name)
{
	return name[0] && !name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_")];
}

static json_t *port_of(struct reading *reading, const char *what, const struct node *node)
{
	const struct key key = {IN_SERVER,       what, TYPE_COUNT, 0,
				sizeof(int64_t), 1,    PORT_MAX,   .fallback = NULL};
	int64_t port = 0;

	return read_key(reading, &key, node, &port) ? json_integer(port) : NULL;
}

bool read_server_ports(struct reading *reading, const struct key *key, const struct node *node,
		       void *base)
{
	return read_mapping(reading, key, node, base, is_identifier,
			    "lower-case letters, digits and _", port_of);
}

static json_t *items_of(struct reading *reading, const char *what, const struct node *node)
{
	return node->kind == NODE_LIST ? convert_all(reading, what, node, text_of)
				       : text_of(reading, what, node);
}

static json_t *member_of_variable(struct reading *reading, const char *what,
				  const struct node *node)
{
	return (strcmp(what, "join") != 0 ? items_of : exact_text_of)(reading, what, node);
}

static bool is_key_of_variable(const struct node *variable, const struct node *entry)
{
	bool each = tree_key(variable, "each"), others = tree_key(variable, "others");
	unsigned node;
	const char *rest = placeholders_scan_node(entry->text, &node);

	if (!each && !others && !tree_key(variable, "members"))
		return (rest && !*rest) || !strcmp(entry->text, "first") ||
		       !strcmp(entry->text, "default");
	if (!strcmp(entry->text, "join"))
		return entry->value->kind == NODE_TEXT;
	return !strcmp(entry->text, each ? "each" : others ? "others" : "members");
}

static json_t *variable_of(struct reading *reading, const char *what, const struct node *node)
{
	char shown[QUOTE_MAX];

	if (node->kind != NODE_MAP)
		return items_of(reading, what, node);
	for (const struct node *entry = node->first; entry; entry = entry->next)
		if (!is_key_of_variable(node, entry)) {
			refuse(reading, entry,
			       "%s: unexpected key \"%s\"; accepted: {each: TEXT, join: TEXT}, "
			       "the same with others or members, or {n1: TEXT, default: TEXT}. Put "
			       "text that starts with { in quotes",
			       what, quote(entry->text, shown));
			return NULL;
		}
	return convert_all(reading, what, node, member_of_variable);
}

bool read_server_vars(struct reading *reading, const struct key *key, const struct node *node,
		      void *base)
{
	return read_mapping(
		reading, key, node, base, placeholders_name_is_free,
		"up to 40 letters, digits and _, other than a node's name or a built-in "
		"placeholder",
		variable_of);
}

static json_t *any_of(struct reading *reading, const char *what, const struct node *node)
{
	if (!strcmp(what, "command"))
		return command_of(reading, what, node);
	return node->kind == NODE_LIST || node->kind == NODE_MAP
		       ? convert_all(reading, what, node, any_of)
		       : text_of(reading, what, node);
}

/* The values may contain placeholders, so server_client_check() validates them later. */
bool read_server_client(struct reading *reading, const struct key *key, const struct node *node,
			void *base)
{
	if (node->kind == NODE_TEXT && node->text[0])
		return store(base, key->name,
			     json_pack("{s:o}", "type", json_string_nocheck(node->text)));
	return expect_typed(reading, key, node, NODE_MAP) &&
	       store(base, key->name, convert_all(reading, key->name, node, any_of));
}

bool read_host_files(struct reading *reading, const struct key *key, const struct node *node,
		     void *base)
{
	struct scenario *scenario = base;

	if (!expect_typed(reading, key, node, NODE_LIST))
		return false;
	char *directory = realpath(scenario->directory ? scenario->directory : ".", NULL);

	scenario->host_files = json_object();
	for (const struct node *item = node->first; item; item = item->next) {
		const char *space = item->kind == NODE_TEXT ? strchr(item->text, ' ') : NULL;
		char *path = space ? path_join(directory, space + 1) : NULL;

		if (path)
			store(scenario->host_files, path,
			      json_stringn_nocheck(item->text, (size_t)(space - item->text)));
		else
			refuse(reading, item,
			       "host_files: invalid item; accepted: a digest, a space and a path");
		free(path);
	}
	free(directory);
	return true;
}

/* ---- Other values ---------------------------------------------------------------------------- */

bool read_server_pattern(struct reading *reading, const struct key *key, const struct node *node,
			 void *base)
{
	char why[100] = "it is empty or too long", shown[QUOTE_MAX];
	regex_t compiled;

	if (!expect_typed(reading, key, node, NODE_TEXT))
		return false;
	/* A client's pattern may have any length. An empty one replaces the default by none. */
	if ((key->type != TYPE_CLIENT_PATTERN &&
	     (!node->text[0] || strlen(node->text) > PATTERN_MAX)) ||
	    !settings_compile_pattern(node->text, &compiled, why, sizeof(why))) {
		refuse(reading, node, "%s: \"%s\" is invalid (%s); accepted: %s", key->name,
		       quote(node->text, shown), why, value_types[key->type].accepts);
		return false;
	}
	regfree(&compiled);
	if (strstr(node->text, "\\d") && !strstr(node->text, "\\\\d")) {
		refuse(reading, node, "%s: POSIX expressions have no \\d; accepted: [0-9]",
		       key->name);
		return false;
	}
	return store(base, key->name, json_string_nocheck(node->text));
}

/* Appends the numbers of a node or a range of nodes. */
static bool add_nodes(struct reading *reading, const char *what, const struct node *item,
		      json_t *numbers)
{
	const char *text = item->kind == NODE_TEXT ? item->text : "";
	struct endpoint_range range;

	if (range_refuse_malformed(reading, item, text))
		return false;
	if (range_parse(text, &range) || range.last >= CLIENT_FIRST) {
		refuse(reading, item,
		       "%s: invalid item; accepted: a node's name, such as n2, or a range", what);
		return false;
	}
	for (unsigned at = range.first; at <= range.last; at++)
		json_array_append_new(numbers, json_integer(at));
	return true;
}

bool read_server_nodes(struct reading *reading, const struct key *key, const struct node *node,
		       void *base)
{
	if (!expect_typed(reading, key, node, NODE_LIST))
		return false;
	json_t *numbers = json_array();
	bool valid = true;

	for (const struct node *item = node->first; item; item = item->next)
		valid &= add_nodes(reading, key->name, item, numbers);
	return store(base, key->name, numbers) && valid;
}

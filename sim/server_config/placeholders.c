/* See placeholders.h. The value of a placeholder is a JSON array of strings, its items. */
#include "sim/server_config/placeholders.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/text_buffer.h"
#include "sim/server_config/names.h"
#include "sim/server_config/settings.h"

#define LETTERS_AND_DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
/* The only key of a literal text. No variable, file or header can have this name. */
#define LITERAL ""

enum { NAME_MAX_LENGTH = 80, DEPTH_MAX = 8, WORK_MAX = 4 << 20, LOOKUP_WORK = 16 };

struct expansion {
	struct placeholder_scope *scope;
	unsigned depth;
	size_t work; /* Bytes produced so far. It bounds variables that multiply each other. */
};

static const char *const builtin_names[] = {"node",  "id",  "index", "address",
					    "nodes", "dir", "cwd",   NULL};
static const char *const client_names[] = {"key", "value", "expected", "version", NULL};

/* Always returns NULL. */
static json_t *fail(struct expansion *expansion, const char *format, ...) printf_like(2, 3);
static json_t *fail(struct expansion *expansion, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(expansion->scope->why, PLACEHOLDER_WHY_MAX, format, arguments);
	va_end(arguments);
	return NULL;
}

/* Returns the position of the part of `name` before its first dot in `names`, or -1. */
static int find_name(const char *name, const char *const *names)
{
	size_t length = strcspn(name, ".");

	for (int i = 0; names[i]; i++)
		if (strlen(names[i]) == length && memcmp(names[i], name, length) == 0)
			return i;
	return -1;
}

const char *placeholders_scan_node(const char *text, unsigned *node)
{
	size_t digits = text[0] == 'n' ? strspn(text + 1, "0123456789") : 0;

	if (!digits || digits > 3 || text[1] == '0')
		return NULL;
	*node = (unsigned)strtoul(text + 1, NULL, 10) - 1;
	return text + 1 + digits;
}

bool placeholders_name_is_free(const char *name)
{
	unsigned node;
	const char *rest = placeholders_scan_node(name, &node);

	return name[0] && !name[strspn(name, LETTERS_AND_DIGITS)] &&
	       strlen(name) <= NAME_MAX_LENGTH / 2 && !(rest && !*rest) &&
	       strcmp(name, "ports") != 0 && find_name(name, builtin_names) < 0 &&
	       (find_name(name, client_names) < 0 || strcmp(name, "version") == 0);
}

bool placeholders_group_name_is_free(const char *name)
{
	return placeholders_name_is_free(name) && !(name[0] >= '0' && name[0] <= '9') &&
	       strcmp(name, "first") != 0 && strcmp(name, "member") != 0 &&
	       find_name(name, client_names) < 0;
}

/* Returns the length of the placeholder at `text` and copies its name, or returns 0. */
static size_t scan_placeholder(const char *text, char name[NAME_MAX_LENGTH + 1])
{
	if (text[0] != '{' || text[1] != '{' || text[2] == '.')
		return 0;
	size_t length = strspn(text + 2, LETTERS_AND_DIGITS ".");

	if (!length || length > NAME_MAX_LENGTH || strncmp(text + 2 + length, "}}", 2) != 0 ||
	    (text[2] >= '0' && text[2] <= '9'))
		return 0;
	memcpy(name, text + 2, length);
	name[length] = '\0';
	return length + 4;
}

/* ---- Values ---------------------------------------------------------------------------------- */

static json_t *items_of(struct expansion *expansion, unsigned node, json_t *value);

static struct node_range peers_of(const struct expansion *expansion, unsigned node)
{
	return settings_peers(expansion->scope->settings, node, expansion->scope->node_count);
}

static json_t *one_item(json_t *string)
{
	return json_pack("[o]", string);
}

static void join(json_t *items, const char *separator, struct text *out)
{
	for (size_t i = 0; i < json_array_size(items); i++)
		text_add(out, "%s%s", i ? separator : "",
			 json_string_value(json_array_get(items, i)));
}

static json_t *string_of(struct text *text)
{
	json_t *string = json_stringn_nocheck(text->size ? text->bytes : "", text->size);

	free(text->bytes);
	return string;
}

json_t *placeholders_literal(const char *text)
{
	return json_pack("{s:o}", LITERAL, json_string_nocheck(text));
}

json_t *placeholders_with_members(json_t *settings, uint64_t members, int member)
{
	json_t *copy = json_copy(settings);

	json_object_set_new(copy, "members", json_integer((json_int_t)members));
	if (member >= 0)
		json_object_set_new(copy, "member", json_integer(member));
	return copy;
}

char *placeholders_directory(const json_t *settings)
{
	const json_t *directory = json_object_get(json_object_get(settings, "directory"), LITERAL);

	return directory ? copy_text(json_string_value(directory)) : getcwd(NULL, 0);
}

static json_t *builtin(struct expansion *expansion, unsigned node, int index)
{
	enum { NODE, ID, INDEX, ADDRESS, NODES, DIRECTORY };
	const struct node_range peers = peers_of(expansion, node);
	char text[NET_TEXT_MAX];

	switch (index) {
	case NODE: return one_item(json_string(net_node_name(node, text)));
	case ID: return one_item(json_sprintf("%u", node - peers.first + 1));
	case INDEX: return one_item(json_sprintf("%u", node - peers.first));
	case ADDRESS: return one_item(json_string(net_node_address(node, text)));
	case NODES: return one_item(json_sprintf("%u", peers.count));
	case DIRECTORY: return one_item(json_string(FILES_HOME));
	default: break;
	}
	char *directory = placeholders_directory(expansion->scope->settings);
	json_t *items = directory ? one_item(json_string_nocheck(directory))
				  : fail(expansion, "{{cwd}}: the working directory is unknown");

	free(directory);
	return items;
}

/* Evaluates `each`, `others` or `members` of a variable, over the nodes of one group. */
static json_t *over_nodes(struct expansion *expansion, unsigned self, json_t *variable)
{
	json_t *listed = json_object_get(variable, "members"), *items = json_array();
	json_t *each = listed ? listed : json_object_get(variable, "each");
	uint64_t members = (uint64_t)json_integer_value(
		json_object_get(expansion->scope->settings, "members"));
	const char *separator = json_string_value(json_object_get(variable, "join"));
	const struct node_range peers = peers_of(expansion, self);
	struct text joined = {0};

	if (!listed || !(members >> peers.first & first_bits(peers.count)))
		members = UINT64_MAX; /* Only the scope's own group has changing members. */
	for (unsigned node = peers.first; node < peers.first + peers.count; node++) {
		if ((!each && node == self) || !(members >> node & 1))
			continue;
		json_t *own = items_of(expansion, node,
				       each ? each : json_object_get(variable, "others"));

		if (!own) {
			json_decref(items);
			return NULL;
		}
		json_array_extend(items, own);
		json_decref(own);
	}
	if (!separator)
		return items;
	join(items, separator, &joined);
	json_decref(items);
	return one_item(string_of(&joined));
}

static json_t *variable_items(struct expansion *expansion, unsigned node, const char *name,
			      json_t *variable)
{
	char text[NET_TEXT_MAX];

	if (!json_is_object(variable))
		return items_of(expansion, node, variable);
	if (json_object_get(variable, "each") || json_object_get(variable, "others") ||
	    json_object_get(variable, "members"))
		return over_nodes(expansion, node, variable);
	json_t *own = json_object_get(variable, net_node_name(node, text));

	if (!own && node == peers_of(expansion, node).first)
		own = json_object_get(variable, "first");
	own = own ? own : json_object_get(variable, "default");
	return own ? items_of(expansion, node, own)
		   : fail(expansion, "{{%s}} has no value for %s; add the key %s or default", name,
			  text, text);
}

static json_t *fail_unknown(struct expansion *expansion, json_t *settings, const char *name)
{
	const char *key, *group = json_get_text(settings, "group");
	struct text accepted = {0};
	json_t *value;

	json_object_foreach (json_object_get(settings, "vars"), key, value)
		text_add(&accepted, "%s, ", key);
	json_object_foreach (json_object_get(settings, "ports"), key, value)
		text_add(&accepted, "ports.%s, ", key);
	for (unsigned i = 0; expansion->scope->in_client && client_names[i]; i++)
		text_add(&accepted, "%s, ", client_names[i]);
	for (unsigned i = 0; builtin_names[i]; i++)
		text_add(&accepted, "%s, ", builtin_names[i]);
	if (group)
		fail(expansion,
		     "unknown placeholder {{%s}} in the group %s; accepted: %.180sgroup, or one of "
		     "another node or group, such as %s.address",
		     name, group, accepted.bytes,
		     json_get_text(settings_of_group(expansion->scope->settings, 0), "group"));
	else
		fail(expansion,
		     "unknown placeholder {{%s}}; accepted: %.240sor one of another node, such as "
		     "n1.address",
		     name, accepted.bytes);
	free(accepted.bytes);
	return NULL;
}

/* If `name` starts with a node, a group, `first` or `member`, and then a dot, sets `node` to that
 * node or to the group's first one, and returns the rest. Otherwise returns NULL. */
static const char *scan_owner(const struct expansion *expansion, const char *name, unsigned *node)
{
	json_t *settings = expansion->scope->settings;
	const char *dot = strchr(name, '.');
	unsigned named;

	if (!dot)
		return NULL;
	if (placeholders_scan_node(name, &named) == dot) {
		*node = named;
		return dot + 1;
	}
	if (find_name(name, (const char *const[]){"first", NULL}) == 0) {
		*node = peers_of(expansion, *node).first;
		return dot + 1;
	}
	if (find_name(name, (const char *const[]){"member", NULL}) == 0 &&
	    json_object_get(settings, "member")) {
		*node = (unsigned)json_get_integer(settings, "member");
		return dot + 1;
	}
	for (unsigned i = 0; i < settings_group_count(settings); i++) {
		const json_t *group = settings_of_group(settings, i);

		if (find_name(name, (const char *const[]){json_get_text(group, "group"), NULL}) < 0)
			continue;
		*node = (unsigned)json_get_integer(group, "first_node");
		return dot + 1;
	}
	return NULL;
}

static json_t *look_up(struct expansion *expansion, unsigned node, const char *name)
{
	json_t *settings = settings_of_node(expansion->scope->settings, node);
	json_t *variable = json_object_get(json_object_get(settings, "vars"), name);
	unsigned owner = node;
	const char *rest = scan_owner(expansion, name, &owner);

	if (rest && owner >= expansion->scope->node_count)
		return fail(expansion,
			    "{{%s}} names a node that does not exist; accepted: n1 to n%u", name,
			    expansion->scope->node_count);
	if (rest)
		return look_up(expansion, owner, rest);
	if (!variable && !strcmp(name, "group") && json_object_get(settings, name))
		return one_item(json_incref(json_object_get(settings, name)));
	if (find_name(name, (const char *const[]){"member", NULL}) == 0 && strchr(name, '.'))
		return fail(expansion, "{{%s}} is accepted only in a command with the key performs",
			    name);
	if (expansion->scope->in_client && !variable && find_name(name, client_names) >= 0)
		return one_item(json_sprintf("{{%s}}", name));
	if (!strchr(name, '.') && find_name(name, builtin_names) >= 0)
		return builtin(expansion, node, find_name(name, builtin_names));
	json_t *port = strncmp(name, "ports.", strlen("ports.")) != 0
			       ? NULL
			       : json_object_get(json_object_get(settings, "ports"),
						 name + strlen("ports."));

	if (port)
		return one_item(json_sprintf("%d", (int)json_integer_value(port)));
	if (!variable)
		return fail_unknown(expansion, settings, name);
	if (expansion->depth == DEPTH_MAX)
		return fail(expansion,
			    "{{%s}} refers to itself, or variables are nested more than %d deep",
			    name, DEPTH_MAX);
	expansion->depth++;
	json_t *items = variable_items(expansion, node, name, variable);

	expansion->depth--;
	return items;
}

static bool within_bound(struct expansion *expansion, size_t work)
{
	expansion->work += work + LOOKUP_WORK;
	return expansion->work <= WORK_MAX ||
	       fail(expansion, "the placeholders expand to more than %d MiB", WORK_MAX >> 20);
}

/* ---- Texts ----------------------------------------------------------------------------------- */

static json_t *expand_text(struct expansion *expansion, unsigned node, const char *text)
{
	char name[NAME_MAX_LENGTH + 1] = "";
	struct text out = {0};

	while (*text) {
		size_t length = scan_placeholder(text, name);

		if (!length) {
			text_append(&out, text++, 1);
			continue;
		}
		json_t *items = look_up(expansion, node, name);

		if (!items) {
			free(out.bytes);
			return NULL;
		}
		join(items, " ", &out);
		json_decref(items);
		text += length;
	}
	if (within_bound(expansion, out.size))
		return string_of(&out);
	free(out.bytes);
	return NULL;
}

static json_t *expand(struct expansion *expansion, unsigned node, json_t *value);

/* Returns the items that take the place of one element of an array. */
static json_t *expand_element(struct expansion *expansion, unsigned node, json_t *element)
{
	const char *text = json_string_value(element);
	char name[NAME_MAX_LENGTH + 1] = "";

	if (!text || !*text || scan_placeholder(text, name) != strlen(text)) {
		json_t *expanded = expand(expansion, node, element);

		return expanded ? one_item(expanded) : NULL;
	}
	json_t *items = within_bound(expansion, 0) ? look_up(expansion, node, name) : NULL;

	if (json_array_size(items) == 1 && !json_string_length(json_array_get(items, 0)))
		json_array_clear(items);
	return items;
}

static json_t *items_of(struct expansion *expansion, unsigned node, json_t *value)
{
	return json_is_array(value) ? expand(expansion, node, value)
				    : expand_element(expansion, node, value);
}

static json_t *expand(struct expansion *expansion, unsigned node, json_t *value)
{
	if (json_is_string(value))
		return expand_text(expansion, node, json_string_value(value));
	if (json_object_get(value, LITERAL))
		return json_incref(json_object_get(value, LITERAL));
	if (!json_is_array(value) && !json_is_object(value))
		return json_incref(value);
	json_t *copy = json_is_array(value) ? json_array() : json_object(), *member;
	bool valid = true;
	const char *key;

	for (size_t i = 0; valid && i < json_array_size(value); i++) {
		json_t *items = expand_element(expansion, node, json_array_get(value, i));

		valid = json_array_extend(copy, items) == 0;
		json_decref(items);
	}
	json_object_foreach (value, key, member)
		valid = valid &&
			json_object_set_new(copy, key, expand(expansion, node, member)) == 0;
	if (valid)
		return copy;
	json_decref(copy);
	return NULL;
}

json_t *placeholders_expand(struct placeholder_scope *scope, json_t *value)
{
	return expand(&(struct expansion){.scope = scope}, scope->node, value);
}

/* See setting.h. */
#include "sim/scenario/setting.h"

#include <assert.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocols/registry.h"
#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/scenario/errors/near_key.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/key_rows.h"
#include "sim/scenario/network/samples.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/regression/source.h"
#include "sim/scenario/stored/unstamped.h"
#include "sim/scenario/yaml/tree_edit.h"

enum { PATH_LENGTH_MAX = 200, NAMES_MAX = 64 };

/* ---- Key paths ------------------------------------------------------------------------------- */

bool setting_is_within(const char *path, const char *section)
{
	size_t length = strlen(section);

	return !strncmp(path, section, length) && (!path[length] || path[length] == '.');
}

/* Returns the number of components, or 0 if one is empty. */
static unsigned path_depth(const char *path)
{
	for (unsigned depth = 1; tree_path_component(path); depth++) {
		path += tree_path_component(path);
		if (!*path++)
			return depth;
	}
	return 0;
}

static const char *last_component(const char *path)
{
	const char *dot = strrchr(path, '.');

	return dot ? dot + 1 : path;
}

static bool is_protocol_option(const char *name)
{
	for (unsigned i = 0; protocols[i]; i++)
		for (const struct option *option = protocols[i]->options; option && option->name;
		     option++)
			if (!strcmp(option->name, name))
				return true;
	return false;
}

/* Returns the path of the table's first section that has a key `name`, or NULL. Only sections that
 * `path` is within count. */
static const char *section_in_table(const struct key *table, const char *name, const char *path)
{
	for (const struct key *key = table; key->name; key++) {
		const char *section = section_names[key->section];

		if (key->section != IN_SCENARIO && !strstr(section, ".NODE") &&
		    !section_is_of_client(key->section) && strcmp(key->name, name) == 0 &&
		    setting_is_within(path, section))
			return section;
	}
	return NULL;
}

/* Few scenarios have a server, so its sections come last. */
static const char *section_with_key(const char *name, const char *path)
{
	const char *section = section_in_table(schema, name, path);

	if (section || (section = section_in_table(server_schema, name, path)))
		return section;
	return is_protocol_option(name) && strstr(path, ".options.") ? "cluster.options" : NULL;
}

static void describe_unknown_section(const char *path, const char *first,
				     char error[SETTING_ERROR_MAX])
{
	const struct near_key match = near_key_find(IN_SCENARIO, path, NULL, false);
	const char *names[NAMES_MAX];
	char shown[QUOTE_MAX];
	struct text accepted = {0};
	size_t count = 0;

	for (const struct key *key = NULL;
	     (key = key_next(IN_SCENARIO, key)) && count < NAMES_MAX;) {
		text_add(&accepted, "%s%s", count ? ", " : "", key->name);
		names[count++] = key->name;
	}
	const char *near = match.score ? match.path : did_you_mean(first, names, count);

	snprintf(error, SETTING_ERROR_MAX,
		 near ? "unknown key \"%s\"; did you mean \"%s\"%s?"
		      : "unknown key \"%s\"; accepted: a path that starts with %s%s",
		 quote(first, shown), near ? near : accepted.bytes,
		 match.score ? match.advice : "");
	free(accepted.bytes);
}

bool setting_check_path(const char *path, char error[SETTING_ERROR_MAX])
{
	static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "0123456789._+-";
	size_t length = strlen(path);
	char first[PATH_LENGTH_MAX + 1], shown[QUOTE_MAX];

	if (!length || length > PATH_LENGTH_MAX || strspn(path, allowed) != length ||
	    !path_depth(path) || path_depth(path) > NESTING_MAX) {
		snprintf(error, SETTING_ERROR_MAX,
			 "\"%s\" is not a key path; accepted: keys and item numbers joined by "
			 "dots, such as disk.sync or faults.1.for",
			 quote(path, shown));
		return false;
	}
	snprintf(first, sizeof(first), "%.*s", (int)strcspn(path, "."), path);
	if (key_named(IN_SCENARIO, first))
		return true;
	describe_unknown_section(path, first, error);
	return false;
}

/* ---- The command line ------------------------------------------------------------------------ */

bool setting_add_origin(struct setting_list *list, const char *option, const char *argument,
			struct node *place, char error[SETTING_ERROR_MAX])
{
	struct text origin = {0};
	char shown[QUOTE_MAX];
	int key_length = (int)strcspn(argument, "=");

	if (list->origin_count == sizeof(list->origins) / sizeof(list->origins[0])) {
		snprintf(error, SETTING_ERROR_MAX, "too many options; accepted: at most %u",
			 list->origin_count);
		return false;
	}
	text_add(&origin, "%s %.*s%s", option, key_length, argument,
		 quote(argument + key_length, shown));
	*place = (struct node){.line = FIRST_ORIGIN_LINE + list->origin_count, .column = 1};
	list->origins[list->origin_count++] = origin.bytes;
	return true;
}

struct node *setting_parse_value(const char *text, const struct node *place,
				 char error[SETTING_ERROR_MAX])
{
	struct complaints complaints = {0};
	struct node *value = tree_read(text, strlen(text), &complaints);

	if (value)
		samples_expand(value, NULL, &complaints);
	if (value && !complaints.count) {
		tree_move_to_line(value, place->line);
		return value;
	}
	tree_free(value);
	if (complaints.list[0].line)
		snprintf(error, SETTING_ERROR_MAX, "%.*s", SETTING_ERROR_MAX - 1,
			 complaints.list[0].text);
	else
		snprintf(error, SETTING_ERROR_MAX,
			 "the value is missing; accepted: a YAML value, or null to remove the key");
	return NULL;
}

/* Checks that `list` can take a setting of `path`. */
static bool has_room_for(const struct setting_list *list, const char *path,
			 char error[SETTING_ERROR_MAX])
{
	if (setting_list_find(list, path)) {
		snprintf(error, SETTING_ERROR_MAX, "%s is set twice; accepted: each key once",
			 path);
		return false;
	}
	if (list->count == SETTINGS_MAX)
		snprintf(error, SETTING_ERROR_MAX, "too many settings; accepted: at most %d",
			 SETTINGS_MAX);
	return list->count < SETTINGS_MAX;
}

const struct node *setting_list_find(const struct setting_list *list, const char *path)
{
	for (unsigned i = 0; i < list->count; i++)
		if (!strcmp(list->settings[i]->text, path))
			return list->settings[i]->value;
	return NULL;
}

bool setting_list_put(struct setting_list *list, const char *option, const char *argument,
		      const char *path, const char *value, char error[SETTING_ERROR_MAX])
{
	struct node place, *parsed = NULL;

	if (setting_check_path(path, error) && has_room_for(list, path, error) &&
	    setting_add_origin(list, option, argument, &place, error))
		parsed = setting_parse_value(value, &place, error);
	if (parsed) {
		list->settings[list->count] = tree_new(NODE_TEXT, path, &place);
		list->settings[list->count++]->value = parsed;
	}
	return parsed != NULL;
}

void setting_list_copy(struct setting_list *copy, const struct setting_list *list)
{
	assert(!copy->count && !copy->origin_count);
	for (; copy->count < list->count; copy->count++)
		copy->settings[copy->count] = tree_copy(list->settings[copy->count], NULL);
	for (; copy->origin_count < list->origin_count; copy->origin_count++)
		copy->origins[copy->origin_count] = copy_text(list->origins[copy->origin_count]);
}

bool setting_list_add(struct setting_list *list, const char *argument,
		      char error[SETTING_ERROR_MAX])
{
	const char *equals = strchr(argument, '=');

	if (!equals) {
		snprintf(error, SETTING_ERROR_MAX,
			 "the value is missing; accepted: KEY=VALUE, such as disk.sync=5ms");
		return false;
	}
	char *path = copy_text(argument);

	path[equals - argument] = '\0';
	const bool added = setting_list_put(list, "--set", argument, path, equals + 1, error);

	free(path);
	return added;
}

void setting_list_free(struct setting_list *list)
{
	while (list->count)
		tree_free(list->settings[--list->count]);
	while (list->origin_count)
		free(list->origins[--list->origin_count]);
}

static void name_origin(const struct setting_list *list, struct complaint *complaint)
{
	struct text text = {0};

	if (complaint->line < FIRST_ORIGIN_LINE)
		return;
	text_add(&text, "%s: %s", list->origins[complaint->line - FIRST_ORIGIN_LINE],
		 complaint->text);
	snprintf(complaint->text, sizeof(complaint->text), "%s", text.bytes);
	complaint->line = complaint->column = 0;
	free(text.bytes);
}

void setting_name_origins(const struct setting_list *list, struct complaints *complaints)
{
	for (unsigned i = 0; i < complaints->count; i++)
		name_origin(list, &complaints->list[i]);
	for (unsigned i = 0; i < complaints->odd_count; i++)
		name_origin(list, &complaints->odd[i]);
}

char *setting_value_text(const struct node *value)
{
	struct complaints ignored = {0};
	struct text text = {0};

	if (value->kind == NODE_TEXT) {
		struct node *plain = tree_read(value->text, strlen(value->text), &ignored);
		bool survives = plain && !ignored.count && plain->kind == NODE_TEXT &&
				!strcmp(plain->text, value->text) && !strchr(value->text, '\n');

		tree_free(plain);
		if (survives)
			return copy_text(value->text);
	}
	tree_write(value, &text);
	return text.bytes;
}

char *setting_text(const struct node *setting)
{
	char *value = setting_value_text(setting->value);
	struct text text = {0};

	text_add(&text, "%s=%s", setting->text, value);
	free(value);
	return text.bytes;
}

/* ---- Applying settings ----------------------------------------------------------------------- */

struct applied {
	const struct node *setting;
	struct node *target; /* The node of the tree that received the value, or NULL. */
};

struct application {
	struct node *root;
	struct complaints *complaints;
	struct applied *applied;
	size_t count;
};

static bool is_null(const struct node *value)
{
	return value->kind == NODE_TEXT && !strcmp(value->text, "null");
}

/* An item is added to a default list, such as that of `expect`, and does not replace it. */
static void add_default_list(const struct application *application, const struct node *setting)
{
	for (const struct key *key = NULL; (key = key_next(IN_SCENARIO, key));) {
		char error[SETTING_ERROR_MAX];

		if (!setting_is_within(setting->text, key->name) || !strchr(setting->text, '.') ||
		    !key->fallback || key->fallback[0] != '[' ||
		    tree_key(application->root, key->name))
			continue;
		tree_append(application->root, tree_new(NODE_TEXT, key->name, setting))->value =
			setting_parse_value(key->fallback, setting, error);
	}
}

/* A key that the schema has may be removed even if the file omits it. */
static struct node *find_for_removal(const struct application *application,
				     const struct node *setting)
{
	const char *path = setting->text;
	struct node *target = tree_path_find(application->root, path);

	if (!target && strchr(path, '.') && !section_with_key(last_component(path), path))
		complain(application->complaints, setting->line, setting->column,
			 "%s cannot be removed; accepted: a key or an item that the scenario has",
			 path);
	return target;
}

static void apply(struct application *application, const struct node *setting)
{
	bool removes = is_null(setting->value);

	add_default_list(application, setting);
	struct node *target = removes ? find_for_removal(application, setting)
				      : tree_path_make(application->root, setting,
						       application->complaints);

	for (size_t i = 0; target && i < application->count; i++) {
		const struct applied *earlier = &application->applied[i];

		if (!tree_contains(target, earlier->target))
			continue;
		complain(application->complaints, setting->line, setting->column,
			 "%s would replace the value given for %s; accepted: each key once",
			 setting->text, earlier->setting->text);
		return;
	}
	if (!target)
		return;
	/* A removed node stays until the end, so that the items of a list keep their numbers. */
	tree_assign(target, removes ? &(struct node){.kind = NODE_BROKEN} : setting->value);
	application->applied[application->count++] = (struct applied){setting, target};
}

/* Removes the marked nodes. Returns true if `node` itself must go. */
static bool purge(struct node *node, bool is_item)
{
	bool had_children = node->first;

	for (struct node *child = node->first, *next; child; child = next) {
		next = child->next;
		if (purge(node->kind == NODE_MAP ? child->value : child, node->kind == NODE_LIST))
			tree_remove(node, child);
	}
	return node->kind == NODE_BROKEN ||
	       (is_item && node->kind == NODE_MAP && had_children && !node->first);
}

/* Returns true if a setting fixes the value that `sampled`, a key of `draw`, would replace. */
static bool is_fixed(const struct application *application, const struct node *sampled)
{
	const struct node *value = tree_path_find(application->root, sampled->text);
	bool fixed = false, requested = false;

	for (size_t i = 0; value && i < application->count; i++) {
		requested |= tree_contains(application->applied[i].target, sampled->value);
		fixed |= tree_contains(application->applied[i].target, value);
	}
	for (size_t i = 0; value && (requested || !fixed) && i < application->count; i++) {
		const struct applied *applied = &application->applied[i];

		if (tree_contains(value, applied->target))
			complain(application->complaints, applied->setting->line,
				 applied->setting->column,
				 "`draw` samples %s, which would replace %s; accepted: a value for "
				 "all of %s, or draw.%s=null",
				 sampled->text, applied->setting->text, sampled->text,
				 sampled->text);
	}
	return fixed && !requested;
}

static void stop_sampling_fixed_keys(const struct application *application)
{
	struct node *draw = tree_find(application->root, "draw");

	if (!draw || draw->kind != NODE_MAP)
		return;
	for (struct node *sampled = draw->first; sampled; sampled = sampled->next)
		if (sampled->value->kind != NODE_BROKEN && is_fixed(application, sampled))
			sampled->value->kind = NODE_BROKEN;
}

void settings_apply(struct node *root, struct node *const *settings, size_t count,
		    struct complaints *complaints)
{
	if (!count || root->kind != NODE_MAP || complaints->count)
		return;
	struct application application = {root, complaints,
					  array_new(count, sizeof(struct applied)), 0};

	for (unsigned depth = 1; depth <= NESTING_MAX; depth++)
		for (size_t i = 0; i < count; i++)
			if (path_depth(settings[i]->text) == depth)
				apply(&application, settings[i]);
	stop_sampling_fixed_keys(&application);
	purge(root, false);
	free(application.applied);
}

/* ---- Files ----------------------------------------------------------------------------------- */

static json_t *definitions; /* Maps names to texts. */

void scenario_define(const char *name, const char *text)
{
	if (!definitions)
		definitions = json_object();
	json_object_set_new_nocheck(definitions, name, json_string_nocheck(text));
}

const char *scenario_definition(const char *name)
{
	return json_string_value(json_object_get(definitions, name));
}

static void complain_of_directory(const char *path, struct complaints *complaints)
{
	char *inside = path_join(path, "scenario.yaml");
	const bool exists = access(inside, R_OK) == 0;

	complain(complaints, 0, 0, "this is a directory; accepted: a scenario file%s%s",
		 exists ? ", such as " : "", exists ? inside : "");
	free(inside);
}

struct node *scenario_read_tree(const char *path, struct complaints *complaints)
{
	const char *defined = scenario_definition(path);
	struct input input;
	struct stat status;

	complaints->count = complaints->odd_count = 0;
	if (defined) {
		struct node *tree = tree_read(defined, strlen(defined), complaints);

		tree_move_to_line(tree, 0);
		exec_apply_selection(tree);
		return tree;
	}
	if (stat(path, &status) == 0 && S_ISDIR(status.st_mode)) {
		complain_of_directory(path, complaints);
		return NULL;
	}
	if (!input_read(path, FILE_MAX, &input)) {
		complain(complaints, 0, 0, "cannot read the scenario: %s", input.error);
		return NULL;
	}
	struct node *root = tree_read(input.text, input.size, complaints);

	unstamped_file(root, path, input.text);
	free(input.text);
	if (root)
		samples_expand(root, path, complaints);
	exec_apply_selection(root);
	return root;
}

struct scenario *scenario_read_with(const char *path, const struct setting_list *list,
				    struct complaints *complaints)
{
	struct node *root = scenario_read_tree(path, complaints);

	source_follow(root, path, list, complaints);
	unsigned syntax_errors = complaints->count;
	struct scenario *scenario = NULL;

	if (root)
		settings_apply(root, list->settings, list->count, complaints);
	if (complaints->count == syntax_errors)
		scenario = scenario_from_tree(path, root, complaints);
	setting_name_origins(list, complaints);
	tree_free(root);
	return scenario;
}

struct scenario *scenario_read(const char *path, struct complaints *complaints)
{
	return scenario_read_with(path, &(struct setting_list){0}, complaints);
}

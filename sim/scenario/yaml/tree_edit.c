/* See tree_edit.h. */
#include "sim/scenario/yaml/tree_edit.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"

struct node *tree_new(enum node_kind kind, const char *text, const struct node *place)
{
	struct node *node = array_new(1, sizeof(*node));

	node->kind = kind;
	node->line = place->line;
	node->column = place->column;
	node->text = text ? copy_text(text) : NULL;
	return node;
}

struct node *tree_copy(const struct node *node, const struct node *left_out)
{
	struct node *copy = tree_new(node->kind, node->text, node), **end = &copy->first;

	copy->open = node->open;
	copy->final_newlines = node->final_newlines;
	copy->value = node->value ? tree_copy(node->value, left_out) : NULL;
	for (const struct node *item = node->first; item; item = item->next) {
		if (item == left_out)
			continue;
		*end = tree_copy(item, left_out);
		end = &(*end)->next;
		copy->count++;
	}
	return copy;
}

struct node *tree_append(struct node *parent, struct node *child)
{
	struct node **end = &parent->first;

	while (*end)
		end = &(*end)->next;
	*end = child;
	parent->count++;
	return child;
}

void tree_remove(struct node *parent, struct node *child)
{
	struct node **link = &parent->first;

	while (*link != child)
		link = &(*link)->next;
	*link = child->next;
	child->next = NULL;
	parent->count--;
	tree_free(child);
}

/* Exchanges the contents of two nodes. Each keeps its siblings. */
static void swap_contents(struct node *a, struct node *b)
{
	struct node old_a = *a, old_b = *b;

	*a = old_b;
	a->next = old_a.next;
	*b = old_a;
	b->next = old_b.next;
}

void tree_assign(struct node *node, const struct node *value)
{
	struct node *copy = tree_copy(value, NULL);

	swap_contents(node, copy);
	tree_free(copy);
}

void tree_put(struct node *map, const char *name, const struct node *value)
{
	struct node *key = tree_key(map, name);

	if (key && value)
		tree_assign(key->value, value);
	else if (key)
		tree_remove(map, key);
	else if (value && map->kind == NODE_MAP)
		tree_append(map, tree_new(NODE_TEXT, name, value))->value = tree_copy(value, NULL);
}

void tree_move_to_line(struct node *node, unsigned line)
{
	for (; node; node = node->next) {
		node->line = line;
		tree_move_to_line(node->first, line);
		tree_move_to_line(node->value, line);
	}
}

bool tree_equal(const struct node *a, const struct node *b)
{
	if (!a || !b || a->kind != b->kind || a->count != b->count)
		return false;
	for (const struct node *x = a->first, *y = b->first; x && y; x = x->next, y = y->next)
		if (!(x->value ? tree_equal(x->value, tree_find(b, x->text)) : tree_equal(x, y)))
			return false;
	return a->kind != NODE_TEXT || !strcmp(a->text, b->text);
}

bool tree_contains(const struct node *ancestor, const struct node *node)
{
	if (ancestor == node || (ancestor->value && tree_contains(ancestor->value, node)))
		return true;
	for (const struct node *item = ancestor->first; item; item = item->next)
		if (tree_contains(item, node))
			return true;
	return false;
}

/* ---- Flow style ------------------------------------------------------------------------------ */

static bool needs_quotes(const char *text)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				    "0123456789 .()/%+-_=";
	size_t length = strlen(text);

	if (!length || strspn(text, plain) != length || !strcmp(text, "on"))
		return true;
	return strchr("% ", text[0]) || text[length - 1] == ' ' ||
	       (text[0] == '-' && strchr(" ", text[1])) ||
	       (strchr(text, '(') && !strchr(text, ')'));
}

void tree_write_text(const char *text, struct text *out)
{
	const char *quotes = needs_quotes(text) ? "\"" : "";

	text_add(out, "%s", quotes);
	for (const char *at = text; *at; at++) {
		if (*at == '\n' || *at == '\r')
			text_add(out, "\\%c", *at == '\n' ? 'n' : 'r');
		else
			text_add(out, *at == '"' || *at == '\\' ? "\\%c" : "%c", *at);
	}
	text_add(out, "%s", quotes);
}

void tree_exact_text(const struct node *node, struct text *out)
{
	text_add(out, "%s", node->text);
	for (unsigned i = 0; i < node->final_newlines; i++)
		text_add(out, "\n");
}

void tree_write(const struct node *node, struct text *out)
{
	bool map = node->kind == NODE_MAP;

	if (node->kind == NODE_TEXT) {
		struct text exact = {0};

		tree_exact_text(node, &exact);
		tree_write_text(exact.bytes, out);
		free(exact.bytes);
		return;
	}
	text_add(out, map ? "{" : "[");
	for (const struct node *item = node->first; item; item = item->next) {
		text_add(out, item == node->first ? "" : ", ");
		if (map) {
			tree_write_text(item->text, out);
			text_add(out, ": ");
		}
		tree_write(map ? item->value : item, out);
	}
	text_add(out, map ? "}" : "]");
}

/* ---- Block style ----------------------------------------------------------------------------- */

/* Returns whether a literal block gives exactly this text again. */
static bool fits_block(const char *text)
{
	size_t length = strlen(text);

	if (length < 2 || text[length - 1] != '\n' || text[length - 2] == '\n' ||
	    strchr(" \t\n", text[0]) || strstr(text, " \n"))
		return false;
	for (const char *at = text; *at; at++)
		if ((*at < ' ' || *at > '~') && *at != '\n')
			return false;
	return true;
}

static void write_block(const char *text, int indent, struct text *out)
{
	text_add(out, " |");
	for (const char *line = text; *line; line = strchr(line, '\n') + 1) {
		int length = (int)strcspn(line, "\n");

		text_add(out, "\n%*s%.*s", length ? indent : 0, "", length, line);
	}
}

void tree_write_entry(const struct node *entry, int indent, struct text *out)
{
	const struct node *value = entry->value;
	struct text exact = {0};

	if (value->kind == NODE_TEXT)
		tree_exact_text(value, &exact);
	text_add(out, "\n%*s", indent, "");
	tree_write_text(entry->text, out);
	text_add(out, ":");
	if (value->kind == NODE_MAP && value->first) {
		for (const struct node *inner = value->first; inner; inner = inner->next)
			tree_write_entry(inner, indent + 2, out);
	} else if (!indent && value->first && value->first->line > entry->line) {
		for (const struct node *item = value->first; item; item = item->next) {
			text_add(out, "\n  - ");
			tree_write(item, out);
		}
	} else if (value->kind == NODE_TEXT && fits_block(exact.bytes)) {
		write_block(exact.bytes, indent + 2, out);
	} else {
		text_add(out, " ");
		tree_write(value, out);
	}
	free(exact.bytes);
}

/* ---- Key paths ------------------------------------------------------------------------------- */

struct walk {
	const char *path;
	int walked;             /* Length of the part of `path` that leads to the current node. */
	const char *name;       /* The current component. */
	bool last;              /* It ends the path. */
	const struct node *key; /* NULL if the walk must not change the tree. */
	struct complaints *complaints;
};

static bool has_walked(const struct walk *walk, const char *path)
{
	return strlen(path) == (size_t)walk->walked && !strncmp(walk->path, path, strlen(path));
}

/* Always returns NULL. */
static struct node *fail(const struct walk *walk, const char *problem, const char *accepted)
{
	if (walk->key)
		complain(walk->complaints, walk->key->line, walk->key->column,
			 "%.*s %s; accepted: %s", walk->walked, walk->path, problem, accepted);
	return NULL;
}

static bool is_empty(const struct node *node)
{
	return node->kind == NODE_TEXT && !node->text[0];
}

static bool is_group(const struct node *map, const char *name)
{
	const struct node *group = tree_find(map, "group");

	return group && group->kind == NODE_TEXT && !strcmp(group->text, name);
}

/* The reader accepts a single item in place of a list. Turns such an item into a list of one. */
static void make_list(struct node *node)
{
	if (node->kind == NODE_LIST)
		return;
	struct node *item = tree_new(NODE_LIST, NULL, node);

	swap_contents(node, item);
	if (is_empty(item))
		tree_free(item);
	else
		tree_append(node, item);
}

static struct node *step_to_key(const struct walk *walk, struct node *map)
{
	struct node *value = tree_find(map, walk->name);

	if (value || !walk->key)
		return value;
	if (is_empty(map))
		tree_assign(map,
			    &(struct node){NODE_MAP, .line = map->line, .column = map->column});
	if (map->kind != NODE_MAP)
		return fail(walk, "has no keys", "a path that ends there");
	if (map->count == MAP_KEYS_MAX)
		return fail(walk, "has too many keys", "an existing key");
	struct node *key = tree_append(map, tree_new(NODE_TEXT, walk->name, walk->key));

	key->value = tree_new(NODE_TEXT, "", walk->key);
	return key->value;
}

static struct node *step_to_number(const struct walk *walk, struct node *list)
{
	unsigned long number = strtoul(walk->name, NULL, 10);
	char problem[QUOTE_MAX + 16], shown[QUOTE_MAX], accepted[96];

	if (walk->key)
		make_list(list);
	if (list->kind != NODE_LIST)
		return number == 1 ? list : NULL;
	struct node *item = list->first;

	for (unsigned long i = 1; item && i < number; i++)
		item = item->next;
	if (item && number)
		return item;
	if (walk->key && number == list->count + 1UL)
		return tree_append(list, tree_new(NODE_TEXT, "", walk->key));
	snprintf(problem, sizeof(problem), "has no item %s", quote(walk->name, shown));
	snprintf(accepted, sizeof(accepted), "a number from 1 to %u, where %u adds an item",
		 list->count + 1, list->count + 1);
	return fail(walk, problem, accepted);
}

static bool is_expectation(const struct node *item, const char *name)
{
	return item->kind == NODE_TEXT ? !strcmp(item->text, name) : tree_key(item, name) != NULL;
}

/* An expectation is a name, or a mapping from its name to its parameters. */
static struct node *step_to_expectation(const struct walk *walk, struct node *list)
{
	struct node *found = NULL;

	if (walk->key)
		make_list(list);
	for (struct node *item = list->kind == NODE_LIST ? list->first : list; item;
	     item = item == list ? NULL : item->next) {
		if (!is_expectation(item, walk->name))
			continue;
		if (found)
			return fail(walk, "has several items with this name",
				    "the item's number, as in expect.2.latency.p99");
		found = item;
	}
	if (!walk->key)
		return found && found->kind == NODE_MAP ? tree_find(found, walk->name) : found;
	if (!found)
		found = tree_append(list, tree_new(NODE_TEXT, "", walk->key));
	if (found->kind == NODE_TEXT)
		found->text[0] = '\0';
	return step_to_key(walk, found);
}

static struct node *step_into_list(const struct walk *walk, struct node *list)
{
	struct text accepted = {0};

	for (struct node *item = list->first; item; item = item->next)
		if (is_group(item, walk->name))
			return item;
	if (list->first && !list->first->next)
		return step_to_key(walk, list->first);
	text_add(&accepted, "an item's number (from 1)");
	for (const struct node *item = list->first; item; item = item->next) {
		const struct node *group = tree_find(item, "group");

		if (group && group->kind == NODE_TEXT)
			text_add(&accepted, "%s%s", item == list->first ? " or group: " : ", ",
				 group->text);
	}
	fail(walk, "is a list, so the path must select an item", accepted.bytes);
	free(accepted.bytes);
	return NULL;
}

static struct node *step(const struct walk *walk, struct node *node)
{
	if (!walk->name[strspn(walk->name, "0123456789")] && walk->walked &&
	    !tree_key(node, walk->name))
		return step_to_number(walk, node);
	if (has_walked(walk, "expect"))
		return step_to_expectation(walk, node);
	if (node->kind == NODE_LIST)
		return step_into_list(walk, node);
	return !walk->last && is_group(node, walk->name) ? node : step_to_key(walk, node);
}

size_t tree_path_component(const char *path)
{
	const size_t length = strcspn(path, ".");
	const bool is_range = *path == 'n' &&
			      !strncmp(path + 1 + strspn(path + 1, "0123456789"), "..n", 3);

	return is_range ? length + 2 + strcspn(path + length + 2, ".") : length;
}

static struct node *walk_path(struct walk *walk, struct node *node)
{
	assert(walk->path);
	char *components = copy_text(walk->path), *name = components;

	while (node && !walk->last) {
		bool is_one_key = has_walked(walk, "draw") || has_walked(walk, "sweep.vary") ||
				  has_walked(walk, "sweep.set");
		size_t length = is_one_key ? strlen(name) : tree_path_component(name);

		walk->last = !name[length];
		name[length] = '\0';
		walk->name = name;
		node = step(walk, node);
		walk->walked = (int)(name + length - components);
		name += length + 1;
	}
	free(components);
	return node;
}

struct node *tree_path_find(struct node *root, const char *path)
{
	return walk_path(&(struct walk){.path = path}, root);
}

struct node *tree_path_make(struct node *root, const struct node *key,
			    struct complaints *complaints)
{
	return walk_path(&(struct walk){.path = key->text, .key = key, .complaints = complaints},
			 root);
}

void tree_path_default(struct node *root, const char *path, const char *text)
{
	const struct node start = {.line = 1, .column = 1};

	if (root->kind != NODE_MAP || tree_path_find(root, path))
		return;
	struct node *key = tree_new(NODE_TEXT, path, &start);
	struct node *scalar = tree_new(NODE_TEXT, text, &start);
	struct node *value = tree_path_make(root, key, &(struct complaints){0});

	if (value)
		tree_assign(value, scalar);
	tree_free(scalar);
	tree_free(key);
}

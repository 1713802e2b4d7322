/* Creates, copies and prints the nodes of a YAML tree, and finds them by dotted key path. */
#ifndef SIM_SCENARIO_TREE_EDIT_H
#define SIM_SCENARIO_TREE_EDIT_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/yaml/tree.h"

/* Returns a new node with the line and column of `place`. `text` is copied, and may be NULL. */
struct node *tree_new(enum node_kind kind, const char *text, const struct node *place);
/* Returns a deep copy of `node`, without its siblings and without the descendant `left_out`. */
struct node *tree_copy(const struct node *node, const struct node *left_out);
/* Appends an item to a list, or a key to a mapping. The parent takes it over. Returns `child`. */
struct node *tree_append(struct node *parent, struct node *child);
/* Removes `child` from `parent` and frees it. */
void tree_remove(struct node *parent, struct node *child);
/* Replaces the contents of `node` by a copy of `value`. The node keeps its place in the tree. */
void tree_assign(struct node *node, const struct node *value);
/* Sets the key `name` to a copy of `value`, or removes it if `value` is NULL. It does nothing
 * unless `map` is a mapping. */
void tree_put(struct node *map, const char *name, const struct node *value);
/* Gives `node`, its later siblings and their descendants this line number. */
void tree_move_to_line(struct node *node, unsigned line);
/* Returns whether two trees have the same contents. The order of keys does not matter. */
bool tree_equal(const struct node *a, const struct node *b);
/* Returns true if `node` is `ancestor` or one of its descendants. */
bool tree_contains(const struct node *ancestor, const struct node *node);

/* Appends `node` as one line of YAML in flow style. */
void tree_write(const struct node *node, struct text *out);
/* Appends `text` as a scalar in flow style, quoted if necessary. */
void tree_write_text(const char *text, struct text *out);
/* Appends a newline and a key of a mapping with its value. A mapping gets one line for each key.
 * A top-level list that had a line for each item keeps them. */
void tree_write_entry(const struct node *entry, int indent, struct text *out);

/*
 * A key path is a list of components, separated by dots. In a list, a component is an item's number
 * (from 1), a group's name or an expectation's name. It may be omitted if the list has one item.
 * After `draw`, `sweep.vary` and `sweep.set`, the rest of the path is a single key.
 */

/* Returns the length of the first component. The dots of a range such as n1..n3 do not end it. */
size_t tree_path_component(const char *path);
/* Returns the value at `path`, or NULL if there is none. */
struct node *tree_path_find(struct node *root, const char *path);
/* Returns the value at the path `key->text`, and adds it as an empty scalar if it is missing. New
 * nodes get the line and column of `key`. Returns NULL after adding an error to `complaints`. */
struct node *tree_path_make(struct node *root, const struct node *key,
			    struct complaints *complaints);
/* Sets the value at `path` to the scalar `text`, unless it has one or `root` is no mapping. */
void tree_path_default(struct node *root, const char *path, const char *text);

/* Appends the text of a NODE_TEXT with its final newlines. */
void tree_exact_text(const struct node *node, struct text *out);

#endif

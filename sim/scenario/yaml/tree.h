/*
 * A YAML file as a tree of maps, lists and texts, each with its place in the file.
 *
 * Aliases and merge keys are expanded. Tags, second documents, duplicate keys and invalid UTF-8 are
 * refused. Every scalar stays text, as it was written.
 */
#ifndef SIM_SCENARIO_TREE_H
#define SIM_SCENARIO_TREE_H

#include "sim/scenario/yaml/complaints.h"

enum node_kind {
	NODE_TEXT,
	NODE_LIST,
	NODE_MAP,
	NODE_BROKEN /* complained about already */
};
struct node {
	enum node_kind kind;
	unsigned line, column; /* from 1 */
	bool open;             /* plain text in [] or {}: a comma may have cut it apart */
	char *text;            /* of NODE_TEXT */
	unsigned final_newlines; /* The number that were removed from the end of `text`. */
	struct node *first;    /* of a list its items; of a map its keys, each with a value */
	struct node *next;
	struct node *value;
	unsigned count; /* of items or keys */
};

enum { FILE_MAX = 1 << 20, NESTING_MAX = 12, MAP_KEYS_MAX = 128 };

/* NULL where it is no such tree; there may be complaints even where it is one. */
struct node *tree_read(const char *text, size_t size, struct complaints *);
void tree_free(struct node *);
struct node *tree_find(const struct node *map, const char *name); /* the value; or NULL */
struct node *tree_key(const struct node *map, const char *name);  /* the key; or NULL */

#endif

/*
 * Placeholders such as {{node}} in the texts of a scenario's `server` section. Only two braces
 * around letters, digits, `_` and `.` form a placeholder, so JSON and shell text need no escapes.
 */
#ifndef SIM_SERVER_CONFIG_PLACEHOLDERS_H
#define SIM_SERVER_CONFIG_PLACEHOLDERS_H

#include <jansson.h>
#include <stdint.h>

enum { PLACEHOLDER_WHY_MAX = 400 };

struct placeholder_scope {
	json_t *settings;          /* Of the whole cluster: see settings.h. */
	unsigned node, node_count; /* Over all groups. */
	bool in_client; /* Keeps {{key}} and the other placeholders that the client replaces. */
	char why[PLACEHOLDER_WHY_MAX]; /* The cause of the last failure. */
};

/*
 * Returns a new copy of `value` in which the placeholders of every string are replaced, or NULL
 * after an error. Keys are not changed. In an array, a string that is only a placeholder is
 * replaced by the placeholder's items, of which there may be none. Elsewhere, the items are joined
 * with spaces. The result is never split at spaces.
 */
json_t *placeholders_expand(struct placeholder_scope *scope, json_t *value);

/* Returns a new shallow copy of the settings for a scope. In it, the variables of the form
 * {members: A} list the set `members`, or all nodes if that is 0. {{member.NAME}} describes the
 * node `member`, unless that is negative. */
json_t *placeholders_with_members(json_t *settings, uint64_t members, int member);

/* Returns a new value that placeholders_expand() turns into exactly `text`. */
json_t *placeholders_literal(const char *text);
/* Returns the value of {{cwd}}, which the caller frees, or NULL if it is unknown. */
char *placeholders_directory(const json_t *settings);

/* Returns whether a variable may have this name. */
bool placeholders_name_is_free(const char *name);
/* Returns whether a group may have this name, which is the prefix in {{GROUP.NAME}}. */
bool placeholders_group_name_is_free(const char *name);

/* If `text` starts with a node's name, such as n2, sets its number from 0 and returns the rest.
 * Otherwise returns NULL. */
const char *placeholders_scan_node(const char *text, unsigned *node);

#endif

/*
 * Settings replace values in a scenario's YAML tree before it is read: `--set disk.sync=5ms`, or
 * the values of one point of a sweep. A setting is a key node: its text is a key path (see
 * tree_edit.h), and its value is the new value. The value `null` removes the key.
 *
 * Invariant: every setting either takes effect or causes an error.
 */
#ifndef SIM_SCENARIO_SETTING_H
#define SIM_SCENARIO_SETTING_H

#include "sim/scenario/yaml/tree.h"

enum { SETTINGS_MAX = 64, SETTING_ERROR_MAX = 500 };

/* Nodes from the command line have this line number, or a higher one. */
enum { FIRST_ORIGIN_LINE = 2 * FILE_MAX };

/* The settings of a command line. It starts zeroed, and setting_list_free() releases it. */
struct setting_list {
	unsigned count;
	struct node *settings[SETTINGS_MAX];
	/* The options that nodes came from. Such a node has a line number beyond any file's. */
	unsigned origin_count;
	char *origins[2 * SETTINGS_MAX];
};

/* Adds the argument of --set, "KEY=VALUE". Returns false with a message in `error`. */
bool setting_list_add(struct setting_list *list, const char *argument,
		      char error[SETTING_ERROR_MAX]);
/* Adds a setting of `path` to the YAML text `value`. Its errors will name `option` and `argument`.
 * Returns false with a message in `error`. */
bool setting_list_put(struct setting_list *list, const char *option, const char *argument,
		      const char *path, const char *value, char error[SETTING_ERROR_MAX]);
/* Returns the value that the list gives to exactly this path, or NULL. */
const struct node *setting_list_find(const struct setting_list *list, const char *path);
/* Fills the zeroed `copy` with a deep copy of `list`. */
void setting_list_copy(struct setting_list *copy, const struct setting_list *list);
void setting_list_free(struct setting_list *list);

/* Registers an option, such as "--vary" with "cluster.nodes", as a source of nodes. Sets the line
 * and column of `place`. Returns false with a message if there are too many. */
bool setting_add_origin(struct setting_list *list, const char *option, const char *argument,
			struct node *place, char error[SETTING_ERROR_MAX]);
/* Parses a YAML value. All its nodes get the line of `place`. Returns NULL with a message. */
struct node *setting_parse_value(const char *text, const struct node *place,
				 char error[SETTING_ERROR_MAX]);
/* Rewrites the errors and warnings about nodes from the command line to name their option. */
void setting_name_origins(const struct setting_list *list, struct complaints *complaints);

/* Checks the syntax and the first component of a key path. Returns false with a message. */
bool setting_check_path(const char *path, char error[SETTING_ERROR_MAX]);
/* Returns true if `path` is `section` or starts with "`section`.". */
bool setting_is_within(const char *path, const char *section);
/* Returns a value as the user would type it after "KEY=". The caller frees the string. */
char *setting_value_text(const struct node *value);
/* Returns "KEY=VALUE", which setting_list_add() reads back. The caller frees the string. */
char *setting_text(const struct node *setting);

/* Applies settings to `root`, shorter paths first, so their order does not matter. A key that is
 * set is removed from `draw`. Adds errors to `complaints`; `root` is then unusable. */
void settings_apply(struct node *root, struct node *const *settings, size_t count,
		    struct complaints *complaints);

/* Makes `name` stand for the scenario `text` in place of a file, until the process ends. Both are
 * copied. Errors in the text have no line, because the user cannot see it. */
void scenario_define(const char *name, const char *text);
/* Returns the text that scenario_define() has given to `name`, or NULL. */
const char *scenario_definition(const char *name);

/* Reads a file's tree. Resets `complaints`, and returns NULL if the file is not valid YAML. */
struct node *scenario_read_tree(const char *path, struct complaints *complaints);
/* Like scenario_read(), with the settings applied. */
struct scenario *scenario_read_with(const char *path, const struct setting_list *list,
				    struct complaints *complaints);

#endif

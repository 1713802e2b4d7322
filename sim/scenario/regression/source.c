/* See source.h. */
#include "sim/scenario/regression/source.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/path.h"
#include "sim/external/external.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/yaml/tree_edit.h"

static bool is_path(const struct node *node)
{
	return node && node->kind == NODE_TEXT && strchr(node->text, '/');
}

static unsigned copy_key(struct node *to, const struct node *from, const char *name,
			 enum source_copy how)
{
	const struct node *value = how == SOURCE_REMOVE ? NULL : tree_find(from, name);

	if (how == SOURCE_UPDATE && (!value || !tree_key(to, name)))
		return 0;
	tree_put(to, name, value);
	return value != NULL;
}

static struct node *first_group(const struct node *root)
{
	struct node *cluster = tree_find(root, "cluster");

	return cluster && cluster->kind == NODE_LIST ? cluster->first : cluster;
}

static const char *name_of(const struct node *group)
{
	const struct node *name = tree_find(group, "group");

	return name && name->text ? name->text : "group";
}

static bool has_server(const struct node *root)
{
	return tree_find(root, "server") || tree_find(first_group(root), "server");
}

unsigned source_copy_system(struct node *to, const struct node *from, enum source_copy how)
{
	/* The keys of a server can move between the top level and its groups. */
	const enum source_copy servers = how == SOURCE_UPDATE && has_server(to) && has_server(from)
						 ? SOURCE_REPLACE
						 : how;
	unsigned count = copy_key(to, from, "server", servers);

	count += copy_key(to, from, "maelstrom", how);
	count += copy_key(to, from, "plugins", how);
	count += copy_key(to, from, "base", how);
	if (how != SOURCE_UPDATE)
		count += copy_key(to, from, "directory", how);
	for (struct node *group = first_group(to); group; group = group->next) {
		const struct node *other = first_group(from);
		const bool single = other && !other->next && !first_group(to)->next;

		while (other && !single && strcmp(name_of(other), name_of(group)) != 0)
			other = other->next;
		if (!other)
			continue;
		count += copy_key(group, other, "server", servers);
		count += copy_key(group, other, "exec", how);
		if (how != SOURCE_UPDATE ||
		    (is_path(tree_find(other, "protocol")) && !tree_find(group, "exec")))
			count += copy_key(group, other, "protocol", how);
	}
	return count;
}

struct setting_list source_settings(const struct node *set)
{
	struct setting_list list = {0};
	char error[SETTING_ERROR_MAX];

	for (struct node *entry = set ? set->first : NULL; entry; entry = entry->next)
		if (entry->value && list.count < SETTINGS_MAX &&
		    setting_check_path(entry->text, error))
			list.settings[list.count++] = entry;
	return list;
}

struct node *source_read(const char *path, const struct node *set, struct complaints *complaints)
{
	const struct setting_list list = source_settings(set);
	struct stat file;

	if (stat(path, &file) != 0 || !S_ISREG(file.st_mode))
		return NULL;
	struct node *root = scenario_read_tree(path, complaints);

	if (complaints->count) {
		tree_free(root);
		return NULL;
	}
	/* A setting may refer to a part that the file no longer has. */
	settings_apply(root, list.settings, list.count, &(struct complaints){0});
	return root;
}

char *source_path(const struct node *root, const char *file)
{
	const struct node *source = tree_find(tree_find(root, "regression"), "source");

	if (!source || !source->text || !source->text[0])
		return NULL;
	char *directory = directory_choose(root, file), *path = path_join(directory, source->text);

	free(directory);
	return path;
}

/* The values that the search has chosen belong to the finding. */
static void keep_sampled(struct node *root, struct node *source)
{
	const struct node *draw = tree_find(source, "draw");
	struct node *server = tree_find(source, "server");

	if (server && !tree_find(server, "time_wait"))
		copy_key(server, tree_find(root, "server"), "time_wait", SOURCE_REPLACE);
	for (const struct node *key = draw && draw->kind == NODE_MAP ? draw->first : NULL; key;
	     key = key->next) {
		const struct node *value = setting_is_within(key->text, "draw")
						   ? NULL
						   : tree_path_find(root, key->text);
		struct node *place = value ? tree_path_make(source, key, &(struct complaints){0})
					   : NULL;

		if (place)
			tree_assign(place, value);
	}
}

/* The source's programs are relative to its own `directory`, if it has that key. */
static void follow_directory(struct node *root, const char *file, struct node *source, char *path)
{
	char *own = directory_choose(root, file), *other = directory_choose(source, path);
	struct node *named = tree_path_find(root, "regression.source");

	if (named && own && other && tree_find(source, "directory") && strcmp(own, other) != 0) {
		directory_make_absolute(source, path);
		copy_key(root, source, "directory", SOURCE_REPLACE);
		tree_assign(named,
			    &(struct node){NODE_TEXT, named->line, named->column, .text = path});
	}
	free(own);
	free(other);
}

static bool command_has_file(struct node *root, const char *name)
{
	const struct node *command = tree_path_find(root, "server.command");
	const char *text = command ? command->text : NULL;

	for (const char *at = text; at && name[0] && (at = strstr(at, name)); at++)
		if ((at == text || strchr(" /", at[-1])) && strchr(" ", at[strlen(name)]))
			return true;
	return false;
}

/* Returns whether the source's server has another name, and no longer uses a program of the finding
 * that still exists. A pass of that server would not show that the bug is fixed. */
static bool is_other_server(struct node *root, const char *file, struct node *source)
{
	const struct node *name = tree_path_find(root, "server.name");
	const struct node *files = tree_find(root, "host_files");

	if (!name || !files || tree_equal(name, tree_path_find(source, "server.name")))
		return false;
	char *directory = directory_choose(root, file);
	bool other = false;

	for (const struct node *item = files->first; item && !other; item = item->next) {
		const char *space = item->text ? strchr(item->text, ' ') : NULL;
		char *path = path_join(directory, space ? space + 1 : "");
		const char *slash = strrchr(path, '/'), *program = slash ? slash + 1 : path;

		other = command_has_file(root, program) && !command_has_file(source, program) &&
			access(path, F_OK) == 0;
		free(path);
	}
	free(directory);
	return other;
}

void source_follow(struct node *root, const char *file, const struct setting_list *list,
		   struct complaints *complaints)
{
	if (!tree_find(root, "regression") || complaints->count || external_selected())
		return;
	struct node *view = tree_copy(root, NULL), *before = tree_copy(root, NULL);
	struct reading reading = {.complaints = complaints};
	struct complaints errors = {0};

	settings_apply(view, list->settings, list->count, &(struct complaints){0});
	const struct node *named = tree_path_find(view, "regression.source");
	char *path = source_path(view, file);
	struct node *source = path ? source_read(path, tree_path_find(view, "regression.set"),
						 &errors)
				   : NULL;

	if (source && is_other_server(root, file, source)) {
		warn_of(&reading, named,
			"source: %s now describes another server, and is ignored; after a rename, "
			"update server.name in this file",
			named->text);
		tree_put(tree_find(root, "regression"), "source", NULL);
	} else if (source) {
		keep_sampled(root, source);
		tree_move_to_line(source, named->line);
		if (source_copy_system(root, source, SOURCE_UPDATE))
			follow_directory(root, file, source, path);
		if (!tree_equal(before, root))
			warn_of(&reading, named,
				"source: %s now describes the system differently, and replaces the "
				"copy in this file",
				named->text);
	} else if (errors.count) {
		refuse(&reading, named, "source: %s:%u: %s", named->text, errors.list[0].line,
		       errors.list[0].text);
	} else if (path) {
		warn_of(&reading, named,
			"source: there is no file %s, so this file's own description of the system "
			"applies; if it has moved, update this key",
			named->text);
	}
	tree_free(source);
	tree_free(before);
	tree_free(view);
	free(path);
}

/* See directory.h. */
#include "sim/scenario/directory.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "protocols/registry.h"

#include "sim/base/path.h"
#include "sim/plugin/plugin.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/scenario/json_schema.h"
#include "sim/scenario/sharing/mask.h"
#include "sim/scenario/yaml/tree_edit.h"

#define CWD "{{cwd}}"

enum { CANDIDATES_MAX = 8 };

/* ---- The files that a scenario names --------------------------------------------------------- */

/* A word without a dot or a slash counts only as a Python module, because a file such as `data`
 * could be in any folder. */
static bool is_in_folder(const char *word, const char *folder)
{
	const char *name = path_below(CWD, word) ? path_below(CWD, word) : word;
	struct text path = {0};

	if (name[0] == '/' || !name[strspn(name, "./")])
		return false;
	text_add(&path, "%s/%s%s", folder, name, strpbrk(word, "./") ? "" : ".py");
	bool found = access(path.bytes, F_OK) == 0;

	free(path.bytes);
	return found;
}

/* Counts the words at or below `node` that are relative paths of files in `folder`. With `all`
 * false, it looks only at the keys that describe programs. */
static unsigned count_files(const struct node *node, const char *folder, bool all)
{
	static const char *const keys[] = {"server", "maelstrom", "exec", "protocol", "plugins"};
	const char *rest = all && node->kind == NODE_TEXT ? node->text : "";
	unsigned count = 0;

	for (char *word; (word = path_next_word(&rest)); free(word))
		count += is_in_folder(word, folder);
	for (const struct node *item = node->first; item; item = item->next) {
		const struct node *value = item->value ? item->value : item;
		bool describes = all;

		/* In a sweep, a key is a path such as cluster.exec. */
		for (size_t i = 0; item->value && i < sizeof(keys) / sizeof(keys[0]); i++)
			describes |= strstr(item->text, keys[i]) != NULL;
		if (item->value && strstr(item->text, "protocol") &&
		    (value->kind != NODE_TEXT || !strchr(value->text, '/')))
			describes = false;
		count += count_files(value, folder, describes);
	}
	return count;
}

/* Returns whether a text or a key at or below `node` equals `text`. */
static bool mentions(const struct node *node, const char *text)
{
	bool found = node->text && strcmp(node->text, text) == 0;

	for (const struct node *item = node->first; item && !found; item = item->next)
		found = mentions(item, text);
	return found || (node->value && mentions(node->value, text));
}

/* ---- Reading --------------------------------------------------------------------------------- */

/* Returns the real path of a candidate, or NULL if it is no folder. */
static char *real_folder(const struct node *candidate, const char *file)
{
	if (candidate->kind != NODE_TEXT || !candidate->text[0])
		return NULL;
	if (strcmp(candidate->text, CWD) == 0)
		return realpath(".", NULL);
	char *base = path_folder_of(file), *path = path_join(base, candidate->text);
	char *real = realpath(path, NULL);
	struct stat status;

	free(base);
	free(path);
	if (real && stat(real, &status) == 0 && S_ISDIR(status.st_mode))
		return real;
	free(real);
	return NULL;
}

/* Returns whether the tree is a saved finding whose source is in `folder`. */
static bool has_source(const struct node *root, const char *folder)
{
	const struct node *source = tree_find(tree_find(root, "regression"), "source");

	return source && source->text && is_in_folder(source->text, folder);
}

char *directory_choose(const struct node *root, const char *file)
{
	const struct node *node = tree_find(root, "directory");
	char *best = NULL;
	unsigned most = 0;

	if (!node)
		return realpath(".", NULL);
	if (node->kind != NODE_LIST)
		return real_folder(node, file);
	for (const struct node *item = node->first; item && node->count <= CANDIDATES_MAX;
	     item = item->next) {
		char *folder = real_folder(item, file);
		unsigned count = folder ? count_files(root, folder, false) +
						  has_source(root, folder)
					: 0;

		if (best && count <= most) {
			free(folder);
			continue;
		}
		free(best);
		best = folder;
		most = count;
	}
	return best;
}

static bool names_plugin_path(const struct node *root)
{
	const struct node *protocol = tree_find(tree_find(root, "cluster"), "protocol");

	return protocol && protocol->kind == NODE_TEXT && strchr(protocol->text, '/');
}

/* --plugin, or a path in `protocol`, selects another build of the protocol. */
static bool has_other_plugin(const struct node *root)
{
	bool found = names_plugin_path(root);

	for (unsigned i = 0; plugin_path(i); i++)
		found |= !plugin_is_named(i);
	return found;
}

/* Finds the protocol that has replaced that of the plug-in `path`: a similar one from the same
 * file, or from any plug-in if that file is gone. */
static void find_renamed(struct regression *regression, const struct node *cluster,
			 const char *path)
{
	char why[PLUGIN_WHY_MAX];

	for (unsigned i = 0; plugin_path(i); i++) {
		const struct protocol *protocol = plugin_protocol(plugin_path(i), why);

		if (!protocol || mentions(cluster, protocol->name))
			continue;
		if (!path_is_same_file(plugin_path(i), path) && access(path, F_OK) == 0)
			continue;
		regression->omits_plugin |= registry_brought(protocol);
		if (regression_resembles(regression, protocol))
			regression->renamed = protocol;
	}
}

static void load_plugins(struct reading *reading, const struct node *root)
{
	const struct node *list = tree_find(root, "plugins");
	char why[PLUGIN_WHY_MAX];

	if (!list || !expect_few(reading, "plugins", list, NODE_LIST, PLUGINS_MAX))
		return;
	if (list->count && names_plugin_path(root))
		ignored_warn_of(reading, list, "plugins", "cluster.protocol names a plug-in");
	for (const struct node *item = list->first; item; item = item->next) {
		if (!expect_kind(reading, "plugins", item, NODE_TEXT))
			continue;
		char *path = path_join(reading->scenario->directory, item->text);

		if (!has_other_plugin(root) && !plugin_protocol(path, why)) {
			refuse(reading, item, "%s: %s", path, why);
			reading->lacks_plugin = true;
		} else if (!has_other_plugin(root)) {
			reading->scenario->listed_plugins |= 1U << plugin_find(path);
		}
		if (tree_find(root, "cluster"))
			find_renamed(&reading->scenario->regression, tree_find(root, "cluster"),
				     path);
		free(path);
	}
}

/* Returns whether a saved scenario is beside programs, but selects those of another folder. */
static bool is_ambiguous(const struct node *root, const char *file, const char *chosen)
{
	char *own = path_folder_of(file);
	const unsigned count = count_files(root, own, false);
	const bool ambiguous = tree_find(root, "directory")->kind == NODE_LIST && count &&
			       count >= count_files(root, chosen, false) &&
			       !path_is_same_file(own, chosen);

	free(own);
	return ambiguous;
}

void directory_resolve(struct reading *reading, const struct node *root)
{
	const struct node *node = tree_find(root, "directory");
	char *folder = node ? directory_choose(root, reading->scenario->path) : NULL;

	if (node && !folder && node->kind != NODE_BROKEN)
		refuse(reading, node,
		       "directory: there is no such folder; accepted: a path from the folder of "
		       "this "
		       "file, or a list of up to %d such paths",
		       CANDIDATES_MAX);
	if (folder && is_ambiguous(root, reading->scenario->path, folder))
		warn_of(reading, node,
			"directory: the programs come from %s, although the folder of this file "
			"has "
			"them too; if the file has moved, correct this key",
			folder);
	if (folder)
		mask_add_directory(folder);
	if (folder && !path_is_same_file(folder, "."))
		reading->scenario->directory = folder;
	else
		free(folder);
	load_plugins(reading, root);
}

void directory_make_absolute(struct node *root, const char *file)
{
	struct node *node = tree_find(root, "directory");
	char *folder = node ? directory_choose(root, file) : NULL;

	if (folder)
		tree_assign(node,
			    &(struct node){NODE_TEXT, node->line, node->column, .text = folder});
	free(folder);
}

/* directory_resolve() has read both keys, because their effect depends on other keys. */
bool read_directory(struct reading *reading, const struct key *key, const struct node *node,
		    void *base)
{
	(void)reading, (void)key, (void)node, (void)base;
	return true;
}

/* ---- Writing --------------------------------------------------------------------------------- */

void emit_directory(const struct writing *to, struct text *out)
{
	if (to->scenario->directory)
		tree_write_text(to->scenario->directory, out);
}

json_t *schema_of_paths(const struct key *key)
{
	json_t *list = json_pack("{s:s, s:o}", "type", "array", "items", json_typed("string"));

	return key->type == TYPE_DIRECTORY ? json_any_of(json_typed("string"), list) : list;
}

/* Returns the line of a top-level key, or the end of the text. Ordeal writes the keys of this file
 * on one line each. */
static const char *find_line(const char *text, const char *key)
{
	while (*text && !(strncmp(text, key, strlen(key)) == 0 && text[strlen(key)] == ':')) {
		text += strcspn(text, "\n");
		text += *text != '\0';
	}
	return text;
}

static const char *after_line(const char *line)
{
	line += strcspn(line, "\n");
	return line + (*line != '\0');
}

char *scenario_text_with_key(const char *text, const char *key, const char *value)
{
	const char *start = find_line(text, key), *end = after_line(start);
	struct text out = {0};

	if (!*start)
		start = end = after_line(
			find_line(text, *find_line(text, "name") ? "name" : "scenario"));
	text_append(&out, text, (size_t)(start - text));
	if (value)
		text_add(&out, "%s: %s\n", key, value);
	text_add(&out, "%s", end);
	return out.bytes;
}

bool scenario_texts_match(const char *a, const char *b)
{
	char *first = scenario_text_with_key(a, "directory", NULL),
	     *second = scenario_text_with_key(b, "directory", NULL);
	bool match = strcmp(first, second) == 0;

	free(first);
	free(second);
	return match;
}

/* Appends the list of loaded plug-ins whose protocol the scenario uses by name, if there is any. */
static void list_plugins(const struct node *root, const char *directory, struct text *out)
{
	char why[PLUGIN_WHY_MAX];

	for (unsigned i = 0; plugin_path(i); i++) {
		const struct protocol *protocol = plugin_protocol(plugin_path(i), why);
		char *real = realpath(plugin_path(i), NULL);

		if (protocol && real && mentions(root, protocol->name)) {
			const char *below = path_below(directory, real);
			char *path = path_join(".", below ? below : real);

			text_add(out, "%s", out->size ? ", " : "[");
			tree_write_text(path, out);
			free(path);
		}
		free(real);
	}
	if (out->size)
		text_add(out, "]");
}

/* The second candidate keeps a file working that the user copies to another folder. */
static char *with_directory(const char *text, const char *directory, const char *to)
{
	struct stat status;
	bool is_stream = !to || (stat(to, &status) == 0 && !S_ISREG(status.st_mode));
	char *folder = is_stream ? NULL : path_folder_of(to);
	char *path = folder ? path_relative(folder, directory) : copy_text(directory);
	struct text value = {0};

	text_add(&value, "[");
	tree_write_text(path, &value);
	text_add(&value, ", \"" CWD "\"]");
	char *result = scenario_text_with_key(text, "directory", value.bytes);

	free(value.bytes);
	free(path);
	free(folder);
	return result;
}

static char *move(const char *text, const char *from, const char *to, bool lists_plugins)
{
	struct complaints ignored = {0};
	struct node *root = tree_read(text, strlen(text), &ignored);
	char *directory = root && root->kind == NODE_MAP ? directory_choose(root, from ? from : "")
							 : NULL;
	struct text plugins = {0};

	if (directory && lists_plugins)
		list_plugins(root, directory, &plugins);
	char *result = plugins.size ? scenario_text_with_key(text, "plugins", plugins.bytes)
				    : copy_text(text);

	if (directory && (plugins.size || tree_find(root, "directory") || mentions(root, "exec") ||
			  count_files(root, directory, false) || has_source(root, directory))) {
		char *listed = result;

		result = with_directory(listed, directory, to);
		free(listed);
	}
	free(plugins.bytes);
	free(directory);
	tree_free(root);
	return result;
}

char *scenario_text_moved(const char *text, const char *from, const char *to)
{
	return move(text, from, to, false);
}

void scenario_text_save(FILE *out, const char *text, const char *from)
{
	char to[32];

	snprintf(to, sizeof(to), "/proc/self/fd/%d", fileno(out));
	char *moved = move(text, from, to, true);

	fputs(moved, out);
	free(moved);
}

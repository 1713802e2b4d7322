/* See mask.h. */
#include "sim/scenario/sharing/mask.h"

#include <assert.h>
#include <ctype.h>
#include <regex.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/base/shell.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/yaml/tree_edit.h"

/* Shorter values, such as "1", "debug" and "localhost", also occur in a log by chance. */
enum { SEARCHED_VALUE_MIN = 8, SEARCHED_WORD_MIN = 16 };

static json_t *searched_values; /* Maps a text to its replacement. */
static json_t *known_projects;  /* Its keys are absolute paths. */
static struct text known_names; /* Of scenarios. Paths and commands need them as they are. */

/* ---- Replacing text -------------------------------------------------------------------------- */

static bool continues_name(const char *rest)
{
	const unsigned char next = (unsigned char)rest[*rest == '.'];

	return isalnum(next) || next == '_' || next == '-' || next > 127;
}

/* Frees `text`. A path must not be the start of a longer name. */
static char *replace_all(char *text, const char *old, const char *replacement, bool is_path)
{
	struct text result = {0};
	const char *copied = text;

	for (const char *at = text; (at = strstr(at, old)); at += strlen(old)) {
		if (is_path && continues_name(at + strlen(old)))
			continue;
		text_add(&result, "%.*s%s", (int)(at - copied), copied, replacement);
		copied = at + strlen(old);
	}
	if (copied == text)
		return text;
	text_add(&result, "%s", copied);
	free(text);
	return result.bytes;
}

/* Frees `text`. A top-level folder such as /tmp names no user, and each node has its own. */
static char *replace_folder(char *text, const char *folder, const char *replacement)
{
	char *real = folder && strchr(text, '/') ? realpath(folder, NULL) : NULL;
	const char *const names[] = {getenv("PWD"), folder, real}; /* Two may contain links. */

	for (size_t i = 0; real && i < sizeof(names) / sizeof(names[0]); i++)
		if (names[i] && names[i][0] == '/' && strrchr(names[i], '/') != names[i] &&
		    strrchr(names[i], '/')[1] && strstr(text, names[i]) &&
		    path_is_same_file(names[i], real))
			text = replace_all(text, names[i], replacement, true);
	free(real);
	return text;
}

char *mask_paths(const char *text, const char *project, const char *for_project,
		 const char *for_home)
{
	return replace_folder(replace_folder(copy_text(text), project, for_project), getenv("HOME"),
			      for_home);
}

char *mask_project(const char *directory)
{
	char *here = realpath(".", NULL);

	if (here && (!directory || (strrchr(here, '/') != here && path_below(here, directory))))
		return here;
	free(here);
	return copy_text(directory ? directory : "/");
}

/* ---- Known values and projects --------------------------------------------------------------- */

void mask_add_directory(const char *directory)
{
	char *project = mask_project(directory);

	if (!known_projects)
		known_projects = json_object();
	json_object_set_new_nocheck(known_projects, project, json_null());
	free(project);
}

void mask_add_name(const char *name)
{
	if (!known_names.size || !strstr(known_names.bytes, name))
		text_add(&known_names, "%s\n", name);
}

static void add_searched_value(const char *name, const char *value)
{
	const bool is_word = !value[strspn(value, "abcdefghijklmnopqrstuvwxyz")] ||
			     !value[strspn(value, "0123456789.")];

	if (strlen(value) < (is_word ? SEARCHED_WORD_MIN : SEARCHED_VALUE_MIN) ||
	    !strcmp(value, MASKED_VALUE))
		return;
	json_t *string = json_string(value);
	char *quoted = json_dumps(string, JSON_ENCODE_ANY);
	/* The replacement must be valid within a JSON string. */
	json_t *replacement = json_sprintf("${%.*s}", (int)strcspn(name, "\"\\\t\r\n"), name);

	if (!searched_values)
		searched_values = json_object();
	json_object_set_nocheck(searched_values, value, replacement);
	if (quoted)
		json_object_setn(searched_values, quoted + 1, strlen(quoted) - 2, replacement);
	json_decref(replacement);
	json_decref(string);
	free(quoted);
}

/* The parts count too, because lines get wrapped and placeholders get replaced. */
void mask_add_variable(const char *name, const char *value)
{
	char *copy = copy_text(value);

	add_searched_value(name, value);
	for (char *rest = copy; rest;)
		add_searched_value(name, strsep(&rest, " \t\r\n{}"));
	free(copy);
}

/* ---- Trees ----------------------------------------------------------------------------------- */

/* The path may have a prefix, such as that of a group or of `regression.set`. */
static bool is_variable_path(const char *path)
{
	static regex_t pattern;
	static bool is_compiled;

	if (!strstr(path, ".env"))
		return false;
	if (!is_compiled &&
	    regcomp(&pattern, "(^|\\.)(server(\\.processes(\\.[^.]+)?)?|maelstrom)\\.env(\\.|$)",
		    REG_EXTENDED | REG_NOSUB) != 0)
		out_of_memory();
	is_compiled = true;
	return regexec(&pattern, path, 0, NULL, 0) == 0;
}

struct tree_masking {
	char *project;  /* NULL if paths stay as they are. */
	char *relative; /* The path from the scenario's directory to the project. */
	bool changed;
};

static char *masked_scalar(const struct tree_masking *masking, const char *path, const char *text)
{
	if (is_variable_path(path) && strcmp(text, "null") != 0) { /* `null` removes a key. */
		mask_add_variable(strstr(path, ".env.") ? strstr(path, ".env.") + 5 : "env", text);
		return copy_text(MASKED_VALUE);
	}
	if (!masking->project)
		return copy_text(text);
	/* A supervised program starts in the folder of its node. */
	const bool is_supervised = strstr(path, "server.") || strstr(path, "maelstrom.") ||
				   strstr(path, "faults.command");
	char *project = !is_supervised                    ? copy_text(masking->relative)
			: !strcmp(masking->relative, ".") ? copy_text("{{cwd}}")
							  : path_join("{{cwd}}", masking->relative);
	char *result = mask_paths(text, masking->project, project, "~");

	free(project);
	return result;
}

static void mask_tree(struct tree_masking *masking, const char *path, struct node *node)
{
	for (struct node *item = node->first; item; item = item->next) {
		char *inner = item->value ? text_printf("%s.%s", path, item->text) : NULL;

		mask_tree(masking, inner ? inner : path, inner ? item->value : item);
		free(inner);
	}
	if (node->kind != NODE_TEXT)
		return;
	char *text = masked_scalar(masking, path, node->text);

	if (!strcmp(text, MASKED_VALUE))
		node->final_newlines = 0;
	masking->changed |= strcmp(text, node->text) != 0;
	free(node->text);
	node->text = text;
}

bool mask_affects_setting(const struct node *setting)
{
	struct tree_masking masking = {0};
	struct node *value = tree_copy(setting->value, NULL);

	mask_tree(&masking, setting->text, value);
	tree_free(value);
	return masking.changed;
}

/* ---- Scenarios ------------------------------------------------------------------------------- */

/* A path from a result folder outside the project would spell out the project's location. */
static void mask_directory(struct tree_masking *masking, struct node *root, const char *file)
{
	char *folder = path_folder_of(file);

	if (tree_find(root, "directory") && !(folder && path_below(masking->project, folder))) {
		tree_put(root, "directory", &(struct node){NODE_TEXT, .text = (char[]){"{{cwd}}"}});
		masking->changed = true;
	}
	free(folder);
}

/* Returns the scenario `root`, after the comments with which `original` begins. */
static char *rewritten_scenario(const char *original, const struct node *root)
{
	const char *end = original;
	struct text entries = {0};

	while ((*end == '#' || *end == '\n') && strchr(end, '\n'))
		end = strchr(end, '\n') + 1;
	char *comments = text_printf("%.*s", (int)(end - original), original);
	char *heading = mask_text(comments);

	for (const struct node *entry = root->first; entry; entry = entry->next)
		tree_write_entry(entry, 0, &entries);
	assert(entries.bytes);
	char *text = text_printf("%s%s\n", heading, entries.bytes + strlen("\n"));

	free(entries.bytes);
	free(heading);
	free(comments);
	return text;
}

char *mask_scenario(const char *text, const char *file)
{
	struct node *root = tree_read(text, strlen(text), &(struct complaints){0});

	if (!root || root->kind != NODE_MAP) {
		tree_free(root);
		return NULL;
	}
	char *directory = directory_choose(root, file);
	struct tree_masking masking = {.project = mask_project(directory)};

	masking.relative = path_relative(directory ? directory : masking.project, masking.project);
	const struct node *name = tree_find(root, "name");

	if (name && name->kind == NODE_TEXT)
		mask_add_name(name->text);
	mask_add_directory(directory);
	mask_directory(&masking, root, file);
	mask_tree(&masking, "", root);
	char *masked = masking.changed ? rewritten_scenario(text, root) : copy_text(text);

	free(masking.relative);
	free(masking.project);
	free(directory);
	tree_free(root);
	return masked;
}

/* ---- Commands and other text ----------------------------------------------------------------- */

/* Returns the masked argument of --set or --vary, or NULL if it has no variable. */
static char *masked_argument(char *argument, bool is_setting)
{
	char *path = strsep(&argument, "=");
	struct node *value = argument && is_setting ? tree_read(argument, strlen(argument),
								&(struct complaints){0})
						    : NULL;
	struct tree_masking masking = {0};
	char *result = NULL;

	if (value)
		mask_tree(&masking, path, value);
	if (masking.changed)
		result = setting_text(&(struct node){.text = path, .value = value});
	else if (argument && !value &&
		 (is_variable_path(path) || strstr(argument, ".env") || strstr(argument, "env:")))
		result = text_printf("%s=" MASKED_VALUE, path);
	tree_free(value);
	return result;
}

/* A result folder stores its command as text, and so do the reports of a run. */
static char *mask_options(const char *text)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);
	const char *copied = text;

	for (const char *at = text; (at = strstr(at, "--"));) {
		const bool is_setting = !strncmp(at, "--set ", strlen("--set "));

		if (!is_setting && strncmp(at, "--vary ", strlen("--vary ")) != 0) {
			at++;
			continue;
		}
		const char *space = strchr(at, ' ');

		at = space + 1;
		char *argument = shell_read_word(&at);
		char *masked = masked_argument(argument, is_setting);

		if (masked) {
			fwrite(copied, 1, (size_t)(space - copied), out);
			shell_word(out, masked);
			copied = at;
		}
		free(masked);
		free(argument);
	}
	fputs(copied, out);
	return text_stream_close(&stream);
}

/* Returns the longest key that `text` contains and `done` lacks, and adds it to `done`. */
static const char *longest_key_in(const char *text, json_t *keys, json_t *done)
{
	const char *longest = NULL, *key;
	json_t *value;

	json_object_foreach (keys, key, value)
		if ((!longest || strlen(key) > strlen(longest)) && !json_object_get(done, key) &&
		    strstr(text, key))
			longest = key;
	if (longest)
		json_object_set_new_nocheck(done, longest, json_null());
	return longest;
}

char *mask_text(const char *text)
{
	char *result = mask_options(text);
	json_t *done = json_object();

	for (const char *value; (value = longest_key_in(result, searched_values, done));)
		if (!known_names.size || !strstr(known_names.bytes, value))
			result = replace_all(
				result, value,
				json_string_value(json_object_get(searched_values, value)), false);
	for (const char *project; (project = longest_key_in(result, known_projects, done));)
		result = replace_folder(result, project, ".");
	char *here = mask_project(NULL), *masked = mask_paths(result, here, ".", "~");

	json_decref(done);
	free(here);
	free(result);
	return masked;
}

json_t *mask_json(json_t *value)
{
	if (json_is_string(value)) {
		char *text = mask_text(json_string_value(value));
		json_t *string = json_string_nocheck(text);

		free(text);
		return string;
	}
	json_t *copy = json_is_object(value) ? json_object() : json_copy(value), *member;
	const char *key;

	for (size_t i = 0; i < json_array_size(value); i++)
		json_array_set_new(copy, i, mask_json(json_array_get(value, i)));
	json_object_foreach (value, key, member) {
		char *name = mask_text(key);

		json_object_set_new_nocheck(copy, name, mask_json(member));
		free(name);
	}
	return copy;
}

/*
 * Finds the files of the programs before any run: see program_files.h.
 *
 * The supervisor later reports each file that a server opens. An external node is not supervised,
 * so its modules are found by following the names in its command and in its scripts.
 */
#include "sim/search/database/program_files.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/server_config/placeholders.h"
#include "sim/server_config/settings.h"

enum { SCRIPT_BYTES_MAX = 1 << 20, DEPTH_MAX = 32, FILES_MAX = 4096 };

static bool has_type(const char *path, mode_t type)
{
	struct stat status;

	return stat(path, &status) == 0 && (status.st_mode & S_IFMT) == type;
}

/* Adds the program that a bare name starts. `list` is a value of PATH, or NULL. */
static void add_from_path(struct program_files *files, const char *name, const char *list)
{
	char *copy = copy_text(list ? list : ""), *rest = copy;
	char *label = path_join("$PATH", name);
	bool found = strchr(name, '/') || json_object_get(files->digests, label);

	for (const char *folder; !found && (folder = strsep(&rest, ":"));) {
		char *path = path_join(folder, name);

		found = folder[0] == '/' && access(path, X_OK) == 0 &&
			program_files_add(files, label, path);
		free(path);
	}
	free(label);
	free(copy);
}

/* ---- External nodes -------------------------------------------------------------------------- */

struct search {
	struct program_files *files;
	const char *directory; /* Where the command runs. */
	json_t *seen;          /* The real paths that have been visited. */
	json_t *roots;         /* An array of the folders in which modules are searched. */
	unsigned depth;
};

static const char *extension_of(const char *path)
{
	const char *dot = strrchr(strrchr(path, '/'), '.');

	return dot ? dot : "";
}

static bool is_code(const char *path)
{
	static const char extensions[] =
		" .beam .c .cjs .class .clj .cpp .dll .erl .ex .exs .go .h "
		".jar .java .js .lua .mjs .php .pl .pm .py .rb .rs .sh .so "
		".ts .wasm ";
	char word[16];

	snprintf(word, sizeof(word), " %.12s ", extension_of(path));
	return strstr(extensions, word) || access(path, X_OK) == 0;
}

static void visit(struct search *search, const char *path, const char *extension);

/* Visits the files that a word of the script `script` can name: `a.b` is also a/b.py, and `.b` is
 * b.py. */
static void follow_word(struct search *search, const char *script, const char *word, bool is_shell)
{
	const char *extension = extension_of(script);
	char *module = copy_text(word + (strchr(word, '/') ? 0 : strspn(word, ".")));
	char *folder = path_folder_of(script);
	struct text path = {0};

	for (char *dot = module; !strchr(word, '/') && (dot = strchr(dot, '.'));)
		*dot = '/';
	if (word[0] == '/' || word[0] == '$') /* It follows a variable, as in $dir/node.py. */
		word += strcspn(word, "/");
	for (size_t i = 0; module[strspn(module, "./")] && i <= json_array_size(search->roots);
	     i++) {
		const char *root = i ? json_string_value(json_array_get(search->roots, i - 1))
				     : folder;

		path.size = 0;
		text_add(&path, "%s/%s", root, word + strspn(word, "/"));
		if (has_type(path.bytes, S_IFREG) && is_code(path.bytes))
			visit(search, path.bytes, NULL);
		path.size = 0;
		text_add(&path, "%s/%s", root, module);
		if (!is_shell && extension[0] && has_type(path.bytes, S_IFDIR))
			visit(search, path.bytes, extension);
		text_add(&path, "%s", is_shell ? ".py" : extension);
		if (has_type(path.bytes, S_IFREG))
			visit(search, path.bytes, NULL);
	}
	free(path.bytes);
	free(folder);
	free(module);
}

static bool is_import(const char *line)
{
	static const char *const keywords[] = {"import", "require", "include", "dofile", "use "};

	for (size_t i = 0; i < sizeof(keywords) / sizeof(keywords[0]); i++)
		if (strstr(line, keywords[i]))
			return line[strspn(line, " \t")] != '#' || strstr(line, "#include");
	return strstr(line, "} from ") != NULL;
}

static void follow_script(struct search *search, const char *script)
{
	struct input input;

	if (!input_read(script, SCRIPT_BYTES_MAX, &input))
		return;
	char *rest = strlen(input.text) == input.size ? input.text : NULL; /* Else it is binary. */
	bool is_shell = strcmp(extension_of(script), ".sh") == 0 ||
			(rest && rest[0] == '#' && memmem(rest, strcspn(rest, "\n"), "sh", 2));

	for (const char *line; (line = strsep(&rest, "\n"));) {
		if (is_shell ? line[0] == '#' : !is_import(line))
			continue;
		for (char *word; (word = path_next_word(&line)); free(word))
			follow_word(search, script, word, is_shell);
	}
	free(input.text);
}

static void visit_folder(struct search *search, const char *path, const char *extension)
{
	struct dirent **entries = NULL;
	int count = scandir(path, &entries, NULL, alphasort);

	for (int i = 0; i < count; i++) {
		char *inner = path_join(path, entries[i]->d_name);
		bool is_wanted = extension ? !strcmp(extension_of(inner), extension)
					   : is_code(inner);

		if (!program_files_is_clutter(entries[i]->d_name) &&
		    (is_wanted || has_type(inner, S_IFDIR)))
			visit(search, inner, extension);
		free(inner);
		free(entries[i]);
	}
	free((void *)entries);
}

/* Of a folder, it visits the files with this `extension`, or all code if that is NULL. */
static void visit(struct search *search, const char *path, const char *extension)
{
	char *real = realpath(path, NULL);

	if (real && !json_object_get(search->seen, real) && search->depth < DEPTH_MAX &&
	    json_object_size(search->seen) < FILES_MAX) {
		json_object_set_new_nocheck(search->seen, real, json_true());
		search->depth++;
		if (has_type(real, S_IFDIR))
			visit_folder(search, real, extension);
		else if (program_files_add(search->files, NULL, real))
			follow_script(search, real);
		search->depth--;
	}
	free(real);
}

/* The name of a symbolic link is kept too, because the link can be changed. */
static void add_argument(struct search *search, const char *word)
{
	char *path = path_join(search->directory, word);
	const char *name = program_files_add(search->files, NULL, path);

	if (name && !is_code(path)) {
		program_files_doubt(search->files, name);
		follow_script(search, path);
	} else if (name || (word[0] != '/' && has_type(path, S_IFDIR))) {
		visit(search, path, NULL);
	} else {
		char *script = path_join(search->directory, "command.py"); /* For python -m. */

		follow_word(search, script, word, false);
		free(script);
	}
	free(path);
}

static void add_roots(struct search *search, const char *text)
{
	for (char *word; text && (word = path_next_word(&text)); free(word)) {
		char *path = path_join(search->directory, word);

		if (has_type(path, S_IFDIR))
			json_array_append_new(search->roots, json_string_nocheck(path));
		free(path);
	}
}

/* Returns whether the word at `at` of a shell command receives output. */
static bool is_redirected(const char *command, const char *at)
{
	while (at > command && strchr(" \"'", at[-1]))
		at--;
	return at > command && at[-1] == '>';
}

static void add_external(struct program_files *files, const struct external_program *program,
			 const char *directory)
{
	static const char *const variables[] = {"PYTHONPATH", "NODE_PATH", "RUBYLIB", "PERL5LIB"};
	struct search search = {files, directory, json_object(), json_array(), 0};
	const char *rest = program->command;
	char *mapped = copy_text(program->mapped), *lines = mapped;

	add_roots(&search, ".");
	add_roots(&search, program->command);
	for (size_t i = 0; i < sizeof(variables) / sizeof(variables[0]); i++)
		add_roots(&search, getenv(variables[i]));
	for (char *word; (word = path_next_word(&rest)); free(word)) {
		if (is_redirected(program->command, rest - strlen(word)))
			continue;
		add_from_path(files, word, getenv("PATH"));
		add_argument(&search, word);
	}
	for (const char *path; (path = strsep(&lines, "\n")) && *path;)
		program_files_add(files, NULL, path);
	free(mapped);
	json_decref(search.seen);
	json_decref(search.roots);
}

/* ---- Servers --------------------------------------------------------------------------------- */

static void add_host_path(struct program_files *files, const char *path, bool in_command)
{
	if (path[0] != '/')
		return;
	files->sees_directory |= path_below(files->directory, path) != NULL;
	if (has_type(path, S_IFDIR))
		program_files_name_folder(files, path);
	else if (in_command)
		program_files_add(files, NULL, path);
}

/* Adds the programs and the files of the commands below `value`, and notes all folders. */
static void add_settings(struct program_files *files, const char *directory, json_t *value,
			 bool in_command)
{
	const char *text = json_string_value(value), *key;
	const char *program = in_command ? json_string_value(json_array_get(value, 0)) : NULL;
	json_t *member;

	if (program) {
		char *path = path_join(directory, program);

		add_from_path(files, program, getenv("PATH"));
		if (strchr(program, '/'))
			add_host_path(files, path, true);
		free(path);
	}
	if (text)
		add_host_path(files, text, in_command);
	for (char *word; text && (word = path_next_word(&text)); free(word))
		add_host_path(files, word, in_command);
	for (size_t i = 0; i < json_array_size(value); i++)
		add_settings(files, directory, json_array_get(value, i), in_command);
	json_object_foreach (value, key, member)
		add_settings(files, directory, member,
			     !strcmp(key, "command") || !strcmp(key, "upgrade") ||
				     !strcmp(key, "setup"));
}

/* The files of a group's first node suffice, because runs report those of the others. */
static void add_group(struct program_files *files, json_t *settings, unsigned index,
		      const char *directory)
{
	json_t *group = settings_of_group(settings, index), *member;
	const unsigned first = (unsigned)json_get_integer(group, "first_node");
	const char *key;

	json_object_foreach (group, key, member) {
		if (!strcmp(key, "groups"))
			continue;
		struct placeholder_scope scope = {settings, first, first + 1, true, ""};
		json_t *own = json_pack("{s:O}", key, member), *expanded = NULL;

		/* A placeholder can name a later node, or a variable that the last one lacks. */
		for (; !expanded && scope.node_count <= PROCESSES_MAX; scope.node_count++)
			expanded = placeholders_expand(&scope, own);
		add_settings(files, directory, expanded, false);
		json_decref(expanded);
		json_decref(own);
	}
}

static void add_server(struct program_files *files, const struct external_program *program,
		       const char *directory)
{
	json_t *hello = json_loads(program->hello_event, 0, NULL);
	json_t *settings = json_object_get(hello, "settings");

	for (unsigned i = 0; i < settings_group_count(settings); i++)
		add_group(files, settings, i, directory);
	json_decref(hello);
}

void program_files_find(struct program_files *files, const char *database)
{
	char *working = realpath(".", NULL);
	struct external_program program;

	*files = (struct program_files){.database = copy_text(database),
					.digests = json_object(),
					.folders = json_object(),
					.doubtful = json_object()};
	for (size_t i = 0; external_program_at(i, &program); i++) {
		const char *directory = program.directory ? program.directory
					: working         ? working
							  : "/";

		if (!files->directory)
			files->directory = copy_text(directory);
		(program.hello_event ? add_server : add_external)(files, &program, directory);
	}
	for (unsigned i = 0; plugin_path(i); i++) {
		struct text name = {0};

		text_add(&name, PROGRAM_FILES_PLUGIN "%s", basename(plugin_path(i)));
		json_object_set_new_nocheck(files->digests, name.bytes,
					    json_sprintf("%016" PRIx64, plugin_digest(i)));
		free(name.bytes);
	}
	if (!files->directory)
		files->directory = copy_text("/");
	free(working);
}

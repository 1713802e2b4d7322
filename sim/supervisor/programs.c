/* Finds and starts a node's commands, and writes their configuration files. */
#include <errno.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/server_config/placeholders.h"
#include "sim/supervisor/clients/sql.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/findings/findings.h"
#include "sim/supervisor/kernel/file.h"
#include "sim/supervisor/node.h"
#include "sim/supervisor/recorder.h"
#include "sim/supervisor/search_path.h"

/* Debian keeps these programs out of PATH, so that several versions can be installed. */
#define VERSIONED_PATH "/usr/lib/postgresql/*/bin"

/* ---- Host files ------------------------------------------------------------------------------ */

/* Exposes the regular files that the texts below `value` name with absolute paths. A directory is
 * left hidden, because it may be one in which the server writes. */
static void expose_named_files(struct files *files, json_t *value)
{
	static const char separators[] = " \t\r\n=:,;\"'";
	const char *key;
	json_t *member;
	struct stat status;

	for (size_t i = 0; i < json_array_size(value); i++)
		expose_named_files(files, json_array_get(value, i));
	json_object_foreach (value, key, member)
		expose_named_files(files, member);
	for (const char *at = json_string_value(value); at && *(at += strspn(at, separators));) {
		char *path = memory_checked(strndup(at, strcspn(at, separators)));
		const char *extension = strrchr(path, '.');
		bool is_state = extension &&
				(!strcmp(extension, ".pid") || !strcmp(extension, ".log"));

		if (path[0] == '/' && !is_state && stat(path, &status) == 0 &&
		    S_ISREG(status.st_mode))
			files_expose(files, path);
		at += strlen(path);
		free(path);
	}
}

/* Exposes the directories of variables such as PATH, PYTHONPATH and CLASSPATH. */
static void expose_search_paths(struct files *files, json_t *env)
{
	const char *name;
	json_t *value;

	json_object_foreach (env, name, value) {
		char *copy = copy_text(json_string_value(value)), *rest = copy;

		for (char *path; strstr(name, "PATH") && (path = strsep(&rest, ":"));)
			if (path[0] == '/')
				files_expose(files, path);
		free(copy);
	}
}

/* A program in a directory `bin` may load its libraries from the directory above. */
static void expose_program(struct files *files, const char *program)
{
	char *path = copy_text(program);

	*strrchr(path, '/') = '\0';
	char *name = strrchr(path, '/');

	if (name && name > path && !strcmp(name, "/bin")) {
		*name = '\0';
		files_expose(files, path);
		*name = '/';
	}
	if (path[0])
		files_expose(files, path);
	files_expose(files, program);
	free(path);
}

bool programs_install_client(struct supervised_node *node)
{
	if (!node->client_config || !node->client_config->runtime_file)
		return true;
	int error = files_put(node->files, CLIENT_SQL_PROGRAM, sql_program, sql_program_size, 0755);

	if (!error)
		error = files_put(node->files, node->client_config->runtime_file, "", 0, 0644);
	if (error)
		effect_with_text("error", NULL, "server.client: cannot create %s: %s",
				 CLIENT_SQL_PROGRAM, strerror(-error));
	return !error;
}

bool programs_install(struct supervised_node *node)
{
	char *directory = placeholders_directory(node->host->settings);

	if (directory)
		files_expose(node->files, directory);
	free(directory);
	expose_named_files(node->files, node->settings);
	return programs_write_files(node, NULL);
}

void programs_expose(struct supervised_node *node, json_t *words)
{
	expose_named_files(node->files, words);
}

bool programs_write_files(struct supervised_node *node, const json_t *other)
{
	const char *path;
	json_t *contents;

	json_object_foreach (json_object_get(node->settings, "files"), path, contents) {
		if (json_equal(contents, json_object_get(json_object_get(other, "files"), path)))
			continue;
		const char *text = json_string_value(contents);
		int error = files_put(node->files, path, text, json_string_length(contents),
				      strncmp(text, "#!", 2) == 0 ? 0755 : 0644);

		if (error) {
			effect_with_text("error", NULL, "server.files: cannot create %s: %s", path,
					 strerror(-error));
			return false;
		}
	}
	return true;
}

/* ---- Commands -------------------------------------------------------------------------------- */

/* Returns the host's path with the highest version that matches, or NULL. The caller frees it. */
static char *newest_match(const char *directory, const char *name)
{
	struct text pattern = {0};
	const char *newest = NULL;
	glob_t matches = {0};

	text_add(&pattern, "%s/%s", directory, name);
	glob(pattern.bytes, GLOB_NOSORT, NULL, &matches);
	for (size_t i = 0; i < matches.gl_pathc; i++)
		if (!newest || strverscmp(matches.gl_pathv[i], newest) > 0)
			newest = matches.gl_pathv[i];
	char *found = newest ? copy_text(newest) : NULL;

	globfree(&matches);
	free(pattern.bytes);
	return found;
}

/* A relative path names a file of the node, or else one below the scenario's directory. A bare
 * name is first searched in Ordeal's PATH, unless the scenario sets one. The caller frees it. */
static char *find_program(struct supervised_node *node, const char *name, bool has_path)
{
	char *found = NULL;

	if (name[0] == '/' && strchr(name, '*') && !files_exists(node->files, name))
		found = newest_match("", name + 1);
	else if (name[0] == '/')
		found = copy_text(name);
	else if (strchr(name, '/') && !files_exists(node->files, name))
		found = search_path_find(node->host, "", name);
	else if (!has_path && !strchr(name, '/'))
		found = search_path_find(node->host, getenv("PATH"), name);
	if (!found && !has_path && !strchr(name, '/'))
		found = newest_match(VERSIONED_PATH, name);
	if (found)
		expose_program(node->files, found);
	return found ? found : copy_text(name);
}

/* Returns strings of the form NAME=VALUE. Later objects override earlier ones. */
static json_t *environment_of(json_t *shared, json_t *own, bool assertions)
{
	json_t *env = json_pack("{s:s, s:s, s:s, s:s, s:s}", "PATH", SEARCH_PATH_DEFAULT, "HOME",
				FILES_HOME, "USER", "node", "LANG", "C.UTF-8", "TZ", "UTC");
	json_t *list = json_array(), *value;
	const char *name;

	json_object_update(env, shared);
	json_object_update(env, own);
	if (json_object_get(env, ASSERTIONS_VARIABLE))
		effect_with_text("warn", NULL,
				 "the file in " ASSERTIONS_VARIABLE " is not checked; "
				 "remove the variable, and set `assertions: true`");
	if (assertions)
		json_object_set_new(env, ASSERTIONS_VARIABLE, json_string(FILES_ASSERTIONS));
	json_object_foreach (env, name, value) {
		struct text item = {0};

		text_add(&item, "%s=%s", name, json_string_value(value));
		json_array_append_new(list, json_string_nocheck(item.bytes));
		free(item.bytes);
	}
	json_decref(env);
	return list;
}

/* Returns an array that ends with NULL and borrows the strings. The caller frees it. */
static const char **strings_of(json_t *list)
{
	const char **strings = array_new(json_array_size(list) + 1, sizeof(*strings));

	for (size_t i = 0; i < json_array_size(list); i++)
		strings[i] = json_string_value(json_array_get(list, i));
	return strings;
}

static void on_ended(struct process *process, void *context)
{
	struct node_program *program = context;

	program->ended = true;
	program->ended_at = machine_now(process->machine);
	program->status = process->status;
	program->process = NULL;
}

void programs_describe_end(int status, char *text, size_t room)
{
	const char *signal = WIFSIGNALED(status) ? sigabbrev_np(WTERMSIG(status)) : NULL;

	if (WIFSIGNALED(status))
		snprintf(text, room, "was ended by SIG%s", signal ? signal : "RT");
	else
		snprintf(text, room, "exited with status %d", WEXITSTATUS(status));
}

static void report_failure(const struct node_program *program, const char *path, int error)
{
	const struct supervised_node *node = program->node;
	const char *install = json_get_text(settings_of_node(node->host->settings, node->number),
					    "install");
	const char *advice = install ? "; to install it: "
				     : "; accepted: a program in PATH, a path from the scenario's "
				       "`directory`, or ./NAME from server.files";

	effect_with_text("error", NULL, "cannot start %s: %s: %s%s%s", program->name, path,
			 strerror(error), error == ENOENT ? advice : "",
			 error == ENOENT && install ? install : "");
}

struct process *programs_start(struct node_program *program, json_t *command, json_t *env,
			       const struct process_config *client)
{
	struct supervised_node *node = program->node;
	json_t *shared = json_object_get(node->settings, "env");

	if (!json_array_size(command)) {
		report_failure(program, "the command is empty", EINVAL);
		errno = EINVAL;
		return NULL;
	}
	expose_search_paths(node->files, shared);
	expose_search_paths(node->files, env);
	json_t *variables = environment_of(
		shared, env, json_is_true(json_object_get(node->settings, "assertions")));
	const char **arguments = strings_of(command), **environment = strings_of(variables);
	char *path = find_program(node, arguments[0],
				  json_object_get(shared, "PATH") || json_object_get(env, "PATH"));
	struct file *console = console_create(
		node->machine, program->output ? program->output : log_line, program);
	struct process_config config = {
		.streams = {console, console}, .ended = on_ended, .context = program};

	if (client && client->ended)
		config = *client;
	else if (client)
		memcpy(config.streams, client->streams, sizeof(config.streams));
	arguments[0] = path;
	config.arguments = arguments;
	config.environment = environment;
	config.directory = FILES_HOME;
	config.streams[STDERR_FILENO] = console;
	recorder_process(program, arguments, environment, env);
	program->process = process_start(node->machine, &config);
	int error = errno;

	if (program->process)
		files_record_errors(program->process, &program->disk_errors);
	else
		report_failure(program, path, error);
	file_release(console);
	free(path);
	free((void *)arguments);
	free((void *)environment);
	json_decref(variables);
	errno = error;
	return program->process;
}

/* See missing.h. */
#include "sim/supervisor/missing.h"

#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "sim/base/path.h"
#include "sim/server_config/placeholders.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/search_path.h"

/* A program that outlives the line by this many nanoseconds did not need the file. */
enum { EXIT_WITHIN = 1000000000 };

static bool reports_absence(const char *line)
{
	static const char *const phrases[] = {"no such file",   "not found",       "cannot find",
					      "could not find", "cannot open",     "can't open",
					      "could not open", "does not exist",  "enoent",
					      "unable to open", "unable to access"};

	return log_line_find(line, phrases, sizeof(phrases) / sizeof(phrases[0])) != NULL;
}

/* The absence of a node's own file can be a server's bug, if the server has run before. */
static bool is_private(const struct supervised_node *node, const char *path)
{
	static const char *const folders[] = {FILES_HOME, "/tmp", "/var", "/run", "/dev", "/proc"};
	char *directory = placeholders_directory(node->host->settings);
	bool in_project = directory && directory[1] && path_below(directory, path);
	bool is_own = path[0] != '/';

	free(directory);
	for (size_t i = 0; i < sizeof(folders) / sizeof(folders[0]); i++)
		is_own |= !in_project && path_below(folders[i], path);
	return is_own;
}

static bool is_missing(const struct supervised_node *node, const char *path, const char *line,
		       bool in_command)
{
	const char *name = path + (strncmp(path, "./", 2) == 0 ? 2 : 0);

	if (!strpbrk(path, "./") || !strstr(line, name) || files_exists(node->files, path))
		return false;
	return !is_private(node, path) || (in_command && !node->has_restarted);
}

/* Returns the first missing file that the line and a text below `value` both name, or NULL. The
 * caller frees it. */
static char *find_missing(const struct supervised_node *node, json_t *value, const char *line,
			  bool in_command)
{
	const char *text = json_string_value(value), *key;
	char *found = NULL;
	json_t *member;

	if (text && in_command && text[0] == '/' && is_missing(node, text, line, true))
		return copy_text(text);
	for (char *word; text && (word = path_next_word(&text)); free(word))
		if (is_missing(node, word, line, in_command))
			return word;
	for (size_t i = 0; !found && i < json_array_size(value); i++)
		found = find_missing(node, json_array_get(value, i), line, in_command);
	json_object_foreach (value, key, member)
		if (!found)
			found = find_missing(node, member, line,
					     !strcmp(key, "command") || !strcmp(key, "upgrade"));
	return found;
}

void missing_note_line(struct node_program *program, const char *line)
{
	const struct supervised_node *node = program->node;
	char *path = reports_absence(line) ? find_missing(node, node->settings, line, false) : NULL;

	search_path_check_line(node, line);
	if (!path)
		return;
	snprintf(program->missing, sizeof(program->missing), "%s", path);
	program->missing_at = node->now;
	free(path);
}

/* `env`, shells and the dynamic loader exit with these statuses if they cannot run a program. */
static bool report_failed_launch(const struct node_program *program)
{
	enum { NOT_EXECUTABLE = 126, NOT_FOUND = 127 };
	const struct supervised_node *node = program->node;
	int status = WIFEXITED(program->status) ? WEXITSTATUS(program->status) : 0;

	if (!node->installed || node->ready || node->has_restarted ||
	    (status != NOT_EXECUTABLE && status != NOT_FOUND))
		return false;
	effect_with_text("error", NULL,
			 "cannot start %s: it exited with status %d, so an interpreter, a command "
			 "or a library is %s",
			 program->name, status, status == NOT_FOUND ? "missing" : "not executable");
	return true;
}

bool missing_report(const struct node_program *program)
{
	const struct supervised_node *node = program->node;
	bool has_served = node->host->first_write || node->host->any_value ||
			  (node->maelstrom && node->ready);

	if (!program->missing[0] || node->now - program->missing_at > EXIT_WITHIN ||
	    files_exists(node->files, program->missing) ||
	    (has_served && is_private(node, program->missing)))
		return report_failed_launch(program);
	effect_with_text(
		"error", NULL, "cannot start %s: %s does not exist; %s", program->name,
		program->missing,
		program->missing[0] == '/'
			? "for paths that start in the scenario's folder, add `directory: .`"
			: "a file of the host needs a path such as {{cwd}}/NAME");
	return true;
}

/* See search_path.h. */
#include "sim/supervisor/search_path.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/path.h"
#include "sim/server_config/placeholders.h"
#include "sim/supervisor/effects.h"

/* Returns an absolute path, which the caller frees, or NULL if `directory`/`name` is no program. */
static char *host_program(const struct host *host, const char *directory, int length,
			  const char *name)
{
	char *working = directory[0] == '/' ? NULL : placeholders_directory(host->settings);
	struct text path = {0};
	struct stat status;

	while (!strncmp(name, "./", 2))
		name += 2;
	text_add(&path, "%s%s%.*s%s%s", working ? working : "", working ? "/" : "", length,
		 directory, length ? "/" : "", name);
	free(working);
	if (stat(path.bytes, &status) == 0 && S_ISREG(status.st_mode))
		return path.bytes;
	free(path.bytes);
	return NULL;
}

char *search_path_find(const struct host *host, const char *folders, const char *name)
{
	while (folders) {
		const size_t length = strcspn(folders, ":");
		char *found = host_program(host, folders, (int)length, name);

		folders += length + strspn(folders + length, ":");
		if (found || !*folders)
			return found;
	}
	return NULL;
}

void search_path_check(const struct supervised_node *node, const char *name, const char *used)
{
	const bool has_path = json_object_get(json_object_get(node->settings, "env"), "PATH");

	if (has_path || node->maelstrom || strchr(name, '/'))
		return;
	char *fixed = search_path_find(node->host, SEARCH_PATH_DEFAULT, name);
	/* Otherwise the script has set its own PATH. */
	const bool is_default = fixed && used ? !strcmp(fixed, used) : fixed == used;
	char *own = is_default ? search_path_find(node->host, getenv("PATH"), name) : NULL;

	if (own && !(used && path_is_same_file(own, used)))
		effect_with_text("warn", NULL,
				 "a script %s %s, but your PATH has %s; scripts get a fixed PATH, "
				 "so set server.env.PATH to choose the program",
				 used ? "ran" : "did not find", used ? used : name, own);
	free(fixed);
	free(own);
}

void search_path_check_line(const struct supervised_node *node, const char *line)
{
	if (!strstr(line, ": not found") && !strstr(line, ": command not found"))
		return;
	for (char *word; (word = path_next_word(&line)); free(word))
		search_path_check(node, word, NULL);
}

/* See result_folder.h. */
#include "sim/histories/result_folder.h"

#include <jansson.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/transactions/levels.h"

/* Jepsen logs the test's options first, in about 15 KB for 25 nodes. */
enum { LOG_PREFIX_MAX = 256 * 1024 };

/* Returns the path of a regular file in the folder, which the caller frees; or NULL. */
static char *file_in(const char *folder, const char *name, const char *ending)
{
	struct text path = {0};
	struct stat status;

	text_add(&path, "%s%s%s%s", folder, *folder && folder[strlen(folder) - 1] != '/' ? "/" : "",
		 name, ending);
	if (*folder && stat(path.bytes, &status) == 0 && S_ISREG(status.st_mode))
		return path.bytes;
	free(path.bytes);
	return NULL;
}

/* Copies the keywords after `key`, such as ":a" or "(:a :b)", as "a" or "a,b". */
static void copy_keywords(const char *log, const char *key, char list[RESULT_FOLDER_OPTION_MAX])
{
	const char *at = strstr(log, key);
	size_t used = 0;

	if (!at)
		return;
	at += strlen(key);
	at += strspn(at, " \r\n");
	const bool several = *at == '(' || *at == '[';

	for (at += several; *at == ':' && (several || !used); at += strspn(at, " \r\n")) {
		const size_t size = strcspn(++at, " \r\n)]}");

		if (used + size + 2 > RESULT_FOLDER_OPTION_MAX)
			break;
		used += (size_t)snprintf(list + used, RESULT_FOLDER_OPTION_MAX - used, "%s%.*s",
					 used ? "," : "", (int)size, at);
		at += size;
	}
}

static void read_log(const char *folder, struct result_folder_options *options)
{
	char *path = file_in(folder, "jepsen.log", "");
	FILE *file = path ? fopen(path, "re") : NULL;

	free(path);
	if (!file)
		return;
	char *log = array_new(LOG_PREFIX_MAX + 1, 1);

	if (fread(log, 1, LOG_PREFIX_MAX, file) && strstr(log, "#object[maelstrom.")) {
		copy_keywords(log, "\n :workload ", options->workload);
		copy_keywords(log, "\n :consistency-models", options->consistency_models);
	}
	fclose(file);
	free(log);
}

/* Jepsen names the folder of a run like 20230510T221639.762-0400. */
static void read_folder_names(const char *folder, struct result_folder_options *options)
{
	enum { DATE_DIGITS = 8 };
	char *path = realpath(folder, NULL);
	const char *run = path ? strrchr(path, '/') + 1 : "";

	if (strspn(run, "0123456789") == DATE_DIGITS && run[DATE_DIGITS] == 'T')
		snprintf(options->workload, sizeof(options->workload), "%s",
			 basename(dirname(path)));
	free(path);
}

static void read_options(const char *folder, struct result_folder_options *options)
{
	*options = (struct result_folder_options){0};
	read_log(folder, options);
	if (!options->workload[0])
		read_folder_names(folder, options);
}

void result_folder_read_options(const char *history, struct result_folder_options *options)
{
	char *copy = copy_text(history);

	read_options(dirname(copy), options);
	free(copy);
}

uint32_t result_folder_isolation(const char *history)
{
	char *copy = copy_text(history), *path = file_in(dirname(copy), "verdict.json", "");
	json_t *verdict = path ? json_load_file(path, 0, NULL) : NULL;
	const char *names = json_string_value(json_object_get(verdict, "isolation"));
	uint32_t levels = names ? isolation_parse(names) : 0;

	json_decref(verdict);
	free(path);
	free(copy);
	return levels;
}

char *result_folder_history(const char *folder)
{
	const char *names[] = {"history.jsonl", "history.edn", "history.txt"};
	struct result_folder_options options;
	char *path = NULL;

	read_options(folder, &options);
	/* In some versions of Maelstrom, only history.txt has the results of the final polls. */
	if (!strcmp(options.workload, "kafka")) {
		names[1] = "history.txt";
		names[2] = "history.edn";
	}
	for (size_t i = 0; !path && i < 2 * sizeof(names) / sizeof(names[0]); i++)
		path = file_in(folder, names[i / 2], i % 2 ? ".gz" : "");
	return path;
}

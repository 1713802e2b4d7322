/* See maelstrom_store.h. */
#include "sim/cli/commands/maelstrom_store.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "sim/base/path.h"
#include "sim/base/status.h"
#include "sim/cli/commands/maelstrom_results.h"
#include "sim/external/external.h"
#include "sim/results/io/folder.h"
#include "sim/results/io/node_log.h"

enum { DATE_MAX = 64 };
#define LOG_FOLDER "node-logs"

/* A test replaces the link if it keeps a run. The inode alone does not show that, because the file
 * system may reuse its number. */
static uint64_t latest_link(const char *out)
{
	char *path = path_join(out, "latest");
	struct stat status;
	bool exists = lstat(path, &status) == 0;

	free(path);
	return exists ? status.st_ino ^ ((uint64_t)status.st_ctim.tv_sec * 1000000000 +
					 (uint64_t)status.st_ctim.tv_nsec)
		      : 0;
}

void maelstrom_store_begin(struct maelstrom_store *store)
{
	struct folder folder;

	store->earlier_latest = latest_link(store->out);
	/* A program may list the working directory, and its replay must find the same names. */
	(void)folder_open(&folder, store->folder);
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Returns NULL if `run` is NULL, or has no such file. */
static FILE *open_in(const char *run, const char *name)
{
	char *path = run ? path_join(run, name) : NULL;
	FILE *file = path ? fopen(path, "re") : NULL;

	free(path);
	return file;
}

static void copy_file(struct folder *folder, const char *run, const char *name)
{
	FILE *from = open_in(run, name), *to = from ? folder_file(folder, name) : NULL;
	char bytes[BUFSIZ];

	for (size_t size; to && (size = fread(bytes, 1, sizeof(bytes), from));)
		fwrite(bytes, 1, size, to);
	if (to)
		folder_close(folder, to, name);
	if (from)
		fclose(from);
}

/* A line without a node marks a gap in all logs. */
static void split_log(FILE *log, FILE *const *files, size_t count, unsigned first_node)
{
	char *line = NULL;
	size_t capacity = 0;

	while (getline(&line, &capacity, log) > 0) {
		struct node_log_line parsed;
		bool has_node = node_log_parse(line, &parsed);

		for (size_t i = 0; i < count; i++)
			if (files[i] && (!has_node || i + first_node == parsed.node))
				fputs(has_node ? parsed.text : line, files[i]);
	}
	free(line);
}

static void write_logs(const struct maelstrom_store *store, struct folder *folder, const char *run)
{
	const json_t *node_ids = store->node_ids;
	size_t count = json_array_size(node_ids);
	struct text names[PROCESSES_MAX] = {0};
	FILE *files[PROCESSES_MAX] = {0}, *log = open_in(run, EXTERNAL_LOG_FILE);
	char *logs = path_join(folder->now, LOG_FOLDER);

	assert(count <= PROCESSES_MAX);
	(void)folder_open(&(struct folder){0}, logs); /* folder_file() reports a failure. */
	free(logs);
	for (size_t i = 0; i < count; i++) {
		text_add(&names[i], LOG_FOLDER "/%s.log",
			 json_string_value(json_array_get(node_ids, i)));
		files[i] = folder_file(folder, names[i].bytes);
	}
	if (log) {
		split_log(log, files, count, store->first_node);
		fclose(log);
	}
	for (size_t i = 0; i < count; i++) {
		if (files[i])
			folder_close(folder, files[i], names[i].bytes);
		free(names[i].bytes);
	}
}

static void write_files(const struct maelstrom_store *store, struct folder *folder, int status)
{
	bool has_run = latest_link(store->out) != store->earlier_latest;
	char *run = has_run ? path_join(store->out, "latest") : NULL;
	FILE *results = folder_file(folder, "results.edn");

	if (results) {
		maelstrom_results_write(results, run, store->workload, status);
		folder_close(folder, results, "results.edn");
	}
	write_logs(store, folder, run);
	copy_file(folder, run, "history.jsonl");
	copy_file(folder, run, "verdict.json");
	free(run);
}

/* ---- The folder and its links ---------------------------------------------------------------- */

/* Jepsen's form is 20230510T221639.762-0400. */
static void format_date(char date[DATE_MAX])
{
	struct timespec now;
	struct tm local;
	char seconds[DATE_MAX / 2], zone[DATE_MAX / 8];

	clock_gettime(CLOCK_REALTIME, &now);
	localtime_r(&now.tv_sec, &local);
	strftime(seconds, sizeof(seconds), "%Y%m%dT%H%M%S", &local);
	strftime(zone, sizeof(zone), "%z", &local);
	snprintf(date, DATE_MAX, "%s.%03d%s", seconds, (int)(now.tv_nsec / 1000000), zone);
}

/* Gives the folder a name that is not in use. */
static bool commit(struct folder *folder, char date[DATE_MAX])
{
	struct stat status;
	char *path = NULL;

	do {
		free(path);
		format_date(date);
		path = path_join(folder->place, date);
	} while (lstat(path, &status) == 0);
	bool moved = file_move(folder, folder->now, path);

	free(path);
	return moved;
}

static void point(const char *folder, const char *name, const char *target)
{
	struct folder link = {0};

	if (!file_link(&link, folder, name, target))
		complain_of("warning: %s", link.error);
}

void maelstrom_store_write(const struct maelstrom_store *store, int status)
{
	struct folder folder;
	char date[DATE_MAX];

	if (folder_begin(&folder, store->folder, store->workload, 0)) {
		/* Errors then name the files of this folder, and not those of a seed. */
		memcpy(folder.path, folder.place, sizeof(folder.path));
		write_files(store, &folder, status);
	}
	if (folder.error[0] || !commit(&folder, date)) {
		complain_of("warning: %s; --store selects another folder for results.edn",
			    folder.error);
		folder_discard(&folder);
		return;
	}
	char *target = path_join(store->workload, date);

	point(folder.place, "latest", date);
	point(store->folder, "current", target);
	if (path_is_same_file(store->folder, store->out))
		complain_of("warning: results.edn is in %s/current, because --out uses %s/latest",
			    store->folder, store->out);
	else
		point(store->folder, "latest", target);
	free(target);
}

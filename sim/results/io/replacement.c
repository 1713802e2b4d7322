/* See replacement.h. */
#define XXH_INLINE_ALL
#include <xxhash.h> /* It must precede sim/gnu.h, whose names it also uses. */

#include "sim/results/io/replacement.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/results/io/manifest.h"
#include "sim/results/io/temporary.h"

#define SOURCE_LINE   "source "
#define SEEDS_LINE    "seeds "
#define FINISHED_LINE "finished"
#define ALL_ENTRIES   "!(.|..|" MANIFEST_FILE ")"

enum { POLL_MICROSECONDS = 20000, SILENT_POLLS = 50 };

static bool exists(const char *path)
{
	struct stat status;

	return lstat(path, &status) == 0;
}

/* ---- Names ----------------------------------------------------------------------------------- */

/* Inserts the suffix after the first `stem` bytes of `path`. */
static char *name_before(const char *path, size_t stem, unsigned nth)
{
	return nth > 1 ? text_printf("%.*s-before-%u%s", (int)stem, path, nth, path + stem)
		       : text_printf("%.*s-before%s", (int)stem, path, path + stem);
}

char *replacement_before(const char *path, unsigned nth)
{
	return name_before(path, strlen(path), nth);
}

/* Returns the new path, which the caller frees, or NULL. A file keeps its extension. */
static char *rename_before(const char *path)
{
	const char *dot = strrchr(path, '.');
	const size_t stem = dot && !strchr(dot, '/') ? (size_t)(dot - path) : strlen(path);

	for (unsigned nth = 1;; nth++) {
		char *before = name_before(path, stem, nth);
		const bool is_free = !exists(before);

		if (is_free && rename(path, before) == 0)
			return before;
		free(before);
		if (is_free)
			return NULL;
	}
}

/* ---- Files ----------------------------------------------------------------------------------- */

bool replacement_keep(const char *path)
{
	char *before = rename_before(path);

	if (!before)
		return false;
	complain_of("note: the earlier %s is now %s", path, before);
	free(before);
	return true;
}

bool replacement_put_file(const char *from, const char *path)
{
	if (exists(path) && !manifest_is_unedited(path) && !files_are_equal(from, path) &&
	    !replacement_keep(path))
		return false;
	manifest_add_file(from, path);
	return rename(from, path) == 0;
}

void replacement_retire(const char *path)
{
	if (manifest_is_unedited(path))
		file_delete_tree(path);
	else if (exists(path))
		replacement_keep(path);
}

/* ---- Runs ------------------------------------------------------------------------------------ */

struct stored_run {
	uint64_t fingerprint; /* 0 if the folder has no run. */
	bool has_passed;
};

static struct stored_run run_in(const char *folder)
{
	char *path = path_join(folder, "verdict.json");
	json_t *verdict = json_load_file(path, JSON_ALLOW_NUL, NULL);
	const struct stored_run run = {
		.fingerprint = strtoull(json_get_text_or(verdict, "fingerprint", ""), NULL, 16),
		.has_passed = strcmp(json_get_text_or(verdict, "verdict", "holds"), "holds") == 0};

	json_decref(verdict);
	free(path);
	return run;
}

/* Returns the fingerprint of the run in a folder, or 0 unless it has failed or is inconclusive. */
static uint64_t failure_in(const char *folder)
{
	const struct stored_run run = run_in(folder);

	return run.has_passed ? 0 : run.fingerprint;
}

/* Returns true if the run in `from` is unedited, and `successor` replaces it. Any run replaces one
 * that has passed, but only the same failure replaces a failure. */
static bool is_superseded(const char *from, const char *successor)
{
	const uint64_t failure = failure_in(from);

	return exists(successor) && (!failure || failure == failure_in(successor)) &&
	       manifest_is_unedited(from);
}

/* Moves the run in `from` beside `path`, where it replaces an earlier copy of the same run. */
static bool keep_run(const char *from, const char *path)
{
	const uint64_t fingerprint = run_in(from).fingerprint;

	for (unsigned nth = 1;; nth++) {
		char *before = replacement_before(path, nth);

		if (fingerprint && run_in(before).fingerprint == fingerprint &&
		    is_superseded(before, from))
			file_delete_tree(before);
		const bool is_free = !exists(before), kept = is_free && rename(from, before) == 0;

		free(before);
		if (is_free)
			return kept;
	}
}

bool replacement_put_run(const char *from, const char *path)
{
	manifest_add_all(from);
	if (rename(from, path) == 0)
		return true;
	if (errno != ENOTEMPTY && errno != EEXIST)
		return false;
	if (!is_superseded(path, from))
		return keep_run(path, path) && rename(from, path) == 0;
	char *old = text_printf("%s-old", from); /* That is a temporary name too. */
	const bool moved = rename(path, old) == 0 && rename(from, path) == 0;
	const int error = errno;

	if (moved)
		file_delete_tree(old);
	else
		(void)rename(old, path);
	free(old);
	errno = error;
	return moved;
}

/* `from` has had the name `path`, which a new run may have now. */
static void retire_run_from(const char *from, const char *path)
{
	if (is_superseded(from, path))
		file_delete_tree(from);
	else
		keep_run(from, path);
}

void replacement_retire_run(const char *path)
{
	if (exists(path))
		keep_run(path, path);
}

/* ---- The members of a result ----------------------------------------------------------------- */

/* Returns the names of the entries that match `pattern`, as the keys of a new object. */
static json_t *list_members(const char *folder, const char *pattern, const char *input)
{
	json_t *names = memory_checked(json_object());
	DIR *directory = opendir(folder);

	for (const struct dirent *entry; directory && (entry = readdir(directory));) {
		if (fnmatch(pattern, entry->d_name, FNM_EXTMATCH) != 0)
			continue;
		char *path = path_join(folder, entry->d_name);

		json_object_set_new_nocheck(names, entry->d_name,
					    json_boolean(input && path_is_same_file(path, input)));
		free(path);
	}
	if (directory)
		closedir(directory);
	return names;
}

static bool is_run_name(const char *name)
{
	return fnmatch("seed-+([0-9])", name, FNM_EXTMATCH) == 0;
}

static void delete_if_empty(const char *folder)
{
	json_t *rest = list_members(folder, ALL_ENTRIES, NULL);

	if (!json_object_size(rest))
		file_delete_tree(folder);
	json_decref(rest);
}

void replacement_retire_all(const char *folder, const char *members)
{
	json_t *names = list_members(folder, members, NULL);

	for (void *at = json_object_iter(names); at; at = json_object_iter_next(names, at)) {
		char *path = path_join(folder, json_object_iter_key(at));

		replacement_retire(path);
		free(path);
	}
	if (json_object_size(names))
		delete_if_empty(folder);
	json_decref(names);
}

/* Moves one entry to another folder. If it `stays`, it gets a second link there, if possible. */
static bool move_entry(const char *from, const char *to, const char *name, bool stays)
{
	char *old = path_join(from, name), *new = path_join(to, name);
	const bool moved = stays ? link(old, new) == 0 : rename(old, new) == 0;
	const bool is_done = moved || stays || errno == ENOENT;

	free(old);
	free(new);
	return is_done;
}

static size_t count_outputs(json_t *members)
{
	size_t count = 0;

	for (void *at = json_object_iter(members); at; at = json_object_iter_next(members, at))
		count += json_is_false(json_object_iter_value(at));
	return count;
}

/* ---- Sources --------------------------------------------------------------------------------- */

/* A file is identified by its path from the folder, so the project may move. */
static void identify_source(struct replacement *replacement)
{
	char folder[PATH_MAX], input[PATH_MAX];
	const bool is_file = replacement->input && !file_is_stream(replacement->input) &&
			     realpath(replacement->input, input) &&
			     realpath(replacement->folder, folder);
	char *relative = is_file ? path_relative(folder, input) : NULL;
	char *text = text_printf("%s\n%s", is_file ? relative : "", replacement->command);

	snprintf(replacement->source, sizeof(replacement->source), SOURCE_LINE "%016" PRIx64,
		 (uint64_t)XXH3_64bits(text, strlen(text)));
	free(text);
	free(relative);
}

static bool has_only_source(const char *folder, const char *source)
{
	char *lines = manifest_read(folder);
	bool any = false, all = true;

	for (const char *at = lines; (at = strstr(at, "\n" SOURCE_LINE)); any = true)
		all &= strncmp(++at, source, strlen(source)) == 0;
	free(lines);
	return any && all;
}

/* Reads the next range in a manifest's lines, and advances `*at`. Returns false at their end. */
static bool next_seeds(char **at, struct seed_range *seeds)
{
	*at = strstr(*at, "\n" SEEDS_LINE);
	if (!*at)
		return false;
	seeds->first = strtoull(*at + strlen("\n" SEEDS_LINE), at, 10);
	seeds->last = strtoull(*at, at, 10);
	return true;
}

static bool covers(struct seed_range outer, struct seed_range inner)
{
	return outer.first <= inner.first && inner.last <= outer.last;
}

static void record_seeds(const char *folder, struct seed_range seeds)
{
	char *lines = manifest_read(folder), *at = lines;
	char *line = text_printf(SEEDS_LINE "%" PRIu64 " %" PRIu64, seeds.first, seeds.last);
	bool is_new = true;

	for (struct seed_range earlier; next_seeds(&at, &earlier);)
		is_new &= !covers(earlier, seeds);
	if (is_new)
		manifest_add_line(folder, line);
	free(line);
	free(lines);
}

static bool has_all_seeds(const char *previous, struct seed_range seeds)
{
	char *lines = manifest_read(previous), *at = lines;
	bool all = true;

	for (struct seed_range earlier; next_seeds(&at, &earlier);)
		all &= covers(seeds, earlier);
	free(lines);
	return all;
}

/* ---- The result of a command ----------------------------------------------------------------- */

static bool joins_result(const struct replacement *replacement)
{
	return replacement->mode == ADDS_TO_SAME_SOURCE &&
	       has_only_source(replacement->folder, replacement->source);
}

/* On a file system without locks, every attempt succeeds. */
static bool try_lock(int lock, int kind)
{
	return flock(lock, kind | LOCK_NB) == 0 || errno != EWOULDBLOCK;
}

/* A command that performs runs has blocked these signals, and reads them when it is ready. */
static bool has_pending_interrupt(void)
{
	sigset_t pending;

	return sigpending(&pending) == 0 &&
	       (sigismember(&pending, SIGINT) || sigismember(&pending, SIGTERM) ||
		sigismember(&pending, SIGHUP));
}

/* Commands that add to one result share the lock. Returns false after an interrupt. */
static bool await_lock(const struct replacement *replacement)
{
	for (unsigned polls = 1;; polls++) {
		if ((try_lock(replacement->lock, LOCK_SH) && joins_result(replacement)) ||
		    try_lock(replacement->lock, LOCK_EX))
			return true;
		flock(replacement->lock, LOCK_UN);
		if (polls == SILENT_POLLS)
			complain_of("waiting for another command that writes %s",
				    replacement->folder);
		/* The process ID keeps two waiting commands from always colliding. */
		usleep(POLL_MICROSECONDS + (useconds_t)getpid() % 1000);
		if (has_pending_interrupt())
			return false;
	}
}

/* Returns the path to which "-before" is added. It is beside the new result, so that relative paths
 * keep their meaning, unless that is outside the user's workspace. The caller frees it. */
static char *previous_stem(const char *folder)
{
	char real[PATH_MAX], here[PATH_MAX], *parent = path_join(folder, "..");
	struct stat inner, outer;
	const bool is_beside = realpath(folder, real) && realpath(".", here) &&
			       strcmp(real, here) != 0 && !path_below(real, here) &&
			       stat(folder, &inner) == 0 && stat(parent, &outer) == 0 &&
			       inner.st_dev == outer.st_dev && access(parent, W_OK) == 0;

	free(parent);
	if (!is_beside)
		return path_join(folder, "results");
	return folder[0] == '/' ? copy_text(real) : path_relative(here, real);
}

/* Creates the folder for the previous result, and returns its path or NULL. */
static char *create_previous(const char *folder)
{
	char *stem = previous_stem(folder), *previous = NULL;

	for (unsigned nth = 1; !previous && (nth == 1 || errno == EEXIST); nth++) {
		previous = replacement_before(stem, nth);
		if (mkdir(previous, 0777) != 0) {
			free(previous);
			previous = NULL;
		}
	}
	free(stem);
	return previous;
}

/* The manifest moves first, so that a kill leaves only files that count as edited. */
static bool move_previous(struct replacement *replacement)
{
	const char *folder = replacement->folder;
	json_t *members = list_members(folder, replacement->members, replacement->input);
	const bool is_shard = replacement->mode == REPLACES_SHARD;
	bool moved = true;

	if (count_outputs(members)) {
		replacement->previous = create_previous(folder);
		moved = replacement->previous &&
			move_entry(folder, replacement->previous, MANIFEST_FILE, is_shard);
	} else if (!is_shard) {
		manifest_delete(folder);
	}
	for (void *at = json_object_iter(members); at && moved && replacement->previous;
	     at = json_object_iter_next(members, at))
		moved = move_entry(folder, replacement->previous, json_object_iter_key(at),
				   json_is_true(json_object_iter_value(at)));
	json_decref(members);
	return moved;
}

int replacement_begin(struct replacement *replacement)
{
	struct folder folder;

	replacement->previous = NULL;
	replacement->lock = -1;
	if (!folder_open(&folder, replacement->folder))
		return STATUS_GO_ON; /* There is nothing to keep, and the first write reports it. */
	identify_source(replacement);
	replacement->lock = open(replacement->folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (replacement->mode != REPLACES_SHARD && !await_lock(replacement)) {
		close(replacement->lock);
		return STATUS_INTERRUPTED;
	}
	if (!joins_result(replacement) && !move_previous(replacement)) {
		complain_of("cannot keep the earlier results in %s: %s", replacement->folder,
			    strerror(errno));
		replacement_end(replacement, (struct seed_range){}, false);
		return STATUS_UNUSABLE;
	}
	manifest_add_line(replacement->folder, replacement->source);

	if (replacement->mode == ADDS_TO_SAME_SOURCE)
		try_lock(replacement->lock, LOCK_SH);
	return STATUS_GO_ON;
}

/* Returns true if a sweep's folder of runs has a failure that the one at `path` lacks. */
static bool has_other_failure(const char *old, const char *path)
{
	json_t *points = list_members(old, "point-*", NULL);
	bool has = false;

	for (void *at = json_object_iter(points); at; at = json_object_iter_next(points, at)) {
		char *point = path_join(old, json_object_iter_key(at));
		json_t *runs = list_members(point, "seed-*", NULL);

		for (void *in = json_object_iter(runs); in; in = json_object_iter_next(runs, in)) {
			char *run = path_join(point, json_object_iter_key(in));
			char *successor = text_printf("%s%s", path, run + strlen(old));

			has |= failure_in(run) && failure_in(run) != failure_in(successor);
			free(successor);
			free(run);
		}
		json_decref(runs);
		free(point);
	}
	json_decref(points);
	return has;
}

/* Returns true if the new result has a successor for each member, and none is edited. An edit keeps
 * the whole result, because it may depend on the rest. Only a run's folder can be kept by itself.
 */
static bool has_successors(const struct replacement *replacement, const char *previous)
{
	json_t *members = list_members(previous, ALL_ENTRIES, replacement->input);
	bool all = true;

	for (void *at = json_object_iter(members); at && all;
	     at = json_object_iter_next(members, at)) {
		const char *name = json_object_iter_key(at);
		char *old = path_join(previous, name), *path = path_join(replacement->folder, name);

		all = json_is_true(json_object_iter_value(at)) || is_run_name(name) ||
		      (exists(path) && manifest_is_unedited(old) && !has_other_failure(old, path));
		free(old);
		free(path);
	}
	json_decref(members);
	return all;
}

static bool is_replaced(const struct replacement *replacement, const char *previous,
			struct seed_range seeds)
{
	return has_only_source(previous, replacement->source) && has_all_seeds(previous, seeds) &&
	       has_successors(replacement, previous);
}

/* Empties a folder of previous results. They return if it `restores` them, or else are retired. */
static void dissolve(const struct replacement *replacement, const char *previous, bool restores)
{
	json_t *members = list_members(previous, ALL_ENTRIES, replacement->input);

	for (void *at = json_object_iter(members); at; at = json_object_iter_next(members, at)) {
		const char *name = json_object_iter_key(at);
		char *old = path_join(previous, name), *path = path_join(replacement->folder, name);

		if (json_is_true(json_object_iter_value(at)))
			unlink(old); /* It is a second link to the input. */
		else if (restores)
			(void)rename(old, path);
		else if (is_run_name(name))
			retire_run_from(old, path);
		else
			replacement_retire(old);
		free(old);
		free(path);
	}
	if (restores)
		move_entry(previous, replacement->folder, MANIFEST_FILE, false);
	delete_if_empty(previous);
	json_decref(members);
}

/* Deletes the results that earlier commands have kept, if the new table begins with their rows. */
static void delete_duplicates(const struct replacement *replacement, struct seed_range seeds)
{
	char *stem = previous_stem(replacement->folder), *copy = copy_text(stem);
	const char *parent = dirname(copy);
	const char *name = strrchr(stem, '/') ? strrchr(stem, '/') + 1 : stem;
	char *table = path_join(replacement->folder, replacement->table);
	json_t *kept = list_members(parent, "*-before?(-+([0-9]))", NULL);

	for (void *at = json_object_iter(kept); at; at = json_object_iter_next(kept, at)) {
		const char *other = json_object_iter_key(at);

		if (strncmp(other, name, strlen(name)) != 0 ||
		    fnmatch("-before?(-+([0-9]))", other + strlen(name), FNM_EXTMATCH) != 0)
			continue;
		char *previous = path_join(parent, other);
		char *old_table = path_join(previous, replacement->table);

		if (file_starts_with(table, old_table) && is_replaced(replacement, previous, seeds))
			dissolve(replacement, previous, false);
		free(old_table);
		free(previous);
	}
	json_decref(kept);
	free(table);
	free(copy);
	free(stem);
}

void replacement_end(struct replacement *replacement, struct seed_range seeds, bool is_complete)
{
	const char *folder = replacement->folder, *previous = replacement->previous;
	json_t *members = list_members(folder, replacement->members, replacement->input);
	const bool is_written = count_outputs(members) > 0;
	const bool is_shard = replacement->mode == REPLACES_SHARD;

	is_complete &= is_written;
	if (is_written && seeds.last)
		record_seeds(folder, seeds);
	if (is_complete && !is_shard)
		manifest_add_line(folder, FINISHED_LINE);
	if (previous && (!is_written || (is_complete && is_replaced(replacement, previous, seeds))))
		dissolve(replacement, previous, !is_written);
	else if (!is_written && !is_shard && try_lock(replacement->lock, LOCK_EX))
		manifest_delete(folder);
	if (is_complete && replacement->table)
		delete_duplicates(replacement, seeds);
	if (previous && exists(previous))
		complain_of("note: the earlier results of %s are now in %s", folder, previous);
	json_decref(members);
	free(replacement->previous);
	flock(replacement->lock, LOCK_UN); /* A child process may share the descriptor. */
	close(replacement->lock);
}

bool replacement_is_finished(const char *folder)
{
	return manifest_has_line(folder, FINISHED_LINE);
}

/* See init_update.h. The first phase only creates files, so a failure can undo it. The second phase
 * only renames and removes files. If the process is killed, another update completes the work. */
#include "sim/cli/project/init_update.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/base/version.h"
#include "sim/cli/project/sdk_checksums.h"
#include "sim/results/io/new_files.h"

enum { SDK_FILE_BYTES_MAX = 1 << 24, NAME_BYTES = 512 };

#define STAGED ".ordeal-new"
/* Stands in for a missing or damaged list, because the projects of that release have none. */
#define CHECKSUMS_OF_1_10 "sim/cli/template/sdk-checksums-1.10.0.txt"

struct update {
	char *root; /* The project's real path. */
	struct input old_checksums;
	struct text new_checksums;
	char edits[32]; /* A free name for the folder of edited files. */
	struct new_files created;
	/* Paths, each with its zero byte. `replaced_list` has at most that of the checksums. */
	struct text replaced, removed, replaced_list;
	struct text notes;
};

const char *init_update_manifest(const char *directory)
{
	/* An SDK precedes those that it includes. */
	static const char *const markers[][2] = {
		{"mitlab/labrpc", "mitlab/lab.manifest"},
		{"blocking/overlay", "go/blocking/manifest"},
		{"sdk/ordeal.go", "go/manifest"},
		{"sdk/src/wire.rs", "rust/manifest"},
		{"sdk/ordeal/Ordeal.java", "java/manifest"},
		{"ordeal_asyncio", "python/blocking/manifest"},
		{"ordeal.py", "python/manifest"},
	};

	for (size_t i = 0; i < sizeof(markers) / sizeof(*markers); i++)
		if (new_files_taken(directory, markers[i][0]))
			return markers[i][1];
	return NULL;
}

static bool read_file(const char *path, struct input *input)
{
	const bool is_read = input_read(path, SDK_FILE_BYTES_MAX, input);

	if (!is_read)
		complain_of("cannot read %s: %s", path, input->error);
	return is_read;
}

static bool read_old_checksums(struct update *update, const char *data_dir)
{
	struct input *list = &update->old_checksums;
	char *own = path_join(update->root, SDK_CHECKSUMS_FILE);
	char *fixed = path_join(data_dir, CHECKSUMS_OF_1_10);
	bool is_read = access(own, F_OK) != 0 || read_file(own, list);

	if (is_read && !(list->text && sdk_checksums_are_intact(list->text, list->size))) {
		free(list->text);
		is_read = read_file(fixed, list);
	}
	free(fixed);
	free(own);
	return is_read;
}

static bool save_if_edited(struct update *update, const char *target, const struct input *old)
{
	if (strcmp(target, SDK_CHECKSUMS_FILE) == 0
		    ? sdk_checksums_are_intact(old->text, old->size)
		    : sdk_checksums_match(update->old_checksums.text, target, old->text, old->size))
		return true;
	char *copy = text_printf("%s/%s/%s.orig", update->root, update->edits, target);
	const bool saved = new_files_write(&update->created, copy, old->text, old->size);

	text_add(&update->notes, "%s may have edits; it is saved as %s\n", target, copy);
	free(copy);
	return saved;
}

/* Prepares to replace a file with the text `fresh`, or to remove it if that is NULL. Adds its path
 * to `changes`, unless the file already has that text. */
static bool stage_file(struct update *update, const char *target, const char *fresh,
		       struct text *changes)
{
	char *path = path_join(update->root, target), *real = realpath(path, NULL);
	char *staged = text_printf("%s" STAGED, path);
	struct input old = {0};
	bool ready = false;

	unlink(staged);
	if (real && !input_read(path, SDK_FILE_BYTES_MAX, &old)) {
		complain_of("cannot read %s: %s", path, old.error);
	} else if (real && fresh && strcmp(old.text, fresh) == 0) {
		ready = true;
	} else if (real && strcmp(real, path) != 0) {
		complain_of("%s is not a copy: it links to %s", path, real);
	} else if (!real || save_if_edited(update, target, &old)) {
		ready = !fresh || new_files_write(&update->created, staged, fresh, strlen(fresh));
		text_append(changes, path, strlen(path) + 1);
	}
	free(old.text);
	free(staged);
	free(real);
	free(path);
	return ready;
}

/* A file of the old list is obsolete if the new list has its top folder, but not the file itself.
 * It must be a regular file whose path has no link and no "..", so that it is inside that folder.
 */
static bool is_obsolete(const struct update *update, const char *target)
{
	const char *files = update->new_checksums.bytes;
	char *row = text_printf("\n%s ", target);
	char *sdk_folder = text_printf("\n%.*s/", (int)strcspn(target, "/"), target);
	char *path = text_printf("%s/%s", update->root, target), *real = realpath(path, NULL);
	struct stat status;
	const bool obsolete = !strstr(files, row) && strstr(files, sdk_folder) && real &&
			      strcmp(real, path) == 0 && stat(path, &status) == 0 &&
			      S_ISREG(status.st_mode);

	free(real);
	free(path);
	free(sdk_folder);
	free(row);
	return obsolete;
}

static bool stage_sdk_file(struct update *update, const char *data_dir, const char *target,
			   const char *source)
{
	char *path = text_printf("%s/" INIT_SDK_SOURCES "%s", data_dir, source);
	struct input fresh;
	const bool ready = read_file(path, &fresh) &&
			   stage_file(update, target, fresh.text, &update->replaced);

	if (ready)
		sdk_checksums_add(&update->new_checksums, target, fresh.text, fresh.size);
	free(fresh.text);
	free(path);
	return ready;
}

static bool stage_files(struct update *update, const char *data_dir, const char *files)
{
	char target[NAME_BYTES], source[NAME_BYTES];
	bool ready = true;

	for (const char *line = files; ready && (line = strchr(line, '\n')); line++)
		if (line[1] != '\n' &&
		    sscanf(line, "%511s " INIT_SDK_SOURCES "%511s", target, source) == 2)
			ready = stage_sdk_file(update, data_dir, target, source);
	if (!ready)
		return false;
	sdk_checksums_finish(&update->new_checksums);
	for (const char *line = update->old_checksums.text; ready && (line = strchr(line, '\n'));
	     line++)
		if (sscanf(line, "%511s", target) == 1 && is_obsolete(update, target))
			ready = stage_file(update, target, NULL, &update->removed);
	return ready && stage_file(update, SDK_CHECKSUMS_FILE, update->new_checksums.bytes,
				   &update->replaced_list);
}

static bool commit_files(const struct text *paths, bool removes)
{
	bool done = true;

	for (size_t at = 0; done && at < paths->size; at += strlen(paths->bytes + at) + 1) {
		const char *path = paths->bytes + at;
		char *staged = text_printf("%s" STAGED, path);

		done = removes ? unlink(path) == 0 || errno == ENOENT
			       : new_files_replace(staged, path);
		if (!done)
			complain_of("cannot change %s: %s; fix that, and repeat the update", path,
				    strerror(errno));
		free(staged);
	}
	return done;
}

void init_update_advise(const char *data_dir)
{
	printf("For GitHub Actions, set ORDEAL_VERSION to " ORDEAL_RELEASE " in the workflow.\n"
	       "Changes that may affect the project: %s/sim/docs/changelog.md\n",
	       data_dir);
}

bool init_update(const char *data_dir, const char *directory, const char *files)
{
	struct update update = {.root = realpath(directory, NULL)};
	sigset_t all, before;

	for (unsigned n = 1; n == 1 || new_files_taken(directory, update.edits); n++)
		snprintf(update.edits, sizeof(update.edits), "sdk-edits-%u", n);
	if (new_files_taken(directory, "vendor/modules.txt"))
		text_add(&update.notes, "Run `go mod vendor` to update vendor/.\n");
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &before);
	bool done = update.root && read_old_checksums(&update, data_dir) &&
		    stage_files(&update, data_dir, files);

	new_files_end(&update.created, done);
	if (!done)
		complain_of("nothing was changed in %s", directory);
	/* The old list must last until no file needs it, in case the update has to be repeated. */
	done = done && commit_files(&update.replaced, false) &&
	       commit_files(&update.removed, true) && commit_files(&update.replaced_list, false);
	sigprocmask(SIG_SETMASK, &before, NULL);
	if (done && update.replaced.size + update.removed.size + update.replaced_list.size == 0) {
		printf("The SDK in %s is up to date.\n", update.root);
	} else if (done) {
		printf("Updated the SDK in %s.\n%s", update.root,
		       update.notes.size ? update.notes.bytes : "");
		init_update_advise(data_dir);
	}
	free(update.old_checksums.text);
	free(update.new_checksums.bytes);
	free(update.replaced_list.bytes);
	free(update.replaced.bytes);
	free(update.removed.bytes);
	free(update.notes.bytes);
	free(update.root);
	return done;
}

/* See init_update.h. The first phase only creates files, so a failure can undo it. The second phase
 * only renames and removes files. If the process is killed, another update completes the work. */
#include "sim/cli/project/init_update.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/base/version.h"
#include "sim/results/io/new_files.h"

enum { SDK_FILE_BYTES_MAX = 1 << 24, NAME_BYTES = 512 };

#define STAGED ".ordeal-new"

struct update {
	char *root; /* The project's real path. */
	const char *released;
	char edits[32]; /* A free name for the folder of edited files. */
	struct new_files created;
	struct text replaced, removed; /* Paths, each with its zero byte. */
	struct text notes;
	char release[16]; /* The release of the old SDK, or "" if no replaced file shows it. */
};

/* The upgrade notes for changes of an SDK that can make a passing project fail. */
static const struct {
	const char *marker, *last_release, *text;
} warnings[] = {
	{"ordeal_asyncio", "1.8.0",
	 "Streams now stall like TCP. If node.py is a copy of the template, add a read timeout."},
	{"blocking/overlay", "1.8.0", "Streams now stall like TCP, so a read needs a timeout."},
	{"blocking/overlay", "1.8.0", "The SDK now also finds races in dependencies."},
	{"mitlab/labrpc", "1.8.0", "The lab kit is now stricter."},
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

/* `rest` is the end of a file's row in released-sdks.txt, which names the last release with that
 * file. The earliest of those is the release of the SDK. */
static void note_release(struct update *update, const char *rest)
{
	char release[sizeof(update->release)] = "";

	if (sscanf(rest, " %15[0-9.]", release) == 1 &&
	    (!update->release[0] || strverscmp(release, update->release) < 0))
		memcpy(update->release, release, sizeof(release));
}

static bool save_if_edited(struct update *update, const char *target, const struct input *old)
{
	char *row = text_printf("\n%s %08lx", target,
				crc32(0, (const Bytef *)old->text, (uInt)old->size));
	char *copy = text_printf("%s/%s/%s.orig", update->root, update->edits, target);
	const char *released = strstr(update->released, row);
	const bool edited = !released;
	const bool safe = !edited || new_files_write(&update->created, copy, old->text, old->size);

	if (edited)
		text_add(&update->notes, "%s had edits; it is saved as %s\n", target, copy);
	else
		note_release(update, released + strlen(row));
	free(row);
	free(copy);
	return safe;
}

/* Prepares to replace a file with the one at `source`, or to remove it if that is NULL. */
static bool stage_file(struct update *update, const char *target, const char *source)
{
	char *path = path_join(update->root, target), *real = realpath(path, NULL);
	char *staged = text_printf("%s" STAGED, path);
	struct input old = {0}, fresh = {0};
	bool ready = false;

	unlink(staged);
	if (source && !input_read(source, SDK_FILE_BYTES_MAX, &fresh)) {
		complain_of("cannot read %s: %s", source, fresh.error);
	} else if (real && !input_read(path, SDK_FILE_BYTES_MAX, &old)) {
		complain_of("cannot read %s: %s", path, old.error);
	} else if (real && source && strcmp(old.text, fresh.text) == 0) {
		ready = true;
	} else if (real && strcmp(real, path) != 0) {
		complain_of("%s is not a copy: it links to %s", path, real);
	} else if (!real || save_if_edited(update, target, &old)) {
		ready = !source ||
			new_files_write(&update->created, staged, fresh.text, fresh.size);
		text_append(source ? &update->replaced : &update->removed, path, strlen(path) + 1);
	}
	free(old.text);
	free(fresh.text);
	free(staged);
	free(real);
	free(path);
	return ready;
}

/* A released file is obsolete if the manifest has its top folder, but not the file itself. */
static bool is_obsolete(const char *target, const char *files)
{
	char *row = text_printf("\n%s ", target);
	const bool obsolete = !strstr(files, row) &&
			      memmem(files, strlen(files), row, strcspn(row, "/ ") + 1);

	free(row);
	return obsolete;
}

static bool stage_files(struct update *update, const char *data_dir, const char *files)
{
	char target[NAME_BYTES], source[NAME_BYTES], previous[NAME_BYTES] = "";
	bool ready = true;

	for (const char *line = files; ready && (line = strchr(line, '\n')); line++)
		if (sscanf(line, "%511s protocols/external/%511s", target, source) == 2) {
			char *path = text_printf("%s/protocols/external/%s", data_dir, source);

			ready = line[1] == '\n' || stage_file(update, target, path);
			free(path);
		}
	for (const char *line = update->released; ready && (line = strchr(line, '\n')); line++)
		if (sscanf(line, "%511s", target) == 1 && strcmp(target, previous) != 0) {
			if (is_obsolete(target, files) && new_files_taken(update->root, target))
				ready = stage_file(update, target, NULL);
			memcpy(previous, target, sizeof(target));
		}
	return ready;
}

static bool commit_files(const struct text *paths, bool removes)
{
	bool done = true;

	for (size_t at = 0; done && at < paths->size; at += strlen(paths->bytes + at) + 1) {
		const char *path = paths->bytes + at;
		char *staged = text_printf("%s" STAGED, path);

		done = removes ? unlink(path) == 0 : new_files_replace(staged, path);
		if (!done)
			complain_of("cannot change %s: %s; fix that, and repeat the update", path,
				    strerror(errno));
		free(staged);
	}
	return done;
}

static void print_upgrade_notes(const struct update *update, const char *data_dir)
{
	const bool is_known = update->release[0] != '\0';

	if (is_known)
		printf("The old SDK was that of release %s.\n", update->release);
	printf("Upgrade notes: %s/sim/docs/compatibility.md#upgrade-notes\n", data_dir);
	for (size_t i = 0; is_known && i < sizeof(warnings) / sizeof(*warnings); i++)
		if (new_files_taken(update->root, warnings[i].marker) &&
		    strverscmp(update->release, warnings[i].last_release) <= 0)
			printf("- %s\n", warnings[i].text);
}

bool init_update(const char *data_dir, const char *directory, const char *files,
		 const char *released)
{
	struct update update = {.root = realpath(directory, NULL), .released = released};
	sigset_t all, before;

	for (unsigned n = 1; n == 1 || new_files_taken(directory, update.edits); n++)
		snprintf(update.edits, sizeof(update.edits), "sdk-edits-%u", n);
	if (new_files_taken(directory, "vendor/modules.txt"))
		text_add(&update.notes, "Run `go mod vendor` to update vendor/.\n");
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, &before);
	bool done = update.root && stage_files(&update, data_dir, files);

	new_files_end(&update.created, done);
	if (!done)
		complain_of("nothing was changed in %s", directory);
	done = done && commit_files(&update.replaced, false) && commit_files(&update.removed, true);
	sigprocmask(SIG_SETMASK, &before, NULL);
	if (done && update.replaced.size + update.removed.size == 0) {
		printf("The SDK in %s is up to date.\n", update.root);
	} else if (done) {
		printf("Updated the SDK in %s.\n%s"
		       "For GitHub Actions, set ORDEAL_VERSION to %s in the workflow.\n",
		       update.root, update.notes.size ? update.notes.bytes : "", ORDEAL_RELEASE);
		print_upgrade_notes(&update, data_dir);
	}
	free(update.replaced.bytes);
	free(update.removed.bytes);
	free(update.notes.bytes);
	free(update.root);
	return done;
}

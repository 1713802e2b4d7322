/* xxhash.h comes first, because it uses names that sim/gnu.h defines as macros. */
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/supervisor/files/host_files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/supervisor/host/listing.h"

/* Python compiles a module again if the time stamp of its source differs from the cached one. */
static bool shows_real_time(const char *path)
{
	size_t size = strlen(path);

	return size > 3 && strcmp(path + size - 3, ".py") == 0;
}

static uint64_t number_of(const char *path)
{
	return XXH3_64bits(path, strlen(path)) >> 12 | UINT64_C(1) << 52;
}

static void add_path(struct text *path, const struct inode *directory, const char *name)
{
	text_add(path, "%s/%s", directory->parent == directory ? "" : directory->host_path, name);
}

static void note_link(const char *path, const char *target, size_t size);

/* Appends the mode, the size and the path, with a final zero byte. */
static void describe_lookup(struct text *out, const char *path)
{
	struct stat status;

	if (lstat(path, &status) != 0)
		status = (struct stat){0};
	text_add(out, "%o,%jd %s", status.st_mode,
		 (intmax_t)(S_ISREG(status.st_mode) ? status.st_size : 0), path);
	text_append(out, "", 1);
}

static void note_lookup(struct text *lookups, const char *path)
{
	const size_t before = lookups->size;

	describe_lookup(lookups, path);
	if (memmem(lookups->bytes, before, lookups->bytes + before, lookups->size - before))
		lookups->size = before;
}

bool files_lookup_is_current(const char *lookup)
{
	struct text now = {0};

	describe_lookup(&now, strchr(lookup, ' ') + 1);
	bool same = strcmp(now.bytes, lookup) == 0;

	free(now.bytes);
	return same;
}

struct inode *host_files_attach(struct inode *directory, const char *name, const char *path)
{
	struct stat status;
	char target[KERNEL_PATH_MAX];
	ssize_t size = 0;

	if (directory->disk->lookups)
		note_lookup(directory->disk->lookups, path);
	if (lstat(path, &status) != 0 ||
	    (S_ISLNK(status.st_mode) && (size = readlink(path, target, sizeof(target))) <= 0))
		return NULL;
	/* A device of the host must not be taken for one of the node. */
	mode_t mode = S_ISCHR(status.st_mode) ? S_IFBLK : status.st_mode;
	struct inode *inode = inode_add(directory, name, VOLUME_HOST, mode);
	/* Inode numbers must not depend on the unrelated files that a host has. */
	directory->disk->inodes_created--;
	inode->number = number_of(path);
	inode->host_path = copy_text(path);
	inode->host_size = S_ISREG(mode) ? status.st_size : 0;
	if (size > 0) {
		text_append(&inode->text, target, (size_t)size);
		note_link(path, target, (size_t)size);
	}
	if (shows_real_time(path))
		inode->modify_time = status.st_mtim.tv_sec * SECOND;
	return inode;
}

struct inode *host_files_lookup(struct inode *directory, const char *name)
{
	struct text path = {0};

	add_path(&path, directory, name);
	struct inode *inode = host_files_attach(directory, name, path.bytes);
	free(path.bytes);
	return inode;
}

/* A file that a program has opened, a directory that it has listed or a symbolic link that it has
 * looked up, in any run. */
struct input {
	char *path;         /* Ends with a slash for a directory. */
	struct stat status; /* When `digest` was computed. */
	uint64_t digest;
	bool opened, executed; /* Since the last files_take_inputs(). */
	bool is_link;
};

static struct input *inputs; /* Sorted by path. */
static size_t input_count;

static struct input *input_of(const char *path)
{
	size_t low = 0, high = input_count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = strcmp(inputs[middle].path, path);
		if (order == 0)
			return &inputs[middle];
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	inputs = array_reserve(inputs, input_count, 1, sizeof(*inputs));
	memmove(inputs + low + 1, inputs + low, (input_count++ - low) * sizeof(*inputs));
	inputs[low] = (struct input){.path = copy_text(path)};
	return &inputs[low];
}

/* A link can select another version of a program. Those of the system are too many to list. */
static void note_link(const char *path, const char *target, size_t size)
{
	static const char *const system[] = {"/bin", "/etc/", "/lib", "/sbin", "/usr/"};

	for (size_t i = 0; i < sizeof(system) / sizeof(system[0]); i++)
		if (strncmp(path, system[i], strlen(system[i])) == 0)
			return;
	struct input *input = input_of(path);

	input->opened = input->is_link = true;
	input->digest = XXH3_64bits(target, size);
}

void host_files_list(const struct inode *directory, host_entry_visitor *visit, void *context)
{
	struct text listing = {0}, path = {0};

	listing_get(directory->host_path, &listing);
	add_path(&path, directory, "");
	struct input *input = input_of(path.bytes);
	input->opened = true;
	input->digest = XXH3_64bits(listing.bytes, listing.size);
	for (char *rest = listing.bytes, *entry; (entry = strsep(&rest, "/")) && *entry;) {
		unsigned char type = (unsigned char)(entry[0] - 'a');

		path.size = 0;
		add_path(&path, directory, entry + 1);
		if (!inode_entry(directory, entry + 1))
			visit(context, entry + 1, number_of(path.bytes),
			      type == DT_CHR ? DT_BLK : type);
	}
	free(listing.bytes);
	free(path.bytes);
}

static int open_regular(const char *path, struct stat *status)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NOFOLLOW | O_NONBLOCK);

	if (fd < 0)
		return -errno;
	if (fstat(fd, status) == 0 && S_ISREG(status->st_mode))
		return fd;
	close(fd);
	return -EACCES;
}

int host_files_open(const struct inode *inode, bool executed)
{
	struct stat status;
	int fd = open_regular(inode->host_path, &status);

	if (fd == -EMFILE || fd == -ENFILE)
		inode->disk->limit_reached = true;
	if (fd < 0)
		return fd;
	struct input *input = input_of(inode->host_path);
	input->opened = true;
	input->executed |= executed;
	return fd;
}

static bool same_version(const struct stat *a, const struct stat *b)
{
	return a->st_dev == b->st_dev && a->st_ino == b->st_ino && a->st_size == b->st_size &&
	       a->st_ctim.tv_sec == b->st_ctim.tv_sec && a->st_ctim.tv_nsec == b->st_ctim.tv_nsec;
}

/* A file that can no longer be read gets the digest 0. */
static void update_digest(struct input *input)
{
	static char chunk[1 << 16];
	struct stat status;
	XXH3_state_t state;

	if (lstat(input->path, &status) == 0 && same_version(&status, &input->status))
		return;
	int fd = open_regular(input->path, &input->status);
	input->digest = 0;
	if (fd < 0)
		return;
	XXH3_INITSTATE(&state);
	XXH3_64bits_reset(&state);
	for (ssize_t size; (size = read(fd, chunk, sizeof(chunk))) > 0;)
		XXH3_64bits_update(&state, chunk, (size_t)size);
	input->digest = XXH3_64bits_digest(&state);
	close(fd);
}

const struct files_input *files_take_inputs(size_t *count)
{
	static struct files_input *taken;

	free(taken);
	taken = array_new(input_count, sizeof(*taken));
	*count = 0;
	for (size_t i = 0; i < input_count; i++) {
		struct input *input = &inputs[i];

		if (!input->opened)
			continue;
		if (!input->is_link && input->path[strlen(input->path) - 1] != '/')
			update_digest(input);
		taken[(*count)++] = (struct files_input){input->path, input->digest,
							 input->executed, input->is_link};
		input->opened = input->executed = input->is_link = false;
	}
	return taken;
}

/* A listing cannot change while Ordeal runs: see listing.h. */
bool files_input_is_current(const struct files_input *taken)
{
	char target[KERNEL_PATH_MAX];

	if (taken->is_link) {
		ssize_t size = readlink(taken->path, target, sizeof(target));

		return size > 0 && XXH3_64bits(target, (size_t)size) == taken->digest;
	}
	if (taken->path[strlen(taken->path) - 1] == '/')
		return true;
	struct input *input = input_of(taken->path);

	update_digest(input);
	return input->digest == taken->digest;
}

void files_repeat_input(const struct files_input *taken)
{
	struct input *input = input_of(taken->path);

	input->opened = true;
	input->digest = taken->digest;
	input->executed |= taken->executed;
	input->is_link |= taken->is_link;
}

/*
 * The search uses the model's own sampler. A power cut first selects the directory operations that
 * survive, and then each file's contents independently. So the search finds a cut with the right
 * names, and then a cut of each file with the right contents.
 */
#include "tests/supervisor/crash_state.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/supervisor/files/node.h"
#include "sim/supervisor/files/path.h"
#include "sim/supervisor/host/memory_file.h"
#include "tests/supervisor/harness.h"
#include "tests/tests.h"

static const char REACHABLE[] = "the state is reachable\n";

/* The arguments of search(), which runs in the supervisor's process. */
static const struct crash_state *wanted;
static unsigned samples_max;

/* `numbers` holds the inode number of each path up to `index`, or 0. */
static int identity_of(const uint64_t *numbers, int index)
{
	int first = 0;

	while (numbers[first] != numbers[index])
		first++;
	return numbers[index] ? first + 1 : 0;
}

void crash_state_read(const char *folder, struct crash_state *state)
{
	int directory = open(folder, O_RDONLY | O_CLOEXEC);
	uint64_t numbers[CHANGES_PATHS] = {0};

	CU_ASSERT(directory >= 0);
	memset(state, 0, sizeof(*state));
	for (int i = 0; i < CHANGES_PATHS; i++) {
		struct crash_file *file = &state->files[i];
		int fd = openat(directory, changed_paths[i], O_RDONLY | O_CLOEXEC);
		struct stat status;
		if (fd < 0)
			continue;
		EQUAL(fstat(fd, &status), 0);
		numbers[i] = status.st_ino;
		file->identity = identity_of(numbers, i);
		if (i < CHANGES_FILES)
			EQUAL(file->size = read(fd, file->bytes, CHANGES_FILE_MAX), status.st_size);
		close(fd);
	}
	close(directory);
}

void crash_state_print(const struct crash_state *state)
{
	for (int i = 0; i < CHANGES_PATHS; i++) {
		const struct crash_file *file = &state->files[i];
		if (!file->identity)
			continue;
		fprintf(stderr, "%s is inode %d:", changed_paths[i], (int)file->identity);
		for (int64_t at = 0; at < file->size; at++)
			if (at + 1 == file->size || file->bytes[at + 1] != file->bytes[at])
				fprintf(stderr, " '%c' up to %d",
					file->bytes[at] ? file->bytes[at] : '0', (int)at + 1);
		fprintf(stderr, "\n");
	}
}

/* The names after one power cut. */
struct names {
	bool match;
	uint64_t committed;
	struct inode *inodes[CHANGES_PATHS];
};

static void cut_power(struct files *files, uint64_t seed, struct names *names)
{
	uint64_t numbers[CHANGES_PATHS] = {0};
	struct path home, path;

	/* The parent process shares the memory files, and still needs them. */
	for (struct inode *inode = files->disk.inodes; inode; inode = inode->older)
		if (inode->content.fd >= 0)
			inode->content.fd = memory_file_new();
	journal_power_cut(&files->disk, seed, NULL);
	names->committed = files->disk.committed;
	names->match = path_walk(files->disk.root, NULL, FILES_HOME, 0, &home) == 0;
	for (int i = 0; i < CHANGES_PATHS; i++) {
		bool found = path_walk(home.inode, NULL, changed_paths[i], 0, &path) == 0;
		names->inodes[i] = found ? path.inode : NULL;
		numbers[i] = names->inodes[i] ? path.inode->number : 0;
		names->match &= identity_of(numbers, i) == wanted->files[i].identity;
	}
}

/* Cuts the power in a child process, so that the file system stays as it is. */
static struct names sample_names(struct files *files, uint64_t seed)
{
	struct names *shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE,
				    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	pid_t child = shared == MAP_FAILED ? -1 : fork();
	int status = -1;

	if (child == 0) {
		cut_power(files, seed, shared);
		_exit(0);
	}
	if (child < 0 || waitpid(child, &status, 0) != child || status != 0)
		abort();
	struct names names = *shared;
	munmap(shared, sizeof(*shared));
	return names;
}

static bool can_leave(const struct content *content, const struct disk *disk,
		      const struct crash_file *file, unsigned samples)
{
	static char before[CHANGES_FILE_MAX], after[CHANGES_FILE_MAX];
	size_t size = content_read(content, before, sizeof(before), 0);
	bool found = false;

	if (content->log.first == content->log.count)
		return content->size == file->size && memcmp(before, file->bytes, size) == 0;
	int copy = memory_file_new();
	for (uint64_t seed = 0; seed < samples && !found; seed++) {
		memory_file_resize(copy, content->size);
		memory_file_write(copy, before, size, 0);
		if (undo_power_cut(&content->log, disk, copy, content->size, seed).size !=
		    file->size)
			continue;
		memory_file_read(copy, after, sizeof(after), 0);
		found = memcmp(after, file->bytes, sizeof(after)) == 0;
	}
	close(copy);
	return found;
}

static bool can_leave_files(struct disk disk, const struct names *names, unsigned samples)
{
	disk.committed = names->committed;
	for (int i = 0; i < CHANGES_FILES; i++)
		if (names->inodes[i] &&
		    !can_leave(&names->inodes[i]->content, &disk, &wanted->files[i], samples))
			return false;
	return true;
}

static void search(struct machine *machine, struct text *out)
{
	enum { NAME_SAMPLES = 400 };
	struct files *files = node_files(machine);

	files_process_crash(files);
	/* Several prefixes of the operations may leave the same names. */
	for (unsigned samples = 1024; samples <= samples_max; samples *= 32) {
		struct ranges tried = {0};
		for (uint64_t seed = 0; seed < NAME_SAMPLES; seed++) {
			struct names names = sample_names(files, seed);
			int64_t prefix = (int64_t)names.committed;
			if (!names.match || ranges_count(&tried, prefix, prefix + 1) > 0)
				continue;
			ranges_add(&tried, prefix, prefix + 1);
			if (!can_leave_files(files->disk, &names, samples))
				continue;
			text_add(out, "%s", REACHABLE);
			samples = samples_max;
			break;
		}
		free(tried.list);
	}
}

bool crash_state_is_reachable(const char *const *arguments, const char *output,
			      const struct crash_state *state, unsigned samples)
{
	wanted = state;
	samples_max = samples;
	/* Only the program's own sleeps may cross a tick of the time stamps. */
	char *transcript = supervised_run(&(struct supervised){.arguments = arguments,
							       .sync_ns = MICROSECOND,
							       .event = search,
							       .event_ns = SECOND},
					  NULL);
	bool reachable = strstr(transcript, REACHABLE) != NULL;

	CONTAINS(transcript, output);
	CONTAINS(transcript, "exit 0\n");
	free(transcript);
	return reachable;
}

/* See checkpoint.h. Everything here runs at home, and the checkpoints lie outside the region. */
#include "sim/supervisor/checkpoint/checkpoint.h"

#include <assert.h>
#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/supervisor/carrier/carrier.h"
#include "sim/supervisor/checkpoint/store.h"

enum { CHECKPOINTS_MAX = 16, BYTES_MAX = 1 << 30, PROCESSES_PER_CHECKPOINT = 64 };
enum { DESCRIPTORS_MAX = 8192, MAPPINGS_MAX = 256 };

/* The parts of the region that hold state. The mailbox and the stack lie between them. */
static const struct range region_parts[] = {{0, REGION_MAILBOX},
					    {REGION_HEAP, (int64_t)REGION_BYTES}};
enum { REGION_PARTS = sizeof(region_parts) / sizeof(*region_parts) };

struct saved_process {
	struct process *process;
	struct frozen frozen;
};

struct saved_descriptor {
	int number, duplicate;
	uint64_t inode; /* Of a memory file whose contents are saved. Otherwise it is 0. */
	int64_t size;
	size_t position;
};

/* A line of /proc/PID/smaps. A shared one is saved if no descriptor names its memory. */
struct saved_mapping {
	struct range addresses;
	uint64_t inode, offset;
	size_t process, position;
};

struct checkpoint {
	uint64_t id, last_use;
	size_t private_bytes; /* Of the processes. They may share them with other checkpoints. */
	size_t process_count, descriptor_count, mapping_count;
	size_t region_positions[REGION_PARTS];
	struct store store; /* Its bytes follow this structure. */
	struct saved_process processes[PROCESSES_PER_CHECKPOINT];
	struct saved_mapping mappings[MAPPINGS_MAX];
	struct saved_descriptor descriptors[DESCRIPTORS_MAX];
};

/* The pointer is set before the first checkpoint, so a restoration does not change it. */
static struct {
	struct checkpoint *list[CHECKPOINTS_MAX];
	size_t count, bytes_max;
	uint64_t uses;
	/* Duplicates get the numbers from `first_duplicate` to below `duplicates_end`. */
	int first_duplicate, duplicates_end;
	bool is_duplicate[4 * DESCRIPTORS_MAX];
} * all;

/* ---- The set of checkpoints ------------------------------------------------------------------ */

static void *allocate_at_home(size_t size)
{
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
			    MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	if (memory == MAP_FAILED)
		return NULL;
	madvise(memory, size, MADV_DONTFORK);
	return memory;
}

/* A worker for each CPU may use a quarter of the memory in all. */
static bool start(void)
{
	struct rlimit files;

	if (getrlimit(RLIMIT_NOFILE, &files) != 0 || !(all = allocate_at_home(sizeof(*all))))
		return false;
	int64_t memory = sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE);

	all->bytes_max = (size_t)lesser(BYTES_MAX, memory / 4 / sysconf(_SC_NPROCESSORS_ONLN));
	all->first_duplicate = (int)lesser(DESCRIPTORS_MAX, (int64_t)(files.rlim_cur / 8));
	all->duplicates_end = 4 * all->first_duplicate;
	return true;
}

static void discard(struct checkpoint *checkpoint)
{
	for (size_t i = 0; i < checkpoint->process_count; i++)
		frozen_kill(&checkpoint->processes[i].frozen);
	for (size_t i = 0; i < checkpoint->descriptor_count; i++) {
		all->is_duplicate[checkpoint->descriptors[i].duplicate] = false;
		close(checkpoint->descriptors[i].duplicate);
	}
	munmap(checkpoint, sizeof(*checkpoint) + all->bytes_max);
}

static void discard_at(size_t index)
{
	discard(all->list[index]);
	all->list[index] = all->list[--all->count];
}

static size_t bytes_of(const struct checkpoint *checkpoint)
{
	return checkpoint->private_bytes + checkpoint->store.size;
}

static void add(struct checkpoint *checkpoint)
{
	assert(bytes_of(checkpoint) <= all->bytes_max);
	for (;;) {
		size_t bytes = bytes_of(checkpoint), oldest = 0;

		for (size_t i = 0; i < all->count; i++) {
			bytes += bytes_of(all->list[i]);
			if (all->list[i]->last_use < all->list[oldest]->last_use)
				oldest = i;
		}
		if (all->count < CHECKPOINTS_MAX && bytes <= all->bytes_max)
			break;
		discard_at(oldest);
	}
	checkpoint->last_use = ++all->uses;
	all->list[all->count++] = checkpoint;
}

/* ---- Descriptors ----------------------------------------------------------------------------- */

/* Returns the next open descriptor that is no duplicate, or -1. */
static int next_descriptor(DIR *list)
{
	for (const struct dirent *entry; (entry = readdir(list));) {
		int number = (int)strtol(entry->d_name, NULL, 10);

		if (entry->d_name[0] != '.' && number != dirfd(list) &&
		    (number >= all->duplicates_end || !all->is_duplicate[number]))
			return number;
	}
	return -1;
}

static bool save_descriptor(struct checkpoint *checkpoint, int number, bool with_contents)
{
	struct stat status;
	int duplicate = number < all->first_duplicate
				? fcntl(number, F_DUPFD_CLOEXEC, all->first_duplicate)
				: -1;

	if (duplicate >= all->duplicates_end)
		close(duplicate);
	if (duplicate < 0 || duplicate >= all->duplicates_end)
		return false;
	struct saved_descriptor *saved = &checkpoint->descriptors[checkpoint->descriptor_count++];

	all->is_duplicate[duplicate] = true;
	*saved = (struct saved_descriptor){number, duplicate, .position = checkpoint->store.size};
	if (!with_contents)
		return true;
	if (fstat(number, &status) != 0)
		return false;
	saved->inode = status.st_ino;
	saved->size = status.st_size;
	return store_save_file(&checkpoint->store, number, (struct range){0, saved->size});
}

static bool is_memory_file(DIR *list, int number)
{
	static const char prefix[] = "/memfd:";
	char name[16], target[sizeof(prefix)] = "";

	snprintf(name, sizeof(name), "%d", number);
	return readlinkat(dirfd(list), name, target, sizeof(target) - 1) > 0 &&
	       strcmp(target, prefix) == 0;
}

static bool save_descriptors(struct checkpoint *checkpoint, int shared_fd_max)
{
	DIR *list = opendir("/proc/self/fd");
	bool saved = list != NULL;

	for (int number; saved && (number = next_descriptor(list)) >= 0;)
		saved = save_descriptor(checkpoint, number,
					number != REGION_DESCRIPTOR && number > shared_fd_max &&
						is_memory_file(list, number));
	if (list)
		closedir(list);
	return saved;
}

/* Both lists are in ascending order. */
static bool close_newer_descriptors(const struct checkpoint *checkpoint)
{
	DIR *list = opendir("/proc/self/fd");
	size_t at = 0;

	if (!list)
		return false;
	for (int number; (number = next_descriptor(list)) >= 0;) {
		while (at < checkpoint->descriptor_count &&
		       checkpoint->descriptors[at].number < number)
			at++;
		if (at == checkpoint->descriptor_count ||
		    checkpoint->descriptors[at].number != number)
			close(number);
	}
	closedir(list);
	return true;
}

/* Memory files keep their identity, because the processes map them. */
static bool restore_descriptor(const struct checkpoint *checkpoint,
			       const struct saved_descriptor *saved)
{
	if (dup3(saved->duplicate, saved->number, saved->number > STDERR_FILENO ? O_CLOEXEC : 0) <
	    0)
		return false;
	return !saved->inode || (ftruncate(saved->number, saved->size) == 0 &&
				 store_restore_file(&checkpoint->store, saved->position,
						    saved->number, (struct range){0, saved->size}));
}

/* ---- Processes ------------------------------------------------------------------------------- */

static bool has_contents(const struct checkpoint *checkpoint, uint64_t inode)
{
	for (size_t i = 0; i < checkpoint->descriptor_count; i++)
		if (checkpoint->descriptors[i].inode == inode)
			return true;
	return false;
}

static bool save_mapping(struct checkpoint *checkpoint, struct saved_mapping mapping)
{
	for (size_t i = 0; i < checkpoint->mapping_count; i++) {
		const struct saved_mapping *other = &checkpoint->mappings[i];

		if (other->inode == mapping.inode && other->offset == mapping.offset &&
		    other->addresses.from == mapping.addresses.from &&
		    other->addresses.to == mapping.addresses.to)
			return true;
	}
	if (checkpoint->mapping_count == MAPPINGS_MAX)
		return false;
	mapping.position = checkpoint->store.size;
	checkpoint->mappings[checkpoint->mapping_count++] = mapping;
	return store_save_mapping(&checkpoint->store,
				  &checkpoint->processes[mapping.process].frozen,
				  mapping.addresses);
}

/* Handles a line of /proc/PID/smaps. `in_file` says whether the current mapping is of a file with
 * saved contents. Truncating that would destroy private pages in every checkpoint. */
static bool save_memory(struct checkpoint *checkpoint, const char *line, bool *in_file)
{
	static const char anonymous[] = "Anonymous:", flags[] = "VmFlags:";
	struct saved_mapping mapping = {.process = checkpoint->process_count - 1};
	uint64_t from, to;
	char permissions[5];

	if (strncmp(line, anonymous, strlen(anonymous)) == 0) {
		size_t bytes = strtoull(line + strlen(anonymous), NULL, 10) << 10;

		checkpoint->private_bytes += bytes;
		return !bytes || !*in_file;
	}
	if (strncmp(line, flags, strlen(flags)) == 0) /* MADV_DONTFORK and MADV_WIPEONFORK. */
		return !strstr(line, " dc") && !strstr(line, " wf");
	if ((line[0] >= 'A' && line[0] <= 'Z') ||
	    sscanf(line, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64 " %*s %" SCNu64, &from, &to,
		   permissions, &mapping.offset, &mapping.inode) != 5)
		return true;
	*in_file = strstr(line, " /memfd:") && has_contents(checkpoint, mapping.inode);
	if (permissions[3] != 's' || *in_file || strstr(line, " /memfd:" REGION_NAME))
		return true;
	mapping.addresses = (struct range){(int64_t)from, (int64_t)to};
	return strncmp(permissions, "rw", 2) == 0 && save_mapping(checkpoint, mapping);
}

static bool save_process(struct checkpoint *checkpoint, struct process *process)
{
	struct saved_process *saved = &checkpoint->processes[checkpoint->process_count];
	char path[32], *line = NULL;
	size_t capacity = 0;

	if (checkpoint->process_count == PROCESSES_PER_CHECKPOINT ||
	    !frozen_create(&saved->frozen, process))
		return false;
	saved->process = process;
	checkpoint->process_count++;
	snprintf(path, sizeof(path), "/proc/%d/smaps", process->host_id);
	FILE *list = fopen(path, "re");
	bool complete = list != NULL;

	for (bool in_file = false; complete && getline(&line, &capacity, list) > 0;)
		complete = save_memory(checkpoint, line, &in_file);
	if (list)
		fclose(list);
	free(line);
	return complete;
}

/* ---- Saving and restoring -------------------------------------------------------------------- */

/* The region comes last, because the other steps change it. */
static bool save(struct checkpoint *checkpoint, struct machine *const *machines, size_t count,
		 int shared_fd_max)
{
	if (!save_descriptors(checkpoint, shared_fd_max))
		return false;
	for (size_t i = 0; i < count; i++)
		for (struct process *process = machines[i] ? machines[i]->processes : NULL; process;
		     process = process->next)
			if (!process->ended && !save_process(checkpoint, process))
				return false;
	for (size_t i = 0; i < REGION_PARTS; i++) {
		checkpoint->region_positions[i] = checkpoint->store.size;
		if (!store_save_file(&checkpoint->store, REGION_DESCRIPTOR, region_parts[i]))
			return false;
	}
	return checkpoint->process_count > 0 && bytes_of(checkpoint) <= all->bytes_max;
}

void checkpoint_save(uint64_t id, struct machine *const *machines, size_t count, int shared_fd_max)
{
	assert(carriers_enabled());
	carrier_go_home();
	if (!all && !start())
		return;
	struct checkpoint *checkpoint = allocate_at_home(sizeof(*checkpoint) + all->bytes_max);

	if (!checkpoint)
		return;
	checkpoint->id = id;
	checkpoint->store = (struct store){(char *)(checkpoint + 1), 0, all->bytes_max};
	if (save(checkpoint, machines, count, shared_fd_max))
		add(checkpoint);
	else
		discard(checkpoint);
}

static bool copy_processes(const struct checkpoint *checkpoint, struct frozen *copies)
{
	for (size_t i = 0; i < checkpoint->process_count; i++) {
		if (frozen_copy(&copies[i], &checkpoint->processes[i].frozen))
			continue;
		while (i-- > 0)
			frozen_kill(&copies[i]);
		return false;
	}
	return true;
}

static bool restore_memory(const struct checkpoint *checkpoint)
{
	bool restored = close_newer_descriptors(checkpoint);

	for (size_t i = 0; restored && i < checkpoint->descriptor_count; i++)
		restored = restore_descriptor(checkpoint, &checkpoint->descriptors[i]);
	for (size_t i = 0; restored && i < checkpoint->mapping_count; i++) {
		const struct saved_mapping *mapping = &checkpoint->mappings[i];

		restored = store_restore_mapping(&checkpoint->store, mapping->position,
						 &checkpoint->processes[mapping->process].frozen,
						 mapping->addresses);
	}
	for (size_t i = 0; restored && i < REGION_PARTS; i++)
		restored = store_restore_file(&checkpoint->store, checkpoint->region_positions[i],
					      REGION_DESCRIPTOR, region_parts[i]);
	return restored;
}

/* A later checkpoint may only map a file that `restored` has open. It could not undo a change of
 * that file's size. */
static void discard_dependents(const struct checkpoint *restored)
{
	for (size_t i = all->count; i-- > 0;) {
		bool depends = false;

		for (size_t k = 0; all->list[i] != restored && k < all->list[i]->mapping_count; k++)
			depends |= has_contents(restored, all->list[i]->mappings[k].inode);
		if (depends)
			discard_at(i);
	}
}

bool checkpoint_restore(uint64_t id)
{
	struct frozen copies[PROCESSES_PER_CHECKPOINT];
	size_t index = 0;

	carrier_go_home();
	while (all && index < all->count && all->list[index]->id != id)
		index++;
	if (!all || index == all->count)
		return false;
	struct checkpoint *checkpoint = all->list[index];

	if (!copy_processes(checkpoint, copies)) {
		discard_at(index);
		return false;
	}
	checkpoint->last_use = ++all->uses;
	discard_dependents(checkpoint);
	frozen_prepare_thaw();
	if (!restore_memory(checkpoint))
		carriers_decline("this computer could not restore a checkpoint");
	for (size_t i = 0; i < checkpoint->process_count; i++)
		frozen_thaw(&copies[i], checkpoint->processes[i].process);
	return true;
}

/*
 * Mappings of files and shared memory. Shared mappings are recorded, so that a futex in one has the
 * same key in every process. munmap() is not trapped: a record stays until a new one covers it, and
 * until then still gives each address a key of its own.
 */
#include <sys/mman.h>

#include "sim/supervisor/carrier/reopen.h"
#include "sim/supervisor/kernel/internal.h"

/* Values of `memory_key.device` that no real device has. */
#define DEVICE_PRIVATE   UINT64_MAX
#define DEVICE_ANONYMOUS (UINT64_MAX - 1)

struct memory_key mapping_key(const struct process *process, uint64_t address, bool may_be_shared)
{
	const struct process_state *state = process->state;

	for (size_t i = may_be_shared ? state->mapping_count : 0; i--;) {
		const struct shared_mapping *mapping = &state->mappings[i];

		if (address - mapping->address < mapping->size)
			return (struct memory_key){mapping->start.device, mapping->start.object,
						   mapping->start.offset + address -
							   mapping->address};
	}
	return (struct memory_key){DEVICE_PRIVATE, state->space, address};
}

static void add_mapping(struct process *process, const struct shared_mapping *mapping)
{
	struct process_state *state = process->state;

	state->mappings = array_reserve(state->mappings, state->mapping_count, 1, sizeof(*mapping));
	state->mappings[state->mapping_count++] = *mapping;
	if (mapping->segment)
		segment_count_attachment(process->machine, mapping->segment, 1);
}

void mappings_forget(struct process *process, uint64_t address, uint64_t size)
{
	struct process_state *state = process->state;
	size_t kept = 0;

	for (size_t i = 0; i < state->mapping_count; i++) {
		struct shared_mapping mapping = state->mappings[i];

		if (mapping.address < address || mapping.address + mapping.size > address + size)
			state->mappings[kept++] = mapping;
		else if (mapping.segment)
			segment_count_attachment(process->machine, mapping.segment, -1);
	}
	state->mapping_count = kept;
}

void mappings_copy(struct process *child, const struct process *parent)
{
	for (size_t i = 0; i < parent->state->mapping_count; i++)
		add_mapping(child, &parent->state->mappings[i]);
}

void mappings_clear(struct process *process)
{
	mappings_forget(process, 0, UINT64_MAX);
	free(process->state->mappings);
	process->state->mappings = NULL;
}

static long map(struct task *task, const uint64_t arguments[CALL_ARGUMENTS],
		struct memory_key start)
{
	long address = task_real_call(task, SYS_mmap, arguments);
	uint64_t size = (arguments[1] + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;

	if (address < 0)
		return address;
	mappings_forget(task->process, (uint64_t)address, size);
	if (arguments[3] & MAP_SHARED)
		add_mapping(task->process,
			    &(struct shared_mapping){(uint64_t)address, size, start, NULL});
	return address;
}

long task_borrow(struct task *task, int host_fd, int access)
{
	char path[64] = {0};

	reopen_path(host_fd, path, sizeof(path));
	long result = task_real_call(
		task, SYS_openat,
		(uint64_t[CALL_ARGUMENTS]){(uint64_t)AT_FDCWD,
					   task_scratch(task, path, sizeof(path)),
					   (uint64_t)(access | O_CLOEXEC)});

	if (result == -EMFILE || result == -ENFILE || result == -ENOMEM)
		machine_fail(task->machine, "this computer cannot open another file: %s",
			     strerror((int)-result));
	return result;
}

long task_map_file(struct task *task, int host_fd, const uint64_t arguments[CALL_ARGUMENTS])
{
	/* A private mapping never writes to the file, and the file may not allow writing. */
	bool writes = arguments[3] & MAP_SHARED && (fcntl(host_fd, F_GETFL) & O_ACCMODE) == O_RDWR;
	uint64_t real[CALL_ARGUMENTS];
	struct stat status = {0};
	long borrowed = task_borrow(task, host_fd, writes ? O_RDWR : O_RDONLY), address;

	if (borrowed < 0)
		return borrowed;
	if (arguments[3] & MAP_SHARED)
		fstat(host_fd, &status);
	memcpy(real, arguments, sizeof(real));
	real[4] = (uint64_t)borrowed;
	address = map(task, real, (struct memory_key){status.st_dev, status.st_ino, arguments[5]});
	task_real_call(task, SYS_close, (uint64_t[CALL_ARGUMENTS]){(uint64_t)borrowed});
	if (address >= 0 && arguments[2] & PROT_EXEC && !(arguments[3] & MAP_SHARED))
		patches_apply_to_mapping(task, patches_find(host_fd), (uint64_t)address,
					 arguments[1], arguments[5]);
	return address;
}

long sys_mmap_anonymous(struct task *task, const uint64_t *arguments)
{
	return map(task, arguments,
		   (struct memory_key){DEVICE_ANONYMOUS, ++task->machine->state->last_serial, 0});
}

/* Reports every mapped page as resident, because real residency differs between runs. */
static long sys_mincore(struct task *task, const uint64_t *arguments)
{
	size_t pages = (arguments[1] + PAGE_BYTES - 1) / PAGE_BYTES;
	long error = task_real_call(task, SYS_mincore, arguments);
	unsigned char resident[PAGE_BYTES];

	memset(resident, 1, sizeof(resident));
	for (size_t done = 0; !error && done < pages; done += sizeof(resident))
		error = task_write(task, arguments[2] + done, resident,
				   pages - done < sizeof(resident) ? pages - done
								   : sizeof(resident));
	return error;
}

const struct call_entry mapping_calls[] = {
	{SYS_mincore, sys_mincore},
	{0, NULL},
};

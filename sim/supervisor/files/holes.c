#include "sim/supervisor/files/holes.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include "sim/supervisor/files/mapping.h"
#include "sim/supervisor/files/node.h"

/* Each hole costs two of the 65,530 mappings that Linux allows a process by default. */
enum { HOLES_MAX = 8192 };

static bool set_protection(struct task *task, int64_t from, int64_t to, int protection)
{
	uint64_t arguments[CALL_ARGUMENTS] = {(uint64_t)from, (uint64_t)(to - from),
					      (uint64_t)protection};

	return from < to && task_real_call(task, SYS_mprotect, arguments) == 0;
}

static void protect_mapping(struct task *task, const struct mapping *mapping)
{
	const struct ranges *pages = &mapping->inode->content.pages;
	struct ranges *holes = &node_process(task->process)->protected_holes;
	int64_t base = mapping->from - mapping->offset; /* The address of offset 0. */

	for (size_t i = 0; i <= pages->count && holes->count < HOLES_MAX; i++) {
		int64_t from = mapping->from, to = mapping->to;
		if (i > 0)
			from = greater(from, base + pages->list[i - 1].to * DISK_PAGE);
		if (i < pages->count)
			to = lesser(to, base + pages->list[i].from * DISK_PAGE);
		if (set_protection(task, from, to, (mapping->protection & ~PROT_WRITE) | PROT_READ))
			ranges_add(holes, from, to);
	}
}

void holes_protect(struct task *task)
{
	struct process_files *process = node_process(task->process);
	const struct disk *disk = process->directory->disk;
	size_t count;

	if (likely(process->hole_changes == disk->hole_changes))
		return;
	holes_unprotect(task);
	process->hole_changes = disk->hole_changes;
	if (disk->error != ENOSPC)
		return;
	struct mapping *mappings = mapping_find_shared(task->process, &count);
	/* Without a shadow, the file's allocated pages do not reflect the stores. */
	for (size_t i = 0; i < count; i++)
		if (mappings[i].protection & PROT_WRITE && mappings[i].inode->content.shadow >= 0)
			protect_mapping(task, &mappings[i]);
	free(mappings);
}

/* The program may have unmapped a hole, and reused its addresses for something else. */
void holes_unprotect(struct task *task)
{
	const struct ranges *holes = &node_process(task->process)->protected_holes;
	size_t count = 0, first = 0;
	struct mapping *mappings = holes->count ? mapping_find_shared(task->process, &count) : NULL;

	for (const struct mapping *mapping = mappings; count > 0; count--, mapping++) {
		while (first < holes->count && holes->list[first].to <= mapping->from)
			first++;
		for (size_t i = first; i < holes->count && holes->list[i].from < mapping->to; i++)
			if (mapping->protection & PROT_READ)
				set_protection(task, greater(mapping->from, holes->list[i].from),
					       lesser(mapping->to, holes->list[i].to),
					       mapping->protection | PROT_WRITE);
	}
	free(mappings);
	holes_forget(task->process);
}

void holes_classify_fault(struct task *task, siginfo_t *fault)
{
	const struct ranges *holes = &node_process(task->process)->protected_holes;
	int64_t address = (int64_t)(uintptr_t)fault->si_addr;
	struct disk *disk = &node_files(task->machine)->disk;
	size_t count;

	if (fault->si_signo != SIGSEGV || fault->si_code != SEGV_ACCERR ||
	    ranges_count(holes, address, address + 1) == 0)
		return;
	struct mapping *mappings = mapping_find_shared(task->process, &count);
	for (size_t i = 0; i < count; i++) {
		if (address < mappings[i].from || address >= mappings[i].to ||
		    !(mappings[i].protection & PROT_READ))
			continue;
		fault->si_signo = SIGBUS;
		fault->si_code = BUS_ADRERR;
		disk_fail(disk);
		if (disk->errors)
			disk->errors->latest_sigbus = disk->uptime;
	}
	free(mappings);
}

void holes_inherit(struct process *child, const struct process *parent)
{
	const struct process_files *source = node_process(parent);
	struct process_files *target = node_process(child);

	for (size_t i = 0; i < source->protected_holes.count; i++)
		ranges_add(&target->protected_holes, source->protected_holes.list[i].from,
			   source->protected_holes.list[i].to);
	target->hole_changes = source->hole_changes;
}

void holes_forget(struct process *process)
{
	struct process_files *state = node_process(process);

	free(state->protected_holes.list);
	state->protected_holes = (struct ranges){0};
	state->hole_changes = 0;
}

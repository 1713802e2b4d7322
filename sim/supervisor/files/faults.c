/*
 * Stalled syncs, read errors and metadata errors.
 *
 * Linux reports a read error only for a page that it must fetch from the disk. It may have evicted
 * any clean page, so each of those can fail here. Dirty pages, holes and preallocated pages never
 * do.
 */
#include "sim/supervisor/files/faults.h"

#include <errno.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/server_config/file_pattern.h"
#include "sim/supervisor/files/open_file.h"
#include "sim/supervisor/files/operations.h"
#include "sim/world/core/pcg.h"

struct file_fault {
	unsigned id;
	char *pattern;
	enum { STALLS_SYNC, FAILS_READS, FAILS_METADATA } kind;
	bool had_effect;
	uint64_t only_file;   /* The inode number of the sync to stall, or 0 for any. */
	uint64_t probability; /* Of a read error. */
	struct pcg32 random;
};

bool file_faults_match(const char *pattern, const struct inode *inode)
{
	struct text path = {0};

	if (!*pattern || !inode)
		return !*pattern;
	inode_path(inode, &path);
	bool matches = file_pattern_matches(pattern, path.bytes);

	free(path.bytes);
	return matches;
}

static void add(struct files *files, struct file_fault fault)
{
	files->faults = array_reserve(files->faults, files->fault_count, 1, sizeof(fault));
	files->faults[files->fault_count++] = fault;
}

static void report(const struct files *files, struct file_fault *fault, const struct inode *inode)
{
	struct text path = {0};

	if (fault->had_effect)
		return;
	fault->had_effect = true;
	if (inode)
		inode_path(inode, &path);
	files->setup.affected(fault->id, path.bytes ? path.bytes : "/");
	free(path.bytes);
}

/* Returns the file that a halted thread is about to sync, or NULL. */
static const struct inode *file_of_halted_sync(const struct machine *machine)
{
	for (struct process *process = machine->processes; process; process = process->next) {
		for (const struct task *task = process->tasks; task; task = task->next) {
			enum file_operation operation = file_operation_of(task);

			if ((operation != FILE_FSYNC && operation != FILE_FDATASYNC) ||
			    task->call.attempts)
				continue;
			const struct file *file = descriptor_file(process,
								  (int)task->call.arguments[0]);
			const struct inode *inode = file ? open_file_inode(file) : NULL;

			if (inode && inode->volume == VOLUME_DISK)
				return inode;
		}
	}
	return NULL;
}

void files_stall_sync(struct files *files, const struct machine *machine, unsigned fault,
		      const char *pattern)
{
	const struct inode *next = machine && machine->halted ? file_of_halted_sync(machine) : NULL;
	bool is_aimed = next && file_faults_match(pattern, next);

	add(files, (struct file_fault){.id = fault,
				       .pattern = copy_text(pattern),
				       .kind = STALLS_SYNC,
				       .only_file = is_aimed ? next->number : 0});
	sync_queue_stall(files);
}

static bool can_stall(const struct file_fault *fault, const struct inode *inode)
{
	if (fault->kind != STALLS_SYNC || fault->had_effect)
		return false;
	return fault->only_file ? inode && inode->number == fault->only_file
				: file_faults_match(fault->pattern, inode);
}

unsigned file_faults_stall(struct files *files, const struct inode *inode)
{
	for (size_t i = 0; i < files->fault_count && !files->faults_suspended; i++) {
		if (can_stall(&files->faults[i], inode)) {
			report(files, &files->faults[i], inode);
			return 1 + files->faults[i].id;
		}
	}
	return 0;
}

void files_fail_reads(struct files *files, unsigned fault, const char *pattern,
		      uint64_t probability, uint64_t seed)
{
	add(files, (struct file_fault){.id = fault,
				       .pattern = copy_text(pattern),
				       .kind = FAILS_READS,
				       .probability = probability,
				       .random = pcg32_seeded(seed, 0)});
}

long file_faults_read(struct files *files, struct inode *inode, size_t size, int64_t offset)
{
	int64_t end = lesser(offset + (int64_t)size, inode->content.size);

	if (files->faults_suspended || inode->volume != VOLUME_DISK)
		return (long)size;
	for (size_t i = 0; i < files->fault_count; i++) {
		struct file_fault *fault = &files->faults[i];

		if (fault->kind != FAILS_READS || !file_faults_match(fault->pattern, inode))
			continue;
		int64_t stored = content_next_on_disk(&inode->content, offset, end);

		if (stored >= end || pcg32_next(&fault->random) >= fault->probability)
			continue;
		report(files, fault, inode);
		/* A program may give up after a short read too. */
		disk_note_error(&files->disk, EIO);
		return stored > offset ? (long)(stored - offset) : -EIO;
	}
	return (long)size;
}

void files_fail_metadata(struct files *files, unsigned fault)
{
	add(files, (struct file_fault){.id = fault, .kind = FAILS_METADATA});
}

int file_faults_metadata(const struct inode *inode)
{
	if (inode->volume != VOLUME_DISK)
		return 0;
	struct files *files = (void *)((char *)inode->disk - offsetof(struct files, disk));

	for (size_t i = 0; i < files->fault_count && !files->faults_suspended; i++) {
		if (files->faults[i].kind != FAILS_METADATA || files->faults[i].had_effect)
			continue;
		report(files, &files->faults[i], inode);
		disk_note_error(&files->disk, EIO);
		return -EIO;
	}
	return 0;
}

bool files_end_fault(struct files *files, unsigned fault)
{
	size_t kept = 0, pending = files->syncs.pending_count;

	for (size_t i = 0; i < files->fault_count; i++) {
		if (files->faults[i].id == fault)
			free(files->faults[i].pattern);
		else
			files->faults[kept++] = files->faults[i];
	}
	files->fault_count = kept;
	sync_queue_release(files, fault);
	return files->syncs.pending_count < pending;
}

void files_suspend_faults(struct files *files, bool suspended)
{
	files->faults_suspended = suspended;
}

void file_faults_free(struct files *files)
{
	for (size_t i = 0; i < files->fault_count; i++)
		free(files->faults[i].pattern);
	free(files->faults);
}

#include "sim/supervisor/files/sync.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/supervisor/files/faults.h"

struct pending_sync {
	struct inode *inode; /* NULL for the whole disk. */
	struct journal_sync covers;
	uint64_t ticket;
	int error;      /* Of an earlier sync that has abandoned some of the same writes. */
	unsigned stall; /* 1 + the ID of the fault that stalls it, or 0. */
	bool has_result;
	enum files_sync_result result;
};

struct failed_sync {
	uint64_t ticket;
	int error;
};

void sync_capture(struct inode *inode, int64_t from, int64_t to)
{
	if (content_capture(&inode->content, from, to))
		inode_modified(inode);
}

static struct journal_sync cover_everything(struct disk *disk)
{
	for (struct inode *inode = disk->inodes; inode; inode = inode->older)
		sync_capture(inode, 0, inode->content.size);
	return (struct journal_sync){.sequence = disk->sequence, .commit = disk->sequence};
}

static void finish_everything(struct disk *disk, struct journal_sync covers)
{
	for (struct inode *inode = disk->inodes; inode; inode = inode->older)
		journal_sync_finish(inode, covers);
}

void files_sync_all(struct files *files)
{
	finish_everything(&files->disk, cover_everything(&files->disk));
	for (struct inode *inode = files->disk.inodes; inode; inode = inode->older)
		inode->sync_history = NEVER_SYNCED;
}

static void note_sync(struct inode *inode)
{
	if (inode->content.log.first < inode->content.log.count)
		inode->sync_history = SYNCED_WRITES;
	else if (inode->sync_history == NEVER_SYNCED)
		inode->sync_history = SYNCED_UNCHANGED;
}

uint64_t sync_enqueue(struct machine *machine, struct inode *inode, struct sync_request request)
{
	struct files *files = node_files(machine);
	struct sync_queue *queue = &files->syncs;
	struct journal_sync covers = inode ? journal_sync_start(inode, request)
					   : cover_everything(&files->disk);

	queue->pending = array_reserve(queue->pending, queue->pending_count, 1,
				       sizeof(*queue->pending));
	queue->pending[queue->pending_count++] = (struct pending_sync){
		.inode = inode ? inode_hold(inode) : NULL,
		.covers = covers,
		.ticket = ++queue->started,
		.stall = file_faults_stall(files, inode)};
	if (inode)
		note_sync(inode);
	files->setup.sync(machine);
	return queue->started;
}

bool sync_collect(struct sync_queue *queue, uint64_t ticket, long *result)
{
	*result = 0;
	for (size_t i = 0; i < queue->pending_count; i++)
		if (queue->pending[i].ticket == ticket)
			return false;
	for (size_t i = 0; i < queue->failure_count; i++) {
		if (queue->failures[i].ticket != ticket)
			continue;
		*result = -queue->failures[i].error;
		queue->failures[i] = queue->failures[--queue->failure_count];
		break;
	}
	return true;
}

void sync_start(struct task *task, struct inode *inode, struct sync_request request)
{
	task->call.progress[1] = sync_enqueue(task->machine, inode, request);
}

long sync_wait(struct task *task)
{
	struct sync_queue *queue = &node_files(task->machine)->syncs;
	long result;

	if (sync_collect(queue, task->call.progress[1], &result)) {
		if (result)
			disk_note_error(&node_files(task->machine)->disk, (int)-result);
		return result;
	}
	task_wait_on(task, &queue->waiters);
	return task_block(task, TIME_NEVER, BLOCK_UNINTERRUPTIBLE);
}

static void fail(struct sync_queue *queue, const struct pending_sync *sync, int error)
{
	queue->failures = array_reserve(queue->failures, queue->failure_count, 1,
					sizeof(*queue->failures));
	queue->failures[queue->failure_count++] = (struct failed_sync){sync->ticket, error};
	/* A sync that only repeats an earlier error has written nothing itself. */
	if (!sync->inode || sync->error)
		return;
	content_sync_failed(&sync->inode->content, sync->covers.sequence);
	sync->inode->sync_errors++;
	for (size_t i = 0; i < queue->pending_count; i++)
		if (queue->pending[i].inode == sync->inode)
			queue->pending[i].error = error;
}

static void finish(struct files *files, size_t index)
{
	struct sync_queue *queue = &files->syncs;
	struct pending_sync sync = queue->pending[index];

	memmove(queue->pending + index, queue->pending + index + 1,
		(--queue->pending_count - index) * sizeof(sync));
	int error = sync.result == FILES_SYNC_IO_ERROR   ? EIO
		    : sync.result == FILES_SYNC_NO_SPACE ? ENOSPC
							 : sync.error;
	const struct inode *target = sync.inode ? sync.inode : files->disk.root;

	if (error)
		journal_observe(S_ISDIR(target->mode) ? FILES_FAILED_DIRECTORY_SYNC
						      : FILES_FAILED_SYNC,
				target, NULL);
	if (error)
		fail(queue, &sync, error);
	else if (sync.result == FILES_SYNCED && sync.inode)
		journal_sync_finish(sync.inode, sync.covers);
	else if (sync.result == FILES_SYNCED)
		finish_everything(&files->disk, sync.covers);
	inode_release(sync.inode);
	wait_queue_wake(&queue->waiters, 0);
}

/* A sync waits for the earlier ones of its file, and a sync of the whole disk for all of them. */
static bool can_finish(const struct sync_queue *queue, size_t index)
{
	const struct pending_sync *sync = &queue->pending[index];

	for (size_t i = 0; i < index; i++)
		if (!sync->inode || queue->pending[i].inode == sync->inode)
			return false;
	return sync->has_result && !sync->stall;
}

static void finish_all_that_can(struct files *files)
{
	for (size_t i = 0; i < files->syncs.pending_count;) {
		if (can_finish(&files->syncs, i))
			finish(files, i);
		else
			i++;
	}
}

void files_sync_done(struct files *files, enum files_sync_result result)
{
	struct sync_queue *queue = &files->syncs;
	size_t i = 0;

	while (i < queue->pending_count && queue->pending[i].has_result)
		i++;
	if (i == queue->pending_count)
		return;
	queue->pending[i].has_result = true;
	queue->pending[i].result = result;
	finish_all_that_can(files);
}

void sync_queue_stall(struct files *files)
{
	for (size_t i = 0; i < files->syncs.pending_count; i++) {
		struct pending_sync *sync = &files->syncs.pending[i];

		if (!sync->stall)
			sync->stall = file_faults_stall(files, sync->inode);
	}
}

void sync_queue_release(struct files *files, unsigned fault)
{
	for (size_t i = 0; i < files->syncs.pending_count; i++)
		if (files->syncs.pending[i].stall == 1 + fault)
			files->syncs.pending[i].stall = 0;
	sync_queue_stall(files); /* An overlapping fault may still have no sync. */
	finish_all_that_can(files);
}

void sync_queue_clear(struct sync_queue *queue)
{
	wait_queue_close(&queue->waiters);
	for (size_t i = 0; i < queue->pending_count; i++)
		inode_release(queue->pending[i].inode);
	free(queue->pending);
	free(queue->failures);
	*queue = (struct sync_queue){0};
}

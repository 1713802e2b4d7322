#include "sim/supervisor/files/sync.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/supervisor/files/node.h"

struct pending_sync {
	struct inode *inode; /* NULL for the whole disk. */
	struct journal_sync covers;
	int error; /* Of an earlier sync that has abandoned some of the same writes. */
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
		.inode = inode ? inode_hold(inode) : NULL, .covers = covers};
	files->setup.sync(machine);
	return queue->finished + queue->pending_count;
}

bool sync_collect(struct sync_queue *queue, uint64_t ticket, long *result)
{
	*result = 0;
	for (size_t i = 0; i < queue->failure_count; i++) {
		if (queue->failures[i].ticket != ticket)
			continue;
		*result = -queue->failures[i].error;
		queue->failures[i] = queue->failures[--queue->failure_count];
		break;
	}
	return ticket <= queue->finished;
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
			disk_note_error(&node_files(task->machine)->disk);
		return result;
	}
	task_wait_on(task, &queue->waiters);
	return task_block(task, TIME_NEVER, BLOCK_UNINTERRUPTIBLE);
}

static void fail(struct sync_queue *queue, const struct pending_sync *sync, int error)
{
	queue->failures = array_reserve(queue->failures, queue->failure_count, 1,
					sizeof(*queue->failures));
	queue->failures[queue->failure_count++] = (struct failed_sync){queue->finished, error};
	/* A sync that only repeats an earlier error has written nothing itself. */
	if (!sync->inode || sync->error)
		return;
	content_sync_failed(&sync->inode->content, sync->covers.sequence);
	sync->inode->sync_errors++;
	for (size_t i = 0; i < queue->pending_count; i++)
		if (queue->pending[i].inode == sync->inode)
			queue->pending[i].error = error;
}

void files_sync_done(struct files *files, enum files_sync_result result)
{
	struct sync_queue *queue = &files->syncs;

	if (queue->pending_count == 0)
		return;
	struct pending_sync sync = queue->pending[0];
	memmove(queue->pending, queue->pending + 1, --queue->pending_count * sizeof(sync));
	queue->finished++;
	int error = result == FILES_SYNC_IO_ERROR   ? EIO
		    : result == FILES_SYNC_NO_SPACE ? ENOSPC
						    : sync.error;
	if (error)
		fail(queue, &sync, error);
	else if (result == FILES_SYNCED && sync.inode)
		journal_sync_finish(sync.inode, sync.covers);
	else if (result == FILES_SYNCED)
		finish_everything(&files->disk, sync.covers);
	inode_release(sync.inode);
	wait_queue_wake(&queue->waiters, 0);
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

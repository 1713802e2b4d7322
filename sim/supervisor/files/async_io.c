/*
 * Linux's asynchronous I/O on files: io_submit(2) and its relatives. A read or write takes effect
 * at its submission. A request that includes a sync completes when that sync does.
 */
#include "sim/supervisor/files/async_io.h"

#include <errno.h>
#include <linux/aio_abi.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "sim/base/array.h"
#include "sim/supervisor/files/calls.h"
#include "sim/supervisor/files/node.h"
#include "sim/supervisor/files/open_file.h"

/* Like Linux, a context accepts more requests than the program has asked for. */
enum { REQUESTS_MAX = 65536, SPARE_REQUESTS = 128 };

struct request {
	struct request *next;
	struct async_context *context;
	struct file *file, *counter; /* `counter` is an eventfd, or NULL. */
	struct io_event event;
	uint64_t ticket; /* Of its sync. */
	/* Those of the process that has submitted the sync. */
	struct files_errors *errors;
	struct waiter waiter;
};

struct async_context {
	struct async_context *next;
	/* The context's ID. Libraries look for a ring of events there, and find a page of zeros. */
	uint64_t address;
	size_t room; /* For requests whose events have not been read. */
	struct request *unfinished;
	struct io_event *events; /* Oldest first. */
	size_t event_count;
	struct wait_queue waiters;
};

static void request_free(struct request *request)
{
	struct request **link = &request->context->unfinished;

	while (*link != request)
		link = &(*link)->next;
	*link = request->next;
	wait_queue_remove(&request->waiter);
	file_release(request->file);
	if (request->counter)
		file_release(request->counter);
	free(request);
}

static void context_free(struct async_context **link)
{
	struct async_context *context = *link;

	*link = context->next;
	while (context->unfinished)
		request_free(context->unfinished);
	wait_queue_close(&context->waiters);
	free(context->events);
	free(context);
}

void async_io_release(struct process *process)
{
	while (node_process(process)->contexts)
		context_free(&node_process(process)->contexts);
}

#if KERNEL_SUPPORTED

/* Returns the link to a context, which holds NULL if there is none. */
static struct async_context **find_context(struct task *task, uint64_t address)
{
	struct async_context **link = &node_process(task->process)->contexts;

	while (*link && (*link)->address != address)
		link = &(*link)->next;
	return link;
}

static void complete(struct request *request)
{
	struct async_context *context = request->context;
	struct file *counter = request->counter;

	context->events = array_reserve(context->events, context->event_count, 1,
					sizeof(*context->events));
	context->events[context->event_count++] = request->event;
	wait_queue_wake(&context->waiters, 0);
	if (counter && file_poll(counter, NULL) & POLLOUT) {
		uint64_t one = 1;
		struct io io;

		io_from_local(&io, NULL, &one, sizeof(one));
		counter->operations->write(counter, &io);
	}
	request_free(request);
}

static void check_sync(struct waiter *waiter, unsigned events)
{
	struct request *request = waiter->context;
	long result;

	(void)events;
	if (!sync_collect(&node_files(request->file->machine)->syncs, request->ticket, &result))
		return;
	node_files(request->file->machine)->disk.errors = request->errors;
	result = open_file_sync_result(request->file->data, result);
	if (result)
		request->event.res = result;
	complete(request);
}

static bool is_sync(const struct iocb *block)
{
	return block->aio_lio_opcode == IOCB_CMD_FSYNC || block->aio_lio_opcode == IOCB_CMD_FDSYNC;
}

static bool is_write(const struct iocb *block)
{
	return block->aio_lio_opcode == IOCB_CMD_PWRITE ||
	       block->aio_lio_opcode == IOCB_CMD_PWRITEV;
}

/* Checks a request, and describes its buffers in `io`. Returns 0 or -errno. */
static long prepare(struct task *task, const struct iocb *block, const struct file *file,
		    struct io *io)
{
	const int known_flags = RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND;
	const struct inode *inode = open_file_inode(file);
	int operation = block->aio_lio_opcode;
	long error = 0;

	if (operation == IOCB_CMD_POLL || !inode || inode->volume > VOLUME_HOST) {
		machine_note_unsupported(task->machine, "io_submit for polling or a special file");
		return -EINVAL;
	}
	if (is_sync(block))
		return block->aio_buf || block->aio_nbytes || block->aio_offset ? -EINVAL : 0;
	if (operation == IOCB_CMD_PREAD || operation == IOCB_CMD_PWRITE)
		io_from_buffer(io, task, block->aio_buf, block->aio_nbytes);
	else if (operation == IOCB_CMD_PREADV || operation == IOCB_CMD_PWRITEV)
		error = io_from_vector(io, task, block->aio_buf, block->aio_nbytes);
	else
		return -EINVAL;
	if ((file->flags & O_ACCMODE) == (is_write(block) ? O_RDONLY : O_WRONLY))
		return -EBADF;
	if (block->aio_rw_flags & ~known_flags)
		return -EOPNOTSUPP;
	io->offset = block->aio_offset;
	return io->offset < 0 || !S_ISREG(inode->mode) ? -EINVAL : error;
}

static void perform(struct request *request, const struct iocb *block, struct io *io)
{
	struct file *file = request->file;
	const struct open_file *open = file->data;
	struct inode *inode = open->inode;
	struct sync_request sync = {.data_only = block->aio_lio_opcode == IOCB_CMD_FDSYNC};
	bool syncs = is_sync(block);

	if (syncs) {
		sync_capture(inode, 0, inode->content.size);
	} else if (is_write(block)) {
		request->event.res = open_file_write(file, io, block->aio_rw_flags & RWF_APPEND);
		syncs = request->event.res > 0 &&
			(file->flags & O_DSYNC || block->aio_rw_flags & (RWF_DSYNC | RWF_SYNC));
		sync = open_file_write_sync(file, (unsigned)block->aio_rw_flags);
	} else {
		request->event.res = file->operations->read(file, io);
	}
	if (!syncs || inode->volume != VOLUME_DISK) {
		complete(request);
		return;
	}
	request->errors = inode->disk->errors;
	request->ticket = sync_enqueue(file->machine, inode, sync);
	request->waiter = (struct waiter){.wake = check_sync, .context = request};
	wait_queue_add(&node_files(file->machine)->syncs.waiters, &request->waiter);
}

/* `address` is that of a `struct iocb`. Returns 0 or -errno. */
static long submit(struct task *task, struct async_context *context, uint64_t address)
{
	struct file *counter = NULL;
	struct iocb block;
	struct io io;

	if (task_read(task, address, &block, sizeof(block)))
		return -EFAULT;
	if (!context->room)
		return -EAGAIN;
	struct file *file = descriptor_file(task->process, (int)block.aio_fildes);
	if (!file || file->flags & O_PATH)
		return -EBADF;
	if (block.aio_flags & IOCB_FLAG_RESFD) {
		counter = descriptor_file(task->process, (int)block.aio_resfd);
		if (!counter || strcmp(counter->operations->name, "anon_inode:[eventfd]") != 0)
			return counter ? -EINVAL : -EBADF;
	}
	long error = prepare(task, &block, file, &io);
	if (error)
		return error;
	struct request *request = array_new(1, sizeof(*request));
	*request = (struct request){.next = context->unfinished,
				    .context = context,
				    .file = file_hold(file),
				    .counter = counter ? file_hold(counter) : NULL,
				    .event = {.data = block.aio_data, .obj = address}};
	context->unfinished = request;
	context->room--;
	perform(request, &block, &io);
	return 0;
}

static long call_io_submit(struct task *task, const uint64_t *a)
{
	struct async_context *context = *find_context(task, a[0]);
	long count = (long)a[1];

	if (!context || count < 0)
		return -EINVAL;
	node_files(task->machine);
	for (long i = 0; i < count; i++) {
		uint64_t address;
		long error = task_read(task, a[2] + (uint64_t)i * sizeof(address), &address,
				       sizeof(address));
		if (error || (error = submit(task, context, address)))
			return i > 0 ? i : error;
	}
	return count;
}

static long call_io_getevents(struct task *task, const uint64_t *a)
{
	struct async_context *context = *find_context(task, a[0]);
	int64_t least = (int64_t)a[1], most = (int64_t)a[2], timeout = TIME_NEVER;
	long error = a[4] ? task_read_time(task, a[4], 1, &timeout) : 0;

	if (error || !context || least < 0 || least > most)
		return error ? error : -EINVAL;
	size_t count = (size_t)lesser(most, (int64_t)context->event_count);
	int64_t deadline = task_deadline(task, timeout);
	if (count < (size_t)least && task_now(task) < deadline &&
	    !(count > 0 && task_interrupted(task))) {
		task_wait_on(task, &context->waiters);
		return task_block(task, deadline, BLOCK_INTERRUPTIBLE);
	}
	if (count == 0)
		return 0;
	if (task_write(task, a[3], context->events, count * sizeof(*context->events)))
		return -EFAULT;
	context->event_count -= count;
	context->room += count;
	memmove(context->events, context->events + count,
		context->event_count * sizeof(*context->events));
	return (long)count;
}

static long call_io_pgetevents(struct task *task, const uint64_t *a)
{
	uint64_t mask[2] = {0}; /* Its address and size. */

	if (a[5] && task_read(task, a[5], mask, sizeof(mask)))
		return -EFAULT;
	long error = task_use_signal_mask(task, mask[0], mask[1]);
	return error ? error : call_io_getevents(task, a);
}

static long call_io_setup(struct task *task, const uint64_t *a)
{
	unsigned size = (unsigned)a[0];
	uint64_t id;

	if (task_read(task, a[1], &id, sizeof(id)))
		return -EFAULT;
	if (id || size == 0 || size > REQUESTS_MAX)
		return id || size == 0 ? -EINVAL : -EAGAIN;
	long address = task_real_call(task, SYS_mmap,
				      (uint64_t[]){0, DISK_PAGE, PROT_READ | PROT_WRITE,
						   MAP_PRIVATE | MAP_ANONYMOUS, UINT64_MAX, 0});
	if (address < 0)
		return -ENOMEM;
	struct process_files *process = node_process(task->process);
	struct async_context *context = array_new(1, sizeof(*context));
	*context = (struct async_context){.next = process->contexts,
					  .address = (uint64_t)address,
					  .room = 2 * (size_t)size + SPARE_REQUESTS};
	process->contexts = context;
	return task_write(task, a[1], &context->address, sizeof(context->address));
}

static long call_io_destroy(struct task *task, const uint64_t *a)
{
	struct async_context **link = find_context(task, a[0]);

	if (!*link)
		return -EINVAL;
	if ((*link)->unfinished) {
		task_wait_on(task, &(*link)->waiters);
		return task_block(task, TIME_NEVER, BLOCK_UNINTERRUPTIBLE);
	}
	context_free(link);
	return task_real_call(task, SYS_munmap, (uint64_t[CALL_ARGUMENTS]){a[0], DISK_PAGE});
}

/* Linux cannot cancel a request on a file either. */
static long call_io_cancel(struct task *task, const uint64_t *a)
{
	(void)task, (void)a;
	return -EINVAL;
}

void async_io_register(void)
{
	call_register(SYS_io_setup, call_io_setup);
	call_register(SYS_io_destroy, call_io_destroy);
	call_register(SYS_io_submit, call_io_submit);
	call_register(SYS_io_cancel, call_io_cancel);
	call_register(SYS_io_getevents, call_io_getevents);
	call_register(SYS_io_pgetevents, call_io_pgetevents);
}

#endif

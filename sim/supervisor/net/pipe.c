/* Pipes and FIFOs, as in pipe(7), and splice(). */
#include <limits.h>
#include <sys/ioctl.h>

#include "sim/supervisor/net/internal.h"

enum { PAGE = PIPE_BUF, CAPACITY_DEFAULT = 16 * PAGE, CAPACITY_MAX = 256 * PAGE };

struct pipe {
	struct pipe *next; /* Among the machine's FIFOs. */
	uint64_t inode;    /* Of a FIFO; otherwise 0. */
	uint64_t serial;   /* Both ends report it as their inode number. */
	struct byte_queue bytes;
	/* Linux limits the number of pages, some of which may be partly filled. This queue has the
	 * unread bytes of each, as a uint16_t. */
	struct byte_queue pages;
	size_t last_page_end; /* The bytes that were written to the newest page. */
	size_t capacity;
	unsigned readers, writers;
	uint64_t reader_opens, writer_opens; /* So far. */
	struct wait_queue ends;
};

/* One open file of a pipe. */
struct pipe_end {
	struct pipe *pipe;
	struct waiter waiter;
	/* A reader of a FIFO sees no hang-up before a writer has opened it. */
	uint64_t writer_opens_for_hangup;
};

static const struct file_operations pipe_operations;

static struct pipe *pipe_of(const struct file *file)
{
	return file->operations == &pipe_operations ? ((struct pipe_end *)file->data)->pipe : NULL;
}

static bool reads(int flags)
{
	return (flags & O_ACCMODE) != O_WRONLY;
}

static bool writes(int flags)
{
	return (flags & O_ACCMODE) != O_RDONLY;
}

/* Returns the size of the free pages. */
static size_t room(const struct pipe *pipe)
{
	return pipe->capacity - pipe->pages.size / sizeof(uint16_t) * PAGE;
}

static uint16_t *unread_in_pages(const struct pipe *pipe)
{
	return (void *)byte_queue_front(&pipe->pages);
}

/* Gives new pages to the last `size` bytes. */
static void add_pages(struct pipe *pipe, size_t size)
{
	assert(size <= room(pipe));
	for (uint16_t part; size > 0; size -= part) {
		pipe->last_page_end = part = (uint16_t)smaller_size(size, PAGE);
		byte_queue_append(&pipe->pages, &part, sizeof(part));
	}
}

static void consume(struct pipe *pipe, size_t size)
{
	bool was_full = room(pipe) < PIPE_BUF;

	byte_queue_drop(&pipe->bytes, size);
	while (size > 0) {
		uint16_t *unread = unread_in_pages(pipe),
			 part = (uint16_t)smaller_size(size, *unread);

		size -= part;
		*unread -= part;
		if (*unread == 0)
			byte_queue_drop(&pipe->pages, sizeof(*unread));
	}
	if (was_full && room(pipe) > 0)
		wait_queue_wake(&pipe->ends, WRITABLE);
}

static long pipe_read(struct file *file, struct io *io)
{
	struct pipe *pipe = pipe_of(file);

	if (!pipe->bytes.size)
		return pipe->writers && io_left(io) ? net_wait_for_file(file, io->task) : 0;
	long count = io_put(io, byte_queue_front(&pipe->bytes), pipe->bytes.size);

	if (count > 0)
		consume(pipe, (size_t)count);
	return count;
}

static long pipe_write(struct file *file, struct io *io)
{
	struct pipe *pipe = pipe_of(file);

	if (!pipe->readers && io->size) {
		task_raise(io->task, SIGPIPE);
		return io->done ? (long)io->done : -EPIPE;
	}
	/* The remainder of a write joins the newest page only as a whole, so a write of up to
	 * PIPE_BUF bytes is atomic. */
	size_t joined = io->size % PAGE;

	if (io->done || !pipe->bytes.size || pipe->last_page_end + joined > PAGE)
		joined = 0;
	long count = byte_queue_fill(&pipe->bytes, io, joined + room(pipe));

	if (count < 0)
		return io->done ? (long)io->done : count;
	if (joined) {
		unread_in_pages(pipe)[pipe->pages.size / sizeof(uint16_t) - 1] += (uint16_t)joined;
		pipe->last_page_end += joined;
	}
	add_pages(pipe, (size_t)count - joined);
	if (count)
		wait_queue_wake(&pipe->ends, READABLE);
	if (!io_left(io) || (io->done && (file->flags & O_NONBLOCK || task_interrupted(io->task))))
		return (long)io->done;
	return net_wait_for_file(file, io->task);
}

static unsigned pipe_poll(struct file *file, struct task *task)
{
	const struct pipe_end *end = file->data;
	const struct pipe *pipe = end->pipe;
	bool hung_up = !pipe->writers && pipe->writer_opens >= end->writer_opens_for_hangup;
	unsigned events = 0;

	(void)task;
	if (reads(file->flags))
		events |= (pipe->bytes.size ? READABLE : 0u) | (hung_up ? POLLHUP : 0u);
	if (writes(file->flags))
		events |= (room(pipe) >= PIPE_BUF ? WRITABLE : 0u) | (pipe->readers ? 0u : POLLERR);
	return events;
}

static long pipe_ioctl(struct file *file, struct task *task, unsigned request, uint64_t argument)
{
	return request == FIONREAD ? net_write_int(task, argument, (int)pipe_of(file)->bytes.size)
				   : -ENOTTY;
}

static long pipe_fcntl(struct file *file, struct task *task, int command, uint64_t argument)
{
	struct pipe *pipe = pipe_of(file);
	size_t capacity = PIPE_BUF;

	(void)task;
	if (command != F_SETPIPE_SZ)
		return command == F_GETPIPE_SZ ? (long)pipe->capacity : -EINVAL;
	if ((unsigned)argument > CAPACITY_MAX)
		return -EPERM;
	while (capacity < (unsigned)argument)
		capacity *= 2;
	if (capacity < pipe->capacity - room(pipe))
		return -EBUSY;
	pipe->capacity = capacity;
	wait_queue_wake(&pipe->ends, WRITABLE);
	return (long)capacity;
}

static long pipe_stat(struct file *file, struct stat *status)
{
	status->st_ino = pipe_of(file)->inode ? pipe_of(file)->inode : pipe_of(file)->serial;
	return 0;
}

static void pipe_release(struct file *file)
{
	struct pipe_end *end = file->data;
	struct pipe *pipe = end->pipe;

	wait_queue_remove(&end->waiter);
	free(end);
	pipe->readers -= reads(file->flags);
	pipe->writers -= writes(file->flags);
	if (!pipe->readers || !pipe->writers)
		wait_queue_wake(&pipe->ends, READABLE | WRITABLE | POLLHUP | POLLERR);
	if (pipe->readers || pipe->writers)
		return;
	if (pipe->inode) {
		struct pipe **link = &net_of(file->machine)->named_pipes;

		while (*link != pipe)
			link = &(*link)->next;
		*link = pipe->next;
	}
	byte_queue_clear(&pipe->bytes);
	byte_queue_clear(&pipe->pages);
	free(pipe);
}

static const struct file_operations pipe_operations = {.name = "pipe",
						       .mode = S_IFIFO | 0600,
						       .read = pipe_read,
						       .write = pipe_write,
						       .poll = pipe_poll,
						       .ioctl = pipe_ioctl,
						       .fcntl = pipe_fcntl,
						       .stat = pipe_stat,
						       .release = pipe_release};

static struct pipe *pipe_new(void)
{
	struct pipe *pipe = array_new(1, sizeof(*pipe));

	pipe->capacity = CAPACITY_DEFAULT;
	return pipe;
}

/* Neither end has an edge for an event that concerns only the other. */
static void wake_end(struct waiter *waiter, unsigned events)
{
	const struct file *file = waiter->context;

	if (!reads(file->flags))
		events &= ~(unsigned)READABLE;
	if (!writes(file->flags))
		events &= ~(unsigned)WRITABLE;
	if (events)
		net_wake_file(waiter, events);
}

static struct file *open_end(struct machine *machine, struct pipe *pipe, int flags)
{
	struct pipe_end *end = array_new(1, sizeof(*end));
	struct file *file = file_create(machine, &pipe_operations, end,
					flags & ~(O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC));

	end->pipe = pipe;
	end->writer_opens_for_hangup = pipe->writer_opens + !pipe->writers;
	end->waiter = (struct waiter){.wake = wake_end, .context = file};
	if (!pipe->serial)
		pipe->serial = file->serial;
	pipe->readers += reads(flags);
	pipe->writers += writes(flags);
	pipe->reader_opens += reads(flags);
	pipe->writer_opens += writes(flags);
	wait_queue_add(&pipe->ends, &end->waiter);
	return file;
}

/* ---- FIFOs ---- */

/* A blocked open() has its descriptor already, so that the other side counts it and the end of the
 * process releases it. `progress` holds that descriptor plus 1, and the other side's opens. */
long pipe_open_named(struct task *task, uint64_t inode, int flags)
{
	struct net *net = net_of(task->machine);
	uint64_t *progress = task->call.progress;
	struct pipe *pipe = net->named_pipes;

	while (pipe && pipe->inode != inode)
		pipe = pipe->next;
	if (!reads(flags) && flags & O_NONBLOCK && !(pipe && pipe->readers))
		return -ENXIO;
	if (!pipe) {
		if (progress[0])
			return -EBADF; /* Another thread has closed the descriptor. */
		pipe = pipe_new();
		pipe->inode = inode;
		pipe->next = net->named_pipes;
		net->named_pipes = pipe;
	}
	if (!progress[0]) {
		long installed = descriptor_install(
			task->process, open_end(task->machine, pipe, flags), flags & O_CLOEXEC);

		if (installed < 0)
			return installed;
		progress[0] = (uint64_t)installed + 1;
		progress[1] = reads(flags) ? pipe->writer_opens : pipe->reader_opens;
		wait_queue_wake(&pipe->ends, POLLPRI);
	}
	int descriptor = (int)progress[0] - 1;
	struct file *file = descriptor_file(task->process, descriptor);

	if (!file || flags & O_NONBLOCK || (pipe->readers && pipe->writers) ||
	    progress[1] != (reads(flags) ? pipe->writer_opens : pipe->reader_opens))
		return descriptor;
	if (!task_interrupted(task))
		return net_wait_for_file(file, task);
	descriptor_close(task->process, descriptor);
	return task_block(task, TIME_NEVER, BLOCK_RESTARTABLE);
}

/* ---- Calls ---- */

static long make_pipe(struct task *task, uint64_t address, int flags)
{
	if (flags & ~(O_CLOEXEC | O_NONBLOCK)) {
		machine_note_unsupported(task->machine, "pipe2 flags %#x", (unsigned)flags);
		return -EINVAL;
	}
	struct pipe *pipe = pipe_new();
	struct file *reader = open_end(task->machine, pipe, flags | O_RDONLY);

	return net_install_pair(task, reader, open_end(task->machine, pipe, flags | O_WRONLY),
				flags & O_CLOEXEC, address);
}

static long call_pipe2(struct task *task, const uint64_t *arguments)
{
	return make_pipe(task, arguments[0],
			 task->call.number == SYS_pipe2 ? (int)arguments[1] : 0);
}

static long wait_to_splice(struct file *file, struct task *task, unsigned flags)
{
	return flags & SPLICE_F_NONBLOCK ? -EAGAIN : net_wait_for_file(file, task);
}

/* Reads or writes `file` once, at the offset that the program keeps at `offset_address`, if any. */
static long transfer_at(struct file *file, bool is_write, struct io *io, uint64_t offset_address)
{
	long (*transfer)(struct file *, struct io *) = is_write ? file->operations->write
								: file->operations->read;
	int flags = file->flags;

	if (!transfer || (offset_address && !file->operations->seekable))
		return -EINVAL;
	if (offset_address && task_read(io->task, offset_address, &io->offset, sizeof(io->offset)))
		return -EFAULT;
	if (offset_address && io->offset < 0)
		return -EINVAL;
	int64_t start = io->offset;

	/* Bytes must not be in two places while the call blocks, so a write takes only what fits.
	 */
	file->flags |= is_write ? O_NONBLOCK : 0;
	long count = transfer(file, io);

	file->flags = flags;
	if (count == -EAGAIN && is_write)
		return net_wait_for_file(file, io->task);
	if (count > 0 && offset_address)
		task_write(io->task, offset_address, &(int64_t){start + count}, sizeof(int64_t));
	return count;
}

static long call_splice(struct task *task, const uint64_t *arguments)
{
	static char buffer[CAPACITY_DEFAULT];
	struct file *from = task_file(task, arguments[0]);
	struct file *to = descriptor_file(task->process, (int)arguments[2]);
	size_t size = smaller_size(arguments[4], sizeof(buffer));
	struct io io;

	if (!from || !to || !reads(from->flags) || !writes(to->flags))
		return -EBADF;
	struct pipe *source = pipe_of(from), *target = pipe_of(to);

	if ((source && arguments[1]) || (target && arguments[3]))
		return -ESPIPE;
	if (source == target || !size)
		return size ? -EINVAL : 0;
	if (source && !source->bytes.size)
		return source->writers ? wait_to_splice(from, task, (unsigned)arguments[5]) : 0;
	if (target && !target->readers) {
		task_raise(task, SIGPIPE);
		return -EPIPE;
	}
	if (target && room(target) < PIPE_BUF)
		return wait_to_splice(to, task, (unsigned)arguments[5]);
	io_from_local(&io, task, source ? byte_queue_front(&source->bytes) : buffer,
		      smaller_size(size, source ? source->bytes.size : room(target)));
	long count = source ? transfer_at(to, true, &io, arguments[3])
			    : transfer_at(from, false, &io, arguments[1]);

	if (count > 0 && source) {
		consume(source, (size_t)count);
	} else if (count > 0) {
		byte_queue_append(&target->bytes, buffer, (size_t)count);
		add_pages(target, (size_t)count);
		wait_queue_wake(&target->ends, READABLE);
	}
	return count;
}

void pipe_register(void)
{
	call_register(SYS_pipe2, call_pipe2);
	call_register(SYS_splice, call_splice);
#if KERNEL_SUPPORTED
	call_register(SYS_pipe, call_pipe2);
#endif
}

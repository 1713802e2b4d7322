#include "sim/supervisor/files/open_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/supervisor/carrier/reopen.h"
#include "sim/supervisor/files/faults.h"
#include "sim/supervisor/files/host_files.h"
#include "sim/supervisor/files/locks.h"
#include "sim/supervisor/files/node.h"
#include "sim/supervisor/files/proc.h"
#include "sim/supervisor/files/watch.h"
#include "sim/supervisor/host/memory_file.h"

/* Data passes through the supervisor in pieces of this size. */
static unsigned char chunk[1 << 20];

static size_t next_size(const struct io *io)
{
	return io_left(io) < sizeof(chunk) ? io_left(io) : sizeof(chunk);
}

static long read_device(const struct file *file, const struct inode *inode, size_t size)
{
	if (minor(inode->device) == DEVICE_NULL)
		return 0;
	if (minor(inode->device) >= DEVICE_RANDOM)
		machine_random(file->machine, chunk, size);
	else
		memset(chunk, 0, size);
	return (long)size;
}

static long read_content(struct files *files, struct inode *inode, size_t size, int64_t offset)
{
	long readable = files->fault_count ? file_faults_read(files, inode, size, offset)
					   : (long)size;

	if (readable < 0)
		return readable;
	if (offset < inode->damage.to && offset + readable > inode->damage.from)
		damage_note_visible(files);
	return (long)content_read(&inode->content, chunk, (size_t)readable, offset);
}

/* Reads into `chunk`. Returns the number of bytes, or -errno. */
static long read_chunk(struct file *file, struct io *io, int64_t offset)
{
	struct open_file *open = file->data;
	size_t size = next_size(io);

	if (S_ISCHR(open->inode->mode))
		return read_device(file, open->inode, size);
	if (inode_writable(open->inode))
		return read_content(node_files(file->machine), open->inode, size, offset);
	if (open->host_fd >= 0) {
		long done = reopen_call(SYS_pread64, open->host_fd, O_RDONLY,
					(uint64_t[]){(uintptr_t)chunk, size, (uint64_t)offset});
		return done < 0 ? -errno : done;
	}
	if (offset == 0 || !open->snapshot.bytes) {
		open->snapshot.size = 0;
		inode_text(open->inode, io->task->process, &open->snapshot);
	}
	long done = lesser((int64_t)size, greater(0, (int64_t)open->snapshot.size - offset));
	if (done > 0)
		memcpy(chunk, open->snapshot.bytes + offset, (size_t)done);
	return done;
}

static long file_read(struct file *file, struct io *io)
{
	struct open_file *open = file->data;
	int64_t start = io->offset >= 0 ? io->offset : open->position;
	long result = 0, done = 0;

	if (file->flags & O_PATH)
		return -EBADF;
	if (S_ISDIR(open->inode->mode))
		return -EISDIR;
	if (io_left(io) > (uint64_t)(INT64_MAX - start))
		return -EINVAL;
	while (io_left(io) > 0) {
		size_t wanted = next_size(io);
		result = read_chunk(file, io, start + done);
		if (result > 0)
			result = io_put(io, chunk, (size_t)result);
		done += greater(result, 0);
		if (result < (long)wanted)
			break;
	}
	if (io->offset < 0 && !S_ISCHR(open->inode->mode))
		open->position += done;
	if (done > 0)
		watch_report(open->inode, IN_ACCESS);
	return done > 0 ? done : result;
}

/* Returns the RWF_* flags of the call. */
static uint64_t call_flags(const struct io *io)
{
	return io->task->call.number == SYS_pwritev2 ? io->task->call.arguments[5] : 0;
}

long open_file_write(struct file *file, struct io *io, bool append)
{
	struct open_file *open = file->data;
	struct content *content = &open->inode->content;
	int64_t start = io->offset >= 0 ? io->offset : open->position;
	long result = 0, done = 0;

	node_files(file->machine);
	if (file->flags & O_APPEND || append)
		start = content->size;
	content->direct = file->flags & O_DIRECT;
	damage_note_syncs(open->inode);
	while (io_left(io) > 0 && (result = io_get(io, chunk, next_size(io))) > 0) {
		long wanted = result;
		result = content_write(content, chunk, (size_t)wanted, start + done);
		done += greater(result, 0);
		io->done -= (size_t)(wanted - greater(result, 0));
		if (result < wanted)
			break;
	}
	if (done == 0)
		return result;
	open->written = (struct range){start, start + done};
	damage_note_writer(open->inode, io->task->process, false);
	damage_note_overwrite(open->inode, open->written);
	inode_modified(open->inode);
	watch_report(open->inode, IN_MODIFY);
	if (io->offset < 0)
		open->position = start + done;
	return done;
}

struct sync_request open_file_write_sync(const struct file *file, uint64_t flags)
{
	const struct open_file *open = file->data;

	return (struct sync_request){.bytes = open->written,
				     .data_only = (file->flags & O_SYNC) != O_SYNC &&
						  !(flags & RWF_SYNC)};
}

static long file_write(struct file *file, struct io *io)
{
	struct open_file *open = file->data;
	bool synchronous = file->flags & O_DSYNC || call_flags(io) & (RWF_DSYNC | RWF_SYNC);

	if (S_ISCHR(open->inode->mode))
		return minor(open->inode->device) == DEVICE_FULL ? -ENOSPC : (long)io_left(io);
	if (!inode_writable(open->inode))
		return proc_write(open->inode, io);
	if (io->local || !sync_started(io->task)) {
		long done = open_file_write(file, io, call_flags(io) & RWF_APPEND);
		if (done <= 0 || !synchronous)
			return done;
	}
	struct sync_request request = open_file_write_sync(file, call_flags(io));
	/* A copy between two files cannot block after its write, so its sync takes no time. */
	if (io->local) {
		journal_sync_finish(open->inode, journal_sync_start(open->inode, request));
		return (long)io->done;
	}
	long result = open_file_sync(open, io->task, request);
	return result ? result : (long)io->done;
}

long open_file_sync(struct open_file *open, struct task *task, struct sync_request request)
{
	if (open->inode->volume != VOLUME_DISK)
		return 0;
	if (!sync_started(task))
		sync_start(task, open->inode, request);
	long result = sync_wait(task);
	return result == CALL_BLOCKED ? result : open_file_sync_result(open, result);
}

/* Like Linux, reports a failed sync once to each file that was open at the time. */
long open_file_sync_result(struct open_file *open, long result)
{
	bool unreported = open->sync_errors != open->inode->sync_errors;
	open->sync_errors = open->inode->sync_errors;
	if (result || unreported)
		disk_note_error(open->inode->disk, result ? (int)-result : EIO);
	return result == 0 && unreported ? -EIO : result;
}

static long file_status(struct file *file, struct stat *status)
{
	inode_stat(open_file_inode(file), status);
	return 0;
}

static long file_ioctl(struct file *file, struct task *task, unsigned request, uint64_t argument)
{
	const struct open_file *open = file->data;
	struct stat status;

	if (file->flags & O_PATH)
		return -EBADF;
	if (files_is_assertions(file) && (request == TCGETS || request == TIOCGWINSZ))
		return 0;
	if (request != FIONREAD || !S_ISREG(open->inode->mode))
		return -ENOTTY;
	inode_stat(open->inode, &status);
	int left = (int)(status.st_size - open->position);
	return task_write(task, argument, &left, sizeof(left));
}

static long file_control(struct file *file, struct task *task, int command, uint64_t argument)
{
	struct open_file *open = file->data;

	if (file->flags & O_PATH)
		return -EBADF;
	return locks_fcntl(open->inode, file, task, command, argument, open->position);
}

static void file_closed(struct file *file, struct process *process)
{
	if (!(file->flags & O_PATH))
		locks_release(open_file_inode(file), process);
}

static void file_free(struct file *file)
{
	struct open_file *open = file->data;

	if (!(file->flags & O_PATH))
		watch_report(open->inode,
			     file->flags & O_ACCMODE ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
	locks_release(open->inode, file);
	inode_release(open->inode);
	if (open->host_fd >= 0)
		reopen_close(open->host_fd);
	free(open->snapshot.bytes);
	free(open);
}

static const struct file_operations operations = {.name = "file",
						  .mode = S_IFREG,
						  .seekable = true,
						  .read = file_read,
						  .write = file_write,
						  .ioctl = file_ioctl,
						  .fcntl = file_control,
						  .stat = file_status,
						  .closed = file_closed,
						  .release = file_free};

long open_file_install(struct process *process, struct inode *inode, int flags)
{
	int host_fd = -1;

	if (inode->host_path && S_ISREG(inode->mode) && !(flags & O_PATH) &&
	    (host_fd = host_files_open(inode, false)) < 0)
		return host_fd;
	struct open_file *open = array_new(1, sizeof(*open));
	*open = (struct open_file){
		.inode = inode_hold(inode), .host_fd = host_fd, .sync_errors = inode->sync_errors};
	int kept = flags & ~(O_CREAT | O_EXCL | O_NOCTTY | O_TRUNC);
	struct file *file = file_create(process->machine, &operations, open,
					flags & O_PATH ? kept : kept | OPEN_FILE_LARGE);
	inode->was_read |= !(flags & O_PATH) && (flags & O_ACCMODE) != O_WRONLY;
	if (!(flags & O_PATH))
		watch_report(inode, IN_OPEN);
	return descriptor_install(process, file, flags & O_CLOEXEC);
}

struct inode *open_file_inode(const struct file *file)
{
	const struct open_file *open = file->operations == &operations ? file->data : NULL;

	return open ? open->inode : NULL;
}

bool files_is_assertions(const struct file *file)
{
	const struct inode *inode = open_file_inode(file);

	return inode && major(inode->device) == DEVICE_ASSERTIONS_MAJOR;
}

long open_file_argument(struct task *task, uint64_t descriptor, long foreign, struct file **file)
{
	*file = task_file(task, descriptor);
	if (!*file || (*file)->flags & O_PATH)
		return -EBADF;
	node_files(task->machine);
	return open_file_inode(*file) ? 0 : foreign;
}

int open_file_real(struct inode *inode, struct process *process, bool executed)
{
	struct text text = {0};

	if (inode->host_path)
		return host_files_open(inode, executed);
	if (inode_writable(inode)) {
		int fd = content_descriptor(&inode->content);
		if (fd < 0)
			return fd;
		/* Unlike dup(), this gives the caller an offset of its own. */
		text_add(&text, "/proc/self/fd/%d", fd);
		fd = open(text.bytes, O_RDONLY | O_CLOEXEC);
		free(text.bytes);
		return fd < 0 ? -ENFILE : fd;
	}
	int fd = memory_file_new();
	if (fd < 0)
		return -ENFILE;
	inode_text(inode, process, &text);
	memory_file_write(fd, text.bytes, text.size, 0);
	free(text.bytes);
	return fd;
}

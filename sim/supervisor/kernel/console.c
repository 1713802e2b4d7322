/* Consoles: the standard streams of a program that the host starts. */
#include <poll.h>
#include <sys/ioctl.h>

#include "sim/supervisor/kernel/internal.h"

struct console {
	console_line *line;
	void *context;
	struct text output; /* The unfinished line. */
	struct text input;
	size_t input_read;
	bool input_ended;
	uint64_t empty_polls;
};

static size_t unread(const struct console *console)
{
	return console->input.size - console->input_read;
}

static long console_read(struct file *file, struct io *io)
{
	struct console *console = file->data;
	long count;

	if (!unread(console)) {
		if (console->input_ended || !io->size)
			return 0;
		if (file->flags & O_NONBLOCK) {
			console->empty_polls++;
			return -EAGAIN;
		}
		task_wait_on(io->task, &file->waiters);
		return task_block(io->task, TIME_NEVER, BLOCK_RESTARTABLE);
	}
	count = io_put(io, console->input.bytes + console->input_read, unread(console));
	if (count > 0)
		console->input_read += (size_t)count;
	if (!unread(console))
		console->input.size = console->input_read = 0;
	return count;
}

static void emit(struct console *console, size_t start, size_t end)
{
	console->output.bytes[end] = 0;
	if (console->line)
		console->line(console->context, console->output.bytes + start, end - start);
}

/* Emits the finished lines. The bytes before `scanned` contain no newline. */
static void emit_lines(struct console *console, size_t scanned)
{
	struct text *output = &console->output;
	size_t start = 0;

	for (char *end; (end = memchr(output->bytes + scanned, '\n', output->size - scanned));) {
		scanned = (size_t)(end - output->bytes);
		emit(console, start, scanned);
		start = ++scanned;
	}
	if (output->size - start >= CONSOLE_LINE_MAX) {
		emit(console, start, output->size);
		start = output->size;
	}
	output->size -= start;
	if (start)
		memmove(output->bytes, output->bytes + start, output->size);
}

static long console_write(struct file *file, struct io *io)
{
	struct console *console = file->data;

	while (io_left(io)) {
		size_t size = io_left(io) < CONSOLE_LINE_MAX ? io_left(io) : CONSOLE_LINE_MAX;

		if (io_get(io, text_reserve(&console->output, size), size) < 0)
			return io->done ? (long)io->done : -EFAULT;
		console->output.size += size;
		emit_lines(console, console->output.size - size);
	}
	return (long)io->done;
}

static unsigned console_poll(struct file *file, struct task *task)
{
	struct console *console = file->data;

	(void)task;
	console->empty_polls += !unread(console);
	return POLLOUT | POLLWRNORM |
	       (unread(console) || console->input_ended ? POLLIN | POLLRDNORM : 0);
}

static long console_ioctl(struct file *file, struct task *task, unsigned request, uint64_t argument)
{
	int count = (int)unread(file->data);

	return request == FIONREAD ? task_write(task, argument, &count, sizeof(count)) : -ENOTTY;
}

static void console_release(struct file *file)
{
	struct console *console = file->data;

	if (console->output.size)
		emit(console, 0, console->output.size);
	free(console->output.bytes);
	free(console->input.bytes);
	free(console);
}

static const struct file_operations console_operations = {
	.name = "pipe",
	.mode = S_IFIFO | 0600,
	.read = console_read,
	.write = console_write,
	.poll = console_poll,
	.ioctl = console_ioctl,
	.release = console_release,
};

struct file *console_create(struct machine *machine, console_line *line, void *context)
{
	struct console *console = array_new(1, sizeof(*console));

	console->line = line;
	console->context = context;
	return file_create(machine, &console_operations, console, O_RDWR);
}

struct file *console_at_end(struct machine *machine)
{
	struct file *file = console_create(machine, NULL, NULL);

	console_input(file, NULL, 0);
	return file;
}

bool file_is_console(const struct file *file)
{
	return file->operations == &console_operations;
}

uint64_t console_empty_polls(const struct file *file)
{
	assert(file->operations == &console_operations);
	return ((const struct console *)file->data)->empty_polls;
}

void console_input(struct file *file, const void *bytes, size_t size)
{
	struct console *console = file->data;

	assert(file->operations == &console_operations);
	if (size)
		text_append(&console->input, bytes, size);
	else
		console->input_ended = true;
	wait_queue_wake(&file->waiters, POLLIN | POLLRDNORM);
}

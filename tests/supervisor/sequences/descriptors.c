/* The calls that apply to any descriptor, the peer process, and the sequences on pipes. */
#include <poll.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/select.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include "sequence.h"

static const struct call transfers[] = {{1, call_read}, {2, call_write}, {0, NULL}};

unsigned transfer_least, transfer_limit = 300;
const struct call *peer_calls = transfers;
static pid_t peer;

size_t random_size(void)
{
	size_t size = (size_t)ONE_OF(0, 1, below(100), below(100), below(transfer_limit),
				     below(transfer_limit), PAGE);

	return transfer_least + size % (transfer_limit - transfer_least);
}

void call_read(int fd)
{
	static char bytes[DATA_MAX];
	size_t size = random_size(), first = below((unsigned)size + 1);
	struct iovec parts[] = {{bytes, first}, {bytes + first, size - first}};
	bool vector = below(4) == 0;
	long done = vector ? readv(fd, parts, 2) : read(fd, bytes, size);

	report(done, "read%s(%d, %zu) [%x]", vector ? "v" : "", fd, size, checksum(bytes, done));
}

void call_write(int fd)
{
	size_t size = random_size(), first = below((unsigned)size + 1);
	char *bytes = random_bytes(size);
	struct iovec parts[] = {{bytes, first}, {bytes + first, size - first}};
	bool vector = below(4) == 0;

	report(vector ? writev(fd, parts, 2) : write(fd, bytes, size), "write%s(%d, %zu)",
	       vector ? "v" : "", fd, size);
}

void call_close(int fd)
{
	report(close(fd), "close(%d)", fd);
}

static void call_dup(int fd)
{
	int target = random_slot();

	report(dup3(fd, target, (int)ONE_OF(0, O_CLOEXEC)), "dup3(%d, %d)", fd, target);
	report(fcntl(target, F_GETFD), "F_GETFD(%d)", target);
}

static void call_get_flags(int fd)
{
	report(fcntl(fd, F_GETFL), "F_GETFL(%d)", fd);
}

static void call_available(int fd)
{
	int count = 0;

	report(ioctl(fd, FIONREAD, &count) ? -1 : count, "FIONREAD(%d)", fd);
}

static void call_poll(int fd)
{
	struct pollfd watched = {fd, POLLIN | POLLOUT | POLLPRI | POLLRDHUP, 0};
	int count = poll(&watched, 1, 0);

	report(count, "poll(%d) [%#x]", fd, (unsigned)watched.revents);
}

static void call_select(int fd)
{
	fd_set sets[3];

	for (size_t i = 0; i < COUNT(sets); i++) {
		FD_ZERO(&sets[i]);
		FD_SET(fd, &sets[i]);
	}
	int count = select(fd + 1, &sets[0], &sets[1], &sets[2], &(struct timeval){0, 0});
	report(count, "select(%d) [%d %d]", fd, FD_ISSET(fd, &sets[0]), FD_ISSET(fd, &sets[1]));
}

static void call_epoll(int fd)
{
	static int epoll = -1;
	struct epoll_event events[64] = {
		{.events = (uint32_t)(ONE_OF(EPOLLIN, EPOLLOUT, EPOLLIN | EPOLLOUT | EPOLLRDHUP) |
				      ONE_OF(0, 0, EPOLLONESHOT)),
		 .data.fd = fd}};
	int operation = (int)ONE_OF(EPOLL_CTL_ADD, EPOLL_CTL_ADD, EPOLL_CTL_MOD, EPOLL_CTL_DEL);
	unsigned ready[SLOTS] = {0};

	if (epoll < 0)
		epoll = (int)must(epoll_create1(0));
	report(epoll_ctl(epoll, operation, fd, events), "epoll_ctl(%d, %d, %#x)", operation, fd,
	       events[0].events);
	int count = epoll_wait(epoll, events, COUNT(events), 0);
	for (int i = 0; i < count; i++)
		ready[events[i].data.fd - FIRST_SLOT] |= events[i].events;
	report(count, "epoll_wait() [%#x %#x %#x %#x]", ready[0], ready[1], ready[2], ready[3]);
}

/* Returns the events of an open descriptor, and stores the number of its unread bytes. */
static unsigned readiness(int fd, int *unread)
{
	struct pollfd watched = {fd, POLLIN | POLLOUT | POLLRDHUP, 0};

	must(poll(&watched, 1, 0));
	ioctl(fd, FIONREAD, unread);
	return (unsigned)watched.revents;
}

/* A call that adds an event or input must cause an edge. Linux also reports spurious edges, which
 * differ between versions, so those are not printed. */
static void watch_edge(int fd)
{
	int epoll = (int)must(epoll_create1(0)), copy = dup(fd), earlier = 0, unread = 0;
	struct epoll_event event = {EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, {0}};

	if (epoll_ctl(epoll, EPOLL_CTL_ADD, copy, &event) == 0) {
		unsigned before = readiness(copy, &earlier);
		epoll_wait(epoll, &event, 1, 0);
		random_step(fd ^ (int)ONE_OF(0, 1, 1, 1));
		if (readiness(copy, &unread) & ~before || unread > earlier) {
			event.events = 0;
			epoll_wait(epoll, &event, 1, 0);
			note("the edge of %d has %#x", fd, event.events);
		}
	}
	close(copy);
	close(epoll);
}

void kill_peer(int fd)
{
	int status = 0;
	long result;

	(void)fd;
	if (!peer)
		return;
	/* A handler of SIGCHLD must not print at the same time. */
	note("kill -9 of the peer");
	must(kill(peer, SIGKILL));
	while ((result = waitpid(peer, &status, 0)) < 0 && errno == EINTR)
		continue;
	report(result < 0 ? -1 : status, "waitpid()");
	peer = 0;
}

static void be_peer(int fd, int done)
{
	must(prctl(PR_SET_PDEATHSIG, SIGKILL));
	handle_signal(SIGPIPE);
	for (int slot = FIRST_SLOT; slot < FIRST_SLOT + SLOTS; slot++)
		if (slot != fd)
			close(slot);
	for (unsigned i = below(4); i > 0; i--)
		step(peer_calls, fd);
	must(write(done, "", 1));
	for (;;)
		pause();
}

/* Forks a peer that keeps only `fd`, uses it, and then waits to be killed. */
static void start_peer(int fd)
{
	int done[2];
	char byte;

	if (peer) {
		kill_peer(fd);
		return;
	}
	note("a peer gets %d", fd);
	must(pipe(done));
	peer = (pid_t)must(fork());
	if (peer == 0)
		be_peer(fd, done[1]);
	close(done[1]);
	must(read(done[0], &byte, 1) == 1 ? 0 : -1);
	close(done[0]);
	note("the peer waits");
	if (below(4))
		call_close(fd);
}

const struct call descriptor_calls[] = {{10, call_read}, {10, call_write},    {1, call_close},
					{1, call_dup},   {1, call_get_flags}, {2, call_available},
					{6, call_poll},  {1, call_select},    {3, call_epoll},
					{8, watch_edge}, {2, start_peer},     {2, kill_peer},
					{0, NULL}};

/* ---- Pipes ---- */

static void call_pipe(int fd)
{
	int ends[2];

	must(pipe2(ends, O_NONBLOCK));
	put_in_slot(ends[0], fd);
	put_in_slot(ends[1], fd ^ 1);
	note("pipe(%d, %d)", fd, fd ^ 1);
}

static void open_fifo(int fd)
{
	int access = (int)ONE_OF(O_RDONLY, O_WRONLY, O_RDWR);
	int opened = open("fifo", access | O_NONBLOCK);

	report(opened < 0 ? -1 : fd, "open(fifo, %d)", access);
	put_in_slot(opened, fd);
}

static void seek_pipe(int fd)
{
	report(lseek(fd, 0, SEEK_CUR), "lseek(%d)", fd);
	report(pwrite(fd, "", 1, 0), "pwrite(%d)", fd);
	report(fsync(fd), "fsync(%d)", fd);
}

static void begin_pipes(void)
{
	transfer_limit = (unsigned)ONE_OF(300, 2 * PAGE, DATA_MAX);
	must(mkfifo("fifo", 0600));
	call_pipe(FIRST_SLOT);
	open_fifo(FIRST_SLOT + 2);
	open_fifo(FIRST_SLOT + 3);
}

static const struct call pipe_calls[] = {{1, call_pipe}, {3, open_fifo},   {1, seek_pipe},
					 {8, call_read}, {12, call_write}, {0, NULL}};

const struct family pipe_family = {
	"pipes", begin_pipes, {descriptor_calls, pipe_calls}, NULL, NULL};

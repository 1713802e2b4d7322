/* poll(), select() and epoll. */
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/select.h>
#include <sys/syscall.h>

#include "sockets.h"

static volatile sig_atomic_t caught;

static void on_signal(int signal)
{
	(void)signal;
	caught++;
}

static void polling(void)
{
	int ends[2];

	SHOW(pipe(ends));
	struct pollfd entries[] = {{ends[0], POLLIN, 9}, {-1, POLLIN, 9}, {99, 0, 0}};

	SHOW(poll(entries, 2, 10));
	SHOW(poll(entries, 3, -1));
	SHOW(entries[0].revents + entries[1].revents + entries[2].revents);
	SHOW(poll(NULL, 0, 1));
	if (fork() == 0) {
		usleep(10000);
		_exit(write(ends[1], "x", 1) != 1);
	}
	SHOW(ppoll(entries, 1, NULL, NULL));
	SHOW(child_status());
	SHOW(ppoll(entries, 1, &(struct timespec){0, -1}, NULL));
}

static void selecting(void)
{
	struct timeval timeout = {0, 10000};
	fd_set readers, writers;
	int ends[2];

	SHOW(pipe(ends));
	FD_ZERO(&readers);
	FD_SET(ends[0], &readers);
	SHOW(select(ends[0] + 1, &readers, NULL, NULL, &timeout));
	SHOW(FD_ISSET(ends[0], &readers) + timeout.tv_usec);
	FD_SET(ends[0], &readers);
	FD_SET(ends[1], &readers);
	writers = readers;
	SHOW(write(ends[1], "x", 1));
	SHOW(syscall(SYS_select, FD_SETSIZE, &readers, &writers, NULL, NULL));
	SHOW(FD_ISSET(ends[0], &readers) && FD_ISSET(ends[1], &writers));
	close(ends[0]);
	SHOW(select(ends[1] + 1, &readers, NULL, NULL, NULL));
	SHOW(select(-1, NULL, NULL, NULL, NULL));
}

static int watch(int epoll, int operation, int descriptor, unsigned wanted)
{
	return epoll_ctl(epoll, operation, descriptor,
			 &(struct epoll_event){wanted, {.fd = descriptor}});
}

/* Returns the events of the one ready file, or 0. */
static long ready(int epoll)
{
	struct epoll_event event[2];
	int count = epoll_wait(epoll, event, 2, 0);

	return count == 1 ? (long)event[0].events : -count;
}

static void triggers(void)
{
	int epoll = epoll_create1(EPOLL_CLOEXEC), pair[2];

	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	SHOW(watch(epoll, EPOLL_CTL_ADD, pair[0], EPOLLIN));
	SHOW(ready(epoll));
	SHOW(write(pair[1], "x", 1));
	SHOW(ready(epoll) + ready(epoll));
	SHOW(watch(epoll, EPOLL_CTL_MOD, pair[0], EPOLLIN | EPOLLET));
	SHOW(ready(epoll));
	SHOW(ready(epoll));
	SHOW(write(pair[1], "x", 1));
	SHOW(ready(epoll));
	SHOW(watch(epoll, EPOLL_CTL_MOD, pair[0], EPOLLIN | EPOLLOUT | EPOLLONESHOT));
	SHOW(ready(epoll));
	close(pair[1]);
	SHOW(ready(epoll));
	SHOW(watch(epoll, EPOLL_CTL_MOD, pair[0], EPOLLRDHUP));
	int copy = dup(pair[0]);

	close(pair[0]);
	SHOW(ready(epoll));
	close(copy);
	SHOW(ready(epoll));
}

static void no_edge_for_a_writer(void)
{
	int epoll = epoll_create1(0), ends[2];

	SHOW(pipe(ends));
	SHOW(watch(epoll, EPOLL_CTL_ADD, ends[1], EPOLLIN | EPOLLOUT | EPOLLET));
	SHOW(ready(epoll));
	SHOW(write(ends[1], "x", 1));
	SHOW(ready(epoll));
}

static void interest_list(void)
{
	int epoll = epoll_create(1), outer = epoll_create(1), first = eventfd(1, 0);
	struct epoll_event one, other;

	SHOW(epoll_create(0));
	SHOW(watch(epoll, EPOLL_CTL_MOD, first, EPOLLIN));
	SHOW(watch(epoll, EPOLL_CTL_ADD, epoll, EPOLLIN));
	SHOW(watch(epoll, EPOLL_CTL_ADD, 999, EPOLLIN));
	SHOW(watch(epoll, EPOLL_CTL_ADD, open("/dev/null", O_RDONLY), EPOLLIN));
	SHOW(watch(outer, EPOLL_CTL_ADD, epoll, EPOLLIN));
	SHOW(watch(epoll, EPOLL_CTL_ADD, outer, EPOLLIN));
	SHOW(ready(outer));
	SHOW(watch(epoll, EPOLL_CTL_ADD, first, EPOLLIN));
	SHOW(watch(epoll, EPOLL_CTL_ADD, first, EPOLLIN));
	SHOW(ready(outer));
	SHOW(events(epoll));
	SHOW(watch(epoll, EPOLL_CTL_ADD, eventfd(1, 0), EPOLLIN));
	SHOW(epoll_wait(epoll, &one, 1, -1) + epoll_wait(epoll, &other, 1, -1));
	SHOW(one.data.fd == first && other.data.fd != first);
	SHOW(epoll_wait(epoll, &one, 0, 0));
	SHOW(epoll_ctl(epoll, EPOLL_CTL_DEL, first, NULL));
	SHOW(epoll_ctl(epoll, EPOLL_CTL_DEL, first, NULL));
	SHOW(epoll_wait(epoll_create(1), &one, 1, 5));
}

static void signal_masks(void)
{
	struct epoll_event event;
	sigset_t blocked, none;

	sigaction(SIGUSR1, &(struct sigaction){.sa_handler = on_signal, .sa_flags = SA_RESTART},
		  NULL);
	sigemptyset(&none);
	blocked = none;
	sigaddset(&blocked, SIGUSR1);
	sigprocmask(SIG_BLOCK, &blocked, NULL);
	raise(SIGUSR1);
	SHOW(ppoll(NULL, 0, NULL, &none));
	raise(SIGUSR1);
	SHOW(caught);
	SHOW(pselect(0, NULL, NULL, NULL, NULL, &none));
	raise(SIGUSR1);
	SHOW(epoll_pwait(epoll_create(1), &event, 1, -1, &none));
	SHOW(caught);
	/* SIGURG is ignored by default. */
	sigaddset(&blocked, SIGURG);
	sigprocmask(SIG_BLOCK, &blocked, NULL);
	raise(SIGURG);
	SHOW(ppoll(NULL, 0, &(struct timespec){0, 0}, &none));
	SHOW(sigpending(&blocked) == 0 && sigismember(&blocked, SIGURG));
}

int main(void)
{
	polling();
	selecting();
	triggers();
	no_edge_for_a_writer();
	interest_list();
	signal_masks();
	return 0;
}

/* Behaviour that exists only under the supervisor. The first argument selects it. */
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <time.h>

#include "show.h"

static void spin_forever(void)
{
	for (;;)
		continue;
}

static void *print_letters(void *letter)
{
	for (int i = 0; i < 20; i++)
		dprintf(1, "%s", (char *)letter);
	return NULL;
}

static void race(void)
{
	pthread_t thread;

	pthread_create(&thread, NULL, print_letters, "a");
	print_letters("b");
	pthread_join(thread, NULL);
	dprintf(1, "\n");
}

static void *sleep_one_minute(void *clock)
{
	struct timespec start, end;

	clock_gettime(CLOCK_MONOTONIC, &start);
	clock_gettime((clockid_t)(long)clock, &end);
	end.tv_sec += 60;
	clock_nanosleep((clockid_t)(long)clock, TIMER_ABSTIME, &end, NULL);
	clock_gettime(CLOCK_MONOTONIC, &end);
	dprintf(1, "clock %ld slept %ld s, until %ld\n", (long)clock, end.tv_sec - start.tv_sec,
		time(NULL));
	return NULL;
}

static void sleep_on_both_clocks(void)
{
	pthread_t thread;

	pthread_create(&thread, NULL, sleep_one_minute, (void *)CLOCK_REALTIME);
	sleep_one_minute((void *)CLOCK_MONOTONIC);
	pthread_join(thread, NULL);
}

static void describe_computer(void)
{
	struct utsname name;
	struct sysinfo info;
	struct rlimit files;
	cpu_set_t cpus;

	/* Linux 6.13 has added the advice 102, MADV_GUARD_INSTALL. */
	if (madvise(NULL, 0, MADV_DONTNEED) || !madvise(NULL, 0, 102) || errno != EINVAL)
		exit(1);
	uname(&name);
	sysinfo(&info);
	getrlimit(RLIMIT_NOFILE, &files);
	sched_getaffinity(0, sizeof(cpus), &cpus);
	dprintf(1, "%s %s, %d CPU, number %d, %lu MiB, %lu files, process %d of %d, user %d\n",
		name.nodename, name.release, CPU_COUNT(&cpus), sched_getcpu(), info.totalram >> 20,
		files.rlim_cur, getpid(), getppid(), getuid());
}

static void poll_for_ten_seconds(void)
{
	long calls = 0;

	for (time_t end = time(NULL) + 10; time(NULL) < end && calls < 200000; calls++)
		getppid();
	SHOW(calls < 200000);
}

int main(int count, char **arguments)
{
	const char *mode = arguments[1];

	if (!strcmp(mode, "spin"))
		spin_forever();
	if (!strcmp(mode, "poll"))
		poll_for_ten_seconds();
	if (!strcmp(mode, "race"))
		race();
	if (!strcmp(mode, "sleep"))
		sleep_on_both_clocks();
	if (!strcmp(mode, "computer"))
		describe_computer();
	if (!strcmp(mode, "kill")) {
		SHOW(kill(atoi(arguments[2]), SIGTERM));
		SHOW(syscall(SYS_tkill, atoi(arguments[2]), SIGTERM));
	}
	for (int i = 0; i < 2 && !strcmp(mode, "unknown"); i++) {
		SHOW(syscall(SYS_vhangup));
		SHOW(syscall(9999));
	}
	return 0;
}

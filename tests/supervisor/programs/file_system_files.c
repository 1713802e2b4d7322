/* The parts of /dev, /proc, /sys and /etc that runtimes read. */
#include "file_helpers.h"

#include <pthread.h>
#include <pwd.h>
#include <signal.h>
#include <sys/auxv.h>

static char text[1 << 16];

static const char *contents(const char *path)
{
	FILE *file = fopen(path, "r");

	text[file ? fread(text, 1, sizeof(text) - 1, file) : 0] = '\0';
	if (file)
		fclose(file);
	return text;
}

static const char *target(const char *path)
{
	ssize_t size = readlink(path, text, sizeof(text) - 1);

	text[size < 0 ? 0 : size] = '\0';
	return text;
}

static void devices(void)
{
	char bytes[16] = "x";

	SHOW(read(open("/dev/null", O_RDONLY), bytes, 4));
	SHOW(write(open("/dev/null", O_WRONLY | O_CREAT | O_TRUNC, 0600), bytes, 4));
	SHOW(read(open("/dev/zero", O_RDONLY), bytes, 4));
	SHOW(bytes[0]);
	SHOW(write(open("/dev/full", O_WRONLY), bytes, 4));
	SHOW(read(open("/dev/urandom", O_RDONLY), bytes, sizeof(bytes)));
	SHOW(memcmp(bytes, bytes + 8, 8) != 0);
	describe("/dev/null");
}

static void process(void)
{
	char path[64], directory[4096];
	pthread_attr_t attributes;
	int ends[2];
	void *stack;
	size_t size;

	SHOW(strtol(target("/proc/self"), NULL, 10) == getpid());
	SHOW(strtol(contents("/proc/self/stat"), NULL, 10) == getpid());
	SHOW(strcmp(target("/proc/self/cwd"), getcwd(directory, sizeof(directory))));
	SHOW(memcmp(contents("/proc/self/exe"), "\177ELF", 4));
	SHOW(strcmp(contents("/proc/self/cmdline"), program_invocation_name));
	SHOW(strstr(contents("/proc/self/status"), "\nThreads:\t1\n") != NULL);
	snprintf(path, sizeof(path), "/proc/self/task/%d/comm", getpid());
	SHOW(access(path, R_OK));
	snprintf(path, sizeof(path), "/proc/self/fd/%d", make_file("a", ""));
	unlink("a");
	puts(strrchr(target(path), '/'));
	SHOW(pipe(ends));
	snprintf(path, sizeof(path), "/dev/fd/%d", ends[1]);
	SHOW(strncmp(target(path), "pipe:[", 6));
	SHOW(write(open(path, O_WRONLY), "ab", 2));
	SHOW(read(ends[0], text, 9));
	close(ends[1]);
	SHOW(access("/proc/self/fd/999", F_OK));
	SHOW(pthread_getattr_np(pthread_self(), &attributes));
	pthread_attr_getstack(&attributes, &stack, &size);
	SHOW((char *)stack < path && path < (char *)stack + size);
}

static void *wait_forever(void *unused)
{
	for (;;)
		pause();
	return unused;
}

/* For another thread, the C library uses /proc/self/task/ID/comm. */
static void thread_names(void)
{
	pthread_t thread;

	pthread_create(&thread, NULL, wait_forever, NULL);
	SHOW(pthread_setname_np(thread, "compaction"));
	SHOW(pthread_getname_np(thread, text, 16));
	puts(text);
	fputs(contents("/proc/self/comm"), stdout);
	SHOW(write(open("/proc/self/comm", O_WRONLY | O_TRUNC), "a name of many bytes", 20));
	fputs(contents("/proc/self/comm"), stdout);
}

static void show_signal(const char *path, const char *field, int number)
{
	const char *line = strstr(contents(path), field);

	printf("%s %d\n", field,
	       line ? (int)(strtoull(line + strlen(field), NULL, 16) >> (number - 1) & 1) : -1);
}

static void *show_signals(void *created)
{
	static const char *const fields[] = {"SigPnd:", "ShdPnd:", "SigBlk:", "SigIgn:", "SigCgt:"};
	char path[64];
	sigset_t blocked;

	pthread_barrier_wait(created); /* pthread_create() blocks all signals of its caller. */
	sigemptyset(&blocked);
	sigaddset(&blocked, SIGUSR1);
	pthread_sigmask(SIG_BLOCK, &blocked, NULL);
	signal(SIGUSR1, _exit);
	signal(SIGUSR2, SIG_IGN);
	raise(SIGUSR1);
	snprintf(path, sizeof(path), "/proc/self/task/%d/status", gettid());
	for (size_t i = 0; i < sizeof(fields) / sizeof(*fields); i++) {
		show_signal(path, fields[i], SIGUSR1);
		show_signal(path, fields[i], SIGUSR2);
		show_signal("/proc/self/status", fields[i], SIGUSR1);
	}
	return NULL;
}

static void thread_signals(void)
{
	pthread_t thread;
	pthread_barrier_t created;

	pthread_barrier_init(&created, NULL, 2);
	pthread_create(&thread, NULL, show_signals, &created);
	pthread_barrier_wait(&created);
	pthread_join(thread, NULL);
}

static void auxiliary_vector(void)
{
	unsigned long entry[2];
	int fd = open("/proc/self/auxv", O_RDONLY), equal = 0;

	while (read(fd, entry, sizeof(entry)) == sizeof(entry) && entry[0] != AT_NULL)
		if (entry[0] == AT_PAGESZ || entry[0] == AT_SYSINFO_EHDR || entry[0] == AT_UID)
			equal += entry[1] == getauxval(entry[0]);
	SHOW(equal);
	SHOW(read(fd, entry, sizeof(entry)));
}

int main(void)
{
	setbuf(stdout, NULL);
	devices();
	process();
	auxiliary_vector();
	in_child(auxiliary_vector);
	thread_names();
	thread_signals();
	SHOW(strncmp(contents("/proc/meminfo"), "MemTotal:", 9));
	SHOW(strncmp(contents("/proc/stat"), "cpu ", 4));
	SHOW(strncmp(contents("/proc/cpuinfo"), "processor", 9));
	SHOW(strlen(contents("/proc/sys/kernel/random/uuid")));
	SHOW(strstr(contents("/proc/mounts"), " /proc proc ") != NULL);
	SHOW(sysconf(_SC_NPROCESSORS_ONLN) > 0);
	puts(getpwuid(0)->pw_name);
	return 0;
}

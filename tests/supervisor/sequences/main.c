/*
 *     sequences linux|supervisor ordinary|full-disk FIRST LAST
 *
 * Runs the sequences with the seeds FIRST to LAST, each in a new process and a new folder. On
 * Linux, `full-disk` fills the file system of the working directory, so give it one of its own.
 */
#include <dirent.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "sequence.h"

enum { STEPS = 40, TRANSCRIPT_MAX = 1 << 16 };

bool on_linux;
static uint64_t random_state;
static const struct family *family;

/* It is shared, so that it includes the lines of a peer, and outlasts a fatal signal. */
static struct transcript {
	size_t size;
	char text[TRANSCRIPT_MAX];
} * transcript;

unsigned below(unsigned limit)
{
	random_state = random_state * 6364136223846793005u + 1442695040888963407u;
	return (unsigned)((random_state >> 32) * limit >> 32);
}

int random_slot(void)
{
	return FIRST_SLOT + (int)below(SLOTS);
}

char *random_bytes(size_t size)
{
	static char bytes[DATA_MAX];

	for (size_t i = 0; i < size; i++)
		bytes[i] = (char)(1 + below(255));
	return bytes;
}

unsigned checksum(const void *bytes, long size)
{
	unsigned sum = 0;

	for (long i = 0; i < size; i++)
		sum = sum * 31 + ((const unsigned char *)bytes)[i];
	return sum;
}

__attribute__((format(printf, 2, 0))) static void add_line(const char *end, const char *format,
							   va_list arguments)
{
	char start[512];

	vsnprintf(start, sizeof(start), format, arguments);
	if (transcript->size + 2 * sizeof(start) > TRANSCRIPT_MAX)
		abort();
	transcript->size += (size_t)snprintf(transcript->text + transcript->size, 2 * sizeof(start),
					     "%s%s\n", start, end);
}

void note(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	add_line("", format, arguments);
	va_end(arguments);
}

long report(long result, const char *format, ...)
{
	va_list arguments;
	char end[64];

	if (result == -1)
		snprintf(end, sizeof(end), ": %s", strerror(errno));
	else
		snprintf(end, sizeof(end), " = %ld", result);
	va_start(arguments, format);
	add_line(end, format, arguments);
	va_end(arguments);
	return result;
}

long must(long result)
{
	if (result != -1)
		return result;
	perror("sequences: a call that must succeed has failed");
	_exit(1);
}

void put_in_slot(long fd, int slot)
{
	if (fd < 0)
		return;
	must(dup2((int)fd, slot));
	close((int)fd);
}

void step(const struct call *calls, int fd)
{
	unsigned total = 0;

	for (const struct call *call = calls; call->weight; call++)
		total += call->weight;
	for (unsigned pick = below(total); pick >= calls->weight; calls++)
		pick -= calls->weight;
	calls->make(fd);
	if (family->settle)
		family->settle();
}

void random_step(int fd)
{
	const struct call *calls = NULL;

	while (!calls)
		calls = family->calls[below(COUNT(family->calls))];
	step(calls, fd);
}

static void run_sequence(void)
{
	must(prctl(PR_SET_PDEATHSIG, SIGKILL));
	must(chdir("sequence"));
	/* Without capabilities, permissions also apply to root. */
	must(syscall(SYS_capset, &(struct __user_cap_header_struct){_LINUX_CAPABILITY_VERSION_3, 0},
		     (struct __user_cap_data_struct[2]){{0}}));
	handle_signal(SIGPIPE);
	family->begin();
	for (int i = 0; i < STEPS; i++)
		random_step(random_slot());
	kill_peer(-1);
	if (family->end)
		family->end();
	_exit(0);
}

/* Removes a file, or a directory with its contents, whatever their permissions are. */
static void remove_tree(int parent, const char *name)
{
	if (unlinkat(parent, name, 0) == 0)
		return;
	must(fchmodat(parent, name, 0700, 0));
	DIR *directory = fdopendir((int)must(openat(parent, name, O_DIRECTORY | O_NOFOLLOW)));
	for (const struct dirent *entry; (entry = readdir(directory));)
		if (entry->d_name[0] != '.')
			remove_tree(dirfd(directory), entry->d_name);
	closedir(directory);
	must(unlinkat(parent, name, AT_REMOVEDIR));
}

/* Removes the differences that a process inherits. On one CPU, loopback packets stay in order. */
static void normalize_process(void)
{
	cpu_set_t one;
	sigset_t none;

	CPU_ZERO(&one);
	CPU_SET((size_t)must(sched_getcpu()), &one);
	must(sched_setaffinity(0, sizeof(one), &one));
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	for (int number = 1; number < NSIG; number++)
		signal(number, SIG_DFL);
	for (int fd = STDERR_FILENO + 1; fd < FIRST_SLOT + SLOTS; fd++)
		close(fd);
	umask(022);
}

int main(int argc, char **argv)
{
	static const struct family *const ordinary[] = {
		&file_family, &name_family, &pipe_family,   &unix_family,
		&tcp_family,  &udp_family,  &signal_family, &restart_family};

	if (argc != 5)
		return 2;
	on_linux = strcmp(argv[1], "linux") == 0;
	transcript = mmap(NULL, sizeof(*transcript), PROT_READ | PROT_WRITE,
			  MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	must((long)transcript);
	normalize_process();
	for (uint64_t seed = strtoul(argv[3], NULL, 10); seed <= strtoul(argv[4], NULL, 10);
	     seed++) {
		int status;
		random_state = seed * 0x9e3779b97f4a7c15u;
		family = strcmp(argv[2], "full-disk") == 0 ? &full_disk_family
							   : ordinary[seed % COUNT(ordinary)];
		dprintf(STDOUT_FILENO, "sequence %lu: %s\n", seed, family->name);
		transcript->size = 0;
		must(mkdir("sequence", 0755));
		pid_t child = (pid_t)must(fork());
		if (child == 0)
			run_sequence();
		must(waitpid(child, &status, 0));
		note("status %#x", status & ~WCOREFLAG);
		must(write(STDOUT_FILENO, transcript->text, transcript->size));
		remove_tree(AT_FDCWD, "sequence");
		if (WIFEXITED(status) && WEXITSTATUS(status) != 0)
			return 1;
	}
	return 0;
}

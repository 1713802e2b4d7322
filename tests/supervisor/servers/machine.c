/*
 * A server for the tests of a node's machine. Each argument is a step, and the server sleeps after
 * the last one.
 */
#include <pthread.h>
#include <setjmp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/shm.h>
#include <time.h>
#include <ucontext.h>

#include "../programs/sockets.h"

enum { PAGE = 4096, SEGMENT_KEY = 0xdea1 };

static char *guarded;
static sigjmp_buf recovery;

static void describe(void)
{
	struct timespec uptime;
	char boot[37] = "";

	clock_gettime(CLOCK_MONOTONIC, &uptime);
	if (read(open("/proc/sys/kernel/random/boot_id", O_RDONLY), boot, sizeof(boot) - 1) < 0)
		abort();
	dprintf(1, "machine %s %s %ld %d\n", boot,
		shmget(SEGMENT_KEY, PAGE, IPC_CREAT | IPC_EXCL | 0600) < 0 ? "old" : "new",
		uptime.tv_sec, getpid());
}

/* The tests fill the disk from 500 ms to 1.5 s. After the restart, the server only sleeps. */
static void meet_disk_error(unsigned delay_s)
{
	sleep(delay_s);
	if (write(open("data", O_WRONLY | O_CREAT, 0600), "x", 1) == 1)
		pause();
}

static void give_up(void)
{
	_exit(2);
}

static void handle_fault(void (*handler)(int, siginfo_t *, void *))
{
	struct sigaction action = {.sa_sigaction = handler, .sa_flags = SA_SIGINFO};

	guarded = mmap(NULL, PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	sigaction(SIGSEGV, &action, NULL);
}

static void on_fault_abort(int signal, siginfo_t *info, void *context)
{
	/* The crash report meets the full disk. */
	if (write(open("report", O_WRONLY | O_CREAT, 0600), "x", 1) < 0)
		abort();
}

static void on_fault_panic(int signal, siginfo_t *info, void *context)
{
	((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP] = (greg_t)give_up;
}

static void on_fault_repair(int signal, siginfo_t *info, void *context)
{
	mprotect(guarded, PAGE, PROT_READ | PROT_WRITE);
}

static void on_fault_jump(int signal, siginfo_t *info, void *context)
{
	siglongjmp(recovery, 1);
}

static void fault(void (*handler)(int, siginfo_t *, void *))
{
	handle_fault(handler);
	if (!sigsetjmp(recovery, 1))
		*guarded = 1;
}

/* The tests fill the disk before the store. */
static void store_into_hole(void (*handler)(int))
{
	int fd = open("sparse", O_RDWR | O_CREAT, 0600);

	if (ftruncate(fd, PAGE) < 0)
		abort();
	volatile char *hole = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	signal(SIGBUS, handler);
	sleep(1);
	*hole = 1;
}

static void free_twice(void)
{
	char *volatile block = malloc(1);

	free(block);
	free(block); /* NOLINT(clang-analyzer-unix.Malloc): this is the planted error. */
}

/* As the JVM does for a null check. */
static void fault_in_generated_code(void)
{
	static const unsigned char load[] = {0x8a, 0x07, 0xc3}; /* mov al, [rdi]; ret */
	void *code = mmap(NULL, PAGE, PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	handle_fault(on_fault_panic);
	memcpy(code, load, sizeof(load));
	((void (*)(char *))code)(guarded);
}

static void print_generated_random(void)
{
	static const unsigned char sample[] = {0x0f, 0xc7, 0xf0, 0xc3}; /* rdrand eax; ret */
	void *code = mmap(NULL, PAGE, PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	memcpy(code, sample, sizeof(sample));
	dprintf(1, "%u\n", ((unsigned (*)(void))code)());
}

static void print_random(void)
{
	unsigned long wide = 0, word = ~0ul, half = ~0ul, cpu = 7, immediate;
	unsigned char ok = 0;

	__asm__ volatile("rdrand %0; setc %1" : "+r"(wide), "=q"(ok));
	__asm__ volatile("mov %0, %%r9; rdseed %%r9d; mov %%r9, %0" : "+r"(word) : : "r9", "cc");
	__asm__ volatile("rdrand %w0; rdpid %1" : "+r"(half), "+r"(cpu) : : "cc");
	__asm__ volatile("mov $0xf0c70f, %k0" : "=r"(immediate)); /* The bytes of rdrand. */
	dprintf(1, "random %lx %lx %lx\n", wide, word, half);
	dprintf(1, "carry %d, upper bits %lx and %lx, CPU %lu, constant %lx\n", ok, word >> 32,
		half >> 16, cpu, immediate);
}

static void respond(void)
{
	int client, server;

	tcp_pair(&client, &server);
	if (write(server, "503", 3) != 3)
		abort();
}

static void call_unsupported(void)
{
	prctl(PR_SET_SECCOMP, 1L);
	socket(AF_INET, SOCK_STREAM, IPPROTO_SCTP);
	set_option(socket(AF_INET, SOCK_DGRAM, 0), SOL_SOCKET, SO_MARK, 1);
}

static void *sleep_forever(void *unused)
{
	for (;;)
		pause();
}

static void start_threads(void)
{
	pthread_attr_t attributes;
	pthread_t thread;

	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, 1 << 16);
	while (pthread_create(&thread, &attributes, sleep_forever, NULL) == 0)
		continue;
	abort();
}

static void run_step(const char *step)
{
	if (!strcmp(step, "describe"))
		describe();
	else if (!strcmp(step, "disk-error"))
		meet_disk_error(1);
	else if (!strcmp(step, "write"))
		meet_disk_error(0);
	else if (!strcmp(step, "fault-abort"))
		fault(on_fault_abort);
	else if (!strcmp(step, "fault-panic"))
		fault(on_fault_panic);
	else if (!strcmp(step, "fault-repair"))
		fault(on_fault_repair);
	else if (!strcmp(step, "fault-jump"))
		fault(on_fault_jump);
	else if (!strcmp(step, "fault-generated"))
		fault_in_generated_code();
	else if (!strcmp(step, "fault"))
		*(volatile char *)NULL = 1;
	else if (!strcmp(step, "trap"))
		__builtin_trap();
	else if (!strcmp(step, "double-free"))
		free_twice();
	else if (!strcmp(step, "hole"))
		store_into_hole(SIG_DFL);
	else if (!strcmp(step, "hole-handled"))
		store_into_hole(_exit);
	else if (!strcmp(step, "in-child") && fork())
		_exit(child_status());
	else if (!strcmp(step, "random"))
		print_random();
	else if (!strcmp(step, "random-generated"))
		print_generated_random();
	else if (!strcmp(step, "respond"))
		respond();
	else if (!strcmp(step, "sync"))
		sync();
	else if (!strcmp(step, "many-syncs"))
		for (int i = 0; i < 40; i++)
			sync();
	else if (!strcmp(step, "unsupported"))
		call_unsupported();
	else if (!strcmp(step, "threads"))
		start_threads();
	else if (!strcmp(step, "exit"))
		give_up();
	else
		usleep(1000 * (unsigned)atoi(step));
}

int main(int count, char **arguments)
{
	for (int i = 1; i < count; i++)
		run_step(arguments[i]);
	for (;;)
		pause();
}

/*
 * A program with each kind of state that a replay must rebuild. Two processes with two threads
 * each keep mixing all of it, and print the result, so that any stale byte changes the run.
 *
 *     stateful [maps]
 */
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <unistd.h>

enum { PAGE = 4096, PAGES = 64, BYTES = PAGES * PAGE, AREAS = 6 };

static unsigned char *areas[AREAS];
static const char *mode = "";
static volatile sig_atomic_t signals;

static void on_signal(int number)
{
	signals += number;
}

static unsigned char *map(int flags, int fd)
{
	if (fd >= 0 && ftruncate(fd, BYTES) != 0)
		_exit(1);
	void *memory = mmap(NULL, BYTES, PROT_READ | PROT_WRITE, flags, fd, 0);

	if (memory == MAP_FAILED)
		_exit(1);
	return memory;
}

static uint64_t mix_file(uint64_t state, const char *path)
{
	unsigned char bytes[PAGE];
	int fd = open(path, O_RDONLY);

	for (ssize_t size; (size = read(fd, bytes, sizeof(bytes))) > 0;)
		while (size-- > 0)
			state = state * 31 + bytes[size];
	close(fd);
	return state;
}

/* Writes, truncates or removes one of four files. */
static uint64_t change_file(uint64_t state)
{
	char name[] = {(char)('a' + (state >> 40) % 4), '\0'};
	int fd = open(name, O_RDWR | O_CREAT, 0600);
	off_t offset = (off_t)(state >> 20) % (4 * (off_t)PAGE);

	state = mix_file(state, name);
	switch ((state >> 50) % 5) {
	case 0: state += (uint64_t)ftruncate(fd, offset); break;
	case 1: unlink(name); break;
	case 2: fsync(fd); break;
	default: state += (uint64_t)pwrite(fd, &state, sizeof(state), offset);
	}
	close(fd);
	return state;
}

static void *work(void *unused)
{
	static _Thread_local char stack[1 << 16];
	uint64_t state = (uint64_t)gettid();
	double sum = 0;

	sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof(stack)}, NULL);
	for (;; usleep(20000)) {
		for (unsigned i = 0; i < AREAS; i++) {
			unsigned char *byte = areas[i] + (state >> 33) % PAGES * PAGE;

			state = state * UINT64_C(6364136223846793005) + *byte + 1;
			*byte = (unsigned char)(state >> 56);
		}
		state = change_file(state);
		if (!strcmp(mode, "maps")) {
			*map(MAP_PRIVATE | MAP_ANONYMOUS, -1) = 1;
			state = mix_file(state, "/proc/self/maps");
		}
		if (state % 4 == 0 && raise(SIGUSR1) != 0)
			return unused;
		sum += (double)(state % 100) / 7;
		dprintf(1, "%llx %d %f\n", (unsigned long long)state, (int)signals, sum);
	}
}

int main(int count, char **arguments)
{
	int removed = open("removed", O_RDWR | O_CREAT, 0600);
	pthread_t thread;

	mode = count > 1 ? arguments[1] : "";
	areas[0] = map(MAP_PRIVATE | MAP_ANONYMOUS, -1);
	areas[1] = map(MAP_SHARED | MAP_ANONYMOUS, -1);
	areas[2] = map(MAP_SHARED, open("mapped", O_RDWR | O_CREAT, 0600));
	areas[3] = map(MAP_SHARED, removed);
	areas[4] = map(MAP_SHARED, memfd_create("memory", 0));
	areas[5] = shmat(shmget(IPC_PRIVATE, BYTES, 0600), NULL, 0);
	unlink("removed");
	close(removed);
	sigaction(SIGUSR1, &(struct sigaction){.sa_handler = on_signal, .sa_flags = SA_ONSTACK},
		  NULL);
	if (fork() < 0 || pthread_create(&thread, NULL, work, NULL) != 0)
		return 1;
	work(NULL);
	return 1;
}

/* See temporary.h. A name is .ordeal-tmp-BOOT-NAMESPACE-PID-ANYTHING. */
#include "sim/results/io/temporary.h"

#include <dirent.h>
#include <errno.h>
#include <ftw.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "sim/base/path.h"

#define NAME_START ".ordeal-tmp-"

enum { BOOT_DIGITS = 13, PREFIX_MAX = 80, OPEN_DIRECTORIES_MAX = 16 };

/* Returns the part of a name before the process ID, or NULL if the system does not reveal it. */
static const char *machine_prefix(void)
{
	static char prefix[PREFIX_MAX];
	char boot[BOOT_DIGITS + 1];
	struct stat space;
	FILE *file = prefix[0] ? NULL : fopen("/proc/sys/kernel/random/boot_id", "re");

	if (file && fgets(boot, sizeof(boot), file) && stat("/proc/self/ns/pid", &space) == 0)
		snprintf(prefix, sizeof(prefix), NAME_START "%s-%jx-", boot,
			 (uintmax_t)space.st_ino);
	if (file)
		fclose(file);
	return prefix[0] ? prefix : NULL;
}

const char *temporary_prefix(void)
{
	static char prefix[2 * PREFIX_MAX];
	const char *machine = machine_prefix();

	snprintf(prefix, sizeof(prefix), "%s%ld-", machine ? machine : NAME_START, (long)getpid());
	return prefix;
}

bool temporary_has_name(const char *name)
{
	return strncmp(name, NAME_START, strlen(NAME_START)) == 0;
}

/* kill() would still find a process that its parent has not waited for. */
static bool has_ended(long id)
{
	struct pollfd process = {.fd = (int)syscall(SYS_pidfd_open, id, 0), .events = POLLIN};

	if (process.fd < 0)
		return errno == ESRCH;
	const bool ended = poll(&process, 1, 0) > 0;

	close(process.fd);
	return ended;
}

static bool is_abandoned(const char *name)
{
	const char *machine = temporary_has_name(name) ? machine_prefix() : NULL;

	return machine && strncmp(name, machine, strlen(machine)) == 0 &&
	       has_ended(strtol(name + strlen(machine), NULL, 10));
}

void temporary_delete_abandoned(const char *folder, unsigned depth)
{
	DIR *directory = opendir(folder);

	if (!directory)
		return;
	for (const struct dirent *entry; (entry = readdir(directory));) {
		const bool is_inner = depth && entry->d_name[0] != '.' &&
				      (entry->d_type == DT_DIR || entry->d_type == DT_UNKNOWN);

		if (!is_inner && !is_abandoned(entry->d_name))
			continue;
		char *path = path_join(folder, entry->d_name);

		if (is_inner)
			temporary_delete_abandoned(path, depth - 1);
		else
			file_delete_tree(path);
		free(path);
	}
	closedir(directory);
}

static int delete_entry(const char *path, const struct stat *, int, struct FTW *)
{
	return remove(path);
}

void file_delete_tree(const char *path)
{
	nftw(path, delete_entry, OPEN_DIRECTORIES_MAX, FTW_DEPTH | FTW_PHYS);
}

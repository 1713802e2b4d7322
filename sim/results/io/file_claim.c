/*
 * See file_claim.h. A claim is a shared open-file-description lock on the first byte. SQLite locks
 * only bytes from 1 GiB on. flock() would not do: on NFS, it locks all bytes.
 */
#include "sim/results/io/file_claim.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/status.h"

/* Returns false if another process holds a conflicting lock or has deleted the file. */
static bool lock(int descriptor, short type)
{
	struct flock range = {.l_type = type, .l_whence = SEEK_SET, .l_len = 1};
	struct stat status;

	if (fcntl(descriptor, F_OFD_SETLK, &range) != 0 && (errno == EAGAIN || errno == EACCES))
		return false;
	return fstat(descriptor, &status) != 0 || status.st_nlink > 0;
}

static void complain_in_use(const char *path)
{
	complain_of("%s is in use by another ordeal command; wait until it ends, or choose another "
		    "path",
		    path);
}

int file_claim(const char *path)
{
	int descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);

	if (descriptor < 0) {
		complain_of("cannot write %s: %s", path, strerror(errno));
		return -1;
	}
	if (lock(descriptor, F_RDLCK))
		return descriptor;
	complain_in_use(path);
	close(descriptor);
	return -1;
}

static bool cannot_replace(const char *path)
{
	complain_of("cannot replace %s: %s", path, strerror(errno));
	return false;
}

bool file_check_unclaimed(const char *path, bool (*check)(const void *context), const void *context)
{
	int descriptor = open(path, O_RDWR | O_CLOEXEC);
	bool is_free = false;

	if (descriptor < 0)
		return errno == ENOENT || cannot_replace(path);
	if (!lock(descriptor, F_WRLCK))
		complain_in_use(path);
	else
		is_free = check(context);
	close(descriptor);
	return is_free;
}

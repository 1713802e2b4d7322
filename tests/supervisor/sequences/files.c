/* The sequences on the contents of files, on their names, and on a full disk. */
#include <dirent.h>
#include <setjmp.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/sendfile.h>

#include "sequence.h"

enum { FILE_PAGES = 4 };

static off_t random_offset(void)
{
	return ONE_OF(below(100), below(FILE_PAGES * PAGE), below(FILE_PAGES) * (long)PAGE);
}

static bool is_regular(int fd)
{
	struct stat status;

	return fstat(fd, &status) == 0 && S_ISREG(status.st_mode);
}

/* File systems disagree about the size and the links of a directory. */
static void report_status(int result, const struct stat *status, const char *subject)
{
	if (result != 0 || S_ISDIR(status->st_mode))
		report(result, "stat(%s) [%o]", subject,
		       result ? 0 : status->st_mode & ~(mode_t)S_ISGID);
	else
		report(result, "stat(%s) [%o, %lu links, %ld bytes]", subject, status->st_mode,
		       status->st_nlink, status->st_size);
}

static void open_in_slot(int fd, const char *path, long flags)
{
	int opened = open(path, (int)flags, 0666);

	report(opened < 0 ? -1 : fd, "open(%s, %#lo)", path, (unsigned long)flags);
	put_in_slot(opened, fd);
}

/* ---- Contents ---- */

static void open_file(int fd)
{
	open_in_slot(fd, below(3) ? "a" : "b",
		     O_CREAT | ONE_OF(O_RDWR, O_RDWR, O_RDWR, O_RDONLY, O_WRONLY) |
			     ONE_OF(0, 0, 0, 0, O_APPEND, O_TRUNC));
}

static void call_pread(int fd)
{
	static char bytes[DATA_MAX];
	size_t size = random_size();
	off_t offset = below(20) ? random_offset() : -1;
	long done = pread(fd, bytes, size, offset);

	report(done, "pread(%d, %zu, %ld) [%x]", fd, size, offset, checksum(bytes, done));
}

static void call_pwrite(int fd)
{
	size_t size = random_size();
	off_t offset = below(20) ? random_offset() : -1;

	report(pwrite(fd, random_bytes(size), size, offset), "pwrite(%d, %zu, %ld)", fd, size,
	       offset);
}

static void call_lseek(int fd)
{
	off_t offset = random_offset() * ONE_OF(0, 1, 1, -1);
	int whence = (int)ONE_OF(SEEK_SET, SEEK_CUR, SEEK_END);

	report(lseek(fd, offset, whence), "lseek(%d, %ld, %d)", fd, offset, whence);
}

static void call_ftruncate(int fd)
{
	off_t size = below(20) ? random_offset() : -1;

	report(ftruncate(fd, size), "ftruncate(%d, %ld)", fd, size);
}

/* tmpfs lacks FALLOC_FL_ZERO_RANGE, so only file_changes.c uses that. */
static void call_fallocate(int fd)
{
	int mode = (int)ONE_OF(0, FALLOC_FL_KEEP_SIZE, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE);
	off_t from = random_offset(), size = random_offset();

	report(fallocate(fd, mode, from, size), "fallocate(%d, %d, %ld, %ld)", fd, mode, from,
	       size);
}

static void call_fstat(int fd)
{
	struct stat status;

	report_status(fstat(fd, &status), &status, "a descriptor");
}

static void call_sync(int fd)
{
	report(below(2) ? fsync(fd) : fdatasync(fd), "fsync(%d)", fd);
}

static void set_append(int fd)
{
	int flags = (int)ONE_OF(0, O_APPEND);

	report(fcntl(fd, F_SETFL, flags), "F_SETFL(%d, %#o)", fd, (unsigned)flags);
}

/* Within one file, the result of sendfile() depends on the pages that Linux shares. */
static void call_copy(int fd)
{
	int source = random_slot();
	size_t size = random_size();
	off_t offset = random_offset(), *from = below(2) ? &offset : NULL;
	struct stat first, second;
	bool range = below(2);

	if (fstat(fd, &first) == 0 && fstat(source, &second) == 0 && first.st_ino == second.st_ino)
		range = true;
	long done = range ? copy_file_range(source, from, fd, NULL, size, 0)
			  : sendfile(fd, source, from, size);
	report(done, "%s(%d to %d, %zu) [%ld]", range ? "copy_file_range" : "sendfile", source, fd,
	       size, from ? offset : -1);
}

/* Makes several calls, because a failed conversion shows its effect only in the fourth. */
static void call_flock(int fd)
{
	for (unsigned i = 1 + below(16); i > 0; i--, fd = random_slot()) {
		int operation = (int)ONE_OF(LOCK_SH, LOCK_SH, LOCK_EX, LOCK_EX, LOCK_UN);
		report(flock(fd, operation | LOCK_NB), "flock(%d, %d)", fd, operation);
	}
}

/* If several locks conflict, F_GETLK may return any of them. */
static void lock_record(int fd)
{
	int command = (int)ONE_OF(F_SETLK, F_SETLK, F_OFD_SETLK, F_GETLK, F_OFD_GETLK);
	struct flock asked = {.l_type = (short)ONE_OF(F_RDLCK, F_WRLCK, F_WRLCK, F_UNLCK)};

	if (asked.l_type == F_UNLCK && command == F_OFD_GETLK)
		return; /* Its meaning changed in Linux 6.6. */
	asked.l_start = below(8);
	asked.l_len = (off_t)below(8) - 2;
	struct flock lock = asked;
	int result = fcntl(fd, command, &lock);
	report(result, "fcntl(%d, %d, type %d, %ld, %ld) [%d]", fd, command, asked.l_type,
	       asked.l_start, asked.l_len, lock.l_type == F_UNLCK);
}

static sigjmp_buf after_fault;

static void on_fault(int signal, siginfo_t *info, void *context)
{
	(void)context;
	note("signal %d, code %d", signal, info->si_code);
	siglongjmp(after_fault, 1);
}

/* Reads or writes one byte. A store between the end of a file and that of its page lasts only until
 * Linux writes the page back, so there is none. */
static void access_mapping(int fd, volatile char *mapping, off_t offset, bool stores)
{
	struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO};
	struct stat status;

	must(fstat(fd, &status));
	if (stores && offset >= status.st_size && offset / PAGE * PAGE < status.st_size)
		offset = status.st_size - 1;
	sigaction(SIGBUS, &action, NULL);
	note("%s(%d, %ld)", stores ? "store" : "load", fd, offset);
	if (sigsetjmp(after_fault, 1))
		return;
	if (stores)
		mapping[offset] = (char)ONE_OF(0, 1 + below(127));
	note("value %d", mapping[offset]);
}

static void call_mmap(int fd)
{
	int sharing = (int)ONE_OF(MAP_SHARED, MAP_SHARED, MAP_PRIVATE);
	bool stores = below(2);
	char *mapping = mmap(NULL, (size_t)FILE_PAGES * PAGE, PROT_READ | (stores ? PROT_WRITE : 0),
			     sharing, fd, 0);

	if (report(mapping == MAP_FAILED ? -1 : 0, "mmap(%d, %d, %d)", fd, sharing, stores) != 0)
		return;
	access_mapping(fd, mapping, random_offset(), stores);
	munmap(mapping, (size_t)FILE_PAGES * PAGE);
}

static const struct call lock_calls[] = {
	{1, call_flock}, {3, lock_record}, {1, call_write}, {0, NULL}};

static const struct call content_calls[] = {{4, open_file},      {8, call_pread},
					    {8, call_pwrite},    {6, call_lseek},
					    {4, call_ftruncate}, {4, call_fallocate},
					    {4, call_fstat},     {1, call_sync},
					    {2, set_append},     {4, call_copy},
					    {4, call_flock},     {8, lock_record},
					    {6, call_mmap},      {0, NULL}};

static void begin_files(void)
{
	transfer_limit = 3 * PAGE;
	peer_calls = lock_calls;
	for (int fd = FIRST_SLOT; fd < FIRST_SLOT + SLOTS; fd++)
		open_file(fd);
}

const struct family file_family = {
	"files", begin_files, {descriptor_calls, content_calls, content_calls}, NULL, NULL};

/* ---- Names ---- */

/* No link has "." or ".." in its target, so no path leaves the sequence's folder. */
static const char *random_target(void)
{
	static const char *const paths[] = {"a", "a",   "b",   "b",   "d",    "d",
					    "e", "d/a", "d/e", "e/a", "d/e/b"};

	return paths[below(COUNT(paths))];
}

static const char *random_path(void)
{
	static const char *const odd[] = {"a/",     "d/",   "e/",  "d/.", "d/..",
					  "d/../a", "d//a", "./b", ""};

	return below(6) ? random_target() : odd[below(COUNT(odd))];
}

/* POSIX allows EEXIST for a directory that is not empty, and XFS returns it. */
static long either_error(long result)
{
	errno = errno == EEXIST ? ENOTEMPTY : errno;
	return result;
}

static void open_path(int fd)
{
	const char *path = random_path();

	open_in_slot(fd, path,
		     ONE_OF(O_RDONLY, O_RDWR, O_WRONLY) | ONE_OF(0, 0, O_NOFOLLOW) |
			     ONE_OF(0, O_CREAT, O_CREAT, O_CREAT | O_EXCL, O_CREAT | O_TRUNC,
				    O_DIRECTORY, O_PATH));
	if (is_regular(fd))
		call_write(fd);
}

static void call_mkdir(int fd)
{
	const char *path = random_path();

	(void)fd;
	report(mkdir(path, 0777), "mkdir(%s)", path);
}

static void call_remove(int fd)
{
	const char *path = random_path();
	int flags = (int)ONE_OF(0, AT_REMOVEDIR);

	(void)fd;
	report(either_error(unlinkat(AT_FDCWD, path, flags)), "unlinkat(%s, %#x)", path,
	       (unsigned)flags);
}

static bool ends_in_slash(const char *path)
{
	return *path && path[strlen(path) - 1] == '/';
}

static void call_rename(int fd)
{
	const char *from = random_path(), *to = random_path();
	unsigned flags = (unsigned)ONE_OF(0, 0, RENAME_NOREPLACE, RENAME_EXCHANGE);
	long result = renameat2(AT_FDCWD, from, AT_FDCWD, to, flags);

	(void)fd;
	if (!flags)
		either_error(result);
	/* If a slash and an ancestor both cause an error, versions of Linux differ in the first. */
	if ((ends_in_slash(from) || ends_in_slash(to)) && (errno == EINVAL || errno == ENOTEMPTY))
		errno = ENOTDIR;
	report(result, "rename(%s, %s, %u)", from, to, flags);
}

static void call_link(int fd)
{
	const char *from = random_path(), *to = random_path();
	int flags = (int)ONE_OF(0, AT_SYMLINK_FOLLOW);

	(void)fd;
	report(linkat(AT_FDCWD, from, AT_FDCWD, to, flags), "link(%s, %s, %#x)", from, to,
	       (unsigned)flags);
}

static void call_symlink(int fd)
{
	const char *target = random_target(), *path = random_path();

	(void)fd;
	report(symlink(target, path), "symlink(%s, %s)", target, path);
}

static void inspect_path(int fd)
{
	const char *path = random_path();
	struct stat status;
	char target[32] = "";
	long size = readlink(path, target, sizeof(target) - 1);

	report(size, "readlink(%s) [%s]", path, target);
	report_status(lstat(path, &status), &status, path);
	report_status(stat(path, &status), &status, path);
	path = random_target();
	note("in %d:", fd);
	report_status(fstatat(fd, path, &status, 0), &status, path);
}

static void change_path(int fd)
{
	const char *path = random_path();
	mode_t mode = (mode_t)ONE_OF(0700 | below(0100), below(01000));
	off_t size = below(100);

	(void)fd;
	report(chmod(path, mode), "chmod(%s, %o)", path, mode);
	report(truncate(path, size), "truncate(%s, %ld)", path, size);
}

static void list_directory(int fd)
{
	const char *path = below(2) ? "." : random_path();
	struct dirent **entries;
	int count = scandir(path, &entries, NULL, alphasort);

	(void)fd;
	report(count, "scandir(%s)", path);
	for (int i = 0; i < count; i++) {
		note("entry %s", entries[i]->d_name);
		free(entries[i]);
	}
	if (count >= 0)
		free(entries);
}

static const struct call name_calls[] = {{8, open_path},    {5, call_mkdir},  {5, call_remove},
					 {8, call_rename},  {3, call_link},   {3, call_symlink},
					 {4, inspect_path}, {2, change_path}, {2, list_directory},
					 {2, call_fstat},   {2, call_pread},  {0, NULL}};

static void begin_names(void)
{
	must(mkdir("d", 0777));
	open_in_slot(FIRST_SLOT, "a", O_RDWR | O_CREAT);
	open_in_slot(FIRST_SLOT + 1, "d", O_RDONLY);
}

const struct family name_family = {"names", begin_names, {name_calls}, NULL, NULL};

/* ---- A full disk ---- */

static int filler;
static bool is_full;
static char *mappings[SLOTS];

/* Linux allocates a whole folio at a time, whose size follows that of the read or write that has
 * created it. Reads of single bytes without readahead create folios of one page. */
static void split_folios(void)
{
	char byte;

	for (int i = 0; i < SLOTS; i++)
		must(madvise(mappings[i], (size_t)FILE_PAGES * PAGE, MADV_DONTNEED));
	for (int fd = FIRST_SLOT; fd < FIRST_SLOT + SLOTS; fd++)
		posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	for (int fd = FIRST_SLOT; fd < FIRST_SLOT + SLOTS; fd++)
		for (off_t at = 0; pread(fd, &byte, 1, at) == 1;)
			at += PAGE;
}

/* Takes all free space, including any that the latest call has freed. */
static void fill_disk(void)
{
	struct stat status;

	if (!on_linux || !is_full)
		return;
	must(syncfs(filler));
	split_folios();
	for (off_t size = 1 << 28; size >= PAGE; size /= 16)
		do
			must(fstat(filler, &status));
		while (fallocate(filler, 0, status.st_size, size) == 0);
}

/* The lines that start with "fault:" also instruct the harness. */
static void set_full(bool full)
{
	is_full = full;
	note(full ? "the disk is full" : "the disk has space");
	dprintf(STDOUT_FILENO, "fault: %s\n", full ? "full_disk" : "none");
	if (full) {
		fill_disk();
		report(pwrite(filler, "", 1, 1 << 30), "the write that meets the full disk first");
	} else {
		must(ftruncate(filler, 0));
		must(syncfs(filler));
	}
}

static void toggle_full(int fd)
{
	(void)fd;
	set_full(!is_full);
}

static void store(int fd)
{
	access_mapping(fd, mappings[fd - FIRST_SLOT], random_offset(), true);
}

/* File systems differ in when they free pages beyond the end, and in the size after a failure. */
static void allocate_or_punch(int fd)
{
	off_t from = random_offset(), size = 1 + random_offset();
	int mode = (int)ONE_OF(0, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE);
	struct stat status;

	must(fstat(fd, &status));
	if (mode != 0 && from + size >= status.st_size)
		return;
	if (report(fallocate(fd, mode, from, size), "fallocate(%d, %d, %ld, %ld)", fd, mode, from,
		   size) != 0)
		must(ftruncate(fd, status.st_size));
}

static void begin_full_disk(void)
{
	transfer_limit = 3 * PAGE;
	filler = (int)must(open("filler", O_RDWR | O_CREAT, 0600));
	for (int i = 0; i < SLOTS; i++) {
		int fd = FIRST_SLOT + i;
		open_in_slot(fd, i % 2 ? "a" : "b", O_RDWR | O_CREAT | (i == 0 ? O_APPEND : 0));
		posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM);
		mappings[i] = mmap(NULL, (size_t)FILE_PAGES * PAGE, PROT_READ | PROT_WRITE,
				   MAP_SHARED, fd, 0);
		must(madvise(mappings[i], (size_t)FILE_PAGES * PAGE, MADV_RANDOM));
	}
}

static const struct call full_disk_calls[] = {{3, toggle_full},       {6, call_write},
					      {6, call_pwrite},       {6, store},
					      {3, call_pread},        {2, call_ftruncate},
					      {3, allocate_or_punch}, {2, call_fstat},
					      {1, call_sync},         {0, NULL}};

static void end_full_disk(void)
{
	set_full(false);
}

const struct family full_disk_family = {
	"a full disk", begin_full_disk, {full_disk_calls}, fill_disk, end_full_disk};

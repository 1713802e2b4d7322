/* Makes each call of every family of file operations, some calls that are none, and two log lines.
 */
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static void write_and_read(long file)
{
	char byte = 'x';
	const struct iovec vector = {&byte, 1};

	syscall(SYS_write, file, &byte, 1);
	syscall(SYS_writev, file, &vector, 1);
	syscall(SYS_pwrite64, file, &byte, 1, 0L);
	syscall(SYS_pwritev, file, &vector, 1, 0L, 0L);
	syscall(SYS_pwritev2, file, &vector, 1, 0L, 0L, 0);
	syscall(SYS_read, file, &byte, 1);
	syscall(SYS_readv, file, &vector, 1);
	syscall(SYS_pread64, file, &byte, 1, 0L);
	syscall(SYS_preadv, file, &vector, 1, 0L, 0L);
	syscall(SYS_preadv2, file, &vector, 1, 0L, 0L, 0);
}

int main(void)
{
	const uint64_t how[] = {O_RDWR | O_CREAT, 0600, 0};

	syscall(SYS_mkdir, "wal", 0700);
	long wal = syscall(SYS_open, "wal", O_RDONLY);
	long log = syscall(SYS_openat, wal, "1.log", O_RDWR | O_CREAT, 0600);
	long copy = syscall(SYS_openat2, AT_FDCWD, "wal/../copy", how, sizeof(how));

	syscall(SYS_mkdirat, wal, "old", 0700);
	syscall(SYS_creat, "wal/2.log", 0600);
	syscall(SYS_open, "wal/3.log", O_WRONLY | O_CREAT, 0600);
	syscall(SYS_open, "wal/3.log", O_WRONLY | O_CREAT, 0600); /* It creates nothing. */
	write_and_read(log);
	write_and_read(syscall(SYS_open, "/dev/null", O_RDWR));
	syscall(SYS_sendfile, copy, log, &(int64_t){0}, 1);
	syscall(SYS_copy_file_range, log, &(int64_t){0}, copy, NULL, 1, 0);
	syscall(SYS_ftruncate, log, 1L);
	syscall(SYS_truncate, "wal/2.log", 1L);
	syscall(SYS_fallocate, log, 0, 0L, 1L);
	syscall(SYS_fdatasync, log);
	syscall(SYS_fsync, wal);
	dprintf(STDOUT_FILENO, "synced 3 files\n");
	syscall(SYS_rename, "wal/1.log", "wal/4.log");
	syscall(SYS_renameat, wal, "2.log", AT_FDCWD, "5.snap");
	syscall(SYS_renameat2, wal, "3.log", AT_FDCWD, "6.snap", 0);
	syscall(SYS_link, "5.snap", "7.snap");
	syscall(SYS_linkat, AT_FDCWD, "6.snap", AT_FDCWD, "8.snap", 0);
	syscall(SYS_unlink, "7.snap");
	syscall(SYS_unlinkat, AT_FDCWD, "8.snap", 0);
	syscall(SYS_rmdir, "wal/old");
	dprintf(STDOUT_FILENO, "synced 0 files\n");
	return pause();
}

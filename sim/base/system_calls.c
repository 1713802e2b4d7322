/* See system_calls.h. */
#include "sim/base/system_calls.h"

#include <assert.h>
#include <string.h>

enum { LINE_BYTES = 384, ERROR_TEXT_MAX = 80, ERROR_NUMBER_MAX = 4000, ARGUMENTS_MAX = 6 };
enum { SECOND_NS = 1000000000 };

static const struct {
	const char *name;
	unsigned arguments;
} calls[] = {
	/* clang-format off */
	[0] = {"read", 3}, {"write", 3}, {"open", 2}, {"close", 1}, {"stat", 2}, {"fstat", 2},
	[6] = {"lstat", 2}, {"poll", 3}, {"lseek", 3}, {"mmap", 6}, {"mprotect", 3}, {"munmap", 2},
	[12] = {"brk", 1}, {"rt_sigaction", 4}, {"rt_sigprocmask", 4}, {"rt_sigreturn", 0},
	[16] = {"ioctl", 2}, {"pread64", 4}, {"pwrite64", 4}, {"readv", 3}, {"writev", 3},
	[21] = {"access", 2}, {"pipe", 1}, {"select", 5}, {"sched_yield", 0}, {"mremap", 3},
	[26] = {"msync", 3}, {"mincore", 3}, {"madvise", 3}, {"shmget", 3}, {"shmat", 3},
	[31] = {"shmctl", 3}, {"dup", 1}, {"dup2", 2}, {"pause", 0}, {"nanosleep", 2},
	[36] = {"getitimer", 2}, {"alarm", 1}, {"setitimer", 3}, {"getpid", 0}, {"sendfile", 4},
	[41] = {"socket", 3}, {"connect", 3}, {"accept", 3}, {"sendto", 4}, {"recvfrom", 4},
	[46] = {"sendmsg", 3}, {"recvmsg", 3}, {"shutdown", 2}, {"bind", 3}, {"listen", 2},
	[51] = {"getsockname", 3}, {"getpeername", 3}, {"socketpair", 4}, {"setsockopt", 5},
	[55] = {"getsockopt", 5}, {"clone", 2}, {"fork", 0}, {"vfork", 0}, {"execve", 3},
	[60] = {"exit", 1}, {"wait4", 4}, {"kill", 2}, {"uname", 1}, {"semget", 3}, {"semop", 3},
	[66] = {"semctl", 3}, {"shmdt", 1}, {"msgget", 3}, {"msgsnd", 3}, {"msgrcv", 3},
	[71] = {"msgctl", 3}, {"fcntl", 2}, {"flock", 2}, {"fsync", 1}, {"fdatasync", 1},
	[76] = {"truncate", 2}, {"ftruncate", 2}, {"getdents", 3}, {"getcwd", 2}, {"chdir", 1},
	[81] = {"fchdir", 1}, {"rename", 2}, {"mkdir", 2}, {"rmdir", 1}, {"creat", 2}, {"link", 2},
	[87] = {"unlink", 1}, {"symlink", 2}, {"readlink", 3}, {"chmod", 2}, {"fchmod", 2},
	[92] = {"chown", 3}, {"fchown", 3}, {"lchown", 3}, {"umask", 1}, {"gettimeofday", 2},
	[97] = {"getrlimit", 2}, {"getrusage", 2}, {"sysinfo", 1}, {"times", 1}, {"ptrace", 3},
	[102] = {"getuid", 0}, {"syslog", 3}, {"getgid", 0}, {"setuid", 1}, {"setgid", 1},
	[107] = {"geteuid", 0}, {"getegid", 0}, {"setpgid", 2}, {"getppid", 0}, {"getpgrp", 0},
	[112] = {"setsid", 0}, {"setreuid", 2}, {"setregid", 2}, {"getgroups", 2},
	[116] = {"setgroups", 2}, {"setresuid", 3}, {"getresuid", 3}, {"setresgid", 3},
	[120] = {"getresgid", 3}, {"getpgid", 1}, {"setfsuid", 1}, {"setfsgid", 1}, {"getsid", 1},
	[125] = {"capget", 2}, {"capset", 2}, {"rt_sigpending", 2}, {"rt_sigtimedwait", 4},
	[129] = {"rt_sigqueueinfo", 3}, {"rt_sigsuspend", 2}, {"sigaltstack", 2}, {"utime", 2},
	[133] = {"mknod", 3}, {"uselib", 3}, {"personality", 1}, {"ustat", 3}, {"statfs", 2},
	[138] = {"fstatfs", 2}, {"sysfs", 3}, {"getpriority", 2}, {"setpriority", 3},
	[142] = {"sched_setparam", 2}, {"sched_getparam", 2}, {"sched_setscheduler", 3},
	[145] = {"sched_getscheduler", 1}, {"sched_get_priority_max", 1},
	[147] = {"sched_get_priority_min", 1}, {"sched_rr_get_interval", 2}, {"mlock", 2},
	[150] = {"munlock", 2}, {"mlockall", 1}, {"munlockall", 0}, {"vhangup", 0},
	[154] = {"modify_ldt", 3}, {"pivot_root", 3}, {"_sysctl", 3}, {"prctl", 1},
	[158] = {"arch_prctl", 2}, {"adjtimex", 3}, {"setrlimit", 2}, {"chroot", 1}, {"sync", 0},
	[163] = {"acct", 3}, {"settimeofday", 3}, {"mount", 3}, {"umount2", 3}, {"swapon", 3},
	[168] = {"swapoff", 3}, {"reboot", 3}, {"sethostname", 3}, {"setdomainname", 3},
	[172] = {"iopl", 3}, {"ioperm", 3}, {"create_module", 3}, {"init_module", 3},
	[176] = {"delete_module", 3}, {"get_kernel_syms", 3}, {"query_module", 3}, {"quotactl", 3},
	[180] = {"nfsservctl", 3}, {"getpmsg", 3}, {"putpmsg", 3}, {"afs_syscall", 3},
	[184] = {"tuxcall", 3}, {"security", 3}, {"gettid", 0}, {"readahead", 3}, {"setxattr", 3},
	[189] = {"lsetxattr", 3}, {"fsetxattr", 3}, {"getxattr", 3}, {"lgetxattr", 3},
	[193] = {"fgetxattr", 3}, {"listxattr", 3}, {"llistxattr", 3}, {"flistxattr", 3},
	[197] = {"removexattr", 3}, {"lremovexattr", 3}, {"fremovexattr", 3}, {"tkill", 2},
	[201] = {"time", 1}, {"futex", 3}, {"sched_setaffinity", 3}, {"sched_getaffinity", 3},
	[205] = {"set_thread_area", 3}, {"io_setup", 3}, {"io_destroy", 3}, {"io_getevents", 3},
	[209] = {"io_submit", 3}, {"io_cancel", 3}, {"get_thread_area", 3}, {"lookup_dcookie", 3},
	[213] = {"epoll_create", 1}, {"epoll_ctl_old", 3}, {"epoll_wait_old", 3},
	[216] = {"remap_file_pages", 3}, {"getdents64", 3}, {"set_tid_address", 1},
	[219] = {"restart_syscall", 0}, {"semtimedop", 3}, {"fadvise64", 4}, {"timer_create", 3},
	[223] = {"timer_settime", 4}, {"timer_gettime", 2}, {"timer_getoverrun", 1},
	[226] = {"timer_delete", 1}, {"clock_settime", 2}, {"clock_gettime", 2},
	[229] = {"clock_getres", 2}, {"clock_nanosleep", 4}, {"exit_group", 1}, {"epoll_wait", 4},
	[233] = {"epoll_ctl", 4}, {"tgkill", 3}, {"utimes", 2}, {"vserver", 3}, {"mbind", 3},
	[238] = {"set_mempolicy", 3}, {"get_mempolicy", 3}, {"mq_open", 3}, {"mq_unlink", 3},
	[242] = {"mq_timedsend", 3}, {"mq_timedreceive", 3}, {"mq_notify", 3},
	[245] = {"mq_getsetattr", 3}, {"kexec_load", 3}, {"waitid", 4}, {"add_key", 3},
	[249] = {"request_key", 3}, {"keyctl", 3}, {"ioprio_set", 3}, {"ioprio_get", 2},
	[253] = {"inotify_init", 0}, {"inotify_add_watch", 3}, {"inotify_rm_watch", 3},
	[256] = {"migrate_pages", 3}, {"openat", 3}, {"mkdirat", 3}, {"mknodat", 3},
	[260] = {"fchownat", 3}, {"futimesat", 3}, {"newfstatat", 4}, {"unlinkat", 3},
	[264] = {"renameat", 4}, {"linkat", 5}, {"symlinkat", 3}, {"readlinkat", 4},
	[268] = {"fchmodat", 3}, {"faccessat", 3}, {"pselect6", 5}, {"ppoll", 4}, {"unshare", 1},
	[273] = {"set_robust_list", 2}, {"get_robust_list", 3}, {"splice", 6}, {"tee", 3},
	[277] = {"sync_file_range", 4}, {"vmsplice", 3}, {"move_pages", 3}, {"utimensat", 4},
	[281] = {"epoll_pwait", 4}, {"signalfd", 3}, {"timerfd_create", 2}, {"eventfd", 1},
	[285] = {"fallocate", 4}, {"timerfd_settime", 4}, {"timerfd_gettime", 2}, {"accept4", 4},
	[289] = {"signalfd4", 4}, {"eventfd2", 2}, {"epoll_create1", 1}, {"dup3", 3}, {"pipe2", 2},
	[294] = {"inotify_init1", 1}, {"preadv", 4}, {"pwritev", 4}, {"rt_tgsigqueueinfo", 3},
	[298] = {"perf_event_open", 3}, {"recvmmsg", 4}, {"fanotify_init", 3},
	[301] = {"fanotify_mark", 3}, {"prlimit64", 4}, {"name_to_handle_at", 3},
	[304] = {"open_by_handle_at", 3}, {"clock_adjtime", 3}, {"syncfs", 1}, {"sendmmsg", 4},
	[308] = {"setns", 3}, {"getcpu", 2}, {"process_vm_readv", 3}, {"process_vm_writev", 3},
	[312] = {"kcmp", 3}, {"finit_module", 3}, {"sched_setattr", 3}, {"sched_getattr", 3},
	[316] = {"renameat2", 5}, {"seccomp", 3}, {"getrandom", 3}, {"memfd_create", 2},
	[320] = {"kexec_file_load", 3}, {"bpf", 3}, {"execveat", 5}, {"userfaultfd", 3},
	[324] = {"membarrier", 1}, {"mlock2", 3}, {"copy_file_range", 6}, {"preadv2", 4},
	[328] = {"pwritev2", 4}, {"pkey_mprotect", 3}, {"pkey_alloc", 3}, {"pkey_free", 3},
	[332] = {"statx", 5}, {"io_pgetevents", 3}, {"rseq", 3}, [424] = {"pidfd_send_signal", 3},
	[425] = {"io_uring_setup", 3}, {"io_uring_enter", 3}, {"io_uring_register", 3},
	[428] = {"open_tree", 3}, {"move_mount", 3}, {"fsopen", 3}, {"fsconfig", 3},
	[432] = {"fsmount", 3}, {"fspick", 3}, {"pidfd_open", 2}, {"clone3", 2},
	[436] = {"close_range", 3}, {"openat2", 3}, {"pidfd_getfd", 3}, {"faccessat2", 4},
	[440] = {"process_madvise", 3}, {"epoll_pwait2", 4}, {"mount_setattr", 3},
	[443] = {"quotactl_fd", 3}, {"landlock_create_ruleset", 3}, {"landlock_add_rule", 3},
	[446] = {"landlock_restrict_self", 3}, {"memfd_secret", 3}, {"process_mrelease", 3},
	[449] = {"futex_waitv", 3}, {"set_mempolicy_home_node", 3}, {"cachestat", 3},
	[452] = {"fchmodat2", 3}, {"map_shadow_stack", 3}, {"futex_wake", 3}, {"futex_wait", 3},
	[456] = {"futex_requeue", 3}, {"statmount", 3}, {"listmount", 3}, [462] = {"mseal", 3},
	/* clang-format on */
};

const char *call_name(int number)
{
	return number >= 0 && (size_t)number < sizeof(calls) / sizeof(calls[0]) ? calls[number].name
										: NULL;
}

unsigned call_argument_count(int number)
{
	return call_name(number) ? calls[number].arguments : 0;
}

/* Lines are built by hand, because printf() would be a tenth of a traced run's cost. */
static char *put_number(char *to, uint64_t value, unsigned base, int width)
{
	char digits[20];
	int count = 0;

	for (; value || count < width; value = base == 16 ? value / 16 : value / 10)
		digits[count++] = "0123456789abcdef"[base == 16 ? value % 16 : value % 10];
	while (count)
		*to++ = digits[--count];
	return to;
}

static char *put_hexadecimal(char *to, uint64_t value)
{
	return put_number(value ? stpcpy(to, "0x") : to, value, 16, 1);
}

static char *put_thread(char *to, const struct logged_call *entry)
{
	to = put_number(to, (uint64_t)entry->time_ns / SECOND_NS, 10, 1);
	to = put_number(stpcpy(to, "."), (uint64_t)entry->time_ns % SECOND_NS, 10, 9);
	to = put_number(stpcpy(to, " "), (uint64_t)entry->thread, 10, 1);
	return stpcpy(to, " ");
}

static char *put_result(char *to, const struct logged_call *entry)
{
	const int64_t result = entry->result;

	if (entry->kind != LOGGED_RETURNED)
		return stpcpy(to, entry->kind == LOGGED_INTERRUPTED ? "interrupted" : "?");
	if (result < -ERROR_NUMBER_MAX || result > INT32_MAX)
		return put_hexadecimal(to, (uint64_t)result);
	if (result >= 0)
		return put_number(to, (uint64_t)result, 10, 1);
	const char *error = strerror((int)-result);

	to = put_number(stpcpy(to, "-"), (uint64_t)-result, 10, 1);
	return stpcpy(mempcpy(stpcpy(to, " ("), error, strnlen(error, ERROR_TEXT_MAX)), ")");
}

static char *put_call(char *to, const struct logged_call *entry, const char *arguments)
{
	if (call_name(entry->number))
		to = stpcpy(to, call_name(entry->number));
	else
		to = put_number(stpcpy(to, "call_"), (unsigned)entry->number, 10, 1);
	*to++ = '(';
	for (size_t i = 0; i < entry->argument_count; i++) {
		uint64_t argument;

		memcpy(&argument, arguments + i * sizeof(argument), sizeof(argument));
		to = put_hexadecimal(i ? stpcpy(to, ", ") : to, argument);
	}
	to = put_result(stpcpy(to, ") = "), entry);
	return put_number(stpcpy(to, " #"), entry->digest, 16, 8);
}

static char *put_signal(char *to, const struct logged_call *entry)
{
	to = put_number(stpcpy(to, "signal "), (unsigned)entry->number, 10, 1);
	return put_hexadecimal(stpcpy(to, " at "), (uint64_t)entry->result);
}

void call_log_to_text(struct text *out, const char *log, size_t size)
{
	for (size_t at = 0; at < size;) {
		struct logged_call entry;
		char line[LINE_BYTES];

		assert(size - at >= sizeof(entry));
		memcpy(&entry, log + at, sizeof(entry));
		const char *arguments = log + at + sizeof(entry);
		char *to = put_thread(line, &entry);

		at += sizeof(entry) + entry.argument_count * sizeof(uint64_t);
		assert(entry.argument_count <= ARGUMENTS_MAX);
		assert(at <= size);
		to = entry.kind == LOGGED_SIGNAL ? put_signal(to, &entry)
						 : put_call(to, &entry, arguments);
		*to++ = '\n';
		text_append(out, line, (size_t)(to - line));
	}
}

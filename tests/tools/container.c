/*
 * container [--podman] [--no-ptrace] COMMAND...
 *
 * Runs a command with the system call denials and the capabilities of a default Docker or Podman
 * container. It creates no namespaces, and does not filter 32-bit calls. The denials are those of
 * seccomp/default.json in moby/profiles (June 2026) and of pkg/seccomp/seccomp.json in
 * containers/common (August 2025). Setuid programs such as sudo work only if root starts this tool.
 */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <assert.h>
#include <errno.h>
#include <linux/audit.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/netlink.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define LOAD(member) emit(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, member), 0, 0)
#define BIT(name)    (UINT64_C(1) << CAP_##name)

/* The highest call that each profile names. Later calls fail with ENOSYS. */
enum { DOCKER_LAST_CALL = 466, PODMAN_LAST_CALL = 456 };

static const struct {
	uint32_t number;
	int docker, podman; /* The error, or 0 if the profile allows the call. */
} denials[] = {
	{SYS_syslog, EPERM, 0},
	{SYS_vhangup, EPERM, EPERM},
	{SYS_pivot_root, EPERM, 0},
	{SYS_acct, EPERM, EPERM},
	{SYS_settimeofday, EPERM, EPERM},
	{SYS_mount, EPERM, 0},
	{SYS_umount2, EPERM, 0},
	{SYS_swapon, EPERM, EPERM},
	{SYS_swapoff, EPERM, EPERM},
	{SYS_reboot, EPERM, 0},
	{SYS_sethostname, EPERM, EPERM},
	{SYS_setdomainname, EPERM, EPERM},
	{SYS_init_module, EPERM, EPERM},
	{SYS_delete_module, EPERM, EPERM},
	{SYS_quotactl, EPERM, EPERM},
	{SYS_nfsservctl, EPERM, EPERM},
	{SYS_lookup_dcookie, EPERM, EPERM},
	{SYS_clock_settime, EPERM, EPERM},
	{SYS_mbind, EPERM, 0},
	{SYS_set_mempolicy, EPERM, 0},
	{SYS_get_mempolicy, EPERM, 0},
	{SYS_kexec_load, EPERM, EPERM},
	{SYS_add_key, EPERM, ENOSYS},
	{SYS_request_key, EPERM, ENOSYS},
	{SYS_keyctl, EPERM, 0},
	{SYS_migrate_pages, EPERM, EPERM},
	{SYS_unshare, EPERM, 0},
	{SYS_vmsplice, 0, EPERM},
	{SYS_move_pages, EPERM, EPERM},
	{SYS_perf_event_open, EPERM, EPERM},
	{SYS_fanotify_init, EPERM, 0},
	{SYS_open_by_handle_at, EPERM, EPERM},
	{SYS_setns, EPERM, 0},
	{SYS_kcmp, EPERM, EPERM},
	{SYS_finit_module, EPERM, EPERM},
	{SYS_kexec_file_load, EPERM, EPERM},
	{SYS_bpf, EPERM, EPERM},
	{SYS_userfaultfd, EPERM, EPERM},
	{SYS_io_pgetevents, 0, EPERM},
	{SYS_io_uring_setup, EPERM, ENOSYS},
	{SYS_io_uring_enter, EPERM, ENOSYS},
	{SYS_io_uring_register, EPERM, ENOSYS},
	{SYS_open_tree, EPERM, 0},
	{SYS_move_mount, EPERM, 0},
	{SYS_fsopen, EPERM, 0},
	{SYS_fsconfig, EPERM, 0},
	{SYS_fsmount, EPERM, 0},
	{SYS_fspick, EPERM, 0},
	{SYS_clone3, ENOSYS, 0},
#ifdef __x86_64__
	{SYS_uselib, EPERM, EPERM},
	{SYS_ustat, EPERM, EPERM},
	{SYS_sysfs, EPERM, EPERM},
	{SYS__sysctl, EPERM, ENOSYS},
	{SYS_iopl, EPERM, EPERM},
	{SYS_ioperm, EPERM, EPERM},
	{SYS_create_module, EPERM, ENOSYS},
	{SYS_get_kernel_syms, EPERM, ENOSYS},
	{SYS_query_module, EPERM, EPERM},
	{SYS_getpmsg, EPERM, ENOSYS},
	{SYS_putpmsg, EPERM, ENOSYS},
	{SYS_afs_syscall, EPERM, ENOSYS},
	{SYS_tuxcall, EPERM, ENOSYS},
	{SYS_security, EPERM, ENOSYS},
	{SYS_vserver, EPERM, ENOSYS},
#endif
	/* Older headers lack these names. The numbers are the same on all architectures. */
	{438, EPERM, 0},      /* pidfd_getfd */
	{440, EPERM, EPERM},  /* process_madvise */
	{442, EPERM, 0},      /* mount_setattr */
	{443, EPERM, EPERM},  /* quotactl_fd */
	{449, 0, EPERM},      /* futex_waitv */
	{450, EPERM, ENOSYS}, /* set_mempolicy_home_node */
	{451, 0, EPERM},      /* cachestat */
	{453, 0, EPERM},      /* map_shadow_stack */
	{454, 0, EPERM},      /* futex_wake */
	{455, 0, EPERM},      /* futex_wait */
	{456, 0, EPERM},      /* futex_requeue */
	{459, EPERM, ENOSYS}, /* lsm_get_self_attr */
	{460, EPERM, ENOSYS}, /* lsm_set_self_attr */
	{461, EPERM, ENOSYS}, /* lsm_list_modules */
};

static struct sock_filter code[BPF_MAXINSNS];
static unsigned short code_length;

static void emit(uint16_t operation, uint32_t operand, uint8_t skip_if_true, uint8_t skip_if_false)
{
	assert(code_length < BPF_MAXINSNS);
	code[code_length++] = (struct sock_filter){operation, skip_if_true, skip_if_false, operand};
}

/* Ends the filter. An error of 0 allows the call. */
static void answer(int error)
{
	emit(BPF_RET, error ? SECCOMP_RET_ERRNO | (uint32_t)error : SECCOMP_RET_ALLOW, 0, 0);
}

static void answer_if(uint16_t comparison, uint32_t operand, int error)
{
	emit(BPF_JMP | comparison, operand, 0, 1);
	answer(error);
}

/* The instructions up to end_case() run only if the loaded word equals `value`. */
static unsigned begin_case(uint32_t value)
{
	emit(BPF_JMP | BPF_JEQ, value, 0, 0);
	return code_length;
}

static void end_case(unsigned start, int default_error)
{
	answer(default_error);
	code[start - 1].jf = (uint8_t)(code_length - start);
}

static void filter_personality(bool podman)
{
	const uint32_t allowed[] = {PER_LINUX, PER_LINUX32, UNAME26, UNAME26 | PER_LINUX32,
				    UINT32_MAX};
	unsigned start = begin_case(SYS_personality);

	LOAD(args[0]);
	for (size_t i = 0; i < sizeof(allowed) / sizeof(*allowed); i++)
		answer_if(BPF_JEQ, allowed[i], 0);
	end_case(start, podman ? ENOSYS : EPERM);
}

static void filter_socket(bool podman)
{
	unsigned start = begin_case(SYS_socket);

	LOAD(args[0]);
	if (podman) {
		unsigned netlink = begin_case(AF_NETLINK);

		LOAD(args[2]);
		answer_if(BPF_JEQ, NETLINK_AUDIT, EINVAL);
		end_case(netlink, 0);
	} else {
		answer_if(BPF_JEQ, AF_ALG, EPERM);
		answer_if(BPF_JEQ, AF_VSOCK, EPERM);
	}
	end_case(start, 0);
}

static void filter_clone(void)
{
	unsigned start = begin_case(SYS_clone);

	LOAD(args[0]);
	answer_if(BPF_JSET,
		  CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_NEWUTS | CLONE_NEWIPC | CLONE_NEWUSER |
			  CLONE_NEWPID | CLONE_NEWNET,
		  EPERM);
	end_case(start, 0);
}

static bool install_filter(bool podman, bool deny_ptrace)
{
	LOAD(arch);
	emit(BPF_JMP | BPF_JSET, __AUDIT_ARCH_64BIT, 1, 0);
	answer(0);
	LOAD(nr);
	answer_if(BPF_JGT, podman ? PODMAN_LAST_CALL : DOCKER_LAST_CALL, ENOSYS);
	for (size_t i = 0; i < sizeof(denials) / sizeof(*denials); i++)
		answer_if(BPF_JEQ, denials[i].number,
			  podman ? denials[i].podman : denials[i].docker);
	if (deny_ptrace) {
		answer_if(BPF_JEQ, SYS_ptrace, EPERM);
		answer_if(BPF_JEQ, SYS_process_vm_readv, EPERM);
		answer_if(BPF_JEQ, SYS_process_vm_writev, EPERM);
	}
	filter_personality(podman);
	filter_socket(podman);
	if (!podman)
		filter_clone();
	answer(0);

	struct sock_fprog program = {code_length, code};

	if (!prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program))
		return true;
	/* Without CAP_SYS_ADMIN, Linux requires no_new_privs. */
	return errno == EACCES && !prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) &&
	       !prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

/* After execve(), root has the capabilities of the bounding set and of the inheritable set. */
static bool drop_capabilities(bool podman)
{
	uint64_t kept = BIT(CHOWN) | BIT(DAC_OVERRIDE) | BIT(FOWNER) | BIT(FSETID) | BIT(KILL) |
			BIT(NET_BIND_SERVICE) | BIT(SETFCAP) | BIT(SETGID) | BIT(SETPCAP) |
			BIT(SETUID) | BIT(SYS_CHROOT);
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[2] = {0};

	if (!podman)
		kept |= BIT(MKNOD) | BIT(NET_RAW) | BIT(AUDIT_WRITE);
	for (unsigned long i = 0; i < 64; i++)
		if (!(kept >> i & 1) && prctl(PR_CAPBSET_READ, i) > 0 && prctl(PR_CAPBSET_DROP, i))
			return false;
	if (syscall(SYS_capget, &header, sets))
		return false;
	sets[0].inheritable = sets[1].inheritable = 0;
	return !syscall(SYS_capset, &header, sets);
}

int main(int count, char **words)
{
	bool podman = false, deny_ptrace = false;
	int first = 1;

	for (; first < count; first++) {
		if (strcmp(words[first], "--podman") == 0)
			podman = true;
		else if (strcmp(words[first], "--no-ptrace") == 0)
			deny_ptrace = true;
		else
			break;
	}
	if (first >= count || words[first][0] == '-') {
		fputs("usage: container [--podman] [--no-ptrace] COMMAND...\n", stderr);
		return 2;
	}
	if (!install_filter(podman, deny_ptrace)) {
		perror("container: cannot install a seccomp filter");
	} else if (geteuid() == 0 && !drop_capabilities(podman)) {
		perror("container: cannot drop capabilities");
	} else {
		execvp(words[first], words + first);
		perror(words[first]);
	}
	return 127;
}

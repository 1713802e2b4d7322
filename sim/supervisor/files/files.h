/*
 * The file system of a supervised node, as the host sees it. sim/docs/reference/server-linux.md
 * states the model.
 *
 * Names exist only in the supervisor, and contents in anonymous memory files. A program's path
 * never reaches Linux, so a program cannot change a host file, and nothing remains to be removed
 * after the supervisor ends. A `struct files` lasts for a run, across the boots of its node.
 */
#ifndef SIM_SUPERVISOR_FILES_FILES_H
#define SIM_SUPERVISOR_FILES_FILES_H

#include <stddef.h>
#include <stdint.h>

#include "sim/base/text_buffer.h"
#include "sim/server_config/names.h"

struct files;
struct file;
struct machine;
struct process;

/* The unsynced changes that may survive a power cut. */
enum files_model {
	FILES_JOURNALED, /* Any sectors, and a prefix of the directory operations: ext4 and XFS. */
	FILES_POSIX,     /* Any sectors and any directory operations. */
	FILES_ORDERED,   /* A prefix of each file's writes, and of the directory operations. */
	FILES_MODELS
};
/* "journaled", "posix" and "ordered". */
extern const char *const files_model_names[FILES_MODELS];

struct files_setup {
	enum files_model model;
	bool has_assertions; /* files_wipe() creates FILES_ASSERTIONS. */
	/* Starts a sync. The calling thread waits until the host calls files_sync_done(). */
	void (*sync)(struct machine *machine);
	/* Reports the first effect of a fault of single files, with the fault's ID and the path. */
	void (*affected)(unsigned fault, const char *path);
	/* Reports that files_damage_was_visible() has become true. */
	void (*met_damage)(void);
	/* Whether a write or a writable mapping of this process stores a server's data. May be
	 * NULL. */
	bool (*stores_data)(const struct process *process, bool maps);
	/* Unless it is NULL, receives one string for each host path that is looked up, whether it
	 * exists or not. Each ends with a zero byte. */
	struct text *lookups;
};

/* A device like /dev/null that also accepts ftruncate(), fchmod() and fsync(). It looks like a
 * terminal, because Antithesis's SDK for C++ never flushes its stream. */
#define FILES_ASSERTIONS "/dev/assertions"
bool files_is_assertions(const struct file *file);

/* Registers the module's system calls with the kernel module. Call it once. */
void files_register(void);

/* Returns a file system with an empty private folder. `setup` is copied. */
struct files *files_new(const struct files_setup *setup);
/* Frees it, after its machine's processes have been killed. Accepts NULL. */
void files_free(struct files *files);

/* Mounts the file system on a machine, after net_boot() and before the first process starts. */
void files_boot(struct files *files, struct machine *machine);

/*
 * Creates or replaces a durable file, and creates its missing parents. A relative path starts at
 * FILES_HOME. Outside the writable folders, the file is read-only and hides the host's file. `mode`
 * holds the permission bits. Call it while the node has no process. Returns 0 or -errno.
 */
int files_put(struct files *files, const char *path, const void *bytes, size_t size, unsigned mode);
/* Whether the path exists. */
bool files_exists(struct files *files, const char *path);

/*
 * Makes a host file or folder visible, read-only, although a private folder such as /tmp hides it.
 * Call it for the scenario's folder, and for the program and the files that a command names. It
 * does nothing if the absolute `path` is visible already, or does not exist.
 */
void files_expose(struct files *files, const char *path);

enum files_sync_result {
	FILES_SYNCED,
	FILES_SYNC_LIED,     /* The call succeeds, but nothing becomes durable. */
	FILES_SYNC_IO_ERROR, /* EIO */
	FILES_SYNC_NO_SPACE  /* ENOSPC */
};
/* Gives the oldest sync its result. It finishes unless it is stalled. Run the machine afterwards.
 */
void files_sync_done(struct files *files, enum files_sync_result result);

/* Makes all changes durable at once, such as those of a setup command that has ended. */
void files_sync_all(struct files *files);

/* Sets the error of later changes to the disk. ENOSPC fails those that need more space, EIO fails
 * all of them, and 0 ends the fault. It lasts across crashes. */
void files_set_error(struct files *files, int error);
/* Returns whether a program has met that error since the previous call. */
bool files_take_failure(struct files *files);

/*
 * Faults of single files. `fault` is an ID, and `pattern` is copied. pattern.h has the rules
 * for it. The faults last across crashes, until files_end_fault().
 */
/* Stalls one sync: the one before which `machine` has halted, or else the oldest one in progress,
 * or else the next. Later syncs of its file wait. `machine` is NULL while the power is off. */
void files_stall_sync(struct files *files, const struct machine *machine, unsigned fault,
		      const char *pattern);
/* Fails reads from the disk with EIO. `probability` is in units of 2^-32. */
void files_fail_reads(struct files *files, unsigned fault, const char *pattern,
		      uint64_t probability, uint64_t seed);
/* Fails the next creation, rename, link, removal or truncation with EIO. */
void files_fail_metadata(struct files *files, unsigned fault);
/* Returns whether a sync has finished, so that the machine must run. */
bool files_end_fault(struct files *files, unsigned fault);
/* While the faults are suspended, they affect no further call. */
void files_suspend_faults(struct files *files, bool suspended);

struct files_damage {
	enum { FILES_FLIP, FILES_ZERO, FILES_TRUNCATE } kind;
	const char *pattern; /* If it is empty, only files that a program has synced match. */
	uint32_t choice;     /* Selects one of the matching files. */
	int64_t offset;      /* Of the byte, or -1 to use `position`. */
	uint64_t position;   /* Among the file's nonzero bytes, from 0 to 2^32. */
	unsigned bit;
	bool by_growth; /* A file's chance is proportional to its growth, if any file has grown. */
};
/* From now on, a file's growth is the number of nonzero bytes that it has gained. Before this call,
 * all of them count. It reads every file. */
void files_begin_growth(struct files *files);
/* Damages a file durably, and appends its path and a description. Returns false if no matching file
 * has such a byte. */
bool files_damage(struct files *files, const struct files_damage *damage, struct text *path,
		  struct text *description);
/* Keeps damage without a pattern away from a file, until its next write or sync. The file need not
 * exist. */
void files_forget_syncs(struct files *files, const char *path);
/* Whether a program may have seen damage since the last wipe. */
bool files_damage_was_visible(const struct files *files);

/* When a program has met injected errors: in a failed call or sync, in statfs(), or as a SIGBUS.
 * The times are on the machine's monotonic clock, and 0 means never. */
struct files_errors {
	int64_t first, latest, latest_sigbus;
};
/* Records the errors of a new process and of its descendants. `errors` must outlive them. */
void files_record_errors(struct process *process, struct files_errors *errors);

/* Call one of the next three after killing the node's processes. Each drops the unfinished syncs.
 * A process crash keeps all changes, and unsynced ones remain unsynced. */
void files_process_crash(struct files *files);
/* Undoes a subset of the unsynced changes, which `seed` selects. Seed 0 undoes all of them. `now`
 * is the machine's monotonic clock at the cut. Appends one line to `losses` for each file or
 * directory operation that was affected, unless `losses` is NULL. */
void files_power_cut(struct files *files, uint64_t seed, int64_t now, struct text *losses);
/* The behaviour of the disk that a bug report compares with real file systems. */
enum files_effect {
	FILES_LOST_DATA,
	FILES_LOST_NAME,
	FILES_LOST_OLD_NAME,       /* It was older than the commit interval of ext4. */
	FILES_LOST_COMMITTED_NAME, /* A later sync has committed other metadata. */
	FILES_LOST_FLUSHED_DATA,   /* An overwrite with O_DIRECT, before a sync of another file. */
	FILES_LOST_REPLACEMENT,    /* Data of a file whose rename over another has survived. */
	FILES_ZEROED_APPEND,
	FILES_TORN_PAGE,
	FILES_FAILED_SYNC,
	FILES_FAILED_DIRECTORY_SYNC,
	FILES_EFFECTS
};
typedef void files_observer(enum files_effect effect, const char *path);
/* Reports later effects to `observer`. Power cuts also append a line to `lost_writes` for each lost
 * or torn write, the newest of a file first. That text must outlive them. */
void files_observe(struct files *files, files_observer *observer, struct text *lost_writes);
/* Empties the writable folders. The host then repeats its calls of files_put(). */
void files_wipe(struct files *files);

/* A stored disk. */
struct files_archive {
	int fd;               /* A memory file, which the archive does not own. */
	int64_t index_offset; /* The index is the archive's last part. */
	size_t index_bytes;
};
/* Stores the disk from `offset` on, which is a multiple of 4096 at or beyond the end of the memory
 * file. Call it after the node's processes have been killed. */
struct files_archive files_archive(struct files *files, int fd, int64_t offset);
/* Adds a durable copy of a stored disk, which must outlive the copy. Directories are merged, and
 * other files are replaced. Call it while the node has no process. */
void files_unpack(struct files *files, struct files_archive archive);

/* Whether a write has failed because the node's files reached the supervisor's own limits. The run
 * is then inconclusive. */
bool files_limit_reached(const struct files *files);

/* A host file that a program has opened or executed. */
struct files_input {
	const char *path;
	uint64_t digest; /* XXH3 of the contents. */
	bool executed;
	bool is_link; /* A symbolic link, whose contents are its target. */
};
/* Returns the inputs of all nodes since the last call, sorted by path, and their number in `count`.
 * The array is valid until the next call. A file is hashed again only after it has changed. */
const struct files_input *files_take_inputs(size_t *count);
/* Whether an input that a supervisor of this command has taken still has the same contents. */
bool files_input_is_current(const struct files_input *taken);
/* Whether a string of `files_setup.lookups` still describes the type and size of its path. */
bool files_lookup_is_current(const char *lookup);
/* Makes the next files_take_inputs() return such an input again. */
void files_repeat_input(const struct files_input *taken);

#endif

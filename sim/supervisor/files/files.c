/* The life of a node's file system: creation, boots, processes and crashes. */
#include "sim/supervisor/files/files.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/supervisor/files/async_io.h"
#include "sim/supervisor/files/calls.h"
#include "sim/supervisor/files/faults.h"
#include "sim/supervisor/files/holes.h"
#include "sim/supervisor/files/layout.h"
#include "sim/supervisor/files/node.h"
#include "sim/supervisor/files/open_file.h"
#include "sim/supervisor/files/path.h"
#include "sim/supervisor/files/watch.h"

const char *const files_model_names[FILES_MODELS] = {"journaled", "posix", "ordered"};

static unsigned extension;

struct files *node_files(const struct machine *machine)
{
	struct files *files = machine->extension[extension];

	assert(files);
	files->disk.now = machine_now(machine) + files->clock_offset;
	files->disk.uptime = machine_now(machine);
	files->disk.wall = machine_now(machine) + machine_realtime_offset(machine);
	return files;
}

struct process_files *node_process(const struct process *process)
{
	return process->extension[extension];
}

static void process_created(struct process *process, struct process *parent, const char *directory)
{
	struct process_files *state = array_new(1, sizeof(*state));
	struct inode *root = node_files(process->machine)->disk.root;
	const char *texts[] = {FILES_HOME, directory};
	struct path path;

	state->directory = parent ? node_process(parent)->directory : root;
	state->errors = parent ? node_process(parent)->errors : NULL;
	state->umask = parent ? node_process(parent)->umask : S_IWGRP | S_IWOTH;
	for (size_t i = 0; i < 2 && !parent && texts[i]; i++)
		if (path_walk(state->directory, NULL, texts[i], PATH_FOLLOW, &path) == 0 &&
		    path.inode && S_ISDIR(path.inode->mode))
			state->directory = path.inode;
	inode_hold(state->directory);
	process->extension[extension] = state;
	if (parent)
		holes_inherit(process, parent);
}

static void process_lost_memory(struct process *process)
{
	async_io_release(process);
	holes_forget(process);
}

static void process_ended(struct process *process)
{
	process_lost_memory(process);
	inode_release(node_process(process)->directory);
	free(node_process(process));
	process->extension[extension] = NULL;
}

static void task_resuming(struct task *task)
{
	node_files(task->machine)->disk.errors = node_process(task->process)->errors;
	holes_protect(task);
}

static int open_program(struct process *process, int directory, const char *text,
			char resolved[KERNEL_PATH_MAX])
{
	struct text full = {0};
	struct path path;
	int error = path_resolve(process, directory, text,
				 directory == AT_FDCWD ? PATH_FOLLOW : PATH_FOLLOW | PATH_EMPTY,
				 &path);

	if (error || !path.inode)
		return error ? error : -ENOENT;
	if (!S_ISREG(path.inode->mode) || inode_permits(path.inode, X_OK) != 0)
		return -EACCES;
	inode_path(path.inode, &full);
	snprintf(resolved, KERNEL_PATH_MAX, "%s", full.bytes);
	free(full.bytes);
	damage_note_mapping(node_files(process->machine), path.inode);
	return open_file_real(path.inode, process, true);
}

void files_register(void)
{
	static const struct kernel_extension callbacks = {.process_created = process_created,
							  .process_executed = process_lost_memory,
							  .process_ended = process_ended,
							  .task_resuming = task_resuming,
							  .task_faulted = holes_classify_fault,
							  .open_program = open_program};
	struct rlimit limit;

	/* Each file of each node that has contents needs a descriptor. */
	if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
		limit.rlim_cur = limit.rlim_max;
		setrlimit(RLIMIT_NOFILE, &limit);
	}
	extension = kernel_extend(&callbacks);
#if KERNEL_SUPPORTED
	name_calls_register();
	attribute_calls_register();
	data_calls_register();
	mapping_register();
	async_io_register();
	watch_register();
#endif
}

struct files *files_new(const struct files_setup *setup)
{
	struct files *files = array_new(1, sizeof(*files));

	assert(setup->model < FILES_MODELS);
	files->setup = *setup;
	files->disk = (struct disk){
		.model = setup->model, .wall = INODE_FIXED_TIME, .lookups = setup->lookups};
	layout_create(&files->disk);
	return files;
}

static void remove_everything(struct files *files)
{
	sync_queue_clear(&files->syncs);
	journal_commit_all(&files->disk);
	inode_release(files->disk.root);
	assert(!files->disk.inodes);
	assert(files->disk.pages == 0);
}

void files_free(struct files *files)
{
	if (!files)
		return;
	remove_everything(files);
	for (size_t i = 0; i < files->exposed_count; i++)
		free(files->exposed[i]);
	free(files->exposed);
	file_faults_free(files);
	free(files->disk.operations);
	free(files);
}

void files_boot(struct files *files, struct machine *machine)
{
	/* The same machine's clock has run on. A new one's continues from the latest change. */
	if (machine->extension[extension] != files)
		files->clock_offset = files->disk.now - machine_now(machine);
	machine->extension[extension] = files;
	machine->injected_error = &files->disk.met_error;
	layout_boot(&node_files(machine)->disk, machine);
}

/* The caller frees the result. */
static char *absolute_path(const char *path)
{
	struct text full = {0};

	text_add(&full, "%s%s", *path == '/' ? "" : FILES_HOME "/", path);
	return full.bytes;
}

int files_put(struct files *files, const char *path, const void *bytes, size_t size, unsigned mode)
{
	char *full = absolute_path(path);
	int error = layout_put(&files->disk, full, bytes, size, mode);

	free(full);
	return error;
}

static struct inode *find_inode(struct files *files, const char *path, unsigned flags)
{
	char *full = absolute_path(path);
	struct path found;
	int error = path_walk(files->disk.root, NULL, full, flags, &found);

	free(full);
	return error ? NULL : found.inode;
}

bool files_exists(struct files *files, const char *path)
{
	return find_inode(files, path, PATH_FOLLOW) != NULL;
}

void files_forget_syncs(struct files *files, const char *path)
{
	struct inode *inode = find_inode(files, path, PATH_FOLLOW | PATH_KNOWN);

	if (!inode)
		return;
	inode->sync_history = NEVER_SYNCED;
	inode->was_written = false;
}

void files_expose(struct files *files, const char *path)
{
	layout_expose(&files->disk, path);
	for (size_t i = 0; i < files->exposed_count; i++)
		if (strcmp(files->exposed[i], path) == 0)
			return;
	files->exposed = array_reserve(files->exposed, files->exposed_count, 1,
				       sizeof(*files->exposed));
	files->exposed[files->exposed_count++] = copy_text(path);
}

static void expose_again(struct files *files)
{
	for (size_t i = 0; i < files->exposed_count; i++)
		layout_expose(&files->disk, files->exposed[i]);
}

void files_set_error(struct files *files, int error)
{
	assert(error == 0 || error == ENOSPC || error == EIO);
	if (error == files->disk.error)
		return;
	for (struct inode *inode = files->disk.inodes; inode && error; inode = inode->older)
		content_allocate_touched(&inode->content);
	files->disk.error = error;
	files->disk.exhausted = false;
	files->disk.hole_changes++;
}

bool files_take_failure(struct files *files)
{
	bool has_failed = files->disk.has_failed;

	files->disk.has_failed = false;
	return has_failed;
}

void files_record_errors(struct process *process, struct files_errors *errors)
{
	node_process(process)->errors = errors;
}

void files_process_crash(struct files *files)
{
	sync_queue_clear(&files->syncs);
	for (struct inode *inode = files->disk.inodes; inode; inode = inode->older) {
		content_process_crash(&inode->content);
		inode->was_mapped = false;
	}
}

void files_power_cut(struct files *files, uint64_t seed, int64_t now, struct text *losses)
{
	files->disk.now = greater(files->disk.now, now + files->clock_offset);
	files_process_crash(files);
	for (struct inode *inode = files->disk.inodes; inode; inode = inode->older) {
		damage_note_syncs(inode);
		inode->damage = inode->durable_damage;
	}
	journal_power_cut(&files->disk, seed, losses);
	layout_reset_memory(&files->disk);
	expose_again(files);
}

void files_observe(struct files *files, files_observer *observer, struct text *lost_writes)
{
	files->disk.observer = observer;
	files->disk.lost_writes = lost_writes;
}

void files_wipe(struct files *files)
{
	remove_everything(files);
	files->damage_visible = false;
	layout_create(&files->disk);
	if (files->setup.has_assertions)
		layout_add_assertions(&files->disk);
	expose_again(files);
}

bool files_limit_reached(const struct files *files)
{
	return files->disk.limit_reached;
}

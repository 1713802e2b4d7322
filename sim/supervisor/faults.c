/* The faults of a node's processes, files and connections, such as freeze, stall and rot. */
#define XXH_INLINE_ALL
#include <xxhash.h> /* It must precede sim/gnu.h, whose names it also uses. */

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/system_calls.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/files/operations.h"
#include "sim/supervisor/kernel/breakpoints.h"
#include "sim/supervisor/kernel/task.h"
#include "sim/supervisor/node.h"
#include "sim/supervisor/points/points.h"
#include "sim/supervisor/recorder.h"

static void report(unsigned fault, const char *path, const char *text)
{
	effect_with_text("affected", path, "%s", text);
	effect_integer("id", fault);
}

void node_faults_on_affected(unsigned fault, const char *path)
{
	report(fault, path, path);
}

void node_faults_on_damage_met(void)
{
	effect_begin("damage_met");
}

/* A server may retry a failed call in a loop. Each start reports it only once a second. */
static bool was_just_reported(struct supervised_node *node, const struct text *call, bool failed)
{
	enum { INTERVAL_NS = 1000000000 };
	const uint64_t digest = XXH3_64bits_withSeed(call->bytes, call->size,
						     2 * node->starts + failed);
	const size_t slots = sizeof(node->faults.reported_calls) / sizeof(struct reported_call);
	struct reported_call *slot = &node->faults.reported_calls[digest % slots];

	if (slot->digest == digest && node->now - slot->time < INTERVAL_NS)
		return true;
	*slot = (struct reported_call){digest, node->now};
	return false;
}

/* The log line avoids the words by which reports find a server's own errors. */
void node_faults_on_injected_error(struct task *task, long result)
{
	const enum file_operation operation = file_operation_of(task);
	const char *error = task->call.injected_error == ENOSPC ? "ENOSPC" : "EIO";
	struct text paths[2] = {0}, call = {0};

	assert(task->call.injected_error == ENOSPC || task->call.injected_error == EIO);
	if (result >= 0 && operation != FILE_READ && operation != FILE_WRITE)
		return; /* For example, statfs() has reported a full disk. */
	const unsigned count = operation < FILE_OPERATIONS
				       ? file_operation_paths(task, false, paths)
				       : 0;

	text_add(&call, "%s(%s%s%s)", call_name(task->call.number), count ? paths[0].bytes : "",
		 count > 1 ? ", " : "", count > 1 ? paths[1].bytes : "");
	if (!was_just_reported(task->machine->config.host, &call, result < 0)) {
		effect_with_text("log", NULL, "[disk] %s %s %s", call.bytes,
				 result < 0 ? "returned" : "was short because of", error);
		effect_with_text("note", NULL, "%s %s %s", call.bytes,
				 result < 0 ? "failed with" : "was short because of", error);
		effect_tag(TEXT_FAILED_CALL);
	}
	free(paths[0].bytes);
	free(paths[1].bytes);
	free(call.bytes);
}

/* Client programs and an operator's commands stand for other computers, so they run on. */
void node_faults_apply(struct supervised_node *node)
{
	for (unsigned i = 0; node->running && i < node->program_count; i++)
		machine_freeze(node->machine, &node->programs[i], node->faults.freezes > 0);
}

static void count_fault(unsigned *count, bool ends)
{
	assert(*count || !ends);
	*count = ends ? *count - 1 : *count + 1;
}

/* A server may rewrite and sync its configuration, but does not claim to survive damage to it. An
 * empty entry of `files` is a placeholder for data. */
static void spare_configuration(struct supervised_node *node)
{
	const char *path;
	json_t *contents;

	json_object_foreach (json_object_get(node->settings, "files"), path, contents)
		if (json_string_length(contents))
			files_forget_syncs(node->files, path);
}

void node_faults_watch_growth(struct supervised_node *node)
{
	if (node->faults.measures_growth || !node->host->first_write || !node->installed)
		return;
	node->faults.measures_growth = true;
	if (json_is_true(json_object_get(json_object_get(node->settings, "survives"), "rot")))
		files_begin_growth(node->files);
}

static void damage(struct supervised_node *node, struct packed event)
{
	const char *kind = packed_find(event, "damage").bytes;
	const struct files_damage request = {
		.kind = strcmp(kind, "flip") == 0   ? FILES_FLIP
			: strcmp(kind, "zero") == 0 ? FILES_ZERO
						    : FILES_TRUNCATE,
		.pattern = packed_find(event, "file").bytes,
		.choice = (uint32_t)packed_integer(event, "seed"),
		.by_growth = packed_integer(event, "by_growth"),
		.offset = packed_find(event, "offset").kind
				  ? (int64_t)packed_integer(event, "offset")
				  : -1,
		.position = packed_integer(event, "position"),
		.bit = (unsigned)packed_integer(event, "bit")};
	struct text path = {0}, description = {0};

	spare_configuration(node);
	if (files_damage(node->files, &request, &path, &description)) {
		report((unsigned)packed_integer(event, "id"), path.bytes, description.bytes);
		effect_with_text("log", NULL, "[rot] %s", description.bytes);
	}
	free(path.bytes);
	free(description.bytes);
}

static void begin_on_files(struct supervised_node *node, struct packed event, const char *kind)
{
	const char *pattern = packed_find(event, "file").bytes;
	unsigned id = (unsigned)packed_integer(event, "id");

	if (strcmp(kind, "stalled_sync") == 0)
		files_stall_sync(node->files, node->machine, id, pattern);
	else if (strcmp(kind, "read_error") == 0)
		files_fail_reads(node->files, id, pattern, packed_integer(event, "share"),
				 packed_integer(event, "seed"));
	else if (strcmp(kind, "metadata_error") == 0)
		files_fail_metadata(node->files, id);
	else
		damage(node, event);
}

static void stall_thread(struct supervised_node *node, unsigned id, bool ends)
{
	const struct task *task = node->running && !ends ? stall_begin(node->machine, id) : NULL;

	if (ends && node->machine)
		stall_end(node->machine, id);
	if (ends || task)
		count_fault(&node->faults.stalls, ends);
	if (!task)
		return;
	effect_with_text("affected", NULL, "thread %d", task->id);
	effect_integer("id", id);
	recorder_stalled(node, task->id);
	points_note_stall(node);
}

static void break_connection(struct supervised_node *node, struct packed event)
{
	const unsigned id = (unsigned)packed_integer(event, "id");
	const struct net_selection selection = {
		.connects_to = packed_integer(event, "connects_to"),
		.accepts_from = packed_integer(event, "accepts_from"),
		.preferred = points_halted_connection(node),
		.ordinal = (unsigned)packed_integer(event, "connection")};
	struct text description = {0};

	if (!node->machine)
		return;
	if (packed_integer(event, "ends"))
		net_reset_connection(node->machine, id);
	else if (net_drop_connection(node->machine, id, &selection, &description))
		report(id, NULL, description.bytes);
	free(description.bytes);
}

void node_faults_on_event(struct supervised_node *node, struct packed event)
{
	const char *kind = packed_find(event, "kind").bytes;
	bool ends = packed_integer(event, "ends"), wakes = false;

	if (strcmp(kind, "stalled_sync") == 0)
		count_fault(&node->faults.stalls, ends);
	if (strcmp(kind, "freeze") == 0) {
		count_fault(&node->faults.freezes, ends);
		node_faults_apply(node);
		wakes = ends;
	} else if (strcmp(kind, "stall") == 0) {
		stall_thread(node, (unsigned)packed_integer(event, "id"), ends);
		wakes = ends;
	} else if (packed_integer(event, "connection")) {
		break_connection(node, event);
		wakes = ends;
	} else if (node->files && ends) {
		wakes = files_end_fault(node->files, (unsigned)packed_integer(event, "id"));
	} else if (node->files) { /* A node that has not joined yet has no disk. */
		begin_on_files(node, event, kind);
	}
	if (wakes && node->running)
		node_wake_soon(node);
}

/*
 * See recorder.h. The set `boot` is one instant of the whole cluster. If each node had the disk of
 * its own last boot, some would have forgotten acknowledged writes, which is a different failure.
 */
#include "sim/supervisor/recorder.h"

#include <assert.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/encoding.h"
#include "sim/supervisor/clients/sql.h"
#include "sim/supervisor/files/export.h"
#include "sim/supervisor/findings/findings.h"
#include "sim/supervisor/node.h"

static struct {
	json_t *record; /* NULL unless the run is recorded. */
	struct supervised_node *nodes;
	unsigned node_count;
	int folder;
	int64_t now, violation_time;
	const struct supervised_node *suspect; /* The node that the violation names, or NULL. */
	const struct supervised_node *current; /* The node of the current event. */
	bool finished;                         /* The violation is in the past. */
	uint64_t started;    /* The nodes whose servers have started at least once. */
	uint64_t restarted;  /* Those whose disk in the set `boot` is that of their own restart. */
	json_t *process;     /* The latest one. */
	json_t *programs;    /* By the node's name: its servers, as they were last started. */
	int64_t panic_until; /* Until this time, `crash` is the cause of any exit or abort. */
	struct text lost_writes;
} recorder;

bool recorder_is_active(void)
{
	return recorder.record && !recorder.finished;
}

static uint64_t bit_of(const struct supervised_node *node)
{
	return UINT64_C(1) << node->number;
}

static json_t *steps(void)
{
	return json_object_get(recorder.record, "steps");
}

/* Returns the step, which the record owns. */
static json_t *add_step(const struct supervised_node *node, const char *type)
{
	char name[NET_TEXT_MAX];
	json_t *step = json_pack("{s:I, s:s, s:s}", "time", (json_int_t)recorder.now, "node",
				 net_node_name(node->number, name), "type", type);

	json_array_append_new(steps(), step);
	return step;
}

/* ---- Disks ----------------------------------------------------------------------------------- */

static json_t *disks_of(const char *set)
{
	return json_object_get(json_object_get(recorder.record, set), "disks");
}

/* Creates the directory if it is missing. Returns -1 after an error. */
static int open_directory(int parent, const char *name)
{
	mkdirat(parent, name, 0777);
	return openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

static int open_set(const char *set)
{
	int disks = open_directory(recorder.folder, RECORDER_DISKS);
	int directory = open_directory(disks, set);

	close(disks);
	return directory;
}

static void delete_disk(const char *set, const char *name)
{
	if (json_object_del(disks_of(set), name) != 0)
		return;
	int directory = open_set(set);

	files_delete_export(directory, name);
	close(directory);
}

/* Returns the node's servers as a start would run them now: `first_boot` may no longer apply. */
static json_t *next_programs(const struct supervised_node *node, const char *name)
{
	json_t *programs = json_deep_copy(json_object_get(recorder.programs, name));

	for (size_t i = 0; i < json_array_size(programs); i++) {
		json_t *program = json_array_get(programs, i);
		json_t *words = node_server_command(node, (unsigned)i);

		json_array_set(words, 0, json_array_get(json_object_get(program, "words"), 0));
		json_object_set_new(program, "words", words);
	}
	return programs;
}

static void save_disk(const char *set, const struct supervised_node *node)
{
	static const char *const settings[] = {"name", "files", "env",
					       "seed", "setup", "file_system"};
	char name[NET_TEXT_MAX], address[NET_TEXT_MAX];

	delete_disk(set, net_node_name(node->number, name));
	if (!node->installed)
		return;
	int parent = open_set(set), directory = open_directory(parent, name);
	json_t *disk = files_export(node->files, directory);

	close(directory);
	close(parent);
	json_object_update_new(
		disk,
		json_pack("{s:I, s:I, s:s, s:b, s:o*, s:O*, s:O*}", "time",
			  (json_int_t)recorder.now, "step", (json_int_t)json_array_size(steps()),
			  "address", net_node_address(node->number, address), "full",
			  node->disk_full, "programs", next_programs(node, name), "ready",
			  json_object_get(node->group->settings, "ready"), "port",
			  json_object_get(json_object_get(node->settings, "ports"), "client")));
	for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++)
		json_object_set(disk, settings[i], json_object_get(node->settings, settings[i]));
	json_object_set(disk, "client",
			json_object_get(json_object_get(node->settings, "client"), "type"));
	json_object_set_new(disk, "down", json_boolean(!node->running));
	if (node->client_config)
		json_object_set(disk, "sql", json_object_get(node->client_config->init, "sql"));
	json_object_set_new(disks_of(set), name, disk);
}

/* Keeps the disk of a node's restart, before a later boot of another node replaces it. */
static void move_to_other_boots(const struct supervised_node *node)
{
	char name[NET_TEXT_MAX];
	int from = open_set(RECORDER_BOOT), to = open_set(RECORDER_OTHER_BOOTS);

	delete_disk(RECORDER_OTHER_BOOTS, net_node_name(node->number, name));
	if (renameat(from, name, to, name) == 0)
		json_object_set(disks_of(RECORDER_OTHER_BOOTS), name,
				json_object_get(disks_of(RECORDER_BOOT), name));
	close(from);
	close(to);
	recorder.restarted &= ~bit_of(node);
}

static void save_cluster_at_restart(const struct supervised_node *restarting)
{
	json_t *set = json_object_get(recorder.record, RECORDER_BOOT);
	const bool same_instant = json_get_integer(set, "time") == recorder.now;
	char name[NET_TEXT_MAX];

	for (unsigned i = 0; i < recorder.node_count; i++) {
		const struct supervised_node *node = &recorder.nodes[i];

		if (node != restarting && recorder.restarted & bit_of(node)) {
			if (same_instant) /* Nothing that it has done since has reached a peer. */
				continue;
			move_to_other_boots(node);
		}
		save_disk(RECORDER_BOOT, node);
	}
	recorder.restarted |= bit_of(restarting);
	json_object_set_new(set, "time", json_integer(recorder.now));
	json_object_set_new(set, "node", json_string(net_node_name(restarting->number, name)));
}

/* While the suspect is recovering from a restart, its boot remains the failing one. */
static bool suspect_is_recovering(const struct supervised_node *restarting)
{
	const struct supervised_node *suspect = recorder.suspect;

	return suspect && suspect != restarting && recorder.restarted & bit_of(suspect) &&
	       suspect->running && !suspect->ready &&
	       json_get_integer(json_object_get(recorder.record, RECORDER_BOOT), "time") !=
		       recorder.now;
}

void recorder_starting(const struct supervised_node *node)
{
	char name[NET_TEXT_MAX];

	if (!recorder_is_active())
		return;
	delete_disk(RECORDER_OTHER_BOOTS, net_node_name(node->number, name));
	if (node == recorder.suspect) {
		json_object_del(recorder.record, "crash");
		recorder.panic_until = 0;
	}
	if (!(recorder.started & bit_of(node)))
		save_disk(RECORDER_BOOT, node);
	else if (suspect_is_recovering(node))
		save_disk(RECORDER_OTHER_BOOTS, node);
	else
		save_cluster_at_restart(node);
	json_object_set_new(recorder.programs, name, json_array());
}

void recorder_started(const struct supervised_node *node)
{
	char name[NET_TEXT_MAX];

	if (!recorder_is_active())
		return;
	json_t *programs = json_object_get(recorder.programs, net_node_name(node->number, name));
	json_t *disk = json_object_get(disks_of(RECORDER_BOOT), name);
	json_t *step = add_step(node, "start");

	json_object_update_new(step, json_pack("{s:O, s:b, s:b}", "programs", programs, "first",
					       !(recorder.started & bit_of(node)), "empty",
					       node->boot.wiped));
	recorder.started |= bit_of(node);
	if (disk && json_get_integer(disk, "step") + 1 == (int64_t)json_array_size(steps())) {
		json_object_set(disk, "programs", programs);
		json_object_set_new(disk, "step", json_integer(json_get_integer(disk, "step") + 1));
	}
}

void recorder_save_failure(void)
{
	if (!recorder_is_active())
		return;
	recorder.now = recorder.violation_time;
	json_object_set_new(json_object_get(recorder.record, RECORDER_FAILURE), "time",
			    json_integer(recorder.now));
	for (unsigned i = 0; i < recorder.node_count; i++)
		save_disk(RECORDER_FAILURE, &recorder.nodes[i]);
	recorder.finished = true;
}

/* ---- Steps ----------------------------------------------------------------------------------- */

static json_t *strings_json(const char *const *strings)
{
	json_t *list = json_array();

	for (; *strings; strings++) {
		/* A real computer lacks the device. */
		const bool is_device = !strcmp(*strings, ASSERTIONS_VARIABLE "=" FILES_ASSERTIONS);
		json_t *string = json_string(is_device ? ASSERTIONS_VARIABLE "=assertions.jsonl"
						       : *strings);

		json_array_append_new(list, string ? string : json_string("(not UTF-8)"));
	}
	return list;
}

void recorder_process(const struct node_program *program, const char *const *arguments,
		      const char *const *environment, json_t *own)
{
	const struct supervised_node *node = program->node;
	char name[NET_TEXT_MAX];

	if (!recorder_is_active())
		return;
	json_t *stated = json_object();

	json_object_update(stated, json_object_get(node->settings, "env"));
	json_object_update(stated, own);
	json_decref(recorder.process);
	recorder.process = json_pack("{s:o?, s:o, s:o, s:o}", "name", json_string(program->name),
				     "words", strings_json(arguments), "environment",
				     strings_json(environment), "env", stated);
	if (node->installed && node->program_count &&
	    program == &node->programs[node->program_count - 1])
		json_array_append(
			json_object_get(recorder.programs, net_node_name(node->number, name)),
			recorder.process);
}

void recorder_command(const struct supervised_node *node)
{
	if (recorder_is_active())
		json_object_set(add_step(node, "command"), "program", recorder.process);
}

void recorder_ended(const struct node_program *program, const char *type, const char *end)
{
	struct text text = {0};

	if (!recorder_is_active())
		return;
	text_add(&text, "%s %s", program->name, end);
	text_make_printable(text.bytes);
	const int status = program->status;

	json_object_update_new(
		add_step(program->node, type),
		json_pack("{s:s, s:i, s:o*}", "text", text.bytes, "status",
			  WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), "cause",
			  json_string(crash_log_cause(&program->log, status, program->node->now))));
	free(text.bytes);
}

void recorder_role(const struct supervised_node *node, unsigned role)
{
	assert(role < ROLE_STARTING);
	if (recorder_is_active())
		json_object_update_new(
			add_step(node, "role"),
			json_pack("{s:b, s:o}", "leads", role == ROLE_LEADER, "text",
				  json_sprintf(node->term_logged ? "becomes %s in term %" PRIu64
								 : "becomes %s",
					       server_role_names[role], node->term)));
}

void recorder_sent(const struct process *process, const struct text *bytes)
{
	json_t *statement = recorder_is_active() ? sql_statement_of(process, bytes) : NULL;

	if (statement)
		json_object_update_new(add_step(recorder.current, "statement"), statement);
}

static void on_effect(enum files_effect effect, const char *path)
{
	if (recorder_is_active())
		json_object_update_new(add_step(recorder.current, "effect"),
				       json_pack("{s:i, s:s}", "effect", effect, "path", path));
}

/* A power cut undoes the newest change first, so this reverses the lines. */
static json_t *lines_json(const char *lines)
{
	char *copy = copy_text(lines ? lines : "");
	json_t *list = json_array();

	for (char *end; (end = strrchr(copy, '\n'));) {
		*end = '\0';
		char *line = strrchr(copy, '\n') ? strrchr(copy, '\n') + 1 : copy;

		text_make_printable(line);
		json_array_append_new(list, json_string(line));
	}
	free(copy);
	return list;
}

void recorder_stopped(const struct supervised_node *node, const char *losses)
{
	if (recorder_is_active())
		json_object_update_new(
			add_step(node, "stop"),
			json_pack("{s:o, s:o}", "lost", lines_json(losses), "writes",
				  lines_json(recorder.lost_writes.size ? recorder.lost_writes.bytes
								       : NULL)));
	recorder.lost_writes.size = 0;
}

/* ---- Stacks ---------------------------------------------------------------------------------- */

enum { STALLS_KEPT = 3, PANIC_NS = 1000000000 };

static json_t *stack_json(const struct supervised_node *node, int thread, const char *of)
{
	return json_pack("{s:I, s:o, s:s, s:o*}", "time", (json_int_t)recorder.now, "node",
			 json_sprintf("n%u", node->number + 1), "of", of, "frames",
			 machine_unwind(node->machine, thread));
}

void recorder_stalled(const struct supervised_node *node, int thread)
{
	json_t *stalls = json_object_get(recorder.record, "stalls");

	if (!recorder_is_active())
		return;
	if (json_array_size(stalls) == STALLS_KEPT)
		json_array_remove(stalls, 0);
	json_array_append_new(stalls, stack_json(node, thread, "stall"));
}

/* Rust unwinds the stack before it exits, and other threads then panic at poisoned locks. */
void recorder_line(const struct supervised_node *node, int thread, const char *line)
{
	if (!recorder_is_active() || node != recorder.suspect ||
	    recorder.now < recorder.panic_until || !strstr(line, "panicked at "))
		return;
	json_object_set_new(recorder.record, "crash", stack_json(node, thread, "panic"));
	recorder.panic_until = recorder.now + PANIC_NS;
}

void recorder_ending(const struct process *process, const struct process_ending *ending)
{
	const struct supervised_node *node = process->machine->config.host;
	const bool exited = WIFEXITED(ending->status) && !ending->fault.signal;

	if (recorder_is_active() && node == recorder.suspect && ending->status && !ending->killed &&
	    (ending->fault.signal || recorder.now >= recorder.panic_until))
		json_object_set_new(
			recorder.record, "crash",
			stack_json(node, process->last_thread, exited ? "exit" : "crash"));
}

/* ---- The run --------------------------------------------------------------------------------- */

void recorder_begin(struct supervised_node *nodes, unsigned count, struct packed event)
{
	const struct packed_member suspect = packed_find(event, "suspect");

	assert(!recorder.record);
	recorder.folder = open(packed_find(event, "folder").bytes,
			       O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (recorder.folder < 0)
		return;
	recorder.nodes = nodes;
	recorder.node_count = count;
	recorder.violation_time = (int64_t)packed_integer(event, "time");
	recorder.suspect = packed_count(suspect) ? &nodes[packed_at(suspect, 0)] : NULL;
	recorder.programs = json_object();
	recorder.record = json_pack("{s:{s:{}}, s:{s:{}}, s:{s:{}}, s:[], s:[]}", RECORDER_BOOT,
				    "disks", RECORDER_FAILURE, "disks", RECORDER_OTHER_BOOTS,
				    "disks", "steps", "stalls");
}

void recorder_advance(struct packed event)
{
	if (!recorder_is_active())
		return;
	const struct supervised_node *node = &recorder.nodes[packed_integer(event, "node")];
	const bool full = packed_integer(event, "disk_full");

	recorder.current = node;
	recorder.now = (int64_t)packed_integer(event, "time");
	if (recorder.now > recorder.violation_time)
		recorder_save_failure();
	else if (full != node->disk_full)
		json_object_set_new(add_step(node, "disk"), "full", json_boolean(full));
	if (node->files)
		files_observe(node->files, on_effect, &recorder.lost_writes);
}

void recorder_end(const struct files_input *inputs, size_t count)
{
	if (!recorder.record)
		return;
	json_t *executed = json_array();
	int fd = openat(recorder.folder, RECORDER_FILE, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
			0666);

	for (size_t i = 0; i < count; i++)
		if (inputs[i].executed)
			json_array_append_new(executed, json_string(inputs[i].path));
	json_object_set_new(recorder.record, "executed", executed);
	char *text = json_dumps(recorder.record, JSON_COMPACT);

	if (fd >= 0 && text)
		dprintf(fd, "%s", text);
	free(text);
	close(fd);
	unlinkat(recorder.folder, RECORDER_DISKS "/" RECORDER_OTHER_BOOTS, AT_REMOVEDIR);
	close(recorder.folder);
	json_decref(recorder.record);
	json_decref(recorder.programs);
	json_decref(recorder.process);
	free(recorder.lost_writes.bytes);
	memset(&recorder, 0, sizeof(recorder));
}

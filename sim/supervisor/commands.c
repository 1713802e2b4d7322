/* See commands.h. */
#include "sim/supervisor/commands.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "sim/base/array.h"
#include "sim/base/cut.h"
#include "sim/server_config/placeholders.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/recorder.h"

enum { DEFAULT_TIMEOUTS = 5, NAME_BYTES = 48, LAST_LINE_BYTES = 140, END_BYTES = 80 };
enum { NOT_EXECUTABLE = 126, NOT_FOUND = 127 }; /* The statuses of shells and of the loader. */

/* It is kept until the node stops, because its children may go on logging. */
struct node_command {
	struct node_program program; /* First, so that its callbacks lead back to the command. */
	struct node_command *next;
	uint64_t id;
	int group;
	int64_t timeout, deadline;
	bool last_attempt, timed_out, reported;
	bool has_pattern, matched; /* `last_line` stays the first line that matches `fails_on`. */
	regex_t fails_on;
	char name[NAME_BYTES], last_line[LAST_LINE_BYTES];
};

static void on_line(void *program, const char *line, size_t size)
{
	struct node_command *command = program;

	if (size && !command->matched) {
		cut_format(command->last_line, sizeof(command->last_line), "%s", line);
		command->matched = command->has_pattern &&
				   regexec(&command->fails_on, line, 0, NULL, 0) == 0;
	}
	log_show(&command->program, line, size);
}

static void report(struct node_command *command, bool succeeded, const char *end)
{
	bool quotes = !succeeded && command->last_line[0];
	struct text result = {0};

	text_add(&result, "%s%s%s", end, quotes ? ": " : "", quotes ? command->last_line : "");
	command->reported = true;
	recorder_ended(&command->program, "command_end", result.bytes);
	effect_with_text("log", NULL, "[command] %s %s", command->name, end);
	effect_with_text("note", NULL, "command %s %s", command->name, result.bytes);
	effect_with_text("command_ended", NULL, "%s", result.bytes);
	effect_integer("id", command->id);
	effect_flag("ok", succeeded);
	if (!succeeded && command->last_attempt)
		effect_with_text("inconclusive", "command-failed",
				 "could not prepare the cluster: the last attempt of %s %s",
				 command->name, result.bytes);
	free(result.bytes);
}

/* Returns the words with their placeholders replaced, or NULL after adding the effect `error`. */
static json_t *expand(const struct supervised_node *node, struct packed event, json_t *words)
{
	const struct packed_member member = packed_find(event, "member");
	json_t *settings = placeholders_with_members(
		node->host->settings, node_set_of(packed_find(event, "current")),
		packed_count(member) ? (int)packed_at(member, 0) : -1);
	struct placeholder_scope scope = {settings, node->number, node->boot.node_count, false, ""};
	json_t *expanded = placeholders_expand(&scope, words);

	if (!expanded)
		effect_with_text("error", NULL, "server.commands: %s", scope.why);
	json_decref(settings);
	return expanded;
}

static bool start(struct node_command *command, json_t *words)
{
	struct supervised_node *node = command->program.node;
	struct text line = {0};

	for (size_t i = 0; i < json_array_size(words); i++)
		text_add(&line, " %s", json_string_value(json_array_get(words, i)));
	effect_with_text("log", NULL, "[command] %s starts:%.1000s", command->name,
			 line.bytes ? line.bytes : "");
	free(line.bytes);
	programs_expose(node, words);
	if (!programs_start(&command->program, words, NULL, NULL))
		return false;
	recorder_command(node);
	command->group = command->program.process->group;
	command->deadline = machine_now(node->machine) + command->timeout;
	return true;
}

void node_commands_start(struct supervised_node *node, struct packed event)
{
	const char *name = packed_find(event, "name").bytes;
	const struct packed_member own = packed_find(event, "words");
	json_t *named = own.kind
				? NULL
				: json_object_get(
					  json_object_get(node->group->settings, "commands"), name);
	json_t *written = own.kind ? json_loads(own.bytes, 0, NULL)
				   : json_incref(json_object_get(named, "command"));
	struct node_command *command = array_new(1, sizeof(*command));

	assert(written);
	*command = (struct node_command){
		.program = {node, command->name, .labelled = true, .output = on_line},
		.next = node->commands,
		.id = packed_integer(event, "id"),
		.timeout = json_get_integer(named, "timeout"),
		.last_attempt = packed_integer(event, "last_attempt")};
	node->commands = command;
	cut_format(command->name, sizeof(command->name), "%s", name);
	command->has_pattern = log_compile(json_get_text(named, "fails_on"), &command->fails_on);
	if (!command->timeout)
		command->timeout = DEFAULT_TIMEOUTS * json_get_integer(node->settings, "timeout");
	json_t *words = expand(node, event, written);
	const char *program = json_string_value(json_array_get(words, 0));

	/* A command line is its own name, but a placeholder means nothing in the log. */
	if (program && strstr(name, "{{"))
		cut_format(command->name, sizeof(command->name), "%s", basename(program));
	if (words && !node->installed)
		report(command, false, "was skipped, because the node's set-up has not finished");
	else if (words && !json_array_size(words))
		report(command, true, "is empty on this node");
	else if (words && start(command, words))
		node_run(node);
	json_decref(words);
	json_decref(written);
}

static void kill_group(const struct supervised_node *node, struct node_command *command)
{
	command->timed_out = true;
	for (struct process *process = node->machine->processes; process; process = process->next)
		if (!process->ended &&
		    (process->group == command->group || process == command->program.process))
			process_signal(process, SIGKILL);
	effect_with_text("log", NULL, "[command] %s is killed", command->name);
}

static bool conclude(struct node_command *command)
{
	int status = command->program.status;
	char end[END_BYTES];

	if (WIFEXITED(status) &&
	    (WEXITSTATUS(status) == NOT_EXECUTABLE || WEXITSTATUS(status) == NOT_FOUND)) {
		effect_with_text("error", NULL,
				 "cannot start %s: it exited with status %d, so an interpreter, a "
				 "command or a library is %s%s%s",
				 command->name, WEXITSTATUS(status),
				 WEXITSTATUS(status) == NOT_FOUND ? "missing" : "not executable",
				 command->last_line[0] ? ": " : "", command->last_line);
		return false;
	}
	programs_describe_end(status, end, sizeof(end));
	if (command->timed_out && status != 0)
		snprintf(end, sizeof(end), "timed out after %" PRId64 " ms",
			 command->timeout / MILLISECOND);
	else if (command->matched && status == 0)
		snprintf(end, sizeof(end), "printed a line that matches fails_on");
	const bool succeeded = status == 0 && !command->matched;

	report(command, succeeded, succeeded ? "succeeded" : end);
	return succeeded || !command->last_attempt;
}

bool node_commands_check(struct supervised_node *node)
{
	for (struct node_command *command = node->commands; command; command = command->next) {
		if (command->reported)
			continue;
		if (command->program.ended && !conclude(command))
			return false;
		if (!command->program.ended && !command->timed_out &&
		    machine_now(node->machine) >= command->deadline)
			kill_group(node, command);
	}
	return true;
}

int64_t node_commands_deadline(const struct supervised_node *node)
{
	int64_t deadline = TIME_NEVER;

	for (const struct node_command *command = node->commands; command; command = command->next)
		if (!command->reported && !command->timed_out && command->deadline < deadline)
			deadline = command->deadline;
	return deadline;
}

void node_commands_clear(struct supervised_node *node)
{
	while (node->commands) {
		struct node_command *command = node->commands;

		if (!command->reported)
			effect_with_text("log", NULL, "[command] %s stopped with its node",
					 command->name);
		node->commands = command->next;
		if (command->has_pattern)
			regfree(&command->fails_on);
		free(command);
	}
}

/* Transactions are taken apart for the app, and for protocols that keep some keys only. */
#include "sim/world/groups/parts.h"

#include "sim/world/groups/internal.h"
#include "sim/world/guard/guard.h"
#include "sim/world/guard/misuse.h"

#include <string.h>

const struct part *part_next(const void *parts, size_t size, const struct part *part)
{
	const char *end = (const char *)parts + size;
	const char *at = part ? (const char *)part + part_room(part->size) : parts;
	const struct part *next = (const void *)at;

	if (end - at < (ptrdiff_t)sizeof(*next) || part_room(next->size) > (size_t)(end - at) ||
	    next->place >= PARTS_MAX)
		return NULL;
	return next;
}

void *part_close(void *end, uint32_t place, size_t size)
{
	struct part *part = end;

	part->place = place;
	part->size = (uint32_t)size;
	memset(part->bytes + size, 0, part_room(size) - sizeof(*part) - size);
	return (char *)end + part_room(size);
}

/* ---- For the app ----------------------------------------------------------------------------- */

bool part_allowed(struct process *process, const void *command, size_t size)
{
	struct world *world = process->world;
	const struct app *app = world->groups[process->group].app;

	if (!app->allowed)
		return true;
	app_begin(world, app, process, "allowed", false);
	bool allowed = app->allowed(process->app, command, size);

	question_end(world);
	return allowed;
}

bool app_allows(struct process *process, const void *command, size_t size)
{
	if (!parts_in_group(process->world, process->group))
		return part_allowed(process, command, size);
	for (const struct part *part = NULL; (part = part_next(command, size, part));)
		if (!part_allowed(process, part->bytes, part->size))
			return false;
	return true;
}

bool part_reads(struct process *process, const void *command, size_t size)
{
	struct world *world = process->world;
	const struct app_operation *operations = world->groups[process->group].app->operations;
	struct told told = {0};

	world_app_tell(world, process->group, command, size, NULL, 0, &told);
	for (unsigned i = 0; i <= told.operation; i++)
		if (!operations[i].name)
			fail_run(world, FAILURE_API_MISUSE, "app-input",
				 "passed a command with operation %u, which the app does not have",
				 told.operation);
	return operations[told.operation].reads;
}

size_t app_does_parts(struct process *process, const void *command, size_t size, void *answer,
		      app_function *function)
{
	char *end = answer, *most = end + ANSWER_MAX;
	uint32_t place = 0;

	for (const struct part *part = NULL; (part = part_next(command, size, part));) {
		struct part *answered = (void *)end;
		size_t answer_size = function(process, part->bytes, part->size, answered->bytes);

		if (part_room(answer_size) > (size_t)(most - end))
			world_limit(process->world, "answer of several parts");
		end = part_close(end, part->place, answer_size);
		process->splits_commands |= part->place != place++;
	}
	return (size_t)(end - (char *)answer);
}

/* ---- For protocols --------------------------------------------------------------------------- */

unsigned app_keys(struct process *process, const void *command, size_t size, uint64_t *keys)
{
	unsigned count = 0;

	if (!parts_in_group(process->world, process->group))
		return part_keys(process, command, size, keys);
	for (const struct part *part = NULL;
	     count < PARTS_MAX && (part = part_next(command, size, part)); count++)
		if (part_keys(process, part->bytes, part->size, &keys[count]) != 1)
			fail_run(process->world, FAILURE_API_MISUSE, "part-key",
				 "used a transaction part for which the app does not return "
				 "exactly one key");
	return count;
}

unsigned app_accesses(struct process *process, const void *command, size_t size, uint64_t *keys,
		      uint64_t *writes)
{
	unsigned count = 0;

	*writes = 0;
	if (!parts_in_group(process->world, process->group)) {
		count = part_keys(process, command, size, keys);
		*writes = part_reads(process, command, size) ? 0 : first_bits(count);
		return count;
	}
	for (const struct part *part = NULL; (part = part_next(command, size, part)); count++)
		if (!part_reads(process, part->bytes, part->size))
			*writes |= (uint64_t)1 << count;
	return app_keys(process, command, size, keys);
}

/* Returns the bytes after the head. */
static const void *app_command(const struct env *env, const char *call, const void *command,
			       size_t *size)
{
	api_require_command(env, "command-size", call, *size);
	*size -= sizeof(struct command_head);
	return (const struct command_head *)command + 1;
}

unsigned env_keys(const struct env *env, const void *command, size_t size, uint64_t *keys,
		  uint64_t *writes)
{
	api_require_app(env, "no-app", "called env_keys");
	command = app_command(env, "called env_keys", command, &size);
	return app_accesses(process_of(env), command, size, keys, writes);
}

bool env_allowed(const struct env *env, const void *command, size_t size)
{
	api_require_app(env, "no-app", "called env_allowed");
	command = app_command(env, "called env_allowed", command, &size);
	return app_allows(process_of(env), command, size);
}

size_t env_part(const struct env *env, const void *command, size_t size, uint64_t parts, void *part)
{
	const void *from = app_command(env, "called env_part", command, &size);
	char *to = (char *)part + sizeof(struct command_head);

	process_of(env)->selects_parts = true;
	memcpy(part, command, sizeof(struct command_head));
	if (!parts_in_group(process_of(env)->world, env_group(env))) {
		memcpy(to, from, size);
		return sizeof(struct command_head) + size;
	}
	unsigned place = 0; /* among those of this command, which may itself be of some */

	for (const struct part *at = NULL; (at = part_next(from, size, at)); place++) {
		process_of(env)->splits_commands |= !(parts >> place & 1);
		if (!(parts >> place & 1))
			continue;
		memcpy(to, at, part_room(at->size));
		to += part_room(at->size);
	}
	return (size_t)(to - (char *)part);
}

/* See errors.h. */
#include "sim/workload/errors.h"

#include "sim/workload/internal.h"

static void note(struct world *world, request_id id, process_id node, const char *text,
		 bool unavailable)
{
	struct workload *w = workload(world);

	if (!w || w->driven || find_slot(world, id) == NOBODY)
		return;
	if (!workload_has_errors(world))
		pages_init(&w->errors, sizeof(struct workload_error));
	struct workload_error *error = pages_make(&world->arena, &w->errors, request_number(id));

	if (error->time)
		return;
	*error = (struct workload_error){.time = world->now,
					 .node = node,
					 .follows_limit = world_limit_reached(world) != NULL,
					 .unavailable = unavailable};
	if (text)
		error->text = arena_ref(&world->arena,
					memcpy(arena_bump(&world->arena, strlen(text) + 1), text,
					       strlen(text) + 1));
}

void workload_note_error(struct world *world, request_id id, process_id node, const char *text)
{
	note(world, id, node, text, false);
}

void workload_note_unavailable(struct world *world, request_id id, process_id node,
			       const char *text)
{
	note(world, id, node, text, true);
}

bool workload_has_errors(struct world *world)
{
	return workload(world)->errors.width != 0;
}

const struct workload_error *workload_find_error(struct world *world, request_id id)
{
	const struct workload_error *error = pages_find(&world->arena, &workload(world)->errors,
							request_number(id));

	return error && error->text ? error : NULL;
}

/*
 * An upper layer receives each applied command in a later event, so it lags behind its base when
 * the base takes a snapshot. Its part of the image therefore consists of its current state and the
 * commands that are still on their way to it. Restoring delivers these inputs again, in order.
 *
 * Invariant: an upper node's backlog lists its undelivered MESSAGE_APPLIED messages, oldest first.
 *
 * An image is a sequence of inputs and a checksum. An input is a header and either a command or a
 * saved state. A saved state is a header, the protocol's bytes, and the image of its app or of the
 * layers above it. Every part starts at a multiple of ALIGNMENT.
 */
#include "sim/world/groups/layers.h"

#include "sim/base/text.h"
#include "sim/world/guard/internal.h"

enum { ALIGNMENT = 16 };

struct input_header {
	uint64_t index; /* In the base group's log. */
	uint32_t size;
	uint16_t group; /* The recipient. */
	uint16_t restores;
};

struct state_header {
	uint64_t applied; /* The last index that the upper node passed to env_apply(). */
	uint64_t protocol_size;
};

struct input {
	ref_t next;
	alignas(ALIGNMENT) struct input_header header;
	char bytes[];
};

static size_t aligned(size_t size)
{
	return (size + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
}

static bool is_layered_on(const struct world *world, unsigned upper, group_id base)
{
	return upper != base && world->groups[upper].base == base;
}

bool layers_can_compact(const struct world *world, group_id base)
{
	for (unsigned upper = 0; upper < world->group_count; upper++)
		if (is_layered_on(world, upper, base) &&
		    !(world->groups[upper].protocol->image &&
		      layers_can_compact(world, (group_id)upper)))
			return false;
	return true;
}

/* ---- The backlog ----------------------------------------------------------------------------- */

static struct input *input_at(const struct process *upper, ref_t ref)
{
	return ref ? arena_at(&upper->world->arena, ref) : NULL;
}

void layers_enqueue(struct process *upper, uint64_t index, bool restores, const void *bytes,
		    size_t size)
{
	struct arena *arena = &upper->world->arena;
	struct input *input = arena_take(arena, sizeof(*input) + size);

	input->header = (struct input_header){index, (uint32_t)size, upper->group, restores};
	if (size)
		memcpy(input->bytes, bytes, size);
	if (upper->backlog_first)
		input_at(upper, upper->backlog_last)->next = arena_ref(arena, input);
	else
		upper->backlog_first = arena_ref(arena, input);
	upper->backlog_last = arena_ref(arena, input);
}

static void drop_oldest(struct process *upper)
{
	struct input *input = input_at(upper, upper->backlog_first);

	upper->backlog_first = input->next;
	arena_give(&upper->world->arena, input, sizeof(*input) + input->header.size);
}

static void restore_state(struct process *upper, const struct input *input)
{
	struct state_header state;

	memcpy(&state, input->bytes, sizeof(state));
	size_t app_offset = sizeof(state) + aligned(state.protocol_size);

	env_app_restore(&upper->env, state.applied, input->bytes + app_offset,
			input->header.size - app_offset);
	upper->protocol->restore(&upper->env, upper->state, input->header.index,
				 input->bytes + sizeof(state), state.protocol_size);
}

void layers_dequeue(struct process *upper)
{
	const struct input *input = input_at(upper, upper->backlog_first);

	upper->base_index = input->header.index;
	if (input->header.restores)
		restore_state(upper, input);
	drop_oldest(upper);
}

void layers_clear(struct process *upper)
{
	while (upper->backlog_first)
		drop_oldest(upper);
	upper->base_index = 0;
}

/* ---- Taking an image: each function writes at `offset`, and returns the end ------------------ */

static char *reserve(struct world *world, size_t offset, size_t size)
{
	if (size > IMAGE_MAX - offset)
		world_limit(world, "app image");
	return region_reserve(&world->outside->image_buffer, offset + size) + offset;
}

static size_t pad(struct world *world, size_t offset)
{
	size_t end = aligned(offset);

	memset(reserve(world, offset, end - offset), 0, end - offset);
	return end;
}

static size_t put(struct world *world, size_t offset, const void *bytes, size_t size)
{
	memcpy(reserve(world, offset, size), bytes, size);
	return pad(world, offset + size);
}

static size_t put_protocol(struct process *upper, size_t offset)
{
	struct world *world = upper->world;

	question_begin(world, (struct question){.function = "image",
						.of = upper->protocol->name,
						.process = upper});
	size_t size = upper->protocol->image(&upper->env, upper->state, NULL);
	char *bytes = memset(reserve(world, offset, size), 0, size);

	if (upper->protocol->image(&upper->env, upper->state, bytes) != size)
		fail_run(world, FAILURE_API_MISUSE, "return-value",
			 "returned two different sizes for one state");
	question_end(world);
	return offset + size;
}

static size_t put_layers(struct process *base, size_t offset);

static size_t put_state(struct process *upper, size_t offset)
{
	struct world *world = upper->world;
	const struct group *group = &world->groups[upper->group];
	const struct observer *observer = world->above->observer;
	size_t start = offset + sizeof(struct input_header) + sizeof(struct state_header);
	size_t end = put_protocol(upper, start);
	struct state_header state = {upper->applied, end - start};

	end = pad(world, end);
	if (group->carries)
		end = put_layers(upper, end);
	else if (group->app)
		end += app_take_image(upper, end);
	if (observer && observer->imaged)
		observer->imaged(world, upper->id, upper->applied);
	struct input_header header = {upper->base_index, (uint32_t)(end - offset - sizeof(header)),
				      upper->group, true};

	put(world, put(world, offset, &header, sizeof(header)), &state, sizeof(state));
	return pad(world, end);
}

/* A saved state in the backlog supersedes the current state and all earlier inputs. */
static size_t put_layer(struct process *upper, size_t offset)
{
	const struct input *first = input_at(upper, upper->backlog_first);

	for (const struct input *input = first; input; input = input_at(upper, input->next))
		if (input->header.restores)
			first = input;
	if (!first || !first->header.restores)
		offset = put_state(upper, offset);
	for (const struct input *input = first; input; input = input_at(upper, input->next)) {
		offset = put(upper->world, offset, &input->header, sizeof(input->header));
		offset = put(upper->world, offset, input->bytes, input->header.size);
	}
	return offset;
}

static size_t put_layers(struct process *base, size_t offset)
{
	struct world *world = base->world;
	size_t end = offset;

	for (unsigned upper = 0; upper < world->group_count; upper++)
		if (is_layered_on(world, upper, base->group))
			end = put_layer(machine_member(world, base, (group_id)upper), end);
	uint64_t checksum = command_digest(reserve(world, offset, end - offset), end - offset);

	return put(world, end, &checksum, sizeof(checksum));
}

static bool layers_run(struct process *base)
{
	for (unsigned group = 0; group < base->world->group_count; group++) {
		if (!is_layered_on(base->world, group, base->group))
			continue;
		struct process *upper = machine_member(base->world, base, (group_id)group);

		if (!upper || !process_lives(upper) || !layers_run(upper))
			return false;
	}
	return true;
}

size_t layers_take_image(struct process *base)
{
	return layers_run(base) ? put_layers(base, 0) : 0;
}

/* ---- Restoring ------------------------------------------------------------------------------- */

static bool is_intact(const char *image, size_t size)
{
	uint64_t checksum;

	if (size <= ALIGNMENT)
		return false;
	memcpy(&checksum, image + size - ALIGNMENT, sizeof(checksum));
	return checksum == command_digest(image, size - ALIGNMENT);
}

void layers_restore_image(struct process *base, const void *image, size_t size)
{
	const char *bytes = image;
	struct input_header header;

	if (!is_intact(bytes, size))
		fail_run(base->world, FAILURE_API_MISUSE, "layer-image",
			 "passed env_app_restore %zu byte%s that env_app_image did not return",
			 size, plural(size));
	for (size_t at = 0; at < size - ALIGNMENT; at += aligned(header.size)) {
		memcpy(&header, bytes + at, sizeof(header));
		at += sizeof(header);
		struct process *upper = machine_member(base->world, base, (group_id)header.group);

		/* This machine may be further than the layer was where the image was taken. */
		if (upper && header.index > base->applied)
			machine_deliver(upper, header.index, header.restores, bytes + at,
					header.size);
	}
}

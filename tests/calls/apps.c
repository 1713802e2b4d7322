/* Generators of the functions that use the replicated state machine. */
#include "tests/calls/calls.h"

static bool apply(struct callback *call)
{
	const struct kept_request *request = below(call, 8) ? any_request(call) : NULL;
	uint64_t index = call->node->applied + 1;
	size_t size = 1;

	if (request && request->kind > REQUEST_SESSION)
		return false;
	if (below(call, 8) == 0)
		index = below(call, 2) ? any_index(call) : 0;
	if (index)
		call->node->applied = index;
	env_apply(call->env, index, request ? request->command : NULL, request ? request->size : 0,
		  &size);
	CHECK(call, size <= ANSWER_MAX);
	CHECK(call, size == 0 || (request && request->kind != REQUEST_SESSION));
	return true;
}

static bool query(struct callback *call)
{
	const struct kept_request *request = any_command(call);
	size_t size;

	if (!request || !own_group(call)->app)
		return false;
	if (request->kind != REQUEST_READ && !plan.has_parts)
		return false;
	env_query(call->env, request->command, request->size, &size);
	CHECK(call, size <= ANSWER_MAX);
	return true;
}

static bool take_image(struct callback *call)
{
	struct shared *shared = own_shared(call);
	size_t size;
	const void *image = env_app_image(call->env, &size);

	if (!image || size > sizeof(shared->image))
		return true;
	memcpy(shared->image, image, size);
	shared->image_size = size;
	shared->image_index = call->node->applied;
	shared->has_image = true;
	return true;
}

static bool restore_image(struct callback *call)
{
	const struct shared *shared = own_shared(call);
	size_t size;

	if (!shared->has_image)
		return false;
	env_app_restore(call->env, shared->image_index, shared->image, shared->image_size);
	call->node->applied = shared->image_index;
	if (!own_group(call)->app)
		return true;
	/* The result of env_app_image() is an image too. */
	const void *image = env_app_image(call->env, &size);

	CHECK(call, size == shared->image_size);
	env_app_restore(call->env, shared->image_index, image, size);
	return true;
}

static bool move_key(struct callback *call)
{
	static alignas(8) char copy[ANSWER_MAX];
	uint64_t key = below(call, 5);
	size_t size, again;

	if (!own_group(call)->protocol->moves_keys)
		return false;
	const void *bytes = env_key_export(call->env, key, &size);

	memcpy(copy, bytes, size);
	env_key_drop(call->env, key);
	env_key_export(call->env, key, &again);
	CHECK(call, again == 0);
	env_key_import(call->env, key, copy, size);
	bytes = env_key_export(call->env, key, &again);
	CHECK(call, again == size && memcmp(bytes, copy, size) == 0);
	return true;
}

static bool split_command(struct callback *call)
{
	const struct kept_request *request = any_command(call);
	uint64_t keys[PARTS_MAX], part_keys[PARTS_MAX], writes;
	alignas(8) char part[COMMAND_MAX];

	if (!request || !own_group(call)->app)
		return false;
	unsigned count = env_keys(call->env, request->command, request->size, keys, &writes);

	CHECK(call, count >= 1 && count <= PARTS_MAX && writes <= first_bits(count));
	uint64_t parts = pcg32_next64(call->random) | UINT64_C(1) << below(call, count);
	size_t size = env_part(call->env, request->command, request->size, parts, part);

	parts &= first_bits(count);
	CHECK(call, size <= request->size);
	CHECK(call, env_keys(call->env, part, size, part_keys, &writes) == count_bits(parts));
	CHECK(call, part_keys[0] == keys[lowest_bit(parts)]);
	CHECK(call, env_allowed(call->env, part, size) ||
			    !env_allowed(call->env, request->command, request->size));
	return true;
}

static uint64_t hash_string(const uint8_t *bytes, size_t size)
{
	uint64_t hash = 0;

	for (size_t i = 0; i < size; i++)
		hash = string_after(hash, bytes[i] + 1U, string_shift(1));
	return hash;
}

static bool concatenate(struct callback *call)
{
	uint8_t bytes[16];
	size_t head = below(call, sizeof(bytes) + 1), tail = sizeof(bytes) - head;

	for (size_t i = 0; i < sizeof(bytes); i++)
		bytes[i] = (uint8_t)below(call, 256);
	CHECK(call, string_after(hash_string(bytes, head), hash_string(bytes + head, tail),
				 string_shift(tail)) == hash_string(bytes, sizeof(bytes)));
	return true;
}

const struct generator app_generators[] = {
	{"env_apply", IN_HANDLER, 15, apply},
	{"env_query", IN_HANDLER, 4, query},
	{"env_app_image", IN_HANDLER, 4, take_image},
	{"env_app_restore", IN_HANDLER, 4, restore_image},
	{"env_key_export env_key_import env_key_drop", IN_HANDLER, 4, move_key},
	{"env_keys env_part env_allowed", IN_QUERY, 4, split_command},
	{"string_shift string_after", IN_QUERY, 1, concatenate},
	{0},
};

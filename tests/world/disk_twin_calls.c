/* See disk_twin_calls.h. */
#include "tests/world/disk_twin_calls.h"

const void *twin_random_bytes(struct pcg32 *random, bool extreme, size_t most, size_t *size)
{
	static alignas(16) uint8_t bytes[CELL_MAX];
	enum { FEW = 24 };

	assert(most <= sizeof(bytes));
	*size = pcg32_below(random, (uint32_t)(most < FEW ? most : FEW) + 1);
	if (extreme && pcg32_below(random, 16) == 0)
		*size = pcg32_below(random, 2) ? most : pcg32_below(random, (uint32_t)most + 1);
	memset(bytes, (int)pcg32_below(random, 256), *size);
	for (size_t i = 0; i < *size && i < FEW; i++)
		bytes[i] = (uint8_t)pcg32_next(random);
	return *size ? bytes : NULL;
}

static uint64_t below(const struct twin_calls *calls, uint64_t bound)
{
	return pcg32_below(calls->random, (uint32_t)bound);
}

static bool is_extreme(const struct twin_calls *calls)
{
	return calls->extreme && below(calls, 16) == 0;
}

static uint64_t log_length(const struct twin_calls *calls)
{
	return twin_view(calls->twin)->last + 1 - twin_view(calls->twin)->first;
}

static bool check_ticket(const struct twin_calls *calls, ticket_t ticket)
{
	ORDEAL_ASSERT(calls->env, ticket == twin_ticket(calls->twin));
	return true;
}

bool twin_call_append(const struct twin_calls *calls, uint64_t term, const void *command,
		      size_t size)
{
	if (log_length(calls) >= TWIN_ENTRIES - 1)
		return false;
	twin_log_append(calls->twin, term, command, size);
	struct written written = env_log_append(calls->env, term, command, size);

	ORDEAL_ASSERT(calls->env, written.index == twin_view(calls->twin)->last);
	return check_ticket(calls, written.ticket);
}

bool twin_call_log_append(const struct twin_calls *calls)
{
	size_t size;
	const void *command = twin_random_bytes(calls->random, calls->extreme, CELL_MAX, &size);

	return twin_call_append(calls, is_extreme(calls) ? UINT64_MAX : calls->twin->serial,
				command, size);
}

bool twin_call_log_truncate(const struct twin_calls *calls)
{
	uint64_t index = twin_view(calls->twin)->first + below(calls, log_length(calls) + 2);

	if (is_extreme(calls))
		index = UINT64_MAX;
	twin_log_truncate(calls->twin, index);
	return check_ticket(calls, env_log_truncate(calls->env, index));
}

bool twin_call_log_discard(const struct twin_calls *calls)
{
	uint64_t index = twin_view(calls->twin)->first - 1 + below(calls, log_length(calls) + 3);

	if (is_extreme(calls)) /* The log is stored in pages, so jump over some. */
		index = below(calls, 2) ? index + below(calls, 2000) : 0;
	twin_log_discard(calls->twin, index);
	return check_ticket(calls, env_log_discard(calls->env, index));
}

bool twin_call_cell_put(const struct twin_calls *calls)
{
	uint64_t key = twin_keys[below(calls, TWIN_CELLS)];
	size_t size;
	const void *value = twin_random_bytes(calls->random, calls->extreme, CELL_MAX, &size);

	twin_cell_put(calls->twin, key, value, size);
	return check_ticket(calls, env_cell_put(calls->env, key, value, size));
}

bool twin_call_cell_drop(const struct twin_calls *calls)
{
	uint64_t first = twin_keys[below(calls, TWIN_CELLS)];
	uint64_t last = is_extreme(calls) ? UINT64_MAX : first + below(calls, 3) - 1;

	twin_cell_drop(calls->twin, first, last);
	return check_ticket(calls, env_cell_drop(calls->env, first, last));
}

bool twin_call_snapshot_stage(const struct twin_calls *calls)
{
	uint64_t staged = twin_view(calls->twin)->staged_size;
	uint64_t offset = below(calls, 3) ? staged : below(calls, staged + 1);
	size_t size;
	const void *bytes = twin_random_bytes(calls->random, calls->extreme,
					      TWIN_STAGED_MAX - offset, &size);

	twin_snapshot_stage(calls->twin, offset, bytes, size);
	return check_ticket(calls, env_snapshot_stage(calls->env, offset, bytes, size));
}

bool twin_call_snapshot_commit(const struct twin_calls *calls)
{
	const struct twin_version *view = twin_view(calls->twin);
	uint64_t index = view->first - 1 + below(calls, log_length(calls) + 3);
	size_t image_size = below(calls, view->staged_size + 1), size;
	const void *header = twin_random_bytes(calls->random, calls->extreme, CELL_MAX, &size);

	twin_snapshot_commit(calls->twin, index, image_size, header, size);
	return check_ticket(calls,
			    env_snapshot_commit(calls->env, index, image_size, header, size));
}

/* Returns a write of this handler, or 0. */
static ticket_t own_write(const struct twin_calls *calls)
{
	uint64_t count = twin_ticket(calls->twin) - calls->issued;

	return count ? calls->issued + 1 + below(calls, count) : 0;
}

bool twin_call_write_as_one(const struct twin_calls *calls)
{
	ticket_t first = own_write(calls);

	if (!first)
		return false;
	twin_write_as_one(calls->twin, first);
	env_write_as_one(calls->env, first);
	return true;
}

bool twin_call_write_lazily(const struct twin_calls *calls)
{
	ticket_t first = own_write(calls);

	if (!first)
		return false;
	twin_write_lazily(calls->twin, first);
	env_write_lazily(calls->env, first);
	return true;
}

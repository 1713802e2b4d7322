/* Generators of the disk's functions. The twin checks their results. */
#include "tests/calls/calls.h"

bool append_entry(struct callback *call, uint64_t term, const void *command, size_t size)
{
	struct record_view view;

	if (!twin_call_append(&call->disk, term, command, size))
		return false;
	call->appended = call->disk.twin->serial;
	call->appended_index = env_log_last(call->env);
	call->attached = NULL;
	/* An entry that equals a received record may have kept its tag. */
	CHECK(call, env_log_read(call->env, env_log_last(call->env), &view) == WHOLE);
	CHECK(call, view.tag == 0 || view.tag == call->viewed_tag);
	if (view.tag)
		twin_tag(call->disk.twin, call->appended, view.tag);
	return true;
}

static bool log_append(struct callback *call)
{
	const struct kept_request *request = below(call, 2) ? any_command(call) : NULL;
	uint64_t term = any_key(call);
	size_t size = request ? request->size : 0;
	const void *command = request ? request->command : any_bytes(call, CELL_MAX, &size);

	return append_entry(call, term, command, size);
}

/* Passes the simulator's own bytes back to it. */
static bool append_again(struct callback *call)
{
	struct record_view view;

	if (env_log_read(call->env, any_index(call), &view) != WHOLE)
		return false;
	return append_entry(call, view.term, view.command, view.size);
}

#define FORWARD(name)                                                                              \
	static bool name(struct callback *call)                                                    \
	{                                                                                          \
		return twin_call_##name(&call->disk);                                              \
	}
FORWARD(log_truncate)
FORWARD(log_discard)
FORWARD(cell_put)
FORWARD(cell_drop)
FORWARD(snapshot_stage)
FORWARD(snapshot_commit)
FORWARD(write_as_one)
FORWARD(write_lazily)

static bool discard_far(struct callback *call)
{
	uint64_t index = any_index(call);

	if (index > INT64_MAX)
		return false;
	twin_log_discard(call->disk.twin, index);
	CHECK(call, env_log_discard(call->env, index) == twin_ticket(call->disk.twin));
	return true;
}

static bool sync_disk(struct callback *call)
{
	struct twin *twin = call->disk.twin;
	enum disk_error error = WRITE_ERROR;

	if (!own_group(call)->protocol->library)
		return false;
	if (twin->base + twin->claimed < twin_ticket(twin)) {
		drafts_complete(call);
		call->appended = 0;
		call->attached = NULL;
	}
	ticket_t failed = env_sync(call->env, below(call, 2) ? &error : NULL);

	CHECK(call, error == WRITE_ERROR || (failed && error == DISK_FULL));
	if (failed)
		twin_failed(twin, call->env, failed);
	call->disk.issued = twin_ticket(twin);
	compare_disk(call);
	CHECK(call, twin->base + twin->claimed == twin_ticket(twin));
	return true;
}

/* Outside a handler the twin may lag behind a crash, so this checks only that the results fit. */
static bool read_disk(struct callback *call)
{
	const struct env *env = call->env;
	uint64_t index = below(call, 2) ? any_index(call) : any_key(call);
	uint64_t key = env_cell_next(env, any_key(call));
	bool in_log = env_log_first(env) <= index && index <= env_log_last(env);
	struct snapshot_view snapshot;
	struct record_view view;
	const void *value;
	size_t size;

	if (call->node)
		compare_disk(call);
	CHECK(call, in_log == (env_log_read(env, index, &view) != ABSENT) && view.index == index);
	CHECK(call, env_log_durable(env) <= env_log_last(env));
	CHECK(call, (env_cell_get(env, key, &value, &size) == ABSENT) == (key == UINT64_MAX));
	CHECK(call, env_cell_count(env) <= TWIN_CELLS);
	CHECK(call, env_snapshot_get(env, &snapshot) == WHOLE || !snapshot.image);
	CHECK(call, env_log_ticket(env) || !env_snapshot_staged(env));
	return true;
}

static bool erasure_code(struct callback *call)
{
	enum { SIZE_MAX_HERE = 9 };
	uint8_t encoded[FRAGMENTS_MAX * SIZE_MAX_HERE] = {0}, damaged[sizeof(encoded)];
	unsigned count = 1 + below(call, FRAGMENTS_MAX), k = 1 + below(call, count);
	size_t size = below(call, SIZE_MAX_HERE + 1);
	uint64_t present = pcg32_next64(call->random);

	for (size_t i = 0; i < k * size; i++)
		encoded[i] = (uint8_t)below(call, 256);
	CHECK(call, env_erasure_code(call->env, encoded, size, k, count, first_bits(k)));
	memcpy(damaged, encoded, sizeof(damaged));
	for (unsigned i = 0; i < count; i++)
		if (!(present >> i & 1))
			memset(damaged + i * size, 0, size);
	bool enough = count_bits(present & first_bits(count)) >= k;

	CHECK(call, env_erasure_code(call->env, damaged, size, k, count, present) == enough);
	CHECK(call, !enough || memcmp(damaged, encoded, sizeof(damaged)) == 0);
	return true;
}

const struct generator disk_generators[] = {
	{"env_log_append", IN_HANDLER, 30, log_append},
	{"env_log_append", IN_HANDLER, 5, append_again},
	{"env_log_truncate", IN_HANDLER, 8, log_truncate},
	{"env_log_discard", IN_HANDLER, 6, log_discard},
	{"env_log_discard", IN_HANDLER, 2, discard_far},
	{"env_cell_put", IN_HANDLER, 10, cell_put},
	{"env_cell_drop", IN_HANDLER, 5, cell_drop},
	{"env_snapshot_stage", IN_HANDLER, 8, snapshot_stage},
	{"env_snapshot_commit", IN_HANDLER, 5, snapshot_commit},
	{"env_write_as_one", IN_HANDLER, 15, write_as_one},
	{"env_write_lazily", IN_HANDLER, 5, write_lazily},
	{"env_sync", IN_HANDLER, 5, sync_disk},
	{"env_log_read env_log_first env_log_last env_log_durable env_log_ticket env_cell_get "
	 "env_cell_next env_cell_count env_snapshot_get env_snapshot_staged",
	 IN_QUERY, 5, read_disk},
	{"env_erasure_code", IN_HANDLER, 1, erasure_code},
	{0},
};

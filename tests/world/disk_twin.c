/* See disk_twin.h. */
#include "tests/world/disk_twin.h"

#include "sim/world/kernel.h"

const uint64_t twin_keys[TWIN_CELLS] = {
	0, 1, 2, 3, 4, 5, 1000, UINT64_C(1) << 32, UINT64_C(1) << 63, UINT64_MAX - 1};

void twin_begin(struct twin *twin, ticket_t ticket)
{
	memset(twin, 0, offsetof(struct twin, version));
	twin->version[0] = (struct twin_version){.first = 1};
	twin->count = 1;
	twin->base = ticket;
}

struct twin_version *twin_view(struct twin *twin)
{
	return &twin->version[twin->count - 1];
}

struct twin_record *twin_entry(struct twin_version *version, uint64_t index)
{
	return &version->entry[index % TWIN_ENTRIES];
}

ticket_t twin_ticket(const struct twin *twin)
{
	return twin->base + twin->count - 1;
}

ticket_t twin_awaited(const struct twin *twin)
{
	uint32_t last = twin->count - 1;

	while (last > 0 && twin->version[last].lazy)
		last--;
	return twin->base + last;
}

static bool is_stable(struct twin *twin, uint64_t index)
{
	uint32_t serial = twin_entry(&twin->version[twin->claimed], index)->serial;

	for (uint32_t i = twin->claimed; i < twin->count; i++) {
		struct twin_version *version = &twin->version[i];

		if (index > version->last)
			return false;
		if (index >= version->first && twin_entry(version, index)->serial != serial)
			return false;
	}
	return true;
}

uint64_t twin_log_durable(struct twin *twin)
{
	uint64_t index = twin->version[twin->claimed].first;

	while (is_stable(twin, index))
		index++;
	return index - 1;
}

/* ---- Writes ---------------------------------------------------------------------------------- */

static struct twin_version *next_version(struct twin *twin, enum store store)
{
	assert(twin->count < TWIN_VERSIONS);
	struct twin_version *version = &twin->version[twin->count];

	*version = *twin_view(twin);
	version->store = store;
	version->appends = version->joined = version->lazy = false;
	twin->count++;
	return version;
}

static struct twin_record new_record(struct twin *twin, uint64_t number, const void *bytes,
				     size_t size)
{
	assert(twin->serial + 1 < TWIN_SERIALS);
	return (struct twin_record){
		.serial = ++twin->serial, .number = number, .digest = command_digest(bytes, size)};
}

void twin_log_append(struct twin *twin, uint64_t term, const void *command, size_t size)
{
	struct twin_version *version = next_version(twin, STORE_LOG);

	version->appends = true;
	*twin_entry(version, ++version->last) = new_record(twin, term, command, size);
	assert(version->last - version->first < TWIN_ENTRIES);
}

void twin_log_truncate(struct twin *twin, uint64_t first_removed)
{
	if (first_removed <= twin_view(twin)->last)
		next_version(twin, STORE_LOG)->last = first_removed - 1;
}

void twin_log_discard(struct twin *twin, uint64_t last_discarded)
{
	if (last_discarded < twin_view(twin)->first)
		return;
	struct twin_version *version = next_version(twin, STORE_LOG);

	version->first = last_discarded + 1;
	if (version->last < last_discarded)
		version->last = last_discarded;
}

void twin_cell_put(struct twin *twin, uint64_t key, const void *value, size_t size)
{
	for (unsigned i = 0; i < TWIN_CELLS; i++)
		if (twin_keys[i] == key)
			next_version(twin, STORE_CELLS)->cell[i] = new_record(twin, 0, value, size);
}

void twin_cell_drop(struct twin *twin, uint64_t first, uint64_t last)
{
	for (unsigned i = 0; i < TWIN_CELLS; i++)
		if (first <= twin_keys[i] && twin_keys[i] <= last &&
		    twin_view(twin)->cell[i].serial)
			next_version(twin, STORE_CELLS)->cell[i] = (struct twin_record){0};
}

void twin_snapshot_stage(struct twin *twin, uint64_t offset, const void *bytes, size_t size)
{
	struct twin_version *version = next_version(twin, STORE_SNAPSHOT);

	assert(offset + size <= TWIN_STAGED_MAX);
	if (size)
		memcpy(version->staged + offset, bytes, size);
	if (offset == 0 || offset + size > version->staged_size)
		version->staged_size = (uint32_t)(offset + size);
}

void twin_snapshot_commit(struct twin *twin, uint64_t index, size_t image_size, const void *header,
			  size_t header_size)
{
	struct twin_version *version = next_version(twin, STORE_SNAPSHOT);

	version->snapshot = new_record(twin, index, header, header_size);
	version->image_size = (uint32_t)image_size;
	memcpy(version->image, version->staged, image_size);
	version->staged_size = 0;
}

void twin_write_as_one(struct twin *twin, ticket_t first)
{
	for (uint64_t i = first - twin->base + 1; i < twin->count; i++)
		twin->version[i].joined = true;
}

void twin_write_lazily(struct twin *twin, ticket_t first)
{
	for (uint64_t i = first - twin->base; i < twin->count; i++)
		twin->version[i].lazy = true;
}

void twin_tag(struct twin *twin, uint32_t serial, uint32_t tag)
{
	for (uint32_t i = 0; i < twin->count; i++)
		for (unsigned place = 0; place < TWIN_ENTRIES; place++)
			if (twin->version[i].entry[place].serial == serial)
				twin->version[i].entry[place].tag = tag;
}

/* ---- Comparing a version with the disk ------------------------------------------------------- */

/* `found` is the result of reading `record`, which exists. */
static bool has_state(const struct twin *twin, const struct twin_record *record, enum record found)
{
	if (twin->rotten[record->serial])
		return found == ROTTEN;
	return found == WHOLE || (found == ROTTEN && twin->may_rot);
}

/* With `torn`, the disk must have a torn entry after the version's last one. */
static const char *log_difference(const struct twin *twin, struct twin_version *version, bool torn,
				  const struct env *env)
{
	if (env_log_first(env) != version->first)
		return "env_log_first";
	if (env_log_last(env) != version->last + torn)
		return "env_log_last";
	for (uint64_t index = version->first; index <= version->last + torn; index++) {
		const struct twin_record *entry = twin_entry(version, index);
		struct record_view view;
		enum record found = env_log_read(env, index, &view);
		bool is_torn = index > version->last || !entry->serial;

		if (is_torn ? found != TORN : !has_state(twin, entry, found))
			return "env_log_read";
		if (found == WHOLE && (view.term != entry->number || view.tag != entry->tag ||
				       command_digest(view.command, view.size) != entry->digest))
			return "env_log_read";
	}
	return NULL;
}

static const char *cells_difference(const struct twin *twin, const struct twin_version *version,
				    const struct env *env)
{
	uint64_t next = UINT64_MAX, count = 0;

	for (unsigned i = TWIN_CELLS; i-- > 0;) {
		const struct twin_record *cell = &version->cell[i];
		const void *value;
		size_t size;
		enum record found = env_cell_get(env, twin_keys[i], &value, &size);

		if (cell->serial ? !has_state(twin, cell, found) : found != ABSENT)
			return "env_cell_get";
		if (found == WHOLE && command_digest(value, size) != cell->digest)
			return "env_cell_get";
		if (env_cell_next(env, twin_keys[i] + 1) != next)
			return "env_cell_next";
		next = cell->serial ? twin_keys[i] : next;
		count += cell->serial != 0;
		if (env_cell_next(env, twin_keys[i]) != next)
			return "env_cell_next";
	}
	return env_cell_count(env) == count ? NULL : "env_cell_count";
}

/* Accepts any prefix of the staged bytes. No function returns them, so it looks into the disk. */
static const char *snapshot_difference(const struct twin *twin, const struct twin_version *version,
				       const struct env *env)
{
	const struct process *process = process_of(env);
	const void *staged = arena_at(&process->world->arena, process->disk.staged);
	const struct twin_record *snapshot = &version->snapshot;
	struct snapshot_view view;
	enum record found = env_snapshot_get(env, &view);

	if (env_snapshot_staged(env) > version->staged_size ||
	    memcmp(staged, version->staged, env_snapshot_staged(env)) != 0)
		return "env_snapshot_staged";
	if (snapshot->serial ? !has_state(twin, snapshot, found) : found != ABSENT)
		return "env_snapshot_get";
	if (found != WHOLE)
		return NULL;
	bool same_header = view.index == snapshot->number &&
			   command_digest(view.header, view.header_size) == snapshot->digest;
	bool same_image = view.image_size == version->image_size &&
			  memcmp(view.image, version->image, view.image_size) == 0;

	return same_header && same_image ? NULL : "env_snapshot_get";
}

/* A crash cannot lose a torn entry, but it holds nothing either. So it may or may not count. */
static bool log_durable_agrees(struct twin *twin, const struct env *env)
{
	struct twin_version *claimed = &twin->version[twin->claimed];
	uint64_t most = twin_log_durable(twin), least = most;

	while (least >= claimed->first && !twin_entry(claimed, least)->serial)
		least--;
	return least <= env_log_durable(env) && env_log_durable(env) <= most;
}

const char *twin_difference(struct twin *twin, const struct env *env)
{
	struct twin_version *view = twin_view(twin);
	const char *difference = log_difference(twin, view, false, env);

	if (!difference)
		difference = cells_difference(twin, view, env);
	if (!difference)
		difference = snapshot_difference(twin, view, env);
	if (difference)
		return difference;
	if (env_snapshot_staged(env) != view->staged_size)
		return "env_snapshot_staged";
	if (env_log_ticket(env) != twin_ticket(twin))
		return "env_log_ticket";
	return log_durable_agrees(twin, env) ? NULL : "env_log_durable";
}

/* ---- Syncs and faults ------------------------------------------------------------------------ */

void twin_synced(struct twin *twin, ticket_t claimed, ticket_t stored)
{
	assert(twin->base <= stored && stored <= claimed && claimed <= twin_ticket(twin));
	uint32_t dropped = (uint32_t)(stored - twin->base);

	twin->count -= dropped;
	if (dropped)
		memmove(twin->version, &twin->version[dropped],
			twin->count * sizeof(*twin->version));
	twin->base = stored;
	twin->claimed = (uint32_t)(claimed - stored);
}

static void keep_only(struct twin *twin, struct twin_version version, const struct env *env)
{
	assert(env_snapshot_staged(env) <= version.staged_size);
	version.staged_size = (uint32_t)env_snapshot_staged(env);
	twin->base = twin_ticket(twin);
	twin->version[0] = version;
	twin->count = 1;
	twin->claimed = 0;
}

void twin_failed(struct twin *twin, const struct env *env, ticket_t failed)
{
	assert(failed > twin->base && failed <= twin_ticket(twin));
	assert(!twin->version[failed - twin->base].joined);
	keep_only(twin, twin->version[failed - 1 - twin->base], env);
}

static bool survives(const struct twin *twin, const uint32_t kept[STORES], uint32_t write)
{
	return write <= kept[twin->version[write].store];
}

/* Returns a surviving write that is atomic with a lost one, or 0. */
static uint32_t split_write(const struct twin *twin, const uint32_t kept[STORES])
{
	for (uint32_t i = 1; i < twin->count; i++) {
		bool previous_survives = i == 1 || survives(twin, kept, i - 1);

		if (twin->version[i].joined && survives(twin, kept, i) != previous_survives) {
			assert(i > 1); /* A sync has split an atomic write. */
			return previous_survives ? i - 1 : i;
		}
	}
	return 0;
}

void twin_keep_together(const struct twin *twin, uint32_t kept[STORES])
{
	for (uint32_t write; (write = split_write(twin, kept));)
		kept[twin->version[write].store] = write - 1;
}

/* Returns true if the first lost write of the log is an append. */
static bool may_tear(const struct twin *twin, uint32_t kept)
{
	for (uint32_t i = kept + 1; i < twin->count; i++)
		if (twin->version[i].store == STORE_LOG)
			return twin->version[i].appends;
	return false;
}

void twin_crash(struct twin *twin, const struct env *env, const uint32_t kept[STORES], bool torn)
{
	struct twin_version after = twin->version[kept[STORE_SNAPSHOT]];
	const struct twin_version *log = &twin->version[kept[STORE_LOG]];

	memcpy(after.cell, twin->version[kept[STORE_CELLS]].cell, sizeof(after.cell));
	memcpy(after.entry, log->entry, sizeof(after.entry));
	after.first = log->first;
	after.last = log->last;
	if (torn) {
		assert(may_tear(twin, kept[STORE_LOG]));
		*twin_entry(&after, ++after.last) = (struct twin_record){0};
	}
	keep_only(twin, after, env);
}

/* The versions in which one store equals the disk. */
struct matches {
	uint32_t count;                  /* Of the elements in use below. */
	uint32_t version[TWIN_VERSIONS]; /* Each is 0 or a write to that store. */
};

static bool has_torn_entry(struct twin *twin, uint32_t kept, const struct env *env)
{
	return env_log_last(env) == twin->version[kept].last + 1 && may_tear(twin, kept);
}

static void find_matches(struct twin *twin, const struct env *env, struct matches matches[STORES])
{
	for (uint32_t i = 0; i < twin->count; i++)
		for (enum store store = STORE_LOG; store < STORES; store++) {
			struct twin_version *version = &twin->version[i];
			const char *difference = NULL;

			if (i > 0 && version->store != store)
				continue;
			if (store == STORE_LOG)
				difference = log_difference(twin, version,
							    has_torn_entry(twin, i, env), env);
			else if (store == STORE_CELLS)
				difference = cells_difference(twin, version, env);
			else
				difference = snapshot_difference(twin, version, env);
			if (!difference)
				matches[store].version[matches[store].count++] = i;
		}
}

static bool is_permitted(const struct twin *twin, const uint32_t kept[STORES], enum crash_mode mode)
{
	for (uint32_t i = 2; mode != CRASH_REORDER && i < twin->count; i++)
		if (survives(twin, kept, i) && !survives(twin, kept, i - 1))
			return false;
	return !split_write(twin, kept);
}

bool twin_recover(struct twin *twin, const struct env *env, enum crash_mode mode)
{
	struct matches matches[STORES] = {0};

	find_matches(twin, env, matches);
	for (uint32_t n = 0; n < matches[0].count * matches[1].count * matches[2].count; n++) {
		uint32_t kept[STORES];

		for (uint32_t store = 0, rest = n; store < STORES; rest /= matches[store++].count)
			kept[store] = matches[store].version[rest % matches[store].count];
		if (is_permitted(twin, kept, mode)) {
			twin_crash(twin, env, kept, has_torn_entry(twin, kept[STORE_LOG], env));
			return true;
		}
	}
	return false;
}

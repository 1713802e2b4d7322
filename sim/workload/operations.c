/*
 * What operations ask, and what came of them: drawn, said in the app's words, and written down.
 *
 * Most are of one key. A transaction has several parts, each an operation of the app on another
 * key: its first part is drawn as a single one would be, and the others are of the same kind, where
 * the app makes it a transaction by nature (a transfer), or drawn likewise. Its record names the
 * run of its parts in RECORDS_PARTS.
 */
#include "sim/base/text.h"
#include "sim/workload/internal.h"

#include "sim/world/groups/parts.h"
#include "sim/world/path/path.h"

#include <string.h>

/* ---- Drawn ----------------------------------------------------------------------------------- */

struct parts_drawn {
	uint32_t count, unused;
	struct {
		uint64_t seen;
		uint64_t value; /* Chosen by values.c. If it is 0, the part has its unique value. */
		uint32_t key, operation;
	} part[PARTS_MAX];
	uint8_t room[512 - 8 - PARTS_MAX * 24]; /* up to a power of two, for its pages */
};
static_assert(sizeof(struct parts_drawn) == 512, "as said");

void begin_parts(struct workload *w)
{
	pages_init(&w->parts, sizeof(struct parts_drawn));
}

static uint8_t draw_kind(struct world *world, unsigned client, unsigned part, uint32_t ordinal)
{
	struct workload *w = workload(world);
	uint32_t left = choose_below(&world->choices,
				     address(CHOICE_OPERATION, client, part, ordinal), w->weights);
	uint8_t operation = 0;

	if (unlikely(w->only_operation))
		return w->only_operation - 1;
	for (; left >= w->setup.weight[operation]; operation++)
		left -= w->setup.weight[operation];
	return operation;
}

uint8_t draw_operation(struct world *world, unsigned client, uint32_t ordinal)
{
	return draw_kind(world, client, 0, ordinal);
}

void workload_restrict(struct world *world, unsigned operation)
{
	assert(operation == OPERATIONS_MAX || workload(world)->setup.weight[operation]);
	workload(world)->only_operation = operation < OPERATIONS_MAX ? (uint8_t)(operation + 1) : 0;
}

/* Each write is read back at most once, so that these reads do not contend with each other. */
static bool reads_latest_write(struct world *world, const struct slot *slot, unsigned part,
			       unsigned operation)
{
	const struct workload *w = workload(world);

	if (!w->unread_write || !w->app->operations[operation].reads)
		return false;
	struct pcg32 pcg = choice_pcg(&world->choices,
				      address(CHOICE_RECENT, slot->client, part, slot->ordinal));

	return pcg32_next(&pcg) < w->setup.read_after_write;
}

static uint32_t draw_key(struct world *world, struct slot *slot,
			 const struct invocation *invocation, unsigned part, unsigned operation)
{
	struct workload *w = workload(world);
	address_t at = address(CHOICE_KEY, slot->client, part, slot->ordinal);

	if (unlikely(invocation->kind != INVOKE_SAMPLED))
		return invocation->step ? invocation->step->part[part].key : invocation->key;
	if (reads_latest_write(world, slot, part, operation)) {
		const uint32_t key = w->unread_write - 1;

		w->unread_write = 0;
		slot->reads_back = true;
		return key;
	}
	if (!w->skewed)
		return choose_below(&world->choices, at, w->setup.keys);
	if (w->pattern)
		return pattern_key(world, slot, part);
	uint64_t said = w->zipf.count > 1 ? choice_ask(&world->choices, at, w->zipf.count)
					  : CHOICE_LEFT_TO_SEED;

	if (said != CHOICE_LEFT_TO_SEED)
		return (uint32_t)said;
	struct pcg32 pcg = choice_pcg(&world->choices, at);

	return zipf_draw(&w->zipf, &pcg);
}

/* The number of partitions that a transaction must use. Key k is in partition k % partitions. */
enum spread { SPREAD_ANY, SPREAD_ONE, SPREAD_SEVERAL };

/* With the same seed, a higher probability only makes more transactions local. */
static enum spread choose_spread(struct world *world, const struct slot *slot,
				 const struct invocation *invocation)
{
	const struct workload *w = workload(world);

	if (!w->setup.local_transactions || invocation->kind != INVOKE_SAMPLED ||
	    w->app->operations[slot->operation].parts == EVERY_KEY)
		return SPREAD_ANY;
	struct pcg32 pcg = choice_pcg(&world->choices,
				      address(CHOICE_PARTS, slot->client, 1, slot->ordinal));

	return pcg32_next(&pcg) < w->setup.local_transactions - 1 ? SPREAD_ONE : SPREAD_SEVERAL;
}

/* Moves a further key of a transaction to the nearest key of a suitable partition. */
static uint32_t spread_key(struct world *world, const struct slot *slot, enum spread spread,
			   unsigned part, uint32_t key)
{
	const struct workload_setup *setup = &workload(world)->setup;
	const uint32_t count = setup->partitions;

	assert(count > 0 && count <= setup->keys);
	uint32_t partition = slot->key % count;

	if (spread == SPREAD_SEVERAL) {
		if (part > 1 || key % count != partition)
			return key;
		partition += 1 + choose_below(&world->choices,
					      address(CHOICE_PARTS, slot->client, 2, slot->ordinal),
					      count - 1);
	}
	key = key - key % count + partition % count;
	return key < setup->keys ? key : key - count;
}

static unsigned draw_count(struct world *world, const struct slot *slot,
			   const struct invocation *invocation, enum spread spread)
{
	const struct workload *w = workload(world);
	unsigned by_nature = w->app->operations[slot->operation].parts;

	if (unlikely(invocation->step != NULL))
		return invocation->step->count;
	if (invocation->kind == INVOKE_SINGLE && !by_nature)
		return 1;
	unsigned most = w->setup.keys < PARTS_MAX && !w->setup.repeats_keys ? w->setup.keys : PARTS_MAX;
	unsigned least = w->setup.exact_parts ? w->setup.parts : 1u + (spread == SPREAD_SEVERAL);
	unsigned drawn = by_nature ? by_nature
				   : least + choose_below(&world->choices,
							  address(CHOICE_PARTS, slot->client, 0,
								  slot->ordinal),
							  w->setup.parts + 1 - least);

	return drawn < most ? drawn : most;
}

/* Returns the first key from `key` on, in steps of `stride`, that no earlier part uses. */
static uint32_t other_key(const struct workload *w, const struct parts_drawn *parts, uint32_t key,
			  uint32_t stride)
{
	for (unsigned i = 0; i < parts->count && !w->setup.repeats_keys; i++)
		if (parts->part[i].key == key) {
			key = key + stride < w->setup.keys ? key + stride : key % stride;
			i = UINT32_MAX;
		}
	return key;
}

/* Only a compare-and-set needs the last value. See `seen` and `extra_seen`. */
static uint64_t last_seen(const struct workload *w, const struct invocation *invocation,
			  uint32_t key)
{
	if (key < w->setup.keys)
		return w->seen[key];
	return invocation_is_extra(invocation) && key == w->extra_key ? w->extra_seen : 0;
}

/* Final reads and probes name the keys themselves, so no key is rotated or made distinct. */
static bool has_exact_keys(const struct workload *w, const struct slot *slot)
{
	return w->final.active || slot->probe;
}

static void draw_parts(struct world *world, struct slot *slot, const struct invocation *invocation,
		       struct parts_drawn *parts)
{
	const struct script_step *step = invocation->step;
	struct workload *w = workload(world);
	const struct app_operation *operations = w->app->operations;
	const enum spread spread = choose_spread(world, slot, invocation);
	const uint32_t stride = spread == SPREAD_ONE ? w->setup.partitions : 1;
	unsigned count = draw_count(world, slot, invocation, spread), first = slot->operation;

	*parts = (struct parts_drawn){0};
	for (; parts->count < count; parts->count++) {
		unsigned i = parts->count, kind = first;
		uint32_t key = operations[first].parts == EVERY_KEY ? i : slot->key;

		if (i && !operations[first].parts)
			kind = step ? step->part[i].operation
				    : draw_kind(world, slot->client, i, slot->ordinal);
		if (operations[kind].parts)
			kind = first;
		if (i && operations[first].parts != EVERY_KEY)
			key = draw_key(world, slot, invocation, i, kind);
		if (i && spread != SPREAD_ANY)
			key = spread_key(world, slot, spread, i, key);
		parts->part[i].key = step && has_exact_keys(w, slot)
					     ? step->part[i].key
					     : other_key(w, parts, key, stride);
		parts->part[i].operation = kind;
		slot->reads &= operations[kind].reads;
	}
	/* Keys are rotated last, because other_key() compares the sampled ones. */
	for (unsigned i = 0; i < count; i++) {
		uint32_t key = parts->part[i].key;

		if (!has_exact_keys(w, slot))
			key = key_rotation_map(w, key, parts->part[i].operation);
		parts->part[i].key = key;
		parts->part[i].seen = last_seen(w, invocation, key);
		if (!operations[parts->part[i].operation].reads)
			final_reads_note_write(world, key);
	}
	statement_pauses_choose(world, slot, step, count);
	if (w->rotation.slots) /* A stall report names this key. */
		slot->key = parts->part[0].key;
	if (!operations[first].parts)
		slot->operation = slot->reads ? OPERATION_READS : OPERATION_TRANSACTION;
}

/* Values are told apart by their operation's number, and of a transaction by their part's. */
enum { PARTS_A_NUMBER = 100 };

static struct drawn drawn_part(const struct workload *w, const struct slot *slot,
			       const struct parts_drawn *parts, unsigned i)
{
	uint64_t number = request_number(slot->id);
	unsigned kind = parts->part[i].operation;
	uint64_t unique = !w->setup.parts || w->app->operations[kind].parts
				  ? number
				  : number * PARTS_A_NUMBER + i;

	return (struct drawn){.operation = kind,
			      .key = parts->part[i].key,
			      .fresh = parts->part[i].value ? parts->part[i].value : unique,
			      .seen = parts->part[i].seen,
			      .part = i};
}

/* The slot has no room for a value, so a single operation is stored like a transaction. */
static never_inline void draw_values(struct world *world, uint32_t index,
				     const struct script_step *step)
{
	struct workload *w = workload(world);
	const struct slot *slot = slot_at(world, index);
	struct parts_drawn *parts = pages_make(&world->arena, &w->parts, index);

	if (!w->setup.parts)
		*parts = (struct parts_drawn){
			.count = 1,
			.part = {{.seen = slot->seen, .key = slot->key, .operation = slot->operation}}};
	for (unsigned i = 0; i < parts->count; i++) {
		struct drawn drawn = drawn_part(w, slot, parts, i);

		values_choose(world, slot, step, &drawn);
		parts->part[i].value = drawn.fresh;
		parts->part[i].seen = drawn.seen;
	}
}

void draw_keys(struct world *world, uint32_t index, const struct invocation *invocation)
{
	struct workload *w = workload(world);
	struct slot *slot = slot_at(world, index);

	slot->key = draw_key(world, slot, invocation, 0, slot->operation);
	if (unlikely(w->rotation.slots != NULL) && !w->setup.parts && !has_exact_keys(w, slot))
		slot->key = key_rotation_map(w, slot->key, slot->operation);
	slot->seen = last_seen(w, invocation, slot->key);
	slot->reads = w->app->operations[slot->operation].reads;
	if (unlikely(w->setup.parts))
		draw_parts(world, slot, invocation, pages_make(&world->arena, &w->parts, index));
	else if (!slot->reads)
		final_reads_note_write(world, slot->key);
	if (unlikely(w->setup.values.kind != VALUES_UNIQUE))
		draw_values(world, index, invocation->step);
}

/* ---- In the app's words ---------------------------------------------------------------------- */

static size_t write_part(struct world *world, const struct slot *slot,
			 const struct parts_drawn *parts, unsigned i, void *command)
{
	const struct workload *w = workload(world);
	struct drawn drawn = drawn_part(w, slot, parts, i);

	return world_app_draw(world, w->setup.group, &drawn, command);
}

struct drawn workload_recorded_part(struct world *world, const struct history_record *record,
				    unsigned part)
{
	const struct told *told = history_part(world, record, part);
	struct parts_drawn parts = {0};

	parts.part[part].key = (uint32_t)told->key;
	parts.part[part].operation = told->operation;
	parts.part[part].seen = told->expected;
	if (workload(world)->setup.values.kind != VALUES_UNIQUE)
		parts.part[part].value = told->value;
	return drawn_part(workload(world), &(struct slot){.id = record->id}, &parts, part);
}

static size_t write_parts(struct world *world, const struct slot *slot,
			  const struct parts_drawn *parts, uint8_t *command)
{
	uint8_t part[COMMAND_MAX], *end = command;

	for (unsigned i = 0; i < parts->count; i++) {
		size_t size = write_part(world, slot, parts, i, part);

		if (part_room(size) > COMMAND_MAX / PARTS_MAX)
			world_app_lied(world, workload(world)->setup.group, "draw",
				       "generated a command of %zu bytes, which is too large for a "
				       "transaction part",
				       size);
		memcpy(((struct part *)(void *)end)->bytes, part, size);
		end = part_close(end, i, size);
	}
	return (size_t)(end - command);
}

link_inline size_t write_command(struct world *world, uint32_t index, struct command *command)
{
	struct workload *w = workload(world);
	const struct slot *slot = slot_at(world, index);
	struct drawn drawn = {.operation = slot->operation,
			      .key = slot->key,
			      .fresh = request_number(slot->id),
			      .seen = slot->seen};

	command->head = (struct command_head){.id = slot->id};
	if (unlikely(w->setup.parts))
		return write_parts(world, slot, pages_at(&world->arena, &w->parts, index),
				   command->bytes);
	if (unlikely(w->setup.values.kind != VALUES_UNIQUE))
		drawn = drawn_part(w, slot, pages_at(&world->arena, &w->parts, index), 0);
	return world_app_draw(world, w->setup.group, &drawn, command->bytes);
}

/* What the app says that this is, and, with an answer, what came of it. */
static inline void tell(struct world *world, unsigned operation, const void *command,
			size_t command_size, const void *answer, size_t size, struct told *told)
{
	const struct workload *w = workload(world);

	*told = (struct told){0};
	world_app_tell(world, w->setup.group, command, command_size, answer, size, told);
	if (told->operation != operation)
		world_app_lied(
			world, w->setup.group, "tell",
			"reported operation %u for a command that was generated as operation %u",
			told->operation, operation);
	if (told->key >= w->rotation.key_end)
		world_app_lied(world, w->setup.group, "tell",
			       "reported key %llu, but keys must be less than %u",
			       (unsigned long long)told->key, w->rotation.key_end);
}

/* ---- Written down ---------------------------------------------------------------------------- */

static always_inline void write_record(struct world *world, const struct slot *slot,
				       enum history_type type, const struct told *told)
{
	*history_append(world) = (struct history_record){.time = world->now,
							 .process = slot->process,
							 .invocation = slot->record,
							 .type = (uint8_t)type,
							 .operation = slot->operation,
							 .matched = told->matched,
							 .refused = told->refused,
							 .probe = slot->probe,
							 .final = workload(world)->final.active,
							 .server = slot->server,
							 .event = (uint32_t)world->events,
							 .id = slot->id,
							 .key = told->key,
							 .value = told->value,
							 .expected = told->expected,
							 .result = told->result};
	if (type != HISTORY_INVOKE)
		path_close_operation(world, slot->id, type == HISTORY_OK);
	else if (!slot->probe && !workload(world)->final.active)
		path_open_operation(world, slot->id);
	if (type == HISTORY_OK || type == HISTORY_FAIL)
		return; /* the answer itself was digested as it arrived */
	world_digest(world, (uint64_t)type << 60 ^ slot->id,
		     (uint64_t)slot->process << 32 ^ told->key << 8 ^ told->operation ^
			     told->expected ^ told->result);
}

/* What others may now expect to find under this key. */
static void see(struct world *world, const struct told *told, const void *answer, size_t size)
{
	struct workload *w = workload(world);
	const struct app_operation *operation = &w->app->operations[told->operation];

	/* A small result is the value itself, not the digest of a list. */
	if (operation->reads && told->result > UINT32_MAX && size > sizeof(uint64_t) &&
	    size % sizeof(uint64_t) == 0)
		history_keep_value(world, told->result, answer, size);
	bool returns = operation->reads || operation->tells;

	if (!returns && !operation->blind && !(operation->compares && told->matched))
		return;
	uint64_t value = returns ? told->result : told->value;

	if (told->key < w->setup.keys) {
		w->seen[told->key] = value;
	} else {
		w->extra_key = told->key;
		w->extra_seen = value;
	}
}

static void answered(struct world *world, const struct told *told, const void *answer, size_t size)
{
	struct workload *w = workload(world);

	see(world, told, answer, size);
	w->served[told->operation] = world->now;
	if (!told->refused)
		w->done |= 1u << told->operation;
}

/* A failed write counts too. Otherwise these reads would avoid the keys of a failed shard. */
static void note_ended_write(struct workload *w, enum history_type type, const struct told *told)
{
	if (type != HISTORY_INVOKE && w->setup.read_after_write && told->key < w->setup.keys &&
	    !w->app->operations[told->operation].reads)
		w->unread_write = (uint32_t)told->key + 1;
}

static const struct part *answer_to(const void *answer, size_t size, uint32_t place)
{
	const struct part *part = NULL;

	while ((part = part_next(answer, size, part)) && part->place != place)
		;
	return part;
}

/* Of a transaction, which may have been answered that nothing of it was done. */
static never_inline void note_parts(struct world *world, uint32_t index, enum history_type type,
				    const void *answer, size_t size)
{
	struct workload *w = workload(world);
	const struct slot *slot = slot_at(world, index);
	const struct parts_drawn *parts = pages_at(&world->arena, &w->parts, index);
	struct told record = {.key = records_size(world, RECORDS_PARTS) / sizeof(record),
			      .value = parts->count,
			      .refused = answer && !size};

	for (unsigned i = 0; i < parts->count; i++) {
		const struct part *part = size ? answer_to(answer, size, i) : NULL;
		uint8_t command[COMMAND_MAX];
		size_t command_size = write_part(world, slot, parts, i, command);
		struct told told;

		if (size && !part)
			world_app_lied(
				world, w->setup.group, "tell",
				"received a transaction of %u part%s, but the response lacks "
				"part %u",
				parts->count, plural(parts->count), i + 1);
		tell(world, parts->part[i].operation, command, command_size,
		     part && part->size ? part->bytes : NULL, part ? part->size : 0, &told);
		if (part && !part->size) /* of a write: it is done */
			told.answered = told.matched = true;
		memcpy(records_append(world, RECORDS_PARTS, sizeof(told)), &told, sizeof(told));
		note_ended_write(w, type, &told);
		if (part)
			answered(world, &told, part->bytes, part->size);
		if (part && w->final.active)
			final_reads_note_read(world, parts->part[i].key);
		if (record.refused)
			w->served[told.operation] = world->now;
		if (type == HISTORY_INVOKE)
			world_digest(world, told.key << 8 ^ told.operation,
				     told.value ^ told.expected);
	}
	write_record(world, slot, type, &record);
}

void note_operation(struct world *world, uint32_t index, enum history_type type, const void *answer,
		    size_t size)
{
	struct workload *w = workload(world);
	const struct slot *slot = slot_at(world, index);
	struct command command;
	struct told told;

	if (unlikely(w->setup.parts)) {
		note_parts(world, index, type, answer, size);
		return;
	}
	size_t command_size = write_command(world, index, &command);

	tell(world, slot->operation, command.bytes, command_size, answer, size, &told);
	write_record(world, slot, type, &told);
	note_ended_write(w, type, &told);
	if (answer)
		answered(world, &told, answer, size);
	if (answer && w->final.active && !told.refused)
		final_reads_note_read(world, slot->key);
}

/* ---- Probes ---------------------------------------------------------------------------------- */

uint32_t workload_key_count(const struct world *world)
{
	return workload(world)->rotation.key_end;
}

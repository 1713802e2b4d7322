/*
 * The close look: what a protocol does with memory, compared after each of its handlers.
 *
 * Whatever it may write to lies between two zones, strips of a pattern; what it gave back rests for
 * a while, filled with another; and of what it may only read, because others read it too, the
 * digests are known. So a store that goes a word too far is told of with its handler and its event,
 * before anything breaks of it that could be taken for a broken rule.
 *
 * Invariant: nothing that a run shows depends on whether somebody looks.
 */
#include "sim/world/guard/zones.h"

#include <inttypes.h>

#include "sim/base/text.h"
#include "sim/world/disk/internal.h"
#include "sim/world/guard/backtrace.h"
#include "sim/world/guard/internal.h"
#include "sim/world/network/internal.h"

enum { ZONE_BYTE = 0xD7, FREED_BYTE = 0xA5, RESTS_AT_MOST = 4096, LOG_LOOKED_AT = 64 };
/* Visiting all blocks after every handler takes quadratic time, so a run has a budget of visits.
 * After that, a handler pays for the node's newest blocks, and for a part of a visit to all.
 * A crash and the end of the run always visit all. */
enum { BLOCK_BUDGET = 1 << 26, BLOCK_BUDGET_SPARSE = 1 << 20 };
enum { NEWEST_BLOCKS = 8, VISITS_PER_HANDLER = 16 };

/* ---- Patterns -------------------------------------------------------------------------------- */

/* Returns the number of leading bytes that equal the pattern. */
looks_anywhere static size_t untouched(const uint8_t *bytes, size_t size, uint8_t pattern)
{
	size_t i = 0;

	while (i < size && bytes[i] == pattern)
		i++;
	return i;
}

/* Returns whether all bytes equal the pattern. This dominates a run with memory checks, so it
 * compares vectors, of which the last two may overlap, and has no early exit. */
looks_anywhere static inline bool is_intact(const uint8_t *bytes, size_t size, uint8_t pattern)
{
	const uint64_t word = pattern * UINT64_C(0x0101010101010101);

	if (size < sizeof(word_pair))
		return untouched(bytes, size, pattern) == size;
	size_t last = size - sizeof(word_pair);
	word_pair changed = *(const word_pair *)(bytes + last) ^ word;

	for (size_t i = 0; i < last; i += sizeof(word_pair))
		changed |= *(const word_pair *)(bytes + i) ^ word;
	return !(changed[0] | changed[1]);
}

static void close_zone(void *bytes, size_t size, uint8_t pattern)
{
	memset(bytes, pattern, size);
	forbid(bytes, size);
}

void zone_close(void *bytes)
{
	close_zone(bytes, ZONE, ZONE_BYTE);
}

enum side { BEFORE, BEHIND };

/* Fails the run if this red zone has changed. It borders `what`, which has `size` bytes and belongs
 * to the process `of`, or to the current one if `of` is NULL. */
static void look_at_zone(struct world *world, const uint8_t *zone, enum side side,
			 const struct process *of, const char *what, size_t size)
{
	if (likely(is_intact(zone, ZONE, ZONE_BYTE)))
		return;
	size_t distance = untouched(zone, ZONE, ZONE_BYTE);
	char name[8], owner[16] = "", where[32] = "just";

	if (of && of != world->outside->current)
		snprintf(owner, sizeof(owner), " of %s", endpoint_name(of->id, name));
	if (side == BEFORE)
		distance = ZONE - distance;
	if (distance)
		snprintf(where, sizeof(where), "%zu byte%s", distance, plural(distance));
	backtrace_emit_block(world, world->outside->current,
			     side == BEFORE ? zone + ZONE : zone - size);
	world->outside->strayed = true;
	fail_run(world, FAILURE_INVALID_WRITE, side == BEFORE ? "underflow" : "overflow",
		 "wrote %s %s %s %.40s%s (%zu byte%s)", where,
		 side == BEFORE ? "before the start of" : "past the end of",
		 owner[0] ? "the" : "its", what, owner, size, plural(size));
}

static void look_around(struct world *world, const void *memory, size_t size,
			const struct process *of, const char *what)
{
	const uint8_t *start = memory;

	look_at_zone(world, start - ZONE, BEFORE, of, what, size);
	look_at_zone(world, start + size, BEHIND, of, what, size);
}

void zones_check_block(struct world *world, const void *memory, size_t size, const char *what)
{
	look_around(world, memory, size, NULL, what);
}

/* ---- What was given back --------------------------------------------------------------------- */

static void look_at_rest(struct world *world, const struct resting *resting)
{
	if (likely(is_intact(resting->memory, resting->size, FREED_BYTE)))
		return;
	backtrace_emit_block(world, world->outside->current, resting->memory);
	fail_run(world, FAILURE_INVALID_WRITE, "after-free",
		 "wrote to a freed block of %zu byte%s (use after free)", resting->size,
		 plural(resting->size));
}

void *zones_rest(struct world *world, void *memory, size_t size)
{
	struct outside *outside = world->outside;
	struct resting *oldest = &outside->resting[outside->rested % RESTING];
	struct resting out = *oldest;

	look_around(world, memory, size, NULL, "block");
	if (size > RESTS_AT_MOST)
		return memory;
	close_zone(memory, size, FREED_BYTE);
	*oldest = (struct resting){memory, size};
	outside->rested++;
	if (out.memory)
		look_at_rest(world, &out);
	return out.memory;
}

/* ---- What is lent ---------------------------------------------------------------------------- */

static void lend(struct outside *outside, const void *bytes, size_t size, const char *what)
{
	outside->lent[outside->lent_count++] = (struct lent){bytes, size, XXH3_64bits(bytes, size),
							     what};
}

void zones_read(struct world *world, const void *bytes, size_t size, const char *what)
{
	struct outside *outside = world->outside;

	if (outside->lent_count < LENT_MAX)
		lend(outside, bytes, size, what);
}

static void look_at_lent(struct world *world)
{
	const struct outside *outside = world->outside;

	for (unsigned i = 0; i < outside->lent_count; i++) {
		const struct lent *lent = &outside->lent[i];

		if (unlikely(XXH3_64bits(lent->bytes, lent->size) != lent->digest))
			fail_run(world, FAILURE_INVALID_WRITE, "read-only",
				 "wrote to %s, which is read-only", lent->what);
	}
}

static void look_at_record(struct world *world, const struct log_record *record, uint64_t number,
			   const char *where)
{
	if (unlikely(command_digest(record->command, record->size) != record->digest))
		fail_run(world, FAILURE_INVALID_WRITE, "shared-entry",
			 "wrote to entry %" PRIu64 " of %s, which is shared and read-only", number,
			 where);
}

static void look_at_records(struct world *world, struct process *process)
{
	struct env_message *received = world->outside->received;
	struct disk *disk = &process->disk;

	for (uint32_t i = 0; received && i < received->record_count; i++)
		look_at_record(world, world_record(world, message_records(world, received)[i]),
			       i + 1, "the received message");
	for (uint64_t i = disk->log_last; i >= disk->log_first; i--) {
		const struct log_slot *slot = disk_slot(world, disk, i);

		if (disk->log_last - i == LOG_LOOKED_AT)
			break;
		if (slot->state == WHOLE)
			look_at_record(world, world_record(world, slot->record), i, "its log");
	}
}

/* ---- Around a handler ------------------------------------------------------------------------ */

void zones_lend_inputs(struct world *world)
{
	struct outside *outside = world->outside;

	outside->lent_count = 0;
	for (unsigned g = 0; g < world->group_count; g++) {
		const struct group *group = &world->groups[g];

		lend(outside, group->members, group->count, "the list of members");
		lend(outside, group->bugs, sizeof(group->bugs), "the set of bugs");
		if (group->protocol->options_size)
			lend(outside, world->setup->groups[g].options,
			     group->protocol->options_size, "the options");
	}
	for (unsigned id = 0; id < world->process_count; id++) {
		const struct process *process = world_process(world, (process_id)id);

		lend(outside, process, offsetof(struct process, status), "a node's struct env");
		if (process->options != world->setup->groups[process->group].options)
			lend(outside, process->options, process->protocol->options_size,
			     "the options");
	}
	outside->lent_always = outside->lent_count;
}

void zones_begin(struct world *world)
{
	struct outside *outside = world->outside;

	outside->blocks_left = world->setup->sparse_checks ? BLOCK_BUDGET_SPARSE : BLOCK_BUDGET;
	memset(outside->block_debt, 0, sizeof(outside->block_debt));
	zones_lend_inputs(world);
}

void zones_before_handler(struct world *world)
{
	struct outside *outside = world->outside;
	const struct env_message *message = outside->received;

	outside->lent_count = outside->lent_always;
	if (message)
		lend(outside, &message->records_digest,
		     sizeof(*message) - offsetof(struct env_message, records_digest) +
			     message->size,
		     "the received message");
}

/* What lies before a message is its header. */
static void look_behind(struct world *world, const struct env_message *message)
{
	const struct protocol *protocol = world->groups[message->group].protocol;
	const char *name = message_sort_name(protocol, message_sort(message));

	look_at_zone(world, message->body + message->size, BEHIND, NULL, name ? name : "message",
		     message->size);
}

static void look_at_messages(struct world *world)
{
	const struct outside *outside = world->outside;

	if (outside->received)
		look_behind(world, outside->received);
	for (uint32_t i = 0; i < outside->effect_count; i++)
		if (outside->effects[i].kind == EFFECT_MESSAGE)
			look_behind(world, message_at(world, outside->effects[i].message));
}

static void look_at_states(struct world *world)
{
	for (unsigned id = 0; id < world->process_count; id++) {
		const struct process *process = world_process(world, (process_id)id);
		const struct app *app = world->groups[process->group].app;

		look_around(world, process->state, process->protocol->state_size, process, "state");
		if (app)
			look_around(world, process->app, app->state_size, process, "app state");
	}
}

static void look_at_blocks(struct world *world, const struct process *process)
{
	uint64_t *left = &world->outside->blocks_left;
	uint32_t *debt = &world->outside->block_debt[process->id];
	uint32_t most = *debt ? NEWEST_BLOCKS : UINT32_MAX, visited = 0;
	size_t size;

	for (const void *at = NULL; visited < most && (at = memory_next(process, at, &size));
	     visited++)
		look_around(world, at, size, NULL, "block");
	if (*left)
		*left -= visited < *left ? visited : *left;
	else if (!*debt)
		*debt = visited;
	*debt -= *debt < VISITS_PER_HANDLER ? *debt : VISITS_PER_HANDLER;
}

void zones_check_heap(struct world *world, process_id id)
{
	struct outside *outside = world->outside;
	struct process *process = world_process(world, id), *current = outside->current;
	size_t size;

	if (!outside->zone || outside->blocks_left)
		return;
	outside->current = process; /* It is blamed for an error. */
	outside->strayed = true;
	for (const void *at = NULL; (at = memory_next(process, at, &size));)
		look_around(world, at, size, NULL, "block");
	outside->strayed = false;
	outside->current = current;
}

void zones_look(struct world *world, struct process *process)
{
	world->outside->strayed = true; /* whatever ends the run in here */
	look_at_lent(world);
	look_at_states(world);
	look_at_blocks(world, process);
	look_at_messages(world);
	look_at_records(world, process);
	for (unsigned i = 0; i < RESTING; i++)
		look_at_rest(world, &world->outside->resting[i]);
	world->outside->strayed = false;
}

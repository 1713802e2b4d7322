/*
 * The sources that a choice is asked of before the seed: overrides, a tape, an enumerator.
 *
 * A source stands outside the arena and counts what it was asked, so one run takes one, from its
 * beginning; what it counts goes back with the run when a snapshot is restored. Alternative 0 is
 * benign everywhere: a source that knows nothing to say of a choice can always say that.
 */
#include "sim/world/core/choice.h"

#include <assert.h>

const char *const choice_kind_names[CHOICE_KINDS] = {
	[CHOICE_NEXT] = "next",
	[CHOICE_LATENCY] = "latency",
	[CHOICE_LOSS] = "loss",
	[CHOICE_DUPLICATE] = "duplicate",
	[CHOICE_REORDER] = "reorder",
	[CHOICE_BREAK] = "break",
	[CHOICE_TIMER] = "timer",
	[CHOICE_RANDOM] = "random",
	[CHOICE_WRITE] = "write",
	[CHOICE_SYNC] = "sync",
	[CHOICE_DISK] = "disk",
	[CHOICE_SERVICE] = "service",
	[CHOICE_CLOCK] = "clock",
	[CHOICE_CRASH] = "crash",
	[CHOICE_SURVIVORS] = "survivors",
	[CHOICE_TORN] = "torn",
	[CHOICE_TARGET] = "target",
	[CHOICE_FAULT] = "fault",
	[CHOICE_ARRIVAL] = "arrival",
	[CHOICE_OPERATION] = "operation",
	[CHOICE_KEY] = "key",
	[CHOICE_VALUE] = "value",
	[CHOICE_SERVER] = "server",
	[CHOICE_BACKOFF] = "backoff",
	[CHOICE_CORE] = "core",
	[CHOICE_ROT] = "rot",
	[CHOICE_DROP] = "drop",
	[CHOICE_FLAKY] = "flaky",
	[CHOICE_CORRUPT] = "corrupt",
	[CHOICE_ALTER] = "alter",
	[CHOICE_FALSEHOOD] = "falsehood",
	[CHOICE_WORLD] = "world",
	[CHOICE_PATIENCE] = "patience",
	[CHOICE_PARTS] = "parts",
	[CHOICE_BUGGIFY] = "buggify",
	[CHOICE_HOLD] = "hold",
	[CHOICE_REPLAY] = "replay",
	[CHOICE_RECENT] = "recent",
};

static_assert(CHOICE_KINDS <= 64, "a kind has six bits of an address, and one of a set of kinds");

/* Returns the table that numbers the types of this kind, or NAMED_CHOICES. */
static enum named_choice table_of(enum choice_kind kind)
{
	switch (kind) {
	case CHOICE_LATENCY:
	case CHOICE_LOSS:
	case CHOICE_DUPLICATE:
	case CHOICE_REORDER:
	case CHOICE_DROP:
	case CHOICE_CORRUPT:
	case CHOICE_ALTER:
	case CHOICE_FALSEHOOD: return NAMED_MESSAGE;
	case CHOICE_TIMER: return NAMED_TIMER;
	case CHOICE_BUGGIFY: return NAMED_BUGGIFY;
	default: return NAMED_CHOICES;
	}
}

address_t choice_renumber(const struct choice_numbering *numbering, address_t address)
{
	const enum named_choice table = table_of(choice_kind_at(address));
	const unsigned node = address >> 48 & 1023, type = address >> 32 & 63;

	/* An ordinal of 0 stands for the whole link. */
	if (table == NAMED_CHOICES || node >= PROCESSES_MAX || !(uint32_t)address)
		return address;
	return address ^ (address_t)(type ^ numbering->number[table][node][type]) << 32;
}

/* ---- Asked first ----------------------------------------------------------------------------- */

uint64_t choice_ask(const struct choices *choices, address_t address, uint64_t bound)
{
	uint64_t said = CHOICE_LEFT_TO_SEED;

	for (struct choice_source *source = choices->source; source && said == CHOICE_LEFT_TO_SEED;
	     source = source->then)
		said = source->ask(source, address, bound);
	return said;
}

/* What a source says or, where it leaves that to the seed, what the seed does: the same choice
 * without a source. */
static uint64_t ask_first(const struct choices *choices, address_t address, uint64_t bound,
			  const void *of,
			  uint64_t (*draw)(const struct choices *, address_t, const void *of))
{
	uint64_t value = choice_ask(choices, address, bound);

	if (value == CHOICE_LEFT_TO_SEED)
		value = draw(&(struct choices){choices->seed, NULL, choices->numbering}, address, of);
	for (struct choice_source *source = choices->source; source; source = source->then)
		if (source->told)
			source->told(source, address, value);
	return value;
}

static uint64_t draw_chance(const struct choices *choices, address_t address, const void *chance)
{
	return choose_chance(choices, address, *(const probability_t *)chance);
}

uint64_t choose_chance_asked(const struct choices *choices, address_t address, probability_t chance)
{
	return ask_first(choices, address, chance ? 2 : 1, &chance, draw_chance);
}

static uint64_t draw_below(const struct choices *choices, address_t address, const void *bound)
{
	return choose_below(choices, address, *(const uint32_t *)bound);
}

uint64_t choose_below_asked(const struct choices *choices, address_t address, uint32_t bound)
{
	return ask_first(choices, address, bound, &bound, draw_below);
}

static uint64_t draw_duration(const struct choices *choices, address_t address, const void *of)
{
	return (uint64_t)choose_duration(choices, address, of);
}

nanoseconds choose_duration_asked(const struct choices *choices, address_t address,
				  const struct distribution *distribution)
{
	return (nanoseconds)ask_first(choices, address, 0, distribution, draw_duration);
}

/* ---- Overrides ------------------------------------------------------------------------------- */

static inline bool same_place(address_t a, address_t b)
{
	return a >> 32 == b >> 32;
}

static inline bool has_number(address_t address)
{
	static const uint64_t of_messages = (uint64_t)1 << CHOICE_LATENCY |
					    (uint64_t)1 << CHOICE_LOSS |
					    (uint64_t)1 << CHOICE_DUPLICATE |
					    (uint64_t)1 << CHOICE_REORDER |
					    (uint64_t)1 << CHOICE_CORRUPT;

	return of_messages >> choice_kind_at(address) & 1;
}

/* Counts one more such choice where the anchor is reached. Is it the one that is meant? */
static bool override_meant(struct override *entry, address_t address, const uint32_t *observed)
{
	uint32_t number = has_number(address) ? (uint32_t)address : entry->before + entry->seen + 1;

	if (observed[entry->anchor] < entry->anchor_count) {
		entry->before = number;
		return false;
	}
	entry->seen = number - entry->before;
	return entry->seen == (uint32_t)entry->address;
}

/* All that stand at this place count on, also when one has spoken: the last in the list wins. */
static uint64_t overrides_ask(struct choice_source *source, address_t address, uint64_t bound)
{
	struct overrides *overrides = (struct overrides *)source;
	uint64_t said = CHOICE_LEFT_TO_SEED;

	for (size_t i = 0; i < overrides->count; i++) {
		struct override *entry = &overrides->list[i];

		if (same_place(entry->address, address) &&
		    override_meant(entry, address, overrides->observed)) {
			said = entry->value;
			entry->spoke = true;
		}
	}
	if (said != CHOICE_LEFT_TO_SEED && bound > 1 && said >= bound)
		return bound - 1;
	return said;
}

void overrides_init(struct overrides *overrides, struct override *list, size_t count,
		    const uint32_t *observed)
{
	*overrides = (struct overrides){
		{.ask = overrides_ask, .counts = list, .counts_size = count * sizeof(*list)},
		list,
		count,
		observed};
	for (size_t i = 0; i < count; i++) {
		assert(observation_exists(list[i].anchor));
		list[i].seen = list[i].before = 0;
		list[i].spoke = false;
	}
}

/* ---- Tape ------------------------------------------------------------------------------------ */

static uint8_t tape_byte(struct tape *tape)
{
	return tape->position < tape->size ? tape->bytes[tape->position++] : 0;
}

static uint64_t tape_duration(uint8_t byte)
{
	return byte ? fixed_exp2((uint64_t)byte << 29) : CHOICE_LEFT_TO_SEED;
}

static uint64_t tape_ask(struct choice_source *source, address_t address, uint64_t bound)
{
	struct tape *tape = (struct tape *)source;

	if (!(tape->kinds >> choice_kind_at(address) & 1))
		return CHOICE_LEFT_TO_SEED;
	if (bound == 0)
		return tape_duration(tape_byte(tape));
	if (bound == 1)
		return 0;
	if (bound == 2)
		return tape_byte(tape) != 0;
	return tape_byte(tape) % bound;
}

void tape_init(struct tape *tape, const uint8_t *bytes, size_t size, uint64_t kinds)
{
	*tape = (struct tape){.source = {.ask = tape_ask,
					 .counts = &tape->position,
					 .counts_size = sizeof(tape->position)},
			      .bytes = bytes,
			      .size = size,
			      .kinds = kinds};
}

/* ---- Enumerator ------------------------------------------------------------------------------ */

/* An odometer: `taken` is the path of this run, zero beyond the wheel that moved last. */
static uint64_t enumerator_ask(struct choice_source *source, address_t address, uint64_t bound)
{
	struct enumerator *enumerator = (struct enumerator *)source;

	if (bound == 0 || !(enumerator->kinds >> choice_kind_at(address) & 1))
		return CHOICE_LEFT_TO_SEED;
	if (bound == 1)
		return 0;
	if (enumerator->depth == ENUMERATOR_DEPTH) {
		enumerator->beyond = true;
		return 0;
	}
	unsigned wheel = enumerator->depth++;

	assert(enumerator->taken[wheel] < bound);
	enumerator->bound[wheel] = (uint32_t)bound;
	return enumerator->taken[wheel];
}

void enumerator_init(struct enumerator *enumerator, uint64_t kinds)
{
	/* Its path outlives the run; how far along it the run has come does not. */
	*enumerator = (struct enumerator){.source = {.ask = enumerator_ask,
						     .counts = &enumerator->depth,
						     .counts_size = sizeof(enumerator->depth)},
					  .kinds = kinds};
}

/* The last wheel that can still turn does; those after it, in the new branch, begin anew. */
bool enumerator_next(struct enumerator *enumerator)
{
	unsigned wheel = enumerator->depth;

	enumerator->depth = 0;
	while (wheel > 0) {
		wheel--;
		if (++enumerator->taken[wheel] < enumerator->bound[wheel])
			return true;
		enumerator->taken[wheel] = 0;
	}
	return false;
}

/* See write_index.h. A lookup is two binary searches. */
#include "sim/check/write_index.h"

#include "sim/base/memory.h"
#include "sim/check/ledger.h"

#include <inttypes.h>
#include <stdlib.h>

/* Positions are numbers of history records. */
#define NO_POSITION UINT32_MAX

/* The sort order within a key. */
enum write_class {
	SETS,    /* Sets the key to `value`, or may have. */
	REFUSED, /* Would have. */
	APPENDS, /* Produces a value that the key never had before. */
	OPAQUE,  /* May produce any value. */
	NO_WRITE,
};

struct write {
	uint64_t key, value;
	uint32_t class, invoked;
	/* In `by_value`: the latest completion up to this entry among writes of the same value. In
	 * `by_time`: the earliest acknowledgement from this entry on among writes of the key. */
	uint32_t completed;
};

struct write_index {
	struct world *world;
	struct write *by_value, *by_time;
	size_t count, acknowledged;
};

static enum model_act act_of(const struct app *app, unsigned operation)
{
	const struct model_operation *operations = app->model->operations;

	for (unsigned i = 0; operations && operations[i].name; i++)
		if (i == operation)
			return operations[i].act;
	return ACT_OTHER;
}

bool write_index_is_read(const struct app *app, const struct history_record *record)
{
	return record->type == HISTORY_OK && act_of(app, record->operation) == ACT_READ;
}

/* `record` is the operation's completion, or its invocation if it has none. */
static enum write_class classify(const struct app *app, const struct history_record *record)
{
	enum model_act act = act_of(app, record->operation);
	bool failed = record->type == HISTORY_FAIL ||
		      (record->type == HISTORY_OK &&
		       (record->refused || (act == ACT_CAS && !record->matched)));

	if (app->operations[record->operation].reads)
		return NO_WRITE;
	if (act == ACT_WRITE || act == ACT_CAS)
		return failed ? REFUSED : SETS;
	if (failed)
		return NO_WRITE;
	return act == ACT_APPEND ? APPENDS : OPAQUE;
}

static int compare_writes(const void *first, const void *second)
{
	const struct write *a = first, *b = second;

	if (a->key != b->key)
		return a->key < b->key ? -1 : 1;
	if (a->class != b->class)
		return a->class < b->class ? -1 : 1;
	if (a->value != b->value)
		return a->value < b->value ? -1 : 1;
	return (a->invoked > b->invoked) - (a->invoked < b->invoked);
}

static void add_write(struct write_index *index, const struct app *app, uint32_t invoked,
		      uint32_t completed)
{
	const struct history_record *invocation = history_at(index->world, invoked);
	const struct history_record *last = completed == NO_POSITION
						    ? invocation
						    : history_at(index->world, completed);
	enum write_class class = classify(app, last);

	if (class == NO_WRITE)
		return;
	index->by_value[index->count++] = (struct write){invocation->key,
							 class <= REFUSED ? invocation->value : 0,
							 class, invoked, completed};
	if (last->type == HISTORY_OK && class != REFUSED)
		index->by_time[index->acknowledged++] = (struct write){
			.key = invocation->key, .invoked = invoked, .completed = completed};
}

/* If a store can undo a write and then execute its retry, a negative response describes only the
 * last attempt. An earlier attempt may have been visible. The store may be behind a router. */
static bool settles_outcome(struct world *world, const struct app *app,
			    const struct history_record *completion)
{
	bool repeats = false;

	for (unsigned group = 0; world->check && group < world->group_count; group++)
		repeats |= world->groups[group].app == app &&
			   checker_set_has(check_of(world)->ledgers[group].inapplicable,
					   JUDGE_EXACTLY_ONCE);
	return !repeats || completion->type == HISTORY_FAIL || classify(app, completion) != REFUSED;
}

static void collect(struct write_index *index, const struct app *app)
{
	uint32_t records = (uint32_t)history_count(index->world);
	uint32_t *completions = memory_checked(calloc(records + 1, sizeof(*completions)));

	for (uint32_t i = records; i-- > 0;) {
		const struct history_record *record = history_at(index->world, i);

		if ((record->type == HISTORY_OK || record->type == HISTORY_FAIL) &&
		    settles_outcome(index->world, app, record))
			completions[record->invocation] = i;
		else if (record->type == HISTORY_INVOKE)
			add_write(index, app, i, completions[i] ? completions[i] : NO_POSITION);
	}
	free(completions);
}

static bool same_value(const struct write *a, const struct write *b)
{
	return a->key == b->key && a->class == b->class && a->value == b->value;
}

struct write_index *write_index_open(struct world *world, const struct app *app)
{
	if (world->setup->parts || !app || !app->model || !app->model->operations)
		return NULL;
	struct write_index *index = memory_checked(calloc(1, sizeof(*index)));
	size_t bytes = (history_count(world) + 1) * sizeof(struct write);
	struct write *by_value = memory_checked(malloc(bytes));
	struct write *by_time = memory_checked(malloc(bytes));

	*index = (struct write_index){.world = world, .by_value = by_value, .by_time = by_time};
	collect(index, app);
	qsort(by_value, index->count, sizeof(*by_value), compare_writes);
	qsort(by_time, index->acknowledged, sizeof(*by_time), compare_writes);
	for (size_t i = 1; i < index->count; i++)
		if (same_value(&by_value[i - 1], &by_value[i]) &&
		    by_value[i - 1].completed > by_value[i].completed)
			by_value[i].completed = by_value[i - 1].completed;
	for (size_t i = index->acknowledged; i-- > 1;)
		if (by_time[i - 1].key == by_time[i].key &&
		    by_time[i - 1].completed > by_time[i].completed)
			by_time[i - 1].completed = by_time[i].completed;
	return index;
}

void write_index_close(struct write_index *index)
{
	if (!index)
		return;
	free(index->by_value);
	free(index->by_time);
	free(index);
}

/* Returns the last write of this key, class and value that was invoked before `wanted`, or NULL. */
static const struct write *find_before(const struct write_index *index, struct write wanted)
{
	size_t low = 0, high = index->count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (compare_writes(&index->by_value[middle], &wanted) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low && same_value(&index->by_value[low - 1], &wanted) ? &index->by_value[low - 1]
								     : NULL;
}

/* Returns the place in `by_time` of the key's first write that was invoked `margin` after
 * `written`, or else of the next key's first write. Every write follows a `written` of NULL. */
static size_t first_after(const struct write_index *index, uint64_t key,
			  const struct history_record *written, nanoseconds margin)
{
	size_t low = 0, high = index->acknowledged;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		const struct write *write = &index->by_time[middle];
		const struct history_record *invocation = history_at(index->world, write->invoked);
		bool too_early = written && (invocation < written ||
					     invocation->time - written->time < margin);

		if (write->key < key || (write->key == key && too_early))
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void find_replacement(const struct write_index *index, uint64_t key, nanoseconds margin,
			     struct value_origin *origin)
{
	size_t first = first_after(index, key, origin->written, margin);

	if (first == index->acknowledged || index->by_time[first].key != key)
		return;
	origin->replaced = history_at(index->world, index->by_time[first].completed);
	size_t end = first_after(index, key, origin->replaced, INT64_MAX);

	origin->latest = history_at(index->world, index->by_time[end - 1].completed);
}

struct value_origin write_index_find(const struct write_index *index, uint64_t key, uint64_t value,
				     size_t before, nanoseconds margin)
{
	uint32_t end = (uint32_t)before;
	const struct write *write = find_before(index, (struct write){key, value, SETS, end, 0});
	struct value_origin origin = {.source = SOURCE_WRITE};

	if (find_before(index, (struct write){key, 0, OPAQUE, end, 0}))
		return (struct value_origin){.source = SOURCE_UNKNOWN};
	if (write && write->completed == NO_POSITION)
		return origin;
	if (write || !value) {
		origin.written = write ? history_at(index->world, write->completed) : NULL;
		find_replacement(index, key, margin, &origin);
		return origin;
	}
	if (find_before(index, (struct write){key, 0, APPENDS, end, 0}))
		return (struct value_origin){.source = SOURCE_UNKNOWN};
	write = find_before(index, (struct write){key, value, REFUSED, end, 0});
	if (!write)
		return (struct value_origin){.source = SOURCE_NONE};
	return (struct value_origin){.source = SOURCE_REFUSED,
				     .written = history_at(index->world, write->completed)};
}

const char *write_index_describe(struct world *world, const struct app *app, uint64_t key,
				 uint64_t value, char text[VALUE_TEXT_MAX])
{
	if (!value)
		return "no value";
	if (app->model == &model_kv && value > UINT32_MAX) /* It is the hash of a longer value. */
		snprintf(text, VALUE_TEXT_MAX, "a value with the hash %08" PRIx32, (uint32_t)value);
	else
		snprintf(text, VALUE_TEXT_MAX, "the value %" PRId64, (int64_t)value);
	for (size_t i = world->setup->parts ? 0 : history_count(world); i-- > 0;) {
		const struct history_record *record = history_at(world, i);

		if (record->type != HISTORY_INVOKE || record->key != key ||
		    record->value != value || app->operations[record->operation].reads)
			continue;
		snprintf(text, VALUE_TEXT_MAX, "the value %" PRIu64 " (%.24s %" PRIu64 ")", value,
			 app->operations[record->operation].name, request_number(record->id));
		break;
	}
	return text;
}

static void describe_list(const uint64_t *elements, size_t count, size_t first,
			  char text[VALUE_TEXT_MAX])
{
	enum { SHOWN = 4 };
	int length = snprintf(text, VALUE_TEXT_MAX, "the list [%s", first ? "..., " : "");

	static_assert(VALUE_TEXT_MAX > SHOWN * 22 + 24, "the elements fit");
	for (size_t i = first; i < count && i < first + SHOWN; i++)
		length += snprintf(text + length, (size_t)(VALUE_TEXT_MAX - length), "%s%" PRIu64,
				   i > first ? ", " : "", elements[i]);
	snprintf(text + length, (size_t)(VALUE_TEXT_MAX - length), "%s]",
		 count > first + SHOWN ? ", ..." : "");
}

bool write_index_describe_lists(struct world *world, const process_id ids[2], uint64_t key,
				char texts[2][VALUE_TEXT_MAX])
{
	uint64_t lists[2][ANSWER_MAX / sizeof(uint64_t)];
	size_t counts[2], same = 0;
	struct told told;

	if (world->groups[world->processes[ids[0]].group].app->model != &model_kv)
		return false;
	for (unsigned i = 0; i < 2; i++) {
		if (!world_app_read_into(world, ids[i], key, &told, lists[i], &counts[i]) ||
		    counts[i] % sizeof(uint64_t))
			return false;
		counts[i] /= sizeof(uint64_t);
	}
	if (counts[0] < 2 && counts[1] < 2)
		return false;
	while (same < counts[0] && same < counts[1] && lists[0][same] == lists[1][same])
		same++;
	for (unsigned i = 0; i < 2; i++)
		describe_list(lists[i], counts[i], same ? same - 1 : 0, texts[i]);
	return true;
}

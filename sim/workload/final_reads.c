/* Tracks the written keys and issues one read for each. See final_reads.h. */
#include "sim/workload/internal.h"

#include <string.h>

/* Time between two reads of one client, so that time advances on links without latency. */
enum { READ_INTERVAL_NS = 100000 };

/* The entries of `unread`. SELECTED is added to either UNREAD or READ. */
enum { UNWRITTEN, UNREAD, READ, SELECTED = 4 };

void final_reads_note_write(struct world *world, uint32_t key)
{
	struct final_reader *final = &workload(world)->final;
	uint8_t *state = pages_make(&world->arena, &final->unread, key);

	if (*state != UNWRITTEN || final->active)
		return;
	*state = UNREAD;
	final->progress.keys++;
	final->progress.unread++;
	if (key >= final->key_end)
		final->key_end = key + 1;
	if (key >= workload(world)->rotation.key_end) /* A batch writes beyond its own key. */
		workload(world)->rotation.key_end = key + 1;
}

static unsigned state_of(struct world *world, uint32_t key)
{
	const uint8_t *state = pages_find(&world->arena, &workload(world)->final.unread, key);

	return state ? *state : UNWRITTEN;
}

bool final_reads_is_unread(struct world *world, uint32_t key)
{
	return state_of(world, key) & UNREAD;
}

bool final_reads_next_written(struct world *world, uint32_t *key)
{
	uint32_t end = world->workload ? workload(world)->final.key_end : 0;

	while (*key < end && state_of(world, *key) == UNWRITTEN)
		++*key;
	return *key < end;
}

void final_reads_note_read(struct world *world, uint32_t key)
{
	struct final_reader *final = &workload(world)->final;

	if (!final->progress.readers || !final_reads_is_unread(world, key))
		return;
	*(uint8_t *)pages_at(&world->arena, &final->unread, key) ^= UNREAD | READ;
	final->progress.unread--;
}

void final_reads_stop_retries(struct world *world)
{
	assert(!workload(world)->open);
	workload(world)->sent_first = workload(world)->sent_end;
	workload(world)->least_patience = NEVER;
}

void final_reads_select_all(struct world *world, enum key_selection selection)
{
	workload(world)->final.selects = true;
	for (uint32_t key = 0; final_reads_next_written(world, &key); key++) {
		uint8_t *state = pages_at(&world->arena, &workload(world)->final.unread, key);

		*state &= UNREAD | READ;
		if (selection == SELECT_WRITTEN || (selection == SELECT_READ && *state == READ))
			*state |= SELECTED;
	}
}

void final_reads_select(struct world *world, uint32_t key)
{
	assert(state_of(world, key) != UNWRITTEN);
	*(uint8_t *)pages_at(&world->arena, &workload(world)->final.unread, key) |= SELECTED;
}

bool final_reads_is_selected(struct world *world, uint32_t key)
{
	return state_of(world, key) & SELECTED;
}

uint32_t final_reads_key(struct world *world, const struct history_record *completion)
{
	const struct history_record *start = history_at(world, completion->invocation);

	return (uint32_t)(world->setup->parts ? history_part(world, start, 0)->key : start->key);
}

/* How much of a key's value an operation returns. */
enum visibility { NO_VALUE, WRITE_WITH_RESULT, OTHER_READ, WHOLE_VALUE };

/* A recorded workload has no model, and its own final reads have begun. Its "read" returns a key.
 */
static enum visibility visibility_of(const struct workload *w, unsigned index)
{
	const struct app_operation *operation = &w->app->operations[index];
	const struct model *model = w->app->model;

	if (operation->reads &&
	    (model->operations ? model->operations[index].act == ACT_READ
			       : w->final.active && strcmp(operation->name, "read") == 0))
		return WHOLE_VALUE;
	if (w->setup.parts) /* The transaction checker understands no other read. */
		return NO_VALUE;
	if (operation->reads)
		return OTHER_READ;
	return operation->tells && w->setup.weight[index] ? WRITE_WITH_RESULT : NO_VALUE;
}

const struct final_reads_progress *final_reads_begin(struct world *world, nanoseconds timeout)
{
	struct workload *w = workload(world);
	struct final_reader *final = &w->final;
	enum visibility best = NO_VALUE;

	assert(!w->open);
	w->setup.timeout = timeout;
	for (unsigned i = 0; final->progress.keys && w->app->operations[i].name; i++) {
		enum visibility visibility = visibility_of(w, i);
		bool in_mix = w->setup.weight[i] != 0;

		if (visibility > best ||
		    (visibility == best && in_mix && !final->progress.in_mix)) {
			best = visibility;
			final->operation = (uint8_t)i;
			final->progress.in_mix = in_mix;
		}
	}
	final->active = true;
	final->progress.possible = best != NO_VALUE;
	return &final->progress;
}

void final_reads_begin_custom(struct world *world)
{
	assert(!workload(world)->open);
	workload(world)->final.active = true;
	for (unsigned i = 0; i < workload(world)->setup.clients; i++)
		workload(world)->clients[i].next_process = 0;
}

void final_reads_end_history(struct world *world)
{
	assert(!workload(world)->open);
	workload(world)->final.history_end = final_reads_history_count(world);
}

size_t final_reads_history_count(const struct world *world)
{
	size_t end = world->workload ? workload(world)->final.history_end : 0;

	return end ? end : history_count(world);
}

void final_reads_continue(struct world *world, unsigned client)
{
	if (workload(world)->final.progress.readers)
		schedule(world, world->now + READ_INTERVAL_NS, DUE_FINAL_READ, client);
}

void final_reads_start_round(struct world *world, uint64_t servers, unsigned readers,
			     bool same_servers)
{
	struct workload *w = workload(world);
	struct final_reader *final = &w->final;

	assert(!final->progress.readers);
	final->servers = servers;
	final->next_key = 0;
	final->rounds += !same_servers;
	final->progress.timeouts = 0;
	final->progress.readers = readers < w->setup.clients ? readers : w->setup.clients;
	for (unsigned client = 0; client < final->progress.readers; client++)
		final_reads_continue(world, client);
}

void final_reads_end_round(struct world *world)
{
	workload(world)->final.next_key = workload(world)->final.key_end;
}

/* In the first round a client keeps its server. Later rounds try one server after another. */
static process_id choose_server(const struct workload *w, unsigned client)
{
	process_id known = w->routes[placement_route(w, client, w->counts.invoked + 1)];
	uint64_t servers = w->final.servers;

	if (w->final.rounds == 1 && known != NO_PROCESS && servers >> known & 1)
		return known;
	for (unsigned skip = (w->final.rounds + client) % count_bits(servers); skip > 0; skip--)
		servers &= servers - 1;
	return (process_id)lowest_bit(servers);
}

/* A read has one key, unless the app defines it as a transaction over several. Such a read covers
 * the block of consecutive keys that contains the next unread key. */
static void choose_keys(struct workload *w, struct script_step *step)
{
	struct final_reader *final = &w->final;
	uint32_t keys = final->key_end > w->setup.keys ? final->key_end : w->setup.keys;
	unsigned count = w->setup.parts ? w->app->operations[final->operation].parts : 0;

	count = !count ? 1 : count < PARTS_MAX ? count : PARTS_MAX;
	count = count < keys ? count : keys;
	uint32_t first = final->next_key + count <= keys ? final->next_key : keys - count;

	step->count = (uint8_t)count;
	for (unsigned i = 0; i < count; i++) {
		step->part[i].key = first + i;
		step->part[i].operation = final->operation;
	}
	final->next_key = first + count;
}

bool final_reads_repeat(struct world *world, uint32_t key, struct script_step *step)
{
	struct workload *w = workload(world);

	while (key < w->final.key_end && !(state_of(world, key) & READ))
		key++;
	if (key >= w->final.key_end)
		return false;
	w->final.next_key = key;
	choose_keys(w, step);
	return true;
}

bool final_reads_due(struct world *world, unsigned client)
{
	struct workload *w = workload(world);
	struct final_reader *final = &w->final;
	struct script_step step = {.client = (uint16_t)client, .server = choose_server(w, client)};

	while (final->next_key < final->key_end &&
	       !(state_of(world, final->next_key) & (final->selects ? SELECTED : UNREAD)))
		final->next_key++;
	if (final->next_key >= final->key_end) {
		final->progress.readers--;
		return false;
	}
	choose_keys(w, &step);
	return workload_invoke(world, (struct invocation){.kind = INVOKE_STEP, .step = &step});
}

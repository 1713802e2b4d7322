/*
 * Searches for a serial order if the dependencies do not determine one: for blind writes, values
 * written twice, failed conditions and banks.
 *
 * The search is Wing and Gong's, with whole transactions for operations: depth first, a transaction
 * may come next if all that returned before it was invoked have come, and if its reads say what
 * stands there. Two rules keep it narrow. A transaction that only reads, and may come next, comes
 * next: it changes nothing for the others. And where values are written once, nothing may overwrite
 * a version that somebody has yet to read: it would never be there again. A list is never as short
 * again, whatever is appended; and what is appended is what the longest read shows at that place.
 *
 * Invariant: what is placed stands on the stack in its order, with what it overwrote beside it;
 * what is not, in the list. Configurations (what is placed, and what stands there) are kept in mind
 * as digests of 128 bits.
 */
#include "sim/transactions/dependencies.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

struct configuration {
	uint64_t low, high; /* all zero: a free place */
};

enum { MEMORY_DEFAULT = 1 << 30 };

/* Budget steps for the parts of the search. `make bench` reports the resulting CPU time. */
enum {
	STEPS_SCAN = 4,  /* Pass one transaction, micro-operation or edge. */
	STEPS_PUT = 10,  /* Change or restore one key. */
	STEPS_FIND = 25, /* Find the write of a value. */
	STEPS_PLACE = 30 /* Place a transaction and take it back, without cache misses. */
};

struct undo {
	uint32_t key, version;
	uint64_t value;
};

struct placed {
	uint32_t transaction;
	uint32_t undo; /* where its own begin */
	bool forced;   /* nothing else was worth trying here */
	bool expired;  /* It is assumed never to have taken effect. */
};

struct search {
	const struct study *study;
	const struct graph *graph;
	uint32_t *waits; /* by node: edges from what is not placed */
	const struct transactions *t;
	bool strict;
	uint32_t *next,
		*before;   /* the list of what is not placed, by invocation; `count` its head */
	uint64_t *value;   /* by key; of a list, a digest of its elements */
	uint32_t *version; /* likewise: the write that stands there; NOBODY_WROTE: initial ... */
	uint32_t *awaited; /* by write: external reads of it that are not placed */
	uint32_t *first_awaited; /* by key: of the initial value */
	uint32_t *lengths;       /* ... of a list: its length; by key, where its lengths begin in
				    `awaited` */
	uint64_t *shown;         /* by micro-operation: digests of the lists that were read */
	struct placed *stack;
	uint32_t depth, left; /* `left`: unplaced transactions that must be ordered. */
	struct undo *undos;
	uint32_t undo_count, undo_room;
	uint64_t low, high; /* digest of the configuration */
	struct configuration *seen;
	uint64_t seen_count, seen_room, seen_most;
	const char *limit; /* The limit that ended the search, or NULL. */
	/* By write, then by key for initial values: the unplaced refusals that expected the
	 * version. NULL if there are no refusals, or if written values are not unique. */
	uint32_t *contested;
	/* Bank only, by account and direction (1: up): equal to `stamp` if that change is wanted.
	 */
	uint64_t (*wanted)[2];
	uint64_t stamp;
	bool all_wanted;
	/* Bank only: a transaction of unknown outcome expires after this many reads. 0: never. */
	uint32_t lifetime;
	const uint32_t *reads_before; /* By transaction: the committed reads invoked before it. */
};

static void charge(struct search *search, uint64_t steps)
{
	if (!check_budget_spend(search->study->budget, steps))
		search->limit = check_limit_work;
}

static void toggle(struct search *search, uint64_t what, uint64_t value)
{
	search->low ^= mixed(mixed(what) + value);
	search->high ^= mixed(mixed(~what) + value);
}

/* Records the configuration. Returns false if it was seen before or the memory limit is reached. */
static bool keep_in_mind(struct search *search)
{
	charge(search,
	       STEPS_PLACE + check_budget_access(search->seen_room * sizeof(*search->seen)));
	if (search->seen_count * 2 >= search->seen_room) {
		uint64_t room = search->seen_room ? 2 * search->seen_room : 1024;

		if (room > search->seen_most) {
			search->limit = check_limit_memory;
			return false;
		}
		struct configuration *old = search->seen;

		search->seen = study_room(room, sizeof(*old));
		for (uint64_t i = 0; i < search->seen_room; i++) {
			uint64_t at = old[i].low & (room - 1);

			if (!old[i].low && !old[i].high)
				continue;
			while (search->seen[at].low || search->seen[at].high)
				at = (at + 1) & (room - 1);
			search->seen[at] = old[i];
		}
		free(old);
		search->seen_room = room;
	}
	uint64_t at = search->low & (search->seen_room - 1);

	for (; search->seen[at].low || search->seen[at].high;
	     at = (at + 1) & (search->seen_room - 1))
		if (search->seen[at].low == search->low && search->seen[at].high == search->high)
			return false;
	search->seen[at] = (struct configuration){search->low, search->high};
	search->seen_count++;
	return true;
}

static void put(struct search *search, uint32_t key, uint64_t value, uint32_t version)
{
	charge(search, STEPS_PUT);
	toggle(search, key, search->value[key]);
	search->value[key] = value;
	search->version[key] = version;
	toggle(search, key, value);
}

static void note_undo(struct search *search, uint32_t key)
{
	if (search->undo_count == search->undo_room) {
		search->undo_room = search->undo_room ? 2 * search->undo_room : 256;
		search->undos = memory_checked(
			realloc(search->undos, search->undo_room * sizeof(struct undo)));
	}
	search->undos[search->undo_count++] = (struct undo){key, search->version[key],
							    search->value[key]};
}

/* Those that wait for what stands there. Nobody waits for more than the longest list. */
static uint32_t *awaiting(struct search *search, uint32_t key)
{
	uint32_t version = search->version[key];

	if (search->lengths) {
		uint32_t longest = search->study->lineages[key].seen_length;

		return &search->awaited[search->lengths[key] +
					(version <= longest ? version : longest + 1)];
	}
	return version == NOBODY_WROTE ? &search->first_awaited[key] : &search->awaited[version];
}

/* What it reads from others; each counts once, at its first look at a key. */
static bool first_look(const struct search *search, uint32_t transaction, uint32_t i)
{
	const struct micro *micro = micro_at(search->study, transaction, i);

	if (micro->kind != MICRO_READ || !committed(&search->t->list[transaction]))
		return false;
	for (uint32_t j = 0; j < i; j++)
		if (micro_at(search->study, transaction, j)->key == micro->key)
			return false;
	return true;
}

static void take_back(struct search *search, uint32_t undo)
{
	while (search->undo_count > undo) {
		const struct undo *last = &search->undos[--search->undo_count];

		put(search, last->key, last->value, last->version);
	}
}

static uint64_t grown(uint64_t list, uint64_t element)
{
	return mixed(mixed(list + 1) ^ element);
}

/* What an append makes of a list; false: the longest read shows something else in its place. */
static bool append(struct search *search, const struct micro *micro)
{
	const struct lineage *object = &search->study->lineages[micro->key];
	uint32_t length = search->version[micro->key];

	if (length < object->seen_length && object->longest[length] != micro->value)
		return false;
	put(search, micro->key, grown(search->value[micro->key], micro->value), length + 1);
	return true;
}

static bool shows(const struct search *search, const struct micro *micro)
{
	uint64_t there = search->value[micro->key];

	return there == (search->shown ? search->shown[micro - search->t->micros] : micro->value);
}

/* Nobody wrote the first balance: it is what makes the first read of the account right. */
static bool tells_balance(struct search *search, const struct micro *micro)
{
	if (search->t->model != TRANSACTION_BANK || search->version[micro->key] != NOBODY_WROTE)
		return false;
	note_undo(search, micro->key);
	put(search, micro->key, micro->value, 0);
	return true;
}

/* May nothing that is written be left unread for good? So it is where versions have names. */
static bool has_readers(const struct search *search)
{
	return search->study->unique || search->lengths;
}

static bool refusal_fits(struct search *search, uint32_t transaction)
{
	for (uint32_t i = 0; i < search->t->list[transaction].count; i++) {
		const struct micro *micro = micro_at(search->study, transaction, i);
		bool unknown = micro->kind == MICRO_ADD &&
			       search->version[micro->key] == NOBODY_WROTE;

		charge(search, STEPS_SCAN);
		if (unknown ? micro->condition
			    : condition_is_false(micro, search->value[micro->key]))
			return true;
	}
	return false;
}

static uint32_t *contested_at(const struct search *search, uint32_t key, uint32_t write)
{
	return &search->contested[write == NOBODY_WROTE ? search->study->write_count + key : write];
}

/* A transaction of unknown outcome that no read identifies. It is placed only if that helps. */
static bool is_unobserved(const struct search *search, uint32_t transaction)
{
	if (search->wanted)
		return search->t->list[transaction].returned == NEVER_RETURNED;
	return search->contested && !search->study->happened[transaction] &&
	       !search->t->list[transaction].aborted;
}

/* Marks the change that a bank's read needs in its first differing account, or that a refusal
 * needs. */
static void want_changes_for(struct search *search, uint32_t transaction)
{
	const struct transaction *observer = &search->t->list[transaction];

	for (uint32_t i = 0; must_be_ordered(observer) && i < observer->count; i++) {
		const struct micro *micro = micro_at(search->study, transaction, i);
		int64_t missing = (int64_t)(micro->value - search->value[micro->key]);

		charge(search, STEPS_SCAN);
		if (observer->condition_failed && micro->condition)
			search->wanted[micro->key][0] = search->stamp;
		if (micro->kind != MICRO_READ)
			continue;
		if (search->version[micro->key] == NOBODY_WROTE) {
			search->all_wanted =
				true; /* The read would fix an unknown initial balance. */
		} else if (missing) {
			search->wanted[micro->key][missing > 0] = search->stamp;
			return;
		}
	}
}

/*
 * Transfers commute, so one of unknown outcome can be delayed until just before the read or refusal
 * that needs it. Among those delayed to one read, some transfer moves the first differing account
 * in the right direction, and that one can go first. No other needs to be tried.
 */
static void want_changes(struct search *search)
{
	const struct transaction *list = search->t->list;
	uint32_t head = search->t->count, earliest = NEVER_RETURNED;

	search->stamp++;
	search->all_wanted = false;
	for (uint32_t at = search->next[head]; at != head && list[at].invoked <= earliest;
	     at = search->next[at]) {
		if (search->strict && list[at].returned < earliest)
			earliest = list[at].returned;
		charge(search, STEPS_SCAN);
		want_changes_for(search, at);
	}
}

/* Returns whether the transaction makes a wanted change to an account, or overwrites a version
 * that an unplaced refusal expected. */
static bool is_helpful(struct search *search, uint32_t transaction)
{
	for (uint32_t i = 0; i < search->t->list[transaction].count; i++) {
		const struct micro *micro = micro_at(search->study, transaction, i);

		charge(search, STEPS_SCAN);
		if (micro->kind == MICRO_ADD &&
		    (search->all_wanted ||
		     search->wanted[micro->key][(int64_t)micro->value > 0] == search->stamp))
			return true;
		if (micro->kind == MICRO_WRITE &&
		    *contested_at(search, micro->key, search->version[micro->key]))
			return true;
	}
	return false;
}

static void count_condition(struct search *search, const struct micro *micro, int32_t by)
{
	uint32_t write = write_find(search->study, micro->key, micro->value);

	if (write != NOBODY_WROTE || !micro->value)
		*contested_at(search, micro->key, write) += (uint32_t)by;
}

/* Carries it out where its reads allow it; `reads_only` says whether it changed nothing. */
static bool carry_out(struct search *search, uint32_t transaction, bool *reads_only)
{
	uint32_t undo = search->undo_count;

	*reads_only = true;
	if (search->t->list[transaction].condition_failed)
		return refusal_fits(search, transaction);
	if (is_unobserved(search, transaction) && !is_helpful(search, transaction))
		return false;
	for (uint32_t i = 0; i < search->t->list[transaction].count; i++) {
		const struct micro *micro = micro_at(search->study, transaction, i);

		charge(search, STEPS_SCAN);
		if (micro->kind == MICRO_READ) {
			if (!committed(&search->t->list[transaction]))
				continue;
			if (tells_balance(search, micro))
				*reads_only = false;
			else if (!shows(search, micro))
				goto impossible;
			continue;
		}
		uint32_t first = 0;

		while (micro_at(search->study, transaction, first)->key != micro->key)
			first++;
		bool own = first_look(search, transaction, first);

		charge(search, first + (search->study->unique ? STEPS_FIND : 0));
		if (has_readers(search) && *awaiting(search, micro->key) > own)
			goto impossible;
		note_undo(search, micro->key);
		*reads_only = false;
		if (micro->kind == MICRO_WRITE)
			put(search, micro->key, micro->value,
			    search->study->unique
				    ? write_find(search->study, micro->key, micro->value)
				    : NOBODY_WROTE);
		else if (micro->kind == MICRO_ADD)
			put(search, micro->key, search->value[micro->key] + micro->value,
			    search->version[micro->key]);
		else if (!append(search, micro))
			goto impossible;
	}
	return true;
impossible:
	take_back(search, undo);
	return false;
}

static void count_reads(struct search *search, uint32_t transaction, int32_t by)
{
	for (uint32_t i = 0; has_readers(search) && i < search->t->list[transaction].count; i++) {
		const struct micro *micro = micro_at(search->study, transaction, i);

		charge(search, STEPS_FIND + i);
		if (search->contested && micro->condition &&
		    search->t->list[transaction].condition_failed)
			count_condition(search, micro, by);
		if (!first_look(search, transaction, i))
			continue;
		uint32_t write = search->lengths ? search->lengths[micro->key] + micro->count
				 : !micro->value
					 ? NOBODY_WROTE
					 : write_find(search->study, micro->key, micro->value);
		uint32_t *count = write == NOBODY_WROTE ? &search->first_awaited[micro->key]
							: &search->awaited[write];

		*count = (uint32_t)((int32_t)*count + by);
	}
}

/* A node is placed: so are the helpers that waited for nothing else. */
static void release(struct search *search, uint32_t node)
{
	const struct graph *graph = search->graph;

	for (uint32_t i = graph->first[node]; i < graph->first[node + 1]; i++) {
		uint32_t to = graph->edges[i].to;

		charge(search, 2 * (uint64_t)STEPS_SCAN); /* Includes hold(). */
		if (--search->waits[to] == 0 && to >= graph->transactions)
			release(search, to);
	}
}

static void hold(struct search *search, uint32_t node)
{
	const struct graph *graph = search->graph;

	for (uint32_t i = graph->first[node]; i < graph->first[node + 1]; i++) {
		uint32_t to = graph->edges[i].to;

		if (search->waits[to]++ == 0 && to >= graph->transactions)
			hold(search, to);
	}
}

static void place(struct search *search, uint32_t transaction, uint32_t undo, bool forced)
{
	if (search->graph)
		release(search, transaction);
	search->stack[search->depth++] = (struct placed){transaction, undo, forced, false};
	search->next[search->before[transaction]] = search->next[transaction];
	search->before[search->next[transaction]] = search->before[transaction];
	count_reads(search, transaction, -1);
	toggle(search, (uint64_t)1 << 32 | transaction, 1);
	search->left -= must_be_ordered(&search->t->list[transaction]);
}

/* Takes the last one back. Returns where the list goes on behind it. */
static uint32_t lift(struct search *search)
{
	struct placed placed = search->stack[--search->depth];
	uint32_t transaction = placed.transaction;

	search->next[search->before[transaction]] = transaction;
	search->before[search->next[transaction]] = transaction;
	if (search->graph)
		hold(search, transaction);
	count_reads(search, transaction, 1);
	toggle(search, (uint64_t)1 << 32 | transaction, 1);
	take_back(search, placed.undo);
	search->left += must_be_ordered(&search->t->list[transaction]);
	return search->next[transaction];
}

static uint32_t earliest_before(struct search *search, uint32_t transaction)
{
	uint32_t head = search->t->count, earliest = NEVER_RETURNED;
	uint64_t scanned = 0;

	for (uint32_t i = search->next[head]; i != transaction; i = search->next[i], scanned++)
		if (search->t->list[i].returned < earliest)
			earliest = search->t->list[i].returned;
	charge(search, STEPS_SCAN * scanned);
	return earliest;
}

/* Places the next transaction that fits, starting at `at`, or returns false. Unobserved
 * transactions are rarely needed, so they are tried in a second pass over the list. */
static bool advance(struct search *search, uint32_t at, bool second_pass)
{
	uint32_t head = search->t->count;
	uint32_t earliest = search->strict ? earliest_before(search, at) : NEVER_RETURNED;

	if (second_pass && search->wanted)
		want_changes(search);
	for (; at != head && search->t->list[at].invoked <= earliest; at = search->next[at]) {
		uint32_t undo = search->undo_count;
		bool reads_only;

		charge(search, STEPS_SCAN);
		if (search->limit)
			return false;
		if (search->strict && search->t->list[at].returned < earliest)
			earliest = search->t->list[at].returned;
		if (is_unobserved(search, at) != second_pass ||
		    (search->graph && search->waits[at]) || !carry_out(search, at, &reads_only))
			continue;
		place(search, at, undo, reads_only);
		if (keep_in_mind(search))
			return true;
		lift(search);
		if (reads_only)
			return false;
	}
	return (search->contested || search->wanted) && !second_pass &&
	       advance(search, search->next[head], true);
}

/* Takes the oldest unplaced transaction out of the list if its outcome is unknown and it has
 * outlived `lifetime`. Returns false if there is none. */
static bool expire_oldest(struct search *search)
{
	const uint32_t head = search->t->count, oldest = search->next[head];
	uint32_t due = oldest;

	if (!search->lifetime)
		return false;
	while (due != head && is_unobserved(search, due)) {
		charge(search, STEPS_SCAN);
		due = search->next[due];
	}
	if (search->reads_before[due] - search->reads_before[oldest] <= search->lifetime)
		return false;
	place(search, oldest, search->undo_count, true);
	search->stack[search->depth - 1].expired = true;
	return true;
}

static enum legality run(struct search *search)
{
	uint32_t head = search->t->count, at = search->next[head];
	bool second_pass = false;

	while (search->left) {
		if (advance(search, at, second_pass)) {
			while (expire_oldest(search))
				continue;
			at = search->next[head];
			second_pass = false;
			continue;
		}
		struct placed last;

		do {
			if (search->limit || !search->depth)
				return search->limit ? UNDECIDED : ILLEGAL;
			last = search->stack[search->depth - 1];
			at = lift(search);
		} while (last.forced);
		second_pass = is_unobserved(search, last.transaction);
	}
	return LEGAL;
}

/* Helpers for which nothing waits from the start are placed before all. */
static void wait_for_edges(struct search *search)
{
	const struct graph *graph = search->graph;
	uint32_t *incoming;

	search->waits = study_room(graph->nodes, sizeof(uint32_t));
	incoming = study_room(graph->nodes, sizeof(uint32_t));
	for (uint32_t i = 0; i < graph->count; i++) {
		search->waits[graph->edges[i].to]++;
		incoming[graph->edges[i].to]++;
	}
	for (uint32_t node = graph->transactions; node < graph->nodes; node++)
		if (!incoming[node])
			release(search, node);
	free(incoming);
}

/* Of lists, versions are lengths, and what a read shows is kept as a digest. */
static void measure_lists(struct search *search)
{
	const struct transactions *t = search->t;
	uint32_t lengths = 0;

	search->lengths = study_room(t->keys, sizeof(uint32_t));
	search->shown = study_room(t->micro_count, sizeof(uint64_t));
	for (uint32_t key = 1; key <= t->keys; key++) {
		search->lengths[key] = lengths;
		search->version[key] = 0;
		lengths += search->study->lineages[key].seen_length + 2;
	}
	free(search->awaited);
	search->awaited = study_room(lengths, sizeof(uint32_t));
	for (size_t i = 0; i < t->micro_count; i++)
		for (uint32_t n = 0; t->micros[i].kind == MICRO_READ && n < t->micros[i].count; n++)
			search->shown[i] = grown(search->shown[i],
						 t->values[t->micros[i].first + n]);
}

/* Can anybody have seen what it wrote? If not, it need not have happened. */
static bool may_be_seen(const struct study *study, uint32_t transaction)
{
	if (study->unique || !of_lists(study->transactions) ||
	    committed(&study->transactions->list[transaction]))
		return !study->unique || study->happened[transaction];
	for (uint32_t i = 0; i < study->transactions->list[transaction].count; i++) {
		const struct micro *micro = micro_at(study, transaction, i);
		const struct lineage *object = &study->lineages[micro->key];

		if (!check_budget_spend(study->budget, object->seen_length))
			return true;
		for (uint32_t n = 0; micro->kind != MICRO_READ && n < object->seen_length; n++)
			if (object->longest[n] == micro->value)
				return true;
	}
	return false;
}

static void search_open(struct search *search, const struct study *study, const struct graph *graph,
			bool strict)
{
	const struct transactions *t = study->transactions;
	uint64_t memory = study->memory ? study->memory : MEMORY_DEFAULT;
	uint32_t last = t->count;

	*search = (struct search){
		.study = study, .graph = graph, .t = t, .strict = strict, .seen_most = 1024};
	/* While the table doubles, the old and the new one both exist. */
	while (search->seen_most * 3 * sizeof(struct configuration) <= memory)
		search->seen_most *= 2;
	search->next = study_room(t->count, sizeof(uint32_t));
	search->before = study_room(t->count, sizeof(uint32_t));
	search->value = study_room(t->keys, sizeof(uint64_t));
	search->version = study_room(t->keys, sizeof(uint32_t));
	search->awaited = study_room(study->write_count, sizeof(uint32_t));
	search->first_awaited = study_room(t->keys, sizeof(uint32_t));
	search->stack = study_room(t->count, sizeof(struct placed));
	for (uint32_t key = 1; key <= t->keys; key++) {
		search->version[key] = t->has_initial_balance ? 0 : NOBODY_WROTE;
		search->value[key] = (uint64_t)t->initial_balance;
	}
	for (uint32_t i = 0; i < t->count && study->unique && !of_lists(t) && !search->contested;
	     i++)
		if (t->list[i].condition_failed)
			search->contested = study_room((size_t)study->write_count + t->keys,
						       sizeof(uint32_t));
	if (t->model == TRANSACTION_BANK)
		search->wanted = study_room(t->keys, sizeof(*search->wanted));
	if (of_lists(t))
		measure_lists(search);
	for (uint32_t i = 0; i < t->count; i++) {
		if (t->list[i].aborted ? !t->list[i].condition_failed
				       : !search->contested && !may_be_seen(study, i))
			continue;
		search->next[last] = i;
		search->before[i] = last;
		last = i;
		count_reads(search, i, 1);
		search->left += must_be_ordered(&t->list[i]);
	}
	search->next[last] = t->count;
	search->before[t->count] = last;
	if (graph)
		wait_for_edges(search);
}

static void search_close(struct search *search)
{
	free(search->waits);
	free(search->contested);
	free(search->wanted);
	free(search->next);
	free(search->before);
	free(search->value);
	free(search->version);
	free(search->awaited);
	free(search->first_awaited);
	free(search->lengths);
	free(search->shown);
	free(search->stack);
	free(search->undos);
	free(search->seen);
}

/* With a lifetime, only the result LEGAL is certain. */
static enum legality search_once(struct study *study, const struct graph *graph, bool strict,
				 uint32_t lifetime, const uint32_t *reads_before)
{
	struct transactions_finding *finding = study->finding;
	struct search search;

	search_open(&search, study, graph, strict);
	search.lifetime = lifetime;
	search.reads_before = reads_before;
	enum legality legality = run(&search);

	finding->configurations += search.seen_count;
	if (legality == UNDECIDED && !finding->limit && !lifetime)
		finding->limit = search.limit;
	if (legality == LEGAL) {
		finding->order_count = 0;
		for (uint32_t i = 0; i < search.depth; i++)
			if (!search.t->list[search.stack[i].transaction].aborted &&
			    !search.stack[i].expired)
				finding->order[finding->order_count++] =
					search.stack[i].transaction;
	}
	search_close(&search);
	return legality;
}

/*
 * A transfer of unknown outcome stays available until the end, and every dead end tries the subsets
 * of those transfers. Most take effect soon or never, so the first searches let them expire.
 */
static bool finds_order_with_expiry(struct study *study, const struct graph *graph)
{
	enum { LIFETIME_FIRST = 16, LIFETIME_LAST = 256, LIFETIME_FACTOR = 4, BUDGET_PARTS = 6 };
	const struct transactions *t = study->transactions;
	uint32_t *reads_before = study_room((size_t)t->count + 1, sizeof(uint32_t));
	uint32_t longest = 0; /* The reads that follow the first unknown outcome. */
	bool found = false, any_unknown = false;

	for (uint32_t i = 0; i < t->count; i++) {
		const bool reads = committed(&t->list[i]) && transaction_only_reads(t, &t->list[i]);

		any_unknown |= !t->list[i].aborted && t->list[i].returned == NEVER_RETURNED;
		reads_before[i + 1] = reads_before[i] + reads;
		longest += any_unknown && reads;
	}
	for (uint32_t lifetime = LIFETIME_FIRST;
	     !found && lifetime <= LIFETIME_LAST && lifetime < longest;
	     lifetime *= LIFETIME_FACTOR) {
		const uint64_t withheld = check_budget_limit(study->budget,
							     study->budget->steps / BUDGET_PARTS);
		const enum legality legality = search_once(study, graph, true, lifetime,
							   reads_before);

		check_budget_restore(study->budget, withheld);
		found = legality == LEGAL;
		if (legality == UNDECIDED)
			break; /* A longer lifetime would cost more still. */
	}
	free(reads_before);
	return found;
}

enum legality serial_search(struct study *study, const struct graph *graph, bool strict)
{
	if (strict && study->transactions->model == TRANSACTION_BANK &&
	    finds_order_with_expiry(study, graph))
		return LEGAL;
	return search_once(study, graph, strict, 0, NULL);
}

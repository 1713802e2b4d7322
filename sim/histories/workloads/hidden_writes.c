/*
 * The search for *hidden writes*: requests with an unknown outcome, of which no result shows a
 * value. Each may take effect once, whole, in a free revision above those that preceded it.
 *
 * A key has a timeline of facts, which set or observe its presence. A *flaw* is an observation that
 * differs from the fact before it. The search repairs a flaw by choosing the last hidden write
 * between the two, whose other keys may get new flaws. At a dead end, it returns to the latest
 * choice that contributed to it (conflict-directed backjumping).
 *
 * Revisions may skip, so the free ones that no result distinguishes form one *gap*.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/histories/workloads/revisions.h"

enum { SCAN_STEPS = 10, LOOKUP_STEPS = 150 }; /* Of the work budget. */

struct key_fact {
	struct change change; /* Of a hidden write, it has the last revision of the gap. */
	bool observes;
	struct choice *choice; /* NULL if the history states the fact. */
	struct key_fact *before, *after;
	struct key_fact *unchecked; /* The next one on the stack of possible flaws. */
};

struct gap {
	uint64_t room;
	uint32_t used;
	struct choice *newest;
};

struct hidden {
	int64_t floor;          /* Its revision is higher. */
	struct key_fact *facts; /* One for each pair. NULL unless the request is hidden. */
	uint32_t count;
	struct text shape;   /* The keys that it writes and deletes. */
	struct hidden *twin; /* The next one with the same shape. */
	struct choice *choice;
};

/* The repair of one flaw. It tries the latest request first, and that in its earliest gap. */
struct choice {
	struct key_fact *flaw, *unchecked;
	size_t untried; /* The end of the remaining candidates. */
	struct hidden *request;
	size_t gap, gap_end;
	uint32_t tried_orders, order; /* `order` is its position among the writes of the gap. */
	struct choice *older;         /* In the same gap. */
	struct choice **culprits;     /* The earlier choices that exclude an option, in order. */
	size_t culprit_count;
};

struct search {
	struct revisions *revisions;
	struct check_budget *budget;
	struct key_fact *facts;      /* The stated ones, between two sentinels. */
	struct changes quiet_bounds; /* By key: `after` and `until` of each span, in turn. */
	struct hidden *requests;     /* By call. */
	struct gap *gaps;
	struct changes gap_ends;
	struct choice *choices;
	struct key_fact *unchecked;
};

/* ---- Facts and requests ---------------------------------------------------------------------- */

/* Deletions come first in each key. */
static int order_candidates(const void *left, const void *right)
{
	const struct change *a = left, *b = right;

	if (a->key == b->key && change_is_deletion(a) != change_is_deletion(b))
		return change_is_deletion(a) ? -1 : 1;
	return change_order_by_key(a, b);
}

/* These two also order equal revisions, so that nothing depends on the algorithm of qsort(). */
static int order_all_candidates(const void *left, const void *right)
{
	const struct change *a = left, *b = right;
	int order = order_candidates(a, b);

	return order ? order : order_of(a->witness->invoked, b->witness->invoked);
}

static int order_facts(const void *left, const void *right)
{
	const struct change *a = left, *b = right;
	int order = change_order_by_key(a, b);

	return order                      ? order
	       : !a->writer != !b->writer ? !a->writer - !b->writer
					  : order_all_candidates(a, b);
}

static struct hidden *request_of(const struct search *search, const struct change *pair)
{
	return &search->requests[pair->writer - search->revisions->check->recording->calls];
}

static void list_requests(struct search *search)
{
	const uint32_t calls = search->revisions->check->recording->count;
	struct changes *hidden = &search->revisions->hidden;
	uint32_t *latest = array_new((size_t)calls + 1, sizeof(*latest)); /* By shape. */
	struct names shapes = {0};

	changes_sort(hidden, order_all_candidates);
	for (size_t i = 0; i < hidden->count; i++) {
		const struct change *pair = &hidden->items[i];
		struct hidden *request = request_of(search, pair);

		if (!request->facts)
			request->facts = array_new(pair->writer->asked.size,
						   sizeof(struct key_fact));
		request->floor = pair->revision;
		request->facts[request->count++].change = *pair;
		text_add(&request->shape, "%" PRId64 "%c", pair->key,
			 change_is_deletion(pair) ? 'd' : 'w');
	}
	for (uint32_t i = calls; i-- > 0;) {
		struct hidden *request = &search->requests[i];
		const struct datum shape = datum_of_text(DATUM_STRING, request->shape.bytes,
							 request->shape.size);
		uint32_t *next = &latest[request->facts ? names_of(&shapes, &shape) : 0];

		request->twin = *next ? &search->requests[*next] : NULL;
		*next = i;
	}
	names_free(&shapes);
	free(latest);
}

static int order_spans(const void *left, const void *right)
{
	const struct quiet_span *a = left, *b = right;

	return a->first != b->first ? order_of(a->first, b->first)
	       : a->last != b->last ? order_of(a->last, b->last)
				    : order_of(a->after, b->after);
}

static void merge_spans(struct quiet_spans *spans)
{
	if (!spans->count)
		return;
	struct quiet_span *kept = spans->items;

	qsort(spans->items, spans->count, sizeof(*kept), order_spans);
	for (const struct quiet_span *span = kept + 1; span < spans->items + spans->count; span++)
		if (span->first != kept->first || span->last != kept->last ||
		    span->after > kept->until)
			*++kept = *span;
		else if (span->until > kept->until)
			kept->until = span->until;
	spans->count = (size_t)(kept - spans->items) + 1;
}

/* Splits the spans by the keys of requests. */
static void split_spans(struct search *search, struct quiet_spans *spans, struct quiet_spans *split)
{
	const struct changes *keys = &search->revisions->unknown_keys;

	merge_spans(spans);
	for (size_t n = 0; n < spans->count; n++) {
		const struct quiet_span *span = &spans->items[n];

		for (size_t i = changes_rank(keys, (struct change){.key = span->first},
					     change_order_by_key, false);
		     i < keys->count && keys->items[i].key <= span->last &&
		     check_budget_spend(search->budget, LOOKUP_STEPS);
		     i++)
			quiet_spans_add(split,
					(struct quiet_span){keys->items[i].key, keys->items[i].key,
							    span->after, span->until});
	}
}

static void list_quiet_bounds(struct search *search, bool with_watches)
{
	struct quiet_spans spans = {0};

	split_spans(search, &search->revisions->read_spans, &spans);
	if (with_watches)
		split_spans(search, &search->revisions->watched_spans, &spans);
	merge_spans(&spans);
	for (size_t i = 0; i < 2 * spans.count; i++) {
		const struct quiet_span *span = &spans.items[i / 2];

		changes_add(&search->quiet_bounds,
			    (struct change){i % 2 ? span->until : span->after, .key = span->first});
	}
	free(spans.items);
}

/* Returns whether a result shows that the key did not change in this revision. */
static bool is_quiet(const struct search *search, const struct change *change)
{
	return changes_rank(&search->quiet_bounds, *change, change_order_by_key, false) % 2 &&
	       revisions_index_of(search->revisions, change) == SIZE_MAX;
}

static void list_gaps(struct search *search)
{
	const struct revisions *revisions = search->revisions;
	const struct changes *lists[] = {&revisions->facts, &revisions->hidden,
					 &search->quiet_bounds};
	struct changes bounds = {0}; /* The key is 0 if a known write has the revision. */
	/* Revisions start at 0, unless a known change has a negative one. */
	int64_t previous = revisions_first_after(revisions, -1) ? REVISION_NONE : -1;

	for (size_t n = 0; n < sizeof(lists) / sizeof(lists[0]); n++)
		for (size_t i = 0; i < lists[n]->count; i++)
			changes_add(&bounds,
				    (struct change){lists[n]->items[i].revision,
						    .key = n || !lists[n]->items[i].writer});
	changes_sort(&bounds, change_order_by_revision);
	search->gaps = array_new(bounds.count + 1, sizeof(*search->gaps));
	for (size_t i = 0; i < bounds.count; i++) {
		if (bounds.items[i].revision <= previous)
			continue;
		const int64_t last = bounds.items[i].revision - !bounds.items[i].key;

		search->gaps[search->gap_ends.count].room = (uint64_t)last - (uint64_t)previous;
		if (last > previous)
			changes_add(&search->gap_ends, (struct change){.revision = last});
		previous = bounds.items[i].revision;
	}
	free(bounds.items);
}

static bool is_flaw(const struct key_fact *fact)
{
	const struct change *before = &fact->before->change;

	return fact->observes && change_is_deletion(&fact->change) !=
					 (!before->value || before->key != fact->change.key ||
					  change_is_deletion(before));
}

/* Links the stated facts, and stacks their flaws with the lowest revision on top. */
static void list_facts(struct search *search)
{
	const struct changes *stated = &search->revisions->facts;
	struct changes flaws = {0}; /* Their keys are indices of facts. */

	search->facts = array_new(stated->count + 2, sizeof(*search->facts));
	for (size_t i = 1; i <= stated->count + 1; i++) {
		struct key_fact *fact = &search->facts[i];

		fact->before = fact - 1;
		fact->before->after = fact;
		if (i > stated->count)
			break;
		fact->change = stated->items[i - 1];
		fact->observes = !fact->change.writer || is_quiet(search, &fact->change);
		if (is_flaw(fact))
			changes_add(&flaws,
				    (struct change){fact->change.revision, .key = (int64_t)i});
	}
	changes_sort(&flaws, change_order_by_revision);
	for (size_t i = flaws.count; i-- > 0;) {
		search->facts[flaws.items[i].key].unchecked = search->unchecked;
		search->unchecked = &search->facts[flaws.items[i].key];
	}
	free(flaws.items);
}

/* ---- The search ------------------------------------------------------------------------------ */

static void blame(struct search *search, struct choice *choice, struct choice *culprit)
{
	size_t i = 0;

	if (!culprit || culprit == choice)
		return;
	assert(culprit < choice);
	while (i < choice->culprit_count && choice->culprits[i] < culprit)
		i++;
	check_budget_spend(search->budget, SCAN_STEPS + choice->culprit_count);
	if (i < choice->culprit_count && choice->culprits[i] == culprit)
		return;
	choice->culprits = array_reserve(choice->culprits, choice->culprit_count, 1,
					 sizeof(struct choice *));
	memmove(&choice->culprits[i + 1], &choice->culprits[i],
		(choice->culprit_count++ - i) * sizeof(struct choice *));
	choice->culprits[i] = culprit;
}

static void undo(struct search *search, struct choice *choice)
{
	struct gap *gap = &search->gaps[choice->gap];

	assert(gap->newest == choice);
	gap->newest = choice->older;
	gap->used--;
	for (struct choice *other = gap->newest; other; other = other->older)
		other->order -= other->order > choice->order;
	for (uint32_t i = 0; i < choice->request->count; i++) {
		struct key_fact *fact = &choice->request->facts[i];

		fact->before->after = fact->after;
		fact->after->before = fact->before;
	}
	choice->request->choice = NULL;
	search->unchecked = choice->unchecked;
}

static void insert(struct search *search, struct key_fact *fact)
{
	struct key_fact *after = search->facts + 1 +
				 changes_rank(&search->revisions->facts, fact->change,
					      change_order_by_key, false);

	for (; after->before->choice; after = after->before) {
		const int order = change_order_by_key(&after->before->change, &fact->change);

		if (order < 0 || (!order && after->before->choice->order <= fact->choice->order))
			break;
		check_budget_spend(search->budget, SCAN_STEPS);
	}
	fact->before = after->before;
	fact->after = after;
	fact->before->after = after->before = fact;
	fact->unchecked = search->unchecked;
	search->unchecked = fact;
}

/* Executes the choice, unless it misses its flaw or overwrites the repair of another. */
static bool apply(struct search *search, struct choice *choice)
{
	struct gap *gap = &search->gaps[choice->gap];
	bool fits = true;

	check_budget_spend(search->budget, (uint64_t)SCAN_STEPS * gap->used);
	for (struct choice *other = gap->newest; other; other = other->older)
		other->order += other->order >= choice->order;
	choice->older = gap->newest;
	choice->request->choice = gap->newest = choice;
	gap->used++;
	for (uint32_t i = 0; i < choice->request->count; i++) {
		struct key_fact *fact = &choice->request->facts[i];

		fact->choice = choice;
		fact->change.revision = search->gap_ends.items[choice->gap].revision;
		fact->observes = is_quiet(search,
					  &fact->change); /* It must find no key to delete. */
		insert(search, fact);
		struct choice *other = fact->before->choice;

		if (fits && other && other != choice && !fact->observes &&
		    other->flaw == fact->after) {
			blame(search, choice, other);
			fits = false;
		}
	}
	if (fits && choice->flaw->before->choice == choice)
		return true;
	undo(search, choice);
	return false;
}

static bool may_use_gap(struct search *search, struct choice *choice)
{
	const struct hidden *request = choice->request;
	const struct gap *gap = &search->gaps[choice->gap];

	for (uint32_t i = 0; i < request->count; i++) {
		struct change change = request->facts[i].change;

		change.revision = search->gap_ends.items[choice->gap].revision;
		if (!check_budget_spend(search->budget, LOOKUP_STEPS) ||
		    ((!change_is_deletion(&change) || change.key == choice->flaw->change.key) &&
		     is_quiet(search, &change)))
			return false;
	}
	if (gap->used < gap->room)
		blame(search, choice, request->choice);
	else
		for (struct choice *other = gap->newest; other; other = other->older)
			blame(search, choice, other);
	return gap->used < gap->room && !request->choice;
}

static size_t gaps_up_to(const struct search *search, int64_t revision)
{
	return changes_rank(&search->gap_ends, (struct change){.revision = revision},
			    change_order_by_revision, true);
}

/* Selects the next request and its gaps. An unused twin is at least as good in later gaps. */
static bool next_request(struct search *search, struct choice *choice)
{
	const struct change *flaw = &choice->flaw->change;
	const struct key_fact *from = choice->flaw->before;
	const struct change *pair = choice->untried
					    ? &search->revisions->hidden.items[--choice->untried]
					    : NULL;

	if (!pair || pair->key != flaw->key || change_is_deletion(pair) != change_is_deletion(flaw))
		return false;
	choice->request = request_of(search, pair);
	const struct hidden *twin = choice->request->twin;
	int64_t after = pair->revision;

	while (check_budget_spend(search->budget, SCAN_STEPS) && twin && twin->choice)
		twin = twin->twin;
	const int64_t until = twin && twin->floor < flaw->revision ? twin->floor : flaw->revision;

	if (from->change.value && from->change.key == flaw->key && from->change.revision > after)
		after = from->change.revision - (from->choice != NULL);
	choice->gap = after < until ? gaps_up_to(search, after) : 0;
	choice->gap_end = after < until ? gaps_up_to(search, until) : 0;
	return search->budget->steps != 0;
}

static bool apply_next_option(struct search *search, struct choice *choice)
{
	do {
		for (; choice->gap < choice->gap_end; choice->gap++, choice->tried_orders = 0) {
			const uint32_t used = search->gaps[choice->gap].used;

			while (choice->tried_orders <= used && may_use_gap(search, choice)) {
				choice->order = used - choice->tried_orders++;
				if (apply(search, choice))
					return true;
			}
		}
	} while (next_request(search, choice));
	return false;
}

static struct key_fact *next_flaw(struct search *search)
{
	for (struct key_fact *fact; (fact = search->unchecked); search->unchecked = fact->unchecked)
		if (is_flaw(fact) || (fact->choice && is_flaw(fact->after)))
			return is_flaw(fact) ? fact : fact->after;
	return NULL;
}

/* Returns NULL if all flaws are repaired, or else the latest stated one that it has reached. */
static const struct key_fact *repair_flaws(struct search *search)
{
	const struct key_fact *latest = search->unchecked;
	struct choice *choice = search->choices;

	for (struct key_fact *flaw; (flaw = next_flaw(search)); choice++) {
		if (!search->unchecked->choice && flaw->change.revision > latest->change.revision)
			latest = flaw;
		*choice = (struct choice){flaw, search->unchecked, .culprits = choice->culprits,
					  .untried = changes_rank(&search->revisions->hidden,
								  flaw->change, order_candidates,
								  false)};
		blame(search, choice, flaw->choice);
		if (flaw->before->change.key == flaw->change.key)
			blame(search, choice, flaw->before->choice);
		while (!apply_next_option(search, choice)) {
			const struct choice *failed = choice;

			if (!failed->culprit_count || !search->budget->steps)
				return latest;
			while (choice > failed->culprits[failed->culprit_count - 1])
				undo(search, --choice);
			for (size_t i = 0; i < failed->culprit_count; i++)
				blame(search, choice, failed->culprits[i]);
		}
	}
	return NULL;
}

/* Each flaw of a key needs its own request. The search would try all ways to fall one short. */
static void count_requests(const struct search *search, struct changes *unexplained)
{
	const struct changes *hidden = &search->revisions->hidden;
	size_t *taken = array_new(hidden->count + 1, sizeof(*taken)); /* By the first candidate. */

	for (const struct key_fact *flaw = search->unchecked; flaw; flaw = flaw->unchecked) {
		const struct change lowest = {INT64_MIN, flaw->change.key,
					      .value = flaw->change.value};
		const size_t first = changes_rank(hidden, lowest, order_candidates, false);
		const struct change *before = &flaw->before->change;
		const bool has_room = !before->value ||
				      change_order_by_key(before, &flaw->change) < 0;

		if (has_room && first + taken[first] <
					changes_rank(hidden, flaw->change, order_candidates, false))
			taken[first]++;
		else
			changes_add(unexplained, flaw->change);
	}
	free(taken);
}

struct changes hidden_writes_place(struct revisions *revisions, bool with_watches)
{
	const size_t calls = (size_t)revisions->check->recording->count + 1;
	struct search search = {revisions, revisions->check->budget,
				.requests = array_new(calls, sizeof(struct hidden)),
				.choices = array_new(calls, sizeof(struct choice))};
	struct changes unexplained = {0};

	changes_sort(&revisions->facts, order_facts);
	list_requests(&search);
	list_quiet_bounds(&search, with_watches);
	list_facts(&search);
	count_requests(&search, &unexplained);
	if (search.unchecked && !unexplained.count) {
		list_gaps(&search);
		const struct key_fact *flaw = repair_flaws(&search);

		if (flaw && search.budget->steps)
			changes_add(&unexplained, flaw->change);
	}
	for (size_t i = 0; i < calls; i++) {
		free(search.requests[i].facts);
		free(search.requests[i].shape.bytes);
		free(search.choices[i].culprits);
	}
	free(search.requests);
	free(search.choices);
	free(search.facts);
	free(search.gaps);
	free(search.gap_ends.items);
	free(search.quiet_bounds.items);
	return unexplained;
}

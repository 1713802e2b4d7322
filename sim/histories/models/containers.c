/*
 * The models of queues and stacks. A drain is not atomic: it dequeues until the container is empty.
 * It becomes one dequeue for each element, and one that finds nothing. These are concurrent with
 * each other, which allows more orders than the drain had. If no other event falls within the
 * drain, they keep the order of its result instead.
 */
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/histories/models/history_model.h"
#include "sim/histories/record.h"

/* Each container accepts both sets of names: "push" means "enqueue". */
static int container_operation(const char *name)
{
	const int index = model_operation(&model_queue, name);

	return index >= 0 ? index : model_operation(&model_stack, name);
}

/* ---- Results that are not elements ----------------------------------------------------------- */

static bool means_empty(const struct datum *result)
{
	char plain[RECORD_NAME_MAX];

	record_plain_name(result, plain);
	return result->kind == DATUM_FALSE || (result->kind == DATUM_STRING && !result->size) ||
	       (result->kind == DATUM_NUMBER && result->number == -1) || !strcmp(plain, "empty");
}

/* Reads a result such as "empty", -1 or "timeout" by its meaning, unless it is also an element. */
static void normalize(struct recording *recording)
{
	struct names elements = {0};

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (recorded_call_is(recording, call, "enqueue") ||
		    recorded_call_is(recording, call, "push"))
			names_of(&elements, &call->asked);
	}
	for (uint32_t i = 0; i < recording->count; i++) {
		struct recorded_call *call = &recording->calls[i];
		enum event_type outcome = EVENT_OK;

		if (call->answer != ANSWER_OK || names_find(&elements, &call->told) ||
		    !(recorded_call_is(recording, call, "dequeue") ||
		      recorded_call_is(recording, call, "pop")))
			continue;
		if (means_empty(&call->told) && !datum_says(&call->told, "empty") &&
		    !recording->assumption.line)
			call_trouble(recording, call, true,
				     "no client had added this result, so it is assumed to mean an "
				     "empty container; record nil to confirm that",
				     &recording->assumption);
		if (means_empty(&call->told))
			call->told = (struct datum){.kind = DATUM_NIL};
		else if (format_has_records(recording->format))
			record_parse_outcome(NULL, call->told, &outcome);
		if (outcome != EVENT_OK)
			recording_set_answer(recording, call,
					     outcome == EVENT_FAIL ? ANSWER_FAIL : ANSWER_UNKNOWN);
	}
	names_free(&elements);
}

/* ---- Drains ---------------------------------------------------------------------------------- */

struct expansion {
	const struct recording *recording;
	struct object_history *object;
	bool total; /* The model is total-queue. */
	struct operation *list;
	size_t count;
	bool *busy; /* By position: an operation begins or ends there. */
	struct key_totals {
		int64_t left; /* Enqueues, less the elements returned. */
		const struct operation *last_drain;
	} * keys;
};

static void append(struct expansion *expansion, struct operation operation)
{
	expansion->list = array_reserve(expansion->list, expansion->count, 1, sizeof(operation));
	expansion->list[expansion->count++] = operation;
}

static uint32_t drained_count(const struct recorded_call *call)
{
	return call->told.kind == DATUM_LIST || call->told.kind == DATUM_SET ? call->told.size : 0;
}

static const char *problem_of(const struct model *model, const struct told *told,
			      const struct datum *result)
{
	if (told->operation == QUEUE_ENQUEUE && !told->value && model != &model_queue)
		return "an element must not be nil, because that means an empty container";
	if (told->operation != QUEUE_DRAIN || result->kind == DATUM_NIL ||
	    result->kind == DATUM_WORD)
		return NULL;
	return result->kind == DATUM_LIST || result->kind == DATUM_SET
		       ? NULL
		       : "the result must be a list of the elements that were removed";
}

static void survey(struct expansion *expansion, const struct operation *operation)
{
	const struct told *told = &operation->told;
	struct key_totals *key = &expansion->keys[told->key];

	expansion->busy[operation->invoked] = true;
	key->left += told->operation == QUEUE_ENQUEUE;
	if (!told->answered)
		return;
	expansion->busy[operation->returned] = true;
	key->left -= told->operation == QUEUE_DEQUEUE && told->result;
	if (told->operation != QUEUE_DRAIN)
		return;
	key->left -= drained_count(&expansion->recording->calls[operation->source]);
	key->last_drain = operation;
}

static bool runs_alone(const struct expansion *expansion, const struct operation *drain)
{
	uint32_t position = drain->invoked + 1;

	while (!expansion->busy[position])
		position++;
	return position == drain->returned;
}

/* In a table, the cell `a` is a string, but the items of the cell `[a,b]` are words. */
static uint32_t drained_element(struct names *values, const struct datum *item)
{
	struct datum string = *item;

	string.kind = item->kind == DATUM_WORD ? DATUM_STRING : item->kind;
	return names_of(values,
			!names_find(values, item) && names_find(values, &string) ? &string : item);
}

static void expand_completed(struct expansion *expansion, const struct operation *drain)
{
	const struct recorded_call *call = &expansion->recording->calls[drain->source];
	struct operation dequeue = *drain;

	dequeue.told.operation = QUEUE_DEQUEUE;
	if (call->told.kind == DATUM_LIST && runs_alone(expansion, drain))
		dequeue.returned = drain->invoked;
	for (uint32_t i = 0; i < drained_count(call); i++) {
		dequeue.told.result = drained_element(&expansion->object->values,
						      &call->told.items[i]);
		if (dequeue.told.result)
			append(expansion, dequeue);
	}
	/* In a total-queue, any client may still receive an element after this drain. */
	dequeue.told.result = 0;
	dequeue.returned = expansion->total ? expansion->recording->events : drain->returned;
	if (!expansion->total || expansion->keys[drain->told.key].last_drain == drain)
		append(expansion, dequeue);
}

/* The first drain with an unknown outcome may take all elements that no other operation returns. */
static void expand_unknown(struct expansion *expansion, const struct operation *drain)
{
	struct operation dequeue = *drain;

	dequeue.told.operation = QUEUE_DEQUEUE;
	for (int64_t *left = &expansion->keys[drain->told.key].left; *left > 0; --*left)
		append(expansion, dequeue);
}

/* ---- Deliveries ------------------------------------------------------------------------------ */

/* Numbers the pairs of a key and an element from 1. */
static uint32_t element_number(struct names *numbers, uint64_t key, uint64_t element)
{
	return names_of(numbers, &(struct datum){.kind = DATUM_NUMBER,
						 .number = (int64_t)(key << 32 | element)});
}

/* Keeps one delivery for each enqueue. A repeated one can only make the response earlier. */
static void merge_redeliveries(struct expansion *expansion)
{
	struct operation *list = expansion->list;
	struct delivery {
		uint32_t enqueues, kept;
		size_t last;
	} *deliveries = array_new(expansion->count + 1, sizeof(*deliveries));
	struct names numbers = {0};
	size_t count = 0;

	for (size_t i = 0; i < expansion->count; i++)
		if (list[i].told.operation == QUEUE_ENQUEUE)
			deliveries[element_number(&numbers, list[i].told.key, list[i].told.value)]
				.enqueues++;
	for (size_t i = 0; i < expansion->count; i++) {
		const struct told *told = &list[i].told;
		struct delivery *delivery =
			&deliveries[told->result ? element_number(&numbers, told->key, told->result)
						 : 0];

		if (told->result && delivery->kept && delivery->kept >= delivery->enqueues) {
			if (list[i].returned < list[delivery->last].returned)
				list[delivery->last].returned = list[i].returned;
			continue;
		}
		delivery->kept++;
		delivery->last = count;
		list[count++] = list[i];
	}
	expansion->count = count;
	names_free(&numbers);
	free(deliveries);
}

static void expand(struct expansion *expansion, const struct operation *operation)
{
	const struct told *told = &operation->told;

	if (told->operation == QUEUE_DRAIN && told->answered)
		expand_completed(expansion, operation);
	else if (told->operation == QUEUE_DRAIN)
		expand_unknown(expansion, operation);
	else if (!expansion->total || told->operation == QUEUE_ENQUEUE || told->result)
		append(expansion, *operation);
}

/* Replaces each drain by dequeues. For total-queue, removes the unconstrained operations. */
static bool complete(const struct recording *recording, const struct model *model,
		     struct object_history *object, struct trouble *trouble)
{
	const size_t count = object->history.count;

	for (size_t i = 0; i < count; i++) {
		const struct told *told = &object->operations[i].told;
		const struct recorded_call *call = &recording->calls[object->operations[i].source];
		const char *problem = problem_of(model, told, &call->told);

		if (problem)
			return call_trouble(recording, call, told->operation == QUEUE_DRAIN,
					    problem, trouble);
	}
	struct expansion expansion = {
		.recording = recording,
		.object = object,
		.total = model == &model_total_queue,
		.busy = array_new((size_t)recording->events + 1, sizeof(bool)),
		.keys = array_new((size_t)recording->keys.count + 1, sizeof(*expansion.keys))};

	for (size_t i = 0; i < count; i++)
		survey(&expansion, &object->operations[i]);
	for (size_t i = 0; i < count; i++)
		expand(&expansion, &object->operations[i]);
	if (expansion.total)
		merge_redeliveries(&expansion);
	free(expansion.busy);
	free(expansion.keys);
	object_history_replace(object, recording, expansion.list, expansion.count);
	return true;
}

/* ---- Lost and repeated elements -------------------------------------------------------------- */

/* The acknowledged enqueues whose elements no operation returns. */
struct undelivered {
	size_t count;
	const struct operation *first; /* NULL if the count is 0. */
};

/* Finds those that completed before `later` began, on its key. If `later` is NULL, finds all. */
static struct undelivered find_undelivered(const struct object_history *object,
					   const struct operation *later)
{
	const struct history *history = &object->history;
	uint32_t *deliveries = array_new(history->count + 1, sizeof(*deliveries));
	struct undelivered found = {0};
	struct names numbers = {0};

	for (size_t i = 0; i < history->count; i++) {
		const struct told *told = &history->operations[i].told;

		if (told->operation == QUEUE_DEQUEUE && told->result)
			deliveries[element_number(&numbers, told->key, told->result)]++;
	}
	for (size_t i = 0; i < history->count; i++) {
		const struct operation *operation = &history->operations[i];
		const struct told *told = &operation->told;

		if (told->operation != QUEUE_ENQUEUE || !told->answered ||
		    (later &&
		     (told->key != later->told.key || operation->returned > later->invoked)))
			continue;
		uint32_t *left = &deliveries[element_number(&numbers, told->key, told->value)];

		if (*left)
			--*left;
		else if (!found.count++)
			found.first = operation;
	}
	names_free(&numbers);
	free(deliveries);
	return found;
}

/* Jepsen's total-queue checker would count these elements as lost. */
static void check_deliveries(const struct recording *recording, const struct model *model,
			     const struct object_history *object, struct trouble *caveat)
{
	const bool total = model == &model_total_queue;
	bool expects_all = total;

	for (uint32_t i = 0; i < recording->operations.count; i++)
		expects_all |= datum_says(&recording->operations.data[i], "drain");
	if (!expects_all)
		return;
	const struct undelivered found = find_undelivered(object, NULL);

	if (!found.count)
		return;
	*caveat = (struct trouble){.line = recording->calls[found.first->source].invoked_line,
				   .column = 1};
	snprintf(caveat->text, sizeof(caveat->text),
		 "this element was never returned (%zu in all); the pass assumes that it is "
		 "still stored, or that an operation with an unknown outcome took it%s",
		 found.count, total ? "" : "; see --model total-queue");
}

static void describe_loss(const struct cause *cause)
{
	const struct undelivered lost = find_undelivered(cause->object, cause->stuck);

	if (!lost.count)
		return;
	char *element = datum_format(&cause->recording->calls[lost.first->source].asked);

	if (lost.count == 1)
		snprintf(cause->text, cause->size,
			 "the element %.40s, added on line %u, was never returned", element,
			 cause_line(cause, lost.first));
	else
		snprintf(cause->text, cause->size,
			 "%zu acknowledged elements were never returned; the first is %.40s, added "
			 "on line %u",
			 lost.count, element, cause_line(cause, lost.first));
	free(element);
}

/* A duplicate is often allowed, and must not hide the elements that a later drain misses. */
static void append_losses(const struct cause *cause)
{
	const struct recording *recording = cause->recording;
	const struct history *history = &cause->object->history;
	const struct operation *drain = NULL;
	const size_t used = strlen(cause->text);

	for (size_t i = 0; i < history->count; i++) {
		const struct operation *other = &history->operations[i];

		if (other->told.answered && other->told.key == cause->stuck->told.key &&
		    recorded_call_is(recording, &recording->calls[other->source], "drain"))
			drain = other;
	}
	const size_t lost = drain ? find_undelivered(cause->object, drain).count : 0;

	if (lost)
		snprintf(cause->text + used, cause->size - used,
			 "; also, %zu %s never returned (see --model total-queue)", lost,
			 lost == 1 ? "element was" : "elements were");
}

static void describe_delivery(const struct cause *cause, bool from_drain)
{
	const struct history *history = &cause->object->history;
	const struct operation *stuck = cause->stuck, *earlier = NULL;
	size_t added = 0, returned = 0;

	for (size_t i = 0; i < history->count; i++) {
		const struct operation *other = &history->operations[i];

		if (other->told.key != stuck->told.key || other->invoked > stuck->returned)
			continue;
		added += other->told.operation == QUEUE_ENQUEUE &&
			 other->told.value == stuck->told.result;
		if (other->told.result == stuck->told.result && other->returned < stuck->returned) {
			returned++;
			earlier = other;
		}
	}
	char *element = datum_format(&cause->object->values.data[stuck->told.result - 1]);

	if (added && returned >= added) {
		snprintf(cause->text, cause->size,
			 "the element %.40s was already returned on line %u", element,
			 cause_line(cause, earlier));
		append_losses(cause);
	} else if (!added && from_drain) {
		snprintf(cause->text, cause->size,
			 "no operation that can have succeeded had added the element %.40s",
			 element);
	}
	free(element);
}

/* The minimal counterexample is often large: an element is lost only if every dequeue returned
 * another one. The sentence names the operations that matter. */
static void describe(const struct cause *cause)
{
	const struct recorded_call *call = &cause->recording->calls[cause->stuck->source];
	const struct told *told = &cause->stuck->told;

	if (told->operation == QUEUE_DEQUEUE && !told->result)
		describe_loss(cause);
	else if (told->operation == QUEUE_DEQUEUE)
		describe_delivery(cause, recorded_call_is(cause->recording, call, "drain"));
}

/* ---- Rows ------------------------------------------------------------------------------------ */

static const struct alternative alternatives[] = {
	{"queue", "unordered-queue", "elements may come in any order", true},
	{"queue", "total-queue", "elements may be repeated, reordered or still undelivered", false},
	{"unordered-queue", "total-queue", "elements may be repeated or late", false},
	{"stack", "queue", "the oldest element comes first", false},
	{"stack", "unordered-queue", "elements may come in any order", false},
	{0},
};

static const struct model_family containers = {
	.alternatives = alternatives,
	.normalize = normalize,
	.operation = container_operation,
	.complete = complete,
	.check_deliveries = check_deliveries,
	.describe = describe,
};

const struct history_model container_models[] = {
	{&model_queue, &containers, .returns_written = true},
	{&model_unordered_queue, &containers, .returns_written = true},
	{&model_total_queue, &containers, .returns_written = true},
	{&model_stack, &containers, .returns_written = true},
	{0},
};

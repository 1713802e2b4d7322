/*
 * See causes.h. The minimal set of operations is often large for these models: an element is lost
 * only if every dequeue returned another one. The sentence names the operations that matter.
 */
#include "sim/histories/models/causes.h"

#include <stdlib.h>
#include <string.h>

#include "sim/histories/models/containers.h"
#include "sim/histories/models/history_model.h"

static void describe_loss(const struct cause *cause)
{
	const struct undelivered lost = containers_undelivered(cause->object, cause->stuck);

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
	const size_t lost = drain ? containers_undelivered(cause->object, drain).count : 0;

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

void cause_describe(const struct recording *recording, const struct model *model,
		    const struct object_history *object, const struct operation *stuck, char *text,
		    size_t size)
{
	const struct cause cause = {recording, model, object, stuck, text, size};
	const struct recorded_call *call = &recording->calls[stuck->source];
	const struct told *told = &stuck->told;

	if (model_is_container(model) && told->operation == QUEUE_DEQUEUE && !told->result)
		describe_loss(&cause);
	else if (model_is_container(model) && told->operation == QUEUE_DEQUEUE)
		describe_delivery(&cause, recorded_call_is(recording, call, "drain"));
	else if (history_model_of(model)->family->describe)
		history_model_of(model)->family->describe(&cause);
}

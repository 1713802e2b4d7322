/* See reports.h. A report is neither fingerprinted nor a crash point, so it changes no run. */
#include "sim/world/reports.h"

#include <inttypes.h>

#include "sim/base/text.h"
#include "sim/world/disk/internal.h"
#include "sim/world/guard/internal.h"
#include "sim/world/trace/decode.h"
#include "sim/world/versions/nodes.h"

struct report *report_new(struct world *world, const struct invariant_event *event)
{
	struct report *report = world_take(world, sizeof(*report) + event->size);

	report->event = *event;
	report->event.data = event->size ? memcpy(report + 1, event->data, event->size) : NULL;
	return report;
}

void report_free(struct world *world, struct report *report)
{
	arena_give(&world->arena, report, sizeof(*report) + report->event.size);
}

uint64_t report_digest(const struct report *report)
{
	const struct invariant_event *event = &report->event;

	return XXH3_64bits_withSeed(event->fields, sizeof(event->fields),
				    event->digest + event->type);
}

unsigned report_field_count(const struct invariant_event_type *type)
{
	unsigned count = 0;

	while (count < INVARIANT_FIELDS_MAX && type->fields[count])
		count++;
	return count;
}

void report_describe(const struct invariant_event_type *type, const struct invariant_event *event,
		     char text[REPORT_TEXT_MAX])
{
	const bool is_delivery = event->type >= INVARIANT_DELIVERED;

	if (is_delivery)
		snprintf(text, REPORT_TEXT_MAX, "received %.40s from n%" PRIu64,
			 type->name + strlen(REPORT_DELIVERY_PREFIX), event->fields[0] + 1);
	else
		snprintf(text, REPORT_TEXT_MAX, "reported %.40s", type->name);
	size_t used = strlen(text);

	for (unsigned i = is_delivery ? 1 : 0; i < report_field_count(type); i++)
		used += (size_t)snprintf(text + used, REPORT_TEXT_MAX - used, " %.40s=%" PRIu64,
					 type->fields[i], event->fields[i]);
	assert(used < REPORT_TEXT_MAX);
	if (event->digest && !is_delivery)
		snprintf(text + used, REPORT_TEXT_MAX - used, " data=#%08" PRIx32,
			 (uint32_t)event->digest);
}

void report_delivery(struct world *world, const struct process *process,
		     const struct env_message *message)
{
	if (message->kind != MESSAGE_PROTOCOL ||
	    !(process->monitored_messages >> message->type & 1))
		return;
	const struct field *field = versions_message_type(world, message)->fields;
	struct invariant_event event = {
		.type = INVARIANT_DELIVERED + (unsigned)message->type,
		.node = process->id,
		.number = world->events,
		.time = world->now,
		.fields = {message->from},
		.digest = message->size ? command_digest(message->body, message->size) : 0,
		.data = message->body,
		.size = message->size};

	for (unsigned i = 1; i < INVARIANT_FIELDS_MAX && field && field->name; i++)
		event.fields[i] = decode_field(field++, message->body);
	assert(world->above->observer);
	world->above->observer->reported(world, report_new(world, &event));
}

static void require_valid(struct process *process, unsigned type, size_t count, size_t size)
{
	const struct invariant_event_type *types = process->code->events;

	for (unsigned i = 0; i <= type; i++)
		if (!types || !types[i].name)
			fail_run(process->world, FAILURE_API_MISUSE, "table-index",
				 "called env_report with event type %u, which is not in the "
				 "protocol's table",
				 type);
	if (count != report_field_count(&types[type]))
		fail_run(process->world, FAILURE_API_MISUSE, "event-fields",
			 "called env_report for %s with %zu value%s, but the type declares %u",
			 types[type].name, count, plural(count), report_field_count(&types[type]));
	if (size > INVARIANT_DATA_MAX)
		fail_run(process->world, FAILURE_API_MISUSE, "event-size",
			 "called env_report for %s with %zu bytes, but the limit is %d",
			 types[type].name, size, INVARIANT_DATA_MAX);
}

void env_report(struct env *env, unsigned type, const uint64_t *fields, size_t count,
		const void *data, size_t size)
{
	struct process *process = process_of(env);
	struct world *world = process->world;
	struct outside *outside = world->outside;

	if (outside->effect_count >= outside->effects_max)
		effects_refused(env, "called env_report");
	require_valid(process, type, count, size);
	type = versions_common_row(process, LIST_EVENTS, type);
	if (type == NO_ROW)
		return;
	struct invariant_event event = {.type = type,
					.node = process->id,
					.digest = size ? command_digest(data, size) : 0,
					.data = data,
					.size = size};

	if (count)
		memcpy(event.fields, fields, count * sizeof(*fields));
	ref_t report = arena_ref(&world->arena, report_new(world, &event));

	outside->effects[outside->effect_count++] = (struct effect){.kind = EFFECT_REPORT,
								    .c = report};
}

void report_carry_out(struct world *world, struct process *process, ref_t ref)
{
	const struct report *report = arena_at(&world->arena, ref);

	if (process->protocol->events[report->event.type].durable &&
	    process->disk.forced > process->disk.durable)
		held_add(world, process,
			 &(struct held){.after = process->disk.forced,
					.event = (uint32_t)world->events,
					.what = HELD_REPORT,
					.c = ref});
	else
		report_deliver(world, ref);
}

void report_deliver(struct world *world, ref_t ref)
{
	const struct observer *observer = world->above->observer;
	struct report *report = arena_at(&world->arena, ref);
	struct invariant_event *event = &report->event;

	event->number = world->events;
	event->time = world->now;
	if (world_tracing(world)) {
		char text[REPORT_TEXT_MAX];

		report_describe(&world_protocol(world, event->node)->events[event->type], event,
				text);
		trace_note(world, event->node, TEXT_UNTAGGED, text);
	}
	if (observer && observer->reported)
		observer->reported(world, report);
	else
		report_free(world, report);
}

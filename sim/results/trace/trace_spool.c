/* The trace spool: see trace_spool.h. */
#include "sim/results/trace/trace_spool.h"

#include <errno.h>
#include <inttypes.h>

#include "sim/base/cut.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/external/clients/rejections.h"
#include "sim/world/trace/decode.h"
#include "sim/world/trace/trace_text.h"
#include "sim/world/versions/nodes.h"

enum { FIXED_BYTES = offsetof(struct trace_line, description) };

static bool is_random_loss(const struct world *world, const struct trace_entry *entry)
{
	const struct env_message *message = entry->message;

	return entry->head.kind == TRACE_LOST && message->from != message->to &&
	       !world->links[message->link].cuts &&
	       (message->to >= CLIENT_FIRST || world->processes[message->to].status == UP);
}

static void store(const struct trace_spool *spool, const struct trace_line *line)
{
	fwrite(line, 1, FIXED_BYTES + (size_t)line->length, spool->file);
}

static void store_held(struct trace_spool *spool)
{
	for (unsigned i = 0; i < spool->held_count; i++)
		store(spool, &spool->held[i]);
	spool->held_count = 0;
}

/* Moves the formatter's text into the line. */
static void take_description(struct trace_spool *spool, struct trace_line *line)
{
	if (fflush(spool->formatter) != 0 || ferror(spool->formatter))
		out_of_memory();
	line->length = spool->length < TRACE_DESCRIPTION_MAX ? (uint16_t)spool->length
							     : TRACE_DESCRIPTION_MAX - 1;
	memcpy(line->description, spool->text, line->length);
	if (spool->length > line->length) {
		cut_mark(line->description, TRACE_DESCRIPTION_MAX);
		line->length = (uint16_t)strnlen(line->description, line->length);
	}
}

/* Stores the formatter's text as a detail of this kind, unless it is empty. */
static void store_change(struct trace_spool *spool, struct trace_line *line, uint16_t kind)
{
	line->head.kind = kind;
	take_description(spool, line);
	if (line->length)
		store(spool, line);
	rewind(spool->formatter);
}

static void store_changes(struct trace_spool *spool, struct process *node)
{
	struct node_sample *sample = &spool->samples[node->id];
	const uint64_t durable = node->disk.log_durable;
	struct trace_line line = {.head = {.time = node->world->now,
					   .event = (uint32_t)node->world->events,
					   .from = node->id},
				  .arguments = {sample->log_durable + 1, durable}};

	rewind(spool->formatter);
	if (durable > sample->log_durable)
		fprintf(spool->formatter, "log durable up to %" PRIu64, durable);
	sample->log_durable = durable;
	store_change(spool, &line, TRACE_LINE_DURABLE);
	if (!process_lives(node)) {
		sample->armed_timers = 0;
		return;
	}
	line.arguments[0] = sample->armed_timers;
	line.arguments[1] = trace_changes_print_timers(sample, node, spool->formatter);
	line.arguments[0] &= ~sample->armed_timers;
	store_change(spool, &line, TRACE_LINE_TIMERS);
	const struct inspector *role = find_inspector(node->protocol, "role");
	const size_t at = role ? (size_t)(role - node->protocol->inspectors) : SIZE_MAX;
	const struct node_sample before = *sample;

	if (!spool->inspector_failed)
		spool->inspector_failed = !trace_changes_print_inspectors(sample, node,
									  spool->formatter);
	store_change(spool, &line, TRACE_LINE_INSPECTORS);
	if (spool->roles && at < SAMPLED_INSPECTORS_MAX &&
	    sample->values[at] != before.values[at]) {
		line.head.kind = TRACE_OBSERVATION;
		trace_print_prefix(&line.head, spool->roles);
		fprintf(spool->roles, "   now%.*s\n", line.length, line.description);
	}
}

static void end_event(struct trace_sink *sink, struct world *world)
{
	struct trace_spool *spool = (struct trace_spool *)sink;
	struct trace_line *delivery = &spool->held[0];

	if (spool->held_count && !topic_handler_reacted(world)) {
		bool unchanged = spool->receiver_digest &&
				 spool->receiver_digest ==
					 topic_node_digest(world, (process_id)delivery->head.to);

		delivery->reaction = unchanged ? TRACE_IGNORED : TRACE_NO_EFFECTS;
	}
	store_held(spool);
	for (; spool->active; spool->active &= spool->active - 1)
		store_changes(spool, world_process(world, (process_id)lowest_bit(spool->active)));
}

static void hold_or_store(struct trace_spool *spool, struct world *world,
			  const struct trace_line *line)
{
	const struct trace_head *head = &line->head;

	if (head->kind != TRACE_NOTE || spool->held_count == TRACE_HELD_MAX)
		store_held(spool);
	bool awaits_reaction = head->kind == TRACE_DELIVER && head->subtype == MESSAGE_PROTOCOL &&
			       (line->topic.has_transaction || line->topic.has_slots);

	if (awaits_reaction && !spool->omits_digests)
		spool->receiver_digest = topic_node_digest(world, (process_id)head->to);
	if (awaits_reaction || spool->held_count)
		spool->held[spool->held_count++] = *line;
	else
		store(spool, line);
}

/* Returns the text with which an external program explained a redirect or a refusal, or NULL. */
static const char *error_of(const struct trace_line *line)
{
	const struct trace_head *head = &line->head;

	return head->kind == TRACE_DELIVER && (head->subtype == MESSAGE_REFUSAL ||
					       head->subtype == MESSAGE_REDIRECT)
		       ? rejections_find(line->request, (process_id)head->from)
		       : NULL;
}

static uint64_t message_variant(const struct world *world, const struct env_message *message)
{
	uint32_t flags = 0;

	for (const struct field *field = versions_message_type(world, message)->fields;
	     field && field->name; field++)
		if (field->kind == FIELD_FLAG)
			flags = flags << 1 | (decode_field(field, message->body) != 0);
	return (uint64_t)flags << 8 | message->type;
}

/* A protocol without snapshots keeps the state of its discarded entries elsewhere. */
static void find_log_gap(struct world *world, const struct disk *disk, struct trace_line *boot)
{
	const struct snapshot_block *snapshot = disk->snapshot
							? arena_at(&world->arena, disk->snapshot)
							: NULL;
	const uint64_t next = snapshot ? snapshot->index + 1 : 1;

	if ((snapshot || world->snapshot_bytes) && next < disk->log_first) {
		boot->arguments[1] = next;
		boot->arguments[2] = disk->log_first - 1;
	}
}

static void copy_typed_fields(struct world *world, const struct trace_entry *entry,
			      struct trace_line *line)
{
	const struct trace_head *head = &entry->head;

	line->arguments[0] = head->kind == TRACE_WRITE ? entry->write.key : entry->number;
	if (head->kind == TRACE_WRITE)
		line->arguments[1] = trace_written_file(world, entry);
	if (trace_is_message(head)) {
		line->request = decode_request_id(entry->message);
		if (head->subtype == MESSAGE_PROTOCOL || head->subtype == MESSAGE_REQUEST)
			line->arguments[1] = link_address(0, head->from, head->to,
							  message_sort(entry->message),
							  entry->message->ordinal);
		line->random_loss = is_random_loss(world, entry);
		if (head->subtype == MESSAGE_PROTOCOL)
			line->variant = message_variant(world, entry->message);
		if (head->subtype == MESSAGE_REDIRECT || head->subtype == MESSAGE_REFUSAL)
			line->variant = ((const struct answer_body *)entry->message->body)->whom;
		if (head->subtype == MESSAGE_ANSWER)
			line->arguments[0] =
				((const struct answer_body *)entry->message->body)->whom;
	} else if (trace_is_command(head)) {
		line->request = entry->command->request;
		line->arguments[0] = entry->command->index;
		line->arguments[1] = entry->command->term;
	} else if (head->kind == TRACE_BOOT) {
		find_log_gap(world, &world->processes[head->from].disk, line);
	} else if (head->kind == TRACE_OBSERVATION) {
		line->digest = entry->number;
		memcpy(line->arguments, entry->arguments, sizeof(line->arguments));
	} else if (head->kind == TRACE_FAULT_BEGIN || head->kind == TRACE_FAULT_END) {
		line->fault = (unsigned)entry->number;
	}
}

/* Returns the line of an entry, without a position. */
static struct trace_line spool_line_of(struct trace_spool *spool, struct world *world,
				       const struct trace_entry *entry)
{
	struct trace_line line = {.head = entry->head, .topic = topic_of_entry(world, entry)};

	copy_typed_fields(world, entry, &line);
	rewind(spool->formatter);
	trace_print_excerpt(world, entry, spool->formatter);
	const char *error = error_of(&line);

	if (error) {
		fprintf(spool->formatter, ": %s", error);
		line.variant |= (uint64_t)decode_digest(error, strlen(error)) << 32;
	}
	take_description(spool, &line);
	if (entry->head.kind == TRACE_NOTE || entry->head.kind == TRACE_PRINT ||
	    entry->head.kind == TRACE_FAULT_BEGIN)
		line.text_start = (uint16_t)(spool->length -
					     (entry->text ? strlen(entry->text) : 0));
	return line;
}

static void write_line(struct trace_sink *sink, struct world *world,
		       const struct trace_entry *entry)
{
	struct trace_spool *spool = (struct trace_spool *)sink;
	const struct trace_head *head = &entry->head;
	const endpoint_t node = head->kind == TRACE_DELIVER ? head->to : head->from;

	if (head->kind == TRACE_PRINT && spool->omits_printed)
		return;
	struct trace_line line = spool_line_of(spool, world, entry);

	if (head->kind == TRACE_PRINT) { /* It is no reaction, so a held delivery keeps waiting. */
		store(spool, &line);
		return;
	}
	if (!trace_is_command(head))
		line.position = ++spool->count;
	if (node < PROCESSES_MAX && !world->setup->traits.black_box)
		spool->active |= (uint64_t)1 << node;
	/* A handler may replace entries and sync them before the next sample. */
	if (head->kind == TRACE_APPEND && line.arguments[0] <= spool->samples[node].log_durable)
		spool->samples[node].log_durable = line.arguments[0] - 1;
	hold_or_store(spool, world, &line);
}

void trace_spool_skip(struct trace_spool *spool, struct world *world,
		      const struct trace_entry *entry)
{
	if (!trace_observes(&entry->head, SAW_TXN_VOTED) &&
	    !trace_observes(&entry->head, SAW_TXN_DECIDED))
		return;
	store_held(spool);
	store(spool, &(struct trace_line){.head = entry->head,
					  .position = ++spool->count,
					  .topic = topic_of_entry(world, entry)});
}

void trace_spool_begin(struct trace_spool *spool, FILE *file)
{
	*spool = (struct trace_spool){.sink = {.write = write_line, .between_events = end_event},
				      .file = file};
	spool->formatter = memory_checked(open_memstream(&spool->text, &spool->length));
}

static void store_in_flight(struct trace_spool *spool, struct world *world)
{
	enum { RECENT_EVENTS = 1000, STORED_MAX = 10000 };

	for (uint32_t i = 0, stored = 0; i < queue_positions(&world->queue) && stored < STORED_MAX;
	     i++) {
		const struct env_message *message = decode_queued_message(
			world, queue_at(&world->queue, i));

		if (!message || world->events - message->sent > RECENT_EVENTS)
			continue;
		const struct trace_entry entry = {.head = {.event = (uint32_t)world->events + 1,
							   .cause = message->sent,
							   .from = message->from,
							   .to = message->to,
							   .kind = TRACE_DELIVER,
							   .subtype = message->kind},
						  .message = message};
		const struct trace_line line = spool_line_of(spool, world, &entry);

		store(spool, &line);
		stored++;
	}
}

void trace_spool_end(struct trace_spool *spool, struct world *world)
{
	store_held(spool);
	if (world)
		store_in_flight(spool, world);
	fclose(spool->formatter);
	free(spool->text);
}

FILE *trace_spool_open(const char *path)
{
	FILE *file = fopen(path, "re");

	if (!file && errno == ENOMEM)
		out_of_memory();
	return file;
}

bool trace_spool_read_detailed(FILE *file, struct trace_line *line)
{
	if (fread(line, FIXED_BYTES, 1, file) != 1 || line->length >= TRACE_DESCRIPTION_MAX ||
	    fread(line->description, 1, line->length, file) != line->length)
		return false;
	line->description[line->length] = '\0';
	return true;
}

bool trace_spool_read(FILE *file, struct trace_line *line)
{
	while (trace_spool_read_detailed(file, line))
		if (line->position)
			return true;
	return false;
}

void trace_line_print_description(const struct trace_line *line, FILE *out)
{
	for (size_t at = 0, size; at < line->length; at += size ? size : 1) {
		const char *next = line->description + at;

		size = (unsigned char)*next < ' ' ? 0 : text_character(next, line->length - at);
		fwrite(size ? next : "?", 1, size ? size : 1, out);
	}
}

void trace_line_print(const struct trace_line *line, FILE *out)
{
	trace_print_prefix(&line->head, out);
	if (line->reaction == TRACE_IGNORED)
		fputs("ignored: ", out);
	trace_line_print_description(line, out);
}

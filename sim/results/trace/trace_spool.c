/* The trace spool: see trace_spool.h. */
#include "sim/results/trace/trace_spool.h"

#include <errno.h>

#include "sim/base/cut.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/external/rejections.h"
#include "sim/world/trace/decode.h"
#include "sim/world/trace/trace_text.h"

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
}

static void hold_or_store(struct trace_spool *spool, struct world *world,
			  const struct trace_line *line)
{
	const struct trace_head *head = &line->head;

	if (head->kind != TRACE_NOTE || spool->held_count == TRACE_HELD_MAX)
		store_held(spool);
	bool awaits_reaction = head->kind == TRACE_DELIVER && head->subtype == MESSAGE_PROTOCOL &&
			       (line->topic.has_transaction || line->topic.has_slots);

	if (awaits_reaction)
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

static void write_line(struct trace_sink *sink, struct world *world,
		       const struct trace_entry *entry)
{
	struct trace_spool *spool = (struct trace_spool *)sink;

	/* Excerpts follow messages. They are also saved, and a printed line may not repeat. */
	if (trace_is_command(&entry->head) || entry->head.kind == TRACE_PRINT)
		return;
	struct trace_line line = {.head = entry->head,
				  .position = ++spool->count,
				  .topic = topic_of_entry(world, entry)};

	if (trace_is_message(&entry->head)) {
		line.request = decode_request_id(entry->message);
		line.random_loss = is_random_loss(world, entry);
	}
	if (entry->head.kind == TRACE_FAULT_BEGIN || entry->head.kind == TRACE_FAULT_END)
		line.fault = (unsigned)entry->number;
	rewind(spool->formatter);
	trace_print_excerpt(world, entry, spool->formatter);
	if (error_of(&line))
		fprintf(spool->formatter, ": %s", error_of(&line));
	if (fflush(spool->formatter) != 0 || ferror(spool->formatter))
		out_of_memory();
	if (entry->head.kind == TRACE_NOTE || entry->head.kind == TRACE_FAULT_BEGIN)
		line.text_start = (uint16_t)(spool->length -
					     (entry->text ? strlen(entry->text) : 0));
	line.length = spool->length < TRACE_DESCRIPTION_MAX ? (uint16_t)spool->length
							    : TRACE_DESCRIPTION_MAX - 1;
	memcpy(line.description, spool->text, line.length);
	if (spool->length > line.length) {
		cut_mark(line.description, TRACE_DESCRIPTION_MAX);
		line.length = (uint16_t)strnlen(line.description, line.length);
	}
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

void trace_spool_end(struct trace_spool *spool)
{
	store_held(spool);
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

bool trace_spool_read(FILE *file, struct trace_line *line)
{
	if (fread(line, FIXED_BYTES, 1, file) != 1 || line->length >= TRACE_DESCRIPTION_MAX ||
	    fread(line->description, 1, line->length, file) != line->length)
		return false;
	line->description[line->length] = '\0';
	return true;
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

/* See printed.h. */
#include "sim/world/trace/printed.h"

#include <inttypes.h>

#include "sim/base/cut.h"
#include "sim/base/encoding.h"
#include "sim/base/text.h"
#include "sim/world/kernel.h"

static struct printed_output {
	struct world *world; /* NULL unless a run is traced. */
	endpoint_t node;     /* The author of `line`. */
	char line[PRINTED_LINE_MAX + 1];
	size_t size;           /* Of `line`. It is full only if the line is too long. */
	uint64_t event, lines; /* The latest event with output, and its number of lines. */
	uint64_t withheld;     /* Lines beyond the limit, since the last flush. */
	char text[PRINTED_LINE_MAX + 1]; /* The last complete line, as printable UTF-8. */
} printed;

/* Returns the length of the terminal control sequence at `at`, such as a colour, or 0. */
static size_t control_sequence_length(const char *at, size_t left)
{
	size_t length = 2;

	if (left <= length || memcmp(at, "\033[", length) != 0)
		return 0;
	while (length < left && at[length] >= ' ' && at[length] < '@')
		length++;
	return length < left ? length + 1 : 0;
}

/* Copies `line` to `text`. Bytes that are not text become escapes such as \xff. */
static void make_line_printable(void)
{
	char *to = printed.text;
	bool is_cut = printed.size > PRINTED_LINE_MAX;

	if (printed.size && printed.line[printed.size - 1] == '\r')
		printed.size--;
	for (size_t at = 0; at < printed.size;) {
		const char *next = printed.line + at;
		const size_t skipped = control_sequence_length(next, printed.size - at);
		const size_t valid = *next == '\r' ? 0 : text_character(next, printed.size - at);

		if (to + sizeof("\\xff...") > printed.text + sizeof(printed.text)) {
			is_cut = true;
			break;
		}
		if (valid)
			to = mempcpy(to, next, valid);
		else if (!skipped)
			to += snprintf(to, sizeof("\\xff"), "\\x%02x", (unsigned char)*next);
		at += skipped || valid ? skipped + valid : 1;
	}
	stpcpy(to, is_cut ? "..." : "");
}

static void emit_printed(const char *text)
{
	trace_emit(printed.world,
		   (struct trace_entry){.head = {.kind = TRACE_PRINT, .from = printed.node},
					.text = text});
}

static void end_printed_line(void)
{
	make_line_printable();
	printed.size = 0;
	if (printed.event != printed.world->events)
		printed.lines = 0;
	printed.event = printed.world->events;
	if (printed.lines++ < PRINTED_LINES_MAX)
		emit_printed(printed.text);
	else
		printed.withheld++;
}

void printed_flush(void)
{
	char notice[48];

	if (printed.size)
		end_printed_line();
	if (printed.withheld > 1)
		emit_printed(cut_format(notice, sizeof(notice), "[%" PRIu64 " line%s omitted]",
					printed.withheld - 1, plural(printed.withheld - 1)));
	if (printed.withheld)
		emit_printed(printed.text);
	printed.withheld = 0;
}

void printed_trace(struct world *world, bool traced)
{
	if (!traced && world != printed.world)
		return;
	printed_flush();
	printed = (struct printed_output){.world = traced ? world : NULL};
}

bool printed_is_traced(void)
{
	return printed.world != NULL;
}

void printed_add(endpoint_t node, const char *bytes, size_t size)
{
	assert(node < PROCESSES_MAX || node == ENDPOINTS);
	if (!printed.world)
		return;
	if (node != printed.node)
		printed_flush();
	printed.node = node;
	for (size_t i = 0; i < size; i++)
		if (bytes[i] == '\n')
			end_printed_line();
		else if (printed.size < sizeof(printed.line))
			printed.line[printed.size++] = bytes[i];
}

/* A checker may call an app or an invariant in the middle of a node's handler. */
static const struct process *printing_node(const struct outside *outside)
{
	if (outside->invariant)
		return NULL;
	if (outside->question.function)
		return outside->question.process;
	return outside->in_handler ? outside->current : NULL;
}

void printed_add_from_callback(const char *bytes, size_t size)
{
	/* The trace's own calls of inspectors and apps are no part of the run. */
	if (!printed.world || printed.world->outside->probing)
		return;
	const struct process *node = printing_node(printed.world->outside);

	printed_add(node ? node->id : ENDPOINTS, bytes, size);
}

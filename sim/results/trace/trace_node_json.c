/* See trace_node_json.h. A sample examines only new log entries, unless a truncation or a fault may
 * have changed older ones. */
#include "sim/results/trace/trace_node_json.h"

#include <inttypes.h>

#include "sim/base/array.h"
#include "sim/results/trace/trace_entry_json.h"

/* ---- The log --------------------------------------------------------------------------------- */

void trace_node_observe(struct trace_node *node, const struct trace_entry *entry)
{
	const struct trace_head *head = &entry->head;

	if (trace_is_node_fault(head))
		node->unverified = 0;
	else if (head->kind == TRACE_WRITE && head->subtype == TRACE_LOG_TRUNCATE &&
		 entry->write.key < node->unverified)
		node->unverified = entry->write.key;
	if (node->unverified && node->unverified < node->floor)
		node->floor = node->unverified;
}

/* Returns a hash of everything that write_entry() reports. It is never 0. */
static uint64_t entry_hash(struct process *process, uint64_t index)
{
	const struct log_slot *slot = decode_log_slot(process, index);
	const struct log_record *record = world_record(process->world, slot->record);

	return (record->digest + record->term * 0x9E3779B97F4A7C15U) << 3 | slot->state * 2U | 1;
}

/* Makes `hashes` cover exactly the indexes of the log, from the floor on. */
static void fit_hashes(struct trace_node *node, const struct disk *disk)
{
	if (node->floor > disk->log_last + 1)
		node->floor = disk->log_last + 1;
	uint64_t first = disk->log_first > node->floor ? disk->log_first : node->floor;
	size_t count = disk->log_last >= first ? disk->log_last - first + 1 : 0;

	if (first != node->base) {
		uint64_t dropped = first - node->base; /* Wraps if the log moved back. */

		node->count = dropped < node->count ? node->count - dropped : 0;
		if (node->count)
			memmove(node->hashes, node->hashes + dropped,
				node->count * sizeof(uint64_t));
		node->base = first;
	}
	if (count > node->count)
		node->hashes = array_reserve(node->hashes, node->count, count - node->count,
					     sizeof(uint64_t));
	if (node->unverified > node->base + node->count)
		node->unverified = node->base + node->count;
	if (node->unverified < node->base)
		node->unverified = node->base;
	while (node->count < count)
		node->hashes[node->count++] = 0;
	node->count = count;
}

/* Advances `unverified` to the next entry that differs. Returns false at the end of the log. */
static bool find_changed_entry(struct trace_node *node, struct process *process)
{
	for (; node->unverified - node->base < node->count; node->unverified++)
		if (node->hashes[node->unverified - node->base] !=
		    entry_hash(process, node->unverified))
			return true;
	return false;
}

static void write_entry(struct json_stream *json, struct process *process, uint64_t index)
{
	static const char *const damages[] = {
		[ABSENT] = "absent", [TORN] = "torn", [ROTTEN] = "rotten"};
	const struct log_slot *slot = decode_log_slot(process, index);
	const struct log_record *record = world_record(process->world, slot->record);
	struct decoded_command command;
	char digest[9];

	snprintf(digest, sizeof(digest), "%08" PRIx32, (uint32_t)record->digest);
	decode_command(process->world, process->group, record->command, record->size, &command);
	stream_open(json, NULL, '{');
	stream_u64(json, "index", index);
	stream_u64(json, "term", record->term);
	stream_text(json, "digest", digest);
	trace_command_json(json, &command);
	if (slot->state != WHOLE)
		stream_text(json, "damage", damages[slot->state]);
	stream_close(json, '}');
}

static void write_log(struct json_stream *json, struct trace_node *node, struct process *process)
{
	stream_open(json, "log", '[');
	while (find_changed_entry(node, process)) {
		write_entry(json, process, node->unverified);
		node->hashes[node->unverified - node->base] = entry_hash(process, node->unverified);
	}
	stream_close(json, ']');
}

/* ---- Timers ---------------------------------------------------------------------------------- */

/* Inserts into a list of `count` timers that is sorted by time and keeps only the earliest. */
static void insert_timer(struct trace_timer *list, uint32_t count, struct trace_timer timer)
{
	uint32_t at = count < TRACE_TIMERS_MAX ? count : TRACE_TIMERS_MAX;

	for (; at > 0 && list[at - 1].due > timer.due; at--)
		if (at < TRACE_TIMERS_MAX)
			list[at] = list[at - 1];
	if (at < TRACE_TIMERS_MAX)
		list[at] = timer;
}

static bool sample_timers(struct trace_node *node, const struct process *process)
{
	const struct timer_type *types = process->timers ? process->protocol->timers : NULL;
	struct trace_timer list[TRACE_TIMERS_MAX] = {{0}};
	uint32_t count = 0;

	for (uint32_t type = 0; types && types[type].name; type++)
		for (ref_t at = process->timers[type]; at;) {
			const struct timer *timer = arena_at(&process->world->arena, at);

			if (timer->armed)
				insert_timer(list, count++,
					     (struct trace_timer){
						     decode_timer_due(process, timer), timer->key,
						     type,
						     timer->drawn || timer->least == timer->most});
			at = timer->next;
		}
	bool changed = count != node->timer_count || memcmp(list, node->timers, sizeof(list)) != 0;

	node->timer_count = count;
	memcpy(node->timers, list, sizeof(list));
	return changed;
}

bool trace_node_timers_differ(const struct trace_node *node, const struct process *process)
{
	struct trace_node copy = *node;

	return sample_timers(&copy, process);
}

static void write_timers(struct json_stream *json, const struct trace_node *node,
			 const struct process *process)
{
	stream_open(json, "timers", '[');
	for (uint32_t i = 0; i < node->timer_count && i < TRACE_TIMERS_MAX; i++) {
		const struct trace_timer *timer = &node->timers[i];

		stream_open(json, NULL, '{');
		stream_text(json, "type", process->protocol->timers[timer->type].name);
		stream_u64(json, "key", timer->key);
		stream_u64(json, "due", timer->due > 0 ? (uint64_t)timer->due : 0);
		stream_bool(json, "exact", timer->exact);
		stream_close(json, '}');
	}
	stream_close(json, ']');
	stream_u32(json, "timer_count", node->timer_count);
}

/* ---- Both ------------------------------------------------------------------------------------ */

void trace_node_resume(struct trace_node *node, const struct process *process)
{
	enum { LOG_TAIL = 128 };
	uint64_t last = process->disk.log_last;

	node->count = 0;
	node->floor = node->unverified = last > LOG_TAIL ? last - LOG_TAIL + 1 : 0;
	node->timer_count = UINT32_MAX;
}

bool trace_node_sample(struct trace_node *node, struct process *process)
{
	fit_hashes(node, &process->disk);
	node->log_changed = find_changed_entry(node, process);
	node->timers_changed = sample_timers(node, process);
	return node->log_changed || node->timers_changed;
}

void trace_node_write(struct json_stream *json, struct trace_node *node, struct process *process)
{
	if (node->log_changed)
		write_log(json, node, process);
	if (node->timers_changed)
		write_timers(json, node, process);
}

void trace_node_free(struct trace_node *node)
{
	free(node->hashes);
}

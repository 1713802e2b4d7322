/* See viewer_state.h. Values are kept as JSON text and never interpreted. */
#include "sim/results/html/viewer_state.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/ordeal.h"

/* A window starts with the last LOG_ENTRIES_KEPT entries of each node's log. */
enum { LOG_ENTRIES_KEPT = 256, MEMBERS_MAX = 256 };

struct members {
	struct member {
		struct text key, value;
	} * list;
	unsigned count;
};

struct node_state {
	struct members plain, inspectors, indexes;
	struct text log[LOG_ENTRIES_KEPT]; /* By index, modulo its length. */
};

struct viewer_state {
	struct node_state *nodes[PROCESSES_MAX];
};

static void copy_set(struct text *copy, struct json_span span)
{
	copy->size = 0;
	text_append(copy, span.text, span.size);
}

static void members_set(struct members *members, struct json_span key, struct json_span value)
{
	unsigned at = 0;

	while (at < members->count &&
	       (members->list[at].key.size != key.size ||
		memcmp(members->list[at].key.bytes, key.text, key.size) != 0))
		at++;
	if (at == MEMBERS_MAX)
		return;
	if (at == members->count) {
		members->list = array_reserve(members->list, members->count++, 1,
					      sizeof(*members->list));
		members->list[at] = (struct member){{NULL, 0, 0}, {NULL, 0, 0}};
		copy_set(&members->list[at].key, key);
	}
	copy_set(&members->list[at].value, value);
}

static void members_free(struct members *members)
{
	for (unsigned i = 0; i < members->count; i++) {
		free(members->list[i].key.bytes);
		free(members->list[i].value.bytes);
	}
	free(members->list);
}

static bool is_outlined(struct json_span key)
{
	return scan_is(key, "node") || scan_is(key, "status") || scan_is(key, "role") ||
	       scan_is(key, "term") || scan_is(key, "in_doubt");
}

static void members_write(const struct members *members, bool outline, FILE *out)
{
	const char *separator = "";

	for (unsigned i = 0; i < members->count; i++) {
		const struct member *member = &members->list[i];

		if (outline &&
		    !is_outlined((struct json_span){member->key.bytes, member->key.size}))
			continue;
		fprintf(out, "%s\"%s\":%s", separator, member->key.bytes, member->value.bytes);
		separator = ",";
	}
}

/* Returns true if a member belongs in the outline. */
static bool merge_object(struct members *members, struct json_span object)
{
	struct json_scan scan = scan_begin(object);
	struct json_span key, value;
	bool outlined = false;

	while (scan_next(&scan, &key, &value) && key.text) {
		members_set(members, key, value);
		outlined |= is_outlined(key);
	}
	return outlined;
}

static void merge_log(struct node_state *node, struct json_span entries)
{
	struct json_scan scan = scan_begin(entries);
	struct json_span key, entry;

	while (scan_next(&scan, &key, &entry))
		copy_set(&node->log[scan_number(scan_member(entry, "index")) % LOG_ENTRIES_KEPT],
			 entry);
}

void viewer_state_forget_logs(struct viewer_state *state)
{
	for (unsigned id = 0; id < PROCESSES_MAX; id++)
		for (unsigned i = 0; state->nodes[id] && i < LOG_ENTRIES_KEPT; i++)
			state->nodes[id]->log[i].size = 0;
}

static void write_node(const struct node_state *node, uint64_t event, uint64_t time, bool outline,
		       FILE *out)
{
	const char *separator = "";

	fprintf(out, "{\"event\":%" PRIu64 ",\"time\":\"%" PRIu64 "\",\"kind\":\"state\",", event,
		time);
	members_write(&node->plain, outline, out);
	fputs(",\"inspectors\":{", out);
	members_write(&node->inspectors, outline, out);
	if (outline) {
		fputs("}}\n", out);
		return;
	}
	fputs("},\"indexes\":{", out);
	members_write(&node->indexes, false, out);
	fputs("},\"complete\":true,\"log\":[", out);
	for (unsigned i = 0; i < LOG_ENTRIES_KEPT; i++)
		if (node->log[i].size) {
			fprintf(out, "%s%s", separator, node->log[i].bytes);
			separator = ",";
		}
	fputs("]}\n", out);
}

struct viewer_state *viewer_state_new(void)
{
	return memory_checked(calloc(1, sizeof(struct viewer_state)));
}

void viewer_state_free(struct viewer_state *state)
{
	for (unsigned id = 0; id < PROCESSES_MAX; id++) {
		struct node_state *node = state->nodes[id];

		if (!node)
			continue;
		members_free(&node->plain);
		members_free(&node->inspectors);
		members_free(&node->indexes);
		for (unsigned i = 0; i < LOG_ENTRIES_KEPT; i++)
			free(node->log[i].bytes);
		free(node);
	}
	free(state);
}

bool viewer_state_merge(struct viewer_state *state, struct json_span record)
{
	uint64_t id = scan_number(scan_member(record, "node")) - 1;
	struct json_scan scan = scan_begin(record);
	struct json_span key, value;
	bool outlined = false;

	if (id >= PROCESSES_MAX)
		return false;
	if (!state->nodes[id])
		state->nodes[id] = memory_checked(calloc(1, sizeof(struct node_state)));
	struct node_state *node = state->nodes[id];

	while (scan_next(&scan, &key, &value)) {
		if (scan_is(key, "event") || scan_is(key, "time") || scan_is(key, "kind"))
			continue;
		if (scan_is(key, "inspectors"))
			outlined |= merge_object(&node->inspectors, value);
		else if (scan_is(key, "indexes"))
			merge_object(&node->indexes, value);
		else if (scan_is(key, "log"))
			merge_log(node, value);
		else
			members_set(&node->plain, key, value);
		outlined |= scan_is(key, "status");
	}
	return outlined;
}

void viewer_state_write_outline(const struct viewer_state *state, struct json_span record,
				FILE *out)
{
	write_node(state->nodes[scan_number(scan_member(record, "node")) - 1],
		   scan_number(scan_member(record, "event")),
		   scan_number(scan_member(record, "time")), true, out);
}

void viewer_state_write(const struct viewer_state *state, uint64_t event, uint64_t time, FILE *out)
{
	for (unsigned id = 0; id < PROCESSES_MAX; id++)
		if (state->nodes[id])
			write_node(state->nodes[id], event, time, false, out);
}

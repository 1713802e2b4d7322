/* See completions.h. IDs arrive nearly in order, so a sorted array needs few moves. */
#include "protocols/common/completions.h"

#include <string.h>

/* An image has this header, and then a `struct saved_record` and the result of each record. */
struct saved_table {
	request_id evicted;
	uint64_t count;
};

struct saved_record {
	request_id request;
	uint64_t size;
};

request_id completions_request_of(const void *command)
{
	struct command_head head;

	memcpy(&head, command, sizeof(head));
	return head.id;
}

/* Returns the index of the first record with this ID or a higher one. */
static uint32_t lower_bound(const struct completions *table, request_id request)
{
	uint32_t low = table->first, high = table->end;

	if (low == high || table->records[high - 1].request < request)
		return high;
	while (low < high) {
		const uint32_t middle = low + (high - low) / 2;

		if (table->records[middle].request < request)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct completion *completions_find(const struct completions *table, request_id request)
{
	const uint32_t at = lower_bound(table, request);

	return at < table->end && table->records[at].request == request ? &table->records[at]
									: NULL;
}

/* Moves the records to the start of an array that has room for as many again. */
static void make_room(struct env *env, struct completions *table)
{
	const uint32_t count = table->end - table->first;

	if (count)
		memmove(table->records, table->records + table->first,
			count * sizeof(*table->records));
	table->first = 0;
	table->end = count;
	table->allocated = 2 * count + 1;
	table->records = env_realloc(env, table->records,
				     table->allocated * sizeof(*table->records));
}

static void evict_lowest(struct env *env, struct completions *table)
{
	const struct completion *lowest = &table->records[table->first++];

	ORDEAL_ASSERT(env, table->first <= table->end);
	if (lowest->request > table->evicted)
		table->evicted = lowest->request;
	table->bytes -= lowest->size;
	env_free(env, lowest->result);
}

void completions_add(struct env *env, struct completions *table, uint64_t capacity,
		     request_id request, const void *result, size_t size)
{
	ORDEAL_ASSERT(env, capacity > 0);
	if (request <= table->evicted || completions_find(table, request))
		return;
	if (table->end == table->allocated)
		make_room(env, table);
	const uint32_t at = lower_bound(table, request);

	memmove(table->records + at + 1, table->records + at,
		(table->end++ - at) * sizeof(*table->records));
	table->records[at] = (struct completion){
		request, size, size ? memcpy(env_alloc(env, size), result, size) : NULL};
	table->bytes += size;
	while (table->end - table->first > capacity || table->bytes > COMPLETIONS_BYTES_MAX)
		evict_lowest(env, table);
}

void completions_clear(struct env *env, struct completions *table)
{
	while (table->first < table->end)
		evict_lowest(env, table);
	env_free(env, table->records);
	*table = (struct completions){};
}

size_t completions_image(const struct completions *table, void *bytes)
{
	const struct saved_table header = {table->evicted, table->end - table->first};
	char *at = bytes;

	if (at) {
		memcpy(at, &header, sizeof(header));
		at += sizeof(header);
	}
	for (uint32_t i = table->first; at && i < table->end; i++) {
		const struct completion *record = &table->records[i];
		const struct saved_record saved = {record->request, record->size};

		memcpy(at, &saved, sizeof(saved));
		if (record->size)
			memcpy(at + sizeof(saved), record->result, record->size);
		at += sizeof(saved) + record->size;
	}
	return sizeof(header) + header.count * sizeof(struct saved_record) + table->bytes;
}

size_t completions_merge(struct env *env, struct completions *table, uint64_t capacity,
			 const void *bytes)
{
	const char *at = (const char *)bytes + sizeof(struct saved_table);
	struct saved_table header;
	struct saved_record saved;

	memcpy(&header, bytes, sizeof(header));
	if (header.evicted > table->evicted)
		table->evicted = header.evicted;
	for (; header.count; header.count--, at += sizeof(saved) + saved.size) {
		memcpy(&saved, at, sizeof(saved));
		completions_add(env, table, capacity, saved.request, at + sizeof(saved),
				saved.size);
	}
	return (size_t)(at - (const char *)bytes);
}

/* A hash table from 64-bit keys to 32-bit values, outside the arena. Keys are never removed. */
#ifndef SIM_EXPLORE_TABLE_H
#define SIM_EXPLORE_TABLE_H

#include <stddef.h>
#include <stdint.h>

struct table_entry {
	uint64_t key;
	uint32_t value; /* 0 if the entry is free. */
	uint32_t flags; /* For the owner. */
};

struct table {
	struct table_entry *entries;
	size_t capacity, count;
	unsigned shift; /* 64 - log2(capacity) */
};

void table_open(struct table *table);
void table_close(struct table *table);
/* Inserts or replaces a value, which must not be 0. Entries may move. */
struct table_entry *table_put(struct table *table, uint64_t key, uint32_t value);

/* Returns the index at which the search for a key starts. */
static inline size_t table_home(const struct table *table, uint64_t key)
{
	return key * UINT64_C(0x9E3779B97F4A7C15) >> table->shift;
}

static inline void table_prefetch(const struct table *table, uint64_t key)
{
	__builtin_prefetch(&table->entries[table_home(table, key)]);
}

/* Returns the key's entry, or a free entry if the key is absent. */
static inline struct table_entry *table_find(const struct table *table, uint64_t key)
{
	size_t at = table_home(table, key);

	while (table->entries[at].key != key && table->entries[at].value)
		at = (at + 1) & (table->capacity - 1);
	return &table->entries[at];
}

/* Returns zeroed memory for a large hash table, in huge pages if the kernel allows it. */
void *table_memory_new(size_t size);
void table_memory_free(void *memory, size_t size);

#endif

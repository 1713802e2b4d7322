/* Open addressing with linear probing. The capacity is a power of two, at most 3/4 used. */
#include "sim/world/core/ref_map.h"

enum { INITIAL_CAPACITY = 64 };

/* Returns the position at which the search for `key` starts. */
static inline uint32_t home_of(const struct ref_map *map, uint64_t key)
{
	const uint64_t multiplier = 0x9E3779B97F4A7C15u;
	uint64_t hash = key * multiplier;

	return (uint32_t)((hash ^ hash >> 32) * multiplier >> 32) & (map->capacity - 1);
}

/* Returns the entry of `key`, or the free entry that it would take. */
static struct ref_map_entry *probe(const struct ref_map *map, uint64_t key)
{
	uint32_t mask = map->capacity - 1, at = home_of(map, key);

	while (map->entries[at].value && map->entries[at].key != key)
		at = (at + 1) & mask;
	return &map->entries[at];
}

static void grow(struct arena *arena, struct ref_map *map)
{
	struct ref_map old = *map;
	uint32_t capacity = old.capacity ? 2 * old.capacity : INITIAL_CAPACITY;

	/* Allocate first: the map is still read after a run has filled the arena. */
	map->entries = arena_take(arena, capacity * sizeof(*map->entries));
	map->capacity = capacity;
	for (uint32_t i = 0; i < old.capacity; i++)
		if (old.entries[i].value)
			*probe(map, old.entries[i].key) = old.entries[i];
	if (old.capacity)
		arena_give(arena, old.entries, old.capacity * sizeof(*old.entries));
}

ref_t ref_map_get(const struct ref_map *map, uint64_t key)
{
	return map->capacity ? probe(map, key)->value : 0;
}

void ref_map_put(struct arena *arena, struct ref_map *map, uint64_t key, ref_t value)
{
	if (map->count >= map->capacity / 4 * 3)
		grow(arena, map);
	struct ref_map_entry *entry = probe(map, key);

	map->count += !entry->value;
	entry->key = key;
	entry->value = value;
}

void ref_map_remove(struct ref_map *map, uint64_t key)
{
	uint32_t mask = map->capacity - 1, gap = (uint32_t)(probe(map, key) - map->entries);

	assert(map->entries[gap].value);
	/* A later entry moves into the gap if its search would otherwise end there. */
	for (uint32_t at = (gap + 1) & mask; map->entries[at].value; at = (at + 1) & mask)
		if (((at - home_of(map, map->entries[at].key)) & mask) >= ((at - gap) & mask)) {
			map->entries[gap] = map->entries[at];
			gap = at;
		}
	map->entries[gap].value = 0;
	map->count--;
}

void ref_map_clear(struct ref_map *map)
{
	for (uint32_t i = 0; map->count && i < map->capacity; i++)
		map->entries[i].value = 0;
	map->count = 0;
}

/* A growing hash map in the arena, from 64-bit keys to arena references. */
#ifndef SIM_WORLD_REF_MAP_H
#define SIM_WORLD_REF_MAP_H

#include "sim/world/core/arena.h"

struct ref_map_entry {
	uint64_t key;
	ref_t value; /* 0 if the entry is free */
};

/* A zeroed map is empty. To iterate, visit all `capacity` entries and skip the free ones. */
struct ref_map {
	struct ref_map_entry *entries;
	uint32_t capacity, count;
};

/* Returns the value of `key`, or 0 if the key is absent. */
ref_t ref_map_get(const struct ref_map *map, uint64_t key);
/* Inserts or replaces. `value` must not be 0. Does not return if the arena is full. */
void ref_map_put(struct arena *arena, struct ref_map *map, uint64_t key, ref_t value);
/* Removes `key`, which must be present. */
void ref_map_remove(struct ref_map *map, uint64_t key);
/* Removes all keys and keeps the memory. */
void ref_map_clear(struct ref_map *map);

#endif

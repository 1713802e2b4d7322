/* Reads the mappings of a process from /proc/PID/maps, in ascending order. */
#ifndef SIM_BASE_MEMORY_MAP_H
#define SIM_BASE_MEMORY_MAP_H

#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

struct memory_area {
	uint64_t start, end;    /* `end` is excluded. */
	uint64_t offset, inode; /* Of the mapped file, or 0. */
	char permissions[5];    /* Such as "r-xp". The last letter of a shared mapping is 's'. */
	char *path;             /* Empty for anonymous memory. */
};

struct memory_map {
	FILE *file;
	char *line;
	size_t capacity;
};

/* The map is empty if the process or thread has ended, or cannot be read. The caller closes it. */
struct memory_map memory_map_open(pid_t process);
/* Returns false after the last area. `area->path` is valid until the next call on the map. */
bool memory_map_next(struct memory_map *map, struct memory_area *area);
void memory_map_close(struct memory_map *map);

#endif

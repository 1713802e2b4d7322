/* See memory_map.h. */
#include "sim/base/memory_map.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct memory_map memory_map_open(pid_t process)
{
	char path[32];

	snprintf(path, sizeof(path), "/proc/%d/maps", process);
	return (struct memory_map){.file = fopen(path, "re")};
}

bool memory_map_next(struct memory_map *map, struct memory_area *area)
{
	int used = 0;

	if (!map->file || getline(&map->line, &map->capacity, map->file) <= 0)
		return false;
	map->line[strcspn(map->line, "\n")] = '\0';
	int fields = sscanf(map->line, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64 " %*s %" SCNu64 " %n",
			    &area->start, &area->end, area->permissions, &area->offset,
			    &area->inode, &used);

	area->path = map->line + used;
	return fields == 5;
}

void memory_map_close(struct memory_map *map)
{
	if (map->file)
		fclose(map->file);
	free(map->line);
}

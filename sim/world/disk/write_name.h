/* The names of pending writes, for traces and reports. */
#ifndef SIM_WORLD_DISK_WRITE_NAME_H
#define SIM_WORLD_DISK_WRITE_NAME_H

#include "sim/ordeal.h"

struct disk;

enum { WRITE_NAME_MAX = 32 };

/* Describes a write that is not durable yet: "log entry 7". The result is `name` or a constant. */
const char *disk_write_name(struct disk *, ticket_t, char name[WRITE_NAME_MAX]);

#endif

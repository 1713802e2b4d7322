/*
 * The commands and responses of the coordination service. Its data model follows etcd's, with
 * ZooKeeper's sequential keys.
 *
 * Keys and values are 64-bit numbers, and the value 0 means absent. The high 32 bits of a key are
 * its directory, so a prefix is a range of keys. Every change of a key gets the next revision.
 */
#ifndef PROTOCOLS_COORDINATION_COORDINATION_H
#define PROTOCOLS_COORDINATION_COORDINATION_H

#include "protocols/common/declare.h"
#include "sim/ordeal.h"

#define MILLISECOND   ((nanoseconds)1000000)
#define DIRECTORY_END ((uint64_t)UINT32_MAX) /* Add it to a directory for its last key. */

/* Leases are safe if every clock is within 1% of the true rate. */
enum { DRIFT_PPM = 10000, DRIFT_DIVISOR = 1000000 / DRIFT_PPM };

/* The fault model of a node that keeps nothing on disk. */
#define DISKLESS_FAULT_MODEL                                                                       \
	{                                                                                          \
		.survives_restart = true, .survives_lost_unsynced = true,                          \
		.survives_reordered_unsynced = true, .survives_detected_rot = RECOVERS,            \
		.survives_wipe = RECOVERS, .clock_drift_ppm = DRIFT_PPM                            \
	}

enum store_operation {
	/* The operations of a workload. */
	STORE_READ = REGISTER_READ,   /* Returns the entry of `key`, if it exists. */
	STORE_WRITE = REGISTER_WRITE, /* Sets `key` to `value`; ephemeral if `lease` is not 0. */
	STORE_CAS = REGISTER_CAS,     /* The same, if the key's value is `expected`. */
	STORE_DELETE,
	STORE_LIST,       /* Returns `value` (0: ENTRIES_MAX) entries from `key` to `last`. */
	STORE_SYNC,       /* Returns only the revision. */
	STORE_GRANT,      /* Creates a lease with a TTL of `value` nanoseconds. */
	STORE_KEEP_ALIVE, /* Restarts the TTL of `lease`. */
	STORE_REVOKE,     /* Ends `lease`, and deletes its keys. */
	STORE_EXPIRE,     /* The same, from a server. `expected` is the last renewal's log index. */
	STORE_WATCH,      /* Returns the changes from `key` to `last` after revision `expected`. */
	STORE_CANCEL,     /* Ends the watch whose request ID is `expected`. */
	STORE_TAKEOVER,   /* From a new leader's server. It outdates earlier expiries. */
	STORE_OPERATIONS
};

enum store_flag {
	/* Write or delete only if the key's revision is `expected`; 0 if it must not exist. */
	STORE_IF_REVISION = 1,
	STORE_SEQUENTIAL = 2, /* Write to `key` plus the new revision. */
	STORE_STALE = 4,      /* Read from the server's replica, without the log. */
	/* These serve planted bugs. */
	STORE_IGNORE_LEASE = 8,
	STORE_FROM_NOW = 16,
};

struct store_command {
	uint8_t operation, flags;
	uint8_t client, slot; /* The node that owns a watch, and its number there. */
	uint32_t history;     /* The number of past changes to keep. The server fills it in. */
	uint64_t key, last, value, expected, lease;
};

struct store_request {
	struct command_head head;
	struct store_command command;
};

/* A key, or one change of it. */
struct store_entry {
	uint64_t key, value, revision, lease;
};

enum store_status {
	STORE_OK,
	STORE_MISMATCH, /* The comparison failed. The response has the key's entry, if any. */
	STORE_NO_LEASE,
	STORE_COMPACTED, /* The changes that a watch needs are no longer kept. */
};

enum { ENTRIES_MAX = 1024, WATCHES_MAX = 8 /* per client */ };

/* A response or a notification. Its entries follow. It may be unaligned in a message. */
struct store_response {
	uint32_t status, count;
	uint64_t revision; /* The store's. A watch has now received all changes up to it. */
	uint64_t after;    /* Of a watch: the entries are the changes after this revision. */
	uint64_t lease, ttl;
};

/* Returns the header of a response. */
struct store_response store_response_of(const void *answer);
/* Returns entry `index` of a response. */
struct store_entry store_entry_of(const void *answer, uint32_t index);
/* Returns the app's part of a request. Its operation is STORE_OPERATIONS if it has another size. */
struct store_command store_command_of(const void *request, size_t size);

/* A response with at most one entry. */
struct store_result {
	struct store_response response;
	struct store_entry entry;
};

extern const struct app app_coordination, app_registry;
extern const struct model model_coordination;

/* The clusters that `ordeal fuzz` samples. */
#define SERVICE_GROUPS                                                                             \
	"cluster:\n"                                                                               \
	"  - {group: log, protocol: $log, app: none}\n"                                            \
	"  - {group: service, protocol: coordination, \"on\": log, app: coordination}\n"
#define LOCK_CLUSTER                                                                               \
	SERVICE_GROUPS                                                                             \
	"  - {group: storage, protocol: resource, nodes: 1, app: none}\n"                          \
	"  - {group: holders, protocol: lock, asks: [service, storage], app: coordination}\n"      \
	"draw: {cluster.holders.nodes: [2, 3, 5]}\n"
#define REGISTRY_CLUSTER                                                                           \
	SERVICE_GROUPS                                                                             \
	"  - {group: instances, protocol: registry, asks: service, app: registry}\n"               \
	"draw: {cluster.instances.nodes: [1, 3, 5]}\n"
#define CONFIG_CLUSTER                                                                             \
	SERVICE_GROUPS                                                                             \
	"  - {group: watchers, protocol: config, asks: service, app: coordination}\n"              \
	"draw: {cluster.watchers.nodes: [1, 2, 4]}\n"

#endif

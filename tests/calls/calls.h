/*
 * Generated calls of sim/ordeal.h. A case is one run of a protocol whose callbacks make random
 * calls, in a random cluster under random faults. The reference manual decides which calls are
 * legal. A generator checks the results that the manual promises with CHECK.
 */
#ifndef TESTS_CALLS_CALLS_H
#define TESTS_CALLS_CALLS_H

#include "sim/world/kernel.h"
#include "tests/world/disk_twin_calls.h"

#define COUNT(array) (sizeof(array) / sizeof(*(array)))
#define MILLISECONDS INT64_C(1000000)
/* Ends the run with `protocol-crashed`, which fails the test. */
#define CHECK(call, fact) ORDEAL_ASSERT((call)->env, fact)

enum { NODES_MAX = 12, GENERATORS_MAX = 128, KEPT = 8 };

/* ---- The protocol's tables ------------------------------------------------------------------- */

enum { PLAIN, LONG, PROMISE, MESSAGE_TYPES };
enum { HEARTBEAT, FIRST_TIMER, TIMER_TYPES = 3, TIMER_KEYS = 40 };
enum { SUM, MEAN, MAXIMUM, MINIMUM, LAST, METRICS };
enum { BARE, FULL, DURABLE, EVENT_TYPES };
enum { POINTS = 2 }; /* Of `sometimes`, of `buggify` and of `bugs`. */

/* The body of every message. A LONG one has trailing bytes, which all equal `filler`. */
struct body {
	uint64_t awaited; /* The sender's write that must be durable before it leaves. */
	uint64_t records; /* A hash of the attached records. */
	uint64_t term;    /* This and the next two are the claims of a PROMISE. */
	uint64_t index;   /* Of the log. */
	uint64_t cell;    /* A key. */
	uint32_t count;   /* Of the trailing bytes. */
	uint32_t filler;  /* Below 256. */
};

/* The volatile state of a node. */
struct node {
	uint8_t *blocks[KEPT];    /* From env_alloc(), or NULL. Block i is filled with i + 1. */
	size_t block_sizes[KEPT]; /* In bytes. */
	/* 1 + the earliest time at which a timer may fire, or 0 if it is not armed. */
	nanoseconds timers[TIMER_TYPES][TIMER_KEYS];
	uint64_t applied;     /* The last index that it passed to its app. */
	uint64_t role;        /* The value of the inspector "role". */
	unsigned later_calls; /* Pending calls of env_later(). */
};

/* ---- A case ---------------------------------------------------------------------------------- */

enum layout {
	ANY_LAYOUT, /* Only as a requirement of an illegal call. */
	ONE_GROUP,
	TWO_LAYERS,
	THREE_LAYERS,
	LAYER_ON_RAFT,
	ASKS_STORE,
	ASKS_SHARDS,
	LAYOUTS
};

struct illegal_call;

/* The choices that are fixed during a case. */
struct plan {
	enum layout layout;                 /* The groups. */
	enum crash_mode crash;              /* Of all disks. */
	bool extreme;                       /* Arguments sometimes reach their limits. */
	bool huge_indexes;                  /* So do log indexes, which may exhaust the memory. */
	bool connections;                   /* The network has connections instead of datagrams. */
	bool rots;                          /* Records on the disks may rot. */
	bool alters;                        /* The network may alter messages. */
	bool has_parts;                     /* Commands are transactions. */
	bool enabled[GENERATORS_MAX];       /* By generator. */
	uint64_t observations;              /* The set of those that the protocols may report. */
	const struct illegal_call *illegal; /* It follows some legal calls. May be NULL. */
	char scenario[3000];                /* In YAML. */
};

/* A request that some member of a group has received. */
struct kept_request {
	request_id id;                           /* Never 0. */
	enum request_kind kind;                  /* Any. */
	size_t size;                             /* Of the command. */
	alignas(8) uint8_t command[COMMAND_MAX]; /* With its head. */
};

/* The knowledge that the members of a group share. */
struct shared {
	unsigned request_count;             /* The last KEPT of them are in the next array. */
	struct kept_request requests[KEPT]; /* A ring. */
	bool has_image;                     /* The next three members are set. */
	uint64_t image_index;               /* The applied index of the image. */
	size_t image_size;                  /* In bytes. */
	alignas(16) char image[1 << 16];    /* From env_app_image(). */
};

/* The state of one run of a case. */
struct progress {
	/* Tracing adds queries, so each kind of callback has its own random numbers. */
	struct pcg32 for_handlers, for_queries, for_monitors;
	uint64_t seed;                  /* Of the case. */
	uint64_t booted;                /* The set of the nodes that have booted. */
	unsigned calls;                 /* Made by handlers so far. */
	struct env *any_env;            /* Of the last handler, or NULL. */
	bool inspector_misuses;         /* The next inspector makes the illegal call. */
	char failure[512];              /* The message of a failed callback, or empty. */
	enum failure_kind failure_kind; /* Its kind. */
	struct shared groups[3];        /* By group. */
};

extern struct plan plan;
extern struct progress progress;
extern struct twin twins[NODES_MAX];
extern struct protocol base_protocol, layer_protocol, client_protocol;

/* ---- A running callback ---------------------------------------------------------------------- */

enum { DRAFT_RECORDS = 2 * TWIN_ENTRIES };

struct expected_record {
	uint64_t index;            /* In the log, or as passed to env_attach(). */
	struct twin_record record; /* Its serial is 0 unless it is from the log. */
};

/* A message that the handler has begun. */
struct draft {
	struct body *body;                             /* From env_send(). */
	process_id to;                                 /* The receiver. */
	bool awaits_all;                               /* Otherwise `body->awaited` is set. */
	unsigned count;                                /* Of the records. */
	struct expected_record records[DRAFT_RECORDS]; /* In the order of attachment. */
};

struct callback {
	struct env *env;                   /* In a query, only for the functions that read. */
	struct pcg32 *random;              /* One of those in `progress`. */
	struct node *node;                 /* NULL outside a handler. */
	struct twin_calls disk;            /* Set in a handler. */
	const struct body *received;       /* The handler's message, or NULL. */
	uint32_t viewed_tag;               /* Of the record that env_next_record() returned last. */
	uint32_t appended;                 /* The serial of the entry that env_tag() tags, or 0. */
	uint64_t appended_index;           /* Of that entry. */
	struct twin_record *attached;      /* Or the attached record that it tags, or NULL. */
	unsigned draft_count;              /* Since the start of the handler or its last sync. */
	struct draft *drafts;              /* KEPT elements. */
	struct invariant_context *context; /* Set in a monitor. */
	const struct invariant_event *event; /* Set in a monitor's `on_event`. */
};

static inline uint32_t below(const struct callback *call, uint64_t bound)
{
	return pcg32_below(call->random, (uint32_t)bound);
}

static inline bool is_extreme(const struct callback *call)
{
	return plan.extreme && below(call, 8) == 0;
}

static inline const struct group *own_group(const struct callback *call)
{
	return &process_of(call->env)->world->groups[env_group(call->env)];
}

static inline struct shared *own_shared(const struct callback *call)
{
	return &progress.groups[env_group(call->env)];
}

/* ---- Generators ------------------------------------------------------------------------------ */

enum place {
	IN_HANDLER,
	IN_QUERY, /* In a callback that only reads, such as an inspector. */
	IN_MONITOR
};

struct generator {
	const char *functions;          /* Those that it calls, separated by spaces. */
	enum place place;               /* A generator for queries also runs in handlers. */
	unsigned weight;                /* Its relative frequency. */
	bool (*run)(struct callback *); /* Returns false if no call is legal now. */
};
/* Each table ends with a zeroed row. */
extern const struct generator disk_generators[], message_generators[], app_generators[],
	process_generators[], observation_generators[], monitor_generators[];

/* The generators of all tables. `uses` may be in shared memory, and counts the runs of each. */
extern const struct generator *generators[GENERATORS_MAX];
extern unsigned generator_count;
extern uint64_t *generator_uses;

struct illegal_call {
	const char *function;           /* The message must name it, */
	const char *cause;              /* and must contain this text. */
	bool (*run)(struct callback *); /* Returns false if it must wait for another callback. */
	enum place place;   /* With IN_QUERY, an inspector or a monitor makes the call. */
	enum layout layout; /* The layout that it needs. */
	enum { ANY_PROTOCOL, LIBRARY, NO_LIBRARY } protocol; /* Likewise. */
};
extern const struct illegal_call illegal_calls[]; /* Ends with a zeroed row. */

/* ---- Helpers, by file ------------------------------------------------------------------------ */

/* protocol.c */
void generators_list(void); /* Fills in `generators`. */
void protocols_register(void);
void protocols_reset(void); /* Restores the tables that a plan has changed. */
void progress_reset(uint64_t seed);
/* Makes random calls as a handler. The generator of env_later() passes it to the simulator. */
void on_later(struct env *, void *state, void *argument);
/* Tells the twin about finished syncs, and compares it with the disk. */
void compare_disk(struct callback *);

/* plan.c: sets `plan` and the protocols' tables. `illegal` may be NULL. */
void plan_sample(uint64_t seed, const struct illegal_call *illegal);

/* arguments.c */
uint64_t any_key(const struct callback *);   /* One of a few, or an extreme one. */
uint64_t any_index(const struct callback *); /* Usually near the end of the log, and never 0. */
process_id any_member(const struct callback *, group_id);
uint64_t any_members(const struct callback *); /* A set in its group, not empty. */
const struct kept_request *any_request(const struct callback *); /* NULL if its group has none. */
const struct kept_request *any_command(const struct callback *); /* A read or a write, or NULL. */
const void *any_bytes(const struct callback *, size_t most, size_t *size);

/* messages.c */
struct draft *draft_begin(struct callback *); /* Calls env_send(). NULL if there are too many. */
void drafts_complete(struct callback *);      /* Before the handler's effects are performed. */
void message_check(struct callback *, process_id from, size_t count);

/* disk.c: appends an entry, and notes it for env_tag(). */
bool append_entry(struct callback *, uint64_t term, const void *command, size_t size);

/* process.c: checks that the timer was armed and is not early. */
void timer_check(struct callback *, unsigned type, uint64_t key);

#endif

/*
 * Faults: what breaks, when, and whom. One table of kinds; a schedule of them; one heal.
 */
#ifndef SIM_FAULTS_FAULTS_H
#define SIM_FAULTS_FAULTS_H

#include "sim/workload/history.h"
#include "sim/world/observer.h"

/* ---- Whom a fault hits ----------------------------------------------------------------------- */

struct endpoint_set {
	uint64_t processes;
	uint64_t clients[CLIENTS_MAX / 64];
};

/* Resolved when the fault fires: named ones first, then roles among those not yet taken. */
enum target_kind {
	TARGET_ENDPOINT,        /* n3, c1 */
	TARGET_LEADER,          /* "leader": live, believes so, highest term */
	TARGET_COORDINATOR,     /* "coordinator": see coordinators.c */
	TARGET_FOLLOWER,        /* "follower": a random live process that is not the leader */
	TARGET_FOLLOWERS,       /* "followers": all processes of the group except its leader */
	TARGET_RANDOM,          /* "random": any live process */
	TARGET_RANDOM_MINORITY, /* "random_minority" */
	TARGET_RANDOM_MAJORITY, /* "random_majority" */
	TARGET_ALL,             /* "all" processes */
	TARGET_REST,            /* "rest": the processes that no other part of this fault names */
	TARGET_CLIENTS,         /* "clients": all of them */
	/* "incumbent": the leader when a fault first uses this role. With `further` = K, it is
	 * "followerK": the K-th of the other nodes. */
	TARGET_INCUMBENT,
	TARGET_KINDS
};
extern const char *const target_names[TARGET_KINDS]; /* NULL for TARGET_ENDPOINT */

enum { TARGET_ITEMS_MAX = 64, FAULT_PARTS_MAX = 8, FAULTS_MAX = 256 };
enum { NEMESES_MAX = 16, OPERATORS_MAX = 2 };
struct target {
	unsigned count;
	struct target_item {
		uint16_t kind; /* enum target_kind */
		endpoint_t endpoint; /* For a role: 1 + the group that the target names, or 0. */
		uint16_t further; /* The clients after `endpoint` in a range: 99 in c1..c100. */
	} item[TARGET_ITEMS_MAX];
};

bool is_client(const struct target_item *); /* or all of them */

/* ---- Triggers -------------------------------------------------------------------------------- */

/* From TRIGGER_SENT to TRIGGER_RESTART, the order is that of enum activity. */
enum trigger_kind {
	TRIGGER_NONE,
	TRIGGER_RARE, /* Any event, with a probability that falls as its type recurs. */
	TRIGGER_ANY,  /* One random type among those that have occurred. */
	TRIGGER_SENT,
	TRIGGER_RECEIVED,
	TRIGGER_TIMER,
	TRIGGER_OBSERVED,
	TRIGGER_REACHED,
	TRIGGER_BUGGIFY,
	TRIGGER_WROTE,
	TRIGGER_RESTART,
	TRIGGER_CALL, /* This and the later kinds are the points of unmodified servers. */
	TRIGGER_LOGGED,
	TRIGGER_SITE,
	TRIGGER_STALLED,
	TRIGGER_RECOVERY, /* A file operation of a server that has restarted, and is not ready. */
	TRIGGER_KINDS
};
extern const char *const trigger_names[]; /* By enum trigger_kind. Ends with NULL. */

enum { POINT_TEXT_MAX = 128, TRIGGER_TYPES = 64, TRIGGER_NTH_MAX = 1000000000 };

/* An event that starts or ends faults. It owns no memory, and may be copied. */
struct trigger {
	uint32_t kind; /* enum trigger_kind */
	bool before;   /* The fault precedes the event. See trigger_allows_before(). */
	/* The event's type, such as "RequestVote", borrowed from the protocol. If it is NULL, each
	 * attempt selects one of the types of that kind that have occurred. For a system call, it
	 * is its static name. */
	const char *name;
	uint64_t types[GROUPS_MAX];   /* By group: the set of types with that name. */
	char pattern[POINT_TEXT_MAX]; /* Of a server's path, log line or site; otherwise empty. */
};

static inline bool trigger_is_server_point(const struct trigger *trigger)
{
	return trigger->kind >= TRIGGER_CALL;
}
/* Whether triggers of this kind name a system call. */
static inline bool trigger_kind_is_call(uint32_t kind)
{
	return kind == TRIGGER_CALL || kind == TRIGGER_RECOVERY;
}
/* Whether it is `site` without a function, so that the supervisor samples the site. */
static inline bool trigger_samples_site(const struct trigger *trigger)
{
	return trigger->kind == TRIGGER_SITE && (!*trigger->pattern || *trigger->pattern == '@');
}

/* Returns whether it matches one known type of a protocol's events. */
static inline bool trigger_is_named_event(const struct trigger *trigger)
{
	return trigger->kind == TRIGGER_RESTART ||
	       (trigger->name && !trigger_is_server_point(trigger));
}

/* The point at which a listed fault starts. All zero if the fault has a fixed time. */
struct cue {
	struct trigger trigger;
	uint32_t nth;        /* Counted from the fault's `at`. */
	nanoseconds wait;    /* From the point to the fault. */
	struct target where; /* The nodes that count. If it is empty: those that the fault names. */
};

/* Returns whether a fault can be placed right before the event. */
bool trigger_allows_before(const struct trigger *);
/* Returns the name of one type of event, below TRIGGER_TYPES, or NULL if the protocol has none. */
const char *trigger_type_name(const struct protocol *, enum trigger_kind, unsigned type);

/* ---- The table ------------------------------------------------------------------------------- */

enum fault_shape {
	FAULT_ON_PROCESSES, /* crash: leader */
	FAULT_ON_PARTS,     /* partition: [[n1, n2], [n3]]; chain: [n1, leader, rest] */
	FAULT_ON_LINKS      /* cut: n1 -> n3; loss: leader -> rest; `<->` for both directions */
};
enum fault_amount {
	AMOUNT_NONE,
	AMOUNT_DURATION,
	AMOUNT_SHARE,
	AMOUNT_FACTOR,
	AMOUNT_PPM,
	AMOUNT_CHOICE, /* the index into the kind's `choices` */
	AMOUNT_COUNT,
	AMOUNT_BANDWIDTH /* bytes a second */
};
/* Of `isolate`: what becomes of the links to clients. */
enum isolated_clients { CLIENTS_CUT, CLIENTS_STAY };
/* What a protocol must declare to survive (struct fault_model) before such a fault is held against
 * it. What loses or damages a disk, or keeps a process down, is for a minority at once. */
enum fault_needs {
	NEEDS_NOTHING,
	/* To survive what happens between processes, as nearly all do. */
	NEEDS_CUT,
	NEEDS_LOSS, /* of datagrams: a connection sends again, and is late */
	NEEDS_DROP, /* of whatever is sent */
	NEEDS_DELAY,
	NEEDS_PAUSE,
	/* To survive what happens to one. */
	NEEDS_RESTART,      /* and to lose unsynced writes, as the scenario's disks do */
	NEEDS_WRITE_ERRORS, /* a restart, where it does not take disk_failed */
	NEEDS_WIPE,
	NEEDS_DETECTED_ROT,
	NEEDS_DRIFT,      /* of so many ppm */
	NEEDS_VOTERS,     /* that they can change */
	NEEDS_TRANSFER,   /* that one hands over to another */
	NEEDS_CORRUPTION, /* and to be told what is false: undetected corruption */
	NEEDS_MORE        /* than a protocol can declare: a sync that lies */
};

/* Fingerprints know them by number: a new one goes to the end. */
enum fault_number {
	FAULT_CRASH,
	FAULT_PAUSE,
	FAULT_WIPE,
	FAULT_PARTITION,
	FAULT_CUT,
	FAULT_LOSS,
	FAULT_DELAY,
	FAULT_SLOW_DISK,
	FAULT_WRITE_ERROR,
	FAULT_CLOCK_JUMP,
	FAULT_CLOCK_DRIFT,
	FAULT_BRIDGE,
	FAULT_RING,
	FAULT_CHAIN,
	FAULT_ISOLATE,
	FAULT_FULL_DISK,
	FAULT_LYING_SYNC,
	FAULT_ROT,
	FAULT_DROP,
	FAULT_CORRUPT,
	FAULT_CORRUPT_UNDETECTED,
	FAULT_DUPLICATE,
	FAULT_REORDER,
	FAULT_BANDWIDTH,
	FAULT_FLAKY,
	FAULT_ADMIT,
	FAULT_DISMISS,
	FAULT_TRANSFER,
	FAULT_REPLACE,
	FAULT_RECONFIGURE,
	FAULT_POWER_CUT,
	FAULT_BUGGIFY,
	FAULT_HOLD,
	FAULT_REPLAY,
	FAULT_JOIN,
	FAULT_LEAVE,
	FAULT_UPGRADE,
	FAULT_SLOW_CPU,
	FAULT_RUN,
	FAULT_STALLED_SYNC,
	FAULT_FREEZE,
	FAULT_READ_ERROR,
	FAULT_STALL,
	FAULT_DEAD_CONNECTION,
	FAULT_RESET_CONNECTION,
	FAULT_METADATA_ERROR,
	FAULT_KINDS
};

/* A command of the fault `run`. It lives as long as the process. */
struct command_line {
	const char *label; /* A name of `server.commands`, or else the start of the words. */
	const char *words; /* A JSON array of strings. NULL if `label` is a name. */
};

/* The keys with which a fault selects a part of a server's files. */
enum file_key { FILE_PATTERN, FILE_DAMAGE, FILE_POSITION, FILE_OFFSET, FILE_BIT, FILE_KEYS };
enum damage { DAMAGE_FLIP, DAMAGE_ZERO, DAMAGE_TRUNCATE, DAMAGES };
extern const char *const damage_names[]; /* By enum damage. Ends with NULL. */
enum { FILE_PATTERN_MAX = 200 };

/* The values of those keys. `rot` samples each one that is not given. */
struct file_selection {
	uint32_t given; /* A set of enum file_key. */
	uint32_t damage, bit;
	probability_t position; /* Among the file's nonzero bytes. */
	int64_t offset;
	char pattern[FILE_PATTERN_MAX + 1];
};

enum { FAULT_LABEL_MAX = 79 }; /* In bytes. */

/* One scheduled fault. */
struct fault {
	enum fault_number kind;
	nanoseconds at;
	nanoseconds lasts; /* 0: until the heal */
	/* On processes: part[0]. On parts: all of them. On links: from part[0] to part[1]. */
	unsigned part_count;
	struct target part[FAULT_PARTS_MAX];
	bool both_ways; /* of links */
	/* What the kind's `amount` says: nanoseconds, a probability_t, thousandths, ppm, an index,
	 * a count or bytes a second. */
	int64_t amount;
	const char *type; /* The message type, or the point of a `buggify`. NULL if there is none. */
	const struct command_line *command; /* Only a `run` has one. */
	struct file_selection files;
	/* Unless it is CONSTANT, each run samples `at` or `lasts` from its distribution. Until
	 * then, that member holds the distribution's minimum, and `lasts` at least 1. */
	struct distribution at_distribution, lasts_distribution;
	struct cue cue;
	/* A file's `every` and `until`, or 0. The reader appends each repetition as a fault of its
	 * own, so they serve only to describe the schedule. */
	nanoseconds every, until;
	bool is_repetition;
	char label[FAULT_LABEL_MAX + 1]; /* The user's name for it in plots, or empty. */
};
static inline bool fault_has_random_timing(const struct fault *fault)
{
	return fault->at_distribution.kind != CONSTANT ||
	       fault->lasts_distribution.kind != CONSTANT;
}

/* Maelstrom runs all nodes on one computer, whose scheduler delays threads even without faults. So
 * its programs must survive a stall of up to this many ns, whatever their fault model says. */
enum { BRIEF_STALL_MAX = 250000000 };
static inline bool fault_is_brief_stall(const struct fault *fault)
{
	return fault->kind == FAULT_STALL && fault->lasts && fault->lasts <= BRIEF_STALL_MAX;
}

/* The count that changes if a fault has had an effect: see effect.c. */
enum fault_evidence {
	EVIDENCE_ALWAYS = 1, /* None is needed: the fault always has an effect. */
	EVIDENCE_CUT,        /* This and the next six count messages in the whole network. */
	EVIDENCE_LOST,
	EVIDENCE_DROPPED,
	EVIDENCE_CORRUPTED,
	EVIDENCE_ALTERED,
	EVIDENCE_DUPLICATED,
	EVIDENCE_REORDERED,
	EVIDENCE_TRAFFIC,   /* The messages on the fault's links. */
	EVIDENCE_DISK_WORK, /* The writes and syncs of its targets. */
	EVIDENCE_CPU_WORK,  /* The messages that its targets have processed. */
	EVIDENCE_SYNCS,     /* Like DISK_WORK, but like REPORTED on a server. */
	EVIDENCE_REPORTED,  /* The supervisor reports it: see faults_affected_file(). */
	EVIDENCE_FAILED_SYNCS,
	EVIDENCE_FAILED_WRITES,
	EVIDENCE_DAMAGED_DISKS,
	EVIDENCE_LOST_SYNCS, /* The writes that a crash has lost despite a sync. */
	EVIDENCE_BUGGIFIED,
	EVIDENCE_WALL_READS
};

enum fault_trait {
	FAULT_OUTLASTS_END = 1 << 0,  /* Its effect may first show after it has ended. */
	FAULT_DESTROYS_DATA = 1 << 1, /* A node can lose data that was durable. */
	FAULT_DUPLICATES = 1 << 2,    /* A message can arrive twice. */
	FAULT_ON_THREAD = 1 << 3,     /* It stops one thread, at the point of its trigger. */
	FAULT_SUPERVISED = 1 << 4,    /* Only the supervisor of servers can inject it. */
	FAULT_SPARES_NODES = 1 << 5,  /* Its targets must make progress, if their links work. */
	FAULT_IS_SLOWDOWN = 1 << 6,   /* Its targets only work more slowly. */
	FAULT_IS_OUTAGE = 1 << 7,     /* The other nodes can reach a calm state while it lasts. */
	FAULT_IS_HARMLESS = 1 << 8,   /* It delays no response, whatever its amount. */
	FAULT_IN_SCRIPT = 1 << 9,     /* The script of a bug report can inject it. */
	FAULT_ON_CONNECTION = 1 << 10 /* It breaks one TCP connection of its links. */
};

struct fault_kind {
	const char *name; /* the scenario's key: "slow_disk" */
	const char *help;
	enum fault_shape shape;
	enum fault_amount amount;
	const char *amount_key; /* the scenario's key for the amount: "times", "by", "share" */
	int64_t amount_fallback, amount_min, amount_max;
	int64_t drawn_least, drawn_most;                 /* between them a nemesis draws it */
	const char *const *choices;                      /* of AMOUNT_CHOICE, ended by NULL */
	unsigned parts_min;                              /* of FAULT_ON_PARTS */
	enum fault_needs needs;
	unsigned file_keys;  /* It accepts the first N of enum file_key. */
	bool states_amount;  /* A written scenario has the amount, even if it is the default. */
	bool typed;          /* takes `type:`, the name of a message */
	bool optional_type;  /* It accepts `type:`, and affects all messages without that key. */
	bool datagrams;      /* a connection does no such thing */
	bool spares_clients; /* a nemesis leaves their links alone: see kinds.c */
	bool lasts;          /* takes `for:`; a clock's jump does not */
	bool opt_in;         /* A nemesis injects it only if `choose` names it. */
	enum fault_evidence evidence; /* Shows whether it had an effect. */
	unsigned traits;              /* A set of enum fault_trait. */
	const char *on_server; /* Its meaning in a server's bug report, or NULL if `help` fits. */
	/* `hit` says whom, part by part. `begin` returns false where it hit nobody; `end` is NULL
	 * where nothing is to be undone. */
	bool (*begin)(struct world *, const struct fault *, const struct endpoint_set *hit);
	void (*end)(struct world *, const struct fault *, const struct endpoint_set *hit);
};
extern const struct fault_kind fault_kinds[FAULT_KINDS];
/* A report's words for `clients: stay`. */
#define FAULT_CLIENTS_STAY_TEXT "clients still reach it"
/* Returns NULL for an unknown name. */
const struct fault_kind *fault_kind_named(const char *name);
/* Returns the key that fills `type` or `command` of struct fault, or NULL if the kind has none. */
const char *fault_name_key(const struct fault_kind *kind);
static inline bool fault_has(unsigned kind, enum fault_trait trait)
{
	return fault_kinds[kind].traits & trait;
}
/* It is no accident: an operator asks the leader, if there is one that listens. */
static inline bool fault_asks_leader(unsigned kind)
{
	return fault_kinds[kind].needs == NEEDS_VOTERS || fault_kinds[kind].needs == NEEDS_TRANSFER;
}
/* An operator requests that a group join or leave its sharded store. */
static inline bool fault_changes_groups(unsigned kind)
{
	return kind == FAULT_JOIN || kind == FAULT_LEAVE;
}
const char *fault_name(unsigned kind);

/* Does a message of that sort (message_sort) ever pass the links of such a fault? */
bool fault_meets(const struct fault *, unsigned sort);

/* True for a `buggify` fault whose point does not hinder progress. */
bool fault_is_benign_buggify(const struct world *, const struct fault *);

/* ---- The nemesis: faults that are drawn while the run is under way --------------------------- */

enum weather { WEATHER_CHANGING, WEATHER_STEADY };
extern const char *const weather_names[]; /* "changing", "steady"; ended by NULL */

enum amounts { AMOUNTS_USUAL, AMOUNTS_WIDE };
extern const char *const amounts_names[]; /* By enum amounts. Ends with NULL. */

/* The messages of its target that a nemesis's link fault affects. */
enum link_direction { DIRECTION_RANDOM, DIRECTION_OUTBOUND, DIRECTION_INBOUND, DIRECTION_BOTH };
extern const char *const link_direction_names[]; /* By enum link_direction. Ends with NULL. */

/* How a nemesis's partitions divide the nodes: see shapes.c. */
enum shapes { SHAPES_TARGET, SHAPES_JEPSEN };
extern const char *const shapes_names[]; /* By enum shapes. Ends with NULL. */

/* A sequence of faults that a nemesis injects in place of a single one: see patterns.c. */
enum fault_pattern {
	PATTERN_NONE,
	PATTERN_REELECTION,
	PATTERN_LATE_MESSAGE,
	PATTERN_UNACKNOWLEDGED,
	PATTERN_QUICK_RESTART,
	PATTERN_RESTART_IN_FLIGHT,
	PATTERN_HANDOVER,
	PATTERN_REPLAYED_ROUND,
	PATTERN_RECONFIGURATION,
	PATTERN_CLOCK_FAILOVER,
	FAULT_PATTERNS
};
extern const char *const fault_pattern_names[]; /* By enum fault_pattern. Ends with NULL. */

struct nemesis {
	struct distribution every;    /* from one draw to the next, in fair weather */
	nanoseconds between[2];       /* the first may fire, and the last */
	struct distribution lasts;    /* each of them */
	uint32_t weight[FAULT_KINDS]; /* how often each kind; all 0: each alike */
	struct target target;         /* count 0: any role, drawn each time */
	bool swarm;                   /* each run draws which kinds take part in it */
	uint8_t weather;              /* enum weather */
	bool beyond_model;            /* also what the protocol does not claim to survive */
	bool planned;                 /* no accident: an operator asks, and all may be well */
	bool aimed;                   /* The scenario key: it has no effect before its first fault. */
	probability_t after_election; /* That it also injects a fault right after an election. */
	/* The scenario keys of the same names. Zero disables each of them. */
	struct trigger after, until; /* `after` also stores the key `before`. */
	uint32_t nth, until_count;
	struct distribution wait;
	uint32_t burst, repeat, limit;
	probability_t same_target, single_link, split_clients, growing_files;
	uint32_t amounts; /* enum amounts */
	uint32_t pattern; /* enum fault_pattern */
	uint32_t shapes;  /* enum shapes */
	uint32_t direction; /* enum link_direction */
	const struct command_line *command; /* For `run`. If NULL, each fault samples one. */
};

/* Returns whether this kind of fault fails the call that triggers it, so that its share is 100%. */
static inline bool nemesis_fails_call(const struct nemesis *nemesis, unsigned kind)
{
	return trigger_kind_is_call(nemesis->after.kind) && nemesis->after.before &&
	       (kind == FAULT_WRITE_ERROR || kind == FAULT_READ_ERROR);
}

/* What of such a fault a protocol does not claim to survive, in words: "a wiped disk"; NULL:
 * nothing. What depends on amounts, or on whom it hits, is left out; a crash that does not say how
 * long it lasts may be one for good. */
const char *fault_beyond(const struct fault *, const struct protocol *, enum crash_mode,
			 bool connections);
/* Returns the loss of writes that a fault causes on a disk with this `mode`. If `has_kernel` is set,
 * as for a server, unsynced writes outlive the process, so only a power cut loses them. */
enum crash_mode fault_crash_mode(enum fault_number kind, enum crash_mode mode, bool has_kernel);
/* Returns whether the membership change or transfer of a fault that has fired has happened. */
bool faults_request_granted(struct world *, unsigned number);
/* Does it happen between processes, so that it is for each group to survive it? */
bool fault_between(enum fault_number);

/* ---- Independent failures and repairs -------------------------------------------------------- */

enum failure_type { FAILURE_CRASH, FAILURE_PAUSE, FAILURE_ISOLATE, FAILURE_WIPE };
extern const char *const failure_kind_names[]; /* By enum failure_type. Ends with NULL. */

struct failures {
	struct distribution up, down; /* The lengths of the periods: `mtbf` and `mttr`. */
	uint32_t kind;                /* enum failure_type */
	struct target target;         /* Named nodes or `all`. Empty means all. */
	nanoseconds starts;           /* All nodes are up before this time. */
};
static inline bool distribution_is_zero(const struct distribution *distribution)
{
	return !distribution->a && !distribution->b && distribution->kind != EMPIRICAL;
}
static inline bool failures_enabled(const struct failures *failures)
{
	return !distribution_is_zero(&failures->up);
}
/* Returns the fault that a failure injects, aimed at all nodes that can fail. */
struct fault failure_fault(const struct failures *failures);

/* ---- The schedule ---------------------------------------------------------------------------- */

enum heal_mode { HEAL_ALL, HEAL_CORE, HEAL_RANDOM };
extern const char *const heal_mode_names[]; /* "all", "core", "random"; ended by NULL */

struct faults_setup {
	const struct fault *list; /* must outlive the run, and so must the nemeses */
	unsigned count;
	const struct nemesis *nemeses;
	unsigned nemesis_count;
	group_id group;       /* whose roles are meant */
	uint64_t groups;      /* where several work together: each fault means one of them */
	nanoseconds patience; /* a role that nobody fills is waited for up to five of these */
	nanoseconds heal;     /* 0: never by itself */
	enum heal_mode heal_mode;
	bool guided; /* nemeses strike also where the run gets into a new situation */
	const struct failures *failures; /* May be NULL. Must outlive the run. */
	nanoseconds horizon;             /* No sampled fault starts after this time. */
	probability_t buggify;           /* That a buggify point is enabled for the whole run. */
	/* By group; NULL unless its nodes are unmodified servers. See commands.h. */
	const struct command_table *commands[GROUPS_MAX];
	bool counts_points; /* See points.h. */
	bool downgrades;    /* A nemesis may also return a node to its base. */
};

/* At most so many in one run: our bound. */
enum { FAULTS_OF_A_RUN_MAX = 1 << 14 };

/* What became of each fault. Drawn ones are there once they have fired. */
struct fault_state {
	enum { FAULT_WAITING, FAULT_ACTIVE, FAULT_OVER, FAULT_NEVER_FIRED } state;
	nanoseconds began, ended;
	struct endpoint_set hit; /* all parts together */
};

/* Whether the fault has begun. It may have ended since. */
static inline bool fault_has_fired(const struct fault_state *state)
{
	return state->state == FAULT_ACTIVE || state->state == FAULT_OVER;
}

void faults_begin(struct world *, const struct faults_setup *);
bool faults_due(struct world *, uint32_t argument);
/* A process has ended itself, and is started again soon. */
void faults_exited(struct world *, process_id);
/* Charges a known crash of the node to the fault budget. Returns false if it exceeds the model. */
bool faults_admit_crash(struct world *, process_id);
/* A node has been elected leader; a nemesis may react to that. */
void faults_elected(struct world *, process_id);
/* For `activity` of struct above: a nemesis may be waiting for this event. */
void faults_activity(struct world *, process_id, enum activity, unsigned type);
/* For `transaction` of struct above: a fault may be waiting for a coordinator. */
void faults_transaction(struct world *, process_id, enum observation what, uint64_t id,
			uint64_t argument);
/* Returns whether a target of the fault is the coordinator of a transaction. */
bool faults_need_coordinator(const struct world *, const struct fault *);
/* For `approaching` of struct above: a nemesis may be waiting to precede this message. */
void faults_approaching(struct world *, process_id, unsigned sort, nanoseconds arrival);
/* Ends every fault, restarts and resumes who is down, mends every cut; with HEAL_CORE only a random
 * quorum of the group is made whole and mutually connected, and the rest stays dead or cut off.
 * HEAL_RANDOM draws one of the two. */
void faults_heal(struct world *);
/* All faults of the run so far, by number. */
unsigned faults_count(const struct world *);
const struct fault *faults_fault(const struct world *, unsigned number);
const struct fault_state *faults_state(const struct world *, unsigned number);
/* Returns false if a fault that has fired is known to have changed nothing so far. */
bool faults_had_effect(struct world *, unsigned number);
/* The nodes and clients in one part of a fault that has fired. */
const struct endpoint_set *faults_part(const struct world *, unsigned number, unsigned part);
/* The same fault as a scenario would list it: its time or its point, and its targets by name. */
void faults_as_scheduled(const struct world *, unsigned number, struct fault *);
/* Returns the number of the nemesis that injected the fault, from 1, or 0 for a scheduled fault.
 * The planned nemeses have the last numbers, wherever they are in the setup. */
unsigned faults_drawn_by(const struct world *, unsigned number);
/* "crash n3", "partition n1 n2 | n3..n5", "loss 30% n1 -> all": for traces and pictures. Whom it
 * hit is known once it has fired. Returns `text`. */
const char *faults_describe(struct world *, unsigned number, char text[FAULT_TEXT_MAX]);
/* What a protocol claims under faults: to say nothing false, and to go on. */
enum claim { CLAIM_SAFE, CLAIM_LIVE, CLAIMS };
/* Describes the earliest fired fault, among the set `kinds` of enum fault_number, under which the
 * group's protocol does not make that claim, and sets `since` to its start. NULL if there is none.
 */
const char *faults_beyond(const struct world *, group_id, enum claim, uint64_t kinds,
			  nanoseconds *since);
/* Those that have lost something for certain, and have not caught up: see budget.c. */
uint64_t faults_damaged(struct world *);
/* The nodes that the heal left whole and connected, or all before a heal. It omits those of
 * membership_outsiders(), and servers with damaged files unless they lead. */
uint64_t faults_core(struct world *);
/* Those that it left down for ever, and those that it left alive and cut off: nobody before it. */
uint64_t faults_dead(struct world *);
uint64_t faults_cut_for_ever(struct world *);
/* What the heal did: "all", or "core n2 n4 n5, n1 down, n3 cut off". Returns `text`. */
const char *faults_describe_heal(struct world *, char text[FAULT_TEXT_MAX]);

#endif

/*
 * Monitors: the code of one or more checkers, with private state and a handler for each kind of
 * event that it needs. A monitor counts its checks with check_count(), and reports a violation with
 * check_fact() and check_report(). It must not change the simulated cluster.
 *
 * A handler runs after the shadow state in ledger.h has taken in the event. The monitors of one
 * event run in the order in which they were added.
 */
#ifndef SIM_CHECK_MONITOR_H
#define SIM_CHECK_MONITOR_H

#include "sim/check/rules.h"
#include "sim/world/core/ref_map.h"
#include "sim/world/world.h"

struct obligations;
struct stored_block;

/* The kinds of events are the values of enum observation, and these. Each comment ends with the
 * members of struct monitor_event that are set. struct observer defines the details. */
enum monitor_event_kind {
	ON_BOOTED = OBSERVATION_COUNT, /* The node starts or restarts: `boot`. */
	ON_RECOVERED,     /* It crashed or its disk failed. Its log has changed from `index` on. */
	ON_LOG_APPENDED,  /* It appended to its log on the simulated disk: `record`. */
	ON_LOG_TRUNCATED, /* It removed the entries of that log from `index` on. */
	ON_LOG_DURABLE,   /* That log is durable up to `index`. */
	ON_APPLIED,       /* It applied a command: `index`, `digest`, `operation`. */
	ON_IMAGED,        /* It saved its app at `index`. */
	ON_RESTORED,      /* It restored its app at `index`. */
	ON_QUERIED,       /* It queried its app for `operation`. */
	ON_ANSWERED, /* A client got the first response to `operation` from it: also `index`. */
	ON_REPLIED,  /* Its response to `operation` leaves. Only if it declares `ack_copies`. */
	ON_STOPPING, /* It is about to lose its memory. Its last handler has run to its end. */
	ON_BLOCK_CHANGED, /* It changed the metadata or a fragment of a closed `block`. */
	ON_IDLE,    /* The cluster has been idle after the heal, and the last probes are next. */
	ON_SETTLED, /* The cluster has settled after the heal, before the final reads: `run`. */
	ON_FINAL_STATE, /* The wait for the cluster is over, whether or not it settled: `run`. */
	ON_ENDED,   /* The history is complete: `run`. Omitted if a violation decided the run. */
	ON_PROBING, /* The final reads are over, and the probes are about to write to keys. */
	ON_HANDLED, /* All observations of its handler have arrived. Only after DOUBT_STEP. */
	ON_LOG_DISCARDED, /* It discards the start of its log on the simulated disk: `write`. */
	ON_AWAITING,      /* ON_FINAL_STATE is next, unless a monitor asks for more time: `run`. */
	MONITOR_EVENT_KINDS
};

/* The facts about a run that the simulator's state does not hold. */
struct monitor_run {
	group_id group;               /* The group that the clients use. */
	unsigned keys;                /* The number of keys in the workload. */
	enum consistency consistency; /* The guarantee that the clients were promised. */
	/* Not for ON_ENDED: the nodes that the heal restored, and those whose disks were wiped
	 * or corrupted at any time. */
	uint64_t core, damaged;
	/* Not for ON_ENDED: the healed replicas agree now, and no operation or transaction is open.
	 * A cluster has settled only if it also responds and stays in that state. */
	bool quiescent;
	struct obligations *obligations; /* Of the run. Not for ON_ENDED. */
	bool *unfinished; /* Only for ON_AWAITING: a monitor sets it instead of reporting. */
};

/* An event and its pointers are valid only during the handler. Unused members are zero. */
struct monitor_event {
	unsigned kind;
	process_id node;  /* NO_PROCESS for the events that have `run`. */
	uint64_t a, b, c; /* The arguments of an observation: see sim/ordeal.h. */
	uint64_t digest;  /* Of the observation's bytes, or of the applied command. */
	uint64_t index;
	request_id operation;
	union {
		enum boot boot;
		ticket_t write;
		const struct log_record *record;
		const struct stored_block *block;
		const struct monitor_run *run;
	};
};

struct monitor_handler {
	unsigned kind; /* An enum observation or an enum monitor_event_kind. */
	void (*handle)(struct world *world, void *state, const struct monitor_event *event);
};

struct monitor {
	/* The size of `state`, or 0. The state is allocated in the arena and zeroed before the
	 * first event. It survives crashes. Further memory must come from the arena too. */
	size_t state_size;
	const struct monitor_handler *handlers; /* Ends with a row whose `handle` is NULL. */
	/* Called once, before the nodes boot. If it returns false, the monitor gets no events in
	 * this run. NULL means true. Use it if a handler takes an event that most protocols
	 * produce. */
	bool (*applies)(const struct world *world);
};

/* Subscribes a monitor for the rest of the run. Call check_begin() first. `monitor` must outlive
 * the run. */
void monitor_add(struct world *world, const struct monitor *monitor);

/* For `applies` of a checker with `checks_evidence`: returns true if a group's protocol declares
 * one of the `observations`, a set, and the scenario has not turned the checker off. */
bool monitor_has_evidence(const struct world *world, enum judge checker, uint64_t observations);

/* For `applies` of a checker with `checks_guards`: returns true if the run checks guards, and
 * `fits` accepts the declarations of some group. */
bool monitor_checks_guards(const struct world *world, bool (*fits)(const struct protocol *));

/* Passes an event to its subscribers. Does nothing if the checkers are disabled. */
void monitor_publish(struct world *world, const struct monitor_event *event);

/* Publishes an event that has `run`. */
void monitor_publish_run(struct world *world, enum monitor_event_kind kind,
			 const struct monitor_run *run);

/* Returns the record of `key` in `map`. A new record has `size` zeroed bytes in the arena. */
void *monitor_record(struct world *world, struct ref_map *map, uint64_t key, size_t size);

#endif

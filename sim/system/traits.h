/*
 * The properties in which systems under test differ. Code tests the property on which it depends,
 * and never the kind of system, so a new kind is one row in kinds.c.
 *
 * Each group of a cluster has the traits of its program. A scenario has those of its external
 * program, if it has one, and the members of the last section.
 */
#ifndef SIM_SYSTEM_TRAITS_H
#define SIM_SYSTEM_TRAITS_H

#include "sim/ordeal.h"

/* The ways in which a machine can stop. */
enum machine_stop {
	STOP_PROCESS, /* Its processes are killed. Its kernel and page cache survive. */
	STOP_POWER
};

struct system_traits {
	/* ---- Execution. For the first two, see scenario_process_traits(). ---- */
	bool user_code;     /* It may be nondeterministic, so a failure needs a second execution. */
	bool shares_memory; /* It can corrupt the memory of the process that runs it. */
	bool out_of_process; /* The nodes' state is in another process, so it cannot be copied. */
	bool mode_sensitive; /* It may behave differently under the in-process supervisor. */
	bool fresh_boots;    /* Each boot starts a new process, so no variable survives a crash. */
	bool costly_runs;    /* A run takes so much CPU time that a search has few of them. */
	bool threads;        /* Ordeal schedules its threads, and sees their calls and stacks. */
	bool tasks;          /* Its nodes run goroutines or coroutines. */
	bool black_box;      /* Ordeal sees its responses and its log, but not its state. */
	bool crash_sites;    /* Only the site of a crash identifies the bug, and not the rule. */
	bool bug_reports;    /* A violation gets a report for the system's maintainers. */
	bool fixed_environment; /* Fuzzing samples only the faults that it lists, and stalls. */

	/* ---- Nodes and groups ---- */
	/* A last handler before the node stops. Without it, every crash is a power cut. */
	void (*stopping)(struct env *env, void *state, enum machine_stop stop);
	/* A handler that closes the sockets of a node which has stopped without a power cut.
	 * `is_interrupted` says whether some effects of its last handler may be lost. May be NULL.
	 */
	void (*killed)(struct env *env, void *state, bool is_interrupted);
	/* A handler that carries out a struct server_fault (sim/faults/servers.h), even while the
	 * node is down or paused. It is not NULL if `threads` or `visible_files` is set. */
	void (*inject)(struct env *env, void *state, const void *fault);
	uint64_t avoided_faults; /* The set of enum fault_number that no nemesis injects. */
	/* It detects a silently dead connection within this time. 0 if it makes no such claim. */
	nanoseconds dead_connection_timeout;
	bool survives_brief_stalls; /* See fault_is_brief_stall(). */
	bool slow_start;            /* After a boot, a node needs time and I/O to become ready. */
	bool upgrades;              /* It has a second version. In a scenario: some group has. */
	bool configurable;          /* The scenario states its timeout, roles and fault model. */
	bool static_config;         /* Its configuration may list all nodes by name. */
	bool peer_groups;           /* Its groups run side by side, and only one has clients. */
	bool may_hide_leader;       /* It may fail over although it reports no elections. */
	bool numbered_from_zero;    /* It calls n1 "n0": see sim/base/node_names.h. */

	/* ---- Storage. In a scenario, the first two hold for every group. ---- */
	bool own_files; /* The program keeps the data. The simulated disk only times its syncs. */
	bool drops_torn_entries; /* A node never reads a torn entry after a crash. */
	bool visible_files;      /* Ordeal simulates its file system, and injects faults there. */

	/* ---- Messages ---- */
	const char *protocol_rule; /* The rule that a malformed message violates, or NULL. */
	bool own_transport;        /* It has its own connections on top of the network's packets. */
	bool peer_sockets;         /* Its nodes may connect to each other with TCP. */
	bool reachable;        /* After a process crash, it still handles other nodes' messages. */
	bool loopback_on_link; /* A node's messages to itself cross the network. */
	bool named_payloads;   /* The payload of a message starts with the name of its type. */
	bool notes_messages;   /* It writes a note for each message from or to a client. */
	bool counts_messages;  /* It has the metrics of messages per invocation. */

	/* ---- Clients ---- */
	uint32_t unsent_keys;   /* The set of the app's operations whose requests omit the key. */
	uint32_t unsent_values; /* Likewise for the value. */
	bool implies_app;       /* Its workload determines the app. */
	bool native_clients;    /* The clients speak the system's own protocol, and can fail. */
	bool client_programs;   /* They are the user's processes on the node. */
	bool vital_clients;     /* Its fault model excludes their death in an operation. */
	bool local_clients;     /* Clients reach it without delay or loss. */
	bool spares_clients;    /* By default, no nemesis separates a client from its node. */
	bool bound_clients;     /* A client stays with one node, also for its final read. */
	bool never_retries;     /* A client cannot send a request again. */
	bool clients_hang_up;   /* A client closes its connection after a timeout. */
	bool error_responses;   /* A refusal is an error message, and not a decision of the app. */
	bool real_values;       /* Values are sent as bytes. Otherwise their size is only a cost. */
	bool short_values;      /* Each value is a short number, whatever its nominal size. */

	/* ---- After the heal ---- */
	const char *no_deadlines; /* Why progress and recovery have no deadline, or NULL. */
	bool never_settles;       /* Its nodes need not reach a common, quiet state. */
	bool replica_reads;       /* The final reads can address each replica. */

	/* ---- Only in a scenario ---- */
	bool buggify_points;    /* Some group may have buggify points. */
	bool reports_elections; /* Some group may report SAW_LEADER_ELECTED. */
	bool reports_leader;    /* Likewise, or some group has the inspector `role`. */
	bool recorded;          /* The workload has no app. Its own checker reads the history. */
	bool no_final_reads;    /* It is recorded, and has no operation that reads the result. */
	bool keyless;           /* The workload's operations have no keys. */
	bool topology;          /* The workload suggests neighbours to each node. */
	bool statements;        /* A client can pause between the statements of a transaction. */
};

enum system_kind {
	SYSTEM_BUILT_IN,
	SYSTEM_PLUGIN,
	SYSTEM_EXTERNAL,
	SYSTEM_SERVER,
	SYSTEM_MAELSTROM,
	SYSTEM_KINDS
};
/* The traits that all systems of a kind have. Those of SYSTEM_BUILT_IN are all zero. */
extern const struct system_traits system_kinds[SYSTEM_KINDS];

#endif

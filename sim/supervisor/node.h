/* One supervised node: its machine, its files and the processes that the scenario describes. */
#ifndef SIM_SUPERVISOR_NODE_H
#define SIM_SUPERVISOR_NODE_H

#include "sim/base/packed.h"
#include "sim/server_config/settings.h"
#include "sim/supervisor/calls.h"
#include "sim/supervisor/clients/clients.h"
#include "sim/supervisor/crash_log.h"
#include "sim/supervisor/files/files.h"
#include "sim/supervisor/kernel/machine.h"
#include "sim/supervisor/net/net.h"

/* The wall clock at time 0 of the simulation, in nanoseconds: 2026-01-01 00:00 UTC. */
#define NODE_EPOCH INT64_C(1767225600000000000)

enum { NODE_PROGRAMS_MAX = 18, NODE_CAUSE_MAX = 80, NODE_MISSING_MAX = 300 };

/* The state that the nodes of one group share. */
struct host_group {
	json_t *settings; /* Borrowed from those of the host. */
	regex_t roles[SERVER_ROLES], ready, applied_index, applied_digest, restart_on;
	bool has_role[SERVER_ROLES], has_ready, has_applied, has_restart_on;
	uint64_t leader_term; /* The highest term of any leader so far. */
	bool any_leader;      /* Some log line of this run has matched the leader's pattern. */
	bool any_ready;       /* Some node has become ready in this run. */
	bool ever_ready;      /* Or in an earlier one. It only suppresses a warning. */
};

/* The state of a run that all nodes share. */
struct host {
	json_t *settings;
	struct host_group *groups; /* One for each group of the settings. */
	struct text calls;         /* The call log of the current event. */
	unsigned spin_limit_ms;
	int64_t first_write;  /* When a server first acknowledged a write, or 0. */
	json_t *unsupported;  /* Maps each unsupported call of the run to its first caller. */
	json_t *assertions;   /* The set of results that findings/ has sent in this run. */
	bool throttled;       /* A machine of this run was slowed although it made progress. */
	uint16_t closed_port; /* The first port that Linux would have refused to bind, or 0. */
	struct maelstrom_run *maelstrom; /* NULL unless the run has programs for Maelstrom. */
	struct net_firewall firewall;
	struct client_redirects redirects;
	struct client_memory clients;
	struct call_memory call_memory;
	bool any_value; /* A read of this run has returned a well-formed value. */
};

/* A command that the supervisor has started. */
struct node_program {
	struct supervised_node *node;
	const char *name; /* For messages. */
	bool labelled;    /* Its log lines begin with its name. */
	bool ended;
	int status;       /* As wait() reports it. */
	int64_t ended_at; /* On the machine's clock. */
	struct files_errors disk_errors;
	/* The latest fault and response of any of its processes that have ended. */
	struct memory_fault fault;
	int64_t responded_at;
	struct process *process;
	struct crash_log log;
	/* Receives its output in place of log_line(), unless it is NULL. */
	void (*output)(void *program, const char *line, size_t size);
	char missing[NODE_MISSING_MAX]; /* The last file that it did not find: see missing.h. */
	int64_t missing_at;
};

struct exit_cause {
	int fault_signal;         /* Of a memory fault that has ended a process, or 0. */
	const char *memory_error; /* Names a memory error that the log reports, or is NULL. */
	/* The time since the program last met an injected disk error, or TIME_NEVER. */
	int64_t disk_error_age;
	bool deliberate;   /* The program has exited by itself, without a panic. */
	bool excused;      /* That error explains the end. */
	const char *doubt; /* Why an excused end may be a memory fault, or NULL. */
	bool damaged;      /* The server may stop, because it has met a damaged file. */
	struct unsupported_call unsupported; /* It explains the end, unless its name is NULL. */
};

/* A crash that descendants.c has yet to report, if `program.ended` is set. */
struct crashed_child {
	struct node_program program;
	struct exit_cause cause;
	char name[NODE_CAUSE_MAX];
};

/* The members of a `boot` event. */
struct node_boot {
	unsigned node_count; /* Over all groups. */
	uint64_t seed;
	bool wiped, upgraded;
	bool joins;       /* An operator has admitted the node. */
	uint64_t members; /* The current ones, or 0 for all nodes. */
	int64_t client_timeout;
	uint64_t patient_from; /* See struct clients_setup. */
	size_t value_size;
	bool kill_on_timeout;
};

/* The state of faults.c. */
struct node_faults {
	unsigned freezes, stalls; /* The numbers of active faults. */
	unsigned damaged_exits;   /* Since the last wipe. */
	bool measures_growth;     /* files_begin_growth() has been called. */
	/* A hash table of the failed calls that were reported recently. */
	struct reported_call {
		uint64_t digest;
		int64_t time;
	} reported_calls[16];
};

/* The state of delays.c. */
struct node_delays {
	struct delay *list;
	size_t count;
	uint64_t syncs_started, syncs_done;
};

/* Starts zeroed, except for `host`, `group` and `number`. */
struct supervised_node {
	struct host *host;
	struct host_group *group;
	unsigned number;
	int64_t now, wall; /* Of the current event. */
	bool in_transit;   /* It is joining or leaving the cluster, so its server may exit. */
	bool log_cut;      /* The current event has more log lines than a reply can hold. */

	/* These last for the run. */
	json_t *settings; /* With this node's placeholders replaced. */
	struct client_config *client_config;
	struct files *files;
	struct seed *seed; /* NULL without the key `seed`. */
	bool installed;    /* The set-up commands have finished. */
	bool has_restarted;
	bool has_been_ready; /* At any time of the run. */
	unsigned starts;     /* Of the servers, since the set-up. */
	bool bootstrapped;   /* The server has refused to repeat `first_boot`, since the set-up. */
	bool has_followed;   /* It has matched the pattern of a follower or of the leader. */
	bool joins;          /* It has not been ready since it joined with an empty disk. */
	int last_id;         /* Of the processes and threads of earlier machines. */
	struct node_faults faults;

	/* These last until a power cut. */
	struct machine *machine;
	int64_t clock_origin; /* The machine's monotonic clock minus `now`. */

	/* These last until a process crash. */
	struct node_boot boot;
	struct node_delays delays;
	struct crashed_child crashed_child;
	struct thread_output *outputs; /* See findings/output.c. */
	struct clients *clients;
	struct maelstrom_node *maelstrom; /* NULL unless a program for Maelstrom is running. */
	struct node_program programs[NODE_PROGRAMS_MAX], client_program;
	struct node_command *commands; /* See commands.h. */
	unsigned program_count, setup_step;
	bool running, ready;
	int64_t ready_since; /* The latest time at which it became ready. */
	bool wants_restart;  /* A log line has matched `restart_on`. */
	bool clients_busy;   /* The inspector of this name. */
	bool disk_full;
	int64_t started_at; /* Of the programs, on the machine's clock. */
	enum server_role role;
	uint64_t term;
	bool term_logged;       /* The line that set the role has named the term. */
	int64_t role_logged_at; /* The `now` of the last line that matched a role. */
	bool may_be_learner;    /* It counts as a follower only because it does not campaign. */
	int64_t wake_at;        /* The expiry of the simulator's timer, or TIME_NEVER. */
};

/* node.c. Each function handles one event, and adds its effects to the reply. */

/* Returns the node numbers of an event's member as a set. */
uint64_t node_set_of(struct packed_member list);
/* Must precede each of the others. */
void node_begin_event(struct supervised_node *node, int64_t now, int64_t wall, bool disk_full);
void node_boot(struct supervised_node *node, const struct node_boot *boot);
void node_receive(struct supervised_node *node, unsigned from, const void *bytes, size_t size);
/* Lets the machine compute, after the caller has given it input. */
void node_run(struct supervised_node *node);
void node_wake(struct supervised_node *node);
/* Requests an event that lets the machine compute at once, or at the end of a `pause`. */
void node_wake_soon(struct supervised_node *node);
void node_sync_done(struct supervised_node *node, enum files_sync_result result);
void node_process_crash(struct supervised_node *node);
void node_power_cut(struct supervised_node *node, bool keeps_unsynced, uint64_t seed);
/* Returns the words with which `programs[index]` would start now, as a new array. */
json_t *node_server_command(const struct supervised_node *node, unsigned index);
/* Reports an end without an excuse. `end` is from programs_describe_end(). */
void node_report_end(const struct node_program *program, const char *end,
		     const struct exit_cause *cause);
/* Ends the node's part in the run, and zeroes it again. */
void node_end(struct supervised_node *node);

/* node_clients.c */

/* Creates `node->clients`, after the servers have started. The node must have a `client_config`. */
void node_clients_start(struct supervised_node *node);
/* Handles the event `request`. A node that is not ready redirects the client to itself. */
void node_request(struct supervised_node *node, const struct client_request *request);
/* Notes that a client program was killed during an operation. `why` ends that sentence. */
void node_clients_note_kill(const char *why);
/* Adds the effect `reply` for a request that has succeeded. `result` is a boolean, an integer, an
 * array of integers, the object of a recorded workload, or NULL. */
void node_reply(uint64_t id, const json_t *result);

/* faults.c */

/* Handles the event `fault`. No program runs during it. */
void node_faults_on_event(struct supervised_node *node, struct packed event);
/* For `affected` and `met_damage` of struct files_setup. */
void node_faults_on_affected(unsigned fault, const char *path);
void node_faults_on_damage_met(void);
/* For `on_injected_error` of struct machine. Adds a note and a log line if the call has failed. */
void node_faults_on_injected_error(struct task *task, long result);
/* Once a client's write has succeeded, starts to measure the growth of files that may rot. */
void node_faults_watch_growth(struct supervised_node *node);
/* Applies the active faults to the programs that have just started. */
void node_faults_apply(struct supervised_node *node);

/* delays.c */

/* Records the delays between the node's previous event and the one at `now`. */
void delays_advance(struct supervised_node *node, int64_t now);
/* Returns the time between two readings of the machine's clock, without the node's delays. */
int64_t delays_subtract(const struct supervised_node *node, int64_t from, int64_t until);

/* exits.c */

/* Call it when the program has ended, before the machine runs again. */
struct exit_cause exits_find_cause(const struct node_program *program);

/* descendants.c */

/* Returns the server program to which a process belongs. Set-up commands, clients and an operator's
 * commands belong to none. */
struct node_program *descendants_owner(const struct process *process);
/* Returns whether there is such a program. */
bool descendants_is_server(const struct process *process);
/* For `on_end` of struct machine. */
void descendants_on_end(const struct process *process, const struct process_ending *ending);
/* Reports the node's `crashed_child`. Returns false if there is none. */
bool descendants_report(struct supervised_node *node);

/* programs.c */

/* Writes the configuration files, and makes the host files that the commands name visible. Returns
 * false after adding the effect `error`. */
bool programs_install(struct supervised_node *node);
/* Makes the host files visible that the words of a further command name. */
void programs_expose(struct supervised_node *node, json_t *words);
/* Writes the files of a client that is part of Ordeal, at each power-on. It fails in the same way.
 */
bool programs_install_client(struct supervised_node *node);
/* Writes the configuration files again whose text differs from that in the settings `other`. It
 * fails likewise. */
bool programs_write_files(struct supervised_node *node, const json_t *other);
/* Describes a status of wait(), as in "exited with status 1". */
void programs_describe_end(int status, char *text, size_t room);
/* Starts `command` with the server's environment and `env`, which may be NULL. `client` is NULL,
 * or has its stdin, its stdout and optionally a callback. Returns NULL, with errno set, after
 * adding the effect `error`. */
struct process *programs_start(struct node_program *program, json_t *command, json_t *env,
			       const struct process_config *client);

/* log.c */

/* Compiles a pattern of the settings. Returns false if `pattern` is NULL. */
bool log_compile(const char *pattern, regex_t *compiled);
/* Compiles the patterns of `group->settings`. */
void log_prepare(struct host_group *group);
/* A console_line, whose context is a struct node_program. */
void log_line(void *context, const char *line, size_t size);
/* Passes a line on, but derives nothing from it. */
void log_show(const struct node_program *program, const char *line, size_t size);
void log_set_role(struct supervised_node *node, enum server_role role);
/* Infers the changes of role and term that the node's log does not show. Call it after each run. */
void log_follow_leader(struct supervised_node *node);
/* Makes a follower of a candidate that has never had another role, and has long been silent.
 * Returns the earlier of `deadline` and the time for the next call, on the machine's clock. */
int64_t log_infer_learner(struct supervised_node *node, int64_t deadline);
/* Adds the effect `inconclusive` if writes succeed, but the leader's pattern has never matched. */
void log_check_leader_pattern(const struct supervised_node *node);
void log_set_ready(struct supervised_node *node);

/* dump.c: the stack traces of a node's threads, and core files of its processes in `folder`. */
void dump_stacks(struct supervised_node *node);
void dump_cores(struct supervised_node *node, const char *folder);

#endif

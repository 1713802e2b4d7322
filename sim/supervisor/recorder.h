/*
 * Saves the disks and the steps of a run that is known to fail, for the bug report that
 * sim/results/report writes. It changes nothing that a program or the simulator can observe. The
 * functions after recorder_begin() do nothing unless that was called for the current run.
 *
 * The folder gets RECORDER_DISKS/SET/NODE for the sets below, and RECORDER_FILE, a JSON object:
 *
 *     boot, failure   a set: {time, node, disks}. `node` has restarted then, if it is present.
 *     other-boots     {disks}
 *     steps           [{time, node, type, ...}], up to the violation
 *     stalls          [{time, node, of, frames}]: the last stalled threads; see code_unwind()
 *     crash           the same for the end of the suspect's server
 *     executed        the paths of the host's programs that the run has executed
 *
 * `disks` maps a node's name to the result of files_export() with these further members: `time`,
 * `step` (the number of earlier steps), `address`, `full` (the disk), `down`, `programs`, `port`,
 * `sql` (the configuration of sim/sql), and the settings `name`, `client` (its type), `ready`,
 * `files`, `env`, `seed`, `setup` and `file_system`. A program is {name, words, environment, env};
 * `env` has the variables that the scenario states. Times are the simulator's.
 *
 *     type of a step   further members
 *     start            programs; first, if it is the node's first; empty, after a wipe
 *     stop             lost, writes: arrays of sentences, after a power cut
 *     exit             text; status, as a shell reports it; cause, a line of the log
 *     command          program
 *     command_end      text
 *     disk             full
 *     effect           effect, an enum files_effect; path
 *     role             text; leads
 *     statement        those of sql_statement_of()
 */
#ifndef SIM_SUPERVISOR_RECORDER_H
#define SIM_SUPERVISOR_RECORDER_H

#include <jansson.h>

#include "sim/base/packed.h"

#define RECORDER_FILE        ".record.json"
#define RECORDER_DISKS       "disks"
#define RECORDER_BOOT        "boot"        /* All disks at the last boot up to the violation. */
#define RECORDER_FAILURE     "failure"     /* All disks at the violation. */
#define RECORDER_OTHER_BOOTS "other-boots" /* A node's last restart, if it is not in `boot`. */

struct files_input;
struct node_program;
struct process;
struct process_ending;
struct supervised_node;
struct text;

/* Handles the event `record`, which precedes the first boot. `nodes` must outlive the run. */
void recorder_begin(struct supervised_node *nodes, unsigned count, struct packed event);
bool recorder_is_active(void);
/* Call it before each event of a node. */
void recorder_advance(struct packed event);

/* Call these before and after a node's servers are started. */
void recorder_starting(const struct supervised_node *node);
void recorder_started(const struct supervised_node *node);
/* Notes the arguments and the environment of a new process. Both arrays end with NULL. `own` is
 * the `env` of that process, or NULL. */
void recorder_process(const struct node_program *program, const char *const *arguments,
		      const char *const *environment, json_t *own);
/* The latest process is an operator's command. */
void recorder_command(const struct supervised_node *node);
/* Adds a step whose `text` is the program's name and `end`, such as "exited with status 1". */
void recorder_ended(const struct node_program *program, const char *type, const char *end);
/* A crash. `losses` has the lines of files_power_cut(), or is NULL. */
void recorder_stopped(const struct supervised_node *node, const char *losses);
/* The node has logged a new enum server_role. */
void recorder_role(const struct supervised_node *node, unsigned role);
/* These save the stack of a thread: at a stall, at a line on stderr, and at a server's end. */
void recorder_stalled(const struct supervised_node *node, int thread);
void recorder_line(const struct supervised_node *node, int thread, const char *line);
void recorder_ending(const struct process *process, const struct process_ending *ending);
/* For `sent` of struct net_setup. */
void recorder_sent(const struct process *process, const struct text *bytes);

/* Call it at the end of the run, before the nodes end. */
void recorder_save_failure(void);
/* Writes RECORDER_FILE. The arguments are the results of files_take_inputs(). */
void recorder_end(const struct files_input *inputs, size_t count);

#endif

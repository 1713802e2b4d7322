/*
 * Nodes that run a program for Maelstrom. maelstrom.c connects the program's standard streams to
 * the simulator's network, and maelstrom_clients.c sends it the clients' requests.
 */
#ifndef SIM_SUPERVISOR_MAELSTROM_H
#define SIM_SUPERVISOR_MAELSTROM_H

#include "sim/base/packed.h"
#include "sim/supervisor/node.h"
#include "sim/workload/catalog/catalog.h"

/* The state of a run that all nodes share. */
struct maelstrom_run {
	const json_t *settings; /* The scenario's section. */
	const struct catalog_workload *workload;
	json_t *node_ids;
	struct maelstrom_services *services;
	struct maelstrom_client *clients;
	size_t client_count;
	json_t *warnings;     /* Its keys are the warnings so far. */
	json_int_t delivered; /* The number of messages that programs have received. */
};

/* The state of one boot. */
struct maelstrom_node {
	struct file *input;
	const char *id;
	json_t *setup;          /* The body of the `init` or set-up request without a response. */
	int64_t setup_deadline; /* On the machine's clock. */
	bool has_sent;          /* The program has written a message, so it has read `init`. */
	struct text held_messages, held_requests; /* Lines that wait for the initialization. */
	uint64_t polls;     /* console_empty_polls() at the last input or output. */
	int64_t yielded_at; /* The time of the event in which it lost the CPU, or -1. */
	int64_t gathers_at; /* The time at which it waits for further input, or -1. */
	bool failed;        /* The program has violated the protocol. */
};

/* maelstrom.c. Except for the first and the last two, these need `node->maelstrom`. */

/* Starts the program, and sends it `init`. Returns false after adding the effect `error`. */
bool maelstrom_start(struct node_program *program, json_t *command);
/* Like machine_run(). It stops early if the program only polls for input. */
int64_t maelstrom_compute(struct supervised_node *node, int64_t limit);
/* Handles a `message` event. Returns false if its type is not one of maelstrom_message_types. */
bool maelstrom_receive(struct supervised_node *node, const char *type, const char *data,
		       size_t size);
/* Sends a request of a client. It waits until the node is ready. Takes `body`. */
void maelstrom_send_request(struct supervised_node *node, const char *client, json_t *body);
/* Ends the run, because the program has written `line` in place of `expectation`. */
void maelstrom_reject(struct supervised_node *node, const char *expectation, const char *line);
/* Reports each sentence of an array as a warning, at most once in a run. Takes `sentences`. */
void maelstrom_warn(struct supervised_node *node, json_t *sentences);
/* Returns NULL if `body` has the type of a response to `request_type`, or is an error.
 * Otherwise describes the missing part, in a text that is valid until the next call. */
const char *maelstrom_check_response(const json_t *body, const char *request_type);
/* Releases the state of a boot, before its processes are killed. */
void maelstrom_stop(struct supervised_node *node);
void maelstrom_end_run(struct host *host);

/* maelstrom_clients.c */

/* Handles a `request` event. */
void maelstrom_clients_invoke(struct supervised_node *node, struct packed event,
			      const struct client_request *request);
/* Handles a message to the client with this number, from 0. */
void maelstrom_clients_receive(struct supervised_node *node, unsigned number, json_t *body,
			       const char *line);
/* Warns and returns false unless the client with this number has sent a request. */
bool maelstrom_clients_check_name(struct supervised_node *node, unsigned number);
void maelstrom_clients_free(struct maelstrom_run *run);

#endif

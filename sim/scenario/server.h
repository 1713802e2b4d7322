/* The section `server`, which describes an unmodified Linux program, and the key `host_files`. */
#ifndef SIM_SCENARIO_SERVER_H
#define SIM_SCENARIO_SERVER_H

#include "sim/scenario/types.h"

struct server {
	struct node *tree; /* The section as it was written. Empty if only groups have one. */
	json_t *settings;  /* See sim/server_config/settings.h. NULL if a section is invalid. */
	bool maelstrom;    /* It is the section `maelstrom`: see maelstrom.h. */
	struct server_group {
		struct node *written; /* The group's own `server`, or NULL. */
		struct node *merged;  /* `tree` with those keys. Not NULL if there are settings. */
	} groups[SCENARIO_GROUPS_MAX];
};

/* server_read.c: the rows of types.c. The base of a key inside the section is a JSON object. */
parts_reader read_server, read_server_section, read_server_processes, read_server_command,
	read_server_commands, read_server_env, read_server_files, read_server_vars,
	read_server_ports, read_server_pattern, read_server_nodes, read_server_client,
	read_host_files;

/* Reads a section into a new JSON object, with its defaults. `map` is NULL if it is absent. */
json_t *server_read_section(struct reading *reading, enum section section, const struct node *map);

/* server_write.c */
parts_writer emit_server, emit_maelstrom, emit_host_files;
schema_maker schema_of_server_command, schema_of_server_commands, schema_of_server_texts,
	schema_of_server_files, schema_of_server_ports, schema_of_server_nodes,
	schema_of_server_mapping;

/* server_groups.c: reads the settings of all groups, whose mappings start at `first`. It creates
 * the scenario's `server` if only groups have that key, and does nothing without any server. */
void server_read_groups(struct reading *reading, const struct node *first);

/* server.c */
/* Returns a borrowed setting of a group's server. It is NULL if the key or the server is absent. */
json_t *server_setting(const struct scenario *scenario, unsigned group, const char *key);
/* Gives each group the protocol of its server, before the groups' other keys are read. */
void server_adopt(struct reading *reading, const struct node *first);
/* Returns whether the group is a server that `cluster.app` can give this app. */
bool server_could_serve(const struct scenario *scenario, const struct cluster_group *group,
			const struct app *app);
/* Reports the errors that depend on other sections, and faults that need a server. */
void server_check(struct reading *reading, const struct node *root);
/* Accepts NULL. */
void server_free(struct server *server);

#endif

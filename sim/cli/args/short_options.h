/*
 * The short options, such as `--nodes 5` and `--crash leader`. Each stands for a setting of one
 * scenario key, and experiment.h expands them.
 */
#ifndef SIM_CLI_SHORT_OPTIONS_H
#define SIM_CLI_SHORT_OPTIONS_H

#include "sim/cli/args/cli.h"

/* ROW(ID, name, argument, key path, help). An option with the path "faults" appends to that list.
 */
#define SHORT_OPTION_NODES(ROW) ROW(NODES, "nodes", "N", "cluster.nodes", "size of the cluster")
#define SHORT_OPTION_TABLE(ROW)                                                                    \
	SHORT_OPTION_NODES(ROW),                                                                   \
		ROW(CLIENTS, "clients", "N", "workload.clients",                                   \
		    "number of clients; without --rate, they form a closed loop"),                 \
		ROW(RATE, "rate", "N/s", "workload.rate",                                          \
		    "total load in operations per second, as an open loop"),                       \
		ROW(KEYS, "keys", "N", "workload.keys",                                            \
		    "number of keys; fewer keys cause more contention"),                           \
		ROW(TIMEOUT, "timeout", "TIME", "workload.timeout", "deadline of an operation"),   \
		ROW(DURATION, "duration", "TIME", "run.duration", "simulated length of each run"), \
		ROW(READS, "reads", "P%", "workload.mix",                                          \
		    "percentage of reads; the rest are writes"),                                   \
		ROW(REGIONS, "regions", "N|NAMES", "network.regions",                              \
		    "spread the nodes and clients over N cloud regions, or over named ones such "  \
		    "as us-east-1,eu-west-1"),                                                     \
		ROW(LATENCY, "latency", "TIME", "network.default.latency",                         \
		    "one-way message delay, such as 50ms or 1ms..5ms"),                            \
		ROW(LOSS, "loss", "P%", "network.default.loss",                                    \
		    "probability that a message is lost"),                                         \
		ROW(DROP, "drop", "P%", "network.default.loss", "the same as --loss"),             \
		ROW(CRASH, "crash", "NODES[@TIME]", "faults",                                      \
		    "crash and restart nodes: `leader`, `coordinator`, `follower`, `n1+n2`, or a " \
		    "number of "                                                                   \
		    "random nodes. TIME is `2s`, `2s..5s` or `2s..end` (default: the middle "      \
		    "third of the "                                                                \
		    "measurement); may be repeated"),                                              \
		ROW(PARTITION, "partition", "NODES[@TIME]", "faults",                              \
		    "cut nodes off from the others, but not from clients; written like --crash, "  \
		    "or with "                                                                     \
		    "sides: `n1+n2/n3`"),                                                          \
		ROW(PAUSE, "pause", "NODES[@TIME]", "faults",                                      \
		    "freeze nodes, which then continue with their memory; written like --crash")

#define SHORT_OPTION_ID(id, ...) SHORT_##id
enum short_option { SHORT_OPTION_TABLE(SHORT_OPTION_ID), SHORT_OPTIONS };

enum { SHORT_REPEATS_MAX = 16 };

/* The values of one option, borrowed from the command line. */
struct short_values {
	const char *list[SHORT_REPEATS_MAX];
	unsigned count;
};

/* It starts zeroed. */
struct short_options {
	struct short_values of[SHORT_OPTIONS];
};

struct short_option_row {
	const char *name, *path;
};
extern const struct short_option_row short_option_rows[SHORT_OPTIONS];

/* The parser of every short option. `target` is a struct short_values. */
bool short_option_parse(void *target, const char *value, char complaint[COMPLAINT_MAX]);

/* The rows of a table of flags. The file's `struct settings` needs the member `shorts`. */
#define SHORT_FLAG(id, name, argument, path, help)                                                 \
	{                                                                                          \
		name, argument, help,                                                              \
			FLAG_PARSER(short_option_parse, struct short_values,                       \
				    shorts.of[SHORT_##id]),                                        \
			.is_short = true                                                           \
	}
#define SHORT_FLAGS SHORT_OPTION_TABLE(SHORT_FLAG)

/* Returns whether any short option was given. */
bool short_options_any(const struct short_options *options);
/* Prints " --NAME VALUE" for each given option, quoted for a shell. */
void short_options_print(FILE *out, const struct short_options *options);

#endif

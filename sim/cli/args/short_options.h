/*
 * The short options, such as `--nodes 5`, `--slow-disk n2=20x` and `--election-timeout 1s..2s`.
 * Each stands for a setting of a scenario, and experiment.h expands them. Besides the rows below,
 * there is one for each kind of fault, each key of the default link, and each option of a protocol.
 */
#ifndef SIM_CLI_SHORT_OPTIONS_H
#define SIM_CLI_SHORT_OPTIONS_H

#include "sim/cli/args/cli.h"

/* ROW(name, argument, key path, help) */
#define SHORT_OPTION_NODES(ROW) ROW("nodes", "N", "cluster.nodes", "size of the cluster")
#define SHORT_OPTION_KEYS(ROW)                                                                     \
	SHORT_OPTION_NODES(ROW),                                                                   \
		ROW("clients", "N", "workload.clients",                                            \
		    "number of clients; without --rate, they form a closed loop"),                 \
		ROW("rate", "N/s", "workload.rate",                                                \
		    "total load in operations per second, as an open loop"),                       \
		ROW("keys", "N", "workload.keys",                                                  \
		    "number of keys; fewer keys cause more contention"),                           \
		ROW("timeout", "TIME", "workload.timeout", "deadline of an operation"),            \
		ROW("duration", "TIME", "run.duration", "simulated length of each run"),           \
		ROW("reads", "P%", "workload.mix", "percentage of reads; the rest are writes"),    \
		ROW("regions", "N|NAMES", "network.regions",                                       \
		    "spread the nodes and clients over N cloud regions, or over named ones such "  \
		    "as us-east-1,eu-west-1"),                                                     \
		ROW("latency", "TIME", "network.default.latency",                                  \
		    "one-way message delay, such as 50ms or 1ms..5ms"),                            \
		ROW("loss", "P%", "network.default.loss",                                          \
		    "probability that a message is lost; each key of `network.default` has such "  \
		    "an option, as in --duplicate 5%"),                                            \
		ROW("fsync", "TIME", "disk.sync", "time that a sync of the disk takes"),           \
		ROW("clock-skew", "TIME", "clocks.offset",                                         \
		    "offset of each node's wall clock, ahead or behind"),                          \
		ROW("delay", "TIME", "network.default.latency", "the same as --latency"),          \
		ROW("drop", "P%", "network.default.loss", "the same as --loss")

/* The rows of a table of flags. The file's `struct settings` needs the member `shorts`. */
#define SHORT_FLAG(name, argument, path, help)                                                     \
	{                                                                                          \
		name, argument, help, FLAG_PARSER(NULL, struct short_options, shorts),             \
			.is_short = true                                                           \
	}
/* A command with this row also accepts the options that have no row. */
#define SHORT_FLAG_OPEN "fault"
#define SHORT_FLAGS                                                                                \
	SHORT_OPTION_KEYS(SHORT_FLAG),                                                             \
		SHORT_FLAG("crash", "NODES[@TIME]", NULL,                                          \
			   "crash and restart nodes: `leader`, `coordinator`, `follower`, "        \
			   "`n1+n2`, a region, or a number of random nodes. TIME is `2s`, "        \
			   "`2s..5s` or `2s..end` (default: the middle third of the "              \
			   "measurement); may be repeated"),                                       \
		SHORT_FLAG("partition", "NODES[@TIME]", NULL,                                      \
			   "cut nodes off from the others, but not from clients; written like "    \
			   "--crash, or with sides: `n1+n2/n3`"),                                  \
		SHORT_FLAG("pause", "NODES[@TIME]", NULL,                                          \
			   "freeze nodes, which then continue with their memory"),                 \
		SHORT_FLAG(SHORT_FLAG_OPEN, "TEXT", NULL,                                          \
			   "inject a fault as a summary prints it. Each kind of `ordeal list "     \
			   "faults` is also an option, with TARGET[=AMOUNT][@TIME]: --isolate "    \
			   "leader, --slow-disk n2=20x, --cut 'rest->leader'. So is each option "  \
			   "of the protocol: --election-timeout 1s..2s"),                          \
		SHORT_FLAG("every", "TIME", NULL, "repeat the preceding fault at this interval")

enum { SHORT_OPTIONS_MAX = 64, SHORT_NAME_MAX = 64 };

struct short_option {
	char name[SHORT_NAME_MAX + 1]; /* With dashes, as in "slow-disk". */
	const char *value;             /* Borrowed from the command line. */
	enum { SHORT_KEY, SHORT_FAULT, SHORT_REPEAT } role;
	unsigned rank;
};

/* It starts zeroed. The keys come first, in a fixed order. The faults keep the user's order. */
struct short_options {
	struct short_option list[SHORT_OPTIONS_MAX];
	unsigned count;
};

/* `name` may have dashes or underscores. `value` is NULL for a protocol's option that is a switch.
 */
bool short_options_add(struct short_options *options, const char *name, const char *value,
		       char complaint[COMPLAINT_MAX]);
/* Returns true if the word `value` of the command line is the value of the latest fault or --every.
 */
bool short_options_have_fault(const struct short_options *options, const char *value);
/* Returns the option with this name, or NULL. */
const struct short_option *short_options_find(const struct short_options *options,
					      const char *name);
static inline bool short_options_any(const struct short_options *options)
{
	return options->count > 0;
}
/* Prints " --NAME VALUE" for each given option, quoted for a shell. */
void short_options_print(FILE *out, const struct short_options *options);

/* Returns the path of the key that an option with the role SHORT_KEY sets. The caller frees it. */
char *short_option_path(const struct short_option *option);

/* Returns the names of the faults, the link's keys and the loaded protocols' options, with dashes
 * and ended by NULL. The list is valid until the next call. */
const char *const *short_option_names(void);
/* Returns true for one of these names in any spelling, and for "no-" and a switch. */
bool short_option_is_known(const char *written);
/* Returns true if the name is close to that of a fault, or to one of `others`. */
bool short_option_is_typo(const char *name, const char *const *others, size_t count);
/* Returns true if an option without a row takes the word `next`, which may be NULL, as its value.
 */
bool short_option_takes(const char *written, const char *next);

#endif

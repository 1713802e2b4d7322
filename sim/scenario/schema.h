/*
 * The schema: one table of every key that a scenario may have. Reader, emitter, complaints and the
 * reference page walk this table, so that none of them can drift from the others.
 *
 * A key knows its section, its type, where its value stands (offset and width within the section's
 * struct), its bounds, its default as a scenario would write it, and its meaning in words. Options
 * of protocols and amounts of faults are tables of their own elsewhere: they are turned into keys
 * here, and read and written by the same functions.
 */
#ifndef SIM_SCENARIO_SCHEMA_H
#define SIM_SCENARIO_SCHEMA_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/scenario.h"

/* ---- Types of values: a row each in types.c -------------------------------------------------- */

enum type {
	/* One scalar each. */
	TYPE_COUNT,        /* 200, 20K, 5M */
	TYPE_DURATION,     /* 150ms */
	TYPE_RANGE,        /* 150ms..300ms: two nanoseconds, least and most */
	TYPE_DISTRIBUTION, /* 1ms, uniform(1ms, 5ms), ... */
	TYPE_OFFSET,       /* a distribution whose sign a coin gives: uniform(-50ms, 50ms) */
	TYPE_PROBABILITY,  /* 0.1% */
	TYPE_PERCENT,      /* 60%, in hundredths of a percent: shares of a mix */
	TYPE_RATE,         /* 200/s, as the interval */
	TYPE_POINT_RATE,   /* The same, or 0/s. */
	TYPE_OPTIONAL_PROBABILITY, /* 10%, none: an optional_probability */
	TYPE_SEEDS,                /* 1..1000: two uint64_t */
	TYPE_PPM,                  /* 50ppm */
	TYPE_FACTOR,               /* 20x, in thousandths */
	TYPE_BYTES,                /* 64KB */
	TYPE_BANDWIDTH,            /* 10MB/s, in bytes a second; none: 0 */
	TYPE_FLAG,                 /* true, false */
	TYPE_SKEW,                 /* uniform, zipf(0.99), in thousandths */
	TYPE_CHOICE,               /* one of `choices` */
	TYPE_JUDGE,                /* one of the judges, or of `choices` after them */
	TYPE_NAME,                 /* an identifier in ASCII */
	TYPE_SCENARIO_NAME,        /* a folder's name, in any script */
	TYPE_TEXT,                 /* one line of prose */
	TYPE_RELEASE,              /* 2.0.0, as a number */
	TYPE_ENDPOINT,             /* n3, c1 */
	TYPE_QUORUMS,              /* majorities, sizes(4, 2), ... */
	/* Of several parts. */
	TYPE_SECTION,
	TYPE_EXEC,
	TYPE_BASE,
	TYPE_PROTOCOL,
	TYPE_APP,
	TYPE_OPTIONS,
	TYPE_GROUP, /* an earlier one, by name */
	TYPE_GROUPS,
	TYPE_MIX,
	TYPE_RATE_CURVE,
	TYPE_MESSAGE_COSTS,
	TYPE_PER_NODE,
	TYPE_NODE_OPTIONS,
	TYPE_LINKS,
	TYPE_SCRIPT,
	TYPE_PLACEMENT,
	TYPE_LEADER,
	TYPE_REGIONS,
	TYPE_DURATIONS,  /* of each two regions */
	TYPE_BANDWIDTHS, /* likewise */
	TYPE_FAULTS,
	TYPE_NEMESES,
	TYPE_OVERRIDES,
	TYPE_STEPS,
	TYPE_DRAW,
	TYPE_KINDS,  /* of faults, each with its weight */
	TYPE_TARGET, /* struct target */
	TYPE_TRIGGER,
	TYPE_BUGS,
	TYPE_EXPECT,
	TYPE_JUDGES,
	TYPE_PLOTS,
	TYPE_LEVELS,
	TYPE_OBLIGATIONS,
	TYPE_SWEEP,
	TYPE_SERVER,
	TYPE_SERVER_SECTION,
	TYPE_SERVER_PROCESSES,
	TYPE_SERVER_COMMAND,
	TYPE_SERVER_COMMANDS,
	TYPE_SERVER_ARGUMENTS,
	TYPE_OPERATOR_COMMANDS,
	TYPE_OPERATOR_TARGET,
	TYPE_OPERATOR_COMMAND,
	TYPE_SERVER_ENV,
	TYPE_SERVER_FILES,
	TYPE_SERVER_VARS,
	TYPE_SERVER_PORTS,
	TYPE_SERVER_PATTERN,
	TYPE_SERVER_NODES,
	TYPE_SERVER_CLIENT,
	TYPE_CLIENT_NUMBER, /* This and the next seven may contain placeholders. */
	TYPE_CLIENT_CHOICE,
	TYPE_CLIENT_CHOICES,
	TYPE_CLIENT_TEXT,
	TYPE_CLIENT_TEXTS,
	TYPE_CLIENT_PATTERN,
	TYPE_CLIENT_HEADERS,
	TYPE_CLIENT_REQUEST,
	TYPE_HOST_FILES,
	TYPE_MAPPING, /* Stored as text in flow style. */
	TYPE_DIRECTORY,
	TYPE_PLUGINS,
	TYPE_MAELSTROM,
	TYPE_MAELSTROM_FAULTS,
	TYPE_MAELSTROM_NODE_IDS,
	TYPE_NOT_YET, /* known, and refused: the help says what there is instead */
	TYPES
};

enum section {
	IN_SCENARIO,
	IN_CLUSTER,      /* of struct cluster_group */
	IN_NETWORK,      /* of struct scenario, where not said otherwise */
	IN_DEFAULT_LINK, /* network.default */
	IN_LINK,         /* network.links: struct link_override */
	IN_DISK,
	IN_CLOCKS,
	IN_PROCESS,
	IN_MESSAGE_COST, /* of struct message_cost */
	IN_NODE, /* per_node.NODE. This and the next two are of struct node_setup. */
	IN_NODE_DISK,
	IN_NODE_PROCESS,
	IN_WORKLOAD,
	IN_RATE_POINT, /* of struct rate_point */
	IN_STEP, /* workload.script */
	IN_RUN,
	IN_FAULT,   /* of struct fault */
	IN_NEMESIS, /* of struct nemesis */
	IN_FAILURES,
	IN_REGRESSION,
	IN_OVERRIDE, /* of struct override_said */
	IN_SERVER,   /* This and the next five are read into JSON: see server_read.c. */
	IN_SERVER_PROCESS,
	IN_SERVER_COMMAND,
	IN_SERVER_ROLES,
	IN_SERVER_APPLIED,
	IN_SERVER_SURVIVES,
	IN_SERVER_COST,
	IN_CLIENT, /* Up to IN_PROGRAM, these are checked for each node: see client/client.c. */
	IN_HTTP,
	IN_HTTP_READ,
	IN_HTTP_WRITE,
	IN_HTTP_CAS,
	IN_HTTP_APPEND,
	IN_HTTP_DELETE,
	IN_ETCD,
	IN_REDIS,
	IN_ZOOKEEPER,
	IN_POSTGRES,
	IN_MYSQL,
	IN_PROGRAM,
	IN_MAELSTROM, /* It is read into JSON, like IN_SERVER. */
	IN_AVAILABILITY, /* of struct expectation, and so the next two */
	IN_RECOVERS,
	IN_LATENCY,
	IN_MESSAGES,
	IN_ELECTIONS,
	IN_LIMIT,
	IN_BASELINE,
	IN_VIOLATION,
	IN_HOLDS,
	SECTIONS
};
static inline bool section_is_of_client(enum section section)
{
	return section >= IN_CLIENT && section <= IN_PROGRAM;
}
/* A step of a script, as it stands there. */
struct script_said {
	nanoseconds at;
	endpoint_t client, server;
	char *to;
};
/* An override, likewise. */
struct override_said {
	uint32_t choice; /* among override_names */
	char *of, *is, *since;
	endpoint_t from, to;
	uint32_t nth;
};
extern const char *const override_names[];        /* ended by NULL */
extern const char *const section_names[SECTIONS]; /* "network.default" */

struct writing; /* See types.h. */

struct key {
	enum section section;
	const char *name;
	enum type type;
	size_t offset, width;
	int64_t min, max;     /* inclusive, in the unit that is stored */
	const char *fallback; /* NULL: it must be said. "(...)": in words, derived after reading */
	const char *help;
	const char *const *choices; /* of TYPE_CHOICE, ended by NULL */
	enum section inner;         /* of TYPE_SECTION */
	uint64_t needs; /* The key has no effect unless these hold: see ignored/need_table.h. */
	/* Returns whether the reader would derive the present value if the key were omitted.
	 * Without it, the canonical text always has a scalar whose default is in words. If the
	 * default is a literal, the function returns false for the scenarios in which it does not
	 * hold. */
	bool (*is_default)(const struct writing *);
	bool accepts_auto; /* A distribution may be `auto`: see DISTRIBUTION_AUTO. */
};
/* `auto` is stored as a constant distribution of this value. Resolve it before sampling. */
enum { DISTRIBUTION_AUTO = -2 };
extern const struct key schema[]; /* in canonical order; ended by name == NULL */

/* Begin at NULL; the next key of that section, NULL at its end. */
const struct key *key_next(enum section, const struct key *);
const struct key *key_named(enum section, const char *name); /* NULL: none */

/* True if the key has no default, or is a section that contains a key without one. */
bool key_required(const struct key *);

struct key key_of_option(const struct option *);
struct key key_of_amount(const struct fault_kind *);
/* Members of a struct fault, except that the base of FILE_PATTERN is a `char *`. */
extern const struct key file_keys[FILE_KEYS];
static inline bool key_derived(const struct key *key)
{
	return key->fallback && key->fallback[0] == '(';
}

/* What `expect:` may name, by enum expectation_kind. `inner` is SECTIONS for a bare word. */
struct expectation_form {
	const char *name, *help;
	enum section inner;
};
enum { EXPECTATION_KINDS = EXPECT_HOLDS + 1 };
extern const struct expectation_form expectation_forms[EXPECTATION_KINDS];

/* ---- Values and their text ------------------------------------------------------------------- */

/* NULL where it is read; else what is wrong with it, as the end of a sentence: "has no unit". */
const char *value_read(const struct key *, const char *text, void *base);
/* So that value_read gives the same value again. */
void value_write(const struct key *, const void *base, struct text *);
/* Access the member of a key whose value is one number, whatever its width. */
void value_store(const struct key *, void *base, int64_t value);
int64_t value_load(const struct key *, const void *base);
/* What value_read takes for this key, in words. */
void value_accepts(const struct key *, struct text *);
/* The names to choose from, of TYPE_CHOICE and TYPE_JUDGE; returns how many, at most `max`. */
enum { CHOICES_MAX = JUDGES + 64 };
size_t value_choices(const struct key *, const char **names, size_t max);

/* The parts that distribution.c needs of values.c. Each returns what is wrong, or NULL. */
const char *read_duration(const char *text, nanoseconds *);
void write_duration(nanoseconds, struct text *);
const char *read_probability(const char *text, probability_t *);
void write_probability(probability_t, struct text *);
const char *read_distribution(const char *text, nanoseconds max, bool two_sided,
			      struct distribution *);
void write_distribution(const struct distribution *, bool two_sided, struct text *);

#endif

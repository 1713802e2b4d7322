/* See fixed_values.h. A new key of a known type needs no change here. */
#include "tests/sampler/fixed_values.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/reader.h"

/* clang-format off */
/* The sections that configure a run. The others describe the system, or the checks of a result. */
static const struct {
	enum section section;
	const char *prefix, *context;
} sections[] = {
	{IN_SCENARIO, "", NULL},
	{IN_NETWORK, "network.", NULL},
	{IN_DEFAULT_LINK, "network.default.", NULL},
	{IN_LINK, "network.links.1.", "network.links=[{from: n1, to: n2}]"},
	{IN_DISK, "disk.", NULL},
	{IN_CLOCKS, "clocks.", NULL},
	{IN_PROCESS, "process.", NULL},
	{IN_MESSAGE_COST, "process.messages.nodes.", NULL},
	{IN_NODE_DISK, "per_node.n1.disk.", NULL},
	{IN_NODE_PROCESS, "per_node.n2.process.", NULL},
	{IN_WORKLOAD, "workload.", NULL},
	{IN_RUN, "run.", NULL},
	{IN_NEMESIS, "nemesis.1.", "nemesis=[{every: 400ms}]"},
	{IN_FAILURES, "failures.", NULL},
};

/* The values of each type, besides the bounds of a key. Semicolons separate them. */
static const char *const values_of_type[TYPES] = {
	[TYPE_COUNT] = "1;2;3;7;40;1000",
	[TYPE_DURATION] = "1ms;20ms;300ms;2s;30s",
	[TYPE_RANGE] = "10ms..20ms;100ms..100ms;1s..2s;20s..30s",
	[TYPE_DISTRIBUTION] = "50us;uniform(1ms, 8ms);20ms;exponential(mean=60ms);300ms;3s",
	[TYPE_OFFSET] = "0s;uniform(-20ms, 20ms);uniform(-1h, 1h)",
	[TYPE_PROBABILITY] = "0%;1%;10%;50%;100%",
	[TYPE_OPTIONAL_PROBABILITY] = "0%;30%;100%",
	[TYPE_PPM] = "0ppm;50ppm;100000ppm",
	[TYPE_FACTOR] = "1x;16x;1024x",
	[TYPE_BYTES] = "100B;4KB;1MB",
	[TYPE_BANDWIDTH] = "none;1B/s;10KB/s;1MB/s;1GB/s",
	[TYPE_FLAG] = "true;false",
	[TYPE_TEXT] = "read;get;cas", /* Only `run.first_operation` has this type. */
	[TYPE_SKEW] = "uniform;zipf(0.99);zipf(10);latest",
	[TYPE_QUORUMS] = "majorities;sizes(4, 2);grid(2, 3);weights(3, 1, 1)",
	[TYPE_RATE_CURVE] = ("1/h;1/s;20/s;1000/s;1000000/s;"
			     "[{at: 0s, rate: 10/s}, {at: 1s, rate: 300/s, ramp: true}]"),
	[TYPE_MIX] = ("{read: 90%, write: 10%};{read: 100%};{put: 100%};{cas: 100%};"
		      "{transfer: 100%};ycsb-a;ycsb-d;ycsb-f"),
	[TYPE_SCRIPT] = ("[{at: 1s, client: c1, asks: n1, to: write k0}];"
			 "[{at: 20s, client: c9, asks: n1, to: get k30}]"),
	[TYPE_PLACEMENT] = "any;nearest;n1",
	[TYPE_LEADER] = "n1;n6",
	[TYPE_REGIONS] = "{east: [n1, c1]}",
	[TYPE_DURATIONS] = "{east: {east: 1ms, west: 400ms}, west: {west: 1ms}}",
	[TYPE_BANDWIDTHS] = "{east: {west: 20KB/s}}",
	[TYPE_LINKS] = "[];[{from: n6, to: c7, latency: 40ms}]",
	[TYPE_LEVELS] = "[serializable]",
	[TYPE_FAULTS] = "[];[{at: 1s, crash: n1, for: 1s}];[{at: 15s, pause: n7, for: 1s}]",
	[TYPE_NEMESES] = "[];[{every: 1s}]",
	[TYPE_KINDS] = "{crash: 1};{partition: 1};{duplicate: 1}",
	[TYPE_TARGET] = "all;n1;n6",
	[TYPE_TRIGGER] = "any",
	[TYPE_MESSAGE_COSTS] = "{clients: {service: 5ms}};{answer: {send: 300ms}}",
	[TYPE_PER_NODE] = "{n6: {disk: {sync: 30ms}}}",
};

/* These name the system, select seeds or state the expected result. */
static const char excluded[] =
	" scenario release name shows directory plugins base server maelstrom steps overrides draw bugs expect"
	" stop_on plots sweep host_files run.seeds run.known_crashes run.waive run.max_events"
	" network.links.1.from network.links.1.to nemesis.1.command"
	" group exec protocol on asks options ";
/* clang-format on */

static bool is_excluded(const char *path)
{
	char word[FIXED_TEXT_MAX + 2];

	snprintf(word, sizeof(word), " %s ", path);
	return strstr(excluded, word) != NULL;
}

static void add_value(struct fixed_key *key, const char *format, ...) printf_like(2, 3);
static void add_value(struct fixed_key *key, const char *format, ...)
{
	va_list arguments;

	assert(key->value_count < FIXED_VALUES_MAX);
	va_start(arguments, format);
	vsnprintf(key->values[key->value_count++], FIXED_TEXT_MAX, format, arguments);
	va_end(arguments);
}

static void add_bound(struct fixed_key *fixed, enum type type, int64_t bound)
{
	if (type == TYPE_COUNT)
		add_value(fixed, "%" PRId64, bound);
	else if (type == TYPE_BYTES)
		add_value(fixed, "%" PRId64 "B", bound);
	else if (type == TYPE_DURATION || type == TYPE_DISTRIBUTION)
		add_value(fixed, "%" PRId64 "ns", bound);
	else if (type == TYPE_RANGE)
		add_value(fixed, "%" PRId64 "ns..%" PRId64 "ns", bound, bound);
}

static void describe(struct fixed_key *fixed, const char *prefix, const struct key *key,
		     const char *context)
{
	*fixed = (struct fixed_key){.context = context};
	snprintf(fixed->path, sizeof(fixed->path), "%s%s", prefix, key->name);
	for (const char *at = values_of_type[key->type]; at && *at;) {
		const int length = (int)strcspn(at, ";");

		add_value(fixed, "%.*s", length, at);
		at += length + (at[length] != '\0');
	}
	for (unsigned i = 0; key->type == TYPE_CHOICE && key->choices[i]; i++)
		if (fixed->value_count < FIXED_VALUES_MAX)
			add_value(fixed, "%s", key->choices[i]);
	if (key->type == TYPE_APP) {
		add_value(fixed, "register");
		add_value(fixed, "bank");
	}
	add_bound(fixed, key->type, key->min);
	add_bound(fixed, key->type, key->max);
}

static unsigned list_group(const struct scenario *frame, unsigned group, struct fixed_key *keys)
{
	const struct option *options = frame->groups[group].protocol->options;
	char prefix[FIXED_TEXT_MAX / 2] = "cluster.";
	unsigned count = 0;

	if (frame->group_count > 1)
		snprintf(prefix, sizeof(prefix), "cluster.%s.", frame->groups[group].name);
	for (const struct key *key = NULL; (key = key_next(IN_CLUSTER, key));)
		if (!is_excluded(key->name))
			describe(&keys[count++], prefix, key, NULL);
	snprintf(prefix + strlen(prefix), sizeof(prefix) - strlen(prefix), "options.");
	for (; options && options->name; options++) {
		const struct key key = key_of_option(options);

		describe(&keys[count++], prefix, &key, NULL);
	}
	return count;
}

unsigned fixed_keys_list(const struct scenario *frame, struct fixed_key keys[FIXED_KEYS_MAX])
{
	unsigned count = 0;

	for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++)
		for (const struct key *key = NULL; (key = key_next(sections[i].section, key));) {
			describe(&keys[count], sections[i].prefix, key, sections[i].context);
			count += key->type != TYPE_SECTION && key->type != TYPE_NOT_YET &&
				 !is_excluded(keys[count].path);
		}
	for (unsigned group = 0; group < frame->group_count; group++)
		count += list_group(frame, group, keys + count);
	assert(count < FIXED_KEYS_MAX);
	return count;
}

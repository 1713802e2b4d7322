/* The table of types of values, and what every value can be asked by way of it. */
#include "sim/scenario/types.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/client/client.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/network/placement.h"
#include "sim/scenario/nodes/message_costs.h"
#include "sim/scenario/scan.h"
#include "sim/scenario/server.h"
#include "sim/scenario/server/commands.h"
#include "sim/scenario/spelling.h"

#include <stdlib.h>
#include <string.h>

/* clang-format off */

const struct value_type value_types[TYPES] = {
	/* One scalar each. */
	[TYPE_COUNT] = {"a whole number", .limits = BOUNDS,
		.read = read_count, .write = write_count,
		.pattern = "0*[0-9](_?[0-9]){0,18} ?[kKM]?", .schema = schema_of_count},
	[TYPE_DURATION] = {"a duration such as 150ms, 3s or 1h", .limits = BOUNDS,
		.read = read_time, .write = write_time, .schema = schema_of_duration},
	[TYPE_RANGE] = {"a range of durations such as 150ms..300ms", .limits = BOUNDS,
		.part = TYPE_DURATION, .read = read_range, .write = write_pair,
		.pattern = A_DURATION "(\\.\\." A_DURATION ")?"},
	[TYPE_DISTRIBUTION] = {
		"1ms, uniform(1ms, 5ms), exponential(mean=2ms), normal(mean=5ms, sd=1ms), "
		"lognormal(p50=20ms, p99=80ms), bimodal(1ms, 50ms, share=5%), "
		"pareto(p50=2ms, p99=90ms) or empirical(p0=1ms, p50=2ms, p99=20ms, p100=90ms)",
		.read = read_spread, .write = write_spread, .schema = schema_of_distribution},
	[TYPE_OFFSET] = {
		"a symmetric range such as uniform(-50ms, 50ms), or a magnitude such as 50ms or "
		"exponential(mean=20ms)",
		.read = read_spread, .write = write_spread, .schema = schema_of_distribution},
	[TYPE_PROBABILITY] = {"a percentage such as 0.1%", .limits = BOUNDS,
		.read = read_chance, .write = write_chance, .pattern = "[0-9]+(\\.[0-9]{1,8})? ?%"},
	[TYPE_PERCENT] = {"a percentage such as 60%", .limits = BOUNDS,
		.read = read_percent, .write = write_percent,
		.pattern = "[0-9]+(\\.[0-9]{1,2})? ?%"},
	[TYPE_RATE] = {"a rate such as 200/s, 30/m or 1/50ms", .limits = BOUNDS_REVERSED,
		.read = read_rate, .write = write_rate,
		.pattern = "none|[0-9][0-9_]* ?[kKM]?/(" A_DURATION "|" A_UNIT ")"},
	[TYPE_POINT_RATE] = {"0/s, or a rate such as 200/s, 30/m or 1/50ms",
		.limits = BOUNDS_REVERSED, .read = read_point_rate, .write = write_point_rate,
		.pattern = "[0-9][0-9_]* ?[kKM]?/(" A_DURATION "|" A_UNIT ")"},
	[TYPE_OPTIONAL_PROBABILITY] = {"none, or a percentage such as 10%", .limits = BOUNDS,
		.read = read_optional_probability, .write = write_optional_probability,
		.pattern = "none|[0-9]+(\\.[0-9]{1,8})? ?%", .schema = schema_of_optional_probability},
	[TYPE_SEEDS] = {"one seed, or a range such as 1..1000",
		.read = read_seeds, .write = write_pair,
		.pattern = "[0-9]+(\\.\\.[0-9]+)?", .schema = schema_of_seeds},
	[TYPE_PPM] = {"parts per million, such as 50ppm", .limits = BOUNDS,
		.read = read_ppm, .write = write_ppm, .pattern = "-?[0-9]+ ?ppm"},
	[TYPE_FACTOR] = {"a factor such as 20x", .limits = BOUNDS,
		.read = read_factor, .write = write_factor,
		.pattern = "[0-9]+(\\.[0-9]{1,3})?x?", .schema = schema_of_factor},
	[TYPE_BYTES] = {"a size such as 64KB or 1MB", .limits = BOUNDS,
		.read = read_size, .write = write_size, .pattern = A_SIZE},
	[TYPE_BANDWIDTH] = {"a bandwidth such as 10MB/s", .limits = BOUNDS,
		.read = read_size, .write = write_size, .pattern = "none|" A_SIZE "/s"},
	[TYPE_FLAG] = {"true or false",
		.read = read_flag, .write = write_flag, .schema = schema_of_flag},
	[TYPE_SKEW] = {"uniform, scrambled_zipf, latest, or a Zipf distribution such as zipf(0.99)",
		.limits = BOUNDS,
		.read = read_skew, .write = write_skew,
		.pattern = "uniform|scrambled_zipf|latest|zipf\\([0-9]+(\\.[0-9]{1,3})?\\)"},
	[TYPE_CHOICE] = {"one of ", .limits = NAMES,
		.read = read_choice, .write = write_choice, .schema = schema_of_choice},
	[TYPE_JUDGE] = {"one of ", .limits = NAMES,
		.read = read_choice, .write = write_choice, .schema = schema_of_choice},
	[TYPE_NAME] = {
		"a name of ASCII letters, digits, - and _ that starts with a letter or digit",
		.limits = LENGTH,
		.read = read_name, .write = write_text,
		.pattern = "[A-Za-z0-9][A-Za-z0-9_-]*", .schema = schema_of_name},
	[TYPE_SCENARIO_NAME] = {
		"a name of letters in any script, digits, - and _ that does not start with - or _",
		.limits = LENGTH,
		.read = read_name, .write = write_text,
		.pattern = "([A-Za-z0-9]|[^\t-~])([A-Za-z0-9_-]|[^\t-~])*",
		.schema = schema_of_name},
	[TYPE_TEXT] = {"one line of text", .limits = LENGTH,
		.read = read_text, .write = write_text, .schema = schema_of_text},
	[TYPE_RELEASE] = {"this release or an earlier one, as `ordeal --version` prints it",
		.read = read_release, .emit = emit_release, .pattern = "[0-9]+[.][0-9]+([.][0-9]+)?"},
	[TYPE_ENDPOINT] = {"n1 to n64, or c1 to c8192",
		.read = read_endpoint, .write = write_endpoint, .pattern = AN_ENDPOINT},
	[TYPE_QUORUMS] = {"majorities, sizes(4, 2), grid(2, 3) or weights(3, 1, 1)",
		.read = read_quorums, .write = write_quorums,
		.pattern = "majorities|(sizes|grid|weights)\\([0-9]+(, *[0-9]+)*\\)"},

	/* Of several parts, or known only where more than the text is. */
	[TYPE_SECTION] = {"a mapping", .emit = emit_section, .schema = schema_of_section},
	[TYPE_EXEC] = {"a shell command on one line", .limits = LENGTH,
		.parse = read_exec, .emit = emit_exec, .schema = schema_of_text},
	[TYPE_BASE] = {"the path of a plug-in, or a shell command on one line", .limits = LENGTH,
		.parse = read_base, .emit = emit_base, .schema = schema_of_text},
	[TYPE_PROTOCOL] = {"the name of a protocol, or the path of a plug-in",
		.parse = read_protocol, .write = write_protocol, .schema = schema_of_protocol},
	[TYPE_APP] = {"the name of a state machine",
		.parse = read_app, .write = write_app, .schema = schema_of_app},
	[TYPE_OPTIONS] = {"a mapping of options",
		.parse = read_options, .emit = emit_options, .schema = schema_of_options},
	[TYPE_GROUP] = {"the name of an earlier group",
		.parse = read_on, .emit = emit_on, .schema = schema_of_group},
	[TYPE_GROUPS] = {"the name of an earlier group, or a list of such names",
		.parse = read_asks, .emit = emit_asks, .schema = schema_of_groups},
	[TYPE_MIX] = {"a mapping of operations to percentages, or ycsb-a, ycsb-b, ycsb-c, ycsb-d "
		"or ycsb-f", .part = TYPE_PERCENT,
		.parse = read_mix, .emit = emit_mix, .schema = schema_of_mix},
	[TYPE_RATE_CURVE] = {"a rate such as 200/s, 30/m or 1/50ms, a list such as "
		"[{at: 0s, rate: 200/s}, {at: 5s, rate: 1K/s, ramp: true}], or FILE.csv",
		.parse = read_rate_curve, .emit = emit_rate_curve, .schema = schema_of_rate_curve},
	[TYPE_MESSAGE_COSTS] = {"a mapping such as {clients: {service: 20us}, nodes: {send: 5us}}",
		.parse = read_message_costs, .emit = emit_message_costs,
		.schema = schema_of_message_costs},
	[TYPE_PER_NODE] = {"a mapping such as {n1: {disk: {sync: 20ms}}}",
		.parse = read_per_node, .emit = emit_per_node, .schema = schema_of_per_node},
	[TYPE_NODE_OPTIONS] = {"a mapping of options", .schema = schema_of_options},
	[TYPE_LINKS] = {"a list of links",
		.parse = read_links, .emit = emit_links, .schema = schema_of_links},
	[TYPE_SCRIPT] = {"a list such as [{at: 1s, client: c1, asks: n2, to: write k3}]",
		.parse = read_script, .emit = emit_script, .schema = schema_of_links},
	[TYPE_PLACEMENT] = {"any, nearest, a node such as n2, or a mapping of nodes to their "
		"clients, such as {n1: [c1, c2], n3: [west]}",
		.parse = read_placement, .emit = emit_placement, .schema = schema_of_placement},
	[TYPE_LEADER] = {"a node such as n1, or the name of a region",
		.parse = read_leader, .emit = emit_leader, .schema = schema_of_group},
	[TYPE_REGIONS] = {"a mapping of region names to lists of nodes and clients, or a "
		"list of region names",
		.parse = read_regions, .emit = emit_regions, .schema = schema_of_regions},
	[TYPE_DURATIONS] = {"durations by pair, such as {east: {east: 1ms, west: 66ms}}, "
		"a .csv file, a file with options such as {file: rtt.csv, unit: ms, within: 1ms}, "
		"or the name of a published table: aws-2020 or gcp-2019",
		.part = TYPE_DURATION,
		.parse = read_round_trips, .emit = emit_matrix, .schema = schema_of_round_trips},
	[TYPE_BANDWIDTHS] = {"bandwidths by pair, such as {east: {west: 10MB/s}}",
		.part = TYPE_BANDWIDTH,
		.parse = read_matrix, .emit = emit_matrix, .schema = schema_of_matrix},
	[TYPE_FAULTS] = {"a list of faults",
		.parse = read_faults, .emit = emit_faults, .schema = schema_of_faults},
	[TYPE_NEMESES] = {"a list such as [{every: 2s, choose: {crash: 3, pause: 1}}]",
		.parse = read_nemeses, .emit = emit_nemeses, .schema = schema_of_nemeses},
	[TYPE_OVERRIDES] = {
		"a list such as [{choice: loss, of: AppendEntries, from: n1, to: n2, nth: 3}]",
		.parse = read_overrides, .emit = emit_overrides, .schema = schema_of_links},
	[TYPE_STEPS] = {"a list such as [boot n1, fire election at n1, sync n1]",
		.parse = read_steps, .emit = emit_steps, .schema = schema_of_steps},
	[TYPE_DRAW] = {"a mapping such as {cluster.nodes: [1, 3, 5], disk.crash: [keep, reorder]}",
		.parse = read_draw, .emit = emit_draw, .schema = schema_of_draw},
	[TYPE_SWEEP] = {"a mapping such as {vary: {cluster.nodes: [3, 5, 7]}, seeds: 1..100}",
		.parse = read_sweep, .schema = schema_of_sweep},
	[TYPE_KINDS] = {"a mapping of fault kinds to weights, such as {crash: 3, pause: 1}",
		.part = TYPE_COUNT,
		.parse = read_kinds, .emit = emit_kinds, .schema = schema_of_kinds},
	[TYPE_TARGET] = {"n3, [n1, n2], or a role such as leader",
		.parse = read_hit, .emit = emit_hit, .schema = schema_of_hit},
	[TYPE_TRIGGER] = {"an event such as rare, restart or sent RequestVote",
		.parse = read_trigger, .emit = emit_trigger, .schema = schema_of_trigger},
	[TYPE_BUGS] = {"a list of bugs, each written as PROTOCOL.BUG",
		.parse = read_bugs, .emit = emit_bugs, .schema = schema_of_bugs},
	[TYPE_EXPECT] = {"a list of expectations",
		.parse = read_expect, .emit = emit_expect, .schema = schema_of_expect},
	[TYPE_JUDGES] = {"a list of checkers", .part = TYPE_JUDGE,
		.parse = read_set, .emit = emit_set, .schema = schema_of_set},
	[TYPE_PLOTS] = {"a list of plots: ", .limits = NAMES, .part = TYPE_CHOICE,
		.parse = read_set, .emit = emit_set, .schema = schema_of_set},
	[TYPE_LEVELS] = {"a list of isolation levels: ", .limits = NAMES, .part = TYPE_CHOICE,
		.parse = read_set, .emit = emit_set, .schema = schema_of_set},
	[TYPE_OBLIGATIONS] = {"a list of obligations", .part = TYPE_CHOICE,
		.parse = read_obligations, .emit = emit_set, .schema = schema_of_set},
	[TYPE_SERVER] = {"a mapping",
		.parse = read_server, .emit = emit_server, .schema = schema_of_section},
	[TYPE_SERVER_SECTION] = {"a mapping",
		.parse = read_server_section, .schema = schema_of_section},
	[TYPE_SERVER_PROCESSES] = {"a list such as [{name: agent, command: my-agent --verbose}]",
		.parse = read_server_processes, .schema = schema_of_links},
	[TYPE_SERVER_COMMAND] = {"a program and its arguments, as text or as a list of words",
		.parse = read_server_command, .schema = schema_of_server_command},
	[TYPE_SERVER_COMMANDS] = {"a command, or a list of commands",
		.parse = read_server_commands, .schema = schema_of_server_commands},
	[TYPE_SERVER_ARGUMENTS] = {"arguments, as text or as a list of words",
		.parse = read_server_command, .schema = schema_of_server_command},
	[TYPE_OPERATOR_COMMANDS] = {"a mapping of names to commands, or to mappings with a `command`",
		.parse = read_operator_commands, .schema = schema_of_operator_commands},
	[TYPE_OPERATOR_TARGET] = {"random, leader, follower, all, member, a node or a list of nodes",
		.parse = read_operator_target, .schema = schema_of_operator_target},
	[TYPE_OPERATOR_COMMAND] = {"a name from server.commands, or a program and its arguments",
		.parse = read_operator_command, .emit = emit_operator_command,
		.schema = schema_of_server_command},
	[TYPE_SERVER_ENV] = {"a mapping of names to text",
		.parse = read_server_env, .schema = schema_of_server_texts},
	[TYPE_SERVER_FILES] = {"a mapping of paths to contents",
		.parse = read_server_files, .schema = schema_of_server_files},
	[TYPE_SERVER_VARS] = {"a mapping of names to text, a list, {each: TEXT, join: TEXT}, "
		"the same with others or members, or {n1: TEXT, default: TEXT}",
		.parse = read_server_vars, .schema = schema_of_server_mapping},
	[TYPE_SERVER_PORTS] = {"a mapping such as {client: 2379, peer: 2380}",
		.parse = read_server_ports, .schema = schema_of_server_ports},
	[TYPE_SERVER_PATTERN] = {"a POSIX extended regular expression",
		.parse = read_server_pattern, .schema = schema_of_group},
	[TYPE_SERVER_NODES] = {"a list such as [n1, n2]",
		.parse = read_server_nodes, .schema = schema_of_server_nodes},
	[TYPE_SERVER_CLIENT] = {"a client's type, or a mapping such as {type: etcd}",
		.parse = read_server_client, .schema = schema_of_client},
	[TYPE_CLIENT_NUMBER] = {"a whole number", .limits = BOUNDS,
		.read = read_client_number, .write = write_count, .schema = schema_of_client_number},
	[TYPE_CLIENT_CHOICE] = {"one of ", .limits = NAMES,
		.read = read_client_choice, .write = write_choice, .schema = schema_of_client_choice},
	[TYPE_CLIENT_CHOICES] = {"a list of operations: ", .limits = NAMES,
		.part = TYPE_CLIENT_CHOICE,
		.parse = read_client_choices, .schema = schema_of_client_choices},
	[TYPE_CLIENT_TEXT] = {"text", .parse = read_client_text, .schema = schema_of_client_text},
	[TYPE_CLIENT_TEXTS] = {"text, or a list of texts",
		.parse = read_client_texts, .schema = schema_of_client_texts},
	[TYPE_CLIENT_PATTERN] = {"a POSIX extended regular expression",
		.parse = read_server_pattern, .schema = schema_of_client_text},
	[TYPE_CLIENT_HEADERS] = {"a mapping of names to text",
		.parse = read_client_headers, .schema = schema_of_client_headers},
	[TYPE_CLIENT_REQUEST] = {"a mapping",
		.parse = read_server_section, .schema = schema_of_section},
	[TYPE_HOST_FILES] = {"a list, in which each item is a digest, a space and a path",
		.parse = read_host_files, .emit = emit_host_files, .schema = schema_of_server_nodes},
	[TYPE_MAPPING] = {"a mapping",
		.parse = regression_read_mapping, .emit = regression_emit_mapping, .schema = schema_of_server_mapping},
	[TYPE_DIRECTORY] = {"the path of a folder, or a list of them",
		.parse = read_directory, .emit = emit_directory, .schema = schema_of_paths},
	[TYPE_PLUGINS] = {"a list of paths", .parse = read_directory, .schema = schema_of_paths},
	[TYPE_MAELSTROM] = {"a mapping",
		.parse = read_maelstrom, .emit = emit_maelstrom, .schema = schema_of_section},
	[TYPE_MAELSTROM_FAULTS] = {"a list of faults: ", .limits = NAMES, .part = TYPE_CHOICE,
		.parse = read_maelstrom_faults, .schema = schema_of_set},
	[TYPE_MAELSTROM_NODE_IDS] = {"a list of names",
		.parse = read_maelstrom_node_ids, .schema = schema_of_server_nodes},
	[TYPE_NOT_YET] = {.accepts = "nothing"},
};

/* clang-format on */

struct key key_of_part(const struct key *whole, const char *name, size_t width)
{
	struct key part = *whole;

	part.name = name;
	part.type = value_types[whole->type].part;
	part.offset = 0;
	part.width = width;
	part.fallback = NULL;
	return part;
}

const char *value_read(const struct key *key, const char *text, void *base)
{
	if (!*text && key->type != TYPE_TEXT)
		return "is empty";
	char *canonical = spelling_canonical(key->type, text);
	const char *error = value_types[key->type].read(key, canonical, base);

	free(canonical);
	return error;
}

void value_write(const struct key *key, const void *base, struct text *out)
{
	value_types[key->type].write(key, base, out);
}

/* ---- In words -------------------------------------------------------------------------------- */

/* The bound that stands at `offset` of the key, as a value of that key. */
static void add_bound(const struct key *key, size_t offset, struct text *out)
{
	struct key bound = *key;

	bound.offset = offset;
	bound.width = sizeof(int64_t);
	if (key->type == TYPE_RANGE)
		bound.type = value_types[key->type].part;
	value_write(&bound, key, out);
}

static void add_bounds(const struct key *key, bool reversed, struct text *out)
{
	size_t least = offsetof(struct key, min), most = offsetof(struct key, max);

	if (key->min == key->max) {
		text_add(out, ": %lld", (long long)key->min);
		return;
	}
	if (key->type == TYPE_BANDWIDTH && !key->min) {
		text_add(out, ", up to ");
		add_bound(key, most, out);
		text_add(out, ", or none for no limit");
		return;
	}
	text_add(out, ", from ");
	add_bound(key, reversed ? most : least, out);
	if (key->type == TYPE_COUNT && key->max == INT64_MAX) {
		text_add(out, " upward");
		return;
	}
	text_add(out, " to ");
	add_bound(key, reversed ? least : most, out);
}

void value_accepts(const struct key *key, struct text *out)
{
	const struct value_type *type = &value_types[key->type];
	const char *names[CHOICES_MAX];
	size_t count;

	if (key->type == TYPE_COUNT && key->max < 10000)
		text_add(out, "a whole number"); /* K and M are of no use */
	else
		text_add(out, "%s%s", key->accepts_auto ? "auto, " : "", type->accepts);
	switch (type->limits) {
	case NO_LIMITS: break;
	case BOUNDS:
	case BOUNDS_REVERSED: add_bounds(key, type->limits == BOUNDS_REVERSED, out); break;
	case LENGTH:
		text_add(out, ", at most %lld %s", (long long)key->max,
			 key->type == TYPE_SCENARIO_NAME ? "bytes" : "characters");
		break;
	case NAMES:
		count = value_choices(key, names, CHOICES_MAX);
		for (size_t i = 0; i < count; i++)
			text_add(out, "%s%s", i ? ", " : "", names[i]);
		break;
	}
}

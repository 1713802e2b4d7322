/*
 * The schema table itself: every key of the scenario language, once, in canonical order.
 * The keys within `server` and `maelstrom` are in server/server_keys.c.
 *
 * A row is {section, name, type, where, bounds, default, meaning}. A default of NULL means that the
 * key is required. One in parentheses describes a value that is derived after reading. The optional
 * members of struct key follow the meaning.
 */
#include "sim/check/obligations.h"
#include "sim/faults/commands.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/key_rows.h"
#include "sim/scenario/maelstrom.h"

#include <string.h>

#include "sim/external/external.h"
#include "sim/scenario/fit/fit.h"
#include "sim/scenario/workload/default_load.h"
#include "sim/transactions/levels.h"
#include "sim/world/schedules.h"

#define LINK_IS    "(the value for the two regions, or else network.default)"

const char *const section_names[SECTIONS] = {
	[IN_SCENARIO] = "the scenario",
	[IN_CLUSTER] = "cluster",
	[IN_NETWORK] = "network",
	[IN_DEFAULT_LINK] = "network.default",
	[IN_LINK] = "network.links",
	[IN_DISK] = "disk",
	[IN_CLOCKS] = "clocks",
	[IN_PROCESS] = "process",
	[IN_MESSAGE_COST] = "process.messages.KIND",
	[IN_NODE] = "per_node.NODE",
	[IN_NODE_DISK] = "per_node.NODE.disk",
	[IN_NODE_PROCESS] = "per_node.NODE.process",
	[IN_WORKLOAD] = "workload",
	[IN_RATE_POINT] = "workload.rate",
	[IN_STEP] = "workload.script",
	[IN_RUN] = "run",
	[IN_FAULT] = "faults",
	[IN_NEMESIS] = "nemesis",
	[IN_FAILURES] = "failures",
	[IN_REGRESSION] = "regression",
	[IN_OVERRIDE] = "overrides",
	[IN_SERVER] = "server",
	[IN_SERVER_PROCESS] = "server.processes",
	[IN_SERVER_COMMAND] = "server.commands.NAME",
	[IN_SERVER_ROLES] = "server.roles",
	[IN_SERVER_APPLIED] = "server.applied",
	[IN_SERVER_SURVIVES] = "server.survives",
	[IN_SERVER_COST] = "server.cost",
	[IN_CLIENT] = "server.client",
	[IN_HTTP] = "server.client for http",
	[IN_HTTP_READ] = "server.client.read for http",
	[IN_HTTP_WRITE] = "server.client.write for http",
	[IN_HTTP_CAS] = "server.client.cas for http",
	[IN_HTTP_APPEND] = "server.client.append for http",
	[IN_HTTP_DELETE] = "server.client.delete for http",
	[IN_ETCD] = "server.client for etcd",
	[IN_REDIS] = "server.client for redis",
	[IN_ZOOKEEPER] = "server.client for zookeeper",
	[IN_POSTGRES] = "server.client for postgres",
	[IN_MYSQL] = "server.client for mysql",
	[IN_PROGRAM] = "server.client for program",
	[IN_MAELSTROM] = "maelstrom",
	[IN_AVAILABILITY] = "expect.availability",
	[IN_RECOVERS] = "expect.recovers",
	[IN_LATENCY] = "expect.latency",
	[IN_MESSAGES] = "expect.messages_per_operation",
	[IN_ELECTIONS] = "expect.elections",
	[IN_LIMIT] = "expect.limit",
	[IN_BASELINE] = "expect.baseline",
	[IN_VIOLATION] = "expect.violation",
	[IN_HOLDS] = "expect.holds",
};

const char *const plot_names[PLOTS + 1] = {
	[PLOT_LATENCY] = "latency",  [PLOT_AVAILABILITY] = "availability",
	[PLOT_LEADERS] = "leaders",  [PLOT_TRANSACTIONS] = "transactions",
	[PLOT_RIBBON] = "ribbon",    [PLOT_CDF] = "cdf",
	[PLOT_MESSAGES] = "messages", [PLOT_LOAD] = "load"};

const struct expectation_form expectation_forms[EXPECTATION_KINDS] = {
	[EXPECT_SAFE] = {"safe", "No safety checker reports a violation.", SECTIONS},
	[EXPECT_LINEARIZABLE] = {"linearizable",
				 "The client history is linearizable, or strictly serializable if "
				 "the operations are transactions.",
				 SECTIONS},
	[EXPECT_LIVE] = {"live",
			 "The cluster makes progress. After the heal, open operations get a "
			 "response, the nodes converge and the leader stops changing.",
			 SECTIONS},
	[EXPECT_AVAILABILITY] = {"availability",
				 "At least a given fraction of the operations succeeds.",
				 IN_AVAILABILITY},
	[EXPECT_RECOVERS] = {"recovers", "The cluster recovers within a time limit.", IN_RECOVERS},
	[EXPECT_LATENCY] = {"latency",
			    "Latency percentiles stay within limits. A timeout is slower than any "
			    "limit. Refusals are omitted; if there are more than the percentile "
			    "leaves out, the scenario must also limit `availability`.",
			    IN_LATENCY},
	[EXPECT_MESSAGES] =
		{"messages_per_operation",
		 "The nodes send at most a given number of messages per successful operation.",
		 IN_MESSAGES},
	[EXPECT_ELECTIONS] = {"elections",
			      "At most a given number of leaders is elected during the run.",
			      IN_ELECTIONS},
	[EXPECT_LIMIT] = {"limit", "Another metric, such as `outage`, stays within limits.",
			  IN_LIMIT},
	[EXPECT_BASELINE] = {"baseline",
			     "No metric is worse than in the baseline that `ordeal run FILE "
			     "--save-baseline` recorded. Medians over all seeds are compared.",
			     IN_BASELINE},
	[EXPECT_VIOLATION] =
		{"violation",
		 "A given checker reports a violation in at least one seed. If the scenario has a "
		 "`bugs` list and no bug is enabled, `safe` is expected instead.",
		 IN_VIOLATION},
	[EXPECT_CONSISTENT] = {"consistent",
			       "The cluster provides the consistency that its protocol declares: "
			       "linearizable, sequential or eventual.",
			       SECTIONS},
	[EXPECT_HOLDS] = {"holds", "A given checker is exercised and holds in every seed.",
			  IN_HOLDS},
};

static const char *const mode_names[] = {"datagram", "connections", NULL};
static const char *const version_names[] = {"both", "base", "new", NULL};
static const char *const crash_names[] = {[CRASH_LOSE_UNSYNCED] = "lose_unsynced",
					  [CRASH_REORDER] = "reorder",
					  [CRASH_KEEP] = "keep",
					  [CRASH_KEEP + 1] = NULL};
static const char *const figure_names[EXPECT_FIGURES + 1] = {
	"availability", "recovers", "latency", "messages_per_operation", "elections", "limit"};
static const char *const after_names[] = {
	[AFTER_HEAL] = "heal", [AFTER_FAULT] = "fault", [AFTER_FAULT + 1] = NULL};

/* ---- Derived defaults: see `is_default` in struct key ---------------------------------------- */

static bool has_size_of_base(const struct writing *to)
{
	const struct cluster_group *group = to->base;

	return group->on && group->nodes == to->scenario->groups[group->on - 1].nodes;
}

static bool counts_all_nodes(const struct writing *to)
{
	return *(const unsigned *)((const char *)to->base + to->key->offset) == 0;
}

/* Returns true if the file states a link's key, whose value for the default link `draw` samples. */
static bool resists_draw(const struct writing *to)
{
	const struct link_override *link = to->base;
	char path[64];

	snprintf(path, sizeof(path), "network.default.%s", to->key->name);
	return link->stated >> (to->key - key_next(IN_LINK, NULL)) & 1 &&
	       tree_key(to->scenario->draw_tree, path);
}

static bool is_usual_link(const struct writing *to)
{
	const struct link_override *link = to->base;
	const struct link_override usual = {
		.link = region_link(to->scenario, link->from, link->to)};
	struct text stated = {0}, derived = {0};

	value_write(to->key, link, &stated);
	value_write(to->key, &usual, &derived);
	bool equal = strcmp(stated.bytes, derived.bytes) == 0;

	free(stated.bytes);
	free(derived.bytes);
	equal &= !resists_draw(to);
	/* A stated latency replaces the distance between the regions. */
	if (strcmp(to->key->name, "latency") == 0)
		equal &= usual.link.distance == link->link.distance;
	return equal;
}

static bool omits_strict(const struct writing *to)
{
	return to->scenario->strict && !to->scenario->states_strict;
}

static bool has_usual_patience(const struct writing *to)
{
	const struct distribution usual = derived_patience(to->scenario);
	const struct distribution *stated = &to->scenario->workload.patience;

	return stated->kind == usual.kind && stated->a == usual.a && stated->b == usual.b;
}

/* A server's workload has its own deadline, and `run.fit` may extend the usual one. */
static bool may_omit_deadline(const struct writing *to)
{
	return (!to->scenario->traits.native_clients || !scenario_workload(to->scenario)) &&
	       fit_keeps_deadline(to->scenario) &&
	       (!to->scenario->keeps_statements || to->scenario->has_default_deadline);
}

static bool has_usual_warmup(const struct writing *to)
{
	return default_load_matches(to) &&
	       (!to->scenario->keeps_statements || to->scenario->has_default_warmup);
}

/* The text for a server's workload always states its keys. */
static bool has_usual_keys(const struct writing *to)
{
	return (!to->scenario->traits.native_clients || !scenario_workload(to->scenario)) &&
	       default_load_matches(to);
}

static bool has_usual_clients(const struct writing *to)
{
	return to->scenario->workload.clients ==
	       (regions_are_listed(to->scenario) ? default_load_clients(to->scenario) : DEFAULT_CLIENTS);
}

static bool has_usual_fit(const struct writing *to)
{
	return to->scenario->fit == fit_default(to->scenario);
}

/* With an isolation level, the operations are transactions by default. */
static bool has_no_isolation(const struct writing *to)
{
	const struct protocol *protocol = asked_group(to->scenario)->protocol;

	return !to->scenario->isolation && !(protocol && protocol->isolation);
}

static bool has_usual_repeats(const struct writing *to)
{
	return to->scenario->workload.repeats_keys == (scenario_workload(to->scenario) != NULL);
}

static bool has_usual_writes(const struct writing *to)
{
	return to->scenario->workload.writes_per_key == maelstrom_writes_per_key(to->scenario);
}

static bool omits_heal(const struct writing *to)
{
	return !scenario_states_heal(to->scenario);
}

static bool has_usual_seeds(const struct writing *to)
{
	return to->scenario->first_seed == 1 &&
	       to->scenario->last_seed == derived_seeds(to->scenario);
}

static bool lasts_until_heal(const struct writing *to)
{
	const struct nemesis *nemesis = to->base;

	return !nemesis->between[0] && nemesis->between[1] == to->scenario->heal;
}

/* ---- The table ------------------------------------------------------------------------------- */

/* clang-format off */

/* What a link does to messages: of the default, and again of each link that differs from it. */
#define LINK_KEYS(in, of, it, latency_is, chance_is, held_back_is, bandwidth_is, buffer_is, usual) \
	{in, "latency", TYPE_DISTRIBUTION, AT(of, it.latency), TO_AN_HOUR, latency_is, \
		"One-way message delay.", .is_default = usual}, \
	{in, "loss", TYPE_PROBABILITY, AT(of, it.loss), CHANCE, chance_is, \
		"Probability that a message is lost. In `connections` mode, the message is " \
		"retransmitted.", .is_default = usual}, \
	{in, "duplicate", TYPE_PROBABILITY, AT(of, it.duplicate), CHANCE, chance_is, \
		"Probability that a datagram is delivered twice.", .is_default = usual}, \
	{in, "reorder", TYPE_PROBABILITY, AT(of, it.reorder), CHANCE, chance_is, \
		"Probability that a datagram gets the extra delay `held_back`, so that later " \
		"ones can overtake it.", .is_default = usual}, \
	{in, "held_back", TYPE_DISTRIBUTION, AT(of, it.held_back), TO_AN_HOUR, held_back_is, \
		"Extra delay of a reordered datagram, added to its latency.", \
		.needs = NEED(REORDERING), .is_default = usual}, \
	{in, "corrupt", TYPE_PROBABILITY, AT(of, it.corrupt), CHANCE, chance_is, \
		"Probability that a message is corrupted and discarded by a checksum. In " \
		"`connections` mode, the message is retransmitted.", .is_default = usual}, \
	{in, "corrupt_undetected", TYPE_PROBABILITY, AT(of, it.alter), CHANCE, chance_is, \
		"Probability that one field of a message between nodes is changed without " \
		"detection.", .is_default = usual}, \
	{in, "bandwidth", TYPE_BANDWIDTH, AT(of, it.bandwidth), 0, BANDWIDTH_MAX, bandwidth_is, \
		"Link capacity. A message occupies the link for size / bandwidth, and later " \
		"messages queue.", .is_default = usual}, \
	{in, "buffer", TYPE_BYTES, AT(of, it.buffer), 1, BANDWIDTH_MAX, buffer_is, \
		"Queue size of a link with limited bandwidth. A message that does not fit is " \
		"dropped.", .needs = NEED(BANDWIDTH), .is_default = usual}

/* The keys with which an expectation selects operations. */
#define SKIP_KEY(in) \
	{in, "skip", TYPE_FLAG, AT(struct expectation, skipped), ANY, "false", \
		"Report this limit as not checked. An option that changes a shipped scenario " \
		"sets this key."}
#define SELECTION_KEYS(in) \
	{in, "region", TYPE_TEXT, AT(struct expectation, region), 0, 64, "", \
		"Count only the operations of the clients in this region."}, \
	{in, "operation", TYPE_TEXT, AT(struct expectation, operation), 0, 64, "", \
		"Count only the operations of this type, such as `put`."}, \
	{in, "period", TYPE_TEXT, AT(struct expectation, period), 0, 64, "", \
		"Count only the operations `before`, `during` (overlapping) or `after` faults, " \
		"or those invoked between two times, such as `2s..3s`."}

const struct key schema[] = {
	{IN_SCENARIO, "scenario", TYPE_COUNT, 0, 0, SCENARIO_VERSION, SCENARIO_VERSION, NULL,
		"Version of the scenario format."},
	{IN_SCENARIO, "release", TYPE_RELEASE, OF(release), ANY, "(the running release)",
		"The release whose defaults apply to omitted keys. Ordeal writes it into every "
		"scenario that it saves or shows."},
	{IN_SCENARIO, "name", TYPE_SCENARIO_NAME, OF(name), 1, SCENARIO_NAME_MAX,
		"(the file's name)",
		"Name of the scenario and of its results directory. `latest` is reserved."},
	{IN_SCENARIO, "shows", TYPE_TEXT, OF(shows), 0, 1000, "",
		"Short description of the scenario, shown in reports."},
	{IN_SCENARIO, "directory", TYPE_DIRECTORY, NOWHERE, "(Ordeal's working directory)",
		"Working directory for `exec`, paths of plug-ins and servers, and `{{cwd}}`. It is "
		"relative to the scenario file. Of a list, the first folder with the most of the "
		"scenario's files is used."},
	{IN_SCENARIO, "plugins", TYPE_PLUGINS, NOWHERE, "(none)",
		"Plug-ins to load, relative to `directory`. `--plugin`, `--exec` and a path in "
		"`cluster.protocol` replace this list."},
	{IN_SCENARIO, "base", TYPE_BASE, OF(base.name), 1, EXTERNAL_COMMAND_MAX, "(none)",
		"The previous version of the plug-in or external program, relative to `directory`. "
		"The nodes start on it if the scenario upgrades any of them. `--base` replaces it."},

	{IN_SCENARIO, "server", TYPE_SERVER, OF(server), ANY, "(none)",
		"An unmodified Linux program that runs on every node, unless a group has its own "
		"`server`. It makes `cluster.protocol` and `cluster.app` optional.",
		.inner = IN_SERVER},
	{IN_SCENARIO, "maelstrom", TYPE_MAELSTROM, OF(server), ANY, "(none)",
		"An unmodified program for Maelstrom that runs on every node. It takes the place of "
		"`cluster.protocol` and `cluster.app`.", .inner = IN_MAELSTROM},

	{IN_SCENARIO, "cluster", TYPE_SECTION, NOWHERE, "(the defaults of its keys)",
		"The nodes and the protocol that they run: one group, or a list of groups. "
		"Clients send requests to the last group. Nodes are numbered n1, n2, ... across "
		"all groups.", .inner = IN_CLUSTER},
	{IN_CLUSTER, "group", TYPE_NAME, AT(struct cluster_group, name), 1, 64, "group",
		"Name of the group."},
	{IN_CLUSTER, "exec", TYPE_EXEC, AT(struct cluster_group, exec), 1, EXTERNAL_COMMAND_MAX,
		"(none)",
		"Shell command of an external program that implements the nodes in any language. "
		"It runs in `directory`, and makes `protocol` optional."},
	{IN_CLUSTER, "protocol", TYPE_PROTOCOL, AT(struct cluster_group, protocol), ANY, NULL,
		"The protocol under test (`ordeal list protocols`). A value that contains a "
		"slash is the path of a plug-in, relative to `directory`."},
	{IN_CLUSTER, "server", TYPE_SERVER, AT(struct cluster_group, is_server), ANY, "(none)",
		"The keys of the section `server` that differ for this group. A group adds entries "
		"to `env`, `files`, `vars`, `ports`, `commands`, `survives` and `cost`, and "
		"replaces all other keys.", .inner = IN_SERVER},
	{IN_CLUSTER, "nodes", TYPE_COUNT, AT(struct cluster_group, nodes), 1, PROCESSES_MAX,
		"(the size of the `on` group, or else 3 if the protocol supports that)",
		"Number of nodes.", .is_default = has_size_of_base},
	{IN_CLUSTER, "voters", TYPE_COUNT, AT(struct cluster_group, voters), 1, PROCESSES_MAX,
		"(all nodes)",
		"Number of initial voters, counted from the group's first node. The other nodes "
		"are non-voting learners.", .is_default = counts_all_nodes},
	{IN_CLUSTER, "servers", TYPE_COUNT, AT(struct cluster_group, servers), 1, PROCESSES_MAX,
		"(all nodes)",
		"Number of nodes that clients contact, counted from the group's last node. "
		"Clients contact other nodes only after a redirect.",
		.is_default = counts_all_nodes},
	{IN_CLUSTER, "quorums", TYPE_QUORUMS, AT(struct cluster_group, quorums), ANY, "majorities",
		"Quorum system. Every phase 1 quorum (votes, promises, reads) must intersect every "
		"phase 2 quorum (accepts, writes). `sizes(4, 2)`: any 4 voters in phase 1, any 2 "
		"in phase 2. `grid(2, 3)`: 2 rows and 3 columns; a row in phase 1, a column in "
		"phase 2. `weights(3, 1, 1)`: more than half of the total weight. Omit this key "
		"for a protocol that needs all nodes, such as two-phase commit."},
	{IN_CLUSTER, "leader", TYPE_LEADER, AT(struct cluster_group, leader), ANY, "(none)",
		"The preferred first leader: a node, or the first voter in a region. The timers "
		"that it starts at time 0 take the shortest time of their range, and those of the "
		"other nodes the longest. Later elections are not affected."},
	{IN_CLUSTER, "app", TYPE_APP, AT(struct cluster_group, app), ANY,
		"(`kv`, or else an app that the protocol supports)",
		"The replicated state machine (`ordeal list apps`). Use `none` for a group that "
		"another group is layered on."},
	{IN_CLUSTER, "options", TYPE_OPTIONS, AT(struct cluster_group, options), ANY,
		"(the protocol's defaults)", "Protocol-specific options."},
	{IN_CLUSTER, "on", TYPE_GROUP, AT(struct cluster_group, on), ANY, "(none)",
		"Layers this group on an earlier group. Node i shares a machine with node i of "
		"that group, proposes commands to it and is notified of the applied commands. "
		"Write the key as \"on\", because YAML 1.1 tools read a bare on as true."},
	{IN_CLUSTER, "asks", TYPE_GROUPS, AT(struct cluster_group, asks), ANY, "(none)",
		"Earlier groups to which this group's nodes send requests, as clients do. The "
		"groups run on separate machines."},

	{IN_SCENARIO, "network", TYPE_SECTION, NOWHERE, "(the defaults of its keys)",
		"The network model.", .inner = IN_NETWORK},
	{IN_NETWORK, "mode", TYPE_CHOICE, OF(connections), ANY, "datagram",
		"`datagram`: messages are delivered independently. `connections`: messages are "
		"delivered in order, and a cut link or a crash breaks the connection. A protocol "
		"that does not survive reordering always uses `connections`.",
		mode_names},
	{IN_NETWORK, "schedule", TYPE_CHOICE, OF(strategy.schedule), ANY, "random",
		"Strategy for sampling message delays and other random network and disk events "
		"(`ordeal list schedules`).", schedule_names, .needs = NEED(SCHEDULER)},
	{IN_NETWORK, "retransmit", TYPE_DISTRIBUTION, OF(retransmit), TO_AN_HOUR, "200ms",
		"In `connections` mode, the minimum retransmission timeout: the time after which a "
		"lost message is sent again."},
	{IN_NETWORK, "fast_retransmit", TYPE_FLAG, OF(fast_retransmit), ANY, "true",
		"In `connections` mode, whether a later message reveals a loss, which then costs "
		"one round trip. Otherwise every loss waits for the retransmission timeout."},
	{IN_NETWORK, "adaptive_retransmit", TYPE_FLAG, OF(adaptive_retransmit), ANY, "true",
		"In `connections` mode, whether the retransmission timeout adds the round trip to "
		"`retransmit`, and doubles after repeated losses, as in Linux."},
	{IN_NETWORK, "default", TYPE_SECTION, NOWHERE, "(the defaults of its keys)",
		"Properties of every link that `links` does not override.",
		.inner = IN_DEFAULT_LINK, .needs = NEED(SCHEDULER)},
	LINK_KEYS(IN_DEFAULT_LINK, struct scenario, link, "uniform(1ms, 5ms)", "0%",
		  "exponential(mean=10ms)", "none", "1MB", NULL),
	{IN_NETWORK, "regions", TYPE_REGIONS, OF(regions), ANY, "{}",
		"The nodes and clients in each region. A node or client without a region uses "
		"the default link. A list of names places the nodes, and the clients, in turn.",
		.needs = NEED(SCHEDULER)},
	{IN_NETWORK, "rtt", TYPE_DURATIONS, OF(regions.rtt), TO_AN_HOUR, "{}",
		"Round-trip time for each pair of regions and within each region. Give each "
		"pair once, or name a CSV file or a published table and use its names for the regions. "
		"A message takes rtt / 2 + jitter.", .needs = NEED(SCHEDULER)},
	{IN_NETWORK, "jitter", TYPE_DISTRIBUTION, OF(regions.jitter), TO_AN_HOUR, "0s",
		"Random delay added to rtt / 2 on links between and within regions. It replaces "
		"the default link's latency.", .needs = NEED(SCHEDULER)},
	{IN_NETWORK, "bandwidth", TYPE_BANDWIDTHS, OF(regions.bandwidth), 0, BANDWIDTH_MAX, "{}",
		"Bandwidth of each link between two regions or within one. A pair that is not "
		"listed uses the default link's bandwidth.", .needs = NEED(SCHEDULER)},
	{IN_NETWORK, "links", TYPE_LINKS, OF(links), ANY, "[]",
		"Settings for individual links. Each entry applies to one direction.",
		.inner = IN_LINK, .needs = NEED(SCHEDULER)},
	{IN_LINK, "from", TYPE_ENDPOINT, AT(struct link_override, from), ANY, NULL,
		"The sending node or client."},
	{IN_LINK, "to", TYPE_ENDPOINT, AT(struct link_override, to), ANY, NULL,
		"The receiving node or client."},
	LINK_KEYS(IN_LINK, struct link_override, link, LINK_IS, LINK_IS, LINK_IS, LINK_IS, LINK_IS,
		is_usual_link),

	{IN_SCENARIO, "disk", TYPE_SECTION, NOWHERE, "(the defaults of its keys)",
		"The disk model of every node, unless `per_node` overrides it.", .inner = IN_DISK},
	{IN_DISK, "write", TYPE_DISTRIBUTION, OF(disk.write), TO_AN_HOUR, "0s",
		"Time that one write occupies the disk.", .needs = NEED(SCHEDULER)},
	{IN_DISK, "sync", TYPE_DISTRIBUTION, OF(disk.sync), TO_AN_HOUR, "1ms",
		"The fsync latency. A sync makes all earlier writes durable.",
		.needs = NEED(SCHEDULER)},
	{IN_DISK, "crash", TYPE_CHOICE, OF(disk.crash), ANY, "lose_unsynced",
		"Effect of a crash on unsynced writes. `lose_unsynced`: a random prefix "
		"survives. `reorder`: the log, the metadata records and the snapshot each keep "
		"their own random prefix. `keep`: all survive.",
		crash_names},
	{IN_DISK, "torn", TYPE_PROBABILITY, OF(disk.torn), CHANCE, "50%",
		"Probability that the first log append lost in a crash leaves a torn record at "
		"the end of the log.",
		.needs = NEED(SIMULATED_DISK) | NEED(TORN_ENTRIES) | NEED(LOST_WRITES)},
	{IN_DISK, "bandwidth", TYPE_BANDWIDTH, OF(disk.bandwidth), 0, BANDWIDTH_MAX, "none",
		"Write bandwidth. A write occupies the disk for size / bandwidth, in addition to "
		"`write`.", .needs = NEED(SIMULATED_DISK) | NEED(SCHEDULER)},
	{IN_DISK, "concurrent_syncs", TYPE_COUNT, OF(disk.concurrent_syncs), 1,
		CONCURRENT_SYNCS_MAX, "1",
		"Maximum number of fsyncs in progress on one disk. They complete in order. A node "
		"that waits for each fsync, as in `env_sync`, uses only one.",
		.needs = NEED(SCHEDULER)},

	{IN_SCENARIO, "clocks", TYPE_SECTION, NOWHERE, "(the defaults of its keys)",
		"The clock model, which applies to every node.", .inner = IN_CLOCKS},
	{IN_CLOCKS, "offset", TYPE_OFFSET, OF(clock_offset), TO_AN_HOUR, "0s",
		"Initial clock skew: the offset of each node's wall clock from true time. Each "
		"node's offset is positive or negative at random."},
	{IN_CLOCKS, "drift", TYPE_PPM, OF(drift_ppm), 0, 100000, "0ppm",
		"Maximum clock drift. Each node's rate error is sampled between minus and plus "
		"this value."},
	{IN_CLOCKS, "origin", TYPE_DURATION, OF(clock_origin), 0, 1000 * HOUR, "0s",
		"Time that is added to every wall clock. If an offset or a jump could make a clock "
		"negative, at least 240h is added."},

	{IN_SCENARIO, "process", TYPE_SECTION, NOWHERE, "(the defaults of its keys)",
		"The processing speed of every node, unless `per_node` overrides it.",
		.inner = IN_PROCESS, .needs = NEED(SCHEDULER)},
	{IN_PROCESS, "service", TYPE_DISTRIBUTION, OF(service), TO_AN_HOUR, "0s",
		"Time that a node spends processing each message."},
	{IN_PROCESS, "bandwidth", TYPE_BANDWIDTH, OF(service_bandwidth), 0, BANDWIDTH_MAX, "none",
		"Per-byte CPU cost. A received message takes size / bandwidth, in addition to "
		"`service`. 1GB/s is 1ns per byte."},
	{IN_PROCESS, "send", TYPE_DISTRIBUTION, OF(transport.send), TO_AN_HOUR, "0s",
		"CPU time per sent message."},
	{IN_PROCESS, "send_bandwidth", TYPE_BANDWIDTH, OF(transport.send_bandwidth), 0,
		BANDWIDTH_MAX, "none", "Per-byte CPU cost of sending."},
	{IN_PROCESS, "nic_bandwidth", TYPE_BANDWIDTH, OF(transport.nic_bandwidth), 0, BANDWIDTH_MAX,
		"none", "Capacity that a node's links share, in each direction."},
	{IN_PROCESS, "messages", TYPE_MESSAGE_COSTS, OF(transport.cost_count), ANY, "(none)",
		"CPU costs by kind of message: `clients` (from or to a client), `nodes` (all "
		"others), a message type, such as `request`, `answer` or `AppendEntries`, or "
		"`write_request`. The most specific kind applies, and `per_node` overrides all.",
		.inner = IN_MESSAGE_COST},
	{IN_MESSAGE_COST, "service", TYPE_DISTRIBUTION, AT(struct message_cost, receive.service),
		TO_AN_HOUR, "(inherited)", "CPU time per received message of this kind."},
	{IN_MESSAGE_COST, "bandwidth", TYPE_BANDWIDTH, AT(struct message_cost, receive.bandwidth),
		0, BANDWIDTH_MAX, "(inherited)", "Per-byte CPU cost of receiving."},
	{IN_MESSAGE_COST, "send", TYPE_DISTRIBUTION, AT(struct message_cost, send.service),
		TO_AN_HOUR, "(inherited)", "CPU time per sent message of this kind."},
	{IN_MESSAGE_COST, "send_bandwidth", TYPE_BANDWIDTH, AT(struct message_cost, send.bandwidth),
		0, BANDWIDTH_MAX, "(inherited)", "Per-byte CPU cost of sending."},

	{IN_SCENARIO, "per_node", TYPE_PER_NODE, OF(per_node), ANY, "(none)",
		"Disk, CPU and protocol settings of individual nodes.", .inner = IN_NODE},
	{IN_NODE, "disk", TYPE_SECTION, NOWHERE, "(the section `disk`)",
		"The speed of this node's disk.", .inner = IN_NODE_DISK, .needs = NEED(SCHEDULER)},
	{IN_NODE_DISK, "write", TYPE_DISTRIBUTION, AT(struct node_setup, disk.write), TO_AN_HOUR,
		"(disk.write)", "Time that one write occupies this node's disk."},
	{IN_NODE_DISK, "sync", TYPE_DISTRIBUTION, AT(struct node_setup, disk.sync), TO_AN_HOUR,
		"(disk.sync)", "The fsync latency of this node."},
	{IN_NODE_DISK, "bandwidth", TYPE_BANDWIDTH, AT(struct node_setup, disk.bandwidth), 0,
		BANDWIDTH_MAX, "(disk.bandwidth)", "Write bandwidth of this node.",
		.needs = NEED(SIMULATED_DISK)},
	{IN_NODE_DISK, "concurrent_syncs", TYPE_COUNT, AT(struct node_setup, disk.concurrent_syncs),
		1, CONCURRENT_SYNCS_MAX, "(disk.concurrent_syncs)",
		"Maximum number of fsyncs in progress on this node."},
	{IN_NODE, "process", TYPE_SECTION, NOWHERE, "(the section `process`)",
		"The processing speed of this node.",
		.inner = IN_NODE_PROCESS, .needs = NEED(SCHEDULER)},
	{IN_NODE_PROCESS, "service", TYPE_DISTRIBUTION, AT(struct node_setup, cpu.service),
		TO_AN_HOUR, "(process.service)",
		"Time that this node spends processing each message."},
	{IN_NODE_PROCESS, "bandwidth", TYPE_BANDWIDTH, AT(struct node_setup, cpu.bandwidth), 0,
		BANDWIDTH_MAX, "(process.bandwidth)", "Per-byte CPU cost of this node."},
	{IN_NODE_PROCESS, "send", TYPE_DISTRIBUTION, AT(struct node_setup, transport.send),
		TO_AN_HOUR, "(process.send)", "CPU time per sent message."},
	{IN_NODE_PROCESS, "send_bandwidth", TYPE_BANDWIDTH,
		AT(struct node_setup, transport.send_bandwidth), 0, BANDWIDTH_MAX,
		"(process.send_bandwidth)", "Per-byte CPU cost of sending."},
	{IN_NODE_PROCESS, "nic_bandwidth", TYPE_BANDWIDTH,
		AT(struct node_setup, transport.nic_bandwidth), 0, BANDWIDTH_MAX,
		"(process.nic_bandwidth)", "Capacity of this node's network interface."},
	{IN_NODE, "options", TYPE_NODE_OPTIONS, NOWHERE, "(cluster.options)",
		"Protocol options of this node. They must not change the protocol's guarantees, "
		"fault model or quorum sizes."},

	{IN_SCENARIO, "workload", TYPE_SECTION, NOWHERE, "(the defaults of its keys)",
		"The clients (c1, c2, ...) and their operations.", .inner = IN_WORKLOAD},
	{IN_WORKLOAD, "clients", TYPE_COUNT, OF(workload.clients), 0, CLIENTS_MAX,
		"(4, rounded up to a multiple of the listed regions)",
		"Number of clients. With 0, there are no operations.",
		.is_default = has_usual_clients},
	{IN_WORKLOAD, "rate", TYPE_RATE_CURVE, OF(workload.interval), US, HOUR,
		"(100/s in an open loop)",
		"Total operation rate of all clients. For a rate that varies over time, give a "
		"list of points, or a CSV file of them, relative to the scenario's directory.",
		.inner = IN_RATE_POINT, .needs = TIMING_NEEDS},
	{IN_RATE_POINT, "at", TYPE_DURATION, AT(struct rate_point, at), 0, 1000 * HOUR, NULL,
		"Time of the point. Before the first point, the rate is 0."},
	{IN_RATE_POINT, "rate", TYPE_POINT_RATE, AT(struct rate_point, interval), US, HOUR, NULL,
		"The rate at this time. It holds until the next point, unless that is a ramp."},
	{IN_RATE_POINT, "ramp", TYPE_FLAG, AT(struct rate_point, ramp), ANY, "false",
		"The rate changes linearly from the previous point to this one."},
	{IN_WORKLOAD, "arrival", TYPE_CHOICE, OF(workload.arrival), ANY,
		"(`poisson`; `closed` for servers, and for `clients` or `think` without `rate`)",
		"`closed`: a client starts an operation after its previous one ends. `constant` "
		"and `poisson` (open loop): operations start at `rate`, regardless of how many are "
		"still in progress.", arrival_names, .needs = TIMING_NEEDS,
		.is_default = default_load_matches},
	{IN_WORKLOAD, "think", TYPE_DISTRIBUTION, OF(workload.think), TO_AN_HOUR,
		"exponential(mean=20ms)",
		"Think time between the end of a client's operation and its next one (closed "
		"loop only).", .needs = TIMING_NEEDS},
	{IN_WORKLOAD, "backoff", TYPE_DISTRIBUTION, OF(workload.backoff), TO_AN_HOUR,
		"uniform(10ms, 30ms)",
		"Delay before a client tries another server, after a server reports that it "
		"cannot serve the request now.", .needs = REQUEST_NEEDS},
	{IN_WORKLOAD, "patience", TYPE_DISTRIBUTION, OF(workload.patience), TO_AN_HOUR,
		"(`auto`; for servers and scripts, uniform(T, 2T) with T of at least timeout / 20)",
		"Client retry timeout. A client without a response retries on another server: "
		"reads always, writes only if the protocol deduplicates them. The wait doubles "
		"with each retry, up to `patience_max`. `0s` disables these retries. `auto` "
		"follows the network, the disk and the protocol's election timeout.",
		.needs = REQUEST_NEEDS, .is_default = has_usual_patience, .accepts_auto = true},
	{IN_WORKLOAD, "patience_max", TYPE_FACTOR, OF(workload.patience_max), 1000, 1024000, "4x",
		"Limit of the exponential back-off, as a multiple of the sampled `patience`. With "
		"`1x`, a client retries at a constant interval.",
		.needs = REQUEST_NEEDS | NEED(RETRIES)},
	{IN_WORKLOAD, "keys", TYPE_COUNT, OF(workload.keys), 1, KEYS_MAX,
		"(1000 for the apps `kv` and `register`; 5 for other apps, servers and scripts)",
		"Number of keys (k0, k1, ...) that operations use.",
		.needs = NEED(KEYS) | NEED(CLIENTS), .is_default = has_usual_keys},
	{IN_WORKLOAD, "skew", TYPE_SKEW, OF(workload.zipf_thousandths), 1, 10000, "uniform",
		"Key popularity distribution. `scrambled_zipf` and `latest` are YCSB's `zipfian` "
		"and `latest`.", .needs = REQUEST_NEEDS | NEED(KEYS)},
	{IN_WORKLOAD, "conflicts", TYPE_OPTIONAL_PROBABILITY, OF(workload.conflicts), OPTIONAL_CHANCE,
		"none", "Conflict rate: the probability that an operation uses the shared key k0. "
		"Otherwise it uses a key that no other client uses.", .needs = REQUEST_NEEDS},
	{IN_WORKLOAD, "locality", TYPE_OPTIONAL_PROBABILITY, OF(workload.locality), OPTIONAL_CHANCE,
		"none", "Probability that an operation uses a key of its client's region. The keys "
		"are divided equally among the regions that have clients.", .needs = REQUEST_NEEDS},
	{IN_WORKLOAD, "inserts", TYPE_PROBABILITY, OF(workload.inserts), CHANCE, "0%",
		"Probability that a write uses a new key, numbered from `keys` upward. Only `skew: "
		"latest` selects such keys again.", .needs = REQUEST_NEEDS},
	{IN_WORKLOAD, "read_modify_write", TYPE_PROBABILITY, OF(workload.read_modify_write), CHANCE,
		"0%", "Probability that a client reads a key before it writes it. The write starts "
		"when the read succeeds.", .needs = REQUEST_NEEDS},
	{IN_WORKLOAD, "read_after_write", TYPE_PROBABILITY, OF(workload.read_after_write), CHANCE,
		"(100% for `kv` and `register` with uniform keys; 0% for servers)",
		"Probability that a read asks for the key of the latest completed write, unless "
		"another read has done so. This exposes a stale read among many keys.",
		.needs = REQUEST_NEEDS | NEED(GENERATED_KEYS), .is_default = default_load_matches},
	{IN_WORKLOAD, "mix", TYPE_MIX, OF(workload.weight), 0, 10000,
		"(half reads and half writes for `kv` and `register`; equal percentages for other "
		"apps, servers and scripts)",
		"Percentage of each operation of the state machine. The sum must be 100%. The "
		"name of a YCSB workload also sets the defaults of `keys`, `skew`, `inserts` and "
		"`read_modify_write`.", .needs = NEED(CLIENTS)},
	{IN_WORKLOAD, "parts", TYPE_COUNT, OF(workload.parts), 0, PARTS_MAX, "0",
		"Number of operations in a transaction; see `exact_parts`. 0 "
		"disables transactions, unless the state machine has its own. A commit protocol, "
		"or a declared isolation level, uses 2 if the key is omitted.",
		.needs = NEED(CLIENTS), .is_default = has_no_isolation},
	{IN_WORKLOAD, "exact_parts", TYPE_FLAG, OF(workload.exact_parts), ANY,
		"(true if there are enough keys; false for servers)",
		"Every transaction has exactly `parts` operations. Otherwise it has 1 to `parts`.",
		.needs = REQUEST_NEEDS | NEED(GENERATED_KEYS), .is_default = default_load_matches},
	{IN_WORKLOAD, "local_transactions", TYPE_OPTIONAL_PROBABILITY,
		OF(workload.local_transactions), OPTIONAL_CHANCE, "none",
		"Probability that a transaction uses only one partition. The others use at least "
		"two.", .needs = REQUEST_NEEDS | NEED(GENERATED_KEYS)},
	{IN_WORKLOAD, "partitions", TYPE_COUNT, OF(workload.partitions), 0, KEYS_MAX, "0",
		"Number of partitions for `local_transactions`. Key k is in partition k mod this "
		"number. 0 means the number of participants or shards.",
		.needs = REQUEST_NEEDS | NEED(GENERATED_KEYS) | NEED(LOCAL_TRANSACTIONS)},
	{IN_WORKLOAD, "repeats_keys", TYPE_FLAG, OF(workload.repeats_keys), ANY,
		"(true for the workloads of servers and Maelstrom programs)",
		"Whether several operations of a transaction may use the same key.",
		.needs = NEED(CLIENTS), .is_default = has_usual_repeats},
	{IN_WORKLOAD, "writes_per_key", TYPE_COUNT, OF(workload.writes_per_key), 0, INT32_MAX,
		"(16 for a server's transactions and `kafka`)",
		"A new key replaces a key after this many writes. 0 disables this.",
		.needs = NEED(CLIENTS) | NEED(GENERATED_KEYS), .is_default = has_usual_writes},
	{IN_WORKLOAD, "pause", TYPE_DISTRIBUTION, OF(workload.pause), TO_AN_HOUR, "0s",
		"How long a server's client waits before a statement of a transaction, including "
		"the commit.", .needs = NEED(STATEMENTS) | NEED(CLIENTS) | NEED(GENERATED_KEYS)},
	{IN_WORKLOAD, "pause_probability", TYPE_PROBABILITY, OF(workload.pause_probability), CHANCE,
		"100%", "Probability that a statement gets a `pause`.",
		.needs = NEED(STATEMENTS) | NEED(CLIENTS) | NEED(GENERATED_KEYS) | NEED(PAUSES)},
	{IN_WORKLOAD, "quiet_after_stall", TYPE_FLAG, OF(workload.quiet_after_stall), ANY, "false",
		"After a `stall` ends, clients wait for their open operations before they invoke "
		"others. This exposes a lost wake-up that the next request would repair.",
		.needs = SERVICE_NEEDS | NEED(THREADS) | NEED(GENERATED_TIMES)},
	{IN_WORKLOAD, "isolation", TYPE_LEVELS, OF(isolation), ANY, "[]",
		"Isolation levels that the transactions must satisfy, in place of the protocol's "
		"declaration. It has no effect without transactions.",
		isolation_names, .needs = NEED(TRANSACTIONS)},
	{IN_WORKLOAD, "timeout", TYPE_DURATION, OF(workload.timeout), US, HOUR, "1s",
		"Time after which a client gives up an operation and records its outcome as "
		"unknown. `run.fit` extends the default on a slow network.", .needs = NEED(CLIENTS), .is_default = may_omit_deadline},
	{IN_WORKLOAD, "operations", TYPE_COUNT, OF(workload.operations), 0, INT64_MAX, "0",
		"Maximum number of operations to start. 0 means no limit.", .needs = REQUEST_NEEDS},
	{IN_WORKLOAD, "voters_change", TYPE_DISTRIBUTION, OF(voters_change), TO_AN_HOUR, "0s",
		"Interval between random administrative requests: add a voter, remove a voter or "
		"transfer leadership. `0s` disables these requests."},
	{IN_WORKLOAD, "voters_change_on_election", TYPE_PROBABILITY, OF(voters_change_on_election),
		CHANCE, "0%",
		"Probability that a new leader immediately receives a random administrative "
		"request, in addition to the periodic ones of `voters_change`. These requests end "
		"once the run has half of the faults that it can hold. This key requires "
		"`voters_change`."},
	{IN_WORKLOAD, "voters_replace", TYPE_DISTRIBUTION, OF(voters_replace), TO_AN_HOUR, "0s",
		"Interval between random `replace` and `reconfigure` requests, which may change "
		"several or all voters. `0s` disables these requests."},
	{IN_WORKLOAD, "random_server", TYPE_FLAG, OF(workload.random_server), ANY, "false",
		"Send each operation to a random server first, as a load balancer does. Otherwise "
		"a client keeps using the server that last responded to it.",
		.needs = REQUEST_NEEDS},
	{IN_WORKLOAD, "server", TYPE_PLACEMENT, OF(workload.placement), ANY,
		"(`nearest` if clients are in regions; otherwise, and for servers, `any`)",
		"The server at which a client starts each operation. `any`: a random server at "
		"first, and then the last one that responded, unless `random_server` is set. "
		"`nearest`: the server with the shortest round trip; clients are spread over tied "
		"servers by their numbers. A client that a mapping omits "
		"uses its nearest server, and so does a client whose own server does not respond.",
		.needs = TIMING_NEEDS | NEED(FREE_CLIENTS)},
	{IN_WORKLOAD, "shared_routing", TYPE_FLAG, OF(workload.shared_routing), ANY,
		"(true, except for servers and scripts)",
		"Clients that are alike share their knowledge of the leader and of failed servers. "
		"Otherwise each client discovers a failure itself, so idle clients prolong it.",
		.needs = REQUEST_NEEDS | NEED(FREE_CLIENTS) | NEED(SHARED_ROUTES),
		.is_default = default_load_matches},
	{IN_WORKLOAD, "starts", TYPE_DURATION, OF(workload.starts), 0, 1000 * HOUR,
		"(the middle of the warm-up; 0s for servers)",
		"Earliest start time of an operation.", .needs = TIMING_NEEDS,
		.is_default = default_load_matches},
	{IN_WORKLOAD, "connect", TYPE_FLAG, OF(workload.connect), ANY,
		"(true)",
		"Clients connect during `run.warmup`. If necessary, each invokes one extra "
		"operation to open its session and find the leader. These count in the history "
		"and in totals, but not against `workload.operations`. The warm-up skips its last "
		"arrivals until queues have drained.",
		.needs = TIMING_NEEDS | NEED(WARMUP), .is_default = default_load_matches},
	{IN_WORKLOAD, "shuffle", TYPE_FLAG, OF(workload.shuffle), ANY,
		"(true)",
		"Clients take open-loop arrivals, and connect, in a random order instead of by name. "
		"Clients can differ in their region, server, links or faults.",
		.needs = TIMING_NEEDS, .is_default = default_load_matches},
	{IN_WORKLOAD, "script", TYPE_SCRIPT, OF(workload.script), ANY, "[]",
		"Explicit list of operations, in time order. It replaces the random workload.",
		.inner = IN_STEP},
	{IN_WORKLOAD, "value_size", TYPE_BYTES, OF(value_size), 8, 100000000, "8B",
		"Size of each written value. Each time a value is sent or stored, this size counts "
		"against the link, disk and process bandwidth.",
		.needs = NEED(LONG_VALUES) | NEED(CLIENTS)},
	{IN_WORKLOAD, "value_size_max", TYPE_BYTES, OF(value_size_max), 0, 100000000, "0B",
		"The largest `value_size` that fuzzing samples for a server. With 0B, it samples "
		"none.", .needs = NEED(LONG_VALUES) | NEED(REAL_VALUES)},
	{IN_WORKLOAD, "kill_on_timeout", TYPE_FLAG, OF(kill_on_timeout), ANY, "false",
		"A fault: a server's client program is killed when its operation times out. "
		"Otherwise it may finish in the background.",
		.needs = NEED(CLIENT_PROGRAM) | NEED(CLIENTS)},
	{IN_STEP, "at", TYPE_DURATION, AT(struct script_said, at), 0, 1000 * HOUR, NULL,
		"Start time of the operation."},
	{IN_STEP, "client", TYPE_ENDPOINT, AT(struct script_said, client), ANY, NULL,
		"The client that invokes the operation, such as c1."},
	{IN_STEP, "asks", TYPE_ENDPOINT, AT(struct script_said, server), ANY, NULL,
		"The node that receives the first request, such as n1."},
	{IN_STEP, "to", TYPE_TEXT, AT(struct script_said, to), 1, 1000, NULL,
		"Operation and key, such as `write k3`. Join the parts of a transaction with ` "
		"+ `."},

	{IN_SCENARIO, "run", TYPE_SECTION, NOWHERE, "(the defaults of its keys)",
		"The length and number of runs.", .inner = IN_RUN},
	{IN_RUN, "duration", TYPE_DURATION, OF(duration), MS, 1000 * HOUR,
		"(" DEFAULT_DURATION "; longer for long timeouts or late faults)",
		"Simulated length of the run. Faults end at `heal`. The liveness check may "
		"continue after the duration has passed."},
	{IN_RUN, "warmup", TYPE_DURATION, OF(warmup), 0, 1000 * HOUR,
		"(1s; longer for long timeouts, shorter before an early fault, and 0s for servers "
		"and scripts)",
		"Initial period that is excluded from the metrics, for example to skip the "
		"first election.", .is_default = has_usual_warmup},
	{IN_RUN, "fit", TYPE_CHOICE, OF(fit), ANY, "(`minimal`; `none` for servers)",
		"Adapts omitted timeouts to the delays. `minimal` scales the durations of a "
		"built-in protocol whose shortest timeout is under three round trips, and extends "
		"`workload.timeout` to 20 round trips. In regions, the first node leads. `full`, "
		"which `compare` uses, also scales your protocol, and reads the target `leader` as "
		"`random` if there is no leader. `none` does none of this.",
		fit_level_names, .is_default = has_usual_fit},
	{IN_RUN, "heal", TYPE_DURATION, OF(heal), MS, 1000 * HOUR, "(run.duration)",
		"Time of the heal: all faults and background message loss end, the workload "
		"stops, and the liveness check starts. Without this key, metrics count the open "
		"operations as if the faults had continued.",
		.needs = NEED(SCHEDULER), .is_default = omits_heal},
	{IN_RUN, "heal_mode", TYPE_CHOICE, OF(heal_mode), ANY, "all",
		"`all`: the heal restores every node and link. `core`: the heal restores only a "
		"random quorum, and the other voters stay down or cut off. `random`: each run "
		"picks `all` or `core`.", heal_mode_names, .needs = NEED(SCHEDULER)},
	{IN_RUN, "heal_events", TYPE_COUNT, OF(heal_events), 0, UINT32_MAX, "0",
		"The run heals early once it has had about this many events. Every 256 bytes of "
		"snapshots count as one event. 0 means no limit.", .needs = NEED(SCHEDULER)},
	{IN_RUN, "heal_cost", TYPE_COUNT, OF(heal_cost), 0, UINT32_MAX, "0",
		"The run heals early once it has cost about as much CPU time as this many plain "
		"events. The cost is computed from the run's events, observations, operations, "
		"faults and bytes, so it is the same on every machine. 0 means no limit.",
		.needs = NEED(SCHEDULER)},
	{IN_RUN, "delay_after_heal", TYPE_DURATION, OF(delay_after_heal), 0, HOUR, "0s",
		"After the heal, no message, fsync or wait for a node's processor takes longer "
		"than this. Use it to check that an overloaded cluster recovers. Responses are "
		"then not required before the heal. 0s means no bound.", .needs = NEED(SCHEDULER)},
	{IN_RUN, "safety_only", TYPE_FLAG, OF(safety_only), ANY, "false",
		"Ignore the rules of liveness: `progress`, `liveness`, `usefulness`, "
		"`responsiveness`, `block-repair`, `non-blocking`, `watch-stalled`, `missing-echo`, "
		"`session-never-ends`, `eventually` invariants, final checks, and replica lag. "
		"Use it if the timeouts "
		"are too short for the cluster to settle; for overload, prefer "
		"`delay_after_heal`."},
	{IN_RUN, "probe_leaders", TYPE_FLAG, OF(probe_leaders), ANY, "false",
		"Send a request to the leader at the heal, and to each later leader at its "
		"election. The checker `responsiveness` follows these requests.",
		.needs = SERVICE_NEEDS | NEED(LEADER)},
	{IN_RUN, "quiet_after_heal", TYPE_FLAG, OF(quiet_after_heal), ANY, "false",
		"If a request has had no response, send no new one until the healed cluster has "
		"been idle for 10 protocol timeouts. The checker `responsiveness` can then detect "
		"that the request was held. The wait counts as recovery time.",
		.needs = SERVICE_NEEDS},
	{IN_RUN, "first_operation", TYPE_TEXT, OF(first_operation), 0, 64, "",
		"After the heal, send only this operation of the mix until it has been checked at "
		"each server. No other type can then help it.", .needs = SERVICE_NEEDS},
	{IN_RUN, "every_node_serves", TYPE_FLAG, OF(every_node_serves), ANY, "false",
		"After the heal, each operation type must succeed through each available server, "
		"directly or by a redirect that names another node. If false, a server that "
		"refuses causes only the condition `not-served`.", .needs = SERVICE_NEEDS},
	{IN_RUN, "end_on_recovery", TYPE_FLAG, OF(end_on_recovery), ANY, "false",
		"After the heal, start the final reads as soon as each restored server has "
		"responded, and skip the remaining liveness checks. A cluster that does not "
		"recover, or is not linearizable, still gets those checks.",
		.needs = REQUEST_NEEDS | NEED(SETTLING)},
	{IN_RUN, "probe_keys", TYPE_COUNT, OF(probe_keys), 0, KEYS_MAX, "64",
		"After the final reads, this many keys or locks must accept a write and a read. "
		"0 disables these probes.", .needs = REQUEST_NEEDS},
	{IN_RUN, "leader_rotations", TYPE_COUNT, OF(leader_rotations), 0, 128, "0",
		"After the final reads, each group loses its leader up to this many times, and a "
		"client reads the data under each leader.",
		.needs = REQUEST_NEEDS},
	{IN_RUN, "probe_membership", TYPE_FLAG, OF(probe_membership), ANY, "false",
		"At the end of the run, request a membership change of the settled cluster.",
		.needs = NEED(MEMBERSHIP) | NEED(SCHEDULER) | NEED(LIVENESS)},
	{IN_RUN, "downgrades", TYPE_FLAG, OF(base.downgrades), ANY, "false",
		"A nemesis or a search that upgrades nodes may also return them to the `base`.",
		.needs = NEED(BASE)},
	{IN_RUN, "versions", TYPE_CHOICE, OF(base.runs), ANY, "both",
		"With `base` or `new`, every node runs that version, and an upgrade only restarts it.",
		version_names},
	{IN_RUN, "guided", TYPE_FLAG, OF(strategy.guided), ANY, "false",
		"Coverage-guided mode. A nemesis may inject extra faults when the cluster "
		"reaches a new abstract state. The run heals early after 1,000 events without a "
		"new coverage point.", .needs = NEED(SCHEDULER)},
	{IN_RUN, "max_events", TYPE_COUNT, OF(max_events), 1, UINT32_MAX, "50M",
		"Maximum number of simulator events. A run that reaches this limit is "
		"inconclusive."},
	{IN_RUN, "seeds", TYPE_SEEDS, OF(first_seed), 0, INT64_MAX,
		"(1..10; 1 for servers and scripts; 1..N if a violation is expected within N seeds)",
		"The seeds to run. Each seed gives one deterministic run.",
		.is_default = has_usual_seeds},
	{IN_RUN, "strict", TYPE_FLAG, OF(strict), ANY, "true",
		"An unmet required obligation makes the result inconclusive, unless `waive` names "
		"it. If false, most are only remarks. Stating `true` also requires that each fault "
		"has an effect, and that no request is slow.", .is_default = omits_strict},
	{IN_RUN, "known_crashes", TYPE_TEXT, OF(known_crashes), 0, 100000, "",
		"Finding IDs of crashes after which the node restarts, and the run checks only "
		"safety. Spaces separate them, and an ID may omit its last parts. `fuzz --known` "
		"sets this key."},
	{IN_RUN, "waive", TYPE_OBLIGATIONS, OF(waived), ANY, "[]",
		"Obligations that may stay unmet, such as `not-served`. Only `--verbose` and the "
		"JSON list them. See `ordeal list obligations`.", obligation_names},

	{IN_SCENARIO, "faults", TYPE_FAULTS, OF(faults), ANY, "[]",
		"Scheduled faults (`ordeal list faults`).", .inner = IN_FAULT},
	{IN_FAULT, "at", TYPE_DISTRIBUTION, AT(struct fault, at_distribution), 0, 1000 * HOUR,
		"(required; 0s with a trigger; `every` with that key)",
		"Start time of the fault, sampled once per run. A crash may happen up to 10ms "
		"later, inside a handler. If no node has the target role, the fault waits up to 5 "
		"times the protocol's longest timeout."},
	{IN_FAULT, "for", TYPE_DISTRIBUTION, AT(struct fault, lasts_distribution), 0, 1000 * HOUR,
		"(until the heal, or half of `every`)", "Duration of the fault, sampled once per run."},
	{IN_FAULT, "every", TYPE_DURATION, AT(struct fault, every), MS, 1000 * HOUR, "(once)",
		"Repeats the fault at this interval, as long as each repetition ends before the "
		"heal. Each one finds its targets anew."},
	{IN_FAULT, "until", TYPE_DURATION, AT(struct fault, until), 1, 1000 * HOUR, "(the heal)",
		"No repetition starts at or after this time."},
	{IN_FAULT, "after", TYPE_TRIGGER, AT(struct fault, cue.trigger), ANY, "(none)",
		"The fault starts right after this named event, such as `sent Vote`. Events "
		"count from `at` on."},
	{IN_FAULT, "before", TYPE_TRIGGER, AT(struct fault, cue.trigger), ANY, "(none)",
		"Like `after`, but the fault starts right before the `call`."},
	{IN_FAULT, "nth", TYPE_COUNT, AT(struct fault, cue.nth), 1, TRIGGER_NTH_MAX, "1",
		"The fault waits for the Nth matching event."},
	{IN_FAULT, "where", TYPE_TARGET, AT(struct fault, cue.where), ANY,
		"(the nodes that the fault names, or else all)",
		"The nodes whose events count: `all` or node names."},
	{IN_FAULT, "wait", TYPE_DURATION, AT(struct fault, cue.wait), TO_AN_HOUR, "0s",
		"Time from the event to the fault."},
	{IN_FAULT, "label", TYPE_TEXT, 0, sizeof(char *), 0, FAULT_LABEL_MAX, "",
		"The fault's name in plots. By default, they show its kind and target."},
	{IN_SCENARIO, "nemesis", TYPE_NEMESES, OF(nemeses), ANY, "[]",
		"Generators of random faults.", .inner = IN_NEMESIS},
	{IN_NEMESIS, "every", TYPE_DISTRIBUTION, AT(struct nemesis, every), TO_AN_HOUR, NULL,
		"Interval between injection attempts, at least 1ms. An attempt is skipped if it "
		"has no target or would exceed the protocol's fault model."},
	{IN_NEMESIS, "between", TYPE_RANGE, AT(struct nemesis, between), 0, 1000 * HOUR,
		"(from the start to the heal)", "Time range in which faults may start.",
		.is_default = lasts_until_heal},
	{IN_NEMESIS, "for", TYPE_DISTRIBUTION, AT(struct nemesis, lasts), TO_AN_HOUR,
		"uniform(500ms, 3s)",
		"Duration of each fault. Instantaneous faults, such as `clock_jump`, have no "
		"duration.", .needs = NEED(DURATIONS)},
	{IN_NEMESIS, "beyond_model", TYPE_FLAG, AT(struct nemesis, beyond_model), ANY, "false",
		"Also inject faults outside the protocol's declared fault model. A violation "
		"that such a fault can explain makes the run inconclusive."},
	{IN_NEMESIS, "choose", TYPE_KINDS, AT(struct nemesis, weight), 1, 1000,
		"(most kinds in the protocol's fault model, with equal weights)",
		"Fault kinds and their relative weights. Unless `beyond_model` is set, at most "
		"a minority of the nodes is down or has a faulty disk at a time."},
	{IN_NEMESIS, "target", TYPE_TARGET, AT(struct nemesis, target), ANY,
		"(a random choice of leader, follower, random, random_minority or all for each "
		"fault)",
		"The nodes that the faults affect. A network fault applies between these nodes "
		"and the rest."},
	{IN_NEMESIS, "command", TYPE_OPERATOR_COMMAND, AT(struct nemesis, command), ANY,
		"(a random entry of `server.commands` with `when: any`)",
		"The command of the fault `run`."},
	{IN_NEMESIS, "swarm", TYPE_FLAG, AT(struct nemesis, swarm), ANY, "true",
		"Swarm testing: each run uses a random, non-empty subset of the fault kinds."},
	{IN_NEMESIS, "weather", TYPE_CHOICE, AT(struct nemesis, weather), ANY, "changing",
		"`changing`: the fault rate switches at random between 0x, 1x and 4x, each "
		"phase lasting 2 to 8 normal fault intervals. `steady`: constant rate.",
		weather_names},
	{IN_NEMESIS, "amounts", TYPE_CHOICE, AT(struct nemesis, amounts), ANY, "usual",
		"`usual`: each fault's parameter is uniform in a moderate range. `wide`: it is "
		"log-uniform and includes extremes, such as 100% loss or a 10000x slower disk.",
		amounts_names, .needs = NEED(AMOUNTS)},
	{IN_NEMESIS, "after", TYPE_TRIGGER, AT(struct nemesis, after), ANY, "(none)",
		"Each attempt waits for this event. Without `target`, the fault affects the node on "
		"which the event occurred."},
	{IN_NEMESIS, "before", TYPE_TRIGGER, AT(struct nemesis, after), ANY, "(none)",
		"Like `after`, but the fault starts right before the event."},
	{IN_NEMESIS, "nth", TYPE_COUNT, AT(struct nemesis, nth), 1, TRIGGER_NTH_MAX, "1",
		"Each attempt waits for the Nth event that matches `after` or `before`.",
		.needs = NEED(TRIGGER)},
	{IN_NEMESIS, "until", TYPE_TRIGGER, AT(struct nemesis, until), ANY, "(none)",
		"This event, on any node, ends the nemesis's active faults before `for` has "
		"passed."},
	{IN_NEMESIS, "until_count", TYPE_COUNT, AT(struct nemesis, until_count), 1, 1000, "1",
		"Number of `until` events to wait for, counted from the start of the latest fault.",
		.needs = NEED(END_EVENT)},
	{IN_NEMESIS, "burst", TYPE_COUNT, AT(struct nemesis, burst), 1, 16, "1",
		"Number of faults in each attempt. They are of different kinds if possible."},
	{IN_NEMESIS, "same_target", TYPE_PROBABILITY, AT(struct nemesis, same_target), CHANCE,
		"100%", "Probability that a later fault of a burst affects the same nodes as the "
		"first. Otherwise it gets a target of its own.", .needs = NEED(BURSTS)},
	{IN_NEMESIS, "repeat", TYPE_COUNT, AT(struct nemesis, repeat), 0, 1000, "0",
		"Number of times that a fault is injected again, on the same nodes, after it ends."},
	{IN_NEMESIS, "wait", TYPE_DISTRIBUTION, AT(struct nemesis, wait), TO_AN_HOUR, "0s",
		"Time from the trigger's event to its fault, between the faults of a burst, and from "
		"the end of a fault to its repetition. It is at least 1ns.",
		.needs = NEED(WAITING)},
	{IN_NEMESIS, "limit", TYPE_COUNT, AT(struct nemesis, limit), 0, FAULTS_OF_A_RUN_MAX, "0",
		"Maximum number of faults that this nemesis injects in a run. 0 means no limit."},
	{IN_NEMESIS, "single_link", TYPE_PROBABILITY, AT(struct nemesis, single_link), CHANCE, "0%",
		"Probability that a link fault applies between the target and one random node, "
		"instead of all other nodes.", .needs = NEED(LINK_FAULTS)},
	{IN_NEMESIS, "direction", TYPE_CHOICE, AT(struct nemesis, direction), ANY, "random",
		"Whether a link fault, such as `cut`, affects the messages that the target sends, "
		"those that it receives, or both.", link_direction_names, .needs = NEED(LINK_FAULTS)},
	{IN_NEMESIS, "split_clients", TYPE_PROBABILITY, AT(struct nemesis, split_clients), CHANCE,
		"0%", "Probability that a `partition`, `bridge`, `ring` or `chain` divides the "
		"clients among its parts.", .needs = NEED(PARTS)},
	{IN_NEMESIS, "pattern", TYPE_CHOICE, AT(struct nemesis, pattern), ANY, "none",
		"Each attempt starts this sequence of faults, unless the previous one is still "
		"running. `for` and `wait` are its long and short pauses.", fault_pattern_names},
	{IN_NEMESIS, "shapes", TYPE_CHOICE, AT(struct nemesis, shapes), ANY, "target",
		"`target`: a `partition` separates the target from the rest. `jepsen`: it has one of "
		"the four shapes of Jepsen's nemesis, on random nodes.",
		shapes_names, .needs = NEED(PARTITIONS)},
	{IN_NEMESIS, "growing_files", TYPE_PROBABILITY, AT(struct nemesis, growing_files), CHANCE,
		"0%", "Probability that a `rot` selects a server's file by its growth since the first "
		"client write.", .needs = NEED(FILE_DAMAGE)},
	{IN_NEMESIS, "aimed", TYPE_FLAG, AT(struct nemesis, aimed), ANY, "false",
		"Appending this nemesis keeps the random choices of other faults and of membership "
		"requests, and it gets no turns of `run.guided`. Fuzzing sets it for aimed "
		"faults.", .needs = NEED(SHARED_CHOICES)},

	{IN_SCENARIO, "buggify", TYPE_PROBABILITY, OF(buggify), CHANCE, "0%",
		"Probability that a run enables a buggify point (`ordeal list buggify`) on all nodes "
		"until the heal. Each point is sampled independently.", .needs = NEED(BUGGIFY)},

	{IN_SCENARIO, "failures", TYPE_SECTION, NOWHERE, "(no failures)",
		"Independent failures and repairs of each node. Any number of nodes can be down "
		"at once.", .inner = IN_FAILURES, .needs = NEED(SCHEDULER)},
	{IN_FAILURES, "mtbf", TYPE_DISTRIBUTION, OF(failures.up), 0, 1000 * HOUR, "0s",
		"Time from a node's repair to its next failure. Required in this section."},
	{IN_FAILURES, "mttr", TYPE_DISTRIBUTION, OF(failures.down), 0, 1000 * HOUR, "0s",
		"Time from a node's failure to its repair. Required in this section."},
	{IN_FAILURES, "fault", TYPE_CHOICE, OF(failures.kind), ANY, "crash",
		"The fault that a failure injects.", failure_kind_names},
	{IN_FAILURES, "target", TYPE_TARGET, OF(failures.target), ANY, "(all nodes)",
		"The nodes that fail: `all` or node names."},
	{IN_FAILURES, "starts", TYPE_DURATION, OF(failures.starts), 0, 1000 * HOUR, "0s",
		"Time at which failures begin. Each node then starts at a random point of its "
		"cycle of up and down periods. All nodes are up before this time."},

	{IN_SCENARIO, "steps", TYPE_STEPS, OF(steps), ANY, "[]",
		"The exact events of the run, as `ordeal explore` writes them for a counterexample. "
		"Nothing else happens, and the run ends after the last step."},

	{IN_SCENARIO, "overrides", TYPE_OVERRIDES, OF(overrides), ANY, "[]",
		"Fixed outcomes for individual random decisions, such as the loss of one "
		"message or the length of one timeout.",
		.inner = IN_OVERRIDE, .needs = NEED(SCHEDULER)},
	{IN_OVERRIDE, "choice", TYPE_CHOICE, AT(struct override_said, choice), ANY, NULL,
		"The random decision to override: the loss, duplication or latency of a message, "
		"the duration of a timer, or the duration of a disk sync.", override_names},
	{IN_OVERRIDE, "of", TYPE_TEXT, AT(struct override_said, of), 0, 60, "",
		"The message type or timer that the override applies to, such as `AppendEntries`, "
		"`request` or `election`. Omit it if `choice` is `sync`."},
	{IN_OVERRIDE, "from", TYPE_ENDPOINT, AT(struct override_said, from), ANY, NULL,
		"The sender of the overridden message, or the node that owns the overridden timer "
		"or disk."},
	{IN_OVERRIDE, "to", TYPE_ENDPOINT, AT(struct override_said, to), ANY, "(none)",
		"The receiver of the overridden message. Omit it if `choice` is `timer` or "
		"`sync`."},
	{IN_OVERRIDE, "nth", TYPE_COUNT, AT(struct override_said, nth), 1, UINT32_MAX, "1",
		"The occurrence to override, counted from 1. For example, 3 selects the third "
		"AppendEntries from n1 to n2."},
	{IN_OVERRIDE, "is", TYPE_TEXT, AT(struct override_said, is), 0, 40, "yes",
		"The outcome that the override gives to the random decision. If `choice` is `loss` "
		"or `duplicate`, `yes` loses or duplicates the message and `no` does not. For the "
		"other choices, give a duration."},
	{IN_OVERRIDE, "since", TYPE_TEXT, AT(struct override_said, since), 0, 60, "",
		"An observation, named without `SAW_`, after which `nth` starts counting. "
		"`LEADER_ELECTED 2` means after the second election."},

	{IN_SCENARIO, "draw", TYPE_DRAW, NOWHERE, "{}",
		"Settings that are sampled for each run: a dotted key path and its candidate "
		"values. With several groups, write `cluster.GROUP.nodes`. A value that conflicts "
		"with the other settings is skipped. The run's scenario.yaml records the sampled "
		"values."},

	{IN_SCENARIO, "bugs", TYPE_BUGS, NOWHERE, "(none)",
		"Planted bugs to enable (`ordeal list bugs`)."},

	{IN_SCENARIO, "expect", TYPE_EXPECT, OF(expect), ANY, "[safe, linearizable, live]",
		"Conditions that the runs must meet for the scenario to pass. If the protocol can "
		"declare a weaker consistency, the default has `consistent` in place of "
		"`linearizable`."},
	{IN_AVAILABILITY, "min", TYPE_PROBABILITY, AT(struct expectation, min), CHANCE, NULL,
		"Minimum ratio of successful operations to invoked operations."},
	{IN_AVAILABILITY, "outside_faults", TYPE_FLAG, AT(struct expectation, outside_faults), ANY,
		"false", "Count only operations that overlap no fault."},
	SELECTION_KEYS(IN_AVAILABILITY),
	SKIP_KEY(IN_AVAILABILITY),
	{IN_RECOVERS, "within", TYPE_DURATION, AT(struct expectation, within), MS, HOUR, NULL,
		"Maximum recovery time.", .needs = NEED(RECOVERY)},
	{IN_RECOVERS, "after", TYPE_CHOICE, AT(struct expectation, after), ANY, "heal",
		"`heal`: measure from the heal until the cluster has settled. `fault`: measure "
		"from the end of each fault until an operation succeeds.", after_names},
	SKIP_KEY(IN_RECOVERS),
	{IN_LATENCY, "p50", TYPE_DURATION, AT(struct expectation, p50), TO_AN_HOUR, "0s",
		"Maximum median latency. `0s` sets no limit."},
	{IN_LATENCY, "p95", TYPE_DURATION, AT(struct expectation, p95), TO_AN_HOUR, "0s",
		"Maximum 95th percentile latency. `0s` sets no limit."},
	{IN_LATENCY, "p99", TYPE_DURATION, AT(struct expectation, p99), TO_AN_HOUR, "0s",
		"Maximum 99th percentile latency. `0s` sets no limit."},
	{IN_LATENCY, "max", TYPE_DURATION, AT(struct expectation, slowest), TO_AN_HOUR, "0s",
		"Maximum latency of any operation. `0s` sets no limit."},
	{IN_LATENCY, "metric", TYPE_TEXT, AT(struct expectation, metric), 0, 64, "",
		"The metric that `max` limits instead: any percentile such as `latency_p90`, "
		"`latency_mean`, or a time of the breakdown such as `path_fsync`. A mean or a "
		"breakdown misses its limit if an operation timed out."},
	SELECTION_KEYS(IN_LATENCY),
	SKIP_KEY(IN_LATENCY),
	{IN_MESSAGES, "max", TYPE_COUNT, AT(struct expectation, most), 1, 1000000, NULL,
		"Maximum number of messages per successful operation."},
	SKIP_KEY(IN_MESSAGES),
	{IN_ELECTIONS, "max", TYPE_COUNT, AT(struct expectation, most), 0, 1000000, NULL,
		"Maximum number of elections won, including the first.", .needs = NEED(ELECTIONS)},
	SKIP_KEY(IN_ELECTIONS),
	{IN_LIMIT, "metric", TYPE_TEXT, AT(struct expectation, metric), 1, 64, NULL,
		"A metric without an expectation of its own, such as `outage`, `refusals`, "
		"`in_doubt_longest` or `throughput`."},
	{IN_LIMIT, "max", TYPE_TEXT, AT(struct expectation, most_text), 0, 64, "",
		"Its greatest value in any run, such as `500ms`, `1%`, `90/s` or `2.5`."},
	{IN_LIMIT, "min", TYPE_TEXT, AT(struct expectation, least_text), 0, 64, "",
		"Its least value in any run."},
	SKIP_KEY(IN_LIMIT),
	{IN_BASELINE, "file", TYPE_TEXT, AT(struct expectation, file), 0, 200, "",
		"Baseline file, relative to the scenario's directory. By default, the scenario "
		"NAME.yaml uses NAME.baseline.json."},
	{IN_BASELINE, "within", TYPE_PROBABILITY, AT(struct expectation, slack), CHANCE, "5%",
		"Allowed regression of each metric's median, beyond its variation between "
		"seeds. The metrics include availability, latency percentiles, outage, elections, time in "
		"doubt, and messages, bytes, events and forced writes per operation."},
	SKIP_KEY(IN_BASELINE),
	{IN_VIOLATION, "of", TYPE_JUDGE, AT(struct expectation, of), ANY, NULL,
		"The checker that must report a violation, or the metric expectation that must "
		"be missed.",
		figure_names},
	{IN_VIOLATION, "within", TYPE_COUNT, AT(struct expectation, within_seeds), 1, 1000000, NULL,
		"Number of seeds to try. The violation must occur in at least one of "
		"them."},
	{IN_VIOLATION, "beyond_model", TYPE_FLAG, AT(struct expectation, beyond_model), ANY,
		"false",
		"Count this checker's violations even after a fault outside the protocol's "
		"declared fault model. Otherwise such a violation makes the run "
		"inconclusive."},
	{IN_HOLDS, "of", TYPE_JUDGE, AT(struct expectation, of), ANY, NULL,
		"The checker that must hold, such as a custom invariant."},

	{IN_SCENARIO, "stop_on", TYPE_JUDGES, OF(stop_on), ANY, "(all checkers)",
		"Checkers whose violations end a run. Other violations are recorded, and the "
		"run continues."},
	{IN_SCENARIO, "plots", TYPE_PLOTS, OF(plots), ANY,
		"(`latency` and `availability`, and `leaders` and `transactions` if they apply)",
		"Plots to produce. `transactions` shows how long each participant of a commit "
		"protocol waits for a decision. `load` also records load.csv and utilization.csv.",
		plot_names, .is_default = default_load_matches},
	{IN_SCENARIO, "sweep", TYPE_SWEEP, NOWHERE, "{}",
		"A parameter sweep for `ordeal sweep`. `vary` maps each parameter to its values, "
		"`set` holds settings for every point, `cases` those for some, `seeds` replaces "
		"`run.seeds`, and `plots` lists plot specifications. `run`, `fuzz` and `shrink` "
		"ignore this section."},
	{IN_SCENARIO, "regression", TYPE_SECTION, NOWHERE, "(none)",
		"Makes a saved finding survive edits of the system. Ordeal writes this section.",
		.inner = IN_REGRESSION},
	{IN_REGRESSION, "finding", TYPE_TEXT, OF(regression.finding), 0, 255, "",
		"The finding ID with which a nearby run fails the test."},
	{IN_REGRESSION, "nearby_runs", TYPE_COUNT, OF(regression.nearby_runs), 0,
		REGRESSION_RUNS_MAX, "0",
		"Nearby runs to try if the first seed has no violation."},
	{IN_REGRESSION, "reproduces", TYPE_OPTIONAL_PROBABILITY, OF(regression.reproduces),
		OPTIONAL_CHANCE, "none",
		"The measured share of nearby runs with new random choices that failed."},
	{IN_REGRESSION, "timeout", TYPE_DURATION, OF(regression.timeout), 0, 1000 * HOUR, "0s",
		"The protocol timeout of the recorded run. Nearby runs scale to the current one."},
	{IN_REGRESSION, "messages", TYPE_TEXT, OF(regression.names[NAMED_MESSAGE]), 0, 100000, "",
		"The message types, in the order that random choices use. Commas separate "
		"names, and semicolons groups."},
	{IN_REGRESSION, "timers", TYPE_TEXT, OF(regression.names[NAMED_TIMER]), 0, 100000, "",
		"The same for timers."},
	{IN_REGRESSION, "buggify", TYPE_TEXT, OF(regression.names[NAMED_BUGGIFY]), 0, 100000, "",
		"The same for buggify points."},
	{IN_REGRESSION, "strict", TYPE_FLAG, OF(regression.origin.strict), ANY, "false",
		"Any safety violation fails the test, as with a stated `run.strict: true`."},
	{IN_REGRESSION, "source", TYPE_TEXT, OF(regression.origin.source), 0, 4096, "",
		"The scenario file that describes the system, as a path from `directory`."},
	{IN_REGRESSION, "from_protocol", TYPE_FLAG, OF(regression.origin.from_protocol), ANY, "false",
		"The search had no scenario file, so fresh runs need no `source`."},
	{IN_REGRESSION, "set", TYPE_MAPPING, OF(regression.origin.set), ANY, "(none)",
		"The `--set` options of the search. They apply to `source` and to fresh runs."},
	{IN_REGRESSION, "wider_budget", TYPE_COUNT, OF(regression.origin.wider_budget), 0,
		100000000, "0", "Work for the runs of `original` and for fresh runs, in units of "
		"about 1 ms of CPU time."},
	{IN_REGRESSION, "original", TYPE_MAPPING, OF(regression.origin.original), ANY, "(none)",
		"The scenario before minimization, without the description of the system."},
	{IN_SCENARIO, "host_files", TYPE_HOST_FILES, OF(host_files), ANY, "(none)",
		"Digests of the programs and other host files that a server used. Ordeal writes "
		"them into saved scenarios, and warns if a replay finds other contents.",
		.needs = NEED(PROGRAM)},
	{.name = NULL},
};

/* clang-format on */

const struct key *key_next(enum section section, const struct key *key)
{
	const struct key *table = section >= IN_SERVER && section <= IN_MAELSTROM ? server_schema
										  : schema;

	for (key = key ? key + 1 : table; key->name; key++)
		if (key->section == section)
			return key;
	return NULL;
}

const struct key *key_named(enum section section, const char *name)
{
	const struct key *key = NULL;

	while ((key = key_next(section, key)))
		if (key->name[0] == name[0] && !strcmp(key->name, name))
			return key;
	return NULL;
}

bool key_required(const struct key *key)
{
	if (key->type != TYPE_SECTION)
		return !key->fallback;
	for (const struct key *inner = NULL; (inner = key_next(key->inner, inner));)
		if (!inner->fallback)
			return true;
	return false;
}

struct key key_of_option(const struct option *option)
{
	static const struct {
		enum type type;
		size_t width;
	} as[] = {
		[OPT_FLAG] = {TYPE_FLAG, 1},         [OPT_COUNT] = {TYPE_COUNT, 8},
		[OPT_DURATION] = {TYPE_DURATION, 8}, [OPT_RANGE] = {TYPE_RANGE, 16},
		[OPT_CHOICE] = {TYPE_CHOICE, 8},
	};

	return (struct key){
		.section = IN_CLUSTER,
		.name = option->name,
		.type = as[option->kind].type,
		.offset = option->offset,
		.width = as[option->kind].width,
		.min = option->min,
		.max = option->max,
		.fallback = option->fallback,
		.help = option->help,
		.choices = option->choices,
	};
}

const struct key file_keys[FILE_KEYS] = {
	[FILE_PATTERN] = {IN_FAULT, "file", TYPE_TEXT, 0, sizeof(char *), 1, FILE_PATTERN_MAX,
			  "(any file)",
			  "A pattern for the files of a server, such as `*.wal`. Without it, "
			  "`rot` selects a file that the server has synced."},
	[FILE_DAMAGE] = {IN_FAULT, "damage", TYPE_CHOICE, AT(struct fault, files.damage), ANY,
			 "(random)",
			 "`flip` inverts a bit of the selected byte, `zero` zeroes its 4 KiB "
			 "block, and `truncate` removes it and all later bytes.",
			 damage_names},
	[FILE_POSITION] =
		{IN_FAULT, "position", TYPE_PROBABILITY, AT(struct fault, files.position), 0,
		 PROBABILITY_ONE, "(random)",
		 "Selects one of the file's nonzero bytes: 0% is the first, and 100% the last."},
	[FILE_OFFSET] = {IN_FAULT, "offset", TYPE_COUNT, AT(struct fault, files.offset), 0,
			 INT64_C(1) << 44, "(none)",
			 "Selects the byte at this offset, in place of `position`."},
	[FILE_BIT] = {IN_FAULT, "bit", TYPE_COUNT, AT(struct fault, files.bit), 0, 7, "(random)",
		      "The bit to flip. 0 is the least significant one."},
};

struct key key_of_amount(const struct fault_kind *kind)
{
	static const enum type as[] = {
		[AMOUNT_NONE] = TYPE_NOT_YET,      [AMOUNT_DURATION] = TYPE_DURATION,
		[AMOUNT_SHARE] = TYPE_PROBABILITY, [AMOUNT_FACTOR] = TYPE_FACTOR,
		[AMOUNT_PPM] = TYPE_PPM,           [AMOUNT_CHOICE] = TYPE_CHOICE,
		[AMOUNT_COUNT] = TYPE_COUNT,       [AMOUNT_BANDWIDTH] = TYPE_BANDWIDTH,
	};

	return (struct key){
		.section = IN_FAULT,
		.name = kind->amount_key,
		.type = as[kind->amount],
		.offset = offsetof(struct fault, amount),
		.width = sizeof(((struct fault *)0)->amount),
		.min = kind->amount_min,
		.max = kind->amount_max,
		.fallback = "(the fault's)",
		.help = kind->help,
		.choices = kind->choices,
	};
}

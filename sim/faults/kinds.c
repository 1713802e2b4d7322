/*
 * The one table of kinds of faults. What each does to the world stands in the file named at its
 * row; what it needs of a protocol, and between which amounts a nemesis draws, stands in the row.
 *
 * Two faults on the same process or link never disturb each other: see internal.h.
 *
 * Some spare clients: without sessions no protocol could tell a copy of a request from a second
 * one, and what clients say and hear is never false.
 */
#include "sim/faults/internal.h"

#include <string.h>

#define MS           INT64_C(1000000)
#define SECOND       (1000 * MS)
#define MINUTE       (60 * SECOND)
#define HOUR         (60 * MINUTE)
#define CERTAIN      ((int64_t)PROBABILITY_ONE)
#define ONE_PERCENT  ((CERTAIN + 50) / 100)
#define TEN_PERCENT  ((CERTAIN + 5) / 10)
#define AS_HELP      NULL

/* Every row states these. */
#define FACTS(shown_by, trait_set, meaning)                                                        \
	.evidence = EVIDENCE_##shown_by, .traits = (trait_set), .on_server = (meaning)
/* The key of the amount, its default and its bounds; and the range that a nemesis samples. */
#define ACCEPTS(type, key, fallback, min, max)                                                     \
	.amount = AMOUNT_##type, .amount_key = (key), .amount_fallback = (fallback),               \
	.amount_min = (min), .amount_max = (max)
#define SAMPLED(least, most) .drawn_least = (least), .drawn_most = (most)
#define SHARE(fallback, least, most)                                                               \
	ACCEPTS(SHARE, "share", fallback, 1, CERTAIN), SAMPLED(least, most)
#define SLOWDOWN_FACTOR ACCEPTS(FACTOR, "times", 10000, 1000, 10000000), SAMPLED(2000, 100000)
#define CHANGES_LINKS   .shape = FAULT_ON_LINKS, .lasts = true, .begin = begin_bend, .end = end_bend
#define BREAKS_CONNECTION                                                                          \
	ACCEPTS(COUNT, "connection", 1, 1, 1000), SAMPLED(1, 60),                                  \
		.shape = FAULT_ON_LINKS, .needs = NEEDS_CUT, .spares_clients = true,               \
		.opt_in = true

static const char *const client_names[] = {
	[CLIENTS_CUT] = "cut", [CLIENTS_STAY] = "stay", [CLIENTS_STAY + 1] = NULL};

static const char *const version_names[] = {
	[VERSION_NEW] = "new", [VERSION_OLD] = "old", [VERSION_OLD + 1] = NULL};

const struct fault_kind fault_kinds[FAULT_KINDS] = {
	/* processes.c */
	[FAULT_CRASH] =
		{.name = "crash",
		 .help = "Crashes the node. It restarts from its disk when the fault ends. An "
			 "unmodified server is killed, and its unsynced writes survive.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_RESTART,
		 .lasts = true,
		 FACTS(ALWAYS, FAULT_IS_OUTAGE | FAULT_IN_SCRIPT,
		       "Like kill -9. Unsynced writes survive."),
		 .begin = begin_crash,
		 .end = end_crash},
	[FAULT_PAUSE] = {.name = "pause",
			 .help = "Suspends the node. Incoming messages are queued, and its disk "
				 "keeps working.",
			 .shape = FAULT_ON_PROCESSES,
			 .needs = NEEDS_PAUSE,
			 .lasts = true,
			 FACTS(ALWAYS, FAULT_IS_OUTAGE, "The whole machine is suspended."),
			 .begin = begin_pause,
			 .end = end_pause},
	[FAULT_WIPE] =
		{.name = "wipe",
		 .help = "Crashes the node and erases its disk. It restarts when the fault ends.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_WIPE,
		 .lasts = true,
		 FACTS(ALWAYS, FAULT_DESTROYS_DATA, AS_HELP),
		 .begin = begin_wipe,
		 .end = end_wipe},
	/* cuts.c */
	[FAULT_PARTITION] = {.name = "partition",
			     .help = "Cuts all links between different parts. Nodes and clients "
				     "that are in no part keep their links.",
			     .shape = FAULT_ON_PARTS,
			     .needs = NEEDS_CUT,
			     .parts_min = 2,
			     .lasts = true,
			     FACTS(CUT, FAULT_SPARES_NODES | FAULT_IS_OUTAGE, AS_HELP),
			     .begin = begin_partition,
			     .end = end_partition},
	[FAULT_CUT] = {.name = "cut",
		       .help = "Blocks all messages on the links.",
		       .shape = FAULT_ON_LINKS,
		       .needs = NEEDS_CUT,
		       .lasts = true,
		       FACTS(CUT, FAULT_SPARES_NODES | FAULT_IS_OUTAGE, AS_HELP),
		       .begin = begin_cut,
		       .end = end_cut},
	/* links.c */
	[FAULT_LOSS] = {.name = "loss",
			.help = "Loses each message with probability `share`, in addition to the "
				"link's own loss.",
			CHANGES_LINKS,
			.needs = NEEDS_LOSS,
			SHARE(TEN_PERCENT, CERTAIN / 20, CERTAIN / 2),
			.states_amount = true,
			FACTS(LOST, 0, AS_HELP)},
	[FAULT_DELAY] = {.name = "delay",
			 .help = "Adds `by` to the latency of each message.",
			 CHANGES_LINKS,
			 .needs = NEEDS_DELAY,
			 ACCEPTS(DURATION, "by", 100 * MS, 1, HOUR),
			 .states_amount = true,
			 SAMPLED(5 * MS, 300 * MS),
			 FACTS(TRAFFIC, 0, AS_HELP)},
	/* slowdown.c */
	[FAULT_SLOW_DISK] = {.name = "slow_disk",
			     .help = "Multiplies the duration of writes and syncs by `times`.",
			     .shape = FAULT_ON_PROCESSES,
			     .needs = NEEDS_DELAY,
			     SLOWDOWN_FACTOR,
			     .lasts = true,
			     FACTS(DISK_WORK, FAULT_IS_SLOWDOWN,
				   "fsync takes this many times as long."),
			     .begin = begin_slowdown,
			     .end = end_slowdown},
	/* disks.c */
	[FAULT_WRITE_ERROR] =
		{.name = "write_error",
		 .help = "Fails each sync with probability `share`. The node is notified, or "
			 "crashes if its protocol does not handle disk errors.",
		 .shape = FAULT_ON_PROCESSES,
		 SHARE(CERTAIN, CERTAIN / 20, CERTAIN),
		 .needs = NEEDS_WRITE_ERRORS,
		 .lasts = true,
		 FACTS(FAILED_SYNCS, 0, "fsync fails with EIO."),
		 .begin = begin_write_error,
		 .end = end_write_error},
	[FAULT_FULL_DISK] = {.name = "full_disk",
			     .help = "Fails writes that need more space. The node is notified, or "
				     "crashes if its protocol does not handle disk errors.",
			     .shape = FAULT_ON_PROCESSES,
			     .needs = NEEDS_WRITE_ERRORS,
			     .lasts = true,
			     FACTS(FAILED_WRITES, FAULT_IN_SCRIPT,
				   "Writes that need space fail with ENOSPC."),
			     .begin = begin_full_disk,
			     .end = end_full_disk},
	[FAULT_LYING_SYNC] = {.name = "lying_sync",
			      .help = "Makes syncs report success without making the writes "
				      "durable, so a crash can lose them.",
			      .shape = FAULT_ON_PROCESSES,
			      .needs = NEEDS_MORE,
			      .lasts = true,
			      FACTS(LOST_SYNCS,
				    FAULT_OUTLASTS_END | FAULT_DESTROYS_DATA | FAULT_IS_HARMLESS,
				    AS_HELP),
			      .begin = begin_lying_sync,
			      .end = end_lying_sync},
	[FAULT_ROT] =
		{.name = "rot",
		 .help = "Corrupts durable data in a way that reads detect. `record` is a log "
			 "index; 0 selects a random log record, metadata record or snapshot. If "
			 "the "
			 "protocol declares `survives_silent_rot`, a bit of a metadata record "
			 "flips unnoticed. On an unmodified server, it flips a bit of a file, "
			 "zeroes "
			 "a block or truncates the file.",
		 .file_keys = FILE_KEYS,
		 .shape = FAULT_ON_PROCESSES,
		 .amount = AMOUNT_COUNT,
		 .amount_key = "record",
		 .amount_max = INT64_MAX,
		 .needs = NEEDS_DETECTED_ROT,
		 FACTS(DAMAGED_DISKS, FAULT_DESTROYS_DATA, "The disk silently damages a file."),
		 .begin = begin_rot},
	/* clocks.c */
	[FAULT_CLOCK_JUMP] =
		{.name = "clock_jump",
		 .help = "Moves the wall clock by `by`. The monotonic clock is not affected.",
		 .shape = FAULT_ON_PROCESSES,
		 ACCEPTS(DURATION, "by", 10 * SECOND, -HOUR, HOUR),
		 .states_amount = true,
		 SAMPLED(-10 * MINUTE, 10 * MINUTE),
		 FACTS(WALL_READS, FAULT_OUTLASTS_END | FAULT_SPARES_NODES, AS_HELP),
		 .begin = begin_clock_jump},
	[FAULT_CLOCK_DRIFT] = {.name = "clock_drift",
			       .help = "Speeds up the wall clock and the monotonic clock by `ppm`. "
				       "A negative value slows them down.",
			       .shape = FAULT_ON_PROCESSES,
			       ACCEPTS(PPM, "ppm", 1000, -500000, 500000),
			       .states_amount = true,
			       SAMPLED(-100000, 100000),
			       .needs = NEEDS_DRIFT,
			       .lasts = true,
			       FACTS(ALWAYS, FAULT_SPARES_NODES, AS_HELP),
			       .begin = begin_clock_drift,
			       .end = end_clock_drift},
	/* cuts.c */
	[FAULT_BRIDGE] = {.name = "bridge",
			  .help = "Cuts the links between all parts except those to and from the "
				  "first part.",
			  .shape = FAULT_ON_PARTS,
			  .needs = NEEDS_CUT,
			  .parts_min = 3,
			  .lasts = true,
			  FACTS(CUT, FAULT_SPARES_NODES, AS_HELP),
			  .begin = begin_bridge,
			  .end = end_bridge},
	[FAULT_RING] = {.name = "ring",
			.help = "Lets each part reach only the previous and the next part. The "
				"last part is next to the first.",
			.shape = FAULT_ON_PARTS,
			.needs = NEEDS_CUT,
			.parts_min = 4, /* of three all are neighbours */
			.lasts = true,
			FACTS(CUT, FAULT_SPARES_NODES, AS_HELP),
			.begin = begin_ring,
			.end = end_ring},
	[FAULT_CHAIN] = {.name = "chain",
			 .help = "Lets each part reach only the previous and the next part. The "
				 "first and the last part are not connected.",
			 .shape = FAULT_ON_PARTS,
			 .needs = NEEDS_CUT,
			 .parts_min = 3,
			 .lasts = true,
			 FACTS(CUT, FAULT_SPARES_NODES, AS_HELP),
			 .begin = begin_chain,
			 .end = end_chain},
	[FAULT_ISOLATE] = {.name = "isolate",
			   .help = "Cuts each target node off from all other nodes. It is also cut "
				   "off from clients, unless `clients` is `stay`.",
			   .shape = FAULT_ON_PROCESSES,
			   .needs = NEEDS_CUT,
			   .amount = AMOUNT_CHOICE,
			   .amount_key = "clients",
			   .choices = client_names,
			   .amount_fallback = CLIENTS_CUT,
			   .amount_max = CLIENTS_STAY,
			   .drawn_most = CLIENTS_STAY,
			   .lasts = true,
			   FACTS(CUT, FAULT_SPARES_NODES | FAULT_IS_OUTAGE,
				 "The node cannot reach the other nodes."),
			   .begin = begin_isolate,
			   .end = end_isolate},
	/* links.c */
	[FAULT_DROP] = {.name = "drop",
			.help = "Drops messages of one `type` with probability `share`.",
			CHANGES_LINKS,
			.needs = NEEDS_DROP,
			SHARE(CERTAIN, CERTAIN / 2, CERTAIN),
			.typed = true,
			FACTS(DROPPED, 0, AS_HELP)},
	[FAULT_CORRUPT] = {.name = "corrupt",
			   .help = "Corrupts each message with probability `share`. A checksum "
				   "then discards it.",
			   CHANGES_LINKS,
			   .needs = NEEDS_LOSS,
			   SHARE(TEN_PERCENT, CERTAIN / 20, CERTAIN / 2),
			   .states_amount = true,
			   FACTS(CORRUPTED, 0, AS_HELP)},
	[FAULT_CORRUPT_UNDETECTED] =
		{.name = "corrupt_undetected",
		 .help = "Changes one field of a message between nodes with probability `share`. "
			 "The receiver cannot detect the change.",
		 CHANGES_LINKS,
		 SHARE(ONE_PERCENT, CERTAIN / 1000, CERTAIN / 20),
		 .states_amount = true,
		 .needs = NEEDS_CORRUPTION,
		 .spares_clients = true,
		 FACTS(ALTERED, 0, AS_HELP)},
	[FAULT_DUPLICATE] = {.name = "duplicate",
			     .help = "Delivers each datagram twice with probability `share`.",
			     CHANGES_LINKS,
			     SHARE(TEN_PERCENT, CERTAIN / 20, CERTAIN / 2),
			     .states_amount = true,
			     .datagrams = true,
			     .spares_clients = true,
			     FACTS(DUPLICATED, FAULT_DUPLICATES | FAULT_IS_HARMLESS, AS_HELP)},
	[FAULT_REORDER] = {.name = "reorder",
			   .help = "Delays each datagram by the link's `held_back` time with "
				   "probability `share`.",
			   CHANGES_LINKS,
			   .needs = NEEDS_DELAY,
			   SHARE(TEN_PERCENT, CERTAIN / 20, CERTAIN / 2),
			   .states_amount = true,
			   .datagrams = true,
			   FACTS(REORDERED, 0, AS_HELP)},
	[FAULT_BANDWIDTH] = {.name = "bandwidth",
			     .help = "Limits the links to the bandwidth `to`. Messages queue, and "
				     "are dropped if the link's buffer is full.",
			     CHANGES_LINKS,
			     .needs = NEEDS_DROP,
			     ACCEPTS(BANDWIDTH, "to", 10000, 1, BANDWIDTH_MAX),
			     .states_amount = true,
			     SAMPLED(1000, 100000),
			     FACTS(TRAFFIC, 0, AS_HELP)},
	[FAULT_FLAKY] =
		{.name = "flaky",
		 .help = "Takes the links up and down at random. In each interval of length "
			 "`each`, a link is down in both directions with probability 50%.",
		 CHANGES_LINKS,
		 .needs = NEEDS_CUT,
		 ACCEPTS(DURATION, "each", 100 * MS, MS, HOUR),
		 SAMPLED(10 * MS, SECOND),
		 FACTS(TRAFFIC, 0, AS_HELP)},
	/* voters.c */
	[FAULT_ADMIT] = {.name = "admit",
			 .help = "Requests a membership change from the leader that adds the nodes "
				 "as voters.",
			 .shape = FAULT_ON_PROCESSES,
			 .needs = NEEDS_VOTERS,
			 FACTS(ALWAYS, 0, AS_HELP),
			 .begin = begin_admit},
	[FAULT_DISMISS] = {.name = "dismiss",
			   .help = "Requests a membership change from the leader that removes the "
				   "nodes from the voters.",
			   .shape = FAULT_ON_PROCESSES,
			   .needs = NEEDS_VOTERS,
			   FACTS(ALWAYS, 0, AS_HELP),
			   .begin = begin_dismiss},
	[FAULT_TRANSFER] = {.name = "transfer",
			    .help = "Requests that the leader transfer leadership to the node.",
			    .shape = FAULT_ON_PROCESSES,
			    .needs = NEEDS_TRANSFER,
			    FACTS(ALWAYS, 0, AS_HELP),
			    .begin = begin_transfer},
	/* replacement.c */
	[FAULT_REPLACE] =
		{.name = "replace",
		 .help = "Requests a membership change from the leader that replaces each of "
			 "these voters by a running non-voter with an intact disk.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_VOTERS,
		 .opt_in = true,
		 FACTS(ALWAYS, 0, AS_HELP),
		 .begin = begin_replace},
	[FAULT_RECONFIGURE] =
		{.name = "reconfigure",
		 .help = "Requests a membership change from the leader that makes exactly "
			 "these nodes the voters.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_VOTERS,
		 .opt_in = true,
		 FACTS(ALWAYS, 0, AS_HELP),
		 .begin = begin_reconfigure},
	/* processes.c */
	[FAULT_POWER_CUT] =
		{.name = "power_cut",
		 .help = "Crashes the nodes at exactly the same time, without closing their "
			 "sockets. They restart from "
			 "their disks when the fault ends.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_RESTART,
		 .lasts = true,
		 .opt_in = true,
		 FACTS(ALWAYS, 0,
		       "The machine loses power. Unsynced writes may be lost, or read as zeros."),
		 .begin = begin_power_cut,
		 .end = end_crash},
	/* buggify.c */
	[FAULT_BUGGIFY] = {.name = "buggify",
			   .help = "Makes the node take the unusual path at a buggify `point` with "
				   "probability `share`.",
			   .shape = FAULT_ON_PROCESSES,
			   SHARE(CERTAIN, CERTAIN / 20, CERTAIN),
			   .lasts = true,
			   .opt_in = true,
			   FACTS(BUGGIFIED, 0, AS_HELP),
			   .begin = begin_buggify,
			   .end = end_buggify},
	/* links.c */
	[FAULT_HOLD] = {.name = "hold",
			.help = "Holds each datagram with probability `share`, and delivers it "
				"when the fault ends.",
			CHANGES_LINKS,
			.optional_type = true,
			.needs = NEEDS_DELAY,
			SHARE(CERTAIN, CERTAIN / 20, CERTAIN),
			.datagrams = true,
			.opt_in = true,
			FACTS(REORDERED, 0, AS_HELP)},
	[FAULT_REPLAY] = {.name = "replay",
			  .help = "Records each datagram with probability `share`, and delivers it "
				  "a second time when the fault ends.",
			  CHANGES_LINKS,
			  .optional_type = true,
			  .needs = NEEDS_DELAY,
			  SHARE(CERTAIN, CERTAIN / 20, CERTAIN),
			  .datagrams = true,
			  .opt_in = true,
			  FACTS(DUPLICATED, FAULT_DUPLICATES, AS_HELP)},
	/* groups.c */
	[FAULT_JOIN] = {.name = "join",
			.help = "Requests that the node's group join its sharded store.",
			.shape = FAULT_ON_PROCESSES,
			.opt_in = true,
			FACTS(ALWAYS, 0, AS_HELP),
			.begin = begin_join},
	[FAULT_LEAVE] = {.name = "leave",
			 .help = "Requests that the node's group leave its sharded store.",
			 .shape = FAULT_ON_PROCESSES,
			 .opt_in = true,
			 FACTS(ALWAYS, 0, AS_HELP),
			 .begin = begin_leave},
	/* upgrades.c */
	[FAULT_UPGRADE] =
		{.name = "upgrade",
		 .help = "Kills a node and restarts it at once on its old disk with the new "
			 "version, or with the old one if `to` is `old`. A node that is down gets "
			 "that version at its restart. It needs `base` or `server.upgrade`.",
		 .needs = NEEDS_RESTART,
		 .shape = FAULT_ON_PROCESSES,
		 .amount = AMOUNT_CHOICE,
		 .amount_key = "to",
		 .choices = version_names,
		 .amount_fallback = VERSION_NEW,
		 .amount_max = VERSION_OLD,
		 .opt_in = true,
		 FACTS(ALWAYS, FAULT_IN_SCRIPT, AS_HELP),
		 .begin = begin_upgrade},
	/* slowdown.c */
	[FAULT_SLOW_CPU] =
		{.name = "slow_cpu",
		 .help = "Multiplies the CPU time of each received message by `times`. On a node "
			 "without CPU costs, a message takes `times` x 100us. Timers stay on time.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_DELAY,
		 SLOWDOWN_FACTOR,
		 .lasts = true,
		 .opt_in = true,
		 FACTS(CPU_WORK, FAULT_IS_SLOWDOWN, AS_HELP),
		 .begin = begin_slowdown,
		 .end = end_slowdown},
	/* commands.c */
	[FAULT_RUN] = {.name = "run",
		       .help = "Starts an operator's `command` on the node of a server. The "
			       "command may fail.",
		       .shape = FAULT_ON_PROCESSES,
		       .opt_in = true,
		       FACTS(ALWAYS, FAULT_IN_SCRIPT, "An operator runs a command."),
		       .begin = begin_run},
	/* disks.c */
	[FAULT_STALLED_SYNC] =
		{.name = "stalled_sync",
		 .help = "Makes the node's current or next sync last until the fault ends. A "
			 "server's other threads continue, and so do its syncs of other files.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_DELAY,
		 .file_keys = 1,
		 .lasts = true,
		 .opt_in = true,
		 FACTS(SYNCS, FAULT_IS_SLOWDOWN, AS_HELP),
		 .begin = begin_stalled_sync,
		 .end = end_stalled_sync},
	/* processes.c */
	[FAULT_FREEZE] =
		{.name = "freeze",
		 .help = "Stops the processes of a server while its kernel keeps running, so TCP "
			 "accepts connections and acknowledges data. On other nodes, it is a "
			 "`pause`.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_PAUSE,
		 .lasts = true,
		 .opt_in = true,
		 FACTS(ALWAYS, 0,
		       "The processes stop, but their kernel still accepts connections and data."),
		 .begin = begin_freeze,
		 .end = end_freeze},
	/* disks.c */
	[FAULT_READ_ERROR] = {.name = "read_error",
			      .help = "Fails each read from the disk of a server with probability "
				      "`share`. The error is EIO.",
			      .shape = FAULT_ON_PROCESSES,
			      SHARE(CERTAIN, CERTAIN / 20, CERTAIN),
			      .needs = NEEDS_WRITE_ERRORS,
			      .file_keys = 1,
			      .lasts = true,
			      .opt_in = true,
			      FACTS(REPORTED, FAULT_SUPERVISED,
				    "This fraction of the reads from the disk fails with EIO."),
			      .begin = begin_call_error,
			      .end = end_call_error},
	/* servers.c */
	[FAULT_STALL] =
		{.name = "stall",
		 .help = "Stops one thread of a server at the fault's point, or else at a "
			 "sampled site in its code. Its other threads continue.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_PAUSE,
		 .lasts = true,
		 .opt_in = true,
		 FACTS(ALWAYS, FAULT_ON_THREAD | FAULT_SUPERVISED,
		       "One thread loses the CPU there. run.sh cannot stall a thread, so add a\n"
		       "sleep at that place, or use `ordeal run scenario.yaml`."),
		 .begin = begin_stall,
		 .end = end_freeze},
	/* connections.c */
	[FAULT_DEAD_CONNECTION] =
		{.name = "dead_connection",
		 .help = "Silently drops all packets of one TCP connection between servers. The "
			 "connection is reset when the fault ends.",
		 BREAKS_CONNECTION,
		 .lasts = true,
		 FACTS(REPORTED, FAULT_ON_CONNECTION | FAULT_SUPERVISED,
		       "A firewall silently drops all packets of this TCP connection.\n"
		       "Other connections work. If the fault ends, both sides get a reset."),
		 .begin = connections_break,
		 .end = connections_reset},
	[FAULT_RESET_CONNECTION] =
		{.name = "reset_connection",
		 .help = "Resets one TCP connection between servers, on both sides.",
		 BREAKS_CONNECTION,
		 FACTS(REPORTED, FAULT_ON_CONNECTION | FAULT_SUPERVISED, AS_HELP),
		 .begin = connections_break},
	/* disks.c */
	[FAULT_METADATA_ERROR] =
		{.name = "metadata_error",
		 .help = "Fails one call of a server with EIO: the next that creates, renames, "
			 "links, removes or truncates a file.",
		 .shape = FAULT_ON_PROCESSES,
		 .needs = NEEDS_WRITE_ERRORS,
		 .lasts = true,
		 .opt_in = true,
		 FACTS(REPORTED, FAULT_SUPERVISED,
		       "The next creation, rename, link, removal or truncation fails with EIO."),
		 .begin = begin_call_error,
		 .end = end_call_error},
};

const char *fault_name(unsigned kind)
{
	return fault_kinds[kind].name;
}

const struct fault_kind *fault_kind_named(const char *name)
{
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		if (!strcmp(fault_kinds[i].name, name))
			return &fault_kinds[i];
	return NULL;
}

const char *fault_name_key(const struct fault_kind *kind)
{
	if (kind == &fault_kinds[FAULT_BUGGIFY])
		return "point";
	if (kind == &fault_kinds[FAULT_RUN])
		return "command";
	return kind && (kind->typed || kind->optional_type) ? "type" : NULL;
}

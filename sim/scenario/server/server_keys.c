/* The keys within `server` and `maelstrom`, in canonical order. schema.c explains the rows. */
#include "sim/faults/commands.h"
#include "sim/scenario/key_rows.h"
#include "sim/scenario/maelstrom.h"
#include "sim/server_config/defaults.h"
#include "sim/server_config/names.h"

/* clang-format off */

static const char *const file_system_names[] = {"journaled", "posix", "ordered", NULL};
static const char *const client_types[] = {"http", "etcd", "redis", "zookeeper", "program",
					   "postgres", "mysql", NULL};
static const char *const sql_levels[] = {"serializable", "repeatable-read", "read-committed",
					 "read-uncommitted", NULL};
static const char *const workloads_of_maelstrom[] = {
#define APP_WORKLOAD(id, name)      name,
#define RECORDED_WORKLOAD(id, name) name,
#define SERVER_WORKLOAD(id, name)
#include "sim/workload/catalog/table.h"
	NULL};
static const char *const client_operations[] = {"read", "write", "cas", "append", "delete", NULL};
static const char *const etcd_reads[] = {"linearizable", "serializable", NULL};
static const char *const zookeeper_reads[] = {"linearizable", "sync", "local", NULL};
static const char *const http_encodings[] = {"text", "base64", NULL};

#define CLIENT_PORT(section, otherwise) \
	{section, "port", TYPE_CLIENT_NUMBER, IN_JSON, 1, UINT16_MAX, \
		"(`server.ports.client`, or else " otherwise ")", "The server's port."}

/* The keys of the clients `postgres` and `mysql`. */
#define SQL_KEYS(section, port, options, conflict, type) \
	CLIENT_PORT(section, port), \
	{section, "isolation", TYPE_CLIENT_CHOICE, IN_JSON, ANY, DEFAULT_ISOLATION, \
		"The isolation level that the client requests.", sql_levels}, \
	{section, "connect", TYPE_CLIENT_TEXT, NOWHERE, "(none)", options}, \
	{section, "processes", TYPE_CLIENT_NUMBER, IN_JSON, 1, 64, \
		"(the number of clients; with `cluster.app`, " DEFAULT_SQL_PROCESSES ")", \
		"The most connections to one node. Further operations wait."}, \
	{section, "session", TYPE_CLIENT_TEXTS, NOWHERE, "(none)", \
		"Statements that run after connecting."}, \
	{section, "create", TYPE_CLIENT_TEXTS, NOWHERE, DEFAULT_SQL_CREATE(type), \
		"Statements that run if the table does not exist."}, \
	{section, "read", TYPE_CLIENT_TEXTS, NOWHERE, DEFAULT_SQL_READ, \
		"Returns a key's integers in the first column, in one row or several."}, \
	{section, "append", TYPE_CLIENT_TEXTS, NOWHERE, DEFAULT_SQL_APPEND(conflict), \
		"Appends an integer to a list."}, \
	{section, "write", TYPE_CLIENT_TEXTS, NOWHERE, DEFAULT_SQL_WRITE(conflict), \
		"Stores a value."}, \
	{section, "cas", TYPE_CLIENT_TEXTS, NOWHERE, DEFAULT_SQL_CAS(conflict), \
		"A compare-and-set. It has failed if its last statement matches no row."}

/* The keys that every operation of the client `http` has. */
#define HTTP_REQUEST(section, method) \
	{section, "method", TYPE_CLIENT_TEXT, NOWHERE, method, "The request's method."}, \
	{section, "path", TYPE_CLIENT_TEXT, NOWHERE, NULL, \
		"The request's path and query, with placeholders."}, \
	{section, "body", TYPE_CLIENT_TEXT, NOWHERE, "(none)", \
		"The request's body, with placeholders."}, \
	{section, "ok", TYPE_CLIENT_PATTERN, NOWHERE, DEFAULT_OK_PATTERN, \
		"The operation has succeeded."}, \
	{section, "refused", TYPE_CLIENT_PATTERN, NOWHERE, "(none)", \
		"The server has certainly not executed the request."}
#define HTTP_MISSING(section) \
	{section, "missing", TYPE_CLIENT_PATTERN, NOWHERE, DEFAULT_MISSING_PATTERN, \
		"The key has no value."}

const struct key server_schema[] = {
	{IN_SERVER, "name", TYPE_NAME, IN_JSON, 1, 40, "server",
		"Name of the system, which prefixes the IDs of findings."},
	{IN_SERVER, "command", TYPE_SERVER_COMMAND, NOWHERE, NULL,
		"The server. It runs without a shell, in the node's private folder, and must stay "
		"in the foreground."},
	{IN_SERVER, "install", TYPE_TEXT, IN_JSON, 1, 200, "(none)",
		"How to get the programs, such as `apt-get install etcd-server`. The error for a "
		"missing program quotes it. Ordeal never runs it."},
	{IN_SERVER, "first_boot", TYPE_SERVER_ARGUMENTS, NOWHERE, "(none)",
		"Arguments that are appended to `command` until the node has been ready once. "
		"They do not return after a `wipe`."},
	{IN_SERVER, "join_boot", TYPE_SERVER_ARGUMENTS, NOWHERE, "(none)",
		"Arguments that are appended to `command` after a `wipe` or an `admit`, until the "
		"node is ready."},
	{IN_SERVER, "upgrade", TYPE_SERVER_COMMAND, NOWHERE, "(none)",
		"The command that replaces `command` after the fault `upgrade`."},
	{IN_SERVER, "env", TYPE_SERVER_ENV, NOWHERE, "(none)",
		"Environment variables of all processes, in addition to PATH, HOME, USER, LANG "
		"and TZ."},
	{IN_SERVER, "files", TYPE_SERVER_FILES, NOWHERE, "(none)",
		"Files that exist before the first boot. A relative path starts in the node's "
		"private folder. A file that starts with `#!` is executable. Placeholders are not "
		"replaced in `{literal: TEXT}`."},
	{IN_SERVER, "seed", TYPE_SERVER_COMMANDS, NOWHERE, "(none)",
		"Commands that prepare data once for all nodes and runs, such as `initdb`. Each "
		"must exit with status 0. Every node starts with a durable copy of their files."},
	{IN_SERVER, "setup", TYPE_SERVER_COMMANDS, NOWHERE, "(none)",
		"Commands that run in order before a node's first boot. Each must exit with "
		"status 0. Their writes are durable."},
	{IN_SERVER, "processes", TYPE_SERVER_PROCESSES, NOWHERE, "(none)",
		"Further processes, which start and crash together with `command`.",
		.inner = IN_SERVER_PROCESS},
	{IN_SERVER_PROCESS, "name", TYPE_NAME, IN_JSON, 1, 40, NULL,
		"Name of the process in logs and findings."},
	{IN_SERVER_PROCESS, "command", TYPE_SERVER_COMMAND, NOWHERE, NULL,
		"The program and its arguments."},
	{IN_SERVER_PROCESS, "upgrade", TYPE_SERVER_COMMAND, NOWHERE, "(none)",
		"The command that replaces `command` after the fault `upgrade`."},
	{IN_SERVER_PROCESS, "env", TYPE_SERVER_ENV, NOWHERE, "(none)",
		"Further environment variables of this process."},
	{IN_SERVER_PROCESS, "nodes", TYPE_SERVER_NODES, NOWHERE, "(all nodes)",
		"The nodes on which the process runs."},
	{IN_SERVER, "commands", TYPE_OPERATOR_COMMANDS, NOWHERE, "(none)",
		"An operator's commands, such as a compaction. They run on a node, beside its "
		"server.", .inner = IN_SERVER_COMMAND},
	{IN_SERVER_COMMAND, "command", TYPE_SERVER_COMMAND, NOWHERE, NULL,
		"The program and its arguments. The status 0 means success."},
	{IN_SERVER_COMMAND, "when", TYPE_CHOICE, IN_JSON, ANY, "any",
		"`any`: it is safe at any time, so fuzzing and nemeses sample it. `scheduled`: it "
		"runs only if the scenario requests it. `ready`: it runs once all nodes are ready, "
		"and clients wait for its success. `settled`: it is a final check, which must "
		"succeed on each node after the heal.", command_when_names},
	{IN_SERVER_COMMAND, "fails_on", TYPE_SERVER_PATTERN, NOWHERE, "(none)",
		"A line of output that makes the command fail, even with the status 0. The pattern "
		"`.` forbids all output."},
	{IN_SERVER_COMMAND, "target", TYPE_OPERATOR_TARGET, NOWHERE, "(random)",
		"The nodes on which Ordeal may start it. A fault in `faults` names its own."},
	{IN_SERVER_COMMAND, "performs", TYPE_CHOICE, IN_JSON, ANY, "none",
		"The fault that the command carries out for the node `{{member.node}}`: it adds a "
		"member, removes one, or makes it the leader.", command_task_names},
	{IN_SERVER_COMMAND, "timeout", TYPE_DURATION, IN_JSON, MS, HOUR,
		"(5 times `server.timeout`)",
		"The time after which the command is killed, and has failed."},
	{IN_SERVER, "vars", TYPE_SERVER_VARS, NOWHERE, "(none)",
		"Further placeholders. A value can be the same on all nodes, differ between nodes, "
		"or list all nodes."},
	{IN_SERVER, "ports", TYPE_SERVER_PORTS, NOWHERE, "(none)",
		"Named ports, for placeholders such as `{{ports.peer}}`. The port `client` is the "
		"default of `client.port`."},
	{IN_SERVER, "ready", TYPE_SERVER_PATTERN, NOWHERE, "(ready once `ports.client` listens)",
		"The log line after which a node gets requests. Until then, clients try other "
		"nodes."},
	{IN_SERVER, "restart_on", TYPE_SERVER_PATTERN, NOWHERE, "(none)",
		"The log line after which an operator would restart the node. Its processes are "
		"killed, and start again after 100 ms."},
	{IN_SERVER, "roles", TYPE_SERVER_SECTION, NOWHERE, "(no roles)",
		"The log lines that announce a node's role, for the plots and the fault targets. "
		"If a pattern has a group, it matches the term.", .inner = IN_SERVER_ROLES},
	{IN_SERVER_ROLES, "leader", TYPE_SERVER_PATTERN, NOWHERE, "(none)",
		"The node has become leader. With a term, `election-safety` is checked."},
	{IN_SERVER_ROLES, "follower", TYPE_SERVER_PATTERN, NOWHERE, "(none)",
		"The node has become a follower."},
	{IN_SERVER_ROLES, "candidate", TYPE_SERVER_PATTERN, NOWHERE, "(none)",
		"The node has started an election."},
	{IN_SERVER, "applied", TYPE_SERVER_SECTION, NOWHERE, "(replicas are not compared)",
		"The log line with an index and a digest of the node's state. Two digests for one "
		"index violate `state-machine-safety`.", .inner = IN_SERVER_APPLIED},
	{IN_SERVER_APPLIED, "index", TYPE_SERVER_PATTERN, NOWHERE, NULL,
		"Its groups, or else its whole match, are the index."},
	{IN_SERVER_APPLIED, "digest", TYPE_SERVER_PATTERN, NOWHERE, NULL,
		"Its groups, or else its whole match, are the digest in the same line."},
	{IN_SERVER, "client", TYPE_SERVER_CLIENT, NOWHERE, "(required if there are clients)",
		"How operations reach the server: `etcd`, `redis`, `zookeeper`, `postgres`, "
		"`mysql`, `http` or `program`, with the keys of that type.", .inner = IN_CLIENT},
	{IN_CLIENT, "type", TYPE_CLIENT_CHOICE, IN_JSON, ANY, NULL,
		"The client's protocol, which determines its other keys.", client_types},
	CLIENT_PORT(IN_HTTP, "required"),
	{IN_HTTP, "headers", TYPE_CLIENT_HEADERS, NOWHERE, "(none)",
		"Header fields for all requests."},
	{IN_HTTP, "read", TYPE_CLIENT_REQUEST, NOWHERE, NULL,
		"The request that reads a key.", .inner = IN_HTTP_READ},
	HTTP_REQUEST(IN_HTTP_READ, DEFAULT_READ_METHOD),
	HTTP_MISSING(IN_HTTP_READ),
	{IN_HTTP_READ, "value", TYPE_CLIENT_PATTERN, NOWHERE,
		"(the whole body, without surrounding white space)",
		"The first group is the value."},
	{IN_HTTP_READ, "version", TYPE_CLIENT_PATTERN, NOWHERE, "(none)",
		"The first group is the key's version."},
	{IN_HTTP_READ, "encoding", TYPE_CLIENT_CHOICE, IN_JSON, ANY, DEFAULT_ENCODING,
		"The encoding of the value in the response.", http_encodings},
	{IN_HTTP, "write", TYPE_CLIENT_REQUEST, NOWHERE, NULL,
		"The request that stores a value.", .inner = IN_HTTP_WRITE},
	HTTP_REQUEST(IN_HTTP_WRITE, DEFAULT_WRITE_METHOD),
	{IN_HTTP, "cas", TYPE_CLIENT_REQUEST, NOWHERE, "(none)",
		"The request that stores a value if the key has the expected value or version.",
		.inner = IN_HTTP_CAS},
	HTTP_REQUEST(IN_HTTP_CAS, DEFAULT_CAS_METHOD),
	{IN_HTTP_CAS, "mismatch", TYPE_CLIENT_PATTERN, NOWHERE, DEFAULT_MISMATCH_PATTERN,
		"The comparison failed."},
	{IN_HTTP, "append", TYPE_CLIENT_REQUEST, NOWHERE, "(a `read` and a `cas`)",
		"The request that appends to a value.", .inner = IN_HTTP_APPEND},
	HTTP_REQUEST(IN_HTTP_APPEND, DEFAULT_APPEND_METHOD),
	{IN_HTTP, "delete", TYPE_CLIENT_REQUEST, NOWHERE, "(a `write` of the empty text)",
		"The request that removes a value.", .inner = IN_HTTP_DELETE},
	HTTP_REQUEST(IN_HTTP_DELETE, DEFAULT_DELETE_METHOD),
	HTTP_MISSING(IN_HTTP_DELETE),
	CLIENT_PORT(IN_ETCD, DEFAULT_ETCD_PORT),
	{IN_ETCD, "reads", TYPE_CLIENT_CHOICE, IN_JSON, ANY, DEFAULT_READS,
		"`linearizable`: etcd's default read. `serializable`: the node reads its own "
		"state, so expect stale reads.", etcd_reads},
	CLIENT_PORT(IN_REDIS, DEFAULT_REDIS_PORT),
	{IN_REDIS, "password", TYPE_CLIENT_TEXT, NOWHERE, "(none)",
		"The password for `AUTH`. It is not sent to Sentinels."},
	{IN_REDIS, "master_name", TYPE_CLIENT_TEXT, NOWHERE, "(none)",
		"The name under which Sentinel monitors the master. It enables Sentinel."},
	{IN_REDIS, "sentinel_port", TYPE_CLIENT_NUMBER, IN_JSON, 1, UINT16_MAX,
		DEFAULT_SENTINEL_PORT,
		"The port of the Sentinels. Any of the nodes may run one. It needs `master_name`."},
	{IN_REDIS, "wait_replicas", TYPE_CLIENT_NUMBER, IN_JSON, 0, NET_NODES_MAX,
		DEFAULT_WAIT_REPLICAS,
		"If positive, each write is followed by `WAIT`. With fewer replicas, the outcome "
		"is unknown."},
	CLIENT_PORT(IN_ZOOKEEPER, DEFAULT_ZOOKEEPER_PORT),
	{IN_ZOOKEEPER, "reads", TYPE_CLIENT_CHOICE, IN_JSON, ANY, DEFAULT_READS,
		"`linearizable`: a write to the root znode precedes the read, in the same session. "
		"`sync`: `sync` precedes the read. It involves no quorum, so a replaced leader can "
		"serve a stale read. `local`: a plain read, so expect stale reads.",
		zookeeper_reads},
	SQL_KEYS(IN_POSTGRES, DEFAULT_POSTGRES_PORT,
		"A connection string of libpq, such as `user=app dbname=test`.",
		POSTGRES_CONFLICT, POSTGRES_TEXT),
	SQL_KEYS(IN_MYSQL, DEFAULT_MYSQL_PORT,
		"A connection string of MariaDB Connector/C, such as `user=app;database=test`.",
		MYSQL_CONFLICT, MYSQL_TEXT),
	{IN_PROGRAM, "command", TYPE_SERVER_COMMAND, NOWHERE, NULL,
		"The client program. It runs under the supervisor, with the server's environment."},
	{IN_PROGRAM, "processes", TYPE_CLIENT_NUMBER, IN_JSON, 1, 64,
		"(" DEFAULT_PROCESSES ", or with transactions the number of clients)",
		"The most processes on one node. Further operations wait."},
	{IN_PROGRAM, "operations", TYPE_CLIENT_CHOICES, NOWHERE, "[read, write, cas]",
		"The operations that the program implements. `read` and `write` are required.",
		client_operations},
	{IN_SERVER, "workload", TYPE_CHOICE, IN_JSON, ANY,
		"(that of the client's type, or else the operations of `cluster.app`)",
		"The requests that clients send. It replaces `cluster.app`.",
		catalog_workload_names},
	{IN_SERVER, "final_reads", TYPE_CHOICE, IN_JSON, ANY,
		"(`every_node` for sets, counters and logs; `any_node` for keys and transactions)",
		"The nodes that serve the final reads. With `every_node`, they must converge.",
		(const char *const[]){"any_node", "every_node", NULL}, .needs = NEED(FINAL_READS)},
	{IN_SERVER, "replica_lag", TYPE_DURATION, IN_JSON, MS, HOUR, "(30 protocol timeouts)",
		"The longest time until each node of a healed, idle cluster has every acknowledged "
		"write.", .needs = NEED(REPLICA_READS)},
	{IN_SERVER, "timeout", TYPE_DURATION, IN_JSON, MS, HOUR / 2, "2s",
		"The server's longest timeout, such as its maximum election timeout. The "
		"liveness checkers allow multiples of it."},
	{IN_SERVER, "shortest_timeout", TYPE_DURATION, IN_JSON, MS, HOUR, "(half of `timeout`)",
		"The shortest time after which a node gives up on a peer. Fuzzing scales delays "
		"to it."},
	{IN_SERVER, "replaces_slow_leader", TYPE_FLAG, IN_JSON, ANY, "false",
		"Whether fuzzing requires progress while the leader's disk is very slow."},
	{IN_SERVER, "exit_within", TYPE_DURATION, IN_JSON, MS, HOUR, "100ms",
		"How long a server that gives up after an injected disk error may go on responding. "
		"It then has `timeout` to exit. A later exit is a violation."},
	{IN_SERVER, "file_system", TYPE_CHOICE, IN_JSON, ANY, "journaled",
		"The unsynced changes that may survive a power cut. `journaled`: any sectors, "
		"and a prefix of the directory operations. `posix`: any sectors and any "
		"directory operations. `ordered`: a prefix of each file's writes, and of the "
		"directory operations.", file_system_names},
	{IN_SERVER, "split_reads", TYPE_FLAG, IN_JSON, ANY, "true",
		"Whether a read from a TCP socket sometimes returns only a part of the data."},
	{IN_SERVER, "time_wait", TYPE_FLAG, IN_JSON, ANY, "true",
		"Whether `bind` without `SO_REUSEADDR` fails while a closed connection uses the port, "
		"as on Linux. Otherwise it only causes a warning."},
	{IN_SERVER, "allow_child_crashes", TYPE_FLAG, IN_JSON, ANY, "false",
		"Whether a process that the server has started may die of a memory fault, a failed "
		"assertion or a panic. Otherwise that is a violation."},
	{IN_SERVER, "allow_races", TYPE_FLAG, IN_JSON, ANY, "false",
		"Whether a run may pass after a report of ThreadSanitizer or Go's `-race`."},
	{IN_SERVER, "sample_stalls", TYPE_FLAG, IN_JSON, ANY, "true",
		"Whether fuzzing adds thread stalls."},
	{IN_SERVER, "assertions", TYPE_FLAG, IN_JSON, ANY, "false",
		"Whether to check the assertions of Antithesis's SDKs."},
	{IN_SERVER, "survives", TYPE_SERVER_SECTION, NOWHERE, "(the defaults of its keys)",
		"The server's fault model. Fuzzing and nemeses inject no other faults.",
		.inner = IN_SERVER_SURVIVES},
	{IN_SERVER_SURVIVES, "restart", TYPE_FLAG, IN_JSON, ANY, "true",
		"A crashed node can restart."},
	{IN_SERVER_SURVIVES, "lost_unsynced", TYPE_FLAG, IN_JSON, ANY, "true",
		"A power cut may lose unsynced writes. A `crash` never does."},
	{IN_SERVER_SURVIVES, "forgets_on_restart", TYPE_FLAG, IN_JSON, ANY, "false",
		"The server keeps its data only in memory, so only a minority may restart at once."},
	{IN_SERVER_SURVIVES, "wipe", TYPE_FLAG, IN_JSON, ANY, "false",
		"A node recovers from the loss of its disk."},
	{IN_SERVER_SURVIVES, "rot", TYPE_FLAG, IN_JSON, ANY, "false",
		"Files may be damaged on a minority of the nodes. Those may stop, but no "
		"acknowledged data is lost or corrupted."},
	{IN_SERVER_SURVIVES, "disk_errors", TYPE_FLAG, IN_JSON, ANY, "true",
		"Writes may fail with ENOSPC, and syncs, reads and changes of metadata with EIO. "
		"The server may exit then."},
	{IN_SERVER_SURVIVES, "partitions", TYPE_FLAG, IN_JSON, ANY, "true",
		"Links may be cut."},
	{IN_SERVER_SURVIVES, "pauses", TYPE_FLAG, IN_JSON, ANY, "true",
		"A node may be paused."},
	{IN_SERVER_SURVIVES, "delays", TYPE_FLAG, IN_JSON, ANY, "true",
		"Packets and syncs may take arbitrarily long."},
	{IN_SERVER_SURVIVES, "clock_jumps", TYPE_FLAG, IN_JSON, ANY, "true",
		"The wall clock may jump."},
	{IN_SERVER_SURVIVES, "clock_drift", TYPE_FLAG, IN_JSON, ANY, "true",
		"Clocks may run at different rates."},
	{IN_SERVER_SURVIVES, "clock_skew", TYPE_DURATION, IN_JSON, 0, 24 * HOUR,
		"(any; without `clock_jumps` and `clock_drift`, fuzzing adds none)",
		"The largest difference between two wall clocks, or between one and the true time."},
	{IN_SERVER_SURVIVES, "client_crashes", TYPE_FLAG, IN_JSON, ANY, "true",
		"A client program may die during an operation."},
	{IN_SERVER_SURVIVES, "needs_everyone_back", TYPE_FLAG, IN_JSON, ANY, "false",
		"Progress needs every node, so the heal restores all of them."},
	{IN_SERVER_SURVIVES, "dead_connections", TYPE_DURATION, IN_JSON, MS, HOUR,
		"(none; the heal resets them)",
		"The server detects a silently dead connection within this time, so the heal leaves "
		"it dead."},
	{IN_SERVER_SURVIVES, "needs_first_member", TYPE_FLAG, IN_JSON, ANY, "(false)",
		"Progress needs a majority with the group's first node, such as a fixed primary."},
	{IN_SERVER, "cost", TYPE_SERVER_SECTION, NOWHERE, "(the defaults of its keys)",
		"Estimates of real CPU time. They set the sizes of fuzzed runs and the budget of "
		"minimization.", .inner = IN_SERVER_COST},
	{IN_SERVER_COST, "event", TYPE_DURATION, IN_JSON, US, S, "200us",
		"CPU time of one event."},
	{IN_SERVER_COST, "boot", TYPE_DURATION, IN_JSON, TO_AN_HOUR, "50ms",
		"CPU time of one boot of a node."},
	{IN_SERVER_COST, "idle", TYPE_DURATION, IN_JSON, TO_AN_HOUR, "10ms",
		"CPU time of one simulated second of an idle node."},

	{IN_MAELSTROM, "command", TYPE_SERVER_COMMAND, NOWHERE, NULL,
		"The program and its arguments. It runs without a shell, in the node's private "
		"folder."},
	{IN_MAELSTROM, "workload", TYPE_CHOICE, IN_JSON, ANY, "lin-kv",
		"The requests that clients send.", workloads_of_maelstrom},
	{IN_MAELSTROM, "faults", TYPE_MAELSTROM_FAULTS, NOWHERE, "(none)",
		"The program's fault model. Fuzzing and nemeses inject no other faults.",
		maelstrom_fault_names},
	{IN_MAELSTROM, "topology", TYPE_CHOICE, IN_JSON, ANY, "grid",
		"The neighbours that the workload `broadcast` suggests.",
		maelstrom_topology_names, .needs = NEED(TOPOLOGY)},
	{IN_MAELSTROM, "writes_per_key", TYPE_COUNT, IN_JSON, 1, INT32_MAX, "16",
		"`kafka` and the workloads of transactions replace a key after this many writes.",
		.needs = NEED(NEW_KEYS)},
	{IN_MAELSTROM, "clients_per_node", TYPE_COUNT, IN_JSON, 0, CLIENTS_MAX, "0",
		"Fuzzing uses this many clients for each node, unless `workload.clients` is set. With "
		"0, it samples the number."},
	{IN_MAELSTROM, "require_success", TYPE_FLAG, IN_JSON, ANY, "false",
		"A run is inconclusive if an operation type was tried before the heal, and succeeded "
		"only after it.", .needs = SERVICE_NEEDS},
	{IN_MAELSTROM, "first_node", TYPE_COUNT, IN_JSON, 0, 1, "0",
		"The number in the first `node_id`. With 0, Ordeal's n1 is the program's n0."},
	{IN_MAELSTROM, "node_ids", TYPE_MAELSTROM_NODE_IDS, NOWHERE, "(consecutive, from `first_node`)",
		"The program's names for n1, n2 and so on. There must be one for each node."},
	{IN_MAELSTROM, "env", TYPE_SERVER_ENV, NOWHERE, "(none)",
		"Environment variables, in addition to PATH, HOME, USER, LANG and TZ."},
	{IN_MAELSTROM, "poll_interval", TYPE_DURATION, IN_JSON, 0, S, "10ms",
		"An idle program that polls its input in a loop is suspended for this long, or until "
		"its next input. `0s` lets it spin, which is much slower."},
	{IN_MAELSTROM, "allow_races", TYPE_FLAG, IN_JSON, ANY, "false", "As in `server`."},
	{IN_MAELSTROM, "sample_stalls", TYPE_FLAG, IN_JSON, ANY, "true", "As in `server`."},
	{IN_MAELSTROM, "assertions", TYPE_FLAG, IN_JSON, ANY, "false", "As in `server`."},
	{.name = NULL},
};

/* clang-format on */

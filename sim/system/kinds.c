/* The traits of each kind of system. traits.h documents them. */
#include "sim/system/traits.h"

/* clang-format off */

/* The traits of every program that runs under the supervisor. */
#define SUPERVISED \
	.user_code = true, .out_of_process = true, .mode_sensitive = true, .fresh_boots = true, \
	.costly_runs = true, .threads = true, .black_box = true, .crash_sites = true, \
	.slow_start = true, .static_config = true, .peer_groups = true, .visible_files = true, \
	.own_transport = true, .error_responses = true, .real_values = true

const struct system_traits system_kinds[SYSTEM_KINDS] = {
	[SYSTEM_PLUGIN] = {.user_code = true, .shares_memory = true},
	[SYSTEM_EXTERNAL] = {.user_code = true, .out_of_process = true, .drops_torn_entries = true},
	[SYSTEM_SERVER] = {SUPERVISED,
		.bug_reports = true, .configurable = true, .may_hide_leader = true, .peer_sockets = true,
		.native_clients = true, .clients_hang_up = true, .replica_reads = true},
	[SYSTEM_MAELSTROM] = {SUPERVISED,
		.fixed_environment = true, .survives_brief_stalls = true,
		.protocol_rule = "a program must follow Maelstrom's protocol",
		.loopback_on_link = true, .named_payloads = true, .notes_messages = true,
		.counts_messages = true, .local_clients = true, .spares_clients = true,
		.bound_clients = true, .never_retries = true, .short_values = true,
		.no_deadlines = "Maelstrom does not require it", .never_settles = true},
};

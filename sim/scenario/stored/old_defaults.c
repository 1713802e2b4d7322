/* The table of old_defaults.h. A released row never changes. */
#include "sim/scenario/stored/old_defaults.h"

#include <string.h>

#include "sim/scenario/stored/old_load.h"

/* A client program was killed when its operation timed out. */
static const char *kill_on_timeout(const struct scenario *scenario)
{
	const bool has_programs = scenario->workload.clients && scenario->traits.client_programs &&
				  !scenario->traits.vital_clients;

	return has_programs ? "true" : NULL;
}

static const char *off_for_connections(const struct scenario *scenario)
{
	return scenario->connections ? "false" : NULL;
}

/* Each loss waited for the timer if `retransmit` was stated, as it must be with another value. */
static const char *has_own_timer(const struct scenario *scenario)
{
	const nanoseconds millisecond = 1000000;
	const struct distribution *timer = &scenario->retransmit;

	return timer->kind != CONSTANT || timer->a != 200 * millisecond ? "false" : NULL;
}

static bool always(const struct node *section)
{
	(void)section;
	return true;
}

/* The port of a client program had no effect. */
static bool is_program(const struct node *client)
{
	const struct node *type = tree_find(client, "type");

	return type && type->text && !strcmp(type->text, "program");
}

static const struct old_default table[] = {
	{RELEASE(1, 6), "workload.kill_on_timeout", .value_for = kill_on_timeout},
	{RELEASE(1, 8), "workload.shuffle", .value_for = old_load_no_shuffle},
	{RELEASE(1, 10), "network.fast_retransmit", .value_for = off_for_connections},
	{RELEASE(2, 0), "regression.release", .is_removed = always},
	{RELEASE(2, 0), "server.client.port", .is_removed = is_program},
	{RELEASE(2, 0), "run.strict", .value = "false", .spares_metrics = true},
	{RELEASE(2, 0), "workload.clients", .value = "4", .unless = old_load_lists_no_regions},
	{RELEASE(2, 0), "workload.arrival", .value_for = old_load_arrival},
	{RELEASE(2, 0), "workload.keys", .value_for = old_load_keys, .unless = old_load_is_ycsb},
	{RELEASE(2, 0), "workload.mix", .value_for = old_load_mix},
	{RELEASE(2, 0), "workload.read_after_write", .value_for = old_load_read_after_write},
	{RELEASE(2, 0), "workload.server", .value_for = old_load_server},
	{RELEASE(2, 0), "workload.shared_routing", .value_for = old_load_shared_routing},
	{RELEASE(2, 0), "run.duration", .value_for = old_load_duration},
	{RELEASE(2, 0), "run.warmup", .value_for = old_load_warmup},
	{RELEASE(2, 0), "run.fit", .value = "none", .unless = old_load_has_server},
	{RELEASE(2, 0), "run.seeds", .value_for = old_load_seeds},
	{RELEASE(2, 0), "workload.exact_parts", .value_for = old_load_exact_parts,
	 .is_dependent = true},
	{RELEASE(2, 0), "workload.starts", .value_for = old_load_starts},
	{RELEASE(2, 0), "workload.patience", .value_for = old_load_patience, .is_dependent = true},
	{RELEASE(2, 0), "workload.connect", .value_for = old_load_connect, .is_dependent = true},
	{RELEASE(2, 0), "workload.shuffle", .value_for = old_load_shuffle, .is_dependent = true},
	{RELEASE(2, 0), "cluster.options.check_quorum_period", .value = "4x", .protocol = "raft"},
	{RELEASE(2, 0), "cluster.options.check_quorum_period", .value = "4x",
	 .protocol = "multipaxos"},
	{RELEASE(2, 0), "cluster.options.batch", .value = "0", .protocol = "multipaxos"},
	{RELEASE(2, 0), "cluster.options.fast_resend", .value = "false", .protocol = "multipaxos"},
	{RELEASE(2, 0), "cluster.options.staggered", .value = "false", .protocol = "zab"},
	{RELEASE(2, 0), "cluster.options.completions", .value = "0", .protocol = "twopc"},
	{RELEASE(2, 0), "cluster.options.detector", .value = "false", .protocol = "twopc"},
	{RELEASE(2, 0), "cluster.options.capacity", .value = "64", .protocol = "twopc"},
	{RELEASE(2, 0), "cluster.options.backoff", .value = "false", .protocol = "twopc"},
	{RELEASE(2, 0), "cluster.options.completions", .value = "0", .protocol = "threepc"},
	{RELEASE(2, 0), "cluster.options.detector", .value = "false", .protocol = "threepc"},
	{RELEASE(2, 0), "cluster.options.capacity", .value = "64", .protocol = "threepc"},
	{RELEASE(2, 0), "cluster.options.completions", .value = "0", .protocol = "e3pc"},
	{RELEASE(2, 0), "cluster.options.detector", .value = "false", .protocol = "e3pc"},
	{RELEASE(2, 0), "cluster.options.capacity", .value = "64", .protocol = "e3pc"},
	{RELEASE(2, 0), "cluster.options.backoff", .value = "false", .protocol = "e3pc"},
	{RELEASE(2, 0), "cluster.options.completions", .value = "0", .protocol = "paxoscommit"},
	{RELEASE(2, 0), "cluster.options.detector", .value = "false", .protocol = "paxoscommit"},
	{RELEASE(2, 0), "cluster.options.capacity", .value = "64", .protocol = "paxoscommit"},
	{RELEASE(2, 0), "cluster.options.backoff", .value = "false", .protocol = "paxoscommit"},
	{RELEASE(2, 0), "cluster.options.completions", .value = "0", .protocol = "epaxos"},
	{RELEASE(2, 0), "cluster.options.completions", .value = "0", .protocol = "shards"},
	{RELEASE(2, 0), "network.fast_retransmit", .value = "false", .value_for = has_own_timer,
	 .implied_by = "network.retransmit"},
	{RELEASE(2, 0), "network.adaptive_retransmit", .value_for = off_for_connections},
	{RELEASE(2, 0), "server.time_wait", .value = "false"},
	{.path = NULL},
};

const struct old_default *old_defaults = table;

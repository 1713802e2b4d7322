/*
 * The store of replica.h as a plug-in. Its options are the members of `struct design`.
 *
 * With -DBLOCKS=1, it behaves like a library with a synchronous log: each save blocks the node, and
 * the leader also saves for each request. A backlog of requests then delays the acknowledgements
 * that renew the leader's lease.
 */
#include <string.h>

#include "protocols/apps/keyed.h"
#include "protocols/common/declare.h"
#include "tests/selftest/awkward/replica.h"

#ifndef BLOCKS
#define BLOCKS 0
#endif

/* A packet travels as an array of words. */
enum { WORDS = sizeof(struct packet) / sizeof(int64_t) };

void host_send(int64_t to, const struct packet *packet)
{
	memcpy(env_send(env_current(), (process_id)to, 0, WORDS), packet, sizeof(*packet));
}

void host_respond(const struct replica *replica, const struct job *job)
{
	const int64_t result = job->type == JOB_READ ? job->value : job->outcome == JOB_DONE;
	const int64_t next = replica->leader == NO_LEADER ? replica->self : replica->leader;

	if (job->outcome == JOB_NOT_EXECUTED)
		env_redirect(env_current(), (request_id)job->id, (process_id)next);
	else if (job->outcome == JOB_REFUSED)
		env_refuse(env_current(), (request_id)job->id);
	else if (job->outcome == JOB_UNKNOWN)
		env_session_over(env_current(), (request_id)job->id);
	else
		env_reply(env_current(), (request_id)job->id, &result, sizeof(result));
}

void host_save(const struct durable *disk)
{
	env_cell_put(env_current(), 0, disk, sizeof(*disk));
	if (BLOCKS)
		env_sync(env_current(), NULL);
}

void host_ready(void)
{
	env_note(env_current(), "ready");
}

void host_leads(int64_t ballot, bool leads)
{
	env_observe(env_current(), leads ? SAW_LEADER_ELECTED : SAW_LEADER_STEPPED_DOWN,
		    (uint64_t)ballot, 0, 0, NULL, 0);
}

int64_t host_random(void)
{
	return env_random(env_current(), INT32_MAX);
}

static struct replica *with_time(struct env *env, struct replica *replica)
{
	replica->now = env_now(env);
	return replica;
}

static void advance(struct env *env, void *state, uint64_t key)
{
	const int64_t next = replica_advance(with_time(env, state));

	if (next != INT64_MAX)
		env_arm(env, 0, key, next - env_now(env), next - env_now(env));
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	struct replica *replica = state;
	const void *saved;
	size_t size;

	(void)boot;
	replica->design = *(const struct design *)env_options(env);
	replica->self = env_self(env);
	if (env_cell_get(env, 0, &saved, &size) == WHOLE)
		memcpy(&replica->disk, saved, size);
	advance(env, state, 0);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	const struct replica *replica = state;
	struct keyed_command command;

	memcpy(&command, (const char *)request->command + sizeof(struct command_head),
	       sizeof(command));
	if (BLOCKS && replica->role == LEADING)
		host_save(&replica->disk);
	replica_request(with_time(env, state), (struct job){.id = (int64_t)request->id,
							    .type = command.operation,
							    .key = (int64_t)command.key,
							    .value = (int64_t)command.value,
							    .expected = (int64_t)command.expected});
	advance(env, state, 0);
}

static void on_packet(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	(void)from, (void)count;
	replica_receive(with_time(env, state), body);
	advance(env, state, 0);
}

static nanoseconds patience(const void *options)
{
	return design_timeout(options);
}

static void declare(const void *options, struct declarations *declarations)
{
	const struct design *design = options;

	declarations->leader_responds = design->dropping != DROPS_READS;
	declarations->shortest_timeout = design->failover_ms * NS_PER_MS / 2;
}

static uint64_t see_role(const struct env *env, const void *state)
{
	(void)env;
	return ((const struct replica *)state)->role == LEADING;
}

static const struct field word[] = {{"word", 0, sizeof(int64_t), FIELD_NUMBER}, {0}};
static const struct message_type messages[] = {
	{"Packet", .element = sizeof(int64_t), .element_fields = word, .handle = on_packet}, {0}};
static const char *const roles[] = {"follower", "leader", NULL};

#define MEMBER(name) OPTION(struct design, name, OPT_COUNT, "1"), .help = #name, .max = 100000

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "awkward",
	.paper = "none",
	.summary = "a store with a chosen capacity, queue and timing",
	.state_size = sizeof(struct replica),
	.options_size = sizeof(struct design),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .clock_drift_ppm = -1},
	.single_key_only = true,
	.library = BLOCKS,
	.boot = on_boot,
	.request = on_request,
	.patience = patience,
	.declare = declare,
	.observes = (const unsigned[]){SAW_LEADER_ELECTED, SAW_LEADER_STEPPED_DOWN,
				       OBSERVATION_COUNT},
	.messages = messages,
	.inspectors = (const struct inspector[]){{"role", see_role, roles}, {0}},
	.timers = (const struct timer_type[]){{"advance", advance}, {0}},
	.options = (const struct option[]){{MEMBER(capacity), .min = 1},
					   {MEMBER(queueing)},
					   {MEMBER(boot_ms)},
					   {MEMBER(failover_ms)},
					   {MEMBER(dropping)},
					   {0}},
};

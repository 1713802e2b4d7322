/* Requests and the lease of an agent; see agent.h. */
#include "protocols/coordination/agent.h"

enum { RENEWALS_PER_TTL = 3 };

const struct buggify_point agent_buggify_points[] = {
	[AGENT_BUGGIFY_LATE_KEEP_ALIVE] =
		{"late-keep-alive", "A client renews its lease only when that is about to expire.",
		 true},
	{0}};

void agent_request(struct env *env, struct agent *agent, uint64_t tag, request_id origin,
		   struct store_command command)
{
	struct store_request bytes = {.head.id = origin, .command = command};
	bool reads = command.operation == STORE_READ || command.operation == STORE_LIST ||
		     command.operation == STORE_SYNC;
	struct request request = {.kind = reads ? REQUEST_READ : REQUEST_WRITE,
				  .command = &bytes,
				  .size = sizeof(bytes)};
	bool has_room = client_ask(env, &agent->client, agent->service, &request, tag);

	ORDEAL_ASSERT(env, has_room);
}

static void request_lease(struct env *env, struct agent *agent, enum store_operation operation)
{
	const struct agent_options *options = env_options(env);

	ORDEAL_ASSERT(env, !agent->lease_pending); /* The TTL counts from `lease_sent`. */
	agent->lease_pending = true;
	agent->lease_operation = (uint8_t)operation;
	agent->lease_sent = env_now(env);
	agent_request(env, agent, AGENT_LEASE_TAG, 0,
		      (struct store_command){.operation = (uint8_t)operation,
					     .value = (uint64_t)options->ttl,
					     .lease = agent->lease});
}

static bool wants_lease(const struct env *env, const struct agent *agent)
{
	return env_workload_active(env) || agent->callbacks->needs_lease(agent);
}

void agent_open_lease(struct env *env, struct agent *agent)
{
	if (!agent->lease && !agent->lease_pending && wants_lease(env, agent))
		request_lease(env, agent, STORE_GRANT);
}

void agent_drop_lease(struct env *env, struct agent *agent, uint64_t lease)
{
	if (lease && lease == agent->lease) {
		agent->lease = 0;
		env_disarm(env, AGENT_TIMER_LEASE, 0);
		agent->callbacks->lease_event(env, agent, LEASE_LOST);
	}
	agent_open_lease(env, agent);
}

nanoseconds agent_lease_remaining(const struct env *env, const struct agent *agent, uint64_t lease)
{
	nanoseconds remaining = agent->valid_until - env_now(env);

	return lease == agent->lease && remaining > 0 ? remaining : 0;
}

void agent_on_lease_timer(struct env *env, void *state, uint64_t key)
{
	struct agent *agent = state;

	(void)key;
	if (wants_lease(env, agent)) {
		request_lease(env, agent, STORE_KEEP_ALIVE);
		return;
	}
	request_lease(env, agent, STORE_REVOKE);
	agent->lease = 0;
}

/* The TTL began after the request was first sent. The margin covers a slow clock on this node. */
static void extend_lease(struct env *env, struct agent *agent,
			 const struct store_response *response)
{
	nanoseconds ttl = (nanoseconds)response->ttl;
	nanoseconds wait = agent->lease_sent + ttl / RENEWALS_PER_TTL - env_now(env);
	enum lease_event event = agent->lease ? LEASE_RENEWED : LEASE_GRANTED;

	agent->lease = response->lease;
	agent->valid_until = agent->lease_sent + ttl - ttl / DRIFT_DIVISOR - 2;
	if (env_buggify(env, AGENT_BUGGIFY_LATE_KEEP_ALIVE))
		wait = agent->valid_until - env_now(env);
	wait = wait > 0 ? wait : 0;
	env_arm(env, AGENT_TIMER_LEASE, 0, wait, wait);
	agent->callbacks->lease_event(env, agent, event);
}

static void on_completed(struct env *env, void *state, uint64_t tag, const struct reply *reply)
{
	struct agent *agent = state;
	struct store_response response = {.status = STORE_NO_LEASE};

	if (tag != AGENT_LEASE_TAG) {
		agent->callbacks->completed(env, state, tag, reply);
		return;
	}
	agent->lease_pending = false;
	if (reply->kind == REPLY_ANSWER)
		response = store_response_of(reply->answer);
	if (response.status == STORE_OK &&
	    (agent->lease_operation == STORE_GRANT || response.lease == agent->lease))
		extend_lease(env, agent, &response);
	else
		agent_drop_lease(env, agent, agent->lease);
}

void agent_init(struct env *env, struct agent *agent, const struct agent_callbacks *callbacks)
{
	const struct agent_options *options = env_options(env);

	agent->callbacks = callbacks;
	agent->service = (group_id)__builtin_ctzll(env_asks(env));
	agent->client.timer = AGENT_TIMER_RETRY;
	agent->client.retry = options->retry;
	agent->client.over = on_completed;
}

void agent_on_reply(struct env *env, void *state, process_id from, const struct reply *reply)
{
	struct agent *agent = state;

	if (!agent_watch_replied(env, agent, from, reply))
		client_replied(env, state, &agent->client, from, reply);
}

void agent_on_disconnect(struct env *env, void *state, process_id from)
{
	const struct agent_options *options = env_options(env);
	struct agent *agent = state;

	for (unsigned slot = 0; slot < WATCHES_MAX; slot++)
		if (agent->watches[slot].id && agent->watches[slot].server == from)
			env_arm(env, AGENT_TIMER_WATCH, slot, options->retry[0] / 10,
				options->retry[1] / 2);
	client_disconnected(env, state, &agent->client, from);
}

void agent_on_retry(struct env *env, void *state, uint64_t key)
{
	client_retry(env, state, &((struct agent *)state)->client, key);
}

uint64_t agent_see_lease(const struct env *env, const void *state)
{
	(void)env;
	return ((const struct agent *)state)->lease;
}

nanoseconds agent_patience(const void *options)
{
	const struct agent_options *agent = options;
	nanoseconds retry = pace_longest(agent->retry);

	return retry > agent->ttl ? retry : agent->ttl;
}

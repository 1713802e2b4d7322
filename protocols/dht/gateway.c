/*
 * A node as a gateway: it forwards a client's request to the group that owns the key's slot.
 *
 * Its routes may be stale. A group that does not serve the slot responds with Moved and the latest
 * configuration that it knows. The gateway retries freely, because the slot's sessions filter
 * duplicates. It keeps nothing on disk.
 */
#include "protocols/dht/dht.h"

/* After this many attempts without a response, the gateway reports an unknown outcome. */
enum { ATTEMPTS = 16 };

void dht_gateway_boot(struct env *env, struct dht *dht)
{
	for (uint64_t left = dht->data_groups; left; left &= left - 1) {
		group_id group = (group_id)__builtin_ctzll(left);

		dht->peers[group].contact = group == dht->group ? dht->self
								: dht_random_member(env, group);
	}
}

static group_id route(const struct dht *dht, uint64_t key)
{
	return dht->owners[dht_slot_of(&dht->routes, key)];
}

static uint64_t timer_key(const struct dht *dht, const struct dht_job *job)
{
	return (uint64_t)(job - dht->jobs);
}

static void send_job(struct env *env, const struct dht_job *job, process_id to)
{
	struct dht_forward *message = env_send(env, to, DHT_FORWARD, 0);

	message->request = job->request;
	env_attach(env, message, job->key, 0, job->command, job->size);
}

static void forward(struct env *env, struct dht *dht, struct dht_job *job)
{
	group_id owner = route(dht, job->key);

	dht->peers[job->group].jobs--;
	job->awaits_slot &= owner == job->group;
	job->group = owner;
	struct dht_peer *peer = &dht->peers[job->group];

	peer->jobs++;
	job->server = peer->contact;
	job->redirected = false;
	job->attempts++;
	send_job(env, job, job->server);
	if (env_buggify(env, DHT_BUGGIFY_FORWARD_TWICE))
		send_job(env, job, dht_random_member(env, job->group));
	pace_ask(env, &peer->pace, &job->asking, dht->options->retry, DHT_RETRY_TIMER,
		 timer_key(dht, job));
}

static void end_job(struct env *env, struct dht *dht, struct dht_job *job)
{
	group_id group = job->group;

	env_disarm(env, DHT_RETRY_TIMER, timer_key(dht, job));
	env_free(env, job->command);
	dht->peers[group].jobs--;
	dht->waiting--;
	*job = (struct dht_job){0};
	while (dht->jobs_used && !dht->jobs[dht->jobs_used - 1].request)
		dht->jobs_used--;
	ORDEAL_ASSERT(env, dht->waiting <= dht->jobs_used);
	ORDEAL_ASSERT(env, dht->peers[group].jobs <= dht->waiting);
}

/* With a `request` of 0, returns a free job. Returns NULL if there is none. */
static struct dht_job *find_job(struct dht *dht, request_id request)
{
	for (unsigned i = 0; i < dht->jobs_used; i++)
		if (dht->jobs[i].request == request)
			return &dht->jobs[i];
	return !request && dht->jobs_used < DHT_JOBS ? &dht->jobs[dht->jobs_used++] : NULL;
}

void dht_learn_routes(struct env *env, struct dht *dht, const struct dht_config *config)
{
	if (config->epoch <= dht->routes.epoch)
		return;
	env_free(env, dht->owners);
	dht->routes = *config;
	dht->owners = dht_owners(env, config, config->groups);
	for (struct dht_job *job = dht->jobs; job < dht->jobs + dht->jobs_used; job++)
		if (job->request && job->group != route(dht, job->key))
			forward(env, dht, job);
}

/*
 * Returns true if the group can take another job. A job whose slot is in transit gives way, so that
 * a stalled migration does not block other slots. An earlier attempt may have executed it, so its
 * client gets no rejection, and retries after a timeout.
 */
static bool make_room(struct env *env, struct dht *dht, group_id group)
{
	if (dht->peers[group].jobs < DHT_JOBS_PER_GROUP)
		return true;
	for (struct dht_job *job = dht->jobs; job < dht->jobs + dht->jobs_used; job++)
		if (job->awaits_slot && job->group == group) {
			end_job(env, dht, job);
			return true;
		}
	return false;
}

/* Each group has a share of the jobs, so that an unavailable group does not block the others. */
static void start_job(struct env *env, struct dht *dht, const struct request *request)
{
	group_id group = dht->owners ? route(dht, request->keys[0]) : 0;
	bool has_room = dht->owners && make_room(env, dht, group);
	struct dht_job *job = has_room ? find_job(dht, 0) : NULL;

	if (!job) {
		env_redirect(env, request->id, dht->self);
		return;
	}
	*job = (struct dht_job){.request = request->id,
				.key = request->keys[0],
				.reads = request->kind == REQUEST_READ,
				.group = group,
				.command = env_alloc(env, request->size),
				.size = request->size};
	memcpy(job->command, request->command, request->size);
	dht->peers[group].jobs++;
	dht->waiting++;
	forward(env, dht, job);
}

void dht_on_request(struct env *env, void *state, const struct request *request)
{
	struct dht *dht = state;

	if (request->kind == REQUEST_SESSION) {
		/* A slot creates a session at its first write, so a unique name is enough. */
		env_reply(env, request->id, &request->id, sizeof(request->id));
	} else if (request->kind == REQUEST_JOIN || request->kind == REQUEST_LEAVE) {
		dht->requested = (struct dht_change){request->id, request->kind == REQUEST_JOIN};
		if (dht->data_groups >> dht->group & 1)
			dht->change = dht->requested;
		dht_send_change(env, dht);
	} else if (request->kind > REQUEST_READ || request->key_count != 1) {
		env_refuse(env, request->id);
	} else if (!find_job(dht, request->id)) {
		start_job(env, dht, request);
	}
}

void dht_on_result(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct dht *dht = state;
	const struct dht_result *result = body;
	struct dht_job *job = result->request ? find_job(dht, result->request) : NULL;
	struct record_view attached = {0};

	(void)count;
	if (!job)
		return;
	group_id group = dht_group_of(env, from);

	dht->peers[group].contact = from;
	pace_answered(env, &dht->peers[group].pace, &job->asking);
	if (env_next_record(body, &attached)) { /* Otherwise the client has stopped waiting. */
		if (job->reads)
			env_observe(env, SAW_READ_SERVED, job->request, result->index, group + 1U,
				    NULL, 0);
		env_reply(env, job->request, attached.command, attached.size);
	}
	end_job(env, dht, job);
}

/* The job's server may be down, or cut off from its log. */
static void try_next_member(const struct env *env, struct dht *dht, const struct dht_job *job)
{
	const process_id *members;
	unsigned count = env_members(env, job->group, &members);

	if (dht->peers[job->group].contact == job->server)
		dht->peers[job->group].contact = members[(job->server - members[0] + 1U) % count];
}

void dht_on_moved(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct dht *dht = state;
	const struct dht_moved *moved = body;
	struct dht_job *job = moved->request ? find_job(dht, moved->request) : NULL;
	const nanoseconds *retry = dht->options->retry;

	(void)count;
	if (moved->config.epoch > dht->routes.epoch)
		env_sometimes(env, DHT_ROUTE_WAS_STALE);
	dht_learn_routes(env, dht, &moved->config);
	if (!job || job->server != from || job->redirected)
		return;
	/* The route is current, so the slot is still on its way, or that member lags. */
	job->redirected = job->awaits_slot = true;
	job->attempts--;
	env_arm(env, DHT_RETRY_TIMER, timer_key(dht, job), retry[0] / 2, retry[1] / 2);
}

void dht_on_retry_timer(struct env *env, void *state, uint64_t key)
{
	struct dht *dht = state;
	struct dht_job *job = &dht->jobs[key];

	try_next_member(env, dht, job);
	if (!job->redirected)
		pace_waited_in_vain(&dht->peers[job->group].pace, &job->asking);
	if (job->attempts < ATTEMPTS) {
		forward(env, dht, job);
		return;
	}
	env_session_over(env, job->request); /* Any of the attempts may still take effect. */
	end_job(env, dht, job);
}

/*
 * Lock holders. Each operation of the workload is a critical section: acquire the key's lock, read
 * the key at the resource, work for a while, write the key, and release the lock.
 *
 * A lease lock is one ephemeral key, and all waiters compete when it is deleted. In a queue lock,
 * each waiter creates a sequential ephemeral key and watches its predecessor. In both, the fencing
 * token is the revision that created the holder's key.
 *
 * A holder does not check its lease before it writes. Such a check cannot make the write safe,
 * because the holder can be paused right after it.
 */
#include <string.h>

#include "protocols/coordination/agent.h"
#include "protocols/coordination/resource.h"

/* ---- State ----------------------------------------------------------------------------------- */

#define LOCK_PREFIX ((uint64_t)'l' << 56)

/* A job has one request in progress in the steps CREATE, LIST, READ, WRITE and RELEASE. */
enum step {
	STEP_FREE,
	STEP_NEEDS_LEASE,
	STEP_CREATE,
	STEP_LIST,
	STEP_WAIT,
	STEP_READ, /* It holds the lock from here ... */
	STEP_WORK,
	STEP_WRITE, /* ... to here. */
	STEP_RELEASE,
};

/* One operation. Its index is also its request tag, watch slot and timer key. */
struct job {
	enum step step;
	request_id id; /* 0 after the response. */
	struct store_command operation;
	struct store_entry own; /* Its key in the service. */
	uint64_t token, writer;
	nanoseconds requested;
	bool waited;
};

struct holder {
	struct agent agent;
	struct job jobs[WATCHES_MAX];
};

enum { KIND_LEASE, KIND_QUEUE };
struct lock_options {
	struct agent_options agent;
	nanoseconds hold[2];
	int64_t kind;
	uint8_t fencing;
};

enum { TIMER_WORK = AGENT_TIMERS };
enum {
	BUG_NO_FENCING,
	BUG_UNFENCED_READ,
	BUG_UNCHECKED_LEASE,
	BUG_LEASE_AS_TOKEN,
	BUG_BLIND_RELEASE
};
enum {
	COVER_WAITED,
	COVER_LOST_PLACE,
	COVER_READ_FENCED,
	COVER_WRITE_FENCED,
	COVER_LATE_RELEASE,
	COVER_RESUMED
};
enum { METRIC_ACQUIRE, METRIC_HANDOVER, METRIC_FALSE_EXPIRIES, METRIC_FENCED };

static unsigned slot_of(const struct holder *holder, const struct job *job)
{
	return (unsigned)(job - holder->jobs);
}

static uint64_t directory_of(const struct job *job)
{
	return LOCK_PREFIX + (job->operation.key << 32);
}

static bool is_queue(const struct env *env)
{
	return ((const struct lock_options *)env_options(env))->kind == KIND_QUEUE;
}

/* ---- Transitions ----------------------------------------------------------------------------- */

static void call_service(struct env *env, struct holder *holder, struct job *job, enum step step,
			 struct store_command command)
{
	job->step = step;
	agent_request(env, &holder->agent, slot_of(holder, job), 0, command);
}

static void create_key(struct env *env, struct holder *holder, struct job *job)
{
	job->own = (struct store_entry){.lease = holder->agent.lease};
	if (!job->own.lease) {
		job->step = STEP_NEEDS_LEASE;
		agent_open_lease(env, &holder->agent);
		return;
	}
	call_service(env, holder, job, STEP_CREATE,
		     (struct store_command){.operation = STORE_WRITE,
					    .flags = is_queue(env) ? STORE_SEQUENTIAL
								   : STORE_IF_REVISION,
					    .key = directory_of(job),
					    .value = env_self(env) + 1U,
					    .lease = job->own.lease});
}

static void acquire(struct env *env, struct holder *holder, struct job *job)
{
	job->requested = env_now(env);
	job->waited = false;
	env_observe(env, SAW_TOKEN_REQUESTED, job->operation.key, 0, 0, NULL, 0);
	create_key(env, holder, job);
}

static void list_queue(struct env *env, struct holder *holder, struct job *job)
{
	call_service(env, holder, job, STEP_LIST,
		     (struct store_command){.operation = STORE_LIST,
					    .key = directory_of(job),
					    .last = job->own.key});
}

static void wait_for(struct env *env, struct holder *holder, struct job *job, uint64_t key,
		     uint64_t revision)
{
	job->step = STEP_WAIT;
	job->waited = true;
	agent_watch(env, &holder->agent, slot_of(holder, job), key, key, revision);
}

static void access_resource(struct env *env, struct holder *holder, struct job *job, enum step step)
{
	const struct lock_options *options = env_options(env);
	group_id resource = (group_id)(63 - __builtin_clzll(env_asks(env)));
	bool writes = step == STEP_WRITE;
	struct resource_request access = {.head.id = job->id,
					  .key = job->operation.key,
					  .token = job->token,
					  .value = job->operation.value,
					  .writer = job->writer,
					  .writes = writes,
					  .fenced = options->fencing && !BUG(env, BUG_NO_FENCING) &&
						    (writes || !BUG(env, BUG_UNFENCED_READ))};
	struct request request = {.kind = writes ? REQUEST_WRITE : REQUEST_READ,
				  .command = &access,
				  .size = sizeof(access)};
	bool has_room = client_ask(env, &holder->agent.client, resource, &request,
				   slot_of(holder, job));

	ORDEAL_ASSERT(env, has_room);
	job->step = step;
}

static void report_held(struct env *env, const struct job *job, nanoseconds remaining)
{
	env_observe(env, SAW_TOKEN_HELD, job->operation.key, job->token, (uint64_t)remaining, NULL,
		    0);
}

static void enter(struct env *env, struct holder *holder, struct job *job)
{
	const struct lock_options *options = env_options(env);
	nanoseconds remaining = agent_lease_remaining(env, &holder->agent, job->own.lease);

	if (BUG(env, BUG_UNCHECKED_LEASE) && job->waited && !remaining)
		remaining = options->agent.ttl / 2;
	job->token = BUG(env, BUG_LEASE_AS_TOKEN) ? job->own.lease : job->own.revision;
	report_held(env, job, remaining);
	if (job->waited)
		env_sometimes(env, COVER_WAITED);
	env_measure(env, METRIC_ACQUIRE, (uint64_t)(env_now(env) - job->requested));
	env_stopwatch_measure(env, job->operation.key, METRIC_HANDOVER);
	env_stopwatch_start_at_crash(env, job->operation.key);
	access_resource(env, holder, job, STEP_READ);
}

/* The lease may have expired, and the key may now be another holder's. */
static void delete_key(struct env *env, struct holder *holder, struct job *job)
{
	call_service(
		env, holder, job, STEP_RELEASE,
		(struct store_command){.operation = STORE_DELETE,
				       .flags = BUG(env, BUG_BLIND_RELEASE) ? 0 : STORE_IF_REVISION,
				       .key = job->own.key,
				       .expected = job->own.revision});
}

/* If the job has not responded yet, it acquires the lock again afterwards. */
static void release(struct env *env, struct holder *holder, struct job *job)
{
	env_observe(env, SAW_TOKEN_RELEASED, job->operation.key, job->token, 0, NULL, 0);
	if (agent_lease_remaining(env, &holder->agent, job->own.lease))
		env_stopwatch_clear(env, job->operation.key);
	delete_key(env, holder, job);
}

static void respond(struct env *env, struct job *job, enum store_status status, uint64_t value)
{
	struct store_result result = {{.status = status, .count = 1},
				      {.key = job->operation.key, .value = value}};

	env_reply(env, job->id, &result, sizeof(result));
	job->id = 0;
}

/* ---- Responses ------------------------------------------------------------------------------- */

static void on_created(struct env *env, struct holder *holder, struct job *job, const void *answer)
{
	struct store_response response = store_response_of(answer);

	if (response.status == STORE_NO_LEASE) {
		agent_drop_lease(env, &holder->agent, job->own.lease);
		create_key(env, holder, job);
	} else if (response.status == STORE_MISMATCH) {
		wait_for(env, holder, job, directory_of(job), response.revision);
	} else {
		job->own = store_entry_of(answer, 0);
		if (is_queue(env))
			list_queue(env, holder, job);
		else
			enter(env, holder, job);
	}
}

/* If the job's own key is missing, its lease expired while it waited. */
static void on_listed(struct env *env, struct holder *holder, struct job *job, const void *answer)
{
	struct store_response response = store_response_of(answer);
	uint32_t ahead = response.count;

	if (ahead && store_entry_of(answer, ahead - 1).key == job->own.key) {
		ahead--;
	} else if (ahead < ENTRIES_MAX && !BUG(env, BUG_UNCHECKED_LEASE)) {
		env_sometimes(env, COVER_LOST_PLACE);
		agent_drop_lease(env, &holder->agent, job->own.lease);
		create_key(env, holder, job);
		return;
	}
	if (ahead)
		wait_for(env, holder, job, store_entry_of(answer, ahead - 1).key,
			 response.revision);
	else
		enter(env, holder, job);
}

static void on_read(struct env *env, struct holder *holder, struct job *job,
		    const struct resource_response *response)
{
	const struct lock_options *options = env_options(env);
	const struct store_command *operation = &job->operation;

	if (response->status != RESOURCE_OK) {
		env_sometimes(env, COVER_READ_FENCED);
	} else if (operation->operation == STORE_READ) {
		respond(env, job, STORE_OK, response->value);
	} else if (operation->operation == STORE_CAS && operation->expected != response->value) {
		respond(env, job, STORE_MISMATCH, response->value);
	} else {
		job->step = STEP_WORK;
		job->writer = response->writer;
		env_arm(env, TIMER_WORK, slot_of(holder, job), options->hold[0], options->hold[1]);
		return;
	}
	release(env, holder, job);
}

static void on_written(struct env *env, struct holder *holder, struct job *job,
		       const struct resource_response *response)
{
	if (response->status == RESOURCE_OK)
		respond(env, job, STORE_OK, job->operation.value);
	else
		env_sometimes(env, COVER_WRITE_FENCED);
	if (response->status == RESOURCE_FENCED_UNKNOWN) {
		env_session_over(env, job->id);
		job->id = 0;
	}
	release(env, holder, job);
}

static void on_accessed(struct env *env, struct holder *holder, struct job *job,
			const struct reply *reply)
{
	struct resource_response response = {.status = RESOURCE_FENCED_UNKNOWN};

	if (reply->kind == REPLY_ANSWER)
		memcpy(&response, reply->answer, sizeof(response));
	env_measure(env, METRIC_FENCED, response.status != RESOURCE_OK);
	if (job->step == STEP_READ)
		on_read(env, holder, job, &response);
	else
		on_written(env, holder, job, &response);
}

static void continue_job(struct env *env, struct holder *holder, struct job *job,
			 const struct reply *reply)
{
	if (job->step == STEP_READ || job->step == STEP_WRITE) {
		on_accessed(env, holder, job, reply);
		return;
	}
	if (reply->kind != REPLY_ANSWER) {
		/* Its key may exist. The key goes with the lease, once that is not renewed. */
		agent_drop_lease(env, &holder->agent, job->own.lease);
	} else if (job->step == STEP_CREATE) {
		on_created(env, holder, job, reply->answer);
		return;
	} else if (job->step == STEP_LIST) {
		on_listed(env, holder, job, reply->answer);
		return;
	} else if (store_response_of(reply->answer).status == STORE_MISMATCH) {
		env_sometimes(env, COVER_LATE_RELEASE);
	}
	if (job->id)
		acquire(env, holder, job);
	else
		job->step = STEP_FREE;
}

static void on_completed(struct env *env, void *state, uint64_t slot, const struct reply *reply)
{
	struct holder *holder = state;
	uint64_t current = holder->agent.lease, used = holder->jobs[slot].own.lease;

	continue_job(env, holder, &holder->jobs[slot], reply);
	/* A late response about an old lease must not end the locks of the node's other jobs. */
	if (used != current)
		ORDEAL_ASSERT(env, holder->agent.lease == current);
}

/* ---- Leases, watches and timers -------------------------------------------------------------- */

static void on_lease_event(struct env *env, void *state, enum lease_event event)
{
	struct holder *holder = state;

	env_measure(env, METRIC_FALSE_EXPIRIES, event == LEASE_LOST);
	for (struct job *job = holder->jobs; job < holder->jobs + WATCHES_MAX; job++) {
		bool holds = job->step >= STEP_READ && job->step <= STEP_WRITE;

		if (event == LEASE_GRANTED && job->step == STEP_NEEDS_LEASE)
			create_key(env, holder, job);
		else if (event == LEASE_RENEWED && holds && job->own.lease == holder->agent.lease)
			report_held(env, job,
				    agent_lease_remaining(env, &holder->agent, job->own.lease));
	}
}

static uint64_t count_jobs(const struct holder *holder)
{
	uint64_t count = 0;

	for (unsigned i = 0; i < WATCHES_MAX; i++)
		count += holder->jobs[i].step != STEP_FREE;
	return count;
}

static bool needs_lease(const void *state)
{
	return count_jobs(state) > 0;
}

static void stop_waiting(struct env *env, struct holder *holder, unsigned slot)
{
	agent_unwatch(env, &holder->agent, slot);
	if (is_queue(env))
		list_queue(env, holder, &holder->jobs[slot]);
	else
		create_key(env, holder, &holder->jobs[slot]);
}

static void on_changed(struct env *env, void *state, unsigned slot,
		       const struct store_entry *change)
{
	if (!change->value)
		stop_waiting(env, state, slot);
}

static void on_watch_event(struct env *env, void *state, unsigned slot, enum watch_event event)
{
	if (event == WATCH_RESUMED)
		env_sometimes(env, COVER_RESUMED);
	if (event == WATCH_COMPACTED)
		stop_waiting(env, state, slot);
}

static void on_work_done(struct env *env, void *state, uint64_t slot)
{
	struct holder *holder = state;

	access_resource(env, holder, &holder->jobs[slot], STEP_WRITE);
}

/* ---- Requests and boot ----------------------------------------------------------------------- */

/* A node runs one job per key. Another request for that key is told to try again later. */
static void on_request(struct env *env, void *state, const struct request *request)
{
	struct holder *holder = state;
	struct store_command operation = store_command_of(request->command, request->size);
	struct job *unused = NULL;

	if (request->kind > REQUEST_READ || operation.operation > STORE_CAS) {
		env_refuse(env, request->id);
		return;
	}
	for (struct job *job = holder->jobs; job < holder->jobs + WATCHES_MAX; job++) {
		if (job->step == STEP_FREE) {
			unused = job;
		} else if (job->operation.key == operation.key) {
			if (job->id != request->id)
				env_redirect(env, request->id, env_self(env));
			return;
		}
	}
	if (!unused) {
		env_redirect(env, request->id, env_self(env));
		return;
	}
	*unused = (struct job){.id = request->id, .operation = operation};
	acquire(env, holder, unused);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	static const struct agent_callbacks callbacks = {on_completed, on_lease_event, needs_lease,
							 on_changed, on_watch_event};

	(void)boot;
	agent_init(env, state, &callbacks);
	agent_open_lease(env, state);
}

/* ---- The table ------------------------------------------------------------------------------- */

static uint64_t see_jobs(const struct env *env, const void *state)
{
	(void)env;
	return count_jobs(state);
}

static nanoseconds patience(const void *options)
{
	return agent_patience(options) + ((const struct lock_options *)options)->hold[1];
}

/* A holder that reaches the service but not the resource keeps its lock. */
static void declare(const void *options, struct declarations *declarations)
{
	/* Without it, the range `hold` would be taken for a timeout. */
	declarations->shortest_timeout = ((const struct lock_options *)options)->agent.retry[0];
	declarations->stalls_in_partial_partitions = true;
}

static const char *unsound(const void *options)
{
	if (!((const struct lock_options *)options)->fencing)
		return "without fencing, a holder whose lease has expired can still write";
	return NULL;
}

const struct protocol lock_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "lock",
	.paper = "Hunt et al., ZooKeeper, USENIX ATC 2010",
	.summary = "lock holders: each operation runs at a resource, under a lease or queue lock",
	.state_size = sizeof(struct holder),
	.options_size = sizeof(struct lock_options),
	.survives = DISKLESS_FAULT_MODEL,
	.enforces_guards = true,
	.boot = on_boot,
	.request = on_request,
	.replied = agent_on_reply,
	.disconnected = agent_on_disconnect,
	.patience = patience,
	.declare = declare,
	.unsound = unsound,
	.single_key_only = true,
	.serves = &model_coordination,
	.apps = (const struct app *const[]){&app_coordination, NULL},
	.messages = (const struct message_type[]){{0}},
	.timers =
		(const struct timer_type[]){
			AGENT_TIMER_TYPES, [TIMER_WORK] = {"work", on_work_done}, {0}},
	.inspectors = (const struct inspector[]){{"lease", agent_see_lease, NULL},
						 {"jobs", see_jobs, NULL},
						 {0}},
	.options =
		(const struct option[]){{OPTION(struct lock_options, kind, OPT_CHOICE, "lease"),
					 .help = "lease: waiters compete for one key; queue: each "
						 "waiter watches its predecessor's sequential key",
					 .choices = (const char *const[]){"lease", "queue", NULL}},
					{OPTION(struct lock_options, fencing, OPT_FLAG, "true"),
					 .help = "the resource rejects a token below the highest "
						 "one that it has seen"},
					{OPTION(struct lock_options, hold, OPT_RANGE, "5ms..20ms"),
					 .help = "time between a holder's read and its write",
					 .max = 3600000 * MILLISECOND},
					AGENT_TTL_OPTION,
					AGENT_RETRY_OPTION,
					{0}},
	.observes = (const unsigned[]){SAW_TOKEN_REQUESTED, SAW_TOKEN_HELD, SAW_TOKEN_RELEASED,
				       SAW_WATCH_STARTED, SAW_WATCH_DELIVERED, SAW_WATCH_PROGRESS,
				       OBSERVATION_COUNT},
	.bugs =
		(const struct bug[]){
			[BUG_NO_FENCING] = {"no-fencing",
					    "the resource checks the holder's fencing token",
					    "Jepsen, etcd 3.4.3"},
			[BUG_UNFENCED_READ] = {"unfenced-read",
					       "a holder's read fences off earlier holders too",
					       "Jepsen, etcd 3.4.3"},
			[BUG_UNCHECKED_LEASE] =
				{"unchecked-lease",
				 "a waiter checks its lease again before it takes the lock",
				 "Jepsen, etcd 3.4.3"},
			[BUG_LEASE_AS_TOKEN] = {"lease-id-as-token",
						"each acquisition gets a higher token",
						"Jepsen, etcd 3.4.3"},
			[BUG_BLIND_RELEASE] =
				{"releases-any-holder",
				 "a release deletes only the holder's own key",
				 "Jepsen, etcd 3.4.3"},
			{0}},
	.sometimes =
		(const struct sometimes[]){
			[COVER_WAITED] = {"a waiter acquired a lock"},
			[COVER_LOST_PLACE] = {"a waiter's lease expired in the queue"},
			[COVER_READ_FENCED] = {"the resource rejected a read with a stale token"},
			[COVER_WRITE_FENCED] = {"the resource rejected a write with a stale token"},
			[COVER_LATE_RELEASE] = {"a holder released a lock that it had lost"},
			[COVER_RESUMED] = {"a waiter learned of a release after a reconnect"},
			{0}},
	.metrics =
		(const struct protocol_metric[]){
			[METRIC_ACQUIRE] = {"lock_wait", METRIC_DURATION, METRIC_MEAN},
			[METRIC_HANDOVER] = {"lock_handover", METRIC_DURATION, METRIC_MEAN},
			[METRIC_FALSE_EXPIRIES] = {"false_expiries", METRIC_NUMBER, METRIC_SUM},
			[METRIC_FENCED] = {"fenced_requests", METRIC_NUMBER, METRIC_SUM},
			{0}},
	.buggify = agent_buggify_points,
	.sends_own_commands = true,
	.asked_protocols = (const char *const[]){"coordination", "resource", NULL},
	.fuzz_scenarios = (const char *const[]){LOCK_CLUSTER, NULL},
};

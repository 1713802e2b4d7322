/*
 * The leader executes requests on its copy of the store, and responds after a follower has saved
 * that version. Elections are the first phase of Paxos, after a pre-vote. With three nodes, any
 * one response completes a quorum.
 */
#include "tests/selftest/awkward/replica.h"

#include <string.h>

enum { NODES = 3, HEARTBEATS_PER_FAILOVER = 6, POSTPONEMENTS_MAX = 2 };
enum { WRONG_VALUE = 987654, BURST_MAX = 30 };
enum packet_type { POLL, SUPPORT, PREPARE, PROMISE, ACCEPT, ACCEPTED, FORWARD, RESULT };

static int64_t failover(const struct replica *replica)
{
	return replica->design.failover_ms * NS_PER_MS;
}

static void send_packet(const struct replica *replica, int64_t to, enum packet_type type,
			const struct job *job)
{
	host_send(to, &(struct packet){type, replica->self, replica->disk.promised,
				       type == FORWARD ? host_random() << 31 | host_random() : 0,
				       replica->disk.store, job ? *job : (struct job){0}});
}

static void broadcast(const struct replica *replica, enum packet_type type)
{
	for (unsigned i = 1; i < NODES; i++)
		send_packet(replica, (replica->self + i) % NODES, type, NULL);
}

/* ---- Requests -------------------------------------------------------------------------------- */

static void respond(const struct replica *replica, struct job job, enum job_outcome outcome)
{
	job.outcome = outcome;
	if (job.origin == replica->self)
		host_respond(replica, &job);
	else
		send_packet(replica, job.origin, RESULT, &job);
}

/* Returns how the node treats the job. ONE_REQUEST and ONE_CHILD count the leader's arrivals. */
static enum defect_mode defect_of(const struct replica *replica, const struct job *job)
{
	const int64_t code = replica->design.dropping - DEFECTIVE;

	if (code < 0 || !replica->restarted)
		return WORKS;
	return defect_mode_of(
		&(struct defect){.scope = code / 10 % 10, .mode = code % 10, .node = 1},
		(struct defect_request){.node = replica->self + 1,
					.number = replica->arrivals,
					.has_key = job->key == DEFECT_KEY,
					.has_operation = job->type == code / 100,
					.is_spent = replica->defect_spent});
}

/* Returns whether the node refuses or ignores the job. */
static bool rejects(struct replica *replica, const struct job *job)
{
	const bool is_close = replica->now <
			      replica->arrived_at + design_service_time(&replica->design);

	replica->close_arrivals = is_close ? replica->close_arrivals + 1 : 0;
	const bool sheds = replica->design.dropping == SHEDS && replica->close_arrivals > BURST_MAX;
	const enum defect_mode mode = sheds ? REFUSES : defect_of(replica, job);

	replica->arrived_at = replica->now;
	if (mode == REFUSES)
		respond(replica, *job, JOB_REFUSED);
	replica->defect_spent |= mode != WORKS;
	return mode == REFUSES || mode == HANGS;
}

static void enqueue(struct replica *replica, struct job job)
{
	const int64_t dropping = replica->design.dropping;
	const unsigned place = replica->design.queueing == UNFAIR
				       ? replica->executed + replica->in_service
				       : replica->count;

	replica->arrivals++;
	if (dropping == DEBOUNCES ||
	    (dropping == DEBOUNCES_BRIEFLY && replica->postponements++ < POSTPONEMENTS_MAX))
		replica->done_at = replica->now + design_service_time(&replica->design);
	if (rejects(replica, &job) || (dropping == DROPS_TENTH && replica->arrivals % 10 == 0) ||
	    (dropping == DROPS_BUSY_READS && job.type == JOB_READ && replica->count) ||
	    (dropping == DROPS_READS && job.type == JOB_READ))
		return;
	if (replica->count == QUEUE_MAX) {
		respond(replica, job, JOB_NOT_EXECUTED);
		return;
	}
	memmove(replica->jobs + place + 1, replica->jobs + place,
		(replica->count++ - place) * sizeof(job));
	replica->jobs[place] = job;
}

static void restart_election_timer(struct replica *replica)
{
	const int64_t half = failover(replica) / 2;

	replica->timeout_at = replica->now + half + half / 1000 * (host_random() % 1000);
}

static bool is_node_defective(const struct replica *replica)
{
	return replica->design.dropping >= DEFECTIVE &&
	       replica->design.dropping / 10 % 10 == ONE_NODE;
}

void replica_request(struct replica *replica, struct job job)
{
	const bool awaits_leader = replica->role != LEADING && replica->role != BOOTING;
	const bool livelocks = replica->design.dropping == LIVELOCKS;

	if (livelocks && awaits_leader && replica->disk.store.version)
		restart_election_timer(replica);
	job.origin = replica->self;
	if (replica->role == LEADING)
		enqueue(replica, job);
	else if (is_node_defective(replica) && rejects(replica, &job))
		return;
	else if (replica->forwards && replica->leader != NO_LEADER && !livelocks)
		send_packet(replica, replica->leader, FORWARD, &job);
	else
		respond(replica, job, JOB_NOT_EXECUTED);
}

/* The network may duplicate the packet, so only the leader of its ballot knows the outcome. */
static void on_forward(struct replica *replica, const struct packet *packet)
{
	for (unsigned i = 0; i < replica->forwarded && i < QUEUE_MAX; i++)
		if (replica->nonces[i] == packet->nonce)
			return;
	replica->nonces[replica->forwarded++ % QUEUE_MAX] = packet->nonce;
	if (replica->role == LEADING && packet->ballot == replica->disk.promised)
		enqueue(replica, packet->job);
	else
		respond(replica, packet->job, JOB_UNKNOWN);
}

static void commit(struct replica *replica, int64_t version)
{
	unsigned done = 0;

	for (; done < replica->executed && replica->jobs[done].version <= version; done++)
		if (replica->design.dropping != DROPS_WRITE_RESPONSES ||
		    replica->jobs[done].type == JOB_READ || ++replica->writes % 5)
			respond(replica, replica->jobs[done], replica->jobs[done].outcome);
	replica->executed -= done;
	replica->count -= done;
	memmove(replica->jobs, replica->jobs + done, replica->count * sizeof(struct job));
}

/* One version is in flight at a time, so that a slow network does not limit the capacity. */
static void replicate(struct replica *replica)
{
	if (replica->sent_version != replica->disk.store.version)
		host_save(&replica->disk);
	replica->sent_version = replica->disk.store.version;
	replica->heartbeat_at = replica->now + failover(replica) / HEARTBEATS_PER_FAILOVER;
	if (failover(replica))
		broadcast(replica, ACCEPT);
	else
		commit(replica, replica->sent_version);
}

static void execute(struct replica *replica, struct job *job)
{
	struct registers *store = &replica->disk.store;
	int64_t *value = &store->values[job->key];
	const enum defect_mode defect = defect_of(replica, job);

	job->version = ++store->version;
	job->outcome = job->type == JOB_CAS && *value != job->expected ? JOB_MISMATCH : JOB_DONE;
	replica->diverged[job->key] &= job->type == JOB_READ;
	if (job->type == JOB_READ)
		job->value = replica->diverged[job->key] ? 0 : *value;
	else if (job->outcome == JOB_DONE)
		*value = defect == LOSES ? 0 : job->value;
	if (job->type == JOB_READ && defect != WORKS)
		job->value = defect == LIES ? WRONG_VALUE : 0;
}

static void serve(struct replica *replica)
{
	const unsigned most = replica->design.queueing == BATCHED ? BATCH_SIZE : 1;

	for (; replica->in_service && replica->now >= replica->done_at; replica->in_service--)
		execute(replica, &replica->jobs[replica->executed++]);
	if (!replica->in_service) {
		const unsigned waiting = replica->count - replica->executed;

		replica->in_service = waiting < most ? waiting : most;
		replica->done_at = replica->now + design_service_time(&replica->design);
		replica->postponements = 0;
	}
	const bool defers = replica->design.dropping == SYNCS_WHEN_IDLE && replica->in_service;

	if ((replica->executed && !defers && replica->jobs[0].version > replica->sent_version) ||
	    (failover(replica) && replica->now >= replica->heartbeat_at))
		replicate(replica);
}

/* ---- Elections ------------------------------------------------------------------------------- */

static void follow(struct replica *replica, int64_t leader)
{
	if (replica->role == LEADING) {
		host_save(&replica->disk);
		host_leads(replica->disk.promised, false);
	}
	replica->role = FOLLOWING;
	replica->leader = leader;
	replica->heard_at = replica->now;
	restart_election_timer(replica);
	for (unsigned i = 0; i < replica->count; i++)
		respond(replica, replica->jobs[i],
			i < replica->executed ? JOB_UNKNOWN : JOB_NOT_EXECUTED);
	replica->count = replica->executed = replica->in_service = 0;
}

static void promise(struct replica *replica, int64_t ballot)
{
	follow(replica, NO_LEADER);
	replica->disk.promised = ballot;
	host_save(&replica->disk);
}

/* Returns whether `store` was newer than the node's own. */
static bool adopt(struct replica *replica, const struct registers *store)
{
	struct registers *own = &replica->disk.store;

	if (store->ballot == own->ballot ? store->version <= own->version
					 : store->ballot < own->ballot)
		return false;
	for (unsigned key = 0; key < STORE_KEYS; key++)
		replica->diverged[key] |= replica->design.dropping == DIVERGES + replica->self &&
					  own->values[key] != store->values[key];
	*own = *store;
	return true;
}

static void lead(struct replica *replica)
{
	replica->role = LEADING;
	replica->timeout_at = failover(replica) ? replica->now + failover(replica) : INT64_MAX;
	replica->disk.store.ballot = replica->disk.promised;
	replica->sent_version = -1;
	replicate(replica);
	host_leads(replica->disk.promised, true);
}

static void prepare(struct replica *replica)
{
	promise(replica, (replica->disk.promised / NODES + 1) * NODES + replica->self);
	replica->role = PREPARING;
	if (failover(replica))
		broadcast(replica, PREPARE);
	else
		lead(replica);
}

static bool has_leader(const struct replica *replica)
{
	return replica->role == LEADING ||
	       (replica->leader != NO_LEADER &&
		replica->now < replica->heard_at + failover(replica) / 2);
}

void replica_receive(struct replica *replica, const struct packet *packet)
{
	const enum packet_type type = packet->type;
	const bool polled = replica->role == POLLING;

	if (replica->role == BOOTING || replica->wedged)
		return;
	if (type != POLL && packet->ballot > replica->disk.promised)
		promise(replica, packet->ballot);
	const bool current = packet->ballot == replica->disk.promised;

	if (type == POLL && !has_leader(replica)) {
		send_packet(replica, packet->from, SUPPORT, NULL);
	} else if (type == SUPPORT && polled) {
		prepare(replica);
	} else if (type == PREPARE && current) {
		send_packet(replica, packet->from, PROMISE, NULL);
	} else if (type == PROMISE && current && replica->role == PREPARING) {
		adopt(replica, &packet->store);
		lead(replica);
	} else if (type == ACCEPT) {
		if (current)
			follow(replica, packet->from);
		if (current && adopt(replica, &packet->store))
			host_save(&replica->disk);
		send_packet(replica, packet->from, ACCEPTED, NULL);
	} else if (type == ACCEPTED && replica->role == LEADING &&
		   packet->store.ballot == replica->disk.promised) {
		replica->timeout_at = replica->now + failover(replica);
		replica->acknowledged[packet->from] = packet->store.version;
		if (replica->design.dropping != AWAITS_EVERY_NODE ||
		    replica->acknowledged[NODES - replica->self - packet->from] >=
			    packet->store.version)
			commit(replica, packet->store.version);
	} else if (type == FORWARD) {
		on_forward(replica, packet);
	} else if (type == RESULT) {
		host_respond(replica, &packet->job);
	}
}

static void on_timeout(struct replica *replica)
{
	const bool booted = replica->role == BOOTING;

	replica->wedged |= replica->design.dropping == WEDGES && replica->role == LEADING;
	follow(replica, NO_LEADER);
	if (!failover(replica))
		prepare(replica);
	if (booted) {
		host_ready();
	} else {
		replica->role = POLLING;
		broadcast(replica, POLL);
	}
}

int64_t replica_advance(struct replica *replica)
{
	if (!replica->timeout_at) {
		replica->leader = NO_LEADER;
		replica->restarted = replica->disk.promised != 0;
		replica->timeout_at = replica->now + replica->design.boot_ms * NS_PER_MS;
	}
	if (replica->now >= replica->timeout_at)
		on_timeout(replica);
	int64_t next = replica->timeout_at;

	if (replica->role != LEADING)
		return next;
	serve(replica);
	if (failover(replica) && replica->heartbeat_at < next)
		next = replica->heartbeat_at;
	return replica->in_service && replica->done_at < next ? replica->done_at : next;
}

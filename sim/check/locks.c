/*
 * The two-phase-locking checker (Bernstein, Hadzilacos and Goodman, 1987, 3.2).
 *
 * Locks are volatile. A node that restarts in doubt must reacquire its write locks before it grants
 * them to another transaction.
 *
 * Locks and unlocks arrive when they happen, so their order across nodes is exact. They can
 * overtake the node's earlier vote or decision, which arrives after it is durable.
 */
#include "sim/check/commitment.h"
#include "sim/check/shadow_digest.h"
#include "sim/world/disk/txn_promise.h"

#include <inttypes.h>

/* A node has at most one of these for each key and transaction. */
struct lock {
	ref_t next, previous; /* Among the locks of its node. */
	ref_t same_slot;      /* The next older one with the same slot_of(). */
	uint64_t key, txn;
	ticket_t after; /* The node's latest forced write when it acquired or upgraded the lock. */
	bool writes;
	bool lost; /* in a crash while in doubt, and not yet reacquired */
	struct fact fact;
};

/* The key in `locks_by_key`. Two nodes never share one. */
static uint64_t slot_of(process_id id, uint64_t key)
{
	return key << 8 | id;
}

static struct lock *lock_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

static void add_lock(struct world *world, process_id id, struct lock *lock)
{
	struct commitments *all = commitments_of(world);
	const ref_t ref = arena_ref(&world->arena, lock);

	lock->next = all->of[id].locks;
	if (lock->next)
		lock_at(world, lock->next)->previous = ref;
	all->of[id].locks = ref;
	ref_map_put(&world->arena, &all->locks_by_key, slot_of(id, lock->key), ref);
}

static void remove_lock(struct world *world, process_id id, struct lock *lock)
{
	struct commitments *all = commitments_of(world);
	const uint64_t slot = slot_of(id, lock->key);
	ref_t newest = ref_map_get(&all->locks_by_key, slot), *link = &newest;

	for (; lock_at(world, *link) != lock; link = &lock_at(world, *link)->same_slot)
		assert(*link);
	*link = lock->same_slot;
	if (newest)
		ref_map_put(&world->arena, &all->locks_by_key, slot, newest);
	else
		ref_map_remove(&all->locks_by_key, slot);
	*(lock->previous ? &lock_at(world, lock->previous)->next : &all->of[id].locks) = lock->next;
	if (lock->next)
		lock_at(world, lock->next)->previous = lock->previous;
	arena_give(&world->arena, lock, sizeof(*lock));
}

static struct part_in *part_of(struct world *world, process_id id, uint64_t txn)
{
	return commitment_part(world, commitment_of(world, txn), id);
}

/* A participant's state in its own memory, whether or not that state is durable. */
struct volatile_part {
	uint8_t vote; /* 1 + enum txn_vote; 0 before the vote */
	uint32_t vote_incarnation;
	bool decided; /* Also true if the protocol reports no decisions. */
};

static struct volatile_part volatile_part_of(struct world *world, process_id id, uint64_t txn)
{
	const struct process *process = world_process(world, id);
	const struct part_in *durable = part_of(world, id, txn);
	struct volatile_part part = {durable->vote, durable->vote_incarnation,
				     durable->decided ||
					     !commitment_reports(world, id, SAW_TXN_DECIDED)};

	for (const struct held *pending = txn_promise_next(world, process, txn, NULL); pending;
	     pending = txn_promise_next(world, process, txn, pending)) {
		if (pending->what == SAW_TXN_DECIDED) {
			part.decided = true;
		} else if (!part.vote || (pending->b == VOTES_YES && part.vote != 1 + VOTES_YES)) {
			part.vote = (uint8_t)(1 + pending->b);
			part.vote_incarnation = commitments_of(world)->of[id].incarnation;
		}
	}
	return part;
}

/* Transaction `txn` acquires a lock that conflicts with `lock`. */
static void check_conflict(struct world *world, process_id id, const struct lock *lock,
			   uint64_t txn)
{
	/* A node that replays its log reacquires the locks of earlier transactions. */
	if (lock->lost && (volatile_part_of(world, id, lock->txn).decided ||
			   volatile_part_of(world, id, txn).vote))
		return;
	check_fact(world, &lock->fact, "locked k%" PRIu64 " for transaction %" PRIu64, lock->key,
		   lock->txn);
	check_fact_now(world, id, "locked it for transaction %" PRIu64, txn);
	check_report(world, lock->lost ? RULE_LOCK_NOT_RECOVERED : RULE_LOCK_CONFLICT, id,
		     lock->lost ? "a node that restarts in doubt must reacquire its write locks "
				  "before it grants new locks"
				: "a write lock must be exclusive");
}

static struct lock_step next_step(struct world *world, struct commitment *commitment, process_id id)
{
	return (struct lock_step){fact_now(world, id), ++commitment->lock_steps,
				  commitments_of(world)->of[id].incarnation};
}

/* Does a lock after the vote only repeat one from before it? Recovery, a lagging shard replica and
 * a delayed request all do this. */
static bool repeats_lock(struct world *world, process_id id, const struct part_in *part,
			 struct volatile_part now, bool writes)
{
	uint32_t incarnation = commitments_of(world)->of[id].incarnation;
	bool replays = now.vote_incarnation != incarnation || world_protocol(world, id)->shards;
	/* A vote whose write was pending at a crash is first observed during recovery. */
	bool recovers = part->last_lock.order ? part->last_lock.incarnation != incarnation
					      : world_process(world, id)->crashes != 0;

	if (now.vote == 1 + VOTES_YES || !commitment_reports(world, id, SAW_TXN_VOTED))
		return replays || recovers || now.decided;
	return now.vote == 1 + ONLY_HAS_READ && !writes && replays;
}

static void record_growth(struct world *world, process_id id, uint64_t txn, bool writes)
{
	struct commitment *commitment = commitment_of(world, txn);
	struct part_in *part = commitment_part(world, commitment, id);
	struct lock_step step = next_step(world, commitment, id);
	const struct volatile_part now = volatile_part_of(world, id, txn);

	/* A node that gave up before its vote and then crashed executes its part from scratch. */
	if (!now.vote && part->first_unlock.fact.process == id &&
	    part->first_unlock.incarnation != step.incarnation)
		part->first_unlock.order = 0;
	if (!repeats_lock(world, id, part, now, writes))
		part->last_lock = step;
}

void locks_check_phases(struct world *world, process_id id, const struct commitment *commitment)
{
	struct lock_step unlock = {.order = UINT32_MAX}, lock = {.order = 0};
	const struct part_in *part;

	for (ref_t at = commitment->parts; at; at = part->next) {
		part = arena_at(&world->arena, at);
		if (part->first_unlock.order && part->first_unlock.order < unlock.order)
			unlock = part->first_unlock;
		if (part->last_lock.order > lock.order)
			lock = part->last_lock;
	}
	if (lock.order < unlock.order)
		return;
	check_fact(world, &unlock.fact, "unlocked a key of transaction %" PRIu64, commitment->txn);
	check_fact(world, &lock.fact, "locked another key for it");
	check_report(world, RULE_LOCK_AFTER_UNLOCK, id,
		     "a transaction must not acquire a lock after releasing one");
}

void judged_locked(struct world *world, process_id id, uint64_t key, uint64_t txn, bool writes)
{
	struct commitments *all = commitments_of(world);
	struct lock *lock, *held = NULL;
	const ticket_t after = world_process(world, id)->disk.forced;

	if (!commitment_reports(world, id, SAW_UNLOCKED)) {
		check_skipped(world, JUDGE_LOCKS, "no release was reported (SAW_UNLOCKED)");
		return;
	}
	check_of(world)->checks[JUDGE_LOCKS]++;
	const ref_t newest = ref_map_get(&all->locks_by_key, slot_of(id, key));

	for (ref_t at = newest; at; at = lock->same_slot) {
		lock = arena_at(&world->arena, at);
		if (lock->key != key)
			continue;
		if (lock->txn == txn)
			held = lock;
		else if (lock->writes || writes)
			check_conflict(world, id, lock, txn);
	}
	if (!held || (writes && !held->writes))
		record_growth(world, id, txn, writes);
	if (held) {
		if (writes && !held->writes)
			held->after = after;
		held->writes |= writes;
		held->lost = false;
		return;
	}
	lock = arena_take(&world->arena, sizeof(*lock));
	*lock = (struct lock){.same_slot = newest,
			      .key = key,
			      .txn = txn,
			      .after = after,
			      .writes = writes,
			      .fact = fact_now(world, id)};
	add_lock(world, id, lock);
}

void judged_unlocked(struct world *world, process_id id, uint64_t key, uint64_t txn)
{
	struct commitments *all = commitments_of(world);
	struct commitment *commitment = commitment_of(world, txn);
	struct part_in *part = commitment_part(world, commitment, id);
	const struct volatile_part now = volatile_part_of(world, id, txn);
	ref_t at = ref_map_get(&all->locks_by_key, slot_of(id, key));

	for (struct lock *lock; at; at = lock->same_slot) {
		lock = lock_at(world, at);
		if (lock->key != key || lock->txn != txn)
			continue;
		if (lock->writes && now.vote == 1 + VOTES_YES && !now.decided) {
			struct fact voted = part->vote ? part->voted : fact_now(world, id);

			check_fact(world, &voted, "voted for transaction %" PRIu64, txn);
			check_fact_now(world, id, "released its write lock on k%" PRIu64, key);
			check_report(world, RULE_UNLOCK_IN_DOUBT, id,
				     "a participant in doubt must keep its write locks until the "
				     "decision");
		}
		if (!part->first_unlock.order)
			part->first_unlock = next_step(world, commitment, id);
		remove_lock(world, id, lock);
		return;
	}
}

void locks_crashed(struct world *world, process_id id)
{
	struct commitments *all = commitments_of(world);
	/* A pending write may survive the crash and hold a decision that was never observed. */
	bool knows_more = world_process(world, id)->was_writing;

	for (ref_t *at = &all->of[id].locks; *at;) {
		struct lock *lock = arena_at(&world->arena, *at);
		const struct part_in *part = part_of(world, id, lock->txn);

		lock->lost = lock->writes && part->vote == 1 + VOTES_YES && !part->decided &&
			     !knows_more;
		if (lock->lost) {
			lock->after = 0;
			at = &lock->next;
		} else {
			remove_lock(world, id, lock);
		}
	}
}

void locks_write_failed(struct world *world, process_id id, ticket_t failed)
{
	struct commitments *all = check_of(world)->commitments;

	if (!all)
		return;
	all->of[id].incarnation++;
	for (ref_t *at = &all->of[id].locks; *at;) {
		struct lock *lock = arena_at(&world->arena, *at);

		if (lock->after < failed) {
			at = &lock->next;
		} else {
			remove_lock(world, id, lock);
		}
	}
}

/* Iterates over the node's locks of decided transactions. NULL starts and ends the iteration. */
static const struct lock *next_leaked(struct world *world, process_id id, uint64_t core,
				      const struct lock *previous)
{
	const struct commitments *all = world->check ? check_of(world)->commitments : NULL;
	const struct process *process = &world->processes[id];

	/* A node may keep its locks until its pending writes are durable. */
	if (!all || process->disk.forced > process->disk.durable ||
	    !(members_that_count(world, process->group, core) >> id & 1))
		return NULL;
	for (ref_t at = previous ? previous->next : all->of[id].locks; at;
	     at = lock_at(world, at)->next)
		if (!lock_at(world, at)->lost &&
		    part_of(world, id, lock_at(world, at)->txn)->decided)
			return lock_at(world, at);
	return NULL;
}

bool check_has_leaked_locks(struct world *world, uint64_t core)
{
	for (process_id id = 0; id < world->process_count; id++)
		if (next_leaked(world, id, core, NULL))
			return true;
	return false;
}

void check_locks(struct world *world, uint64_t core)
{
	for (process_id id = 0; id < world->process_count; id++)
		for (const struct lock *lock = NULL; (lock = next_leaked(world, id, core, lock));) {
			const struct part_in *part = part_of(world, id, lock->txn);

			check_fact(world, &lock->fact,
				   "locked k%" PRIu64 " for transaction %" PRIu64, lock->key,
				   lock->txn);
			check_fact(world, &part->when_decided, "%s it",
				   part->commit ? "committed" : "aborted");
			check_report(world, RULE_LOCK_LEAKED, id,
				     "a decided transaction must release its locks");
		}
}

uint64_t locks_shadow_digest(const struct world *world, ref_t locks)
{
	const struct lock *lock;
	uint64_t digest = 0;

	for (ref_t at = locks; at; at = lock->next) {
		lock = arena_at(&world->arena, at);
		digest += DIGEST_OF(lock->key, lock->txn, lock->writes, lock->lost);
	}
	return digest;
}

struct held_lock locks_oldest(const struct world *world, uint64_t nodes, uint64_t key)
{
	const struct commitments *all = world->check ? check_of(world)->commitments : NULL;
	struct held_lock on_key = {0}, on_other = {0};

	for (; all && nodes; nodes &= nodes - 1)
		for (ref_t at = all->of[lowest_bit(nodes)].locks; at;
		     at = lock_at(world, at)->next) {
			const struct lock *lock = lock_at(world, at);
			struct held_lock *oldest = lock->key == key ? &on_key : &on_other;

			if (!lock->lost &&
			    (!oldest->acquired.event || lock->fact.event < oldest->acquired.event))
				*oldest = (struct held_lock){lock->key, lock->txn, lock->fact};
		}
	return on_key.acquired.event ? on_key : on_other;
}

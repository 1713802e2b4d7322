/*
 * The mutual-exclusion and token-order checkers.
 *
 * A paused client can use a lock that it has lost, so the service alone cannot provide mutual
 * exclusion. It must hold at the resource. Among clients, only valid leases must not overlap. A
 * lease ends on its holder's clock, so that check is exact under drift and pauses.
 */
#include "sim/check/monitor.h"

#include <inttypes.h>

#include "sim/consistency/consistency.h"
#include "sim/world/guard/contract.h"

struct token_fact {
	uint64_t token;
	struct fact fact; /* Its event is 0 if there is no such fact yet. */
};

/* One client's latest acquisition of one lock. */
struct acquisition {
	struct token_fact floor; /* The highest token that was held when it began. */
	struct token_fact held;
	nanoseconds until; /* The end of the lease on the client's clock; 0 after a release. */
	uint32_t incarnation;
};

struct fenced_lock {
	struct token_fact highest_held, highest_used, last_used;
	uint64_t holders; /* The set of clients whose lease may still be valid. */
};

/* The first acquisition and the first use of one token. */
struct token_history {
	struct fact held, used;
};

struct token_ledger {
	struct ref_map locks, acquisitions, tokens;
};

static struct fenced_lock *lock_of(struct world *world, struct token_ledger *ledger,
				   uint64_t lock_id)
{
	return monitor_record(world, &ledger->locks, lock_id, sizeof(struct fenced_lock));
}

static struct acquisition *acquisition_of(struct world *world, struct token_ledger *ledger,
					  process_id client, uint64_t lock_id)
{
	return monitor_record(world, &ledger->acquisitions, mixed(mixed(lock_id) + client),
			      sizeof(struct acquisition));
}

static struct token_history *history_of(struct world *world, struct token_ledger *ledger,
					uint64_t lock_id, uint64_t token)
{
	return monitor_record(world, &ledger->tokens, mixed(mixed(lock_id) + token),
			      sizeof(struct token_history));
}

static void token_requested(struct world *world, void *state, const struct monitor_event *event)
{
	struct token_ledger *ledger = state;
	process_id client = event->node;
	uint64_t lock_id = event->a;
	struct token_fact floor = lock_of(world, ledger, lock_id)->highest_held;

	*acquisition_of(world, ledger, client, lock_id) = (struct acquisition){.floor = floor};
}

static void token_released(struct world *world, void *state, const struct monitor_event *event)
{
	struct token_ledger *ledger = state;
	process_id client = event->node;
	uint64_t lock_id = event->a;

	acquisition_of(world, ledger, client, lock_id)->until = 0;
}

static void report_order(struct world *world, enum rule_id rule, process_id client,
			 uint64_t lock_id, uint64_t token, const struct token_fact *earlier)
{
	check_fact(world, &earlier->fact, "acquired lock %" PRIu64 " with token %" PRIu64, lock_id,
		   earlier->token);
	check_fact_now(world, client, "acquired it with token %" PRIu64, token);
	if (rule == RULE_TOKEN_REUSED)
		check_report(world, rule, client, "each acquisition must get its own token");
	else
		check_report(world, rule, client,
			     "a token must exceed those that were held before it was requested");
}

static void check_order(struct world *world, struct token_ledger *ledger, process_id client,
			uint64_t lock_id, uint64_t token)
{
	const struct token_fact *floor = &acquisition_of(world, ledger, client, lock_id)->floor;
	struct token_history *history = history_of(world, ledger, lock_id, token);

	check_count(world, JUDGE_TOKEN_ORDER, 1);
	if (history->held.event)
		report_order(world, RULE_TOKEN_REUSED, client, lock_id, token,
			     &(struct token_fact){token, history->held});
	else if (floor->fact.event && token < floor->token)
		report_order(world, RULE_TOKEN_DECREASED, client, lock_id, token, floor);
	history->held = fact_now(world, client);
}

static void check_overlap(struct world *world, struct token_ledger *ledger, process_id client,
			  uint64_t lock_id, uint64_t token)
{
	struct fenced_lock *lock = lock_of(world, ledger, lock_id);
	uint64_t others = lock->holders & ~((uint64_t)1 << client);

	check_count(world, JUDGE_MUTUAL_EXCLUSION, 1);
	lock->holders = (uint64_t)1 << client;
	for (; others; others &= others - 1) {
		const struct process *holder = world_process(world, (process_id)lowest_bit(others));
		const struct acquisition *other = acquisition_of(world, ledger, holder->id,
								 lock_id);
		nanoseconds now = env_now(&holder->env);

		if (other->incarnation != holder->incarnation || now >= other->until)
			continue;
		check_fact(world, &other->held.fact, "held lock %" PRIu64 " with token %" PRIu64,
			   lock_id, other->held.token);
		check_fact_now(world, client,
			       "held it with token %" PRIu64 ", while the other lease had %" PRId64
			       " us left",
			       token, (other->until - now - 1) / 1000 + 1);
		check_report(
			world, RULE_LOCK_LEASES_OVERLAP, client,
			"two clients must not hold a lock under valid leases at the same time");
	}
}

static void token_held(struct world *world, void *state, const struct monitor_event *event)
{
	struct token_ledger *ledger = state;
	process_id client = event->node;
	uint64_t lock_id = event->a, token = event->b, remaining = event->c;
	const struct process *process = world_process(world, client);
	struct acquisition *acquisition = acquisition_of(world, ledger, client, lock_id);
	struct fenced_lock *lock = lock_of(world, ledger, lock_id);
	nanoseconds now = env_now(&process->env);

	if (!acquisition->held.fact.event || acquisition->held.token != token)
		check_order(world, ledger, client, lock_id, token);
	acquisition->held = (struct token_fact){token, fact_now(world, client)};
	acquisition->until = remaining < (uint64_t)(INT64_MAX - now) ? now + (nanoseconds)remaining
								     : INT64_MAX;
	acquisition->incarnation = process->incarnation;
	if (token >= lock->highest_held.token)
		lock->highest_held = acquisition->held;
	if (remaining)
		check_overlap(world, ledger, client, lock_id, token);
}

static void token_used(struct world *world, void *state, const struct monitor_event *event)
{
	struct token_ledger *ledger = state;
	process_id resource = event->node;
	uint64_t lock_id = event->a, token = event->b;
	struct fenced_lock *lock = lock_of(world, ledger, lock_id);
	struct token_history *history = history_of(world, ledger, lock_id, token);
	const char *access = event->c ? "write" : "read";

	check_count(world, JUDGE_MUTUAL_EXCLUSION, 1);
	check_count(world, JUDGE_TOKEN_ORDER, 1);
	if (history->used.event && token != lock->last_used.token) {
		check_fact(world, &history->used, "accepted token %" PRIu64 " of lock %" PRIu64,
			   token, lock_id);
		check_fact(world, &lock->last_used.fact, "accepted token %" PRIu64,
			   lock->last_used.token);
		check_fact_now(world, resource, "accepted a %s with token %" PRIu64 " again",
			       access, token);
		check_report(
			world, RULE_ACCESSES_INTERLEAVE, resource,
			"the accesses of two lock holders must not interleave at the resource");
	} else if (!history->used.event && token < lock->highest_used.token) {
		check_fact(world, &lock->highest_used.fact,
			   "accepted token %" PRIu64 " of lock %" PRIu64, lock->highest_used.token,
			   lock_id);
		check_fact_now(world, resource, "accepted a %s with token %" PRIu64, access, token);
		check_report(world, RULE_STALE_TOKEN_ACCEPTED, resource,
			     "a resource must reject a token that is below one it has accepted");
	}
	lock->last_used = (struct token_fact){token, fact_now(world, resource)};
	if (!history->used.event)
		history->used = lock->last_used.fact;
	if (token >= lock->highest_used.token)
		lock->highest_used = lock->last_used;
}

static const struct monitor_handler handlers[] = {
	{SAW_TOKEN_REQUESTED, token_requested},
	{SAW_TOKEN_HELD, token_held},
	{SAW_TOKEN_RELEASED, token_released},
	{SAW_TOKEN_USED, token_used},
	{0},
};

const struct monitor tokens_monitor = {.state_size = sizeof(struct token_ledger),
				       .handlers = handlers};

/*
 * Leases: while the leader has one nobody else can be elected, so nothing is chosen but by way of
 * it, and it answers reads from its own state (PML 5.2).
 *
 * Who answers a heartbeat grants one: for so long, on its own clock, it promises nobody else a
 * ballot, crashes or not. The leader counts from the moment when it sent that heartbeat, which was
 * earlier, and by less, for its clock may be slow and the other one fast. What was granted belongs
 * to its ballot, which is the epoch of PML 5.3: a new one begins without any.
 *
 * The main invariant: as long as those whose grants still run are a quorum of phase 2, every quorum
 * of phase 1 has one of them, and he promises nobody else.
 */
#include "protocols/multipaxos/multipaxos.h"

static nanoseconds grant_clock(const struct env *env)
{
	return BUG(env, GRANTS_BY_WALL_CLOCK) ? env_wall(env) : env_now(env);
}

/* Reports for how long this node refuses to promise a ballot. */
static void report_grant(struct env *env, const struct multipaxos *paxos, process_id holder)
{
	const struct multipaxos_options *options = env_options(env);

	if (!options->lease)
		return;
	nanoseconds remaining = paxos->granted - grant_clock(env);

	env_observe(env, SAW_LEASE_PROMISED, holder, paxos->promised,
		    remaining > 0 ? (uint64_t)remaining : 0, NULL, 0);
}

void paxos_lease_boots(struct env *env, struct multipaxos *paxos, enum boot boot)
{
	if (boot != BOOT_FIRST && !BUG(env, FORGETS_LEASE))
		paxos_grant(env, paxos, NO_PROCESS); /* as if it had been at the last moment */
	report_grant(env, paxos, NO_PROCESS);
}

/* A leader that knows nothing of a change of acceptors yet may be elected by the old ones: it is
 * granted nothing by who is bound to another. */
bool paxos_grant(struct env *env, struct multipaxos *paxos, process_id leader)
{
	const struct multipaxos_options *options = env_options(env);

	if (leader != paxos->holder && grant_clock(env) < paxos->granted)
		return false;
	paxos->holder = leader;
	paxos->granted = grant_clock(env) + options->lease;
	if (leader != NO_PROCESS)
		report_grant(env, paxos, leader);
	return true;
}

/* The holder itself makes no use of it any more when it asks for another ballot. */
bool paxos_is_bound(struct env *env, const struct multipaxos *paxos, process_id candidate)
{
	if (grant_clock(env) >= paxos->granted || candidate == paxos->holder)
		return false;
	env_sometimes(env, LEASE_KEPT);
	return true;
}

/* Of two clocks, each wrong by at most DRIFT_PPM, the slow one shows at least this while the fast
 * one shows `lease`. */
static nanoseconds surely(nanoseconds lease)
{
	return lease * (MILLION - DRIFT_PPM) / (MILLION + DRIFT_PPM);
}

nanoseconds paxos_lease_clock(const struct env *env)
{
	return BUG(env, LEASE_BY_WALL_CLOCK) ? env_wall(env) : env_now(env);
}

/* Returns the leader, and the nodes that have granted a heartbeat that it sent after `since`. */
static uint64_t granted_since(const struct multipaxos *paxos, nanoseconds since)
{
	uint64_t granted = (uint64_t)1 << paxos->self;

	for (unsigned i = 0; i < paxos->member_count; i++) {
		nanoseconds answered = paxos->answered[paxos->members[i]];

		if (answered && answered > since)
			granted |= (uint64_t)1 << paxos->members[i];
	}
	return granted;
}

static bool has_lease(struct env *env, const struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);
	nanoseconds since = paxos_lease_clock(env) - surely(options->lease);

	return env_is_quorum(env, PHASE_2, paxos->acceptors.set, granted_since(paxos, since));
}

void paxos_report_lease(struct env *env, const struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);
	nanoseconds since = paxos_lease_clock(env) - surely(options->lease), start = since;

	/* The lease runs from the latest heartbeat that a quorum has granted. */
	for (unsigned i = 0; i < paxos->member_count; i++) {
		nanoseconds sent = paxos->answered[paxos->members[i]];

		if (sent && sent > start &&
		    env_is_quorum(env, PHASE_2, paxos->acceptors.set,
				  granted_since(paxos, sent - 1)))
			start = sent;
	}
	env_observe(env, SAW_LEASE_USED, paxos->ballot, (uint64_t)(start - since), 0, NULL, 0);
}

bool paxos_may_read(struct env *env, const struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);
	/* What an earlier leader has answered is among what this one found. */
	bool all_executed = paxos->executed + 1 >= paxos->first + paxos->found_count;

	return options->lease && (all_executed || BUG(env, READS_TOO_SOON)) &&
	       paxos_has_promises(env, paxos, paxos->executed + 1) && has_lease(env, paxos);
}

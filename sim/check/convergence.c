/*
 * The convergence checker. After the heal, all replicas are in the same state. If the committed
 * commands are known, replaying them in a fresh state machine gives that state too.
 */
#include "sim/base/text.h"
#include "sim/check/ledger.h"

#include <inttypes.h>

enum replay replay_command(struct world *world, struct ledger *ledger, struct audit *audit,
			   uint64_t index)
{
	const struct position *position = position_at(world, ledger, index);
	size_t size;

	if (!position->committed || !position->is_applied)
		return NOT_KNOWN;
	const struct log_record *record = world_record(
		world, entry_at(world, position->committed)->record);
	const void *command = command_in(ledger, record, position->digest, &size);

	if (command)
		world_audit_replay(audit, command, size);
	return command || !position->digest ? REPLAYED : WRAPPED;
}

/* Replays the first `count` commands into `digest`. `restored` receives the digest of a second
 * state machine, which restores a snapshot of the first halfway and at the end. */
static enum replay replay(struct world *world, struct ledger *ledger, uint64_t count,
			  uint64_t *digest, uint64_t *restored)
{
	struct audit audit, copy;
	enum replay outcome = REPLAYED;

	if (count > ledger->committed)
		return NOT_KNOWN;
	world_audit_begin(world, &audit, ledger->group);
	world_audit_begin(world, &copy, ledger->group);
	for (uint64_t index = 1; index <= count && outcome == REPLAYED; index++) {
		outcome = replay_command(world, ledger, &audit, index);
		if (outcome == REPLAYED && position_at(world, ledger, index)->unverified_snapshot)
			judged_replayed(world, ledger, index, world_audit_digest(&audit));
		if (index == count / 2 || index == count)
			world_audit_restore(&copy, &audit);
	}
	*digest = world_audit_digest(&audit);
	*restored = world_audit_digest(&copy);
	world_audit_end(&copy);
	world_audit_end(&audit);
	return outcome;
}

static void report_round_trip(struct world *world, process_id id, uint64_t applied)
{
	check_fact_now(world, id,
		       "runs a state machine whose snapshot after %" PRIu64
		       " command%s restores a different state",
		       applied, plural(applied));
	check_report(world, RULE_SNAPSHOT_ROUND_TRIP, id,
		     "restoring a snapshot must reproduce the original state");
}

static void check_replay(struct world *world, struct ledger *ledger, process_id id)
{
	uint64_t applied = world_process(world, id)->applied, digest, restored;

	if (checker_set_has(ledger->inapplicable, JUDGE_STATE_MACHINE_SAFETY))
		return; /* An index may have held several commands. */
	switch (replay(world, ledger, applied, &digest, &restored)) {
	case NOT_KNOWN:
		/* A faulty member's snapshot can hold commands whose commit no checker saw. */
		if (ledger->tells_commits && !(world->faulty & world_members(world, ledger->group)))
			check_unknown(world, JUDGE_CONVERGENCE,
				      "some applied commands were never reported as committed");
		break;
	case WRAPPED:
		check_unknown(world, JUDGE_CONVERGENCE,
			      "the log cannot be replayed, because its entries wrap commands in "
			      "different ways");
		break;
	case REPLAYED:
		check_count(world, JUDGE_CONVERGENCE, 1);
		if (digest != restored)
			report_round_trip(world, id, applied);
		if (digest == world_app_digest(world, id))
			break;
		check_fact_now(world, id,
			       "ended in a state that differs from a replay of the %" PRIu64
			       " committed commands",
			       applied);
		check_report(world, RULE_REPLAY_MISMATCH, id,
			     "a replica's state must depend only on the committed commands");
	}
}

static enum rule_id convergence_rule(const struct unsettled *unsettled)
{
	switch (unsettled->rule_id) {
	case RULE_REPLICA_LAGS: return RULE_APPLIED_INDEXES_DIFFER;
	case RULE_REPLICA_STATE_DIFFERS: return RULE_FINAL_STATES_DIFFER;
	default: return RULE_MEMBER_UNAVAILABLE;
	}
}

static void group_converged(struct world *world, group_id group, uint64_t core)
{
	uint64_t members = members_that_count(world, group, core);
	uint64_t replicas = settled_replicas(world, group, members, core);
	struct unsettled unsettled = {.settled = true};

	if (world->groups[group].protocol->own_logs)
		check_skipped(world, JUDGE_CONVERGENCE, "each member holds different data");
	else if (count_bits(replicas) < 2)
		check_skipped(world, JUDGE_CONVERGENCE,
			      "fewer than two members applied a log or learned a chosen value");
	if (!members || !replicas)
		return;
	process_id first = (process_id)lowest_bit(members);

	if (world->groups[group].app || world_process(world, first)->applied)
		check_count(world, JUDGE_CONVERGENCE, count_bits(replicas) - 1);
	if (settled_all_up(world, members, &unsettled))
		settled_compare(world, group, replicas, &unsettled);
	if (!unsettled.settled)
		check_report(world, convergence_rule(&unsettled), NO_PROCESS,
			     "the replicas did not converge: %s", unsettled.why);
	else if (world->groups[group].app && world_process(world, first)->applied)
		check_replay(world, &check_of(world)->ledgers[group], first);
}

/* Returns true for a layered group that has applied commands, but not as one shared log. */
static bool has_uncompared_state(struct world *world, group_id id, uint64_t core)
{
	const struct group *group = &world->groups[id];
	bool applied = false;

	if (group->base == id || !group->app ||
	    settled_replicas(world, id, members_that_count(world, id, core), core))
		return false;
	for (unsigned i = 0; i < group->count; i++)
		applied |= world_process(world, group->members[i])->applied ||
			   world_process(world, group->members[i])->taught;
	return applied;
}

static void groups_converged(struct world *world, group_id group, uint64_t core)
{
	for (uint64_t left = world_whole(world, group); left; left &= left - 1) {
		group_id each = (group_id)lowest_bit(left), base = world->groups[each].base;

		group_converged(world, each, core);
		if (base != each)
			groups_converged(world, base, core);
	}
}

void check_convergence(struct world *world, group_id group, uint64_t core)
{
	if (!world->check)
		return;
	groups_converged(world, group, core);
	/* The convergence of the log below a layer is no evidence for the layer's own state. */
	for (uint64_t left = world_whole(world, group); left; left &= left - 1)
		if (has_uncompared_state(world, (group_id)lowest_bit(left), core))
			check_of(world)->checks[JUDGE_CONVERGENCE] = 0;
}

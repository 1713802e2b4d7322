/*
 * Configurations that take effect when they are appended to the log (Ongaro's thesis, 4.1 and 4.3):
 * the active-configuration and configuration-overlap checkers, and the quorums that govern commits.
 *
 * The creator of a configuration entry reports it, and the checker attaches the configuration to
 * that entry in the tree of logs. The configuration of any log then follows from the tree, whatever
 * its node believes.
 *
 * A configuration is live if it can still elect a leader or commit an entry: it is the last
 * committed one, or it follows the last committed entry in some node's log. Invariant: every quorum
 * of one live configuration intersects every quorum of another.
 */
#include "sim/check/configurations.h"

#include "sim/check/overlap.h"
#include "sim/check/shadow_digest.h"

#include <inttypes.h>

struct configuration {
	struct voters voters; /* `from` is the index of its entry. */
	struct fact fact;
	ref_t entry;
	ref_t next; /* The list is ordered by descending index. */
	/* First reported after a crash, which may also have lost the report of a commit. */
	bool reported_late;
};

static struct configuration *configuration_at(const struct world *world, ref_t ref)
{
	return ref ? arena_at(&world->arena, ref) : NULL;
}

static const struct group *group_of(const struct world *world, const struct ledger *ledger)
{
	return &world->groups[ledger->group];
}

const char *voters_text(const struct voters *voters, char text[VOTERS_TEXT_MAX])
{
	char set[SET_TEXT_MAX], also[SET_TEXT_MAX];

	if (voters->also)
		snprintf(text, VOTERS_TEXT_MAX, "{%s} jointly with {%s}",
			 set_text(voters->set, set), set_text(voters->also, also));
	else
		snprintf(text, VOTERS_TEXT_MAX, "{%s}", set_text(voters->set, set));
	return text;
}

/* ---- The configuration of a log -------------------------------------------------------------- */

/* The latest configuration entry below `term` in the log that ends at `tip`; NULL if none. */
static const struct configuration *latest(const struct world *world, const struct ledger *ledger,
					  ref_t tip, uint64_t term)
{
	const struct configuration *it = configuration_at(world, ledger->configurations);

	while (it &&
	       (entry_at(world, it->entry)->term >= term || !entry_holds(world, tip, it->entry)))
		it = configuration_at(world, it->next);
	return it;
}

struct voters configuration_of_log(const struct world *world, const struct ledger *ledger,
				   ref_t tip, uint64_t term)
{
	const struct configuration *found = latest(world, ledger, tip, term);

	return found ? found->voters : group_of(world, ledger)->first_voters;
}

/* A sole voter that switches after its sync has by then committed the configuration `entry` alone.
 * That is safe if the new voters cannot elect a leader without it. */
static bool sole_voter_commits(const struct world *world, const struct ledger *ledger, ref_t entry,
			       const struct voters *added, uint64_t holders)
{
	struct voters old = configuration_of_log(world, ledger, entry_at(world, entry)->parent,
						 UINT64_MAX);

	return count_bits(old.set | old.also) == 1 && holders & old.set &&
	       !voters_hold(group_of(world, ledger), added, PHASE_1, ~old.set);
}

bool configuration_commits(const struct world *world, const struct ledger *ledger, ref_t entry,
			   ref_t tip, uint64_t holders)
{
	const struct group *group = group_of(world, ledger);
	struct voters own = configuration_of_log(world, ledger, entry, UINT64_MAX);
	uint64_t index = entry_at(world, entry)->index;

	for (const struct configuration *it = configuration_at(world, ledger->configurations);
	     it && it->voters.from > index; it = configuration_at(world, it->next))
		if (entry_holds(world, it->entry, entry) &&
		    (!tip || entry_holds(world, tip, it->entry)) &&
		    voters_hold(group, &it->voters, PHASE_2, holders))
			return true;
	return voters_hold(group, &own, PHASE_2, holders) ||
	       (own.from == index && sole_voter_commits(world, ledger, entry, &own, holders));
}

/* ---- Live configurations --------------------------------------------------------------------- */

/* An applied entry is committed too, even if a crash prevented the report of its commit. */
static ref_t last_committed(struct world *world, struct ledger *ledger)
{
	uint64_t index = ledger->committed;

	while (position_at(world, ledger, index + 1)->committed)
		index++;
	ref_t entry = position_at(world, ledger, index)->committed;

	return entry ? entry : ledger->entries.root;
}

/* Is it uncommitted, and could it still commit? */
static bool is_pending(const struct world *world, const struct ledger *ledger,
		       const struct configuration *configuration, ref_t committed)
{
	const struct group *group = group_of(world, ledger);

	if (configuration->entry == committed ||
	    !entry_holds(world, configuration->entry, committed))
		return false;
	for (unsigned i = 0; i < group->count; i++)
		if (judged_entry(world, judged_of(world, group->members[i]),
				 configuration->voters.from) == configuration->entry)
			return true;
	return false;
}

static bool can_decide(const struct group *group, const struct voters *voters, uint64_t nodes)
{
	return voters_hold(group, voters, PHASE_1, nodes) &&
	       voters_hold(group, voters, PHASE_2, nodes);
}

/* Can `nodes` decide after the addition or removal of any one of `changes`, and of all of them? */
static bool can_decide_after(const struct group *group, uint64_t changes, uint64_t nodes)
{
	if (!((group->voters.set | changes) & ~nodes))
		return true;
	for (uint64_t left = changes; left; left &= left - 1)
		if (!can_decide(group, &(struct voters){.set = group->voters.set ^ (left & -left)},
				nodes))
			return false;
	return !changes ||
	       can_decide(group, &(struct voters){.set = group->voters.set ^ changes}, nodes);
}

bool configurations_have_quorums(struct world *world, group_id id, uint64_t nodes)
{
	struct ledger *ledger = world->check ? &check_of(world)->ledgers[id] : NULL;
	const struct group *group = &world->groups[id];

	/* A committed change is binding, even if the new voters have not heard of it yet. */
	if (group->next_voters.from != UINT64_MAX && !can_decide(group, &group->next_voters, nodes))
		return false;
	if (!ledger || !ledger->configurations)
		return !ledger ||
		       can_decide_after(group, quorum_hidden_changes(world, ledger), nodes);
	ref_t committed = last_committed(world, ledger);
	struct voters base = configuration_of_log(world, ledger, committed, UINT64_MAX);

	for (const struct configuration *it = configuration_at(world, ledger->configurations); it;
	     it = configuration_at(world, it->next))
		if (is_pending(world, ledger, it, committed) &&
		    !can_decide(&world->groups[id], &it->voters, nodes))
			return false;
	return can_decide(&world->groups[id], &base, nodes);
}

/* `other` is NULL for the initial configuration. Returns false after a violation. */
static bool check_pair(struct world *world, const struct ledger *ledger,
		       const struct configuration *added, const struct configuration *other)
{
	const struct group *group = group_of(world, ledger);
	const struct voters *voters = other ? &other->voters : &group->first_voters;
	char text[VOTERS_TEXT_MAX], first[SET_TEXT_MAX], second[SET_TEXT_MAX];
	uint64_t quorums[2];
	enum overlap overlap = overlap_check(group, &added->voters, voters, quorums);

	check_of(world)->checks[JUDGE_CONFIGURATION_OVERLAP]++;
	if (overlap == OVERLAP_UNKNOWN)
		check_unknown(world, JUDGE_CONFIGURATION_OVERLAP,
			      "two configurations have too many quorums to compare");
	if (overlap != OVERLAP_DISJOINT)
		return true;
	if (other)
		check_fact(world, &other->fact, "appended the configuration %s at index %" PRIu64,
			   voters_text(voters, text), voters->from);
	check_fact_now(world, added->fact.process,
		       "appended the configuration %s at index %" PRIu64
		       ", whose quorum {%s} is disjoint from the quorum {%s} of the %s one",
		       voters_text(&added->voters, text), added->voters.from,
		       set_text(quorums[0], first), set_text(quorums[1], second),
		       other ? "earlier" : "initial");
	check_report(world, RULE_DISJOINT_CONFIGURATIONS, added->fact.process,
		     "configurations that can be in use together must have intersecting quorums");
	return false;
}

/* Returns the last entry before `change` that its leader may have committed: one of the leader's
 * term on a quorum (Raft, 5.4.2). Returns `committed` unless that entry extends it. */
static ref_t committed_before(const struct world *world, const struct ledger *ledger, ref_t change,
			      ref_t committed)
{
	const struct entry *last = entry_at(world, change);

	if (change == committed || !entry_holds(world, change, committed))
		return committed;
	for (ref_t it = last->parent; it != committed && entry_at(world, it)->term == last->term;
	     it = entry_at(world, it)->parent)
		if (configuration_commits(world, ledger, it, last->parent,
					  commits_countable_holders(world, ledger, it)))
			return it;
	return committed;
}

/* Like last_committed(). If the protocol reports no commits, the disks show those that no node has
 * applied yet. */
static ref_t committed_at_change(struct world *world, struct ledger *ledger, ref_t change)
{
	ref_t committed = last_committed(world, ledger);

	if (ledger->tells_commits)
		return committed;
	for (const struct configuration *it = configuration_at(world, ledger->configurations); it;
	     it = configuration_at(world, it->next))
		committed = committed_before(world, ledger, it->entry, committed);
	return committed_before(world, ledger, change, committed);
}

static void check_overlap(struct world *world, struct ledger *ledger,
			  const struct configuration *added)
{
	ref_t committed = committed_at_change(world, ledger, added->entry);

	if (added->reported_late || !entry_holds(world, added->entry, committed))
		return; /* A deposed leader's configuration can never commit. */
	if (!check_pair(world, ledger, added, latest(world, ledger, committed, UINT64_MAX)))
		return;
	for (const struct configuration *it = configuration_at(world, ledger->configurations); it;
	     it = configuration_at(world, it->next))
		if (!it->reported_late && is_pending(world, ledger, it, committed) &&
		    !check_pair(world, ledger, added, it))
			return;
}

/* ---- Reports --------------------------------------------------------------------------------- */

static bool defines_entry(const struct world *world, const struct judged *judged, ref_t entry,
			  const struct voters *voters)
{
	if (!entry || entry_at(world, entry)->appended.process != judged->id)
		return false;
	const struct configuration *known = latest(world, judged->ledger, entry, UINT64_MAX);

	if (known && known->entry == entry)
		return false;
	return !voters_equal(voters, known ? &known->voters
					   : &group_of(world, judged->ledger)->first_voters);
}

static void define_entry(struct world *world, const struct judged *judged, ref_t entry,
			 const struct voters *voters)
{
	struct configuration *added = arena_bump(&world->arena, sizeof(*added));
	ref_t *place = &judged->ledger->configurations;

	*added = (struct configuration){
		.voters = *voters,
		.fact = fact_now(world, judged->id),
		.entry = entry,
		.reported_late = entry_at(world, entry)->appended.event != world->events,
	};
	check_overlap(world, judged->ledger, added);
	while (*place && configuration_at(world, *place)->voters.from > voters->from)
		place = &configuration_at(world, *place)->next;
	added->next = *place;
	*place = arena_ref(&world->arena, added);
}

/* A snapshot holds the committed entries, even if the node's log had others at their indexes. */
static ref_t entry_in_use(struct world *world, const struct judged *judged, uint64_t index)
{
	ref_t committed = index <= log_snapshot(world, judged)
				  ? position_at(world, judged->ledger, index)->committed
				  : 0;

	return committed ? committed : judged_entry(world, judged, index);
}

void configuration_activated(struct world *world, struct judged *judged, struct voters voters)
{
	if (judged->ledger->own_logs)
		return;
	ref_t entry = entry_in_use(world, judged, voters.from);

	judged->configuration = voters;
	judged->configuration_due = 0;
	if (defines_entry(world, judged, entry, &voters))
		define_entry(world, judged, entry, &voters);
	doubt(world, judged, DOUBT_CONFIGURATION);
}

/* A node may adopt the configuration of a stored snapshot that replaces its log, whether or not it
 * has restored the app. */
static bool uses_stored_snapshot(struct world *world, const struct judged *judged)
{
	uint64_t index = log_stored_snapshot(world, judged);
	ref_t entry = position_at(world, judged->ledger, index)->committed;

	if (!entry || entry_holds(world, judged->tip, entry))
		return false;
	struct voters stored = configuration_of_log(world, judged->ledger, entry, UINT64_MAX);

	return voters_equal(&judged->configuration, &stored);
}

/* A node with a `durable` handler may switch to a configuration after it has synced the entry. */
static bool awaits_sync(struct world *world, struct judged *judged)
{
	const struct process *process = world_process(world, judged->id);

	if (!judged->configuration_due)
		judged->configuration_due = process->disk.ticket;
	return process->protocol->durable &&
	       (judged->configuration_due > process->disk.durable || process->durable_waits);
}

void configuration_check_active(struct world *world, struct judged *judged)
{
	struct ledger *ledger = judged->ledger;
	/* After a failed write, a node may install a snapshot of a state that it has applied
	 * already. It then discards its log without restoring the app. */
	uint64_t discarded = world_process(world, judged->id)->disk.log_first - 1;
	uint64_t replaced = discarded > judged->restored ? discarded : judged->restored;
	ref_t tip = replaced > judged->last ? position_at(world, ledger, replaced)->committed
					    : judged->tip;
	char used[VOTERS_TEXT_MAX], held[VOTERS_TEXT_MAX];

	if (!tip || world_process(world, judged->id)->failed_write)
		return; /* The node has not yet learned that its log was rolled back. */
	struct voters expected = configuration_of_log(world, ledger, tip, UINT64_MAX);

	check_of(world)->checks[JUDGE_ACTIVE_CONFIGURATION]++;
	bool is_current = voters_equal(&judged->configuration, &expected) ||
			  uses_stored_snapshot(world, judged);

	if (!is_current && awaits_sync(world, judged))
		return;
	judged->configuration_due = 0;
	if (is_current)
		return;
	check_fact_now(world, judged->id,
		       "used the configuration %s, but its log and snapshot end with %s (index "
		       "%" PRIu64 ")",
		       voters_text(&judged->configuration, used), voters_text(&expected, held),
		       expected.from);
	check_report(world, RULE_STALE_CONFIGURATION, judged->id,
		     "a node must use the latest configuration in its log or snapshot");
}

uint64_t configurations_shadow_digest(const struct world *world, const struct ledger *ledger)
{
	uint64_t digest = 0;

	for (const struct configuration *it = configuration_at(world, ledger->configurations); it;
	     it = configuration_at(world, it->next))
		digest += DIGEST_OF(it->voters.from, it->voters.set, it->voters.also,
				    shadow_entry_digest(world, it->entry));
	return digest;
}

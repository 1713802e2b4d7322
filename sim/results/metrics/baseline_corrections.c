/* See baseline_corrections.h. */
#include "sim/results/metrics/baseline_corrections.h"

#include <assert.h>

#include "protocols/registry.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/workload/clients.h"

/* ---- Conditions ------------------------------------------------------------------------------ */

/* The runs of an earlier release may have other operations open at the heal than `tally` has. */
static bool has_clients(const struct baseline *baseline, const struct tally *tally)
{
	(void)tally;
	return baseline->scenario->workload.clients > 0;
}

static bool has_heal_or_origin(const struct baseline *baseline, const struct tally *tally)
{
	const struct scenario *scenario = baseline->scenario;

	(void)tally;
	return scenario_states_heal(scenario) || scenario_clock_origin(scenario) || scenario->draw;
}

static bool has_path_counts(const struct baseline *baseline, const struct tally *tally)
{
	(void)tally;
	return !baseline->absent[FIGURE_PATH_MESSAGES] || !baseline->absent[FIGURE_PATH_FSYNCS];
}

static bool shuffles_by_default(const struct baseline *baseline, const struct tally *tally)
{
	(void)tally;
	return baseline->scenario->workload.shuffle &&
	       scenario_shuffles_by_default(baseline->scenario);
}

static bool syncs_can_overtake(const struct baseline *baseline, const struct tally *tally)
{
	const struct scenario *scenario = baseline->scenario;
	struct node_setups setups = {0};
	const struct node_setup *nodes = per_node_resolve(scenario, &setups);
	bool found = false;

	(void)tally;
	for (unsigned i = 0; i < scenario_nodes(scenario); i++) {
		const struct disk_setup *disk = nodes ? &nodes[i].disk : &scenario->disk;

		found |= disk->concurrent_syncs > 1 && disk->sync.kind != CONSTANT;
	}
	node_setups_free(&setups);
	return found;
}

static bool has_revision(const struct scenario *scenario, enum registry_revision revision)
{
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (registry_revision_of(scenario->groups[i].protocol) == revision)
			return true;
	return false;
}

/* A restarted transaction has waited for its backoff timer, or has not succeeded. */
static bool restarts_transactions(const struct baseline *baseline, const struct tally *tally)
{
	for (size_t i = 0; i < tally->count; i++)
		if (tally->run[i][FIGURE_PATH_TIMER] > 0 || tally->run[i][FIGURE_AVAILABILITY] < 1)
			return has_revision(baseline->scenario, REVISION_RESTARTS);
	return false;
}

static bool loses_messages(const struct baseline *baseline, const struct tally *tally)
{
	const struct scenario *scenario = baseline->scenario;
	bool loses = tally->has_faults;

	for (unsigned i = 0; i < scenario->group_count; i++)
		loses |= scenario_loses(scenario, i);
	return loses;
}

static bool has_connections(const struct baseline *baseline, const struct tally *tally)
{
	(void)tally;
	return baseline->scenario->connections || baseline->scenario->traits.killed;
}

/* A program cannot be told to retransmit as it did earlier. */
static bool has_own_tcp(const struct baseline *baseline, const struct tally *tally)
{
	const struct scenario *scenario = baseline->scenario;
	const uint64_t kinds = UINT64_C(1) << FAULT_LOSS | UINT64_C(1) << FAULT_CORRUPT |
			       UINT64_C(1) << FAULT_FLAKY | UINT64_C(1) << FAULT_REORDER |
			       UINT64_C(1) << FAULT_DROP;
	bool has_gaps = scenario_loses(scenario, 0) || scenario->link.reorder ||
			scenario->nemesis_count;

	(void)tally;
	for (unsigned i = 0; i < scenario->fault_count; i++)
		has_gaps |= kinds >> scenario->faults[i].kind & 1;
	return has_gaps && !scenario->connections &&
	       (scenario->traits.peer_sockets || scenario->traits.killed);
}

static bool loses_proposals(const struct baseline *baseline, const struct tally *tally)
{
	return has_revision(baseline->scenario, REVISION_RESENDS) &&
	       loses_messages(baseline, tally);
}

/* Earlier releases resent a proposal after one heartbeat interval, which is 50 ms by default. */
static bool resent_slow_proposals(const struct baseline *baseline, const struct tally *tally)
{
	(void)tally;
	return has_revision(baseline->scenario, REVISION_RESENDS) &&
	       baseline->median[FIGURE_P99] > 50e6;
}

static bool loses_followers(const struct baseline *baseline, const struct tally *tally)
{
	return has_revision(baseline->scenario, REVISION_SYNCHRONIZATION) &&
	       loses_messages(baseline, tally);
}

/* ---- The table ------------------------------------------------------------------------------- */

static void undo_heal_and_origin(struct scenario *scenario)
{
	scenario->legacy.ignores_stated_heal = scenario->legacy.no_clock_origin = true;
}

static void undo_connections(struct scenario *scenario)
{
	scenario->legacy.old_connections = true;
}

static void undo_heal(struct scenario *scenario)
{
	scenario->legacy.heal_rescues = true;
}

static void undo_syncs(struct scenario *scenario)
{
	scenario->legacy.syncs_swap_ends = true;
}

static void undo_paths(struct scenario *scenario)
{
	scenario->legacy.paths_count_queues = true;
}

static void undo_shuffle(struct scenario *scenario)
{
	scenario->workload.shuffle = false;
}

/* The latest release comes first. A row has either `undo` or the last two members. */
static const struct correction {
	unsigned release; /* The first that has it. */
	bool (*applies)(const struct baseline *baseline, const struct tally *tally);
	void (*undo)(struct scenario *scenario);
	/* The change may multiply a steady metric by at most this factor, and any other by more. In
	 * generated scenarios, the changes of protocols stayed below 1.7. */
	double growth;
	const char *description;
} corrections[] = {
	{BASELINE_RELEASE(1, 10), has_heal_or_origin, .undo = undo_heal_and_origin},
	{BASELINE_RELEASE(1, 10), has_connections, .undo = undo_connections},
	{BASELINE_RELEASE(1, 10), has_own_tcp, NULL, 2,
	 "release 1.10.0 changed how TCP repairs a loss"},
	{BASELINE_RELEASE(1, 9), has_clients, .undo = undo_heal},
	{BASELINE_RELEASE(1, 9), syncs_can_overtake, .undo = undo_syncs},
	{BASELINE_RELEASE(1, 9), restarts_transactions, NULL, 2,
	 "release 1.9.0 changed how this protocol restarts transactions"},
	{BASELINE_RELEASE(1, 9), loses_proposals, NULL, 2,
	 "release 1.9.0 changed how this protocol resends proposals"},
	{BASELINE_RELEASE(1, 9), resent_slow_proposals, NULL, 1,
	 "release 1.9.0 changed how this protocol resends proposals"},
	{BASELINE_RELEASE(1, 9), loses_followers, NULL, 2,
	 "release 1.9.0 changed how this protocol synchronizes followers"},
	{BASELINE_RELEASE(1, 8), has_path_counts, .undo = undo_paths},
	{BASELINE_RELEASE(1, 8), shuffles_by_default, .undo = undo_shuffle},
};
enum { CORRECTIONS = sizeof(corrections) / sizeof(corrections[0]) };

static bool correction_applies(const struct correction *row, const struct baseline *baseline,
			       const struct tally *tally)
{
	assert(row == corrections || row[-1].release >= row->release);
	return baseline->scenario && baseline->release < row->release &&
	       row->applies(baseline, tally);
}

bool baseline_corrections_undo(const struct baseline *baseline, const struct tally *tally,
			       struct scenario *scenario, unsigned *release)
{
	unsigned undone = 0;

	for (const struct correction *row = corrections;
	     row < corrections + CORRECTIONS && row->release >= undone; row++)
		if (row->undo && row->release <= *release &&
		    correction_applies(row, baseline, tally)) {
			row->undo(scenario);
			undone = row->release;
		}
	if (undone)
		*release = undone - 1;
	return undone != 0;
}

/* Returns true for the costs per operation and the median latency, which depend little on chance.
 * Under heavy loss, though, the median jumps between operations with and without a retry. The
 * counts of the critical path cover only the successes, so they rise if harder operations succeed.
 */
static bool is_steady_metric(const struct scenario *scenario, unsigned figure)
{
	if (figure == FIGURE_P50)
		return scenario && scenario->link.loss <= PROBABILITY_ONE / 10;
	return run_figures[figure].type == FIGURE_RATIO && figure != FIGURE_PATH_MESSAGES &&
	       figure != FIGURE_PATH_FSYNCS;
}

const char *baseline_correction_of(const struct baseline *baseline, const struct tally *tally,
				   unsigned figure, bool of_class)
{
	const bool is_steady = !of_class && is_steady_metric(baseline->scenario, figure);
	const double now = tally_median(tally, figure).value;

	for (const struct correction *row = corrections; row < corrections + CORRECTIONS; row++)
		if (!row->undo && !(is_steady && now > row->growth * baseline->median[figure]) &&
		    correction_applies(row, baseline, tally))
			return row->description;
	return NULL;
}

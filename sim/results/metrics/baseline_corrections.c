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

static bool loses_proposals(const struct baseline *baseline, const struct tally *tally)
{
	return has_revision(baseline->scenario, REVISION_RESENDS) &&
	       loses_messages(baseline, tally);
}

static bool loses_followers(const struct baseline *baseline, const struct tally *tally)
{
	return has_revision(baseline->scenario, REVISION_SYNCHRONIZATION) &&
	       loses_messages(baseline, tally);
}

/* ---- The table ------------------------------------------------------------------------------- */

static void undo_heal(struct scenario *scenario)
{
	scenario->legacy.heal_rescues = true;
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
	/* The metrics that are not compared. The noisy ones depend on few operations. */
	enum { AFFECTS_NONE, AFFECTS_NOISY, AFFECTS_ALL } affects;
	const char *description;
} corrections[] = {
	{BASELINE_RELEASE(1, 9), has_clients, .undo = undo_heal},
	{BASELINE_RELEASE(1, 9), syncs_can_overtake, NULL, AFFECTS_ALL,
	 "release 1.9.0 corrected concurrent fsyncs"},
	{BASELINE_RELEASE(1, 9), restarts_transactions, NULL, AFFECTS_ALL,
	 "release 1.9.0 changed how this protocol restarts transactions"},
	{BASELINE_RELEASE(1, 9), loses_proposals, NULL, AFFECTS_ALL,
	 "release 1.9.0 changed how this protocol resends proposals"},
	{BASELINE_RELEASE(1, 9), loses_followers, NULL, AFFECTS_ALL,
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

const char *baseline_correction_of(const struct baseline *baseline, const struct tally *tally,
				   unsigned figure, bool of_class)
{
	const bool is_noisy = of_class ||
			      (figure != FIGURE_P50 && run_figures[figure].type != FIGURE_RATIO);

	for (const struct correction *row = corrections; row < corrections + CORRECTIONS; row++)
		if ((row->affects == AFFECTS_ALL || (row->affects == AFFECTS_NOISY && is_noisy)) &&
		    correction_applies(row, baseline, tally))
			return row->description;
	return NULL;
}

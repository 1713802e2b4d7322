/* See default_load.h. The reader and the emitter share one table, so that they always agree. */
#include "sim/scenario/workload/default_load.h"

#include <string.h>

#include "protocols/registry.h"
#include "sim/base/compare.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/fit/timeouts.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/network/placement.h"
#include "sim/scenario/workload/clients.h"
#include "sim/world/guard/contract.h"

static constexpr nanoseconds WARMUP_UNIT = 1000000000;
static constexpr nanoseconds USUAL_INTERVAL = 10000000;
enum { MANY_KEYS = 1000, WARMUPS_PER_RUN = 10 };

bool scenario_is_measurement(const struct scenario *scenario)
{
	return !scenario->is_for_search && !scenario->traits.black_box &&
	       !scenario->workload.script_count && !scenario->step_count;
}

static bool measures_load(const struct scenario *scenario)
{
	return scenario_is_measurement(scenario) && scenario->workload.clients;
}

bool scenario_measures_store(const struct scenario *scenario)
{
	const struct app *app = asked_group(scenario)->app;

	return measures_load(scenario) && !registry_has_replaced(app) &&
	       (app == defaults_preferred_app(0) || app == defaults_preferred_app(1));
}

/* ---- The times ------------------------------------------------------------------------------- */

/* Returns whole seconds that cover two elections, or twelve rounds of a leaderless protocol. */
static nanoseconds time_to_settle(const struct scenario *scenario)
{
	nanoseconds timeout = greater(2 * timeouts_adequate(scenario), 1);

	for (unsigned i = 0; i < scenario->group_count; i++)
		if (protocol_has_leader(scenario->groups[i].protocol))
			timeout = greater(timeout, scenario->groups[i].patience);
	timeout = lesser(timeout, key_named(IN_RUN, "duration")->max / WARMUPS_PER_RUN / 2);
	return (2 * timeout + WARMUP_UNIT - 1) / WARMUP_UNIT * WARMUP_UNIT;
}

static nanoseconds heal_time(const struct scenario *scenario)
{
	return scenario->heal ? scenario->heal : scenario->duration;
}

nanoseconds default_load_first_fault(const struct scenario *scenario)
{
	nanoseconds first = INT64_MAX;

	for (unsigned i = 0; i < scenario->fault_count; i++) {
		const struct fault *fault = &scenario->faults[i];

		if (fault->at || fault->lasts || fault->cue.trigger.kind)
			first = lesser(first, fault->at);
	}
	for (unsigned i = 0; i < scenario->nemesis_count; i++) {
		const nanoseconds *between = scenario->nemeses[i].between;

		if (between[0] || (between[1] && between[1] < heal_time(scenario)))
			first = lesser(first, between[0]);
	}
	return first;
}

/* The warm-up hides no fault, and at most half of the run. A limited number of operations must
 * start before the first fault, and must not be spent before the measurement. */
static int64_t usual_warmup(const struct scenario *scenario)
{
	if (!measures_load(scenario))
		return 0;
	const nanoseconds warmup = lesser(time_to_settle(scenario), heal_time(scenario) / 2);
	const nanoseconds first = default_load_first_fault(scenario);

	return first > warmup ? warmup : scenario->workload.operations ? 0 : first;
}

/* The run continues for a while after a fault that ends late. */
static nanoseconds usual_duration(const struct scenario *scenario)
{
	const nanoseconds usual = WARMUPS_PER_RUN * (measures_load(scenario)
							     ? time_to_settle(scenario)
							     : WARMUP_UNIT);
	nanoseconds duration = usual;

	if (scenario->heal)
		return greater(usual, scenario->heal);
	for (unsigned i = 0; i < scenario->fault_count; i++) {
		const nanoseconds end = scenario->faults[i].at + scenario->faults[i].lasts;

		if (end >= usual)
			duration = greater(duration, end + usual / WARMUPS_PER_RUN * 3);
	}
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		duration = greater(duration, scenario->nemeses[i].between[1]);
	return lesser(duration, key_named(IN_RUN, "duration")->max);
}

/* A varying rate, or a fault within a stated warm-up, may rely on load at its own times. */
static bool needs_early_load(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].lasts &&
		    scenario->faults[i].at + scenario->faults[i].lasts <= scenario->warmup)
			return true;
	return scenario->workload.rate_point_count;
}

/* The load waits for the first election, whose backlog could overload the leader. A limited number
 * of operations would be spent before the measurement, so they wait for the whole warm-up, unless a
 * fault would then precede them. */
static int64_t usual_start(const struct scenario *scenario)
{
	if (!measures_load(scenario) || scenario->warmup >= heal_time(scenario) ||
	    needs_early_load(scenario))
		return 0;
	const bool waits = scenario->workload.operations &&
			   default_load_first_fault(scenario) > scenario->warmup;

	return waits ? scenario->warmup : scenario->warmup / 2;
}

/* ---- The operations -------------------------------------------------------------------------- */

/* The emitter writes the rate of every open loop, and a rate implies Poisson arrivals. */
static int64_t usual_arrival(const struct scenario *scenario)
{
	return scenario->workload.interval || measures_load(scenario) ? ARRIVAL_POISSON
								      : ARRIVAL_CLOSED;
}

static int64_t usual_keys(const struct scenario *scenario)
{
	const struct catalog_workload *workload = scenario_workload(scenario);

	if (workload && scenario->traits.native_clients)
		return workload->keys ? workload->keys : 1;
	return scenario_measures_store(scenario) ? MANY_KEYS : DEFAULT_FEW_KEYS;
}

/* Among many keys, hardly any read would follow a write closely enough to be stale. A stated
 * distribution of the keys is left as it is. */
static int64_t usual_read_after_write(const struct scenario *scenario)
{
	const struct workload_setup *workload = &scenario->workload;
	const bool is_uniform = !workload->zipf_thousandths && !workload_has_pattern(workload) &&
				!workload->local_transactions;

	return scenario_measures_store(scenario) && is_uniform ? PROBABILITY_ONE : 0;
}

static int64_t usual_exact_parts(const struct scenario *scenario)
{
	const struct workload_setup *workload = &scenario->workload;

	return measures_load(scenario) && workload->parts && workload->keys >= workload->parts;
}

/* ---- The clients ----------------------------------------------------------------------------- */

/* The regions of a list get equal numbers of clients. */
unsigned default_load_clients(const struct scenario *scenario)
{
	const unsigned regions = scenario->regions.is_list ? scenario->regions.count : 0;

	if (!regions || scenario->is_for_search || scenario->traits.black_box)
		return DEFAULT_CLIENTS;
	return (DEFAULT_CLIENTS + regions - 1) / regions * regions;
}

bool default_load_is_nearest(const struct scenario *scenario)
{
	return measures_load(scenario) && !scenario->workload.random_server &&
	       scenario_client_regions(scenario);
}

static int64_t usual_shared_routing(const struct scenario *scenario)
{
	return measures_load(scenario) && !scenario_cannot_share_routes(scenario);
}

static int64_t usual_connect(const struct scenario *scenario)
{
	return !scenario->is_for_search && scenario->workload.clients &&
	       scenario_can_connect(scenario);
}

/* The order matters only if clients take turns. */
static int64_t usual_shuffle(const struct scenario *scenario)
{
	const struct workload_setup *workload = &scenario->workload;

	return !scenario->is_for_search && !workload->script_count &&
	       !scenario->traits.bound_clients &&
	       (workload->arrival != ARRIVAL_CLOSED ||
		(workload->connect && scenario_can_connect(scenario)));
}

static int64_t usual_plots(const struct scenario *scenario)
{
	const bool is_known = scenario_is_measurement(scenario);
	bool has_leaders = !is_known;

	for (unsigned i = 0; i < scenario->group_count; i++)
		has_leaders |= protocol_has_leader(scenario->groups[i].protocol);
	const bool has_commits = is_known &&
				 protocol_observes(asked_group(scenario)->protocol, SAW_TXN_BEGUN);

	return 1 << PLOT_LATENCY | 1 << PLOT_AVAILABILITY | has_leaders << PLOT_LEADERS |
	       has_commits << PLOT_TRANSACTIONS;
}

/* ---- The table ------------------------------------------------------------------------------- */

/* A row may depend on the earlier ones. */
static const struct computed_key {
	enum section section;
	const char *name;
	int64_t (*value)(const struct scenario *scenario);
	bool is_never_zero;
} computed_keys[] = {
	{IN_WORKLOAD, "arrival", usual_arrival, false},
	{IN_WORKLOAD, "keys", usual_keys, true},
	{IN_WORKLOAD, "read_after_write", usual_read_after_write, false},
	{IN_WORKLOAD, "exact_parts", usual_exact_parts, false},
	{IN_WORKLOAD, "shared_routing", usual_shared_routing, false},
	{IN_RUN, "warmup", usual_warmup, false},
	{IN_WORKLOAD, "starts", usual_start, false},
	{IN_WORKLOAD, "connect", usual_connect, false},
	{IN_WORKLOAD, "shuffle", usual_shuffle, false},
	{IN_SCENARIO, "plots", usual_plots, true},
};
enum { COMPUTED_KEYS = sizeof(computed_keys) / sizeof(computed_keys[0]) };

static const struct computed_key *computed_key_of(const struct key *key)
{
	for (const struct computed_key *row = computed_keys; row < computed_keys + COMPUTED_KEYS;
	     row++)
		if (row->section == key->section && !strcmp(row->name, key->name))
			return row;
	return NULL;
}

int64_t default_load_value(const struct key *key, const struct scenario *scenario)
{
	const struct computed_key *row = computed_key_of(key);

	assert(row);
	return row->value(scenario);
}

bool default_load_matches(const struct writing *to)
{
	return value_load(to->key, to->base) == default_load_value(to->key, to->scenario);
}

bool default_load_stays_omitted(const struct key *key, const struct scenario *scenario)
{
	if (!scenario || !scenario->keeps_statements || !measures_load(scenario) || scenario->draw)
		return false;
	if (key == key_named(IN_RUN, "duration"))
		return scenario->has_default_duration;
	return key == key_named(IN_WORKLOAD, "rate") && scenario->has_default_rate;
}

bool default_load_clear(const struct key *key, struct scenario *scenario)
{
	const struct computed_key *row = computed_key_of(key);

	if (row && !row->is_never_zero)
		value_store(key, scenario, 0);
	return row && !row->is_never_zero;
}

/* A key that `draw` samples counts as stated. */
static bool states(const struct node *root, const char *path)
{
	const struct node *section = tree_find(root, "workload");

	return tree_find(section, path + strlen("workload.")) ||
	       tree_find(tree_find(root, "draw"), path);
}

/* Clients or a think time without a rate describe a closed loop. */
static void choose_loop(struct scenario *scenario, const struct node *root)
{
	struct workload_setup *workload = &scenario->workload;
	const bool is_closed = states(root, "workload.clients") || states(root, "workload.think") ||
			       states(root, "workload.arrival");

	if (!tree_find(tree_find(root, "workload"), "arrival"))
		workload->arrival = states(root, "workload.rate") ? ARRIVAL_POISSON
				    : is_closed                   ? ARRIVAL_CLOSED
						: (enum arrival)usual_arrival(scenario);
	scenario->has_default_rate = !is_closed && !workload->interval;
	if (workload->arrival != ARRIVAL_CLOSED && !workload->interval)
		workload->interval = USUAL_INTERVAL;
}

void default_load_fill(struct scenario *scenario, const struct node *root)
{
	scenario->has_default_duration = !scenario->duration;
	scenario->has_default_warmup = !tree_find(tree_find(root, "run"), "warmup");
	scenario->has_default_deadline = !states(root, "workload.timeout");
	if (!scenario->duration)
		scenario->duration = usual_duration(scenario);
	choose_loop(scenario, root);
	if (scenario->workload.placement.rule == PLACEMENT_DEFAULT &&
	    default_load_is_nearest(scenario))
		scenario->workload.placement.rule = PLACEMENT_NEAREST;
	/* The first row is only for the emitter. */
	for (const struct computed_key *row = computed_keys + 1;
	     row < computed_keys + COMPUTED_KEYS; row++) {
		const struct node *map = row->section == IN_SCENARIO
						 ? root
						 : tree_find(root, section_names[row->section]);
		const struct key *key = key_named(row->section, row->name);

		if (!tree_find(map, row->name) &&
		    !(row->value == usual_keys && patterns_names_ycsb(map)))
			value_store(key, scenario, row->value(scenario));
	}
}

void default_load_confirm_duration(struct scenario *scenario)
{
	scenario->has_default_duration &= usual_duration(scenario) == scenario->duration;
}

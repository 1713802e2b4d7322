/* The workload's access patterns: YCSB's workloads by name, and the rules for combining keys. */
#include "sim/scenario/spelling.h"
#include "sim/scenario/types.h"
#include "sim/scenario/workload/clients.h"

#include <string.h>

/* ---- Optional probabilities ------------------------------------------------------------------ */

const char *read_optional_probability(const struct key *key, const char *text, void *base)
{
	optional_probability stored = 0;

	if (strcmp(text, "none") != 0) {
		const char *error = read_probability(text, &stored);

		if (error)
			return error;
		stored++;
	}
	memcpy((char *)base + key->offset, &stored, sizeof(stored));
	return NULL;
}

void write_optional_probability(const struct key *key, const void *base, struct text *out)
{
	optional_probability stored;

	memcpy(&stored, (const char *)base + key->offset, sizeof(stored));
	if (stored)
		write_probability(stored - 1, out);
	else
		text_add(out, "none");
}

/* ---- YCSB ------------------------------------------------------------------------------------ */

/* From workloads/workloada to workloadf of github.com/brianfrankcooper/YCSB. E needs scans. */
enum { YCSB_WORKLOADS = 5, YCSB_RECORDS = 1000 };
static const char *const ycsb_names[YCSB_WORKLOADS] = {"ycsb-a", "ycsb-b", "ycsb-c", "ycsb-d",
						       "ycsb-f"};
static const struct ycsb_workload {
	uint32_t read_percent, skew;
	probability_t inserts, read_modify_write;
} ycsb_workloads[YCSB_WORKLOADS] = {
	{50, SKEW_SCRAMBLED_ZIPF, 0, 0},
	{95, SKEW_SCRAMBLED_ZIPF, 0, 0},
	{100, SKEW_SCRAMBLED_ZIPF, 0, 0},
	{95, SKEW_LATEST, PROBABILITY_ONE, 0},
	{50, SKEW_SCRAMBLED_ZIPF, 0, PROBABILITY_ONE},
};

static const struct ycsb_workload *find_ycsb(const struct node *mix)
{
	size_t index = mix && mix->kind == NODE_TEXT
			       ? spelling_find_name(mix->text, ycsb_names, YCSB_WORKLOADS)
			       : YCSB_WORKLOADS;

	return index < YCSB_WORKLOADS ? &ycsb_workloads[index] : NULL;
}

/* Returns the app's first read, or its first blind write, of one key. -1 if it has none. */
static int find_operation(const struct app *app, bool read)
{
	for (unsigned i = 0; i < operation_count(app); i++)
		if ((read ? app->operations[i].reads : app->operations[i].blind) &&
		    !app->operations[i].parts)
			return (int)i;
	return -1;
}

bool patterns_read_ycsb(struct reading *reading, const struct key *mix, const struct node *name)
{
	const struct ycsb_workload *ycsb = find_ycsb(name);
	const struct app *app = asked_group(reading->scenario)->app;
	uint32_t *weight = reading->scenario->workload.weight;
	int read = find_operation(app, true), write = find_operation(app, false);

	if (!ycsb) {
		refuse_value(reading, mix, name,
			     strcasecmp(name->text, "ycsb-e") != 0
				     ? "is unknown"
				     : "needs range scans, which no state machine has");
		return false;
	}
	if (app && (read < 0 || write < 0))
		refuse(reading, name,
		       "mix: %s lacks a read or a blind write of one key, which YCSB needs; "
		       "accepted: an app such as kv or register",
		       app->name);
	if (read < 0 || write < 0)
		return false;
	weight[read] = 100 * ycsb->read_percent;
	weight[write] = 100 * (100 - ycsb->read_percent);
	return true;
}

bool patterns_names_ycsb(const struct node *section)
{
	return find_ycsb(tree_find(section, "mix")) != NULL;
}

void patterns_apply_ycsb(struct scenario *scenario, const struct node *section)
{
	const struct ycsb_workload *ycsb = find_ycsb(tree_find(section, "mix"));
	struct workload_setup *workload = &scenario->workload;

	if (!ycsb)
		return;
	if (!tree_find(section, "keys"))
		workload->keys = YCSB_RECORDS;
	if (!tree_find(section, "skew") && !workload->conflicts)
		workload->zipf_thousandths = ycsb->skew;
	if (!tree_find(section, "inserts"))
		workload->inserts = ycsb->inserts;
	if (!tree_find(section, "read_modify_write"))
		workload->read_modify_write = ycsb->read_modify_write;
}

/* ---- Combinations ---------------------------------------------------------------------------- */

static void check_conflicts(struct reading *reading, const struct node *root)
{
	const struct workload_setup *workload = &reading->scenario->workload;
	const struct node *place = place_in(root, "workload", "conflicts");
	unsigned parts = scenario_parts(reading->scenario);
	unsigned needed = 1 + workload->clients * (parts ? parts : 1);
	const struct app *app = asked_group(reading->scenario)->app;

	if (workload->zipf_thousandths || workload->locality)
		refuse(reading, place,
		       "conflicts: a conflict rate determines the keys; remove it, or remove %s",
		       workload->locality ? "locality" : "skew");
	else if (app && app->operations[0].parts)
		refuse(reading, place,
		       "conflicts: the operations of %s are transactions with their own keys; "
		       "accepted: an app such as kv or register",
		       app->name);
	else if (workload->keys < needed)
		refuse(reading, place,
		       "conflicts: each client needs keys of its own, besides the shared k0; "
		       "accepted: workload.keys of at least %u",
		       needed);
}

static void check_locality(struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	const struct workload_setup *workload = &scenario->workload;
	const struct node *place = place_in(root, "workload", "locality");
	uint64_t regions = 0;

	for (unsigned client = 0; client < workload->clients; client++) {
		unsigned region = scenario->regions.of[CLIENT_FIRST + client];

		if (!region) {
			refuse(reading, place,
			       "locality: c%u is in no region; add every client to network.regions",
			       client + 1);
			return;
		}
		regions |= (uint64_t)1 << region;
	}
	if (workload->zipf_thousandths == SKEW_LATEST)
		refuse(reading, place,
		       "locality: `latest` selects keys by age; accepted: another skew");
	else if (workload->keys < count_bits(regions))
		refuse(reading, place,
		       "locality: each region with clients needs a key; accepted: workload.keys of "
		       "at least %u",
		       count_bits(regions));
}

/* `name` is `inserts` or `read_modify_write`. */
static void check_single_key(struct reading *reading, const struct node *root, const char *name)
{
	bool given = tree_find(tree_find(root, "workload"), name);

	if (scenario_parts(reading->scenario))
		refuse(reading, place_in(root, "workload", given ? name : "mix"),
		       "%s does not apply to transactions; accepted: a workload without `parts`",
		       name);
}

static void check_exact_parts(struct reading *reading, const struct node *root)
{
	const struct workload_setup *workload = &reading->scenario->workload;
	const struct node *place = place_in(root, "workload", "exact_parts");

	if (!workload->parts)
		refuse(reading, place, "exact_parts: %s",
		       scenario_parts(reading->scenario)
			       ? "the app sets the size of its transactions; accepted: false"
			       : "the workload has no transactions; set workload.parts");
	else if (workload->keys < workload->parts && !workload->repeats_keys)
		refuse(reading, place,
		       "exact_parts: each part needs its own key; accepted: workload.keys of at "
		       "least %u",
		       workload->parts);
}

/* Returns the most parts of a transaction, apart from one that has a part for every key. */
static unsigned largest_transaction(const struct scenario *scenario)
{
	const struct app *app = asked_group(scenario)->app;
	unsigned most = scenario->workload.parts;

	for (unsigned i = 0; i < operation_count(app); i++)
		if (app->operations[i].parts != EVERY_KEY && app->operations[i].parts > most)
			most = app->operations[i].parts;
	return most;
}

static void check_local_transactions(struct reading *reading, const struct node *root)
{
	const struct workload_setup *workload = &reading->scenario->workload;
	const struct node *place = place_in(root, "workload", "local_transactions");
	const probability_t local = workload->local_transactions - 1;
	const unsigned parts = largest_transaction(reading->scenario);
	const unsigned partitions = scenario_partitions(reading->scenario);
	const unsigned each = local && !workload->repeats_keys ? parts : 1;

	if (!parts)
		refuse(reading, place,
		       "local_transactions: the workload has no transactions; set workload.parts");
	else if (workload->conflicts || workload->locality)
		refuse(reading, place,
		       "local_transactions: %s also determines the keys; remove one of them",
		       workload->conflicts ? "conflicts" : "locality");
	else if (!partitions)
		refuse(reading, place,
		       "local_transactions: the cluster declares no fixed participants or shards; "
		       "if key k is in partition k mod N, set workload.partitions: N");
	else if (local < PROBABILITY_ONE && (parts < 2 || partitions < 2))
		refuse(reading, place,
		       "local_transactions: with one %s, every transaction is local; accepted: "
		       "100%%",
		       parts < 2 ? "part" : "partition");
	else if (workload->keys < partitions * each)
		refuse(reading, place,
		       "local_transactions: each of the %u partitions needs %u key%s; accepted: "
		       "workload.keys of at least %u",
		       partitions, each, plural(each), partitions * each);
}

void patterns_check(struct reading *reading, const struct node *root)
{
	const struct workload_setup *workload = &reading->scenario->workload;
	const struct app *app = asked_group(reading->scenario)->app;

	if (workload->exact_parts)
		check_exact_parts(reading, root);
	if (workload->local_transactions)
		check_local_transactions(reading, root);
	if (workload->conflicts)
		check_conflicts(reading, root);
	else if (workload->locality)
		check_locality(reading, root);
	if (workload->inserts)
		check_single_key(reading, root, "inserts");
	if (workload->inserts && (workload->conflicts || workload->locality)) {
		const char *name = workload->conflicts ? "conflicts" : "locality";

		refuse(reading, place_in(root, "workload", name),
		       "%s: it does not apply to inserts, which use new keys; remove it, or set "
		       "inserts: 0%%",
		       name);
	}
	if (workload->inserts && workload->writes_per_key)
		refuse(reading, place_in(root, "workload", "inserts"),
		       "inserts: this workload replaces its keys by itself; accepted: 0%%");
	if (workload->inserts && workload->keys == KEYS_MAX)
		refuse(reading, place_in(root, "workload", "keys"),
		       "keys: no key is left for inserts; accepted: less than %d", KEYS_MAX);
	if (workload->read_modify_write && app && find_operation(app, true) < 0)
		refuse(reading, place_in(root, "workload", "read_modify_write"),
		       "read_modify_write: %s has no read of one key; accepted: 0%%", app->name);
	else if (workload->read_modify_write)
		check_single_key(reading, root, "read_modify_write");
}

void patterns_warn(const struct reading *reading, const struct node *root)
{
	const struct workload_setup *workload = &reading->scenario->workload;

	if (reading->complaints->count || !workload->conflicts || !workload->interval)
		return;
	unsigned parts = scenario_parts(reading->scenario);
	/* The clients take turns. This many operations of one client can be open at once. */
	int64_t open = (workload->timeout - 1) / (workload->interval * workload->clients) + 1;
	int64_t needed = 1 + open * workload->clients * (parts ? parts : 1);

	if (workload->keys < needed && workload->keys < KEYS_MAX)
		warn_of(reading, place_in(root, "workload", "conflicts"),
			"conflicts: a client may reuse its own key while an earlier operation is "
			"open, which adds conflicts; set workload.keys to %lld",
			(long long)(needed < KEYS_MAX ? needed : KEYS_MAX));
}

/* Conflict rates, locality and YCSB's workloads, compared with their expected frequencies. */
#include "tests/run/stage.h"

#include <math.h>

#include "sim/world/world.h"
#include "tests/contended.h"

#define LOAD "arrival: constant, rate: 10K/s, starts: 100ms"

static const char kv[] = "protocol: single, nodes: 1, app: kv";

struct tally {
	unsigned operations, reads, on_key[2048];
};

/* Runs 10,000 arrivals, unless `workload` is a closed loop. */
static void run_workload(const char *workload, const char *more)
{
	char text[600];

	snprintf(text, sizeof(text), "workload: {%s}\nrun: {duration: 1100ms}\n%s", workload, more);
	parse(kv, text);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
}

/* Returns the next record of this type before the heal, from `*at` on. */
static const struct history_record *next(size_t *at, enum history_type type)
{
	struct world *world = theatre_world(here);

	while (*at < history_count(world)) {
		const struct history_record *record = history_at(world, (*at)++);

		if (record->type == type && record->time < scenario->heal)
			return record;
	}
	return NULL;
}

static bool is_read(const struct history_record *record)
{
	return scenario->groups[0].app->operations[record->operation].reads;
}

static struct tally count_invocations(void)
{
	struct tally tally = {0};
	const struct history_record *record;

	for (size_t at = 0; (record = next(&at, HISTORY_INVOKE));) {
		tally.operations++;
		tally.reads += is_read(record);
		CU_ASSERT_FATAL(record->key < 2048);
		tally.on_key[record->key]++;
	}
	return tally;
}

/* Within four standard deviations of the binomial distribution. */
static bool is_near(unsigned count, unsigned trials, double probability)
{
	double mean = trials * probability;

	if (fabs(count - mean) <= 4 * sqrt(mean * (1 - probability)))
		return trials > 0;
	printf("%u of %u, but expected %.1f\n", count, trials, mean);
	return false;
}

static double zeta(unsigned count, double exponent)
{
	double sum = 0;

	for (unsigned i = 1; i <= count; i++)
		sum += pow(i, -exponent);
	return sum;
}

static void only_the_shared_key_conflicts(void)
{
	static const unsigned percentages[] = {0, 25, 100};
	const struct history_record *record;
	char workload[200];

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		unsigned strays = 0;

		snprintf(workload, sizeof(workload),
			 LOAD ", keys: 43, mix: {put: 100%%}, conflicts: %u%%", percentages[i]);
		run_workload(workload, "");
		struct tally tally = count_invocations();

		CU_ASSERT(is_near(tally.on_key[0], tally.operations, percentages[i] / 100.0));
		/* Each of the four clients has ten keys. */
		for (size_t at = 0; (record = next(&at, HISTORY_INVOKE));)
			strays += record->key &&
				  (record->key - 1) / 10 != request_client(record->id);
		EQUAL(strays, 0);
	}
	close_theatres();
}

static void keys_belong_to_regions(void)
{
	static const unsigned home_of_client[] = {0, 0, 1, 2};
	const struct history_record *record;
	unsigned distance[3] = {0}, hottest = 0, total = 0;

	open_theatres();
	run_workload(LOAD ", keys: 31, skew: zipf(1), mix: {put: 100%}, locality: 80%",
		     "network:\n  regions: {a: [c1, c2], s: [n1], b: [c3], c: [c4]}\n"
		     "  rtt: {s: {s: 1ms, a: 1ms, b: 1ms, c: 1ms}, a: {a: 1ms, b: 1ms, c: 1ms},\n"
		     "        b: {b: 1ms, c: 1ms}, c: {c: 1ms}}\n");
	for (size_t at = 0; (record = next(&at, HISTORY_INVOKE)); total++) {
		distance[(record->key + 3 - home_of_client[request_client(record->id)]) % 3]++;
		hottest += record->key < 3;
	}
	CU_ASSERT(is_near(distance[0], total, 0.8));
	CU_ASSERT(is_near(distance[1], total, 0.1));
	CU_ASSERT(is_near(hottest, total, 1 / zeta(10, 1)));
	close_theatres();
}

static void ycsb_a_to_c_have_their_mix_and_hot_keys(void)
{
	static const double reads[] = {0.5, 0.95, 1};
	const double first = 1 / 26.469, rest = 0.0007; /* Other ranks collide with each key. */
	char workload[200];

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		snprintf(workload, sizeof(workload), LOAD ", mix: ycsb-%c", "abc"[i]);
		run_workload(workload, "");
		struct tally tally = count_invocations();
		unsigned used = 0;

		EQUAL(scenario->workload.keys, 1000);
		CU_ASSERT(is_near(tally.reads, tally.operations, reads[i]));
		/* YCSB's hash maps the ranks 0, 1 and 2 to these keys. */
		CU_ASSERT(is_near(tally.on_key[211], tally.operations, first + rest));
		CU_ASSERT(
			is_near(tally.on_key[620], tally.operations, first / pow(2, 0.99) + rest));
		CU_ASSERT(is_near(tally.on_key[393], tally.operations, 0.0153 + rest));
		for (unsigned key = 0; key < 1000; key++)
			used += tally.on_key[key] > 0;
		CU_ASSERT(used > 990);
	}
	close_theatres();
}

static void ycsb_d_reads_the_latest_inserts(void)
{
	unsigned inserted = 1000, acknowledged = 1000, reads = 0, newest = 0, errors = 0;
	double expected = 0, sum = zeta(1000, 0.99);

	open_theatres();
	run_workload(LOAD ", mix: ycsb-d", "network: {default: {latency: 1ms}}\n");
	for (size_t i = 0; i < history_count(theatre_world(here)); i++) {
		const struct history_record *record = history_at(theatre_world(here), i);

		if (record->time >= scenario->heal)
			break;
		if (!is_read(record) && record->type == HISTORY_INVOKE) {
			errors += record->key != inserted++;
		} else if (!is_read(record)) {
			sum += pow(++acknowledged, -0.99);
		} else if (record->type == HISTORY_INVOKE) {
			reads++;
			errors += record->key >= acknowledged;
			newest += record->key == acknowledged - 1;
			expected += 1 / sum;
		}
	}
	EQUAL(errors, 0);
	CU_ASSERT(is_near(inserted - 1000, reads + inserted - 1000, 0.05));
	CU_ASSERT(is_near(newest, reads, expected / reads));
	CU_ASSERT(result.final_reads.keys >= inserted - 1000);
	EQUAL(result.final_reads.unread, 0);
	close_theatres();
}

static void inserts_stop_at_the_key_limit(void)
{
	open_theatres();
	parse(kv, "workload: {keys: 65530, inserts: 100%}\nrun: {duration: 1s}\n");
	run_seed(1);
	EQUAL(result.verdict, UNKNOWN);
	CU_ASSERT_STRING_EQUAL(result.reason_id, "limit-inserted-keys");
	close_theatres();
}

static void ycsb_f_writes_the_key_that_it_has_read(void)
{
	static const char *const loops[] = {LOAD ", mix: ycsb-f", "think: 1ms, mix: ycsb-f"};
	const struct history_record *record;

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		unsigned unrelated = 0;

		run_workload(loops[i], "");
		struct tally tally = count_invocations();

		CU_ASSERT(i || abs((int)tally.reads - 10000) <= 1);
		CU_ASSERT(is_near(tally.operations - tally.reads, tally.reads, 0.5));
		for (size_t at = 0; (record = next(&at, HISTORY_INVOKE));) {
			if (is_read(record))
				continue;
			const struct history_record *read = history_at(theatre_world(here), at - 2);

			unrelated += read->type != HISTORY_OK || !is_read(read) ||
				     read->key != record->key || read->time != record->time ||
				     read->process != record->process;
		}
		EQUAL(unrelated, 0);
	}
	close_theatres();
}

static void saved_patterns_repeat_the_run(void)
{
	struct complaints complaints;

	open_theatres();
	run_workload("mix: ycsb-d, keys: 5, read_modify_write: 50%, inserts: 30%", "");
	uint64_t fingerprint = result.fingerprint;
	char *text = scenario_emit(scenario);

	EQUAL(scenario->workload.keys, 5);
	scenario_free(scenario);
	scenario = scenario_parse("saved", text, strlen(text), &complaints);
	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	run_seed(1);
	EQUAL(result.fingerprint, fingerprint);
	close_theatres();
}

/* The second part of a distributed transaction is in another of the N partitions, and the later
 * ones are in any. With K parts, it therefore uses exactly two with probability (2 / N)^(K - 2). */
static void check_transactions(const char *cluster, const char *more, unsigned partitions,
			       unsigned parts, unsigned percent)
{
	const struct history_record *record;
	unsigned count = 0, by_partitions[PARTS_MAX + 1] = {0};
	char text[300];

	snprintf(text, sizeof(text),
		 "workload: {arrival: constant, rate: 1K/s, local_transactions: %u%%, %s}\n"
		 "run: {duration: 1s}\n",
		 percent, more);
	parse(cluster, text);
	scenario->workload.writes_per_key = strstr(more, "append") ? 2 : 0;
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	for (size_t at = 0; (record = next(&at, HISTORY_INVOKE)); count++) {
		uint64_t used = 0, keys[PARTS_MAX];

		EQUAL(record->value, parts);
		for (unsigned i = 0; i < record->value; i++) {
			keys[i] = history_part(theatre_world(here), record, i)->key;
			used |= UINT64_C(1) << keys[i] % partitions;
			for (unsigned j = 0; j < i; j++)
				CU_ASSERT(keys[i] != keys[j]);
		}
		by_partitions[count_bits(used)]++;
	}
	CU_ASSERT(is_near(by_partitions[1], count, percent / 100.0));
	CU_ASSERT(is_near(by_partitions[2], count,
			  (1 - percent / 100.0) * pow(2.0 / partitions, parts - 2)));
}

static void transactions_have_their_size_and_partitions(void)
{
	open_theatres();
	for (unsigned percent = 0; percent <= 100; percent += 50) {
		check_transactions("protocol: twopc, nodes: 4, app: kv",
				   "keys: 9999, parts: 4, exact_parts: true", 4, 4, percent);
		check_transactions(
			kv,
			"keys: 7, skew: zipf(1), parts: 3, exact_parts: true, partitions: 2, "
			"mix: {get: 50%, append: 50%}",
			2, 3, percent);
		check_transactions("protocol: single, nodes: 1, app: bank",
				   "keys: 7, partitions: 3, mix: {transfer: 100%}", 3, 2, percent);
	}
	close_theatres();
}

static void contradictions_are_rejected(void)
{
	static const char *const cases[][3] = {
		{"kv", "conflicts: 101%", "accepted: none, or a percentage"},
		{"kv", "conflicts: 5%, keys: 4", "workload.keys of at least 5"},
		{"kv", "conflicts: 5%, skew: zipf(1)", "remove it, or remove skew"},
		{"bank", "conflicts: 5%", "are transactions with their own keys"},
		{"kv", "locality: 5%", "c1 is in no region"},
		{"kv", "mix: ycsb-d, conflicts: 5%", "does not apply to inserts"},
		{"kv", "mix: ycsb-e", "needs range scans"},
		{"kv", "mix: ycsb", "or ycsb-a, ycsb-b"},
		{"bank", "mix: ycsb-a", "bank lacks a read or a blind write"},
		{"register", "mix: ycsb-f, parts: 2", "does not apply to transactions"},
		{"kv", "exact_parts: true", "set workload.parts"},
		{"bank", "exact_parts: true", "the app sets the size"},
		{"kv", "exact_parts: true, parts: 6", "keys of at least 6"},
		{"kv", "local_transactions: 5%", "has no transactions"},
		{"bank", "local_transactions: 5%", "set workload.partitions"},
		{"bank", "local_transactions: 5%, partitions: 1", "with one partition"},
		{"bank", "local_transactions: 5%, partitions: 3", "keys of at least 6"},
		{"kv", "local_transactions: 5%, parts: 2, keys: 9, conflicts: 1%", "remove one"},
		{"kv", "inserts: 5%, keys: 65536", "no key is left for inserts"},
	};
	struct complaints complaints;
	char text[300];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\nname: t\ncluster: {protocol: raft, nodes: 3, app: %s}\n"
			 "workload: {%s}\nrun: {duration: 1s}\n",
			 cases[i][0], cases[i][1]);
		CU_ASSERT_PTR_NULL_FATAL(contended_parse("t", text, strlen(text), &complaints));
		EQUAL(complaints.count, 1);
		EQUAL(complaints.list[0].line, 4);
		CONTAINS(complaints.list[0].text, cases[i][2]);
	}
}

static void too_few_private_keys_get_a_warning(void)
{
	struct complaints complaints;
	char text[300];

	for (unsigned keys = 100; keys <= 101; keys++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\nname: t\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			 "workload: {clients: 4, arrival: poisson, rate: 50/s, timeout: 2s,\n"
			 "           conflicts: 0%%, keys: %u}\nrun: {duration: 1s}\n",
			 keys);
		struct scenario *parsed = contended_parse("t", text, strlen(text), &complaints);

		CU_ASSERT_PTR_NOT_NULL_FATAL(parsed);
		EQUAL(complaints.odd_count, keys == 100);
		scenario_free(parsed);
	}
}

CU_TestInfo patterns_tests[] = {
	{"a conflict rate is the share of k0, and other keys are private",
	 only_the_shared_key_conflicts},
	{"locality is the share of a region's own keys", keys_belong_to_regions},
	{"YCSB A, B and C have their mixes and YCSB's hot keys",
	 ycsb_a_to_c_have_their_mix_and_hot_keys},
	{"YCSB D inserts new keys and reads the acknowledged ones by age",
	 ycsb_d_reads_the_latest_inserts},
	{"a run without keys for its inserts is inconclusive", inserts_stop_at_the_key_limit},
	{"YCSB F writes the key that it has just read", ycsb_f_writes_the_key_that_it_has_read},
	{"a saved scenario repeats a run with a YCSB workload", saved_patterns_repeat_the_run},
	{"transactions have their size and partitions",
	 transactions_have_their_size_and_partitions},
	{"contradictory access patterns are rejected", contradictions_are_rejected},
	{"too few private keys for an open loop get a warning", too_few_private_keys_get_a_warning},
	CU_TEST_INFO_NULL,
};

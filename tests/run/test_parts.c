/* Operations of several parts, in whole runs: all of them happen at one moment, or none. */
#include "sim/histories/recording.h"
#include "sim/histories/transactions.h"

#include "sim/run/verdict/conviction.h"
#include "sim/run/verdict/finding.h"
#include "tests/contended.h"
#include "tests/tests.h"

static struct theatre *theatre;
static struct run_result result;
static struct scenario *scenario;
static uint64_t seed = 1;

static void play_text(const char *text, const char *bug)
{
	struct complaints complaints = {0};

	scenario_free(scenario);
	scenario = contended_parse("parts", text, strlen(text), &complaints);
	if (!scenario)
		complaints_print(stdout, "parts", text, &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	if (bug)
		CU_ASSERT(scenario_bug(scenario, bug, true));
	if (!theatre)
		theatre = theatre_open(ARENA_BASE);
	CU_ASSERT_PTR_NOT_NULL_FATAL(theatre);
	run_scenario(theatre, scenario, &(struct run_options){.seed = seed}, &result);
}

static void play(const char *cluster, const char *workload, const char *bug)
{
	char text[2048];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: parts\ncluster: {%s}\n"
		 "workload: {clients: 6, rate: 100/s, arrival: poisson, %s}\n"
		 "run: {duration: 10s, heal: 9s}\nnemesis: [{every: 2s}]\n"
		 "stop_on: [strict-serializability]\n",
		 cluster, workload);
	play_text(text, bug);
}

static void a_mix_of_reads_keeps_the_model_of_the_data(void)
{
	play("protocol: single, nodes: 1, app: bank", "keys: 3, mix: {read: 100%}", NULL);
	EQUAL(result.serializability.verdict, HOLDS);
	play_text("scenario: 1\nname: parts\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		  "workload: {clients: 1, keys: 2, parts: 2, mix: {get: 100%}, script: [\n"
		  "  {at: 100ms, client: c1, asks: n1, to: append k0},\n"
		  "  {at: 200ms, client: c1, asks: n1, to: append k0},\n"
		  "  {at: 300ms, client: c1, asks: n1, to: get k0}]}\nrun: {duration: 1s}\n",
		  NULL);
	EQUAL(result.serializability.verdict, HOLDS);
}

static struct told part_of(const struct history_record *record, uint64_t i)
{
	return *history_part(theatre_world(theatre), record, i);
}

static void transactions_have_distinct_keys_and_unique_values(void)
{
	uint64_t counts[PARTS_MAX + 1] = {0}, last = 0;

	play("protocol: raft, nodes: 3, app: kv", "keys: 6, parts: 4", NULL);
	struct world *world = theatre_world(theatre);

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type != HISTORY_INVOKE)
			continue;
		counts[record->value]++;
		for (uint64_t a = 0; a < record->value; a++) {
			for (uint64_t b = 0; b < a; b++)
				CU_ASSERT(part_of(record, a).key != part_of(record, b).key);
			if (part_of(record, a).operation != KV_APPEND)
				continue;
			CU_ASSERT(part_of(record, a).value > last);
			last = part_of(record, a).value;
		}
	}
	for (unsigned parts = 1; parts <= 4; parts++)
		CU_ASSERT(counts[parts] > 100);
	EQUAL(counts[0] + counts[5], 0);
}

static void a_log_makes_them_strictly_serializable(void)
{
	static const char *const workloads[][2] = {
		{"kv", "keys: 5, parts: 3"},
		{"kv", "keys: 5, parts: 3, mix: {get: 40%, put: 40%, cas: 20%}"},
		{"register", "keys: 5, parts: 4"},
		{"bank", "keys: 5"}};

	for (size_t i = 0; i < sizeof(workloads) / sizeof(workloads[0]); i++) {
		char cluster[80];

		snprintf(cluster, sizeof(cluster), "protocol: %s, nodes: 3, app: %s",
			 i % 2 ? "multipaxos" : "raft", workloads[i][0]);
		play(cluster, workloads[i][1], NULL);
		EQUAL(result.verdict, HOLDS);
		EQUAL(result.check.verdict[JUDGE_SERIALIZABILITY], HOLDS);
		EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], NOT_EXERCISED);
		CU_ASSERT(result.serializability.by_witness);
		CU_ASSERT(result.serializability.transactions > 800);
	}
}

static void a_stale_read_of_a_transaction_is_convicted(void)
{
	for (seed = 1; seed < 30 && !result.check.violated; seed++)
		play("protocol: raft, nodes: 3, app: kv", "keys: 3, parts: 3",
		     "raft.serves-stale-reads");
	seed = 1;
	EQUAL(result.check.first.judge, JUDGE_SERIALIZABILITY);
	CONTAINS(result.check.first.sentence, "stale read");
}

static void the_sum_of_a_bank_stays_and_nobody_owes(void)
{
	unsigned reads = 0, refused = 0;

	play("protocol: raft, nodes: 3, app: bank", "keys: 4, mix: {transfer: 90%, read: 10%}",
	     NULL);
	struct world *world = theatre_world(theatre);

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);
		int64_t sum = 0;

		refused += record->refused;
		if (record->type != HISTORY_OK || record->refused || record->value != 4)
			continue;
		for (uint64_t part = 0; part < 4; part++) {
			int64_t balance = (int64_t)part_of(record, part).result;

			CU_ASSERT(balance >= 0);
			sum += balance;
		}
		EQUAL(sum, 400);
		reads++;
	}
	CU_ASSERT(reads > 20);
	CU_ASSERT(refused > 10);
}

/* What a run is convicted of, three of whose reads of sixteen accounts make that anomaly. */
static void convict_of(enum anomaly anomaly, bool realtime, struct finding_key *finding)
{
	struct serializability found = {.anomaly = anomaly, .realtime = realtime};
	struct check_result check;

	play("protocol: raft, nodes: 3, app: bank", "keys: 16, mix: {read: 90%, transfer: 10%}",
	     NULL);
	struct world *world = theatre_world(theatre);

	for (uint32_t i = 0; found.involved_count < INVOLVED_MAX; i++)
		if (history_at(world, i)->type == HISTORY_INVOKE &&
		    history_at(world, i)->value == PARTS_MAX)
			found.involved[found.involved_count++] = i;
	convict_transactions(world, scenario->groups[0].app, &found);
	check_result(world, &check);
	finding_of_violation(scenario, &check.first, finding);
}

static void each_anomaly_has_a_signature_however_long_its_transactions_are(void)
{
	struct finding_key finding;

	convict_of(ANOMALY_WRONG_TOTAL, false, &finding);
	CU_ASSERT_STRING_EQUAL(finding.id, "raft/strict-serializability/wrong-total");
	convict_of(ANOMALY_G_SINGLE, false, &finding);
	CU_ASSERT_STRING_EQUAL(finding.id, "raft/strict-serializability/read-skew");
	convict_of(ANOMALY_G_SINGLE, true, &finding);
	CU_ASSERT_STRING_EQUAL(finding.id, "raft/strict-serializability/read-skew/realtime");
}

static const char *describe(struct world *world, unsigned number, char text[FAULT_TEXT_MAX])
{
	(void)world, (void)number;
	return memcpy(text, "a fault", sizeof("a fault"));
}

static char *read_back(enum transaction_model model, struct recording *recording,
		       struct transaction_history *history, struct transactions_finding *finding)
{
	static const struct fault_words words = {fault_name, describe};
	struct judge_limits limits = {0};
	struct trouble trouble = {0};
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);

	history_write(theatre_world(theatre), scenario->groups[0].app, &words, false, out);
	fclose(out);
	CU_ASSERT_FATAL(recording_read(recording, FORMAT_JSONL, text, size));
	CU_ASSERT_FATAL(transactions_of_calls(recording, model, history, &trouble));
	judge_transactions(&history->transactions, &limits, finding);
	return text;
}

/* A leader that is cut off serves a stale read. The run knows the initial balances. The file does
 * not, so its counterexample also needs the first read. */
static void a_stale_read_names_whom_it_contradicts(void)
{
	struct recording recording;
	struct transaction_history history;
	struct transactions_finding finding;
	const char *sentence = result.check.first.sentence;

	for (seed = 1; seed == 1 || (seed < 30 && !result.check.violated); seed++)
		play_text(
			"scenario: 1\nname: stale\ncluster: {protocol: raft, nodes: 3, app: bank,\n"
			"  options: {check_quorum_period: 4x}}\n"
			"workload:\n  clients: 2\n  script:\n"
			"    - {at: 500ms, client: c2, asks: n1, to: read k0 + read k1 + read k2}\n"
			"    - {at: 1300ms, client: c1, asks: n2, to: transfer k0 + transfer k1}\n"
			"    - {at: 1700ms, client: c2, asks: n1, to: read k0 + read k1 + read "
			"k2}\n"
			"run: {duration: 3s, heal: 2s, safety_only: true, probe_keys: 0}\n"
			"faults: [{at: 1s, partition: [[n1, c2], [n2, n3, c1]]}]\n",
			"raft.serves-stale-reads");
	seed = 1;
	EQUAL(result.check.first.fact_count, 2);
	CONTAINS(sentence, "committed c1's operation 2, invoked at 1.300 s: transfer k0: -");
	CONTAINS(sentence, "n1 committed c2's operation 3, invoked at 1.700 s: read k0: 100, ");
	CONTAINS(sentence, "stale read");
	char *text = read_back(TRANSACTION_BANK, &recording, &history, &finding);

	EQUAL(finding.found[0].step_count, 3);
	EQUAL(finding.steps[2].transaction, 0);
	const uint32_t first = transactions_shown(&finding, &(unsigned){0})->first_step;

	for (uint32_t i = 0; i < result.serializability.involved_count; i++)
		EQUAL(recording.calls[finding.steps[first + i].transaction].invoked_line,
		      result.serializability.involved[i] + 1);
	transactions_finding_free(&finding);
	transaction_history_free(&history);
	recording_free(&recording);
	free(text);
}

/* The file that a run leaves is one that others, and `ordeal check`, can judge. */
static void its_history_is_read_back(void)
{
	static const struct {
		const char *app, *workload;
		enum transaction_model model;
	} of[] = {{"kv", "keys: 6, parts: 4", TRANSACTION_LIST_APPEND},
		  {"register", "keys: 6, parts: 4", TRANSACTION_RW_REGISTER},
		  {"bank", "keys: 6, mix: {read: 90%, transfer: 10%}", TRANSACTION_BANK}};

	for (size_t i = 0; i < sizeof(of) / sizeof(of[0]); i++) {
		char cluster[80];
		struct recording recording;
		struct transaction_history history;
		struct transactions_finding finding;

		snprintf(cluster, sizeof(cluster), "protocol: raft, nodes: 3, app: %s", of[i].app);
		play(cluster, of[i].workload, NULL);
		char *text = read_back(of[i].model, &recording, &history, &finding);

		EQUAL(history.transactions.count, result.serializability.transactions);
		EQUAL(finding.strict, LEGAL);
		transactions_finding_free(&finding);
		transaction_history_free(&history);
		recording_free(&recording);
		free(text);
	}
	scenario_free(scenario);
	scenario = NULL;
	theatre_close(theatre);
	theatre = NULL;
}

/* The cycle consists of the two writers. Only the deposed leader's read makes it one. */
static void a_cycle_of_writers_cites_the_stale_read(void)
{
	for (seed = 1; seed == 1 || (seed < 30 && !result.check.violated); seed++)
		play_text("scenario: 1\nname: stale\n"
			  "cluster: {protocol: raft, nodes: 3, app: register,\n"
			  "  options: {check_quorum_period: 4x}}\n"
			  "workload:\n  clients: 2\n  keys: 2\n  parts: 2\n  script:\n"
			  "    - {at: 500ms, client: c1, asks: n1, to: cas k0}\n"
			  "    - {at: 1500ms, client: c1, asks: n2, to: read k1 + cas k0}\n"
			  "    - {at: 1600ms, client: c1, asks: n2, to: read k0}\n"
			  "    - {at: 1700ms, client: c2, asks: n1, to: read k0}\n"
			  "run: {duration: 3s, heal: 2s, safety_only: true, probe_keys: 0}\n"
			  "faults: [{at: 1s, partition: [[n1, c2], [n2, n3, c1]]}]\n",
			  "raft.serves-stale-reads");
	seed = 1;
	EQUAL(result.serializability.anomaly, ANOMALY_G0);
	CONTAINS(result.check.first.sentence,
		 "n1 committed c2's operation 4, invoked at 1.700 s: read k0: ");
}

CU_TestInfo parts_tests[] = {
	{"transactions have distinct keys and unique values",
	 transactions_have_distinct_keys_and_unique_values},
	{"a log makes them strictly serializable", a_log_makes_them_strictly_serializable},
	{"a stale read of a transaction is convicted", a_stale_read_of_a_transaction_is_convicted},
	{"the sum of a bank stays and nobody owes", the_sum_of_a_bank_stays_and_nobody_owes},
	{"a mix of reads keeps the model of the data", a_mix_of_reads_keeps_the_model_of_the_data},
	{"a stale read names whom it contradicts", a_stale_read_names_whom_it_contradicts},
	{"a cycle of writers cites the stale read", a_cycle_of_writers_cites_the_stale_read},
	{"each anomaly has a signature, however long its transactions are",
	 each_anomaly_has_a_signature_however_long_its_transactions_are},
	{"its history is read back", its_history_is_read_back},
	CU_TEST_INFO_NULL,
};

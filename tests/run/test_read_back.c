/* The final reads after the heal, and the check of a history that a limit cut short. */
#include "sim/run/verdict/finding.h"
#include "tests/run/stage.h"

static const nanoseconds duration = 3 * (nanoseconds)1000000000;

/* The treatment of reads after the scenario's duration, when only final reads remain. */
static enum late_reads { SERVED, REFUSED, IGNORED } late_reads;

static void on_request(struct env *env, void *state, const struct request *request)
{
	if (request->kind != REQUEST_READ || env_now(env) < duration || late_reads == SERVED)
		original->request(env, state, request);
	else if (late_reads == REFUSED)
		env_refuse(env, request->id);
}

static void run_with(enum late_reads treatment, const char *mix)
{
	char more[200];

	snprintf(more, sizeof(more),
		 "workload: {clients: 3, rate: 50/s, arrival: poisson, keys: 40, mix: {%s}}\n"
		 "run: {duration: 3s, heal: 1s}\n",
		 mix);
	parse(single, more);
	replace();
	changed.request = on_request;
	late_reads = treatment;
	run_seed(1);
}

static void expect_finding(const char *id)
{
	struct finding_key finding;

	finding_of_run(scenario, &result, &finding);
	CU_ASSERT_STRING_EQUAL(finding.id, id);
}

static void each_written_key_is_read_once_outside_the_metrics(void)
{
	uint64_t written = 0, read = 0, measured = 0;

	open_theatres();
	run_with(SERVED, "write: 100%");
	struct world *world = theatre_world(here);

	for (size_t i = 0; i < history_count(world) && !history_at(world, i)->probe; i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_INVOKE && record->operation == REGISTER_WRITE) {
			written |= (uint64_t)1 << record->key;
			measured++;
		} else if (record->type == HISTORY_OK && record->operation == REGISTER_READ) {
			read |= (uint64_t)1 << record->key;
		}
	}
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(count_bits(written) > 10);
	EQUAL(read, written);
	EQUAL(result.final_reads.keys, count_bits(written));
	EQUAL(result.final_reads.operations, count_bits(written));
	EQUAL(result.final_reads.unread, 0);
	EQUAL(result.operations.invoked, measured);
	close_theatres();
}

static void refused_final_reads_make_the_run_inconclusive(void)
{
	open_theatres();
	run_with(REFUSED, "write: 50%, read: 50%");
	EQUAL(result.verdict, UNKNOWN);
	expect_finding("single/unknown/linearizability-final-reads");
	EQUAL(result.final_reads.unread, result.final_reads.keys);
	/* A protocol need not serve an operation that the workload never uses. */
	run_with(REFUSED, "write: 100%");
	EQUAL(result.verdict, HOLDS);
	close_theatres();
}

static void unanswered_final_reads_violate_liveness(void)
{
	open_theatres();
	run_with(IGNORED, "write: 50%, read: 50%");
	expect_finding("single/liveness/no-response-when-settled");
	CU_ASSERT(result.check.first.time > duration);
	close_theatres();
}

static void a_limit_leaves_liveness_unknown_and_the_history_checked(void)
{
	static const char *const parts[] = {"0", "2"};
	char more[200];

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		snprintf(more, sizeof(more),
			 "workload: {clients: 3, keys: 3, parts: %s}\n"
			 "run: {duration: 60s, max_events: 2000}\n",
			 parts[i]);
		parse(raft3, more);
		run_seed(1);
		expect_finding("raft/unknown/limit-events");
		EQUAL(result.check.verdict[i ? JUDGE_SERIALIZABILITY : JUDGE_LINEARIZABILITY],
		      HOLDS);
		EQUAL(result.check.verdict[JUDGE_LIVENESS], UNKNOWN);
		EQUAL(result.check.verdict[JUDGE_CONVERGENCE], NOT_EXERCISED);
	}
	close_theatres();
}

CU_TestInfo read_back_tests[] = {
	{"each written key is read once, outside the metrics",
	 each_written_key_is_read_once_outside_the_metrics},
	{"refused final reads make the run inconclusive",
	 refused_final_reads_make_the_run_inconclusive},
	{"unanswered final reads violate liveness", unanswered_final_reads_violate_liveness},
	{"a limit leaves liveness unknown and the history checked",
	 a_limit_leaves_liveness_unknown_and_the_history_checked},
	CU_TEST_INFO_NULL,
};

/* The checkers of evidence in whole runs: they must not change the results of older scenarios. */
#include "tests/run/stage.h"

#include "sim/check/rules.h"
#include "tests/cli/shell.h"

#define LEASES "protocol: raft, nodes: 3, app: register, options: {reads: lease}"
/* A follower restarts during a lease, but no other leader is elected. */
#define FORGETS                                                                                    \
	"run: {duration: 1200ms}\nfaults: [{at: 1s, crash: follower, for: 10ms}]\n"                \
	"bugs: [raft.restart-forgets-lease]\n"

static enum verdict lease_verdict(const char *more)
{
	parse(LEASES, more);
	run_seed(1);
	return result.check.verdict[JUDGE_LEASE_PROMISE];
}

static void evidence_fails_before_any_damage(void)
{
	open_theatres();
	EQUAL(lease_verdict(FORGETS), VIOLATED);
	EQUAL(result.check.first.rule_id, RULE_PROMISE_FORGOTTEN);
	EQUAL(result.check.violations, 1);
	close_theatres();
}

#define PAXOS_LEASES                                                                               \
	"protocol: multipaxos, nodes: 3, app: register, "                                          \
	"options: {lease: 400ms, election_timeout: 100ms..130ms}"
#define LATE_REPLIES "{at: 1s, delay: rest -> leader, by: 90ms, for: 500ms}"

/* Each scenario holds without its bug. */
static void each_lease_rule_detects_a_planted_bug(void)
{
	static const struct {
		const char *cluster, *faults, *bug;
		enum rule_id rule;
	} cases[] = {
		{LEASES, "{at: 1s, cut: leader -> follower, for: 600ms}", "raft.votes-during-lease",
		 RULE_VOTED_DURING_PROMISE},
		{LEASES, LATE_REPLIES, "raft.lease-starts-at-reply", RULE_LEASE_OUTLASTS_PROMISES},
		{LEASES,
		 "{at: 1s, cut: rest -> leader, for: 700ms}, {at: 1s, pause: leader, for: 600ms}",
		 "raft.lease-ignores-pause", RULE_EXPIRED_LEASE_USED},
		{PAXOS_LEASES, LATE_REPLIES, "multipaxos.counts-from-answer",
		 RULE_LEASE_OUTLASTS_PROMISES},
	};
	char more[400];

	open_theatres();
	for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
		bool planted = i % 2;

		snprintf(more, sizeof(more),
			 "run: {duration: 2s}\nfaults: [%s]\nbugs: [%s]\n"
			 "workload: {clients: 30, arrival: poisson, rate: 100/s,\n"
			 "  mix: {read: 100%%}}\n",
			 cases[i / 2].faults, planted ? cases[i / 2].bug : "");
		parse(cases[i / 2].cluster, more);
		run_seed(1);
		EQUAL(result.check.verdict[JUDGE_LEASE_PROMISE], planted ? VIOLATED : HOLDS);
		if (planted)
			EQUAL(result.check.first.rule_id, cases[i / 2].rule);
	}
	close_theatres();
}

static void expecting_another_violation_turns_the_checker_off(void)
{
#define EXPECTS "expect:\n  - violation: {of: leader-lease, within: 1}\n"
	open_theatres();
	EQUAL(lease_verdict(FORGETS EXPECTS), NOT_EXERCISED);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT_PTR_NOT_NULL(strstr(result.check.unknown[JUDGE_LEASE_PROMISE], "expects"));
	EQUAL(lease_verdict(FORGETS EXPECTS "stop_on: [leader-lease]\n"), NOT_EXERCISED);
	EQUAL(lease_verdict(FORGETS EXPECTS "stop_on: [lease-promise]\n"), VIOLATED);
	EQUAL(lease_verdict(FORGETS EXPECTS "  - violation: {of: lease-promise, within: 1}\n"),
	      VIOLATED);
	CU_ASSERT(result.settled != 0); /* It went on, in search of the other violation. */
	close_theatres();
}

static void a_fault_outside_the_model_voids_the_evidence(void)
{
#define DRIFTS                                                                                     \
	"run: {duration: 1200ms}\n"                                                                \
	"faults: [{at: 800ms, clock_drift: leader, ppm: -400000ppm, for: 300ms},\n"                \
	"  {at: 800ms, delay: rest -> leader, by: 80ms, for: 300ms}]\n"
	open_theatres();
	EQUAL(lease_verdict(DRIFTS), NOT_EXERCISED);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT_PTR_NOT_NULL(strstr(result.check.unknown[JUDGE_LEASE_PROMISE], "fault model"));
	EQUAL(lease_verdict(DRIFTS "expect:\n  - violation: {of: lease-promise, within: 1, "
				   "beyond_model: true}\n"),
	      VIOLATED);
	close_theatres();
}

static uint64_t bad_arguments[4];

static void request_observes(struct env *env, void *state, const struct request *request)
{
	env_observe(env, (enum observation)bad_arguments[0], bad_arguments[1], bad_arguments[2],
		    bad_arguments[3], NULL, 0);
	original->request(env, state, request);
}

static void run_observing(const char *more, enum observation what, uint64_t a, uint64_t b)
{
	parse(raft3, more);
	replace();
	changed.request = request_observes;
	memcpy(bad_arguments, (uint64_t[]){what, a, b, 0}, sizeof(bad_arguments));
	run_seed(1);
}

static void arguments_out_of_range_are_an_error(void)
{
	static const uint64_t cases[][3] = {
		{SAW_FOLLOWER_MATCHED, 3, 1},        {SAW_FOLLOWER_CAUGHT_UP, UINT64_MAX, 1},
		{SAW_LEADER_ACKNOWLEDGED, 64, 1},    {SAW_LEASE_PROMISED, 256, 1},
		{SAW_ROUND_ANSWERED, NO_PROCESS, 1}, {SAW_CANDIDATE_ENDORSED, 3, 1},
		{SAW_QUORUM_COUNTED, 1, PHASES}};

	open_theatres();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		run_observing("run: {duration: 500ms}\n", (enum observation)cases[i][0],
			      cases[i][1], cases[i][2]);
		EQUAL(result.check.first.rule_id, RULE_API_MISUSE);
	}
	close_theatres();
}

/* A crash falls between two effects of a handler, and a trigger selects among the types of events.
 * Any other observation therefore moves the crashes. */
static void reporting_evidence_changes_no_run(void)
{
	static const char *const triggers[] = {"none", "observed", "any", "rare"};
	char crashes[200];

	open_theatres();
	for (size_t i = 0; i < sizeof(triggers) / sizeof(triggers[0]); i++) {
		snprintf(crashes, sizeof(crashes),
			 "run: {duration: 3s}\nworkload: {arrival: poisson, rate: 2000/s}\n"
			 "nemesis: [{every: 20ms, for: 5ms, choose: {crash: 1}, after: %s}]\n",
			 triggers[i]);
		parse(raft3, crashes);
		run_seed(1);
		uint64_t fingerprint = result.fingerprint;

		run_observing(crashes, SAW_ROUND_ANSWERED, 0, 1);
		EQUAL(result.fingerprint, fingerprint);
		run_observing(crashes, SAW_SLOT_RELEASED, 0, 0);
		CU_ASSERT(result.fingerprint != fingerprint);
	}
	close_theatres();
}

/* All three nodes respond at their boots. A node counts `needed` responses at a request. */
static int run_external(unsigned needed)
{
	char line[200];

	snprintf(line, sizeof(line),
		 "echo %u >needed.txt; \"$ORDEAL\" run counts.yaml --seed 1 --jobs 1 --no-plots "
		 "--verbose --until 200ms >log.txt; status=$?; tr -s ' ' <log.txt; exit $status",
		 needed);
	return shell(line);
}

static void an_external_node_reports_evidence(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/data/evidence/* ."), 0);
	run_external(3);
	CONTAINS(shell_out(), "quorum-responses holds");
	EQUAL(run_external(4), 1);
	CONTAINS(shell_out(), "counts/quorum-responses/quorum-not-reached");
	shell_end();
}

static void undeclared_evidence_is_an_error(void)
{
	shell_begin();
	EQUAL(shell("from=\"$HERE\"/tests/plugin/outside; "
		    "sed s/NAME/barren/ \"$from\"/trial.yaml >trial.yaml && "
		    "sed 's/env, SAW_LEADER_ELECTED/env, SAW_VOTES_REQUESTED/' \"$from\"/barren.c "
		    ">barren.c && cc -shared -fPIC -I\"$HERE\" -o barren.so barren.c"),
	      0);
	EQUAL(shell("\"$ORDEAL\" run trial.yaml --plugin ./barren.so --no-plots"), 1);
	CONTAINS(shell_out(), "`observes`");
	shell_end();
}

CU_TestInfo evidence_runs_tests[] = {
	{"evidence fails before any damage", evidence_fails_before_any_damage},
	{"each lease rule detects a planted bug", each_lease_rule_detects_a_planted_bug},
	{"expecting another violation turns the checker off",
	 expecting_another_violation_turns_the_checker_off},
	{"a fault outside the model voids the evidence",
	 a_fault_outside_the_model_voids_the_evidence},
	{"arguments out of range are an error", arguments_out_of_range_are_an_error},
	{"reporting evidence changes no run", reporting_evidence_changes_no_run},
	{"an external node reports evidence", an_external_node_reports_evidence},
	{"undeclared evidence is an error", undeclared_evidence_is_an_error},
	CU_TEST_INFO_NULL,
};

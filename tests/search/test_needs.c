/* What a finding needs, and what a known failure must not hide. */
#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/results/trace/causes.h"
#include "sim/scenario/overrides.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/tests.h"

#define FUZZ "$ORDEAL fuzz s.yaml --jobs 1 --shrink-budget 1 "
#define RUN  "$ORDEAL run s.yaml --jobs 1 --no-plots "
#define RAFT "$ORDEAL fuzz --protocol raft --jobs 1 "

/* The server exits after `life` seconds. Its client program loses every write. */
static void begin_with_server(void)
{
	shell_begin();
	shell_file("known", "protocol-crashed\n");
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nserver:\n  command: sh server\n  ready: ready\n"
		   "  vars: {life: '1', wait: ':'}\n"
		   "  client: {type: program, command: sh client, operations: [read, write]}\n"
		   "  files:\n    server: echo ready; sleep {{life}}; exit 1\n    client: |\n"
		   "      while read -r line; do\n"
		   "        id=${line#*msg_id\\\":} type=${line#*type\\\":\\\"}; {{wait}}\n"
		   "        printf '{\"type\":\"%s_ok\",\"in_reply_to\":%s,\"value\":null}\\n' \\\n"
		   "          ${type%%\\\"*} ${id%%[!0-9]*}\n"
		   "      done\n"
		   "cluster: {nodes: 1}\nnetwork: {default: {latency: 1ms}}\nnemesis: []\n"
		   "workload: {clients: 1, keys: 1, arrival: constant, rate: 20/s, starts: 0s,\n"
		   "           mix: {read: 50%, write: 50%}}\nrun: {duration: 2s}\n");
}

static void a_known_crash_hides_no_violation(void)
{
	begin_with_server();
	EQUAL(shell(FUZZ "--runs 1 --known known --db a.db"), 1);
	CONTAINS(shell_out(), "not-linearizable]");
	EQUAL(shell("$ORDEAL merge a.db --known known"), 1);
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "not-linearizable");
	EQUAL(shell("$ORDEAL sweep s.yaml --vary workload.keys=1,2 --jobs 1 --no-plots --known "
		    "known"),
	      1);
	CONTAINS(shell_out(), "not-linearizable]");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --known known"), 1);
	CONTAINS(shell_err(), "note: known lists");
	EQUAL(shell("echo linearizability >> known && $ORDEAL run s.yaml --no-plots --known known"),
	      0);
	shell_end();
}

/* Requests for one key get no response, and the restart loses the other keys. */
static void a_stuck_key_hides_no_lost_write(void)
{
	shell_begin();
	shell_file("known", "liveness\n");
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {nodes: 2, app: register,\n"
		   "  exec: './program external register none 0 2 1 0 <&3 >&4'}\n"
		   "faults: [{at: 500ms, for: 10ms, crash: n1}]\nnemesis: []\n"
		   "network: {default: {latency: 1ms}}\nrun: {duration: 1s, heal_mode: all}\n"
		   "workload: {clients: 1, keys: 4, arrival: constant, rate: 40/s, starts: 0s,\n"
		   "  timeout: 100ms, mix: {read: 60%, write: 40%}}\n");
	EQUAL(shell("cp $BUILT/selftest/defects/program . && " FUZZ "--runs 1 --known known"), 1);
	CONTAINS(shell_out(), "not-linearizable]");
	EQUAL(shell("$ORDEAL run found/*.yaml --jobs 1 --no-plots"), 1);
	CONTAINS(shell_out(), "finding defective/linearizability/not-linearizable");
	shell_end();
}

static void known_findings_are_no_evidence(void)
{
	begin_with_server();
	EQUAL(shell(FUZZ "--runs 4 --known known --set server.vars.life=0 "
			 "--set server.survives.restart=false"),
	      3);
	CONTAINS(shell_out(), "consistency-never-checked");
	EQUAL(shell(FUZZ "--runs 4 --known known --set 'workload.mix={read: 100%}'"), 0);
	shell_end();
}

static void a_report_names_skew_and_a_killed_client(void)
{
	begin_with_server();
	EQUAL(shell(RUN "--set 'clocks.offset=uniform(-9s, 9s)' --set workload.timeout=200ms "
			"--set workload.kill_on_timeout=true "
			"--set 'server.vars.wait=case $type in init*) ;; *) sleep 9; esac'"),
	      1);
	CONTAINS(shell_text("out/latest/report/run.sh"), "clocks.offset=uniform(-9s, 9s): n1 ");
	const char *page = shell_text("out/latest/report/report.md");

	CONTAINS(page, " ms; exclude with --set clocks.offset=0s");
	CONTAINS(page, "a killed client program");
	CONTAINS(page, "load from 1 client on 1 key");
	EQUAL(shell("grep 'No fault\\|latency=' out/latest/report/report.md"), 1);
	EQUAL(shell(RUN "; grep 'killed client\\|clock' out/latest/report/report.md"), 1);
	EQUAL(shell(FUZZ "--runs 1 --set workload.kill_on_timeout=false"), 1);
	EQUAL(shell("grep kill_on_timeout=false found/*/*/report/report.md"), 1);
	shell_end();
}

static void minimization_leaves_the_needed_setting(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\nclocks: {offset: 'uniform(-9s, 9s)'}\ncluster: "
			     "{protocol: synod, nodes: 3, app: decree, quorums: 'sizes(1, 1)'}\n");
	EQUAL(shell("$ORDEAL fuzz s.yaml --jobs 1 --runs 20 --fail-fast --db a.db"), 1);
	CONTAINS(strstr(shell_out(), "\n  needs "), " cluster.quorums=sizes(1, 1)");
	EQUAL(shell("grep '^# needs: cluster.quorums' found/*.yaml && ! grep 'needs: clocks' "
		    "found/*.yaml"),
	      0);
	EQUAL(shell("$ORDEAL merge a.db --json"), 1);
	CONTAINS(shell_out(), "\"exclude\": \"majorities\"");
	shell_end();
}

/* Applies the exclusion of each need to the finding's own seed, and to a search. */
static void a_search_accepts_each_exclusion(void)
{
	shell_begin();
	shell_file("flags.py", "import json, sys\n"
			       "for need in json.load(sys.stdin)['findings'][0]['needs']:\n"
			       "    assert need['tested']\n"
			       "    if need['exclude']:\n"
			       "        print('--set \"{key}={exclude}\"'.format(**need))\n");
	/* About half of these findings need a setting. */
	EQUAL(shell("for seed in $(seq 1 1000 20000); do rm -rf found; " RAFT
		    "--bug raft.snapshot-omits-state --runs 100 --seed $seed --fail-fast --json "
		    "--shrink-budget 200 | python3 flags.py > flags || exit; "
		    "test -s flags && exit; done; exit 1"),
	      0);
	EQUAL(shell("xargs -L 1 $ORDEAL run found/*.yaml --jobs 1 --no-plots --set 'expect=[safe]' "
		    "--set regression.nearby_runs=0 --set regression.wider_budget=0 < flags"),
	      0);
	EQUAL(shell("xargs -L 1 " RAFT "--runs 1 --found other < flags"), 0);
	shell_end();
}

/* The bug shows at the first acknowledgement, under any settings and with any state machine. */
static void a_finding_names_nothing_that_it_does_not_need(void)
{
	static const char *const apps[] = {"decree", "bank"};
	char command[200];

	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "bugs: [raft.acks-before-durable]\nrun: {duration: 1s}\n"
			     "network: {default: {latency: 7ms, reorder: 1%, held_back: 900ms}}\n");
	for (size_t i = 0; i < sizeof(apps) / sizeof(apps[0]); i++) {
		snprintf(command, sizeof(command),
			 "rm -rf found; $ORDEAL fuzz s.yaml --jobs 1 --runs 5 --fail-fast "
			 "--shrink-budget 2000 --set cluster.app=%s >report",
			 apps[i]);
		EQUAL(shell(command), 1);
		EQUAL(shell("grep 'held_back\\|latency\\|exclude\\|inapplicable' report"), 1);
		EQUAL(shell("$ORDEAL lint found/*.yaml 2>&1 | grep warning"), 1);
		EQUAL(shell("grep 'app: register' found/*.yaml"), 0);
	}
	shell_end();
}

static void a_long_header_lists_its_faults(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: register,\n"
		   "          options: {check_quorum_period: 4x}}\n"
		   "bugs: [raft.serves-stale-reads]\nrun: {duration: 3s, quiet_after_heal: true}\n"
		   "workload: {clients: 8, keys: 1, rate: 100/s, arrival: poisson,\n"
		   "           random_server: true}\n"
		   "faults: [{at: 1s, partition: [leader, rest], for: 1500ms}]\n");
	shell("$ORDEAL shrink s.yaml --seed 1 --jobs 1 --shrink-budget 1 > small.yaml");
	CONTAINS(shell_text("small.yaml"), "# time event node step");
	CONTAINS(shell_text("small.yaml"), "fault: partition");
	/* No key that `safety_only` disables is left to cause a warning. */
	CONTAINS(shell_text("small.yaml"), "safety_only: true");
	EQUAL(shell("$ORDEAL lint small.yaml 2>&1 | grep warning"), 1);
	shell_end();
}

static void timing_is_counted_and_stays_in_json(void)
{
	json_t *needs = json_pack("[{ss, ss, ss}, {ss, ss, ss}, {ss}]", "key",
				  "network.default.duplicate", "what", "duplicates", "exclude",
				  "0%", "key", "disk.sync", "what", "slow syncs", "exclude", "1ms",
				  "key", "buggify");
	struct text_stream stream;

	causes_keep_needed(needs, "network.default.duplicate " CAUSES_TIMING_MARK "disk.sync ");
	causes_print(text_stream_open(&stream), CAUSES_LABEL, needs, false);
	char *text = text_stream_close(&stream);

	CU_ASSERT_STRING_EQUAL(text, "needs: duplicates\nneeds: 1 setting for this run's timing\n");
	EQUAL(json_array_size(needs), 2);
	CU_ASSERT(json_is_string(json_object_get(json_array_get(needs, 1), "exclude")));
	json_decref(needs);
	free(text);
}

static void overrides_are_described_by_their_effects(void)
{
	static const char yaml[] =
		"scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
		"run: {duration: 1s}\noverrides:\n"
		"- {choice: timer, of: election, from: n1, is: 10ms}\n"
		"- {choice: latency, of: AppendEntries, from: n1, to: n2, is: 1s}\n"
		"- {choice: latency, of: AppendEntries, from: n1, to: n3, is: 1us}\n"
		"- {choice: loss, of: RequestVote, from: n1, to: n2}\n"
		"- {choice: loss, of: RequestVote, from: n1, to: n3}\n";
	struct scenario *scenario = contended_parse("s", yaml, sizeof(yaml) - 1,
						    &(struct complaints){0});

	CU_ASSERT_FATAL(scenario != NULL);
	char *text = overrides_describe(scenario);

	CU_ASSERT_STRING_EQUAL(text,
			       "2 lost RequestVote messages, 1 delayed AppendEntries message, "
			       "1 early AppendEntries message, 1 other override");
	scenario_free(scenario);
	free(text);
}

/* The small budget leaves settings that this bug of snapshots does not need. */
static void other_seeds_separate_causes_from_timing(void)
{
	shell_begin();
	/* Not every finding has settings of both kinds. */
	EQUAL(shell("for seed in $(seq 100 100 1200); do rm -rf found; " RAFT
		    "--bug raft.drops-matching-suffix --seed $seed --runs 40 --fail-fast "
		    "--shrink-budget 600 >report; grep -q options.snapshot= report && grep -q 's "
		    "timing' report && break; done; cat report"),
	      0);
	CONTAINS(shell_out(), "cluster.options.snapshot=");
	CONTAINS(shell_out(), " for this run's timing");
	EQUAL(shell("grep '^# needs: .*\\(latency\\|disk.sync\\|exclude\\)' found/*.yaml"), 1);
	shell_end();
}

CU_TestInfo needs_tests[] = {
	{"other seeds separate causes from timing", other_seeds_separate_causes_from_timing},
	{"timing is counted, and stays in JSON", timing_is_counted_and_stays_in_json},
	{"overrides are described by their effects", overrides_are_described_by_their_effects},
	{"a long header lists its faults", a_long_header_lists_its_faults},
	{"a finding names nothing that it does not need",
	 a_finding_names_nothing_that_it_does_not_need},
	{"a known crash hides no violation", a_known_crash_hides_no_violation},
	{"a stuck key hides no lost write", a_stuck_key_hides_no_lost_write},
	{"known findings are no evidence", known_findings_are_no_evidence},
	{"a report names skew and a killed client", a_report_names_skew_and_a_killed_client},
	{"minimization leaves the needed setting", minimization_leaves_the_needed_setting},
	{"a search accepts each exclusion", a_search_accepts_each_exclusion},
	CU_TEST_INFO_NULL,
};

/* Under default settings, status 0 means that the system was tested, and that nothing is wrong. */
#include "tests/tests.h"

#include "sim/base/text_buffer.h"
#include "sim/check/obligations.h"
#include "tests/cli/shell.h"

#define RUN           "$ORDEAL run --no-plots --jobs 1 --seed 1 --json "
#define FUZZ          "$ORDEAL fuzz --jobs 1 --shrink-budget 1 --json "
#define STORE(defect) "--exec \"python3 $HERE/tests/data/defaults/store.py " defect "\" "
#define VARIANT(name)                                                                              \
	"--exec \"env PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$HERE/protocols/external/python:"       \
	"$HERE/sim/cli/template/from/python python3 $HERE/tests/data/defaults/variants.py " name   \
	"\" "
#define NODE "--exec 'python3 node.py' "

/* The command must exit with `status`, and print the ID `id`. */
static void expect(int status, const char *id, const char *command)
{
	EQUAL(shell(command), status);
	CONTAINS(shell_out(), id);
}

/* Writes node.py: a textbook protocol after the commands `edits` of sed, which must change it. */
static void edit_textbook(const char *name, const char *edits)
{
	shell_file("edits.sed", edits);
	EQUAL(shell_taking(text_printf("from=$HERE/sim/cli/template/from/python/%s.py && "
				       "cp $HERE/protocols/external/python/ordeal.py . && "
				       "sed -f edits.sed $from > node.py && ! cmp -s $from node.py",
				       name)),
	      0);
}

static void a_dropped_request_is_no_pass(void)
{
	shell_begin();
	expect(3, "unknown/request-unanswered",
	       RUN STORE("writes-need-restart") "--duration 4s --crash n1@3s..3100ms");
	CU_ASSERT(shell(FUZZ STORE("drops") "--runs 40 --fail-fast") > 0);
	CONTAINS(shell_out(), "/request-");
	EQUAL(shell("rm -r found; " FUZZ STORE("correct") "--runs 25"), 0);
	shell_end();
}

static void only_a_backlog_excuses_a_drop(void)
{
	shell_begin();
	expect(3, "unknown/request-unanswered",
	       RUN STORE("drops") "--duration 4s --latency 30ms --rate 500");
	expect(3, "unknown/request-unanswered",
	       RUN STORE("drops-reads") "--duration 6s --set workload.clients=6");
	EQUAL(shell(RUN STORE("bounded-queue") "--duration 2s --clients 32 --rate 1000"), 0);
	EQUAL(shell(FUZZ STORE("bounded-queue") "--runs 60"), 0);
	shell_end();
}

/* The client gives up on n3, and succeeds elsewhere, before a response of n3 can arrive. */
static void a_distant_node_serves(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: abd, nodes: 3}\n"
		   "network:\n  regions: {east: [n1, n2, c1], west: [n3]}\n"
		   "  rtt: {east: {east: 2ms, west: 200ms}, west: {west: 2ms}}\n"
		   "workload: {clients: 1, server: any, patience: 50ms, timeout: 5s,\n"
		   "  mix: {get: 100%}}\n"
		   "run: {duration: 2s, safety_only: true}\nexpect: [safe, linearizable]\n");
	EQUAL(shell(RUN "s.yaml"), 0);
	shell_end();
}

static void probes_excuse_no_silent_leader(void)
{
	shell_begin();
	expect(1, "/liveness/",
	       RUN VARIANT("hanging-leader") "--set workload.clients=16 --rate 5 --duration 3s");
	shell_end();
}

static void a_disclosed_promise_binds(void)
{
	shell_begin();
	expect(1, "/ballot-promise/", FUZZ VARIANT("unsynced-promise") "--runs 1000 --fail-fast");
	expect(1, "/one-decision/", FUZZ VARIANT("early-abort") "--runs 1000 --fail-fast");
	shell_end();
}

static void an_undisclosed_promise_waits(void)
{
	shell_begin();
	EQUAL(shell(FUZZ VARIANT("local-vote") "--runs 40"), 0);
	EQUAL(shell(FUZZ VARIANT("logged-abort") "--runs 60"), 0);
	EQUAL(shell(FUZZ VARIANT("batch-ack") "--runs 150"), 0);
	shell_end();
}

static void an_exit_without_a_fault_is_no_pass(void)
{
	shell_begin();
	expect(3, "unknown/exit-without-fault", RUN STORE("exits") "--duration 2s");
	EQUAL(shell(RUN STORE("exits") "--duration 2s --set run.strict=false"), 0);
	EQUAL(shell(RUN STORE("exits") "--duration 2s --set run.waive=exit-excused"), 0);
	EQUAL(shell(RUN STORE("exits") "--duration 2s --set run.waive=exit-without-fault"), 0);
	expect(3, "unknown/exit-without-fault",
	       RUN STORE("exits-late") "--duration 6s --loss 5% --crash n1@100ms..200ms");
	expect(3, "unknown/exit-without-fault", FUZZ STORE("exits") "--runs 10 --fail-fast");
	expect(3, "unknown/exit-without-fault", "$ORDEAL run --no-plots --json found/*.yaml");
	shell_end();
}

#define OVERLOAD "raft --set process.service=2ms --rate 400 --duration 3s"

static void a_measurement_is_no_defect(void)
{
	shell_begin();
	expect(0, "request-slow", RUN OVERLOAD);
	expect(3, "request-unanswered", RUN OVERLOAD " --set run.strict=true");
	EQUAL(shell(RUN "raft --crash n1+n2"), 0);
	expect(0, "fault-never-took-effect",
	       RUN "raft --set 'faults=[{at: 1s, clock_jump: n1, by: 1s}]'");
	EQUAL(shell(RUN "raft --set 'faults=[{at: 1s, clock_jump: n1, by: 1s}]' "
			"--set run.strict=true"),
	      3);
	shell_end();
}

static void a_nemesis_must_inject_a_fault(void)
{
	shell_begin();
	expect(3, "nemesis-never-fired",
	       RUN "raft --duration 2s --set 'nemesis=[{every: 1h, choose: {crash: 1}}]'");
	shell_end();
}

#define ABORTS_ALONE                                                                               \
	"s/self.send(self.prepared.txn..coordinator, \"Inquiry\", .txn.)/"                         \
	"return self.finish(txn, commit=False)/\n"

static void a_broken_guard_is_no_pass(void)
{
	shell_begin();
	edit_textbook("twopc", ABORTS_ALONE "s/\"enforces_guards\", //\n");
	expect(3, "unknown/guard-broken", RUN NODE "--duration 3s --crash coordinator");
	EQUAL(shell(RUN NODE "--duration 3s --crash coordinator --set run.waive=guard-broken"), 0);
	edit_textbook("twopc", ABORTS_ALONE);
	expect(1, "/transaction-guards/", RUN NODE "--duration 3s --crash coordinator");
	shell_end();
}

/* Each node takes part in each transaction, and only the first one applies it. */
#define EMPTY_REPLICAS                                                                             \
	"s/self.txns.split(request.data, self.owner)/dict.fromkeys(self.members, request.data)/\n" \
	"s/voting.results.values())/[voting.results[0]])/\n"                                       \
	"s/self.apply(0, /self.id == 0 and &/\n"

static void a_participant_must_apply_its_commits(void)
{
	shell_begin();
	edit_textbook("twopc", EMPTY_REPLICAS "s/\"holds_data\", //\n");
	expect(3, "unknown/participant-applies-nothing", RUN NODE "--duration 2s");
	edit_textbook("twopc", EMPTY_REPLICAS);
	expect(1, "/participant-state/", RUN NODE "--duration 2s");
	edit_textbook("twopc", EMPTY_REPLICAS "s/^    timeout=TIMEOUT,/& witnesses=[1, 2],/\n");
	EQUAL(shell(RUN NODE "--duration 2s"), 0);
	shell_end();
}

static void a_read_needs_a_quorum(void)
{
	shell_begin();
	edit_textbook("raft",
		      "s/ and self.reads.0..round <= confirmed//\n"
		      "s/self.observe(\"\\(read_confirmed\\|leader_acknowledged\\)\".*/pass/\n"
		      "s/, \"leader_acknowledged\", \"read_confirmed\"//\n");
	expect(3, "unknown/read-without-quorum", RUN NODE "--duration 2s");
	shell_end();
}

static void a_write_fails_if_all_its_copies_are_refused(void)
{
	shell_begin();
	expect(1, "/linearizability/",
	       RUN STORE("refuses-all-copies") "--duration 2s --keys 3 "
					       "--set network.default.duplicate=30%");
	EQUAL(shell(RUN STORE("refuses-later-copies") "--duration 2s --keys 3 "
						      "--set network.default.duplicate=30%"),
	      0);
	shell_end();
}

static void a_search_of_a_disk_needs_restarts(void)
{
	shell_begin();
	expect(3, "_/unknown/restarts-undeclared", FUZZ STORE("never-restarts") "--runs 3");
	EQUAL(shell(FUZZ STORE("never-restarts") "--runs 3 --set run.waive=restarts-undeclared"),
	      0);
	shell_end();
}

static void a_pass_names_its_omissions(void)
{
	shell_begin();
	expect(0, "operation-not-sent", RUN STORE("correct") "--duration 1s");
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: raft}\n"
			     "expect: [safe, availability: {min: 98%}]\n");
	expect(0, "availability", "$ORDEAL fuzz s.yaml --jobs 1 --runs 2");
	edit_textbook("raft", "s/self.observe(\"vote_stored\".*/pass/\ns/\"vote_stored\", //\n");
	expect(0, "vote_stored", "$ORDEAL fuzz --jobs 1 --runs 8 " NODE "| tail -n 1");
	shell_end();
}

static void nothing_tested_is_no_pass(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz raft --runs 2 --shard 3/4 --db 3.db"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "PASS"));
	EQUAL(shell("$ORDEAL merge 3.db"), 3);
	EQUAL(shell("for i in 1 2 4; do $ORDEAL fuzz raft --runs 2 --shard $i/4 --db $i.db; done; "
		    "$ORDEAL merge ?.db"),
	      0);
	shell_file("h.csv", "client,op,key,value,call,return\n1,put,x,1,10,20\n2,get,y,,50,60\n");
	EQUAL(shell("$ORDEAL check h.csv"), 3);
	EQUAL(shell("echo 2,get,x,1,70,80 >> h.csv; $ORDEAL check h.csv"), 0);
	shell_end();
}

static void a_sweep_needs_its_expected_violation(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: raft}\nrun: {duration: 1s}\n"
			     "expect: [violation: {of: leader-completeness, within: 2}]\n");
	expect(1, "violation-not-found", "$ORDEAL sweep s.yaml --nodes 3,5 --no-plots --jobs 1");
	shell_end();
}

static void former_names_stay_valid(void)
{
	struct text names = {0};

	shell_begin();
	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		if (obligation_rows[kind].former_name)
			text_add(&names, "%s,", obligation_rows[kind].former_name);
	EQUAL(shell_taking(text_printf("$ORDEAL show raft --set 'run.waive=[%.*s]'",
				       (int)names.size - 1, names.bytes)),
	      0);
	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		if (obligation_rows[kind].former_name)
			CONTAINS(shell_out(), obligation_names[kind]);
	free(names.bytes);
	shell_file("known", "store/unknown/request-answered\n");
	EQUAL(shell(RUN STORE("drops") "--duration 2s"), 3);
	EQUAL(shell(RUN STORE("drops") "--duration 2s --known known"), 0);
	shell_end();
}

static void a_stored_scenario_keeps_its_rules(void)
{
	shell_begin();
	EQUAL(shell(RUN STORE("drops") "--duration 2s"), 3);
	EQUAL(shell("cp out/latest/scenario.yaml new.yaml && "
		    "sed 's/^release: .*/release: 1.10.0/; /^  rate:/a\\  arrival: poisson' "
		    "new.yaml > old.yaml"),
	      0);
	EQUAL(shell(RUN "new.yaml"), 3);
	EQUAL(shell(RUN "old.yaml"), 0);
	shell_end();
}

CU_TestInfo default_verdicts_tests[] = {
	{"a dropped request is no pass", a_dropped_request_is_no_pass},
	{"only a backlog excuses a dropped request", only_a_backlog_excuses_a_drop},
	{"a distant node serves, although retries overtake it", a_distant_node_serves},
	{"probes excuse no leader that falls silent", probes_excuse_no_silent_leader},
	{"a promise binds if a message discloses it", a_disclosed_promise_binds},
	{"an undisclosed promise waits for its write", an_undisclosed_promise_waits},
	{"an exit without a fault is no pass", an_exit_without_a_fault_is_no_pass},
	{"a backlog, a lost quorum and a fault without effect pass", a_measurement_is_no_defect},
	{"a nemesis must inject a fault", a_nemesis_must_inject_a_fault},
	{"a broken guard is no pass", a_broken_guard_is_no_pass},
	{"a participant must apply its commits", a_participant_must_apply_its_commits},
	{"a read needs a quorum", a_read_needs_a_quorum},
	{"a write fails if all its copies are refused",
	 a_write_fails_if_all_its_copies_are_refused},
	{"a search of a protocol with a disk needs restarts", a_search_of_a_disk_needs_restarts},
	{"a pass names its omissions", a_pass_names_its_omissions},
	{"nothing tested is no pass", nothing_tested_is_no_pass},
	{"a sweep needs its expected violation", a_sweep_needs_its_expected_violation},
	{"former names of obligations stay valid", former_names_stay_valid},
	{"a stored scenario keeps its rules", a_stored_scenario_keeps_its_rules},
	CU_TEST_INFO_NULL,
};

/* Saved and known findings after a change of the system: a fix, another bug or a new fault model.
 */
#include <stdio.h>
#include <string.h>

#include "tests/cli/shell.h"
#include "tests/tests.h"

#define DATA        "\"$HERE/tests/data/search\""
#define BUILD(name) "cc -shared -fPIC -I\"$HERE\" -o p.so " DATA "/" name ".c "
#define FUZZ        "$ORDEAL fuzz s.yaml --jobs 1 --runs 2 --fail-fast --shrink-budget 40 "
#define RUN         "$ORDEAL run --no-plots --jobs 1 "
#define SHORTEN                                                                                    \
	"sed -i 's/nearby_runs: .*/nearby_runs: 5/; s/wider_budget: .*/wider_budget: 1/' "         \
	"found/*.yaml"
#define FILES(count) "test $(ls found | grep -c '[.]yaml$') = " #count
#define NO_CLIENTS   "workload: {clients: 0}\nrun: {duration: 1s, safety_only: true}\n"

static void begin(const char *cluster, const char *rest)
{
	char text[1000];

	shell_begin();
	snprintf(text, sizeof(text), "scenario: 1\nname: s\ncluster: %s\n%s", cluster, rest);
	shell_file("s.yaml", text);
}

static void save_finding(void)
{
	EQUAL(shell(FUZZ), 1);
	EQUAL(shell(SHORTEN), 0);
}

/* The finding passes with a note in each command, and even --prune-saved keeps it. */
static void expect_exclusion(void)
{
	EQUAL(shell(RUN "found/*.yaml --quiet --junit j.xml"), 0);
	CONTAINS(shell_out(), "the fault model now excludes this finding");
	CONTAINS(shell_text("j.xml"), "failures=\"0\"");
	EQUAL(shell(FUZZ "--db a.db && " FILES(1)), 0);
	CONTAINS(shell_out(), "saved         excluded: ");
	EQUAL(shell("$ORDEAL merge a.db --json"), 0);
	CONTAINS(shell_out(), "\"state\": \"excluded\"");
	EQUAL(shell(FUZZ "--prune-saved && " FILES(1)), 0);
}

/* This search cannot find the bugs of evolving.c that need caches. */
#define BLIND FUZZ "--set cluster.options.caches=0 --prune-saved "

static void another_bug_becomes_a_new_finding(void)
{
	begin("{protocol: ./p.so, nodes: 3, app: register, options: {caches: 1}}", NO_CLIENTS);
	EQUAL(shell(BUILD("evolving")), 0);
	save_finding();
	EQUAL(shell("cp found/*.yaml old && " BUILD("evolving") "-DEARLIER=*caches"), 0);
	EQUAL(shell(BLIND "--db a.db --junit j.xml --verbose"), 1);
	CONTAINS(shell_out(), "saved         blocked: ");
	CONTAINS(shell_out(), "fails_earlier");
	CONTAINS(shell_out(), "seen in the replay of a saved finding\n  minimized to ");
	CONTAINS(shell_text("j.xml"), "fails_earlier");
	CU_ASSERT(!strstr(shell_out(), "still failing"));
	EQUAL(shell(FILES(2) " && " RUN "$(grep -l fails_earlier found/*.yaml)"), 1);
	CONTAINS(shell_out(), "fails_earlier");
	EQUAL(shell("$ORDEAL merge a.db --json"), 1);
	CONTAINS(shell_out(), "fails_earlier");
	/* The new finding is saved once, and the blocked one is kept. */
	EQUAL(shell(SHORTEN " && " BLIND), 1);
	EQUAL(shell(FILES(2) " && " BUILD("evolving") "&& " BLIND), 1);
	CONTAINS(shell_out(), "still failing");
	EQUAL(shell(FILES(2) " && cmp old $(grep -L fails_earlier found/*.yaml)"), 0);
	EQUAL(shell("test -L found/latest"), 0);
	EQUAL(shell("touch found/notes && " BUILD("evolving") "-DFIXED && " BLIND "&& ls found"),
	      0);
	CONTAINS(shell_out(), "notes\n");
	EQUAL(shell("ls -d found/evolving-*"), 2);
	EQUAL(shell("test -L found/latest"), 1);
	shell_end();
}

static void the_file_of_another_system_gives_no_finding(void)
{
	begin("{protocol: ./p.so, nodes: 3, app: register, options: {caches: 1}}", NO_CLIENTS);
	EQUAL(shell(BUILD("evolving")), 0);
	save_finding();
	EQUAL(shell(BUILD("evolving") "-DNAME=other -DEARLIER=*caches"), 0);
	EQUAL(shell(FUZZ "--set cluster.options.caches=0"), 3); /* It may have been renamed. */
	CONTAINS(shell_out(), "it was saved for evolving");
	EQUAL(shell(FILES(1)), 0);
	shell_end();
}

static void a_bug_of_a_nearby_run_is_saved(void)
{
	begin("{protocol: ./p.so, nodes: 1, app: register}", NO_CLIENTS);
	EQUAL(shell(BUILD("evolving") "&& " FUZZ "--set cluster.options.caches=1"), 1);
	EQUAL(shell("sed -i 's/nearby_runs: .*/nearby_runs: 200/; /wider_budget/d' found/*.yaml "
		    "&& " BUILD("evolving") "-DFIXED -DOTHER && " BLIND "--runs 1"),
	      1);
	CONTAINS(shell_out(), "found in a replay");
	EQUAL(shell(RUN "$(grep -l env_random found/*.yaml) --set regression.nearby_runs=0"), 1);
	shell_end();
}

#define CRASHES "nemesis: [{every: 50ms, for: 20ms, choose: {crash: 1}}]\n"

static void a_plugin_changes_its_declarations(void)
{
	begin("{protocol: ./p.so, nodes: 3, app: register}", NO_CLIENTS CRASHES);
	EQUAL(shell(BUILD("fragile")), 0);
	save_finding();
	EQUAL(shell(BUILD("fragile") "-DNODES=3 && " RUN "found/*.yaml"), 1);
	CONTAINS(shell_err(), "now needs 3");
	EQUAL(shell("grep -v '^#' found/*.yaml | sed '/^network:/,/^[a-z]/{/^ /d;/^network/d}; "
		    "$a network: {default: {reorder: 5%}}' > found/a && " BUILD(
			    "fragile") "-DORDERED=1 && " RUN "found/a"),
	      1);
	CONTAINS(shell_err(), "excludes reordering");
	EQUAL(shell(BUILD("fragile") "-DLOST=0 && sed -i 's/^nemesis.*/disk: {crash: "
				     "lose_unsynced}/' s.yaml"),
	      0);
	expect_exclusion();
	shell_end();
}

static void a_transport_becomes_ordered(void)
{
	static const char *const datagrams[] = {
		"faults: [{at: 1ms, hold: n1 -> n2, share: 40%}, {at: 2ms, replay: n2 -> n1}]",
		"nemesis: [{every: 50ms, choose: {reorder: 1, duplicate: 1}}]",
		"network: {links: [{from: n1, to: n2, reorder: 5%}]}",
		"network: {mode: datagram}",
	};

	shell_begin();
	EQUAL(shell(BUILD("fragile") "-DORDERED=1"), 0);
	for (size_t i = 0; i < sizeof(datagrams) / sizeof(datagrams[0]); i++) {
		char text[400];

		snprintf(text, sizeof(text),
			 "scenario: 1\nname: s\ncluster: {protocol: ./p.so, nodes: 3, app: "
			 "register}\n" NO_CLIENTS "%s\n",
			 datagrams[i]);
		shell_file("s.yaml", text);
		EQUAL(shell(RUN "s.yaml"), 2);
		EQUAL(shell("echo 'expect: [safe]\nregression: {finding: "
			    "fragile/protocol-crashed/assertion}' >> "
			    "s.yaml && " RUN "s.yaml"),
		      0);
		CONTAINS(shell_out(), "the fault model now excludes this finding");
	}
	shell_end();
}

/* A finding that is not minimized still has its nemesis. */
static void a_nemesis_loses_an_excluded_fault(void)
{
	begin("{protocol: raft, nodes: 3, app: register}",
	      "workload: {clients: 1, think: 50ms}\nrun: {duration: 1s}\n"
	      "nemesis: [{every: 200ms, choose: {corrupt_undetected: 1, crash: 1}}]\n");
	EQUAL(shell(RUN "s.yaml"), 2);
	EQUAL(shell(RUN "s.yaml --set regression.finding=raft/vote-once/double-vote"), 0);
	shell_end();
}

static void a_protocol_needs_all_nodes_back(void)
{
	begin("{protocol: ./p.so, nodes: 3, app: register}",
	      "workload: {clients: 1, think: 50ms}\nrun: {duration: 300ms}\n");
	EQUAL(shell("build() { cc -shared -fPIC -I\"$HERE\" -o p.so \"$1\"; }; "
		    "sed 's/needs_first_member = true/survives.needs_everyone_back = 0/' "
		    "\"$HERE/sim/cli/template/protocol.c\" > p.c && build p.c && " FUZZ
		    "--runs 50; "
		    "grep heal_mode found/*.yaml && " SHORTEN " && "
		    "sed -i 's/everyone_back = 0/everyone_back = 1/' p.c && build p.c"),
	      0);
	expect_exclusion();
	shell_end();
}

static void a_fixed_primary_may_not_need_every_backup(void)
{
	begin("{protocol: ./p.so, nodes: 3, app: register}",
	      "workload: {clients: 1, think: 50ms}\n"
	      "run: {duration: 300ms, heal_mode: core, seeds: 1..8}\n");
	EQUAL(shell("cp \"$HERE/sim/cli/template/protocol.c\" p.c && "
		    "cc -shared -fPIC -I\"$HERE\" -o p.so p.c && " RUN "s.yaml"),
	      0);
	EQUAL(shell("sed -i 's/env_is_quorum(.*)/holders == env_voters(env)/' p.c && "
		    "cc -shared -fPIC -I\"$HERE\" -o p.so p.c && " RUN "s.yaml --seed 1"),
	      1);
	CONTAINS(shell_out(), "violated liveness");
	shell_end();
}

/* This test has no violation, so only the note shows that its cut was removed. */
static void a_protocol_stalls_in_partial_partitions(void)
{
	begin("{protocol: raft, nodes: 3, app: register, options: {check_quorum: false}}", "");
	EQUAL(shell("(cat s.yaml; echo 'run: {duration: 1s}'; "
		    "echo 'faults: [{at: 500ms, cut: n1 -> n2, for: 100ms}]'; "
		    "echo 'regression: {finding: raft/progress/no-progress, source: s.yaml, "
		    "original: "
		    "{scenario: 1, name: s, cluster: {nodes: 3, app: register}, run: {duration: "
		    "1s}, "
		    "nemesis: [{every: 1s, choose: {cut: 1}}]}}') > f.yaml && " RUN "f.yaml"),
	      0);
	CONTAINS(shell_out(), "it needs cut");
	EQUAL(shell(RUN "f.yaml --set cluster.options.check_quorum=true"), 0);
	CU_ASSERT(!strstr(shell_out(), "exclude"));
	/* A user who lists the fault has asked for it. */
	EQUAL(shell("echo 'nemesis: [{every: 1s, choose: {cut: 1}}]' >> s.yaml && " RUN "f.yaml"),
	      0);
	CU_ASSERT(!strstr(shell_out(), "exclude"));
	shell_end();
}

static void an_external_node_excludes_clock_jumps(void)
{
	begin("{exec: python3 -B node.py, nodes: 1, app: register}",
	      NO_CLIENTS "nemesis: [{every: 50ms, choose: {clock_jump: 1}}]\n");
	shell_file("node.py",
		   "from ordeal import MILLISECOND, Node, Protocol, serve\n"
		   "class Clock(Node):\n"
		   "    def on_boot(self, boot):\n"
		   "        self.offset = self.wall - self.now\n"
		   "        self.set_timer('tick', 100 * MILLISECOND)\n"
		   "    def on_timer(self, *_):\n"
		   "        assert abs(self.wall - self.now - self.offset) < MILLISECOND\n"
		   "        self.set_timer('tick', 100 * MILLISECOND)\n"
		   "serve(Protocol(name='clock', timeout=100 * MILLISECOND, timers=['tick'],\n"
		   "    survives={'clock_jumps': True, 'clock_drift_ppm': 0}), Clock)\n");
	EQUAL(shell("cp \"$HERE/protocols/external/python/ordeal.py\" ."), 0);
	save_finding();
	EQUAL(shell("sed -i s/True/False/ node.py"), 0);
	expect_exclusion();
	shell_end();
}

static void a_maelstrom_program_excludes_a_fault(void)
{
	begin("{nodes: 1}",
	      "maelstrom: {command: 'python3 {{cwd}}/node.py', workload: echo, faults: [kill]}\n");
	shell_file(
		"node.py",
		"import json, os, sys\n"
		"assert not os.path.exists('started')\n"
		"open('started', 'w').close()\n"
		"for line in sys.stdin:\n"
		"    m = json.loads(line)\n"
		"    b = m['body']\n"
		"    b.update(type=b['type'] + '_ok', in_reply_to=b.pop('msg_id'))\n"
		"    print(json.dumps(dict(src=m['dest'], dest=m['src'], body=b)), flush=True)\n");
	save_finding();
	EQUAL(shell("sed -i s/kill/pause/ s.yaml"), 0);
	expect_exclusion();
	shell_end();
}

#define STORE "cc -pthread -o store store.c "

/* Release 1.6.0 saved this finding. Minimization has left one of its three nodes. */
static void a_server_changes_its_cluster_and_fault_model(void)
{
	shell_begin();
	EQUAL(shell("cp " DATA "/store/* . && mkdir found && cp three.yaml s.yaml && "
		    "sed s/three.yaml/s.yaml/ lost-write.yaml > "
		    "found/store-linearizability-dc68048a.yaml && " SHORTEN),
	      0);
	EQUAL(shell(STORE "-DPEERS=3 && " RUN "found/*.yaml"), 0);
	CONTAINS(shell_err(), "no longer starts");
	EQUAL(shell(STORE "-DPEERS=3 -DSYNCS=0 && " RUN "found/*.yaml --seed 1"), 1);
	CONTAINS(shell_out(), "violated linearizability");
	EQUAL(shell(STORE "-DPEERS=4 && " RUN "found/*.yaml"), 1);
	EQUAL(shell(STORE "-DSYNCS=0 && sed -i 's/unsynced: true/unsynced: false/' s.yaml"), 0);
	expect_exclusion();
	shell_end();
}

/* It needs all its nodes, so the search must not crash one either. */
static void a_server_no_longer_restarts(void)
{
	shell_begin();
	EQUAL(shell("cp " DATA
		    "/store/* . && mkdir found && sed s/three.yaml/s.yaml/ lost-write.yaml > "
		    "found/store-linearizability-dc68048a.yaml && " SHORTEN " && "
		    "sed 's/lost_unsynced: true/restart: false/' three.yaml > s.yaml && " STORE
		    "-DSYNCS=0"),
	      0);
	expect_exclusion();
	shell_end();
}

#define LIST_FIRST "| sed -n 's/^ *finding  *//p' | head -1 > known"

static void a_scenario_tolerates_known_findings(void)
{
	begin("{protocol: ./p.so, nodes: 1, app: register}",
	      NO_CLIENTS "faults: [{at: 100ms, crash: n1, for: 10ms}]\n");
	EQUAL(shell(BUILD("fragile") "&& " RUN "s.yaml " LIST_FIRST), 0);
	EQUAL(shell(RUN "s.yaml --known known --seeds 1..99 --fail-fast --json --junit j.xml"), 0);
	CONTAINS(shell_out(), "\"verdict\": \"known\"");
	CONTAINS(shell_out(), "\"tolerated\": 99");
	CONTAINS(shell_text("j.xml"), "failures=\"0\" errors=\"0\"");
	EQUAL(shell(RUN "s.yaml --known known --save-baseline; ls *baseline*"), 2);
	/* Many known runs must not hide a rare failure of the same checker. */
	EQUAL(shell(BUILD("fragile") "-DSECOND && " RUN "s.yaml --known known --seeds 1..99"), 1);
	CONTAINS(shell_out(), "env_random");
	CONTAINS(shell_out(), "\n  known fragile/protocol-crashed/");
	CU_ASSERT(!strstr(shell_out(), "BOOT_FIRST"));
	/* An inconclusive run has an ID too. */
	EQUAL(shell(BUILD("fragile") "-DRESTART=0 && " RUN "s.yaml --known known"), 3);
	EQUAL(shell(RUN "s.yaml " LIST_FIRST " && " RUN "s.yaml --known known"), 0);
	shell_end();
}

static void known_findings_leave_other_failures(void)
{
	begin("{protocol: raft, nodes: 3, app: kv}",
	      "workload: {clients: 2, think: 20ms}\nrun: {duration: 1s}\n"
	      "faults: [{after: sent TimeoutNow, crash: n1}]\n");
	shell_file("known", "unknown\n");
	EQUAL(shell(RUN "s.yaml"), 3);
	EQUAL(shell(RUN "s.yaml --known known"), 0);
	EQUAL(shell(RUN "s.yaml --known known --set 'expect=[{latency: {p50: 1ns}}]'"), 1);
	/* The missing evidence of all runs together has an ID too. */
	EQUAL(shell("sed -i 's/^faults.*/nemesis: [{every: 1s, choose: {crash: 1}, after: sent "
		    "TimeoutNow}]/' s.yaml && " RUN "s.yaml --set run.strict=true"),
	      3);
	EQUAL(shell(RUN "s.yaml --set run.strict=true --known known"), 0);
	shell_end();
}

static void the_summary_precedes_known_findings(void)
{
	begin("{protocol: ./p.so, nodes: 1, app: register}",
	      NO_CLIENTS "faults: [{at: 100ms, crash: n1, for: 10ms}]\n");
	EQUAL(shell(BUILD("fragile") "&& " RUN "s.yaml " LIST_FIRST), 0);
	EQUAL(shell(BUILD("fragile") "-DSECOND && $ORDEAL fuzz s.yaml --jobs 1 --runs 99 "
				     "--shrink-budget 1 --known known --verbose"),
	      1);
	const char *advice = strstr(shell_out(), "\n  explain ");

	CU_ASSERT(advice && strstr(advice, "] (known)\n"));
	shell_end();
}

static void every_template_tolerates_its_planted_bug(void)
{
	shell_begin();
	EQUAL(shell("for kind in 'language=c BUG=primary-backup.reads-from-backup' "
		    "'language=python BUG=replicated-log.no-fsync' 'server FLAGS=--no-fsync'; do "
		    "set -- $kind; rm -rf p; $ORDEAL init p --$1 > log || exit; "
		    "grep -q ^server: p/scenario.yaml && echo 'faults: [{at: 2s, power_cut: all, "
		    "for: 200ms}, "
		    "{at: 4s, power_cut: all, for: 200ms}]' >> p/scenario.yaml; "
		    "run() { MAKEFLAGS= make -sC p run $1 RUN_FLAGS='--no-plots --jobs 1' > log; "
		    "}; "
		    "run $2 && exit 1; sed -n 's/^ *finding  *//p' log > p/known.txt; "
		    "run $2 && grep 'no new findings' log || exit; done"),
	      0);
	shell_end();
}

CU_TestInfo after_fix_tests[] = {
	{"another bug becomes a new finding", another_bug_becomes_a_new_finding},
	{"the summary precedes known findings", the_summary_precedes_known_findings},
	{"the file of another system gives no finding",
	 the_file_of_another_system_gives_no_finding},
	{"a bug of a nearby run is saved", a_bug_of_a_nearby_run_is_saved},
	{"a plug-in changes its declarations", a_plugin_changes_its_declarations},
	{"a transport becomes ordered", a_transport_becomes_ordered},
	{"a nemesis loses an excluded fault", a_nemesis_loses_an_excluded_fault},
	{"a protocol needs all nodes back", a_protocol_needs_all_nodes_back},
	{"a protocol stalls in partial partitions", a_protocol_stalls_in_partial_partitions},
	{"an external node excludes clock jumps", an_external_node_excludes_clock_jumps},
	{"a Maelstrom program excludes a fault", a_maelstrom_program_excludes_a_fault},
	{"a server changes its cluster and fault model",
	 a_server_changes_its_cluster_and_fault_model},
	{"a server no longer restarts", a_server_no_longer_restarts},
	{"a scenario tolerates known findings", a_scenario_tolerates_known_findings},
	{"known findings leave other failures", known_findings_leave_other_failures},
	{"every template tolerates its planted bug", every_template_tolerates_its_planted_bug},
	{"a fixed primary may not need every backup", a_fixed_primary_may_not_need_every_backup},
	CU_TEST_INFO_NULL,
};

/* Custom invariants: their kinds, their results, their events, and monitors that misbehave. */
#include "sim/check/invariants/catalog.h"
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

#define COMPILE "cc -w -shared -fPIC -I\"$HERE\" "
#define TICKETS "tickets.yaml --plugin ./tickets.so --jobs 1 "
/* With a copy of the SDK, its bytecode is cached outside the tree. */
#define PYTHON      "cp \"$HERE\"/protocols/external/python/ordeal.py .; unset PYTHONDONTWRITEBYTECODE; "
#define COUNT(list) (sizeof(list) / sizeof((list)[0]))

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/invariants/programs/*.* . && " COMPILE
		    "-o tickets.so tickets.c"),
	      0);
}

/* Runs a command, which must exit with `status` and print `text` in any wrapping. */
static void expect(int status, const char *command, const char *text)
{
	char line[2000];

	snprintf(line, sizeof(line),
		 "{ %s; } >output 2>&1; status=$?; tr -s '\\n ' ' ' <output; exit $status",
		 command);
	EQUAL(shell(line), status);
	CONTAINS(shell_out(), text);
}

/* Builds mine.so, which attaches one invariant with the given members to a protocol. */
static void attach(const char *protocol, const char *code, const char *members)
{
	char text[4000];

	snprintf(
		text, sizeof(text),
		"#include \"sim/ordeal.h\"\n"
		"#define CHECK static void check(struct invariant_context *c)\n"
		"#define EVENT static void on(struct invariant_context *c, "
		"const struct invariant_event *e)\n%s\n"
		"const struct protocol ordeal_protocol = {ORDEAL_VERSION, sizeof(struct protocol), "
		"\"checks\", .attaches_to = \"%s\", .invariants = (const struct invariant[]){"
		"{.name = \"mine\", .summary = \"Mine.\", %s}, {0}}};\n",
		code, protocol, members);
	shell_file("mine.c", text);
	EQUAL(shell(COMPILE "-o mine.so mine.c"), 0);
}

/* ---- The kinds ------------------------------------------------------------------------------- */

static void each_kind_fails_on_its_bug_in_c(void)
{
	begin();
	expect(0, "./check.sh $ORDEAL --plugin ./tickets.so && echo passed", "passed");
	expect(1, "$ORDEAL run " TICKETS "--bug tickets.guesses-ahead",
	       "FAIL: seed 1 violated none-ahead");
	CONTAINS(shell_out(), "> 0.012s 3 n2 changed its state");
	CONTAINS(shell_out(), "rule n2 is ahead of the issuer");
	shell_end();
}

static void each_kind_fails_on_its_bug_in_python(void)
{
	begin();
	expect(0, PYTHON "./check.sh $ORDEAL --exec 'python3 tickets.py' && echo passed", "passed");
	shell_end();
}

static void an_invariant_without_evidence_is_not_exercised(void)
{
	begin();
	expect(3, "$ORDEAL run " TICKETS "--bug tickets.never-issues --verbose",
	       "unique-tickets, all-learn: the invariant made no assertion");
	expect(0,
	       "$ORDEAL run " TICKETS "--bug tickets.announces-once --set run.safety_only=true "
	       "--set 'expect=[safe]' --verbose",
	       "all-learn: run.safety_only is set");
	expect(2, "$ORDEAL run " TICKETS "--set cluster.protocol=raft", "tickets.so");
	shell_end();
}

static void eventually_waits_and_excludes_nodes_that_stay_down(void)
{
	begin();
	attach("raft",
	       "CHECK { invariant_assert(c, c->now > 5000000000 && c->up != c->members, \"late\"); "
	       "}",
	       ".kind = INVARIANT_EVENTUALLY, .check = check");
	shell_file("s.yaml", "scenario: 1\nname: s\nplots: []\n"
			     "cluster: {protocol: ./mine.so, nodes: 3, app: register}\n"
			     "run: {duration: 600ms, heal: 500ms, heal_mode: core, seeds: 1}\n"
			     "faults: [{at: 1ms, crash: n3}]\nexpect: [{holds: {of: mine}}]\n");
	expect(0, "$ORDEAL run s.yaml", "PASS: mine in");
	expect(1, "$ORDEAL run s.yaml --set 'faults=[]' --set run.heal_mode=all",
	       "late (unresolved");
	CONTAINS(shell_out(), "FAIL: seed 1 violated mine");
	shell_end();
}

/* The clients' only key avoids the slow link and the slow disk, but a sweep needs every node. */
static void eventually_tolerates_slow_hardware_that_clients_avoid(void)
{
	begin();
	shell_file("s.yaml", "scenario: 1\nname: s\nplots: []\n"
			     "cluster: {protocol: paxoscommit, nodes: 5, app: kv}\n"
			     "workload: {keys: 1}\nrun: {duration: 5s, seeds: 1}\n"
			     "expect: [live, {holds: {of: storage-reclaimed}}]\n");
	expect(0,
	       "$ORDEAL run s.yaml --set 'network.links=[{from: n5, to: n1, latency: 20s}]' "
	       "--set run.waive=not-served",
	       "PASS: live and storage-reclaimed");
	expect(0,
	       "$ORDEAL run s.yaml --set workload.keys=2 --set per_node.n3.disk.write=100ms "
	       "--set cluster.servers=2",
	       "PASS: live and storage-reclaimed");
	shell_end();
}

/* The first purge is due after 7.5s, which is more than 30 timeouts of the clients' group. */
static void eventually_waits_for_a_group_that_clients_do_not_use(void)
{
	begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nplots: []\nrun: {duration: 1s, seeds: 1}\ncluster:\n"
		   "- {group: a, protocol: dynamo, nodes: 3, app: kv,\n"
		   "   options: {tombstone_grace: 15s}}\n"
		   "- {group: b, protocol: raft, nodes: 3, app: kv,\n"
		   "   options: {election_timeout: 50ms..100ms, heartbeat: 10ms}}\n"
		   "expect: [{holds: {of: storage-reclaimed}}]\n");
	expect(0, "$ORDEAL run s.yaml", "PASS: storage-reclaimed");
	expect(1, "$ORDEAL run s.yaml --bug dynamo.purges-once --set run.duration=10s",
	       "stopped purging");
	shell_end();
}

/* ---- Results --------------------------------------------------------------------------------- */

static void a_violation_is_a_finding_like_any_other(void)
{
	begin();
	expect(1,
	       "$ORDEAL fuzz " TICKETS "--runs 3 --set 'bugs=[tickets.forgets-counter]' "
	       "--set 'stop_on=[unique-tickets]' --junit junit.xml --verbose",
	       "minimized to 1 step");
	CONTAINS(shell_text("junit.xml"), "name=\"tickets/unique-tickets/always\"");
	expect(0, "cat found/*unique-tickets*.yaml", "violation: {of: unique-tickets");
	expect(0, "$ORDEAL run found/*unique-tickets*.yaml --plugin ./tickets.so --no-plots",
	       "PASS: seed 1 violated unique-tickets, as expected");
	shell_file("known", "tickets/none-ahead/always\nunique-tickets\nskips-tickets\n"
			    "dht/ring-settles/eventually\n");
	expect(0,
	       "$ORDEAL fuzz " TICKETS "--runs 3 --set 'bugs=[tickets.forgets-counter]' "
	       "--known known",
	       "known tickets/none-ahead/always, in 3 runs");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "names no checker"));
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "no such rule"));
	shell_end();
}

static void results_name_the_invariant_and_its_events(void)
{
	begin();
	expect(1,
	       "$ORDEAL run " TICKETS "--bug tickets.forgets-counter --json "
	       "--set 'stop_on=[unique-tickets]'",
	       "\"judge\": \"unique-tickets\", \"verdict\": \"violated\"");
	const char *verdict = shell_text("out/latest/verdict.json");

	CONTAINS(verdict, "No ticket is issued twice.");
	CONTAINS(verdict, "tickets/unique-tickets/always");
	CONTAINS(verdict, "\"facts\"");
	CONTAINS(shell_text("out/latest/trace.txt"), "n1 notes: reported issued ticket=1\n");
	expect(0, "grep -c 'ticket 1 was issued twice' out/latest/run.html", " ");
	expect(0, "$ORDEAL explain all-learn --plugin ./tickets.so",
	       "all-learn Every node learns the last ticket. part of: `expect: live`");
	shell_end();
}

static void sometimes_is_decided_over_all_shards(void)
{
#define SHARD(file, shard, more)                                                                   \
	"$ORDEAL fuzz " TICKETS "--runs 4 --db " file " --shard " shard " " more " && "
#define NEVER "--set 'bugs=[tickets.never-issues]'"
	begin();
	expect(3, SHARD("a", "1/2", NEVER) SHARD("b", "2/2", NEVER) "$ORDEAL merge a b",
	       "the condition of skips-tickets was never true in 4 runs");
	expect(0, SHARD("c", "1/2", "") SHARD("d", "2/2", "") "$ORDEAL merge c d", "no findings");
	shell_end();
}

static void lint_accepts_the_invariants_of_a_program_that_it_does_not_start(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {exec: ./node, nodes: 3, app: kv}\n"
			     "run: {duration: 1s}\nexpect: [{holds: {of: one-value}}]\n");
	EQUAL(shell("$ORDEAL lint s.yaml"), 0);
	expect(2, "sed -i 's|exec: ./node|protocol: raft|' s.yaml; $ORDEAL lint s.yaml",
	       "one-value");
	shell_end();
}

/* ---- Events ---------------------------------------------------------------------------------- */

#define CRASHES                                                                                    \
	"--set 'faults=[]' --set 'disk={sync: 4ms}' --seeds 1..40 "                                \
	"--set 'nemesis=[{every: 15ms, for: 5ms, choose: {crash: 1}}]' "

static void a_durable_event_is_lost_with_its_write(void)
{
	begin();
	expect(0, "$ORDEAL run " TICKETS CRASHES, "PASS: safe and live in 40 runs");
	expect(1,
	       "sed -i 's/\"ticket\"}, true/\"ticket\"}, false/' tickets.c && " COMPILE
	       "-o tickets.so tickets.c && $ORDEAL run " TICKETS CRASHES,
	       "violated unique-tickets");
	shell_end();
}

static void reports_and_monitors_change_no_run(void)
{
#define FINGERPRINTS(file)                                                                         \
	"$ORDEAL run " TICKETS CRASHES " >/dev/null && "                                           \
	"awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) if ($i == \"fingerprint\") at = i } "        \
	"{ print $at }' out/tickets*/runs.csv >" file
	begin();
	EQUAL(shell(FINGERPRINTS("with")), 0);
	EQUAL(shell("rm -r out; sed -i '/ORDEAL_REPORT/d; /.invariants = /d' tickets.c && " COMPILE
		    "-o tickets.so tickets.c && " FINGERPRINTS("without")),
	      0);
	expect(0, "cmp with without && sort -u with | wc -l", "41");
	shell_end();
}

static const char raft_yaml[] = "scenario: 1\nname: s\nplots: []\n"
				"cluster: {protocol: raft, nodes: 3, app: register}\n"
				"run: {duration: 600ms, seeds: 1}\n"
				"faults: [{at: 400ms, crash: n2, for: 10ms}]\n";

static void built_in_events_reach_a_monitor(void)
{
	static const struct {
		const char *events, *condition, *says;
	} cases[] = {
		{"node_crashed", "e->type != INVARIANT_NODE_CRASHED || c->up != 5",
		 "n2 reported node_crashed."},
		{"node_booted", "e->fields[0] == BOOT_FIRST", "n2 reported node_booted reason=1"},
		{"node_applied", "!e->digest", "reported node_applied index=2 request="},
		{"saw_appended", "e->type != INVARIANT_SAW + SAW_APPENDED",
		 "reported saw_appended a=1 b=1 c=0"},
		{"saw_leader_elected", "invariant_inspect(c, e->node, \"role\") != 2",
		 "reported saw_leader_elected a=1"},
		{"delivered_RequestVoteReply",
		 "e->type != INVARIANT_DELIVERED + 1 || *(uint64_t *)e->data != e->fields[1]",
		 " term=1 granted=1."},
	};
	char code[200], members[100];

	shell_begin();
	shell_file("s.yaml", raft_yaml);
	for (size_t i = 0; i < COUNT(cases); i++) {
		snprintf(code, sizeof(code), "EVENT { invariant_assert(c, %s, \"seen\"); }",
			 cases[i].condition);
		snprintf(members, sizeof(members), ".on_event = on, .events = \"%s\"",
			 cases[i].events);
		attach("raft", code, members);
		expect(1, "$ORDEAL run s.yaml --plugin ./mine.so", cases[i].says);
		CONTAINS(shell_out(), "raft/mine/always");
	}
	shell_end();
}

static void a_program_receives_whole_messages(void)
{
	begin();
	shell_file("s.yaml", "scenario: 1\nname: s\nplots: []\nrun: {duration: 100ms, seeds: 1}\n"
			     "cluster: {exec: python3 wide.py, nodes: 2, app: register}\n"
			     "workload: {clients: 0}\n");
	expect(1, PYTHON "$ORDEAL run s.yaml --jobs 1",
	       "rule <0 [7] b'' False><1 [0] b'' False><1 [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, "
	       "12, "
	       "13, 14, 15, 16] b'payload' True>");
	CONTAINS(shell_out(), "n2 received Wide from n1 f0=1 ");
	shell_end();
}

static void the_guard_of_the_guide_holds_without_its_bug(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/plugin/outside/elected.* . && " COMPILE
		    "-o elected.so elected.c"),
	      0);
	expect(0,
	       "$ORDEAL run elected.yaml --plugin ./elected.so --jobs 1 --no-plots --seeds 1..20 "
	       "--set 'bugs=[]' --set 'expect=[{holds: {of: become-leader}}]'",
	       "PASS: become-leader in 20 runs");
	expect(0, "$ORDEAL run elected.yaml --plugin ./elected.so --jobs 1 --no-plots",
	       "violated become-leader (seed 2), as expected");
	shell_end();
}

/* The leader ignores the second vote, so only the monitor makes it a new state. */
static void exploration_reports_a_delivery_without_effect(void)
{
	shell_begin();
	attach("raft",
	       "EVENT { invariant_assert(c, !invariant_first(c, e->node), \"a second vote\"); }",
	       ".on_event = on, .events = \"delivered_RequestVoteReply\"");
	expect(1, "$ORDEAL explore --protocol raft --plugin ./mine.so --requests 0 --timeouts 1",
	       "a second vote");
	shell_end();
}

static void each_group_has_a_monitor_unless_it_is_across_groups(void)
{
	static const char code[] =
		"EVENT { unsigned *boots = invariant_record(c, 7, sizeof(*boots));"
		"invariant_assert(c, ++*boots == 1, \"members %d\", (int)c->members); }";

	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nplots: []\nrun: {duration: 100ms, seeds: 1}\ncluster:\n"
		   "  - {group: a, protocol: single, nodes: 1, app: register}\n"
		   "  - {group: b, protocol: single, nodes: 1, app: register}\n"
		   "  - {group: c, protocol: router, nodes: 1, asks: [a, b], app: register}\n"
		   "expect: [{holds: {of: mine}}]\n");
	attach("single", code, ".on_event = on, .events = \"node_booted\"");
	expect(0, "$ORDEAL run s.yaml --plugin ./mine.so", "PASS: mine in");
	attach("single", code, ".on_event = on, .events = \"node_booted\", .across_groups = 1");
	expect(1, "$ORDEAL run s.yaml --plugin ./mine.so", "members 3");
	shell_end();
}

static void fuzzing_selects_the_protocol_of_an_attached_invariant(void)
{
	begin();
	expect(0,
	       COMPILE
	       "-o checks.so raft_checks.c && "
	       "$ORDEAL fuzz --plugin ./checks.so --runs 4 --jobs 1 --allow-unknown --verbose",
	       "coverage raft:");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "coverage abd:"));
	shell_end();
}

/* ---- Errors ---------------------------------------------------------------------------------- */

static void a_faulty_c_monitor_is_blamed(void)
{
	static const struct {
		const char *does, *says;
	} cases[] = {
		{"*(volatile int *)8 = 1;", "crashed with SIGSEGV"},
		{"for (;;) invariant_inspect(c, 0, \"term\");", "within 3 s of CPU time"},
		{"env_arm(env_current(), 0, 0, 1, 1);", "called env_arm, which is allowed only"},
		{"env_random(env_current(), 2);", "called env_random, which is allowed only"},
		{"env_cell_put(env_current(), 0, \"\", 1);", "called env_cell_put"},
		{"++*(char *)invariant_node(c, 1);",
		 "wrote to the state of n2, which is read-only"},
		{"++*(char *)c->options;", "wrote to the options"},
		{"static int calls; calls++;", "in its plug-in's static data"},
		{"((char *)c->state)[8] = 1;", "wrote just past the end of its state"},
		{"((char *)invariant_record(c, 1, 4))[4] = 1;", "wrote just past the end of its"},
		{"invariant_record(c, 1, 4); invariant_record(c, 1, 5);", "for a record of 4"},
		{"invariant_record(c, 1, -1);", "exceeded its memory limit"},
		{"invariant_first(c, 1);", "allowed only in on_event"},
		{"invariant_link(c, &(struct invariant_event){.node = 99});", "never received"},
		{"invariant_inspect(c, 0, \"colour\");", "which raft does not have"},
	};
	char code[200];

	shell_begin();
	shell_file("s.yaml", raft_yaml);
	for (size_t i = 0; i < COUNT(cases); i++) {
		snprintf(code, sizeof(code), "CHECK { %s }", cases[i].does);
		attach("raft", code, ".check = check, .state_size = 8");
		expect(1, SHORT_CPU_LIMITS "$ORDEAL run s.yaml --plugin ./mine.so", cases[i].says);
		CONTAINS(shell_out(), "the invariant mine ");
		CONTAINS(shell_out(), "FAIL: seed 1 violated protocol-crashed");
	}
	shell_end();
}

static void a_faulty_python_monitor_is_blamed(void)
{
#define FAULTY(how) PYTHON "$ORDEAL run tickets.yaml --exec 'python3 tickets.py " how "'"
	begin();
	expect(1, FAULTY("raises"), "the invariant unique-tickets panicked with \"ValueError");
	if (test_level() == LEVEL_ALL) {
		expect(1, FAULTY("exits"), "the invariant unique-tickets exited with status 7");
		expect(1, FAULTY("writes"), "violated not-deterministic");
		expect(1, FAULTY("loops"), "the invariant unique-tickets used 2 s of CPU time");
	}
	shell_end();
}

static void an_own_event_hides_a_built_in_one(void)
{
	begin();
	for (unsigned i = 0; i < 2; i++) {
		setenv("EVENT", i ? "node_applied" : "saw_compacted", true);
		EQUAL(shell("sed \"s/\\\"issued/\\\"$EVENT/\" tickets.c > renamed.c && " COMPILE
			    "-o tickets.so renamed.c"),
		      0);
		expect(0, "$ORDEAL run " TICKETS, "PASS");
		expect(1,
		       "$ORDEAL run " TICKETS
		       "--bug tickets.forgets-counter --set 'stop_on=[unique-tickets]'",
		       getenv("EVENT"));
	}
	unsetenv("EVENT");
	shell_end();
}

static void check_nothing(struct invariant_context *context)
{
	(void)context;
}

static void ignore_event(struct invariant_context *context, const struct invariant_event *event)
{
	(void)context, (void)event;
}

static void no_invariant_takes_the_name_of_a_built_in_checker(void)
{
	const struct protocol protocol = {.name = "own"};
	struct invariant table[2] = {
		{.name = "free", .summary = "A rule.", .check = check_nothing}};
	char why[CONTRACT_WHY_MAX];

	CU_ASSERT(invariants_validate(table, &protocol, why));
	for (unsigned i = 0; i < JUDGES_BUILTIN; i++) {
		table->name = judges[i].name;
		CU_ASSERT_FALSE(invariants_validate(table, &protocol, why));
	}
}

static void an_attached_invariant_cannot_list_a_hidden_event(void)
{
	static const struct invariant_event_type events[2] = {{.name = "saw_voted"}};
	static const struct invariant table[2] = {{.name = "votes",
						   .summary = "A rule.",
						   .events = "saw_voted",
						   .on_event = ignore_event}};
	struct protocol protocol = {.name = "own", .events = events, .invariants = table};
	char why[CONTRACT_WHY_MAX];

	CU_ASSERT(invariants_validate(table, &protocol, why));
	CU_ASSERT(invariants_receives(table, &protocol, 0));
	CU_ASSERT_FALSE(invariants_receives(table, &protocol, INVARIANT_SAW + (unsigned)SAW_VOTED));
	protocol.invariants = NULL;
	CU_ASSERT_FALSE(invariants_validate(table, &protocol, why));
}

static void an_invalid_table_is_refused(void)
{
	static const struct {
		const char *protocol, *members, *says;
	} cases[] = {
		{"raft nope", ".check = check", "`attaches_to` is \"raft nope\"; accepted:"},
		{"raft", ".check = check, .name = \"agreement\"", "agreement is built in"},
		{"raft", ".check = check, .name = \"a/b\"", "invalid invariant name \"a/b\""},
		{"raft", ".check = check, .summary = 0", "needs a `summary`"},
		{"raft", ".kind = 1, .on_event = on", "so it needs `check`"},
		{"raft", ".on_event = on", "would receive no event"},
		{"raft", ".on_event = on, .events = \"voted\"", "the unknown event \"voted\""},
	};

	shell_begin();
	for (size_t i = 0; i < COUNT(cases); i++) {
		attach(cases[i].protocol, "CHECK {} EVENT {}", cases[i].members);
		expect(2, "$ORDEAL list checkers --plugin ./mine.so", cases[i].says);
	}
	shell_end();
}

static void a_wrong_report_is_an_error(void)
{
	begin();
	expect(1,
	       "sed -i 's/ISSUED, node->ticket/ISSUED, 1, 2/' tickets.c && " COMPILE
	       "-o tickets.so tickets.c && $ORDEAL run " TICKETS,
	       "n1 called env_report for issued with 2 values, but the type declares 1");
	shell_end();
}

static void the_wire_protocol_is_enforced(void)
{
#define REPORT "{\"do\":\"report\",\"type\":\"e\",\"fields\":[1]}"
	static const struct {
		const char *kind, *boot, *monitor;
		int status;
		const char *says;
	} cases[] = {
		{"always", REPORT, "{\"do\":\"assert\",\"ok\":false,\"list\":[0]}", 1,
		 "reported e x=1 rule Mine. finding wire/mine/always"},
		{"always", REPORT, "{\"do\":\"sync\"}", 1,
		 "the invariant mine used the effect \"sync\""},
		{"always", REPORT, "{\"do\":\"assert\",\"ok\":false,\"list\":[9]}", 1,
		 "contains 9, which is not the ID of an event"},
		{"always", "{\"do\":\"assert\",\"ok\":true}", "", 1, "only the reply to a monitor"},
		{"always", "{\"do\":\"report\",\"type\":\"e\"}", "", 1,
		 "has 0 values; accepted: 1"},
		{"always", "{\"do\":\"report\",\"type\":\"f\"}", "", 1,
		 "not listed under \"events\""},
		{"never", "", "", 2, "unknown kind \"never\"; accepted: always, eventually"},
	};
	char program[1000];

	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\nplots: []\nrun: {duration: 10ms, seeds: 1}\n"
			     "cluster: {exec: sh node.sh, nodes: 1, app: register}\n"
			     "workload: {clients: 0}\n");
	for (size_t i = 0; i < COUNT(cases); i++) {
		snprintf(program, sizeof(program),
			 "while read -r line; do case $line in\n"
			 "*hello*) echo '{\"version\":1,\"name\":\"wire\",\"timeout\":1000000,"
			 "\"events\":[{\"name\":\"e\",\"fields\":[\"x\"]}],\"invariants\":["
			 "{\"name\":\"mine\",\"summary\":\"Mine.\",\"kind\":\"%s\"}]}';;\n"
			 "*boot*) echo '[%s]';;\n*) echo '[%s]';;\nesac; done <&3 >&4\n",
			 cases[i].kind, cases[i].boot, cases[i].monitor);
		shell_file("node.sh", program);
		expect(cases[i].status, "$ORDEAL run s.yaml", cases[i].says);
	}
	shell_end();
}

static void the_guide_is_true(void)
{
	follow_page("sim/docs/invariants.md", 0, 1, 3);
	shell_end();
}

CU_TestInfo invariants_tests[] = {
	{"each kind fails on its bug in c", each_kind_fails_on_its_bug_in_c},
	{"each kind fails on its bug in python", each_kind_fails_on_its_bug_in_python},
	{"an invariant without evidence is not exercised",
	 an_invariant_without_evidence_is_not_exercised},
	{"eventually waits and excludes nodes that stay down",
	 eventually_waits_and_excludes_nodes_that_stay_down},
	{"eventually tolerates slow hardware that clients avoid",
	 eventually_tolerates_slow_hardware_that_clients_avoid},
	{"eventually waits for a group that clients do not use",
	 eventually_waits_for_a_group_that_clients_do_not_use},
	{"a violation is a finding like any other", a_violation_is_a_finding_like_any_other},
	{"results name the invariant and its events", results_name_the_invariant_and_its_events},
	{"sometimes is decided over all shards", sometimes_is_decided_over_all_shards},
	{"lint accepts the invariants of a program that it does not start",
	 lint_accepts_the_invariants_of_a_program_that_it_does_not_start},
	{"a durable event is lost with its write", a_durable_event_is_lost_with_its_write},
	{"reports and monitors change no run", reports_and_monitors_change_no_run},
	{"an own event hides a built-in one", an_own_event_hides_a_built_in_one},
	{"no invariant takes the name of a built-in checker",
	 no_invariant_takes_the_name_of_a_built_in_checker},
	{"an attached invariant cannot list a hidden event",
	 an_attached_invariant_cannot_list_a_hidden_event},
	{"built in events reach a monitor", built_in_events_reach_a_monitor},
	{"a program receives whole messages", a_program_receives_whole_messages},
	{"the guard of the guide holds without its bug",
	 the_guard_of_the_guide_holds_without_its_bug},
	{"exploration reports a delivery without effect",
	 exploration_reports_a_delivery_without_effect},
	{"each group has a monitor unless it is across groups",
	 each_group_has_a_monitor_unless_it_is_across_groups},
	{"fuzzing selects the protocol of an attached invariant",
	 fuzzing_selects_the_protocol_of_an_attached_invariant},
	{"a faulty c monitor is blamed", a_faulty_c_monitor_is_blamed},
	{"a faulty python monitor is blamed", a_faulty_python_monitor_is_blamed},
	{"an invalid table is refused", an_invalid_table_is_refused},
	{"a wrong report is an error", a_wrong_report_is_an_error},
	{"the wire protocol is enforced", the_wire_protocol_is_enforced},
	{"the guide is true", the_guide_is_true},
	CU_TEST_INFO_NULL,
};

/* A saved finding keeps its situation, follows its system, and tries wider runs. */
#include <string.h>

#include "tests/cli/shell.h"
#include "tests/tests.h"

#define BUILD  "cc -shared -fPIC -I\"$HERE\" -o p.so \"$HERE/tests/data/search/evolving.c\" "
#define FUZZ   "$ORDEAL fuzz --jobs 1 --runs 4 --fail-fast --shrink-budget 60 "
#define PLUGIN "--plugin ./p.so --set workload.clients=0 --set run.safety_only=true "
#define KEEP(runs)                                                                                 \
	"; sed -i 's/nearby_runs: .*/nearby_runs: " runs                                           \
	"/; s/wider_budget: .*/wider_budget: 20/' "                                                \
	"found/*.yaml && mkdir tests && cp found/*.yaml tests"
#define RUN  "$ORDEAL run tests/*.yaml --no-plots --jobs 1 "
#define ONCE RUN "--set regression.nearby_runs=0 "

static void a_finding_keeps_its_options_and_follows_a_rename(void)
{
	shell_begin();
	EQUAL(shell(BUILD "&& " FUZZ PLUGIN KEEP("5")), 0);
	EQUAL(shell(BUILD "-DDEFAULT=0 && " ONCE), 1);
	EQUAL(shell(RUN "--set cluster.options.caches=0"), 0);
	EQUAL(shell(ONCE "--set cluster.options.misspelled=0"), 2);
	EQUAL(shell("sed 's/caches: 1/caches: 2/' tests/*.yaml > found/a && $ORDEAL show found/a "
		    "2>&1"),
	      0);
	CONTAINS(shell_out(), "no longer valid");
	EQUAL(shell(BUILD "-DOPTION=buffers -DNAME=ledger && " ONCE), 1);
	CONTAINS(shell_err(), "\"caches\" is no longer");
	EQUAL(shell(ONCE "--plugin ./p.so"), 1);
	EQUAL(shell(FUZZ PLUGIN "--set cluster.options.buffers=0"), 1);
	CONTAINS(shell_out(), " run found/evolving-");
	CONTAINS(shell_out(), "state still failing\n");
	EQUAL(shell("cp p.so other.so && " ONCE "--plugin ./other.so"), 2);
	EQUAL(shell(ONCE "--set regression.messages=Unrelated"), 2);
	EQUAL(shell("rm p.so && " ONCE "--plugin ./other.so"), 1);
	shell_end();
}

static void wider_runs_find_a_bug_that_has_moved(void)
{
	shell_begin();
	EQUAL(shell(BUILD "&& " FUZZ PLUGIN "--set cluster.nodes=3" KEEP("5")), 0);
	EQUAL(shell(BUILD "-DNODES=3 && " RUN "--set regression.wider_budget=0"), 0);
	EQUAL(shell(RUN "> one; " RUN "--jobs 3 | cmp - one && cat one"), 0);
	CONTAINS(shell_out(), "1 in the configuration before minimization, 0 in fresh");
	EQUAL(shell("$(sed -n 's/^ *reproduce  *//p' one)"), 1);
	EQUAL(shell("$ORDEAL shrink tests/*.yaml --shrink-budget 1 $(grep -om1 -- '--seed [0-9]*' "
		    "one)"),
	      0);
	CONTAINS(shell_out(), "  nodes: 3\n");
	CONTAINS(shell_out(), "  wider_budget: 20\n");
	EQUAL(shell("echo protocol-crashed > known && " RUN "--known known --json"), 0);
	CONTAINS(shell_out(), "other-violation");
	EQUAL(shell(FUZZ PLUGIN "--known known --prune-saved && ls found/*.yaml"), 0);
	/* Fresh runs keep the settings of the search. */
	EQUAL(shell(BUILD "-DNODES=4 && " RUN), 0);
	EQUAL(shell("sed -i 's/, cluster.nodes: 3//' tests/*.yaml && " RUN), 1);
	EQUAL(shell(RUN "--set 'regression.set={a b: 1}'"), 2);
	shell_end();
}

static void a_strict_finding_fails_on_another_violation(void)
{
	shell_begin();
	EQUAL(shell(BUILD "&& " FUZZ PLUGIN "--set run.strict=true" KEEP("200")), 0);
	EQUAL(shell(BUILD "-DFIXED && " RUN), 0);
	EQUAL(shell(BUILD "-DFIXED -DOTHER && " RUN), 1);
	EQUAL(shell(RUN "--set regression.strict=false"), 0);
	EQUAL(shell("echo protocol-crashed > known && " RUN "--known known"), 0);
	EQUAL(shell(BUILD "&& " RUN "--known known"), 1);
	/* The name of the test is not used again, even without the first file. */
	EQUAL(shell("rm -r found; " FUZZ PLUGIN
		    "; cp found/*.yaml tests; test $(ls tests | wc -l) = 2"),
	      0);
	shell_end();
}

static void a_known_failure_does_not_hide_the_finding(void)
{
	shell_begin();
	EQUAL(shell(BUILD "&& " FUZZ PLUGIN KEEP("20")), 0);
	EQUAL(shell(BUILD "-DEARLIER=1 && " RUN "| sed -n 's/^ *finding  *//p' > known"), 0);
	EQUAL(shell(FUZZ PLUGIN "--known known"), 3);
	CONTAINS(shell_out(), "a known finding fails its runs first");
	/* One of the two conditions is true in the recorded run. */
	EQUAL(shell("for side in 0 1; do half=\"-DEARLIER=env_random(env,2)==$side\"; " BUILD
		    "$half && " RUN "--known known | grep '^  finding ' | grep -vFf known && " BUILD
		    "$half -DFIXED && " RUN "--known known || exit 1; done"),
	      0);
	shell_end();
}

static void a_rename_does_not_hide_a_saved_finding(void)
{
	shell_begin();
	EQUAL(shell(BUILD "&& " FUZZ PLUGIN "; mv found/*.yaml found/bug.yaml"), 0);
	EQUAL(shell(FUZZ PLUGIN "--set cluster.options.caches=0"), 1);
	EQUAL(shell("echo 'bad: 1' >> found/bug.yaml && " BUILD
		    "-DFIXED -DNAME=ledger && " FUZZ PLUGIN),
	      3);
	shell_file("found/bug.yaml", "# Finding: old/vote-once/double-vote\nserver: "
				     "{}\nregression: {source: old.yaml}\n");
	EQUAL(shell(FUZZ PLUGIN), 3);
	EQUAL(shell("touch old.yaml && " FUZZ PLUGIN), 0);
	CONTAINS(shell_err(), "another system");
	shell_end();
}

/* The first name resembles that of a built-in protocol, and the second one hides it. */
static void a_former_name_selects_no_built_in_protocol(void)
{
	static const char *const builds[] = {BUILD "-DNAME=Raft", BUILD "-DNAME=zab"};

	for (unsigned i = 0; i < sizeof(builds) / sizeof(builds[0]); i++) {
		shell_begin();
		EQUAL(shell(builds[i]), 0);
		EQUAL(shell(FUZZ PLUGIN KEEP("5")), 0);
		EQUAL(shell(BUILD "&& " ONCE), 1);
		CONTAINS(shell_out(), "finding evolving/");
		EQUAL(shell(FUZZ PLUGIN "--set cluster.options.caches=0"), 1);
		CONTAINS(shell_out(), "still failing");
		EQUAL(shell(ONCE "--set regression.messages=Unrelated"), 2);
		EQUAL(shell(BUILD "-DFIXED && " RUN), 0);
		shell_end();
	}
}

static void a_built_in_finding_ignores_an_unused_plugin(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nplugins: [./p.so]\ncluster: {protocol: raft}\n"
			     "run: {duration: 2s, seeds: 1}\n"
			     "regression: {finding: raft/vote-once/double-vote, messages: ''}\n");
	EQUAL(shell(BUILD "&& $ORDEAL run s.yaml --no-plots"), 0);
	CONTAINS(shell_out(), " raft, 3 nodes");
	shell_end();
}

#define NEVER "'faults=[{after: sent TimeoutNow, crash: n1}]' "

static void strictness_requires_the_situation_but_no_whole_search(void)
{
	shell_begin();
	EQUAL(shell("mkdir tests"), 0);
	shell_file("tests/s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: register}\n"
		   "workload: {clients: 2, think: 50ms}\nrun: {duration: 2s, strict: true}\n"
		   "faults: [{at: 600ms, isolate: follower, for: 150ms}]\nexpect: [safe]\n"
		   "regression: {finding: raft/vote-once/double-vote, nearby_runs: 20}\n");
	EQUAL(shell(RUN), 0);
	EQUAL(shell(RUN "--bug raft.ignores-log"), 1);
	EQUAL(shell(RUN "--set " NEVER), 3);
	EQUAL(shell(RUN "--set " NEVER "--set 'run.waive=[situation-not-reached]'"), 0);
	EQUAL(shell("echo 'nemesis: [{every: 1s, choose: {crash: 1}, after: sent TimeoutNow}]' >> "
		    "tests/s.yaml && "
		    "sed -i /^regression/d tests/s.yaml && " RUN),
	      3);
	EQUAL(shell(FUZZ "tests/s.yaml --set run.max_events=10"), 3);
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots --set run.max_events=null"), 0);
	shell_end();
}

static void a_finding_follows_the_description_of_its_server(void)
{
	shell_begin();
	shell_file("store.sh", "sleep 0.001\ntest \"$1\" = --name || exit 2\ntest \"$2\" = risky "
			       "&& exit 1\nexec sleep 99\n");
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ndirectory: .\n"
		   "server: {command: 'sh {{cwd}}/store.sh --name {{mode}}', vars: {mode: safe}}\n"
		   "cluster: {nodes: 1}\nworkload: {clients: 0}\n"
		   "run: {duration: 100ms, safety_only: true}\nnemesis: []\n");
	EQUAL(shell(FUZZ "s.yaml --set server.vars.mode=risky" KEEP("1")), 0);
	EQUAL(shell("mkdir clone alone && cp -r tests s.yaml store.sh clone && cp tests/* store.sh "
		    "alone && "
		    "rm s.yaml store.sh && cd alone && $ORDEAL run *.yaml --no-plots"),
	      1);
	CONTAINS(shell_out(), "status 1");
	CONTAINS(shell_err(), "there is no file");
	EQUAL(shell("cd clone && sed -i s/--name/--node/ s.yaml store.sh && " RUN), 1);
	CONTAINS(shell_out(), "status 1");
	EQUAL(shell("sed -i /risky/d clone/store.sh && $ORDEAL run clone/tests/*.yaml --no-plots"),
	      0);
	CONTAINS(shell_out(), "\n  wider runs ");
	EQUAL(shell("cd clone && " RUN "--set regression.source=null"), 1);
	CONTAINS(shell_out(), "status 2");
	EQUAL(shell("cd clone && mkdir bin && mv store.sh bin && sed -i 's/^directory: "
		    "./directory: bin/' s.yaml && " RUN),
	      0);
	EQUAL(shell("cd clone && echo [ >> s.yaml && " RUN), 2);
	shell_end();
}

static void a_finding_does_not_follow_another_server(void)
{
	shell_begin();
	shell_file("old.sh", "sleep 0.001; exit 1\n");
	shell_file("new.sh", "exec sleep 99\n");
	shell_file("s.yaml", "scenario: 1\nname: s\n"
			     "server: {name: old, command: 'sh {{cwd}}/old.sh'}\n"
			     "cluster: {nodes: 1}\nworkload: {clients: 0}\n"
			     "run: {duration: 100ms, safety_only: true}\nnemesis: []\n");
	EQUAL(shell(FUZZ "s.yaml" KEEP("1")), 0);
	EQUAL(shell("sed -i s/old/new/g s.yaml && " ONCE), 1);
	EQUAL(shell("rm old.sh && " ONCE), 0);
	shell_end();
}

CU_TestInfo origin_tests[] = {
	{"a known failure does not hide the finding", a_known_failure_does_not_hide_the_finding},
	{"a former name selects no built-in protocol", a_former_name_selects_no_built_in_protocol},
	{"a built-in protocol's finding ignores an unused plug-in",
	 a_built_in_finding_ignores_an_unused_plugin},
	{"a rename does not hide a saved finding", a_rename_does_not_hide_a_saved_finding},
	{"a finding does not follow another server", a_finding_does_not_follow_another_server},
	{"a finding keeps its options, and follows a rename",
	 a_finding_keeps_its_options_and_follows_a_rename},
	{"wider runs find a bug that has moved", wider_runs_find_a_bug_that_has_moved},
	{"a strict finding fails on another violation",
	 a_strict_finding_fails_on_another_violation},
	{"strictness requires the situation, but no whole search",
	 strictness_requires_the_situation_but_no_whole_search},
	{"a finding follows the description of its server",
	 a_finding_follows_the_description_of_its_server},
	CU_TEST_INFO_NULL,
};

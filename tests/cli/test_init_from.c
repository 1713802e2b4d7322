/* `ordeal init --from`: plain copies of the built-in protocols. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

#define FROM     "$HERE/sim/cli/template/from/"
#define TEXTBOOK "/usr/bin/python3 $HERE/tests/external/textbook.py $ORDEAL "

static void copies_match_the_originals(void)
{
	shell_begin();
	EQUAL(shell("cd $HERE/ && VERSION=1 sim/packaging/install.sh install '' \"$T/a b\" "
		    "$ORDEAL"),
	      0);
	if (test_level() > LEVEL_FULL)
		EQUAL(shell("grep -v '^#' " FROM "protocols.tsv | cut -f1 >names"), 0);
	else
		EQUAL(shell("echo raft multipaxos epaxos twopc >names"), 0);
	EQUAL(shell("$HERE/tests/cli/same_copy.sh \"$T/a b/bin/ordeal\" $(cat names)"), 0);
	CONTAINS(shell_out(), "twopc: 12 equal runs");
	shell_end();
}

static void every_listed_protocol_is_generated(void)
{
	shell_begin();
	EQUAL(shell("for p in $(grep -v '^#' " FROM "protocols.tsv | cut -f1); do "
		    "$ORDEAL init $p --from $p && test -s $p/.github/workflows/ci.yml || exit; "
		    "done"),
	      0);
	EQUAL(shell("grep -rIiE '(\\b|_)bugs?(\\b|_)|planted|kept_timeout|wrong_id' */src "
		    "*/Makefile"),
	      1);
	EQUAL(shell("grep -E 'planted|BUG|]\\(|job->record' */README.md twopc/src/*.c"), 1);
	EQUAL(shell("for file in */src/*.[ch] */src/*/*; do grep -qF ${file#*/} "
		    "${file%%/*}/README.md || exit; done"),
	      0);
	CONTAINS(shell_text("twopc/README.md"), "| `manager_let_go` | Unlock |");
	EQUAL(shell("grep manager_let_go raft/README.md"), 1);
	/* Every term is still in use. */
	EQUAL(shell("cat */README.md >all && grep '^|' " FROM "terms.md | grep -vxFf all"), 1);
	shell_end();
}

static void the_baseline_follows_the_cluster(void)
{
	shell_begin();
	shell_file("compare.sh",
		   "$ORDEAL init $1 --from $1 && cd $1\n"
		   "sed -i '/^cluster:/,/^network:/s/nodes: 3/nodes: 5/' compare.yaml\n"
		   "MAKEFLAGS= make compare CFLAGS= COMPARE_FLAGS='--seeds 1 --no-plots'\n"
		   "test $(wc -l <out/compare/sweep.csv) = 3\n"
		   "python3 -c 'import csv; csv.field_size_limit(1 << 30)\n"
		   "a, b = csv.DictReader(open(\"out/compare/sweep.csv\"))\n"
		   "assert {key for key in a if a[key] != b[key]} <= "
		   "{\"system\", \"scenario_hash\", \"conditions\"}'\n");
	EQUAL(shell("sh -e compare.sh abd && sh -e compare.sh counter"), 0);
	CONTAINS(shell_text("abd/compare.yaml"), " abd: {cluster.protocol: abd}\n");
	CONTAINS(shell_text("counter/compare.yaml"), " counter: {cluster.a.protocol: counter}\n");
	shell_end();
}

static void invalid_requests_write_nothing(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init x --from lock"), 2);
	CONTAINS(shell_err(), "cannot copy \"lock\"; accepted: ");
	EQUAL(shell("$ORDEAL init x --from ''"), 2);
	EQUAL(shell("$ORDEAL init x --from 'r*'"), 2);
	EQUAL(shell("$ORDEAL init x --from \"$(printf 'a\\fb')\""), 2);
	EQUAL(shell("$ORDEAL init x --from raft --server"), 2);
	EQUAL(shell("$ORDEAL init x --from raft --language go"), 2);
	CONTAINS(shell_err(), "accepted: c, python");
	EQUAL(shell("$ORDEAL init x --from zab --language python"), 2);
	CONTAINS(shell_err(), "accepted: raft, paxos, 2pc");
	EQUAL(shell("$ORDEAL init x --from ../../python/node --language python"), 2);
	EQUAL(shell("test -e x"), 1);
	shell_end();
}

static void unknown_forms_are_errors(void)
{
	shell_begin();
	EQUAL(shell("for line in 'x = 1 + BUG(env, A);' 'x = BUG(env, A);' 'f(BUG(other, A));' "
		    "'f(x, g() && BUG(env, A));' '/* For a bug. */'; do "
		    "printf 'void f(void)\\n{\\n\\t%s\\n}\\n' \"$line\" >x.c; "
		    "awk -f " FROM "plain.awk x.c; done | grep -c '^x.c: cannot remove'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "5\n");
	shell_end();
}

/* Without a report of the lease, only a stale read shows the mistake. That needs a forward jump of
 * a quorum's clocks while the leader is cut off. */
static void a_search_finds_leases_granted_by_the_wall_clock(void)
{
#define SEARCH                                                                                     \
	"MAKEFLAGS= make -sC p protocol.so && $ORDEAL fuzz --plugin p/protocol.so --fail-fast "    \
	"--shrink-budget 1 --set 'run.waive=[read-without-quorum]' "
	shell_begin();
	EQUAL(shell("$ORDEAL init p --from paxos && cd p/src && "
		    "sed -i 's/env_observe(env, SAW_LEASE/if (0) &/' lease.c && "
		    "sed -i 's/SAW_LEASE_[A-Z]*,//g' multipaxos.c"),
	      0);
	EQUAL(shell(SEARCH "--runs 1000"), 0);
	EQUAL(shell("sed -i '/grant_clock(const/,/^}/s/env_now/env_wall/' p/src/lease.c"), 0);
	/* After a backward jump, the same mistake stops all elections. */
	EQUAL(shell(SEARCH "--runs 6000 --set run.safety_only=true"), 1);
	CONTAINS(shell_out(), "/fresh-read/stale-read");
	shell_end();
}

static void tutorial_works(void)
{
	follow_page("sim/docs/changing-a-protocol.md", 1, 3, 3);
	/* The page must not shorten the search, because a reader's plain `make test` does not. */
	EQUAL(shell("grep -Fx '$ make -s -C heir test; echo \"exit status $?\"' "
		    "\"$HERE/sim/docs/changing-a-protocol.md\""),
	      0);
	EQUAL(shell("cd heir/out/compare && grep -l my-multipaxos availability.svg && ls "
		    "latency.svg outage.svg"),
	      0);
	/* The page shows a shorter outage. Each system has 20 runs. */
	EQUAL(shell("awk -F, 'NR == 1 { while ($++c != \"outage_ns\" && c < NF); } { sum[$1] "
		    "+= $c } "
		    "END { gain_ms = (sum[\"multipaxos\"] - sum[\"my-multipaxos\"]) / 20 / 1e6; "
		    "exit !(gain_ms > 30 && gain_ms < 70) }' "
		    "heir/out/compare/sweep.csv"),
	      0);
	shell_end();
}

static void textbook_protocols_pass_and_their_mistakes_fail(void)
{
	shell_begin();
	if (test_level() > LEVEL_FULL) {
		EQUAL(shell(TEXTBOOK "correct 100 && " TEXTBOOK "designs 30"), 0);
		EQUAL(shell(TEXTBOOK "mistakes"), 0);
	} else {
		EQUAL(shell(TEXTBOOK "correct 0"), 0);
	}
	shell_end();
}

/* The project must pass retries.yaml, and must fail it after an edit by sed. */
static void check_retries(const char *protocol, const char *edit)
{
	const char *run = "$ORDEAL run retries.yaml --no-plots --jobs 1";
	char command[200];

	snprintf(command, sizeof(command), "rm -rf p && $ORDEAL init p --from %s --language python",
		 protocol);
	EQUAL(shell(command), 0);
	EQUAL(shell(run), 0);
	snprintf(command, sizeof(command), "sed -i '%s' p/node.py", edit);
	EQUAL(shell(command), 0);
	EQUAL(shell(run), 1);
	/* A crash would only show that the edit is invalid. */
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "/protocol-crashed"));
}

static void textbook_protocols_deduplicate_across_restarts(void)
{
	shell_begin();
	/* Several writes commit without a response, and clients retry them after the restart. */
	shell_file("retries.yaml",
		   "scenario: 1\n"
		   "cluster: {exec: /usr/bin/python3 -B p/node.py, nodes: 3, app: kv}\n"
		   "network: {default: {latency: 2ms}}\n"
		   "workload: {rate: 20/s, arrival: constant, keys: 8, timeout: 3s,\n"
		   "           mix: {get: 30%, append: 70%}}\n"
		   "run: {duration: 1500ms, warmup: 0s, seeds: 1}\n"
		   "faults:\n"
		   "  - {at: 500ms, drop: all -> clients, type: answer, for: 400ms}\n"
		   "  - {at: 900ms, crash: all, for: 10ms}\n");
	check_retries("raft", "s/if id in self.results:/if False:/");
	/* A transaction that the app has rejected is a duplicate too. */
	EQUAL(shell("$ORDEAL init q --from raft --language python && cd q && $ORDEAL run "
		    "scenario.yaml --no-plots --jobs 1 --loss 20% --set cluster.app=register "
		    "--set workload.parts=2 --set 'workload.mix={cas: 100%}' --keys 2 --seed 1"),
	      0);
	/* It skips a write that it has never applied. */
	check_retries("raft",
		      "s/^        if id in self.results:/        self.results[id] = b\"\"\\n&/");
	check_retries("paxos", "s/if id in self.results:/if False:/");
	/* The participants do not rebuild their completion records. */
	check_retries("2pc", "s/self.complete(request, result)/pass/");
	shell_end();
}

CU_TestInfo init_from_tests[] = {
	{"a search finds leases granted by the wall clock",
	 a_search_finds_leases_granted_by_the_wall_clock},
	{"copies from an installation match the originals", copies_match_the_originals},
	{"every listed protocol is generated", every_listed_protocol_is_generated},
	{"the baseline follows the cluster", the_baseline_follows_the_cluster},
	{"invalid requests write nothing", invalid_requests_write_nothing},
	{"unknown forms of a planted bug are errors", unknown_forms_are_errors},
	{"the tutorial works", tutorial_works},
	{"textbook protocols pass, and their mistakes fail",
	 textbook_protocols_pass_and_their_mistakes_fail},
	{"textbook protocols deduplicate across restarts",
	 textbook_protocols_deduplicate_across_restarts},
	CU_TEST_INFO_NULL,
};

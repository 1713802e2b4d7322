/* --base with plug-ins. Each version is the template of `ordeal init` after an edit by sed. */
#include "tests/tests.h"

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"

#define BOTH    " --plugin ./new.so --base ./old.so "
#define FUZZ    "$ORDEAL fuzz --set run.strict=true --shrink-budget 300 --runs 100"
#define RUN     "$ORDEAL run s.yaml --no-plots"
#define COMPARE "$ORDEAL compare s.yaml --no-plots --json" BOTH
#define ROLLOUT                                                                                    \
	" --set 'faults=[{at: 200ms, upgrade: n2}, {at: 400ms, upgrade: n1}, {at: 600ms, "         \
	"upgrade: n2, to: old}]' "

/* It renames and reorders declarations, and changes the layout of the state. */
#define REFACTORED                                                                                 \
	"s/MESSAGE_APPEND, MESSAGE_ACK/MESSAGE_ACK, MESSAGE_APPEND/; s/\"resend\"/\"retry\"/;"     \
	"s/EVENT_SYNCED, EVENT_COPIED/EVENT_COPIED, EVENT_SYNCED/; s/^struct node {/& char "       \
	"more[64];/;"                                                                              \
	"s/BUG_READS_FROM_BACKUP, BUG_SENDS_UNSYNCED/BUG_SENDS_UNSYNCED, BUG_READS_FROM_BACKUP/;"  \
	"s/\"primary-backup\"/\"renamed\"/; s/^\\t{0},/[2] = {0},/"
#define SWAPPED_FIELDS                                                                             \
	"s/uint64_t term, commit;/uint64_t commit, term;/; /FIELD(struct append, term/{h;d}; "     \
	"/FIELD(struct append, commit/G"
#define MOVED_CELL "s/enum { CELL_TERM }/enum { CELL_TERM = 1 }/"
#define KEEPS_TORN "s/== TORN/== ROTTEN/"
#define ADDED_FIELD                                                                                \
	"s/uint64_t term, commit;/uint64_t term, commit, hint;/; s/.commit = node->commit/&, "     \
	".hint = 7/;"                                                                              \
	"s/FIELD(struct append, commit, FIELD_NUMBER),/& FIELD(struct append, hint, "              \
	"FIELD_NUMBER),/"
/* A message type and a timer come first, and the node sends one more message for each resend. */
#define ADDED_TYPE                                                                                 \
	"s/enum { MESSAGE_APPEND/enum { MESSAGE_PING, MESSAGE_APPEND/; s/enum { "                  \
	"TIMER_RESEND/enum { TIMER_IDLE, TIMER_RESEND/;"                                           \
	"s/.TIMER_RESEND. = {/{\"idle\", on_idle}, &/;"                                            \
	"s/^static void on_resend/static void on_idle(struct env *e, void *s, uint64_t k) {}\\n"   \
	"static void on_ping(struct env *e, void *s, process_id f, const void *b, size_t c) { "    \
	"env_arm(e, TIMER_IDLE, 0, 1, 1); }\\n&/;"                                                 \
	"s/^\\tenv_arm(env, TIMER_RESEND.*/& const process_id *all; env_send(env, "                \
	"env_members(env, env_group(env), \\&all) > 1 ? all[1] : all[0], MESSAGE_PING, 0);/;"      \
	"s/^\\t.MESSAGE_APPEND. = /{.name = \"Ping\", .handle = on_ping}, &/"
#define ADDED_EVENT_FIELD                                                                          \
	"s/\\(ORDEAL_REPORT(env, EVENT_[A-Z]*,\\)/\\1 7,/; s/fields = {\"index\"/fields = "        \
	"{\"tag\", \"index\"/;"                                                                    \
	"s/fields\\[0\\]/fields[1]/g; s/^\\tinvariant_assert(/invariant_assert(context, "          \
	"event->fields[0] == 7, \"tag\"); &/"
#define SLOWER "s/^\\t\\treplicate(env, node);//; s/RESEND_NS = 20/RESEND_NS = 90/"

static void build(const char *name, const char *edit)
{
	shell_file("edit.sed", edit);
	EQUAL(shell_taking(text_printf("sed -f edit.sed $HERE/sim/cli/template/protocol.c >%s.c && "
				       "{ ! test -s edit.sed || ! cmp -s %s.c "
				       "$HERE/sim/cli/template/protocol.c; } && "
				       "cc -w -I$HERE -shared -fPIC -o %s.so %s.c",
				       name, name, name, name)),
	      0);
}

static void begin(const char *old_edit, const char *new_edit)
{
	shell_begin();
	build("old", old_edit);
	build("new", new_edit);
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: ./new.so, nodes: 3, app: register}\n"
		   "workload: {clients: 4, rate: 100/s, keys: 5, timeout: 1s,\n"
		   "  mix: {read: 40%, write: 30%, cas: 30%}}\n"
		   "run: {duration: 1s, seeds: 1..2}\n"
		   "faults: [{at: 500ms, crash: n1, for: 50ms}]\n");
}

/* ---- Upgrades -------------------------------------------------------------------------------- */

static void a_report_has_each_version(void)
{
	begin("", REFACTORED);
	EQUAL(shell(RUN BOTH ROLLOUT "--seed 1 --trace && tr -d ' \\n' <out/latest/verdict.json"),
	      0);
	CONTAINS(shell_out(), "{\"node\":\"n1\",\"version\":\"new\",\"ran_both\":true},"
			      "{\"node\":\"n2\",\"version\":\"base\",\"ran_both\":true},"
			      "{\"node\":\"n3\",\"version\":\"base\",\"ran_both\":false}");
	EQUAL(shell("test $(grep -c '\"version\":\"new\"' out/latest/trace.jsonl) = 2"), 0);
	/* Without an upgrade, the base has no effect. */
	EQUAL(shell(RUN " --seed 1 --out a >log && " RUN BOTH "--seed 1 --out b >log && "
			"cmp a/latest/history.jsonl b/latest/history.jsonl && cmp "
			"a/latest/scenario.yaml b/latest/scenario.yaml"),
	      0);
	shell_end();
}

static void compatible_versions_pass(void)
{
	static const char *const edits[] = {"", REFACTORED, ADDED_FIELD, ADDED_TYPE};

	for (size_t i = 0; i < sizeof(edits) / sizeof(edits[0]); i++) {
		begin("", edits[i]);
		EQUAL(shell(FUZZ BOTH "--set run.downgrades=true --json"), 0);
		CONTAINS(shell_out(), "\"runs\": 200,");
		CONTAINS(shell_out(), "\"findings\": []");
		EQUAL(shell(FUZZ " --plugin ./old.so --base ./new.so --json"), 0);
		CONTAINS(shell_out(), "\"findings\": []");
	}
	shell_end();
}

static void incompatible_formats_fail(void)
{
	static const char *const edits[] = {SWAPPED_FIELDS, MOVED_CELL};

	for (size_t i = 0; i < sizeof(edits) / sizeof(edits[0]); i++) {
		begin("", edits[i]);
		EQUAL(shell(FUZZ " --plugin ./new.so"), 0);
		EQUAL(shell(FUZZ BOTH "--fail-fast"), 1);
		CONTAINS(shell_out(), "upgraded");
	}
	shell_end();
}

static void the_other_runs_stay_the_same(void)
{
	begin("", "");
	/* Both searches end within their first round, after which their aims differ. */
	EQUAL(shell(FUZZ " --runs 50 --plugin ./new.so --db alone.db"), 0);
	EQUAL(shell(FUZZ BOTH "--runs 50 --db both.db"), 0);
	shell_file("same.py", "import sqlite3\n"
			      "query = 'SELECT fingerprint FROM runs ORDER BY run'\n"
			      "alone, both = (list(sqlite3.connect(f).execute(query)) for f in "
			      "('alone.db', 'both.db'))\n"
			      "assert len(alone) == 50 and both[::2] == alone and not "
			      "set(both[1::2]) & set(alone)\n");
	EQUAL(shell("/usr/bin/python3 same.py"), 0);
	shell_end();
}

static void every_cluster_is_upgraded(void)
{
	begin("", MOVED_CELL "; s/^\\t(void)boot;/ORDEAL_ASSERT(env, env_cell_get(env, 0, \\&term, "
			     "\\&size) != WHOLE);/");
	EQUAL(shell(FUZZ BOTH "--runs 20 --set cluster.nodes=1 --fail-fast"), 1);
	CONTAINS(shell_out(), "n1 upgraded");
	shell_end();
}

static void a_search_without_an_upgrade_is_inconclusive(void)
{
	begin("", "");
	EQUAL(shell("$ORDEAL fuzz" BOTH "--runs 30 --set cluster.nodes=3 --set 'faults=[{at: "
		    "0s, crash: [n2, n3], for: 1s}]' --set run.heal=1s --json"),
	      3);
	CONTAINS(shell_out(), "never-upgraded");
	shell_end();
}

static void downgrades_need_a_request(void)
{
#define NEMESIS                                                                                    \
	RUN BOTH "--set 'faults=[]' --set 'nemesis=[{every: 20ms, choose: {upgrade: 1}, weather: " \
		 "steady}]' --seed 1 --trace "
#define BOOTS(version)                                                                             \
	" >log && grep '\"type\":\"restart\"' out/latest/trace.jsonl | grep -c "                   \
	"'\"version\":\"" version "\"'"
	begin("", "");
	EQUAL(shell(NEMESIS BOOTS("new")), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "3\n");
	EQUAL(shell(NEMESIS BOOTS("base")), 1);
	EQUAL(shell(NEMESIS "--set run.downgrades=true" BOOTS("base")), 0);
	shell_end();
}

/* ---- Whose failure it is --------------------------------------------------------------------- */

static void a_fixed_bug_is_the_bases_own(void)
{
	begin(KEEPS_TORN, "");
	EQUAL(shell(FUZZ BOTH "--runs 1000 --json --db a.db"), 0);
	CONTAINS(shell_out(), "\"finding\": \"primary-backup.base/");
	CONTAINS(shell_out(), "\"base\": true");
	EQUAL(shell("$ORDEAL merge a.db --plugin ./new.so && test ! -e found/*.yaml"), 0);
	shell_end();
}

static void a_bug_of_both_versions_counts(void)
{
	begin(KEEPS_TORN, KEEPS_TORN);
	EQUAL(shell(FUZZ BOTH "--runs 1000 --fail-fast"), 1);
	EQUAL(shell("grep -q '^scenario' found/*.yaml && ! grep '^base:' found/*.yaml"), 0);
	shell_end();
}

static void a_bug_of_the_base_hides_no_other_finding(void)
{
	begin(KEEPS_TORN, MOVED_CELL);
	EQUAL(shell(FUZZ BOTH "--runs 300 --fail-fast"), 1);
	shell_end();
}

static void run_and_compare_excuse_the_base(void)
{
	begin("s/BUG(env, BUG_SENDS_UNSYNCED)/1/", "");
	EQUAL(shell(RUN BOTH "--set run.versions=base --set disk.sync=20ms"), 1);
	EQUAL(shell(RUN BOTH ROLLOUT "--set disk.sync=20ms --json"), 0);
	CONTAINS(shell_out(), "primary-backup.base/primary-syncs-first");
	EQUAL(shell(COMPARE "--set disk.sync=20ms"), 0);
	CONTAINS(shell_out(), "primary-backup.base/primary-syncs-first");
	CONTAINS(shell_out(), "\"conditions\": []");
	/* A bug of both versions fails a run, but it is no change. */
	EQUAL(shell("cp old.so new.so && " COMPARE "--set disk.sync=20ms"), 0);
	EQUAL(shell(RUN BOTH ROLLOUT "--set disk.sync=20ms"), 1);
	/* A bug of the new version alone fails the comparison, unless it is known. */
	build("old", "");
	EQUAL(shell(COMPARE "--set disk.sync=20ms"), 1);
	shell_file("known.txt", "primary-syncs-first\n");
	EQUAL(shell(COMPARE "--set disk.sync=20ms --known known.txt"), 0);
	shell_end();
}

static void a_verdict_says_whether_a_finding_is_new(void)
{
#define SEARCH FUZZ BOTH "--runs 10 --set disk.sync=20ms --json "
	static const char unsynced[] = "s/BUG(env, BUG_SENDS_UNSYNCED)/1/";

	begin(unsynced, unsynced);
	EQUAL(shell(SEARCH), 1);
	CONTAINS(shell_out(), "\"also_in_base\": true");
	EQUAL(shell(SEARCH "--only-new"), 0);
	EQUAL(shell(SEARCH "--only-new --fail-fast"), 2);
	build("old", "");
	EQUAL(shell(SEARCH "--only-new"), 1);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "also_in_base"));
	shell_end();
}

/* The base fails its assertion in half of its restarts. The new version fails the same assertion
 * whenever it meets the base's cell. */
static void a_bug_of_the_base_hides_no_incompatibility_with_its_id(void)
{
#define CHECKED_BOOT(condition)                                                                    \
	"s/^\\t(void)boot;/const bool ok = env_cell_get(env, 0, \\&term, \\&size) != WHOLE "       \
	"|| " condition "; ORDEAL_ASSERT(env, ok);/"
	begin(CHECKED_BOOT("env_random(env, 2)"), MOVED_CELL ";" CHECKED_BOOT("0"));
	EQUAL(shell(FUZZ " --plugin ./new.so --runs 20"), 0);
	for (unsigned seed = 1; seed < 400; seed += 100)
		EQUAL(shell_taking(text_printf(
			      "rm -rf found; " FUZZ BOTH "--runs 30 --fail-fast --seed %u", seed)),
		      1);
	shell_end();
}

/* The base misreads its last entry after half of its restarts, and the new version after each
 * upgrade. The base therefore fails near every failing run. */
static void a_frequent_bug_of_the_base_hides_no_incompatibility(void)
{
#define MISREADS(condition)                                                                        \
	"s/^struct node {/&\\nuint64_t misread;/; "                                                \
	"/env_apply/s/entry.size/entry.index == node->misread ? 0 : &/; "                          \
	"s/^\\t(void)boot;/node->misread = " condition " ? env_log_last(env) : 0;/"
	begin(MISREADS("env_log_last(env) % 2"), "");
	EQUAL(shell(FUZZ BOTH), 0);
	build("new", MISREADS("env_cell_get(env, 7, \\&term, \\&size) != WHOLE \\&\\& "
			      "(env_cell_put(env, 7, \"2\", 1), true)"));
	EQUAL(shell(FUZZ " --plugin ./new.so"), 0);
	EQUAL(shell(FUZZ BOTH "--runs 200 --fail-fast --shrink-budget 5000"), 1);
	/* Minimization has not moved to the base's bug. */
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots --set run.versions=base "
		    "--set regression.nearby_runs=0 --set run.strict=false" BOTH),
	      0);
	shell_end();
}

static void without_a_base_an_upgrade_restarts_the_same_build(void)
{
	begin("", "");
	EQUAL(shell(RUN ROLLOUT "--set run.strict=true --trace --seed 1"), 0);
	CONTAINS(shell_out(), "same build");
	EQUAL(shell("test $(grep -c '\"version\":\"new\"' out/latest/trace.jsonl) = 2"), 0);
	shell("$ORDEAL fuzz s.yaml --runs 3" ROLLOUT "| sed -n '/^[A-Z]*: /,$p'");
	CONTAINS(shell_out(), "same build");
	build("new", "s/BUG(env, BUG_SENDS_UNSYNCED)/1/");
	EQUAL(shell(RUN ROLLOUT "--set disk.sync=20ms"), 1);
	shell_end();
}

static void a_broken_base_leaves_runs_untested(void)
{
	begin("s/^\\t(void)boot;/ORDEAL_ASSERT(env, 0);/", "");
	EQUAL(shell(FUZZ BOTH "--runs 20 | tail -1"), 0);
	CONTAINS(shell_out(), " left 20 ");
	EQUAL(shell(RUN BOTH ROLLOUT "| tail -1"), 0);
	CONTAINS(shell_out(), " left 2 ");
	EQUAL(shell(COMPARE ROLLOUT "--set run.strict=true"), 0);
	CONTAINS(shell_out(), "\"steps\": \"different\"");
	shell_end();
}

static void an_invariant_needs_the_same_events(void)
{
	begin("", ADDED_EVENT_FIELD);
	EQUAL(shell(FUZZ BOTH "--runs 20 --json"), 0);
	CONTAINS(shell_out(), "\"findings\": []");
	EQUAL(shell(RUN BOTH "--set run.strict=true --bug primary-backup.sends-unsynced --set "
			     "disk.sync=20ms"),
	      1);
	shell_end();
}

static void a_saved_finding_needs_its_base(void)
{
#define REPLAY "$ORDEAL fuzz --runs 1 --json --plugin ./new.so "
	begin("", SWAPPED_FIELDS);
	EQUAL(shell(FUZZ BOTH "--fail-fast"), 1);
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots" BOTH), 1);
	EQUAL(shell(REPLAY "--base ./old.so"), 1);
	CONTAINS(shell_out(), "\"state\": \"still failing\"");
	EQUAL(shell(REPLAY "--prune-saved && ls found/*.yaml"), 0);
	CONTAINS(shell_out(), "\"state\": \"excluded\"");
	EQUAL(shell("mv old.so older.so && $ORDEAL run found/*.yaml --no-plots --json"), 0);
	CONTAINS(shell_out(), "\"excluded\": \"");
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots --base ./older.so"), 1);
	build("new", "");
	EQUAL(shell(REPLAY "--base ./older.so"), 0);
	CONTAINS(shell_out(), "\"state\": \"no longer reproduced\"");
	shell_end();
}

/* ---- Comparisons ----------------------------------------------------------------------------- */

static void a_refactoring_is_identical(void)
{
	begin("", REFACTORED "; s/^\\tnode->term = term;/& env_note(env, \"a note\");/");
	EQUAL(shell(COMPARE), 0);
	CONTAINS(shell_out(), "\"steps\": \"identical\"");
	EQUAL(shell("$ORDEAL compare --no-plots --json --seeds 1..2 --nodes 1,3" BOTH
		    "| grep -c '\"identical\"'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "2\n");
	shell_end();
}

static void other_bytes_on_disk_are_a_difference(void)
{
	begin("", "s/CELL_TERM, &term, sizeof/CELL_TERM, \\&(uint64_t){~term}, sizeof/;"
		  "s/memcpy(&node->term, term, sizeof(node->term))/node->term = ~*(const uint64_t "
		  "*)term/");
	EQUAL(shell(COMPARE), 0);
	CONTAINS(shell_out(), "\"steps\": \"different\"");
	CONTAINS(shell_out(), "n1 write 1: cell 0");
	shell_end();
}

static void each_version_runs_alone(void)
{
	begin("", SLOWER);
	EQUAL(shell(COMPARE "--set 'faults=[{at: 900ms, upgrade: n3}]'"), 0);
	CONTAINS(shell_out(), "\"steps\": \"different\"");
	EQUAL(shell("cp $HERE/tests/plugin/outside/tally.c t.c && sed 's/+= "
		    "\\(command.value\\|told->value\\)/+= 2 * \\1/' t.c >u.c && "
		    "cc -I$HERE -shared -fPIC -o old.so t.c && cc -I$HERE -shared -fPIC -o new.so "
		    "u.c"),
	      0);
	EQUAL(shell(COMPARE "--set cluster.app=tally --set workload.mix=null --set cluster.nodes=1 "
			    "--set 'faults=[]'"),
	      0);
	CONTAINS(shell_out(), "\"steps\": \"different\"");
	shell_end();
}

static void a_slowdown_is_measured(void)
{
	begin("", SLOWER);
	EQUAL(shell(COMPARE
		    "--set 'expect=[safe, latency: {p50: 1s}]' | /usr/bin/python3 -c 'import json, "
		    "sys\n"
		    "p50 = json.load(sys.stdin)[\"changes\"][0][\"metrics\"][\"latency_p50\"]\n"
		    "change = p50[\"change\"]\n"
		    "assert abs(p50[\"new\"][\"value\"] - p50[\"base\"][\"value\"] - "
		    "change[\"value\"]) < 2\n"
		    "assert 20e6 < change[\"low\"] < change[\"value\"] < change[\"high\"] < 90e6'"),
	      0);
	EQUAL(shell("$ORDEAL compare s.yaml --no-plots" BOTH "| tail -1"), 0);
	CONTAINS(shell_out(), "latency p50");
	build("new", ADDED_FIELD);
	EQUAL(shell("$ORDEAL compare s.yaml --no-plots" BOTH "| grep declarations"), 0);
	CONTAINS(shell_out(), "Append");
	shell_end();
}

static void bad_bases_are_refused(void)
{
	static const char *const lines[] = {RUN " --base ./missing.so",
					    RUN " --base s.yaml",
					    RUN " --base ''",
					    RUN " --base ./old.so --base ./old.so",
					    ("$ORDEAL run raft" ROLLOUT),
					    RUN " --set run.versions=base",
					    "$ORDEAL run raft --base ./old.so",
					    "$ORDEAL run raft --set base=./old.so",
					    "$ORDEAL fuzz --runs 1 --base ./old.so",
					    ("$ORDEAL compare raft" BOTH),
					    "$ORDEAL compare --base ./old.so"};

	begin("", "");
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
		EQUAL(shell(lines[i]), 2);
	EQUAL(shell("test ! -e out"), 0);
	build("old", "s/.needs_first_member = true,/& .own_logs = true,/");
	EQUAL(shell(RUN BOTH), 2);
	CONTAINS(shell_err(), "own_logs");
	EQUAL(shell(FUZZ BOTH), 2);
	CONTAINS(shell_err(), "own_logs");
	shell_end();
}

CU_TestInfo base_tests[] = {
	{"a report has the version of each node", a_report_has_each_version},
	{"compatible versions pass in both directions", compatible_versions_pass},
	{"incompatible formats fail only with a base", incompatible_formats_fail},
	{"the runs without upgrades stay the same", the_other_runs_stay_the_same},
	{"a cluster that needs every node is upgraded", every_cluster_is_upgraded},
	{"a search without an upgrade is inconclusive",
	 a_search_without_an_upgrade_is_inconclusive},
	{"downgrades need a request", downgrades_need_a_request},
	{"a fixed bug is the base's own", a_fixed_bug_is_the_bases_own},
	{"a bug of both versions counts", a_bug_of_both_versions_counts},
	{"a bug of the base hides no other finding", a_bug_of_the_base_hides_no_other_finding},
	{"run and compare excuse the base", run_and_compare_excuse_the_base},
	{"a verdict says whether a finding is new", a_verdict_says_whether_a_finding_is_new},
	{"a bug of the base hides no incompatibility with its ID",
	 a_bug_of_the_base_hides_no_incompatibility_with_its_id},
	{"a frequent bug of the base hides no incompatibility",
	 a_frequent_bug_of_the_base_hides_no_incompatibility},
	{"without a base, an upgrade restarts the same build",
	 without_a_base_an_upgrade_restarts_the_same_build},
	{"a broken base leaves runs untested", a_broken_base_leaves_runs_untested},
	{"an invariant needs the same events", an_invariant_needs_the_same_events},
	{"a saved finding needs its base", a_saved_finding_needs_its_base},
	{"a refactoring is identical", a_refactoring_is_identical},
	{"other bytes on disk are a difference", other_bytes_on_disk_are_a_difference},
	{"each version runs alone in a comparison", each_version_runs_alone},
	{"a slowdown is measured", a_slowdown_is_measured},
	{"bad bases are refused", bad_bases_are_refused},
	CU_TEST_INFO_NULL,
};

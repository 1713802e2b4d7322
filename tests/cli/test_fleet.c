/* Fuzzing that outlives its processes, and is shared by machines: --db, --resume, --shard. */
#include "tests/tests.h"

#include <sqlite3.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/gnu.h"
#include "tests/cli/shell.h"

/* A run takes milliseconds, and the fixed faults expose the bug in about a third of them. */
#define FUZZ "$ORDEAL fuzz tiny.yaml --bug raft.ignores-log --verbose --shrink-budget 300 "

#define SUMMARY " | sed '/^found in run/d' "
/* Selects the headings, the verdict and the counts. It omits a finding's sentence and steps, which
 * depend on the process that minimized it and on its time. */
#define TOTALS                                                                                     \
	SUMMARY " | grep -E '^([a-z ]*\\[|[A-Za-z]+: |"                                            \
		"  (reproduce|seen|simulated|operations|states|coverage|checks) )' "

static void begin(void)
{
	shell_begin();
	shell_file(
		"tiny.yaml",
		"scenario: 1\nname: tiny\n"
		"cluster: {protocol: raft, nodes: 3, app: kv,\n"
		"  options: {election_timeout: 150ms..300ms, heartbeat: 50ms, reads: log, "
		"pre_vote: false,\n"
		"    sticky_leader: false, membership: fixed, check_quorum_period: 4x}}\n"
		"network: {default: {latency: 2ms}}\n"
		"disk: {sync: 1ms}\n"
		"draw: {nemesis: [[], [], [{every: 200ms, for: 400ms, choose: {isolate: 1}, "
		"target: follower, weather: steady},\n"
		"  {every: 300ms, for: 300ms, choose: {isolate: 1}, target: leader, weather: "
		"steady}]]}\n"
		"workload: {clients: 3, rate: 100/s, arrival: poisson, keys: 3, timeout: 300ms}\n"
		"run: {duration: 2s, heal: 1500ms}\nplots: []\n");
}

static void tell_database(const char *name, const char *statement)
{
	char path[1000];
	sqlite3 *database = NULL;

	snprintf(path, sizeof(path), "%s/%s", getenv("T"), name);
	EQUAL(sqlite3_open(path, &database), SQLITE_OK);
	EQUAL(sqlite3_exec(database, statement, NULL, NULL, NULL), SQLITE_OK);
	sqlite3_close(database);
}

/* Whenever it is killed: before its first run, while it files a finding, when it is done. */
static void who_is_killed_goes_on_to_the_same_totals(void)
{
	begin();
	EQUAL(shell(FUZZ "--runs 200 --found undisturbed" TOTALS "> undisturbed.txt"), 0);
	EQUAL(shell("ls undisturbed/*.yaml > saved.txt"), 0);
	/* The same search adds no file. */
	EQUAL(shell(FUZZ "--runs 200 --found undisturbed" TOTALS "| diff undisturbed.txt -"), 0);
	EQUAL(shell("ls undisturbed/*.yaml | diff saved.txt - && rm -r undisturbed"), 0);
	EQUAL(shell("for how in '0 -9' '0.2 -9' '1 -TERM' '0.5 -9' '0.1 -TERM'; do\n" FUZZ
		    "--runs 200 --found undisturbed --db a.db --resume & sleep ${how% *}\n"
		    "kill ${how#* } $!; wait $!; done; true"),
	      0);
	EQUAL(shell(FUZZ "--runs 200 --found undisturbed --db a.db --resume" TOTALS "> killed.txt"),
	      0);
	EQUAL(shell("diff undisturbed.txt killed.txt"), 0);
	EQUAL(shell("ls undisturbed/*.yaml | diff saved.txt -"), 0);
	/* Nothing is left to do, and more can be asked for. */
	EQUAL(shell(FUZZ "--runs 200 --found nowhere --db a.db --resume" TOTALS
			 "| diff undisturbed.txt -"),
	      0);
	EQUAL(shell("test -e nowhere"), 1);
	EQUAL(shell(FUZZ "--runs 201 --db a.db --resume"), 1);
	CONTAINS(shell_out(), "201 runs, ");
	shell_end();
}

/* strace sends each signal at a chosen system call. A commit unlinks the database's journal. The
 * first rename saves the finding, the second one its minimized form, and the third its results. */
static void repeated_signals_leave_one_minimized_file(void)
{
	static const char *const sequences[] = {
		"rename:signal=KILL:when=1 unlink:signal=TERM:when=2",
		"rename:signal=KILL:when=2 unlink:signal=TERM:when=2",
		"rename:signal=KILL:when=3 unlink:signal=INT:when=2",
		"rename:signal=INT:when=1 rename:signal=KILL:when=1",
		"rename:signal=TERM:when=2",
	};
	char line[400];

	REQUIRE("strace");
	begin();
	EQUAL(shell(FUZZ "--runs 8" SUMMARY "> expected.txt; cat found/*.yaml > expected.yaml"), 0);
	for (size_t i = 0; i < sizeof(sequences) / sizeof(sequences[0]); i += by_level(3, 3, 1)) {
		snprintf(line, sizeof(line),
			 /* LeakSanitizer fails under ptrace. */
			 "rm -rf found a.db; for at in %s; do ASAN_OPTIONS=detect_leaks=0 "
			 "strace -o calls -e inject=/^$at " FUZZ
			 "--runs 8 --db a.db --resume; test $? -gt 128 || exit; done",
			 sequences[i]);
		EQUAL(shell(line), 0);
		EQUAL(shell(FUZZ "--runs 8 --db a.db --resume" SUMMARY "| diff expected.txt -"), 0);
		EQUAL(shell("cat found/*.yaml | diff expected.yaml -"), 0);
	}
	shell_end();
}

static void a_printed_finding_survives_each_signal(void)
{
	REQUIRE("strace");
	begin();
	EQUAL(shell("for at in INT:when=1 TERM:when=1 INT:when=2 KILL:when=3 KILL:when=2; do "
		    "rm -rf found; strace -o calls -e inject=/^rename:signal=$at " FUZZ
		    "--runs 8 | sed -n 's/^found in run [0-9]*: //p' > path; "
		    "ls found/*.yaml | cmp - path && "
		    "$ORDEAL run $(cat path) --no-plots | grep 'as expected' || exit; done"),
	      0);
	EQUAL(shell("grep minimized found/*.yaml"), 1);
	/* A killed shard has its finding, and a killed search keeps an earlier file. */
	EQUAL(shell("rm -r found; for i in 1 2; do strace -o calls -e inject=/^rename:signal=KILL:"
		    "when=2 " FUZZ "--runs 30 --shard $i/2 --db $i.db --found $i; done"),
	      137);
	EQUAL(shell("$ORDEAL merge 1.db 2.db --verbose | grep 'minimized  *not fully'"), 0);
	EQUAL(shell(FUZZ "--runs 8; cat found/*.yaml > before; strace -o calls -e "
			 "inject=/^rename:signal=KILL " FUZZ "--runs 8; cat found/*.yaml | cmp - before"),
	      0);
	CONTAINS(shell_out(), ".yaml (saved earlier)\n");
	shell_end();
}

/* Each minimization renames a file to the same path for a second time. */
static void with_a_time_limit_later_findings_wait(void)
{
	REQUIRE("strace");
	begin();
	EQUAL(shell("strace -o calls -s 200 -e trace=/^rename,write $ORDEAL fuzz --protocol raft "
		    "--bug raft.ignores-log --bug raft.quorum-too-small --shrink-budget 30 --runs 30 "
		    "--for 1h --worlds"),
	      1);
	EQUAL(shell("sed '/--- run 30/q' calls | grep -o 'found/raft-[^/]*yaml\") = 0' | sort | "
		    "uniq -d | wc -l | grep -x 1"),
	      0);
	EQUAL(shell("test $(ls found/*.yaml | wc -l) -gt 1 && test -z \"$(grep -L 'minimized from' "
		    "found/*.yaml)\""),
	      0);
	shell_end();
}

/* While a finding is filed, that is; and who goes on has all the time that it takes. */
static void who_was_killed_three_times_is_shrunk_all_the_same(void)
{
	begin();
	EQUAL(shell(FUZZ "--runs 30 --db a.db"), 1);
	tell_database("a.db", "UPDATE findings SET filed = 3, path = ''");
	EQUAL(shell("rm -r found; " FUZZ "--runs 30 --db a.db --resume"), 1);
	CONTAINS(shell_out(), "\n  minimized to ");
	EQUAL(shell("grep -q '^# From tiny.yaml, seed ' found/*.yaml"), 0);
	shell_end();
}

/* As by a machine that has no memory, for a while. Too few runs for a look behind first violations:
 * when that begins depends on how many are convicted by then. */
static void a_run_whose_process_was_killed_is_tried_anew(void)
{
	static const char again[] = FUZZ "--runs 10 --jobs 1 --findings-exit 0 --db a.db --resume ";
	char line[400];

	begin();
	EQUAL(shell("sed -i 's/2s, heal: 1500ms/40s, heal: 39s/' tiny.yaml"), 0);
	EQUAL(shell(FUZZ "--runs 10" TOTALS "> undisturbed.txt"), 0);
	snprintf(line, sizeof(line),
		 "%s & until test -e found/raft-died-* || ! kill -0 $!; "
		 "do kill -9 $(cat /proc/$!/task/$!/children); done; wait $!",
		 again);
	EQUAL(shell(line), 3);
	CONTAINS(shell_out(), "[raft/died/signal-9]");
	EQUAL(shell(again), 0);
	snprintf(line, sizeof(line), "%s" TOTALS "| diff undisturbed.txt -", again);
	EQUAL(shell(line), 0);
	shell_end();
}

static void a_database_is_for_what_it_was_begun_for(void)
{
	static const struct {
		const char *other, *complaint;
	} others[] = {
		{"tiny.yaml", "a.db already exists; accepted: another name, or --resume"},
		{"tiny.yaml --resume --seed 2", "a.db was created with --seed 1"},
		{"tiny.yaml --resume --shard 2/3", "a.db belongs to shard 1"},
		{"tiny.yaml --resume", "a.db was created with --shard I/3, not I/1"},
		{"tiny.yaml --resume --shard 1/3 --bug raft.ignores-log",
		 "a.db was created with other scenarios, protocols or bugs"},
		{"--protocol raft --resume --shard 1/3",
		 "a.db was created with other scenarios, protocols or bugs"},
	};
	char line[200];

	begin();
	EQUAL(shell("$ORDEAL fuzz tiny.yaml --runs 9 --db a.db --shard 1/3"), 0);
	CONTAINS(shell_out(), "3 runs, ");
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
		snprintf(line, sizeof(line), "$ORDEAL fuzz --runs 9 --db a.db %s", others[i].other);
		EQUAL(shell(line), 2);
		CONTAINS(shell_err(), others[i].complaint);
	}
	EQUAL(shell("$ORDEAL fuzz tiny.yaml --runs 9 --db tiny.yaml --resume"), 2);
	CONTAINS(shell_err(), "tiny.yaml: file is not a database");
	EQUAL(shell("$ORDEAL fuzz tiny.yaml --runs 9 --shard 4/3"), 2);
	CONTAINS(shell_err(), "invalid shard \"4/3\"; accepted: I/N with I from 1 to N");
	shell_end();
}

#define SHARD(i) FUZZ "--runs 60 --known known --db " #i ".db --shard " #i "/3"

static void shards_together_are_one_that_did_it_all(void)
{
	begin();
	EQUAL(shell(FUZZ "--runs 63 --findings-exit 0 > first.txt"), 0);
	EQUAL(shell("grep '^violated ' first.txt > known"), 0);
	EQUAL(shell(FUZZ "--runs 60 --known known > alone.txt"), 0);
	EQUAL(shell(SHARD(1)), 0);
	EQUAL(shell(SHARD(3)), 0);
	EQUAL(shell("$ORDEAL merge 1.db 3.db --known known"), 3);
	CONTAINS(shell_out(), "\nshard 2/3 has done 0 of 20 runs\n");
	EQUAL(shell(SHARD(2)), 0);
	EQUAL(shell("$ORDEAL merge 3.db 1.db 2.db --known known --into all.db --verbose > "
		    "together.txt"),
	      0);
	EQUAL(shell("diff alone.txt together.txt"), 0);
	EQUAL(shell("$ORDEAL merge all.db --known known --verbose | diff alone.txt -"), 0);
	EQUAL(shell("$ORDEAL merge all.db"), 1);
	EQUAL(shell(FUZZ "--runs 60 --db all.db --shard 2/3 --resume"), 2);
	CONTAINS(shell_err(), "all.db belongs to shard 1");
	EQUAL(shell("$ORDEAL merge 1.db 4.db"), 2);
	CONTAINS(shell_err(), "4.db: No such file");
	EQUAL(shell("$ORDEAL merge 1.db tiny.yaml --into half.db --tap -"), 2);
	CONTAINS(shell_out(), "not ok 1 - merge: runs");
	CONTAINS(shell_err(), "tiny.yaml: file is not a database");
	EQUAL(shell("test -e half.db"), 1);
	/* One that takes others' runs goes on with any shard; and who was asked for more is behind.
	 */
	EQUAL(shell("$ORDEAL merge 2.db --into some.db --known known"), 3);
	EQUAL(shell(FUZZ "--runs 63 --known known --db some.db --shard 2/3 --resume"), 0);
	EQUAL(shell("$ORDEAL merge 1.db some.db 3.db --known known"), 3);
	CONTAINS(shell_out(), "\nshard 1/3 has done 20 of 21 runs\n");
	shell_end();
}

static void a_run_that_comes_out_otherwise_is_told(void)
{
	begin();
	EQUAL(shell("$ORDEAL fuzz tiny.yaml --runs 60 --db here.db"), 0);
	EQUAL(shell("$ORDEAL fuzz tiny.yaml --runs 40 --db there.db --jobs 1"), 0);
	EQUAL(shell("$ORDEAL merge there.db here.db"), 0);
	CONTAINS(shell_out(), "60 runs, ");
	CONTAINS(shell_out(), "\nruns repeated in several files: 40, with different results: 0\n");
	tell_database("there.db", "UPDATE runs SET verdict = 'violated' WHERE run = 17");
	EQUAL(shell("$ORDEAL merge here.db there.db"), 1);
	CONTAINS(shell_out(), "\nruns repeated in several files: 40, with different results: 1\n"
			      "NOT DETERMINISTIC: tiny, seed 17: \"holds\" in an earlier file, "
			      "\"violated\" in there.db");
	/* Whose process was killed has not come out at all. */
	tell_database("there.db",
		      "UPDATE runs SET verdict = 'unknown', fingerprint = 0 WHERE run = 17");
	EQUAL(shell("$ORDEAL merge here.db there.db"), 0);
	CONTAINS(shell_out(), "\nruns repeated in several files: 39, with different results: 0\n");
	tell_database("there.db", "UPDATE campaign SET build = '1234'");
	EQUAL(shell("$ORDEAL merge here.db there.db"), 2);
	CONTAINS(shell_err(), "there.db was written by build 1234");
	shell_end();
}

static void what_is_damaged_is_said(void)
{
	static const struct {
		const char *damage, *complaint;
	} damages[] = {
		{"DELETE FROM campaign", "a.db is damaged: "},
		{"UPDATE campaign SET shards = 0", "a.db is "},
		{"UPDATE campaign SET shards = 1000000000", "a.db is "},
		{"UPDATE shards SET shard = 2", "a.db "},
		{"UPDATE runs SET run = run + 1000000 WHERE run = 30",
		 "a.db is damaged: a row of runs violates seed = "},
		{"UPDATE runs SET finding = 1000", "a.db is damaged: a row of runs"},
		{"UPDATE findings SET frame = 1", "a.db is damaged: a row of findings"},
		{"UPDATE findings SET seed = 1 << 50", "a.db is damaged: a row of findings"},
		{"UPDATE findings SET frame = -1", "a.db is damaged: a row of findings"},
		{"UPDATE findings SET signature = 'raft'", "a.db is damaged: a row of findings"},
		{"UPDATE findings SET signature = 'raft /../../x: y'",
		 "a.db is damaged: a row of findings"},
		{"DROP TABLE totals", "a.db: no such table: totals"},
	};

	begin();
	EQUAL(shell(FUZZ "--runs 30 --db whole.db"), 1);
	for (size_t i = 0; i < sizeof(damages) / sizeof(damages[0]); i++) {
		EQUAL(shell("cp whole.db a.db"), 0);
		tell_database("a.db", damages[i].damage);
		EQUAL(shell("$ORDEAL merge a.db"), 2);
		CONTAINS(shell_err(), damages[i].complaint);
		EQUAL(shell("$ORDEAL merge whole.db a.db"), 2);
		CONTAINS(shell_err(), damages[i].complaint);
		EQUAL(shell(FUZZ "--runs 30 --db a.db --resume"), 2);
		CONTAINS(shell_err(), damages[i].complaint);
	}
	/* SQLite reports this file's damage as a lack of memory. */
	EQUAL(shell("cp $HERE/tests/data/search/damaged-schema.db a.db && $ORDEAL merge a.db"), 2);
	CONTAINS(shell_err(), "a.db");
	shell_end();
}

/* A copy from before it was all filed, and one from when more was asked for. */
static void the_order_of_files_does_not_matter(void)
{
	begin();
	EQUAL(shell(FUZZ "--runs 30 --db whole.db"), 1);
	EQUAL(shell(FUZZ "--runs 20 --db asked.db"), 1);
	EQUAL(shell("cp whole.db early.db"), 0);
	tell_database("early.db", "UPDATE findings SET path = '', steps = 0");
	tell_database("asked.db", "UPDATE shards SET runs_asked = 40");
	EQUAL(shell("$ORDEAL merge whole.db early.db asked.db > one.txt"), 1);
	CONTAINS(shell_text("one.txt"), "/ordeal run found/");
	CONTAINS(shell_text("one.txt"), "\nshard 1/1 has done 30 of 40 runs\n");
	EQUAL(shell("for files in 'early asked whole' 'asked whole early' 'asked early whole'; do "
		    "$ORDEAL merge $(printf '%s.db ' $files) | diff one.txt - || exit 2; done"),
	      0);
	shell_end();
}

/* Kilobytes that the largest process had which such runs took; it is started by a process of its
 * own, for whom nobody else's count. */
static long memory_of(const char *line)
{
	int ends[2];
	long most = 0;

	if (pipe(ends) != 0)
		abort();
	if (fork() == 0) {
		struct rusage usage;
		bool held = shell(line) == 0 && getrusage(RUSAGE_CHILDREN, &usage) == 0;

		most = held ? usage.ru_maxrss : -1;
		_exit(write(ends[1], &most, sizeof(most)) != sizeof(most));
	}
	close(ends[1]);
	EQUAL(read(ends[0], &most, sizeof(most)), sizeof(most));
	close(ends[0]);
	wait(NULL);
	return most;
}

/* Half a kilobyte a run would show. */
static void memory_is_the_same_for_many_runs(void)
{
	REQUIRE_UNSANITIZED("ASan keeps freed memory");
	begin();
	shell_file("blink.yaml",
		   "scenario: 1\nname: blink\n"
		   "cluster: {protocol: single, nodes: 1, app: register}\n"
		   "workload: {clients: 1, rate: 10/s, arrival: poisson, timeout: 100ms}\n"
		   "run: {duration: 300ms, heal: 200ms}\nplots: []\n");
	long few = memory_of("$ORDEAL fuzz blink.yaml --jobs 2 --db few.db --runs 200");
	long many = memory_of("$ORDEAL fuzz blink.yaml --jobs 2 --db many.db --runs 5000");

	CU_ASSERT(few > 0);
	CU_ASSERT(many < few + 2000);
	shell_end();
}

CU_TestInfo fleet_tests[] = {
	{"who is killed goes on to the same totals", who_is_killed_goes_on_to_the_same_totals},
	{"repeated signals leave one minimized file", repeated_signals_leave_one_minimized_file},
	{"a printed finding survives each signal", a_printed_finding_survives_each_signal},
	{"with a time limit, later findings wait", with_a_time_limit_later_findings_wait},
	{"who was killed three times is shrunk all the same",
	 who_was_killed_three_times_is_shrunk_all_the_same},
	{"a run whose process was killed is tried anew",
	 a_run_whose_process_was_killed_is_tried_anew},
	{"a database is for what it was begun for", a_database_is_for_what_it_was_begun_for},
	{"shards together are one that did it all", shards_together_are_one_that_did_it_all},
	{"a run that comes out otherwise is told", a_run_that_comes_out_otherwise_is_told},
	{"what is damaged is said", what_is_damaged_is_said},
	{"the order of files does not matter", the_order_of_files_does_not_matter},
	{"memory is the same for many runs", memory_is_the_same_for_many_runs},
	CU_TEST_INFO_NULL,
};

/* Fuzzing: worlds within what is claimed convict nobody innocent, and each bug is filed once. */
#include "sim/gnu.h"
#include "sim/search/workers/progress.h"
#include "tests/plugin/outsiders.h"
#include "tests/tests.h"

/* The file fixes the faults and the timing, so that most runs expose a planted bug. */
static const char small[] =
	"scenario: 1\n"
	"name: small\n"
	"cluster: {protocol: raft, nodes: 3, app: register,\n"
	"  options: {election_timeout: 150ms..300ms, heartbeat: 50ms, reads: log, pre_vote: "
	"false,\n"
	"    sticky_leader: false, membership: fixed}}\n"
	"network: {default: {latency: 2ms}}\n"
	"disk: {sync: 1ms}\n"
	"nemesis: [{every: 200ms, for: 400ms, choose: {isolate: 1}, target: follower, weather: "
	"steady},\n"
	"  {every: 300ms, for: 300ms, choose: {isolate: 1}, target: leader, weather: steady}]\n"
	"workload: {clients: 3, rate: 30/s, arrival: poisson, keys: 1}\n"
	"run: {duration: 3s, heal: 2800ms}\n";

static void two_bugs_at_once_are_both_filed_and_each_once(void)
{
	shell_begin();
	shell_file("small.yaml", small);
	EQUAL(shell("$ORDEAL fuzz small.yaml --bug raft.serves-stale-reads "
		    "--bug raft.commits-old-terms --set workload.parts=0 --runs 120 "
		    "--shrink-budget 500 --junit found.xml"),
	      1);
	CONTAINS(shell_out(), "\nviolated [raft/commit-rule/commit-of-old-term]\n");
	CONTAINS(shell_out(), "[raft/linearizability/not-linearizable]");
	/* A finding comes first, and each file has a row. Only a row with a command or a path may
	 * exceed 100 columns. */
	shell_file("report", shell_out());
	EQUAL(shell("head -n 1 report | grep '^found in run [0-9]*: found/raft-' && "
		    "grep -Ec '^  (reproduce +/.*ordeal run|also .*:) found/' report | "
		    "grep -x $(ls found/*.yaml | wc -l) && "
		    "! grep -Ev '^  (reproduce|minimize more|also|explain) ' report | "
		    "grep '.\\{101\\}' && "
		    "! grep '^  checks ' report"),
	      0);
	CONTAINS(shell_text("found.xml"), "raft/commit-rule/commit-of-old-term");
	/* A further example is a failure too. */
	EQUAL(shell("grep \"failures=.$(ls found/*.yaml | wc -l). \" found.xml"), 0);
	CONTAINS(shell_text("found.xml"), "bugs: [raft.");
	EQUAL(shell("ls found/*-????????.yaml | wc -l"), 0);
	EQUAL(atoi(shell_out()), 2);
	/* Each is convicted again, says how it comes to that, and has its trace beside it. */
	EQUAL(shell("for file in found/*.yaml; do $ORDEAL run $file --no-plots || exit 1; "
		    "grep -q '^# > *[0-9.]*s ' $file || exit 2; "
		    "test -s ${file%.yaml}/seed-*/messages.txt || exit 3; done"),
	      0);
	/* Whoever knows of them hears no complaint. */
	EQUAL(shell("echo '# old' > known; $ORDEAL fuzz small.yaml --bug raft.commits-old-terms "
		    "--runs 12 --shrink-budget 1 --found other | grep '^violated ' >> known"),
	      0);
	EQUAL(shell("$ORDEAL fuzz small.yaml --bug raft.commits-old-terms --runs 12 --known known "
		    "--found none && ! test -e none"),
	      0);
	CONTAINS(shell_out(), "known raft/commit-rule/commit-of-old-term, in ");
	/* The heading of a known finding is a valid line too. */
	EQUAL(shell("$ORDEAL fuzz small.yaml --bug raft.commits-old-terms --runs 12 --known known "
		    "--verbose | grep '(known)$' > marked; "
		    "$ORDEAL fuzz small.yaml --bug raft.commits-old-terms --runs 12 --known "
		    "marked"),
	      0);
	/* However many there are. */
	EQUAL(shell("seq -f 'old %g' 2000 | cat - known > many; $ORDEAL fuzz small.yaml "
		    "--bug raft.commits-old-terms --runs 12 --known many"),
	      0);
	shell_end();
}

/* Whoever promises before he has written it down is convicted in nearly every run. */
static void what_strikes_everywhere_hides_nothing(void)
{
	REQUIRE_UNSANITIZED("minimization is too slow");
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol synod --bug synod.promises-before-durable "
		    "--bug synod.mixes-ballots --runs 30 --shrink-budget 100"),
	      1);
	const char *secondary = strstr(shell_out(), "[synod/agreement/chosen-without-quorum]\n");

	CONTAINS(secondary, ", as a secondary violation\n");
	EQUAL(shell("grep -q '^bugs: .*synod.mixes-ballots' found/synod-agreement-*.yaml && "
		    "$ORDEAL run found/*.yaml --quiet --no-plots"),
	      0);
	shell_end();
}

static void another_search_tells_it_no_longer(void)
{
	static const char again[] =
		"$ORDEAL fuzz small.yaml --bug raft.ignores-log --runs 12 --seed 90";

	REQUIRE_UNSANITIZED("minimization is too slow");
	shell_begin();
	shell_file("small.yaml", small);
	EQUAL(shell(again), 1);
	/* Whatever time there was for it, nobody tells this one in less. */
	EQUAL(shell("$ORDEAL shrink --for 1h found/*-completeness-????????.yaml > first.yaml; "
		    "cp first.yaml found/raft-leader-completeness-????????.yaml"),
	      0);
	EQUAL(shell("$ORDEAL fuzz small.yaml --bug raft.ignores-log --runs 12 --seed 1"), 1);
	EQUAL(shell("$ORDEAL fuzz small.yaml --bug raft.ignores-log --runs 12 --shrink-budget 1"), 1);
	EQUAL(shell("cmp found/raft-leader-completeness-????????.yaml first.yaml"), 0);
	/* A fixed finding keeps its file and its name. */
	EQUAL(shell("sed -i 's/^bugs: .*/bugs: []/' found/*.yaml; md5sum found/*.yaml > sums; "
		    "$ORDEAL fuzz small.yaml --bug raft.ignores-log --runs 12 --shrink-budget 100; md5sum -c sums && "
		    "$ORDEAL run $(grep -L '^bugs: ..$' found/raft-leader-*.yaml) --quiet"),
	      0);
	shell_end();
}

/* Nobody is convicted of it, and nobody can shrink it. */
static void what_is_inconclusive_is_filed_once(void)
{
	shell_begin();
	shell_file("small.yaml", small);
	EQUAL(shell("sed -i 's/heal: 2800ms/heal: 2800ms, max_events: 600/' small.yaml"), 0);
	for (unsigned i = 0; i < 3; i++) {
		EQUAL(shell("$ORDEAL fuzz small.yaml --runs 3 --seed $(date +%s%N | tail -c 9)"),
		      3);
		CONTAINS(shell_out(), "[raft/unknown/limit-events]");
		CU_ASSERT(!strstr(shell_out(), "ordeal shrink"));
	}
	EQUAL(shell("ls -d found/raft-* | wc -l | grep -qx 2"), 0);
	shell_end();
}

static void what_finds_no_place_is_told_all_the_same(void)
{
	shell_begin();
	shell_file("small.yaml", small);
	EQUAL(shell("$ORDEAL fuzz small.yaml --bug raft.ignores-log --runs 12 --found one && "
		    "exit 9; mkdir -p two/$(basename one/*.yaml)/x; "
		    "$ORDEAL fuzz small.yaml --bug raft.ignores-log --runs 12 --found two "
		    "--junit two.xml"),
	      2);
	CONTAINS(shell_err(), "; printing the scenario instead:\n#");
	CONTAINS(shell_err(), "\nbugs: [raft.ignores-log]\n");
	CONTAINS(shell_text("two.xml"), "errors=\"1\"");
	shell_end();
}

static void who_keeps_the_rules_is_left_alone(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol raft --protocol synod --runs 40 --jobs 1 "
		    "--verbose > one"),
	      0);
	EQUAL(shell("$ORDEAL fuzz --protocol raft --protocol synod --runs 40 --jobs 3 "
		    "--verbose > three"),
	      0);
	EQUAL(shell("cmp one three && ! test -e found"), 0);
	CONTAINS(shell_text("one"), "40 runs, ");
	CONTAINS(shell_text("one"), " abstract states\n");
	EQUAL(shell("$ORDEAL fuzz --protocol single --runs 1001 --jobs 1 --set workload.clients=1 "
		    "--set workload.operations=3 --verbose"),
	      0);
	CONTAINS(shell_out(), " new in the last 1000 runs\n");
	shell_end();
}

static void what_a_file_says_stays(void)
{
	shell_begin();
	shell_file("small.yaml", small);
	EQUAL(shell("$ORDEAL fuzz small.yaml --runs 12 --worlds > worlds"), 0);
	EQUAL(shell("grep -c 'nodes: 3' worlds"), 0);
	EQUAL(atoi(shell_out()), 12);
	EQUAL(shell("grep -c 'keys: 1$' worlds"), 0);
	EQUAL(atoi(shell_out()), 12);
	/* The rest is drawn: they are not all alike. */
	EQUAL(shell("grep ' timeout: ' worlds | sort -u | wc -l"), 0);
	CU_ASSERT(atoi(shell_out()) > 2);
	/* Of one among several groups as well. */
	shell_file("two.yaml",
		   "scenario: 1\nname: two\nrun: {duration: 1s}\ncluster:\n"
		   "  - {group: log, protocol: raft, nodes: 3, app: none, options: {batch: 7}}\n"
		   "  - {group: top, protocol: counter, on: log, app: register}\n");
	EQUAL(shell("$ORDEAL fuzz two.yaml --runs 6 --worlds | grep -c 'batch: 7$'"), 0);
	EQUAL(atoi(shell_out()), 6);
	shell_end();
}

/* A counter stands on Raft, and is asked; it is Raft that errs. */
static void who_errs_is_named(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol counter --bug raft.quorum-too-small --runs 12 --shrink-budget 100"), 1);
	CONTAINS(shell_out(), "violated [raft/election-safety/");
	EQUAL(shell("test -s found/raft-election-safety-????????.yaml"), 0);
	shell_end();
}

static void where_findings_have_no_place_it_is_said_at_once(void)
{
	shell_begin();
	shell_file("file", "");
	EQUAL(shell("$ORDEAL fuzz --protocol abd --runs 1 --found file/found"), 2);
	CONTAINS(shell_err(), "--found file/found: cannot write file/found: Not a directory");
	EQUAL(shell("mkdir mine && $ORDEAL fuzz --protocol abd --runs 1 --found mine && "
		    "test -d mine"),
	      0);
	shell_end();
}

static void nothing_to_fuzz_is_said(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol rat"), 2);
	CONTAINS(shell_err(), "did you mean raft");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --bug raft.sleeps"), 2);
	CONTAINS(shell_err(), "raft.sleeps");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --known nowhere"), 2);
	CONTAINS(shell_err(), "nowhere");
	EQUAL(shell("$ORDEAL fuzz nowhere.yaml"), 2);
	EQUAL(shell("$ORDEAL fuzz --runs 0"), 2);
	EQUAL(shell("$ORDEAL fuzz --runs 5 --resume"), 2);
	CONTAINS(shell_err(), "--resume requires --db FILE");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --runs 1 --seed 9223372036854775807"), 2);
	CONTAINS(shell_err(), "accepted: from 0 to 2^62");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --runs 1 --found $(printf %0600d 0)"), 2);
	CONTAINS(shell_err(), "the name is too long");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --runs 1 --worlds --tap -"), 2);
	CONTAINS(shell_err(), "only one of these can write to standard output");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --runs 1 --junit same --tap same"), 2);
	CONTAINS(shell_err(), "must name different files");
	EQUAL(shell("$ORDEAL fuzz $(yes \"$HERE/scenarios/raft/calm.yaml\" | head -n 65)"), 2);
	CONTAINS(shell_err(), "too many files; accepted: at most 64");
	EQUAL(shell("$ORDEAL fuzz --protocol raft --runs 1 --found a/b/c && ls -A"), 0);
	CU_ASSERT(!strstr(shell_out(), "\na\n"));
	EQUAL(shell("$ORDEAL fuzz --protocol raft --runs 1000000000 --for 100ms --allow-unknown"),
	      0);
	shell_end();
}

/* Of 1000 runs 800 were done before, and 100 in ten seconds: the others take as long. */
static void who_goes_on_is_as_fast_as_he_is_now(void)
{
	struct progress progress;
	FILE *kept = stderr;
	char *text = NULL;
	size_t size;

	progress_begin(&progress);
	progress.terminal = true;
	progress.before = 800;
	progress.began = progress.last -= 10000;
	stderr = open_memstream(&text, &size);
	progress_show(&progress, "fuzz", 900, 1000, 0);
	fclose(stderr);
	stderr = kept;
	CONTAINS(text, "fuzz: 900 of 1000 runs, about 10 s left");
	free(text);
}

/* And each of its worlds can be run by itself, though the file has a baseline. */
static void a_file_with_faults_gets_no_others(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz commit/threepc-crash --runs 10 "
		    "--worlds > worlds"),
	      0);
	EQUAL(shell("grep -q nemesis worlds"), 1);
	EQUAL(shell("awk '/^---/ {on = $3 == 1; next} on' worlds > one.yaml && "
		    "$ORDEAL run one.yaml --no-plots"),
	      0);
	shell_end();
}

/* The order of execution is unknown, and dozens of open operations include deletes and cas. */
static void a_hard_history_that_nobody_suspects_is_judged_to_its_end(void)
{
	outsiders_begin();
	shell_file("crowd.yaml", "scenario: 1\n"
				 "name: crowd\n"
				 "cluster: {protocol: instant, nodes: 1, app: kv}\n"
				 "network: {default: {latency: 'uniform(1ms, 20ms)', loss: 0%,\n"
				 "  duplicate: 0%, reorder: 0%, corrupt: 0%}, mode: datagram}\n"
				 "process: {service: 0s}\nnemesis: []\n"
				 "workload: {clients: 100, operations: 4000, keys: 1,\n"
				 "  think: exponential(mean=20ms), timeout: 1s, patience: 0s,\n"
				 "  mix: {get: 30%, put: 30%, delete: 20%, cas: 20%}}\n"
				 "run: {duration: 2s}\n"
				 "faults: []\n");
	EQUAL(shell("cc -shared -fPIC -I\"$ORDEAL_TREE\" -DANONYMOUS instant.c -o instant.so"), 0);
	EQUAL(shell("$ORDEAL fuzz crowd.yaml --plugin instant.so --seed 1 --runs 1 --worlds > "
		    "said"),
	      0);
	EQUAL(shell("sed '1d; /^instant: 1 run,/,$d' said > one.yaml && "
		    "$ORDEAL run one.yaml --plugin instant.so --no-plots && "
		    "awk '/\"configurations\"/ && $2 > 200000' out/crowd/seed*/*.json | grep ."),
	      0);
	shell_end();
}

CU_TestInfo fuzz_tests[] = {
	{"two bugs at once are both filed, and each once",
	 two_bugs_at_once_are_both_filed_and_each_once},
	{"what strikes everywhere hides nothing", what_strikes_everywhere_hides_nothing},
	{"another search tells it no longer than the first", another_search_tells_it_no_longer},
	{"what is inconclusive is filed once", what_is_inconclusive_is_filed_once},
	{"what finds no place is told all the same", what_finds_no_place_is_told_all_the_same},
	{"who keeps the rules is left alone", who_keeps_the_rules_is_left_alone},
	{"what a file says stays", what_a_file_says_stays},
	{"who errs is named, and not who stands on it", who_errs_is_named},
	{"where findings have no place it is said at once",
	 where_findings_have_no_place_it_is_said_at_once},
	{"nothing to fuzz is said", nothing_to_fuzz_is_said},
	{"who goes on is as fast as he is now", who_goes_on_is_as_fast_as_he_is_now},
	{"a file with faults gets no others", a_file_with_faults_gets_no_others},
	{"a hard history that nobody suspects is judged to its end",
	 a_hard_history_that_nobody_suspects_is_judged_to_its_end},
	CU_TEST_INFO_NULL,
};

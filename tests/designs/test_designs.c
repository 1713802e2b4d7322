/* Self-test: the checkers accept the designs in README.md, and detect their broken neighbours. */
#include "sim/check/shadow_digest.h"
#include "tests/cli/shell.h"
#include "tests/designs/declare.h"
#include "tests/samples.h"
#include "tests/tests.h"

#include <inttypes.h>

enum { RAFT, TWOPC, STORE, PAXOS, SYNOD, ONDEMAND, PLUGINS };

static const struct plugin {
	const char *name, *source;
	unsigned runs; /* Of one case. They take about the same time for each plug-in. */
} plugins[PLUGINS] = {
	[RAFT] = {"raft", "raft/table.c", 30},
	[TWOPC] = {"twopc", "twopc/twopc.c", 10},
	[STORE] = {"store", "store/store.c", 12},
	[PAXOS] = {"paxos", "paxos/paxos.c", 15},
	[SYNOD] = {"synod", "synod/synod.c", 10},
	[ONDEMAND] = {"ondemand", "synod/synod.c -DON_DEMAND", 15},
};

#define FUZZ                                                                                       \
	"rm -rf found out; $ORDEAL fuzz --jobs 1 --set run.strict=true --fail-fast "               \
	"--shrink-budget 1 "

/* Runs a strict search of a plug-in, and returns the exit status. */
static int fuzz(const char *plugin, const char *flags)
{
	char text[600];

	snprintf(text, sizeof(text), FUZZ "--plugin $BUILT/designs/%s.so %s", plugin, flags);
	return shell(text);
}

/* The same without some observations and inspectors: see declare.h. It joins the output's lines. */
static int fuzz_subset(unsigned plugin, uint64_t omitted, unsigned hidden, const char *flags)
{
	char text[900];

	snprintf(text, sizeof(text),
		 "(set -ex; cc -I$HERE -shared -fPIC -Denv_observe=design_observe "
		 "-DOMITTED=%#" PRIx64
		 " -DHIDDEN=%u $HERE/tests/designs/%s $BUILT/designs/parts.a -o subset.so; " FUZZ
		 "--plugin ./subset.so %s > log); status=$?; tr -s ' \\n' ' ' < log; exit $status",
		 omitted, hidden, plugins[plugin].source, flags);
	return shell(text);
}

static void expect_pass(int status)
{
	if (status)
		printf("\n%s%s", shell_out(), shell_err());
	EQUAL(status, 0);
}

static void designs_pass(void)
{
	char flags[60];

	shell_begin();
	for (unsigned i = 0; i < PLUGINS; i++) {
		snprintf(flags, sizeof(flags), "--runs %u --seed %u",
			 plugins[i].runs * samples_count(1, 1, 150), samples_seed(1));
		expect_pass(fuzz(plugins[i].name, flags));
	}
	shell_end();
}

/* Returns a set that has each member with a probability of 1/4, 1/2 or 3/4. */
static uint64_t random_set(uint64_t seed)
{
	const uint64_t one = digest_mix(seed, 1), other = digest_mix(seed, 2);

	return (const uint64_t[]){one & other, one, one | other}[digest_mix(seed, 3) % 3];
}

static bool names_omitted_call(int status, uint64_t omitted)
{
	static const struct {
		enum observation call;
		int status;
		const char *text;
	} reports[] = {{SAW_VOTERS_CHANGED, 3, "the observation voters_changed"},
		       {SAW_TERM_ENTERED, 1, "add the observation term_entered"}};

	for (size_t i = 0; i < sizeof(reports) / sizeof(reports[0]); i++)
		if (omitted & BIT(reports[i].call) && status == reports[i].status &&
		    strstr(shell_out(), reports[i].text))
			return true;
	return false;
}

static void subsets_pass(void)
{
	const unsigned cases = samples_count(1, 6, 480);
	char flags[100];

	shell_begin();
	for (unsigned i = 0; i < cases; i++) {
		const unsigned plugin = i % PLUGINS, seed = samples_seed(1000 * (i + 1));
		const unsigned hidden = random_set(seed + 1) % 8;
		uint64_t omitted = random_set(seed);

		/* Without it, a search of Raft ends at the first membership change. */
		if (i / PLUGINS % 4 != 3)
			omitted &= ~BIT(SAW_VOTERS_CHANGED);
		snprintf(flags, sizeof(flags), "--runs %u --seed %u",
			 plugins[plugin].runs * (i < PLUGINS ? 1 : 4), seed);
		const int status = fuzz_subset(plugin, omitted, hidden, flags);

		if (!names_omitted_call(status, omitted))
			expect_pass(status);
	}
	shell_end();
}

static void dependent_calls_may_be_missing(void)
{
	shell_begin();
	expect_pass(fuzz_subset(RAFT, BIT(SAW_LEADER_ACKNOWLEDGED), 1, "--runs 20"));
	/* Each round of probes makes the leader resign, which only its inspectors show. */
	expect_pass(fuzz_subset(RAFT, BIT(SAW_LEADER_STEPPED_DOWN), 0,
				"--runs 4 --set cluster.options.resigns=true "
				"--set workload.clients=200 --set workload.rate=20/s"));
	EQUAL(fuzz_subset(RAFT, BIT(SAW_VOTERS_CHANGED), 0, "--runs 100"), 3);
	CONTAINS(shell_out(), "the observation voters_changed");
	expect_pass(fuzz_subset(TWOPC, BIT(SAW_TXN_BEGUN), BIT(3),
				"--runs 9 --set cluster.app=decree"));
	shell_end();
}

#define SET(option) " --set cluster.options." option
#define SMALL       " --set cluster.app=kv --nodes 3 --keys 3 --rate 20/s" SET("refuses=true")
#define SENT_EARLY  "persist-before-send/sent-before-durable"

static const struct neighbour {
	const char *plugin, *bug, *finding, *flags;
} neighbours[] = {
	{"raft", "keeps-first-voters", "commit-durable/commit-without-quorum",
	 SET("membership=applied")},
	{"raft", "counts-learners", "election-safety/elected-without-quorum",
	 SET("membership=applied") SET("joint=false")},
	{"raft", "acks-replacement-early", SENT_EARLY, SET("storage=pipelined")},
	{"raft", "acks-snapshot-early", SENT_EARLY, SET("snapshot=3")},
	{"raft", "acks-at-new-term", SENT_EARLY, SET("storage=pipelined")},
	{"raft", "applies-unsynced-alone", "commit-durable/commit-without-quorum",
	 SET("eager_sole_voter=true") SET("early_apply=true") SET("apply_ms=0")
		 SET("membership=appended")},
	{"raft", "keeps-truncated-voters", "active-configuration/stale-configuration",
	 SET("membership=synced")},
	{"raft", "votes-in-old-term", "term-monotone/term-decreased", SET("pre_vote=false")},
	{"raft", "acks-old-leader", "read-confirmation/read-unconfirmed",
	 SET("read_index=true") SET("check_quorum=false")},
	{"raft", "campaigns-unapplied", "reconfiguration-guards/campaigned-before-change-applied",
	 SET("membership=applied") SET("apply_ms=40")},
	{"raft", "overlaps-changes", "reconfiguration-guards/reconfigured-during-change",
	 SET("membership=applied")},
	{"twopc", "aborts-in-doubt", "transaction-guards/decided-before-coordinator",
	 SET("early_abort=true")},
	{"twopc", "commits-unsynced", SENT_EARLY, SET("presumes=abort")},
	{"twopc", "flushes-newer-writes", SENT_EARLY, SET("group_commit=true")},
	{"twopc", "acks-decision-early", SENT_EARLY, SET("lazy_participant=true")},
	{"store", "ignores-locks", "two-phase-locking/lock-conflict",
	 SMALL SET("concurrency=serial")},
	{"store", "skips-validation", "strict-serializability/",
	 SMALL SET("concurrency=optimistic")},
	{"store", "skips-apply", "participant-state/",
	 SMALL SET("replicated=true") SET("one_phase=false")},
	{"store", "applies-aborted", "participant-state/",
	 SMALL SET("replicated=true") SET("one_phase=false")},
	{"store", "forgets-commit", "one-decision/conflicting-decisions",
	 SMALL SET("coordinator=dedicated")},
	{"store", "responds-unsynced", "strict-serializability/", SMALL SET("responds=sync")},
	{"store", "bypasses-locks", "strict-serializability/",
	 SMALL SET("one_phase=true") SET("replicated=true") SET("coordinator=any")},
	{"store", "never-polls", "liveness/", SMALL SET("polls=true")},
	{"store", "refuses-writes", "usefulness/never-succeeds", SMALL},
	{"paxos", "acks-lazy-vote", SENT_EARLY, SET("keeps_repeated=true")},
	{"paxos", "flushes-newer-writes", SENT_EARLY, SET("group_commit=true")},
	{"paxos", "acks-repeat-early", SENT_EARLY, ""},
	{"paxos", "resigns", "liveness/", ""},
	{"synod", "ignores-votes", "shows-safe/unsafe-proposal", SET("repeats_ballot=true")},
	{"synod", "mixes-ballots", "agreement/chosen-without-quorum",
	 SET("all_count=true") SET("hides_ballot=true")},
	{"synod", "never-polls", "liveness/replica-lags", ""},
	{"ondemand", "forgets-promise", "ballot-promise/promise-broken", ""},
	{"ondemand", "resigns", "liveness/no-leader", ""},
	{"ondemand", "always-prepares", "liveness/leader-unstable", ""},
};

/* A bug may do damage before it breaks its own rule. The search then continues. */
static void ignore_other_checkers(const char *finding)
{
	char line[500];

	snprintf(line, sizeof(line),
		 "printf '%%s\\n' state-machine-safety linearizability strict-serializability "
		 "one-decision leader-completeness election-safety commit-durable fresh-read "
		 "read-confirmation follower-match liveness progress | grep -vx %.*s > known",
		 (int)strcspn(finding, "/"), finding);
	EQUAL(shell(line), 0);
}

static void broken_neighbours_fail(void)
{
	const unsigned step = by_level(3, 3, 1);
	char flags[400];

	shell_begin();
	for (size_t i = step - 1; i < sizeof(neighbours) / sizeof(neighbours[0]); i += step) {
		const struct neighbour *it = &neighbours[i];

		snprintf(flags, sizeof(flags), "--bug %s-designs.%s --runs 3000 --known known %s",
			 it->plugin, it->bug, it->flags);
		ignore_other_checkers(it->finding);
		EQUAL(fuzz(it->plugin, flags), 1);
		CONTAINS(shell_out(), it->finding);
	}
	shell_end();
}

/* The only client soon sends a read, which causes no election. */
static void a_quiet_probe_does_not_clear_an_unstable_leader(void)
{
	shell_begin();
	shell_file("one.yaml",
		   "scenario: 1\nname: one\nrun: {duration: 1s}\n"
		   "cluster: {protocol: ondemand-designs, nodes: 3, app: register}\n"
		   "workload: {clients: 1, rate: 20/s, arrival: constant, keys: 4, timeout: 1s}\n");
	EQUAL(fuzz("ondemand", "one.yaml --runs 3"), 0);
	EQUAL(fuzz("ondemand", "one.yaml --runs 1 --bug ondemand-designs.always-prepares"), 1);
	CONTAINS(shell_out(), "liveness/leader-unstable");
	shell_end();
}

/* Node n1 misses each ballot, and later fetches the chosen values. */
static void an_idle_acceptor_may_have_an_old_ballot(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nrun: {duration: 1s, seeds: 1..5}\n"
		   "cluster: {protocol: ondemand-designs, nodes: 3, servers: 1, app: register}\n"
		   "workload: {clients: 1, operations: 3}\n"
		   "faults: [{at: 0s, crash: n1}]\n");
	expect_pass(shell("$ORDEAL run s.yaml --no-plots --plugin $BUILT/designs/ondemand.so"));
	shell_end();
}

#define LENIENT "$ORDEAL fuzz --jobs 1 --fail-fast --shrink-budget 1 --plugin "

/* Concurrent transactions abort each other in the store, and proposers duel in Paxos. One of those
 * is cut off, and writes ballots forever. */
static void congestion_is_no_violation(void)
{
	shell_begin();
	shell_file("store.yaml",
		   "scenario: 1\nname: s\nrun: {duration: 500ms}\nnemesis: []\ndisk: {sync: 1ms}\n"
		   "cluster: {protocol: store-designs, nodes: 7, app: register, options: {\n"
		   "  coordinator: dedicated, concurrency: serial, replicated: true,\n"
		   "  refuses: false, one_phase: false}}\n"
		   "network: {default: {latency: 'uniform(2ms, 14ms)'}}\n"
		   "workload: {clients: 1, rate: 300/s, operations: 30, starts: 100ms,\n"
		   "  arrival: constant, backoff: 10ms, timeout: 1s}\n");
	expect_pass(shell(LENIENT "$BUILT/designs/store.so store.yaml --runs 8"));
	shell_file(
		"duel.yaml",
		"scenario: 1\nname: s\nrun: {duration: 800ms, heal_mode: core}\nnemesis: []\ndisk: "
		"{sync: 24ms}\n"
		"cluster: {protocol: ondemand-designs, nodes: 5, app: register}\n"
		"network: {default: {latency: 'uniform(3ms, 23ms)'}}\n"
		"workload: {clients: 2, rate: 200/s, arrival: poisson, timeout: 1300ms, keys: 8,\n"
		"  random_server: true}\n");
	expect_pass(shell(LENIENT "$BUILT/designs/ondemand.so duel.yaml --runs 20"));
	shell_end();
}

/* No option is fixed. The guards do not count, and neither does a wrong commit. */
static void default_searches_detect_bugs_of_changes(void)
{
	shell_begin();
	shell_file("known", "reconfiguration-guards\ncommit-durable\n");
	EQUAL(fuzz("raft", "--bug raft-designs.takes-over-unapplied --runs 6000 --known known"), 1);
	CONTAINS(shell_out(), "election-safety/elected-without-quorum");
	EQUAL(fuzz("raft", "--bug raft-designs.outgoing-refuses-snapshot --runs 6000"), 1);
	CONTAINS(shell_out(), "after the heal");
	shell_end();
}

CU_TestInfo designs_tests[] = {
	{"the designs of Raft, Paxos and two-phase commit pass", designs_pass},
	{"a subset of the calls passes, or the report names the missing one", subsets_pass},
	{"a protocol may omit calls that others depend on", dependent_calls_may_be_missing},
	{"fuzzing detects each broken neighbour", broken_neighbours_fail},
	{"default searches detect bugs of changes", default_searches_detect_bugs_of_changes},
	{"an idle acceptor may have an old ballot", an_idle_acceptor_may_have_an_old_ballot},
	{"congestion is no violation", congestion_is_no_violation},
	{"a quiet probe does not clear an unstable leader",
	 a_quiet_probe_does_not_clear_an_unstable_leader},
	CU_TEST_INFO_NULL,
};

/* Self-test: the checkers accept the designs in README.md, and detect their broken neighbours. */
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

/* Runs a strict search of a plug-in, and returns the exit status. */
static int fuzz(const char *plugin, const char *flags)
{
	char text[600];

	snprintf(text, sizeof(text),
		 "rm -rf found out; $ORDEAL fuzz --plugin $BUILT/designs/%s.so --jobs 1 "
		 "--set run.strict=true --fail-fast --shrink-budget 1 %s",
		 plugin, flags);
	return shell(text);
}

static void passes(const char *plugin, unsigned runs)
{
	char flags[60];

	snprintf(flags, sizeof(flags), "--runs %u --seed %u", runs, samples_seed(1));
	shell_begin();
	int status = fuzz(plugin, flags);

	if (status)
		printf("\n%s%s", shell_out(), shell_err());
	EQUAL(status, 0);
	shell_end();
}

static void raft_designs_pass(void)
{
	passes("raft", samples_count(80, 500, 60000));
}

static void two_phase_commit_designs_pass(void)
{
	passes("twopc", samples_count(20, 60, 8000));
}

static void paxos_designs_pass(void)
{
	passes("paxos", samples_count(30, 100, 12000));
}

#define SET(option) " --set cluster.options." option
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
	{"paxos", "acks-lazy-vote", SENT_EARLY, SET("keeps_repeated=true")},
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
	char flags[400];

	shell_begin();
	for (size_t i = 0; i < sizeof(neighbours) / sizeof(neighbours[0]); i++) {
		const struct neighbour *it = &neighbours[i];

		snprintf(flags, sizeof(flags), "--bug %s-designs.%s --runs 3000 --known known %s",
			 it->plugin, it->bug, it->flags);
		ignore_other_checkers(it->finding);
		EQUAL(fuzz(it->plugin, flags), 1);
		CONTAINS(shell_out(), it->finding);
	}
	shell_end();
}

/* No option is fixed, and the guards do not count. */
static void default_searches_detect_bugs_of_changes(void)
{
	shell_begin();
	shell_file("known", "reconfiguration-guards\n");
	EQUAL(fuzz("raft", "--bug raft-designs.takes-over-unapplied --runs 6000 --known known"), 1);
	CONTAINS(shell_out(), "election-safety/elected-without-quorum");
	EQUAL(fuzz("raft", "--bug raft-designs.outgoing-refuses-snapshot --runs 6000"), 1);
	CONTAINS(shell_out(), "after the heal");
	shell_end();
}

CU_TestInfo designs_tests[] = {
	{"the designs of Raft libraries pass", raft_designs_pass},
	{"the designs of two-phase commit pass", two_phase_commit_designs_pass},
	{"the designs of Multi-Paxos pass", paxos_designs_pass},
	{"fuzzing detects each broken neighbour", broken_neighbours_fail},
	{"default searches detect bugs of changes", default_searches_detect_bugs_of_changes},
	CU_TEST_INFO_NULL,
};

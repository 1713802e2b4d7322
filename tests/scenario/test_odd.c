/* Warnings: what is legal and probably not meant. */
#include "protocols/registry.h"
#include "sim/scenario/scenario.h"
#include "tests/tests.h"

#include <glob.h>

static struct complaints complaints;
static char said[2000];

/* All that is said of it, a line each. */
static const char *say_odd(void)
{
	said[0] = '\0';
	for (unsigned i = 0; i < complaints.odd_count; i++) {
		size_t size = strlen(said);

		snprintf(said + size, sizeof(said) - size, "%s\n", complaints.odd[i].text);
	}
	return said;
}

/* Of a scenario with these lines. */
static const char *warnings(const char *lines)
{
	char text[1000];

	snprintf(text, sizeof(text), "scenario: 1\nname: x\n%s\n", lines);
	struct scenario *scenario = scenario_parse("x.yaml", text, strlen(text), &complaints);

	if (!scenario)
		printf("\n  %s", complaints.list[0].text);
	CU_ASSERT_FATAL(scenario != NULL);
	scenario_free(scenario);
	return say_odd();
}

#define SINGLE "cluster: {protocol: single, nodes: 1, app: kv}\n"
#define RAFT(options)                                                                              \
	"cluster: {protocol: raft, nodes: 3, app: kv, options: {" options "}}\n"                   \
	"run: {duration: 10s}"

#define DRIFT(lease, ppm)                                                                          \
	"cluster: {protocol: multipaxos, nodes: 3, app: kv, options: {lease: " lease "}}\n"        \
	"run: {duration: 2s}\nfaults: [{at: 500ms, clock_drift: n2, ppm: " ppm ", for: 500ms}]"

static void a_drift_is_compared_with_the_declared_bound(void)
{
	CONTAINS(warnings(DRIFT("200ms", "500000ppm")), "excludes clock drift above");
	CONTAINS(warnings(DRIFT("200ms", "-100001ppm")), "excludes clock drift above");
	CU_ASSERT_STRING_EQUAL(warnings(DRIFT("200ms", "100000ppm")), "");
	CU_ASSERT_STRING_EQUAL(warnings(DRIFT("0s", "500000ppm")), "");
}

static void each_oddity_is_said(void)
{
	CONTAINS(warnings("cluster: {protocol: multipaxos, nodes: 5, voters: 4, app: kv, quorums: "
			  "\"sizes(3, 2)\"}\nrun: {duration: 10s}\nfaults: [{at: 1s, admit: n5}]"),
		 "membership changes require majority quorums");
	CONTAINS(warnings(SINGLE "workload: {voters_change: 1s}\nrun: {duration: 10s}"),
		 "voters_change: single supports neither membership changes");
	CU_ASSERT_STRING_EQUAL(
		warnings(SINGLE "run: {duration: 10s, heal: 5s, warmup: 5s}"),
		"run.warmup does not end before the heal, so no operation is measured\n");
	CU_ASSERT_STRING_EQUAL(warnings(SINGLE "run: {duration: 10s, heal: 5s, warmup: 4999ms}"),
			       "");
	CONTAINS(warnings(SINGLE "run: {duration: 10s}\nnetwork: {default: {latency: 0s}}\n"
				 "workload: {think: 0s}"),
		 "simulated time may not advance and the run may stop at run.max_events");
	CU_ASSERT_STRING_EQUAL(warnings(SINGLE
					"run: {duration: 10s}\nnetwork: {default: {latency: "
					"0s}}\nworkload: {think: 0s}\nprocess: {service: 1us}"),
			       "");
	CU_ASSERT_STRING_EQUAL(warnings(SINGLE "run: {duration: 10s}\nworkload: {think: 0s}"), "");
	CU_ASSERT_STRING_EQUAL(warnings(SINGLE "run: {duration: 10s}\nnetwork: {default: {latency: "
					       "0s}}\nworkload: {rate: 5/s, arrival: poisson}"),
			       "");
}

static void timeouts_are_held_against_the_network(void)
{
	static const struct {
		const char *latency, *says;
	} networks[] = {
		{"10ms", "workload.timeout is 19ms, but a typical round trip takes 20ms"},
		{"9ms", ""},
		{"\"uniform(2ms, 18ms)\"", "takes 20ms"},
		{"\"lognormal(p50=10ms, p99=90ms)\"", "takes 20ms"},
		{"\"lognormal(p50=9ms, p99=900ms)\"", ""},
	};
	char lines[400];

	for (size_t i = 0; i < sizeof(networks) / sizeof(networks[0]); i++) {
		snprintf(lines, sizeof(lines),
			 SINGLE "run: {duration: 10s}\nnetwork: {default: {latency: %s}}\n"
				"workload: {timeout: 19ms}",
			 networks[i].latency);
		CONTAINS(warnings(lines), networks[i].says);
		CU_ASSERT(networks[i].says[0] || !said[0]);
	}
	CU_ASSERT_STRING_EQUAL(
		warnings(SINGLE "run: {duration: 10s}\nnetwork: {default: {latency: 10ms}}\n"
				"workload: {timeout: 19ms, clients: 0}"),
		"workload.timeout does not apply: there are no clients\n");
}

static void protocols_speak_for_their_options(void)
{
	CU_ASSERT_STRING_EQUAL(warnings(RAFT("heartbeat: 150ms")),
			       "options of raft: heartbeat must be shorter than the minimum "
			       "election_timeout, or followers depose a healthy leader\n");
	CU_ASSERT_STRING_EQUAL(warnings(RAFT("heartbeat: 149ms")), "");
	CU_ASSERT_STRING_EQUAL(warnings(RAFT("heartbeat: 150ms, election_timeout: 200ms..300ms")),
			       "");
	CU_ASSERT_STRING_EQUAL(warnings(RAFT("election_timeout: 150ms..155ms")), "");
	CONTAINS(warnings(RAFT("election_timeout: 150ms..150ms")), "range is too narrow");
	CONTAINS(warnings(RAFT("election_timeout: 150ms..151ms")), "range is too narrow");
	CONTAINS(warnings("cluster: {protocol: dynamo, nodes: 4, app: kv, options: {n: 5}}\n"
			  "run: {duration: 1s}"),
		 "options of dynamo: n exceeds the number of nodes");
	CU_ASSERT_STRING_EQUAL(
		warnings("cluster: {protocol: dynamo, nodes: 4, app: kv, options: {n: 4}}\n"
			 "run: {duration: 1s}"),
		"");
	CONTAINS(
		warnings("cluster: [{group: log, protocol: raft, nodes: 3, app: none},\n"
			 "  {group: names, protocol: namenode, on: log, app: none},\n"
			 "  {group: data, protocol: blockstore, nodes: 8, asks: [names], app: kv,\n"
			 "   options: {k: 6, m: 3}}]\nrun: {duration: 1s}"),
		"k + m exceeds the number of data nodes");
}

static void quorums_that_never_meet_are_named(void)
{
#define PAXOS(quorums)                                                                             \
	"cluster: {protocol: multipaxos, nodes: 5, app: kv, quorums: \"" quorums "\"}\n"           \
	"run: {duration: 10s}"
	CONTAINS(warnings(PAXOS("sizes(3, 2)")), "quorums: the phase 1 quorum (n1, n2, n3) and the "
						 "phase 2 quorum (n4, n5) do not intersect");
	CU_ASSERT_STRING_EQUAL(warnings(PAXOS("sizes(4, 2)")), "");
}

static void what_no_protocol_claims_to_survive_is_told(void)
{
	static const char single[] = "cluster: {protocol: single, nodes: 1, app: kv}\n"
				     "run: {duration: 10s}\n";
	static const char raft[] = RAFT("") "\n", keeps[] = "disk: {crash: keep}\n";
	static const struct {
		const char *cluster, *more, *says;
	} faults[] = {
		{raft, "faults: [{at: 1s, lying_sync: leader, for: 1s}]",
		 "the fault model of raft excludes lying_sync, so a violation after this fault may "
		 "be reported as inconclusive\n"},
		{raft, "faults: [{at: 1s, rot: n1}]", ""},
		{raft, "faults: [{at: 1s, crash: all, for: 1s}]", ""},
		{single, "faults: [{at: 1s, crash: n1, for: 1s}]", ""},
		{raft, "nemesis: [{every: 1s, choose: {lying_sync: 1}, beyond_model: true}]", ""},
	};
	char lines[600];

	for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
		snprintf(lines, sizeof(lines), "%s%s%s", faults[i].cluster, keeps, faults[i].more);
		CONTAINS(warnings(lines), faults[i].says);
		CU_ASSERT(faults[i].says[0] || !said[0]);
	}
}

static const char *refusal(const char *cluster, const char *more)
{
	char text[600];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: x\ncluster: {protocol: raft, nodes: 3, app: kv%s}\n"
		 "run: {duration: 10s}\n%s\n",
		 cluster, more);
	CU_ASSERT(!scenario_parse("x.yaml", text, strlen(text), &complaints));
	return complaints.list[0].text;
}

/* In place of Raft stands one who takes the slow for dead, and needs them all. */
static void what_few_succumb_to_is_told_of_them(void)
{
	static const struct {
		const char *more, *says;
	} of[] = {
		{"faults: [{at: 1s, partition: [[n1], [rest]], for: 1s}]", "excludes cut links,"},
		{"faults: [{at: 1s, loss: leader -> rest, share: 5%, for: 1s}]",
		 "excludes lost messages,"},
		{"faults: [{at: 1s, pause: n1, for: 1s}]", "excludes pauses,"},
		{"faults: [{at: 1s, slow_disk: n1, for: 1s}]", "excludes delays,"},
		{"faults: [{at: 1s, crash: n1, for: 1s}]", "excludes a restart,"},
		{"faults: [{at: 1s, crash: n1}]", ""},
		{"faults: [{at: 1s, cut: c1 <-> n1, for: 1s}]", ""},
		{"network: {default: {loss: 1%}}",
		 "excludes lost messages, but links between its nodes lose messages"},
		{"network: {default: {loss: 1%}, mode: connections}", ""},
		{"network: {links: [{from: n1, to: n2, loss: 1%}]}", "links between its nodes"},
		{"network: {links: [{from: c1, to: n2, loss: 1%}]}", ""},
		{"network: {default: {loss: 1%}}\nfaults: [{at: 1s, pause: n1, for: 1s}]\n"
		 "expect: [violation: {of: agreement, within: 1, beyond_model: true}]",
		 ""},
	};
	const struct protocol **place = protocols, *raft = protocol_named("raft");
	struct protocol frail = *raft;
	char lines[600];

	frail.survives.survives_restart = false;
	frail.survives.succumbs_to_delays = true;
	frail.needs_all_members = true;
	while (*place != raft)
		place++;
	*place = &frail;
	for (size_t i = 0; i < sizeof(of) / sizeof(of[0]); i++) {
		snprintf(lines, sizeof(lines), RAFT("") "\n%s", of[i].more);
		CONTAINS(warnings(lines), of[i].says);
		CU_ASSERT(of[i].says[0] || !said[0]);
	}
	CONTAINS(refusal("", "nemesis: [{every: 1s, choose: {pause: 1}}]"),
		 "raft excludes pauses, so this fault would never be injected");
	CONTAINS(refusal(", quorums: majorities", ""), "raft needs all its nodes");
	CONTAINS(refusal(", quorums: \"sizes(2, 2)\"", ""), "raft always uses all its nodes");
	*place = raft;
}

/* Each group has a protocol of its own: only one of them is hit by what names its members. */
static void only_who_is_hit_need_survive(void)
{
	static const char groups[] = "cluster:\n"
				     "  - {group: log, protocol: abd, nodes: 3, app: kv}\n"
				     "  - {group: one, protocol: single, nodes: 1, app: kv}\n"
				     "run: {duration: 10s}\nfaults: [{at: 1s, lying_sync: %s}]";
	static const struct {
		const char *whom, *says;
	} hits[] = {
		{"n4", "single excludes"},    {"n3", "abd excludes"},
		{"[n1, n4]", "abd excludes"}, {"random", "single excludes"},
		{"all", "abd excludes"},
	};
	char lines[600];

	for (size_t i = 0; i < sizeof(hits) / sizeof(hits[0]); i++) {
		snprintf(lines, sizeof(lines), groups, hits[i].whom);
		CONTAINS(warnings(lines), hits[i].says);
		EQUAL(complaints.odd_count, 1);
	}
}

static void a_fault_that_the_heal_cuts_short_is_told(void)
{
	static const char run[] = SINGLE "run: {duration: 20s, heal: 18s}\n";
	char lines[600];

	snprintf(lines, sizeof(lines), "%sfaults:\n  - {at: 17s, pause: n1, for: 5s}", run);
	CU_ASSERT_STRING_EQUAL(
		warnings(lines),
		"for: this fault would last until 22s, but the heal at 18s ends it\n");
	EQUAL(complaints.odd[0].line, 6);
	EQUAL(complaints.odd[0].column, 31);
	snprintf(lines, sizeof(lines), "%sfaults: [{at: 17s, pause: n1, for: 1s}]", run);
	CU_ASSERT_STRING_EQUAL(warnings(lines), "");
	snprintf(lines, sizeof(lines), "%sfaults: [{at: 17s, pause: n1}]", run);
	CU_ASSERT_STRING_EQUAL(warnings(lines), "");
}

static void expectations_that_cannot_be_meant_are_told(void)
{
	CU_ASSERT_STRING_EQUAL(
		warnings(SINGLE "run: {duration: 10s}\nexpect: []"),
		"the expect list is empty, so only a violation can fail this scenario\n");
	CU_ASSERT_STRING_EQUAL(warnings(RAFT("") "\nbugs: [raft.ignores-log]"),
			       "a planted bug is enabled, but no violation is expected\n");
	CU_ASSERT_STRING_EQUAL(
		warnings(RAFT("") "\nbugs: []\nexpect: [violation: {of: vote-once, within: 2}]"),
		"a violation is expected, but the bugs list is empty, so `safe` is checked "
		"instead\n");
	CU_ASSERT_STRING_EQUAL(
		warnings(RAFT("") "\nexpect: [violation: {of: vote-once, within: 2}]"), "");
}

static void what_is_odd_is_told_beside_what_is_wrong(void)
{
	static const char text[] =
		"scenario: 1\nname: x\n"
		"cluster: {protocol: raft, nodes: 3, app: kv}\n"
		"run: {duration: 10s, warmup: 30s}\n"
		"workload: {timeout: 1ms, keys: many}\n"
		"faults: [{at: 1s, lying_sync: n1, for: 20s}, {at: x, wipe: n1}]\n"
		"expect: [fast]\n";

	CU_ASSERT(!scenario_parse("x.yaml", text, strlen(text), &complaints));
	EQUAL(complaints.count, 3);
	CONTAINS(say_odd(), "run.warmup does not end before the heal");
	CONTAINS(said, "workload.timeout is 1ms");
	CONTAINS(said, "raft excludes lying_sync");
	CONTAINS(said, "would last until 21s, but the heal at 10s ends it");
	CU_ASSERT(complaints.odd_count >= 4);
	for (unsigned i = 0; i + 1 < complaints.odd_count; i++)
		CU_ASSERT(complaints.odd[i].line <= complaints.odd[i + 1].line);
}

static void of_what_was_refused_nothing_more_is_said(void)
{
	static const char text[] = "scenario: 1\nname: x\n" SINGLE "run: {duration: 10s}\n"
				   "network: {default: {latency: 10s}}\n"
				   "workload: {timeout: soon}\n";

	CU_ASSERT(!scenario_parse("x.yaml", text, strlen(text), &complaints));
	EQUAL(complaints.count, 1);
	CU_ASSERT_STRING_EQUAL(say_odd(), "");
}

/* A plug-in that was forgotten, a word misspelt: the lists are not empty. */
static void what_was_refused_is_not_missed(void)
{
	static const char *const lines[] = {
		"cluster: {protocol: chain, nodes: 3, app: kv}\nbugs: [chain.reads-at-head]\n"
		"expect: [violation: {of: vote-once, within: 1}]\n",
		"cluster: {protocol: raft, nodes: 3, app: kv}\nbugs: [raft.ignores-logs]\n"
		"expect: [violation: {of: vote-once, within: 1}]\n",
		"cluster: {protocol: raft, nodes: 3, app: kv}\nbugs: [raft.ignores-log]\n"
		"expect: [violation: {of: vote-one, within: 1}]\n",
		"cluster: {protocol: raft, nodes: 3, app: kv}\nexpect: [fast]\n",
	};

	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		char text[400];

		snprintf(text, sizeof(text), "scenario: 1\nname: x\nrun: {duration: 10s}\n%s",
			 lines[i]);
		CU_ASSERT(!scenario_parse("x.yaml", text, strlen(text), &complaints));
		EQUAL(complaints.count, 1);
		CU_ASSERT_STRING_EQUAL(say_odd(), "");
	}
}

/* Reads either the scenarios that load the libraft plug-in, or all others. */
static void check_shipped_scenarios(bool foreign)
{
	glob_t found;

	CU_ASSERT(glob("scenarios/*/*.yaml", 0, NULL, &found) == 0);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		if ((strstr(found.gl_pathv[i], "/foreign/") != NULL) != foreign)
			continue;
		struct scenario *scenario = scenario_read(found.gl_pathv[i], &complaints);
		/* A bug that breaks no rule, members that decide by themselves, and a duel. */
		bool odd = strstr(found.gl_pathv[i], "18-match-goes-back.yaml") ||
			   strstr(found.gl_pathv[i], "twopc-guesses") ||
			   strstr(found.gl_pathv[i], "synod-duel");

		CU_ASSERT_FATAL(scenario != NULL);
		if ((complaints.odd_count != 0) != odd)
			printf("\n  %s: %s", found.gl_pathv[i], say_odd());
		EQUAL(complaints.odd_count != 0, odd);
		scenario_free(scenario);
	}
	globfree(&found);
}

static void no_scenario_of_the_tree_is_odd(void)
{
	check_shipped_scenarios(false);
}

static void no_libraft_scenario_gets_a_warning(void)
{
	REQUIRE("libraft");
	check_shipped_scenarios(true);
}

static void what_will_not_be_drawn_is_told(void)
{
	CONTAINS(warnings("cluster: {protocol: multipaxos, nodes: 5, app: kv}\n"
			  "run: {duration: 1s}\n"
			  "draw: {cluster.quorums: [\"sizes(4, 2)\", \"sizes(2, 2)\"]}"),
		 "cluster.quorums: value 2 gives unsafe quorums");
	CU_ASSERT(!strstr(said, "value 1"));
}

#define TORN     SINGLE "run: {duration: 1s}\ndisk: {crash: keep, torn: 7%}\ndraw: "
#define ISOLATED                                                                                   \
	SINGLE "run: {duration: 1s}\nworkload: {parts: 0, isolation: read-committed}\ndraw: "

static void only_a_drawn_key_enables_another(void)
{
	CONTAINS(warnings(TORN "{disk.sync: [1ms]}"), "disk.torn does not apply");
	CU_ASSERT_STRING_EQUAL(complaints.odd[0].ignored_key, "disk.torn");
	CU_ASSERT_STRING_EQUAL(warnings(TORN "{disk.crash: [keep, reorder]}"), "");
	CU_ASSERT_STRING_EQUAL(warnings(TORN "{disk: [{crash: reorder}]}"), "");
	CU_ASSERT_STRING_EQUAL(warnings(ISOLATED "{cluster.app: [kv]}"), "");
	CONTAINS(warnings(ISOLATED "{workload.mix: [{get: 50%, append: 50%}]}"),
		 "workload.isolation does not apply");
}

CU_TestInfo odd_tests[] = {
	{"a drift is compared with the declared bound",
	 a_drift_is_compared_with_the_declared_bound},
	{"a warm-up without end and a loop without time are odd", each_oddity_is_said},
	{"a timeout below a round trip is odd", timeouts_are_held_against_the_network},
	{"a protocol speaks for options that cannot work", protocols_speak_for_their_options},
	{"quorums that never meet are named", quorums_that_never_meet_are_named},
	{"what no protocol claims to survive is told", what_no_protocol_claims_to_survive_is_told},
	{"what only few succumb to is told of them", what_few_succumb_to_is_told_of_them},
	{"only who is hit need survive", only_who_is_hit_need_survive},
	{"a fault that the heal cuts short is told", a_fault_that_the_heal_cuts_short_is_told},
	{"expectations that cannot be meant are told", expectations_that_cannot_be_meant_are_told},
	{"what is odd is told beside what is wrong", what_is_odd_is_told_beside_what_is_wrong},
	{"of what was refused nothing more is said", of_what_was_refused_nothing_more_is_said},
	{"what was refused is not missed", what_was_refused_is_not_missed},
	{"no scenario of the tree is odd, but those that mean to be",
	 no_scenario_of_the_tree_is_odd},
	{"no libraft scenario gets a warning", no_libraft_scenario_gets_a_warning},
	{"what will not be drawn is told", what_will_not_be_drawn_is_told},
	{"only a drawn key enables another key", only_a_drawn_key_enables_another},
	CU_TEST_INFO_NULL,
};

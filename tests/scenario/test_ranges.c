/* A range such as c1..c100 means the same as the list of its members. */
#include <stdlib.h>

#include "sim/scenario/scenario.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define HEAD                                                                                       \
	"scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\nrun: {duration: "     \
	"1s}\n"

/* Returns the scenario's hash, or 0 if it is invalid. */
static uint64_t hash_of(const char *keys, struct complaints *complaints)
{
	char text[600];

	snprintf(text, sizeof(text), HEAD "%s\n", keys);
	struct scenario *parsed = scenario_parse("s", text, strlen(text), complaints);
	const uint64_t hash = parsed ? scenario_hash(parsed) : 0;

	scenario_free(parsed);
	return hash;
}

static void a_range_equals_its_list(void)
{
	static const char *const cases[][2] = {
		{"network: {rtt: aws-2020, regions: {us-east-1: [n1 .. n3, c2..c3, c1..c1]}}",
		 "network: {rtt: aws-2020, regions: {us-east-1: [n1, n2, n3, c1, c2, c3]}}"},
		{"network: {links: [{from: n1..n2, to: n1..n2, loss: 1%}]}",
		 "network: {links: [{from: n1, to: n2, loss: 1%}, {from: n2, to: n1, loss: 1%}]}"},
		{"per_node: {n2..n3: {disk: {sync: 9ms}}}",
		 "per_node: {n2: {disk: {sync: 9ms}}, n3: {disk: {sync: 9ms}}}"},
		{"workload: {server: {n2: [c2..c3]}}", "workload: {server: {n2: [c2, c3]}}"},
		{"faults: [{at: 1ms, crash: n1..n2}]", "faults: [{at: 1ms, crash: [n1, n2]}]"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct complaints complaints = {0};

		EQUAL(hash_of(cases[i][0], &complaints), hash_of(cases[i][1], &complaints));
		EQUAL(complaints.count, 0);
	}
}

static void a_bad_range_gets_one_error(void)
{
	static const char *const cases[][2] = {
		{"network: {regions: {a: [c3..c1]}}", "is reversed"},
		{"network: {rtt: aws-2020, regions: {us-east-1: [c1..c99]}}", "\"c99\" does not"},
		{"network: {regions: {a: [c2..c3], b: [c1..c3]}}", "\"c2\" is already in a"},
		{"network: {links: [{from: n1..c3, to: n1}]}", "mixes nodes and clients"},
		{"network: {links: [{from: c1..c8192, to: n1..n3}]}", "24576 links"},
		{"network: {links: [{from: n1..n3, to: n1}, {from: n3, to: n1..n2}]}", "duplicate"},
		{"per_node: {n1..n2: {}, n2..n3: {}}", "each once"},
		{"per_node: {n1..n3: {disk: {sync: soon}}}", "soon"},
		{"workload: {server: {n1: [c1..c99]}}", "after the last client"},
		{"faults: [{at: 1ms, crash: n1..n99999999999}]", "within n1..n64"},
		{"faults: [{at: 1ms, crash: n1..n4}]", "not a valid target"},
		{"faults: [{at: 1ms, partition: [[n1, c1..c3], [n2, c2]]}]", "overlaps"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct complaints complaints = {0};

		EQUAL(hash_of(cases[i][0], &complaints), 0);
		EQUAL(complaints.count, 1);
		CONTAINS(complaints.list[0].text, cases[i][1]);
	}
}

static void long_ranges_survive_saving(void)
{
	shell_begin();
	shell_file("s.yaml",
		   HEAD "workload: {clients: 200, rate: 50/s, arrival: poisson}\n"
			"faults: [{at: 500ms, partition: [[n1, c1..c100], [rest, c102..c200]]}]\n");
	EQUAL(shell("$ORDEAL sweep s.yaml --vary per_node.n2..n3.disk.sync=7ms --dir s --no-plots "
		    "&& "
		    "$ORDEAL sweep s/scenario.yaml --dir t --no-plots && "
		    "$ORDEAL run s.yaml --set per_node.n2..n3.disk.sync=7ms --no-plots"),
	      0);
	CONTAINS(shell_text("out/latest/scenario.yaml"), "n3:\n    disk:\n      sync: 7ms");
	EQUAL(shell("$ORDEAL run out/latest/scenario.yaml --no-plots --trace --out o && "
		    "grep -r partition o/latest/"),
	      0);
	CONTAINS(shell_out(), "n1 c1..c100");
	CONTAINS(shell_out(), "n3 c102..c200");
	shell_end();
}

#define LINK                                                                                       \
	"latency: 'uniform(11ms, 15ms)', loss: 1%, duplicate: 1%, reorder: 1%, bandwidth: 100MB/s"

static void thousands_of_links_fit_in_a_saved_file(void)
{
	static const char text[] = HEAD "workload: {clients: 2700}\nnetwork:\n  links:\n"
					"  - {from: n1..n3, to: n1..n3, loss: 2%}\n"
					"  - {from: c1..c2699, to: n1..n3, " LINK "}\n"
					"  - {from: c2700, to: n1, " LINK "}\n"
					"  - {from: c2700, to: n2, loss: 3%}\n";
	struct complaints complaints = {0};
	struct scenario *first = scenario_parse("s", text, strlen(text), &complaints);
	char *saved = scenario_emit(first);
	struct scenario *copy = scenario_parse("s", saved, strlen(saved), &complaints);

	EQUAL(copy ? copy->link_count : 0, first->link_count);
	for (size_t i = 0; copy && i < copy->link_count; i++) {
		EQUAL(copy->links[i].from, first->links[i].from);
		EQUAL(copy->links[i].to, first->links[i].to);
		EQUAL(copy->links[i].link.loss, first->links[i].link.loss);
	}
	free(saved);
	scenario_free(copy);
	scenario_free(first);
}

static void a_reproducer_drops_the_shuffle(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: multipaxos, nodes: 3, app: kv}\n"
		   "workload: {server: {n1: [c1..c2]}}\nrun: {duration: 1s}\n"
		   "bugs: [multipaxos.votes-before-durable]\n");
	EQUAL(shell("$ORDEAL shrink s.yaml > r.yaml; grep finding r.yaml && ! grep shuffle r.yaml"),
	      0);
	shell_end();
}

/* The minimizer replaces each fault by one that names the endpoints that it hit. */
static void a_listed_fault_keeps_only_long_ranges(void)
{
	struct fault listed;

	open_theatres();
	parse(raft3,
	      "run: {duration: 1s}\n"

	      "workload: {clients: 200, rate: 20/s, arrival: poisson}\n"
	      "faults: [{at: 400ms, partition: [[n1, c1..c3], [n2, c101..c200]], for: 50ms}]\n");
	run_seed(1);
	faults_as_scheduled(theatre_world(here), 0, &listed);
	EQUAL(listed.part[0].count, 4);
	EQUAL(listed.part[1].count, 2);
	EQUAL(listed.part[1].item[1].endpoint, CLIENT_FIRST + 100);
	EQUAL(listed.part[1].item[1].further, 99);
	close_theatres();
}

CU_TestInfo ranges_tests[] = {
	{"a range equals its list", a_range_equals_its_list},
	{"a bad range gets one error", a_bad_range_gets_one_error},
	{"long ranges survive saving", long_ranges_survive_saving},
	{"thousands of links fit in a saved file", thousands_of_links_fit_in_a_saved_file},
	{"a reproducer drops the shuffle", a_reproducer_drops_the_shuffle},
	{"a listed fault keeps only long ranges", a_listed_fault_keeps_only_long_ranges},
	CU_TEST_INFO_NULL,
};

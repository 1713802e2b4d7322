/* The key `run.fit`, and regions as a list. */
#include <stdlib.h>

#include "protocols/registry.h"
#include "sim/base/text_buffer.h"
#include "sim/results/metrics/metrics.h"
#include "sim/scenario/fit/timeouts.h"
#include "sim/search/frames.h"
#include "tests/protocols/whole_run.h"
#include "tests/samples.h"

#define MILLIS(n) ((n)*INT64_C(1000000))

/* Takes over `keys`. Returns NULL if the scenario is invalid. */
static struct scenario *read_keys(char *keys)
{
	char *text = text_printf("scenario: 1\nname: s\n%s", keys);
	struct scenario *read = scenario_parse("s", text, strlen(text), &(struct complaints){0});

	free(text);
	free(keys);
	return read;
}

static struct scenario *read_raft(const char *fit, unsigned latency_ms, const char *options,
				  const char *workload)
{
	struct scenario *read = read_keys(text_printf(
		"cluster: {protocol: raft, options: {%s}}\nnetwork: {default: {latency: %ums}}\n"
		"workload: {%s}\nrun: {warmup: 2s, fit: %s}\n",
		options, latency_ms, workload, fit));

	CU_ASSERT_PTR_NOT_NULL_FATAL(read);
	return read;
}

static void one_rule_scales_the_timeouts(void)
{
	static const struct {
		const char *fit;
		unsigned latency, shortest, deadline; /* In milliseconds. */
	} cases[] = {{"none", 200, 150, 1000},   {"minimal", 25, 150, 1000},
		     {"minimal", 26, 156, 1040}, {"minimal", 200, 1200, 8000},
		     {"full", 25, 150, 1000},    {"full", 26, 156, 1040},
		     {"full", 200, 1200, 8000}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct scenario *read = read_raft(cases[i].fit, cases[i].latency, "", "");

		EQUAL(timeouts_shortest(read->groups), MILLIS(cases[i].shortest));
		EQUAL(read->groups[0].patience, 2 * MILLIS(cases[i].shortest));
		EQUAL(read->workload.timeout, MILLIS(cases[i].deadline));
		EQUAL(read->workload.starts, MILLIS(1000));
		scenario_free(read);
	}
}

static void a_stated_value_stays(void)
{
	static const char *const cases[][2] = {
		{"heartbeat: 20ms", "election_timeout 1200ms..2400ms, heartbeat 20ms"},
		{"election_timeout: 100ms..200ms", "election_timeout 100ms..200ms, heartbeat 50ms"},
		{"election_timeout: 2s..3s", "election_timeout 2s..3s, heartbeat 50ms"}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct scenario *read = read_raft("full", 200, cases[i][0],
						  "timeout: 1s, starts: 0s");
		struct text text = {0};

		timeouts_describe(read->groups, &text);
		CU_ASSERT_STRING_EQUAL(text.bytes, cases[i][1]);
		CU_ASSERT(read->workload.timeout == MILLIS(1000) && !read->workload.starts);
		free(text.bytes);
		scenario_free(read);
	}
}

/* A second reading must not scale a value that was stated as its default. */
static void the_canonical_text_states_the_fitted_values(void)
{
	for (unsigned stated = 0; stated < 4; stated++) {
		struct scenario *fitted = read_raft(
			"full", 200, stated & 1 ? "election_timeout: 150ms..300ms" : "",
			stated & 2 ? "timeout: 1s" : "");
		char *text = scenario_emit(fitted);
		struct scenario *again = scenario_parse("s", text, strlen(text),
							&(struct complaints){0});

		CU_ASSERT_PTR_NULL(strstr(text, "fit"));
		CU_ASSERT(again && again->groups[0].patience == MILLIS(stated & 1 ? 300 : 2400));
		CU_ASSERT(again && again->workload.timeout == MILLIS(stated & 2 ? 1000 : 8000));
		scenario_free(again);
		scenario_free(fitted);
		free(text);
	}
}

static void the_default_network_scales_nothing(void)
{
	for (const struct protocol *const *protocol = protocols; *protocol; protocol++) {
		struct scenario *read = read_keys(
			text_printf("cluster: {protocol: %s}\n", (*protocol)->name));

		CU_ASSERT(!read ||
			  !(read->groups[0].has_scaled_timeouts || read->has_fitted_deadline));
		scenario_free(read);
	}
}

static void a_search_ignores_the_key(void)
{
	static const char text[] =
		"scenario: 1\ncluster: {protocol: raft}\n"
		"network: {default: {latency: 200ms}}\nrun: {warmup: 1s, fit: full}\n";
	struct node *root = tree_read(text, strlen(text), &(struct complaints){0});
	struct scenario *frame = frame_from_tree("s", root, &(struct complaints){0});

	CU_ASSERT(frame && frame->groups[0].patience == MILLIS(300) && !frame->workload.starts);
	scenario_free(frame);
	tree_free(root);
}

static void an_early_fault_keeps_its_load(void)
{
	for (unsigned ends = 0; ends < 2; ends++) {
		struct scenario *read = read_keys(
			text_printf("cluster: {protocol: twopc}\nrun: {warmup: 1s, fit: minimal}\n"
				    "faults: [{at: 100ms, crash: n1%s}]\n",
				    ends ? ", for: 200ms" : ""));

		CU_ASSERT(read && read->workload.starts == (ends ? 0 : MILLIS(500)));
		scenario_free(read);
	}
}

static void a_list_of_regions_equals_its_mapping(void)
{
	static const char *const values[] = {
		"[us-east-1, eu-west-1]", "{us-east-1: [n1, n3, c1, c3], eu-west-1: [n2, c2]}",
		"[us-east-1, us-east-1]", "[us-east-1, eu-west-1, us-west-1, us-west-2]",
		"[[us-east-1]]"};
	struct scenario *read[5];

	for (unsigned i = 0; i < 5; i++)
		read[i] = read_keys(
			text_printf("cluster: {protocol: raft}\nworkload: {clients: 3}\n"
				    "network: {rtt: aws-2020, regions: %s}\n",
				    values[i]));
	CU_ASSERT(read[0] && read[1] && scenario_hash(read[0]) == scenario_hash(read[1]));
	CU_ASSERT(!read[2] && !read[3] && !read[4]);
	for (unsigned i = 0; i < 5; i++)
		scenario_free(read[i]);
}

static const char *compared_options_of(const char *name)
{
	const char *options = protocol_named(name)->compared_options;

	return options ? options : "{}";
}

/* A write from the leader's region takes the round trip of 70 ms to the nearest follower. */
static void all_protocols_get_the_same_leader(void)
{
	static const char *const names[] = {"raft", "multipaxos", "zab"};
	struct metrics metrics;

	open_theatres();
	for (unsigned i = 0; i < samples_count(6, 30, 300); i++) {
		whole_run("cluster: {protocol: %s, options: %s}\n"
			  "network: {rtt: aws-2020, regions: [us-east-1, eu-west-1, "
			  "ap-northeast-1]}\n"
			  "workload: {clients: 1, mix: {put: 100%%}}\n"
			  "run: {duration: 4s, warmup: 3s, fit: full}\n",
			  names[i % 3], compared_options_of(names[i % 3]));
		run_seed(samples_seed(i));
		metrics_of(here, scenario, &result, &metrics);
		CU_ASSERT(metrics.elections == 1 && metrics.p50 > MILLIS(70) &&
			  metrics.p50 < MILLIS(74));
		metrics_free(&metrics);
	}
	close_theatres();
}

static void every_protocol_serves_at_any_delay(void)
{
	static const char *const names[] = {"raft",  "multipaxos", "epaxos", "zab",
					    "twopc", "threepc",    "e3pc",   "paxoscommit"};

	open_theatres();
	for (unsigned i = 0; i < samples_count(8, 48, 480); i++) {
		const unsigned latency = 1 + (unsigned)(samples_seed(i) * 83 % 200);

		whole_run("cluster: {protocol: %s, app: kv, options: %s}\n"
			  "network: {default: {latency: %ums}}\n"
			  "workload: {arrival: poisson, rate: 20/s, patience: auto, keys: 1000,\n"
			  "  parts: 2, mix: {get: 50%%, put: 50%%}}\n"
			  "run: {duration: 12s, warmup: 6s, fit: full}\n",
			  names[i % 8], compared_options_of(names[i % 8]), latency);
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(result.operations.ok >= result.operations.invoked * 99 / 100);
	}
	close_theatres();
}

CU_TestInfo fit_tests[] = {
	{"one rule scales the timeouts", one_rule_scales_the_timeouts},
	{"the default network scales nothing", the_default_network_scales_nothing},
	{"a stated value stays", a_stated_value_stays},
	{"the canonical text states the fitted values",
	 the_canonical_text_states_the_fitted_values},
	{"a search ignores the key", a_search_ignores_the_key},
	{"an early fault keeps its load", an_early_fault_keeps_its_load},
	{"a list of regions equals its mapping", a_list_of_regions_equals_its_mapping},
	{"all protocols get the same leader", all_protocols_get_the_same_leader},
	{"every protocol serves at any delay", every_protocol_serves_at_any_delay},
	CU_TEST_INFO_NULL};

/* Alternative spellings, anchors and encodings give the same scenario as the canonical form. */
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/anchors.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#include <jansson.h>

#define HEAD    "scenario: 1\nname: x\nrun: {duration: 9s}\n"
#define CLUSTER "cluster: {protocol: raft, nodes: 3, app: kv}\n"

static struct complaints errors;

/* The hash of the scenario with these lines, or 0 if it is refused. */
static uint64_t hash_of(const char *lines)
{
	struct text text = {0};

	text_add(&text, HEAD "%s%s\n", strstr(lines, "cluster") ? "" : CLUSTER, lines);
	struct scenario *scenario = scenario_parse("test.yaml", text.bytes, text.size, &errors);
	uint64_t hash = scenario ? scenario->hash : 0;

	scenario_free(scenario);
	free(text.bytes);
	return hash;
}

static void assert_same(const char *typed, const char *canonical)
{
	uint64_t expected = hash_of(canonical);
	bool same = expected && hash_of(typed) == expected;

	if (!same)
		printf("\n  %s: %s", typed, errors.count ? errors.list[0].text : "differs");
	CU_ASSERT(same);
}

static void quantities(void)
{
	assert_same("workload: {keys: 1_000, timeout: 100 ms}",
		    "workload: {keys: 1000, timeout: 100ms}");
	assert_same("workload: {keys: 1e3, timeout: .5 Seconds}",
		    "workload: {keys: 1K, timeout: 500ms}");
	assert_same("workload: {keys: 2k, timeout: 2.5e-2s}",
		    "workload: {keys: 2000, timeout: 25ms}");
	assert_same("workload: {rate: 90 / min, arrival: Poisson}",
		    "workload: {rate: 90/m, arrival: poisson}");
	assert_same("network: {default: {loss: 0}}", "network: {default: {loss: 0%}}");
	assert_same("network: {default: {loss: 1.5 %}}", "network: {default: {loss: 1.5%}}");
	assert_same("network: {default: {bandwidth: 1 MiB/s}}",
		    "network: {default: {bandwidth: 1048576B/s}}");
	assert_same("network: {default: {latency: Uniform (0, 50 \u00b5s)}}",
		    "network: {default: {latency: uniform(0s, 50us)}}");
}

static void names(void)
{
	static const char *const similar[] = {"my-log", "my_log"};

	assert_same("cluster: {protocol: Raft, nodes: 3, app: KV, options: {early_acks: True}}",
		    "cluster: {protocol: raft, nodes: 3, app: kv, options: {early_acks: true}}");
	assert_same("cluster: {protocol: 2PC, nodes: 3, app: kv}",
		    "cluster: {protocol: twopc, nodes: 3, app: kv}");
	assert_same("cluster: {protocol: 3pc, nodes: 3, app: kv}",
		    "cluster: {protocol: threepc, nodes: 3, app: kv}");
	assert_same("cluster: {protocol: Multi-Paxos, nodes: 3, app: kv}",
		    "cluster: {protocol: multipaxos, nodes: 3, app: kv}");
	assert_same("faults: [{at: 0, crash: [Leader, N2]}]",
		    "faults: [{at: 0s, crash: [leader, n2]}]");
	EQUAL(spelling_find_name("my_log", similar, 2), 1);
	EQUAL(spelling_find_name("MyLog", similar, 2), 2);
}

static void ambiguous_values(void)
{
	static const char *const lines[] = {
		"workload: {keys: '1,000'}",       "workload: {keys: 1.000}",
		"workload: {keys: 1 0}",           "workload: {keys: 1m}",
		"workload: {timeout: 5}",          "workload: {timeout: 1M}",
		"workload: {timeout: 1 m s}",      "workload: {timeout: 1.2.3s}",
		"workload: {timeout: 1 .5s}",      "workload: {timeout: 1. 5s}",
		"network: {default: {loss: 0.5}}", "network: {default: {bandwidth: 10Mb/s}}",
	};

	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		EQUAL(hash_of(lines[i]), 0);
		EQUAL(errors.list[0].line, 5);
	}
}

static void anchors_and_merge_keys(void)
{
	assert_same("faults: [&a {at: 1s, crash: n1, for: 1s}, {at: 3s, <<: *a}]",
		    "faults: [{at: 1s, crash: n1, for: 1s}, {at: 3s, crash: n1, for: 1s}]");
	assert_same("x-a: &a {keys: 7}\nx-b: &b {keys: 8, clients: 2}\nworkload: {<<: [*a, *b]}",
		    "workload: {keys: 7, clients: 2}");
	assert_same("x-a: [&slow uniform(1ms, 9ms)]\nnetwork: {default: {latency: *slow}}",
		    "network: {default: {latency: uniform(1ms, 9ms)}}");
	assert_same("x-a: {<<: {a: &n 3, b: &n 7}}\nworkload: {keys: *n}", "workload: {keys: 7}");
	EQUAL(hash_of("x-a: &a [*a]"), 0);
	EQUAL(hash_of("workload: {<<: 3}"), 0);
}

/* Each line is a list of `width` aliases of the previous line. */
static uint64_t hash_of_nested_aliases(unsigned levels, unsigned width)
{
	struct text text = {0};

	text_add(&text, "x-0: &a0 x\n");
	for (unsigned level = 1; level <= levels; level++) {
		text_add(&text, "x-%u: &a%u [", level, level);
		for (unsigned i = 0; i < width; i++)
			text_add(&text, "*a%u, ", level - 1);
		text_add(&text, "]\n");
	}
	uint64_t hash = hash_of(text.bytes);

	free(text.bytes);
	return hash;
}

static void bounded_expansion(void)
{
	CU_ASSERT(hash_of_nested_aliases(3, 10) != 0);
	EQUAL(hash_of_nested_aliases(9, 10), 0);
	CONTAINS(errors.list[0].text, "100000");
	EQUAL(hash_of_nested_aliases(NESTING_MAX + 1, 1), 0);
}

static void encodings(void)
{
	shell_begin();
	shell_file("a.yaml", "%YAML 1.1\n---\n" HEAD CLUSTER);
	EQUAL(shell("cd $T; for e in UTF-16 UTF-16LE UTF-16BE; do iconv -t $e a.yaml > $e; done; "
		    "gzip -k a.yaml UTF-16; $ORDEAL lint a.yaml* UTF*"),
	      0);
	EQUAL(shell("cd $T; head -c -4 a.yaml.gz > b; $ORDEAL lint b"), 2);
	CONTAINS(shell_err(), "truncated");
	EQUAL(shell("cd $T; head -c -1 UTF-16 > b; $ORDEAL lint b"), 2);
	CONTAINS(shell_err(), "UTF-16");
	EQUAL(shell("cd $T; yes '#' | head -c 2000000 | gzip > b; $ORDEAL lint b"), 2);
	CONTAINS(shell_err(), "1 MiB");
	EQUAL(shell("cd $T; sed 's/name: x/name: latest/' a.yaml > b; $ORDEAL run b"), 2);
	CONTAINS(shell_err(), "b:4:7");
	shell_end();
}

/* Asserts that no enum in the schema repeats an item, and returns the number of enums. */
static unsigned check_enums(json_t *rules)
{
	json_t *items = json_object_get(rules, "enum"), *child;
	unsigned count = items != NULL;
	const char *key;

	for (size_t i = 0; i < json_array_size(items); i++)
		for (size_t j = 0; j < i; j++)
			CU_ASSERT(!json_equal(json_array_get(items, i), json_array_get(items, j)));
	json_object_foreach (rules, key, child)
		count += check_enums(child);
	for (size_t i = 0; i < json_array_size(rules); i++)
		count += check_enums(json_array_get(rules, i));
	return count;
}

static void unique_enum_items(void)
{
	FILE *file = tmpfile();

	scenario_schema(file);
	rewind(file);
	json_t *rules = json_loadf(file, 0, NULL);

	CU_ASSERT(check_enums(rules) > 10);
	json_decref(rules);
	fclose(file);
}

static void only_comments_may_have_other_encodings(void)
{
	const uint64_t plain = hash_of("");

	CU_ASSERT(plain && hash_of("# Z\xFCrich \x85 \x96\nplugins: [] # \xE9") == plain);
	EQUAL(hash_of("# a\nshows: Z\xFCrich"), 0);
	EQUAL(errors.list[0].line, 6);
	EQUAL(hash_of("shows: 'no. #1 in Z\xFCrich'"), 0);
	EQUAL(errors.list[0].line, 5);
	EQUAL(hash_of("shows: |\n  # Z\xFCrich"), 0);
}

/* Returns the status of reading these latency samples. */
static int read_samples(const char *text)
{
	shell_file("x.csv", text);
	return shell("$ORDEAL show raft --latency 'samples(x.csv, unit=us)'");
}

static void no_row_of_samples_vanishes(void)
{
	static const char *const complete[] = {
		"rtt_us\n1\u2019250\n900\n", "# Z\xFCrich\nrtt_us\n1250\n# \x96\n900\n",
		"\uFEFFrtt_us\n1250\n\uFEFFrtt_us\n900\n", "\uFEFF900\n\uFEFF1250\n"};
	static const char *const second_lines[] = {"1\222250",   "1\240250",   "1\uFFFD250",
						   "1\u00B4250", "about 1250", "\uFF11\uFF12"};

	shell_begin();
	for (size_t i = 0; i < sizeof(complete) / sizeof(complete[0]); i++) {
		EQUAL(read_samples(complete[i]), 0);
		CONTAINS(shell_out(), "p0=900us, p100=1250us");
	}
	for (size_t i = 0; i < sizeof(second_lines) / sizeof(second_lines[0]); i++) {
		char *text = text_printf("rtt_us\n%s\n900\n800\n", second_lines[i]);

		EQUAL(read_samples(text), 2);
		CONTAINS(shell_err(), "x.csv:2:");
		free(text);
	}
	EQUAL(read_samples("1\u00B4250\n900\n800\n"), 2);
	EQUAL(read_samples("# rtt (\xB5s)\n900\n800\n"), 2); /* This comment is the header. */
	CONTAINS(shell_err(), "x.csv:1:");
	shell_end();
}

static void names_in_any_script(void)
{
	shell_begin();
	/* The file's name is the default. It is cut between two characters. */
	shell_file("選挙選挙選挙選挙選挙選挙選挙選挙選挙選挙選挙.yaml", "scenario: 1\n" CLUSTER);
	shell_file("выборы 2.yaml", "scenario: 1\n" CLUSTER);
	EQUAL(shell("$ORDEAL run *.yaml --seed 1 --no-plots --junit j.xml && "
		    "$ORDEAL lint out/выборы-2/seed-1/scenario.yaml "
		    "out/選挙選挙選挙選挙選挙選挙選挙選挙選挙選挙選/seed-1/scenario.yaml"),
	      0);
	CONTAINS(shell_text("j.xml"), "выборы-2");
	EQUAL(shell("$ORDEAL lint *2.yaml --set name=а/б"), 2);
	EQUAL(shell("$ORDEAL lint *2.yaml --set name=«а»"), 2);
	EQUAL(shell("$ORDEAL lint *2.yaml --set name=चुनाव"), 0);
	shell_end();
}

CU_TestInfo spellings_tests[] = {
	{"quantities accept spaces, separators, exponents and unit names", quantities},
	{"names ignore case and punctuation unless that is ambiguous", names},
	{"ambiguous values are refused with their line", ambiguous_values},
	{"anchors and merge keys expand", anchors_and_merge_keys},
	{"alias expansion is bounded in size and depth", bounded_expansion},
	{"UTF-16 and gzip are read; damaged, oversized and misnamed files are refused", encodings},
	{"only comments may have other encodings", only_comments_may_have_other_encodings},
	{"no row of samples vanishes", no_row_of_samples_vanishes},
	{"a scenario's name may be in any script", names_in_any_script},
	{"no enum in the JSON Schema repeats an item", unique_enum_items},
	CU_TEST_INFO_NULL,
};

/*
 * Generates faults of every kind, and gives each as a file's entry, as a short option, and in the
 * words of a summary and of a report. The file has only the notation with brackets.
 */
#include "tests/tests.h"

#include <jansson.h>

#include "sim/base/text_buffer.h"
#include "sim/cli/print/scenario_text.h"
#include "sim/scenario/reader.h"
#include "sim/world/core/pcg.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"

#define RAFT                                                                                       \
	"scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 7}\nrun: {duration: 2s, warmup: "  \
	"0s}\n"
#define SERVER                                                                                     \
	"scenario: 1\nname: s\ncluster: {nodes: 7}\nrun: {duration: 2s, warmup: 0s}\nserver:\n"    \
	"  {command: sleep 9, upgrade: sleep 8, ports: {client: 1}, client: {type: redis},\n"      \
	"   commands: {compact: sleep 1}}\n"

struct sample {
	const struct fault_kind *kind;
	struct text entry, option;
	unsigned at_ms, lasts_ms;
};

static bool needs_server(unsigned kind)
{
	return kind == FAULT_RUN || kind == FAULT_STALL || kind == FAULT_UPGRADE;
}

/* Adds one or two nodes, from `*next` on. */
static void add_nodes(struct sample *sample, unsigned *next, unsigned count)
{
	const bool is_link = sample->kind->shape == FAULT_ON_LINKS;

	text_add(&sample->entry, "%s", is_link ? "" : "[");
	for (unsigned i = 0; i < count; i++, ++*next) {
		text_add(&sample->entry, "%sn%u", !i ? "" : is_link ? " + " : ", ", *next);
		text_add(&sample->option, "%sn%u", i ? "+" : "", *next);
	}
	text_add(&sample->entry, "%s", is_link ? "" : "]");
}

static void add_target(struct sample *sample, struct pcg32 *random)
{
	const struct fault_kind *kind = sample->kind;
	const bool has_parts = kind->shape == FAULT_ON_PARTS;
	const unsigned parts = has_parts ? kind->parts_min : kind->shape == FAULT_ON_LINKS ? 2 : 1;
	const char *arrow = pcg32_below(random, 2) ? "->" : "<->";
	unsigned next = 1 + pcg32_below(random, 2);

	text_add(&sample->entry, "%s: %s", kind->name, has_parts ? "[" : "");
	for (unsigned i = 0; i < parts; i++) {
		const bool may_be_two = i < 2 && kind != &fault_kinds[FAULT_TRANSFER];

		if (i) {
			text_add(&sample->entry, " %s ", has_parts ? "," : arrow);
			text_add(&sample->option, "%s", has_parts ? "/" : arrow);
		}
		add_nodes(sample, &next, 1 + pcg32_below(random, may_be_two ? 2 : 1));
	}
	text_add(&sample->entry, "%s", has_parts ? "]" : "");
}

static void add_parameter(struct sample *sample, const char *key, const char *value)
{
	text_add(&sample->entry, ", %s: %s", key, value);
	text_add(&sample->option, "=%s", value);
}

static void add_parameters(struct sample *sample, struct pcg32 *random)
{
	static const char *const units[] = {
		[AMOUNT_DURATION] = "ms", [AMOUNT_SHARE] = "%", [AMOUNT_FACTOR] = "x",
		[AMOUNT_PPM] = "ppm",     [AMOUNT_COUNT] = "",  [AMOUNT_BANDWIDTH] = "KB/s"};
	const struct fault_kind *kind = sample->kind;
	char value[32];

	if (kind->typed || (kind->optional_type && pcg32_below(random, 2)))
		add_parameter(sample, "type", "AppendEntries");
	else if (kind == &fault_kinds[FAULT_BUGGIFY])
		add_parameter(sample, "point", "snapshot-now");
	else if (kind == &fault_kinds[FAULT_RUN])
		add_parameter(sample, "command", "compact");
	if (kind->amount == AMOUNT_NONE || pcg32_below(random, 3) == 0)
		return;
	if (kind->amount == AMOUNT_CHOICE)
		snprintf(value, sizeof(value), "%s", kind->choices[pcg32_below(random, 2)]);
	else
		snprintf(value, sizeof(value), "%s%u%s",
			 kind->amount_min < 0 && pcg32_below(random, 2) ? "-" : "",
			 2 + pcg32_below(random, 90), units[kind->amount]);
	add_parameter(sample, kind->amount_key, value);
}

static struct sample sample_fault(unsigned kind, struct pcg32 *random)
{
	struct sample sample = {.kind = &fault_kinds[kind],
				.at_ms = 500 + pcg32_below(random, 500)};

	sample.lasts_ms = sample.kind->lasts ? 1 + pcg32_below(random, 900) : 0;
	add_target(&sample, random);
	add_parameters(&sample, random);
	text_add(&sample.entry, ", at: %ums", sample.at_ms);
	text_add(&sample.option, "@%ums", sample.at_ms);
	if (sample.lasts_ms) {
		text_add(&sample.entry, ", for: %ums", sample.lasts_ms);
		text_add(&sample.option, "..%ums", sample.at_ms + sample.lasts_ms);
	}
	return sample;
}

/* Requires that the option adds to base.yaml what whole.yaml has. It frees `value`. */
static void expect_same_scenario(const char *name, char *value)
{
	const int status = shell_taking(text_printf(
		"$ORDEAL show base.yaml --%s '%s' | grep -v '^#' | diff - shown", name, value));

	if (status)
		printf("--%s '%s':\n%s%s", name, value, shell_err(), shell_out());
	EQUAL(status, 0);
	free(value);
}

static void expect_same_run_and_paste_report(const struct sample *sample)
{
	EQUAL(shell_taking(text_printf(
		      "rm -rf a b; $ORDEAL run whole.yaml --seed %u --no-plots --out a; x=$?; "
		      "$ORDEAL run base.yaml --%s '%s' --seed %u --no-plots --out b; "
		      "[ $? = $x ] && cmp a/latest/history.jsonl b/latest/history.jsonl",
		      samples_seed(1), sample->kind->name, sample->option.bytes, samples_seed(1))),
	      0);
	json_t *verdict = json_loads(shell_text("b/latest/verdict.json"), 0, NULL);
	const char *what = json_string_value(
		json_object_get(json_array_get(json_object_get(verdict, "faults"), 0), "what"));

	CU_ASSERT_PTR_NOT_NULL_FATAL(what);
	if (strchr(what, ' ')) /* A fault that was not injected has only its kind. */
		expect_same_scenario(
			"fault", sample->lasts_ms ? text_printf("%s, for %ums@%ums", what,
								sample->lasts_ms, sample->at_ms)
						  : text_printf("%s@%ums", what, sample->at_ms));
	json_decref(verdict);
}

static void try_kind(unsigned kind, struct pcg32 *random)
{
	struct sample sample = sample_fault(kind, random);
	const char *base = needs_server(kind) ? SERVER : RAFT;
	char *whole = text_printf("%sfaults: [{%s}]\n", base, sample.entry.bytes);
	struct scenario *scenario = scenario_parse("whole.yaml", whole, strlen(whole),
						   &(struct complaints){0});

	shell_file("base.yaml", base);
	shell_file("whole.yaml", whole);
	EQUAL(shell("$ORDEAL show whole.yaml | grep -v '^#' > shown"), 0);
	if (!scenario)
		printf("%s%s", whole, shell_err());
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	expect_same_scenario(sample.kind->name, copy_text(sample.option.bytes));
	expect_same_scenario("fault", scenario_text_faults(scenario));
	if (!needs_server(kind))
		expect_same_run_and_paste_report(&sample);
	scenario_free(scenario);
	free(whole);
	free(sample.entry.bytes);
	free(sample.option.bytes);
}

static void each_kind_means_the_same_in_every_notation(void)
{
	struct pcg32 random = pcg32_seeded(samples_seed(1), 0);

	shell_begin();
	for (unsigned i = 0; i < FAULT_KINDS * samples_count(1, 1, 5); i++)
		try_kind(i % FAULT_KINDS, &random);
	shell_end();
}

/* Each pair of entries, in a cluster with the regions `east` and `west`, must be the same. */
static void a_file_has_the_notation_of_options(void)
{
	static const char *const pairs[][2] = {
		{"{at: 1s, crash: n1+n2}", "{at: 1s, crash: [n1, n2]}"},
		{"{at: 1s, crash: east}", "{at: 1s, crash: [n1, n3]}"},
		{"{at: 1s, partition: n1 n2 | n3}", "{at: 1s, partition: [[n1, n2], n3]}"},
		{"{at: 1s, partition: west}", "{at: 1s, partition: [[n2, n4], rest]}"},
		{"{at: 1s, cut: east <- n2}", "{at: 1s, cut: n2 -> n1 + n3}"},
		{"{at: 1s, cut: n1-n2}", "{at: 1s, cut: n1 <-> n2}"},
		{"{at: 1s, delay: n1}", "{at: 1s, delay: n1 <-> rest, by: 100ms}"},
		{"{every: 4s, pause: n1}",
		 "{at: 4s, pause: n1, for: 2s}, {at: 8s, pause: n1, for: 2s}"},
		{"{at: 1s, every: 2s, until: 5s, crash: n1, for: 10ms}",
		 "{at: 1s, crash: n1, for: 10ms}, {at: 3s, crash: n1, for: 10ms}"}};

	shell_begin();
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: raft, nodes: 4}\nrun: {duration: "
			     "11s}\nnetwork:\n  regions: [east, west]\n  rtt: {east: {east: 1ms, "
			     "west: 9ms}, west: {west: 1ms}}\n");
	for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
		const int status = shell_taking(
			text_printf("$ORDEAL show s.yaml --set 'faults=[%s]' | grep at: > a && "
				    "$ORDEAL show s.yaml --set 'faults=[%s]' | grep at: | diff - a",
				    pairs[i][0], pairs[i][1]));

		if (status)
			printf("%s:\n%s%s", pairs[i][0], shell_err(), shell_out());
		EQUAL(status, 0);
	}
	shell_end();
}

static void a_list_means_the_same_in_run_and_compare(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft --nodes 5 --crash n1,n2,n3 --seeds 1 --no-plots"), 0);
	CONTAINS(shell_out(), "[n1, n2, n3]");
	EQUAL(shell("$ORDEAL compare raft --delay leader=30ms,100ms@2s..5s --seeds 1 --no-plots"),
	      0);
	CONTAINS(shell_out(), "  30ms ");
	CONTAINS(shell_out(), "  100ms ");
	EQUAL(shell("$ORDEAL compare raft --delay leader,follower=9ms@2s..3s --seeds 1 --no-plots "
		    "--dir d >log && "
		    "grep -o 'by: 9ms, at: 2s, for: 1s' d/scenario.yaml | wc -l"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "2\n");
	EQUAL(shell("$ORDEAL compare raft --delay leader=1ms,follower=2ms --seeds 1 --no-plots"),
	      0);
	EQUAL(shell("$ORDEAL compare raft --slow-cpu n1,n2=2x,3x --seeds 1 --no-plots"), 0);
	CONTAINS(shell_out(), "  3x ");
	EQUAL(shell("$ORDEAL run raft --crash leader@2s..5s --every 3s"), 2);
	EQUAL(shell("$ORDEAL run raft --crash 1+2"), 2);
	EQUAL(shell("$ORDEAL run raft --crash leader,follower"), 2);
	EQUAL(shell("$ORDEAL run raft --crash n1@2s,n2@3s"), 2);
	shell_end();
}

CU_TestInfo fault_options_tests[] = {
	{"each kind means the same in every notation", each_kind_means_the_same_in_every_notation},
	{"a file has the notation of options", a_file_has_the_notation_of_options},
	{"a list means the same in run and compare", a_list_means_the_same_in_run_and_compare},
	CU_TEST_INFO_NULL};

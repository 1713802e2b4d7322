/* Options, a file, the output of `show`, a sweep and a comparison describe the same experiment. */
#include <assert.h>
#include <stdlib.h>

#include "protocols/registry.h"
#include "sim/base/text_buffer.h"
#include "sim/world/core/choice.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

/* Prints the seed, the verdict and the fingerprint of each run in a table. A quoted field before
 * the fingerprint may contain commas. */
#define RUNS_OF                                                                                    \
	"runs() { sed -E 's/\"[^\"]*\"//g' \"$@\" | awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) " \
	"at[$i] = i; next } { print $at[\"seed\"], $at[\"verdict\"], $at[\"fingerprint\"] }'; }; "

enum { CLUSTER, NETWORK, LINK, WORKLOAD, RUN, FAULTS, PLACES };

/* Of consecutive rows with one `group`, a case takes at most one. */
static const struct spelling {
	const char *option, *keys;
	unsigned place, group;
} spellings[] = {
	{"--nodes 5", "nodes: 5", CLUSTER, 0},
	{"--clients 3", "clients: 3", WORKLOAD, 1},
	{"--rate 30", "rate: 30/s", WORKLOAD, 2},
	{"--keys 7", "keys: 7", WORKLOAD, 3},
	{"--timeout 2s", "timeout: 2s", WORKLOAD, 4},
	{"--duration 1500ms", "duration: 1500ms", RUN, 5},
	{"--duration 4s", "duration: 4s", RUN, 5},
	{"--latency 74ms", "latency: 74ms", LINK, 6},
	{"--latency 2ms..20ms", "latency: 'uniform(2ms, 20ms)'", LINK, 6},
	{"--regions us-east-1,eu-west-1,us-west-1",
	 "regions: [us-east-1, eu-west-1, us-west-1], rtt: aws-2020", NETWORK, 6},
	{"--loss 5%", "loss: 5%", LINK, 7},
	{"--crash n1@400ms..1s", "{at: 400ms, crash: n1, for: 600ms}", FAULTS, 8},
	{"--pause n1@1200ms..end", "{at: 1200ms, pause: n1}", FAULTS, 8},
};

struct experiment_words {
	struct text options, keys[PLACES];
};

static void choose_words(unsigned seed, bool has_groups, unsigned nodes_max,
			 struct experiment_words *words)
{
	struct pcg32 pcg = choice_pcg(&(struct choices){.seed = seed}, 0);
	uint32_t taken = has_groups || nodes_max < 5;

	text_append(&words->options, "", 0);
	for (unsigned i = 0; i < PLACES; i++)
		text_append(&words->keys[i], "", 0);
	for (size_t i = 0; i < sizeof(spellings) / sizeof(spellings[0]); i++) {
		const struct spelling *row = &spellings[i];

		if (taken >> row->group & 1 || pcg32_below(&pcg, 3))
			continue;
		taken |= 1U << row->group;
		text_add(&words->options, " %s", row->option);
		text_add(&words->keys[row->place], "%s,", row->keys);
	}
}

/* A cluster of several groups has no default, so the file takes that of the protocol's name. */
static void write_file(const char *name, bool has_groups, const struct experiment_words *words)
{
	const struct text *keys = words->keys;
	char *cluster = text_printf("cluster: {%s protocol: %s}", keys[CLUSTER].bytes, name);
	char *text = text_printf("scenario: 1\n%s\nnetwork: {%s default: {%s}}\nworkload: {%s}\n"
				 "run: {%s}\nfaults: [%s]\n",
				 has_groups ? shell_text("cluster") : cluster, keys[NETWORK].bytes,
				 keys[LINK].bytes, keys[WORKLOAD].bytes, keys[RUN].bytes,
				 keys[FAULTS].bytes);

	shell_file("file.yaml", text);
	free(text);
	free(cluster);
}

static void check_same_runs(const struct protocol *protocol, unsigned seed)
{
	struct experiment_words words = {0};

	shell_begin();
	EQUAL(shell_taking(text_printf(
		      "$ORDEAL show %s | awk '/^[^ ]/ { is_in = /^cluster:/ } is_in' >cluster",
		      protocol->name)),
	      0);
	const bool has_groups = strstr(shell_text("cluster"), "group:") != NULL;

	choose_words(seed, has_groups, protocol->members_max ? protocol->members_max : UINT32_MAX,
		     &words);
	write_file(protocol->name, has_groups, &words);
	const int status = shell_taking(text_printf(
		RUNS_OF
		"name='%s%s'; seeds='--seeds 1..2 --no-plots --jobs 1'; "
		"$ORDEAL show $name >shown.yaml || exit 9; "
		"$ORDEAL run $name $seeds --out named; runs named/*/runs.csv >expected; "
		"[ $(wc -l <expected) = 2 ] || exit 8; "
		"for file in file shown; do $ORDEAL run $file.yaml $seeds --out $file; "
		"runs $file/*/runs.csv | cmp - expected || exit 7; done; "
		"$ORDEAL sweep $name $seeds --vary disk.sync=1ms --dir swept; "
		"runs swept/sweep.csv | cmp - expected || exit 6; %s"
		"$ORDEAL compare $name $seeds --dir a; $ORDEAL compare %s file.yaml $seeds --dir "
		"b; "
		"runs a/sweep.csv >compared; runs b/sweep.csv | cmp - compared || exit 5; "
		"[ \"$equalized\" ] || cmp compared expected",
		protocol->name, words.options.bytes,
		protocol->compared_options ? "equalized=1; " : "", protocol->name));

	if (status)
		printf("\n  status %d for %s%s: %s", status, protocol->name, words.options.bytes,
		       shell_err());
	EQUAL(status, 0);
	free(words.options.bytes);
	for (unsigned i = 0; i < PLACES; i++)
		free(words.keys[i].bytes);
	shell_end();
}

static void every_spelling_gives_the_same_runs(void)
{
	unsigned count = 0;

	while (protocols[count])
		count++;
	assert(count > 0);
	for (unsigned i = 0; i < samples_count(3, count, 20 * count); i++)
		check_same_runs(protocols[samples_seed(i) % count], samples_seed(i));
}

static void a_file_has_the_seeds_and_times_of_a_name(void)
{
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: raft\ncluster: {protocol: raft}\n"
		   "faults: [{at: 4s, crash: leader, for: 3s}, {at: 12s, crash: n1, for: 1s}]\n");
	EQUAL(shell("$ORDEAL show a.yaml >a && $ORDEAL show raft --crash leader --crash "
		    "n1@12s..13s | cmp - a"),
	      0);
	EQUAL(shell("$ORDEAL run a.yaml --no-plots --out o >log && [ $(wc -l <o/raft/runs.csv) = "
		    "11 ]"),
	      0);
	shell_end();
}

/* Each case has the options of `show`, and those that are added later. */
static void a_shown_file_changes_like_its_command(void)
{
	static const char *const cases[][2] = {
		{"", "--clients 8"},
		{"", "--latency 200ms"},
		{"--regions 3 --set cluster.options.election_timeout=1s..2s", "--nodes 5"},
		{"--timeout 1s --set run.warmup=1s --set "
		 "cluster.options.election_timeout=150ms..300ms",
		 "--latency 100ms"}};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		EQUAL(shell_taking(text_printf("$ORDEAL show raft %s >a.yaml && $ORDEAL show "
					       "a.yaml %s >b && $ORDEAL show raft %s %s | cmp - b",
					       cases[i][0], cases[i][1], cases[i][0], cases[i][1])),
		      0);
	shell_end();
}

static void a_sampled_delay_is_scaled_too(void)
{
	shell_begin();
	shell_file("a.yaml", "scenario: 1\ncluster: {protocol: raft}\ndraw: "
			     "{network.default.latency: [200ms]}\n");
	EQUAL(shell("$ORDEAL run a.yaml --seed 1 --no-plots"), 0);
	shell_end();
}

static void the_warmup_hides_no_fault_and_no_operation(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run raft --crash n1+n2@0s..1500ms --seed 1 --no-plots --set "
		    "expect.availability.min=99%"),
	      1);
	for (unsigned has_fault = 0; has_fault < 2; has_fault++)
		EQUAL(shell_taking(
			      text_printf("$ORDEAL run raft --set workload.operations=20 %s --seed "
					  "1 --no-plots --set expect.availability.min=1%%",
					  has_fault ? "--crash leader@900ms..2s" : "")),
		      0);
	shell_end();
}

static void a_limit_changes_no_run(void)
{
	shell_begin();
	EQUAL(shell(RUNS_OF "run() { $ORDEAL run raft --clients 200 --rate 50 --duration 3s "
			    "--seeds 1..2 --no-plots \"$@\" >log; }; "
			    "run --out a && run --out b --set expect.latency.p50=1s && runs "
			    "a/*/runs.csv >first && "
			    "[ -s first ] && runs b/*/runs.csv | cmp - first"),
	      0);
	shell_end();
}

static void the_default_load_detects_a_stale_read(void)
{
	shell_begin();
	EQUAL(shell_taking(text_printf(
		      RUNS_OF "$ORDEAL run raft --partition leader --bug raft.serves-stale-reads "
			      "--seeds %u..%u --no-plots --out o >log; runs o/raft*/runs.csv | "
			      "grep -c violated",
		      20 * samples_seed(1), 20 * samples_seed(1) + 19)),
	      0);
	CU_ASSERT(strtol(shell_out(), NULL, 10) >= 5);
	EQUAL(shell("$ORDEAL run raft --partition leader --seeds 1..3 --no-plots"), 0);
	shell_end();
}

static void the_default_load_hardly_contends(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run 2pc --seeds 1..3 --no-plots --set expect.availability.min=99.5%"),
	      0);
	shell_end();
}

/* Of the transactions with two keys, 5/9 need the node that is down for a third of the time. */
static void reads_after_writes_do_not_avoid_a_failed_shard(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run 2pc --crash n1 --seeds 1..30 --no-plots --out o >log && awk -F, "
		    "'NR == 1 { for (i = 1; i <= NF; i++) at[$i] = i; next } { sum += "
		    "$at[\"availability\"] } END { print sum / (NR - 1) }' o/2pc*/runs.csv"),
	      0);
	CU_ASSERT_DOUBLE_EQUAL(strtod(shell_out(), NULL), 1 - 5.0 / 9 / 3, 0.009);
	shell_end();
}

static void all_points_share_their_times(void)
{
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: raft\ncluster: {protocol: raft}\nworkload: {rate: 5/s}\n"
		   "sweep: {vary: {cluster.options.election_timeout: [150ms..300ms, 1s..2s]}}\n");
	EQUAL(shell(RUNS_OF
		    "$ORDEAL sweep a.yaml --seeds 1 --no-plots --dir a | grep -w 40s && "
		    "$ORDEAL sweep raft --rate 5 --seeds 1 --no-plots --dir b "
		    "--vary cluster.options.election_timeout=150ms..300ms,1s..2s | grep -w 40s && "
		    "runs a/sweep.csv >first && runs b/sweep.csv | cmp - first"),
	      0);
	shell_end();
}

CU_TestInfo same_experiment_tests[] = {
	{"every spelling gives the same runs", every_spelling_gives_the_same_runs},
	{"a file has the seeds and times of a name", a_file_has_the_seeds_and_times_of_a_name},
	{"a shown file changes like its command", a_shown_file_changes_like_its_command},
	{"a sampled delay is scaled too", a_sampled_delay_is_scaled_too},
	{"the warm-up hides no fault and no operation", the_warmup_hides_no_fault_and_no_operation},
	{"a limit changes no run", a_limit_changes_no_run},
	{"the default load detects a stale read", the_default_load_detects_a_stale_read},
	{"the default load hardly contends", the_default_load_hardly_contends},
	{"reads after writes do not avoid a failed shard",
	 reads_after_writes_do_not_avoid_a_failed_shard},
	{"all points share their times", all_points_share_their_times},
	CU_TEST_INFO_NULL};

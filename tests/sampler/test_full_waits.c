/* Each shard of a search gets its share of the runs that check a server's liveness, and some runs
 * get large values or repeated failovers. */
#include <string.h>

#include "sim/base/text_buffer.h"
#include "sim/sampler/aim.h"
#include "sim/sampler/sampler.h"
#include "sim/search/frames.h"
#include "sim/world/guard/guard.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

enum { SEEDS = 6400 };

/* Writes s.yaml, with a server on which no write succeeds. */
static void begin(void)
{
	shell_begin();
	EQUAL(shell("\"$HERE\"/tests/search/programs/prepare.sh server errs && "
		    "sed -i \"/^expect/d; s|\\./server|$T/server|\" s.yaml"),
	      0);
}

/* Every third run replays the run of seed 2. */
static void sample_waits(bool full[SEEDS])
{
	struct complaints complaints = {0};
	struct text path = {0};

	text_add(&path, "%s/s.yaml", getenv("T"));
	struct scenario *frame = frame_read(path.bytes, &(struct setting_list){0}, &complaints);

	free(path.bytes);
	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	guard_open();
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		struct aim replay = {.run_seed = 2, .own_seed = seed};

		frame->aim = seed % 3 ? NULL : &replay;
		struct sample *sample = sample_new(frame, frame, seed);

		full[seed - 1] = !sample_scenario(sample)->end_on_recovery;
		sample_free(sample);
		frame->aim = NULL;
	}
	guard_close();
	scenario_free(frame);
}

/* Runs take turns among the scenarios, and then among the shards. Each scenario of a shard
 * therefore has every Nth seed, where N divides the number of shards. */
static void every_nth_seed_has_its_share(void)
{
	static bool full[SEEDS];

	begin();
	sample_waits(full);
	for (unsigned step = 1; step <= 32; step++) {
		unsigned gap_max = step == 1                               ? 4
				   : step <= 5 || (step & (step - 1)) == 0 ? 8
				   : step <= 16                            ? 21
									   : 48;

		for (unsigned first = 0; first < step; first++) {
			unsigned runs = 0, waits = 0, gap = 0;

			for (unsigned i = first; i < SEEDS && gap < gap_max; i += step, runs++) {
				waits += full[i];
				gap = full[i] ? 0 : gap + 1;
			}
			CU_ASSERT(gap < gap_max);
			CU_ASSERT(5 * waits > runs && 100 * waits < 35 * runs);
		}
	}
	shell_end();
}

#define FUZZ "\"$ORDEAL\" fuzz --jobs 1 --shrink-budget 1 "

static void a_short_shard_detects_a_server_that_never_writes(void)
{
	begin();
	EQUAL(shell(FUZZ "s.yaml --runs 12 --shard 2/2"), 1);
	CONTAINS(shell_out(), "never-succeeds");
	if (by_level(false, true, true)) {
		EQUAL(shell("sed 's/^name: s/name: t/' s.yaml > t.yaml"), 0);
		EQUAL(shell(FUZZ "s.yaml t.yaml --runs 24 --shard 4/4"), 1);
		EQUAL(shell(FUZZ "s.yaml --runs 40 --shard 6/8"), 1);
	}
	shell_end();
}

static void large_values_stay_within_their_limit(void)
{
	enum { SAMPLES = 400, LIMIT = 1000000 };
	struct complaints complaints = {0};
	struct text path = {0};
	unsigned large = 0, largest = 0;

	begin();
	text_add(&path, "%s/s.yaml", getenv("T"));
	struct scenario *frame = frame_read(path.bytes, &(struct setting_list){0}, &complaints);

	free(path.bytes);
	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	guard_open();
	for (unsigned seed = 1; seed <= 2 * SAMPLES; seed++) {
		frame->value_size_max = seed > SAMPLES ? LIMIT : 0;
		struct sample *sample = sample_new(frame, frame, seed);
		const struct scenario *sampled = sample_scenario(sample);
		const uint64_t bytes = sampled->value_size * sampled->workload.operations;

		CU_ASSERT(sampled->value_size <= (seed > SAMPLES ? LIMIT : 8));
		CU_ASSERT(sampled->value_size == 8 || (bytes && bytes < 200000000));
		large += sampled->value_size > 8;
		largest += sampled->value_size == LIMIT;
		sample_free(sample);
	}
	CU_ASSERT(large > SAMPLES / 6 && large < SAMPLES / 2);
	CU_ASSERT(largest > large / 10);
	guard_close();
	scenario_free(frame);
	shell_end();
}

/* Returns the percentage of runs with a nemesis that deposes each leader in turn. */
static unsigned percent_with_losses(const char *boot_cost, const char *more_keys)
{
	enum { SAMPLES = 400 };
	struct complaints complaints = {0};
	struct text text = {0}, path = {0};
	unsigned count = 0;

	text_add(&text,
		 "scenario: 1\nname: s\ncluster: {nodes: 3}\nserver:\n  command: sleep 1000\n"
		 "  ports: {client: 6379}\n  client: {type: redis}\n"
		 "  roles: {leader: leads}\n  timeout: 2s\n  cost: {boot: %s}\n%s",
		 boot_cost, more_keys);
	shell_file("s.yaml", text.bytes);
	text_add(&path, "%s/s.yaml", getenv("T"));
	struct scenario *frame = frame_read(path.bytes, &(struct setting_list){0}, &complaints);

	free(text.bytes);
	free(path.bytes);
	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	guard_open();
	for (unsigned seed = 1; seed <= SAMPLES; seed++) {
		struct sample *sample = sample_new(frame, frame, seed);
		const struct scenario *sampled = sample_scenario(sample);

		for (unsigned i = 0; i < sampled->nemesis_count; i++)
			count += sampled->nemeses[i].until.kind == TRIGGER_OBSERVED &&
				 sampled->nemeses[i].every.kind == UNIFORM;
		sample_free(sample);
	}
	guard_close();
	for (unsigned seed = 1; seed <= SAMPLES / 10; seed++) {
		char *written = world_text(frame, seed);
		struct scenario *read = scenario_parse("world", written, strlen(written),
						       &complaints);

		CU_ASSERT_PTR_NOT_NULL(read);
		scenario_free(read);
		free(written);
	}
	scenario_free(frame);
	return 100 * count / SAMPLES;
}

static void an_expensive_server_loses_leaders(void)
{
	shell_begin();
	const unsigned percent = percent_with_losses("500ms", "");

	CU_ASSERT(percent > 40 && percent < 65);
	EQUAL(percent_with_losses("50ms", ""), 0);
	EQUAL(percent_with_losses("500ms", "faults: [{at: 1s, isolate: n1}]\n"), 0);
	shell_end();
}

CU_TestInfo full_waits_tests[] = {
	{"every Nth seed has its share of full waits", every_nth_seed_has_its_share},
	{"a short shard detects a server that never writes",
	 a_short_shard_detects_a_server_that_never_writes},
	{"large values stay within their limit", large_values_stay_within_their_limit},
	{"an expensive server loses leaders", an_expensive_server_loses_leaders},
	CU_TEST_INFO_NULL,
};

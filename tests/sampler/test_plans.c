/* Each kind of run survives a fixed key, or the search names the key that rules it out. */
#include "sim/sampler/plan.h"

#include "sim/search/frames.h"
#include "sim/world/guard/guard.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define PLAN(name) (1U << PLAN_##name)
#define PROGRESS   (PLAN(OUTAGE) | PLAN(LASTING))
#define HANDOVERS  (PLAN(HANDOVER) | PLAN(REPLAY) | PLAN(CLOCK_FAILOVER))
#define NEMESES    (PLAN(RANDOM) | PROGRESS | HANDOVERS | PLAN(RECONFIGURATION))
#define CRASH      "faults=[{at: 1s, crash: random, for: 1s}]"
#define NEMESIS    "nemesis=[{every: 1s}]"

/* A fixed load makes a lasting fault expensive, so only about one sample of 2PC in 200 has one. The
 * larger number of seeds misses such a kind with a probability of 2e-9. */
enum { SEEDS_LEAST = 500, SEEDS_MOST = 4000 };

static const struct plan_case {
	const char *settings[2];
	unsigned lost;     /* Of the plans that the protocol has without these settings. */
	const char *cause; /* A part of the cause of each. */
} cases[] = {
	{.settings = {"workload.rate=20/s"}},
	{.settings = {"run.duration=40s"}},
	{{CRASH, NEMESIS}, NEMESES, "nemesis"},
	{{"run.duration=3s"}, PROGRESS, "run.duration"},
	{.settings = {"workload.rate=400/s"}},
	{.settings = {"workload.rate=60/s", "run.duration=60s"}},
	{.settings = {"run.warmup=1s"}},
	{.settings = {"workload.arrival=closed"}},
	{.settings = {"workload.think=10ms", "workload.clients=4"}},
	{.settings = {"workload.timeout=2s", "workload.keys=4"}},
	{.settings = {"network.default.latency=5ms", "disk.sync=2ms"}},
	{.settings = {"process.service=100us"}},
	{{CRASH}, NEMESES | PLAN(MEMBERSHIP), "faults"},
	{{"faults=[{at: 1s, crash: random}]", NEMESIS}, NEMESES | PLAN(MEMBERSHIP), "faults"},
	{{NEMESIS}, NEMESES, "nemesis"},
	{{"failures.mtbf=5s"}, NEMESES | PLAN(MEMBERSHIP), "failures"},
	{{"run.safety_only=true"}, PROGRESS, "run.safety_only"},
	{{"run.delay_after_heal=1ms"}, PROGRESS, "run.delay_after_heal"},
	{{"workload.operations=10"}, PROGRESS, "workload"},
	{{"workload.think=60s", "run.duration=40s"}, PROGRESS, "workload"},
	{{"network.default.loss=2%"}, PROGRESS, "network"},
	{{"network.default.corrupt=1%"}, PROGRESS, "network"},
	{{"run.heal_events=1000"}, PROGRESS, "run"},
	{{"run.max_events=50000", "workload.rate=300/s"}, PROGRESS, "run"},
	{{"cluster.nodes=2"}, PLAN(LASTING) | HANDOVERS, "cluster.nodes"},
	{{"network.mode=connections"}, PLAN(REPLAY), "network.mode"},
};

/* Derives the kinds from the sampled scenario, and not from the sampler's intention. */
static unsigned kinds_in(const struct scenario *run, bool has_sampled_nemeses)
{
	const struct nemesis *first = &run->nemeses[0];
	const unsigned kinds = run->voters_change.a ? PLAN(MEMBERSHIP) : 0;
	const bool checks_progress = !run->safety_only && !run->delay_after_heal &&
				     run->heal > 20 * scenario_patience(run) +
							 5 * run->workload.timeout;

	if (!run->nemesis_count || !has_sampled_nemeses)
		return kinds;
	if (first->limit == 1 && first->lasts.a == run->heal && checks_progress)
		return kinds |
		       (first->direction == DIRECTION_INBOUND ? PLAN(LASTING) : PLAN(OUTAGE));
	switch (first->pattern) {
	case PATTERN_HANDOVER: return kinds | PLAN(HANDOVER);
	case PATTERN_REPLAYED_ROUND: return kinds | PLAN(REPLAY);
	case PATTERN_CLOCK_FAILOVER: return kinds | PLAN(CLOCK_FAILOVER);
	case PATTERN_RECONFIGURATION: return kinds | PLAN(RECONFIGURATION);
	default: return kinds | PLAN(RANDOM);
	}
}

static struct obligations search;

/* Returns the kinds of run among the samples, and sets `search`. It takes more samples while one of
 * the `wanted` kinds is missing. */
static unsigned sample_kinds(const struct scenario *free_frame, const char *const texts[2],
			     unsigned wanted)
{
	struct setting_list settings = {0};
	char error[SETTING_ERROR_MAX];
	unsigned kinds = 0;

	for (unsigned i = 0; i < 2 && texts[i]; i++)
		setting_list_add(&settings, texts[i], error);
	struct scenario *frame = frame_with_settings(free_frame, &settings,
						     &(struct complaints){0});

	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	search.count = 0;
	for (unsigned number = 1; number <= (wanted & ~kinds ? SEEDS_MOST : SEEDS_LEAST);
	     number++) {
		struct sample *sample = sample_new(frame, frame, samples_seed(number));
		const struct scenario *run = sample_scenario(sample);

		kinds |= kinds_in(run, !frame->nemesis_count);
		plan_note_omissions(sample, false, &search);
		if (run->delay_after_heal && sampler_keeps(frame, &frame->link.latency))
			CU_ASSERT(run->delay_after_heal >= run->link.latency.a);
		if (sampler_keeps(frame, &frame->service))
			EQUAL(run->delay_after_heal, 0);
		sample_free(sample);
	}
	scenario_free(frame);
	setting_list_free(&settings);
	return kinds;
}

static void check_protocol(const char *name, unsigned usual)
{
	static struct scenario *frames[FRAMES_MAX];
	int count = frames_add(name, frames, 0);
	const unsigned all = sizeof(cases) / sizeof(cases[0]);

	guard_open();
	for (const struct plan_case *at = cases; at < cases + by_level(4, all, all); at++) {
		const unsigned wanted = usual & ~at->lost;

		assert_equal(sample_kinds(frames[0], at->settings, wanted) & usual, wanted,
			     at->settings[0], __FILE__, __LINE__);
		for (unsigned left = usual; left; left &= left - 1) {
			const char *cause = plan_omission(&search, lowest_bit(left)).cause;
			const bool is_right = at->lost & left & -left
						      ? cause && strstr(cause, at->cause)
						      : !cause;

			assert_equal(is_right, true, at->settings[0], __FILE__, __LINE__);
		}
	}
	guard_close();
	while (count > 0)
		scenario_free(frames[--count]);
}

static void a_kind_of_run_survives_a_key_or_is_reported(void)
{
	check_protocol("raft", NEMESES | PLAN(MEMBERSHIP));
	check_protocol("multipaxos", (NEMESES & ~PLAN(HANDOVER)) | PLAN(MEMBERSHIP));
	check_protocol("twopc", PLAN(RANDOM) | PLAN(OUTAGE));
}

#define FUZZ "$ORDEAL fuzz --jobs 1 --fail-fast --shrink-budget 1 "

static void a_fixed_client_timeout_rules_out_late_retries(void)
{
	shell_begin();
	EQUAL(shell(FUZZ "raft --runs 8 --json --set workload.timeout=2s"), 0);
	CONTAINS(shell_out(), "\"cause\": \"workload.timeout\"");
	EQUAL(shell(FUZZ "raft --runs 8 --json --set workload.patience=1s"), 0);
	CONTAINS(shell_out(), "\"cause\": \"workload.patience\"");
	/* The clients of ABD never retry a write, so the key removes nothing. */
	EQUAL(shell(FUZZ "abd --runs 8 --json --set workload.timeout=2s"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "late retries"));
	shell_end();
}

static void a_summary_and_a_merge_name_the_omissions(void)
{
	shell_begin();
	EQUAL(shell(FUZZ "raft --runs 4 --json"), 0);
	CONTAINS(shell_out(), "\"not_searched\": []");
	EQUAL(shell(FUZZ "raft --runs 4 --duration 2s --nodes 2 --latency 60ms --set "
			 "workload.voters_change=0s --db a.db | "
			 "sed -n '/^PASS/d; /not searched/,$p' >lines"),
	      0);
	CONTAINS(shell_text("lines"), "lasting faults: raise `run.duration` and any `run.heal` to");
	EQUAL(shell("test $(grep -c ': ' lines) = 3 && $ORDEAL merge a.db --json"), 0);
	CONTAINS(shell_out(), "\"cause\": \"workload, run\"");
	/* Other clusters and files hide nothing. */
	shell_file("free.yaml", "scenario: 1\ncluster: {protocol: raft, app: kv}\n");
	shell_file("hasty.yaml", "scenario: 1\ncluster: {protocol: raft, app: kv, options: "
				 "{heartbeat: 1s, transfer: false}}\n");
	EQUAL(shell(FUZZ "free.yaml hasty.yaml --runs 12"), 0);
	CONTAINS(shell_out(), "default timeouts: scaled");
	CONTAINS(shell_out(), " handovers: enable them");
	/* An election and one operation take this whole run. */
	EQUAL(shell(FUZZ "multipaxos --nodes 3 --runs 80 --latency 100ms --duration 1s"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "never-served-under-load"));
	EQUAL(shell("$ORDEAL init c >log && cc -shared -fPIC -I$HERE -o p.so c/protocol.c && " FUZZ
		    "--plugin ./p.so --runs 4"),
	      0);
	CONTAINS(shell_out(), "implement `changes_voters`");
	shell_end();
}

static void a_fixed_key_hides_no_leader_that_cannot_hear(void)
{
	shell_begin();
	EQUAL(shell("for key in workload.rate=20/s workload.rate=500/s run.duration=15s "
		    "run.warmup=1s workload.arrival=closed; do rm -rf found; " FUZZ
		    "raft --bug raft.leads-unheard --runs 300 --set $key >log; grep -q no-progress "
		    "log || exit; done"),
	      0);
	shell_end();
}

/* The primary of the template has both sources of a leader. Each copy lacks one. */
static void either_source_of_a_leader_is_enough(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init c && sed 's/\"role\"/\"job\"/' c/protocol.c >observed.c && "
		    "sed 's/env_observe(env, SAW_LEADER_ELECTED.*/;/; s/SAW_LEADER_ELECTED,//' "
		    "c/protocol.c >inspected.c"),
	      0);
	EQUAL(shell("for name in observed inspected; do cc -shared -fPIC -I$HERE -o $name.so "
		    "$name.c && "
		    "$ORDEAL run primary-backup --plugin ./$name.so --crash leader --seed 1 "
		    "--no-plots --set run.strict=true "
		    "--set 'nemesis=[{every: 1ms, after: observed LEADER_ELECTED, limit: 1, for: "
		    "10ms, choose: "
		    "{pause: 1}}]' && " FUZZ "--plugin ./$name.so --runs 20 --worlds >$name && "
		    "grep -q 'target: leader' $name || exit; done"),
	      0);
	CONTAINS(shell_text("inspected"), "--calls c leader_elected");
	shell_end();
}

CU_TestInfo plans_tests[] = {
	{"a kind of run survives a key, or is reported",
	 a_kind_of_run_survives_a_key_or_is_reported},
	{"a summary and a merge name the omissions", a_summary_and_a_merge_name_the_omissions},
	{"a fixed key hides no leader that cannot hear",
	 a_fixed_key_hides_no_leader_that_cannot_hear},
	{"a fixed client timeout rules out late retries",
	 a_fixed_client_timeout_rules_out_late_retries},
	{"either source of a leader is enough", either_source_of_a_leader_is_enough},
	CU_TEST_INFO_NULL,
};

/* The configuration sampler: validity, breadth and fixed keys of its samples. */
#include "sim/sampler/sampler.h"

#include "protocols/raft/raft.h"
#include "protocols/registry.h"
#include "sim/sampler/internal.h"
#include "sim/search/frames.h"
#include "sim/world/guard/guard.h"
#include "sim/world/world.h"
#include "tests/plugin/outsiders.h"
#include "tests/run/stage.h"

#define MILLISECOND INT64_C(1000000)
#define SECOND      INT64_C(1000000000)

static struct scenario *frames[FRAMES_MAX];
static int frame_count;

static void open_frames(const char *protocol)
{
	frame_count = frames_add(protocol, frames, 0);
	CU_ASSERT_FATAL(frame_count > 0);
	guard_open(); /* Otherwise each sample installs signal handlers many times. */
}

static void close_frames(void)
{
	guard_close();
	while (frame_count > 0)
		scenario_free(frames[--frame_count]);
}

static uint64_t fingerprint(const struct scenario *of, uint64_t seed)
{
	run_scenario(here, of, &(struct run_options){.seed = seed, .events_max = 1000}, &result);
	return result.fingerprint;
}

/* A finding is saved as text, so the text must give the run that the worker saw. */
static void the_text_of_a_sample_gives_the_same_run(void)
{
	open_frames(NULL);
	open_theatres();
	for (int i = 0; i < 6 * frame_count; i++) {
		const struct scenario *frame = frames[i % frame_count];
		uint64_t seed = (uint64_t)i;
		struct complaints complaints;
		char *text = world_text(frame, seed);
		struct scenario *read = scenario_parse("sample", text, strlen(text), &complaints);

		assert_equal(complaints.count, 0, text, __FILE__, __LINE__);
		for (unsigned g = 0; read && g < read->group_count; g++)
			CU_ASSERT_STRING_EQUAL(read->groups[g].unsound, "");
		if (read && i < 2 * frame_count)
			assert_equal(fingerprint(read, seed) == fingerprint(frame, seed), true,
				     text, __FILE__, __LINE__);
		scenario_free(read);
		free(text);
	}
	close_theatres();
	close_frames();
}

/* The rarest of these has a probability of about 0.2%, and there are 5,000 samples. */
static uint32_t extremes_of(const struct scenario *s)
{
	const struct workload_setup *workload = &s->workload;
	const struct cluster_group *group = &s->groups[0];
	const struct nemesis *nemesis = &s->nemeses[0];
	const bool reached[32] = {
		group->nodes == 1,
		group->nodes > 9,
		group->voters == 1,
		group->quorums.kind == GRID,
		group->quorums.kind == WEIGHTS,
		workload->interval &&
			workload->interval<MILLISECOND / 5, workload->interval> SECOND,
		workload->arrival == ARRIVAL_CLOSED,
		workload->keys == 1,
		workload->keys > 3000,
		workload->clients > 100,
		workload->parts > 0,
		workload->starts > 0,
		SECOND > s->heal,
		s->heal > 60 * SECOND,
		s->link.duplicate > PROBABILITY_ONE / 2,
		s->link.loss > PROBABILITY_ONE / 10,
		distribution_p99(&s->disk.sync) > 100 * MILLISECOND,
		s->connections,
		s->regions.count > 0,
		s->link_count > 0,
		s->link.bandwidth > 0,
		s->voters_replace.a > 0,
		failures_enabled(&s->failures),
		s->buggify > 0,
		nemesis->burst > 1,
		nemesis->after.kind == TRIGGER_RARE,
		nemesis->limit == 1 && nemesis->lasts.a == s->heal,
		nemesis->weight[FAULT_POWER_CUT] > 0,
		s->strategy.guided,
		s->strategy.schedule != 0,
		s->safety_only,
	};
	uint32_t set = 0;

	for (unsigned i = 0; i < 32; i++)
		set |= (uint32_t)reached[i] << i;
	return set;
}

static void samples_reach_the_extremes(void)
{
	enum { SAMPLES = 5000 };
	uint32_t reached = 0;

	open_frames("multipaxos");
	for (unsigned seed = 0; seed < SAMPLES; seed++) {
		const struct scenario *frame = frames[seed % (unsigned)frame_count];
		struct sample *sample = sample_new(frame, frame, seed);

		reached |= extremes_of(sample_scenario(sample));
		sample_free(sample);
	}
	EQUAL(reached, UINT32_MAX);
	close_frames();
}

/* A pattern may be too rare for the few samples of the first test. */
static void the_samples_of_each_pattern_are_valid(void)
{
	enum { SEEDS = 60, SAMPLES_PER_PATTERN = 1 };

	open_frames(NULL);
	for (int i = 0; i < frame_count; i++) {
		unsigned seen[FAULT_PATTERNS] = {0};

		for (uint64_t seed = 1; seed <= SEEDS && !frames[i]->draw; seed++) {
			struct sample *sample = sample_new(frames[i], frames[i], seed);
			const uint32_t pattern = sample_scenario(sample)->nemeses[0].pattern;
			struct complaints complaints;

			sample_free(sample);
			if (seen[pattern]++ >= SAMPLES_PER_PATTERN)
				continue;
			char *text = world_text(frames[i], seed);

			scenario_free(scenario_parse("sample", text, strlen(text), &complaints));
			assert_equal(complaints.count, 0, text, __FILE__, __LINE__);
			free(text);
		}
	}
	close_frames();
}

/* Returns the percentage of samples with a small budget, and adds their patterns to a set. */
static unsigned percent_light(const char *protocol, unsigned *patterns)
{
	enum { SAMPLES = 1000, LIGHT_EVENTS = 8000 };
	unsigned light = 0;

	open_frames(protocol);
	for (unsigned seed = 0; seed < SAMPLES; seed++) {
		struct sample *sample = sample_new(frames[0], frames[0], seed);
		const struct scenario *s = sample_scenario(sample);

		light += s->heal_events <= LIGHT_EVENTS;
		for (unsigned i = 0; i < s->nemesis_count; i++)
			*patterns |= 1U << s->nemeses[i].pattern;
		sample_free(sample);
	}
	close_frames();
	return 100 * light / SAMPLES;
}

static void most_runs_are_light_and_patterns_suit_the_protocol(void)
{
	unsigned elected = 0, leaderless = 0, synchronous = 0;
	unsigned light = percent_light("raft", &elected);

	/* Another 6% have a lasting fault, and 4% a dense load. */
	CU_ASSERT(light >= 70 && light < 85);
	CU_ASSERT(percent_light("abd", &leaderless) < light);
	percent_light("threepc", &synchronous);
	EQUAL(elected, (1U << FAULT_PATTERNS) - 1);
	EQUAL(leaderless, elected & ~(1U << PATTERN_REELECTION | 1U << PATTERN_HANDOVER |
				      1U << PATTERN_REPLAYED_ROUND | 1U << PATTERN_RECONFIGURATION |
				      1U << PATTERN_CLOCK_FAILOVER));
	EQUAL(synchronous, 1U << PATTERN_NONE);
}

/* Without a leader to probe, only a quiet period exposes a request that is held at the heal. */
static void each_protocol_gets_quiet_periods(void)
{
	enum { SAMPLES = 250 };

	open_frames(NULL);
	for (int i = 0; i < frame_count; i++) {
		unsigned quiet = 0, live = 0; /* The key does not apply with `safety_only`. */

		for (unsigned seed = 0; seed < SAMPLES; seed++) {
			struct sample *sample = sample_new(frames[i], frames[i], seed);

			live += !sample_scenario(sample)->safety_only;
			quiet += sample_scenario(sample)->quiet_after_heal;
			sample_free(sample);
		}
		CU_ASSERT(quiet > (sample_has_elections(frames[i]) ? live / 10 : live / 2));
		CU_ASSERT(quiet < live);
	}
	close_frames();
}

static void some_runs_look_for_latent_damage(void)
{
	enum { SAMPLES = 400 };
	unsigned rotations = 0, changes = 0;

	open_frames("raft");
	for (unsigned seed = 0; seed < SAMPLES; seed++) {
		struct sample *sample = sample_new(frames[0], frames[0], seed);

		rotations += sample_scenario(sample)->leader_rotations > 0;
		changes += sample_scenario(sample)->probe_membership;
		sample_free(sample);
	}
	CU_ASSERT(rotations > 0 && rotations < SAMPLES / 10);
	CU_ASSERT(changes > SAMPLES / 20 && changes < SAMPLES / 3);
	close_frames();
}

static void a_synchronous_protocol_gets_a_timely_network(void)
{
	open_frames("threepc");
	for (unsigned seed = 0; seed < 1000; seed++) {
		struct sample *sample = sample_new(frames[0], frames[0], seed);
		const struct scenario *s = sample_scenario(sample);

		CU_ASSERT(!s->link.loss && !s->link.reorder && !s->link.bandwidth &&
			  !s->link_count);
		CU_ASSERT(distribution_p99(&s->link.latency) < s->groups[0].patience / 8);
		sample_free(sample);
	}
	close_frames();
}

static void samples_stay_within_what_can_be_decided(void)
{
	unsigned capped = 0;

	open_frames("raft");
	for (unsigned seed = 0; seed < 30000; seed++) {
		struct sample *sample = sample_new(frames[0], frames[0], seed);
		const struct scenario *s = sample_scenario(sample);
		const struct workload_setup *load = &s->workload;
		nanoseconds span = load->timeout < s->heal ? load->timeout : s->heal;

		if (load->arrival != ARRIVAL_CLOSED &&
		    span / load->interval > OPEN_OPERATIONS_MAX) {
			capped++;
			CU_ASSERT(load->operations && load->operations < OPEN_OPERATIONS_MAX);
		}
		sample_free(sample);
	}
	CU_ASSERT(capped > 0);
	close_frames();
	/* The snapshot of these operations may take longer than the liveness checker waits. */
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: a\nnetwork: {default: {latency: 35ms}}\n"
		   "cluster: {protocol: raft, nodes: 3, app: kv, options: {snapshot_chunk: 32,\n"
		   "  election_timeout: 300ms..600ms}}\n"
		   "workload: {clients: 2, rate: 400/s, arrival: poisson, operations: 0}\n"
		   "run: {duration: 10s}\n");
	EQUAL(shell("$ORDEAL fuzz a.yaml --runs 8 --jobs 1"), 0);
	shell_end();
}

/* Returns whether some frame has a group of each of the two protocols. */
static bool stacks(const char *upper, const struct protocol *lower)
{
	bool found = false;

	open_frames(upper);
	for (int f = 0; f < frame_count; f++)
		for (unsigned g = 0; g < frames[f]->group_count; g++)
			found |= frames[f]->groups[g].protocol == lower;
	close_frames();
	return found;
}

static void layers_run_on_every_log_and_routers_ask_every_store(void)
{
	static const char *const logs[] = {"raft", "multipaxos", "zab"};
	static const char *const stores[] = {"single", "abd", "synod", "counter", "raft"};

	for (size_t i = 0; i < sizeof(logs) / sizeof(logs[0]); i++) {
		CU_ASSERT(stacks("counter", protocol_named(logs[i])));
		CU_ASSERT(stacks("shards", protocol_named(logs[i])));
	}
	for (size_t i = 0; i < sizeof(stores) / sizeof(stores[0]); i++)
		CU_ASSERT(stacks("router", protocol_named(stores[i])));
	CU_ASSERT_FALSE(stacks("counter", protocol_named("abd")));
}

static void fixed_keys_keep_their_values(void)
{
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: a\nnetwork: {default: {duplicate: 3%}}\n"
		   "cluster: {protocol: raft, nodes: 4, app: kv, options: {batch: 7}}\n"
		   "workload: {think: 30ms, operations: 5}\ndraw: {workload.keys: [777]}\n");
	EQUAL(shell("$ORDEAL fuzz a.yaml --set disk.sync=3ms --runs 12 --jobs 1 --worlds > all; "
		    "for key in 'nodes: 4' 'batch: 7' 'think: 30ms' 'keys: 777' 'sync: 3ms'; do "
		    "test $(grep -c \"^ *$key$\" all) = 12 || exit 1; done"),
	      0);
	EQUAL(shell("grep -E ' rate:|voters:|mode: connections' all"), 1);
	EQUAL(shell("test $(grep '^  duration: ' all | sort -u | wc -l) -gt 6"), 0);
	/* A value that equals the default is fixed too, and makes it another search. */
	EQUAL(shell("$ORDEAL fuzz --protocol single --set disk.sync=1ms --set cluster.nodes=1 "
		    "--runs 8 --jobs 1 --db a.db --worlds | grep ' sync: '"),
	      1);
	EQUAL(shell("$ORDEAL fuzz --protocol single --runs 8 --db a.db --resume"), 2);
	shell_end();
}

static void an_explicit_strategy_applies_to_every_run(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol single --runs 40 --jobs 1 --worlds --strategy random "
		    "> all && ! grep -E 'guided|schedule' all"),
	      0);
	EQUAL(shell("$ORDEAL fuzz --protocol single --runs 10 --jobs 1 --worlds --strategy pct | "
		    "grep -c 'schedule: pct' | grep -x 10"),
	      0);
	shell_end();
}

static void a_plugin_declares_its_clusters(void)
{
	outsiders_begin();
	plug_in_write("", "",
		      ".fuzz_scenarios = (const char *const[]){\"cluster: [{group: a, protocol: "
		      "$self, nodes: 1, app: kv}, {group: b, protocol: $log, app: kv}]\", NULL},");
	EQUAL(shell("cc -shared -fPIC -I\"$ORDEAL_TREE\" mine.c -o mine.so && "
		    "$ORDEAL fuzz --plugin ./mine.so --runs 4 --jobs 1 --worlds "
		    "--set run.duration=10ms --set workload.clients=0 --set nemesis=[] > all; "
		    "grep -q 'protocol: raft' all && grep -q 'protocol: multipaxos' all"),
	      0);
	EQUAL(shell("sed -i 's/nodes: 1/knots: 1/' mine.c && "
		    "cc -shared -fPIC -I\"$ORDEAL_TREE\" mine.c -o mine.so && "
		    "$ORDEAL fuzz --plugin ./mine.so --runs 1"),
	      2);
	CONTAINS(shell_err(), "protocol mine has an invalid entry in `fuzz_scenarios`");
	CONTAINS(shell_err(), "unknown key \"knots\"");
	shell_end();
}

/* ---- The run keys that the sampler relies on ------------------------------------------------- */

#define TOO_SLOW "network: {default: {latency: 400ms}}\nworkload: {timeout: 100ms}\n"

static void safety_only_skips_liveness_but_not_safety(void)
{
	open_theatres();
	parse(raft3, TOO_SLOW "run: {duration: 1s}\n");
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], VIOLATED);
	parse(raft3, TOO_SLOW "run: {duration: 1s, safety_only: true}\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.check.verdict[JUDGE_LIVENESS], NOT_EXERCISED);
	EQUAL(result.check.verdict[JUDGE_PROGRESS], NOT_EXERCISED);
	parse(raft3, "run: {duration: 1s, safety_only: true}\nbugs: [raft.acks-before-durable]\n");
	run_seed(1);
	EQUAL(result.verdict, VIOLATED);
	parse(raft3, "run: {duration: 1s, safety_only: true}\n");
	run_seed(1);
	CU_ASSERT(result.final_reads.keys > 0 && result.final_reads.unread == 0);
	close_theatres();
}

static void heal_events_ends_the_faults_early(void)
{
	open_theatres();
	parse(raft3, "run: {duration: 1h, heal_events: 2000}\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(result.healed > 0 && result.healed < 10 * SECOND);
	CU_ASSERT(result.events >= 2000 && result.events < 4000);
	close_theatres();
}

/* ---- Defects that sampling found ------------------------------------------------------------- */

static void multipaxos_changes_voters_with_its_largest_window(void)
{
	open_theatres();
	parse("protocol: multipaxos, nodes: 3, voters: 2, app: kv, options: {window: 65536}",
	      "workload: {clients: 1, think: 200ms}\nrun: {duration: 1s}\n"
	      "faults: [{at: 500ms, admit: n3}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	EQUAL(theatre_world(here)->groups[0].voters.set, 7);
	close_theatres();
}

static void transactions_that_need_a_dead_node_are_no_progress_violation(void)
{
	open_theatres();
	parse("protocol: threepc, nodes: 3, app: bank",
	      "workload: {clients: 2, rate: 5/s, arrival: poisson, keys: 6, timeout: 500ms}\n"
	      "run: {duration: 30s}\nfaults: [{at: 3s, crash: n3}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	close_theatres();
}

/* n4 is no voter of the log, so losing its disk and one voter leaves a quorum. */
static void a_layered_group_needs_only_the_quorum_of_its_log(void)
{
	shell_begin();
	shell_file("a.yaml",
		   "scenario: 1\nname: a\nrun: {duration: 1s, heal_mode: core, seeds: 1..6}\n"
		   "cluster:\n"
		   "  - {group: log, protocol: multipaxos, nodes: 4, voters: 3, app: none}\n"
		   "  - {group: top, protocol: counter, on: log, app: register}\n"
		   "faults: [{at: 500ms, wipe: n4, for: 10ms}]\n");
	EQUAL(shell("$ORDEAL run a.yaml --no-plots --jobs 1"), 0);
	shell_end();
}

/* A follower with a fast clock would depose a leader with a slow one for ever. */
static void drift_that_defeats_the_heartbeat_is_mistuned(void)
{
	unsigned defeated = 0, checked = 0;

	open_frames("raft");
	for (uint64_t seed = 1; seed <= 3000; seed++) {
		struct sample *sample = sample_new(frames[0], frames[0], seed);
		const struct scenario *sampled = sample_scenario(sample);
		const struct raft_options *options = sampled->groups[0].options;
		const int64_t drift = sampled->drift_ppm;

		if (sampled->groups[0].nodes > 1 &&
		    options->heartbeat / 1000 * (1000000 + drift) >
			    options->election_timeout[0] / 1000 * (1000000 - drift)) {
			defeated++;
			CU_ASSERT(sampled->safety_only);
		} else {
			checked += drift && !sampled->safety_only;
		}
		sample_free(sample);
	}
	CU_ASSERT(defeated > 0 && checked > 500);
	close_frames();
}

CU_TestInfo sampler_tests[] = {
	{"the text of a sample gives the same run", the_text_of_a_sample_gives_the_same_run},
	{"samples reach the extremes", samples_reach_the_extremes},
	{"the samples of each pattern are valid", the_samples_of_each_pattern_are_valid},
	{"most runs are light, and patterns suit the protocol",
	 most_runs_are_light_and_patterns_suit_the_protocol},
	{"each protocol gets quiet periods after the heal", each_protocol_gets_quiet_periods},
	{"a synchronous protocol gets a timely network",
	 a_synchronous_protocol_gets_a_timely_network},
	{"samples stay within what can be decided", samples_stay_within_what_can_be_decided},
	{"layers run on every log, and routers ask every store",
	 layers_run_on_every_log_and_routers_ask_every_store},
	{"fixed keys keep their values", fixed_keys_keep_their_values},
	{"an explicit strategy applies to every run", an_explicit_strategy_applies_to_every_run},
	{"a plug-in declares its clusters", a_plugin_declares_its_clusters},
	{"safety_only skips liveness but not safety", safety_only_skips_liveness_but_not_safety},
	{"heal_events ends the faults early", heal_events_ends_the_faults_early},
	{"Multi-Paxos changes voters with its largest window",
	 multipaxos_changes_voters_with_its_largest_window},
	{"transactions that need a dead node are no progress violation",
	 transactions_that_need_a_dead_node_are_no_progress_violation},
	{"a layered group needs only the quorum of its log",
	 a_layered_group_needs_only_the_quorum_of_its_log},
	{"some runs look for latent damage", some_runs_look_for_latent_damage},
	{"drift that defeats the heartbeat is mistuned",
	 drift_that_defeats_the_heartbeat_is_mistuned},
	CU_TEST_INFO_NULL,
};

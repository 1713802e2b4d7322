/* Ordeal's own requests neither help nor block a system, and a load must not starve a type. The
 * systems are built-in protocols whose handling of requests is changed. */
#include "sim/check/rules.h"
#include "sim/results/metrics/judgement.h"
#include "sim/sampler/sampler.h"
#include "sim/scenario/workload/first_operation.h"
#include "sim/search/frames.h"
#include "sim/world/guard/guard.h"
#include "sim/world/kernel.h"
#include "tests/contended.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

#define OWN_MS INT64_C(1000000)

/* ---- Changed protocols ----------------------------------------------------------------------- */

typedef void request_handler(struct env *, void *, const struct request *);

static enum denial { DENY_SILENTLY, DENY_FOR_NOW, DENY_BY_REFUSAL, DENIALS } denial;
static enum request_kind denied_kind;
static nanoseconds lock_time;

static struct server_memory {
	bool is_cold;
	nanoseconds locked_until;
	request_id last_read;
	unsigned writes, held_count;
	struct held_read {
		struct request request;
		uint64_t command[8];
	} held[1024];
} server_memory;

static void boot_cold(struct env *env, void *state, enum boot kind)
{
	server_memory = (struct server_memory){.is_cold = env_now(env) > 100 * OWN_MS};
	original->boot(env, state, kind);
}

static void deny(struct env *env, const struct request *request)
{
	if (denial == DENY_FOR_NOW)
		env_redirect(env, request->id, env_self(env));
	else if (denial == DENY_BY_REFUSAL)
		env_refuse(env, request->id);
}

/* After a restart, one kind of request fails until the other kind arrives. */
static void needs_other_kind(struct env *env, void *state, const struct request *request)
{
	server_memory.is_cold &= request->kind == denied_kind;
	if (server_memory.is_cold)
		deny(env, request);
	else
		original->request(env, state, request);
}

/* Each request keeps a lock for a while after its response. */
static void unlocks_late(struct env *env, void *state, const struct request *request)
{
	if (env_now(env) < server_memory.locked_until) {
		env_refuse(env, request->id);
		return;
	}
	server_memory.locked_until = env_now(env) + lock_time;
	original->request(env, state, request);
}

static void holds_reads(struct env *env, void *state, const struct request *request)
{
	if (request->kind != REQUEST_READ || env_log_durable(env) == env_log_last(env)) {
		original->request(env, state, request);
	} else if (denial != DENY_SILENTLY) {
		deny(env, request);
	} else {
		struct held_read *read = &server_memory.held[server_memory.held_count++];

		ORDEAL_ASSERT(env, server_memory.held_count <= 1024 &&
					   request->size <= sizeof(read->command));
		read->request = *request;
		read->request.command = memcpy(read->command, request->command, request->size);
	}
}

static void release_reads(struct env *env, void *state, void *unused)
{
	if (!server_memory.held_count)
		return;
	original->request(env, state, &server_memory.held[--server_memory.held_count].request);
	env_later(env, release_reads, unused);
}

static void releases_after_each_sync(struct env *env, void *state, ticket_t ticket)
{
	original->durable(env, state, ticket);
	release_reads(env, state, NULL);
}

static void releases_when_idle(struct env *env, void *state, ticket_t ticket)
{
	original->durable(env, state, ticket);
	if (env_log_durable(env) == env_log_last(env))
		release_reads(env, state, NULL);
}

/* Admits one write at a time. */
static void has_short_queue(struct env *env, void *state, const struct request *request)
{
	if (request->kind == REQUEST_READ || env_log_durable(env) == env_log_last(env))
		original->request(env, state, request);
	else
		deny(env, request);
}

static void drops_one_write(struct env *env, void *state, const struct request *request)
{
	if (request->kind == REQUEST_READ || ++server_memory.writes != 30)
		original->request(env, state, request);
}

static uint64_t role_with_syncs(const struct env *env, const void *state)
{
	return env_log_durable(env) < env_log_last(env) ? 2
							: original->inspectors[0].get(env, state);
}

static void change_server(const char *settings, request_handler *handler)
{
	parse(single, settings);
	replace();
	changed.boot = boot_cold;
	changed.request = handler;
}

/* ---- Tests ----------------------------------------------------------------------------------- */

static void restart_before(const char *first)
{
	char text[300];

	snprintf(text, sizeof(text),
		 "workload: {clients: 3, operations: 30, keys: 2, timeout: 200ms}\n"
		 "run: {duration: 1s, first_operation: %s}\nfaults: [{at: 900ms, crash: n1, for: "
		 "1ms}]\n",
		 first);
	change_server(text, needs_other_kind);
	run_seed(samples_seed(1));
}

static void no_other_type_helps_the_first_operation(void)
{
	open_theatres();
	for (denial = 0; denial < DENIALS; denial++)
		for (unsigned reads = 0; reads < 2; reads++) {
			denied_kind = reads ? REQUEST_READ : REQUEST_WRITE;
			restart_before(reads ? "read" : "write");
			EQUAL(result.verdict, VIOLATED);
			EQUAL(judges[result.check.first.judge].part_of, PART_OF_LIVE);
			restart_before(reads ? "cas" : "read");
			EQUAL(result.verdict, HOLDS);
		}
	close_theatres();
}

static void a_refusal_must_last_through_idle_time(void)
{
	static const nanoseconds times[] = {30 * OWN_MS, 100 * OWN_MS, 1000000 * OWN_MS};

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		lock_time = times[i];
		change_server("run: {duration: 1s, strict: true}\n", unlocks_late);
		run_seed(samples_seed(1));
		EQUAL(result.verdict, i < 2 ? HOLDS : VIOLATED);
	}
	close_theatres();
}

/* The dense load ends before or after the bound of `progress`. */
static void run_dense_load(unsigned duration_ms, void (*durable)(struct env *, void *, ticket_t))
{
	char text[400];

	snprintf(text, sizeof(text),
		 "disk: {sync: 25ms}\nrun: {duration: %ums, waive: [request-slow]}\n"
		 "workload: {clients: 3, keys: 64, timeout: 200ms, patience: 0s, arrival: "
		 "constant,\n"
		 "  rate: [{at: 0s, rate: 20/s}, {at: 4s, rate: 400/s}], mix: {read: 15%%, write: "
		 "85%%}}\n",
		 4000 + duration_ms);
	change_server(text, holds_reads);
	changed.durable = durable;
	run_seed(samples_seed(1));
}

static void writes_must_not_starve_reads(void)
{
	open_theatres();
	for (unsigned duration_ms = 500; duration_ms <= 4000; duration_ms *= 8) {
		for (denial = 0; denial < DENIALS; denial++) {
			run_dense_load(duration_ms, releases_when_idle);
			EQUAL(result.verdict, VIOLATED);
			EQUAL(result.check.first.judge, JUDGE_PROGRESS);
		}
		denial = DENY_SILENTLY;
		run_dense_load(duration_ms, releases_after_each_sync);
		EQUAL(result.verdict, HOLDS);
	}
	close_theatres();
}

static nanoseconds previous_request;
static enum request_kind starved_kind;

/* It serves one kind of request only after an idle time. */
static void starves_one_kind(struct env *env, void *state, const struct request *request)
{
	const bool is_loaded = env_now(env) - previous_request < 150 * OWN_MS;

	previous_request = env_now(env);
	if (is_loaded && request->kind == starved_kind)
		env_redirect(env, request->id, env_self(env));
	else
		original->request(env, state, request);
}

/* In the first case, the leader commits five entries per second, and has a backlog of sessions. */
static void only_writes_may_lack_sessions(void)
{
	static const struct {
		const char *options;
		unsigned reads; /* In percent. */
		bool starves;
	} cases[] = {{"sessions: 1, batch: 1, pipeline: 1", 50, false},
		     {"sessions: 1", 100, true},
		     {"sessions: 10", 50, true}};
	char cluster[200], lines[300];

	open_theatres();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(cluster, sizeof(cluster),
			 "%s, options: {election_timeout: 600ms..1200ms, %s}", raft3,
			 cases[i].options);
		snprintf(lines, sizeof(lines),
			 "network: {default: {latency: 100ms}}\nrun: {duration: 6s}\n"
			 "workload: {clients: 10, rate: 15/s, arrival: constant, keys: 30,\n"
			 "  timeout: 4s, mix: {read: %u%%, write: %u%%}}\n",
			 cases[i].reads, 100 - cases[i].reads);
		parse(cluster, lines);
		replace();
		changed.request = cases[i].starves ? starves_one_kind : original->request;
		starved_kind = cases[i].reads == 100 ? REQUEST_READ : REQUEST_WRITE;
		for (unsigned sample = 0; sample < samples_count(1, 4, 30); sample++) {
			previous_request = 0;
			run_seed(samples_seed(sample));
			EQUAL(result.verdict == VIOLATED, cases[i].starves);
		}
	}
	close_theatres();
}

static void a_full_queue_may_miss_a_rare_type(void)
{
	uint64_t repetitions = 0;

	open_theatres();
	denial = DENY_FOR_NOW;
	change_server(
		"disk: {sync: 40ms}\nrun: {duration: 1s}\n"
		"workload: {clients: 1, keys: 64, timeout: 200ms, backoff: 50ms, rate: 1500/s,\n"
		"  arrival: poisson, mix: {read: 59.5%, write: 40%, cas: 0.5%}}\n",
		has_short_queue);
	for (unsigned seed = 1; seed <= 12; seed++) {
		run_seed(samples_seed(seed));
		EQUAL(result.verdict, HOLDS);
		repetitions += result.repetitions;
	}
	CU_ASSERT(repetitions > 0);
	close_theatres();
}

/* The leader refuses the retry of the last read, which it is still serving. */
static void refuses_retries(struct env *env, void *state, const struct request *request)
{
	const bool is_served = request->kind == REQUEST_READ && process_of(env)->leads;

	if (is_served && request->id <= server_memory.last_read)
		env_refuse(env, request->id);
	else
		original->request(env, state, request);
	if (is_served)
		server_memory.last_read = request->id;
}

static void a_retry_does_not_block_a_final_read(void)
{
	open_theatres();
	parse(raft3, "network: {default: {latency: 30ms}}\nrun: {duration: 1s}\n"
		     "workload: {clients: 1, keys: 1, think: 50ms, patience: 1ms, mix: {read: 10%, "
		     "write: 90%}}\n");
	replace();
	changed.boot = boot_cold;
	changed.request = refuses_retries;
	run_seed(samples_seed(1));
	CU_ASSERT(result.final_reads.keys > 0);
	EQUAL(result.final_reads.unread, 0);
	EQUAL(result.verdict, HOLDS);
	close_theatres();
}

static void another_role_of_the_leader_is_no_election(void)
{
	const char *roles[] = {"recovering", "leader", "syncing", NULL};

	open_theatres();
	change_server("run: {duration: 3s, strict: true}\n", drops_one_write);
	changed.inspectors = (const struct inspector[]){{"role", role_with_syncs, roles}, {0}};
	changed.observes = (const unsigned[]){SAW_TERM_ENTERED, SAW_COMMIT_ADVANCED,
					      SAW_READ_SERVED, OBSERVATION_COUNT};
	run_seed(samples_seed(1));
	EQUAL(theatre_world(here)->elections, 1);
	EQUAL(result.verdict, UNKNOWN);
	roles[2] = "candidate";
	run_seed(samples_seed(1));
	CU_ASSERT(theatre_world(here)->elections > 1);
	close_theatres();
}

/* The first requests and the election all happen at time 0. */
static void a_request_that_is_lost_at_the_start_is_not_dropped(void)
{
	open_theatres();
	parse(single, "network: {default: {latency: 1ms, loss: 20%}}\ndisk: {sync: 0s}\n"
		      "workload: {clients: 1, think: 0s, operations: 1, patience: 0s}\nrun: "
		      "{duration: 2s}\n");
	for (unsigned seed = 1; seed <= 40; seed++) {
		run_seed(samples_seed(seed));
		EQUAL(obligations_entry(&result.obligations, OBLIGATION_REQUEST_ANSWERED, "")
			      ->missed,
		      0);
	}
	close_theatres();
}

static void ignores_all(struct env *env, void *state, const struct request *request)
{
	(void)env, (void)state, (void)request;
}

/* A round trip outlasts the timeout of ZAB, but no message outlasts that of the layer. */
static void an_endless_election_drops_no_request(void)
{
	static const char text[] =
		"scenario: 1\nname: s\n"
		"cluster: [{group: log, protocol: zab, nodes: 2, app: none},\n"
		"  {group: top, protocol: counter, app: register, 'on': log}]\n"
		"network: {links: [{from: n2, to: n1, latency: 550ms}]}\n"
		"workload: {clients: 1, operations: 1, starts: 1s, patience: 0s, timeout: 20s}\n"
		"run: {duration: 9s, safety_only: true, probe_keys: 0, strict: true,\n"
		"  waive: [request-slow]}\n"
		"expect: [linearizable]\nregression: {finding: "
		"counter/unknown/request-unanswered}\n";
	static struct judgement judgement;
	static struct metrics metrics;

	open_theatres();
	scenario = contended_parse("s", text, strlen(text), &(struct complaints){0});
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	run_seed(samples_seed(1));
	EQUAL(theatre_world(here)->elections, 0);
	EQUAL(result.verdict, HOLDS);
	judge_run(scenario, &result, &metrics, &judgement);
	EQUAL(judgement.outcome[0], NOT_JUDGED);
	scenario->link_count = 0;
	changed = *scenario->groups[1].protocol;
	changed.request = ignores_all;
	scenario->groups[1].protocol = &changed;
	run_seed(samples_seed(1));
	EQUAL(result.verdict, UNKNOWN);
	close_theatres();
}

static bool is_known(void *context, const struct violation *violation)
{
	*(bool *)context |= violation->judge == JUDGE_CONVERGENCE;
	return true;
}

/* The leader logs an entry for each request, but responds to none. */
static void responds_to_nothing(struct env *env, void *state, const struct request *request)
{
	struct world *world = process_of(env)->world;

	(void)state, (void)request;
	if (world_leader(world, 0) == env_self(env))
		env_log_append(env, process_of(env)->term, NULL, 0);
}

static void the_last_probes_may_replicate_after_a_known_violation(void)
{
	bool has_diverged = false;

	open_theatres();
	parse(raft3, "network: {default: {latency: 'uniform(5ms, 20ms)'}}\nrun: {duration: 1s}\n");
	replace();
	changed.request = responds_to_nothing;
	for (unsigned seed = 1; seed <= 8; seed++)
		run_scenario(here, scenario,
			     &(struct run_options){.seed = samples_seed(seed),
						   .goes_on = is_known,
						   .goes_on_context = &has_diverged},
			     &result);
	CU_ASSERT(!result.settled);
	CU_ASSERT(world_process(theatre_world(here), 0)->applied > 100);
	CU_ASSERT(!has_diverged);
	close_theatres();
}

static bool is_broken;

/* Each request costs more than a protocol timeout from 1 s to 2 s. */
static void burns_cpu(struct env *env, void *state, const struct request *request)
{
	if (env_now(env) > 1000 * OWN_MS && (is_broken || env_now(env) < 2000 * OWN_MS))
		env_charge_cpu(env, 2 * scenario_patience(scenario));
	if (env_now(env) < 1000 * OWN_MS || !is_broken)
		original->request(env, state, request);
}

static void postpones(struct env *env, void *state, const struct request *request)
{
	if (env_now(env) > 1000 * OWN_MS && (is_broken || env_now(env) < 9000 * OWN_MS))
		env_redirect(env, request->id, env_self(env));
	else
		original->request(env, state, request);
}

/* Ordeal sends fewer probes to a congested cluster, which must still serve one. */
static void congestion_excuses_no_silence(void)
{
	open_theatres();
	for (unsigned i = 0; i < 4; i++) {
		is_broken = i % 2;
		parse(i < 2 ? single : "protocol: twopc, nodes: 3, app: kv",
		      "workload: {clients: 2, rate: 10/s, arrival: constant, timeout: 1s}\n"
		      "run: {duration: 1300ms, waive: [request-slow]}\n");
		replace();
		changed.request = i < 2 ? burns_cpu : postpones;
		run_seed(samples_seed(1));
		EQUAL(result.verdict, is_broken ? VIOLATED : HOLDS);
	}
	close_theatres();
}

static void syncs_each_request(struct env *env, void *state, const struct request *request)
{
	(is_broken ? drops_one_write : original->request)(env, state, request);
	env_sync(env, NULL);
}

/* The server is blocked at most arrivals, but no request waits for a protocol timeout. */
static void a_short_wait_in_the_inbox_excuses_no_dropped_request(void)
{
	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		is_broken = i;
		change_server(
			"disk: {sync: 2ms}\nrun: {duration: 2s, strict: true}\n"
			"workload: {clients: 4, think: 0s, mix: {write: 100%}, timeout: 1s}\n",
			syncs_each_request);
		changed.library = true;
		run_seed(samples_seed(1));
		EQUAL(result.verdict == HOLDS, !is_broken);
		EQUAL(obligations_total(&result.obligations, OBLIGATION_REQUEST_ANSWERED).missed >
				      0 ||
			      result.check.violated,
		      is_broken);
	}
	close_theatres();
}

static void a_search_sends_each_type_first_and_has_dense_loads(void)
{
	static struct scenario *frames[FRAMES_MAX];
	int count = frames_add("raft", frames, 0);
	unsigned firsts = 0, mix = 1U << OPERATIONS_MAX, dense = 0;

	guard_open();
	for (unsigned number = 1; number <= 1000; number++) {
		struct sample *sample = sample_new(frames[0], frames[0], samples_seed(number));
		const struct scenario *run = sample_scenario(sample);
		const struct workload_setup *load = &run->workload;

		firsts |= 1U << scenario_first_operation(run);
		for (unsigned type = 0; type < OPERATIONS_MAX; type++)
			mix |= (unsigned)(load->weight[type] != 0) << type;
		dense += load->arrival == ARRIVAL_CONSTANT && !load->operations &&
			 run->nemesis_count <= 1 &&
			 4 * load->interval < distribution_p99(&run->link.latency) &&
			 run->heal > load->starts + scenario_patience(run) && !run->safety_only &&
			 !run->delay_after_heal;
		sample_free(sample);
	}
	guard_close();
	EQUAL(firsts, mix);
	CU_ASSERT(dense > 0);
	while (count > 0)
		scenario_free(frames[--count]);
}

CU_TestInfo own_requests_tests[] = {
	{"no other type helps the first operation", no_other_type_helps_the_first_operation},
	{"a refusal must last through idle time", a_refusal_must_last_through_idle_time},
	{"writes must not starve reads", writes_must_not_starve_reads},
	{"only writes may lack sessions", only_writes_may_lack_sessions},
	{"a full queue may miss a rare type", a_full_queue_may_miss_a_rare_type},
	{"a retry does not block a final read", a_retry_does_not_block_a_final_read},
	{"another role of the leader is no election", another_role_of_the_leader_is_no_election},
	{"a request that is lost at the start is not dropped",
	 a_request_that_is_lost_at_the_start_is_not_dropped},
	{"an endless election drops no request", an_endless_election_drops_no_request},
	{"the last probes may replicate after a known violation",
	 the_last_probes_may_replicate_after_a_known_violation},
	{"congestion excuses no silence", congestion_excuses_no_silence},
	{"a short wait in the inbox excuses no dropped request",
	 a_short_wait_in_the_inbox_excuses_no_dropped_request},
	{"a search sends each type first, and has dense loads",
	 a_search_sends_each_type_first_and_has_dense_loads},
	CU_TEST_INFO_NULL,
};

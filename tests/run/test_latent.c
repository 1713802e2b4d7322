/* The leader rotation and the membership probe. The suite `awkward_systems` has the other kinds of
 * system. */
#include "sim/check/rules.h"
#include "sim/faults/probes.h"
#include "sim/results/metrics/metrics.h"
#include "sim/run/written.h"
#include "sim/world/world.h"
#include "tests/run/stage.h"

#define CHANGING "protocol: raft, nodes: 4, voters: 3, app: register, options: {membership: single}"
#define FAILOVER "faults: [{at: 600ms, isolate: leader, for: 800ms}]\n"
#define STEPS    "leader_rotations: 6, probe_membership: true"

static unsigned late_faults(void)
{
	return faults_count(theatre_world(here)) - faults_count_measured(theatre_world(here));
}

static uint64_t nodes_that_served_probes(void)
{
	struct world *world = theatre_world(here);
	uint64_t nodes = 0;

	for (size_t i = history_count(world); !history_at(world, --i)->final;)
		if (history_at(world, i)->type == HISTORY_OK)
			nodes |= UINT64_C(1) << history_at(world, i)->server;
	return nodes;
}

static const struct obligation *rotation_evidence(void)
{
	return obligations_entry(&result.obligations, OBLIGATION_FAULT_EFFECT,
				 "run.leader_rotations");
}

static void every_voter_leads(void)
{
	/* Among equal logs, ZAB elects the highest ID. */
	const char *const clusters[] = {raft3, "protocol: raft, nodes: 5, app: register",
					"protocol: zab, nodes: 5, app: register"};

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		const unsigned nodes = i ? 5 : 3;

		parse(clusters[i], "run: {duration: 1s, leader_rotations: 4, strict: true}\n");
		for (unsigned seed = 1; seed <= 10; seed++) {
			run_seed(seed);
			EQUAL(result.verdict, HOLDS);
			EQUAL(nodes_that_served_probes(), first_bits(nodes));
			CU_ASSERT(nodes > 3 || late_faults() == 2);
			EQUAL(rotation_evidence()->met, nodes - 1);
		}
	}
	close_theatres();
}

/* In a cluster of five, each election has four candidates unless the rotation excludes some. */
static void a_restarted_node_leads_early(void)
{
	open_theatres();
	parse("protocol: raft, nodes: 5, app: register",
	      "faults: [{at: 500ms, crash: n4, for: 10ms}]\nrun: {duration: 1s, leader_rotations: "
	      "2}\n");
	for (unsigned seed = 1; seed <= 20; seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		CU_ASSERT(nodes_that_served_probes() >> 3 & 1);
	}
	close_theatres();
}

static void no_spare_node_means_no_rotation(void)
{
	const char *const clusters[] = {single, "protocol: raft, nodes: 2, app: register",
					"protocol: twopc, nodes: 3, app: kv", raft3};

	open_theatres();
	for (unsigned i = 0; i < 4; i++) {
		parse(clusters[i], "run: {duration: 1s}\n");
		scenario->heal_mode = clusters[i] == raft3 ? HEAL_CORE : HEAL_ALL;
		run_seed(1);
		const uint64_t fingerprint = result.fingerprint;

		scenario->leader_rotations = 3;
		run_seed(1);
		EQUAL(result.fingerprint, fingerprint);
		EQUAL(rotation_evidence()->missed, 1);
	}
	close_theatres();
}

static void rotation_respects_the_fault_model(void)
{
	static const unsigned kinds[] = {FAULT_PARTITION, FAULT_PAUSE, FAULT_CRASH, FAULT_KINDS};

	open_theatres();
	for (unsigned i = 0; i < 4; i++) {
		parse(raft3, "run: {duration: 1s, leader_rotations: 2}\n");
		replace();
		changed.survives.succumbs_to_cuts = i > 0;
		changed.survives.succumbs_to_pauses = i > 1;
		changed.survives.forgets_on_restart = i > 2;
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		EQUAL(late_faults() ? faults_fault(theatre_world(here), 0)->kind : FAULT_KINDS,
		      kinds[i]);
	}
	close_theatres();
}

static void steps_replay_and_leave_the_metrics(void)
{
	open_theatres();
	parse(CHANGING, FAILOVER "run: {duration: 2s}\n");
	run_seed(1);
	const struct run_result plain = result;

	parse(CHANGING, FAILOVER "run: {duration: 2s, " STEPS "}\n");
	run_seed(1);
	CU_ASSERT(late_faults() >= 3);
	EQUAL(result.faults_fired, 1);
	EQUAL(result.leader_changes, plain.leader_changes);
	EQUAL(result.counters.sent, plain.counters.sent);
	EQUAL(result.final_reads.operations, plain.final_reads.operations);
	EQUAL(metrics_end(&result), metrics_end(&plain));
	const uint64_t fingerprint = result.fingerprint;
	char *text = scenario_written(theatre_world(here), scenario, 1);

	scenario_free(scenario);
	scenario = scenario_parse("saved", text, strlen(text), &(struct complaints){0});
	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	run_seed(1);
	EQUAL(result.fingerprint, fingerprint);
	close_theatres();
}

static enum { NEVER, AFTER_FAILOVER, ALWAYS, REMOVALS, FOR_A_WHILE, REFUSALS } refuses;

static void refusing_request(struct env *env, void *state, const struct request *request)
{
	const struct inspector *term = original->inspectors;
	uint64_t voters = 0;

	while (strcmp(term->name, "term") != 0)
		term++;
	if (request->kind == REQUEST_VOTERS)
		memcpy(&voters, request->command, sizeof(voters));
	const bool failed_over = term->get(env, state) > 1;
	const bool refused[] = {[AFTER_FAILOVER] = failed_over,
				[ALWAYS] = true,
				[REMOVALS] = count_bits(voters) < 3,
				[FOR_A_WHILE] = failed_over && env_now(env) < 9000000000};

	if (voters && refused[refuses])
		env_refuse(env, request->id);
	else
		original->request(env, state, request);
}

static void only_a_refusal_after_faults_is_a_violation(void)
{
	open_theatres();
	for (refuses = NEVER; refuses < REFUSALS; refuses++) {
		parse(CHANGING,
		      FAILOVER "run: {duration: 2s, probe_membership: true, strict: true}\n");
		replace();
		changed.request = refusing_request;
		run_seed(1);
		if (refuses == AFTER_FAILOVER) {
			EQUAL(result.check.first.rule_id, RULE_MEMBERSHIP_STUCK);
			continue;
		}
		const struct obligation *change = obligations_entry(&result.obligations,
								    OBLIGATION_FINAL_CHANGE, "");

		EQUAL(result.verdict, HOLDS);
		EQUAL(change->missed, refuses == ALWAYS);
		EQUAL(change->met, refuses != ALWAYS);
	}
	close_theatres();
}

CU_TestInfo latent_tests[] = {
	{"every voter leads and serves reads", every_voter_leads},
	{"a restarted node leads early", a_restarted_node_leads_early},
	{"a cluster without a spare node is not rotated", no_spare_node_means_no_rotation},
	{"the rotation stays within the fault model", rotation_respects_the_fault_model},
	{"the steps replay, and change no metric", steps_replay_and_leave_the_metrics},
	{"a refused change is a violation only if faults cause it",
	 only_a_refusal_after_faults_is_a_violation},
	CU_TEST_INFO_NULL,
};

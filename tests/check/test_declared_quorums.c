/* A protocol's own quorum sizes, and learners. The tests change the table of a built-in protocol.
 */
#include "protocols/registry.h"
#include "sim/sampler/sampler.h"
#include "sim/search/frames.h"
#include "sim/world/guard/contract.h"
#include "tests/contended.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

static const uint8_t half_if_even[] = {1, 2, 2, 2, 3, 3, 4, 0};
static struct scenario *frames[FRAMES_MAX];
static int frame_count;
static unsigned row;

static void begin(const char *name)
{
	for (row = 0; strcmp(protocols[row]->name, name) != 0;)
		row++;
	original = protocols[row];
	changed = *original;
	changed.members_max = 7;
	changed.flexible_quorums = false;
	protocols[row] = &changed;
	open_theatres();
}

static void end(void)
{
	while (frame_count > 0)
		scenario_free(frames[--frame_count]);
	close_theatres();
	protocols[row] = original;
}

static const struct scenario *frame(void)
{
	if (!frame_count)
		frame_count = frames_add(changed.name, frames, 0);
	CU_ASSERT_FATAL(frame_count > 0);
	return frames[0];
}

/* Runs the scenario and returns "", or else returns the reader's first error. */
static const char *run_cluster(const char *cluster, const char *rest)
{
	static struct complaints complaints;
	char text[1000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\ncluster: {protocol: %s, app: register, %s}\nrun: "
		 "{duration: 3s}\n%s",
		 changed.name, cluster, rest);
	complaints = (struct complaints){0};
	struct scenario *parsed = contended_parse("s.yaml", text, strlen(text), &complaints);

	if (!parsed)
		return complaints.list[0].text;
	run_scenario(here, parsed, &(struct run_options){.seed = 1}, &result);
	scenario_free(parsed);
	return "";
}

static bool can_be_disjoint(unsigned voters, unsigned election, unsigned commit)
{
	for (uint64_t set = 0; set <= first_bits(voters); set++)
		if (count_bits(set) >= election && count_bits(first_bits(voters) & ~set) >= commit)
			return true;
	return false;
}

static void exactly_the_disjoint_sizes_are_refused(void)
{
	char why[CONTRACT_WHY_MAX];

	begin("multipaxos");
	for (unsigned voters = 1; voters <= 7; voters++)
		for (unsigned pair = 0; pair < voters * voters; pair++) {
			uint8_t election[] = {1, 2, 2, 3, 3, 4, 4, 0},
				commit[] = {1, 2, 2, 3, 3, 4, 4, 0};
			struct protocol table = changed;

			election[voters - 1] = (uint8_t)(1 + pair / voters);
			commit[voters - 1] = (uint8_t)(1 + pair % voters);
			table.election_quorums = election;
			table.commit_quorums = commit;
			EQUAL(!contract_kept(&table, why),
			      can_be_disjoint(voters, election[voters - 1], commit[voters - 1]));
		}
	changed.commit_quorums = half_if_even;
	changed.members_max = 8;
	CU_ASSERT_FALSE(contract_kept(&changed, why));
	CONTAINS(why, "`commit_quorums[7]` is 0; accepted: 1 to 8");
	end();
}

/* Changes to four voters and crashes two. Returns whether the others are a commit quorum. */
static bool commits_on_half(const char *voters)
{
	CU_ASSERT_STRING_EQUAL(run_cluster(voters,
					   "workload: {clients: 1, rate: 200/s, arrival: poisson}\n"
					   "faults: [{at: 1s, reconfigure: [n1, n2, n3, n4]}, "
					   "{at: 2s, crash: [n3, n4], for: 900ms}]\n"),
			       "");
	EQUAL(result.verdict, HOLDS);
	EQUAL(theatre_world(here)->groups[0].voters.set, 15);
	return world_is_quorum(theatre_world(here), 0, PHASE_2, 3);
}

static void the_sizes_follow_membership_changes(void)
{
	begin("multipaxos");
	CU_ASSERT_FALSE(commits_on_half("nodes: 5, leader: n1"));
	changed.commit_quorums = half_if_even;
	CU_ASSERT(commits_on_half("nodes: 5, leader: n1"));
	CU_ASSERT(commits_on_half("nodes: 5, voters: 3, leader: n1"));
	CU_ASSERT_STRING_EQUAL(run_cluster("nodes: 4, quorums: 'sizes(3, 2)'", ""), "");
	CONTAINS(run_cluster("nodes: 4, quorums: 'sizes(2, 3)'", ""), "the sizes that it declares");
	CONTAINS(run_cluster("nodes: 4, quorums: majorities", ""), "the sizes that it declares");
	end();
}

/* Raft elects with its commit quorum, so it breaks the declared election quorum. */
static void small_commits_do_not_excuse_small_elections(void)
{
	begin("raft");
	changed.commit_quorums = half_if_even;
	CU_ASSERT_STRING_EQUAL(
		run_cluster("nodes: 4", "faults: [{at: 0s, crash: [n3, n4], for: 2s}]\n"), "");
	EQUAL(result.verdict, VIOLATED);
	end();
}

/* Returns the set of the sampled numbers of learners. */
static uint64_t sampled_learners(void)
{
	uint64_t counts = 0;

	for (uint64_t seed = 0; seed < 200; seed++) {
		struct sample *sample = sample_new(frame(), frame(), seed);
		const struct cluster_group *group = &sample_scenario(sample)->groups[0];

		counts |= (uint64_t)1 << (group->voters ? group->nodes - group->voters : 0);
		EQUAL(group->quorums.kind, MAJORITIES);
		sample_free(sample);
	}
	return counts;
}

static void learners_need_a_declaration(void)
{
	begin("multipaxos");
	changed.changes_voters = false;
	changed.declare = NULL;
	EQUAL(sampled_learners(), 1);
	CONTAINS(run_cluster("nodes: 4, voters: 3", ""), "multipaxos does not support learners");
	changed.learners = true;
	CU_ASSERT(sampled_learners() > 7);
	changed.learners_max = 2;
	EQUAL(sampled_learners(), 7);
	CU_ASSERT_STRING_EQUAL(run_cluster("nodes: 5, voters: 3", ""), "");
	CONTAINS(run_cluster("nodes: 5, voters: 2", ""),
		 "at most 2 learners; accepted: at least 3");
	end();
}

static unsigned most_learners, requests;

static void count_learners(struct env *env, void *state, const struct request *request)
{
	if (request->kind == REQUEST_VOTERS) {
		const process_id *members;
		uint64_t voters;

		memcpy(&voters, request->command, sizeof(voters));
		const unsigned learners = env_members(env, 0, &members) - count_bits(voters);

		most_learners = learners > most_learners ? learners : most_learners;
		requests++;
	}
	original->request(env, state, request);
}

static void sampled_changes_respect_the_limit(void)
{
	begin("multipaxos");
	changed.learners_max = 1;
	changed.request = count_learners;
	for (unsigned seed = 0; seed < samples_count(60, 600, 6000); seed++)
		run_scenario(here, frame(), &(struct run_options){.seed = samples_seed(seed)},
			     &result);
	CU_ASSERT(requests > 10);
	EQUAL(most_learners, 1);
	end();
}

static void declared_sizes_cause_no_false_alarm(void)
{
	begin("multipaxos");
	changed.commit_quorums = half_if_even;
	for (unsigned seed = 0; seed < samples_count(40, 1000, 10000); seed++) {
		run_scenario(here, frame(), &(struct run_options){.seed = samples_seed(seed)},
			     &result);
		EQUAL(result.verdict, HOLDS);
	}
	end();
}

CU_TestInfo declared_quorums_tests[] = {
	{"exactly the sizes that allow disjoint quorums are refused",
	 exactly_the_disjoint_sizes_are_refused},
	{"the sizes follow membership changes", the_sizes_follow_membership_changes},
	{"small commit quorums do not excuse small elections",
	 small_commits_do_not_excuse_small_elections},
	{"learners are sampled and accepted only as declared", learners_need_a_declaration},
	{"sampled membership changes respect the limit on learners",
	 sampled_changes_respect_the_limit},
	{"declared sizes cause no false alarm", declared_sizes_cause_no_false_alarm},
	CU_TEST_INFO_NULL,
};

/* Paxos Commit, driven by hand: what it costs, and who need not wait for whom. */
#include "sim/world/kernel.h" /* first: it brings a header that minds our macros */

#include "protocols/paxoscommit/paxoscommit.h"
#include "tests/protocols/cluster.h"

enum { MEMBERS = 5 };
static struct paxoscommit_options options;

/* Of two-phase commit, whose names are the same; it presumes abort. */
static const struct {
	struct commit_options shared;
	int64_t presumes, termination, heuristic, guesses_after;
} twopc_options = {.shared.work = {.timeout = {100 * MS, 100 * MS}},
		   .presumes = 1,
		   .guesses_after = 5};

static void of_transactions(struct setup *setup)
{
	bool twopc = !strcmp(setup->groups[0].protocol->name, "twopc");

	setup->groups[0].options = twopc ? (const void *)&twopc_options : &options;
	setup->parts = true;
	setup->foreign = false;
}

/* Transactions are asked of member 0, and acceptors are the first 2F + 1. */
static struct cluster *open_with_faults(unsigned faults)
{
	options = (struct paxoscommit_options){.shared.work = {.timeout = {100 * MS, 100 * MS}},
					       .faults = faults};
	struct cluster *at = cluster_open_with("paxoscommit", MEMBERS, of_transactions);

	cluster_run(at, 10 * MS);
	return at;
}

static const uint64_t keys[] = {0, 1, 2, 3, 4}; /* of members 0, 1, 2, 3, 4 */

static bool done(const struct cluster *at, request_id id)
{
	const struct answer *told = cluster_told(at, id);

	return told && told->kind == MESSAGE_ANSWER && told->told.matched;
}

static uint64_t in_doubt(struct cluster *at)
{
	uint64_t count = 0;

	for (process_id id = 0; id < MEMBERS; id++)
		if (world_process(at->world, id)->status == UP)
			count += cluster_see(at, id, "in_doubt");
	return count;
}

/* How many members have decided so. */
static unsigned decided(const struct cluster *at, bool commit)
{
	uint64_t who = 0;
	unsigned count = 0;

	for (unsigned i = 0; i < at->seen_count; i++)
		if (at->seen[i].what == SAW_TXN_DECIDED && at->seen[i].b == commit)
			who |= (uint64_t)1 << at->seen[i].who;
	for (; who; who &= who - 1)
		count++;
	return count;
}

/* ---- What it costs --------------------------------------------------------------------------- */

/* Messages of that type from one member to another; of no type: none. */
static unsigned sent(const struct cluster *at, const char *name)
{
	const struct world *world = at->world;
	const struct message_type *types = at->setup.groups[0].protocol->messages;
	unsigned type = 0, count = 0;

	while (types[type].name && strcmp(types[type].name, name) != 0)
		type++;
	for (unsigned link = 0; types[type].name && link < MEMBERS * MEMBERS; link++)
		count += world->ordinals[link * world->type_count + type];
	return count;
}

static unsigned sent_to_commit(const struct cluster *at)
{
	static const char *const names[] = {"Prepare", "Vote",    "Phase1a", "Phase1b",
					    "Phase2a", "Phase2b", "Decision"};
	unsigned count = 0;

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		count += sent(at, names[i]);
	return count;
}

static void commit(struct cluster *at, const uint64_t *of, unsigned participants)
{
	request_id id = cluster_ask_parts(at, 0, WRITE, of, participants, 7);

	cluster_run(at, 50 * MS);
	CU_ASSERT(done(at, id));
	EQUAL(in_doubt(at), 0);
}

/* GL 5: one acceptor, on the coordinator's node, is a coordinator that writes down what it heard.
 * Acknowledgements are not counted: what they are good for costs nothing here. */
static void without_faults_to_survive_it_is_two_phase_commit(void)
{
	for (unsigned first = 0; first < 2; first++) /* does the coordinator take part? */
		for (unsigned n = 1; n < MEMBERS; n++) {
			struct cluster *at = open_with_faults(0);

			commit(at, keys + first, n);
			unsigned messages = sent_to_commit(at);

			EQUAL(sent(at, "Prepare"), n - !first);
			EQUAL(sent(at, "Phase2a"), n - !first);
			EQUAL(sent(at, "Decision"), n - !first);
			at = cluster_open_with("twopc", MEMBERS, of_transactions);
			cluster_run(at, 10 * MS);
			commit(at, keys + first, n);
			EQUAL(sent_to_commit(at), messages);
			EQUAL(messages, 3 * (n - !first));
		}
}

/* GL, Figure 4, with acceptors on the nodes of participants: N F + 3 N - 3 messages, and N + F + 1
 * forced writes, where votes go to F + 1 acceptors. */
static void a_commit_costs_what_the_paper_says(void)
{
	for (unsigned f = 0; f <= 2; f++)
		for (unsigned n = f + 1; n <= MEMBERS; n++) {
			struct cluster *at = open_with_faults(f);

			options.thrifty = true;
			struct counters before = at->world->counters;

			commit(at, keys, n);
			const struct counters *after = &at->world->counters;

			EQUAL(sent_to_commit(at), n * f + 3 * n - 3);
			EQUAL(after->writes - before.writes - (after->lazy - before.lazy),
			      n + f + 1);
		}
}

static void one_no_is_enough_to_abort(void)
{
	for (unsigned f = 0; f <= 2; f++) {
		struct cluster *at = open_with_faults(f);

		options.shared.work.restarts = 10;
		cluster_cost_refused(at, keys, 3);
		EQUAL(decided(at, false), 2); /* who has voted no need not be told */
	}
}

/* ---- Who waits for whom ---------------------------------------------------------------------- */

/* Three have voted, and the coordinator, who keeps none of the keys, dies before it has heard of it
 * from any acceptor. */
static struct cluster *orphaned(unsigned faults)
{
	struct cluster *at = open_with_faults(faults);

	cluster_ask_parts(at, 0, WRITE, keys + 1, 3, 7);
	cluster_run(at, 6 * MS - MS / 2);
	EQUAL(in_doubt(at), 3);
	EQUAL(decided(at, true), 0);
	world_crash_now(at->world, 0);
	return at;
}

static void nobody_waits_for_a_coordinator_that_has_died(void)
{
	struct cluster *at = orphaned(1);

	cluster_run(at, 190 * MS);
	EQUAL(in_doubt(at), 3);
	cluster_run(at, 20 * MS); /* two time-outs, and two round trips with their writes */
	EQUAL(in_doubt(at), 0);
	EQUAL(decided(at, true), 3);
	request_id read = cluster_ask_parts(at, 3, READ, keys + 1, 3, 0);

	cluster_run(at, 50 * MS);
	CU_ASSERT(done(at, read));
}

static void with_a_lone_acceptor_all_wait_for_it(void)
{
	struct cluster *at = orphaned(0);

	cluster_run(at, 3000 * MS);
	EQUAL(in_doubt(at), 3);
	world_restart(at->world, 0);
	cluster_run(at, 300 * MS);
	EQUAL(in_doubt(at), 0);
}

static void a_minority_of_acceptors_decides_nothing(void)
{
	struct cluster *at = orphaned(1);

	world_crash_now(at->world, 1);
	cluster_run(at, 3000 * MS);
	EQUAL(in_doubt(at), 2);
	EQUAL(decided(at, true) + decided(at, false), 0);
	world_restart(at->world, 1); /* it has forgotten nothing */
	cluster_run(at, 300 * MS);
	EQUAL(in_doubt(at), 0);
	EQUAL(decided(at, true), 3);
}

static void for_whom_nobody_has_heard_a_new_leader_aborts(void)
{
	struct cluster *at = open_with_faults(1);

	cluster_ask_parts(at, 0, WRITE, keys + 1, 3, 7);
	cluster_run(at, 2 * MS + MS / 2); /* all have executed */
	world_cut(at->world, 0, 3);       /* who is never asked to prepare */
	cluster_run(at, 2 * MS);
	EQUAL(in_doubt(at), 2);
	world_crash_now(at->world, 0);
	cluster_run(at, 300 * MS);
	EQUAL(in_doubt(at), 0);
	EQUAL(decided(at, true), 0);
	CU_ASSERT(decided(at, false) >= 2);
	unsigned votes = sent(at, "Phase2a");
	struct prepare *late = cluster_forge(at, 0, 1, PREPARE);

	*late = (struct prepare){.txn = txn_name(1, 1, 0), .boots = 1, .who = 0xe};
	cluster_run(at, 10 * MS);
	EQUAL(sent(at, "Phase2a"), votes); /* who has said yes says nothing else */
}

static void a_crash_of_all_leaves_a_decision_to_be_found(void)
{
	struct cluster *at = orphaned(1);

	for (process_id id = 1; id < MEMBERS; id++)
		world_crash_now(at->world, id);
	for (process_id id = 1; id < MEMBERS; id++)
		world_restart(at->world, id);
	EQUAL(in_doubt(at), 3);
	cluster_run(at, 500 * MS);
	EQUAL(in_doubt(at), 0);
	EQUAL(decided(at, true), 3);
}

/* The lone acceptor has promised all that n3 asked for, and no answer came. Then an old question of
 * n3 arrives, and is refused in favour of n3's own ballot. */
static void a_refusal_is_no_promise(void)
{
	struct cluster *at = open_with_faults(0);

	cluster_ask_parts(at, 0, WRITE, keys + 1, 2, 7);
	cluster_run(at, 5 * MS);
	world_cut(at->world, 0, 2);
	cluster_run(at, 230 * MS);
	EQUAL(decided(at, true), 2);
	EQUAL(in_doubt(at), 1);
	world_mend(at->world, 0, 2);
	struct phase_a *old = cluster_forge(at, 2, 0, PHASE_1A);

	*old = (struct phase_a){.txn = txn_name(1, 1, 0), .who = 6, .ballot = 1};
	cluster_run(at, 10 * MS);
	EQUAL(sent(at, "Refusal"), 1);
	EQUAL(in_doubt(at), 1);
	cluster_run(at, 200 * MS);
	EQUAL(in_doubt(at), 0);
	EQUAL(decided(at, false), 0);
	EQUAL(decided(at, true), 3);
}

/* The next ballot must exceed the rejecting acceptor's promise, however high its round is. */
static void a_refusal_raises_the_round_to_the_promised_one(void)
{
	struct cluster *at = open_with_faults(1);
	const struct paxoscommit *leader = world_process(at->world, 0)->state;

	for (uint64_t round = 1; round <= 100000; round *= 10) {
		*(struct phase_b *)cluster_forge(at, 1, 0, REFUSAL) = (struct phase_b){
			.txn = txn_name(1, 1, 0), .ballot = txn_name(round, 1, 4)};
		cluster_run(at, 2 * MS);
		EQUAL(leader->round, round);
	}
}

/* ---- What acceptors remember ----------------------------------------------------------------- */

static unsigned cells(const struct cluster *at)
{
	unsigned count = 0;

	for (process_id id = 0; id < MEMBERS; id++)
		count += world_process(at->world, id)->disk.cell_count;
	return count;
}

static void acceptors_forget_when_nobody_is_in_doubt(void)
{
	struct cluster *at = open_with_faults(1);

	EQUAL(cells(at), MEMBERS); /* how often each has booted */
	for (unsigned i = 0; i < 5; i++)
		commit(at, keys, 2);
	EQUAL(cells(at), MEMBERS + 3 * 5);
	cluster_run(at, 1500 * MS);
	EQUAL(cells(at), MEMBERS + MEMBERS); /* and below which name all is forgotten */
	for (unsigned type = PHASE_1A; type <= PHASE_2A; type += PHASE_2A - PHASE_1A) {
		struct phase_a *late = cluster_forge(at, 1, 0, type);

		*late = (struct phase_a){txn_name(1, 1, 0), 3, txn_name(1, 1, 1)};
		cluster_run(at, 10 * MS);
		EQUAL(cells(at), MEMBERS + MEMBERS); /* it has nothing to say to that */
	}
	uint64_t before = at->world->counters.sent;

	cluster_run(at, 5000 * MS);
	EQUAL(at->world->counters.sent, before); /* then there is silence */
}

static void acceptors_remember_while_anybody_may_ask(void)
{
	struct cluster *at = open_with_faults(1);

	cluster_ask_parts(at, 0, WRITE, keys + 1, 4, 7);
	cluster_run(at, 6 * MS + MS / 2);
	cluster_isolate(at, 4); /* who is no acceptor, and has voted */
	cluster_run(at, 3000 * MS);
	EQUAL(in_doubt(at), 1);
	cluster_rejoin(at, 4);
	cluster_run(at, 300 * MS);
	EQUAL(in_doubt(at), 0);
	EQUAL(decided(at, false), 0);
	EQUAL(decided(at, true), 5);
}

/* Member 1 votes yes, and the transaction aborts. While its rings wrap, duplicates of the Prepare
 * keep arriving. It must never propose a second value in ballot 0. */
static void a_yes_vote_is_not_reversed_after_the_rings_wrap(void)
{
	struct cluster *at = open_with_faults(0);
	struct prepare duplicate = {.boots = 1, .who = 6};
	uint64_t proposals = 0;

	cluster_cost_refused(at, keys + 1, 2);
	for (unsigned i = 0; i < at->seen_count; i++)
		if (at->seen[i].what == SAW_TXN_BEGUN)
			duplicate.txn = at->seen[i].a;
	for (unsigned i = 0; i <= OUTCOMES; i++) {
		cluster_ask_parts(at, 1, WRITE, keys + 1, 1, 7);
		cluster_run(at, 10 * MS);
		*(struct prepare *)cluster_forge(at, 0, 1, PREPARE) = duplicate;
		cluster_run(at, 3 * MS);
		proposals += world_link(at->world, 1, 0)->delivered > at->world->now - 3 * MS &&
			     world_link(at->world, 1, 0)->delivered_sort == PHASE_2A;
	}
	EQUAL(proposals, 0);
}

CU_TestInfo paxoscommit_tests[] = {
	{"without faults to survive it is two-phase commit",
	 without_faults_to_survive_it_is_two_phase_commit},
	{"a commit costs what the paper says", a_commit_costs_what_the_paper_says},
	{"one no is enough to abort", one_no_is_enough_to_abort},
	{"nobody waits for a coordinator that has died",
	 nobody_waits_for_a_coordinator_that_has_died},
	{"with a lone acceptor all wait for it", with_a_lone_acceptor_all_wait_for_it},
	{"a minority of acceptors decides nothing", a_minority_of_acceptors_decides_nothing},
	{"for whom nobody has heard a new leader aborts",
	 for_whom_nobody_has_heard_a_new_leader_aborts},
	{"a crash of all leaves a decision to be found",
	 a_crash_of_all_leaves_a_decision_to_be_found},
	{"a refusal is no promise", a_refusal_is_no_promise},
	{"a refusal raises the round to the promised one",
	 a_refusal_raises_the_round_to_the_promised_one},
	{"acceptors forget when nobody is in doubt", acceptors_forget_when_nobody_is_in_doubt},
	{"acceptors remember while anybody may ask", acceptors_remember_while_anybody_may_ask},
	{"a yes vote is not reversed after the rings wrap",
	 a_yes_vote_is_not_reversed_after_the_rings_wrap},
	CU_TEST_INFO_NULL,
};

/*
 * Canaries of the judges that sim/check/judges.c speaks for: persist-before-send, protocol-crashed,
 * no-hidden-state; and what makes a verdict.
 */
#include "tests/check/court.h"

#include "protocols/registry.h"
#include "sim/check/ledger.h"
#include "sim/world/guard/internal.h"
#include "tests/tests.h"

/* ---- persist-before-send --------------------------------------------------------------------- */

enum { TERM = 4, BALLOT = 9, CELL = 7, AT_ONCE = 0 };

static ticket_t put(struct env *env, uint64_t cell)
{
	uint64_t value = 1;

	return env_cell_put(env, cell, &value, sizeof(value));
}

static void votes_by_mail(struct world *world, bool early)
{
	struct env *env = court_begins(world, N1);
	struct court_vote *vote = early ? env_send_after(env, AT_ONCE, N2, COURT_VOTE, 0)
					: env_send(env, N2, COURT_VOTE, 0);

	vote->term = TERM;
	env_observe(env, SAW_TERM_ENTERED, TERM, 0, 0, NULL, 0);
	env_observe(env, SAW_VOTED, TERM, N2, 0, NULL, 0);
	put(env, CELL);
	court_ends(world, N1);
	court_rests(world);
}

static void a_promise_that_waits_for_the_disk_passes(void)
{
	struct world *world = court_open(3);

	votes_by_mail(world, false);
	court_acquits(world, JUDGE_PERSIST_BEFORE_SEND);
}

static void a_promise_that_leaves_before_its_write_is_durable_is_convicted(void)
{
	struct world *world = court_open(3);

	votes_by_mail(world, true);
	court_convicts(world, JUDGE_PERSIST_BEFORE_SEND, N1,
		       "n1 sent Vote to n2 before its write 1 (cell 7) was durable (last durable "
		       "write: 0) (event 1 at 0.000 s)");
}

/* Two entries are on its disk, two on their way, and a cell; it says at once what its disk has. */
static struct world *says_it_holds(uint64_t log, uint64_t cell)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "11");
	struct env *env = court_begins(world, N1);

	env_log_append(env, 1, NULL, 0);
	env_log_append(env, 1, NULL, 0);
	put(env, CELL);
	struct court_held *held = env_send_after(env, AT_ONCE, N2, COURT_HELD, 0);

	*held = (struct court_held){.log = log, .cell = cell};
	court_ends(world, N1);
	court_rests(world);
	return world;
}

static void what_is_durable_may_be_told_while_more_is_written(void)
{
	court_acquits(says_it_holds(2, CELL + 1), JUDGE_PERSIST_BEFORE_SEND);
}

static void a_log_a_cell_and_more_than_the_log_has_are_told_too_early(void)
{
	court_convicts(says_it_holds(3, CELL + 1), JUDGE_PERSIST_BEFORE_SEND, N1, "its write 3");
	court_convicts(says_it_holds(2, CELL), JUDGE_PERSIST_BEFORE_SEND, N1, "its write 5");
	court_convicts(says_it_holds(5, CELL + 1), JUDGE_PERSIST_BEFORE_SEND, N1,
		       "n1 sent Held to n2, which promises data that is not on its disk (event 5 "
		       "at 0.002 s)");
}

/* Acknowledges index 1 among `writes`: Append, Truncate, Discard and Snapshot that index, or 'o'
 * for an older snapshot. The message waits for the writes before '!'. Those before '.' are durable
 * already. */
static struct world *acknowledges_among(const char *writes)
{
	struct world *world = court_open(3);
	struct env *env = court_begins(world, N1);
	ticket_t awaited = AT_ONCE;

	for (; *writes; writes++) {
		switch (*writes) {
		case 'A': env_log_append(env, 1, NULL, 0); break;
		case 'T': env_log_truncate(env, 1); break;
		case 'D': env_log_discard(env, env_log_first(env)); break;
		case 'S': env_snapshot_commit(env, 1, 0, NULL, 0); break;
		case 'o': env_snapshot_commit(env, 0, 0, NULL, 0); break;
		case '!': awaited = env_log_ticket(env); break;
		default:
			court_ends(world, N1);
			if (*writes == '.')
				court_rests(world);
			env = court_begins(world, N1);
		}
	}
	struct court_held *held = env_send_after(env, awaited, N2, COURT_HELD, 0);

	*held = (struct court_held){.log = 1, .cell = CELL};
	court_ends(world, N1);
	court_rests(world);
	return world;
}

static void an_index_is_durable_once_the_log_or_the_snapshot_holds_it(void)
{
	/* A space ends a handler, so that a sync covers only the writes before it. */
	static const char *const correct[] = {"S.D",  "S.A",  "S.S",  "S.SD", "S! D",
					      "S! S", "A! D", "A! S", "D! D", "S.AT"};
	static const char *const early[][2] = {
		{"SD", "write 1 (snapshot) was"},       {"o.SD", "write 2 (snapshot) was"},
		{"S.oS", "write 3 (snapshot) was"},     {"AD", "write 1 (log entry 1) was"},
		{"A! TD", "write 3 (log discard) was"}, {"S.o", "data that is not on its disk"}};

	for (size_t i = 0; i < sizeof(correct) / sizeof(*correct); i++)
		court_acquits(acknowledges_among(correct[i]), JUDGE_PERSIST_BEFORE_SEND);
	for (size_t i = 0; i < sizeof(early) / sizeof(*early); i++)
		court_convicts(acknowledges_among(early[i][0]), JUDGE_PERSIST_BEFORE_SEND, N1,
			       early[i][1]);
}

/* Replaces two durable entries of term 2 by one of term 4, and acknowledges `index`. */
static struct world *acknowledges_in_ballot(uint64_t index, uint64_t ballot, bool after_sync)
{
	struct world *world = court_open(3);

	court_log(world, N1, "ab", "22");
	struct env *env = court_begins(world, N1);

	env_log_truncate(env, 1);
	env_log_append(env, 4, NULL, 0);
	if (after_sync) {
		court_ends(world, N1);
		court_rests(world);
		env = court_begins(world, N1);
	}
	struct court_held *held = env_send_after(env, AT_ONCE, N2, COURT_HELD, 0);

	*held = (struct court_held){.log = index, .cell = CELL, .ballot = ballot};
	court_ends(world, N1);
	court_rests(world);
	return world;
}

static void a_ballot_selects_the_acknowledged_entry(void)
{
	for (uint64_t index = 1; index <= 2; index++)
		for (uint64_t ballot = 0; ballot <= 5; ballot++) {
			struct world *world = acknowledges_in_ballot(index, ballot, false);

			if (ballot == 2 || ballot == 3)
				court_acquits(world, JUDGE_PERSIST_BEFORE_SEND);
			else
				court_convicts(world, JUDGE_PERSIST_BEFORE_SEND, N1, "sent Held");
		}
	court_acquits(acknowledges_in_ballot(2, 2, true), JUDGE_PERSIST_BEFORE_SEND);
	/* No truncation has removed this index, so an old ballot is no excuse. */
	court_convicts(acknowledges_in_ballot(3, 2, true), JUDGE_PERSIST_BEFORE_SEND, N1,
		       "sent Held");
	court_convicts(acknowledges_in_ballot(2, 4, true), JUDGE_PERSIST_BEFORE_SEND, N1,
		       "sent Held");
}

/* Accepts slot 4, and tells at once that it has accepted `slot`. */
static struct world *accepts(uint64_t slot)
{
	struct world *world = court_open(3);
	struct env *env = court_begins(world, N1);

	put(env, CELL);
	env_observe(env, SAW_ACCEPTED, 4, BALLOT, 0, "a", 1);
	struct court_accepted *accepted = env_send_after(env, AT_ONCE, N2, COURT_ACCEPTED, 0);

	*accepted = (struct court_accepted){slot, BALLOT};
	court_ends(world, N1);
	court_rests(world);
	return world;
}

static void a_message_promises_what_it_names_of_what_was_accepted(void)
{
	court_acquits(accepts(3), JUDGE_PERSIST_BEFORE_SEND);
	court_convicts(accepts(4), JUDGE_PERSIST_BEFORE_SEND, N1,
		       "n1 sent Accepted to n2 before its write 1 (cell 7) was durable (last "
		       "durable write: 0) (event 1 at 0.000 s)");
}

/* The vote was written by an earlier handler, and is told again before the disk has it. */
static void a_promise_told_again_waits_for_its_first_write(void)
{
	struct world *world = court_open(3);
	struct env *env = court_begins(world, N1);

	put(env, CELL);
	env_observe(env, SAW_TERM_ENTERED, TERM, 0, 0, NULL, 0);
	court_ends(world, N1);
	env = court_begins(world, N1);
	struct court_vote *vote = env_send_after(env, AT_ONCE, N2, COURT_VOTE, 0);

	vote->term = TERM;
	court_ends(world, N1);
	court_convicts(world, JUDGE_PERSIST_BEFORE_SEND, N1, "its write 1");
}

static void who_does_not_say_what_it_promises_is_not_judged_by_guesses(void)
{
	struct world *world = court_open(3);
	struct env *env = court_begins(world, N1);

	put(env, CELL);
	env_send_after(env, AT_ONCE, N2, COURT_VAGUE, 0);
	court_ends(world, N1);
	court_acquits(world, JUDGE_PERSIST_BEFORE_SEND);
}

/* What is committed is on a quorum's disks, and need not be on this one. */
static void an_answer_need_not_wait_for_the_disk(void)
{
	struct world *world = court_open(3);

	votes_by_mail(world, false);
	struct env *env = court_begins(world, N1);

	env_log_append(env, 1, NULL, 0);
	env_reply_after(env, 0, request_name(1, 0), NULL, 0);
	court_ends(world, N1);
	court_acquits(world, JUDGE_PERSIST_BEFORE_SEND);
}

/* ---- protocol-crashed ------------------------------------------------------------------------ */

static void asserts_nonsense(struct world *world, void *unused)
{
	struct env *env = court_begins(world, N2);

	(void)unused;
	ORDEAL_ASSERT(env, 1 + 1 == 3);
}

static void a_protocol_that_holds_its_own_assertions_passes(void)
{
	court_acquits(court_open(3), JUDGE_PROTOCOL_CRASHED);
}

static void a_protocol_that_fails_its_own_assertion_is_convicted(void)
{
	struct world *world = court_open(3);
	const char *limit;

	EQUAL(world_enter(world, asserts_nonsense, NULL, &limit), RAN_FAILED);
	court_convicts(world, JUDGE_PROTOCOL_CRASHED, N2,
		       "n2 failed the assertion \"1 + 1 == 3\" at tests/check/test_judges.c:");
}

/* ---- no-hidden-state ------------------------------------------------------------------------- */

/* Alone in its pages, however large these are. */
static alignas(1 << 16) uint64_t remembered[(1 << 16) / 8];
static const uint64_t as_loaded = 0;

static const char *name_of(const struct static_data *data, size_t offset)
{
	(void)data, (void)offset;
	return "remembered";
}

static struct world *court_of_a_plug_in(void)
{
	static const struct static_data data = {.at = remembered,
						.size = sizeof(as_loaded),
						.loaded = &as_loaded,
						.owner = "plug-in",
						.name = name_of};
	struct world *world = court_open(3);
	struct setup *setup = (struct setup *)(uintptr_t)world->setup;

	setup->statics = &data;
	setup->static_count = 1;
	statics_reset(world);
	return world;
}

static void a_plug_in_that_remembers_in_its_state_passes(void)
{
	struct world *world = court_of_a_plug_in();

	court_begins(world, N2);
	court_state(world, N2)->term = 7;
	court_ends(world, N2);
	court_acquits(world, JUDGE_NO_HIDDEN_STATE);
}

static void a_plug_in_that_remembers_in_static_data_is_convicted(void)
{
	struct world *world = court_of_a_plug_in();

	court_begins(world, N2);
	remembered[0]++;
	court_ends(world, N2);
	court_convicts(world, JUDGE_NO_HIDDEN_STATE, N2,
		       "n2 modified remembered in its plug-in's static data (event ");
}

/* ---- Verdicts -------------------------------------------------------------------------------- */

static void a_judge_that_saw_nothing_says_so(void)
{
	struct world *world = court_open(3);
	struct check_result result = court_result(world);

	EQUAL(result.verdict[JUDGE_ELECTION_SAFETY], NOT_EXERCISED);
	EQUAL(result.verdict[JUDGE_LINEARIZABILITY], NOT_EXERCISED);
	EQUAL(result.checks[JUDGE_ELECTION_SAFETY], 0);
	CU_ASSERT(!result.violated);
	court_close(world);
}

static void violated_comes_before_unknown_and_unknown_before_holds(void)
{
	struct world *world = court_open(3);

	check_count(world, JUDGE_LIVENESS, 3);
	check_count(world, JUDGE_CONVERGENCE, 1);
	check_unknown(world, JUDGE_CONVERGENCE, "first reason");
	check_unknown(world, JUDGE_CONVERGENCE, "second reason");
	check_unknown(world, JUDGE_VOTE_ONCE, "whatever");
	check_report(world, RULE_DOUBLE_VOTE, NO_PROCESS, "seen %d times", 2);
	struct check_result result = court_result(world);

	EQUAL(result.verdict[JUDGE_LIVENESS], HOLDS);
	EQUAL(result.checks[JUDGE_LIVENESS], 3);
	EQUAL(result.verdict[JUDGE_CONVERGENCE], UNKNOWN);
	CONTAINS(result.unknown[JUDGE_CONVERGENCE], "first reason");
	EQUAL(result.verdict[JUDGE_VOTE_ONCE], VIOLATED);
	CONTAINS(result.first.sentence, "seen 2 times");
	court_close(world);
}

static void the_run_stops_on_the_chosen_judges_and_keeps_their_sentence(void)
{
	struct world *world = court_open(3);

	check_of(world)->setup.stop_on = checker_set_of(JUDGE_VOTE_ONCE);
	check_report(world, RULE_LOG_TERM_DECREASED, N1, "a matter of record");
	CU_ASSERT(!world->stop);
	world->events = 77;
	check_report(world, RULE_DOUBLE_VOTE, N2, "what stops");
	CU_ASSERT(world->stop);
	check_report(world, RULE_DOUBLE_VOTE, N3, "what came later");
	struct check_result result = court_result(world);

	EQUAL(result.violations, 3);
	EQUAL(result.first.judge, JUDGE_VOTE_ONCE);
	EQUAL(result.first.process, N2);
	EQUAL(result.first.event, 77);
	CONTAINS(result.first.sentence, "what stops");
	court_close(world);
}

static void every_judge_has_a_name_a_rule_and_a_source(void)
{
	for (unsigned i = 0; i < judge_count; i++) {
		CU_ASSERT(judges[i].name && judges[i].rule && judges[i].source);
		for (unsigned j = 0; judges[i].name && j < i; j++)
			CU_ASSERT(strcmp(judges[i].name, judges[j].name) != 0);
	}
	CU_ASSERT(judges[JUDGE_LIVENESS].part_of == PART_OF_LIVE &&
		  judges[JUDGE_COMMIT_RULE].part_of == PART_OF_SAFE);
}

/* Its protocol's paper is cited, and nobody else's. */
static void every_rule_that_a_protocol_cites_is_a_judge_s(void)
{
	for (size_t i = 0; protocols[i]; i++)
		for (const struct rule *rule = protocols[i]->rules; rule && rule->judge; rule++) {
			unsigned judge = 0;

			while (judge < judge_count && strcmp(judges[judge].name, rule->judge) != 0)
				judge++;
			CU_ASSERT(judge < judge_count && rule->cite[0]);
		}
}

/* What no judge hears is of no use to say. */
static void every_observation_is_heard(void)
{
	uint64_t heard = 0;

	for (unsigned i = 0; i < judge_count; i++)
		heard |= judges[i].hears;
	EQUAL(heard, first_bits(OBSERVATION_COUNT));
}

CU_TestInfo judges_tests[] = {
	{"every rule that a protocol cites is a judge's",
	 every_rule_that_a_protocol_cites_is_a_judge_s},
	{"every observation is heard", every_observation_is_heard},
	{"a promise that waits for the disk passes", a_promise_that_waits_for_the_disk_passes},
	{"an index is durable once the log or the snapshot holds it",
	 an_index_is_durable_once_the_log_or_the_snapshot_holds_it},
	{"a ballot selects the acknowledged entry", a_ballot_selects_the_acknowledged_entry},
	{"a promise that leaves before its write is durable is convicted",
	 a_promise_that_leaves_before_its_write_is_durable_is_convicted},
	{"what is durable may be told while more is written",
	 what_is_durable_may_be_told_while_more_is_written},
	{"a log, a cell, and more than the log has are told too early",
	 a_log_a_cell_and_more_than_the_log_has_are_told_too_early},
	{"a message promises what it names of what was accepted",
	 a_message_promises_what_it_names_of_what_was_accepted},
	{"a promise told again waits for its first write",
	 a_promise_told_again_waits_for_its_first_write},
	{"who does not say what it promises is not judged by guesses",
	 who_does_not_say_what_it_promises_is_not_judged_by_guesses},
	{"an answer need not wait for the disk", an_answer_need_not_wait_for_the_disk},
	{"a protocol that holds its own assertions passes",
	 a_protocol_that_holds_its_own_assertions_passes},
	{"a protocol that fails its own assertion is convicted",
	 a_protocol_that_fails_its_own_assertion_is_convicted},
	{"a plug-in that remembers in its state passes",
	 a_plug_in_that_remembers_in_its_state_passes},
	{"a plug-in that remembers in static data is convicted",
	 a_plug_in_that_remembers_in_static_data_is_convicted},
	{"a judge that saw nothing says so", a_judge_that_saw_nothing_says_so},
	{"violated comes before unknown, and unknown before holds",
	 violated_comes_before_unknown_and_unknown_before_holds},
	{"the run stops on the chosen judges, and keeps their sentence",
	 the_run_stops_on_the_chosen_judges_and_keeps_their_sentence},
	{"every judge has a name, a rule and a source", every_judge_has_a_name_a_rule_and_a_source},
	CU_TEST_INFO_NULL,
};

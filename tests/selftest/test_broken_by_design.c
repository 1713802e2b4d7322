/*
 * Self-test: a store with an obvious flaw is violated under every combination of declarations that
 * promises otherwise, and the same store without a flaw holds under all of them.
 *
 * The consistency levels are those that the scenario reader accepts. A declaration that is added to
 * sim/ordeal.h fails this suite until it is listed in `declarations`.
 */
#include "protocols/registry.h"
#include "sim/check/rules.h"
#include "tests/protocols/storage_runs.h"
#include "tests/samples.h"
#include "tests/selftest/broken_store.h"

#include <ctype.h>

enum { SAMPLE_ONE_IN = 3, SERVICE_SAMPLE_ONE_IN = 24 };
enum topology { DIRECT, LAYERED, ROUTED, TOPOLOGIES };

struct store_case {
	struct store_design design;
	enum topology topology;
	bool safety_only;
};

static const char *const clusters[TOPOLOGIES] = {
	[DIRECT] = "[{group: store, protocol: broken, nodes: 3, app: register}]",
	[LAYERED] = "[{group: log, protocol: raft, nodes: 3, app: none, options: "
		    "{election_timeout: 20ms..40ms, heartbeat: 10ms}}, "
		    "{group: store, protocol: broken, nodes: 3, on: log, app: register}]",
	[ROUTED] = ("[{group: store, protocol: broken, nodes: 3, app: register}, "
		    "{group: front, protocol: router, nodes: 1, asks: [store], app: register}]"),
};

/* ---- Expectations ---------------------------------------------------------------------------- */

static bool allows_stale_reads(const struct store_case *each)
{
	if (each->design.regular_reads)
		return false;
	/* A router does not keep its clients' order in a weaker store. */
	return each->design.consistency == CONSISTENCY_EVENTUAL ||
	       (each->topology == ROUTED && each->design.consistency != CONSISTENCY_LINEARIZABLE);
}

static bool replicas_are_known(const struct store_case *each)
{
	return each->design.names_replicas || each->design.log == LOG_SHARED;
}

#define NO_REPLICAS "without `replicas_of` or a shared log, no node has to hold a key"
#define NO_LIVENESS "a replica that lags or a late response is allowed under `safety_only`"

static const char *unless_converged(const struct store_case *each)
{
	if (each->design.log == LOG_SHARED)
		return NULL;
	if (!each->design.names_replicas)
		return NO_REPLICAS;
	return each->safety_only ? NO_LIVENESS : NULL;
}

static const char *excuse_islands(const struct store_case *each)
{
	return allows_stale_reads(each) ? unless_converged(each) : NULL;
}

static const char *excuse_wrong_reads(const struct store_case *each)
{
	return allows_stale_reads(each) && !replicas_are_known(each) ? NO_REPLICAS : NULL;
}

static const char *excuse_lost_writes(const struct store_case *each)
{
	if (each->design.consistency == CONSISTENCY_EVENTUAL && !each->design.write_copies &&
	    !each->design.regular_reads)
		return "`write_copies` is 0, so an acknowledged write may be lost";
	return excuse_wrong_reads(each);
}

static const char *excuse_late_responses(const struct store_case *each)
{
	if (each->topology == ROUTED)
		return "the router's own retry releases the response, so its clients are served";
	return each->safety_only ? NO_LIVENESS : NULL;
}

static const char *excuse_no_service(const struct store_case *each)
{
	return each->safety_only ? "no request needs to succeed under `safety_only`" : NULL;
}

static const char *excuse_ignored_clients(const struct store_case *each)
{
	return each->topology == ROUTED ? "clients talk only to the router, which serves them"
					: excuse_no_service(each);
}

static const char *excuse_stale_and_stopped(const struct store_case *each)
{
	return allows_stale_reads(each) ? excuse_no_service(each) : NULL;
}

static const char *never_excused(const struct store_case *each)
{
	(void)each;
	return NULL;
}

static const struct flaw {
	const char *name;
	/* Returns why the declarations allow the flaw, or NULL if the run must be violated. */
	const char *(*excuse)(const struct store_case *each);
	/* The checkers that would be wrong to hold, separated by spaces. */
	const char *refuted;
} flaws[STORE_FLAWS] = {
	[FLAW_NONE] = {"has no flaw", NULL, ""},
	[FLAW_NEVER_REPLICATES] = {"never replicates", excuse_islands,
				   "convergence key-convergence converged-reads linearizability "
				   "regular-reads"},
	[FLAW_FORGETS_WRITES] = {"forgets every write", excuse_lost_writes,
				 "no-lost-write written-values converged-reads linearizability "
				 "sequential-consistency regular-reads"},
	[FLAW_READS_INITIAL] = {"always reads the initial value", excuse_wrong_reads,
				"written-values converged-reads linearizability "
				"sequential-consistency regular-reads"},
	[FLAW_NEVER_STORES] = {"acknowledges without storing", excuse_lost_writes,
			       "no-lost-write written-values converged-reads linearizability "
			       "sequential-consistency regular-reads"},
	[FLAW_ANSWERS_LATE] = {"answers only after the next request", excuse_late_responses,
			       "responsiveness"},
	[FLAW_BACKUP_FORGETS] = {"has a backup that forgets", unless_converged,
				 "convergence key-convergence"},
	[FLAW_BACKUP_REORDERS] = {"has a backup that reorders", never_excused,
				  "convergence key-convergence replica-agreement"},
	[FLAW_REFUSES_WRITES] = {"begins to refuse writes", excuse_no_service, "usefulness"},
	[FLAW_POSTPONES_WRITES] = {"begins to postpone writes", excuse_no_service, "usefulness"},
	[FLAW_CYCLES_WRITES] = {"begins to redirect writes in a cycle", excuse_no_service,
				"usefulness"},
	[FLAW_FAILS_WRITES] = {"begins to fail writes", excuse_no_service, "usefulness"},
	[FLAW_DROPS_WRITES] = {"begins to drop writes", excuse_no_service, "usefulness"},
	[FLAW_BACKUP_IGNORES] = {"has a backup that ignores clients", excuse_ignored_clients, ""},
	[FLAW_MISREADS_AND_STOPS] = {"reads the initial value, and then stops",
				     excuse_stale_and_stopped, "liveness linearizability"},
	[FLAW_REJECTS_WRITES] = {"begins to reject writes", excuse_no_service, "usefulness"},
	[FLAW_BACKUPS_DROP] = {"has backups that drop requests", excuse_ignored_clients, ""},
};

/* ---- One case -------------------------------------------------------------------------------- */

/* Returns what is wrong with the last run of the correct store, or NULL. */
static const char *control_error(const struct store_case *each)
{
	const enum verdict *verdicts = result.check.verdict;
	bool weak = each->design.consistency != CONSISTENCY_LINEARIZABLE;

	if (result.verdict != HOLDS)
		return "it does not hold";
	if (verdicts[JUDGE_REPLICA_AGREEMENT] != HOLDS)
		return "its replicas were not compared";
	if (each->design.names_replicas && verdicts[JUDGE_KEY_CONVERGENCE] != HOLDS)
		return "its keys were not compared";
	if (weak && replicas_are_known(each) && verdicts[JUDGE_CONVERGED_READS] != HOLDS)
		return "its final reads were not checked";
	return NULL;
}

static const char *flaw_error(const struct store_case *each)
{
	const struct flaw *flaw = &flaws[each->design.flaw];

	for (const char *name = flaw->refuted; *name; name += strspn(name, " ")) {
		unsigned checker = judge_named(name, strcspn(name, " "));

		CU_ASSERT_FATAL(checker < JUDGES);
		if (result.check.verdict[checker] == HOLDS)
			return judges[checker].name;
		name += strcspn(name, " ");
	}
	for (unsigned i = 0; i < judge_count && !result.settled; i++)
		if (judges[i].needs_settling && result.check.verdict[i] == HOLDS)
			return "a checker that needs a settled cluster holds";
	if (result.check.verdict[JUDGE_PROTOCOL_CRASHED] == VIOLATED)
		return "it crashed";
	if (flaw->excuse(each))
		return NULL;
	if (result.verdict != VIOLATED)
		return "it is not violated";
	if (each->design.flaw == FLAW_MISREADS_AND_STOPS && !allows_stale_reads(each) &&
	    judges[result.check.first.judge].part_of == PART_OF_LIVE)
		return "the liveness violation hides the wrong reads";
	return NULL;
}

/* Runs a case, and returns true if its result is right. */
static bool run_case(const struct store_case *each, uint64_t seed)
{
	const struct store_design *design = &each->design;

	protocols[0] = broken_store(design);
	storage_parse(
		"cluster: %s\n"
		"workload: {clients: 2, rate: 200/s, arrival: poisson, keys: 10, timeout: 200ms, "
		"mix: {read: 50%%, write: 50%%}}\n"
		"run: {duration: 800ms, heal: 700ms, safety_only: %s}\n",
		clusters[each->topology], each->safety_only ? "true" : "false");
	run_seed(seed);
	const char *error = design->flaw == FLAW_NONE ? control_error(each) : flaw_error(each);

	if (error)
		printf("the store that %s: %s (seed %u, consistency %u, log %u, replicas_of %u, "
		       "write_copies %u, wall clock %u, regular_reads %u, topology %u, "
		       "safety_only %u): %s%s\n",
		       flaws[design->flaw].name, error, (unsigned)seed, design->consistency,
		       design->log, design->names_replicas, design->write_copies,
		       design->orders_by_wall_clock, design->regular_reads, each->topology,
		       each->safety_only, result.reason,
		       result.check.violated ? result.check.first.sentence : "");
	return !error;
}

/* ---- The matrix ------------------------------------------------------------------------------ */

static unsigned consistency_levels(void)
{
	struct store_design design = {.consistency = 0};

	for (; design.consistency < UINT8_MAX; design.consistency++) {
		protocols[0] = broken_store(&design);
		if (*storage_error("cluster: {protocol: broken, nodes: 3, app: register}\n"
				   "run: {duration: 1s}\n"))
			break;
	}
	return design.consistency;
}

/* Removes the lowest digit of a number in mixed radix, and returns it. */
static unsigned next_digit(unsigned *number, unsigned radix)
{
	unsigned digit = *number % radix;

	*number /= radix;
	return digit;
}

/* Returns false if `number` is past the last combination. */
static bool decode_case(unsigned number, unsigned levels, struct store_case *each)
{
	each->design.consistency = (uint8_t)next_digit(&number, levels);
	each->design.log = (enum store_log)next_digit(&number, STORE_LOGS);
	each->design.names_replicas = next_digit(&number, 2);
	each->design.write_copies = (uint8_t)next_digit(&number, 2);
	each->design.orders_by_wall_clock = next_digit(&number, 2);
	each->design.regular_reads = next_digit(&number, 2);
	each->topology = (enum topology)next_digit(&number, TOPOLOGIES);
	each->design.layered = each->topology == LAYERED;
	each->safety_only = next_digit(&number, 2);
	return number == 0;
}

static void cross(enum store_flaw flaw)
{
	const struct protocol *replaced = protocols[0];
	struct store_case each = {.design.flaw = flaw};
	unsigned levels = consistency_levels(), wrong = 0;
	/* Most declarations do not concern service. */
	unsigned one_in = flaw >= FLAW_REFUSES_WRITES ? SERVICE_SAMPLE_ONE_IN : SAMPLE_ONE_IN;
	uint32_t random = samples_seed(flaw + 1);

	CU_ASSERT(levels > CONSISTENCY_EVENTUAL);
	open_theatres();
	for (unsigned number = 0; levels && decode_case(number, levels, &each); number++) {
		random = random * 1664525 + 1013904223;
		if ((random >> 16) % samples_one_in(one_in, one_in) == 0)
			wrong += !run_case(&each, number + 1);
	}
	close_theatres();
	protocols[0] = replaced;
	EQUAL(wrong, 0);
}

/* The last writes of the run do not reach the backup before the end. */
static void a_distant_backup_is_compared(void)
{
	const struct protocol *replaced = protocols[0];

	open_theatres();
	for (unsigned seed = 1; seed <= 20; seed++) {
		bool flawed = seed % 2;

		protocols[0] = broken_store(
			&(struct store_design){.flaw = flawed ? FLAW_BACKUP_REORDERS : FLAW_NONE});
		storage_parse("cluster: %s\nrun: {duration: 300ms}\n"
			      "network: {links: [{from: n1, to: n3, latency: 20ms}]}\n"
			      "workload: {clients: 2, think: 5ms, keys: 10, mix: {write: 100%%}}\n",
			      clusters[DIRECT]);
		run_seed(seed);
		EQUAL(result.check.verdict[JUDGE_REPLICA_AGREEMENT], flawed ? VIOLATED : HOLDS);
	}
	close_theatres();
	protocols[0] = replaced;
}

static void the_correct_store_holds(void)
{
	cross(FLAW_NONE);
}

static void each_flaw_is_detected(void)
{
	for (unsigned flaw = FLAW_NONE + 1; flaw < STORE_FLAWS; flaw++)
		cross((enum store_flaw)flaw);
}

static void divergence_without_a_log_names_the_key_and_the_writes(void)
{
	const struct protocol *replaced = protocols[0];

	open_theatres();
	CU_ASSERT(run_case(&(struct store_case){.design = {.flaw = FLAW_BACKUP_REORDERS,
							   .consistency = CONSISTENCY_EVENTUAL},
						.safety_only = true},
			   1));
	EQUAL(result.check.first.rule_id, RULE_REPLICAS_DIVERGED);
	EQUAL(result.check.first.fact_count, 2);
	for (unsigned i = 0; i < 2; i++) {
		CONTAINS(result.check.first.fact[i].what, " (write ");
		CONTAINS(result.check.first.fact[i].what, ") in k");
	}
	close_theatres();
	protocols[0] = replaced;
}

/* ---- The declarations ------------------------------------------------------------------------ */

/* The members of struct declarations, and the flags and small numbers of struct protocol. */
static const struct {
	const char *members, *treatment;
} declarations[] = {
	{" consistency own_logs write_copies orders_by_wall_clock regular_reads ",
	 "crossed in decode_case()"},
	{" blind_writes_only moves_keys single_key_only flexible_quorums library asked_again "
	 "orders_per_key ",
	 "describes the requests and calls that the protocol supports"},
	{" survives survives_silent_rot needs_all_members needs_first_member unused_messages "
	 "stalls_in_partial_partitions clock_skew replaces_slow_leader ",
	 "matters only under faults, and the matrix has none"},
	{" changes_voters transfers_leadership changes_groups compacts_under_layers ",
	 "matters only for membership changes or snapshots, and the matrix has none"},
	{" leader_responds ", "matters only with elections, and the store has none"},
	{" succumbs_to_duplicates succumbs_to_reordering shortest_timeout ",
	 "restricts the network, and switches no checker off"},
	{" ack_copies nonblocking_crashes repair_delay scrub_interval ",
	 "concerns disks, transactions or blocks, and the store has none"},
	{" shards sends_own_commands ", "describes how several groups divide the work"},
	{" holds_data ", "concerns transactions, and is crossed in test_participants.c"},
	{" isolation ", "concerns transactions, and is crossed in test_declared_isolation.c"},
	{" enforces_guards ", "switches no checker off, and is crossed in test_broken_guards.c"},
	{" learners ", "only lets a scenario have fewer voters, and switches no checker off"},
	{" symmetric ", "matters only to `ordeal explore`"},
	{" ballots ", "matters only with ballots, and the store has none"},
	{" inapplicable_checkers ", "cannot waive a checker of the clients' results"},
};

static void expect_listed(const char *name, size_t length)
{
	char word[80];
	bool listed = false;

	snprintf(word, sizeof(word), " %.*s ", (int)length, name);
	for (size_t i = 0; i < sizeof(declarations) / sizeof(declarations[0]); i++)
		listed |= strstr(declarations[i].members, word) != NULL;
	if (!listed)
		printf("cross the declaration%sin decode_case(), or say why not\n", word);
	CU_ASSERT(listed);
}

/* Checks the names that a line of a struct declares, and returns their number. */
static unsigned check_members(const char *line)
{
	unsigned count = 0;

	if (line[0] != '\t' || !isalpha((unsigned char)line[1]))
		return 0;
	for (const char *at = line; *at && at[0] != '/'; at++) {
		size_t length = strspn(at, "abcdefghijklmnopqrstuvwxyz_0123456789");

		if (length && (at[length] == ',' || at[length] == ';')) {
			expect_listed(at, length);
			count++;
		}
		at += length ? length - 1 : 0;
	}
	return count;
}

static void every_declaration_is_accounted_for(void)
{
	FILE *header = fopen("sim/ordeal.h", "r");
	bool in_declarations = false, in_protocol = false;
	unsigned members = 0;
	char line[256];

	while (header && fgets(line, sizeof(line), header)) {
		if (in_declarations || (in_protocol && (strncmp(line, "\tbool ", 6) == 0 ||
							strncmp(line, "\tuint8_t ", 9) == 0)))
			members += check_members(line);
		if (line[0] != '\t' && line[0] != '\n') {
			in_declarations = strcmp(line, "struct declarations {\n") == 0;
			in_protocol = strcmp(line, "struct protocol {\n") == 0;
		}
	}
	CU_ASSERT(members >= 28);
	if (header)
		fclose(header);
}

CU_TestInfo broken_by_design_tests[] = {
	{"the correct store holds under every combination", the_correct_store_holds},
	{"each flaw is detected wherever the declarations forbid it", each_flaw_is_detected},
	{"divergence without a log names the key and the writes",
	 divergence_without_a_log_names_the_key_and_the_writes},
	{"every declaration is crossed or has a reason", every_declaration_is_accounted_for},
	{"a distant backup without a log is compared", a_distant_backup_is_compared},
	CU_TEST_INFO_NULL,
};

/* Whole runs with witnesses and faulty members, and invalid declarations of them. */
#include "tests/protocols/storage_runs.h"

#include "protocols/registry.h"

static uint64_t witness_set, faulty_set;

static uint64_t witnesses(const void *options, unsigned members)
{
	(void)options, (void)members;
	return witness_set;
}

static uint64_t faulty(const void *options, unsigned members)
{
	(void)options, (void)members;
	return faulty_set;
}

static void declare(struct protocol *protocol, uint64_t witness_members, uint64_t faulty_members)
{
	protocol->witnesses = witnesses;
	protocol->faulty = faulty;
	witness_set = witness_members;
	faulty_set = faulty_members;
}

static void check_conditions(const char *expected)
{
	struct text text = {0};

	obligations_describe_conditions(&result.obligations, true, &text);
	CONTAINS(text.size ? text.bytes : "", expected);
	free(text.bytes);
}

static void correct_protocols_pass_under_faults(void)
{
	static const char *const clusters[] = {
		"{protocol: raft, nodes: 3, app: kv, options: {snapshot: 5, reads: read-index}}",
		"{protocol: multipaxos, nodes: 3, app: kv}",
		"{protocol: zab, nodes: 5, app: kv}",
		"{protocol: abd, nodes: 3, app: register}",
		("[{group: log, protocol: raft, nodes: 3, app: none},"
		 " {group: top, protocol: counter, \"on\": log, app: register}]"),
	};

	open_theatres();
	for (size_t i = 0; i < sizeof(clusters) / sizeof(clusters[0]); i++) {
		storage_parse("cluster: %s\nworkload: {clients: 3, rate: 30/s, arrival: poisson}\n"
			      "run: {duration: 4s, heal: 3s, heal_mode: random}\n"
			      "nemesis: [{every: 400ms, for: 500ms}]\n",
			      clusters[i]);
		replace();
		for (uint64_t seed = 0; seed < by_level(10, 40, 200); seed++) {
			declare(&changed, seed % 2 ? 2 : 0, seed % 2 ? 0 : 2);
			storage_run(seed, HOLDS);
			check_conditions(seed % 2 ? "the data of witnesses (n2"
						  : "faulty members (n2");
		}
	}
	check_conditions("(n2, n5)");
	close_theatres();
}

/* A protocol in which n2 alone applies commands, and n1 or n3 responds first from an empty state.
 */
static process_id liar;

static void boot(struct env *env, void *state, enum boot kind)
{
	(void)env, (void)state, (void)kind;
}

static void serve(struct env *env, void *state, const struct request *request)
{
	uint64_t *applied = state;
	size_t size;

	if (env_self(env) != 1) {
		env_redirect(env, request->id, 1);
		return;
	}
	if (request->kind == REQUEST_READ && liar != NO_PROCESS)
		env_attach(env, env_send_after(env, 0, liar, 0, 0), request->id, 0,
			   request->command, request->size);
	const void *answer = env_apply(env, ++*applied, request->command, request->size, &size);

	env_charge_cpu(env, 20000000);
	env_reply(env, request->id, answer, size);
}

static void lie(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct record_view read = {0};
	size_t size;

	(void)state, (void)from, (void)count;
	env_next_record(body, &read);
	const void *answer = env_query(env, read.command, read.size, &size);

	env_reply(env, read.index, answer, size);
}

static void run_one_replica(uint64_t witness_members, uint64_t faulty_members, process_id lying)
{
	static const struct field none[] = {{0}};
	static const struct message_type messages[] = {{"Read", .fields = none, .handle = lie},
						       {0}};

	parse(raft3, "workload: {clients: 1, keys: 1, timeout: 2s}\nrun: {duration: 1s}\n");
	replace();
	changed = (struct protocol){.name = "one",
				    .state_size = sizeof(uint64_t),
				    .boot = boot,
				    .request = serve,
				    .messages = messages};
	declare(&changed, witness_members, faulty_members);
	liar = lying;
	run_seed(1);
}

static void only_declared_members_may_lag(void)
{
	open_theatres();
	run_one_replica(5, 0, NO_PROCESS);
	CU_ASSERT(!result.check.violated && result.check.verdict[JUDGE_LIVENESS] == HOLDS);
	EQUAL(result.check.verdict[JUDGE_CONVERGENCE], NOT_EXERCISED);
	run_one_replica(1, 0, NO_PROCESS);
	CONTAINS(result.check.first.sentence, "n3 has applied 0");
	close_theatres();
}

static void clients_ignore_only_faulty_members(void)
{
	open_theatres();
	run_one_replica(1, 4, 2);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], HOLDS);
	run_one_replica(1, 4, 0);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], VIOLATED);
	close_theatres();
}

static void vacuous_declarations_are_refused(void)
{
	static const struct {
		const char *protocol, *keys;
		uint64_t witnesses, faulty;
		const char *error;
	} cases[] = {
		{"raft", "nodes: 3", 8, 0, "outside the group"},
		{"raft", "nodes: 3", 1, 1, "both a witness and faulty"},
		{"raft", "nodes: 3", 7, 0, "every voter a witness"},
		{"raft", "nodes: 3, voters: 1", 1, 0, "every voter a witness"},
		{"raft", "nodes: 3", 1, 2, "two correct voters"},
		{"raft", "nodes: 5", 0, 7, "that are a quorum"},
		{"raft", "nodes: 3, servers: 1", 4, 0, "increase `servers`"},
		{"epaxos", "nodes: 3", 0, 1, "classic ballots"},
	};
	const struct protocol *first = protocols[0];
	char text[200];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct protocol copy = *protocol_named(cases[i].protocol);

		declare(&copy, cases[i].witnesses, cases[i].faulty);
		protocols[0] = &copy;
		snprintf(text, sizeof(text),
			 "cluster: {protocol: %s, %s, app: kv}\nrun: {duration: 1s}\n", copy.name,
			 cases[i].keys);
		CONTAINS(storage_error(text), cases[i].error);
		protocols[0] = first;
	}
}

CU_TestInfo declared_members_tests[] = {
	{"correct protocols pass under faults, with a condition",
	 correct_protocols_pass_under_faults},
	{"only declared members may lag", only_declared_members_may_lag},
	{"clients ignore a faulty member, but not a witness", clients_ignore_only_faulty_members},
	{"declarations that leave too little to check are refused",
	 vacuous_declarations_are_refused},
	CU_TEST_INFO_NULL,
};

/* The explanation of a violation: call sites of memory errors, and ignored messages. */
#include "tests/plugin/outsiders.h"
#include "tests/tests.h"

/* Line 1 of the plug-in is its #include, so these functions are on lines 2 to 5. */
static const char helpers[] =
	"static char *obtain(struct env *env) { return env_alloc(env, 16); }\n"
	"static void discard(struct env *env, char *block) { env_free(env, block); }\n"
	"static void misuse(struct env *env, char *block) { env_free(env, block); }\n"
	"static int load(const volatile int *from) { return *from; }";

#define BUILD_MINE "cc -w -g -shared -fPIC -I\"$HERE\" mine.c -o mine.so && "
#define RUN_MINE   "$ORDEAL run mine.yaml --plugin ./mine.so --seed 1"

static void memory_errors_and_crashes_name_their_source_lines(void)
{
	static const char *const rows[][3] = {
		{"obtain(env)[16] = 1;", "past the end", "allocated in obtain (mine.c:2)"},
		{"char *p = obtain(env); discard(env, p); p[1] = 1;", "freed in discard (mine.c:3)",
		 "allocated in obtain (mine.c:2)"},
		{"char *p = obtain(env); discard(env, p); misuse(env, p);",
		 "called from misuse (mine.c:4)", "freed in discard (mine.c:3)"},
		{"load(0);", "crashed in load (mine.c:5)", "called from on_request (mine.c:10)"},
		{"env_alloc(env, 1 << 30);", "the limit per node", "on_request (mine.c:10)"},
		{"obtain(env);", "leaked", "allocated in obtain (mine.c:2)"},
	};

	REQUIRE_UNSANITIZED("ASan reports memory errors itself");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		plug_in_write(helpers, rows[i][0], "");
		EQUAL(shell(BUILD_MINE RUN_MINE " --set stop_on=[protocol-crashed] > report"), 1);
		EQUAL(shell("tr -s ' \\n' ' ' < report"), 0);
		CONTAINS(shell_out(), rows[i][1]);
		CONTAINS(shell_out(), rows[i][2]);
	}
	shell_end();
}

static void a_finding_names_the_allocation_of_an_overrun_block(void)
{
	REQUIRE_UNSANITIZED("ASan reports memory errors itself");
	outsiders_begin();
	plug_in_write(helpers, "obtain(env)[16] = 1;", "");
	shell_file("mine.yaml", mine_yaml);
	EQUAL(shell(BUILD_MINE "$ORDEAL fuzz mine.yaml --plugin ./mine.so --runs 1 "
			       "--shrink-budget 5 | tr -s ' \\n' ' '"),
	      0);
	CONTAINS(shell_out(), " allocated in obtain (mine.c:2)");
	EQUAL(shell("grep -q '^#.*called from on_request (mine.c:10)' found/*.yaml"), 0);
	EQUAL(shell("strip -g mine.so && " RUN_MINE), 1);
	CONTAINS(shell_out(), "allocated in obtain (./mine.so+0x");
	shell_end();
}

/* n1 aborts transaction 7 and tells n2, which ignores that and later commits. A message about
 * transaction 8 is ignored too, and another one about transaction 7 is only counted. */
static const char deaf_participant[] =
	"#include \"sim/ordeal.h\"\n"
	"struct about { uint64_t txn; };\n"
	"static const struct field about[] = {FIELD(struct about, txn, FIELD_NUMBER), {0}};\n"
	"static void tell(struct env *env, unsigned type, uint64_t txn)\n"
	"{ ((struct about *)env_send(env, 1, type, 0))->txn = txn; }\n"
	"static void boot(struct env *env, void *state, enum boot how)\n"
	"{ env_arm(env, 0, 0, 1000000 + env_self(env) * 500000000, 1000000 + env_self(env) * "
	"500000000); }\n"
	"static void decide(struct env *env, void *state, uint64_t key)\n"
	"{ env_cell_put(env, 1, &key, 8);\n"
	"  env_observe(env, SAW_TXN_DECIDED, 7, env_self(env), 0, 0, 0);\n"
	"  if (!env_self(env)) tell(env, 0, 7), tell(env, 0, 8), tell(env, 1, 7); }\n"
	"static void drop(struct env *env, void *state, process_id from, const void *body,\n"
	"  size_t count) { env_note(env, \"not now\"); }\n"
	"static void count(struct env *env, void *state, process_id from, const void *body,\n"
	"  size_t count) { ++*(uint64_t *)state; }\n"
	"static void request(struct env *env, void *state, const struct request *request) {}\n"
	"static nanoseconds patience(const void *options) { return 100000000; }\n"
	"const struct protocol ordeal_protocol = {.version = ORDEAL_VERSION,\n"
	"  .size = sizeof(struct protocol), .name = \"mine\", .state_size = 8, .boot = boot,\n"
	"  .request = request, .patience = patience,\n"
	"  .observes = (const unsigned[]){SAW_TXN_DECIDED, OBSERVATION_COUNT},\n"
	"  .timers = (const struct timer_type[]){{\"decide\", decide}, {0}},\n"
	"  .messages = (const struct message_type[]){\n"
	"    {.name = \"Abort\", .size = 8, .fields = about, .handle = drop},\n"
	"    {.name = \"Count\", .size = 8, .fields = about, .handle = count}, {0}}};\n";

static void an_ignored_message_about_the_same_transaction_is_listed(void)
{
	outsiders_begin();
	shell_file("mine.c", deaf_participant);
	shell_file("mine.yaml", mine_yaml);
	EQUAL(shell(BUILD_MINE RUN_MINE), 1);
	CONTAINS(shell_out(), "n2 ignored Abort txn=7 from n1");
	CONTAINS(shell_out(), "n2 received Count txn=7 from n1");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "txn=8"));
	shell_end();
}

static void an_ignored_message_about_the_same_slot_is_listed(void)
{
	outsiders_begin();
	shell_file("mine.c", deaf_participant);
	shell_file("mine.yaml", mine_yaml);
	EQUAL(shell("sed -i 's/txn/slot/g; s/7, env_self(env), 0, 0, 0/7, 1, 0, "
		    "env_self(env) ? \"a\" : \"b\", 1/; s/SAW_TXN_DECIDED/SAW_PROPOSED/' mine.c "
		    "&& " BUILD_MINE RUN_MINE),
	      1);
	CONTAINS(shell_out(), "n2 ignored Abort slot=7 from n1");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "slot=8"));
	shell_end();
}

CU_TestInfo evidence_tests[] = {
	{"memory errors and crashes name their source lines",
	 memory_errors_and_crashes_name_their_source_lines},
	{"a finding names the allocation of an overrun block",
	 a_finding_names_the_allocation_of_an_overrun_block},
	{"an ignored message about the same transaction is listed",
	 an_ignored_message_about_the_same_transaction_is_listed},
	{"an ignored message about the same slot is listed",
	 an_ignored_message_about_the_same_slot_is_listed},
	CU_TEST_INFO_NULL,
};

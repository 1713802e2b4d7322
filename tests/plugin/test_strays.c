/*
 * What a plug-in does with memory that is not its own, and with what the seed does not decide, is
 * told as that, with handler and event; never as a broken rule, and never as nothing.
 */
#include "tests/tests.h"

#include "tests/plugin/outsiders.h"

/* Beside a state of 64 bytes: one message, one option. */
static const char front[] =
	"#include <string.h>\n"
	"struct hint { uint64_t number; };\n"
	"static void on_hint(struct env *env, void *state, process_id from, const void *body,\n"
	"	size_t count)\n"
	"{ (void)env, (void)state, (void)from, (void)body, (void)count; }\n"
	"static const struct field hint[] = {FIELD(struct hint, number, FIELD_NUMBER), {0}};\n"
	"static inline uint64_t ticks(void)\n"
	"{\n"
	"#ifdef __x86_64__\n"
	"	uint32_t low, high;\n"
	"	__asm__ volatile(\"rdtsc\" : \"=a\"(low), \"=d\"(high));\n"
	"	return (uint64_t)high << 32 | low;\n"
	"#else\n"
	"	uint64_t now;\n"
	"	__asm__ volatile(\"mrs %0, cntvct_el0\" : \"=r\"(now));\n"
	"	return now;\n"
	"#endif\n"
	"}\n"
	"static inline void leave(void)\n"
	"{\n"
	"#ifdef __x86_64__\n"
	"	__asm__ volatile(\"syscall\" : : \"a\"(231L), \"D\"(0L) : \"rcx\", \"r11\", "
	"\"memory\");\n"
	"#else\n"
	"	register long number __asm__(\"x8\") = 94, status __asm__(\"x0\") = 0;\n"
	"	__asm__ volatile(\"svc 0\" : : \"r\"(number), \"r\"(status) : \"memory\");\n"
	"#endif\n"
	"}\n";
static const char table[] =
	".state_size = 64, .options_size = 8,\n"
	".options = (const struct option[]){{.name = \"size\", .help = \"h\", .fallback = \"3\",\n"
	"	.kind = OPT_COUNT, .max = 9}, {0}},\n"
	".messages = (const struct message_type[]){{.name = \"Hint\", .size = 8, .fields = hint,\n"
	"	.handle = on_hint}, {0}}\n";

/* Runs `body` as the request handler. The report must contain `verdict` and `says`. */
static void is_told(const char *body, const char *verdict, const char *says)
{
	plug_in_write(front, body, table);
	EQUAL(shell("make -s mine.so CFLAGS='-w -O1' && "
		    "$ORDEAL run mine.yaml --plugin ./mine.so --seed 1"),
	      1);
	CONTAINS(shell_out(), verdict);
	CONTAINS(shell_out(), says);
}

static void a_word_written_too_far_is_a_memory_error(void)
{
	static const char *const rows[][2] = {
		{"uint64_t *p = env_alloc(env, 16); p[2] = 7; env_free(env, p);",
		 " wrote just past the end of its block (16 bytes), in the handler for request "
		 "from c"},
		{"uint64_t *p = env_alloc(env, 16); p[3] = 7;",
		 " wrote 8 bytes past the end of its block (16 bytes), in the handler for request "
		 "from c"},
		{"uint64_t *p = env_alloc(env, 16); p[-1] = 7;",
		 " wrote 8 bytes before the start of its block (16 bytes), in the handler for "
		 "request from c"},
		{"((uint64_t *)state)[8] = 7;",
		 " wrote just past the end of its state (64 bytes), in the handler"},
		{"((uint64_t *)state)[16] = 7;",
		 " wrote 64 bytes past the end of its state (64 bytes), in"},
		{"uint64_t *hint = env_send(env, 1, 0, 0); hint[1] = 7;",
		 " wrote just past the end of its Hint (8 bytes)"},
		{"char *p = env_alloc(env, 64); env_free(env, p); p[9] = 7;",
		 " wrote to a freed block of 64 bytes (use after free), in the handler for request "
		 "from c"},
		{"char *p = env_alloc(env, 64); env_free(env, p); env_free(env, p);",
		 " freed memory that it does not own (invalid or double free), in the handler for "
		 "request from c"},
	};

	REQUIRE_UNSANITIZED("ASan reports memory errors itself");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		is_told(rows[i][0], "FAIL: seed 1 violated protocol-crashed", rows[i][1]);
	shell_end();
}

/* In bounds, and yet not its own: others read it, too. */
static void what_is_lent_is_not_written_to(void)
{
	static const char *const rows[][2] = {
		{"const process_id *m; env_members(env, 0, &m); ((process_id *)m)[1] = 0;",
		 " wrote to the list of members, which is read-only, in the handler for "},
		{"((uint64_t *)env->bugs)[0] ^= 1;",
		 " wrote to the set of bugs, which is read-only"},
		{"*(uint64_t *)env_options(env) = 7;", " wrote to the options, which is read-only"},
		{"((char *)request->command)[9] ^= 1;",
		 " wrote to the received message, which is read-only, in the handler"},
		{"struct record_view entry;\n"
		 "env_log_append(env, 1, request->command, request->size);\n"
		 "env_log_read(env, env_log_last(env), &entry); ((char *)entry.command)[9] ^= 1;",
		 " wrote to entry 1 of its log, which is shared and read-only, in the handler "
		 "for "},
		{"const void *v; size_t size; uint64_t term = 7; env_cell_put(env, 1, &term, 8);\n"
		 "env_cell_get(env, 1, &v, &size); ++*(uint64_t *)v;",
		 " wrote to a value returned by env_cell_get, which is read-only, in the handler "
		 "for "},
		{"struct snapshot_view v; env_snapshot_stage(env, 0, \"image\", 5);\n"
		 "env_snapshot_commit(env, 1, 5, \"h\", 1);\n"
		 "env_snapshot_get(env, &v); ++*(char *)v.image;",
		 " wrote to the snapshot returned by env_snapshot_get, which is read-only, in the "
		 "handler for"},
	};

	REQUIRE_UNSANITIZED("ASan reports memory errors itself");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		is_told(rows[i][0], "FAIL: seed 1 violated protocol-crashed", rows[i][1]);
	shell_end();
}

static void what_its_tables_do_not_have_is_refused(void)
{
	static const char *const rows[][2] = {
		{"env_send(env, 1, 9, 0);", " env_send with message type 9, which is not in the "
					    "protocol's table, in the handler for "},
		{"env_arm(env, 2, 0, 1, 1);",
		 " env_arm with timer 2, which is not in the protocol's table, in"},
		{"env_sometimes(env, 0);",
		 " env_sometimes with coverage point 0, which is not in the protocol's table"},
		{"env_observe(env, OBSERVATION_COUNT, 0, 0, 0, NULL, 0);",
		 " env_observe with the unknown observation "},
		{"const process_id *m; env_members(env, 9, &m);",
		 " env_members with group 9, but the number of groups is 1"},
	};

	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		is_told(rows[i][0], "FAIL: seed 1 violated protocol-crashed", rows[i][1]);
	shell_end();
}

/* Nothing else is wrong with it: each of two runs, alone, would hold. */
static void what_the_seed_does_not_decide_is_seen_in_the_second_run(void)
{
	static const char *const rows[] = {
		"uint64_t now = ticks(); env_reply(env, request->id, &now, 8);",
		"char hole[64]; env_reply(env, request->id, hole, 64);", /* never written */
		"void *p = env_alloc(env, 9); env_free(env, p); env_reply(env, request->id, p, 9);",
		"env_reply(env, request->id, &state, 8);", /* where it lies */
		"uint32_t low = (uintptr_t)&low % (1 << 20); env_reply(env, request->id, &low, 4);",
		"void *code = (void *)on_hint; env_reply(env, request->id, &code, 8);",
	};

	REQUIRE_UNSANITIZED("ASan reports memory errors itself");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		is_told(rows[i], "FAIL: seed 1 violated not-deterministic",
			"two runs of this seed diverge at event ");
	shell_end();
}

/* Many runs are made in haste; what is found is looked at as closely. */
static void a_search_tells_the_same(void)
{
	static const char *const rows[][2] = {
		{"uint64_t *p = env_alloc(env, 16); p[2] = 7; env_free(env, p);",
		 "[mine/protocol-crashed/invalid-write/"},
		{"char hole[64]; env_reply(env, request->id, hole, 64);",
		 "[mine/not-deterministic/runs-diverge]"},
		{"memset((char *)env - (size_t)env % 65536, 255, 65536);",
		 "[mine/protocol-crashed/"},
		{"leave();", "[mine/protocol-crashed/fatal-signal/"},
	};

	REQUIRE_UNSANITIZED("ASan reports memory errors itself");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		plug_in_write(front, rows[i][0], table);
		EQUAL(shell("make -s mine.so CFLAGS='-w -O1' && rm -rf found && "
			    SHORT_CPU_LIMITS
			    "$ORDEAL fuzz mine.yaml --plugin ./mine.so --runs 2 --shrink-budget 100"),
		      1);
		CONTAINS(shell_out(), rows[i][1]);
		EQUAL(shell("ls found/*.yaml | wc -l | grep -qx 1"), 0);
		/* Another search knows it again. */
		EQUAL(shell(SHORT_CPU_LIMITS "$ORDEAL fuzz mine.yaml --plugin ./mine.so --runs 2 "
					     "--seed 9 --shrink-budget 100"),
		      1);
		EQUAL(shell("ls found | grep before"), 1);
	}
	shell_end();
}

static void who_leaves_by_himself_has_crashed(void)
{
	REQUIRE_UNSANITIZED("ASan reports memory errors itself");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	is_told("leave();", "FAIL: seed 1 violated protocol-crashed",
		" terminated its process (exit status 0), in the handler for request from c");
	EQUAL(shell_err()[0], 0);
	/* The other seeds have their turn, in other processes. */
	EQUAL(shell("$ORDEAL run mine.yaml --plugin ./mine.so --seeds 1..3"), 1);
	CONTAINS(shell_out(), "FAIL: 3 of 3 runs violated protocol-crashed");
	EQUAL(shell_err()[0], 0);
	shell_end();
}

/* Built with clang's sanitizers, a plug-in needs the ordeal of `make asan`, which shows their
 * report and convicts. */
static void what_a_sanitizer_finds_is_told_by_an_ordeal_that_has_it(void)
{
	REQUIRE("clang");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	plug_in_write(front, "char *p = env_alloc(env, 20); p[20] = 7;", table);
	EQUAL(shell("clang-22 -w -g -fsanitize=address,undefined -shared -fPIC -I\"$ORDEAL_TREE\" "
		    "-o mine.so mine.c && $ORDEAL run mine.yaml --plugin ./mine.so --seed 1"),
	      SANITIZED ? 1 : 2);
	if (SANITIZED) {
		CONTAINS(shell_out(), " was stopped by a sanitizer (see the report above), in the "
				      "handler for request from c");
		CONTAINS(shell_err(), "ERROR: AddressSanitizer: use-after-poison");
		CONTAINS(shell_err(), "mine.c:");
	} else {
		CONTAINS(shell_err(), "-fsanitize needs ordeal-asan from `make asan`");
	}
	shell_end();
}

CU_TestInfo strays_tests[] = {
	{"a word written too far is a memory error", a_word_written_too_far_is_a_memory_error},
	{"what is lent is not written to", what_is_lent_is_not_written_to},
	{"what its tables do not have is refused", what_its_tables_do_not_have_is_refused},
	{"what the seed does not decide is seen in the second run",
	 what_the_seed_does_not_decide_is_seen_in_the_second_run},
	{"a search tells the same", a_search_tells_the_same},
	{"who leaves by himself has crashed", who_leaves_by_himself_has_crashed},
	{"what a sanitizer finds is told by an ordeal that has it",
	 what_a_sanitizer_finds_is_told_by_an_ordeal_that_has_it},
	CU_TEST_INFO_NULL,
};

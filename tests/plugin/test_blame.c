/*
 * Whose fault it is: whatever code of a plug-in does wrong, in handlers and outside of them, is its
 * own, told with the function; nothing of it hangs ordeal, and nothing is taken for ordeal's own.
 */
#include "tests/tests.h"

#include "tests/plugin/outsiders.h"

/* ---- What is asked outside of handlers ------------------------------------------------------- */

/* Its inspectors, its app's words and its model run outside of handlers. */
static void what_crashes_outside_of_handlers_is_the_protocols_too(void)
{
	static const struct {
		const char *change, *says;
	} wrongs[] = {
		{"s/^\tconst struct command command = /\t__builtin_trap();\\n&/",
		 "the app tally crashed with SIGILL (illegal instruction or trap) at draw "
		 "(wrong.c:19), in draw (event "
		 "1)"},
		{"s/^\tkeys.0. = 0;/\t__builtin_trap();/",
		 "n1 crashed with SIGILL (illegal instruction or trap) at keys "
		 "(wrong.c:28), in keys of app tally, in "
		 "the handler for request from c"},
		{"s/^\tif (command.operation == ADD)/\t__builtin_trap();\\n&/",
		 "n1 crashed with SIGILL (illegal instruction or trap) at apply "
		 "(wrong.c:46), in apply of app tally, in "
		 "the durable handler"},
		{"s/^\ttold->key = 0;/\t__builtin_trap();/",
		 "the app tally crashed with SIGILL (illegal instruction or trap) at tell "
		 "(wrong.c:78), in tell (event "
		 "1)"},
		{"s/^\ttold->key = 0;/\tmemset((void *)8, 1, size);/",
		 "the app tally crashed with SIGSEGV (invalid memory access or stack overflow) "
		 "at tell (wrong.c:78), in tell (event 1)"},
		{"s/^\treturn !told->answered/\t__builtin_trap();\\n&/",
		 "the app tally crashed with SIGILL (illegal instruction or trap) at step "
		 "(wrong.c:91), in model.step"},
		{"s/^\treturn !told->answered/\tfor (volatile int i = 0;; i++)\\n;&/",
		 "the app tally did not return within 1 s of CPU time, in model.step"},
		{"s/^\treturn sizeof(command);/\treturn 5000;/",
		 "the app tally returned 5000 command bytes, but the limit is 4072, in draw (event "
		 "1)"},
		{"s/^\treturn 1;/\treturn 17;/",
		 "n1 returned 17 keys, but the limit is 16, in keys of app tally"},
		{"s/^\ttold->key = 0;/\ttold->key = 1;/",
		 "the app tally reported key 1, but keys must be less than 1, in tell (event 1)"},
		{"s/^\ttold->operation = /\ttold->operation = 7 + 0 * /",
		 "the app tally reported operation 7"},
	};

	outsiders_begin();
	shell_file("tally.yaml", tally_yaml);
	for (size_t i = 0; i < sizeof(wrongs) / sizeof(wrongs[0]); i++) {
		setenv("CHANGE", wrongs[i].change, 1);
		EQUAL(shell("sed \"$CHANGE\" tally.c > wrong.c; ! cmp -s tally.c wrong.c && "
			    "make -s wrong.so CFLAGS=-w && " SHORT_CPU_LIMITS
			    "$ORDEAL run tally.yaml --plugin ./wrong.so --seed 1 --trace"),
		      1);
		CONTAINS(shell_out(), "FAIL: seed 1 violated protocol-crashed");
		CONTAINS(shell_out(), wrongs[i].says);
	}
	shell_end();
}

/* The plug-in reports its commits, so that a checker also replays them on an app without a node. */
static void an_app_may_call_env_keys(void)
{
#define KEYS             "env_keys(env, (uint64_t[8]){0}, 64, (uint64_t[16]){0}, (uint64_t[1]){0});"
#define IN_APPLY(code)   "/^\tif (command.operation == ADD)/i " code "\n"
#define IN_RESTORE(code) "/^\tmemcpy(state, bytes, size)/i " code "\n"
	static const struct {
		const char *change, *says;
		int status;
	} cases[] = {
		{IN_APPLY(KEYS "env_free(env, env_alloc(env, 8));"), "linearizab", 0},
		{IN_RESTORE(KEYS "__builtin_trap();"), "or trap) at restore "
		 "(calls.c:62), in restore", 1},
		{IN_RESTORE("for (;;)" KEYS), "within 3 s of CPU time, in restore", 1},
		{IN_APPLY(KEYS) "/^\tkeys.0. = 0;/i if (size > 16) for (;;);",
		 "within 1 s of CPU time, in keys of app tally", 1},
		{IN_APPLY(KEYS) "/^\tkeys.0. = 0;/i if (size > 16) return 17;",
		 "n1 returned 17 keys, but the limit is 16, in keys of app tally", 1},
	};

	outsiders_begin();
	shell_file("tally.yaml", tally_yaml);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		shell_file("change.sed", cases[i].change);
		EQUAL(shell("sed -e '/= env_apply(/i env_observe(env, SAW_COMMIT_ADVANCED, "
			    "*applied, "
			    "1, 0, NULL, 0);' -f change.sed tally.c > calls.c && "
			    "grep -q env_keys calls.c && make -s calls.so CFLAGS=-w && " SHORT_CPU_LIMITS
			    "$ORDEAL run tally.yaml --plugin ./calls.so --seed 1 --no-plots"),
		      cases[i].status);
		CONTAINS(shell_out(), cases[i].says);
	}
	shell_end();
}

/* An inspector may look, and nothing else; nor may it look for ever. */
static void who_is_asked_to_look_only_looks(void)
{
	static const struct {
		const char *does, *says;
	} wrongs[] = {
		{"env_arm(e, 0, 0, 1, 1);",
		 "n1 called env_arm, which is allowed only in a handler, "},
		{"env_cell_put(e, 1, \"x\", 1);",
		 "n1 called env_cell_put, which is allowed only in a handler, "},
		{"env_alloc(e, 1);", "n1 called env_alloc, which is allowed only in a handler, "},
		{"*(volatile int *)0 = 1;", "n1 crashed with SIGSEGV (invalid memory access"},
		{"for (char at[9];;) memcpy(at, s, 8);", "n1 did not return within 1 s of"},
		{"uint64_t c[8] = {0}, k[16], w; env_keys(env, c, 64, k, &w); __builtin_trap();",
		 "n1 crashed with SIGILL"},
		{"for (uint64_t c[8] = {0}, k[16], w;;) env_keys(env, c, 64, k, &w);",
		 "n1 did not return within 3 s of"},
	};
	char front[600];

	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(wrongs) / sizeof(wrongs[0]); i++) {
		snprintf(front, sizeof(front),
			 "#include <string.h>\nstatic uint64_t see(const struct env *env, const "
			 "void *s)\n"
			 "{ struct env *e = (struct env *)env; (void)s; %s return 0; }\n",
			 wrongs[i].does);
		plug_in_write(
			front, "",
			".state_size = 64,\n.timers = (const struct timer_type[]){{0}},\n"
			".inspectors = (const struct inspector[]){{\"role\", see, NULL}, {0}},");
		EQUAL(shell("make -s mine.so CFLAGS=-w && " SHORT_CPU_LIMITS
			    "$ORDEAL run mine.yaml --plugin ./mine.so --seed 1"),
		      1);
		CONTAINS(shell_out(), "FAIL: seed 1 violated protocol-crashed");
		CONTAINS(shell_out(), wrongs[i].says);
		CONTAINS(shell_out(), ", in inspector role.");
	}
	shell_end();
}

/* What only a debugger asks is asked when the verdict is out. */
static void what_an_inspection_asks_may_crash_or_loop(void)
{
	outsiders_begin();
	shell_file("tally.yaml", tally_yaml);
	EQUAL(shell("sed 's/^\treturn \\*(const uint64_t \\*)state;/\tfor (;;)\\n\t\t;/' tally.c > "
		    "wrong.c; ! cmp -s tally.c wrong.c && make -s wrong.so CFLAGS=-w && " SHORT_CPU_LIMITS
		    "$ORDEAL run tally.yaml --plugin ./wrong.so --seed 1 --inspect n1"),
	      0);
	CONTAINS(shell_out(), "clock        4.");
	CONTAINS(shell_out(),
		 "output is incomplete: tally-keeper crashed or hung during the inspection");
	shell_end();
}

/* A role without a name is nobody's crash. */
static void a_role_beyond_its_names_is_no_leaders(void)
{
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	plug_in_write("static uint64_t see(const struct env *env, const void *s)\n"
		      "{ (void)env, (void)s; return 1ul << 40; }\n"
		      "static const char *const roles[] = {\"leader\", NULL};\n",
		      "", ".inspectors = (const struct inspector[]){{\"role\", see, roles}, {0}},");
	EQUAL(shell("echo 'faults: [{at: 500ms, crash: leader, for: 100ms}]' >> mine.yaml && "
		    "echo 'workload: {clients: 0}' >> mine.yaml && "
		    "make -s mine.so CFLAGS=-w && "
		    "$ORDEAL run mine.yaml --plugin ./mine.so --seed 1 --inspect all"),
	      3);
	CONTAINS(shell_out(), "1 scheduled fault(s) never fired");
	shell_end();
}

/* Where no run has begun: what the reader of a scenario asks. */
static void what_is_asked_before_a_run_may_not_crash_or_loop(void)
{
	static const struct {
		const char *front, *table, *says;
	} wrongs[] = {
		{"static const char *look(const void *o) { for (;;) *(volatile int *)&o; }",
		 ".unsound = look",
		 "the `unsound` function of mine did not return within 1 s of CPU time; it must "
		 "return a message or NULL"},
		{"static const char *look(const void *o) { return (const char *)8; }",
		 ".unsound = look",
		 "the `unsound` function of mine crashed with SIGSEGV (invalid memory access"},
		{"static unsigned none(const void *o, unsigned n) { return 0; }\n"
		 "static unsigned few(const void *o, unsigned n) { __builtin_trap(); }",
		 ".tolerates = none, .fewest_serving = few",
		 "the `fewest_serving` function of mine crashed with SIGILL"},
		{"static nanoseconds slow(const void *o) { __builtin_trap(); }", ".patience = slow",
		 "the `patience` function of mine crashed with SIGILL (illegal instruction or "
		 "trap); it must"},
		{"static nanoseconds slow(const void *o) { return *(volatile int *)8; }",
		 ".patience = slow", "the `patience` function of mine crashed with SIGSEGV"},
		{"static nanoseconds slow(const void *o) { return 0; }", ".patience = slow",
		 "the `patience` function of mine returned 0 ns; accepted: 1 ns to 1000 h"},
		{"static nanoseconds slow(const void *o) { return INT64_MAX; }", ".patience = slow",
		 "the `patience` function of mine returned 9223372036854775807 ns"},
	};

	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(wrongs) / sizeof(wrongs[0]); i++) {
		plug_in_write(wrongs[i].front, "", wrongs[i].table);
		EQUAL(shell("make -s mine.so CFLAGS=-w && "
			    "$ORDEAL lint mine.yaml --plugin ./mine.so"),
		      2);
		CONTAINS(shell_err(), "mine.yaml:3:21: error: ");
		CONTAINS(shell_err(), wrongs[i].says);
	}
	EQUAL(shell("$ORDEAL run mine.yaml --plugin ./mine.so"), 2);
	CONTAINS(shell_err(), "the `patience` function of mine returned");
	shell_end();
}

/* ---- What breaks ordeal's own memory --------------------------------------------------------- */

static const char front[] = "#include <string.h>\n"
			    "struct mine { uint64_t asked, text[3]; };\n";

/* It may die in ordeal's own code, and only a second, closer look can say why. */
static void who_breaks_ordeals_memory_is_convicted(void)
{
	static const struct {
		const char *does, *says;
	} wrongs[] = {
		{"memset(mine->text, 255, 400);",
		 " wrote just past the end of its state (32 bytes)"},
		{"memset(mine->text, 255, 400 + env_random(env, 9)); mine->asked++;",
		 " wrote just past the end of its state (32 bytes)"},
		{"memset((char *)request->command + 64, 255, 4000);",
		 " bytes past the end of its request ("},
		{"memset(env, 255, 64);", " ran last before Ordeal died of signal 11 "},
		{"memset((char *)env - (size_t)env % 4096, 255, 8192);",
		 " ran last before Ordeal died of signal 11 "},
	};
	char body[300];

	REQUIRE_UNSANITIZED("the sanitizers report a fatal signal themselves");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(wrongs) / sizeof(wrongs[0]); i++) {
		snprintf(body, sizeof(body),
			 "struct mine *mine = state; if (++mine->asked > 2) { %s }",
			 wrongs[i].does);
		plug_in_write(front, body, ".state_size = sizeof(struct mine),");
		EQUAL(shell("make -s mine.so CFLAGS='-w -O2' && "
			    "$ORDEAL run mine.yaml --plugin ./mine.so --seed 1"),
		      1);
		CONTAINS(shell_out(), "FAIL: seed 1 violated protocol-crashed");
		CONTAINS(shell_out(), wrongs[i].says);
		CONTAINS(shell_out(), ", in the handler for request from c");
		EQUAL(shell_err()[0], 0);
	}
	shell_end();
}

/* What the kernel of the machine does is asked for by hand: no plug-in may call it by name. */
static const char kills[] =
	"#if defined(__x86_64__)\n"
	"static long ask(long what, long a, long b)\n"
	"{ __asm__ volatile(\"syscall\" : \"+a\"(what) : \"D\"(a), \"S\"(b)\n"
	"	: \"rcx\", \"r11\", \"memory\"); return what; }\n"
	"static int first_time(const char *name) { return ask(83, (long)name, 0700) == 0; }\n"
	"static void die(void) { ask(62, ask(39, 0, 0), 9); }\n"
	"#else\n"
	"static long ask(long what, long a, long b, long c)\n"
	"{ register long x8 __asm__(\"x8\") = what, x0 __asm__(\"x0\") = a,\n"
	"	x1 __asm__(\"x1\") = b, x2 __asm__(\"x2\") = c;\n"
	"	__asm__ volatile(\"svc 0\" : \"+r\"(x0) : \"r\"(x8), \"r\"(x1), \"r\"(x2) : "
	"\"memory\");\n"
	"	return x0; }\n"
	"static int first_time(const char *name)\n"
	"{ return ask(34, -100, (long)name, 0700) == 0; }\n"
	"static void die(void) { ask(129, ask(172, 0, 0, 0), 9, 0); }\n"
	"#endif\n"
	"struct mine { uint64_t asked; };\n";

/* It ends the process at once, and leaves no word; but so does whoever kills from elsewhere. */
static void who_kills_the_process_is_convicted_and_no_bystander(void)
{
	static const struct {
		const char *does, *says;
		int status;
	} deaths[] = {
		{"if (mine->asked == 3) die();",
		 "killed its process (SIGKILL) at the same point in two runs, in the handler for "
		 "request from c",
		 1},
		{"if (mine->asked == 3 && first_time(\"one\")) die();",
		 "seed 1 violated usefulness", 1},
		{"if (mine->asked == 3 && first_time(\"two\")) die();\n"
		 "if (mine->asked == 4 && first_time(\"three\")) die();",
		 "1 died", 3},
	};
	char body[300];

	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(deaths) / sizeof(deaths[0]); i++) {
		snprintf(body, sizeof(body), "struct mine *mine = state; mine->asked++; %s",
			 deaths[i].does);
		plug_in_write(kills, body, ".state_size = sizeof(struct mine),");
		EQUAL(shell("make -s mine.so CFLAGS=-w && "
			    "$ORDEAL run mine.yaml --plugin ./mine.so --seed 1"),
		      deaths[i].status);
		CONTAINS(shell_out(), deaths[i].says);
	}
	CONTAINS(shell_err(), "mine: seed 1 was killed twice (SIGKILL)");
	shell_end();
}

/* Of a whole protocol, all that it may do is let be until it does what it may not; in bulk, too. */
static void what_is_right_is_not_taken_for_wrong(void)
{
	REQUIRE_UNSANITIZED("the sanitizers report a fatal signal themselves");
	outsiders_begin();
	shell_file("hurts.yaml",
		   "scenario: 1\nname: hurts\ncluster: {protocol: hurts, nodes: 3, app: kv}\n"
		   "workload: {clients: 2, rate: 50/s, arrival: poisson}\n"
		   "run: {duration: 2s, seeds: 1..3}\nplots: []\n");
	EQUAL(shell("cp -r \"$ORDEAL_TREE\"/protocols . && "
		    "sed -i 's/\"raft\"/\"hurts\"/' protocols/raft/table.c && "
		    "sed -i 's/^\t\traft->applied++;/\t\tif (raft->applied++ == 30)\\n"
		    "\t\t\tmemset((char *)env - (size_t)env % 4096, 255, 8192);/' "
		    "protocols/raft/client.c && grep -q 8192 protocols/raft/client.c && "
		    "cc -O2 -shared -fPIC -I. -I\"$ORDEAL_TREE\" -Draft_protocol=ordeal_protocol "
		    "-include string.h -o hurts.so protocols/raft/*.c protocols/common/*.c"),
	      0);
	EQUAL(shell(SHORT_CPU_LIMITS "$ORDEAL run hurts.yaml --plugin ./hurts.so"), 1);
	EQUAL(shell("grep -c 'invalid write\\| wrote to ' "
		    "out/hurts/seed-*/verdict.json | "
		    "grep -c ':[1-9]'"),
	      0);
	CONTAINS(shell_out(), "3");
	shell_end();
}

/* ---- From a failure to its cause ------------------------------------------------------------- */

#define RUN_MINE "$ORDEAL run mine.yaml --plugin ./mine.so --jobs 1"

/* Builds a library whose request handler calls work(), which has this body. */
static void build_work(const char *body)
{
	char text[500];

	snprintf(text, sizeof(text), "static int calls;\nstatic void work(struct env *env)\n{ %s }",
		 body);
	plug_in_write(text, "calls++; work(env);", ".library = true");
	shell_file("mine.yaml", mine_yaml);
	EQUAL(shell("cc -g -w -shared -fPIC -I\"$HERE\" -o mine.so mine.c"), 0);
}

static void gdb_stops_at_an_event(void)
{
	REQUIRE("gdb");
	outsiders_begin();
	build_work("ORDEAL_ASSERT(env, calls < 5);");
	EQUAL(shell(RUN_MINE " | sed -n 's/^> *[0-9.]*s *\\([0-9]*\\) .*/\\1/p' >event; "
			     "printf 'p calls\\nbreak mine.c:work\\nc\\np calls\\nc\\nbt\\n' | "
			     "DEBUGINFOD_URLS= " RUN_MINE " --gdb $(tail -n 1 event)"),
	      0);
	CONTAINS(shell_out(), ", on_request (env=");
	CONTAINS(shell_out(), "$1 = 4");
	CONTAINS(shell_out(), ", work (env=");
	CONTAINS(shell_out(), "$2 = 5");
	CONTAINS(shell_out(), " in work (env=");
	EQUAL(shell(RUN_MINE " --gdb 99999999"), 2);
	EQUAL(shell(RUN_MINE " --gdb 1s"), 2);
	EQUAL(shell("PATH=/none " RUN_MINE " --gdb 0"), 2);
	shell_end();
}

static void an_endless_handler_has_a_stack(void)
{
	outsiders_begin();
	build_work("for (;;);");
	EQUAL(shell(SHORT_CPU_LIMITS RUN_MINE), 1);
	CONTAINS(shell_out(), "still running in work (");
	CONTAINS(shell_out(), "called from on_request (");
	build_work("env_log_append(env, 1, \"x\", 1); env_sync(env, NULL);"
		   "while (calls == 6) env_refuse(env, 1);");
	EQUAL(shell("$ORDEAL shrink mine.yaml --plugin ./mine.so --jobs 1 --shrink-budget 1 >small;"
		    "cat small; test $(grep -c 'blocking fsync' small) -le 2"), 0);
	CONTAINS(shell_out(), "(it last sent ");
	/* The timer interrupts either the loop or env_refuse(). */
	CONTAINS(shell_out(), " work (mine.c:4)");
	CONTAINS(shell_out(), "called from on_request (mine.c:9)");
	shell_end();
}

/* The recursion makes the stack longer than an excerpt without a stack may be. */
static void the_short_report_has_the_whole_stack(void)
{
	static const struct {
		const char *body, *first, *later;
	} cases[] = {
		{"*(volatile int *)8 = 1;", "crashed in work (mine.c:4)",
		 "called from on_request (mine.c:9)"},
		{"if (calls++ < 5) return work(env); "
		 "char *p = env_alloc(env, 8); env_free(env, p); p[0] = 1;",
		 "freed in work (mine.c:4)", "allocated in work (mine.c:4)"},
	};

	REQUIRE_UNSANITIZED("the sanitizers report memory errors themselves");
	outsiders_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		build_work(cases[i].body);
		EQUAL(shell(RUN_MINE " --seed 1"), 1);
		CONTAINS(shell_out(), "call stack:\n");
		CONTAINS(shell_out(), cases[i].first);
		CONTAINS(shell_out(), cases[i].later);
	}
	shell_end();
}

static void a_report_has_the_faults_and_lost_writes(void)
{
	outsiders_begin();
	shell_file("torn.yaml",
		   "scenario: 1\nname: torn\n"
		   "cluster: {protocol: primary-backup, nodes: 2, app: decree}\n"
		   "network: {default: {latency: 2ms}}\nworkload: {clients: 0}\n"
		   "run: {duration: 5ms, seeds: 1..100}\nfaults: [{at: 0s, crash: n2}]\n"
		   "expect: [safe]\n");
	EQUAL(shell("sed '/== TORN)/,+1d' \"$HERE\"/sim/cli/template/protocol.c >torn.c && "
		    "cc -w -shared -fPIC -I\"$HERE\" -o torn.so torn.c && "
		    "$ORDEAL run torn.yaml --plugin ./torn.so --no-plots --fail-fast --jobs 1"), 1);
	CONTAINS(shell_out(), "lost writes: log entry 1");
	CONTAINS(shell_out(), "(torn write)");
	/* The isolated leader must still lead when the read arrives. */
	EQUAL(shell("$ORDEAL run \"$HERE\"/tests/viewer/two-clients.yaml --no-plots "
		    "--set cluster.options.check_quorum_period=4x"), 1);
	CONTAINS(shell_out(), "fault: isolate");
	shell_end();
}

CU_TestInfo blame_tests[] = {
	{"what crashes outside of handlers is the protocol's, too",
	 what_crashes_outside_of_handlers_is_the_protocols_too},
	{"who is asked to look only looks", who_is_asked_to_look_only_looks},
	{"what an inspection asks may crash or loop", what_an_inspection_asks_may_crash_or_loop},
	{"a role beyond its names is no leader's", a_role_beyond_its_names_is_no_leaders},
	{"what is asked before a run may not crash or loop",
	 what_is_asked_before_a_run_may_not_crash_or_loop},
	{"who breaks ordeal's memory is convicted", who_breaks_ordeals_memory_is_convicted},
	{"who kills the process is convicted, and no bystander",
	 who_kills_the_process_is_convicted_and_no_bystander},
	{"what is right is not taken for wrong", what_is_right_is_not_taken_for_wrong},
	{"an app may call env_keys, also in a replay", an_app_may_call_env_keys},
	{"gdb stops at an event", gdb_stops_at_an_event},
	{"an endless handler has a stack", an_endless_handler_has_a_stack},
	{"the short report has the whole stack", the_short_report_has_the_whole_stack},
	{"a report has the faults and lost writes", a_report_has_the_faults_and_lost_writes},
	CU_TEST_INFO_NULL,
};

/* The replies that a minimization remembers. The oracle is the same run without that memory. */
#include "tests/tests.h"

#include "sim/external/external.h"
#include "sim/external/transport/memo.h"
#include "sim/plugin/named_code.h"
#include "sim/run/run.h"
#include "sim/search/workers/child.h"
#include "sim/world/core/pcg.h"
#include "tests/cli/shell.h"

enum { TEXT_MAX = 1500, VARIANTS = 12 };

static struct theatre *theatre;
static char folder[TEXT_MAX / 4];

static void begin(void)
{
	shell_begin();
	shell_file("input", "a\n");
	EQUAL(shell("printf %s \"$T\""), 0);
	snprintf(folder, sizeof(folder), "%s", shell_out());
	named_code_allow(NAMED_CODE_ALL);
	theatre = theatre_open(ARENA_BASE);
	CU_ASSERT_PTR_NOT_NULL_FATAL(theatre);
}

static void end(void)
{
	memo_close();
	theatre_close(theatre);
	external_worker_end();
	shell_end();
}

/* Two shell scripts append to a file ten times a second. Variant 0 has no fault. */
static struct run_result run(unsigned variant, const struct run_options *options)
{
	static const char *const kinds[] = {"crash", "power_cut", "pause"};
	struct pcg32 random = pcg32_seeded(variant, 1);
	struct complaints complaints;
	struct run_result result;
	char text[TEXT_MAX];
	int size = snprintf(
		text, sizeof(text),
		"scenario: 1\nname: s\nserver:\n  command: [sh, -c, 'read w < %s/input; while :; "
		"do "
		"echo $w%u >>f; read w <f; echo $w; sleep 0.1; done']\n  timeout: 10ms\n"
		"cluster: {nodes: 2}\nworkload: {clients: 0}\nexpect: [safe]\n"
		"run: {duration: 1s, safety_only: true}\n",
		folder, variant % 2);

	if (variant)
		snprintf(text + size, sizeof(text) - (size_t)size,
			 "faults: [{at: %ums, %s: n%u, for: 50ms}]\n", pcg32_below(&random, 900),
			 kinds[variant % 3], 1 + variant / 2 % 2);
	struct scenario *scenario = scenario_parse("s.yaml", text, strlen(text), &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	run_scenario(theatre, scenario, options ? options : &(struct run_options){.seed = 1},
		     &result);
	scenario_free(scenario);
	return result;
}

static void runs_are_unchanged(void)
{
	uint64_t expected[VARIANTS];

	REQUIRE("x86-64");
	begin();
	for (unsigned i = 0; i < VARIANTS; i++)
		expected[i] = run(i, NULL).fingerprint;
	memo_open(MEMO_BYTES);
	for (unsigned i = 0; i < VARIANTS; i++)
		EQUAL(run(i, NULL).fingerprint, expected[i]);
	struct memo_counts first = memo_counts();

	CU_ASSERT(first.recalled > 0);
	for (unsigned i = 0; i < VARIANTS; i++) {
		EQUAL(run(i, NULL).fingerprint, expected[i]);
		CU_ASSERT(json_object_size(external_run_diagnostics()->inputs) > 0);
	}
	EQUAL(memo_counts().recalled, 2 * first.recalled + first.stored);
	EQUAL(memo_counts().replayed, first.replayed);
	EQUAL(memo_counts().stored, first.stored);
	end();
}

static void a_truncated_run_is_not_executed(void)
{
	const struct run_options truncated = {.seed = 1, .events_max = 20};

	REQUIRE("x86-64");
	begin();
	uint64_t whole = run(0, NULL).fingerprint, start = run(0, &truncated).fingerprint;

	memo_open(MEMO_BYTES);
	run(0, NULL);
	uint64_t stored = memo_counts().stored;

	EQUAL(run(0, &truncated).fingerprint, start);
	EQUAL(memo_counts().replayed, 0);
	EQUAL(memo_counts().stored, stored);
	EQUAL(run(0, &(struct run_options){.seed = 1, .closely = true}).fingerprint, whole);
	end();
}

static void run_in_worker(int to, void *context)
{
	(void)context;
	child_tell(to, &(uint64_t){run(1, NULL).fingerprint}, sizeof(uint64_t));
}

static void workers_share_replies(void)
{
	struct child child;
	uint64_t fingerprint = 0;

	REQUIRE("x86-64");
	begin();
	memo_open(MEMO_BYTES);
	child_start_or_exit(&child, run_in_worker, NULL);
	EQUAL(child_read(&child, &fingerprint, sizeof(fingerprint)), HEARD);
	child_kill(&child);
	EQUAL(run(1, NULL).fingerprint, fingerprint);
	EQUAL(memo_counts().recalled, memo_counts().stored);
	end();
}

static void the_memory_is_bounded(void)
{
	REQUIRE("x86-64");
	begin();
	uint64_t expected = run(0, NULL).fingerprint;

	memo_open(1 << 14);
	run(0, NULL);
	uint64_t stored = memo_counts().stored;

	CU_ASSERT(stored > 0);
	EQUAL(run(0, NULL).fingerprint, expected);
	EQUAL(memo_counts().stored, stored);
	EQUAL(memo_counts().replayed, stored);
	memo_make_room();
	EQUAL(run(0, NULL).fingerprint, expected);
	EQUAL(memo_counts().recalled, stored);
	EQUAL(memo_counts().stored, 2 * stored);
	end();
}

static void a_check_uses_the_processes(void)
{
	REQUIRE("x86-64");
	begin();
	memo_open(MEMO_BYTES);
	struct run_result first = run(0, NULL);
	struct course course = {.events = first.events, .fingerprint = first.fingerprint};

	shell_file("input", "b\n");
	EQUAL(run(0, &(struct run_options){.seed = 1, .held_to = &course}).verdict != HOLDS, true);
	CU_ASSERT(run(0, &(struct run_options){.seed = 1, .closely = true}).fingerprint !=
		  first.fingerprint);
	EQUAL(memo_counts().recalled, 0);
	end();
}

static void a_different_reply_ends_the_trust(void)
{
	REQUIRE("x86-64");
	begin();
	memo_open(MEMO_BYTES);
	run(0, NULL);
	shell_file("input", "b\n");
	EQUAL(run(4, NULL).verdict, UNKNOWN);
	uint64_t recalled = memo_counts().recalled;

	EQUAL(run(4, NULL).verdict, HOLDS);
	EQUAL(memo_counts().recalled, recalled);
	end();
}

static void the_result_fails_without_the_memory(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nserver:\n  command: [sh, -c, 'test -e f && exit 3; : >f; "
		   "exec sleep 99']\ncluster: {nodes: 2}\nworkload: {clients: 0}\nfaults:\n"
		   "  - {at: 1s, pause: n1, for: 1s}\n  - {at: 3s, crash: n2, for: 1s}\n"
		   "  - {at: 2s, isolate: n2, for: 1s}\nrun: {duration: 5s}\n");
	EQUAL(shell("$ORDEAL shrink s.yaml --jobs 1 --shrink-budget 2000 | cat >1.yaml && "
		    "$ORDEAL shrink s.yaml --jobs 2 --shrink-budget 2000 | cmp - 1.yaml"),
	      0);
	EQUAL(shell("for mode in in-process ptrace; do ORDEAL_SUPERVISOR=$mode $ORDEAL shrink "
		    "s.yaml --jobs 1 --shrink-budget 2000 | cmp - 1.yaml || exit; done"),
	      0);
	CU_ASSERT_PTR_NULL(strstr(shell_text("1.yaml"), "pause"));
	EQUAL(shell("$ORDEAL run 1.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "exited with status 3");
	shell_end();
}

/* The program aborts after a restart. It also does if the in-process supervisor has patched it. */
static void the_result_fails_under_ptrace(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("s.c", "#include <stdlib.h>\n#include <string.h>\n#include <unistd.h>\n"
			  "int main(void) { char code[16]; memcpy(code, getppid, 16); sleep(2);\n"
			  "for (int i = 0; i < 3; i++) getppid();\n"
			  "if (memcmp(code, getppid, 16)) abort();\n"
			  "pause(); }\n");
	shell_file(
		"s.yaml",
		"scenario: 1\nname: s\nserver:\n  command: [sh, -c, 'test -e f && kill -ABRT $$; "
		": >f; exec {{cwd}}/s']\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
		"faults: [{at: 1s, crash: n1, for: 100ms}]\nrun: {duration: 3s}\n");
	EQUAL(shell("cc -w -o s s.c && $ORDEAL shrink s.yaml --jobs 1 --shrink-budget 2000 "
		    ">1.yaml"),
	      0);
	if (!SANITIZED && !getenv("ORDEAL_SUPERVISOR"))
		CONTAINS(shell_err(), "ran under ptrace");
	CONTAINS(shell_text("1.yaml"), "crash: n1");
	EQUAL(shell("ORDEAL_SUPERVISOR=ptrace $ORDEAL run 1.yaml --no-plots"), 1);
	shell_end();
}

CU_TestInfo server_memo_tests[] = {
	{"runs keep their fingerprints, and a repeated one is not executed", runs_are_unchanged},
	{"the start of an earlier run is not executed", a_truncated_run_is_not_executed},
	{"replies outlast the worker that stored them", workers_share_replies},
	{"a full memory stores nothing until it is emptied", the_memory_is_bounded},
	{"a run that checks another one uses the real processes", a_check_uses_the_processes},
	{"after a reply has differed, no run uses the memory", a_different_reply_ends_the_trust},
	{"the minimized scenario fails, and does not depend on the number of workers",
	 the_result_fails_without_the_memory},
	{"a failure that needs the in-process supervisor is no result",
	 the_result_fails_under_ptrace},
	CU_TEST_INFO_NULL,
};

/*
 * Self-test: no small defect of a correct system gives a plain pass, which is status 0 without a
 * condition. The systems are in defects/, and log whether their defect has fired.
 *
 * A case has a name such as `server/locks/key/refuses/after-fault/safety-only`. ONLY_CASE=PATTERN
 * runs the cases whose names match, and prints their scenarios and reports if they fail.
 */
#include <fnmatch.h>
#include <zlib.h>

#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/selftest/defects/defect.h"
#include "tests/tests.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

enum kind { PLUGIN = 1, EXTERNAL = 2, MAELSTROM = 4, SERVER = 8, PROGRAMS = MAELSTROM | SERVER };
enum { AFTER_FAULT_MS = 600 };

static const struct workload {
	const char *name;
	unsigned kinds;
	const char *operations[6]; /* For a plug-in, in the order of the app's table. */
} workloads[] = {
	{"register", PLUGIN | EXTERNAL | SERVER, {"read", "write", "cas"}},
	{"kv", PLUGIN | EXTERNAL, {"read", "put", "delete", "append", "cas"}},
	{"bank", PLUGIN, {"read", "transfer"}},
	{"decree", PLUGIN, {"propose"}},
	{"lin-kv", PROGRAMS, {"read", "write", "cas"}},
	{"txn-list-append", PROGRAMS, {"read", "write", "multi"}},
	{"txn-rw-register", PROGRAMS, {"read", "write", "multi"}},
	{"echo", PROGRAMS, {"echo"}},
	{"unique-ids", PROGRAMS, {"generate"}},
	{"broadcast", PROGRAMS, {"read", "broadcast"}},
	{"g-set", PROGRAMS, {"read", "add"}},
	{"g-counter", PROGRAMS, {"read", "add"}},
	{"pn-counter", PROGRAMS, {"read", "add"}},
	{"kafka", PROGRAMS, {"send", "poll", "commit_offsets", "list_committed_offsets"}},
	{"revisions", SERVER, {"read", "write", "delete", "batch", "compact"}},
	{"watches", SERVER, {"write", "watch", "poll"}},
	{"lossy-watches", SERVER, {"write", "watch", "poll"}},
	{"locks", SERVER, {"read", "acquire", "renew", "release"}},
};

/* These combinations do not exist, such as a key of a counter, or a read that loses its write.
 * The first death of n1 ends the run, so that of one request stands for keys and operations. */
static const char *const impossible[] = {
	"@(plugin|external)/*/child/*",
	"*/@(echo|unique-ids|broadcast|g-set|*counter)/key/*",
	"*/@(read|watch|echo|echo/*|kafka/poll)/loses/*",
	"!(*/@(node|request|child))/dies/*",
	"*/@(compact|*offsets|decree/request)/@(loses|lies)/*",
	"*/decree/*/@(loses|lies)/after-fault/*", /* All values have been chosen by then. */
};

/* The system's guarantees allow these defects. */
static const char *const allowed[] = {
	/* A system may refuse some requests, if others of the same kind succeed. */
	"*/@(request|child)/refuses/*",
	/* Such a watch may skip events, if it delivers a later one. */
	"*/lossy-watches/request/loses/*",
};

struct test_case {
	enum kind kind;
	const struct workload *workload;
	struct defect defect;
	bool safety_only;
};

static struct totals {
	unsigned controls, defects, fired, allowed, missed, false_alarms;
} totals;

static bool matches(const char *name, const char *const *patterns, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (fnmatch(patterns[i], name, FNM_EXTMATCH) == 0)
			return true;
	return false;
}

static void write_system(FILE *file, const struct test_case *test)
{
	const struct defect *defect = &test->defect;
	const char *workload = test->workload->name;
	char words[100];

	snprintf(words, sizeof(words), "%s %s %ld %ld %ld %ld", workload,
		 test->workload->operations[defect->operation], defect->scope, defect->mode,
		 defect->node, defect->from_ms);
	if (test->kind == PLUGIN)
		fprintf(file,
			"cluster: {nodes: 2, app: %s, protocol: ./plugin.so, options: {scope: %ld, "
			"mode: %ld, node: %ld, operation: %ld, from_ms: %ld}}\n",
			workload, defect->scope, defect->mode, defect->node, defect->operation,
			defect->from_ms);
	else if (test->kind == EXTERNAL)
		fprintf(file,
			"cluster: {nodes: 2, app: %s, exec: './program external %s <&3 >&4'}\n",
			workload, words);
	else if (test->kind == MAELSTROM)
		fprintf(file,
			"cluster: {nodes: 2}\nmaelstrom: {workload: %s, first_node: 1, "
			"faults: [kill], command: ./program maelstrom %s}\n",
			workload, words);
	else
		fprintf(file,
			"cluster: {nodes: 2}\nserver: {command: './program {{id}} %s',"
			"\n  ready: ready, client: {type: program, command: ./program}, timeout: "
			"100ms,"
			"\n  replica_lag: 6s, survives: {needs_everyone_back: true}",
			words);
	if (test->kind == SERVER)
		fprintf(file, test->workload->kinds & PLUGIN ? "}\n" : ", workload: %s}\n",
			workload);
}

/* Returns the setting for all operations, if the default has only reads and writes. */
static const char *whole_mix(const struct test_case *test)
{
	if (test->kind != SERVER && strcmp(test->workload->name, "register") == 0)
		return ", mix: {read: 34%, write: 33%, cas: 33%}";
	if (strcmp(test->workload->name, "kv") == 0)
		return ", mix: {get: 20%, put: 20%, delete: 20%, append: 20%, cas: 20%}";
	return "";
}

/* Returns true for a plain pass. The requests do not overlap, and the crash falls between two of
 * them, so that neither concurrency nor an unknown outcome can explain a wrong result. */
static bool passes(const struct test_case *test, const char *options)
{
	char text[1000];
	FILE *file = fmemopen(text, sizeof(text), "w");

	fputs("scenario: 1\nname: s\n", file);
	write_system(file, test);
	fprintf(file,
		"workload: {clients: 4, rate: 40/s, arrival: constant, keys: 3, timeout: 1s,\n"
		"  random_server: true%s}\n"
		"run: {duration: 2s, warmup: 0s, heal: 1800ms, seeds: 1, safety_only: %s}\n"
		"faults: [%s]\n",
		whole_mix(test), test->safety_only ? "true" : "false",
		test->defect.from_ms ? "{at: 318ms, crash: n2, for: 2ms}" : "");
	fclose(file);
	shell_file("s.yaml", text);
	snprintf(text, sizeof(text), "rm -rf out; $ORDEAL run s.yaml --jobs 1 --no-plots %s",
		 options);
	const int status = shell(text);

	if (status != 0 && status != 1 && status != 3) {
		CU_FAIL("the run has no verdict");
		printf("\n%s%s", shell_text("s.yaml"), shell_err());
	}
	return status == 0 && strstr(shell_text("out/latest/verdict.json"), "\"conditions\": []");
}

static bool has_fired(const char *log)
{
	bool fired = false;

	for (; (log = strstr(log, "defect ")); log++)
		fired = strncmp(log, DEFECT_MASKED, strlen(DEFECT_MASKED)) != 0;
	return fired;
}

static void report(const char *name, const char *problem, unsigned *total)
{
	++*total;
	printf("\n  %s: %s", name, problem);
	if (getenv("ONLY_CASE"))
		printf("\n%s%s", shell_text("s.yaml"), shell_out());
}

static void run_case(const struct test_case *test, const char *name)
{
	if (test->defect.mode == WORKS) {
		totals.controls++;
		if (!passes(test, "") || !passes(test, "--set run.strict=true"))
			report(name, "the correct system does not pass", &totals.false_alarms);
		return;
	}
	const bool passed = passes(test, test->kind == PLUGIN ? "--trace" : "");
	const bool fired = has_fired(shell_text(test->kind == PLUGIN ? "out/latest/trace.txt"
								     : "out/latest/node-log.txt"));

	totals.defects++;
	totals.fired += fired;
	if (fired && passed && matches(name, allowed, COUNT(allowed)))
		totals.allowed++;
	else if (fired && passed)
		report(name, "a plain pass", &totals.missed);
}

/* Crosses one scope with the modes, the two times and `safety_only`. */
static void cross_scope(struct test_case test, const char *kind, const char *scope)
{
	static const char *const modes[] = {"works", "refuses", "hangs", "loses", "lies", "dies"};
	const char *only = getenv("ONLY_CASE");
	char name[100];

	for (unsigned i = 0; i < 4 * COUNT(modes); i++) {
		const enum defect_mode mode = i / 4;

		test.defect.mode = mode;
		/* A node that redirects sees no data. */
		test.defect.node = !(test.kind & PROGRAMS) && (mode == LOSES || mode == LIES) ? 1
											      : 2;
		test.defect.from_ms = i & 2 ? AFTER_FAULT_MS : 0;
		test.safety_only = i & 1;
		snprintf(name, sizeof(name), "%s/%s/%s/%s/%s/%s", kind, test.workload->name, scope,
			 modes[mode], i & 2 ? "after-fault" : "always",
			 i & 1 ? "safety-only" : "live");
		if (matches(name, impossible, COUNT(impossible)) ||
		    (mode == WORKS && test.defect.scope != ONE_NODE))
			continue;
		const uLong hash = crc32(0, (const Bytef *)name, (uInt)strlen(name));

		if (only ? matches(name, &only, 1)
			 : samples_seed((unsigned)hash) % samples_one_in(197, 32) == 0)
			run_case(&test, name);
	}
}

static void cross(enum kind kind, const char *name)
{
	static const char *const scopes[ONE_OPERATION] = {"key", "node", "request", "child"};

	totals = (struct totals){0};
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/defects/* ."), 0);
	for (const struct workload *at = workloads; at < workloads + COUNT(workloads); at++) {
		struct test_case test = {.kind = kind, .workload = at};

		if (!(at->kinds & kind))
			continue;
		for (; test.defect.scope < ONE_OPERATION; test.defect.scope++)
			cross_scope(test, name, scopes[test.defect.scope]);
		for (; at->operations[test.defect.operation]; test.defect.operation++)
			cross_scope(test, name, at->operations[test.defect.operation]);
	}
	printf("\n  %u controls; %u of %u defects fired; %u allowed passes, %u false passes\n",
	       totals.controls, totals.fired, totals.defects, totals.allowed, totals.missed);
	EQUAL(totals.missed + totals.false_alarms, 0);
	CU_ASSERT(totals.fired >= totals.defects * 4 / 5);
	shell_end();
}

static void plugins(void)
{
	cross(PLUGIN, "plugin");
}

static void external_nodes(void)
{
	cross(EXTERNAL, "external");
}

static void maelstrom_programs(void)
{
	cross(MAELSTROM, "maelstrom");
}

static void servers(void)
{
	cross(SERVER, "server");
}

CU_TestInfo small_defects_tests[] = {
	{"no defect of a plug-in gives a plain pass", plugins},
	{"no defect of an external node gives a plain pass", external_nodes},
	{"no defect of a Maelstrom program gives a plain pass", maelstrom_programs},
	{"no defect of a server gives a plain pass", servers},
	CU_TEST_INFO_NULL,
};

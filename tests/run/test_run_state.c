/*
 * The state of a run ends with it. The oracle for a run that follows another one is the same run
 * in a new process. All result files and the program's reports must be equal.
 */
#include "tests/tests.h"

#include <unistd.h>

#include "sim/external/external.h"
#include "sim/plugin/named_code.h"
#include "sim/results/formats/writers.h"
#include "sim/search/workers/child.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"

enum ending { PASSES, IS_VIOLATED, CRASHES, REACHES_LIMIT, ENDINGS };
static const char *const ending_names[ENDINGS] = {"pass", "violation", "crash", "limit"};

/* Scenarios without the key `run`. The correct one also serves to reach a limit. */
struct system {
	const char *correct, *violated, *crashing;
};

#define LOAD "workload: {clients: 3, rate: 50/s, arrival: poisson, keys: 1, timeout: 300ms}\n"
#define RAFT(bugs)                                                                                 \
	"cluster: {protocol: raft, nodes: 5, app: kv}\nbugs: [" bugs "]\n"                         \
	"workload: {clients: 8, rate: 500/s, arrival: poisson}\n"                                  \
	"network: {default: {latency: 'uniform(1ms, 5ms)', reorder: 30%, loss: 10%}}\n"
#define PLUGIN(name, nodes)                                                                        \
	"plugins: [./instant.so, ./asserting.so]\n"                                                \
	"cluster: {protocol: " name ", nodes: " nodes ", app: register}\n" LOAD
#define PYTHON(arguments, nodes, bugs)                                                             \
	"cluster: {exec: python3 -S " arguments ", nodes: " nodes ", app: kv}\n"                   \
	"disk: {sync: 20ms}\nbugs: [" bugs "]\n" LOAD
#define SERVER(command, flaw)                                                                      \
	"cluster: {nodes: 3}\nworkload: {clients: 2, think: 40ms}\n"                               \
	"server: {command: " command ", ports: {client: 7000}, workload: kafka,\n"                 \
	"  client: {type: program, command: ./server client " flaw "},\n"                          \
	"  timeout: 50ms, final_reads: every_node, replica_lag: 300ms}\n"
#define MAELSTROM(command)                                                                         \
	"cluster: {nodes: 2}\nmaelstrom: {workload: lin-kv, command: " command "}\n" LOAD
#define INTRUSIVE(action)                                                                          \
	"cluster: {nodes: 1}\nworkload: {clients: 0}\nserver: {command: ./intrusive" action        \
	", timeout: 10ms}\n"
#define ABORTS "[sh, -c, 'echo fatal >&2; kill -ABRT $$']"

static const struct system raft = {RAFT(""), RAFT("raft.acks-before-durable"),
				   RAFT("raft.commits-what-it-lacks")};
static const struct system plugin = {PLUGIN("instant", "1"), PLUGIN("instant", "3"),
				     PLUGIN("asserting", "3")};
static const struct system python = {PYTHON("node.py", "3", ""),
				     PYTHON("node.py", "3", "replicated-log.sends-unsynced"),
				     PYTHON("probe.py Compacting", "1", "compacting.raises")};
/* The violation is a final read that lags. */
static const struct system server = {SERVER("'./server serve {{node}} none'", "none"),
				     SERVER("'./server serve {{node}} stuck'", "stuck"),
				     SERVER(ABORTS, "none")};
static const struct system maelstrom = {MAELSTROM("./store primary"), MAELSTROM("./store local"),
					MAELSTROM(ABORTS)};

/* ---- In a worker ----------------------------------------------------------------------------- */

/* Writes the files of the theatre's last run, and the reports of its programs, to one file. */
static void describe(struct theatre *theatre, const struct run_record *record,
		     const struct metrics *metrics, const char *path)
{
	static const char *const modes[] = {"none", "in-process", "ptrace"};
	const struct finished run = {.scenario = theatre_scenario(theatre),
				     .world = theatre_world(theatre),
				     .record = record,
				     .metrics = metrics,
				     .stall = theatre_stall(theatre),
				     .replay = "",
				     .trace = ""};
	const struct text *log = &external_run_diagnostics()->log;
	FILE *out = memory_checked(fopen(path, "we"));
	size_t output_size;

	verdict_write(out, &run);
	replay_write(out, &run);
	metrics_write(out, &run);
	series_write(out, &run);
	if (log->size)
		fwrite(log->bytes, 1, log->size, out);
	external_run_output(&output_size);
	fprintf(out, "output %zu, supervisor %s%s\n", output_size, modes[record->result.supervisor],
		record->result.fell_back ? " as fallback" : "");
	fclose(out);
}

static enum ending ending_of(const struct run_result *result)
{
	if (result->verdict == VIOLATED)
		return result->check.first.judge == JUDGE_PROTOCOL_CRASHED ? CRASHES : IS_VIOLATED;
	if (result->verdict == HOLDS)
		return PASSES;
	return strcmp(result->reason_id, "limit-events") == 0 ? REACHES_LIMIT : ENDINGS;
}

/* The worker fails unless the run has the given ending. Without `path`, it uses another seed. */
static void run(struct theatre *theatre, const struct system *system, enum ending ending,
		const char *path)
{
	const char *const bodies[ENDINGS] = {system->correct, system->violated, system->crashing,
					     system->correct};
	struct run_record record = {0};
	struct complaints complaints;
	struct metrics metrics;
	struct text text = {0};

	text_add(&text, "scenario: 1\nname: s\n%srun: {duration: 800ms%s}\n", bodies[ending],
		 ending == REACHES_LIMIT ? ", max_events: 100" : "");
	struct scenario *scenario = contended_parse("s.yaml", text.bytes, text.size, &complaints);

	if (!scenario) {
		fprintf(stderr, "invalid scenario:\n%s", text.bytes);
		_exit(1);
	}
	run_scenario(theatre, scenario, &(struct run_options){.seed = path ? 1 : 2, .series = true},
		     &record.result);
	metrics_of(theatre, theatre_scenario(theatre), &record.result, &metrics);
	judge_run(theatre_scenario(theatre), &record.result, &metrics, &record.judgement);
	if (ending_of(&record.result) != ending) {
		fprintf(stderr, "no %s (%s%s):\n%s", ending_names[ending], record.result.reason,
			record.result.check.first.sentence, text.bytes);
		_exit(1);
	}
	if (path)
		describe(theatre, &record, &metrics, path);
	metrics_free(&metrics);
	scenario_free(scenario);
	free(text.bytes);
}

static struct theatre *begin_worker(void)
{
	const char *folder = getenv("T");

	if (!folder || chdir(folder) != 0)
		_exit(1);
	named_code_allow(NAMED_CODE_ALL);
	return theatre_open(ARENA_BASE);
}

struct sequence {
	const struct system *earlier; /* NULL if the later run is alone. */
	const struct system *later;
};

static void run_sequence(int to, void *context)
{
	const struct sequence *sequence = context;
	struct theatre *theatre = begin_worker();

	(void)to;
	if (!sequence->earlier)
		run(theatre, sequence->later, PASSES, "alone");
	for (enum ending ending = 0; sequence->earlier && ending < ENDINGS; ending++) {
		run(theatre, sequence->earlier, ending, NULL);
		run(theatre, sequence->later, PASSES, ending_names[ending]);
	}
	theatre_close(theatre);
}

/* The second run uses the addresses of the in-process supervisor. */
static void run_fallback(int to, void *context)
{
	static const struct system idle = {.correct = INTRUSIVE("")};
	static const struct system conflicting = {.correct = INTRUSIVE(" take low")};
	struct theatre *theatre = begin_worker();

	(void)to, (void)context;
	unsetenv("ORDEAL_SUPERVISOR");
	run(theatre, &idle, PASSES, "1");
	run(theatre, &conflicting, PASSES, "2");
	run(theatre, &idle, PASSES, "3");
	run(theatre, &raft, PASSES, "4");
	theatre_close(theatre);
}

/* ---- The tests ------------------------------------------------------------------------------- */

/* `prepare` is a command that puts the programs in the test's folder. */
static void compare(const struct system *earlier, const struct system *later, const char *prepare)
{
	struct sequence sequences[] = {{NULL, later}, {earlier, later}};
	struct child child;

	shell_begin();
	EQUAL(shell(prepare), 0);
	for (unsigned i = 0; i < 2; i++) {
		child_start_or_exit(&child, run_sequence, &sequences[i]);
		EQUAL(child_end(&child), 0);
	}
	EQUAL(shell("grep -q fingerprint alone"), 0);
	EQUAL(shell("diff --from-file alone pass violation crash limit"), 0);
	printf("%.2000s", shell_out());
	shell_end();
}

static void built_in_protocols(void)
{
	compare(&raft, &raft, "true");
}

static void plug_ins(void)
{
	compare(&plugin, &plugin,
		"for name in instant asserting; do cc -shared -fPIC -I\"$HERE\" -o $name.so "
		"\"$HERE\"/tests/plugin/outside/$name.c || exit; done");
}

static void external_nodes(void)
{
	compare(&python, &python,
		"cd \"$HERE\" && cp protocols/external/python/ordeal.py tests/external/probe.py "
		"sim/cli/template/python/node.py \"$T\"");
}

static void servers(void)
{
	compare(&server, &server,
		"cc -D_GNU_SOURCE -o server \"$HERE\"/tests/selftest/programs/workload_server.c "
		"-ljansson -pthread");
}

#define COMPILE_STORE "cc -o store \"$HERE\"/tests/maelstrom/programs/store.c -ljansson"

static void maelstrom_programs(void)
{
	compare(&maelstrom, &maelstrom, COMPILE_STORE);
}

static void different_kinds(void)
{
	compare(&maelstrom, &raft, COMPILE_STORE);
}

/* A build with sanitizers has no in-process supervisor. */
static void a_fallback_marks_one_result(void)
{
	struct child child;

	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("cc -D_GNU_SOURCE -pthread -o intrusive "
		    "\"$HERE\"/tests/supervisor/servers/intrusive.c"),
	      0);
	child_start_or_exit(&child, run_fallback, NULL);
	EQUAL(child_end(&child), 0);
	EQUAL(shell("sed -n 's/^output.*supervisor //p' 1 2 3 4"), 0);
	CONTAINS(shell_out(), SANITIZED ? "ptrace\nptrace\nptrace\nnone\n"
					: "in-process\nptrace as fallback\nptrace\nnone\n");
	shell_end();
}

CU_TestInfo run_state_tests[] = {
	{"a run of a built-in protocol is independent of earlier runs", built_in_protocols},
	{"a run of a plug-in is independent of earlier runs", plug_ins},
	{"a run of an external node is independent of earlier runs", external_nodes},
	{"a run of a server is independent of earlier runs", servers},
	{"a run of a Maelstrom program is independent of earlier runs", maelstrom_programs},
	{"a run without programs has no reports of earlier programs", different_kinds},
	{"each result has the mode and the fallback of its own run", a_fallback_marks_one_result},
	CU_TEST_INFO_NULL,
};

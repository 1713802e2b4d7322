/* The size limit of a trace that was not requested. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

/* Heartbeats fill the run. The first leader acknowledges writes that the second one lacks. They
 * have many keys, so that nearly every seed reads one before it is overwritten. */
static const char long_run[] =
	"scenario: 1\nname: long\n"
	"cluster:\n  - {group: views, protocol: raft, nodes: 3, app: views, options: {heartbeat: "
	"1ms}}\n"
	"  - {group: store, protocol: primarybackup, nodes: 3, asks: [views], app: register,\n"
	"     options: {replication: async}}\n"
	"workload: {clients: 2, arrival: poisson, rate: 50/s, keys: 20}\nrun: {duration: 24s}\n"
	"faults: [{at: 12s, partition: [[n4], [rest]], for: 1s}, {at: 3s, crash: n6, for: 1s}]\n"
	"expect: [linearizable]\nplots: []\n";

/* Verifies the partial trace in out/ against the complete one in all/. */
static const char compare[] =
	"import json\n"
	"def load(p): return json.load(open(p + '/latest/verdict.json'))\n"
	"def lines(p): return open(p + '/latest/trace.jsonl').read().splitlines()\n"
	"part, whole = load('out'), load('all')\n"
	"spans = part.pop('trace_events')\n"
	"assert part['violation'] == whole['violation'] and 'trace_events' not in whole\n"
	"assert len(spans) > 1 and sum(b - a + 1 for a, b in spans) <= 100000 < part['events']\n"
	"def kept(event): return any(a <= event <= b for a, b in spans)\n"
	"assert part['violation']['facts'] and all(kept(f['event']) for f in "
	"part['violation']['facts'])\n"
	"records = [json.loads(line) for line in lines('out')]\n"
	"assert records[0]['version'] == 1 and records[0]['kept_events'] == spans\n"
	"gaps = [[r['first_event'] - 1, r['last_event'] + 1] for r in records if r['kind'] == "
	"'gap']\n"
	"assert gaps == [[a[1], b[0]] for a, b in zip(spans, spans[1:])]\n"
	"def entries(records):\n"
	"    state, out = {}, []\n"
	"    for r in records:\n"
	"        if r['kind'] == 'state':\n"
	"            node = state.setdefault(r['node'], {})\n"
	"            node.update(r.get('inspectors', {}), **r.get('indexes', {}))\n"
	"        elif r['kind'] in ('fault-begin', 'fault-end', 'crash', 'end'):\n"
	"            out.append(r)\n"
	"        elif r['kind'] in ('deliver', 'timer', 'sync') and kept(r['event']):\n"
	"            out.append((r, r['event'] % 100 or json.loads(json.dumps(state))))\n"
	"    return out\n"
	"assert entries(records) == entries(map(json.loads, lines('all')))\n";

static void a_long_run_keeps_the_events_that_explain_its_violation(void)
{
	REQUIRE("viewer");
	shell_begin();
	shell_file("long.yaml", long_run);
	shell_file("compare.py", compare);
	EQUAL(shell("$ORDEAL run long.yaml --seed 1"), 1);
	CONTAINS(shell_out(), "partial trace ");
	CONTAINS(shell_out(), "--trace");
	CONTAINS(shell_text("out/latest/trace.txt"),
		 "# This trace is partial. It has events 0..5000, ");
	CONTAINS(shell_text("out/latest/trace.txt"), "\n# omitted: events 5001..");
	CONTAINS(shell_text("out/latest/run.html"), "\"kept\":[[0,5000],");
	EQUAL(shell("$ORDEAL run long.yaml --seed 1 --trace --out all"), 1);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "partial"));
	EQUAL(shell("python3 compare.py"), 0);
	/* A window in a gap repeats the run. */
	EQUAL(shell("$ORDEAL report out/latest --from 7000 --to 7100"), 0);
	CONTAINS(shell_text("out/latest/run.html"), "{\"first\":7000,\"last\":7100,");
	shell_end();
}

/* Each event has 200 kB of notes, and the run fails after 1,000 events. */
static const char noisy[] =
	"#include \"sim/ordeal.h\"\n"
	"static void boot(struct env *env, void *state, enum boot how)\n"
	"{ env_arm(env, 0, 0, 1000000, 1000000); }\n"
	"static void tick(struct env *env, void *state, uint64_t key)\n"
	"{\n"
	"	for (int i = 0; i < 800; i++) env_note(env, \"%250d\", i);\n"
	"	ORDEAL_ASSERT(env, ++*(int *)state < 1000);\n"
	"	boot(env, state, BOOT_FIRST);\n"
	"}\n"
	"static void request(struct env *env, void *state, const struct request *r) {}\n"
	"static nanoseconds patience(const void *options) { return 1000000; }\n"
	"const struct protocol ordeal_protocol = {.version = ORDEAL_VERSION,\n"
	"	.size = sizeof(struct protocol), .name = \"noisy\", .state_size = sizeof(int),\n"
	"	.boot = boot, .request = request, .patience = patience,\n"
	"	.timers = (const struct timer_type[]){{\"tick\", tick}, {0}}};\n";

static void large_events_are_limited_by_their_bytes(void)
{
	shell_begin();
	shell_file("noisy.c", noisy);
	shell_file("noisy.yaml",
		   "scenario: 1\nname: noisy\ncluster: {protocol: noisy, nodes: 1, app: kv}\n"
		   "run: {duration: 2s}\nplots: []\n");
	EQUAL(shell("cc -shared -fPIC -I$HERE noisy.c -o noisy.so"), 0);
	EQUAL(shell("$ORDEAL run noisy.yaml --plugin ./noisy.so --seed 1"), 1);
	CONTAINS(shell_out(), "partial trace ");
	EQUAL(shell("test -z \"$(find out/latest/ -size +64M)\" && "
		    "grep -q '\"kind\":\"violation\"' out/latest/trace.jsonl"),
	      0);
	shell_end();
}

/* A livelock makes events at a high rate, and the final reads wait for it many times. */
static void the_shipped_livelock_is_short(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run zoo/synod-duel --no-plots --quiet && python3 -c \"import json\n"
		    "assert json.load(open('out/latest/verdict.json'))['events'] < 500000\""),
	      0);
	shell_end();
}

/* A run without a violation is traced with cheaper checks, which must not change its files. */
static void an_unmet_expectation_keeps_whole_traces(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: raft}\n"
			     "run: {duration: 1s, seeds: 1..2}\nplots: []\n");
	/* Only the second of two seeds misses the limit, so a worker finds it first. */
	shell_file("pair.py", "import csv\n"
			      "most = [int(r['latency_max_ns']) for r in "
			      "csv.DictReader(open('out/s/runs.csv'))]\n"
			      "print(*next((i, i + 1, most[i - 1]) for i in range(1, 20) if "
			      "most[i] > most[i - 1]))\n");
	EQUAL(shell("$ORDEAL run s.yaml --seeds 1..20 && python3 pair.py >pair && read a b most "
		    "<pair && "
		    "$ORDEAL run s.yaml --seed $b --trace --out met"),
	      0);
	EQUAL(shell("read a b most <pair; $ORDEAL run s.yaml --seeds $a..$b "
		    "--set expect.latency.max=${most}ns --out unmet"),
	      1);
	EQUAL(shell("test -s unmet/latest/run.html"), 0);
	EQUAL(shell("cmp met/latest/history.jsonl unmet/latest/history.jsonl"), 0);
	EQUAL(shell("cmp met/latest/trace.jsonl unmet/latest/trace.jsonl"), 0);
	shell_end();
}

CU_TestInfo trace_limit_tests[] = {
	{"the shipped livelock is short", the_shipped_livelock_is_short},
	{"a long run keeps the events that explain its violation",
	 a_long_run_keeps_the_events_that_explain_its_violation},
	{"large events are limited by their bytes", large_events_are_limited_by_their_bytes},
	{"each seed with an unmet expectation keeps its whole trace",
	 an_unmet_expectation_keeps_whole_traces},
	CU_TEST_INFO_NULL,
};

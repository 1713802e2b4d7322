/* The faults of a server's processes and single files: freeze, stalled_sync, read_error and rot. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

enum { HOLDS = 0, VIOLATED = 1, INCONCLUSIVE = 3 };

static void begin(const char *server)
{
	char line[300];

	shell_begin();
	snprintf(line, sizeof(line),
		 "s=\"$HERE/tests/supervisor/servers/%s\"; cp \"$s.yaml\" s.yaml && "
		 "cc -D_GNU_SOURCE -o %s \"$s.c\"",
		 server, server);
	EQUAL(shell(line), 0);
}

static int run(const char *options, const char *faults)
{
	char line[1024];

	snprintf(line, sizeof(line),
		 "\"$ORDEAL\" run s.yaml --jobs 1 --no-plots --stop-on-violation %s "
		 "--set 'faults=[%s]'",
		 options, faults);
	return shell(line);
}

/* Returns the log of a run that holds. `ordeal run` repeats it under ptrace, and compares both. */
static const char *observe(const char *options, const char *faults)
{
	EQUAL(run(options, faults), HOLDS);
	return shell_text("out/latest/node-log.txt");
}

static void test_stalled_sync(void)
{
	begin("observer");
	const char *log = observe("", "{at: 200ms, stalled_sync: n1, file: b, for: 400ms}");

	CONTAINS(log, "a sync of b lasted until 600");
	CU_ASSERT(!strstr(log, "sync of a"));
	log = observe("--trace", "{at: 200ms, stalled_sync: n1, for: 400ms}");
	CU_ASSERT(!strstr(log, "a lasted until 600") != !strstr(log, "b lasted until 600"));
	CONTAINS(shell_text("out/latest/trace.txt"), "fault ends: stalled_sync n1 (/node/");
	/* The sync is in progress, and its fault ends while the machine is paused. */
	CONTAINS(observe("--set disk.sync=90ms", "{at: 50ms, stalled_sync: n1, for: 250ms}, "
						 "{at: 280ms, pause: n1, for: 40ms}"),
		 "lasted until 320");
	/* A sync of the other file is in progress, and must not take the place of the named call.
	 */
	CONTAINS(observe("--set disk.sync=20ms",
			 "{at: 200ms, before: call fdatasync a, stalled_sync: n1, for: 200ms}, "
			 "{at: 600ms, before: call fdatasync b, stalled_sync: n1, for: 200ms}"),
		 "a sync of a lasted until 4");
	CONTAINS(shell_text("out/latest/node-log.txt"), "a sync of b lasted until 8");
	shell_end();
}

#define TWO_NODES                                                                                  \
	"--set cluster.nodes=2 "                                                                   \
	"--set 'server.vars.mode={n1: listen, n2: [connect, \"{{n1.address}}\"]}'"

static void test_freeze(void)
{
	begin("observer");
	const char *log = observe(TWO_NODES, "{at: 200ms, freeze: n1, for: 300ms}, "
					     "{at: 400ms, freeze: n1, for: 200ms}");

	CONTAINS(log, "acknowledged at 300");
	CONTAINS(log, "continued at 600 with 100 bytes");
	log = observe(TWO_NODES, "{at: 200ms, pause: n1, for: 400ms}");
	CONTAINS(log, "acknowledged at 600");
	CONTAINS(log, "continued at 600 with 0 bytes");
	/* Children stop too, and so does a program that restarts during the fault. */
	observe("--set 'server.command=[sh, -c, \"(sleep 0.3; echo child) & echo boot; "
		"exec sleep 99\"]'",
		"{at: 100ms, freeze: n1, for: 300ms}, {at: 500ms, freeze: n1, for: 300ms}, "
		"{at: 600ms, crash: n1, for: 10ms}");
	EQUAL(shell("grep -E '^ +0.40.* child$' out/latest/node-log.txt && "
		    "grep -E '^ +0.80.* boot$' out/latest/node-log.txt"),
	      0);
	shell_end();
}

static void test_read_error(void)
{
	begin("observer");
	const char *log = observe("--set server.vars.mode=reads", "{at: 200ms, read_error: n1}");

	CONTAINS(log, "hole: 4096\n");
	CONTAINS(log, "dirty: 4096\n");
	CONTAINS(log, "clean: -1 EIO\n");
	CONTAINS(log, "all: 8192\n");
	CONTAINS(log, "preallocated: 4096\n");
	CONTAINS(log, "end: 0\n");
	CONTAINS(log, "mapping: \"synced\"");
	CONTAINS(observe("--set server.vars.mode=reads",
			 "{at: 100ms, read_error: n1, for: 100ms}, "
			 "{at: 200ms, read_error: n1, file: other}"),
		 "clean: 4096\n");
	shell_end();
}

/* Writes a scenario with one node, whose server runs these lines of sh. */
static void write_script(const char *first, const char *second)
{
	char text[1000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
		 "run: {duration: 1s, seeds: 1..1}\nexpect: [safe]\nserver:\n  timeout: 10ms\n"
		 "  survives: {rot: true}\n  command: [sh, script]\n  files:\n    script: |\n"
		 "      %s\n      %s\n      exec sleep 99\n",
		 first, second);
	shell_file("s.yaml", text);
}

/* The read of both pages returns only the first, which is dirty. */
static void test_short_read(void)
{
	shell_begin();
	write_script("seq 3000 >data; sync data; echo x | dd of=data conv=notrunc status=none",
		     "sleep 0.2; exec 3<data; n=$(dd bs=8192 count=1 status=none <&3 | wc -c); "
		     "[ $n = 8192 ] || exit 1");
	EQUAL(run("--set run.strict=true", "{at: 100ms, read_error: n1, for: 200ms}"), HOLDS);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"exit-excused\"");
	shell_end();
}

/* The second write fits into the file's page. The third needs a new one, and ends the server. */
static void test_effect_of_full_disk(void)
{
	shell_begin();
	write_script("echo x >data",
		     "sleep 0.2; echo x >>data; sleep 0.2; seq 3000 >>data || exit 1");
	EQUAL(run("--set run.strict=true", "{at: 100ms, full_disk: n1, for: 200ms}"), INCONCLUSIVE);
	CONTAINS(shell_out(), "fault-never-took-effect: ");
	EQUAL(run("--set run.strict=true", "{at: 300ms, full_disk: n1, for: 200ms}"), HOLDS);
	shell_end();
}

/* Damages a file with a hole, 8 bytes at offset 8192, and zero padding. It then prints the file's
 * size and its nonzero bytes after a power cut. */
static const char *damage(const char *keys)
{
	char faults[200];

	snprintf(faults, sizeof(faults),
		 "{at: 300ms, rot: n1, %s}, {at: 400ms, power_cut: n1, for: 1ms}", keys);
	write_script("test -f data && echo \"$(wc -c <data)/$(tr -d '\\0' <data)/\"",
		     "printf aaaaaaaa | dd of=data bs=8192 seek=1 status=none; "
		     "truncate -s 20000 data; sync data; echo text >log");
	return observe("", faults);
}

static void test_kinds_of_damage(void)
{
	shell_begin();
	const char *log = damage("position: 50%, bit: 1");

	CONTAINS(log, "[rot] flipped bit 1 of byte 8196 of /node/data");
	CONTAINS(log, "20000/aaaacaaa/");
	log = damage("damage: zero");
	CONTAINS(log, "[rot] zeroed bytes 8192 to 12287 of /node/data");
	CONTAINS(log, "20000//");
	log = damage("damage: truncate, position: 100%");
	CONTAINS(log, "[rot] cut off bytes 8199 to 19999 of /node/data");
	CONTAINS(log, "8199/aaaaaaa/");
	CONTAINS(damage("file: \"/node/d*\", offset: 0, bit: 6"), "20000/@aaaaaaaa/");
	CONTAINS(damage("file: log, damage: zero"), "[rot] zeroed bytes 0 to 4 of /node/log");
	shell_end();
}

static void test_configuration_is_spared(void)
{
	shell_begin();
	write_script("echo a >data; sync data", "cp script new; sync new; mv new script");
	for (unsigned seed = 1; seed <= 6; seed++) {
		char options[20];

		snprintf(options, sizeof(options), "--seed %u", seed);
		CONTAINS(observe(options, "{at: 300ms, rot: n1}"), " of /node/data");
	}
	CONTAINS(observe("", "{at: 300ms, rot: n1, file: script}"), " of /node/script");
	EQUAL(run("", "{at: 300ms, rot: n1, offset: 99}"), INCONCLUSIVE);
	CONTAINS(shell_text("out/latest/verdict.json"), "no file has the selected byte");
	shell_end();
}

static void test_unsynced_files(void)
{
	shell_begin();
	write_script("sleep 0.1", "echo a >data");
	CONTAINS(observe("", "{at: 300ms, rot: n1}"), " of /node/data");
	write_script("sleep 0.1; echo >meta; sync meta", "seq 9 | tee a data z; cat data");
	CONTAINS(observe("", "{at: 300ms, rot: n1, offset: 2}"), " of /node/data");
	write_script("true", "true");
	EQUAL(run("", "{at: 100ms, run: n1, command: cp script x}, {at: 300ms, rot: n1}"),
	      INCONCLUSIVE);
	write_script("test -f data && exit 1", "touch data; sync");
	EQUAL(run("--set server.survives.lost_unsynced=false", "{at: 300ms, crash: n1}"), VIOLATED);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "unsynced"));
	EQUAL(run("--set server.survives.lost_unsynced=false", "{at: 300ms, power_cut: n1}"),
	      INCONCLUSIVE);
	shell_end();
}

/* n3 misses the writes, so afterwards a quorum of n1 and n3 depends on the file of n1. */
#define AROUND(fault)                                                                              \
	"{at: 0s, isolate: n3, for: 300ms}, {at: 290ms, crash: n1, for: 10ms}, " fault ", "        \
	"{at: 300ms, isolate: n2, for: 300ms}"
#define DAMAGE(keys) AROUND("{at: 295ms, rot: n1, " keys "}")
#define WITH(bug)                                                                                  \
	"--seeds 1..2 --set run.duration=700ms --set server.vars.bug=" bug " "                     \
	"--set 'workload={clients: 1, script: [{at: 100ms, client: c1, asks: n1, to: write k0}, "  \
	"{at: 400ms, client: c1, asks: n3, to: read k0}]}' "

static void test_damaged_node_may_stop(void)
{
	begin("replica");
	EQUAL(run(WITH("none") "--trace", DAMAGE("damage: flip")), HOLDS);
	CONTAINS(shell_text("out/latest/trace.txt"), "after damage to a file, and stays down");
	EQUAL(run(WITH("hang"), DAMAGE("damage: zero")), HOLDS);
	EQUAL(run(WITH("none"), AROUND("{at: 295ms, read_error: n1, for: 50ms}")), HOLDS);
	EQUAL(run(WITH("none") "--set server.survives.rot=false", DAMAGE("damage: flip")),
	      INCONCLUSIVE);
	shell_end();
}

#define SECOND_DAMAGE ", {at: 296ms, rot: n2, damage: zero}"

static void test_damage_must_not_spread(void)
{
	begin("replica");
	EQUAL(run(WITH("no-checksum"), DAMAGE("offset: 9")), VIOLATED);
	CONTAINS(shell_out(), "linearizab");
	EQUAL(run(WITH("start-empty"), DAMAGE("damage: truncate")), VIOLATED);
	CONTAINS(shell_out(), "linearizab");
	EQUAL(run(WITH("start-empty"), AROUND("{at: 295ms, read_error: n1, for: 50ms}")), VIOLATED);
	/* The damage of n2 counts only if a restart makes it read the file. */
	EQUAL(run(WITH("start-empty"), DAMAGE("damage: zero") SECOND_DAMAGE), VIOLATED);
	EQUAL(run(WITH("start-empty"),
		  DAMAGE("damage: zero") SECOND_DAMAGE ", {at: 297ms, crash: n2, for: 1ms}"),
	      INCONCLUSIVE);
	CONTAINS(shell_out(), "minority");
	shell_end();
}

/* Each node prefers its own copy of a version, so only a read through n3 returns the damage. */
static void test_final_reads_of_a_damaged_node(void)
{
	static const char faults[] = "{at: 200ms, rot: n3, offset: 9, bit: 0}, "
				     "{at: 200ms, crash: n3, for: 1ms}";

	begin("replica");
	EQUAL(shell("sed -i 's/{keys: 20}/{clients: 1, script: [{at: 100ms, client: c1, asks: n1, "
		    "to: write k0}]}/; s/2s}/300ms, seeds: 1..1, end_on_recovery: true}/' s.yaml "
		    "&& "
		    "echo 'expect: [linearizable]' >>s.yaml"),
	      0);
	EQUAL(run("--set server.vars.bug=no-checksum", faults), VIOLATED);
	CONTAINS(shell_out(), "n3 completed");
	EQUAL(run("--set server.vars.bug=hang", faults), HOLDS);
	CONTAINS(shell_out(), "final read (n3)");
	EQUAL(run("", faults), HOLDS);
	shell_end();
}

#define ROT_AT_100MS "{at: 100ms, rot: n1, damage: flip}"

static void test_overwritten_damage(void)
{
	static const char *const repairs[] = {"echo b >data", "truncate -s 0 data; echo b >>data",
					      "echo b | dd of=data conv=notrunc status=none"};

	shell_begin();
	for (unsigned i = 0; i < 3; i++) {
		char line[200];

		snprintf(line, sizeof(line), "echo a >data; sync data; sleep 0.2; %s", repairs[i]);
		write_script("test -f data && { cat data; kill -SEGV $$; }", line);
		EQUAL(run("", ROT_AT_100MS ", {at: 300ms, crash: n1, for: 1ms}"), VIOLATED);
	}
	/* A power cut can undo the repair, unless that was synced. */
	EQUAL(run("", ROT_AT_100MS ", {at: 300ms, power_cut: n1, for: 1ms}"), HOLDS);
	write_script("test -f data && { cat data; kill -SEGV $$; }",
		     "echo a >data; sync data; sleep 0.2; echo b >data; sync data; echo c >>data");
	EQUAL(run("", ROT_AT_100MS ", {at: 300ms, power_cut: n1, for: 1ms}"), VIOLATED);
	shell_end();
}

#define NEVER_READY "--set server.ready=up --set 'expect=[live]'"

static void test_unread_damage(void)
{
	shell_begin();
	write_script("echo a >data; sync data", "sleep 0.2");
	EQUAL(run(NEVER_READY, ROT_AT_100MS), VIOLATED);
	CONTAINS(shell_out(), "violated liveness");
	write_script("echo a >data; sync data", "sleep 5; cat data");
	EQUAL(run(NEVER_READY, ROT_AT_100MS), HOLDS);
	CONTAINS(shell_out(), "not checked live: ");
	shell_end();
}

/* The flaw of stalling_server.c affects the writes of the only node. */
static int run_flawed(const char *flaw)
{
	char text[700];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\ncluster: {nodes: 1}\nrun: {duration: 300ms}\n"
		 "workload: {clients: 1, timeout: 500ms, mix: {read: 99.9%%, write: 0.1%%}}\n"
		 "server:\n  command: ./store %s all write 0 1000000000 1\n  files: {data: a}\n"
		 "  ports: {client: 8000}\n  timeout: 100ms\n  survives: {rot: true}\n"
		 "  client:\n    type: http\n    read: {path: '/read/{{key}}', refused: '^503'}\n"
		 "    write: {path: '/write/{{key}}/{{value}}', refused: '^503'}\n",
		 flaw);
	shell_file("s.yaml", text);
	return run("", "{at: 1ms, rot: n1, file: data, damage: flip}");
}

/* The first write is that of the service check, so a node that verifies its file then meets the
 * damage in the middle of that check. */
static void test_requests_after_damage(void)
{
	static const char *const excused[] = {"damage-refuses", "damage-drops", "damage-exits"};

	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/programs/stalling_server store"), 0);
	EQUAL(run_flawed("refuses"), VIOLATED);
	CONTAINS(shell_out(), "violated usefulness");
	EQUAL(run_flawed("drops"), VIOLATED);
	CONTAINS(shell_out(), "violated responsiveness");
	for (size_t i = 0; i < sizeof(excused) / sizeof(excused[0]); i++) {
		EQUAL(run_flawed(excused[i]), HOLDS);
		CONTAINS(shell_out(), "not checked live: ");
	}
	shell_end();
}

#define BOOTS_AFTER(command)                                                                       \
	"--seed 1 --set cluster.nodes=1 --set disk.sync=200ms --set run.duration=65s "             \
	"--set 'workload={clients: 2, think: 500ms, timeout: 1s, mix: {read: 100%}}' "             \
	"--set 'server.command=[sh, -c, \"" command "; exec {{cwd}}/replica 1 none 10.0.0.1\"]'"

static void test_progress_after_a_slow_start(void)
{
	begin("replica");
	EQUAL(run(BOOTS_AFTER("sync $(yes . | head -300)"), ""), HOLDS);
	EQUAL(run(BOOTS_AFTER("sync $(yes . | head -100); sleep 40"), ""), VIOLATED);
	CONTAINS(shell_out(), "violated progress");
	shell_end();
}

static void test_endless_syncs_at_a_start(void)
{
	begin("replica");
	EQUAL(run(BOOTS_AFTER("yes . | xargs -n 1000 sync"), ""), VIOLATED);
	CONTAINS(shell_out(), "violated liveness");
	shell_end();
}

#define ALONE(bug)                                                                                 \
	"--seed 1 --set run.duration=300ms --set cluster.nodes=1 --set server.vars.bug=" bug

static void test_lone_node(void)
{
	static const char faults[] = "{at: 200ms, rot: n1, damage: zero}, "
				     "{at: 200ms, crash: n1, for: 1ms}";

	begin("replica");
	EQUAL(run(ALONE("none"), faults), HOLDS);
	CONTAINS(shell_out(), "not checked live: ");
	EQUAL(run(ALONE("hang"), faults), HOLDS);
	CONTAINS(shell_text("out/latest/verdict.json"), "may stop on its damaged file");
	EQUAL(run("--seed 1 --set run.duration=300ms",
		  "{at: 200ms, rot: [n1, n2], damage: zero}, {at: 200ms, crash: all, for: 1ms}"),
	      INCONCLUSIVE);
	CONTAINS(shell_out(), "more than a minority");
	EQUAL(run(ALONE("start-empty"), faults), VIOLATED);
	shell_end();
}

/* The saved scenario has the sampled damage, and repeats the violation. */
static void test_fuzzing(void)
{
	begin("replica");
	EQUAL(shell("\"$ORDEAL\" fuzz s.yaml --jobs 1 --runs 200 --fail-fast --shrink-budget 500 "
		    "--set cluster.nodes=1 --set run.duration=500ms --set workload.clients=1 "
		    "--set workload.think=10ms --set server.vars.bug=start-empty "
		    "--set server.survives.disk_errors=false"),
	      VIOLATED);
	EQUAL(shell("grep -h 'rot: .*file: .*/node/state.*, damage: .*, position: ' found/*.yaml"),
	      0);
	EQUAL(shell("\"$ORDEAL\" run found/*.yaml --no-plots"), VIOLATED);
	shell_end();
}

#define CRASHES_ON(node)                                                                           \
	"--set 'server.processes=[{name: other, nodes: [" node "], command: [sleep, \"0.5\"]}]' "

static void test_unrelated_crash(void)
{
	begin("replica");
	EQUAL(run(WITH("none") CRASHES_ON("n2"), DAMAGE("damage: flip")), VIOLATED);
	CONTAINS(shell_out(), "n2 ran other");
	/* n1 has not read the damaged file. */
	EQUAL(run(WITH("none") CRASHES_ON("n1"), "{at: 300ms, rot: n1, damage: flip}"), VIOLATED);
	CONTAINS(shell_out(), "n1 ran other");
	/* It reads the first 100 bytes. */
	write_script("[ -e data ] && exec sleep 99; seq 3000 >data; sync data",
		     "sleep 0.2; dd if=data bs=100 count=1 of=/dev/null; exit 1");
	EQUAL(run("", "{at: 100ms, rot: n1, damage: flip, offset: 99}"), HOLDS);
	EQUAL(run("", "{at: 100ms, rot: n1, damage: flip, offset: 100}"), VIOLATED);
	shell_end();
}

CU_TestInfo server_faults_tests[] = {
	{"one sync stalls, while syncs of other files finish", test_stalled_sync},
	{"the kernel of a frozen server responds, and that of a paused one does not", test_freeze},
	{"only reads from the disk fail", test_read_error},
	{"a server may exit after a read that an error has shortened", test_short_read},
	{"a full disk has an effect only if a call meets it", test_effect_of_full_disk},
	{"rot durably changes the bytes that it names", test_kinds_of_damage},
	{"rot damages a configuration file only on request", test_configuration_is_spared},
	{"a damaged node may stop or hang, if the fault model has rot", test_damaged_node_may_stop},
	{"serving damaged data or dropping it is a violation", test_damage_must_not_spread},
	{"final reads also go through a damaged node", test_final_reads_of_a_damaged_node},
	{"damage that was overwritten excuses no crash", test_overwritten_damage},
	{"damage that was never read excuses no outage", test_unread_damage},
	{"damage excuses a failed request only after it was read", test_requests_after_damage},
	{"progress waits for the syncs of a starting server", test_progress_after_a_slow_start},
	{"endless syncs of a starting server are a violation", test_endless_syncs_at_a_start},
	{"a lone node may stop, but must not lose data", test_lone_node},
	{"fuzzing finds a server that drops a damaged file", test_fuzzing},
	{"damage excuses no unrelated crash", test_unrelated_crash},
	{"unsynced files rot, and outlive a crash", test_unsynced_files},
	CU_TEST_INFO_NULL};

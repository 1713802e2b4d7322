/* Ordeal detects the storage bugs of servers/store.c, and accepts its correct versions. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define POWER_CUTS                                                                                 \
	"--set 'nemesis=[{every: 80ms, for: 1ms, weather: steady, choose: {power_cut: 1}}]'"

/* Each cut falls into a sync. */
#define CUTS_IN_SYNCS                                                                              \
	"--set 'nemesis=[{every: 40ms, after: wrote, wait: 2ms, for: 1ms, weather: steady, "       \
	"choose: {power_cut: 1}}]'"

#define FULL_DISK "--set 'faults=[{at: 200ms, full_disk: n1, for: 100ms}]'"

enum { HOLDS = 0, VIOLATED = 1 };

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE/tests/supervisor/servers/store.yaml\" . && "
		    "cp $BUILT/supervisor/servers/store ."),
	      0);
}

/* Runs the server with further options. A violation must be one of linearizability, except that the
 * bug `sparse` crashes the server. */
static void expect(int status, const char *method, const char *bug, const char *options)
{
	int seeds = status == VIOLATED || test_level() == LEVEL_ALL ? 60 : 1;
	char line[1024];

	snprintf(line, sizeof(line),
		 "\"$ORDEAL\" run store.yaml --seeds 1..%d --stop-on-violation --jobs 1 --no-plots "
		 "--set run.duration=500ms --set disk.sync=4ms --set network.default.latency=200us "
		 "--set 'workload={clients: 1, keys: 3, timeout: 20ms, think: 1ms}' "
		 "--set server.vars.method=%s --set 'server.vars.bug=[%s]' %s",
		 seeds, method, bug, options);
	EQUAL(shell(line), status);
	CONTAINS(shell_out(), status == HOLDS         ? "PASS: "
			      : strcmp(bug, "sparse") ? "linearizab"
						      : "SIGBUS");
}

static void expect_detected(const char *method, const char *bug, const char *options)
{
	begin();
	expect(HOLDS, method, "", options);
	expect(VIOLATED, method, bug, options);
}

static void test_file_sync(void)
{
	expect_detected("overwrite", "no-file-sync", POWER_CUTS);
	EQUAL(shell("grep -h 'power cut' out/latest/node-log.txt"), 0);
	CONTAINS(shell_out(), "unsynced sector writes in /node/key-");
	expect(HOLDS, "overwrite", "no-file-sync",
	       "--set 'nemesis=[{every: 100ms, for: 5ms, weather: steady, choose: {crash: 1}}]'");
	shell_end();
}

static void test_directory_sync(void)
{
	expect_detected("rename", "no-directory-sync", POWER_CUTS);
	expect(VIOLATED, "rename", "no-file-sync", POWER_CUTS);
	shell_end();
}

static void test_sync_of_another_file(void)
{
	begin();
	expect(VIOLATED, "rename", "overwrite-instead", POWER_CUTS);
	expect(HOLDS, "rename", "overwrite-instead",
	       "--set server.file_system=ordered " POWER_CUTS);
	expect(HOLDS, "rename", "append-instead", POWER_CUTS);
	shell_end();
}

static void test_short_write(void)
{
	expect_detected("log", "short-write", FULL_DISK);
	shell_end();
}

static void test_store_into_hole(void)
{
	expect_detected("mapping", "sparse", FULL_DISK);
	shell_end();
}

static void test_new_file(void)
{
	expect_detected("overwrite", "no-directory-sync",
			"--set server.file_system=posix " POWER_CUTS);
	expect(HOLDS, "overwrite", "no-directory-sync", POWER_CUTS);
	shell_end();
}

static void test_write_order(void)
{
	expect_detected("slots", "write-order", CUTS_IN_SYNCS);
	expect(HOLDS, "slots", "write-order", "--set server.file_system=ordered " CUTS_IN_SYNCS);
	shell_end();
}

static void test_other_syncs(void)
{
	expect_detected("mapping", "no-file-sync", POWER_CUTS);
	expect(HOLDS, "dsync", "", POWER_CUTS);
	expect(VIOLATED, "dsync", "other-page", POWER_CUTS);
	shell_end();
}

static void test_retried_sync(void)
{
	expect_detected(
		"overwrite", "retry",
		"--set 'faults=[{at: 100ms, write_error: n1, share: 50%, for: 100ms}, "
		"{at: 200ms, power_cut: n1, for: 1ms}, {at: 300ms, full_disk: n1, for: 50ms}]'");
	shell_end();
}

static void test_upgrade(void)
{
	expect_detected("overwrite", "new-format-only",
			"--set 'server.command=./store overwrite' "
			"--set 'server.upgrade=./store version-2 {{bug}}' "
			"--set 'faults=[{at: 300ms, upgrade: n1}]'");
	shell_end();
}

static void test_garbage(void)
{
	begin();
	expect(VIOLATED, "overwrite", "late-garbage", "");
	CONTAINS(shell_text("out/latest/trace.txt"), "which no client has written");
	EQUAL(shell("\"$ORDEAL\" run store.yaml --no-plots --set server.vars.bug=garbage"), 3);
	CONTAINS(shell_out(), "which no client has written");
	shell_end();
}

/* The fault `rot` changes no file of a server. */
static void test_rot_excuses_nothing(void)
{
	begin();
	expect(VIOLATED, "overwrite", "no-file-sync",
	       POWER_CUTS " --set 'faults=[{at: 1ms, rot: n1, file: absent}]'");
	expect(VIOLATED, "overwrite", "late-garbage",
	       "--set 'faults=[{at: 1ms, rot: n1, file: absent}]'");
	shell_end();
}

/* The working directory appears in the node's private /tmp, below new parent folders. */
static void test_working_directory(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
			     "server: {command: [sh, -c, 'touch f; ls -i f; exec sleep 1000']}\n"
			     "run: {duration: 1s, safety_only: true}\nexpect: [safe]\n");
	EQUAL(shell("top=$(mktemp -d /tmp/ordeal-XXXXXX) && mkdir -p $top/a/b && "
		    "for place in $top $top/a/b; do cp s.yaml $place && cd $place && "
		    "\"$ORDEAL\" run s.yaml --no-plots > /dev/null 2>&1 && "
		    "grep -h '^  \"fingerprint\"' out/s/seed-1/verdict.json; "
		    "done | uniq -c; rm -r $top"),
	      0);
	CONTAINS(shell_out(), "2   \"fingerprint\"");
	shell_end();
}

CU_TestInfo server_disk_tests[] = {
	{"a power cut exposes a missing fsync of a file, and a crash does not", test_file_sync},
	{"a rename needs a sync of the file and of the directory", test_directory_sync},
	{"fdatasync commits an earlier rename after an append, but not after an overwrite",
	 test_sync_of_another_file},
	{"a full disk exposes an ignored short write", test_short_write},
	{"a full disk exposes a store into a hole of a mapping", test_store_into_hole},
	{"only the model posix loses a synced file's name", test_new_file},
	{"a dependence on the order of writes is detected", test_write_order},
	{"msync and O_DSYNC make only their own pages durable", test_other_syncs},
	{"retrying a failed fsync loses data, and exiting does not", test_retried_sync},
	{"an upgrade that misreads the old files is detected", test_upgrade},
	{"a corrupt value is a violation once the client has read a proper one", test_garbage},
	{"rot without an effect excuses no violation", test_rot_excuses_nothing},
	{"a run does not depend on the depth of the working directory", test_working_directory},
	CU_TEST_INFO_NULL};

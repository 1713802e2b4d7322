/* Connections between two supervised nodes, under the simulator's faults. */
#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/supervisor/network/peer ."), 0);
}

/* Runs one test of peer.c, and returns the nodes' log. `settings` continue the `server` section. */
static const char *run_peers(const char *test, const char *settings, unsigned seed)
{
	struct text scenario = {0};

	text_add(&scenario,
		 "scenario: 1\nname: peers\ncluster: {nodes: 2}\nworkload: {clients: 0}\nexpect: "
		 "[safe]\n"
		 "run: {duration: 30s, seeds: %u..%u}\n"
		 "server:\n  name: peer\n  command: ./peer %s\n%s\n",
		 seed, seed, test, settings);
	shell_file("peers.yaml", scenario.bytes);
	free(scenario.bytes);
	EQUAL(shell("$ORDEAL run peers.yaml --jobs 1 --no-plots"), 0);
	return shell_text("out/latest/node-log.txt");
}

static void test_stream(void)
{
	begin();
	for (unsigned seed = 1; seed <= 3; seed++) {
		const char *log = run_peers(
			"stream",
			"network: {default: {loss: 15%, duplicate: 15%, reorder: 15%}}\n"
			"faults: [{at: 1s, cut: n1 <-> n2, for: 3s}, {at: 5s, cut: n2 -> n1, for: "
			"2s}]",
			seed);
		const char *first = strstr(log, "received 2097152 bytes, 0 wrong");

		CONTAINS(first ? first + 1 : log, "received 2097152 bytes, 0 wrong");
	}
	shell_end();
}

/* As on Linux, a restarted server needs SO_REUSEADDR to get its port back. */
#define REUSES "  env: {REUSE: \"1\"}\n"

static void test_crashes(void)
{
	begin();
	const char *log = run_peers("idle", REUSES "faults: [{at: 2500ms, crash: n1, for: 1s}]", 1);

	CONTAINS(log, "read ok at 2");
	CONTAINS(log, "reconnect ECONNREFUSED at 2");
	log = run_peers("unread", REUSES "faults: [{at: 2500ms, crash: n1, for: 1s}]", 1);
	CONTAINS(log, "read ECONNRESET at 2");
	log = run_peers("queued", REUSES "faults: [{at: 500ms, crash: n1, for: 9s}]", 1);
	CONTAINS(log, "received 300000 bytes, 0 wrong");
	CONTAINS(log, "end ok at 1");
	log = run_peers(
		"idle",
		REUSES
		"faults: [{at: 2s, cut: n1 -> n2, for: 1s}, {at: 2500ms, crash: n1, for: 1s}]",
		1);
	CONTAINS(log, "read ok at 3");
	log = run_peers("write", "faults: [{at: 2500ms, power_cut: n1, for: 1s}]", 1);
	CONTAINS(log, "write ok at 5");
	CONTAINS(log, "read ECONNRESET at 5");
	CONTAINS(log, "reconnect ok at 5");
	shell_end();
}

#define FUZZ_PEERS                                                                                 \
	"$ORDEAL fuzz peers.yaml --runs 1 --jobs 1 --shrink-budget 1 --set 'nemesis=[]' "          \
	"--set 'network.default={latency: 1ms}' --set run.safety_only=true"

static void test_closed_port(void)
{
	static const char warning[] = "peer bound port 7000 again while a closed connection";

	begin();
	run_peers("idle", "  time_wait: false\nfaults: [{at: 2s, crash: n1, for: 1s}]", 1);
	CONTAINS(shell_err(), warning);
	EQUAL(shell("sed -i /time_wait/d peers.yaml && $ORDEAL run peers.yaml --no-plots"), 1);
	EQUAL(shell(FUZZ_PEERS), 1);
	CONTAINS(shell_out(), "protocol-crashed");
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots"), 1);
	EQUAL(shell(FUZZ_PEERS " --set server.time_wait=false --found other"), 0);
	run_peers("idle", "  env: {REUSE: \"1\"}\nfaults: [{at: 2s, crash: n1, for: 1s}]", 1);
	CU_ASSERT(!strstr(shell_err(), warning));
	EQUAL(shell(FUZZ_PEERS), 0);
	run_peers("idle", "faults: [{at: 2s, power_cut: n1, for: 1s}]", 1);
	CU_ASSERT(!strstr(shell_err(), warning));
	shell_end();
}

static void test_timeouts(void)
{
	static const char cut[] = "faults: [{at: 2500ms, cut: n1 <-> n2, for: 9s}]";

	begin();
	CONTAINS(run_peers("keepalive", cut, 1), "read ETIMEDOUT at 7");
	CONTAINS(run_peers("timeout", cut, 1), "read ETIMEDOUT at 7");
	const char *log = run_peers("write", cut, 1);

	CONTAINS(log, "write ok at 5");
	CU_ASSERT(!strstr(log, "read E"));
	shell_end();
}

static void test_buffers(void)
{
	begin();
	CONTAINS(run_peers("fill", "", 1), "write ok at 3");
	CONTAINS(run_peers("split", "  split_reads: true", 1), "some reads were short");
	CONTAINS(run_peers("split", "  split_reads: false", 1), "no reads were short");
	shell_end();
}

static void test_acknowledgements(void)
{
	begin();
	CONTAINS(run_peers("bulk", "", 1), "write ok at 0");
	CONTAINS(run_peers("heartbeat", "", 1), "heartbeats ok at 2");
	shell_end();
}

static void test_addresses(void)
{
	begin();
	const char *log = run_peers("names", "", 1);

	CONTAINS(log, "hosts: 10.0.0.1");
	CONTAINS(log, "DNS: 10.0.0.1");
	CONTAINS(log, "n3: Name or service not known");
	CONTAINS(log, "eth0: 10.0.0.2");
	CONTAINS(log, "no node: ENETUNREACH");
	CONTAINS(log, "closed port: ECONNREFUSED");
	log = run_peers("udp", "", 1);
	CONTAINS(log, "forbidden broadcast: EACCES");
	CONTAINS(log, "response: ok");
	CONTAINS(log, "closed port: ECONNREFUSED");
	shell_end();
}

CU_TestInfo server_network_tests[] = {
	{"a stream survives loss, duplication, reordering and cuts", test_stream},
	{"a crash closes a connection like kill -9, and a power cut resets it after a write",
	 test_crashes},
	{"a restart without SO_REUSEADDR causes a warning, and fails in fuzzing", test_closed_port},
	{"only keep-alive or a user timeout ends a stalled connection", test_timeouts},
	{"a slow reader blocks the writer, and reads may be short", test_buffers},
	{"delayed acknowledgements stall no small buffer and no short user timeout",
	 test_acknowledgements},
	{"only the cluster's names and addresses exist", test_addresses},
	CU_TEST_INFO_NULL};

/* A request that is held or dropped before the heal, in a plug-in, in a server and in fuzzing. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN "\"$ORDEAL\" run --jobs 1 --no-plots "

static const char slow_write[] = "workload:\n"
				 "  {clients: 1, keys: 1, timeout: 20s, patience: 0s,\n"
				 "   script: [{at: 3010ms, client: c1, asks: n1, to: write k0}]}\n"
				 "disk: {sync: 1ms}\n"
				 "run: {duration: 31s, heal: 30s}\n"
				 "faults: [{at: 3s, slow_disk: n1, times: 100, for: 200ms}]\n";

static void write_scenario(const char *cluster)
{
	char text[1000];

	snprintf(text, sizeof(text), "scenario: 1\nname: held\n%s%s", cluster, slow_write);
	shell_file("held.yaml", text);
}

static void begin_with_plugin(void)
{
	shell_begin();
	EQUAL(shell("cc -shared -fPIC -I\"$HERE\" \"$HERE\"/tests/plugin/outside/holding.c -o "
		    "holding.so"),
	      0);
	write_scenario("cluster: {protocol: holding, nodes: 1, app: register}\n");
}

static void a_response_that_waits_for_the_next_request_is_violated(void)
{
	begin_with_plugin();
	EQUAL(shell(RUN "held.yaml --plugin ./holding.so"), 0);
	EQUAL(shell(RUN "held.yaml --plugin ./holding.so --bug holding.waits-for-request"), 1);
	CONTAINS(shell_out(), "holding/responsiveness/request-held");
	CONTAINS(shell_out(), "write k0 (operation 1 of c1, sent to n1)");
	shell_end();
}

/* The fsync takes 26.7 s, and ends right after the first request after the heal. */
static void a_response_that_waits_for_a_slow_disk_holds(void)
{
	begin_with_plugin();
	EQUAL(shell("sed -i 's/times: 100/times: 1000/; s/sync: 1ms/sync: 27050us/' held.yaml "
		    "&& " RUN "held.yaml --plugin ./holding.so --verbose"),
	      0);
	shell_end();
}

/* Without any fault, each delay ends right after the first request after the heal. */
static void a_response_that_waits_for_a_long_delay_holds(void)
{
	static const char *const delays[] = {
		"disk: {sync: \"bimodal(1ms, 27050ms, share=0.9%)\"}",
		"network: {default: {latency: \"bimodal(1ms, 27050ms, share=0.9%)\"}}",
		"network: {links: [{from: n1, to: c1, reorder: 100%, held_back: 27050ms}]}",
		"network: {links: [{from: c1, to: n1, reorder: 100%, held_back: 27050ms}]}",
	};
	char line[400];

	begin_with_plugin();
	for (size_t i = 0; i < sizeof(delays) / sizeof(delays[0]); i++) {
		snprintf(line, sizeof(line),
			 "sed '/^disk/d; s/^faults: .*/%s/' held.yaml > late.yaml && " RUN
			 "late.yaml --plugin ./holding.so --seeds 1..200",
			 delays[i]);
		CU_ASSERT(shell(line) != 2);
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "request-held"));
	}
	shell_end();
}

/* Each fault lasts until the heal. */
static void only_a_fault_that_can_explain_the_wait_hides_it(void)
{
	static const struct {
		bool hides;
		const char *fault;
	} cases[] = {
		{false, "slow_disk: n1, times: 2"},
		{false, "slow_disk: n2, times: 10000"},
		{false, "slow_cpu: n2"},
		{false, "write_error: n2"},
		{false, "full_disk: n2"},
		{false, "lying_sync: n2"},
		{false, "clock_drift: n1, ppm: -5000ppm"},
		{false, "clock_jump: n2, by: 10m"},
		{false, "cut: n1 -> n2"},
		{false, "loss: n1 -> n2, share: 50%"},
		{false, "delay: n2 -> n1, by: 1m"},
		{false, "delay: c1 -> n1, by: 1ms"},
		{true, "delay: c1 -> n1, by: 20ms"},
		{true, "clock_drift: n1, ppm: -500000ppm"},
	};
	char line[400];

	begin_with_plugin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(line, sizeof(line),
			 "sed 's/nodes: 1/nodes: 2/; s/^faults: ./&{at: 2s, %s}, /' held.yaml "
			 "> more.yaml && " RUN
			 "more.yaml --plugin ./holding.so --bug holding.waits-for-request",
			 cases[i].fault);
		CU_ASSERT(shell(line) != 2);
		bool hidden = !strstr(shell_out(), "request-held");

		if (hidden != cases[i].hides)
			printf("\n  with %s:\n%s%s", cases[i].fault, shell_out(), shell_err());
		EQUAL(hidden, cases[i].hides);
	}
	shell_end();
}

static void the_quiet_period_exposes_a_request_that_is_held_at_the_heal(void)
{
	static const char run[] = RUN "held.yaml --plugin ./holding.so --bug "
				      "holding.waits-for-request --set run.heal=3200ms "
				      "--set run.duration=3200ms";
	char line[300];

	begin_with_plugin();
	EQUAL(shell(run), 0);
	snprintf(line, sizeof(line), "%s --set run.quiet_after_heal=true", run);
	EQUAL(shell(line), 1);
	CONTAINS(shell_out(), "request-held");
	shell_end();
}

static void sampled_faults_and_quiet_periods_expose_it(void)
{
	begin_with_plugin();
	EQUAL(shell("\"$ORDEAL\" fuzz --plugin ./holding.so --bug holding.waits-for-request "
		    "--set cluster.nodes=1 --set cluster.app=register --set disk.sync=10ms "
		    "--set 'workload.mix={write: 100%}' --runs 5000 --fail-fast --jobs 1 "
		    "--check-budget 5 --shrink-budget 1"),
	      1);
	CONTAINS(shell_out(), "holding/responsiveness/request-held");
	shell_end();
}

/* With $HOLDS, the first write waits until the second one arrives. With $LOSES, one write gets no
 * response. With $SLEEPS, the writes of 4 to 8 take that long. */
static void begin_with_server(void)
{
	shell_begin();
	shell_file(
		"store.sh",
		"get() { v=${line#*\\\"$1\\\":}; v=${v%%[,\\}]*}; }\n"
		"say() { echo \"{\\\"in_reply_to\\\":$id,\\\"type\\\":\\\"$1\\\"$2}\"; }\n"
		"while read -r line; do get msg_id; id=$v; case $line in\n"
		"*'\"init\"'*) say init_ok ;;\n"
		"*'\"read\"'*) read -r v < value; say read_ok \",\\\"value\\\":$v\" ;;\n"
		"*) get value; echo $v > value\n"
		"   [ \"$LOSES\" ] && [ $v -gt 3 ] && mkdir lost 2>/dev/null && continue\n"
		"   [ \"$SLEEPS\" ] && [ $v -gt 3 ] && [ $v -lt 9 ] && sleep $SLEEPS\n"
		"   if [ \"$HOLDS\" ] && mkfifo wake 2>/dev/null; then read -r v < wake; HOLDS=\n"
		"   elif [ \"$HOLDS\" ] && mkdir woken 2>/dev/null; then echo > wake; fi\n"
		"   say write_ok ;;\n"
		"esac; done\n");
}

static void a_server_gets_the_next_request_before_its_client_hangs_up(void)
{
	begin_with_server();
	write_scenario(
		"cluster: {nodes: 1}\n"
		"server: {command: sleep infinity, env: {HOLDS: ''}, client: {type: program, "
		"command: 'sh {{cwd}}/store.sh', operations: [read, write]}}\n");
	EQUAL(shell(RUN "held.yaml"), 0);
	EQUAL(shell(RUN "held.yaml --set server.env.HOLDS=x"), 1);
	CONTAINS(shell_out(), "server/responsiveness/request-held");
	shell_end();
}

static void a_server_that_loses_one_response_is_reported(void)
{
	begin_with_server();
	shell_file(
		"lost.yaml",
		"scenario: 1\nname: lost\ncluster: {nodes: 1}\nrun: {duration: 10s}\nnemesis: []\n"
		"workload: {clients: 2, keys: 1, arrival: constant, rate: 1/s, timeout: 60s,\n"
		"  mix: {write: 100%}}\n"
		"server: {command: sleep infinity, env: {LOSES: x}, client: {type: program,\n"
		"  command: 'sh {{cwd}}/store.sh', operations: [read, write]}}\n");
	EQUAL(shell(RUN "lost.yaml"), 1);
	CONTAINS(shell_out(), "server/responsiveness/request-dropped");
	EQUAL(shell(RUN "lost.yaml --set workload.timeout=1s --json"), 3);
	CONTAINS(shell_out(), "request-unanswered");
	EQUAL(shell("\"$ORDEAL\" fuzz lost.yaml --runs 20 --fail-fast --jobs 1 --shrink-budget 1"),
	      1);
	CONTAINS(shell_out(), "server/responsiveness/request-dropped");
	shell_end();
}

static void a_server_with_a_few_long_requests_is_slow(void)
{
	begin_with_server();
	shell_file("long.yaml",
		   "scenario: 1\nname: long\ncluster: {nodes: 1}\n"
		   "run: {duration: 3s, strict: true}\n"
		   "workload: {keys: 1, arrival: constant, rate: 5/s, mix: {write: 100%}}\n"
		   "server: {command: sleep infinity, timeout: 1s, env: {SLEEPS: 25},\n"
		   "  client: {type: program, command: 'sh {{cwd}}/store.sh',\n"
		   "    processes: 8, operations: [read, write]}}\n");
	EQUAL(shell(RUN "long.yaml --json"), 3);
	CONTAINS(shell_out(), "was slow");
	shell_end();
}

static void fuzzing_finds_a_request_that_is_held_during_an_outage(void)
{
	shell_begin();
	shell_file(
		"pair.yaml",
		"scenario: 1\nname: pair\nbugs: [primarybackup.stalls-after-removal]\n"
		"cluster: [{group: views, protocol: raft, nodes: 1, app: views},\n"
		"  {group: store, protocol: primarybackup, nodes: 2, asks: [views], app: kv}]\n");
	EQUAL(shell("\"$ORDEAL\" fuzz pair.yaml --runs 500 --fail-fast --jobs 1 --shrink-budget 1"),
	      1);
	CONTAINS(shell_out(), "primarybackup/responsiveness/request-held");
	shell_end();
}

CU_TestInfo held_tests[] = {
	{"a response that waits for the next request is violated",
	 a_response_that_waits_for_the_next_request_is_violated},
	{"a response that waits for a slow disk holds",
	 a_response_that_waits_for_a_slow_disk_holds},
	{"a response that waits for a long delay holds",
	 a_response_that_waits_for_a_long_delay_holds},
	{"only a fault that can explain the wait hides it",
	 only_a_fault_that_can_explain_the_wait_hides_it},
	{"the quiet period exposes a request that is held at the heal",
	 the_quiet_period_exposes_a_request_that_is_held_at_the_heal},
	{"sampled faults and quiet periods expose a held request",
	 sampled_faults_and_quiet_periods_expose_it},
	{"a server gets the next request before its client hangs up",
	 a_server_gets_the_next_request_before_its_client_hangs_up},
	{"a server that loses one response is reported",
	 a_server_that_loses_one_response_is_reported},
	{"a server with a few long requests is slow", a_server_with_a_few_long_requests_is_slow},
	{"fuzzing finds a request that is held during an outage",
	 fuzzing_finds_a_request_that_is_held_during_an_outage},
	CU_TEST_INFO_NULL,
};

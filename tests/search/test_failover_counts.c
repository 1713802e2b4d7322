/* A search counts its changes of leader under load, and warns if it had none. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define FUZZ  "$ORDEAL fuzz s.yaml --jobs 1 --runs 4 "
#define CALM  FUZZ "--set 'faults=[]' --set cluster.options.transfer=false "
#define EIGHT "failovers     8 under load, in 4 of 4 runs\n"

/* Two crashes of the leader fall into the load, and one precedes it. */
static void begin(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nnemesis: []\nbuggify: 0%\n"
		   "cluster: {protocol: raft, nodes: 3, app: register,\n"
		   "          options: {membership: fixed, election_timeout: 150ms..300ms}}\n"
		   "network: {default: {latency: 1ms, loss: 0%}}\ndisk: {sync: 1ms}\n"
		   "workload: {clients: 2, arrival: constant, rate: 20/s, starts: 3s}\n"
		   "faults: [{at: 1s, crash: leader, for: 1s}, {at: 4s, crash: leader, for: 1s},\n"
		   "         {at: 6s, crash: leader, for: 1s}]\nrun: {duration: 8s}\n");
}

static bool warns_of_failovers(void)
{
	return strstr(shell_out(), "no-failover") || strstr(shell_out(), "runs-too-short");
}

static void only_changes_under_load_count(void)
{
	begin();
	EQUAL(shell(FUZZ), 0);
	CONTAINS(shell_out(), ", 8 failovers;");
	CU_ASSERT(!warns_of_failovers());
	EQUAL(shell(FUZZ "--verbose"), 0);
	CONTAINS(shell_out(), EIGHT);
	EQUAL(shell(FUZZ "--set workload.operations=5 --json"), 0);
	CONTAINS(shell_out(), "\"failovers\": 0");
	EQUAL(shell("$ORDEAL fuzz --protocol abd --runs 1 --json"), 0);
	CONTAINS(shell_out(), "\"failovers\": null");
	shell_end();
}

static void databases_keep_the_count(void)
{
	begin();
	EQUAL(shell(FUZZ "--shard 1/2 --db a.db && " FUZZ "--shard 2/2 --db b.db"), 0);
	EQUAL(shell("$ORDEAL merge a.db b.db --verbose"), 0);
	CONTAINS(shell_out(), EIGHT);
	EQUAL(shell("$ORDEAL fuzz s.yaml --runs 2 --db c.db && " FUZZ "--db c.db --resume --json"),
	      0);
	CONTAINS(shell_out(), "\"failovers\": 8");
	shell_end();
}

static void a_strict_search_warns_and_passes(void)
{
	begin();
	EQUAL(shell(CALM "--set run.strict=true --set run.duration=3200ms"), 0);
	CONTAINS(shell_out(), "condition no-failover: ");
	CONTAINS(shell_out(), "condition runs-too-short: ");
	EQUAL(shell(CALM "--set run.strict=true --set run.duration=3200ms --verbose"), 0);
	CONTAINS(shell_out(), "add no-failover to run.waive");
	CONTAINS(shell_out(), "add runs-too-short to run.waive");
	CONTAINS(shell_out(), "run.duration");
	EQUAL(shell(CALM "--set 'run.waive=[no-failover]'"), 0);
	CU_ASSERT(!warns_of_failovers());
	shell_end();
}

static void a_search_without_clients_counts_and_warns(void)
{
	begin();
	EQUAL(shell("sed -i 's/^workload.*/workload: {clients: 0}/' s.yaml && " FUZZ "--json"), 0);
	CONTAINS(shell_out(), "\"failovers\": 12");
	EQUAL(shell(CALM), 0);
	CONTAINS(shell_out(), "condition no-failover: ");
	shell_end();
}

CU_TestInfo failover_counts_tests[] = {
	{"only changes under load count", only_changes_under_load_count},
	{"databases keep the count", databases_keep_the_count},
	{"a strict search warns and passes", a_strict_search_warns_and_passes},
	{"a search without clients counts and warns", a_search_without_clients_counts_and_warns},
	CU_TEST_INFO_NULL,
};

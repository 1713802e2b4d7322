/*
 * Self-test: a custom invariant passes only on the scenario's own network, and a pass names each
 * invariant that made no assertion. The protocol of ping.c finishes if and only if a round trip is
 * shorter than its interval. Its invariant `on-crash` asserts if and only if a node crashes.
 */
#include "tests/cli/shell.h"
#include "tests/tests.h"

enum { INTERVAL_MS = 100, SAMPLED = 12, ALL = 120 };

/* Returns true if the result is right. */
static bool run_case(unsigned there_ms, unsigned back_ms, bool crashes)
{
	char text[400];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: ping\nworkload: {clients: 0}\nrun: {duration: 1s}\n"
		 "cluster: {protocol: ping, nodes: 2, app: register}\n"
		 "network: {default: {latency: %ums}, links: [{from: n2, to: n1, latency: %ums}]}\n"
		 "disk: {crash: keep}\nexpect: [safe, live]\nfaults: [%s]\n",
		 there_ms, back_ms, crashes ? "{at: 10ms, crash: n2, for: 10ms}" : "");
	shell_file("ping.yaml", text);
	int status = shell("$ORDEAL run ping.yaml --plugin ./ping.so --no-plots --jobs 1");
	bool names_idle = strstr(shell_out(), "on-crash") != NULL;
	bool right = there_ms + back_ms < INTERVAL_MS ? status == 0 && names_idle == !crashes
						      : status == 1 || status == 3;

	if (!right)
		printf("\n  wrong result for\n%s%s%s", text, shell_out(), shell_err());
	return right;
}

static void a_pass_agrees_with_the_round_trip_and_the_faults(void)
{
	unsigned cases = getenv("TEST_ALL") ? ALL : SAMPLED, wrong = 0;

	shell_begin();
	EQUAL(shell("cc -shared -fPIC -I\"$HERE\" -DLATEST \"$HERE\"/tests/data/conditions/ping.c "
		    "-o ping.so"),
	      0);
	/* The sum is odd, so that no round trip ties with the interval. */
	for (unsigned i = 0; i < cases; i++)
		wrong += !run_case(1 + 2 * (i * 17 % 53), 2 + 2 * (i * 29 % 47), i % 2);
	EQUAL(wrong, 0);
	shell_end();
}

CU_TestInfo earned_invariants_tests[] = {
	{"a pass agrees with the round trip and with the faults",
	 a_pass_agrees_with_the_round_trip_and_the_faults},
	CU_TEST_INFO_NULL,
};

/*
 * Self-test: a custom invariant passes only on the scenario's own network, and a pass names each
 * invariant that made no assertion. The protocol of ping.c finishes if and only if a round trip is
 * shorter than its interval. Its invariant `on-crash` asserts if and only if a node crashes,
 * and `on-vote` never does.
 */
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define RUN "$ORDEAL run ping.yaml --plugin ./ping.so --jobs 1 --no-plots"
#define FUZZ                                                                                       \
	"rm -rf found; $ORDEAL fuzz ping.yaml --plugin ./ping.so --jobs 1 --runs 30 "              \
	"--shrink-budget 1"

enum { INTERVAL_MS = 100, SAMPLED = 12, ALL = 120 };

/* Returns true if the result is right. Fuzzing adds crashes of its own. Clock drift would
 * change the interval. */
static bool run_case(unsigned there_ms, unsigned back_ms, bool crashes, bool fuzzes)
{
	char text[400];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: ping\nworkload: {clients: 0}\n"
		 "run: {duration: 1s, strict: false}\n"
		 "cluster: {protocol: ping, nodes: 2, app: register}\n"
		 "network: {default: {latency: %ums}, links: [{from: n2, to: n1, latency: %ums}]}\n"
		 "disk: {crash: keep}\nclocks: {drift: 0ppm}\n"
		 "expect: [safe, live]\nfaults: [%s]\n",
		 there_ms, back_ms, crashes ? "{at: 10ms, crash: n2, for: 10ms}" : "");
	shell_file("ping.yaml", text);
	int status = shell(fuzzes ? FUZZ : RUN);
	const char *idle = fuzzes ? shell_out() : strstr(shell_out(), "never asserted");
	bool names_idle = idle && strstr(idle, "on-vote") &&
			  (fuzzes || !strstr(idle, "on-crash") == crashes);
	bool right = there_ms + back_ms < INTERVAL_MS ? status == 0 && names_idle
						      : status == 1 || status == 3;

	if (!right)
		printf("\n  wrong result for\n%s%s%s", text, shell_out(), shell_err());
	return right;
}

static void a_pass_agrees_with_the_round_trip_and_the_faults(void)
{
	unsigned cases = by_level(SAMPLED, 2 * SAMPLED, ALL), wrong = 0;

	shell_begin();
	EQUAL(shell("cc -shared -fPIC -I\"$HERE\" -DLATEST \"$HERE\"/tests/data/conditions/ping.c "
		    "-o ping.so"),
	      0);
	/* The sum is odd, so that no round trip ties with the interval. */
	for (unsigned i = samples_seed(0); i < samples_seed(cases); i++)
		for (unsigned fuzzes = 0; fuzzes < 2; fuzzes++)
			wrong += !run_case(1 + 2 * (i * 17 % 53), 2 + 2 * (i * 29 % 47), i % 2,
					   fuzzes);
	/* Only the listed link is slow. */
	wrong += !run_case(23, 84, true, true);
	wrong += !run_case(11, 84, true, true);
	EQUAL(wrong, 0);
	shell_end();
}

CU_TestInfo earned_invariants_tests[] = {
	{"a pass agrees with the round trip and with the faults",
	 a_pass_agrees_with_the_round_trip_and_the_faults},
	CU_TEST_INFO_NULL,
};

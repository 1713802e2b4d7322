/* The order in which the clients take the arrivals of an open loop. */
#include <stdlib.h>

#include "sim/results/metrics/metrics.h"
#include "tests/run/stage.h"

static void each_round_is_fair(void)
{
	enum { CLIENTS = 200, ROUNDS = 10, WINDOW = 50 };
	unsigned turns[CLIENTS] = {0}, last[CLIENTS] = {0}, in_first_half = 0, moves = 0;
	size_t count;

	open_theatres();
	parse(single, "workload: {clients: 200, arrival: constant, rate: 1000/s, shuffle: true}\n"
		      "run: {duration: 2100ms}\n");
	run_seed(1);
	struct timed_call *calls = calls_of(theatre_world(here), scenario->workload.timeout,
					    result.ended, &count);

	CU_ASSERT_FATAL(count >= (size_t)CLIENTS * ROUNDS);
	for (unsigned i = 0; i < CLIENTS * ROUNDS; i++) {
		const unsigned client = calls[i].client;

		EQUAL(turns[client], i / CLIENTS);
		CU_ASSERT(!turns[client] || i - last[client] >= CLIENTS - 1);
		moves += turns[client] && i - last[client] != CLIENTS;
		turns[client]++;
		last[client] = i;
		in_first_half += client < CLIENTS / 2;
		if (i % WINDOW == WINDOW - 1) { /* The standard deviation is 3. */
			CU_ASSERT(abs((int)in_first_half - WINDOW / 2) <= 12);
			in_first_half = 0;
		}
	}
	CU_ASSERT(moves > 0);
	free(calls);
	close_theatres();
}

static void clients_that_take_turns_are_shuffled(void)
{
	static const struct {
		const char *workload, *warmup;
		bool shuffles;
	} cases[] = {
		{"rate: 9/s", "0s", true},
		{"rate: 9/s, arrival: constant", "0s", true},
		{"rate: 9/s, server: {n1: [c1], n2: [c2]}", "0s", true},
		{"rate: 9/s, shuffle: false", "0s", false},
		/* In a closed loop, they take turns only to connect. */
		{"think: 9ms", "1s", true},
		{"think: 9ms", "0s", false},
		{"think: 9ms, connect: false", "1s", false},
		{"script: [{at: 0s, client: c1, asks: n1, to: write k0}]", "1s", false},
	};
	char text[300];

	open_theatres();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "workload: {clients: 2, %s}\nrun: {duration: 2s, warmup: %s}\n",
			 cases[i].workload, cases[i].warmup);
		parse_as_file(raft3, text);
		EQUAL(scenario->workload.shuffle, cases[i].shuffles);
	}
	close_theatres();
}

CU_TestInfo turns_tests[] = {
	{"each client has one turn in a round, and a block of clients gets its share",
	 each_round_is_fair},
	{"by default, clients that take turns are shuffled", clients_that_take_turns_are_shuffled},
	CU_TEST_INFO_NULL,
};

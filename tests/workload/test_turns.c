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

static void only_clients_that_differ_are_shuffled(void)
{
	static const struct {
		const char *workload, *more;
		bool shuffles;
	} cases[] = {
		{"", "", false},
		{"server: n1", "", false},
		{"server: {n2: [c1, c2]}", "", false},
		{"server: {n1: [c1], n2: [c2]}", "", true},
		{"server: {n1: [c1], n2: [c2]}, shuffle: false", "", false},
		{"", "faults: [{at: 1s, partition: [[n1, clients], [n2, n3]]}]", false},
		{"", "faults: [{at: 1s, partition: [[n1, c2, c1], [n2, n3]]}]", false},
		{"", "faults: [{at: 1s, partition: [[n1, c1], [n2, n3, c2]]}]", true},
		{"", "nemesis: [{every: 1s, split_clients: 50%}]", true},
		{"", "network: {links: [{from: n1, to: n2, loss: 1%}]}", false},
		{"",
		 "network: {links: [{from: c1, to: n1, loss: 1%}, {from: c2, to: n1, loss: 1%}]}",
		 false},
		{"",
		 "network: {links: [{from: c1, to: n1, loss: 1%}, {from: c2, to: n1, loss: 2%}]}",
		 true},
		{"",
		 "network: {rtt: {a: {a: 1ms, b: 9ms}, b: {b: 1ms}}, regions: {a: [n1, c1, c2], b: "
		 "[n2, n3]}}",
		 false},
		{"",
		 "network: {rtt: {a: {a: 1ms, b: 9ms}, b: {b: 1ms}}, regions: {a: [n1, c1], b: "
		 "[n2, n3, c2]}}",
		 true},
	};
	char text[300];

	open_theatres();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "workload: {clients: 2, arrival: poisson, rate: 9/s, %s}\nrun: {duration: "
			 "2s}\n%s\n",
			 cases[i].workload, cases[i].more);
		parse(raft3, text);
		EQUAL(scenario->workload.shuffle, cases[i].shuffles);
	}
	close_theatres();
}

CU_TestInfo turns_tests[] = {
	{"each client has one turn in a round, and a block of clients gets its share",
	 each_round_is_fair},
	{"by default, only clients that differ are shuffled",
	 only_clients_that_differ_are_shuffled},
	CU_TEST_INFO_NULL,
};

/* Tests runs with more than 256 clients. */
#include "tests/contended.h"
#include "tests/run/stage.h"

static void request_ids_identify_every_requester(void)
{
	static bool used[1 << 16];

	for (unsigned requester = 0; requester <= UINT16_MAX; requester++) {
		request_id id = request_name(7, requester);

		CU_ASSERT_FATAL(request_client(id) == requester && request_number(id) == 7 &&
				!used[id & UINT16_MAX]);
		used[id & UINT16_MAX] = true;
	}
	/* These are the IDs of the releases with at most 256 clients. */
	EQUAL(request_name(1, 255), 0x100FF);
	EQUAL(request_name(1, asker_name(0, false)), 0x10100);
	EQUAL(request_name(1, asker_name(63, true)), 0x1017F);
}

/* The address determines its endpoints, so no two clients share random decisions. */
static void addresses_identify_every_client(void)
{
	for (unsigned client = CLIENT_FIRST; client < ENDPOINTS; client++) {
		address_t there = link_address(CHOICE_LATENCY, client, 63, 5, 1000);
		address_t back = link_address(CHOICE_LATENCY, 63, client, 5, 1000);

		CU_ASSERT_FATAL(address_endpoint(there, there >> 48 & 511) == client &&
				address_endpoint(back, back >> 38 & 511) == client &&
				address_endpoint(there, there >> 38 & 511) == 63);
	}
	EQUAL(link_address(CHOICE_LOSS, 319, 63, 5, UINT32_MAX),
	      choice_address(CHOICE_LOSS, 319, 63, 5, UINT32_MAX));
}

static void every_client_is_served(void)
{
	static bool served[CLIENTS_MAX];
	unsigned count = 0;

	open_theatres();
	parse(single,
	      "workload: {clients: 8192, keys: 500, arrival: constant, rate: 10K/s, starts: "
	      "10ms, operations: 8192}\nnetwork: {schedule: pct}\nrun: {duration: 1s}\n"
	      "faults: [{at: 0s, cut: c8192 -> n1}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	for (size_t i = 0; i < history_count(theatre_world(here)); i++) {
		const struct history_record *record = history_at(theatre_world(here), i);

		if (record->type != HISTORY_OK || record->time >= scenario->heal)
			continue;
		count += !served[request_client(record->id)];
		served[request_client(record->id)] = true;
	}
	EQUAL(count, CLIENTS_MAX - 1);
	CU_ASSERT(!served[CLIENTS_MAX - 1]);
	close_theatres();
}

/* The IDs of a router's own requests lie between those of c256 and c257. */
static void clients_and_asking_nodes_do_not_collide(void)
{
	struct complaints complaints = {0};
	static const char text[] =
		"scenario: 1\nname: t\ncluster:\n"
		"- {group: store, protocol: raft, nodes: 1, app: kv}\n"
		"- {group: front, protocol: router, nodes: 2, app: kv, asks: store}\n"
		"workload: {clients: 500, keys: 100, arrival: constant, rate: 1000/s, starts: "
		"400ms}\n"
		"run: {duration: 900ms}\n";

	open_theatres();
	scenario = contended_parse("t", text, strlen(text), &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(result.operations.ok >= 500);
	EQUAL(result.operations.unknown, 0);
	close_theatres();
}

static void overrides_name_the_first_256_clients(void)
{
	for (unsigned client = 256; client <= 257; client++) {
		struct complaints complaints = {0};
		char text[300];

		snprintf(text, sizeof(text),
			 "scenario: 1\nname: t\ncluster: {%s}\nworkload: {clients: 300}\n"
			 "run: {duration: 1s}\n"
			 "overrides: [{choice: loss, of: request, from: c%u, to: n1}]\n",
			 single, client);
		scenario_free(contended_parse("t", text, strlen(text), &complaints));
		EQUAL(complaints.count, client == 257);
		if (client == 257)
			CONTAINS(complaints.list[0].text, "accepted: c1 to c256");
	}
}

CU_TestInfo many_clients_tests[] = {
	{"request IDs identify every requester", request_ids_identify_every_requester},
	{"choice addresses identify every client", addresses_identify_every_client},
	{"each of 8192 clients is served", every_client_is_served},
	{"clients and asking nodes do not collide", clients_and_asking_nodes_do_not_collide},
	{"overrides name the first 256 clients", overrides_name_the_first_256_clients},
	CU_TEST_INFO_NULL,
};

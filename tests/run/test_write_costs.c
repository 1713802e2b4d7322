/*
 * Measures every row of the manual's table "Cost of a write".
 *
 * All delays are constant, so a latency gives the number of message delays and of fsyncs. Messages
 * and writes are the difference from a run without the measured operations.
 */
#include "sim/world/world.h"
#include "tests/contended.h"
#include "tests/run/stage.h"

#include <stdlib.h>
#include <string.h>

enum {
	DELAY_US = 100,
	FSYNC_US = 10000,
	CONNECT_US = 1000000,
	MEASURE_US = 2000000,
	END_US = 3200000
};
enum { PROTOCOL, OPTIONS, DELAYS, FSYNCS, WRITES, MESSAGES, COLUMNS };

struct row {
	char cells[COLUMNS][40];
	unsigned nodes;
	bool executes; /* It has the execution phase of the commit protocols. */
};

struct load {
	unsigned clients, operations, interval_us;
	bool reads; /* Every second operation only reads. */
};

struct costs {
	long messages, writes, fastest_us, slowest_us, slowest_read_us;
};

static bool is(const struct row *row, const char *protocol)
{
	return strcmp(row->cells[PROTOCOL], protocol) == 0;
}

/* Evaluates a cell such as "N² + 2N - 3". */
static long evaluate(const struct row *row, unsigned column)
{
	long sum = 0, sign = 1;

	for (const char *at = row->cells[column];; at += strlen(" + ")) {
		char *end;
		long term = strtol(at, &end, 10);

		term = end == at ? 1 : term;
		at = end;
		if (*at == 'N') {
			term *= row->nodes;
			at++;
		}
		if (strncmp(at, "²", strlen("²")) == 0) {
			term *= row->nodes;
			at += strlen("²");
		}
		sum += sign * term;
		if (!*at)
			return sum;
		CU_ASSERT_FATAL(strncmp(at, " + ", 3) == 0 || strncmp(at, " - ", 3) == 0);
		sign = at[1] == '-' ? -1 : 1;
	}
}

static bool has_leader(const struct row *row)
{
	return is(row, "raft") || is(row, "multipaxos") || is(row, "zab");
}

/* Long timeouts keep periodic garbage collection out of the counts. */
static void print_cluster(FILE *out, const struct row *row)
{
	if (is(row, "shards")) {
		(void)fprintf(out, "cluster:\n");
		for (unsigned i = 0; i < 2; i++)
			(void)fprintf(out,
				      "- {group: log%u, protocol: raft, nodes: %u, app: none, "
				      "leader: n%u,"
				      " options: {pipeline: 64}}\n"
				      "- {group: shard%u, protocol: shards, on: log%u, app: kv}\n",
				      i, row->nodes, 2 * i * row->nodes + 1, i, i);
		return;
	}
	(void)fprintf(out, "cluster: {protocol: %s, nodes: %u, app: %s, %soptions: {%s%s}}\n",
		      row->cells[PROTOCOL], row->nodes, is(row, "synod") ? "decree" : "kv",
		      has_leader(row) ? "leader: n1, " : "",
		      row->executes ? "timeout: 10s..10s, " : "", row->cells[OPTIONS]);
}

/* Returns the number of the leader. Without one, the nodes take turns. */
static unsigned server_of(const struct row *row, unsigned operation)
{
	if (has_leader(row))
		return 1;
	return is(row, "shards") ? 3 * row->nodes + 1 : operation % row->nodes + 1;
}

/* Each client's first operation is not measured. No two operations share a key. */
static void print_script(FILE *out, const struct row *row, struct load load)
{
	unsigned parts = is(row, "shards") ? 2 : 1;
	const char *write = is(row, "synod") ? "propose" : "put";

	if (row->executes)
		parts = row->nodes;
	(void)fprintf(
		out,
		"workload:\n  clients: %u\n  keys: 2000\n  parts: %u\n  patience: 0s\n  script:\n",
		load.clients, parts > 1 ? parts : 0);
	for (unsigned i = 0; i < load.clients + load.operations; i++) {
		unsigned at = i < load.clients ? CONNECT_US + i * FSYNC_US
					       : MEASURE_US + (i - load.clients) * load.interval_us;

		(void)fprintf(out, "  - {at: %uus, client: c%u, asks: n%u, to: ", at,
			      i % load.clients + 1, server_of(row, i));
		for (unsigned part = 0; part < parts; part++)
			(void)fprintf(out, "%s%s k%u", part ? " + " : "",
				      load.reads && i % 2 ? "get" : write, i * parts + part);
		(void)fprintf(out, "}\n");
	}
}

static void run_row(const struct row *row, struct load load)
{
	struct complaints complaints = {0};
	char *text;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	CU_ASSERT_PTR_NOT_NULL_FATAL(out);
	(void)fprintf(out,
		      "scenario: 1\nname: costs\nrun: {duration: 4s}\ndisk: "
		      "{sync: %dus}\n"
		      "network: {mode: connections, default: {latency: %dus}}\n",
		      FSYNC_US, DELAY_US);
	print_cluster(out, row);
	print_script(out, row, load);
	EQUAL(fclose(out), 0);
	scenario_free(scenario);
	scenario = contended_parse("costs", text, size, &complaints);
	if (!scenario)
		complaints_print(stdout, "costs", text, &complaints);
	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	/* The run ends before the heal, whose requests would be counted. */
	run_scenario(here, scenario,
		     &(struct run_options){.seed = 1, .duration_max = END_US * INT64_C(1000)},
		     &result);
	CU_ASSERT(result.verdict != VIOLATED);
}

static struct costs measure(const struct row *row, struct load load)
{
	run_row(row, (struct load){.clients = load.clients});
	const struct counters idle = theatre_world(here)->counters;

	run_row(row, load);
	struct world *world = theatre_world(here);
	const struct counters *busy = &world->counters;
	struct costs costs = {
		.messages = (long)(busy->sent - idle.sent),
		.writes = (long)(busy->writes - busy->lazy - (idle.writes - idle.lazy))};
	unsigned measured = 0;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *end = history_at(world, i);

		if (end->type != HISTORY_OK || end->time / 1000 < MEASURE_US)
			continue;
		long latency = (end->time - history_at(world, end->invocation)->time) / 1000;
		bool reads = load.reads && request_client(end->id) % 2;
		long *slowest = reads ? &costs.slowest_read_us : &costs.slowest_us;

		if (!measured++ || latency < costs.fastest_us)
			costs.fastest_us = latency;
		if (latency > *slowest)
			*slowest = latency;
	}
	EQUAL(measured, load.operations);
	return costs;
}

static void expect(const struct row *row, const char *metric, long actual, long least, long most)
{
	if (actual < least || actual > most)
		printf("%s {%s}, N = %u: %s is %ld, expected %ld to %ld\n", row->cells[PROTOCOL],
		       row->cells[OPTIONS], row->nodes, metric, actual, least, most);
	CU_ASSERT(actual >= least && actual <= most);
}

static long network_us(const struct row *row)
{
	return evaluate(row, DELAYS) * DELAY_US;
}

static void check_one_client(const struct row *row)
{
	const struct load load = {.clients = 1, .operations = 10, .interval_us = 103700};
	const struct costs costs = measure(row, load);
	long latency = network_us(row) + evaluate(row, FSYNCS) * FSYNC_US;
	long messages = evaluate(row, MESSAGES) * load.operations;
	long writes = evaluate(row, WRITES) * load.operations;

	expect(row, "the lowest latency", costs.fastest_us, latency, latency);
	expect(row, "the highest latency", costs.slowest_us, latency, latency);
	expect(row, "the number of messages", costs.messages, messages, messages);
	expect(row, "the number of forced writes", costs.writes, writes, writes);
}

/* It ends before a commit protocol's first checkpoint, which would rewrite the open transactions.
 */
static const struct load many_clients = {.clients = 48, .operations = 72, .interval_us = 2370};

static void check_many_clients(const struct row *row)
{
	struct load load = many_clients;

	if (is(row, "shards")) /* A gateway has room for eight transactions. */
		load.interval_us *= 3;
	const struct costs costs = measure(row, load);
	long fsyncs_us = evaluate(row, FSYNCS) * FSYNC_US, idle_us = network_us(row) + fsyncs_us;
	long operations = many_clients.operations, writes = evaluate(row, WRITES) * operations;

	expect(row, "the highest latency", costs.slowest_us, idle_us + 1, idle_us + fsyncs_us);
	expect(row, "the number of messages", costs.messages, 2 * operations,
	       evaluate(row, MESSAGES) * operations);
	/* A node may take one snapshot, which consists of four writes. */
	expect(row, "the number of forced writes", costs.writes, writes, writes + 4L * row->nodes);
}

/* Only Paxos Commit's acceptors and the coordinator of presumed commit log a read. */
static void check_reads(const struct row *row)
{
	struct load load = many_clients;
	bool logs = is(row, "paxoscommit") || strstr(row->cells[OPTIONS], "commit");

	load.reads = true;
	if (row->executes || is(row, "single"))
		expect(row, "the highest latency of a read", measure(row, load).slowest_read_us, 1,
		       network_us(row) + (logs ? 2 * FSYNC_US : 0));
}

static void read_cells(const char *line, struct row *row)
{
	for (unsigned column = 0; column < COLUMNS; column++) {
		line += strcspn(line, "|");
		CU_ASSERT_FATAL(*line == '|');
		line += 1 + strspn(line + 1, " `");
		int length = (int)strcspn(line, "`|");

		while (length && line[length - 1] == ' ')
			length--;
		(void)snprintf(row->cells[column], sizeof(row->cells[column]), "%.*s", length,
			       line);
	}
}

static void for_each_row(void (*check)(const struct row *))
{
	FILE *page = fopen("sim/docs/protocols.md", "r");
	struct row row = {0};
	char line[1000];
	bool in_section = false;

	CU_ASSERT_PTR_NOT_NULL_FATAL(page);
	open_theatres();
	while (fgets(line, sizeof(line), page)) {
		if (line[0] == '#')
			in_section = strcmp(line, "## Cost of a write\n") == 0;
		if (!in_section || strncmp(line, "| `", 3) != 0)
			continue;
		read_cells(line, &row);
		row.executes |= is(&row, "twopc");
		unsigned most = is(&row, "single") ? 1 : 5;

		for (row.nodes = most == 1 ? 1 : 3; row.nodes <= most; row.nodes += 2)
			check(&row);
	}
	CU_ASSERT(row.executes); /* The table was found. */
	EQUAL(fclose(page), 0);
	close_theatres();
}

static void one_client_pays_the_documented_costs(void)
{
	for_each_row(check_one_client);
}

static void each_fsync_waits_for_at_most_one_other(void)
{
	for_each_row(check_many_clients);
}

static void a_read_waits_for_no_unrelated_write(void)
{
	for_each_row(check_reads);
}

CU_TestInfo write_costs_tests[] = {
	{"one client pays the documented costs", one_client_pays_the_documented_costs},
	{"each fsync waits for at most one other", each_fsync_waits_for_at_most_one_other},
	{"a read waits for no unrelated write", a_read_waits_for_no_unrelated_write},
	CU_TEST_INFO_NULL,
};

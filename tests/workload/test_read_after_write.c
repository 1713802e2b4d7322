/* Reads that follow acknowledged writes, and the server at which they start. */
#include "tests/tests.h"

#include <math.h>

#include "sim/workload/history.h"
#include "tests/workload/stage.h"

enum { CLIENTS = 4, OPERATIONS = 2000, KEYS = 100'000, NO_KEY = KEYS };

/* An open loop with one operation per millisecond. A response takes two. */
static void prepare(struct stage *stage, probability_t read_after_write)
{
	stage_prepare(stage, &app_register);
	stage->workload.clients = CLIENTS;
	stage->workload.arrival = ARRIVAL_CONSTANT;
	stage->workload.interval = MILLISECOND;
	stage->workload.keys = KEYS;
	stage->workload.weight[READ] = 1;
	stage->workload.read_after_write = read_after_write;
}

/* ---- The keys -------------------------------------------------------------------------------- */

struct invoked {
	uint64_t key;
	uint64_t unread; /* For a read: the latest completed write's key, until it is read. */
};

static void record_keys(probability_t read_after_write, enum how how,
			struct invoked operations[OPERATIONS])
{
	struct stage stage;
	uint64_t unread = NO_KEY;
	unsigned count = 0;

	prepare(&stage, read_after_write);
	stage.workload.operations = OPERATIONS;
	for (process_id id = 0; id < SERVERS; id++)
		stage.manners.how[id] = how;
	stage_begin(&stage);
	stage_run(&stage, 3 * SECOND);
	for (size_t i = 0; i < history_count(stage.world); i++) {
		const struct history_record *record = history_at(stage.world, i);
		const bool reads = record->operation == READ;

		if (record->type != HISTORY_INVOKE && !reads)
			unread = record->key;
		if (record->type != HISTORY_INVOKE)
			continue;
		CU_ASSERT_FATAL(count < OPERATIONS);
		operations[count++] = (struct invoked){record->key, reads ? unread : NO_KEY};
		if (reads && record->key == unread)
			unread = NO_KEY;
	}
	EQUAL(count, OPERATIONS);
	stage_end(&stage);
}

struct read_counts {
	unsigned possible;  /* Reads that began while a write was unread. */
	unsigned following; /* Those of them that asked for its key. */
	unsigned strays;    /* Other operations whose key differs from that at 0%. */
};

static struct read_counts count_reads(probability_t read_after_write, enum how how)
{
	static struct invoked uniform[OPERATIONS], operations[OPERATIONS];
	struct read_counts counts = {};

	record_keys(0, how, uniform);
	record_keys(read_after_write, how, operations);
	for (unsigned i = 0; i < OPERATIONS; i++) {
		counts.possible += operations[i].unread != NO_KEY;
		if (operations[i].key == operations[i].unread)
			counts.following++;
		else
			counts.strays += operations[i].key != uniform[i].key;
	}
	return counts;
}

/* A second read of the same write would be a stray. */
static void each_write_is_read_back_at_most_once(void)
{
	const struct read_counts counts = count_reads(PROBABILITY_ONE, ANSWERS);

	CU_ASSERT(counts.possible > OPERATIONS / 8);
	EQUAL(counts.following, counts.possible);
	EQUAL(counts.strays, 0);
}

static void the_key_is_a_probability(void)
{
	const struct read_counts counts = count_reads(PROBABILITY_ONE / 4, ANSWERS);
	const double mean = counts.possible / 4.0;

	CU_ASSERT(counts.possible > OPERATIONS / 8);
	CU_ASSERT(fabs(counts.following - mean) <= 4 * sqrt(mean * 3 / 4));
	EQUAL(counts.strays, 0);
}

static void zero_turns_it_off(void)
{
	const struct read_counts counts = count_reads(0, ANSWERS);

	CU_ASSERT(counts.possible > OPERATIONS / 8);
	CU_ASSERT(counts.following <= 1); /* Uniform keys coincide 0.01 times on average. */
}

static void failed_writes_are_read_back_too(void)
{
	CU_ASSERT(count_reads(PROBABILITY_ONE, REFUSES).following > 0);
	EQUAL(count_reads(PROBABILITY_ONE, REFUSES).strays, 0);
	EQUAL(count_reads(PROBABILITY_ONE, IS_SILENT).strays, 0);
}

/* ---- The previous leader --------------------------------------------------------------------- */

/* Lets `leader` lead for a second. Returns the number of operations that start at another server
 * after its first acknowledged write. Each must be a read of the latest write, at `previous`. */
static unsigned lead(struct stage *stage, process_id leader, process_id previous)
{
	uint64_t written = NO_KEY;
	unsigned detours = 0;

	/* Writes resume after reads have updated all routes, which also lead to `previous`. */
	workload_restrict(stage->world, READ);
	stage_run(stage, stage->world->now + SECOND / 10);
	for (process_id id = 0; id < SERVERS; id++)
		stage->manners.how[id] = id == leader ? ANSWERS : REDIRECTS;
	stage->manners.whom = leader;
	stage_run(stage, stage->world->now + SECOND / 10);
	workload_restrict(stage->world, OPERATIONS_MAX);
	const size_t first = history_count(stage->world);

	stage_run(stage, stage->world->now + SECOND);
	for (size_t at = first; at < history_count(stage->world); at++) {
		const struct history_record *record = history_at(stage->world, at);

		if (record->type == HISTORY_OK && record->operation == WRITE &&
		    record->server == leader)
			written = record->key;
		if (record->type != HISTORY_INVOKE || written == NO_KEY || record->server == leader)
			continue;
		detours++;
		EQUAL(record->server, previous);
		EQUAL(record->operation, READ);
		EQUAL(record->key, written);
	}
	CU_ASSERT(written != NO_KEY);
	return detours;
}

static void expect_detours(probability_t read_after_write, unsigned after_each_failover)
{
	static const uint16_t one_class[CLIENTS] = {};
	struct stage stage;

	prepare(&stage, read_after_write);
	stage.workload.interval = 10 * MILLISECOND; /* Operations do not overlap. */
	stage.workload.patience = (struct distribution){CONSTANT, 100 * MILLISECOND, 0, 0};
	stage.workload.shared_routing = true;
	stage.workload.client_classes = one_class;
	stage_begin(&stage);
	EQUAL(lead(&stage, 0, NO_PROCESS), 0);
	EQUAL(lead(&stage, 1, 0), after_each_failover);
	EQUAL(lead(&stage, 2, 1), after_each_failover);
	EQUAL(lead(&stage, 1, 2), after_each_failover);
	EQUAL(workload_counts(stage.world)->failed + workload_counts(stage.world)->unknown, 0);
	stage_end(&stage);
}

static void one_read_goes_to_the_previous_leader(void)
{
	expect_detours(PROBABILITY_ONE, 1);
	expect_detours(0, 0);
}

CU_TestInfo read_after_write_tests[] = {
	{"a read follows the latest acknowledged write, and only one does",
	 each_write_is_read_back_at_most_once},
	{"at 25%, a quarter of those reads follow the write", the_key_is_a_probability},
	{"at 0%, reads do not follow writes", zero_turns_it_off},
	{"failed writes are read back too", failed_writes_are_read_back_too},
	{"with shared routing, one such read goes to the previous leader after a failover",
	 one_read_goes_to_the_previous_leader},
	CU_TEST_INFO_NULL,
};

/*
 * The tables of one run: metrics.csv has a row per bucket, series.csv per change of a node's state,
 * and transactions.csv per vote that waited for a decision.
 *
 * Times are whole nanoseconds, named so in the heading; a figure that does not exist (the latency
 * of no operation) is an empty field.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/decimal.h"
#include "sim/base/memory.h"
#include "sim/results/formats/writers.h"
#include "sim/results/io/csv.h"
#include "sim/world/world.h"

static void time_field(FILE *out, nanoseconds time)
{
	if (time >= 0)
		fprintf(out, "%" PRId64, time);
}

void metrics_write(FILE *out, const struct finished *run)
{
	const struct metrics *metrics = run->metrics;

	fputs("from_ns,invoked,ok,p50_ns,p99_ns,under_fault_ns,avoidable_ns,completed\n", out);
	for (unsigned i = 0; i < metrics->bucket_count; i++) {
		const struct bucket *bucket = &metrics->buckets[i];

		fprintf(out, "%" PRId64 ",%" PRIu32 ",%" PRIu32 ",", i * metrics->width,
			bucket->invoked, bucket->ok);
		time_field(out, bucket->p50);
		fputc(',', out);
		time_field(out, bucket->p99);
		fprintf(out, ",%" PRId64 ",%" PRId64 ",%" PRIu32 "\n", bucket->faulty,
			bucket->avoidable, bucket->completed);
	}
}

/* The name of a process's role; "" where its protocol has none. */
static const char *role_name(struct world *world, const struct series_record *record)
{
	const struct inspector *i = world_protocol(world, record->process)->inspectors;

	for (; i && i->name; i++) {
		if (strcmp(i->name, "role") != 0 || !i->values)
			continue;
		for (unsigned value = 0; i->values[value]; value++)
			if (value == record->role)
				return i->values[value];
	}
	return "";
}

/* Who reaches it is no column: the figures alone need it. */
static bool same_columns(const struct series_record *a, const struct series_record *b)
{
	return a->status == b->status && a->role == b->role && a->term == b->term &&
	       a->cut == b->cut;
}

void series_write(FILE *out, const struct finished *run)
{
	struct world *world = run->world;
	size_t count = records_size(world, RECORDS_SERIES) / sizeof(struct series_record);
	struct series_record last[PROCESSES_MAX];

	memset(last, 0xFF, sizeof(last)); /* what none is */
	fputs("time_ns,process,status,role,term,cut\n", out);
	for (size_t i = 0; i < count; i++) {
		const struct series_record *record = records_at(world, RECORDS_SERIES,
								i * sizeof(*record));
		bool same = same_columns(record, &last[record->process]);
		char name[8];

		last[record->process] = *record;
		if (same)
			continue;
		fprintf(out, "%" PRId64 ",%s,%s,", record->time,
			endpoint_name(record->process, name), status_names[record->status]);
		csv_write_text(out, role_name(world, record), false);
		fprintf(out, ",%" PRIu64 ",%s\n", record->term, record->cut ? "cut" : "");
	}
}

struct doubts {
	struct told_doubt *list; /* malloced */
	size_t count;
};

static void take_doubt(void *context, const struct told_doubt *doubt)
{
	struct doubts *doubts = context;

	doubts->list = array_reserve(doubts->list, doubts->count, 1, sizeof(*doubts->list));
	doubts->list[doubts->count++] = *doubt;
}

/* One event is of one process; it may vote for several transactions. */
static int by_vote(const void *a, const void *b)
{
	const struct told_doubt *x = a, *y = b;

	if (x->voted.event != y->voted.event)
		return x->voted.event < y->voted.event ? -1 : 1;
	return (x->txn > y->txn) - (x->txn < y->txn);
}

static void write_doubt(FILE *out, const struct told_doubt *doubt)
{
	enum { COLUMNS = 7 };
	static const char *const outcomes[] = {[DOUBTED_AND_COMMITTED] = "committed",
					       [DOUBTED_AND_ABORTED] = "aborted",
					       [DOUBTS] = ""};
	const nanoseconds times[] = {doubt->voted.time, doubt->made, doubt->until};
	char row[COLUMNS * DECIMAL_ROOM], name[8], *at = decimal_write(row, doubt->txn);

	*at++ = ',';
	if (doubt->coordinator >= 0)
		at = stpcpy(at, endpoint_name((process_id)doubt->coordinator, name));
	*at++ = ',';
	at = stpcpy(at, endpoint_name(doubt->voted.process, name));
	*at++ = ',';
	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++) {
		if (times[i] >= 0)
			at = decimal_write(at, (uint64_t)times[i]);
		*at++ = ',';
	}
	at = stpcpy(at, outcomes[doubt->doubt]);
	*at++ = '\n';
	fwrite(row, 1, (size_t)(at - row), out);
}

void transactions_write(FILE *out, const struct finished *run)
{
	struct doubts doubts = {NULL, 0};
	const struct run_result *result = &run->record->result;

	check_doubts(run->world, take_doubt, &doubts);
	if (doubts.count)
		qsort(doubts.list, doubts.count, sizeof(*doubts.list), by_vote);
	fputs("transaction,coordinator,process,voted_ns,made_ns,decided_ns,outcome\n", out);
	for (size_t i = 0; i < doubts.count; i++) {
		struct told_doubt *doubt = &doubts.list[i];

		/* The table shows the state before the final reads, as the metrics do. */
		if (doubt->voted.event > result->events - result->final_reads.events)
			break;
		if (doubt->made > metrics_end(result))
			doubt->made = -1;
		if (doubt->until > metrics_end(result)) {
			doubt->until = -1;
			doubt->doubt = DOUBTS;
		}
		write_doubt(out, doubt);
	}
	free(doubts.list);
}

const char *record_verdict(const struct scenario *scenario, const struct run_record *record)
{
	bool unsettled = record->result.verdict == UNKNOWN;

	if (record->died)
		return "died";
	if (record->result.check.violated || record->result.verdict == VIOLATED)
		return "violated";
	if (missed_figure(scenario, record))
		return "unmet";
	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		if (record->judgement.outcome[i] == UNMET)
			return "unmet";
		unsettled = unsettled || record->judgement.outcome[i] == UNSETTLED;
	}
	return unsettled ? "unknown" : "holds";
}

const char *record_reason(const struct scenario *scenario, const struct run_record *record)
{
	const struct judgement *judgement = &record->judgement;
	enum fulfilment worst = NOT_JUDGED;
	const char *why = "";

	if (record->result.check.violated)
		return record->result.check.first.sentence;
	if (missed_figure(scenario, record))
		return missed_figure(scenario, record);
	if (record->result.verdict == UNKNOWN && record->result.reason[0])
		return record->result.reason;
	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		if (judgement->outcome[i] <= worst)
			continue;
		worst = judgement->outcome[i];
		why = judgement->why[i];
	}
	return why;
}

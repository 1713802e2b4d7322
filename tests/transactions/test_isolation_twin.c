/* Every isolation level against the brute-force twin, on small random histories, and on long
 * histories of a store with snapshot isolation. */
#include "tests/samples.h"
#include "tests/tests.h"
#include "tests/transactions/histories.h"
#include "tests/transactions/level_twin.h"

#include <inttypes.h>

enum { MICROS_MAX = TWIN_TRANSACTIONS * TWIN_MICROS };

struct sample {
	struct pcg32 *pcg;
	bool lists, unique;
	unsigned chaos; /* One in this many reads and writes is disturbed. */
	struct transactions history;
	struct transaction list[TWIN_TRANSACTIONS];
	struct micro micros[MICROS_MAX];
	uint64_t values[MICROS_MAX * (MICROS_MAX + 1)];
	uint32_t order[TWIN_TRANSACTIONS]; /* The commit order. */
	bool applied[TWIN_TRANSACTIONS];
};

static bool one_in(struct sample *sample, unsigned count)
{
	return pcg32_below(sample->pcg, count) == 0;
}

/* A process starts a transaction only after its previous one, or else gets a new number. */
static void sample_transaction(struct sample *sample, uint32_t id)
{
	struct transaction *transaction = &sample->list[id];
	uint32_t fate = pcg32_below(sample->pcg, 14), swap = pcg32_below(sample->pcg, id + 1);

	*transaction = (struct transaction){
		.first = (uint32_t)sample->history.micro_count,
		.count = 1 + pcg32_below(sample->pcg, TWIN_MICROS),
		.invoked = 10 * id,
		.returned = fate == 1 ? NEVER_RETURNED
				      : 10 * (id + pcg32_below(sample->pcg, 3)) + 1 + id,
		.process = pcg32_below(sample->pcg, 2),
		.aborted = fate == 0};
	for (uint32_t i = 0; i < id; i++)
		if (sample->list[i].process == transaction->process &&
		    sample->list[i].returned != NEVER_RETURNED &&
		    sample->list[i].returned > transaction->invoked)
			transaction->process = 2 + id;
	sample->applied[id] = fate > 1 || one_in(sample, 2);
	swap = one_in(sample, 3) ? swap : id;
	sample->order[id] = sample->order[swap];
	sample->order[swap] = id;
	for (uint32_t i = 0; i < transaction->count; i++) {
		struct micro *micro = &sample->micros[sample->history.micro_count++];

		*micro = (struct micro){.key = 1 + pcg32_below(sample->pcg, sample->history.keys)};
		if (pcg32_below(sample->pcg, 5) < 3)
			continue;
		micro->kind = sample->lists ? MICRO_APPEND : MICRO_WRITE;
		micro->value = sample->unique ? sample->history.micro_count
					      : 1 + pcg32_below(sample->pcg, 3);
	}
}

static void show_writes(struct sample *sample, uint32_t id, const struct micro *end,
			struct micro *read)
{
	const struct micro *micro = &sample->micros[sample->list[id].first];

	for (uint32_t i = 0; i < sample->list[id].count && micro != end; i++, micro++)
		if (micro->kind != MICRO_READ && micro->key == read->key &&
		    !one_in(sample, 8 * sample->chaos))
			sample->values[read->first + read->count++] = micro->value;
}

static void sample_read(struct sample *sample, uint32_t id, uint32_t snapshot, struct micro *read)
{
	read->first = (uint32_t)sample->history.value_count;
	uint64_t *values = &sample->values[read->first];

	for (uint32_t i = 0; i < snapshot; i++)
		if (sample->applied[sample->order[i]] && sample->order[i] != id)
			show_writes(sample, sample->order[i], NULL, read);
	show_writes(sample, id, one_in(sample, 16 * sample->chaos) ? NULL : read, read);
	if (one_in(sample, 32 * sample->chaos))
		values[read->count++] = 1 + pcg32_below(sample->pcg, MICROS_MAX);
	if (read->count > 1 && one_in(sample, 4 * sample->chaos)) {
		uint64_t first = values[0];

		values[0] = values[1];
		values[1] = first;
	}
	if (sample->lists)
		sample->history.value_count += read->count;
	else
		*read = (struct micro){.key = read->key,
				       .value = read->count ? values[read->count - 1] : 0};
}

/* Transactions read from snapshots of one commit order, and some reads are disturbed. */
static void sample_history(struct sample *sample)
{
	uint32_t count = 2 + pcg32_below(sample->pcg, TWIN_TRANSACTIONS - 1);

	sample->chaos = 2U << pcg32_below(sample->pcg, 5);
	sample->history = (struct transactions){
		.model = sample->lists ? TRANSACTION_LIST_APPEND : TRANSACTION_RW_REGISTER,
		.list = sample->list,
		.count = count,
		.micros = sample->micros,
		.values = sample->values,
		.keys = 2 + pcg32_below(sample->pcg, TWIN_KEYS - 1)};
	for (uint32_t id = 0; id < count; id++)
		sample_transaction(sample, id);
	for (uint32_t place = 0; place < count; place++) {
		const struct transaction *transaction = &sample->list[sample->order[place]];
		uint32_t snapshot = one_in(sample, 2) ? place : pcg32_below(sample->pcg, place + 1);

		for (uint32_t i = 0; i < transaction->count; i++) {
			struct micro *micro = &sample->micros[transaction->first + i];

			if (one_in(sample, sample->chaos))
				snapshot = pcg32_below(sample->pcg, count + 1);
			if (micro->kind == MICRO_READ && !transaction->aborted &&
			    transaction->returned != NEVER_RETURNED)
				sample_read(sample, sample->order[place], snapshot, micro);
		}
	}
}

static void print_sample(const struct sample *sample)
{
	for (uint32_t id = 0; id < sample->history.count; id++) {
		const struct transaction *transaction = &sample->list[id];

		printf("  p%u %u..%d%s:", transaction->process, transaction->invoked,
		       (int)transaction->returned, transaction->aborted ? " aborted" : "");
		for (uint32_t i = 0; i < transaction->count; i++) {
			const struct micro *micro = &sample->micros[transaction->first + i];

			printf(" %c(k%u)=%" PRIu64, "rwa"[micro->kind], micro -> key,
			       micro -> value);
			for (uint32_t n = 0; n < micro->count; n++)
				printf(",%" PRIu64, sample->values[micro->first + n]);
		}
		printf("\n");
	}
}

/* Returns whether the reads have more choices of writers than the 1,024 that the check tries. */
static bool has_too_many_choices(const struct sample *sample)
{
	const struct micro *const end = sample->micros + sample->history.micro_count;
	uint64_t choices = 1;

	for (const struct micro *read = sample->micros; read < end; read++) {
		unsigned writers = 0;

		for (const struct micro *write = sample->micros; write < end; write++)
			writers += read->kind == MICRO_READ && write->kind == MICRO_WRITE &&
				   write->key == read->key && write->value == read->value;
		choices *= writers ? writers : 1;
	}
	return choices > 1024;
}

/* Every level that the check decides must agree. Only repeated values may leave it undecided. */
static bool agrees(const struct sample *sample, enum isolation_level level, const bool *holds)
{
	struct transactions_finding finding;

	judge_isolation(&sample->history, ISOLATION_BIT(level), &(struct judge_limits){0},
			&finding);
	bool right = finding.requested == finding.levels[level] &&
		     (finding.requested != UNDECIDED || (sample->lists && !sample->unique) ||
		      has_too_many_choices(sample)) &&
		     (finding.requested != ILLEGAL || finding.found_count || !sample->unique);

	for (unsigned i = 0; i < ISOLATION_LEVELS; i++)
		right &= finding.levels[i] != (holds[i] ? ILLEGAL : LEGAL);
	for (unsigned i = 0; !right && i < ISOLATION_LEVELS; i++)
		if (i == level || finding.levels[i] == (holds[i] ? ILLEGAL : LEGAL))
			printf("\n  %s%s: legality %d with %u anomalies, but the twin says %s\n",
			       isolation_names[i], i == level ? " (requested)" : "",
			       finding.levels[i], finding.found_count,
			       holds[i] ? "legal" : "illegal");
	transactions_finding_free(&finding);
	return right;
}

static void compare(bool lists, bool unique)
{
	struct pcg32 pcg = pcg32_seeded(samples_seed(2U * lists + unique), 17);
	struct sample sample = {.pcg = &pcg, .lists = lists, .unique = unique};
	unsigned rounds = samples_count(1500, 1500, 30000), wrong = 0;
	/* By level: the histories that violate it, and those that satisfy it but not the previous.
	 */
	unsigned violated[ISOLATION_LEVELS] = {0}, separated[ISOLATION_LEVELS] = {0};

	for (unsigned round = 0; round < rounds && wrong < 3; round++) {
		bool holds[ISOLATION_LEVELS], right = true;

		sample_history(&sample);
		for (enum isolation_level level = 0; level < ISOLATION_LEVELS; level++)
			holds[level] = level_twin_holds(&sample.history, level);
		/* The twin's read uncommitted rejects every repeated element of a list. */
		for (unsigned i = 0; lists && !unique && i <= ORDER_REAL_TIME; i++)
			holds[ISOLATION_STRONG_UNCOMMITTED + i] |=
				holds[ISOLATION_STRONG_COMMITTED + i];
		for (enum isolation_level level = 0; right && level < ISOLATION_LEVELS; level++) {
			right = agrees(&sample, level, holds);
			violated[level] += !holds[level];
			separated[level] += holds[level] && (!level || !holds[level - 1]);
		}
		if (!right)
			print_sample(&sample);
		wrong += !right;
	}
	EQUAL(wrong, 0);
	for (unsigned i = 0; unique && i < ISOLATION_LEVELS; i++) {
		bool covered = violated[i] && (separated[i] || i == ISOLATION_REPEATABLE_READ);

		if (!covered)
			printf("\n  no sample separates %s", isolation_names[i]);
		CU_ASSERT(covered);
	}
}

static void lists_agree(void)
{
	compare(true, true);
}

static void registers_agree(void)
{
	compare(false, true);
}

static void repeated_values_agree(void)
{
	compare(true, false);
	compare(false, false);
}

static enum legality verdict_at(const struct transactions *history, enum isolation_level level)
{
	struct transactions_finding finding;

	judge_isolation(history, ISOLATION_BIT(level), &(struct judge_limits){0}, &finding);
	transactions_finding_free(&finding);
	return finding.requested;
}

static void long_snapshot_histories_hold(void)
{
	for (unsigned i = 0; i < 4; i++) {
		struct pcg32 pcg = pcg32_seeded(i, 3);
		bool stale = i / 2;
		struct made_transactions made = make_snapshot_transactions(
			i % 2 ? TRANSACTION_LIST_APPEND : TRANSACTION_RW_REGISTER, 10, 1000, 8,
			stale, &pcg);

		EQUAL(verdict_at(&made.transactions, ISOLATION_SERIALIZABLE), ILLEGAL);
		EQUAL(verdict_at(&made.transactions, ISOLATION_STRONG_SNAPSHOT),
		      stale ? ILLEGAL : LEGAL);
		EQUAL(verdict_at(&made.transactions, ISOLATION_SESSION_SNAPSHOT), LEGAL);
		EQUAL(verdict_at(&made.transactions, ISOLATION_SNAPSHOT), LEGAL);
		EQUAL(verdict_at(&made.transactions, ISOLATION_READ_ATOMIC), LEGAL);
		made_transactions_free(&made);
	}
}

/* A third of the readers use a replica that has applied nothing. */
static void reads_of_a_stuck_replica_are_serializable(void)
{
	for (unsigned seed = 0; seed < 4; seed++) {
		struct pcg32 pcg = pcg32_seeded(seed, 4);
		struct made_transactions made = make_transactions(TRANSACTION_RW_REGISTER, 4, 1000,
								  8, &pcg);

		for (uint32_t i = 0; i < made.transactions.count; i += 3)
			if (transaction_only_reads(&made.transactions, &made.list[i]))
				for (uint32_t m = 0; m < made.list[i].count; m++)
					made.micros[made.list[i].first + m].value = 0;
		EQUAL(verdict_at(&made.transactions, ISOLATION_STRICT_SERIALIZABLE), ILLEGAL);
		EQUAL(verdict_at(&made.transactions, ISOLATION_SERIALIZABLE), LEGAL);
		EQUAL(verdict_at(&made.transactions, ISOLATION_SNAPSHOT), LEGAL);
		made_transactions_free(&made);
	}
}

CU_TestInfo isolation_twin_tests[] = {
	{"lists: every level agrees with the twin", lists_agree},
	{"registers: every level agrees with the twin", registers_agree},
	{"repeated values: no level contradicts the twin", repeated_values_agree},
	{"long histories of a snapshot store hold", long_snapshot_histories_hold},
	{"reads of a stuck replica are serializable", reads_of_a_stuck_replica_are_serializable},
	CU_TEST_INFO_NULL,
};

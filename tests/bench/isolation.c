/* Speed of the check of each isolation level, on histories of a store with snapshot isolation. */
#include "tests/bench/bench.h"
#include "tests/transactions/histories.h"

enum { SMALL = 25000, LARGE = 100000, CLIENTS = 10, KEYS = 20, ROUNDS = 2 };

/* Returns the least CPU seconds of a check that must pass. */
static double measure(const char *name, enum transaction_model model, enum isolation_level level,
		      uint32_t count)
{
	const struct isolation_kind *kind = &isolation_levels[level];
	struct pcg32 pcg = pcg32_seeded(1, 5);
	/* The history is as weak as the generators and the level allow. */
	struct made_transactions made =
		kind->base == ISOLATION_SERIALIZABLE
			? make_transactions(model, CLIENTS, count, KEYS, &pcg)
			: make_snapshot_transactions(model, CLIENTS, count, KEYS,
						     kind->order != ORDER_REAL_TIME, &pcg);
	double least = 0;

	for (unsigned round = 0; round < ROUNDS; round++) {
		struct transactions_finding finding;
		double start = bench_cpu_seconds();

		judge_isolation(&made.transactions, ISOLATION_BIT(level), &(struct judge_limits){0},
				&finding);
		double took = bench_cpu_seconds() - start;

		least = !round || took < least ? took : least;
		if (finding.requested != LEGAL) {
			printf("%s: NOT THE RIGHT VERDICT\n", name);
			bench_failed = true;
		}
		transactions_finding_free(&finding);
	}
	made_transactions_free(&made);
	return least;
}

static void bench_level(enum transaction_model model, enum isolation_level level)
{
	enum { GROWTH_MAX = 12 }; /* Quadratic growth would be 16. */
	char name[96], growth[112];

	snprintf(name, sizeof(name), "isolation.%s.%s", isolation_names[level],
		 transaction_models[model]);
	if (!bench_wanted(name))
		return;
	double small = measure(name, model, level, SMALL),
	       large = measure(name, model, level, LARGE);

	bench_report_time(name, large, "s for 100,000 transactions", BENCH_ISOLATION_SECONDS_MAX);
	snprintf(growth, sizeof(growth), "%s.growth", name);
	bench_report_at_most(growth, large / small, "times the cost of 25,000", GROWTH_MAX);
}

void bench_isolation(void)
{
	for (enum isolation_level level = 0; level < ISOLATION_LEVELS; level++) {
		bench_level(TRANSACTION_LIST_APPEND, level);
		bench_level(TRANSACTION_RW_REGISTER, level);
	}
}

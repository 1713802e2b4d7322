/*
 * The work budget of a history check. Checking is NP-complete, so every loop whose cost can grow
 * faster than the history spends steps from one budget, shared by all keys, the core and the
 * explanation. A step is weighted to take about a nanosecond in an optimized build. No clock is
 * read: the same history and budget give the same verdict on every machine.
 */
#ifndef SIM_CONSISTENCY_BUDGET_H
#define SIM_CONSISTENCY_BUDGET_H

#include <stddef.h>
#include <stdint.h>

/* Values of --check-budget. A unit is 1,000,000 steps, plus 10 for each operation. */
enum {
	CHECK_BUDGET_RUN = 2000,  /* The default for the history of a simulated run. */
	CHECK_BUDGET_FILE = 5000, /* The default of `ordeal check`. */
	CHECK_BUDGET_MAX = 1000 * 1000 * 1000
};
#define CHECK_BUDGET_HELP                                                                          \
	"work limit for checking a history, in units of about 1 ms of CPU (default: 2000)"

struct check_budget {
	uint64_t steps; /* Remaining. */
};

/* The limits that can leave a check undecided. Their texts are values in JSON output. */
extern const char check_limit_work[], check_limit_memory[];

/* Returns the budget for a history of `operations` operations. 0 units mean CHECK_BUDGET_RUN. */
struct check_budget check_budget_for(uint64_t units, size_t operations);

/* Parses the value of --check-budget. Returns false and fills `error` if it is invalid. */
bool check_budget_parse(const char *text, uint64_t *units, char *error, size_t error_size);

/* Spends `steps`. Returns false if that exhausts the budget. */
static inline bool check_budget_spend(struct check_budget *budget, uint64_t steps)
{
	budget->steps -= steps < budget->steps ? steps : budget->steps;
	return budget->steps != 0;
}

/* Limits the next phase to `steps`. Returns the steps withheld, for check_budget_restore(). */
static inline uint64_t check_budget_limit(struct check_budget *budget, uint64_t steps)
{
	uint64_t withheld = budget->steps > steps ? budget->steps - steps : 0;

	budget->steps -= withheld;
	return withheld;
}

/* Ends the phase that check_budget_limit() began. Its unspent steps stay in the budget. */
static inline void check_budget_restore(struct check_budget *budget, uint64_t withheld)
{
	budget->steps += withheld;
}

/* Returns the steps for one random access to a table of `bytes` bytes. Large tables miss the cache.
 */
static inline uint64_t check_budget_access(size_t bytes)
{
	return bytes < 1 << 20 ? 10 : bytes < 1 << 24 ? 60 : 200;
}

#endif

/* The table of completion records, against a list that evicts by a linear search. */
#include "protocols/common/completions.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

enum { REQUESTS = 400, STEPS = 1500, LARGE = COMPLETIONS_BYTES_MAX / 5 };

static struct twin {
	size_t sizes[REQUESTS]; /* 1 + the size of the result, or 0 without a record. */
	request_id evicted;
} twin;

static uint8_t bytes[LARGE + REQUESTS];

static void twin_add(uint64_t capacity, request_id request, size_t size)
{
	if (request <= twin.evicted || twin.sizes[request])
		return;
	twin.sizes[request] = 1 + size;
	for (;;) {
		size_t count = 0, total = 0, lowest = 0;

		for (size_t i = REQUESTS; i-- > 0;)
			if (twin.sizes[i]) {
				count++;
				total += twin.sizes[i] - 1;
				lowest = i;
			}
		if (count <= capacity && total <= COMPLETIONS_BYTES_MAX)
			return;
		twin.sizes[lowest] = 0;
		twin.evicted = lowest;
	}
}

static bool equals_twin(const struct completions *table)
{
	bool equal = table->evicted == twin.evicted;

	for (request_id request = 1; request < REQUESTS; request++) {
		const struct completion *record = completions_find(table, request);

		equal &= (record ? 1 + record->size : 0) == twin.sizes[request];
		if (record && record->size)
			equal &= !memcmp(record->result, bytes + request, record->size);
	}
	return equal;
}

static void copy_through_image(struct env *env, const struct completions *table, uint64_t capacity,
			       struct completions *copy)
{
	const size_t size = completions_image(table, NULL);
	void *image = env_alloc(env, size);

	EQUAL(completions_image(table, image), size);
	EQUAL(completions_merge(env, copy, capacity, image), size);
	env_free(env, image);
}

/* IDs grow, but arrive out of order and repeat. A request's result starts at its ID in `bytes`. */
static void add_at_random(struct env *env, void *state, enum boot boot)
{
	const uint64_t capacity = 1 + env_random(env, 40);
	const uint32_t size_max = env_random(env, 4) ? 24 : LARGE;
	struct completions table = {0}, copy = {0};

	twin = (struct twin){0};
	for (unsigned step = 0; step < STEPS; step++) {
		const request_id request = 1 + step / 5 + env_random(env, 60);
		const size_t size = env_random(env, size_max);

		completions_add(env, &table, capacity, request, bytes + request, size);
		twin_add(capacity, request, size);
		if (step % 50 == 0)
			CU_ASSERT(equals_twin(&table));
	}
	copy_through_image(env, &table, capacity, &copy);
	CU_ASSERT(twin.evicted > 0 && equals_twin(&table) && equals_twin(&copy));
	CU_ASSERT(table.allocated <= 2 * capacity + 1);
	original->boot(env, state, boot);
}

static void the_table_keeps_the_highest_ids(void)
{
	for (size_t i = 0; i < sizeof(bytes); i++)
		bytes[i] = (uint8_t)(i * 31 + i / 256);
	open_theatres();
	parse(single, "workload: {clients: 0}\nrun: {duration: 1ms}\n");
	replace();
	changed.boot = add_at_random;
	for (unsigned i = 0; i < samples_count(10, 100, 1000); i++)
		run_seed(samples_seed(i));
	close_theatres();
}

CU_TestInfo completions_tests[] = {
	{"the table keeps the highest IDs", the_table_keeps_the_highest_ids},
	CU_TEST_INFO_NULL,
};

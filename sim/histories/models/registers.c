/* The models whose state is one value: registers, strings and counters. */
#include "sim/histories/models/history_model.h"

static bool has_number(const struct datum *list, unsigned count, int64_t number)
{
	for (unsigned i = 0; i < count; i++)
		if (list[i].number == number)
			return true;
	return false;
}

/* Lists the sum of the completed additions, plus each combination of the concurrent ones. */
static unsigned list_sums(const struct object_history *object, const struct history *past,
			  size_t at, struct datum *list, unsigned most)
{
	const struct operation *read = &past->operations[at];
	unsigned count = 1;

	list[0] = (struct datum){.kind = DATUM_NUMBER, .number = (int64_t)read->told.value};
	if (object->start.kind == DATUM_NUMBER)
		list[0].number += object->start.number;
	for (size_t i = 0; i < past->count; i++)
		if (past->operations[i].returned < read->invoked)
			list[0].number += (int64_t)past->operations[i].told.value;
	for (size_t i = 0; i < past->count; i++) {
		if (i == at || past->operations[i].returned < read->invoked)
			continue;
		for (unsigned known = count; known-- > 0 && count < most;) {
			const int64_t sum = list[known].number +
					    (int64_t)past->operations[i].told.value;

			if (!has_number(list, count, sum))
				list[count++] = (struct datum){.kind = DATUM_NUMBER, .number = sum};
		}
	}
	return count;
}

static const struct alternative alternatives[] = {
	{"counter", "g-counter", "reads may be stale", true},
	{"counter", "pn-counter", "reads may be stale", true},
	{0},
};
static const struct model_family registers = {.alternatives = alternatives};
static const struct operation_meaning kv_meanings[] = {{"delete", BLIND}, {0}};

const struct history_model register_models[] = {
	{&model_register, &registers, .initial = INITIAL_INFERRED, .returns_written = true,
	 .keys_in_values = true},
	{&model_cas_register, &registers, .initial = INITIAL_INFERRED, .returns_written = true,
	 .keys_in_values = true},
	{&model_kv, &registers, .meanings = kv_meanings, .values = VALUES_STRINGS,
	 .initial = INITIAL_INFERRED, .returns_written = true},
	{&model_counter, &registers, .values = VALUES_NUMBERS, .initial = INITIAL_OFFSET,
	 .eventual = &checker_of_pn_counter, .never_returns = {"read", DATUM_LIST, DATUM_SET},
	 .read_values = list_sums},
	{0},
};

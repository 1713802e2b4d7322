/* See storage_runs.h. */
#include "tests/protocols/storage_runs.h"

#include "sim/results/metrics/protocol_metrics.h"
#include "sim/world/world.h"
#include "tests/contended.h"

#include <math.h>
#include <stdarg.h>

enum { TEXT_MAX = 4000 };

struct metrics storage_metrics;

static struct scenario *parse_text(const char *text, struct complaints *complaints)
{
	char whole[TEXT_MAX + 32];

	snprintf(whole, sizeof(whole), "scenario: 1\nname: test\n%s", text);
	return contended_parse("test", whole, strlen(whole), complaints);
}

const char *storage_error(const char *text)
{
	static char printed[TEXT_MAX];
	struct complaints complaints = {0};
	struct scenario *parsed = parse_text(text, &complaints);

	if (parsed) {
		scenario_free(parsed);
		return "";
	}
	FILE *out = fmemopen(printed, sizeof(printed) - 1, "w");

	CU_ASSERT_PTR_NOT_NULL_FATAL(out);
	complaints_print(out, "test", NULL, &complaints);
	fclose(out);
	return printed;
}

void storage_parse(const char *format, ...)
{
	struct complaints complaints = {0};
	char text[TEXT_MAX];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	scenario_free(scenario);
	scenario = parse_text(text, &complaints);
	if (!scenario)
		puts(storage_error(text));
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
}

void storage_run(uint64_t seed, enum verdict verdict)
{
	run_seed(seed);
	if (result.verdict != verdict)
		printf("seed %u: %s%s\n", (unsigned)seed, result.reason,
		       result.check.first.sentence);
	EQUAL(result.verdict, verdict);
	metrics_of(here, theatre_scenario(here), &result, &storage_metrics);
	metrics_free(&storage_metrics);
}

double storage_metric(const char *name)
{
	struct protocol_metrics metrics;

	protocol_metrics_collect(theatre_world(here), &metrics);
	for (unsigned i = 0; i < metrics.columns.count; i++)
		if (!strcmp(metrics.columns.list[i].name, name))
			return metrics.values[i];
	return NAN;
}

bool storage_reached(const char *protocol, unsigned point)
{
	const struct world *world = theatre_world(here);
	uint64_t points = 0;

	for (unsigned i = 0; i < world->group_count; i++)
		if (!strcmp(world->groups[i].protocol->name, protocol))
			points |= world->sometimes[i];
	return points >> point & 1;
}

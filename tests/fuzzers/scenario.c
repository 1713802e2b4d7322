/* Any bytes as a scenario: a scenario, or at least one complaint with a place that exists. */
#include "tests/fuzzers/readers.h"

#include <stdlib.h>

static unsigned lines_of(const char *bytes, size_t size)
{
	unsigned lines = 1;

	for (size_t i = 0; i < size; i++)
		lines += bytes[i] == '\n' || bytes[i] == '\r';
	return lines;
}

static void judge_refusal(const char *bytes, size_t size, const struct complaints *complaints,
			  struct fate *fate)
{
	static FILE *nowhere;
	char *text = calloc(1, size + 1);

	if (!nowhere && !(nowhere = fopen("/dev/null", "w")))
		abort();
	if (!complaints->count)
		snprintf(fate->wrong, WRONG_MAX,
			 "the scenario was rejected without an error message");
	for (unsigned i = 0; i < complaints->count; i++) {
		const struct complaint *complaint = &complaints->list[i];

		/* A character that is no line break for us may be one for YAML. */
		if (complaint->line > lines_of(bytes, size) + 8 || !complaint->text[0])
			snprintf(fate->wrong, WRONG_MAX,
				 "an error is empty or names a line that does not exist: line %u, "
				 "\"%s\"",
				 complaint->line, complaint->text);
	}
	memcpy(text, bytes, size);
	complaints_print(nowhere, "input.yaml", text, complaints);
	free(text);
}

static void judge_written(const struct scenario *scenario, struct fate *fate)
{
	struct complaints complaints;
	char *first = scenario_emit(scenario);
	struct scenario *again = scenario_parse("input.yaml", first, strlen(first), &complaints);
	char *second = again ? scenario_emit(again) : NULL;

	if (!again)
		snprintf(fate->wrong, WRONG_MAX,
			 "the scenario is rejected after it is written back: %s",
			 complaints.list[0].text);
	else if (strcmp(first, second) != 0)
		snprintf(fate->wrong, WRONG_MAX, "writing and rereading the scenario changes it");
	free(first);
	free(second);
	scenario_free(again);
}

void read_scenario_bytes(const char *bytes, size_t size, struct fate *fate)
{
	struct complaints complaints;
	struct scenario *scenario = scenario_parse("input.yaml", bytes, size, &complaints);
	struct run_result result;

	*fate = (struct fate){.taken = scenario != NULL};
	if (!scenario) {
		judge_refusal(bytes, size, &complaints, fate);
		return;
	}
	if (complaints.count)
		snprintf(fate->wrong, WRONG_MAX, "the scenario was accepted despite an error: %s",
			 complaints.list[0].text);
	judge_written(scenario, fate);
	/* Any verdict is acceptable. A generated scenario must not start a program. */
	if (!scenario->traits.out_of_process)
		run_a_little(scenario, NULL, &result);
	scenario_free(scenario);
}

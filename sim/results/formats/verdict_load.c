/* See verdict_load.h. Before 2.0.0, some facts of a violation were stored only in its trace lines.
 * The texts in this file are those of these releases, and must not follow today's wording. */
#include "sim/results/formats/verdict_load.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text_buffer.h"
#include "sim/results/io/json.h"

/* Releases up to 1.4.0 stored a violation's faults only as trace lines. Returns a new array. */
static json_t *faults_in_lines(const json_t *lines)
{
	json_t *faults = json_array();

	for (size_t i = 0; json_is_string(json_array_get(lines, i)); i++) {
		const char *line = json_string_value(json_array_get(lines, i));
		json_int_t time = llround(strtod(line, NULL) * 1e9);
		int fault = 0, note = 0, loss = 0;

		(void)sscanf(line, "%*s %*s ## fault begins: %n", &fault);
		(void)sscanf(line, "%*s %*s ## %*s notes: %nlost %n", &note, &loss);
		if (fault || loss)
			json_array_append_new(
				faults,
				json_pack("{s:I, s:b, s:o}", "time", time, "lost_write", loss,
					  "what", result_json_text(line + (loss ? note : fault))));
	}
	return faults;
}

/* Returns the index of the first line that contains one of `texts`, which end with NULL, or -1. */
static json_int_t first_line_with(const json_t *lines, const char *const *texts)
{
	for (size_t i = 0; json_is_string(json_array_get(lines, i)); i++)
		for (const char *const *text = texts; *text; text++)
			if (strstr(json_string_value(json_array_get(lines, i)), *text))
				return (json_int_t)i;
	return -1;
}

static void upgrade_violation(json_t *violation)
{
	static const char *const frames[] = {"   called from ",
					     "   allocated in ",
					     "   freed in ",
					     "   crashed in ",
					     "   still running in ",
					     "   caller unknown: ",
					     NULL};
	static const char *const losses[] = {"further losses are in node-log.txt", NULL};
	const json_t *lines = json_object_get(violation, "led_to");
	const json_int_t stack = first_line_with(lines, frames);

	put(violation, "stack_start", stack < 0 ? json_null() : json_integer(stack));
	if (first_line_with(lines, losses) >= 0)
		put(violation, "further_losses", json_true());
	if (!json_object_get(violation, "faults"))
		put(violation, "faults", faults_in_lines(lines));
}

json_t *verdict_load(const char *folder)
{
	char *path = text_printf("%s/verdict.json", folder);
	json_t *verdict = json_load_file(path, 0, NULL);
	json_t *violation = json_object_get(verdict, "violation");

	if (json_is_object(violation) && !json_object_get(violation, "stack_start"))
		upgrade_violation(violation);
	free(path);
	return verdict;
}

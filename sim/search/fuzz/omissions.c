/* See omissions.h. */
#include "sim/search/fuzz/omissions.h"

#include <string.h>

#include "sim/base/text.h"
#include "sim/sampler/plan.h"

/* Prints as many of the cause's kinds as fit into one line, and removes all from `causes`. */
static void print_cause(FILE *out, const char *label, const struct obstacle *causes[PLAN_KINDS],
			const struct obstacle *cause)
{
	const size_t room = TEXT_COLUMNS - strlen(" and 9 more: ") - strlen(cause->remedy);
	size_t column = (size_t)fprintf(out, "  %-14s", label);
	unsigned named = 0, more = 0;

	for (unsigned kind = 0; kind < PLAN_KINDS; kind++) {
		if (!causes[kind] || strcmp(causes[kind]->remedy, cause->remedy) != 0)
			continue;
		causes[kind] = NULL;
		if (named && column + strlen(", ") + strlen(plans[kind].name) > room)
			more++;
		else
			column += (size_t)fprintf(out, "%s%s", named++ ? ", " : "",
						  plans[kind].name);
	}
	if (more)
		fprintf(out, " and %u more", more);
	fprintf(out, ": %s\n", cause->remedy);
}

void omissions_print(FILE *out, const struct obligations *search)
{
	enum { LINES_MAX = 3 };
	const struct obstacle *causes[PLAN_KINDS];
	unsigned lines = 0;

	for (unsigned kind = 0; kind < PLAN_KINDS; kind++)
		causes[kind] = plan_omission(search, kind);
	for (unsigned kind = 0; kind < PLAN_KINDS && lines < LINES_MAX; kind++)
		if (causes[kind])
			print_cause(out, lines++ ? "" : "not searched", causes, causes[kind]);
}

json_t *omissions_json(const struct obligations *search)
{
	json_t *list = json_array();

	for (unsigned kind = 0; kind < PLAN_KINDS; kind++) {
		const struct obstacle *cause = plan_omission(search, kind);

		if (cause)
			json_array_append_new(
				list, json_pack("{s:s, s:s, s:s}", "kind", plans[kind].name,
						"cause", cause->cause, "remedy", cause->remedy));
	}
	return list;
}

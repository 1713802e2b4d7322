/* See omissions.h. */
#include "sim/search/fuzz/omissions.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/sampler/plan.h"

/* Prints the kinds that have the remedy of `first`, and removes them from `all`. Without `verbose`,
 * it only counts those that do not fit into the line. */
static void print_remedy(FILE *out, const char *label, struct plan_omission all[PLAN_KINDS],
			 unsigned first, bool verbose)
{
	const char *remedy = all[first].remedy;
	const unsigned indent = (unsigned)fprintf(out, "  %-14s", label);
	const size_t reserved = indent + strlen(",  and 9 more: ") + strlen(remedy);
	struct text text = {0};
	size_t whole = indent + strlen(remedy);
	unsigned more = 0;

	for (unsigned kind = first; kind < PLAN_KINDS; kind++)
		if (strcmp(all[kind].remedy, remedy) == 0)
			whole += strlen(plans[kind].name) + strlen(", ");
	verbose |= whole <= TEXT_COLUMNS;
	text_add(&text, "%s", plans[first].name);
	for (unsigned kind = first + 1; kind < PLAN_KINDS; kind++) {
		if (strcmp(all[kind].remedy, remedy) != 0)
			continue;
		all[kind].cause = NULL;
		if (verbose || reserved + text.size + strlen(plans[kind].name) <= TEXT_COLUMNS)
			text_add(&text, ", %s", plans[kind].name);
		else
			more++;
	}
	if (more)
		text_add(&text, " and %u more", more);
	text_add(&text, ": %s", remedy);
	text_wrap(out, indent, indent + 2, text.bytes);
	free(text.bytes);
}

void omissions_print(FILE *out, const struct obligations *search, bool verbose)
{
	enum { BRIEF_LINES = 3 };
	struct plan_omission all[PLAN_KINDS];
	unsigned lines = 0;

	for (unsigned kind = 0; kind < PLAN_KINDS; kind++)
		all[kind] = plan_omission(search, kind);
	for (unsigned kind = 0; kind < PLAN_KINDS && (verbose || lines < BRIEF_LINES); kind++)
		if (all[kind].cause)
			print_remedy(out, lines++ ? "" : "not searched", all, kind, verbose);
}

json_t *omissions_json(const struct obligations *search)
{
	json_t *list = json_array();

	for (unsigned kind = 0; kind < PLAN_KINDS; kind++) {
		const struct plan_omission omission = plan_omission(search, kind);

		if (omission.cause)
			json_array_append_new(list,
					      json_pack("{s:s, s:s, s:s}", "kind", plans[kind].name,
							"cause", omission.cause, "remedy",
							omission.remedy));
	}
	return list;
}

/* See fault_budget.h. */
#include "sim/search/worst/fault_budget.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text_buffer.h"

static const struct {
	const char *pattern, *one, *many;
} budget_items[BUDGET_ITEMS] = {
	[BUDGET_CRASH] = {"crash?(es)", "crash", "crashes"},
	[BUDGET_LINK] = {"@(link|cut)?(s)", "link", "links"},
	[BUDGET_ONE_WAY] = {"one?([-_])way", "one-way link", "one-way links"},
	[BUDGET_SLOW] = {"slow", "slow node", "slow nodes"}};

static bool parse_item(char *item, struct fault_budget *budget)
{
	const char *name = strsep(&item, "="), *count = item ? item : "1";
	unsigned kind = 0;

	if (!strcmp(name, "majority")) {
		budget->may_lose_majority = !strcmp(count, "no");
		return budget->may_lose_majority || !strcmp(count, "yes");
	}
	while (kind < BUDGET_ITEMS && fnmatch(budget_items[kind].pattern, name, FNM_EXTMATCH) != 0)
		kind++;
	if (kind == BUDGET_ITEMS || budget->most[kind] ||
	    fnmatch("@(any|[0-9]?([0-9]))", count, FNM_EXTMATCH) != 0)
		return false;
	budget->most[kind] = strcmp(count, "any") ? (unsigned)strtoul(count, NULL, 10) : BUDGET_ANY;
	return budget->most[kind] <= BUDGET_ANY;
}

bool fault_budget_parse(const char *text, struct fault_budget *budget)
{
	char *copy = copy_text(text);
	bool is_valid = true, allows_fault = false;

	*budget = (struct fault_budget){};
	for (char *rest = copy; rest && is_valid;) {
		rest += strspn(rest, " ");
		is_valid = parse_item(strsep(&rest, ","), budget);
	}
	for (unsigned kind = 0; kind < BUDGET_ITEMS; kind++)
		allows_fault |= budget->most[kind] > 0;
	free(copy);
	return is_valid && allows_fault;
}

char *fault_budget_label(const struct fault_budget *budget)
{
	struct text label = {};

	for (unsigned kind = 0; kind < BUDGET_ITEMS; kind++) {
		const unsigned most = budget->most[kind];
		const char *noun = most == 1 ? budget_items[kind].one : budget_items[kind].many;

		if (most == 1 && kind == BUDGET_CRASH && budget->most[BUDGET_LINK])
			text_add(&label, "%s", noun); /* The label of a plot has little room. */
		else if (most == BUDGET_ANY)
			text_add(&label, "%sany %s", label.size ? " + " : "", noun);
		else if (most)
			text_add(&label, "%s%u %s", label.size ? " + " : "", most, noun);
	}
	text_add(&label, "%s", budget->may_lose_majority ? " (no majority)" : "");
	return label.bytes;
}

/* See bugs.h. */
#include "sim/cli/args/bugs.h"

#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/scenario/scenario.h"

bool bug_list_add(void *target, const char *name, char complaint[COMPLAINT_MAX])
{
	struct bug_list *list = target;

	if (list->count == BUG_LIST_MAX) {
		snprintf(complaint, COMPLAINT_MAX, "at most %d bugs can be enabled", BUG_LIST_MAX);
		return false;
	}
	list->names[list->count++] = name;
	return true;
}

int bug_report_unknown(const struct scenario *scenario, const char *name)
{
	char *names[SCENARIO_GROUPS_MAX * BUG_WORDS * 64] = {NULL};
	size_t count = 0;

	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct protocol *protocol = scenario->groups[i].protocol;

		for (const struct bug *bug = protocol->bugs; bug && bug->name; bug++)
			names[count++] = text_printf("%s.%s", protocol->name, bug->name);
	}
	int status = complain_unknown("bug", name, (const char *const *)names, count);

	while (count)
		free(names[--count]);
	return status;
}

int bug_list_enable(const struct bug_list *list, struct scenario *scenario)
{
	for (unsigned i = 0; i < list->count; i++)
		if (!scenario_bug(scenario, list->names[i], true))
			return bug_report_unknown(scenario, list->names[i]);
	return STATUS_GO_ON;
}

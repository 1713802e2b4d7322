/* See first_operation.h. */
#include "sim/scenario/workload/first_operation.h"

#include <string.h>

#include "sim/scenario/network/placement.h"

unsigned scenario_first_operation(const struct scenario *scenario)
{
	const char *name = scenario->first_operation;

	for (unsigned i = 0; name && *name && i < OPERATIONS_MAX; i++)
		if (scenario->workload.weight[i] &&
		    !strcmp(scenario_operation_name(scenario, i), name))
			return i;
	return OPERATIONS_MAX;
}

void first_operation_check(struct reading *reading, const struct node *root)
{
	const struct node *node = tree_find(tree_find(root, "run"), "first_operation");
	const struct scenario *scenario = reading->scenario;
	const char *names[OPERATIONS_MAX];
	size_t count = 0;

	if (!node || !*node->text || scenario_first_operation(scenario) < OPERATIONS_MAX)
		return;
	for (unsigned i = 0; i < OPERATIONS_MAX; i++)
		if (scenario->workload.weight[i])
			names[count++] = scenario_operation_name(scenario, i);
	refuse_name(reading, "operation of workload.mix", node, names, count);
}

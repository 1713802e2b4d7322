/*
 * The app of a recorded workload. The program under test has the state, so the app only describes
 * operations. Its model accepts everything, because the recorded history is checked separately.
 */
#include <assert.h>
#include <string.h>

#include "sim/workload/catalog/catalog.h"

enum { WORKLOADS_MAX = 32 };

struct command {
	uint64_t operation, key, value;
};

static size_t draw(const struct drawn *drawn, void *bytes)
{
	struct command command = {drawn->operation, drawn->key, drawn->fresh};

	memcpy(bytes, &command, sizeof(command));
	return sizeof(command);
}

static unsigned keys(const void *bytes, size_t size, uint64_t *list)
{
	assert(size == sizeof(struct command));
	memcpy(list, (const char *)bytes + offsetof(struct command, key), sizeof(*list));
	return 1;
}

static void tell(const void *bytes, size_t size, const void *answer, size_t answer_size,
		 struct told *told)
{
	struct command command = {0};

	(void)answer_size;
	if (size == sizeof(command))
		memcpy(&command, bytes, size);
	*told = (struct told){.operation = (unsigned)command.operation,
			      .answered = answer != NULL,
			      .matched = answer != NULL,
			      .key = command.key,
			      .value = command.value};
}

static bool step(void *state, const struct told *told)
{
	(void)state;
	(void)told;
	return true;
}

const struct app *catalog_recorded_app(const struct catalog_workload *workload)
{
	static const struct model model = {"recorded", sizeof(uint64_t), step, NULL};
	static struct app recorded[WORKLOADS_MAX];
	size_t index = 0;

	assert(workload->operations);
	while (catalog_workloads[index] != workload)
		index++;
	assert(index < WORKLOADS_MAX);
	recorded[index] = (struct app){.name = workload->name,
				       .summary = "a workload of Maelstrom",
				       .state_size = sizeof(uint64_t),
				       .operations = workload->operations,
				       .model = &model,
				       .draw = draw,
				       .keys = keys,
				       .tell = tell};
	return &recorded[index];
}

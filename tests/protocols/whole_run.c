/* See whole_run.h. */
#include "tests/protocols/whole_run.h"

#include <stdarg.h>

#include "sim/world/world.h"
#include "tests/contended.h"

static unsigned tampered_type;
static void (*tamperer)(struct env *, void *);

void whole_run_tamper(unsigned message_type, void (*tamper)(struct env *, void *))
{
	tampered_type = message_type;
	tamperer = tamper;
}

static void handle_and_tamper(struct env *env, void *state, process_id from, const void *body,
			      size_t count)
{
	original->messages[tampered_type].handle(env, state, from, body, count);
	tamperer(env, state);
}

static void install_tamperer(void)
{
	static struct message_type messages[64];
	struct cluster_group *group = &scenario->groups[scenario->group_count - 1];

	original = group->protocol;
	changed = *original;
	memset(messages, 0, sizeof(messages));
	for (unsigned type = 0; original->messages[type].name; type++)
		messages[type] = original->messages[type];
	messages[tampered_type].handle = handle_and_tamper;
	changed.messages = messages;
	group->protocol = &changed;
}

void whole_run(const char *format, ...)
{
	struct complaints complaints = {0};
	char text[2000] = "scenario: 1\nname: test\n";
	size_t length = strlen(text);
	va_list arguments;

	va_start(arguments, format);
	CU_ASSERT(vsnprintf(text + length, sizeof(text) - length, format, arguments) > 0);
	va_end(arguments);
	scenario_free(scenario);
	scenario = contended_parse("test", text, strlen(text), &complaints);
	if (!scenario)
		complaints_print(stdout, "test", text, &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	if (tamperer)
		install_tamperer();
	run_seed(1);
	tamperer = NULL;
}

bool whole_run_reached(const char *words)
{
	const struct world *world = theatre_world(here);
	unsigned group = world->group_count - 1, point = 0;
	const struct sometimes *points = world->groups[group].protocol->sometimes;

	while (points[point].name && !strstr(points[point].name, words))
		point++;
	CU_ASSERT_PTR_NOT_NULL(points[point].name);
	return world->sometimes[group] >> point & 1;
}

uint64_t whole_run_inspect(unsigned node, const char *inspector)
{
	return world_inspect(theatre_world(here), (process_id)(node - 1), inspector, UINT64_MAX);
}

unsigned whole_run_successes(nanoseconds from_ms, nanoseconds until_ms)
{
	const nanoseconds millisecond = 1000000;
	struct world *world = theatre_world(here);
	unsigned count = 0;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		count += record->type == HISTORY_OK && record->time < until_ms * millisecond &&
			 history_at(world, record->invocation)->time >= from_ms * millisecond;
	}
	return count;
}

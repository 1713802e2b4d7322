/* See misuse.h. */
#include "sim/world/guard/misuse.h"

#include <stdarg.h>

#include "sim/base/cut.h"
#include "sim/world/guard/guard.h"

/* Releases up to 1.6.0 made these checks with assertions. Known-failures files and saved findings
 * contain the IDs that are derived from their text, so the checks keep those IDs. */
static const struct {
	const char *keyword, *assertion;
} released[] = {
	{"truncated-index", "first_removed >= disk->log_first (disk_view.c)"},
	{"cell-size", "size <= CELL_MAX (disk_view.c)"},
	{"staging", "offset <= disk->staged_size && offset + size <= UINT32_MAX / 2 (disk_view.c)"},
	{"snapshot-size",
	 "image_size <= disk->staged_size && header_size <= CELL_MAX (disk_view.c)"},
	{"ticket", "first > disk->issued && first <= disk->ticket (disk_view.c)"},
	{"code", "k >= 1 && k <= count && count <= FRAGMENTS_MAX (erasure.c)"},
	{"destination", "to < world->process_count (effects.c)"},
	{"elements", "count == 0 || message_type->element (effects.c)"},
	{"attached-index", "slot (effects.c)"},
	{"tag", "outside->made (effects.c)"},
	{"response-size", "size <= ANSWER_MAX (effects.c)"},
	{"timer-range", "0 <= min && min <= max (effects.c)"},
	{"block", "b >= 1 && b <= FRAGMENTS_MAX (effects.c)"},
	{"fragment", "b < FRAGMENTS_MAX && c == size (effects.c)"},
	{"observation", "observation_exists(what) (effects.c)"},
	{"applied", "size >= HEAD_SIZE && size <= COMMAND_MAX (apps.c)"},
	{"query",
	 "world->groups[process->group].app && size >= HEAD_SIZE && size <= COMMAND_MAX (apps.c)"},
	{"asked-node", "whom < world->process_count (asks.c)"},
	{"asked-group", "env_asks(env) >> world_process(world, whom)->group & 1 (asks.c)"},
	{"asked-id", "!named.id || request_client(named.id) == asker (asks.c)"},
	{"asked-size",
	 "named.size >= sizeof(struct command_head) && named.size <= COMMAND_MAX (asks.c)"},
	{"group", "group < world->group_count && group != process->group (groups.c)"},
	{"machine", "mate != NULL (groups.c)"},
	{"proposal-size", "size > 0 && size <= sizeof(proposed.command) (groups.c)"},
	{"command-size", "*size >= sizeof(struct command_head) && *size <= COMMAND_MAX (parts.c)"},
	{"whole", "whole != 0 (measure.c)"},
	{"ratio", "statistic == METRIC_MEAN || statistic == METRIC_LAST (measure.c)"},
};

[[noreturn]] void api_misuse(const struct env *env, const char *keyword, const char *format, ...)
{
	struct world *world = process_of(env)->world;
	char how[GUARD_HOW_MAX];
	va_list arguments;

	va_start(arguments, format);
	cut_vformat(how, sizeof(how), format, arguments);
	va_end(arguments);
	world->outside->may_survive = false; /* The function may have done half of its work. */
	for (size_t i = 0; i < sizeof(released) / sizeof(released[0]); i++)
		if (strcmp(released[i].keyword, keyword) == 0)
			fail_run(world, FAILURE_ASSERTION, released[i].assertion, "%s", how);
	fail_run(world, FAILURE_API_MISUSE, keyword, "%s", how);
}

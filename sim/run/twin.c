/* Twins: see twin.h. */
#include "sim/run/twin.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/check/rules.h"
#include "sim/external/external.h"
#include "sim/external/tasks.h"
#include "sim/world/trace/trace_text.h"

enum { STEPS_MAX = 1 << 23 }; /* 128 MiB of them: what comes later is not compared */

void course_note(struct course *course, uint64_t event, uint64_t digest)
{
	course->whole = course->count < STEPS_MAX;
	if (!course->whole)
		return;
	course->steps = array_reserve(course->steps, course->count, 1, sizeof(*course->steps));
	course->steps[course->count++] = (struct course_step){event, digest};
}

bool course_goes_on(struct course *course, uint64_t event, uint64_t digest)
{
	size_t i = course->compared++;

	if (i >= course->count)
		return !course->whole;
	return course->steps[i].event == event && course->steps[i].digest == digest;
}

bool course_ends(const struct course *course, const struct world *world)
{
	if (course->events &&
	    (course->events != world->events || course->fingerprint != world->digest))
		return false;
	return course->compared >= course->count;
}

void course_free(struct course *course)
{
	free(course->steps);
	*course = (struct course){.count = 0};
}

/* ---- What is said of it ---------------------------------------------------------------------- */

/* Describes the last event in one line. The caller frees the text. */
static char *last_event(struct world *world)
{
	struct text_stream stream;

	trace_print_last_event(world, text_stream_open(&stream));
	char *text = text_stream_close(&stream);

	trace_collapse_spaces(text);
	return text;
}

void convict_of_parting(struct world *world)
{
	char *event = world->events ? last_event(world) : memory_checked(strdup("the first boots"));
	const struct external_divergence *replies = external_run_divergence();

	const char *host_limit = json_string_value(
		json_array_get(json_object_get(external_run_diagnostics()->lists, "host_limits"), 0));

	check_forget(world, world->events);
	if (replies && host_limit) {
		char reason[REASON_MAX];

		snprintf(reason, sizeof(reason), "two runs diverge at event %llu, but %s",
			 (unsigned long long)world->events, host_limit);
		check_unknown(world, JUDGE_NOT_DETERMINISTIC, reason);
		free(event);
		return;
	}
	if (replies && replies->in_call) {
		check_report(
			world, RULE_RUNS_DIVERGE, NO_PROCESS,
			"two runs of this seed diverge at event %llu (%.120s): %s; the program "
			"depends on something that is not simulated, such as a host file that "
			"changes, or rdrand in generated code",
			(unsigned long long)world->events, event, replies->summary);
		free(event);
		return;
	}
	if (replies) {
		check_report(
			world, RULE_RUNS_DIVERGE, NO_PROCESS,
			"two runs of this seed diverge at event %llu (%.120s): %s; the program "
			"depends on something other than its events, such as %s (the second run "
			"separates the nodes and their boots)",
			(unsigned long long)world->events, event, replies->summary,
			external_run_nondeterminism());
		free(event);
		return;
	}
	check_report(world, RULE_RUNS_DIVERGE, NO_PROCESS,
		     "two runs of this seed diverge at event %llu (%.160s): the code depends on "
		     "something other than the seed, such as a real clock, a memory address or "
		     "uninitialized memory",
		     (unsigned long long)world->events, event);
	free(event);
}

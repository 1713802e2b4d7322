/*
 * See divergence.h. A run's fingerprint omits the contents of writes, so the runs are compared by
 * a digest of each entry of their traces.
 */
#include "sim/search/divergence.h"

#include <string.h>

#include "sim/base/array.h"
#include "sim/base/cut.h"
#include "sim/base/text_buffer.h"
#include "sim/search/workers/child.h"
#include "sim/world/trace/trace_text.h"
#include "sim/world/versions/versions.h"

/* The option of the blocking Go SDK, and its value without random scheduling points. */
#define SCHEDULE_OPTION "schedule"
#define FIXED_SCHEDULE  "fifo"

struct step_sink {
	struct trace_sink sink;
	const struct versions *versions;
	uint64_t *digests; /* Of the base's steps. */
	size_t count;      /* Their number. */
	size_t next;       /* The number of the current run's next step. */
	size_t differing;  /* The number of the first step that differs, or SIZE_MAX. */
	char *line;        /* Receives that step. It is NULL while the base's steps are recorded. */
};

static bool is_step(const struct versions *versions, const struct trace_head *head)
{
	if (head->kind == TRACE_OBSERVATION)
		return !(versions->hidden_observations >> head->subtype & 1);
	return head->kind != TRACE_NOTE && head->kind != TRACE_PRINT && head->kind != TRACE_FRAME;
}

static uint64_t digest_of(const struct trace_entry *entry)
{
	const struct trace_head *head = &entry->head;
	/* The number of a boot is its version, and the key of a timer may be an address. */
	const bool has_number = head->kind != TRACE_BOOT && head->kind != TRACE_TIMER;
	uint64_t words[] = {command_digest(head, sizeof(*head)), has_number ? entry->number : 0, 0,
			    0, 0};

	if (trace_is_message(head)) {
		words[2] = entry->message->type;
		words[3] = command_digest(entry->message->body, entry->message->size);
		words[4] = entry->message->records_digest;
	} else if (trace_is_command(head)) {
		words[2] = entry->command->index;
		words[3] = entry->command->term;
		words[4] = entry->command->digest;
	} else if (head->kind == TRACE_OBSERVATION) {
		memcpy(&words[2], entry->arguments, sizeof(entry->arguments));
	} else if (head->kind == TRACE_WRITE) {
		words[2] = entry->write.key;
		words[3] = entry->write.size;
		words[4] = entry->write.digest;
	}
	return command_digest(words, sizeof(words));
}

static void describe(struct world *world, const struct trace_entry *entry, char *line)
{
	struct trace_entry shown = *entry;
	struct text_stream stream;

	shown.number = entry->head.kind == TRACE_BOOT ? 0 : entry->number;
	trace_print_line(world, &shown, text_stream_open(&stream));
	char *text = text_stream_close(&stream);

	text[strcspn(text, "\n")] = '\0';
	trace_collapse_spaces(text);
	cut_format(line, DIVERGENCE_TEXT_MAX, "%s", text);
	free(text);
}

static void take_entry(struct trace_sink *sink, struct world *world,
		       const struct trace_entry *entry)
{
	struct step_sink *steps = (struct step_sink *)sink;

	if (!is_step(steps->versions, &entry->head))
		return;
	const size_t number = steps->next++;

	if (!steps->line) {
		steps->digests = array_reserve(steps->digests, steps->count, 1, sizeof(uint64_t));
		steps->digests[steps->count++] = digest_of(entry);
		return;
	}
	if (number < steps->differing &&
	    (number >= steps->count || steps->digests[number] != digest_of(entry)))
		steps->differing = number;
	if (number == steps->differing)
		describe(world, entry, steps->line);
}

struct comparison {
	struct scenario scenario;
	struct run_options options;
	struct theatre *theatre;
};

static void perform(struct comparison *comparison, enum code_version version,
		    struct step_sink *steps, char *line)
{
	static struct run_result result;

	steps->next = 0;
	steps->line = line;
	comparison->scenario.base.runs = version == VERSION_OLD ? RUNS_BASE : RUNS_NEW;
	comparison->options.trace_sinks = &steps->sink;
	run_scenario(comparison->theatre, &comparison->scenario, &comparison->options, &result);
}

static struct divergence compare_runs(struct comparison *comparison)
{
	struct step_sink steps = {
		{.write = take_entry}, comparison->scenario.base.versions, .differing = SIZE_MAX};
	struct divergence found = {.kind = DIVERGENCE_NONE};

	perform(comparison, VERSION_OLD, &steps, NULL);
	perform(comparison, VERSION_NEW, &steps, found.lines[VERSION_NEW]);
	if (steps.differing == SIZE_MAX && steps.next < steps.count)
		steps.differing = steps.next;
	if (steps.differing != SIZE_MAX) {
		found.kind = DIVERGENCE_STEP;
		perform(comparison, VERSION_OLD, &steps, found.lines[VERSION_OLD]);
	}
	free(steps.digests);
	return found;
}

/* One more lock operation shifts all later random choices of a scheduler. Returns whether it has
 * changed the options, which this process owns. */
static bool fix_schedule(const struct scenario *scenario)
{
	const struct protocol *protocol = scenario->base.versions->code[VERSION_NEW];
	bool changed = false;

	for (const struct option *option = protocol->options; option && option->name; option++) {
		if (!scenario->traits.out_of_process || option->kind != OPT_CHOICE ||
		    strcmp(option->name, SCHEDULE_OPTION) != 0 ||
		    strcmp(option->choices[0], FIXED_SCHEDULE) != 0)
			continue;
		for (unsigned i = 0; i < scenario->group_count; i++) {
			if (scenario->groups[i].protocol != protocol)
				continue;
			int64_t *value = (int64_t *)((char *)scenario->groups[i].options +
						     option->offset);

			changed |= *value != 0;
			*value = 0;
		}
	}
	return changed;
}

static void compare_in_child(int to, void *context)
{
	struct comparison *comparison = context;

	comparison->theatre = memory_checked(theatre_open(ARENA_BASE));
	struct divergence found = compare_runs(comparison);

	if (found.kind == DIVERGENCE_STEP && fix_schedule(&comparison->scenario)) {
		found = compare_runs(comparison);
		found.has_fixed_schedule = true;
		found.kind = found.kind == DIVERGENCE_NONE ? DIVERGENCE_SCHEDULE : found.kind;
	}
	theatre_close(comparison->theatre);
	child_tell(to, &found, sizeof(found));
}

struct divergence divergence_find(const struct scenario *scenario, uint64_t seed,
				  const struct search_limits *limits)
{
	struct comparison comparison = {
		*scenario, {.seed = seed, .limits = *limits, .unmeasured = true}, NULL};
	struct divergence found;

	assert(scenario->base.versions);
	if (!child_call(compare_in_child, &comparison, &found, sizeof(found)))
		found = (struct divergence){.kind = DIVERGENCE_UNFINISHED};
	return found;
}

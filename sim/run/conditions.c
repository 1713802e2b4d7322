/* See conditions.h. */
#include "sim/run/conditions.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "sim/base/text.h"

enum { SUBJECTS_SHOWN_MAX = 3 };

static const struct {
	const char *id;          /* In JSON and in databases. It never changes. */
	const char *noun, *rest; /* "2 NOUNs REST" */
	bool until_counted;      /* It applies to a subject only while the count is 0. */
} kinds[CONDITION_KINDS] = {
	[CONDITION_EXIT_EXCUSED] = {"exit-excused", "exit", "excused", false},
	[CONDITION_DELAY_SHORTENED] = {"delay-shortened", "delay", "shortened", false},
	[CONDITION_NEVER_ASSERTED] = {"never-asserted", "invariant", "never asserted", true},
	[CONDITION_FAULT_WITHOUT_EFFECT] = {"fault-without-effect", "fault", "had no effect",
					    false},
	[CONDITION_NEEDS_FASTER_NETWORK] = {"needs-faster-network", "invariant",
					    "held only on a faster network", true},
	[CONDITION_NOT_SERVED] = {"not-served", "run",
				  "had nodes that did not serve an operation type", false},
	[CONDITION_LATE_SUCCESS] = {"late-success", "operation type",
				    "succeeded only after the heal", true},
	[CONDITION_ENDED_ON_RECOVERY] = {"ended-on-recovery", "run",
					 "ended without the full wait after the heal", false},
	[CONDITION_COMMAND_FAILS] = {"command-never-succeeded", "command", "never succeeded", true},
	[CONDITION_MEMBERSHIP_UNKNOWN] = {"membership-unknown", "membership change",
					  "never completed", false},
	[CONDITION_NO_FINAL_READ] = {"no-final-read", "run", "had nodes that served no final read",
				     false},
	[CONDITION_TRIGGER_UNUSED] = {"trigger-never-fired", "trigger", "never caused a fault",
				      true},
};

const char *condition_id(enum condition_kind kind)
{
	assert(kind < CONDITION_KINDS);
	return kinds[kind].id;
}

bool condition_applies(const struct condition *condition)
{
	return (condition->count == 0) == kinds[condition->kind].until_counted;
}

static int compare(const struct condition *entry, enum condition_kind kind, const char *subject)
{
	if (entry->kind != kind)
		return entry->kind < kind ? -1 : 1;
	return strncmp(entry->subject, subject, CONDITION_SUBJECT_MAX - 1);
}

struct condition *conditions_entry(struct conditions *conditions, enum condition_kind kind,
				   const char *subject)
{
	struct condition *at = conditions->list, *end = at + conditions->count;

	assert(kind < CONDITION_KINDS);
	while (at < end && compare(at, kind, subject) < 0)
		at++;
	if (at < end && compare(at, kind, subject) == 0)
		return at;
	if (conditions->count == CONDITIONS_MAX)
		return NULL;
	memmove(at + 1, at, (size_t)(end - at) * sizeof(*at));
	conditions->count++;
	*at = (struct condition){.kind = kind};
	memcpy(at->subject, subject, strnlen(subject, CONDITION_SUBJECT_MAX - 1));
	return at;
}

void conditions_note(struct conditions *run, enum condition_kind kind, const char *subject,
		     uint64_t count)
{
	if (!count && !kinds[kind].until_counted)
		return;
	struct condition *entry = conditions_entry(run, kind, subject);

	assert(entry);
	entry->count += count;
	entry->runs = 1;
}

void conditions_add(struct conditions *sum, const struct conditions *more)
{
	for (unsigned i = 0; i < more->count; i++) {
		const struct condition *from = &more->list[i];
		struct condition *to = conditions_entry(sum, from->kind, from->subject);

		if (!to) /* Only a damaged database can fill the list. */
			continue;
		to->count += from->count;
		to->runs += from->runs;
	}
}

static void describe_kind(const struct conditions *conditions, enum condition_kind kind,
			  bool verbose, struct text *text)
{
	bool counts_subjects = kinds[kind].until_counted;
	const struct condition *named[CONDITIONS_MAX];
	unsigned names = 0;
	uint64_t total = 0;

	for (unsigned i = 0; i < conditions->count; i++) {
		const struct condition *entry = &conditions->list[i];

		if (entry->kind != kind || !condition_applies(entry))
			continue;
		total += counts_subjects ? 1 : entry->count;
		if (entry->subject[0])
			named[names++] = entry;
	}
	if (!total)
		return;
	text_add(text, "%s%" PRIu64 " %s%s %s", text->size ? "; " : "", total, kinds[kind].noun,
		 plural(total), kinds[kind].rest);
	if (names > SUBJECTS_SHOWN_MAX && !verbose && !counts_subjects)
		return;
	for (unsigned i = 0; i < names; i++) {
		text_add(text, "%s", i ? ", " : " (");
		if (names > 1 && !counts_subjects)
			text_add(text, "%" PRIu64 " ", named[i]->count);
		text_add(text, "%s%s", named[i]->subject, i + 1 == names ? ")" : "");
	}
}

void conditions_describe(const struct conditions *conditions, bool verbose, struct text *text)
{
	assert(text->size == 0);
	for (unsigned kind = 0; kind < CONDITION_KINDS; kind++)
		describe_kind(conditions, kind, verbose, text);
}

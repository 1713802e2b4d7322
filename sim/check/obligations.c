/* See obligations.h. */
#include "sim/check/obligations.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static_assert(OBLIGATION_KINDS <= 128, "a set of kinds fits in a uint128_t");

#define ROW(constant, name, ...)  {__VA_ARGS__},
#define NAME(constant, name, ...) name,
const struct obligation_row obligation_rows[OBLIGATION_KINDS] = {OBLIGATION_TABLE(ROW)};
const char *const obligation_names[OBLIGATION_KINDS + 1] = {OBLIGATION_TABLE(NAME) NULL};

enum obligation_kind obligation_named(const char *name)
{
	enum obligation_kind kind = 0;

	for (; kind < OBLIGATION_KINDS; kind++) {
		const char *former = obligation_rows[kind].former_name;

		if (!strcmp(name, obligation_names[kind]) || (former && !strcmp(name, former)))
			break;
	}
	return kind;
}

/* ---- Decisions ------------------------------------------------------------------------------- */

static bool has_too_few_runs(const struct obligation *obligation)
{
	const struct obligation_row *row = &obligation_rows[obligation->kind];

	return obligation->runs < row->runs_least &&
	       (!row->sampled_subject || strcmp(obligation->subject, row->sampled_subject) == 0);
}

static bool is_required(const struct obligation *obligation, enum obligation_extent extent)
{
	const struct obligation_row *row = &obligation_rows[obligation->kind];
	const bool of_command = row->scope == SCOPE_SOME_RUN;

	if ((of_command && extent == EXTENT_RUN) || has_too_few_runs(obligation))
		return false;
	if (row->always || obligation->strict)
		return true;
	if (!of_command || extent == EXTENT_SEEDS)
		return obligation->required != 0;
	if (extent == EXTENT_SHARD && row->needs_all_shards)
		return false;
	if (row->search_runs)
		return obligation->runs >= row->search_runs;
	return obligation->required >= (row->is_certain ? 1 : SEARCH_RUNS_LEAST);
}

bool obligation_has_status(enum obligation_kind kind)
{
	assert(kind < OBLIGATION_KINDS);
	return !obligation_rows[kind].is_remark || obligation_rows[kind].scope == SCOPE_SOME_RUN;
}

enum obligation_status obligation_status(const struct obligation *obligation,
					 enum obligation_extent extent)
{
	if (!obligation_has_status(obligation->kind) ||
	    (obligation_rows[obligation->kind].scope == SCOPE_SOME_RUN ? obligation->met != 0
								       : !obligation->missed))
		return OBLIGATION_MET;
	if (obligation->waived && obligation->waived == obligation->runs)
		return OBLIGATION_WAIVED;
	return is_required(obligation, extent) ? OBLIGATION_INCONCLUSIVE : OBLIGATION_UNMET;
}

const struct obligation *obligations_failed(const struct obligations *obligations,
					    enum obligation_extent extent,
					    const struct obligation *previous)
{
	for (const struct obligation *at = previous ? previous + 1 : obligations->list;
	     at < obligations->list + obligations->count; at++)
		if (obligation_status(at, extent) == OBLIGATION_INCONCLUSIVE &&
		    (extent == EXTENT_RUN || obligation_rows[at->kind].scope == SCOPE_SOME_RUN))
			return at;
	return NULL;
}

bool obligation_counts_misses(enum obligation_kind kind)
{
	assert(kind < OBLIGATION_KINDS);
	return obligation_rows[kind].scope != SCOPE_SOME_RUN ||
	       obligation_rows[kind].reports_each_miss;
}

bool obligation_is_condition(const struct obligation *obligation)
{
	if (obligation_rows[obligation->kind].shares_misses && obligation->missed)
		return false;
	return obligation_counts_misses(obligation->kind) ? obligation->missed != 0
							  : !obligation->met;
}

bool obligation_needs_action(const struct obligation *obligation)
{
	const struct obligation_row *row = &obligation_rows[obligation->kind];

	if (row->met_per_miss && obligation->missed <= 1 + obligation->met / row->met_per_miss)
		return false;
	if (row->warns)
		return obligation->missed && obligation->waived < obligation->runs;
	return obligation_status(obligation, EXTENT_RUN) >= OBLIGATION_UNMET;
}

/* ---- Evidence -------------------------------------------------------------------------------- */

static int compare(const struct obligation *entry, enum obligation_kind kind, const char *subject)
{
	if (entry->kind != kind)
		return entry->kind < kind ? -1 : 1;
	return strncmp(entry->subject, subject, OBLIGATION_SUBJECT_MAX - 1);
}

/* Returns NULL if the entry is new, and the list already has `limit` entries. */
static struct obligation *find_or_add(struct obligations *obligations, enum obligation_kind kind,
				      const char *subject, unsigned limit)
{
	struct obligation *at = obligations->list, *end = at + obligations->count;

	while (at < end && compare(at, kind, subject) < 0)
		at++;
	if (at < end && compare(at, kind, subject) == 0)
		return at;
	if (obligations->count >= limit)
		return NULL;
	memmove(at + 1, at, (size_t)(end - at) * sizeof(*at));
	obligations->count++;
	*at = (struct obligation){.kind = kind};
	memcpy(at->subject, subject, strnlen(subject, OBLIGATION_SUBJECT_MAX - 1));
	return at;
}

struct obligation *obligations_entry(struct obligations *obligations, enum obligation_kind kind,
				     const char *subject)
{
	assert(kind < OBLIGATION_KINDS);
	struct obligation *entry = find_or_add(obligations, kind, subject,
					       OBLIGATIONS_MAX - OBLIGATION_KINDS);

	if (!entry)
		entry = find_or_add(obligations, kind, "others", OBLIGATIONS_MAX);
	assert(entry);
	return entry;
}

void obligations_note_as(struct obligations *run, enum obligation_demand demand,
			 enum obligation_kind kind, const char *subject, uint64_t met,
			 uint64_t missed)
{
	const struct obligation_row *row = &obligation_rows[kind];
	const uint128_t waivers = OBLIGATION_BIT(kind) | row->waived_with;
	bool counts_run = missed || !obligation_counts_misses(kind);

	if (!met && !counts_run)
		return;
	struct obligation *entry = obligations_entry(run, kind, subject);

	entry->met += met;
	entry->missed += missed;
	if (!counts_run)
		return;
	entry->runs = 1;
	entry->waived = demand == DEMAND_WAIVED || (run->waived & waivers);
	const bool is_owed = demand != DEMAND_NOT_STRICT && !entry->waived &&
			     run->strictness != STRICTNESS_LENIENT && !(run->lenient >> kind & 1);

	entry->strict = is_owed && run->strictness == STRICTNESS_STATED &&
			(!row->is_remark || row->if_strict);
	entry->required = entry->strict || (is_owed && demand == DEMAND_STATED && !row->is_remark);
}

void obligations_note(struct obligations *run, enum obligation_kind kind, const char *subject,
		      uint64_t met, uint64_t missed)
{
	obligations_note_as(run, DEMAND_STATED, kind, subject, met, missed);
}

void obligations_miss(struct obligations *run, enum obligation_kind kind, const char *subject,
		      const char *format, ...)
{
	va_list arguments;

	obligations_note(run, kind, subject, 0, 1);
	const struct obligation *entry = obligations_entry(run, kind, subject);

	if (run->explanation[0] || obligation_status(entry, EXTENT_RUN) != OBLIGATION_INCONCLUSIVE)
		return;
	run->explained = *entry;
	va_start(arguments, format);
	vsnprintf(run->explanation, sizeof(run->explanation), format, arguments);
	va_end(arguments);
}

static void add_counts(struct obligation *to, const struct obligation *from)
{
	to->met += from->met;
	to->missed += from->missed;
	to->runs += from->runs;
	to->required += from->required;
	to->strict += from->strict;
	to->waived += from->waived;
}

void obligations_add(struct obligations *sum, const struct obligations *more)
{
	for (unsigned i = 0; i < more->count; i++) {
		const struct obligation *from = &more->list[i];

		add_counts(obligations_entry(sum, from->kind, from->subject), from);
	}
}

struct obligation obligations_total(const struct obligations *obligations,
				    enum obligation_kind kind)
{
	struct obligation total = {.kind = kind};

	for (unsigned i = 0; i < obligations->count; i++)
		if (obligations->list[i].kind == kind)
			add_counts(&total, &obligations->list[i]);
	return total;
}

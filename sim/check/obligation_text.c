/* The sentences and IDs of obligations. See obligations.h. */
#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "sim/base/cut.h"
#include "sim/base/text.h"
#include "sim/check/obligations.h"

enum { SUBJECTS_SHOWN_MAX = 3 };

#define WAIVER ". To accept that, add %s to run.waive"

const char *obligation_status_name(enum obligation_status status)
{
	static const char *const names[] = {"met", "waived", "unmet", "inconclusive"};

	assert(status <= OBLIGATION_INCONCLUSIVE);
	return names[status];
}

void obligation_reason_id(const struct obligation *obligation, char *id, size_t size)
{
	const struct obligation_row *row = &obligation_rows[obligation->kind];
	const char *form = row->reason ? row->reason : obligation_names[obligation->kind];
	const char *star = strchr(form, '*');

	if (star)
		cut_format(id, size, "%.*s%s%s", (int)(star - form), form, obligation->subject,
			   star + 1);
	else
		cut_format(id, size, "%s", form);
}

void obligation_reason(const struct obligation *obligation, char *reason, size_t size)
{
	const struct obligation_row *row = &obligation_rows[obligation->kind];
	uint64_t count = obligation_counts_misses(obligation->kind) ? obligation->missed : 1;
	bool named = obligation->subject[0];
	size_t length = strlen(cut_format(reason, size, "%s: %" PRIu64 " %s%s %s%s%s%s",
					  obligation_names[obligation->kind], count, row->noun,
					  plural(count), row->rest, named ? " (" : "",
					  obligation->subject, named ? ")" : ""));

	if (row->advice && length + strlen(". ") + strlen(row->advice) < size)
		length += strlen(cut_format(reason + length, size - length, ". %s", row->advice));
	if (length + strlen(WAIVER) + strlen(obligation_names[obligation->kind]) < size)
		cut_format(reason + length, size - length, WAIVER,
			   obligation_names[obligation->kind]);
}

bool obligations_state_kind(const struct obligations *obligations, enum obligation_kind kind,
			    bool verbose, struct text *text)
{
	const struct obligation_row *row = &obligation_rows[kind];
	const char *separator = verbose ? "; " : "\n";
	bool counts_subjects = !obligation_counts_misses(kind);
	const struct obligation *named[OBLIGATIONS_MAX];
	unsigned names = 0;
	uint64_t total = 0;

	for (unsigned i = 0; i < obligations->count; i++) {
		const struct obligation *entry = &obligations->list[i];

		if (entry->kind != kind ||
		    !(verbose ? obligation_is_condition(entry) : obligation_needs_action(entry)))
			continue;
		total += counts_subjects ? 1 : entry->missed;
		if (entry->subject[0])
			named[names++] = entry;
	}
	if (!total)
		return false;
	text_add(text, "%s%" PRIu64 " %s%s %s", text->size ? separator : "", total, row->noun,
		 plural(total), row->rest);
	if (names > SUBJECTS_SHOWN_MAX && !verbose && !counts_subjects)
		names = 0;
	for (unsigned i = 0; i < names; i++) {
		text_add(text, "%s", i ? ", " : " (");
		if (names > 1 && !counts_subjects)
			text_add(text, "%" PRIu64 " ", named[i]->missed);
		text_add(text, "%s%s", named[i]->subject, i + 1 == names ? ")" : "");
	}
	return true;
}

void obligations_describe_kind(const struct obligations *obligations, enum obligation_kind kind,
			       bool verbose, struct text *text)
{
	const struct obligation_row *row = &obligation_rows[kind];

	if (!obligations_state_kind(obligations, kind, verbose, text) || verbose)
		return;
	if (row->advice)
		text_add(text, ". %s", row->advice);
	if (obligation_has_status(kind))
		text_add(text, WAIVER, obligation_names[kind]);
}

void obligations_describe_conditions(const struct obligations *obligations, bool verbose,
				     struct text *text)
{
	assert(text->size == 0);
	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		obligations_describe_kind(obligations, kind, verbose, text);
}

void obligations_describe_requests(const struct obligations *obligations, struct text *text)
{
	const struct obligation transfers = obligations_total(obligations,
							      OBLIGATION_EACH_TRANSFER);
	const struct obligation changes = obligations_total(obligations, OBLIGATION_EACH_CHANGE);
	const uint64_t all_transfers = transfers.met + transfers.missed;
	const uint64_t all_changes = changes.met + changes.missed;

	if (all_transfers)
		text_add(text, "%" PRIu64 " of %" PRIu64 " transfer%s %s", transfers.met,
			 all_transfers, plural(all_transfers), all_changes ? "and " : "completed");
	if (all_changes)
		text_add(text, "%" PRIu64 " of %" PRIu64 " change%s completed", changes.met,
			 all_changes, plural(all_changes));
}

void obligations_print(FILE *out, const struct obligations *obligations,
		       enum obligation_extent extent)
{
	if (obligations->count)
		fputs("  obligations:\n", out);
	for (unsigned i = 0; i < obligations->count; i++) {
		const struct obligation *entry = &obligations->list[i];

		if (obligation_has_status(entry->kind))
			fprintf(out, "    %-13s%s%s%s: %" PRIu64 " of %" PRIu64 "\n",
				obligation_status_name(obligation_status(entry, extent)),
				obligation_names[entry->kind], entry->subject[0] ? ", " : "",
				entry->subject, entry->met, entry->met + entry->missed);
	}
}

/* See unmet.h. */
#include "sim/search/database/unmet.h"

#include <inttypes.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/check/rules.h"
#include "sim/plugin/plugin.h"

void unmet_require(struct fuzz *fuzz, const char *finding_id)
{
	for (unsigned i = 0; i < fuzz->required_count; i++)
		if (strcmp(fuzz->required[i].id, finding_id) == 0)
			return;
	if (fuzz->required_count < REQUIRED_MAX)
		fuzz->required_count += finding_key_parse(&fuzz->required[fuzz->required_count],
							  finding_id);
}

static void require_list(struct fuzz *fuzz, const struct protocol *protocol,
			 const struct invariant *invariants)
{
	struct finding_key key;

	for (const struct invariant *each = invariants; each && each->name; each++) {
		if (each->kind != INVARIANT_SOMETIMES)
			continue;
		finding_key_set(&key, protocol->name, each->name,
				rule_table[RULE_CUSTOM_SOMETIMES].id, "");
		unmet_require(fuzz, key.id);
	}
}

void unmet_require_all(const struct fuzz_options *options, struct fuzz *fuzz)
{
	for (unsigned frame = 0; frame < options->frame_count; frame++)
		for (unsigned group = 0; group < options->frames[frame]->group_count; group++) {
			const struct protocol *protocol =
				options->frames[frame]->groups[group].protocol;

			require_list(fuzz, protocol, protocol->invariants);
			for (unsigned i = 0; plugin_path(i); i++)
				require_list(fuzz, protocol, plugin_attached(i, protocol, false));
		}
}

static bool is_satisfied(const struct fuzz *fuzz, const char *name)
{
	unsigned checker = judge_named(name, strlen(name));

	for (unsigned i = 0; i < fuzz->other_checker_count; i++)
		if (strcmp(fuzz->other_checkers[i].name, name) == 0)
			return true;
	return checker < JUDGES && fuzz->checks[checker];
}

void unmet_finding_key(const struct obligation *unmet, struct finding_key *key)
{
	char reason[OBLIGATION_TEXT_MAX];

	obligation_reason_id(unmet, reason, sizeof(reason));
	finding_key_set(key, "_", FINDING_INCONCLUSIVE, reason, "");
}

static void add_obligation(const struct fuzz_options *options, struct fuzz *fuzz,
			   const struct obligation *unmet)
{
	struct finding_key key;

	unmet_finding_key(unmet, &key);
	struct found *found = fuzz_finding(options, fuzz, &key, NULL);

	if (!found || found->runs)
		return;
	found->inconclusive = true;
	found->voids_search = obligation_rows[unmet->kind].voids_search;
	found->runs = unmet->runs;
	found->first = 1;
	obligation_reason(unmet, found->sentence, sizeof(found->sentence));
}

void unmet_add_findings(const struct fuzz_options *options, struct fuzz *fuzz,
			enum obligation_extent extent)
{
	const struct obligation *unmet = NULL;
	bool failed = false;

	fuzz->extent = extent;
	for (unsigned i = 0; i < fuzz->finding_count; i++)
		failed |= !fuzz->findings[i].known && !fuzz->findings[i].inconclusive;
	while ((unmet = obligations_failed(&fuzz->obligations, extent, unmet)))
		if (!failed || obligation_rows[unmet->kind].voids_search)
			add_obligation(options, fuzz, unmet);
	if (failed || extent != EXTENT_SEARCH)
		return;
	for (unsigned i = 0; fuzz->runs && i < fuzz->required_count; i++) {
		const struct finding_key *key = &fuzz->required[i];
		unsigned checker = judge_named(key->checker, strlen(key->checker));
		struct found *found = is_satisfied(fuzz, key->checker)
					      ? NULL
					      : fuzz_finding(options, fuzz, key, NULL);

		if (!found)
			continue;
		found->inconclusive = true;
		found->runs = fuzz->runs;
		found->first = 1;
		snprintf(found->sentence, sizeof(found->sentence),
			 "the condition of %s was never true in %" PRIu64 " run%s%s%s",
			 key->checker, fuzz->runs, plural(fuzz->runs), checker < JUDGES ? ": " : "",
			 checker < JUDGES ? judges[checker].rule : "");
	}
}

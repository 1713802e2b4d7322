/* See totals.h. */
#include "sim/search/database/totals.h"

#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/check/rules.h"

const char *const saved_state_names[] = {"new",          "still failing", "no longer reproduced",
					 "not replayed", "blocked",       "excluded"};

uint64_t fuzz_shard_runs(const struct fuzz_options *options)
{
	return (options->runs + options->shards - options->shard - 1) / options->shards;
}

static void write_title(const struct finding_key *key, char title[FINDING_TITLE_MAX])
{
	enum rule_id rule = rule_find(key->rule, strlen(key->rule));

	snprintf(title, FINDING_TITLE_MAX, "%s %s: %.160s%s%s", key->protocol, key->checker,
		 rule == RULE_NONE ? key->rule : rule_table[rule].description,
		 key->subject[0] ? " " : "", key->subject);
	for (; *title; title++)
		if (iscntrl((unsigned char)*title))
			*title = ' ';
}

struct found *fuzz_finding(const struct fuzz_options *options, struct fuzz *fuzz,
			   const struct finding_key *key, const char *stored_title)
{
	struct found *found = fuzz->findings;

	for (; found < fuzz->findings + fuzz->finding_count; found++)
		if (strcmp(found->key.id, key->id) == 0 &&
		    (!stored_title || strcmp(found->title, stored_title) == 0))
			return found;
	if (fuzz->finding_count == FINDINGS_MAX)
		return NULL;
	fuzz->finding_count++;
	found->key = *key;
	found->known = finding_is_of_base(key->id) || known_match(options->known, key);
	if (stored_title)
		snprintf(found->title, sizeof(found->title), "%s", stored_title);
	else
		write_title(key, found->title);
	return found;
}

int fuzz_saved_status(const struct saved_finding *saved)
{
	if (saved->known || saved->state == SAVED_NEW || saved_state_passes(saved->state))
		return STATUS_HELD;
	if (saved->state == SAVED_STILL_FAILING && strstr(saved->id, "/" FINDING_DIED "/"))
		return STATUS_DEFECT;
	return saved->state != SAVED_STILL_FAILING ||
			       strstr(saved->id, "/" FINDING_INCONCLUSIVE "/")
		       ? STATUS_INCONCLUSIVE
		       : STATUS_VIOLATED;
}

void fuzz_add_saved(const struct fuzz_options *options, struct fuzz *fuzz,
		    const struct saved_finding *saved)
{
	struct saved_finding copy = *saved;
	struct finding_key key;

	copy.known = !saved_state_passes(copy.state) && finding_key_parse(&key, copy.id) &&
		     known_match(options->known, &key);
	if (fuzz->saved_count < SAVED_MAX) {
		fuzz->saved[fuzz->saved_count++] = copy;
		return;
	}
	complain_of("warning: reports list only %d saved findings, and omit %s (%s)", SAVED_MAX,
		    copy.path, saved_state_names[copy.state]);
	fuzz->status = gravest(fuzz->status, fuzz_saved_status(&copy));
}

void fuzz_add_replay_findings(const struct fuzz_options *options, struct fuzz *fuzz)
{
	for (unsigned i = 0; i < fuzz->saved_count; i++) {
		const struct saved_finding *saved = &fuzz->saved[i];
		unsigned at = 0;
		struct finding_key key;

		while (at < fuzz->finding_count &&
		       strcmp(fuzz->findings[at].key.id, saved->id) != 0)
			at++;
		if (saved->state != SAVED_NEW || at < fuzz->finding_count ||
		    !finding_key_parse(&key, saved->id))
			continue;
		struct found *found = fuzz_finding(options, fuzz, &key, NULL);

		if (!found)
			continue;
		memcpy(found->path, saved->path, FINDING_PATH_MAX);
		memcpy(found->sentence, saved->message, SENTENCE_MAX);
		found->lacks_size = !saved->has_size;
		found->events = saved->events;
		found->steps = saved->steps;
		found->whole = saved->whole;
	}
}

unsigned fuzz_count_saved(const struct fuzz *fuzz, const struct found *finding,
			  enum saved_state state)
{
	unsigned count = 0;

	for (unsigned i = 0; i < fuzz->saved_count; i++)
		count += fuzz->saved[i].state == state &&
			 !strcmp(fuzz->saved[i].id, finding->key.id) &&
			 strstr(fuzz->saved[i].path, finding->key.checker);
	return count;
}

bool fuzz_example_is_distinct(const struct fuzz *fuzz, const struct finding_example *example)
{
	for (const struct finding_example *other = fuzz->examples; other < example; other++)
		if (other->description[0] && strcmp(other->id, example->id) == 0 &&
		    memcmp(&other->needs, &example->needs, sizeof(other->needs)) == 0)
			return false;
	return example->description[0] != '\0';
}

unsigned fuzz_examples_of(const struct fuzz *fuzz, const struct found *finding,
			  const struct finding_example *list[EXAMPLES_MAX])
{
	unsigned count = 0;

	for (unsigned i = 0; i < fuzz->example_count; i++)
		if (strcmp(fuzz->examples[i].id, finding->key.id) == 0 &&
		    fuzz_example_is_distinct(fuzz, &fuzz->examples[i]))
			list[count++] = &fuzz->examples[i];
	return count > 1 ? count : 0;
}

bool fuzz_names_symptom(const struct finding_key *key)
{
	return !fnmatch(
		"@(linearizability|serializability|sequential*|isolation|workload*|"
		"no-lost-write|converge*|replica-agreement|liveness|responsiveness|progress)",
		key->checker, FNM_EXTMATCH);
}

/*
 * See completion.h. The search knows none of the reader's rules. It tries candidate values, and
 * follows one if an error disappears.
 */
#include "sim/search/completion.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/sampler/sampler.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/yaml/tree_edit.h"

/* The line of a candidate's nodes. No file and no setting has it. */
enum { CANDIDATE_LINE = FIRST_ORIGIN_LINE - 1, READINGS_MAX = 2000 };

#define RTT          "network.rtt: {east: {east: 1ms, west: 10ms}, west: {west: 1ms}}"
#define MEMBER(name) offsetof(struct scenario, name)

/* clang-format off */
static const struct candidate {
	size_t member; /* The offset of its first key's value. */
	/* Key paths and values. With a range, its numbers are appended, with `unit`. A `*` in a
	 * path stands for the number of each group. */
	const char *text, *unit;
	unsigned first, last; /* The number grows by a quarter in each step if `unit` is set. */
	bool is_sampled;      /* The sampler knows which other values fit. */
} candidates[] = {
	{MEMBER(workload.arrival), .text = "workload.arrival: poisson"},
	{MEMBER(workload.interval), .text = "workload.rate: 100/s", .is_sampled = true},
	{MEMBER(workload.parts), .text = "workload.parts: 2"},
	{MEMBER(connections), .text = "network.mode: connections"},
	{MEMBER(failures.up), .text = "failures.mtbf: exponential(mean=5s)"},
	{MEMBER(failures.down), .text = "failures.mttr: 500ms"},
	{MEMBER(failures.up), .text = "failures.mtbf: exponential(mean=5s), failures.mttr: 500ms"},
	{MEMBER(regions), .text = "network.regions: {east: [n1, c1, c3], west: [c2, c4]}, " RTT},
	{MEMBER(regions), .text = "network.regions: {east: [n1, c1, c3], west: [c2, c4]}"},
	{MEMBER(regions.rtt), .text = RTT},
	{MEMBER(duration), .text = "run.duration: ", "s", 12, 3600000, .is_sampled = true},
	{MEMBER(workload.keys), .text = "workload.keys: ", "", 2, KEYS_MAX},
	{MEMBER(workload.clients), .text = "workload.clients: ", "", 1, CLIENTS_MAX},
	{MEMBER(groups[0].nodes), .text = "cluster.*.nodes: ", NULL, 1, PROCESSES_MAX, .is_sampled = true},
};
/* clang-format on */

struct completion {
	const char *path;
	struct node *fixed;
	const struct scenario *inherited;
	unsigned readings;
};

/* Returns the candidate's mapping from key paths to values. The caller frees it. */
static struct node *candidate_keys(const struct candidate *candidate, unsigned group,
				   unsigned number)
{
	const char *star = strchr(candidate->text, '*');
	struct text text = {0};

	if (star)
		text_add(&text, "{%.*s%u%s", (int)(star - candidate->text), candidate->text,
			 group + 1, star + 1);
	else
		text_add(&text, "{%s", candidate->text);
	if (number)
		text_add(&text, "%u%s", number, candidate->unit ? candidate->unit : "");
	text_add(&text, "}");
	char error[SETTING_ERROR_MAX];
	struct node *keys = setting_parse_value(text.bytes, &(struct node){.line = CANDIDATE_LINE},
						error);

	assert(keys);
	free(text.bytes);
	return keys;
}

static void put_keys(struct node *root, const struct node *keys)
{
	struct complaints ignored;

	ignored.count = 0;
	for (const struct node *key = keys->first; key; key = key->next) {
		struct node *value = tree_path_make(root, key, &ignored);

		if (value)
			tree_assign(value, key->value);
	}
}

/* A key gets at most one candidate. The size of a group must be a placeholder already. */
static bool may_change(const struct completion *completion, struct node *root,
		       const struct node *keys, size_t member)
{
	const struct scenario *inherited = completion->inherited;

	if (inherited && sampler_keeps(inherited, (const char *)inherited + member))
		return false;
	for (const struct node *key = keys->first; key; key = key->next) {
		const struct node *present = tree_path_find(root, key->text);

		if (tree_path_find(completion->fixed, key->text))
			return false;
		if (present ? present->line == CANDIDATE_LINE
			    : setting_is_within(key->text, "cluster"))
			return false;
	}
	return true;
}

/* Returns whether two messages differ only in their numbers and in their advice. */
static bool have_same_cause(const char *a, const char *b)
{
	for (;; a++, b++) {
		a += strspn(a, "0123456789");
		b += strspn(b, "0123456789");
		if (*a != *b || *a == ';' || !*a)
			return *a == *b;
	}
}

/* Returns whether `others` lacks one of `errors`. Unless `exactly` is set, an error with the same
 * place and cause counts as the same one. */
static bool lacks_any(const struct complaints *errors, const struct complaints *others,
		      bool exactly)
{
	for (const struct complaint *at = errors->list; at < errors->list + errors->count; at++) {
		bool found = false;

		for (const struct complaint *other = others->list;
		     other < others->list + others->count; other++)
			found |= other->line == at->line && other->column == at->column &&
				 (exactly ? strcmp(other->text, at->text) == 0
					  : have_same_cause(other->text, at->text));
		if (!found)
			return true;
	}
	return false;
}

static bool blames_candidate(const struct complaints *errors)
{
	for (unsigned i = 0; i < errors->count; i++)
		if (errors->list[i].line == CANDIDATE_LINE)
			return true;
	return false;
}

static struct scenario *search(struct completion *completion, struct node *root,
			       struct complaints *errors);

/* Returns the scenario that `keys` and further candidates give, or NULL. If they have only removed
 * errors, `errors` gets the remaining ones and `*is_final` is set. */
static struct scenario *follow(struct completion *completion, const struct node *root,
			       const struct node *keys, struct complaints *errors, bool *is_final)
{
	struct complaints *remaining = array_new(1, sizeof(*remaining));
	struct node *changed = tree_copy(root, NULL);

	put_keys(changed, keys);
	completion->readings++;
	struct scenario *scenario = scenario_for_search(completion->path, changed, remaining);

	if (!scenario && !blames_candidate(remaining) && lacks_any(errors, remaining, false)) {
		*is_final = !lacks_any(remaining, errors, false);
		scenario = search(completion, changed, remaining);
	}
	if (scenario || *is_final)
		*errors = *remaining;
	*is_final |= scenario || completion->readings >= READINGS_MAX;
	tree_free(changed);
	free(remaining);
	return scenario;
}

/* Returns the next number of the candidate's range, or 0 at its end. */
static unsigned next_number(const struct candidate *candidate, unsigned number)
{
	const unsigned next = number + 1 + (candidate->unit ? number / 4 : 0);

	return number >= candidate->last ? 0 : next < candidate->last ? next : candidate->last;
}

/* Returns whether the key is free, and an end of its range changes an error. Most errors are about
 * an invalid value, and this spares them the whole range. */
static bool may_help(const struct completion *completion, struct node *root,
		     const struct candidate *candidate, unsigned group,
		     const struct complaints *errors)
{
	const unsigned ends[] = {candidate->first, candidate->last};
	const size_t member = candidate->member + group * sizeof(struct cluster_group);
	struct complaints *remaining = array_new(1, sizeof(*remaining));
	bool helps = false, is_free = true;

	for (unsigned i = 0; i < 2 && is_free && !helps; i++) {
		struct node *keys = candidate_keys(candidate, group, ends[i]);

		is_free = may_change(completion, root, keys, member);
		if (is_free && candidate->last) {
			struct node *changed = tree_copy(root, NULL);

			put_keys(changed, keys);
			remaining->count = remaining->odd_count = 0;
			scenario_free(scenario_for_search(completion->path, changed, remaining));
			tree_free(changed);
		}
		helps = is_free && lacks_any(errors, remaining, true);
		tree_free(keys);
	}
	free(remaining);
	return helps;
}

/* `errors` has those of `root`. */
static struct scenario *search(struct completion *completion, struct node *root,
			       struct complaints *errors)
{
	const size_t count = sizeof(candidates) / sizeof(candidates[0]);
	struct scenario *scenario = NULL;
	bool is_final = false;

	/* The last candidate is repeated for each group. */
	for (size_t i = 0; i < count - 1 + GROUPS_MAX && !is_final; i++) {
		const unsigned group = i < count ? 0 : (unsigned)(i - count + 1);
		const struct candidate *candidate = &candidates[i - group];
		unsigned number = candidate->first;

		if (!may_help(completion, root, candidate, group, errors))
			continue;
		do {
			struct node *keys = candidate_keys(candidate, group, number);

			scenario = follow(completion, root, keys, errors, &is_final);
			if (scenario && !candidate->is_sampled)
				put_keys(completion->fixed, keys);
			tree_free(keys);
		} while (!is_final && (number = next_number(candidate, number)));
	}
	return scenario;
}

/* A protocol's `fuzz_scenarios` may draw the size of a group from a list, and the reader requires
 * that all its values fit. Returns the scenario with only the first one that does, or NULL. */
static struct scenario *read_with_drawn_size(struct completion *completion, const struct node *root)
{
	const struct node *draw = tree_find(root, "draw");
	struct complaints *errors = array_new(1, sizeof(*errors));
	struct scenario *scenario = NULL;

	for (const struct node *key = draw && draw->kind == NODE_MAP ? draw->first : NULL; key;
	     key = key->next) {
		if (fnmatch("cluster*.nodes", key->text, 0) != 0)
			continue;
		for (const struct node *size = key->value->first; size && !scenario;
		     size = size->next) {
			struct node *changed = tree_copy(root, key);
			struct node *value = tree_path_make(changed, key, errors);

			if (value)
				tree_assign(value, size);
			errors->count = errors->odd_count = 0;
			scenario = scenario_for_search(completion->path, changed, errors);
			if (!scenario)
				scenario = search(completion, changed, errors);
			tree_free(changed);
		}
	}
	free(errors);
	return scenario;
}

struct scenario *completion_read(const char *path, const struct node *root, struct node *fixed,
				 const struct scenario *inherited, struct complaints *complaints)
{
	struct completion completion = {.path = path, .fixed = fixed, .inherited = inherited};
	struct scenario *scenario = scenario_for_search(path, root, complaints);

	if (scenario || root->kind != NODE_MAP)
		return scenario;
	struct node *copy = tree_copy(root, NULL);
	unsigned kept = 0;

	scenario = search(&completion, copy, complaints);
	tree_free(copy);
	if (!scenario && inherited && !tree_find(fixed, "draw"))
		scenario = read_with_drawn_size(&completion, root);
	if (scenario)
		complaints->count = 0;
	for (unsigned i = 0; i < complaints->odd_count; i++)
		if (complaints->odd[i].line != CANDIDATE_LINE)
			complaints->odd[kept++] = complaints->odd[i];
	complaints->odd_count = kept;
	return scenario;
}

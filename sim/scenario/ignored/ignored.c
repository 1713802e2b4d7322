/* See ignored.h. A key or fault without a need applies to every scenario. */
#include "sim/scenario/ignored/ignored.h"

#include <stdlib.h>
#include <string.h>

#include "sim/scenario/key_rows.h"
#include "sim/scenario/workload/default_load.h"

/* Returns true if the need is unmet, or if that depends on the item of a list. */
static bool may_be_unmet(const struct key_need *need, const struct scenario *scenario)
{
	if (need->is_unmet_for)
		return true;
	if (need->is_unmet)
		return need->is_unmet(scenario);
	return *(const bool *)((const char *)&scenario->traits + need->trait) != need->wanted;
}

/* Returns the first row from `key` on that has the need, or NULL at the end of its table. */
static const struct key *key_with(const struct key_need *need, const struct key *key)
{
	const uint64_t bit = UINT64_C(1) << (need - key_needs);

	while (key->name && !(key->needs & bit))
		key++;
	return key->name ? key : NULL;
}

uint64_t ignored_faults(const struct scenario *scenario)
{
	uint64_t kinds = 0;

	for (const struct key_need *need = key_needs; need < key_needs + KEY_NEEDS; need++)
		if (need->faults && may_be_unmet(need, scenario))
			kinds |= need->faults;
	return kinds;
}

/* ---- Warnings -------------------------------------------------------------------------------- */

struct warning {
	const struct reading *reading;
	const struct key_need *need;
	struct key_part key;
	char path[64]; /* Such as "per_node.NODE.disk.bandwidth". */
};

static bool is_text(const struct node *node, const char *text)
{
	return text && node->kind == NODE_TEXT && strcmp(node->text, text) == 0;
}

static bool is_ignored_value(const struct warning *warning, const struct node *value)
{
	const struct key_part *key = &warning->key;

	if (key->only)
		return is_text(value, key->only);
	return !is_text(value, warning->need->accurate) &&
	       !is_text(value, key_named(key->section, key->name)->fallback);
}

void ignored_warn_of(const struct reading *reading, const struct node *value, const char *key,
		     const char *reason)
{
	struct complaints *complaints = reading->complaints;
	const unsigned count = complaints->odd_count;

	for (const struct complaint *odd = complaints->odd; odd < complaints->odd + count; odd++)
		if (odd->line == value->line && odd->column == value->column &&
		    strcmp(odd->ignored_key, key) == 0)
			return;
	warn_of(reading, value, "%s does not apply: %s", key, reason);
	if (complaints->odd_count > count)
		snprintf(complaints->odd[count].ignored_key, COMPLAINT_KEY_MAX, "%s", key);
}

static void warn_of_value(const struct warning *warning, const struct node *value)
{
	const char *only = warning->key.only;
	char key[COMPLAINT_KEY_MAX];

	snprintf(key, sizeof(key), "%s%s%s", warning->path, only ? ": " : "", only ? only : "");
	ignored_warn_of(warning->reading, value, key, warning->need->reason);
}

/* Follows `path` from `node`, through the items of a list and every node of `per_node`. */
static void warn_below(const struct warning *warning, const struct node *node, const char *path)
{
	size_t length = strcspn(path, ".");
	bool any = strncmp(path, "NODE.", strlen("NODE.")) == 0;
	const struct key_need *need = warning->need;
	unsigned index = 0;

	if (!*path) {
		if (is_ignored_value(warning, node))
			warn_of_value(warning, node);
		return;
	}
	for (const struct node *item = node->first; item; item = item->next, index++) {
		if (node->kind != NODE_LIST) {
			if (any || (strncmp(item->text, path, length) == 0 && !item->text[length]))
				warn_below(warning, item->value,
					   path + length + (path[length] == '.'));
		} else if (!need->is_unmet_for ||
			   need->is_unmet_for(warning->reading->scenario, index)) {
			warn_below(warning, item, path);
		}
	}
}

static void warn_of_key(struct warning *warning, const struct node *root)
{
	const struct key_part *key = &warning->key;
	bool top = key->section == IN_SCENARIO;

	assert(key_named(key->section, key->name));
	snprintf(warning->path, sizeof(warning->path), "%s%s%s%s%s",
		 top ? "" : section_names[key->section], top ? "" : ".", key->name,
		 key->member ? "." : "", key->member ? key->member : "");
	warn_below(warning, root, warning->path);
	const struct node *drawn = tree_find(tree_find(root, "draw"), warning->path);

	if (drawn && !key->only && !warning->need->is_unmet_for)
		warn_of_value(warning, drawn);
}

/* Each item of `list` names its kinds as keys, directly or in its mapping `inner`. */
static void warn_of_faults(const struct reading *reading, const struct key_need *need,
			   const struct node *list, const char *inner)
{
	for (const struct node *item = list ? list->first : NULL; item; item = item->next)
		for (uint64_t left = need->faults; left; left &= left - 1) {
			const char *name = fault_name(lowest_bit(left));
			const struct node *key = tree_key(inner ? tree_find(item, inner) : item,
							  name);

			if (key)
				warn_of(reading, key, "the fault %s has no effect: %s", name,
					need->reason);
		}
}

static void warn_of_keys(const struct reading *reading, const struct key_need *need,
			 const struct key *table, const struct node *root)
{
	for (const struct key *key = table; (key = key_with(need, key)); key++)
		warn_of_key(&(struct warning){reading, need, .key.section = key->section,
					      .key.name = key->name},
			    root);
}

void ignored_warn(const struct reading *reading, const struct node *root)
{
	assert(!reading->complaints->count);
	for (const struct key_need *need = key_needs; need < key_needs + KEY_NEEDS; need++) {
		if (!may_be_unmet(need, reading->scenario))
			continue;
		warn_of_keys(reading, need, schema, root);
		warn_of_keys(reading, need, server_schema, root);
		if (need->part.name)
			warn_of_key(&(struct warning){reading, need, need->part, ""}, root);
		warn_of_faults(reading, need, tree_find(root, "faults"), NULL);
		warn_of_faults(reading, need, tree_find(root, "nemesis"), "choose");
	}
}

/* ---- Sampled scenarios ----------------------------------------------------------------------- */

/* Returns whether the key's value is one member of struct scenario. */
static bool is_plain(const struct key *key)
{
	const uint64_t sections = 1U << IN_SCENARIO | 1U << IN_DISK | 1U << IN_WORKLOAD |
				  1U << IN_RUN;

	return (key->type < TYPE_SECTION || key->type == TYPE_MIX) && sections >> key->section & 1;
}

/* If `only` is not NULL, it restores no other value. */
static void restore_key(const struct key *key, const char *only, struct scenario *sampled,
			const struct scenario *base)
{
	struct text value = {0};

	if (!is_plain(key))
		return;
	if (only)
		value_write(key, sampled, &value);
	if (!only || strcmp(value.bytes, only) == 0)
		memcpy((char *)sampled + key->offset, (const char *)base + key->offset, key->width);
	free(value.bytes);
}

static void reset_key(const struct key_need *need, const struct key *key, struct scenario *scenario)
{
	if (is_plain(key) && key->type == TYPE_TEXT) /* A sample owns no text. */
		memset((char *)scenario + key->offset, 0, key->width);
	else if (is_plain(key) && !default_load_clear(key, scenario))
		value_read(key, key->fallback, scenario);
	for (unsigned i = 0; key->section == IN_NEMESIS && i < scenario->nemesis_count; i++)
		if (need->is_unmet_for(scenario, i))
			value_read(key, key->fallback, &scenario->nemeses[i]);
}

void ignored_reset_hardware(struct scenario *scenario)
{
	for (const struct key_need *need = key_needs; need < key_needs + KEY_NEEDS; need++) {
		if (need->is_unmet_for || !may_be_unmet(need, scenario))
			continue;
		for (const struct key *key = schema; (key = key_with(need, key)); key++)
			if (key->section == IN_DEFAULT_LINK || key->section == IN_DISK)
				value_read(key, key->fallback, scenario);
	}
}

void ignored_restore(struct scenario *sampled, const struct scenario *base)
{
	struct distribution *patience = &sampled->workload.patience, usual = derived_patience(base);

	/* A restored key may leave a later need unmet, so the order matters. */
	for (const struct key_need *need = key_needs; need < key_needs + KEY_NEEDS; need++) {
		if (!may_be_unmet(need, sampled))
			continue;
		for (const struct key *key = schema; (key = key_with(need, key)); key++)
			if (need->resettable)
				reset_key(need, key, sampled);
			else
				restore_key(key, NULL, sampled, base);
		if (need->part.only)
			restore_key(key_named(need->part.section, need->part.name), need->part.only,
				    sampled, base);
	}
	/* The default depends on the latencies, which have been sampled. */
	if (!sampled->workload.clients && patience->kind == usual.kind && patience->a == usual.a &&
	    patience->b == usual.b)
		patience->a = -1;
}

/* See contenders.h. */
#include "sim/cli/args/contenders.h"

#include <stdlib.h>
#include <string.h>

#include "sim/scenario/yaml/tree_edit.h"

static const char options_path[] = "cluster.options";

bool contender_has_option(const struct protocol *protocol, const char *name)
{
	for (const struct option *option = protocol->options; option && option->name; option++)
		if (!strcmp(option->name, name))
			return true;
	return false;
}

/* An option that no contender has is kept, so that the reader reports it. */
static bool is_for_others(const struct contenders *all, unsigned index, const char *name)
{
	bool is_known = false;

	for (unsigned i = 0; i < all->count; i++)
		is_known |= contender_has_option(all->list[i], name);
	return is_known && !contender_has_option(all->list[index], name);
}

/* `setting` has one option, or a mapping of them. */
static void give_setting(const struct contenders *all, unsigned index, const struct node *setting,
			 struct node *settings)
{
	const char *suffix = setting->text + strlen(options_path);

	if (*suffix && is_for_others(all, index, suffix + 1))
		return;
	struct node *value = tree_append(settings, tree_copy(setting, NULL))->value;

	for (struct node *key = !*suffix && value->kind == NODE_MAP ? value->first : NULL, *next;
	     key; key = next) {
		next = key->next;
		if (is_for_others(all, index, key->text))
			tree_remove(value, key);
	}
}

static void note_option(const struct contenders *all, const char *name, struct text *notes)
{
	struct text others = {0};

	for (unsigned i = 0; i < all->count; i++)
		if (is_for_others(all, i, name))
			text_add(&others, "%s%s", others.size ? ", " : "", all->labels[i]);
	if (others.size)
		text_add(notes, "The option %s does not apply to %s.\n", name, others.bytes);
	free(others.bytes);
}

static void note_setting(const struct contenders *all, const struct node *setting,
			 struct text *notes)
{
	const char *suffix = setting->text + strlen(options_path);

	if (*suffix)
		note_option(all, suffix + 1, notes);
	else if (setting->value->kind == NODE_MAP)
		for (const struct node *key = setting->value->first; key; key = key->next)
			note_option(all, key->text, notes);
}

void contenders_distribute_options(const struct contenders *all, struct sweep *sweep,
				   struct text *notes)
{
	const struct sweep_parameter *axis = sweep->parameters;

	while (strcmp(axis->name, "protocol") != 0)
		axis++;
	assert(axis < sweep->parameters + sweep->parameter_count &&
	       axis->value_count == all->count);
	for (unsigned i = 0; notes && i < sweep->parameter_count; i++)
		if (sweep_option_of(&sweep->parameters[i]))
			note_option(all, sweep_option_of(&sweep->parameters[i]), notes);
	for (struct node *setting = sweep->fixed->first, *next; setting; setting = next) {
		next = setting->next;
		if (!setting_is_within(setting->text, options_path))
			continue;
		for (unsigned i = 0; i < all->count; i++)
			give_setting(all, i, setting, axis->values[i].settings);
		if (notes)
			note_setting(all, setting, notes);
		tree_remove(sweep->fixed, setting);
	}
}

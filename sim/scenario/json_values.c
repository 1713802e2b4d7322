/*
 * The JSON Schema of values that are one scalar: what value_read takes, as a pattern.
 *
 * Bounds of numbers with a unit, and the order of two, are left to the reader. An editor resolves
 * plain scalars as YAML's core schema does: 5 is a number there, 5ms a text, so that what has no
 * unit may be either.
 */
#include "protocols/registry.h"
#include "sim/scenario/json_schema.h"
#include "sim/scenario/spelling.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- Building blocks ------------------------------------------------------------------------- */

json_t *json_typed(const char *type)
{
	return json_pack("{s:s}", "type", type);
}

json_t *json_matching(const char *pattern)
{
	return json_pack("{s:s, s:o}", "type", "string", "pattern",
			 json_sprintf("^(%s)$", pattern));
}

json_t *json_any_of(json_t *first, json_t *second)
{
	return json_pack("{s:[o, o]}", "anyOf", first, second);
}

struct menu menu_begin(void)
{
	return (struct menu){json_array(), json_array()};
}

void menu_add(struct menu *menu, const char *name, const char *meaning)
{
	for (size_t i = 0; i < json_array_size(menu->names); i++)
		if (!strcmp(json_string_value(json_array_get(menu->names, i)), name))
			return; /* JSON Schema requires the items of an enum to be unique. */
	json_array_append_new(menu->names, json_string(name));
	json_array_append_new(menu->meanings, json_string(meaning ? meaning : ""));
}

json_t *menu_end(struct menu *menu)
{
	return json_pack("{s:o, s:o}", "enum", menu->names, "enumDescriptions", menu->meanings);
}

/* Appends a pattern for the spellings that spelling_find_name() takes for `name`. */
static void add_spellings(struct text *pattern, const char *name)
{
	while (*name) {
		const unsigned char letter = (unsigned char)*name;

		if (!strncmp(name, "two", 3) || !strncmp(name, "three", 5)) {
			const bool is_two = name[1] == 'w';

			text_add(pattern, is_two ? "(2|[Tt][Ww][Oo])[-_ ]*"
						 : "(3|[Tt][Hh][Rr][Ee][Ee])[-_ ]*");
			name += is_two ? 3 : 5;
			continue;
		}
		if (!strchr("-_ ", letter))
			text_add(pattern, "[%c%c][-_ ]*", toupper(letter), tolower(letter));
		name++;
	}
}

json_t *menu_end_with_spellings(struct menu *menu)
{
	struct text pattern = {0};

	text_append(&pattern, "", 0);
	for (size_t i = 0; i < json_array_size(menu->names); i++) {
		text_add(&pattern, "%s", i ? "|" : "");
		add_spellings(&pattern, json_string_value(json_array_get(menu->names, i)));
	}
	json_t *made = json_any_of(menu_end(menu), json_matching(pattern.bytes));

	free(pattern.bytes);
	return made;
}

/* ---- More than a pattern --------------------------------------------------------------------- */

/* What has no unit is a number to an editor. */
static json_t *or_number(json_t *number, const struct key *key)
{
	return json_any_of(number, json_matching(value_types[key->type].pattern));
}

json_t *schema_of_count(const struct key *key)
{
	return or_number(json_pack("{s:s, s:I, s:I}", "type", "integer", "minimum",
				   (json_int_t)key->min, "maximum", (json_int_t)key->max),
			 key);
}

json_t *schema_of_seeds(const struct key *key)
{
	return or_number(
		json_pack("{s:s, s:I}", "type", "integer", "minimum", (json_int_t)key->min), key);
}

json_t *schema_of_factor(const struct key *key)
{
	return or_number(json_pack("{s:s, s:f, s:f}", "type", "number", "minimum",
				   (double)key->min / 1000, "maximum", (double)key->max / 1000),
			 key);
}

json_t *schema_of_duration(const struct key *key)
{
	json_t *made = json_matching(key->min < 0 ? "-?" A_DURATION : A_DURATION);

	if (key->min > 0)
		put(made, "not", json_pack("{s:s}", "pattern", "^[0._]+ ?[a-z]+$"));
	return made;
}

json_t *schema_of_distribution(const struct key *key)
{
	struct text pattern = {0};

	if (key->accepts_auto)
		text_add(&pattern, "auto|");
	distribution_pattern(key->type == TYPE_OFFSET, &pattern);
	json_t *made = json_matching(pattern.bytes);

	free(pattern.bytes);
	return made;
}

json_t *schema_of_flag(const struct key *key)
{
	(void)key;
	return json_typed("boolean");
}

/* A built-in protocol's invariants become checkers only after a scenario has named the protocol. */
static void add_unregistered_invariants(struct menu *menu)
{
	for (const struct protocol *const *protocol = protocols; *protocol; protocol++)
		for (const struct invariant *at = (*protocol)->invariants; at && at->name; at++)
			if (judge_named(at->name, strlen(at->name)) == JUDGES)
				menu_add(menu, at->name, at->summary);
}

json_t *schema_of_choice(const struct key *key)
{
	const char *names[CHOICES_MAX];
	size_t count = value_choices(key, names, CHOICES_MAX);
	struct menu menu = menu_begin();

	for (size_t i = 0; i < count; i++)
		menu_add(&menu, names[i],
			 key->type == TYPE_JUDGE && i < judge_count ? judges[i].rule : NULL);
	if (key->type == TYPE_JUDGE)
		add_unregistered_invariants(&menu);
	return menu_end_with_spellings(&menu);
}

/* A name or a line of prose may look like a number, and is text all the same. */
json_t *schema_of_name(const struct key *key)
{
	json_t *made = json_matching(value_types[key->type].pattern);

	put(made, "type", json_pack("[s, s, s]", "string", "integer", "boolean"));
	put(made, "minLength", json_integer(key->min));
	put(made, "maxLength", json_integer(key->max));
	return made;
}

json_t *schema_of_text(const struct key *key)
{
	return json_pack("{s:[s, s, s, s], s:I}", "type", "string", "number", "boolean", "null",
			 "maxLength", (json_int_t)key->max);
}

json_t *json_of_value(const struct key *key)
{
	const struct value_type *type = &value_types[key->type];
	json_t *rules = type->schema ? type->schema(key) : json_matching(type->pattern);
	char *zero = spelling_canonical(key->type, "0");

	if (strcmp(zero, "0") != 0 && key->min <= 0) /* Zero needs no unit. */
		rules = json_any_of(rules, json_pack("{s:i}", "const", 0));
	free(zero);
	return rules;
}

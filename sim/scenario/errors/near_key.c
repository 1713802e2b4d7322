/* See near_key.h. */
#include "sim/scenario/errors/near_key.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/scenario/yaml/suggest.h"

/* If several of these sections have a key of the same name, the first one wins. */
static const enum section searched[] = {IN_SCENARIO, IN_CLUSTER, IN_DEFAULT_LINK, IN_NETWORK,
					IN_WORKLOAD, IN_RUN,     IN_DISK,         IN_CLOCKS,
					IN_PROCESS,  IN_FAILURES};

static bool is_searched(enum section section)
{
	for (size_t i = 0; i < sizeof(searched) / sizeof(searched[0]); i++)
		if (searched[i] == section)
			return true;
	return false;
}

bool near_key_suits(const struct key *key, const struct node *value)
{
	if (value->kind != NODE_TEXT)
		return key->type >= TYPE_SECTION;
	if (!isdigit((unsigned char)value->text[0]))
		return key->type != TYPE_SECTION;
	if (value->text[strlen(value->text) - 1] == '%')
		return key->type == TYPE_PROBABILITY || key->type == TYPE_OPTIONAL_PROBABILITY ||
		       key->type == TYPE_PERCENT;
	return key->type <= TYPE_SKEW || key->type == TYPE_RATE_CURVE || key->type == TYPE_PROTOCOL;
}

struct key_search {
	struct suggestion names;
	const struct node *value;
	struct near_key match;
};

static void offer_key(struct key_search *search, const char *section, const struct key *key)
{
	struct near_key match = {.type = key->type, .advice = ""};

	snprintf(match.path, sizeof(match.path), "%s%s%s", section, *section ? "." : "", key->name);
	/* The same option of another protocol is no rival. */
	if (key->type == TYPE_NOT_YET || !strcmp(match.path, search->match.path) ||
	    (search->value && !near_key_suits(key, search->value)))
		return;
	suggest_offer(&search->names, key->name, key->name, section, key->help);
	match.score = search->names.score;
	if (match.score > search->match.score)
		search->match = match;
}

static struct key_search search_keys(const char *written, const struct node *value)
{
	struct key_search search = {.names.written = written, .value = value};

	for (size_t i = 0; i < sizeof(searched) / sizeof(searched[0]); i++)
		for (const struct key *key = NULL; (key = key_next(searched[i], key));)
			offer_key(&search, i ? section_names[searched[i]] : "", key);
	for (unsigned i = 0; protocols[i]; i++)
		for (const struct option *option = protocols[i]->options; option && option->name;
		     option++) {
			const struct key key = key_of_option(option);

			offer_key(&search, "cluster.options", &key);
		}
	return search;
}

/* Finds the section that has all keys of `map`, which may be NULL. */
static struct near_key match_by_contents(const struct node *map)
{
	struct near_key section = {.type = TYPE_SECTION, .advice = ""};

	for (const struct node *key = map ? map->first : NULL; key && key->value; key = key->next) {
		struct near_key match = search_keys(key->text, key->value).match;
		char *dot = strrchr(match.path, '.');

		if (!dot || match.score < SUGGEST_WORDS)
			return (struct near_key){0};
		*dot = '\0';
		if (section.score && strcmp(section.path, match.path) != 0)
			return (struct near_key){0};
		section.score = SUGGEST_WORDS;
		memcpy(section.path, match.path, sizeof(section.path));
	}
	return section;
}

static struct near_key find_path(const char *written, const struct node *value)
{
	struct key_search search = search_keys(written, value);
	const char *dot = strrchr(written, '.');
	/* Among hundreds of keys, a word in the help says too little. */
	unsigned needed = SUGGEST_WORDS;

	/* The key may be in the wrong section. But disk.latency is not the network's latency. */
	if (search.names.score < needed && dot && strncmp(written, "disk.", strlen("disk.")) != 0) {
		search = search_keys(dot + 1, value);
		needed = SUGGEST_PLURAL;
	}
	if (search.match.type == TYPE_TEXT) /* Any value suits it, which confirms nothing. */
		needed = SUGGEST_TYPO;
	if (search.match.score >= needed && suggest_result(&search.names))
		return search.match;
	const struct near_key section = match_by_contents(value);

	/* A mapping cannot move to the section that contains it. */
	return dot && !strncmp(written, section.path, strlen(section.path)) ? (struct near_key){0}
									    : section;
}

struct near_key near_key_find(enum section section, const char *written, const struct node *value,
			      bool has_regions)
{
	if (!is_searched(section))
		return (struct near_key){0};
	char *path = section == IN_SCENARIO ? copy_text(written)
					    : text_printf("%s.%s", section_names[section], written);
	struct near_key match = find_path(path, value);

	free(path);
	if (section != IN_SCENARIO && match.score && !strchr(match.path, '.') && !*match.advice)
		match.advice = " at the top level";
	if (strcmp(match.path, "network.jitter") != 0 || has_regions)
		return match;
	return (struct near_key){match.score, "network.default.latency", TYPE_DISTRIBUTION,
				 " with a distribution such as " JITTER_EXAMPLE};
}

/* Finds the full path of a misplaced or misspelled key. */
#include "sim/scenario/correct/correct.h"

#include <string.h>

#include "protocols/registry.h"
#include "sim/scenario/yaml/suggest.h"

/* If several of these sections have a key of the same name, the first one wins. */
static const enum section searched[] = {IN_SCENARIO, IN_CLUSTER, IN_DEFAULT_LINK, IN_NETWORK,
					IN_WORKLOAD, IN_RUN,     IN_DISK,         IN_CLOCKS,
					IN_PROCESS,  IN_FAILURES};

bool correct_knows_section(enum section section)
{
	for (size_t i = 0; i < sizeof(searched) / sizeof(searched[0]); i++)
		if (searched[i] == section)
			return true;
	return false;
}

struct key_search {
	struct suggestion names;
	const struct node *value;
	struct key_match match;
};

static void offer_key(struct key_search *search, const char *section, const struct key *key)
{
	struct key_match match = {.key = *key};

	snprintf(match.path, sizeof(match.path), "%s%s%s", section, *section ? "." : "", key->name);
	/* The same option of another protocol is no rival. */
	if (key->type == TYPE_NOT_YET || !strcmp(match.path, search->match.path) ||
	    (search->value && !correct_suits(key, search->value)))
		return;
	suggest_offer(&search->names, key->name, key->name, section, key->help);
	match.score = search->names.score;
	if (match.score > search->match.score)
		search->match = match;
}

static struct key_search search_keys(const char *written, const struct node *value,
				     const struct protocol *protocol)
{
	struct key_search search = {.names.written = written, .value = value};

	for (size_t i = 0; i < sizeof(searched) / sizeof(searched[0]); i++)
		for (const struct key *key = NULL; (key = key_next(searched[i], key));)
			offer_key(&search, i ? section_names[searched[i]] : "", key);
	for (unsigned i = 0; protocols[i]; i++) {
		if (protocol && protocol != protocols[i])
			continue;
		for (const struct option *option = protocols[i]->options; option && option->name;
		     option++) {
			const struct key key = key_of_option(option);

			offer_key(&search, "cluster.options", &key);
		}
	}
	return search;
}

/* Finds the section that has all keys of `map`, which may be NULL. The match has no `key`. */
static struct key_match match_by_contents(const struct node *map, const struct protocol *protocol)
{
	struct key_match section = {0};

	for (const struct node *key = map ? map->first : NULL; key && key->value; key = key->next) {
		struct key_match match = search_keys(key->text, key->value, protocol).match;
		char *dot = strrchr(match.path, '.');

		if (!dot || match.score < SUGGEST_WORDS)
			return (struct key_match){0};
		*dot = '\0';
		if (section.score && strcmp(section.path, match.path) != 0)
			return (struct key_match){0};
		section.score = SUGGEST_WORDS;
		memcpy(section.path, match.path, sizeof(section.path));
	}
	return section;
}

struct key_match correct_key(const char *written, const struct node *value,
			     const struct protocol *protocol)
{
	struct key_search search = search_keys(written, value, protocol);
	const char *dot = strrchr(written, '.');
	/* Among hundreds of keys, a word in the help says too little. */
	unsigned needed = SUGGEST_WORDS;

	/* The key may be in the wrong section. But disk.latency is not the network's latency. */
	if (search.names.score < needed && dot && strncmp(written, "disk.", strlen("disk.")) != 0) {
		search = search_keys(dot + 1, value, protocol);
		needed = SUGGEST_PLURAL;
	}
	if (search.match.key.type == TYPE_TEXT) /* Any value suits it, which confirms nothing. */
		needed = SUGGEST_TYPO;
	if (search.match.score >= needed && suggest_result(&search.names))
		return search.match;
	const struct key_match section = match_by_contents(value, protocol);

	/* A mapping cannot move to the section that contains it. */
	return dot && !strncmp(written, section.path, strlen(section.path)) ? (struct key_match){0}
									    : section;
}

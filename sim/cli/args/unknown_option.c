/* See unknown_option.h. */
#include "sim/cli/args/unknown_option.h"

#include <stdlib.h>
#include <string.h>

#include "sim/scenario/errors/near_key.h"
#include "sim/scenario/yaml/suggest.h"

static const struct command *const *all_commands;

void unknown_option_set_commands(const struct command *const *commands)
{
	all_commands = commands;
}

static bool has_flag(const struct command *command, const char *name)
{
	for (const struct flag *flag = command->flags; flag->name; flag++)
		if (!strcmp(flag->name, name))
			return true;
	return false;
}

/* Appends an option to a list with commas, unless the list has it. */
static void add_option(struct text *list, const char *name)
{
	char *item = text_printf(" --%s,", name);

	for (char *at = item; (at = strchr(at, '_'));)
		*at = '-';
	if (!list->size || !strstr(list->bytes, item))
		text_add(list, "%s", item);
	free(item);
}

/* Scores an option, and lists it if it starts with the written word or is a synonym of it. */
static void offer(struct suggestion *search, struct text *list, const char *name, const char *help)
{
	struct suggestion alone = {.written = search->written};
	const char *rest = search->written, *own = name;

	for (; *rest && (*rest == *own || (*rest == '-' && *own == '_')); rest++)
		own++;
	suggest_offer(&alone, name, name, NULL, NULL);
	suggest_offer(search, name, name, NULL, help);
	if ((!*rest && own != name) || alone.score >= SUGGEST_SYNONYM)
		add_option(list, name);
}

/* The further options are too many for a match of their meaning. */
static bool is_spelled_like(const char *written, const char *name)
{
	struct suggestion alone = {.written = written};

	suggest_offer(&alone, name, name, NULL, NULL);
	return (alone.score >= SUGGEST_TYPO && alone.score != SUGGEST_SYNONYM) ||
	       strstr(name, written) == name;
}

/* Returns whether the word is a choice of the flag, as "python" is one of "c|python|go". */
static bool is_choice(const struct flag *flag, const char *word)
{
	char *choices = text_printf("|%s|", flag->argument ? flag->argument : "");
	char *choice = text_printf("|%s|", word);
	const bool found = *word && strstr(choices, choice);

	free(choice);
	free(choices);
	return found;
}

/* Returns the options and the setting that `name` may mean, each followed by a comma. */
static struct text list_nearest(const struct command *command, const char *name,
				const char *const *more, size_t count)
{
	struct suggestion search = {.written = name};
	struct near_key key = {0};
	struct text list = {0};

	for (const struct flag *flag = command->flags; flag->name; flag++) {
		offer(&search, &list, flag->name, flag->help);
		if (is_choice(flag, name))
			text_add(&list, " --%s %s,", flag->name, name);
	}
	for (size_t i = 0; i < count; i++)
		if (!has_flag(command, more[i]) && is_spelled_like(name, more[i]))
			offer(&search, &list, more[i], NULL);
	if (has_flag(command, "set"))
		key = near_key_find(IN_SCENARIO, name + (strncmp(name, "no-", 3) == 0 ? 3 : 0),
				    &(struct node){.kind = NODE_TEXT, .text = (char[]){""}}, false);
	if (key.score > search.score && key.type == TYPE_PROTOCOL)
		text_add(&list, " ordeal %s PROTOCOL,", command->name);
	else if (key.score > search.score && key.type != TYPE_EXEC)
		text_add(&list, " --set %s=VALUE%s,", key.path, key.advice);
	else if (suggest_result(&search) && (!list.size || search.score >= SUGGEST_TYPO))
		add_option(&list, search.best);
	return list;
}

int unknown_option_refuse(const struct command *command, const char *word, const char *const *more,
			  size_t count)
{
	const int dashes = (int)strspn(word, "-"), length = (int)strcspn(word, "=");
	char *name = text_printf("%.*s", length - dashes, word + dashes);
	struct text near = list_nearest(command, name, more, count), owners = {0};

	if (near.size)
		near.bytes[near.size - 1] = '?';
	complain_of("%s has no option %.*s%s%s", command->name, length, word,
		    near.size ? "; did you mean" : "", near.size ? near.bytes : "");
	for (size_t i = 0; all_commands && all_commands[i]; i++)
		if (has_flag(all_commands[i], name))
			text_add(&owners, "%s%s", owners.size ? ", " : "", all_commands[i]->name);
	if (owners.size && !has_flag(command, name))
		fprintf(stderr, "  --%s is an option of %s only\n", name, owners.bytes);
	fprintf(stderr, "  see: ordeal help %s\n", command->name);
	free(owners.bytes);
	free(near.bytes);
	free(name);
	return STATUS_UNUSABLE;
}

/* See short_options.h. */
#include "sim/cli/args/short_options.h"

#include <ctype.h>
#include <fnmatch.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/yaml/suggest.h"

#define KEY_ROW(name, argument, path, help)                                                        \
	{                                                                                          \
		name, path                                                                         \
	}
static const struct {
	const char *name, *path;
} key_rows[] = {SHORT_OPTION_KEYS(KEY_ROW)};
enum { KEY_ROWS = sizeof(key_rows) / sizeof(key_rows[0]), RANK_OF_FAULTS = KEY_ROWS + 1 };

#define NEGATION "no-"

/* ---- Names ----------------------------------------------------------------------------------- */

/* Copies the first word of `name` with `separator` for each dash and underscore. */
static const char *respell(const char *name, char separator, char copy[SHORT_NAME_MAX + 1])
{
	snprintf(copy, SHORT_NAME_MAX + 1, "%.*s", (int)strcspn(name, " "), name);
	for (char *at = copy; (at = strpbrk(at, "-_")); at++)
		*at = separator;
	return copy;
}

static unsigned key_row_of(const char *name)
{
	unsigned row = 0;

	while (row < KEY_ROWS && strcmp(key_rows[row].name, name) != 0)
		row++;
	return row;
}

static bool is_fault_name(const char *name)
{
	return fault_kind_named(respell(name, '_', (char[SHORT_NAME_MAX + 1]){}));
}

static bool is_link_key(const char *name)
{
	return key_named(IN_DEFAULT_LINK, respell(name, '_', (char[SHORT_NAME_MAX + 1]){}));
}

/* Returns true if a loaded protocol has the option, and it is a switch or need not be one. */
static bool is_protocol_option(const char *name, bool needs_switch)
{
	char key[SHORT_NAME_MAX + 1];

	respell(name, '_', key);
	for (unsigned i = 0; protocols[i]; i++)
		for (const struct option *at = protocols[i]->options; at && at->name; at++)
			if (!strcmp(at->name, key) && (!needs_switch || at->kind == OPT_FLAG))
				return true;
	return false;
}

/* Returns true if the names differ only in their dashes and underscores, or in the order of two
 * words, as "disk-full" and "full_disk" do. */
static bool has_same_words(const char *written, const char *name)
{
	const char *second = strpbrk(written, "-_");
	char *orders[] = {copy_text(written), second ? text_printf("%s%.*s", second + 1,
								   (int)(second - written), written)
						     : NULL};
	bool is_same = false;

	for (size_t i = 0; i < 2 && orders[i]; i++) {
		const char *a = orders[i], *b = name;

		for (; *(a += strspn(a, "-_")) == *(b += strspn(b, "-_")) && *a; a++)
			b++;
		is_same |= !*a && !*b;
		free(orders[i]);
	}
	return is_same;
}

/* Stores the name of the option that `name` stands for. `value` may be NULL. */
static const char *own_name(const char *name, const char *value, char own[SHORT_NAME_MAX + 1])
{
	static const char *const usual_words[][3] = {
		{"slow?(-node)", "*=*s?([@, ]*)", "delay"},
		{"slow?(-node)", "*", "slow-cpu"},
		{"slow-@(network|link)", "*", "delay"},
		{"@(kill|restart)", "*", "crash"},
		{"@(corrupt-disk|disk-corrupt*|bit?(-)rot)", "*", "rot"},
		{"disk-@(error|fail|failure)", "*", "write-error"},
		{"gc?(-pause)", "*", "pause"},
		{"clock-skew", "*=*", "clock-jump"}};

	respell(name, '-', own);
	if (is_fault_name(own) || is_link_key(own) || is_protocol_option(own, false))
		return own;
	for (size_t i = 0; i < sizeof(usual_words) / sizeof(usual_words[0]); i++)
		if (!fnmatch(usual_words[i][0], own, FNM_EXTMATCH) &&
		    !fnmatch(usual_words[i][1], value ? value : "", FNM_EXTMATCH))
			return respell(usual_words[i][2], '-', own);
	for (const char *const *other = short_option_names(); *other && key_row_of(own) == KEY_ROWS;
	     other++)
		if (has_same_words(own, *other))
			return respell(*other, '-', own);
	char *noun = fnmatch("*-@(size|interval)", own, FNM_EXTMATCH) ? NULL : strrchr(own, '-');

	if (noun) /* --batch-size is --batch. */
		*noun = '\0';
	return noun && !is_protocol_option(own, false) ? respell(name, '-', own) : own;
}

static bool is_negation(const char *name)
{
	return !strncmp(name, NEGATION, strlen(NEGATION)) &&
	       is_protocol_option(
		       own_name(name + strlen(NEGATION), NULL, (char[SHORT_NAME_MAX + 1]){}), true);
}

bool short_option_is_known(const char *written)
{
	char name[SHORT_NAME_MAX + 1];

	own_name(written, NULL, name);
	return is_fault_name(name) || is_link_key(name) || is_protocol_option(name, false) ||
	       is_negation(name);
}

bool short_option_takes(const char *written, const char *next)
{
	char name[SHORT_NAME_MAX + 1];

	own_name(written, next, name);
	if (is_fault_name(name) || is_link_key(name))
		return true;
	if (!next || !strncmp(next, "--", 2) || is_negation(name))
		return false;
	return !is_protocol_option(name, true) ||
	       !fnmatch("@(true|false|on|off|yes|no|0|1)?(,*)", next, FNM_EXTMATCH);
}

const char *const *short_option_names(void)
{
	static char **names;
	static size_t count;
	json_t *set = json_object();
	char name[SHORT_NAME_MAX + 1];

	for (unsigned i = 0; i < FAULT_KINDS; i++)
		json_object_set_new(set, respell(fault_kinds[i].name, '-', name), json_null());
	for (const struct key *key = NULL; (key = key_next(IN_DEFAULT_LINK, key));)
		json_object_set_new(set, respell(key->name, '-', name), json_null());
	for (unsigned i = 0; protocols[i]; i++)
		for (const struct option *at = protocols[i]->options; at && at->name; at++)
			json_object_set_new(set, respell(at->name, '-', name), json_null());
	while (count)
		free(names[--count]);
	free((void *)names);
	names = (char **)array_new(json_object_size(set) + 1, sizeof(*names));
	for (void *at = json_object_iter(set); at; at = json_object_iter_next(set, at))
		names[count++] = copy_text(json_object_iter_key(at));
	json_decref(set);
	return (const char *const *)names;
}

bool short_option_is_typo(const char *name, const char *const *others, size_t count)
{
	struct suggestion search = {.written = name};

	for (size_t i = 0; i < count; i++)
		suggest_offer(&search, others[i], others[i], NULL, NULL);
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		suggest_offer(&search, &fault_kinds[i], fault_kinds[i].name, NULL, NULL);
	return search.score >= SUGGEST_TYPO;
}

char *short_option_path(const struct short_option *option)
{
	const unsigned row = key_row_of(option->name);
	char key[SHORT_NAME_MAX + 1];

	assert(option->role == SHORT_KEY);
	if (row < KEY_ROWS)
		return copy_text(key_rows[row].path);
	return text_printf("%s.%s",
			   is_link_key(option->name) ? "network.default" : "cluster.options",
			   respell(option->name, '_', key));
}

/* ---- The given options ----------------------------------------------------------------------- */

/* Returns true for amounts without a target or a time, such as "5%" or "0%, 10%". */
static bool is_bare_value(const char *value)
{
	if (fnmatch("+([a-z])\\(*\\)", value, FNM_EXTMATCH) == 0) /* It is a distribution. */
		return true;
	for (const char *at = value; (at = strchr(at, ' ')); at++)
		if (isalpha((unsigned char)at[1]) && !isdigit((unsigned char)at[-(at > value)]))
			return false;
	return !strpbrk(value, "@=<>") &&
	       (isdigit((unsigned char)*value) || *value == '.' || !strcmp(value, "unlimited"));
}

bool short_options_add(struct short_options *options, const char *name, const char *value,
		       char complaint[COMPLAINT_MAX])
{
	struct short_option added = {.value = value ? value : "true"};
	const bool is_text = !strcmp(name, SHORT_FLAG_OPEN);

	own_name(is_text ? added.value : name, added.value, added.name);
	if (!value && is_negation(name)) {
		own_name(name + strlen(NEGATION), NULL, added.name);
		added.value = "false";
	}
	const bool sets_link = is_link_key(added.name) || key_row_of(added.name) < KEY_ROWS;

	if (is_fault_name(added.name) && !(sets_link && is_bare_value(added.value)))
		added.role = SHORT_FAULT;
	else if (!strcmp(name, "every"))
		added.role = SHORT_REPEAT;
	added.rank = added.role == SHORT_KEY ? key_row_of(added.name) : RANK_OF_FAULTS;
	if (is_text && added.role != SHORT_FAULT) {
		snprintf(complaint, COMPLAINT_MAX,
			 "the first word is not a kind of fault; accepted: a text such as 'crash "
			 "leader from 2s to 5s', with a kind of `ordeal list faults`");
		return false;
	}
	if (options->count == SHORT_OPTIONS_MAX) {
		snprintf(complaint, COMPLAINT_MAX, "too many options; accepted: at most %d",
			 SHORT_OPTIONS_MAX);
		return false;
	}
	unsigned at = options->count++;

	for (; at && options->list[at - 1].rank > added.rank; at--)
		options->list[at] = options->list[at - 1];
	options->list[at] = added;
	return true;
}

const struct short_option *short_options_find(const struct short_options *options, const char *name)
{
	for (unsigned i = 0; i < options->count; i++)
		if (!strcmp(options->list[i].name, name))
			return &options->list[i];
	return NULL;
}

bool short_options_have_fault(const struct short_options *options, const char *value)
{
	const struct short_option *last = options->count ? &options->list[options->count - 1]
							 : NULL;

	return last && last->role != SHORT_KEY && last->value == value;
}

void short_options_print(FILE *out, const struct short_options *options)
{
	for (unsigned i = 0; i < options->count; i++) {
		fprintf(out, " --%s", options->list[i].name);
		shell_word(out, options->list[i].value);
	}
}

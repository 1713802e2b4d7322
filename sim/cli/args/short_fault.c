/* See short_fault.h. */
#include "sim/cli/args/short_fault.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/compare.h"
#include "sim/base/json_read.h"
#include "sim/cli/args/values.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/sweep.h"
#include "sim/scenario/yaml/tree_edit.h"

#define NODE_NAME "[nc]+([0-9])"

/* The length of a fault that has only a start. */
static constexpr nanoseconds USUAL_LENGTH = 3000000000;

/* ---- Lists ----------------------------------------------------------------------------------- */

static bool matches(const char *pattern, const char *text)
{
	return fnmatch(pattern, text, FNM_EXTMATCH) == 0;
}

/* A comma before a space is punctuation. One between two nodes joins them, unless `+` does that. */
static bool separates(const char *value, const char *comma)
{
	char *before = text_printf(" %.*s", (int)(comma - value), value);
	const bool joins = matches("*[!a-z0-9_-]" NODE_NAME, before) &&
			   matches(NODE_NAME "?([!a-z0-9_]*)", comma + 1) &&
			   !matches("@(*+*|*>*>*)", value);

	free(before);
	return comma[1] != ' ' && !joins;
}

/* Returns the end of the alternative that starts at `item`. */
static char *end_of_alternative(const char *value, char *item)
{
	char *end = sweep_find_separator(item, ',');

	while (*end && !separates(value, end))
		end = sweep_find_separator(end + 1, ',');
	return end;
}

/* Returns the only occurrence of a sign, or NULL. */
static char *only_sign(char *text, char sign)
{
	return strchr(text, sign) == strrchr(text, sign) ? strchr(text, sign) : NULL;
}

json_t *short_fault_alternatives(const char *value)
{
	char *copy = copy_text(value), *first_end = end_of_alternative(copy, copy), *last = copy;
	char *equals = only_sign(copy, '='), *at = only_sign(copy, '@');

	for (char *end = first_end; *end; end = end_of_alternative(copy, last))
		last = end + 1;
	/* All share the target of the first alternative, and the amount and the time of the last.
	 */
	const int head = equals && equals < first_end && last > copy && !matches("*[@ ]*,*", equals)
				 ? (int)(equals + 1 - copy)
				 : 0;
	const size_t tail = last == copy              ? strlen(copy)
			    : equals && equals > last ? (size_t)(equals - copy)
			    : at && at > last         ? (size_t)(at - copy)
			    : head                    ? (size_t)(last - copy) + strcspn(last, " ")
						      : strlen(copy);
	json_t *alternatives = json_object();

	copy[tail] = '\0';
	for (char *item = copy + head, *end; item; item = *end ? end + 1 : NULL) {
		end = end_of_alternative(copy, item);
		json_object_setn_new_nocheck(alternatives, item, (size_t)(end - item),
					     json_sprintf("%.*s%.*s%s", head, value,
							  (int)(end - item), item, value + tail));
	}
	free(copy);
	return alternatives;
}

/* ---- Words ----------------------------------------------------------------------------------- */

struct phrase {
	const struct fault_kind *kind;
	const char *rest;
	struct text target;
	json_t *keys; /* Maps a key of the fault, or "to" for its end, to its text. */
	char *complaint;
};

/* Returns the next word, which the caller frees, or NULL. Parentheses after a name belong to it. */
static char *next_word(struct phrase *words, bool *follows_equals)
{
	const char *start = words->rest + strspn(words->rest, " ,=:()"), *end = start;
	unsigned depth = 0;

	*follows_equals = memchr(words->rest, '=', (size_t)(start - words->rest));
	for (end += *end == '@'; *end && (depth || !strchr(" ,=:@)", *end)); end++)
		depth = depth + (*end == '(' || *end == '[') -
			(depth && (*end == ')' || *end == ']'));
	words->rest = end;
	return end > start ? text_printf("%.*s", (int)(end - start), start) : NULL;
}

static void put_key(struct phrase *words, const char *key, const char *value)
{
	if (!value)
		snprintf(words->complaint, COMPLAINT_MAX, "%.40s needs a value", key);
	else if (json_object_get(words->keys, key))
		snprintf(words->complaint, COMPLAINT_MAX,
			 "\"%.40s\" is a second value of %.40s; accepted: one, or a list without "
			 "spaces",
			 value, key);
	else
		json_object_set_new(words->keys, key, json_string_nocheck(value));
}

/* Reads START, START..END or START..end. */
static void put_times(struct phrase *words, char *times)
{
	char *dots = strchr(times, '(') ? NULL : strstr(times, "..");

	if (dots) {
		*dots = '\0';
		put_key(words, "end", dots[2] ? dots + 2 : "end");
	}
	put_key(words, "at", times);
}

static bool is_amount_key(const struct phrase *words, const char *word)
{
	/* In "from 4s to 7s", the word is no amount's key. */
	const bool is_end = !strcmp(word, "to") && json_object_get(words->keys, "at") &&
			    matches("*( )+([0-9.])?([num])s?([ ,]*)", words->rest);

	return words->kind->amount != AMOUNT_NONE && !strcmp(word, words->kind->amount_key) &&
	       !is_end;
}

/* Returns the key that a word of a summary or a report stands for, or NULL. */
static const char *key_of_word(const struct phrase *words, const char *word)
{
	static const char *const prepositions[][2] = {
		{"from", "at"}, {"to", "end"}, {"on", "where"}};
	const char *name_key = fault_name_key(words->kind);
	bool is_key = is_amount_key(words, word) || key_named(IN_FAULT, word) ||
		      (name_key && !strcmp(word, name_key));

	for (unsigned i = 0; i < words->kind->file_keys; i++)
		is_key |= !strcmp(word, file_keys[i].name);
	for (size_t i = 0; !is_key && i < sizeof(prepositions) / sizeof(prepositions[0]); i++)
		if (!strcmp(word, prepositions[i][0]))
			return prepositions[i][1];
	return is_key ? word : NULL;
}

/* Returns the next event, such as "sent Vote", which the caller frees. */
static char *next_event(struct phrase *words)
{
	const char *start = words->rest + strspn(words->rest, " =:\"");

	words->rest = start;
	while (*words->rest && !matches("@([,\"]| for | until | on |@[0-9])*", words->rest))
		words->rest++;
	char *event = text_printf("%.*s", (int)(words->rest - start), start);

	words->rest += *words->rest == '"';
	return event;
}

/* Reads the value after a word that names a key. Returns false for any other word. */
static bool read_keyword(struct phrase *words, const char *word)
{
	const char *key = key_of_word(words, word);

	if (!key)
		return false;
	if (matches("until", word) && matches(" the heal*", words->rest)) {
		put_key(words, "end", "end");
		words->rest += strcspn(words->rest, ",");
	} else if (matches(FAULT_CLIENTS_STAY_TEXT "*", words->rest - strlen(word))) {
		put_key(words, key,
			words->kind->choices ? words->kind->choices[CLIENTS_STAY] : NULL);
		words->rest += strlen(FAULT_CLIENTS_STAY_TEXT) - strlen(word);
	} else {
		char *value = matches("@(after|before)", word) ? next_event(words)
							       : next_word(words, &(bool){false});

		put_key(words, key, value);
		free(value);
	}
	return true;
}

static bool is_amount(const struct fault_kind *kind, const char *word, bool follows_equals)
{
	if (kind->amount == AMOUNT_CHOICE)
		return follows_equals || text_is_among(word, kind->choices);
	return matches("?([+-])+([0-9.])[%a-zA-Z]*", word) ||
	       (follows_equals && matches("?([+-])[0-9.]*", word));
}

/* A report prints a message type, a buggify point or a command before the targets. */
static bool is_name(const struct phrase *words, const char *word, bool follows_equals)
{
	return fault_name_key(words->kind) &&
	       (follows_equals || (!words->target.size && !names_target(word) &&
				   !strpbrk(word, "[+<>") && matches(" [[a-z]*", words->rest)));
}

static void read_word(struct phrase *words, char *word, bool follows_equals)
{
	const struct fault_kind *kind = words->kind;

	if (*word == '@')
		put_times(words, word + 1);
	else if (!follows_equals && read_keyword(words, word))
		return;
	else if (!follows_equals && matches("+([0-9.])?([num])s", word) &&
		 matches(" after *", words->rest))
		put_key(words, "wait", word);
	else if (kind->amount == AMOUNT_PPM && matches("?([+-])+([0-9.])%", word)) {
		char *ppm = text_printf("%.0fppm", strtod(word, NULL) * 1e4);

		put_key(words, kind->amount_key, ppm);
		free(ppm);
	} else if (is_amount(kind, word, follows_equals)) /* That of a pause is its length. */
		put_key(words, kind->amount == AMOUNT_NONE ? "for" : kind->amount_key, word);
	else if (is_name(words, word, follows_equals))
		put_key(words, fault_name_key(kind), word);
	else
		text_add(&words->target, "%s%s", words->target.size ? " " : "", word);
}

/* ---- The fault ------------------------------------------------------------------------------- */

/* Appends the target. A part that is a number stands for that many random nodes. */
static void write_target_text(const char *target, struct text *out)
{
	struct text plain = {};

	text_append(&plain, "", 0);
	for (size_t length; *target; target += length + (target[length] != '\0')) {
		length = strcspn(target, "/|");
		char *part = text_printf("%.*s", (int)length, target);
		const unsigned long count = matches("*( )[1-9]?([0-9])*( )", part)
						    ? strtoul(part, NULL, 10)
						    : 0;

		for (unsigned long i = 0; i < count; i++)
			text_add(&plain, "%s%s", i ? "+" : "", target_names[TARGET_RANDOM]);
		text_add(&plain, "%s%.1s", count ? "" : part, target + length);
		free(part);
	}
	tree_write_text(plain.bytes, out);
	free(plain.bytes);
}

static void put_duration(json_t *keys, const char *key, nanoseconds duration)
{
	struct text text = {};

	write_duration(duration, &text);
	json_object_set_new(keys, key, json_string(text.bytes));
	free(text.bytes);
}

static nanoseconds duration_at(const json_t *keys, const char *key)
{
	nanoseconds duration;

	return parse_duration(json_get_text_or(keys, key, ""), &duration) ? duration : -1;
}

/* Replaces the end by `for`. Returns false if it is invalid. */
static bool resolve_end(json_t *keys, nanoseconds start)
{
	const nanoseconds end = duration_at(keys, "end");

	if (strcmp(json_get_text_or(keys, "end", ""), "end") != 0) {
		if (start < 0 || end <= start || json_object_get(keys, "for"))
			return false;
		put_duration(keys, "for", end - start);
	}
	json_object_del(keys, "end");
	return true;
}

/* Adds the default times. A repeated or triggered fault gets its start from the reader. */
static bool complete_times(const struct phrase *words, struct fault_timing *timing)
{
	json_t *keys = words->keys;
	const bool repeats = json_object_get(keys, "every"),
		   has_start = json_object_get(keys, "at");
	const bool has_trigger = json_object_get(keys, "after") || json_object_get(keys, "before");

	if (!repeats && json_object_get(keys, "until")) {
		json_object_set(keys, "end", json_object_get(keys, "until"));
		json_object_del(keys, "until");
	}
	if (!has_start && !repeats && !has_trigger)
		put_duration(keys, "at", timing->at);
	if (has_start && duration_at(keys, "at") < 0 &&
	    !strchr(json_get_text_or(keys, "at", ""), '('))
		return false;
	if (json_object_get(keys, "end") && !resolve_end(keys, duration_at(keys, "at")))
		return false;
	timing->at = greater(duration_at(keys, "at"), 0);
	if (timing->lasts && (has_start || has_trigger))
		timing->lasts = USUAL_LENGTH;
	if (repeats || !words->kind->lasts)
		timing->lasts = 0;
	return true;
}

static void write_keys(const struct phrase *words, struct text *out)
{
	const struct fault_kind *kind = words->kind;
	const char *target = words->target.bytes;

	/* These options take the forms that users expect of them. */
	if (kind == &fault_kinds[FAULT_PARTITION] && target && strpbrk(target, "<>"))
		kind = &fault_kinds[FAULT_CUT];
	if (kind == &fault_kinds[FAULT_DROP] && !json_object_get(words->keys, "type"))
		kind = &fault_kinds[FAULT_LOSS];
	char *parts = kind == &fault_kinds[FAULT_BRIDGE] && target && !strpbrk(target, "[/|")
			      ? text_printf("%s | minority | rest", target)
			      : NULL;

	if (parts)
		target = parts;
	if (!target)
		target = kind->shape == FAULT_ON_LINKS && !kind->spares_clients
				 ? "all <-> all + clients"
				 : "all";
	text_add(out, "{%s: ", kind->name);
	if (kind->shape == FAULT_ON_PARTS && *target == '[' && !strpbrk(target, "/|"))
		text_add(out, "%s", target);
	else
		write_target_text(target, out);
	for (void *at = json_object_iter(words->keys); at;
	     at = json_object_iter_next(words->keys, at)) {
		const char *key = json_object_iter_key(at);

		text_add(out, ", %s: ", key);
		if (!strcmp(key, "where"))
			write_target_text(json_string_value(json_object_iter_value(at)), out);
		else
			tree_write_text(json_string_value(json_object_iter_value(at)), out);
	}
	text_add(out, "}");
	free(parts);
}

/* Returns the mistake in a target that the reader would not explain, or NULL. */
static const char *check_target(const struct phrase *words)
{
	const char *target = words->target.bytes;
	const bool has_amount = words->kind->amount != AMOUNT_NONE &&
				json_object_get(words->keys, words->kind->amount_key);

	if (!target)
		return has_amount ? NULL
				  : "there is no target; accepted: such as leader, or n1+n2@2s..5s";
	if (matches("*[-<]", target))
		return "the link has no receiver; in a shell, quote it, as in 'leader->rest'";
	if (words->kind->amount != AMOUNT_NONE && words->kind->amount != AMOUNT_CHOICE &&
	    words->kind->amount != AMOUNT_COUNT && !has_amount && matches("+([0-9.])", target))
		return "this number has no unit; accepted: an amount such as 50ms, 5% or 20x, or a "
		       "number of random nodes and an amount, as in 2=50ms";
	return NULL;
}

char *short_fault_text(const char *name, const char *value, struct fault_timing *timing,
		       char complaint[COMPLAINT_MAX])
{
	char *kind = copy_text(name);

	for (char *dash = kind; (dash = strchr(dash, '-'));)
		*dash = '_';
	struct phrase words = {fault_kind_named(kind), value, {}, json_object(), complaint};
	struct text out = {};
	bool follows_equals = false, is_first = true;

	assert(words.kind);
	for (char *word; !*complaint && (word = next_word(&words, &follows_equals));
	     is_first = false) {
		if (!is_first || (strcmp(word, kind) != 0 && strcmp(word, name) != 0))
			read_word(&words, word, follows_equals);
		free(word);
	}
	const bool is_none = matches("@(none|0)", words.target.size ? words.target.bytes : "") ||
			     (words.kind->amount != AMOUNT_NONE &&
			      words.kind->amount != AMOUNT_COUNT &&
			      matches("@(0|0%|0?([num])s|0ppm)",
				      json_get_text_or(words.keys, words.kind->amount_key, "")));
	const bool is_open = !strcmp(json_get_text_or(words.keys, "end", ""), "end");

	if (!*complaint && !is_none && check_target(&words))
		snprintf(complaint, COMPLAINT_MAX, "%s", check_target(&words));
	if (!*complaint && !complete_times(&words, timing))
		snprintf(
			complaint, COMPLAINT_MAX,
			"invalid time; accepted: a start (@2s), a start and a later end (@2s..5s), "
			"or @2s..end");
	if (json_object_get(words.keys, "for"))
		timing->lasts = greater(duration_at(words.keys, "for"), 0);
	else if (is_open)
		timing->lasts = 0;
	else if (timing->lasts)
		put_duration(words.keys, "for", timing->lasts);
	if (!*complaint && !is_none)
		write_keys(&words, &out);
	json_decref(words.keys);
	free(words.target.bytes);
	free(kind);
	return out.bytes;
}

/* The keys `after`, `before` and `until`: `rare`, `restart`, `sent RequestVote` and so on. */
#include "sim/code/code.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/names.h"
#include "sim/server_config/file_pattern.h"
#include "sim/server_config/names.h"
#include "sim/world/guard/contract.h"
#include "sim/world/trace/observations.h"

#include <stdlib.h>
#include <string.h>

/* The name of one type of event in the protocol, or NULL if it has no such type. */
static const char *event_name(const struct protocol *protocol, enum trigger_kind kind,
			      unsigned type)
{
	if (kind != TRIGGER_OBSERVED)
		return trigger_type_name(protocol, kind, type);
	const bool occurs = type == SAW_LEADER_ELECTED
				    ? protocol_has_leader(protocol)
				    : observation_exists(type) && protocol_observes(protocol, type);

	return occurs ? observation_names[type] + strlen("SAW_") : NULL;
}

/* Returns the index of the first word in `names`, or `count`. Sets `rest` to the other words. */
static unsigned split_word(const char *text, const char *const *names, unsigned count,
			   const char **rest)
{
	size_t length = strcspn(text, " ");
	unsigned i = 0;

	while (i < count && (strncmp(names[i], text, length) != 0 || names[i][length] != '\0'))
		i++;
	*rest = text + length + strspn(text + length, " ");
	return i;
}

static enum trigger_kind split_kind(const char *text, const char **rest)
{
	return (enum trigger_kind)split_word(text, trigger_names, TRIGGER_KINDS, rest);
}

/* Finds the named event in every group. */
static bool find_types(const struct scenario *scenario, const char *wanted, struct trigger *trigger)
{
	for (unsigned group = 0; group < scenario->group_count; group++) {
		const struct protocol *protocol = scenario->groups[group].protocol;

		if (!protocol)
			return true; /* The reader has reported that error. */
		const char *current = regression_current_name(scenario, group, trigger->kind,
							      wanted);

		for (unsigned type = 0; type < TRIGGER_TYPES; type++) {
			const char *name = event_name(protocol, trigger->kind, type);

			if (name && strcmp(name, current) == 0) {
				trigger->name = name;
				trigger->types[group] |= (uint64_t)1 << type;
			}
		}
	}
	return trigger->name != NULL;
}

/* Returns how many of `point_call_names` a trigger of this kind accepts. */
static unsigned count_calls(enum trigger_kind kind)
{
	assert(trigger_kind_is_call(kind));
	return kind == TRIGGER_CALL ? (unsigned)POINT_CALLS : (unsigned)FILE_OPERATIONS;
}

/* Returns the system call that the first word names, or NULL. Sets `rest` to the other words. */
static const char *split_call(enum trigger_kind kind, const char *text, const char **rest)
{
	unsigned call = split_word(text, point_call_names, count_calls(kind), rest);

	return call < count_calls(kind) ? point_call_names[call] : NULL;
}

/* The smallest match omits each `*`, but has no leading zero. */
static bool can_match_port(const char *pattern)
{
	unsigned least = pattern[strspn(pattern, "*")] == '0';

	if (*pattern == '0' || pattern[strspn(pattern, "0123456789*")])
		return false;
	for (; *pattern && least <= UINT16_MAX; pattern++)
		if (*pattern != '*')
			least = 10 * least + (unsigned)(*pattern - '0');
	return least <= UINT16_MAX;
}

/* Returns whether the text is a socket call with a pattern that matches no port. */
static bool has_bad_port(const char *text)
{
	const char *rest;
	const unsigned call = split_word(text, point_call_names, POINT_CALLS, &rest);

	return call >= SOCKET_CONNECT && call < POINT_CALLS && !can_match_port(rest);
}

/* This is no error, because a file can have a number as its name. */
static void warn_of_port_as_file(struct reading *reading, const struct node *node,
				 const struct trigger *trigger)
{
	const bool writes = trigger->name == point_call_names[FILE_WRITE];
	const bool reads = trigger->name == point_call_names[FILE_READ];
	const char *pattern = trigger->pattern;
	const bool is_port = *pattern && !strchr(pattern, '*') && can_match_port(pattern);

	if (trigger->kind == TRIGGER_CALL && (writes || reads) && is_port)
		warn_of(reading, node, "\"%s\" matches only a file; for a port, use \"call %s %s\"",
			node->text, writes ? "send" : "recv", pattern);
}

static bool is_pattern(const char *text)
{
	size_t size = strlen(text);

	for (size_t i = 0; i < size; i++)
		if ((unsigned char)text[i] < ' ' || text[i] == '\x7f')
			return false;
	return size < POINT_TEXT_MAX;
}

/* Accepts FUNCTION, FUNCTION@KIND with an ordinal, or any number of words @KIND and @rare. */
static bool is_site(const char *text)
{
	static const char *const rare[] = {"@rare"};
	const char *at = text + strcspn(text, "@ ");

	if (at == text)
		while (*at && (split_word(at, site_kind_names, SITE_KINDS, &text) < SITE_KINDS ||
			       split_word(at, rare, 1, &text) == 0))
			at = text;
	else
		for (unsigned kind = 0; kind < SITE_KINDS; kind++) {
			size_t size = strlen(site_kind_names[kind]);

			if (strncmp(at, site_kind_names[kind], size) == 0)
				return at[size] && !at[size + strspn(at + size, "0123456789")];
		}
	return !*at;
}

static bool find_point(const struct scenario *scenario, const char *rest, struct trigger *trigger)
{
	if (trigger->kind == TRIGGER_CALL && has_bad_port(rest))
		return false;
	if (trigger_kind_is_call(trigger->kind))
		trigger->name = split_call(trigger->kind, rest, &rest);
	if (!scenario->traits.threads || !is_pattern(rest))
		return false;
	memcpy(trigger->pattern, rest, strlen(rest));
	if (trigger->kind == TRIGGER_SITE || trigger->kind == TRIGGER_STALLED)
		return trigger->kind == TRIGGER_STALLED || is_site(rest);
	return trigger_kind_is_call(trigger->kind) ? trigger->name && file_pattern_can_match(rest)
						   : *rest != '\0';
}

bool trigger_parse(const struct scenario *scenario, const char *text, struct trigger *trigger)
{
	const char *rest;
	struct trigger parsed = {.kind = split_kind(text, &rest)};

	if (parsed.kind == TRIGGER_KINDS)
		return false;
	if (trigger_is_server_point(&parsed) ? !find_point(scenario, rest, &parsed)
					     : *rest && !find_types(scenario, rest, &parsed))
		return false;
	*trigger = parsed;
	return true;
}

static unsigned add_name(const char **names, unsigned count, const char *name)
{
	for (unsigned i = 0; i < count; i++)
		if (strcmp(names[i], name) == 0)
			return count;
	names[count] = name;
	return count + 1;
}

/* `node` is a copy whose text is the unknown name. */
static void refuse_event_name(struct reading *reading, const struct key *key,
			      const struct node *node, enum trigger_kind kind)
{
	const struct scenario *scenario = reading->scenario;
	const char *names[GROUPS_MAX * TRIGGER_TYPES];
	unsigned count = 0;

	for (unsigned group = 0; group < scenario->group_count; group++)
		for (unsigned type = 0; type < TRIGGER_TYPES; type++) {
			const char *name = event_name(scenario->groups[group].protocol, kind, type);

			if (name)
				count = add_name(names, count, name);
		}
	if (count)
		refuse_name(reading, "event name", node, names, count);
	else
		refuse(reading, node,
		       "%s: this cluster has no named \"%s\" events; remove the name", key->name,
		       trigger_names[kind]);
}

/* `word` is a copy whose text, which this function may change, follows the kind. */
static void refuse_point(struct reading *reading, const struct key *key, struct node *word,
			 enum trigger_kind kind)
{
	const char *rest;

	if (!reading->scenario->traits.threads) {
		refuse(reading, word,
		       "%s: only unmodified servers have \"%s\" events; accepted: an event such as "
		       "sent TYPE or reached NAME",
		       key->name, trigger_names[kind]);
	} else if (trigger_kind_is_call(kind) && !split_call(kind, word->text, &rest)) {
		word->text[strcspn(word->text, " ")] = '\0';
		refuse_name(reading, "system call", word, point_call_names, count_calls(kind));
	} else if (kind == TRIGGER_CALL && has_bad_port(word->text)) {
		refuse(reading, word,
		       "%s: invalid port; accepted: the listener's port, such as 2380 or 23*",
		       key->name);
	} else if (trigger_kind_is_call(kind) && is_pattern(rest)) {
		refuse(reading, word, FILE_PATTERN_ERROR, key->name, rest);
	} else if (kind == TRIGGER_SITE) {
		refuse(reading, word,
		       "%s: invalid site; accepted: a function, a site such as main.propose@lock2, "
		       "or any of @lock @unlock @atomic @store @rare",
		       key->name);
	} else {
		refuse(reading, word,
		       "%s: the pattern is missing or invalid; accepted: 1 to %d bytes without "
		       "control characters, in which * stands for any text",
		       key->name, POINT_TEXT_MAX - 1);
	}
}

/* Suggests "sent TYPE" if the text spells a message type. Returns whether it does. */
static bool refuse_bare_message(struct reading *reading, const struct key *key,
				const struct node *node)
{
	const struct protocol *protocol = asked_group(reading->scenario)->protocol;
	const char *names[TRIGGER_TYPES];
	unsigned count = 0;

	for (unsigned type = 0; protocol && type < TRIGGER_TYPES; type++)
		if (event_name(protocol, TRIGGER_SENT, type))
			names[count++] = event_name(protocol, TRIGGER_SENT, type);
	const size_t found = spelling_find_name(node->text, names, count);

	if (found >= count)
		return false;
	refuse(reading, node, "%s: a message is no event; accepted: sent %s, received %s",
	       key->name, names[found], names[found]);
	return true;
}

/* Explains why trigger_parse() has failed. */
static void refuse_trigger(struct reading *reading, const struct key *key, const struct node *node)
{
	const char *rest;
	enum trigger_kind kind = split_kind(node->text, &rest);
	struct node word = *node;

	if (kind == TRIGGER_KINDS && refuse_bare_message(reading, key, node))
		return;
	word.text = copy_text(kind == TRIGGER_KINDS ? node->text : rest);
	if (kind == TRIGGER_KINDS) {
		word.text[strcspn(word.text, " ")] = '\0';
		refuse_name(reading, "event", &word, trigger_names, TRIGGER_KINDS);
	} else if (kind >= TRIGGER_CALL) {
		refuse_point(reading, key, &word, kind);
	} else {
		refuse_event_name(reading, key, &word, kind);
	}
	free(word.text);
}

static bool is_before(const struct key *key)
{
	return strcmp(key->name, "before") == 0;
}

/* `after` and `before` share their storage. */
bool read_trigger(struct reading *reading, const struct key *key, const struct node *node,
		  void *base)
{
	struct trigger trigger, *stored = (void *)((char *)base + key->offset);

	if (!expect_like(reading, key->name, node, NODE_TEXT, value_types[key->type].accepts))
		return false;
	if (!trigger_parse(reading->scenario, node->text, &trigger)) {
		refuse_trigger(reading, key, node);
		return false;
	}
	if (trigger.kind == TRIGGER_NONE)
		return true;
	if (key->section == IN_FAULT && !trigger_is_server_point(&trigger) &&
	    (is_before(key) || !trigger_is_named_event(&trigger))) {
		refuse(reading, node,
		       "%s: a listed fault cannot wait for \"%s\"; accepted: call NAME or logged "
		       "PATTERN for a server, a named event in \"after\", or this event in a "
		       "nemesis",
		       key->name, node->text);
		return false;
	}
	trigger.before = is_before(key);
	if (trigger.before && !trigger_allows_before(&trigger)) {
		refuse(reading, node,
		       "before: a fault cannot precede \"%s\", because that event is not known in "
		       "advance; accepted: %s",
		       node->text,
		       trigger.kind == TRIGGER_CALL ? "this call in \"after\""
						    : "received TYPE, or call NAME for a server");
		return false;
	}
	if (stored->kind && stored->before != trigger.before) {
		refuse(reading, node,
		       "\"before\" cannot be combined with \"after\"; remove one of them");
		return false;
	}
	warn_of_port_as_file(reading, node, &trigger);
	*stored = trigger;
	return true;
}

void emit_trigger(const struct writing *to, struct text *out)
{
	const struct trigger *trigger = (const void *)((const char *)to->base + to->key->offset);
	const struct key as_text = {.section = to->key->section, .type = TYPE_TEXT};
	struct text text = {0};

	if (trigger->kind == TRIGGER_NONE || trigger->before != is_before(to->key))
		return;
	text_add(&text, "%s", trigger_names[trigger->kind]);
	if (trigger->name)
		text_add(&text, " %s", trigger->name);
	if (*trigger->pattern)
		text_add(&text, " %s", trigger->pattern);
	write_text(&as_text, (const void *)&text.bytes, out);
	free(text.bytes);
}

json_t *schema_of_trigger(const struct key *key)
{
	struct text pattern = {0};

	(void)key;
	for (unsigned kind = 0; kind < TRIGGER_KINDS; kind++)
		text_add(&pattern, "%s%s", kind ? "|" : "^(", trigger_names[kind]);
	text_add(&pattern, ")( .*)?$");
	json_t *rules = json_pack("{s:s, s:s}", "type", "string", "pattern", pattern.bytes);

	free(pattern.bytes);
	return rules;
}

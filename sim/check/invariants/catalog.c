/* See catalog.h. */
#include "sim/check/invariants/catalog.h"

#include <ctype.h>
#include <stdarg.h>

#include "sim/world/reports.h"
#include "sim/world/trace/observations.h"

enum { NAME_LENGTH_MAX = 40, SUMMARY_LENGTH_MAX = 400 };

#define LOWER_CASE "abcdefghijklmnopqrstuvwxyz"
#define UPPER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define DIGITS     "0123456789"

/* Finding IDs and `violation: {of: ...}` use these words in place of a checker. */
static const char reserved_names[] = "unknown died availability recovers latency elections";

/* Always returns false. */
static bool refuse(char *why, const char *format, ...) printf_like(2, 3);
static bool refuse(char *why, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(why, CONTRACT_WHY_MAX, format, arguments);
	va_end(arguments);
	return false;
}

/* ---- Lists of names -------------------------------------------------------------------------- */

/* Advances `*word` beyond its first `length` bytes to the next word. Returns that word's length, or
 * 0 at the end. */
static size_t next_word(const char **word, size_t length)
{
	if (!*word)
		return 0;
	*word += length;
	*word += strspn(*word, " ");
	return strcspn(*word, " ");
}

static bool word_is(const char *word, size_t length, const char *name)
{
	return strncmp(word, name, length) == 0 && !name[length];
}

bool invariants_list_has(const char *list, const char *name)
{
	for (size_t length = 0; (length = next_word(&list, length));)
		if (word_is(list, length, name))
			return true;
	return false;
}

size_t invariants_list_length(const char *list)
{
	size_t count = 0;

	for (size_t length = 0; (length = next_word(&list, length));)
		count++;
	return count;
}

/* ---- Event types ----------------------------------------------------------------------------- */

static const struct invariant_event_type *observation_type(unsigned observation)
{
	static struct invariant_event_type types[OBSERVATION_COUNT];
	static char names[OBSERVATION_COUNT][NAME_LENGTH_MAX + 1];

	if (!observation_exists(observation))
		return NULL;
	if (!types[observation].name) {
		for (size_t i = 0; i < NAME_LENGTH_MAX && observation_names[observation][i]; i++)
			names[observation][i] = (char)tolower(observation_names[observation][i]);
		types[observation] = (struct invariant_event_type){.name = names[observation],
								   .fields = {"a", "b", "c"}};
	}
	return &types[observation];
}

static const struct invariant_event_type *delivery_type(const struct protocol *protocol,
							unsigned index)
{
	static struct invariant_event_type type;
	static char name[SUMMARY_LENGTH_MAX];

	for (unsigned i = 0; i <= index; i++)
		if (!protocol->messages || !protocol->messages[i].name)
			return NULL;
	const struct field *field = protocol->messages[index].fields;

	snprintf(name, sizeof(name), REPORT_DELIVERY_PREFIX "%s", protocol->messages[index].name);
	for (char *space = name; (space = strchr(space, ' '));)
		*space = '_';
	type = (struct invariant_event_type){.name = name, .fields = {"from"}};
	for (unsigned i = 1; i < INVARIANT_FIELDS_MAX && field && field->name; i++, field++)
		type.fields[i] = field->name;
	return &type;
}

const struct invariant_event_type *invariants_event_type(const struct protocol *protocol,
							 unsigned type)
{
	static const struct invariant_event_type node_types[] = {
		{.name = "node_booted", .fields = {"reason"}},
		{.name = "node_crashed"},
		{.name = "node_applied", .fields = {"index", "request"}},
	};

	if (type >= INVARIANT_DELIVERED)
		return delivery_type(protocol, type - INVARIANT_DELIVERED);
	if (type >= INVARIANT_SAW)
		return observation_type(type - INVARIANT_SAW);
	if (type >= INVARIANT_NODE_BOOTED)
		return type <= INVARIANT_NODE_APPLIED ? &node_types[type - INVARIANT_NODE_BOOTED]
						      : NULL;
	for (unsigned i = 0; protocol->events && protocol->events[i].name; i++)
		if (i == type)
			return &protocol->events[i];
	return NULL;
}

/* Returns the first type of that name from `first` on, or INVARIANT_TYPE_LIMIT. A protocol's own
 * events precede the built-in ones. */
static unsigned type_named(const struct protocol *protocol, unsigned first, const char *word,
			   size_t length)
{
	for (unsigned type = first; type < INVARIANT_TYPE_LIMIT; type++) {
		const struct invariant_event_type *found = invariants_event_type(protocol, type);

		if (found && word_is(word, length, found->name))
			return type;
	}
	return INVARIANT_TYPE_LIMIT;
}

static bool is_own_event(const struct protocol *protocol, const char *word, size_t length)
{
	for (unsigned i = 0; protocol->events && protocol->events[i].name; i++)
		if (word_is(word, length, protocol->events[i].name))
			return true;
	return false;
}

bool invariants_receives(const struct invariant *invariant, const struct protocol *protocol,
			 unsigned type)
{
	/* Each run asks for every type, and the names of deliveries are costly to build. */
	if (type >= INVARIANT_DELIVERED &&
	    !(invariant->events && strstr(invariant->events, REPORT_DELIVERY_PREFIX)))
		return false;
	const struct invariant_event_type *found = invariants_event_type(protocol, type);

	if (!found || !invariant->on_event)
		return false;
	/* The name of a protocol's own event never selects a built-in one. */
	if (type >= INVARIANT_NODE_BOOTED &&
	    is_own_event(protocol, found->name, strlen(found->name)))
		return false;
	return invariant->events ? invariants_list_has(invariant->events, found->name)
				 : type < INVARIANT_EVENT_TYPES_MAX;
}

/* ---- Validation ------------------------------------------------------------------------------ */

static bool is_name(const char *name, const char *characters)
{
	return isalpha((unsigned char)name[0]) && !name[strspn(name, characters)] &&
	       strlen(name) <= NAME_LENGTH_MAX;
}

static bool event_name_is_valid(const char *name, char *why)
{
	return is_name(name, LOWER_CASE UPPER_CASE DIGITS "_-") ||
	       refuse(why,
		      "invalid event or field name \"%.60s\"; accepted: up to %d letters, digits, "
		      "- and _, starting with a letter",
		      name, NAME_LENGTH_MAX);
}

static bool events_are_valid(const struct protocol *protocol, char *why)
{
	for (unsigned i = 0; protocol->events && protocol->events[i].name; i++) {
		const struct invariant_event_type *type = &protocol->events[i];

		if (i == INVARIANT_EVENT_TYPES_MAX)
			return refuse(why, "more than %d event types", INVARIANT_EVENT_TYPES_MAX);
		if (!event_name_is_valid(type->name, why))
			return false;
		for (unsigned field = 0; field < report_field_count(type); field++)
			if (!event_name_is_valid(type->fields[field], why))
				return false;
		if (type_named(protocol, 0, type->name, strlen(type->name)) != i)
			return refuse(why, "the event name %s is used twice", type->name);
	}
	return true;
}

static enum invariant_kind kind_of_checker(const struct judge_kind *checker)
{
	if (checker->sometimes)
		return INVARIANT_SOMETIMES;
	return checker->part_of == PART_OF_LIVE ? INVARIANT_EVENTUALLY : INVARIANT_ALWAYS;
}

static bool name_is_valid(const struct invariant *invariant, char *why)
{
	const char *name = invariant->name;
	unsigned checker = judge_named(name, strlen(name));

	if (!is_name(name, LOWER_CASE DIGITS "-"))
		return refuse(why,
			      "invalid invariant name \"%.60s\"; accepted: up to %d lower-case "
			      "letters, digits and hyphens, starting with a letter",
			      name, NAME_LENGTH_MAX);
	if (checker < JUDGES_BUILTIN || invariants_list_has(reserved_names, name))
		return refuse(why, "the invariant name %s is built in; choose another name", name);
	if (checker < JUDGES && kind_of_checker(&judges[checker]) != invariant->kind)
		return refuse(why, "an invariant named %s is already loaded with another kind",
			      name);
	return true;
}

static bool summary_is_valid(const char *summary)
{
	if (!summary || !summary[0] || strlen(summary) > SUMMARY_LENGTH_MAX)
		return false;
	while (*summary && !iscntrl((unsigned char)*summary))
		summary++;
	return !*summary;
}

static bool subscription_is_valid(const struct invariant *invariant,
				  const struct protocol *protocol, char *why)
{
	const char *word = invariant->events;
	bool receives = false;

	for (size_t length = 0; (length = next_word(&word, length));)
		if (type_named(protocol, 0, word, length) == INVARIANT_TYPE_LIMIT)
			return refuse(
				why,
				"invariant %s lists the unknown event \"%.*s\"; accepted: the "
				"events of %.40s, node_booted, node_crashed, node_applied, "
				"observations such as saw_voted, and delivered_MESSAGE",
				invariant->name,
				length < NAME_LENGTH_MAX ? (int)length : NAME_LENGTH_MAX, word,
				protocol->name);
	for (unsigned type = 0; type < INVARIANT_TYPE_LIMIT; type++)
		receives |= invariants_receives(invariant, protocol, type);
	if (invariant->on_event && !receives)
		return refuse(why,
			      "invariant %s would receive no event; declare event types in the "
			      "protocol, or list built-in ones in the invariant's `events`",
			      invariant->name);
	return invariant->on_event || !invariant->events ||
	       refuse(why, "invariant %s lists `events`, but has no `on_event`", invariant->name);
}

/* An invariant from another plug-in may mean the built-in event, and would then check nothing. */
static bool subscription_is_clear(const struct invariant *invariant,
				  const struct protocol *protocol, char *why)
{
	const char *word = invariant->events;

	for (size_t length = 0; (length = next_word(&word, length));)
		if (is_own_event(protocol, word, length) &&
		    type_named(protocol, INVARIANT_NODE_BOOTED, word, length) <
			    INVARIANT_TYPE_LIMIT)
			return refuse(why,
				      "invariant %s lists %.*s, which is both a built-in event and "
				      "one of %.40s; rename the protocol's event",
				      invariant->name, (int)length, word, protocol->name);
	return true;
}

static bool invariant_is_valid(const struct invariant *invariant, const struct protocol *protocol,
			       char *why)
{
	const char *name = invariant->name;

	if (!name_is_valid(invariant, why))
		return false;
	if ((unsigned)invariant->kind > INVARIANT_SOMETIMES)
		return refuse(why, "invariant %s has an unknown `kind`", name);
	if (!summary_is_valid(invariant->summary))
		return refuse(why, "invariant %s needs a `summary`: one line of 1 to %d bytes",
			      name, SUMMARY_LENGTH_MAX);
	if (!invariant->check && invariant->kind == INVARIANT_EVENTUALLY)
		return refuse(why, "invariant %s is INVARIANT_EVENTUALLY, so it needs `check`",
			      name);
	if (!invariant->check && !invariant->on_event)
		return refuse(why, "invariant %s needs `on_event` or `check`", name);
	if (invariant->state_size > MEMORY_MAX)
		return refuse(why, "the state of invariant %s exceeds %d MiB", name,
			      MEMORY_MAX >> 20);
	return subscription_is_valid(invariant, protocol, why);
}

bool invariants_validate(const struct invariant *invariants, const struct protocol *protocol,
			 char *why)
{
	unsigned checkers = judge_count;

	if (!events_are_valid(protocol, why))
		return false;
	for (const struct invariant *each = invariants; each && each->name; each++) {
		if (!invariant_is_valid(each, protocol, why) ||
		    (invariants != protocol->invariants &&
		     !subscription_is_clear(each, protocol, why)))
			return false;
		for (const struct invariant *other = invariants; other != each; other++)
			if (strcmp(other->name, each->name) == 0)
				return refuse(why, "two invariants are named %s", each->name);
		checkers += judge_named(each->name, strlen(each->name)) == JUDGES;
		if (checkers > JUDGES)
			return refuse(why, "more than %d custom invariants are loaded",
				      CUSTOM_CHECKERS_MAX);
	}
	return true;
}

/* ---- Checkers -------------------------------------------------------------------------------- */

void invariants_register(const struct invariant *invariants, const char *source)
{
	static const enum checker_part parts[] = {[INVARIANT_ALWAYS] = PART_OF_SAFE,
						  [INVARIANT_EVENTUALLY] = PART_OF_LIVE,
						  [INVARIANT_SOMETIMES] = PART_OF_NOTHING};

	for (const struct invariant *each = invariants; each && each->name; each++) {
		bool eventually = each->kind == INVARIANT_EVENTUALLY;
		bool sometimes = each->kind == INVARIANT_SOMETIMES;

		if (judge_named(each->name, strlen(each->name)) < JUDGES)
			continue;
		judge_add(&(struct judge_kind){
			.name = each->name,
			.rule = each->summary,
			.source = source,
			.part_of = parts[each->kind],
			.excused_by = EXCUSED_BY_ANY_FAULT,
			.depends_on_timing = eventually,
			.needs_whole_run = eventually,
			.unexercised = sometimes    ? "its condition was never true"
				       : eventually ? "the run ended before the cluster settled"
						    : "the invariant made no assertion",
			.sometimes = sometimes,
		});
	}
}

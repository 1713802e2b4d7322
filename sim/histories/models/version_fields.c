/* See version_fields.h. Case and punctuation in names do not matter. */
#include "sim/histories/models/version_fields.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/histories/record_fields.h"

/* Splits a name into a prefix, which may set `role`, and a kind. Overwrites `plain`. */
static bool parse_name(char *plain, enum version_role *role, enum version_kind *kind)
{
	static const struct {
		const char *suffix;
		enum version_kind kind;
	} suffixes[] = {{"modrevision", KIND_MOD_REVISION}, {"modrev", KIND_MOD_REVISION},
			{"revision", KIND_REVISION},        {"rev", KIND_REVISION},
			{"version", KIND_VERSION},          {"ver", KIND_VERSION}};
	static const char *const conditions[] = {"expected", "expect", "if", "in", "input", NULL};
	static const char *const results[] = {"new", "out", "output", "result", "returned", NULL};
	const size_t length = strlen(plain);

	for (size_t i = 0; i < sizeof(suffixes) / sizeof(suffixes[0]); i++) {
		const size_t size = strlen(suffixes[i].suffix);

		if (size > length || strcmp(plain + length - size, suffixes[i].suffix) != 0)
			continue;
		plain[length - size] = '\0';
		*kind = suffixes[i].kind;
		if (text_is_among(plain, conditions))
			*role = ROLE_CONDITION;
		else if (text_is_among(plain, results))
			*role = ROLE_RESULT;
		else
			return !plain[0];
		return true;
	}
	return false;
}

bool version_field_named(const struct datum *name)
{
	char plain[RECORD_NAME_MAX];
	enum version_role role;
	enum version_kind kind;

	record_plain_name(name, plain);
	return parse_name(plain, &role, &kind);
}

enum version_reply version_reply_named(const struct datum *word)
{
	static const char *const mismatches[] = {"errversion", "versionmismatch",
						 "revisionmismatch", "badversion", NULL};
	char plain[RECORD_NAME_MAX];

	record_plain_name(word, plain);
	if (text_is_among(plain, mismatches))
		return REPLY_MISMATCH;
	if (!strcmp(plain, "errnokey"))
		return REPLY_NO_KEY;
	return strcmp(plain, "errmaybe") != 0 ? REPLY_NONE : REPLY_MAYBE;
}

/* Returns 1 + a non-negative integer, which may be quoted or end in ".0"; otherwise 0. */
static uint64_t parse_version(const struct datum *value, bool *malformed)
{
	char text[RECORD_NAME_MAX], *end;

	if (value->kind == DATUM_NUMBER)
		return value->number < 0 ? 0 : (uint64_t)value->number + 1;
	datum_name(value, text, sizeof(text));
	const char *digits = text + strspn(text, "\" \t\r\n,");

	errno = 0;
	long long number = strtoll(digits, &end, 10);

	if (end == digits || number < 0)
		return 0;
	end += strncmp(end, ".0", 2) == 0 ? 2 : 0;
	if (!errno && !end[strspn(end, "\" ")])
		return (uint64_t)number + 1;
	*malformed = true;
	return 0;
}

bool version_fields_take(struct version_fields *fields, const struct datum *name,
			 const struct datum *value, enum version_role role)
{
	static const char *const outcomes[] = {"err",    "error",   "status", "result",
					       "output", "outcome", NULL};
	char plain[RECORD_NAME_MAX];
	enum version_kind kind;

	record_plain_name(name, plain);
	if (text_is_among(plain, outcomes)) {
		const enum version_reply reply = version_reply_named(value);

		fields->reply = reply ? reply : fields->reply;
		return reply != REPLY_NONE;
	}
	if (!strcmp(plain, "succeeded") &&
	    (value->kind == DATUM_FALSE || datum_says(value, "false"))) {
		fields->reply = REPLY_MISMATCH; /* The comparison of an etcd transaction failed. */
		return true;
	}
	if (!parse_name(plain, &role, &kind))
		return false;
	const uint64_t number = parse_version(value, &fields->malformed);

	if (number)
		fields->numbers[role][kind] = number;
	return number != 0;
}

bool version_fields_take_all(struct version_fields *fields, const struct datum *map,
			     enum version_role role)
{
	bool found = false;

	for (uint32_t i = 0; map->kind == DATUM_MAP && i + 1 < map->size; i += 2)
		found |= version_fields_take(fields, &map->items[i], &map->items[i + 1], role);
	return found;
}

void version_fields_assign(struct version_fields *fields, enum version_role role)
{
	for (unsigned kind = 0; kind < VERSION_KINDS; kind++) {
		const uint64_t number = fields->numbers[ROLE_EITHER][kind];

		fields->numbers[ROLE_EITHER][kind] = 0;
		if (!fields->numbers[role][kind])
			fields->numbers[role][kind] = number;
	}
}

void version_fields_merge(struct version_fields *fields, const struct version_fields *more)
{
	for (unsigned role = 0; role < VERSION_ROLES; role++)
		for (unsigned kind = 0; kind < VERSION_KINDS; kind++)
			if (more->numbers[role][kind])
				fields->numbers[role][kind] = more->numbers[role][kind];
	fields->malformed |= more->malformed;
	fields->reply = more->reply ? more->reply : fields->reply;
}

struct version_fields *version_fields_ensure(struct version_fields **fields, struct pool *pool)
{
	if (!*fields)
		*fields = memset(pool_take(pool, sizeof(**fields)), 0, sizeof(**fields));
	return *fields;
}

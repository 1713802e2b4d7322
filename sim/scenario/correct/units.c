/* Corrects single values: adds a missing unit, and rewrites ranges, choices and targets. */
#include "sim/scenario/correct/correct.h"

#include <fnmatch.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/yaml/suggest.h"

#define DIGITS "0123456789"

/* Returns whether value_read() takes this type, and allocates nothing for it. */
static bool is_plain_type(enum type type)
{
	return type < TYPE_NAME || type == TYPE_RATE_CURVE;
}

static bool is_valid_value(const struct key *key, const char *text)
{
	struct distribution largest_value = {0};
	struct key alone = *key;

	alone.offset = 0;
	alone.type = key->type == TYPE_RATE_CURVE ? TYPE_RATE : key->type;
	return !value_read(&alone, text, &largest_value);
}

/* Delays and large numbers are in milliseconds. The schedule of a run is in seconds. */
static const char *likely_time_unit(const struct key *key, double number)
{
	constexpr int SECONDS_MAX = 99;

	if (key->section == IN_RUN)
		return "s";
	if ((key->section >= IN_NETWORK && key->section <= IN_NODE_PROCESS) ||
	    key->section == IN_LATENCY || !strcmp(key->name, "by") ||
	    (key->fallback && (strstr(key->fallback, "ms") || strstr(key->fallback, "us"))))
		return "ms";
	return number > SECONDS_MAX ? "ms" : "s";
}

static char *add_unit(const struct key *key, const char *text, enum number_reading reading)
{
	const double number = strtod(text, NULL);

	switch (key->type) {
	case TYPE_PROBABILITY:
	case TYPE_OPTIONAL_PROBABILITY:
	case TYPE_PERCENT:
		return text_printf("%.10g%%",
				   reading == AS_FRACTION && number <= 1 && strchr(text, '.')
					   ? number * 100
					   : number);
	case TYPE_DURATION:
	case TYPE_RANGE:
	case TYPE_DISTRIBUTION:
	case TYPE_OFFSET: return text_printf("%s%s", text, likely_time_unit(key, number));
	case TYPE_RATE:
	case TYPE_POINT_RATE:
	case TYPE_RATE_CURVE: return text_printf("%s/s", text);
	case TYPE_PPM: return text_printf("%sppm", text);
	case TYPE_BYTES: return text_printf("%sB", text);
	case TYPE_SKEW: return text_printf("zipf(%s)", text);
	default: return NULL;
	}
}

/* Rewrites 10-50ms or 10ms..50ms in the syntax of the key's type. */
static char *rewrite_range(const struct key *key, const char *text)
{
	const char *middle = strstr(text, "..") ? strstr(text, "..") : strchr(text, '-');

	if (!middle || middle == text)
		return NULL;
	const char *last = middle + (*middle == '-' ? 1 : 2);
	const char *unit = strchr(DIGITS, middle[-1]) ? last + strspn(last, DIGITS ".") : "";

	return text_printf(key->type == TYPE_DISTRIBUTION ? "uniform(%.*s%s, %s)" : "%.*s%s..%s",
			   (int)(middle - text), text, unit, last);
}

char *correct_value(const struct key *key, const char *text, enum number_reading reading)
{
	const char *names[CHOICES_MAX];
	char *corrected;

	if (!*text || !is_plain_type(key->type) || is_valid_value(key, text))
		return NULL;
	const char *choice = did_you_mean(text, names, value_choices(key, names, CHOICES_MAX));

	/* A limit needs no comparison. The opposite comparison stays an error. */
	const char *limit = text + strspn(text, strcmp(key->name, "min") ? "<= " : ">= ");

	if (limit != text)
		return is_valid_value(key, limit) ? copy_text(limit)
						  : correct_value(key, limit, reading);
	if (choice)
		corrected = copy_text(choice);
	else if (!text[strspn(text, DIGITS ".")] && strchr(text, '.') == strrchr(text, '.') &&
		 strpbrk(text, DIGITS))
		corrected = add_unit(key, text, reading);
	else
		corrected = rewrite_range(key, text);
	if (corrected && is_valid_value(key, corrected))
		return corrected;
	free(corrected);
	return NULL;
}

char *correct_fixed_range(const struct key *key, const char *text)
{
	struct text range = {0};
	nanoseconds time;

	if (key->type != TYPE_RANGE || !key->fallback || !strstr(key->fallback, "..") ||
	    !parse_duration(text, &time) || !time || ckd_add(&time, time, time))
		return NULL;
	text_add(&range, "%s..", text);
	write_duration(time, &range);
	return range.bytes;
}

char *correct_mix(const char *name, const char *value, enum number_reading reading)
{
	if (fnmatch("@(read|write)?(s|[-_]@(ratio|fraction|percent*))", name, FNM_EXTMATCH) != 0)
		return NULL;
	char *corrected = correct_value(key_named(IN_DEFAULT_LINK, "loss"), value, reading), *unit;
	const double given = strtod(corrected ? corrected : value, &unit);
	const double reads = name[0] == 'r' ? given : 100 - given;
	const bool is_valid = *unit == '%' && given >= 0 && given <= 100;

	free(corrected);
	return is_valid ? text_printf("{get: %g%%, put: %g%%}", reads, 100 - reads) : NULL;
}

bool correct_suits(const struct key *key, const struct node *value)
{
	if (value->kind != NODE_TEXT)
		return key->type >= TYPE_SECTION && key->type != TYPE_RATE_CURVE;
	if (!is_plain_type(key->type))
		return key->type != TYPE_SECTION &&
		       (key->type == TYPE_PROTOCOL || !strchr(DIGITS, value->text[0]));
	char *corrected = correct_value(key, value->text, AS_FRACTION);
	const bool suits = corrected || is_valid_value(key, value->text);

	free(corrected);
	return suits;
}

char *correct_target(const char *text)
{
	const char *number = text + (strncmp(text, "node", 4) == 0 ? 4 : 0);

	if (names_target(text))
		return NULL;
	if (*number > '0' && !number[strspn(number, DIGITS)])
		return text_printf("n%s", number);
	const char *role = did_you_mean(text, target_names + TARGET_ENDPOINT + 1,
					TARGET_KINDS - TARGET_ENDPOINT - 1);

	return role ? copy_text(role) : NULL;
}

const struct fault_kind *correct_fault_kind(const char *word)
{
	struct suggestion search = {.written = word};

	for (unsigned i = 0; i < FAULT_KINDS; i++)
		suggest_offer(&search, &fault_kinds[i], fault_kinds[i].name, NULL, NULL);
	return search.score >= SUGGEST_SYNONYM ? search.best : NULL;
}

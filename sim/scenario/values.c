/*
 * Values that are one scalar: from text, to text, and what is accepted, in words.
 *
 * Every function works on (key, base): the key says type, place and bounds. Invariant: what
 * value_write wrote, value_read reads back as the same value.
 */
#include "sim/base/encoding.h"
#include "sim/scenario/scan.h"
#include "sim/scenario/seeds.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/types.h"

#include <ctype.h>
#include <string.h>

/* Two numbers that belong together stand side by side. */
static_assert(offsetof(struct scenario, last_seed) ==
		       offsetof(struct scenario, first_seed) + sizeof(uint64_t),
	       "seeds are a pair");

/* ---- Numbers of any width -------------------------------------------------------------------- */

void value_store(const struct key *key, void *base, int64_t value)
{
	char *at = (char *)base + key->offset;

	switch (key->width) {
	case 0: break;
	case 1: *(uint8_t *)at = (uint8_t)value; break;
	case 2: *(uint16_t *)(void *)at = (uint16_t)value; break;
	case 4: *(int32_t *)(void *)at = (int32_t)value; break;
	default: *(int64_t *)(void *)at = value; break;
	}
}

int64_t value_load(const struct key *key, const void *base)
{
	const char *at = (const char *)base + key->offset;

	switch (key->width) {
	case 0: return key->min;
	case 1: return *(const uint8_t *)at;
	case 2: return *(const uint16_t *)(const void *)at;
	case 4: return *(const int32_t *)(const void *)at;
	default: return *(const int64_t *)(const void *)at;
	}
}

static const char *store_within(const struct key *key, void *base, int64_t value)
{
	if (value < key->min || value > key->max)
		return "is out of range";
	value_store(key, base, value);
	return NULL;
}

/* ---- Reading, type by type ------------------------------------------------------------------- */

/* 200, 20K, 5M: K and M are 10^3 and 10^6. Returns what follows, NULL where it is none. */
static const char *scan_count(const char *text, uint128_t *count)
{
	const char *rest = scan_decimal(text, 0, count);

	if (rest && (*rest == 'K' || *rest == 'M'))
		*count *= *rest++ == 'K' ? 1000 : 1000000;
	return rest;
}

const char *read_count(const struct key *key, const char *text, void *base)
{
	uint128_t count;
	const char *rest = scan_count(text, &count);

	if (!rest || *rest)
		return *text == '-' ? "is out of range" : "is not a whole number";
	if (count > INT64_MAX)
		return "is out of range";
	return store_within(key, base, (int64_t)count);
}

const char *read_time(const struct key *key, const char *text, void *base)
{
	nanoseconds time;
	const char *wrong = read_duration(text, &time);

	return wrong ? wrong : store_within(key, base, time);
}

const char *read_range(const struct key *key, const char *text, void *base)
{
	nanoseconds *range = (nanoseconds *)(void *)((char *)base + key->offset), least, most;
	const char *dots = strstr(text, "..");
	char first[48];

	if (dots && (size_t)(dots - text) >= sizeof(first))
		return "is not a range";
	snprintf(first, sizeof(first), "%.*s", dots ? (int)(dots - text) : 47, text);
	const char *wrong = read_duration(first, &least);
	if (!wrong)
		wrong = read_duration(dots ? dots + 2 : text, &most);
	if (wrong)
		return wrong;
	if (least > most)
		return "starts after it ends";
	if (least < key->min || most > key->max)
		return "is out of range";
	range[0] = least;
	range[1] = most;
	return NULL;
}

const char *read_chance(const struct key *key, const char *text, void *base)
{
	probability_t chance;
	const char *wrong = read_probability(text, &chance);

	return wrong ? wrong : store_within(key, base, (int64_t)chance);
}

const char *read_percent(const struct key *key, const char *text, void *base)
{
	uint128_t hundredths;
	const char *rest = scan_decimal(text, 2, &hundredths);

	if (!rest)
		return no_number(text, "is not a percentage");
	if (strcmp(rest, "%") != 0)
		return *rest ? "is not a percentage" : "has no % sign";
	if (hundredths > INT64_MAX)
		return "is out of range";
	return store_within(key, base, (int64_t)hundredths);
}

/* 200/s, or 1/50ms: kept as the time between two, rounded to a nanosecond. */
const char *read_rate(const struct key *key, const char *text, void *base)
{
	uint128_t count;
	const char *rest = scan_count(text, &count);
	nanoseconds per;

	if (!strcmp(text, "none")) {
		value_store(key, base, 0);
		return NULL;
	}
	if (!rest)
		return "is not a rate";
	if (*rest != '/')
		return *rest ? "is not a rate" : "has no unit";
	rest++;
	if (isdigit((unsigned char)*rest)) {
		const char *wrong = read_duration(rest, &per);
		if (wrong)
			return wrong;
	} else if (!(per = unit_named(rest))) {
		return "has an unknown unit";
	}
	if (!count || count > INT64_MAX / 4 || per > INT64_MAX / 4)
		return "is out of range";
	return store_within(key, base, (int64_t)(((uint128_t)per * 2 + count) / (count * 2)));
}

const char *read_seeds(const struct key *key, const char *text, void *base)
{
	uint64_t *seeds = (uint64_t *)(void *)((char *)base + key->offset);
	uint128_t first, last;
	const char *rest = scan_decimal(text, 0, &first);

	last = first;
	if (rest && !strncmp(rest, "..", 2))
		rest = scan_decimal(rest + 2, 0, &last);
	if (!rest || *rest)
		return "is not a seed or a range of seeds";
	if (first > last)
		return "starts after it ends";
	if (last > INT64_MAX)
		return "is out of range";
	if (last - first >= SEEDS_MAX)
		return "has more than a billion seeds";
	seeds[0] = (uint64_t)first;
	seeds[1] = (uint64_t)last;
	return NULL;
}

const char *read_ppm(const struct key *key, const char *text, void *base)
{
	bool negative = *text == '-';
	uint128_t ppm;
	const char *rest = scan_decimal(text + negative, 0, &ppm);

	if (!rest || (*rest && strcmp(rest, "ppm") != 0))
		return "is not a whole number of ppm";
	if (!*rest)
		return "has no unit";
	if (ppm > INT32_MAX)
		return "is out of range";
	return store_within(key, base, negative ? -(int64_t)ppm : (int64_t)ppm);
}

const char *read_factor(const struct key *key, const char *text, void *base)
{
	uint128_t thousandths;
	const char *rest = scan_decimal(text, 3, &thousandths);

	if (!rest)
		return no_number(text, "is not a factor");
	if (*rest && strcmp(rest, "x") != 0)
		return "is not a factor";
	if (thousandths > INT64_MAX)
		return "is out of range";
	return store_within(key, base, (int64_t)thousandths);
}

const char *read_size(const struct key *key, const char *text, void *base)
{
	uint64_t bytes;
	const char *wrong = key->type == TYPE_BYTES ? read_bytes(text, &bytes)
						    : read_bandwidth(text, &bytes);

	return wrong ? wrong : store_within(key, base, (int64_t)bytes);
}

const char *read_flag(const struct key *key, const char *text, void *base)
{
	bool yes = !strcmp(text, "true");

	if (!yes && strcmp(text, "false") != 0)
		return "is neither true nor false";
	value_store(key, base, yes);
	return NULL;
}

static const struct {
	const char *name;
	uint32_t value;
} named_skews[] = {
	{"uniform", 0}, {"scrambled_zipf", SKEW_SCRAMBLED_ZIPF}, {"latest", SKEW_LATEST}};

const char *read_skew(const struct key *key, const char *text, void *base)
{
	uint128_t thousandths;

	for (size_t i = 0; i < sizeof(named_skews) / sizeof(named_skews[0]); i++)
		if (!strcmp(text, named_skews[i].name)) {
			value_store(key, base, named_skews[i].value);
			return NULL;
		}
	if (strncmp(text, "zipf(", 5) != 0)
		return "is not a key distribution";
	const char *rest = scan_decimal(text + 5, 3, &thousandths);
	if (!rest)
		return no_number(text + 5, "is not a key distribution");
	if (strcmp(rest, ")") != 0)
		return "is not a key distribution";
	if (thousandths > INT64_MAX)
		return "is out of range";
	return store_within(key, base, (int64_t)thousandths);
}

size_t value_choices(const struct key *key, const char **names, size_t max)
{
	size_t count = 0;

	if (key->type == TYPE_JUDGE)
		for (; count < judge_count && count < max; count++)
			names[count] = judges[count].name;
	for (size_t i = 0; key->choices && key->choices[i] && count < max; i++)
		names[count++] = key->choices[i];
	return count;
}

const char *read_choice(const struct key *key, const char *text, void *base)
{
	const char *names[CHOICES_MAX];
	size_t count = value_choices(key, names, CHOICES_MAX);
	size_t index = spelling_find_name(text, names, count);

	if (index == count)
		return "is unknown";
	if (key->type == TYPE_JUDGE && index >= judge_count)
		index += JUDGES - judge_count;
	value_store(key, base, (int64_t)index);
	return NULL;
}

const char *read_name(const struct key *key, const char *text, void *base)
{
	size_t size = strlen(text);

	if (size < (size_t)key->min || size > (size_t)key->max)
		return size ? "is too long" : "is empty";
	for (size_t at = 0, step; at < size; at += step) {
		step = at && strchr("-_", text[at]) ? 1 : text_letter(text + at);
		if (!step || (step > 1 && key->type != TYPE_SCENARIO_NAME))
			return "contains an invalid character";
	}
	*(char **)(void *)((char *)base + key->offset) = copy_text(text);
	return NULL;
}

const char *read_text(const struct key *key, const char *text, void *base)
{
	if (strlen(text) > (size_t)key->max)
		return "is too long";
	for (const char *at = text; *at; at++)
		if (iscntrl((unsigned char)*at))
			return "contains a line break or a control character";
	*(char **)(void *)((char *)base + key->offset) = copy_text(text);
	return NULL;
}

const char *read_endpoint(const struct key *key, const char *text, void *base)
{
	uint128_t number;
	const char *rest = *text ? scan_decimal(text + 1, 0, &number) : NULL;

	if ((*text != 'n' && *text != 'c') || !rest || *rest || text[1] == '0')
		return "is not a node or client name";
	if (number > (*text == 'n' ? PROCESSES_MAX : CLIENTS_MAX))
		return "is out of range";
	value_store(key, base, (int64_t)number - 1 + (*text == 'n' ? 0 : CLIENT_FIRST));
	return NULL;
}

/* A distribution, whose sign a coin gives where it is an offset. */
const char *read_spread(const struct key *key, const char *text, void *base)
{
	struct distribution *value = (void *)((char *)base + key->offset);

	if (!key->accepts_auto || strcmp(text, "auto") != 0)
		return read_distribution(text, key->max, key->type == TYPE_OFFSET, value);
	*value = (struct distribution){.kind = CONSTANT, .a = DISTRIBUTION_AUTO};
	return NULL;
}

/* ---- Writing --------------------------------------------------------------------------------- */

static void add_count(uint64_t count, struct text *out)
{
	if (count && count % 1000000 == 0)
		text_add(out, "%lluM", (unsigned long long)count / 1000000);
	else if (count >= 10000 && count % 1000 == 0)
		text_add(out, "%lluK", (unsigned long long)count / 1000);
	else
		text_add(out, "%llu", (unsigned long long)count);
}

void write_count(const struct key *key, const void *base, struct text *out)
{
	add_count((uint64_t)value_load(key, base), out);
}

void write_time(const struct key *key, const void *base, struct text *out)
{
	write_duration(value_load(key, base), out);
}

/* A range of durations, or of seeds, which are never shortened. */
void write_pair(const struct key *key, const void *base, struct text *out)
{
	const int64_t *pair = (const int64_t *)(const void *)((const char *)base + key->offset);

	for (unsigned i = 0; i < (pair[0] == pair[1] ? 1 : 2); i++) {
		text_add(out, i ? ".." : "");
		if (key->type == TYPE_RANGE)
			write_duration(pair[i], out);
		else
			text_add(out, "%lld", (long long)pair[i]);
	}
}

void write_spread(const struct key *key, const void *base, struct text *out)
{
	const struct distribution *value = (const void *)((const char *)base + key->offset);

	if (key->accepts_auto && value->a == DISTRIBUTION_AUTO)
		text_add(out, "auto");
	else
		write_distribution(value, key->type == TYPE_OFFSET, out);
}

void write_chance(const struct key *key, const void *base, struct text *out)
{
	write_probability((probability_t)value_load(key, base), out);
}

void write_percent(const struct key *key, const void *base, struct text *out)
{
	write_decimal((uint64_t)value_load(key, base), 2, out);
	text_add(out, "%%");
}

/* So many a second, minute or hour where that gives the same interval; else one an interval. */
void write_rate(const struct key *key, const void *base, struct text *out)
{
	static const char *const per[] = {"s", "m", "h"};
	nanoseconds interval = value_load(key, base);

	if (!interval) {
		text_add(out, "none");
		return;
	}
	for (unsigned i = 0; i < sizeof(per) / sizeof(per[0]); i++) {
		nanoseconds length = unit_named(per[i]);
		nanoseconds count = (length * 2 + interval) / (interval * 2);

		if (count && (length * 2 + count) / (count * 2) == interval) {
			add_count((uint64_t)count, out);
			text_add(out, "/%s", per[i]);
			return;
		}
	}
	text_add(out, "1/");
	write_duration(interval, out);
}

void write_ppm(const struct key *key, const void *base, struct text *out)
{
	text_add(out, "%lldppm", (long long)value_load(key, base));
}

void write_factor(const struct key *key, const void *base, struct text *out)
{
	write_decimal((uint64_t)value_load(key, base), 3, out);
	text_add(out, "x");
}

void write_size(const struct key *key, const void *base, struct text *out)
{
	if (key->type == TYPE_BYTES)
		write_bytes((uint64_t)value_load(key, base), out);
	else
		write_bandwidth((uint64_t)value_load(key, base), out);
}

void write_flag(const struct key *key, const void *base, struct text *out)
{
	text_add(out, value_load(key, base) ? "true" : "false");
}

void write_skew(const struct key *key, const void *base, struct text *out)
{
	uint64_t exponent = (uint64_t)value_load(key, base);

	for (size_t i = 0; i < sizeof(named_skews) / sizeof(named_skews[0]); i++)
		if (exponent == named_skews[i].value) {
			text_add(out, "%s", named_skews[i].name);
			return;
		}
	text_add(out, "zipf(");
	write_decimal(exponent, 3, out);
	text_add(out, ")");
}

void write_choice(const struct key *key, const void *base, struct text *out)
{
	const char *names[CHOICES_MAX];
	size_t index = (size_t)value_load(key, base);

	if (key->type == TYPE_JUDGE && index >= JUDGES)
		index -= JUDGES - judge_count;
	value_choices(key, names, CHOICES_MAX);
	text_add(out, "%s", names[index]);
}

/* Plain where nobody could misread it, else in double quotes: within braces, a comma ends it. */
void write_text(const struct key *key, const void *base, struct text *out)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				    "0123456789 .,;()/%'+-_=?!";
	const char *text = *(char *const *)(const void *)((const char *)base + key->offset);

	text = text ? text : "";
	size_t size = strlen(text);

	if (size && isalnum((unsigned char)text[0]) && text[size - 1] != ' ' &&
	    strspn(text, plain) == size && (key->section == IN_SCENARIO || !strchr(text, ','))) {
		text_add(out, "%s", text);
		return;
	}
	text_add(out, "\"");
	for (; *text; text++)
		text_add(out, *text == '"' || *text == '\\' ? "\\%c" : "%c", *text);
	text_add(out, "\"");
}

void write_endpoint(const struct key *key, const void *base, struct text *out)
{
	char name[8];

	text_add(out, "%s", endpoint_name((endpoint_t)value_load(key, base), name));
}

/* See units.h. */
#include "sim/tables/units.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MINUTE (60 * TABLE_SECOND)
#define HOUR   (60 * MINUTE)
#define DAY    (24 * HOUR)
#define DIGITS "0123456789"

enum { WORDS_MAX = 32, PERIODS_MAX = 10000 };

/* Names are in lower case, each between two spaces. */
static const struct meaning {
	enum table_word kind;
	bool is_usual;
	int64_t value; /* Nanoseconds, or a factor. */
	const char *symbol, *names;
} meanings[] = {
	{WORD_TIME_UNIT, true, 1, "ns",
	 " ns nsec nsecs nano nanos nanosec nanosecs nanosecond nanoseconds "},
	/* The micro sign, the Greek mu in both cases, and the micro sign encoded twice. Comments
	   and histories are not decoded, so they may also have the micro sign of Windows-1252. */
	{WORD_TIME_UNIT, true, 1000, "us",
	 " us \u00b5s \u03bcs \u039cs \xB5s \u00c2\u00b5s usec usecs \u00b5sec \u00b5secs "
	 "\u03bcsec \u03bcsecs micro micros "
	 "microsec microsecs microsecond microseconds mikrosekunden microsecondes microsegundos "},
	{WORD_TIME_UNIT, true, 1000000, "ms",
	 " ms msec msecs milli millis millisec millisecs millisecond milliseconds millisekunden "
	 "millisecondes milisegundos "},
	{WORD_TIME_UNIT, true, TABLE_SECOND, "s",
	 " s sec secs second seconds sek sekunde sekunden seconde secondes segundo segundos "},
	{WORD_TIME_UNIT, true, MINUTE, "m", " m min mins minute minutes minuten minuto minutos "},
	{WORD_TIME_UNIT, true, HOUR, "h",
	 " h hr hrs hour hours stunde stunden heure heures hora horas "},
	{WORD_TIME_UNIT, true, DAY, "d", " d day days "},
	{WORD_RATE_UNIT, true, TABLE_SECOND, NULL, " rps qps tps "},
	{WORD_RATE_UNIT, true, MINUTE, NULL, " rpm qpm tpm "},
	{WORD_RATE_UNIT, false, TABLE_SECOND, NULL, " hz iops reqps persec persecond "},
	{WORD_RATE_UNIT, false, MINUTE, NULL, " opm minutely permin perminute "},
	{WORD_RATE_UNIT, false, HOUR, NULL, " rph qph tph hourly perhour "},
	{WORD_RATE_UNIT, false, DAY, NULL, " rpd qpd tpd daily perday "},
	{WORD_FACTOR, false, 1000, NULL, " k kilo thousand thousands x1000 \u00d71000 1000s "},
	{WORD_FACTOR, false, 1000000, NULL, " mega million millions mio "},
	{WORD_OTHER_UNIT, false, 0, NULL,
	 " psec pico picos picoseconds centi centiseconds deci deciseconds weeks weekly fortnights "
	 "months monthly years yearly ticks cycles jiffies hundreds giga billion billions % "
	 "percent bytes kb mb gb kib mib gib kbit mbit gbit "},
	{WORD_PER, true, 0, NULL, " per / "},
	{WORD_CLOCK, false, 0, NULL,
	 " time timestamp times t ts stamp elapsed offset epoch unix date datetime clock uptime "
	 "start end at since sent received zeit temps tiempo "},
	{WORD_LATENCY, false, 0, NULL,
	 " latency latencies lat clat rtt rtts trip roundtrip ping owd delay delays duration "
	 "durations "
	 "response took taken latenz latence latencia "},
	{WORD_NOT_LATENCY, false, 0, NULL,
	 " timeout deadline interval period window ttl jitter stddev stdev std mdev "},
	{WORD_RATE, true, 0, NULL, " rate "},
	{WORD_RATE, false, 0, NULL, " rates throughput "},
	{WORD_COUNT, true, 0, NULL,
	 " arrival arrivals op operation operations ops queries query req reqs request requests "},
	{WORD_COUNT, false, 0, NULL,
	 " tx txn txns transactions msg msgs messages events hits keys calls reads writes "
	 "anfragen "},
	{WORD_TOTAL, false, 0, NULL, " total cumulative sum "},
	{WORD_WEIGHT, false, 0, NULL,
	 " count counts frequency freq weight percentile quantile cdf probability bucket "},
	{WORD_STATISTIC, false, 0, NULL, " avg average mean median max p50 p90 p95 p99 p999 "},
	{WORD_RAMP, false, 0, NULL, " ramp "},
	{WORD_FILLER, true, 0, NULL, " 1 load offered "},
	{WORD_FILLER, false, 0, NULL,
	 " in of the from round run test sim simulation relative rel value values number num "
	 "target "
	 "http x y "},
};
enum { MEANINGS = sizeof(meanings) / sizeof(meanings[0]) };

struct word {
	char text[TABLE_WORD_SIZE];
	bool is_bracketed;
	bool starts_phrase; /* It is the first word, or follows a bracket, comma or semicolon. */
	bool is_counted;    /* It follows a number, as in "1 s" and "5-minute". */
	bool is_name;       /* It is a parameter or a country, as in "k=3" and "us-east-1". */
	bool is_legend;     /* See defines_factor(). */
	struct meaning meaning;
	int64_t factor; /* Of a prefix, as in "kops"; or 0. */
};

static bool is_one_of(const char *name, const char *names)
{
	char spaced[TABLE_WORD_SIZE + 2] = " ";
	size_t length = strlen(name);

	if (length >= TABLE_WORD_SIZE || strchr(name, ' '))
		return false;
	for (size_t i = 0; i < length; i++)
		spaced[i + 1] = (char)tolower((unsigned char)name[i]);
	spaced[length + 1] = ' ';
	return strstr(names, spaced) != NULL;
}

static struct meaning meaning_of(const char *name)
{
	for (size_t i = 0; i < MEANINGS; i++)
		if (is_one_of(name, meanings[i].names))
			return meanings[i];
	return (struct meaning){.kind = isdigit((unsigned char)*name) ? WORD_NUMBER : WORD_UNKNOWN};
}

int64_t table_time_unit(const char *name)
{
	for (size_t i = 0; meanings[i].kind == WORD_TIME_UNIT; i++)
		if (is_one_of(name, meanings[i].names))
			return meanings[i].value;
	return 0;
}

const char *table_time_symbol(int64_t unit)
{
	for (size_t i = 0; meanings[i].kind == WORD_TIME_UNIT; i++)
		if (meanings[i].value == unit)
			return meanings[i].symbol;
	return NULL;
}

/* ---- Words ----------------------------------------------------------------------------------- */

/* "?s" is what remains of "µs" in ASCII, and must not be read as "s". */
static bool is_word_byte(const char *at)
{
	return isalnum((unsigned char)*at) || (unsigned char)*at >= 0x80 || *at == '%' ||
	       (*at == '?' && at[1] == 's');
}

static size_t word_length(const char *text)
{
	size_t length = 1;

	while (*text != '/' && is_word_byte(text + length) &&
	       !(islower((unsigned char)text[length - 1]) && isupper((unsigned char)text[length])))
		length++;
	return length;
}

/* Returns true for a legend such as "k=1000" or "M = 1,000,000". */
static bool defines_factor(const char *text)
{
	const char *at = text + 1 + strspn(text + 1, " ");
	unsigned zeros = 0;

	if (*at != '=' || *(at += strspn(at, "= ")) != '1')
		return false;
	for (at++; *at == '0' || *at == ','; at++)
		zeros += *at == '0';
	return zeros == (tolower((unsigned char)*text) == 'k' ? 3 : 6) &&
	       !isdigit((unsigned char)*at);
}

static bool starts_name(const char *text)
{
	static const char *const regions[] = {"us-east", "us-west", "us-central", "us-south",
					      "us-gov"};

	for (size_t i = 0; i < sizeof(regions) / sizeof(regions[0]); i++)
		if (!strncasecmp(text, regions[i], strlen(regions[i])))
			return true;
	return text[1 + strspn(text + 1, " ")] == '=' && !defines_factor(text);
}

/* Splits at punctuation and in camel case, but not within a unit such as "milliSeconds". Skips
 * Prometheus labels. Returns the number of words. */
static unsigned split(const char *text, struct word words[WORDS_MAX])
{
	unsigned count = 0;
	bool is_bracketed = false;
	const char *last_end = text;

	while (*text && count < WORDS_MAX) {
		char joined[2 * TABLE_WORD_SIZE];

		if (*text != '/' && !is_word_byte(text)) {
			is_bracketed = strchr("([", *text) ||
				       (is_bracketed && !strchr(")]", *text));
			text += *text == '{' && strchr(text, '=') ? strcspn(text, "}") : 1;
			continue;
		}
		struct word *word = &words[count];
		size_t length = word_length(text);

		*word = (struct word){.is_bracketed = is_bracketed, .is_name = starts_name(text)};
		word->is_legend = defines_factor(text);
		word->starts_phrase = !count || last_end + strcspn(last_end, "()[],;") < text;
		word->is_counted = !word->starts_phrase && *last_end != '_' &&
				   !word[-1].text[strspn(word[-1].text, DIGITS)];
		memcpy(word->text, text, length < TABLE_WORD_SIZE ? length : TABLE_WORD_SIZE - 1);
		snprintf(joined, sizeof(joined), "%s%s", count ? word[-1].text : "", word->text);
		bool may_join = count &&
				(text == last_end || (text == last_end + 1 && *last_end == '(') ||
				 is_one_of(word[-1].text, " milli micro nano \u00b5 \u03bc "));

		last_end = text += length;
		if (may_join && table_time_unit(joined))
			memcpy(word[-1].text, joined, strlen(joined) + 1);
		else if (!count || !is_one_of(word[-1].text, " centi deci pico ") ||
			 !table_time_unit(word->text)) /* The prefix stands for the unknown unit. */
			count++;
	}
	return count;
}

/* Also recognizes a prefix, as in "kreq" and "Mops". A small m may be milli or mega. */
static void look_up(struct word *word)
{
	static const char *const prefixes[] = {"kilo", "mega", "k", "m"};

	word->meaning = meaning_of(word->text);
	if (word->is_name && word->meaning.kind & (WORD_TIME_UNIT | WORD_FACTOR))
		word->meaning = (struct meaning){.kind = WORD_FILLER};
	for (size_t i = 0; word->meaning.kind == WORD_UNKNOWN && i < 4; i++) {
		size_t length = strlen(prefixes[i]);

		if (strncasecmp(word->text, prefixes[i], length) != 0)
			continue;
		struct meaning rest = meaning_of(word->text + length);

		if (!(rest.kind & (WORD_COUNT | WORD_RATE_UNIT)))
			continue;
		word->meaning = rest;
		word->meaning.is_usual = false;
		word->factor = *prefixes[i] == 'k' ? 1000 : 1000000;
		if (length == 1 && *word->text == 'm')
			word->meaning.kind = WORD_OTHER_UNIT;
	}
}

/* Some words are units only in the right place: "hourly_rate" and "M req/s", but not "daily_load"
 * or "time_of_day". */
static void consider_neighbors(struct word *word, const struct word *before,
			       const struct word *after)
{
	const bool precedes_count = after &&
				    after->meaning.kind & (WORD_COUNT | WORD_RATE | WORD_PER);
	const size_t length = strlen(word->text);
	const bool is_adverb = length > 2 && !strcasecmp(word->text + length - 2, "ly");

	if (!strcmp(word->text, "M") && after &&
	    (precedes_count || after->meaning.kind == WORD_RATE_UNIT))
		word->meaning = meaning_of("mega");
	if ((is_adverb && after && !precedes_count) ||
	    (word->meaning.kind == WORD_TIME_UNIT && word->meaning.value > TABLE_SECOND && before &&
	     is_one_of(before->text, " of ")))
		word->meaning = (struct meaning){.kind = WORD_UNKNOWN};
}

/* ---- Headings -------------------------------------------------------------------------------- */

static void keep_first(char kept[TABLE_WORD_SIZE], const struct word *word)
{
	if (!*kept)
		memcpy(kept, word->text, TABLE_WORD_SIZE);
}

struct reading {
	struct table_heading heading;
	const struct word *first, *end;
	bool has_lower_case;
	unsigned time_rank, duration_rank;
};

/* How clearly a word states the unit. A homonym has another meaning, as "us" and "min" have. The
 * usual place of a unit is the end of a phrase. Brackets add or subtract 1. */
enum { RANK_HOMONYM = 2, RANK_ELSEWHERE = 5, RANK_PLACED_HOMONYM = 8, RANK_PLACED = 11 };

static unsigned rank_of(const struct reading *reading, const struct word *word, bool is_placed)
{
	const bool is_homonym = is_one_of(word->text, " us min m d day second micro nano ");

	if ((word->is_counted && word->is_bracketed) ||
	    (!strcmp(word->text, "US") && (word->is_bracketed || reading->has_lower_case)))
		return RANK_HOMONYM;
	if (!is_placed || word->is_counted)
		return (is_homonym ? RANK_HOMONYM : RANK_ELSEWHERE) +
		       (word->is_bracketed && word->starts_phrase ? 1U : 0U);
	const unsigned rank = is_homonym ? RANK_PLACED_HOMONYM : RANK_PLACED;

	return !word->is_bracketed ? rank : word->starts_phrase ? rank + !is_homonym : rank - 1;
}

/* Keeps the better of two units in `best`. The other one is its rival, unless it is doubtful. */
static void choose_unit(struct table_unit *best, unsigned *best_rank, struct table_unit unit,
			unsigned rank, bool wins_tie)
{
	struct table_unit loser = unit;
	const unsigned loser_rank = rank < *best_rank ? rank : *best_rank;

	if (rank + wins_tie > *best_rank) {
		loser = *best;
		*best = unit;
		*best_rank = rank;
	}
	if (loser.length && loser.length != best->length && !loser.is_doubtful) {
		best->rival = loser.length;
		best->is_ambiguous |= loser_rank >= RANK_PLACED_HOMONYM;
	}
}

/* Of equally clear units, a time has the first and a duration the last. The other is its rival. */
static void take_unit(struct reading *reading, const struct word *word, int64_t length)
{
	const struct word *next = word + 1;

	while (next < reading->end && !next->starts_phrase &&
	       (next->meaning.kind == WORD_STATISTIC || is_one_of(next->text, " min ")))
		next++;
	const bool is_last = next == reading->end || next->starts_phrase ||
			     next->meaning.kind == WORD_PER;
	const bool follows_clock = !word->starts_phrase && (word[-1].meaning.kind == WORD_CLOCK ||
							    is_one_of(word[-1].text, " in "));
	unsigned rank = rank_of(reading, word, is_last || follows_clock);
	struct table_unit unit = {.length = length,
				  .is_doubtful = rank < RANK_ELSEWHERE || word->is_counted};

	choose_unit(&reading->heading.time, &reading->time_rank, unit, rank, false);
	rank = rank_of(reading, word, is_last);
	unit.is_doubtful |= rank < RANK_ELSEWHERE ||
			    (word->is_bracketed && !is_last && next->meaning.kind == WORD_UNKNOWN);
	if (length <= TABLE_SECOND && (is_last || word->is_bracketed ||
				       !is_one_of(word->text, " s us ns second micro nano ")))
		choose_unit(&reading->heading.duration, &reading->duration_rank, unit, rank, true);
}

/* Beside a number or an unknown word, a factor is doubtful. In a remark after the unit, it is then
 * ignored: "rps (top k)", "rate (2 million keys)". */
static void take_factor(struct reading *reading, const struct word *word)
{
	struct table_heading *heading = &reading->heading;
	const unsigned rate = WORD_PER | WORD_RATE_UNIT;
	const unsigned after = word + 1 < reading->end && !word[1].starts_phrase
				       ? word[1].meaning.kind
				       : 0;
	const unsigned beside = after | (word->starts_phrase ? 0 : word[-1].meaning.kind);
	const unsigned scaled = rate | WORD_RATE | WORD_COUNT | WORD_TIME_UNIT | WORD_CLOCK;
	/* "1000s run" and "over 1000s" state a duration, unlike "1000s of" and "in 1000s". */
	const bool is_duration = is_one_of(word->text, " 1000s ") &&
				 (after ? !(after & scaled) && !is_one_of(word[1].text, " of ")
					: beside & ~scaled && !is_one_of(word[-1].text, " in x "));
	const bool is_label = word->is_counted || is_duration ||
			      (!word->text[1] && beside & (WORD_UNKNOWN | WORD_NUMBER));
	bool is_remark = word->is_bracketed || heading->kinds & (rate | WORD_RATE | WORD_TIME_UNIT);

	for (const struct word *later = word; later < reading->end; later++)
		is_remark &= !(later->meaning.kind & rate);
	if (is_label ||
	    (is_remark && after && !(after & WORD_TIME_UNIT) && !is_one_of(word[1].text, " of ")))
		keep_first(heading->multiplier, word);
	if (!is_label || !is_remark || word->is_legend)
		heading->factor = word->meaning.value;
}

/* Reads the period after `per`, as in "/s", "per 5min" and "per 10 s". Returns its last word. */
static const struct word *take_period(struct reading *reading, const struct word *per)
{
	struct table_heading *heading = &reading->heading;
	const struct word *word = per + 1;
	char *name = NULL;

	if (word == reading->end) {
		keep_first(heading->refused, per);
		return per;
	}
	long count = strtol(word->text, &name, 10);
	bool has_count = name > word->text;

	word += has_count && !*name && word + 1 < reading->end;
	int64_t unit = table_time_unit(*name ? name : word->text);

	/* Scientists write "time/ms" for a time in milliseconds. */
	bool divides = per > reading->first && per[-1].meaning.kind & (WORD_CLOCK | WORD_LATENCY);

	/* "ns/op" is a duration, but "rate per node" has an unknown unit. */
	if (divides ||
	    (!unit && heading->time.length && !(heading->kinds & (WORD_RATE | WORD_COUNT))))
		return per;
	if (!unit || heading->period || (has_count && (count < 1 || count > PERIODS_MAX))) {
		keep_first(heading->refused, word);
		return word;
	}
	heading->period = has_count ? count * unit : unit;
	/* "fsync/s" may be a duration or a rate. */
	if (!has_count && reading->duration_rank < RANK_ELSEWHERE &&
	    !(heading->kinds & (WORD_COUNT | WORD_RATE)))
		take_unit(reading, word, unit);
	return word;
}

/* Most numbers are labels or windows, as in "rate_2" and "rate(x[5m])". Others may be factors, as
 * in "rtt_20us", "x100" and "1e3". So may the first letter of an unknown noun, as in "klogins/s".
 */
static void take_other(struct reading *reading, const struct word *word)
{
	struct table_heading *heading = &reading->heading;
	const char *digits = word->text + (*word->text == 'x');
	const char *suffix = digits + strspn(digits, DIGITS);
	const bool is_last = word + 1 == reading->end;
	const bool is_power = !strncmp(digits, "10", 2) &&
			      digits + 1 + strspn(digits + 1, "0") == suffix;
	const bool has_prefix = strchr("kKMG", *word->text) && !is_last &&
				word[1].meaning.kind == WORD_PER;
	const char *first_digit = word->text + strcspn(word->text, DIGITS);
	const int64_t unit = table_time_unit(first_digit + strspn(first_digit, DIGITS));

	if (unit && heading->kinds & (WORD_RATE | WORD_RATE_UNIT))
		return;
	if (unit || is_power || has_prefix || !strncasecmp(digits, "1e", 2) ||
	    !strncmp(digits, "000", 3)) {
		keep_first(heading->multiplier, word);
		heading->is_scaled |= !heading->time.length;
	}
	if (unit && is_last && !heading->time.length)
		take_unit(reading, word, unit);
}

struct table_heading table_heading_parse(const char *text)
{
	struct word words[WORDS_MAX];
	unsigned count = split(text, words);
	struct reading reading = {{.words = count, .factor = 1, .is_usual = true},
				  words,
				  .end = words + count,
				  .has_lower_case = strpbrk(text, "abcdefghijklmnopqrstuvwxyz") !=
						    NULL};
	struct table_heading *heading = &reading.heading;
	const struct word *rate_unit = NULL;

	for (unsigned i = 0; i < count; i++)
		look_up(&words[i]);
	for (unsigned i = 0; i < count; i++) {
		consider_neighbors(&words[i], i ? &words[i - 1] : NULL,
				   i + 1 < count ? &words[i + 1] : NULL);
		heading->is_usual &= words[i].meaning.is_usual;
	}
	for (const struct word *word = words; word < reading.end; word++) {
		const enum table_word kind = word->meaning.kind;

		heading->kinds |= kind;
		if (word->factor)
			heading->factor = word->factor;
		if (kind == WORD_UNKNOWN)
			keep_first(heading->unknown, word);
		if (kind == WORD_UNKNOWN && word->is_bracketed)
			keep_first(heading->bracketed, word);
		if (kind & (WORD_NUMBER | WORD_UNKNOWN))
			take_other(&reading, word);
		else if (kind == WORD_TIME_UNIT)
			take_unit(&reading, word, word->meaning.value);
		else if (kind == WORD_FACTOR)
			take_factor(&reading, word);
		else if (kind == WORD_RATE_UNIT && (!rate_unit || word->meaning.is_usual))
			rate_unit = word;
		else if (kind == WORD_OTHER_UNIT)
			keep_first(heading->refused, word);
		else if (kind == WORD_PER)
			word = take_period(&reading, word);
	}
	if (rate_unit && !heading->period)
		heading->period = rate_unit->meaning.value;
	for (const struct word *word = words; word < reading.end; word++)
		if (word->meaning.kind == WORD_RATE_UNIT && word->meaning.is_usual &&
		    word->meaning.value != heading->period)
			keep_first(heading->multiplier, word); /* As in "rps (per minute)". */
	if (heading->period && heading->period != heading->duration.length &&
	    !(heading->kinds & WORD_LATENCY))
		heading->duration.length = 0;
	heading->starts_with_time = count && is_one_of(words[0].text, " time timestamp ");
	for (const char *at = count ? words[count - 1].text : ""; *at; at++)
		if (at == words[count - 1].text || isdigit((unsigned char)at[-1]))
			heading->ends_in_symbol |= is_one_of(at, " s ms us ns ");
	/* NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape): a heading has no pointers. */
	return *heading;
}

/* See number.h. */
#include "sim/tables/number.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static const char digits[] = "0123456789";

/* Returns the length of the thousands mark at `text` that is never a decimal mark, or 0. */
static size_t spacer_length(const char *text)
{
	static const char *const spacers[] = {" ",      "_",      "'",     "\u2019",
					      "\u00a0", "\u2009", "\u202f"};

	for (size_t i = 0; *text && i < sizeof(spacers) / sizeof(spacers[0]); i++)
		if (!strncmp(text, spacers[i], strlen(spacers[i])))
			return strlen(spacers[i]);
	return 0;
}

static enum table_mark mark_of(char character)
{
	return character == '.' ? MARK_POINT : character == ',' ? MARK_COMMA : MARK_NONE;
}

/* Returns the end of the groups that follow the leading digits, as in 1,250,000 or the Indian
 * 12,50,000, and counts them. */
static const char *skip_groups(const char *at, unsigned *groups)
{
	const char *first = at, *end = at;
	size_t length = mark_of(*at) ? 1 : spacer_length(at);

	for (unsigned count = 1; length && !strncmp(at, first, length); count++) {
		size_t size = strspn(at + length, digits);

		if (size != 3 && (size != 2 || *first != ',' || *groups))
			break;
		at += length + size;
		if (size == 3) {
			end = at;
			*groups = count;
		}
	}
	return end;
}

static size_t exponent_length(const char *text)
{
	if (*text != 'e' && *text != 'E')
		return 0;
	size_t start = text[1] == '-' || text[1] == '+' ? 2 : 1,
	       size = strspn(text + start, digits);

	return size ? start + size : 0;
}

bool table_number_parse(const char *text, struct table_number *number)
{
	const char *start = text + (*text == '-' || *text == '+');
	const size_t leading = strspn(start, digits);
	const char *at = start + leading, *point = NULL;
	const enum table_mark first = mark_of(*at);
	unsigned groups = 0;

	*number = (struct table_number){.suffix = text};
	if (!leading && (*at != '.' || !isdigit((unsigned char)at[1])))
		return false;
	const char *end = leading && leading <= 3 && *start != '0' ? skip_groups(at, &groups) : at;

	while (*end == '_' && isdigit((unsigned char)end[1])) /* As in a scenario. */
		end += 1 + strspn(end + 1, digits);
	if (groups == 1 && first && !mark_of(*end)) {
		*(exponent_length(end) ? &number->decimal : &number->ambiguous) = first;
		point = at;
	} else {
		number->thousands = groups ? first : MARK_NONE;
		if (mark_of(*end) && mark_of(*end) != number->thousands &&
		    (*end == '.' || !end[1] || isdigit((unsigned char)end[1]))) {
			number->decimal = mark_of(*end);
			point = end;
			end += 1 + strspn(end + 1, digits);
		}
	}
	const char *exponent = end;
	size_t size = 0;

	end += exponent_length(end);
	if (end - text >= TABLE_NUMBER_SIZE)
		return false;
	for (at = text; at < end; at++)
		if (at == point)
			number->plain[size++] = '.';
		else if (at < start || at >= exponent || isdigit((unsigned char)*at))
			number->plain[size++] = *at;
	while (spacer_length(end))
		end += spacer_length(end);
	number->suffix = end;
	return !isdigit((unsigned char)*end) && !mark_of(*end);
}

void table_marks_add(struct table_marks *marks, const struct table_number *number)
{
	marks->decimal |= number->decimal;
	marks->thousands |= number->thousands;
	marks->has_ambiguous |= number->ambiguous != 0;
	if (number->ambiguous)
		marks->has_padding |= number->plain[strlen(number->plain) - 1] == '0';
	else if (!number->decimal)
		marks->has_integer |= *number->plain != '0' && strlen(number->plain) <= 3;
}

void table_marks_merge(struct table_marks *file, const struct table_marks *column)
{
	file->decimal |= column->decimal;
	file->thousands |= column->thousands;
	/* Each column has its own format, so a column of counts casts no doubt on 1.250 in another.
	 */
	if (column->has_integer && column->has_ambiguous) {
		file->has_integer = file->has_ambiguous = true;
		file->has_padding |= column->has_padding;
	}
}

enum table_reading table_marks_reading(const struct table_marks *marks,
				       const struct table_number *number, char delimiter)
{
	const unsigned mark = number->ambiguous, other = mark ^ (MARK_POINT | MARK_COMMA);
	const bool is_decimal = marks->decimal & mark || marks->thousands & other;

	if (!mark || (is_decimal && !(marks->thousands & mark)))
		return READING_DECIMAL;
	if (marks->thousands & mark)
		return is_decimal ? READING_DOUBTFUL : READING_THOUSANDS;
	/* Files with semicolons usually have decimal commas, and others decimal points. */
	if (marks->decimal & other)
		return (mark == MARK_COMMA) == (delimiter == ';') ? READING_DOUBTFUL
								  : READING_LIKELY_THOUSANDS;
	if (mark == MARK_COMMA || delimiter == ';')
		return READING_DOUBTFUL;
	/* Most files have decimal points, but no format writes both 980 and 1.250 with one. */
	return marks->has_integer && (marks->has_padding || delimiter == '\t') ? READING_DOUBTFUL
									       : READING_DECIMAL;
}

long double table_number_value(const struct table_number *number, bool as_thousands)
{
	char plain[TABLE_NUMBER_SIZE];

	if (!as_thousands || !number->ambiguous)
		return strtold(number->plain, NULL);
	char *point = strchr(memcpy(plain, number->plain, sizeof(plain)), '.');

	assert(point);
	memmove(point, point + 1, strlen(point));
	return strtold(plain, NULL);
}

bool table_parse_date(const char *text, long double *seconds)
{
	struct tm date = {0}, zone = {0};
	const char *at = strptime(text, "%Y-%m-%d", &date);
	long double fraction = 0;
	char *end;

	at = at && *at && strchr("Tt ", *at) ? strptime(at + 1, "%H:%M:%S", &date) : NULL;
	if (at && *at == '.') {
		fraction = strtold(at, &end);
		at = fraction < 1 ? end : NULL;
	}
	if (at && *at)
		at = *at == 'z' ? at + 1 : strptime(at, "%z", &zone);
	*seconds = (long double)(timegm(&date) - zone.tm_gmtoff) + fraction;
	return at && !*at;
}

bool table_parse_clock(const char *text, long double *seconds)
{
	static const char days[] = " days ";
	size_t size = strspn(text, digits);
	struct table_number last;

	*seconds = 0;
	if (size && !strncmp(text + size, days, strlen(days))) {
		*seconds = strtold(text, NULL) * 24;
		text += size + strlen(days);
	}
	for (unsigned i = 0; i < 2; i++, text += size + 1) {
		size = strspn(text, digits);
		if (!size || text[size] != ':')
			return false;
		*seconds = (*seconds + strtold(text, NULL)) * 60;
	}
	if (strspn(text, digits) != 2 || !table_number_parse(text, &last) || *last.suffix)
		return false;
	*seconds += table_number_value(&last, false);
	return true;
}

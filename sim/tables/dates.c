/* See dates.h. */
#include "sim/tables/dates.h"

#include <ctype.h>
#include <string.h>
#include <time.h>

#include "sim/tables/number.h"

/* Returns the end of the date, or NULL. */
static const char *parse_day(const char *text, bool day_first, struct tm *date)
{
	static const char *const formats[][2] = {{"%Y-%m-%d"},
						 {"%Y/%m/%d"},
						 {"%Y.%m.%d"},
						 {"%d.%m.%Y"},
						 {"%d.%m.%y"},
						 {"%d %b %Y"},
						 {"%d-%b-%Y"},
						 {"%d-%b-%y"},
						 {"%d/%b/%Y"},
						 {"%b %d, %Y"},
						 {"%b %d %Y"},
						 {"%a, %d %b %Y"},
						 {"%m/%d/%Y", "%d/%m/%Y"},
						 {"%m/%d/%y", "%d/%m/%y"},
						 {"%m-%d-%Y", "%d-%m-%Y"}};

	for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
		const char *end = strptime(text, formats[i][day_first && formats[i][1]], date);

		/* %Y also accepts the year 24, and the end of the number 1.2.300. */
		if (end && date->tm_year >= 0 && !isdigit((unsigned char)*end))
			return end;
	}
	return NULL;
}

/* Parses H:MM, with optional seconds, their fraction, and AM or PM. Returns the end, or NULL. */
static const char *parse_time(const char *text, struct tm *date, long double *fraction)
{
	const char *at = strptime(text, "%H:%M:%S", date);
	long double digit = 1;

	if (at && (*at == '.' || *at == ','))
		while (isdigit((unsigned char)*++at)) {
			digit /= 10;
			*fraction += (*at - '0') * digit;
		}
	at = at ? at : strptime(text, "%H:%M", date);
	if (!at)
		return NULL;
	at += strspn(at, " \u202f");
	const bool is_pm = !strncasecmp(at, "PM", 2);

	if (!is_pm && strncasecmp(at, "AM", 2) != 0)
		return at;
	date->tm_hour = date->tm_hour % 12 + (is_pm ? 12 : 0);
	return at + 2 + strspn(at + 2, " ");
}

bool table_parse_any_date(const char *text, bool day_first, long double *seconds)
{
	struct tm date = {0}, zone = {0};
	long double fraction = 0;

	if (table_parse_date(text, seconds))
		return true;
	const char *at = parse_day(text, day_first, &date);
	const int day = date.tm_mday;

	if (at && *at)
		at = parse_time(at + strspn(at, "T ,:@"), &date, &fraction);
	if (at && (!strncmp(at, "UTC", 3) || !strncmp(at, "GMT", 3)))
		at += 3;
	if (at && *at)
		at = strptime(at, "%z", &zone);
	*seconds = (long double)(timegm(&date) - zone.tm_gmtoff) + fraction;
	return at && !*at && date.tm_mday == day; /* timegm() turns 30 February into March. */
}

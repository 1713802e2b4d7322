/*
 * See rates.h. The columns are a time, a rate and optionally `ramp`, in this order unless a header
 * names them. A number without a unit has that of its heading, or else is in seconds or per second.
 */
#include "sim/tables/rates.h"

#include <ctype.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/tables/dates.h"
#include "sim/tables/statistics.h"

enum { FILE_MAX = 4 << 20, NO_COLUMN = TABLE_COLUMNS_MAX };
enum role { TIME, RATE, RAMP, ROLES };

struct reading {
	struct table_rates *rates;
	struct table *table;
	unsigned column[ROLES]; /* It may be beyond a row's end. */
	struct table_heading heading[ROLES];
	bool has_bare[ROLES]; /* A cell has no unit of its own. */
	int64_t epoch_unit;   /* Not 0 if the times count from 1970. */
	long double origin;   /* The first of such times. */
	bool day_first;       /* 01/02/2024 is in February. */
};

/* ---- The header ------------------------------------------------------------------------------ */

/* Returns how clearly a heading names a column; 0 if it does not. "error_rate" names none. */
static unsigned clarity(const struct table_heading *heading, enum role role)
{
	const unsigned kinds = heading->kinds;
	const unsigned rate = WORD_RATE | WORD_RATE_UNIT | WORD_PER;
	const unsigned others = WORD_UNKNOWN | WORD_LATENCY | WORD_NOT_LATENCY;

	if (role == RAMP)
		return kinds == WORD_RAMP;
	if (role == TIME && heading->starts_with_time)
		return kinds & WORD_LATENCY ? 1 : 4;
	if (role == TIME && kinds == WORD_TIME_UNIT && heading->words == 1)
		return 3;
	if (role == TIME)
		return kinds & WORD_CLOCK && !heading->period &&
				       !(kinds & (others | WORD_RATE | WORD_COUNT))
			       ? 2
			       : 0;
	if (heading->is_usual && kinds & rate)
		return 3;
	return !(kinds & others) && (heading->period || kinds & WORD_RATE) ? 2 : 0;
}

/* Returns false if two headings name the column beyond doubt. Two vague ones name none. */
static bool find_named(struct reading *reading, enum role role)
{
	unsigned best = 0, ties = 0;

	reading->column[role] = NO_COLUMN;
	for (unsigned i = 0; i < reading->table->width; i++) {
		struct table_heading heading = table_heading(reading->table, i);
		unsigned rank = role != TIME && i == reading->column[TIME]
					? 0
					: clarity(&heading, role);

		if (rank > best)
			reading->column[role] = i;
		ties = rank > best ? 0 : ties + (rank && rank == best);
		best = rank > best ? rank : best;
	}
	if (ties && best < 3)
		reading->column[role] = NO_COLUMN;
	return !ties || (best < 3 && role != RAMP);
}

/* The time and the rate may have any headings, if no further column could be meant. */
static bool find_columns(struct reading *reading)
{
	unsigned *column = reading->column;

	if (!find_named(reading, TIME) || !find_named(reading, RATE) || !find_named(reading, RAMP))
		return false;
	const bool are_named = column[TIME] != NO_COLUMN && column[RATE] != NO_COLUMN;

	for (unsigned i = 0; !are_named && i < reading->table->width; i++) {
		if (i == column[TIME] || i == column[RATE] || i == column[RAMP] ||
		    !*table_text(&reading->table->header, i).text)
			continue;
		if (column[TIME] != NO_COLUMN && column[RATE] != NO_COLUMN)
			return false;
		column[column[TIME] == NO_COLUMN ? TIME : RATE] = i;
	}
	return column[TIME] != NO_COLUMN && column[RATE] != NO_COLUMN;
}

static int64_t unit_of(const struct reading *reading, enum role role)
{
	const struct table_heading *heading = &reading->heading[role];

	if (role == TIME && heading->time.length)
		return heading->time.length;
	return heading->period ? heading->period : TABLE_SECOND;
}

/* A heading's unit matters only once a cell has none. */
static bool check_unit(struct reading *reading, enum role role)
{
	const struct table_heading *heading = &reading->heading[role];
	bool is_known;

	if (reading->has_bare[role])
		return true;
	reading->has_bare[role] = true;
	if (role == TIME)
		is_known = !(heading->is_scaled && heading->kinds & WORD_NUMBER) &&
			   (heading->time.length || !(*heading->refused || *heading->bracketed));
	else /* "rate_min" may be a rate per minute or a minimum. */
		is_known = heading->period ||
			   (!*heading->refused &&
			    (!heading->time.length || heading->time.length == TABLE_SECOND));
	return is_known ||
	       table_fail(reading->table, reading->table->header.line,
			  "the %s's heading has an unknown unit: %s; accepted: %s",
			  role == TIME ? "time" : "rate",
			  table_column_name(reading->table, reading->column[role]).text,
			  role == TIME
				  ? "ns, us, ms, s, min, h or d, as in time_ms or time (minutes)"
				  : "a count per unit of time, as in rate_per_min, requests/h, "
				    "kreq/s or rpm");
}

/* ---- Cells ----------------------------------------------------------------------------------- */

static bool fail_cell(const struct reading *reading, enum role role, const char *cause)
{
	static const char *const accepted[ROLES] = {
		("a number or a duration from 0 to 1000h, or under a header a Unix time or a date "
		 "such as 2024-05-21 12:00:00"),
		"a number, or a rate such as 200/s, which is 0 or from 1/h to 1M/s",
		"true, false or nothing"};
	struct table *table = reading->table;

	return table_fail(table, table->row.line, "\"%.40s\" in column %u %s; accepted: %s",
			  table_text(&table->row, reading->column[role]).text,
			  reading->column[role] + 1, cause, accepted[role]);
}

/* Returns the unit in which a number is a Unix time from 2001 to 2286, or 0. */
static int64_t epoch_unit(long double number, int64_t stated)
{
	for (int64_t unit = TABLE_SECOND; unit; unit /= 1000)
		if (number * (long double)unit >= 1e18L && number * (long double)unit < 1e19L &&
		    (!stated || stated == unit))
			return unit;
	return 0;
}

/* Decides whether the day or the month comes first. Only differences between dates matter, so a
 * table of a single day needs no decision. */
static bool find_date_order(struct reading *reading)
{
	struct table *table = reading->table;
	const struct table_cursor start = table->next;
	long double shift = NAN, times[2];
	unsigned ambiguous_line = 0;

	while (table_next_row(table)) {
		const struct table_text cell = table_text(&table->row, reading->column[TIME]);
		const bool month_first = table_parse_any_date(cell.text, false, &times[0]);

		if (month_first != table_parse_any_date(cell.text, true, &times[1])) {
			reading->day_first = !month_first;
			ambiguous_line = 0;
			break;
		}
		if (month_first && isnan(shift))
			shift = times[1] - times[0];
		if (month_first && !ambiguous_line && fabsl(times[1] - times[0] - shift) > 1)
			ambiguous_line = table->row.line;
	}
	if (ambiguous_line)
		return table_fail(table, ambiguous_line,
				  "the dates may start with the day or the month; write them as "
				  "2024-05-21 12:00:00");
	table->next = start;
	table->rows = 0;
	return true;
}

static bool read_time(struct reading *reading, int64_t *at)
{
	const struct table_text cell = table_text(&reading->table->row, reading->column[TIME]);
	const bool may_be_origin = !reading->rates->count && reading->table->header.count;
	struct table_number number;
	long double time = 0;
	int64_t unit = TABLE_SECOND;

	if (table_parse_any_date(cell.text, reading->day_first, &time)) {
		reading->epoch_unit = may_be_origin ? unit : reading->epoch_unit;
	} else if (!table_parse_clock(cell.text, &time)) {
		if (!table_number_parse(cell.text, &number))
			return fail_cell(reading, TIME, "is not a time");
		if (!table_value(reading->table, reading->column[TIME], &number, &time))
			return false;
		if (may_be_origin && !*number.suffix)
			reading->epoch_unit = epoch_unit(time, reading->heading[TIME].time.length);
		if (!*number.suffix && !reading->epoch_unit && !check_unit(reading, TIME))
			return false;
		unit = *number.suffix ? table_time_unit(number.suffix)
		       : reading->epoch_unit
			       ? reading->epoch_unit
			       : unit_of(reading, TIME) * reading->heading[TIME].factor;
		if (!unit)
			return fail_cell(reading, TIME, "has an unknown unit");
	}
	if (may_be_origin && reading->epoch_unit)
		reading->origin = time;
	time = (time - reading->origin) * (long double)unit;
	if (!(time >= 0 && time <= reading->rates->at_max))
		return fail_cell(reading, TIME, "is out of range");
	*at = llroundl(time);
	return true;
}

int64_t table_rate_suffix(const char *suffix, long double *period)
{
	const unsigned accepted = WORD_FACTOR | WORD_COUNT | WORD_PER | WORD_RATE_UNIT;
	const char *slash = strchr(suffix, '/');
	struct table_heading unit = table_heading_parse(suffix);
	struct table_number length;

	*period = (long double)unit.period;
	if (!*suffix || !strcmp(suffix, "M"))
		return *suffix ? 1000000 : 1;
	if (slash && strspn(suffix, "kKM ") == (size_t)(slash - suffix) &&
	    table_number_parse(slash + 1 + strspn(slash + 1, " "), &length)) {
		*period = table_number_value(&length, false) *
			  (long double)table_time_unit(length.suffix);
		return *period > 0 ? unit.factor : 0;
	}
	return unit.words && !(unit.kinds & ~accepted) && !*unit.refused ? unit.factor : 0;
}

static bool read_interval(struct reading *reading, int64_t *interval)
{
	const struct table_text cell = table_text(&reading->table->row, reading->column[RATE]);
	struct table_number number;
	long double count = 0, period = 0;

	if (!table_number_parse(cell.text, &number))
		return fail_cell(reading, RATE, "is not a rate");
	const int64_t factor = table_rate_suffix(number.suffix, &period);

	if (!factor)
		return fail_cell(reading, RATE, "has an unknown unit");
	if (!table_value(reading->table, reading->column[RATE], &number, &count) ||
	    (period == 0 && !check_unit(reading, RATE)))
		return false;
	count *= (long double)(factor > 1 || period > 0 ? factor : reading->heading[RATE].factor);
	/* A rate that rounds to 0 in nine decimals is the residue of a computation. */
	if (count >= 0 && count < 1e-9L) {
		*interval = 0;
		return true;
	}
	long double exact = roundl((period > 0 ? period : (long double)unit_of(reading, RATE)) /
				   count);

	if (!(exact >= reading->rates->interval_min && exact <= reading->rates->interval_max))
		return fail_cell(reading, RATE, "is out of range");
	*interval = (int64_t)exact;
	return true;
}

static bool read_ramp(const struct reading *reading, bool *ramp)
{
	static const char *const words[] = {"false", "true", "0",  "1", "no",
					    "yes",   "off",  "on", ""};
	const struct table_text cell = table_text(&reading->table->row, reading->column[RAMP]);

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		*ramp = i % 2;
		if (!strcasecmp(cell.text, words[i]))
			return true;
	}
	return fail_cell(reading, RAMP, "is not a Boolean");
}

static bool read_row(struct reading *reading)
{
	struct table *table = reading->table;
	struct table_rates *rates = reading->rates;
	const unsigned count = table->row.count, line = table->row.line;
	struct table_rate point = {0};

	if (!isdigit((unsigned char)*table_text(&table->row, reading->column[TIME]).text) &&
	    table_skips_summary(table))
		return true;
	if (count > table->width || (!table->header.count && count > ROLES) ||
	    count <= reading->column[TIME] || count <= reading->column[RATE])
		return table_fail(table, line,
				  "wrong number of fields; accepted: a time, a rate and optionally "
				  "ramp, or the columns of the header");
	if (rates->count == rates->count_max)
		return table_fail(table, line, "too many rows; accepted: at most %zu",
				  rates->count_max);
	if (!read_time(reading, &point.at) || !read_interval(reading, &point.interval) ||
	    !read_ramp(reading, &point.ramp))
		return false;
	if (rates->count && point.at < rates->points[rates->count - 1].at)
		return table_fail(
			table, line,
			"this row is earlier than the previous one; accepted: rows in time order");
	if (reading->epoch_unit && reading->column[RAMP] == NO_COLUMN && rates->count &&
	    point.at == rates->points[rates->count - 1].at)
		table_warn(table, table->header.line,
			   "several rows have the same time, so only the last of them applies; a "
			   "spreadsheet may have dropped the seconds");
	rates->points = array_reserve(rates->points, rates->count, 1, sizeof(point));
	rates->points[rates->count++] = point;
	return true;
}

/* ---- Messages -------------------------------------------------------------------------------- */

/* Returns a word of the heading that may change its unit, or "". */
static const char *doubtful_word(const struct table_heading *heading, enum role role)
{
	if (*heading->multiplier)
		return heading->multiplier;
	if (*heading->refused)
		return heading->refused;
	if (role == RATE && *heading->bracketed)
		return heading->bracketed;
	if (role == RATE && heading->time.length > TABLE_SECOND &&
	    heading->time.length != heading->period)
		return table_time_symbol(heading->time.length);
	return heading->period || heading->time.length ? "" : heading->unknown;
}

static void warn_of_unit(const struct reading *reading, enum role role, const char *unit)
{
	struct table *table = reading->table;
	const struct table_heading *heading = &reading->heading[role];
	const struct table_rates *rates = reading->rates;
	const struct table_text name = table_column_name(table, reading->column[role]);
	const char *example = role == TIME ? "time_s or time_ms" : "rate_per_s or rate_per_min";
	const bool is_stated = heading->period || heading->time.length;
	const char *word = doubtful_word(heading, role);
	const bool has_steps = rates->count > 1 &&
			       rates->points[1].at - rates->points[0].at != TABLE_SECOND;
	const bool counts = heading->kinds & WORD_TOTAL ||
			    (heading->kinds & (WORD_COUNT | WORD_WEIGHT) && has_steps);

	if (role == TIME && table_check_unit(table, reading->column[TIME], heading->time))
		return;
	if (*word)
		table_warn(table, table->header.line,
			   "reading column %s %s, but \"%s\" may state another unit; to select "
			   "one, use a heading such as %s",
			   name.text, unit, word, example);
	else if (role == RATE && !is_stated && counts && !(heading->kinds & WORD_RATE))
		table_warn(table, table->header.line,
			   "reading column %s %s, but it may be a count for each row or a running "
			   "total; to select a unit, use a heading such as %s",
			   name.text, unit, example);
	else if (!is_stated && table->unit_line)
		table_warn(table, table->unit_line,
			   "reading column %s %s, but this line may state another unit; to select "
			   "one, use a heading such as %s",
			   name.text, unit, example);
}

static void describe(const struct reading *reading, enum role role)
{
	struct table *table = reading->table;
	const struct table_text name = table_column_name(table, reading->column[role]);
	const int64_t length = unit_of(reading, role), factor = reading->heading[role].factor;
	const char *symbol = length == 60 * TABLE_SECOND ? "min" : table_time_symbol(length);
	const char *multiple = factor == 1 ? "" : factor == 1000 ? "in thousands " : "in millions ";
	char unit[TABLE_TEXT_SIZE] = "in the units of its cells";

	if (role == TIME && reading->epoch_unit)
		snprintf(unit, sizeof(unit), "as dates, counted from the first row");
	else if (reading->has_bare[role] && symbol)
		snprintf(unit, sizeof(unit), "%s%s %s", multiple,
			 role == RATE ? "per"
			 : *multiple  ? "of"
				      : "in",
			 symbol);
	else if (reading->has_bare[role])
		snprintf(unit, sizeof(unit), "%sper %g s", multiple, (double)length / 1e9);
	table_note(table, "%s from column %s, %s", role == TIME ? "times" : "rates", name.text,
		   unit);
	if (reading->has_bare[role])
		warn_of_unit(reading, role, unit);
	for (unsigned i = 0; i < table->header.count; i++) {
		struct table_heading other = table_heading(table, i);

		if (i != reading->column[TIME] && i != reading->column[RATE] &&
		    clarity(&other, role) > 1) {
			table_warn(table, table->header.line,
				   "reading the %s from column %s, but they may be in column %s; "
				   "remove or rename the one that is not meant",
				   role == TIME ? "times" : "rates", name.text,
				   table_column_name(table, i).text);
			break;
		}
	}
}

static bool read_rows(struct table *table, void *context)
{
	struct reading reading = {.rates = context, .table = table, .column = {TIME, RATE, RAMP}};
	const struct table_text first = table_text(&table->header, 0);
	long double date;

	free(reading.rates->points);
	reading.rates->points = NULL;
	reading.rates->count = 0;
	if (table->header.count && !find_columns(&reading))
		return table_fail(
			table, table->header.line,
			"unexpected header; accepted: one column for each of time, rate and "
			"optionally ramp; if this row is a title, start it with #");
	for (enum role role = TIME; role <= RATE; role++) {
		reading.heading[role] = table_heading(table, reading.column[role]);
		table_survey(table, reading.column[role]);
	}
	if (table_is_value(&table->header, reading.column[RATE]) &&
	    (table_parse_any_date(first.text, false, &date) ||
	     table_parse_any_date(first.text, true, &date)))
		return table_fail(table, table->header.line,
				  "dates need a header, such as time,rate");
	if (!find_date_order(&reading))
		return false;
	while (table_next_row(table))
		if (!read_row(&reading))
			return false;
	if (!reading.rates->count)
		return table_fail(table, table->header.count ? table->header.line : 1,
				  "the file has no rates; accepted: rows such as 0,200");
	describe(&reading, TIME);
	describe(&reading, RATE);
	return true;
}

bool table_read_rates(const char *path, struct table_rates *rates)
{
	rates->table.path = path;
	rates->table.size_max = FILE_MAX;
	rates->table.hash_needs_space = true;
	return table_read(&rates->table, read_rows, rates);
}

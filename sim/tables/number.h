/* Numbers in cells, with the decimal and thousands marks of any common locale; and dates. */
#ifndef SIM_TABLES_NUMBER_H
#define SIM_TABLES_NUMBER_H

enum { TABLE_NUMBER_SIZE = 96 };

/* These are bits. */
enum table_mark { MARK_NONE, MARK_POINT, MARK_COMMA };

struct table_number {
	char plain[TABLE_NUMBER_SIZE]; /* For strtod(). An ambiguous mark is a decimal point here.
					*/
	const char *suffix;            /* The rest of the parsed text, such as a unit. */
	enum table_mark ambiguous;     /* The mark of "1,250" or "1.250". */
	enum table_mark decimal;       /* A mark that can only be decimal, as in "0,5". */
	enum table_mark thousands;     /* A mark that can only separate thousands: "1,250.5". */
};

/* Returns false if `text` does not start with a well-formed number. */
bool table_number_parse(const char *text, struct table_number *number);

/* What the numbers of a file show about its marks. It starts zeroed. */
struct table_marks {
	unsigned decimal, thousands; /* Sets of enum table_mark. */
	bool has_integer;            /* There is a number such as 980. */
	bool has_ambiguous;          /* There is a number such as 1.251. */
	bool has_padding;            /* There is a number such as 1.250, with a final zero. */
};
void table_marks_add(struct table_marks *marks, const struct table_number *number);
/* Adds what one column shows about its file. */
void table_marks_merge(struct table_marks *file, const struct table_marks *column);

enum table_reading {
	READING_DECIMAL,
	READING_THOUSANDS,
	READING_LIKELY_THOUSANDS, /* Other numbers have the other mark as their decimal mark. */
	READING_DOUBTFUL
};
/* Returns the meaning of a number's ambiguous mark in a file with this delimiter. */
enum table_reading table_marks_reading(const struct table_marks *marks,
				       const struct table_number *number, char delimiter);
/* `as_thousands` selects the meaning of an ambiguous mark. */
long double table_number_value(const struct table_number *number, bool as_thousands);

/* Parses an RFC 3339 time, such as 2024-05-01T12:00:00.25+02:00, into seconds since 1970. */
bool table_parse_date(const char *text, long double *seconds);
/* Parses a duration such as 0:01:30.5, or "1 days 00:01:30" as pandas writes it. */
bool table_parse_clock(const char *text, long double *seconds);

#endif

/* The units of time and of rates, and the meaning of a heading such as "RTT (µs)" or "kreq/s". */
#ifndef SIM_TABLES_UNITS_H
#define SIM_TABLES_UNITS_H

#include <stdint.h>

#define TABLE_SECOND INT64_C(1000000000)

enum { TABLE_WORD_SIZE = 32 };

/* The kinds of words in a heading. */
enum table_word {
	WORD_TIME_UNIT = 1 << 0,   /* ms, hours */
	WORD_RATE_UNIT = 1 << 1,   /* rps, hourly */
	WORD_FACTOR = 1 << 2,      /* k, millions */
	WORD_OTHER_UNIT = 1 << 3,  /* weeks, ticks: a unit that is not accepted */
	WORD_PER = 1 << 4,         /* per, / */
	WORD_CLOCK = 1 << 5,       /* time, elapsed */
	WORD_LATENCY = 1 << 6,     /* rtt, delay */
	WORD_NOT_LATENCY = 1 << 7, /* timeout, jitter */
	WORD_RATE = 1 << 8,        /* rate, throughput */
	WORD_COUNT = 1 << 9,       /* requests, ops */
	WORD_TOTAL = 1 << 10,      /* total, cumulative */
	WORD_WEIGHT = 1 << 11,     /* percentile, frequency */
	WORD_STATISTIC = 1 << 12,  /* mean, p99 */
	WORD_RAMP = 1 << 13,
	WORD_FILLER = 1 << 14,
	WORD_NUMBER = 1 << 15,
	WORD_UNKNOWN = 1 << 16,
};

/* The unit of time that a heading states most clearly. */
struct table_unit {
	int64_t length;    /* In nanoseconds; 0 if there is none. */
	int64_t rival;     /* Another unit that the heading may state; or 0. */
	bool is_doubtful;  /* Its word may be no unit: "RTT (US)", "RTT (1 s interval)". */
	bool is_ambiguous; /* The rival is no remark, but stands where a unit does: "rtt_ns (ms)".
			    */
};

struct table_heading {
	unsigned kinds;             /* The union of its words' enum table_word. */
	unsigned words;             /* Their number. */
	struct table_unit time;     /* If the column has points in time. */
	struct table_unit duration; /* If it has latencies, whose unit is at most a second. */
	int64_t period;        /* The period of the rate that it names, in nanoseconds; or 0. */
	int64_t factor;        /* 1000 in "kreq/s", and otherwise 1. */
	bool is_scaled;        /* `multiplier` precedes the unit of time. */
	bool ends_in_symbol;   /* The last word is s, ms, us or ns. */
	bool starts_with_time; /* The first word is "time" or "timestamp". */
	bool is_usual;         /* It has only the most common words for a rate of requests. */
	/* Each of these is a word of the heading, or empty. */
	char unknown[TABLE_WORD_SIZE];    /* The first word without a known meaning. */
	char bracketed[TABLE_WORD_SIZE];  /* Likewise, but in brackets, where a unit is expected. */
	char refused[TABLE_WORD_SIZE];    /* A unit that is not accepted. */
	char multiplier[TABLE_WORD_SIZE]; /* A word that may scale the unit: "time (10 ms)". */
};

/* Returns the nanoseconds in a unit of time, whose name is in any case; or 0 if it is none. */
int64_t table_time_unit(const char *name);
/* Returns the usual symbol of a unit of time, such as "ms"; or NULL if there is no such unit. */
const char *table_time_symbol(int64_t unit);

/* Interprets a heading, or the text after the number in a cell. */
struct table_heading table_heading_parse(const char *text);

#endif

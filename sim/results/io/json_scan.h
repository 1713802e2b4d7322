/*
 * Reads the members of a JSON object or array without building a tree. A trace has millions of
 * lines, most of which are only copied or counted; a JSON library would take ten times as long.
 * The scanner checks nesting and quoting, but not the spelling of numbers and literals.
 */
#ifndef SIM_RESULTS_JSON_SCAN_H
#define SIM_RESULTS_JSON_SCAN_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* A piece of JSON text, including any quotes. It points into the scanned text; size 0 is absent. */
struct json_span {
	const char *text;
	size_t size;
};

struct json_scan {
	const char *at, *end;
	char close;   /* The closing bracket. */
	bool invalid; /* Set if scanning stopped at a syntax error. */
};

/* Starts to scan an object or an array. Anything else is invalid. */
struct json_scan scan_begin(struct json_span container);

/* Reads the next member. `key` has no quotes, and is absent in an array. Returns false at the end
 * and after an error. */
bool scan_next(struct json_scan *scan, struct json_span *key, struct json_span *value);

/* Returns the value of an object's member, or an absent span. */
struct json_span scan_member(struct json_span object, const char *key);

/* Returns the first run of decimal digits in `value`, or 0: both 12 and "n12" give 12. */
uint64_t scan_number(struct json_span value);

/* Returns true if the span consists of exactly this text. */
static inline bool scan_is(struct json_span span, const char *text)
{
	return span.size == strlen(text) && !memcmp(span.text, text, span.size);
}

#endif

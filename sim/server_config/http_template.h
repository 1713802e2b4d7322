/* The client type `http`: a request template and response patterns for each operation. */
#ifndef SIM_SERVER_CONFIG_HTTP_TEMPLATE_H
#define SIM_SERVER_CONFIG_HTTP_TEMPLATE_H

#include <regex.h>

enum pattern {
	PATTERN_OK,
	PATTERN_MISSING,
	PATTERN_MISMATCH,
	PATTERN_REFUSED,
	PATTERN_VALUE,
	PATTERN_VERSION,
	PATTERNS
};

enum placeholder {
	PLACEHOLDER_KEY,
	PLACEHOLDER_VALUE,
	PLACEHOLDER_EXPECTED,
	PLACEHOLDER_VERSION,
	PLACEHOLDERS
};

struct http_template {
	const char *method, *path, *body;
	bool is_base64; /* The value in the response. */
	bool has[PATTERNS];
	regex_t patterns[PATTERNS];
	bool has_default_value; /* The pattern `value` selects the body without outer spaces. */
};

/* Returns whether the template has the pattern, and `subject` matches it. Unless `group` is NULL,
 * it gets the offsets of the first group, which are -1 if that group has matched nothing. */
bool http_template_match(const struct http_template *template, enum pattern pattern,
			 const char *subject, regmatch_t *group);

/* Returns the length of the placeholder at `text`, or 0 if there is none. */
size_t http_placeholder_at(const char *text, enum placeholder *which, bool *is_base64);
/* Accepts NULL. */
void http_template_free(struct http_template *template);

#endif

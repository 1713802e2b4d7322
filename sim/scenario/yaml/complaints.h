/* Errors and warnings about a YAML file, with their positions. */
#ifndef SIM_SCENARIO_YAML_COMPLAINTS_H
#define SIM_SCENARIO_YAML_COMPLAINTS_H

#include <stdarg.h>
#include <stdio.h>

#include "sim/gnu.h"
#include "sim/ordeal.h"

enum { COMPLAINT_KEY_MAX = 100 };

/* Replaces a long list of accepted values that an earlier message has. */
#define ACCEPTED_AS_ABOVE "as above"

/* What is wrong with a file; several per pass. */
struct complaint {
	unsigned line, column; /* from 1; 0: the file as a whole */
	char text[800];        /* what is wrong; what is accepted; did you mean */
	/* In a warning that a key does not apply: its path, or "PATH: VALUE". Otherwise empty. */
	char ignored_key[COMPLAINT_KEY_MAX];
};
enum { COMPLAINTS_MAX = 20 };
struct complaints {
	unsigned count;
	struct complaint list[COMPLAINTS_MAX];
	/* What is legal and probably not meant: found in what is wrong elsewhere, too. */
	unsigned odd_count;
	struct complaint odd[COMPLAINTS_MAX];
};

/* "file:line:col: error: ...", the offending line with a caret under it; then what is odd, as
 * warnings. A repeated message is printed once. `text` NULL: it is read from the file. */
void complaints_print(FILE *, const char *path, const char *text, const struct complaints *);

void complain(struct complaints *, unsigned line, unsigned column, const char *format, ...)
	printf_like(4, 5);
/* What is odd there; not of what was complained about. */
void suspect(struct complaints *, unsigned line, unsigned column, const char *format, va_list)
	ORDEAL_PRINTF(4, 0);
/* In order of line and column. */
void complaints_sort(struct complaints *);
/* What somebody wrote, short and printable, into `shown` of QUOTE_MAX bytes; returns it. */
enum { QUOTE_MAX = 48 };
const char *quote(const char *text, char *shown);
/* Cuts a list of names where it would be too long to read. */
void shorten(char *list);
/* "; did you mean \"x\"?", or "". At most MEAN_MAX bytes, into `mean`; returns it. */
enum { MEAN_MAX = 80 };
const char *meant(const char *word, const char *const *names, size_t count, char *mean);
/* Returns the name that `word` probably means, or NULL. See suggest.h. */
const char *did_you_mean(const char *word, const char *const *names, size_t count);

#endif

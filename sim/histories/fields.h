/*
 * Detects misnamed and missing fields. An absent value or key reads as nil, so a misspelled field
 * would otherwise change the verdict without notice.
 */
#ifndef SIM_HISTORIES_FIELDS_H
#define SIM_HISTORIES_FIELDS_H

#include "sim/histories/subject.h"

enum field_warning {
	FIELDS_UNRECOGNIZED,
	FIELDS_KEY_CASE,
	FIELDS_EXTRA_COLUMN,
	FIELDS_MISSING_VALUE,
	FIELDS_MISSING_KEY,
	FIELDS_IGNORED_KEY,
	FIELDS_NUMBERED_OPERATION,
	FIELDS_AMBIGUOUS_COMMA,
	FIELDS_ENVELOPE,
	FIELDS_TIME_UNIT,
	FIELD_WARNINGS
};

/* Stable IDs for JSON output, such as "missing-value". */
extern const char *const field_warning_ids[FIELD_WARNINGS];

/*
 * Stores the first occurrence of each kind of warning; line 0 means none. Returns false and sets
 * `error` if so many values are missing that a verdict would be meaningless. If the subject has no
 * name, only the warnings that need no model are stored.
 */
bool fields_check(const struct recording *, const struct subject *,
		  struct trouble warnings[FIELD_WARNINGS], struct trouble *error);

#endif

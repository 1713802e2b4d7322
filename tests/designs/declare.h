/* Shorthand for the tables of the plug-ins. Each has a `struct design` and a `struct body`. */
#ifndef TESTS_DESIGNS_DECLARE_H
#define TESTS_DESIGNS_DECLARE_H

#include "sim/ordeal.h"

#define DESIGN_OPTION(member, option_kind, value, text)                                            \
	.name = #member, .help = (text), .fallback = (value), .kind = (option_kind),               \
	.offset = offsetof(struct design, member)
#define DESIGN_FLAG(member, text) DESIGN_OPTION(member, OPT_FLAG, "false", text)
#define DESIGN_COUNT(member, highest, text)                                                        \
	DESIGN_OPTION(member, OPT_COUNT, "0", text), .max = (highest)
/* The first choice is the default. */
#define DESIGN_CHOICE(member, text, first, ...)                                                    \
	.choices = (const char *const[]){first, __VA_ARGS__, NULL},                                \
	DESIGN_OPTION(member, OPT_CHOICE, first, text)

#define NUMBER(member) FIELD(struct body, member, FIELD_NUMBER)

#endif

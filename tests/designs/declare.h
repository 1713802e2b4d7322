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
#define DESIGN_MESSAGE(title, handler)                                                             \
	.name = (title), .size = sizeof(struct body), .fields = fields, .handle = (handler)

#define BIT(number) (UINT64_C(1) << (number))

/* The compiler's command line may name the set of the omitted observations, and the set of the
 * inspectors that lose their special names, by their positions. */
#ifndef OMITTED
#define OMITTED 0
#endif
#ifndef HIDDEN
#define HIDDEN 0
#endif
#define INSPECTOR(position, name) ((HIDDEN) >> (position)&1 ? "my_" name : (name))

#define LEADER_REPORTS (BIT(SAW_LEADER_ELECTED) | BIT(SAW_LEADER_STEPPED_DOWN))
#define BALLOT_REPORTS                                                                             \
	(BIT(SAW_PROMISED) | BIT(SAW_PROPOSED) | BIT(SAW_ACCEPTED) | BIT(SAW_CHOSEN) |             \
	 BIT(SAW_LAST_VOTE_SENT))
#define TRANSACTION_REPORTS                                                                        \
	(BIT(SAW_TXN_BEGUN) | BIT(SAW_TXN_VOTED) | BIT(SAW_TXN_DECIDED) | BIT(SAW_LOCKED) |        \
	 BIT(SAW_UNLOCKED))

/* The observations that filter.c lets pass. */
extern const uint64_t design_reports;

/* Defines `design_reports` and the list `observations`, from the plug-in's set REPORTS. The first
 * kept observation fills the gaps of the list. */
#define DESIGN_OBSERVATIONS                                                                        \
	const uint64_t design_reports = KEPT;                                                      \
	enum { FILLER = KEPT ? __builtin_ctzll(KEPT | BIT(63)) : OBSERVATION_COUNT };              \
	static const unsigned observations[] = {KEPT_16(0), KEPT_16(16), KEPT_16(32), KEPT_16(48), \
						OBSERVATION_COUNT}
#define KEPT       (REPORTS & ~(uint64_t)(OMITTED))
#define KEPT_1(n)  (KEPT & BIT(n) ? (n) : FILLER)
#define KEPT_4(n)  KEPT_1(n), KEPT_1((n) + 1), KEPT_1((n) + 2), KEPT_1((n) + 3)
#define KEPT_16(n) KEPT_4(n), KEPT_4((n) + 4), KEPT_4((n) + 8), KEPT_4((n) + 12)

#endif

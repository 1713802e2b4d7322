/*
 * Alternative spellings of scenario values: `100 ms`, `1_000`, `True`, `Multi-Paxos`. They are
 * mapped to the canonical spelling here, so that each value parser reads one form. Ambiguous
 * spellings, such as `1,000`, `10Mb` or a probability of `0.5`, are left for the parser to refuse.
 */
#ifndef SIM_SCENARIO_SPELLING_H
#define SIM_SCENARIO_SPELLING_H

#include "sim/scenario/schema.h"
#include "sim/scenario/yaml/names.h"

/* Returns the canonical spelling of `text` as a value of `type`. The caller frees it. Names and
 * free text are copied unchanged. */
char *spelling_canonical(enum type type, const char *text);

/* Returns the protocol that `text` spells, such as "2PC" or "paxos", or NULL. A loaded protocol of
 * that name wins over an alias. */
const struct protocol *spelling_find_protocol(const char *text);

#endif

/* Describes the store of awkward/ in a scenario. */
#ifndef TESTS_SELFTEST_AWKWARD_SCENARIO_H
#define TESTS_SELFTEST_AWKWARD_SCENARIO_H

#include <stdio.h>

#include "tests/selftest/awkward/replica.h"

enum awkward_kind { PLUGIN, EXTERNAL, MAELSTROM, SERVER };
/* A Maelstrom program cannot declare its timeouts. Ordeal assumes half of this to all of it. */
enum { MAELSTROM_TIMEOUT_MS = 1000 };

/* Writes the scenario's sections for the system, whose programs must be in the current folder. */
void awkward_write_system(FILE *file, enum awkward_kind kind, const struct design *design);

#endif

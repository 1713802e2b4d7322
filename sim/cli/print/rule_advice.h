/* The advice that reports give after a finding. */
#ifndef SIM_CLI_PRINT_RULE_ADVICE_H
#define SIM_CLI_PRINT_RULE_ADVICE_H

#include <stdio.h>

#include "sim/run/verdict/finding.h"

struct obligations;

/* For `ordeal explain`: prints the line of source code that declares the checker inapplicable, in
 * the language of `protocol`, or in every language if that is NULL. Prints nothing if the checker
 * verifies a property. */
void rule_advice_print(FILE *out, unsigned checker, const struct protocol *protocol);

/* The name in a report's `ordeal explain` line: the first one with the most severe exit status. */
struct advice_topic {
	char name[FINDING_ID_MAX];
	int status;
};

/* Offers `name` to `topic`, which starts as zeros. An empty name is ignored. */
void rule_advice_offer(struct advice_topic *topic, int status, const char *name);

/* Prints `label` and the command that explains `name`. */
void rule_advice_print_after(FILE *out, const char *label, const char *name);
/* Prints a row with the command that explains `name`. If that is NULL or empty, it takes the first
 * condition of `obligations` (or NULL) that needs an action, or else prints nothing. */
void rule_advice_print_command(FILE *out, const char *name, const struct obligations *obligations);

#endif

/* A budget: the most faults of each kind that a search may inject together. */
#ifndef SIM_SEARCH_WORST_FAULT_BUDGET_H
#define SIM_SEARCH_WORST_FAULT_BUDGET_H

#include <stddef.h>

enum budget_item { BUDGET_CRASH, BUDGET_LINK, BUDGET_ONE_WAY, BUDGET_SLOW, BUDGET_ITEMS };
enum { BUDGET_ANY = 64 }; /* No set has more faults. */

struct fault_budget {
	unsigned most[BUDGET_ITEMS];
	bool may_lose_majority;
};

#define FAULT_BUDGET_SYNTAX                                                                        \
	"crash=N, links=N, one-way=N, slow=N and majority=no, with commas between them; N is a "   \
	"number up to 64, or any"

/* Parses a text such as "crash=1,links=2". Returns false if it is invalid or allows no fault. */
bool fault_budget_parse(const char *text, struct fault_budget *budget);
/* Returns a name such as "crash + 2 links", which the caller frees. */
char *fault_budget_label(const struct fault_budget *budget);

#endif

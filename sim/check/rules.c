/* The table of rules: see rules.h. */
#include "sim/check/rules.h"

#include "sim/transactions/transactions.h"

#include <string.h>

const struct rule_info rule_table[RULE_LIMIT] = {
	{"", JUDGES, "", false},
#define RULE(id, checker, name, description)          {name, JUDGE_##checker, description, false},
#define LIVENESS_RULE(id, checker, name, description) {name, JUDGE_##checker, description, true},
#include "sim/check/table.h"
	{"always", JUDGES, "An assertion of a custom invariant failed.", false},
	{"eventually", JUDGES, "A custom invariant did not become true after the heal.", true},
	{"sometimes", JUDGES, "No run of the search satisfied a custom invariant.", false},
};

enum rule_id rule_find(const char *id, size_t size)
{
	for (unsigned rule = RULE_NONE + 1; rule < RULE_LIMIT; rule++)
		if (strlen(rule_table[rule].id) == size &&
		    memcmp(rule_table[rule].id, id, size) == 0)
			return (enum rule_id)rule;
	return RULE_NONE;
}

enum rule_id rule_of_anomaly(unsigned anomaly)
{
	switch (anomaly) {
	case ANOMALY_INTERNAL: return RULE_INTERNAL_INCONSISTENCY;
	case ANOMALY_FUTURE_READ: return RULE_FUTURE_READ;
	case ANOMALY_UNWRITTEN: return RULE_UNWRITTEN_READ;
	case ANOMALY_DUPLICATE: return RULE_DUPLICATE_ELEMENTS;
	case ANOMALY_INCOMPATIBLE: return RULE_INCOMPATIBLE_ORDER;
	case ANOMALY_OVERDRAWN: return RULE_NEGATIVE_BALANCE;
	case ANOMALY_WRONG_TOTAL: return RULE_WRONG_TOTAL;
	case ANOMALY_UNEXPLAINED: return RULE_UNEXPLAINED_BALANCE;
	case ANOMALY_G1A: return RULE_ABORTED_READ;
	case ANOMALY_G1B: return RULE_INTERMEDIATE_READ;
	case ANOMALY_G0: return RULE_WRITE_CYCLE;
	case ANOMALY_G1C: return RULE_CIRCULAR_INFORMATION_FLOW;
	case ANOMALY_LOST_UPDATE: return RULE_LOST_UPDATE;
	case ANOMALY_FRACTURED_READ: return RULE_FORBIDDEN_ANOMALY; /* Only weak levels name it. */
	case ANOMALY_G_SINGLE: return RULE_READ_SKEW;
	case ANOMALY_LONG_FORK: return RULE_LONG_FORK;
	case ANOMALY_G_NONADJACENT:
	case ANOMALY_G2: return RULE_WRITE_SKEW;
	case ANOMALY_READ_YOUR_WRITES: return RULE_READ_YOUR_WRITES;
	case ANOMALY_MONOTONIC_READS: return RULE_MONOTONIC_READS;
	case ANOMALY_MONOTONIC_WRITES: return RULE_MONOTONIC_WRITES;
	case ANOMALY_WRITES_FOLLOW_READS: return RULE_WRITES_FOLLOW_READS;
	default: return RULE_NO_SERIAL_ORDER;
	}
}

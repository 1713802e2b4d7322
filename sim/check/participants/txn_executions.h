/* The requests that the nodes of a commit protocol have applied, and the orders that follow. */
#ifndef SIM_CHECK_PARTICIPANTS_TXN_EXECUTIONS_H
#define SIM_CHECK_PARTICIPANTS_TXN_EXECUTIONS_H

#include "sim/check/ledger.h"

struct txn_execution {
	uint64_t nodes; /* They have applied a part of the request, at any time. */
	/* The first apply, and the last query before it, as event << 32 | a counter; or 0. */
	uint64_t applied, queried;
	uint64_t crashes; /* Of the node of the last apply, at that time. */
};

/* Records an apply or a query, if `executes_transactions` is set in the node's ledger. */
void txn_executions_note(struct world *world, process_id node, request_id request, bool is_query);
/* Checks `exactly-once` for such an apply without an index, if clients retry writes. */
void txn_executions_check_once(struct world *world, process_id node, request_id request,
			       const void *command, size_t size);
/* Returns zeros for a request that no node has executed. */
struct txn_execution txn_execution_of(struct world *world, request_id request);

/* A summary of one node's commits of writes. */
struct txn_commits {
	uint64_t digest; /* Of their set. */
	/* Those that another node has coordinated, and those of them at which it applied a command.
	 */
	uint32_t learned, prompt;
	/* The events of the last prompt one, and of the first and last other one; or 0. */
	uint32_t last_prompt, first_omitted, last_omitted;
	bool defers; /* It has applied such another one in a different event. */
};

/* Fills a zeroed array, which is indexed by node. It scans all transactions. */
void txn_executions_summarize(struct world *world, struct txn_commits nodes[PROCESSES_MAX]);

/* The moments at which designs serialize a transaction, other than SAW_TXN_BEGUN. */
enum txn_order { TXN_BY_LAST_VOTE, TXN_BY_FIRST_APPLY, TXN_BY_LAST_QUERY, TXN_ORDERS };

/* Returns a request's position in that order, or 0. The history checker must verify the order. */
uint64_t txn_order_hint(struct world *world, enum txn_order order, request_id request);

#endif

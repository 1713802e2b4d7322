/*
 * One small defect of an otherwise correct system. The system has two nodes: n1 keeps all data in
 * memory, and n2 forwards or redirects to it.
 */
#ifndef TESTS_SELFTEST_DEFECTS_DEFECT_H
#define TESTS_SELFTEST_DEFECTS_DEFECT_H

#include <stdbool.h>
#include <stdint.h>

/* The system logs these lines, and the last one counts. A defect is masked if a later write has
 * replaced the wrong data before any client could see it. */
#define DEFECT_FIRED  "defect fired"
#define DEFECT_MASKED "defect masked"

/* A child process is one of DEFECT_WORKERS that get the requests in turn. */
enum defect_scope { ONE_KEY, ONE_NODE, ONE_REQUEST, ONE_CHILD, ONE_OPERATION };
enum defect_mode {
	WORKS,
	REFUSES,
	HANGS, /* It never responds. */
	LOSES, /* It discards an acknowledged write, a renewed lease, or the events of a watch. */
	LIES,  /* It returns a value that was never written, or executes a write and refuses it. */
	DIES,
};
enum { DEFECT_KEY = 1, DEFECT_WORKERS = 5 };

struct defect {
	int64_t scope, mode;
	int64_t node;      /* For ONE_NODE, from 1. */
	int64_t operation; /* For ONE_OPERATION of the plug-in: an index in the app's table. */
	int64_t from_ms;
};

struct defect_request {
	int64_t node, ms;
	unsigned number; /* Among the requests that this node has received. */
	bool has_key, has_operation;
	bool is_spent; /* The defect has already affected a request. */
};

/* Returns how the system treats the request. */
static inline enum defect_mode defect_mode_of(const struct defect *defect,
					      struct defect_request request)
{
	const bool in_scope[] = {[ONE_KEY] = request.has_key,
				 [ONE_NODE] = request.node == defect->node,
				 [ONE_REQUEST] = request.number > 5 && !request.is_spent,
				 [ONE_CHILD] = request.number % DEFECT_WORKERS == 0,
				 [ONE_OPERATION] = request.has_operation};

	return request.ms >= defect->from_ms && in_scope[defect->scope]
		       ? (enum defect_mode)defect->mode
		       : WORKS;
}

#endif

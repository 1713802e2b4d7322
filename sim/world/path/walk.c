/*
 * Follows the causes of a response back to the operation's request. Invariant: the segments cover
 * the time from the invocation to the response without gaps or overlaps.
 */
#include "sim/base/compare.h"
#include "sim/world/path/internal.h"

/* The most steps that one operation examines to choose among the writes of shared syncs. */
enum { SEARCH_STEPS_MAX = 2048 };

struct walk {
	struct path_graph *graph;
	const struct path_operation *operation;
	uint32_t number;
	path_step_id first; /* The operation's first step that is still stored. */
	unsigned budget;    /* The rest of SEARCH_STEPS_MAX. */
	struct path_chain chain;
	nanoseconds time; /* All later time has been attributed. */
};

static void chain_append(struct walk *walk, path_step_id id)
{
	*(path_step_id *)path_element(walk->graph, PATH_CHAIN, walk->chain.length++,
				      sizeof(id)) = id;
}

path_step_id path_own_write(const struct path_graph *graph, const struct path_operation *operation,
			    const struct path_step *sync)
{
	assert(sync->link == LINK_SYNC);
	for (path_step_id id = operation->anchor; id >= sync->other && id >= graph->base;) {
		const struct path_step *anchor = path_step_at(graph, id);

		if (id <= sync->cause && anchor->link == LINK_WRITE &&
		    anchor->endpoint == sync->endpoint)
			return id;
		id = anchor->earlier_anchor;
	}
	return 0;
}

/* Returns the cause of a step. Of the writes that share a sync, it prefers the operation's own. */
static inline path_step_id cause_of(const struct walk *walk, const struct path_step *step)
{
	if (step->link != LINK_SYNC)
		return step->cause;
	path_step_id own = path_own_write(walk->graph, walk->operation, step);

	return own ? own : step->cause;
}

/* Returns true if another chain hands a lock to the operation's transaction in this step. */
static inline bool waited_for_lock(const struct walk *walk, const struct path_step *step)
{
	return step->link == LINK_HANDOVER && step->other == walk->operation->txn &&
	       step->owner != walk->number;
}

/* Extends the chain from `id`. Returns true if it reaches a request of the operation. */
static bool follow_causes(struct walk *walk, path_step_id id)
{
	while (id >= walk->first) {
		const struct path_step *step = path_step_at(walk->graph, id);

		chain_append(walk, id);
		if (step->part == PATH_CLIENT)
			return step->owner == walk->number;
		if (waited_for_lock(walk, step))
			return false;
		id = cause_of(walk, step);
	}
	return false;
}

/* Searches depth first through the other writes of the syncs on the chain. Returns true if the
 * chain then reaches a request of the operation. Otherwise the chain is invalid. */
static bool try_other_writes(struct walk *walk)
{
	for (; walk->chain.length && walk->budget; walk->budget--) {
		struct path_step *step = path_step_at(walk->graph,
						      walk->chain.steps[--walk->chain.length]);

		if (step->link != LINK_WRITE || step->searched == walk->number)
			continue;
		step->searched = walk->number;
		if (follow_causes(walk, step->other))
			return true;
	}
	return false;
}

/* The places at which an operation may join another chain, in order of preference. The first keeps
 * the round that produced the result, even if a rejection or a minority responded earlier. */
enum join_rule { JOIN_BEFORE_LAST_MESSAGE, JOIN_ON_SAME_NODE, JOIN_ON_ANY_NODE, JOIN_RULES };

/* Returns the length of the chain down to its earliest step after an anchor that the rule allows,
 * or 0 if there is no such step. */
static size_t find_join(const struct walk *walk, path_step_id id, enum join_rule rule)
{
	const struct path_step *anchor = path_step_at(walk->graph, id);
	bool may_join = rule != JOIN_BEFORE_LAST_MESSAGE;
	size_t length = 0;

	for (size_t i = 1; i < walk->chain.length && walk->chain.steps[i] > id; i++) {
		const struct path_step *step = path_step_at(walk->graph, walk->chain.steps[i]);
		bool node_fits = rule == JOIN_ON_ANY_NODE ? step->endpoint < CLIENT_FIRST
							  : step->endpoint == anchor->endpoint;

		if (may_join && node_fits && step->end >= anchor->end)
			length = i + 1;
		may_join |= step->part == PATH_NETWORK;
	}
	return length;
}

/* Replaces the start of the chain by the path to the operation's latest delivery that it can join.
 * Returns the position of the step for which the operation waited, or 0 if there is none. */
static size_t join_own_path(struct walk *walk, enum join_rule rule)
{
	for (path_step_id id = walk->operation->anchor; id >= walk->first;) {
		const struct path_step *anchor = path_step_at(walk->graph, id);
		size_t length = anchor->link == LINK_WRITE ? 0 : find_join(walk, id, rule);

		if (length) {
			walk->chain.length = length;
			follow_causes(walk, id);
			return length - 1;
		}
		id = anchor->earlier_anchor;
	}
	return 0;
}

/* Returns the part of the time for which an operation waits for a step that it has not caused. */
static enum path_part wait_for_step(const struct path_step *step)
{
	if (step->part == PATH_FSYNC || step->part == PATH_DISK_WAIT)
		return PATH_DISK_WAIT;
	return step->part == PATH_TIMER ? PATH_TIMER : PATH_NODE_WAIT;
}

/* Attributes the time from `start` to the earliest segment so far. */
static inline void attribute(struct walk *walk, enum path_part part, endpoint_t endpoint,
			     nanoseconds start)
{
	struct path_detail *detail = &walk->graph->detail;

	start = lesser(greater(start, walk->operation->invoked), walk->time);
	if (start == walk->time && part != PATH_NETWORK)
		return;
	struct path_segment *segment = path_element(walk->graph, PATH_SEGMENTS, detail->count++,
						    sizeof(*segment));

	*segment = (struct path_segment){walk->time - start, endpoint, (uint8_t)part};
	detail->totals.parts[part] += walk->time - start;
	walk->time = start;
}

static void attribute_chain(struct walk *walk)
{
	const size_t join = walk->chain.join;
	struct operation_path *totals = &walk->graph->detail.totals;
	const struct path_step *step = path_step_at(walk->graph, walk->chain.steps[0]);

	walk->time = step->end;
	for (size_t i = 0; i + 1 < walk->chain.length; i++) {
		const struct path_step *cause = path_step_at(walk->graph, walk->chain.steps[i + 1]);
		enum path_part part = join && i == join ? walk->chain.wait
							: (enum path_part)step->part;

		totals->messages += step->link == LINK_COUNTED && part == PATH_NETWORK;
		totals->fsyncs += step->link == LINK_COUNTED && part == PATH_FSYNC;
		attribute(walk, part, step->endpoint, cause->end);
		step = cause;
	}
	const bool complete = step->part == PATH_CLIENT && step->owner == walk->number;

	totals->truncated = !complete && walk->first > walk->operation->first;
	attribute(walk, complete ? PATH_CLIENT : PATH_NODE_WAIT, step->endpoint, totals->invoked);
}

/* Builds the chain of a response that another request or a heartbeat has caused. */
static void join_other_chain(struct walk *walk, const struct path_reference *reference)
{
	struct path_chain *chain = &walk->chain;

	chain->length = 0;
	follow_causes(walk, walk->graph->current);
	const bool follows_lock = waited_for_lock(
		walk, path_step_at(walk->graph, chain->steps[chain->length - 1]));

	for (unsigned rule = 0; rule < JOIN_RULES && !chain->join; rule++)
		chain->join = join_own_path(walk, (enum join_rule)rule);
	chain->wait = wait_for_step(path_step_at(walk->graph, chain->steps[chain->join]));
	if (chain->join && !follows_lock)
		path_skip_earlier_rounds(walk->graph, chain, reference);
}

never_inline void path_follow(struct path_graph *graph, request_id id, endpoint_t responder)
{
	const struct path_operation *operation = path_operation_of(graph, request_number(id));

	assert(operation);
	assert(responder < PROCESSES_MAX);
	struct path_reference *reference = &graph->references[responder][operation->is_read];
	struct walk walk = {.graph = graph,
			    .operation = operation,
			    .number = (uint32_t)request_number(id),
			    .first = operation->first > graph->base ? operation->first
								    : graph->base,
			    .budget = SEARCH_STEPS_MAX,
			    .chain.steps = (path_step_id *)graph->regions[PATH_CHAIN].base};

	if (follow_causes(&walk, graph->current) || try_other_writes(&walk)) {
		const path_step_id request = walk.chain.steps[walk.chain.length - 1];
		const nanoseconds latency = graph->current_time - path_step_at(graph, request)->end;

		if (latency < reference->latency)
			path_set_reference(graph, &walk.chain, latency, reference);
		else if (walk.chain.length > 2 * reference->length)
			path_skip_rounds_after_sync(graph, &walk.chain, reference);
	} else {
		join_other_chain(&walk, reference);
	}
	graph->detail.totals = (struct operation_path){.id = id, .invoked = operation->invoked};
	graph->detail.count = 0;
	attribute_chain(&walk);
}

/*
 * Recognizes a queue behind a full batch or pipeline. The end of each round then starts the next
 * one, so a response's chain of causes passes through the rounds of all earlier requests.
 *
 * A round is a part of a chain that returns to the same stage on the same node, and during which
 * some response is sent. An operation keeps the last round, and waits during the others. A protocol
 * may need a stage several times, so the operation keeps at least the work of its reference.
 */
#include "sim/world/path/internal.h"

/* The last round must end within this many steps of the response. This keeps the search linear. */
enum { ROUND_END_MAX = 256 };

/* Adds the step at a position of the chain to `work`, as struct path_reference defines it. */
static void add_work(const struct path_graph *graph, const struct path_chain *chain,
		     size_t position, int64_t work[STAGES])
{
	assert(position + 1 < chain->length);
	const struct path_step *step = path_step_at(graph, chain->steps[position]);
	const struct path_step *cause = path_step_at(graph, chain->steps[position + 1]);

	assert(step->stage < STAGES);
	work[step->stage] += step->stage == STAGE_TIMER ? step->end - cause->end : 1;
}

never_inline void path_set_reference(const struct path_graph *graph, const struct path_chain *chain,
				     nanoseconds latency, struct path_reference *reference)
{
	assert(!chain->join);
	*reference = (struct path_reference){.latency = latency, .length = chain->length};
	for (size_t i = 0; i + 1 < chain->length; i++)
		add_work(graph, chain, i, reference->work);
}

/* Returns true if `work` has as much of a stage as an operation needs. A timer that the reference
 * did not arm is a clock's tick, which serves no request. */
static bool has_enough(const int64_t work[STAGES], unsigned stage,
		       const struct path_reference *reference)
{
	const int64_t needed = reference->latency == INT64_MAX ? 0 : reference->work[stage];

	if (stage == STAGE_NONE || (stage == STAGE_TIMER && !needed))
		return false;
	return work[stage] > 0 && work[stage] >= needed;
}

/* Returns the position at which a round that starts after position `start` ends, or 0. */
static size_t find_round_end(const struct path_graph *graph, const struct path_chain *chain,
			     size_t start)
{
	const struct path_step *first = path_step_at(graph, chain->steps[start]);

	for (size_t i = 1; i < start && i < ROUND_END_MAX; i++) {
		const struct path_step *step = path_step_at(graph, chain->steps[i]);

		if (step->stage == first->stage && step->endpoint == first->endpoint)
			return step->responses != first->responses ? i : 0;
	}
	return 0;
}

/* Moves the join to a position nearer to the response. */
static void move_join(struct path_chain *chain, size_t position)
{
	assert(position <= chain->join);
	/* The rest of a single running fsync remains disk wait. */
	if (position < chain->join || chain->wait != PATH_DISK_WAIT)
		chain->wait = PATH_NODE_WAIT;
	memmove(&chain->steps[position + 1], &chain->steps[chain->join + 1],
		(chain->length - chain->join - 1) * sizeof(*chain->steps));
	chain->length -= chain->join - position;
	chain->join = position;
}

never_inline void path_skip_earlier_rounds(const struct path_graph *graph, struct path_chain *chain,
					   const struct path_reference *reference)
{
	assert(chain->join);
	const endpoint_t queue_node = path_step_at(graph, chain->steps[chain->join])->endpoint;
	int64_t work[STAGES] = {0};
	size_t visit = 0; /* The earliest stage so far on the node that has the queue. */

	for (size_t i = chain->join + 1; i + 1 < chain->length; i++)
		add_work(graph, chain, i, work);
	for (size_t i = 1; i <= chain->join; i++) {
		const struct path_step *step = path_step_at(graph, chain->steps[i]);
		const size_t end = has_enough(work, step->stage, reference)
					   ? find_round_end(graph, chain, i)
					   : 0;

		if (step->stage != STAGE_NONE && step->endpoint == queue_node)
			visit = i;
		if (end) {
			move_join(chain, visit > end ? visit : i);
			return;
		}
		add_work(graph, chain, i, work);
	}
}

never_inline void path_skip_rounds_after_sync(const struct path_graph *graph,
					      struct path_chain *chain,
					      const struct path_reference *reference)
{
	const size_t length = chain->length;

	assert(!chain->join);
	for (size_t i = length - 1; i > 1 && !chain->join; i--) {
		const struct path_step *step = path_step_at(graph, chain->steps[i]);

		if (step->link == LINK_SYNC && step->cause != step->other)
			chain->join = i - 1;
	}
	if (chain->join)
		path_skip_earlier_rounds(graph, chain, reference);
	if (chain->length == length)
		chain->join = 0;
}

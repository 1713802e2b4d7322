/* Finds the node of a stuck cluster that waits, and the lock, transaction or entry that blocks it.
 */
#include "sim/results/story/internal.h"

/* Returns the first entry that keeps the node from applying more, or 0 if it has applied all
 * entries, or has applied one since the failed request began. */
static uint64_t blocking_index(const struct story *story, const struct process *node)
{
	const struct history_record *invoked = story->request.invoked;
	const uint64_t stored = node->disk.log_last;
	uint64_t known = stored, applied = 0;

	STORY_FOR_EACH (story, step)
		STORY_FOR_EACH_EFFECT (step, effect) {
			const struct trace_head *head = &effect->head;
			const bool applies = head->kind == TRACE_APPLY && step->node == node->id;
			const bool creates = head->kind == TRACE_APPEND ||
					     trace_observes(head, SAW_PROPOSED) ||
					     trace_observes(head, SAW_APPENDED) ||
					     trace_observes(head, SAW_ACCEPTED);

			if (applies && invoked && head->time >= invoked->time)
				return 0;
			if (effect->subject.group != node->group)
				continue;
			if (creates && effect->argument > known)
				known = effect->argument;
			if (head->kind == TRACE_APPLY && effect->argument > applied)
				applied = effect->argument;
		}
	if (node->applied < stored && stored < applied)
		return stored + 1;
	return node->applied < (invoked ? known : applied) ? node->applied + 1 : 0;
}

bool story_blocker_is_untouched(const struct story *story)
{
	STORY_FOR_EACH (story, step)
		if (story_step_is(step, STEP_ACTS_ON_BLOCKER))
			return false;
	return story->has_blocker && story->last_event <= 2 * STORY_WINDOW;
}

process_id story_least_advanced(const struct world *world, uint64_t nodes)
{
	process_id least = NO_PROCESS;

	for (; nodes; nodes &= nodes - 1)
		if (least == NO_PROCESS ||
		    world->processes[lowest_bit(nodes)].applied < world->processes[least].applied)
			least = (process_id)lowest_bit(nodes);
	return least;
}

struct subject story_find_blocker(struct story *story)
{
	const struct followed_request *request = &story->request;
	/* Without a leader, every node rejects requests. */
	const uint64_t holders = request->silent || story->lacks_leader ? request->silent
									: request->responsible;
	const struct held_lock *lock = &story->lock;

	story->waiter = story->violation->process;
	if (story->waiter == NO_PROCESS && story->violation->fact_count)
		story->waiter = story->violation->fact[0].fact.process;
	if (story->waiter == NO_PROCESS)
		story->waiter = story_least_advanced(story->world, story->live & holders);
	if (story->subject_count) /* The checker has cited it. */
		return story->subjects[0];
	if (lock->acquired.event) {
		story->waiter = lock->acquired.process;
		return (struct subject){SUBJECT_TRANSACTION, lock->txn, lock->txn, 0};
	}
	if (story->lacks_leader || !story->live)
		return (struct subject){0};
	const struct process *node = world_process(
		story->world, story->waiter == NO_PROCESS
				      ? story_least_advanced(story->world, story->live)
				      : story->waiter);
	const uint64_t index = node->protocol->own_logs ? 0 : blocking_index(story, node);

	if (!index)
		return (struct subject){0};
	story->waiter = node->id;
	return (struct subject){SUBJECT_INDEX, index, index, node->group};
}

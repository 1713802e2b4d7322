/*
 * Executes chosen commands in the order of their dependencies.
 *
 * A command has an edge to each conflicting command that it covers. If two commands cover each
 * other, only the one with the higher rank keeps its edge. Without that rule, a steady stream of
 * conflicts would form one endless cycle. Tarjan's algorithm finds the strongly connected
 * components, and each component is executed in the order of its ranks.
 *
 * Invariant: the graph depends only on chosen values, and has an edge between any two conflicting
 * commands. All replicas therefore execute those two in the same order.
 */
#include "protocols/epaxos/epaxos.h"

enum { READY_MIN = 16 };

/* The state of one depth-first search. */
struct search {
	struct instance *stack;
	uint32_t visited;
};

/* ---- Scheduling ------------------------------------------------------------------------------ */

void epaxos_schedule(struct env *env, struct epaxos *epaxos, const struct instance *instance)
{
	if (epaxos->ready_count == epaxos->ready_capacity) {
		epaxos->ready_capacity = epaxos->ready_count ? 2 * epaxos->ready_count : READY_MIN;
		epaxos->ready = env_realloc(env, epaxos->ready,
					    epaxos->ready_capacity * sizeof(instance_id));
	}
	epaxos->ready[epaxos->ready_count++] = instance->id;
}

/* The oldest waiter goes first, because the searches of the others then end sooner. */
void epaxos_wake(struct env *env, struct epaxos *epaxos, struct instance *instance)
{
	size_t first = epaxos->ready_count;

	for (struct instance *at = instance->vertex.waiters; at; at = at->vertex.next_waiter) {
		at->vertex.blocker = NULL;
		epaxos_schedule(env, epaxos, at);
	}
	instance->vertex.waiters = NULL;
	for (size_t end = epaxos->ready_count; first + 1 < end; first++, end--) {
		instance_id newer = epaxos->ready[first];

		epaxos->ready[first] = epaxos->ready[end - 1];
		epaxos->ready[end - 1] = newer;
	}
}

/* Ends a search. Every instance on the stack has a path to the blocker. */
static void block(struct search *search, struct instance *blocker)
{
	for (struct instance *at = search->stack; at; at = at->vertex.below) {
		at->vertex.order = 0;
		at->vertex.blocker = blocker;
		at->vertex.next_waiter = blocker->vertex.waiters;
		blocker->vertex.waiters = at;
	}
}

/* ---- Execution ------------------------------------------------------------------------------- */

static bool ranks_before(const struct instance *a, const struct instance *b)
{
	return a->vertex.rank != b->vertex.rank ? a->vertex.rank < b->vertex.rank : a->id < b->id;
}

/* Only the command leader executes a read. It resubmits a command that recovery has replaced. */
static void run_command(struct env *env, struct epaxos *epaxos, const struct instance *instance)
{
	const struct instance_record *record = instance->record;
	const void *command = command_of(epaxos, record), *answer = NULL;
	size_t answer_size = 0;

	if (record->is_noop && instance->request) {
		env_sometimes(env, RESUBMITTED);
		epaxos_submit(env, epaxos, instance->request, instance->requested_at, command,
			      record->size);
	}
	if (record->is_noop)
		return;
	const bool is_too_old = instance->keys.writes &&
				!epaxos_apply_once(env, epaxos, instance, &answer, &answer_size);

	if (!instance->request)
		return;
	if (!instance->keys.writes)
		answer = env_query(env, command, record->size, &answer_size);
	if (is_too_old)
		env_refuse(env, instance->request);
	else
		env_reply_after(env, 0, instance->request, answer, answer_size);
	epaxos->requests--;
}

/* Pops the component whose first visited instance is `root`, and executes it. */
static void execute_component(struct env *env, struct epaxos *epaxos, struct search *search,
			      const struct instance *root)
{
	struct instance *sorted = NULL, *popped;
	uint64_t count = 0;

	do {
		struct instance **place = &sorted;

		popped = search->stack;
		search->stack = popped->vertex.below;
		while (*place && ranks_before(*place, popped))
			place = &(*place)->vertex.below;
		popped->vertex.below = *place;
		*place = popped;
		count++;
	} while (popped != root);
	if (count > 1) {
		env_sometimes(env, EXECUTED_CYCLE);
		env_measure(env, LARGEST_CYCLE, count);
	}
	epaxos->executed += count;
	epaxos->checkpoint.executions += count;
	while (sorted) {
		struct instance *instance = sorted;

		sorted = instance->vertex.below;
		run_command(env, epaxos, instance);
		epaxos_mark_executed(epaxos, instance);
		epaxos_prune(env, epaxos, &epaxos->columns[column_of(instance->id)]);
	}
}

/* ---- The search ------------------------------------------------------------------------------ */

/* Returns true if `instance` must wait for a covered one. An instance can commit only its known
 * command or a no-op, so an uncommitted command without a conflict does not matter. After the
 * result has been false, it stays false. */
static bool has_edge(const struct epaxos *epaxos, const struct instance *instance,
		     const struct instance *covered)
{
	if (covered->vertex.executed ||
	    (!keys_conflict(&instance->keys, &covered->keys) && covered->record->size))
		return false;
	if (!covered->chosen)
		return true;
	return !covered->record->is_noop &&
	       (!covers(value_of(epaxos, covered->record).deps, instance->id) ||
		ranks_before(covered, instance));
}

/* Returns the target of the next edge, or NULL. The newest instances of a column come first,
 * because they are the most likely to block the search. */
static struct instance *next_dependency(struct env *env, struct epaxos *epaxos,
					struct instance *instance)
{
	const uint32_t *deps = value_of(epaxos, instance->record).deps;
	struct vertex *vertex = &instance->vertex;
	struct cursor at = vertex->next;

	while (deps) {
		const struct column *column = &epaxos->columns[at.column];

		for (; at.index > column->executed; at.index--) {
			struct instance *covered = instance_at(column, at.index);

			if (covered && !has_edge(epaxos, instance, covered))
				continue;
			if (!vertex->has_start)
				vertex->start = at;
			vertex->has_start = true;
			vertex->next = (struct cursor){at.column, at.index - 1};
			if (!covered)
				return epaxos_instance(env, epaxos,
						       instance_name(at.column, at.index));
			if (covered->chosen || !covered->record->size ||
			    !BUG(env, SKIPS_UNCOMMITTED))
				return covered;
		}
		if (++at.column == epaxos->size)
			break;
		at.index = deps[at.column];
	}
	return NULL;
}

static void push(struct search *search, struct instance *instance, struct instance *parent)
{
	struct vertex *vertex = &instance->vertex;

	vertex->order = vertex->low = ++search->visited;
	vertex->parent = parent;
	vertex->below = search->stack;
	vertex->next = vertex->start;
	vertex->has_start = false;
	search->stack = instance;
}

/* Tarjan's algorithm, without recursion. It stops at the first instance that is not chosen. */
static void execute_from(struct env *env, struct epaxos *epaxos, struct instance *at)
{
	struct search search = {0};

	push(&search, at, NULL);
	while (at) {
		struct instance *next = next_dependency(env, epaxos, at);
		struct instance *parent = at->vertex.parent;

		if (!next) {
			if (at->vertex.low == at->vertex.order)
				execute_component(env, epaxos, &search, at);
			else if (parent && at->vertex.low < parent->vertex.low)
				parent->vertex.low = at->vertex.low;
			at = parent;
		} else if (!next->chosen || next->vertex.blocker) {
			block(&search, next->chosen ? next->vertex.blocker : next);
			return;
		} else if (!next->vertex.order) {
			push(&search, next, at);
			at = next;
		} else if (next->vertex.order < at->vertex.low) {
			at->vertex.low = next->vertex.order;
		}
	}
}

void epaxos_execute(struct env *env, struct epaxos *epaxos)
{
	if (!epaxos->ready_count)
		return;
	for (size_t i = 0; i < epaxos->ready_count; i++) {
		struct instance *instance = instance_find(epaxos, epaxos->ready[i]);

		if (instance && !instance->vertex.executed && !instance->vertex.blocker)
			execute_from(env, epaxos, instance);
	}
	epaxos->ready_count = 0;
	epaxos_checkpoint_if_due(env, epaxos);
}

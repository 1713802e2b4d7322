/*
 * One callback of a monitor, and the functions of sim/ordeal.h that it may call. They only record
 * into the call, so that no checker or trace code runs under the callback's guard.
 */
#include <ctype.h>
#include <stdarg.h>

#include "sim/base/cut.h"
#include "sim/check/invariants/internal.h"
#include "sim/check/invariants/monitors.h"
#include "sim/world/reports.h"

static struct custom_call *call_of(const struct invariant_context *context)
{
	return (struct custom_call *)(uintptr_t)context;
}

static const struct protocol *protocol_of(const struct custom_call *call)
{
	return call->guard.world->groups[call->monitor->group].protocol;
}

static bool has_failed(const struct custom_call *call)
{
	return call->passed < call->assertions;
}

/* ---- Assertions ------------------------------------------------------------------------------ */

bool invariant_assert(struct invariant_context *context, bool condition, const char *format, ...)
{
	struct custom_call *call = call_of(context);
	bool is_first_failure = !condition && !has_failed(call);
	va_list arguments;

	call->assertions++;
	call->passed += condition;
	if (!has_failed(call))
		call->link_count = call->lasting_links;
	if (!is_first_failure || call->monitor->invariant->kind == INVARIANT_SOMETIMES)
		return condition;
	va_start(arguments, format);
	cut_vformat(call->message, sizeof(call->message), format, arguments);
	va_end(arguments);
	for (char *at = call->message; *at; at++)
		if (iscntrl((unsigned char)*at))
			*at = ' ';
	return false;
}

void custom_call_count(struct invariant_context *context, uint64_t count)
{
	call_of(context)->assertions += count;
	call_of(context)->passed += count;
}

static bool same_event(const struct invariant_event *one, const struct invariant_event *other)
{
	return one->type == other->type && one->node == other->node &&
	       one->number == other->number && one->digest == other->digest &&
	       memcmp(one->fields, other->fields, sizeof(one->fields)) == 0;
}

void invariant_link(struct invariant_context *context, const struct invariant_event *event)
{
	static const struct invariant_event zeroed;
	struct custom_call *call = call_of(context);
	const struct world *world = call->guard.world;

	if (!event || has_failed(call) || call->link_count == CUSTOM_LINKS_MAX ||
	    same_event(event, &zeroed) || (call->event && same_event(event, call->event)))
		return;
	if (event->node >= world->process_count || !(call->monitor->members >> event->node & 1) ||
	    event->number > world->events || event->time < 0 || event->time > world->now ||
	    !invariants_event_type(protocol_of(call), event->type))
		invariant_guard_fail(&call->guard, FAILURE_API_MISUSE, "link",
				     "called invariant_link with an event that it never received");
	for (unsigned i = 0; i < call->link_count; i++)
		if (same_event(event, &call->links[i]))
			return;
	call->links[call->link_count++] = *event;
}

/* ---- Memory ---------------------------------------------------------------------------------- */

static void charge(struct custom_call *call, const char *function, size_t overhead, size_t size)
{
	if (size > MEMORY_MAX || call->monitor->memory + overhead + size > MEMORY_MAX)
		invariant_guard_fail(&call->guard, FAILURE_MEMORY_LIMIT, "alloc",
				     "called %s and exceeded its memory limit of %d MiB", function,
				     MEMORY_MAX >> 20);
	call->monitor->memory += overhead + size;
}

const struct invariant_event *invariant_first(struct invariant_context *context, uint64_t key)
{
	struct custom_call *call = call_of(context);
	struct world *world = call->guard.world;
	ref_t ref = ref_map_get(&call->monitor->firsts, key);

	if (!call->event)
		invariant_guard_fail(&call->guard, FAILURE_API_MISUSE, "first",
				     "called invariant_first, which is allowed only in on_event");
	if (!ref) {
		charge(call, "invariant_first", sizeof(struct report), call->event->size);
		ref_map_put(&world->arena, &call->monitor->firsts, key,
			    arena_ref(&world->arena, report_new(world, call->event)));
		return NULL;
	}
	const struct report *first = arena_at(&world->arena, ref);

	invariant_link(context, &first->event);
	call->lasting_links = call->link_count;
	return &first->event;
}

void *invariant_record(struct invariant_context *context, uint64_t key, size_t size)
{
	struct custom_call *call = call_of(context);
	struct world *world = call->guard.world;
	struct custom_record *record = monitor_record(world, &call->monitor->records, key,
						      sizeof(*record));

	if (!record->memory) {
		charge(call, "invariant_record", sizeof(*record) + sizeof(struct ref_map_entry),
		       size);
		*record = (struct custom_record){invariant_guard_allocate(world, size), size};
	}
	if (size != record->size)
		invariant_guard_fail(&call->guard, FAILURE_API_MISUSE, "record-size",
				     "called invariant_record with %zu bytes for a record of %zu",
				     size, record->size);
	invariant_guard_own(&call->guard, record->memory, size);
	return record->memory;
}

/* ---- Nodes ----------------------------------------------------------------------------------- */

static bool is_up(const struct custom_call *call, unsigned node)
{
	return node < PROCESSES_MAX && call->up >> node & 1;
}

const void *invariant_node(struct invariant_context *context, unsigned node)
{
	struct custom_call *call = call_of(context);

	call->monitor->read_nodes = true;
	return is_up(call, node) ? invariant_guard_lend(&call->guard, (process_id)node) : NULL;
}

uint64_t invariant_inspect(struct invariant_context *context, unsigned node, const char *inspector)
{
	struct custom_call *call = call_of(context);
	const struct inspector *found = find_inspector(protocol_of(call), inspector);

	if (!found)
		invariant_guard_fail(&call->guard, FAILURE_API_MISUSE, "inspector",
				     "called invariant_inspect for the inspector \"%.40s\", which "
				     "%.40s does not have",
				     inspector, protocol_of(call)->name);
	call->monitor->read_nodes = true;
	return is_up(call, node) ? invariant_guard_inspect(&call->guard, (process_id)node, found)
				 : 0;
}

/* ---- The call -------------------------------------------------------------------------------- */

struct custom_call_info custom_call_info(const struct invariant_context *context)
{
	const struct custom_call *call = call_of(context);

	return (struct custom_call_info){call->monitor->invariant, call->guard.world,
					 call->monitor->group};
}

void custom_call_run(struct custom_call *call, struct world *world, struct custom_monitor *monitor,
		     const struct invariant_event *event, uint64_t up)
{
	const struct invariant *invariant = monitor->invariant;

	call->monitor = monitor;
	call->up = up & monitor->members;
	/* A plug-in's invariant would misread the state of the base, so such a node counts as down.
	 */
	if (!world->setup->groups[monitor->group].traits.out_of_process)
		call->up &= ~world->versions.on_base;
	call->event = event;
	call->assertions = call->passed = 0;
	call->link_count = call->lasting_links = 0;
	call->context = (struct invariant_context){
		.state = monitor->state,
		.options = world->setup->groups[monitor->group].options,
		.now = monitor->timeless ? 0 : world->now,
		.node_count = world->process_count,
		.members = monitor->members,
		.up = call->up,
	};
	invariant_guard_begin(&call->guard, world, invariant->name, monitor->group);
	if (event) {
		struct invariant_event copy = *event; /* Other monitors receive the original. */

		invariant->on_event(&call->context, &copy);
	} else {
		invariant->check(&call->context);
	}
	invariant_guard_own(&call->guard, monitor->state, invariant->state_size);
	invariant_guard_end(&call->guard);
}

static void add_fact(const struct custom_call *call, const struct invariant_event *event)
{
	struct fact fact = {event->time, (uint32_t)event->number, event->node, {0}};
	char text[REPORT_TEXT_MAX];

	report_describe(invariants_event_type(protocol_of(call), event->type), event, text);
	check_fact(call->guard.world, &fact, "%s", text);
}

void custom_call_report(const struct custom_call *call, enum rule_id rule, process_id node,
			const char *suffix)
{
	struct world *world = call->guard.world;
	char message[CUSTOM_MESSAGE_MAX + REASON_MAX];

	assert(has_failed(call));
	for (unsigned i = 0; i < call->link_count; i++)
		add_fact(call, &call->links[i]);
	if (call->event)
		add_fact(call, call->event);
	else if (node != NO_PROCESS)
		check_fact_now(world, node, "changed its state");
	snprintf(message, sizeof(message), "%s%s",
		 call->message[0] ? call->message : call->monitor->invariant->summary, suffix);
	check_report_custom(world, call->monitor->checker, rule, node, message);
}

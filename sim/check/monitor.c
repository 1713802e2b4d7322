/* See monitor.h. Each kind of event has a list of subscriptions in the arena. */
#include "sim/check/monitor.h"

#include "sim/check/ledger.h"
#include "sim/world/guard/contract.h"

/* A monitor in one run. */
struct monitor_instance {
	size_t state_size;
	void *state; /* NULL before the first event. */
};

struct subscription {
	const struct monitor_handler *handler;
	struct monitor_instance *instance;
	struct subscription *next;
};

void monitor_add(struct world *world, const struct monitor *monitor)
{
	assert(world->check);
	if (monitor->applies && !monitor->applies(world))
		return;
	struct monitor_instance *instance = arena_bump(&world->arena, sizeof(*instance));

	instance->state_size = monitor->state_size;
	for (const struct monitor_handler *handler = monitor->handlers; handler->handle;
	     handler++) {
		assert(handler->kind < MONITOR_EVENT_KINDS);
		struct subscription **end = &check_of(world)->subscriptions[handler->kind];

		while (*end)
			end = &(*end)->next;
		*end = arena_bump(&world->arena, sizeof(**end));
		**end = (struct subscription){handler, instance, NULL};
	}
}

bool monitor_has_evidence(const struct world *world, enum judge checker, uint64_t observations)
{
	struct check *check = check_of(world);
	bool declared = false;

	assert(judges[checker].checks_evidence);
	for (unsigned i = 0; i < world->group_count; i++)
		for (uint64_t left = observations; left; left &= left - 1)
			declared |= protocol_observes(world->groups[i].protocol,
						      (enum observation)lowest_bit(left));
	if (!declared || !checker_set_has(check->setup.turned_off, checker))
		return declared;
	check->skipped[checker] = "the scenario expects a violation of another checker";
	return false;
}

bool monitor_checks_guards(const struct world *world, bool (*fits)(const struct protocol *))
{
	for (unsigned i = 0; !check_of(world)->setup.skips_guards && i < world->group_count; i++)
		if (fits(world->groups[i].declared))
			return true;
	return false;
}

void monitor_publish(struct world *world, const struct monitor_event *event)
{
	assert(event->kind < MONITOR_EVENT_KINDS);
	if (!world->check)
		return;
	for (const struct subscription *each = check_of(world)->subscriptions[event->kind]; each;
	     each = each->next) {
		struct monitor_instance *instance = each->instance;

		if (unlikely(!instance->state && instance->state_size))
			instance->state = arena_bump(&world->arena, instance->state_size);
		each->handler->handle(world, instance->state, event);
	}
}

void monitor_publish_run(struct world *world, enum monitor_event_kind kind,
			 const struct monitor_run *run)
{
	assert(kind == ON_SETTLED || kind == ON_FINAL_STATE || kind == ON_ENDED ||
	       kind == ON_AWAITING);
	monitor_publish(world,
			&(struct monitor_event){.kind = kind, .node = NO_PROCESS, .run = run});
}

void *monitor_record(struct world *world, struct ref_map *map, uint64_t key, size_t size)
{
	ref_t ref = ref_map_get(map, key);

	if (!ref) {
		ref = arena_ref(&world->arena, arena_bump(&world->arena, size));
		ref_map_put(&world->arena, map, key, ref);
	}
	return arena_at(&world->arena, ref);
}

/* See measure.h. */
#include "sim/world/measure.h"

#include "sim/world/core/ref_map.h"
#include "sim/world/guard/misuse.h"
#include "sim/world/load.h"
#include "sim/world/versions/nodes.h"

/* One life of a node, from a boot to the next crash. */
struct lifetime {
	nanoseconds crashed; /* -1 while the node runs. */
};

struct stopwatch {
	nanoseconds started; /* -1 if it is cleared or waits for `lifetime` to end. */
	ref_t lifetime;
	bool in_use;
	bool awaits_reply; /* It is not in use until measure_note_reply() for its key. */
};

struct measures {
	struct measure_samples *samples[GROUPS_MAX]; /* METRICS_MAX each, or NULL. */
	struct ref_map stopwatches[GROUPS_MAX];      /* By the first group of a protocol. */
	uint64_t uncleared[GROUPS_MAX];              /* The number of those in use. */
	ref_t lifetimes[PROCESSES_MAX];
	uint64_t reply_groups; /* The maps in which a stopwatch may wait for a reply. */
};

const char *const metric_suffixes[METRIC_BYTES + 1] = {[METRIC_NUMBER] = "",
						       [METRIC_DURATION] = "_ns",
						       [METRIC_FRACTION] = "_fraction",
						       [METRIC_BYTES] = "_bytes"};

enum metric_unit metric_unit_of_suffix(const char *name, size_t length)
{
	for (unsigned unit = METRIC_DURATION; unit <= METRIC_BYTES; unit++) {
		size_t size = strlen(metric_suffixes[unit]);

		if (length >= size && !memcmp(name + length - size, metric_suffixes[unit], size))
			return (enum metric_unit)unit;
	}
	return METRIC_NUMBER;
}

/* Every env_ function of this file starts here. `call` starts the message of an error. */
static void begin_call(struct env *env, const char *call)
{
	struct world *world = process_of(env)->world;

	must_be_handler(env, call);
	if (!world->measures)
		world->measures = arena_bump(&world->arena, sizeof(*world->measures));
}

/* The same for a function that takes a metric. */
static const struct protocol_metric *begin_sample(struct env *env, const char *call, unsigned index)
{
	const struct protocol_metric *metrics = process_of(env)->code->metrics;

	begin_call(env, call);
	for (unsigned i = 0; i <= index; i++)
		API_REQUIRE(env, metrics && metrics[i].name, "table-index",
			    "%s with metric %u, which is not in the protocol's table", call, index);
	return &metrics[index];
}

static void count_sample(const struct world *world, struct measure_samples *samples, uint64_t value,
			 uint64_t whole)
{
	if (!samples->count || value < samples->least)
		samples->least = value;
	samples->count = whole > UINT64_MAX - samples->count ? UINT64_MAX : samples->count + whole;
	samples->last_whole = whole;
	if (value > samples->most)
		samples->most = value;
	samples->sum = value > UINT64_MAX - samples->sum ? UINT64_MAX : samples->sum + value;
	samples->last = value;
	samples->last_event = world->events;
}

static void add_sample(struct env *env, unsigned metric, uint64_t value, uint64_t whole)
{
	const struct process *process = process_of(env);
	struct world *world = process->world;
	struct measure_samples **all = &world->measures->samples[process->group];

	metric = versions_common_row(process, LIST_METRICS, metric);
	if (world->now < world->setup->warmup || world->measures_closed || metric == NO_ROW)
		return;
	if (!*all)
		*all = arena_bump(&world->arena, METRICS_MAX * sizeof(**all));
	count_sample(world, &(*all)[metric], value, whole);
	struct load_series *load = world->setup->load;
	struct measure_samples *bucket =
		load && world->now < load->end
			? load_measures(load, process->group,
					(size_t)((world->now - load->start) / load->width))
			: NULL;

	if (bucket)
		count_sample(world, &bucket[metric], value, whole);
}

void env_measure(struct env *env, unsigned metric, uint64_t value)
{
	begin_sample(env, "called env_measure", metric);
	add_sample(env, metric, value, 1);
}

void env_measure_ratio(struct env *env, unsigned metric, uint64_t part, uint64_t whole)
{
	const struct protocol_metric *row = begin_sample(env, "called env_measure_ratio", metric);

	API_REQUIRE(env, whole != 0, "whole", "called env_measure_ratio with a `whole` of 0");
	API_REQUIRE(env, row->statistic == METRIC_MEAN || row->statistic == METRIC_LAST, "ratio",
		    "called env_measure_ratio for %s, which is not a METRIC_MEAN or METRIC_LAST",
		    row->name);
	add_sample(env, metric, part, whole);
}

struct measure_samples measure_samples(const struct world *world, group_id group, unsigned metric)
{
	if (!world->measures || !world->measures->samples[group])
		return (struct measure_samples){0};
	return world->measures->samples[group][metric];
}

/* Returns NULL if the stopwatch does not exist and `create` is false. */
static struct stopwatch *find_stopwatch(struct env *env, uint64_t key, bool create)
{
	struct arena *arena = &process_of(env)->world->arena;
	struct measures *measures = process_of(env)->world->measures;
	struct ref_map *map = &measures->stopwatches[lowest_bit(env_siblings(env))];
	ref_t ref = ref_map_get(map, key);

	if (!ref && create) {
		ref = arena_ref(arena, arena_bump(arena, sizeof(struct stopwatch)));
		ref_map_put(arena, map, key, ref);
	}
	return ref ? arena_at(arena, ref) : NULL;
}

static void set_stopwatch(struct env *env, struct stopwatch *stopwatch, struct stopwatch value)
{
	uint64_t *count =
		&process_of(env)->world->measures->uncleared[lowest_bit(env_siblings(env))];

	*count = *count - stopwatch->in_use + value.in_use;
	*stopwatch = value;
}

void env_stopwatch_start(struct env *env, uint64_t key)
{
	begin_call(env, "called env_stopwatch_start");
	set_stopwatch(env, find_stopwatch(env, key, true),
		      (struct stopwatch){.started = process_of(env)->world->now, .in_use = true});
}

void env_stopwatch_start_at_crash(struct env *env, uint64_t key)
{
	begin_call(env, "called env_stopwatch_start_at_crash");
	struct world *world = process_of(env)->world;
	struct stopwatch *stopwatch = find_stopwatch(env, key, true);
	ref_t *current = &world->measures->lifetimes[env_self(env)];

	if (!*current) {
		struct lifetime *lifetime = arena_bump(&world->arena, sizeof(*lifetime));

		lifetime->crashed = -1;
		*current = arena_ref(&world->arena, lifetime);
	}
	set_stopwatch(env, stopwatch,
		      (struct stopwatch){.started = -1, .lifetime = *current, .in_use = true});
}

void measure_note_crash(struct world *world, process_id node)
{
	if (!world->measures || !world->measures->lifetimes[node])
		return;
	struct lifetime *lifetime = arena_at(&world->arena, world->measures->lifetimes[node]);

	lifetime->crashed = world->now;
	world->measures->lifetimes[node] = 0;
}

void env_stopwatch_start_at_reply(struct env *env, request_id request)
{
	begin_call(env, "called env_stopwatch_start_at_reply");
	struct stopwatch *stopwatch = find_stopwatch(env, request, true);

	if (!stopwatch->in_use)
		*stopwatch = (struct stopwatch){.started = -1, .awaits_reply = true};
	process_of(env)->world->measures->reply_groups |= (uint64_t)1
							  << lowest_bit(env_siblings(env));
}

void measure_note_reply(struct world *world, request_id request)
{
	struct measures *measures = world->measures;

	for (uint64_t left = measures ? measures->reply_groups : 0; left; left &= left - 1) {
		ref_t ref = ref_map_get(&measures->stopwatches[lowest_bit(left)], request);
		struct stopwatch *stopwatch = ref ? arena_at(&world->arena, ref) : NULL;

		if (!stopwatch || !stopwatch->awaits_reply)
			continue;
		*stopwatch = (struct stopwatch){.started = world->now, .in_use = true};
		measures->uncleared[lowest_bit(left)]++;
	}
}

void env_stopwatch_clear(struct env *env, uint64_t key)
{
	begin_call(env, "called env_stopwatch_clear");
	struct stopwatch *stopwatch = find_stopwatch(env, key, false);

	if (stopwatch)
		set_stopwatch(env, stopwatch, (struct stopwatch){.started = -1});
}

void env_stopwatch_measure(struct env *env, uint64_t key, unsigned metric)
{
	const struct world *world = process_of(env)->world;
	enum metric_unit unit = begin_sample(env, "called env_stopwatch_measure", metric)->unit;
	const struct stopwatch *stopwatch = find_stopwatch(env, key, false);
	nanoseconds started = stopwatch ? stopwatch->started : -1;

	if (stopwatch && stopwatch->lifetime)
		started =
			((struct lifetime *)arena_at(&world->arena, stopwatch->lifetime))->crashed;
	if (unit != METRIC_DURATION)
		env_measure(env, metric, started >= 0);
	else if (started >= 0)
		env_measure(env, metric, (uint64_t)(world->now - started));
}

void env_stopwatch_count(struct env *env, unsigned metric)
{
	begin_sample(env, "called env_stopwatch_count", metric);
	env_measure(env, metric,
		    process_of(env)->world->measures->uncleared[lowest_bit(env_siblings(env))]);
}

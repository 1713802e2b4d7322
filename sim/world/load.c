/* See load.h. */
#include "sim/world/load.h"

#include "sim/base/compare.h"

#include <assert.h>

void load_add(const struct load_series *series, uint64_t sums[LOAD_BUCKETS], nanoseconds from,
	      nanoseconds to, uint64_t weight)
{
	assert(series->end - series->start <= LOAD_BUCKETS * series->width);
	if (to > series->end)
		to = series->end;
	from = from > series->start ? from - series->start : 0;
	to -= series->start;
	while (weight && from < to) {
		nanoseconds bucket = from / series->width, next = (bucket + 1) * series->width;

		sums[bucket] += weight * (uint64_t)((next < to ? next : to) - from);
		from = next;
	}
}

static void add_busy(const struct load_series *series, struct resource_load *load, nanoseconds from,
		     nanoseconds to, struct idle_period except, uint64_t weight)
{
	load_add(series, load->busy, from, lesser(to, except.from), weight);
	load_add(series, load->busy, greater(from, greater(except.from, except.until)), to, weight);
}

struct measure_samples *load_measures(struct load_series *series, group_id group, size_t bucket)
{
	return bucket < series->measured_buckets
		       ? series->measures[group * series->measured_buckets + bucket]
		       : NULL;
}

void load_count_cpu(struct world *world, struct process *process)
{
	struct load_series *series = world->setup->load;
	struct resource_load *load = &series->cpu[process->id];
	struct cpu *cpu = &process->cpu;
	bool busy = cpu->queued || cpu->sending_until > world->now;

	add_busy(series, load, cpu->counted_until, busy ? world->now : cpu->sending_until,
		 cpu->awaits_disk, 1);
	load_add(series, load->queue, cpu->counted_until, world->now, cpu->queued);
	cpu->counted_until = world->now;
}

/* A blocking fsync counts for all slots, because its node cannot use the others. */
static uint64_t busy_slots(const struct process *process)
{
	if (process->disk.running_count && process->blocked != BLOCKED_IN_SYNC)
		return process->disk.running_count;
	return (uint64_t)greater(process->disk_setup->concurrent_syncs, 1);
}

void load_count_disks(struct world *world)
{
	struct load_series *series = world->setup->load;
	nanoseconds from = series->disks_counted_until;

	for (unsigned id = 0; id < world->process_count && from < world->now; id++) {
		const struct process *process = &world->processes[id];
		bool busy = process->disk.syncing || process->blocked == BLOCKED_IN_SYNC;
		uint64_t unsynced = process->disk.issued - process->disk.durable;

		if (busy)
			add_busy(series, &series->disk[id], from, world->now,
				 process->cpu.delays_disk, busy_slots(process));
		load_add(series, series->disk[id].queue, from, world->now, unsynced);
	}
	series->disks_counted_until = world->now;
}

void load_count_retry(struct world *world)
{
	struct load_series *series = world->setup->load;

	if (world->now >= series->start && world->now < series->end)
		series->retries[(world->now - series->start) / series->width]++;
}

void load_end(struct world *world)
{
	struct load_series *series = world->setup->load;

	if (series->ended)
		return;
	series->ended = true;
	load_count_disks(world);
	for (unsigned id = 0; id < world->process_count; id++) {
		const uint32_t slots = world->processes[id].disk_setup->concurrent_syncs;

		load_count_cpu(world, &world->processes[id]);
		for (unsigned bucket = 0; slots > 1 && bucket < LOAD_BUCKETS; bucket++)
			series->disk[id].busy[bucket] /= slots;
	}
	if (world->now < series->end)
		series->end = world->now;
}

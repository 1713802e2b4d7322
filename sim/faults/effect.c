/*
 * Decides whether a fault that has fired had any effect.
 *
 * Most faults only change how later messages, syncs or calls are treated. For each such kind, a
 * count of the affected events is read at the start and at the end of the fault. Some counts
 * include events with other causes. A fault is therefore never wrongly said to have had no effect,
 * but an overlapping fault can hide that it had none. Verdicts rely on this, because a fault
 * without an effect explains no violation.
 */
#include "sim/faults/internal.h"

static uint64_t traffic_from_to(const struct world *world, const struct endpoint_set *from,
				const struct endpoint_set *to)
{
	uint64_t sum = 0;

	for (endpoint_t a = set_next(from, 0); a < ENDPOINTS; a = set_next(from, a + 1U)) {
		/* Clients have links only to nodes, which come first. */
		endpoint_t end = a < CLIENT_FIRST ? ENDPOINTS : CLIENT_FIRST;

		for (endpoint_t b = set_next(to, 0); b < end; b = set_next(to, b + 1U))
			sum += world_link_traffic(world, a, b);
	}
	return sum;
}

static uint64_t traffic(const struct world *world, const struct fault_entry *entry)
{
	const struct endpoint_set *hit = entry->hit;

	return traffic_from_to(world, &hit[0], &hit[1]) +
	       (entry->fault->both_ways ? traffic_from_to(world, &hit[1], &hit[0]) : 0);
}

/* Changes whenever a target's disk, or its processor, starts or completes some work. */
static uint64_t node_work(const struct world *world, const struct fault_entry *entry)
{
	uint64_t sum = 0;

	for (uint64_t left = entry->hit[0].processes; left; left &= left - 1) {
		const struct process *node = &world->processes[lowest_bit(left)];

		if (fault_kinds[entry->fault->kind].evidence != EVIDENCE_CPU_WORK)
			sum += node->disk.issued + node->disk.syncs + node->disk.durable;
		else
			sum += 2 * (uint64_t)node->serviced - node->cpu.queued;
	}
	return sum;
}

/* Stores the count for the fault's kind. Returns false if the fault has an effect in any case. */
static bool count_affected(const struct world *world, const struct fault_entry *entry,
			   uint64_t *count)
{
	const struct counters *counters = &world->counters;
	const bool visible_files = world->setup->traits.visible_files;
	bool own_files = false;

	for (uint64_t left = entry->hit[0].processes; left; left &= left - 1)
		own_files |= world_traits(world, (process_id)lowest_bit(left))->own_files;
	*count = 0;
	switch (fault_kinds[entry->fault->kind].evidence) {
	case EVIDENCE_ALWAYS: return false;
	case EVIDENCE_CUT: *count = counters->cut; return !world->setup->connections;
	case EVIDENCE_LOST: *count = counters->lost; break;
	case EVIDENCE_DROPPED: *count = counters->dropped; break;
	case EVIDENCE_CORRUPTED: *count = counters->corrupted; break;
	case EVIDENCE_ALTERED: *count = counters->altered; break;
	case EVIDENCE_DUPLICATED: *count = counters->duplicated; break;
	case EVIDENCE_REORDERED: *count = counters->reordered; break;
	case EVIDENCE_TRAFFIC: *count = traffic(world, entry); break;
	case EVIDENCE_DISK_WORK:
	case EVIDENCE_CPU_WORK: *count = node_work(world, entry); break;
	case EVIDENCE_SYNCS: *count = visible_files ? 0 : node_work(world, entry); break;
	case EVIDENCE_REPORTED: break;
	case EVIDENCE_FAILED_SYNCS: *count = counters->failed_syncs; break;
	case EVIDENCE_FAILED_WRITES: /* An external node with its own files fails them unseen. */
		*count = own_files ? 0 : counters->failed_syncs;
		return !own_files || visible_files;
	case EVIDENCE_DAMAGED_DISKS:
		for (unsigned i = 0; i < world->group_count; i++)
			*count += world->groups[i].damaged.count;
		break;
	case EVIDENCE_LOST_SYNCS:
		for (unsigned i = 0; i < world->group_count; i++)
			*count += world->groups[i].betrayed.count;
		break;
	case EVIDENCE_BUGGIFIED: *count = counters->buggified; break;
	case EVIDENCE_WALL_READS: *count = counters->wall_reads; break;
	}
	return true;
}

static bool has_backlog(struct world *world, const struct endpoint_set *from,
			const struct endpoint_set *to)
{
	for (endpoint_t a = set_next(from, 0); a < ENDPOINTS; a = set_next(from, a + 1U)) {
		for (endpoint_t b = set_next(to, 0); b < ENDPOINTS; b = set_next(to, b + 1U)) {
			const struct link *link = world_link(world, a, b);
			const struct wire *wire = link && link->wire
							  ? arena_at(&world->arena, link->wire)
							  : NULL;

			if (wire && wire->free > world->now)
				return true;
		}
	}
	return false;
}

static bool is_busy(const struct world *world, const struct process *node, enum fault_number kind)
{
	if (fault_kinds[kind].evidence == EVIDENCE_CPU_WORK)
		return node->busy_until > world->now || node->cpu.queued;
	return node->disk.syncing || node->disk.busy_until > world->now ||
	       node->blocked == BLOCKED_IN_SYNC;
}

/* Returns whether a starting fault slows work that is under way, which changes no count. */
static bool slows_current_work(struct world *world, const struct fault_entry *entry)
{
	const struct endpoint_set *hit = entry->hit;
	enum fault_number kind = entry->fault->kind;
	const bool is_reported = fault_kinds[kind].evidence == EVIDENCE_SYNCS &&
				 world->setup->traits.visible_files;

	if (kind == FAULT_BANDWIDTH)
		return has_backlog(world, &hit[0], &hit[1]) ||
		       (entry->fault->both_ways && has_backlog(world, &hit[1], &hit[0]));
	if (!fault_has(kind, FAULT_IS_SLOWDOWN) || is_reported)
		return false;
	for (uint64_t left = hit->processes; left; left &= left - 1)
		if (is_busy(world, &world->processes[lowest_bit(left)], kind))
			return true;
	return false;
}

void faults_watch_effect(struct world *world, struct fault_entry *entry)
{
	entry->had_effect = !count_affected(world, entry, &entry->affected_before) ||
			    slows_current_work(world, entry);
}

static bool has_affected(const struct world *world, const struct fault_entry *entry)
{
	uint64_t count = 0;

	return entry->had_effect || !count_affected(world, entry, &count) ||
	       count != entry->affected_before;
}

void faults_record_effect(struct world *world, struct fault_entry *entry)
{
	entry->had_effect = has_affected(world, entry);
}

bool faults_entry_had_effect(const struct world *world, const struct fault_entry *entry)
{
	assert(fault_has_fired(&entry->state));
	if (entry->state.state == FAULT_OVER && !fault_has(entry->fault->kind, FAULT_OUTLASTS_END))
		return entry->had_effect;
	return has_affected(world, entry);
}

bool faults_had_effect(struct world *world, unsigned number)
{
	return faults_entry_had_effect(world, fault_entry(world, number));
}

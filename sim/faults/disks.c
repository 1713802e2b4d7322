/*
 * Disk errors, full disks, lying and stalled syncs, and rot. Rot stays until the data is
 * overwritten. The others are recomputed from all active faults whenever one begins or ends, and
 * error probabilities are independent. Faults of single files go to the supervisor.
 */
#include "sim/faults/internal.h"

/* ---- Failing --------------------------------------------------------------------------------- */

static void bend_errors(struct world *world, process_id id)
{
	const struct fault_entry *entry;
	probability_t failing = 0;

	for (unsigned at = 0; (entry = next_active(world, FAULT_WRITE_ERROR, &at));)
		if (set_has(&entry->hit[0], id))
			failing = either(failing, (probability_t)entry->fault->amount);
	world_disk_failing(world, id, failing);
}

bool begin_write_error(struct world *world, const struct fault *fault,
		       const struct endpoint_set *hit)
{
	(void)fault;
	return on_processes(world, hit, bend_errors);
}

static void bend_room(struct world *world, process_id id)
{
	world_disk_full(world, id, faults_hold(world, id, 1u << FAULT_FULL_DISK));
}

bool begin_full_disk(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	return on_processes(world, hit, bend_room);
}

/* Who died of its disk boots when the disk is mended, unless another fault keeps it down: then that
 * one's end restarts it. */
static void mend_disk(struct world *world, process_id id)
{
	if (faults_keep_down(world, id))
		world_process(world, id)->dead_disk = false;
	bend_errors(world, id);
	bend_room(world, id);
	faults_release(world, id);
}

void end_write_error(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	on_processes(world, hit, mend_disk);
}

void end_full_disk(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	on_processes(world, hit, mend_disk);
}

/* Only the supervisor models reads and metadata. On other nodes, such a fault changes nothing. */
bool begin_call_error(struct world *world, const struct fault *fault,
		      const struct endpoint_set *hit)
{
	(void)fault;
	return world->setup->traits.visible_files ? servers_inject(world, hit)
						  : hit->processes != 0;
}

void end_call_error(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	begin_call_error(world, fault, hit);
}

/* ---- Stalled --------------------------------------------------------------------------------- */

static void update_stall(struct world *world, process_id id)
{
	world_disk_stalled(world, id, faults_hold(world, id, (uint64_t)1 << FAULT_STALLED_SYNC));
}

bool begin_stalled_sync(struct world *world, const struct fault *fault,
			const struct endpoint_set *hit)
{
	(void)fault;
	return world->setup->traits.visible_files ? servers_inject(world, hit)
						  : on_processes(world, hit, update_stall);
}

void end_stalled_sync(struct world *world, const struct fault *fault,
		      const struct endpoint_set *hit)
{
	begin_stalled_sync(world, fault, hit);
}

/* ---- Dishonest ------------------------------------------------------------------------------- */

static void bend_honesty(struct world *world, process_id id)
{
	world_disk_lying(world, id, faults_hold(world, id, 1u << FAULT_LYING_SYNC));
}

bool begin_lying_sync(struct world *world, const struct fault *fault,
		      const struct endpoint_set *hit)
{
	(void)fault;
	return on_processes(world, hit, bend_honesty);
}

void end_lying_sync(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	on_processes(world, hit, bend_honesty);
}

/* ---- Rotten ---------------------------------------------------------------------------------- */

/* The fault waits until some data is durable. The time selects the data, so that a sampled fault
 * and its scheduled copy corrupt the same record. On an external node that keeps its own files,
 * the fault fires and changes nothing. */
bool begin_rot(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	uint32_t moment = (uint32_t)(world->now / 1000);
	uint64_t record = (uint64_t)fault->amount;
	bool any = false;

	if (world->setup->traits.visible_files)
		return servers_inject(world, hit);
	for (uint64_t left = hit->processes; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);

		if (world_traits(world, id)->own_files)
			any = true;
		else
			any |= record ? world_disk_rot(world, id, STORE_LOG, record)
				      : world_disk_rot_any(world, id, 0, moment);
	}
	return any;
}

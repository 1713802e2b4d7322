/*
 * What faults do to processes: crash, wipe, pause, freeze.
 *
 * A process comes back when the last fault that keeps it down ends, and stands still again if one
 * asks for that. Whoever is down already can be neither crashed nor paused: such a fault hits
 * nobody. Its disk can be wiped all the same, and a machine that still runs can lose power.
 */
#include "sim/faults/internal.h"
#include "sim/workload/pauses.h"
#include "sim/workload/restart.h"

bool on_processes(struct world *world, const struct endpoint_set *hit, process_change *change)
{
	for (uint64_t left = hit->processes; left; left &= left - 1)
		change(world, (process_id)lowest_bit(left));
	return hit->processes != 0;
}

bool faults_hold(struct world *world, process_id id, uint64_t kinds)
{
	const struct fault_entry *entry;

	for (unsigned at = 0; (entry = faults_next_active(world, &at));)
		if (kinds >> entry->fault->kind & 1 && set_has(&entry->hit[0], id))
			return true;
	return false;
}

bool faults_keep_down(struct world *world, process_id id)
{
	const struct faults *faults = world->faults;

	return (faults->dead | membership_absent(world)) >> id & 1 ||
	       faults_hold(world, id, 1u << FAULT_CRASH | 1u << FAULT_WIPE | 1u << FAULT_POWER_CUT);
}

/* Without a kernel that could run on, a `freeze` is a `pause`. */
static bool keeps_paused(struct world *world, process_id id)
{
	uint64_t freezes = world->setup->traits.threads ? 0 : (uint64_t)1 << FAULT_FREEZE;

	return faults_hold(world, id, 1u << FAULT_PAUSE | freezes);
}

void faults_release(struct world *world, process_id id)
{
	if (faults_keep_down(world, id))
		return;
	/* A crash that waits for its next handler falls now, or it would never have happened. */
	if (world_process(world, id)->crash_armed)
		world_crash_now(world, id);
	bool was_down = world_process(world, id)->status == DOWN;

	world_restart(world, id);
	if (was_down)
		workload_node_restarted(world, id);
	if (keeps_paused(world, id))
		world_pause(world, id);
}

static bool somebody_lives(const struct world *world, const struct endpoint_set *hit)
{
	for (uint64_t left = hit->processes; left; left &= left - 1)
		if (world->processes[lowest_bit(left)].status != DOWN)
			return true;
	return false;
}

/* ---- Crash ----------------------------------------------------------------------------------- */

static void crash_process(struct world *world, process_id id)
{
	world_crash(world, id);
}

bool begin_crash(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	/* A crash may wait for a later handler, by which time a coordinator could have decided. A
	 * nemesis keeps that delay, because its faults are replayed with the names of their nodes.
	 */
	bool immediate = !drawn_by(world, fault_entry_of(world, hit)) &&
			 faults_need_coordinator(world, fault);

	return somebody_lives(world, hit) &&
	       on_processes(world, hit, immediate ? world_crash_now : crash_process);
}

void end_crash(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	on_processes(world, hit, faults_release);
}

bool begin_power_cut(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	bool has_power = somebody_lives(world, hit);

	(void)fault;
	for (uint64_t left = hit->processes; left; left &= left - 1) {
		const struct process *process = &world->processes[lowest_bit(left)];

		has_power |= process->powered || process->kernel_messages;
	}
	return has_power && on_processes(world, hit, world_cut_power);
}

/* ---- Wipe ------------------------------------------------------------------------------------ */

static void wipe_process(struct world *world, process_id id)
{
	world_cut_power(world, id);
	world_wipe(world, id);
}

bool begin_wipe(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	return on_processes(world, hit, wipe_process);
}

void end_wipe(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	on_processes(world, hit, faults_release);
}

/* ---- Pause ----------------------------------------------------------------------------------- */

/* One that is down is paused once it is up again. */
static void pause_process(struct world *world, process_id id)
{
	world_pause(world, id);
}

bool begin_pause(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	return somebody_lives(world, hit) && on_processes(world, hit, pause_process);
}

static void resume_process(struct world *world, process_id id)
{
	if (!keeps_paused(world, id))
		world_resume(world, id);
}

void end_pause(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	(void)fault;
	on_processes(world, hit, resume_process);
}

bool begin_freeze(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	if (!world->setup->traits.threads)
		return begin_pause(world, fault, hit);
	return somebody_lives(world, hit) && servers_inject(world, hit);
}

void end_freeze(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	if (fault->kind == FAULT_STALL)
		pauses_note_stall_end(world);
	if (world->setup->traits.threads)
		servers_inject(world, hit);
	else
		end_pause(world, fault, hit);
}

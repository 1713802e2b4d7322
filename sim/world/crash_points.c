/* See crash_points.h. */
#include "sim/world/crash_points.h"

#include "sim/world/disk/internal.h"
#include "sim/world/network/internal.h"
#include "sim/world/reports.h"

/* A node can crash before any effect but a report, a charge or evidence, so that adding one of
 * those to a protocol moves no crash. */
static bool is_crash_point(const struct effect *effect)
{
	return effect->kind != EFFECT_REPORT && effect->kind != EFFECT_CHARGE &&
	       !(effect->kind == EFFECT_OBSERVE && observation_is_evidence(effect->what));
}

uint32_t crash_points_count(const struct outside *outside)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < outside->effect_count; i++)
		count += is_crash_point(&outside->effects[i]);
	return count;
}

/* A later crash can undo the effect, or the network can. `sent` is set if an earlier effect is a
 * message: crash_in_handler() then carries out all observations and reports anyway. */
static bool is_revocable(const struct world *world, const struct effect *effect, bool sent)
{
	switch ((enum effect_kind)effect->kind) {
	case EFFECT_ARM:
	case EFFECT_CHARGE:
	case EFFECT_DISARM: return true;
	case EFFECT_WRITE: return world->setup->disk.crash != CRASH_KEEP;
	case EFFECT_MESSAGE: return sent && message_at(world, effect->message)->to < CLIENT_FIRST;
	case EFFECT_OBSERVE:
	case EFFECT_REPORT: break;
	}
	return sent;
}

uint32_t effects_next_distinct_crash(const struct world *world, uint32_t count)
{
	const struct outside *outside = world->outside;
	const struct effect *end = outside->effects + outside->effect_count;
	uint32_t position = 0;
	bool sent = false;

	for (const struct effect *effect = outside->effects; effect < end; effect++) {
		if (!is_crash_point(effect))
			continue;
		bool precedes_report = !sent && effect + 1 < end && !is_crash_point(effect + 1);

		if (position >= count && (precedes_report || !is_revocable(world, effect, sent)))
			break;
		sent |= effect->kind == EFFECT_MESSAGE;
		position++;
	}
	assert(position >= count);
	return position;
}

/* A synchronous protocol without restarts mostly goes wrong if a node stops between two sends, so
 * three in four of its armed crashes wait for a handler that sends several messages. */
static bool crashes_between_sends(const struct world *world, const struct process *process)
{
	enum { CRASH_BETWEEN_SENDS = 3 }; /* Unique among the choices of its kind. */
	const struct fault_model *model = &world_declared(world, process->id)->survives;
	address_t address = choice_address(CHOICE_CRASH, process->id, CRASH_BETWEEN_SENDS, 0,
					   process->crashes);

	return model->succumbs_to_delays && !model->survives_restart && !world->outside->stepped &&
	       world->outside->way_out < TAKEN && choose_below(&world->choices, address, 4) < 3;
}

static uint32_t count_sends(const struct outside *outside)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < outside->effect_count; i++)
		count += outside->effects[i].kind == EFFECT_MESSAGE;
	return count;
}

/* Returns the number of crash points before the handler's message `number`, counted from 0. */
static uint32_t points_before_send(const struct outside *outside, uint32_t number)
{
	const struct effect *effect = outside->effects;
	uint32_t count = 0;

	assert(number < count_sends(outside));
	for (; effect->kind != EFFECT_MESSAGE || number--; effect++)
		count += is_crash_point(effect);
	return count;
}

/* Such a promise may survive with its write, even if the crash precedes its observation. */
static bool is_pending_promise(const struct process *process, const struct effect *effect)
{
	return promise_counts_in_quorums(effect->what) &&
	       process->disk.forced > process->disk.durable;
}

never_inline bool crash_in_handler(struct world *world, struct process *process)
{
	struct outside *outside = world->outside;
	const bool between_sends = crashes_between_sends(world, process);

	if (between_sends && count_sends(outside) < 2)
		return false;
	uint32_t count = crash_points_count(outside), before = 0;
	const address_t address = choice_address(CHOICE_CRASH, process->id, 1, 0, process->crashes);
	const bool survived = outside->way_out == SURVIVED;
	/* After a failed assertion, a message or a write may lack its observation. */
	const bool discards = outside->way_out == TAKEN ||
			      (survived && !world_traits(world, process->id)->stopping);
	bool silent = outside->way_out == TAKEN && !process->crash_armed, sent = false;

	process->exited = outside->way_out == EXITED && !process->crash_armed;
	if (process->exited || (survived && !discards))
		before = count;
	else if (between_sends)
		before = points_before_send(outside, 1 + choose_below(&world->choices, address,
								      count_sends(outside) - 1));
	else if (!discards)
		before = choose_below(&world->choices, address, count + 1);
	process->handler_abandoned = outside->way_out >= TAKEN;
	process->program_failed = survived || outside->way_out == TAKEN;
	outside->way_out = SHUT;

	for (uint32_t i = 0, position = 0; i < outside->effect_count; i++) {
		const struct effect *effect = &outside->effects[i];

		if (!is_crash_point(effect)) {
			if (sent || (position <= before && !discards))
				effect_carry_out(world, process, effect);
			else if (effect->kind == EFFECT_REPORT)
				report_free(world, arena_at(&world->arena, (ref_t)effect->c));
			continue;
		}
		sent |= position < before && effect->kind == EFFECT_MESSAGE;
		if (position < before || (effect->kind == EFFECT_OBSERVE &&
					  (sent || is_pending_promise(process, effect))))
			effect_carry_out(world, process, effect);
		else if (effect->kind == EFFECT_MESSAGE)
			message_free(world, message_at(world, effect->message));
		position++;
	}
	if (survived)
		process_end_after_crash(world, process);
	else if (silent)
		process_stop(world, process, SILENT);
	else if (process->exited)
		process_kill(world, process, true);
	else
		process_crash_in_handler(world, process);
	return true;
}

/* See detector.h. */
#include "protocols/common/detector.h"

#include "protocols/common/commit.h"

/* No wait of backoff.h outlasts this many pings, so such a silence was no mere delay. */
enum { OUTAGE_PINGS = DETECTOR_PINGS + BACKOFF_TIMEOUTS_MAX - TRIES };

/* A suspected peer gets one ping for each timeout. */
static void ping(struct env *env, struct commit_node *node, process_id peer)
{
	const nanoseconds *timeout = commit_options_of(env)->work.timeout;
	const nanoseconds share = node->work.suspected >> peer & 1 ? 1 : DETECTOR_PINGS_PER_TIMEOUT;
	struct detector *detector = &node->detector;

	if (detector->pings[peer] < UINT8_MAX)
		detector->pings[peer]++;
	env_send_after(env, 0, peer, detector->types.ping, 0);
	env_arm(env, detector->types.timer, peer, timeout[0] / share, timeout[1] / share);
}

static void watch(struct env *env, struct work *work, uint64_t nodes)
{
	nodes &= ~work->watched & ~(UINT64_C(1) << env_self(env));
	for (unsigned i = 0; nodes && i < work->member_count; i++) {
		const process_id peer = work->members[i];

		if (!(nodes >> peer & 1))
			continue;
		work->watched |= UINT64_C(1) << peer;
		ping(env, (struct commit_node *)work, peer);
	}
}

/* Only a response counts. A peer's own requests do not show that it receives any message. */
static void trust(struct env *env, struct work *work, process_id peer)
{
	struct detector *detector = &((struct commit_node *)work)->detector;

	if (detector->pings[peer] > OUTAGE_PINGS)
		backoff_reset(env, work);
	detector->pings[peer] = 0;
	work->watched &= ~(UINT64_C(1) << peer);
	work->dead &= ~(UINT64_C(1) << peer);
	if (!BUG(env, SUSPECTS_FOREVER))
		work->suspected &= ~(UINT64_C(1) << peer);
	env_disarm(env, detector->types.timer, peer);
}

void detector_on_ping(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct commit_node *node = state;

	(void)body, (void)count;
	env_send_after(env, 0, from, node->detector.types.pong, 0);
}

void detector_on_pong(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct work *work = state;

	(void)body, (void)count;
	if (work->watched >> from & 1)
		trust(env, work, from);
}

void detector_on_timer(struct env *env, void *state, uint64_t peer)
{
	struct commit_node *node = state;

	ORDEAL_ASSERT(env, node->work.watched >> peer & 1);
	if (node->detector.pings[peer] == DETECTOR_PINGS) {
		env_sometimes(env, COMMIT_SUSPECTED);
		node->work.suspected |= UINT64_C(1) << peer;
		work_abandon(env, &node->work, UINT64_C(1) << peer);
	}
	ping(env, node, (process_id)peer);
}

void detector_boot(struct env *env, struct commit_node *node, struct detector_types types,
		   enum boot boot)
{
	const process_id *members;

	node->detector.types = types;
	if (!commit_options_of(env)->detector)
		return;
	node->work.hooks.missed = watch;
	node->work.hooks.responded = trust;
	env_members(env, env_group(env), &members);
	for (; boot != BOOT_FIRST && *members != NO_PROCESS; members++)
		if (*members != env_self(env))
			env_send_after(env, 0, *members, types.pong, 0);
}

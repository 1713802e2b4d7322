/* Assertions that several protocols share. They change no state, and have no effect on a run. */
#ifndef PROTOCOLS_COMMON_INVARIANTS_H
#define PROTOCOLS_COMMON_INVARIANTS_H

#include "sim/ordeal.h"

/*
 * Call it at the end of a layered protocol's `restore`. Asserts that `image` now writes `size`
 * bytes, and that the first `ordered` of them equal the restored `bytes`. The remaining bytes may
 * be in another order.
 */
void image_assert_restored(struct env *env, const void *state,
			   size_t (*image)(const struct env *, const void *state, void *bytes),
			   const void *bytes, size_t size, size_t ordered);

/*
 * Call it after applying entries, unless a snapshot is being written. Asserts that fewer than
 * `interval` applied entries follow `snapshot_index`. There are three exceptions: `interval` is 0,
 * env_app_image() has no image, or snapshots are postponed until `held_until`, a time on the node's
 * clock that must be at most `hold_max` away.
 */
static inline void snapshot_assert_recent(struct env *env, uint64_t applied,
					  uint64_t snapshot_index, int64_t interval,
					  nanoseconds held_until, nanoseconds hold_max)
{
	size_t size;

	if (!interval || applied < snapshot_index + (uint64_t)interval)
		return;
	if (env_now(env) < held_until) {
		ORDEAL_ASSERT(env, held_until <= env_now(env) + hold_max);
		return;
	}
	bool snapshot_is_overdue = env_app_image(env, &size) != NULL;

	ORDEAL_ASSERT(env, !snapshot_is_overdue);
}

/*
 * The invariant `recovery-quorums`, for commit protocols. Each transaction has its own acceptors,
 * so the built-in Paxos checkers do not know the quorums.
 *
 * RECOVERY_RESPONDED precedes an acceptor's response. Its `rank` orders the accepted values by
 * ballot, and is 0 if there is none. RECOVERY_COUNTED ends a phase. The value 0 means abort.
 */
enum { RECOVERY_RESPONDED, RECOVERY_COUNTED };
extern const struct invariant_event_type recovery_events[];
void recovery_check_quorums(struct invariant_context *context, const struct invariant_event *event);
#define RECOVERY_QUORUMS_INVARIANT                                                                 \
	{                                                                                          \
		.name = "recovery-quorums",                                                        \
		.summary = "A recovery ends a phase only after a quorum has responded in its "     \
			   "ballot, "                                                              \
			   "and adopts the latest value of these responses.",                      \
		.on_event = recovery_check_quorums                                                 \
	}

#endif

/*
 * Sessions: a command that is asked for again is executed once (Ongaro, Consensus: Bridging Theory
 * and Practice, 2014, 6.3).
 *
 * Between log and app: what is committed goes through sessions_apply in place of env_apply. A
 * client opens a session by a command of its own, and is told its name; each command in it brings
 * the name and the id of its operation, and the answer is kept until the client says that nobody
 * waits for it any more. Which sessions there are, and what they keep, follows from the log alone:
 * so all replicas answer alike. That is why it is the log, too, that ends one: only so many are
 * kept, and for one more the one goes that no command has used for longest.
 *
 * They are part of the state that the log has made: a snapshot without them forgets what was done.
 */
#ifndef PROTOCOLS_COMMON_SESSIONS_H
#define PROTOCOLS_COMMON_SESSIONS_H

#include "sim/ordeal.h"

struct sessions { /* zeroed: none */
	struct session *list;
	uint32_t count, capacity;
	bool repeated; /* the last command had been executed before */
};

enum { SESSIONS_MAX = 65535 }; /* for `most` */

/* Is it a client's wish for a session? No app would understand it. */
bool sessions_opens(const void *command, size_t size);

/* As env_apply. NULL: its session is not known, or not any more, and nothing was executed: the
 * client is told by env_session_over. */
const void *sessions_apply(struct env *, struct sessions *, uint64_t most, uint64_t index,
			   const void *command, size_t size, size_t *answer_size);

/* Looks up a write after a snapshot of `index` was restored. Returns false if the write can still
 * be applied. Otherwise, `*answer` is its cached response, which the sessions own, or NULL if the
 * outcome is no longer known. `name` is its session. */
bool sessions_lookup(const struct sessions *sessions, uint64_t index, uint64_t name,
		     request_id operation, const void **answer, size_t *answer_size);

/* Returns the size; `bytes` may be NULL. Equal sessions have equal images. */
size_t sessions_image(const struct sessions *, void *bytes);
void sessions_restore(struct env *, struct sessions *, const void *bytes);
/* A hash of the sessions and their cached responses, for SAW_SNAPSHOT_TAKEN and _RESTORED. */
uint64_t sessions_digest(const struct sessions *sessions);

#endif

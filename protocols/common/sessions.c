/* Who was answered what: see sessions.h. */
#include "protocols/common/sessions.h"

#include "protocols/common/mix.h"

#include <string.h>

/* A name is the place in the list, and above these bits the index that made it. */
enum { PLACE_BITS = 16 };

struct answer {
	request_id operation;
	uint32_t size, capacity;
	void *bytes;  /* of `capacity`, whatever its size is now */
	uint64_t few; /* in their place where there are eight, as nearly always */
};

struct session {
	uint64_t name;
	uint64_t used;      /* the index of the last command in it */
	request_id settled; /* nobody asks for the answers below this one any more */
	/* Those that are kept, by rising operation; behind them, memory for others. */
	struct answer *answers;
	uint32_t count, capacity;
};

static struct session *find(const struct sessions *sessions, uint64_t name)
{
	uint64_t place = name & ((1u << PLACE_BITS) - 1);
	struct session *session = place < sessions->count ? &sessions->list[place] : NULL;

	return session && session->name == name ? session : NULL;
}

/* ---- Answers --------------------------------------------------------------------------------- */

static void forget_settled(struct session *session, request_id settled)
{
	uint32_t gone = 0;

	if (settled > session->settled)
		session->settled = settled;
	while (gone < session->count && session->answers[gone].operation < session->settled)
		gone++;
	for (uint32_t i = gone; gone && i < session->count; i++) {
		struct answer free = session->answers[i - gone];

		session->answers[i - gone] = session->answers[i];
		session->answers[i] = free;
	}
	session->count -= gone;
}

static struct answer *answer_to(struct session *session, request_id operation)
{
	/* The answers are sorted, and most operations are newer than all of them. */
	for (uint32_t i = session->count; i-- > 0 && session->answers[i].operation >= operation;)
		if (session->answers[i].operation == operation)
			return &session->answers[i];
	return NULL;
}

/* Where the next answer goes, behind all others. */
static struct answer *next_place(struct env *env, struct session *session)
{
	if (ORDEAL_UNLIKELY(session->count == session->capacity)) {
		uint32_t capacity = session->count ? 2 * session->count : 1;

		session->answers = env_realloc(env, session->answers,
					       capacity * sizeof(*session->answers));
		memset(session->answers + session->count, 0,
		       (capacity - session->count) * sizeof(*session->answers));
		session->capacity = capacity;
	}
	return &session->answers[session->count++];
}

static void keep_answer(struct env *env, struct session *session, request_id operation,
			const void *bytes, size_t size)
{
	struct answer *answer = next_place(env, session);

	answer->operation = operation;
	answer->size = (uint32_t)size;
	if (size == sizeof(answer->few)) {
		memcpy(&answer->few, bytes, sizeof(answer->few));
	} else if (size) {
		if (answer->capacity < size) {
			env_free(env, answer->bytes);
			answer->bytes = env_alloc(env, size);
			answer->capacity = (uint32_t)size;
		}
		memcpy(answer->bytes, bytes, size);
	}
	for (; answer > session->answers && answer[-1].operation > operation; answer--) {
		struct answer later = answer[-1];

		answer[-1] = answer[0];
		answer[0] = later;
	}
}

static const void *bytes_of(const struct answer *answer)
{
	return answer->size == sizeof(answer->few) ? &answer->few
	       : answer->size                      ? answer->bytes
						   : "";
}

/* ---- Sessions -------------------------------------------------------------------------------- */

static struct session *make_place(struct env *env, struct sessions *sessions)
{
	if (sessions->count == sessions->capacity) {
		uint32_t capacity = sessions->capacity ? 2 * sessions->capacity : 4;

		sessions->list = env_realloc(env, sessions->list,
					     capacity * sizeof(*sessions->list));
		sessions->capacity = capacity;
	}
	sessions->list[sessions->count] = (struct session){0};
	return &sessions->list[sessions->count++];
}

static struct session *longest_unused(const struct sessions *sessions)
{
	struct session *oldest = sessions->list;

	for (uint32_t i = 1; i < sessions->count; i++)
		if (sessions->list[i].used < oldest->used)
			oldest = &sessions->list[i];
	return oldest;
}

static const uint64_t *open_session(struct env *env, struct sessions *sessions, uint64_t most,
				    uint64_t index)
{
	struct session *session = sessions->count < most ? make_place(env, sessions)
							 : longest_unused(sessions);

	session->name = index << PLACE_BITS | (uint64_t)(session - sessions->list);
	session->used = index;
	session->settled = 0;
	session->count = 0;
	return &session->name;
}

bool sessions_opens(const void *command, size_t size)
{
	struct command_head head = {0};

	if (size >= sizeof(head))
		memcpy(&head, command, sizeof(head));
	return head.session == OPENS_SESSION;
}

const void *sessions_apply(struct env *env, struct sessions *sessions, uint64_t most,
			   uint64_t index, const void *command, size_t size, size_t *answer_size)
{
	struct command_head head = {0};

	if (size >= sizeof(head))
		memcpy(&head, command, sizeof(head));
	bool opens = head.session == OPENS_SESSION, in_session = head.session && !opens;
	struct session *session = in_session ? find(sessions, head.session) : NULL;
	struct answer *known = NULL;

	if (session) {
		session->used = index;
		forget_settled(session, head.settled);
		known = answer_to(session, head.id);
	}
	sessions->repeated = known != NULL;
	bool skips = in_session && (!session || known || head.id < session->settled);
	const void *answer = env_apply(env, index, skips ? NULL : command, skips ? 0 : size,
				       answer_size);

	if (ORDEAL_UNLIKELY(opens)) {
		*answer_size = sizeof(uint64_t);
		return open_session(env, sessions, most, index);
	}
	if (ORDEAL_UNLIKELY(skips)) {
		*answer_size = known ? known->size : 0;
		return known ? bytes_of(known) : NULL;
	}
	if (session) {
		keep_answer(env, session, head.id, answer, *answer_size);
		/* Thesis 6.3: the session keeps no response that its client has received. */
		ORDEAL_ASSERT(env, session->answers[0].operation >= head.settled);
	}
	return answer;
}

bool sessions_lookup(const struct sessions *sessions, uint64_t index, uint64_t name,
		     request_id operation, const void **answer, size_t *answer_size)
{
	struct session *session = find(sessions, name);
	const struct answer *known = session ? answer_to(session, operation) : NULL;

	*answer = known ? bytes_of(known) : NULL;
	*answer_size = known ? known->size : 0;
	if (!session) /* It has expired, or a later entry opens it. */
		return name >> PLACE_BITS <= index;
	return known || operation < session->settled;
}

/* ---- Images ---------------------------------------------------------------------------------- */

/* Appends at `size`, and moves it; `bytes` may be NULL. */
static inline void put(void *bytes, size_t *size, const void *what, size_t count)
{
	if (bytes && count)
		memcpy((char *)bytes + *size, what, count);
	*size += count;
}

static void get(const void *bytes, size_t *at, void *what, size_t count)
{
	if (count)
		memcpy(what, (const char *)bytes + *at, count);
	*at += count;
}

size_t sessions_image(const struct sessions *sessions, void *bytes)
{
	size_t size = 0;

	put(bytes, &size, &sessions->count, sizeof(sessions->count));
	for (uint32_t i = 0; i < sessions->count; i++) {
		const struct session *session = &sessions->list[i];

		put(bytes, &size, session, offsetof(struct session, answers));
		put(bytes, &size, &session->count, sizeof(session->count));
		for (uint32_t j = 0; j < session->count; j++) {
			const struct answer *answer = &session->answers[j];

			put(bytes, &size, &answer->operation, sizeof(answer->operation));
			put(bytes, &size, &answer->size, sizeof(answer->size));
			put(bytes, &size, bytes_of(answer), answer->size);
		}
	}
	return size;
}

static void clear(struct env *env, struct sessions *sessions)
{
	for (uint32_t i = 0; i < sessions->count; i++) {
		struct session *session = &sessions->list[i];

		for (uint32_t j = 0; j < session->capacity; j++)
			env_free(env, session->answers[j].bytes);
		env_free(env, session->answers);
	}
	sessions->count = 0;
}

void sessions_restore(struct env *env, struct sessions *sessions, const void *bytes)
{
	uint32_t count, answers;
	size_t at = 0;

	clear(env, sessions);
	get(bytes, &at, &count, sizeof(count));
	for (uint32_t i = 0; i < count; i++) {
		struct session *session = make_place(env, sessions);

		get(bytes, &at, session, offsetof(struct session, answers));
		get(bytes, &at, &answers, sizeof(answers));
		for (uint32_t j = 0; j < answers; j++) {
			request_id operation;
			uint32_t size;

			get(bytes, &at, &operation, sizeof(operation));
			get(bytes, &at, &size, sizeof(size));
			keep_answer(env, session, operation, (const char *)bytes + at, size);
			at += size;
		}
	}
}

static uint64_t digest_answer(uint64_t digest, const struct answer *answer)
{
	const char *bytes = bytes_of(answer);
	/* The hash of an answer does not depend on `digest`, so the processor overlaps several. */
	uint64_t hash = mix(answer->operation) + answer->size;

	if (answer->size == sizeof(answer->few))
		return digest + mix_after(hash, answer->few);
	for (size_t at = 0; at < answer->size; at += sizeof(uint64_t)) {
		size_t rest = answer->size - at;
		uint64_t word = 0;

		memcpy(&word, bytes + at, rest < sizeof(word) ? rest : sizeof(word));
		hash = mix_after(hash, word);
	}
	return digest + hash;
}

uint64_t sessions_digest(const struct sessions *sessions)
{
	uint64_t digest = sessions->count;

	for (uint32_t i = 0; i < sessions->count; i++) {
		const struct session *session = &sessions->list[i];

		digest = mix_after(mix_after(digest, session->name), session->used);
		digest = mix_after(mix_after(digest, session->settled), session->count);
		for (uint32_t j = 0; j < session->count; j++)
			digest = digest_answer(digest, &session->answers[j]);
	}
	return digest;
}

/*
 * Decrees: under each key, the first value that is proposed stands for ever, and every proposer is
 * told which one that was.
 *
 * This is the consensus object of Herlihy (Wait-Free Synchronization, TOPLAS 13(1) 1991). The key
 * may be a file's name, and the value who created it: of all who want to, one does, and everybody
 * learns who. Nothing is there under a key that nobody proposed for.
 */
#include <string.h>

#include "protocols/apps/keyed.h"
#include "protocols/common/table.h"

enum { PROPOSE = CONSENSUS_PROPOSE };

struct decrees {
	struct table chosen; /* by key */
};

/* ---- What a log replicates ------------------------------------------------------------------- */

static size_t apply(struct env *env, void *state, const void *command, size_t size, void *answer)
{
	struct decrees *decrees = state;
	struct keyed_command proposal = keyed_read(env, command, size);
	uint64_t *chosen = table_at(env, &decrees->chosen, proposal.key);

	if (!*chosen)
		*chosen = proposal.value;
	memcpy(answer, chosen, sizeof(*chosen));
	return sizeof(*chosen);
}

/* No operation only reads, but a protocol may query a proposal. Returns the chosen value, or 0. */
static size_t query(struct env *env, const void *state, const void *command, size_t size,
		    void *answer)
{
	const struct decrees *decrees = state;
	uint64_t chosen = table_get(&decrees->chosen, keyed_read(env, command, size).key);

	memcpy(answer, &chosen, sizeof(chosen));
	return sizeof(chosen);
}

static size_t image(struct env *env, const void *state, void *bytes)
{
	(void)env;
	return table_image(&((const struct decrees *)state)->chosen, bytes);
}

static void restore(struct env *env, void *state, const void *bytes, size_t size)
{
	table_restore(env, &((struct decrees *)state)->chosen, bytes, size);
}

static uint64_t digest(const void *state)
{
	return table_digest(&((const struct decrees *)state)->chosen);
}

static void tell(const void *command, size_t size, const void *answer, size_t answer_size,
		 struct told *told)
{
	keyed_tell(command, size, answer, told);
	told->matched = told->answered;
	if (told->answered)
		memcpy(&told->result, answer,
		       answer_size < sizeof(told->result) ? answer_size : sizeof(told->result));
}

/* ---- The table ------------------------------------------------------------------------------- */

const struct app app_decree = {
	.name = "decree",
	.summary = "write-once values: every proposal for a key returns the first value proposed",
	.state_size = sizeof(struct decrees),
	.operations = (const struct app_operation[]){[PROPOSE] = {.name = "propose", .tells = true},
						     {0}},
	.model = &model_consensus,
	.draw = keyed_draw,
	.keys = keyed_keys,
	.apply = apply,
	.query = query,
	.image = image,
	.restore = restore,
	.digest = digest,
	.tell = tell,
};

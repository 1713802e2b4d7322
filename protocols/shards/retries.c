/*
 * A retried write takes effect once, at any gateway. Each shard keeps a completion record with the
 * result of its own part (see completions.h). The records follow from the log alone, so all
 * replicas have the same ones, and they cost no further message or log record.
 *
 * Each attempt is a transaction of its own, and needs the same locks. A shard records a result
 * before it releases them, so at most one attempt commits. A later attempt collects the parts of
 * that result in place of votes.
 *
 * A rejection is a result too, because the client may receive it after it has sent another attempt.
 * A commit's result is never empty, so an empty record is a rejection.
 */
#include "protocols/shards/shards.h"

unsigned shards_recall(struct env *env, const struct shards *shards, const void *part)
{
	const request_id request = completions_request_of(part);
	const struct completion *record = completions_find(&shards->completions, request);

	if (record) {
		env_sometimes(env, REPEATED_RESULT);
		return record->size ? COMPLETED : NOT_ALLOWED;
	}
	if (request > shards->completions.evicted || BUG(env, EVICTS_RESULTS))
		return YES;
	env_sometimes(env, REQUEST_TOO_OLD);
	return TOO_OLD;
}

void shards_record_result(struct env *env, struct shards *shards, const struct branch *branch,
			  const void *result, size_t size)
{
	const struct shards_options *options = env_options(env);

	if (branch->is_recorded)
		completions_add(env, &shards->completions, (uint64_t)options->completions,
				completions_request_of(branch->command), result, size);
}

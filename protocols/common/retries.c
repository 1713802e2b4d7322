/* See retries.h. A commit's result is never empty, so an empty record is a rejection. */
#include "protocols/common/retries.h"

#include "protocols/common/commit.h"

static uint64_t capacity_of(const struct env *env)
{
	return (uint64_t)commit_options_of(env)->completions;
}

/* ---- The coordinator ------------------------------------------------------------------------- */

static bool coordinates(const struct work *work, request_id request)
{
	for (unsigned i = 0; i < work->job_limit; i++)
		if (work->jobs[i] && work->jobs[i]->request == request)
			return true;
	return false;
}

/* Returns this node's branch of an attempt whose coordinator is an unsuspected peer, or NULL. */
static struct branch *branch_of_peer(const struct env *env, const struct work *work,
				     request_id request)
{
	const uint64_t excluded = work->suspected | UINT64_C(1) << env_self(env);
	struct branch *branch = manager_branch_from(&work->manager, 0);

	while (branch && (completions_request_of(branch->command) != request ||
			  excluded >> txn_coordinator(branch->txn) & 1))
		branch = manager_branch_from(&work->manager, branch->place + 1);
	return branch;
}

void retries_request(struct env *env, void *state, const struct request *request)
{
	if (!capacity_of(env)) {
		work_request(env, state, request);
		return;
	}
	if (coordinates(state, request->id))
		return;
	struct branch *branch = branch_of_peer(env, state, request->id);

	if (overload_sheds(env, state)) {
		env_redirect(env, request->id, env_self(env));
	} else if (branch) {
		branch_remind(env, state, branch);
		branch->holds_retry = true;
	} else {
		work_request(env, state, request);
	}
}

/* Responds to a held retry: with the result if the branch has committed, otherwise as busy. */
static void release_retry(struct env *env, const struct branch *branch)
{
	if (!branch->holds_retry)
		return;
	const request_id request = completions_request_of(branch->command);
	const struct completion *record = completions_find(branch->manager->extension.state,
							   request);

	if (record && record->size)
		env_reply(env, request, record->result, record->size);
	else
		env_redirect(env, request, env_self(env));
}

void retries_attach_result(struct env *env, const struct job *job, void *prepare)
{
	uint64_t keys[PARTS_MAX], writes;

	if (!capacity_of(env) || job->refused)
		return;
	env_keys(env, job->command, job->command_size, keys, &writes);
	if (writes)
		env_attach(env, prepare, 0, 0, job->answer, job->answer_size);
}

/* ---- The participant ------------------------------------------------------------------------- */

void retries_take_result(struct env *env, struct work *work, uint64_t txn, const void *prepare)
{
	struct record_view result = {0};

	if (!env_next_record(prepare, &result))
		return;
	struct branch *branch = manager_branch(&work->manager, txn);

	if (branch && branch->writes && branch->state != BRANCH_PREPARED)
		branch_set_result(env, branch, result.command, result.size);
}

/* Attempts that competed for locks would multiply the load on hot keys. A branch still waits for an
 * attempt that has voted, and for one that its own coordinator has replaced. */
static bool yields_to_other_attempt(struct env *env, struct work *work, const struct branch *branch)
{
	const request_id request = completions_request_of(branch->command);

	for (struct branch *other = manager_branch_from(&work->manager, 0); other;
	     other = manager_branch_from(&work->manager, other->place + 1)) {
		if (other == branch || other->state == BRANCH_PREPARED ||
		    completions_request_of(other->command) != request)
			continue;
		branch_remind(env, work, other);
		if (txn_coordinator(other->txn) != txn_coordinator(branch->txn))
			return true;
	}
	return false;
}

static bool admit(struct env *env, struct work *work, struct branch *branch)
{
	const struct completions *table = work->manager.extension.state;
	const request_id request = completions_request_of(branch->command);
	const struct completion *record = branch->writes ? completions_find(table, request) : NULL;

	if (record && record->size) {
		env_sometimes(env, COMMIT_REPEATED_RESULT);
		branch_end_early(env, work, branch, WORK_COMPLETED, record->result, record->size);
		return false;
	}
	if (branch->writes && request <= table->evicted && !BUG(env, EVICTS_COMPLETIONS)) {
		env_sometimes(env, COMMIT_TOO_OLD);
		branch_end_early(env, work, branch, WORK_TOO_OLD, NULL, 0);
		return false;
	}
	if (yields_to_other_attempt(env, work, branch)) {
		branch_end_early(env, work, branch, WORK_RUNNING, NULL, 0);
		return false;
	}
	branch->is_rejected = record != NULL;
	return true;
}

/* Writes the table's image to the log, and returns its size. */
static size_t write_table(struct env *env, void *table)
{
	const size_t size = completions_image(table, NULL);
	void *image = env_alloc(env, size);

	completions_image(table, image);
	manager_write_extension(env, image, size);
	env_free(env, image);
	return size;
}

static void record_rejection(struct env *env, struct work *work, struct branch *branch)
{
	struct completion record = {completions_request_of(branch->command), 0, NULL};

	if (!branch->writes || branch->is_rejected || BUG(env, FORGETS_REJECTIONS))
		return;
	branch->is_rejected = true;
	completions_add(env, work->manager.extension.state, capacity_of(env), record.request, NULL,
			0);
	write_table(env, &(struct completions){.records = &record, .end = 1});
}

static void record_commit(struct env *env, void *table, const struct branch *branch)
{
	ORDEAL_ASSERT(env, branch->result_size > 0);
	completions_add(env, table, capacity_of(env), completions_request_of(branch->command),
			branch_result(branch), branch->result_size);
}

static void replay_table(struct env *env, void *table, const void *bytes, size_t size)
{
	const size_t merged = completions_merge(env, table, capacity_of(env), bytes);

	ORDEAL_ASSERT(env, merged == size);
}

void retries_boot(struct env *env, struct commit_node *node)
{
	if (!capacity_of(env))
		return;
	node->work.hooks.admit = admit;
	node->work.hooks.skips_resend = overload_skips_resend;
	node->work.hooks.rejected = record_rejection;
	node->work.manager.extension = (struct manager_extension){
		&node->completions, record_commit, write_table, replay_table, release_retry};
}

/* Finds the conditions of transactions in the app's model, or by running the app. */
#include "sim/workload/internal.h"
#include "sim/world/groups/parts.h"

enum { PROBE_TRANSFERS = 1024, PROBE_REJECTIONS = 128 };

static enum model_act act_of(const struct world *world, unsigned operation)
{
	return workload(world)->app->model->operations[operation].act;
}

/* Applies one part as a transaction of its own. Returns false if the app rejects it. */
static bool apply_part(struct world *world, struct audit *audit, const struct drawn *drawn,
		       struct told *told)
{
	alignas(uint64_t)
		uint8_t command[sizeof(struct command_head) + sizeof(struct part) + COMMAND_MAX];
	struct part *part = (void *)(command + sizeof(struct command_head));
	group_id group = workload(world)->setup.group;
	size_t size = world_app_draw(world, group, drawn, part->bytes), answer_size;
	const uint8_t *end = part_close(part, 0, size);

	memset(command, 0, sizeof(struct command_head));
	*told = (struct told){0};
	world_app_tell(world, group, part->bytes, size, NULL, 0, told);
	world_audit_apply(audit, command, (size_t)(end - command), &answer_size);
	return answer_size != 0;
}

/* ---- Banks ----------------------------------------------------------------------------------- */

static bool read_initial_balance(struct audit *audit, unsigned keys, int64_t *balance)
{
	for (unsigned key = 0; key < keys; key++) {
		struct told told;

		if (!world_audit_read(audit, key, &told) ||
		    (key && (int64_t)told.result != *balance))
			return false;
		*balance = (int64_t)told.result;
	}
	return true;
}

/* Transfers from account `from` to account 0. Returns false if the app rejects that, and then sets
 * `overdraft` to whether a balance would have become negative. */
static bool probe_transfer(struct world *world, struct audit *audit, struct drawn drawn,
			   unsigned from, bool *overdraft)
{
	for (drawn.part = 0; drawn.part < 2; drawn.part++) {
		struct told balance, change;

		drawn.key = drawn.part ? 0 : from;
		if (apply_part(world, audit, &drawn, &change))
			continue;
		*overdraft = world_audit_read(audit, drawn.key, &balance) &&
			     (int64_t)(balance.result + change.value) < 0;
		return false;
	}
	return true;
}

/* Empties one account after another. The first gets enough different amounts to reveal a minimum
 * balance. Returns whether the app rejected an overdraft and nothing else. */
static bool probe_overdrafts(struct world *world, struct audit *audit, unsigned transfer)
{
	unsigned keys = workload(world)->setup.keys, from = 1, rejections = 0;
	struct drawn drawn = {.operation = transfer};
	bool overdraft = false;

	for (drawn.fresh = 1; drawn.fresh <= PROBE_TRANSFERS && from < keys; drawn.fresh++) {
		if (probe_transfer(world, audit, drawn, from, &overdraft))
			continue;
		if (!overdraft)
			return false;
		from += ++rejections >= PROBE_REJECTIONS;
	}
	return overdraft;
}

void conditions_begin(struct world *world)
{
	struct workload *w = workload(world);
	unsigned transfer = 0, kinds = 0;
	bool has_accounts = false;
	struct audit audit;

	for (unsigned i = 0; w->setup.parts && w->app->operations[i].name; i++) {
		has_accounts |= act_of(world, i) == ACT_ADD;
		if (w->setup.weight[i] && act_of(world, i) == ACT_ADD) {
			transfer = i;
			kinds++;
		}
	}
	if (!has_accounts)
		return;
	world_audit_begin(world, &audit, w->setup.group);
	w->bank.has_initial_balance = read_initial_balance(&audit, w->setup.keys,
							   &w->bank.initial_balance);
	w->bank.rejects_only_overdrafts = kinds == 1 && w->app->operations[transfer].parts == 2 &&
					  probe_overdrafts(world, &audit, transfer);
	world_audit_end(&audit);
}

const struct bank_rules *conditions_bank_rules(const struct world *world)
{
	return &workload(world)->bank;
}

/* ---- Rejected transactions ------------------------------------------------------------------- */

bool conditions_failed(struct world *world, const struct history_record *record)
{
	const struct workload *w = workload(world);

	if (!record->refused)
		return false;
	for (uint64_t i = 0; i < record->value && w->app->allowed; i++) {
		enum model_act act = act_of(world, history_part(world, record, i)->operation);

		if (act == ACT_APPEND || (act == ACT_ADD && !w->bank.rejects_only_overdrafts))
			return false;
	}
	return true;
}

bool conditions_include(const struct world *world, const struct told *part)
{
	enum model_act act = act_of(world, part->operation);

	return act == ACT_CAS || (act == ACT_ADD && (int64_t)part->value < 0);
}

/* Returns whether the app accepted every append of the transaction. */
static bool replay_appends(struct world *world, struct audit *audit,
			   const struct history_record *record)
{
	bool accepted = true;

	for (unsigned i = 0; i < record->value; i++) {
		struct drawn drawn = workload_recorded_part(world, record, i);
		struct told told;

		if (act_of(world, drawn.operation) == ACT_APPEND)
			accepted &= apply_part(world, audit, &drawn, &told);
	}
	return accepted;
}

/* Every invoked append is replayed, whatever its outcome, so no list is shorter than it was. */
const struct history_record *conditions_find_false_full(struct world *world, uint32_t records)
{
	const struct history_record *found = NULL;
	struct audit audit;

	while (records && !history_at(world, records - 1)->refused)
		records--;
	if (!records || workload(world)->app->model != &model_kv)
		return NULL;
	world_audit_begin(world, &audit, workload(world)->setup.group);
	for (uint32_t i = 0; i < records && !found; i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_INVOKE)
			replay_appends(world, &audit, record);
		else if (record->refused && replay_appends(world, &audit, record))
			found = record;
	}
	world_audit_end(&audit);
	return found;
}

/* ---- Refusals -------------------------------------------------------------------------------- */

/* Returns a key's balance or value, as the successful operations show it. */
static uint64_t value_in_history(struct world *world, uint64_t key)
{
	uint64_t value = 0;

	for (size_t i = history_count(world); i-- > 0;) {
		const struct history_record *end = history_at(world, i);
		const bool succeeded = end->type == HISTORY_OK && !end->refused;

		for (uint64_t n = succeeded ? end->value : 0; n-- > 0;) {
			const struct told *part = history_part(world, end, n);
			const enum model_act act = act_of(world, part->operation);

			if (part->key != key)
				continue;
			value += act == ACT_READ ? part->result : part->value;
			if (act != ACT_ADD)
				return value;
		}
	}
	return value + (uint64_t)workload(world)->bank.initial_balance;
}

/* A node with the initial value may not hold the key, so its app is no evidence. */
static bool part_fails_now(struct world *world, const struct history_record *request, unsigned i)
{
	const struct workload *w = workload(world);
	const struct drawn drawn = workload_recorded_part(world, request, i);
	const struct told *part = history_part(world, request, i);
	alignas(uint64_t) uint8_t command[COMMAND_MAX];
	const size_t size = world_app_draw(world, w->setup.group, &drawn, command);
	struct told read;

	for (process_id id = 0; id < world->process_count; id++) {
		struct process *node = world_process(world, id);

		if (node->status != UP || world->groups[node->group].app != w->app)
			continue;
		if (world_app_read(world, id, part->key, &read) &&
		    (int64_t)read.result != w->bank.initial_balance &&
		    !part_allowed(node, command, size))
			return true;
	}
	if (!conditions_include(world, part))
		return false;
	const uint64_t value = value_in_history(world, part->key);

	return act_of(world, part->operation) == ACT_CAS ? value != part->expected
							 : (int64_t)(value + part->value) < 0;
}

bool conditions_fail_now(struct world *world, request_id id)
{
	const struct history_record *request = history_invocation(world, id);
	const struct workload *w = workload(world);

	assert(request);
	for (unsigned i = 0; w->setup.parts && w->app->allowed && i < request->value; i++)
		if (part_fails_now(world, request, i))
			return true;
	return false;
}

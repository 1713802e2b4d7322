/*
 * What each process applied, and the order of operations that follows from it.
 *
 * Invariant: the first command applied at an index fixes it for the whole run; a process that
 * starts anew may apply it again, and it is the same. Commands are compared by the digest of the
 * command alone, whatever term or ballot it was chosen under.
 *
 * The witness: an operation stands where it was first applied, a query right behind the last
 * command that its process had applied; and a read that happened several times, for its client
 * asked again, where he was told its answer. What is handed on to another group stands where it
 * stands there. It may lie; linearizability verifies it before it believes it.
 */
#include "sim/check/configurations.h"

#include "sim/check/crashed_states.h"
#include "sim/check/executions.h"
#include "sim/check/participants/txn_executions.h"
#include "sim/check/shadow_digest.h"
#include "sim/workload/history.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

/* ---- The witness ----------------------------------------------------------------------------- */

#define SEVERAL ((uint64_t)1 << 63) /* it could stand elsewhere as well */

/* Clients number their requests, and processes theirs. */
static uint64_t hand_number(request_id request)
{
	return 2 * request_number(request) + is_asker(request_client(request));
}

/* Operations are numbered from 1 without gaps (request_number), so that their places are a plain
 * list. */
static uint64_t *witness_make(struct world *world, request_id operation)
{
	return pages_make(&world->arena, &check_of(world)->witnesses, hand_number(operation));
}

/* Whether the clients' group forwards their operations to other groups, under IDs of its own. */
static bool forwards_operations(const struct world *world)
{
	const struct group *last = &world->groups[world->group_count - 1];

	return last->asks && !last->protocol->asked_app;
}

static bool is_handed_on(const struct world *world, request_id operation)
{
	return forwards_operations(world) && !is_asker(request_client(operation));
}

/* Among processes only as a later request: so no circle closes, whatever a head says. */
static void hand_on(struct world *world, request_id request, request_id as)
{
	struct pages *all = &check_of(world)->handed_on;

	if (is_asker(request_client(request)) ? request_number(request) < request_number(as)
					      : history_invocation(world, request) != NULL)
		*(request_id *)pages_make(&world->arena, all, hand_number(request)) = as;
}

/* 0: nobody has. */
static request_id handed_on_as(struct world *world, request_id request)
{
	const request_id *as = pages_find(&world->arena, &check_of(world)->handed_on,
					  hand_number(request));

	return as ? *as : 0;
}

/* An answer of one group to another. */
struct heard {
	request_id request;
	uint32_t event, applied, sent;
	process_id from;
	ref_t earlier;
};

/* A request with which a node carries out a client's operation. */
struct forwarded {
	request_id operation, request;
	uint64_t token; /* Under which a resource accepted it; 0 if none did. */
	ref_t response; /* Its first struct heard; 0 if there is none yet. */
	ref_t earlier;  /* The previous request for the same operation, from any node. */
};

/* A node that sends its own commands may respond long after it got the result, in a handler for an
 * unrelated message. So its requests are recorded, under their own ID and under the operation's. */
static void record_forwarded(struct world *world, request_id operation, request_id request)
{
	struct ref_map *map = &check_of(world)->forwarded;

	if (!world->groups[world->group_count - 1].protocol->sends_own_commands ||
	    is_asker(request_client(operation)) || !history_invocation(world, operation))
		return;
	struct forwarded *forwarded = arena_bump(&world->arena, sizeof(*forwarded));
	ref_t ref = arena_ref(&world->arena, forwarded);

	*forwarded = (struct forwarded){
		.operation = operation, .request = request, .earlier = ref_map_get(map, operation)};
	ref_map_put(&world->arena, map, operation, ref);
	ref_map_put(&world->arena, map, request, ref);
	if (protocol_observes(world->groups[world->group_count - 1].protocol, SAW_TOKEN_HELD))
		ref_map_put(&world->arena, &check_of(world)->accesses,
			    command_digest(&request, sizeof(request)), ref);
}

/* A lock orders its critical sections by token. A write takes effect even if its response is lost.
 * A read counts only if the operation's response is based on it; see source_of(). */
void applied_note_access(struct world *world, uint64_t request_digest, uint64_t token, bool writes)
{
	ref_t ref = ref_map_get(&check_of(world)->accesses, request_digest);

	if (!ref || token >> (63 - READS_BITS))
		return;
	struct forwarded *forwarded = arena_at(&world->arena, ref);

	forwarded->token = token;
	if (!writes)
		return;
	*witness_make(world, forwarded->request) = token << READS_BITS;
	hand_on(world, forwarded->operation, forwarded->request);
}

/* The first counts, until an answer says otherwise: a later one may come when all is over. */
void judged_handed_on(struct world *world, request_id operation, request_id as)
{
	record_forwarded(world, operation, as);
	if (!handed_on_as(world, operation))
		hand_on(world, operation, as);
}

/* In the group that was asked for it under that name; 0: nowhere. */
static uint64_t own_place(struct world *world, request_id operation)
{
	const uint64_t *place = pages_find(&world->arena, &check_of(world)->witnesses,
					   hand_number(operation));

	return place && !is_handed_on(world, operation) ? *place & ~SEVERAL : 0;
}

/* The request that has carried out an operation, after all forwarding. */
static request_id final_request(struct world *world, request_id operation)
{
	for (request_id as; (as = handed_on_as(world, operation)) != 0;)
		operation = as;
	return operation;
}

uint64_t check_witness(struct world *world, request_id operation)
{
	return world->check ? own_place(world, final_request(world, operation)) : 0;
}

uint64_t check_order_hint(struct world *world, request_id operation)
{
	uint64_t place = check_witness(world, operation);

	if (!world->check || place >> READS_BITS)
		return place;
	uint64_t executed = executions_place(world, final_request(world, operation));

	return executed ? executed : place;
}

uint64_t check_undecided_hint(struct world *world, request_id operation)
{
	if (!world->check)
		return 0;
	return commitment_undecided_place(world, final_request(world, operation)) << READS_BITS;
}

bool check_knows_an_order(struct world *world)
{
	for (size_t i = 0; i < history_count(world); i++)
		if (check_witness(world, history_at(world, i)->id) >> READS_BITS)
			return true;
	return false;
}

void check_place(struct world *world, request_id operation, uint64_t place)
{
	uint64_t *known = operation ? witness_make(world, operation) : NULL;

	if (known)
		*known = *known ? *known | SEVERAL : place << READS_BITS;
}

/* Where each has a share of the keys, who decides on a transaction tells its place. */
static bool is_told_its_place(const struct world *world, const struct ledger *ledger)
{
	return world->setup->parts && ledger->has_a_share;
}

/* ---- Applied --------------------------------------------------------------------------------- */

/* Can a repeated command be harmless? Proposals are idempotent, and a plug-in's own state machine
 * may filter duplicates itself. */
static bool may_filter_duplicates(const struct group *group)
{
	if (group->declared->asked_again != HAPPENS_ONCE)
		return false;
	for (const struct app *const *app = group->protocol->apps; app && *app; app++)
		if (*app == group->app)
			return true;
	return group->app->model == &model_consensus;
}

bool applied_must_execute_once(struct world *world, const struct group *group, request_id operation)
{
	if (!operation || !group->app || group->carries)
		return false;
	if (may_filter_duplicates(group)) {
		check_skipped(world, JUDGE_EXACTLY_ONCE,
			      "the protocol declares HAPPENS_ONCE, and its state machine may "
			      "filter duplicates");
		return false;
	}
	const struct history_record *asked = history_invocation(world, operation);

	return !(asked ? history_operation(group->app, asked->operation)->reads
		       : only_asks(operation));
}

/* An entry of `executed` is a log index, with the group that executed it in the top byte. */
enum { EXECUTED_GROUP_SHIFT = 56 };

/* If keys move between groups, a retry may reach another one. These groups share one table. */
static struct pages *executions_of(struct world *world, const struct judged *judged)
{
	if (likely(!world_protocol(world, judged->id)->changes_groups) ||
	    is_told_its_place(world, judged->ledger))
		return &judged->ledger->executed;
	unsigned first = lowest_bit(env_siblings(&world_process(world, judged->id)->env));

	return &check_of(world)->ledgers[first].executed;
}

/* A retried write may be in the log twice, but it is executed at one index only. */
static void check_exactly_once(struct world *world, const struct judged *judged, uint64_t index,
			       uint64_t digest, request_id operation)
{
	struct ledger *ledger = judged->ledger;

	if (!applied_must_execute_once(world, &world->groups[ledger->group], operation))
		return;
	uint64_t *first = pages_make(&world->arena, executions_of(world, judged),
				     hand_number(operation));
	uint64_t before = *first & (((uint64_t)1 << EXECUTED_GROUP_SHIFT) - 1);
	uint64_t execution = (uint64_t)ledger->group << EXECUTED_GROUP_SHIFT | index;

	check_of(world)->checks[JUDGE_EXACTLY_ONCE]++;
	if (likely(!before || *first == execution)) {
		*first = execution;
		return;
	}
	struct ledger *earlier = &check_of(world)->ledgers[*first >> EXECUTED_GROUP_SHIFT];

	if (is_told_its_place(world, ledger) &&
	    position_at(world, ledger, before)->digest != digest)
		return; /* another part of the same transaction */
	check_fact(world, &position_at(world, earlier, before)->applied,
		   "executed operation %" PRIu64 " at index %" PRIu64, request_number(operation),
		   before);
	check_fact_now(world, judged->id, "executed it again at index %" PRIu64, index);
	check_report(world, RULE_EXECUTED_TWICE, judged->id,
		     "a retried write must be executed only once");
}

static void first_applied(struct world *world, const struct judged *judged,
			  struct position *position, uint64_t index, uint64_t digest,
			  request_id operation)
{
	position->is_applied = true;
	position->applied = fact_now(world, judged->id);
	position->digest = digest;
	*(request_id *)pages_make(&world->arena, &judged->ledger->requests, index) = operation;
	if (index > judged->ledger->committed)
		position->committed = judged_entry(world, judged, index);
	check_exactly_once(world, judged, index, digest, operation);
	if (!operation || is_told_its_place(world, judged->ledger))
		return;
	uint64_t *place = witness_make(world, operation);

	/* If keys move between logs, their indexes are not comparable, but the events are. */
	uint64_t order = world_protocol(world, judged->id)->changes_groups ? world->events : index;

	*place = *place ? *place | SEVERAL : order << READS_BITS;
}

static void applied_out_of_order(struct world *world, const struct judged *judged, uint64_t index)
{
	check_fact_now(world, judged->id,
		       index <= judged->applied ? "applied index %" PRIu64 " after index %" PRIu64
						: "applied index %" PRIu64
						  " right after index %" PRIu64,
		       index, judged->applied);
	check_report(world, RULE_APPLIED_OUT_OF_ORDER, judged->id,
		     "a node must apply each index once, in order");
}

static void applied_other(struct world *world, const struct judged *judged,
			  const struct position *position, uint64_t index, uint64_t digest)
{
	check_fact(world, &position->applied,
		   !position->digest ? "applied a no-op at index %" PRIu64
				     : "applied a command at index %" PRIu64,
		   index);
	check_fact_value(world, position->digest);
	check_fact_now(world, judged->id,
		       digest ? "applied a different command at index %" PRIu64
			      : "applied a no-op at index %" PRIu64,
		       index);
	check_fact_value(world, digest);
	check_report(world, RULE_CONFLICTING_APPLY, judged->id,
		     "all nodes must apply the same command at an index");
}

const void *command_in(const struct ledger *ledger, const struct log_record *record,
		       uint64_t digest, size_t *size)
{
	size_t wrap = (size_t)ledger->before + ledger->behind;
	const uint8_t *within = record->command + ledger->before;

	*size = record->size;
	if (likely(record->digest == digest))
		return record->command;
	if (!wrap || record->size <= wrap)
		return NULL;
	*size -= wrap;
	return command_digest(within, *size) == digest ? within : NULL;
}

static bool is_wrapped(const struct ledger *ledger)
{
	return ledger->before || ledger->behind;
}

static bool learn_from(struct ledger *ledger, const struct log_record *record, const uint8_t *at,
		       uint64_t digest)
{
	size_t before = (size_t)(at - record->command), left = record->size - before;

	for (size_t behind = 0; behind + sizeof(request_id) <= left; behind++)
		if (command_digest(at, left - behind) == digest) {
			ledger->before = (uint16_t)before;
			ledger->behind = (uint16_t)behind;
			return true;
		}
	return false;
}

/* Libraries mark what they log: what stands around this operation's command stands around all. The
 * command begins with the operation's id; so may what stands before it. */
static void learn_wrapping(struct ledger *ledger, const struct log_record *record, uint64_t digest,
			   request_id operation)
{
	const uint8_t *at = record->command, *end = at + record->size;

	while (operation &&
	       (at = memmem(at, (size_t)(end - at), &operation, sizeof(operation))) != NULL &&
	       !learn_from(ledger, record, at, digest))
		at++;
}

/* A client's command, or another group's, and not one that the protocol has wrapped or made itself:
 * it begins with the id of a request. In a session, it may have been executed before, and be a
 * no-op here. */
static bool must_be_applied(const struct world *world, const struct log_record *record,
			    uint64_t applied)
{
	struct command_head head;

	if (record->size < sizeof(head))
		return false;
	memcpy(&head, record->command, sizeof(head));
	return (request_client(head.id) < world->client_count ||
		is_asker(request_client(head.id))) &&
	       request_number(head.id) != 0 && request_number(head.id) <= UINT32_MAX &&
	       (applied || !head.session);
}

/* A protocol that deduplicates may apply a no-op in place of a command that was applied at an
 * earlier index, even if the app rejected it there. */
static bool is_skipped_duplicate(struct world *world, const struct judged *judged, uint64_t index,
				 const struct log_record *record)
{
	assert(record->digest);
	if (world->groups[judged->ledger->group].declared->asked_again != HAPPENS_ONCE)
		return false;
	for (uint64_t earlier = index; earlier-- > 1;) {
		const struct position *position =
			pages_find(&world->arena, &judged->ledger->positions, earlier);

		if (position && position->is_applied && position->digest == record->digest)
			return true;
	}
	return false;
}

/* What its own log holds at that index is what it applies. */
static void judge_faithful(struct world *world, const struct judged *judged, uint64_t index,
			   uint64_t digest, request_id operation)
{
	struct ledger *ledger = judged->ledger;
	size_t size;
	ref_t entry = judged_entry(world, judged, index);
	const struct log_record *record = entry ? world_record(world,
							       entry_at(world, entry)->record)
						: NULL;

	if (!record || likely(record->digest == digest))
		return;
	if (!is_wrapped(ledger))
		learn_wrapping(ledger, record, digest, operation);
	if (is_wrapped(ledger) ? !digest || command_in(ledger, record, digest, &size)
			       : !must_be_applied(world, record, digest) ||
					 (!digest &&
					  is_skipped_duplicate(world, judged, index, record)))
		return;
	check_fact_now(world, judged->id,
		       "applied a command at index %" PRIu64 " that differs from its log entry",
		       index);
	check_report(world, RULE_APPLY_DIFFERS_FROM_LOG, judged->id,
		     "a node must apply the commands in its log");
}

void judged_applied(struct world *world, process_id id, uint64_t index, uint64_t digest,
		    request_id operation)
{
	struct check *check = check_of(world);
	struct judged *judged = &check->judged[id];
	struct position *position = position_at(world, judged->ledger, index);

	check->checks[JUDGE_STATE_MACHINE_SAFETY]++;
	if (unlikely(index != judged->applied + 1))
		applied_out_of_order(world, judged, index);
	judge_faithful(world, judged, index, digest, operation);
	if (unlikely(judged->commit_awaits_sync))
		commits_check_awaited(world, judged, index);
	if (unlikely(judged->ledger->executes_transactions))
		txn_executions_note(world, id, operation, false);
	judged->applied = index;
	if (!position->is_applied) {
		first_applied(world, judged, position, index, digest, operation);
	} else if (unlikely(position->digest != digest)) {
		check_exactly_once(world, judged, index, digest, operation);
		applied_other(world, judged, position, index, digest);
	}
	if (unlikely(position->crashed_state))
		crashed_states_note_applied(world, judged, index);
	if (judged->ledger->tells_commits && index > judged->commit) {
		judged->ahead = index;
		doubt(world, judged, DOUBT_AHEAD);
	}
}

/* ---- Images ---------------------------------------------------------------------------------- */

/* Of an app right after an index, as the first who took an image there had it. */
struct state {
	uint64_t index, digest;
	struct fact fact;
	ref_t earlier;
};

static struct state *state_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

bool applied_without_index(const struct world *world, const struct ledger *ledger)
{
	const struct group *group = &world->groups[ledger->group];

	for (unsigned i = 0; i < group->count; i++)
		if (world->processes[group->members[i]].taught)
			return true;
	return false;
}

/* All snapshots that are taken or restored at one index hold the same state. */
static void judge_state(struct world *world, const struct judged *judged, uint64_t index,
			bool restored)
{
	const char *deed = restored ? "restored" : "took";
	ref_t *at = &judged->ledger->states;

	snapshots_note_image(world, judged_of(world, judged->id), index, restored);
	if (!world->groups[judged->ledger->group].app)
		return;
	if ((!index || judged->ledger->own_logs) && applied_without_index(world, judged->ledger))
		return;
	uint64_t digest = world_app_digest(world, judged->id);

	while (*at && state_at(world, *at)->index > index)
		at = &state_at(world, *at)->earlier;
	if (!*at || state_at(world, *at)->index < index) {
		struct state *state = arena_bump(&world->arena, sizeof(*state));

		*state = (struct state){index, digest, fact_now(world, judged->id), *at};
		*at = arena_ref(&world->arena, state);
		position_at(world, judged->ledger, index)->unverified_snapshot = restored;
		return;
	}
	const struct state *known = state_at(world, *at);

	check_of(world)->checks[JUDGE_STATE_MACHINE_SAFETY]++;
	if (likely(known->digest == digest))
		return;
	check_fact(world, &known->fact, "took or restored a snapshot at index %" PRIu64, index);
	check_fact_now(world, judged->id, "%s a snapshot with a different state at index %" PRIu64,
		       deed, index);
	check_report(world, RULE_SNAPSHOT_MISMATCH, judged->id,
		     "a snapshot must hold the state at its index");
}

bool applied_image_digest(const struct world *world, const struct ledger *ledger, uint64_t index,
			  uint64_t *digest)
{
	ref_t at = ledger->states;

	while (at && state_at(world, at)->index > index)
		at = state_at(world, at)->earlier;
	if (!at || state_at(world, at)->index != index)
		return false;
	*digest = state_at(world, at)->digest;
	return true;
}

void judged_replayed(struct world *world, const struct ledger *ledger, uint64_t index,
		     uint64_t digest)
{
	const struct state *state = state_at(world, ledger->states);

	while (state->index > index)
		state = state_at(world, state->earlier);
	check_of(world)->checks[JUDGE_STATE_MACHINE_SAFETY]++;
	if (state->digest == digest)
		return;
	check_fact(world, &state->fact,
		   "restored a snapshot that differs from a replay up to index %" PRIu64, index);
	check_report(world, RULE_SNAPSHOT_MISMATCH, state->fact.process,
		     "a snapshot must hold the state at its index");
}

void judged_imaged(struct world *world, process_id id, uint64_t index)
{
	judge_state(world, judged_of(world, id), index, false);
}

void judged_restored(struct world *world, process_id id, uint64_t index)
{
	struct judged *judged = judged_of(world, id);

	judge_state(world, judged, index, true);
	if (unlikely(index < judged->applied)) {
		check_fact_now(world, id,
			       "restored a snapshot of index %" PRIu64
			       " after it had applied index %" PRIu64,
			       index, judged->applied);
		check_report(world, RULE_SNAPSHOT_ROLLBACK, id,
			     "a node must apply each index once, in order");
	}
	judged->applied = judged->restored = index;
	log_installed(world, judged, index);
	configuration_may_change(world, judged);
}

/* ---- Queried --------------------------------------------------------------------------------- */

/* It shows the state right after this index. */
static void place_read(struct world *world, struct ledger *ledger, request_id operation,
		       uint64_t index)
{
	struct position *position = position_at(world, ledger, index);

	if (position->reads >> READS_BITS)
		return; /* more queries than the witness can number: it has no place for this one */
	if (++position->reads >> READS_BITS == 0)
		*witness_make(world, operation) = index << READS_BITS | position->reads;
}

void judged_queried(struct world *world, process_id id, request_id operation)
{
	bool elsewhere = is_told_its_place(world, judged_of(world, id)->ledger);
	uint64_t *place = operation && !elsewhere ? witness_make(world, operation) : NULL;

	if (unlikely(judged_of(world, id)->ledger->executes_transactions))
		txn_executions_note(world, id, operation, true);
	if (place && *place)
		*place |= SEVERAL;
	else if (place)
		place_read(world, judged_of(world, id)->ledger, operation,
			   world_process(world, id)->applied);
}

static void place_answered(struct world *world, process_id id, request_id operation,
			   uint32_t applied, uint32_t sent)
{
	const uint64_t *place = pages_find(&world->arena, &check_of(world)->witnesses,
					   hand_number(operation));

	if (unlikely(check_of(world)->unindexed.count))
		executions_note_response(world, id, operation, sent);
	if (likely(!place || !(*place & SEVERAL)) || world_protocol(world, id)->changes_groups)
		return;
	const struct history_record *asked = history_invocation(world, operation);
	const struct app *app = world->groups[judged_of(world, id)->ledger->group].app;

	if (is_told_its_place(world, judged_of(world, id)->ledger)) {
		const uint64_t answered = commitment_place(world, id, operation, sent);

		if (answered)
			*witness_make(world, operation) = answered << READS_BITS;
		return;
	}

	if (asked ? history_operation(app, asked->operation)->reads
		  : !is_asker(request_client(operation)) || only_asks(operation))
		place_read(world, judged_of(world, id)->ledger, operation, applied);
}

void judged_heard(struct world *world, process_id from, request_id request, uint32_t applied,
		  uint32_t sent)
{
	struct heard *heard = arena_bump(&world->arena, sizeof(*heard));
	ref_t *last = &check_of(world)->heard;
	ref_t ref = ref_map_get(&check_of(world)->forwarded, request);
	struct forwarded *forwarded = ref ? arena_at(&world->arena, ref) : NULL;

	*heard = (struct heard){request, (uint32_t)world->events, applied, sent, from, *last};
	*last = arena_ref(&world->arena, heard);
	if (forwarded && !forwarded->response)
		forwarded->response = *last;
}

void applied_note_forwarded_read(struct world *world, group_id group, request_id request,
				 uint64_t index)
{
	if (index <= world->events) /* Otherwise no node can have applied it. */
		judged_heard(
			world, NO_PROCESS, request, 0,
			position_at(world, &check_of(world)->ledgers[group], index)->applied.event);
}

/* NULL: none was heard in that event. */
static const struct heard *heard_in(struct world *world, uint32_t event)
{
	for (ref_t at = check_of(world)->heard; at;) {
		const struct heard *heard = arena_at(&world->arena, at);

		if (heard->event <= event)
			return heard->event == event ? heard : NULL;
		at = heard->earlier;
	}
	return NULL;
}

/* Returns the response on which node `id` based its own response in event `sent`, or NULL. If
 * that was an access under a lock, it gets its place. */
static const struct heard *source_of(struct world *world, process_id id, request_id operation,
				     uint32_t sent)
{
	ref_t at = is_handed_on(world, operation)
			   ? ref_map_get(&check_of(world)->forwarded, operation)
			   : 0;
	const struct heard *source = NULL;

	while (at) {
		const struct forwarded *forwarded = arena_at(&world->arena, at);

		at = forwarded->earlier;
		if (!forwarded->response)
			continue;
		const struct heard *heard = arena_at(&world->arena, forwarded->response);
		unsigned asker = asker_name(id, only_asks(heard->request));

		if (heard->event > sent || request_client(heard->request) != asker)
			continue;
		source = source ? source : heard;
		/* If the resource crashed before it reported a write, the read has the same token.
		 */
		if (forwarded->token) {
			*witness_make(world, source->request) = forwarded->token << READS_BITS;
			break;
		}
	}
	return source ? source : heard_in(world, sent);
}

/* Several may have handed a read on: that one counts whose answer has come through. */
void judged_answered(struct world *world, process_id id, request_id operation, uint32_t applied,
		     uint32_t sent)
{
	const struct protocol *protocol = world_protocol(world, id);
	/* A response from a store's own service may trigger this one, but is not its source. */
	bool forwards = (forwards_operations(world) && !protocol->asked_app) ||
			protocol->changes_groups;
	const struct heard *heard = forwards ? source_of(world, id, operation, sent) : NULL;

	if (heard && heard->from == NO_PROCESS) { /* See applied_note_forwarded_read(). */
		if (!is_handed_on(world, operation))
			*witness_make(world, operation) = (uint64_t)heard->sent << READS_BITS;
	} else if (heard) {
		hand_on(world, operation, heard->request);
		judged_answered(world, heard->from, heard->request, heard->applied, heard->sent);
	} else if (!is_handed_on(world, operation)) {
		place_answered(world, id, operation, applied, sent);
	}
}

/* ---- The digest for exploration: see shadow_digest.h ----------------------------------------- */

/* Returns the number of reads that were invoked after the event, which `fresh-read` depends on. */
static uint64_t reads_invoked_after(struct world *world, const struct ledger *ledger, uint32_t event)
{
	const struct group *group = &world->groups[ledger->group];
	uint64_t count = 0;

	if (!protocol_observes(group->protocol, SAW_READ_SERVED))
		return 0;
	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		count += record->type == HISTORY_INVOKE && record->event > event &&
			 history_operation(group->app, record->operation)->reads;
	}
	return count;
}

uint64_t applied_shadow_digest(struct world *world, const struct ledger *ledger)
{
	uint64_t digest = 0;

	for (uint64_t index = shadow_used_length(world, &ledger->positions);
	     shadow_previous_index(&ledger->positions, &index);) {
		const struct position *at = pages_find(&world->arena, &ledger->positions, index);

		if (at && at->committed)
			digest += DIGEST_OF(index, shadow_entry_digest(world, at->committed));
		if (at && at->is_applied)
			digest += DIGEST_OF(index, at->digest,
					    reads_invoked_after(world, ledger, at->applied.event));
	}
	for (uint64_t i = shadow_used_length(world, &ledger->executed);
	     shadow_previous_index(&ledger->executed, &i);) {
		const uint64_t *index = pages_find(&world->arena, &ledger->executed, i);

		if (index && *index)
			digest = DIGEST_OF(digest, i, *index);
	}
	for (ref_t at = ledger->states; at; at = state_at(world, at)->earlier)
		digest = DIGEST_OF(digest, state_at(world, at)->index, state_at(world, at)->digest, 0);
	return digest;
}

/*
 * The proposer, of whom one leads: phase 1 once, then phase 2 for each command (PMS 3).
 *
 * A candidate asks about its first open slot and all behind it. With a majority's promises it
 * leads: what anybody has accepted it proposes again, for that may be chosen; where nothing is told
 * but something behind it, a no-op closes the hole. Only then come the clients' commands.
 */
#include "protocols/multipaxos/multipaxos.h"

#include "protocols/common/backlog.h"

#include <string.h>

/* Of a set. */
static process_id lowest(uint64_t set)
{
	return (process_id)__builtin_ctzll(set);
}

/* Who decides, now or soon. */
static uint64_t others(const struct multipaxos *paxos)
{
	return (paxos->acceptors.set | paxos->coming.set) & ~((uint64_t)1 << paxos->self);
}

static struct attempt *attempt_in(const struct multipaxos *paxos, uint64_t slot)
{
	return &paxos->window[slot & paxos->window_mask];
}

static bool is_chosen(struct env *env, const struct multipaxos *paxos, uint64_t slot)
{
	const struct attempt *attempt = attempt_in(paxos, slot);

	return attempt->slot == slot &&
	       env_is_quorum(env, PHASE_2, paxos_acceptors_of(paxos, slot), attempt->acceptors);
}

/* Who leads no more still answers, if it is what he was asked for that was chosen here. */
request_id paxos_leader_answers(struct multipaxos *paxos, uint64_t slot, struct value value)
{
	struct attempt *attempt = attempt_in(paxos, slot);
	request_id request = 0;

	if (attempt->slot != slot)
		return 0;
	if (value.size) /* a command begins with the id of its operation */
		memcpy(&request, value.command, sizeof(request));
	request = request == attempt->request ? request : 0;
	*attempt = (struct attempt){0};
	return request;
}

/* ---- Who leads ------------------------------------------------------------------------------- */

void paxos_await_leader(struct env *env)
{
	const struct multipaxos_options *options = env_options(env);

	if (env_buggify(env, EARLY_ELECTION))
		env_arm(env, ELECTION, 0, 0, options->election_timeout[0]);
	else
		env_arm(env, ELECTION, 0, options->election_timeout[0],
			options->election_timeout[1]);
}

/* What it has proposed may be chosen yet, or not: nobody is told anything. */
void paxos_step_down(struct env *env, struct multipaxos *paxos)
{
	if (paxos->role == LEADER) {
		env_disarm(env, BEAT, 0);
		env_observe(env, SAW_LEADER_STEPPED_DOWN, paxos->ballot, 0, 0, NULL, 0);
		env_sometimes(env, LEADER_DEPOSED);
	}
	paxos->role = FOLLOWER;
	paxos->leader = NO_PROCESS;
}

void paxos_follow(struct env *env, struct multipaxos *paxos, process_id leader)
{
	paxos_step_down(env, paxos);
	paxos->leader = leader;
	paxos_await_leader(env);
}

static void forget_found(struct env *env, struct multipaxos *paxos)
{
	for (uint64_t i = 0; i < paxos->found_count; i++)
		env_free(env, paxos->found[i].command);
	paxos->found_count = 0;
}

bool paxos_has_promises(struct env *env, const struct multipaxos *paxos, uint64_t slot)
{
	return env_is_quorum(env, PHASE_1, paxos_acceptors_of(paxos, slot), paxos->supporters) ||
	       (paxos->role == LEADER && BUG(env, SKIPS_NEW_ACCEPTORS));
}

/* Phase 1 (a), to those who have not promised yet. */
static void prepare_others(struct env *env, const struct multipaxos *paxos)
{
	for (uint64_t left = others(paxos) & ~paxos->supporters; left; left &= left - 1) {
		struct prepare *prepare = env_send(env, lowest(left), PREPARE, 0);

		prepare->ballot = paxos->ballot;
		prepare->first = paxos->executed + 1; /* it may have learned since it began */
	}
}

/* Where the last try was not refused, the same ballot does. */
static void campaign(struct env *env, struct multipaxos *paxos)
{
	ORDEAL_ASSERT(env, paxos->role != LEADER);
	ORDEAL_ASSERT(env, !paxos->only_learns);
	if (paxos->role != CANDIDATE || paxos->ballot < paxos->heard_of ||
	    env_buggify(env, NEW_BALLOT)) {
		paxos->ballot = ballot_above(env, paxos->heard_of);
		paxos->promise_ticket = paxos_promise(env, paxos, paxos->ballot);
		paxos->role = CANDIDATE;
		paxos->leader = NO_PROCESS;
		paxos->supporters = 0;
		paxos->first = paxos->executed + 1;
		forget_found(env, paxos);
		env_observe(env, SAW_PROMISED, paxos->first, UINT64_MAX, paxos->ballot, NULL, 0);
	}
	paxos_await_leader(env);
	prepare_others(env, paxos);
}

/* ---- Phase 2 --------------------------------------------------------------------------------- */

struct accept *paxos_begin_accept(struct env *env, const struct multipaxos *paxos, process_id to)
{
	/* The ballot is durable, and the message promises nothing more, so it leaves at once. */
	struct accept *accept = env_send_after(env, 0, to, ACCEPT, 0);

	accept->ballot = paxos->ballot;
	accept->executed = paxos->executed;
	if (!(paxos->asked >> to & 1))
		env_sometimes(env, OTHERS_ASKED);
	return accept;
}

/* Sends the open slots in [from, end) that the acceptor has not accepted. */
static void ask(struct env *env, const struct multipaxos *paxos, process_id to, uint64_t from,
		uint64_t end)
{
	const struct multipaxos_options *options = paxos->pipelines ? env_options(env) : NULL;
	size_t batch = options ? (size_t)options->batch : BACKLOG_BATCH;
	struct accept *accept = NULL;

	for (uint64_t slot = from; slot < end; slot++) {
		const struct attempt *attempt = attempt_in(paxos, slot);
		struct value value;

		if (attempt->slot != slot || attempt->acceptors >> to & 1 ||
		    !(paxos_acceptors_of(paxos, slot) >> to & 1))
			continue;
		if (!accept || env_record_count(accept) == batch || env_buggify(env, TINY_BATCH))
			accept = paxos_begin_accept(env, paxos, to);
		paxos_vote_in(env, slot, &value);
		env_attach(env, accept, slot, paxos->ballot, value.command, value.size);
	}
	ORDEAL_ASSERT(env, !accept || env_record_count(accept) <= batch);
}

static struct resend_marker *marker_of(const struct multipaxos *paxos, process_id acceptor)
{
	return &paxos->markers[acceptor - paxos->members[0]];
}

/* Resends a proposal only after the acceptor has responded to a later message, as Raft does. A
 * timeout cannot tell a lost Accept from one that waits for a saturated link or disk, and copies
 * would lengthen that queue. The caller then sends the heartbeat that is the next marker. */
static void resend_lost(struct env *env, const struct multipaxos *paxos, process_id to)
{
	struct resend_marker *marker = marker_of(paxos, to);

	if (marker->in_flight && marker->end > paxos->executed + 1)
		return;
	ask(env, paxos, to, paxos->executed + 1, marker->end);
	*marker = (struct resend_marker){.sent = paxos_lease_clock(env),
					 .end = paxos->pipelines ? paxos_batching_unsent(paxos, to)
								 : paxos->next,
					 .in_flight = true};
}

/* The acceptor has accepted `slot`. If it lacks the oldest open slot, that is resent without
 * waiting for a heartbeat. Messages may merely be reordered, so it happens once per round trip. */
static void resend_hole(struct env *env, const struct multipaxos *paxos, process_id to,
			uint64_t slot)
{
	struct resend_marker *marker = marker_of(paxos, to);
	const uint64_t oldest = paxos->executed + 1;

	if (slot <= oldest || slot < marker->hole_end ||
	    attempt_in(paxos, oldest)->acceptors >> to & 1)
		return;
	ask(env, paxos, to, oldest, slot);
	marker->hole_end = paxos->next;
}

/* The leader is the first to accept; the others are asked by whoever called this. */
static void attempt(struct env *env, struct multipaxos *paxos, struct value value,
		    request_id request)
{
	uint64_t slot = paxos->next++;

	env_observe(env, SAW_PROPOSED, slot, paxos->ballot, 0, value.command, value.size);
	env_observe(env, SAW_ACCEPTED, slot, paxos->ballot, 0, value.command, value.size);
	*attempt_in(paxos,
		    slot) = (struct attempt){.slot = slot,
					     .request = request,
					     .vote = paxos_vote(env, slot, paxos->ballot, value)};
	if (BUG(env, ACCUMULATES_VOTES))
		attempt_in(paxos, slot)->acceptors = paxos->ballot_voters;
}

static void ask_all(struct env *env, const struct multipaxos *paxos, uint64_t from)
{
	if (paxos->pipelines) {
		paxos_batching_send(env, paxos);
		return;
	}
	for (uint64_t left = paxos->asked; left; left &= left - 1)
		ask(env, paxos, lowest(left), from, paxos->next);
}

static bool can_accept(struct env *env, const struct multipaxos *paxos, uint64_t set)
{
	return env_is_quorum(env, PHASE_2, paxos->acceptors.set, set) &&
	       env_is_quorum(env, PHASE_2, paxos->coming.set, set);
}

/* Whom to ask first: all, or one quorum, without those of whom it has heard nothing for longest. */
static void choose_asked(struct env *env, struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);
	uint64_t self = (uint64_t)1 << paxos->self, spared;

	paxos->asked = others(paxos);
	do {
		spared = 0;
		for (uint64_t left = options->thrifty ? paxos->asked : 0; left; left &= left - 1) {
			uint64_t one = left & -left;

			if ((!spared ||
			     paxos->answered[lowest(one)] < paxos->answered[lowest(spared)]) &&
			    can_accept(env, paxos, self | (paxos->asked & ~one)))
				spared = one;
		}
		paxos->asked &= ~spared;
	} while (spared);
}

/* A thrifty leader first sends to a minimal quorum, and any other leader to all acceptors. */
static void paxos_assert_thrifty(struct env *env, const struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);
	uint64_t quorum = paxos->asked | (uint64_t)1 << paxos->self;

	if (paxos->asked != others(paxos))
		ORDEAL_ASSERT(env, options->thrifty && can_accept(env, paxos, quorum));
	for (uint64_t left = options->thrifty ? paxos->asked : 0; left; left &= left - 1)
		ORDEAL_ASSERT(env, !can_accept(env, paxos, quorum & ~(left & -left)));
}

static bool window_open(const struct multipaxos *paxos)
{
	return paxos->next <= paxos->executed + paxos->window_size;
}

static bool may_propose(struct env *env, const struct multipaxos *paxos)
{
	return window_open(paxos) && paxos_has_promises(env, paxos, paxos->next);
}

/* And all slots before other acceptors are closed, so that these need not wait for clients. */
static bool all_found_proposed(const struct multipaxos *paxos)
{
	return paxos->next >= paxos->first + paxos->found_count &&
	       paxos->next >= paxos->coming.from;
}

/* What phase 1 has found, as the window allows: the highest vote in each slot, or a no-op. */
static void propose_found(struct env *env, struct multipaxos *paxos)
{
	/* A handler may record only a limited number of effects, so a large window fills in steps.
	 */
	enum { OUTSTANDING_MAX = 2048 };
	uint64_t from = paxos->next;

	while (!all_found_proposed(paxos) && may_propose(env, paxos) &&
	       paxos->next <= paxos->executed + OUTSTANDING_MAX) {
		uint64_t place = paxos->next - paxos->first;
		struct found found = {0};

		if (place < paxos->found_count) {
			found = paxos->found[place];
			env_sometimes(env, found.ballot ? VALUE_FOUND : HOLE_FILLED);
		}
		if (!found.ballot && BUG(env, SKIPS_HOLES))
			paxos->next++;
		else
			attempt(env, paxos, (struct value){found.command, found.size}, 0);
	}
	ask_all(env, paxos, from);
}

static void continue_execution(struct env *env, void *state, void *argument);

/* Slots are chosen in any order, and executed in slot order, one batch per handler. */
static void execute_chosen(struct env *env, struct multipaxos *paxos)
{
	uint64_t change = paxos->coming.from, start = paxos->executed;

	for (;;) {
		uint64_t slot = paxos->executed + 1;

		if (slot > start + BACKLOG_BATCH ||
		    (slot > start + 2 && env_buggify(env, SHORT_EXECUTION))) {
			env_later(env, continue_execution, NULL);
			break;
		}
		if (is_chosen(env, paxos, slot))
			paxos_execute_next(env, paxos);
		else if (BUG(env, EXECUTES_PAST_HOLE) && is_chosen(env, paxos, slot + 1))
			paxos->executed++;
		else
			break;
	}
	if (paxos->coming.from != change) {
		choose_asked(env, paxos);
		prepare_others(env, paxos);
	}
	if (!all_found_proposed(paxos))
		propose_found(env, paxos);
}

static void continue_execution(struct env *env, void *state, void *argument)
{
	struct multipaxos *paxos = state;

	(void)argument;
	if (paxos->role == LEADER)
		execute_chosen(env, paxos);
}

static void accepted_by(struct env *env, struct multipaxos *paxos, process_id acceptor,
			uint64_t slot)
{
	struct attempt *attempt = attempt_in(paxos, slot);

	if (attempt->slot != slot)
		return; /* it is executed */
	attempt->acceptors |= (uint64_t)1 << acceptor;
	if (BUG(env, ACCUMULATES_VOTES))
		paxos->ballot_voters |= (uint64_t)1 << acceptor;
	if (slot > paxos->executed + 1 && is_chosen(env, paxos, slot))
		env_sometimes(env, CHOSEN_OUT_OF_ORDER);
}

/* ---- Phase 1 ends ---------------------------------------------------------------------------- */

static struct found *found_in(struct env *env, struct multipaxos *paxos, uint64_t slot)
{
	uint64_t place = slot - paxos->first;

	if (place >= paxos->found_capacity) {
		paxos->found_capacity = 2 * place + 16;
		paxos->found = env_realloc(env, paxos->found,
					   paxos->found_capacity * sizeof(*paxos->found));
	}
	while (paxos->found_count <= place)
		paxos->found[paxos->found_count++] = (struct found){0};
	return &paxos->found[place];
}

/* PMS, P2c: of each slot the highest-numbered proposal counts. */
static void find(struct env *env, struct multipaxos *paxos, uint64_t slot, ballot_t ballot,
		 struct value value)
{
	struct found *found = found_in(env, paxos, slot);

	if (ballot <= found->ballot)
		return;
	env_free(env, found->command);
	*found = (struct found){ballot, env_alloc(env, value.size), value.size};
	if (value.size)
		memcpy(found->command, value.command, value.size);
}

/* Of a bug: it begins again what it was asked for when it led before. */
static void find_again(struct env *env, struct multipaxos *paxos)
{
	for (uint64_t i = 0; i <= paxos->window_mask; i++) {
		const struct attempt *attempt = &paxos->window[i];
		struct value value;

		if (!attempt->request || attempt->slot <= paxos->executed)
			continue;
		paxos_vote_in(env, attempt->slot, &value);
		find(env, paxos, paxos->first + paxos->found_count, paxos->ballot, value);
		struct command_head *head = paxos->found[paxos->found_count - 1].command;

		if (head)
			head->session = 0; /* in its own name, and no client's */
	}
}

/* For a planted bug: the shift that aligns the last slot of a promise with the last slot that the
 * candidate knows, from its own votes or from earlier promises. It is 0 unless the promise is
 * shorter. */
static uint64_t misalignment(struct env *env, const struct multipaxos *paxos, const void *promise)
{
	struct record_view record = {0};
	uint64_t known = paxos->first + paxos->found_count - 1, reported = 0;

	while (env_cell_next(env, known + 1) != UINT64_MAX)
		known = env_cell_next(env, known + 1);
	while (env_next_record(promise, &record))
		reported = record.index;
	return known > reported ? known - reported : 0;
}

/* Starts a period in which the disks of a quorum must complete writes. */
static void watch_disks(struct env *env)
{
	const struct multipaxos_options *options = env_options(env);
	const nanoseconds period = check_quorum_disk_period(options->election_timeout[1],
							    options->check_quorum_period);

	env_arm(env, ELECTION, 0, period, period);
}

static void lead(struct env *env, struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);

	for (uint64_t slot = env_cell_next(env, paxos->executed + 1); slot != UINT64_MAX;
	     slot = env_cell_next(env, slot + 1)) {
		struct value value;
		ballot_t ballot = paxos_vote_in(env, slot, &value);

		find(env, paxos, slot, ballot, value);
	}
	if (BUG(env, FORGETS_FOUND))
		forget_found(env, paxos);
	if (BUG(env, PROPOSES_AGAIN))
		find_again(env, paxos);
	paxos->role = LEADER;
	paxos->leader = paxos->self;
	paxos->writing = paxos->supporters | (uint64_t)1 << paxos->self;
	paxos->contact = (struct quorum_contact){0};
	paxos->ballot_voters = 0;
	paxos->elected = env_now(env);
	paxos->next = paxos->executed + 1;
	if (paxos->pipelines)
		paxos_batching_reset(paxos);
	memset(paxos->markers, 0, paxos->member_count * sizeof(*paxos->markers));
	memset(paxos->answered, 0, sizeof(paxos->answered));
	choose_asked(env, paxos);
	paxos_assert_thrifty(env, paxos);
	memset(paxos->window, 0, (paxos->window_mask + 1) * sizeof(*paxos->window));
	env_observe(env, SAW_LEADER_ELECTED, paxos->ballot, 0, 0, NULL, 0);
	env_arm(env, BEAT, 0, options->heartbeat, options->heartbeat);
	watch_disks(env);
	propose_found(env, paxos);
}

static void promised_by(struct env *env, struct multipaxos *paxos, process_id acceptor)
{
	ORDEAL_ASSERT(env, paxos->role != FOLLOWER);
	ORDEAL_ASSERT(env, paxos->ballot == paxos->promised);
	paxos->supporters |= (uint64_t)1 << acceptor;
	if (paxos->role == LEADER)
		propose_found(env, paxos);
	else if (paxos_has_promises(env, paxos, paxos->executed + 1))
		lead(env, paxos);
}

void paxos_leader_durable(struct env *env, struct multipaxos *paxos, ticket_t ticket)
{
	if (paxos->role == CANDIDATE && ticket >= paxos->promise_ticket) {
		promised_by(env, paxos, paxos->self);
	} else if (paxos->role == LEADER) {
		paxos->writing |= (uint64_t)1 << paxos->self;
		for (uint64_t slot = paxos->executed + 1; slot < paxos->next; slot++)
			if (attempt_in(paxos, slot)->vote <= ticket)
				accepted_by(env, paxos, paxos->self, slot);
		execute_chosen(env, paxos);
	}
}

/* Nothing is chosen that its own state does not show (PML 5.2). */
static void read_at_once(struct env *env, const struct multipaxos *paxos,
			 const struct request *request)
{
	size_t size;
	const void *answer = env_query(env, request->command, request->size, &size);

	env_sometimes(env, READ_BY_LEASE);
	paxos_report_lease(env, paxos);
	env_observe(env, SAW_READ_SERVED, request->id, paxos->executed, 0, NULL, 0);
	env_reply_after(env, 0, request->id, answer, size);
}

/* Its client has asked again, and one answer is enough. */
static bool is_asked_again(const struct multipaxos *paxos, request_id request)
{
	for (uint64_t slot = paxos->executed + 1; slot < paxos->next; slot++)
		if (attempt_in(paxos, slot)->request == request)
			return true;
	return false;
}

static bool is_served(const struct multipaxos *paxos, enum request_kind kind)
{
	if (kind == REQUEST_VOTERS)
		return !paxos_is_changing(paxos); /* one at a time */
	return kind <= REQUEST_SESSION;
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void paxos_on_request(struct env *env, void *state, const struct request *request)
{
	struct multipaxos *paxos = state;
	bool known = paxos->leader != NO_PROCESS;

	if (paxos->role != LEADER) {
		env_redirect(env, request->id, known ? paxos->leader : paxos->self);
	} else if (!is_served(paxos, request->kind)) {
		env_refuse(env, request->id);
	} else if (request->kind == REQUEST_READ && paxos_may_read(env, paxos) &&
		   !env_buggify(env, EXPIRE_LEASE)) {
		read_at_once(env, paxos, request);
	} else if (is_asked_again(paxos, request->id)) {
		return;
	} else if (!all_found_proposed(paxos) || !may_propose(env, paxos) ||
		   env_buggify(env, LEADER_BUSY)) {
		if (!window_open(paxos))
			env_sometimes(env, WINDOW_FULL);
		env_redirect(env, request->id, paxos->self); /* not now */
	} else {
		uint64_t slot = paxos->next;
		struct change change;

		attempt(env, paxos, paxos_command_of(request, &change), request->id);
		ask_all(env, paxos, slot);
	}
}

void paxos_on_promise(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct promise *promise = body;
	struct multipaxos *paxos = state;
	struct record_view record = {0};

	(void)count;
	if (paxos->role == FOLLOWER || promise->ballot != paxos->ballot)
		return;
	if (paxos->role == LEADER) {
		if (paxos_has_promises(env, paxos, paxos->coming.from))
			return;
		if (paxos->next >= paxos->first + paxos->found_count) {
			forget_found(env, paxos); /* it is proposed */
			paxos->first = paxos->next;
		}
	}
	uint64_t shift = BUG(env, MISALIGNS_PROMISES) ? misalignment(env, paxos, body) : 0;

	while (env_next_record(body, &record)) {
		uint64_t slot = BUG(env, MISALIGNS_PROMISES) ? record.index + shift : record.index;

		if (record.index >= paxos->first)
			find(env, paxos, slot, record.term,
			     (struct value){record.command, record.size});
	}
	promised_by(env, paxos, from);
}

void paxos_on_accepted(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	const struct accepted *accepted = body;
	const struct accepted_slot *slot = (const struct accepted_slot *)(accepted + 1);
	struct multipaxos *paxos = state;

	if (paxos->role != LEADER || accepted->ballot != paxos->ballot)
		return;
	struct resend_marker *marker = marker_of(paxos, from);

	/* A response to a heartbeat has no time if it grants no lease. */
	if (count ? slot[0].slot >= marker->end : !accepted->sent || accepted->sent >= marker->sent)
		marker->in_flight = false;
	paxos->writing |= (uint64_t)1 << from;
	paxos->contact.heard |= (uint64_t)1 << from;
	if (accepted->sent > paxos->answered[from])
		paxos->answered[from] = BUG(env, COUNTS_FROM_ANSWER) ? env_now(env)
								     : accepted->sent;
	for (size_t i = 0; i < count; i++)
		accepted_by(env, paxos, from, slot[i].slot);
	execute_chosen(env, paxos);
	if (count && ((const struct multipaxos_options *)env_options(env))->fast_resend)
		resend_hole(env, paxos, from, slot[0].slot);
	if (paxos->pipelines && count) {
		paxos_batching_release(paxos, from, slot[count - 1].slot);
		paxos_batching_send(env, paxos);
	}
}

void paxos_on_keep_alive(struct env *env, void *state, process_id from, const void *body,
			 size_t count)
{
	const struct keep_alive *keep_alive = body;
	struct multipaxos *paxos = state;

	(void)env, (void)count;
	if (paxos->role == LEADER && keep_alive->ballot == paxos->ballot)
		paxos->contact.heard |= (uint64_t)1 << from;
}

/*
 * Who leads is refused where somebody has promised more. If nobody leads there, that is the ballot
 * of a candidate in vain, as whoever was cut off brings along: then it outbids him, without waiting
 * for anybody's patience to end. But not who was elected just now: two of them would go on for
 * ever.
 */
void paxos_on_nack(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct multipaxos_options *options = env_options(env);
	const struct nack *nack = body;
	struct multipaxos *paxos = state;

	(void)from, (void)count;
	if (nack->promised > paxos->heard_of)
		paxos->heard_of = nack->promised;
	if (paxos->role == LEADER && nack->promised > paxos->ballot) {
		paxos_step_down(env, paxos);
		if (nack->led || env_now(env) < paxos->elected + options->election_timeout[1])
			paxos_await_leader(env);
		else
			campaign(env, paxos);
	}
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

/* It may have missed that it is an acceptor now, and no leader may be left to tell it. */
static void ask_around(struct env *env, const struct multipaxos *paxos)
{
	for (unsigned i = 0; i < paxos->member_count; i++)
		if (paxos->members[i] != paxos->self)
			paxos_ask_for_more(env, paxos, paxos->members[i]);
}

/* Like any acceptor, the leader counts as responsive only while its disk completes writes. Returns
 * true if it must show that in the next period: its vote in the oldest open slot is not durable,
 * and the other acceptors could form a quorum without it. */
static bool awaits_own_vote(struct env *env, const struct multipaxos *paxos)
{
	uint64_t self = (uint64_t)1 << paxos->self, slot = paxos->executed + 1;

	return slot < paxos->next && !(attempt_in(paxos, slot)->acceptors & self) &&
	       env_is_quorum(env, PHASE_2, paxos->acceptors.set, paxos->acceptors.set & ~self);
}

/* A follower or a candidate starts phase 1, unless it only learns or is bound by a lease. A leader
 * steps down if no quorum has shown working disks since the previous call. */
void paxos_on_election(struct env *env, void *state, uint64_t key)
{
	struct multipaxos *paxos = state;

	(void)key;
	if (paxos->role != LEADER &&
	    (!paxos_is_acceptor(paxos, paxos->self) || paxos->only_learns ||
	     (paxos_is_bound(env, paxos, paxos->self) && !BUG(env, CAMPAIGNS_WHEN_BOUND)))) {
		if (!paxos_is_acceptor(paxos, paxos->self) && !BUG(env, ANNOUNCES_CHANGE_ONCE))
			ask_around(env, paxos);
		paxos_await_leader(env);
	} else if (paxos->role != LEADER) {
		campaign(env, paxos);
	} else if (env_is_quorum(env, PHASE_2, paxos->acceptors.set, paxos->writing)) {
		paxos->writing = awaits_own_vote(env, paxos) ? 0 : (uint64_t)1 << paxos->self;
		watch_disks(env);
	} else {
		paxos_step_down(env, paxos);
		paxos_await_leader(env);
	}
}

/* CheckQuorum: see protocols/common/check_quorum.h. */
static bool has_lost_quorum(struct env *env, struct multipaxos *paxos)
{
	const struct multipaxos_options *options = env_options(env);
	const bool is_quorum = env_is_quorum(env, PHASE_2, paxos->acceptors.set,
					     paxos->contact.heard | (uint64_t)1 << paxos->self);

	return quorum_contact_lost(&paxos->contact, is_quorum, options->heartbeat,
				   options->election_timeout[1], options->check_quorum_period);
}

/* Sends each member its lost proposals and a heartbeat. */
void paxos_on_beat(struct env *env, void *state, uint64_t key)
{
	const struct multipaxos_options *options = env_options(env);
	struct multipaxos *paxos = state;

	(void)key;
	if (env_buggify(env, STEP_DOWN) || has_lost_quorum(env, paxos)) {
		paxos_follow(env, paxos, NO_PROCESS);
		return;
	}
	paxos_grant(env, paxos, paxos->self);
	choose_asked(env, paxos);
	if (!paxos_has_promises(env, paxos, paxos->coming.from))
		prepare_others(env, paxos);
	for (unsigned i = 0; i < paxos->member_count; i++) {
		if (paxos->members[i] == paxos->self)
			continue;
		resend_lost(env, paxos, paxos->members[i]);
		struct heartbeat *heartbeat = env_send_after(env, 0, paxos->members[i], HEARTBEAT,
							     0);

		heartbeat->ballot = paxos->ballot;
		heartbeat->executed = paxos->executed;
		heartbeat->sent = paxos_lease_clock(env);
		/* Executed slots are not resent, so a lost Accept for them is never acknowledged.
		 */
		if (paxos->pipelines)
			paxos_batching_release(paxos, paxos->members[i], paxos->executed);
	}
	if (paxos->pipelines)
		paxos_batching_send(env, paxos);
	env_arm(env, BEAT, 0, options->heartbeat, options->heartbeat);
}

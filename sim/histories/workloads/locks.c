/*
 * The checker of the workload `locks`. It applies the rules of the monitors sim/check/monitors/
 * sessions.c and tokens.c, under their names, to the clients' history. Those monitors know when a
 * server renews or ends a lease. A history only bounds these times, by invocations and responses.
 *
 * Each acquire has a unique owner. Its *hold* is known after the first response that shows this
 * owner, and has ended after the first response that shows otherwise to a later invocation. One
 * pass over the events finds both points. A second pass orders the holds of each lock, as Gibbons
 * and Korach order the zones of a register with unique values, so no search is needed.
 * sim/docs/reference/server-clients.md states the model.
 */
#include "sim/histories/workloads/internal.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/histories/record_fields.h"
#include "sim/histories/workloads/time_unit.h"

enum { ACQUIRE, RENEW, RELEASE, READ };
enum { LOCKS_MAX = 1024, NS_PER_MS = 1000000, TTL_MS_MAX = 86400000 };
/* The rates of a server's clock, in percent. A history does not show `clocks.drift`, which is at
 * most 10%. Together with faults, the drift is at most 90%. */
enum { SLOWEST_RATE = 90, FASTEST_RATE = 110, FASTEST_FAULTY_RATE = 190 };
/* A stable cluster ends a lease within this many TTLs, milliseconds and response times. */
enum { EXPIRY_TTLS = 2, EXPIRY_MS = 1000, EXPIRY_LATENCIES = 4 };
#define TIME_MAX (INT64_MAX / 2) /* The year 2116. It keeps sums of times in range. */

struct hold {
	const struct recorded_call *acquire, *known, *ended;
	const struct recorded_call *renewed; /* The latest acquire or renewal that has succeeded. */
	const struct recorded_call *promised; /* The one that set `valid_until`. */
	const struct recorded_call *shown; /* The last invoked one that shows it before `ended`. */
	const struct hold
		*floor; /* Of those that must precede it, the one with the highest token. */
	struct hold *next_open;
	struct hold *fallback; /* If its acquire has no result: the client's hold until then. */
	struct hold *oldest;   /* The last of its fallbacks, or itself. */
	int64_t lock, owner, token, ttl_ms;
	bool granted;        /* Its acquire has succeeded. */
	int64_t valid_until; /* The lease certainly lasts until this time, unless it is released. */
	int64_t confirmed_until;  /* The same, by the responses so far. */
	uint32_t confirmed_since; /* The position since which those have left no lapse. */
	int64_t released_at; /* The invocation of the first release that may have taken effect. */
	int64_t touched_at;  /* No request with a known outcome restarts its TTL after this time. */
	/* Each request without a result may restart its TTL once, at any time. Those that name no
	 * owner are counted in `oldest`, which had counted `unnamed_before` at this acquire. */
	uint32_t unknown_requests, unnamed_requests, unnamed_before;
};

struct lock {
	struct hold *open;   /* The holds that are known and have not ended. */
	struct hold **known; /* In the order in which they became known. */
	uint32_t known_count;
	struct names tokens;
	struct hold **by_token;
};

/* The current period without faults, failed operations and elections. */
struct stability {
	unsigned faults;    /* Active ones. */
	uint32_t disturbed; /* The position of the latest event that ended a period. */
	uint32_t jumped;    /* The position after the latest jump of a clock. */
	const struct recorded_call *since; /* Its first read, or NULL. */
	int64_t slowest;                   /* The longest response time in it. */
};

struct locks_check {
	struct workload_check *check;
	struct names owners, clients;
	struct hold *holds;      /* By the owner's number in `owners`. */
	struct hold **of_client; /* By the number in `clients`: the latest hold that it may have. */
	int64_t *expiries;       /* By call: the earliest end of the TTL that it has started. */
	struct lock locks[LOCKS_MAX];
	struct stability stability;
	uint32_t past_faults; /* The number of faults before the latest acquire or renewal. */
	int past_drifts;      /* The clock drifts that are active after those. */
	int64_t longest_ttl_ms;
	const struct hold *remaining; /* It is in the latest final read, and may still expire. */
	uint64_t answered, granted;   /* Acquires. */
	uint64_t renewals, released, expired;
};

/* ---- Reading the operations ------------------------------------------------------------------ */

static bool number_in(const struct datum *map, const char *name, int64_t least, int64_t most,
		      int64_t *number)
{
	const struct datum *member = record_member(map, name);

	if (!member || member->kind != DATUM_NUMBER)
		return false;
	*number = member->number;
	return *number >= least && *number <= most;
}

/* Returns NULL if no acquire has this owner. */
static struct hold *hold_of(const struct locks_check *state, const struct datum *owner)
{
	uint32_t number = owner ? names_find(&state->owners, owner) : 0;

	assert(state->holds);
	return number ? &state->holds[number] : NULL;
}

/* Returns the hold that a renewal or a release names, or NULL. */
static struct hold *target_of(const struct locks_check *state, const struct recorded_call *call)
{
	const struct datum *owner = record_member(&call->asked, "owner");

	return hold_of(state, owner ? owner : record_member(&call->told, "owner"));
}

static bool read_acquire(struct locks_check *state, const struct recorded_call *call)
{
	const struct datum *owner = record_member(&call->asked, "owner");
	const struct datum *holder = record_member(&call->told, "holder");
	struct hold hold = {.acquire = call, .renewed = call, .released_at = INT64_MAX};

	if (!number_in(&call->asked, "lock", 0, LOCKS_MAX - 1, &hold.lock) ||
	    !number_in(&call->asked, "owner", INT64_MIN, INT64_MAX, &hold.owner) ||
	    !number_in(&call->asked, "ttl", 1, TTL_MS_MAX, &hold.ttl_ms) || hold_of(state, owner))
		return workload_malformed(state->check, call, false,
					  "an acquire needs a \"lock\" from 0 to 1023, a unique "
					  "integer \"owner\", and a \"ttl\" in milliseconds");
	hold.granted = call->answer == ANSWER_OK && holder && datum_equal(holder, owner);
	if (call->answer == ANSWER_OK && (!holder || holder->kind != DATUM_NUMBER))
		return workload_malformed(state->check, call, true,
					  "the result of an acquire needs an integer \"holder\"");
	if (hold.granted && (!number_in(&call->told, "token", INT64_MIN, INT64_MAX, &hold.token) ||
			     !number_in(&call->told, "ttl", 1, TTL_MS_MAX, &hold.ttl_ms)))
		return workload_malformed(
			state->check, call, true,
			"a granted lock needs an integer \"token\", and a \"ttl\" "
			"in milliseconds");
	if (hold.granted && hold.ttl_ms > state->longest_ttl_ms)
		state->longest_ttl_ms = hold.ttl_ms;
	state->holds[names_of(&state->owners, owner)] = hold;
	return true;
}

static bool contradicts(const struct datum *map, const char *name, int64_t expected)
{
	int64_t number;

	return record_member(map, name) && !number_in(map, name, expected, expected, &number);
}

/* Only in Ordeal's histories does a success without an owner mean that nothing was sent. */
static bool read_update(struct locks_check *state, const struct recorded_call *call)
{
	const struct hold *hold = target_of(state, call);
	const struct datum *held = record_member(&call->told, "held");
	const bool is_ok = call->answer == ANSWER_OK;

	if (hold ? contradicts(&call->asked, "lock", hold->lock) ||
			    contradicts(&call->told, "owner", hold->owner)
		 : call->asked.kind != DATUM_NIL ||
			    (is_ok && (call->told.kind != DATUM_NIL ||
				       !state->check->recording->fields.is_simulated)))
		return workload_malformed(
			state->check, call, false,
			"the argument needs the \"lock\" and \"owner\" of an earlier acquire");
	return !is_ok || !hold ||
	       (held && (held->kind == DATUM_TRUE || held->kind == DATUM_FALSE)) ||
	       workload_malformed(
		       state->check, call, true,
		       "the result needs a boolean \"held\": whether the owner had the lock");
}

static bool is_time(int64_t time)
{
	return time >= 0 && time <= TIME_MAX;
}

/* A renewal or release by a client without a lease is a read. */
static unsigned operation_of(const struct locks_check *state, const struct recorded_call *call)
{
	const unsigned operation = workload_operation(state->check, call);
	const bool reads = call->answer == ANSWER_OK && record_member(&call->told, "holders") &&
			   !record_member(&call->told, "held");

	return operation != ACQUIRE && reads ? READ : operation;
}

static bool read_call(struct locks_check *state, const struct recorded_call *call)
{
	const unsigned operation = operation_of(state, call);
	const struct datum *holders = record_member(&call->told, "holders");

	if (!is_time(call->invoked_time) ||
	    (call->answer == ANSWER_OK && !is_time(call->returned_time)))
		return workload_malformed(state->check, call, is_time(call->invoked_time),
					  "each event needs a \"time\" from 0 to 2^62 nanoseconds");
	if (operation == ACQUIRE)
		return read_acquire(state, call);
	if (operation != READ)
		return read_update(state, call);
	return call->answer != ANSWER_OK ||
	       (holders && holders->kind == DATUM_LIST && holders->size <= LOCKS_MAX) ||
	       workload_malformed(
		       state->check, call, true,
		       "the result of a read needs \"holders\": an owner or null for each lock");
}

static struct hold **client_slot(struct locks_check *state, const struct recorded_call *call)
{
	const struct datum client = {.kind = DATUM_NUMBER,
				     .number = call->client ? call->client : call->process};

	return &state->of_client[names_of(&state->clients, &client)];
}

static bool says_held(const struct recorded_call *call)
{
	const struct datum *held = record_member(&call->told, "held");

	return call->answer == ANSWER_OK && held && held->kind == DATUM_TRUE;
}

/* ---- The time of a lease --------------------------------------------------------------------- */

/* Returns the nanoseconds in which a clock at `rate` percent advances by `ms`. */
static int64_t lease_time(int64_t ms, int rate)
{
	return ms * NS_PER_MS * 100 / rate;
}

/* Returns the earliest time at which a server may end a lease whose TTL began after `start`. */
static int64_t earliest_expiry(struct locks_check *state, int64_t start, int64_t ttl_ms)
{
	const struct recording *recording = state->check->recording;
	int64_t end = start + lease_time(ttl_ms, FASTEST_RATE);
	const int64_t faulty_end = start + lease_time(ttl_ms, FASTEST_FAULTY_RATE);

	if (state->past_faults && recording->disturbances[state->past_faults - 1].time >= start) {
		state->past_faults = 0; /* The times contradict the order of the file. */
		state->past_drifts = 0;
	}
	int drifts = state->past_drifts; /* Those that may be active between `start` and `end`. */

	for (uint32_t i = state->past_faults; i < recording->disturbance_count; i++) {
		const struct disturbance *fault = &recording->disturbances[i];

		if (fault->time > end)
			break;
		if (datum_says(&fault->name, "clock_jump") && fault->time >= start)
			end = fault->time;
		else if (datum_says(&fault->name, "clock_drift"))
			drifts += !datum_says(&fault->phase, "end") ? 1 : -(fault->time < start);
		if (i == state->past_faults && fault->time < start) {
			state->past_faults++;
			state->past_drifts = drifts;
		}
	}
	return drifts > 0 ? lesser(end, faulty_end) : end;
}

/* The TTL of a successful acquire or renewal begins between its invocation and its response. */
static void extend(struct locks_check *state, struct hold *hold, const struct recorded_call *call)
{
	int64_t until = earliest_expiry(state, call->invoked_time, hold->ttl_ms);

	state->expiries[call - state->check->recording->calls] = hold->granted ? until : 0;
	hold->renewed = call;
	hold->touched_at = greater(hold->touched_at, call->returned_time);
	if (hold->granted && !hold->ended && until > hold->valid_until) {
		hold->valid_until = until;
		hold->promised = call;
	}
}

static int64_t valid_until(const struct hold *hold)
{
	return lesser(hold->valid_until, hold->released_at);
}

/* Reports `call` if it has shown that a lease was over while it had to be valid. */
static void check_validity(struct locks_check *state, const struct hold *hold,
			   const struct recorded_call *call, enum workload_anomaly anomaly)
{
	const int64_t left = valid_until(hold) - call->returned_time;
	struct workload_violation *violation;

	if (left <= 0 ||
	    !(violation = workload_report(state->check, anomaly, call, hold->promised)))
		return;
	workload_describe(violation,
			  "%s lock %" PRId64 " while the lease of owner %" PRId64
			  " had at least %" PRId64 " ms left after the %s on line %u",
			  anomaly == WORKLOAD_LEASES_OVERLAP    ? "another owner acquired"
			  : anomaly == WORKLOAD_RENEWAL_REFUSED ? "the server refused to renew"
			  : anomaly == WORKLOAD_RELEASE_REFUSED ? "the server refused to release"
								: "the holder lost",
			  hold->lock, hold->owner,
			  (hold->valid_until - call->returned_time) / NS_PER_MS,
			  hold->promised == hold->acquire ? "acquire" : "renewal",
			  hold->promised->returned_line);
}

/* Reports a hold that a read shows although the cluster has had time to end it. */
static void check_expiry(struct locks_check *state, const struct hold *hold,
			 const struct recorded_call *read)
{
	const struct stability *stability = &state->stability;
	/* The server chooses the TTL, and an acquire without a response does not show it. */
	const int64_t ttl_ms = hold->granted ? hold->ttl_ms
					     : greater(hold->ttl_ms, state->longest_ttl_ms);
	const int64_t limit = lease_time(EXPIRY_TTLS * ttl_ms + EXPIRY_MS, SLOWEST_RATE) +
			      EXPIRY_LATENCIES *
				      lesser(stability->slowest, TIME_MAX / EXPIRY_LATENCIES);
	struct workload_violation *violation;

	if (stability->jumped > hold->renewed->invoked)
		return;
	if (read->final)
		state->remaining = hold;
	if (!stability->since)
		return;
	const int64_t idle = read->invoked_time -
			     greater(hold->touched_at, stability->since->returned_time);
	const int64_t restarts = hold->unknown_requests + hold->oldest->unnamed_requests -
				 hold->unnamed_before;

	if (idle / (restarts + 1) > limit &&
	    (violation = workload_report(state->check, WORKLOAD_NEVER_ENDS, read, hold->renewed)))
		workload_describe(violation,
				  "owner %" PRId64 " still held lock %" PRId64 " after %" PRId64
				  " ms without a renewal in a stable cluster; its TTL is %" PRId64
				  " ms",
				  hold->owner, hold->lock, idle / NS_PER_MS, ttl_ms);
}

/* ---- Observations ---------------------------------------------------------------------------- */

static void report_after_end(struct locks_check *state, const struct hold *hold,
			     const struct recorded_call *call)
{
	const unsigned operation = operation_of(state, call);
	const enum workload_anomaly anomaly = operation == RENEW || operation == RELEASE
						      ? WORKLOAD_RESURRECTED
						      : WORKLOAD_OUTLIVES_SESSION;
	struct workload_violation *violation;

	if (hold->ended && hold->ended->returned < call->invoked &&
	    (violation = workload_report(state->check, anomaly, call, hold->ended)))
		workload_describe(violation,
				  "owner %" PRId64 " %s lock %" PRId64
				  ", although its hold had ended by line %u",
				  hold->owner,
				  operation == RENEW     ? "renewed its lease of"
				  : operation == RELEASE ? "released"
							 : "held",
				  hold->lock, hold->ended->returned_line);
}

/* Returns the hold that a response shows on a lock, or NULL if it is free or cannot be held so. */
static struct hold *shown_hold(struct locks_check *state, const struct recorded_call *call,
			       int64_t lock, const struct datum *owner)
{
	struct hold *hold = hold_of(state, owner);
	struct workload_violation *violation;

	if (owner->kind == DATUM_NIL)
		return NULL;
	if (hold && hold->lock == lock && hold->acquire->invoked < call->returned &&
	    (hold->granted || hold->acquire->answer == ANSWER_UNKNOWN))
		return hold;
	if ((violation = workload_report(state->check, WORKLOAD_UNEXPECTED_HOLDER, call,
					 hold ? hold->acquire : NULL)))
		workload_describe(violation,
				  "owner %s held lock %" PRId64 ", which it had not acquired",
				  workload_text_of(owner).text, lock);
	return NULL;
}

/* Records that the hold existed at some time within `call`. */
static void note_shown(struct locks_check *state, struct hold *hold,
		       const struct recorded_call *call)
{
	struct lock *lock = &state->locks[hold->lock];

	if (call->returned_time >= hold->confirmed_until)
		hold->confirmed_since = call->returned;
	if (!hold->known) {
		hold->known = hold->shown = call;
		hold->confirmed_until =
			state->expiries[hold->acquire - state->check->recording->calls];
		hold->touched_at = greater(hold->touched_at, call->returned_time);
		hold->next_open = lock->open;
		lock->known = array_reserve(lock->known, lock->known_count, 1,
					    sizeof(struct hold *));
		lock->open = lock->known[lock->known_count++] = hold;
	}
	hold->confirmed_until = greater(hold->confirmed_until,
					state->expiries[call - state->check->recording->calls]);
	if (hold->ended && hold->ended->returned < call->invoked)
		report_after_end(state, hold, call);
	else if (call->invoked > hold->shown->invoked)
		hold->shown = call;
}

/* Takes in the holder of one lock at some time within `call`, and returns its hold or NULL. */
static struct hold *observe(struct locks_check *state, const struct recorded_call *call,
			    int64_t lock, const struct datum *owner)
{
	struct hold *shown = shown_hold(state, call, lock, owner);
	struct hold **link = &state->locks[lock].open;

	for (struct hold *hold; (hold = *link);) {
		const bool follows = hold->known->returned < call->invoked;

		state->check->finding->comparisons += follows;
		if (!hold->ended && follows && hold != shown) {
			hold->ended = call;
			state->expired += hold->released_at > call->returned_time;
		}
		if (hold->ended)
			*link = hold->next_open;
		else
			link = &hold->next_open;
	}
	if (shown)
		note_shown(state, shown, call);
	return shown;
}

static void report_token(struct locks_check *state, const struct hold *hold,
			 const struct hold *other)
{
	struct workload_violation *violation = workload_report(
		state->check,
		hold->token == other->token ? WORKLOAD_TOKEN_REUSED : WORKLOAD_TOKEN_DECREASED,
		hold->acquire, other->acquire);

	if (violation)
		workload_describe(violation,
				  "lock %" PRId64 " was granted with the token %" PRId64
				  ", and on line %u with the token %" PRId64,
				  hold->lock, hold->token, other->acquire->returned_line,
				  other->token);
}

static void check_token_is_new(struct locks_check *state, struct hold *hold)
{
	struct lock *lock = &state->locks[hold->lock];
	const uint32_t count = lock->tokens.count;
	const uint32_t number = names_of(&lock->tokens,
					 record_member(&hold->acquire->told, "token"));

	state->check->finding->comparisons += count > 0;
	if (number <= count) {
		report_token(state, hold, lock->by_token[number - 1]);
		return;
	}
	lock->by_token = array_reserve(lock->by_token, count, 1, sizeof(struct hold *));
	lock->by_token[count] = hold;
}

/* ---- Events ---------------------------------------------------------------------------------- */

static void disturb(struct stability *stability, uint32_t position)
{
	stability->disturbed = position;
	stability->since = NULL;
}

static void on_fault(struct stability *stability, const struct disturbance *fault)
{
	disturb(stability, fault->at);
	if (datum_says(&fault->name, "clock_jump"))
		stability->jumped = fault->at + 1;
	if (datum_says(&fault->phase, "begin"))
		stability->faults++;
	else if (datum_says(&fault->phase, "end") && stability->faults)
		stability->faults--;
}

static void on_acquiring(struct locks_check *state, const struct recorded_call *call)
{
	struct hold *hold = hold_of(state, record_member(&call->asked, "owner"));
	struct hold **latest = client_slot(state, call);

	if (hold->granted)
		extend(state, hold, call);
	if (call->answer == ANSWER_UNKNOWN)
		hold->fallback = *latest;
	hold->oldest = hold->fallback ? hold->fallback->oldest : hold;
	hold->unnamed_before = hold->oldest->unnamed_requests;
	if (call->answer == ANSWER_UNKNOWN || hold->granted)
		*latest = hold;
}

/* Even a renewal or a release that fails may first resume a session, and so restart its TTL. */
static void on_updating(struct locks_check *state, const struct recorded_call *call,
			struct hold *hold)
{
	const bool releases = operation_of(state, call) == RELEASE;

	hold->unknown_requests += call->answer != ANSWER_OK;
	if (releases && (call->answer == ANSWER_UNKNOWN || says_held(call)))
		hold->released_at = lesser(hold->released_at, call->invoked_time);
	if (says_held(call) && releases)
		hold->touched_at = greater(hold->touched_at, call->returned_time);
	else if (says_held(call))
		extend(state, hold, call);
}

/* A request without an owner or a result may be for the client's latest hold or any fallback. Only
 * the first release of a hold matters, so a release removes the links that it follows. */
static void on_unnamed_update(struct locks_check *state, const struct recorded_call *call)
{
	struct hold *hold = *client_slot(state, call);

	if (hold)
		hold->oldest->unnamed_requests++;
	if (operation_of(state, call) != RELEASE || call->answer == ANSWER_FAIL)
		return;
	for (struct hold *next; hold; hold = next) {
		hold->released_at = lesser(hold->released_at, call->invoked_time);
		next = hold->fallback;
		hold->fallback = NULL;
	}
}

/* A request may take effect as soon as it is invoked, so this looks ahead at its outcome. */
static void on_invocation(struct locks_check *state, const struct recorded_call *call)
{
	const unsigned operation = operation_of(state, call);

	if (call->answer != ANSWER_OK)
		disturb(&state->stability, call->invoked);
	if (operation == ACQUIRE)
		on_acquiring(state, call);
	else if (operation != READ && target_of(state, call))
		on_updating(state, call, target_of(state, call));
	else if (operation != READ && call->answer != ANSWER_OK)
		on_unnamed_update(state, call);
}

static void on_acquired(struct locks_check *state, const struct recorded_call *call)
{
	struct hold *hold = hold_of(state, record_member(&call->asked, "owner"));

	observe(state, call, hold->lock, record_member(&call->told, "holder"));
	state->answered++;
	if (!hold->granted)
		return;
	state->granted++;
	check_token_is_new(state, hold);
}

static bool same_term(const struct recorded_call *a, const struct recorded_call *b)
{
	const struct datum *first = record_member(&a->told, "term");
	const struct datum *second = record_member(&b->told, "term");

	return first && second ? datum_equal(first, second) : first == second;
}

static void on_read(struct locks_check *state, const struct recorded_call *call)
{
	const struct datum *holders = record_member(&call->told, "holders");
	struct stability *stability = &state->stability;

	if (stability->since && !same_term(stability->since, call))
		stability->since = NULL;
	if (!stability->since && !stability->faults && call->invoked >= stability->disturbed) {
		stability->since = call;
		stability->slowest = call->returned_time - call->invoked_time;
	}
	if (call->final)
		state->remaining = NULL;
	for (uint32_t lock = 0; lock < holders->size; lock++) {
		const struct hold *hold = observe(state, call, lock, &holders->items[lock]);

		if (hold)
			check_expiry(state, hold, call);
	}
}

/* A server may refuse a renewal or a release before it has removed the lock. ZooKeeper does so
 * while it closes a session. Such a refusal therefore does not end the hold. */
static void on_success(struct locks_check *state, const struct recorded_call *call)
{
	const unsigned operation = operation_of(state, call);
	struct hold *hold;

	state->stability.slowest = greater(state->stability.slowest,
					   call->returned_time - call->invoked_time);
	if (operation == ACQUIRE)
		on_acquired(state, call);
	if (operation == READ)
		on_read(state, call);
	if (operation == ACQUIRE || operation == READ || !(hold = target_of(state, call)))
		return;
	state->check->finding->comparisons++;
	if (!says_held(call)) {
		if (!hold->ended && hold->confirmed_since < call->invoked &&
		    call->returned_time < hold->confirmed_until)
			check_validity(state, hold, call,
				       operation == RENEW ? WORKLOAD_RENEWAL_REFUSED
							  : WORKLOAD_RELEASE_REFUSED);
	} else if (shown_hold(state, call, hold->lock,
			      record_member(&hold->acquire->asked, "owner"))) {
		note_shown(state, hold, call);
		state->renewals += operation == RENEW;
		if (operation == RELEASE && !hold->ended) {
			state->released++;
			hold->ended = call;
		}
	}
}

/* ---- The order of the holds ------------------------------------------------------------------ */

/* Returns the number of holds that were known before this one could end. All others among them
 * precede it. */
static uint32_t count_predecessors(const struct lock *lock, const struct hold *hold)
{
	uint32_t low = 0, high = lock->known_count;

	while (low < high) {
		const uint32_t middle = low + (high - low) / 2;
		const struct recorded_call *known = lock->known[middle]->known;

		if ((!hold->ended || known->returned < hold->ended->returned) &&
		    (known->returned < greater(hold->acquire->invoked, hold->shown->invoked) ||
		     known->returned_time < valid_until(hold)))
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* A hold has also ended when one that it precedes is known. */
static void check_ends(struct locks_check *state, const struct lock *lock)
{
	for (uint32_t i = 0, next = 0; i < lock->known_count; i++) {
		struct hold *hold = lock->known[i];

		while (next < lock->known_count &&
		       (next <= i || count_predecessors(lock, lock->known[next]) <= i))
			next++;
		if (next < lock->known_count &&
		    (!hold->ended || lock->known[next]->known->returned < hold->ended->returned))
			hold->ended = lock->known[next]->known;
		if (!hold->ended)
			continue;
		const struct hold *other = target_of(state, hold->ended);
		const bool by_grant = other && other->granted && other->acquire == hold->ended;

		check_validity(state, hold, hold->ended,
			       by_grant ? WORKLOAD_LEASES_OVERLAP : WORKLOAD_EXPIRED_EARLY);
		report_after_end(state, hold, hold->shown);
	}
}

/* In the second round, a hold with an unknown token passes on the highest one before it. */
static void check_token_order(struct locks_check *state, const struct lock *lock)
{
	const struct hold **highest = array_new((size_t)lock->known_count + 1,
						sizeof(struct hold *));

	for (int round = 0; round < 2; round++) {
		for (uint32_t i = 0; i < lock->known_count; i++) {
			const struct hold *hold = lock->known[i]->granted ? lock->known[i]
									  : lock->known[i]->floor;

			highest[i + 1] = hold && (!highest[i] || hold->token > highest[i]->token)
						 ? hold
						 : highest[i];
		}
		for (uint32_t i = 0; i < lock->known_count; i++) {
			struct hold *hold = lock->known[i];

			hold->floor = highest[count_predecessors(lock, hold)];
			if (round && hold->granted && hold->floor &&
			    hold->floor->token > hold->token)
				report_token(state, hold, hold->floor);
		}
	}
	free((void *)highest);
}

/* ---- The check ------------------------------------------------------------------------------- */

static void replay(struct locks_check *state)
{
	const struct recording *recording = state->check->recording;
	const struct recorded_call **events = array_new((size_t)recording->events + 1,
							sizeof(const struct recorded_call *));
	uint32_t faults = 0;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		events[call->invoked] = call;
		if (call->answer == ANSWER_OK)
			events[call->returned] = call;
	}
	for (uint32_t at = 0; at < recording->events; at++) {
		while (faults < recording->disturbance_count &&
		       recording->disturbances[faults].at <= at)
			on_fault(&state->stability, &recording->disturbances[faults++]);
		if (events[at] && events[at]->invoked == at)
			on_invocation(state, events[at]);
		else if (events[at])
			on_success(state, events[at]);
	}
	for (const struct lock *lock = state->locks; lock < state->locks + LOCKS_MAX; lock++) {
		if (!lock->known_count)
			continue;
		check_ends(state, lock);
		check_token_order(state, lock);
	}
	free(events);
}

static void conclude(struct locks_check *state)
{
	struct workload_check *check = state->check;

	if (!state->granted)
		workload_undecided(check, "no lock was granted");
	/* If every acquire of a run failed, its service check decides whether that is a violation.
	 */
	check->finding->lacks_evidence = state->owners.count && !state->answered;
	if (state->remaining)
		workload_undecided(check,
				   "lock %" PRId64 " was still held in the last read, but the "
				   "cluster had not been stable for long enough to end the lease",
				   state->remaining->lock);
	workload_statistic(check, "granted", state->granted);
	workload_statistic(check, "renewed", state->renewals);
	workload_statistic(check, "released", state->released);
	workload_statistic(check, "expired", state->expired);
	workload_verified(check, "leases last for their TTL and then end, and tokens increase");
}

static bool check_locks(struct workload_check *check)
{
	const size_t count = check->recording->count;
	struct locks_check *state = array_new(1, sizeof(*state));
	bool valid = true;

	state->check = check;
	state->holds = array_new(count + 1, sizeof(*state->holds));
	state->expiries = array_new(count + 1, sizeof(*state->expiries));
	state->of_client = array_new(count + 1, sizeof(struct hold *));
	for (size_t i = 0; valid && i < count; i++)
		valid = read_call(state, &check->recording->calls[i]);
	if (valid) {
		replay(state);
		conclude(state);
		valid = workload_confirm_time_unit(check, state->longest_ttl_ms * NS_PER_MS);
	}
	for (size_t i = 0; i < LOCKS_MAX; i++) {
		names_free(&state->locks[i].tokens);
		free(state->locks[i].by_token);
		free(state->locks[i].known);
	}
	names_free(&state->owners);
	names_free(&state->clients);
	free(state->holds);
	free(state->expiries);
	free(state->of_client);
	free(state);
	return valid;
}

const struct workload_checker checker_of_locks = {
	.name = "locks",
	.operations = (const char *const[]){[ACQUIRE] = "acquire",
					    [RENEW] = "renew",
					    [RELEASE] = "release",
					    [READ] = "read",
					    NULL},
	.needs_name = true,
	.limits_wait = true,
	.passed = "valid",
	.violated = "invalid",
	.check = check_locks,
};

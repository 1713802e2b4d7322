/*
 * A filter between the simulator and the checkers, for runs with witnesses or faulty members.
 *
 * Invariant: the shadow state holds no fact about a faulty member, so no report can cite one. Such
 * a member may have told its peers anything. A checker that demands a quorum for another member's
 * decision therefore counts `world->faulty` as supporters.
 */
#include "sim/check/members/filter.h"

#include "sim/check/ballots.h"
#include "sim/check/configurations.h"
#include "sim/world/reports.h"

static bool is_witness(const struct world *world, process_id id)
{
	return world->witnesses >> id & 1;
}

static bool is_faulty(const struct world *world, process_id id)
{
	return world->faulty >> id & 1;
}

/* ---- Ballots --------------------------------------------------------------------------------- */

static struct slot *find_slot(const struct world *world, process_id id, uint64_t number)
{
	ref_t ref = ref_map_get(&group_ledger(world, judged_of(world, id)->ledger)->slots, number);

	return ref ? arena_at(&world->arena, ref) : NULL;
}

/* A witness that reports no value votes for the ballot's value, which another member may report
 * earlier or later. Returns the digest that the report stands for. */
static uint64_t ballot_value(struct world *world, process_id id, const struct slot *slot,
			     uint64_t number, uint64_t digest)
{
	for (ref_t at = slot ? slot->ballots : 0; at; at = ballot_at(world, at)->lower) {
		struct ballot *ballot = ballot_at(world, at);

		if (ballot->number != number)
			continue;
		if (!digest && is_witness(world, id))
			return ballot->digest;
		if (!ballot->digest && is_witness(world, ballot->first.process)) {
			ballot->digest = digest;
			ballot->first = fact_now(world, id);
		}
	}
	return digest;
}

/* ---- Callbacks ------------------------------------------------------------------------------- */

static void observed(struct world *world, process_id id, enum observation what, uint64_t a,
		     uint64_t b, uint64_t c, uint64_t digest)
{
	bool needs_data = what == SAW_SNAPSHOT_TAKEN || what == SAW_SNAPSHOT_RESTORED ||
			  (what == SAW_CHOSEN && !digest);

	if (is_faulty(world, id) || (needs_data && is_witness(world, id)))
		return;
	if ((what == SAW_FOLLOWER_MATCHED || what == SAW_FOLLOWER_CAUGHT_UP) &&
	    is_faulty(world, (process_id)a))
		return;
	if (what == SAW_PROPOSED || what == SAW_ACCEPTED || what == SAW_CHOSEN)
		digest = ballot_value(world, id, find_slot(world, id, a), b, digest);
	check_observer.observed(world, id, what, a, b, c, digest);
}

static void applied(struct world *world, process_id id, uint64_t index, uint64_t digest,
		    request_id operation)
{
	if (is_witness(world, id) && !digest)
		judged_of(world, id)->applied = index;
	else if (!is_faulty(world, id))
		check_observer.applied(world, id, index, digest, operation);
}

/* A snapshot may come from a faulty member, whose commits are unknown. It then stands for the
 * latest entry at its index. Its state is still compared with those of the other members. */
static void assume_committed(struct world *world, struct ledger *ledger, uint64_t index)
{
	const ref_t *first = pages_find(&world->arena, &ledger->entries.first, index);
	struct position *position = position_at(world, ledger, index);

	for (ref_t at = first && !position->committed ? *first : 0; at;
	     at = entry_at(world, at)->next)
		if (!position->committed ||
		    entry_at(world, at)->term > entry_at(world, position->committed)->term)
			position->committed = at;
}

static void restored(struct world *world, process_id id, uint64_t index)
{
	struct judged *judged = judged_of(world, id);

	if (is_faulty(world, id))
		return;
	if (world->faulty & world_members(world, judged->ledger->group))
		assume_committed(world, judged->ledger, index);
	if (is_witness(world, id)) {
		judged->applied = judged->restored = index;
		log_installed(world, judged, index);
		configuration_may_change(world, judged);
	} else {
		check_observer.restored(world, id, index);
	}
}

static void reported(struct world *world, struct report *report)
{
	if (is_faulty(world, report->event.node))
		report_free(world, report);
	else
		check_observer.reported(world, report);
}

/* The callbacks that are dropped for a set of nodes: name, set, parameters and arguments. */
#define NODE    struct world *world, process_id id
#define FAULTY  world->faulty
#define NO_DATA (world->faulty | world->witnesses)
/* clang-format off */
#define FILTERS(X) \
	X(booted, FAULTY, (NODE, enum boot boot), id, boot) \
	X(appended, FAULTY, (NODE, struct log_record *record), id, record) \
	X(kept, FAULTY, (NODE, const struct log_record *record), id, record) \
	X(truncated, FAULTY, (NODE, uint64_t index), id, index) \
	X(replaced, FAULTY, (NODE, uint64_t index), id, index) \
	X(durable, FAULTY, (NODE, uint64_t index), id, index) \
	X(recovered, FAULTY, (NODE, uint64_t index), id, index) \
	X(replied, FAULTY, (NODE, request_id request), id, request) \
	X(survived, FAULTY, (NODE, const struct held *promise), id, promise) \
	X(left_early, FAULTY, (NODE, const struct env_message *m, ticket_t write), id, m, write) \
	X(term_ahead, FAULTY, (NODE, const struct env_message *m, uint64_t term), id, m, term) \
	X(imaged, NO_DATA, (NODE, uint64_t index), id, index) \
	X(discarded, NO_DATA, (NODE, ticket_t write), id, write) \
	X(stopping, NO_DATA, (NODE), id) \
	X(executed, NO_DATA, (NODE, request_id request, const void *command, size_t size, bool query), \
	  id, request, command, size, query)
/* clang-format on */

#define X(name, hidden, parameters, ...)                                                           \
	static void name parameters                                                                \
	{                                                                                          \
		if (!((hidden) >> id & 1))                                                         \
			check_observer.name(world, __VA_ARGS__);                                   \
	}
FILTERS(X)
#undef X

const struct above *members_filter(struct world *world, const struct above *above)
{
	struct observer *filter = arena_bump(&world->arena, sizeof(*filter));
	struct above *copy = arena_bump(&world->arena, sizeof(*copy));

	assert(above->observer == &check_observer);
	*filter = check_observer;
	filter->observed = observed;
	filter->applied = applied;
	filter->restored = restored;
	filter->reported = reported;
#define X(name, ...) filter->name = name;
	FILTERS(X)
#undef X
	*copy = *above;
	copy->observer = filter;
	return copy;
}

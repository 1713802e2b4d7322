/*
 * What the files of the workload share: open operations, clients, and who does what.
 */
#ifndef SIM_WORKLOAD_INTERNAL_H
#define SIM_WORKLOAD_INTERNAL_H

#include "sim/workload/conditions.h"
#include "sim/workload/final_reads.h"
#include "sim/workload/patterns.h"
#include "sim/workload/pauses.h"
#include "sim/workload/rate_curve.h"
#include "sim/workload/requests.h"
#include "sim/workload/tracking.h"
#include "sim/world/world.h"

#define NOBODY UINT32_MAX /* no slot */
#define NEVER  INT64_MAX

/* What is scheduled; below it in an argument: the client, nothing, nothing, the slot, the client,
 * the elected node, nothing, a number of operations. */
enum due {
	DUE_ARRIVAL,
	DUE_DEADLINE,
	DUE_LOOK,
	DUE_ASK,
	DUE_FINAL_READ,
	DUE_ELECTION_PROBE,
	DUE_PAUSE,
	DUE_WARMUP
};
enum { DUE_SHIFT = 20 };

struct slot {
	request_id id;       /* of the open operation; 0: none */
	nanoseconds asks_at; /* again, if it is still open then. While `asked_now`: when it asked */
	nanoseconds wakes;   /* when its queued item is due; NEVER: none is */
	uint64_t seen;
	uint32_t process; /* as in Jepsen */
	uint32_t record;  /* of the invocation */
	uint32_t ordinal; /* of the operation, among its client's */
	uint32_t key;
	uint32_t older, newer;  /* open operations, in order of invocation */
	uint16_t client, asked; /* how often */
	uint8_t operation;
	process_id server;  /* that was asked last */
	uint8_t silences;   /* how often it has waited in vain */
	bool not_now : 1;   /* it was told so, and waits a little before it asks again */
	bool asked_now : 1; /* how long its patience is has not been drawn yet */
	bool reads : 1;     /* it changes nothing */
	bool detached : 1;  /* A probe of a bound client at another node, by a process of its own. */
	bool probe : 1;     /* It was invoked as INVOKE_PROBE. */
	bool reads_back : 1; /* It reads the key of the latest completed write. */
};
static_assert(sizeof(struct slot) == 64, "a cache line, and a power of two for its pages");

/* A request that may need a retry. It is outdated once its slot has had a response. */
struct sent_request {
	nanoseconds at;
	uint32_t slot;
};

struct client {
	uint32_t begun, open;
	uint32_t extras; /* Operations that the warm-up added minus those it skipped, modulo 2^32. */
	uint32_t next_process;     /* With `serial_clients`: its idle process plus 1, or 0 if it has
				      none. */
	bool first_redirected;     /* Its first operation was redirected. */
	nanoseconds first_session; /* The time at which it first got a session, or 0. */
	uint64_t session;  /* 0: it has none */
	request_id opener; /* the operation that asks for one, for all that are open */
	uint64_t seen_index; /* See struct request. */
};

struct final_reader {
	struct final_reads_progress progress;
	struct pages unread; /* One byte of flags for each key. */
	uint32_t key_end;    /* One more than the highest written key. */
	uint32_t next_key;   /* The current round has tried all lower keys. */
	size_t history_end;  /* See final_reads_end_history(). 0 before that. */
	uint64_t servers;    /* The set of servers that the current round uses. */
	unsigned rounds;
	uint8_t operation; /* The app's operation that reads a key. */
	bool selects;      /* See final_reads_select_all(). */
	bool active;       /* Every operation is a final read. */
};

/* The operations of the last workload_probe_round(), which have consecutive numbers. */
struct probes {
	uint64_t first;
	unsigned unanswered;
	bool pending[PROBES_MAX];
	bool late_session; /* A probe timed out before its client got a session. */
};

/* The tracked operations, which have consecutive numbers. See tracking.h. */
struct tracking {
	response_observer *observer; /* Or NULL. */
	struct tracked_operation *operations; /* NULL until tracking begins. */
	uint64_t first;
	unsigned count, waiting;
	uint64_t available;
	uint64_t losses;              /* The world's count when tracking began. */
	uint32_t elections;           /* Likewise. */
	uint32_t elections_on_demand; /* In the whole run. */
	uint64_t electable;           /* The set of nodes whose election triggers a probe. */
	unsigned election_probes;
	uint32_t key; /* Of all tracking_invoke() calls. */
	bool key_chosen, quiet;
	bool retries_held; /* Some retry is due, and has no queued item. */
};

/* The last pause in the clients' traffic. See pauses.h. */
struct pauses {
	struct pause_watch watch;
	nanoseconds last_traffic, resumed;
	nanoseconds quiet_until; /* See pauses_note_stall_end(). */
	uint64_t next_operation; /* The number of the first one after the pause; 0 after a retry. */
	uint64_t unasked;        /* The set of nodes without a request since the pause. */
	nanoseconds first_request[PROCESSES_MAX]; /* To each other node since then. */
};

/* See requests.h. */
struct requests {
	struct request_watch watch;
	nanoseconds next_poll;
	request_id awaited; /* See requests_await_result(). */
	bool has_result;
	struct pages last, slow;
	uint32_t slow_count;
};

/* The key that currently stands for one of the scenario's keys. */
struct key_slot {
	uint32_t key;
	uint32_t appends; /* Invoked on this key. */
	uint32_t unknown; /* Its writes with an unknown outcome, if its values repeat. */
};

struct key_rotation {
	struct key_slot *slots; /* By the scenario's key. NULL if this workload does not rotate. */
	uint64_t appends;       /* Invoked in the whole run. */
	uint32_t key_end;       /* One more than the highest key in use. */
};

struct values {
	struct pages counts;     /* uint32_t by key: the writes that were numbered. */
	uint32_t script_highest; /* The highest number that the script names, or 0. */
};

/* A refused write whose outcome is unknown only because the network has copied it. */
struct copied_refusal {
	const struct copied_refusal *earlier;
	size_t record; /* The index of its completion in the history. */
};

struct workload {
	struct workload_setup setup;
	struct workload_counts counts;
	const struct app *app;
	enum asked_again asked_again;
	nanoseconds least_patience;
	uint8_t group_first, group_count;
	uint8_t server_first, server_count; /* whom clients ask, unless they are sent on */
	uint64_t endorsed;                  /* The targets of redirects, if any member is faulty. */
	bool stopped, deadline_queued, look_queued;
	bool servers_started; /* Of bound clients; see workload_awaits_servers(). */
	bool driven;          /* See driven.h. */
	bool held;            /* This and the next member: see operator.h. */
	uint64_t avoided;
	uint32_t weights; /* all together */
	struct zipf zipf;
	struct client *clients;
	uint32_t route_count;               /* See placement.c. */
	process_id *routes;                 /* By route: its server, or NO_PROCESS for any. */
	struct route_placement *placements; /* By route. NULL unless a placement is set. */
	struct balancer *balancers;         /* By class. NULL unless routes are shared. */
	/* By key, the last value that anybody was told: a cas that expects it is worth trying. */
	uint64_t *seen;
	/* The same for the last key beyond `setup.keys` whose value was seen. Only probes use it. */
	uint64_t extra_key, extra_seen;
	uint32_t unread_write; /* 1 + the key of the latest completed write until it is read, or 0. */

	struct pages slots; /* struct slot */
	struct pages parts; /* struct parts_drawn by slot, with transactions or a value policy. */
	uint64_t *taken;    /* of an open loop: the set of slots with an open operation */
	uint32_t slots_made, first_free; /* words of `taken` before the latter are full */
	struct pages slot_of;            /* uint16_t, by number of operation */
	uint32_t oldest, newest, open;
	/* A queue of struct sent_request, oldest first: those without a retry timeout yet. */
	struct pages sent;
	uint64_t sent_first, sent_end;
	uint32_t next_process;
	uint64_t arrivals;
	uint64_t freshest; /* the highest number of an operation that was answered */
	uint8_t only_operation; /* 1 + the argument of workload_restrict(), or 0. */
	uint32_t done;     /* a set of the app's operations: one of these has succeeded */
	nanoseconds served[OPERATIONS_MAX], served_late; /* when they last had an answer */
	nanoseconds next_arrival;
	struct probes probes;
	struct bank_rules bank;
	struct final_reader final;
	struct key_rotation rotation;
	struct tracking tracking;
	bool skewed;             /* Keys are not simply uniform. */
	struct pattern *pattern; /* NULL unless workload_has_pattern(). */
	struct rate_cursor rate_cursor;
	struct pauses pauses;
	struct requests requests;
	struct values values;
	struct warmup *warmup; /* NULL unless clients need extra operations: see warmup.h. */
	struct turn *turns;    /* NULL unless the clients are shuffled: see turns.c. */
	struct pages statement_pauses; /* By number of operation; see statement_pauses.c. */
	const struct copied_refusal *copied_refusals; /* The latest first. */
	struct pages errors;           /* struct workload_error, by number of operation. */
};

static inline struct workload *workload(const struct world *world)
{
	return world->workload;
}

static inline struct slot *slot_at(struct world *world, uint32_t index)
{
	return pages_at(&world->arena, &workload(world)->slots, index);
}

static inline void schedule(struct world *world, nanoseconds at, enum due due, uint32_t index)
{
	world_schedule(world, at, FLOOR_WORKLOAD, (uint32_t)due << DUE_SHIFT | index);
}

/* An operation of a client, as a place for choices; `asked`: how often, or which part. */
static inline address_t address(enum choice_kind kind, unsigned client, unsigned asked,
				uint32_t ordinal)
{
	unsigned place = address_place(CLIENT_FIRST + client, &ordinal);

	return choice_address(kind, place, asked & 1023, 0, ordinal);
}

/* ---- workload.c: from invocation to outcome -------------------------------------------------- */

/* Returns whether a check or a restart adds this operation to the workload's own. */
static inline bool invocation_is_extra(const struct invocation *invocation)
{
	return invocation->kind == INVOKE_SINGLE || invocation->kind == INVOKE_PROBE;
}
/* The slot of an operation, or NOBODY where it is over. */
uint32_t find_slot(struct world *, request_id);
/* The outcome: `answer` where there is one. */
void end_operation(struct world *, uint32_t index, enum history_type, const void *answer, size_t);
/* Records that the operation has had a response, in case it is a probe. */
void workload_note_response(struct workload *, request_id);
/* Invokes an operation of an idle client, beyond the limit on operations. Returns its slot, or
 * NOBODY if no operation may begin now. */
uint32_t workload_invoke_extra(struct world *, unsigned client, unsigned operation);

/* ---- warmup.c: only if `warmup` is not NULL -------------------------------------------------- */

/* Invokes at most `most` extra operations. Returns whether it invoked any. */
bool warmup_due(struct world *, unsigned most);
/* Call at each arrival. Returns whether to skip it, so that the cluster's queues drain. */
bool warmup_skips_arrival(struct world *, unsigned client);
/* Call at the end of each operation. Returns whether it was an extra one. */
bool warmup_note_outcome(struct world *, uint32_t index, bool ok);

/* ---- turns.c --------------------------------------------------------------------------------- */

/* Chooses the initial order of the clients. */
void turns_begin(struct world *);
/* Returns the client of the arrival with the number `arrivals`. Call it once for each arrival. */
uint32_t turns_next(struct world *);
/* These convert between a client and its rank, which is its position in the initial order. */
unsigned turns_client(const struct workload *, unsigned rank);
unsigned turns_rank(const struct workload *, unsigned client);
/* Advances `*client` by rank to an idle client that is bound to `server`, or to any idle client for
 * NO_PROCESS. Returns false if there is none. */
bool turns_find_idle(const struct workload *, process_id server, uint32_t *client);

/* ---- bursts.c -------------------------------------------------------------------------------- */

/* Schedules the arrival that is due at `next_arrival`, for that time or for now. */
void bursts_schedule_arrival(struct world *);

/* ---- conditions.c ---------------------------------------------------------------------------- */

/* Measures the bank rules of the app. */
void conditions_begin(struct world *);

/* ---- final_reads.c --------------------------------------------------------------------------- */

/* Records that a final read has returned the key's value. */
void final_reads_note_read(struct world *, uint32_t key);
/* Schedules the client's next final read. */
void final_reads_continue(struct world *, unsigned client);
/* Invokes the client's next final read. Returns false if the round has no key left. */
bool final_reads_due(struct world *, unsigned client);

/* ---- tracking.c ------------------------------------------------------------------------------ */

/* Call these three only after tracking has begun. */
void tracking_note_invocation(struct world *, const struct slot *);
void tracking_note_request(struct world *, const struct slot *, bool opens_session);
void tracking_note_response(struct world *, unsigned client, const struct env_message *);
/* Returns true if this operation's retry, which is due, must wait for a tracked request. */
bool tracking_holds_retry(struct world *, const struct slot *);
/* Schedules the retries that were held back, unless they must still wait. */
void tracking_release_retries(struct world *);
/* Returns whether it invoked an operation. */
bool tracking_election_probe_due(struct world *, process_id leader);

/* ---- pauses.c -------------------------------------------------------------------------------- */

/* Call for each request that ends a pause, and for later ones while `next_operation` is set. */
void pauses_note_request(struct world *, const struct slot *);
/* Call for the result of an operation whose number is below `next_operation`. */
void pauses_note_late_result(struct world *, request_id, process_id server);
/* Returns whether an operation was invoked. */
bool pauses_due(struct world *);

/* ---- requests.c ------------------------------------------------------------------------------ */

void requests_note_request(struct world *, request_id, process_id server);
void requests_note_held_retry(struct world *, request_id);
void requests_note_response(struct world *, request_id, process_id from);

/* ---- placement.c ----------------------------------------------------------------------------- */

void placement_begin(struct world *);
/* Returns the index of the route that a client's operation with this number uses. */
static inline uint32_t placement_route(const struct workload *w, unsigned client, uint64_t number)
{
	if (likely(!w->setup.client_classes))
		return client;
	return w->setup.client_classes[client] * (uint32_t)w->server_count +
	       (uint32_t)(number % w->server_count);
}
/* Returns the remembered server of an open operation's route. */
static inline process_id *placement_remembered(const struct workload *w, const struct slot *slot)
{
	return &w->routes[placement_route(w, slot->client, request_number(slot->id))];
}
/* Records that an operation's server has not responded in time, or that its connection broke. */
void placement_note_silence(struct world *, const struct slot *);
/* Returns the member of a non-empty set with the shortest round trip from the client. */
process_id placement_nearest(struct world *, unsigned client, uint32_t route, uint64_t candidates);
/* Makes every placed client select its server again. */
void placement_forget(struct world *);
/* Call these two only if `placements` is not NULL. The first returns the route's current server. */
process_id placement_server(struct world *, unsigned client, uint32_t route);
void placement_note_response(struct world *, unsigned client, request_id, process_id server);

/* ---- key_rotation.c -------------------------------------------------------------------------- */

/* Enables rotation if the workload is generated and needs it. */
void key_rotation_begin(struct world *);
/* Returns the key that an operation uses in place of the sampled `key`, and counts an append. */
uint32_t key_rotation_map(struct workload *, uint32_t key, unsigned operation);
/* Counts a write with an unknown outcome, and replaces its key at the value policy's limit. */
void key_rotation_note_unknown(struct workload *, uint32_t key);

/* ---- statement_pauses.c ---------------------------------------------------------------------- */

void statement_pauses_begin(struct workload *);
/* Chooses the pauses of a new transaction with `count` parts, or copies those of `step`. */
void statement_pauses_choose(struct world *, const struct slot *, const struct script_step *step,
			     unsigned count);

/* ---- values.c -------------------------------------------------------------------------------- */

void values_begin(struct workload *);
/* Returns whether most values of this key are small and random. */
bool values_repeat(const struct workload *, uint32_t key);
/* Applies the value policy to `fresh` and `seen`. Call it once for each part of an operation. The
 * step is NULL unless the operation has one. */
void values_choose(struct world *, const struct slot *, const struct script_step *, struct drawn *);

/* ---- operations.c: what is asked, and what came of it ---------------------------------------- */

struct command {
	struct command_head head;
	uint8_t bytes[COMMAND_MAX - sizeof(struct command_head)]; /* the app's */
};

void begin_parts(struct workload *);
/* What comes next in a client's mix. */
uint8_t draw_operation(struct world *, unsigned client, uint32_t ordinal);
/* Chooses the keys, parts and values of the new operation in a slot. */
void draw_keys(struct world *, uint32_t index, const struct invocation *);
/* Returns the size of the app's part. */
size_t write_command(struct world *, uint32_t index, struct command *);
/* The input from which the app generated part `part` of a recorded transaction. */
struct drawn workload_recorded_part(struct world *, const struct history_record *, unsigned part);
/* Writes down that it was asked, or what came of it. */
void note_operation(struct world *, uint32_t index, enum history_type, const void *answer, size_t);

/* ---- asking.c: whom, and when again ---------------------------------------------------------- */

static inline bool in_session(const struct workload *w, const struct slot *slot)
{
	return w->asked_again == ONCE_IN_SESSION && !slot->reads;
}
/* Whether the client may retry the operation after a request without a response. */
static inline bool may_ask_again(const struct workload *w, const struct slot *slot)
{
	return w->least_patience != NEVER && (w->asked_again != HAPPENS_TWICE || slot->reads);
}
nanoseconds least_patience(const struct distribution *patience);
/* Schedules the operation's next request. */
void ask_at(struct world *, uint32_t index, nanoseconds at);
void ask(struct world *, uint32_t index, process_id server);
/* Returns a random member of a non-empty set. */
process_id random_server_of(struct world *, const struct slot *, uint64_t members);
/* Any member but `except`, if there is another. */
process_id any_server(struct world *, const struct slot *, process_id except);
bool look_who_waits(struct world *);
bool ask_again(struct world *, uint32_t index);
void redirected(struct world *, uint32_t index, process_id from, uint32_t whom);
void session_over(struct world *, uint32_t told);
void answered_about_session(struct world *, unsigned client, const struct env_message *);
void disconnected(struct world *, unsigned client, const struct env_message *);

#endif

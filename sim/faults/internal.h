/*
 * What the files of this folder share: the state of a run's faults, and sets of endpoints.
 *
 * The state stands in the arena. That several faults may act on one process or link at once is
 * handled by one rule: what they bend is never toggled, it is computed anew from the setup and from
 * all faults that are active at that moment. Only cuts are counted instead, by the links.
 */
#ifndef SIM_FAULTS_INTERNAL_H
#define SIM_FAULTS_INTERNAL_H

#include "sim/faults/commands.h"
#include "sim/faults/faults.h"
#include "sim/world/world.h"

/* The point of a server at which a nemesis injects a fault, as a listed fault would state it. */
struct fired_point {
	process_id node; /* It is also set for a listed fault. */
	uint32_t nth;    /* Counted from `since`. 0 if the fault has no such point. */
	nanoseconds since, wait;
	const struct site_match *site; /* NULL unless the point is a site. */
};

struct fault_entry {
	const struct fault *fault;
	struct fault_state state;
	unsigned number;
	struct file_effect *on_files; /* See servers.c. It may be NULL. */
	/* By group: what lies beyond that claim of its protocol; or NULL. */
	const char *(*beyond)[CLAIMS];
	struct fault_entry *next_on_links; /* See faults.on_links. */
	uint8_t typed_sorts[GROUPS_MAX]; /* Of `type`, by sender: 1 + message_sort(), or 0. */
	uint32_t record;           /* where the history says that it began */
	uint32_t ordinal;          /* of the choices of whom it hits ... */
	unsigned place;            /* ... and their place */
	uint32_t repetition;       /* How often `repeat` has injected it before. */
	nanoseconds ends_early;    /* The time at which `until` ends it, or 0. */
	uint64_t affected_before;  /* This and the next member belong to effect.c. */
	bool had_effect;
	nanoseconds detected_by; /* See faults_detection_deadline(). */
	/* Until its request is granted: the nodes that are to join or leave. See voters.c. */
	uint64_t joins, leaves;
	process_id successor;        /* Of a transfer. */
	uint32_t successor_election; /* The value of its `elections` that grants the transfer. */
	nanoseconds successor_elected; /* See faults_successor_elected(). */
	struct fault_entry *next_request;
	unsigned elected; /* 1 + the latest node that became leader during a stall, or 0. */
	uint32_t matches_left; /* Until the trigger of a listed fault fires. */
	nanoseconds due;       /* The time of a listed fault's first attempt to start. */
	bool is_overdue;       /* That attempt has failed. */
	struct fired_point point;
	struct endpoint_set hit[]; /* by part, once it has fired */
};

/* A trigger that a nemesis is waiting for. */
struct watch {
	uint32_t remaining; /* Matching events until it fires; 0 if it is not armed. */
	uint32_t selected;  /* Identifies the event type that was picked at random, or 0. */
	address_t address;  /* Of its random choices. */
};

/* A fault that a nemesis is about to inject: see compound.c. */
struct follow_up {
	enum { FOLLOWS_TRIGGER, FOLLOWS_IN_BURST, FOLLOWS_END, FOLLOWS_CUT, FOLLOWS_POINT } cause;
	unsigned nemesis;
	uint32_t draw;
	uint32_t remaining; /* Faults of the burst, including this one. */
	uint64_t nodes;     /* Its target, or 0 for the nemesis's own. */
	uint64_t kinds;     /* The kinds that the burst has used. */
	unsigned fault;     /* The number of the fault to repeat. */
	process_id receiver; /* With FOLLOWS_CUT: it stops hearing `nodes`. */
	struct fired_point point; /* With FOLLOWS_POINT. */
};
enum { FOLLOW_UPS_MAX = 64 };

/* One pass of a nemesis through its pattern: see patterns.c. */
enum { EPISODE_SLOTS = 4, EPISODE_TABLES = 3 };
struct episode {
	bool running;
	bool awaits_election;
	uint8_t variant;
	uint8_t depth; /* The index of the innermost of the nested `tables`. */
	struct table_position {
		const struct step *steps;
		unsigned next;
	} tables[EPISODE_TABLES];
	const struct step *current; /* The latest step, or NULL. */
	group_id group;
	nanoseconds due;               /* The time of the next step. Other events are outdated. */
	uint64_t first, partners;      /* The nodes in these roles, with their whole machines. */
	unsigned slots[EPISODE_SLOTS]; /* 1 + the number of a fault that it has to end, or 0. */
	nanoseconds deadline;          /* Of a wait for a condition. */
	uint64_t watched;              /* The nodes whose events a wait counts. */
	uint32_t events_left;          /* Until that wait ends. 0 without such a wait. */
	/* The voters, and the applied index of `first`, when the roles were assigned. */
	uint64_t old_voters, applied;
	/* The nodes of the latest change and the latest transfer, or 0 if it was skipped. */
	uint64_t new_voters, heir;
	bool was_joint; /* `first` has reported a joint configuration since the latest request. */
	bool compacted; /* Its latest snapshot is from that change, and from any joint part of it. */
};

/* What a nemesis has drawn so far. */
struct nemesis_state {
	uint64_t kinds;     /* that take part in this run */
	uint32_t stretches; /* of weather */
	uint32_t stretch;   /* draws until the next one */
	unsigned rate;      /* in this one; 0: calm */
	uint32_t draws;
	uint32_t injected;
	uint32_t postponed; /* 1 + the attempt that waits for a coordinator, or 0. */
	struct watch after, until;
	struct episode episode;
};

enum { MET_MAX = 64 };
struct faults {
	struct faults_setup setup;
	struct nemesis_state *nemeses;
	struct pages entries; /* ref_t of struct fault_entry: the scheduled ones first */
	unsigned count;
	/* The active faults that change the properties of links, in order. */
	struct fault_entry *on_links;
	uint64_t active[FAULTS_OF_A_RUN_MAX / 64]; /* The numbers of the active faults. */
	int32_t drift[PROCESSES_MAX];        /* of each clock, in ppm, with no fault on it */
	uint64_t damaged;                    /* lost or rotten disks, not known to be repaired */
	uint8_t known_crashes[PROCESSES_MAX]; /* See faults_admit_crash(). */
	uint64_t repaired_at[PROCESSES_MAX]; /* the index that it must have applied by then */
	uint64_t met_damage;                 /* See faults_note_damage_met(). */
	uint64_t core;                       /* whole after the heal */
	uint64_t dead;                       /* down for ever after the heal ... */
	uint64_t gone;                       /* ... for they had crashed for good */
	nanoseconds gone_since;              /* so says the heal */
	uint64_t asked_for;                  /* the voters to be, as asked last ... */
	unsigned asks;                       /* ... and how many requests may still be granted */
	struct fault_entry *requests;        /* The list of those that are not granted yet. */
	struct fault_entry *transfers;       /* The list of transfers since the last election. */
	uint32_t elections[PROCESSES_MAX];   /* How many each node has won. */
	unsigned spare_then;                 /* see voters_spare */
	/* The limit before the latest request, and `from` of the latest voters for which
	 * voters_have_stored() was true. */
	unsigned spare_before;
	uint64_t stored_from;
	uint64_t incumbent; /* The node with that role, or 0 before its first use. */
	bool healed;
	unsigned probe_count;  /* The last N faults belong to probes: see probes.h. */
	bool probes_membership; /* The operator may begin a change although the cluster is healed. */
	bool probes_transfers;  /* Elections no longer grant the earlier transfers. */
	uint32_t glances;      /* of a guided run: at the situation that it is in ... */
	uint8_t guided[NEMESES_MAX + OPERATORS_MAX], guided_count; /* Nemeses that take turns. */
	uint64_t met[MET_MAX]; /* ... and those that it has been in, a bit each */
	uint64_t glanced;      /* 1 + the event count at the last glance. */
	struct pages failures; /* struct planned_failure: see failures.c. */
	unsigned failure_count;
	uint64_t replaced; /* The voters that a `replace` or `reconfigure` was to remove. */
	struct activity_counts *activity; /* By group: see triggers.c. */
	bool has_listed_events; /* A listed fault waits for an event of a protocol. */
	bool has_step_events;   /* The steps of a pattern wait for such events. */
	struct census *census;            /* NULL unless the run counts points. */
	struct watches *watches;          /* NULL unless a trigger names a point of a server. */
	struct fired_point next_point;    /* For the next fault that a nemesis starts. */
	enum { NO_DRY_RUN, DRY_RUN, DRY_RUN_PASSED } dry_run; /* See nemesis_can_inject(). */
	struct follow_up *follow_ups;     /* FOLLOW_UPS_MAX slots, or NULL. */
	uint64_t follow_ups_used;         /* The set of slots in use. */
	struct commands *commands;        /* NULL without unmodified servers. */
	struct membership *membership;    /* NULL unless commands change the members. */
	uint64_t been_ready;              /* The servers that have been ready in this run. */
	struct skew *skew;                /* NULL unless a fault model bounds the clock skew. */
	struct coordinators *coordinators; /* NULL unless a target names a coordinator. */
};

static inline struct fault_entry *fault_entry(const struct world *world, unsigned number)
{
	const struct faults *faults = world->faults;

	return arena_at(&world->arena, *(ref_t *)pages_at(&world->arena, &faults->entries, number));
}

/* ---- Sets of endpoints ----------------------------------------------------------------------- */

static inline uint64_t *set_word(struct endpoint_set *set, endpoint_t endpoint)
{
	if (endpoint < CLIENT_FIRST)
		return &set->processes;
	return &set->clients[(endpoint - CLIENT_FIRST) / 64u];
}
static inline void set_add(struct endpoint_set *set, endpoint_t endpoint)
{
	*set_word(set, endpoint) |= (uint64_t)1 << endpoint % 64;
}
static inline bool set_has(const struct endpoint_set *set, endpoint_t endpoint)
{
	if (endpoint < CLIENT_FIRST)
		return set->processes >> endpoint & 1;
	return set->clients[(endpoint - CLIENT_FIRST) / 64u] >> endpoint % 64 & 1;
}
/* The first member not below `from`, or ENDPOINTS. */
endpoint_t set_next(const struct endpoint_set *, unsigned from);
/* The processes of a group; all of them. */
uint64_t set_everyone(const struct world *);
/* These, and all that share their machines. */
uint64_t set_machines(const struct world *, uint64_t processes);
/* Chooses `count` members of a set; each draw has an address of its own, from `address` on. */
uint64_t set_choose(struct world *, address_t address, uint64_t set, unsigned count);

/* ---- Between the files ----------------------------------------------------------------------- */

/* faults.c */
/* Returns the first active fault whose number is at least `*at`, and sets `*at` to its number plus
 * one. Returns NULL if there is none. */
struct fault_entry *faults_next_active(const struct world *, unsigned *at);
void faults_end(struct world *, unsigned number); /* of an active one */
/* Starts a copy of the fault, and records it if it has a target. Returns whether it has. `place`,
 * `ordinal` and `repetition` are those of struct fault_entry. */
bool faults_fire_now(struct world *, unsigned place, uint32_t ordinal, uint32_t repetition,
		     const struct fault *);
/* Adds a fault to the schedule, before any has started. The fault must outlive the run. */
void faults_add_scheduled(struct world *, const struct fault *);
void faults_schedule_begin(struct world *, nanoseconds time, unsigned number);
void faults_schedule_release(struct world *, process_id);
void faults_schedule_end(struct world *, nanoseconds time, unsigned number);
void faults_schedule_follow_up(struct world *, nanoseconds time, unsigned slot);
void faults_schedule_step(struct world *, nanoseconds time, unsigned nemesis);
void faults_schedule_failure(struct world *, nanoseconds time, unsigned number);
void faults_schedule_draw(struct world *, nanoseconds time, unsigned nemesis);
void faults_schedule_glance(struct world *, nanoseconds time);
/* Schedules another attempt of the faults that wait for a coordinator. */
void faults_schedule_wake(struct world *, nanoseconds time);
void faults_schedule_commands(struct world *);
void faults_schedule_operator(struct world *, nanoseconds time);
/* The nemesis that drew it; NULL: it was scheduled. */
static inline const struct nemesis *drawn_by(const struct world *world,
					     const struct fault_entry *entry)
{
	const struct faults *faults = world->faults;

	return entry->place < FAULTS_MAX ? NULL : &faults->setup.nemeses[entry->place - FAULTS_MAX];
}

/* coordinators.c */
/* Must precede triggers_begin(). */
void coordinators_begin(struct world *);
/* Returns true for `coordinator`, and for `leader` in a commit protocol without elections. */
bool coordinators_fill_role(const struct world *, enum target_kind role, group_id);
/* Returns whether the target has such a role. */
bool coordinators_named_by(const struct world *, const struct target *);
/* Returns the set of running coordinators, and requests a wake-up for the next one. */
uint64_t coordinators_find(struct world *);

/* effect.c: called right before the `begin` and the `end` of a fault. */
void faults_watch_effect(struct world *, struct fault_entry *);
void faults_record_effect(struct world *, struct fault_entry *);
/* As faults_had_effect(). */
bool faults_entry_had_effect(const struct world *, const struct fault_entry *);

/* servers.c */
/* Starts or ends a fault in the supervisor. `hit` must be the argument of `begin` or `end`. Returns
 * false if the fault has no node, or if `rot` has found no data. */
bool servers_inject(struct world *, const struct endpoint_set *hit);
/* Returns the files and bytes that the fault has affected so far, in words, or NULL. */
const char *servers_describe(const struct fault_entry *);
/* Makes a copy of a `rot` name its sampled file and position, so that these stay if it is moved. */
void servers_pin_damage(const struct fault_entry *, struct fault *copy);
/* Returns the nodes with damaged files that need not work: those that their group can spare,
 * except for a leader. */
uint64_t servers_excused(struct world *);
/* Whether the fault has damaged files only on nodes that have met no damage. */
bool servers_damage_is_unmet(const struct world *, const struct fault_entry *);

/* timing.c */
/* Returns entry `index` of the setup's list with its times sampled, or NULL if it would start after
 * the horizon. The result is valid until the run ends. */
const struct fault *timing_sample(struct world *, const struct faults_setup *, unsigned index);

/* failures.c */
void failures_begin(struct world *);
/* Returns false if the failure is skipped, because another fault already keeps the node down. */
bool failure_due(struct world *, unsigned number);

/* nemesis.c */
void nemeses_begin(struct world *);
/* Both return whether a fault has fired. */
bool nemesis_due(struct world *, unsigned nemesis);
bool nemeses_glance(struct world *);
/* Returns whether a fault has fired. */
bool nemesis_after_election(struct world *, unsigned nemesis);

/* Injects a fault of one of `kinds` on `nodes`, or on the nemesis's own target if that is 0.
 * Returns whether the fault has started. */
bool nemesis_inject(struct world *, unsigned nemesis, uint32_t draw, uint64_t kinds,
		    uint64_t nodes);
/* Returns whether the attempt injects a stall. */
bool nemesis_draws_stall(struct world *, unsigned nemesis, uint32_t draw);
/* Returns whether nemesis_inject() would find a fault with targets within the fault budget. */
bool nemesis_can_inject(struct world *, unsigned nemesis, uint32_t draw, uint64_t nodes);
/* Starts the fault, with a sampled duration if it has none. Returns whether it has started. */
bool nemesis_fire(struct world *, unsigned nemesis, uint32_t draw, struct fault *,
		  uint32_t repetition);

/* Adds the clients to the parts of a fault that has the shape FAULT_ON_PARTS. */
void nemesis_place_clients(struct world *, unsigned nemesis, uint32_t draw, struct fault *);
/* Sets the fault's `type` to a message type of its links. Returns false if they carry none. */
bool nemesis_sample_type(struct world *, unsigned nemesis, uint32_t draw, struct fault *);

/* patterns.c */
/* Starts the nemesis's pattern unless it is running. `nodes` has its first node, or is 0. */
void pattern_start(struct world *, unsigned nemesis, uint32_t draw, uint64_t nodes);
/* Performs the next step. Returns whether a fault has started. */
bool pattern_due(struct world *, unsigned nemesis);
/* Continues the patterns that wait for an election in the leader's group. */
void patterns_elected(struct world *, process_id leader);
/* Counts an event of a protocol for the steps that wait for it. */
void patterns_count_event(struct world *, process_id node, enum activity, unsigned type);

/* shapes.c */
/* Injects a partition of one of Jepsen's shapes. Returns whether it has started. */
bool shapes_inject(struct world *world, unsigned nemesis, uint32_t draw);
/* Returns a `cut` of the links from the senders to the receiver. It starts now. */
struct fault shapes_cut(const struct world *world, uint64_t senders, process_id receiver);

/* amounts.c */
/* Samples the fault's amount. Returns false if the fault model allows none. */
bool amounts_sample_wide(struct world *, unsigned nemesis, uint32_t draw, struct fault *);

/* triggers.c */
void triggers_begin(struct world *);
/* Both start to wait for the trigger, and replace an earlier wait for it. */
void triggers_arm_after(struct world *, unsigned nemesis, uint32_t draw);
void triggers_arm_until(struct world *, unsigned nemesis, uint32_t draw);

/* points.c */
void points_begin(struct world *);
void points_count(struct world *, group_id, enum activity, unsigned type);

/* watches.c */
void watches_begin(struct world *);
/* Like triggers_arm_after(), for a point of a server. If the nemesis has no such trigger, it waits
 * for a sampled site. */
void watches_arm(struct world *, unsigned nemesis, uint32_t draw);
/* Injects a follow-up with the cause FOLLOWS_POINT. Returns whether a fault has started. */
bool watches_inject(struct world *, const struct follow_up *);
/* Counts an event of a protocol for the listed faults that wait for it. */
void watches_count_event(struct world *, process_id node, enum activity, unsigned type);
/* A fault for which the node has halted has had its turn. */
void watches_release(struct world *, process_id);
/* If a nemesis has injected the entry's fault at a point, sets `at` and `cue` of `fault` to it. */
void watches_list(const struct world *, const struct fault_entry *, struct fault *);

/* compound.c */
/* Queues a follow-up for this time. It is dropped if all slots are in use. */
void compound_schedule(struct world *, struct follow_up, nanoseconds time);
/* Returns the first time from `time` on at which no event is queued. In a saved scenario, a fault
 * precedes all other events of its nanosecond, so it must do so in the original run too. */
nanoseconds compound_free_time(const struct world *, nanoseconds time);
/* Ends a fault right after the current event, unless it is permanent or ends by then. */
void compound_end_early(struct world *, unsigned number);
/* As nemesis_inject(), and schedules the rest of the burst. Or starts the nemesis's pattern. */
bool compound_start(struct world *, unsigned nemesis, uint32_t draw, uint64_t nodes);
/* The nemesis's trigger has fired on the node. The fault starts at `earliest`, which is in the
 * future, or after the nemesis's `wait`. */
void compound_triggered(struct world *, unsigned nemesis, process_id node, nanoseconds earliest);
/* Its `until` event has occurred. */
void compound_end_all(struct world *, unsigned nemesis);
/* The latest fault is a nemesis's `cut`. Adds one of the same duration, right after this event. */
void compound_add_cut(struct world *world, uint64_t senders, process_id receiver);
/* A fault has ended, and may be repeated. */
void compound_ended(struct world *, unsigned number);
/* Injects the follow-up in that slot. Returns whether a fault has started. */
bool compound_due(struct world *, unsigned slot);

/* buggify.c */
/* Schedules the faults for `buggify` of struct faults_setup. */
void buggify_begin(struct world *);
/* Returns the name of a random point of the cluster, or NULL if it has none. */
const char *buggify_random_point(struct world *, address_t);

/* commands.c */
const struct command_table *commands_table(const struct world *, group_id);
/* Returns whether the nodes are unmodified servers. Either all groups are, or none is. */
bool faults_hit_servers(const struct world *world);
/* Starts the queued executions. */
void commands_deliver(struct world *);
/* Schedules commands_poll(), unless it is scheduled. That returns whether the operator has acted. */
void commands_wake(struct world *);
bool commands_poll(struct world *);
/* Returns those of the nodes that are up and ready. */
uint64_t commands_ready_nodes(struct world *, uint64_t nodes);
/* Sets the command of a nemesis's `run`, and its target unless it is `aimed`. Returns false if no
 * node can run one. */
bool commands_sample(struct world *, unsigned nemesis, uint32_t draw, bool aimed, struct fault *);
/* Removes the targets of a `run` that cannot or may not run it. Returns whether one is left. */
bool commands_trim(struct world *, struct fault_entry *);
bool begin_run(struct world *, const struct fault *, const struct endpoint_set *hit);

/* membership.c */
/* A nemesis leaves this many members. A single server may never recover from a failed `admit`. */
enum { SERVERS_FEWEST = 2 };
void membership_begin(struct world *);
bool membership_uses_commands(const struct world *);
/* Returns the servers that stay down, because they are no members. */
uint64_t membership_absent(const struct world *);
bool membership_changing(const struct world *);
/* Returns whether any change has begun in this run. */
bool membership_has_changed(const struct world *);
/* Both return false if the operator cannot start now. */
bool membership_request(struct world *, uint64_t voters);
bool membership_transfer(struct world *, process_id heir);
/* Returns false if this membership fault or transfer needs a command with COMMAND_SCHEDULED. */
bool membership_is_sampled(const struct world *, enum fault_number);
/* Continues the current change, or abandons it. Returns whether it has acted. */
bool membership_poll(struct world *, bool gives_up);

/* heal.c: returns whether the group can serve with only the nodes in `core`. */
bool heal_group_can_work(const struct world *, group_id, uint64_t core);

/* budget.c */
/* As fault_beyond(), for the group in this run. */
const char *budget_excludes(const struct world *, const struct fault *, unsigned group);
/* Returns whether every layer tolerates this membership change of the nodes in `hit`. */
bool budget_layers_allow(struct world *, const struct fault *, uint64_t hit);
/* Leaves of those hit whom the model lets be hit. False: nobody. */
bool budget_trim(struct world *, struct fault_entry *);
/* What goes beyond that claim of a group where the fault hits as it does; NULL: nothing. */
const char *budget_beyond(struct world *, const struct fault_entry *, group_id, enum claim);
/* Those whose lost or rotten disk is not made good. */
uint64_t budget_damaged(struct world *);
/* It has fired: those whose disk is lost or rotten are damaged until they are repaired. */
void budget_note(struct world *, const struct fault_entry *);
/* The amounts that may be drawn: least and most. False: none. */
bool budget_amounts(const struct world *, const struct fault_kind *, const struct nemesis *,
		    int64_t amounts[2]);
/* Does a crash of the group that is hit last for ever, for somebody there survives no restart? */
bool budget_for_good(struct world *);
/* After the heal: what of those who are gone keeps the group's others from going on; or NULL. */
const char *budget_abandoned(const struct world *, group_id);
/* Whether the fault model allows stalls only up to BRIEF_STALL_MAX. */
bool budget_shortens_stalls(const struct world *);
/* The kinds that a nemesis may draw. */
uint64_t budget_kinds(const struct world *, const struct nemesis *);

/* What a nemesis draws, beside whom: the place of its choice. */
enum draw {
	DRAW_MEMBER,
	DRAW_LAST_MEMBER,
	DRAW_WEATHER,
	DRAW_STRETCH,
	DRAW_INTERVAL,
	DRAW_FIRES,
	DRAW_KIND,
	DRAW_ROLE,
	DRAW_ORDER,
	DRAW_WAY,
	DRAW_CLIENTS,
	DRAW_TYPE,
	DRAW_AMOUNT,
	DRAW_LASTS,
	DRAW_SPARED,
	DRAW_STRIKES,
	DRAW_START, /* This and the next one belong to timing.c. */
	DRAW_DURATION,
	DRAW_PERIOD, /* This and the next one belong to failures.c. */
	DRAW_PHASE,
	DRAW_AFTER_ELECTION,
	DRAW_AFTER,
	DRAW_UNTIL,
	DRAW_WAIT,
	DRAW_SAME_TARGET,
	DRAW_SINGLE_LINK,
	DRAW_SPLIT,
	DRAW_CLIENT_PART,
	DRAW_WIDE_AMOUNT,
	DRAW_POINT,
	DRAW_POINT_SHARE,
	DRAW_PATTERN,
	DRAW_SHAPE
};
static inline address_t draw_address(unsigned nemesis, enum draw what, unsigned type,
				     uint32_t ordinal)
{
	return choice_address(CHOICE_FAULT, nemesis, what, type, ordinal);
}

/* Says whom a fault hits, part by part. False where nobody fills one of its roles. */
bool faults_resolve(struct world *, struct fault_entry *);
/* Whether an active fault of one of these kinds (a set) hits the process. */
bool faults_hold(struct world *, process_id, uint64_t kinds);
/* Restarts it, unless a fault still keeps it down, and pauses it again if one asks for that. */
void faults_release(struct world *, process_id);
/* Is it down, or does a fault keep it so? */
bool faults_keep_down(struct world *, process_id);

/* Active faults of a kind, one after the other: from *at == 0 on; NULL: no more. */
const struct fault_entry *next_active(const struct world *, enum fault_number, unsigned *at);
/* That one of two independent accidents happens. */
static inline probability_t either(probability_t a, probability_t b)
{
	uint128_t neither = (uint128_t)(PROBABILITY_ONE - a) * (PROBABILITY_ONE - b);

	return PROBABILITY_ONE - (probability_t)(neither >> 32);
}
typedef void process_change(struct world *, process_id);
/* Changes each; false where there is nobody. */
bool on_processes(struct world *, const struct endpoint_set *hit, process_change *);

/* ---- What each kind does: the table is in kinds.c -------------------------------------------- */

typedef bool fault_begin(struct world *, const struct fault *, const struct endpoint_set *hit);
typedef void fault_end(struct world *, const struct fault *, const struct endpoint_set *hit);

/* processes.c */
fault_begin begin_crash, begin_wipe, begin_pause, begin_power_cut, begin_freeze;
fault_end end_crash, end_wipe, end_pause, end_freeze;
/* servers.c */
fault_begin begin_stall;
/* connections.c */
fault_begin connections_break;
fault_end connections_reset;
/* Decides which dead connections outlast the heal. Returns the nodes of the first, or 0. */
uint64_t connections_prepare_heal(struct world *);
/* groups.c */
fault_begin begin_join, begin_leave;
/* buggify.c */
fault_begin begin_buggify;
fault_end end_buggify;
/* cuts.c */
fault_begin begin_partition, begin_bridge, begin_ring, begin_chain, begin_isolate, begin_cut;
fault_end end_partition, end_bridge, end_ring, end_chain, end_isolate, end_cut;
/* links.c */
fault_begin begin_bend;
fault_end end_bend;
typedef void link_change(struct world *, endpoint_t from, endpoint_t to);
bool on_links_from_to(struct world *, const struct endpoint_set *from,
		      const struct endpoint_set *to, link_change *);
bool on_links(struct world *, const struct fault *, const struct endpoint_set *hit, link_change *);
/* slowdown.c */
fault_begin begin_slowdown;
fault_end end_slowdown;
/* disks.c */
fault_begin begin_write_error, begin_full_disk, begin_lying_sync, begin_rot;
fault_begin begin_stalled_sync, begin_call_error;
fault_end end_write_error, end_full_disk, end_lying_sync, end_stalled_sync, end_call_error;
/* voters.c */
fault_begin begin_admit, begin_dismiss, begin_transfer;
/* Ends the transfers that wait for an election. */
void voters_note_election(struct world *world, process_id leader);
/* Sends REQUEST_VOTERS to the leader. Returns false if the request cannot be made now. */
bool voters_request(struct world *, const struct endpoint_set *hit, uint64_t voters);
/* Returns the fault whose `begin` or `end` has received `hit`. */
struct fault_entry *fault_entry_of(const struct world *, const struct endpoint_set *hit);
/* Has all come about that was asked for? */
bool voters_settled(struct world *);
/* Returns whether a quorum of the voters would still know the state at their change after a
 * restart. Until then, the group may need the earlier voters. */
bool voters_have_stored(struct world *);
/* So many may be missing, now and whatever comes about of what was asked for. */
unsigned voters_spare(struct world *, group_id);
/* Those of a set who could lead in the leader's place. */
uint64_t heirs(struct world *, uint64_t set);
/* replacement.c */
fault_begin begin_replace, begin_reconfigure;
/* The voters after replacing `targets`; 0 if none of them is a voter or spares are lacking. */
uint64_t replacement_voters(struct world *, uint64_t targets);
/* Damaged nodes whose replacement is durable. They no longer count against the fault budget. */
uint64_t replacement_retired(struct world *);
/* Samples the targets of a nemesis's request into `hit`. Returns false if no request is safe. */
bool replacement_trim(struct world *, const struct fault_entry *, uint64_t impaired, uint64_t *hit);
/* clocks.c */
fault_begin begin_clock_jump, begin_clock_drift;
fault_end end_clock_drift;

/* ---- upgrades.c ------------------------------------------------------------------------------ */

fault_begin begin_upgrade;
/* Returns whether some node has a second version. */
bool upgrades_are_possible(const struct world *world);
/* Adapts an upgrade that a nemesis has sampled to nodes with a base: it gets a permitted direction,
 * and in place of a random node one that has the other version. Returns false if none is left. */
bool upgrades_aim(struct world *world, unsigned number, uint32_t draw, struct fault *fault);

#endif

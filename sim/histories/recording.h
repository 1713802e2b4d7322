/*
 * A recorded history: what clients asked, and what they were told, in the order of the file, which
 * is the order in time, unless its times say otherwise (order.c).
 */
#ifndef SIM_HISTORIES_RECORDING_H
#define SIM_HISTORIES_RECORDING_H

#include "sim/consistency/consistency.h"
#include "sim/histories/events.h"

enum answer {
	ANSWER_OK,
	ANSWER_FAIL,   /* it certainly did not happen */
	ANSWER_UNKNOWN /* info, or the file ends: it may happen at any time, or never */
};

/* One operation: an invocation and its completion. */
struct recorded_call {
	struct datum asked, told;            /* the values of the two events; nil: none */
	const struct datum *conditions;      /* Of a refused transaction; or NULL. */
	struct version_fields *versions;     /* Of both events; or NULL. */
	int64_t process;                     /* anonymous ones count down from -1 */
	int64_t invoked_time, returned_time; /* as recorded; INT64_MIN: not */
	uint32_t invoked, returned; /* positions among the events; NEVER_RETURNED: no return */
	uint32_t invoked_line, returned_line;
	uint32_t key;  /* in `keys`; 0: none */
	uint16_t name; /* in `operations`, from 1; 0: none */
	uint16_t client; /* See struct event. */
	uint8_t answer;
	bool final : 1;  /* It is marked as a final read. */
	bool decisive : 1; /* A final read that had to succeed, and to be up to date. */
	bool overdue : 1;  /* A final read that timed out in a healthy cluster. */
	bool unseen : 1;   /* Its client knew of updates that it had not received. */
	bool untrue : 1; /* A cas that did not find the expected value. */
	bool invocation_has_value : 1,
		completion_has_value : 1; /* The field exists; it may be nil. */
};

/* A line of the nemesis. */
struct disturbance {
	struct datum name, value, phase, what;
	int64_t time; /* INT64_MIN: not recorded */
	uint32_t at;  /* position among the events */
	unsigned line;
};

struct recording {
	enum format format;
	struct recorded_call *calls; /* in the order of their invocations */
	uint32_t count;
	struct disturbance *disturbances;
	uint32_t disturbance_count;
	uint32_t events;
	struct names operations, keys;
	struct datum start; /* what stood under each key at first, where that is said */
	bool start_given;   /* The user gave `start`, so even nil overrides a model's default. */
	uint64_t permits;   /* The limit on the holds of a semaphore or a lock; 0 if there is none. */
	struct versioned_call *versioned; /* By call, after versions_normalize(); or NULL. */
	struct recorded_call *plain_calls; /* `calls` before versions_normalize(); or NULL. */
	bool has_revisions;               /* Its versions are named revisions. */
	bool keys_from_pairs; /* shorthand_expand() has moved the keys out of the values. */
	struct trouble assumption; /* The first result that was reinterpreted to make it valid. */
	uint32_t ok, failed, unknown;
	uint32_t processes;     /* that ever asked */
	uint32_t most_open;     /* at one time, those of unknown outcome not counted */
	uint32_t backwards;     /* events whose time is less than that of the one before */
	bool by_time;           /* not the order of the file, but that of its times counts */
	bool lacks_invocations; /* A completion precedes every invocation. */
	uint32_t came_back;     /* questions of a process whose last outcome was unknown */
	uint32_t strange;       /* lines of a log that are not the history's */
	unsigned backwards_line; /* Of the first event that `backwards` counts. */
	unsigned
		ambiguous_line; /* A response without a process had several possible invocations. */
	struct trouble trouble; /* line 0: none */
	struct field_summary fields;
	struct pool pool;
};

/* False, with `trouble`, where this is no history. The text must stay as long as the recording. */
bool recording_read(struct recording *, enum format, char *text, size_t size);
/* Like recording_read(), with the renamings of `map`, which may be NULL. If `by_time`, the order of
 * the file is ignored, and its events are taken in the order of their times. */
bool recording_read_as(struct recording *, enum format, const struct field_map *map, bool by_time,
		       char *text, size_t size);
void recording_free(struct recording *);

/* Are its times whole: none is missing, and nobody was answered before he asked? */
bool recording_is_timed(const struct recording *);
/* Puts all into the order of their times, which are whole. */
void recording_sort(struct recording *);

/* Changes the outcome of one of its calls, and the counts. An unknown outcome has no return. */
void recording_set_answer(struct recording *, struct recorded_call *, enum answer);

/* Returns true if the call's operation has this name. */
bool recorded_call_is(const struct recording *, const struct recorded_call *, const char *name);

/* False, always; says at the line of the call, or of its answer, what makes no sense there. */
bool call_trouble(const struct recording *, const struct recorded_call *, bool answer,
		  const char *what, struct trouble *);

/* Formats the lines of a call in `text`, as "3-7" or "3", and returns `text`. */
enum { RECORDED_LINES_MAX = 32 };
const char *recorded_call_lines(const struct recorded_call *, char text[RECORDED_LINES_MAX]);

/* Returns whether some operation has this name. */
bool recording_has_operation(const struct recording *recording, const char *name);

#endif

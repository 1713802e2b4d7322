/*
 * Reads one history file and checks it. Nothing here prints: every error is returned as data.
 *
 * Zero a `struct file_check`, set its `path`, and call file_check_read(), fields_check() and
 * file_check_run() in this order. Call file_check_free() whether or not they succeed.
 */
#ifndef SIM_HISTORIES_FILE_CHECK_H
#define SIM_HISTORIES_FILE_CHECK_H

#include "sim/base/input.h"
#include "sim/histories/caveats.h"
#include "sim/histories/explanation.h"
#include "sim/histories/fields.h"
#include "sim/histories/models/alternatives.h"

/* The source of the order of events. */
enum file_order {
	FILE_ORDER_DETECTED, /* Position, unless a complete set of timestamps contradicts it. */
	FILE_ORDER_POSITION,
	FILE_ORDER_TIME
};

/* The user's choices. The format, model and initial value are detected unless they are given. */
struct file_check_options {
	bool format_given, level_given, initial_given;
	enum format format;
	enum file_order order;
	struct datum initial;   /* The initial value of each key. It must outlive the check. */
	struct subject subject; /* The model. Its name is NULL if it is not given. */
	uint64_t permits; /* The most holds of a semaphore or reentrant lock; 0 if not given. */
	struct field_map map;
	uint32_t levels;       /* A set of isolation levels. 0 is strict serializability. */
	bool eventual;         /* The level is eventual consistency. */
	size_t size_max;       /* The largest file, in bytes after decompression. */
	size_t memory;         /* The checker's limit in bytes. 0 selects the default. */
	uint64_t budget_units; /* The work limit; see check_budget_for(). */
};

/* One file, and the results of the steps so far. */
struct file_check {
	/* Borrowed. "-" is standard input. file_check_read() replaces a result folder by
	 * `path_in_folder`, the history in that folder. */
	const char *path;
	char *path_in_folder;
	char *text;        /* The file's contents, into which `recording` points. */
	bool format_known; /* False for an empty file, unless the format was given. */
	bool format_given, model_given, start_given;
	bool maelstrom_test; /* Its folder is that of a test of Maelstrom's lin-kv. */
	struct recording recording;
	struct subject subject; /* Its name is NULL if the history has no operations. */
	struct trouble warnings[FIELD_WARNINGS]; /* The caller fills them with fields_check(). */
	struct trouble caveats[CAVEATS];         /* Set only if the history passes. */
	struct datum start_declined;             /* A value that the first reads suggest, or nil. */
	bool passes_with_start;                  /* With that value, the violation disappears. */
	uint64_t budget_units;                   /* The work limit. */
	uint64_t steps;                          /* Spent from that budget. */
	struct explanation explanation;
	bool verdict_only;                  /* A violation needs no explanation. */
	double read_seconds, judge_seconds; /* Wall-clock time. */

	/* Set only if the history does not pass under a guessed model. The strictest is first. */
	struct alternative_found other_models[ALTERNATIVES_MAX];
	unsigned other_model_count;

	/* Set if the subject is an object. */
	struct object_history object;
	struct finding finding;
	uint32_t *core;          /* Owns the array `finding.core`. */
	bool passes_if_eventual; /* It is not linearizable, but eventually consistent. */

	/* Set instead of `finding` if the subject has a workload's checker. */
	struct workload_finding workload;
	bool wrong_final_state; /* The decisive reads of its keys have an anomaly, at any level. */

	/* Set if the subject is transactions. */
	uint32_t levels;     /* The requested isolation levels. 0 for other subjects. */
	bool level_replaced; /* The jepsen.log names a level that is not supported. */
	struct transaction_history transactions;
	struct transactions_finding anomalies;
};

/* The reason why a file cannot be checked. */
struct file_check_error {
	enum file_check_error_kind {
		FILE_CHECK_UNREADABLE,        /* See `input`. */
		FILE_CHECK_UNKNOWN_FORMAT,    /* The file is not empty, and matches no format. */
		FILE_CHECK_SEVERAL_HISTORIES, /* See `trouble`. */
		FILE_CHECK_ORDER_UNUSABLE,    /* Operation records cannot be ordered by position. */
		FILE_CHECK_MALFORMED,         /* See `trouble`. `detected` is a format. */
		FILE_CHECK_UNKNOWN_MODEL,     /* See `trouble`. */
		FILE_CHECK_EVENTUAL_UNUSABLE, /* The model has no check of eventual consistency. */
		FILE_CHECK_LEVEL_UNUSABLE,    /* An isolation level was given for an object. */
		FILE_CHECK_PERMITS_UNUSABLE,  /* The model has no permits. */
		FILE_CHECK_PERMITS_MISSING,   /* A semaphore needs their number. */
		FILE_CHECK_INITIAL_UNUSABLE,  /* The model always starts empty. */
		FILE_CHECK_INITIAL_NOT_COUNT, /* A counter's initial value is not a number. */
		FILE_CHECK_INITIAL_NOT_BALANCE, /* A bank's initial value is not a number. */
		FILE_CHECK_INVALID_OPERATION    /* See `trouble`. `detected` is a model. */
	} kind;
	struct input input;     /* Its error fields. It has no text. */
	struct trouble trouble; /* The position in the file, and the cause. */
	const char *detected;   /* The static name that detection chose, or NULL. */
};

/* Reads the file, orders its events and selects its model. Returns false and fills `error` on
 * failure. fields_check() may follow even then, because a misnamed field may be the cause. */
bool file_check_read(struct file_check *checked, const struct file_check_options *options,
		     struct file_check_error *error);

/* Selects the initial value, checks the history and explains a violation. `room` is the checker's
 * working memory, which several files may share. Returns false and fills `error` if the input is
 * invalid. A violation is not an error. */
bool file_check_run(struct room *room, struct file_check *checked,
		    const struct file_check_options *options, struct file_check_error *error);

/* The first step of file_check_run(): checks the history under `checked->subject` alone, and
 * replaces any earlier result. */
bool file_check_judge(struct room *room, struct file_check *checked,
		      const struct file_check_options *options, struct file_check_error *error);

/* The result at the requested level. The headline and the exit status both derive from it. */
struct file_verdict {
	enum legality legality;
	const char *words; /* Static, such as "not linearizable". */
	bool nothing;      /* No operation has a result, so nothing was checked. */
};
/* Returns the verdict after file_check_run() has succeeded. */
struct file_verdict file_check_verdict(const struct file_check *checked);

/* If the history does not pass, returns the name of a weaker level at which it does; or NULL. */
const char *file_check_weaker_level(const struct file_check *checked);

/* Releases the members, and zeroes the structure. */
void file_check_free(struct file_check *checked);

#endif

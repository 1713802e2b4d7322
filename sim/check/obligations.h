/*
 * Obligations: the evidence that a pass needs. A feature has a row in obligation_table.h, and
 * counts its evidence with obligations_note(). Only obligation_status() decides what missing
 * evidence means, for every command. The summaries, the JSON outputs and the databases follow the
 * table.
 *
 * One type serves for a run and for the sum of many. The list is sorted, so a sum does not depend
 * on the order of its runs.
 */
#ifndef SIM_CHECK_OBLIGATIONS_H
#define SIM_CHECK_OBLIGATIONS_H

#include <stdint.h>
#include <stdio.h>

#include "sim/base/text_buffer.h"
#include "sim/check/obligation_table.h"
#include "sim/gnu.h"

enum obligation_kind {
#define X(constant, ...) OBLIGATION_##constant,
	OBLIGATION_TABLE(X)
#undef X
		OBLIGATION_KINDS
};

/* A set of kinds is a uint128_t. */
#define OBLIGATION_BIT(kind) ((uint128_t)1 << (kind))

/* A fix can make these impossible, so a regression test waives them. */
#define REGRESSION_WAIVED                                                                          \
	(OBLIGATION_BIT(OBLIGATION_FAULT_FIRES) | OBLIGATION_BIT(OBLIGATION_OVERRIDE_MATCHES) |    \
	 OBLIGATION_BIT(OBLIGATION_STEP_TAKEN) | OBLIGATION_BIT(OBLIGATION_LEADER_ELECTED) |       \
	 OBLIGATION_BIT(OBLIGATION_NEMESIS_FIRES))

enum obligation_scope {
	SCOPE_EACH_RUN, /* Any miss leaves it unmet. */
	SCOPE_SOME_RUN, /* Any evidence meets it, in any run of the command. */
};

/* The values of `run.strict`. */
enum strictness {
	STRICTNESS_LENIENT, /* false */
	STRICTNESS_DEFAULT, /* It is omitted. */
	STRICTNESS_STATED,  /* true */
};

/* A few samples often lack some evidence by chance. Unless `run.strict` is stated, a search owes it
 * only after this many runs have tried. */
enum { SEARCH_RUNS_LEAST = 20 };

struct obligation_row {
	const char *former_name; /* Stored files of 1.x have this name too. It may be NULL. */
	enum obligation_scope scope;
	bool is_remark; /* A pass only mentions a miss. Otherwise the obligation is required. */
	bool if_strict; /* A stated `run.strict: true` requires this remark. */
	bool always;    /* `run.strict: false` does not lift it. */
	unsigned search_runs;  /* If not 0, `always` holds in a search from this many runs on. */
	bool is_certain;       /* A miss does not depend on the sample, so one run proves it. */
	bool needs_all_shards; /* One shard of a search owes it only if `run.strict` is stated. */
	bool of_each_file;     /* In a search of several files, each must meet it, strict or not. */
	bool voids_search;     /* --findings-exit does not hide it. */
	bool reports_each_miss;  /* A miss is a condition even if another run meets it. */
	bool warns;              /* A summary prints each miss. */
	bool shares_misses;      /* Another row has the condition for its misses. */
	const char *noun, *rest; /* Its text: "2 NOUNs REST". */
	const char *reason;      /* The reason ID, with * for the subject. NULL: the name. */
	const char *advice;      /* The action other than a waiver, without a full stop, or NULL. */
	uint128_t waived_with;   /* The other kinds whose waiver covers this one. */
	unsigned met_per_miss;   /* If not 0, a summary omits 1 + met / met_per_miss misses. */
	unsigned runs_least;     /* It is never required before this many runs have tried. */
	const char *sampled_subject; /* If not NULL, `runs_least` applies only to this subject. */
};

extern const struct obligation_row obligation_rows[OBLIGATION_KINDS];
extern const char *const obligation_names[OBLIGATION_KINDS + 1]; /* It ends with NULL. */

/* Returns the kind with this name or former name, or OBLIGATION_KINDS. */
enum obligation_kind obligation_named(const char *name);

enum { OBLIGATION_SUBJECT_MAX = 44, OBLIGATIONS_MAX = 232, OBLIGATION_TEXT_MAX = 512 };

struct obligation {
	uint32_t kind;                        /* enum obligation_kind */
	char subject[OBLIGATION_SUBJECT_MAX]; /* Such as an operation type. It may be empty. */
	uint64_t met, missed;                 /* The evidence, such as keys read and not read. */
	uint64_t runs; /* The runs with a miss, or all that noted it if misses are not reported. */
	/* Those of them that require it, that do so with a stated `run.strict`, and that waive it.
	 */
	uint64_t required, strict, waived;
};

/* It starts zeroed, and holds no pointers. */
struct obligations {
	enum strictness strictness; /* Of one run. */
	uint128_t waived;           /* Of one run: the kinds that its scenario does not ask for. */
	uint128_t lenient;          /* Of one run: the kinds to which STRICTNESS_LENIENT applies. */
	/* Of one run: the first explained miss that makes it inconclusive, if the text is set. */
	struct obligation explained;
	char explanation[OBLIGATION_TEXT_MAX];
	unsigned count;
	alignas(uint128_t) struct obligation list[OBLIGATIONS_MAX]; /* No padding follows it. */
};

/* The runs from which a list has its evidence. */
enum obligation_extent {
	EXTENT_RUN,    /* One run, which others may follow. */
	EXTENT_SEEDS,  /* All runs of a scenario or a sweep. */
	EXTENT_SHARD,  /* One of several shards of a fuzzing search. */
	EXTENT_SEARCH, /* A whole fuzzing search. */
};

enum obligation_status {
	OBLIGATION_MET,
	OBLIGATION_WAIVED,       /* It is unmet, and the scenario does not ask for it. */
	OBLIGATION_UNMET,        /* It is a condition of the pass. */
	OBLIGATION_INCONCLUSIVE, /* It is unmet and required, so there is no pass. */
};

enum obligation_demand {
	DEMAND_STATED,     /* `run.strict` and `run.waive` apply. */
	DEMAND_IF_STRICT,  /* It is a remark, unless `run.strict: true` is stated. */
	DEMAND_NOT_STRICT, /* It is a remark. */
	DEMAND_WAIVED,     /* The entry is waived in any case. */
};

/* Adds evidence to the list of one run. `subject` may be "". For an obligation of SCOPE_SOME_RUN,
 * zero counts record that it exists. */
void obligations_note(struct obligations *run, enum obligation_kind kind, const char *subject,
		      uint64_t met, uint64_t missed);
/* The same, for evidence that the scenario demands less strongly. */
void obligations_note_as(struct obligations *run, enum obligation_demand demand,
			 enum obligation_kind kind, const char *subject, uint64_t met,
			 uint64_t missed);
/* Notes one miss, with a sentence that becomes the reason if this makes the run inconclusive. */
void obligations_miss(struct obligations *run, enum obligation_kind kind, const char *subject,
		      const char *format, ...) printf_like(4, 5);
/* Returns the entry, and adds it with zero counts if it is new. In a full list, the new subjects of
 * a kind share one entry. The pointer is valid until the next call. */
struct obligation *obligations_entry(struct obligations *obligations, enum obligation_kind kind,
				     const char *subject);
void obligations_add(struct obligations *sum, const struct obligations *more);
/* Returns the sum of a kind's entries over all subjects. */
struct obligation obligations_total(const struct obligations *obligations,
				    enum obligation_kind kind);

enum obligation_status obligation_status(const struct obligation *obligation,
					 enum obligation_extent extent);
/* Returns the next entry after `previous` (NULL: the first) that makes this extent inconclusive, or
 * NULL. For a sum, it skips those that have made their own run inconclusive. */
const struct obligation *obligations_failed(const struct obligations *obligations,
					    enum obligation_extent extent,
					    const struct obligation *previous);
/* Returns whether the entry is a condition of a pass. */
bool obligation_is_condition(const struct obligation *obligation);
/* Returns whether the user can act on the entry, so that a summary prints it by default. */
bool obligation_needs_action(const struct obligation *obligation);
/* Returns whether evidence can meet this kind. The others are remarks that only count events. */
bool obligation_has_status(enum obligation_kind kind);
/* Returns whether a condition of this kind counts misses, and not subjects without evidence. */
bool obligation_counts_misses(enum obligation_kind kind);

/* ---- Text, in obligation_text.c -------------------------------------------------------------- */

/* Returns "met", "waived", "unmet" or "inconclusive". */
const char *obligation_status_name(enum obligation_status status);
/* These write the stable reason ID of an unmet obligation, and a sentence about it. */
void obligation_reason_id(const struct obligation *obligation, char *id, size_t size);
void obligation_reason(const struct obligation *obligation, char *reason, size_t size);
/* Appends a line with the entries of one kind that need an action, and that action. With `verbose`,
 * it appends a clause with all conditions of the kind instead. Appends nothing if there is none. */
void obligations_describe_kind(const struct obligations *obligations, enum obligation_kind kind,
			       bool verbose, struct text *text);
/* Like that, but never appends advice. Returns false if the kind has no such condition. */
bool obligations_state_kind(const struct obligations *obligations, enum obligation_kind kind,
			    bool verbose, struct text *text);
/* Calls obligations_describe_kind() for each kind. `text` must be empty. */
void obligations_describe_conditions(const struct obligations *obligations, bool verbose,
				     struct text *text);
/* Appends the requested and completed transfers and membership changes, if any were requested. */
void obligations_describe_requests(const struct obligations *obligations, struct text *text);
/* Prints an indented list of the obligations, each with its status and its evidence. */
void obligations_print(FILE *out, const struct obligations *obligations,
		       enum obligation_extent extent);

#endif

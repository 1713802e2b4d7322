/*
 * The table of history models. Each model has one row, in the file of its family, and the rest of
 * this module reads that row. A member that is 0 or NULL selects the general behaviour.
 * tests/extending.md has the steps to add a model.
 */
#ifndef SIM_HISTORIES_HISTORY_MODEL_H
#define SIM_HISTORIES_HISTORY_MODEL_H

#include "sim/histories/models/alternatives.h"
#include "sim/histories/operations.h"

/* A violation, and the buffer for one sentence about its cause. */
struct cause {
	const struct recording *recording;
	const struct model *model;
	const struct object_history *object;
	const struct operation *stuck; /* The first operation whose response has no valid order. */
	char *text;
	size_t size;
};

static inline unsigned cause_line(const struct cause *cause, const struct operation *operation)
{
	return cause->recording->calls[operation->source].invoked_line;
}

/* A result that an operation might have had, for people and for the checker. */
struct possible_result {
	struct datum shown;
	struct told told;
};

/* The code and data that related models share. */
struct model_family {
	bool has_versions;  /* Calls have versions, and only versions_detect() selects the model. */
	bool shows_results; /* A label includes each result that is not nil. */
	const struct alternative *alternatives; /* Ends with a row of zeros. */
	/* Returns the model that --permits selects without --model. */
	const struct model *(*with_permits)(const struct recording *);

	/* Rewrites the calls once, before they are converted. */
	void (*normalize)(struct recording *);
	/* Returns the index of an operation, or -1. It may accept the names of related models. */
	int (*operation)(const char *name);
	/* Converts one call in place of the general code. Returns NULL, or why it is invalid. */
	const char *(*convert)(const struct recording *, uint32_t call, struct object_history *,
			       struct told *);
	/* Edits the converted operations. Returns false with `trouble` if a call is invalid. */
	bool (*complete)(const struct recording *, const struct model *, struct object_history *,
			 struct trouble *trouble);

	/* Returns true if the operation shows that its key left the initial state. */
	bool (*shows_change)(const struct told *);
	/* After a pass, fills `caveat` if an element was never returned. */
	void (*check_deliveries)(const struct recording *, const struct model *,
				 const struct object_history *, struct trouble *caveat);
	/* Writes the cause of a violation, or leaves the text unchanged. */
	void (*describe)(const struct cause *);
	/* Stores at most `most` results that operation `at` of `past` might have had, and returns
	 * their number. Their data belong to the object history. */
	unsigned (*results)(const struct recording *, struct object_history *,
			    const struct history *past, size_t at, struct possible_result *,
			    unsigned most);
};

struct operation_meaning {
	const char *name;
	unsigned parts; /* A set of enum part. */
};

struct history_model {
	const struct model *model;
	const struct model_family *family; /* Required. */
	/* Adds to and overrides the meanings in operations.c. Ends with a row of zeros. */
	const struct operation_meaning *meanings;
	enum {
		VALUES_OPAQUE,  /* They are only compared. */
		VALUES_STRINGS, /* They can be appended to, and an empty one equals nil. */
		VALUES_NUMBERS, /* The model calculates with them. */
		VALUES_TOKENS /* Numbers that the system chooses, and that an argument may omit. */
	} values;
	enum {
		INITIAL_EMPTY,    /* --initial is an error. */
		INITIAL_INFERRED, /* Without --initial, the first reads show it. */
		INITIAL_OFFSET    /* 0, or the number of --initial, which each result includes. */
	} initial;
	enum { PERMITS_UNUSABLE, PERMITS_OPTIONAL, PERMITS_REQUIRED } permits;
	bool yes_or_no;       /* Operations have no values, and either succeed or are refused. */
	bool returns_written; /* Each value that is read must have been written. */
	bool keys_in_values;  /* A value may be a pair [key value]. */
	const struct workload_checker *eventual; /* The checker for --level eventual. */

	/* Detection skips the model if this operation returns one of these two kinds of value. */
	struct {
		const char *operation;
		enum datum_kind kind, other;
	} never_returns;
	/* Returns true to select the model before others that also have all the operations. */
	bool (*preferred)(const struct recording *);
	/* Finds a model that fits as well as this guess, but rejects other histories. Returns the
	 * assumption that only the guess makes, or NULL if there is no such model. */
	const char *(*rival)(const struct recording *, struct subject *rival);
	/* Like `results`, for a read that returns one value. The default is the latest writes. */
	unsigned (*read_values)(const struct object_history *, const struct history *past,
				size_t at, struct datum *, unsigned most);
};

/* The rows of each family's file. Each array ends with a row of zeros. */
extern const struct history_model versioned_models[], lock_models[], container_models[],
	set_models[], register_models[];

/* Returns the row of a model. For NULL or a plug-in's model, returns the default row. */
const struct history_model *history_model_of(const struct model *);

/* Returns the parts that the first row with such a meaning gives to an operation, or 0. */
unsigned history_model_any_parts(const char *name);

#endif

/* The options, findings and totals of a fuzzing search: the data that its database stores. */
#ifndef SIM_SEARCH_DATABASE_TOTALS_H
#define SIM_SEARCH_DATABASE_TOTALS_H

#include "sim/check/obligations.h"
#include "sim/scenario/scenario.h"
#include "sim/search/database/known.h"

enum {
	FRAMES_MAX = 256,
	FINDINGS_MAX = 200,
	SAVED_MAX = 1000,
	EXAMPLES_MAX = 400,
	FINDING_PATH_MAX = 600,
	FINDING_TITLE_MAX = 640,
	OTHER_CHECKERS_MAX = 64,
	FINDING_NEEDS_MAX = 512,
	SHARDS_MAX = 1000000
};

struct database;
struct found;

struct fuzz_options {
	struct scenario *const *frames; /* run i is a world of frame i % frame_count */
	unsigned frame_count;
	unsigned file_count; /* The first frames come from scenario files. */
	uint64_t seed;       /* of the first world of each frame; then the next */
	uint64_t runs;       /* 0: until `ends`, on the wall clock */
	int64_t ends;
	unsigned shard, shards;    /* of the runs, every so manieth from this on; from 0 */
	struct database *database; /* NULL, or has what was run already, and takes the rest */
	struct search_limits limits;
	/* Prints the command that reproduces a saved finding. */
	void (*replay)(FILE *, const char *path, const struct search_limits *);
	/* Prints a finding as soon as it is saved. May be NULL. */
	void (*announce)(FILE *, const struct found *);
	FILE *announcements;
	const char *found;              /* the folder where findings are filed */
	struct known_findings *known;   /* May be NULL. */
	bool tells;                     /* prints the world of each run before it is judged */
	uint64_t shrink_budget;         /* --shrink-budget; 0 if it is not given. */
	bool fail_fast;                 /* Stop at the first finding that fails the command. */
	bool only_new;                  /* A finding that the base has too does not fail it. */
	bool allow_unknown;             /* An inconclusive run does not fail the command. */
	const struct setting_list *set; /* The --set options, which the frames have; or NULL. */
	bool prune_saved;               /* Saved findings that are fixed are deleted. */
};

struct found {
	struct finding_key key;
	char title[FINDING_TITLE_MAX]; /* "PROTOCOL CHECKER: description", for people. */
	char sentence[SENTENCE_MAX];   /* of the run that was filed */
	char path[FINDING_PATH_MAX];   /* of its scenario; "": the machine does not write it */
	char needs[FINDING_NEEDS_MAX]; /* See struct shrunk. Databases do not store it. */
	uint64_t runs;                 /* that are convicted of it; 0: it came behind others */
	uint64_t operations;           /* of the one that was filed */
	unsigned filed;                /* The number of minimizations; see database.h. */
	bool whole;                    /* nothing of it can go any more */
	uint64_t first;                /* run that has shown it, from 1 */
	unsigned frame;
	uint64_t seed;     /* of that */
	uint64_t events;   /* that are left of it */
	unsigned steps;    /* faults and operations: likewise; see steps_of */
	bool known;        /* --known lists it, or it is the base's own. */
	bool is_in_base;   /* The base alone has it too. Databases do not store this. */
	bool inconclusive; /* nobody is convicted: something could not be judged */
	bool died;         /* ordeal itself did */
	bool uncounted;    /* Its run has not been added to the totals. */
	bool borrowed;     /* Until it is minimized, `path` is a file of an earlier search. */
	bool repeats;    /* It was announced with such a file, so its own path may still change. */
	bool lacks_size; /* `events`, `steps` and `whole` are unknown. */
	bool voids_search; /* See struct obligation_row. */
	/* That of its first run, if it reached the event limit; or 0. Databases do not store it. */
	uint64_t limit_fingerprint;
	bool repeats_once;   /* That run gets no result folder. Databases do not store it. */
	uint64_t work_left;  /* Of its budget, after its first minimization. */
	unsigned tried_runs; /* The runs that were tried as further examples. */
	/* The ID of an earlier finding whose scenario also has this one, or "". */
	char same_outage[FINDING_ID_MAX];
};

/* Databases store these numbers. */
enum saved_state {
	SAVED_NEW,
	SAVED_STILL_FAILING,
	SAVED_NOT_REPRODUCED,
	SAVED_NOT_REPLAYED,
	SAVED_BLOCKED,  /* Its replay fails with another finding. */
	SAVED_EXCLUDED, /* It needs a fault outside the present fault model. */
	SAVED_STATES
};
extern const char *const saved_state_names[SAVED_STATES];

static inline bool saved_state_passes(enum saved_state state)
{
	return state == SAVED_NOT_REPRODUCED || state == SAVED_EXCLUDED;
}

/* A file of an earlier search. With SAVED_NEW, this search has saved it: it is a further example of
 * a finding, or a finding of a replay. */
struct saved_finding {
	char path[FINDING_PATH_MAX];
	char id[FINDING_ID_MAX], message[SENTENCE_MAX]; /* Either may be empty. */
	enum saved_state state;
	bool known;      /* A --known line matches `id`, and the file has not passed. */
	bool is_in_base; /* See struct found. */
	bool has_size;   /* The members below are valid. Databases do not store them. */
	uint64_t events; /* The events of a replay's finding, after minimization. */
	unsigned steps;  /* Its steps; see steps_of(). */
	bool whole;      /* Its minimization has finished. */
};

/* See sim/search/fuzz/circumstances.h. The numbers are valid only within one build. */
struct circumstances {
	uint64_t faults;   /* A set of enum fault_number. */
	uint64_t settings; /* A set of options, planted bugs and disk settings. */
	uint64_t guard;    /* 1 + the rule of the first broken guard, or 0. */
};

/* A file of a finding, with its needs. See sim/search/fuzz/examples.h. */
struct finding_example {
	char path[FINDING_PATH_MAX]; /* Empty for a run whose minimization gave nothing new. */
	char id[FINDING_ID_MAX];
	struct circumstances needs;
	char description[FINDING_NEEDS_MAX]; /* Of the needs. Empty unless the file's run fails. */
};

enum { REQUIRED_MAX = 4 * CUSTOM_CHECKERS_MAX }; /* Pairs of a protocol and an invariant. */

/* All runs together. */
struct fuzz {
	uint64_t runs, events, checks[JUDGES], operations, answered, faults;
	uint64_t unserved;       /* Runs without a successful operation before the heal. */
	uint64_t gap_end;        /* runs are lacking behind these, up to this one; 0: none */
	uint64_t judged[JUDGES]; /* runs in which it had something to say */
	uint64_t cut_short;      /* Runs that a known finding ended before their last check. */
	nanoseconds simulated;
	uint64_t situations, lately; /* all that were met; those of them that are new of late */
	uint64_t points, points_hit; /* See sim/search/aiming. */
	uint64_t sometimes[FRAMES_MAX][GROUPS_MAX];
	unsigned finding_count; /* those beyond FINDINGS_MAX are runs without a finding */
	struct found findings[FINDINGS_MAX];
	unsigned saved_count;
	struct saved_finding saved[SAVED_MAX];
	unsigned example_count;
	struct finding_example examples[EXAMPLES_MAX];
	char index[FINDING_PATH_MAX + 16]; /* The path of the index page, once it is written. */
	bool has_too_slow;                 /* This process has met a `too-slow` run. */
	char too_slow[FINDING_PATH_MAX];   /* The path of its scenario, or "". */
	/* Totals from a database, for checkers that this build does not have. */
	struct checker_total {
		char name[FINDING_NAME_MAX];
		uint64_t checks, runs;
	} other_checkers[OTHER_CHECKERS_MAX];
	unsigned other_checker_count;
	struct finding_key required[REQUIRED_MAX]; /* See unmet.h. */
	unsigned required_count;
	struct obligations obligations;
	enum obligation_extent extent; /* Of those, once the search has ended. */
	bool abandoned;                /* --for cut a run short. */
	int status;                    /* enum exit_status: what stopped it */
};

/* Returns how many of options->runs belong to the options' shard. */
uint64_t fuzz_shard_runs(const struct fuzz_options *options);

/* Returns the finding with this key, and adds it if it is new. Returns NULL if FINDINGS_MAX exist.
 * `stored_title` is NULL, or comes from a database. It must then match too, because several legacy
 * signatures can translate to one ID. */
struct found *fuzz_finding(const struct fuzz_options *, struct fuzz *, const struct finding_key *,
			   const char *stored_title);

/* Appends a copy to fuzz->saved, and sets its `known`. Prints a warning if the list is full. */
void fuzz_add_saved(const struct fuzz_options *options, struct fuzz *fuzz,
		    const struct saved_finding *saved);
/* Adds the findings that only replays have met to fuzz->findings, with `first` 0. Call it after the
 * last run. */
void fuzz_add_replay_findings(const struct fuzz_options *options, struct fuzz *fuzz);
/* Returns the exit status for which the file calls. */
int fuzz_saved_status(const struct saved_finding *saved);
/* Returns the number of files, saved for the finding's checker, that have its ID and this state. */
unsigned fuzz_count_saved(const struct fuzz *fuzz, const struct found *finding,
			  enum saved_state state);
/* Returns true if this entry of fuzz->examples is the first failing file with its ID and needs. */
bool fuzz_example_is_distinct(const struct fuzz *fuzz, const struct finding_example *example);
/* Fills `list` with the finding's distinct examples. Returns their number, or 0 for only one. */
unsigned fuzz_examples_of(const struct fuzz *fuzz, const struct found *finding,
			  const struct finding_example *list[EXAMPLES_MAX]);
/* Returns true if the ID describes an effect that unrelated bugs commonly share. */
bool fuzz_names_symptom(const struct finding_key *key);

#endif

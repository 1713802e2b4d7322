/* The data that the parts of this module share. */
#ifndef SIM_RESULTS_STORY_INTERNAL_H
#define SIM_RESULTS_STORY_INTERNAL_H

#include "sim/base/text_buffer.h"
#include "sim/results/story/story.h"
#include "sim/results/trace/trace_spool.h"

enum subject_kind {
	SUBJECT_NONE,
	SUBJECT_TERM,
	SUBJECT_INDEX, /* A log entry or a slot. */
	SUBJECT_TRANSACTION,
	SUBJECT_REQUEST,
	SUBJECT_KEY
};

/* An inclusive range of terms, indexes, transactions, request IDs or keys. */
struct subject {
	enum subject_kind kind;
	uint64_t first, last;
	group_id group; /* The group that numbers the terms or indexes; otherwise 0. */
};

/* The number of events that are read at the start and before each fact. It limits the memory. */
enum { STORY_WINDOW = 20000 };

enum { STORY_VERB_MAX = 48, STORY_SUBJECTS_MAX = 8 };

/* The input of a step, or one of its effects. An effect that is a message was sent by the step. */
struct action {
	struct trace_head head; /* Its event is later than the step's if it waited or travelled. */
	struct subject subject;
	request_id request;        /* The operation that it carries, or 0. */
	uint64_t variant;          /* See struct trace_line. */
	uint64_t argument;         /* The first one of struct trace_line. */
	char verb[STORY_VERB_MAX]; /* "appended"; empty if a node's summary omits the action. */
	char *text;                /* Owned. */
};

/* One handler of a node, a crash or a fault. */
struct story_step {
	endpoint_t node; /* ENDPOINTS for a fault. */
	struct action input;
	struct action *effects;
	size_t effect_count;
	bool ignored;     /* The message has changed nothing. */
	bool cited;       /* It contains a fact of the violation. */
	bool selected;    /* The report shows it. */
	int weight;       /* Its relevance: see selection.c. */
	unsigned repeats; /* The number of recent steps of its shape, if it is the last of them. */
	uint64_t repeated_by; /* The set of their nodes. */
};

struct story {
	struct world *world;
	const struct violation *violation; /* Without facts if the run only reached a limit. */
	const struct violation *guard;     /* An earlier broken guard, or NULL. */
	uint32_t last_event;
	bool stuck;               /* The failure is a lack of progress. */
	bool lacks_leader;        /* It is stuck in an election. */
	struct story_step *steps; /* In the order of their events. */
	size_t step_count;
	/* The subject of the accused node's last action before the checker's report. */
	struct subject rejected;
	struct subject subjects[STORY_SUBJECTS_MAX]; /* Single items; the main one is first. */
	unsigned subject_count;
};

static inline bool story_is_message(const struct action *action, enum message_kind kind)
{
	return trace_is_message(&action->head) && action->head.subtype == kind;
}

/* Returns true for a request that the simulator has sent in the name of its receiver. With several
 * groups, it may also be a proposal of another node on the same machine. */
static inline bool story_is_from_operator(const struct trace_head *head)
{
	return trace_is_message(head) && head->subtype == MESSAGE_PROPOSAL &&
	       head->from == head->to;
}

/* actions.c: converts a line of the spool. The caller frees `text`. */
struct action story_action_of(const struct trace_line *line);

/* steps.c: reads the steps that precede the facts and the violation. */
void story_read_steps(struct story *story, FILE *spool);
void story_free_steps(struct story *story);
/* Returns the node's first handler in that event, or NULL. */
struct story_step *story_find_step(const struct story *story, uint32_t event, endpoint_t node);

/* subject.c: marks the cited steps, and sets `subjects`. `history` is the violation of
 * linearizability, or NULL. */
void story_find_subjects(struct story *story, const struct linearizability *history);
/* Returns true if the action executes or answers an operation on this key. */
bool story_uses_key(const struct story *story, const struct action *action, uint64_t key);
/* Returns the first of the story's subjects that the action concerns, or NULL. */
const struct subject *story_concern(const struct story *story, const struct action *action);
/* Appends a name such as "entry 3". */
void story_name_subject(const struct story *story, const struct subject *subject,
			struct text *text);

/* selection.c: sets `weight`, `repeats` and `selected` of each step. */
void story_select_steps(struct story *story);

/* waits.c: appends the state of a node in a stuck cluster, its timers and what it waits for. */
void story_describe_wait(const struct story *story, process_id id, struct text *text);

/* wording.c: appends the input and the effects of a step. */
void story_describe_step(const struct story *story, const struct story_step *step,
			 struct text *text);
/* Returns a new list of the node's actions on one of the story's subjects. */
json_t *story_summarize(const struct story *story, const struct subject *subject, process_id node);
/* Returns the length of the type's name, with which the text of a protocol message starts. */
int story_type_length(const struct action *message);

/* responses.c: if the step answers the request after applying an entry, although its node has never
 * executed that request, returns the effect that applied the entry. Otherwise returns NULL. */
const struct action *story_foreign_source(const struct story *story, const struct story_step *step,
					  request_id request);
/* Returns a new list of sentences about the results that clients got. `found` is the violation of
 * linearizability, or NULL. */
json_t *story_explain_responses(const struct story *story, const struct app *app,
				const struct linearizability *found);

#endif

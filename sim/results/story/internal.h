/* The data that the parts of this module share. */
#ifndef SIM_RESULTS_STORY_INTERNAL_H
#define SIM_RESULTS_STORY_INTERNAL_H

#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/check/commitment.h"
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

enum { STORY_VERB_MAX = 48, STORY_SUBJECTS_MAX = 8, STORY_OUTCOMES_MAX = 6 };

/* The input of a step, or one of its effects. An effect that is a message was sent by the step. */
struct action {
	struct trace_head head; /* Its event is later than the step's if it waited or travelled. */
	struct subject subject;
	request_id request;  /* The operation that it carries, or 0. */
	uint64_t variant;    /* See struct trace_line. */
	uint64_t argument;   /* The first one of struct trace_line. */
	address_t address;   /* Identifies a message and its duplicates; otherwise 0. */
	uint64_t set_timers; /* The types, of TRACE_LINE_TIMERS. */
	bool overwrites;     /* An append at an index that the log already had. */
	char *brief; /* Owned, or NULL. A shorter text; of a request or response, only its contents.
		      */
	char verb[STORY_VERB_MAX]; /* "appended"; empty if a node's summary omits the action. */
	char *text;                /* Owned. */
};

/* The reason why a message arrived late or twice. */
enum story_delay { DELAY_NONE, DELAY_FAULT, DELAY_OVERRIDE };

/* The classes of a step, as bits of a set. */
enum {
	STEP_ELECTION = 1 << 0, /* The node becomes leader. */
	STEP_RESTART = 1 << 1,
	STEP_CRASH = 1 << 2,
	STEP_WRITES = 1 << 3,       /* It writes to the disk. */
	STEP_LOSES_WRITES = 1 << 4, /* A crash that undoes unsynced writes. */
	STEP_CHANGES_INSPECTOR = 1 << 5,
	STEP_CHANGES_TIMER = 1 << 6, /* It sets the first timers, or leaves a type unarmed. */
	STEP_CHANGES_VOTERS = 1 << 7,
	STEP_REPLACES_STATE = 1 << 8, /* A truncation, a restored snapshot or corruption. */
	STEP_LANDMARK = 1 << 9, /* A node fault, a leader's resignation or an operator's request. */
	STEP_ON_SUBJECT = 1 << 10,       /* It acts on a subject of the violation, or fails to. */
	STEP_HEARS_OF_SUBJECT = 1 << 11, /* Such a step has sent its message. */
	STEP_OVERRIDDEN =
		1 << 12,        /* An override delays or repeats its input, or drops its output. */
	STEP_DELAYED = 1 << 13, /* A fault has delayed its message. */
	STEP_OVERTAKEN = 1 << 14,     /* Its message is out of order, or a duplicate. */
	STEP_REPLY = 1 << 15,         /* Its message responds to one of the node's own. */
	STEP_PROTOCOL = 1 << 16,      /* It handles a timer or a protocol message. */
	STEP_PROTOCOL_LOOP = 1 << 17, /* A stuck cluster repeats such a step. */
	STEP_FOR_REQUEST = 1 << 18,   /* It follows from the arrival of the failed request. */
	STEP_STALE = 1 << 19,         /* It is overtaken because of a fault or an override. */
	STEP_ON_KEY = 1 << 20,  /* It applies the subject, or any operation on the failing key. */
	STEP_DECIDES = 1 << 21, /* It commits, decides or responds, which usually needs a quorum. */
	STEP_LATE_LOOP = 1 << 22,    /* A stuck cluster repeats this reply after its timeout. */
	STEP_COUNTED = 1 << 23,      /* A reply after which the node reports a follower's match. */
	STEP_UNCOUNTED = 1 << 24,    /* A reply without effects, although its type is counted. */
	STEP_REPLY_LOOP = 1 << 25,   /* A stuck cluster repeats this reply with the same fields. */
	STEP_IGNORED_LOOP = 1 << 26, /* It repeats this request, which has no effects. */
	STEP_ACTS_ON_BLOCKER = 1 << 27, /* For example, it appends it or votes on it. */
	STEP_NAMES_BLOCKER = 1 << 28,   /* Its input or any effect concerns the blocker. */
	STEP_LOSES_MESSAGE = 1 << 29,   /* Its receiver is live at the end. */
	STEP_POSTPONES = 1 << 30,       /* See `postponed`. */
};

/* One handler of a node, a crash or a fault. */
struct story_step {
	endpoint_t node; /* ENDPOINTS for a fault. */
	struct action input;
	struct action *effects;
	size_t effect_count;
	bool ignored;      /* The message has changed nothing. */
	bool cited;        /* It contains a fact of the violation. */
	bool breaks_guard; /* It is cited only for an earlier broken guard. */
	bool selected;     /* The full story shows it. */
	bool decisive;     /* The short report shows it too. */
	bool interrupted;  /* The node crashed in this handler. */
	bool overtaken;    /* The node has received a later message of that sender before. */
	bool duplicate;    /* The node has received this message before. */
	enum story_delay delay;
	/* The checker's words for a fact of the violation in this step, or NULL. */
	const char *fact;
	unsigned classes;
	/* The last step of another node that led to this one, or NULL. */
	const struct story_step *remote_cause;
	/* A hash of the types of its input and effects, and of its node if that is a suspect. */
	uint64_t shape;
	json_t *printed; /* Owned. The last lines that a cited step printed, or NULL. */
	/* The expiry of a timer that this step has set, if the node then gave up; or NULL. */
	struct story_step *timeout;
	/* If the input is a reply that missed such a timeout: the step that set the timer. */
	const struct story_step *late_for;
	unsigned repeats;   /* The node's recent steps of its shape, if it is the last of them. */
	bool input_varies;  /* Their inputs differ, even for the same sender and receiver. */
	uint64_t postponed; /* Without a leader: the timer types that they set, and that never fire.
			     */
	bool is_marked_loop; /* The report marks it as the step that repeats without progress. */
};

struct followed_request {
	const struct history_record *invoked; /* NULL if the story follows no request. */
	uint64_t silent; /* The set of nodes that have not responded since they last received it. */
	uint64_t responsible; /* Those that have responded without naming another node. */
	struct {
		json_t *text; /* Owned. */
		uint64_t nodes;
		unsigned times;
	} outcomes[STORY_OUTCOMES_MAX];
	unsigned count, omitted;
};

struct story {
	struct world *world;
	const struct scenario *scenario;
	const struct app *app;
	const struct violation *violation; /* Without facts if the run only reached a limit. */
	const struct violation *guard;     /* An earlier broken guard, or NULL. */
	bool explains_result; /* The first of the `results` is the wrong one of a history. */
	bool cites_guard;     /* The steps of the violation have been cited, and those of the guard
				 follow. */
	uint32_t last_event;
	bool stuck;               /* The failure is a lack of progress. */
	bool lacks_leader;        /* It is stuck in an election. */
	struct story_step *steps; /* In the order of their events. */
	size_t step_count;
	json_t *faults;    /* All that have begun, in order, as in verdict.json. */
	uint64_t suspects; /* The cited nodes, and the one that waits in a stuck cluster. */
	/* The subject of the accused node's last action before the checker's report. */
	struct subject rejected;
	request_id last_applied; /* The last operation that it applied before that report, or 0. */
	struct subject subjects[STORY_SUBJECTS_MAX]; /* Single items; the main one is first. */
	unsigned subject_count;
	/* The remaining members describe a stuck cluster. */
	uint64_t live; /* The set of nodes that run, unless the heal has left them cut off. */
	struct followed_request request;
	struct held_lock lock; /* One that has outlived that request. */
	uint32_t last_success; /* The event in which a client last got a result. */
	process_id waiter;     /* The node that fails to proceed, or NO_PROCESS. */
	bool has_blocker; /* That node waits for the main subject, which is called the blocker. */
};

/* Each loop declares its last argument as a pointer. */
#define STORY_FOR_EACH(story, step)                                                                \
	for (struct story_step *step = (story)->steps;                                             \
	     step && step < (story)->steps + (story)->step_count; step++)
#define STORY_FOR_EACH_BACKWARDS(story, step)                                                      \
	for (struct story_step *step =                                                             \
		     (story)->step_count ? &(story)->steps[(story)->step_count - 1] : NULL;        \
	     step; step = step == (story)->steps ? NULL : step - 1)
#define STORY_FOR_EACH_EFFECT(step, effect)                                                        \
	for (const struct action *effect = (step)->effects;                                        \
	     effect && effect < (step)->effects + (step)->effect_count; effect++)

static inline bool story_step_is(const struct story_step *step, unsigned classes)
{
	return (step->classes & classes) != 0;
}

static inline uint64_t story_node_bit(const struct story_step *step)
{
	return step->node == ENDPOINTS ? 0 : (uint64_t)1 << step->node;
}

static inline bool story_is_message(const struct action *action, enum message_kind kind)
{
	return trace_is_message(&action->head) && action->head.subtype == kind;
}

/* A receiver discards a corrupt message, so no handler sees it either. */
static inline bool story_is_lost(const struct action *message)
{
	return message->head.kind == TRACE_LOST || message->head.kind == TRACE_CORRUPT;
}

/* Returns true for a request that the simulator has sent in the name of its receiver. With several
 * groups, it may also be a proposal of another node on the same machine. */
static inline bool story_is_from_operator(const struct trace_head *head)
{
	return trace_is_message(head) && head->subtype == MESSAGE_PROPOSAL &&
	       head->from == head->to;
}

/* actions.c: converts a line of the spool. The caller frees `text` and `brief`. */
struct action story_action_of(const struct trace_line *line);

/* steps.c: reads the steps that precede the facts and the violation. */
void story_read_steps(struct story *story, FILE *spool);
/* Sets `printed` of the cited steps. */
void story_read_printed(struct story *story, FILE *spool);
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
/* Returns true if the action concerns the blocker or, without one, any subject of a stuck cluster.
 */
bool story_names_blocker(const struct story *story, const struct action *action);
/* Appends a name such as "entry 3". */
void story_name_subject(const struct story *story, const struct subject *subject,
			struct text *text);

/* request.c: returns the invocation of the request to follow, or NULL. `healed` may be 0. */
const struct history_record *story_find_request(const struct story *story, nanoseconds healed,
						FILE *spool);
/* Takes note of a message of that request. */
void story_follow_request(struct followed_request *request, const struct trace_line *line);
/* Returns the member `request` of the story, which takes over the texts of the outcomes. */
json_t *story_take_request(struct story *story);

/* blocker.c: sets `waiter`, and returns the item that it waits for, which may be SUBJECT_NONE. */
struct subject story_find_blocker(struct story *story);
/* Returns true if the whole trace was read, and no node has acted on the blocker. */
bool story_blocker_is_untouched(const struct story *story);
/* Returns the node of the set that has applied the fewest commands, or NO_PROCESS. */
process_id story_least_advanced(const struct world *world, uint64_t nodes);

/* links.c: sets `suspects`, and each step's `shape`, `delay`, `overtaken`, `duplicate`,
 * `timeout`, `late_for`, `repeats`, `input_varies` and `postponed`. */
void story_link_steps(struct story *story);
/* Returns the step that sent the message or began the sync, or NULL. `step` may be NULL. */
struct story_step *story_cause_of(const struct story *story, const struct story_step *step);
/* Returns true if an override of this kind names the message. */
bool story_is_overridden(const struct story *story, const struct action *message,
			 enum choice_kind kind);

/* classes.c: sets `classes` and `remote_cause` of each step, after story_link_steps(). */
void story_classify_steps(struct story *story);

/* selection.c: sets `selected` and `decisive`. The decisive steps have room for `lines` lines. */
void story_select_steps(struct story *story, unsigned lines);

/* The width of a row's text in the table of a short run. */
enum { STORY_ROW_COLUMNS = TEXT_COLUMNS - 23 };
/* The heading of the table, and the blank lines around it. */
enum { STORY_TABLE_FRAME_LINES = 3 };

/* row_text.c: appends the text of a step's row: its effects that matter, and then its input. */
void story_describe_row(const struct story *story, const struct story_step *step,
			struct text *text);
/* Returns true if the step acts on a subject of the violation, or changes a node's role or log. */
bool story_has_bearing(const struct story *story, const struct story_step *step);

/* rows.c: adds the short report's sentence and rules. `object` must have the member `results`. */
void story_put_summary(json_t *object, const struct story *story);
/* Sets the members `rows` and `earlier_faults`: the decisive steps, or else the facts, and the last
 * `most_faults` faults. */
void story_put_rows(json_t *object, const struct story *story, unsigned most_faults);
/* Appends the text of the row for an entry of the member `faults`. */
void story_describe_fault(const json_t *fault, struct text *text);
/* Returns true if the row comes after that event and time. A boot has its fault's event number. */
bool story_row_is_later(const json_t *row, json_int_t event, json_int_t time);

/* waits.c: appends the state of a node in a stuck cluster, its timers and what it waits for. */
void story_describe_wait(const struct story *story, process_id id, enum story_length length,
			 struct text *text);
/* Returns true if a peer receives the node's messages, but all of its recent replies were lost. */
bool story_loses_replies(const struct story *story, process_id node);

/* wording.c: appends the input and the effects of a step. */
void story_describe_step(const struct story *story, const struct story_step *step,
			 struct text *text);
/* Appends a remark on a message that came late or twice, if the step's input is one. */
void story_describe_delay(const struct story *story, const struct story_step *step,
			  struct text *text);
/* Appends the receivers of the step's protocol messages that are like `first`. */
void story_describe_receivers(const struct story_step *step, const struct action *first,
			      struct text *text);
/* Returns true if two actions have the same type. */
bool story_are_alike(const struct action *a, const struct action *b);
/* Returns true for an effect that no description of the step needs. */
bool story_is_minor(const struct story *story, const struct story_step *step,
		    const struct action *effect);
/* Returns a new list of the node's actions on one of the story's subjects. */
json_t *story_summarize(const struct story *story, const struct subject *subject, process_id node);
/* Returns the length of the type's name, with which the text of a protocol message starts. */
int story_type_length(const struct action *message);

/* responses.c: if the step answers the request after applying an entry, although its node has never
 * executed that request, returns the effect that applied the entry. Otherwise returns NULL. */
const struct action *story_foreign_source(const struct story *story, const struct story_step *step,
					  request_id request);
/* Returns a new list of sentences about the results that clients got. `found` is the violation of
 * linearizability, or NULL. Sets `explains_result`. */
json_t *story_explain_responses(struct story *story, const struct app *app,
				const struct linearizability *found);

#endif

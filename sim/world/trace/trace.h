/*
 * The trace of a run: a stream of typed entries, several per event. The simulator passes each entry
 * to the text formatter (trace_text.h) and to a list of sinks. Tracing never changes a run.
 */
#ifndef SIM_WORLD_TRACE_H
#define SIM_WORLD_TRACE_H

#include "sim/base/text_tag.h"
#include "sim/world/world.h"

/* Comments give the meaning of an entry's `subtype` and `number`. Fingerprints include these
 * values, so add new kinds at the end. */
enum trace_kind {
	TRACE_DELIVER,     /* enum message_kind */
	TRACE_TIMER,       /* index of the timer type; key */
	TRACE_SYNC,        /* none; last write of the sync */
	TRACE_DISK_FAILED, /* enum disk_error; first failed write */
	TRACE_FLOOR,       /* A layer above the simulator ran. Occurs only in world->ring. */
	TRACE_LOST,        /* enum message_kind */
	TRACE_CRASH,       /* 1 if the last log entry is torn; last log index */
	TRACE_BOOT,        /* enum boot. With a base, the number is 1 + enum code_version. */
	TRACE_PAUSE,
	TRACE_RESUME,      /* none; number of waiting messages */
	TRACE_ROT,         /* enum store; log index or cell key */
	TRACE_CORRUPT,     /* enum message_kind */
	TRACE_ALTERED,     /* enum message_kind */
	TRACE_SILENT,      /* as TRACE_CRASH */
	TRACE_EXIT,        /* as TRACE_CRASH */
	TRACE_WRITE,       /* enum trace_write_kind; write ticket */
	TRACE_OBSERVATION, /* enum observation; the digest of its value */
	TRACE_NOTE,        /* enum text_tag */
	TRACE_FAULT_BEGIN, /* none; fault number */
	TRACE_FAULT_END,   /* none; fault number */
	TRACE_HEAL,
	TRACE_VIOLATION, /* checker number */
	TRACE_EXCUSED,   /* As TRACE_VIOLATION, but outside the protocol's fault model. */
	TRACE_FRAME,     /* depth in a call stack, innermost first; address within the file */
	TRACE_APPEND,    /* none; write ticket */
	TRACE_APPLY,
	TRACE_QUERY,
	TRACE_RESTORE, /* An app was restored from a snapshot. */
	TRACE_PRINT,   /* `text` is a printed line. It may differ between repetitions of the run. */
	TRACE_KIND_COUNT
};

enum trace_write_kind {
	TRACE_LOG_TRUNCATE,
	TRACE_LOG_DISCARD,
	TRACE_CELL_PUT,
	TRACE_CELL_DROP,
	TRACE_SNAPSHOT_STAGE,
	TRACE_SNAPSHOT_COMMIT
};

/* The call stack that a TRACE_FRAME belongs to. */
enum trace_stack {
	TRACE_STACK_CALL,       /* The invalid call. */
	TRACE_STACK_ALLOCATION, /* The allocation of the block that was misused or leaked. */
	TRACE_STACK_FREE,       /* The earlier release of that block. */
	TRACE_STACK_SIGNAL,     /* The instruction that crashed. */
	TRACE_STACK_HANG        /* The instruction at which the time limit expired. */
};

/* The part of an entry that all kinds share. It contains no pointers and no padding. */
struct trace_head {
	nanoseconds time;
	uint32_t event;
	/* The event that sent a message, armed a timer, wrote to disk or made an observation. */
	uint32_t cause;
	endpoint_t from; /* The sender, or the node that the entry is about; ENDPOINTS if none. */
	endpoint_t to;   /* The receiver. Valid only for messages. */
	uint16_t kind;   /* enum trace_kind */
	uint16_t subtype;
};

/* A command that a node appends to its log or passes to its app. A restore has only `index`. */
struct trace_command {
	uint64_t index;     /* 0 for none. Of a query: the last applied index. */
	uint64_t term;      /* Of an append. */
	uint64_t digest;    /* Of the bytes. */
	request_id request; /* The ID in the command's head; 0 if it has none. */
	const void *bytes;  /* The command with its head. */
	size_t size;
	const void *response; /* Of the app; NULL for an append. */
	size_t response_size;
};

/* All pointers are valid only during the call that receives the entry. */
struct trace_entry {
	struct trace_head head;
	uint64_t number;
	const char *name; /* The timer, fault kind, checker, function or observed value; or NULL. */
	const char *text; /* For people: a note, fault, heal or violation; or NULL. */
	union {
		const struct env_message *message;   /* If trace_is_message(). */
		const struct trace_command *command; /* If trace_is_command(). */
		uint64_t arguments[3];               /* Of an observation. */
		uint64_t nodes;                      /* The set of nodes that a fault hits. */
		const char *rule;                    /* The rule ID of a violation. */
		struct {
			const char
				*file; /* The plug-in of a stack frame; NULL if none was found. */
			const char *source; /* "FILE:LINE" of the frame; or NULL. */
			enum trace_stack stack;
		};
		struct {
			uint64_t key, size;
			uint64_t digest; /* Of the bytes, or 0. */
		} write;
	};
};

/* A consumer of entries. Embed it as the first member of the consumer's state. */
struct trace_sink {
	void (*write)(struct trace_sink *sink, struct world *world,
		      const struct trace_entry *entry);
	/* Optional. Called between events, when no handler is running. */
	void (*between_events)(struct trace_sink *sink, struct world *world);
	struct trace_sink *next; /* Another sink for the same run, or NULL. */
};

/* Sends all further entries to the list `sinks`, which the caller owns. NULL detaches it. */
void trace_attach(struct world *world, struct trace_sink *sinks);

/* Sets the entry's time and event, and outputs it. Does nothing unless world_tracing(). */
void trace_emit(struct world *world, struct trace_entry entry);

/* Emits a note about `node`, or about the whole run if `node` is ENDPOINTS. */
void trace_note(struct world *world, endpoint_t node, enum text_tag tag, const char *text);

/* Reads an inspector of a live node. Returns false if the inspector crashes, hangs or misuses the
 * API; the run continues as if it had not been called. */
bool trace_inspect(struct process *process, const struct inspector *inspector, uint64_t *value);

/* Returns true for the kinds that have a `message`. */
static inline bool trace_is_message(const struct trace_head *head)
{
	return head->kind == TRACE_DELIVER || head->kind == TRACE_LOST ||
	       head->kind == TRACE_CORRUPT || head->kind == TRACE_ALTERED;
}

/* Returns true for the kinds that have a `command`. */
static inline bool trace_is_command(const struct trace_head *head)
{
	return head->kind >= TRACE_APPEND && head->kind <= TRACE_RESTORE;
}

/* Returns true if a node stops, starts or suffers a disk fault. */
static inline bool trace_is_node_fault(const struct trace_head *head)
{
	const uint32_t kinds = 1u << TRACE_CRASH | 1u << TRACE_EXIT | 1u << TRACE_SILENT |
			       1u << TRACE_BOOT | 1u << TRACE_PAUSE | 1u << TRACE_RESUME |
			       1u << TRACE_DISK_FAILED | 1u << TRACE_ROT;

	return kinds >> head->kind & 1;
}

/* Returns true if the entry is that observation. */
static inline bool trace_observes(const struct trace_head *head, enum observation observation)
{
	return head->kind == TRACE_OBSERVATION && head->subtype == observation;
}

#endif

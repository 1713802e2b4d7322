/*
 * A temporary file of typed trace lines. The lines that explain a violation are known only after
 * the run, and a trace may be larger than memory. Readers select lines by their typed fields and
 * treat the description as opaque. Only the process that wrote a spool reads it.
 */
#ifndef SIM_RESULTS_TRACE_SPOOL_H
#define SIM_RESULTS_TRACE_SPOOL_H

#include "sim/results/trace/trace_changes.h"
#include "sim/world/trace/topic.h"

enum { TRACE_DESCRIPTION_MAX = 480, TRACE_HELD_MAX = 4 };

/* The response of a node to a protocol message that has a topic. */
enum trace_reaction {
	TRACE_REACTED, /* It sent, wrote or observed something. Also the value of all other lines.
			*/
	TRACE_NO_EFFECTS, /* It did not, but its memory may have changed. */
	TRACE_IGNORED     /* It did not, and its memory is unchanged. */
};

/* Further kinds of lines, for changes of a node that have no trace entry. They end an event. */
enum {
	TRACE_LINE_DURABLE = TRACE_KIND_COUNT, /* Arguments: the first and the last synced index. */
	TRACE_LINE_INSPECTORS,
	/* Arguments: the types that no longer have an armed timer, and those that were set. */
	TRACE_LINE_TIMERS
};

struct trace_line {
	struct trace_head head;
	uint64_t position;  /* Of the entry in the trace, from 1; 0 for a detail. */
	request_id request; /* Of a request, a reply or a command; otherwise 0. */
	unsigned fault;     /* The number of a fault that begins or ends. */
	struct topic topic;
	/* Those of an observation; a command's index and term; a write's key; the applied index of
	 * a response; or else the entry's number. The second of a message is its link_address().
	 * The last two of a boot are the first and last index missing between snapshot and log. */
	uint64_t arguments[3];
	uint64_t digest; /* Of an observed value. */
	/* Of a protocol message: its type in the lowest byte, then its flags. Of a redirect or a
	 * refusal: its `whom` in the lower half, and a digest of its error text. */
	uint64_t variant;
	uint8_t reaction;    /* enum trace_reaction */
	uint16_t length;     /* Of the description, in bytes. */
	uint16_t text_start; /* Of a note or a fault's start: the offset of its text below. */
	bool random_loss;    /* A message was lost although its link and its receiver were up. */
	char description[TRACE_DESCRIPTION_MAX]; /* Truncated if it is longer. */
};

struct trace_spool {
	struct trace_sink sink;
	FILE *file;
	FILE *roles; /* If the caller sets it, it gets a line of text for each change of a role. */
	uint64_t count;
	FILE *formatter; /* A memory stream that writes to `text`. */
	char *text;
	size_t length;
	/* A delivery, and its handler's notes, wait here until the reaction is known. */
	struct trace_line held[TRACE_HELD_MAX];
	unsigned held_count;
	uint64_t receiver_digest; /* Before the handler of held[0]. */
	uint64_t active;          /* The set of nodes that have acted in the current event. */
	struct node_sample samples[PROCESSES_MAX];
	bool inspector_failed;
	/* The caller may set it if the run has no violation to explain. No line is TRACE_IGNORED.
	 */
	bool omits_digests;
	bool omits_printed; /* The caller may set it. Printed lines can differ between repetitions.
			     */
};

/* Prepares `spool->sink` to write to `file`. The caller closes the file and checks it for errors.
 */
void trace_spool_begin(struct trace_spool *spool, FILE *file);

/* Takes note of an entry that the trace omits. Votes and decisions are stored without a
 * description, so that readers still know which transactions are in doubt. */
void trace_spool_skip(struct trace_spool *spool, struct world *world,
		      const struct trace_entry *entry);

/* Writes the remaining lines, and frees the spool's buffers. Unless `world` is NULL, its messages
 * in flight become details, as if they arrived in the next event. */
void trace_spool_end(struct trace_spool *spool, struct world *world);

/* Opens a spool for reading. Returns NULL if there is none at `path`. */
FILE *trace_spool_open(const char *path);

/* Reads the next line. Returns false at the end of the file. */
bool trace_spool_read(FILE *file, struct trace_line *line);
/* Also reads the details, which only a story needs: commands, changes, printed lines and messages
 * in flight. */
bool trace_spool_read_detailed(FILE *file, struct trace_line *line);

/* Prints the description as one line of UTF-8 that is valid in JSON and YAML. Other bytes, which a
 * protocol's notes and names may contain, become "?". */
void trace_line_print_description(const struct trace_line *line, FILE *out);

/* Prints the line as in trace.txt, without a newline, and marks an ignored message. */
void trace_line_print(const struct trace_line *line, FILE *out);

#endif

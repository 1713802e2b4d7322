/* Decodes messages and commands into typed values, for the trace formatters. */
#ifndef SIM_WORLD_DECODE_H
#define SIM_WORLD_DECODE_H

#include "sim/world/trace/trace.h"

enum { DECODED_LIST_MAX = 16 };

/* The outcome of one read or write. */
struct decoded_result {
	enum { DECODED_NONE, DECODED_OK, DECODED_FAILED, DECODED_VALUE, DECODED_LIST } kind;
	uint64_t value;                  /* 0 if the key has none. */
	size_t length;                   /* Of the whole list. */
	uint64_t last[DECODED_LIST_MAX]; /* The end of the list. */
};

/* One read or write of a command. */
struct decoded_part {
	const struct app_operation *operation;
	uint64_t key, value, expected;
	bool adds;                   /* `value` is a signed increment. */
	bool lacks_key, lacks_value; /* The operation has no such argument. */
	struct decoded_result result;
};

struct decoded_command {
	size_t size;         /* In bytes. */
	request_id id;       /* 0 if the command belongs to no request. */
	unsigned part_count; /* 0 if the app cannot decode the command. */
	struct decoded_part parts[PARTS_MAX];
};

/* Decodes a command with the `tell` function of the group's app. A failure of that function does
 * not affect the run; it is not called again for the same trace. */
void decode_command(struct world *world, group_id group, const void *bytes, size_t size,
		    struct decoded_command *command);

/* Decodes the command of a MESSAGE_REQUEST or MESSAGE_APPLIED. Returns false for other kinds. */
bool decode_message_command(struct world *world, const struct env_message *message,
			    struct decoded_command *command);

/* Decodes the command of an entry for which trace_is_command(), with the app's results if any. */
void decode_traced_command(struct world *world, const struct trace_entry *entry,
			   struct decoded_command *command);

/* Decodes the command that a MESSAGE_ANSWER responds to, with the results that its receiver sees.
 * Returns false for other messages, and if the command is unknown. */
bool decode_response(struct world *world, const struct env_message *message,
		     struct decoded_command *command);

/* Returns the request ID of a request, proposal or reply; 0 for other kinds. */
request_id decode_request_id(const struct env_message *message);

/* Returns the number of the client operation; 0 for a session request or a node's request. */
uint64_t decode_operation(request_id id);

/* Returns the value of `field` in the struct at `body`; 0 if it is wider than 8 bytes. */
uint64_t decode_field(const struct field *field, const uint8_t *body);

/* Returns false for padding, which message tables name "unused". */
bool decode_field_is_used(const struct field *field);

/* Returns the number of trailing elements of a protocol message of this type. */
static inline uint32_t decode_element_count(const struct message_type *type,
					    const struct env_message *message)
{
	if (likely(message->count < UINT16_MAX))
		return message->count;
	return (uint32_t)((message->size - type->size) / type->element);
}

/* If the trailing array of this type is an opaque payload, returns the only field of its elements,
 * which is a FIELD_BYTES. Otherwise returns NULL. */
const struct field *decode_payload(const struct message_type *type);

/* The name of a protocol message's type, and its trailing array as bytes. */
enum { DECODED_NAME_MAX = 48 };
struct decoded_message {
	const char *name; /* It may point to `own_name`. */
	const uint8_t *payload;
	size_t payload_size;
	char own_name[DECODED_NAME_MAX];
};
/* A program for Maelstrom declares no types, so its messages carry their own names. */
void decode_message(const struct world *world, const struct env_message *message,
		    struct decoded_message *decoded);

/* Returns the message that an item of the event queue delivers, or NULL for any other item. */
const struct env_message *decode_queued_message(const struct world *world, struct queue_item item);

/* Returns the digest by which traces identify opaque bytes: the low 32 bits of their XXH3. */
uint32_t decode_digest(const void *bytes, size_t size);

/* If all `size` bytes are UTF-8 text, returns the length of the whole characters that fit into
 * `limit` bytes. Otherwise returns 0. Zero bytes may pad a text of at least four bytes. */
size_t decode_text(const void *bytes, size_t size, size_t limit);

/* Returns `size` without the zero bytes at the end. */
size_t decode_unpadded_size(const void *bytes, size_t size);

/* Returns a log entry attached to the message. `position` must be below its `record_count`. */
const struct log_record *decode_log_entry(struct world *world, const struct env_message *message,
					  uint32_t position);

/* Returns the slot of an index in the node's log, or NULL if the log does not have it. */
const struct log_slot *decode_log_slot(struct process *process, uint64_t index);

/* Returns the simulated time at which an armed timer fires; a lower bound until it is sampled. */
nanoseconds decode_timer_due(const struct process *process, const struct timer *timer);

/* Returns the stable name of an enum message_kind, such as "request". */
const char *decode_kind_name(unsigned kind);

#endif

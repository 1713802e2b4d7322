/* A message in the arena, the IDs of requests, and the addresses of random choices about links. */
#ifndef SIM_WORLD_MESSAGE_H
#define SIM_WORLD_MESSAGE_H

#include "sim/world/core/arena.h"
#include "sim/world/core/choice.h"
#include "sim/world/setup.h"

enum message_kind {
	MESSAGE_PROTOCOL,
	MESSAGE_REQUEST,
	MESSAGE_ANSWER,
	MESSAGE_REDIRECT,
	MESSAGE_REFUSAL,
	MESSAGE_PROPOSAL, /* between groups: a request without an answer, by way of other members */
	MESSAGE_APPLIED,  /* and back: what the base has applied */
	MESSAGE_BROKEN,   /* nobody sent it: the connection to its `from` is broken */
	MESSAGE_CALL      /* of a process to itself: env_later */
};
/* MESSAGE_KINDS: those on clients' links. */
struct stored_block; /* See blocks.h. */

enum { MESSAGE_RECORDS_INLINE = 4, MESSAGE_KINDS = MESSAGE_PROPOSAL, MESSAGE_TYPES_MAX = 58 };
enum { MESSAGE_SORTS = MESSAGE_TYPES_MAX + MESSAGE_PROPOSAL + 1 };
static_assert((int)MESSAGE_SORTS <= 64, "a sort's place in an address");

/* A message's progress through the CPU queue of its receiver. */
enum cpu_stage { CPU_UNSERVED, CPU_QUEUED, CPU_SERVED, CPU_PASSED_NIC };

/*
 * One block in the arena: the header, then the body that the protocol fills in. What the
 * fingerprint sees (from records_digest on) ends where the body begins, so that one call digests
 * both.
 */
struct env_message {
	ref_t next;         /* in whatever list it waits */
	uint8_t cpu;        /* enum cpu_stage */
	bool lost;          /* went down with its connection */
	bool arrived : 1;   /* It waits at its receiver, where no cut can affect it. */
	bool from_base : 1; /* Its body has the layout of the base: see versions/versions.h. */
	uint8_t group;
	union {
		ticket_t after; /* Until it is sent: it leaves when this write is durable. */
		struct {
			uint32_t ordinal;  /* On a link: its number among those of its type. */
			uint32_t departed; /* On a link: the event in which it left its sender. */
		};
	};
	union {
		ticket_t needed;     /* It must not leave before this write is durable. */
		uint64_t seen_index; /* Of a client's request: see struct request. */
	};
	union {
		uint32_t place;       /* in its FIFO link */
		uint32_t incarnation; /* of the process where it has arrived */
	};
	uint32_t allocated; /* bytes of this block */
	/* Of a MESSAGE_CALL there is a struct call in place of `record`. */
	ref_t records;   /* the array, where there are more than stand inline */
	uint32_t weight; /* Nominal bytes from env_weigh(). */
	ref_t record[MESSAGE_RECORDS_INLINE]; /* struct log_record */
	uint32_t record_count;
	uint32_t size; /* of the body with its trailing elements */
	uint32_t sent; /* the event in which its sender made it */
	uint32_t link; /* index into the world's links */
	/* What is digested: the rest follows from it. */
	uint64_t records_digest;
	nanoseconds at;     /* delivered; before that, when the wire has sent its last byte */
	uint16_t from, to;  /* endpoints */
	uint8_t kind, type; /* enum message_kind; the protocol's type */
	uint16_t count;     /* Trailing elements, saturated: see decode_element_count(). */
	uint8_t body[];
};
static_assert(offsetof(struct env_message, body) % 16 == 0, "bodies are 16-aligned");
static_assert(offsetof(struct env_message, body) == sizeof(struct env_message), "no gap");

/* As the protocol's table names it, or "request", "answer" and so on, with "proposal" as the last;
 * NULL: none is so. */
const char *message_sort_name(const struct protocol *, unsigned sort);
/* And back; MESSAGE_SORTS: none is. */
unsigned message_sort_named(const struct protocol *, const char *name);
/* Adds what this protocol's members send each other to so many names, where they lack it; there
 * must be room for MESSAGE_TYPES_MAX more. Returns how many they are then. */
unsigned message_names_add(const struct protocol *, const char **names, unsigned count);
/* What a message is, as one number: its type, or, between clients and processes, its kind. */
static inline unsigned message_sort(const struct env_message *message)
{
	return message->kind == MESSAGE_PROTOCOL ? message->type
						 : MESSAGE_TYPES_MAX + (unsigned)message->kind;
}

/*
 * Requesters are numbered clients first, then processes (see is_asker()). In a request's ID, the
 * processes instead follow the first BASE_CLIENTS clients, as they did in releases with only that
 * many clients. Fingerprints include IDs, so this keeps recorded runs reproducible.
 */
enum { BASE_CLIENTS = 256, ASKERS = 2 * PROCESSES_MAX };

/* A request's id names its client, so that any process can answer, and numbers the operations of
 * the run, over all clients, from 1. */
static inline request_id request_name(uint64_t number, unsigned client)
{
	if (unlikely(client >= BASE_CLIENTS) && client < CLIENTS_MAX + ASKERS)
		client = client < CLIENTS_MAX ? client + ASKERS
					      : client - CLIENTS_MAX + BASE_CLIENTS;
	return number << 16 | client;
}
static inline unsigned request_client(request_id id)
{
	unsigned code = id & 0xFFFF;

	if (likely(code < BASE_CLIENTS) || code >= CLIENTS_MAX + ASKERS)
		return code;
	return code < BASE_CLIENTS + ASKERS ? code - BASE_CLIENTS + CLIENTS_MAX : code - ASKERS;
}
static inline uint64_t request_number(request_id id)
{
	return id >> 16;
}
/* Behind the clients come processes, who ask other groups; each has two names, the second for what
 * changes nothing. */
static inline bool is_asker(unsigned client)
{
	return client - CLIENTS_MAX < ASKERS;
}
static inline unsigned asker_name(process_id process, bool reads)
{
	return (unsigned)CLIENTS_MAX + process + (reads ? PROCESSES_MAX : 0);
}
static inline process_id asker_named(unsigned client)
{
	return (process_id)((client - CLIENTS_MAX) % PROCESSES_MAX);
}
static inline bool only_asks(request_id id)
{
	return request_client(id) - CLIENTS_MAX - PROCESSES_MAX < PROCESSES_MAX;
}

/*
 * The address of a choice has room for 512 endpoints. The first BASE_ENDPOINTS have a place of
 * their own. The other clients share the remaining places, and the ordinal's top bits tell them
 * apart. Overrides count ordinals, so they can name only endpoints with a place of their own.
 */
enum { BASE_ENDPOINTS = CLIENT_FIRST + BASE_CLIENTS, SHARED_PLACES = 512 - BASE_ENDPOINTS };
enum { SHARED_ORDINAL_BITS = 26 };
static_assert(ENDPOINTS - BASE_ENDPOINTS <= SHARED_PLACES << (32 - SHARED_ORDINAL_BITS),
	      "every client has an address");

/* Returns the endpoint's place in an address, and adjusts the address's ordinal to it. At most one
 * endpoint of an address may be a client. */
static inline unsigned address_place(unsigned endpoint, uint32_t *ordinal)
{
	if (likely(endpoint < BASE_ENDPOINTS))
		return endpoint;
	unsigned shared = endpoint - BASE_ENDPOINTS;

	*ordinal = *ordinal % (1U << SHARED_ORDINAL_BITS) | shared / SHARED_PLACES
								    << SHARED_ORDINAL_BITS;
	return BASE_ENDPOINTS + shared % SHARED_PLACES;
}
/* Returns the endpoint for which `place` stands in the address. */
static inline endpoint_t address_endpoint(address_t address, unsigned place)
{
	unsigned round = place < BASE_ENDPOINTS ? 0 : (uint32_t)address >> SHARED_ORDINAL_BITS;

	return (endpoint_t)(place + round * SHARED_PLACES);
}
/* Returns the address of a choice about the link between two endpoints. */
static inline address_t link_address(enum choice_kind kind, unsigned from, unsigned to,
				     unsigned type, uint32_t ordinal)
{
	if (unlikely(from + to >= BASE_ENDPOINTS)) {
		from = address_place(from, &ordinal);
		to = address_place(to, &ordinal);
	}
	return choice_address(kind, from, to, type, ordinal);
}

/* In place of an operation's number: its client asks for a session. */
#define SESSION_NUMBER ((uint64_t)1 << 40)

/* Body of a request's message; the command follows. */
struct request_body {
	request_id id;
	uint32_t kind, size;
};

/* Body of what a base has applied; the command follows. */
struct applied_body {
	uint64_t index;
	uint16_t group;
	uint16_t
		restores; /* It restores a snapshot of `index`, and has no command: see layers.c. */
	uint32_t size;
};

/* Body of an answer, a redirect or a refusal; the answer's bytes follow. */
enum { SESSION_OVER = 1 };
#define NOTIFICATION UINT32_MAX /* As `whom` of an answer: it comes from env_notify(). */
struct answer_body {
	request_id id;
	uint32_t whom; /* of a redirect: the process to ask; the sender itself: not now.
			* Of a refusal: SESSION_OVER, or 0. Of an answer: the index up to which
			* its sender had applied all */
	uint32_t size;
};

/* Body of the word that a connection is broken: behind which message of its link it comes; and the
 * one request of a client that was lost with it, or 0: all that it waits for. */
struct broken_body {
	uint64_t behind;
	request_id lost;
};

#endif

/*
 * The members of a JSON object in binary form. Writing and reading need no number conversion,
 * escapes or base64. packed_to_json() gives the JSON text. The replies of external programs use
 * this layout and the numbers of the kinds, so neither may change.
 *
 * Members that no reader needs may be appended as JSON text instead, starting with their comma.
 */
#ifndef SIM_BASE_PACKED_H
#define SIM_BASE_PACKED_H

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "sim/base/text_buffer.h"

/* The first four kinds have 8 bytes. Their JSON forms are those of json_text.h. */
enum packed_kind {
	PACKED_INTEGER = 1,
	PACKED_SIGNED,
	PACKED_ID,
	PACKED_FLAG,
	PACKED_TEXT,
	PACKED_BYTES,    /* Base64 in JSON. */
	PACKED_INTEGERS, /* 8 bytes each. */
	PACKED_TRIPLES,  /* Likewise. In JSON, each three form an inner array. */
	PACKED_JSON      /* A stretch of JSON text. Its name is empty. */
};

/* Packed members, which the struct does not own. */
struct packed {
	const char *bytes;
	size_t size;
};

/* Points into a struct packed. */
struct packed_member {
	enum packed_kind kind; /* 0 if the member is absent. */
	const char *name;
	const char *bytes; /* Unaligned. Except for PACKED_JSON, a zero byte follows. */
	size_t size;
};

/* Appends a member. `name` must not need escapes, and `bytes` must not point into `out`. */
void packed_add(struct text *out, enum packed_kind kind, const char *name, const void *bytes,
		size_t size);
/* Appends the positions of the set bits as PACKED_INTEGERS. */
void packed_add_set(struct text *out, const char *name, uint64_t set);

static inline void packed_add_number(struct text *out, enum packed_kind kind, const char *name,
				     uint64_t value)
{
	packed_add(out, kind, name, &value, sizeof(value));
}

static inline void packed_add_integer(struct text *out, const char *name, uint64_t value)
{
	packed_add_number(out, PACKED_INTEGER, name, value);
}

static inline void packed_add_flag(struct text *out, const char *name, bool value)
{
	packed_add_number(out, PACKED_FLAG, name, value);
}

static inline void packed_add_text(struct text *out, const char *name, const char *text)
{
	packed_add(out, PACKED_TEXT, name, text, strlen(text));
}

/* Removes the first member from `rest` and returns it. At the end or at malformed bytes,
 * it returns an absent member and removes nothing. The other functions need well-formed bytes. */
struct packed_member packed_take(struct packed *rest);
/* Returns the first member of this name. An absent member has an empty string of bytes. */
struct packed_member packed_find(struct packed object, const char *name);

/* Returns the number of 8-byte integers in a member. */
static inline size_t packed_count(struct packed_member member)
{
	return member.size / sizeof(uint64_t);
}

/* Returns one of them, or 0 if there are fewer. */
static inline uint64_t packed_at(struct packed_member member, size_t index)
{
	uint64_t value = 0;

	if (index < packed_count(member))
		memcpy(&value, member.bytes + index * sizeof(value), sizeof(value));
	return value;
}

/* Returns the value of a number or a flag, or 0 if the member is absent. */
static inline uint64_t packed_integer(struct packed object, const char *name)
{
	return packed_at(packed_find(object, name), 0);
}

/* Appends `prefix`, the member's name and its value as JSON. The kind must not be PACKED_JSON. */
void packed_member_to_json(struct text *out, const char *prefix, struct packed_member member);
/* Appends a JSON object. The first member must exist, and must not be JSON text. */
void packed_to_json(struct text *out, struct packed object);

#endif

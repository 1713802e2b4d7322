/*
 * The members of a JSON object in binary form. Writing and reading need no number conversion,
 * escapes or base64. packed_to_json() gives the JSON text. The replies of external programs use
 * this layout and the numbers of the kinds, so neither may change.
 *
 * Members that no reader needs may be appended as JSON text instead, starting with their comma.
 */
#ifndef SIM_BASE_PACKED_H
#define SIM_BASE_PACKED_H

#include <assert.h>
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

#define PACKED_ABSENT ((struct packed_member){.name = "", .bytes = ""})

/* A member is a head with these offsets, its name and its value. A zero byte follows the name and
 * the value. Each kind is a control character, so it cannot occur in JSON text without tabs. */
enum {
	PACKED_HEAD_KIND,
	PACKED_HEAD_NAME_SIZE,
	PACKED_HEAD_VALUE_SIZE,
	PACKED_HEAD_BYTES = PACKED_HEAD_VALUE_SIZE + 4
};

/* Appends a member. `name` must not need escapes, and `bytes` must not point into `out`. */
static inline void packed_add(struct text *out, enum packed_kind kind, const char *name,
			      const void *bytes, size_t size)
{
	const size_t name_size = strlen(name) + 1, total = PACKED_HEAD_BYTES + name_size + size + 1;
	const uint32_t value_size = (uint32_t)size;
	char *to = total < out->capacity - out->size ? out->bytes + out->size
						     : text_reserve(out, total);

	assert(kind < PACKED_JSON);
	assert(name_size <= INT8_MAX);
	assert(value_size == size);
	to[PACKED_HEAD_KIND] = (char)kind;
	to[PACKED_HEAD_NAME_SIZE] = (char)name_size;
	memcpy(to + PACKED_HEAD_VALUE_SIZE, &value_size, sizeof(value_size));
	to = mempcpy(to + PACKED_HEAD_BYTES, name, name_size);
	if (size)
		memcpy(to, bytes, size);
	to[size] = '\0';
	out->size += total;
}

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
static inline struct packed_member packed_take(struct packed *rest)
{
	const char *head = rest->bytes;
	struct packed_member member = {PACKED_JSON, "", head, 0};
	size_t total = 0;
	uint32_t size;

	if (rest->size && *head == ',') {
		while (total < rest->size && (unsigned char)head[total] >= PACKED_JSON)
			total++;
		member.size = total;
	} else {
		if (rest->size <= PACKED_HEAD_BYTES)
			return PACKED_ABSENT;
		const size_t name_size = (unsigned char)head[PACKED_HEAD_NAME_SIZE];

		memcpy(&size, head + PACKED_HEAD_VALUE_SIZE, sizeof(size));
		total = PACKED_HEAD_BYTES + name_size + size + 1;
		if (!*head || (unsigned char)*head >= PACKED_JSON || !name_size ||
		    total > rest->size || head[PACKED_HEAD_BYTES + name_size - 1] ||
		    head[total - 1])
			return PACKED_ABSENT;
		member = (struct packed_member){(enum packed_kind)head[PACKED_HEAD_KIND],
						head + PACKED_HEAD_BYTES,
						head + PACKED_HEAD_BYTES + name_size, size};
	}
	*rest = (struct packed){head + total, rest->size - total};
	return member;
}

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

/*
 * See packed.h. A member is its head, its name and its value. A zero byte follows the name and the
 * value. Each kind is a control character, so it cannot occur in JSON text without white space.
 */
#include "sim/base/packed.h"

#include <assert.h>

#include "sim/base/json_text.h"

enum { HEAD_KIND, HEAD_NAME_SIZE, HEAD_VALUE_SIZE, HEAD_BYTES = HEAD_VALUE_SIZE + 4 };
enum { TRIPLE_BYTES = 3 * sizeof(uint64_t) };

static const struct packed_member absent = {.name = "", .bytes = ""};

void packed_add(struct text *out, enum packed_kind kind, const char *name, const void *bytes,
		size_t size)
{
	const size_t name_size = strlen(name) + 1, total = HEAD_BYTES + name_size + size + 1;
	const uint32_t value_size = (uint32_t)size;
	char *to = text_reserve(out, total);

	assert(kind < PACKED_JSON);
	assert(name_size <= INT8_MAX);
	assert(value_size == size);
	to[HEAD_KIND] = (char)kind;
	to[HEAD_NAME_SIZE] = (char)name_size;
	memcpy(to + HEAD_VALUE_SIZE, &value_size, sizeof(value_size));
	to = mempcpy(to + HEAD_BYTES, name, name_size);
	if (size)
		memcpy(to, bytes, size);
	to[size] = '\0';
	out->size += total;
}

void packed_add_set(struct text *out, const char *name, uint64_t set)
{
	uint64_t members[64];
	size_t count = 0;

	for (; set; set &= set - 1)
		members[count++] = (uint64_t)__builtin_ctzll(set);
	packed_add(out, PACKED_INTEGERS, name, members, count * sizeof(*members));
}

static inline struct packed_member take(struct packed *rest)
{
	const char *head = rest->bytes;
	struct packed_member member = {PACKED_JSON, "", head, 0};
	size_t total = 0;
	uint32_t size;

	if (*head == ',') {
		while (total < rest->size && (unsigned char)head[total] >= PACKED_JSON)
			total++;
		member.size = total;
	} else {
		if (rest->size <= HEAD_BYTES)
			return absent;
		const size_t name_size = (unsigned char)head[HEAD_NAME_SIZE];

		memcpy(&size, head + HEAD_VALUE_SIZE, sizeof(size));
		total = HEAD_BYTES + name_size + size + 1;
		if (!*head || (unsigned char)*head >= PACKED_JSON || !name_size ||
		    total > rest->size || head[HEAD_BYTES + name_size - 1] || head[total - 1])
			return absent;
		member = (struct packed_member){(enum packed_kind)head[HEAD_KIND],
						head + HEAD_BYTES, head + HEAD_BYTES + name_size,
						size};
	}
	*rest = (struct packed){head + total, rest->size - total};
	return member;
}

struct packed_member packed_take(struct packed *rest)
{
	return rest->size ? take(rest) : absent;
}

struct packed_member packed_find(struct packed object, const char *name)
{
	while (object.size) {
		struct packed_member member = take(&object);

		assert(member.kind);
		if (member.name[0] == name[0] && strcmp(member.name, name) == 0)
			return member;
	}
	return absent;
}

static void add_triples(struct text *out, struct packed_member member)
{
	assert(member.size % TRIPLE_BYTES == 0);
	json_add_raw(out, ":[");
	for (size_t at = 0; at < member.size; at += TRIPLE_BYTES)
		json_add_integers(out, at ? "," : "", member.bytes + at, 3);
	json_add_raw(out, "]");
}

void packed_member_to_json(struct text *out, const char *prefix, struct packed_member member)
{
	const uint64_t number = packed_at(member, 0);

	assert(member.kind != PACKED_JSON);
	json_add_name(out, prefix, member.name);
	switch (member.kind) {
	case PACKED_INTEGER: json_add_integer(out, ":", number); break;
	case PACKED_SIGNED: json_add_signed(out, ":", (int64_t)number); break;
	case PACKED_ID: json_add_id(out, ":", number); break;
	case PACKED_FLAG: json_add_bool(out, ":", number != 0); break;
	case PACKED_TEXT: json_add_string(out, ":", member.bytes, member.size); break;
	case PACKED_BYTES: json_add_base64(out, ":", member.bytes, member.size); break;
	case PACKED_INTEGERS:
		json_add_integers(out, ":", member.bytes, packed_count(member));
		break;
	case PACKED_TRIPLES: add_triples(out, member); break;
	case PACKED_JSON: break;
	}
}

void packed_to_json(struct text *out, struct packed object)
{
	assert(object.size);
	packed_member_to_json(out, "{", take(&object));
	while (object.size) {
		struct packed_member member = take(&object);

		assert(member.kind);
		if (member.kind == PACKED_JSON)
			text_append(out, member.bytes, member.size);
		else
			packed_member_to_json(out, ",", member);
	}
	json_add_raw(out, "}");
}

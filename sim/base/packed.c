/* See packed.h. */
#include "sim/base/packed.h"

#include <assert.h>

#include "sim/base/json_text.h"

enum { TRIPLE_BYTES = 3 * sizeof(uint64_t) };

void packed_add_set(struct text *out, const char *name, uint64_t set)
{
	uint64_t members[64];
	size_t count = 0;

	for (; set; set &= set - 1)
		members[count++] = (uint64_t)__builtin_ctzll(set);
	packed_add(out, PACKED_INTEGERS, name, members, count * sizeof(*members));
}

struct packed_member packed_find(struct packed object, const char *name)
{
	while (object.size) {
		struct packed_member member = packed_take(&object);

		assert(member.kind);
		if (member.name[0] == name[0] && strcmp(member.name, name) == 0)
			return member;
	}
	return PACKED_ABSENT;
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
	packed_member_to_json(out, "{", packed_take(&object));
	while (object.size) {
		struct packed_member member = packed_take(&object);

		assert(member.kind);
		if (member.kind == PACKED_JSON)
			text_append(out, member.bytes, member.size);
		else
			packed_member_to_json(out, ",", member);
	}
	json_add_raw(out, "}");
}

/*
 * Converts a message's body to the layout of another version, as a positional encoding would.
 *
 * A table lists its fields in the order of their offsets. Padding has no position, and neither has
 * a new field that has taken the place of the other version's padding: it is sent as 0, and
 * received from 0.
 */
#include "sim/world/versions/versions.h"

#include <string.h>

#include "sim/world/trace/decode.h"

/* The fixed part of a message, or one of its trailing elements. */
struct layout {
	const struct field *fields; /* May be NULL. */
	size_t size;
};

static struct layout fixed_part(const struct message_type *type)
{
	return (struct layout){type->fields, type->size};
}

static struct layout element(const struct message_type *type)
{
	return (struct layout){type->element_fields, type->element};
}

static bool has_position(const struct field *field, struct layout other)
{
	for (const struct field *same = other.fields; same->name; same++)
		if (!strcmp(same->name, field->name))
			return decode_field_is_used(field);
	for (const struct field *pad = other.fields; pad->name; pad++)
		if (!decode_field_is_used(pad) && field->offset >= pad->offset &&
		    field->offset + field->width <= pad->offset + pad->width)
			return false;
	return decode_field_is_used(field);
}

/* Returns the field at the position after that of `previous` (NULL: the first), or NULL. */
static const struct field *next_field(struct layout own, struct layout other,
				      const struct field *previous)
{
	const struct field *field = previous ? previous + 1 : own.fields;

	while (field->name && !has_position(field, other))
		field++;
	return field->name ? field : NULL;
}

static void recode(struct layout from, const uint8_t *sent, struct layout to, uint8_t *received)
{
	if (!from.fields || !to.fields) {
		memcpy(received, sent, from.size < to.size ? from.size : to.size);
		return;
	}
	/* All supported machines are little-endian, so this widens or narrows a number. */
	for (const struct field *source = NULL, *target = NULL;
	     (source = next_field(from, to, source)) && (target = next_field(to, from, target));)
		memcpy(received + target->offset, sent + source->offset,
		       source->width < target->width ? source->width : target->width);
}

static bool same_layout(struct layout a, struct layout b)
{
	const struct field *first = NULL, *second = NULL;

	if (a.size != b.size || !a.fields || !b.fields)
		return a.size == b.size;
	do {
		first = next_field(a, b, first);
		second = next_field(b, a, second);
	} while (first && second && first->offset == second->offset &&
		 first->width == second->width);
	return !first && !second;
}

bool versions_same_layout(const struct message_type *from, const struct message_type *to)
{
	return same_layout(fixed_part(from), fixed_part(to)) &&
	       same_layout(element(from), element(to));
}

void versions_recode(const struct message_type *from, const uint8_t *sent,
		     const struct message_type *to, uint8_t *body, size_t count)
{
	assert(!count || (from->element && to->element));
	recode(fixed_part(from), sent, fixed_part(to), body);
	if (same_layout(element(from), element(to))) {
		memcpy(body + to->size, sent + from->size, count * to->element);
		return;
	}
	for (size_t i = 0; i < count; i++)
		recode(element(from), sent + from->size + i * from->element, element(to),
		       body + to->size + i * to->element);
}

/* See values.h. */
#include "sim/world/trace/values.h"

#include <assert.h>
#include <inttypes.h>
#include <search.h>
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/world/kernel.h"
#include "sim/world/trace/decode.h"
#include "sim/world/trace/trace_text.h"

enum {
	VALUE_BYTES_KEPT = 512,
	VALUE_BYTES_SHOWN = 16,
	VALUE_TEXT_SHOWN = 100,
	VALUES_MAX = 1 << 18 /* A run with more commands forgets the earlier ones. */
};

struct kept_value {
	uint64_t digest;
	size_t size; /* Of the whole command. */
	group_id group;
	alignas(uint64_t) uint8_t bytes[]; /* At most VALUE_BYTES_KEPT. */
};

static int compare_digests(const void *a, const void *b)
{
	uint64_t first = ((const struct kept_value *)a)->digest;
	uint64_t second = ((const struct kept_value *)b)->digest;

	return (first > second) - (first < second);
}

static const struct kept_value *find_value(const struct tracer *tracer, uint64_t digest)
{
	const struct kept_value key = {.digest = digest};
	struct kept_value **found = tfind(&key, &tracer->values, compare_digests);

	return found ? *found : NULL;
}

void trace_values_forget(struct world *world)
{
	struct tracer *tracer = &world->outside->tracer;

	tdestroy(tracer->values, free);
	tracer->values = NULL;
	tracer->value_count = 0;
}

void trace_value_keep(struct world *world, group_id group, uint64_t digest, const void *bytes,
		      size_t size)
{
	struct tracer *tracer = world->outside->trace;
	size_t kept = size < VALUE_BYTES_KEPT ? size : VALUE_BYTES_KEPT;

	if (!tracer || !size || find_value(tracer, digest))
		return;
	assert(group < world->group_count);
	if (tracer->value_count == VALUES_MAX)
		trace_values_forget(world);
	struct kept_value *value = memory_checked(malloc(sizeof(*value) + kept));

	value->digest = digest;
	value->size = size;
	value->group = group;
	memcpy(value->bytes, bytes, kept);
	memory_checked(tsearch(value, &tracer->values, compare_digests));
	tracer->value_count++;
}

static void print_value(struct world *world, const struct kept_value *value, bool brief, FILE *out)
{
	size_t kept = value->size < VALUE_BYTES_KEPT ? value->size : VALUE_BYTES_KEPT;
	size_t shown = decode_text(value->bytes, kept, VALUE_TEXT_SHOWN);
	struct decoded_command command = {0};

	if (shown) {
		trace_print_quoted(out, value->bytes, shown);
		fputs(shown < value->size ? "..." : "", out);
		return;
	}
	if (kept == value->size)
		decode_command(world, value->group, value->bytes, value->size, &command);
	if (request_number(command.id) == SESSION_NUMBER) {
		fputs("the start of a client's session", out);
		return;
	}
	if (command.part_count) {
		trace_print_command(world, value->group, value->bytes, value->size, out);
		return;
	}
	if (brief) {
		fprintf(out, "of %zu byte%s", value->size, plural(value->size));
		return;
	}
	fputs("bytes", out);
	for (size_t i = 0; i < kept && i < VALUE_BYTES_SHOWN; i++)
		fprintf(out, " %02x", value->bytes[i]);
	if (value->size > VALUE_BYTES_SHOWN)
		fprintf(out, "... (%zu in all)", value->size);
}

static const char *describe_value(struct world *world, uint64_t digest, bool brief,
				  char text[TRACE_VALUE_TEXT_MAX])
{
	enum { DIGEST_TEXT_MAX = sizeof(" #01234567") };
	const struct kept_value *value = find_value(&world->outside->tracer, digest);

	memset(text, 0, TRACE_VALUE_TEXT_MAX);
	if (!digest)
		return memcpy(text, "no-op", sizeof("no-op"));
	if (value) {
		FILE *out = memory_checked(
			fmemopen(text, TRACE_VALUE_TEXT_MAX - DIGEST_TEXT_MAX, "w"));

		print_value(world, value, brief, out);
		fclose(out);
	}
	snprintf(text + strlen(text), DIGEST_TEXT_MAX, "%s#%08" PRIx32, value ? " " : "",
		 (uint32_t)digest);
	return text;
}

const char *trace_value_text(struct world *world, uint64_t digest, char text[TRACE_VALUE_TEXT_MAX])
{
	return describe_value(world, digest, false, text);
}

const char *trace_value_excerpt(struct world *world, uint64_t digest,
				char text[TRACE_VALUE_TEXT_MAX])
{
	return describe_value(world, digest, true, text);
}

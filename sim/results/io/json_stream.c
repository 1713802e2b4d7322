/* See json_stream.h. This file places commas and brackets, and json_text.h formats the values. */
#include "sim/results/io/json_stream.h"

#include <assert.h>

#include "sim/base/json_text.h"

/* The next piece of output. Its memory is reused, so a long trace causes almost no allocation. */
static struct text piece;

static void begin_value(struct json_stream *json, const char *key)
{
	if (json->needs_comma)
		putc_unlocked(',', json->out);
	json->needs_comma = true;
	if (key) {
		json_add_html_string(&piece, "", key);
		json_add_raw(&piece, ":");
	}
}

static void end_value(struct json_stream *json)
{
	fwrite_unlocked(piece.bytes, 1, piece.size, json->out);
	piece.size = 0;
}

void stream_open(struct json_stream *json, const char *key, char bracket)
{
	begin_value(json, key);
	text_append(&piece, &bracket, 1);
	end_value(json);
	json->depth++;
	json->needs_comma = false;
}

void stream_close(struct json_stream *json, char bracket)
{
	assert(json->depth > 0);
	putc_unlocked(bracket, json->out);
	json->needs_comma = --json->depth > 0;
	if (!json->depth)
		putc_unlocked('\n', json->out);
}

void stream_text(struct json_stream *json, const char *key, const char *text)
{
	begin_value(json, key);
	if (text)
		json_add_html_string(&piece, "", text);
	else
		json_add_raw(&piece, "null");
	end_value(json);
}

void stream_u32(struct json_stream *json, const char *key, uint32_t value)
{
	begin_value(json, key);
	json_add_integer(&piece, "", value);
	end_value(json);
}

void stream_u64(struct json_stream *json, const char *key, uint64_t value)
{
	begin_value(json, key);
	json_add_id(&piece, "", value);
	end_value(json);
}

void stream_bool(struct json_stream *json, const char *key, bool value)
{
	begin_value(json, key);
	json_add_bool(&piece, "", value);
	end_value(json);
}

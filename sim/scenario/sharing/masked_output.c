/* See masked_output.h. */
#include "sim/scenario/sharing/masked_output.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/scenario/sharing/mask.h"

struct masked_stream {
	FILE *out;
	struct text pending; /* A value may be split over two writes, so an open line waits here. */
};

static ssize_t write_masked_lines(void *cookie, const char *bytes, size_t size)
{
	struct masked_stream *stream = cookie;
	const char *last = memrchr(bytes, '\n', size);
	const size_t complete = last ? (size_t)(last + 1 - bytes) : 0;
	bool written = true;

	if (complete) {
		text_append(&stream->pending, bytes, complete);
		char *masked = mask_text(stream->pending.bytes);

		written = fputs(masked, stream->out) != EOF && fflush(stream->out) == 0;
		stream->pending.size = 0;
		free(masked);
	}
	text_append(&stream->pending, bytes + complete, size - complete);
	return written ? (ssize_t)size : 0;
}

static FILE *open_masked(struct masked_stream *stream, FILE *out)
{
	const cookie_io_functions_t functions = {.write = write_masked_lines};
	FILE *masked = memory_checked(fopencookie(stream, "w", functions));

	stream->out = out;
	setvbuf(masked, NULL, _IOLBF, 0);
	return masked;
}

void masked_output_begin(void)
{
	static struct masked_stream output, errors;
	const char *requested = getenv("ORDEAL_MASK_OUTPUT");

	if (!requested || !requested[0])
		return;
	stdout = open_masked(&output, stdout);
	stderr = open_masked(&errors, stderr);
}

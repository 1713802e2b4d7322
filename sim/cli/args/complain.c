/* What ordeal says when it cannot do what it was asked: what is wrong, what is accepted, and the
 * nearest thing that was perhaps meant. */
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/args/cli.h"
#include "sim/scenario/scenario.h"

int complain_unknown(const char *kind, const char *word, const char *const *names, size_t count)
{
	const char *near = did_you_mean(word, names, count);
	struct text_stream stream;

	if (near)
		return complain_of("there is no %s \"%s\"; did you mean %s?", kind, word, near);
	FILE *out = text_stream_open(&stream);

	for (size_t i = 0; i < count; i++)
		fprintf(out, "%s%s", i ? ", " : "", names[i]);
	char *accepted = text_stream_close(&stream);

	complain_of("there is no %s \"%s\"", kind, word);
	text_wrap(stderr, (unsigned)fprintf(stderr, "  accepted: "), 4, count ? accepted : "none");
	free(accepted);
	return STATUS_UNUSABLE;
}

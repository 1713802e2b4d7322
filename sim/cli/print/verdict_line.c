/* See verdict_line.h. */
#include "sim/cli/print/verdict_line.h"

#include <assert.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text.h"

static int recorded_status;
static char *recorded_reason;

void verdict_line_set(int status, const char *format, ...)
{
	va_list arguments;

	assert(status != STATUS_GO_ON);
	free(recorded_reason);
	va_start(arguments, format);
	if (vasprintf(&recorded_reason, format, arguments) < 0)
		out_of_memory();
	va_end(arguments);
	text_make_printable(recorded_reason);
	recorded_status = status;
}

static const char *verdict_line_word(int status)
{
	return status == STATUS_HELD ? "PASS" : status == STATUS_VIOLATED ? "FAIL" : "INCONCLUSIVE";
}

/* See no-color.org. */
static bool has_colour(FILE *out)
{
	const char *refusal = getenv("NO_COLOR");

	return text_has_escapes(out) && !(refusal && *refusal);
}

static const char *obstacle(int exit_status)
{
	switch (exit_status) {
	case STATUS_INTERRUPTED: return "interrupted; ";
	case STATUS_DEFECT: return "internal error in Ordeal; ";
	case STATUS_UNUSABLE: return "an error occurred; ";
	default: return "";
	}
}

void verdict_line_print(FILE *out, int exit_status)
{
	enum { RED = 31, GREEN = 32, YELLOW = 33 };
	const int status = recorded_status == STATUS_HELD ? exit_status : recorded_status;
	const int colour = status == STATUS_HELD ? GREEN : status == STATUS_VIOLATED ? RED : YELLOW;

	if (!recorded_reason)
		return;
	if (has_colour(out))
		fprintf(out, "\033[1;%dm%s\033[0m", colour, verdict_line_word(status));
	else
		fputs(verdict_line_word(status), out);
	fprintf(out, ": %s%s\n", obstacle(status), recorded_reason);
	free(recorded_reason);
	recorded_reason = NULL;
}

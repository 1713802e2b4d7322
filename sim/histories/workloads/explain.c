/* Shows the operations of a violation in the lanes of an explanation. */
#include "sim/histories/workloads/explain.h"

#include <stdlib.h>

#include "sim/base/text_buffer.h"

/* A result that repeats the argument, or contains it, replaces it. */
static void show(const struct recording *recording, const struct recorded_call *call,
		 struct explanation *explanation)
{
	struct shown *shown = &explanation->shown[explanation->count++];
	const bool has_parts = call->asked.kind == DATUM_LIST && call->told.kind == DATUM_LIST;
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	if (call->name)
		datum_print_bare(out, &recording->operations.data[call->name - 1]);
	if (call->asked.kind != DATUM_NIL && !has_parts) {
		fputc(' ', out);
		datum_print(out, &call->asked);
	}
	if (call->told.kind != DATUM_NIL &&
	    (has_parts || !datum_equal(&call->asked, &call->told))) {
		fputs(has_parts ? " " : " -> ", out);
		datum_print(out, &call->told);
	}
	if (call->answer == ANSWER_FAIL)
		fputs(" (failed)", out);
	char *text = text_stream_close(&stream);

	shown->call = call;
	explanation_label(shown->label, text, stream.size);
	free(text);
}

void workload_explain(const struct recording *recording, const struct workload_finding *finding,
		      struct explanation *explanation)
{
	*explanation = (struct explanation){0};
	if (finding->legality != ILLEGAL)
		return;
	const struct workload_violation *violation = &finding->violations[finding->first];

	if (violation->other && violation->other < violation->call)
		show(recording, violation->other, explanation);
	show(recording, violation->call, explanation);
	if (violation->other && violation->other > violation->call)
		show(recording, violation->other, explanation);
	explanation_place(recording, explanation);
}

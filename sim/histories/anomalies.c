/* Anomalies of transactions, told in the words of the file: which transactions, on which lines, and
 * how each depends on the one before it. */
#include "sim/histories/explanation.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"

static const struct recorded_call *call_of(const struct recording *recording,
					   const struct transactions *transactions,
					   const struct step *step)
{
	if (step->transaction >= transactions->count)
		return NULL;
	return &recording->calls[transactions->list[step->transaction].source];
}

static const struct datum *value_of_call(const struct recorded_call *call)
{
	return call->told.kind == DATUM_NIL ? &call->asked : &call->told;
}

enum { READ_SHOWN = 6 };

/* What was asked or told; of a long list that was read only its end, which tells versions apart. */
static void print_told(FILE *out, const struct datum *told)
{
	uint32_t from = told->size > READ_SHOWN ? told->size - READ_SHOWN : 0;

	if (told->kind != DATUM_LIST) {
		datum_print(out, told);
		return;
	}
	if (told->size && told->items[0].kind == DATUM_LIST)
		from = 0; /* all parts of a transaction */
	fputs(from ? "[... " : "[", out);
	for (uint32_t i = from; i < told->size; i++) {
		fputs(i > from ? " " : "", out);
		print_told(out, &told->items[i]);
	}
	fputc(']', out);
}

/* Overwrites, reads, is overwritten after it was read, comes later in real time (Adya). */
static const char *const edge_names[] = {
	[DEPENDS_WW] = "ww", [DEPENDS_WR] = "wr", [DEPENDS_RW] = "rw", [DEPENDS_REALTIME] = "rt"};

/* ---- In lanes -------------------------------------------------------------------------------- */

/* Where it stands; the count: nowhere. */
static unsigned place_of(const struct explanation *explanation, const struct recorded_call *call)
{
	unsigned i = 0;

	while (i < explanation->count && explanation->shown[i].call != call)
		i++;
	return i;
}

static void show_call(struct explanation *explanation, const struct recorded_call *call)
{
	struct shown *shown = &explanation->shown[explanation->count++];
	struct text_stream stream;

	print_told(text_stream_open(&stream), value_of_call(call));
	char *text = text_stream_close(&stream);

	shown->call = call;
	explanation_label(shown->label, text, stream.size);
	free(text);
}

static int by_invocation(const void *a, const void *b)
{
	const struct recorded_call *left = ((const struct shown *)a)->call;
	const struct recorded_call *right = ((const struct shown *)b)->call;

	return (left > right) - (left < right);
}

/* From each that is shown to the next that is. */
static void show_cycle(struct explanation *explanation, const struct recording *recording,
		       const struct transactions *transactions, const struct step *steps,
		       uint32_t count)
{
	unsigned nowhere = explanation->count;
	struct edge edge = {.from = nowhere};

	/* Twice around, for the cycle may begin with one that is not shown. */
	for (uint32_t i = 0; i < 2 * count && steps[0].dependency != DEPENDS_NOT; i++) {
		const struct step *step = &steps[i % count];
		size_t length = strlen(edge.name);

		edge.to = place_of(explanation, call_of(recording, transactions, step));
		if (edge.to < nowhere) {
			if (edge.from < nowhere && explanation->edge_count < SHOWN_MAX)
				explanation->edges[explanation->edge_count++] = edge;
			if (i >= count)
				return;
			edge = (struct edge){.from = edge.to};
			length = 0;
		}
		snprintf(edge.name + length, sizeof(edge.name) - length, "%s%s", length ? ", " : "",
			 edge_names[step->dependency]);
	}
}

void explain_anomaly(const struct recording *recording, const struct transactions_finding *finding,
		     const struct transaction_history *history, struct explanation *explanation)
{
	*explanation = (struct explanation){0};
	if (!finding->found_count)
		return;
	const struct anomaly_found *found = transactions_shown(finding, &(unsigned){0});

	for (uint32_t i = 0; i < found->step_count; i++) {
		const struct step *step = &finding->steps[found->first_step + i];
		const struct recorded_call *call = call_of(recording, &history->transactions, step);

		if (!call || place_of(explanation, call) < explanation->count)
			continue;
		if (explanation->count < SHOWN_MAX)
			show_call(explanation, call);
		else
			explanation->left_out++;
	}
	qsort(explanation->shown, explanation->count, sizeof(explanation->shown[0]), by_invocation);
	explanation_place(recording, explanation);
	for (unsigned i = 0; i < explanation->count && found->kind == ANOMALY_NO_ORDER; i++)
		explanation->shown[i].stuck = explanation->shown[i].to + 1 == explanation->moments;
	show_cycle(explanation, recording, &history->transactions,
		   &finding->steps[found->first_step], found->step_count);
}

/* ---- In words -------------------------------------------------------------------------------- */

/* A version: what was written under a key; amounts of a bank stand for themselves. */
static void print_version(FILE *out, const struct transaction_history *history, uint64_t value)
{
	const struct datum nil = {.kind = DATUM_NIL};

	if (history->transactions.model == TRANSACTION_BANK)
		fprintf(out, "%" PRId64, (int64_t)value);
	else
		datum_print(out, !value ? &history->start
				 : value <= history->value_names.count
					 ? &history->value_names.data[value - 1]
					 : &nil);
}

static void print_dependency(FILE *out, const struct transaction_history *history,
			     const struct step *step, bool in_session)
{
	static const char *const words[] = {
		[DEPENDS_WW] = ", after which the next transaction writes ",
		[DEPENDS_WR] = ", and the next transaction reads ",
		[DEPENDS_RW] = ", which the next transaction overwrites with ",
	};

	if (step->dependency == DEPENDS_REALTIME) {
		fprintf(out, "completed before the next transaction began%s",
			in_session ? ", in the same session" : "");
		return;
	}
	if (history->transactions.model == TRANSACTION_BANK && !step->key) {
		fprintf(out, "the total is %" PRId64 ", expected %" PRId64, (int64_t)step->value,
			(int64_t)step->next);
		return;
	}
	if (!step->key || step->key > history->key_names.count)
		return;
	datum_print_bare(out, &history->key_names.data[step->key - 1]);
	fputs(" = ", out);
	print_version(out, history, step->value);
	if (step->dependency == DEPENDS_NOT)
		return;
	fputs(words[step->dependency], out);
	print_version(out, history, step->next);
}

static void print_call(FILE *out, const struct recorded_call *call)
{
	char lines[RECORDED_LINES_MAX];

	fprintf(out, "    line %-11s ", recorded_call_lines(call, lines));
	print_told(out, value_of_call(call));
	fputs(call->answer == ANSWER_FAIL ? ", which failed\n" : "\n", out);
}

static void print_step(FILE *out, const struct recording *recording,
		       const struct transaction_history *history, const struct step *step,
		       bool in_session)
{
	const struct recorded_call *call = call_of(recording, &history->transactions, step);

	if (call)
		print_call(out, call);
	fputs(call ? "        " : "    not in the history    ", out);
	print_dependency(out, history, step, in_session);
	if (step->by_read && step->reader < history->transactions.count) {
		const uint32_t source = history->transactions.list[step->reader].source;
		char lines[RECORDED_LINES_MAX];

		fprintf(out, ", as the later read in line %s shows",
			recorded_call_lines(&recording->calls[source], lines));
	}
	fputc('\n', out);
}

void anomalies_print(FILE *out, const struct recording *recording,
		     const struct transactions_finding *finding,
		     const struct transaction_history *history)
{
	unsigned count;
	const struct anomaly_found *shown = transactions_shown(finding, &count);

	for (const struct anomaly_found *found = shown; found < shown + count; found++) {
		const struct anomaly_kind *kind = &anomalies[found->kind];
		const struct step *steps = finding->steps + found->first_step;

		fprintf(out, "  %s%s: %s\n    this violates %s (%s)\n", kind->name,
			anomaly_qualifier(found->realtime, found->in_session), found->what,
			found->refutes, kind->source);
		for (uint32_t s = found->step_count; s-- > 0 && found->kind == ANOMALY_NO_ORDER;)
			print_call(out, call_of(recording, &history->transactions, &steps[s]));
		for (uint32_t s = 0; s < found->step_count && found->kind != ANOMALY_NO_ORDER; s++)
			print_step(out, recording, history, &steps[s], found->in_session);
	}
}

/* An explanation as lines of text: an operation a line, its time a bar beside it. */
#include "sim/histories/explanation.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"

enum { BAR_MAX = 40 };

/* The column of a moment, where all of them share the width. */
static unsigned column(const struct explanation *explanation, uint32_t moment)
{
	unsigned steps = explanation->moments > 1 ? explanation->moments - 1 : 1;
	unsigned width = 3 * steps < BAR_MAX ? 3 * steps : BAR_MAX;

	return moment * width / steps;
}

static void print_bar(FILE *out, const struct explanation *explanation, const struct shown *shown)
{
	unsigned from = column(explanation, shown->from);
	bool returns = shown->to < explanation->moments;
	unsigned to = column(explanation, returns ? shown->to : explanation->moments - 1);

	fprintf(out, "%*s|", (int)from, "");
	for (unsigned at = from + 1; at < to; at++)
		fputc(shown->stuck ? '=' : '-', out);
	if (to > from || !returns)
		fputc(returns ? '|' : '>', out);
	if (shown->stuck)
		fputs(" cannot be ordered", out);
}

static void print_lines(FILE *out, const struct recorded_call *call)
{
	char lines[RECORDED_LINES_MAX];

	fprintf(out, "  line %-11s", recorded_call_lines(call, lines));
}

static void print_process(FILE *out, int64_t process)
{
	char name[32] = "      (none)";

	if (process >= 0)
		snprintf(name, sizeof(name), "process %4" PRId64, process);
	fprintf(out, "  %s", name);
}

static size_t alike_until(const char *a, const char *b)
{
	size_t at = 0;

	while (a[at] && a[at] == b[at])
		at++;
	return at;
}

/* Long texts mostly begin alike: then they are shown from a little before they differ. */
static void print_from(FILE *out, const char *text, size_t differs)
{
	enum { ALIKE_SHOWN = 16 };
	char label[LABEL_MAX];
	size_t from = differs < LABEL_MAX / 2 ? 0 : differs - ALIKE_SHOWN;

	while (((unsigned char)text[from] & 0xC0) == 0x80)
		from--;
	explanation_label(label, text + from, strlen(text + from));
	fprintf(out, "%s%s", from ? "..." : "", label);
}

/* Of long answers, the one that is most like what was said. */
static void print_closest(FILE *out, char *const texts[], unsigned count, const char *said)
{
	unsigned best = 0;

	for (unsigned i = 1; i < count; i++)
		if (alike_until(texts[i], said) > alike_until(texts[best], said))
			best = i;
	print_from(out, texts[best], alike_until(texts[best], said));
	fputs(count > 1 ? " or others, not " : ", not ", out);
	print_from(out, said, alike_until(texts[best], said));
}

static void print_all(FILE *out, char *const texts[], unsigned count, bool more, const char *said)
{
	for (unsigned i = 0; i < count; i++) {
		if (i)
			fputs(i + 1 == count && !more ? " or " : ", ", out);
		print_from(out, texts[i], 0);
	}
	if (more)
		fputs(" or others", out);
	if (said) {
		fputs(", not ", out);
		print_from(out, said, 0);
	}
}

static void print_answers(FILE *out, const struct shown *shown)
{
	char *texts[ANSWERS_MAX], *said;
	unsigned count = shown->answer_count;
	bool among = false;

	for (unsigned i = 0; i < count; i++)
		among |= datum_equal(&shown->answers[i], &shown->said);
	if (count == 0 || (count == 1 && among)) /* it returned the one thing that it could */
		return;
	for (unsigned i = 0; i < count; i++)
		texts[i] = datum_format(&shown->answers[i]);
	said = datum_format(&shown->said);
	fprintf(out, "  %s on line %u could have returned ", shown->label,
		shown->call->invoked_line);
	if (!among && strlen(said) >= LABEL_MAX)
		print_closest(out, texts, count, said);
	else
		print_all(out, texts, count, shown->more, among ? NULL : said);
	fputc('\n', out);
	for (unsigned i = 0; i < count; i++)
		free(texts[i]);
	free(said);
}

static void print_near(FILE *out, const struct explanation *explanation)
{
	for (unsigned i = 0; i < explanation->near_count; i++) {
		const struct near *near = &explanation->near[i];
		int64_t time = near->disturbance->time, then = explanation->times[0];

		fprintf(out, "  line %u, fault: %s", near->disturbance->line, near->label);
		if (near->moment == 0 && time != INT64_MIN && then != INT64_MIN && time <= then)
			fprintf(out, ", %.3f s before these operations",
				(double)(then - time) / 1e9);
		else
			fputs(near->moment ? ", during these operations"
					   : ", before these operations",
			      out);
		fputc('\n', out);
	}
}

void explanation_print(FILE *out, const struct explanation *explanation)
{
	unsigned widest = 0;

	for (unsigned i = 0; i < explanation->count; i++) {
		unsigned width = text_width(explanation->shown[i].label,
					    strlen(explanation->shown[i].label));

		widest = width > widest ? width : widest;
	}
	for (unsigned i = 0; i < explanation->count; i++) {
		const struct shown *shown = &explanation->shown[i];
		unsigned width = text_width(shown->label, strlen(shown->label));

		print_lines(out, shown->call);
		print_process(out, shown->call->process);
		fprintf(out, "  %s%*s  ", shown->label, (int)(widest - width), "");
		print_bar(out, explanation, shown);
		fputc('\n', out);
	}
	if (explanation->left_out)
		fprintf(out, "  (%zu earlier operations are not shown)\n", explanation->left_out);
	for (unsigned i = 0; i < explanation->count; i++)
		print_answers(out, &explanation->shown[i]);
	if (explanation->source[0])
		fprintf(out, "  %s\n", explanation->source);
	print_near(out, explanation);
}

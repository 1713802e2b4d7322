/* Writes cases as JUnit XML and as TAP: see cases.h. */
#include "sim/results/io/cases.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/scenario/sharing/mask.h"

static const char *const outcome_names[] = {"held", "skipped", "inconclusive", "failed", "error"};

static char *copy(const char *text, size_t size)
{
	char *part = memory_checked(strndup(size ? text : "", size)), *masked = mask_text(part);

	free(part);
	return masked;
}

static char *copy_line(const char *text)
{
	return copy(text, text ? strcspn(text, "\n") : 0);
}

/* Without the line breaks at its end. */
static char *copy_lines(const char *text)
{
	size_t size = text ? strlen(text) : 0;

	while (size && text[size - 1] == '\n')
		size--;
	return copy(text, size);
}

void cases_add(struct cases *cases, const struct one_case *one)
{
	bool told = one->message && one->message[0];

	cases->list = array_reserve(cases->list, cases->count, 1, sizeof(*cases->list));
	struct one_case *added = &cases->list[cases->count++];

	*added = *one;
	added->group = copy_line(one->group);
	added->name = copy_line(one->name);
	added->message = copy_line(told ? one->message : one->text);
	added->text = copy_lines(one->text ? one->text : one->message);
}

void cases_free(struct cases *cases)
{
	for (size_t i = 0; i < cases->count; i++) {
		const struct one_case *one = &cases->list[i];
		const char *const texts[] = {one->group, one->name, one->message, one->text};

		for (size_t t = 0; t < sizeof(texts) / sizeof(texts[0]); t++)
			free((char *)(uintptr_t)texts[t]);
	}
	free(cases->list);
	*cases = (struct cases){NULL, 0};
}

/* ---- JUnit ----------------------------------------------------------------------------------- */

static void attribute(FILE *out, const char *name, const char *text)
{
	fprintf(out, " %s=\"", name);
	escape_write_xml(out, text);
	fputc('"', out);
}

static void time_attribute(FILE *out, nanoseconds time)
{
	fprintf(out, " time=\"%" PRId64 ".%03" PRId64 "\"", time / 1000000000,
		time / 1000000 % 1000);
}

/* Of the cases from `first` to before `end`. Jenkins's schema allows `skipped` only on a suite. */
static void junit_totals(FILE *out, const struct cases *cases, size_t first, size_t end,
			 bool is_suite)
{
	size_t of[CASE_ERROR + 1] = {0};
	nanoseconds simulated = 0;

	for (size_t i = first; i < end; i++) {
		of[cases->list[i].outcome]++;
		simulated += cases->list[i].simulated;
	}
	fprintf(out, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\"", end - first,
		of[CASE_FAILED] + of[CASE_INCONCLUSIVE], of[CASE_ERROR]);
	if (is_suite)
		fprintf(out, " skipped=\"%zu\"", of[CASE_SKIPPED]);
	time_attribute(out, simulated);
	fputs(">\n", out);
}

static void junit_case(FILE *out, const struct one_case *one)
{
	static const char *const elements[] = {"system-out", "skipped", "failure", "failure",
					       "error"};
	const char *element = elements[one->outcome];
	bool held = one->outcome == CASE_HELD;

	fputs("    <testcase", out);
	attribute(out, "classname", one->group);
	attribute(out, "name", one->name);
	time_attribute(out, one->simulated);
	if (held && !one->text[0]) {
		fputs("/>\n", out);
		return;
	}
	fprintf(out, ">\n      <%s", element);
	if (!held)
		attribute(out, "message", one->message);
	if (one->outcome > CASE_SKIPPED)
		attribute(out, "type", outcome_names[one->outcome]);
	fputc('>', out);
	escape_write_xml(out, one->text);
	fprintf(out, "</%s>\n    </testcase>\n", element);
}

void cases_write_junit(FILE *out, const struct cases *cases)
{
	fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"ordeal\"", out);
	junit_totals(out, cases, 0, cases->count, false);
	for (size_t i = 0, end; i < cases->count; i = end) {
		const char *group = cases->list[i].group;

		for (end = i + 1; end < cases->count && !strcmp(cases->list[end].group, group);)
			end++;
		fputs("  <testsuite", out);
		attribute(out, "name", group);
		junit_totals(out, cases, i, end, true);
		for (size_t c = i; c < end; c++)
			junit_case(out, &cases->list[c]);
		fputs("  </testsuite>\n", out);
	}
	fputs("</testsuites>\n", out);
}

/* ---- TAP ------------------------------------------------------------------------------------- */

/* On the line of a result. */
static const struct escape tap[] = {{'\r', " "}, {'#', "\\#"}, {'\\', "\\\\"}, {0, NULL}};
static const struct escape yaml_quoted[] = {
	{'\r', "\\r"}, {'"', "\\\""}, {'\\', "\\\\"}, {0, NULL}};
static const struct escape yaml_lines[] = {{'\n', "\n    "}, {'\r', " "}, {0, NULL}};

static void tap_case(FILE *out, const struct one_case *one, size_t number)
{
	/* Of a block, the first line says how far all are set off. */
	const char *text = one->text + strspn(one->text, " \t\r\n");

	fprintf(out, "%s %zu - ", one->outcome > CASE_SKIPPED ? "not ok" : "ok", number);
	escape_write(out, one->group, tap);
	fputs(": ", out);
	escape_write(out, one->name, tap);
	if (one->outcome == CASE_SKIPPED) {
		fputs(" # SKIP ", out);
		escape_write(out, one->message, tap);
	}
	fputc('\n', out);
	if (one->outcome == CASE_SKIPPED || !text[0])
		return;
	fprintf(out, "  ---\n  outcome: %s\n  message: \"", outcome_names[one->outcome]);
	escape_write(out, one->message, yaml_quoted);
	fputs("\"\n", out);
	if (strcmp(text, one->message) != 0) {
		fputs("  text: |\n    ", out);
		escape_write(out, text, yaml_lines);
		fputc('\n', out);
	}
	fputs("  ...\n", out);
}

void cases_write_tap(FILE *out, const struct cases *cases)
{
	fprintf(out, "TAP version 13\n1..%zu\n", cases->count);
	for (size_t i = 0; i < cases->count; i++)
		tap_case(out, &cases->list[i], i + 1);
}

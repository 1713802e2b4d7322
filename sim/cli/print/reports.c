/* Files for a CI: see reports.h. */
#include "sim/cli/print/reports.h"

#include <string.h>

#include "sim/base/status.h"

static bool printed(const struct reports *reports, unsigned format)
{
	const char *path = reports->path[format];

	return path && (!strcmp(path, "-") || !strcmp(path, "/dev/stdout"));
}

bool reports_printed(const struct reports *reports)
{
	return printed(reports, REPORT_JUNIT) || printed(reports, REPORT_TAP);
}

static void discard(struct reports *reports)
{
	for (unsigned i = 0; i < REPORTS; i++)
		if (reports->file[i] && !printed(reports, i))
			file_discard(&reports->folder[i], reports->file[i]);
}

static FILE *open_report(struct reports *reports, unsigned format)
{
	struct folder *folder = &reports->folder[format];
	const char *path = reports->path[format];
	enum file_kind kind = format == REPORT_JUNIT ? FILE_KIND_JUNIT : FILE_KIND_TAP;

	if (printed(reports, format))
		return stdout;
	return folder_may_replace(folder, path, kind) ? file_begin(folder, path) : NULL;
}

int reports_begin(struct reports *reports, int documents)
{
	if (documents + printed(reports, REPORT_JUNIT) + printed(reports, REPORT_TAP) > 1)
		return complain_of("only one of these can write to standard output: --json, "
				   "--worlds, --junit -, --tap -");
	if (reports->path[REPORT_JUNIT] && reports->path[REPORT_TAP] &&
	    !strcmp(reports->path[REPORT_JUNIT], reports->path[REPORT_TAP]))
		return complain_of("--junit and --tap must name different files");
	for (unsigned i = 0; i < REPORTS; i++) {
		if (!reports->path[i])
			continue;
		reports->file[i] = open_report(reports, i);
		if (!reports->file[i]) {
			complain_of("%s", reports->folder[i].error);
			discard(reports);
			return STATUS_UNUSABLE;
		}
	}
	return STATUS_GO_ON;
}

void reports_add(struct reports *reports, const struct one_case *one)
{
	struct one_case added = *one;

	if (reports->allow_unknown && one->outcome == CASE_INCONCLUSIVE)
		added.outcome = CASE_HELD;
	cases_add(&reports->cases, &added);
}

void reports_add_trouble(struct reports *reports, const char *group, int status,
			 nanoseconds simulated)
{
	const char *text = status == STATUS_INTERRUPTED ? "interrupted" : latest_complaint();

	cases_add(&reports->cases, &(struct one_case){.group = group,
						      .name = RUNS_CASE,
						      .outcome = CASE_ERROR,
						      .text = text,
						      .simulated = simulated});
}

int reports_end(struct reports *reports)
{
	static void (*const writers[])(FILE *, const struct cases *) = {cases_write_junit,
									cases_write_tap};
	int status = STATUS_HELD;

	for (unsigned i = 0; i < REPORTS; i++) {
		if (!reports->file[i])
			continue;
		writers[i](reports->file[i], &reports->cases);
		if (!printed(reports, i) && !file_commit(&reports->folder[i], reports->file[i]))
			status = complain_of("%s", reports->folder[i].error);
	}
	cases_free(&reports->cases);
	return status;
}

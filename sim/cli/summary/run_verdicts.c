/* See run_verdicts.h. */
#include "sim/cli/summary/run_verdicts.h"

#include <assert.h>
#include <stdlib.h>

#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/print/verdict_line.h"

void run_verdicts_separate(struct run_verdicts *verdicts, FILE *out)
{
	if (verdicts->printed++)
		fputc('\n', out);
}

void run_verdicts_add(struct run_verdicts *verdicts, const char *name, int status, bool is_allowed,
		      char *reason, FILE *out)
{
	char *whole = text_printf("%s%s", reason, is_allowed ? VERDICT_LINE_ALLOWED : "");

	assert(verdicts->added < verdicts->planned);
	status = is_allowed ? STATUS_HELD : status;
	if (out && verdicts->planned > 1)
		text_row(out,
			 status == STATUS_HELD       ? "passed"
			 : status == STATUS_VIOLATED ? "failed"
						     : "inconclusive",
			 whole);
	verdicts->passed += status == STATUS_HELD;
	verdicts->allowed += is_allowed;
	verdicts->failed += status == STATUS_VIOLATED;
	free(reason);
	/* A failure is a result, so it outweighs an error in another scenario. */
	if (verdicts->added++ && (verdicts->status == STATUS_VIOLATED ||
				  (status != STATUS_VIOLATED &&
				   gravest(verdicts->status, status) == verdicts->status))) {
		free(whole);
		return;
	}
	free(verdicts->name);
	free(verdicts->reason);
	verdicts->status = status;
	verdicts->name = copy_text(name);
	verdicts->reason = whole;
}

static void set_line(const struct run_verdicts *verdicts)
{
	const unsigned all = verdicts->planned;

	if (all == 1)
		verdict_line_set(verdicts->status, "%s", verdicts->reason);
	else if (verdicts->failed)
		verdict_line_set(STATUS_VIOLATED, "%u of %u scenarios failed%s %s",
				 verdicts->failed, all, verdicts->failed > 1 ? ", first" : ":",
				 verdicts->name);
	else if (verdicts->passed < all)
		verdict_line_set(verdicts->status, "%u of %u scenarios passed", verdicts->passed,
				 all);
	else if (verdicts->allowed)
		verdict_line_set(STATUS_HELD,
				 "%u of %u scenarios inconclusive" VERDICT_LINE_ALLOWED,
				 verdicts->allowed, all);
	else
		verdict_line_set(STATUS_HELD, "%u of %u scenarios passed", all, all);
}

void run_verdicts_end(struct run_verdicts *verdicts, int status, bool is_quiet)
{
	if (verdicts->added && !(is_quiet && status == STATUS_HELD && !verdicts->printed))
		set_line(verdicts);
	free(verdicts->name);
	free(verdicts->reason);
	*verdicts = (struct run_verdicts){0};
}

/* See unfinished.h. */
#include "sim/search/unfinished.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/clock.h"
#include "sim/base/status.h"
#include "sim/external/external.h"

static double simulated_seconds(const struct unfinished *run)
{
	return (double)run->whereabouts->now / 1e9;
}

const char *unfinished_phase(const struct whereabouts *run, char text[UNFINISHED_PHASE_MAX])
{
	snprintf(text, UNFINISHED_PHASE_MAX, "%s%s%s%s%.*s", run->is_checked ? "repetition, " : "",
		 run->phase ? run->phase : "setup", run->is_overdue ? ", overdue" : "",
		 run->repeating[0] ? "; repeating: " : "", (int)sizeof(run->repeating),
		 run->repeating);
	return text;
}

static void show_progress(const struct unfinished *run, struct progress *progress)
{
	char phase[UNFINISHED_PHASE_MAX];

	progress->logs |= run->whereabouts->repeating[0] != '\0';
	if (run->options->show_progress)
		run->options->show_progress(run->options->progress_context, run->whereabouts);
	else
		progress_show_run(progress, run->scenario->name, run->seed, simulated_seconds(run),
				  unfinished_phase(run->whereabouts, phase));
}

bool unfinished_await(const struct unfinished *run, struct progress *progress, int64_t ends)
{
	for (int64_t next; (next = wall_ms() + PROGRESS_UPDATE_MS) < ends;) {
		if (child_speaks(run->worker, next))
			return true;
		if (child_deadline_passed())
			return false;
		show_progress(run, progress);
	}
	return child_speaks(run->worker, ends);
}

/* Returns false, with the error in `folder`. */
static bool write_log(const struct unfinished *run, const struct text *log, struct folder *folder)
{
	struct text path = {0};

	text_add(&path, "%s/%s/interrupted", run->options->out, run->options->place);
	FILE *file = folder_open(folder, path.bytes) ? folder_file(folder, EXTERNAL_LOG_FILE)
						     : NULL;

	free(path.bytes);
	if (!file)
		return false;
	if (log->size)
		fwrite(log->bytes, 1, log->size, file);
	fprintf(file, "[seed %" PRIu64 " was stopped at %.3f s of simulated time]\n", run->seed,
		simulated_seconds(run));
	return folder_close(folder, file, EXTERNAL_LOG_FILE);
}

void unfinished_stop(const struct unfinished *run, struct progress *progress)
{
	struct text log = {0};
	struct folder folder;

	if (run->options->out)
		external_worker_take_log(run->worker->pid, &log);
	child_kill(run->worker);
	progress_end(progress);
	/* The user of a silent server still learns how far it came. */
	bool keeps = log.size || (run->options->out && run->scenario->traits.costly_runs);

	if (keeps && write_log(run, &log, &folder))
		complain_of("%s: seed %" PRIu64 " was stopped at %.3f s of simulated time; its log "
			    "is %s/" EXTERNAL_LOG_FILE,
			    run->scenario->name, run->seed, simulated_seconds(run), folder.path);
	else if (keeps)
		complain_of("%s", folder.error);
	free(log.bytes);
}

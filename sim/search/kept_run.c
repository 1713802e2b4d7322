/* Performs one seed of a campaign in a child that writes its result folder. If that child dies, the
 * run is repeated with memory checks, to decide whether a plug-in or Ordeal is at fault. */
#include "sim/search/campaign_internal.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/clock.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/plugin/plugin.h"
#include "sim/results/formats/writers.h"
#include "sim/scenario/directory.h"
#include "sim/search/frames.h"
#include "sim/search/unfinished.h"

/* With --for, a run that writes a folder may take this long past the deadline. */
enum { GRACE_MS = SANITIZED ? 60000 : 10000 };

/* Ends the campaign if a child that ended with `how` (see child_end) ran out of memory. */
static bool ran_out_of_memory(struct crew *crew, uint64_t seed, int how)
{
	if (how != CHILD_OUT_OF_MEMORY)
		return false;
	complain_of("%s: seed %" PRIu64
		    " ran out of memory; allow more memory, or reduce --jobs or the run's duration",
		    crew->scenario->name, seed);
	crew->campaign->out_of_memory = true;
	campaign_stop(crew, STATUS_INCONCLUSIVE);
	return true;
}

/* Waits for a run that writes a folder. Ends it and the campaign if it overruns --for. */
static bool finishes_in_time(struct crew *crew, const struct unfinished *run)
{
	int64_t ends = crew->options->ends, now = wall_ms();
	int64_t deadline = ends ? (ends > now ? ends : now) + GRACE_MS : INT64_MAX;

	if (unfinished_await(run, &crew->progress, deadline) || !ends)
		return true;
	unfinished_stop(run, &crew->progress);
	complain_of("%s: seed %" PRIu64
		    " was stopped %d s after the time given by --for, and has no result folder",
		    crew->scenario->name, run->seed, GRACE_MS / 1000);
	campaign_stop(crew, crew->campaign->runs ? STATUS_HELD : STATUS_INCONCLUSIVE);
	return false;
}

/* The end of a process that did not report its run. */
struct ending {
	int of;                /* A signal, or the negated exit status. */
	struct whereabouts at; /* Its last recorded position. */
	bool looked;           /* The run was repeated with memory checks, which found no error. */
};

static struct ending ending_of(struct crew *crew, struct child *child, unsigned whereabouts)
{
	return (struct ending){.of = child_end(child), .at = crew->whereabouts[whereabouts]};
}

static bool in_foreign_code(const struct ending *ending)
{
	return ending->at.in_handler || ending->at.function;
}

/* Describes the ending. The cause of a signal is unknown, so the text names the likely one. */
static void ending_text(const struct ending *ending, char how[REASON_MAX])
{
	if (ending->of == SIGKILL)
		snprintf(how, REASON_MAX,
			 "killed its process (SIGKILL) at the same point in two runs");
	else if (ending->of > 0)
		snprintf(how, REASON_MAX,
			 "ran last before Ordeal died of signal %d (probably an invalid write; "
			 "`make asan` builds a version that can locate it)",
			 ending->of);
	else if (SANITIZED)
		snprintf(how, REASON_MAX, "was stopped by a sanitizer (see the report above)");
	else
		snprintf(how, REASON_MAX, "terminated its process (exit status %d)", -ending->of);
}

/* The result folder needs a finished run, so the scenario gets a file of its own. */
static void save_defect(struct crew *crew, uint64_t seed)
{
	const struct campaign_options *options = crew->options;
	char *path = text_printf("%s/%s/internal-error-%" PRIu64 ".yaml", options->out,
				 options->place, seed);
	char *text = world_text(crew->scenario, seed);
	struct folder place;
	FILE *file = file_begin(&place, path);

	if (file)
		scenario_text_save(file, text, NULL);
	if (file && file_commit(&place, file))
		complain_of("this is a bug in Ordeal; please report it with %s, which repeats it",
			    path);
	else
		campaign_unwritten(crew, place.error);
	free(text);
	free(path);
}

static void died(struct crew *crew, uint64_t seed, const struct ending *ending)
{
	const char *seen = plugin_path(0) ? "; nothing points to a plug-in" : "";

	if (ending->of == SIGKILL)
		complain_of("%s: seed %" PRIu64 " was killed twice (SIGKILL); the machine or its "
			    "cgroup may be out of memory",
			    crew->scenario->name, seed);
	else if (ending->of > 0)
		complain_of("%s: seed %" PRIu64 " crashed with signal %d (%s)%s",
			    crew->scenario->name, seed, ending->of, strsignal(ending->of), seen);
	else
		complain_of("%s: seed %" PRIu64 " ended its process with exit status %d%s",
			    crew->scenario->name, seed, -ending->of, seen);
	if (ending->of != SIGKILL && crew->options->out && !crew->campaign->died)
		save_defect(crew, seed);
	memset(&crew->letter->record, 0, sizeof(crew->letter->record));
	crew->letter->record.died = ending->of ? ending->of : -1;
	crew->campaign->died++;
	crew->campaign->status = gravest(crew->campaign->status, ending->of == SIGKILL
									 ? STATUS_INCONCLUSIVE
									 : STATUS_DEFECT);
}

static bool crash_convicted(const struct crew *crew)
{
	return crew->letter->record.result.check.verdict[JUDGE_PROTOCOL_CRASHED] == VIOLATED;
}

/* Commits the folder of the run in the last letter, if that folder is complete. */
static void place_folder(struct crew *crew, struct folder *folder)
{
	if (!crew->options->out)
		return;
	if (crew->letter->unwritten[0])
		campaign_unwritten(crew, crew->letter->unwritten);
	else if (!(crew->kept = folder_commit(folder)))
		campaign_unwritten(crew, folder->error);
	if (!crew->kept)
		folder_discard(folder);
}

static bool perform_in_child(struct crew *crew, uint64_t seed, const struct run_record *known,
			     const struct ending *before);

static bool same_place(const struct whereabouts *a, const struct whereabouts *b)
{
	return a->handlers == b->handlers && a->in_handler == b->in_handler &&
	       a->function == b->function;
}

/*
 * Returns true if a plug-in is blamed although the memory checks have found nothing. The effect of
 * a stray write depends on the memory layout, which those checks change, so a crash that recurs at
 * the same instruction of the simulator is the simulator's. A SIGKILL usually comes from outside,
 * and counts only if it recurs in the same callback.
 */
static bool accusable(const struct ending *ending, const struct ending *again)
{
	if (!plugin_path(0) || ending->looked)
		return false;
	if (again && again->at.defect_site && again->at.defect_site == ending->at.defect_site &&
	    same_place(&ending->at, &again->at))
		return false;
	if (ending->of == SIGKILL)
		return again && again->of == SIGKILL && in_foreign_code(ending) &&
		       same_place(&ending->at, &again->at);
	return in_foreign_code(ending) || ending->of == SIGSEGV || ending->of == SIGBUS;
}

/* Blames a plug-in or Ordeal for a death that the repetition has not explained. `again` is the
 * ending of that repetition, or NULL if it has finished. */
static bool unexplained(struct crew *crew, uint64_t seed, const struct ending *before,
			const struct ending *again)
{
	struct ending ending = *before;

	ending.looked = true;
	if (accusable(before, again))
		return perform_in_child(crew, seed, NULL, &ending);
	died(crew, seed, before);
	return true;
}

/* Like kept_run_perform(). If the run has already ended a process, `before` describes that ending,
 * and the child makes memory checks. Otherwise it is NULL. */
static bool perform_in_child(struct crew *crew, uint64_t seed, const struct run_record *known,
			     const struct ending *before)
{
	struct folder folder;
	struct child child;
	char how[REASON_MAX];
	struct death death = {.how = how};
	struct keep keep = {.scenario = crew->scenario,
			    .options = crew->options,
			    .seed = seed,
			    .folder = &folder,
			    .whereabouts = &crew->whereabouts[JOBS_MAX],
			    .died = before != NULL,
			    .known = known};
	const struct unfinished run = {crew->scenario, crew->options, seed, &child,
				       keep.whereabouts};

	if (before && (before->looked || (before->of <= 0 && in_foreign_code(before)))) {
		ending_text(before, how);
		death.at = before->at;
		keep.death = &death;
	}
	crew->asked = true;
	crew->kept = false;
	/* If the disk is full, the run still happens, and its letter reports the error. */
	if (!crew->options->out) {
		folder = (struct folder){.error = "no output folder was requested"};
	} else if (!folder_begin(&folder, crew->options->out, crew->options->place, seed) &&
		   !folder.full) {
		campaign_unwritten(crew, folder.error);
		folder_discard(&folder);
		return false;
	}
	if (!campaign_start_child(crew, &child, keep_work, &keep) ||
	    !finishes_in_time(crew, &run)) {
		folder_discard(&folder);
		return false;
	}
	switch (child_read(&child, crew->letter, sizeof(*crew->letter))) {
	case HEARD:
		child_end(&child);
		/* After a SIGKILL from outside, a finished repetition replaces the run. */
		if (!before || before->of == SIGKILL || crash_convicted(crew)) {
			place_folder(crew, &folder);
			return true;
		}
		folder_discard(&folder);
		return unexplained(crew, seed, before, NULL);
	case HEARD_INTERRUPT:
		unfinished_stop(&run, &crew->progress);
		campaign_stop(crew, STATUS_INTERRUPTED);
		break;
	case HEARD_NOTHING_MORE: {
		struct ending now = ending_of(crew, &child, JOBS_MAX);

		folder_discard(&folder);
		if (ran_out_of_memory(crew, seed, now.of))
			return false;
		if (!before || (before->of == SIGKILL && now.of != SIGKILL))
			return perform_in_child(crew, seed, NULL, &now);
		return unexplained(crew, seed, before, &now);
	}
	}
	folder_discard(&folder);
	return false;
}

bool kept_run_perform(struct crew *crew, uint64_t seed, const struct run_record *known)
{
	return perform_in_child(crew, seed, known, NULL);
}

bool kept_run_examine_death(struct crew *crew, unsigned worker, uint64_t seed)
{
	const struct ending ending = ending_of(crew, &crew->workers[worker], worker);

	assert(worker < crew->worker_count);
	return !ran_out_of_memory(crew, seed, ending.of) &&
	       perform_in_child(crew, seed, NULL, &ending);
}

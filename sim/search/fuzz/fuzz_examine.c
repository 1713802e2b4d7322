/* See fuzz_examine.h. */
#include "sim/search/fuzz/fuzz_examine.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "sim/base/clock.h"
#include "sim/base/compare.h"
#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/external/transport/hosting.h"
#include "sim/run/experiments/reuse.h"
#include "sim/run/verdict/policy.h"
#include "sim/sampler/aim.h"
#include "sim/search/campaign.h"
#include "sim/search/confirm/confirm.h"
#include "sim/search/frames.h"
#include "sim/search/fuzz/fuzz_outages.h"

/* Repeats a run of user code as `ordeal run` does: twice, with memory checks, and watching where
 * its process ends. One repetition of a passing run is enough if it agrees with the worker's: for a
 * supervised program, whose fingerprint covers its system calls, and for other code after the first
 * run, which has tested for state that outlasts a run. So is one of a program's run that reached
 * the event limit. Returns false if that was cancelled and the worker's report cannot stand in. */
static bool examine(const struct fuzzing *at, uint64_t run, struct fuzz_report *report,
		    void (*show_progress)(void *, const struct whereabouts *),
		    void *progress_context)
{
	const struct fuzz_options *options = at->options;
	const struct scenario *frame = aiming_frame(at->aiming, run);
	const uint64_t seed = aim_run_seed(frame, fuzz_run_seed(options, run));
	const struct system_traits *system = scenario_process_traits(frame);
	const bool once = !report->failure_count && !report->died &&
			  (system->costly_runs || run >= options->shards);
	const bool at_limit = fuzz_report_is_at_limit(report) && !system->shares_memory;
	const struct run_policy policy = policy_of(frame);
	struct campaign_options how = {
		.policy = &policy,
		.few_processes = !report->failure_count,
		.unmeasured = true,
		.show_progress = show_progress,
		.progress_context = progress_context,
		.prior = {once || at_limit ? report->events : 0, report->fingerprint, at_limit},
		.limits = options->limits};
	char *text = world_text(frame, seed);
	struct complaints complaints;
	struct scenario *world = scenario_parse("world", text, strlen(text), &complaints);

	free(text);
	if (!world)
		return true;
	reuse_allow(true);
	const struct campaign *campaign = campaign_examine(world, seed, how);
	const bool has_passed = campaign->runs && !campaign->died &&
				campaign->sample.result.verdict == HOLDS;

	/* Only two executions in one process can compare the replies, and locate a difference. */
	if (once && has_passed && campaign->sample.result.reply_digest != report->reply_digest) {
		how.prior.events = 0;
		campaign = campaign_examine(world, seed, how);
	}
	reuse_allow(false);
	const struct run_result *result = &campaign->sample.result;
	const bool is_complete = campaign->runs && !campaign->died && !confirm_diverged(result);

	if (report->hosted && is_complete && result->verdict != UNKNOWN &&
	    result->fingerprint != report->fingerprint)
		hosting_note_difference();
	if (!campaign->died && (result->verdict == VIOLATED || confirm_diverged(result))) {
		const unsigned count = report->failure_count;
		const struct finding_key before = report->failures[0].key;

		report->died = false;
		report->failures[0].key.id[0] = '\0';
		fuzz_report_fill(report, world, result);
		if (count && strcmp(before.id, report->failures[0].key.id) == 0)
			report->failure_count = count; /* Keep the secondary violations. */
	}
	scenario_free(world);
	if (was_interrupted() || child_ran_out_of_memory())
		return false;
	return campaign->status != STATUS_INTERRUPTED || !report->died;
}

/* Returns how many earlier runs of this shard had the frame of `run`. */
static uint64_t earlier_runs_of_frame(const struct fuzz_options *options, uint64_t run)
{
	uint64_t period = options->shards;

	while (period % options->frame_count)
		period += options->shards;
	return run / period;
}

/* Returns a low estimate of this shard's runs, or 0 if the search has several frames. */
static uint64_t planned_runs(const struct fuzz_options *options)
{
	enum { COSTLY_RUN_MS = 30000 };
	const uint64_t runs = options->runs / options->shards;

	if (options->frame_count > 1)
		return 0;
	if (!options->ends)
		return runs;
	const uint64_t in_time = (uint64_t)greater(options->ends - wall_ms(), 0) / COSTLY_RUN_MS;

	return options->runs && runs < in_time ? runs : in_time;
}

/* Returns the facts about a run that do not depend on the results of other runs. */
static struct confirm_report facts_of(const struct fuzz_options *options, uint64_t run,
				      const struct fuzz_report *report)
{
	return (struct confirm_report){.of_scenario = earlier_runs_of_frame(options, run),
				       .of_search = run / options->shards,
				       .died = report->died,
				       .confirmed = report->confirmed,
				       .failed = report->failure_count > 0 && !report->examined,
				       .restarted = report->restarted,
				       .planned = planned_runs(options)};
}

/* ---- In the parent --------------------------------------------------------------------------- */

/* A worker continues after a violation of liveness. `ordeal run` stops there, and reports a
 * violation of safety in the history first. Only a repetition shows whether it would find one. */
static bool may_be_outranked(const struct fuzz_report *report)
{
	for (unsigned i = 1; i < report->failure_count; i++)
		if (!fuzz_failure_is_liveness(&report->failures[i]))
			return fuzz_failure_is_liveness(&report->failures[0]);
	return false;
}

static bool is_selected(struct fuzzing *at, uint64_t run, const struct fuzz_report *report)
{
	const struct system_traits *system = scenario_process_traits(
		fuzz_run_frame(at->options, run));
	struct confirm_report facts = facts_of(at->options, run, report);

	facts.is_new = fuzz_rounds_is_new(at, &report->failures[0].key);
	facts.restart_checked = at->restart_checked;
	if (!confirm_examines(CONFIRM_FUZZ, system, &facts))
		return may_be_outranked(report);
	/* A server keeps only its files, so its first run is as good as any other. */
	if (!facts.failed && (facts.of_search || system->fresh_boots))
		at->restart_checked |= report->restarted;
	return true;
}

bool fuzz_examine(struct fuzzing *at, uint64_t run, struct fuzz_report *report)
{
	if (!is_selected(at, run, report) || report->examined)
		return true;
	fuzz_outages_announce(at, report);
	return examine(at, run, report, fuzz_rounds_show_phase, at);
}

/* ---- Examiners ------------------------------------------------------------------------------- */

struct examiner {
	struct fuzzing *search;
	struct fuzz_pending *pending; /* That of its worker. */
	/* Each request and each response is one packet with a report. A request that is already
	 * examined only makes the examiner follow the feed. */
	int socket;
};

static bool send_packet(int socket, const struct fuzz_report *report)
{
	return TEMP_FAILURE_RETRY(send(socket, report, sizeof(*report), MSG_NOSIGNAL)) ==
	       sizeof(*report);
}

static bool receive_packet(int socket, struct fuzz_report *report)
{
	return TEMP_FAILURE_RETRY(recv(socket, report, sizeof(*report), 0)) == sizeof(*report);
}

static void publish_phase(void *pending, const struct whereabouts *run)
{
	((struct fuzz_pending *)pending)->whereabouts = *run;
}

static void examiner_main(int to, void *context)
{
	const struct examiner *examiner = context;
	const int64_t ends = examiner->search->options->ends;
	struct fuzz_report report;

	close(to);
	/* It gives up before the parent does, so that the worker's run still counts. */
	child_set_deadline(ends ? ends + FUZZ_GRACE_MS / 2 : 0);
	while (receive_packet(examiner->socket, &report) &&
	       round_feed_follow(&examiner->search->feed, examiner->search->aiming)) {
		if (!report.examined)
			report.examined = examine(examiner->search, report.run, &report,
						  publish_phase, examiner->pending);
		if (!report.examined || !send_packet(examiner->socket, &report))
			break;
	}
}

void fuzz_examiner_start(struct fuzzing *at, unsigned worker)
{
	struct child *child = &at->examiners[worker];
	int ends[2];

	assert(!child->pid);
	if (at->learns_only || !external_user_code_loaded())
		return;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0)
		return;
	if (child_start(child, examiner_main,
			&(struct examiner){at, &at->pending[worker], ends[1]}))
		dup3(ends[0], child->from, O_CLOEXEC);
	close(ends[0]);
	close(ends[1]);
}

/* Returns false if the worker has no examiner, or that has ended. */
static bool consult_examiner(const struct fuzz_assignment *assignment,
			     const struct fuzz_report *request, struct fuzz_report *response)
{
	const int socket = assignment->examiner->from;

	if (!assignment->examiner->pid || !send_packet(socket, request))
		return false;
	/* A worker that has died may have left a response, with other abstract states. */
	while (receive_packet(socket, response))
		if (response->run == request->run)
			return true;
	return false;
}

void fuzz_examiner_follow(const struct fuzz_assignment *assignment)
{
	struct fuzz_report response;

	/* No run has this number, and it differs from round to round. */
	consult_examiner(assignment,
			 &(struct fuzz_report){.run = UINT64_MAX - assignment->feed->round,
					       .examined = true},
			 &response);
}

void fuzz_spot_check(const struct fuzz_assignment *assignment, struct fuzz_report *report)
{
	const struct scenario *frame = fuzz_run_frame(assignment->options, report->run);
	struct confirm_report facts = facts_of(assignment->options, report->run, report);
	struct fuzz_report response;

	assert(!report->examined);
	facts.restart_checked = true; /* Only the parent knows the first run with a restart. */
	if (facts.failed ||
	    !confirm_examines(CONFIRM_FUZZ, scenario_process_traits(frame), &facts) ||
	    !consult_examiner(assignment, report, &response))
		return;
	response.state_count = report->state_count;
	response.aiming = report->aiming;
	*report = response;
}

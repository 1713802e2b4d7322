/* See pooled.h. */
#include "sim/results/formats/pooled.h"

#include <inttypes.h>
#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/results/io/json.h"
#include "sim/world/world.h"

enum { POOLED_VERSION = 1, BINS_PER_DOUBLING = 24, FIRST_DOUBLING = 10 };

double pooled_bin_limit(unsigned bin)
{
	return exp2((double)FIRST_DOUBLING + (double)bin / (double)BINS_PER_DOUBLING);
}

static unsigned latency_bin(double latency)
{
	double bin = ceil((log2(fmax(latency, 1)) - (double)FIRST_DOUBLING) *
			  (double)BINS_PER_DOUBLING);

	return (unsigned)fmin(fmax(bin, 0), POOLED_LATENCY_BINS - 1);
}

uint64_t pooled_successes(const struct pooled *pooled)
{
	uint64_t sum = 0;

	for (unsigned i = 0; i < POOLED_LATENCY_BINS; i++)
		sum += pooled->successes[i];
	return sum;
}

static bool is_measured(const struct recorded *run, const struct timed_call *call)
{
	return call->invoked >= run->warmup && (run->healed < 0 || call->invoked <= run->healed);
}

void pooled_of_recorded(const struct recorded *run, struct pooled *pooled)
{
	*pooled = (struct pooled){.runs = 1, .deadline = run->deadline};
	for (size_t i = 0; i < run->count; i++) {
		const struct timed_call *call = &run->calls[i];

		if (!is_measured(run, call))
			continue;
		if (call->success)
			pooled->successes[latency_bin((double)(call->ended - call->invoked))]++;
		else if (call_is_refusal(call, run->deadline))
			pooled->refusals++;
		else
			pooled->timeouts++;
	}
	pooled_add_crashes(pooled, run);
}

/* ---- A run that is still in memory ----------------------------------------------------------- */

static void count_vote(void *context, const struct told_doubt *doubt)
{
	(void)doubt;
	++*(size_t *)context;
}

/* As in transactions.csv, nothing that happened during the final reads counts. */
static void take_vote(void *context, const struct told_doubt *doubt)
{
	struct recorded *run = context;

	if (doubt->voted.time <= run->ended)
		run->votes[run->vote_count++] = (struct recorded_vote){
			.voted = doubt->voted.time,
			.decided = doubt->until > run->ended ? -1 : doubt->until,
			.made = doubt->made > run->ended ? -1 : doubt->made,
			.process = doubt->voted.process,
			.coordinator = (unsigned)(doubt->coordinator + 1)};
}

static void take_transactions(struct world *world, struct recorded *run)
{
	size_t votes = 0,
	       states = records_size(world, RECORDS_SERIES) / sizeof(struct series_record);

	check_doubts(world, count_vote, &votes);
	if (!votes)
		return;
	run->votes = memory_checked(calloc(votes, sizeof(*run->votes)));
	check_doubts(world, take_vote, run);
	run->states = memory_checked(calloc(states + 1, sizeof(*run->states)));
	run->process_count = world->process_count;
	for (size_t i = 0; i < states; i++) {
		const struct series_record *record = records_at(world, RECORDS_SERIES,
								i * sizeof(*record));
		bool down = record->status != UP && record->status != PAUSED;

		if (record->time <= run->ended)
			run->states[run->state_count++] = (struct recorded_state){
				.time = record->time,
				.process = record->process,
				.lane = down ? LANE_DOWN : LANE_FOLLOWER};
	}
}

void pooled_of_run(struct theatre *theatre, const struct run_result *result, struct pooled *pooled)
{
	const struct scenario *scenario = theatre_scenario(theatre);
	struct recorded run = {.warmup = scenario->warmup,
			       .healed = result->healed ? result->healed : -1,
			       .ended = metrics_end(result),
			       .deadline = scenario->workload.timeout};

	run.calls = calls_of(theatre_world(theatre), run.deadline, run.ended, &run.count);
	calls_undo_heal(theatre_world(theatre), run.calls, run.count);
	run.count = calls_drop_censored(run.calls, run.count, run.deadline, run.ended);
	take_transactions(theatre_world(theatre), &run);
	pooled_of_recorded(&run, pooled);
	operation_totals_count(theatre, result, pooled->operations);
	pooled->fingerprints = result->fingerprint;
	recorded_free(&run);
}

void pooled_add(struct pooled *sum, const struct pooled *more)
{
	sum->runs += more->runs;
	sum->fingerprints += more->fingerprints;
	for (unsigned i = 0; i < POOLED_LATENCY_BINS; i++)
		sum->successes[i] += more->successes[i];
	sum->refusals += more->refusals;
	sum->timeouts += more->timeouts;
	sum->deadline = more->deadline > sum->deadline ? more->deadline : sum->deadline;
	for (unsigned i = 0; i < POOLED_DOWNTIME_BINS; i++) {
		sum->crashes[i].count += more->crashes[i].count;
		sum->crashes[i].downtime += more->crashes[i].downtime;
		sum->crashes[i].blocked += more->crashes[i].blocked;
		sum->crashes[i].blocked_squares += more->crashes[i].blocked_squares;
	}
	sum->coordinator_up += more->coordinator_up;
	sum->waited += more->waited;
}

/* ---- pooled.json ----------------------------------------------------------------------------- */

static json_t *to_json(const struct pooled_source *source, const struct pooled *pooled)
{
	json_t *root = json_object(), *latencies = json_array(), *crashes = json_array();
	char fingerprints[20];

	for (unsigned i = 0; i < POOLED_LATENCY_BINS; i++)
		if (pooled->successes[i])
			json_array_append_new(latencies,
					      json_pack("[I, I]", (json_int_t)pooled_bin_limit(i),
							(json_int_t)pooled->successes[i]));
	for (int i = 0; i < POOLED_DOWNTIME_BINS; i++) {
		const struct pooled_crashes *bin = &pooled->crashes[i];

		if (bin->count)
			json_array_append_new(crashes,
					      json_pack("[i, I, f, f, f]", i,
							(json_int_t)bin->count, bin->downtime,
							bin->blocked, bin->blocked_squares));
	}
	snprintf(fingerprints, sizeof(fingerprints), "%016" PRIx64, pooled->fingerprints);
	put_count(root, "version", POOLED_VERSION);
	put_count(root, "first_seed", source->first_seed);
	put_count(root, "seeds", source->seed_count);
	put_count(root, "runs", pooled->runs);
	put_text(root, "fingerprints", fingerprints);
	put_count(root, "deadline", (uint64_t)pooled->deadline);
	put_count(root, "unsuccessful", pooled->refusals + pooled->timeouts);
	put(root, "latencies", latencies);
	put(root, "crashes", crashes);
	put(root, "coordinator_up", json_real(pooled->coordinator_up));
	put(root, "waited", json_real(pooled->waited));
	put_count(root, "refusals", pooled->refusals);
	return root;
}

bool pooled_write(struct folder *folder, const struct pooled_source *source,
		  const struct pooled *pooled)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/pooled.json", folder->now);
	FILE *out = folder_may_replace(folder, path, FILE_KIND_POOLED)
			    ? folder_file(folder, "pooled.json")
			    : NULL;

	if (!out)
		return false;
	json_t *root = to_json(source, pooled);

	json_dumpf(root, out, JSON_COMPACT | JSON_REAL_PRECISION(12));
	fputc('\n', out);
	json_decref(root);
	return folder_close(folder, out, "pooled.json");
}

static bool read_lists(json_t *latencies, json_t *crashes, struct pooled *pooled)
{
	json_int_t limit, count;
	int index;

	for (size_t i = 0; i < json_array_size(latencies); i++) {
		if (json_unpack(json_array_get(latencies, i), "[I, I]", &limit, &count) ||
		    count < 0)
			return false;
		pooled->successes[latency_bin(0.99 * (double)limit)] += (uint64_t)count;
	}
	for (size_t i = 0; i < json_array_size(crashes); i++) {
		struct pooled_crashes bin;

		if (json_unpack(json_array_get(crashes, i), "[i, I, F, F, F]", &index, &count,
				&bin.downtime, &bin.blocked, &bin.blocked_squares) ||
		    index < 0 || index >= POOLED_DOWNTIME_BINS || count < 0 || bin.downtime <= 0)
			return false;
		bin.count = (uint64_t)count;
		pooled->crashes[index] = bin;
	}
	return true;
}

bool pooled_read(const char *folder, struct pooled_source *source, struct pooled *pooled,
		 char error[RECORDED_WHY_MAX])
{
	json_int_t first, seeds, runs, deadline, unsuccessful;
	const char *fingerprints;
	json_t *latencies, *crashes;
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/pooled.json", folder);
	json_t *root = result_json_read(path, POOLED_VERSION, error, RECORDED_WHY_MAX);

	*pooled = (struct pooled){.runs = 0};
	if (!root)
		return false;
	const json_int_t refusals = json_integer_value(json_object_get(root, "refusals"));
	bool valid = !json_unpack(root, "{s:I, s:I, s:I, s:s, s:I, s:I, s:o, s:o, s:F, s:F}",
				  "first_seed", &first, "seeds", &seeds, "runs", &runs,
				  "fingerprints", &fingerprints, "deadline", &deadline,
				  "unsuccessful", &unsuccessful, "latencies", &latencies, "crashes",
				  &crashes, "coordinator_up", &pooled->coordinator_up, "waited",
				  &pooled->waited) &&
		     (first | seeds | runs | deadline | refusals) >= 0 &&
		     refusals <= unsuccessful && read_lists(latencies, crashes, pooled);

	if (valid) {
		*source = (struct pooled_source){.first_seed = (uint64_t)first,
						 .seed_count = (uint64_t)seeds};
		pooled->runs = (uint64_t)runs;
		pooled->fingerprints = strtoull(fingerprints, NULL, 16);
		pooled->deadline = deadline;
		pooled->refusals = (uint64_t)refusals;
		pooled->timeouts = (uint64_t)(unsuccessful - refusals);
	} else {
		snprintf(error, RECORDED_WHY_MAX,
			 "%.300s is not a file that `ordeal run` wrote; run the scenario again",
			 path);
	}
	json_decref(root);
	return valid;
}

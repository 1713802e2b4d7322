/* Measures one run from its history and its nodes' states. Observing changes no event, so the same
 * scenario with a fixed time of the heal gives the same run. */
#include "sim/base/cut.h"
#include "sim/base/log_line.h"
#include "sim/calibrate/internal.h"
#include "sim/external/external.h"
#include "sim/faults/commands.h"
#include "sim/results/io/node_log.h"
#include "sim/run/failover.h"
#include "sim/search/workers/child.h"
#include "sim/server_config/defaults.h"
#include "sim/world/world.h"

enum { OK_AFTER_RECOVERY = 8, TRIES_OF_A_TYPE = 3, UNANSWERED_PERCENT = 10 };

struct watch {
	const struct calibration *state;
	const struct scenario *scenario;
	struct world *world;
	struct trial_result seen;
	uint64_t event;
	nanoseconds changed; /* The time of the previous event, which has made the visible state. */
	size_t records;      /* Of the history that have been counted. */
	unsigned tries[OPERATION_READS + 1];
	uint32_t succeeded;
	uint64_t lost; /* The nodes of the active fault. */
	nanoseconds heal_after;
};

static void reset(struct watch *watch)
{
	*watch = (struct watch){watch->state, watch->scenario, watch->world,
				.seen = {.since = -1, .ready = -1, .led = -1, .served = -1},
				.heal_after = INT64_MAX};
}

static bool only_reads(const struct scenario *scenario)
{
	const struct app *app = asked_group(scenario)->app;

	for (unsigned i = 0; i < operation_count(app); i++)
		if (scenario->workload.weight[i] && !app->operations[i].reads)
			return false;
	return true;
}

/* Without `roles`, only the clients show that the other nodes have waited for a lost one. */
static void note_stall(struct watch *watch, const struct history_record *record)
{
	const struct history_record *invocation = history_at(watch->world, record->invocation);
	const bool is_prompt = record->type == HISTORY_OK &&
			       record->time - invocation->time < watch->state->interval;

	if (is_prompt || invocation->time < watch->seen.since || invocation->server == NO_PROCESS)
		return;
	watch->seen.stalled |= !(watch->lost >> invocation->server & 1);
}

static void count_completion(struct watch *watch, const struct history_record *record)
{
	const struct scenario *scenario = watch->scenario;
	const struct app_operation *type = history_operation(asked_group(scenario)->app,
							     record->operation);
	const nanoseconds invoked = history_at(watch->world, record->invocation)->time;
	struct trial_result *seen = &watch->seen;

	if (!type->compares)
		note_stall(watch, record);
	if (seen->served < 0 && invoked >= seen->since && record->type == HISTORY_OK &&
	    (!type->reads || only_reads(scenario)))
		seen->served = record->time - seen->since;
	if (!scenario->workload.operations &&
	    (seen->served < 0 || invoked < seen->since + seen->served))
		return;
	seen->completed++;
	if (seen->completed == scenario->workload.operations / 4)
		seen->middle -= record->time;
	if (seen->completed == scenario->workload.operations / 4 * 3)
		seen->middle += record->time;
	seen->unanswered += record->type == HISTORY_INFO ||
			    record->time - invoked >= scenario->workload.timeout;
	if (record->type == HISTORY_OK) {
		seen->ok++;
		seen->latency_sum += record->time - invoked;
		seen->last_ok = record->time;
		watch->succeeded |= 1U << record->operation;
	} else if (!type->compares && ++watch->tries[record->operation] >= TRIES_OF_A_TYPE) {
		seen->failing_types |= 1U << record->operation;
	}
	seen->failing_types &= ~watch->succeeded;
}

/* Notes when the nodes other than `lost` are first ready, and first have their leaders. */
static void check_nodes(struct watch *watch, uint64_t lost)
{
	struct world *world = watch->world;
	const uint64_t absent = lost | membership_outsiders(world);
	const nanoseconds elapsed = greater(watch->changed - watch->seen.since, MILLISECOND);
	bool ready = watch->seen.ready < 0, led = watch->seen.led < 0;

	for (process_id id = 0; ready && id < world->process_count; id++)
		ready = absent >> id & 1 || (world_process(world, id)->status == UP &&
					     !world_inspect(world, id, "awaits_readiness", 0));
	for (group_id group = 0; led && group < world->group_count; group++) {
		const process_id leader = world_leader(world, group);

		led = leader_role(world->groups[group].protocol) < 0 ||
		      (leader != NO_PROCESS && !(lost >> leader & 1));
	}
	if (ready)
		watch->seen.ready = elapsed;
	if (led)
		watch->seen.led = elapsed;
}

static bool is_degraded(const struct trial_result *seen, const struct trial_result *baseline)
{
	if (!seen->ok || !baseline->completed)
		return !seen->ok;
	return seen->failing_types & ~baseline->failing_types ||
	       100 * seen->unanswered / seen->completed >
		       100 * baseline->unanswered / baseline->completed + UNANSWERED_PERCENT;
}

static void on_event(void *context, uint64_t event, uint64_t digest)
{
	struct watch *watch = context;
	struct world *world = watch->world;
	struct trial_result *seen = &watch->seen;
	const struct workload_setup *load = &watch->scenario->workload;
	const struct fault_state *fault = faults_count(world) ? faults_state(world, 0) : NULL;

	(void)digest;
	if (watch->state->only_checks) {
		seen->outcome = RUN_PASSED;
		return;
	}
	if (event < watch->event) /* The supervisor has fallen back to ptrace. */
		reset(watch);
	watch->event = event;
	if (watch->state->awaits_effect && fault && fault_has_fired(fault))
		world->stop |= fault->state == FAULT_OVER || faults_had_effect(world, 0);
	watch->lost = fault && fault->state == FAULT_ACTIVE ? fault->hit.processes : 0;
	/* A recovery starts at the end of a fault, or at its start if it lasts until the heal. */
	if (!fault || load->operations)
		seen->since = load->starts;
	else if (seen->since < 0 && fault_has_fired(fault) && !watch->scenario->faults[0].lasts)
		seen->since = fault->began;
	else if (seen->since < 0 && fault->state == FAULT_OVER)
		seen->since = fault->ended;
	if (seen->since < 0 || world->now <= seen->since || seen->outcome != RUN_DIED)
		return;
	for (; watch->records < history_count(world); watch->records++) {
		const struct history_record *record = history_at(world, watch->records);

		if (record->type >= HISTORY_OK && record->type <= HISTORY_INFO)
			count_completion(watch, record);
	}
	check_nodes(watch, watch->lost);
	watch->changed = world->now;
	if (load->operations && seen->completed >= load->operations)
		seen->outcome = is_degraded(seen, &watch->state->baseline) ? RUN_DEGRADED
									   : RUN_PASSED;
	else if (!load->operations && seen->ready >= 0 && seen->led >= 0 &&
		 (seen->ok >= OK_AFTER_RECOVERY || !load->clients))
		seen->outcome = RUN_PASSED;
	else if (world->now - greater(seen->since, load->operations ? seen->last_ok : 0) >
		 watch->state->bound)
		seen->outcome = RUN_STUCK;
	if (seen->outcome == RUN_PASSED)
		watch->heal_after = world->now;
	else if (seen->outcome != RUN_DIED)
		world->stop = true;
}

static void note_clients(struct trial_result *seen)
{
	json_t *errors = client_errors_json();
	json_t *warnings = json_object_get(external_run_diagnostics()->lists, "warnings");
	const char *error = json_get_text(json_array_get(errors, 0), "text");

	seen->client_failed = client_errors_failures()->count;
	snprintf(seen->client_error, sizeof(seen->client_error), "%s",
		 seen->client_failed || !error ? client_errors_failures()->last : error);
	for (size_t i = 0; i < json_array_size(warnings); i++)
		seen->unpadded |= !strcmp(json_string_value(json_array_get(warnings, i)),
					  CLIENT_UNPADDED_WARNING);
	json_decref(errors);
}

static void note_log_error(struct trial_result *seen, nanoseconds since)
{
	const struct text *log = &external_run_diagnostics()->log;
	char line[LOG_LINE_EXAMINED];
	struct node_log_line parsed;

	for (size_t at = 0, length; at < log->size; at += length + 1) {
		length = strcspn(log->bytes + at, "\n");
		cut_format(line, sizeof(line), "%.*s", (int)length, log->bytes + at);
		if (node_log_parse(line, &parsed) && parsed.time_us >= since / 1000 &&
		    log_line_quoted_severity(parsed.text) >= SEVERITY_ERROR)
			cut_format(seen->log_error, SENTENCE_MAX, "n%u: %s", parsed.node,
				   parsed.text);
	}
}

static void note_service(struct trial_result *seen, const struct obligations *obligations)
{
	const struct obligation total = obligations_total(obligations, OBLIGATION_NODE_SERVES);

	seen->all_serve = total.met && !total.missed;
	for (unsigned i = 0; i < obligations->count; i++)
		if (obligations->list[i].kind == OBLIGATION_NODE_SERVES &&
		    obligations->list[i].missed)
			memcpy(seen->refusing, obligations->list[i].subject,
			       sizeof(seen->refusing));
}

static void perform(int parent, void *context)
{
	struct watch *watch = context;
	struct trial_result *seen = &watch->seen;
	struct theatre *theatre = theatre_open(ARENA_BASE);
	struct world *world = watch->world = theatre_world(theatre);
	static struct run_result result;

	reset(watch);
	run_scenario(theatre, watch->scenario,
		     &(struct run_options){.seed = watch->scenario->first_seed,
					   .digests = on_event,
					   .digests_context = watch,
					   .heal_after = &watch->heal_after},
		     &result);
	if (result.check.violated)
		seen->outcome = RUN_VIOLATED;
	else if (seen->outcome == RUN_DIED ||
		 (seen->outcome == RUN_PASSED && result.verdict == UNKNOWN))
		seen->outcome = RUN_UNKNOWN;
	finding_of_run(watch->scenario, &result, &seen->finding);
	snprintf(seen->reason, sizeof(seen->reason), "%.*s", SENTENCE_MAX - 1,
		 result.check.violated ? result.check.first.sentence : result.reason);
	seen->healed = result.healed;
	seen->ended = result.ended;
	seen->fault_missed = result.faults_fired && !faults_had_effect(world, 0);
	for (process_id id = 0; id < world->process_count; id++)
		if (world_can_decide(world, world_process(world, id)->group, ~(UINT64_C(1) << id)))
			seen->spare_nodes |= UINT64_C(1) << id;
	note_clients(seen);
	if (seen->outcome != RUN_PASSED)
		note_log_error(seen, result.faults_fired ? faults_state(world, 0)->began : 0);
	note_service(seen, &result.obligations);
	seen->log_size = watch->scenario->workload.operations
				 ? 0
				 : external_run_diagnostics()->log.size;
	if (child_tell(parent, seen, sizeof(*seen)))
		child_tell(parent, external_run_diagnostics()->log.bytes, seen->log_size);
	theatre_close(theatre);
}

void calibrate_observe(struct calibration *state, const struct scenario *scenario)
{
	struct trial_result *seen = &state->seen;
	struct child child;

	child_start_or_exit(&child, perform, &(struct watch){.state = state, .scenario = scenario});
	if (child_read(&child, seen, sizeof(*seen)) != HEARD ||
	    child_read(&child, text_reserve(&state->log, seen->log_size), seen->log_size) != HEARD)
		*seen = (struct trial_result){.outcome = RUN_DIED,
					      .reason = "the run's process died"};
	state->log.size += seen->log_size;
	if (was_interrupted())
		child_kill(&child);
	else
		child_end(&child);
}

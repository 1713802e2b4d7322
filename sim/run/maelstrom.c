/* See maelstrom.h. */
#include "sim/run/maelstrom.h"

#include <inttypes.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/check/rules.h"
#include "sim/maelstrom/message.h"
#include "sim/run/after_heal/retry.h"
#include "sim/run/after_heal/service.h"
#include "sim/run/context.h"
#include "sim/workload/final_reads.h"

#define MILLISECOND INT64_C(1000000)
#define POLL        (20 * MILLISECOND)
/* Maelstrom waits this long between the heal and the final reads. */
#define RECOVERY (10000 * MILLISECOND)

bool maelstrom_await_operations(struct theatre *theatre)
{
	while (workload_open(theatre->world))
		if (!run_advance(theatre, POLL))
			return false;
	return true;
}

/* ---- Service --------------------------------------------------------------------------------- */

static void report_unserved(struct theatre *theatre, unsigned operation)
{
	struct world *world = theatre->world;
	const char *name = asked_group(theatre->scenario)->app->operations[operation].name;
	unsigned outcomes[HISTORY_INFO + 1] = {0};

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type <= HISTORY_INFO &&
		    history_operation_set(world, record) >> operation & 1)
			outcomes[record->type]++;
	}
	check_subject(world, "%s", name);
	check_report(world, RULE_NEVER_SUCCEEDS, NO_PROCESS,
		     "%s never succeeded, even in the 30 s after the heal: of %u request%s, %u "
		     "failed and %u had an unknown outcome",
		     name, outcomes[HISTORY_INVOKE], plural(outcomes[HISTORY_INVOKE]),
		     outcomes[HISTORY_FAIL], outcomes[HISTORY_INFO]);
}

/* Like Jepsen's checker `stats`, this requires one success of each type of operation. A short run
 * may have had none by chance, so the missing types are retried. */
static bool check_first_successes(struct theatre *theatre)
{
	struct world *world = theatre->world;
	struct retry retry = retry_begin(theatre, RETRY_FIRST_SUCCESS);

	while (world->now < retry.deadline && workload_awaits_servers(world))
		if (!run_advance(theatre, POLL))
			return false;
	for (uint32_t undone; (undone = workload_undone(world));) {
		if (world->now >= retry.deadline) {
			report_unserved(theatre, lowest_bit(undone));
			return false;
		}
		tracking_invoke(world, retry.round % theatre->scenario->workload.clients,
				lowest_bit(undone), NO_PROCESS);
		maelstrom_await_operations(theatre);
		if (!retry_again(&retry,
				 workload_undone(world) == undone ? RETRY_FAILED : RETRY_PROGRESS))
			return false;
	}
	return true;
}

/* The sets of operation types in the test itself, without the retries after the heal. */
struct outcomes {
	uint32_t tried, succeeded;
};

/* A mismatch is no success, as in Maelstrom. But if every comparison of a test had one, the program
 * had no chance to succeed, and only the service check can find fault with it. */
static struct outcomes outcomes_so_far(struct world *world, const struct app *app)
{
	struct outcomes outcomes = {0};
	uint32_t mismatched = 0, unsuccessful = 0;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_INVOKE)
			outcomes.tried |= history_operation_set(world, record);
		else if (record->type == HISTORY_FAIL || record->type == HISTORY_INFO)
			unsuccessful |= history_operation_set(world, record);
		else if (record->type != HISTORY_OK)
			continue;
		else if (history_operation(app, record->operation)->compares && !record->matched)
			mismatched |= history_operation_set(world, record);
		else
			outcomes.succeeded |= history_operation_set(world, record);
	}
	outcomes.succeeded |= mismatched & ~unsuccessful;
	return outcomes;
}

/* Maelstrom does not pass a test in which a type of operation was tried and never succeeded. A
 * script may consist of operations that a correct program refuses. */
static void note_late_successes(struct theatre *theatre, struct outcomes test)
{
	const struct scenario *scenario = theatre->scenario;
	char reason[REASON_MAX];

	for (uint32_t left = test.tried; left && !scenario->workload.script_count;
	     left &= left - 1) {
		const char *name = asked_group(scenario)->app->operations[lowest_bit(left)].name;
		bool succeeded = test.succeeded >> lowest_bit(left) & 1;

		obligations_note_as(&theatre->result->obligations,
				    maelstrom_requires_success(scenario) ? DEMAND_STATED
									 : DEMAND_IF_STRICT,
				    OBLIGATION_EARLY_SUCCESS, name, succeeded, !succeeded);
		if (succeeded || !maelstrom_requires_success(scenario))
			continue;
		snprintf(reason, sizeof(reason),
			 "no %s succeeded during the test, only after it; try a longer time limit",
			 name);
		check_unknown(theatre->world, JUDGE_USEFULNESS, reason);
	}
}

static bool check_servers(struct theatre *theatre)
{
	return service_check(&(struct responses){.world = theatre->world,
						 .scenario = theatre->scenario,
						 .until = theatre->options->duration_max,
						 .result = theatre->result,
						 .stall = &theatre->stall,
						 .no_deadlines = true});
}

bool maelstrom_await_service(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;

	check_skipped(world, JUDGE_LIVENESS, world->setup->traits.no_deadlines);
	if (!maelstrom_await_operations(theatre) ||
	    (world->now < scenario->duration &&
	     !run_advance(theatre, scenario->duration - world->now)))
		return false;
	const char *exemption = responses_exemption(world, scenario);

	if (!exemption && !liveness_all_available(world))
		exemption = "the heal did not restore every node";
	if (exemption) {
		check_skipped(world, JUDGE_USEFULNESS, exemption);
		check_skipped(world, JUDGE_RESPONSIVENESS, exemption);
		return true;
	}
	struct outcomes test = outcomes_so_far(world, asked_group(scenario)->app);

	if (!check_first_successes(theatre))
		return false;
	note_late_successes(theatre, test);
	return scenario_workload(scenario)->final || check_servers(theatre);
}

/* ---- Final reads ----------------------------------------------------------------------------- */

static bool has_views(struct theatre *theatre)
{
	return scenario_workload(theatre->scenario)->final &&
	       liveness_servers(theatre->world, theatre->scenario);
}

bool maelstrom_await_recovery(struct theatre *theatre)
{
	struct world *world = theatre->world;
	nanoseconds recovered = theatre->result->healed + RECOVERY;

	if (!theatre->scenario->traits.no_deadlines || !has_views(theatre) ||
	    world->now >= recovered)
		return true;
	return run_advance(theatre, recovered - world->now);
}

void maelstrom_end_history(struct theatre *theatre)
{
	struct world *world = theatre->world;

	if (!has_views(theatre) || !run_continues(theatre))
		return;
	/* An earlier check could make the nodes repair a loss that Maelstrom would report. */
	final_reads_end_history(world);
	if (liveness_all_available(world))
		check_servers(theatre);
}

/* ---- The history ----------------------------------------------------------------------------- */

json_t *recorded_invocation(const struct catalog_workload *workload,
			    const struct history_record *record)
{
	static const char *const types[] = {"invoke", "ok", "fail", "info"};
	const struct catalog_call call = {.operation = record->operation,
					  .key = record->key,
					  .value = record->value,
					  .client = request_client(record->id),
					  .final = record->final};
	json_t *line = json_pack("{s:I, s:s, s:s}", "process", (json_int_t)record->process, "type",
				 types[record->type], "f",
				 workload->operations[record->operation].name);

	json_object_update_new(line, workload->invocation(&call));
	return line;
}

json_t *recorded_result_member(struct world *world, const struct history_record *end,
			       const char *name)
{
	const char *text = history_result(world, end->id);
	json_t *result = maelstrom_json_parse(text, strlen(text));
	json_t *member = json_incref(json_object_get(result, name));

	json_decref(result);
	return member;
}

bool recorded_has_unseen(struct world *world, const struct history_record *end)
{
	json_t *unseen = recorded_result_member(world, end, CATALOG_UNSEEN);
	const bool has_unseen = unseen != NULL;

	json_decref(unseen);
	return has_unseen;
}

/* Writes a compact JSON object without its braces. */
static void write_members(const char *object, FILE *out)
{
	fwrite(object + 1, 1, strlen(object) - strlen("{}"), out);
}

/* A result can be long, so its text is copied. The checker is the only one to parse it. */
static void write_operation(struct world *world, const struct catalog_workload *workload,
			    const struct history_record *record, FILE *out)
{
	const char *result = record->type == HISTORY_OK ? history_result(world, record->id) : "{}";
	json_t *line = recorded_invocation(workload, record);
	struct text text = {0};
	char name[8];

	assert(result);
	bool has_value = strcmp(result, "{}") != 0;

	if (has_value)
		json_object_del(line, "value");
	maelstrom_json_write(&text, line, false);
	write_members(text.bytes, out);
	if (has_value) {
		fputc(',', out);
		write_members(result, out);
	}
	fprintf(out, ",\"operation\":%" PRIu64 ",\"client\":\"%s\"",
		(uint64_t)request_number(record->id),
		endpoint_name((endpoint_t)(CLIENT_FIRST + request_client(record->id)), name));
	if (record->type == HISTORY_OK || record->type == HISTORY_FAIL)
		fprintf(out, ",\"server\":\"%s\"", endpoint_name(record->server, name));
	if (record->probe)
		fputs(",\"probe\":true", out);
	if (record->final)
		fputs(",\"final\":true", out);
	if (record->overdue)
		fputs(",\"overdue\":true", out);
	if (record->decisive)
		fputs(",\"decisive\":true", out);
	free(text.bytes);
	json_decref(line);
}

void maelstrom_result_print(struct world *world, const struct catalog_workload *workload,
			    const struct history_record *record, FILE *out)
{
	enum { ELEMENTS_SHOWN = 8, BYTES_SHOWN = 60 };
	const struct app_operation *operation = &workload->operations[record->operation];
	const char *result = history_result(world, record->id);
	json_t *line = recorded_invocation(workload, record);

	assert(result);
	json_object_update_new(line, maelstrom_json_parse(result, strlen(result)));
	json_t *value = json_object_get(line, "value");
	char *text = memory_checked(
		json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY | JSON_ENSURE_ASCII));

	assert(record->type == HISTORY_OK);
	if (!operation->reads)
		fprintf(out, "ok (%s ", operation->name);
	if (json_array_size(value) > ELEMENTS_SHOWN)
		fprintf(out, "%zu elements", json_array_size(value));
	else
		fprintf(out, "%.*s%s", BYTES_SHOWN, text, strlen(text) > BYTES_SHOWN ? "..." : "");
	if (!operation->reads)
		fputc(')', out);
	free(text);
	json_decref(line);
}

void run_history_write(struct world *world, const struct scenario *scenario, FILE *out)
{
	static const struct fault_words words = {fault_name, faults_describe};
	const struct catalog_workload *workload = scenario_workload(scenario);

	if (!scenario->traits.recorded) {
		history_write(world, asked_group(scenario)->app, &words, scenario->safety_only,
			      out);
		return;
	}
	for (size_t i = 0; i < final_reads_history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		fprintf(out, "{\"index\":%zu,", i);
		if (record->type <= HISTORY_INFO)
			write_operation(world, workload, record, out);
		else
			history_write_fault(world, &words, record, out);
		fprintf(out, ",\"time\":%" PRId64, record->time);
		if (i == 0)
			fprintf(out, ",\"ordeal_history\":1,\"%s_workload\":\"%s\"",
				scenario->traits.native_clients ? "server" : "maelstrom",
				workload->name);
		if (i == 0 && scenario->safety_only)
			fputs(",\"safety_only\":true", out);
		fputs("}\n", out);
	}
}

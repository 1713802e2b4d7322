/* The choice of a checker, and the verdict. See checker.h. */
#include "sim/histories/workloads/internal.h"

#include <assert.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"

const char *const workload_anomaly_names[WORKLOAD_ANOMALIES] = {
#define ANOMALY(id, name, rule) name,
#include "sim/workload/catalog/table.h"
};

static const bool is_liveness[WORKLOAD_ANOMALIES] = {
#define LIVENESS_ANOMALY(id, name, rule) [WORKLOAD_##id] = true,
#include "sim/workload/catalog/table.h"
};

const unsigned workload_quantiles[WORKLOAD_QUANTILES] = {0, 50, 95, 99, 100};

const struct workload_checker *const workload_checkers[] = {
#define RECORDED_WORKLOAD(id, name) &checker_of_##id,
#include "sim/workload/catalog/table.h"
	NULL,
};

/* ---- Choosing a checker ---------------------------------------------------------------------- */

enum { NO_OPERATION = UINT8_MAX };

const struct workload_checker *workload_checker_named(const char *name)
{
	for (const struct workload_checker *const *checker = workload_checkers; *checker; checker++)
		if (!strcmp((*checker)->name, name))
			return *checker;
	return NULL;
}

static uint8_t operation_named(const struct workload_checker *checker, const struct datum *name)
{
	for (uint8_t i = 0; checker->operations[i]; i++)
		if (datum_says(name, checker->operations[i]))
			return i;
	return NO_OPERATION;
}

bool workload_checker_fits(const struct workload_checker *checker,
			   const struct recording *recording)
{
	for (uint32_t i = 0; i < recording->operations.count; i++)
		if (operation_named(checker, &recording->operations.data[i]) == NO_OPERATION)
			return false;
	return recording->operations.count > 0;
}

const struct workload_checker *workload_checker_guess(const struct recording *recording)
{
	char name[32];

	datum_name(&recording->fields.maelstrom_workload, name, sizeof(name));
	if (workload_checker_named(name))
		return workload_checker_named(name);
	if (workload_checker_fits(&checker_of_g_set, recording))
		return NULL;
	for (const struct workload_checker *const *checker = workload_checkers; *checker; checker++)
		if (!(*checker)->needs_name && workload_checker_fits(*checker, recording))
			return *checker;
	return NULL;
}

/* ---- Findings -------------------------------------------------------------------------------- */

struct workload_violation *workload_report(struct workload_check *check,
					   enum workload_anomaly anomaly,
					   const struct recorded_call *call,
					   const struct recorded_call *other)
{
	struct workload_violation *violation = &check->finding->violations[anomaly];

	assert(call);
	if (is_liveness[anomaly] && check->recording->fields.safety_only)
		return NULL;
	if (violation->count++)
		return NULL;
	violation->call = call;
	violation->other = other == call ? NULL : other;
	return violation;
}

void workload_describe(struct workload_violation *violation, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(violation->text, sizeof(violation->text), format, arguments);
	va_end(arguments);
}

bool workload_has_anomaly(const struct workload_finding *finding)
{
	for (unsigned i = 0; i < WORKLOAD_ANOMALIES; i++)
		if (finding->violations[i].count)
			return true;
	return false;
}

void workload_undecided(struct workload_check *check, const char *format, ...)
{
	va_list arguments;

	check->finding->lacks_final_polls = false;
	if (check->finding->legality == UNDECIDED)
		return;
	check->finding->legality = UNDECIDED;
	va_start(arguments, format);
	vsnprintf(check->finding->reason, sizeof(check->finding->reason), format, arguments);
	va_end(arguments);
}

void workload_verified(struct workload_check *check, const char *property)
{
	if (check->finding->legality == LEGAL)
		snprintf(check->finding->reason, sizeof(check->finding->reason), "%s", property);
}

void workload_statistic(struct workload_check *check, const char *name, uint64_t value)
{
	struct workload_finding *finding = check->finding;

	assert(finding->statistic_count < WORKLOAD_STATISTICS_MAX);
	finding->statistics[finding->statistic_count].name = name;
	finding->statistics[finding->statistic_count++].value = value;
}

bool workload_malformed(struct workload_check *check, const struct recorded_call *call,
			bool in_response, const char *expectation)
{
	return call_trouble(check->recording, call, in_response, expectation, check->trouble);
}

struct workload_text workload_text_of(const struct datum *value)
{
	struct workload_text result;
	char *text = datum_format(value);
	size_t size = sizeof(result.text) - sizeof("...");

	if (strlen(text) <= size)
		size = strlen(text);
	while (size && ((unsigned char)text[size] & 0xC0) == 0x80) /* Inside a UTF-8 sequence. */
		size--;
	snprintf(result.text, sizeof(result.text), "%.*s%s", (int)size, text,
		 text[size] ? "..." : "");
	free(text);
	return result;
}

/* ---- The check ------------------------------------------------------------------------------- */

static bool check_names(struct workload_check *check)
{
	const struct workload_checker *checker = check->checker;

	for (uint32_t i = 0; i < check->recording->count; i++) {
		const struct recorded_call *call = &check->recording->calls[i];
		struct text text = {0};

		if (workload_operation(check, call) != NO_OPERATION)
			continue;
		text_add(&text, "%s has no such operation; accepted:", checker->name);
		for (unsigned n = 0; checker->operations[n]; n++)
			text_add(&text, "%s %s", n ? "," : "", checker->operations[n]);
		workload_malformed(check, call, false, text.bytes);
		free(text.bytes);
		return false;
	}
	return true;
}

/* Like the `stats` checker of Jepsen, this keeps a system that refuses everything from passing. */
static void require_successes(struct workload_check *check)
{
	uint32_t succeeded = 0;

	for (uint32_t i = 0; i < check->recording->count; i++)
		if (check->recording->calls[i].answer == ANSWER_OK)
			succeeded |= 1u << workload_operation(check, &check->recording->calls[i]);
	for (unsigned i = 0; i < check->checker->essential; i++)
		if (!(succeeded >> i & 1))
			workload_undecided(check, "no %s operation succeeded",
					   check->checker->operations[i]);
}

void workload_conclude(struct workload_finding *finding)
{
	for (unsigned i = 0; i < WORKLOAD_ANOMALIES; i++) {
		if (!finding->violations[i].count ||
		    (finding->legality == ILLEGAL &&
		     (is_liveness[i] || !is_liveness[finding->first])))
			continue;
		finding->legality = ILLEGAL;
		finding->first = (enum workload_anomaly)i;
		memcpy(finding->reason, finding->violations[i].text, sizeof(finding->reason));
	}
}

bool workload_check(const struct workload_checker *checker, const struct recording *recording,
		    bool from_maelstrom, struct workload_finding *finding, struct trouble *trouble)
{
	struct check_budget budget = check_budget_for(CHECK_BUDGET_RUN, recording->count);

	return workload_check_within(checker, recording, from_maelstrom, &budget, finding, trouble);
}

bool workload_check_within(const struct workload_checker *checker,
			   const struct recording *recording, bool from_maelstrom,
			   struct check_budget *budget, struct workload_finding *finding,
			   struct trouble *trouble)
{
	uint8_t *operations = array_new((size_t)recording->operations.count + 1, 1);
	struct workload_check check = {
		.checker = checker,
		.recording = recording,
		.from_maelstrom = from_maelstrom,
		.marks_final_reads = recording->fields.maelstrom_workload.kind != DATUM_NIL,
		.finding = finding,
		.trouble = trouble,
		.budget = budget,
		.operations = operations};

	*finding = (struct workload_finding){.legality = LEGAL};
	operations[0] = NO_OPERATION;
	for (uint32_t i = 0; i < recording->operations.count; i++)
		operations[i + 1] = operation_named(checker, &recording->operations.data[i]);
	bool valid = check_names(&check);

	if (valid && from_maelstrom)
		require_successes(&check);
	finding->lacks_evidence = finding->legality == UNDECIDED;
	valid = valid && checker->check(&check);
	if (from_maelstrom && !finding->comparisons && finding->legality == LEGAL) {
		workload_undecided(&check, "%s",
				   checker->no_evidence ? checker->no_evidence
							: "no result could have shown a violation");
		finding->lacks_evidence = true;
	}
	workload_conclude(finding);
	if (finding->legality != ILLEGAL) { /* Any other anomaly may explain a lag. */
		final_state_check_outcomes(&check, !checker->limits_wait);
		workload_conclude(finding);
	}
	free(operations);
	return valid;
}

/*
 * The sentence about a history that is not linearizable: the operation by whose answer it became
 * so, and what contradicts it, each as the server that answered it did.
 *
 * Operations are called as traces and histories call them, so that who reads on finds them there.
 */
#include "sim/run/verdict/conviction.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/check/history/refusal.h"
#include "sim/check/ledger.h"
#include "sim/check/rules.h"
#include "sim/external/clients/rejections.h"
#include "sim/workload/history.h"

enum { VALUE_MAX = 36, OPERATION_MAX = 140 };

/* ---- Words ----------------------------------------------------------------------------------- */

/* As the history has it, but not too long. */
static const char *value_text(struct world *world, uint64_t value, char text[VALUE_MAX])
{
	struct text_stream stream;

	history_write_value(world, value, text_stream_open(&stream));
	char *whole = text_stream_close(&stream);

	snprintf(text, VALUE_MAX, "%.*s%s", VALUE_MAX - 4, whole,
		 stream.size > VALUE_MAX - 4 ? "..." : "");
	free(whole);
	return text;
}

/* "c1's operation 931, put k1 = 931", as the trace has it. */
static const char *operation_text(struct world *world, const struct app *app,
				  const struct history_record *record, char text[OPERATION_MAX])
{
	const struct app_operation *operation = &app->operations[record->operation];
	char client[8], value[VALUE_MAX], expected[VALUE_MAX], what[2 * VALUE_MAX + 16] = "";

	endpoint_name((endpoint_t)(CLIENT_FIRST + request_client(record->id)), client);
	value_text(world, record->value, value);
	if (operation->compares)
		snprintf(what, sizeof(what), ": %s -> %s",
			 value_text(world, record->expected, expected), value);
	else if (!operation->reads && record->value)
		snprintf(what, sizeof(what), " = %s", value);
	snprintf(text, OPERATION_MAX, "%s's operation %" PRIu64 ", %s k%" PRIu64 "%s", client,
		 request_number(record->id), operation->name, record->key, what);
	return text;
}

/* ---- Facts ----------------------------------------------------------------------------------- */

static struct fact fact_of(const struct history_record *record)
{
	return (struct fact){record->time, record->event, record->server, {0}};
}

/* Returns the index of an operation's completion, or `invocation` if the history was cut short. */
static uint32_t outcome_index(struct world *world, uint32_t invocation)
{
	for (uint32_t i = invocation + 1; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type != HISTORY_INVOKE && record->type <= HISTORY_INFO &&
		    record->invocation == invocation)
			return i;
	}
	return invocation;
}

static const struct history_record *outcome_of(struct world *world, uint32_t invocation)
{
	return history_at(world, outcome_index(world, invocation));
}

static void add_refusal_fact(struct world *world, const struct app *app, uint32_t invocation,
			     const char *suffix)
{
	const struct history_record *refusal = outcome_of(world, invocation);
	const char *error = rejections_find(refusal->id, refusal->server);
	struct fact fact = fact_of(refusal);
	char text[OPERATION_MAX];

	check_fact(world, &fact, "refused %s%s%s%s%s", operation_text(world, app, refusal, text),
		   error ? " (" : "", error ? error : "", error ? ")" : "", suffix);
}

static void tell_answer(struct world *world, const struct app *app, uint32_t invocation)
{
	const struct history_record *asked = history_at(world, invocation);
	const struct history_record *told = outcome_of(world, invocation);
	const struct app_operation *operation = &app->operations[told->operation];
	struct fact fact = fact_of(told);
	char text[OPERATION_MAX], value[VALUE_MAX], time[TIME_TEXT_MAX];

	operation_text(world, app, told, text);
	time_text(asked->time, time);
	if (operation->reads)
		check_fact(world, &fact, "completed %s, invoked at %s, with result %s", text, time,
			   value_text(world, told->result, value));
	else if (operation->compares && !told->matched)
		check_fact(world, &fact, "completed %s, invoked at %s, with a failed comparison",
			   text, time);
	else
		check_fact(world, &fact, "%s %s", told->refused ? "rejected" : "completed", text);
}

void convict_history(struct world *world, const struct app *app,
		     const struct linearizability *found)
{
	char more[VALUE_MAX + 64] = "", value[VALUE_MAX];
	unsigned told = 0;
	bool has_suspect = found->refused != NO_RECORD && found->stuck_count;

	if (has_suspect &&
	    refusal_evidence(world, app->model, outcome_index(world, found->refused),
			     outcome_index(world, found->stuck[0])) == REFUSAL_CERTAIN) {
		add_refusal_fact(world, app, found->refused, ", which took effect anyway");
		tell_answer(world, app, found->stuck[0]);
		check_report(
			world, RULE_REFUSED_TOOK_EFFECT, NO_PROCESS,
			"a refused operation must never take effect (sim/ordeal.h, env_refuse)");
		return;
	}
	for (; told < found->stuck_count && told + has_suspect < FACTS_MAX; told++)
		tell_answer(world, app, found->stuck[told]);
	if (has_suspect)
		add_refusal_fact(world, app, found->refused, "");
	if (world->groups[world->group_count - 1].declared->consistency != CONSISTENCY_LINEARIZABLE)
		snprintf(more, sizeof(more),
			 "; the scenario demands more than the protocol promises with these "
			 "options");
	else if (has_suspect)
		snprintf(more, sizeof(more),
			 ", unless the refused operation %" PRIu64 " took effect",
			 request_number(history_at(world, found->refused)->id));
	else if (found->core_count > told)
		snprintf(more, sizeof(more), "; the counterexample has %zu more operation(s)",
			 found->core_count - told);
	else if (found->has_other_result)
		snprintf(more, sizeof(more), "; a valid result would have been %s",
			 value_text(world, found->other_result, value));
	check_report(world, RULE_NOT_LINEARIZABLE, NO_PROCESS,
		     "no order of the operations on k%" PRIu64
		     " is consistent with both the sequential model and real time (Herlihy and "
		     "Wing 1990)%.90s",
		     found->key, more);
}

/* ---- Transactions ---------------------------------------------------------------------------- */

/* Has it read what others of them read there, and none of them something else, or written? */
static bool is_alike(struct world *world, const struct serializability *found,
		     const struct told *part)
{
	unsigned alike = 0;

	for (unsigned i = 0; i < found->involved_count; i++) {
		const struct history_record *record = outcome_of(world, found->involved[i]);

		for (uint64_t p = 0; p < record->value; p++) {
			const struct told *other = history_part(world, record, p);

			if (other->key != part->key)
				continue;
			if (other->operation != part->operation || other->result != part->result)
				return false;
			alike++;
		}
	}
	return alike > 1;
}

/* "read k1: 7, write k2: 12, the rest alike"; what there is no room for is left out. */
static void parts_text(struct world *world, const struct app *app,
		       const struct serializability *found, const struct history_record *record,
		       char *text, size_t size)
{
	char value[VALUE_MAX];
	size_t length = 0;
	bool alike = false;

	for (uint64_t i = 0; i < record->value && length < size; i++) {
		const struct told *part = history_part(world, record, i);
		const struct app_operation *operation = &app->operations[part->operation];

		if (operation->reads && is_alike(world, found, part)) {
			alike = true;
			continue;
		}
		if (app->model->operations[part->operation].act == ACT_ADD)
			snprintf(value, sizeof(value), "%+" PRId64, (int64_t)part->value);
		else
			value_text(world, operation->reads ? part->result : part->value, value);
		length += (size_t)snprintf(text + length, size - length, "%s%s k%" PRIu64 ": %s",
					   length ? ", " : "", operation->name, part->key, value);
	}
	if (alike && length < size)
		snprintf(text + length, size - length, "%sother reads agree", length ? ", " : "");
	if (length >= size)
		snprintf(text + size - 4, 4, "...");
}

static void report_anomaly(struct world *world, const struct serializability *found)
{
	bool named = found->anomaly < ANOMALY_NO_ORDER;
	const struct anomaly_kind *kind = &anomalies[named ? found->anomaly : ANOMALY_NO_ORDER];
	enum rule_id rule = found->levels ? RULE_FORBIDDEN_ANOMALY
					  : rule_of_anomaly(found->anomaly);
	const char *refutes = found->refutes ? found->refutes : kind->refutes;
	char weaker[160] = "", levels[ISOLATION_TEXT_MAX];
	bool is_other_meaning = found->levels == ISOLATION_BIT(ISOLATION_REPEATABLE_READ) &&
				found->weaker && strstr(found->weaker, "snapshot-isolation");

	/* PostgreSQL's level of the name "repeatable read" allows write skew. */
	if (named && !is_other_meaning && refutes == anomalies[ANOMALY_G2].refutes)
		refutes = "serializability and Adya's repeatable read";
	if (found->weaker)
		snprintf(weaker, sizeof(weaker), "; the weaker level %s holds%s", found->weaker,
			 is_other_meaning ? ", which some databases call repeatable read: to check "
					    "it, set workload.isolation: [snapshot-isolation]"
					  : "");
	if (found->levels)
		check_subject(world, "%s", kind->name);
	else if (named && found->realtime)
		check_subject(world, "realtime");
	if (found->is_stale_read)
		check_report(world, rule, NO_PROCESS, STALE_READ_TEXT "; this violates %s%s",
			     refutes, weaker);
	else if (named)
		check_report(world, rule, NO_PROCESS, "%s%s: %s; this violates %s%s", kind->name,
			     anomaly_qualifier(found->realtime, found->in_session), kind->what,
			     refutes, weaker);
	else if (found->levels)
		check_report(world, rule, NO_PROCESS,
			     "no order that %s allows explains the reads%s",
			     isolation_format(found->levels, levels), weaker);
	else
		check_report(world, rule, NO_PROCESS,
			     "no serial order of the transactions is consistent with both their "
			     "reads and real time%s",
			     weaker);
}

void convict_transactions(struct world *world, const struct app *app,
			  const struct serializability *found)
{
	enum { RULE = 240, AROUND = 120 /* who, when */ };
	char parts[FACT_TEXT_MAX - AROUND], time[TIME_TEXT_MAX];

	for (unsigned i = 0; i < found->involved_count; i++) {
		const struct history_record *told = outcome_of(world, found->involved[i]);
		struct fact fact = fact_of(told);
		/* The sentence has room for all of them, and for the rule. */
		size_t room = (SENTENCE_MAX - RULE) / found->involved_count - AROUND;
		char client[8];

		endpoint_name((endpoint_t)(CLIENT_FIRST + request_client(told->id)), client);
		parts_text(world, app, found, told, parts, room);
		check_fact(world, &fact, "%s %s's operation %" PRIu64 ", invoked at %s: %s",
			   told->type == HISTORY_OK     ? (told->refused ? "rejected" : "committed")
			   : told->type == HISTORY_FAIL ? "refused"
							: "never responded to",
			   client, request_number(told->id),
			   time_text(history_at(world, found->involved[i])->time, time), parts);
	}
	report_anomaly(world, found);
}

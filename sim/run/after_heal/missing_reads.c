/* Turns the final reads that read_back.c could not get into obligations. An unread key could hide
 * a lost write. */
#include "sim/check/rules.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/after_heal/read_back.h"
#include "sim/run/context.h"
#include "sim/run/experiments/slowness.h"
#include "sim/workload/final_reads.h"

static void report_timeout(struct theatre *theatre, const struct history_record *end)
{
	struct world *world = theatre->world;
	const struct history_record *start = history_at(world, end->invocation);
	const struct tracked_operation read = {.id = start->id,
					       .invoked = start->time,
					       .key = final_reads_key(world, end),
					       .servers = (uint64_t)1 << start->server |
							  (uint64_t)1 << end->server,
					       .operation = start->operation,
					       .server = end->server};

	assert(end->type == HISTORY_INFO);
	liveness_report_unanswered(world, &read, false);
}

/* If the obligation makes the run inconclusive, the history's checker must not hold either. */
static void note_required_reads(struct theatre *theatre, const struct read_back_evidence *evidence)
{
	struct obligations *obligations = &theatre->result->obligations;
	const struct final_reads *totals = &theatre->result->final_reads;
	const enum judge checker = run_history_checker(theatre);
	const uint32_t keys = evidence->keys_required ? totals->keys : 0;
	const uint32_t unread = evidence->keys_required ? totals->unread : 0;
	char reason[REASON_MAX];

	obligations_note(obligations, OBLIGATION_KEY_READ, judges[checker].name,
			 keys - unread + evidence->views, unread + evidence->missed_views);
	if (!evidence->failure ||
	    obligation_status(
		    obligations_entry(obligations, OBLIGATION_KEY_READ, judges[checker].name),
		    EXTENT_RUN) != OBLIGATION_INCONCLUSIVE)
		return;
	history_at(theatre->world, evidence->failure)->decisive = true;
	if (!unread)
		return;
	snprintf(reason, sizeof(reason),
		 "%u of %u written keys could not be read after the heal, including k%u", unread,
		 keys,
		 final_reads_key(theatre->world, history_at(theatre->world, evidence->failure)));
	check_unknown(theatre->world, checker, reason);
	theatre->history_reason_id = "final-reads";
}

void run_read_back(struct theatre *theatre)
{
	struct obligations *obligations = &theatre->result->obligations;
	struct world *world = theatre->world;
	struct read_back_evidence evidence;
	char nodes[SET_TEXT_MAX];

	read_back_run(theatre, &evidence);
	if (world->stop || theatre->result->cut_short)
		return;
	theatre->has_read_back = !evidence.incomplete;
	obligations_note(obligations, OBLIGATION_NODE_READ, "",
			 count_bits(evidence.nodes & ~evidence.unserved), 0);
	const bool is_owed = evidence.unserved & ~evidence.damaged &&
			     !theatre->scenario->safety_only;

	if (evidence.unserved)
		obligations_note_as(obligations, is_owed ? DEMAND_STATED : DEMAND_IF_STRICT,
				    OBLIGATION_NODE_READ, set_text(evidence.unserved, nodes), 0, 1);
	if (evidence.timed_out && liveness_all_available(world)) {
		history_at(world, evidence.failure)->overdue = true;
		report_timeout(theatre, history_at(world, evidence.failure));
	} else if (evidence.failure &&
		   slowness_excuses_operation(world, history_at(world, evidence.failure)->id,
					      true)) {
		theatre->has_read_back = false;
	} else {
		note_required_reads(theatre, &evidence);
	}
}

void run_note_final_reads(struct theatre *theatre)
{
	struct run_result *result = theatre->result;
	uint32_t key = 0;

	if (!theatre->stepped && !result->cut_short && !result->interrupted &&
	    !result->check.violated && final_reads_next_written(theatre->world, &key))
		obligations_note(&result->obligations, OBLIGATION_READS_FINISH, "",
				 theatre->has_read_back, !theatre->has_read_back);
}

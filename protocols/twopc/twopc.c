/* The table of two-phase commit: see twopc.h. */
#include "protocols/twopc/twopc.h"

#include "protocols/common/declare.h"

static const struct detector_types detector_types = {PING, PONG, PING_TIMER};

static void on_boot(struct env *env, void *state, enum boot boot)
{
	static const struct work_calls calls = {.begun = twopc_begun,
						.again = twopc_again,
						.in_doubt = twopc_in_doubt,
						.checks_waits = true};

	commit_boot(env, state, detector_types, boot);
	work_boot(env, state, &calls, coordinator_recall);
	coordinator_resume(env, state);
}

static void declare(const void *options, struct declarations *declared)
{
	commit_declare(options, detector_types, declared);
}

/* MLO, 2.1: whoever has voted yes waits for the decision. */
static const char *unsound(const void *options)
{
	const struct twopc_options *with = options;

	return with->heuristic == NEVER_GUESSES ? NULL
						: "a heuristic decision can differ from the "
						  "coordinator's, which breaks atomicity";
}

const struct protocol twopc_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "twopc",
	.paper = "Mohan, Lindsay and Obermarck, ACM TODS 11(4), 1986",
	.summary = "two-phase commit with presumed abort, presumed commit or no presumption",
	.state_size = sizeof(struct commit_node),
	.options_size = sizeof(struct twopc_options),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .survives_reordered_unsynced = true,
		     .survives_detected_rot = FALLS_SILENT,
		     .survives_wipe = FALLS_SILENT,
		     .clock_drift_ppm = -1},
	.own_logs = true,
	.holds_data = true,
	.needs_all_members = true,
	.enforces_guards = true,
	.boot = on_boot,
	.request = retries_request,
	.asked_again = HAPPENS_ONCE,
	.declare = declare,
	.patience = work_patience,
	.unsound = unsound,
	.messages =
		(const struct message_type[]){
			WORK_MESSAGES_TABLE,
			[PREPARE] = {.name = "Prepare",
				     .size = sizeof(struct prepare),
				     .fields = (const struct field[]){TELLS(prepare, txn),
								      TELLS(prepare, boots),
								      {0}},
				     .handle = on_prepare},
			[VOTE] = {.name = "Vote",
				  .size = sizeof(struct vote),
				  .promises = true,
				  .fields = (const struct field[]){TELLS(vote, txn),
								   TELLS(vote, vote),
								   {0}},
				  .handle = on_vote},
			[DECISION] = {.name = "Decision",
				      .size = sizeof(struct decision),
				      .promises = true,
				      .fields = (const struct field[]){TELLS(decision, txn),
								       TELLS(decision, commit),
								       {0}},
				      .handle = on_decision},
			[ACK] = {.name = "Ack",
				 .size = sizeof(struct about),
				 .promises = true,
				 .fields = about_fields,
				 .handle = on_ack},
			[INQUIRY] = {.name = "Inquiry",
				     .size = sizeof(struct about),
				     .fields = about_fields,
				     .handle = on_inquiry},
			DETECTOR_MESSAGES_TABLE(PING, PONG),
			{0}},
	.timers = (const struct timer_type[]){WORK_TIMERS_TABLE,
					      DETECTOR_TIMERS_TABLE(PING_TIMER),
					      {0}},
	.inspectors = (const struct inspector[]){WORK_INSPECTORS_TABLE, {0}},
	.options =
		(const struct option[]){
			WORK_OPTIONS_TABLE,
			{OPTION(struct twopc_options, presumes, OPT_CHOICE, "abort"),
			 .help = "the outcome that a coordinator reports for a transaction of "
				 "which it has no record. Participants do not acknowledge that "
				 "outcome; with the value nothing, they acknowledge both commits "
				 "and aborts",
			 .choices = (const char *const[]){"nothing", "abort", "commit", NULL}},
			{OPTION(struct twopc_options, termination, OPT_CHOICE, "everybody"),
			 .help = "nodes that an in-doubt participant queries: only the "
				 "coordinator, or also all other writers (cooperative termination)",
			 .choices = (const char *const[]){"coordinator", "everybody", NULL}},
			{OPTION(struct twopc_options, heuristic, OPT_CHOICE, "none"),
			 .help = "decision that an in-doubt participant takes on its own after "
				 "`guesses_after` unanswered inquiries; this can break atomicity",
			 .choices = (const char *const[]){"none", "abort", "commit", NULL}},
			{OPTION(struct twopc_options, guesses_after, OPT_COUNT, "10"),
			 .help = "number of unanswered inquiries before a heuristic decision",
			 .min = 1, .max = 1000000},
			MANAGER_OUTCOMES_OPTION(struct work_options),
			COMMIT_OPTIONS_TABLE,
			BACKOFF_OPTION,
			{0}},
	.observes = (const unsigned[]){SAW_TXN_BEGUN, SAW_TXN_VOTED, SAW_TXN_DECIDED, SAW_LOCKED,
				       SAW_UNLOCKED, OBSERVATION_COUNT},
	.rules = (const struct rule[]){{"one-decision", "Mohan et al., 2"},
				       {"unanimity", "Mohan et al., 2"},
				       {"two-phase-locking", "Bernstein et al., 3.2"},
				       {0}},
	.bugs = (const struct bug
			 []){WORK_BUGS_TABLE,
			     [ABORTS_PREPARED] =
				     {"aborts-prepared",
				      "a participant that voted yes waits for the decision",
				      "Mohan et al., 2.1"},
			     [FORGETS_PREPARED] = {"forgets-prepared",
						   "a participant votes yes only after its prepare "
						   "record is durable",
						   "Mohan et al., 2.1"},
			     [FORGETS_DECISION] = {"forgets-decision",
						   "the coordinator announces a commit only after "
						   "it is durable",
						   "Mohan et al., 2.1"},
			     [ENDS_TOO_SOON] = {"ends-too-soon",
						"the coordinator keeps a decision until all "
						"participants acknowledge it",
						"Mohan et al., 2.1"},
			     [PRESUMES_OTHERWISE] = {"presumes-otherwise",
						     "the coordinator reports the presumed outcome "
						     "for an unknown transaction",
						     "Mohan et al., 3"},
			     [VOTES_AFTER_ABORT] =
				     {"votes-after-abort",
				      "a participant that aborted a transaction votes no",
				      "Mohan et al., 2.1"},
			     [LETS_GO_EARLY] = {"lets-go-early",
						"locks are held until the decision",
						"Bernstein et al., 3.2"},
			     [ASKS_ONLY_PREPARED] = {"asks-only-prepared",
						     "an in-doubt participant does not answer an "
						     "inquiry with a decision",
						     "Bernstein et al., 7.4"},
			     [COMMITS_WITHOUT_ALL] =
				     {"commits-without-all",
				      "a commit requires the votes of all participants",
				      "Mohan et al., 2.1"},
			     [OVERWRITES_DECISION] = {"overwrites-decision",
						      "a late yes vote does not reverse an abort",
						      "Mohan et al., 2.1"},
			     [REVERSES_DECISION] =
				     {"reverses-decision",
				      "the coordinator recovers the same decision after a crash",
				      "Mohan et al., 2.1"},
			     [ABORTS_AT_WILL] =
				     {"aborts-at-will",
				      "a transaction commits if all vote yes and no fault occurs",
				      "Bernstein et al., 7.3"},
			     [ASKS_READERS] = {"asks-readers",
					       "an in-doubt participant does not query read-only "
					       "participants",
					       "Mohan et al., 3"},
			     [CHECKPOINT_OMITS_COMMIT] =
				     {"checkpoint-omits-commit",
				      "a checkpoint includes a commit record that is still being "
				      "written",
				      "greenplum-db/gpdb#12199"},
			     [ABORTS_WHILE_VOTING] = {"aborts-while-voting",
						      "the coordinator reports no outcome while it "
						      "collects votes",
						      "citusdata/citus#1030"},
			     [RECOVERS_WRONG_ID] = {"recovers-wrong-id",
						    "a restarted coordinator sends a decision with "
						    "the transaction's original ID",
						    "pgdogdev/pgdog#1271"},
			     [EVICTS_COMPLETIONS] = {"evicts-completions",
						     "a participant refuses a request whose "
						     "completion record it may have evicted",
						     "see completions.h"},
			     [FORGETS_REJECTIONS] = {"forgets-rejections",
						     "a request that the app has rejected never "
						     "commits in a later attempt",
						     "Lee et al., RIFL; see retries.h"},
			     [SUSPECTS_FOREVER] = {"suspects-forever",
						   "a suspicion ends if the peer responds",
						   "Chandra and Toueg; see detector.h"},
			     [BACKOFF_GIVES_UP] = {"backoff-gives-up",
						   "an in-doubt participant keeps querying after "
						   "its longest wait",
						   "not in the paper; see backoff.h"},
			     [EVICTS_PREPARED] = {"evicts-prepared",
						  "a node with a full table keeps its prepared "
						  "transactions",
						  "Mohan et al., 2.1"},
			     [SHEDS_FOREVER] = {"sheds-forever",
						"a node accepts requests again after its backlog "
						"has drained",
						"not in the paper; see overload.h"},
			     [ABORTS_SUSPECTED] = {"aborts-suspected",
						   "a participant that voted yes waits even for "
						   "a suspected coordinator",
						   "Mohan et al., 2.1"},
			     {0}},
	.buggify = work_buggify_points,
	.sometimes =
		(const struct sometimes[]){
			COMMIT_SITUATIONS_TABLE,
			[WAS_IN_DOUBT] = {"an in-doubt participant sent an inquiry"},
			[HEARD_FROM_ANOTHER] =
				{"a participant learned the decision from another participant"},
			[GUESSED] = {"an in-doubt participant made a heuristic decision"},
			[TOLD_AGAIN] = {"a coordinator resent a decision"},
			[RECOVERED] = {"a coordinator resumed a transaction after a crash"},
			{0}},
};

/* The table of two-phase commit: see twopc.h. */
#include "protocols/twopc/twopc.h"

static void on_boot(struct env *env, void *state, enum boot boot)
{
	static const struct work_calls calls = {
		.begun = twopc_begun, .again = twopc_again, .in_doubt = twopc_in_doubt};

	(void)boot;
	work_boot(env, state, &calls, coordinator_recall);
	coordinator_resume(env, state);
}

/* MLO, 2.1: whoever has voted yes waits for the decision. */
static const char *unsound(const void *options)
{
	const struct twopc_options *with = options;

	return with->heuristic == NEVER_GUESSES
		       ? NULL
		       : "heuristic: whoever decides by himself may decide otherwise than the "
			 "others, and then a part of a transaction happens";
}

const struct protocol twopc_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "twopc",
	.paper = "Mohan, Lindsay and Obermarck, ACM TODS 11(4), 1986",
	.summary = "two-phase commit: transactions over several members, each with keys of its own",
	.state_size = sizeof(struct work),
	.options_size = sizeof(struct twopc_options),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .survives_reordered_unsynced = true,
		     .survives_detected_rot = FALLS_SILENT,
		     .survives_wipe = FALLS_SILENT,
		     .clock_drift_ppm = -1},
	.own_logs = true,
	.needs_all_members = true,
	.boot = on_boot,
	.request = work_request,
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
			{0}},
	.timers = (const struct timer_type[]){WORK_TIMERS_TABLE, {0}},
	.inspectors = (const struct inspector[]){WORK_INSPECTORS_TABLE, {0}},
	.options =
		(const struct option[]){
			WORK_OPTIONS_TABLE,
			{.name = "presumes",
			 .help = "what a coordinator says of a transaction that it knows nothing "
				 "of, "
				 "and so what needs no record and no acknowledgement",
			 .fallback = "abort",
			 .kind = OPT_CHOICE,
			 .offset = offsetof(struct twopc_options, presumes),
			 .choices = (const char *const[]){"nothing", "abort", "commit", NULL}},
			{.name = "termination",
			 .help = "whom a member in doubt asks",
			 .fallback = "everybody",
			 .kind = OPT_CHOICE,
			 .offset = offsetof(struct twopc_options, termination),
			 .choices = (const char *const[]){"coordinator", "everybody", NULL}},
			{.name = "heuristic",
			 .help = "what a member in doubt decides by itself in the end, right or "
				 "wrong",
			 .fallback = "none",
			 .kind = OPT_CHOICE,
			 .offset = offsetof(struct twopc_options, heuristic),
			 .choices = (const char *const[]){"none", "abort", "commit", NULL}},
			{.name = "guesses_after",
			 .help = "of a heuristic decision: so many inquiries in vain",
			 .fallback = "10",
			 .kind = OPT_COUNT,
			 .offset = offsetof(struct twopc_options, guesses_after),
			 .min = 1,
			 .max = 1000000},
			{0}},
	.observes = (const unsigned[]){SAW_TXN_BEGUN, SAW_TXN_VOTED, SAW_TXN_DECIDED, SAW_LOCKED,
				       SAW_UNLOCKED, OBSERVATION_COUNT},
	.rules = (const struct rule[]){{"one-decision", "MLO, 2"},
				       {"unanimity", "MLO, 2"},
				       {"two-phase-locking", "BHG, 3.2"},
				       {0}},
	.bugs = (const struct bug
			 []){WORK_BUGS_TABLE,
			     [ABORTS_PREPARED] = {"aborts-prepared", "who has voted yes waits",
						  "MLO, 2.1"},
			     [FORGETS_PREPARED] = {"forgets-prepared",
						   "a yes is on the disk before it is said",
						   "MLO, 2.1"},
			     [FORGETS_DECISION] = {"forgets-decision",
						   "a commit is on the disk before it is told",
						   "MLO, 2.1"},
			     [ENDS_TOO_SOON] = {"ends-too-soon",
						"a decision is kept until all have heard of it",
						"MLO, 2.1"},
			     [PRESUMES_OTHERWISE] = {"presumes-otherwise",
						     "what is not known is what is presumed",
						     "MLO, 3"},
			     [VOTES_AFTER_ABORT] = {"votes-after-abort",
						    "who has given up a transaction votes no",
						    "MLO, 2.1"},
			     [LETS_GO_EARLY] = {"lets-go-early",
						"locks are kept until the decision", "BHG, 3.2"},
			     [ASKS_ONLY_PREPARED] =
				     {"asks-only-prepared",
				      "those in doubt know nothing, however many they are",
				      "BHG, 7.4"},
			     [COMMITS_WITHOUT_ALL] = {"commits-without-all", "all votes are needed",
						      "MLO, 2.1"},
			     [OVERWRITES_DECISION] =
				     {"overwrites-decision",
				      "what is aborted stays so, whoever votes later", "MLO, 2.1"},
			     [REVERSES_DECISION] = {"reverses-decision",
						    "a crash changes no decision", "MLO, 2.1"},
			     [ABORTS_AT_WILL] =
				     {"aborts-at-will",
				      "what all have voted for commits, if nothing fails",
				      "BHG, 7.3"},
			     [ASKS_READERS] = {"asks-readers",
					       "who has only read knows nothing of the outcome",
					       "MLO, 3"},
			     {0}},
	.sometimes =
		(const struct sometimes[]){
			WORK_SITUATIONS_TABLE,
			[WAS_IN_DOUBT] = {"a member in doubt asked"},
			[HEARD_FROM_ANOTHER] = {"a member in doubt heard from another participant"},
			[GUESSED] = {"a member in doubt decided by itself"},
			[TOLD_AGAIN] = {"a decision was told again"},
			[RECOVERED] = {"a coordinator went on after a crash"},
			{0}},
};

/* The table of Paxos Commit: see paxoscommit.h. */
#include "protocols/paxoscommit/paxoscommit.h"

#include "protocols/common/declare.h"

static const struct detector_types detector_types = {PING, PONG, PING_TIMER};

static void on_boot(struct env *env, void *state, enum boot boot)
{
	static const struct work_calls calls = {.begun = paxoscommit_begun,
						.again = paxoscommit_again,
						.in_doubt = paxoscommit_in_doubt,
						.checks_waits = true,
						.job_data_size = sizeof(struct leading)};
	const struct paxoscommit_options *options = env_options(env);
	struct paxoscommit *self = state;

	commit_boot(env, state, detector_types, boot);
	work_boot(env, state, &calls, NULL); /* its log has nothing but the manager's */
	acceptor_boot(env, self);
	self->faults = (unsigned)options->faults;
	if (2 * self->faults + 1 > self->work.member_count)
		self->faults = (self->work.member_count - 1) / 2;
	if (boot != BOOT_FIRST)
		sweep_later(env, self);
}

static void declare(const void *options, struct declarations *declared)
{
	commit_declare(options, detector_types, declared);
	declared->nonblocking_crashes =
		(uint8_t)((const struct paxoscommit_options *)options)->faults;
}

#define TELLS_BALLOT(type) FIELD(struct type, ballot, FIELD_BALLOT)

static const struct field phase_a_fields[] = {
	TELLS(phase_a, txn), TELLS(phase_a, who), TELLS_BALLOT(phase_a), {0}};
static const struct field phase_b_fields[] = {TELLS(phase_b, txn), TELLS_BALLOT(phase_b), {0}};
static const struct field value_fields[] = {TELLS(value, instance), TELLS(value, vote), {0}};
static const struct field accepted_fields[] = {
	TELLS(accepted, instance), TELLS_BALLOT(accepted), TELLS(accepted, vote), {0}};

const struct protocol paxoscommit_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "paxoscommit",
	.paper = "Gray and Lamport, ACM TODS 31(1), 2006",
	.summary = "Paxos Commit: non-blocking atomic commit, with one Paxos instance per vote",
	.state_size = sizeof(struct paxoscommit),
	.options_size = sizeof(struct paxoscommit_options),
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
	.patience = work_patience,
	.declare = declare,
	.messages =
		(const struct message_type[]){
			WORK_MESSAGES_TABLE,
			[PREPARE] = {.name = "Prepare",
				     .size = sizeof(struct prepare),
				     .fields = (const struct field[]){TELLS(prepare, txn),
								      TELLS(prepare, boots),
								      TELLS(prepare, who),
								      {0}},
				     .handle = paxoscommit_on_prepare},
			[PHASE_1A] = {.name = "Phase1a",
				      .size = sizeof(struct phase_a),
				      .fields = phase_a_fields,
				      .handle = paxoscommit_on_phase_1a},
			[PHASE_1B] = {.name = "Phase1b",
				      .size = sizeof(struct phase_b),
				      .promises = true,
				      .fields = phase_b_fields,
				      .element = sizeof(struct accepted),
				      .element_fields = accepted_fields,
				      .handle = paxoscommit_on_phase_1b},
			[PHASE_2A] = {.name = "Phase2a",
				      .size = sizeof(struct phase_a),
				      .promises = true, /* in ballot 0 it is a vote */
				      .fields = phase_a_fields,
				      .element = sizeof(struct value),
				      .element_fields = value_fields,
				      .handle = paxoscommit_on_phase_2a},
			[PHASE_2B] = {.name = "Phase2b",
				      .size = sizeof(struct phase_b),
				      .promises = true,
				      .fields = phase_b_fields,
				      .element = sizeof(struct accepted),
				      .element_fields = accepted_fields,
				      .handle = paxoscommit_on_phase_2b},
			[REFUSAL] = {.name = "Refusal",
				     .size = sizeof(struct phase_b),
				     .fields = phase_b_fields,
				     .handle = paxoscommit_on_refusal},
			[DECISION] = {.name = "Decision",
				      .size = sizeof(struct decision),
				      .promises = true,
				      .fields = (const struct field[]){TELLS(decision, txn),
								       TELLS(decision, commit),
								       {0}},
				      .handle = paxoscommit_on_decision},
			[SWEEP] = {.name = "Sweep",
				   .size = sizeof(struct sweep),
				   .fields = (const struct field[]){TELLS(sweep, below),
								    TELLS(sweep, over),
								    {0}},
				   .handle = paxoscommit_on_sweep},
			[SWEPT] = {.name = "Swept",
				   .size = sizeof(struct swept),
				   .promises = true,
				   .fields = (const struct field[]){TELLS(swept, below),
								    FIELD(struct swept, log,
									  FIELD_DURABLE_INDEX),
								    TELLS(swept, deleted),
								    {0}},
				   .handle = paxoscommit_on_swept},
			DETECTOR_MESSAGES_TABLE(PING, PONG),
			{0}},
	.timers = (const struct timer_type[]){WORK_TIMERS_TABLE,
					      [LOOK_BACK] = {"look back", paxoscommit_on_look_back},
					      DETECTOR_TIMERS_TABLE(PING_TIMER),
					      {0}},
	.inspectors = (const struct inspector[]){WORK_INSPECTORS_TABLE,
						 {"stored", acceptor_see_stored, NULL},
						 {0}},
	.options =
		(const struct option[]){
			WORK_OPTIONS_TABLE,
			{OPTION(struct paxoscommit_options, faults, OPT_COUNT, "1"),
			 .help = "number F of acceptors that may fail without "
				 "blocking a decision; a transaction has 2F + 1 "
				 "acceptors, and F is reduced if the group has "
				 "fewer than 2F + 1 nodes",
			 .max = (PROCESSES_MAX - 1) / 2},
			{OPTION(struct paxoscommit_options, thrifty, OPT_FLAG, "false"),
			 .help = "send votes to only F + 1 acceptors, where F is "
				 "the option `faults`; the other acceptors are "
				 "used after a timeout"},
			MANAGER_OUTCOMES_OPTION(struct work_options),
			COMMIT_OPTIONS_TABLE,
			BACKOFF_OPTION,
			{0}},
	.observes = (const unsigned[]){SAW_TXN_BEGUN, SAW_TXN_VOTED, SAW_TXN_DECIDED, SAW_LOCKED,
				       SAW_UNLOCKED, SAW_PROMISED, SAW_ACCEPTED, SAW_CHOSEN,
				       SAW_MAJORITY_COUNTED, OBSERVATION_COUNT},
	.rules = (const struct rule[]){{"one-decision", "Gray and Lamport, 2"},
				       {"unanimity", "Gray and Lamport, 2"},
				       {"two-phase-locking", "Bernstein et al., 3.2"},
				       {"ballot-promise", "Gray and Lamport, 4.1"},
				       {"one-value-per-ballot", "Gray and Lamport, 4.1"},
				       {"agreement", "Gray and Lamport, 4.1"},
				       {0}},
	.bugs = (const struct bug
			 []){WORK_BUGS_TABLE,
			     [MINORITY_QUORUM] =
				     {"minority-quorum",
				      "a value is chosen only if F + 1 acceptors accept it",
				      "Gray and Lamport, 4.1"},
			     [ACCEPTS_BEFORE_DURABLE] = {"accepts-before-durable",
							 "an acceptor responds only after the "
							 "accepted value is durable",
							 "Gray and Lamport, 4.3"},
			     [PREPARES_BEFORE_DURABLE] = {"prepares-before-durable",
							  "a participant proposes yes only after "
							  "its prepare record is durable",
							  "Gray and Lamport, 4.3"},
			     [ACCEPTS_WITHOUT_PROMISE] =
				     {"accepts-without-promise",
				      "an acceptor rejects ballots below the one that it promised",
				      "Gray and Lamport, 4.1"},
			     [IGNORES_ACCEPTED] = {"ignores-accepted",
						   "a new leader re-proposes the values that phase "
						   "1 reports",
						   "Gray and Lamport, 4.1"},
			     [COMMITS_WITHOUT_ONE] =
				     {"commits-without-one",
				      "a commit requires that every instance chose `prepared`",
				      "Gray and Lamport, 4.2"},
			     [VOTES_ANEW] = {"votes-anew",
					     "a participant proposes at most one value in ballot 0",
					     "Gray and Lamport, 4.2"},
			     [FORGETS_TOO_SOON] = {"forgets-too-soon",
						   "acceptors keep a transaction while any "
						   "participant is in doubt",
						   "Gray and Lamport, 4.2"},
			     [NEEDS_ALL_ACCEPTORS] = {"needs-all-acceptors",
						      "a new leader needs only F + 1 acceptors",
						      "Gray and Lamport, 4.1"},
			     [ENDS_SWEEP_EARLY] = {"ends-sweep-early",
						   "a coordinator repeats its request to delete "
						   "finished transactions until all acceptors "
						   "confirm it",
						   "not in the paper; see sweep.c"},
			     {0}},
	.events = recovery_events,
	.invariants = paxoscommit_invariants,
	.buggify = work_buggify_points,
	.sometimes =
		(const struct sometimes[]){
			COMMIT_SITUATIONS_TABLE,
			[TOOK_OVER] = {"an in-doubt participant took over as leader"},
			[FINISHED_COMMIT] =
				{"a leader committed a transaction in a ballot above 0"},
			[VOTED_FOR_SILENT] = {"a new leader proposed abort for a participant "
					      "without a known vote"},
			[BALLOT_REFUSED] = {"an acceptor rejected a lower ballot"},
			[FORGOT] = {"an acceptor deleted finished transactions"},
			{0}},
};

/* The fault budget: a nemesis stays within what a protocol declares to survive, and what goes
 * beyond it is noted. */
#include "tests/faults/trial.h"

static void on_disk_failed(struct env *env, void *state, ticket_t ticket, enum disk_error error)
{
	(void)env, (void)state, (void)ticket, (void)error;
}

static nanoseconds since;

/* ---- The budget ------------------------------------------------------------------------------ */

static unsigned down(struct trial *trial)
{
	unsigned count = 0;

	for (unsigned i = 0; i < trial->world->process_count; i++)
		count += world_process(trial->world, (process_id)i)->status == DOWN;
	return count;
}

/* The most that were down at once, where a nemesis crashes all, over and over. */
static unsigned most_down(unsigned members, bool beyond)
{
	unsigned most = 0;

	for (uint64_t seed = 1; seed <= 5; seed++) {
		struct trial trial;

		trial_open(&trial);
		trial.setup.seed = seed;
		trial.setup.groups[0].members = members;
		trial.nemesis.beyond_model = beyond;
		trial_choose(&trial, FAULT_CRASH);
		trial_aim(&trial, TARGET_ALL);
		trial_begin(&trial);
		for (nanoseconds at = S; at < 9 * S; at += 10 * MS) {
			trial_play(&trial, at);
			most = down(&trial) > most ? down(&trial) : most;
		}
		CU_ASSERT(trial.world->counters.crashes > 10);
		trial_close(&trial);
	}
	return most;
}

static void a_minority_is_down_at_most(void)
{
	EQUAL(most_down(5, false), 2);
	EQUAL(most_down(4, false), 1);
	EQUAL(most_down(3, false), 1);
	EQUAL(most_down(1, false), 1); /* who is alone comes back as it was */
	EQUAL(most_down(5, true), 5);
}

static void of_whom_all_are_needed_one_is_down_at_most(void)
{
	struct trial trial;
	struct fired fired;

	trial_open(&trial);
	trial.protocol.needs_all_members = true;
	trial_choose(&trial, FAULT_CRASH);
	trial_aim(&trial, TARGET_ALL);
	trial_perform(&trial, &fired);
	CU_ASSERT(fired.count > 10);
	for (unsigned i = 0; i < fired.count; i++)
		EQUAL(count_bits(fired.shot[i].hit), 1);
	for (unsigned i = 1; i < fired.count; i++)
		CU_ASSERT(fired.shot[i - 1].began + fired.shot[i - 1].lasts <=
				  fired.shot[i].began ||
			  fired.shot[i - 1].hit == fired.shot[i].hit);
}

/* What is said must be true without a minority; and who never comes back is missed for ever. */
static void of_whom_all_are_needed_a_minority_may_lose_its_disks(void)
{
	for (unsigned claims = RECOVERS; claims <= FALLS_SILENT; claims++) {
		struct trial trial;

		trial_open(&trial);
		trial.protocol.needs_all_members = true;
		trial.protocol.survives.survives_wipe = (uint8_t)claims;
		trial.faults.nemesis_count = 0;
		trial.faults.count = 1;
		trial.list[0] = (struct fault){.kind = FAULT_WIPE,
					       .at = S,
					       .lasts = 100 * MS,
					       .part_count = 1,
					       .part = {{1, {{TARGET_RANDOM_MINORITY, 0, 0}}}}};
		trial_begin(&trial);
		trial_play(&trial, 2 * S);
		EQUAL(count_bits(faults_state(trial.world, 0)->hit.processes), 2);
		CU_ASSERT_PTR_NULL(faults_beyond(trial.world, 0, CLAIM_SAFE, UINT64_MAX, &since));
		EQUAL(faults_beyond(trial.world, 0, CLAIM_LIVE, UINT64_MAX, &since) != NULL,
		      claims == FALLS_SILENT);
		trial_close(&trial);
	}
}

/* Those that fail and those that are down are counted together. */
static void failing_disks_count_as_down(void)
{
	struct trial trial;
	struct fired fired;

	trial_open(&trial);
	trial.protocol.disk_failed = on_disk_failed;
	trial_choose(&trial, FAULT_CRASH);
	trial_choose(&trial, FAULT_WRITE_ERROR);
	trial_choose(&trial, FAULT_FULL_DISK);
	trial_aim(&trial, TARGET_RANDOM_MINORITY);
	trial_perform(&trial, &fired);
	CU_ASSERT(fired.count > 10);
	for (unsigned i = 0; i < fired.count; i++) {
		uint64_t ill = 0;

		for (unsigned j = 0; j <= i; j++)
			if (fired.shot[j].began + fired.shot[j].lasts > fired.shot[i].began)
				ill |= fired.shot[j].hit;
		CU_ASSERT(count_bits(ill) <= 2);
	}
	EQUAL(count_bits(fired_kinds(&fired)), 3);
}

/* Whoever suffers already may suffer more. */
static void the_ill_may_be_hit_again(void)
{
	struct trial trial;
	struct fired fired;
	unsigned again = 0;

	trial_open(&trial);
	trial_choose(&trial, FAULT_WRITE_ERROR);
	trial_aim(&trial, TARGET_RANDOM_MINORITY);
	trial.protocol.disk_failed = on_disk_failed;
	trial_perform(&trial, &fired);
	for (unsigned i = 0; i < fired.count; i++)
		for (unsigned j = 0; j < i; j++)
			again += (fired.shot[i].hit & fired.shot[j].hit) &&
				 fired.shot[j].began + fired.shot[j].lasts > fired.shot[i].began;
	CU_ASSERT(again > 10);
}

/* Whoever is down for another reason counts as well. */
static void others_that_are_down_count(void)
{
	struct trial trial;

	trial_open(&trial);
	trial_choose(&trial, FAULT_CRASH);
	trial_aim(&trial, TARGET_ALL);
	trial_begin(&trial);
	world_crash_now(trial.world, N1);
	world_crash_now(trial.world, N2);
	trial_play(&trial, 9 * S);
	EQUAL(faults_count(trial.world), 0);
	EQUAL(down(&trial), 2);
	trial_close(&trial);
}

static void what_is_not_survived_is_not_drawn(void)
{
	uint64_t within = 0, beyond = 0;
	uint64_t lost = 1u << FAULT_WIPE | 1u << FAULT_ROT | 1u << FAULT_LYING_SYNC;

	for (unsigned more = 0; more < 2; more++) {
		struct trial trial;
		struct fired fired;

		trial_open(&trial);
		trial.nemesis.beyond_model = more;
		trial.nemesis.every.a = 25 * MS;
		trial_perform(&trial, &fired);
		*(more ? &beyond : &within) = fired_kinds(&fired);
	}
	EQUAL(within & lost, 0);
	EQUAL(beyond & lost, lost);
}

static void restarts_must_be_survived(void)
{
	struct trial trial;
	struct fired fired;

	trial_open(&trial);
	trial_choose(&trial, FAULT_WRITE_ERROR); /* which kills who does not take it */
	trial.protocol.survives.survives_restart = false;
	trial_perform(&trial, &fired);
	EQUAL(fired.count, 0);
	trial_open(&trial);
	trial_choose(&trial, FAULT_CRASH);
	trial.protocol.survives.survives_lost_unsynced = false;
	trial_perform(&trial, &fired);
	EQUAL(fired.count, 0);
	trial_open(&trial);
	trial_choose(&trial, FAULT_CRASH);
	trial.protocol.survives.survives_reordered_unsynced = false;
	trial.setup.disk.crash = CRASH_REORDER;
	trial_perform(&trial, &fired);
	EQUAL(fired.count, 0);
	trial_open(&trial);
	trial_choose(&trial, FAULT_CRASH);
	trial.protocol.survives.survives_lost_unsynced = false;
	trial.setup.disk.crash = CRASH_KEEP;
	trial_perform(&trial, &fired);
	CU_ASSERT(fired.count > 10);
}

/* So many as can be missing for ever; of whom all are needed, nobody can. */
static void who_survives_no_restart_crashes_for_good(void)
{
	static const struct {
		unsigned members;
		bool needs_all, beyond;
		unsigned dead;
	} of[] = {{5, false, false, 2},
		  {4, false, false, 1},
		  {1, false, false, 0},
		  {5, true, false, 0},
		  {5, false, true, 0}};

	for (size_t i = 0; i < sizeof(of) / sizeof(of[0]); i++) {
		struct trial trial;

		trial_open(&trial);
		trial.setup.groups[0].members = of[i].members;
		trial.protocol.survives.survives_restart = false;
		trial.protocol.needs_all_members = of[i].needs_all;
		trial.nemesis.beyond_model = of[i].beyond;
		trial_choose(&trial, FAULT_CRASH);
		trial_aim(&trial, TARGET_ALL);
		trial_begin(&trial);
		trial_play(&trial, 10 * S); /* beyond the model all come back, the last one too */
		EQUAL(down(&trial), of[i].dead);
		CU_ASSERT(!of[i].beyond || trial.world->counters.crashes > 10);
		faults_heal(trial.world);
		trial_play(&trial, 11 * S);
		EQUAL(down(&trial), of[i].dead);
		EQUAL(count_bits(faults_dead(trial.world)), of[i].dead);
		trial_close(&trial);
	}
}

/* Of kinds that come between processes, those that are drawn. */
static uint64_t drawn_between(struct fault_model more, bool connections)
{
	struct trial trial;
	struct fired fired;
	uint64_t between = 0;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		between |= (uint64_t)fault_between((enum fault_number)kind) << kind;
	trial_open(&trial);
	trial.setup.connections = connections;
	trial.setup.clients = 0; /* who would hear of broken connections */
	trial.protocol.survives.succumbs_to_cuts = more.succumbs_to_cuts;
	trial.protocol.survives.succumbs_to_loss = more.succumbs_to_loss;
	trial.protocol.survives.succumbs_to_pauses = more.succumbs_to_pauses;
	trial.protocol.survives.succumbs_to_delays = more.succumbs_to_delays;
	trial.nemesis.every.a = 25 * MS;
	trial_perform(&trial, &fired);
	return fired_kinds(&fired) & between;
}

static void who_succumbs_to_the_network_is_spared_it(void)
{
	uint64_t cuts = 1u << FAULT_PARTITION | 1u << FAULT_CUT | 1u << FAULT_BRIDGE |
			1u << FAULT_RING | 1u << FAULT_CHAIN | 1u << FAULT_ISOLATE |
			1u << FAULT_FLAKY;
	uint64_t losses = 1u << FAULT_LOSS | 1u << FAULT_CORRUPT;
	uint64_t drops = 1u << FAULT_DROP | 1u << FAULT_BANDWIDTH;
	uint64_t delays = 1u << FAULT_DELAY | 1u << FAULT_SLOW_DISK;
	uint64_t pauses = 1u << FAULT_PAUSE, late = 1u << FAULT_REORDER;
	uint64_t all = cuts | losses | drops | delays | pauses | late;

	EQUAL(drawn_between((struct fault_model){0}, false), all);
	EQUAL(drawn_between((struct fault_model){.succumbs_to_cuts = true}, false), all & ~cuts);
	EQUAL(drawn_between((struct fault_model){.succumbs_to_loss = true}, false),
	      all & ~(cuts | losses | drops));
	EQUAL(drawn_between((struct fault_model){.succumbs_to_pauses = true}, false),
	      all & ~pauses);
	EQUAL(drawn_between((struct fault_model){.succumbs_to_delays = true}, false), 0);
	/* A connection sends again what is lost, and is late. */
	EQUAL(drawn_between((struct fault_model){.succumbs_to_loss = true}, true),
	      losses | delays | pauses);
	EQUAL(drawn_between((struct fault_model){.succumbs_to_delays = true}, true), 0);
}

static void drifts_keep_the_bound(void)
{
	for (int32_t bound = 0; bound <= 500; bound += 500) {
		struct trial trial;
		bool faster = false, slower = false;

		trial_open(&trial);
		trial_choose(&trial, FAULT_CLOCK_DRIFT);
		trial_aim(&trial, TARGET_ALL);
		trial.protocol.survives.clock_drift_ppm = bound;
		trial.setup.drift_ppm = bound / 2;
		trial_begin(&trial);
		for (nanoseconds at = S; at < 9 * S; at += 20 * MS) {
			trial_play(&trial, at);
			for (unsigned i = 0; i < PROCESSES; i++) {
				int32_t ppm = world_process(trial.world, (process_id)i)->clock.ppm;

				CU_ASSERT(ppm <= bound && ppm >= -bound);
			}
		}
		for (unsigned i = 0; i < faults_count(trial.world); i++) {
			faster |= faults_fault(trial.world, i)->amount > 0;
			slower |= faults_fault(trial.world, i)->amount < 0;
		}
		EQUAL(faster, bound != 0);
		EQUAL(slower, bound != 0);
		CU_ASSERT_PTR_NULL(faults_beyond(trial.world, 0, CLAIM_LIVE, UINT64_MAX, &since));
		trial_close(&trial);
	}
}

/* What the scenario's own clocks drift leaves no room. */
static void where_no_drift_is_left_none_is_drawn(void)
{
	struct trial trial;
	struct fired fired;

	trial_open(&trial);
	trial_choose(&trial, FAULT_CLOCK_DRIFT);
	trial.protocol.survives.clock_drift_ppm = 500;
	trial.setup.drift_ppm = 500;
	trial_perform(&trial, &fired);
	EQUAL(fired.count, 0);
}

/* ---- Lost disks ------------------------------------------------------------------------------ */

static void all_have_applied(struct trial *trial, uint64_t index)
{
	for (unsigned i = 0; i < PROCESSES; i++)
		world_process(trial->world, (process_id)i)->applied = index;
}

/* Of those that a wipe hit so far. */
static uint64_t wiped(struct trial *trial)
{
	uint64_t set = 0;

	for (unsigned i = 0; i < faults_count(trial->world); i++)
		set |= faults_state(trial->world, i)->hit.processes;
	return set;
}

static void a_lost_disk_is_repaired_before_the_next(void)
{
	struct trial trial;

	trial_open(&trial);
	trial.protocol.survives.survives_wipe = true;
	trial_choose(&trial, FAULT_WIPE);
	trial_aim(&trial, TARGET_RANDOM);
	trial_begin(&trial);
	all_have_applied(&trial, 10);
	trial_play(&trial,
		   4 * S); /* two are wiped, and come back with nothing: then it is enough */
	EQUAL(count_bits(wiped(&trial)), 2);
	for (unsigned i = 0; i < PROCESSES; i++)
		EQUAL(world_process(trial.world, (process_id)i)->applied,
		      wiped(&trial) >> i & 1 ? 0 : 10);
	all_have_applied(&trial, 10);
	for (unsigned i = 0; i < PROCESSES; i++) /* who stays silent is not repaired */
		if (wiped(&trial) >> i & 1)
			world_process(trial.world, (process_id)i)->status = SILENT;
	uint64_t silent = wiped(&trial);

	trial_play(&trial, 4100 * MS);
	EQUAL(wiped(&trial), silent);
	for (nanoseconds at = 4200 * MS; at < 5 * S; at += 100 * MS) {
		for (unsigned i = 0; i < PROCESSES; i++) { /* nor who lacks the last command */
			struct process *process = world_process(trial.world, (process_id)i);

			process->status = UP;
			process->applied = silent >> i & 1 ? 9 : 10;
		}
		trial_play(&trial, at);
		EQUAL(wiped(&trial), silent);
	}
	for (nanoseconds at = 5 * S; at < 9 * S; at += 100 * MS) {
		all_have_applied(&trial, 10);
		trial_play(&trial, at);
	}
	CU_ASSERT(count_bits(wiped(&trial)) > 2);
	CU_ASSERT_PTR_NULL(faults_beyond(trial.world, 0, CLAIM_LIVE, UINT64_MAX, &since));
	trial_close(&trial);
}

/* The most that were down or had not caught up, where a nemesis crashes all, over and over, and who
 * restarts takes 300 ms to apply again what the others have. */
static unsigned most_behind(bool forgets, uint64_t seed)
{
	nanoseconds back[PROCESSES] = {0};
	unsigned most = 0;
	struct trial trial;

	trial_open(&trial);
	trial.setup.seed = seed;
	trial.protocol.survives.forgets_on_restart = forgets;
	trial_choose(&trial, FAULT_CRASH);
	trial_aim(&trial, TARGET_ALL);
	trial_begin(&trial);
	all_have_applied(&trial, 10);
	for (nanoseconds at = S; at < 9 * S; at += 5 * MS) {
		unsigned behind = 0;

		trial_play(&trial, at);
		for (unsigned i = 0; i < PROCESSES; i++) {
			struct process *process = world_process(trial.world, (process_id)i);

			if (process->status == DOWN)
				back[i] = at + 300 * MS;
			else if (at >= back[i])
				process->applied = 10;
			behind += process->status == DOWN || process->applied < 10;
		}
		most = behind > most ? behind : most;
	}
	CU_ASSERT(trial.world->counters.crashes > 10);
	CU_ASSERT_PTR_NULL(faults_beyond(trial.world, 0, CLAIM_SAFE, UINT64_MAX, &since));
	trial_close(&trial);
	return most;
}

static void who_forgets_in_a_crash_is_ill_until_it_has_caught_up(void)
{
	for (uint64_t seed = 1; seed <= 5; seed++) {
		EQUAL(most_behind(true, seed), 2);
		CU_ASSERT(most_behind(false, seed) > 2); /* who remembers is well at once */
	}
}

/* What is rotten stays so, where nobody writes it anew. */
static void a_rotten_record_is_not_repaired(void)
{
	struct trial trial;

	trial_open(&trial);
	trial.protocol.survives.survives_detected_rot = true;
	trial_choose(&trial, FAULT_ROT);
	trial_aim(&trial, TARGET_RANDOM);
	trial_begin(&trial);
	trial_play(&trial, 9 * S);
	EQUAL(faults_count(trial.world), 2);
	EQUAL(count_bits(wiped(&trial)), 2);
	CU_ASSERT_PTR_NULL(faults_beyond(trial.world, 0, CLAIM_LIVE, UINT64_MAX, &since));
	trial_close(&trial);
}

/* Of one or two there is no minority that could be spared. */
static void a_sole_disk_is_not_lost(void)
{
	for (unsigned members = 1; members <= 2; members++) {
		struct trial trial;
		struct fired fired;

		trial_open(&trial);
		trial.protocol.survives.survives_wipe = true;
		trial.setup.groups[0].members = members;
		trial_choose(&trial, FAULT_WIPE);
		trial_aim(&trial, TARGET_ALL);
		trial_perform(&trial, &fired);
		EQUAL(fired.count, 0);
	}
}

/* Three wipes by schedule, or crashes of who forgets all in each, a second apart; whoever comes
 * back is repaired, or not. */
static const char *hit_three_for(nanoseconds lasts, enum fault_number kind, bool forgets,
				 bool repaired)
{
	struct trial trial;
	const char *beyond;

	trial_open(&trial);
	trial.protocol.survives.survives_wipe = true;
	trial.protocol.survives.forgets_on_restart = forgets;
	trial.faults.nemesis_count = 0;
	for (unsigned i = 0; i < 3; i++) {
		struct fault *fault = &trial.list[trial.faults.count++];

		*fault = (struct fault){
			.kind = kind, .at = (i + 1) * S, .lasts = lasts, .part_count = 1};
		fault->part[0] = (struct target){1, {{TARGET_ENDPOINT, (endpoint_t)i, 0}}};
	}
	trial_begin(&trial);
	all_have_applied(&trial, 10);
	for (unsigned i = 0; i < 3; i++) {
		trial_play(&trial, (i + 1) * S + 50 * MS);
		/* These nodes write nothing, but a full disk counts only if a write fails. */
		trial.world->counters.failed_syncs += kind == FAULT_FULL_DISK;
		trial_play(&trial, (i + 1) * S + 500 * MS);
		if (repaired)
			all_have_applied(&trial, 10);
	}
	beyond = faults_beyond(trial.world, 0, CLAIM_LIVE, UINT64_MAX, &since);
	CU_ASSERT(!beyond || since == 3 * S); /* two of five are a minority */
	trial_close(&trial);
	return beyond;
}

static const char *hit_three(enum fault_number kind, bool forgets, bool repaired)
{
	return hit_three_for(100 * MS, kind, forgets, repaired);
}

static void a_majority_of_lost_disks_is_beyond_any_model(void)
{
	CU_ASSERT_PTR_NULL(hit_three(FAULT_WIPE, false, true));
	CONTAINS(hit_three(FAULT_WIPE, false, false), "disks on more than a minority");
}

static void so_many_restarts_are_beyond_who_forgets(void)
{
	CU_ASSERT_PTR_NULL(hit_three(FAULT_CRASH, true, true));
	CONTAINS(hit_three(FAULT_CRASH, true, false), "restarts of more than a minority");
	CU_ASSERT_PTR_NULL(hit_three(FAULT_CRASH, false, false));
}

/* Its next write fails, and kills it, at any time until there is room again. */
static void who_forgets_is_ill_while_its_disk_is_full(void)
{
	CU_ASSERT_PTR_NULL(hit_three(FAULT_FULL_DISK, true, true));
	CONTAINS(hit_three_for(4 * S, FAULT_FULL_DISK, true, true), "restarts of more than a");
	CU_ASSERT_PTR_NULL(hit_three_for(4 * S, FAULT_FULL_DISK, false, true));
}

/* Three crashes, one right after the other, where nothing was ever applied. */
static void who_forgets_has_not_caught_up_with_nothing(void)
{
	struct trial trial;

	trial_open(&trial);
	trial.protocol.survives.forgets_on_restart = true;
	trial.faults.nemesis_count = 0;
	for (unsigned i = 0; i < 3; i++) {
		struct fault *fault = &trial.list[trial.faults.count++];

		*fault = (struct fault){.kind = FAULT_CRASH,
					.at = S + i * 20 * MS,
					.lasts = 10 * MS,
					.part_count = 1};
		fault->part[0] = (struct target){1, {{TARGET_ENDPOINT, (endpoint_t)i, 0}}};
	}
	trial_begin(&trial);
	trial_play(&trial, 2 * S);
	CONTAINS(faults_beyond(trial.world, 0, CLAIM_LIVE, UINT64_MAX, &since),
		 "restarts of more than a");
	trial_close(&trial);
}

CU_TestInfo budget_tests[] = {
	{"who forgets is ill while its disk is full", who_forgets_is_ill_while_its_disk_is_full},
	{"who forgets has not caught up with nothing", who_forgets_has_not_caught_up_with_nothing},
	{"at most a minority is down, unless it may go beyond the model",
	 a_minority_is_down_at_most},
	{"of whom all are needed, one is down at most", of_whom_all_are_needed_one_is_down_at_most},
	{"of whom all are needed, a minority may lose its disks",
	 of_whom_all_are_needed_a_minority_may_lose_its_disks},
	{"who survives no restart crashes for good, and only who can be missing",
	 who_survives_no_restart_crashes_for_good},
	{"who succumbs to cuts, loss, pauses or delays is spared them",
	 who_succumbs_to_the_network_is_spared_it},
	{"failing disks and crashes share one budget", failing_disks_count_as_down},
	{"who suffers already may be hit again", the_ill_may_be_hit_again},
	{"whoever is down, for whatever reason, counts", others_that_are_down_count},
	{"a rotten record is not repaired by waiting", a_rotten_record_is_not_repaired},
	{"where there is no minority no disk is lost", a_sole_disk_is_not_lost},
	{"what the protocol does not survive is drawn only beyond its model",
	 what_is_not_survived_is_not_drawn},
	{"a crash is drawn only where what it loses is survived", restarts_must_be_survived},
	{"drawn drifts, overlapping too, keep the protocol's bound", drifts_keep_the_bound},
	{"where no drift is left none is drawn", where_no_drift_is_left_none_is_drawn},
	{"a lost disk is repaired before a third one is lost",
	 a_lost_disk_is_repaired_before_the_next},
	{"more lost disks than a minority, unrepaired, are beyond any model",
	 a_majority_of_lost_disks_is_beyond_any_model},
	{"who forgets in a crash is ill until it has caught up",
	 who_forgets_in_a_crash_is_ill_until_it_has_caught_up},
	{"so many restarts are beyond who forgets in each",
	 so_many_restarts_are_beyond_who_forgets},
	CU_TEST_INFO_NULL,
};

/*
 * The probes: the last phase of a run. One client writes and reads a sample of the keys, commits
 * transactions on pairs of them, and sends the operation types that service.c has not sent.
 *
 * A write can hide a lost write or trigger a repair, so the probes follow all checks of the final
 * state. They are sent one at a time, so that they cannot conflict. The first one that keeps
 * failing ends the sample.
 *
 * The simulation is the same with and without checkers.
 */
#include "sim/check/monitor.h"
#include "sim/check/rules.h"
#include "sim/faults/servers.h"
#include "sim/run/after_heal/retry.h"
#include "sim/run/after_heal/service.h"
#include "sim/run/context.h"
#include "sim/run/maelstrom.h"
#include "sim/scenario/reader.h"
#include "sim/workload/final_reads.h"

enum {
	NO_OPERATION = OPERATIONS_MAX,
	KEYS_PER_TYPE = 16, /* The most on which an operation type is tried. */
	SERVER_ROUNDS = 3,  /* A request may meet the expired sessions of a client and a router. */
};

struct key_evidence {
	uint32_t writes; /* The acknowledged ones. */
	bool tried;      /* Some write has ended. */
	bool written;    /* The last one was invoked after the heal, and took effect. */
	bool sampled;
};

struct probes {
	struct theatre *theatre;
	struct world *world;
	const struct scenario *scenario;
	const struct app_operation *operations;
	const struct catalog_workload *recorded; /* NULL if the workload has an app. */
	uint32_t mix;                            /* The set of operation types to probe. */
	uint32_t served, acted; /* Those with a result after the heal, and with an effect too. */
	uint32_t vacuous;     /* Those that never had a result with a value, but should have one. */
	unsigned write, read; /* The types that probe a key, or NO_OPERATION. */
	uint64_t commits;     /* Of transactions on several keys. */
	struct key_evidence *keys;
	uint32_t *sample;
	uint32_t key_count, sample_count, sample_most;
	uint32_t next_key; /* No operation has used it. */
	bool has_pairs;    /* The workload combines operations on several keys in transactions. */
	bool settled;
	bool minimal; /* The sample has ended. Only requests that never succeeded remain. */
	bool reported, missed; /* A probe has failed, with and without a violation. */
	bool lease_remains;    /* The last final read had not yet seen a lock become free. */
	bool is_quiet;         /* The client does not retry a request. */
	uint64_t successes;
	uint64_t events_most; /* The probes end at this event, and the sample halfway there. */
	process_id server;    /* It gets the next request. */
	unsigned attempts;    /* Of the last probe. */
	struct tracked_operation failure;
	uint32_t control; /* 1 plus a key that has accepted a write after the heal, or 0. */
};

/* ---- The evidence in the history ------------------------------------------------------------- */

static bool has_key(const struct probes *probes, unsigned operation)
{
	return !probes->recorded || probes->recorded->sends_key >> operation & 1;
}

/* For example, a client without a lease reads in place of a renewal or a release. */
static bool may_skip_writes(const struct probes *probes)
{
	return probes->recorded && probes->recorded->read_member;
}

static bool is_skipped_write(const struct probes *probes, const struct history_record *end)
{
	json_t *value = recorded_result_member(probes->world, end, "value");
	const bool has_read = json_object_get(value, probes->recorded->read_member);

	json_decref(value);
	return has_read && !probes->operations[end->operation].reads;
}

static bool never_succeeded(const struct probes *probes, unsigned operation)
{
	return (workload_undone(probes->world) | probes->vacuous) >> operation & 1;
}

/* A script may use only some types of the mix, and may have no transaction on several keys. */
static void read_workload(struct probes *probes)
{
	const struct workload_setup *workload = &probes->scenario->workload;
	uint32_t used = workload->script_count ? 0 : UINT32_MAX;
	bool several = !workload->script_count && workload->parts > 1 && workload->keys > 1;

	for (unsigned i = 0; i < workload->script_count; i++) {
		const struct script_part *parts = workload->script[i].part;

		for (unsigned n = 0; n < workload->script[i].count; n++) {
			used |= 1U << parts[n].operation;
			several |= parts[n].key != parts[0].key;
		}
	}
	for (unsigned i = 0; i < OPERATIONS_MAX; i++) {
		if (!workload->weight[i] || !(used >> i & 1))
			continue;
		probes->mix |= 1U << i;
		probes->has_pairs |= several && !probes->operations[i].parts;
	}
}

/* Returns the read or the write among `types` that depends least on the state of its key. */
static unsigned best_type(const struct probes *probes, uint32_t types, bool reads)
{
	unsigned best = NO_OPERATION;
	int best_rank = -1;

	for (; types; types &= types - 1) {
		const struct app_operation *operation = &probes->operations[lowest_bit(types)];
		const int rank = operation->blind + !operation->compares;

		if (operation->reads == reads && rank > best_rank &&
		    (reads || has_key(probes, lowest_bit(types)))) {
			best = lowest_bit(types);
			best_rank = rank;
		}
	}
	return best;
}

/* A key that has had `writes_per_key` writes must get no more. */
static bool is_full(const struct probes *probes, uint32_t key)
{
	const uint32_t most = probes->scenario->workload.writes_per_key;

	return most && !probes->scenario->workload.script_count && probes->keys[key].writes >= most;
}

static void sample_key(struct probes *probes, uint32_t key, uint32_t limit)
{
	assert(key < probes->key_count && limit <= probes->sample_most);
	if (probes->sample_count >= limit || probes->keys[key].sampled)
		return;
	probes->keys[key].sampled = true;
	probes->sample[probes->sample_count++] = key;
}

/* Only the checker of a recorded workload knows whether a conditional write took effect. */
static void note_part(struct probes *probes, const struct history_record *end,
		      const struct told *part)
{
	const struct app_operation *operation = &probes->operations[part->operation];
	struct key_evidence *key = &probes->keys[part->key];
	const bool ok = end->type == HISTORY_OK && !end->refused;
	const bool acted = ok && (!operation->compares || part->matched) &&
			   (!probes->recorded || operation->reads || operation->blind);
	const bool healed = history_at(probes->world, end->invocation)->time >
			    probes->theatre->result->healed;

	assert(part->key < probes->key_count);
	if (ok && probes->vacuous >> part->operation & 1 && !is_skipped_write(probes, end))
		probes->vacuous &= ~(1U << part->operation);
	probes->served |= (uint32_t)(healed && ok) << part->operation;
	probes->acted |= (uint32_t)(healed && acted) << part->operation;
	if (operation->reads || !has_key(probes, part->operation) || (ok && !acted))
		return;
	key->writes += ok;
	if (key->tried)
		return;
	key->tried = true;
	key->written = healed && acted;
	if (key->written && !probes->control)
		probes->control = (uint32_t)part->key + 1;
	if (!ok)
		sample_key(probes, (uint32_t)part->key, (probes->sample_most + 1) / 2);
}

/* Fills up to half of the sample with the keys whose last writes failed, the latest first. */
static void read_history(struct probes *probes)
{
	struct world *world = probes->world;
	const bool has_leases = probes->recorded && probes->recorded->has_leases;

	for (size_t i = history_count(world); i-- > 0;) {
		const struct history_record *end = history_at(world, i);
		const struct told single = history_told(end);
		bool several = false, writes = probes->write == NO_OPERATION;

		if (end->type == HISTORY_INVOKE || end->type > HISTORY_INFO)
			continue;
		if (probes->server == NO_PROCESS && end->type == HISTORY_OK) {
			probes->server = end->server;
			probes->lease_remains = has_leases && end->final &&
						recorded_has_unseen(world, end);
		}
		if (!world->setup->parts)
			note_part(probes, end, &single);
		for (uint64_t n = 0; world->setup->parts && n < end->value; n++) {
			const struct told *part = history_part(world, end, n);

			note_part(probes, end, part);
			several |= part->key != history_part(world, end, 0)->key;
			writes |= !probes->operations[part->operation].reads;
		}
		probes->commits += several && writes && end->type == HISTORY_OK && !end->refused;
	}
}

/* Ordeal does not know how keys map to shards. Evenly spaced keys reach the shards that own ranges,
 * and consecutive keys reach those that own remainders. */
static void complete_sample(struct probes *probes)
{
	const uint32_t count = probes->key_count, most = probes->sample_most;
	const uint32_t spaced = (most - probes->sample_count) / 2;
	struct pcg32 pcg = choice_pcg(&probes->world->choices,
				      choice_address(CHOICE_KEY, 0, 0, 0, 0));
	const uint32_t start = pcg32_below(&pcg, count);

	for (uint64_t i = 0; i < spaced + count && probes->sample_count < most; i++) {
		const uint64_t offset = i < spaced ? i * count / spaced : i - spaced;
		const uint32_t key = (uint32_t)((start + offset) % count);

		if (!i || !is_full(probes, key))
			sample_key(probes, key, most);
	}
}

/* ---- One probe ------------------------------------------------------------------------------- */

/* Any request can make a node read a damaged file. */
static bool is_due(const struct probes *probes)
{
	struct world *world = probes->world;

	return !probes->reported && run_continues(probes->theatre) &&
	       liveness_serves_all_keys(world, probes->scenario) &&
	       !faults_damage_explains_outage(world) && !faults_damage_has_stopped_cluster(world);
}

/* An operation that is a transaction by nature also gets the following keys. */
static struct script_step step_on(const struct probes *probes, unsigned operation, uint32_t key)
{
	const unsigned parts = probes->operations[operation].parts;
	struct script_step step = {0};

	key = parts == EVERY_KEY ? 0 : key;
	do {
		step.part[step.count] = (struct script_part){
			.key = (key + step.count) % probes->next_key, .operation = operation};
	} while (++step.count < parts && step.count < PARTS_MAX && step.count < probes->key_count);
	return step;
}

/* Returns whether the request got a result. The history's checker decides whether the state
 * justifies a mismatch, a held lock or the app's rejection. No state does for a blind write. */
static bool send_request(struct probes *probes, struct script_step step)
{
	step.server = probes->server;
	const struct tracked_operation *request = retry_send(
		probes->theatre, (struct invocation){.kind = INVOKE_PROBE, .step = &step},
		probes->is_quiet);

	if (!request)
		return false;
	if (!retry_is_served(probes->theatre, request, step.part[0].operation)) {
		if (!probes->attempts || probes->failure.rejection <= REJECTION_REDIRECT)
			probes->failure = *request;
		probes->attempts += request->attempts ? request->attempts : 1;
		return false;
	}
	probes->server = request->server;
	probes->served |= 1U << step.part[0].operation;
	probes->acted |= 1U << step.part[0].operation;
	probes->vacuous &= ~(1U << step.part[0].operation);
	return true;
}

/* Tries one server after another for as long as a cluster may take to settle, because an election
 * or a lease can be invisible. One such wait is enough for a run. Returns whether a request got a
 * result. */
static bool insist(struct probes *probes, const struct script_step *step)
{
	struct world *world = probes->world;
	struct retry retry = retry_begin(probes->theatre, RETRY_PROBE);
	unsigned reasons;

	retry.deadline = probes->missed ? 0 : retry.deadline;
	probes->attempts = 0;
	do {
		retry.requests = probes->attempts;
		for (uint64_t left = liveness_servers(world, probes->scenario); left;) {
			if (!is_due(probes) || world->events >= probes->events_most)
				return false;
			if (probes->server == NO_PROCESS || !(left >> probes->server & 1))
				probes->server = (process_id)lowest_bit(left);
			if (send_request(probes, *step))
				return true;
			left &= ~(UINT64_C(1) << probes->server);
		}
		reasons = probes->settled ? RETRY_PENDING : 0;
		reasons |= workload_counts(world)->ok ? RETRY_FAILED : 0;
	} while (is_due(probes) && retry_again(&retry, reasons));
	return false;
}

/* A group that forwards requests to several others need not coordinate them. */
static bool has_router(const struct probes *probes)
{
	return count_bits(asked_group(probes->scenario)->asks) > 1;
}

/* Returns whether a correct system cannot have failed this probe. A missing node may have a key's
 * replica. Only a plug-in knows the states in which it refuses an operation of its own model. */
static bool had_to_succeed(const struct probes *probes, const struct script_step *step)
{
	struct world *world = probes->world;
	const struct group *group = &world->groups[probes->scenario->workload.group];
	const unsigned type = step->part[0].operation;
	const struct model_operation *meanings = group->app->model->operations;
	const bool is_opaque = !probes->recorded &&
			       (!meanings || meanings[type].act == ACT_OTHER) &&
			       !probes->operations[type].reads && !probes->operations[type].blind;

	if (probes->failure.rejection == REJECTION_REFUSAL &&
	    !probes->scenario->traits.error_responses &&
	    (is_opaque || (step->count > 1 && has_router(probes))))
		return false;
	return !probes->scenario->safety_only && liveness_all_available(world) &&
	       !probes->lease_remains && world->events < probes->events_most;
}

/* The probes themselves can fill a bounded log. A write that has worked then fails too. */
static bool is_exhausted(const struct probes *probes)
{
	struct probes copy = *probes;

	if (!probes->control || probes->write == NO_OPERATION || probes->scenario->states_strict)
		return false;
	const struct script_step step = step_on(probes, probes->write, probes->control - 1);

	return !insist(&copy, &step);
}

static void report(const struct probes *probes, const struct script_step *step)
{
	const unsigned type = step->part[0].operation;
	const char *name = probes->operations[type].name;
	char keys[48] = "", servers[SET_TEXT_MAX], response[RESPONSE_TEXT_MAX];
	enum rule_id rule = step->count > 1 && !probes->operations[type].parts
				    ? RULE_TRANSACTION_NEVER_COMMITS
				    : RULE_KEY_NOT_SERVED;

	if (!has_key(probes, type) || !(probes->served >> type & 1))
		rule = RULE_NEVER_SUCCEEDS;
	if (step->count == 2)
		snprintf(keys, sizeof(keys), " of k%u and k%u in one transaction",
			 step->part[0].key, step->part[1].key);
	else if (step->count == 1 && has_key(probes, type))
		snprintf(keys, sizeof(keys), " of k%u", step->part[0].key);
	check_subject(probes->world, "%s", name);
	check_report(probes->world, rule, NO_PROCESS,
		     "%s%s kept failing after the heal: %u requests were sent one at a time to %s; "
		     "%s. If that is by design, set %s",
		     name, keys, probes->attempts,
		     set_text(liveness_servers(probes->world, probes->scenario), servers),
		     responses_describe(&probes->failure, response),
		     step->count > 1 && !probes->operations[type].parts
			     ? "run.waive: [transaction-never-committed]"
			     : "run.probe_keys: 0");
}

/* Returns whether the probe succeeded. */
static bool probe(struct probes *probes, struct script_step step)
{
	const bool met = insist(probes, &step);

	probes->minimal |= !met || probes->world->events + probes->scenario->max_events / 4 >=
					   probes->events_most;
	if (!met && !is_due(probes))
		return false;
	probes->reported = !met && had_to_succeed(probes, &step) && !is_exhausted(probes);
	if (probes->reported)
		report(probes, &step);
	probes->successes += met;
	probes->missed |= !met && !probes->reported;
	return met;
}

/* ---- The phase ------------------------------------------------------------------------------- */

/* Returns the key for one more write. As in the workload, a new key replaces a full one. */
static uint32_t key_to_write(struct probes *probes, uint32_t key)
{
	if (is_full(probes, key) && probes->next_key < KEYS_MAX)
		return probes->next_key++;
	probes->keys[key].writes += probes->write != NO_OPERATION;
	return key;
}

/* Writes one key, or two in one transaction, and reads them. Returns whether both succeeded. */
static bool probe_keys(struct probes *probes, uint32_t first, uint32_t second)
{
	const unsigned types[] = {probes->write, probes->read};
	const uint32_t key = key_to_write(probes, first);
	const uint32_t other = second == first ? key : key_to_write(probes, second);

	for (unsigned i = 0; i < 2; i++) {
		if (types[i] == NO_OPERATION)
			continue;
		struct script_step step = step_on(probes, types[i], key);

		if (other != key && !probes->operations[types[i]].parts)
			step.part[step.count++] = (struct script_part){.key = other,
								       .operation = types[i]};
		if (!probe(probes, step))
			return false;
		probes->commits += step.count > 1;
		if (other == key)
			probes->control = key + 1;
	}
	return true;
}

/* If the sample has keys of several shards, so do some of its adjacent pairs. */
static void probe_pairs(struct probes *probes)
{
	const uint32_t *sample = probes->sample;

	assert(probes->key_count > 0);
	if (probes->minimal ? !probes->commits : probes->sample_count == 1)
		probe_keys(probes, sample[0], (sample[0] + 1) % probes->key_count);
	for (uint32_t i = 1; i < probes->sample_count && !probes->minimal; i++)
		probe_keys(probes, sample[i - 1], sample[i]);
	if (is_due(probes) && (probes->commits || !has_router(probes)))
		obligations_note(&probes->theatre->result->obligations,
				 OBLIGATION_TRANSACTION_COMMITS, "", probes->commits,
				 !probes->commits);
}

/* A node may implement only a part of its app, and refuse the rest through the API. With
 * `run.safety_only`, that is only a condition, as long as it serves another read or write. */
static bool is_declined(const struct probes *probes, unsigned type)
{
	const uint32_t succeeded = probes->mix & ~workload_undone(probes->world);

	return probes->missed && probes->failure.rejection == REJECTION_REFUSAL &&
	       !probes->scenario->traits.error_responses && !probes->scenario->strict &&
	       best_type(probes, succeeded, probes->operations[type].reads) != NO_OPERATION;
}

/* If the app rejects a type that it has never accepted, another key may be in a better state. */
static void probe_type(struct probes *probes, unsigned type)
{
	bool unproven = !probes->minimal && !(probes->acted >> type & 1) &&
			(probes->scenario->safety_only || may_skip_writes(probes) ||
			 probes->theatre->result->ended_on_recovery);

	for (uint32_t i = 0; i < KEYS_PER_TYPE && (unproven || never_succeeded(probes, type));
	     i++) {
		const uint32_t key = key_to_write(probes,
						  (probes->sample[0] + i) % probes->key_count);

		if (!probe(probes, step_on(probes, type, key)))
			break;
		unproven = false;
	}
	const bool missed = never_succeeded(probes, type);

	if (is_due(probes) && !(missed && is_declined(probes, type)))
		obligations_note(&probes->theatre->result->obligations,
				 OBLIGATION_OPERATION_SUCCEEDS, probes->operations[type].name,
				 !missed, missed);
}

/* Notes the servers through which a type does not succeed, in place of the service check. A retry
 * at a nearer server may always overtake a distant one, so a last round has no retries. */
static void probe_servers(struct probes *probes, unsigned type)
{
	struct world *world = probes->world;
	uint64_t refusing = service_members(world, probes->scenario);
	struct retry retry = retry_begin(probes->theatre, RETRY_SERVICE);
	const bool is_waived = probes->scenario->waived >> OBLIGATION_NODE_SERVES & 1;
	const unsigned rounds = SERVER_ROUNDS + !is_waived;
	char set[SET_TEXT_MAX] = "";

	do {
		probes->is_quiet = retry.round == SERVER_ROUNDS;
		for (uint64_t left = refusing; left; left &= left - 1) {
			if (!is_due(probes) || world->events >= probes->events_most ||
			    !retry_await_idle(&retry))
				return;
			probes->server = (process_id)lowest_bit(left);
			if (send_request(probes, step_on(probes, type,
							 key_to_write(probes, probes->sample[0]))))
				refusing &= ~service_entry(tracking_operation(world, 0));
		}
	} while (refusing && retry.round + 1 < rounds && retry_again(&retry, RETRY_FAILED));
	obligations_note(&probes->theatre->result->obligations, OBLIGATION_NODE_SERVES,
			 refusing ? set_text(refusing, set) : "", !refusing, refusing != 0);
}

static void plan(struct probes *probes)
{
	struct world *world = probes->world;
	const uint32_t wanted = probes->scenario->probe_keys;

	read_workload(probes);
	probes->key_count = probes->next_key = workload_key_count(world);
	probes->sample_most = wanted < probes->key_count ? wanted : probes->key_count;
	probes->keys = world_take(world, probes->key_count * sizeof(*probes->keys));
	probes->sample = world_take(world, probes->sample_most * sizeof(*probes->sample));
	probes->write = best_type(probes, probes->mix, false);
	probes->vacuous = may_skip_writes(probes) ? probes->mix : 0;
	read_history(probes);
	complete_sample(probes);
	assert(probes->sample_count > 0);
	/* The final reads may have used a type that the mix lacks. */
	probes->read = best_type(probes, probes->mix | probes->served, true);
	if (probes->write == NO_OPERATION && !has_key(probes, probes->read))
		probes->read = NO_OPERATION;
	/* A key that the final reads could not read has its own obligation. */
	probes->minimal |= probes->read != NO_OPERATION &&
			   probes->theatre->result->final_reads.unread;
}

void run_probes(struct theatre *theatre, bool settled)
{
	const struct scenario *scenario = theatre->scenario;
	struct world *world = theatre->world;
	struct probes probes = {.theatre = theatre,
				.world = world,
				.scenario = scenario,
				.operations = asked_group(scenario)->app->operations,
				.recorded = scenario->traits.recorded ? scenario_workload(scenario)
								      : NULL,
				.events_most = world->events + scenario->max_events / 2,
				.server = NO_PROCESS,
				.settled = settled};

	if (!scenario->workload.clients)
		return;
	const bool can_probe = scenario->probe_keys && !workload_open(world) && is_due(&probes);

	/* Skipped probes note none of their obligations, so a stated `strict` needs this one. */
	if (scenario->states_strict)
		obligations_note(&theatre->result->obligations, OBLIGATION_PROBES_RUN, "",
				 can_probe, !can_probe);
	if (!can_probe)
		return;
	/* A scenario that expects only safety may make its cluster too slow to serve. */
	if (scenario->safety_only && !scenario->states_strict &&
	    !expects(scenario, EXPECT_LINEARIZABLE) && !expects(scenario, EXPECT_CONSISTENT)) {
		struct obligations *obligations = &theatre->result->obligations;

		obligations->waived |= OBLIGATION_BIT(OBLIGATION_OPERATION_SUCCEEDS) |
				       OBLIGATION_BIT(OBLIGATION_TRANSACTION_COMMITS);
		obligations->lenient |= OBLIGATION_BIT(OBLIGATION_PROBES_SUCCEED);
	}
	plan(&probes);
	monitor_publish(world, &(struct monitor_event){.kind = ON_PROBING, .node = NO_PROCESS});
	/* The checkers of sets, counters and logs assume that nothing follows the final reads. */
	if (probes.recorded && probes.recorded->final && !probes.recorded->servers_only)
		final_reads_end_history(world);
	for (uint32_t i = 0; i < probes.sample_count && !probes.minimal; i++)
		if (probes.keys[probes.sample[i]].written)
			probes.successes++;
		else
			probe_keys(&probes, probes.sample[i], probes.sample[i]);
	for (uint32_t left = probes.mix; left; left &= left - 1)
		probe_type(&probes, lowest_bit(left));
	if (probes.has_pairs && !(scenario->waived >> OBLIGATION_TRANSACTION_COMMITS & 1))
		probe_pairs(&probes);
	if (scenario->safety_only && probes.mix && !probes.minimal)
		probe_servers(&probes,
			      probes.write == NO_OPERATION ? lowest_bit(probes.mix) : probes.write);
	obligations_note(&theatre->result->obligations, OBLIGATION_PROBES_SUCCEED, "",
			 probes.missed || probes.reported ? 0 : probes.successes, probes.missed);
	theatre->probe_failed = probes.missed || probes.reported;
	if (settled && !theatre->probe_failed && is_due(&probes))
		run_test_shedding(theatre);
}

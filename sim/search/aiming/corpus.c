/*
 * The corpus: for each point, how frequent it is, and some runs that have reached it. An aimed run
 * picks a point, preferably a rare one, and varies the configuration of one of these runs.
 */
#include "sim/search/aiming/internal.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"

/* Probabilities in percent. */
enum {
	AT_SITE = 10,           /* A run aims stalls at a site. */
	AT_SITE_ONLY = 20,      /* The same if the frame has no other points. */
	AT_RECOVERY = 10,       /* After the survey, a run aims at the recovery of a server. */
	TOURS = 5,              /* Otherwise it may be a tour of the server's rare file changes. */
	AIMED = 50,             /* Any other run is aimed. */
	AT_STORAGE = 30,        /* It considers only disk writes and file operations. */
	REPLAYS_RARE = 70,      /* It replays its parent, if few runs have reached the point. */
	REPLAYS_OTHER = 20,     /* The same for another point. */
	RESAMPLES_CLUSTER = 5,  /* Otherwise it samples the outline anew, and the cluster. */
	RESAMPLES_OTHER = 20,   /* The same for each later stage. */
	CALM = 35,              /* At a common point of storage, it has only aimed faults. */
	INHERITS_TARGET = 50,   /* It keeps one target of its parent. */
	TARGETS_ITS_POINT = 90, /* It aims a fault at the point that selected the parent. */
	TARGETS_ANOTHER = 50,
};

enum { INHERITED_MAX = 3 }; /* The most targets that a replay takes from its parent. */

enum point_class { CLASS_EVENTS, CLASS_STORAGE, CLASS_SITES };

struct pcg32 corpus_random(const struct aiming *aiming, uint64_t run, uint64_t point)
{
	return choice_pcg(&(struct choices){.seed = aiming->seed + run / aiming->frame_count},
			  point ^ choice_address(CHOICE_WORLD, 2, 0, 0,
						 (uint32_t)(run % aiming->frame_count)));
}

static bool chance(struct pcg32 *pcg, unsigned percent)
{
	return pcg32_below(pcg, 100) < percent;
}

static struct corpus_entry *entry_of(struct corpus *corpus, uint64_t point)
{
	struct corpus_entry *entry;
	size_t at = aiming_position(corpus->entries, corpus->count, sizeof(*entry), point);

	if (at < corpus->count && corpus->entries[at].point == point)
		return &corpus->entries[at];
	corpus->entries = array_reserve(corpus->entries, corpus->count, 1, sizeof(*entry));
	entry = &corpus->entries[at];
	memmove(entry + 1, entry, (corpus->count++ - at) * sizeof(*entry));
	*entry = (struct corpus_entry){.point = point};
	return entry;
}

/* A point that never recurs, such as a log line with a random name, must lose its appeal. A point
 * of the survey may have no entry, and must not get one without a parent. */
static void count_aim(struct corpus *corpus, uint64_t point)
{
	size_t at = aiming_position(corpus->entries, corpus->count, sizeof(*corpus->entries),
				    point);

	if (at < corpus->count && corpus->entries[at].point == point)
		corpus->entries[at].frequency += 2;
}

static void offer_parent(struct corpus_entry *entry, struct parent parent)
{
	struct parent *worst = &entry->parents[0];

	if (entry->parent_count < PARENTS_MAX) {
		entry->parents[entry->parent_count++] = parent;
		return;
	}
	for (unsigned i = 1; i < PARENTS_MAX; i++)
		if (entry->parents[i].priority > worst->priority)
			worst = &entry->parents[i];
	if (parent.priority < worst->priority)
		*worst = parent;
}

/* Returns the number of the profile's points that are of the same kind as `visit`, and occur as
 * often and at about the same times. Such points, like the lines of a banner, mark one moment. */
static unsigned count_simultaneous(const struct aiming *aiming,
				   const struct aiming_profile *profile,
				   const struct aiming_visit *visit)
{
	enum { NEAR = UINT16_MAX / 256 };
	const char *text = aiming_find_point(aiming, visit->point)->text;
	unsigned count = 0;

	for (const struct aiming_visit *other = profile->visits;
	     other < profile->visits + profile->count; other++)
		count += other->count == visit->count && abs(other->first - visit->first) <= NEAR &&
			 abs(other->last - visit->last) <= NEAR &&
			 !strncmp(aiming_find_point(aiming, other->point)->text, text,
				  strcspn(text, " "));
	assert(count > 0);
	return count;
}

/* Most windows lie between two critical sections, but most sites are stores. */
static unsigned site_weight(const char *point)
{
	return !aim_is_site(point)                                  ? 0
	       : strstr(point, "@lock") || strstr(point, "@unlock") ? 64
								    : 1;
}

/* Stalls make a run expensive, so aims at other points should not inherit them. */
static bool offers_only_sites(const struct aiming *aiming, const struct scenario *frame,
			      const struct learning_run *learning)
{
	for (unsigned i = 0; i < learning->profile.count; i++)
		if (aim_is_site(aiming_find_point(aiming, learning->profile.visits[i].point)->text))
			return true;
	return frame->traits.fixed_environment ||
	       (learning->aim.target_count && aim_is_site(learning->aim.targets[0].point));
}

/* The parents are a weighted random sample (priority sampling: Duffield, Lund and Thorup, JACM
 * 2007). A run's weight is the number of its visits per event, within limits. */
void corpus_add(struct aiming *aiming, uint64_t run, size_t index)
{
	enum { FIXED_COST = 1000, COST_MAX = 1 << 24, USEFUL_VISITS = 16 };
	struct corpus *corpus = &aiming->corpora[run % aiming->frame_count];
	const struct learning_run *learning = &aiming->learning[index];
	const struct aiming_profile *profile = &learning->profile;
	uint64_t cost = FIXED_COST + (profile->events < COST_MAX ? profile->events : COST_MAX);
	const struct scenario *frame = aiming->frames[run % aiming->frame_count];
	const bool sites = offers_only_sites(aiming, frame, learning);
	const bool is_special = learning->aim.at_boot || learning->aim.is_tour;

	if (!aim_applies(frame))
		return;
	for (unsigned i = 0; i < profile->count; i++) {
		const struct aiming_visit *visit = &profile->visits[i];
		const char *text = aiming_find_point(aiming, visit->point)->text;

		if (aim_is_recovery(text) && survey_applies(frame))
			survey_add_visit(&corpus->recoveries, &corpus->recovery_count, visit);
		if (survey_applies(frame) && !learning->aim.at_boot &&
		    survey_is_rare_change(aiming, profile, visit))
			survey_add_visit(&corpus->changes, &corpus->change_count, visit);
		if (survey_applies(frame) && !learning->aim.at_boot &&
		    survey_is_commit(aiming, visit))
			survey_add_visit(&corpus->commits, &corpus->commit_count, visit);
		/* The seeds of a brief run or a tour alone give a usual run, so it is no parent. A
		 * point of recovery needs no parent, because any restart may reach it. */
		if (is_special || aim_is_recovery(text))
			continue;
		if (aiming->surveys && run < SURVEY_RUNS && !aim_is_site(text))
			survey_add_visit(&corpus->survey_points, &corpus->survey_count, visit);
		if (aim_is_site(text) != sites)
			continue;
		struct corpus_entry *entry = entry_of(corpus, visit->point);
		struct pcg32 pcg = corpus_random(aiming, run, visit->point);
		uint64_t visits = visit->count < USEFUL_VISITS ? visit->count : USEFUL_VISITS;

		entry->storage = aim_is_storage_point(text);
		corpus->site_count += sites && !entry->site_weight;
		entry->site_weight = site_weight(text);
		entry->frequency += (uint64_t)(1 + log2_of(visit->count)) *
				    (sites ? 1 : count_simultaneous(aiming, profile, visit));
		offer_parent(entry, (struct parent){pcg32_next(&pcg) * cost / visits, index});
	}
	for (unsigned i = 0; i < learning->aim.target_count && !is_special; i++)
		count_aim(corpus, aiming_point_id(aiming, run, learning->aim.targets[i].point));
}

/* Only some runs watch a given site, so a low frequency says less there. */
static uint64_t rarity(const struct corpus_entry *entry)
{
	return 1 + (UINT64_C(1) << 32) / (entry->frequency + (entry->site_weight ? 8 : 2));
}

static uint64_t weight_of(const struct corpus_entry *entry, enum point_class class)
{
	if (class == CLASS_STORAGE)
		return entry->storage;
	return rarity(entry) * (class == CLASS_SITES ? entry->site_weight : !entry->site_weight);
}

static uint64_t total_weight(const struct corpus *corpus, enum point_class class)
{
	uint64_t total = 0;

	for (size_t i = 0; i < corpus->count; i++)
		total += weight_of(&corpus->entries[i], class);
	return total;
}

/* Returns a point with a probability that is proportional to its rarity. In their own class, points
 * of storage are equally likely: error messages would crowd them out, and a call that each boot
 * makes may be rare at other times. */
static const struct corpus_entry *choose_point(const struct corpus *corpus, enum point_class class,
					       struct pcg32 *pcg)
{
	const uint64_t total = total_weight(corpus, class);
	const struct corpus_entry *entry = corpus->entries;

	assert(total > 0);
	for (uint64_t left = pcg32_next64(pcg) % total; left >= weight_of(entry, class); entry++)
		left -= weight_of(entry, class);
	return entry;
}

/* The same among the points of one profile, which must have some. */
static const struct aiming_visit *choose_visit(const struct aiming *aiming, struct corpus *corpus,
					       const struct aiming_profile *profile,
					       struct pcg32 *pcg)
{
	const struct aiming_visit *chosen = NULL;
	uint64_t total = 0;

	for (unsigned i = 0; i < profile->count; i++) {
		if (aim_is_recovery(aiming_find_point(aiming, profile->visits[i].point)->text))
			continue;
		uint64_t weight = rarity(entry_of(corpus, profile->visits[i].point));

		total += weight;
		if (pcg32_next64(pcg) % total < weight)
			chosen = &profile->visits[i];
	}
	assert(chosen);
	return chosen;
}

static const struct aiming_visit *visit_of(const struct aiming_profile *profile, uint64_t point)
{
	const struct aiming_visit *visit = profile->visits;

	while (visit->point != point)
		visit++;
	assert(visit < profile->visits + profile->count);
	return visit;
}

static void add_target(const struct aiming *aiming, const struct aiming_visit *visit,
		       struct pcg32 *pcg, struct aim *aim)
{
	assert(aim->target_count < AIM_TARGETS_MAX);
	aim->targets[aim->target_count++] = (struct aim_target){
		aiming_find_point(aiming, visit->point)->text, pcg32_next64(pcg), visit->count,
		visit->first, visit->last};
}

static const struct learning_run *choose_parent(const struct aiming *aiming,
						const struct corpus_entry *entry, struct pcg32 *pcg)
{
	assert(entry->parent_count > 0);
	return &aiming->learning[entry->parents[pcg32_below(pcg, entry->parent_count)].run];
}

/* A rare site needs a replay of its parent. Any other site gets all the stalls of a run. */
static void aim_at_site(const struct aiming *aiming, const struct corpus *corpus, struct pcg32 *pcg,
			struct aim *aim)
{
	enum { RARE_VISITS = 3 };
	const struct corpus_entry *entry = choose_point(corpus, CLASS_SITES, pcg);
	const struct learning_run *parent = choose_parent(aiming, entry, pcg);
	const struct aiming_visit *visit = visit_of(&parent->profile, entry->point);

	memcpy(aim->seeds, parent->aim.seeds, sizeof(aim->seeds));
	aim->calm = visit->count > RARE_VISITS;
	if (!aim->calm)
		aim->run_seed = parent->aim.run_seed;
	add_target(aiming, visit, pcg, aim);
}

/* A recovery has few calls, so a run takes several. */
static void aim_at_recovery(const struct aiming *aiming, const struct corpus *corpus,
			    struct pcg32 *pcg, struct aim *aim)
{
	enum { TARGETS = 3, ATTEMPTS = 12 };

	assert(corpus->recovery_count > 0);
	for (unsigned i = 0; aim->target_count < TARGETS && i < ATTEMPTS; i++) {
		const struct aiming_visit *visit =
			&corpus->recoveries[pcg32_below(pcg, (uint32_t)corpus->recovery_count)]
				 .visit;
		const char *point = aiming_find_point(aiming, visit->point)->text;
		bool skips = false;

		for (unsigned other = 0; other < aim->target_count; other++)
			skips |= !strcmp(aim->targets[other].point, point);
		if (!skips)
			add_target(aiming, visit, pcg, aim);
	}
}

/* Successive tours take successive points. A second stop interrupts one of the recoveries. */
static void aim_tour(const struct aiming *aiming, const struct corpus *corpus, uint64_t tour,
		     struct pcg32 *pcg, struct aim *aim)
{
	const unsigned interrupted = pcg32_below(pcg, 2 * TOUR_STOPS);
	const bool has_many = corpus->change_count >= TOURED_CHANGES_MIN;
	const struct survey_point *stops = has_many ? corpus->changes : corpus->commits;
	const size_t count = has_many ? corpus->change_count : corpus->commit_count;

	assert(count > 0);
	aim->is_tour = true;
	for (unsigned i = 0; i < TOUR_STOPS; i++) {
		const size_t next = (aiming->seed + tour * TOUR_STOPS + i) % count;

		add_target(aiming, &stops[next].visit, pcg, aim);
		if (i != interrupted || !corpus->recovery_count)
			continue;
		const uint32_t second = pcg32_below(pcg, (uint32_t)corpus->recovery_count);

		add_target(aiming, &corpus->recoveries[second].visit, pcg, aim);
	}
}

bool corpus_choose_aim(const struct aiming *aiming, uint64_t run, struct aim *aim)
{
	struct corpus *corpus = &aiming->corpora[run % aiming->frame_count];
	struct pcg32 pcg = corpus_random(aiming, run, 0);
	const uint64_t seed = aiming->seed + run / aiming->frame_count;

	assert(run >= aiming->round.first && run < aiming->round.end);
	*aim = (struct aim){.run_seed = seed, .own_seed = seed};
	for (unsigned stage = 0; stage < SAMPLE_STAGES; stage++)
		aim->seeds[stage] = aim->run_seed;
	if (run < SURVEY_RUNS && aiming->survey[run].target.count) {
		aim->at_boot = aiming->survey[run].at_boot;
		aim->full_wait = aiming->survey[run].full_wait;
		add_target(aiming, &aiming->survey[run].target, &pcg, aim);
		return true;
	}
	if (run < SURVEY_RUNS ? aiming->survey[run].at_recovery
			      : corpus->recovery_count && chance(&pcg, AT_RECOVERY)) {
		aim_at_recovery(aiming, corpus, &pcg, aim);
		return true;
	}
	if (run < SURVEY_RUNS ? aiming->survey[run].tour
			      : corpus->change_count >= TOURED_CHANGES_MIN && chance(&pcg, TOURS)) {
		aim_tour(aiming, corpus,
			 run < SURVEY_RUNS ? aiming->survey[run].tour : pcg32_next(&pcg), &pcg,
			 aim);
		return true;
	}
	if (run < SLOW_ROUND_RUNS)
		return false;
	const bool has_events = corpus->count > corpus->site_count;

	if (corpus->site_count && chance(&pcg, has_events ? AT_SITE : AT_SITE_ONLY)) {
		aim_at_site(aiming, corpus, &pcg, aim);
		return true;
	}
	if (!has_events || !chance(&pcg, AIMED))
		return false;
	const bool storage = chance(&pcg, AT_STORAGE) && total_weight(corpus, CLASS_STORAGE);
	const struct corpus_entry *entry = choose_point(
		corpus, storage ? CLASS_STORAGE : CLASS_EVENTS, &pcg);
	const struct learning_run *parent = choose_parent(aiming, entry, &pcg);

	/* With the parent's seeds and faults, the run is likely to reach the point again. */
	if (parent->aim.target_count <= INHERITED_MAX &&
	    aim_adds_faults(aiming->frames[run % aiming->frame_count]) &&
	    chance(&pcg, entry->parent_count < PARENTS_MAX ? REPLAYS_RARE : REPLAYS_OTHER)) {
		*aim = parent->aim;
		aim->own_seed = seed;
		aim->full_wait = false;
		add_target(aiming, visit_of(&parent->profile, entry->point), &pcg, aim);
		return true;
	}
	for (unsigned stage = 0; stage < SAMPLE_STAGES; stage++)
		if (!chance(&pcg, stage <= STAGE_CLUSTER ? RESAMPLES_CLUSTER : RESAMPLES_OTHER))
			aim->seeds[stage] = parent->aim.seeds[stage];
	aim->calm = entry->storage && entry->parent_count == PARENTS_MAX && chance(&pcg, CALM);
	/* The parent may have needed an aimed fault to reach the point. */
	if (parent->aim.target_count && chance(&pcg, INHERITS_TARGET))
		aim->targets[aim->target_count++] =
			parent->aim.targets[pcg32_below(&pcg, parent->aim.target_count)];
	if (chance(&pcg, TARGETS_ITS_POINT))
		add_target(aiming, visit_of(&parent->profile, entry->point), &pcg, aim);
	if (chance(&pcg, TARGETS_ANOTHER))
		add_target(aiming, choose_visit(aiming, corpus, &parent->profile, &pcg), &pcg, aim);
	return true;
}

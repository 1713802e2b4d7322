/*
 * See sampling.h. A site rests after each hit, so that hot and rare sites get similar numbers of
 * faults, and traps stay few. After its first hits it returns at once, which tells the census
 * whether it is rare. Each round wakes one random site of those that were hit, and its next hit
 * matches. A new site may match at once, but not in the first rounds: those would favour the start
 * of the main loop. A dependency such as gRPC has most of a Go program's sites, so every second
 * round chooses among the program's own.
 *
 * After the first trigger with `@rare`, a site keeps returning until it has several hits in quick
 * succession. The remaining sites run only at events such as a new connection. Those
 * just before a change of role match most often.
 */
#include "sim/supervisor/points/sampling.h"

#include <assert.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/server_config/names.h"
#include "sim/world/core/pcg.h"

enum { FIRST_HITS = 4, FIRST_HIT_ODDS = 8, WARMUP_ROUNDS = 4, STREAM = 0x73697465 };
enum { RARE_ODDS = 64, NEAR_ROLE_ODDS = 4, STARTUP_TIMEOUTS = 2 };
enum { HITS_BEFORE_ROLE = 4, ADDRESS_HASHES = 8191 };

/* About this many sites of a file take part at most. */
static const uint32_t sites_max[SITE_KINDS] = {
	[SITE_LOCK] = 2048, [SITE_UNLOCK] = 2048, [SITE_ATOMIC] = 256, [SITE_STORE] = 256};

static struct sampler {
	struct pcg32 random;
	uint64_t round, round_count;
	int64_t timeout; /* The key `server.timeout`. */
	bool tracks_rare;
	unsigned role, rare_hits;
	uint16_t recent[HITS_BEFORE_ROLE]; /* A ring of the hashes of the latest rare hits. */
	struct site_list {
		struct breakpoint **sites;
		size_t count;
	} returning, reached, reached_own;
} samplers[NET_NODES_MAX];
static bool near_role[ADDRESS_HASHES]; /* By the hash of a site, for all nodes of the run. */

static void push(struct site_list *list, struct breakpoint *breakpoint)
{
	list->sites = array_reserve(list->sites, list->count, 1, sizeof(*list->sites));
	list->sites[list->count++] = breakpoint;
}

void sampling_reset(const struct supervised_node *node)
{
	struct sampler *sampler = &samplers[node->number];

	*sampler = (struct sampler){.random = pcg32_seeded(node->boot.seed, STREAM),
				    .timeout = json_get_integer(node->settings, "timeout"),
				    .returning.sites = sampler->returning.sites,
				    .reached.sites = sampler->reached.sites,
				    .reached_own.sites = sampler->reached_own.sites};
}

void sampling_end_run(void)
{
	memset(near_role, 0, sizeof(near_role));
}

static void add_file(struct sampler *sampler, struct code_file *file, unsigned kinds)
{
	const struct code_site *sites = file->code->sites;
	uint32_t totals[SITE_KINDS] = {0};

	file->sampled_kinds |= kinds;
	for (size_t i = 0; i < file->code->site_count; i++)
		totals[sites[i].kind] += !sites[i].in_allocator;
	for (size_t i = 0; i < file->code->site_count; i++)
		if (kinds >> sites[i].kind & 1 && !sites[i].in_allocator &&
		    pcg32_below(&sampler->random, totals[sites[i].kind]) < sites_max[sites[i].kind])
			push(&sampler->returning, breakpoint_of(file, &sites[i]));
}

void sampling_advance(const struct supervised_node *node, struct code_file *files, unsigned kinds,
		      uint64_t round, int64_t since)
{
	struct sampler *sampler = &samplers[node->number];
	const bool prefers_own = sampler->round_count % 2 && sampler->reached_own.count;
	const struct site_list *reached = prefers_own ? &sampler->reached_own : &sampler->reached;

	sampler->tracks_rare |= (kinds & SAMPLING_RARE) != 0;
	for (struct code_file *file = files; file; file = file->next)
		if (kinds & ~file->sampled_kinds)
			add_file(sampler, file, kinds & ~file->sampled_kinds);
	if (round != sampler->round && reached->count && kinds & SAMPLING_ANY) {
		struct breakpoint *chosen =
			reached->sites[pcg32_below(&sampler->random, (uint32_t)reached->count)];

		chosen->hits = FIRST_HITS;
		push(&sampler->returning, chosen);
	}
	sampler->round_count += round != sampler->round;
	sampler->round = round;
	while (sampler->returning.count) {
		struct breakpoint *breakpoint =
			sampler->returning.sites[--sampler->returning.count];

		breakpoint->sampled = true;
		breakpoint->sampled_since = since;
		breakpoint_arm(node->machine, breakpoint);
	}
}

bool sampling_tracks_rare(const struct supervised_node *node)
{
	return samplers[node->number].tracks_rare;
}

static bool rare_hit_matches(struct sampler *sampler, unsigned role, const struct code_site *site)
{
	const uint16_t hash = (uint16_t)(site->address % ADDRESS_HASHES);

	if (sampler->rare_hits && role != sampler->role)
		for (unsigned i = 0; i < HITS_BEFORE_ROLE; i++)
			near_role[sampler->recent[i]] = true;
	sampler->role = role;
	sampler->recent[sampler->rare_hits++ % HITS_BEFORE_ROLE] = hash;
	return !pcg32_below(&sampler->random, near_role[hash] ? NEAR_ROLE_ODDS : RARE_ODDS);
}

struct sampled_hit sampling_hit(const struct supervised_node *node, struct breakpoint *breakpoint)
{
	struct sampler *sampler = &samplers[node->number];
	const bool rare = sampler->tracks_rare &&
			  node->now - breakpoint->sampled_since >= sampler->timeout;
	/* Soon after a node becomes ready, its sites do not count as points. */
	struct sampled_hit hit = {.at_startup = node->now - node->ready_since <
						STARTUP_TIMEOUTS * sampler->timeout};

	assert(breakpoint->sampled);
	breakpoint->sampled = false;
	if (!breakpoint->hits++) {
		push(&sampler->reached, breakpoint);
		if (!breakpoint->code->functions[breakpoint->site->function].is_dependency)
			push(&sampler->reached_own, breakpoint);
	}
	if (breakpoint->hits > FIRST_HITS ||
	    (breakpoint->hits == 1 && sampler->round_count > WARMUP_ROUNDS &&
	     !pcg32_below(&sampler->random, FIRST_HIT_ODDS)))
		hit.matches = SAMPLING_ANY;
	if (rare && breakpoint->hits <= FIRST_HITS) {
		breakpoint->hits = 1;
		if (rare_hit_matches(sampler, node->role, breakpoint->site))
			hit.matches |= SAMPLING_RARE;
	}
	if (breakpoint->hits < FIRST_HITS)
		push(&sampler->returning, breakpoint);
	return hit;
}

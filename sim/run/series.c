/* The time series of process states, for plots and metrics. See series.h. */
#include "sim/run/series.h"

#include "sim/world/world.h"

nanoseconds series_bucket_width(nanoseconds duration)
{
	enum { BUCKETS_WANTED = 200, MILLISECOND = 1000000 };
	static const nanoseconds steps[] = {1, 2, 5};

	for (nanoseconds power = MILLISECOND;; power *= 10)
		for (unsigned i = 0; i < 3; i++)
			if (steps[i] * power * BUCKETS_WANTED >= duration)
				return steps[i] * power;
}

bool series_linked(struct world *world, endpoint_t a, endpoint_t b)
{
	return !world_link(world, a, b)->cuts && !world_link(world, b, a)->cuts;
}

static uint64_t unlinked_processes(struct world *world, process_id id)
{
	uint64_t unlinked = 0;

	for (unsigned other = 0; other < world->process_count; other++)
		if (other != id && !series_linked(world, id, (endpoint_t)other))
			unlinked |= (uint64_t)1 << other;
	return unlinked;
}

bool series_suffices(const struct world *world, group_id group, uint64_t set)
{
	unsigned fewest = world->groups[group].fewest_serving;
	uint64_t members = set & world_members(world, group);

	if (world_can_decide(world, group, members))
		return true;
	if (!fewest || count_bits(members) < fewest)
		return false;
	for (uint64_t left = world->groups[group].asks; left; left &= left - 1) {
		group_id asked = (group_id)lowest_bit(left);

		if (!world_can_decide(world, asked, set & world_members(world, asked)))
			return false;
	}
	return true;
}

/* Links seldom change, so most records copy these fields from the previous record. */
static void sample_links(struct world *world, struct series_record *record)
{
	struct client_set clients = {{0}};
	size_t size = records_size(world, RECORDS_CLIENT_SETS);

	record->unlinked = unlinked_processes(world, record->process);
	record->cut = !series_suffices(world, world_process(world, record->process)->group,
				       ~record->unlinked);
	for (unsigned i = 0; i < world->client_count; i++)
		if (series_linked(world, record->process, (endpoint_t)(CLIENT_FIRST + i)))
			clients.set[i / 64] |= (uint64_t)1 << i % 64;
	if (record->clients < size &&
	    !memcmp(series_clients(world, record), &clients, sizeof(clients)))
		return;
	record->clients = (uint32_t)size;
	memcpy(records_append(world, RECORDS_CLIENT_SETS, sizeof(clients)), &clients,
	       sizeof(clients));
}

static bool same_links(const struct series_record *a, const struct series_record *b)
{
	return a->cut == b->cut && a->clients == b->clients && a->unlinked == b->unlinked;
}

static uint64_t inspect_nothing(const struct env *env, const void *state)
{
	(void)env, (void)state;
	return 0;
}

static void set_probe(struct series *series, const struct process *process)
{
	const struct inspector *term = series->term[process->group];
	const struct inspector *role = series->role[process->group];

	series->probes[process->id] = (struct series_probe){
		.term = term ? term->get : inspect_nothing,
		.role = role ? role->get : inspect_nothing,
		.last_term = series->last[process->id].term,
		.last_role = series->last[process->id].role};
}

static void sample_process(struct series *series, struct world *world, process_id id,
			   bool links_changed)
{
	const struct process *process = world_process(world, id);
	struct series_record *last = &series->last[id];
	bool recorded = series->recorded >> id & 1;

	/* The current event is changing the status. The next sample has this event's time. */
	if (recorded && last->status != process->status && !(series->status_changed >> id & 1) &&
	    series->sampled_at != world->now)
		return;
	uint64_t term = world_inspect_by(world, id, series->term[process->group], 0);
	uint8_t role = (uint8_t)world_inspect_by(world, id, series->role[process->group], 0);
	bool same = recorded && last->term == term && last->role == role &&
		    last->status == process->status;

	if (likely(same && !links_changed))
		return;
	struct series_record record = *last;

	record.time = series->sampled_at;
	record.term = term;
	record.process = id;
	record.status = process->status;
	record.role = role;
	if (links_changed)
		sample_links(world, &record);
	if (same && same_links(last, &record))
		return;
	*last = record;
	set_probe(series, process);
	series->changed = true;
	series->recorded |= (uint64_t)1 << id;
	series->steady &= ~((uint64_t)1 << id);
	if (record.status == UP && !world->setup->foreign && !world->setup->closely)
		series->steady |= (uint64_t)1 << id;
	memcpy(records_append(world, RECORDS_SERIES, sizeof(record)), &record, sizeof(record));
}

static always_inline void end_sample(struct series *series, struct world *world)
{
	world->touched = series->status_changed = 0;
	series->sampled_event = world->events;
	series->sampled_at = world->now;
}

static never_inline void record_changes(struct series *series, struct world *world)
{
	bool links_changed = series->cuts_seen != world->cut_changes;
	uint64_t left = links_changed ? first_bits(world->process_count) : world->touched;

	series->changed = false;
	series->cuts_seen = world->cut_changes;
	for (; left; left &= left - 1)
		sample_process(series, world, (process_id)lowest_bit(left), links_changed);
	if (series->changed)
		failover_update(&series->failover, series->sampled_at, series->sampled_event);
	end_sample(series, world);
}

/* The usual event has run one node, and has left its role and term unchanged. */
static never_inline void sample_one(struct series *series, struct world *world, size_t id)
{
	const struct process *process = &world->processes[id];
	const struct series_probe *probe = &series->probes[id];

	if (likely(process->status == UP &&
		   probe->term(&process->env, process->state) == probe->last_term &&
		   (uint8_t)probe->role(&process->env, process->state) == probe->last_role))
		end_sample(series, world);
	else
		record_changes(series, world);
}

link_inline void series_sample(struct series *series, struct world *world)
{
	const uint64_t touched = world->touched;

	if (unlikely(series->cuts_seen != world->cut_changes ||
		     touched & ((touched - 1) | ~series->steady)))
		record_changes(series, world);
	else if (touched)
		sample_one(series, world, lowest_bit(touched));
	else
		end_sample(series, world);
}

void series_begin(struct series *series, struct world *world, nanoseconds warmup,
		  struct failover *failover)
{
	*series = (struct series){.cuts_seen = UINT32_MAX};
	failover_begin(&series->failover, world, series->last, warmup, failover);
	for (unsigned i = 0; i < world->group_count; i++) {
		series->term[i] = find_inspector(world->groups[i].protocol, "term");
		series->role[i] = find_inspector(world->groups[i].protocol, "role");
	}
}

/*
 * Passes faults to the supervisor, and records the files that they have affected.
 *
 * The random values depend on the node and the time alone, so that a sampled fault and its
 * scheduled copy have the same effect.
 */
#include "sim/faults/servers.h"

#include "sim/base/cut.h"
#include "sim/faults/internal.h"
#include "sim/faults/watches.h"
#include "sim/world/operator.h"

const char *const damage_names[] = {
	[DAMAGE_FLIP] = "flip", [DAMAGE_ZERO] = "zero", [DAMAGE_TRUNCATE] = "truncate", NULL};

struct file_effect {
	uint64_t nodes;              /* Those that `text` describes. */
	struct file_selection files; /* Of the latest node. */
	char text[FAULT_TEXT_MAX];
};

static uint32_t sample(struct world *world, process_id id, enum file_key key, uint32_t bound)
{
	enum { PLACE = 1 }; /* The simulated disk uses place 0. */

	return choose_below(
		&world->choices,
		choice_address(CHOICE_ROT, id, PLACE, key, (uint32_t)(world->now / 1000)), bound);
}

static void sample_damage(struct world *world, process_id id, struct file_selection *files)
{
	enum { POSITIONS = 1000000 };
	static const uint32_t damages[] = {DAMAGE_FLIP, DAMAGE_FLIP, DAMAGE_ZERO, DAMAGE_TRUNCATE};
	uint32_t damage = damages[sample(world, id, FILE_DAMAGE, 4)];
	uint32_t bit = sample(world, id, FILE_BIT, 8);
	probability_t position = sample(world, id, FILE_POSITION, POSITIONS) * PROBABILITY_ONE;

	if (!(files->given >> FILE_DAMAGE & 1))
		files->damage = files->given >> FILE_BIT & 1 ? DAMAGE_FLIP : damage;
	if (!(files->given >> FILE_BIT & 1))
		files->bit = bit;
	if (!(files->given >> FILE_POSITION & 1))
		files->position = (position + POSITIONS / 2) / POSITIONS;
}

static bool selects_by_growth(struct world *world, const struct fault_entry *entry, process_id id)
{
	enum { STEPS = 1 << 20 };
	const struct nemesis *nemesis = drawn_by(world, entry);

	return nemesis && nemesis->growing_files &&
	       sample(world, id, FILE_KEYS, STEPS) * (PROBABILITY_ONE / STEPS) <
		       nemesis->growing_files;
}

bool servers_inject(struct world *world, const struct endpoint_set *hit)
{
	struct fault_entry *entry = fault_entry_of(world, hit);
	bool damages = entry->fault->kind == FAULT_ROT;

	assert(entry->hit == hit);
	for (uint64_t left = hit->processes; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);
		struct file_selection files = entry->fault->files;
		struct server_fault request = {.fault = entry->fault,
					       .number = entry->number,
					       .ends = entry->state.state == FAULT_OVER,
					       .files = &files};

		if (!request.ends)
			request.seed = sample(world, id, FILE_PATTERN, UINT32_MAX);
		if (damages)
			sample_damage(world, id, &files);
		request.by_growth = damages && selects_by_growth(world, entry, id);
		world_operate(world, id, world_traits(world, id)->inject, &request);
		if (!damages || !entry->on_files || !(entry->on_files->nodes >> id & 1))
			continue;
		world_disk_note_damaged_file(world, id);
		memcpy(files.pattern, entry->on_files->files.pattern, sizeof(files.pattern));
		entry->on_files->files = files;
	}
	return damages ? entry->on_files != NULL : hit->processes != 0;
}

bool begin_stall(struct world *world, const struct fault *fault, const struct endpoint_set *hit)
{
	const struct fault_entry *entry = fault_entry_of(world, hit);

	assert(fault->kind == FAULT_STALL);
	return watches_hold(world, entry->point.node) && servers_inject(world, hit) &&
	       entry->on_files;
}

void faults_describe_meanwhile(struct world *world, unsigned number, char text[FAULT_TEXT_MAX])
{
	const struct fault_entry *entry = fault_entry(world, number);
	unsigned invoked = 0, completed = 0;
	size_t used = strlen(text);
	char name[8], leader[32] = "";

	if (entry->fault->kind != FAULT_STALL || entry->state.state != FAULT_OVER ||
	    used + sizeof(leader) > FAULT_TEXT_MAX)
		return;
	for (size_t i = entry->record;
	     i < history_count(world) && history_at(world, i)->time < entry->state.ended; i++) {
		invoked += history_at(world, i)->type == HISTORY_INVOKE;
		completed += history_at(world, i)->type == HISTORY_OK;
	}
	if (entry->elected)
		snprintf(leader, sizeof(leader), "%s became leader, ",
			 endpoint_name((endpoint_t)(entry->elected - 1), name));
	cut_format(text + used, FAULT_TEXT_MAX - used,
		   "; meanwhile %sclients invoked %u operation%s and saw %u succeed", leader,
		   invoked, invoked == 1 ? "" : "s", completed);
}

/* Returns whether the path can be written as a pattern without a wildcard. */
static bool is_plain(const char *path)
{
	for (const char *at = path; *at; at++)
		if (*at < ' ' || *at > '~' || strchr("*?[\\", *at))
			return false;
	return strlen(path) <= FILE_PATTERN_MAX;
}

bool faults_has_hit(const struct world *world, uint64_t number, process_id node)
{
	const struct faults *faults = world->faults;
	/* A sampled fault has an entry before faults_count() includes it. */
	const ref_t *entry = pages_find(&world->arena, &faults->entries, number);

	return entry && *entry && set_has(&fault_entry(world, (unsigned)number)->state.hit, node);
}

void faults_affected_file(struct world *world, unsigned number, process_id node, const char *path,
			  const char *text)
{
	struct fault_entry *entry = fault_entry(world, number);
	char name[8];

	assert(faults_has_hit(world, number, node));
	if (!entry->on_files)
		entry->on_files = world_take(world, sizeof(*entry->on_files));
	struct file_effect *effect = entry->on_files;
	size_t used = strlen(effect->text);

	entry->had_effect = true;
	if (effect->nodes >> node & 1)
		return;
	effect->nodes |= (uint64_t)1 << node;
	snprintf(effect->files.pattern, sizeof(effect->files.pattern), "%s",
		 is_plain(path) ? path : "");
	if (count_bits(entry->hit[0].processes) == 1)
		cut_format(effect->text, sizeof(effect->text), "%s", text);
	else if (used + sizeof("; n64: ...") < sizeof(effect->text))
		cut_format(effect->text + used, sizeof(effect->text) - used, "%s%s: %s",
			   used ? "; " : "", endpoint_name(node, name), text);
}

const char *servers_describe(const struct fault_entry *entry)
{
	return entry->on_files ? entry->on_files->text : NULL;
}

/* A position keeps its meaning if minimization shortens the file, unlike an offset. */
void servers_pin_damage(const struct fault_entry *entry, struct fault *copy)
{
	const struct file_effect *effect = entry->on_files;

	if (copy->kind != FAULT_ROT || !effect || count_bits(entry->hit[0].processes) > 1 ||
	    !effect->files.pattern[0])
		return;
	copy->files = effect->files;
	copy->files.given |= 1U << FILE_PATTERN | 1U << FILE_DAMAGE;
	if (!(copy->files.given >> FILE_OFFSET & 1))
		copy->files.given |= 1U << FILE_POSITION;
	if (copy->files.damage == DAMAGE_FLIP)
		copy->files.given |= 1U << FILE_BIT;
}

/* Returns the nodes of a group that have damaged files, if its fault model lets them stop. */
static uint64_t may_stop(struct world *world, group_id group)
{
	const struct faults *faults = world->faults;
	uint64_t nodes = faults->damaged & world_members(world, group);

	if (world->groups[group].declared->survives.survives_detected_rot != FALLS_SILENT)
		return 0;
	for (uint64_t left = nodes; left; left &= left - 1)
		if (!world_process(world, (process_id)lowest_bit(left))->disk.damaged_files)
			nodes &= ~(left & -left);
	return nodes;
}

static bool can_spare(struct world *world, group_id group, uint64_t nodes)
{
	const struct protocol *declared = world->groups[group].declared;

	if (declared->needs_first_member && nodes >> world->groups[group].first & 1)
		return false;
	return !declared->survives.needs_everyone_back &&
	       count_bits(nodes & ~replacement_retired(world)) <= voters_spare(world, group);
}

uint64_t servers_excused(struct world *world)
{
	uint64_t excused = 0;

	for (group_id group = 0; group < world->group_count; group++) {
		uint64_t nodes = may_stop(world, group);

		if (!nodes || !can_spare(world, group, nodes))
			continue;
		process_id leader = world_leader(world, group);

		excused |= nodes & ~(leader == NO_PROCESS ? 0 : (uint64_t)1 << leader);
	}
	return excused;
}

static bool needs_damaged_node(struct world *world)
{
	for (group_id group = 0; group < world->group_count; group++) {
		uint64_t nodes = may_stop(world, group) & ~replacement_retired(world);
		unsigned count = count_bits(nodes);

		if (nodes && !can_spare(world, group, nodes) &&
		    (count == 1 || count <= voters_spare(world, group)))
			return true;
	}
	return false;
}

void faults_note_damage_met(struct world *world, process_id node)
{
	struct faults *faults = world->faults;

	faults->met_damage |= (uint64_t)1 << node;
}

void faults_note_ready(struct world *world, process_id node)
{
	struct faults *faults = world->faults;

	faults->been_ready |= (uint64_t)1 << node;
}

bool faults_any_active(const struct world *world)
{
	return faults_next_active(world, &(unsigned){0}) != NULL;
}

void faults_note_no_space(struct world *world, process_id node)
{
	for (unsigned i = 0; i < faults_count(world); i++) {
		struct fault_entry *entry = fault_entry(world, i);

		if (entry->fault->kind == FAULT_FULL_DISK && entry->state.state == FAULT_ACTIVE)
			entry->had_effect |= set_has(&entry->hit[0], node);
	}
}

bool servers_damage_is_unmet(const struct world *world, const struct fault_entry *entry)
{
	const struct faults *faults = world->faults;

	return entry->fault->kind == FAULT_ROT && world->setup->traits.visible_files &&
	       !(entry->hit[0].processes & faults->met_damage);
}

bool faults_damage_explains_outage(struct world *world)
{
	const struct faults *faults = world->faults;

	for (group_id group = 0; group < world->group_count; group++)
		if (may_stop(world, group) & faults->met_damage)
			return needs_damaged_node(world);
	return false;
}

uint64_t faults_restored_with_damage(struct world *world, group_id group)
{
	const struct faults *faults = world->faults;

	return may_stop(world, group) & faults->core & ~membership_outsiders(world);
}

bool faults_damage_has_stopped_cluster(struct world *world)
{
	for (group_id group = 0; group < world->group_count; group++) {
		uint64_t stopped = may_stop(world, group);

		for (uint64_t left = stopped; left; left &= left - 1)
			if (world_process(world, (process_id)lowest_bit(left))->status != SILENT)
				stopped &= ~(left & -left);
		if (stopped && !can_spare(world, group, stopped))
			return true;
	}
	return false;
}

/* The keys of a frame that the sampler must not change. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/sampler/internal.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/scenario/yaml/tree_edit.h"

/* A place is the offset of a member of struct scenario, or a number that option_place() gives. */
struct sampling {
	size_t count;
	/* The first places come from the protocol's `fuzz_scenarios`, and the others from the user.
	 * A place may be in both parts. */
	size_t declared;
	uint32_t fixed[];
};

static uint32_t option_place(unsigned group, unsigned option)
{
	return (group + 1) << 24 | option;
}
static_assert(sizeof(struct scenario) < 1 << 24, "offsets and options have distinct places");

static bool is_listed(const struct sampling *sampling, size_t first, size_t end, size_t place)
{
	for (size_t i = first; i < end; i++)
		if (sampling->fixed[i] == place)
			return true;
	return false;
}

static bool is_fixed(const struct sampling *sampling, size_t place)
{
	return is_listed(sampling, 0, sampling->count, place);
}

static bool is_fixed_by_user(const struct sampling *sampling, size_t place)
{
	return is_listed(sampling, sampling->declared, sampling->count, place);
}

bool sample_has_user_keys(const struct sample *sample)
{
	return sample->sampling->count > sample->sampling->declared;
}

bool sample_user_fixes(const struct sample *sample, const void *member)
{
	return is_fixed_by_user(sample->sampling,
				(size_t)((const char *)member - (const char *)&sample->scenario));
}

bool sample_user_fixes_option(const struct sample *sample, unsigned group, unsigned option)
{
	return is_fixed_by_user(sample->sampling, option_place(group, option));
}

bool sample_is_free(const struct sample *sample, const void *member)
{
	return !is_fixed(sample->sampling,
			 (size_t)((const char *)member - (const char *)&sample->scenario));
}

bool sampler_keeps(const struct scenario *frame, const void *member)
{
	return is_fixed(frame->sampling, (size_t)((const char *)member - (const char *)frame));
}

bool sample_option_is_free(const struct sample *sample, unsigned group, unsigned option)
{
	return !is_fixed(sample->sampling, option_place(group, option));
}

bool aim_adds_faults(const struct scenario *frame)
{
	return !frame->fault_count && !failures_enabled(&frame->failures) &&
	       !is_fixed(frame->sampling, offsetof(struct scenario, nemeses));
}

/* Together with others, a fault that leaves a node absent or damaged could exceed the fault model.
 */
static bool is_temporary(const struct fault *fault)
{
	const struct fault_kind *kind = &fault_kinds[fault->kind];

	if (kind->needs == NEEDS_WIPE || kind->needs == NEEDS_DETECTED_ROT)
		return false;
	return fault->lasts || (!kind->lasts && kind->needs != NEEDS_VOTERS);
}

bool sample_may_add_to_faults(const struct sample *sample)
{
	const struct scenario *base = sample->base;

	for (unsigned i = 0; i < base->fault_count; i++)
		if (!base->nemesis_count || !is_temporary(&base->faults[i]))
			return false;
	return true;
}

bool sample_keeps_nemeses(const struct sample *sample)
{
	return is_fixed(sample->sampling, offsetof(struct scenario, nemeses));
}

static void fix(struct scenario *frame, size_t place)
{
	size_t size = sizeof(struct sampling) + frame->sampling->count * sizeof(uint32_t);

	if (is_fixed_by_user(frame->sampling, place))
		return;
	frame->sampling = memory_checked(realloc(frame->sampling, size + sizeof(uint32_t)));
	frame->sampling->fixed[frame->sampling->count++] = (uint32_t)place;
}

/* `base` is the offset of the struct that holds the section's members. */
static void fix_section(struct scenario *frame, enum section section, const struct node *map,
			size_t base)
{
	for (const struct key *key = NULL; (key = key_next(section, key));) {
		const struct node *value = tree_find(map, key->name);

		if (value && key->type != TYPE_SECTION)
			fix(frame, base + key->offset);
		else if (value && key->inner != IN_CLUSTER)
			fix_section(frame, key->inner, value, base);
	}
}

static void fix_group(struct scenario *frame, unsigned group, const struct node *map)
{
	const struct option *options = frame->groups[group].protocol->options;

	fix_section(frame, IN_CLUSTER, map,
		    offsetof(struct scenario, groups) + group * sizeof(frame->groups[0]));
	for (unsigned i = 0; options && options[i].name; i++)
		if (tree_find(tree_find(map, "options"), options[i].name))
			fix(frame, option_place(group, i));
}

static void fix_tree(struct scenario *frame, const struct node *root)
{
	const struct node *cluster = tree_find(root, "cluster");
	const struct node *map = cluster && cluster->kind == NODE_LIST ? cluster->first : cluster;

	fix_section(frame, IN_SCENARIO, root, 0);
	for (unsigned i = 0; map && i < frame->group_count; i++, map = map->next)
		fix_group(frame, i, map);
}

/* Fixes the keys against which the reader has validated an access pattern or a node's options. */
static void fix_dependencies(struct scenario *frame)
{
	static const size_t pattern_keys[] = {
		offsetof(struct scenario, workload.clients),
		offsetof(struct scenario, workload.keys),
		offsetof(struct scenario, workload.zipf_thousandths),
		offsetof(struct scenario, workload.parts),
	};

	for (size_t i = 0; i < sizeof(pattern_keys) / sizeof(pattern_keys[0]); i++)
		if (workload_has_pattern(&frame->workload))
			fix(frame, pattern_keys[i]);
	if (frame->workload.arrival != ARRIVAL_CLOSED) /* A stated rate implies it. */
		fix(frame, offsetof(struct scenario, workload.arrival));
	if (frame->workload.exact_parts || frame->workload.local_transactions) {
		fix(frame, offsetof(struct scenario, workload.keys));
		fix(frame, offsetof(struct scenario, workload.parts));
		fix(frame, offsetof(struct scenario, workload.repeats_keys));
	}
	for (unsigned i = 0; frame->workload.local_transactions && i < frame->group_count; i++)
		fix(frame,
		    offsetof(struct scenario, groups[0].nodes) + i * sizeof(frame->groups[0]));
	for (unsigned i = 0; i < frame->per_node_count; i++) {
		const struct node_settings *settings = &frame->per_node[i];
		const struct option *options = frame->groups[settings->group].protocol->options;

		for (unsigned option = 0; settings->options && options[option].name; option++)
			fix(frame, option_place(settings->group, option));
	}
}

static struct sampling *copy_of(const struct sampling *sampling)
{
	const size_t size = sizeof(*sampling) + sampling->count * sizeof(sampling->fixed[0]);

	return memcpy(array_new(1, size), sampling, size);
}

void sampler_attach(struct scenario *scenario, struct node *fixed, const struct sampling *inherited,
		    bool sizes)
{
	const struct node *draw = tree_find(fixed, "draw");

	scenario->sampling = inherited ? copy_of(inherited) : array_new(1, sizeof(struct sampling));
	for (const struct node *path = draw ? draw->first : NULL; path; path = path->next)
		tree_path_make(fixed, path, &(struct complaints){0});
	fix_tree(scenario, fixed);
	fix_dependencies(scenario);
	for (unsigned i = 0; !sizes && i < scenario->group_count; i++) {
		const struct cluster_group *group = &scenario->groups[i];
		const void *members[] = {&group->voters, &group->servers, &group->quorums};

		for (size_t m = 0; m < sizeof(members) / sizeof(members[0]); m++)
			fix(scenario, (size_t)((const char *)members[m] - (const char *)scenario));
	}
	scenario->strategy.mixed =
		!is_fixed(scenario->sampling, offsetof(struct scenario, strategy.schedule)) &&
		!is_fixed(scenario->sampling, offsetof(struct scenario, strategy.guided));
}

void sampler_mark_declared(struct scenario *frame)
{
	frame->sampling->declared = frame->sampling->count;
}

uint64_t sampler_digest(const struct sampling *sampling)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < sampling->count; i++) {
		struct pcg32 pcg = choice_pcg(&(struct choices){0}, sampling->fixed[i]);

		if (!is_listed(sampling, 0, i, sampling->fixed[i]))
			digest ^= pcg32_next64(&pcg);
	}
	return digest;
}
